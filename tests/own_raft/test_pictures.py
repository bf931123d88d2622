"""What the debugger shows of a recording."""

import json
import re
import runpy

import pytest

from raftlab.content import data_path
from raftlab.core.errors import TraceError
from raftlab.core.model import CRASHED
from raftlab.diagnose.answer import history_of
from raftlab.diagnose.own_raft import diagnose_recording
from raftlab.diagnose.periods import down_ranges
from raftlab.scene.cells.drawing import CellDrawing
from raftlab.scene.cells.places import places
from raftlab.scene.colours import DARK
from raftlab.scene.moment import Moments
from raftlab.scene.show import Show
from raftlab.scene.story import tell
from raftlab.session.opening import open_traces
from raftlab.trace.why import explain
from raftlab.view.describe import describe
from tests.own_raft.lines import KEPT_AFTER_SNAPSHOT, SECOND, STORED, recording
from tests.own_raft.recordings import write

LOG = [[it, 1, "x"] for it in range(1, 21)]


def opened(folder, *changes):
    start = {"node": "a", "term": 1, "role": "follower", "vote": "a", "commit": 0, "log": [], "t": 1798189717.5}
    states = [{**start, "n": n, "last": len(it.get("log", ())), **it} for n, it in enumerate(changes, 1)]
    return open_traces([str(write(folder / "run.jsonl", states))]).timeline


def last_picture(timeline, kind):
    return Moments(timeline).scene(timeline.postings(kind)[-1], "").after


@pytest.mark.parametrize(
    "form", ["{'op': 'put', 'key': '%s', 'value': %d}", "{Put %s %d}", "Put(key='%s', n=%d)", 'Op { k: "%s", v: %d']
)
def test_entries_show_the_values_that_differ(tmp_path, form):
    timeline = opened(tmp_path, {"log": [[1, 1, form % ("x", 3)], [2, 1, form % ("y", 4)]]})
    assert [it.text for it in last_picture(timeline, "EntriesAppended").rows[0].log] == ["x 3", "y 4"]


def test_the_stored_entries_are_in_the_picture(tmp_path):
    timeline = opened(tmp_path, {"log": LOG}, {"node": "b", "log": LOG[:5]}, {"node": "b", "log": LOG[:8]})
    assert {6, 7, 8} <= set(last_picture(timeline, "EntriesAppended").columns)


@pytest.mark.parametrize("height", [8, 14])
def test_a_log_that_ends_before_the_picture_shows_its_last_term(tmp_path, height):
    timeline = opened(tmp_path, {"node": "b", "log": LOG[:1]}, {"log": LOG[:6]}, {"log": LOG[:8], "role": "candidate"})
    scene = Moments(timeline).scene(timeline.postings("EntriesAppended")[-1], "")
    assert "(term 1)" in "".join(CellDrawing(60, height, DARK).draw(scene).lines())


def test_a_commit_index_that_falls_is_in_the_picture(tmp_path):
    lines = [{"node": node, "log": LOG, "commit": commit} for node, commit in (("b", 9), ("a", 9), ("a", 7))]
    timeline = opened(tmp_path, lines[0], *({**it, "role": "leader"} for it in lines[1:]))
    states = {it.index: it.state for it in last_picture(timeline, "InvariantBroken").row("a").log}
    assert (states[7], states[9]) == ("committed", "waiting")


def test_a_proof_has_the_time_of_day_and_says_itself(tmp_path):
    timeline = opened(tmp_path, {"boot": 1}, {"node": "b"}, {"boot": 2, "vote": None})
    step = diagnose_recording(timeline, "").findings[0].steps[0]
    assert (step.when, step.text) == ("09:08:37.500", "a has voted for itself in term 1.")


def test_a_wrong_log_names_the_pairs_of_the_python_recorder(tmp_path):
    with pytest.raises(TraceError, match="pairs"):
        opened(tmp_path, {"log": [[1, "term", "command"]]})


def test_a_node_commits_before_it_takes_the_snapshot(tmp_path):
    timeline = opened(tmp_path, {"log": LOG}, {"commit": 9, "first": 9, "before": 1, "last": 20})
    (commit,) = timeline.postings("CommitAdvanced")
    assert commit < timeline.postings("SnapshotTaken")[0]


