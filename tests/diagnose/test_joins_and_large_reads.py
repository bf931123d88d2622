"""A diagnosis explains blocked joins, failing starts, large reads and cipher suites, each of them once."""

from pathlib import Path

import pytest

from raftlab.diagnose import as_text
from tests.diagnose.test_outages import diagnosed
from tests.diagnose.test_short_outages import write_logs
from tests.diagnose.test_undone_changes import answer
from tests.importers.test_short_clusters import write_files

BUSY = "listen tcp b:1: bind: address already in use"
READ = r'read-only range request "key:\"/pods/\" " with result "range_response_count:2 size:%d" took too long (1s)'


def test_a_failed_start_does_not_prove_that_a_node_runs(tmp_path: Path) -> None:
    start = "40 b starts 0; 40.1 a connects b; 41 a leads 3; 41 b follows a 3"
    write_logs(f"0 a voters 10 11; 1 a leads 2; 10 b fails {BUSY}; 25 a is-refused b; {start}", tmp_path / "logs")

    assert [it.kind for it in diagnosed(tmp_path / "logs").findings] == ["already-running"]


def test_a_new_node_with_a_busy_port_gets_its_name(tmp_path: Path) -> None:
    added = "a leads 2; a zap info added member added-peer-id=b added-peer-peer-urls=['http://b:1']"
    probe = "@9000 a zap warn prober detected unhealthy status remote-peer-id=b"
    write_files(f"{added}; b zap info closed etcd server name=n2; b zap fatal {BUSY}; {probe}", tmp_path)

    assert diagnosed(tmp_path).findings[0].nodes == ("n2",)


@pytest.mark.parametrize(("size", "is_large"), [(30_006_852, True), (999_999, False)])
def test_a_large_read_is_shown_with_its_key(size: int, is_large: bool, tmp_path: Path) -> None:
    text = answer("; ".join(f"{at} a warns {READ % size} to execute" for at in (10, 12, 14)), tmp_path)

    assert ("`/pods/`. The answer has at least 30 MB." in text) == is_large
    assert ("a needs 1 s for a request." in text) != is_large


def test_a_large_read_is_found_in_json(tmp_path: Path) -> None:
    fields = r'took=1s request=key:"/pods/" response="range_response_count:2\x20size:2000000"'
    reads = (f"@{at}000 a zap warn apply request took too long {fields}" for at in (10, 12, 14))
    write_files("; ".join(("a leads 2", *reads)), tmp_path)

    assert "Find the client that reads `/pods/`" in as_text(diagnosed(tmp_path))


def test_a_large_read_before_the_crash_of_a_leader_is_a_step(tmp_path: Path) -> None:
    crashes = "10 b reads-eof a; 11 b leads 3; 15 a starts 2; 30 c reads-eof b; 31 c leads 4; 35 b starts 3"

    text = answer(f"9 a warns {READ % 2_000_000} to execute; {crashes}", tmp_path)

    assert "a answers a read request for `/pods/` with at least 2 MB." in text


def test_starts_that_fail_again_and_again_are_one_outage(tmp_path: Path) -> None:
    runs = (
        f"{at} bc starts 2; {at}.2 a leads {at}; {at}.3 bc follows a {at}; "
        f"{at}.9 bc fails unexpected TLS cipher suite; {at + 2} a gives-up {at}"
        for at in (10, 20, 30)
    )

    text = answer(f"9 bc stops; {'; '.join(runs)}; 40 bc starts 30; 41 a leads 41; 41 bc follows a 41", tmp_path)

    assert "b and c ran for a short time before failing" in text
    assert "Also found" not in text


@pytest.mark.parametrize(("node", "is_cause"), [("b", True), ("c", False)])
def test_only_the_other_end_explains_a_failed_handshake(node: str, is_cause: bool, tmp_path: Path) -> None:
    refusal = f'20 {node} warns rejected connection from "x:1" (error "tls: no cipher suite supported")'

    text = answer(f"20 a gets-error b remote error: tls: handshake failure; {refusal}", tmp_path)

    assert ("Compare `--cipher-suites`" in text) == is_cause
