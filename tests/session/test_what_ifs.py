"""A teacher interrupts a scenario, and the captions and labels stay true."""

from pathlib import Path
from typing import Any

import pytest
from msgspec.structs import replace

from raftlab.core.log import Entry
from raftlab.scene.acts.messages import entries_label
from raftlab.scene.cells.drawing import CellDrawing
from raftlab.scene.colours import DARK
from raftlab.scene.drawing.frames import Drawing
from raftlab.scene.measure import fits_one_line
from raftlab.scene.scene import Scene
from raftlab.scene.shapes import Text
from raftlab.scene.story.faults.majority import weak_leader
from raftlab.scene.story.observers import find_beats
from raftlab.session.opening import open_scenario, scenario_names
from raftlab.session.parts import recorded, scenario_part
from raftlab.session.presenter import Presenter

FAST_JOINT = "tests/data/stories/joint-fast.yaml"
JOINT_REMOVAL = "tests/data/stories/joint-removal.yaml"
TWO_CUT_OFF = "tests/data/stories/two-nodes-cut-off.yaml"


def presenter_after(name: str, caption: str, keys: str) -> Presenter:
    """Go to the step with this caption, and press the keys. ">" is PageDown."""
    presenter = Presenter([scenario_part(name)])
    presenter.show_title()

    def press(key: str) -> None:
        presenter.press("pagedown" if key == ">" else key)
        presenter.player.finish()
        presenter._reaction_left_ms = 0

    for _ in range(23):
        if caption not in presenter.player.scene().sentence:
            press(">")
    for key in keys.split():
        press(key)
    return presenter


def scene_after(name: str, caption: str, keys: str) -> Scene:
    return presenter_after(name, caption, keys).player.scene()


@pytest.mark.parametrize(("never_ran", "word"), [("true", "start"), ("false", "restart")])
def test_the_key_r_starts_a_node_that_has_never_run(tmp_path: Path, never_ran: str, word: str) -> None:
    path = tmp_path / "a.yaml"
    path.write_text(f"{{nodes: 3, until: 1s, script: [{{at: 0s, crash: {{node: n3, never-ran: {never_ran}}}}}]}}")

    offers = presenter_after(str(path), "becomes the leader", "").offers

    assert offers.allowed(offers.node_hints("n3")) == (("r", word),)


def test_a_terminal_puts_no_cross_beside_a_heartbeat_that_arrives() -> None:
    text = "".join(CellDrawing(80, 19, DARK).draw(scene_after("bridge-partition", "next heartbeat", "")).lines())

    assert "│heartbeat│" in text
    assert "×" not in text


def test_a_terminal_shows_the_broken_link_beside_the_options_of_a_question() -> None:
    text = "".join(CellDrawing(80, 19, DARK).draw(scene_after("bridge-partition", "Does n3 get", "")).lines())

    assert "n2 says yes." in text
    assert "×" in text


def test_only_a_node_that_has_skipped_an_entry_marks_it() -> None:
    rows = scene_after("exactly-once", "adds 5 only once", "").after.rows

    assert [it.log[2].whole_label for it in rows[1:]] == ["✗#1 add x 5", "#1 add x 5"]


@pytest.mark.parametrize(
    ("caption", "keys", "texts"),
    [
        ("Leader n1 crashes", "", {"client Alice words": "waits", "n1 memory 0": "", "n3 memory 0": "x = 0"}),
        ("adds 5 only once", "", {"client Alice words": "waits", "n2 entry 3 2 request": "Alice #1"}),
        ("n1 gets entry 3", "", {"client Alice words": None, "n1 memory 0": "x = 5", "n1 memory 1": "Alice #1"}),
        ("", "o >", {"n2 memory 0": "x = 10", "n2 memory 1": None, "n2 entry 3 2 skipped": None}),
    ],
)
def test_the_picture_shows_who_waits_and_what_a_node_remembers(
    caption: str, keys: str, texts: dict[str, str | None]
) -> None:
    shapes = Drawing(DARK).frame(scene_after("exactly-once", caption, keys)).still
    drawn = {it.key: it.text for it in shapes if isinstance(it, Text)}

    assert {key: drawn.get(key) for key in texts} == texts


def test_a_skipped_entry_is_struck_out_and_stays_filled() -> None:
    scene = scene_after("exactly-once", "adds 5 only once", "")
    shapes = {it.key: it for it in Drawing(DARK).frame(scene).still}

    assert [key for key in shapes if key.endswith("strike")] == ["n2 entry 3 2 strike"]
    assert shapes["n2 entry 3 2"].fill == shapes["n3 entry 3 2"].fill


