"""Several commands share these options and arguments."""

from __future__ import annotations

import os
from collections.abc import Callable
from pathlib import Path
from typing import Any

import click

from raftlab.language import LANGUAGE, LANGUAGES, WANTED, tr
lazy from raftlab.cli.output import say
lazy from raftlab.documents.settings import wrong_variant
lazy from raftlab.engine import Rules
lazy from raftlab.tutor.course import lesson_name


class Number(click.IntRange):
    """A click type for a whole number with optional limits. Its messages say "from 1 to 9", not "1<=x<=9"."""

    name = "number"

    def _describe_range(self) -> str:
        if self.min is None:
            return tr("a whole number")
        if self.max is None:
            return tr("at least {min}", min=self.min)
        return tr("from {min} to {max}", min=self.min, max=self.max)

    def convert(self, value: Any, param: click.Parameter | None, ctx: click.Context | None) -> int:
        try:
            return super().convert(value, param, ctx)
        except click.BadParameter:
            name = param.opts[0] if param else "N"
            shown = value if str(value).isprintable() else repr(value)
            if self.min is None:
                text = tr("{name} must be a whole number, not {value}")
            elif self.max is None:
                text = tr("{name} must be a whole number, at least {min}, not {value}")
            else:
                text = tr("{name} must be a whole number from {min} to {max}, not {value}")
            raise click.UsageError(text.format(name=name, value=shown, min=self.min, max=self.max), ctx) from None


format_option = click.option(
    "--format",
    "form",
    type=click.Choice(["text", "json"]),
    default="text",
    is_eager=True,  # The check of `-o` needs the format.
    help=tr("The format of the output."),
    show_default=True,
)
dask_option = click.option("--dask", metavar="ADDRESS", help=tr("Use the workers of the Dask cluster at this address."))
etcd_option = click.option(
    "--etcd", type=click.Path(exists=True, dir_okay=False, path_type=Path), help=tr("The etcd program to start.")
)

kind_option = click.option(
    "--kind",
    "--import-kind",
    "kind",
    metavar="KIND",
    help=tr(
        "If raftlab detects the wrong log format, name the right format. For an unknown format, give a YAML "
        "file with patterns for the log lines."
    ),
)


def language_first(arguments: list[str]) -> list[str]:
    """Move `--lang` to the front of the arguments, so that users can also write it after the command's name."""
    first, others, left = [], [], iter(arguments)
    for argument in left:
        if argument.partition("=")[0] == "--lang":
            first.append(argument if "=" in argument else f"--lang={next(left, '')}")
        elif argument == "--":  # The rest belongs to another program, as in `raftlab check -- go test`.
            others += [argument, *left]
        else:
            others.append(argument)
    return first + others


def _use_language(context: click.Context, option: click.Parameter, name: str | None) -> None:
    """Check the value of `--lang`. `raftlab.language` has already chosen the language during its import."""
    if name is not None and name.lower().replace("_", "-").partition("-")[0] not in LANGUAGES:
        context.fail(tr("--lang must be one of {names}, not {name!r}", names=", ".join(LANGUAGES), name=name))
    if name and LANGUAGE != WANTED:
        say(tr("note: this terminal can't print the language that you chose. Set the terminal to UTF-8."), err=True)
    os.environ["RAFTLAB_LANG"] = LANGUAGE  # Child processes must use the same language.


language_option = click.option(
    "--lang",
    metavar="|".join(LANGUAGES),
    callback=_use_language,
    is_eager=True,
    expose_value=False,
    help=tr(
        "Choose English or Chinese. By default, raftlab uses RAFTLAB_LANG. If this variable isn't set, "
        "raftlab uses your system's language."
    ),
)


def _use_lessons(context: click.Context, option: click.Parameter, folder: str | None) -> None:
    if folder:
        os.environ["RAFTLAB_LESSONS"] = folder


lessons_option = click.option(
    "--lessons",
    "course",
    metavar="DIR",
    callback=_use_lessons,
    expose_value=False,
    help=tr("Use your own folder of lessons."),
)


def lesson_or_number(text: str) -> str:
    """Convert a LESSON argument: a lesson's number becomes its name. click has already applied `--lessons`."""
    return lesson_name(text)


def named(context: click.Context, option: click.Parameter, files: tuple[str, ...]) -> tuple[str, ...]:
    """Return the files that the user named. Raise a usage error if there are none."""
    if not files:
        raise click.UsageError(tr("Name a trace or log files, such as n1.log n2.log n3.log"))
    if "" in files:
        raise click.UsageError(tr("One of the file names is empty. Name a trace or log files"))
    return files


traces_argument = click.argument("traces", nargs=-1, callback=named, metavar="TRACE | LOG...")
from_option = click.option("--from", "first", metavar="AT", help=tr("Begin at this event number or time."))
to_option = click.option("--to", "last", metavar="AT", help=tr("End at this event number or time."))


def _check_name_for_json(context: click.Context, option: click.Parameter, trace: str | None) -> str | None:
    """Return the name of the trace. If the JSON output can't contain this name, raise UnicodeEncodeError."""
    if trace and context.params.get("form") == "json":
        trace.encode()
    return trace


def trace_option(*, required: bool = False) -> Callable[[Any], Any]:
    """Return the option `-o`, which names the trace file that a command writes."""
    words = tr("Write the trace to this file. If the name ends in .gz, raftlab compresses the file.")
    return click.option(
        "-o", "--output", "trace", required=required, metavar="TRACE", callback=_check_name_for_json, help=words
    )


def _known_variants(context: click.Context, option: click.Parameter, off: tuple[str, ...]) -> tuple[str, ...]:
    for variant in off:
        if wrong := wrong_variant(variant):
            raise click.UsageError(wrong)
    if len(off) > 1:
        Rules(off)  # This refuses two variants of the same function before the command starts its work.
    return off


off_option = click.option(
    "--off",
    multiple=True,
    metavar="VARIANT",
    callback=_known_variants,
    help=tr("Break a rule on purpose. `raftlab rules` lists the names for VARIANT."),
)
