"""Animate what happens in a lesson. The animation has beats: important moments, each with a picture and a sentence.

`LessonPlay` decides what is right. `LessonShow` runs the clusters and makes beats from their events. A learner's
command happens at the time of the current beat. So while the learner can act, the clusters wait for the animation.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Final, NamedTuple

from msgspec import Struct
from msgspec.structs import replace

from raftlab.core.errors import ScenarioError
from raftlab.core.events import MessageSent
from raftlab.core.model import CANDIDATE
from raftlab.core.scenario import StoryLine
from raftlab.documents.commands import word_of
from raftlab.language import sentences, tr
from raftlab.scene.acts.messages import look_of
from raftlab.scene.log_details import (
    check_in,
    with_failed_checks,
)
from raftlab.scene.picture import YES
from raftlab.scene.reach import has_majority, longer_logs, runs
from raftlab.scene.scene import STAYS_AT, Flying, Show
from raftlab.scene.sheet import Box
from raftlab.scene.story import status
from raftlab.scene.words import RING, as_sentence
from raftlab.session.board_show import BoardShow
from raftlab.session.lane import Lane
from raftlab.session.lesson_details import add_details, check_and_entry, with_open_check, with_timers, with_trips
from raftlab.session.played_step import fold_in_order
from raftlab.session.player import Player
from raftlab.session.shown_position import position_on_screen
from raftlab.tutor.goals import WatchedGoal

if TYPE_CHECKING:
    from collections.abc import Iterable, Iterator, Mapping, Sequence

    from raftlab.core.commands import AnyCommand
    from raftlab.core.events import Event
    from raftlab.core.model import Cluster
    from raftlab.scene.scene import Scene
    from raftlab.scene.sheet import Rows
    from raftlab.session.lesson_play import LessonPlay
    from raftlab.trace import Timeline
    from raftlab.tutor.steps import LessonStep

LEAST_AHEAD_US: Final = 1_500_000
"""To find the next beats, raftlab simulates this much time, or three election timeouts if that is longer."""
AFTER_US: Final = 1_500_000
"""The clusters run this long after the last beat, because some goals must stay true for a while."""
_REQUESTS: Final = frozenset({"propose", "read", "members", "transfer"})
"""These commands can't stop a try from failing.

So in a step with no other commands, the animation doesn't pause before a failure.
"""


class _Turn(NamedTuple):
    """One beat in a playlist: its time, the number of its cluster, and its number in this cluster's show."""

    at_us: int
    cluster: int
    beat: int


class _Playlist(Struct):
    """The beats of one animation. `now` is playing, and `coming` follows. After the last beat, `now` is None.

    With `is_ahead`, the beats come from copies that have run ahead of the lesson's clusters. If the learner's try fails
    there, or can't make progress, the playlist ends early.
    `held_back` then has the remaining beats. Otherwise it is None.
    """

    is_ahead: bool = False
    now: _Turn | None = None
    coming: list[_Turn] = []
    held_back: list[_Turn] | None = None


