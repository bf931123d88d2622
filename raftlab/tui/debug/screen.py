"""The debugger's screen."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from operator import attrgetter
from typing import TYPE_CHECKING, ClassVar, Final

from textual.binding import BindingType
from textual.containers import Horizontal, Vertical
from textual.screen import Screen

from raftlab.core.errors import RaftlabError, TraceError
from raftlab.core.origin import LIVE_ETCD, OWN_RAFT
from raftlab.language import tr, tr_count
from raftlab.scene.moment import Moments
from raftlab.session.clock import short_time
from raftlab.session.criteria import parse_criteria
from raftlab.session.debug_view import FILTERS, View, look
from raftlab.session.event_index import EventIndex
from raftlab.session.event_list import Listing
from raftlab.session.following import same_place
from raftlab.session.log_state import with_voters
from raftlab.session.stepping import back_over, into, out, over
from raftlab.session.workbench import Workbench
from raftlab.trace import TraceHeader
from raftlab.tui.app import RaftlabApp
from raftlab.tui.bars import TabLine, TitleLine
from raftlab.tui.debug.details import DETAILS, LABELS, LONGEST, line_name, warning
from raftlab.tui.debug.event_list import EventList
from raftlab.tui.debug.keys import DEBUG_KEYS
from raftlab.tui.debug.searches import NOT_FOUND, Searches
from raftlab.tui.debug.time_scale import TimeScale
from raftlab.tui.debug.tools import Breaks, Notes, Watches, words_after, written_for
from raftlab.tui.fitting import join
from raftlab.tui.follow import LOOK_EVERY_S, Follow
from raftlab.tui.keys import KeyLine
from raftlab.tui.modal import is_open
from raftlab.tui.pane import Pane
from raftlab.tui.playing import FRAMES, Playing
from raftlab.tui.prompt import Prompt
from raftlab.tui.scene_view import SceneView
from raftlab.tui.space_time import SpaceTime
from raftlab.view.clock_words import clock_note
from raftlab.view.modified import modified_label, variants_of

if TYPE_CHECKING:
    from textual.app import ComposeResult
    from textual.timer import Timer

    from raftlab.scene.scene import Scene
    from raftlab.session import Opened, Session
    from raftlab.session.diagnosed_run import DiagnosedRun
    from raftlab.session.following import Following
    from raftlab.session.notes import Notes as StoredNotes

WIDE: Final = 110
"""The smallest width that shows the list beside the picture."""
SLICE_S: Final = 0.012
EVERY_S: Final = 0.03
"""Background work runs in short slices. A slice takes SLICE_S seconds, and one starts every EVERY_S seconds."""
SHOW_AFTER: Final = 20
"""During background work, the whole screen is redrawn once in this many slices."""
DIAGNOSE_AT_ONCE: Final = 20_000
"""If a trace has more events than this, the screen is drawn first, and the diagnosis comes later."""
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
        notes: StoredNotes | None = None,
        following: Following | None = None,
    ) -> None:
        super().__init__()
        timeline = session.timeline
        broken = {it.position for it in opened.broken} if opened is not None else ()
        self.session = session
        self.seen = len(timeline)  # The trace had this many events when the screen last took it.
        self.event_index = EventIndex(timeline)
        self.workbench = Workbench(timeline, timeline.header.nodes, broken, notes)
        self.playing = Playing(self, session, self.show_frame)
        self._frames = 0
        self.searches = Searches(self)
        self.breaks, self.watches, self.notes = Breaks(self), Watches(self), Notes(self)
        self.front = "why"  # the name of the open tab
        self._opened, self._title = opened, title or session.lane.title
        self._following = following
        self._follow = None if following is None else Follow(self, following)
        self._run: DiagnosedRun | None = None
        self._asked: set[str] = set()  # The user has opened these tabs.
        self._listing: Listing | None = None
        self._level = 0  # the place of the list's filter in `FILTERS`
        self._node: str | None = None  # The tab "node" stays with this node.
        self._moments: tuple[tuple[object, ...], Moments] | None = None
        self._jumped_from: int | None = None
        self._message = ""
        self._shown = session.position  # If the trace file changes, the screen stays at this position.
        self._is_settled = False  # The work that needs the whole trace, such as the diagnosis, has begun.
        self._wants_end: int | None = None  # The position after the user pressed End during loading.
        self._working: Timer | None = None
        self._slices = 0

    def compose(self) -> ComposeResult:
        yield TitleLine(id="title")
        with Horizontal(id="body"):
            yield EventList(self.seek, id="events")
            with Vertical(id="stage"):
                yield SceneView(id="scene")
                yield TabLine(self.bring, id="tabs")
                detail = Pane(id="detail")
                detail.scroll_key = "ctrl+"
                yield detail
                yield SpaceTime(self.seek, id="space-time")
        yield TimeScale(self.seek, id="scale")
        yield KeyLine(id="keys")

    def on_mount(self) -> None:
        if isinstance(self.app, RaftlabApp):
            self.app.last_saves.add(self.workbench.notes.save_again)
            if self._following is not None:
                self.app.last_cleanups.append(self._following.close)
        self.set_timer(LOAD_AFTER_S, self._load)
        if self._follow is not None:
            self.set_interval(LOOK_EVERY_S, self._follow.look)

    def on_unmount(self) -> None:
        lines = self.workbench.notes.save_again()
        if isinstance(self.app, RaftlabApp):
            self.app.last_saves.discard(self.workbench.notes.save_again)
            self.app.unsaved += lines

    def on_resize(self) -> None:
        self.call_after_refresh(self.update_views)

    on_screen_resume = on_resize

    def on_screen_suspend(self) -> None:
        self.session.playing = False
        self.playing.follow()

    def key_words(self, action: str) -> str | None:
        """Return the label of a key in the last line, "" for the default label, or None to hide the key.

        If a rule is broken, `i` takes the place of `f`. A narrow window needs the room for `tab`.
        """
        if self.has_class("-narrow") and action in ("jump('commit', 1)", "do('searches.text')", "do('searches.go')"):
            return None
        if action in ("jump('fault', 1)", "jump('broken', 1)"):
            marks = self.event_index.overview.marks
            is_broken = bool(self._opened and self._opened.broken) or any(it.kind == "broken" for it in marks)
            useful = "jump('broken', 1)" if is_broken else "jump('fault', 1)"
            return "" if action == useful else None
        return ""

    def symbols(self) -> Iterator[tuple[str, str]]:
        """Yield this screen's own symbols for the help window, each with its meaning."""
        yield "─ n1 ─", tr("time scale: in this time, n1 leads")
        yield "▼ / !", tr("time scale: now, a cut, a broken rule")
        if self.session.timeline.header.source == OWN_RAFT:
            yield tr("filled"), tr("an entry up to its node's own commit index")
            yield tr("dashed"), tr("an entry after its node's own commit index")

    def unused_keys(self) -> list[str]:
        """Return the keys that the help window leaves out, because they work only in a simulation."""
        return [] if self.session.lane.can_fork else ["K", "w"]

    def _load(self) -> None:
        """Start loading the rest of a large trace. If the file with the notes has a problem, show that problem."""
        if self.workbench.notes.problem:
            self.bring("notes")
            self.say(self.workbench.notes.problem)
        if self._is_loading and self._opened and self._opened.loader:
            self._opened.loader.load_in_background()
        self.update_views()

    def _diagnose(self, opened: Opened, *, show: bool) -> None:
        """Diagnose the run. With `show`, open the diagnosis at once if the run comes from log files."""
        from raftlab.session.diagnosed_run import DiagnosedRun  # A large trace shows its first events before this.

        self._run = run = DiagnosedRun.of(opened, self._title)
        if opened.files:
            self.workbench.breakpoints.set_losses(run.losses)
        if opened.files and show:
            self.front = "diagnosis"
            self.add_class("-picture")
            if run.diagnosis.findings:
                self.session.seek(run.diagnosis.findings[0].main)

    def _diagnose_soon(self, opened: Opened) -> None:
        """Diagnose a small trace now. For a large trace, draw the screen first.

        If the user has moved to another event or tab by then, the screen doesn't jump to the diagnosis.
        """
        is_first, place = self._moments is None, (self.session.position, self.front)

        def later() -> None:
            if opened is not self._opened:
                return  # The files have grown, and a newer diagnosis will come.
            with self.catching_trace_errors():
                self._diagnose(opened, show=is_first and place == (self.session.position, self.front))
            self.call_after_refresh(self.update_views)

        if len(opened.timeline) <= DIAGNOSE_AT_ONCE:
            self._diagnose(opened, show=is_first)
        else:
            self.call_after_refresh(self.set_timer, LOAD_AFTER_S, later)

    def take(self, opened: Opened) -> None:
        """Switch to `opened`, which includes the new lines of the growing files.

        Stay at the same event. If that was the last event, go to the new last event.
        """
        session, workbench, old, new = self.session, self.workbench, self.session.timeline, opened.timeline

        def place(position: int) -> int:
            return position if new is old else same_place(position, old, new)

        position = len(new) - 1 if session.position >= self.seen - 1 else place(session.position)
        if new is not old:
            mark = workbench.mark
            workbench.move_to(new, (*self.event_index.nodes, *new.header.nodes), [it.position for it in opened.broken])
            workbench.mark = None if mark is None else place(mark)
            workbench.trail.move(place)
            self._jumped_from = None if self._jumped_from is None else place(self._jumped_from)
            self.searches.stop()
        self._opened, self.seen, self._is_settled = opened, len(new), False
        session.lane.timeline = new
        session.seek(position)
        self._shown = session.position
        self.update_views()

    # -- what is seen ---------------------------------------------------------------------------------------------

    @property
    def view(self) -> View:
        """The current event and all data that the widgets need to show it."""
        run = self._run
        # After log files have grown, the old diagnosis stays for a moment. But its positions can be wrong.
        down = run.corrections if run and run.opened.files and run.timeline is self.session.timeline else ()
        return look(
            self.session.lane, self.event_index, self.workbench, down, level=self._level, listing=self._listing,
            needle=self.searches.needle, node=self._node, diagnosis=run.diagnosis if run else None,
        )  # fmt: skip

    @property
    def tabs(self) -> tuple[str, ...]:
        """The names of the visible tabs. An empty tab is hidden until the user opens it."""
        workbench = self.workbench
        full = {
            "diagnosis": self._run is not None, "breaks": bool(workbench.breakpoints.all),
            "watches": bool(workbench.watches.all), "notes": bool(len(workbench.notes)),
        }  # fmt: skip
        hidden = {name for name, is_full in full.items() if not is_full and name not in self._asked}
        more = ("space-time",) if "space-time" in self._asked else ()
        return (*(name for name in DETAILS if name not in hidden), *more)

    def update_views(self) -> None:
        """Redraw all widgets for the current event."""
        if is_open(self):
            with self.catching_trace_errors():
                self._show_views()
                self._shown = self.session.position

    def show_frame(self) -> None:
        """Redraw the picture while the trace plays. The other widgets are slow, so redraw them only once a second."""
        self._frames += 1
        is_beside_picture = self.front != "space-time" and not self.has_class("-narrow")
        if not (self.session.playing and is_beside_picture) or self._frames % FRAMES == 0:
            self.update_views()
        elif is_open(self):
            with self.catching_trace_errors():
                self._keep_up()
                self.query_one(SceneView).show(self._scene(self.view))

    @contextmanager
    def catching_trace_errors(self) -> Iterator[None]:
        """If the trace file has changed on disk, catch the TraceError. Show its message, and keep the position."""
        try:
            yield
        except TraceError as error:
            self.session.playing = False
            self.session.lane.position = self._shown  # Don't call `seek`: it would read the changed file.
            self.say(error.message)

    def _show_views(self) -> None:
        self._keep_up()
        view = self.view
        scene = self._scene(view)
        self.query_one(EventList).show(view)
        self.query_one(SceneView).show(scene)
        self.query_one(TimeScale).show(view)
        self._show_detail(view)
        self._show_title(view)
        self._show_foot()
        self.playing.follow()

    def _keep_up(self) -> None:
        """Scan and filter new events. If the session has another timeline now, start again with that timeline."""
        timeline, workbench = self.session.timeline, self.workbench
        if self._wants_end == self.session.position:
            is_loading = self._is_loading
            self.session.seek(len(timeline) - 1)
            self._wants_end = self.session.position if is_loading else None
        else:
            self._wants_end = None
        if self.event_index.timeline is not timeline:
            self.event_index = EventIndex(timeline)
        self.event_index.catch_up()
        if workbench.timeline is timeline:
            workbench.know(self.event_index.nodes)
        else:
            workbench.move_to(timeline, self.event_index.nodes)
            self.searches.stop()
        old, criteria = self._listing, workbench.criteria
        if criteria is None:
            self._listing = None
        elif old is None or (old.timeline, old.criteria, old.weight) != (timeline, criteria, self._level):
            self._listing = Listing(timeline, criteria, self._level)
        if self._listing is not None:
            self._listing.catch_up()
        if timeline.complete and not self._is_settled:
            self._is_settled = True
            if self._opened is not None and 0 < len(timeline) <= LONGEST:
                self._diagnose_soon(self._opened)
                if timeline.header.source == LIVE_ETCD and self._follow is None and self.session.position <= 0:
                    # Skip the events in which the nodes start, and go to the user's first command.
                    self.session.seek(min(timeline.postings("CommandGiven"), default=self.session.position))
            elif self._opened is not None and len(timeline) > LONGEST and not self._message:
                self._message = tr("This trace is too long to diagnose here. Use `raftlab diagnose`.")
            if moved := workbench.notes.settle(timeline):
                self._message = tr_count(
                    "raftlab moved {count} note, because the events have changed.",
                    "raftlab moved {count} notes, because the events have changed.",
                    moved,
                )
        if self._is_behind and self._working is None:
            self._working = self.set_interval(EVERY_S, self._work)

    def _scene(self, view: View) -> Scene:
        """Return the picture of the cluster at the current event."""
        timeline = view.timeline
        key = (timeline, len(timeline), view.event_index.behind)
        if self._moments is None or self._moments[0] != key:
            self._moments = key, Moments(timeline, view.event_index.partitions)
        if view.event is None:
            return self._moments[1].scene(-1, view.sentence, tr("→ goes to the first event."))
        origin, unit = timeline.origin(view.position), timeline.header.unit
        place = (
            tr("event {position:,}", position=view.position)
            if origin is None
            else line_name(timeline, origin.file, origin.line)
        )
        note = self.workbench.notes.at(view.position)
        notes = (
            f"{place}   {short_time(view.event.at_us, unit)}",
            "" if note is None else f"✎ {note.text or tr('bookmark')}",
            "" if note is None else written_for(note, timeline),
            tr("⚑ the mark") if self.workbench.mark == view.position else "",
            self.workbench.breakpoints.hit_words(view.position),
        )
        cluster = with_voters(view.cluster, view.diagnosis.missing if view.diagnosis else ())
        return self._moments[1].scene(view.position, view.sentence, join(notes, "   "), cluster)

    def _show_detail(self, view: View) -> None:
        if self.front not in self.tabs:
            self.front = "why"
        is_diagram = self.front == "space-time"
        pane, diagram = self.query_one("#detail", Pane), self.query_one(SpaceTime)
        pane.display, diagram.display = not is_diagram, is_diagram
        self.query_one(SceneView).display = not is_diagram  # The diagram takes the place of the picture.
        if is_diagram:
            diagram.show(view.timeline, view.position, self.event_index.nodes)
        else:
            above = [] if self.front == "diagnosis" else warning(view)  # The diagnosis has the warning itself.
            lines = above + DETAILS[self.front](view)
            if self.front == "why":  # Scroll so that the event and its nearest causes are visible.
                pane.top = max(0, len(above) + len(view.causes) - pane.size.height)
            pane.show_lines(lines)
        self.query_one(TabLine).show({name: LABELS[name] for name in self.tabs}, self.front)

    def _show_title(self, view: View) -> None:
        timeline, header = view.timeline, view.timeline.header
        notes = (
            self._follow.words if self._follow is not None else "",
            clock_note(header),
            _skipped_note(header),
            timeline.cut_short and tr("cut short"),
        )
        broken = len(self._opened.broken_until(view.position)) if self._opened and self._opened.broken else 0
        alarm = (
            tr_count("{count} broken rule", "{count} broken rules", broken) if broken else "",
            str(timeline.failure) if timeline.failure else "",
        )
        right = (
            tr("event {position:,} of 0–{last:,}", position=view.position, last=len(timeline) - 1)
            if view.position >= 0
            else tr_count("{count:,} event", "{count:,} events", len(timeline))
        )
        label = modified_label(variants_of(timeline, view.cluster))
        self.query_one(TitleLine).show(self._title, join(notes), right, join(alarm), label)

    # -- what takes longer ----------------------------------------------------------------------------------------

    @property
    def _is_loading(self) -> bool:
        return not self.session.timeline.complete

    @property
    def _is_behind(self) -> bool:
        """Whether there is background work left, such as loading or searching."""
        listing = self._listing is not None and self._listing.behind
        return (
            self._is_loading or self.searches.search is not None or self.event_index.behind or listing
            or self.workbench.tracks.behind
        )  # fmt: skip

    def _work(self) -> None:
        with self.catching_trace_errors():
            self._do_a_slice()

    def _do_a_slice(self) -> None:
        """Do a short piece of background work. A search that the user has started comes first."""
        if self.searches.search is not None:
            self.searches.step()
        elif self.event_index.behind:
            self.event_index.catch_up(SLICE_S)
        elif self._listing is not None and self._listing.behind:
            self._listing.catch_up(SLICE_S)
        else:
            self.workbench.tracks.catch_up(SLICE_S, self.session.position)
        self._slices += 1
        if self._is_behind and self._slices % SHOW_AFTER:
            self._show_foot()
        elif self._is_behind:
            self.update_views()
        elif self._working is not None:
            self._working.stop()
            self._working = None
            self.update_views()

    def say(self, message: str) -> None:
        """Show a message in the last line of the screen."""
        self._message = message
        self._show_foot()

    def _show_foot(self) -> None:
        search, timeline = self.searches.search, self.session.timeline
        if search is not None:
            words = search.words
        elif self._message:
            words = self._message
        elif self._is_loading:
            words = tr("loading {progress:.0%}", progress=timeline.progress)
        elif self.event_index.behind:
            words = tr("reading {part:.0%}", part=self.event_index.seen / max(1, len(timeline)))
        else:
            words = self.playing.words if self.session.playing else ""
        self.query_one(KeyLine).say(words)

    # -- moving ---------------------------------------------------------------------------------------------------

    def seek(self, position: int) -> None:
        """Stop playing, and go to the event at `position`."""
        here = self.session.position
        if abs(position - here) > 1:
            self._jumped_from = here
        self._message = ""
        self.session.playing = False
        with self.catching_trace_errors():
            self.session.seek(position)
            self.update_views()

    def action_step(self, way: int) -> None:
        self.session.playing = False
        moved = self.session.step() if way > 0 else self.session.step_back()
        self._message = "" if moved else tr("This is the last event.") if way > 0 else tr("There is no earlier event.")
        self.update_views()

    def action_over(self, way: int) -> None:
        """Go to the next step. A step is an event together with its direct effects.

        With `way` = -1, go back to a step's start.
        """
        timeline, position = self.session.timeline, self.session.position
        place = over(timeline, position) if way > 0 else back_over(timeline, position)
        if way < 0 and position < 0:
            self.say(tr("There is no earlier event."))
        else:
            self.seek(len(timeline) - 1 if place is None else place)
            if place is None:
                self.say(tr("This is the last step."))

    def action_into(self) -> None:
        """Go to the event that caused the current event."""
        position = self.session.position
        cause = into(self.session.timeline, position)
        if cause is None:
            self.say(tr("raftlab doesn't know the cause of this event."))
            return
        self.workbench.trail.went(position, cause)
        self.seek(cause)
        self.say(tr("Press U to go back."))

    def action_out(self) -> None:
        """Undo the last jump to a cause. If there was no such jump, go to the first effect of the current event."""
        position = self.session.position
        back = self.workbench.trail.back(position)
        effect = out(self.session.timeline, position) if back is None else back
        if effect is None:
            self.say(tr("As far as raftlab knows, this event caused nothing."))
            return
        self.seek(effect)
        if back is None:
            self.say(tr("You jumped from an event to its first effect."))

    def action_return(self) -> None:
        """Return to the event that was current before the last jump."""
        if self._jumped_from is None:
            self.say(tr("There is no jump to undo."))
        else:
            self.seek(self._jumped_from)

    def action_jump(self, kind: str, way: int) -> None:
        """Go to the next (`way` = 1) or the previous (-1) event of a kind, such as "election"."""
        position = self.session.position
        found = self.event_index.jump(kind, position, way)
        if kind == "broken" and self._opened is not None:
            # In imported files, a broken rule has no event of its own. So `event_index` doesn't find it.
            beside = [it.position for it in self._opened.broken if (it.position - position) * way > 0]
            near = [*beside, *([found] if found is not None else [])]
            found = min(near, key=lambda place: abs(place - position), default=None)
        if found is not None:
            self.seek(found)
        elif kind == "commit" and "commits" not in self.session.timeline.header.knows:
            self.say(tr("raftlab found no commits in these files."))
        else:
            earlier, later = NOT_FOUND[kind]
            reading = tr("raftlab is still reading the trace, and has found no match yet.")
            self.say(earlier if way < 0 else reading if self.event_index.behind else later)

    def action_row(self, way: int) -> None:
        if self.front == "diagnosis" and self.has_class("-narrow", "-picture"):  # The list isn't on the screen.
            self.action_scroll(way)
        else:
            self._go_on(self.query_one(EventList).step(way))

    def action_page(self, way: int) -> None:
        self._go_on(self.query_one(EventList).page(way))

    def _go_on(self, position: int | None) -> None:
        if position is not None:
            self.seek(position)

    def action_end(self, way: int) -> None:
        self.seek(len(self.session.timeline) - 1 if way > 0 else -1)
        self._wants_end = self.session.position if way > 0 and self._is_loading else None

    def action_play(self) -> None:
        self.session.playing, self._message = not self.session.playing, ""
        self.update_views()

    def action_speed(self, way: int) -> None:
        if way > 0:
            self.session.faster()
        else:
            self.session.slower()
        self.say(self.playing.words)

    def action_stop(self) -> None:
        """Stop searching or playing. If neither is going on, clear the filter of the list."""
        if not (self.searches.stop() or self.session.playing) and self.workbench.criteria is not None:
            self.workbench.criteria = None
        self.session.playing, self._message = False, ""
        self.update_views()

    # -- details and the list -------------------------------------------------------------------------------------

    def bring(self, name: str) -> None:
        """Open the tab with this name, even if it is still empty."""
        self._asked.add(name)
        self.front = name
        self.add_class("-picture")
        self.query_one("#detail", Pane).top = 0
        self.call_after_refresh(self.update_views)

    def action_tab(self, way: int) -> None:
        """Open the next or the previous tab. In a narrow window, `way` = 1 switches between list and picture."""
        if way > 0 and self.has_class("-narrow"):
            self.toggle_class("-picture")
            self.call_after_refresh(self.update_views)
        else:
            self.bring(self.tabs[(self.tabs.index(self.front) + way) % len(self.tabs)])

    def action_diagram(self) -> None:
        """Show or hide the space-time diagram."""
        if self.front == "space-time":
            self._asked.discard("space-time")
            self.bring("why")
        else:
            self.bring("space-time")

    def action_scroll(self, rows: int) -> None:
        self.query_one("#detail", Pane).scroll_lines(rows)
        self.query_one(SpaceTime).scroll_lines(rows)

    def action_number(self, number: int) -> None:
        """If the diagnosis is open, go to its step with this number. Otherwise show the node with this number."""
        if self.front == "diagnosis" and self._run and self._run.diagnosis.findings:
            steps = self._run.diagnosis.findings[0].steps
            if number <= len(steps):
                self.seek(steps[number - 1].event)
            return
        names = list(self.session.state().nodes)
        if number <= len(names):
            self._node = names[number - 1]
            self.bring("node")

    def action_follow(self) -> None:
        """Stop showing a fixed node in the tab "node". Show the node of the current event instead."""
        self._node = None
        self.update_views()

    def action_filter(self) -> None:
        """Hide more of the unimportant events. After the strongest filter, show all events again."""
        self._level = (self._level + 1) % len(FILTERS)
        self.query_one(SpaceTime).filter(self._level)
        self.update_views()
        self.say(tr("The list shows {filter}.", filter=FILTERS[self._level]))

    def action_only(self) -> None:
        """Ask which events to list."""
        old = self.workbench.criteria

        def take(text: str) -> None:
            self.workbench.criteria = parse_criteria(text, self.event_index.nodes) if text else None
            self.update_views()
            self.say(tr("Press esc to list all events again.") if text else "")

        Prompt(
            tr('list only'), value=old.words if old is not None else "", empty=True,
            hint=tr('such as  node n1 kind VoteGranted term 3 text "lease"   Leave it empty to list all events.'),
            check=lambda text: parse_criteria(text, self.event_index.nodes), following=words_after(self),
        ).ask(self, take)  # fmt: skip

    def action_mark(self) -> None:
        """Set or remove the mark at the current event. The tab "diff" compares other events with the marked event."""
        position = self.session.position
        self.workbench.mark = None if self.workbench.mark == position else position
        self.update_views()
        self.say(
            tr("You removed the mark.")
            if self.workbench.mark is None
            else tr("Now go to another event. The view `diff` then shows what changed.")
        )

    def action_to_mark(self) -> None:
        if self.workbench.mark is None:
            self.say(tr("There is no mark. Press m to mark this event."))
        else:
            self.seek(self.workbench.mark)

    def action_do(self, what: str, *arguments: int) -> None:
        """Call the method that `what` names. For example, "breaks.run" calls `self.breaks.run`."""
        attrgetter(what)(self)(*arguments)

    # -- other screens --------------------------------------------------------------------------------------------

    def action_histories(self) -> None:
        """Check the answers that clients got. If an answer is wrong, the user can jump to it."""
        from raftlab.tui.histories import HistoriesScreen

        self.session.playing = False
        HistoriesScreen(self.session.timeline).ask(self, self.seek)

    def action_what_if(self) -> None:
        """Simulate the run again without the current event's command, and show both runs side by side."""
        from raftlab.session import Lane, Session
        from raftlab.session.what_if import without
        from raftlab.tui.compare import CompareScreen

        lane = self.session.lane
        try:
            other = without(lane, lane.position)
        except RaftlabError as error:
            self.say(str(error))
            return
        both = Session([Lane(lane.timeline, title=self._title), other], speed=self.session.speed)
        both.move_to(lane.now_us)
        self.app.push_screen(CompareScreen(both))

    def action_watch(self) -> None:
        """Open a screen that continues the simulation from the current event."""
        from raftlab.tui.watch import WatchScreen

        try:
            self.session.lane.require_simulation()
            self.app.push_screen(WatchScreen.at(self.session.timeline, self.session.position, self._title))
        except RaftlabError as error:
            self.say(str(error))


def _skipped_note(header: TraceHeader) -> str:
    """Return how many lines gave no event. For a recording, count only the lines that the recorder didn't write."""
    if header.source == OWN_RAFT:
        from raftlab.importers.own_raft.recording import OTHER_OUTPUT  # Other traces open faster without the importers.

        count = header.skipped.get(OTHER_OUTPUT, 0)
        return tr_count("{count:,} line of other output", "{count:,} lines of other output", count) if count else ""
    count = sum(header.skipped.values())
    return tr_count("{count:,} line skipped", "{count:,} lines skipped", count) if count else ""
