"""Let the teacher give the less common commands, such as a read. The questions are those of the terminal's menus."""

from __future__ import annotations

from typing import TYPE_CHECKING

from msgspec.structs import replace

from raftlab.language import tr
from raftlab.scene.lecture.screens import Key, LectureScreen
from raftlab.session.actions import last_key
from raftlab.session.drafts import Membership
from raftlab.session.menus import Menus
from raftlab.session.presenter.layer import Layer
from raftlab.session.presenter.offers import by_number
from raftlab.session.questions import Choice, Option
from raftlab.view.clauses import capital

if TYPE_CHECKING:
    from raftlab.core.commands import AnyCommand
    from raftlab.core.model import Cluster
    from raftlab.session.menus import Question
    from raftlab.session.presenter import Presenter
    from raftlab.session.presenter.acting import TeacherAction


class MoreActions(Layer):
    """The `Display` for `Menus` in a hall. A digit answers a question, and any other key closes it.

    If the teacher has already chosen a `node`, this node answers the first question that asks for a node.
    """

    _question: Choice | Membership

    def __init__(self, presenter: Presenter, action: TeacherAction, node: str | None = None) -> None:
        super().__init__(presenter)
        self._action, self._node = action, node

    def open(self) -> None:
        Menus(self, read_key=last_key(self.cluster())).more()

    # -- what `Menus` needs ---------------------------------------------------------------------------------------

    def cluster(self) -> Cluster:
        return self.presenter.player.state()

    def ask(self, question: Question) -> None:
        assert isinstance(question, Choice | Membership)  # No action that we offer needs a typed text.
        options = question.options if isinstance(question, Choice) else ()
        if options and not any(it.possible for it in options):
            self.refused(tr("You can't do this now: {reason}.", reason=options[0].note))
            return
        self._question = question
        self.presenter.layers.append(self)
        numbered = self._options(question) if isinstance(question, Choice) else {}
        digits = {option.value: digit for digit, option in numbered.items()}
        if self._node in digits:  # The teacher has pressed this digit before `m`.
            node, self._node = self._node, None
            self.press(digits[node])

    def give(self, command: AnyCommand) -> None:
        self._action.give(command)

    def refused(self, words: str) -> None:
        self.presenter.reply.message = words

    def offers(self, word: str) -> bool:
        return word in self.presenter.offers.more_commands()

    def parameters(self) -> tuple[str, ...]:
        return ()

    def suggestions(self) -> tuple[str, ...]:
        return ()

    # -- keys and picture -----------------------------------------------------------------------------------------

    def press(self, key: str) -> None:
        if isinstance(self._question, Membership):
            self._plan(self._question, key)
        elif (option := self._options(self._question).get(key)) and option.possible:
            self.close()
            self._question.then(option.value)
        elif option and option.note:
            self.refused(tr("{node}: {quotation}", node=self._label(option), quotation=option.note))
        elif key.isdecimal():
            self.refused(tr("No choice has the number {number}.", number=key))
        else:
            self.close()

    def _plan(self, plan: Membership, key: str) -> None:
        if name := by_number(list(plan.places)).get(key):
            plan.move(name)
        elif key == "a":
            if not plan.add():
                self.refused(tr("You can't add another node now."))
        elif key == "enter":
            for command in plan.commands():  # Without a valid change, the picture says what is wrong.
                self.close()
                self.give(command)
        elif not key.isdecimal():
            self.close()

    def _options(self, choice: Choice) -> dict[str, Option]:
        """Return the options by their digits. A node has its usual number, so "the current leader" is left out."""
        options = {it.value: it for it in choice.options if it.value}
        if options.keys() <= self.cluster().nodes.keys():
            numbered = by_number(self.presenter.offers.names())
            return {digit: options[name] for digit, name in numbered.items() if name in options}
        return {str(number): it for number, it in enumerate(options.values(), 1)}

    def _label(self, option: Option) -> str:
        """Return an option's words. The picture already shows a node's state."""
        return option.value if option.value in self.cluster().nodes else option.label

    def view(self) -> LectureScreen:
        question, hints = self._question, list[Key]()
        if isinstance(question, Membership):
            sentence, reason = tr("Which nodes should be voters?"), capital(question.words())
            for digit, name in by_number(list(question.places)).items():
                hints.append((digit, f"{name}: {question.COLUMNS[question.places[name]]}"))
            hints += ("a", tr("add a node")), ("enter", tr("OK"))
        else:
            sentence, reason = question.title, ""
            hints += ((digit, self._label(it)) for digit, it in self._options(question).items() if it.possible)
        scene = self.presenter.story.scene_without_diagram()
        scene = replace(scene, sentence=sentence, reason=reason, question=None, lit=None)
        return LectureScreen(scene, keys=tuple(hints), message=self.presenter.reply.message)
