"""The bottom layer plays the beats of the current part. Three more layers end a series of the teacher's actions.

The last beat of an action says what PageDown does next, unless a `NextActionQuestion` comes first. PageDown does the
planned action, if there is one. Otherwise it returns to the prepared steps. A live part ends with its `PartRule`.
A try at a task ends with its `Verdict`. An action after a decided try begins a what-if.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from msgspec.structs import astuple, replace

from raftlab.language import sentences, tr
from raftlab.scene.audience import OLD_ENTRY
from raftlab.scene.lecture.screens import Key, LectureScreen
from raftlab.scene.lecture.slides import Slide, SlideScene, SlideShow, has_needless_bars, with_tables
from raftlab.scene.picture import COLUMNS
from raftlab.scene.sheet import Sheet
from raftlab.session.lesson.shown_position import position_on_screen
from raftlab.session.presenter.acting import PlannedCut, TeacherAction
from raftlab.session.presenter.keys import (
    BACK,
    COMMAND_HINTS,
    COMMAND_KEYS,
    CRASH,
    CUT,
    ELECT,
    GO_ON,
    HELP,
    NEXT,
    SHOW_SOLUTION,
    UNDO,
    WRITE,
)
from raftlab.session.presenter.layer import Layer
from raftlab.session.presenter.more import MoreActions
from raftlab.session.presenter.offers import has_dashed_entry, has_keys_for
from raftlab.session.presenter.part_list import PartList
from raftlab.session.real_player import RealPlayer

if TYPE_CHECKING:
    from raftlab.scene.scene import Scene
    from raftlab.session.lesson.outlook import Outcome
    from raftlab.session.part import Task
    from raftlab.session.player import Player
    from raftlab.session.presenter import Presenter

_NODE_FIRST: Final = tr(
    "Press a node's number first. Then c crashes the node, r restarts it, z pauses it, and / cuts it off."
)
_ELECTION: Final = tr("Press a node's number first. Then e starts an election on this node.")
_HELP: Final = tr("Press a node's number, and then a command's key. To cut off several nodes, press / first.")
_IN_YOUR_HEAD: Final = tr("Think about how to solve this task. Then you will see a solution.")
_UNDONE: Final = tr("We undo your change. PageUp brings it back.")
_ONLY_WATCH: Final = tr("In this picture, you can't crash nodes or cut the network.")
_TRY_COMMAND: Final = tr("During the vote, press w to try the highlighted command.")
_LABEL_AFTER_FAILURE: Final = tr("We have started again. This picture shows the lesson's own solution.")
_LABEL_AFTER_SUCCESS: Final = tr("Your try was right. This picture shows the lesson's own solution.")
_RULE_OFF: Final = ("o", tr("switch the rule off"))
_WHAT_IF: Final = ("?", tr("keys for a what-if"))


def _with_tables_of(slide: Slide, scene: Scene, player: Player) -> Scene:
    """Return the scene with the tables of the `slide` at which the teacher has acted. They follow the picture."""
    if not slide.tables:
        return scene
    show, has_timers = player.show, any(it.kind == "timers" for it in slide.tables)
    position = position_on_screen(player, show.first_of(0), has_timers=has_timers)
    has_room = slide.values is not None and len(scene.after.columns) <= COLUMNS
    empty = Slide(Sheet(), moment=(show.timeline, position), tables=slide.tables)
    return SlideScene(*astuple(scene), slide=with_tables(empty, show.timeline, position, has_room_for_values=has_room))


class Story(Layer):
    """Shows the cluster and its caption. This layer never closes."""

    _after_try: tuple[Task, str] | None = None  # The teacher has tried this task. Its later slides get this label.

    # -- keys -----------------------------------------------------------------------------------------------------

    def press(self, key: str) -> None:
        presenter, player = self.presenter, self.presenter.player
        if presenter.offers.open_task():
            self._after_try = None
        if key in NEXT:
            self._next()
        elif key in BACK:
            if not (player.back_in_question() or player.back()):
                presenter.leave_backwards()
        elif key == "home" and presenter.part_with_rule:
            player.leave_actions()
            presenter.switch_rule()
        elif key == "home" and player.has_acted:
            presenter.reply.undone = player.leave_actions()
        elif key == "home":
            player.go(0)
        elif key == "end" and isinstance(player, RealPlayer):
            player.skip_to_now()
        elif key == "end":
            presenter.show_rules()
        elif key == "s":
            presenter.layers.append(PartList(presenter))
        elif key == "a":
            player.play()
        elif key == "o":
            presenter.switch_rule()
        elif key == "u":
            self._undo()
        elif key in HELP:
            presenter.reply.shows_help = True
        elif key in COMMAND_KEYS or (key.isascii() and key.isdecimal()):
            self._begin_action(key)

    def _next(self) -> None:
        presenter, player = self.presenter, self.presenter.player
        if player.is_stopped_halfway:
            player.finish()  # The beat's last sentence can still be hidden.
        elif player.next():
            return
        elif task := presenter.offers.open_task():
            if outcome := presenter.offers.verdict():
                presenter.layers.append(Verdict(presenter, task, outcome))
            else:
                self.end_try(task, is_solved=False)
        elif player.has_acted and presenter.offers.next_question():
            presenter.layers.append(NextActionQuestion(presenter))
        elif player.has_acted:
            self.go_on_after_action()
        else:
            self._end_actions()

    def end_try(self, task: Task, *, is_solved: bool) -> None:
        """Show the lesson's solution. After a successful try, skip the solution, and show its explanation."""
        presenter, player = self.presenter, self.presenter.player
        player.leave_actions()
        player.go(task.solved_slide if is_solved else task.last_slide)
        player.reveal()  # This skips a vote on the task's commands.
        self._after_try = task, _LABEL_AFTER_SUCCESS if is_solved else _LABEL_AFTER_FAILURE
        if not player.next():
            presenter.leave_forwards()

    def go_on_after_action(self) -> None:
        """Do the next planned action. Without one, show a live part's rule, or end the teacher's actions."""
        presenter = self.presenter
        if command := presenter.offers.planned_action():
            TeacherAction(presenter).give(command)
        elif presenter.part.is_live and presenter.part.rule:
            presenter.layers.append(PartRule(presenter))
        else:
            self._end_actions()

    def _end_actions(self) -> None:
        """Return to the prepared steps. If the part is live, or the teacher hasn't acted, leave the part."""
        presenter = self.presenter
        if not presenter.part.is_live and (left := presenter.player.leave_actions()):
            presenter.reply.undone = left
        else:
            presenter.leave_forwards()

    def _undo(self) -> None:
        presenter = self.presenter
        if presenter.part_with_rule and not presenter.player.has_acted:
            presenter.switch_rule()
        elif not presenter.player.undo():
            presenter.reply.message = tr("There is nothing to undo.")

    def _begin_action(self, key: str) -> None:
        """Handle a node's number, or the key of a command."""
        presenter, reply, action = self.presenter, self.presenter.reply, TeacherAction(self.presenter)
        player, task = presenter.player, presenter.offers.open_task()
        if not presenter.offers.can_act():
            reply.message = self._why_no_action()
        elif refusal := presenter.offers.refusal(key):
            reply.message = refusal
        elif task and task.offered and not player.has_acted and player.scene().lit is None:
            reply.message = _TRY_COMMAND
        elif name := presenter.offers.node_for(key):
            presenter.choose_node(name)
        elif key.isdecimal():
            reply.message = tr("No node has the number {number}.", number=key)
        elif key == "/" and len(presenter.offers.names()) < 2:
            reply.message = tr("This cluster has only one node, so there is no network to cut.")
        elif key == "/":
            action.finish_step()
            presenter.layers.append(PlannedCut(presenter, action))
        elif key == "m":
            action.finish_step()
            MoreActions(presenter, action).open()
        elif key == "x":
            action.repair()
        elif key == "w":
            action.write()
        else:
            text = _ELECTION if key == "e" else tr("Press a node's number first.") if task else _NODE_FIRST
            reply.message = sentences(text, presenter.offers.how_to_count())

    def _why_no_action(self) -> str:
        presenter, player = self.presenter, self.presenter.player
        if player.can_act:
            return tr("This window has no keys for this task. PageDown leads to a solution.")
        later = (at + 1 for at, part in enumerate(presenter.parts) if at > presenter.at and part.begin().can_act)
        if "members" in player.show.hidden and (number := next(later, None)):
            return tr(
                "This scene is only a simple example, so you can't change it. Try this key in scene {number}.",
                number=number,
            )
        if player.show.moment(player.beat) is not None and not player.lane.can_fork:
            return tr("This is a recording. You can't change it.")
        return tr("You can't change the cluster in this picture. You can only watch it.")

    # -- what the students see ------------------------------------------------------------------------------------

    def scene(self) -> Scene:
        """Return the player's picture. It keeps the terms that the students saw before the teacher's actions."""
        player = self.presenter.player
        scene = replace(player.scene(), earlier_terms=player.earlier_terms)
        if player.has_acted and isinstance(prepared := player.prepared_show, SlideShow):
            return _with_tables_of(prepared.slides[player.actions[0].beat], scene, player)
        return scene

    def scene_without_diagram(self) -> Scene:
        """Return the picture in which the teacher chooses nodes. A diagram could hide them."""
        scene = self.scene()
        return replace(scene, before=replace(scene.before, diagram=None), after=replace(scene.after, diagram=None))

    def view(self) -> LectureScreen:
        presenter, player = self.presenter, self.presenter.player
        if presenter.reply.shows_help:
            return self._help_view()
        scene = self._with_remarks(self.scene())
        if presenter.rules and not player.beat and not player.has_acted:
            return self._first_view(scene)
        if task := presenter.offers.open_task():
            return self._task_view(scene, task)
        return self._beat_view(scene)

    def _with_remarks(self, scene: Scene) -> Scene:
        """Say that the teacher's actions are undone. Or name the part that explains why an old entry must wait."""
        presenter = self.presenter
        if presenter.reply.undone and scene.sentence != presenter.part.rule:  # A rule's frame includes the reason.
            scene = replace(scene, reason=_UNDONE)
        if scene.reason == OLD_ENTRY:
            for number, part in enumerate(presenter.planned, 1):
                if part.explains_old_entries and part is not presenter.part:
                    return replace(scene, reason=sentences(OLD_ENTRY, tr("See scene {number}.", number=number)))
        return scene

    def _help_view(self) -> LectureScreen:
        presenter, player = self.presenter, self.presenter.player
        hints = presenter.watching_hints
        if presenter.part_with_rule:
            hints = (("o", tr("rule on")), *hints)
        elif presenter.part.without is not None:
            hints = (("o", tr("rule off")), *hints)  # The help has no room for a longer label.
        if not presenter.offers.can_act():
            return LectureScreen(self.scene(), keys=hints, message=_ONLY_WATCH)
        commands = (it for it in (*COMMAND_HINTS.values(), UNDO) if player.lane.can_fork or it not in (ELECT, UNDO))
        hints = (presenter.offers.digits_hint(), *presenter.offers.allowed(commands), *hints)
        text = _HELP if CUT in hints else tr("Press a node's number, and then a command's key.")
        return LectureScreen(self.scene(), keys=hints, message=sentences(text, presenter.offers.how_to_count()))

    def _first_view(self, scene: Scene) -> LectureScreen:
        """Return the first picture of a part in a lecture."""
        presenter, part = self.presenter, self.presenter.part
        hints = (presenter.offers.digits_hint(), CRASH) if part.is_live else ()
        heading = "" if part.lecture else part.title  # A title slide has shown the title.
        return LectureScreen(scene, heading=heading, keys=hints, message=presenter.reply.message)

    def _task_view(self, scene: Scene, task: Task) -> LectureScreen:
        """Return the picture of a task. A message goes into the top line, so that it hides no goal and no reason."""
        offers, player = self.presenter.offers, self.presenter.player
        heading, hints = "" if has_keys_for(task) or player.has_acted else _IN_YOUR_HEAD, offers.task_hints(task)
        outcome = offers.outcome() if player.at_end else None
        if outcome and outcome.is_decided:
            hints = (UNDO, _WHAT_IF, GO_ON)
        elif outcome:
            heading = tr("The task isn't solved yet. Take your next action, or press u to undo the last one.")
            scene = replace(scene, reason=tr("Goal: {text}", text=task.goal))
        elif task.offered and scene.lit is not None:
            heading = _TRY_COMMAND
        return LectureScreen(scene, heading=self.presenter.reply.message or heading, keys=hints)

    def _offers_comparison(self) -> bool:
        """Return whether a scenario has ended, and `o` can show it without its rule."""
        presenter, player = self.presenter, self.presenter.player
        has_notes = bool(presenter.rules)  # A lecture's notes say when to press this key.
        return bool(presenter.part.without) and player.at_end and not (player.has_acted or has_notes)

    def _beat_view(self, scene: Scene) -> LectureScreen:
        offers, reply, rule = self.presenter.offers, self.presenter.reply, self.presenter.part.rule
        hints: tuple[Key, ...] = ()
        if offers.needs_new_entry(scene):
            reason = tr("A new leader commits older entries only together with a new entry.")
            if not has_dashed_entry(scene):
                reason = tr(
                    "The older entries are safe. The nodes will know this when {node} commits a new entry.",
                    node=offers.leader(),
                )
            scene, hints = replace(scene, reason=scene.reason or reason), (WRITE,)
        if offers.is_stuck():
            hints = offers.hints_without_majority()
        elif offers.has_shown_effects() and not offers.next_question():
            hints = tuple(dict.fromkeys((*hints, *offers.next_action_hints())))
        is_what_if = self.presenter.player.has_acted
        if self._offers_comparison() and not reply.message:  # With keys, a message would hide the result.
            hints = (*hints, _RULE_OFF)
        if is_what_if and self.presenter.part.is_live:  # A question or the rule follows, and gets an empty mark.
            scene = replace(scene, terms=(*scene.terms, 0))
        heading = tr("What if? (The Home key returns to the story.)") if is_what_if else ""
        is_rule = bool(rule) and scene.sentence == rule
        message = _UNDONE if is_rule and reply.undone else reply.message
        task, label = self._after_try or (None, "")
        label = label if task is self.presenter.part.task and not is_what_if else ""
        return LectureScreen(scene, heading=heading, label=label, keys=hints, message=message, is_rule=is_rule)


