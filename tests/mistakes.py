"""Small mistakes made on purpose: how many of them do the tests notice?

    python -m tests.mistakes                 the list in tests/data/mistakes.yaml: 60 mistakes, half an hour
    python -m tests.mistakes mine.yaml       your own list of {file, old, new}

Each mistake is made in a copy of the project. The tests of its package run first, and then all others.
"""

from __future__ import annotations

import os
import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

import yaml

ROOT = Path(__file__).parent.parent
LIST = ROOT / "tests/data/mistakes.yaml"


def first_red(folder: Path, package: str) -> str:
    """Return the first test that fails, or "" if none does."""
    near = f"tests/{package}"
    for tests in ([near], ["tests", f"--ignore={near}"]):
        command = [sys.executable, "-m", "pytest", "-x", "-q", "-n", "2", "--tb=no", "-p", "no:cacheprovider", *tests]
        environment = os.environ | {"PYTHONPATH": str(folder), "PYTHONDONTWRITEBYTECODE": "1"}
        ran = subprocess.run(command, cwd=folder, env=environment, capture_output=True, text=True)
        if ran.returncode:
            found = re.search(r"^(?:FAILED|ERROR) (\S+)", ran.stdout, re.MULTILINE)
            return found[1] if found else "the tests don't start"
    return ""


def main() -> None:
    """Make one mistake after the other, and print what notices it."""
    mistakes = yaml.safe_load(Path(sys.argv[1] if len(sys.argv) > 1 else LIST).read_text("utf-8"))
    noticed = made = 0
    with tempfile.TemporaryDirectory() as name:
        copy = Path(name) / "raftlab"
        shutil.copytree(ROOT, copy, ignore=shutil.ignore_patterns(".git", ".venv", "__pycache__", ".*_cache"))
        if red := first_red(copy, "core"):
            sys.exit(f"A test fails without any mistake: {red}. Repair it first.")
        for mistake in mistakes:
            path = copy / mistake["file"]
            text = path.read_text("utf-8") if path.exists() else ""
            if text.count(mistake["old"]) != 1:
                print(f"gone      {mistake['file']}: this code has changed", flush=True)
                continue
            path.write_text(text.replace(mistake["old"], mistake["new"]), "utf-8")
            red = first_red(copy, Path(mistake["file"]).parts[1])
            path.write_text(text, "utf-8")
            made, noticed = made + 1, noticed + bool(red)
            print(f"{'noticed' if red else 'MISSED '}   {mistake['file']}  {red}", flush=True)
    print(f"{noticed} of {made} mistakes were noticed")


if __name__ == "__main__":
    main()
