"""The answer blames the right side of a connection, and keeps two clusters apart."""

from pathlib import Path

import pytest

from raftlab.core.events import BecameLeader, ConfigChanged
from raftlab.core.invariants.checker import Checker
from raftlab.core.model import Config
from raftlab.diagnose import as_markdown
from tests.diagnose.test_outages import OUTAGES, diagnosed
from tests.diagnose.test_playbook import A, B, of_lines
from tests.diagnose.test_short_outages import write_logs

REJECTS = 'I | embed: rejected connection from "127.0.0.1:1" (error "{}")'.format
REFUSED = REJECTS("remote error: tls: bad certificate")


@pytest.mark.parametrize(
    ("lines", "words"),
    [
        ([REJECTS("x509: certificate has expired: now is after 2026-01-01"), REFUSED], "own `--cert-file`"),
        ([REFUSED], ", but refuses the etcd.log node's certificate"),
        ([REJECTS("tls: first record does not look like a TLS handshake")], "doesn't use TLS"),
        ([REJECTS("tls: client didn't provide a certificate")], "`--key`"),
        (["C | etcdmain: tls: failed to find any PEM data in key input"], "BEGIN"),
    ],
)
def test_the_advice_fits_the_error(lines: list[str], words: str, tmp_path: Path) -> None:
    assert words in as_markdown(of_lines(tmp_path, *lines * 3))


def test_a_backtick_in_a_log_line_stays_outside_the_quotations(tmp_path: Path) -> None:
    assert "`bad` '`x`' `here`" in as_markdown(of_lines(tmp_path, "C | etcdmain: bad `x` here"))


def test_the_ending_says_that_another_cluster_has_the_address(tmp_path: Path) -> None:
    found = of_lines(
        tmp_path,
        f"I | raft: {B} became follower at term 2",
        "N | pkg/osutil: received terminated signal, shutting down...",
        "I | etcdmain: etcd Version: 3.3.1",
        f"I | raft: {A} became leader at term 2",
        *[f"E | rafthttp: request sent was ignored (cluster ID mismatch: peer[{B}]=1, local=2)"] * 9,
    )

    assert "another cluster answers" in as_markdown(found)


@pytest.mark.parametrize(
    ("voters", "broken"), [(("a", "b"), 0), (("ac", "bc"), 1), (("a", ""), 1), (("a", "bc", "bc"), 1)]
)
def test_each_cluster_can_have_one_leader_in_a_term(voters: tuple[str, ...], broken: int) -> None:
    checker = Checker()
    for node, names in zip("abc", voters, strict=False):
        checker.observe(0, ConfigChanged(0, node, None, None, config=Config(tuple(names))))
        checker.observe(1, BecameLeader(0, node, None, None, term=2))

    assert len(checker.broken) == broken


def test_a_step_explains_how_a_node_came_to_lead_alone() -> None:
    steps = diagnosed(*sorted((OUTAGES / "cid-35").glob("n*"))).findings[0].steps

    assert (steps[1].when, steps[1].text) == (
        "07:23:45",
        "Now a second cause appears: n3 restarts without data, as a cluster of one node. "
        "So its cluster ID changes to 80229157c04f4489. Probably its `--initial-cluster` lists only n3.",
    )


def test_the_advice_covers_a_start_alone_and_not_only_the_token() -> None:
    advice = diagnosed(*sorted((OUTAGES / "cid-35").glob("n*"))).findings[0].do_first

    assert any("Check n3's `--initial-cluster`" in it.text for it in advice)


@pytest.mark.parametrize(
    ("start", "is_named"),
    [
        ("20 c starts 0; 20 c voters 12; 21 c leads 2", True),
        ("20 c starts 2; 20 c voters 12; 21 c leads 3", False),
        ("20 c starts 0; 20 c voters 12; 20 c voters 11 12; 21 c leads 2", False),
        ("20 c starts 0; 20 c voters 12; 22 c starts 2; 23 c leads 3", False),
        ("20 c starts 0; 21 c leads 2", False),
    ],
)
def test_only_an_empty_node_that_leads_alone_starts_as_a_cluster(start: str, is_named: bool, tmp_path: Path) -> None:
    errors = "{0} ab is-foreign-to c".format
    write_logs(f"0 ab voters 10 11 12; {errors(10)}; {start}; {errors(30)}", tmp_path / "logs")

    found = as_markdown(diagnosed(tmp_path / "logs"))

    assert "c talked to nodes that had a different cluster ID" in found
    assert ("c starts without data, as a cluster of one node." in found) == is_named


def test_each_way_to_join_two_clusters_has_its_commands() -> None:
    actions = diagnosed(*sorted((OUTAGES / "cid-35").glob("n*"))).findings[0].do_first
    add, stop, _, restore = actions[[it.purpose for it in actions].index("add-node") :][:4]

    assert "member remove" in add.command
    assert "member add" in add.command
    assert "snapshot restore" in restore.command
    assert stop.is_fallback
