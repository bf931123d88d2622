"""Turn the lines about a process into events: its start, its settings, its warnings and its end."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING, Final

from raftlab.core import events as e
from raftlab.core import notes
from raftlab.core.etcd_flags import ON_COMMAND_LINE
from raftlab.core.model import FOLLOWER, UNKNOWN, UP, original_name
from raftlab.importers.etcd.cluster import REPEATS, LoggedEnd
from raftlab.importers.etcd.line_values import RaftStart
from raftlab.language import stored

if TYPE_CHECKING:
    from collections.abc import Sequence

    from raftlab.importers.etcd.cluster import Builder, Member
    from raftlab.importers.fact import Fact

_ONLY_SETTINGS: Final = stored("about the start or the settings of a process")
_FIRST_ERRORS: Final = (
    "error verifying flags", "failed to verify flags", "flag provided",  # not translated
    "error listing data dir", "failed to list data dir",  # not translated
)  # fmt: skip
"""Only a process that has not yet logged its start can stop with these errors."""
_EARLY_ERRORS: Final = ("listen tcp", "discovery failed")  # not translated
"""etcd can stop with these errors before or after it logs its start."""
_IS_BLOCKED: Final = re.compile("address already in use|^db file is flocked")
"""Matches the lines in which a new process finds its port in use, or its database file locked."""
_CONNECTION: Final = re.compile(
    r"failed to read (\w+) on stream.*(?:unexpected EOF|connection reset)|^peer became active \(peer-id: (\w+)"
)
"""The first group has the ID of a node whose connection breaks. The second group has the ID of a node that connects."""
_FIRST_SETTINGS: Final = ("--etcd-version=", f"--{ON_COMMAND_LINE[0]}=")
"""A new process first logs its version or its command line. The facts of these lines begin like this."""
_LONG_TIMEOUT: Final = re.compile(r"--election-timeout=([5-9]\d{3}|\d{5,})")
"""Matches an election timeout of 5000 ms or more."""
_NO_FLAG: Final = re.compile("^--(?=etcd-version=|listen-peer-urls=[^/]+$)")
"""These settings must not look like flags. etcd has no flag for its version, and refuses a URL without `http://`."""


def process_started(builder: Builder, member: Member, fact: Fact) -> str:
    """Handle the start of a process. If the node still counts as running, emit the end of its old process."""
    start_note, *values = fact.args[1:] or ("",)  # The name comes first. Older versions log only the name.
    if not _is_beside_old_process(builder, member, fact):
        builder.crash(member, earlier=True)
    member.booting = True
    # A file can begin with a start at an address that the cluster doesn't know.
    has_moved = member.name == original_name(member.name) and builder.names.urls(member.id) not in start_note
    if start_note and (member.introduced or has_moved):
        member.emit(e.SourceNoted, text=start_note)
    _note_settings(builder, member, values, start_note)
    return _ONLY_SETTINGS


def new_raft(builder: Builder, member: Member, fact: Fact) -> None:
    """Emit the state that a starting node has read from its disk. The line doesn't show the vote."""
    start = RaftStart(*fact.args)
    term, commit, last_index = int(start.term), int(start.commit), int(start.last_index)
    builder.crash(member, earlier=True)
    if member.introduced:
        member.emit(e.NodeRestarted)
    vote: str | None = UNKNOWN
    if term == 0:
        vote = None
    elif member.saved is not None and member.saved.term == term:
        vote = member.saved.vote
    unknown = ["vote"] if vote is UNKNOWN else []
    if start.applied != start.commit:  # The node now applies its committed entries again, and logs nothing about that.
        unknown.append("applied")
    member.introduced = member.up = True
    member.emit(
        e.NodeObserved, id=member.id, status=UP, role=FOLLOWER, term=term, vote=vote, leader=None, commit=commit,
        applied=int(start.applied), last_index=last_index, last_term=int(start.last_term), unknown=tuple(unknown),
    )  # fmt: skip
    member.known = {"term": term, "role": FOLLOWER, "commit": commit, "vote": vote}
    member.logged_end, member.tail_known = LoggedEnd(last_index), True
    member.booting = True


