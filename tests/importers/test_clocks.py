"""Members' clocks that disagree: found from the messages between them, and put right."""

from __future__ import annotations

import gzip
import json
import re
from datetime import datetime, timedelta
from itertools import pairwise
from pathlib import Path
from typing import TYPE_CHECKING

import pytest
from click.testing import CliRunner

from raftlab.cli.import_ import command
from raftlab.core.events import MessageReceived
from raftlab.diagnose import as_text, diagnose
from raftlab.importers import read
from raftlab.importers.etcd.clocks import correct_times
from raftlab.importers.fact import Fact, Stream
from raftlab.importers.text_log import Line, correct_clocks
from raftlab.session import open_traces
from raftlab.trace import TraceHeader
from raftlab.view.clock_words import clock_note, clock_sentences
from tests.importers.lines import A, write, zap34
from tests.importers.recordings import COPY, logs

if TYPE_CHECKING:
    from raftlab.importers import Imported

HOUR_US = 3_600_000_000


def shifted(tmp_path: Path, ahead_s: dict[str, float]) -> list[Path]:
    """The copy's logs, as members would have written them whose clocks were so many seconds ahead."""
    found = []
    for log in logs(COPY):
        ahead = timedelta(seconds=ahead_s.get(log.stem, 0))

        def later(stamp: re.Match[str], ahead: timedelta = ahead) -> str:
            moment = datetime.fromisoformat(stamp[1]) + ahead
            return f'"ts":"{moment.isoformat(timespec="milliseconds").replace("+00:00", "Z")}"'

        found.append(tmp_path / log.name)
        found[-1].write_text(re.sub(r'"ts":"([^"]+)"', later, log.read_text()))
    return found


def kinds_by_node(imported: Imported) -> dict[str | None, list[str]]:
    """What happened at each node, in its order."""
    found: dict[str | None, list[str]] = {}
    for event in imported.events:
        found.setdefault(event.node, []).append(type(event).__name__)
    return found


def no_receipt_before_its_sending(imported: Imported) -> bool:
    return all(
        event.cause < position and imported.events[event.cause].at_us <= event.at_us
        for position, event in enumerate(imported.events)
        if isinstance(event, MessageReceived) and event.cause is not None
    )


def test_clocks_that_agree_are_left_alone() -> None:
    assert read(logs(COPY)).clocks == {}


@pytest.mark.parametrize("ahead_s", [{"n1": 3600.0}, {"n2": -7200.0}, {"n3": 5.0}, {"n1": 0.4}, {"n2": 86_400.0 * 40}])
def test_a_clock_that_goes_wrong_is_found_and_put_right(ahead_s: dict[str, float], tmp_path: Path) -> None:
    straight = read(logs(COPY))

    imported = read(shifted(tmp_path, ahead_s))

    ((node, wrong_s),) = ahead_s.items()
    assert set(imported.clocks) == {node}
    assert imported.clocks[node] == pytest.approx(wrong_s * 1e6, abs=10_000)
    assert no_receipt_before_its_sending(imported)
    assert len(imported.events) == len(straight.events)
    assert kinds_by_node(imported) == kinds_by_node(straight)
    assert imported.events[-1].at_us == pytest.approx(straight.events[-1].at_us, abs=10_000)


def test_three_clocks_that_all_disagree(tmp_path: Path) -> None:
    imported = read(shifted(tmp_path, {"n1": 100.0, "n3": -3600.0}))

    # Nobody knows which is right: but how far they are apart, one knows.
    ahead = {name: imported.clocks.get(name, 0) for name in ("n1", "n2", "n3")}
    assert ahead["n1"] - ahead["n2"] == pytest.approx(100e6, abs=10_000)
    assert ahead["n3"] - ahead["n2"] == pytest.approx(-3600e6, abs=10_000)
    assert no_receipt_before_its_sending(imported)


def test_the_stamps_stay_as_they_were_written(tmp_path: Path) -> None:
    files = shifted(tmp_path, {"n1": 3600.0})
    lines = files[0].read_text().splitlines()

    imported = read(files)

    stamps = {
        json.loads(lines[origin.line - 1])["ts"] == origin.stamp
        for origin in imported.origins
        if origin is not None and origin.file == str(files[0])
    }
    assert stamps == {True}


def vote(sender: str, to: str, term: int, at_us: int) -> Fact:
    """A line `sender` wrote when it asked `to`."""
    return Fact(0, 1, at_us, "", sender, "vote_sent", ("1", "1", "MsgVote", to, str(term)))


def asked(sender: str, to: str, term: int, at_us: int) -> Fact:
    """A line `to` wrote when it was asked."""
    return Fact(1, 1, at_us, "", to, "vote_rejected", ("1", "1", "0", "MsgVote", sender, "1", "1", str(term)))


