"""The table, the story and the event's sentence agree on the answer that a client gets."""

from __future__ import annotations

import pytest

from raftlab.core.events import ClientAnswered
from raftlab.core.scenario import StoryLine
from raftlab.documents.scenario import read_scenario
from raftlab.scene.show import Show
from raftlab.scene.story import recite
from raftlab.scene.tables import Table
from raftlab.session import Lane
from raftlab.view.describe import describe

RETRY = """
nodes: 3
seed: 1
link: {latency: 40ms}
script:
  - {at: 2s, propose: {text: "COMMAND", client: Ann, retry: 1s}}
  - {at: 2050ms, crash: leader}
"""


@pytest.mark.parametrize(
    ("command", "cell", "told", "sentence"),
    [
        ("if x==3 then y=1", "condition false", "the condition is false", "the condition is false"),
        ("lease revoke L", "error", "the command has failed", "with an error: there is no lease L"),
        ("get x", "no such key", "`x` doesn't exist", "`x` does not exist"),
        ("x=1", "done", "`OK`", ": done"),
    ],
)
def test_a_repeated_request_gets_the_first_result(command: str, cell: str, told: str, sentence: str) -> None:
    lane = Lane.begin(read_scenario(RETRY.replace("COMMAND", command), "retry", "retry.yaml"))
    lane.move_to(6_000_000)
    timeline = lane.timeline

    answer = [it for it in timeline.events(0, len(timeline)) if isinstance(it, ClientAnswered)][-1]
    (row,) = Table("clients", ("Ann",)).rows(timeline, lane.position)
    assert answer.index > 1  # The command is in the log twice.
    assert row[-1].text.startswith(cell)
    assert told in Show(recite(timeline, (StoryLine(see="client.told"),))).beats[0].sentence
    assert sentence in describe(answer)
