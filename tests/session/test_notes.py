"""Notes beside a trace: never lost, never half written, found again."""

from __future__ import annotations

import os
from pathlib import Path

import pytest
from hypothesis import example, given, settings
from hypothesis import strategies as st

from raftlab.core.errors import RaftlabError, TraceError
from raftlab.files import is_notes
from raftlab.files.note_paths import path_beside, path_in_user_folder
from raftlab.session.notes import Note, Notes, open_notes
from raftlab.session.notes.placing import what_of
from raftlab.trace import Timeline
from raftlab.trace.codec import VERSION, TraceHeader
from raftlab.trace.writer import TraceWriter
from tests import stories
from tests.tui.screens import recorded


@pytest.fixture
def trace(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.setenv("RAFTLAB_STATE_DIR", str(tmp_path / "state"))
    (tmp_path / "logs").mkdir()
    return tmp_path / "logs" / "n1.log"


def read_only(monkeypatch: pytest.MonkeyPatch, directory: Path) -> None:
    """No file can be put there (whoever runs the tests may be allowed everything)."""
    replace = os.replace

    def refuse(old: str, new: Path) -> None:
        if Path(new).parent == directory:
            raise PermissionError(13, "Permission denied")
        replace(old, new)

    monkeypatch.setattr(os, "replace", refuse)


def test_notes_stand_beside_the_trace_and_are_there_when_it_is_opened_again(trace: Path) -> None:
    notes = Notes(trace)
    assert notes.put(412, 9_000, 'here n2 gives up: "quorum" lost') == ""
    notes.put(7, 100)

    again = Notes(trace)

    assert trace.with_name("n1.log.notes.yaml").exists()
    assert list(again) == [Note(7, 100), Note(412, 9_000, 'here n2 gives up: "quorum" lost')]
    assert again.nearest(7, 1) == again.at(412)
    assert again.nearest(412, -1) == again.at(7)
    assert again.nearest(412, 1) is None
    assert [it.name for it in trace.parent.iterdir()] == ["n1.log.notes.yaml"], "no half of a file is left"


def test_the_nearest_note_is_found_in_both_directions() -> None:
    notes = Notes(None)
    for position in (7, 50, 412):
        notes.put(position, 0)

    assert notes.nearest(7, 1) == notes.nearest(412, -1) == notes.at(50)


def test_a_note_is_edited_and_deleted(trace: Path) -> None:
    notes = Notes(trace)
    notes.put(7, 100, "one")
    notes.put(7, 100, "two")
    notes.put(9, 200, "nine")
    notes.remove(9)

    assert list(Notes(trace)) == [Note(7, 100, "two")]
    notes.remove(7)
    assert not list(Notes(trace))


def test_what_another_raftlab_wrote_meanwhile_is_kept(trace: Path) -> None:
    mine, theirs = Notes(trace), Notes(trace)
    theirs.put(5, 50, "theirs")
    mine.put(6, 60, "mine")

    assert [note.text for note in Notes(trace)] == ["theirs", "mine"]


def test_what_another_raftlab_deleted_does_not_come_back(trace: Path) -> None:
    mine = Notes(trace)
    mine.put(5, 50, "five")
    Notes(trace).remove(5)
    mine.put(6, 60, "six")

    assert [note.text for note in Notes(trace)] == ["six"]


def test_a_note_that_another_raftlab_wrote_again_stays(trace: Path) -> None:
    mine = Notes(trace)
    mine.put(5, 50, "mine")
    mine.remove(5)
    Notes(trace).put(5, 50, "theirs")
    mine.put(6, 60, "six")

    assert [note.text for note in Notes(trace)] == ["theirs", "six"]


def test_a_deleted_bookmark_leaves_the_note_that_another_raftlab_wrote_there(trace: Path) -> None:
    mine = Notes(trace)
    mine.put(5, 50)
    Notes(trace).put(5, 50, "theirs")

    assert "keeps that note" in mine.remove(5)
    assert list(Notes(trace)) == list(mine) == [Note(5, 50, "theirs")]


def test_a_deleted_note_does_not_come_back_from_the_other_file(trace: Path) -> None:
    Notes(trace).put(5, 50, "five")
    path_in_user_folder(trace).parent.mkdir(parents=True)
    path_in_user_folder(trace).write_bytes(path_beside(trace).read_bytes())

    Notes(trace).remove(5)

    assert list(Notes(trace)) == []


def test_a_note_does_not_move_to_an_event_that_has_one(trace: Path) -> None:
    timeline = recorded()
    at = timeline.index_at(timeline.time_of(60))
    notes = Notes(trace)
    notes.put(at, timeline.time_of(at), "is there")
    notes.put(at + 50, timeline.time_of(at), "belongs there")

    assert notes.find_events(timeline) == 0
    assert [note.text for note in notes] == ["is there", "belongs there"]


def test_where_the_directory_takes_no_files_they_are_kept_apart_and_found_again(
    trace: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    read_only(monkeypatch, trace.parent)
    notes = Notes(trace)

    told = notes.put(3, 30, "kept")

    assert str(path_in_user_folder(trace)) in told
    assert notes.put(4, 40) == "", "it is told once"
    assert [note.position for note in Notes(trace)] == [3, 4]
    assert not path_beside(trace).exists()


def test_where_nothing_can_be_written_it_is_said(trace: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    def refuse(old: str, new: str) -> None:
        raise OSError(28, "No space left on device")

    Notes(trace).put(1, 10, "old")
    monkeypatch.setattr(os, "replace", refuse)
    notes = Notes(trace)

    with pytest.raises(TraceError, match="the disk is full"):
        notes.put(3, 30, "new")

    assert notes.at(3) is not None
    assert "old" in path_beside(trace).read_text("utf-8")


@pytest.mark.parametrize(
    ("text", "says"),
    [
        ("notes:\n  - {event: 3, at: 30, text: ok}\n  - {event: x, at: 1}\n", ":3:13: 'notes[1].event' must be a"),
        ("notes: [\n", ":2:1: this isn't valid YAML"),
        ("notes:\n  - {evnet: 3, at: 30}\n", ":2:6: unknown key 'evnet'. Did you mean 'event'?"),
        ("", ":1:1: the file is empty"),
    ],
)
def test_a_damaged_file_is_told_with_its_line_and_kept(trace: Path, text: str, says: str) -> None:
    file = path_beside(trace)
    file.write_text(text, "utf-8")

    notes = Notes(trace)
    assert says in notes.problem
    assert file.read_text("utf-8") == text

    told = notes.put(3, 30, "new")
    assert "n1.log.notes.yaml.damaged-1" in told
    assert file.with_name("n1.log.notes.yaml.damaged-1").read_text("utf-8") == text
    assert [note.text for note in Notes(trace)] == ["new"]


def test_bytes_that_are_no_text_are_told_with_their_line(trace: Path) -> None:
    path_beside(trace).write_bytes(b"notes:\n  - {event: 3, at: 30, text: \xff}\n")

    assert "n1.log.notes.yaml:2: this file isn't text" in Notes(trace).problem


def test_notes_are_found_again_by_their_time_when_the_trace_is_read_differently(trace: Path) -> None:
    timeline = recorded()
    at = next(at for at in range(60, 400) if timeline.time_of(at) != timeline.time_of(at + 1))
    notes = Notes(trace)
    notes.put(at - 20, timeline.time_of(at), "the leader")
    notes.put(10, timeline.time_of(10), "stays")

    assert notes.find_events(timeline) == 1
    assert [(note.position, note.text) for note in notes] == [(10, "stays"), (at, "the leader")]
    notes.put(11, timeline.time_of(11), "more")
    assert [note.position for note in notes] == [10, 11, at]
    notes.put(at, timeline.time_of(at), "changed")
    assert Notes(trace).at(at - 20).text == "changed", "the file keeps the first position"
    assert len(Notes(trace)) == 3


def test_notes_ahead_of_what_is_loaded_wait(trace: Path) -> None:
    notes = Notes(trace)
    notes.put(2_000, recorded().time_of(2_000))
    notes.put(1, recorded().time_of(1))
    part = Timeline(recorded().header)
    part.append(recorded().event(0))
    part.complete = False

    assert notes.find_events(part) == 0
    assert notes.at(2_000) is not None


def test_notes_in_the_loaded_part_are_found_again_before_the_rest_is_loaded(trace: Path) -> None:
    part = Timeline(recorded().header)
    for event in recorded().events(0, 100):
        part.append(event)
    part.complete = False
    at = part.index_at(part.time_of(60))
    notes = Notes(trace)
    notes.put(at - 20, part.time_of(at), "the leader")

    assert notes.find_events(part) == 1
    assert notes.at(at) is not None


def test_a_run_without_a_file_says_so(trace: Path) -> None:
    notes = Notes(None)

    assert "when you leave" in notes.put(3, 30, "x")
    assert len(notes) == 1
    assert notes.remove(3) == "", "the screen says that the note is deleted"
    assert len(notes) == 0


def test_a_directory_has_its_notes_beside_it(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)

    assert path_beside(tmp_path / "cluster").name == "cluster.notes.yaml"
    assert path_beside(Path()).name == f"{tmp_path.name}.notes.yaml"


@settings(max_examples=25)
@given(st.text(max_size=40))
@example("a \x1b b")
def test_any_text_comes_back(text: str) -> None:
    import tempfile

    with tempfile.TemporaryDirectory() as directory:
        trace = Path(directory) / "t"
        notes = Notes(trace)
        notes.put(1, 2, text)
        assert list(Notes(trace)) == list(notes)
        assert not Notes(trace).problem


def test_two_people_who_write_at_the_same_event_both_keep_their_words(tmp_path: Path) -> None:
    trace = tmp_path / "a.trace"
    ann, bob = Notes(trace), Notes(trace)
    ann.put(1, 10, "Ann: important")
    bob.put(1, 10, "Bob: ok")

    (note,) = Notes(trace)
    assert note.text == "Ann: important / Bob: ok"
    bob.put(1, 10, "Bob: better")
    (note,) = Notes(trace)
    assert note.text == "Bob: better", "he has seen both, so he can replace them"


def test_a_note_finds_its_event_among_those_of_the_same_moment(trace: Path) -> None:
    timeline = recorded()
    pairs = ((at, at + 1) for at in range(60, len(timeline)))
    same, at = next(
        (a, b)
        for a, b in pairs
        if timeline.time_of(a) == timeline.time_of(b) and what_of(timeline.event(a)) != what_of(timeline.event(b))
    )
    Notes(trace).put(same, timeline.time_of(at), "the reply", what_of(timeline.event(at)))

    notes = Notes(trace)

    assert notes.find_events(timeline) == 1
    assert [(note.position, note.text) for note in notes] == [(at, "the reply")]


def test_notes_that_were_merged_by_hand_stay_and_can_be_read_again(tmp_path: Path) -> None:
    trace = tmp_path / "run.trace"
    path_beside(trace).write_text('notes: [{event: 1, at: 0, text: alice}, {event: 1, at: 0, text: "bob\\x9b"}]')

    Notes(trace).put(5, 0, "")

    assert '"alice / bob"' in path_beside(trace).read_text()


@pytest.mark.parametrize(
    ("events", "places"), [((20, 21), [20, 21]), ((20, 19), [20, 19]), ((20, 20), [19, 20]), ((21, 21), [21, 20])]
)
def test_neighbours_move_together_and_no_note_replaces_another(
    trace: Path, events: tuple[int, int], places: list[int]
) -> None:
    timeline = stories.timeline()
    for old, new, text in zip((19, 20), events, "ab", strict=True):
        Notes(trace).put(old, timeline.time_of(new), text, what_of(timeline.event(new)))
    notes = Notes(trace)

    notes.find_events(timeline)
    notes.put(0, 0, "c")

    assert {note.text: note.position for note in notes} == {"a": places[0], "b": places[1], "c": 0}


def test_a_trace_with_a_very_long_name_can_have_notes(trace: Path) -> None:
    long = trace.with_name("x" * 250)

    Notes(long).put(1, 0, "kept")

    assert [note.text for note in Notes(long)] == ["kept"]


def test_a_note_keeps_the_joiners_that_some_languages_need(trace: Path) -> None:
    Notes(trace).put(1, 0, "a\u200cb\u200dc")

    assert [note.text for note in Notes(trace)] == ["a\u200cb\u200dc"]


def test_a_file_that_was_edited_by_hand_is_kept_as_a_copy(trace: Path) -> None:
    Notes(trace).put(1, 10, "first")
    edited = "# Ask Bob.\n" + path_beside(trace).read_text()
    path_beside(trace).write_text(edited)
    notes = Notes(trace)

    assert "n1.log.notes.yaml.edited-1" in notes.put(2, 20, "second")
    assert notes.put(3, 30, "third") == ""
    assert [path.read_text() for path in trace.parent.glob("*.edited-*")] == [edited]
    assert len(Notes(trace)) == 3


def test_a_changed_note_replaces_its_old_text_beside_the_text_of_somebody_else(trace: Path) -> None:
    ann, bob = Notes(trace), Notes(trace)
    ann.put(1, 10, "A")
    bob.put(1, 10, "B")
    ann.put(1, 10, "A2")

    assert [note.text for note in Notes(trace)] == ["B / A2"]


@pytest.mark.parametrize(("at_us", "what"), [(-5, ""), (10**12, "MessageReceived n1")])
def test_a_note_from_outside_the_time_of_a_simulated_run_does_not_move(trace: Path, at_us: int, what: str) -> None:
    notes = Notes(trace)
    notes.put(10**6, at_us, "from another run", what)

    assert notes.find_events(recorded()) == 0


@pytest.mark.parametrize(("after_us", "moved"), [(-1, 1), (0, 1), (1, 0)])
def test_a_note_belongs_to_a_simulated_run_up_to_its_last_microsecond(after_us: int, moved: int) -> None:
    timeline, notes = recorded(), Notes(None)
    notes.put(10**6, timeline.end_us + after_us)

    assert notes.find_events(timeline) == moved


@pytest.mark.parametrize(("is_complete", "after", "moved"), [(False, -1, 1), (False, 0, 0), (True, 0, 1)])
def test_a_note_after_the_last_loaded_event_waits_for_the_rest(is_complete: bool, after: int, moved: int) -> None:
    timeline, notes = stories.timeline(), Notes(None)
    timeline.complete = is_complete
    notes.put(len(timeline) + after, timeline.time_of(3))

    assert notes.find_events(timeline) == moved


def test_notes_for_different_events_with_the_same_number_stay_apart(trace: Path) -> None:
    ann, bob = Notes(trace), Notes(trace)
    ann.put(30, 10, "Ann", "BecameLeader n2")
    bob.put(30, 99, "Bob", "VoteGranted n1")
    ann.put(30, 10, "Ann again", "BecameLeader n2")

    assert sorted((it.at_us, it.text) for it in Notes(trace)) == [(10, "Ann again"), (99, "Bob")]
    assert [it.text for it in ann] == ["Ann again", "Bob"]
    bob.remove(30)
    assert [it.text for it in Notes(trace)] == ["Ann again"]


def test_a_note_that_another_debugger_has_moved_is_still_one_note(trace: Path) -> None:
    timeline = stories.timeline()
    at_us, what = timeline.time_of(20), what_of(timeline.event(20))
    ann = Notes(trace)
    ann.put(3, at_us, "old", what)
    bob = Notes(trace)
    bob.find_events(timeline)
    bob.save_again()

    ann.put(3, at_us, "new", what)

    assert [it.text for it in ann] == [it.text for it in Notes(trace)] == ["new"]


def test_a_note_gets_its_event_back_from_a_note_of_another_run(trace: Path) -> None:
    timeline, ann, bob = stories.timeline(), Notes(trace), Notes(trace)
    ann.put(20, 10**12, "another run", "BecameLeader n9")
    bob.put(20, timeline.time_of(20), "this run", what_of(timeline.event(20)))
    notes = Notes(trace)

    notes.find_events(timeline)

    assert [(it.position, it.text) for it in notes] == [(20, "this run"), (21, "another run")]


def protect(monkeypatch: pytest.MonkeyPatch, file: Path) -> None:
    """The file is old and read-only (whoever runs the tests may be allowed everything)."""
    access = os.access
    os.utime(file, (1, 1))
    monkeypatch.setattr(os, "access", lambda path, mode, **more: Path(path) != file and access(path, mode, **more))


def test_changes_win_over_an_older_read_only_file(trace: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    for position, text in enumerate(("old", "deleted", "stays")):
        Notes(trace).put(position, position, text)
    protect(monkeypatch, path_beside(trace))
    notes = Notes(trace)

    notes.put(0, 0, "NEW")
    notes.remove(1)

    assert [it.text for it in notes] == [it.text for it in Notes(trace)] == ["NEW", "stays"]
    Notes(trace).put(3, 3, "later")
    assert [it.text for it in Notes(trace)] == ["NEW", "stays", "later"]
    monkeypatch.setattr(os, "access", lambda *_, **more: True)
    assert Notes(trace).at(0) == Note(0, 0, "NEW / old"), "raftlab can't know who has written which text"


@pytest.mark.parametrize("is_open", [False, True])
def test_a_note_that_the_owner_adds_to_a_read_only_file_is_not_hidden(
    trace: Path, monkeypatch: pytest.MonkeyPatch, is_open: bool
) -> None:
    Notes(trace).put(1, 10, "first")
    protect(monkeypatch, path_beside(trace))
    notes = Notes(trace)
    notes.put(2, 20, "mine")
    os.utime(path_in_user_folder(trace), (2, 2))
    path_beside(trace).write_text(path_beside(trace).read_text() + '  - {event: 3, at: 30, text: "theirs"}\n')
    os.utime(path_beside(trace), (3, 3))

    (notes if is_open else Notes(trace)).put(4, 40, "more")

    assert [it.text for it in Notes(trace)] == ["first", "mine", "theirs", "more"]


def test_a_note_that_another_debugger_has_deleted_is_gone_after_the_next_save(trace: Path) -> None:
    Notes(trace).put(5, 50, "five")
    mine = Notes(trace)
    Notes(trace).remove(5)

    mine.put(9, 90, "nine")

    assert [it.text for it in mine] == ["nine"]


def test_a_note_returns_if_another_debugger_has_replaced_a_damaged_file(trace: Path) -> None:
    first, second = Notes(trace), Notes(trace)
    first.put(1, 10, "from A")
    second.put(1, 10, "from B")
    second.put(2, 20, "only B")
    path_beside(trace).write_text("notes: [ {{{", "utf-8")

    first.put(3, 30, "third")
    second.put(4, 40, "fourth")

    assert [note.text for note in Notes(trace)] == ["from A / from B", "only B", "third", "fourth"]


def test_a_note_from_another_simulation_does_not_move(trace: Path) -> None:
    timeline, notes = stories.timeline(), Notes(trace)
    notes.put(3, timeline.time_of(30), "another run", "BecameLeader s1")

    assert notes.find_events(timeline) == 0


def test_a_new_note_does_not_replace_a_note_that_is_shown_elsewhere(trace: Path) -> None:
    notes = Notes(trace)
    notes.put(5, 50, "first", "A n1")
    notes.put(5, 60, "other event", "B n1")

    notes.put(5, 50, "second", "A n1")

    assert sorted(it.text for it in Notes(trace)) == ["first / second", "other event"]
    assert (notes.at(5).text, len(notes)) == ("first / second", 2)


@settings(max_examples=40, deadline=None)
@given(st.lists(st.tuples(st.integers(0, 1), st.sampled_from(["put", "remove", "settle"]), st.integers(0, 2))))
def test_only_a_text_that_its_user_could_see_disappears(actions: list[tuple[int, str, int]]) -> None:
    import tempfile

    with tempfile.TemporaryDirectory() as directory:
        trace, timeline, texts = Path(directory) / "t", stories.timeline(), set[str]()
        debuggers = Notes(trace), Notes(trace)
        for number, (who, action, at) in enumerate(actions):
            notes, old = debuggers[who], debuggers[who].at(at + 18)
            if action == "settle":
                notes.find_events(timeline)
                continue
            texts -= set(old.text.split(" / ") if old else ())
            if action == "put":
                texts.add(str(number))
                notes.put(at + 18, timeline.time_of(20 + who), str(number), what_of(timeline.event(20 + who * at)))
            else:
                notes.remove(at + 18)
            assert texts <= {text for it in Notes(trace) for text in it.text.split(" / ")}


def test_a_text_that_has_disappeared_from_the_file_gets_a_backup(trace: Path) -> None:
    ann, bob = Notes(trace), Notes(trace)
    ann.put(1, 10, "one")
    path_beside(trace).unlink()
    bob.put(2, 20, "two")

    assert "n1.log.notes.yaml.deleted-1" in ann.put(3, 30, "three")
    assert '"one"' in path_beside(trace).with_suffix(".yaml.deleted-1").read_text()
    assert is_notes(path_beside(trace).with_suffix(".yaml.deleted-1"))
    assert ann.put(4, 40) == ""


def test_a_text_in_the_users_directory_survives_a_newer_file_beside_the_trace(trace: Path) -> None:
    Notes(trace).put(1, 10, "old")
    path_in_user_folder(trace).parent.mkdir(parents=True)
    path_in_user_folder(trace).write_text(path_beside(trace).read_text().replace('"old"', '"mine"'))
    os.utime(path_in_user_folder(trace), (1, 1))

    Notes(trace).put(2, 20)

    assert Notes(trace).at(1).text == "mine / old"


def test_a_renamed_file_is_named_even_if_the_disk_is_full(trace: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    path_beside(trace).write_text("notes: [")
    notes = Notes(trace)
    read_only(monkeypatch, trace.parent)

    told = notes.put(1, 10, "new")

    assert ("damaged-1" in told, "Your notes are in" in told, notes.problem) == (True, True, "")


def test_a_text_gets_a_backup_if_another_debugger_writes_the_file_without_it(tmp_path: Path) -> None:
    first, second = Notes(tmp_path / "a.trace"), Notes(tmp_path / "a.trace")
    first.put(1, 1, "one")
    second.put(1, 1, "two")
    (tmp_path / "a.trace.notes.yaml").unlink()
    first.put(2, 2)

    told = second.put(3, 3)

    assert "deleted-1" in told
    assert "one / two" in (tmp_path / "a.trace.notes.yaml.deleted-1").read_text("utf-8")


def test_the_backup_of_private_notes_is_private(trace: Path) -> None:
    path_beside(trace).write_text("# Ask Bob.\nnotes: []\n")
    path_beside(trace).chmod(0o600)

    Notes(trace).put(1, 10, "first")

    assert [path.stat().st_mode & 0o777 for path in trace.parent.glob("*.edited-*")] == [0o600]


def test_damaged_notes_of_a_later_file_are_reported(tmp_path: Path) -> None:
    path_beside(tmp_path / "n2.log").write_text("[")

    assert open_notes([str(tmp_path / "n1.log"), str(tmp_path / "n2.log")]).problem


@pytest.mark.parametrize(
    ("rest", "reason"), [("", "a file for notes"), (',"unit":"clock","source":"etcd-log"', "isn't from a simulation")]
)
def test_a_trace_with_notes_in_the_user_folder_is_not_replaced(rest: str, reason: str, tmp_path: Path) -> None:
    trace = tmp_path / "a.trace"
    trace.write_text('{"raftlab_trace":1' + rest + "}\n")
    path_in_user_folder(trace).parent.mkdir(parents=True)
    path_in_user_folder(trace).touch()

    with pytest.raises(RaftlabError, match=reason), TraceWriter(trace, TraceHeader(VERSION)):
        pass


def test_a_link_does_not_hide_the_notes_of_its_trace(tmp_path: Path) -> None:
    trace, link = tmp_path / "a.trace", tmp_path / "latest"
    trace.write_text('{"raftlab_trace":1}\n')
    link.symlink_to(trace)
    path_beside(trace).touch()

    with pytest.raises(RaftlabError, match="a file for notes"), TraceWriter(link, TraceHeader(VERSION)):
        pytest.fail("raftlab must refuse before the run")


def test_notes_that_appear_during_a_run_are_named_as_the_reason(tmp_path: Path) -> None:
    trace = tmp_path / "a.trace"
    trace.write_text('{"raftlab_trace":1}\n')

    with pytest.raises(RaftlabError, match=r"for notes.*\n.*other-1"), TraceWriter(trace, TraceHeader(VERSION)):
        path_beside(trace).touch()
