"""Install the wheel with pipx and run it with uvx, on each Python that you name. Both tools must be on the PATH.

python -m tests.installs python3.15
"""

from __future__ import annotations

import os
import sys
import tempfile
from pathlib import Path

from tests.test_wheel import ROOT, run

COMMANDS = (
    ("lessons", "--check"),
    ("--lang", "zh", "run", "leader-crash"),
    ("show", "figure-8", "--export", "picture.png"),
    ("events", str(ROOT / "tests/data/etcd/part_leader3-zap")),
    ("explore", "--limit", "terms=2", "--jobs", "2"),
)


def main() -> None:
    """Try some commands with each Python, outside the repository."""
    for python in sys.argv[1:]:
        with tempfile.TemporaryDirectory() as name:
            folder = Path(name)
            os.environ.pop("PYTHONPATH", None)
            os.environ.update(PIPX_HOME=f"{name}/pipx", PIPX_BIN_DIR=name, PIPX_MAN_DIR=name)
            run(sys.executable, "-m", "hatchling", "build", "--target", "wheel", "--directory", name, cwd=ROOT)
            (wheel,) = map(str, folder.glob("*.whl"))
            run("pipx", "install", "--python", python, wheel, cwd=folder)
            for command in COMMANDS:
                run(str(folder / "raftlab"), *command, cwd=folder)
            run("uvx", "--python", python, "--from", wheel, "raftlab", "run", "leader-crash", cwd=folder)
        print(f"{run(python, '--version').strip()}: pipx and uvx work", flush=True)


if __name__ == "__main__":
    main()
