"""`raftlab check`: find the first broken rule in the user's own implementation of Raft."""

from __future__ import annotations

import os
import shlex
import sys
from pathlib import Path

import click

from raftlab.cli.check.history import print_history
from raftlab.cli.check.reports import (
    print_groups,
    print_other_failures,
    print_other_hints,
    print_other_rules,
    write_gradescope,
    write_pages,
)
from raftlab.cli.check.tests import FAILED_UNRECORDED, NOTHING_RECORDED, print_failure, run_command
from raftlab.cli.check.text import offer_debugger, print_answer, wrapped
from raftlab.cli.errors import ENDED_BY_SIGNAL, MISTAKE, with_verdict
from raftlab.cli.help import examples
from raftlab.cli.options import Number, format_option
from raftlab.cli.output import beside_output, print_json, say
from raftlab.core.errors import RaftlabError, TraceError
from raftlab.files import Signature, check_readable, is_stream, problem_text, refuse_input
from raftlab.importers.own_raft import porcupine
from raftlab.importers.source import Source
from raftlab.jobs import cores
from raftlab.language import tr
from raftlab.own_raft.answer import limits
from raftlab.own_raft.folders import check_class, check_files
from raftlab.own_raft.runs import PORCUPINE, RECORDING, RESULTS, RUNNING, Run, by_test, ranked, recorded_only_starts

_PATH = click.Path(path_type=Path)
_COUNT = Number(1, 10**6)


class _WithTestCommand(click.Command):
    """A click command that passes the words after `--` as `test_command`, so they don't count as files."""

    def parse_args(self, ctx: click.Context, args: list[str]) -> list[str]:
        end = args.index("--") if "--" in args else len(args)
        ctx.params["test_command"] = args[end + 1 :]
        try:
            return super().parse_args(ctx, args[:end])
        except click.NoSuchOption as error:
            ctx.fail(error.format_message() + "\n" + tr("Write `--` before the command that runs your tests."))


@click.command(
    cls=_WithTestCommand,
    epilog=examples(
        "raftlab check -n 20 -- go test -run 3A",
        "raftlab check TestReElection.jsonl",
        "raftlab check TestBasic.jsonl porcupine-123.html",
        "raftlab check class --html pages",
    ),
)
@click.argument("files", nargs=-1, metavar="FILE... | FOLDER | -- COMMAND...")
@click.option("-n", "--times", type=_COUNT, metavar="N", help=tr("Run each test N times."))
@click.option("-j", "--jobs", type=_COUNT, metavar="N", help=tr("Run N tests, or check N files, at the same time."))
@click.option(
    "--test",
    "names",
    multiple=True,
    metavar="NAME",
    help=tr(
        "Run this test. raftlab replaces `{}` in your command with the test's name. To run several tests, "
        "repeat --test."
    ),
)
@click.option(
    "--timeout",
    type=Number(1, 10**6),
    default=180,
    metavar="SECONDS",
    help=tr("Stop a test after this many seconds (default: 180)."),
)
@click.option(
    "-o",
    "--output",
    type=_PATH,
    metavar="FOLDER",
    help=tr(
        "Keep the recordings of runs with a problem in this folder. The default is a new folder in `raftlab-runs`."
    ),
)
@click.option(
    "--gradescope",
    type=_PATH,
    metavar="FILE",
    help=tr("Write a results file for the grading site Gradescope. Each test is worth one point."),
)
@click.option(
    "--strict",
    is_flag=True,
    help=tr("With --gradescope, give no point if a test has no recording, or if the recording shows a broken rule."),
)
@click.option(
    "--html",
    type=_PATH,
    help=tr(
        "Write a web page for each student into the folder PATH. If PATH ends in .html, write one page for "
        "all students."
    ),
)
@format_option
@with_verdict()
def command(
    *, files: tuple[str, ...], test_command: list[str], names: tuple[str, ...], times: int | None, jobs: int | None,
    timeout: int, output: Path | None, gradescope: Path | None, strict: bool, html: Path | None, form: str,
) -> None:  # fmt: skip
    """Check your own Raft, and show the first broken rule.

    First add a recorder to your code: see `raftlab adapter --help`.

    Exit code 1 means that a rule is broken or a test has failed. Exit code 2 means that raftlab can't do the check.
    For example, the tests don't start, no test records anything, or raftlab can't read a recording.
    """
    if bool(files) == bool(test_command) or test_command[:1] == [""]:
        raise click.UsageError(tr("Give a recording's path, or a command after `--`: raftlab check -n 20 -- go test"))
    if files and (times or names or output):
        raise click.UsageError(
            tr(
                "-n, --test and --output need a test command. Write `--` before it: `raftlab check -n 20 -- pytest`. "
                "For a recording, leave these options out"
            )
        )
    if names and not any("{}" in it for it in test_command):
        _warn_of_old_points(gradescope)
        raise RaftlabError(tr("--test needs `{}` in your command. raftlab replaces `{}` with the name of each test"))
    _check_report_names(gradescope, html, files)
    students, stop_code, is_graded = None, 0, bool(gradescope)
    try:
        _refuse_traces(files)
        pages = [it for it in files if _is_porcupine_page(it)]  # These pages have client histories.
        files = tuple(it for it in files if it not in pages)
        if test_command:
            runs, stop_code = run_command(
                test_command, names, times=times or 1, jobs=jobs, timeout_s=timeout, folder=output, is_graded=is_graded
            )
            groups = by_test(runs)
        elif any(map(os.path.isdir, files)):
            groups = students = check_class(files, jobs or cores())
            if gradescope and _count_folders(files, students) > 1:
                raise click.UsageError(
                    tr("--gradescope grades one student, but there are several folders. Name only one.")
                )
            runs = [it for each in students.values() for it in each]
        else:
            groups = check_files(files)
            runs = [it for (it,) in groups.values()]
    except KeyboardInterrupt, SystemExit:
        _warn_of_old_points(gradescope)
        raise
    except Exception as error:  # Without a results file, Gradescope can't tell the student what went wrong.
        if gradescope:
            reason = problem_text(error) if isinstance(error, OSError) else str(error) or repr(error)
            _grade(gradescope, [], strict, reason)
        raise
    is_class = _count_folders(files, students or {}) > 0  # A folder with only recordings counts as one student's tests.
    try:
        if gradescope and not stop_code:
            _grade(gradescope, runs, strict)
        click.get_current_context().with_resource(beside_output(str(gradescope)))  # This lasts until the command ends.
        if html and runs:
            say(write_pages(html, students or {"report": runs}, jobs or cores()), err=True)
    except OSError, RaftlabError:  # Print the result of the check even if a report can't be written.
        if form != "json":
            _print(groups, pages, stop_code, is_class=is_class, offers_page=not html)
        raise
    unexplained = {page: _wrong_answers(page) for page in pages}
    if form == "json":
        found = [it.as_json() for it in (ranked(runs) if test_command else runs)]
        print_json(found + [Run(page).as_json() | {"unexplained": texts} for page, texts in unexplained.items()])
    else:
        _print(groups, pages, stop_code, is_class=is_class, offers_page=not html)
    if stop_code:
        _warn_of_old_points(gradescope)
        sys.exit(stop_code)
    _exit(runs, has_run_tests=bool(test_command), has_wrong_history=any(unexplained.values()))