def test_a_node_outside_the_proof_stays_crashed(tmp_path):
    timeline = opened(tmp_path, {"boot": 1}, {"node": "b"}, {"boot": 2, "vote": None})
    position = timeline.postings("InvariantBroken")[0]
    cluster = timeline.state(position).copy()
    cluster.nodes["b"].status = CRASHED
    assert Moments(timeline).scene(position, "", cluster=cluster).after.row("b").status == "crashed"


@pytest.mark.parametrize(("last", "words"), [({"boot": 2}, "unknown time"), ({"boot": 1, "down": True}, "crashes")])
def test_a_crash_has_a_time_only_if_the_recording_shows_it(last, words, tmp_path):
    timeline = opened(tmp_path, {"boot": 1}, last)
    (crash,) = timeline.postings("NodeCrashed")
    assert words in describe(timeline.event(crash))


def test_a_node_is_not_down_before_its_own_crash(tmp_path):
    timeline = opened(
        tmp_path, {"boot": 1}, {"node": "b"}, {"boot": 1, "down": True}, {"node": "b", "down": True}, {"boot": 2}
    )
    ranges = down_ranges(history_of(timeline, ()), timeline, ())
    assert [it.start for _, it in ranges] == list(timeline.postings("NodeCrashed"))


def test_the_proof_of_a_vote_is_the_line_of_the_vote(tmp_path):
    timeline = opened(tmp_path, {"boot": 1}, {"boot": 1, "log": LOG}, {"boot": 2, "vote": None, "log": LOG})
    broken = timeline.event(timeline.postings("InvariantBroken")[0])
    assert [timeline.origin(at).line for at, _ in broken.proofs] == [1, 3]


def played(folder, changes):
    (folder / "run.jsonl").write_text(recording(changes))
    return open_traces([str(folder / "run.jsonl")]).timeline


@pytest.mark.parametrize("kind", ["CommitAdvanced", "InvariantBroken"])
def test_each_node_is_bright_and_shows_its_own_commit_index(tmp_path, kind):
    rows = last_picture(played(tmp_path, f"{STORED}; a commit=1; b boot=1 vote=none"), kind).rows
    assert [it.state for row in rows for it in row.log] == ["committed", "waiting"]
    assert not any(row.is_dim for row in rows)


@pytest.mark.parametrize(
    ("changes", "candidate", "voters"),
    [
        ("c term=1; c term=2 role=candidate vote=c; b term=2 vote=c", "c", "cb"),
        ("c term=1 vote=a unsaved=true", "a", "abc"),
        ("b boot=1 vote=none", "a", "a"),
    ],
)
def test_a_wrong_vote_shows_the_votes(tmp_path, changes, candidate, voters):
    (bar,) = last_picture(played(tmp_path, f"{STORED}; {changes}"), "InvariantBroken").bars
    assert (bar.node, bar.counted) == (candidate, tuple(voters))


def test_a_candidate_in_the_term_of_a_leader_looks_like_a_candidate(tmp_path):
    timeline = played(tmp_path, f"{STORED}; c term=1 log=1; c role=candidate vote=c")
    assert last_picture(timeline, "InvariantBroken").row("c").role == "candidate"


def test_a_committed_entry_that_is_missing_is_lit(tmp_path):
    assert last_picture(played(tmp_path, f"{STORED}; a commit=1; c term=1 commit=1"), "InvariantBroken").lit == 1


def test_the_story_shows_a_term_and_a_commit_index_that_fall(tmp_path):
    show = Show(tell(played(tmp_path, f"{STORED}; a commit=1; b commit=1; b boot=1 term=0 commit=0")))
    row = show.act(len(show.beats) - 1).end.row("b")
    assert (row.term, row.log[0].state) == (0, "waiting")


