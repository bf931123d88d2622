"""Collect the facts (parsed lines) of one file. Often only later lines show the node and the year of a line."""

from __future__ import annotations

import re
from collections import Counter
from itertools import groupby
from typing import TYPE_CHECKING, Final

from msgspec import Struct

from raftlab.core.etcd_flags import SHARED
from raftlab.importers.clock_jumps import JUMP_US
from raftlab.importers.etcd.log.dates import Yearless, times_us
from raftlab.importers.etcd.log.envelopes import Key
from raftlab.importers.etcd.names import ANOTHER
from raftlab.importers.etcd.rotation import NO_OWNER
from raftlab.importers.fact import Fact, Stream
from raftlab.importers.stamps import micros
from raftlab.importers.text_log import NAMES_ONLY, NO_TIME
from raftlab.language import stored

if TYPE_CHECKING:
    from collections.abc import Iterator, Sequence

    from raftlab.importers.etcd.log.envelopes import Wrapping
    from raftlab.importers.etcd.names import Names
    from raftlab.importers.imported import FileReport

SECOND_US: Final = 1_000_000


class FactLine(Struct, eq=False):
    """The fact of one line, and the data that we need to find its time. `key` names the line's host or container.

    `yearless` is set for a syslog stamp. If the stamp has only whole seconds, `exact_stamps` has each writer's latest
    stamp with microseconds. `channel` is the name of the Raft group in Hyperledger Fabric.
    """

    fact: Fact
    key: Key
    yearless: Yearless | None = None
    exact_stamps: dict[Key, bytes] | None = None
    channel: str = ""


