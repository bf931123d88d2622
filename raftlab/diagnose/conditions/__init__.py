"""The conditions that `when:` names in kinds.yaml. Each one says if a case is proven, and adds what it found out."""

from typing import Final

from raftlab.diagnose.conditions import certificates, connections, data, elections, processes

CONDITIONS: Final = {
    name: function
    for module in (certificates, connections, data, elections, processes)
    for name, function in vars(module).items()
    if getattr(function, "__module__", "") == module.__name__ and not name.startswith("_")
}
"""All public functions of these modules, by name."""
