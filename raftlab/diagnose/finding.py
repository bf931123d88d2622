"""A diagnosis consists of findings, and each finding has the steps that prove it."""

from __future__ import annotations

from collections.abc import Iterable

from msgspec import Struct
from msgspec.structs import replace

from raftlab.diagnose.playbook import Action, Purpose


class ProofStep(Struct, frozen=True):
    """A step is one thing that happened, with the file and line that prove it. `when` is the time as text."""

    text: str
    event: int
    at_us: int
    when: str
    file: str
    line: int
    mentions: frozenset[str] = frozenset()
    """If the step comes from a mark or a change, the text shows these values, such as nodes."""
    is_plain_restart: bool = False
    """The text says only that the node in `mentions` restarts."""


class Finding(Struct, frozen=True):
    """A finding describes one cause and its effects. `main` is the trace position of the most important step."""

    kind: str
    headline: str
    effect: str
    nodes: tuple[str, ...]
    from_us: int
    to_us: int
    steps: tuple[ProofStep, ...]
    main: int
    do_first: tuple[Action, ...]
    can_be_earlier: bool = False
    """A node ended, paused or lost its role at an unknown time before the most important step."""
    leaderless_us: tuple[int, ...] = ()
    """The effect names these lengths of time without a leader."""
    last_when: str = ""
    """If the headline is about several nodes, this is when the last one gets the trouble, never before `main`."""
    in_headline: frozenset[str] = frozenset()
    """The headline shows these values, such as nodes or a Raft group."""
    named_times: tuple[str, ...] = ()
    """The effect names these times."""
    cases_us: tuple[tuple[int, int], ...] = ()
    """Trouble can repeat. Each pair has the start and the end of one case. `from_us` and `to_us` show only one."""
    is_small_delay: bool = False
    """Heartbeats were a little late, and the leader stayed. Below another finding, the terminal shows one line."""

    def with_action(self, place: int, action: Action) -> Finding:
        """Return the finding with one more action, at this place in `do_first`."""
        return replace(self, do_first=(*self.do_first[:place], action, *self.do_first[place:]))

    def with_steps(self, steps: Iterable[ProofStep]) -> Finding:
        """Return the finding with these steps instead of its own, in the order of time."""
        return replace(self, steps=tuple(sorted(steps, key=lambda it: (it.at_us, it.event))))

    @property
    def adds_a_node(self) -> bool:
        """Return whether the advice adds a node to the running cluster.

        The advice for an empty cluster first stops all nodes. No other step must start them with their data.
        """
        return self.kind != "empty-majority" and any(it.purpose == "add-node" for it in self.do_first)

    def has_command(self, command: str) -> bool:
        """Return whether some action already runs this command."""
        return any(command in it.command for it in self.do_first)

    def place_of(self, purpose: Purpose) -> int | None:
        """Return the place of the first action with this purpose, or None."""
        return next((place for place, it in enumerate(self.do_first) if it.purpose == purpose), None)

    def first_place_for_a_restart(self) -> int:
        """Return how many actions must come before any restart."""
        return max((count for count, it in enumerate(self.do_first, 1) if it.purpose == "before-restarts"), default=0)

    def repeats_advice(self, main: Finding) -> bool:
        """Return whether this is another finding with the same advice as the main finding."""
        return self is not main and bool(self.do_first) and self.do_first == main.do_first

    def waits_for(self, main: Finding) -> bool:
        """Return whether the main finding's advice comes first. It doesn't if it sends the user to this finding."""
        is_urgent = any(node in self.nodes for it in main.do_first for node in it.repair_first)
        is_urgent |= self.kind == "new-voter-missing" and main.place_of("drop-new-voter") is not None
        return self.do_first != main.do_first and not is_urgent


class Diagnosis(Struct, frozen=True):
    """A diagnosis has all findings, the most important one first. `healthy` is None if the files show too little.

    `ending` describes the cluster at the end of the files. `remarks` has other facts, such as missing files and wrong
    clocks. If there are no findings, `headline` is the whole answer.
    """

    healthy: bool | None
    headline: str
    findings: tuple[Finding, ...] = ()
    remarks: str = ""
    missing: tuple[str, ...] = ()
    """These voters have no lines in the files."""
    ending: str = ""
    cannot_write: bool = False
    """The files show that nobody can write at the end."""
    endangers_data: bool = False
    """At the end, the cluster seems to lack its old data or its old majority, or there seem to be separate clusters."""
    write_test: str = ""
    """If `ending` can't tell whether writes succeed, this text names `write_command`, which tests it."""
    write_command: str = ""
    lacks_leader: bool = False
    """At the end, nodes find no leader, and no file shows that a majority still works."""
    is_over: bool = False
    """The files show the end of each trouble, and no node fails at the end."""
    hint: str = ""
    """This part of `headline` names a possible bug at the end of a recording."""
    warning: str = ""
    """This text names the panic or the exception that has ended a recording. It comes before all other texts."""

    @property
    def is_urgent(self) -> bool:
        """Return whether the state at the end of the files needs action at once."""
        return self.cannot_write or self.endangers_data or self.lacks_leader

    @property
    def is_broken(self) -> bool:
        """Return whether a finding shows that a rule of Raft is broken."""
        return any(it.kind in ("broken-rule", "two-leaders") for it in self.findings)
