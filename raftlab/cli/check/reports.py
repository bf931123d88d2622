"""Report the results of many test runs: as a table, as a file for Gradescope, or as web pages."""

from __future__ import annotations

import json
import os
import re
import shlex
import sys
from collections import Counter
from html import escape
from pathlib import Path
from shutil import get_terminal_size
from typing import Any, Final

from raftlab.cli.check.text import RED, end_lines, rule_text, step_cells, wrapped
from raftlab.cli.edited_outputs import keeping_edits
from raftlab.cli.output import say, say_styled, styled
from raftlab.core.screen_text import screen_text
from raftlab.core.widths import cells, padded
from raftlab.files import Signature, whole_file
from raftlab.language import listed, sentences, shown, tr, tr_as
from raftlab.own_raft.answer import Answer
from raftlab.own_raft.folders import on_all_cores
from raftlab.own_raft.notes import NO_SAVES
from raftlab.own_raft.runs import (
    OUTPUT,
    RUNNING,
    Run,
    by_test,
    failure_words,
    ranked,
    recorded_only_starts,
    unbroken_words,
)
lazy from raftlab.exports.html import page, text_page
lazy from raftlab.scene.show import Show
lazy from raftlab.scene.story import tell
lazy from raftlab.scene.words import RING
lazy from raftlab.session import open_traces

_EVENTS_BEFORE: Final = 60
"""A page shows this many events before the broken rule."""
_DASHED: Final = tr(
    "In the pictures, an entry is dashed if its index is above the node's commit index. A crashed node is drawn with "
    "its last commit index. A restart can reset the commit index."
)
_GREY_CROWN: Final = tr("A grey crown with a dotted ring marks an old leader: another node has won a higher term.")
_STEP_BAR: Final = tr(
    "The bar below the picture has one part for each step. A part's colour shows the highest term at this step."
)


def _test_words(runs: list[Run]) -> str:
    """Return the result of a test's runs, such as "passed". Return "" for recordings without a test result."""
    if unknown := next((it.test for it in runs if it.is_placeholder), ""):
        return tr("the check has not finished") if unknown.endswith(RUNNING) else tr("can't read the test results")
    if any(it.result_error for it in runs):
        return tr("can't use the test's result")
    if any(it.failed for it in runs):
        return failure_words(runs)
    skipped, total = sum(it.result == "skipped" for it in runs), len(runs)
    if skipped == total:
        return tr_as("test", "skipped")
    if skipped:
        return tr("skipped in {skipped} of {total} runs", skipped=skipped, total=total)
    if any(it.first and it.result for it in runs):
        return tr("passed, but breaks a rule")
    return tr_as("test", "passed") if runs[0].result else ""


def _broken_rules(runs: list[Run]) -> list[str]:
    """Return a text for each rule that breaks first in some run. Different first rules can mean different bugs."""
    runs = [it for it in runs if not it.is_placeholder]
    counts = Counter(it.first.invariant for it in ranked(runs) if it.first)
    text = tr("{rule} broken in {count} of {total} runs") if len(runs) > 1 else tr("{rule} broken")
    if len(counts) > 1:
        text = tr("{rule} is the first broken rule in {count} of {total} runs")
    return [text.format(rule=shown(rule), count=count, total=len(runs)) for rule, count in counts.items()]


def _rule_words(runs: list[Run]) -> str:
    return tr_as("list", ", ").join(_broken_rules(runs)) or unbroken_words(runs)


def print_groups(groups: dict[str, list[Run]]) -> None:
    """Print one line for each test or student."""
    name_width, result_width = max(map(cells, groups)), max(cells(_test_words(it)) for it in groups.values())
    say()
    for name, runs in groups.items():
        result = padded(_test_words(runs), result_width + 3) if result_width else ""
        start = screen_text(f"  {padded(name, name_width)}   {result}")
        if rules := _broken_rules(runs):
            if sys.stdout.isatty() and cells(start) + max(map(cells, rules)) > get_terminal_size().columns:
                say_styled(start.rstrip())
                start = " " * 6
            for rule in rules:
                say_styled(start + styled(rule, fg=RED, bold=True))
                start = " " * cells(start)
        else:
            say_styled(styled(start + _rule_words(runs), dim=not any(it.went_wrong for it in runs)))
    say()


def print_other_rules(runs: list[Run], explained: Run) -> None:
    """Print a command for each rule that breaks first in some run, except the rule that is already explained."""
    examples: dict[str, Answer] = {}
    for run in (explained, *ranked(runs)):
        if run.answer and run.first:
            examples.setdefault(run.first.invariant, run.answer)
    for rule, answer in list(examples.items())[1:]:
        command = shlex.join(["raftlab", "check", *answer.files])
        say(tr("To see a run that breaks {rule} first: {command}", rule=shown(rule), command=command))


