"""Events in Chinese."""

from __future__ import annotations

import os
import subprocess
import sys

STORED = {
    "Election Safety": "选举安全性",
    "n1 leads term 3 with 1 of 3 votes, but needs 2 votes": "n1 需要 2 票，却只得 3 票中的 1 票就成了任期 3 的领导者",
    "Of these voters, only n1 and n2 have confirmed the entry": "这些投票成员中只有 n1 和 n2 确认了它",
    "the queue has entry points left": "the queue has entry points left",
}


def test_stored_texts_are_translated_and_log_lines_stay() -> None:
    code = f"from raftlab.language import shown; print(*map(shown, {list(STORED)}), sep='|', end='')"
    environment = {**os.environ, "RAFTLAB_LANG": "zh", "PYTHONIOENCODING": "utf-8"}
    output = subprocess.check_output([sys.executable, "-c", code], env=environment, encoding="utf-8")
    assert output.split("|") == list(STORED.values())
