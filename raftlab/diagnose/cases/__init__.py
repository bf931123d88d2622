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
    return without_repeats(ranked(cases))
