"""A test that asks for `etcd` runs once with etcd 3.4 and once with etcd 3.5."""

from __future__ import annotations

import functools
import subprocess
from pathlib import Path

import pytest

from raftlab.lab.cluster import installed_etcds

INSTALL = {"3.4": "apt install etcd-server (Debian 12)", "3.5": "make .venv/bin/etcd (Debian)"}


@functools.cache
def etcd_of(version: str) -> Path:
    for path in installed_etcds():
        if f"etcd Version: {version}." in subprocess.run([path, "--version"], capture_output=True, text=True).stdout:
            return path
    pytest.skip(f"etcd {version} is not installed: {INSTALL[version]}")


@pytest.fixture(scope="session", params=INSTALL)
def etcd(request: pytest.FixtureRequest) -> Path:
    return etcd_of(request.param)
