"""A trace that somebody has edited either works, or ends in one message."""

from __future__ import annotations

from pathlib import Path

import pytest
from msgspec.structs import replace

from raftlab.core import events as e
from raftlab.core.errors import CommandError, TraceError
from raftlab.core.log import UNKNOWN
from raftlab.core.settings import LinkModel
from raftlab.core.store import Result
from raftlab.scene.picture import snapshot_text
from raftlab.scene.story import tell
from raftlab.session import Lane, open_scenario
from raftlab.trace import Timeline, TraceLoader
from raftlab.trace.codec import encode_block, encode_header
from raftlab.view.describe import describe

RUN = Lane.begin(open_scenario("healthy-cluster"), 400_000).timeline


def opened(folder: Path, *events: e.Event) -> Timeline:
    path = folder / "edited.trace"
    path.write_bytes(encode_header(RUN.header) + encode_block(events))
    return TraceLoader(path).load()


@pytest.mark.parametrize(
    "event",
    [
        e.NodePaused(1, "", None, None),
        e.MessageDropped(1, None, None, None, "n1", "cut"),
        e.RetryDue(1, None, None, None, "nobody"),
        e.ParameterSet(1, None, None, None, "nothing", 1),
        e.CatchUpRound(1, "n1", None, None, "n4", 1, 1),
        e.EntriesApplied(1, "n1", None, None, 1, (Result("ok", revision=9),)),
    ],
)
def test_an_impossible_event_is_refused_when_the_file_opens(event: e.Event, tmp_path: Path) -> None:
    with pytest.raises(TraceError, match=r"edited\.trace: event 1 "):
        opened(tmp_path, RUN.event(0), event)


def test_a_run_with_an_unknown_rule_cannot_continue(tmp_path: Path) -> None:
    timeline = opened(tmp_path, replace(RUN.event(0), off=("nothing",)))

    with pytest.raises(CommandError):
        Lane.forked(timeline, 0, "")


def test_a_failure_in_the_next_step_of_a_continued_trace_is_one_message(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    lane = Lane.forked(opened(tmp_path, *RUN.events(0)), len(RUN) - 1, "")
    monkeypatch.setattr(type(lane.live), "run", lambda *_: {}["a node that the file has invented"])

    with pytest.raises(CommandError, match="can't continue this trace"):
        lane.forward()


def test_a_trace_can_end_where_an_election_starts() -> None:
    assert tell(RUN.fork(RUN.postings("BecameCandidate")[0])).beats


def test_unknown_values_have_words() -> None:
    assert describe(e.LinkChanged(1, None, None, None, "n1", "n2", False, LinkModel(1, 1, distribution="")))
    assert snapshot_text(UNKNOWN) == "1–?"