@pytest.mark.parametrize(
    ("changes", "words"),
    [
        ("b log=11 unsaved=true", "b stores entry 2,"),
        ("b log=111 unsaved=true", "b stores entries 2 to 3,"),
        ("b term=2 vote=none; b log=2 unsaved=true", "b deletes entry 1 and all later entries,"),
    ],
)
def test_an_unsaved_log_says_what_has_changed(tmp_path, changes, words):
    timeline = played(tmp_path, f"{STORED}; a log=111; {changes}")
    assert timeline.event(timeline.postings("InvariantBroken")[0]).text.startswith(words)


@pytest.mark.parametrize(
    ("log", "words"),
    [("1" * 20, "Term 2 is higher than term 1, so the log of c is behind"), ("12", "same term, but it is shorter")],
)
def test_a_vote_for_a_log_that_is_behind_says_why_it_is_behind(tmp_path, log, words):
    timeline = played(
        tmp_path, f"b term=2 log=122; c term=2 log={log}; c term=3 role=candidate vote=c; b term=3 vote=c"
    )
    text = timeline.event(timeline.postings("InvariantBroken")[0]).proofs[-1][1]
    assert "ends with entry 3 from term 2" in text
    assert words in text


@pytest.mark.parametrize("width", [74, 80, 120])
def test_a_wrong_vote_shows_only_where_each_log_ends(tmp_path, width):
    changes = f"a term=1; b term=2 log=122; c term=2 log={'1' * 120}; c term=3 role=candidate vote=c; b term=3 vote=c"
    timeline = played(tmp_path, changes)
    scene = Moments(timeline).scene(timeline.postings("InvariantBroken")[0], "")
    canvas = CellDrawing(width, 24, DARK).draw(scene)
    x = places(scene.after, width, 24).log_x
    ends = [line[x:].strip() for line in canvas.lines()]
    assert " ".join(filter(None, ends)) == "empty log log ends at 3 (term 2) log ends at 120 (term 1)"


def test_a_crashed_node_shows_what_it_had_committed(tmp_path):
    picture = last_picture(played(tmp_path, f"{STORED}; a commit=1 log=11; a down=true; b log="), "InvariantBroken")
    assert [it.state for it in picture.row("a").log] == ["committed", "waiting"]


def test_an_election_without_a_majority_shows_the_old_vote_and_no_entries(tmp_path):
    changes = f"{STORED}; b term=2 role=candidate vote=b; c term=2 vote=b; b term=3; b role=leader"

    picture = last_picture(played(tmp_path, changes), "InvariantBroken")

    assert not picture.has_logs
    assert [(it.counted, it.label) for it in picture.bars] == [(("b",), "1 of 3 votes")]
    assert picture.row("c").fault == "voted in term 2"


@pytest.mark.parametrize("end", ["", "; c vote=c"])
def test_a_story_shows_no_timer_and_no_message(tmp_path, end):
    changes = (
        f"{STORED}; a commit=1; b commit=1; a log=11; c term=1; c term=2 role=candidate vote=c;"
        "b term=2 role=candidate vote=b; b term=3 ms=300; c term=3 role=follower vote=b; b role=leader; b log=13;"
        f"a term=3 role=follower vote=none log=13; b commit=2; c boot=1{end}"
    )
    timeline = played(tmp_path, changes)
    show = Show(tell(timeline))

    acts = [show.act(number) for number in range(len(show.beats))]
    texts = [text for it in show.beats for text in (it.sentence, it.reason)] + list(map(describe, timeline.events()))
    texts += [bar.label for it in acts for bar in (*it.start.bars, *it.end.bars)]
    assert [it for it in texts if re.search("timer|random|confirm|send|asks? |disk|hears|has only", it)] == []
    assert {flight.kind for it in acts for flight in it.flights} <= {"vote"}
    assert "The recording shows entry 2 on 2 of 3 nodes." in texts


def test_the_bar_for_a_commit_without_a_majority_counts_only_the_entry_of_the_leader(tmp_path):
    show = Show(tell(played(tmp_path, f"{SECOND}; b log=12; a log=11; b commit=2")))

    proofs = [show.act(number).end for number, it in enumerate(show.beats) if it.kind == "proof"]

    assert {(bar.node, bar.counted) for it in proofs for bar in it.bars} == {("b", ("b",))}


