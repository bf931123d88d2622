"""Keep what the player has found out about the secret, and say what follows from it."""

from __future__ import annotations

from typing import Final

from raftlab.core.commands import Restart
from raftlab.core.errors import CommandError
from raftlab.language import sentences, tr
from raftlab.session.room.content import Experiment, content
from raftlab.session.room.experiments import OWN, commands_of, experiment_for, number_of, whole_run
from raftlab.session.room.secret_run import SecretRun

_HARMLESS: Final = {
    "vote-twice": tr("In this experiment, each term has only one candidate."),
    "forget-vote-at-restart": tr("No node votes twice in one term in this experiment."),
    "lead-on-in-higher-term": tr("No leader sees a higher term in this experiment."),
    "vote-without-comparing": tr("In this experiment, no node votes for a candidate whose log is behind its own."),
    "append-without-comparing": tr("In this experiment, no follower adds new entries after a wrong entry."),
    "read-at-once": tr("No client reads in this experiment."),
}
"""Each sentence says why a variant does no harm in an experiment. A test checks the sentences in all experiments."""


class Findings:
    """The player's results in one round of the game. `secret` names the variant that the nodes use."""

    def __init__(self, secret: str) -> None:
        self.secret = secret
        self.results: dict[Experiment, str] = {}  # the guarantee that each finished experiment has broken, or ""
        self.wrong_guesses: set[str] = set()
        self.bad_run: SecretRun | None = None  # the last run that has broken a guarantee

    @property
    def symptom(self) -> str:
        """Return the problem that the player must look for."""
        return experiment_for(self.secret).symptom or content().symptoms[content().rules[self.secret].protects]

    def why_wrong(self, guess: str) -> str:
        """Return the reply to a wrong guess."""
        return sentences(tr("**Not this rule.**"), self._about_second_vote(guess), self._evidence_against(guess))

    def is_possible(self, variant: str) -> bool:
        """Return whether `variant` fits the player's guesses, finished experiments and last bad run."""
        runs = [whole_run(self.secret, it) for it in self.results if it is not OWN]
        if self.bad_run:
            runs.append(self.bad_run)
        try:
            return variant not in self.wrong_guesses and all(
                SecretRun(variant, it.commands, it.experiment).broken == it.broken for it in runs
            )
        except CommandError:
            return False

    def _about_second_vote(self, guess: str) -> str:
        """Explain why a second vote that the player has seen doesn't prove the `guess`. Otherwise return ""."""
        if (guess, self.secret) == ("vote-twice", "forget-vote-at-restart") and any(self.results.values()):
            return tr("A node did vote twice, but only after its restart.")
        return ""

    def _evidence_against(self, variant: str) -> str:
        """Say why a guess is wrong. If no finished experiment shows this, name the experiment that tests the rule."""
        test = experiment_for(variant)
        test_number = number_of(test)
        if self.results.get(test) == "":
            return tr("Experiment {number} tests this rule, and it went well. So this rule is on.", number=test_number)
        for number, experiment in enumerate(content().experiments, 1):
            if self.results.get(experiment) and not whole_run(variant, experiment).broken:
                answer = tr("This rule can't explain why experiment {number} went wrong.", number=number)
                if test.compare_with and not any(isinstance(it, Restart) for it in commands_of(experiment)):
                    return sentences(answer, tr("No node restarts in this experiment."))
                return sentences(answer, _HARMLESS[variant])
        if test in self.results and test.compare_with:
            return tr(
                "This rule is on. Does the problem appear without a restart? To find out, try experiment {number}.",
                number=test.compare_with,
            )
        return tr("This rule is on. To see how it works, try experiment {number}.", number=test_number)

    def about_restart(self, experiment: Experiment) -> str:
        """Say whether a restart causes a problem. Return "" unless `experiment` is part of a finished comparison."""
        for number, restarting in enumerate(content().experiments, 1):
            if not (restarting.compare_with and self.results.get(restarting)):
                continue
            plain = content().experiments[restarting.compare_with - 1]
            if plain in self.results and experiment in (restarting, plain):
                no = tr("Experiments {plain} and {number} have the same problem. So the restart isn't the cause.")
                yes = tr("Experiment {plain} went well, but experiment {number} didn't. So the restart is the cause.")
                return (no if self.results[plain] else yes).format(plain=restarting.compare_with, number=number)
        return ""
