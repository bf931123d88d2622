"""Describe the events of the cluster: its start, commands, crashes, restarts and membership changes."""

from __future__ import annotations

from typing import Final

from raftlab.core import events as e
from raftlab.core.log import UNKNOWN
from raftlab.language import listed, shown, tr, tr_count
from raftlab.view.clauses import capital, followed_by
from raftlab.view.command_words import CLOCK_EVENT, clock_text, describe_command, parameter_name, parameter_value
from raftlab.view.describe.phrases import Words, recorded_reason
from raftlab.view.message_words import config_text


def _created(event: e.ClusterCreated) -> str:
    count = len(event.nodes)
    if not count:
        return tr("The events begin here")
    fact = tr_count(
        "A cluster of {count} node starts: {nodes}",
        "A cluster of {count} nodes starts: {nodes}",
        count,
        nodes=", ".join(event.nodes),
    )
    if learners := event.learners:
        second = tr_count("The learner is {nodes}", "The learners are {nodes}", len(learners), nodes=listed(learners))
        fact = followed_by(fact, second)
    return followed_by(
        fact, tr("The nodes run Raft with changed rules: {off}", off=", ".join(event.off)) if event.off else ""
    )


def _parameter(event: e.ParameterSet) -> str:
    value = parameter_value(event.name, event.value)
    return tr("{name} is now {value}", name=capital(parameter_name(event.name)), value=value)


def _command(event: e.CommandGiven) -> str:
    refused = tr("Nothing happens: {refused}", refused=shown(event.refused)) if event.refused else ""
    return followed_by(tr("Action: {command}", command=describe_command(event.command)), refused)


def _crashed(event: e.NodeCrashed) -> str:
    if event.never_ran:
        return tr("{node} has not started yet", node=event.node)
    if event.earlier:  # The old process can also have stopped without a log line, or it can still run.
        return tr(
            "{node} logs a new start, but no stop. Perhaps an earlier process crashed at an unknown time",
            node=event.node,
        )
    if event.stopped:
        return tr("{node} stopped at this time or earlier, after a stop signal", node=event.node)
    if event.torn and event.last_index == 0:
        return tr("{node} crashes and loses all entries, even entries that were already on disk", node=event.node)
    if event.torn:
        return tr(
            "{node} crashes and loses all entries after entry {last_index}, even entries that were already on disk",
            node=event.node,
            last_index=event.last_index,
        )
    lost = []
    if event.last_index is not UNKNOWN:
        lost.append(
            tr("its entries after entry {last_index}", last_index=event.last_index)
            if event.last_index
            else tr("its entries")
        )
    if event.term is not UNKNOWN:
        lost.append(tr("the last change of its term or vote"))
    if not lost:
        return tr("{node} crashes", node=event.node)
    return tr("{node} crashes and loses unsaved data: {lost}", node=event.node, lost=listed(lost))


def _config(event: e.ConfigChanged) -> str:
    if event.starting and not event.config.members():
        return tr("{node} is starting and doesn't know the voters yet", node=event.node)
    if event.starting:
        words = tr("{node} is starting, and fills its list of nodes step by step. The list so far: {config}")
    elif event.config.outgoing and event.index:
        words = tr("{node} now uses the joint configuration of entry {index}: {config}")
    elif event.config.outgoing:
        words = tr("{node} now uses this joint configuration: {config}")
    elif event.index:
        words = tr("{node} now uses the configuration of entry {index}: {config}")
    else:
        words = tr("{node} now uses this configuration: {config}")
    return words.format(node=event.node, index=event.index, config=config_text(event.config))


_REFUSALS: Final = {
    "pending": tr("{node} refuses a membership change ({config}): the previous change is not finished yet"),
    "transferring": tr("{node} refuses a membership change ({config}): it is transferring its leadership"),
    "leader": tr("{node} refuses a membership change ({config}): it is not the leader"),
    "own term": tr(  # not translated (the key)
        "{node} refuses a membership change ({config}). It must first commit an entry of its own term"
    ),
    "several": tr("{node} refuses a membership change ({config}): it can add or remove only one voter at a time"),
    "joint": tr("{node} refuses a membership change ({config}): the cluster must leave the joint configuration first"),
    "same": tr("{node} refuses a membership change ({config}): nothing would change"),
    "empty": tr("{node} refuses a membership change ({config}): the cluster would have no voters"),
}
_REFUSALS_TO_LEAVE: Final = {
    "pending": tr(
        "{node} refuses to leave the joint configuration. The newest configuration in {node}'s log is not committed yet"
    ),
    "transferring": tr("{node} refuses to leave the joint configuration: it is transferring its leadership"),
    "leader": tr("{node} refuses to leave the joint configuration: it is not the leader"),
    "same": tr("{node} can't leave a joint configuration, because it doesn't use one"),
}


