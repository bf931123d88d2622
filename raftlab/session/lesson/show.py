"""Animate what happens in a lesson. The animation has beats: important moments, each with a picture and a sentence.

`LessonPlay` decides what is right. `LessonShow` runs the clusters and makes beats from their events. A learner's
command happens at the time of the current beat. So while the learner can act, the clusters wait for the animation.
"""

from __future__ import annotations

from enum import Enum, auto
from typing import TYPE_CHECKING, Final

from msgspec.structs import replace

from raftlab.core.errors import ScenarioError
from raftlab.documents.commands import word_of
from raftlab.language import tr
from raftlab.scene.sheet import Box
from raftlab.scene.show import Show
from raftlab.scene.story import tell
from raftlab.scene.words import RING
from raftlab.session.lesson.board_show import BoardShow
from raftlab.session.lesson.details import add_details
from raftlab.session.lesson.outlook import look_ahead
from raftlab.session.lesson.playlist import Playlist, adapt_beats
from raftlab.session.lesson.shown_position import position_on_screen
from raftlab.session.lesson.stills import keep_slow_message, last_committed, slow_message, still_player, why_outdated
from raftlab.session.lesson.tables import StepTables
from raftlab.session.player import Player

if TYPE_CHECKING:
    from collections.abc import Sequence

    from raftlab.core.commands import AnyCommand
    from raftlab.scene.scene import Scene
    from raftlab.scene.sheet import Rows
    from raftlab.session.lane import Lane
    from raftlab.session.lesson.play import LessonPlay
    from raftlab.trace import Timeline

_AFTER_US: Final = 1_500_000
"""The clusters run this long after the last beat, because some goals must stay true for a while."""
_SAME_MOMENT_US: Final = 1000
"""Beats of two clusters count as one moment if they are closer than this."""


class _Phase(Enum):
    """What the clusters' picture shows."""

    BEAT = auto()  # A beat plays.
    LEARNERS_TURN = auto()  # A task waits for the next action.
    RESULT = auto()  # A task's last beat stays, beside the verdict or the board's animation.
    STILL = auto()  # The step has just begun, or its story has ended.


