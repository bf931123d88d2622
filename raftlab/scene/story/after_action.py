"""Write the sentences about a user's action and its result, and say who has sent the commands that follow it."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING, Final

from raftlab.core.commands import (
    ChangeMembers,
    Crash,
    Heal,
    Partition,
    Propose,
    Restart,
    SetParameters,
    TransferLeadership,
)
from raftlab.core.configuration import config_at
from raftlab.core.events import ClientAnswered, ClientAsked, CommandGiven
from raftlab.core.quorum import is_quorum
from raftlab.language import listed, sentences, tr, tr_count
from raftlab.scene.reach import config_of, members, reached, runs, share_in_words
from raftlab.scene.story.beat import Beat, Look
from raftlab.scene.story.beat_families import Commit
from raftlab.scene.words import NAMED_VOTERS, is_person, list_or_count, off_screen, tight
from raftlab.trace.looking_back import Past

if TYPE_CHECKING:
    from raftlab.core.model import Cluster, Config, Node
    from raftlab.scene.picture import Picture
    from raftlab.scene.story.walk import Commits
    from raftlab.trace import Timeline


_QUOTED: Final = re.compile("`([^`]*)`")
"""A caption puts each command in backticks."""


def waits_for_new_entry(cluster: Cluster) -> bool:
    """Return whether the leader's last entry is from an older term, isn't committed, and needs only a new entry."""
    leader = cluster.leader()
    if leader is None or cluster.off or not runs(cluster, leader.name):
        return False
    reachable = reached(cluster, leader.name)
    return (
        leader.log.last_term < leader.current_term
        and all(it.commit_index < leader.log.last_index for it in cluster.nodes.values())
        and all(cluster.nodes[name].current_term <= leader.current_term for name in reachable)
        and is_quorum(config_of(cluster, leader.name), reachable)
    )


def nothing_missing(hidden: int) -> str:
    """Say that no committed entry is lost. `hidden` is the number of old entries that don't fit into the picture."""
    safe = tr("The cluster has lost no committed entry.")
    return sentences(safe, off_screen(hidden)) if hidden > 0 else safe


def result_of_change(timeline: Timeline, commits: Commits, action: int) -> str:
    """If a membership change is under way at the user's `action` or at an earlier one, say how far it is at the end.

    Otherwise return "".
    """
    # A later action can follow a change that has already stopped. So also look just before each earlier action.
    earlier = (at - 1 for at, it in Past(timeline, action + 1).back(CommandGiven) if not it.scripted)
    states = (_voters_state(timeline, commits, it) for it in (action, *earlier))
    during = [config for config, is_changing in states if is_changing]
    if not during or timeline.header.modified:
        return ""
    old, (new, is_changing) = during[-1], _voters_state(timeline, commits, len(timeline) - 1)
    if new.outgoing:  # "old+new" is committed, so every later leader continues the change.
        return tr("The membership change isn't finished.")
    if is_changing:  # The change can still be lost.
        return tr("The membership change isn't committed.")
    voters = list_or_count(new.voters, NAMED_VOTERS)
    if set(new.voters) == set(old.outgoing or old.voters):
        return tr("The voters haven't changed: they are still {voters}.", voters=voters)
    return tr("The voters have changed: they are now {voters}.", voters=voters)


def skipped_command(earlier: Timeline, action: int, end: int) -> str:
    """If the `earlier` script changes the cluster between `action` and `end`, say that this won't happen."""
    later = (earlier.event(at) for at in earlier.postings("CommandGiven") if action < at <= end)
    skipped = {type(it.command) for it in later if isinstance(it, CommandGiven) and it.scripted}
    if TransferLeadership in skipped:
        return tr("After your action, the scenario skips its leadership transfer.")
    text = tr("Now you control the run, so the scenario skips the rest of its plan.")
    return text if skipped & {Partition, Heal, Crash, Restart, ChangeMembers, SetParameters} else ""


def _voters_state(timeline: Timeline, commits: Commits, position: int) -> tuple[Config, bool]:
    """Return the newest committed configuration, and whether a change is under way.

    No single node can tell this: an old leader has an old configuration, and a restarted node has forgotten commits.
    """
    cluster = timeline.state(position)

    def last_committed(node: Node) -> int:
        found = (it.index for it in node.log if commits.has(it.index, it.term, position))
        return max(found, default=node.log.snapshot_index)

    best, leader = max(cluster.nodes.values(), key=last_committed), cluster.leader()
    commit = last_committed(best)
    config, _ = config_at(best, commit)
    has_open_entry = any(it.config_index > commit for it in cluster.nodes.values())
    return config, has_open_entry or bool(config.outgoing or (leader and leader.catch_up))