def test_an_old_leadership_does_not_explain_a_later_election(tmp_path):
    changes = f"{SECOND}; a term=2 role=follower vote=none; a term=3 role=candidate vote=a"
    (tmp_path / "run.jsonl").write_text(recording(changes))
    timeline = open_traces([str(tmp_path / "run.jsonl")]).timeline
    election = timeline.postings("BecameCandidate")[-1]
    assert [it.position for it in explain(timeline, election)] == [election]


def test_a_wrong_deletion_shows_the_deleted_entry(tmp_path):
    picture = last_picture(played(tmp_path, f"{STORED}; b log="), "InvariantBroken")
    assert [(name, it.index) for name, it in picture.deleted] == [("b", 1)]


def test_votes_that_may_not_arrive_dont_look_like_a_win(tmp_path):
    (bar,) = last_picture(
        played(tmp_path, f"{STORED}; b term=2 role=candidate vote=b; c term=2 vote=b"), "VoteGranted"
    ).bars
    assert (bar.label, bar.is_open) == ("2 of 3 voted for b", True)


def test_a_leader_without_a_committed_entry_is_shown_losing_it(tmp_path):
    timeline = played(
        tmp_path, f"{STORED}; a commit=1; b log=; b term=2 role=candidate vote=b; c term=2 vote=b; b role=leader"
    )
    proofs = timeline.event(timeline.postings("InvariantBroken")[-1]).proofs
    assert "b loses its copy of entry 1." in dict(proofs).values()


def test_the_causes_of_a_broken_rule_are_only_its_proof(tmp_path):
    timeline = opened(tmp_path, {"log": LOG[:5]}, {"log": [[3, 2, "y"]], "last": 3, "term": 2, "commit": 4})
    position = next(at for at in timeline.postings("InvariantBroken") if "Within" in timeline.event(at).invariant)
    proofs = timeline.event(position).proofs

    assert [it.position for it in explain(timeline, position)] == [*(at for at, _ in proofs), position]
    assert "moves back from index 5 to 3" in proofs[-1][1]


def test_the_python_recorder_takes_a_simulated_clock(tmp_path, monkeypatch):
    monkeypatch.setenv("RAFTLAB", str(file := tmp_path / "run.jsonl"))
    recorder = runpy.run_path(str(data_path("assets", "recorders", "raftlab_recorder.py")))
    state = {"node": "a", "term": 0, "role": "follower", "log": []}

    with recorder["FILE"]:
        record = recorder["Record"](lambda: state, clock=lambda: 7 * state["term"])
        state["term"] = 1
        record()

    first, second = (json.loads(it)["t"] for it in file.read_text().splitlines())
    assert (first, second) == (0, 7)


def five_nodes(folder, *changes):
    """Return the scene of the last broken rule. Node a leads, and all five nodes have entry 1."""
    log = [[1, 1, "2213010123451711871"]]
    start = [{"node": it, "role": "leader" if it == "a" else "follower", "log": log} for it in "abcde"]
    timeline = opened(folder, *start, *changes)
    return Moments(timeline).scene(timeline.postings("InvariantBroken")[-1], "")


def test_five_high_rows_shorten_equal_entries_equally_and_show_the_deleted_one(tmp_path):
    text = "\n".join(CellDrawing(88, 24, DARK).draw(five_nodes(tmp_path, {"node": "b"})).lines())
    assert re.findall(r"× \d+", text)
    assert len(shortened := re.findall(r"┆ ?(\S*…\d*)", text)) == 4
    assert len(set(shortened)) == 1


def test_a_leader_without_a_majority_shows_all_old_votes_that_it_needs(tmp_path):
    candidate = {"role": "candidate"}
    votes = [candidate, *({"node": it} for it in "bcde")]
    timeline = opened(
        tmp_path,
        *({"node": it, "term": 0, "vote": None} for it in "abcde"),
        *votes,
        {**candidate, "term": 2},
        {"term": 2, "role": "leader"},
    )
    picture = last_picture(timeline, "InvariantBroken")
    assert [it.label for it in picture.bars] == ["1 of 5 votes"]
    assert {it.name: it.fault for it in picture.rows if it.fault} == dict.fromkeys("de", "voted in term 1")
    scene = Moments(timeline).scene(timeline.postings("InvariantBroken")[-1], "")
    assert "".join(CellDrawing(80, 8, DARK).draw(scene).lines()).count("voted in term 1") == 2


