"""The summary, the steps, the commands and the time scale of an answer fit each other."""

import re
from pathlib import Path

import pytest

from raftlab.diagnose import as_text, diagnose
from raftlab.diagnose.answer import history_of
from raftlab.diagnose.periods import periods
from raftlab.session import open_traces
from tests.diagnose.test_outages import ANSWERS, OUTAGES, diagnosed
from tests.diagnose.test_pictures import second
from tests.diagnose.test_short_outages import write_logs


@pytest.mark.parametrize("name", ANSWERS)
def test_a_step_has_the_time_at_which_the_files_show_the_trouble(name: str, full: bool) -> None:
    files = sorted((OUTAGES / name).glob("*.log*")) if full or name == "newca-35" else []
    for path in (OUTAGES / name, *files):
        for it in diagnosed(path).findings:
            times = re.findall(r"The files (?:first )?show [a-z ]+? (?:at|from) ([\d :-]+\d)", it.effect)
            assert {*times} <= {step.when for step in it.steps}, f"{path.name}: {it.effect}"


def test_a_timeout_has_its_own_time_and_explains_an_election_just_before_it(tmp_path: Path) -> None:
    outage = "38 b follows c 3; 39 b has-no-result a; 41 b times-out a; 41.5 b connects a; 45 b connects c"
    write_logs(f"0 b voters 10 11 12; 1 b follows a 2; {outage}", tmp_path / "logs")

    (main,) = diagnosed(tmp_path / "logs").findings

    assert main.headline == "b could not reach leader a. Then c became the leader."
    assert [second(it.at_us) for it in main.steps] == ["38", "41", "41.5"]
    assert f"at {main.steps[1].when}." in main.effect


def test_a_locked_file_after_a_shutdown_belongs_to_the_new_start() -> None:
    steps = diagnosed(Path(__file__).parents[1] / "data" / "locked-file.log").findings[0].steps

    assert [it.text.partition(":")[0] for it in steps] == [
        "n2 gets a signal, and starts to shut down.", "n2 tries to restart.",
        "During a new start, n2 logs this message",
    ]  # fmt: skip


def test_the_advice_says_how_to_find_a_paused_node(tmp_path: Path) -> None:
    write_logs("healthy; 10 b asks 3; 12 b asks 4; 14 b asks 5; 16 b asks 6", tmp_path / "logs")

    actions = diagnosed(tmp_path / "logs" / "b.log").findings[0].do_first

    assert [it.command for it in actions if "not paused" in it.text][:1] == ["ps -eo pid,stat,comm"]


def test_only_an_etcd_before_3_4_gets_the_variable_for_the_v3_commands(tmp_path: Path) -> None:
    write_logs("healthy; 10 a is-slow 3s; 10 a sees-term b 3; 10 a follows b 3", tmp_path / "logs")

    assert "`export ETCDCTL_API=3`" in diagnosed(tmp_path / "logs" / "a.log").write_test
    assert diagnosed(OUTAGES / "bridge-34").write_test.startswith("For a harmless test")


def leaders(folder: Path) -> list[str]:
    timeline = open_traces([str(folder)]).timeline
    found = periods(history_of(timeline), diagnose(timeline).findings, timeline.end_us)
    return [f"{it.node} {it.kind}" for it in sorted(found, key=lambda it: it.from_us) if it.term and it.kind != "lost"]


def test_a_silent_leader_without_a_majority_is_unsure_at_the_end() -> None:
    assert leaders(OUTAGES / "emptyrepair-35") == ["n2 leads", "n3 leads", "n3 unsure", "n1 leads"]


def test_a_bar_without_a_win_does_not_begin_after_a_step(tmp_path: Path) -> None:
    write_logs("10 b asks 3; 10 b loses a 2; 11 b is-slow 3s; 12 a follows a 2; 13 a sees-term b 3", tmp_path / "logs")

    assert leaders(tmp_path / "logs")[:2] == ["a unsure", "a leads"]


@pytest.mark.parametrize(
    ("outage", "words", "is_said"),
    [
        (
            "20 a reads-eof b; 20.5 b stops",
            "ETCDCTL_API=3` before you use `etcdctl`. For example, run `etcdctl",
            True,
        ),
        ("10 a is-late 20ms; 15.5 a is-slow 2s; 16 a is-slow 2s; 30 a is-slow 2s", "at least 3 writes", True),
        ("20 a reads-eof b", "check whether it still runs", True),
        ("20 a reads-eof b; 20.3 a connects b; 20.4 b connects a", "check whether it still runs", False),
    ],
)
def test_the_answer_uses_all_lines(outage: str, words: str, is_said: bool, tmp_path: Path) -> None:
    write_logs(f"healthy; {outage}", tmp_path / "logs")

    assert (words in as_text(diagnosed(tmp_path / "logs"), 500)) is is_said
