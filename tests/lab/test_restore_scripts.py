"""Run the scripts that bring keys back after a restore, unedited and on a real etcd."""

from __future__ import annotations

import json
import os
import socket
import subprocess
import sys
from base64 import b64decode
from collections.abc import Callable, Iterator
from contextlib import suppress
from pathlib import Path

import pytest
from click.testing import CliRunner

from raftlab.cli import main
from raftlab.core.errors import RaftlabError
from raftlab.importers.etcd.database import read_database
from tests.diagnose.test_outages import OUTAGES, diagnosed
from tests.importers.wals import Writer
from tests.lab.conftest import etcd_of

Shell = Callable[[str], bytes]


@pytest.fixture
def client_url(etcd: Path, tmp_path: Path) -> Iterator[str]:
    with socket.create_server(("127.0.0.1", 0)) as one, socket.create_server(("127.0.0.1", 0)) as other:
        client, peer = (f"http://127.0.0.1:{it.getsockname()[1]}" for it in (one, other))
    flags = f"--listen-client-urls={client}", f"--advertise-client-urls={client}", f"--listen-peer-urls={peer}"
    with subprocess.Popen([etcd, *flags], cwd=tmp_path, stderr=subprocess.DEVNULL) as process:
        yield client
        process.kill()


@pytest.fixture
def run(client_url: str, tmp_path: Path) -> Shell:
    def in_shell(script: str) -> bytes:
        path = f"{etcd_of('3.5').parent}{os.pathsep}{os.environ['PATH']}"
        command = ["sh", "-c", script.replace("CLIENT_URL", client_url)]
        env = {"PATH": path, "ETCDCTL_COMMAND_TIMEOUT": "60s", "ETCDCTL_DIAL_TIMEOUT": "60s"}
        return subprocess.run(command, cwd=tmp_path, env=env, check=True, stdout=subprocess.PIPE).stdout

    return in_shell


def test_the_advice_adds_only_missing_keys(run: Shell, tmp_path: Path) -> None:
    def keys() -> dict[bytes, bytes]:
        found = json.loads(run("etcdctl --endpoints=CLIENT_URL get '' --prefix -w json"))["kvs"]
        return {b64decode(it["key"]): b64decode(it.get("value", "")) for it in found}

    actions = diagnosed(OUTAGES.parent / "during-repairs" / "old-copies").findings[0].do_first
    (advice,) = (it.command for it in actions if "keys.sh" in it.command)
    (tmp_path / "fill.sh").write_text(r"""
        etcdctl put changed old; etcdctl put same 1; etcdctl put empty ''
        printf '\0\xfe%%s\\\n' | etcdctl put -- $'-a "$(b)"\n\xff'
        etcdctl put leased 1 --lease "$(etcdctl lease grant 600 | cut -d' ' -f2)"
        etcdctl snapshot save OTHER_DATA
        etcdctl del '' --prefix; etcdctl put same 1; etcdctl put changed new; etcdctl compact --physical 9
    """)
    run("ETCDCTL_ENDPOINTS=CLIENT_URL bash -e fill.sh")

    run(advice.replace("raftlab", f"PYTHONPATH={Path(__file__).parents[2]} {sys.executable} -m raftlab"))
    run("ETCDCTL_ENDPOINTS=CLIENT_URL bash -e keys.sh")

    assert keys() == {b"changed": b"new", b"same": b"1", b"empty": b"", b'-a "$(b)"\n\xff': b"\0\xfe%s\\\n"}
    assert "# etcdctl put -- changed old\n" in (script := (tmp_path / "keys.sh").read_text())
    assert "# etcdctl put -- leased 1\n" in script
    assert "same" not in script


def test_the_writes_begin_at_the_last_entry_of_a_backup(run: Shell, tmp_path: Path) -> None:
    def writes(directory: str) -> str:
        arguments = ["etcd", "writes", str(tmp_path / directory), "--after", str(tmp_path / "backup.db")]
        return CliRunner().invoke(main, arguments).output

    puts = (f"etcdctl put new{it} 1" for it in range(21))
    steps = "export ETCDCTL_ENDPOINTS=CLIENT_URL", *(f"etcdctl put {it} 1" for it in ("older", "old"))
    run(" && ".join((*steps, "etcdctl snapshot save backup.db", *puts)))
    Writer().write(tmp_path / "foreign")

    printed = [it.split()[-2] for it in writes("default.etcd").splitlines() if "etcdctl put" in it]

    assert printed == ["old", *(f"new{it}" for it in range(21))]  # A backup can lack the data of its last entry.
    assert "no node in common" in writes("foreign")


def test_a_damaged_backup_gives_no_traceback(run: Shell, tmp_path: Path) -> None:
    run("export ETCDCTL_ENDPOINTS=CLIENT_URL && etcdctl put k v && etcdctl snapshot save backup.db")
    path = tmp_path / "backup.db"
    backup = path.read_bytes()
    path.write_bytes(backup.replace(b"consistent_index\0", b"consistent_index\1"))
    with pytest.raises(RaftlabError, match="damaged"):
        read_database(path)
    whole = backup[:-32]  # Without the checksum, the file is like a node's database.

    for at in (page + it for page in range(0, len(whole), 4096) for it in range(0, 200, 3)):
        for damaged in (whole[:at], whole[:at] + b"\xff" + whole[at + 1 :]):
            path.write_bytes(damaged)
            with suppress(RaftlabError):
                read_database(path)


def test_raftlab_finds_the_newest_backup_after_a_deletion(run: Shell, tmp_path: Path) -> None:
    def verdict(*names: str) -> str:
        output = CliRunner().invoke(main, ["etcd", "databases", *(str(tmp_path / it) for it in names)]).output
        return output.replace(f"{tmp_path}/", "").split("\n\n")[1]

    steps = "put a 1", "put b 1", "snapshot save old", "put a 2", "del b", "snapshot save new", "compact --physical 5"
    run(" && ".join(f"etcdctl --endpoints=CLIENT_URL {it}" for it in (*steps, "snapshot save compacted")))

    assert verdict("old", "new") == "new has the newest data.\n"
    assert "Then choose compacted." in verdict("old", "compacted")
