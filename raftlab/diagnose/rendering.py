"""Write a diagnosis as text for the terminal, or as Markdown for a report."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Sequence
from pathlib import PurePath
from string import ascii_lowercase
from textwrap import indent
from typing import Final

from msgspec import Struct
from msgspec.structs import replace

from raftlab.core.widths import cells, wrap
from raftlab.diagnose.finding import Diagnosis, Finding
from raftlab.diagnose.playbook import Action
from raftlab.language import sentences, tr

AFTER_MAIN: Final = tr("First follow the advice for the main finding.")
"""The advice for another finding begins with these words, because it can do harm while the main trouble goes on."""
THEN: Final = tr("Then do this:")
_IN_FULL: Final = 3
"""The terminal shows the steps and the advice for at most this many findings."""
_ID: Final = re.compile(r"(?a)(?<![\w/.:=@-])(?!\d+\b)[0-9a-f]{14,16}(?![\w/-]|\.\w)")
"""Matches an ID of etcd, unless it is part of a path, an address or a file name."""
_ID_DIGITS: Final = 6
_SHORT_CODE: Final = 30
"""A piece of code with at most this many characters stays in one line."""


def as_text(diagnosis: Diagnosis, width: int = 100) -> str:
    """Return the answer for a terminal. Commands are never wrapped, so that you can copy them."""
    diagnosis = _with_short_ids(diagnosis)
    lines: list[str] = []
    noted: set[str] = set()

    def add(text: str, head: str = "") -> None:
        # A line must not end inside a short piece of code, such as `kill -CONT`. So its spaces are hidden from `wrap`.
        text = re.sub(
            "`[^`]*`", lambda code: code[0].replace(" ", "\0") if len(code[0]) <= _SHORT_CODE else code[0], text
        )
        more = " " * cells(head) + ("  " if text.startswith("- ") else "")
        wrapped = wrap(
            text, width, initial_indent=head, subsequent_indent=more, break_long_words=False, break_on_hyphens=False
        )
        lines.extend(line.replace("\0", " ") for line in wrapped)

    for number, finding in enumerate(diagnosis.findings):
        also = tr("Also found: {headline}", headline=finding.headline)
        see = tr("See {places}.", places=", ".join(dict.fromkeys(_places(finding))))
        if number and finding.is_small_delay:
            places = zip(finding.steps, _places(finding), strict=True)
            worst, place = max(places, key=lambda it: it[0].event == finding.main)
            delay = tr("At {time}: {quotation}", time=worst.when, quotation=worst.text) if worst.when else worst.text
            lines.append("")
            add(sentences(also, delay, tr("See {places}.", places=place)))
            continue
        lines += ["", also] if number else [finding.headline]
        add(finding.effect)
        add("" if number else diagnosis.remarks)
        add("" if number else diagnosis.ending)
        if number >= _IN_FULL:
            add(see)
            continue
        lines.append("")
        for count, (step, place) in enumerate(zip(finding.steps, _places(finding), strict=True), 1):
            add(f"{step.text}  ({place})", f"  {count}  {step.when}".rstrip() + "  ")
        order, actions = _advice(diagnosis, finding)
        lines += [""] if order or actions or not number else []
        add(order, "  ")
        for count, (action, mark) in enumerate(numbered(actions)):
            head = f"  {mark}"
            below = " " * max(4, len(head))
            add(labelled(action, count, is_main=not number, is_over=diagnosis.is_over), head)
            add(_once(action.note, noted), below)
            add(action.risk, below)
            lines += indent(action.command, below + "  ").splitlines()
            for paragraph in action.reason.splitlines():
                add(paragraph, below)
        add("" if number else diagnosis.write_test, "  ")
    warning = "\n".join(wrap(diagnosis.warning, width, break_long_words=False, break_on_hyphens=False))
    return "\n\n".join(filter(None, (warning, "\n".join(lines) or diagnosis.headline)))


def with_short_rebuild(diagnosis: Diagnosis) -> Diagnosis:
    """Return the diagnosis with one step in place of a rebuild that is only the last resort."""
    pointer = Action(
        tr(
            "If you can't get a majority of the voters running with their old data, the last resort is a rebuild. "
            "To see its steps, run `raftlab diagnose` again with `--all-steps`."
        ),
        risk=tr(
            "Risk: a rebuild can lose confirmed writes. Read its steps before you delete or restore any data. "
            "Don't use `--force-new-cluster`: a node that you add afterwards can lack confirmed keys."
        ),
    )

    def shortened(finding: Finding) -> Finding:
        first = next((it for it in finding.do_first if it.is_last_resort), None)
        shown = (it for it in finding.do_first if not it.is_last_resort or it is first)
        return replace(finding, do_first=tuple(pointer if it.is_last_resort else it for it in shown))

    return replace(diagnosis, findings=tuple(map(shortened, diagnosis.findings)))


def as_markdown(diagnosis: Diagnosis) -> str:
    """Return the answer as Markdown, with all findings in full."""
    diagnosis, parts = _with_short_ids(diagnosis), []
    noted: set[str] = set()
    for number, finding in enumerate(diagnosis.findings):
        headline = tr("Also found: {headline}", headline=finding.headline) if number else finding.headline
        parts += [f"{'##' if number else '#'} {_escaped(headline)}", _escaped(finding.effect)]
        parts += [] if number else [_escaped(diagnosis.remarks), _escaped(diagnosis.ending)]
        places = [it.replace("`", "'") for it in _places(finding)]
        steps = enumerate(zip(finding.steps, places, strict=True), 1)
        parts.append("\n".join(f"{count}. {it.when} {_escaped(it.text)} (`{place}`)" for count, (it, place) in steps))
        order, actions = _advice(diagnosis, finding)
        parts.append(order)
        for count, (action, head) in enumerate(numbered(actions)):
            words = (head + _label(action, count, is_main=not number, is_over=diagnosis.is_over)).rstrip()
            parts.append((f"**{words}** " if words else "") + _escaped(action.text))
            parts += [_once(action.note, noted), _escaped(action.risk), indent(action.command, " " * 4)]
            parts += map(_escaped, action.reason.splitlines())
        parts.append("" if number else _escaped(diagnosis.write_test))
    return "\n\n".join(filter(None, (_escaped(diagnosis.warning), *(parts or [_escaped(diagnosis.headline)]))))


def _with_short_ids(diagnosis: Diagnosis) -> Diagnosis:
    """Keep only the first digits of each ID in the sentences. Commands, quotations and similar IDs stay whole."""
    starts = Counter(it[:_ID_DIGITS] for it in {*_ID.findall(repr(diagnosis))})

    def start(found: re.Match[str]) -> str:
        is_code = found.string.count("`", 0, found.start()) % 2
        with_letter = len(found[0]) - len(found[0].lstrip("0123456789")) + 1  # Digits alone look like a number.
        return found[0] if is_code or starts[found[0][:_ID_DIGITS]] > 1 else found[0][: max(_ID_DIGITS, with_letter)]

    def short[S: Struct](part: S, *fields: str) -> S:
        return replace(part, **{it: _ID.sub(start, getattr(part, it)) for it in fields})

    findings = (
        replace(
            short(finding, "headline", "effect"),
            steps=tuple(short(it, "text") for it in finding.steps),
            do_first=tuple(short(it, "text", "reason", "risk") for it in finding.do_first),
        )
        for finding in diagnosis.findings
    )
    return replace(short(diagnosis, "headline", "ending", "remarks", "write_test"), findings=tuple(findings))


def next_step(diagnosis: Diagnosis) -> str:
    """Return the words before the first action if the trouble is over."""
    return tr("Next step:") if diagnosis.is_over else ""


def _advice(diagnosis: Diagnosis, finding: Finding) -> tuple[str, Sequence[Action]]:
    """Return the words that say which advice comes first, and the actions to show below these words."""
    main = diagnosis.findings[0]
    if finding is main:
        return next_step(diagnosis) if main.do_first else "", main.do_first
    if finding.repeats_advice(main):
        return "" if diagnosis.is_over else tr("Follow the advice for the main finding."), ()
    has_work = any(not it.needs_nothing for it in finding.do_first)
    waits = has_work and not diagnosis.is_over and finding.waits_for(main)
    return sentences(AFTER_MAIN, THEN) if waits else "", finding.do_first


def numbered(actions: Sequence[Action]) -> list[tuple[Action, str]]:
    """Return each action with its number, such as "1. ". Alternatives share a number: "2a. " and "2b. ".

    A single action gets "".
    """
    if len(actions) == 1:
        return [(actions[0], "")]
    steps: list[list[Action]] = []
    for action in actions:
        if steps and action.is_fallback:
            steps[-1].append(action)
        else:
            steps.append([action])
    return [
        (action, f"{number}{ascii_lowercase[place] if len(step) > 1 else ''}. ")
        for number, step in enumerate(steps, 1)
        for place, action in enumerate(step)
    ]


def _label(action: Action, count: int, *, is_main: bool, is_over: bool) -> str:
    """Return the label of the main finding's first action, or else "". `count` is the number of earlier actions."""
    return tr("Do this first:") if is_main and not (count or is_over or action.needs_nothing) else ""


def labelled(action: Action, count: int, *, is_main: bool = True, is_over: bool = False) -> str:
    """Return the action's text after its label."""
    return f"{_label(action, count, is_main=is_main, is_over=is_over)} {action.text}".replace("： ", "：", 1).lstrip()


def _once(note: str, noted: set[str]) -> str:
    """Return the note and add it to `noted`. Return "" if an earlier finding had this note."""
    text = "" if note in noted else note
    noted.add(note)
    return text


def _places(finding: Finding) -> list[str]:
    """Return "file:line" for each step. Include the folder only if two files have the same name."""
    names = {it.file: PurePath(it.file).name for it in finding.steps}
    counts = Counter(names.values())
    return [f"{names[it.file] if counts[names[it.file]] == 1 else it.file}:{it.line}" for it in finding.steps]


def _escaped(text: str) -> str:
    """Escape a text from a log file, so that Markdown doesn't turn it into HTML or a link."""
    return re.sub(r"((?<!`)`[^`]+`(?!`))|([<*`\\]|\](?=\())", lambda it: it[1] or f"\\{it[2]}", text)
