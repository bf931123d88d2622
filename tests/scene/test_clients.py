"""A client's request, its refusal, the next request and the answer each get their own step."""

import pytest
from msgspec.structs import replace

from raftlab.core.events import CommandGiven
from raftlab.documents import read_scenario
from raftlab.scene.colours import DARK
from raftlab.scene.drawing.frames import Drawing
from raftlab.scene.shapes import Shape
from raftlab.scene.show import Show
from raftlab.scene.story import tell
from raftlab.session import Lane
from raftlab.session.opening import open_scenario
from raftlab.session.parts import recorded
from tests.scene.shows import show

FIVE_NODES = """
parameters: {check-quorum: true}
until: 3s
script:
  - {at: 0s, timer: {node: n1, after: 20ms}}
  - {at: 1s, partition: [[n1, n2], [n3, n4, n5]]}
  - {at: 2s, propose: {text: x=1, client: Alice, node: n1, retry: 1s}}
"""


def steps(name: str, client: str) -> list[tuple[str, str, str, int]]:
    """Return the client's node, the message, the client's last words and the number of stored entries in each step."""
    acts = map(show(name).act, range(len(show(name).beats)))
    return [
        (it.node, act.flights[0].text if act.flights else "", it.words, sum(len(row.log) for row in act.end.rows))
        for act in acts
        if (it := act.end.client) and it.name == client
    ]


def test_after_a_refusal_an_entry_appears_only_when_the_client_asks_the_leader() -> None:
    assert steps("check-quorum", "Alice") == [
        ("n1", "x=1", "asks", 0),
        ("n1", "no", "is refused", 0),
        ("n2", "x=1", "asks again", 1),
        ("n2", "OK", "has the answer", 2),
    ]


def test_each_client_gets_a_whole_redirect() -> None:
    assert [it[:2] for it in steps("redirects", "Alice")] == [
        ("n3", "x=1"), ("n3", "ask n1"), ("n1", "x=1"), ("n1", "OK"),
    ]  # fmt: skip
    assert [it[:2] for it in steps("redirects", "Bob")] == [
        ("n3", "x=2"), ("n3", "ask n1"), ("n2", "x=2"), ("n2", "ask n3"), ("n3", "x=2"), ("n3", "OK"),
    ]  # fmt: skip


@pytest.mark.parametrize("kind", ["client.lost", "client.told"])
def test_a_client_waits_while_its_answer_flies(kind: str) -> None:
    story = show("check-quorum")
    client = story.act([it.kind for it in story.beats].index(kind)).start.client

    assert client
    assert client.words == "waits"


def test_a_caption_names_all_nodes_that_refuse_a_request_in_one_moment() -> None:
    beats = tell(recorded(read_scenario(FIVE_NODES, "run", "run.yaml")).timeline).beats

    assert [it.reason for it in beats if it.sentence == "Alice sends `x=1` to n4."] == [
        "n1, n2 and n3 have just refused this request, because they aren't leaders."
    ]


def test_the_script_of_check_quorum_also_works_without_the_rule() -> None:
    timeline = recorded(replace(open_scenario("check-quorum"), off=("no-check-quorum",))).timeline

    assert not [it for it in timeline.events(0) if isinstance(it, CommandGiven) and it.refused]


def last_shapes(name: str, sentence: str) -> dict[str, Shape]:
    """Return the messages in the last picture of the first beat with this sentence, by their keys."""
    it = show(name)
    number = [beat.sentence for beat in it.beats].index(sentence)
    return {shape.key: shape for shape in Drawing(DARK).nodes(it.scene(number, it.duration_ms(number))).moving}


@pytest.mark.parametrize(
    ("sentence", "text", "points_right"),
    [("Bob sends `x=2` to n3.", "x=2", True), ("n3 says that n1 leads, but n1 isn't running.", "ask n1", False)],
)
def test_a_request_to_a_follower_and_its_refusal_stay_as_arrows(sentence: str, text: str, points_right: bool) -> None:
    shapes = last_shapes("redirects", sentence)

    assert shapes["value n3 n3 text"].text == text
    assert (shapes["value n3 n3 way head"].points[0] > shapes["value n3 n3"].x) == points_right


def test_a_heartbeat_gets_lost_at_the_partition_before_the_leader_steps_down() -> None:
    it = show("check-quorum")
    number = [beat.kind for beat in it.beats].index("down.quorum") - 1

    shapes = last_shapes("check-quorum", it.beats[number].sentence)

    assert shapes["value n1 n2 text"].text == "heartbeat"
    assert shapes["value n1 n2 way cross"].points[5] == Drawing(DARK).painting(it.act(number).end).cut_y(1)


def test_a_followers_lost_request_for_the_commit_index_leaves_no_arrow_to_the_leader() -> None:
    text = """
    nodes: 3
    script:
      - {at: 0s, timer: {node: n1, after: 10ms}}
      - {at: 200ms, partition: [[n3], [n1, n2]]}
      - {at: 210ms, read: {key: x, node: n3}}
    """
    lane = Lane.begin(read_scenario(text, name="cut", file="cut.yaml"))
    lane.move_to(260_000)
    story = Show(tell(lane.timeline, is_complete=True))

    (request,) = story.act([it.kind for it in story.beats].index("read.index")).flights

    assert not request.stays
