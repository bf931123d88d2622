"""Choose the symbol for each row of a space-time diagram, and the few words beside the symbol.

`describe` makes whole sentences. The words here must fit into about 12 characters.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Any, Final

from raftlab.core import commands as c
from raftlab.core import events as e
from raftlab.core.events import DETAIL, MAJOR, NOISE
from raftlab.core.log import UNKNOWN
from raftlab.language import shown, tr, tr_as
from raftlab.view.command_words import describe_command, timer_name
from raftlab.view.looks import state_word
from raftlab.view.message_words import HEART, message_label

if TYPE_CHECKING:
    from collections.abc import Callable

    from raftlab.view.space_time.moments import Moment

_SIGNS: Final[dict[type[e.Event], str]] = {
    e.BecameLeader: "♛", e.BecameCandidate: "◆", e.BecamePreCandidate: "◇", e.NodeCrashed: "✕", e.NodeRestarted: "↑",
    e.NodePaused: "‖", e.NodeResumed: "▸", e.NodeRemoved: "✕", e.NodeJoined: "+", e.InvariantBroken: "!",
    e.LogTruncated: "−", e.CommitAdvanced: "✓", e.DiskFoundTorn: "✕",
}  # fmt: skip


def moment_sign(moment: Moment) -> str:
    """Return the symbol for a row, such as "✕" for a crash. Most rows get a dot, which is small for routine events."""
    for event in sorted(moment.events, key=lambda event: event.importance(), reverse=True):
        if type(event) in _SIGNS:
            return _SIGNS[type(event)]
    return "●" if any(event.importance() > NOISE for event in moment.events) else "•"


def moment_words(moment: Moment, *, received: bool = True) -> list[str]:
    """Return the words beside a row's symbol, the most important first. With `received`, name a received message."""
    found: list[tuple[int, str]] = []
    commands = [event for event in moment.events if isinstance(event, e.CommandGiven) and event.node is None]
    for event in commands or moment.events:
        describe = _WORDS.get(type(event))
        words = describe(event) if describe is not None else ""
        if words:
            # A note from a log file comes last, because the row's other events say the same in fewer words.
            found.append((NOISE if isinstance(event, e.SourceNoted) else event.importance(), words))
    found.sort(key=lambda pair: -pair[0])
    labels = [words for _, words in found[:2]]
    first = moment.events[0]
    if received and isinstance(first, e.MessageReceived) and first.message is not None:
        label = message_label(first.message)
        # The message comes first, unless the row has an important event, such as a new leader.
        place = 1 if found and found[0][0] >= MAJOR else 0
        labels.insert(place, label)
    return list(dict.fromkeys(labels))


def _vote(event: e.VoteGranted) -> str:
    if event.candidate == event.node and not event.pre:
        return tr("own vote")
    if event.pre:
        return tr("pre-vote → {candidate}", candidate=event.candidate)
    return tr("vote → {candidate}", candidate=event.candidate)


def _counted(event: e.VoteCounted) -> str:
    if event.voter == event.node:
        return ""
    if not event.granted:
        return tr("no vote: {voter}", voter=event.voter)
    return tr("pre-vote: {voter}", voter=event.voter) if event.pre else tr("vote: {voter}", voter=event.voter)


def _commanded(event: e.CommandGiven) -> str:
    """Return a command in a few words. Return "" for a command to one node, because the next event shows its effect."""
    command = event.command
    if event.node is not None:
        return ""
    if isinstance(command, c.Partition):
        return tr("partition {groups}", groups=" | ".join(",".join(side) for side in command.groups))
    return _COMMANDS.get(type(command)) or describe_command(command)


_COMMANDS: Final[dict[type[Any], str]] = {
    c.Heal: tr('repair links'), c.ChangeMembers: tr('change members'), c.Propose: tr('client writes'),
    c.Read: tr('client reads'), c.SetLink: tr('link changes'), c.SetParameters: tr('new settings'),
}  # fmt: skip


def _follows(event: e.BecameFollower) -> str:
    if event.rule in ("check_quorum", "leave_cluster") or "quorum" in event.reason:
        return tr("steps down")
    return tr("follows {leader}", leader=event.leader) if event.leader else ""