@pytest.mark.parametrize(
    ("name", "caption", "keys", "words"),
    [
        ("exactly-once", "adds 5 only once", "2 c > > > 1 r > > >", "Entry 2 is committed and safe. n3 will apply"),
        ("exactly-once", "Leader n1 crashes", "2 c > > >", "Alice sends `add x 5` again. n3 knows no leader"),
        ("exactly-once", "leader of term 2", "3 c > >", "n2 sends `add x 5`, but nobody can answer."),
        ("tests/data/stories/ring.yaml", "still leads", "1 c >", "n4 says no: it heard from a leader a moment ago."),
        ("tests/data/stories/ring.yaml", "still leads", "4 c > >", "but it doesn't step down"),
        ("exactly-once", "Alice sends", "1 c >", "get `add x 5` from n1. n1 sent `add x 5` before it stopped."),
        (FAST_JOINT, "4 of 6 nodes", "1 c > > >", "n6, n4 and n5 confirm n3's empty entry 4."),
        (FAST_JOINT, "4 of 6 nodes", "1 c > > > >", 'own term. So n3 can also commit "old+new".'),
        (FAST_JOINT, "n5 confirms", "1 c >", "before it stopped. Entry 4 lists the voters n4, n5 and n6."),
        ("joint-consensus", "4 of 6 nodes", "1 c >", "Entry 3 lists both the old voters and the new voters."),
        ("joint-consensus", "n5 confirms", "1 c > >", "before it stopped. Entry 4 lists the voters n4, n5 and n6."),
        ("joint-consensus", "4 of 6 nodes", "4 c 5 c > w > > > >", "n1's list of voters, so it gets no heartbeats."),
        ("joint-consensus", "n4 wins term 2", "", "n4 doesn't know that entry 4 is committed."),
        ("removed-leader", "still leads", "1 / > > > x > >", "n1 doesn't know that its removal is committed."),
        (FAST_JOINT, "n5 confirms", "1 c > > > > >", "n3 never got the entry that removes it. It gets no heart"),
        (FAST_JOINT, "n5 confirms", "1 c > > > > > >", "steps down. n3 is removed and can't win. But its"),
        (FAST_JOINT, "n5 confirms", "1 c > > > > > > >", "n3 can't win: its log lacks the committed entry"),
        (FAST_JOINT, "So entry 3", "1 c" + " >" * 11, "5 more times. n2 is removed and can't win. But its"),
        ("star-partition", "", "1 z / enter", "n1 and n2 are cut off from the others."),
    ],
)
def test_the_caption_explains_the_new_state(name: str, caption: str, keys: str, words: str) -> None:
    scene = scene_after(name, caption, keys)

    assert words in f"{scene.sentence} {scene.reason}"


def test_the_comparison_of_last_entries_does_not_cover_the_bar_of_the_new_voters() -> None:
    scene = scene_after(FAST_JOINT, "n5 confirms", "1 c > > > > > > >")
    texts = {it.text: it.y for it in Drawing(DARK).frame(scene).still if isinstance(it, Text)}

    assert abs(texts.get("The last entries:", 0) - texts["0 of 3 new voters"]) > 200


def test_the_label_names_check_quorum_because_it_is_an_extra_rule() -> None:
    presenter = Presenter([scenario_part("star-partition")])

    presenter.press("o")

    assert presenter.view().lacks_only_check_quorum


def shapes_after(name: str, caption: str, keys: str) -> dict[str, Any]:
    return {it.key: it for it in Drawing(DARK).frame(scene_after(name, caption, keys)).still}


def test_a_request_that_runs_three_times_is_not_said_to_run_twice() -> None:
    scene = scene_after("exactly-once", "", "> > > > > > o 2 c > > > 1 r > > > > > > > >")

    assert scene.after.rows[2].memory_line == "x = 15"
    assert scene.sentence == "n3 applies the same request more than once."


@pytest.mark.parametrize("keys", ["2 c", "2 c >", "2 c > > > 1 r > > >"])
def test_alice_stays_with_her_answer_after_a_crash(keys: str) -> None:
    assert shapes_after("exactly-once", "adds 5 only once", keys)["client Alice words"].text == "has the answer"


@pytest.mark.parametrize(
    ("caption", "count"), [("Now entries 2 and 3", 0), ("adds 5 only once", 1), ("answers Alice", 0)]
)
def test_a_what_if_names_an_answer_only_if_the_story_has_not_shown_it(caption: str, count: int) -> None:
    beats = presenter_after("exactly-once", caption, "2 c").player.show.beats

    assert [it.sentence for it in beats].count("Alice already has the answer.") == count


def test_a_leader_that_needs_a_new_entry_gets_the_key_for_it() -> None:
    presenter = presenter_after("exactly-once", "adds 5 only once", "2 c > > > 1 r > > >")

    assert "w" in dict(presenter.view().keys)


@pytest.mark.parametrize(("caption", "keys", "colour"), [("adds 5 only once", "", DARK.ink), ("", "o >", DARK.bad)])
def test_only_a_wrong_value_is_red(caption: str, keys: str, colour: str) -> None:
    shapes = shapes_after("exactly-once", caption, keys)

    assert (shapes["n2 memory 0"].colour, shapes["n3 memory 0"].colour) == (colour, DARK.ink)


@pytest.mark.parametrize(
    ("caption", "lacking"), [("Can n1 commit", ["n5", "n6"]), ("No. Only", ["n5", "n6"]), ("Every later", ["n6"])]
)
def test_the_slow_new_voters_lack_the_joint_entry(caption: str, lacking: list[str]) -> None:
    rows = scene_after("joint-consensus", caption, "").after.rows

    assert [it.name for it in rows if len(it.log) < 3] == lacking


