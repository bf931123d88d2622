"""The diagnosis at the top of a page: what went wrong, the steps that prove it, and what to do first."""

from __future__ import annotations

import re
from collections.abc import Callable
from functools import partial
from typing import Final

from raftlab.core.screen_text import screen_text
from raftlab.diagnose.ending_words import NO_SPARE_NODE
from raftlab.diagnose.finding import Diagnosis, Finding, ProofStep
from raftlab.diagnose.playbook import Action
from raftlab.diagnose.rendering import AFTER_MAIN, THEN, next_step, numbered
from raftlab.language import tr
from raftlab.web.elements import Child, Element, marked, tag

_SENTENCE_END: Final = re.compile(r"(?<=\.) |(?<=。)")
_NEEDS_RAFTLAB: Final = re.compile(r"raftlab etcd (?!up\b)")  # not translated
"""Advice names `raftlab etcd up` only if the reader has already run this command."""
_MOST_OTHERS: Final = 2
"""A long list of other findings shows this many headlines. A click shows the rest."""


class Findings:
    """Shows one finding of a diagnosis in full, and the headlines of the others.

    `place` returns the file and the line of a step. A click on a step calls `go` with the step's event. If `go` is
    None, the steps can't be clicked.
    """

    def __init__(
        self, diagnosis: Diagnosis, place: Callable[[ProofStep], str], go: Callable[[int], None] | None
    ) -> None:
        self.diagnosis, self._place, self._go = diagnosis, place, go
        self.chosen = next(iter(diagnosis.findings), None)
        self._shows_all = False
        self._reveals = 0

    def reveal(self) -> None:
        """Scroll the page to the headline."""
        self._reveals += 1

    def ending(self) -> Child:
        """Return the state of the cluster at the end of the files. It is the same for all findings."""
        look = "p.ending.urgent" if self.diagnosis.is_urgent else "p.ending"
        first, *rest = _SENTENCE_END.split(self.diagnosis.ending, maxsplit=1)
        before, risk, after = "".join(rest).partition(NO_SPARE_NODE)
        more = any(rest) and (" ", _words(before), bool(risk) and tag("b.risk", risk), _words(after))
        return bool(first) and tag(look, tag("b", _words(first)), more)

    def view(self, position: int = -1) -> Element:
        """Return the chosen finding. Highlight the step whose event is at `position`."""
        finding, diagnosis = self.chosen, self.diagnosis
        if finding is None:
            paragraph, *items = diagnosis.headline.split("\n")
            first, *rest = _SENTENCE_END.split(paragraph, maxsplit=1)
            below = (tag("p.effect", map(_words, rest)), *(tag("p.effect", _words(it)) for it in items))
            return tag("section.finding", tag("div", headline(first), below))
        steps = (tag("li", self._step(number, it, position)) for number, it in enumerate(finding.steps, 1))
        main, *less_important = diagnosis.findings
        others = self._list([it for it in less_important if it is not finding])
        texts = (
            headline(finding.headline, self._reveals),
            tag("p.effect", _words(finding.effect)),
            self.ending(),
            tag("p.remarks", _words(diagnosis.remarks)),
            tag("ol", steps),
            finding is not main and tag("div.also", tag("b", tr("Main finding")), tag("ul", self._link(main))),
            bool(others) and tag("div.also", tag("b", tr("Also found")), tag("ul", others)),
        )
        link = tag("button", AFTER_MAIN, on_click=partial(self._choose, main))
        to_main = not diagnosis.is_over and finding.waits_for(main) and tag("p", link, " ", THEN)
        copy = tag("button", tr("Copy the command"), data_copy=diagnosis.write_command)
        test = bool(diagnosis.write_test) and tag("p.muted.write-test", _words(diagnosis.write_test), " ", copy)
        advice = bool(finding.do_first) and _advice(*finding.do_first, to_main=to_main, over=next_step(diagnosis))
        return tag("section.finding", tag("div", texts), advice, finding is main and test)

    def _list(self, findings: list[Finding]) -> list[Element]:
        """Return links in time order. If the cluster can't write, the most important link comes first instead.

        A long list has only the most important findings until you ask for all.
        """
        is_long = len(findings) > _MOST_OTHERS + 1
        visible = findings[:_MOST_OTHERS] if is_long and not self._shows_all else findings
        ordered = visible if self.diagnosis.cannot_write else sorted(visible, key=lambda it: it.main)
        links = [self._link(it) for it in ordered]
        words = tr("Show fewer") if self._shows_all else tr("and {more} more", more=len(findings) - _MOST_OTHERS)
        return [*links, tag("li", tag("button", words, on_click=self._toggle))] if is_long else links

    def _toggle(self) -> None:
        self._shows_all = not self._shows_all

    def _link(self, finding: Finding) -> Element:
        time = next((it.when for it in finding.steps if it.event == finding.main), "")
        if time and finding.last_when not in ("", time):
            time = tr("first at {time}", time=time)
        words = tr("{time} or earlier", time=time) if finding.can_be_earlier else time
        when = bool(time) and (tag("time", words), " ")
        link = tag("button", _words(finding.headline), on_click=partial(self._choose, finding))
        return tag("li", when, tag("div", link, finding.kind == "majority-lost" and tag("p", _words(finding.effect))))

    def _choose(self, finding: Finding) -> None:
        self.chosen = finding
        if self._go:
            self._go(finding.main)

    def _step(self, number: int, step: ProofStep, position: int) -> Element:
        words = tag("time", step.when), " ", tag("span", _words(step.text)), " ", tag("cite", self._place(step))
        return tag(
            "button.proof" if self._go else "div.proof", tag("i", str(number)), " ", words, data_keys=str(number),
            on_click=self._go and partial(self._go, step.event), aria_current=step.event == position and "step",
        )  # fmt: skip


