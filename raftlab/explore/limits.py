"""Define the limits of a search: what can happen in a run, and how often."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any, Final

from msgspec import Struct
from msgspec.structs import asdict, replace

from raftlab.core.errors import RaftlabError
from raftlab.core.origin import FOUND_RUN
from raftlab.core.scenario import Scenario, numbered_nodes
from raftlab.core.settings import LinkModel, Parameters
from raftlab.language import tr

STEPS: Final = {
    "round": tr(
        "A step is one action of a node, such as the start of an election. The node's messages can get lost. "
        "If a message arrives in this step, an immediate answer to it arrives in this step, too."
    ),
    "message": tr(
        "In one step, one node acts or gets one message. A message can get lost, arrive late or arrive more than once."
    ),
}
_WORDS: Final = {
    "step": tuple(STEPS),
    "membership": ("single", "joint"),
    "disk": ("fast", "slow"),
    "elections": ("any", "won"),
}
_RANGES: Final = {"nodes": range(1, 8), "learners": range(3), "messages": range(9)}
USUAL_RANGE: Final = range(100)
"""A limit can have these values, unless it is in `_WORDS` or `_RANGES`."""


class Limits(Struct, frozen=True, kw_only=True):
    """The limits of a search. docs/explore.md explains each field.

    If `depth` is 0, a run can have any length. If `window` is 0, a leader sends entries as in the Raft paper.
    """

    step: str = "round"
    nodes: int = 3
    learners: int = 0
    terms: int = 2
    elections: str = "any"
    commands: int = 0
    retries: int = 0
    reads: int = 0
    restarts: int = 0
    torn: int = 0
    snapshots: int = 0
    changes: int = 0
    membership: str = "single"
    messages: int = 0
    window: int = 0
    disk: str = "fast"
    depth: int = 0

    def changed(self, settings: Iterable[str]) -> Limits:
        """Return a copy with settings such as "terms=3" applied. Raise RaftlabError if a setting is wrong."""
        values: dict[str, Any] = dict(map(_read_limit, settings))
        if values.get("step", self.step) != self.step:
            # With `step=message`, the network needs room for one more message than with `step=round`.
            values = {"messages": self.messages + 1, "depth": 0, **values}
        limits = replace(self, **values)
        if limits.step == "message" or limits.disk == "slow":
            if values.get("elections") == "won":
                raise RaftlabError(
                    tr("with `disk=slow` or `step=message`, an election needs several steps. Use `elections=any`")
                )
            limits = replace(limits, elections="any")  # With these limits, no node can win an election in one step.
        if limits.step == "message" and not limits.messages:
            raise RaftlabError(
                tr("with `step=message` and `messages=0`, no message can arrive. Use `messages=1` or more")
            )
        return limits

    def text(self, *defaults: Limits) -> str:
        """Return the limits as a user types them: "step=round nodes=3 terms=2".

        Leave out a limit that is 0 or has no effect. But keep it if its value differs in one of the `defaults`.
        """
        unused = {"membership": not self.changes, "disk": self.disk == "fast", "elections": self.elections == "any"}
        return " ".join(
            f"{name}={value}"
            for name, value in asdict(self).items()
            if (value and not unused.get(name)) or any(getattr(it, name) != value for it in defaults)
        )

    def scenario(self, off: tuple[str, ...]) -> Scenario:
        """Return the scenario that describes the cluster at the start of each run."""
        names = numbered_nodes(self.nodes + self.learners)
        parameters = Parameters(
            membership=self.membership,
            catch_up_rounds=0,
            max_inflight=self.window,
            disk_fsync_us=5_000 if self.disk == "slow" else 0,
        )
        link = LinkModel(reorder=True)
        return Scenario(FOUND_RUN, nodes=names, learners=names[self.nodes :], parameters=parameters, link=link, off=off)


def _read_limit(setting: str) -> tuple[str, int | str]:
    """Return the name and the value in a setting such as "terms=3". Raise RaftlabError if one of them is wrong."""
    name, _, value = setting.partition("=")
    names = Limits.__struct_fields__
    if name not in names:
        raise RaftlabError(tr("there is no limit {name!r}. The limits are {names}", name=name, names=", ".join(names)))
    if name in _WORDS:
        if value not in _WORDS[name]:
            one, other = _WORDS[name]
            text = tr("`{name}` must be `{one}` or `{other}`, not {value!r}")
            raise RaftlabError(text.format(name=name, one=one, other=other, value=value))
        return name, value
    numbers = _RANGES.get(name, USUAL_RANGE)
    if value not in map(str, numbers):
        text = tr("`{name}` must be a number from {min} to {max}, not {value!r}")
        raise RaftlabError(text.format(name=name, min=numbers[0], max=numbers[-1], value=value))
    return name, int(value)
