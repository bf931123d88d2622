"""The answer blames the right side of a connection, and keeps two clusters apart."""

from pathlib import Path

import pytest

from raftlab.core.events import BecameLeader, ConfigChanged
from raftlab.core.invariants.checker import Checker
from raftlab.core.model import Config
from raftlab.diagnose import as_markdown
from tests.diagnose.test_playbook import A, B, of_lines

REJECTS = 'I | embed: rejected connection from "127.0.0.1:1" (error "{}")'.format
REFUSED = REJECTS("remote error: tls: bad certificate")


@pytest.mark.parametrize(
    ("lines", "words"),
    [
        ([REJECTS("x509: certificate has expired: now is after 2026-01-01"), REFUSED], "own `--cert-file`"),
        ([REFUSED], "program that connects refuses"),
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