def who_caught_up(before: Picture, after: Picture) -> str:
    """Name the followers that were behind the leader `before`, and have these entries `after`. Otherwise return ""."""
    had = {it.name: it.log[-1].index for it in before.rows if it.log}
    leader = max((it for it in after.rows if it.role == "leader"), key=lambda it: it.term or 0, default=None)
    goal = had.get(leader.name, 0) if leader else 0
    followers = (it for it in after.rows if it.role == "follower" and it.log)
    names = [it.name for it in followers if had.get(it.name, 0) < goal <= it.log[-1].index]
    return tr("The missing entries have reached {nodes}.", nodes=listed(names)) if names else ""


def who_still_runs(cluster: Cluster) -> str:
    """Say how many nodes run after a crash. Don't say what follows from that."""
    running = [name for name in members(cluster) if runs(cluster, name)]
    share = share_in_words(len(running), len(members(cluster)), "nodes")
    return tr_count("{share} still runs.", "{share} still run.", len(running), share=share)


def request_in_words(request: Propose, node: str) -> str:
    """Say who sends a request to `node`: the user, or a buyer in a lecture."""
    if not is_person(request.client):
        return tr("You send `{command}` to {node}.", command=request.text, node=node)
    seat = request.text.rpartition("=")[0]
    text = tr("{person} asks {node} for seat {seat}.") if seat else tr("{person} asks {node} for a ticket.")
    return text.format(person=request.client, node=node, seat=seat)


def with_unseen_answer(timeline: Timeline, beats: list[Beat], action: int, seen: list[Beat]) -> list[Beat]:
    """Add a beat after the user's fault if a person got an answer just before it, and no `seen` beat has shown this."""
    at, answer = next(Past(timeline, action + 1).back(ClientAnswered), (0, None))
    first, shown = beats[0], max((it.position for it in seen), default=action)
    if not (answer and at > shown and answer.outcome == "ok" and is_person(answer.client) and first.is_about("fault")):
        return beats
    text = tr("{client} already has the answer.", client=answer.client)
    because = tr("{node} sent it a moment earlier. So {client} doesn't ask again.")
    because = because.format(node=answer.node, client=answer.client)
    return [first, Beat("custom", first.position, first.at_us, text, because, look=Look(picture_of=first)), *beats[1:]]


def name_own_entry(beats: list[Beat], command: str) -> None:
    """Say that `command` is the user's, in the first caption that names it."""
    beat = next((it for it in beats if f"`{command}`" in it.sentence), None)
    if beat and beat.kind != "custom":  # A custom beat already says "You send".
        yours = tr("`{command}` is your command.", command=command)
        beat.wording.command_origin = sentences(yours, beat.wording.command_origin)
        beat.reason = sentences(yours, beat.reason)


def name_buyers(beats: list[Beat]) -> None:
    """If a command is only a person's name, call it "Eva's entry". Otherwise a node would seem to store a person."""

    def named(command: re.Match[str]) -> str:
        return tr("{person}'s entry", person=command[1]) if is_person(command[1]) else command[0]

    for beat in beats:
        beat.sentence, beat.reason = (tight(_QUOTED.sub(named, it)) for it in (beat.sentence, beat.reason))


def name_other_client(timeline: Timeline, beats: list[Beat], own: list[str], seen: list[Beat]) -> None:
    """Say who sent a workload's command, in the first caption that names it. `own` has the user's commands.

    `seen` has the beats that the user saw before the last action.
    If a leader commits such a command, but lacks the user's last command, say that, too.
    """
    writers = {name for name, it in timeline.state(0).clients.items() if it.workload and not it.workload.reads}
    requests = map(timeline.event, timeline.postings("ClientAsked"))
    sent = {it.text for it in requests if isinstance(it, ClientAsked) and it.client in writers} - set(own)
    told = " ".join(it.sentence + it.wording.command_origin for it in seen)
    unnamed = {it for it in sent if f"`{it}`" not in told}
    for beat in beats:
        quoted = _QUOTED.findall(f"{beat.sentence} {beat.reason}")
        new = [it for it in dict.fromkeys(quoted) if it in unnamed]
        unnamed -= set(new)
        if new and not beat.is_about("client.again"):  # This beat's sentence already names the client.
            # The reason can start with a number. After a command, it would read like a decimal: "x=13. 0 of 3".
            beat.wording.command_origin = tr("{what} came from a client.", what=listed([f"`{it}`" for it in new]))
            beat.reason = sentences(beat.wording.command_origin, beat.reason)
        if own and isinstance(beat, Commit) and beat.is_about("entry.commit", "entry.can"):
            leader = timeline.state(beat.position).nodes[beat.node]
            entry = leader.log.entry(beat.index)
            is_missing = not leader.log.snapshot_index and all(it.text != own[-1] for it in leader.log)
            if is_missing and entry and entry.text in sent:
                text = tr("{what} came from a client. Your `{command}` is not in {leader}'s log.")
                beat.reason = text.format(what=beat.what, command=own[-1], leader=leader.name)
                beat.look.compares_logs = True
