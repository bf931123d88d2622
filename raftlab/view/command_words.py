"""Describe commands in words without a full stop, such as "crash n1"."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from raftlab.core import commands as c
from raftlab.core.log import UNKNOWN
from raftlab.core.settings import CHOICES, DiskModel
from raftlab.core.times import format_span
from raftlab.language import tr, tr_as, tr_count
from raftlab.view.clauses import close_gaps, with_commas, with_semicolons
from raftlab.view.message_words import code


def describe_command(command: c.Command) -> str:
    """Return a command in words: "crash n1"."""
    return close_gaps(_WORDS[type(command)](command))


def _partition(command: c.Partition) -> str:
    return tr("cut the network into groups: {groups}", groups=" | ".join(", ".join(it) for it in command.groups))


def timer_name(timer: str) -> str:
    """Return a timer's name for a sentence, such as "election timer"."""
    return _TIMERS.get(timer) or tr("{timer} timer", timer=timer)


_TIMERS = {
    "election": tr("election timer"),
    "heartbeat": tr("heartbeat timer"),
    "quorum": tr("CheckQuorum timer"),
    "lease": tr("lease timer"),
    "batch": tr("batch timer"),
    "transfer": tr("transfer timer"),
}


def parameter_name(name: str) -> str:
    """Return a parameter's name for a sentence, such as "the shortest election timeout" or "`batch-delay`"."""
    return _PARAMETERS.get(name) or code(name.removesuffix("_us").removesuffix("_ppm").replace("_", "-"))


_PARAMETERS = {
    "pre_vote": "PreVote", "check_quorum": "CheckQuorum", "noop_on_election": tr('the no-op after an election'),
    "election_timeout_min_us": tr('the shortest election timeout'),
    "election_timeout_max_us": tr('the longest election timeout'),
    "max_inflight": tr('the limit for unanswered messages'), "catch_up_entries": "`snapshot-catchup-entries`",
}  # fmt: skip


def parameter_value(name: str, value: Any) -> str:
    """Return a parameter's value as text: "50 ms", "1%", "on". The end of the parameter's name gives the unit."""
    if isinstance(value, bool):
        return tr_as("setting", "on") if value else tr_as("setting", "off")
    if name in CHOICES:
        return code(str(value).replace("_", "-"))  # Show the word that a scenario and `--set` accept.
    if name.endswith("_us") and isinstance(value, int):
        return format_span(value)
    return f"{value / 10_000:g}%" if name.endswith("_ppm") and isinstance(value, int) else str(value)


CLOCK_COMMAND = (
    tr("make the clock of {node} run at the right speed"),
    tr("make the clock of {node} run {percent:g}% too fast"),
    tr("make the clock of {node} run {percent:g}% too slow"),
    tr("make the clock of {node} run {times:.3g} times too fast"),
    tr("make the clock of {node} run {times:.3g} times too slow"),
)
CLOCK_EVENT = (
    tr("The clock of {node} now runs at the right speed"),
    tr("The clock of {node} now runs {percent:g}% too fast"),
    tr("The clock of {node} now runs {percent:g}% too slow"),
    tr("The clock of {node} now runs {times:.3g} times too fast"),
    tr("The clock of {node} now runs {times:.3g} times too slow"),
)
CLOCK_FIELD = (
    tr("runs at the right speed"),
    tr("runs {percent:g}% too fast"),
    tr("runs {percent:g}% too slow"),
    tr("runs {times:.3g} times too fast"),
    tr("runs {times:.3g} times too slow"),
)


def clock_text(texts: tuple[str, ...], node: str, rate_ppm: int) -> str:
    """Choose and fill in the text for a clock's speed. `texts` is `CLOCK_COMMAND`, `CLOCK_EVENT` or `CLOCK_FIELD`."""
    right, fast, slow, very_fast, very_slow = texts
    off_ppm = rate_ppm - 1_000_000
    if abs(off_ppm) <= 500_000:
        text = right if off_ppm == 0 else fast if off_ppm > 0 else slow
        return text.format(node=node, percent=abs(off_ppm) / 10_000)
    times = rate_ppm / 1_000_000 if off_ppm > 0 else 1_000_000 / max(rate_ppm, 1)
    return (very_fast if off_ppm > 0 else very_slow).format(node=node, times=times)