class FileFacts:
    """Collects the facts of one file. Call `add` for each line, and then `finish`."""

    def __init__(self, number: int, report: FileReport, names: Names, modified_us: int) -> None:
        self.number, self.report, self.names = number, report, names
        self.modified_us = modified_us
        self.lines: list[FactLine] = []
        self.exact_stamps: dict[Key, bytes] = {}
        self.first_stamps: dict[bytes, bytes] = {}  # the first time stamp in each second, even from a skipped line
        self.dated_us: list[tuple[int, int]] = []
        self.meets_other_cluster = False

    def add(
        self, line: int, wrapping: Wrapping, stamp: str, form: str, args: tuple[str, ...], node: str = "",
        *, is_coarse: bool = False, channel: str = "", cluster_token: str = "",
    ) -> str | None:  # fmt: skip
        """Add a fact, or return the reason why the line is skipped.

        If `stamp` is empty, the time comes from `wrapping`. `is_coarse` means that the stamp has only whole seconds.
        """
        yearless = None
        if not stamp:
            stamp = wrapping.stamp.decode()
            yearless = Yearless.read(stamp)
            is_coarse = "." not in stamp
        at_us = 0 if yearless is not None else micros(stamp)
        if at_us is None:
            return NO_TIME
        if yearless is None and not is_coarse:
            self.dated_us.append((line, at_us))
        if form == "note" and "cluster ID mismatch" in args[0]:
            # This warning means that nodes of two clusters talk to each other. So accept the files of both clusters.
            self.names.set_cluster(self.report.file, ANOTHER)
            self.meets_other_cluster = True
        fact = Fact(self.number, line, at_us, stamp, node, form, args, cluster_token=cluster_token)
        exact_stamps = dict(self.exact_stamps) if is_coarse else None
        self.lines.append(FactLine(fact, wrapping.key, yearless, exact_stamps, channel))
        return None

    def finish(self) -> list[Stream]:
        """Return one stream for each node."""
        lines = self._of_one_group()
        self._date(lines)
        for fact in (each.fact for each in lines if each.fact.form in _NAMERS):
            self.names.set_name(fact.node, fact.args[0])
        settle_owners([(each.key, each.fact) for each in lines], self.names)
        by_node: dict[str, list[FactLine]] = {}
        for each in lines:
            by_node.setdefault(each.fact.node, []).append(each)
        self.names.renewed.update(_renewed_ids(lines))
        failed = []
        if "" in by_node and len(by_node) > 1:
            several = len(by_node) > 2
            failed = _failed_programs(by_node[""], {_program(it.key) for it in lines if it.fact.node})
            unowned = len(by_node.pop("")) - sum(map(len, failed))
            among_several = stored("a line from an unknown node, in a file with several nodes")
            if unowned:
                self.report.skip(among_several if several else NO_OWNER, unowned)
        # If the file has only one node, writers without lines about Raft can also give us exact times.
        silent = set(self.exact_stamps) - {each.key for each in lines} if len(by_node) == 1 else set()
        streams = [self._stream(node, own, silent) for node, own in by_node.items()]
        streams += (self._stream("", own, set()) for own in failed)
        if self.meets_other_cluster:
            self._share_directories(streams)
        if len(streams) == 1:  # A line without a fact also shows that the process still runs.
            last_lines_us = (micros(it.decode()) or 0 for it in self.exact_stamps.values())
            streams[0].end_us = max([streams[0].end_us, *last_lines_us])
            streams[0].line_times_us = [at_us for it in self.first_stamps.values() if (at_us := micros(it.decode()))]
        return streams

    def _share_directories(self, streams: list[Stream]) -> None:
        """Compare `--data-dir` among all IDs with the same `--name`. Another cluster's directory has another ID."""
        by_name: dict[str, set[str]] = {}
        for start in (it for stream in streams for it in stream.facts if it.form == "process_started" and it.args):
            directories = by_name.setdefault(start.args[0], set())
            directories |= self.names.settings.get(("data-dir", start.node), set())
            self.names.settings["data-dir", start.node] = directories

    def _of_one_group(self) -> list[FactLine]:
        """Return the lines of one Raft group. In Hyperledger Fabric, choose the largest channel of the first file."""
        counts = Counter(each.channel for each in self.lines if each.channel)
        if not counts:
            return self.lines
        if not self.names.group:
            self.names.group = max(counts, key=lambda channel: counts[channel])
        chosen = self.names.group
        for channel, count in counts.items():
            if channel != chosen:
                self.report.skip(
                    stored(
                        "from channel {channel}, which is another Raft group (raftlab shows {chosen})",
                        channel=channel,
                        chosen=chosen,
                    ),
                    count,
                )
        return [each for each in self.lines if each.channel in ("", chosen)]

    def _date(self, lines: list[FactLine]) -> None:
        """Set the time of each line whose stamp has no year."""
        stamps = {each.fact: (each.fact.line, each.yearless) for each in lines if each.yearless is not None}
        for fact, at_us in zip(stamps, times_us(list(stamps.values()), self.dated_us, self.modified_us), strict=True):
            fact.at_us = at_us

    def _stream(self, node: str, lines: list[FactLine], silent: set[Key]) -> Stream:
        """Return one node's facts as a stream. Threads can log out of order, so fix times that go back a little."""
        facts = []
        keys = silent | {each.key for each in lines}
        latest_us, resolution_us, name = 0, 1_000, ""
        for each in lines:
            fact = each.fact
            if fact.form in _NAMERS:
                self.names.set_name(node, name := fact.args[0])
            if fact.form in _STARTS:
                for flag, _, value in (it[2:].partition("=") for it in fact.args):
                    self.names.settings.setdefault((flag, "" if flag in SHARED else node), set()).add(value)
                    if flag == "advertise-client-urls" and name:
                        self.names.client_urls.setdefault(name, set()).add(value)
            if each.exact_stamps is not None:
                fact.at_us = _narrowed(fact.at_us, [stamp for key, stamp in each.exact_stamps.items() if key in keys])
                fact.uncertainty_us = SECOND_US - fact.at_us % SECOND_US
                resolution_us = SECOND_US
            if latest_us - JUMP_US <= fact.at_us < latest_us:
                fact.at_us = latest_us
            latest_us = fact.at_us
            if fact.form in _ONLY_NAMES:
                self.report.skip(NAMES_ONLY)
            else:
                facts.append(fact)
        _start_first(facts)
        return Stream(facts, clock=node, node=node, resolution_us=resolution_us, end_us=latest_us)


def _failed_programs(unowned: list[FactLine], others: set[Key]) -> list[list[FactLine]]:
    """Return the lines of each program that fails before it logs its id, such as one pod in `kubectl logs --prefix`."""
    by_program: dict[Key, list[FactLine]] = {}
    for each in (it for it in unowned if _program(it.key) not in others):
        by_program.setdefault(_program(each.key), []).append(each)
    forms = {"process_started", "fatal"}
    return [own for own in by_program.values() if forms <= {it.fact.form for it in own}]


def _renewed_ids(lines: list[FactLine]) -> Iterator[str]:
    """Yield each id with which a program starts, after it has run with the same `--name` and another id."""
    first_ids: dict[tuple[Key, str], str] = {}
    for key, start in ((it.key, it.fact) for it in lines if it.fact.form == "process_started" and it.fact.node):
        name = start.args[0]  # Without `--name`, all nodes have the name "default".
        if name != "default" and first_ids.setdefault((_program(key), name), start.node) != start.node:
            yield start.node


