"""The page "Your own Raft". It checks recordings of the reader's Raft code, and shows the first broken rule."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Callable, Sequence
from functools import partial
from pathlib import Path
from time import monotonic
from typing import Final, NamedTuple

from raftlab.content import RECORDERS, data_path
from raftlab.core.errors import TraceError
from raftlab.core.origin import OWN_RAFT
from raftlab.core.screen_text import screen_text
from raftlab.language import sentences, shown, tr, tr_as, tr_count
from raftlab.own_raft.answer import Answer, Finding, check, join_nodes, limits
from raftlab.own_raft.facts import END_HEADING
from raftlab.own_raft.paragraph import Paragraph
from raftlab.own_raft.proof_lines import ProofLine
from raftlab.own_raft.results import SavedResults
from raftlab.own_raft.runs import RESULTS, Run, failure_words, unbroken_words
from raftlab.scene.scene import Scene
from raftlab.session import open_traces
from raftlab.session.clock import short_time
from raftlab.session.debug.diagnosed_run import DiagnosedRun
from raftlab.web.elements import Child, Element, button, header, marked, menu, tag
from raftlab.web.finding import command, headline
from raftlab.web.page import Address, Browser, Page
from raftlab.web.pages.debug.file_notices import EXAMPLE, chips, chooser
from raftlab.web.pages.debug.files import QUIET_S
from raftlab.web.pages.debug.stepper import Stepper
from raftlab.web.stage import Stage

_LEAST_LINES_FOR_PROGRESS: Final = 5_000
_MOST_ERRORS: Final = 3


def open_page(browser: Browser, address: Address) -> Page:
    """Return the page that waits for recordings, or the page of the example."""
    page = Check(browser)
    if address.name == EXAMPLE:
        page.take_files([str(data_path("assets", "recorders", "double-vote.jsonl"))])
        page.link = f"#/check/{EXAMPLE}"
    return page


_ONE_TEST = (  # not translated
    "go test -run ReElection",
    "pytest -k test_election",
    "cargo test election",
    "mvn test '-Dtest=RaftTest#testElection'",
)


class _Chosen(NamedTuple):
    answer: Answer
    stepper: Stepper


class Check(Page):
    """Shows the result for one recording. If there are several recordings, it also lists them all."""

    title = tr("Check your own Raft with raftlab")

    def __init__(self, browser: Browser) -> None:
        self.link = "#/check"
        self._browser, self._reading = browser, ""
        self._answers: list[Answer] = []
        self._runs: dict[str, Run] = {}  # The key is the first file of an answer.
        self._errors: list[str] = []
        self._chosen: _Chosen | None = None

    def address(self) -> str:
        return self.link

    def has_files(self) -> bool:
        return bool(self._answers)

    def is_moving(self) -> bool:
        return self._chosen is not None and self._chosen.stepper.cursor.is_busy

    def tick(self, elapsed_ms: float) -> None:
        if self._chosen is not None:
            self._chosen.stepper.cursor.work()

    def take_files(self, paths: Sequence[str]) -> None:
        if not paths:
            return
        self.link, self._errors, self._chosen = "#/check", [], None
        answers, shown_s = [], -QUIET_S
        # `raftlab check` saves its results and each test's output beside the recordings.
        outputs = {it.removesuffix(".jsonl") + ".txt" for it in paths}
        for path in [it for it in paths if it not in outputs and Path(it).name != RESULTS] or paths:
            if monotonic() - shown_s >= QUIET_S:
                shown_s = monotonic()
                self._show_progress(path)
            try:
                answers.append(check(path))
            except TraceError as error:
                self._errors.append(screen_text(tr("{text}.", text=str(error).replace(path, Path(path).name))))
            except MemoryError:
                text = tr("The browser has too little memory for {path}. Use `raftlab check` in a terminal.")
                self._errors.append(text.format(path=_name(path)))
        self._add_results(answers)
        if self._answers:
            self._choose(self._answers[0])

    def _add_results(self, answers: list[Answer]) -> None:
        """List the answers with the saved results of their tests. Only files without a result can form one cluster."""
        saved = SavedResults()
        tested = {it.file: it for it in answers if (run := saved.find(it.file)) and run.result}
        answers = [*tested.values(), *join_nodes([it for it in answers if it.file not in tested])]
        self._runs = {it.file: saved.add_to(Run(it.file, it)) for it in answers}
        answers = [it.answer for it in self._runs.values() if it.answer]  # An abort can change an answer.
        self._answers = sorted(answers, key=lambda it: _rank(it, self._runs[it.file]))

    def _show_progress(self, path: str) -> None:
        self._reading = path
        self._browser.show_now()
        self._reading = ""

    def _choose(self, answer: Answer) -> None:
        if answer.lines >= _LEAST_LINES_FOR_PROGRESS:
            self._show_progress(answer.file)
        try:
            opened = open_traces(answer.files, OWN_RAFT)
        except TraceError as error:  # The reader doesn't know the folder in which the browser keeps the files.
            path = error.file or answer.file
            raise TraceError(str(error).replace(path, _name(path))) from None
        run = DiagnosedRun.without_findings(opened)  # This page shows the checker's answer instead.
        stepper = Stepper(self._browser, run, partial(_place, answer))
        if not answer.first:
            stepper.front = "events"
        leaders = opened.timeline.postings("BecameLeader")
        is_about_end = self._runs[answer.file].advises_first or self._runs[answer.file].failed
        start = leaders[0] if leaders and not is_about_end else answer.events - 1
        problems = answer.broken or answer.hints
        stepper.cursor.seek(problems[0].event if problems else start)
        self._chosen = _Chosen(answer, stepper)

    def view(self) -> Element:
        errors = [tag("p.remarks", marked(it)) for it in self._errors[:_MOST_ERRORS]]
        if left_out := len(self._errors) - len(errors):
            text = tr_count(
                "raftlab can't check {count} more file.", "raftlab can't check {count} more files.", left_out
            )
            errors.append(tag("p.remarks", text))
        if self._reading or self._chosen is None:
            return tag("div.debug.check", header(menu("check")), tag("main", self._notice(errors), id="notice"))
        answer, stepper = self._chosen
        size = len(answer.nodes) > 1 and tag(
            "span.muted", tr("{count} nodes, {lines:,} lines", count=len(answer.nodes), lines=answer.lines)
        )
        other = tag("nav", chooser("label", tr("Open other files"), self.take_files))
        run = self._runs[answer.file]
        result = _test_result(run, Path(answer.file).parent)
        with_facts = run.shows_facts(is_alone=True)
        main, rest = answer.paragraphs(with_facts=with_facts, has_failed=run.failed if run.result else None)
        remarks = _paragraphs("p.effect", main, answer.file) + _paragraphs("p.remarks", rest, answer.file)
        if with_facts and answer.end_table:
            remarks.append(_end_table(answer))
        if not (answer.first or run.result or run.result_error):
            text = tr(
                "Has `raftlab check` saved this recording? Then drop the recording together with "
                "`raftlab-results.json` to see the test's result."
            )
            remarks.append(tag("p.remarks", marked(text)))
        if first := answer.first:
            steps = tag("ol", (_step(answer, stepper, *it) for it in enumerate(first.steps, 1)))
            texts: Child = headline(first.text), tag("p.effect", first.rule.effect), errors, steps, result
        elif run.has_possible_bug:
            texts = headline(tr("raftlab finds a possible bug.")), result, remarks, errors
        else:
            more = not run.failed and tag("p.remarks", limits(self._answers, has_advice=run.advises_first))
            texts = headline(tr("raftlab finds no broken rule.")), result, remarks, more, errors
        finding = tag("section.finding", tag("div", texts), _rule(first, remarks) if first else None)
        top = header(chips(*map(_name, answer.files)), size, other)
        listing = len(self._answers) > 1 and self._list()
        return tag("div.debug.check", top, tag("main", listing, finding, stepper.view(_zoomed), id="run"))

    def _notice(self, errors: list[Element]) -> Element:
        if self._reading:
            stop = button(tr("Stop"), None, data_restart=True, data_keys="escape", data_focus=True)
            title = tag("h1", tr("Checking {file}", file=_name(self._reading)), aria_live="polite")
            return tag("div.file-notice", title, stop)
        choose = chooser("label.button.main", tr("Choose recordings"), self.take_files)
        label = tr("Download the recorder for {language}")
        recorders = (
            button(it.title(), partial(self._download, it), aria_label=label.format(language=it.title()))
            for it in RECORDERS
        )
        steps = (
            (
                tr("Download a recorder"),
                tr("The recorder is one small file. Its first lines explain how you add the recorder to your code."),
                tag("div.row", recorders),
            ),
            (
                tr("Run one test"),
                tr("The environment variable `RAFTLAB` names the file for the recording. Use a new file for each run."),
                [command(f"RAFTLAB=run1.jsonl {it}") for it in _ONE_TEST],  # not translated
            ),
            (
                tr("Drop the recording here"),
                tr("You can drop many files together. Your files stay on this computer."),
                choose,
            ),
        )
        promise = tr(
            "Your tests can pass even if your code breaks a rule of Raft. "
            "raftlab shows which rule your code breaks, and when."
        )
        return tag(
            "div.check-start",
            headline(tr("raftlab can't read this recording.") if errors else tr("Find the bug in your own Raft.")),
            errors or tag("p.muted", promise),
            tag("a.button", tr("Open an example"), href=f"#/check/{EXAMPLE}"),
            tag("ol", (tag("li.card", tag("h2", it), tag("p.muted", marked(how)), tool) for it, how, tool in steps)),
        )

    def _download(self, language: str) -> None:
        file = RECORDERS[language]
        self._browser.downloads[file] = data_path("assets", "recorders", file).read_text("utf-8")

    def _list(self) -> Child:
        broken, count = sum(1 for it in self._answers if it.broken), len(self._answers)
        names = Counter(_name(it.file) for it in self._answers)

        def row(it: Answer) -> Element:
            is_ambiguous = names[_name(it.file)] > 1
            name = tag("span", re.sub(r"\.jsonl(\.gz)?$", "", _name(it.file)), is_ambiguous and f" ({_difference(it)})")
            run = self._runs[it.file]
            words = shown(it.first.invariant) if it.first else unbroken_words([run])
            if run.failed:
                words = tr_as("list", ", ").join((failure_words([run]), words))
            result = tag("b" if it.first or it.hints or run.failed else "span.muted", words)
            current = self._chosen is not None and it is self._chosen.answer and "true"
            return tag("button.recording", name, " ", result, on_click=partial(self._choose, it), aria_current=current)

        title = tr("Your code breaks a rule in {broken} of {count} recordings.", broken=broken, count=count)
        title = title if broken else tr("raftlab finds no broken rule.")
        lacks_result = not all(it.result for it in self._runs.values())
        limit = lacks_result and tag("p.muted", tr("A recording doesn't show whether its test has failed."))
        return tag("nav.recordings", tag("b", title), limit, map(row, self._answers), aria_label=tr("Recordings"))


def _paragraphs(kind: str, paragraphs: list[Paragraph], path: str) -> list[Element]:
    lines = (line.replace(path, Path(path).name) for it in paragraphs for line in it.lines("•"))
    return [tag(kind, marked(screen_text(it))) for it in lines]


def _end_table(answer: Answer) -> Element:
    return tag(
        "table",
        tag("tr", [tag("th", it, scope="col") for it in END_HEADING]),
        [tag("tr", [tag("td", screen_text(it)) for it in row]) for row in answer.end_table],
    )


def _test_result(run: Run, folder: Path) -> Child:
    """Return how the test has ended. Add its saved output after an abort, or after a failure without a broken rule."""
    if run.result_error:  # The reader doesn't know the folder in which the browser keeps the files.
        return tag("p.remarks", marked(screen_text(run.result_error.replace(f"{folder}/", ""))))
    if not run.result_sentence:
        return None
    text = sentences(run.result_sentence, run.abort.sentence() if run.abort else "")
    shows_output = run.abort or (run.failed and not run.first)
    output = "\n".join(map(screen_text, run.output.expandtabs(4).splitlines())) if shows_output else ""
    return tag("div.test-result", tag("b", screen_text(text)), tag("pre", output) if output else None)


def _rank(answer: Answer, run: Run) -> tuple[list[bool], str]:
    """Return a key that sorts broken rules first, then failed tests, possible bugs, advice and notes."""
    advice = answer.advice.before_facts(has_failed=False)
    kinds = answer.broken, run.failed, run.has_possible_bug, advice, answer.broken or answer.notes
    return [not it for it in kinds], _name(answer.file)


def _difference(answer: Answer) -> str:
    """Return words that help to distinguish recordings with the same name."""
    if answer.start_us is None:
        return tr("{count:,} lines", count=answer.lines)
    return tr("recorded at {time} UTC", time=short_time(answer.start_us, "clock"))


def _zoomed(stage: Stage, scene: Callable[[], Scene]) -> Element:
    stage.zooms = True
    return stage.view(scene)


def _name(path: str) -> str:
    return screen_text(Path(path).name)


def _place(answer: Answer, file: str, line: int) -> str:
    return f"{_name(file)}:{line}" if len(answer.files) > 1 else tr("line {line}", line=line)


def _step(answer: Answer, stepper: Stepper, number: int, step: ProofLine) -> Element:
    line = tag("cite", _place(answer, step.file, step.line), "  ", step.fields, " ", tag("mark", step.marked))
    proof = tag(
        "button.proof", tag("i", str(number)), " ", tag("span", marked(step.text)), " ", line, data_keys=str(number),
        on_click=partial(stepper.cursor.seek, step.event),
        aria_current=step.event == stepper.cursor.selection.position and "step",
    )  # fmt: skip
    return tag("li", proof)


def _rule(finding: Finding, remarks: list[Element]) -> Element:
    rule = finding.rule
    paragraphs = rule.advice, *rule.otherwise, *(f"• {it}" for it in rule.checklist)
    return tag(
        "aside",
        tag("p.muted", tr("Broken rule: {invariant}", invariant=shown(finding.invariant))),
        tag("h2", tr("It says: {sentence}", sentence=rule.sentence)),
        tag("b", rule.look_at),
        [tag("p.muted", marked(text)) for text in paragraphs if text],
        tag("p.muted", tr("Raft paper, section {section}", section=rule.section)),
        remarks,
    )
