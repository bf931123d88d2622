"""The home page, and its recorded start."""

from __future__ import annotations

import pytest

from raftlab.content import data_path
from raftlab.documents.lecture import read_lecture
from raftlab.scene.colours import DARK
from raftlab.scene.drawing.painting import Painting
from raftlab.scene.picture import Bar, Cell, Picture, Row
from raftlab.scene.places import narrow
from raftlab.web.page import Problem
from raftlab.web.pages import home
from tests.web.reader import Reader


def sentences(reader, seconds):
    found = []
    for _ in range(seconds):
        reader.send({"tick": 1000})
        found += [it.text for it in reader.view.walk() if it.attributes.get("class") == "sentence"]
    return " ".join(dict.fromkeys(found))


def test_after_a_click_on_the_leader_a_new_leader_commits_the_next_command():
    reader = Reader("")

    reader.use("Crash n4")

    told = sentences(reader, 40)
    assert told.index("Leader n4 crashes") < told.index("becomes the leader") < told.index("commits x=5")


def test_after_an_early_crash_of_the_leader_the_rule_for_older_terms_is_left_out():
    reader = Reader("")
    reader.use("Crash n4")

    scenes = []
    for _ in range(60):
        reader.send({"tick": 1000})
        scenes.append(reader.host.page._player.scene())

    assert not any("can't commit entry 4 yet" in it.sentence for it in scenes)
    assert not any("also commits" in it.sentence for it in scenes)
    assert not any("your own" in it.reason for it in scenes)
    assert any("all entries before it are safe" in it.reason for it in scenes)
    assert not any(bar.blocked for it in scenes for bar in it.after.bars)


@pytest.mark.parametrize("clicks", [("Crash n4", "Restart n4"), ("Crash n4", "Crash n1", "Crash n2", "Restart n4")])
def test_an_election_changes_no_colour_and_explains_the_ring(clicks):
    reader, scenes = Reader(""), []
    for click in clicks:
        reader.use(click)
        for _ in range(50):
            reader.send({"tick": 1000})
            scenes.append(reader.host.page._scene())

    assert {it.term for scene in scenes for row in scene.after.rows for it in (row, *row.log)} == {1}
    assert not any("term" in it.sentence + it.reason for it in scenes)
    assert any("is a candidate" in it.reason for it in scenes)


def test_a_visitor_hears_nothing_about_who_knows_a_commit():
    reader = Reader("")
    player = reader.host.page._player
    while player.show.beats[player.beat].kind != "entry.commit":
        reader.send({"tick": 100})
    reader.use(f"Crash {player.state().leader().name}")

    assert "knows" not in player.show.beats[0].reason


def test_without_a_majority_the_cluster_waits_for_a_restart():
    reader = Reader("")
    for name in ("n1", "n2", "n3"):
        reader.use(f"Crash {name}")

    assert "x=5" not in sentences(reader, 30)
    assert not reader.now["moving"]

    reader.use("Restart n2")

    assert "commits x=5" in sentences(reader, 40)


def test_the_page_explains_entry_and_committed():
    assert "An entry is one change to the data" in Reader("").view.text


def test_one_long_tick_catches_up_with_many_short_ones():
    recorded, live = Reader(""), Reader("")

    for _ in range(60):
        recorded.send({"tick": 110})
    live.send({"tick": 6600})

    assert live.now == recorded.now != Reader("").now


def test_with_reduced_motion_the_cluster_waits_for_play_and_later_pauses_by_itself():
    reader = Reader("", is_calm=True)
    assert not reader.now["moving"]

    reader.use("Play")
    reader.send({"tick": 600_000})

    assert "commits x=24" in reader.view.text
    assert not reader.now["moving"]


@pytest.mark.sample
@pytest.mark.parametrize("label", ["Start the first lesson", "25 lessons", "scenarios", "Debug"])
def test_each_link_opens_a_page(label):
    link = next(it for it in Reader("").view.walk() if it.tag == "a" and label in it.text)

    assert not isinstance(Reader(link.attributes["href"]).host.page, Problem)


