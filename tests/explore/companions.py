"""Each broken variant breaks a guarantee. The true rules don't in the same limits, and smaller limits are clean, too.

`python -m tests.explore.companions [VARIANT...]` checks all variants. `make test` checks the quick ones.
"""

from __future__ import annotations

import gc
import sys
import time
from functools import cache

from raftlab.core.rulebook import RULES
from raftlab.explore import Exploration, Result, default_limits, explore, needs_clocks
from raftlab.explore.defaults import AIMS
from raftlab.explore.random_runs import SETTINGS, RandomRuns
from raftlab.scene.show import Show
from raftlab.scene.story import tell

VARIANTS = {variant.id: variant for rule in RULES for variant in rule.variants}
COUNTED = ("terms", "commands", "retries", "reads", "restarts", "torn", "snapshots", "changes", "messages", "window")


def finished(exploration: Exploration) -> Result:
    exploration.advance(2_000_000)
    assert exploration.done, exploration.progress()
    return exploration.result()


@cache
def default_result(variant: str) -> Result:
    """Return the result of the search in the variant's default limits. Tests share it, so they must not change it."""
    return finished(explore((variant,)))


def breaks(variant: str, result: Result | None = None) -> Result:
    result = result or default_result(variant)
    assert result.timeline is not None, variant
    show = Show(tell(result.timeline))
    for number in range(len(show.beats)):
        show.act(number)
    assert "broken" in [beat.kind for beat in show.beats], variant
    assert any(" should " in beat.sentence for beat in show.beats if beat.kind == "found.mistake"), variant
    if not needs_clocks(variant):
        assert show.beats[-1].sentence == f"This run breaks the guarantee “{result.property}”.", variant
    return result


def true_rules_are_clean(variant: str) -> Result:
    if needs_clocks(variant):
        result = finished(RandomRuns((), SETTINGS[variant]))
    else:
        result = finished(explore((), default_limits((variant,))))
    assert not result.found, (variant, result.sentences)
    return result


def smaller_limits_are_clean(variant: str) -> None:
    limits = default_limits((variant,))
    for name in COUNTED:
        if (variant, name) == ("stand-without-raising-term", "terms"):  # This variant never leaves term 0.
            assert finished(explore((variant,), limits.changed(["terms=0"]))).found
        elif getattr(limits, name):
            smaller = limits.changed([f"{name}={getattr(limits, name) - 1}"])
            result = finished(explore((variant,), smaller, AIMS.get((variant,))))
            assert not result.found, (variant, name)


def main(variants: list[str]) -> None:
    gc.set_threshold(1_000_000)
    for variant in variants:
        gc.collect()
        begin = time.process_time()
        result = finished(explore((variant,)))
        print(f"{variant}: {result.property} in {time.process_time() - begin:.1f} s. {result.progress.words()}")
        breaks(variant, result)
        if result.property != "Liveness":  # there, the search itself compares with the true rules
            print(f"  with the true rules: {true_rules_are_clean(variant).progress.words()}", flush=True)
        if not needs_clocks(variant):
            smaller_limits_are_clean(variant)


if __name__ == "__main__":
    main(sys.argv[1:] or list(VARIANTS))
