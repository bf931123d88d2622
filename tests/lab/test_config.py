"""`raftlab etcd config`. In ONE_FILE, etcd 3.4.23 refuses to start exactly where an error is expected."""

from __future__ import annotations

import json
from pathlib import Path

import pytest
from click.testing import CliRunner

from raftlab.cli import main
from raftlab.core.errors import Located
from raftlab.lab.config_check import check
from raftlab.lab.config_file import ConfigFile, read_config

A, B = "http://127.0.24.1:2380", "http://127.0.24.2:2380"
CLIENT = "http://127.0.24.1:2379"
GOOD = (
    f"NAME=n1 LISTEN_PEER_URLS={A} INITIAL_ADVERTISE_PEER_URLS={A} "
    f"LISTEN_CLIENT_URLS={CLIENT} ADVERTISE_CLIENT_URLS={CLIENT}"
)
ONE_FILE = [
    ("ELECTION_TIMEOUT=500", "", ""),
    ("ELECTION_TIMEOUT=", "", ""),
    ("INITIAL_CLUSTER=default=http://localhost:2380", "", ""),
    ("ELECTION_TIMEOUT=499", "error", "5 times"),
    ("ELECTION_TIMEOUT=0600", "error", "384 ms"),
    ("ELECTION_TIMEOUT=50001", "error", "at most"),
    ("ELECTION_TIMEOUT=1s", "error", "without a unit"),
    ("HEARTBEAT_INTERVAL=0", "error", "more than 0"),
    ("HEARTBEAT_INTERVAL=089", "error", "Remove the zeros"),
    (f"SNAPSHOT_COUNT={2**64 - 1} HEARTBEAT_INTERVAL=0b11 ELECTION_TIMEOUT=0_77", "", ""),
    (f"SNAPSHOT_COUNT={2**64}", "error", f"from 0 to {2**64 - 1}"),
    (f"QUOTA_BACKEND_BYTES={2**63}", "error", f"to {2**63 - 1}"),
    ("HEARTBEAT_INTERVL=1", "warning", "mean `ETCD_HEARTBEAT_INTERVAL`"),
    ("DEBUG=yes", "error", "`true` or `false`"),
    ("ADVERTISE_CLIENT_URLS=", "error", "must also set"),
    (f"ADVERTISE_CLIENT_URLS={CLIENT}/", "error", "can't read"),
    (f"ADVERTISE_CLIENT_URLS={B}", "warning", "Compare"),
    ("LISTEN_CLIENT_URLS=http://shop:2379", "error", "host name"),
    ("LISTEN_PEER_URLS=https://127.0.24.1:2380", "error", "ETCD_PEER_CERT_FILE"),
    (f"LISTEN_CLIENT_URLS={A}", "error", "use the same port"),
    (f"INITIAL_CLUSTER=default={A}", "error", "called `n1`"),
    (f"INITIAL_CLUSTER=n1={B}", "error", "same address for `n1`"),
    (f"INITIAL_CLUSTER=n1={A},n2={A}", "error", "Two nodes"),
    (f"INITIAL_CLUSTER=n1={A},n2={B},", "note", "2 nodes"),
    (f"INITIAL_CLUSTER=n1={A} DISCOVERY={B}", "error", "together"),
    ("INITIAL_CLUSTER_STATE=existing", "error", "other nodes"),
    ("QUOTA_BACKEND_BYTES=9000000000", "warning", "8 GiB"),
    ("FORCE_NEW_CLUSTER=true", "warning", "only one start"),
    ("SNAPSHOT_COUNT=10_000 QUOTA_BACKEND_BYTES=+500000", "", ""),
    ("AUTO_COMPACTION_RETENTION=1d", "error", "24h"),
    ("AUTO_COMPACTION_MODE=daily", "error", "`periodic`"),
    ("LOG_LEVEL=warning", "error", "`warn`"),
    ("LOG_OUTPUTS=a.log", "error", "`zap`"),
    ("AUTH_TOKEN=jwt", "error", "options"),
    ("LISTEN_CLIENT_URLS=http://127.0.24.1:99999", "error", "65535"),
    ("LISTEN_CLIENT_URLS=http://127.0.24.256:2379", "error", "IP address"),
    ("LISTEN_CLIENT_URLS=http://localhost:2379,http://127.0.0.1:2379", "error", "twice"),
    ("LISTEN_PEER_URLS=https://127.0.24.1:2379 PEER_AUTO_TLS=true", "error", "use the same port"),
    ("LISTEN_PEER_URLS=http://[::]:2379", "error", "use the same port"),
    (f"LISTEN_CLIENT_URLS={CLIENT},https://127.0.24.1:2379 AUTO_TLS=true", "", ""),
    ("LISTEN_PEER_URLS=https://127.0.24.1:2380 PEER_CERT_FILE=a", "error", "ETCD_PEER_KEY_FILE"),
    (f"LISTEN_CLIENT_URLS={CLIENT},http://127.0.24.1:65535 ELECTION_TIMEOUT=50000", "", ""),
    (f"INITIAL_CLUSTER=,n1={A.upper()},, LISTEN_CLIENT_URLS={CLIENT.upper()}", "", ""),
    ("GRPC_KEEPALIVE_TIMEOUT=+5s HEARTBEAT_INTERVAL=0o144", "", ""),
    ("LISTEN_PEER_URLS=http://127.0.24.1:0 LISTEN_CLIENT_URLS=http://127.0.24.1:0", "warning", "Compare"),
    ('NAME="a', "warning", "closing quote"),
    ('ELECTION_TIMEOUT="x', "error", "closing quote"),
    ('NAME="\'a"', "", ""),
    ("QUOTA_BACKEND_BYTES=-1", "warning", "8 GiB"),
    (f"NAME=<name>-<abc> INITIAL_CLUSTER=n1={A}", "error", "called `<name>-<abc>`"),
]