class LessonShow:
    """Controls the picture beside a lesson's text. It has a player for each cluster, and animates the board.

    `missed` has an error message for each run that lacks the step's beats.

    `_playlist` has the beats to play. Three methods make a new one:

    - `rest` makes an empty playlist. The picture is still.
    - `_animate` shows the past. The clusters have already run, and the playlist says what happened.
    - `_follow` shows the future of a task. The learner can interrupt it, so it comes from copies of the clusters.
      The real clusters catch up after each beat.

    `paused` only stops the clock of the animation, whatever the playlist is.
    """

    def __init__(self, play: LessonPlay) -> None:
        self.play = play
        self.players: list[Player] = []
        self.board: BoardShow | None = None
        self.missed: list[str] = []
        self.paused = False
        self._playlist = _Playlist()
        self._has_explained_ring = False
        self._from: list[int] = []  # The animation of each cluster begins after this position.
        self._since_us = 0
        self._tables: dict[int, tuple[object, Rows]] = {}
        self.rest()

    @property
    def is_playing(self) -> bool:
        """Return whether the animation is still playing. The screen shows the verdict only after the animation."""
        return self._playlist.now is not None or self.board_is_playing

    @property
    def learners_turn(self) -> bool:
        """Return whether the picture has shown the result of the last action, and the task needs another action."""
        return self._playlist.is_ahead and not self.is_playing and self.play.verdict is None

    @property
    def stands_still(self) -> bool:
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
        tables = self.play.step.tables
        if not tables or self._hides_commits:
            return ()
        lane = self.play.session.lanes[cluster]
        timeline, position = self._moment_of_tables(cluster)
        wanted = (tables, timeline, position, headings)
        # The screen calls this method for every frame, so cache the rows.
        if cluster not in self._tables or self._tables[cluster][0] != wanted:
            # The timer bars of all clusters have the same scale, so that people can compare them.
            full_us = max(it.state().parameters.election_timeout_max_us for it in self.play.session.lanes)
            scaled = (replace(it, full_us=full_us if len(self.players) > 1 else 0) for it in tables)
            foreign = {name for it in self.play.session.lanes for name in it.state().nodes} - {*lane.state().nodes}
            own = (replace(it, names=tuple(name for name in it.names if name not in foreign)) for it in scaled)
            rows = tuple(row for it in own for row in it.rows(timeline, position, heading=headings))
            self._tables[cluster] = wanted, rows
        return self._tables[cluster][1]

    def _moment_of_tables(self, cluster: int) -> tuple[Timeline, int]:
        """Return the run and the position that a cluster's tables show: the picture's moment, or else the present."""
        lane, player = self.play.session.lanes[cluster], self.players[cluster]
        has_timers = any(it.kind == "timers" for it in self.play.step.tables)
        if not self._tables_follow_picture(has_timers=has_timers):
            return lane.timeline, lane.position
        position = position_on_screen(player, self._first_positions()[cluster], has_timers=has_timers)
        return player.show.timeline, position if self._playlist.is_ahead else min(position, lane.position)

    def _tables_follow_picture(self, *, has_timers: bool) -> bool:
        """Return whether the tables stay at the picture's moment. The cluster can be further than its last beat."""
        if self._playlist.now is not None or self.stands_still:
            return True  # The animation plays, or waits before its next beat.
        if self.learners_turn:
            return has_timers  # The next command acts on the present. Only timers must match the picture's clock.
        if self._playlist.is_ahead:
            return True  # The task has a verdict, and this verdict is about the picture.
        return has_timers and len(self.players) > 1  # One cluster has run on while the other one finished.

    @property
    def _hides_commits(self) -> bool:
        """Return whether the step's only table has commit indices, and would give away the answer of an `ask` step."""
        return self._asks_about_commits and not (self.play.verdict and self.play.verdict.right)

    @property
    def _asks_about_commits(self) -> bool:
        return self.play.step.kind == "ask" and [it.kind for it in self.play.step.tables] == ["commits"]

    def labelled_scene(self, cluster: int) -> Scene:
        """Return a cluster's scene. If `has_table_in_picture` is true, each node shows its time from the table."""
        scene = self.players[cluster].scene()
        if not self.has_table_in_picture:
            return scene
        rows = self.tables_of(cluster, headings=True)
        if self.play.step.tables[0].kind == "round-trips":
            return replace(scene, before=with_trips(scene.before, rows), after=with_trips(scene.after, rows))
        if not self.is_playing and self.play.verdict is None and not scene.reason:
            reason = tr("Each small clock is a timer. Its filled part is the time that is left.")
            if len(self.players) > 1:
                reason = tr("Each small clock is a timer. All clocks have the same scale.")
            if any(row.role == "candidate" for row in scene.after.rows):
                reason = tr("Each small clock is a timer. If a candidate's timer runs out, the candidate asks again.")
            scene = replace(scene, reason=reason)
        return replace(scene, before=with_timers(scene.before, rows), after=with_timers(scene.after, rows))

    @property
    def has_table_in_picture(self) -> bool:
        """Return whether the step's only table has election timers, or the round trips of two clusters."""
        kinds = [it.kind for it in self.play.step.tables]
        return kinds == ["timers"] or (kinds == ["round-trips"] and len(self.players) > 1)

    # -- what the learner does ------------------------------------------------------------------------------------

    def rest(self, reason: str = "") -> None:
        """Stop the animation, and show the step's clusters as they are now. `reason` is the caption's second line."""
        self.paused, self._playlist = False, _Playlist()
        self.players = [self._still(lane, reason) for lane in self.play.session.lanes]
        self._from = [lane.position for lane in self.play.session.lanes]
        self._since_us = self.play.session.now_us
        self._animate_board(-1)

    def _animate_board(self, seen: int) -> None:
        """Play the states of the board that come after state number `seen`. With -1, show only the last state."""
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
        self._animate_board(-1 if text.partition(" ")[0] in self.play.boards[-1].looks else seen)

    def _still(self, lane: Lane, reason: str = "") -> Player:
        """Return a player with one still picture of the cluster as it is now."""
        timeline = lane.timeline
        at_us = timeline.time_of(max(0, lane.position)) - timeline.time_of(0)
        two = "" if self.play.lesson.hides_terms else _two_leaders(lane.state())
        line = StoryLine(at_us=at_us, say=as_sentence(two or status(lane.state())), why=reason)
        if not (reason or self.play.lesson.has_simple_commits) and _has_only_given_logs(lane):
            line = replace(line, why=tr("All boxes start dashed here: the picture doesn't show commits of the past."))
        if waiting := self._waiting_message(lane):
            say = tr("{sender}'s message is on its way to {node}.", sender=waiting.node, node=waiting.to)
            line = replace(line, say=say, why=reason or check_and_entry(waiting))
        if self.play.step.goal is None and self.play.step.beats:  # Nothing moves, so the first beat is the caption.
            first = self.play.step.beats[0]
            line = replace(line, say=first.say or line.say, why=reason or first.why)
        show = Show(timeline, lines=(line,), only_lines=True)
        if self.play.allowed and lane.state().leader() is not None and show.act(0).end.bars:
            # With the kind `stays`, the majority bar counts the nodes that the leader reaches, and not votes.
            show = Show(timeline, only_lines=True, lines=(line,), beats=[replace(show.beats[0], kind="stays")])
        self._add_detail(show)
        if waiting:
            flight = look_of(waiting.message, str(waiting.node), waiting.to).flight
            if flight.kind == "vote":  # Without a majority bar, the sender's name would look like a second node.
                flight = replace(flight, text=YES)
                if (term := waiting.message.term) < timeline.state(len(timeline) - 1).nodes[waiting.to].current_term:
                    flight = replace(flight, kind="ask", text=tr("yes (term {term})", term=term))
            show.waiting = (Flying(replace(flight, stays=True), STAYS_AT),)
            if self.play.lesson.shows_checks and (check := check_in(waiting.message, waiting.to)):
                asked = with_failed_checks(check, timeline, lane.position)
                show.add_detail(lambda act, *_: with_open_check(act, asked))
        player = Player(lane, show)
        player.go(0)
        return player

    def _waiting_message(self, lane: Lane) -> MessageSent | None:
        """Return the message that the step's text is about, until the clusters begin to run."""
        if [it.position for it in self.play.session.lanes] != self.play.start[0]:
            return None
        sent = (it for it in lane.state().flights.values() if isinstance(it, MessageSent))
        return next((it for it in sent if (it.node, it.to) == self.play.step.on_the_way), None)

    def _add_detail(self, show: Show) -> None:
        lesson, step = self.play.lesson, self.play.step
        add_details(lesson, step, show, explains_ring=not self._has_explained_ring, hides_commits=self._hides_commits)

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
            self._animate_board(-1)
        elif self._asks_about_commits:
            self.rest()

    def replay(self) -> None:
        """Show again what has happened since the step began. The clusters and the verdict don't change."""
        self._from, self._since_us = self.play.start
        self._animate(0)

    def show_last_picture(self, reason: str) -> None:
        """Show the last picture of a step that has ended. `reason` is the caption's second line."""
        self.rest(reason)
        if not self.play.allowed:  # The explanation speaks of the last beat, for example of its votes.
            self.replay()
            self.finish()
            for player in self.players:
                player.show.beats[player.beat].reason = reason

    def solve(self) -> None:
        """Show the step's solution."""
        if self.play.allowed:  # Remove the learner's own try from the picture.
            self.play.reset()
            self.rest()
        self.play.show_solution()
        self.play.conclude()
        if self._asks_about_commits:
            self.rest()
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
        if playlist.is_ahead and playlist.now is not None:
            self._catch_up()
            self._from = [lane.position for lane in self.play.session.lanes]
            # The learner's command will act on the state after this beat, so the picture must show that state.
            player = self.players[self.front]
            player.at_ms = max(player.at_ms, float(player.show.result_ms(playlist.now.beat)))

    def resume(self) -> None:
        """Let the animation go on after `hold`."""
        self.paused = False

    def _shown_us(self) -> int:
        """Return the time of the last event that the picture shows."""
        assert self._playlist.now is not None
        show = self.players[self.front].show
        return max(self._playlist.now.at_us, show.timeline.time_of(show.last_of(self._playlist.now.beat)))

    def do(self, command: AnyCommand) -> None:
        """Give a command to the cluster in focus, and show the result.

        Raises:
            CommandError: the step doesn't allow the command, or the command isn't possible now.
        """
        self.hold()
        self.paused = False  # The picture goes on, even if the command is refused.
        self.play.do(command)
        self._follow(word_of(command))

    def wait(self) -> None:
        """Let time pass without an action, and animate what happens."""
        if beats := self._playlist.held_back:
            self.paused, self._playlist = False, _Playlist(is_ahead=True, coming=beats)
            self._next()
            return
        self._follow()
        if not self.is_playing:
            self.play.let_pass(AFTER_US)
            self.rest()

    # -- the story ------------------------------------------------------------------------------------------------

    def _animate(self, seen: int) -> None:
        """Animate the new events, and the board's states after state number `seen`."""
        self._animate_board(seen)
        lanes = self.play.session.lanes
        self._begin(
            [
                self._part(lane, first) if lane.position > first else None
                for lane, first in zip(lanes, self._first_positions(), strict=True)
            ]
        )

    def _part(self, lane: Lane, first: int) -> Show:
        """Return the animation of a cluster's events after position `first`, with the beats that the step asks for."""
        start, stop = first + 1, lane.position + 1
        is_short = self.play.lesson.has_short_commits
        lines = [
            line if line.at_us is None else replace(line, at_us=line.at_us + self._since_us)
            for line in self.play.step.beats
        ]
        try:
            return Show(lane.timeline, lines=lines, start=start, stop=stop, has_short_commits=is_short)
        except ScenarioError as error:
            self.missed.append(str(error))
            # The step's beats are not in this run. Perhaps they fit the other cluster, or the learner has changed
            # the run. So let `Show` choose the beats.
            return Show(lane.timeline, start=start, stop=stop, has_short_commits=is_short)

    def _first_positions(self) -> list[int]:
        """Return for each cluster the position after which its animation begins."""
        lanes = self.play.session.lanes
        return [min(first, lane.position) for lane, first in zip(lanes, self._from, strict=True)]

    def _follow(self, after: str = "") -> None:
        """Simulate the future on copies of the clusters, and show the beats. The judge doesn't see these events yet.

        `after` is the word of the learner's command. After a test, the picture doesn't pause before the try fails.
        """
        if self.play.step.experiment:
            self.watch()  # The learner can't act again, so the clusters need not wait for the picture.
            return
        now_us = self.play.session.now_us
        shows, aheads = [], []
        for lane, first in zip(self.play.session.lanes, self._first_positions(), strict=True):
            ahead = Lane.forked(lane.timeline, lane.position, lane.title)
            longest_us = lane.state().parameters.election_timeout_max_us
            ahead.move_to(now_us + max(LEAST_AHEAD_US, 3 * longest_us))
            shows.append(Show(ahead.timeline, start=first + 1, has_short_commits=self.play.lesson.has_short_commits))
            aheads.append(ahead)
        is_test = after in self.play.step.tested_by
        can_prevent = self.play.verdict is None and not is_test and not self.play.allowed <= _REQUESTS
        is_solved, lost_us = self._outcome(aheads) if can_prevent else (False, None)
        if can_prevent and not is_solved and lost_us is None:
            lost_us = self._first_unwanted_election(shows, after)
        if is_solved and any(it.kind == "disks" for it in self.play.step.tables):
            self.watch()  # The picture must stop while the disks still write. The next beat would come too late.
        else:
            self._begin(shows, is_ahead=True, lost_us=lost_us)

    def _first_unwanted_election(self, shows: Sequence[Show], after: str) -> int | None:
        """Return the time of the next election, if the learner must get a turn before it. Otherwise return None.

        Without a majority, elections only raise the terms. And after a crash, a learner who can start elections
        wants to choose the candidate.
        """
        is_hopeless = not any(has_majority(it.state()) for it in self.play.session.lanes)
        can_choose = "timer" in self.play.allowed and after in ("crash", "restart")
        if self.play.lesson.skips_lost_elections or not (is_hopeless or can_choose):
            return None
        return min((beat.at_us for it in shows for beat in it.beats if beat.is_about("elect.", "pre.")), default=None)

    def _outcome(self, aheads: Sequence[Lane]) -> tuple[bool, int | None]:
        """Return whether this try succeeds if the learner does nothing more, and the time of its failure or None."""
        step, lanes = self.play.step, self.play.session.lanes
        clusters = {name: lane.state() for name, lane in zip(step.show, lanes, strict=True)}
        news = {
            name: ahead.timeline.events(lane.position + 1)
            for name, lane, ahead in zip(step.show, lanes, aheads, strict=True)
        }
        return outcome(step, clusters, news, self.play.session.now_us)

    def _begin(self, shows: Sequence[Show | None], *, is_ahead: bool = False, lost_us: int | None = None) -> None:
        """Start to play the beats. Stop before `lost_us`, so that the learner has time to act."""
        lanes = self.play.session.lanes
        self._playlist = playlist = _Playlist(is_ahead)
        for number, (lane, show) in enumerate(zip(lanes, shows, strict=True)):
            if show is None:
                continue
            for beat in show.beats:
                beat.is_side_by_side = len(lanes) > 1 and beat.kind == "own"
                if beat.kind == "fault" and self.play.step.tables:
                    # The tables would contradict the caption while people read it.
                    beat.is_immediate = beat.reason_waits = True
                is_open_task = self.play.allowed and self.play.verdict is None
                if is_open_task and beat.kind == "stays" and longer_logs(show.timeline.state(beat.position)):
                    beat.reason = ""  # The reason says how to repair the logs, and this can be the task.
            if self.play.lesson.has_simple_commits:
                show.simplify_commits()
            self._add_detail(show)
            self.players[number] = Player(lane, show)
            playlist.coming += [_Turn(show.beats[place].at_us, number, place) for place in self._beats_to_play(show)]
        playlist.coming.sort()
        if lost_us is not None and (in_time := sum(it.at_us < lost_us for it in playlist.coming)):
            playlist.coming, playlist.held_back = playlist.coming[:in_time], playlist.coming[in_time:]
        self.paused = False
        self._next()

    def _beats_to_play(self, show: Show) -> Iterator[int]:
        """Yield the numbers of the beats to play.

        During a task, skip the beats in which nothing happens. With `skip-lost-elections`, a task
        shows lost elections only until the learner has seen a first result of the action.
        """
        is_brief = bool(self.play.allowed) and self.play.lesson.skips_lost_elections
        won = {(it.node, it.term) for it in show.beats if it.kind == "elect.win"}
        has_result = False
        for place, beat in enumerate(show.beats):
            is_lost = beat.is_about("elect.") and (beat.node, beat.term) not in won
            is_repetition = is_brief and has_result and is_lost
            is_idle = self._playlist.is_ahead and beat.kind == "stays"
            if not (is_repetition or is_idle):
                yield place
            has_result |= beat.is_about("elect.lost", "elect.split", "entry.wait", "entry.commit")

    def _next(self) -> None:
        """Begin the next beat, or end the animation."""
        playlist = self._playlist
        if playlist.now is not None and playlist.is_ahead:
            self._catch_up()
        if playlist.is_ahead and playlist.now is not None and self.play.verdict is not None:
            # The verdict is already known. Show the beats up to now, and drop the later beats.
            playlist.coming = [beat for beat in playlist.coming if beat.at_us <= self.play.session.now_us]
        if not playlist.coming:
            self._end()
            return
        playlist.now = playlist.coming.pop(0)
        player = self.players[self.front]
        player.go(playlist.now.beat)
        player.begin()
        self._has_explained_ring |= player.show.beats[player.beat].reason == RING
        if playlist.coming and (other := playlist.coming[0]).cluster != self.front:
            # An author's beat for a moment belongs to both clusters. Show it in both, so that their clocks agree.
            beat, twin = player.show.beats[player.beat], self.players[other.cluster].show.beats[other.beat]
            if beat.kind == twin.kind == "own" and beat.sentence == twin.sentence:
                self.players[other.cluster].go(playlist.coming.pop(0).beat)

    def _catch_up(self) -> None:
        """Run the lesson's clusters up to the current beat. So far, only their copies have run that far."""
        at_us, now_us = self._shown_us(), self.play.session.now_us
        if at_us > now_us:
            self.play.let_pass(at_us - now_us)

    def _end(self) -> None:
        """End the animation. If the try has no verdict yet, the clusters can run a little longer (see `AFTER_US`)."""
        playlist = self._playlist
        if playlist.is_ahead and playlist.now is not None and self.play.verdict is None and not self.stands_still:
            self.play.let_pass(AFTER_US)
            if self.play.verdict is None:
                self._show_new_terms()
        if playlist.now is not None and self.play.verdict is not None:
            for player in self.players:
                player.show.show_all_nodes(player.beat)  # The verdict can be about any node.
                player.finish()  # The line above can make the beat longer.
        if playlist.is_ahead and playlist.now is not None and self.play.verdict is not None:
            # The verdict may mention a commit that no beat has shown. So the last picture must show the newest commit.
            still = self._still(self.play.session.lanes[self.front])
            if _last_committed(still) > _last_committed(self.players[self.front]):
                self.players[self.front] = still
        playlist.now = None
        self._from = [lane.position for lane in self.play.session.lanes]

    def _show_new_terms(self) -> None:
        """Update the picture if a term has risen, or a log has grown much, since the last beat.

        The learner must see the state that a command will act on.
        """
        for number, lane in enumerate(self.play.session.lanes):
            player, real, reason = self.players[number], lane.state(), tr("Some time has passed.")
            if self.play.lesson.hides_terms:  # Without terms, only another leader is worth a new picture.
                is_outdated = [it.name for it in player.state().leaders()] != [it.name for it in real.leaders()]
            else:
                rows = player.show.act(player.beat).end.rows
                is_outdated = any(it.term is not None and it.term < real.nodes[it.name].current_term for it in rows)
                ends = {it.name: it.log[-1].index for it in rows if it.log and not it.has_newer}
                slack = 0 if self.play.step.tables else 3  # The picture must agree with the tables.
                is_outdated |= any(end + slack < real.nodes[name].log.last_index for name, end in ends.items())
                if any(it.role is CANDIDATE for it in real.nodes.values()):
                    text = tr("Each election starts a higher term. A node's small number is its term.")
                    text = text if self.play.lesson.has_simple_commits else tr("Each election starts a higher term.")
                    reason = sentences(reason, text)
            if is_outdated:
                self.players[number] = self._still(lane, reason)

    # -- time -----------------------------------------------------------------------------------------------------

    @property
    def moving(self) -> bool:
        """Return whether the picture changes with time."""
        return self.is_playing and not self.paused

    def tick(self, elapsed_ms: float) -> None:
        """Move the current beat forward by `elapsed_ms`. At its end, begin the next beat."""
        playlist = self._playlist
        if self.moving and self.board is not None and self.board.is_playing:
            self.board.tick(elapsed_ms)
            return
        if not self.moving or playlist.now is None:
            return
        player, place = self.players[self.front], playlist.now.beat
        player.at_ms += elapsed_ms
        # After the last beat, the verdict appears at once. But if newer terms will replace the picture, people need
        # time to read the beat.
        has_more = playlist.coming or (playlist.is_ahead and player.show.terms[place] < player.show.terms[-1])
        end_ms = player.show.duration_ms(place, with_reason=True) if has_more else player.show.result_ms(place)
        if player.at_ms >= end_ms:
            self._next()

    def skip(self) -> None:
        """Skip to the end of the current beat's movement. If the movement is over, go to the next beat."""
        if self.board is not None and self.board.is_playing:
            self.board.skip()
        elif self._playlist.now is not None:
            player, place = self.players[self.front], self._playlist.now.beat
            if player.at_ms < player.show.result_ms(place):
                player.at_ms = float(player.show.result_ms(place))
            else:
                self._next()

    def finish(self) -> None:
        """Skip all remaining beats, and show the result."""
        if self.board is not None:
            self.board.finish()
        while self._playlist.now is not None:
            self.players[self.front].go(self._playlist.now.beat)
            self._next()