def process_ended(builder: Builder, member: Member, fact: Fact) -> str | None:
    """Emit the end of a process that has shut down."""
    if not _is_beside_old_process(builder, member, fact):
        builder.crash(member)
    return REPEATS


def removed(builder: Builder, member: Member, fact: Fact) -> str | None:
    """Emit that a node is removed. If its own log file continues, wait until that file shows the removal."""
    gone = builder.member(fact.args[0] if fact.args else fact.node)
    own_file_goes_on = gone is not member and builder.last_us.get(gone.id, -1) >= fact.at_us
    if gone.removed or own_file_goes_on:
        return REPEATS
    if fact.form == "removed" and gone is member:
        return stored("a node applies its own removal (it reports this again when it stops)")
    gone.removed, gone.up = True, False
    gone.emit(e.NodeRemoved)
    gone.known.update(role=UNKNOWN, leader=None)
    return None


def note(builder: Builder, member: Member, fact: Fact) -> None:
    """Emit a line as a note. After a fatal error, also emit the end of the process."""
    _end_old_process(builder, member, fact)
    found = _CONNECTION.search(fact.text) if builder.blocked_starts else None
    if found and (peer := builder.members.get(found[1] or found[2])):
        peer.is_lost = bool(found[1])
    can_need_repair = fact.form == "fatal" or fact.text.startswith("updated member")  # not translated
    if can_need_repair and (directory_note := builder.directory_notes.pop(member.id, None)):
        builder.trace.emit(e.SourceNoted, member.name, text=directory_note)
    text = builder.readable(fact.text)
    if fact.form == "fatal":
        ends_node = not _is_beside_old_process(builder, member, fact)
        if ends_node and member.signal is not None and text.startswith(_EARLY_ERRORS):
            builder.crash(member, earlier=True)
        member.emit(e.SourceNoted, text=f"fatal: {text}")  # not translated
        if ends_node:
            builder.crash(member)
    elif member.booting:  # The node counts as running only when Raft starts.
        builder.trace.emit(e.SourceNoted, member.name, text=text)
    else:
        member.emit(e.SourceNoted, text=text)
    if member.up and text.startswith("received signal"):  # not translated
        member.signal = len(builder.trace.events) - 1


def failed_starts(streams: Sequence[Sequence[Fact]]) -> set[Fact]:
    """Return the first fact of each process that ends before it logs its start. It logs only settings and notes."""
    found = set()
    for facts in streams:
        first = None
        for fact in facts:
            if fact.form == "settings" and fact.args and fact.args[0].startswith(_FIRST_SETTINGS):
                first = first or fact
            elif fact.form not in ("settings", "note"):
                if first and fact.form in ("fatal", "process_ended"):
                    found.add(first)
                elif fact.form == "fatal" and fact.text.startswith(_FIRST_ERRORS):
                    found.add(fact)
                first = None
    return found


def blocked_starts(streams: Sequence[Sequence[Fact]], failed: set[Fact]) -> dict[Fact, bool]:
    """Return the facts of each start that finds its port in use, or its database file locked.

    Such a start doesn't prove that the old process has ended. `failed` is the result of `failed_starts`.
    A value is true if the new process logs its own end. Older versions of etcd never do this.
    """
    found: dict[Fact, bool] = {}
    for facts in streams:
        start: list[Fact] = []  # the facts of a new process, until it starts Raft or fails
        for fact in facts:
            if fact.form == "process_started" or fact in failed:
                start = []
            elif not start:
                continue
            start.append(fact)
            if fact.form in ("note", "fatal") and _IS_BLOCKED.search(fact.text):
                found |= dict.fromkeys(start, any(it.form == "process_ended" for it in start))
            if fact.form == "new_raft" and start[0] in found:  # The lock is free, so the old process has ended.
                found = {key: it for key, it in found.items() if key not in start}
            if fact.form in ("new_raft", "fatal"):
                start = []
    return found