def test_the_hint_has_no_arrow_while_a_node_is_down():
    def arrows():
        return sum(it.attributes.get("class") == "arrow" for it in reader.view.walk())

    reader = Reader("")
    assert arrows() == 1

    reader.use("Crash n4")
    sentences(reader, 3)

    assert arrows() == 0


def test_the_links_to_the_lecture_say_how_long_it_takes():
    scenes = read_lecture(data_path("lessons", "lecture", "lecture.yaml").read_text("utf-8"), "lecture.yaml").parts
    whole = sum(it.minutes for it in scenes if it.only != "extra")
    short = sum(it.minutes for it in scenes if not it.only)

    assert whole <= 45
    for address in ("", "watch"):
        assert f"Lecture ({whole:.0f} minutes)" in Reader(address).view.text
        assert f"Short version ({short:g} minutes)" in Reader(address).view.text


def test_the_picture_has_no_terms_and_no_pale_nodes():
    reader = Reader("")
    for _ in range(20):
        reader.send({"tick": 1000})
        assert "Its term" not in reader.view.text
        assert not any(row.is_dim for row in reader.host.page._scene().after.rows)


def test_all_frames_of_a_step_share_their_pictures():
    player = home._new_player()

    assert home._plain(player.scene().after) is home._plain(player.scene().after)


def test_the_caption_claims_no_confirmation_that_the_bar_lacks():
    told = sentences(Reader(""), 8)

    assert "n4 counts the confirmations." in told
    assert "gets confirmations" not in told


def test_an_entry_fills_as_soon_as_the_caption_says_that_it_is_committed():
    reader = Reader("")
    while "n4 commits x=4" not in reader.view.text:
        reader.send({"tick": 100})

    reader.send({"tick": 100})

    scene = reader.host.page._scene()
    assert scene.after.row("n4").log[-1].state == "committed"
    assert scene.change > 0


def test_the_caption_names_a_second_candidate():
    reader = Reader("")
    reader.send({"tick": 3000})
    reader.use("Crash n4")

    reader.send({"tick": 9000})

    assert "n2 starts a new election" in reader.view.text
    assert "n2 and n5 are candidates now." in reader.view.text


def test_a_visitor_sees_the_first_commit_and_a_new_leader_soon():
    assert "n4 commits x=4" in sentences(Reader(""), 8)

    reader = Reader("")
    reader.use("Crash n4")

    assert "becomes the leader" in sentences(reader, 11)


def test_a_click_just_before_a_win_does_not_hide_the_win():
    reader = Reader("")
    reader.use("Crash n4")
    while (beat := reader.host.page._player.current_beat).kind != "elect.win":
        reader.send({"tick": 100})

    reader.use("Restart n4")
    reader.send({"tick": 1000})

    assert f"n4 restarts.Since the last picture, {beat.node} has won an election." in reader.view.text


def test_the_caption_says_why_the_bar_counts_fewer_nodes_than_the_logs_show():
    reader = Reader("")
    for _ in range(80):
        reader.send({"tick": 100})
        if "counts the confirmations" in reader.view.text:
            break

    assert "n4 can't see what the others have stored." in reader.view.text


def test_the_warning_stays_as_long_as_no_majority_runs():
    reader = Reader("")
    for name in ("n1", "n2", "n4"):
        assert "Too few nodes run" not in reader.view.text
        reader.use(f"Crash {name}")
        sentences(reader, 3)

    for _ in range(60):
        reader.send({"tick": 1000})
        assert "Too few nodes run" in reader.view.text

    reader.use("Restart n1")
    sentences(reader, 3)

    assert "Too few nodes run" not in reader.view.text


def test_the_warning_waits_until_a_commit_from_before_the_crashes_is_over():
    reader, texts = Reader(""), []
    for name in ("n1", "n2", "n3"):
        reader.use(f"Crash {name}")

    for _ in range(60):
        reader.send({"tick": 500})
        texts.append(reader.view.text)

    assert {"Too few nodes run" in it for it in texts if "n4 commits x=4" in it} == {False}
    assert "Too few nodes run" in texts[-1]