_DISKS = (
    tr("{node}'s disk now writes an entry in {write}. An fsync takes between {fsync} and {most}"),
    tr("{node}'s disk now writes an entry in {write}. An fsync takes {fsync}"),
    tr("{node}'s disk now has no delay"),
)
_DISK_COMMANDS = (
    tr("let {node}'s disk write an entry in {write} and do an fsync in {fsync} to {most}"),
    tr("let {node}'s disk write an entry in {write} and do an fsync in {fsync}"),
    tr("let {node}'s disk work without any delay"),
)


def disk_text(node: str, model: DiskModel | c.SetDisk) -> str:
    """Return how a disk behaves, or how a command changes it: "n1's disk now has no delay"."""
    varying, constant, instant = _DISK_COMMANDS if isinstance(model, c.SetDisk) else _DISKS
    words = varying if model.jitter_us else constant if model.write_us or model.fsync_us else instant
    write, fsync, most = (format_span(it) for it in (model.write_us, model.fsync_us, model.fsync_us + model.jitter_us))
    return words.format(node=node, write=write, fsync=fsync, most=most)


def keys_text(key: str) -> str:
    """Return the keys of a watch in words: "`x`", "all keys that start with `jobs/`"."""
    return tr("all keys that start with {key}", key=code(key[:-1])) if key.endswith("*") else code(key)


def _set_link(command: c.SetLink) -> str:
    changes = []
    if command.latency_us is not UNKNOWN:
        changes.append(tr("a delay of {least}", least=format_span(command.latency_us)))
    if command.jitter_us is not UNKNOWN:
        changes.append(tr("a delay variation of {jitter}", jitter=format_span(command.jitter_us)))
    if command.loss_ppm is not UNKNOWN:
        changes.append(tr("{loss:g}% lost messages", loss=command.loss_ppm / 10000))
    if command.duplicate_ppm is not UNKNOWN:
        changes.append(tr("{duplicate:g}% repeated messages", duplicate=command.duplicate_ppm / 10000))
    if command.reorder is not UNKNOWN:
        changes.append(tr("messages in any order") if command.reorder else tr("messages in order"))
    if command.distribution is not UNKNOWN:
        changes.append(tr("random delays ({distribution})", distribution=command.distribution))
    if command.bandwidth is not UNKNOWN:
        changes.append(
            tr("a speed limit of {bandwidth:,} bytes per second", bandwidth=command.bandwidth)
            if command.bandwidth
            else tr("no speed limit")
        )
    if command.cut is UNKNOWN and not changes:
        return tr("change no link")
    if command.cut is UNKNOWN:
        both = tr("change the link between {source} and {target}: {changes}")
        one = tr("change the link from {source} to {target}: {changes}")
    elif command.cut and changes:
        both = tr("cut the link between {source} and {target}: {changes}")
        one = tr("cut the link from {source} to {target}: {changes}")
    elif command.cut:
        both = tr("cut the link between {source} and {target}")
        one = tr("cut the link from {source} to {target}")
    elif changes:
        both = tr("repair the link between {source} and {target}: {changes}")
        one = tr("repair the link from {source} to {target}: {changes}")
    else:
        both = tr("repair the link between {source} and {target}")
        one = tr("repair the link from {source} to {target}")
    return (both if command.both else one).format(
        source=command.source, target=command.target, changes=with_commas(*changes)
    )


def _set_parameters(command: c.SetParameters) -> str:
    if len(command.values) != 1:
        settings = (f"{parameter_name(name)} = {parameter_value(name, it)}" for name, it in command.values.items())
        return tr("change the settings ({settings})", settings=with_commas(*settings))
    ((name, value),) = command.values.items()
    parameter = parameter_name(name)
    if isinstance(value, bool):
        return (
            tr("turn on {parameter}", parameter=parameter) if value else tr("turn off {parameter}", parameter=parameter)
        )
    return tr("set {parameter} to {value}", parameter=parameter, value=parameter_value(name, value))


