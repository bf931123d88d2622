"""Look up the events that matter for a diagnosis (the signs), and answer simple questions about the cluster."""

from __future__ import annotations

from bisect import bisect_left, bisect_right
from collections import defaultdict
from collections.abc import Callable, Collection, Iterable
from operator import attrgetter
from typing import Final

from raftlab.core.model import original_name
from raftlab.diagnose.clusters import Clusters, SeenCluster
from raftlab.diagnose.names import SignName
from raftlab.diagnose.signs import Sign
from raftlab.diagnose.windows import EVER, MOMENT, SLACK, START_TIME
from raftlab.language import stored
from raftlab.trace import Timeline

UNNAMED: Final = stored("the node in {file}", file="")
"""A node without a name is called "the node in FILE". This prefix stays English until `shown` translates it."""
IP_URL: Final = r"https?://([1-9][\d.]+:\d+)"
"""Matches a URL with an IP address and a port. Its group has both."""
ONLY_AN_ID: Final = r"[0-9a-f]{8,}"
"""If the files don't show a node's name, the node is called by its ID, which has this form."""
UUID: Final = r"[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}"
"""Consul, Nomad and Vault use node IDs of this form."""
ANY_NODE: Final = ""
"""With this node, a lookup finds the signs of all nodes."""
_TIME: Final = attrgetter("at_us")
_SETTINGS: Final = ("setting", "place", "short-timeout", "rare-heartbeats")
NO_PROOF_OF_LIFE: Final = ("ended", "removed", "cut", "healed", "broken-rule", "poll", *_SETTINGS)
"""These signs don't show that their node runs."""


def is_majority(nodes: Iterable[str], voters: Collection[str]) -> bool:
    """Return whether `nodes` contains more than half of the voters. Return False if the voters are unknown."""
    return 2 * len(set(nodes).intersection(voters)) > len(voters)


