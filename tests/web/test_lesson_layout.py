"""A lesson's picture is clear on the site, also on a phone."""

import pytest

from raftlab.core.commands import Heal, Partition, Propose, Restart
from raftlab.scene.measure import width_of
from raftlab.scene.sheet import Box, Sheet
from raftlab.web.sheet import table
from tests.web.reader import Reader
from tests.web.test_learn import at


def on_phone(name, step, *, is_solved=False):
    """Return the values of each shape by its key."""
    learner = at(name, step, width=390, height=844)
    if is_solved:
        learner.solve()
    return {key: values for _, key, _, *values in learner.now["draw The cluster still"]}


@pytest.mark.parametrize(("width", "is_in_picture"), [(390, False), (1280, True)])
def test_a_map_replaces_a_bundle_of_working_links(width, is_in_picture):
    learner = at("partial-partitions", "check-quorum", width=width, height=844)
    keys = [key for _, key, *_ in learner.now["draw The cluster still"]]

    assert not [it for it in keys if it.startswith("link ")]
    assert any(it.startswith("network ") for it in keys) == is_in_picture
    assert ("draw links that work: n1–n5, n2–n5, n3–n5, n4–n5 still" in learner.now) != is_in_picture


@pytest.mark.parametrize("step", ["left-behind", "stuck", "exam-repair"])
def test_a_phone_does_not_repeat_the_working_links_in_a_table(step):
    assert "can hear" not in at("partial-partitions", step, width=390, height=844).view.text


def test_the_map_stays_below_the_bar_of_a_commit():
    learner = at("partial-partitions", "left-behind", width=1280, height=844)
    learner.solve()

    assert any(key.startswith("network ") for _, key, *_ in learner.now["draw The cluster still"])


def test_the_question_of_a_scenario_keeps_the_map():
    reader = Reader("#/watch/bridge-partition?step=15")

    assert "Does n3 get n2's pre-vote?" in reader.view.text
    assert any(key.startswith("network ") for _, key, *_ in reader.now["draw The cluster still"])


def test_a_bar_above_the_rows_leaves_room_for_a_deleted_entry():
    learner = at("partition-recovery", "vanish", width=390, height=844)
    learner.give(Restart("n5"), None)
    learner.pass_time(lambda: len(learner.play.session.state().leaders()) == 2)
    for command in (Heal(), Propose("x=9")):
        learner.give(command, learner.play.session.state())
        learner.see_all()
    learner.pass_time(lambda: False)
    learner.see_all()

    assert learner.host.page._show.players[0].scene().after.bars
    assert {"n1 deleted 2", "n2 deleted 2"} <= {key for _, key, *_ in learner.now["draw The cluster still"]}


def test_the_label_of_a_frame_is_large_enough():
    _, _, _, size, *_ = on_phone("commit", "is-it-lost", is_solved=True)["frame 1 label"]

    assert size >= 36


def test_a_laptop_shows_both_sides_of_a_frame():
    learner = at("commit", "is-it-lost", width=1280, height=844)
    learner.solve()
    area = next(it.attributes["data-area"] for it in learner.view.walk() if it.tag == "canvas" and it.label)
    left = next(x for _, key, _, x, *_ in learner.now["draw The cluster still"] if key == "frame 0")

    assert float(area.split()[0]) < left


def test_a_refusal_has_an_arrow_to_the_candidate():
    assert "arrow n3 n2 no" in on_phone("disks", "same-term", is_solved=True)


def test_a_label_at_the_left_of_a_node_is_inside_the_picture():
    right, _, text, size, *_ = on_phone("joint-consensus", "swap")["n4 group"]

    assert right > width_of(text, size)


def test_a_repaired_partition_does_not_change_the_order_of_the_rows():
    shapes = on_phone("joint-consensus", "three-enough")

    assert shapes["n3 disc"][1] < shapes["n4 disc"][1]


@pytest.mark.parametrize(
    ("name", "step", "key", "words"),
    [
        ("snapshots", "covers-part", "columns", "n't shown"),
        ("reads", "exam-handover", "n1 remark", "no lease"),
        ("partition-recovery", "vanish", "n1 deleted", "deleted"),
    ],
)
def test_the_last_picture_says_what_is_missing(name, step, key, words):
    assert words in on_phone(name, step, is_solved=True)[key][2]


def test_all_commit_indexes_share_one_row():
    assert "n1: 1  n2: 0  n3: 0  n4: 0  n5: 0" in at("commit", "who-tells", width=390, height=844).view.text


def test_the_line_under_a_log_keeps_its_label_when_the_log_grows():
    shapes = on_phone("commit", "crash-it-now", is_solved=True)

    assert shapes["n2 commit text"][2] == "commit index 1"


def test_the_proof_has_indexes_above_its_entries_and_terms_inside_them():
    text = at("vote-rule", "exam-later-terms").view.text

    assert "entry 3" in text
    assert "term 4\nz=7" in text


def test_the_question_of_a_check_does_not_cover_the_indexes():
    shapes = on_phone("log-replication", "late-message")

    assert shapes["check"][1] > shapes["n1 disc"][1]


def test_no_check_takes_the_place_of_a_commit_index():
    shapes = on_phone("commit", "too-far")

    assert "check" not in shapes
    assert shapes["n1 commit text"][2] == "commit index 1"


@pytest.mark.parametrize("width", [390, 1366])
@pytest.mark.parametrize("is_solved", [False, True])
@pytest.mark.parametrize("step", ["who-tells", "crash-it-now", "own-term"])
def test_all_commit_indices_have_one_size_and_one_column_after_the_logs(step, is_solved, width):
    learner = at("commit", step, width=width)
    if is_solved:
        learner.solve()
    shapes = {key: values for _, key, _, *values in learner.now["draw The cluster still"]}

    labels = {key.split()[0]: it for key, it in shapes.items() if key.endswith("commit text")}
    ((x, size),) = {(it[0], it[3]) for it in labels.values()}
    assert size == 32
    assert x > max(it[0][2] for key, it in shapes.items() if key.endswith(" commit"))
    assert all(abs(it[1] - shapes[f"{name} disc"][1]) < 16 for name, it in labels.items())