def test_a_second_commit_at_an_index_shows_the_lost_entry(tmp_path):
    changes = (
        "b log=; b term=2 role=candidate vote=b; c term=2 vote=b; b role=leader; b log=2;"
        "a term=2 role=follower vote=none log=2; b commit=1"
    )
    picture = last_picture(played(tmp_path, f"{STORED}; a commit=1; {changes}"), "InvariantBroken")
    assert [(name, it.index, it.term) for name, it in picture.deleted] == [("a", 1, 1)]


@pytest.mark.parametrize(("height", "term"), [(14, 33), (14, 333), (6, 333)])
def test_the_name_of_a_crashed_node_does_not_touch_its_term(tmp_path, height, term):
    timeline = opened(tmp_path, {}, {"node": "S2", "term": term}, {"node": "S2", "term": term, "down": True})
    scene = Moments(timeline).scene(len(timeline) - 1, "")
    assert re.search(f"S2[ ×]{term}", "".join(CellDrawing(80, height, DARK).draw(scene).lines()))


def test_a_proof_without_bars_gives_their_room_to_the_entries(tmp_path):
    log = [[it, 1, f"x={it}"] for it in range(1, 21)]
    timeline = opened(tmp_path, {"log": log}, {"log": log[:18]})
    assert places(last_picture(timeline, "InvariantBroken"), 84, 24).entry_count == 5


def test_the_python_recorder_asks_for_a_function(monkeypatch):
    monkeypatch.delenv("RAFTLAB", raising=False)
    recorder = runpy.run_path(str(data_path("assets", "recorders", "raftlab_recorder.py")))
    with pytest.raises(TypeError, match="without"):
        recorder["Record"]({"node": "a"})


def test_a_small_picture_tells_long_terms_from_indices(tmp_path):
    log = [[it, 62, "x=67"] for it in range(1, 29)]
    timeline = opened(tmp_path, {"node": "b", "term": 62, "log": log[:17]}, {"term": 62, "log": log})
    text = "".join(CellDrawing(79, 8, DARK).draw(Moments(timeline).scene(len(timeline) - 1, "")).lines())
    assert "t62 x=67" in text
    assert "ends at 17" in text


def test_a_forgotten_vote_is_crossed_out(tmp_path):
    timeline = opened(tmp_path, {"node": "b"}, {"boot": 1}, {"boot": 2, "vote": None, "t": 1798189720})
    scene = Moments(timeline).scene(timeline.postings("InvariantBroken")[-1], "")
    assert "×a" in "".join(CellDrawing(79, 14, DARK).draw(scene).lines())


def test_a_forgotten_vote_names_its_election(tmp_path):
    picture = last_picture(opened(tmp_path, {"boot": 1}, {"boot": 2, "vote": None, "t": 1798189720}), "InvariantBroken")
    assert (picture.bars[0].label, picture.rows[0].fault) == ("votes for a in term 1", "forgot its vote")


@pytest.mark.parametrize(("term", "command"), [(1, "x=44"), (17, "x=44"), (117, "a very long command")])
def test_each_flat_entry_has_a_t_before_its_term(tmp_path, term, command):
    log = [[it, term, command] for it in (1, 2, 3)]
    timeline = opened(tmp_path, {"term": term, "log": log}, {"term": term, "log": log[:2]})
    show, scene = Show(tell(timeline)), Moments(timeline).scene(timeline.postings("InvariantBroken")[-1], "")
    assert show.act(len(show.beats) - 1).end.is_recording
    assert "".join(CellDrawing(79, 6, DARK).draw(scene).lines()).count(f"t{term} {command[0]}") == 2


def test_a_kept_vote_is_beside_its_node(tmp_path):
    timeline = played(tmp_path, f"{STORED}; c term=2 role=candidate vote=c; b term=2; a term=2 role=follower vote=none")
    scene = Moments(timeline).scene(diagnose_recording(timeline, "").findings[0].main, "")
    assert "kept its vote for a" in "".join(CellDrawing(79, 12, DARK).draw(scene).lines())


