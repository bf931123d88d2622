"""The language changes only the words of a diagnosis."""

from __future__ import annotations

import json
import os
import re
import subprocess
import sys
from pathlib import Path

from raftlab.diagnose import as_text
from raftlab.diagnose.ending.sentences import LAST_LEADER, SAME_TERM, SENTENCES
from raftlab.diagnose.playbook import kinds
from tests import texts
from tests.diagnose.test_outages import diagnosed
from tests.diagnose.test_short_outages import write_logs
from tests.expected import inputs_of


def facts_and_words(folder: Path) -> tuple[str, str]:
    found = diagnosed(folder)
    facts = [
        (it.kind, it.nodes, it.from_us, it.to_us, [at.event for at in it.steps], [to.command for to in it.do_first])
        for it in found.findings
    ]
    return repr((found.healthy, found.missing, facts)), as_text(found, 500)


def test_each_outage_gets_the_same_findings_in_chinese(tmp_path: Path, full: bool) -> None:
    for number, outage in enumerate(inputs_of("short-outages")):
        if not outage.startswith("#") and (full or number % 4 == 0):
            write_logs(outage, tmp_path / str(number))
    folders = sorted(tmp_path.iterdir())

    command = [sys.executable, "-X", "utf8", "-m", __name__, *folders]
    chinese = json.loads(subprocess.check_output(command, cwd=texts.ROOT, env=os.environ | {"RAFTLAB_LANG": "zh"}))

    assert [facts for facts, _ in chinese] == [facts_and_words(it)[0] for it in folders]
    assert all("。" in words.splitlines()[0] and not re.search(r"从 (\S+) 到 \1，", words) for _, words in chinese)


def test_headlines_that_join_findings_stay_different_in_chinese() -> None:
    choices = ([it.together] if isinstance(it.together, str) else it.together for it in kinds().values())
    english, chinese = {text for it in choices for text in it if text}, texts.read()

    assert len({chinese[None, it] for it in english}) == len(english)


if __name__ == "__main__":
    print(json.dumps([facts_and_words(Path(it)) for it in sys.argv[1:]]))


def test_a_translated_ending_keeps_its_conditions() -> None:
    """These sentences are translated before `fill` chooses one. So `fill` sees only the translated conditions."""
    chinese = texts.read()

    for text in (*SENTENCES, *LAST_LEADER, SAME_TERM):
        assert set(re.findall(r"\{\?.*?\}", chinese[None, text])) == set(re.findall(r"\{\?.*?\}", text)), text
