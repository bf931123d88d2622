"""A diagnosis consists of findings, and each finding has the steps that prove it."""

from __future__ import annotations

from typing import Final

from msgspec import Struct

from raftlab.diagnose.playbook import Action

UNSEEN_PAUSES: Final = ("paused-follower", "paused-voter", "paused-together")
"""In these kinds of findings, no event shows when the pause begins."""


class ProofStep(Struct, frozen=True):
    """A step is one thing that happened, with the file and line that prove it. `when` is the time as text."""

    text: str
    event: int
    at_us: int
    when: str
    file: str
    line: int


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
    named_times: tuple[str, ...] = ()
    """The effect names these times."""
    cases_us: tuple[tuple[int, int], ...] = ()
    """Trouble can repeat. Each pair has the start and the end of one case. `from_us` and `to_us` show only one."""

    def repeats_advice(self, main: Finding) -> bool:
        """Return whether this is another finding with the same advice as the main finding."""
        return self is not main and bool(self.do_first) and self.do_first == main.do_first

    def waits_for(self, main: Finding) -> bool:
        """Return whether the main finding's advice comes first. It doesn't if it sends the user to this finding."""
        is_urgent = any(node in self.nodes for it in main.do_first for node in it.repair_first)
        return self.do_first != main.do_first and not is_urgent
