"""Handle the teacher's keyboard and remote control. The window and the browser only draw the presenter's `view`.

PageDown plays the next beat and stops at its result. PageUp goes back. A digit chooses a node. The next key can crash
this node, pause it, or cut it off. The simulation goes on from there. Escape never ends a lecture: it only cancels a
choice, or closes the help or the list of parts.

The screen is a stack of layers, and each layer has its own `press` and `view`. The `Story` is at the bottom.
"""

from __future__ import annotations

from functools import cached_property
from typing import TYPE_CHECKING, Final

from msgspec.structs import replace

from raftlab.language import tr
from raftlab.scene.scene import LETTERS
from raftlab.session.presenter.acting import ChosenNode, TeacherAction
from raftlab.session.presenter.keys import BACK, BLACK, GENERAL_HINTS, GO_ON, HELP, NEXT
from raftlab.session.presenter.layer import Layer, Reply
from raftlab.session.presenter.offers import Offers
from raftlab.session.presenter.part_list import PartList
from raftlab.session.presenter.slides import BlackScreen, LectureTitle, PartTitle, RuleList, TitleSlide
from raftlab.session.presenter.story import Story
from raftlab.session.real_player import RealPlayer

if TYPE_CHECKING:
    from collections.abc import Callable, Sequence

    from raftlab.core.commands import AnyCommand
    from raftlab.scene.lecture.screens import Key, LectureScreen
    from raftlab.session.part import Part
    from raftlab.session.player import Player

__all__ = ["BACK", "BLACK", "NEXT", "Presenter"]

_REACTION_MS: Final = 500
"""A click that comes this soon after a step's last sentence was meant for the moving picture, not for the next step.

People need time to react. And on the site, Python is some frames ahead of the screen.
"""


