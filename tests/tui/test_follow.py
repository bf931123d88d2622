"""Files that grow while the debugger looks at them."""

from __future__ import annotations

import gzip
import shutil
import threading
from contextlib import nullcontext
from pathlib import Path
from types import SimpleNamespace

import pytest
from click.testing import CliRunner

from raftlab.cli import main
from raftlab.core.errors import TraceError
from raftlab.session import following as following_module
from raftlab.session import open_traces
from raftlab.session.following import Following, same_place
from raftlab.tui.starting import debug_screen
from tests.importers.recordings import COPY, logs
from tests.tui.screens import WIDE, showing, words_on

LINES = 60


def halves(folder: Path) -> tuple[list[Path], list[bytes]]:
    """The copy's logs with only their first half written, and what is still to come."""
    paths, rest = [], []
    for log in logs(COPY):
        lines = log.read_bytes().splitlines(keepends=True)
        cut = len(lines) // 2
        paths.append(folder / log.name)
        paths[-1].write_bytes(b"".join(lines[:cut]))
        rest.append(b"".join(lines[cut:]))
    return paths, rest


def grow(paths: list[Path], rest: list[bytes]) -> None:
    for path, more in zip(paths, rest, strict=True):
        with path.open("ab") as file:
            file.write(more)


def test_logs_that_grow_are_read_anew_and_the_rest_costs_nothing(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(following_module, "_REST", 0)  # while it rests, it finds nothing new in any case
    paths, rest = halves(tmp_path)
    names = [str(path) for path in paths]
    following = Following(names, None, open_traces(names))

    assert following.look() is None
    before = len(following.opened.timeline)
    grow(paths, rest)
    found = following.look()

    assert found is not None
    assert len(found.timeline) == len(open_traces(names).timeline) > before
    assert following.look() is None


def test_after_reading_for_long_it_rests_four_times_as_long(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    (tmp_path / "n1.log").write_bytes(b"")
    opened = open_traces([str(logs(COPY)[0])])
    following = Following([str(tmp_path)], None, opened)
    clock_s = 100.0

    def read(paths: object, kind: object, **_: object) -> object:
        nonlocal clock_s
        clock_s += 2.0
        return opened

    monkeypatch.setattr(following_module, "monotonic", lambda: clock_s)
    monkeypatch.setattr(following_module, "open_traces", read)
    found = []
    for number in range(12):
        (tmp_path / "n1.log").write_bytes(b"x" * (number + 1))
        found.append(following.look() is not None)
        clock_s += 1.0
    (tmp_path / "n1.log.notes.yaml").write_bytes(b"notes")
    clock_s += 100.0

    assert found == [True, *[False] * 7, True, *[False] * 3]
    assert following.look() is not None, "what came while it rested"
    clock_s += 100.0
    assert following.look() is None, "notes beside the logs are no logs"


def test_an_event_without_a_line_is_found_by_its_kind_and_time() -> None:
    timeline = open_traces([str(log) for log in logs(COPY)]).timeline
    ours = timeline.fork(200)

    assert [same_place(at, ours, ours) for at in (-1, 0, 7, 200)] == [-1, 0, 7, 200]
    assert same_place(200, timeline, timeline.fork(-1)) == -1


def test_a_place_is_found_again(tmp_path: Path) -> None:
    paths, rest = halves(tmp_path)
    names = [str(path) for path in paths]
    old = open_traces(names).timeline
    grow(paths, rest)
    new = open_traces(names).timeline

    for position in range(len(old)):
        place = same_place(position, old, new)
        if old.origin(position) is not None:
            assert new.origin(place) == old.origin(position)
            assert type(new.event(place)) is type(old.event(position))


def test_a_trace_of_ours_goes_on_where_it_ended(tmp_path: Path) -> None:
    whole = tmp_path / "whole.trace"
    from raftlab.trace.writer import TraceWriter

    timeline = open_traces([str(path) for path in logs(COPY)]).timeline
    with TraceWriter(whole, timeline.header) as writer:
        for position, event in enumerate(timeline):
            writer.append(event, timeline.origin(position))
    lines = whole.read_bytes().splitlines(keepends=True)
    growing = tmp_path / "growing.trace"
    growing.write_bytes(b"".join(lines[:100]))
    following = Following([str(growing)], None, open_traces([str(growing)]))

    with growing.open("ab") as file:
        file.write(b"".join(lines[100:]))

    assert following.look() is following.opened
    assert len(following.opened.timeline) == len(timeline)
    assert following.look() is None


def test_standard_input_is_read_once() -> None:
    opened = open_traces([str(logs(COPY)[0])])

    with pytest.raises(TraceError, match="standard input"):
        Following(["-"], None, opened)


@pytest.mark.parametrize("at_end", [True, False])
async def test_the_screen_goes_along_only_at_the_end(at_end: bool, tmp_path: Path) -> None:
    paths, rest = halves(tmp_path)
    names = [str(path) for path in paths]
    opened = open_traces(names)
    screen = debug_screen(opened, names, Following(names, None, opened))
    async with showing(lambda: screen, WIDE) as (app, pilot):
        await pilot.press("end" if at_end else "home", "right")
        assert "following" in words_on(app)
        before, position = len(screen.session.timeline), screen.session.position
        grow(paths, rest)
        for _ in range(60):
            await pilot.pause(0.1)
            if len(screen.session.timeline) > before:
                break

        await pilot.pause()
        length = len(screen.session.timeline)
        assert length > before
        assert screen.session.position == (length - 1 if at_end else position)


@pytest.mark.parametrize("in_folder", [False, True])
@pytest.mark.parametrize("how", ["moved", "renamed", "emptied", "zeros", "overlap", "replaced"])
@pytest.mark.sample
def test_log_rotation_loses_no_event_and_repeats_none(
    how: str, in_folder: bool, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(following_module, "_REST", 0)
    (tmp_path / "logs").mkdir()
    paths, rest = halves(tmp_path / "logs")
    names = [str(tmp_path / "logs")] if in_folder else [str(path) for path in paths]
    following = Following(names, None, open_traces(names))
    log, old, before = paths[0], paths[0].read_bytes(), len(following.opened.timeline)
    if how in ("moved", "renamed", "replaced"):
        log.rename(log.with_name(f"{log.name}.1") if how == "renamed" else tmp_path / "away")
    else:
        log.write_bytes(b"")

    assert len((following.look() or following.opened).timeline) == before
    starts = {"zeros": bytes(len(old)), "overlap": b"".join(old.splitlines(keepends=True)[-5:]), "replaced": old}
    log.write_bytes(starts.get(how, b""))
    grow(paths, rest)
    found = following.look()

    assert found is not None
    assert list(found.timeline) == list(open_traces([str(path) for path in logs(COPY)]).timeline)
    assert [it.file for it in found.files] == [str(path) for path in paths]


@pytest.mark.parametrize("in_folder", [False, True])
@pytest.mark.parametrize("ending", ["", ".gz"])
def test_two_rotations_between_two_looks_lose_no_event(ending: str, in_folder: bool, tmp_path: Path) -> None:
    paths, rest = halves(tmp_path)
    names, log = [str(tmp_path)] if in_folder else [str(path) for path in paths], paths[0]
    following = Following(names, None, open_traces(names))
    *missed, rest[0] = rest[0].splitlines(keepends=True)

    log.rename(f"{log}.2")
    Path(f"{log}.1{ending}").write_bytes((gzip.compress if ending else bytes)(b"".join(missed)))
    grow(paths, rest)

    found = following.look()
    assert list(found.timeline) == list(open_traces([str(path) for path in logs(COPY)]).timeline)
    assert [it.file for it in found.files] == [str(path) for path in paths], "a second file can look like a clock jump"


@pytest.mark.parametrize("is_packed", [False, True])
def test_attach_saves_what_it_has_read_although_a_file_is_gone(
    is_packed: bool, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    first, log, trace = logs(COPY)[0], tmp_path / "n2.log", str(tmp_path / "a.trace")
    data = logs(COPY)[1].read_bytes()
    log.write_bytes(gzip.compress(data) if is_packed else data)
    whole = list(open_traces([str(first), str(log)]).timeline)
    monkeypatch.setattr("raftlab.cli.etcd_live.Attached", lambda _: nullcontext(SimpleNamespace(file=first, unseen=[])))
    monkeypatch.setattr("raftlab.cli.etcd_live._print_events", lambda news, *_: (log.unlink(), news()))

    result = CliRunner().invoke(main, ["etcd", "attach", "--endpoints=a:1", "--seconds=0", "-o", trace, str(log)])

    assert result.exit_code == 0
    assert list(open_traces([trace]).timeline) == whole
    assert result.output.count("keeps the events") == is_packed


async def test_a_note_and_the_mark_stay_at_their_event_while_the_files_grow(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(following_module, "_REST", 0)
    names = [str(shutil.copy(log, tmp_path)) for log in logs(COPY)]
    lines = Path(names[1]).read_bytes().splitlines(keepends=True)
    Path(names[1]).write_bytes(b"".join(lines[:LINES]))
    opened = open_traces(names)
    following, position = Following(names, None, opened), len(opened.timeline) - 20
    screen = debug_screen(opened, names, following)
    async with showing(lambda: screen, WIDE) as (_, pilot):
        screen.seek(position)
        await pilot.press("m", "a", "x")
        grow([Path(names[1])], [b"".join(lines[LINES:])])
        while following.opened is opened:
            await pilot.pause(0.1)
        await pilot.pause(0.1)
        await pilot.press("enter")
        while screen.session.timeline is opened.timeline:
            await pilot.pause(0.1)

        (note,) = screen.workbench.notes
        assert note.position == screen.workbench.mark == screen.session.position != position
        assert screen.session.timeline.origin(note.position) == opened.timeline.origin(position)


async def test_a_long_reading_is_in_the_title_and_does_not_keep_the_program_alive(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    names = [str(path) for path in halves(tmp_path)[0]]
    opened, readers, is_over = open_traces(names), [], threading.Event()
    monkeypatch.setattr(
        Following, "look", lambda _: readers.append(threading.current_thread()) or (is_over.wait() and None)
    )
    screen = debug_screen(opened, names, Following(names, None, opened))
    try:
        async with showing(lambda: screen, (200, 45)) as (app, pilot):
            screen._follow.look()
            while not readers:
                await pilot.pause()
            screen._follow.look()
            await pilot.pause()

            assert readers[0].daemon
            assert "reading new lines" in words_on(app)
    finally:
        is_over.set()


@pytest.mark.parametrize("fails_in_loading", [False, True])
async def test_the_title_says_without_a_key_that_following_has_stopped(fails_in_loading: bool, tmp_path: Path) -> None:
    path = str(tmp_path / "run.trace")
    CliRunner().invoke(main, ["run", "leader-crash", "--until", "1s", "-o", path])
    opened = open_traces([path])
    screen = debug_screen(opened, [path], following=Following([path], None, opened))
    async with showing(lambda: screen, WIDE) as (app, pilot):
        opened.loader.load()
        if fails_in_loading:
            screen.session.timeline.failure = TraceError("the file has changed")
        else:
            CliRunner().invoke(main, ["run", "leader-crash", "--until", "2s", "-o", path])

        screen._follow.look()
        await pilot.pause()

        assert "no longer following" in words_on(app)


async def test_the_title_warns_if_a_rotation_can_hide_lines(tmp_path: Path) -> None:
    paths, rest = halves(tmp_path)
    names = [str(path) for path in paths]
    opened = open_traces(names)
    screen = debug_screen(opened, names, Following(names, None, opened))
    async with showing(lambda: screen, (80, 24)) as (app, pilot):
        paths[0].write_bytes(rest[0])
        screen._follow._take(screen._follow._read())
        await pilot.pause()

        assert "lines can be missing" in words_on(app)


@pytest.mark.sample
@pytest.mark.parametrize("is_new_file_late", [False, True])
@pytest.mark.parametrize("endings", [(".2", ".1"), (".2", ".3"), (".b", ".c")])
def test_missed_files_invent_no_event_if_the_file_before_them_is_gone(
    endings: tuple[str, str], is_new_file_late: bool, tmp_path: Path
) -> None:
    paths, rest = halves(tmp_path)
    names, log = [str(tmp_path)], paths[0]
    following = Following(names, None, open_traces(names))
    lines = rest[0].splitlines(keepends=True)

    log.unlink()
    for ending, missed in zip(endings, (lines[:30], lines[30:60]), strict=True):
        Path(f"{log}{ending}").write_bytes(b"".join(missed))
    if is_new_file_late:
        following.read()
    grow(paths, [b"".join(lines[60:]), *rest[1:]])

    expected = names if ".b" in endings else [str(path) for path in logs(COPY)]
    assert list(following.read().timeline) == list(open_traces(expected).timeline)


def test_an_older_file_or_another_node_takes_no_rotated_line_away(tmp_path: Path) -> None:
    n1, *others = logs(COPY)
    names, lines = [str(tmp_path)], n1.read_bytes().splitlines(keepends=True)
    (log := tmp_path / n1.name).write_bytes(b"".join(lines[100:200]))
    following = Following(names, None, open_traces(names))

    log.write_bytes(b"".join(lines[200:]))
    Path(f"{log}.1").write_bytes(b"".join(lines[:100]))
    for other in others:
        shutil.copy(other, tmp_path)

    assert list(following.read().timeline) == list(open_traces([str(path) for path in logs(COPY)]).timeline)


async def test_after_a_rotation_a_search_does_not_trust_the_line_numbers(tmp_path: Path) -> None:
    paths, _ = halves(tmp_path)
    names = [str(path) for path in paths]
    opened = open_traces(names)
    screen = debug_screen(opened, names, Following(names, None, opened))
    async with showing(lambda: screen, WIDE) as (app, pilot):
        paths[0].write_bytes(b"zzz\n" * 200)
        screen._follow._take(screen._follow._read())
        await pilot.press("home", "/", *"zzz", "enter")
        await pilot.pause()

        assert "raftlab searches only the event sentences" in words_on(app)
