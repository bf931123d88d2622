"""Define the placeholders that the advice needs: the words for its commands, and the cluster's last state."""

from __future__ import annotations

import re
from functools import cached_property
from itertools import chain
from typing import NamedTuple

from raftlab.core.etcd_flags import DEFAULT_PEER_URL
from raftlab.core.model import UNKNOWN, is_etcd_id
from raftlab.diagnose.case import Case
from raftlab.diagnose.changes import has_lowest_quota, has_returned, never_answered
from raftlab.diagnose.client_urls import usable_urls
from raftlab.diagnose.ending.splits import has_left
from raftlab.diagnose.evidence import Evidence
from raftlab.diagnose.history import UNNAMED, is_majority
from raftlab.diagnose.playbook import kinds_with
from raftlab.diagnose.signs import Sign
from raftlab.diagnose.windows import SLACK


class _Address(NamedTuple):
    host: str
    port: str


class RepairFacts:
    """Each public property is a placeholder of the playbook. "The node" is the node with the trouble.

    If a value is unknown, a command gets a word in capitals instead, such as PEER_URL.
    """

    def __init__(self, known: Evidence, case: Case) -> None:
        self._known, self._history, self._case = known, known.history, case
        self._voters = known.voters_for_repair(case)

    # The node in a command

    @cached_property
    def _start(self) -> Sign | None:
        """The node's last start before the trouble."""
        return self._history.last("started", self._case.node, end_us=self._case.first.at_us)

    @cached_property
    def _flags(self) -> Sign | None:
        """The line with the flags of the node's last start."""
        return self._history.last("flags", self._case.node) if self._case.node else None

    @cached_property
    def _place(self) -> Sign | None:
        """The importer's note about the node's data directory and its first peer URL."""
        return self._history.last("place", self._case.node, end_us=self._case.end_us) if self._case.node else None

    @cached_property
    def _known_id(self) -> str:
        """The node's ID at the time of the trouble, or ""."""
        name = self._case.node
        node = self._known.timeline.state(self._case.first.position).nodes.get(name)
        in_trace = node.id if node and node.id is not UNKNOWN else ""
        found = self._start.id if self._start else in_trace
        has_flags = self._history.first("flags", name) or self._history.settings("data-dir", name)
        is_name = has_flags or not re.fullmatch("[0-9a-f]+", name)
        if self._history.is_etcd and found == name and is_name and not is_etcd_id(name):
            return ""  # The node has stopped before it logged an ID, so the trace has only its name.
        return found or (name if self._history.is_etcd and is_etcd_id(name) else "")

    @property
    def needs_a_start(self) -> bool:
        """The node stops with this error, or crashes just after it. Nobody has restored a node since then.

        After a restore, the node's old data could overwrite the restored data.
        """
        case, history = self._case, self._history
        crash = history.first("down", case.node, case.first.at_us - SLACK, case.last.at_us + SLACK)
        has_crashed = crash is not None and not (crash.is_signal or crash.is_back)
        is_restored = any(it.restored for it in history.all("started", start_us=case.first.at_us))
        return (case.has("exits") or has_crashed) and not is_restored

    @property
    def still_down(self) -> list[str]:
        """The voters that need a restart, and have logged no fatal error."""
        return self._case.stops.still_down

    @property
    def all_ended(self) -> bool:
        """All voters can have ended at the same time, and several of them show no reason."""
        stops = self._case.stops
        are_unseen = all(it.unseen for it in self._history.down_at(self._case.voters, self._case.start_us))
        are_all = are_unseen and {*stops.down_first} >= {*self._case.voters}
        return are_all and len(stops.ended_without_reason) > 1 and not (stops.signalled or stops.commanded)

    @property
    def still_learners(self) -> list[str]:
        """The learners at the loss of the majority that aren't voters at the end of the files."""
        return [it for it in self._case.stops.learners if it not in self._known.voters]

    @property
    def id(self) -> str:
        """The node's ID."""
        return self._known_id or "ID"

    @property
    def name(self) -> str:
        """The node's `--name`."""
        node = self._case.node
        return "NAME" if node in ("", self._known_id) or node.startswith(UNNAMED) else node

    @property
    def data_dir(self) -> str:
        """The data directory in the error, or else the one that the node has used, or ""."""
        logged = (self._case.logged, *(it.logged for it in (self._flags, self._place) if it))
        return next((it.directory for it in logged if it.directory), "")

    @cached_property
    def _own_url(self) -> str:
        """The peer URL in the node's flags, or "". etcd's default is no URL for other machines."""
        # After a swap, the process with the node's ID has the flags of the other node.
        swapped = self._history.peer_urls.get(self._case.logged.owner) if self._case.kind == "wrong-id" else ""
        url = self._flags.logged.url if self._flags else ""
        return "" if url in (DEFAULT_PEER_URL, swapped) else url

    @property
    def url(self) -> str:
        """The peer URL that the cluster should store for the node."""
        found = self._case.addresses.url
        return (self._case.logged.url or self._own_url or "PEER_URL") if found is None else found

    @property
    def peer_url(self) -> str:
        """The peer URL for a new start of the node: the one in its flags, or else its first one."""
        is_current = not self._history.about("address-updated", self._case.node)
        return self._own_url or (self._place.logged.url if self._place and is_current else "")

    @property
    def changed_url(self) -> str:
        """The node's last peer URL, if it differs from the first one, and the files show no `member update`."""
        urls = [it.logged.value for it in self._history.settings("initial-advertise-peer-urls", self._case.node)]
        return urls[-1] if urls[:1] != urls[-1:] and not self._history.about("address-updated", self._case.node) else ""

    @property
    def cannot_connect(self) -> bool:
        """Each error of the case says that a connection could not be opened."""
        return all("dial tcp" in it.logged.error for it in self._case.signs)  # not translated

    @property
    def client_url(self) -> str:
        """The node's client URL. If several nodes have this kind of trouble, most advice is about all of them."""
        is_shared = any(it.node != self._case.node for it in self._known.outcomes if it.kind == self._case.kind)
        if is_shared and self._case.kind not in kinds_with("shared-advice"):
            return ""
        return usable_urls(self._known.timeline.header.client_urls, self._known.members()).get(self._case.node, "")

    # Other nodes in a command

    @property
    def other_node(self) -> str:
        """The host of another working voter, if possible of the leader."""
        others = self._known.working_voters() - self._history.gone() - {self._case.node}
        nodes = sorted(others, key=lambda it: (it != self._case.last_leader, it))
        urls = (self._history.peer_urls.get(it, "") for it in nodes if not self._history.about("address-updated", it))
        return next((found[1] for it in urls if (found := re.match(r"https?://(\w[\w.-]*):", it))), "")

    @property
    def tested(self) -> str:
        """The node for a connection test: a voter that didn't answer, or else the node."""
        return self._case.election.silent_node or self._case.node

    @property
    def _url_that_others_use(self) -> str:
        """The peer URL that the cluster has stored for the node. A new flag doesn't change this URL."""
        starts = self._history.all("started", self._case.node)
        if not (self.changed_url and starts) or any(it.restored or it.has_no_data for it in starts[1:]):
            return self.peer_url
        urls = self._history.settings("initial-advertise-peer-urls", self._case.node, starts[0].at_us + SLACK)
        return urls[-1].logged.value if urls else self.peer_url

    @cached_property
    def _raft_address(self) -> _Address:
        """The address of `tested`: from its name, from a failed connection, or from its peer URL."""
        history, case, node = self._history, self._case, self.tested
        earlier = reversed(history.all("unreachable", end_us=case.end_us))
        signs = chain(earlier, case.marks.values(), history.all("unreachable", start_us=case.end_us))
        failed = (it for it in signs if it.name == "unreachable" and it.peer == node)
        # In these errors, the last address belongs to the other end.
        errors = (re.search(r"(?:dial|read) tcp (?:\S+->)?(\S+):", it.logged.error) for it in failed)
        url = self._url_that_others_use if node == case.node else ""
        if not url and not history.about("address-updated", node):
            url = history.peer_urls.get(node, "")
        for address in chain([node], (it[1] for it in errors if it), [url.partition("//")[2]]):
            if found := re.fullmatch(r"(\w[\w.-]*):(\d+)", address):
                return _Address(*found.groups())
        return _Address("RAFT_HOST", "RAFT_PORT")

    @property
    def raft_host(self) -> str:
        """The host at which other nodes reach `tested`."""
        return self._raft_address.host

    @property
    def raft_port(self) -> str:
        """The port at which other nodes reach `tested`."""
        return self._raft_address.port

    @property
    def is_raft_port(self) -> bool:
        """The address in the error has the port `raft_port`."""
        return self._case.logged.address.endswith(f":{self.raft_port}")

    @property
    def is_other_port(self) -> bool:
        """`raft_port` is known, and the address in the error doesn't have it."""
        return self.raft_port.isdigit() and not self.is_raft_port

    @property
    def back_by_force(self) -> bool:
        """The start that ends the trouble uses `--force-new-cluster`."""
        back = self._case.marks.get("back")
        forced = back and self._history.first("forced-new-cluster", back.node, self._case.start_us)
        return bool(back and forced and forced.at_us <= back.at_us)

    @property
    def also_url(self) -> str:
        """The peer URL of the other silent voter, if somebody has added it, too, and it has never answered."""
        silent = self._case.membership.also_silent
        is_unused = len(silent) == 1 and never_answered(self._history, silent[0])
        return self._history.peer_urls.get(silent[0], "") if is_unused else ""

    # The majority at the end

    @property
    def voters(self) -> list[str]:
        """The voters that the last leader knows."""
        return sorted(self._known.voters)

    @property
    def learner(self) -> str:
        """A learner that the last leader knows."""
        return self._known.learner()

    @property
    def voters_unknown(self) -> bool:
        """The files don't name the voters."""
        return not self._voters

    @property
    def several(self) -> bool:
        """The cluster has more than one voter, or its voters are unknown."""
        return len(self._voters) != 1

    @property
    def cannot_commit(self) -> bool:
        """Too few voters work for a majority."""
        return self._known.lacks_majority_for_repair(self._case)

    @property
    def enough(self) -> bool:
        """The opposite of `cannot_commit`."""
        return not self.cannot_commit

    @property
    def shows_majority(self) -> bool:
        """The files show a leader with a majority. `enough` is also true if they show too little."""
        return self._known.shows_majority()

    @property
    def is_needed(self) -> bool:
        """The cluster has a majority, but would lose it if somebody removed the node."""
        rest = {*self._voters} - {self._case.node}
        return bool(rest) and self.enough and not is_majority(self._history.not_down_at_the_end(rest), rest)

    @property
    def is_second_voter(self) -> bool:
        """Somebody has added the node to a cluster with one voter, and that voter still waits for it."""
        outages = (it for it in self._known.outcomes if it.kind == "new-voter-missing" and not it.is_back)
        return len(self._voters) == 2 and any({it.node, self._case.node} == {*self._voters} for it in outages)

    @property
    def first_voter(self) -> list[str]:
        """If the node `is_second_voter`, this list has the other voter, but only if that voter is down."""
        return [it for it in self._voters if it != self._case.node and it in self._known.ending.down]

    @property
    def is_own_url(self) -> bool:
        """The peer URL that the node's `--initial-cluster` lacks is the one that the cluster has for this node."""
        return self._known.timeline.header.peer_urls.get(self._case.node) == self._case.logged.stored_url

    @property
    def no_leader_yet(self) -> bool:
        """The node has started without data, and the files show no leader at all."""
        return not self._history.first("new-leader") and self._start is not None and self._start.has_no_data

    # The node at the end

    @property
    def belongs(self) -> bool:
        """The node still belongs to the cluster."""
        return self._case.node not in self._history.gone() and not has_left(self._history, self._case.node)

    @property
    def still_searches(self) -> bool:
        """The node's last search for a leader has no end."""
        search = self._history.last("search", self._case.node)
        return search is not None and not (search.is_back or self._history.first("follows", search.node, search.end_us))

    @property
    def refusals_have_stopped(self) -> bool:
        """Nodes connect after the last refusal of a node's certificate. All voters work, and all have log files."""
        case, known, history = self._case, self._known, self._history
        last_us = (history.last(case.last.name) or case.last).at_us
        is_from_a_node = case.has("owner") or case.connection.owners
        all_work = known.voters and known.working_voters() == known.voters and not known.missing
        is_quiet = case.last.at_us == last_us < history.end_us - SLACK  # A refused node tries many times a second.
        return bool(is_from_a_node and all_work and is_quiet and history.first("connected", start_us=last_us))

    @property
    def has_recovered(self) -> bool:
        """The trouble ends after its last sign, and both the node and the majority work at the end."""
        case, ending = self._case, self._known.ending
        has_ended = case.is_back and case.marks["back"].at_us >= case.last.at_us
        is_away = case.node in ending.down or case.node in ending.unreached or self.still_searches
        return has_ended and self.enough and not is_away

    @property
    def low_limit(self) -> str:
        """The node whose database is full, if it has the lowest quota at that time."""
        sign = self._case.marks["first"]
        node = sign.node if sign.logged.limit else sign.logged.owner
        return node if self._case.kind == "no-space" and has_lowest_quota(self._history, node, sign.at_us) else ""

    @property
    def limit_is_still_low(self) -> bool:
        """`low_limit` is still in the cluster, and still has the lowest quota."""
        node, history = self.low_limit, self._history
        return bool(node) and node not in history.gone() and has_lowest_quota(history, node, history.end_us)

    @property
    def limit_can_be_higher(self) -> bool:
        """A node restarts during the alarm, and the files don't show that it keeps its quota."""
        if not (start := self._case.marks.get("start_in_alarm")):
            return False
        # Since 3.5, etcd logs its quota at each start. The trace has this setting only if its values differ.
        has_earlier_start = self._history.first("started", start.node, end_us=min(self._case.start_us, start.at_us - 1))
        is_logged = has_earlier_start and self._known.is_etcd_before(5) is False
        return not is_logged or bool(self._history.settings("quota-backend-bytes"))

    @property
    def has_returned(self) -> bool:
        """Somebody has removed the node, and has added it again."""
        return self._case.kind == "needed-voter-removed" and has_returned(self._history, self._case.node)

    # Other nodes at the end

    @property
    def can_be_down(self) -> bool:
        """Some node is down, or the files can't show that all voters run."""
        return bool(self._known.ending.down or self._known.missing or self.voters_unknown)

    @property
    def also_down(self) -> list[str]:
        """The other voters that are down, and only need a start."""
        down = self._known.down_without_trouble(self._known.outcomes)
        return [it for it in down if it in self._known.ending.down and it not in self._case.nodes]

    @property
    def to_check(self) -> list[str]:
        """The silent voters that can be down or paused. Another step starts the nodes in `also_down`."""
        silent = self._case.election.silent
        # A node that asks for votes at the end of the files is running.
        unsure = [it for it in silent if it not in self._known.ending.searching] or silent
        return [it for it in unsure if it not in self.also_down]

    @property
    def other_voters_are_down(self) -> bool:
        """All `other_voters` are down."""
        return {*self._case.general.other_voters} <= {*self._known.ending.down}

    @property
    def still_stopped(self) -> str:
        """The node of the mark "voter_signal", if it is still down although the trouble is over."""
        stop, outcome = self._case.marks.get("voter_signal"), self._known.outcomes[self._case]
        if not stop or stop.is_back or not outcome.works_again:
            return ""
        return stop.node if stop.node in self._known.ending.down else ""

    @property
    def hanging(self) -> str:
        """Another voter whose log file stops before it fails to answer."""
        quiet = (it.marks["quiet"].node for it in self._known.outcomes if it.has("quiet"))
        return next((it for it in quiet if it not in self._case.nodes), "")

    @property
    def same_trouble(self) -> list[str]:
        """All nodes with this kind of trouble, also the node itself."""
        return sorted({it.node for it in self._known.outcomes if it.kind == self._case.kind})
