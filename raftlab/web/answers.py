"""The buttons and fields in which a learner answers the question of a step."""

from __future__ import annotations

from collections.abc import Iterator
from functools import partial

from raftlab.language import tr
from raftlab.session.lesson.controls import LessonControls
from raftlab.web.elements import Child, Element, tag
from raftlab.web.prose import inline


class Answers:
    """Shows the options of a question as buttons. Subclasses handle questions about an order or about numbers."""

    def __init__(self, controls: LessonControls) -> None:
        self._controls, step = controls, controls.play.step
        words = controls.play.words.steps[step.id].options
        self._labels = [words[name] for name in step.parts]

    def view(self) -> Iterator[Child]:
        """Yield the buttons or fields for the answer."""
        for number, (label, is_chosen, is_right, is_wrong) in enumerate(self._controls.options(), 1):
            look, note = "", ""
            if is_right:
                look, note = ".right", tr("✓ right")
            elif is_wrong:
                look, note = ".wrong", tr("✗ wrong")
            yield self._option(number, label, note, look, is_chosen=is_chosen)

    def check(self) -> None:
        """Submit the learner's answer. If the answer is incomplete, point out what is missing."""
        self._controls.enter()

    def _choose(self, number: int) -> None:
        self._controls.digit(number)

    def _option(
        self, number: int, label: str, note: str = "", look: str = "", *, is_chosen: bool, has_badge: bool = True
    ) -> Element:
        badge = has_badge and tag("b", str(number))
        return tag(
            f"button.option{look}", badge, " ", tag("span", inline(label)), " ", tag("small", note),
            on_click=partial(self._choose, number), data_keys=str(number), disabled=not self._controls.asks,
            aria_pressed="true" if is_chosen else "false",
        )  # fmt: skip


class Order(Answers):
    """Lets the learner put sentences in order. A click appends a sentence, and a second click removes it."""

    def view(self) -> Iterator[Child]:
        left = dict(enumerate(self._labels, 1))
        if order := self._order():
            yield tag("p.muted", tr("Your order:"))
            yield [self._chosen(int(it), left.pop(int(it))) for it in order]
        if left:
            yield tag("p.muted", tr("What comes next?") if order else tr("What comes first?"))
            yield [self._option(number, label, is_chosen=False) for number, label in left.items()]

    def check(self) -> None:
        if len(self._controls.typed) == len(self._labels):
            self._controls.enter()
        else:
            self._controls.mark(-1)
            self._controls.message = tr("Choose all {count} sentences in the right order.", count=len(self._labels))

    def _chosen(self, number: int, label: str) -> Element:
        """Return a sentence with its number at the end. In front, the number would look like a place in the order."""
        return self._option(number, label, tr("sentence {number}", number=number), is_chosen=True, has_badge=False)

    def _order(self) -> str:
        return self._controls.play.chosen or self._controls.typed

    def _choose(self, number: int) -> None:
        if str(number) in self._controls.typed:
            self._controls.typed = self._controls.typed.replace(str(number), "")
        else:
            self._controls.digit(number)


class Numbers(Answers):
    """Shows a text field for each number that the question asks for."""

    def __init__(self, controls: LessonControls) -> None:
        super().__init__(controls)
        self._labels = self._labels or [tr("Answer:")]
        self._values = (controls.play.chosen or "").split() or [""] * len(self._labels)
        self._first_empty, self._checks = -1, 0  # After each check, the first empty field gets the focus.

    def view(self) -> Iterator[Child]:
        play = self._controls.play
        values = play.step.answer.split() if play.passed else self._values
        # If each of several answers is one digit, a field is full after one digit. app.js then goes to the next field.
        has_only_digits = len(values) > 1 and all(len(it) == 1 for it in play.step.answer.split())
        longest = len(f"999999 {play.step.unit}".strip())
        for place, (label, value) in enumerate(zip(self._labels, values, strict=True)):
            field = tag(
                "input", value=value, inputmode="numeric", maxlength=1 if has_only_digits else longest,
                autocomplete="off", disabled=play.passed,
                id=f"number-{play.index}-{place}-{play.passed}", aria_label=label, data_keys=" ".join("0123456789"),
                on_input=partial(self._values.__setitem__, place), on_enter=lambda text: self.check(),
                data_focus=place == self._first_empty and self._checks,
            )  # fmt: skip
            yield tag("label", tag("span", inline(label)), field)

    def check(self) -> None:
        values = [it.strip() for it in self._values]
        self._checks += 1
        self._first_empty = values.index("") if "" in values else -1
        if all(values) and self._controls.asks:
            self._controls.answer(" ".join(values))


def answers_of(controls: LessonControls) -> Answers:
    """Return new controls for the answer to the current step."""
    return (Order if controls.play.kind == "order" else Numbers if controls.play.asks_number else Answers)(controls)