def _grade(gradescope: Path, runs: list[Run], strict: bool, error: str = "") -> None:
    try:
        write_gradescope(gradescope, runs, strict, error)
    except OSError:
        _warn_of_old_points(gradescope)
        raise


def _warn_of_old_points(gradescope: Path | None) -> None:
    if gradescope and not is_stream(str(gradescope)) and gradescope.is_file() and gradescope.stat().st_size:
        say(tr("{path} still has the points of an earlier check.", path=gradescope), err=True)


def _count_folders(files: tuple[str, ...], students: dict[str, list[Run]]) -> int:
    """Return how many of these students have their own folder."""
    class_folder = files[0] if len(files) == 1 else ""
    return sum(Path(class_folder, it).is_dir() for it in students)


def _is_porcupine_page(file: str) -> bool:
    return os.path.isfile(file) and os.path.getsize(file) > 0 and porcupine.recognises(Source(file).head)


def _wrong_answers(page: str) -> list[str]:
    return [it.text for it in porcupine.read_history(Source(page), None).moments if it.is_wrong]


def _exit(runs: list[Run], *, has_run_tests: bool, has_wrong_history: bool) -> None:
    """Exit with the code for the worst result. If all is well, return."""
    if has_run_tests and not any(it.answer or it.error for it in runs):
        if any(it.abort and it.abort.is_in_recorder for it in runs):
            raise RaftlabError(tr("the recorder panicked, so no rule was checked. Check your function `raftlab()`"))
        raise RaftlabError(FAILED_UNRECORDED if runs and all(it.failed for it in runs) else NOTHING_RECORDED)
    if any(it.first or it.failed for it in runs) or has_wrong_history:
        sys.exit(1)
    if any(it.error for it in runs):
        sys.exit(MISTAKE)
    if has_run_tests and recorded_only_starts(runs):
        raise RaftlabError(
            tr("the recordings show only starts and crashes. `raftlab adapter --help` shows how to record")
        )


def _refuse_traces(files: tuple[str, ...]) -> None:
    """Raise a TraceError if a file can't be read, or is a trace."""
    for file in files:
        check_readable(file, TraceError)
        if os.path.isfile(file) and b'"raftlab_trace"' in Source(file).head[:20]:
            text = tr(
                "this file is a trace of raftlab, not a recording of your own Raft. To check a trace, use `raftlab "
                "diagnose`"
            )
            raise TraceError(text, file=file)


