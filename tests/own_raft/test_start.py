"""The start of `raftlab check`."""

from __future__ import annotations

import subprocess
import sys


def test_check_starts_without_the_readers_of_other_systems():
    script = "import sys, raftlab.cli.check; sys.exit('raftlab.importers.registry' in sys.modules)"

    assert subprocess.run([sys.executable, "-c", script], check=False).returncode == 0
