"""These kinds of steps ask a question: ask, predict, order and numbers."""

from __future__ import annotations

from itertools import zip_longest
from typing import TYPE_CHECKING, Any, ClassVar

from raftlab.core.errors import CommandError
from raftlab.language import tr
from raftlab.tutor.lesson import Answer, WrongPath
from raftlab.tutor.steps.base import MOST_DIGITS, LessonStep, bold

if TYPE_CHECKING:
    from collections.abc import Mapping

    from raftlab.tutor.step_fields import StepFields


class QuestionStep(LessonStep, frozen=True, kw_only=True):
    """All kinds of questions have these titles, and these sections in their text."""

    wanted = tr("First answer the question.")
    right_title = tr("Right.")
    wrong_title = tr("Not yet.")

    @property
    def sections(self) -> tuple[str, ...]:
        options = [f"option {name}" for name in self.options or self.parts]  # not translated
        general = [] if options else ["wrong"]
        return (
            "question",
            *options,
            "right",
            *general,
            *(f"wrong {path.leads_to}" for path in self.wrong),  # not translated
        )


class AskStep(QuestionStep, frozen=True, kw_only=True):
    """This step asks a question. The answer is an option or a whole number."""

    kind = "ask"
    required: ClassVar[tuple[str, ...]] = ("answer",)
    optional: ClassVar[tuple[str, ...]] = ("options", "wrong", "unit", "then", "hints", "taught-in")

    @staticmethod
    def read(fields: StepFields) -> dict[str, Any]:
        options: tuple[str, ...] = ()
        if "options" in fields:
            options = fields.names("options")
            if len(options) < 2:
                fields["options"].wrong(tr("a choice needs at least two options"))
            if "wrong" in fields:
                fields["wrong"].wrong(tr("remove 'wrong': the wrong answers are already in 'options'"))
            answer = fields["answer"].choice(options) if options else ""
            wrong = tuple(option for option in options if option != answer)
        else:
            answer = str(fields["answer"].integer(0, 10**MOST_DIGITS - 1))
            wrong = tuple(str(item.integer()) for item in fields["wrong"].items()) if "wrong" in fields else ()
            if "wrong" not in fields:
                fields["answer"].wrong(tr("this question also needs 'wrong': a list of wrong numbers, such as [2, 5]"))
            elif answer in wrong or not wrong:
                fields["wrong"].wrong(
                    tr(
                        "'wrong' must list at least one number, and must not list the right answer ({answer})",
                        answer=answer,
                    )
                )
        unit = fields["unit"].text() if "unit" in fields else ""
        question = _question(fields, answer, {text: text for text in wrong})
        return {"options": options, "unit": unit, "script": fields.actions("then"), **question}

    def read_answer(self, text: str) -> str:
        if not self.options:
            return _whole_number(text, self.unit)
        if text in self.options:
            return text
        if text.isdecimal() and 1 <= int(text) <= len(self.options):
            return self.options[int(text) - 1]
        raise CommandError(
            tr("there is no answer {text!r}. Choose one of {options}", text=text, options=", ".join(self.options))
        )


class PredictStep(AskStep, frozen=True, kw_only=True):
    """The learner predicts what the cluster does. Then the script runs until the cluster reaches the goal."""

    kind = "predict"
    is_prediction = True
    wanted = tr("First predict what will happen.")
    wrong_title = tr("Not quite.")
    required = ("options", "answer", "shows")
    optional = ("then", "hints", "within", "holds-for", "taught-in")

    @staticmethod
    def read(fields: StepFields) -> dict[str, Any]:
        return {**AskStep.read(fields), "goal": fields.goal("shows")}

    def is_done(self, right: bool | None) -> bool:
        return right is not None


