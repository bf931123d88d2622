"""Collect the values for the placeholders of the playbook, such as `{node}` and `{time}`.

Each placeholder is defined in one of these places. If two places have a value with the same name, the later one wins.

1. `Logged` and `SIGN_PLACEHOLDERS` have the values of the case's first sign, such as `{error}` and `{term}`.
2. The structs in `diagnose.details` have what the conditions have found, such as `{silent}`.
3. `CaseFacts` describes the case. `RepairFacts` and `DataFacts` have what the advice needs.
   A duration such as `length_us` also gives a text, in `{length}`.
4. Each `Mark` gives the node of its sign, as in `{back}`. The sign's values follow a dot, as in `{back.peer}`.
   Each mark also has `{back.time}`, and `{back.is_earliest}` says whether no other mark comes before it.
   For a slow start, this time says when the process began.
   `{stop.is_new_start}` is true if no line shows this stop. Then we know of it only because a new process begins.
5. A finding about several nodes also has `{side}`, `{other_side}` and `{first_expiry}`, from `case_words`.

A test checks that the playbook uses only these names, and that each name is in use.
"""

from __future__ import annotations

from collections.abc import Collection
from typing import Any

from raftlab.diagnose.case import Case
from raftlab.diagnose.evidence import Evidence
from raftlab.diagnose.names import Mark
from raftlab.diagnose.outcome import later_restore
from raftlab.diagnose.signs import Sign
from raftlab.diagnose.values.case_facts import CaseFacts
from raftlab.diagnose.values.data_facts import DataFacts
from raftlab.diagnose.values.repair_facts import RepairFacts
from raftlab.language import tr


def values_of(known: Evidence, case: Case, together: Collection[str]) -> dict[str, Any]:
    """Return all values that the playbook's sentences can use for a case. The nodes in `together` share its finding."""
    values = case.placeholders()
    for facts in (CaseFacts(known, case, together), RepairFacts(known, case), DataFacts(known, case, together)):
        values |= {name: getattr(facts, name) for name in placeholders_of(type(facts))}
    values |= {name.removesuffix("_us"): known.span(it) for name, it in values.items() if name.endswith("_us")}
    marks = _all_marks(known, case)
    for mark, sign in marks.items():
        values |= {f"{mark}.{key}": value for key, value in sign.placeholders().items()}
        values |= {mark: sign.node or True, f"{mark}.time": known.time(known.history.began_us(sign))}
        if sign.logged.took and sign.took_us:
            values[f"{mark}.took"] = known.span(sign.took_us)
        if sign.unseen and known.is_untimed(sign):  # The node has stopped at this time or later, not earlier.
            values[f"{mark}.unseen"] = False
        elif sign.unseen and not sign.observer:  # The line of this stop comes from the next process.
            values[f"{mark}.is_new_start"] = True
        values[f"{mark}.is_earliest"] = all(sign.at_us <= it.at_us for it in marks.values())
    if case.has("exits") and known.is_untimed(marks["exits"]):
        values["exits.time"] = tr("{time} or later", time=values["exits.time"])
    return values


def placeholders_of(facts: type) -> list[str]:
    """Return the names of the public properties of this class."""
    return [name for name, it in vars(facts).items() if isinstance(it, property) and not name.startswith("_")]


def _all_marks(known: Evidence, case: Case) -> dict[Mark, Sign]:
    """Return the marks of the case, and two marks that show how it has ended."""
    marks, outcome = dict(case.marks), known.outcomes[case]
    if restore := later_restore(case):
        marks["later_restore"] = restore
    if outcome.works_again and outcome.sign:
        marks["works_again"] = outcome.sign
    return marks
