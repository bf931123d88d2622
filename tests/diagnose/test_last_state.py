"""The answer must follow the last facts in the files."""

import gzip
from pathlib import Path

import pytest

from raftlab.diagnose import as_text
from tests.diagnose.test_outages import OUTAGES, diagnosed
from tests.diagnose.test_short_outages import write_logs

FULL = "healthy; 20 c fails write wal: no space left on device"


def test_a_node_that_works_in_another_file_is_not_down_at_the_end(tmp_path: Path) -> None:
    write_logs(FULL, tmp_path / "logs")
    write_logs("25 c asks 3", tmp_path / "later")
    (tmp_path / "later" / "c.log").rename(tmp_path / "logs" / "later.log")

    found = diagnosed(tmp_path / "logs")

    assert "is down" not in found.ending
    assert "c stops, but later.log shows that it works again" in found.remarks


def test_a_node_that_works_long_after_a_fatal_error_is_not_down_at_the_end(tmp_path: Path) -> None:
    write_logs(f"{FULL}; 25 c asks 3", tmp_path / "logs")

    assert "is down" not in diagnosed(tmp_path / "logs").ending


@pytest.mark.parametrize("stop", ["20 c stops", "20 ab reads-eof c; 25 ab is-refused c"])
def test_the_start_of_a_node_comes_before_the_search_for_the_cause(stop: str, tmp_path: Path) -> None:
    write_logs(f"healthy; {stop}; 40 a connects b", tmp_path / "logs")

    assert diagnosed(tmp_path / "logs").findings[0].do_first[0].text.startswith("If c is still down, start it")


def test_the_last_fatal_error_comes_before_the_warnings_of_an_earlier_start() -> None:
    assert diagnosed(OUTAGES / "disc-35").findings[0].kind == "dns"


@pytest.mark.parametrize(
    ("pattern", "words"),
    [
        ("n3.*", "Perhaps the node at this address is not n2."),
        ("*", "n2 has the cluster ID 61bd3c, so it ignores"),
    ],
)
def test_only_its_own_log_file_proves_the_cluster_id_of_a_node(pattern: str, words: str) -> None:
    assert words in as_text(diagnosed(*sorted((OUTAGES / "cid-35").glob(pattern))), 500)


def test_srv_records_need_dig_and_an_unreachable_dns_server_is_no_missing_record() -> None:
    main = diagnosed(OUTAGES / "disc-35").findings[0]

    assert main.headline == "n1 could not reach the DNS server at 10.255.255.53:53."
    assert [it.command for it in main.do_first] == [
        "dig SRV _etcd-server._tcp.example.invalid\ndig SRV _etcd-server-ssl._tcp.example.invalid"
    ]


def test_the_ending_leaves_out_a_node_that_never_joined() -> None:
    assert "n4" not in diagnosed(OUTAGES / "flags-35").ending


def test_a_later_start_from_a_restored_snapshot_says_so() -> None:
    assert "n1 starts from a restored snapshot." in diagnosed(OUTAGES / "emptyrepair-35").findings[0].effect


def test_nobody_can_write_if_too_few_voters_answer_even_before_the_third_election() -> None:
    found = diagnosed(OUTAGES / "addcrash-34")

    assert found.cannot_write
    assert "no leader" not in found.remarks, "the effect already says it"


def test_the_ending_has_no_doubt_about_writes_if_the_only_known_node_is_down() -> None:
    assert diagnosed(OUTAGES / "disc-35").ending == "At the end of these files, n1 is down."


@pytest.mark.parametrize(
    ("name", "words"),
    [
        ("nofilestays-34", "at 10:56:12. raftlab found no sign that this trouble has ended."),
        ("nodial-35", "the listen address http://10.99.0.3:2390.  (n3.log.gz:5)"),
        ("corrupt-35", "hashkv --cluster --rev=REVISION"),
        ("dead-35", "At 07:26:"),
        ("diskhang-35", "n2 lost its role as the leader, and its requests stayed slow or timed out."),
        ("diskhang-35", "(n2.log.gz:90)"),
        ("typosnapshot-35", "n2 is behind and needs a snapshot"),
        ("addrepair-35", "--endpoints=http://127."),
        ("dbwait-35", "Do this first: Find the other process"),
        ("authon-35", "etcd refused clients that didn't log in."),
        ("killfour-35", "4 periods without a leader"),
        ("killfour-35", "lease grant 10 --endpoints=http://127.0.0.1:"),
        ("swap-34", "Risk: without n"),
        ("majority-35", "At 07:23:"),
    ],
)
def test_the_answer_has_the_facts_that_an_operator_needs(name: str, words: str) -> None:
    assert words in as_text(diagnosed(OUTAGES / name), 500)


def test_the_error_that_etcdctl_repairs_while_it_turns_on_authentication_is_no_finding() -> None:
    assert "root role" not in as_text(diagnosed(OUTAGES / "authon-35"), 500)


def test_a_copy_that_becomes_the_leader_is_no_restart_of_the_original() -> None:
    text = as_text(diagnosed(OUTAGES / "copyleads-34"), 500)

    assert text.startswith("n3 started with n2's ID")
    assert not any(it in text for it in ("n2 restarts", "17 s", "two leaders"))


def test_a_long_election_timeout_is_a_cause_even_if_nobody_has_changed_it(tmp_path: Path) -> None:
    for path in (OUTAGES / "longtimeout-34").iterdir():
        text = gzip.decompress(path.read_bytes())
        (tmp_path / path.stem).write_bytes(text.replace(b"election = 1000ms", b"election = 30000ms"))

    assert "election timeout was 30 s" in diagnosed(tmp_path).headline


def test_no_test_write_is_called_harmless_while_two_processes_share_an_id() -> None:
    assert not diagnosed(OUTAGES / "copycounts-35").write_test