def _change_refused(event: e.ConfigRefused) -> str:
    if event.rule == "leave_joint":
        refusals, plain = _REFUSALS_TO_LEAVE, tr("{node} refuses to leave the joint configuration")
    else:
        refusals, plain = _REFUSALS, tr("{node} refuses a membership change ({config})")
    fact = refusals.get(event.reason, plain).format(node=event.node, config=config_text(event.config))
    if event.reason not in refusals:
        return followed_by(fact, recorded_reason(event.reason))
    hint = (
        tr("It says that {leader} is the leader", leader=event.leader)
        if event.leader and event.reason == "leader"
        else ""
    )
    if event.reason == "own term":  # not translated
        hint = tr("Send a command, wait until it is committed, and try again")
    return followed_by(fact, hint)


def _catch_up(event: e.CatchUpStarted) -> str:
    nodes = listed(event.new_nodes) if event.new_nodes else tr("the new nodes")
    if event.up_to == 0:
        return tr("Before the membership change, {node} waits for an answer from {nodes}", node=event.node, nodes=nodes)
    return tr(
        "Before {node} changes the voters, {nodes} must confirm all entries up to entry {up_to}",
        node=event.node,
        nodes=nodes,
        up_to=event.up_to,
    )


def _catch_up_round(event: e.CatchUpRound) -> str:
    if event.round == 0:
        return tr(
            "{new_node} has caught up with {node}: the last round of copying took less than an election timeout",
            new_node=event.new_node,
            node=event.node,
        )
    if event.up_to == 0:
        return tr(
            "{node} starts round {round} of copying its log to {new_node}",
            node=event.node,
            new_node=event.new_node,
            round=event.round,
        )
    return tr(
        "{node} starts round {round} of copying its log to {new_node}. "
        "{new_node} must get all entries up to entry {up_to}",
        node=event.node,
        new_node=event.new_node,
        up_to=event.up_to,
        round=event.round,
    )


def _catch_up_ended(event: e.CatchUpEnded) -> str:
    if event.outcome == "done":
        return tr("{node} can now change the voters: each new node has caught up", node=event.node)
    new = event.new_node or tr("a new node")
    if event.outcome == "silent":
        fact = tr(
            "{node} cancels the membership change: {new} has not answered for a long time", node=event.node, new=new
        )
    else:
        fact = tr("{node} cancels the membership change: {new} copies the log too slowly", node=event.node, new=new)
    return followed_by(fact, tr("{new} stays a learner", new=new) if event.stays_learner else "")


def _removed(event: e.NodeRemoved) -> str:
    # If the event has a cause, a command has stopped the node. The configuration might still list it as a voter.
    if event.cause is None:
        return tr("{node} is removed from the cluster", node=event.node)
    return tr("{node} stops for ever", node=event.node)


WORDS: Words = {
    e.ClusterCreated: _created,
    e.ParameterSet: _parameter,
    e.NodeCrashed: _crashed,
    e.ConfigChanged: _config,
    e.ConfigRefused: _change_refused,
    e.CatchUpStarted: _catch_up,
    e.CatchUpRound: _catch_up_round,
    e.CatchUpEnded: _catch_up_ended,
    e.CommandGiven: _command,
    e.NodeRemoved: _removed,
    e.CommandLeftOut: lambda event: tr("This run skips an action: {command}", command=describe_command(event.command)),
    e.NodeRestarted: lambda event: tr("{node} restarts as a follower", node=event.node),
    e.NodePaused: lambda event: tr("{node} pauses. Messages to {node} have to wait", node=event.node),
    e.NodeResumed: lambda event: tr("{node} runs again and can receive messages", node=event.node),
    e.ClockChanged: lambda event: clock_text(CLOCK_EVENT, str(event.node), event.rate_ppm),
    e.NodeJoined: lambda event: tr("{node} joins with an empty log", node=event.node),
}
