"""Run the diagnosis's script for `keys.json` unedited on a real etcd."""

from __future__ import annotations

import json
import os
import shutil
import socket
import subprocess
from base64 import b64decode, b64encode
from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.diagnose.test_outages import OUTAGES, diagnosed
from tests.lab.conftest import etcd_of


@pytest.fixture
def client_url(etcd: Path, tmp_path: Path) -> Iterator[str]:
    with socket.create_server(("127.0.0.1", 0)) as one, socket.create_server(("127.0.0.1", 0)) as other:
        client, peer = (f"http://127.0.0.1:{it.getsockname()[1]}" for it in (one, other))
    flags = f"--listen-client-urls={client}", f"--advertise-client-urls={client}", f"--listen-peer-urls={peer}"
    with subprocess.Popen([etcd, *flags], cwd=tmp_path, stderr=subprocess.DEVNULL) as process:
        yield client
        process.kill()


@pytest.mark.parametrize("change", ["", "false"], ids=["unedited", "first-read-fails"])
def test_the_script_adds_only_missing_keys(client_url: str, tmp_path: Path, change: str) -> None:
    def run(script: str) -> bytes:
        path = f"{etcd_of('3.5').parent}{os.pathsep}{os.environ['PATH']}"
        command = ["sh", "-c", script.replace("CLIENT_URL", client_url)]
        env = {"PATH": path, "ETCDCTL_COMMAND_TIMEOUT": "60s", "ETCDCTL_DIAL_TIMEOUT": "60s"}
        return subprocess.run(command, cwd=tmp_path, env=env, check=True, stdout=subprocess.PIPE).stdout

    if not shutil.which("jq"):
        pytest.skip("jq is not installed")
    actions = diagnosed(OUTAGES.parent / "during-repairs" / "old-copies").findings[0].do_first
    save, merge = (it.command for it in actions if "keys.json" in it.command)
    missing = {b"empty": b"", b'-a "$(b)"\n\xff': b"\0\xfe%s\\\n"}
    saved = {b"changed": b"old", b"same": b"1", **missing}
    pairs = [{"key": b64encode(key).decode(), "value": b64encode(it).decode() or None} for key, it in saved.items()]
    (tmp_path / "keys.json").write_text(json.dumps({"kvs": pairs}))
    run("etcdctl --endpoints=CLIENT_URL put changed new && etcdctl --endpoints=CLIENT_URL put same 1")

    output = run(merge.replace("etcdctl", change, 1) if change else merge)

    after = json.loads(run(f"{save} && cat keys.json"))["kvs"]
    assert {b64decode(it["key"]): b64decode(it.get("value", "")) for it in after} == saved | {b"changed": b"new"}
    assert b"skipped: changed\n" in output
    assert b"added: empty\n" in output
    assert (b"skipped: same\n" in output) == bool(change)
