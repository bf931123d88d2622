"""The start of `raftlab check`."""

from __future__ import annotations

import subprocess
import sys

from raftlab.own_raft import suites


def test_check_starts_without_the_readers_of_other_systems():
    script = "import sys, raftlab.cli.check; sys.exit('raftlab.importers.registry' in sys.modules)"

    assert subprocess.run([sys.executable, "-c", script], check=False).returncode == 0


def test_an_ignored_rust_test_counts_only_if_you_ask_for_it(monkeypatch, tmp_path):
    monkeypatch.setattr(suites, "_output", lambda it, _: "b: test" if "--ignored" in it else "a: test\nb: test")
    for option, names in (("--nocapture", "a"), ("--ignored", "b"), ("--include-ignored", "ab")):
        assert "".join(suites.find_tests(["cargo", "test", "--", option], (), tmp_path)) == names