@pytest.mark.parametrize(
    ("terms", "texts", "kept"),
    [
        ("1211", ["a replaces entry 2"], 3),
        ("22112", ["a replaces entries 1 to 2", "a stores entry 5"], 3),
        ("2121", ["a replaces entry 1", "a replaces entry 3"], 2),
        ("121", ["a replaces entry 2", "a deletes entry 4"], 3),
    ],
)
def test_an_entry_that_stays_after_a_replaced_entry_is_not_deleted(tmp_path, terms, texts, kept):
    changes = f"{SECOND}; a log=1111; a term=3 role=follower vote=none log={terms}"
    (file := tmp_path / "run.jsonl").write_text(recording(changes))
    timeline = open_traces([str(file)]).timeline
    start, broken = timeline.postings("BecameFollower")[-1] + 1, timeline.postings("InvariantBroken")[0]
    told = (describe(timeline.event(at)) for at in range(start, broken))
    assert [it.split(" of ")[0].removeprefix("Node ").rstrip(".") for it in told] == texts
    assert "".join(str(it.term) for it in timeline.state(broken).nodes["a"].log) == terms
    picture = Moments(timeline).scene(broken, "").after
    assert (picture.deleted, [index for _, index in picture.marked.entries]) == ((), [kept])


@pytest.mark.parametrize(
    ("old", "new", "terms"),
    [
        ("", "log=1121 first=2 before=1", "121"),
        ("", "log=1211 first=2 before=1 commit=1", "211"),
        ("", "log=2211 first=2 before=2", "211"),
        ("first=2 before=1", "log=1121 first=1", "1121"),
    ],
)
def test_a_line_that_replaces_an_entry_and_changes_the_snapshot_keeps_the_later_entries(tmp_path, old, new, terms):
    changes = f"{SECOND}; a log=1111 {old}; a term=3 role=follower vote=none {new}"
    (file := tmp_path / "run.jsonl").write_text(recording(changes))
    timeline = open_traces([str(file)]).timeline
    logs = [timeline.state(at).nodes["a"].log for at in range(timeline.postings("BecameFollower")[-1], len(timeline))]
    assert {it.last_index for it in logs} == {4}
    assert "".join(str(it.term) for it in logs[-1]) == terms


def test_a_vote_for_a_much_longer_but_older_log_shows_both_logs(tmp_path):
    second = "b term=2 role=candidate vote=b; c term=2 vote=b; b role=leader; b log=12"
    changes = f"{STORED}; a log=11111111; {second}; a term=3 role=candidate vote=a; b term=3 role=follower vote=a"
    (tmp_path / "run").write_text(recording(changes))

    picture = last_picture(open_traces([str(tmp_path / "run")]).timeline, "InvariantBroken")

    assert {2, 8} <= set(picture.columns)


@pytest.mark.parametrize(
    ("changes", "label", "framed"),
    [
        ("c term=1 vote=a unsaved=true", "vote not saved", ()),
        ("c term=1; c log=1 unsaved=true", "not saved", ()),
        ("c term=1 log=1; c boot=1 log=", "lost entry 1", ()),
        ("a log=11; c term=1 log=11; c term=3; c log=21", "kept entry 2", (("c", 2),)),
    ],
)
def test_the_picture_marks_the_mistake(tmp_path, changes, label, framed):
    picture = last_picture(played(tmp_path, f"{STORED}; {changes}"), "InvariantBroken")
    assert ([it.fault for it in picture.rows], picture.marked.entries) == (["", "", label], framed)


@pytest.mark.parametrize(("changes", "crowns"), [("; a role=follower", [True, False]), (" role=follower", [False] * 2)])
def test_a_leader_keeps_its_crown_until_a_line_has_another_role(tmp_path, changes, crowns):
    (path := tmp_path / "run.jsonl").write_text(text := recording(f"{SECOND}; a term=2 vote=none{changes}"))
    timeline = open_traces([str(path)]).timeline
    moves, follows = (timeline.postings(it)[-1] for it in ("TermAdvanced", "BecameFollower"))

    assert timeline.origin(follows).line == text.count("\n")
    assert [Moments(timeline).scene(at, "").after.row("a").role != "follower" for at in (moves, follows)] == crowns
    assert moves in [it.position for it in explain(timeline, follows)]


