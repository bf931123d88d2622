"""Define the placeholders that say which nodes still have good data. A repair must keep this data."""

from __future__ import annotations

from collections.abc import Collection
from functools import cached_property

from raftlab.diagnose.case import Case
from raftlab.diagnose.changes import never_answered
from raftlab.diagnose.evidence import Evidence
from raftlab.diagnose.history import is_majority
from raftlab.diagnose.outcome import DATA_IS_DAMAGED, DATA_IS_GONE, not_back_after
from raftlab.diagnose.playbook import kinds_with


class DataFacts:
    """Each public property is a placeholder of the playbook. "The node" is the node with the trouble."""

    def __init__(self, known: Evidence, case: Case, together: Collection[str]) -> None:
        self._known, self._history, self._case, self._together = known, known.history, case, together
        self._voters = known.voters_for_repair(case)
        self._running = known.history.not_down_at_the_end(self._voters)
        self._lost = not_back_after(known.history, DATA_IS_GONE)
        self._bad = self._lost | not_back_after(known.history, DATA_IS_DAMAGED)
        self._empty_voters = {it.node for it in known.empty_votes()}

    @cached_property
    def _startable(self) -> list[str]:
        """The other voters with good data that are down, or that have no log lines."""
        good = (it for it in self._voters if it not in {self._case.node, *self._bad, *self._history.gone()})
        return [it for it in good if it not in self._running or it not in self._history.files]

    @cached_property
    def _good(self) -> list[str]:
        """The voters with good data. The list is empty if the files show none of them."""
        case = self._case
        running = [it for it in self._running if it not in self._bad and (it != case.node or case.is_back)]
        is_shown = running or any(it in self._history.files for it in self._startable)
        return sorted({*running, *self._startable}) if is_shown else []  # A node that is down can have the newest data.

    @cached_property
    def _others_without_data(self) -> list[str]:
        """The other voters that find no data."""
        return sorted(self._lost.intersection(self._voters) - {self._case.node})

    @property
    def with_bad_database(self) -> list[str]:
        """The nodes that can't start because their database is damaged, missing or too old.

        A memory fault counts too. If its cause is unclear, its advice first tells the user to rule out other causes.
        """
        signs = self._history.all("damaged-files")
        page_errors = ("freepages", "invalid page", "invalid freelist")  # not translated
        lasts = {
            it.node: it
            for it in signs
            if it.logged.behind or it.logged.database or it.logged.no_file or it.logged.error.startswith(page_errors)
        }
        errors = (it for it in lasts.values() if not it.logged.no_file)  # Without all WAL files, no new database helps.
        return sorted({it.node for it in (*errors, *self._history.all("memory-fault"))} & self._bad)

    @property
    def restored_nodes(self) -> list[str]:
        """The nodes of the case that start from a restored snapshot."""
        return [node for node in self._case.nodes if any(it.restored for it in self._history.all("started", node))]

    @property
    def misplaced(self) -> list[str]:
        """The other voters that find no data. Perhaps their data is only in another place."""
        # The first action for these kinds already looks for the data of each node in the finding.
        covered = self._together if self._case.kind in ("wiped", "files-gone", "already-bootstrapped") else ()
        return [it for it in self._others_without_data if it not in {*covered, *self._empty_voters}]

    @property
    def is_new(self) -> bool:
        """Somebody has added the node, and it hasn't joined yet. So it has no data to lose."""
        return bool(self._case.membership.unused_id) or never_answered(self._history, self._case.node)

    @property
    def voted_empty(self) -> bool:
        """The node has helped to elect a leader without its data. Its old data can conflict with this leader's log."""
        return self._case.node in self._empty_voters

    @property
    def can_be_split(self) -> bool:
        """Separate clusters can run at the end of the files. A healthy leader can be silent for a long time."""
        return bool(self._known.ending.sides) and not self._history.shutdown

    @property
    def two_versions(self) -> bool:
        """The data can exist in two versions. Then the highest revision doesn't have to include all keys."""
        return self._case.kind in kinds_with("data-can-differ") or self._known.can_have_two_versions()

    @property
    def was_only_voter(self) -> bool:
        """The node has the only copy of the data, and this data is good. The other voter has never answered."""
        node, others = self._case.node, {*self._voters, *self._history.files} - {self._case.node}
        is_alone = len(others) == 1 and never_answered(self._history, *others) and not self._known.has_learners()
        return is_alone and node in self._running and node not in self._bad and not self.two_versions

    @property
    def is_damaged_alone(self) -> bool:
        """The cluster has only this node, and the files show whether its database or its WAL is damaged."""
        case, history = self._case, self._history
        is_alone = history.has_led_alone(case.node, case.start_us) and not self._known.has_learners()
        is_damage = case.kind in ("damaged-files", "memory-fault")
        is_clear = is_damage and case.node in (*self.with_bad_database, *self.too_damaged)
        return is_alone and is_clear and len(history.files) == 1 and not self.two_versions

    @property
    def can_recover(self) -> bool:
        """A cluster of several voters can get its majority back, if the missing data was only moved."""
        moved = self._lost.union(it.node for it in self._history.all("damaged-files") if it.logged.behind)
        is_enough = is_majority((*self._good, *self._startable, *moved), self._voters)
        return len(self._voters) != 1 and (is_enough or not self._voters)

    @property
    def can_need_rebuild(self) -> bool:
        """The cluster has no majority, or no voter has good data. A damaged single voter has shorter advice."""
        is_lost = self._known.lacks_majority_for_repair(self._case) or (bool(self._voters) and not self._good)
        return is_lost and not self.is_damaged_alone

    @property
    def too_damaged(self) -> list[str]:
        """The voters with a damaged database or a damaged record in their WAL, if the other voters are no majority."""
        errors = ((it.node, it.logged) for it in self._history.all("damaged-files") if it.node in self._bad)
        damaged = {node for node, it in errors if it.database or (it.wal and (it.bad_sum or it.bad_length))}
        return [] if is_majority({*self._voters} - damaged, self._voters) else sorted(damaged & {*self._voters})

    @property
    def without_good_data(self) -> list[str]:
        """The voters whose data seems to be damaged or missing, if the other voters are no majority."""
        bad = self._bad.intersection(self._voters)
        return [] if is_majority({*self._voters} - bad, self._voters) else sorted(bad)

    @property
    def checks_disks_first(self) -> bool:
        """The advice rebuilds the cluster without the nodes in `too_damaged`, and checks their disks first."""
        return self.can_need_rebuild and bool(self.too_damaged)

    @property
    def rebuild_is_certain(self) -> bool:
        """Too few voters have good data, so the advice has a rebuild. This begins with a copy of each directory."""
        is_lost = self.too_damaged or (self._case.logged.database and not self.can_recover)
        return self.can_need_rebuild and bool(is_lost)

    @cached_property
    def _wanted(self) -> list[str]:
        """The voters in `_startable`, if their start can give a majority."""
        is_enough = is_majority((*self._good, *self._startable, *self._others_without_data), self._voters)
        return self._startable if is_enough else []

    @property
    def to_repair(self) -> list[str]:
        """The voters that the majority needs, and that fail to start although their data is good."""
        failed = set()
        for case, outcome in self._known.outcomes.items():
            # If both repairs delete data, each finding could tell the reader to follow the other one first.
            wipes = any(action.wipes for action in self._known.system.advice.get(case.kind, ()))
            if (
                case.node in self._wanted
                and (case.stays_down or case.stays_blocked)
                and not wipes
                and not outcome.works_again
            ):
                failed.add(case.node)
        return sorted(failed)

    @property
    def to_start(self) -> list[str]:
        """The voters that the majority needs, and that only need a start."""
        return [it for it in self._wanted if it not in self.to_repair]