def print_other_hints(groups: dict[str, list[Run]], explained: Run) -> None:
    """Print a command for each kind of hint in the tests or students that are not yet explained."""
    others = (name for name, runs in groups.items() if explained not in runs and any(map(_lacks_saves, runs)))
    if _lacks_saves(explained) and (names := listed(others)):
        say(*wrapped(tr("The note about `saved()` also appears for {names}.", names=names)), "")
    explained_kind = _kind_of_hint(explained)
    shown_kinds = {it.kind for it in explained.answer.hints} if explained.answer else set()
    similar: dict[tuple[str, bool], dict[str, Run]] = {}  # For each kind of hint, this has one run of each name.
    for name, runs in groups.items():
        run = next((it for it in ranked(runs) if it.first or it.has_possible_bug or it.advice), None)
        if run and run is not explained and run.answer and not run.first:
            kind = explained_kind if _kind_of_hint(run) in shown_kinds else _kind_of_hint(run)
            similar.setdefault((kind, run.has_possible_bug), {})[name] = run
    for (kind, _), examples in sorted(similar.items(), key=lambda it: it[0][0] != explained_kind):
        _print_similar_hints(examples, is_explained=kind == explained_kind)


def _lacks_saves(run: Run) -> bool:
    return run.answer is not None and any(it.text == NO_SAVES for it in run.answer.notes)


def _print_similar_hints(examples: dict[str, Run], *, is_explained: bool) -> None:
    """Name the tests or students with one kind of hint, and print a command that shows the first example."""
    run = next(iter(examples.values()))
    assert run.answer
    command = shlex.join(["raftlab", "check", *run.answer.files])
    if len(examples) == 1 and not is_explained:
        text = tr("To see advice: {command}")
        if run.has_possible_bug:
            text = tr("To see a possible bug that is not shown above: {command}")
        say(text.format(command=command))
        return
    if is_explained:
        heading = tr("The same kind of hint also appears for {names}.")
    elif run.has_possible_bug:
        heading = tr("{names} show a possible bug. For example: {quotation}")
    else:
        heading = tr("raftlab has advice for {names}. For example: {quotation}")
    hint = shown(run.answer.hints[0].text) if run.answer.hints else run.advice
    say("", *wrapped(heading.format(names=listed(examples), quotation=hint)))
    say(tr("To see it: {command}", command=command))


def _kind_of_hint(run: Run) -> str:
    """Return a text that is equal for hints that differ only in nodes and numbers. A run's first hint decides."""
    if not run.answer:
        return ""
    advice = run.advice and (run.answer.advice.kind or run.advice)
    return run.answer.hints[0].kind if run.answer.hints else advice


def print_other_failures(runs: list[Run], explained: Run) -> None:
    """Print the path of the output for each other test that fails without a broken rule or a possible bug."""
    for test, each in by_test([it for it in runs if it.failed and not (it.first or it.has_possible_bug)]).items():
        if test != explained.test and os.path.isfile(file := each[0].stem + OUTPUT):
            say(tr("{test} also has a failed run. Its output is in {file}", test=test, file=file))


def _explanation(run: Run) -> list[tuple[str, str]]:
    """Return the paragraphs that explain a run, as pairs of an HTML tag and a text."""
    parts = [("p", run.error)]
    if first := run.first:
        rule = first.rule
        proof = ("  ".join(step_cells(it)) + "\n" + it.text for it in first.steps)
        parts += [
            ("strong", shown(first.text)),  # The picture already has this text as its headline.
            ("p", rule_text(first)),
            ("pre", "\n\n".join(proof)),
            ("p", sentences(rule.look_at, rule.advice)),
            *(("p", it) for it in rule.otherwise),
            *(("p", f"• {it}") for it in rule.checklist),
        ]
    parts.append(("p", run.abort.sentence() if run.abort else ""))
    if run.answer:
        with_facts = run.shows_facts(is_alone=False)
        main, remarks = run.answer.paragraphs(with_facts=with_facts, has_failed=run.failed)
        parts += [("p", line) for it in main + remarks for line in it.lines("•")]
        parts.append(("pre", "\n".join(end_lines(run.answer)) if with_facts else ""))
    if run.result == "timeout":
        parts.append(("p", tr("The test didn't end in time, so raftlab stopped it.")))
    return [it for it in (*parts, ("pre", run.output if run.failed else "")) if it[1]]