def _is_beside_old_process(builder: Builder, member: Member, fact: Fact) -> bool:
    """Return whether this line comes from a new process, although the old process can still be running."""
    if not member.up or member.is_lost or fact not in builder.blocked_starts:
        return False
    # After a signal, the old process has probably ended, unless this version of etcd would have logged that.
    return member.signal is None or builder.blocked_starts[fact]


def _end_old_process(builder: Builder, member: Member, fact: Fact) -> None:
    """If a failed start begins with this line, and the node still counts as running, emit the old process's end."""
    if member.up and fact in builder.failed_starts and not _is_beside_old_process(builder, member, fact):
        is_sudden = member.signal is None
        builder.crash(member, earlier=True)
        if is_sudden:
            member.emit(e.SourceNoted, text=stored("a new process starts"))


def settings(builder: Builder, member: Member, fact: Fact) -> str:
    """Handle a line with settings. If a failed start begins with this line, emit the end of the old process."""
    _end_old_process(builder, member, fact)
    _note_settings(builder, member, fact.args)
    return _ONLY_SETTINGS


def _note_settings(builder: Builder, member: Member, values: Sequence[str], start_note: str = "") -> None:
    """Emit a note for each risky or unusual setting. A value is `--flag=value`, or a text about a risky timer."""
    for text in values:
        if not text.startswith("--"):
            note = notes.RISKY_SETTING.write(setting=text)
            builder.trace.emit(e.SourceNoted, member.name, text=note)
        elif _varies(builder, member, text) or _LONG_TIMEOUT.fullmatch(text) or _has_other_port(builder, member, text):
            builder.trace.emit(e.SourceNoted, member.name, text=_NO_FLAG.sub("", text))
        if text.startswith("--data-dir="):  # A repair can need the node's data directory and URL.
            _note_directory(builder, member, text.partition("=")[2], start_note)


def _note_directory(builder: Builder, member: Member, directory: str, start_note: str) -> None:
    """Emit a note with the node's data directory and peer URL, unless the note about its start already has both."""
    url = builder.names.urls(member.id)
    text = notes.PLACE.write(directory=directory, url=url) if url else notes.PLACE.write(directory=directory)
    # Before the first start, a note would show the node too early. A waiting note must name the newest directory.
    if not member.introduced or member.id in builder.directory_notes:
        builder.directory_notes[member.id] = text
    if member.introduced and (directory not in start_note or url not in start_note):
        builder.trace.emit(e.SourceNoted, member.name, text=text)


def _varies(builder: Builder, member: Member, setting: str) -> bool:
    """Return whether the files show several values for a flag: on this node, or for a flag that all nodes share."""
    flag = setting.removeprefix("--").partition("=")[0]
    return any(len(builder.names.settings.get((flag, owner), ())) > 1 for owner in ("", member.id))


def _has_other_port(builder: Builder, member: Member, setting: str) -> bool:
    """Return whether a setting makes the node listen on the host of its peer URL, but not on the port of this URL.

    This is news only if another node does listen on its peer URL. Otherwise all nodes can be behind a proxy.
    """

    def differs(identifier: str, addresses: str) -> bool:
        urls = builder.names.urls(identifier)
        ports = [port for host, port in re.findall(r"([\d.]+:)(\d+)", addresses) if f"//{host}" in urls]
        return bool(ports) and not any(f":{it}" in urls for it in ports)

    if not (setting.startswith("--listen-peer-urls=") and differs(member.id, setting)):
        return False
    others = [
        differs(identifier, min(values))
        for (flag, identifier), values in builder.names.settings.items()
        if flag == "listen-peer-urls" and identifier not in ("", member.id)
    ]
    return not all(others)
