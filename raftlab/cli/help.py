"""Translate the help pages and click's own messages into the user's language."""

from __future__ import annotations

from inspect import cleandoc
from textwrap import indent

import click

from raftlab.language import LANGUAGE, tr, tr_count
lazy from raftlab.core.widths import cells, wrap


def examples(*lines: str) -> str:
    """Return the "Examples:" section for the end of a help page."""
    return "\n  ".join(("\b\n" + tr_count("Example:", "Examples:", len(lines)), *lines))


def paragraphs(docstring: str) -> list[str]:
    """Split a command's docstring into paragraphs to translate.

    Each paragraph becomes one line. A paragraph that begins with a backspace is a table, and keeps its line breaks.
    """
    return [it[2:] if it.startswith("\b") else it.replace("\n", " ") for it in cleandoc(docstring).split("\n\n")]


def translate_docstrings(command: click.Command) -> None:
    """Translate the help of a command and of its subcommands."""
    if LANGUAGE == "en":
        return
    texts = [tr(it) for it in paragraphs(command.help or "")]
    command.help = "\n\n".join(f"\b\n{it}" if "\n" in it else it for it in texts)
    command.short_help = texts[0]
    for inner in getattr(command, "commands", {}).values():
        translate_docstrings(inner)


def translate_click() -> None:
    """Make click use our translations, and count a Chinese character as two columns.

    click has no setting for either, so this function replaces some of click's own functions. tests/texts.py lists the
    messages of click that a user can see.
    """
    if LANGUAGE == "en":
        return
    for module in (
        click.core,
        click.decorators,
        click.exceptions,
        click.formatting,
        click.parser,
        click.termui,
        click.types,
    ):
        vars(module).update(_=tr, ngettext=lambda one, many, count: tr(one if count == 1 else many))
    vars(click.formatting).update(term_len=cells, wrap_text=_wrap_text)
    click.HelpFormatter.write_heading = _write_heading  # type: ignore[method-assign]


def _write_heading(self: click.HelpFormatter, heading: str) -> None:
    self.write(" " * self.current_indent + tr("{heading}:", heading=heading) + "\n")


def _wrap_text(text: str, width: int, initial_indent: str = "", subsequent_indent: str = "", **_: object) -> str:
    def fill(paragraph: str) -> str:
        if paragraph.startswith("\b"):
            return indent(paragraph[2:], initial_indent)
        # Skip `wrap` for a text that fits, because `wrap` is slow for Chinese.
        if "\n" not in paragraph and cells(initial_indent + paragraph) <= width:
            return initial_indent + paragraph
        lines = wrap(paragraph, max(10, width - cells(initial_indent)), break_on_hyphens=False)
        return initial_indent + f"\n{subsequent_indent}".join(lines)

    return "\n\n".join(map(fill, text.split("\n\n")))