def _earns_point(run: Run, strict: bool) -> bool:
    """Return whether a run earns its point. If raftlab has no result of the test, it needs a readable recording."""
    if run.result_error or (strict and (run.first or not run.answer)):
        return False
    return run.result == "passed" if run.result else run.answer is not None


def write_gradescope(path: Path, runs: list[Run], strict: bool, error: str = "") -> None:
    """Write Gradescope's results: runs with the same `test` share one point. `error` says why no test could run."""
    is_unfinished = any(it.is_placeholder and it.test.endswith(RUNNING) for it in runs)
    if unknown := [it.result_error for it in runs if it.is_placeholder]:
        # Without a folder's results, raftlab doesn't know which tests its recordings belong to.
        runs, error = [it for it in runs if it.result or it.result_error not in unknown], "\n".join(unknown)
    tests: list[dict[str, Any]] = []
    can_earn = not is_unfinished and not (strict and recorded_only_starts(runs))
    for name, each in by_test(runs).items():
        score, status = (1, "passed") if can_earn and all(_earns_point(it, strict) for it in each) else (0, "failed")
        texts = [_test_words(each), _rule_words(each), *(text for _, text in _explanation(each[0]))]
        if any(it.is_undecided for it in each):
            texts.append(
                tr("Perhaps a node has acted without a majority. raftlab isn't sure, so you lose no point for this.")
            )
        output = "\n\n".join(filter(None, texts))
        tests.append({"name": name, "score": score, "max_score": 1, "status": status, "output": output})
    total = sum(it["score"] for it in tests)
    results = {"extra_data": {"generator": "raftlab"}, "score": total, "output": error, "tests": tests}
    with keeping_edits(path), whole_file(path, Signature.GRADESCOPE.check) as file:
        file.write(json.dumps(results | {"output_format": "text", "test_output_format": "text"}, indent=1).encode())


def write_pages(path: Path, students: dict[str, list[Run]], jobs: int) -> str:
    """Write a page for each student into the folder `path`. If `path` ends in .html, write one page for all.

    Return a sentence that tells the user where the pages are.
    """
    if path.suffix.lower() == ".html":
        _write_page((path, path.stem, [it for runs in students.values() for it in runs]))
        return tr("raftlab wrote the page {file}.", file=path)
    path.mkdir(parents=True, exist_ok=True)
    tasks = []
    taken: set[str] = set()
    for name, runs in students.items():
        stem = name.strip("./").replace("/", "--")
        stem = os.fsencode(stem)[-200:].decode(errors="ignore")  # The name of a file has at most 255 bytes.
        while stem.lower() in taken:
            stem += "_"
        taken.add(stem.lower())
        tasks.append((path / f"{stem}.html", name, runs))
    on_all_cores(_write_page, tasks, jobs)
    if len(tasks) == 1:
        return tr("raftlab wrote the page {file}.", file=tasks[0][0])
    return tr("raftlab wrote {count} pages into the folder {folder}.", count=len(tasks), folder=path)


def _write_page(task: tuple[Path, str, list[Run]]) -> None:
    path, student, runs = task
    Signature.PAGE.check(path)
    run = ranked(runs)[0]
    text = "".join(
        f"<{tag}>" + re.sub(r"`([^`]*)`", r"<code>\1</code>", escape(words)) + f"</{tag}>"
        for tag, words in _explanation(run)
    )
    rows = [(Path(name).name, _test_words(it), _rule_words(it)) for name, it in by_test(ranked(runs)).items()]
    table = "".join("<tr><td>" + "<td>".join(map(escape, row)) for row in rows)
    title = tr("All tests")
    text += f"<details{'' if run.first else ' open'}><summary>{title}</summary><table>{table}</table></details>"
    if run.answer and run.went_wrong:
        timeline = open_traces(run.answer.files).timeline
        stop = run.first.event + 1 if run.first else run.answer.events
        show = Show(tell(timeline, start=max(0, stop - _EVENTS_BEFORE), stop=stop))
        has_entries = any(it.log.last_index for it in timeline.state(stop - 1).nodes.values())
        text += f"<p><small>{sentences(_DASHED if has_entries else '', RING, _GREY_CROWN, _STEP_BAR)}</small></p>"
        text = page(show, student, report=text, opens_at_end=bool(run.first))
    else:
        text = text_page(student, text)
    with keeping_edits(path), whole_file(path, Signature.PAGE.check) as file:
        file.write(text.encode(errors="replace"))
