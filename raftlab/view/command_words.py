"""Commands in words: "crash n1", without a full stop."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from raftlab.core import commands as c
from raftlab.core.log import UNKNOWN
from raftlab.core.times import format_span
from raftlab.view.message_words import code

if TYPE_CHECKING:
    from collections.abc import Callable

    from raftlab.core.settings import DiskModel


def describe_command(command: c.Command) -> str:
    """Return a command in words: "crash n1"."""
    return _WORDS[type(command)](command)


def groups_text(groups: tuple[tuple[str, ...], ...]) -> str:
    """Return the sides of a partition: "n1, n2 | n3, n4, n5"."""
    return " | ".join(", ".join(group) for group in groups)


def parameter_name(name: str) -> str:
    """Return a parameter's name for a sentence: "the shortest election timeout", or "`batch-delay`" as in a file."""
    return _PARAMETERS.get(name) or code(name.removesuffix("_us").removesuffix("_ppm").replace("_", "-"))


_PARAMETERS = {
    "pre_vote": "PreVote", "check_quorum": "CheckQuorum", "noop_on_election": "the no-op after an election",
    "election_timeout_min_us": "the shortest election timeout",
    "election_timeout_max_us": "the longest election timeout",
    "max_inflight": "the limit for unanswered messages", "catch_up_entries": "`snapshot-catchup-entries`",
}  # fmt: skip


def parameter_value(name: str, value: Any) -> str:
    """Return a parameter's value with its unit, which is part of the name: "50 ms", "1%", "on"."""
    if isinstance(value, bool):
        return "on" if value else "off"
    if name.endswith("_us") and isinstance(value, int):
        return format_span(value)
    return f"{value / 10_000:g}%" if name.endswith("_ppm") and isinstance(value, int) else str(value)


def clock_text(rate_ppm: int) -> str:
    """Return how a clock runs: "2% too fast", "at the right speed", "3 times too fast"."""
    off_ppm = rate_ppm - 1_000_000
    if off_ppm == 0:
        return "at the right speed"
    if abs(off_ppm) <= 500_000:
        return f"{abs(off_ppm) / 10_000:g}% too {'fast' if off_ppm > 0 else 'slow'}"
    times = rate_ppm / 1_000_000 if off_ppm > 0 else 1_000_000 / max(rate_ppm, 1)
    return f"{times:.3g} times too {'fast' if off_ppm > 0 else 'slow'}"


def disk_text(model: DiskModel | c.SetDisk) -> str:
    """Return how a disk behaves: "needs 10 us to write an entry and 1 ms for an fsync"."""
    if not (model.write_us or model.fsync_us or model.jitter_us):
        return "needs no time"
    write, fsync, most = (format_span(it) for it in (model.write_us, model.fsync_us, model.fsync_us + model.jitter_us))
    return f"needs {write} to write an entry and {fsync}{f' to {most}' if model.jitter_us else ''} for an fsync"


def keys_text(key: str) -> str:
    """Return what a watch is for: "`x`", "all keys that start with `jobs/`"."""
    return f"all keys that start with {code(key[:-1])}" if key.endswith("*") else code(key)


def _set_link(command: c.SetLink) -> str:
    arrow = "and" if command.both else "to"
    link = f"the link {'between' if command.both else 'from'} {command.source} {arrow} {command.target}"
    changes = []
    if command.cut is not UNKNOWN:
        changes.append("is cut" if command.cut else "works")
    for value, word in ((command.latency_us, "takes"), (command.jitter_us, "varies by")):
        if value is not UNKNOWN:
            changes.append(f"{word} {format_span(value)}")
    for value, word in ((command.loss_ppm, "loses"), (command.duplicate_ppm, "repeats")):
        if value is not UNKNOWN:
            changes.append(f"{word} {value / 10_000:g}% of the messages")
    if command.reorder is not UNKNOWN:
        changes.append("can reorder messages" if command.reorder else "keeps the order")
    if command.distribution is not UNKNOWN:
        changes.append(f"varies at random ({command.distribution})")
    if command.bandwidth is not UNKNOWN:
        changes.append(f"carries {command.bandwidth:,} bytes per second" if command.bandwidth else "has no speed limit")
    return f"{link} {' and '.join(changes) or 'stays as it is'}"


def _set_parameter(name: str, value: Any) -> str:
    if isinstance(value, bool):
        return f"turn {parameter_value(name, value)} {parameter_name(name)}"
    return f"set {parameter_name(name)} to {parameter_value(name, value)}"


def _members(command: c.ChangeMembers) -> str:
    learners = f"; learners {', '.join(command.learners)}" if command.learners else ""
    way = {"joint": ", with a joint configuration", "single": ", one voter at a time"}.get(command.mode or "", "")
    stays = ", and stay in the joint configuration" if command.leave == "explicit" else ""
    return f"change the membership (voters {', '.join(command.voters)}{learners}){way}{stays}"


def _crash(command: c.Crash) -> str:
    if command.never_ran:
        return f"don't start {command.node} yet"
    if not command.lose:
        return f"crash {command.node}"
    entries = "saved entry" if command.lose == 1 else f"{command.lose} saved entries"
    return f"crash {command.node}, and delete its last {entries}"


def _read(command: c.Read) -> str:
    old = ", even if the answer is old" if command.consistency == "serializable" else ""
    return f"{_client(command, 'read')} {code(command.key)} from {_asked(command)}{old}"


def _propose(command: c.Propose) -> str:
    again = "" if command.retry_us is None else f", with a retry if no answer comes in {format_span(command.retry_us)}"
    return f"{_client(command, 'send')} {code(command.text)} to {_asked(command)}{again}"


def _client(command: Any, does: str) -> str:
    """Return who does something: "alice sends"; for the person at the keyboard only "send"."""
    if command.client == "you":
        return does
    return f"{command.client} {does}{'es' if does.endswith('ch') else 's'}"


def _asked(command: Any) -> str:
    return command.node or "the leader"


_WORDS: dict[type[c.Command], Callable[[Any], str]] = {
    c.Propose: _propose,
    c.Read: _read,
    c.Crash: _crash,
    c.Restart: lambda command: f"restart {command.node}",
    c.Pause: lambda command: f"pause {command.node}",
    c.Resume: lambda command: f"let {command.node} run again",
    c.Partition: lambda command: f"cut the network into groups: {groups_text(command.groups)}",
    c.Heal: lambda command: "repair all links",
    c.SetLink: _set_link,
    c.DropMessage: lambda command: f"drop the message of event {command.flight}",
    c.DuplicateMessage: lambda command: f"repeat the message of event {command.flight}",
    c.SetTimer: lambda command: f"set {command.node}'s {command.timer} timer to {format_span(command.after_us)}",
    c.SetParameters: lambda command: " and ".join(_set_parameter(*item) for item in command.values.items()),
    c.TransferLeadership: lambda command: f"transfer the leadership to {command.target}",
    c.ChangeMembers: _members,
    c.LeaveJoint: lambda command: "leave the joint configuration",
    c.Remove: lambda command: f"stop {command.node} for ever",
    c.SetClock: lambda command: f"the clock of {command.node} runs {clock_text(command.rate_ppm)}",
    c.SetDisk: lambda command: f"the disk of {command.node} {disk_text(command)}",
    c.StallDisk: lambda command: f"the disk of {command.node} hangs for {format_span(command.for_us)}",
    c.Watch: lambda command: f"{_client(command, 'watch')} {keys_text(command.key)} at {_asked(command)}",
    c.KeepAlive: lambda command: f"keep lease {command.lease} alive",
    c.TakeSnapshot: lambda command: f"take a snapshot on {command.node}",
}
