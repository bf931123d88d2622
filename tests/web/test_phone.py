"""A phone shows the same facts as a laptop."""

import pytest

from raftlab.scene.measure import width_of
from tests.web.reader import Reader
from tests.web.test_learn import at


def labels(reader):
    return [line.text for it in reader.view.walk() if it.attributes.get("class") == "labels" for line in it.children]


@pytest.mark.parametrize(
    ("address", "words"),
    [
        ("figure-8?step=19", "term 3 (s5) > term 2 (s2 and s3)"),
        ("figure-8-safe?step=7", "term 3 (s5) < term 4 (s2 and s3)"),
        ("figure-8-safe?step=7", "s2 and s3: “no: my log is newer”"),
        ("figure-8?step=20", "s2 and s3 deleted the old entry 2."),
        ("figure-7?step=14", "f deleted the old entries 4–11."),
        ("exactly-once?step=9", "Alice (at n2): waits"),
        ("joint-consensus?step=5", "n4, n5 and n6: “new voter”"),  # A slow message would cover these labels.
        ("joint-consensus?step=8", "n4, n5 and n6: “new voter”"),
        ("joint-consensus?step=9", "n1, n2 and n3: “old voter”"),
        ("joint-consensus?step=9", "n4, n5 and n6: “new voter”"),
        ("star-partition?step=4", "links that work: n1–n3, n2–n3, n3–n4, n3–n5"),
    ],
)
def test_a_label_without_room_is_below_the_picture(address, words):
    assert words in labels(Reader(f"#/watch/{address}", width=390, height=844))
    assert labels(Reader(f"#/watch/{address}", width=1366)) == []


@pytest.mark.parametrize("address", ["exactly-once?step=2", "joint-consensus?step=14"])
def test_a_label_in_the_picture_is_not_repeated(address):
    assert labels(Reader(f"#/watch/{address}", width=390, height=844)) == []


def test_a_long_label_of_a_frame_gets_two_readable_lines():
    shapes = Reader("#/watch/joint-consensus?step=9", width=390, height=844).now["draw The cluster still"]

    assert [values[3] >= 32 for _, key, _, *values in shapes if key.startswith("frame 0 label")] == [True, True]


def test_no_line_crosses_the_label_of_a_frame():
    reader = Reader("#/watch/joint-consensus?step=9", width=390, height=844)

    assert [key for _, key, *_ in reader.now["draw The cluster moving"] if " way" in key] == []


@pytest.mark.parametrize("address", ["joint-consensus?step=3", "bridge-partition?step=2"])
def test_no_clickable_link_is_visible_beside_a_frame_or_a_list_of_links(address):
    reader = Reader(f"#/watch/{address}", width=390, height=844)

    assert {it.attributes.get("class") for it in reader.view.walk() if it.tag == "g"} == {"hidden"}


def test_a_long_label_of_a_node_stays_inside_the_picture():
    shapes = Reader("#/watch/joint-consensus?step=14", width=390, height=844).now["draw The cluster still"]

    right, _, text, size, *_ = next(values for _, key, _, *values in shapes if key == "n2 group")

    assert right > width_of(text, size)


def test_a_lesson_names_the_late_votes():
    learner, seen = at("elections", "first-election", width=390, height=844), set()
    learner.use("watch")

    for _ in range(200):
        learner.send({"tick": 300})
        seen.update(labels(learner))

    assert any("yes (late)" in it for it in seen)


def test_the_list_of_a_lessons_steps_offers_only_the_open_steps():
    learner = at("why-logs", "two-people", width=390, height=844)
    assert ["disabled" in it.attributes for it in learner.view.walk() if it.tag == "option"][3:5] == [False, True]

    learner.use("Go to a step", "input", "1")

    assert learner.play.index == 1


@pytest.mark.parametrize("width", [390, 1366])
def test_a_deleted_entry_is_at_the_left_of_its_node_on_each_screen(width):
    reader = Reader("#/watch/old-leader-returns?step=10", width=width, height=844)
    xs = {key: x for _, key, _, x, *_ in reader.now["draw The cluster still"]}

    assert xs["n1 deleted 1"] < xs["n1 disc"]


def test_a_bar_above_the_other_side_of_a_partition_names_its_node():
    def texts(step):
        reader = Reader(f"#/watch/symmetric-partition?step={step}", width=390, height=844)
        return [values[2] for _, key, _, *values in reader.now["draw The cluster still"] if key.endswith(" owner")]

    assert texts(7) == ["n4 counts:"]
    assert texts(5) == []