def test_the_joint_entry_is_committed_in_its_own_step_and_stays_filled() -> None:
    show = presenter_after("joint-consensus", "So n1 commits entry 3", "").player.show
    number = next(at for at, it in enumerate(show.beats) if it.is_about("conf.safe"))
    pictures = (show.act(number).start, show.act(number).end, show.act(number + 2).start)

    logs = [[cell.state for cell in it.row("n1").log[2:]] for it in pictures]

    assert logs == [["waiting"], ["committed"], ["committed"]]


def test_nobody_commits_the_joint_entry_if_two_new_voters_crash_at_the_question() -> None:
    lane = presenter_after("joint-consensus", "Can n1 commit", "5 c 6 c").player.lane

    assert max(it.commit_index for it in lane.state().nodes.values()) == 2


@pytest.mark.parametrize(
    ("caption", "keys", "dashed"),
    [
        ("no longer counts itself", "/ 1 2 3 enter", "n1"),
        ("store entry 4", "1 c", "n1"),
        ("n2 to n5 still use", "", "n1"),
        ('confirm "new"', "", "n1 n2 n3"),
    ],
)
def test_the_leader_gets_its_dashed_ring_before_the_other_old_voters(caption: str, keys: str, dashed: str) -> None:
    rows = scene_after("joint-consensus", caption, keys).after.rows

    assert [it.name for it in rows if it.is_learner] == dashed.split()


def test_the_old_voters_are_not_pale_while_the_caption_is_about_them() -> None:
    rows = scene_after("joint-consensus", "n2 to n5 still use", "").after.rows

    assert not any(it.is_dim for it in rows)


def test_removed_nodes_have_a_label_that_learners_lack() -> None:
    removed, learners = (scene_after("joint-consensus", it, "").after.rows for it in ("steps down", "get the log"))

    assert [it.group for it in removed[:4]] == ["removed", "removed, unaware", "removed, unaware", ""]
    assert not any(it.group for it in learners)


def test_the_label_of_an_entry_without_a_command_does_not_look_like_a_request_number() -> None:
    assert entries_label([Entry(index=3, term=1, kind="noop", text="")]) == "entry 3"


def test_the_cross_of_a_broken_link_is_not_in_the_row_of_the_bridge() -> None:
    shapes = shapes_after("bridge-partition", "Summary", "1 c >")

    assert abs(shapes["broken n1 n3 cross"].points[5] - shapes["n2 disc"].y) > 50


def test_the_bars_of_rivals_stay_on_their_side_of_a_partition() -> None:
    shapes = shapes_after(FAST_JOINT, "4 of 6 nodes", "/ enter > > >")
    slots = [it.y for key, it in shapes.items() if key.startswith("bar n5") and " slot " in key]

    assert min(slots) > shapes["n3 disc"].y


@pytest.mark.parametrize("keys", ["b b", "b pageup", ". >", "? ?", "escape"])
def test_a_key_that_only_changes_the_screen_keeps_an_undone_what_if(keys: str) -> None:
    assert scene_after("joint-consensus", "get the log", f"1 c home {keys} pageup").sentence == "Leader n1 crashes."


def captions_after(name: str, caption: str, keys: str) -> list[str]:
    return [f"{it.sentence} {it.reason}" for it in presenter_after(name, caption, keys).player.show.beats]


@pytest.mark.parametrize(
    ("caption", "keys", "words"),
    [
        (
            "n1 adds entry 4",
            "1 c",
            "n4 commits the new list of voters. This entry is from an older term. It is safe now",
        ),
        ("n1 adds entry 4", "1 c", "n4 needs 2 votes from its voters: n4, n5 and n6."),
        ("So entry 3", "1 c", "It isn't a voter any more. The new list of voters is committed."),
        ("get the log", "1 c", "n3 doesn't continue the membership change. The new list of voters isn't in any log."),
        ("get the log", "1 c 6 c", "n3 doesn't continue the membership change."),
    ],
)
def test_a_what_if_shows_the_steps_of_a_membership_change(caption: str, keys: str, words: str) -> None:
    assert any(words in it for it in captions_after("joint-consensus", caption, keys))


def test_an_entry_that_adds_only_learners_is_not_called_a_new_list_of_voters() -> None:
    timeline = presenter_after("joint-consensus", "", "").player.lane.timeline

    assert "conf.done" not in [it.kind for it in find_beats(timeline, 0, len(timeline)).beats]


@pytest.mark.parametrize(
    ("caption", "keys", "reason"),
    [
        ("We want to replace", "1 c", ""),
        ("get the log", "1 c", "haven't changed: they are still n1, n2 and n3."),
        ("get the log", "2 c 1 c", "haven't changed: they are still n1, n2 and n3."),
        ("Can n1 commit", "5 c 6 c", "The membership change isn't committed."),
        ("n1 adds entry 4", "5 c 6 c", "The membership change isn't finished."),
        ("get the log", "/ 1 4 5 6 enter", "The membership change isn't committed."),
        ("Can n1 commit", "1 c", "The voters have changed: they are now n4, n5 and n6."),
        ("n1 adds entry 4", "1 c", "The voters have changed: they are now n4, n5 and n6."),
        ("leader of term 2", "5 c", ""),
    ],
)
def test_a_what_if_ends_with_the_result_of_the_membership_change(caption: str, keys: str, reason: str) -> None:
    last = presenter_after("joint-consensus", caption, keys).player.show.beats[-1].reason

    assert last.endswith(reason) if reason else not last