def test_the_arrow_leaves_when_the_note_about_hidden_entries_needs_its_place():
    reader, seen = Reader(""), set()
    for _ in range(50):
        reader.send({"tick": 1000})
        has_arrow = any(it.attributes.get("class") == "arrow" for it in reader.view.walk())
        seen.add((has_arrow, "n't shown" in str(reader.now)))

    assert {(True, False), (False, True)} <= seen
    assert (True, True) not in seen


def test_a_visitor_hears_nothing_about_older_entries_after_the_leader_crashes():
    reader = Reader("")
    reader.use("Crash n4")

    for _ in range(60):
        reader.send({"tick": 1000})
        assert "older entries" not in reader.view.text


@pytest.mark.sample
@pytest.mark.parametrize("at_ms", range(0, 15_000, 500))
def test_a_crash_of_the_leader_does_not_commit_its_waiting_entry(at_ms):
    reader = Reader("")
    reader.send({"tick": at_ms})
    was_told = "commits x=4" in reader.view.text

    reader.use("Crash n4")

    player = reader.host.page._player
    assert player.current_beat.sentence == "Leader n4 crashes."
    assert player.show.act(0).end.row("n4").log[-1].state == ("committed" if was_told else "waiting")


def test_a_crash_of_the_leader_does_not_commit_an_entry_that_waits_for_its_majority():
    reader = Reader("")
    player = reader.host.page._player
    reader.use("Crash n1")
    while "n4 waits until a majority" not in player.scene().sentence:
        reader.send({"tick": 100})

    reader.use("Crash n4")

    assert player.show.act(0).end.row("n4").log[-1].state == "waiting"


def test_a_slow_reader_has_time_for_the_crash_of_the_leader():
    reader = Reader("")
    reader.use("Crash n4")

    reader.send({"tick": 4000})

    assert "Leader n4 crashes.4 of 5 nodes still run. That is a majority." in reader.view.text


def test_a_restart_during_an_election_promises_no_winner():
    reader = Reader("")
    for name in ("n4", "n1", "n2"):
        reader.use(f"Crash {name}")
    while reader.host.page._player.current_beat.kind != "elect.two":
        reader.send({"tick": 500})

    reader.use("Restart n1")

    assert "n1 restarts.n5's vote request is still on its way to n1." in reader.view.text


def test_on_a_phone_the_label_of_a_second_bar_stays_above_the_indices():
    names = ("n1", "n2", "n3")
    rows = tuple(Row(it, "candidate", term=1, log=(Cell(1, 1, "x=1", "committed"),)) for it in names)
    shown = Picture(rows, columns=(1,), bars=tuple(Bar(it, names, (it,), label="1 of 3 votes") for it in names[:2]))

    shapes = {it.key: it for it in Painting(DARK, shown, shown, narrow(1)).shapes()}

    label, index = shapes["bar n2 1 label"], shapes["column 1"]
    assert label.y + label.size / 4 < index.y - index.size


def test_the_caption_says_that_a_crashed_node_confirmed_before_its_crash():
    reader = Reader("")
    for name in ("n1", "n2", "n3"):
        reader.use(f"Crash {name}")
        reader.send({"tick": 1500})

    assert "n4 commits x=4" in sentences(reader, 10)
    assert "n3 confirmed it before crashing." in reader.view.text


@pytest.mark.parametrize(("at_ms", "is_dashed"), [(3000, True), (9000, False)])
def test_the_caption_says_why_an_entry_stays_dashed_under_a_new_leader(at_ms, is_dashed):
    reader, texts = Reader(""), []
    reader.send({"tick": at_ms})
    reader.use("Crash n4")

    for _ in range(50):
        reader.send({"tick": 1000})
        texts.append(reader.view.text)

    told = [it for it in texts if "still waits" in it]
    assert bool(told) == is_dashed
    assert all("n2 stores x=5" in it and "it commits x=4, too" in it for it in told)


def test_the_page_says_what_the_bar_counts():
    assert "how many nodes have confirmed. The leader counts itself" in Reader("").view.text
