"""The cluster in words: how a run begins, which commands are given, what crashes and restarts, and who is a member."""

from __future__ import annotations

from typing import Final

from raftlab.core import events as e
from raftlab.core.log import UNKNOWN
from raftlab.view.command_words import clock_text, describe_command, parameter_name, parameter_value
from raftlab.view.describe.phrases import Words, capital, listed, short
from raftlab.view.message_words import config_text


def _created(event: e.ClusterCreated) -> str:
    count = len(event.nodes)
    if not count:
        return "A recording begins"
    some = len(event.learners)
    learners = f" ({listed(event.learners)} {'is a learner' if some == 1 else 'are learners'})" if some else ""
    modified = f". The nodes run modified Raft: {', '.join(event.off)}" if event.off else ""
    return f"A cluster of {count} node{'s' * (count != 1)} starts: {', '.join(event.nodes)}{learners}{modified}"


def _parameter(event: e.ParameterSet) -> str:
    return f"{capital(parameter_name(event.name))} is now {parameter_value(event.name, event.value)}"


def _command(event: e.CommandGiven) -> str:
    refused = f". Nothing happens: {event.refused}" if event.refused else ""
    return f"Action: {describe_command(event.command)}{refused}"


def _crashed(event: e.NodeCrashed) -> str:
    if event.never_ran:
        return f"{event.node} has not started yet"
    if event.stopped:
        return f"{event.node} has stopped after a signal"
    if event.torn:
        return f"{event.node} crashes. Its disk loses all entries after entry {event.last_index}, even saved ones"
    lost = []
    if event.last_index is not UNKNOWN:
        lost.append(f"its entries after entry {event.last_index}" if event.last_index else "its entries")
    if event.term is not UNKNOWN:
        lost.append("its latest term or vote")
    if not lost:
        return f"{event.node} crashes"
    return f"{event.node} crashes and loses unsaved data: {listed(lost)}"


def _config(event: e.ConfigChanged) -> str:
    joint = "joint " if event.config.outgoing else ""
    entry = f" of entry {event.index}" if event.index else ""
    return f"{event.node} now uses the {joint}configuration{entry}: {config_text(event.config)}"


_REFUSALS: Final = {
    "pending": "the previous change is not finished yet",
    "transferring": "it is transferring its leadership",
    "leader": "it is not the leader",
    "own term": "it has not committed an entry of its own term yet",
    "several": "only one voter can change at a time",
    "joint": "the cluster must leave the joint configuration first",
    "same": "nothing would change",
    "empty": "no voter would be left",
}


def _change_refused(event: e.ConfigRefused) -> str:
    why = _REFUSALS.get(event.reason, event.reason)
    if event.rule == "leave_joint":
        reasons = {"same": "there is no such configuration", "pending": "this configuration is not committed yet"}
        why = reasons.get(event.reason, why)
        what = "to leave the joint configuration"
    else:
        what = f"a membership change ({config_text(event.config)})"
    hint = f". It names {event.leader} as the leader" if event.leader and event.reason == "leader" else ""
    return f"{event.node} refuses {what}: {why}{hint}"


def _catch_up(event: e.CatchUpStarted) -> str:
    nodes = listed(event.new_nodes) if event.new_nodes else "the new nodes"
    wait = f"{event.node} waits until {nodes} can confirm all entries up to entry {event.up_to}"
    return f"Before the membership change, {wait}"


def _catch_up_round(event: e.CatchUpRound) -> str:
    if event.round == 0:
        return f"{event.new_node} has caught up with {event.node}: the last round took less than an election timeout"
    return f"{event.node} sends {event.new_node} all entries up to entry {event.up_to} (round {event.round})"


def _catch_up_ended(event: e.CatchUpEnded) -> str:
    if event.outcome == "done":
        return f"{event.node} can now change the voters: the catch-up is complete"
    why = "has not answered for a long time" if event.outcome == "silent" else "is too slow to catch up"
    return f"{event.node} gives up the membership change: {event.new_node or 'a new node'} {why}"


WORDS: Words = {
    e.ClusterCreated: _created, e.ParameterSet: _parameter, e.NodeCrashed: _crashed, e.ConfigChanged: _config,
    e.ConfigRefused: _change_refused, e.CatchUpStarted: _catch_up, e.CatchUpRound: _catch_up_round,
    e.CatchUpEnded: _catch_up_ended,
}  # fmt: skip
"""By kind of event."""
WORDS |= (
    short(e.CommandGiven, _command),
    short(e.CommandLeftOut, lambda event: f"This command is left out: {describe_command(event.command)}"),
    short(e.NodeRestarted, lambda event: f"{event.node} starts as a follower, with the data on its disk"),
    short(e.NodePaused, lambda event: f"{event.node} pauses. Messages to {event.node} have to wait"),
    short(e.NodeResumed, lambda event: f"{event.node} runs again and can receive messages"),
    short(e.ClockChanged, lambda event: f"The clock of {event.node} now runs {clock_text(event.rate_ppm)}"),
    short(e.NodeJoined, lambda event: f"{event.node} joins with an empty log"),
    short(e.NodeRemoved, lambda event: f"{event.node} stops for ever"),
)
