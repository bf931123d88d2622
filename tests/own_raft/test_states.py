"""The state of a node after an unusual line."""

import json
from operator import attrgetter

import pytest

from raftlab.core.log import UNKNOWN
from raftlab.importers.own_raft.recording import read_recording
from raftlab.importers.source import Source

FOLLOWER = {"node": "a", "term": 1, "role": "follower", "commit": 0, "last": 0}
LEADER = {"role": "leader", "vote": "a"}


def stores(text, *sums):
    return {"last": 1, "log": [[1, 1, text]], "sums": sums}


def last_state(folder, lines):
    (folder / "run.jsonl").write_text("\n".join(json.dumps(FOLLOWER | it) for it in lines))
    return read_recording([Source(folder / "run.jsonl")]).states[-1]


@pytest.mark.parametrize(
    ("lines", "text"),
    [
        pytest.param([stores("", 0)], "", id="an empty text without a checksum is unknown"),
        pytest.param([stores("x", 0), stores("y", 0)], "y", id="0 is not a checksum"),
        pytest.param([stores("x", 7), stores("y", 7, 7)], "y", id="too many checksums are ignored"),
        pytest.param([stores("(x, 1)"), stores("[x, 1]")], "(x, 1)", id="other brackets don't replace an entry"),
    ],
)
def test_an_entry_gets_its_text(tmp_path, lines, text):
    assert last_state(tmp_path, lines).log.entry(1).text == text


def test_a_command_has_no_control_characters(tmp_path):
    assert last_state(tmp_path, [stores("\x1b[2J")]).log.entry(1).text.isprintable()


@pytest.mark.parametrize(
    ("lines", "field", "value"),
    [
        pytest.param([{"term": 0, "vote": "a"}] * 2, "vote", None, id="the first value in term 0 is no vote"),
        pytest.param([{"term": 0}, {"term": 0, "vote": "a"}], "vote", "a", id="a new value in term 0 is a vote"),
        pytest.param(
            [{"term": 0}, {"term": 0, "vote": "a", "boot": 1}], "vote", None, id="a restart in term 0 gives no vote"
        ),
        pytest.param(
            [{"term": 0}, {"term": 0, "vote": "a"}, {"term": 0, "vote": "a", "boot": 1}],
            "vote",
            "a",
            id="a restart in term 0 keeps a vote",
        ),
        pytest.param([{}, {"down": True}, {"term": 2}], "dead", True, id="a crashed process stays dead"),
        pytest.param([{"first": 2, "last": 1, "before": -5}], "log.snapshot_term", UNKNOWN, id="a negative term"),
        pytest.param([{"first": 3, "last": 2}, {"boot": 1, "last": 2}], "omits_entries", False, id="an older snapshot"),
        pytest.param(
            [LEADER, {"term": 2, "role": "leader"}, LEADER | {"term": 2}],
            "previous.steps_down",
            True,
            id="a leader votes for itself in the higher term",
        ),
    ],
)
def test_a_field_of_the_state_follows_from_the_lines(tmp_path, lines, field, value):
    assert attrgetter(field)(last_state(tmp_path, lines)) == value
