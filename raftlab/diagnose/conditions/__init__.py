"""kinds.yaml lists these functions under `when:`. The diagnosis reports a case only if they all return True.

A function can also add facts to the case. If its docstring doesn't begin with "Check", it always returns True. "The
node" is `case.node`, the node that has the trouble.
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
