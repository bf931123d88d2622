"""Find all cases of trouble in a cluster's history. Each module of this package does one step."""

from raftlab.diagnose.case import Case
from raftlab.diagnose.cases.detection import detected
from raftlab.diagnose.cases.effects import without_effects
from raftlab.diagnose.cases.later_errors import mark_later_errors
from raftlab.diagnose.cases.merging import merged
from raftlab.diagnose.cases.ranking import ranked
from raftlab.diagnose.cases.repeats import without_repeats
from raftlab.diagnose.history import ClusterHistory


def find_cases(history: ClusterHistory) -> list[Case]:
    """Return the cases that the diagnosis reports, the most important one first."""
    cases = merged(without_effects(detected(history)))
    mark_later_errors(cases)
    return without_repeats(ranked(_without_restarts_of_a_repair(cases)))


def _without_restarts_of_a_repair(cases: list[Case]) -> list[Case]:
    """Leave out planned restarts after an empty cluster has formed. The advice for that trouble asks for them."""
    wins_us = [it.marks["new_leader"].at_us for it in cases if it.kind == "empty-majority"]
    return [it for it in cases if not (it.kind == "stopped" and it.is_back and wins_us and it.start_us > min(wins_us))]