class Verdict(Layer):
    """Says whether a try has solved its task. The students have just seen the beat that decides this.

    After a failure, the next steps show the reason. So the verdict and the reason both get large letters.
    """

    def __init__(self, presenter: Presenter, task: Task, outcome: Outcome) -> None:
        super().__init__(presenter)
        self._task, self._outcome, self._step = task, outcome, 0  # Step 0 is the verdict itself.
        self._reason = [] if outcome.is_solved else task.reasons[outcome.failure]

    def press(self, key: str) -> None:
        if (key in NEXT and self._step < len(self._reason)) or (key in BACK and self._step):
            self._step += 1 if key in NEXT else -1
            return
        if key not in (*HELP, "s", "escape"):  # After the help or the list of parts, the verdict returns.
            self.close()
        if key in NEXT:
            self.presenter.story.end_try(self._task, is_solved=self._outcome.is_solved)
        elif key not in BACK:  # The verdict is no beat of the player, so the player must not go back.
            self.presenter.story.press(key)

    def view(self) -> LectureScreen:
        if self.presenter.reply.shows_help:
            return self.presenter.story.view()
        scene, player, task = self.presenter.story.scene(), self.presenter.player, self._task
        if has_needless_bars(player.current_beat, player.state()):
            scene = replace(scene, before=replace(scene.before, bars=()), after=replace(scene.after, bars=()))
        verdict = tr("You have reached the goal.") if self._outcome.is_solved else tr("Your try has failed.")
        if self._step:
            caption, *rest = self._reason[self._step - 1 :]
            scene = replace(scene, sentence=caption.sentence, reason=caption.reason)
            return LectureScreen(scene, heading=verdict, keys=(UNDO, _WHAT_IF, GO_ON if rest else SHOW_SOLUTION))
        scene = replace(scene, sentence=verdict, reason=tr("The goal was: {text}", text=task.goal))
        go_on = ("PageDown", tr("show the reason")) if self._reason else GO_ON
        return LectureScreen(scene, keys=(UNDO, _WHAT_IF, go_on))


class NextActionQuestion(Layer):
    """Asks the students about the next action, above the last picture of the previous action."""

    def press(self, key: str) -> None:
        self.close()
        if key in NEXT:
            self.presenter.story.go_on_after_action()
        else:
            self.presenter.story.press(key)

    def view(self) -> LectureScreen:
        presenter = self.presenter
        view, question = presenter.story.view(), presenter.offers.next_question()
        assert view.scene is not None
        assert question is not None
        scene = replace(view.scene, sentence=question[0], reason=question[1])
        return replace(view, scene=scene, keys=presenter.offers.next_action_hints())


class PartRule(Layer):
    """Shows a live part's rule above the cluster that the teacher's actions have left."""

    def press(self, key: str) -> None:
        self.close()
        if key in NEXT:
            self.presenter.leave_forwards()
        elif key not in BACK:  # The rule is no beat of the player, so the player must not go back.
            self.presenter.story.press(key)

    def view(self) -> LectureScreen:
        scene = self.presenter.story.scene()
        return LectureScreen(replace(scene, sentence=self.presenter.part.rule, reason="", question=None), is_rule=True)