class LessonShow:
    """Controls the picture beside a lesson's text. It has a player for each cluster, and animates the board.

    `missed` has an error message for each run that lacks the step's beats.

    `_playlist` has the beats to play. Four methods make a new one:

    - `show_still` makes an empty playlist. The picture is still.
    - `_animate` shows the past. The clusters have already run, and the playlist says what happened.
    - `_follow` shows the future of a task. The learner can interrupt it, so it comes from copies of the clusters.
      The real clusters catch up after each beat.
    - `play_on` plays the remaining beats, if the animation `stops_early` so that the learner can act.

    The states of a story or a prediction:  still → `is_playing` → verdict
    The states of a task:                   still → `is_playing` ⇄ `learners_turn`, and `is_playing` → verdict

    `paused` only stops the clock of the animation, whatever the playlist is.
    """

    def __init__(self, play: LessonPlay) -> None:
        self.play = play
        self.players: list[Player] = []
        self.board: BoardShow | None = None
        self.missed: list[str] = []
        self.paused = False
        self.shows_both = True  # The screen has room for the pictures of two clusters.
        self._playlist = Playlist()
        self._has_explained_ring = False
        self._from: list[int] = []  # The animation of each cluster begins after this position.
        self._since_us = 0  # The times of the step's own beats count from here.
        self._tables = StepTables(play)
        self.show_still()

    @property
    def _phase(self) -> _Phase:
        if self._playlist.now is not None:
            return _Phase.BEAT
        if not self._playlist.is_ahead:
            return _Phase.STILL
        return _Phase.RESULT if self.board_is_playing or self.play.verdict is not None else _Phase.LEARNERS_TURN

    @property
    def is_playing(self) -> bool:
        """Return whether the animation is still playing. The screen shows the verdict only after the animation."""
        return self._playlist.now is not None or self.board_is_playing

    @property
    def learners_turn(self) -> bool:
        """Return whether the picture has shown the result of the last action, and the task needs another action."""
        return self._phase is _Phase.LEARNERS_TURN

    @property
    def stops_early(self) -> bool:
        """Return whether the animation stops early, so that the learner can still act."""
        return self._playlist.held_back is not None

    @property
    def board_is_playing(self) -> bool:
        """Return whether the board's animation is still playing. The clusters' animation comes after it."""
        return self.board is not None and self.board.is_playing

    @property
    def front(self) -> int:
        """Return the number of the cluster whose beat is playing. If no beat plays, use the cluster in focus."""
        return self.play.session.focus if self._playlist.now is None else self._playlist.now.cluster

    def tables(self, *, headings: bool = False) -> Rows:
        """Return the rows of the step's tables. With several clusters, each row begins with its cluster's title."""
        lanes = self.play.session.lanes
        if len(lanes) == 1:
            return self.tables_of(0, headings=headings)
        return tuple((Box(it.title, "muted"), *row) for at, it in enumerate(lanes) for row in self.tables_of(at))

    def tables_of(self, cluster: int, *, headings: bool = False) -> Rows:
        """Return the rows of the step's tables for one cluster. The rows show the same state as the picture."""
        if not self.play.step.tables or self._tables.are_hidden:
            return ()
        lane = self.play.session.lanes[cluster]
        moment = self._moment_of_picture(cluster) if self._tables_follow_picture() else (lane.timeline, lane.position)
        rows = self._tables.rows(cluster, *moment, headings=headings)
        if self.learners_turn and "values" in self._tables.kinds:
            pictured = self._tables.rows(cluster, *self._moment_of_picture(cluster), headings=headings)
            if rows != pictured:
                return (*rows, (Box(tr("The table is up to date. The picture is a moment older."), "muted"),))
        return rows

    def _moment_of_picture(self, cluster: int) -> tuple[Timeline, int]:
        lane, player = self.play.session.lanes[cluster], self.players[cluster]
        has_timers = "timers" in self._tables.kinds
        position = position_on_screen(player, self._first_positions()[cluster], has_timers=has_timers)
        return player.show.timeline, position if self._playlist.is_ahead else min(position, lane.position)

    def _tables_follow_picture(self) -> bool:
        """Return whether the tables show the picture's moment. Otherwise they show the cluster, which can be further.

        Timers change all the time, so even a few milliseconds would make them contradict the picture.
        """
        has_timers = "timers" in self._tables.kinds
        follows = {
            _Phase.BEAT: True,
            _Phase.RESULT: True,
            _Phase.LEARNERS_TURN: has_timers,  # The next command acts on the cluster, so the learner must see it.
            # One cluster has run on while the other one finished. Or the picture names the rest of a lease.
            _Phase.STILL: (has_timers and len(self.players) > 1) or "clocks" in self._tables.kinds,
        }
        return self.stops_early or follows[self._phase]

    def labelled_scene(self, cluster: int) -> Scene:
        """Return a cluster's scene. If `has_table_in_picture` is true, each node shows its time from the table."""
        scene = self.players[cluster].scene()
        if not self.has_table_in_picture:
            return scene
        return self._tables.put_into(scene, self.tables_of(cluster, headings=True), is_playing=self.is_playing)

    @property
    def has_table_in_picture(self) -> bool:
        """Return whether the step's only table has election timers, or the round trips of two clusters."""
        return self._tables.are_in_picture

    # -- what the learner does ------------------------------------------------------------------------------------

    def show_still(self, reason: str = "") -> None:
        """Stop the animation, and show the step's clusters as they are now. `reason` is the caption's second line."""
        self.paused, self._playlist = False, Playlist()
        self.players = [self._still(lane, reason) for lane in self.play.session.lanes]
        self._from = [lane.position for lane in self.play.session.lanes]
        self._since_us = self.play.session.now_us
        self._show_board()

    def _show_board(self) -> None:
        """Show the board's last state, without an animation."""
        self._animate_board(seen=len(self.play.boards) - 1)

    def _animate_board(self, seen: int) -> None:
        """Play the states of the board that come after state number `seen`."""
        states = self.play.boards[seen:]
        self.board = BoardShow(states, self.play.words.clusters[self.play.step.board]) if states else None

    def move(self, text: str) -> None:
        """Make a move on the board, and show the result.

        Raises:
            CommandError: the step doesn't allow the move, or the move isn't possible now.
        """
        seen = len(self.play.boards) - 1
        self.play.move(text)
        self.paused = False
        if text.partition(" ")[0] in self.play.boards[-1].looks:  # Such a move only looks at another part of the board.
            self._show_board()
        else:
            self._animate_board(seen)

    def _still(self, lane: Lane, reason: str = "") -> Player:
        return still_player(self.play, lane, reason, self._add_detail)

    def _add_detail(self, show: Show) -> None:
        lesson, step = self.play.lesson, self.play.step
        add_details(
            lesson, step, show, explains_ring=not self._has_explained_ring, hides_commits=self._tables.are_hidden
        )

    def watch(self) -> None:
        """Run the clusters until there is a verdict, and show the beats."""
        seen = len(self.play.boards) - 1
        self.play.conclude()
        self._animate(seen)

    def answer(self, text: str) -> None:
        """Give an answer. After a prediction, the clusters show what happens.

        Raises:
            CommandError: the step asks nothing, or the text is not a valid answer.
        """
        seen = len(self.play.boards) - 1
        self.play.answer(text)
        if self.play.step.goal is not None:
            self.play.conclude()
            self._animate(seen)
        elif len(self.play.boards) > seen + 1:
            self._show_board()
        elif self._tables.are_the_answer:
            self.show_still()

    def replay(self) -> None:
        """Show again what has happened since the step began. The clusters and the verdict don't change."""
        self._from, self._since_us = self.play.start
        self._animate(0)

    def show_last_picture(self, reason: str) -> None:
        """Show the last picture of a step that has ended. In a task, `reason` is the caption's second line."""
        self.show_still(reason)
        if not self.play.step.is_task:  # The explanation speaks of the last beat, for example of its votes.
            stills = list(self.players)
            self.replay()
            self.finish()
            for player, still in zip(self.players, stills, strict=True):
                if player is not still:  # A cluster without new events keeps its still picture.
                    beat = player.current_beat
                    beat.sentence = tr("Last picture: {sentence}", sentence=beat.sentence)
                    beat.wording.is_summary = False  # One label is enough.
                    player.go(player.beat)  # A longer sentence can make the beat end later.

    def solve(self) -> None:
        """Show the step's solution."""
        if self.play.step.is_task:  # Remove the learner's own try from the picture.
            self.play.reset()
            self.show_still()
        self.play.show_solution()
        self.play.conclude()
        if self._tables.are_the_answer:
            self.show_still()
        self._animate(0)

    def hold(self) -> None:
        """Pause while the learner chooses an action. The clusters run only up to the current beat."""
        playlist = self._playlist
        self.paused = True
        # A command can't interrupt a node's step. So go on to the beat that shows the end of this step.
        while playlist.is_ahead and playlist.now and playlist.coming:
            if not self.players[self.front].show.is_inside_step(playlist.now.beat):
                break
            self._next()
        if playlist.is_ahead and playlist.now:
            self._catch_up()
            self._from = [lane.position for lane in self.play.session.lanes]
            # The learner's command will act on the state after this beat, so the picture must show that state.
            player = self.players[self.front]
            player.at_ms = max(player.at_ms, float(player.show.result_ms(playlist.now.beat)))

    def resume(self) -> None:
        """Let the animation go on after `hold`."""
        self.paused = False

    def do(self, command: AnyCommand) -> None:
        """Give a command to the cluster in focus, and show the result.

        Raises:
            CommandError: the step doesn't allow the command, or the command isn't possible now.
        """
        self.hold()
        self.paused = False  # The picture goes on, even if the command is refused.
        self.play.do(command)
        self._follow(word_of(command))
        if word_of(command) == "members" and not self.is_playing:
            self.play_on()  # The removal of a learner has no beat, but the next change needs its commit.

    def play_on(self) -> None:
        """Let time pass without an action, and animate what happens."""
        if beats := self._playlist.held_back:
            self.paused = False
            self._playlist = Playlist(is_ahead=True, coming=beats, verdict_us=self._playlist.verdict_us)
            self._next()
            return
        self._follow()
        if not self.is_playing:
            self.play.let_pass(_AFTER_US)
            self.show_still()

    # -- the beats ------------------------------------------------------------------------------------------------

    def _animate(self, seen: int) -> None:
        """Animate the new events, and the board's states after state number `seen`."""
        self._animate_board(seen)
        lanes = self.play.session.lanes
        self._begin(
            [
                self._beats_after(lane, first) if lane.position > first else None
                for lane, first in zip(lanes, self._first_positions(), strict=True)
            ],
            Playlist(),
        )

    def _beats_after(self, lane: Lane, first: int) -> Show:
        """Return the animation of a cluster's events after position `first`, with the beats that the step asks for."""
        start, stop = first + 1, lane.position + 1
        is_short = self.play.lesson.has_short_commits
        lines = [
            line if line.at_us is None else replace(line, at_us=line.at_us + self._since_us)
            for line in self.play.beats_of(lane)
        ]
        try:
            return Show(tell(lane.timeline, lines=lines, start=start, stop=stop, has_short_commits=is_short))
        except ScenarioError as error:
            self.missed.append(str(error))
            # The step's beats are not in this run. Perhaps they fit the other cluster, or the learner has changed
            # the run. So let `tell` choose the beats.
            return Show(tell(lane.timeline, start=start, stop=stop, has_short_commits=is_short))

    def _first_positions(self) -> list[int]:
        """Return for each cluster the position after which its animation begins."""
        lanes = self.play.session.lanes
        return [min(first, lane.position) for lane, first in zip(lanes, self._from, strict=True)]

    def _follow(self, last_command: str = "") -> None:
        """Animate the future of a task. `last_command` is the word of the command that the learner has just given."""
        if self.play.step.experiment:
            self.watch()  # The learner can't act again, so the clusters need not wait for the picture.
            return
        outlook = look_ahead(self.play, self._first_positions(), last_command)
        if outlook.is_solved and "disks" in self._tables.kinds:
            # A task with this table is about unsaved entries. Its last picture must show the exact moment of the goal.
            # An animation of the future can stop only after a whole beat, when the disks have saved these entries.
            self.watch()
        else:
            self._begin(outlook.shows, Playlist(is_ahead=True, verdict_us=outlook.verdict_us), outlook.stop_us)

    def _begin(self, shows: Sequence[Show | None], playlist: Playlist, stop_us: int | None = None) -> None:
        """Put each cluster's beats into `playlist`, and play them. Stop before `stop_us`, so the learner can act."""
        self.paused, self._playlist = False, playlist
        is_brief = self.play.step.is_task and self.play.lesson.skips_lost_elections
        for number, (lane, show) in enumerate(zip(self.play.session.lanes, shows, strict=True)):
            if show is not None:
                adapt_beats(self.play, show)
                self._add_detail(show)
                keep_slow_message(self.play, lane, self.play.start.positions[number], show)
                self.players[number] = Player(lane, show)
                self._playlist.add(number, show, skips_lost_elections=is_brief)
        if stop_us is not None:
            self._playlist.stop_before(stop_us)
        self._next()

    def _next(self) -> None:
        """Begin the next beat, or end the animation."""
        playlist = self._playlist
        if playlist.is_ahead and playlist.now:
            self._catch_up()
            if playlist.coming and self.play.verdict is None:
                self._run_up_to_next_beat()
            if self.play.verdict is not None:  # Show the beats up to the verdict, and drop the later beats.
                playlist.end_at(self.play.session.now_us)
        for cluster, it in enumerate(self.players):
            it.show.unplayed = playlist.unplayed(cluster, it.show)
        if not playlist.coming:
            self._end()
            return
        playlist.now = playlist.take_next()
        player = self.players[self.front]
        player.go(playlist.now.beat)
        player.begin()
        self._has_explained_ring |= player.current_beat.reason == RING
        if self.shows_both and playlist.coming and (other := playlist.coming[0]).cluster != self.front:
            # Show the author's beats for one moment together, so that the clocks of both clusters agree.
            beat, twin = player.current_beat, self.players[other.cluster].show.beats[other.beat]
            # One beat of the author can match in both clusters at different times. Show its sentence only once.
            is_same_moment = abs(beat.at_us - twin.at_us) < _SAME_MOMENT_US or beat.sentence == twin.sentence
            if beat.kind == twin.kind == "custom" and is_same_moment:
                self.players[other.cluster].go(playlist.take_next().beat)
                player.at_ms = float(player.show.transition_ms(player.beat))  # The twin has no transition either.

    def _shown_us(self) -> int:
        """Return the time of the last event that the picture shows."""
        now, show = self._playlist.now, self.players[self.front].show
        assert now is not None
        return max(now.at_us, show.timeline.time_of(show.last_of(now.beat)))

    def _catch_up(self) -> None:
        """Run the lesson's clusters up to the current beat. So far, only their copies have run that far."""
        at_us, now_us = self._shown_us(), self.play.session.now_us
        player, lane = self.players[self.front], self.play.session.lanes[self.front]
        if at_us > now_us:
            self.play.let_pass(at_us - now_us)
        elif player.current_beat.position > lane.position:
            self.play.let_pass(1)  # The learner has set a timer for this very moment, and it hasn't run out yet.

    def _run_up_to_next_beat(self) -> None:
        """Run the clusters until just before the next beat. If the verdict comes first, this beat must not play."""
        at_us, cluster, beat = self._playlist.coming[0]
        # A beat about repeated elections also tells of the earlier ones, which can explain the verdict.
        is_repetition = self.players[cluster].show.beats[beat].is_about("elect.again")
        if (gap_us := at_us - 1 - self.play.session.now_us) > 0 and not is_repetition:
            self.play.let_pass(gap_us)
            if self.play.verdict is not None:
                self._replace_outdated_pictures()

    def _end(self) -> None:
        """End the animation. If the try has no verdict yet, the clusters can run a little longer (see `_AFTER_US`)."""
        if self._playlist.is_ahead and self._playlist.now and self.play.verdict is None and not self.stops_early:
            self.play.let_pass(_AFTER_US)
            if self.play.verdict is None:
                self._replace_outdated_pictures()
        if self._playlist.now is not None and self.play.verdict is not None:
            self._prepare_for_verdict()
        self._playlist.now = None
        self._from = [lane.position for lane in self.play.session.lanes]

    def _prepare_for_verdict(self) -> None:
        """Let the last pictures show everything that the verdict can mention: nodes, a slow message, a commit."""
        for player, first in zip(self.players, self._from, strict=True):
            player.show.waiting = slow_message(self.play, player.lane, first)
            player.show.show_all_nodes(player.beat)
            player.finish()  # The line above can make the beat longer.
        if self._playlist.is_ahead:
            still = self._still(self.play.session.lanes[self.front])
            if last_committed(still) > last_committed(self.players[self.front]):
                self.players[self.front] = still

    def _replace_outdated_pictures(self) -> None:
        """Let the learner see the state that the verdict describes, or that the next command will act on."""
        for number, lane in enumerate(self.play.session.lanes):
            if reason := why_outdated(self.play, self.players[number], lane.state()):
                self.players[number] = self._still(lane, reason)

    # -- time -----------------------------------------------------------------------------------------------------

    @property
    def moving(self) -> bool:
        """Return whether the picture changes with time."""
        return self.is_playing and not self.paused

    def tick(self, elapsed_ms: float) -> None:
        """Move the current beat forward by `elapsed_ms`. At its end, begin the next beat."""
        playlist = self._playlist
        if self.paused:
            return
        if self.board is not None and self.board.is_playing:
            self.board.tick(elapsed_ms)
            return
        if playlist.now is None:
            return
        player, place = self.players[self.front], playlist.now.beat
        player.at_ms += elapsed_ms
        # People need time to read a picture before it disappears. A picture that stays needs only its movement.
        disappears = bool(playlist.coming) or self._will_be_outdated(player.show, place)
        end_ms = player.show.duration_ms(place, with_reason=True) if disappears else player.show.result_ms(place)
        if player.at_ms >= end_ms:
            self._next()

    def _will_be_outdated(self, show: Show, beat: int) -> bool:
        """Guess whether `_replace_outdated_pictures` will replace the picture of the playlist's last beat.

        A playlist can skip lost elections. They still raise the term, so the last picture then shows an old term.
        """
        return self._playlist.is_ahead and show.terms[beat] < show.terms[-1]

    def skip(self) -> None:
        """Skip to the end of the current beat's movement. If the movement is over, go to the next beat.

        In a pause, nothing moves. So show the next beat's result at once, or its caption would have an old picture.
        """
        if self.board is not None and self.board.is_playing:
            self.board.skip()
        elif self._playlist.now is not None:
            player, place = self.players[self.front], self._playlist.now.beat
            if player.at_ms < player.show.result_ms(place):
                player.at_ms = float(player.show.result_ms(place))
            else:
                self._next()
        if self.paused and self.board is not None and self.board.is_playing:
            self.board.show_result()
        if self.paused and self._playlist.now is not None and not self.board_is_playing:
            player = self.players[self.front]
            player.at_ms = max(player.at_ms, float(player.show.result_ms(player.beat)))

    def finish(self) -> None:
        """Skip all remaining beats, and show the result."""
        if self.board is not None:
            self.board.finish()
        while self._playlist.now is not None:
            self.players[self.front].go(self._playlist.now.beat)
            self._next()
