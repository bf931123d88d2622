"""Add sentences to the beats that follow a user's action."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING

from raftlab.core.events import ClientAsked
from raftlab.language import listed, sentences, tr, tr_count
from raftlab.scene.story.words import is_person, tight

if TYPE_CHECKING:
    from raftlab.scene.story.beat import Beat
    from raftlab.trace import Timeline


def nothing_missing(hidden: int) -> str:
    """Say that no committed entry is missing. `hidden` is the number of old entries that don't fit into the picture."""
    safe = tr("No committed entry is missing.")
    if hidden < 1:
        return safe
    return sentences(safe, tr_count("Entry {count} is off screen.", "Entries 1 to {count} are off screen.", hidden))


def name_own_entry(beats: list[Beat], command: str) -> None:
    """Say that `command` is the user's, in the first caption that names it."""
    if beat := next((it for it in beats if f"`{command}`" in it.sentence), None):
        yours = tr("`{command}` is your own test entry.", command=command)
        beat.facts["whose"] = sentences(yours, beat.facts.get("whose", ""))
        beat.reason = sentences(yours, beat.reason)


def name_buyers(beats: list[Beat]) -> None:
    """If a command is only a person's name, call it "Eva's entry". Otherwise a node would seem to store a person."""

    def named(command: re.Match[str]) -> str:
        return tr("{person}'s entry", person=command[1]) if is_person(command[1]) else command[0]

    for beat in beats:
        beat.sentence, beat.reason = (tight(re.sub("`([^`]*)`", named, it)) for it in (beat.sentence, beat.reason))


def name_other_client(timeline: Timeline, beats: list[Beat], own: list[str], seen: list[Beat]) -> None:
    """Say who sent a workload's command, in the first caption that names it. `own` has the user's commands.

    `seen` has the beats that the user saw before the last action.
    If a leader commits such a command, but lacks the user's last command, say that, too.
    """
    writers = {name for name, it in timeline.state(0).clients.items() if it.workload and not it.workload.reads}
    requests = map(timeline.event, timeline.postings("ClientAsked"))
    sent = {it.text for it in requests if isinstance(it, ClientAsked) and it.client in writers} - set(own)
    strange = {it for it in sent if not is_person(it)}  # `name_buyers` explains a command that is a name.
    unnamed = {it for it in strange if not any(f"`{it}`" in beat.facts.get("whose", "") for beat in seen)}
    for beat in beats:
        if new := [it for it in dict.fromkeys(f"{beat.sentence} {beat.reason}".split("`")[1::2]) if it in unnamed]:
            unnamed -= set(new)
            beat.facts["whose"] = tr("An automatic client sent {what}.", what=listed([f"`{it}`" for it in new]))
            beat.reason = sentences(beat.facts["whose"], beat.reason)
        if own and beat.is_about("entry.commit", "entry.can"):
            leader = timeline.state(beat.position).nodes[beat.facts["node"]]
            entry = leader.log.entry(beat.facts["index"])
            is_missing = not leader.log.snapshot_index and all(it.text != own[-1] for it in leader.log)
            if is_missing and entry and entry.text in sent:
                text = tr("An automatic client sent {what}. Your `{command}` is not in {leader}'s log.")
                beat.reason = text.format(what=beat.facts["what"], command=own[-1], leader=leader.name)
                beat.facts["compares_logs"] = True
