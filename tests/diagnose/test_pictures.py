"""What the pictures show of made-up outages. test_short_outages.py explains the lines of outage-pictures.txt."""

from __future__ import annotations

from pathlib import Path
from tempfile import mkdtemp

import pytest

from raftlab.core.events import VoteCounted
from raftlab.diagnose import diagnose
from raftlab.diagnose.answer import history_of
from raftlab.diagnose.changes import Change, changes_before
from raftlab.diagnose.conditions.connections import _arrows, _two_sides
from raftlab.diagnose.ending import state_at_the_end
from raftlab.diagnose.periods import down_ranges, periods, shown_at
from raftlab.session import open_traces
from raftlab.trace import Timeline
from tests.diagnose.test_short_outages import HUNG, write_logs
from tests.expected import check_table


def second(at_us: int) -> str:
    return f"{at_us % 3_600_000_000 / 1_000_000:g}"


def values(change: Change) -> dict[str, object]:
    """Return the values of a change. A command such as `member update` also shows whether its line is fatal."""
    line = change.sign.logged
    return (
        change.values
        if change.flag or change.is_membership
        else {"text": line.text, "fatal": line.fatal} | change.values
    )


def picture(timeline: Timeline) -> list[str]:
    history = history_of(timeline)
    findings = diagnose(timeline, "trace", (), history).findings
    times, ranges = periods(history, findings, timeline.end_us), down_ranges(history, timeline, findings)
    steps = {step.event: shown_at(step, history, timeline) for it in findings for step in it.steps}
    changes = changes_before(history, history.end_us, history.end_us)
    ending = state_at_the_end(history).values() | {"cluster": None}
    ending["sides"] = [it.nodes for it in ending["sides"]]
    rows = {
        "findings": [f"{it.kind} {'+'.join(it.nodes)} {second(it.from_us)}-{second(it.to_us)}" for it in findings],
        "periods": [f"{it.node} {it.kind}{it.term or ''} {second(it.from_us)}-{second(it.to_us)}" for it in times],
        "down": [f"{it.node} {type(it).__name__} {where}" for it, where in ranges],
        "steps": [f"{event} at {shown}" for event, shown in steps.items() if event != shown],
        "changes": [f"{second(it.sign.at_us)} {values(it)}" for it in changes],
        "end": [
            f"{key}={value}" for key, value in sorted(ending.items()) if value and key not in ("support", "has_all")
        ],
    }
    return [f"{name}: {', '.join(map(str.strip, parts))}" for name, parts in rows.items() if parts]


def test_each_outage_gets_the_picture_below_it(tmp_path: Path) -> None:
    def result(outage: str) -> list[str]:
        write_logs(outage, folder := Path(mkdtemp(dir=tmp_path)) / "logs")
        return picture(open_traces([str(folder)]).timeline)

    check_table("outage-pictures", result)


@pytest.mark.parametrize(
    ("links", "names"),
    [("ab ba ac ca", {"near": "a", "far": "b+c"}), ("ab ba ca", {"links": "a↔b, c→a"}), ("ab", {"links": "a→b"})],
)
def test_cut_links_have_two_sides_only_in_a_partition(links: str, names: dict[str, str]) -> None:
    cut = {(it[0], it[1]) for it in links.split()}

    near, far = _two_sides(cut)

    assert ({"near": near, "far": far} if near else {"links": _arrows(cut)}) == names


