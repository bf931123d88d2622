"""Handle the teacher's keyboard and remote control. The window and the browser only draw the presenter's `view`.

PageDown plays the next beat and stops at its result. PageUp goes back. A digit chooses a node. The next key can crash
this node, pause it, or cut it off. The simulation goes on from there. Escape never ends a lecture: it only cancels a
choice, or closes the help or the list of scenes.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Final, Literal

from msgspec.structs import replace

from raftlab.core.commands import Crash, Heal, Partition, Pause, Propose, Restart, Resume
from raftlab.core.errors import CommandError
from raftlab.core.model import CRASHED, LEADER, PAUSED, UP
from raftlab.language import listed, sentences, tr, tr_as
from raftlab.scene.lecture_screens import Key, View
from raftlab.scene.reach import sides
from raftlab.scene.scene import OLD_ENTRY
from raftlab.scene.story.beat import LETTERS
from raftlab.session.offers import GO_ON, KEYS, WRITE, Offers, has_dashed_entry
from raftlab.session.part import Part
from raftlab.session.player import Player
from raftlab.session.real_player import RealPlayer
from raftlab.session.scene_list import SceneList

if TYPE_CHECKING:
    from collections.abc import Callable, Sequence

    from raftlab.core.commands import AnyCommand
    from raftlab.scene.scene import Scene

NEXT: Final = ("pagedown", "right", "space", "enter", "down", "n")
BACK: Final = ("pageup", "left", "up", "backspace", "p")
BLACK: Final = ("b", ".")
_LAST_KEYS: Final = (
    ("PageUp", tr_as("key", "back")),
    ("F5", tr("full screen")),
    ("b", tr("black screen")),
    ("s", tr("scenes")),
    ("esc", tr("close")),
)
"""The help lists these keys in the last picture."""
_WATCHING_KEYS: Final = (GO_ON, *_LAST_KEYS)
"""The help lists these keys in all other pictures."""
_NODE_FIRST: Final = tr(
    "Press a node's number first. Then c crashes the node, r restarts it, z pauses it, and / cuts it off."
)
_HELP: Final = tr("Press a node's number, and then c, r, z, w or /. To cut off several nodes, press / first.")
_ONLY_WATCH: Final = tr("In this picture, you can't crash nodes or cut the network.")


class Presenter:
    """Presents a lecture, or a few scenes to choose from.

    `act` passes the teacher's commands to a `Player`.

    Several layers can lie over the scene at the same time. `_view` shows only the top one, and closing it uncovers the
    next. From the top, they are: the black screen (`_black`), the list of scenes (`_list`), a title `slide`, the
    list of rules (`shows_rules`), the choice of a `_cut`, and a chosen `_node`.
    The help (`_helping`) only lists keys, and the next key closes it.

    `press` gives a key to the method of the top layer: `_press_in_list`, `_press_on_slide`, `_press_while_cutting`
    or `_press_on_node`. Without such a layer, `_press_in_scene` gets the key.
    """

    def __init__(
        self,
        parts: Sequence[Part],
        others: Sequence[Part] = (),
        act: Callable[[Player, AnyCommand], None] = lambda player, command: player.act(command),
    ) -> None:
        self._give_command = act
        self.parts = list(parts)
        self._planned = tuple(parts)  # The teacher can add other scenes to `parts`.
        self.others = list(others)
        self.at = 0  # The current part has this place in `parts`.
        self.open = True

        # The layers, from the top
        self._black = False
        self._list: SceneList | None = None
        self.slide: Literal["", "lecture", "scene"] = ""  # This title slide hides the scene.
        self.shows_rules = False
        self._cut: int | None = None  # The line of the planned partition has this many nodes above it.
        self._to_cut_off: list[str] = []  # After the key `/`, the teacher has chosen these nodes instead of a line.
        self._node: str | None = None

        # These values last only until the next key.
        self._message = ""
        self._helping = False
        self._is_back = False  # The scene has just returned from the teacher's actions.
        self._has_left_steps = False  # The teacher's last key has replaced the prepared steps.
        self._longer_numbers: dict[str, Part] = {}  # After the digit 1 in the list, "0" opens scene 10.

        # These values can last for several keys.
        self._left_slide: Literal["", "lecture", "scene"] = ""  # A detour returns to this slide.
        self._skipped = ""  # This is the sentence of a beat that the choice of a node or a cut has jumped to.
        # After the teacher's actions, PageDown shows the keys for another action, and then a live scene's rule.
        self._ending: Literal["", "keys", "rule"] = ""

    @property
    def part(self) -> Part:
        """Return the current part of the lecture."""
        return self.parts[self.at]

    @property
    def player(self) -> Player:
        """Return the player of this scene."""
        return self.part.begin()

    @property
    def _offers(self) -> Offers:
        return Offers(self.part)

    @property
    def _rules(self) -> tuple[str, ...]:
        """Return the rules that the students should remember."""
        return tuple(part.rule for part in self.parts if part.rule)

    @property
    def _with_rule(self) -> Part | None:
        """Return the version of this scene with the rule on.

        Return None unless the teacher has switched the rule off.
        """
        return next((part for part in self.parts if part.without is self.part), None)

    @property
    def is_listing(self) -> bool:
        """Return whether the list of scenes is open. There, F5 shows the chosen scene and doesn't change the screen."""
        return self._list is not None

    @property
    def moving(self) -> bool:
        """Return whether the picture changes with time."""
        return not self._black and not self._list and not self.slide and self.player.moving

    def tick(self, elapsed_ms: float) -> None:
        """Move the animation forward by `elapsed_ms` of real time."""
        if self.moving:
            self.player.tick(elapsed_ms)

    # -- keys -----------------------------------------------------------------------------------------------------

    def press(self, key: str) -> None:
        """Handle a key: one of `NEXT` or `BACK`, "escape", "home", "end", "f5", or a character."""
        if self._helping and key in ("escape", "?", "h"):
            self._helping = False
            return
        if self._ending == "rule" and key in BACK:
            self._ending = ""  # The rule is no beat of the player, so the player must not go back.
            return
        self._message, self._helping, self._is_back, self._has_left_steps = "", False, False, False
        self._ending = self._ending if key in NEXT else ""
        longer_numbers, self._longer_numbers = self._longer_numbers, {}
        if self._black:
            self._black = False  # Any key brings the picture back.
        elif key in longer_numbers:
            self._open(longer_numbers[key], again=True)
        elif self._list:
            self._press_in_list(self._list, key)
        elif key in BLACK:
            self._black = True
        elif self.slide and key not in ("s", "?", "h", "end"):
            self._press_on_slide(key)
        elif self._cut is not None:
            self._press_while_cutting(key)
        elif self._node is not None:
            self._press_on_node(self._node, key)
        else:
            self._press_in_scene(key)

    def show_title(self) -> None:
        """Show the title slide of the lecture. Without a lecture, show the result of the first beat."""
        self.slide = "lecture" if self.part.lecture else ""
        if not self.slide:
            self.player.finish()

    def _press_on_slide(self, key: str) -> None:
        if key in NEXT and self.slide == "lecture":
            self.slide = "scene"
        elif key in NEXT:
            self.slide = ""
            self.player.start()
        elif key in BACK and self.at:
            self.slide = ""
            self._previous_scene()
        elif key in BACK:
            self.show_title()
        elif key in ("o", *dict(KEYS)) or key.isdecimal():
            self._message = tr("begin the scene first")

    def _press_in_scene(self, key: str) -> None:
        player, self._skipped = self.player, ""
        if self.shows_rules and key not in (*NEXT, *BACK, "home", "s", "?", "h"):
            return  # The last picture lists the rules. Only the keys above work in this picture.
        if key in NEXT:
            self._next()
        elif key in BACK:
            self._back()
        elif key == "home" and self._is_what_if and not self.shows_rules:
            self._is_back = player.leave_actions()
        elif key == "home":
            self.shows_rules = False
            player.go(0)
        elif key == "end" and isinstance(player, RealPlayer):
            player.skip_to_now()
        elif key == "end":
            self.show_rules()
        elif key == "s":
            self._list_scenes()
        elif key == "a":
            player.play()
        elif key.isascii() and key.isdecimal():
            self._choose_node(key)
        elif key == "u" and self._with_rule and not player.has_acted:
            self._switch_rule_on()
        elif key in ("w", "x", "u", "/", "c", "r", "z"):
            self._act(key)
        elif key == "o" and self.part.without is not None:
            self._open(self.part.without)
        elif key == "o" and self._with_rule:
            self._switch_rule_on()
        elif key == "o":
            self._message = tr("In this scene, you can't switch a rule off.")
        elif key in ("?", "h"):
            self._helping = True

    def _switch_rule_on(self) -> None:
        """Return to the step at which the teacher has switched the rule off."""
        with_rule = self._with_rule
        assert with_rule is not None
        del self.parts[self.at]  # Otherwise PageDown would lead to the scene without the rule again.
        self.at, self._message = self.parts.index(with_rule), tr("The rule is on again.")

    @property
    def _is_what_if(self) -> bool:
        """Return whether the teacher has changed a scene of a lecture."""
        return bool(self.player.has_acted and self.part.lecture)

    @property
    def _is_detour(self) -> bool:
        """Return whether the teacher has opened this scenario in the middle of a lecture."""
        return self.part in self.others and self.part not in self._planned and bool(self._planned[0].lecture)

    def _end_detour(self) -> None:
        del self.parts[self.at]
        self.at, self.slide = self.at - 1, self._left_slide

    def _next(self) -> None:
        """Play the next beat. After the last beat, go to the next scene. After the last scene, show all rules.

        If the teacher has acted, more steps come after the last beat. The first row that fits says what happens:

            `_ending`   condition                           PageDown
            ""          the teacher has acted               shows the keys for another action ("keys")
            "keys"      a live scene plans another action   does this action ("")
            "keys"      a live scene has a rule             shows this rule ("rule")
            any         a prepared scene has actions        returns to the prepared steps ("")
            any         otherwise                           leaves the scene ("")
        """
        if self.shows_rules or self.player.next():
            return
        if task := self._offers.open_task():
            self.player.leave_actions()
            self.player.go(task.last_slide)
            self.player.next()
            self._message = tr("We start again, with the lesson's own solution.")
            return
        # If the cluster is stuck, `_story_view` has already shown the keys for another action.
        seen = self._ending or ("keys" if self._offers.is_stuck() else "")
        self._ending = ""
        if self.player.has_acted and not seen:
            self._ending = "keys"
        elif seen == "keys" and (command := self._offers.next_live_action()):
            self._do(command)
        elif seen == "keys" and self.part.is_live and self.part.rule:
            self._ending = "rule"
        elif not self.part.is_live and self.player.leave_actions():
            self._is_back = True
        else:
            self._leave_scene()

    def _leave_scene(self) -> None:
        """Go on after the end of a scene. PageDown doesn't lead from the normal scenes to the extra ones."""
        if self._with_rule:
            self._switch_rule_on()
        elif self._is_detour:
            self._end_detour()
        elif self.at + 1 < len(self.parts) and (self.part.is_extra or not self.parts[self.at + 1].is_extra):
            self._begin_scene(self.at + 1)
        elif self._rules:
            self.show_rules()
        elif not isinstance(self.player, RealPlayer):  # A real cluster has no end.
            self._message = tr("This is the end. Press PageUp to go back, or s to choose a scene.")

    def _back(self) -> None:
        if self.shows_rules:
            self.shows_rules = False
        elif self.player.back():
            return
        elif self._with_rule:
            self._switch_rule_on()
        elif self._is_detour:
            self._end_detour()
        elif self.part.lecture:
            self.slide = "scene"
        elif self.at:
            self._previous_scene()

    def _previous_scene(self) -> None:
        self.at -= 1  # The teacher's actions in that scene stay.
        self.player.go(len(self.player.show.beats) - 1)

    def _begin_scene(self, number: int) -> None:
        """Show a scene's title slide. If the scene has none, play its first beat."""
        self.go(number)
        if self.part.lecture:
            self.slide = "scene"
        else:
            self.player.start()

    def go(self, number: int) -> None:
        """Show a scene from its beginning."""
        self.at, self.slide, self._ending = number, "", ""
        self.shows_rules = False
        self._list = self._node = self._cut = None
        self.player.leave_actions()
        self.player.rewind()

    def show_rules(self) -> None:
        """Show the last picture, which lists the rules up to this scene. Do nothing if no scene has a rule."""
        if self._rules:
            if self.slide == "scene" and self.at:  # The students have seen only the title of this scene.
                self._previous_scene()
            self.shows_rules, self.slide, self._ending = True, "", ""

    # -- the list of scenes ---------------------------------------------------------------------------------------

    def _list_scenes(self) -> None:
        """Open the list. Added scenes come last, so that the planned scenes keep their numbers."""
        known = [*self._planned, *(part.without for part in self.parts)]
        listed = [*self._planned, *(part for part in self.parts if part not in known)]
        others = [part for part in self.others if part not in self.parts]
        self._list = SceneList(listed, [*self.parts, *others], self._with_rule or self.part)

    def _press_in_list(self, scenes: SceneList, key: str) -> None:
        numbered = {str(number): part for number, part in enumerate(scenes.found, 1)}
        if key == "escape" and not scenes.typed:
            self._list = None
        elif key in ("enter", "f5") or (key in ("space", *BLACK) and not scenes.typed):
            self._open(scenes.chosen)  # A remote control has no Enter key.
        elif key in numbered:
            self._open(numbered[key], again=True)
            self._longer_numbers = {number[-1]: part for number, part in numbered.items() if number[:-1] == key}
        else:
            scenes.press(key)

    def turn_page(self, pages: int) -> None:
        """If the list of scenes is open, turn it forward by `pages`, or back if `pages` is negative."""
        if self._list:
            self._list.turn_page(pages)

    def _open(self, part: Part | None, *, again: bool = False) -> None:
        """Close the list, and begin a scene. The current scene goes on, unless `again` is true."""
        self._list = None
        if part is None or (part is self.part and not (again or self.shows_rules or self.slide)):
            return
        if self._with_rule:
            self._switch_rule_on()
            self._message = ""
        if self._is_detour and part is not self.part.without:
            self._end_detour()
        if self.part in self._planned:
            self._left_slide = self.slide
        if part not in self.parts:
            self.parts.insert(self.at + 1, part)
        self._begin_scene(self.parts.index(part))
        if self._is_detour:
            self._message = tr("To return to the lecture, go past the last step or the first step.")

    # -- acting ---------------------------------------------------------------------------------------------------

    def _refuse(self) -> None:
        """Say why the teacher can't act in this picture."""
        is_recording = self.player.show.moment(self.player.beat) is not None and not self.player.lane.can_fork
        self._message = (
            tr("This is a recording. You can't change it.") if is_recording else tr("You can't change this picture.")
        )
        if "members" in self.player.show.hidden:
            later = (at + 1 for at, part in enumerate(self.parts) if at > self.at and part.begin().can_act)
            if number := next(later, None):
                self._message = tr(
                    "This scene is only a simple example, so you can't change it. Try this key in scene {number}.",
                    number=number,
                )

    def _choose_node(self, key: str) -> None:
        if not self.player.can_act:
            self._refuse()
        elif name := self._offers.node_for(key):
            self.choose_node(name)
        else:
            self._message = tr("No node has the number {number}.", number=key)

    def choose_node(self, name: str) -> None:
        """Choose the node that the next key acts on."""
        self._finish_step()
        self._node, self._ending = name, ""
        if self._skipped:
            self._message = tr("We have moved on, because these steps are one action.")

    def _finish_step(self) -> None:
        """Go to the end of the node's step, before the teacher acts. Remember the sentence of a skipped beat."""
        if self.player.finish_step():
            self._skipped = self.player.scene().sentence.replace("`", "")
            if self.player.show.beats[self.player.beat].commits_older:
                self._skipped = sentences(self._skipped, tr("All entries before it are committed, too."))
            elif self.player.show.is_lecture and self.player.show.beats[self.player.beat].kind == "entry.commit":
                self._skipped = sentences(self._skipped, tr("A majority had already confirmed it."))

    def _press_on_node(self, name: str, key: str) -> None:
        """Handle a key while a node is chosen."""
        status = self.player.state().nodes[name].status
        if other := self._offers.node_for(key):
            self._node = other
            return
        self._node = None
        commands: dict[str, AnyCommand] = {
            "c": Crash(name), "r": Restart(name), "z": Resume(name) if status is PAUSED else Pause(name),
            "/": self._offers.partition((name,)),
        }  # fmt: skip
        if key == "r" and status is not CRASHED:
            self._message = tr("{node} hasn't crashed, so you can't restart it.", node=name)
        elif key in ("c", "z") and status is CRASHED:
            self._message = tr("{node} has already crashed.", node=name)
        elif key in commands:
            self._do(commands[key])
        elif key == "w" and self.player.state().nodes[name].role is LEADER and status is UP:
            self._write(name)
        elif key == "w" and self._offers.leader():
            self._message = tr(
                "Only a running leader takes commands, so {node} can't. To ask the leader, press only w.", node=name
            )
        elif key == "x":
            self._repair()
        elif key in ("u", "w", "?") or key.isdecimal():
            self._press_in_scene(key)

    def _act(self, key: str) -> None:
        """Handle a key that changes the cluster, while no node is chosen."""
        if key == "u":
            if not self.player.undo():
                self._message = tr("There is nothing to undo.")
        elif not self.player.can_act:
            self._refuse()
        elif key == "/" and len(self._offers.names()) < 2:
            self._message = tr("This cluster has only one node, so there is no network to cut.")
        elif key == "/":
            self._finish_step()
            self._cut, self._to_cut_off = max(1, len(self._offers.names()) // 2), []
        elif key == "x":
            self._repair()
        elif key == "w":
            self._write()
        else:
            self._message = _NODE_FIRST

    def _write(self, leader: str | None = None) -> None:
        """Send a new command to `leader`. With None, send it to the leader of the highest term."""
        self._finish_step()
        cluster = self.player.state()
        last = max((node.log.last_index for node in cluster.nodes.values()), default=0)
        count = sum(isinstance(it, Propose) for _, it in self.player.actions)
        if cluster.leader() is None:
            self._message = tr("There is no leader now, so no node can store your entry.")
        elif (task := self._offers.open_task()) and count < len(task.entries):
            self._do(Propose(task.entries[count], leader))
        elif self.player.show.is_lecture:
            self._do(self._offers.next_buyer(leader))
        else:
            used, number = self.player.used_commands(), last + 1
            while f"z={number}" in used:  # Two entries with the same command would look like copies of one entry.
                number += 1
            self._do(Propose(f"z={number}", leader))

    def _repair(self) -> None:
        if self._offers.is_network_cut():
            self._finish_step()
            self._do(Heal())
        else:
            self._message = tr("The network isn't cut.")

    def _press_while_cutting(self, key: str) -> None:
        names = self._offers.names()
        assert self._cut is not None
        if key in ("down", "up"):
            self._cut, self._to_cut_off = max(1, min(len(names) - 1, self._cut + (1 if key == "down" else -1))), []
        elif key.isdecimal():  # A second press takes the node out again. One node must stay on the other side.
            chosen = {*self._to_cut_off} ^ {self._offers.node_for(key)}
            if not chosen >= {*names}:
                self._to_cut_off = [it for it in names if it in chosen]
        elif key in ("l", "L") and (leader := self._offers.leader()):
            self._cut = None
            self._do(self._offers.partition((leader,)))
        elif key == "enter":
            place, self._cut = self._cut, None
            self._do(self._offers.partition(self._to_cut_off or names[:place]))
        else:
            self._cut = None

    def _do(self, command: AnyCommand) -> None:
        if isinstance(command, Partition) and len(command.groups) == len(sides(self.player.state())) > 1:
            self._message = tr("The network is already cut there.")
            return
        has_more_steps = not (self.player.has_acted or self.player.at_end or self.player.show.is_lecture)
        try:
            self._give_command(self.player, command)
        except CommandError as error:
            self._message = str(error)
        else:
            if self._skipped:  # After two quick keys, the students haven't read that beat.
                self._message = tr("Just before that: {quotation}", quotation=self._skipped)
            self._has_left_steps = has_more_steps and self.player.has_acted
        self._skipped = ""

    # -- what the students see ------------------------------------------------------------------------------------

    def _watching_keys(self) -> tuple[Key, ...]:
        """Return the keys that don't change the cluster."""
        return (("End", tr("rules")), *_WATCHING_KEYS) if self._rules else _WATCHING_KEYS

    def _title_slide(self) -> View:
        keys = self._watching_keys() if self._helping else (("PageDown", self._message),) if self._message else ()
        if self.slide == "lecture":
            return View(slide=self.part.lecture, keys=keys or (GO_ON, ("?", tr_as("keyboard", "Keys"))))
        if self.part.is_extra:
            return View(slide=(self.part.title, tr("Extra scene")), keys=keys)
        number, count = self._planned.index(self.part) + 1, sum(not it.is_extra for it in self._planned)
        return View(slide=(self.part.title, tr("Scene {number} of {count}", number=number, count=count)), keys=keys)

    def upcoming(self) -> tuple[str, str]:
        """Return the sentence and the reason of the next step, for the teacher. Both are empty if they aren't known."""
        player = self.player
        if self._list or self.shows_rules:
            return "", ""
        if self.slide == "lecture":
            return self.part.title, ""
        question = None if self.slide or player.action_follows else player.show.beats[player.beat].question
        if question and not (scene := player.scene()).is_revealed:
            next_option = 0 if scene.lit is None else scene.lit + 1
            if not player.playing and next_option < len(question.options):
                return tr("Hands up for {letter}!", letter=LETTERS[next_option]), ""
            return tr("The right answer is {letter}.", letter=LETTERS[question.right]), question.because
        if beat := player.show.beats[0] if self.slide else player.next_beat:
            return beat.caption, beat.reason
        return ("" if player.has_acted else tr("This scene has no more steps.")), ""

    def view(self) -> View:
        """Return what the screen shows now."""
        view = self._view()
        if view.scene is None or view.rules or not self.player.lane.timeline.header.modified:
            return view
        # Before a lecture's question, the label would give away the answer.
        show = self.player.show
        is_secret = show.is_lecture and any(it.question for it in show.beats[self.player.beat :])
        return replace(view, is_modified=not is_secret)

    def _help_view(self, scene: Scene) -> View:
        rule = (("o", tr("rule off")),) if self.part.without is not None else ()
        rule = (("o", tr("rule on")),) if self._with_rule else rule
        keys = tuple(it for it in KEYS if it[0] != "u" or self.player.lane.can_fork)
        if not self.player.can_act:
            return View(scene, keys=(*rule, *self._watching_keys()), message=_ONLY_WATCH)
        return View(scene, keys=(self._offers.node_hint(), *keys, *rule, *self._watching_keys()), message=_HELP)

    def _view(self) -> View:
        if self._black:
            return View(black=True)
        if self._list:
            return self._list.view()
        if self.slide:
            return self._title_slide()
        if self.shows_rules:
            taught = tuple(part.rule for part in self.parts[: self.at + 1] if part.rule) or self._rules
            return View(rules=taught, scene=self.player.scene(), keys=_LAST_KEYS if self._helping else ())
        scene = replace(self.player.scene(), earlier_terms=self.player.earlier_terms)
        if self._cut is not None and self._to_cut_off:
            cut_off = ("enter", tr("cut off {nodes}", nodes=listed(self._to_cut_off)))
            scene = replace(
                scene,
                sentence=tr("We will cut off {nodes}.", nodes=listed(self._to_cut_off)),
                reason=tr("If necessary, the rows will move to their side of the cut."),
            )
            return View(scene, keys=(cut_off, (self._offers.node_hint()[0], tr("add or remove a node"))))
        if self._cut is not None:
            keys: tuple[Key, ...] = (
                ("↑ ↓", tr("move the line")),
                self._offers.node_hint(),
                ("enter", tr_as("action", "cut")),
            )
            if leader := self._offers.leader():
                keys += (("L", tr("cut off only {leader}", leader=leader)),)
            return View(scene, cut=self._cut, keys=keys)
        if self._node is not None:
            return View(scene, node=self._node, keys=self._offers.node_keys(self._node), message=self._message)
        if self._helping:
            return self._help_view(scene)
        return self._story_view(scene)

    def _story_view(self, scene: Scene) -> View:
        """Return the view of a scene that no menu covers."""
        keys: tuple[Key, ...]
        if self._is_back:
            sentence = tr("We undo your change, and return to the story.")
            scene = replace(scene, sentence=sentence, reason=scene.sentence)
        later = [at for at, it in enumerate(self._planned, 1) if it.name == "not-committed" and it is not self.part]
        if later and scene.reason == OLD_ENTRY:
            scene = replace(scene, reason=sentences(OLD_ENTRY, tr("See scene {number}.", number=later[0])))
        if self._ending == "rule":
            return View(replace(scene, sentence=self.part.rule, reason="", question=None), is_rule=True)
        if self._rules and not self.player.beat and not self.player.has_acted:  # A scene of a lecture begins.
            keys = (self._offers.node_hint(), ("c", tr("crash"))) if self.part.is_live else ()
            heading = "" if self.part.lecture else self.part.title  # A title slide has shown the title.
            return View(scene, heading=heading, keys=keys, message=self._message)
        is_rule = bool(self.part.rule) and scene.sentence == self.part.rule
        keys = (("u", tr("return to the prepared steps")),) if self._has_left_steps else ()
        if task := self._offers.open_task():
            player = self.player
            if player.has_acted and player.at_end and task.is_solved(player.lane.timeline, player.lane.position):
                scene = replace(scene, sentence=tr("You have reached the goal."), reason=scene.sentence)
            return View(scene, keys=self._offers.task_keys(task), message=self._message)
        if self._offers.needs_new_entry(scene):
            reason = tr("A new leader commits older entries only together with a new entry.")
            if not has_dashed_entry(scene):
                reason = tr(
                    "The nodes will learn of the commit when {node} commits a new entry.", node=self._offers.leader()
                )
            scene, keys = replace(scene, reason=scene.reason or reason), (WRITE,)
        if self._offers.is_stuck():
            keys = self._offers.keys_without_majority()
        elif self._ending == "keys":
            keys = self._offers.last_step_keys()
            if self.part.is_live and isinstance(self._offers.next_live_action(), Propose):
                scene = replace(scene, sentence=tr("Can the cluster sell a ticket now?"), reason="")
            elif down := self.player.question_waits_for:
                reason = tr("We want to see what happens when {count} nodes are down.", count=down)
                scene = replace(scene, sentence=tr("Which node should crash next?"), reason=reason)
        heading = tr("What if? (The Home key returns to the story.)") if self._is_what_if else ""
        return View(scene, heading=heading, keys=keys, message=self._message, is_rule=is_rule)