def config(changes: str, file: str = "a") -> ConfigFile:
    lines = {it.partition("=")[0]: f"ETCD_{it}" for it in f"{GOOD} {changes}".split()}
    return read_config("\n".join(lines.values()), file)


@pytest.mark.parametrize(("changes", "level", "words"), ONE_FILE)
def test_a_mistake_in_one_file_is_named(changes: str, level: str, words: str) -> None:
    found = check([config(changes)])

    assert [(it.level, words in it.text) for it in found[:1]] == ([(level, True)] if level else [])


@pytest.mark.parametrize(
    ("changes", "words"),
    [
        ("", ""),
        ("INITIAL_CLUSTER_TOKEN=x", "TOKEN` is different in a"),
        ("INITIAL_CLUSTER_TOKEN=x INITIAL_CLUSTER_STATE=existing", ""),
        ("INITIAL_CLUSTER=", "don't form one cluster"),
        ("ELECTION_TIMEOUT=2000", "timer settings"),
        ("NAME=n1", "a has the same `ETCD_NAME`"),
    ],
)
def test_the_files_of_a_cluster_are_compared(changes: str, words: str) -> None:
    second = f"NAME=n2 LISTEN_PEER_URLS={B} INITIAL_ADVERTISE_PEER_URLS={B} INITIAL_CLUSTER=n2={B},n1={A} {changes}"

    found = check([config(f"INITIAL_CLUSTER=n1={A},n2={B}"), config(second, "b")])

    assert [(it.file, words in it.text) for it in found if it.level == "warning"] == [("b", True)] * bool(words)


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16", "cp1252"])
@pytest.mark.parametrize(
    "text", ['ETCD_NAME="n1"\n#ETC D_CORS=ä\nETCD_ELECTION_TIMEOUT=3\\\n00\n', "name: n1\n# ä\nelection-timeout: 300\n"]
)
def test_both_forms_are_read_as_windows_saves_them(text: str, encoding: str, tmp_path: Path) -> None:
    (tmp_path / "f").write_text(text, encoding, newline="\r\n")

    result = CliRunner().invoke(main, ["etcd", "config", f"{tmp_path}/f", "--format", "json"])

    document = json.loads(result.stdout)
    assert result.exit_code == 1
    assert document["files"][0]["lines"][0]["value"] == "n1"
    assert [(it["line"], "300 ms" in it["text"]) for it in document["findings"]] == [(3, True)]