def test_messages_one_way_only_give_the_smallest_correction() -> None:
    streams = [
        Stream([vote("a", "b", 2, 1_000_000), vote("a", "b", 3, 2_000_000)], "a"),
        Stream([asked("a", "b", 2, 1_000_000 - HOUR_US), asked("a", "b", 3, 2_004_000 - HOUR_US)], "b"),
    ]

    assert correct_times(streams).offsets == {"b": -HOUR_US}


def test_one_way_only_and_late_may_be_the_network() -> None:
    streams = [Stream([vote("a", "b", 2, 0)], "a"), Stream([asked("a", "b", 2, 5_000_000)], "b")]

    assert correct_times(streams).offsets == {}


def test_messages_that_occur_twice_say_nothing() -> None:
    streams = [
        Stream([vote("a", "b", 2, 0), vote("a", "b", 2, 9)], "a"),
        Stream([asked("a", "b", 2, -HOUR_US)], "b"),
    ]

    assert correct_times(streams).offsets == {}


def test_whole_seconds_are_no_proof() -> None:
    streams = [
        Stream([vote("a", "b", 2, 900_000)], "a"),
        Stream([asked("a", "b", 2, 0)], "b", resolution_us=1_000_000),
    ]

    assert correct_times(streams).offsets == {}
    streams[1].resolution_us = 1_000
    assert correct_times(streams).offsets == {"b": -900_000}


OUTAGE = Path(__file__).parents[1] / "data" / "etcd" / "part_leader3-zap"


def with_wrong_times(tmp_path: Path, lines: slice, old: str, new: str) -> list[Path]:
    """Return the log files of an outage of 2.1 s, with changed stamps in some lines of n2."""
    text = (OUTAGE / "n2.log").read_text().splitlines(keepends=True)
    text[lines] = [it.replace(old, new, 1) for it in text[lines]]
    (tmp_path / "n2.log").write_text("".join(text))
    return [OUTAGE / "n1.log", tmp_path / "n2.log", OUTAGE / "n3.log"]


def diagnosis(files: list[Path]) -> str:
    return " ".join(as_text(diagnose(open_traces(list(map(str, files))).timeline), 120).split())


@pytest.mark.parametrize(
    ("lines", "old", "new", "remark"),
    [
        (slice(186, None), "T19:", "T20:", "n2's clock jumps forward by"),
        (slice(186, None), "T19:", "T18:", "n2's clock jumps back by"),
        (slice(186, 187), "T19:", "T20:", ""),
        (slice(186, 187), "T19:", "T18:", ""),
        (slice(186, 187), "2026-", "9999-", ""),
    ],
)
def test_a_clock_jump_or_one_wrong_stamp_invents_no_outage(
    lines: slice, old: str, new: str, remark: str, tmp_path: Path
) -> None:
    text = diagnosis(with_wrong_times(tmp_path, lines, old, new))

    assert text.startswith(
        "Leader n1 lost contact with the majority. Later, n1 returned and made the new leader step down."
    )
    assert "step down. At 19:50:40" in text
    assert "Nobody could write for 2.1 s" in text
    assert remark in text
    assert "Also found" not in text


def test_times_that_raftlab_cannot_correct_give_no_durations(tmp_path: Path) -> None:
    text = diagnosis(with_wrong_times(tmp_path, slice(180, 188), "T19:", "T20:"))

    assert "contradict each other" in text
    assert "could write for" not in text


@pytest.mark.parametrize("jump_us", [HOUR_US, -HOUR_US])
def test_other_log_formats_also_undo_a_jump(jump_us: int) -> None:
    lines = [Line("stamp", 1_000 * place + 1, "ab"[place % 2], "") for place in range(8)]
    for before, line in pairwise(lines):
        line.needs = (before,)
    for line in lines[4::2]:
        line.at_us += jump_us

    assert correct_clocks(lines).jumps == {"a": jump_us}
    assert [it.at_us for it in lines] == [1_000 * place + 1 for place in range(8)]


def test_a_file_that_ends_an_hour_after_the_others_gets_a_warning(tmp_path: Path) -> None:
    text = diagnosis(with_wrong_times(tmp_path, slice(198, None), "T19:", "T20:"))

    assert text.startswith("raftlab can't trust the times")
    assert "raftlab can't tell whether n2 logged nothing in this time, or whether its clock jumped." in text


@pytest.mark.parametrize(("last_of_b_us", "gaps"), [(5 * HOUR_US, {"a": HOUR_US}), (HOUR_US + 1_001, {})])
def test_a_slow_message_across_a_gap_is_unclear_unless_another_log_shows_the_pause(
    last_of_b_us: int, gaps: dict[str, int]
) -> None:
    sent = Line("stamp", 1, "b", "")
    arrived = Line("stamp", HOUR_US + 1, "a", "", needs=(sent,))
    lines = [Line("stamp", 1, "a", ""), sent, arrived, Line("stamp", last_of_b_us, "b", "")]

    assert correct_clocks(lines).unclear_gaps == gaps