def test_a_wide_message_stays_inside_the_picture_on_a_phone():
    learner, lefts = at("why-logs", "tell-the-others", width=390, height=844), []
    learner.use("watch")

    for _ in range(100):
        learner.send({"tick": 100})
        shapes = (*learner.now["draw The cluster still"], *learner.now["draw The cluster moving"])
        texts = (values for _, _, _, *values in shapes if "regular" in str(values))
        lefts += (x - width_of(text, size, mono=True) / 2 for x, _, text, size, *_ in texts)

    assert min(lefts) > 0


def test_the_dialog_for_a_value_warns_if_there_is_no_leader():
    learner = at("figure-8", "erase")
    learner.use("Crash n1")

    learner.use("Write a value")

    assert "no node can store your entry" in learner.view.text


def test_a_phone_shows_the_session_of_each_node_in_its_own_line():
    text = at("exactly-once", "who-remembers", width=360, height=640).view.text

    assert "n1: down\nn2: #1 (result 1)\nn3: #1 (result 1)" in text


def test_the_field_below_the_offered_commands_has_a_button():
    learner = at("exactly-once", "safe-command")
    learner.press("p")

    learner.use("type something else", "input", "x=2")
    learner.use("Send")

    learner.see_all()
    assert "x=2 → n1" in learner.view.text


def test_the_menu_hides_the_solution_and_offers_the_last_command_again():
    learner = at("exactly-once", "safe-command")
    learner.press("p")
    assert "if x==" not in learner.view.text

    for command in ("y=1", "if x==1 then x=7"):
        learner.use("type something else", "input", command)
        learner.use("Send")
        learner.see_all()
        learner.press("p")

    learner.use("if x==1 then x=7")


@pytest.mark.parametrize(
    ("address", "node", "index"), [("figure-8?step=20", "s2", 2), ("symmetric-partition?step=14", "n1", 3)]
)
def test_a_deleted_entry_has_its_full_height_on_a_phone(address, node, index):
    reader = Reader(f"#/watch/{address}", width=390, height=844)
    reader.wait()
    shapes = {key: values for _, key, _, *values in reader.now["draw The cluster still"]}

    _, _, _, height, *_ = shapes[f"{node} deleted {index}"]
    assert height > 70


def test_lines_that_can_be_tapped_have_arrow_keys_but_no_buttons_for_them():
    learner = at("a-real-outage", "the-line")
    assert not {"up", "down", "left", "right"} & set(learner.buttons())
    start = learner.play.boards[-1].at

    learner.send({"key": "down"})

    assert learner.play.boards[-1].at == start + 1


def test_a_long_log_line_is_highlighted_as_a_whole():
    learner = at("a-real-outage", "the-line")

    learner.move("pick n3:183")

    (row,) = (it for it in learner.view.walk() if it.tag == "tr" and "aria-current" in it.attributes)
    assert "MsgAppResp message with higher term from n1 [term: 6]" in row.text


@pytest.mark.parametrize(("part", "is_broken"), [(1.0, False), (1.5, True)])
def test_a_bar_that_is_too_long_has_its_break_in_the_bar_and_not_in_the_text(part, is_broken):
    view = table(Sheet(rows=((Box("595 ms", "bar", part=part),),)), at("reads", "lease").host.page._browser)

    assert view.text.strip() == "595 ms"
    assert any("data-broken" in it.attributes for it in view.walk()) == is_broken


def test_the_button_of_an_offered_command_says_that_it_sends_the_command():
    learner = at("figure-8", "save")
    learner.press("p")
    assert "only an example" not in learner.view.text

    learner.use("Send y=4")

    learner.see_all()
    assert learner.play.session.state().nodes["n1"].log.tail(1)[0].text == "y=4"


def test_if_the_menu_hides_the_solution_its_command_is_only_an_example():
    learner = at("exactly-once", "safe-command")
    learner.press("p")
    learner.use("type something else", "input", "if x==1 then x=2")
    learner.use("Send")
    learner.see_all()

    learner.press("p")

    labels = [it.label.strip() for it in learner.usable() if it.label.startswith("Send ")]
    assert labels == ["Send add x 1 only an example", "Send if x==1 then x=2"]


def test_a_sentence_in_the_learners_order_has_no_number_that_looks_like_its_place():
    learner = at("etcd-from-zero", "replace")

    learner.press("4", "2")

    options = (it for it in learner.view.walk() if it.attributes.get("class") == "option")
    assert [it.text.split()[0] for it in options] == ["Run", "Run", "1", "3"]
    assert "sentence 4" in learner.view.text  # Some explanations name a sentence by its number.


def test_a_removed_node_has_its_label_although_its_log_is_as_long_as_the_leaders():
    rows = at("single-server-changes", "overlooked").host.page._show.labelled_scene(0).after.rows

    assert {it.name: it.group for it in rows if it.group} == {"n1": "removed, unaware"}


def test_a_repeated_election_ends_with_the_votes_that_the_candidate_gets():
    learner = at("elections", "two-leaders")
    learner.give(Partition((("n4", "n5"), ("n1", "n2", "n3"))), None)

    learner.pass_time(lambda: False)
    learner.see_all()

    assert "n4 asks for votes again" in learner.view.text
    assert [it.counted for it in learner.host.page._show.labelled_scene(0).after.bars] == [("n4", "n5")]
