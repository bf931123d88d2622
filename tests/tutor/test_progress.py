"""Progress: kept after every step, whole or not at all; a damaged file is moved aside and said so."""

from __future__ import annotations

import os
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from unittest.mock import patch

import pytest
from click.testing import CliRunner

from raftlab.cli import main
from raftlab.core.errors import LessonError
from raftlab.files import state_directory
from raftlab.tutor import Progress
from raftlab.tutor.progress import FirstTry, LessonRecord, StepRecord


def test_what_is_kept_comes_back(tmp_path: Path) -> None:
    path = tmp_path / "deep" / "progress.json"
    progress = Progress(path)
    progress.move_to("quorum-math", "stop-it")
    progress.finish_step("quorum-math", "majority", StepRecord(tries=2, hints=1, shown=True, credit=0))
    progress.finish_lesson("quorum-math")

    again = Progress(path)

    record = {"majority": StepRecord(tries=2, hints=1, shown=True, credit=0)}
    assert again.lessons == {"quorum-math": LessonRecord(record, "stop-it", True)}
    assert again.notice == ""
    assert [each.name for each in path.parent.iterdir()] == ["progress.json"], "no neighbour is left behind"


def test_a_lesson_done_again_keeps_the_better_credit() -> None:
    progress = Progress()
    progress.finish_step("a", "one", StepRecord(credit=3))
    progress.finish_step("a", "one", StepRecord(tries=2, credit=1))

    assert progress.lesson("a").steps["one"].credit == 3

    progress.finish_step("a", "one", StepRecord(credit=4))
    assert progress.lesson("a").steps["one"].credit == 4


def test_export_and_import_are_a_copy_of_the_file(tmp_path: Path) -> None:
    here, there = tmp_path / "here" / "progress.json", tmp_path / "there.json"
    Progress(here).finish_lesson("a")
    there.write_bytes(here.read_bytes())

    assert Progress(there).lesson("a").done


@pytest.mark.parametrize("content", [b"", b"{", b"\x00\xff", b'{"raftlab_progress": 1, "lessons": {"a": 3}}', b"[]"])
def test_a_damaged_file_is_moved_aside_and_said(tmp_path: Path, content: bytes) -> None:
    path = tmp_path / "progress.json"
    path.write_bytes(content)

    progress = Progress(path)
    assert "was damaged" in progress.notice
    assert "progress.json.damaged-1" in progress.notice
    assert progress.lessons == {}
    progress.finish_lesson("a")

    assert (tmp_path / "progress.json.damaged-1").read_bytes() == content
    assert Progress(path).lesson("a").done
    path.write_bytes(b"again")
    Progress(path)
    assert (tmp_path / "progress.json.damaged-2").read_bytes() == b"again"


def test_two_learners_at_once_keep_what_both_have_done(tmp_path: Path) -> None:
    path = tmp_path / "progress.json"
    one, other = Progress(path), Progress(path)
    one.finish_step("a", "first", StepRecord(credit=3))
    other.finish_step("a", "first", StepRecord(tries=1, credit=2))
    other.finish_step("a", "second", StepRecord(credit=1))
    one.move_to("a", "first")
    other.move_to("a", "second")
    one.finish_lesson("b")

    record = Progress(path).lesson("a")
    assert {name: step.credit for name, step in record.steps.items()} == {"first": 3, "second": 1}
    assert (record.at, Progress(path).lesson("b").done) == ("second", True)
    assert one.lessons == Progress(path).lessons


@pytest.mark.parametrize("when", ["before", "during"])
def test_a_newer_file_is_left_alone(tmp_path: Path, when: str) -> None:
    path = tmp_path / "progress.json"
    newer = '{"raftlab_progress": 2, "lessons": {}}'
    if when == "before":
        path.write_text(newer)
    progress = Progress(path)
    path.write_text(newer)

    progress.finish_lesson("a")

    assert "newer version of raftlab" in progress.notice
    assert path.read_text() == newer


