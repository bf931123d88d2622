"""The debugger's screen. It owns the widgets, and the objects that handle each group of keys."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from operator import attrgetter
from typing import ClassVar, Final

from msgspec.structs import replace
from textual.binding import BindingType
from textual.containers import Horizontal, Vertical
from textual.screen import Screen
lazy from textual.app import ComposeResult

from raftlab.core.errors import RaftlabError, TraceError
from raftlab.language import tr, tr_count
from raftlab.session.debug.breakpoints import example_node
from raftlab.session.debug.criteria import Criteria, parse_criteria
from raftlab.session.debug.diagnosed_picture import DebugScenes
from raftlab.session.debug.scans import DebugScans
from raftlab.session.debug.shown_state import shown_state
from raftlab.session.debug.view import FILTERS, DebugView
from raftlab.session.debug.workbench import Workbench
from raftlab.tui.app import RaftlabApp
from raftlab.tui.bars import TabLine, TitleLine
from raftlab.tui.debug.background import Background
from raftlab.tui.debug.breaks import BreakKeys
from raftlab.tui.debug.diagnosing import LONGEST, Diagnosing
from raftlab.tui.debug.event_list import EventList
from raftlab.tui.debug.keys import DEBUG_KEYS, NEXT_BROKEN_RULE, NEXT_FAULT, ONLY_IN_WIDE_WINDOW
from raftlab.tui.debug.moves import Moves
from raftlab.tui.debug.notes import NoteKeys
from raftlab.tui.debug.picture import ClusterView, second_line
from raftlab.tui.debug.searches import Searches
from raftlab.tui.debug.tabs import Tabs
from raftlab.tui.debug.time_scale import TimeScale
from raftlab.tui.debug.title import show_title
from raftlab.tui.debug.watches import WatchKeys
from raftlab.tui.keys import KeyLine
from raftlab.tui.modal import is_open
from raftlab.tui.pane import Pane
from raftlab.tui.playing import FRAMES, Playing
from raftlab.tui.prompt import Prompt
from raftlab.tui.scene_view import SceneView
from raftlab.tui.space_time import SpaceTime
lazy from raftlab.scene.scene import Scene
lazy from raftlab.session import Lane, Opened, Session
lazy from raftlab.session.debug.what_if import without
lazy from raftlab.session.following import Following, same_place
lazy from raftlab.session.notes import Notes
lazy from raftlab.tui.compare import CompareScreen
lazy from raftlab.tui.follow import LOOK_EVERY_S, Follow
lazy from raftlab.tui.histories import HistoriesScreen
lazy from raftlab.tui.watch import WatchScreen

WIDE: Final = 110
"""The smallest width that shows the list beside the picture."""
LOAD_AFTER_S: Final = 0.25
"""The rest of a large trace starts loading after this delay, so that the screen can first show some events."""


class DebugScreen(Screen[None]):
    """Lets the user step through the events of `session`.

    If the events come from files, `opened` has the reports on these files, and `notes` has the user's notes.
    `following` reads new lines while the files grow.
    """

    BINDINGS: ClassVar[list[BindingType]] = DEBUG_KEYS
    HORIZONTAL_BREAKPOINTS = [(0, "-narrow"), (WIDE, "-wide")]
    VERTICAL_BREAKPOINTS = [(0, "-low"), (28, "-middle"), (38, "-high")]

    def __init__(
        self,
        session: Session,
        opened: Opened | None = None,
        title: str = "",
        notes: Notes | None = None,
        following: Following | None = None,
        speed: float = 1 / 4,
    ) -> None:
        super().__init__()
        timeline = session.timeline
        broken = {it.position for it in opened.broken} if opened is not None else ()
        self.session = session
        self.opened, self._title = opened, title or session.lane.title
        self.workbench = Workbench(timeline, timeline.header.nodes, broken, notes)
        self.scans = DebugScans(self.workbench)
        self.playing = Playing(self, session, self.show_frame, speed)
        self.moves, self.searches, self.tabs = Moves(self), Searches(self), Tabs(self)
        self.breaks, self.watches, self.notes = BreakKeys(self), WatchKeys(self), NoteKeys(self)
        self.diagnosing = Diagnosing(self, self._title)
        self._background, self._scenes = Background(self), DebugScenes()
        self.following = following
        self._follow = None if following is None else Follow(self, following)
        self._message = ""
        self._frames = 0
        self._known_length = len(timeline)  # The trace had this many events when the screen last took it.
        self._drawn_position = session.position  # If the trace file changes, the screen stays at this position.
        self._is_first_drawing = True
        self._has_whole_trace = False  # The work that needs the whole trace, such as the diagnosis, has begun.

    def compose(self) -> ComposeResult:
        yield TitleLine(id="title")
        with Horizontal(id="body"):
            yield EventList(self.seek, id="events")
            with Vertical(id="stage"):
                yield ClusterView(id="scene")
                yield TabLine(self.tabs.bring, id="tabs")
                detail = Pane(id="detail")
                detail.scroll_key = "ctrl+"
                yield detail
                yield SpaceTime(self.seek, id="space-time")
        yield TimeScale(self.seek, id="scale")
        yield KeyLine(id="keys")

    def on_mount(self) -> None:
        if isinstance(self.app, RaftlabApp):
            self.app.at_hang_up.insert(0, self.notes.save)
            if self.following is not None:
                self.app.at_hang_up.append(self.following.close)
        self.set_timer(LOAD_AFTER_S, self._load)
        if self._follow is not None:
            self.set_interval(LOOK_EVERY_S, self._follow.look)

    def on_unmount(self) -> None:
        lines = self.notes.save()
        if isinstance(self.app, RaftlabApp):
            self.app.unsaved += lines

    def on_resize(self) -> None:
        self.call_after_refresh(self.update_views)

    on_screen_resume = on_resize

    def on_screen_suspend(self) -> None:
        self.playing.is_on = False
        self.playing.follow()

    def key_label(self, action: str) -> str | None:
        """Return the label of a key in the last line, "" for the default label, or None to hide the key.

        If a rule is broken, `i` takes the place of `f`. A narrow window needs the room for `tab`.
        """
        if self.has_class("-narrow") and action in ONLY_IN_WIDE_WINDOW:
            return None
        if action in (NEXT_FAULT, NEXT_BROKEN_RULE):
            marks = self.scans.event_index.overview.marks
            is_broken = bool(self.opened and self.opened.broken) or any(it.kind == "broken" for it in marks)
            return "" if action == (NEXT_BROKEN_RULE if is_broken else NEXT_FAULT) else None
        return ""

    def symbols(self) -> Iterator[tuple[str, str]]:
        """Yield this screen's own symbols for the help window, each with its meaning."""
        yield "─ n1 ─", tr("on the time scale: n1 leads")
        yield "──────", tr("on the time scale: no known leader")
        yield "▼ / !", tr("on the time scale: the current time, a network cut, a broken rule")
        if self.session.timeline.header.is_own_raft:
            yield tr("filled"), tr("the node's commit index has reached this entry")
            yield tr("dashed"), tr("the node's commit index hasn't reached this entry")

    @property
    def example_node(self) -> str:
        """The name of a node for the examples in a prompt."""
        return example_node(self.workbench.watches.nodes)

    def unused_keys(self) -> list[str]:
        """Return the keys that the help window leaves out, because they work only in a simulation."""
        return [] if self.session.lane.can_fork else ["K", "w"]

    def _load(self) -> None:
        """Start loading the rest of a large trace. If the file with the notes has a problem, show that problem."""
        if self.workbench.notes.problem:
            self.tabs.bring("notes")
            self.say(self.workbench.notes.problem)
        if not self.session.timeline.complete and self.opened and self.opened.loader:
            self.opened.loader.load_in_background()
        self.update_views()

    def take(self, opened: Opened) -> None:
        """Switch to `opened`, which includes the new lines of the growing files.

        Stay at the same event. If that was the last event, go to the new last event.
        """
        session, workbench, old, new = self.session, self.workbench, self.session.timeline, opened.timeline

        def place(position: int) -> int:
            return position if new is old else same_place(position, old, new)

        position = len(new) - 1 if session.position >= self._known_length - 1 else place(session.position)
        if new is not old:
            mark = workbench.mark
            workbench.move_to(
                new, (*self.scans.event_index.nodes, *new.header.nodes), [it.position for it in opened.broken]
            )
            workbench.mark = None if mark is None else place(mark)
            workbench.trail.move(place)
            self.moves.jumped_from = None if self.moves.jumped_from is None else place(self.moves.jumped_from)
            self.searches.stop()
        self.opened, self._known_length, self._has_whole_trace = opened, len(new), False
        session.lane.timeline = new
        session.seek(position)
        self._drawn_position = session.position
        self.update_views()

    # -- what is seen ---------------------------------------------------------------------------------------------

    @property
    def view(self) -> DebugView:
        """The current event and all data that the widgets need to show it."""
        run, for_picture = self.diagnosing.run, self.diagnosing.for_picture
        corrections = for_picture.corrections if for_picture else ()
        view = self.scans.view_at(self.session.timeline, self.session.position, corrections)
        diagnosis = run.diagnosis if run else None
        return replace(view, search_text=self.searches.search_text, node=self.tabs.node, diagnosis=diagnosis)

    def update_views(self) -> None:
        """Redraw all widgets for the current event."""
        if is_open(self):
            with self.catching_trace_errors():
                self._show_views()
                self._drawn_position = self.session.position

    def show_frame(self) -> None:
        """Redraw the picture while the trace plays. The other widgets are slow, so redraw them only once a second."""
        self._frames += 1
        is_beside_picture = self.tabs.front != "space-time" and not self.has_class("-narrow")
        if not (self.playing.is_on and is_beside_picture) or self._frames % FRAMES == 0:
            self.update_views()
        elif is_open(self):
            with self.catching_trace_errors():
                self._keep_up()
                self.query_one(SceneView).show(self._scene(self.view))

    @contextmanager
    def catching_trace_errors(self) -> Iterator[None]:
        """If the trace file has changed on disk, catch the TraceError. Show its message, and keep the position.

        The app runs each key's action inside this.
        """
        try:
            yield
        except TraceError as error:
            self.playing.is_on = False
            self.session.lane.position = self._drawn_position  # Don't call `seek`: it would read the changed file.
            self.say(error.message)

    def _show_views(self) -> None:
        self._keep_up()
        view = self.view
        self.query_one(EventList).show(view)
        self.query_one(SceneView).show(self._scene(view))
        self.query_one(TimeScale).show(view, run.interruptions if (run := self.diagnosing.for_picture) else ())
        self.tabs.show(view)
        title = "" if self._follow and self._follow.warning else self._title  # A long title would hide the warning.
        show_title(self.query_one(TitleLine), title, view, self.opened, self._follow.words if self._follow else "")
        self.show_status()
        self.playing.follow()

    def _scene(self, view: DebugView) -> Scene:
        run, has_remarks = self.diagnosing.run, self.diagnosing.for_picture is not None
        pictured = replace(view, cluster=shown_state(view, run))  # The tabs don't show the missing nodes.
        return self._scenes.scene_of(pictured, second_line(view), run, has_remarks=has_remarks)

    def _keep_up(self) -> None:
        """Scan new events. If the session has another timeline now, start again with that timeline."""
        timeline = self.session.timeline
        self.moves.stay_at_end()
        if self.workbench.timeline is not timeline:
            self.searches.stop()
        self.scans.follow(timeline)
        if timeline.complete and not self._has_whole_trace:
            self._has_whole_trace = True
            self._use_whole_trace()
        self._is_first_drawing = False
        self._background.start_if_needed()

    def _use_whole_trace(self) -> None:
        """Begin the diagnosis, and move the notes to their events."""
        timeline = self.session.timeline
        if self.opened is not None and 0 < len(timeline) <= LONGEST:
            self.diagnosing.begin(self.opened, opens_tab=self._is_first_drawing)
            if timeline.header.is_live_etcd and self._follow is None and self.session.position <= 0:
                # Skip the events in which the nodes start, and go to the user's first command.
                self.session.seek(min(timeline.postings("CommandGiven"), default=self.session.position))
        elif self.opened is not None and len(timeline) > LONGEST and not self._message:
            self._message = tr("This trace is too long to diagnose here. Use `raftlab diagnose`.")
        if moved := self.workbench.notes.find_events(timeline):
            self._message = tr_count(
                "raftlab moved {count} note, because the events have changed.",
                "raftlab moved {count} notes, because the events have changed.",
                moved,
            )

    def say(self, message: str) -> None:
        """Show a message in the last line of the screen."""
        self._message = message
        self.show_status()

    def show_status(self) -> None:
        """Show the most important news in the last line: a search, a message, the background work, or the speed."""
        search = self.searches.search
        speed = self.playing.words if self.playing.is_on else ""
        self.query_one(KeyLine).say(search.words if search else self._message or self._background.words or speed)

    # -- keys -----------------------------------------------------------------------------------------------------

    def action_do(self, what: str, *arguments: int) -> None:
        """Call the method that `what` names. For example, "breaks.run" calls `self.breaks.run`."""
        attrgetter(what)(self)(*arguments)

    def action_jump(self, kind: str, way: int) -> None:
        self.moves.jump(kind, way)  # `do` can't call this: Textual passes only one value to `*arguments`.

    def seek(self, position: int) -> None:
        """Stop playing, and go to the event at `position`."""
        here = self.session.position
        if abs(position - here) > 1:
            self.moves.jumped_from = here
        self._message = ""
        self.playing.is_on = False
        with self.catching_trace_errors():
            self.session.seek(position)
            self.update_views()

    def action_step(self, way: int) -> None:
        self.playing.is_on = False
        moved = self.session.step(way)
        at_end = tr("This is the last event.") if way > 0 else tr("There is no earlier event.")
        self._message = "" if moved else at_end
        self.update_views()

    def action_play(self) -> None:
        self.playing.is_on, self._message = not self.playing.is_on, ""
        self.update_views()

    def action_speed(self, way: int) -> None:
        self.playing.change_speed(way)
        self.say(self.playing.words)

    def action_stop(self) -> None:
        """Stop searching or playing. If neither is going on, clear the filter of the list."""
        was_searching = self.searches.stop()
        if not (was_searching or self.playing.is_on):
            self.workbench.criteria = None
        self.playing.is_on, self._message = False, ""
        self.update_views()

    # -- the list ----------------------------------------------------------------------------------------------------

    def action_filter(self) -> None:
        """Hide more of the unimportant events. After the strongest filter, show all events again."""
        self.scans.level = (self.scans.level + 1) % len(FILTERS)
        self.query_one(SpaceTime).filter(self.scans.level)
        self.update_views()
        self.say(tr("The list shows {filter}.", filter=FILTERS[self.scans.level]))

    def action_only(self) -> None:
        """Ask which events to list."""
        old = self.workbench.criteria

        def parse(text: str) -> Criteria:
            return parse_criteria(text, self.scans.event_index.nodes)

        def take(text: str) -> None:
            self.workbench.criteria = parse(text) if text else None
            self.update_views()
            self.say(tr("Press esc to list all events again.") if text else "")

        hint = tr(
            'such as  node {node} kind VoteGranted term 3 text "lease"   Leave it empty to list all events.',
            node=self.example_node,
        )
        words, value = self.workbench.suggestions(), old.words if old is not None else ""
        Prompt(tr("list only"), value=value, empty=True, hint=hint, check=parse, following=words).ask(self, take)

    # -- other screens --------------------------------------------------------------------------------------------

    def action_histories(self) -> None:
        """Check the answers that clients got. If an answer is wrong, the user can jump to it."""
        self.playing.is_on = False
        HistoriesScreen(self.session.timeline).ask(self, self.seek)

    def action_what_if(self) -> None:
        """Simulate the run again without the current event's command, and show both runs side by side."""
        lane = self.session.lane
        try:
            other = without(lane, lane.position)
        except RaftlabError as error:
            self.say(str(error))
            return
        both = Session([Lane(lane.timeline, title=self._title), other])
        both.move_to(lane.now_us)
        self.app.push_screen(CompareScreen(both, self.playing.speed))

    def action_watch(self) -> None:
        """Open a screen that continues the simulation from the current event."""
        try:
            self.session.lane.require_simulation()
            self.app.push_screen(WatchScreen.at(self.session.timeline, self.session.position, self._title))
        except RaftlabError as error:
            self.say(str(error))
