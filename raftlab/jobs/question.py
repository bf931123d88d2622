"""Describe a search as plain data, so that another process can start the same search."""

from __future__ import annotations

from msgspec import Struct

from raftlab.core.errors import RaftlabError
from raftlab.explore import AllRuns, Exploration, Limits, Search, explore
from raftlab.explore.reference import LIMITS, ReferenceRuns
from raftlab.language import tr


class Question(Struct, frozen=True):
    """The arguments of `explore`, and the model: "engine", "tla" or "tla-symmetry"."""

    off: tuple[str, ...] = ()
    limits: Limits | None = None
    guarantee: str | None = None
    reach: str | None = None
    model: str = "engine"

    def exploration(self) -> Exploration:
        """Return a new `Exploration` for this question."""
        if self.model == "engine":
            return explore(self.off, self.limits, self.guarantee, self.reach)
        if self.off or self.guarantee or self.reach:
            raise RaftlabError(tr("--off, --property and --reach work only with raftlab's own rules. Remove --model"))
        return ReferenceRuns(self.limits or LIMITS, symmetry=self.model == "tla-symmetry")

    def search(self) -> Search:
        """Return a new breadth-first `Search` for this question. Don't call this if the question needs random runs."""
        exploration = self.exploration()
        assert isinstance(exploration, AllRuns | ReferenceRuns)
        return exploration.search