@pytest.mark.parametrize("keys", ["w", "w > > w > 1 c"])
def test_a_remark_about_all_nodes_stays_away_from_the_arrows_if_the_logs_are_long(keys: str) -> None:
    picture = scene_after("bridge-partition", "still leads term 7", keys).after
    shapes = {it.key: it for it in Drawing(DARK).painting(picture).shapes()}

    assert all(shapes[f"{it} remark"].x > shapes["n2 disc"].x for it in ("n1", "n2", "n3"))


def test_the_two_bars_of_a_candidate_name_it_if_it_has_a_rival() -> None:
    shapes = shapes_after("joint-consensus", "No. Only", "1 c > >")

    assert [shapes[f"bar n3 {it} label"].text for it in (0, 1)] == ["n3: 1 of 3 old voters", "n3: 0 of 3 new voters"]


def test_only_an_answer_names_the_list_of_its_voter() -> None:
    def words(keys: str, tag: str) -> list[str]:
        shapes = shapes_after("joint-consensus", "So entry 3", keys)
        return [it.text for key, it in shapes.items() if key.startswith(tag) and isinstance(it, Text)]

    assert words("1 c > >", "n5 request") == ["vote?"]
    assert words("1 c > > >", "n5 vote") == ["new voter:", "yes"]


def test_no_bar_answers_the_question_about_the_joint_entry() -> None:
    question, answer = (scene_after("joint-consensus", it, "").after for it in ("Can n1 commit", "No. Only"))

    assert not question.bars
    assert [len(it.counted) for it in answer.bars] == [3, 1]


def test_the_remark_about_colours_does_not_make_a_reason_too_long() -> None:
    beats = presenter_after("joint-consensus", "n1 adds entry 4", "1 c").player.show.beats

    assert all(fits_one_line(it.sentence, it.reason) for it in beats)


def test_a_removed_leader_that_is_cut_off_ends_as_an_old_leader() -> None:
    beats = presenter_after("joint-consensus", "", "> " * 8 + "/ 1 6 enter").player.show.beats

    assert beats[-1].sentence == "n1 is an old leader. It hasn't seen the higher term."


@pytest.mark.parametrize(
    ("name", "keys", "words"),
    [
        ("joint-consensus", "> > > 1 / enter", "they are now n4, n5 and n6."),
        ("single-server-change", "> > > 1 / enter > > w > w", "they are still n1, n2 and n3."),
    ],
)
def test_the_end_names_the_committed_voters_and_not_those_of_an_old_leader(name: str, keys: str, words: str) -> None:
    assert words in presenter_after(name, "", keys).player.show.beats[-1].reason


def test_a_commit_of_older_entries_does_not_name_its_own_entry_again() -> None:
    beats = presenter_after(JOINT_REMOVAL, "", "> 1 z").player.show.beats

    assert ["older `x=11`" in it.reason for it in beats if "commits `x=11`" in it.sentence] == [False]


@pytest.mark.parametrize(
    ("keys", "words"),
    [("/ 2 3 enter", "has 2 of 3 voters on its side"), ("1 c", "list of voters. This entry is from an older term.")],
)
def test_a_what_if_after_a_removal_counts_voters_and_names_the_list_once(keys: str, words: str) -> None:
    beats = presenter_after("single-server-change", "", "> " * 6 + keys).player.show.beats

    assert any(words in f"{it.sentence} {it.reason}" for it in beats)


def test_a_removed_node_has_its_label_in_a_what_if() -> None:
    show = presenter_after("joint-consensus", "n1 adds entry 4", "1 c").player.show
    rows = show.act(len(show.beats) - 1).end.rows

    assert [it.group for it in rows if it.is_learner and it.status == "up"] == ["removed, unaware"] * 2


def test_a_node_wins_before_it_drops_the_membership_change() -> None:
    kinds = [it.kind for it in presenter_after("joint-consensus", "get the log", "1 c").player.show.beats]

    assert kinds[-3:] == ["elect.win", "conf.lost", "stays"]


@pytest.mark.parametrize("keys", ["1 c 2 c", "1 c > > > 2 c"])
def test_a_second_action_keeps_the_result_of_the_membership_change(keys: str) -> None:
    assert "The voters haven't changed" in captions_after("joint-consensus", "get the log", keys)[-1]


def test_a_commit_counts_voters_if_the_picture_has_other_nodes_too() -> None:
    text = " ".join(captions_after("joint-consensus", "Can n1 commit", "w"))

    assert "2 of 3 voters are a majority." in text
    assert "of 3 nodes" not in text


def test_the_arrows_of_a_step_down_cross_no_label_of_a_voter() -> None:
    scene = scene_after("joint-consensus", "Can n1 commit", "/ 4 5 6 enter > > x >")

    assert "steps down" in scene.sentence
    assert not [it for it in Drawing(DARK).frame(scene).still if isinstance(it, Text) and "voter" in it.text]


