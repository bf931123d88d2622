"""Find the states in the text that etcd printed below a command.

etcd names a node by its number, and 0 means no node. The number is hexadecimal in lines that begin with a log level,
such as INFO, and decimal elsewhere. Messages are not compared, so they are skipped.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator
from typing import Final

from msgspec.structs import replace

from raftlab.core.model import Config, Entry, Role
from raftlab.dialect import facts
from raftlab.dialect.facts import Fact
from raftlab.dialect.script import Block

_NUMBER: Final = r"(\d{1,20})"
_ID: Final = r"([0-9a-f]{1,16})"
_NODES: Final = r"([\d ]*)"
_ROLE: Final = r"State(Follower|PreCandidate|Candidate|Leader)"

_FORMS: Final = {  # not translated
    "heading": rf"> {_NUMBER} .*",
    "ready": r"Ready(?: MustSync=\w+)?:|<empty Ready>",
    "soft": rf"Lead:{_NUMBER} State:{_ROLE}",
    "hard": rf"HardState Term:{_NUMBER}(?: Vote:{_NUMBER})? Commit:{_NUMBER}",
    "entry": rf"{_NUMBER}/{_NUMBER} Entry(\w+) ?(.*)",
    "snapshot": rf"Snapshot Index:{_NUMBER} Term:{_NUMBER} ConfState:Voters:\[{_NODES}\] VotersOutgoing:\[{_NODES}\] "
    rf"Learners:\[{_NODES}\] LearnersNext:\[{_NODES}\] AutoLeave:(?:(true)|false)",
    "state": rf"{_NUMBER}: {_ROLE} \((Voter|Non-Voter)\) Term:{_NUMBER} Lead:{_NUMBER}",
    "empty": rf"log is empty: first index={_NUMBER}, last index={_NUMBER}",
    "progress": rf"{_NUMBER}: State(\w+) match={_NUMBER}(?: commit=\d+)? next={_NUMBER}( learner)?( paused)?"
    rf"(?: pendingSnap={_NUMBER})?( inactive)?(?: inflight={_NUMBER}(\[full\])?)?",
    "started": rf"INFO newRaft {_ID} \[peers: \[([0-9a-f,]*)\], term: {_NUMBER}, commit: {_NUMBER}, applied: \d+, "
    rf"lastindex: {_NUMBER}, lastterm: {_NUMBER}\]",
    "became": rf"INFO {_ID} became (follower|pre-candidate|candidate|leader) at term {_NUMBER}",
    "switched": rf"INFO {_ID} switched to configuration voters=\({_NODES}\)(?:&&\({_NODES}\))?"
    rf"(?: learners=\({_NODES}\))?(?: learners_next=\({_NODES}\))?( autoleave)?",
}

_ESCAPE: Final = re.compile(r"\\(?:x([0-9a-f]{2})|u(?!d[89a-f])([0-9a-f]{4})|U(000[1-9a-f][0-9a-f]{4})|(.))", re.DOTALL)
_ESCAPES: Final = {"a": "\a", "b": "\b", "f": "\f", "n": "\n", "r": "\r", "t": "\t", "v": "\v"}


def printed_facts(block: Block, handlers: Iterable[str]) -> Iterator[Fact]:
    """Yield the facts in a command's output.

    etcd prints some Readys without the node's name. `handlers` lists the nodes of these Readys, in order.
    """
    without_heading = iter(handlers)
    node = title = ""
    for line, text in enumerate(map(str.strip, block.expected), block.expected_line):
        parts = _parts(text)
        match parts:
            case "heading", name:
                node = name
            case ("ready",) if not title.startswith(">"):
                node = next(without_heading, "?")
        yield from (replace(fact, line=line) for fact in _facts_of(parts, node, title))
        if parts[:1] != ("entry",):
            title = text


def _parts(text: str) -> tuple[str, ...]:
    """Return the name of the pattern in _FORMS that matches a line, and its groups. Return () if none matches."""
    for form, pattern in _FORMS.items():
        if found := re.fullmatch(pattern, text, re.ASCII):
            return form, *found.groups("")
    return ()


def _facts_of(parts: tuple[str, ...], node: str, title: str) -> Iterator[Fact]:
    """Yield the fact of one line, if it has one. `title` is the last line above it that is not an entry."""
    match parts:
        case "entry", term, index, kind, data:
            entry = _entry(int(index), int(term), kind, _unquoted(data))
            if title == "Entries:":
                yield facts.stores(node, entry)
            elif title == "CommittedEntries:":
                yield facts.applies(node, entry)
            elif not title.endswith("Entries:["):  # Entries after "Entries:[" belong to a message.
                yield facts.log_entry(entry)
        case "soft", leader, role:
            yield facts.soft(node, _nobody(leader), _role(role))
        case "hard", term, vote, commit:
            yield facts.hard(node, int(term), _nobody(vote), int(commit))
        case "snapshot", index, term, *config:
            yield facts.restores(node, int(index), int(term), _config(config))
        case "state", name, role, voter, term, leader:
            yield facts.state(name, _role(role), voter == "Voter", int(term), _nobody(leader))
        case "empty", first, last:
            yield facts.empty_log(int(first), int(last))
        case "progress", name, state, match, following, learner, paused, pending, inactive, inflight, full:
            yield facts.progress(facts.Progress(
                name, state.lower(), int(match), int(following), bool(learner), bool(paused), int(pending or 0),
                bool(inactive), int(inflight or 0), bool(full),
            ))  # fmt: skip
        case "started", name, peers, term, commit, index, log_term:
            voters = map(_decimal, re.findall(_ID, peers))
            yield facts.started(_decimal(name), voters, int(term), int(commit), int(index), int(log_term))
        case "became", name, role, term:
            yield facts.became(_decimal(name), _role(role), int(term))
        case "switched", name, *config:
            yield facts.configuration(_decimal(name), _config(config))


def _decimal(identifier: str) -> str:
    return str(int(identifier, 16))


def _nobody(name: str) -> str | None:
    return None if name in ("", "0") else name


def _role(word: str) -> Role:
    return Role(re.sub("^pre-?", "pre_", word.lower()))


def _config(groups: list[str]) -> Config:
    voters, outgoing, learners, learners_next, auto_leave = (tuple(group.split()) for group in groups)
    return Config(voters, outgoing, learners, learners_next, bool(auto_leave))


def _entry(index: int, term: int, kind: str, text: str) -> Entry:
    if kind != "Normal":
        return Entry(index, term, "config", text)
    return Entry(index, term, "normal" if text else "noop", text)


def _unquoted(text: str) -> str:
    """Return the text that Go has put into quotes. Bytes that aren't valid UTF-8 stay escaped."""
    if not text.startswith('"'):
        return text
    raw = _ESCAPE.sub(_unescaped, text[1:-1])
    # A byte such as \xff is now the character U+DCFF. Turn these characters back into bytes, and decode them.
    return raw.encode("utf-8", "surrogateescape").decode("utf-8", "backslashreplace")


def _unescaped(found: re.Match[str]) -> str:
    byte, short, long, other = found.groups()
    if byte is not None:
        number = int(byte, 16)
        return chr(number if number < 0x80 else 0xDC00 + number)
    if short is not None or long is not None:
        return chr(int(short or long, 16))
    return _ESCAPES.get(other, other)
