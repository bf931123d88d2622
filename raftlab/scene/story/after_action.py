"""Add sentences to the beats that follow a user's action."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING, Final

from raftlab.core.events import ClientAsked
from raftlab.core.model import LEADER
from raftlab.language import listed, sentences, tr, tr_count
from raftlab.scene.reach import config_of, members, reached, runs, share_in_words
from raftlab.scene.story.words import is_person, tight
from raftlab.view.quorum import configuration, is_quorum

if TYPE_CHECKING:
    from raftlab.core.model import Cluster
    from raftlab.scene.story.beat import Beat
    from raftlab.trace import Timeline

YOU: Final = "You"
"""In a lecture, this is the buyer's name in the teacher's entries."""
_QUIET_US: Final = 500_000
"""We assume that all nodes get a new entry or a vote request within this time."""


def waits_for_new_entry(cluster: Cluster) -> bool:
    """Return whether the leader's last entry is from an older term, isn't committed, and needs only a new entry."""
    leader = cluster.leader()
    if leader is None or cluster.off or not runs(cluster, leader.name):
        return False
    near = [name for name in reached(cluster, leader.name) if runs(cluster, name)]
    return (
        leader.log.last_term < leader.current_term
        and all(it.commit_index < leader.log.last_index for it in cluster.nodes.values())
        and all(cluster.nodes[name].current_term <= leader.current_term for name in near)
        and is_quorum(config_of(cluster, leader.name), near)
    )


def end_of_story(timeline: Timeline, action: int) -> int | None:
    """Return the position before which the story of an action ends, or None if it needs the whole run.

    An automatic client never stops. The story ends after the newest leader's first entry, before the next request.
    Otherwise the last picture would have entries that nobody has seen arrive.
    """
    settled = max([action, *timeline.postings("BecameLeader")])
    later = (at for at in timeline.postings("EntryAppended") if at > settled)
    # A follower that catches up stores old entries, so its entries don't count.
    stored = next((at for at in later if timeline.state(at).nodes[str(timeline.event(at).node)].role is LEADER), None)
    repeats = any(it.workload and it.workload.retry_us for it in timeline.state(action).clients.values())
    if stored is None or repeats:  # A repeated request can come much later, and it belongs to the story.
        return None
    quiet_us = timeline.time_of(stored) + _QUIET_US
    asked = next((at for at in timeline.postings("ClientAsked") if timeline.time_of(at) > quiet_us), None)
    if asked is None:
        return None
    # A node that the action has cut off needs time to start an election.
    timeout_us = timeline.time_of(action) + timeline.state(action).parameters.election_timeout_max_us
    return min(timeline.step_start(asked), timeline.index_at(max(quiet_us, timeout_us + _QUIET_US)) + 1)


def nothing_missing(hidden: int) -> str:
    """Say that no committed entry is lost. `hidden` is the number of old entries that don't fit into the picture."""
    safe = tr("The cluster has lost no committed entry.")
    return sentences(safe, off_screen(hidden)) if hidden > 0 else safe


def off_screen(hidden: int) -> str:
    """Say that the first `hidden` entries don't fit into the picture."""
    return tr_count("Entry {count} is off screen.", "Entries 1 to {count} are off screen.", hidden)


def who_still_runs(cluster: Cluster) -> str:
    """Say how many nodes run after a crash, and whether they are a majority. Don't say what follows from that."""
    running = [name for name in members(cluster) if runs(cluster, name)]
    share = share_in_words(len(running), len(members(cluster)), "nodes")
    text = tr_count("{share} still runs.", "{share} still run.", len(running), share=share)
    return text if is_quorum(configuration(cluster), running) else sentences(text, tr("That is not a majority."))


def name_own_entry(beats: list[Beat], command: str) -> None:
    """Say that `command` is the user's, in the first caption that names it."""
    if command == YOU:
        return  # `name_buyers` calls it "your entry".
    if beat := next((it for it in beats if f"`{command}`" in it.sentence), None):
        yours = tr("`{command}` is the entry that you have added.", command=command)
        seat, _, buyer = command.partition("=")
        if buyer == YOU:
            yours = tr("`{command}` means that you want seat {seat}.", command=command, seat=seat)
        beat.facts["whose"] = sentences(yours, beat.facts.get("whose", ""))
        beat.reason = sentences(yours, beat.reason)