def _check_report_names(gradescope: Path | None, html: Path | None, files: tuple[str, ...]) -> None:
    for report in (gradescope, html):
        inputs = [it for it in files if os.path.isfile(it)]
        if report and report.is_file() and (report.suffix == RECORDING or _is_porcupine_page(str(report))):
            # In `--gradescope *.jsonl`, the first recording becomes the report's name. But the user means an input.
            inputs.append(str(report))
        refuse_input(report, inputs)
        if report and report.name in (RESULTS, RUNNING):
            raise RaftlabError(
                tr("raftlab needs the name {name} for its own file. Choose another name", name=report.name)
            )
    if gradescope:
        Signature.GRADESCOPE.check(gradescope)
        if html and os.path.realpath(html) == os.path.realpath(gradescope):
            raise click.UsageError(tr("--gradescope and --html name the same file. Use two different files"))


def _print(
    groups: dict[str, list[Run]], pages: list[str], stop_code: int, *, is_class: bool, offers_page: bool
) -> None:
    """Print one line for each test or student. Then explain the run that is most useful for debugging.

    If that run breaks a rule, also explain one run that fails without a broken rule.
    """
    all_runs = [it for runs in groups.values() for it in runs]
    places = {id(it): place for place, it in enumerate(ranked(all_runs))}
    worst = [min(runs, key=lambda it: places[id(it)]) for runs in groups.values()]
    worst.sort(key=lambda it: places[id(it)])
    shown = worst[0] if worst else Run("")
    if groups:
        print_groups(groups)
    errors: dict[str, str] = {}
    for runs in groups.values():
        if run := next((it for it in runs if it.error), None):
            # One student's tests share their code, so one place is enough for each mistake.
            errors.setdefault(run.error if is_class else run.mistake or run.error, run.error)
    for error in errors.values():
        say(*wrapped(error), err=True)
    failed = [it for it in (*worst, *ranked(all_runs)) if it.failed and not it.first]
    _explain(shown, groups, offers_page)
    print_other_rules(all_runs, shown)
    last_explained = failed[0] if shown.first and failed and not is_class else shown
    if last_explained is not shown:
        say("", tr("Another run fails without a broken rule. This can be a second bug."))
        _explain(last_explained, groups, offers_page)
    print_other_hints(groups, last_explained)
    if failed and not is_class:
        print_other_failures(all_runs, last_explained)
    answers = [it.answer for it in all_runs if it.answer]
    if answers and not recorded_only_starts(all_runs) and not any(it.went_wrong for it in worst):
        say(*wrapped(limits(answers, has_advice=len(all_runs) == 1 and shown.advises_first)), "")
    for page in pages:
        print_history(page, shown.answer.files if shown.answer else ())
    if shown.answer and stop_code not in ENDED_BY_SIGNAL:
        offer_debugger(shown.answer)


def _explain(shown: Run, groups: dict[str, list[Run]], offers_page: bool) -> None:
    """Print what went wrong in one run, and the commands that show more. With several groups, name its group first."""
    if len(groups) > 1 and (shown.first or shown.failed or shown.needs_facts or (shown.answer and shown.answer.notes)):
        say(next(f"{name}:" for name, runs in groups.items() if shown in runs))
    is_only_recording = not shown.result and sum(map(len, groups.values())) == 1
    if shown.abort and shown.abort.place:
        say(shown.abort.sentence(), "")
    if shown.abort and shown.first and shown.abort.exception != "AssertionError":  # An assertion only shows an effect.
        print_failure(shown)
        say(*wrapped(tr("This run also breaks a rule. One bug can cause both problems.")), "")
    if shown.waits_for_lock and not shown.first:  # A deadlock also stops elections and commits, so it comes first.
        print_failure(shown)
    if shown.answer:
        with_facts, has_failed = shown.shows_facts(is_alone=is_only_recording), shown.failed if shown.result else None
        print_answer(shown.answer, with_facts=with_facts, offers_page=offers_page, has_failed=has_failed)
    if shown.failed and not (shown.first or shown.waits_for_lock):
        print_failure(shown)
    files = shown.answer.files if shown.answer else ()
    if files and (shown.went_wrong or is_only_recording) and not shown.first:
        say(tr("To step through the run: {command}", command=shlex.join(["raftlab", "debug", *files])))
        if not shown.went_wrong:
            say()  # The limits of the check follow.
    if shown.stem and os.path.isfile(page := shown.stem + PORCUPINE):
        say(tr("To see what the test did: {command}", command=shlex.join(["raftlab", "check", *files, page])))
