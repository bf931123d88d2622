"""The debugger: notes and bookmarks, what the list is limited to, tabs that don't all fit, help by groups."""

from __future__ import annotations

import shutil
from collections.abc import Callable
from operator import attrgetter
from pathlib import Path

import pytest
from textual.events import Key, Paste

from raftlab.session import Opened, open_scenario, open_traces
from raftlab.session.notes import Note, Notes
from raftlab.tui.app import RaftlabApp
from raftlab.tui.debug import DebugScreen
from raftlab.tui.help import KeyHelp
from raftlab.tui.prompt import Prompt
from raftlab.tui.starting import debug_screen, watch_screen
from tests.tui.screens import a_trace, debugger, press_at_once, recorded, showing, words_in, words_on
from tests.tui.test_debug_breaks import screen_of, type_in


@pytest.fixture
def noted(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Callable[[], DebugScreen]:
    """Opens the debugger on a trace that stands in a directory of its own."""
    monkeypatch.setenv("RAFTLAB_STATE_DIR", str(tmp_path / "state"))
    return lambda: debug_screen(Opened(recorded(), [], []), [str(tmp_path / "run.trace")])


def notes_in(tmp_path: Path) -> list[Note]:
    return list(Notes(tmp_path / "run.trace"))


async def test_a_note_is_written_shown_and_there_when_the_trace_is_opened_again(
    noted: Callable[[], DebugScreen], tmp_path: Path
) -> None:
    async with showing(noted) as (app, pilot):
        screen_of(app).seek(40)
        await type_in(pilot, "a", "n4 leads from here")
        assert "The note is stored in run.trace.notes.yaml" in words_in(app, "#keys")
    assert notes_in(tmp_path) == [Note(40, recorded().time_of(40), "n4 leads from here", "BecameLeader n4")]

    async with showing(noted) as (app, pilot):
        await pilot.press("full_stop")
        assert screen_of(app).session.position == 40
        assert "n4 leads from here" in words_in(app, "#keys")
        assert "✎ n4 leads from here" in words_in(app, "#scene")
        assert "✎" in words_in(app, "#events")
        await pilot.press("home")
        assert "✎" in words_in(app, "#scale"), "where the playhead doesn't cover it"
        screen_of(app).tabs.bring("notes")
        await pilot.pause()
        assert "run.trace.notes.yaml" in words_in(app, "#detail").replace("\n", "").replace(" ", "")
        assert "n4 leads from here" in words_in(app, "#detail")


async def test_before_the_first_event_a_note_goes_to_the_first_event(
    noted: Callable[[], DebugScreen], tmp_path: Path
) -> None:
    async with showing(noted) as (app, pilot):
        await press_at_once(app, pilot, *"astart", "enter")
        await press_at_once(app, pilot, "left", *"a here", "enter")
        assert screen_of(app).session.position == 0
    assert [(note.position, note.text) for note in notes_in(tmp_path)] == [(0, "start here")]


@pytest.mark.parametrize("key", ["a", "k"])
async def test_no_note_is_made_after_the_trace_was_emptied(key: str, tmp_path: Path) -> None:
    path = a_trace(tmp_path)
    async with showing(lambda: debug_screen(open_traces([str(path)], None), [str(path)])) as (app, pilot):
        await app.workers.wait_for_complete()
        path.write_bytes(b"")
        await pilot.press(key)
        assert app.failure is None
        assert "has changed" in words_on(app)


async def test_bookmarks_come_and_go_and_are_stepped_through(noted: Callable[[], DebugScreen], tmp_path: Path) -> None:
    async with showing(noted) as (app, pilot):
        session = screen_of(app).session
        await pilot.press("k")
        assert session.position == 0
        await pilot.press("end", "k", "home", "full_stop", "full_stop", "full_stop")
        assert session.position == len(recorded()) - 1
        assert "no later note" in words_in(app, "#keys")
        await pilot.press("comma")
        assert session.position == 0
        await pilot.press("k")
    assert [note.position for note in notes_in(tmp_path)] == [len(recorded()) - 1]


async def test_notes_are_changed_deleted_and_gone_to_in_their_window(
    noted: Callable[[], DebugScreen], tmp_path: Path
) -> None:
    async with showing(noted) as (app, pilot):
        screen = screen_of(app)
        for position in (40, 50):
            screen.seek(position)
            await type_in(pilot, "a", f"at {position}")
        await pilot.press("k")
        assert "Press 'A' to edit or delete notes" in words_in(app, "#keys")
        await pilot.press("A")
        await pilot.pause()
        assert "at 40" in words_on(app)
        await pilot.press("enter")
        await pilot.pause()
        assert screen.session.position == 40

        await pilot.press("A", "down")
        await pilot.pause()
        await type_in(pilot, "e", "changed")
        await pilot.press("A", "d", "escape")
        assert [note.text for note in notes_in(tmp_path)] == ["changed"]


async def test_what_is_typed_in_a_note_that_is_there_comes_after_its_words(
    noted: Callable[[], DebugScreen], tmp_path: Path
) -> None:
    async with showing(noted) as (app, pilot):
        screen_of(app).seek(40)
        await type_in(pilot, "a", "first words")
        await pilot.press("a")
        await pilot.pause()
        await pilot.press("space", "m", "o", "r", "e", "enter")
        await pilot.pause()

    assert [note.text for note in notes_in(tmp_path)] == ["first words more"]


async def test_a_damaged_notes_file_is_told_when_the_trace_is_opened(
    noted: Callable[[], DebugScreen], tmp_path: Path
) -> None:
    (tmp_path / "run.trace.notes.yaml").write_text("notes:\n  - {event: one, at: 3}\n", "utf-8")
    async with showing(noted) as (app, pilot):
        await pilot.pause(0.4)

        shown = words_in(app, "#detail").replace("\n", "").replace(" ", "")
        assert "run.trace.notes.yaml:2:13" in shown
        assert "raftlabrenamesthisfile" in shown


async def test_a_run_without_a_file_says_how_long_its_notes_are_kept() -> None:
    async with showing(debugger) as (app, pilot):
        await pilot.press("n")
        await type_in(pilot, "a", "x")
        assert "when you leave" in words_in(app, "#keys")


async def test_the_list_is_limited_its_title_says_so_and_escape_lists_all() -> None:
    async with showing(debugger) as (app, pilot):
        screen = screen_of(app)
        await type_in(pilot, "l", "node n1 kind VoteGranted, VoteRefused")
        expected = [
            at
            for at, event in enumerate(recorded())
            if event.node == "n1" and type(event).__name__ in ("VoteGranted", "VoteRefused")
        ]
        title = words_in(app, "#events").split("\n")[0]
        assert "only kind VoteGranted, VoteRefused node n1" in title
        await pilot.press("down", "down")
        assert screen.session.position == expected[1]
        await pilot.press("up")
        assert screen.session.position == expected[0]

        await pilot.press("escape")
        await pilot.pause()
        assert words_in(app, "#events").split("\n")[0].strip() == ""
        assert screen.scans.listing is None


async def test_an_empty_answer_lists_all_and_a_mistake_is_told() -> None:
    async with showing(debugger) as (app, pilot):
        await type_in(pilot, "ampersand", "kind Vote")
        assert isinstance(app.screen, Prompt)
        assert "Did you mean VoteCounted or VoteGranted" in str(app.screen.query_one("#prompt-hint").render())
        await pilot.press("escape")
        await type_in(pilot, "l", "term 2")
        assert screen_of(app).scans.listing is not None
        await type_in(pilot, "l", "")
        assert screen_of(app).scans.listing is None


async def test_a_limit_and_the_noise_filter_hold_together() -> None:

    async with showing(debugger) as (app, pilot):
        await type_in(pilot, "l", "node n1")
        await pilot.press("h", "h")
        await pilot.pause()
        listing = screen_of(app).scans.listing
        assert listing is not None
        while listing.behind:
            listing.catch_up(0.1)

        expected = [at for at, it in enumerate(recorded()) if it.node == "n1" and it.importance() >= 2]
        assert list(listing.positions) == expected


async def test_all_details_have_room_and_a_click_shows_one() -> None:
    async with showing(debugger, (110, 30)) as (app, pilot):
        for name in ("diagnosis", "breaks", "watches", "notes", "space-time"):
            screen_of(app).tabs.bring(name)
            await pilot.pause()
        line = words_in(app, "#tabs")
        assert line.split() == [
            "diagnosis", "why", "node", "diff", "line", "breaks", "watches", "notes", "space-time"
        ]  # fmt: skip

        await pilot.click("#tabs", offset=(line.index("diff") + 1, 0))
        await pilot.pause()
        assert screen_of(app).tabs.front == "diff"


async def test_space_time_stands_among_the_tabs_and_a_click_goes_there() -> None:
    async with showing(debugger) as (app, pilot):
        screen = screen_of(app)
        screen.seek(60)
        await pilot.press("t")
        await pilot.pause()
        await pilot.pause()
        assert "n1" in words_in(app, "#space-time")
        await pilot.click("#space-time", offset=(4, 3))
        await pilot.pause()
        assert screen.session.position != 60


@pytest.mark.parametrize("size", [(140, 45), (90, 40)])
async def test_help_groups_keys_by_what_they_are_for(size: tuple[int, int]) -> None:
    async with showing(debugger, size) as (app, pilot):
        await pilot.press("question_mark")
        await pilot.pause()
        assert isinstance(app.screen, KeyHelp)
        found = ""
        for _ in range(12):
            found += words_on(app)
            await pilot.press("pagedown")
        for title in (
            "step",
            "run",
            "find",
            "important events",
            "watch and compare",
            "note",
            "see",
            "signs",
            "everywhere",
        ):
            assert f" {title} " in found.replace("\n", " "), title
        assert "run back to the previous breakpoint" in found
        assert "…" not in found, "a sentence is cut"
        assert "undo `u`, or go" in found
        titles = [group[0][0].text for group in app.screen._keys()]
        assert "keys" not in titles, "every key of the debugger has a group"


async def test_help_of_a_screen_without_groups_has_one_for_its_keys() -> None:
    async with showing(lambda: watch_screen(open_scenario("leader-crash"))) as (app, pilot):
        await pilot.press("question_mark")
        await pilot.pause()
        assert isinstance(app.screen, KeyHelp)
        keys = app.screen._keys()

    titles = {group[0][0].text: len(group) for group in keys}
    assert list(titles) == ["on this screen", "everywhere"]
    assert titles["on this screen"] > 8


def test_every_key_of_the_debugger_does_one_thing() -> None:
    from textual.binding import Binding

    from raftlab.tui.debug.keys import DEBUG_KEYS

    keys = [key for binding in DEBUG_KEYS if isinstance(binding, Binding) for key in binding.key.split(",")]
    assert len(keys) == len(set(keys))
    for binding in DEBUG_KEYS:
        assert isinstance(binding, Binding)
        name, _, rest = binding.action.partition("(")
        owner, _, method = name.rpartition(".")
        assert hasattr(RaftlabApp if owner == "app" else DebugScreen, f"action_{method}"), name
        if name == "do":
            assert callable(attrgetter(rest.split("'")[1])(debugger())), rest


async def test_a_note_says_when_it_belongs_to_another_event(noted: Callable[[], DebugScreen], tmp_path: Path) -> None:
    Notes(tmp_path / "run.trace").put(40, recorded().time_of(40), "why?", "BecameLeader n9")

    async with showing(noted) as (app, pilot):
        await pilot.press("full_stop")
        assert "(written for BecameLeader n9)" in words_in(app, "#scene")
        assert "(written for BecameLeader n9)" in words_in(app, "#keys")


async def test_a_note_keeps_all_lines_that_are_pasted(noted: Callable[[], DebugScreen], tmp_path: Path) -> None:
    async with showing(noted) as (app, pilot):
        screen_of(app).seek(40)
        await pilot.press("a")
        app.post_message(Paste("line one\r\nline two\n"))
        await pilot.pause()
        await pilot.press("enter")

    assert [note.text for note in notes_in(tmp_path)] == ["line one line two"]


async def test_a_note_that_did_not_fit_on_the_disk_is_saved_at_the_end(
    noted: Callable[[], DebugScreen], tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    def full(*_: object) -> None:
        raise OSError(None, "the disk is full")

    async with showing(noted) as (app, pilot):
        with monkeypatch.context() as patch:
            patch.setattr("raftlab.session.notes.file.change_file", full)
            await pilot.press("n", "k")
        assert "the disk is full" in words_in(app, "#keys")

    assert len(notes_in(tmp_path)) == 1


async def test_a_note_says_when_it_is_from_another_run(noted: Callable[[], DebugScreen], tmp_path: Path) -> None:
    event = recorded().event(40)
    Notes(tmp_path / "run.trace").put(40, event.at_us + 1, "why?", f"{type(event).__name__} {event.node}")

    async with showing(noted) as (app, pilot):
        await pilot.press("full_stop")
        assert "(written for" in words_in(app, "#scene")
        await pilot.press("a", "x", "enter")

    assert sorted(it.text for it in Notes(tmp_path / "run.trace")) == ["why?", "x"]


async def test_a_typed_joiner_stays_in_the_note(noted: Callable[[], DebugScreen], tmp_path: Path) -> None:
    async with showing(noted) as (app, pilot):
        await pilot.press("n", "a", "x")
        app.post_message(Key("zero_width_non_joiner", "\u200c"))
        await pilot.press("y", "enter")

    assert [it.text for it in notes_in(tmp_path)] == ["x\u200cy"]


def test_a_folder_opens_with_the_notes_of_its_log_file(tmp_path: Path) -> None:
    log = shutil.copy(Path(__file__).parents[1] / "data/etcd/part_leader3-zap/n1.log", tmp_path)
    Notes(Path(log)).put(0, 0, "Why?")

    screen = debug_screen(open_traces([str(tmp_path)]), [str(tmp_path)])

    assert [it.text for it in screen.workbench.notes] == ["Why?"]