def test_a_slow_vote_request_does_not_cover_one_that_has_arrived() -> None:
    scene = scene_after("joint-consensus", "are removed", "4 c 5 c > > > >")

    assert scene.sentence == "n2 and n3 ask for votes in the same term."
    assert {it.flight.target for it in scene.flying}.isdisjoint(it.voter for it in scene.after.arrows())


SINGLE, JOINT = "single-server-change", "joint-consensus"
HALVES = "/ 1 2 3 enter"


@pytest.mark.parametrize(
    ("name", "caption", "keys", "words"),
    [
        ("exactly-once", "Now entries 2 and 3", "w", "This also commits the older entry 2."),
        ("exactly-once", "Now entries 2 and 3", "2 c > > > > > > 1 r", "commits the older entry 2 and entry 3."),
        (SINGLE, "removes n3", "/ 1 3 enter", "can't reach n2 and n4. Leader n1 reaches too few voters"),
        (SINGLE, "counts n4", "2 c 1 c", "uses the new list of voters in entry 16. Too few voters still run."),
        (JOINT, "n1 adds entry 4", HALVES, "no vote from an old voter. It needs votes from 2 old voters."),
        (JOINT, "n1 adds entry 4", HALVES, "n1 has no votes. It isn't in its own list of voters."),
        (JOINT, "no longer counts itself", "1 c", "No running node uses the new list of voters in entry 4."),
        (JOINT_REMOVAL, "n1 commits", "1 /", "`x=13` came from a client. n1 doesn't count itself. 0 of 3 voters are"),
        (JOINT, "Can n1 commit", "5 c", 'n1 commits "old+new". Now n1 can add an entry'),
        (JOINT, "Can n1 commit", "5 c 6 c", "Leader n1 reaches too few new voters to commit"),
        (JOINT, "First, n4", "2 c 3 c", "Leader n1 reaches too few old voters to commit"),
        (SINGLE, "commits the new list", "1 c", "3 of 4 nodes still run. That is a majority."),
        (SINGLE, "starts to send", "4 c", "n2 and n3 do not have the leader's newest entry yet."),
    ],
)
def test_a_what_if_says_which_voters_and_entries_count(name: str, caption: str, keys: str, words: str) -> None:
    assert any(words in it for it in captions_after(name, caption, keys))


@pytest.mark.parametrize(("caption", "skipped"), [("n5 confirms", 'n1 commits "old+new". '), ("So n1 commits", "")])
def test_an_action_names_a_commit_that_it_skips(caption: str, skipped: str) -> None:
    message = presenter_after(JOINT, caption, "1 c").view().message

    assert message.startswith(f"Just before that: {skipped}n1 adds entry 4")


def test_a_leader_that_reaches_most_nodes_can_still_reach_too_few_voters() -> None:
    cluster = presenter_after(JOINT, "no longer counts itself", "5 c 6 c").player.state()

    assert weak_leader(cluster) == "Leader n1 reaches too few voters to commit new entries."


@pytest.mark.parametrize("keys", ["1 c", "3 c 1 c"])
def test_a_crash_gets_no_verdict_if_one_of_two_lists_has_a_running_majority(keys: str) -> None:
    crash, *later = captions_after(SINGLE, "removes n3", keys)

    assert crash == "Leader n1 crashes. No running node uses the new list of voters in entry 29."
    assert any("becomes the leader" in it for it in later)


def test_a_caption_names_the_lost_terms_only_once() -> None:
    beats = presenter_after(JOINT, "n1 adds entry 4", HALVES).player.show.beats

    assert [fits_one_line("", it.reason) for it in beats if "terms in a row" in it.reason] == [True]


def test_an_older_term_is_not_the_reason_if_too_few_nodes_run() -> None:
    beats = presenter_after("exactly-once", "", "> " * 6 + "3 c").player.show.beats

    assert [it.kind for it in beats if it.is_about("entry.")] == ["entry.wait"]


def test_a_joint_entry_reaches_only_the_nodes_that_store_it() -> None:
    scene = scene_after(JOINT, "So entry 3", "")

    assert [it.name for it in scene.after.rows if len(it.log) == 2] == ["n5", "n6"]
    assert [it.flight.target for it in scene.flying if it.flight.is_slow] == ["n5", "n6"]


def test_a_change_of_one_voter_begins_with_its_goal_and_shows_the_copied_log() -> None:
    assert captions_after(SINGLE, "", "")[0].startswith("We want to replace n3 with n4.")
    assert scene_after(SINGLE, "has copied the log", "").after.rows[-1].log


def test_the_key_o_shows_the_other_answer_of_the_bridge() -> None:
    assert scene_after("bridge-partition", "", "o > >").sentence == "n2 says yes, although it still hears leader n1."


def test_the_deciding_pre_vote_fills_the_bar_before_the_election_starts() -> None:
    show = presenter_after("bridge-partition", "", "o").player.show
    ends = [show.act(it).end for it in range(2, len(show.beats))]

    assert [bar.label for it in ends[:2] for bar in it.bars] == ["2 of 3 pre-votes", "1 of 3 votes"]
    assert [it.rows[2].term for it in ends] == [7, 8, 8, 9, 10, 11]


