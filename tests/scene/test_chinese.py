"""The language changes the words of a story, and nothing else."""

import os
import subprocess
import sys

TELL = """
from raftlab.session.parts import scenario_part
for name in ("figure-8", "both-halves", "stale-read"):
    for beat in scenario_part(name).begin().show.beats:
        print(beat.kind, beat.position, bool(beat.reason), "|", beat.sentence)
"""


def told(language: str) -> list[list[str]]:
    environment = {**os.environ, "RAFTLAB_LANG": language, "PYTHONIOENCODING": "utf-8"}
    output = subprocess.check_output([sys.executable, "-c", TELL], env=environment, encoding="utf-8")
    return [line.split("|") for line in output.splitlines()]


def test_a_story_has_the_same_beats_in_chinese() -> None:
    english, chinese = told("en"), told("zh")
    assert [beat for beat, _ in chinese] == [beat for beat, _ in english]
    assert [sentence for _, sentence in chinese if not sentence.endswith(("。", "？"))] == []
