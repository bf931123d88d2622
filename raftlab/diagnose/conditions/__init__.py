"""kinds.yaml lists these functions under `when:` and `add:`. They run in the order of these lists.

A function under `when:` returns whether the case fits the kind. It can store the evidence that it finds in the case.
A function under `add:` only adds details, and returns nothing. "The node" is `case.node`, which has the trouble.
"""

from typing import Final

from raftlab.diagnose.conditions import certificates, connections, data, elections, processes

CONDITIONS: Final = {
    name: function
    for module in (certificates, connections, data, elections, processes)
    for name, function in vars(module).items()
    if getattr(function, "__module__", "") == module.__name__ and not name.startswith("_")
}
"""This table has all public functions of these modules, by name."""