def headline(text: str, reveals: int = 0) -> Element:
    """Return a headline. It gets the focus when its text changes, so a screen reader reads it.

    When `reveals` grows, the page scrolls to the headline.
    """
    return tag("h1", _words(text), tabindex=-1, data_focus=text, data_reveal=reveals or None)


def command(text: str) -> Element:
    """Return a command for a shell, with a button that copies it."""
    # Lines must not break at a hyphen. Each line has its own element, so that its rest is indented when it wraps.
    lines = (
        tag("span", (it if it.isspace() else tag("span", it) for it in re.findall(r"\s+|\S+", line)))
        for line in text.splitlines(keepends=True)
    )
    return tag("div.command", tag("pre", lines), tag("button", tr("Copy"), data_copy=text))


def _advice(*actions: Action, to_main: Child = None, over: str = "") -> Element:
    """Return the box of advice. The link `to_main`, or `over` after an outage has ended, replaces "Do this first"."""
    needs_raftlab = next(filter(_needs_raftlab, actions), None)

    def how(action: Action) -> Child:
        return (
            bool(action.note) and tag("p.muted", _words(action.note)),
            bool(action.risk) and tag("p", tag("b", _words(action.risk))),
            bool(action.command) and command(action.command),
            (tag("p.muted", _words(it)) for it in action.reason.splitlines()),
            action is needs_raftlab and _how_to_install(),
        )

    def then(action: Action, number: str) -> Child:
        words = tag("b", number.rstrip()), " ", _words(action.text)
        if action.command or action.risk or action is needs_raftlab:
            return tag("p", words), how(action)
        return tag("p", words, " ", tag("span.muted", _words(action.reason)))

    (first, number), *later = numbered(actions)
    label = over or number + ("" if first.needs_nothing else tr("Do this first"))
    above = to_main or (bool(label) and tag("p.muted", label))
    title = tag("h2", number if to_main or over else "", _words(first.text))
    return tag("aside", tag("div.first-advice", above, title, how(first)), (then(*it) for it in later))


def _needs_raftlab(action: Action) -> bool:
    return any(map(_NEEDS_RAFTLAB.search, (action.text, action.note, action.risk, action.command, action.reason)))


def _how_to_install() -> Child:
    note = tr(
        "The command `raftlab etcd` runs in a terminal, not on this site. It needs Python 3.15 or newer. "
        "To install it, get a copy of raftlab's repository. Then run `pipx install .` in the folder of this copy."
    )
    return tag("p.muted", _words(note))


def _words(text: str) -> Child:
    """Return the text with its code marked. A line must not break inside a flag, or between a number and its unit."""
    text = re.sub(r"(?<=\d) (?=m?s\b)", "\N{NO-BREAK SPACE}", screen_text(text))
    words: list[Child] = []
    for piece in re.findall(r"`[^`]*`[.,:;)。，：；、）]*|[^`]+|`.*", text):
        # The punctuation stays with its flag, or else it could begin the next line.
        words += [tag("span.flag", marked(piece))] if piece.startswith("`-") else marked(piece)
    return words