def name_buyers(beats: list[Beat], own_count: int) -> None:
    """If a command is only a person's name, call it "Eva's entry". Otherwise a node would seem to store a person.

    The user has sent `own_count` commands.
    """

    def named(command: re.Match[str]) -> str:
        if command[1] == YOU and own_count > 1:
            return command[0]
        if command[1] == YOU:
            is_first = command.string[: command.start()][-2:] in ("", ". ")
            return tr("Your entry") if is_first else tr("your entry")
        return tr("{person}'s entry", person=command[1]) if is_person(command[1]) else command[0]

    for beat in beats:
        beat.sentence, beat.reason = (tight(re.sub("`([^`]*)`", named, it)) for it in (beat.sentence, beat.reason))


def name_new_buyers(timeline: Timeline, beats: list[Beat], action: int) -> None:
    """If a buyer's entry appears in a beat that isn't about storing it, say that this buyer has asked for a ticket."""

    def buyers(position: int) -> set[str]:
        logs = (node.log for node in timeline.state(position).nodes.values())
        return {it.text for log in logs for it in log if is_person(it.text) and it.text != YOU}

    known = buyers(action)
    for beat in beats:
        new = sorted(buyers(beat.position) - known)
        known.update(new)
        if beat.is_about("entry.send", "entry.wait", "entry.can", "entry.commit"):
            new = [it for it in new if it not in beat.sentence]
        if new:
            text = tr_count("{who} has asked for a ticket.", "{who} have asked for tickets.", len(new), who=listed(new))
            if new[0] in beat.sentence:
                beat.sentence = sentences(text, beat.sentence)
            else:
                beat.reason = sentences(text, beat.reason)


def name_other_client(timeline: Timeline, beats: list[Beat], own: list[str], seen: list[Beat]) -> None:
    """Say who sent a workload's command, in the first caption that names it. `own` has the user's commands.

    `seen` has the beats that the user saw before the last action.
    If a leader commits such a command, but lacks the user's last command, say that, too.
    """
    writers = {name for name, it in timeline.state(0).clients.items() if it.workload and not it.workload.reads}
    requests = map(timeline.event, timeline.postings("ClientAsked"))
    sent = {it.text for it in requests if isinstance(it, ClientAsked) and it.client in writers} - set(own)
    strange = {it for it in sent if not is_person(it)}  # `name_buyers` explains a command that is a name.
    unnamed = {
        it for it in strange if not any(f"`{it}`" in beat.sentence + beat.facts.get("whose", "") for beat in seen)
    }
    for beat in beats:
        if new := [it for it in dict.fromkeys(f"{beat.sentence} {beat.reason}".split("`")[1::2]) if it in unnamed]:
            unnamed -= set(new)
            beat.facts["whose"] = tr("An automatic client sent {what}.", what=listed([f"`{it}`" for it in new]))
            beat.reason = sentences(beat.facts["whose"], beat.reason)
        waiting = [it.text for it in beat.facts["entries"]] if beat.kind == "entry.wait" else []
        if set(waiting) & set(own) and (people := [it for it in waiting if it in sent - strange]):
            beat.reason = sentences(beat.reason, tr("{person} asks for a ticket, too.", person=people[0]))
        if own and beat.is_about("entry.commit", "entry.can"):
            leader = timeline.state(beat.position).nodes[beat.facts["node"]]
            entry = leader.log.entry(beat.facts["index"])
            is_missing = not leader.log.snapshot_index and all(it.text != own[-1] for it in leader.log)
            if is_missing and entry and entry.text in sent:
                text = tr("An automatic client sent {what}. Your `{command}` is not in {leader}'s log.")
                if is_person(entry.text):
                    text = tr("{person} has asked for a ticket, too. {leader} doesn't have your last entry.")
                beat.reason = text.format(
                    what=beat.facts["what"], person=entry.text, command=own[-1], leader=leader.name
                )
                beat.facts["compares_logs"] = True