def test_a_leader_that_leaves_stores_commits_and_steps_down_in_three_steps() -> None:
    leaders = [scene_after(JOINT, it, "").after.rows[0] for it in ("store entry 4", "So n1 commits", "steps down")]

    assert [(it.log[-1].state == "committed", it.has_crown) for it in leaders] == [
        (False, True),
        (True, True),
        (True, False),
    ]


def test_the_labels_of_removed_nodes_do_not_blink_before_the_leader_steps_down() -> None:
    player = presenter_after(JOINT, "steps down", "").player
    act = player.show.act(player.scene().beat)

    assert [it.group for it in act.start.rows] == [it.group for it in act.end.rows]


@pytest.mark.parametrize(
    ("name", "caption", "keys", "reason"),
    [
        (
            "joint-consensus",
            "n5 confirms",
            "1 c 2 c",
            "1 of 3 old voters still runs. But a new list of voters is on its way.",
        ),
        ("lease-read", "n1 answers", "1 / > > >", "n1 is an old leader. It hasn't seen the higher term."),
        (
            "bridge-partition",
            "next heartbeat",
            "2 c > > > >",
            "Leader n3 reaches no majority, so it can't commit new entries.",
        ),
        (TWO_CUT_OFF, "n1 steps down", "x > >", "The client still has no result."),
        (
            "slow-disk",
            "372 entries",
            "1 / > > > x",
            "n2's vote requests never reached n1. So n2 won't win term 2.",
        ),
        (
            "joint-consensus",
            "No. Only 1 of 3",
            "4 / enter w > > > > >",
            "n3 needs a majority of each list. The new list doesn't include n2.",
        ),
        (
            "joint-consensus",
            "No. Only 1 of 3",
            "4 / enter w > > > > > x",
            "Too many voters have newer logs. So n3 and n4 can't win term 2.",
        ),
    ],
)
def test_the_reason_of_a_what_if_fits_the_events(name: str, caption: str, keys: str, reason: str) -> None:
    assert scene_after(name, caption, keys).reason == reason


def test_slow_entries_stay_in_the_picture_when_their_sender_crashes() -> None:
    scene = scene_after("joint-consensus", "4 of 6 nodes", "1 c")
    frame = Drawing(DARK).frame(scene)
    shapes: dict[str, Any] = {it.key: it for it in frame.still + frame.moving}

    assert [it.flight.target for it in scene.flying] == ["n5", "n6"]
    assert shapes["entry n1 n5"].x + shapes["entry n1 n5"].width < shapes["n5 group gap"].x


@pytest.mark.parametrize(
    ("keys", "receivers"),
    [
        ("2 c", ["n5", "n6"]),
        ("2 c >", ["n5", "n6"]),
        ("2 c > >", ["n6"]),
        ("2 c 3 c", ["n5", "n6"]),
        ("2 c > > > > >", []),
        ("/ 6 enter", ["n5"]),
        ("1 c >", []),  # n6 has the entry now, although a heartbeat still brings a copy of it.
    ],
)
def test_slow_entries_stay_in_the_picture_after_an_action_until_they_arrive(keys: str, receivers: list[str]) -> None:
    flying = scene_after(JOINT, "4 of 6 nodes", keys).flying

    assert [(it.flight.target, it.flight.text) for it in flying] == [(it, "old+new") for it in receivers]


def test_a_slow_entry_waits_in_the_row_of_its_receiver() -> None:
    frame = Drawing(DARK).frame(scene_after(JOINT, "n5 confirms", ""))
    shapes: dict[str, Any] = {it.key: it for it in frame.still + frame.moving}

    assert shapes["entry n1 n6"].y + shapes["entry n1 n6"].height / 2 == pytest.approx(shapes["n6 disc"].y)


def test_the_cross_of_a_broken_link_is_away_from_a_request_that_arrives() -> None:
    frame = Drawing(DARK).frame(scene_after("bridge-partition", "now uses PreVote", "1 c > > >"))
    shapes: dict[str, Any] = {it.key: it for it in frame.still + frame.moving}

    assert "n2 request" in shapes
    assert shapes["n1 cut cross"].points[5] < shapes["n2 disc"].y - 60


def test_a_leader_says_why_it_refuses_a_command_during_a_transfer() -> None:
    scene = scene_after("leadership-transfer", "n1 wants n3", "w")

    assert scene.reason == "n1 refuses the command, because n1 is transferring its leadership."


def test_a_cancelled_transfer_names_the_command_that_the_leader_has_refused() -> None:
    beats = presenter_after("leadership-transfer", "n1 wants n3", "3 c").player.show.beats

    assert "n1 refused `x=12` during the transfer." in next(it for it in beats if it.kind == "transfer.end").reason


def test_a_paused_leader_does_not_refuse_a_command_during_a_transfer() -> None:
    scene = scene_after("leadership-transfer", "n1 wants n3", "1 z w")

    assert scene.sentence == "You send `z=12` to n1."
    assert "refuses" not in scene.reason