def test_a_file_that_is_deleted_while_somebody_learns_is_written_again_as_a_whole(tmp_path: Path) -> None:
    path = tmp_path / "progress.json"
    progress = Progress(path)
    progress.finish_lesson("a")
    path.unlink()
    progress.finish_lesson("b")

    assert list(Progress(path).lessons) == ["a", "b"]


def test_a_place_that_cannot_be_written_is_said_and_the_lesson_goes_on(tmp_path: Path) -> None:
    (tmp_path / "file").write_text("no folder")
    progress = Progress(tmp_path / "file" / "progress.json")

    progress.finish_lesson("a")

    assert "won't save" in progress.notice
    assert progress.lesson("a").done


def test_a_failure_while_writing_leaves_the_old_file_whole(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    path = tmp_path / "progress.json"
    progress = Progress(path)
    progress.finish_lesson("a")
    before = path.read_bytes()

    def full(*_: object) -> None:
        raise OSError(28, "No space left on device")

    monkeypatch.setattr(os, "fsync", full)
    progress.finish_lesson("b")

    assert "the disk is full" in progress.notice
    assert path.read_bytes() == before
    assert [each.name for each in tmp_path.iterdir()] == ["progress.json"]
    monkeypatch.undo()
    progress.save()
    assert progress.notice == ""


def test_the_state_directory_can_be_chosen(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("RAFTLAB_STATE_DIR", str(tmp_path / "mine"))
    assert state_directory() == tmp_path / "mine"
    Progress.open().finish_lesson("a")
    assert (tmp_path / "mine" / "progress.json").exists()

    monkeypatch.delenv("RAFTLAB_STATE_DIR")
    assert state_directory().name == "raftlab"


def test_a_newer_file_can_have_any_shape_and_a_very_deep_one_is_damaged(tmp_path: Path) -> None:
    path = tmp_path / "progress.json"
    for text, notice in (
        ('{"raftlab_progress": 2, "lessons": []}', "newer version of raftlab"),
        ('{"x":' + "[" * 99_999, "was damaged"),
    ):
        path.write_text(text)

        assert notice in Progress(path).notice


def test_import_and_reset_save_all_lessons_at_once(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    other = Progress(tmp_path / "other.json")
    other.finish_lesson("commit")
    other.finish_lesson("disks")
    progress = Progress()
    saved = []
    monkeypatch.setattr(progress, "save", lambda: saved.append([it.done for it in progress.lessons.values()]))

    progress.add(tmp_path / "other.json")
    progress.reset(["commit", "disks"])

    assert saved == [[True, True], [False, False]]


def test_progress_is_not_read_from_a_device(tmp_path) -> None:
    (tmp_path / "progress.json").symlink_to("/dev/null")

    assert "not a normal file" in Progress(tmp_path / "progress.json").notice


@pytest.mark.parametrize("field", ["done", "was_reset"])
@pytest.mark.parametrize("is_ours", [True, False])
def test_a_merge_keeps_a_mark_that_only_one_record_has(field: str, is_ours: bool) -> None:
    ours = LessonRecord(**{field: is_ours})
    ours.add(LessonRecord(**{field: not is_ours}))

    assert getattr(ours, field)


@pytest.mark.parametrize(("their_steps", "at"), [("c", "ours"), ("cd", "ours"), ("cde", "theirs")])
def test_a_merge_moves_the_learner_only_to_a_record_with_more_steps(their_steps: str, at: str) -> None:
    record = LessonRecord(dict.fromkeys("ab", StepRecord()), "ours")

    record.add(LessonRecord(dict.fromkeys(their_steps, StepRecord()), "theirs"))

    assert record.at == at


def test_an_import_into_a_damaged_progress_file_succeeds(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("RAFTLAB_STATE_DIR", str(tmp_path))
    (tmp_path / "progress.json").write_text("{")
    (tmp_path / "good.json").write_text('{"raftlab_progress":1,"lessons":{"elections":{"done":true}}}')

    result = CliRunner().invoke(main, ["progress", "import", str(tmp_path / "good.json")])

    assert (result.exit_code, "was damaged" in result.stderr, "has added" in result.stdout) == (0, True, True)


def test_progress_returns_if_another_learner_has_replaced_a_damaged_file(tmp_path: Path) -> None:
    path = tmp_path / "progress.json"
    ann, bob = Progress(path), Progress(path)
    ann.finish_step("a", "one", StepRecord())
    path.write_text("{")

    bob.move_to("a", "other")
    ann.move_to("a", "two")

    assert list(Progress(path).lesson("a").steps) == ["one"]
    Progress(path).reset(["a"])
    ann.move_to("b", "one")
    assert not Progress(path).lesson("a").steps


def test_a_merge_keeps_the_exam_hints_of_both_records() -> None:
    record = LessonRecord(hinted={"ours"})

    record.add(LessonRecord(hinted={"theirs"}))

    assert record.hinted == {"ours", "theirs"}


@pytest.mark.parametrize(("hinted", "was_reset"), [({"lock"}, True), (set(), False)])
def test_a_reset_leaves_a_mark_if_it_deletes_an_exam_hint(hinted: set[str], was_reset: bool) -> None:
    record = LessonRecord(hinted=hinted)

    record.clear()

    assert record == LessonRecord(was_reset=was_reset)


def test_an_export_can_go_into_an_empty_file(tmp_path: Path) -> None:
    (path := tmp_path / "empty.json").touch()
    progress = Progress()
    progress.finish_lesson("a")

    progress.export(path)

    assert Progress(path).lesson("a").done


@pytest.mark.parametrize("verb", ["add", "export"])
def test_an_exported_file_from_a_newer_version_is_refused_and_stays(tmp_path: Path, verb: str) -> None:
    newer = '{"raftlab_progress": 2, "lessons": {}}'
    (path := tmp_path / "newer.json").write_text(newer)

    with pytest.raises(LessonError, match="newer version of raftlab"):
        getattr(Progress(), verb)(path)

    assert path.read_text() == newer


def test_progress_that_could_not_be_written_is_not_saved(tmp_path: Path) -> None:
    progress = Progress(tmp_path / "folder" / "progress.json")
    (tmp_path / "folder").write_text("a file")

    progress.finish_lesson("commit")

    assert not progress.is_saved


def test_an_export_has_the_current_step_even_if_no_step_is_finished(tmp_path: Path) -> None:
    progress = Progress()
    progress.move_to("lesson", "step")
    progress.export(tmp_path / "out.json")
    assert Progress(tmp_path / "out.json").lesson("lesson").at == "step"


@pytest.mark.parametrize("error", [OSError(5, "bad disk"), OSError("bad disk")])
def test_a_failed_save_gives_its_reason(error: OSError, tmp_path: Path) -> None:
    progress = Progress(tmp_path / "a.json")
    with patch("raftlab.tutor.progress.change_file", side_effect=error):
        progress.finish_lesson("lesson")
    assert progress.notice.endswith("a.json: bad disk")


@pytest.mark.parametrize("is_right", [False, True])
def test_a_merge_keeps_the_worse_first_try(is_right: bool) -> None:
    record = LessonRecord(first_tries={"lock": FirstTry("1", is_right)})

    record.add(LessonRecord(first_tries={"lock": FirstTry("2", not is_right)}))

    assert not record.first_tries["lock"].right


@pytest.mark.parametrize("hinted", [set(), {"door"}])
def test_only_a_new_hint_makes_an_exam_result_worse(hinted: set[str]) -> None:
    own = LessonRecord(first_tries={"door": FirstTry("a", right=True)}, hinted=hinted)

    assert own.loses_by(LessonRecord(hinted={"door"})) == (not hinted)


def test_backups_at_the_same_time_get_different_names(tmp_path: Path) -> None:
    progress = Progress(tmp_path / "progress.json")

    with ThreadPoolExecutor(4) as pool:
        assert len(set(pool.map(progress.keep_copy, ["reset"] * 8))) == 8