def _start_first(facts: list[Fact]) -> None:
    """Move the line about etcd's first start before the warnings about its flags: one process writes all of them."""
    place = next((place for place, fact in enumerate(facts) if fact.form not in ("note", "settings")), 0)
    if place and facts[place].form == "process_started" and facts[place].at_us - facts[0].at_us < SECOND_US:
        facts[place].at_us = facts[0].at_us
        facts.insert(0, facts.pop(place))


def _narrowed(second_us: int, stamps: list[bytes]) -> int:
    """Return the latest of `stamps` within the second that starts at `second_us`, or else `second_us`."""
    exact = [micros(stamp.decode()) or 0 for stamp in stamps]
    return max([second_us, *(at_us for at_us in exact if at_us - second_us < SECOND_US)])


_NAMERS: Final = frozenset({"process_started", "named"})
_STARTS: Final = frozenset({"process_started", "settings"})
_ONLY_NAMES: Final = frozenset({"local", "named"})


_PROCESS: Final = re.compile(r"\[\d+\]$| \d+$")


def settle_owners(lines: Sequence[tuple[Key, Fact]], names: Names) -> None:
    """Add the missing node id to each fact, if other lines show this id for certain.

    Only the lines of the Raft library begin with a node's id. We treat each writer (a host or a container) separately.
    If a writer has one id, all its lines get that id. If its id changes, the new id begins where a process starts. If
    the ids alternate without a start, only lines with a node's name get an id. A writer without an id gets the id of
    the other processes of the same program.
    """
    by_writer: dict[Key, list[Fact]] = {}
    for key, fact in lines:
        by_writer.setdefault(key, []).append(fact)
    known: dict[Key, set[str]] = {}
    for key, facts in by_writer.items():
        known.setdefault(_program(key), set()).update(fact.node for fact in facts if fact.node)
    for key, facts in by_writer.items():
        ids = _ids_in_order(facts)
        if not ids:
            owners = known[_program(key)] or set(filter(None, (_id_by_name(fact, names) for fact in facts)))
            if len(owners) == 1:
                _give(facts, *owners)
        elif len(ids) == 1:
            _give(facts, ids[0])
        elif len(ids) == len(set(ids)) or _changes_only_at_starts(facts):
            _fill_gaps(facts)
        else:
            for fact in facts:
                fact.node = fact.node or _id_by_name(fact, names)


def _id_by_name(fact: Fact, names: Names) -> str:
    """If a line about a process's start or end has a node's name, return that node's id. Otherwise return ""."""
    return names.only_id_named(fact.args[0]) if fact.args and fact.form in ("process_started", "process_ended") else ""


def _program(key: Key) -> Key:
    """Return a writer's key without the process number, which changes at each start."""
    return tuple(_PROCESS.sub("", part) for part in key)


def _ids_in_order(facts: Sequence[Fact]) -> list[str]:
    """Return the node ids of the facts in order. For example, a, a, b, a gives a, b, a."""
    return [node for node, _ in groupby(fact.node for fact in facts if fact.node)]


def _changes_only_at_starts(facts: Sequence[Fact]) -> bool:
    """Return whether a process starts before each change of the id. Then the processes ran one after the other."""
    node = ""
    for fact in facts:
        if fact.form in _STARTS:
            node = ""
        if node and fact.node not in ("", node):
            return False
        node = fact.node or node
    return True


def _fill_gaps(facts: Sequence[Fact]) -> None:
    """Give an id to the facts between two facts with ids. If these ids differ, the new one begins at a start."""
    gap: list[Fact] = []
    before = ""
    for fact in facts:
        if not fact.node:
            gap.append(fact)
            continue
        # The old process can log a setting late, such as its peer address. This line is not the next start.
        begins_us = next((each.at_us - SECOND_US for each in gap if each.form == "process_started"), 0)
        starts = [place for place, each in enumerate(gap) if each.form in _STARTS and each.at_us >= begins_us]
        # A start that fails before it logs an id doesn't show a new id. So its lines stay with the old id.
        failed = max((place for place, each in enumerate(gap) if each.form == "fatal"), default=-1)
        started = next((place for place in starts if place > failed), starts[0] if starts else None)
        if not before or before == fact.node:
            _give(gap, fact.node)
        elif started is not None:
            _give(gap[:started], before)
            _give(gap[started:], fact.node)
        gap, before = [], fact.node
    _give(gap, before)


def _give(facts: Sequence[Fact], node: str) -> None:
    for fact in facts:
        fact.node = node