def test_without_check_quorum_the_leader_steps_down_only_after_the_partition() -> None:
    timeline = presenter_after(TWO_CUT_OFF, "", "o").player.show.timeline
    beats = find_beats(timeline, 0, len(timeline)).beats

    assert [it.kind for it in beats if it.is_about("down.")] == ["down.term"]


def test_a_slow_vote_request_stays_only_on_its_way_to_a_follower() -> None:
    scene = scene_after("tests/data/stories/transfer-slow-requests.yaml", "n3 asks the others", "")

    assert [it.flight.target for it in scene.flying if it.flight.is_slow] == ["n2", "n4"]


@pytest.mark.parametrize("name", [it for it in scenario_names() if open_scenario(it).without])
def test_the_key_o_jumps_to_the_moment_before_the_rule_matters(name: str) -> None:
    scene = scene_after(name, "", "o")

    assert scene.sentence.startswith("What if")
    assert scene.at_us > 500_000


def test_without_check_quorum_a_caption_says_that_the_leader_stays() -> None:
    scene = scene_after("check-quorum", "cut off", "o >")

    assert scene.reason == "n1 has no majority, but it stays the leader of term 1."


def test_without_check_quorum_the_picture_has_room_for_all_deleted_entries() -> None:
    scene = scene_after(TWO_CUT_OFF, "", "o >")
    frame = Drawing(DARK).frame(scene)

    assert len(scene.after.deleted) == 4
    assert {f"{name} deleted {cell.index}" for name, cell in scene.after.deleted} <= {it.key for it in frame.still}


def test_nodes_that_delete_two_entries_name_them_without_each() -> None:
    timeline = recorded(open_scenario("symmetric-partition")).timeline

    told = [it.draft.sentence for it in find_beats(timeline, 0, len(timeline)).beats if it.is_about("log.drop")]
    assert told == ["n1 and n2 delete `x=7` and `y=8`."]


def test_nodes_that_delete_many_entries_each_delete_this_number() -> None:
    scenario = open_scenario(TWO_CUT_OFF)
    *script, heal = scenario.script
    longer = replace(scenario, script=(*script, replace(heal, at_us=4_000_000)), end_us=5_000_000)
    timeline = recorded(replace(longer, off=(scenario.without,))).timeline

    told = [it.draft.sentence for it in find_beats(timeline, 0, len(timeline)).beats if it.is_about("log.drop")]
    assert told == ["n1 and n2 each delete 9 entries."]


def test_a_heartbeat_shows_whom_the_leader_reaches_before_it_steps_down() -> None:
    scene = scene_after(TWO_CUT_OFF, "cut off", ">")

    assert [(it.flight.text, it.flight.target) for it in scene.flying] == [("heartbeat", "n2")]


def test_a_caption_says_that_an_action_drops_the_partition_of_the_scenario() -> None:
    assert "skips the rest of its plan" in scene_after(TWO_CUT_OFF, "n1 commits", "3 c").reason
    assert "skips the rest of its plan" in scene_after(TWO_CUT_OFF, "cut off", "3 c").reason
    assert "skips the rest of its plan" not in scene_after(TWO_CUT_OFF, "delete", "3 c").reason


def test_a_transfer_leaves_no_gap_in_the_commands() -> None:
    timeline = scenario_part("leadership-transfer").open().show.timeline
    commands = [it.text for it in timeline.state(len(timeline) - 1).nodes["n3"].log]

    assert commands == [f"x={it}" for it in range(1, len(commands) + 1)]


def test_the_vote_request_to_the_leader_has_an_arrow() -> None:
    frame = Drawing(DARK).frame(scene_after("leadership-transfer", "n3 asks the others", ""))

    assert "rival n3 n1" in {it.key for it in frame.still + frame.moving}


def test_the_summaries_of_check_quorum_have_the_measured_times_of_both_runs() -> None:
    part = scenario_part("check-quorum")
    shows = [it.open().show for it in (part, part.without)]
    times = [[it.timeline.time_of(at) for at in it.timeline.postings("ClientAnswered")][-1] for it in shows]
    asked_us = shows[0].timeline.time_of(next(iter(shows[0].timeline.postings("ClientAsked"))))
    with_rule, without = (round((it - asked_us) / 1000) for it in times)

    assert f"after {with_rule} ms, instead of {without} ms" in shows[0].beats[-1].reason
    assert open_scenario("check-quorum").teaches.endswith(shows[0].beats[-1].reason)
    assert f"after {without} ms, instead of {with_rule} ms" in shows[1].beats[-1].reason


@pytest.mark.parametrize(
    ("name", "caption", "keys", "is_offered"),
    [
        ("check-quorum", "answers Alice", ">", True),
        ("check-quorum", "answers Alice", "", False),
        ("redirects", "answers Bob", ">", False),
    ],
)
def test_the_last_step_of_a_scenario_offers_the_run_without_its_rule(
    name: str, caption: str, keys: str, is_offered: bool
) -> None:
    assert (("o", "switch the rule off") in presenter_after(name, caption, keys).view().keys) == is_offered


def test_a_transfer_shows_no_count_of_a_majority_while_it_waits_for_the_chosen_node() -> None:
    scene = scene_after("leadership-transfer", "n3 confirms", "")

    assert not scene.after.bars


