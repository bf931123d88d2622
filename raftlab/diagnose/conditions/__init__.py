"""kinds.yaml lists these functions under `when:` and `add:`. They run in the order of these lists.

A function's name says whether it changes the case:

- `find_…` is under `when:`. It looks for evidence, stores it in the case, and returns whether the case fits the kind.
  It can also correct the nodes and the times of the case. If it returns False, raftlab drops the case.
- Each other function under `when:` only asks a question, and changes nothing.
- `add_…` is under `add:`. It stores more details in a case that fits, and returns nothing.

"The node" is `case.node`, which has the trouble.
"""

from typing import Final

from raftlab.diagnose.conditions import (
    addresses,
    broken_rules,
    certificates,
    connections,
    errors,
    late_answers,
    leader_changes,
    lost_data,
    membership,
    missing_votes,
    pauses,
    refused_votes,
    restores,
    separate_clusters,
    slowness,
    stops,
    timeouts,
    wrong_ids,
)

_MODULES: Final = (
    addresses, broken_rules, certificates, connections, errors, late_answers, leader_changes, lost_data, membership,
    missing_votes, pauses, refused_votes, restores, separate_clusters, slowness, stops, timeouts, wrong_ids,
)  # fmt: skip

CONDITIONS: Final = {
    name: function
    for module in _MODULES
    for name, function in vars(module).items()
    if getattr(function, "__module__", "") == module.__name__ and not name.startswith("_")
}
"""This table has all public functions of these modules, by name."""