@pytest.mark.parametrize(
    ("data", "code", "words"),
    [
        (b"[Member]\nETCD_PRE_VOTE=true", 0, "3.5"),
        (b"peer-transport-security:\n  auto-tls: true\n", 0, "other nodes"),
        (b"ETCD_NAME=a\nETCD_NAME=b", 1, "f:1: warning: Line 2"),
        (b"\xff\xfe\0", 2, "no etcd settings"),
        (b"auto-compaction-retention: 1", 1, "text value, in quotes"),
        (b"election-timeout: '1000'", 1, "without quotes"),
        (b"grpc-keepalive-timeout: 20s", 1, "nanoseconds"),
        (b"log-outputs: stderr", 1, "a list"),
        (b"log-outputs: [stderr]\nmax-txn-ops: 5\ncors:", 0, "no mistake"),
        (b"force-new-cluster: yes", 1, "only one start"),
        (b"name: a\ncert-file: b", 1, "`cert-file` in the section `client-transport-security`"),
        (b"listen-peer-urls: https://localhost:2380", 1, "`key-file` in the section `peer-transport-security`"),
        (b"  name: a\n  election-timeout: 300", 1, "300 ms"),
        (b'{"name":"a","election-timeout":300}', 1, "300 ms"),
        (b'{\n\t"election-timeout": 300\n}', 1, "300 ms"),
        (b'{"level":"info","name":"a"}\n' * 2, 2, "no etcd settings"),
        (b"---\nname: a\n---\n# end\n", 0, "no mistake"),
        (b"base: &d\n  name: a\n<<: *d\ndebug: true", 1, "f:3: warning: `<<`"),
        pytest.param(b"name: &a " + b"x" * 4000 + b"\ncors: [" + b"*a," * 300 + b"]", 2, "fewer aliases", id="aliases"),
        (b"name: a\ninitial-cluster: a=http://db1:2381", 1, "f:2: error"),
        (b"snapshot-count: 1e30", 1, "from 0 to"),
        (b"name: [", 2, "YAML"),
    ],
)
def test_the_exit_code_tells_findings_from_wrong_files(data: bytes, code: int, words: str, tmp_path: Path) -> None:
    (tmp_path / "f").write_bytes(data)

    result = CliRunner().invoke(main, ["etcd", "config", f"{tmp_path}/f"])

    assert (result.exit_code, words in " ".join(result.output.split())) == (code, True)


def test_the_last_of_two_equal_yaml_keys_counts_as_in_etcd() -> None:
    twice = read_config("heartbeat-interval: 100\nheartbeat-interval: 900\n", "a.yaml")

    assert (twice.number("heartbeat-interval"), len(twice.lines)) == (900, 2)


def test_only_the_last_of_two_equal_yaml_sections_counts() -> None:
    twice = read_config("peer-transport-security: {cert-file: a}\npeer-transport-security: {key-file: b}\n", "a.yaml")

    assert [it.flag for it in twice.lines] == ["peer-key-file"]


def test_a_yaml_section_must_have_keys() -> None:
    with pytest.raises(Located, match="must have keys"):
        read_config("peer-transport-security:\nclient-transport-security: true\n", "a.yaml")


@pytest.mark.parametrize("value", ["090", "9e1", "90.0", "+9_0", "0132", "0o132", "0X5a", "0b1011010"])
def test_a_yaml_number_is_read_as_in_etcd(value: str) -> None:
    plain, quoted = (read_config(f"heartbeat-interval: {it}", "a") for it in (value, repr(value)))

    assert (check([plain]), plain.number("heartbeat-interval")) == ([], 90)
    assert "can't read" in check([quoted])[0].text


def test_only_deep_nesting_is_too_much_for_a_yaml_file() -> None:
    assert check([read_config("name: a\n" + "# - [x]\n" * 500, "a")]) == []
    with pytest.raises(Located, match="400"):
        read_config("name: " + "['#', " * 500, "a")


@pytest.mark.parametrize("odd", "abc")
def test_the_file_that_differs_from_most_files_gets_the_warning(odd: str) -> None:
    found = check([config("ELECTION_TIMEOUT=2000" if it == odd else "", it) for it in "abc"])

    assert [it.file for it in found if "timer settings" in it.text] == [odd]


def test_a_node_that_joins_gets_no_note_about_an_even_number_of_nodes() -> None:
    assert check([config(f"INITIAL_CLUSTER=n1={A},n2={B} INITIAL_CLUSTER_STATE=existing")]) == []