def test_a_waiting_entry_follows_an_old_leader_that_steps_down() -> None:
    show = presenter_after(TWO_CUT_OFF, "", "o >").player.show
    scenes = (show.scene(1, at_ms) for at_ms in range(0, show.duration_ms(1), 50))
    scene = next(it for it in scenes if it.change == 1 and [opacity for _, opacity in it.fading] == [1, 1])
    frame = Drawing(DARK).frame(scene)

    one, other = (it for it in frame.moving if getattr(it, "text", "") == "x=5" and it.key.startswith("entry n3"))
    assert one.x == pytest.approx(other.x)


def test_a_leader_only_thinks_that_it_leads_if_a_majority_has_a_higher_term() -> None:
    beats = presenter_after("symmetric-partition", "n4 commits `y=4`", "4 c").player.show.beats

    assert beats[-1].sentence == "n1 still thinks that it leads, but it has lost its majority."


def test_a_candidate_keeps_its_ring_while_two_other_candidates_split_the_votes() -> None:
    picture = scene_after("tests/data/stories/third-candidate.yaml", "Each candidate needs", "").after

    assert [it.name for it in picture.rows if it.shown_role == "candidate"] == ["n1", "n3", "n5"]


def test_a_redirect_stays_in_the_picture() -> None:
    scene = scene_after("redirects", "n3 isn't the leader", "")

    assert "ask n1" in [it.text for it in Drawing(DARK).frame(scene).moving if isinstance(it, Text)]


@pytest.mark.parametrize(
    ("name", "caption", "words"),
    [
        ("removed-leader", "We want to remove", "the scenario skips the rest of its plan."),
        ("removed-leader", "n1 adds entry 2", "You send `z=3` to n1. n1 stores the request as entry 3."),
        ("removed-leader", "n1 adds entry 2", "n2, n3 and n4 get `z=3` from n1."),
        ("removed-leader", "n1 adds entry 2", "n1 commits the new list of voters. 2 of 3 voters have confirmed it."),
        ("removed-leader", "n1 adds entry 2", "n3 adds an empty entry"),
        ("removed-leader", "n4 confirms", "get `z=3` from n1. n1 sent `z=3` before it stepped down."),
        ("bridge-partition", "leader of term 3", "the scenario skips the rest of its plan."),
        ("bridge-partition", "leader of term 3", "In term 5, n3 tried and didn't win."),
        ("bridge-partition", "leader of term 3", "1 of 3 votes. n1 hasn't heard of term 6, so it starts only term 5."),
        ("bridge-partition", "leader of term 3", "The missing entries have reached n3."),
    ],
)
def test_the_steps_after_a_request_skip_no_event_that_changes_the_picture(name: str, caption: str, words: str) -> None:
    beats = presenter_after(name, caption, "w").player.show.beats

    assert words in " ".join(f"{it.sentence} {it.reason}" for it in beats)


def test_a_leader_still_has_its_crown_when_it_commits_its_own_removal() -> None:
    scene = scene_after("removed-leader", "still leads", "3 c >")

    assert scene.sentence == "n1 commits the new list of voters."
    assert [(it.name, it.is_dim) for it in scene.after.rows if it.has_crown] == [("n1", False)]


def test_the_commit_of_an_older_list_of_voters_counts_the_entry_of_the_leaders_term() -> None:
    scene = scene_after("removed-leader", "n1 adds entry 2", "1 c > > > >")

    assert scene.sentence == "n3 commits the new list of voters."
    assert (scene.after.lit, [it.term for it in scene.after.bars]) == (3, [2])


def test_the_teacher_learns_why_a_node_takes_no_snapshot() -> None:
    presenter = presenter_after("bridge-partition", "", "m 5 3")

    assert "has applied no new entries" in presenter.reply.message
    assert not presenter.player.has_acted


def test_the_caption_of_a_request_has_room_for_the_skipped_plan() -> None:
    scene = scene_after("bridge-partition", "leader of term 2", "w")

    assert "skips the rest of its plan" in scene.reason
    assert fits_one_line(scene.sentence, scene.reason)


def test_followers_that_keep_up_with_a_busy_leader_miss_no_entries() -> None:
    last = presenter_after("constrained-election", "n5 reaches n2", "w").player.show.beats[-1]

    assert (last.sentence, last.reason) == ("n1 leads. It gets no answers from n5.", "")


def test_a_question_follows_the_caption_whose_picture_it_keeps() -> None:
    assert scene_after("removed-leader", "still leads", ">").question is not None


def test_a_candidate_without_a_vote_gets_its_reason_at_its_first_election() -> None:
    scene = scene_after("removed-leader", "n1 adds entry 2", "1 c > > > > 1 r >")

    assert scene.sentence == "n1 asks for votes in term 2."
    assert scene.reason.startswith("n1 doesn't know that its removal is committed.")


@pytest.mark.parametrize(
    ("name", "caption", "node"), [("removed-leader", "steps down", "n1"), ("bridge-partition", "Does n3 get", "n3")]
)
def test_a_node_stays_beside_its_bar(name: str, caption: str, node: str) -> None:
    picture = scene_after(name, caption, "").after

    assert [it.node for it in picture.bars] == [node]
    assert picture.row(node).role != "follower"
