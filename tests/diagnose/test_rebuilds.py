"""The advice offers a rebuild when it can be the only safe repair."""

from __future__ import annotations

import re
from pathlib import Path

import pytest
from click.testing import CliRunner
from msgspec.structs import replace

from raftlab.cli.diagnose import command
from raftlab.diagnose import as_text
from raftlab.diagnose.advice.completion import _with_rebuild_as_last_resort
from tests.diagnose.test_outages import ANSWERS, OUTAGES, diagnosed
from tests.diagnose.test_short_outages import write_logs

ALL_RUNNING = ["addnew-34", "briefleaders-35", "delayed-34", "delayedprevote-34", "farapart-34", "timeout-34"]
NO_LOST_DISK = [*ALL_RUNNING, "porttwo-35"]


@pytest.mark.parametrize("name", [it for it in ANSWERS if it not in NO_LOST_DISK])
def test_each_lost_majority_offers_the_rebuild(name: str) -> None:
    found = diagnosed(OUTAGES / name)

    # If only the leader is down, a majority still runs.
    if re.search("nobody can write: (?!leader )", as_text(found, 5000)):
        assert any(it.has_command("snapshot restore") for it in found.findings)


@pytest.mark.parametrize("name", ["force-34", "forcenew-35", "twoleaders-35"])
def test_a_forced_cluster_gets_its_other_nodes_from_a_snapshot(name: str) -> None:
    main = diagnosed(OUTAGES / name).findings[0]

    assert any("snapshot save" in it.text for it in main.do_first)
    assert main.has_command("snapshot restore")
    assert all("if you choose the old cluster" in it.text for it in main.do_first if it.purpose == "add-node")


def test_the_choice_between_two_clusters_warns_of_lost_keys() -> None:
    actions = diagnosed(OUTAGES / "cid-34").findings[0].do_first

    assert "you lose the keys" in next(it.risk for it in actions if it.text.startswith("Choose"))


@pytest.mark.parametrize("name", NO_LOST_DISK)
def test_a_slow_network_a_busy_port_or_a_wrong_flag_needs_no_rebuild(name: str) -> None:
    assert not any(it.has_command("snapshot restore") for it in diagnosed(OUTAGES / name).findings)


def test_an_added_node_that_a_second_forced_start_shuts_out_has_no_old_id() -> None:
    kinds = [it.kind for it in diagnosed(OUTAGES.parent / "rebuilds" / "flag-left-on").findings]

    assert kinds[0] == "forced-new-cluster"
    assert "old-id" not in kinds


@pytest.mark.parametrize(
    ("name", "right", "wrong"),
    [
        ("silent-voter", "nobody can write: n3, n4 and n5 are down", "nobody could write for at least"),
        ("flag-left-on-repaired", "n1 works with other nodes again", "member remove dfcc"),
        ("flag-left-on-repaired", "n3 could not join", "started anyway"),
        ("../outages/unpromoted-35", "n3 starts as a new node", "n3 restarts"),
    ],
)
def test_the_diagnosis_says_which_nodes_have_returned_and_how(name: str, right: str, wrong: str) -> None:
    text = as_text(diagnosed(OUTAGES.parent / "rebuilds" / name), 5000)

    assert wrong not in text
    assert right in text


@pytest.mark.parametrize(
    ("name", "options", "has_steps"),
    [
        ("frozenfollowers-35", [], False),
        ("frozenfollowers-35", ["--all-steps"], True),
        ("frozenfollowers-35", ["--format", "markdown"], True),
        ("twodamaged-34", [], True),
    ],
)
def test_the_terminal_only_points_to_a_rebuild_that_is_the_last_resort(
    name: str, options: list[str], has_steps: bool
) -> None:
    text = CliRunner().invoke(command, [str(OUTAGES / name), *options]).stdout

    assert ("snapshot restore" in text, "`--all-steps`" in text) == (has_steps, not has_steps)


@pytest.mark.parametrize(
    ("outage", "has_steps"),
    [
        ("10 c stops; 11 c restores; 12 c is-foreign-to a; 13 ab is-foreign-to c", False),
        # The restored node leads, so it can have accepted writes.
        ("10 c stops; 11 c restores; 11.5 c leads 2; 12 c is-foreign-to a; 13 ab is-foreign-to c", True),
        # Another finding leaves out its own step for the lost writes.
        ("10 c starts 2; 14 bc restores; 18 a is-foreign-to c", True),
        # An earlier step jumps into the rebuild.
        ("10 b warns alarm CORRUPT raised by peer b; 14 a stops; 22 b fails boom", True),
    ],
)
def test_the_terminal_hides_no_step_that_saves_writes(outage: str, has_steps: bool, tmp_path: Path) -> None:
    write_logs(f"healthy; {outage}", tmp_path / "logs")

    text = CliRunner().invoke(command, [str(tmp_path / "logs")]).stdout

    assert ("raftlab etcd writes" in text, "`--all-steps`" in text) == (has_steps, not has_steps)


def test_after_a_rebuild_the_lost_writes_come_first() -> None:
    main = diagnosed(OUTAGES.parent / "rebuilds" / "restored-after-empty-starts").findings[0]

    assert main.place_of("repeat-writes") == 0


@pytest.mark.parametrize(("purpose", "is_hidden"), [("repeat-writes", False), ("start", True)])
def test_the_main_rebuild_stays_visible_if_another_finding_needs_one_of_its_steps(
    purpose: str, is_hidden: bool, tmp_path: Path
) -> None:
    write_logs("healthy; 10 ab stops; 15 c asks 3", tmp_path / "logs")
    (found,) = diagnosed(tmp_path / "logs").findings
    main = replace(found, do_first=tuple(replace(it, is_last_resort=False) for it in found.do_first))
    other = replace(main, kind="restored", do_first=tuple(it for it in main.do_first if it.purpose == purpose))

    main = _with_rebuild_as_last_resort(main, (main, other), can_start=False)

    assert any(it.is_last_resort for it in main.do_first) == is_hidden