class ClusterHistory:
    """A history finds signs by name, node and time. Use the name "line" to find all signs in a node's own log lines.

    `inference.infer_history` makes a history. It adds signs that no single log line shows, such as "down".

    Attributes:
        signs: These are the signs of single events, in the order of the trace.
        files: The trace has the own log lines of these nodes.
        shutdown: If somebody stops all nodes at the end, this is the first signal. No lookup finds a later sign.
        end_us: The shutdown begins at this time, or else the files end.
        last_us: Each node in `files` logs its last line at this time, which can be after `end_us`.
        clusters: This says in which cluster a node is, if the files show several clusters.
        commanded: A command in raftlab has caused the events at these positions.
    """

    def __init__(self, timeline: Timeline, signs: list[Sign], shutdown: Sign | None, *, simulated: bool) -> None:
        self.signs, self.shutdown, self.simulated, self._timeline = signs, shutdown, simulated, timeline
        self.commanded = {at + 1 for at in timeline.postings("CommandGiven")}
        self.is_etcd = timeline.header.is_etcd
        self.is_own_raft = timeline.header.is_own_raft
        self.peer_urls, self.cluster_tokens = timeline.header.peer_urls, timeline.header.cluster_tokens
        self.end_us = shutdown.at_us if shutdown else timeline.end_us
        self.last_us = {it.node: it.at_us for it in signs if it.name not in NO_PROOF_OF_LIFE}
        self.files = sorted(filter(None, self.last_us))
        self._line_times_us = {node: sorted(it) for node, it in timeline.header.line_times_us.items()}
        self._lists: dict[tuple[SignName, str], list[Sign]] = defaultdict(list)
        self._by_peer: dict[tuple[SignName, str, str], list[Sign]] = {}  # `about` fills this cache.
        signs = self.before_the_shutdown()
        for sign in signs:
            if sign.name not in NO_PROOF_OF_LIFE:
                self._lists["line", sign.node].append(sign)
        self.add(signs)
        self.clusters = Clusters(self)

    def add(self, signs: list[Sign]) -> None:
        """Let the lookups find these signs. The history must have no signs with the same names yet."""
        for sign in sorted(signs, key=_TIME):
            for node in {ANY_NODE, sign.node}:
                self._lists[sign.name, node].append(sign)
        self._by_peer.clear()

    def hide(self, name: SignName, is_hidden: Callable[[Sign], bool]) -> None:
        """Hide some signs from each lookup that names no node. A lookup for their own node still finds them."""
        self._lists[name, ANY_NODE] = [it for it in self.all(name) if not is_hidden(it)]
        self._by_peer.clear()

    def before_the_shutdown(self) -> list[Sign]:
        """Return the part of `signs` that the lookups can find."""
        return [it for it in self.signs if not self.shutdown or it.position < self.shutdown.position]

    def all(self, name: SignName, node: str = ANY_NODE, start_us: int = -EVER, end_us: int = EVER) -> list[Sign]:
        """Return the events with this name from `start_us` to `end_us`."""
        return _between(self._lists[name, node], start_us, end_us)

    def first(self, name: SignName, node: str = ANY_NODE, start_us: int = -EVER, end_us: int = EVER) -> Sign | None:
        """Return the first event that `all` would return, or None."""
        signs = self._lists[name, node]
        place = bisect_left(signs, start_us, key=_TIME)
        return signs[place] if place < len(signs) and signs[place].at_us <= end_us else None

    def last(self, name: SignName, node: str = ANY_NODE, start_us: int = -EVER, end_us: int = EVER) -> Sign | None:
        """Return the last event that `all` would return, or None."""
        signs = self._lists[name, node]
        place = bisect_right(signs, end_us, key=_TIME)
        return signs[place - 1] if place and signs[place - 1].at_us >= start_us else None

    def line_times_us(self, node: str, start_us: int = -EVER, end_us: int = EVER) -> list[int]:
        """Return the sorted times of the node's known lines in this period. Lines without a sign count, too."""
        times_us = self._line_times_us.get(node, [])
        times_us = times_us[bisect_left(times_us, start_us) : bisect_right(times_us, min(end_us, self.end_us))]
        return sorted([*times_us, *map(_TIME, self.all("line", node, start_us, end_us))])

    def about(self, name: SignName, peer: str, start_us: int = -EVER, end_us: int = EVER, by: str = "") -> list[Sign]:
        """Return the events that name the node `peer`. With `by`, return only the events of that node."""
        if (name, by, peer) not in self._by_peer:
            self._by_peer[name, by, peer] = [it for it in self._lists[name, by] if it.peer == peer]
        return _between(self._by_peer[name, by, peer], start_us, end_us)

    def first_about(
        self, name: SignName, peer: str, start_us: int = -EVER, end_us: int = EVER, by: str = ""
    ) -> Sign | None:
        """Return the first event that `about` would return, or None."""
        return next(iter(self.about(name, peer, start_us, end_us, by)), None)

    def settings(self, flag: str, node: str = ANY_NODE, end_us: int = EVER) -> list[Sign]:
        """Return the events that show a value of this flag, up to `end_us`."""
        return [it for it in self.all("setting", node, end_us=end_us) if it.logged.flag == flag]

    def last_with_leader(self, node: str, end_us: int) -> Sign | None:
        """Return the last event up to this time in which the node becomes the leader or follows one, or None."""
        roles = (self.last(it, node, end_us=end_us) for it in ("follows", "leads"))
        return max(filter(None, roles), key=_TIME, default=None)

    def role_in_higher_term(self, start: Sign) -> Sign | None:
        """Return the node's role before this start of etcd, if the role's term is higher. Then the data is an old copy.

        A node saves its term within a moment. A start without data, a restore and a second cluster don't count.
        """
        role = self.last_with_leader(start.node, start.at_us - SLACK) if self.is_etcd else None
        if not (role and role.term and start.term and start.term < role.term) or start.has_no_data:
            return None
        is_same_run = not self.first("started", start.node, role.at_us, start.at_us - 1)
        return role if is_same_run and not self.can_be_two_clusters(EVER) else None

    def followed_since(self, sign: Sign) -> Sign | None:
        """Return the event since which the sign's node follows the sign's peer. Return None if it doesn't follow it."""
        role = self.last_with_leader(sign.node, sign.at_us)
        if not role or role.peer != sign.peer:
            return None
        return None if role.term and sign.term and role.term < sign.term else role

    def down_at(self, nodes: Iterable[str], at_us: int) -> list[Sign]:
        """Return the "down" period of each of these nodes that doesn't run at this time."""
        return [it for node in nodes if (it := self.period("down", node, at_us))]

    def has_begun_to_stop(self, node: str, at_us: int) -> bool:
        """Return whether the node is down at this time, or is in a slow shutdown."""
        later = self.first("down", node, at_us)
        return bool(self.period("down", node, at_us) or (later and later.has("signal") and later.start_us <= at_us))

    def not_down_at_the_end(self, nodes: Iterable[str]) -> list[str]:
        """Return those of these nodes that can still run at `end_us`."""
        return [it for it in nodes if not self.period("down", it, self.end_us)]

    def have_run(self) -> set[str]:
        """Return the nodes that have log lines, or to which a connection has worked."""
        return {*self.files, *(it.peer for it in self.all("connected"))}

    def hangs_at_the_end(self, node: str) -> bool:
        """Return whether the node's process still hangs in its shutdown at the end of the files."""
        stop = self.final_stop(node)
        return bool(stop and stop.hangs)

    def final_stop(self, node: str) -> Sign | None:
        """Return the node's last "down" period if the node doesn't return from it. Otherwise return None."""
        down = self.last("down", node)
        return None if not down or down.is_back else down

    def waits_for_a_lock(self, node: str, at_us: int) -> bool:
        """Return whether the node has logged that it waits for its database file, and no start or end since then."""
        if not (wait := self.last("already-running", node, end_us=at_us)):
            return False
        lines = self.all("line", node, wait.at_us, at_us - 1)
        return not any(it.logged.fatal or it.name in ("flags", "started", "signal") for it in lines)

    def unfinished_start(self, node: str) -> Sign | None:
        """Return the line with which an etcd node begins its last start, if this start neither succeeds nor fails."""
        down = self.final_stop(node) if self.is_etcd else None
        lines = (self.last(it, node, down.at_us) for it in ("flags", "place")) if down else ()
        start = max(filter(None, lines), key=_TIME, default=None)
        if not start or start.at_us > self.end_us - SLACK or self.waits_for_a_lock(node, self.end_us):
            return None
        later = (it for name in ("line", "ended") for it in self.all(name, node, start.at_us))
        ends = (it for it in later if it.logged.fatal or it.name in ("signal", "ended", "started"))
        return None if any(it.position > start.position for it in ends) else start

    def began_us(self, sign: Sign) -> int:
        """Return the time of a sign. For a slow start, return when the process began, and not when Raft started."""
        flags = self.last("flags", sign.node, end_us=sign.at_us) if sign.name in ("started", "restarted") else None
        if not flags or flags.at_us > sign.at_us - SLACK:
            return sign.at_us
        lines = self.all("line", sign.node, flags.at_us, sign.at_us - MOMENT)
        is_older_process = any(it.logged.fatal or it.name in ("started", "signal") for it in lines)
        return sign.at_us if is_older_process else flags.at_us

    def picture_names(self) -> dict[str, str]:
        """Return the name in the trace, such as "unnamed-1", for each node such as "the node in a.log"."""
        lines = (self.first("line", it) for it in self.files if it.startswith(UNNAMED))
        return {it.node: name for it in lines if it and (name := self._timeline.event(it.position).node)}

    def earlier_ids(self) -> list[str]:
        """Return each name such as "n2+" whose lines all come before the first line of "n2"."""
        firsts = {it: self.first("line", original_name(it)) for it in self.files}
        return [it for it, first in firsts.items() if first and first.at_us > self.last_us[it]]

    def restored_names(self) -> set[str]:
        """Return the names in the trace, such as "n3+", whose first start is from a restored snapshot."""
        firsts = {self._timeline.event(it.position).node: it for it in reversed(self.all("started"))}
        return {name for name, it in firsts.items() if name and it.restored}

    def end_of_alarm(self, sign: Sign) -> Sign | None:
        """Return the next event in which somebody removes an alarm in the cluster of this sign, or None."""
        ends = self.all("alarm-removed", start_us=sign.at_us)
        return next((it for it in ends if not self.clusters.differ(sign, it)), None)

    def start_that_repeats(self, alarm: Sign) -> Sign | None:
        """Return the node's start if the node then logs this alarm and its removal together, as for old entries."""
        is_removed = self.first("alarm-removed", alarm.node, alarm.at_us, alarm.at_us + SLACK)
        return self.last("started", alarm.node, alarm.at_us - START_TIME, alarm.at_us) if is_removed else None

    def end_of_pause(self, pause: Sign) -> Sign | None:
        """Return the event in which a paused node continues or crashes, or None."""
        ends = (it for name in ("resumed", "ended") for it in self.all(name, pause.node, pause.at_us))
        return min((it for it in ends if it.position > pause.position), key=lambda it: it.position, default=None)

    def period(self, name: SignName, node: str, at_us: int, after_us: int = 0) -> Sign | None:
        """Return the node's "down" or "search" period that includes `at_us`, or None.

        A period also counts if it ended at most `after_us` earlier.
        """
        found = self.last(name, node, end_us=at_us)
        return found if found and found.end_us + after_us >= at_us else None

    def leaders_around(self, sign: Sign) -> tuple[Sign | None, Sign | None]:
        """Return the last "new-leader" event before `sign`, and the next such event. Each of them can be None."""
        leaders = self._lists["new-leader", ANY_NODE]
        place = bisect_left(leaders, sign.position, key=attrgetter("position"))
        return leaders[place - 1] if place else None, leaders[place] if place < len(leaders) else None

    def has_stepped_down(self, node: str, at_us: int) -> bool:
        """Return whether the node's own lines show that it is not the leader just before this time."""
        won = self.last("leads", node, end_us=at_us - 1)
        signs = (self.last(it, node, end_us=at_us - 1) for it in ("lost-majority", "follower", "follows", "election"))
        return any(it and it.peer != node and (not won or it.position > won.position) for it in signs)

    def voters(self, node: str = ANY_NODE, at_us: int = EVER) -> list[str]:
        """Return the voters at this time, as the node knows them, or else as any node knows them.

        If no line lists the voters, use the nodes that a candidate asks. Without that, the list is empty.
        """
        for name in (node, ANY_NODE):
            # If the files begin with restarts that crash, their last list is better than none.
            found = self._last_trusted_voters(name, at_us) or self.last("voters", name, end_us=at_us)
            if found and found.voters:
                return sorted(found.voters)
        asking = self.last("election", end_us=at_us) or self.first("election")
        return sorted({asking.node, *asking.asked}) if asking and asking.asked else []

    def _last_trusted_voters(self, node: str, at_us: int) -> Sign | None:
        """Return the last list of voters up to this time. Skip the lists from a restart that crashes."""
        found = self.last("voters", node, end_us=at_us)
        if not (found and self._start_that_crashes(found)):
            return found
        lists = reversed(self.all("voters", node if self.can_be_two_clusters(at_us) else ANY_NODE, end_us=at_us))
        return next((it for it in lists if not self._start_that_crashes(it)), None)

    def _start_that_crashes(self, sign: Sign) -> Sign | None:
        """Return the restart in which the node logs this sign and then stops at once, or None.

        A restart logs all old lists of voters again. So the last list before such a stop can be very old.
        """
        start = self.last("started", sign.node, sign.at_us - 2 * SLACK, sign.at_us) if sign.node else None
        if not (start and start.term and self.first("down", sign.node, sign.at_us, sign.at_us + SLACK)):
            return None
        return None if start.restored or self.first("forced-new-cluster", sign.node, start.at_us - SLACK) else start

    def too_few_follow(self, search: Sign, end_us: int = EVER) -> bool:
        """Return whether no leader can have a majority in the middle of a "search" period, or of its part to `end_us`.

        This is so if too many voters are down or look for a leader.
        """
        voters, at_us = self.voters(search.node, search.at_us), (search.at_us + min(search.end_us, end_us)) // 2
        rest = [it for it in voters if not (self.period("down", it, at_us) or self.period("search", it, at_us))]
        return bool(voters) and not is_majority(rest, voters)

    def gone(self, start_us: int = -EVER) -> set[str]:
        """Return the nodes that were removed at this time or later, and that did not join again."""
        last = {it.node: it for it in self.all("removed", start_us=start_us)}
        starts = {node: self.last("started", node, it.at_us) for node, it in last.items()}
        return {node for node, it in starts.items() if not it or self.first("removed-still-running", node, it.at_us)}

    def newest_name(self, node: str) -> str:
        """Return the name under which the node has last started. With a new ID, "n1" becomes "n1+"."""
        same = (it for it in self.files if original_name(it) == original_name(node))
        later = [it for it in same if self.first("started", it, self.last_us.get(node, EVER))]
        return max(later, key=self.last_us.__getitem__, default=node)

    def added_us(self) -> dict[str, int]:
        """Return when the cluster first lists each node such as "n1+", and each removed node without a file."""
        lists = ((it.at_us, (*it.voters, *it.learners)) for it in self.all("voters")[::-1])
        gone = self.gone().difference(self.files)
        return {node: at_us for at_us, nodes in lists for node in nodes if node.endswith("+") or node in gone}

    def is_one_process(self, one: Sign, other: Sign) -> bool:
        """Return whether both events are in one file, in which no other node logs anything after `one`.

        If two processes use the same ID, only the file shows which of them wrote a line.
        """
        rest = (self.last("line", it, one.at_us) for it in self.files if it != one.node)
        return self.file_of(one) == self.file_of(other) != "" and self.file_of(one) not in map(self.file_of, rest)

    def file_of(self, sign: Sign | None) -> str:
        """Return the path of the log file that has this event, or ""."""
        return origin.file if sign and (origin := self._timeline.origin(sign.position)) else ""

    def id_owner(self, node: str, at_us: int = EVER) -> str:
        """Return the other node whose ID this node's process has at this time, or ""."""
        start, later = self.last("started", node, end_us=at_us), self.first("started", node, at_us + 1)
        signs = self.all("wrong-id", node, start.at_us if start else -EVER, later.at_us if later else EVER)
        return next((it.logged.owner for it in signs if node == it.peer != it.logged.owner), "")

    def node_at(self, address: str) -> str:
        """Return the only node whose peer URL has this IP address, or "". Every machine has the loopback addresses."""
        signs = self.all("flags") + self.all("place") if address and not address.startswith(("127.", "[::1]")) else []
        nodes = {it.node for it in signs if f"//{address}:" in it.logged.url}
        return nodes.pop() if len(nodes) == 1 else ""

    def never_has_a_leader(self) -> bool:
        """Return whether no node ever leads. Only a simulation can show this, because log files can miss a leader."""
        return self.simulated and not self.first("new-leader")

    def can_be_two_clusters(self, end_us: int) -> bool:
        """Return whether a second cluster can have begun until this time. Its terms and indexes prove nothing."""
        names: Final = ("forced-new-cluster", "other-cluster", "stranger", "wrong-id")
        is_restored = any(it.restored for it in self.all("started", end_us=end_us))
        return is_restored or any(self.first(it, end_us=end_us) for it in names)

    def has_led_alone(self, node: str, at_us: int) -> bool:
        """Return whether the node has led before this time, and has been the only voter since that win."""
        won = self.last("leads", node, end_us=at_us)
        lists = self.all("voters", node, won.at_us) if won else []
        return bool(won and {*self.voters(node, won.at_us)}.union(*(it.voters for it in lists)) == {node})

    def lone_leaders(self, at_us: int = EVER) -> list[Sign]:
        """Return a "leads" event for each node that runs at this time, as the only voter of its own cluster."""
        leads = (self.last("leads", node, end_us=at_us) for node in self.files if self.voters(node, at_us) == [node])
        return [it for it in leads if it and not self.first("down", it.node, it.at_us, at_us)]

    def outside_of(self, node: str) -> set[str]:
        """Return the nodes with log files that this node's last list doesn't have as a voter or as a learner."""
        last = self.last("voters", node)
        inside = {original_name(it) for it in (node, *(last.members if last else ()))}
        return {self.newest_name(it) for it in self.files if original_name(it) not in inside}

    def running_in(self, cluster: SeenCluster) -> list[str]:
        """Return the nodes that are in this cluster at the end, unless the files show that they have stopped."""
        start, nodes = cluster.first_start, self.clusters.nodes_in(cluster)
        # The old cluster can remove a node that has begun its own cluster. That doesn't stop the node.
        gone = self.gone() - ({start.node} if start and self.clusters.begins_alone(cluster) else set())
        gone.update(self.stopped_by_removal())
        return [it for it in nodes if self.newest_name(it) == it and it not in gone and not self.final_stop(it)]

    def stopped_by_removal(self) -> list[str]:
        """Return the nodes that stopped because another node told them that they were removed, and that stay down."""
        expelled = (it for node in self.files if (it := self.last("removed-still-running", node)))
        return [it.node for it in expelled if not self.first("started", self.newest_name(it.node), it.at_us)]

    def new_clusters(self, at_us: int = EVER) -> list[tuple[Sign, Sign]]:
        """Return the first start and the last win of each cluster that began with one node, and runs at this time."""
        found = []
        for cluster in self.clusters.all:
            start, nodes = cluster.first_start, self.clusters.nodes_in(cluster, at_us)
            wins = [it for it in cluster.roles if it.name == "leads" and it.at_us <= at_us]
            runs = any(not self.period("down", it, min(at_us, self.end_us)) for it in nodes)
            if start and wins and runs and self.clusters.begins_alone(cluster):
                found.append((start, wins[-1]))
        return found

    def restored_alone(self, at_us: int = EVER) -> list[Sign]:
        """Return the last win in each of the `new_clusters` whose first node was restored from a snapshot."""
        return [win for start, win in self.new_clusters(at_us) if start.restored]

    def rival_of(self, node: str, at_us: int) -> Sign | None:
        """Return the last win in one of the `new_clusters` that is newer than this node's cluster, or None."""
        own = self.clusters.of(node, at_us)
        return next((win for start, win in self.new_clusters(at_us) if own and start.at_us > own.start_us), None)


def _between(signs: list[Sign], start_us: int, end_us: int) -> list[Sign]:
    return signs[bisect_left(signs, start_us, key=_TIME) : bisect_right(signs, end_us, key=_TIME)]
