"""Print the answer of `raftlab check`."""

from __future__ import annotations

import shlex
import shutil
import sys
from collections.abc import Sequence
from pathlib import Path
from typing import Any

import click

from raftlab.cli.output import role_word, say, say_styled, styled, table
from raftlab.core.quorum import majority
from raftlab.core.screen_text import screen_text
from raftlab.core.widths import cells, padded, wrap
from raftlab.language import sentences, shown, tr, tr_as
from raftlab.own_raft.answer import Answer, Finding
from raftlab.own_raft.facts import END_HEADING
from raftlab.own_raft.proof_lines import ProofLine

RED, _BLACK, _BLUE, _WHITE = 203, 16, 25, 231  # These are numbers from the terminal's 256 colours.


def print_answer(answer: Answer, with_facts: bool, offers_page: bool = True, has_failed: bool | None = False) -> None:
    """Print the first broken rule with its proof and advice. Then print the facts and the extra hints."""
    if first := answer.first:
        rule = first.rule
        _paragraph(shown(first.text), bold=True)
        _paragraph(rule_text(first), dim=True)
        say()
        rows = [step_cells(it) for it in first.steps]
        widths = [max(map(cells, column)) + 3 for column in zip(*rows, strict=True)]
        fits = 2 + sum(widths) + max(cells(it.text) for it in first.steps) <= shutil.get_terminal_size().columns
        for row, step in zip(rows, first.steps, strict=True):
            place, *others = map(padded, row, widths)
            start = "  " + styled(place, dim=True) + "".join(map(screen_text, others))
            if fits:
                say_styled(start + styled(step.text, bold=True))
            else:
                say_styled(start.rstrip())
                _paragraph(step.text, indent=4, bold=True)
        say()
        is_low = sys.stdout.isatty() and shutil.get_terminal_size().lines < 32  # The proof should stay on the screen.
        if first.votes and len(answer.nodes) <= 7 and not is_low:
            _print_votes(first, len(answer.nodes))
        _paragraph(sentences(rule.look_at, rule.advice))
        for text in rule.otherwise:
            say()
            _paragraph(text)
        _list(rule.checklist)
        say()
    main, remarks = answer.paragraphs(with_facts=with_facts, has_failed=has_failed)
    for note in main + remarks:
        _paragraph(note.text)
        _list(note.items)
        say()
    if with_facts and answer.end_table:
        say(*(f"  {it}" for it in end_lines(answer)), "")
    if with_facts and answer.facts and not answer.hints:  # A hint already points to some code.
        _paragraph(tr("A recording doesn't show how nodes send or apply entries. So raftlab can miss bugs there."))
        say()
    if first:
        command = styled(shlex.join(["raftlab", "debug", *answer.files]), bold=True)
        say_styled(tr("To see it: {command}", command=command))
    if first and offers_page:
        command = shlex.join(["raftlab", "check", *answer.files, "--html", "bug.html"])
        say(tr("As a web page: {command}", command=command))


def end_lines(answer: Answer) -> list[str]:
    """Return the lines of the table that shows how far each node got."""
    return table((END_HEADING, *answer.end_table), gap="   ") if answer.end_table else []


def rule_text(finding: Finding) -> str:
    """Return the name, the section and the sentence of the broken rule."""
    return tr(
        "The rule {invariant} (Raft paper, section {section}): {sentence}",
        invariant=shown(finding.invariant),
        section=finding.rule.section,
        sentence=finding.rule.sentence,
    )


def step_cells(step: ProofLine) -> tuple[str, str, str, str]:
    """Return four table cells for one step of a proof: file and line, node, term, and role."""
    return f"{Path(step.file).name}:{step.line}", step.node, tr("term {term}", term=step.term), role_word(step.role)


def offer_debugger(answer: Answer) -> None:
    """In a terminal, wait for one key. Enter opens the debugger at the first broken rule."""
    if (first := answer.first) and sys.stdin.isatty() and sys.stdout.isatty():
        say()  # The top of a long answer has left the screen, so repeat the result.
        _paragraph(
            tr("{rule} broken: {quotation}", rule=shown(first.invariant), quotation=shown(first.text)),
            fg=RED,
            bold=True,
        )
        _paragraph(tr("Press Enter to open the debugger there. Any other key quits."), dim=True)
        try:
            key = click.getchar()
        except EOFError, KeyboardInterrupt:
            return
        if key in ("\r", "\n"):
            from raftlab.cli.debug import command

            click.get_current_context().invoke(command, traces=answer.files)


def _print_votes(finding: Finding, size: int) -> None:
    """Draw the votes of two candidates as bars. One node has voted twice, and its second vote is red."""
    voter, need, width = finding.steps[-1].node, majority(size), 8 if size <= 3 else 6
    empty = [styled(f"{it[0]}{it[1] * (width - 2)}{it[2]}", dim=True) for it in ("┌─┐", "│ │", "└─┘")]
    _paragraph(tr("Each row shows the votes for one candidate in term {term}:", term=finding.steps[-1].term), indent=2)
    say_styled(" " * (need * (width + 1) - 2) + styled(tr("majority"), dim=True))
    for row, (candidate, voters) in enumerate(finding.votes.items()):
        places = [empty] * size
        for place, name in enumerate(voters):
            fill, ink = (RED, _BLACK) if row > 0 and name == voter else (_BLUE, _WHITE)
            middle = styled(name[-width:].center(width), fg=ink, bg=fill, bold=True)
            places[place] = [styled("▄" * width, fg=fill), middle, styled("▀" * width, fg=fill)]
        places.insert(need, [styled("┃")] * 3)
        places.append(["", styled("  " + tr_as("votes", "for {candidate}", candidate=candidate), bold=True), ""])
        for parts in zip(*places, strict=True):
            say_styled("  " + " ".join(parts).rstrip())
    text = tr("{voter} must not give its second vote (for {candidate}).", voter=voter, candidate=[*finding.votes][-1])
    say_styled(styled("  " + text, fg=RED, bold=True))
    say()


def wrapped(text: str, indent: int = 0) -> list[str]:
    """Split a text into lines that fit the terminal after `indent` spaces. Long words, such as paths, stay whole."""
    width = min(100, max(40, shutil.get_terminal_size().columns - 1))
    return wrap(text, width - indent, break_long_words=False, break_on_hyphens=False)


def _list(items: Sequence[str]) -> None:
    for item in items:
        for number, line in enumerate(wrapped(item, 4)):
            say(("    " if number else "  - ") + line)


def _paragraph(text: str, indent: int = 0, **style: Any) -> None:
    for line in wrapped(text, indent):
        say_styled(" " * indent + styled(line, **style))