def outcome(
    step: LessonStep, clusters: dict[str, Cluster], news: Mapping[str, Iterable[Event]], now_us: int
) -> tuple[bool, int | None]:
    """Return whether new events reach a step's goal, and the time at which the try fails, or None."""
    if step.goal is None:
        return False, None
    goal = WatchedGoal(step.goal, clusters, now_us)
    fails = [WatchedGoal(fail.goal, clusters, now_us) for fail in step.fails]
    for name, event in fold_in_order(clusters, news):
        for fail in fails:
            fail.see(name, event, clusters[name])
            if fail.met:
                return False, event.at_us
        goal.see(name, event, clusters[name])
        if goal.met:
            return True, None
    return False, None


def _has_only_given_logs(lane: Lane) -> bool:
    """Return whether all nodes have entries from the lesson's file, and no node has led or knows of a commit."""
    has_led = any(it <= lane.position for it in lane.timeline.postings("BecameLeader"))
    return not has_led and all(len(it.log) and not it.commit_index for it in lane.state().nodes.values())


def _two_leaders(cluster: Cluster) -> str:
    """Return a sentence about the leader and an old leader, or "" if the cluster doesn't have these two."""
    leaders = sorted(cluster.leaders(), key=lambda it: it.current_term)
    if len({it.current_term for it in leaders if runs(cluster, it.name)}) == len(leaders) == 2:
        old, new = leaders
        return tr(
            "{leader} leads term {term}. {old} is the old leader of term {old_term}.",
            leader=new.name, term=new.current_term, old=old.name, old_term=old.current_term,
        )  # fmt: skip
    return ""


def _last_committed(player: Player) -> int:
    """Return the highest committed index in the last picture of the player's current beat."""
    rows = player.show.act(player.beat).end.rows
    return max((cell.index for row in rows for cell in row.log if cell.state == "committed"), default=0)