def test_contradicting_times_give_no_offsets_but_a_warning_even_with_json(tmp_path: Path) -> None:
    files = with_wrong_times(tmp_path, slice(180, 188), "T19:", "T20:")

    result = CliRunner().invoke(command, [*map(str, files), "-o", str(tmp_path / "a.trace"), "--format", "json"])

    assert read(files).clocks == {}
    assert "contradict each other" in result.stderr
    assert diagnosis(files).startswith("raftlab can't trust the times")


@pytest.mark.sample
@pytest.mark.parametrize("back_s", [20, 3600])
@pytest.mark.parametrize(
    "names",
    [
        "n3.log.1 n3.log",
        "n3.log.2 n3.log.1 n3.log",
        "n3.log.10 n3.log.9",
        "n3.log.1 n3.log.2 n3.log.3 n3.log",
        "n3.log-20261121 n3.log-20261122 n3.log",
    ],
)
def test_a_jump_back_at_a_rotation_gives_the_same_events_as_in_one_file(
    names: str, back_s: int, tmp_path: Path
) -> None:
    older = logs(COPY)[2].read_text().splitlines(keepends=True)
    *others, log = shifted(tmp_path, {"n3": -back_s})
    cut = len(older) // 2
    newer = log.read_text().splitlines(keepends=True)[cut:]
    whole = read([*others, write(log, *older[:cut], *newer)])
    oldest, *rest = (tmp_path / name for name in names.split())
    write(oldest, *older[:cut])
    for place, path in enumerate(rest):
        write(path, *newer[place * len(newer) // len(rest) : (place + 1) * len(newer) // len(rest)])

    rotated = read([*others, *rest, oldest])

    assert rotated.clock_jumps or rotated.times_contradict
    assert rotated.events == whole.events


@pytest.mark.parametrize(
    ("seconds", "terms", "names", "warns"),
    [
        ((10, 20, 30), (1, 2, 3), "a.log.1 a.log.2 a.log", False),
        ((10, 9), (1, 2), "a.log.2 a.log.1", False),  # A small jump needs no warning.
        ((10, 20), (5, 0), "a.log.2 a.log.1", False),  # The node has lost its data.
        ((50, 10), (2, 2), "a.log.2 a.log.1", True),  # Nothing shows the direction.
        ((50, 10, 20), (2, 2, 2), "a.log.1 a.log.2 a.log", True),  # Only the gap before a.log shows the direction.
    ],
)
def test_rotated_files_keep_the_order_in_which_the_node_wrote_them(
    seconds: tuple[int, ...], terms: tuple[int, ...], names: str, warns: bool, tmp_path: Path
) -> None:
    files = [
        write(tmp_path / name, *(zap34(1000 * at_s + it, f"{A} became follower at term {term}") for it in (0, 1)))
        for at_s, term, name in zip(seconds, terms, names.split(), strict=True)
    ]
    whole = read([write(tmp_path / "whole.log", *(it.read_text() for it in files))])

    rotated = read(files[::-1])

    assert (rotated.events, rotated.times_contradict) == (whole.events, warns)


def test_the_lines_after_a_jump_of_unknown_size_keep_their_intervals() -> None:
    facts = [vote("a", "b", 2, at_us) for at_us in (HOUR_US, HOUR_US + 5, 10, 30, 29, 70)]

    assert correct_times([Stream(facts, "a", "a")]).times_contradict
    assert [it.at_us - HOUR_US for it in facts] == [0, 5, 5, 25, 25, 65]


def test_with_unreliable_times_the_only_advice_is_to_check_the_clocks(tmp_path: Path) -> None:
    files = with_wrong_times(tmp_path, slice(180, 188), "T19:", "T20:")

    findings = diagnose(open_traces(list(map(str, files))).timeline).findings

    assert {it.text for finding in findings for it in finding.do_first} == {"Check the clocks."}


def test_a_copy_of_a_log_with_a_jump_changes_no_event(tmp_path: Path) -> None:
    older = logs(COPY)[0].read_text().splitlines(keepends=True)
    log, *others = shifted(tmp_path, {"n1": -60})
    lines = *older[:140], *log.read_text().splitlines(keepends=True)[140:]
    files = [*others, write(log, *lines)]

    copy = tmp_path / "n1.log.gz"
    copy.write_bytes(gzip.compress(log.read_bytes()))

    assert read([*files, copy]).events == read(files).events


def test_an_offset_of_almost_8_hours_is_called_8_hours() -> None:
    header = TraceHeader(raftlab_trace=1, clocks={"n3": 8 * 3_600_000_000 - 600_000})

    assert "is 8 h ahead" in clock_sentences(header)[0]
    assert clock_note(header).endswith("was 8 h ahead")