def _up_to(first: int, last: int) -> str:
    return f"+{first}" if first == last else f"+{first}…{last}"


_REFUSALS: Final = {
    "voted": tr("no vote: voted"),
    "log": tr("no vote: log"),
    "term": tr("no vote: term"),
    "lease": tr("no vote: lease"),
    "learner": tr("no vote: learner"),
}
_TIMERS: Final = {"election": tr_as("mark", "timeout"), "heartbeat": HEART}

_WORDS: Final[dict[type[e.Event], Callable[[Any], str]]] = {
    e.ClusterCreated: lambda event: tr_as("mark", "starts"),
    e.NodeJoined: lambda event: tr_as("mark", "joins"),
    e.CommandGiven: _commanded,
    e.NodeCrashed: lambda event: (
        tr("not started") if event.never_ran else tr_as("mark", "stops") if event.stopped else tr_as("mark", "crashes")
    ),
    e.NodeRestarted: lambda event: tr_as("mark", "starts"),
    e.NodePaused: lambda event: tr_as("mark", "pauses"),
    e.NodeResumed: lambda event: tr_as("mark", "runs again"),
    e.NodeRemoved: lambda event: tr_as("mark", "stops"),
    e.LinkChanged: lambda event: (tr("{link} cut") if event.cut else tr("{link} works")).format(
        link=f"{event.source}→{event.target}"
    ),
    e.BecameFollower: _follows,
    e.BecamePreCandidate: lambda event: tr("pre-candidate"),
    e.BecameCandidate: lambda event: tr("candidate"),
    e.BecameLeader: lambda event: tr_as("mark", "leads"),
    e.LeaderLearned: lambda event: tr("follows {leader}", leader=event.leader) if event.leader else tr("no leader"),
    e.VoteGranted: _vote,
    e.VoteRefused: lambda event: _REFUSALS.get(event.reason, tr_as("mark", "no vote")),
    e.VoteCounted: _counted,
    e.TransferStarted: lambda event: (
        tr("transfer → {target}", target=event.target) if event.target else tr("no transfer")
    ),
    e.ConfigChanged: lambda event: tr("new config") if event.index else "",
    e.EntryAppended: lambda event: _up_to(event.entry.index, event.entry.index),
    e.EntriesAppended: lambda event: _up_to(event.entries[0].index, event.entries[-1].index),
    e.LogTruncated: lambda event: tr("deletes {from_index}…", from_index=event.from_index),
    e.AppendRefused: lambda event: tr_as("mark", "refuses"),
    e.CommitAdvanced: lambda event: tr("commit {index}", index=event.index),
    e.SnapshotTaken: lambda event: tr("snap {index}", index=event.index) if event.index else tr("no snapshot"),
    e.SnapshotInstalled: lambda event: tr("installs {index}", index=event.index),
    e.TimerFired: lambda event: _TIMERS.get(event.timer, timer_name(event.timer)),
    e.ClientAsked: lambda event: tr("asked {text}", text=event.text).rstrip(),
    e.SourceNoted: lambda event: shown(event.text.removeprefix("fatal: ")).split(" (")[0].split("（")[0],
    e.NodeObserved: lambda event: "" if event.role is UNKNOWN else tr("seen: {role}", role=state_word(event.role)),
    e.InvariantBroken: lambda event: shown(event.invariant),
    e.DiskFoundTorn: lambda event: tr("damaged disk"),
    e.FsyncDone: lambda event: tr_as("mark", "on disk"),
}
"""This table gives the words for each kind of event. Kinds that are missing here get no words."""


def is_quiet(event: e.Event) -> bool:
    """Return whether an event is routine, such as a timer or a heartbeat. The filtered diagram usually hides it."""
    if isinstance(event, _WITH_MESSAGE):
        return event.message is not None and event.message.is_routine
    return type(event) in _ALWAYS_QUIET or event.importance() < DETAIL


_WITH_MESSAGE: Final = (e.MessageSent, e.MessageReceived, e.MessageDuplicated)
_ALWAYS_QUIET: Final = frozenset({
    e.ProgressChanged, e.LeaseRenewed, e.SnapshotChunkStored, e.TimerSet, e.TimerFired, e.TimerCancelled,
})  # fmt: skip
