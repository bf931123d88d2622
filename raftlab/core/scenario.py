"""A scenario: a cluster, a seed, and commands with their times. A simulation runs the scenario.

The same scenario with the same seed gives exactly the same trace on every computer.
"""

from __future__ import annotations

from typing import Final, Literal

from msgspec import Struct
from msgspec.structs import replace

from raftlab.core.commands import ChangeMembers
from raftlab.core.errors import ScenarioError
from raftlab.core.events import ClusterCreated, InitialState
from raftlab.core.model import DiskModel, LinkModel, Parameters, Scheduled, Workload
from raftlab.language import tr

MOST_NODES = 9
"""The largest cluster that a picture can show. Real clusters should have 7 nodes at most."""

TOPICS: Final = (  # not translated
    "first steps", "elections", "the log", "members", "snapshots", "reads", "clients and keys", "disks",
    "networks", "broken rules",
)  # fmt: skip
"""The topics of scenarios, in the order in which you would teach them."""

Diagram = Literal["roles", "newer-log"]
"""The drawings that a lecture can show. `scene.drawing.painting` draws them."""


class StoryLine(Struct, frozen=True):
    """An author's instruction for one beat of a scenario or a lecture. A beat is one picture with its caption.

    These fields choose the beat:
    - `see` is the kind of the next beat to show, such as "elect.win".
    - `at_us` is a time to show.
    - `message` names a sender and a receiver. The beat shows the next message that arrives on this link.
      With `on_its_way`, the beat stops just before this message arrives.

    `say` and `why` replace the beat's caption. `ask` turns the beat into a question with `options`. `right` is the
    number of the right option, from 1, and `because` explains the answer.

    `mark` lists commands. The entries with these commands get a red frame. A node's name marks its last entry.
    With `timers`, the picture shows the election timers. Each of the `frames` is a label and some nodes.
    With `bars` and `at_us`, a bar counts the voters that a leader reaches.
    `diagram` names a drawing that covers the logs.
    With a text in `handout`, a lecture's handout shows this picture beside this text.

    `check` is a query that must be true at this beat. The query checks that the author's words still match the run.

    `skip` leaves out all beats of a kind, such as "elect.votes" or "elect.". If `at_us` is also set, `skip` leaves out
    only the next such beat.

    In a lesson, a line with `cluster` is only for the cluster with this name.
    """

    see: str = ""
    at_us: int | None = None
    message: tuple[str, ...] = ()
    say: str = ""
    why: str = ""
    ask: str = ""
    options: tuple[str, ...] = ()
    right: int = 0
    because: str = ""
    check: str = ""
    cluster: str = ""
    skip: str = ""
    mark: tuple[str, ...] = ()
    timers: bool = False
    bars: bool = False
    frames: tuple[tuple[str, tuple[str, ...]], ...] = ()
    on_its_way: bool = False
    diagram: Diagram | None = None
    handout: str = ""


class Scenario(Struct, frozen=True):
    """The description of a run to simulate.

    `teaches` says in two sentences what the run shows. `topic` is one of TOPICS, or "". Nodes can start with a term, a
    vote and a log (`histories`). `script` has the commands with their times, in any order. The run ends at `end_us`,
    or never if `end_us` is None. `off` names the broken rules that the nodes use. `links`, `clocks` and `disks` list
    only the links, clocks and disks with their own settings. raftlab shows the run as pictures with captions, and
    `beats` has the author's changes to these pictures and captions. On a projector, the key `o` shows the run with the
    broken rule `without`, and `beats_without` has the beats of that run. Only the teacher sees the `notes`.
    """

    name: str = "scenario"
    title: str = ""
    teaches: str = ""
    nodes: tuple[str, ...] = ("n1", "n2", "n3", "n4", "n5")
    seed: int = 1
    parameters: Parameters = Parameters()
    link: LinkModel = LinkModel()
    histories: dict[str, InitialState] = {}
    script: tuple[Scheduled, ...] = ()
    workloads: tuple[Workload, ...] = ()
    end_us: int | None = None
    off: tuple[str, ...] = ()
    learners: tuple[str, ...] = ()
    links: dict[str, dict[str, LinkModel]] = {}
    clocks: dict[str, int] = {}
    disks: dict[str, DiskModel] = {}
    topic: str = ""
    beats: tuple[StoryLine, ...] = ()
    without: str = ""
    beats_without: tuple[StoryLine, ...] = ()
    notes: str = ""

    def created(self) -> ClusterCreated:
        """Return the first event of the trace."""
        return ClusterCreated(
            0,
            None,
            None,
            None,
            self.nodes,
            self.seed,
            self.off,
            self.parameters,
            self.link,
            self.histories,
            tuple(sorted(self.script, key=lambda scheduled: scheduled.at_us)),
            self.workloads,
            self.end_us,
            self.learners,
            self.links,
            self.clocks,
            self.disks,
        )

    def with_nodes(self, count: int) -> Scenario:
        """Return the scenario with another number of nodes.

        Raises:
            ScenarioError: The number is not allowed, or the scenario names nodes that would be missing.
        """
        if not 1 <= count <= MOST_NODES:
            raise ScenarioError(
                tr("a cluster can have 1 to {most_nodes} nodes, not {count}", most_nodes=MOST_NODES, count=count)
            )
        nodes = numbered_nodes(count)
        missing = sorted(name for name in names_in(self) - set(nodes) if not is_alias(name))
        if missing:
            raise ScenarioError(
                tr(
                    "scenario {name!r} needs {missing}, but with this setting the cluster has only {nodes}. "
                    "Remove the setting",
                    name=self.name,
                    missing=", ".join(missing),
                    nodes=", ".join(nodes),
                )
            )
        return replace(self, nodes=nodes)


def numbered_nodes(count: int) -> tuple[str, ...]:
    """Return the names n1, n2 and so on."""
    return tuple(f"n{number}" for number in range(1, count + 1))


def is_alias(name: str) -> bool:
    """Return whether a name is `leader`, `follower-N` or `crashed-N`.

    When the command runs, raftlab replaces such a name with a real node's name.
    """
    kind, _, number = name.partition("-")
    return name == "leader" or (kind in ("follower", "crashed") and number.isdecimal())


def names_in(scenario: Scenario) -> set[str]:
    """Return the node names that a scenario uses, except for nodes that a membership change adds."""
    names = {*scenario.histories, *scenario.learners, *scenario.clocks, *scenario.disks, *scenario.links}
    for ways in scenario.links.values():
        names.update(ways)
    names.update(load.node for load in scenario.workloads if load.node is not None)
    added: set[str] = set()
    for scheduled in sorted(scenario.script, key=lambda scheduled: scheduled.at_us):
        command = scheduled.command
        names.update(name for name in command.needed_nodes() if name not in added)
        if isinstance(command, ChangeMembers):
            added.update(command.voters, command.learners)
    return names