class OrderStep(QuestionStep, frozen=True, kw_only=True):
    """The learner puts sentences in order.

    `parts` names the sentences in their order on the screen. An answer looks like "312".
    """

    kind = "order"
    required = ("options", "answer")
    optional = ("hints", "taught-in")

    @staticmethod
    def read(fields: StepFields) -> dict[str, Any]:
        parts, order = fields.names("options"), fields.names("answer")
        if not 2 <= len(parts) <= 9:
            fields["options"].wrong(tr("name 2 to 9 sentences to put in order"))
        elif sorted(parts) != sorted(order) or parts == order:
            fields["answer"].wrong(
                tr("'answer' must name each option exactly once, and in a different order from 'options'")
            )
        digits = {name: str(parts.index(name) + 1) for name in order if name in parts}
        answer = "".join(digits.values())
        # Each sentence but the first can come too early. For the answer "312", the wrong answers are "132" and "231".
        wrong = {name: digit + answer.replace(digit, "") for name, digit in list(digits.items())[1:]}
        return {"parts": parts, **_question(fields, answer, wrong)}

    def read_answer(self, text: str) -> str:
        if sorted(text) != sorted(self.answer):
            raise CommandError(
                tr("the answer must have each number from 1 to {count} exactly once", count=len(self.parts))
            )
        return text

    def type_key(self, typed: str, key: str) -> str:
        return typed + key if key in self.answer and key not in typed else typed

    def missing(self, typed: str) -> str:
        count = len(self.parts)
        return "" if len(typed) == count else tr("Type all {count} numbers first.", count=count)

    def form(self, typed: str, labels: Mapping[str, str], cursor: str) -> list[str]:
        """Return the chosen sentences in the learner's order, and the others below them."""
        left = {str(number): f"**{number}**  {labels[name]}" for number, name in enumerate(self.parts, 1)}
        chosen = [left.pop(digit) for digit in typed]
        rest = ["", tr("Which comes next? Type its number:"), *left.values()] if left else []
        return [tr("Your order: {typed}{cursor}", typed=bold(" ".join(typed)), cursor=cursor), *chosen, *rest]

    def form_after_mistake(self, wrong: str, labels: Mapping[str, str], cursor: str) -> list[str]:
        """Keep the sentences in the wrong order, because the explanation is about this order."""
        return self.form(wrong, labels, "")

    @property
    def spoken_answer(self) -> str:
        return ", ".join(self.answer)

    def lines_on_slide(self, labels: Mapping[str, str], *, solved: bool) -> list[str]:
        return [f"{it}. {labels[self.parts[int(it) - 1]]}" for it in (self.answer if solved else sorted(self.answer))]

    def mistake(self, answer: str) -> str:
        """Return the name of the first sentence that comes too early."""
        names = {str(number): name for number, name in enumerate(self.parts, 1)}
        # The saved answer can be from an older version of the question, with other parts.
        return next((names.get(it, "") for it, right in zip(answer, self.answer, strict=False) if it != right), "")


class NumbersStep(QuestionStep, frozen=True, kw_only=True):
    """This step asks for one number for each of its `parts`. An answer has spaces between the numbers: "3 12"."""

    kind = "numbers"
    required = ("answer",)
    optional = ("hints", "taught-in")

    @staticmethod
    def read(fields: StepFields) -> dict[str, Any]:
        numbers = {name: value.integer(0, 99_999) for name, value in fields["answer"].pairs().items()}
        if len(numbers) < 2:
            fields["answer"].wrong(tr("name at least two numbers, such as {voters: 5, majority: 3}"))
        # Each part has a wrong answer in which only this number is 1 too high: "4 12" and "3 13" for "3 12".
        wrong = {name: " ".join(map(str, (numbers | {name: it + 1}).values())) for name, it in numbers.items()}
        return {"parts": tuple(numbers), **_question(fields, " ".join(map(str, numbers.values())), wrong)}

    def read_answer(self, text: str) -> str:
        if self.missing(text):
            raise CommandError(
                tr("the answer must have {count} numbers, with spaces between them", count=len(self.parts))
            )
        return " ".join(_whole_number(number) for number in text.split())

    def type_key(self, typed: str, key: str) -> str:
        before, space, last = typed.rpartition(" ")
        if key == " " and last and self.missing(typed):
            return typed + key
        if key != " " and last and self.missing(typed) and all(len(it) == 1 for it in self.answer.split()):
            return f"{typed} {key}"  # If each right number has one digit, the learner can type "31" for "3 1".
        return before + space + super().type_key(last, key)

    def missing(self, typed: str) -> str:
        return "" if len(typed.split()) == len(self.parts) else tr("Type a number first.")

    def form(self, typed: str, labels: Mapping[str, str], cursor: str) -> list[str]:
        values = [bold(number) for number in typed.split(" ")]
        values[-1] += cursor
        return [f"- {labels[name]} {value}" for name, value in zip_longest(self.parts, values, fillvalue="")]

    def lines_on_slide(self, labels: Mapping[str, str], *, solved: bool) -> list[str]:
        return self.form(self.answer if solved else " ".join("_" * len(self.parts)), labels, "")

    def mistake(self, answer: str) -> str:
        """Return the name of the first part for which the learner typed a wrong number."""
        numbers = zip(self.parts, answer.split(), self.answer.split(), strict=False)
        return next((name for name, number, right in numbers if number != right), "")


def _whole_number(text: str, unit: str = "") -> str:
    """Return a typed number in the format of an answer: "050ms" gives "50". Raise CommandError for other texts."""
    try:
        return str(int(text.removesuffix(unit)))
    except ValueError:
        raise CommandError(tr("Type a whole number, with the digits 0 to 9.")) from None


def _question(fields: StepFields, answer: str, wrong: Mapping[str, str]) -> dict[str, Any]:
    """Return the fields that all questions have. `wrong` maps each mistake's name to an answer with this mistake."""
    return {
        "answer": answer,
        "hints": fields["hints"].integer(0, 9) if "hints" in fields else 0,
        "taught_in": fields["taught-in"].text() if "taught-in" in fields else "",
        "solution": (Answer(answer),),
        "wrong": tuple(WrongPath((Answer(text),), name) for name, text in wrong.items()),
    }