class Presenter:
    """Knows the current part and the layers on the screen, and leads from one part to another.

    `planned` has the parts of the lecture. `parts` also has the parts that the teacher has opened since: a part
    without its rule, or one of the `others`. `at` is the place of the current part in `parts`.
    `act` passes the teacher's commands to a `Player`.
    """

    def __init__(
        self,
        parts: Sequence[Part],
        find_others: Callable[[], Sequence[Part]] = list,
        act: Callable[[Player, AnyCommand], None] = lambda player, command: player.act(command),
    ) -> None:
        self.planned, self.parts, self._find_others, self.act = tuple(parts), list(parts), find_others, act
        self.at = 0
        self.story = Story(self)
        self.layers: list[Layer] = [self.story]
        self.reply = Reply()
        self._before_detour: list[Layer] = []  # The layers above the story, which return after a detour.
        self._begun: set[str] = set()  # The rules of the parts in which the teacher has got past the title slide.
        self._reaction_left_ms = 0.0  # While this is above 0, a click counts as too early.

    @cached_property
    def others(self) -> Sequence[Part]:
        """Return the other parts that a search can find. Reading them is slow, so it waits for the first search."""
        return self._find_others()

    @property
    def part(self) -> Part:
        """Return the current part."""
        return self.parts[self.at]

    @property
    def player(self) -> Player:
        """Return the player of the current part."""
        return self.part.begin()

    @property
    def offers(self) -> Offers:
        return Offers(self.part, self.player)

    @property
    def rules(self) -> tuple[tuple[int, str], ...]:
        """Return the rules that the students should remember, each with the number of its part."""
        return tuple((number, part.rule) for number, part in enumerate(self.planned, 1) if part.rule)

    @property
    def taught_rules(self) -> tuple[tuple[int, str], ...]:
        """Return the rules up to the current part, except those of parts that the teacher has jumped over.

        If the teacher starts in the middle, we assume that the class saw the earlier parts on another day.
        """
        rules = self.rules[: sum(bool(part.rule) for part in self.parts[: self.at + 1])]
        first = next((number for number, rule in rules if rule in self._begun), len(self.planned) + 1)
        return tuple((number, rule) for number, rule in rules if number < first or rule in self._begun)

    @property
    def part_with_rule(self) -> Part | None:
        """If the teacher has switched a rule off, return the same part with the rule on. Otherwise return None."""
        return next((part for part in self.parts if part.without is self.part), None)

    @property
    def _is_detour(self) -> bool:
        """Return whether the teacher has opened one of the `others` in the middle of a lecture."""
        return bool(self.planned[0].lecture) and self.part not in self.planned and self.part in self.others

    # -- the layers -----------------------------------------------------------------------------------------------

    @property
    def top(self) -> Layer:
        return self.layers[-1]

    def _has(self, kind: type[Layer]) -> bool:
        return any(isinstance(layer, kind) for layer in self.layers)

    @property
    def is_listing(self) -> bool:
        """Return whether the list of parts is open. There, F5 shows the chosen part and doesn't change the screen."""
        return self._has(PartList)

    @property
    def shows_rules(self) -> bool:
        return self._has(RuleList)

    @property
    def shows_title(self) -> bool:
        """Return whether the lecture is at its own title slide."""
        return self._has(LectureTitle)

    def show_title(self) -> None:
        """Show the title slide of the lecture. Without a lecture, show the result of the first beat."""
        if self.part.lecture:
            self.layers[1:] = [LectureTitle(self)]
        else:
            self.player.finish()

    def show_rules(self) -> None:
        """Show the last picture, which lists the rules up to this part. Do nothing if no part has a rule."""
        if self.rules:
            if self._has(PartTitle) and self.at:  # The students have seen only the title of this part.
                self.previous_part()
            self.layers[1:] = [RuleList(self)]

    def choose_node(self, name: str) -> None:
        """Choose the node that the next key acts on."""
        action = TeacherAction(self)
        action.finish_step()
        self.layers[1:] = [ChosenNode(self, name, action)]
        if action.skipped:
            self.reply.message = tr("We have skipped ahead, because you can't interrupt a node's step.")

    def turn_page(self, pages: int) -> None:
        """If the list of parts is open, turn it forward by `pages`, or back if `pages` is negative."""
        if isinstance(self.top, PartList):
            self.top.turn_page(pages)

    # -- keys and time --------------------------------------------------------------------------------------------

    def press(self, key: str) -> None:
        """Handle a key: one of `NEXT` or `BACK`, "escape", "home", "end", "f5", or a character."""
        if self.top is self.story:
            self._begun.add(self.part.rule)
        is_early = key in NEXT and self._reaction_left_ms > 0 and self.top is self.story
        closes_help = key in ("escape", *HELP) and self.reply.shows_help
        numbered_part, undone = self.reply.longer_numbers.get(key), self.reply.undone
        changes_only_screen = isinstance(self.top, BlackScreen) or key in (*BLACK, *HELP, "escape")
        self.reply, self._reaction_left_ms = Reply(undone=undone if changes_only_screen else None), 0
        if is_early or closes_help:
            return
        if numbered_part:
            self.open_part(numbered_part)
        elif undone and key in BACK and not changes_only_screen:
            self.player.return_to(undone)
        elif key in BLACK and not self.top.takes_every_key:
            self.layers.append(BlackScreen(self))
        else:
            self.top.press(key)

    @property
    def moving(self) -> bool:
        """Return whether the display must call `tick`."""
        return not self.top.stops_animation and (self.player.moving or self._reaction_left_ms > 0)

    def tick(self, elapsed_ms: float) -> None:
        """Move the animation forward by `elapsed_ms` of real time."""
        if not self.moving:
            return
        player = self.player
        was_moving, before_ms = player.moving, player.at_ms
        player.tick(elapsed_ms)
        has_just_stopped = was_moving and not player.moving
        if has_just_stopped and player.has_late_words:
            rest_of_step_ms = player.at_ms - before_ms
            self._reaction_left_ms = rest_of_step_ms + _REACTION_MS
        self._reaction_left_ms = max(0, self._reaction_left_ms - elapsed_ms)

    # -- from part to part ----------------------------------------------------------------------------------------

    def go(self, number: int) -> None:
        """Show the part `parts[number]` from its beginning, without its title slide."""
        self.at = number
        del self.layers[1:]
        self.player.leave_actions()
        self.player.rewind()

    def _begin_part(self, number: int) -> None:
        """Show a part's title slide. If the part has none, play its first beat."""
        self.go(number)
        if self.part.lecture:
            self.layers.append(PartTitle(self))
        else:
            self.player.start()

    def open_part(self, part: Part) -> None:
        """Begin any part. If `parts` doesn't have it yet, add it after the current part."""
        self._remove_part_without_rule()
        if self._is_detour and part is not self.part.without:
            self._end_detour()
        elif self.part in self.planned:
            self._before_detour = [it for it in self.layers if isinstance(it, TitleSlide)]
        if part not in self.parts:
            self.parts.insert(self.at + 1, part)
        self._begin_part(self.parts.index(part))
        if self._is_detour:
            self.reply.message = tr("To return to the lecture, go past the last step or the first step.")

    def leave_forwards(self) -> None:
        """Go on after the end of a part. This doesn't lead from the normal parts to the extra ones."""
        following = self.parts[self.at + 1] if self.at + 1 < len(self.parts) else None
        if self.part_with_rule:
            self.switch_rule()
        elif self._is_detour:
            self._end_detour()
        elif following and (self.part.is_extra or not following.is_extra):
            self._begin_part(self.at + 1)
        elif self.rules:
            self.show_rules()
        elif not isinstance(self.player, RealPlayer):  # A real cluster has no end.
            self.reply.message = tr("This is the end. Press PageUp to go back, or s to choose a scene.")

    def leave_backwards(self) -> None:
        """Go back from the first beat of a part."""
        if self.part_with_rule:
            self.switch_rule()
        elif self._is_detour:
            self._end_detour()
        elif self.part.lecture:
            self.layers.append(PartTitle(self))
        elif self.at:
            self.previous_part()

    def previous_part(self) -> None:
        """Show the last beat of the previous part. The teacher's actions in that part stay."""
        self.at -= 1
        self.player.go_to_end()

    def switch_rule(self) -> None:
        """Show this part without its rule. If the rule is off, return to the step at which it was switched off."""
        if self.part.without is not None:
            self.open_part(self.part.without)
        elif self.part_with_rule:
            self._remove_part_without_rule()
            self.reply.message = tr("The rule is on again.")
        else:
            self.reply.message = tr(
                "In this scene, you can't switch a rule off. Try this key in the scenario `figure-8`."
            )

    def _remove_part_without_rule(self) -> None:
        """If a rule is off, go to the part with the rule. PageDown must not lead to the other version again."""
        if with_rule := self.part_with_rule:
            del self.parts[self.at]
            self.at = self.parts.index(with_rule)

    def _end_detour(self) -> None:
        del self.parts[self.at]
        self.at -= 1
        self.layers[1:] = self._before_detour

    # -- what people see ------------------------------------------------------------------------------------------

    @property
    def watching_hints(self) -> tuple[Key, ...]:
        """Return the hints for the keys that don't change the cluster."""
        return (("End", tr("the rules")), GO_ON, *GENERAL_HINTS) if self.rules else (GO_ON, *GENERAL_HINTS)

    def view(self) -> LectureScreen:
        """Return what the screen shows now."""
        view = self.top.view()
        if view.scene is None or view.rules:
            return view
        if self.part.lesson_slides and not self.player.has_acted:  # The teacher's own steps aren't slides.
            view = replace(view, position=f"{self.part.first_slide + self.player.beat}/{self.part.lesson_slides}")
        view = replace(view, lacks_only_check_quorum=self.player.show.timeline.header.modified == ("no-check-quorum",))
        return replace(view, is_modified=self.player.has_modified_label(self.player.beat))

    def upcoming(self) -> tuple[str, str]:
        """Return the sentence and the reason of the next step, for the teacher. Both are empty if they aren't known."""
        player = self.player
        if self.is_listing or self.shows_rules:
            return "", ""
        if self.shows_title:
            return self.part.title, ""
        if self._has(PartTitle):
            return player.show.beats[0].caption, player.show.beats[0].reason
        question = None if player.action_follows else player.current_beat.question
        if question and not (scene := player.scene()).is_revealed:
            next_option = 0 if scene.lit is None else scene.lit + 1
            if not player.playing and next_option < len(question.options):
                return tr("Hands up for {letter}!", letter=LETTERS[next_option]), ""
            if not question.is_answered_later:
                return tr("The right answer is {letter}.", letter=LETTERS[question.right]), question.because
        if beat := player.next_beat:
            return beat.caption, beat.reason
        return ("" if player.has_acted else tr("This scene has no more steps.")), ""
