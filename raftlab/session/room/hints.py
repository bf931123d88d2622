"""Choose the game's next hint."""

from __future__ import annotations

from typing import TYPE_CHECKING

from raftlab.language import sentences, tr
from raftlab.session.room.content import Experiment, content
from raftlab.session.room.experiments import OWN, experiment_for, number_of, suspects
from raftlab.session.room.panel import paragraphs

if TYPE_CHECKING:
    from raftlab.session.room.findings import Findings

_SYMPTOM, _WHICH_EXPERIMENT, _WHAT_TO_WATCH, _TWO_RULES = range(4)  # the hints, in their order


class Hints:
    """Gives four hints, one after another. `text` is the hint on the screen, or ""."""

    def __init__(self, findings: Findings) -> None:
        self._findings = findings
        self._last: int | None = None
        self.text = self._look_for = ""

    @property
    def text_without_problem(self) -> str:
        """Return the hint for a screen that already names the problem."""
        return self.text.removeprefix(self._look_for).strip()

    @property
    def were_used(self) -> bool:
        return self._last is not None

    def show_next(self, running: Experiment | None, *, sees_symptom: bool) -> None:
        """Show the next hint. Skip the hints that the player knows. After the last one, start again.

        `running` is the experiment on the screen. `sees_symptom` means that the screen already names the problem.
        """
        findings = self._findings
        experiment = experiment_for(findings.secret)
        first_useful = _SYMPTOM
        if running is experiment or findings.results.get(experiment):
            first_useful = _WHAT_TO_WATCH
        elif sees_symptom or content().rules[findings.secret].protects in findings.results.values():
            first_useful = _WHICH_EXPERIMENT
        following = _SYMPTOM if self._last is None or self._last == _TWO_RULES else self._last + 1
        self._last = hint = max(following, first_useful)
        if hint == _TWO_RULES:
            self.text = sentences(self._two_rules(), tr("This is the last hint."))
        elif hint == _WHAT_TO_WATCH:
            text = tr("**Hint:** Watch the end of experiment {number}. {hint}")
            self.text = text.format(number=number_of(experiment), hint=experiment.hint)
        else:  # The second hint only says where to look, so the first hint stays.
            symptom = sentences(findings.symptom, experiment.own_hint if running is OWN else "")
            self._look_for = tr("**Look for this problem in the experiments:** {symptom}", symptom=symptom)
            self.text = paragraphs(
                self._look_for if first_useful == _SYMPTOM else "",
                self._which_experiment(number_of(experiment)) if hint == _WHICH_EXPERIMENT else "",
            )

    def _which_experiment(self, number: int) -> str:
        if any(self._findings.results.values()):
            return tr("**Hint:** Experiment {number} shows the mistake more clearly. Try it, too.", number=number)
        return tr("**Hint:** Try experiment {number}.", number=number)

    def _two_rules(self) -> str:
        """Offer the secret rule and one other rule that the player hasn't excluded yet."""
        names, secret = suspects(), self._findings.secret
        # Rules 0 and 1 get the same hint, and so do rules 2 and 3. So the hint doesn't tell which of the two is off.
        start = names.index(secret) // 2 * 2
        others = [it for it in names[start:] + names[:start] if it != secret]
        rival = next(filter(self._findings.is_possible, others), None)
        titles = [content().rules[it].title for it in names if it in (secret, rival)]
        if rival is None:
            return tr("**Hint:** Only the rule **{title}** is still possible.", title=titles[0])
        return tr("**Hint:** Either the rule **{one}** or the rule **{other}** is off.", one=titles[0], other=titles[1])