def test_a_deleted_number_does_not_look_like_a_count(tmp_path):
    timeline = opened(tmp_path, {"log": [*LOG[:4], [5, 1, "25"]]}, {"last": 4})
    scene = Moments(timeline).scene(timeline.postings("InvariantBroken")[0], "")
    assert "deleted command: × 25" in "".join(CellDrawing(100, 20, DARK).draw(scene).lines())


def test_a_leader_that_steps_down_late_does_not_hide_the_candidate(tmp_path):
    changes = f"{STORED}; b term=2 role=candidate vote=b; a term=2 vote=none"
    (path := tmp_path / "run.jsonl").write_text(recording(changes))
    picture = last_picture(open_traces([str(path)]).timeline, "TermAdvanced")

    assert [picture.row(it).role for it in "ab"] == ["old", "candidate"]


def test_a_node_that_deletes_many_entries_gets_only_one_label(tmp_path):
    log = "1" * 20
    deletions = "a term=2 role=follower vote=none log=12; c term=2 log=12 unsaved=true"
    timeline = played(tmp_path, f"{STORED}; a log={log}; c term=1 log={log}; {deletions}")

    rows = last_picture(timeline, "InvariantBroken").rows

    assert [(it.fault, it.group) for it in rows if it.name == "c"] == [("not saved", "")]


@pytest.mark.parametrize(("node", "height"), [("b", 14), ("b", 24), ("c", 10)])
def test_a_node_with_a_snapshot_keeps_its_red_label(tmp_path, node, height):
    changes = f"a log=1111 commit=1; {node} term=1 log=111 commit=1 first=2 before=1; {node} log=1111 unsaved=true"
    timeline = played(tmp_path, f"{STORED}; {changes}")
    drawing = CellDrawing(80, height, DARK)

    canvas = drawing.draw(Moments(timeline).scene(timeline.postings("InvariantBroken")[0], ""))

    assert "not saved" in "".join(it[0] for row in canvas.rows for it in row if it[1] == drawing.palette.bad)


@pytest.mark.parametrize("width", [70, 80, 100])
def test_the_old_vote_of_a_candidate_is_beside_this_candidate(tmp_path, width):
    changes = "a term=1 role=candidate vote=a; c term=1 vote=a; a term=2; c term=2 role=candidate vote=c; a role=leader"
    (tmp_path / "run.jsonl").write_text(recording(changes))
    timeline = open_traces([str(tmp_path / "run.jsonl")]).timeline
    scene = Moments(timeline).scene(timeline.postings("InvariantBroken")[0], "")
    assert re.search(r"c +2 ▎ {1,3}voted in term 1", "\n".join(CellDrawing(width, 16, DARK).draw(scene).lines()))


def test_the_way_to_a_proof_omits_an_election_whose_term_already_has_a_leader(tmp_path):
    (tmp_path / "run.jsonl").write_text(
        recording(f"{SECOND}; a term=2 role=candidate; a role=follower; b log=12; b commit=2")
    )
    timeline = open_traces([str(tmp_path / "run.jsonl")]).timeline
    story = tell(timeline, start=timeline.postings("BecameLeader")[-1] + 1)
    assert "elect.start" not in [it.kind for it in story.beats]


def test_an_entry_after_a_conflicting_snapshot_is_marked_beside_the_term_of_the_snapshot(tmp_path):
    (path := tmp_path / "run.jsonl").write_text(recording(KEPT_AFTER_SNAPSHOT))
    timeline = open_traces([str(path)]).timeline

    row = last_picture(timeline, "InvariantBroken").row("a")

    assert (row.snapshot_term, row.shows_snapshot_term, row.fault) == (2, True, "kept entry 3")
    assert "InstallSnapshot" in diagnose_recording(timeline, "run").findings[0].do_first[0].text
