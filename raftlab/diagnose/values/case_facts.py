"""Define the placeholders that describe a case: who has the trouble, when, and how often."""

from __future__ import annotations

import re
from collections.abc import Collection, Sequence

from raftlab.diagnose.case import Case
from raftlab.diagnose.changes import is_added, is_added_again
from raftlab.diagnose.evidence import Evidence, has_whole_seconds
from raftlab.diagnose.filling import node_words
from raftlab.diagnose.outcome import undoing
from raftlab.diagnose.playbook import kinds_with
from raftlab.diagnose.windows import EVER, REPORT_DELAY, SECOND, SLACK, START_TIME
from raftlab.language import tr, tr_count


class CaseFacts:
    """Each property is a placeholder of the playbook. "The node" is the node with the trouble."""

    def __init__(self, known: Evidence, case: Case, together: Collection[str]) -> None:
        self._known, self._history, self._case, self._together = known, known.history, case, together

    # Who

    @property
    def node(self) -> str:
        """The node, or "" if the whole cluster has the trouble."""
        return self._case.node

    @property
    def nodes(self) -> list[str]:
        """All nodes with the trouble."""
        return self._case.nodes

    @property
    def several_nodes(self) -> bool:
        """More than one node has the trouble."""
        return len(self.nodes) > 1

    @property
    def others(self) -> list[str]:
        """The other nodes that log the trouble, or that appear in its lines."""
        return self._case.others

    @property
    def together(self) -> list[str]:
        """The nodes that have the same trouble, and share one finding."""
        return sorted(self._together)

    @property
    def was_leader(self) -> bool:
        """The node is the newest leader at the first line, and has neither stepped down nor stopped since its win."""
        history, at_us = self._history, self._case.first.at_us
        won = history.last("new-leader", end_us=at_us)
        if not won or won.node != self.node or history.has_stepped_down(self.node, at_us):
            return False
        return not history.first("down", self.node, won.at_us, at_us - 1)

    @property
    def successor(self) -> str:
        """The new leader, unless a node without a log file can have led a term before it."""
        case, history = self._case, self._history
        if not (new := case.first if case.first.name == "new-leader" else case.marks.get("new_leader")):
            return ""
        if history.first("forced-new-cluster", new.node, new.at_us - START_TIME, new.at_us):
            return ""  # The leader of another cluster replaces nobody.
        old, _ = history.leaders_around(new)
        skips_a_term = old and old.term and new.term and new.term > old.term + 1
        sees_all = history.simulated or (case.voters and {*case.voters} <= {*history.files, self.node, new.node})
        return new.node if sees_all or not skips_a_term else ""

    @property
    def size(self) -> int:
        """The number of voters at the time of the trouble."""
        return len(self._case.voters)

    @property
    def both(self) -> bool:
        """There are exactly 2 voters."""
        return self.size == 2

    @property
    def group(self) -> str:
        """The Raft group of the first line, or else the group that the trace shows."""
        return self._case.logged.group or self._known.timeline.header.group

    @property
    def region(self) -> str:
        """The Raft group, but only in TiKV."""
        return self._known.region

    # When

    @property
    def time(self) -> str:
        """The start of the case."""
        return self._known.time(self._case.start_us)

    @property
    def first_forced_time(self) -> str:
        """The time of the mark "earlier_force", or else the start of the case."""
        earlier = self._case.marks.get("earlier_force")
        return self._known.time(earlier.at_us) if earlier else self.time

    @property
    def kept_the_flag(self) -> bool:
        """The node has no other start between the mark "earlier_force" and the start of the case."""
        case, earlier = self._case, self._case.marks.get("earlier_force")
        starts = case.history.all("started", case.node, earlier.at_us, case.first.at_us) if earlier else ()
        return len(starts) == 1

    @property
    def end(self) -> str:
        """The end of the case."""
        return self._known.time(self._case.end_us)

    @property
    def earliest(self) -> str:
        """The start of the case, or an earlier new leader or broken connection that belongs to it."""
        noticed_us = (self._case.marks[it].at_us for it in ("new_leader", "link_lost") if self._case.has(it))
        return self._known.time(min((self._case.start_us, *noticed_us)))

    @property
    def length_us(self) -> int:
        """The length of the case."""
        return self._case.end_us - self._case.start_us

    @property
    def is_at_the_end(self) -> bool:
        """The files end less than a second after the start of the case."""
        return self._known.history.end_us < self._case.start_us + SECOND

    @property
    def wait_us(self) -> int:
        """The shortest possible wait for the late answer. A time with whole seconds can be too early."""
        late, wait_us = self._case.marks.get("late"), self._case.election.wait_us
        is_rounded = wait_us and late and has_whole_seconds(self._known.timeline, late.position)
        return wait_us - SECOND if is_rounded else wait_us

    @property
    def one_moment(self) -> bool:
        """`time` and `end` look the same."""
        return self.time == self.end

    @property
    def ends_at_once(self) -> bool:
        """The process ends at `time`."""
        return self._case.has("exits") and self._known.time(self._case.marks["exits"].at_us) == self.time

    @property
    def is_untimed(self) -> bool:
        """The error has no time stamp of its own."""
        return self._known.is_untimed(self._case.first)

    # How often

    @property
    def count(self) -> int:
        """The number of signs."""
        return len(self._case.signs)

    @property
    def times(self) -> str:
        """The number of signs, such as "once" or "3 times"."""
        return _times(self.count)

    @property
    def tries(self) -> str:
        """`Election.tries` as text, such as "once" or "3 times"."""
        return _times(self._case.election.tries)

    @property
    def one_try(self) -> bool:
        """`tries` counts exactly one election."""
        return self._case.election.tries == 1

    @property
    def elections(self) -> int:
        """`Election.tries`, if it is more than 1 and the case is about one node. Otherwise 0."""
        return self._case.election.tries if len(self.nodes) == 1 and self._case.election.tries > 1 else 0

    # The log lines

    @property
    def sender(self) -> str:
        """The address of a refused connection, with the node that has this address. A client can use it, too."""
        address = self._case.logged.address
        owner = self._history.node_at(address)
        return tr("{node}'s address {address}", node=node_words(owner), address=address) if owner else address

    @property
    def setting(self) -> str:
        """The risky setting, with a space before its unit."""
        return re.sub(r"^([\d.]+)(m?s)$", r"\1 \2", self._case.logged.setting)

    @property
    def renamed(self) -> Sequence[str]:
        """The names that the importer has put into the log lines. `fill` doesn't quote them."""
        return next((it.renamed for it in (self._case.first, *self._case.marks.values()) if it.renamed), ())

    @property
    def lacks_file(self) -> bool:
        """One of the lines says that a file doesn't exist."""
        return any("no such file" in it.logged.text for it in self._case.signs)  # not translated

    @property
    def io_error(self) -> bool:
        """The quoted line reports an I/O error."""
        return "input/output error" in self._case.logged.text.lower()  # not translated

    @property
    def peer_confirms(self) -> bool:
        """The peer itself logs the cluster ID that the first line reports for its address."""
        sign = self._case.first
        if not (sign.peer and sign.logged.other_cluster):
            return False
        lines = self._history.all("line", sign.peer, sign.at_us - SLACK, sign.at_us + SLACK)
        return any(it.logged.own_cluster == sign.logged.other_cluster for it in lines)

    @property
    def is_old_error(self) -> bool:
        """The first error comes just after a new connection. Then etcd only repeats its last error."""
        back = self._case.marks.get("back")
        return back is not None and 0 < self._case.marks["first"].at_us - back.at_us < REPORT_DELAY

    @property
    def has_log_files(self) -> bool:
        """The events come from files, and not from a running cluster."""
        return not self._known.is_live

    @property
    def missing_files(self) -> list[str]:
        """The voters whose log files are missing, if the node is one of them."""
        missing = self._known.surely_missing()
        return list(missing) if self._case.node in missing else []

    # The cause and the end

    @property
    def never_a_leader(self) -> bool:
        """No node ever leads."""
        return self._history.never_has_a_leader()

    @property
    def has_pre_vote(self) -> bool:
        """The node's process has started a PreVote round. So PreVote is already on."""
        history, case = self._history, self._case
        start = history.last("started", case.node, end_us=case.start_us)
        elections = history.all("election", case.node, start.at_us if start else -EVER, case.end_us)
        return any(not it.real for it in elections)

    @property
    def cause_unknown(self) -> bool:
        """Neither a cut link nor a wrong ID can explain why the node didn't hear the leader."""
        case = self._case
        mixed = (it for it in self._known.outcomes if it.kind in kinds_with("mixes-ids") and case.node in it.nodes)
        is_mixed = any(it.start_us <= case.end_us and case.start_us <= it.end_us for it in mixed)
        return not (is_mixed or self._history.first("cut", end_us=case.end_us))

    @property
    def is_shut_out(self) -> bool:
        """At the end, a majority works, but no other voter accepts the node's connections."""
        return self._known.ending.support.has_majority and self._known.is_shut_out(self._case)

    @property
    def stays_without_leader(self) -> bool:
        """No node finds a leader after the case, and at the end the cluster can't commit."""
        return self._known.ending.cannot_commit and not self._case.history.first("follows", start_us=self._case.end_us)

    @property
    def undone_flags(self) -> list[str]:
        """These flags have their values from before the trouble again."""
        return sorted({it.quoted_flag for it in undoing(self._case)})

    @property
    def leads_itself(self) -> bool:
        """The trouble ends when the node itself becomes the leader."""
        return self._case.is_back and self._case.marks["back"].peer == self.node

    @property
    def added_again(self) -> bool:
        """Before the trouble ends, the node loses its place in the cluster, and somebody adds it again."""
        back = self._case.marks.get("back")
        alive = self._case.marks.get("alive")
        if back and alive and back.has_no_data and is_added(self._history, self.node, alive.at_us, back.at_us):
            return True  # `--force-new-cluster` removes a node without a command.
        return back is not None and is_added_again(self._history, self.node, self._case.first.at_us, back.at_us)

    @property
    def same_id(self) -> bool:
        """The node works again, and still has its old ID."""
        outcome = self._known.outcomes[self._case]
        return outcome.works_again and self.node in outcome.nodes


def _times(count: int) -> str:
    return tr_count("once", "{count:,} times", count) if count else ""