@pytest.mark.parametrize(
    ("later", "expected"),
    [
        ("10 bc loses a 2", "leads 1-10, gap 10-30"),
        ("10 b pre-asks 2; 12 c pre-asks 2", "leads 1-12, gap 12-30"),
        ("10 b loses a 2", "leads 1-30"),
        ("10 bc loses a 2; 15 b follows a 2", "leads 1-30"),
        ("5 c stops; 10 b loses a 2", "leads 1-10, gap 10-30"),
        ("10 bc loses a 2; 12 b leads 3", "leads 1-10, leads 12-30, gap 10-12"),
        ("10 bc loses a 2; 12 bc follows a 3", "leads 1-10, leads 12-30, gap 10-12"),
        ("5 b loses a 2; 10 c stops", "leads 1-10, unsure 10-30"),
    ],
)
def test_a_leader_without_a_file_leads_only_while_a_node_follows_it(tmp_path: Path, later: str, expected: str) -> None:
    write_logs(f"0 bc voters 10 11 12; 1 bc follows a 2; {later}; 30 b connects c", tmp_path / "logs")
    timeline = open_traces([str(tmp_path / "logs")]).timeline

    found = [it for it in periods(history_of(timeline), (), timeline.end_us) if it.kind in ("leads", "unsure", "gap")]

    assert ", ".join(f"{it.kind} {second(it.from_us)}-{second(it.to_us)}" for it in found) == expected


@pytest.mark.parametrize(
    ("later", "expected"),
    [
        (HUNG, "leads 1-14, unsure 14-30, gap 14-30"),
        (f"{HUNG}; 30 a connects b", "leads 1-14, unsure 14-30, gap 14-30"),
        (f"{HUNG}; 17 a connects b", "leads 1-30"),
        ("14 b asks 3; 16 b asks 4; 18 b asks 5", "leads 1-14, unsure 14-30"),
        ("14 b pre-asks 2; 15 b follows a 2", "leads 1-30"),
    ],
)
def test_a_silent_leader_is_unsure_while_others_start_elections(tmp_path: Path, later: str, expected: str) -> None:
    write_logs(f"healthy; {later}; 30 b warns of something", tmp_path / "logs")
    timeline = open_traces([str(tmp_path / "logs")]).timeline

    found = [it for it in periods(history_of(timeline), (), timeline.end_us) if it.kind in ("leads", "unsure", "gap")]

    assert ", ".join(f"{it.kind} {second(it.from_us)}-{second(it.to_us)}" for it in found) == expected


@pytest.mark.parametrize(
    ("term", "expected"),
    [
        (3, "a leads2 1-7, b lost3 1-1, b lost4 3-3, b lost5 9-9"),
        (2, "a leads2 5-7, a unsure2 1-5, b lost2 1-1, b lost4 3-3, b lost5 9-9"),
    ],
)
def test_the_file_of_another_node_can_show_a_leader_or_an_election(tmp_path: Path, term: int, expected: str) -> None:
    outage = f"1 b asks {term}; 1 b loses a {term}; 3 b asks 4; 5 a is-late 0.2s; 7 a sees-term b 4; 7 a loses a 4"
    write_logs(f"{outage}; 9 a is-asked b 5; 9 a refuses b 5", tmp_path / "logs")
    timeline = open_traces([str(tmp_path / "logs")]).timeline

    found = [it for it in periods(history_of(timeline), (), timeline.end_us) if it.node]

    assert (
        ", ".join(f"{it.node} {it.kind}{it.term} {second(it.from_us)}-{second(it.to_us)}" for it in found) == expected
    )


POWER = (
    "healthy; 20 a boots; 20 a starts 2; 21 a asks 3; 23 a asks 4; 25 a is-refused b; 25 a is-refused c; 30 a asks 5; "
    "40 b boots; 40 b starts 2; 41 a asks 6; 41 a leads 6; 41 b follows a 6; 50 a connects b"
)
"""All nodes lose power. First a restarts, later b, and c never does."""
ALL_BACK = POWER.replace("healthy", "healthy; 15 a reads-eof c").replace("; 50", "; 45 c boots; 45 c starts 2; 50")