def _members(command: c.ChangeMembers) -> str:
    learners = tr("learners {learners}", learners=", ".join(command.learners)) if command.learners else ""
    members = with_semicolons(tr("voters {voters}", voters=", ".join(command.voters)), learners)
    if command.mode == "single":
        sentence = tr("change the membership ({members}), one voter at a time")
    elif command.leave == "explicit":
        sentence = tr("change the membership ({members}), and stay in the joint configuration if there is one")
    elif command.mode == "joint":
        sentence = tr("change the membership ({members}), with a joint configuration")
    else:
        sentence = tr("change the membership ({members})")
    return sentence.format(members=members)


def _crash(command: c.Crash) -> str:
    if command.never_ran:
        return tr("don't start {node} yet", node=command.node)
    if not command.lose:
        return tr("crash {node}", node=command.node)
    return tr_count(
        "crash {node}, and delete its last saved entry",
        "crash {node}, and delete its last {count} saved entries",
        command.lose,
        node=command.node,
    )


def _read(command: c.Read) -> str:
    if command.consistency == "serializable":
        yours = tr("read {key} from {node}, even if the answer is old")
        theirs = tr("let client {client} read {key} from {node}, even if the answer is old")
    else:
        yours, theirs = tr("read {key} from {node}"), tr("let client {client} read {key} from {node}")
    words = yours if command.client == "you" else theirs
    return words.format(client=command.client, key=code(command.key), node=_receiver(command))


def _propose(command: c.Propose) -> str:
    if command.retry_us is None:
        yours, theirs = tr("send {text} to {node}"), tr("let client {client} send {text} to {node}")
    else:
        yours = tr("send {text} to {node}, and try again after {retry} without an answer")
        theirs = tr("let client {client} send {text} to {node}, and try again after {retry} without an answer")
    words, retry = yours if command.client == "you" else theirs, format_span(command.retry_us or 0)
    return words.format(client=command.client, text=code(command.text), node=_receiver(command), retry=retry)


def _watch(command: c.Watch) -> str:
    words = tr("watch {key} at {node}") if command.client == "you" else tr("let client {client} watch {key} at {node}")
    return words.format(client=command.client, key=keys_text(command.key), node=_receiver(command))


def _receiver(command: c.Read | c.Propose | c.Watch) -> str:
    return command.node or tr("the leader")


_WORDS: dict[type[c.Command], Callable[[Any], str]] = {
    c.Propose: _propose,
    c.Read: _read,
    c.Crash: _crash,
    c.Restart: lambda command: tr("restart {node}", node=command.node),
    c.Pause: lambda command: tr("pause {node}", node=command.node),
    c.Resume: lambda command: tr("let {node} run again", node=command.node),
    c.Partition: _partition,
    c.Heal: lambda command: tr("repair the network"),
    c.SetLink: _set_link,
    c.DropMessage: lambda command: tr("drop the message of event {flight}", flight=command.flight),
    c.DuplicateMessage: lambda command: tr("repeat the message of event {flight}", flight=command.flight),
    c.SetTimer: lambda command: tr(
        "set {node}'s {timer} to {time}",
        node=command.node,
        timer=timer_name(command.timer),
        time=format_span(command.after_us),
    ),
    c.SetParameters: _set_parameters,
    c.TransferLeadership: lambda command: tr("transfer the leadership to {target}", target=command.target),
    c.ChangeMembers: _members,
    c.LeaveJoint: lambda command: tr("leave the joint configuration"),
    c.Remove: lambda command: tr("stop {node} for ever", node=command.node),
    c.SetClock: lambda command: clock_text(CLOCK_COMMAND, command.node, command.rate_ppm),
    c.SetDisk: lambda command: disk_text(command.node, command),
    c.StallDisk: lambda command: tr(
        "make the disk of {node} hang for {time}", node=command.node, time=format_span(command.for_us)
    ),
    c.Watch: _watch,
    c.KeepAlive: lambda command: tr("keep lease {lease} alive", lease=command.lease),
    c.TakeSnapshot: lambda command: tr("take a snapshot on {node}", node=command.node),
}