@pytest.mark.parametrize(
    ("outage", "expected"),
    [
        (
            POWER,
            "a unsure 1-20, gap 20-41, b silent 1-25, c silent 1-25, a crashed 20-20, b crashed 25-40, c down 25-50",
        ),
        (
            ALL_BACK,
            "gap 15-41, b silent 1-15, c crashed 15-45, a crashed 15-20, b crashed 15-40",
        ),
    ],
)
def test_a_node_is_not_drawn_as_running_after_its_last_line(tmp_path: Path, outage: str, expected: str) -> None:
    write_logs(outage, tmp_path / "logs")
    timeline = open_traces([str(tmp_path / "logs")]).timeline

    found = periods(history_of(timeline), diagnose(timeline).findings, timeline.end_us)

    rows = (f"{it.node} {it.kind} {second(it.from_us)}-{second(it.to_us)}" for it in found)
    assert ", ".join(it.strip() for it in rows if " l" not in it) == expected


def test_closed_ports_show_a_lost_majority(tmp_path: Path) -> None:
    write_logs(POWER, tmp_path / "logs")

    main = diagnose(open_traces([str(tmp_path / "logs")]).timeline).findings[0]

    assert main.headline == "b and c were down, so the cluster of 3 nodes lost its majority."
    assert main.do_first[0].text == "If c is still down, start it with its old data."


def test_a_lost_majority_comes_before_the_stop_just_before_it(tmp_path: Path) -> None:
    write_logs(
        "healthy; 10 c stops; 11 a gives-up 2; 12 a asks 3; 14 a asks 4; 16 a asks 5; 29 a asks 6", tmp_path / "l"
    )

    assert [it.kind for it in diagnose(open_traces([str(tmp_path / "l")]).timeline).findings] == [
        "no-majority",
        "stopped",
    ]


def test_the_headline_counts_failed_starts(tmp_path: Path) -> None:
    fails = "c fails listen tcp c:1: bind: address already in use"
    write_logs(f"healthy; 10 c stops; 20 {fails}; 20.1 {fails}; 25 {fails}; 30 {fails}", tmp_path / "logs")

    assert diagnose(open_traces([str(tmp_path / "logs")]).timeline).headline.startswith(
        "c failed to start at least 3 times"
    )


@pytest.mark.parametrize("outage", [POWER.replace("25 a is-refused c", "25.1 a is-refused c"), ALL_BACK])
def test_a_node_is_not_down_at_its_own_line_or_before_the_proof(tmp_path: Path, outage: str) -> None:
    write_logs(outage, tmp_path / "logs")
    timeline = open_traces([str(tmp_path / "logs")]).timeline
    history = history_of(timeline)

    first = {it.node: at.start for it, at in down_ranges(history, timeline, diagnose(timeline).findings)}

    assert all(first[it.node] > it.position for it in history.signs if it.name == "connection-broke")
    assert first["c"] == history.all("down", "c")[0].position


@pytest.mark.parametrize(
    ("beginning", "expected"),
    [("20 a is-slow 3s", ["unsure 17-20"]), ("20 a leads 2; 20 a is-slow 3s", [])],
)
def test_a_node_can_lead_before_its_file_begins(tmp_path: Path, beginning: str, expected: list[str]) -> None:
    write_logs(f"{beginning}; 21 a sees-term b 3; 21 a loses a 3; 22 a follows b 3", tmp_path / "logs")
    timeline = open_traces([str(tmp_path / "logs")]).timeline

    found = periods(history_of(timeline), diagnose(timeline).findings, timeline.end_us)

    assert [f"{it.kind} {second(it.from_us)}-{second(it.to_us)}" for it in found if it.kind == "unsure"] == expected


@pytest.mark.parametrize("name", ["delayed-34", "delayedprevote-34"])
def test_the_picture_of_a_new_candidate_shows_its_own_vote(name: str) -> None:
    timeline = open_traces([str(Path(__file__).parents[1] / "data" / "outages" / name)]).timeline
    (step,) = [it for it in diagnose(timeline, "trace").findings[0].steps if "votes at least" in it.text]

    assert isinstance(timeline.event(shown_at(step, history_of(timeline), timeline)), VoteCounted)
