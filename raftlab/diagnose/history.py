"""Look up the events that matter for a diagnosis (the signs). Add four signs that no single log line shows.

- "new-leader" means that a node becomes the leader. `peer` is the previous leader, if the files name it.
- "down" is a period in which a process doesn't run.
- "search" is a period in which a node knows no leader and asks for votes.
- "wiped" means that a node which ran before starts without data.
"""

from __future__ import annotations

import re
from bisect import bisect_left, bisect_right
from collections import defaultdict
from itertools import pairwise
from operator import attrgetter
from pathlib import PurePath
from typing import TYPE_CHECKING, Final

from msgspec.structs import replace

from raftlab.core.model import original_name
from raftlab.core.origin import OWN_RAFT
from raftlab.diagnose.signs import SECOND, Sign
from raftlab.language import stored

if TYPE_CHECKING:
    from collections.abc import Collection, Iterable

    from raftlab.diagnose.names import SignName
    from raftlab.trace import Timeline

UNNAMED: Final = stored("the node in {file}", file="")
"""A node without a name is called "the node in FILE". This prefix stays English until `shown` translates it."""
UUID: Final = r"[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}"
"""Consul, Nomad and Vault use node IDs of this form."""
_ID_AND_ADDRESS: Final = re.compile(rf"({UUID}) (?:Address:)?([^\s}}]+)\}}")
EVER: Final = 1 << 62
MOMENT: Final = 300_000
"""Two threads or nodes can log the same incident up to this many microseconds apart."""

OLD_NEWS: Final = 6 * SECOND
"""etcd can take up to this long to report a failed connection."""

LOCK_WARNING: Final = 11 * SECOND
"""A second etcd process waits 10 s for the locked database file before it logs a warning."""

_TIME: Final = attrgetter("at_us")
_SETTINGS: Final = ("setting", "place", "short-timeout", "rare-heartbeats")
_NO_PROOF_OF_LIFE: Final = ("ended", "removed", "cut", "healed", "broken-rule", "poll", *_SETTINGS)
_STARTS: Final = ("started", "restarted")
_RAFT_WORK: Final = ("election", "voted", "refused-lease", "follows", "leads")


def is_majority(nodes: Iterable[str], voters: Collection[str]) -> bool:
    """Return whether `nodes` contains more than half of the voters. Return False if the voters are unknown."""
    return 2 * len(set(nodes).intersection(voters)) > len(voters)


class ClusterHistory:
    """A history finds the events that matter by name, node and time. Use the name "line" to find all events of a node.

    `files` lists the nodes whose own log lines are in the trace. If somebody stopped all nodes at the end, `shutdown`
    is the first of these signals.
    """

    def __init__(self, timeline: Timeline, signs: list[Sign], *, simulated: bool) -> None:
        self.simulated, self._timeline = simulated, timeline
        # The effect of a command is the event right after it.
        self.commanded = {at + 1 for at in timeline.postings("CommandGiven")}
        self.is_etcd = "etcd" in timeline.header.source
        self.peer_urls, self.cluster_tokens = timeline.header.peer_urls, timeline.header.cluster_tokens
        self._is_recording = timeline.header.source == OWN_RAFT
        self._lists: dict[tuple[SignName, str], list[Sign]] = defaultdict(list)
        self._by_peer: dict[tuple[SignName, str, str], list[Sign]] = {}  # `about` fills this cache.
        wiped = _wiped(signs)
        signs = sorted(_without_removed(signs) + wiped, key=attrgetter("position"))
        signs = _renamed(timeline, signs)
        self.signs = signs = sorted(signs + _wiped_with_new_id(signs), key=attrgetter("position"))
        self.files = sorted({it.node for it in signs if it.node and it.name not in _NO_PROOF_OF_LIFE})
        self.shutdown = _shutdown(signs)
        self.end_us = self.shutdown.at_us if self.shutdown else timeline.end_us
        self.last_us = {it.node: it.at_us for it in signs if it.name not in _NO_PROOF_OF_LIFE}
        signs = [it for it in signs if not self.shutdown or it.position < self.shutdown.position]
        own = defaultdict(list)
        for sign in signs:
            own[sign.node].append(sign)
            if sign.name not in _NO_PROOF_OF_LIFE:
                self._lists["line", sign.node].append(sign)
        self._add(signs)
        self._add(self._new_leaders(signs))
        # A simulated node can crash before it has done anything else.
        early = sorted({it.node for it in self.all("ended")}.difference(self.files)) if simulated else []
        self._add([it for node in (*self.files, *early) for it in self._downs(node, own[node])])
        self._add([it for node in self.files for it in self._searches(own[node])])
        for name in ("unreachable", "connection-broke"):
            self._lists[name, ""] = [it for it in self.all(name) if not self._peer_is_down(it)]
        self._by_peer.clear()

    def all(self, name: SignName, node: str = "", start_us: int = -EVER, end_us: int = EVER) -> list[Sign]:
        """Return the events with this name from `start_us` to `end_us`. Without `node`, include all nodes."""
        return _between(self._lists[name, node], start_us, end_us)

    def first(self, name: SignName, node: str = "", start_us: int = -EVER, end_us: int = EVER) -> Sign | None:
        """Return the first event that `all` would return, or None."""
        signs = self._lists[name, node]
        place = bisect_left(signs, start_us, key=_TIME)
        return signs[place] if place < len(signs) and signs[place].at_us <= end_us else None

    def last(self, name: SignName, node: str = "", start_us: int = -EVER, end_us: int = EVER) -> Sign | None:
        """Return the last event that `all` would return, or None."""
        signs = self._lists[name, node]
        place = bisect_right(signs, end_us, key=_TIME)
        return signs[place - 1] if place and signs[place - 1].at_us >= start_us else None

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

    def settings(self, flag: str, node: str = "", end_us: int = EVER) -> list[Sign]:
        """Return the events that show a value of this flag, up to `end_us`."""
        return [it for it in self.all("setting", node, end_us=end_us) if it.values["flag"] == flag]

    def final_stop(self, node: str) -> Sign | None:
        """Return the node's last "down" period if the node doesn't return from it. Otherwise return None."""
        down = self.last("down", node)
        return None if not down or down.is_back else down

    def picture_names(self) -> dict[str, str]:
        """Return the name in the trace, such as "unnamed-1", for each node such as "the node in a.log"."""
        lines = (self.first("line", it) for it in self.files if it.startswith(UNNAMED))
        return {it.node: name for it in lines if it and (name := self._timeline.event(it.position).node)}

    def restored_names(self) -> set[str]:
        """Return the names in the trace, such as "n3+", whose first start is from a restored snapshot."""
        firsts = {self._timeline.event(it.position).node: it for it in reversed(self.all("started"))}
        return {name for name, it in firsts.items() if name and it.values.get("restored")}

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
        leaders = self._lists["new-leader", ""]
        place = bisect_left(leaders, sign.position, key=attrgetter("position"))
        return leaders[place - 1] if place else None, leaders[place] if place < len(leaders) else None

    def has_stepped_down(self, node: str, at_us: int) -> bool:
        """Return whether the node's own lines show that it is not the leader just before this time."""
        won = self.last("leads", node, end_us=at_us - 1)
        signs = (self.last(it, node, end_us=at_us - 1) for it in ("lost-majority", "follower", "follows", "election"))
        return any(it and it.peer != node and (not won or it.position > won.position) for it in signs)

    def voters(self, node: str = "", at_us: int = EVER) -> list[str]:
        """Return the voters at this time, as the node knows them. The list is empty if the files don't name them."""
        for name in (node, ""):
            found = self.last("voters", name, end_us=at_us)
            if found and found.values["voters"]:
                return sorted(found.values["voters"])
        asking = self.last("election", end_us=at_us) or self.first("election")
        return sorted({asking.node, *asking.values["asked"]}) if asking and asking.values.get("asked") else []

    def too_few_follow(self, search: Sign) -> bool:
        """Return whether no leader can have a majority in the middle of a "search" period.

        This is so if too many voters are down or look for a leader.
        """
        voters, at_us = self.voters(search.node, search.at_us), (search.at_us + search.end_us) // 2
        rest = [it for it in voters if not (self.period("down", it, at_us) or self.period("search", it, at_us))]
        return bool(voters) and not is_majority(rest, voters)

    def gone(self) -> set[str]:
        """Return the nodes that were removed, and that did not join again."""
        last = {it.node: it for it in self.all("removed")}
        starts = {node: self.last("started", node, it.at_us) for node, it in last.items()}
        return {node for node, it in starts.items() if not it or self.first("removed-still-running", node, it.at_us)}

    def heir(self, node: str) -> str:
        """Return the node that later started with the same name and a new ID, such as "n1+". Else return `node`."""
        same = (it for it in self.files if original_name(it) == original_name(node))
        later = [it for it in same if self.first("started", it, self.last_us.get(node, EVER))]
        return max(later, key=self.last_us.__getitem__, default=node)

    def added_us(self) -> dict[str, int]:
        """Return when the cluster first lists each node such as "n1+", and each removed node without a file."""
        lists = ((it.at_us, (*it.values["voters"], *it.values.get("learners", ()))) for it in self.all("voters")[::-1])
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
        return next((it.values["owner"] for it in signs if node == it.peer != it.values["owner"]), "")

    def node_at(self, address: str) -> str:
        """Return the only node whose peer URL has this IP address, or "". Every machine has the loopback addresses."""
        signs = self.all("flags") + self.all("place") if address and not address.startswith(("127.", "[::1]")) else []
        nodes = {it.node for it in signs if f"//{address}:" in it.values.get("url", "")}
        return nodes.pop() if len(nodes) == 1 else ""

    def never_has_a_leader(self) -> bool:
        """Return whether no node ever leads. Only a simulation can show this, because log files can miss a leader."""
        return self.simulated and not self.first("new-leader")

    def lone_leaders(self) -> list[Sign]:
        """Return a "leads" event for each node that still runs at the end, as the only voter of its own cluster."""
        leads = (self.last("leads", node) for node in self.files if self.voters(node) == [node])
        return [it for it in leads if it and not self.first("down", it.node, it.at_us)]

    def _add(self, signs: list[Sign]) -> None:
        for sign in sorted(signs, key=_TIME):
            for node in {"", sign.node}:
                self._lists[sign.name, node].append(sign)

    def _peer_is_down(self, sign: Sign) -> bool:
        """Return whether a connection fails because its other end doesn't run, and not because of the network."""
        later = self.first("down", sign.peer, sign.at_us)
        if later and not self.first("line", sign.peer, sign.at_us, later.at_us - MOMENT) and "unseen" in later.values:
            return True
        return self.period("down", sign.peer, sign.at_us + MOMENT, OLD_NEWS) is not None

    def _new_leaders(self, signs: list[Sign]) -> list[Sign]:
        """Return a "new-leader" event for each win. If the winner's own line is missing, use a follower's line."""
        found: list[Sign] = []
        elected = {(it.node, it.values.get("term")) for it in self.all("leads")}
        for sign in signs:
            if sign.name not in ("leads", "follows") or not sign.peer:
                continue
            term, before = sign.values.get("term"), found[-1] if found else None
            if sign.name == "follows":
                is_old = before and (before.node == sign.peer if term is None else term <= before.values.get("term", 0))
                if (is_old and not self._is_elected_after_wipe(sign, found[-1])) or (sign.peer, term) in elected:
                    continue
            old = before.node if before else self._leader_before(sign)
            old = "" if self._has_left_out(old, sign) else old
            found.append(replace(sign, name="new-leader", node=sign.peer, values=sign.values | {"peer": old}))
        return found

    def _has_left_out(self, old: str, new: Sign) -> bool:
        """Return whether `old` forced a cluster without the new leader. A leader of another cluster replaces nobody."""
        forced = self.first("forced-new-cluster", old, end_us=new.at_us)
        return bool(old and forced) and new.peer not in (old, *self.voters(old, new.at_us))

    def _is_elected_after_wipe(self, follows: Sign, before: Sign) -> bool:
        """Return whether the follower lost its data and then voted for this leader.

        If so, a term can have two leaders.
        """
        wiped = self.last("wiped", follows.node, before.at_us + 1, follows.at_us)
        vote = self.last("voted", follows.node, wiped.at_us, follows.at_us) if wiped else None
        return bool(vote and (vote.peer, vote.values.get("term")) == (follows.peer, follows.values.get("term")))

    def _leader_before(self, first: Sign) -> str:
        """Return the node that was the leader when the files begin, or "" if this node is unknown."""
        if lost := self.first("lost-leader", end_us=first.at_us):
            return lost.peer
        for name in ("lost-majority", "heartbeat-late"):  # Only a leader logs these events.
            sign = self.first(name)
            if sign and not sign.node.startswith(UNNAMED) and not self.first("leads", sign.node, end_us=sign.at_us):
                return sign.node if sign.node != first.peer or sign.at_us < first.at_us else ""
        return ""

    def _downs(self, node: str, own: list[Sign]) -> list[Sign]:
        """Return the periods in which a node didn't run."""
        downs: list[Sign] = []
        down, started_us = None, -EVER
        for sign in own:
            if not down and (down := self._end_at(sign, started_us)):
                downs.append(down)
            if down and sign.name in _STARTS:
                down.end_us, down.marks["back"] = sign.at_us, sign
                down, started_us = None, sign.at_us
        if node not in self.last_us:
            return downs
        # A later connection shows that the node still runs after its log file ends.
        # But a process with the ID of another node can answer at this node's address.
        to_node = self.about("connected", node, self.last_us[node] + MOMENT)
        again = next(
            (it for it in to_node if not self.first("second-process", "", it.at_us - SECOND, it.at_us + SECOND)), None
        )
        if down and (work := self._work_after(down)):
            down.end_us, down.marks["back"], down.marks["work"] = work.at_us, work, work
        elif down and again and again.at_us > down.at_us:
            down.end_us, down.marks["back"] = again.at_us, replace(again, node=node)
        seen = None if down or again else self._seen_to_end(node, started_us, EVER)
        # At the very end of the files, lost connections only show that the recording stops.
        if seen and self.last_us[node] - MOMENT <= seen.at_us < self.end_us - SECOND // 2:
            downs.append(self._down(node, seen, "sudden"))
        elif not (down or again) and (missed := self._missed_at_a_start(node)):
            downs.append(self._down(node, missed, "unknown", "unseen"))
        return downs

    def _work_after(self, down: Sign) -> Sign | None:
        """Return an event in which the node takes part in Raft after its end, although the files show no start."""
        if self.first("wrong-id"):  # Two processes can log lines with the same ID.
            return None
        file = self.file_of(self.last("line", down.node, end_us=down.at_us))
        lines = (it for it in self.all("line", down.node, down.at_us + SECOND) if it.name in _RAFT_WORK)
        # After a signal, the same process can still work for a while.
        return next((it for it in lines if down.values["how"] == "fatal" or self.file_of(it) != file), None)

    def _missed_at_a_start(self, node: str) -> Sign | None:
        """Return an event in which another node restarts and finds this node's port closed, or None.

        If all nodes lose power together, no node logs a broken connection.
        So only this event shows that the node has stopped.
        """
        for start in self.all("restarted", start_us=self.last_us[node] + SECOND):
            for sign in self.all("unreachable", start.node, start.at_us, start.at_us + OLD_NEWS):
                if self._finds_closed_port(sign, node):
                    return sign
        return None

    def _first_refusal(self, node: str, started_us: int, next_start_us: int) -> Sign | None:
        """Return the event in which another node finds this node's port closed, after the last log line of `node`."""
        last = self.last("line", node, end_us=next_start_us - MOMENT)
        if not last:
            return None
        until_us = next_start_us - MOMENT
        connections = (it.at_us for it in self.about("connected", node, last.at_us, until_us))
        signs = self.all("unreachable", "", max(started_us, last.at_us, *connections) + OLD_NEWS, until_us)
        return next((it for it in signs if self._finds_closed_port(it, node)), None)

    def _finds_closed_port(self, sign: Sign, node: str) -> bool:
        """Return whether the node refuses a connection. An address from `member update` can be wrong, so skip it."""
        error, updates = sign.values.get("error", ""), self.all("address-updated", end_us=sign.at_us)
        return sign.peer == node and "refused" in error and all(it.values["address"] not in error for it in updates)

    def _end_at(self, sign: Sign, started_us: int) -> Sign | None:
        """Return a new "down" period if this event shows that the node's process has ended. Otherwise return None."""
        node, first = sign.node, self.first("line", sign.node) or sign
        if sign.name == "signal":
            return self._down(node, sign, "signal")
        if sign.name == "ended" and (self._is_recording or sign.position in self.commanded):
            return self._down(node, sign, "sudden")
        is_fatal = sign.values.get("fatal")
        if not (is_fatal or sign.name == "ended" or (sign is first and sign.name == "started")):
            return None
        has_just_started = sign.at_us < started_us + SECOND and not self._goes_on(sign)
        following = self.all("line", node, sign.at_us, sign.at_us + MOMENT)
        if has_just_started and not is_fatal and any(it.values.get("fatal") for it in following):
            return None  # etcd first logs that it closes, and then why its start failed.
        if seen := self._seen_to_end(node, started_us, sign.at_us):
            return self._down(node, seen, "sudden")
        is_blocked = self.first("already-running", node, sign.at_us, sign.at_us + SECOND)
        if is_blocked and not (has_just_started or self._never_ran(sign)):
            return None  # A second process wrote to this file. The first process can still run.
        locked = self.first("already-running", node, sign.at_us, sign.at_us + LOCK_WARNING)
        is_second = locked and not locked.values["fatal"] and not is_fatal
        if is_second:
            return None  # A second process waits for the database file that the first process has locked.
        if is_fatal or self.simulated:
            return self._down(node, sign, "fatal" if is_fatal else "sudden")
        # If a file begins just before the process ends, the line about the signal can be missing.
        is_whole = first.at_us < sign.at_us - 10 * SECOND or self.first("started", node, end_us=sign.at_us - 1)
        if sign.name != "ended":
            return None
        proof = self._first_refusal(node, started_us, sign.at_us) or sign
        return self._down(node, proof, "sudden" if is_whole else "unknown", "unseen")

    def _never_ran(self, error: Sign) -> bool:
        """Return whether the node's lines begin with this error, and the other nodes try in vain to reach the node."""
        if self.first("line", error.node, end_us=error.at_us - SECOND) or self._goes_on(error):
            return False
        return not self.about("connected", error.node) and bool(self.about("unreachable", error.node, error.at_us))

    def _goes_on(self, sign: Sign) -> bool:
        """Return whether the node still takes part in Raft after this event, without a new start."""
        line = self.first("line", sign.node, sign.at_us + MOMENT)
        is_raft = line and line.name in ("election", "follows", "leads", "connected", "unreachable", "restarted")
        return bool(line and is_raft and not self.first("started", sign.node, sign.at_us, line.at_us + MOMENT))

    def _down(self, node: str, sign: Sign, how: str, moment: str = "seen") -> Sign:
        """Return a "down" period from `sign` to the end of the files.

        `how` is "signal", "fatal" (a logged error), "sudden" (a crash) or "unknown".
        If `moment` is "unseen", the node stopped at an unknown time before `sign`.
        """
        values = {"how": how, moment: True, "observer": sign.node if sign.node != node else ""}
        values["is_crash"], values["is_signal"] = how == "sudden", how == "signal"
        return replace(sign, name="down", node=node, end_us=self.end_us, values=values, marks={})

    def _seen_to_end(self, node: str, started_us: int, next_start_us: int) -> Sign | None:
        """Return the event in which another node loses its connection to `node`, after the last log line of `node`."""
        last = self.last("line", node, end_us=next_start_us - MOMENT)
        since_us = max(started_us, last.at_us - MOMENT if last else -EVER)
        return self.first_about("connection-broke", node, since_us, next_start_us - 1)

    def _searches(self, own: list[Sign]) -> list[Sign]:
        """Return the periods in which a node looked for a leader.

        The value "tries" counts the elections in a period.
        """
        searches: list[Sign] = []
        search = None
        for sign in own:
            if sign.name in ("election", "lost-majority"):
                if not search:
                    search = replace(sign, name="search", values={"tries": 0}, marks={})
                    searches.append(search)
                before = search.marks.get("last_try")
                search.end_us = sign.at_us
                search.marks.setdefault("first_try" if sign.name == "election" else "gave_up", sign)
                if sign.name == "election":
                    # A PreVote round and the real election after it count as one try.
                    won_pre_vote = before and "real" in sign.values and "real" not in before.values
                    search.values["tries"] += 0 if won_pre_vote else 1
                    search.marks["last_try"] = sign
            elif search and sign.name in ("leads", "follows"):
                search.end_us, search.marks["back"] = sign.at_us, sign
                search = None
            elif sign.name in ("ended", "signal", "removed"):
                search = None
        return searches


def _between(signs: list[Sign], start_us: int, end_us: int) -> list[Sign]:
    return signs[bisect_left(signs, start_us, key=_TIME) : bisect_right(signs, end_us, key=_TIME)]


def _wiped(signs: list[Sign]) -> list[Sign]:
    """Return a "wiped" event for each start without data, but only if the node has run before."""
    had_data, ran, found = set(), set(), []
    for sign in signs:
        if sign.name in ("follows", "leads"):
            had_data.add(sign.node)
        elif sign.name == "connection-broke":
            ran |= {sign.node, sign.peer}
        elif sign.name == "started" and sign.values.get("term") == 0 and sign.node in had_data | ran:
            found.append(replace(sign, name="wiped", values={"had_data": sign.node in had_data}))
    return found


def _wiped_with_new_id(signs: list[Sign]) -> list[Sign]:
    """Return a "wiped" event for each node that starts without data in another cluster, and so has a new ID."""
    known = {it.position for it in signs if it.name == "wiped"}
    refused = [it for it in signs if it.name == "other-cluster"]
    new = (it for it in _wiped(signs) if it.position not in known and it.values["had_data"])
    return [
        it for it in new if any(it.node in (no.node, no.peer) and 0 <= no.at_us - it.at_us < OLD_NEWS for no in refused)
    ]


def _without_removed(signs: list[Sign]) -> list[Sign]:
    """Leave out the events that are normal after a removal: the node stops, and the others can't reach it."""
    removed_us = {it.node: it.at_us for it in reversed(signs) if it.name == "removed"}
    gone = {node: at_us - 2 * SECOND for node, at_us in removed_us.items()}
    starts = [it for it in signs if it.name == "started"]
    for start in starts:  # If a node learns of its removal after a start, this can't explain an end before the start.
        if start.node in gone and gone[start.node] <= start.at_us < removed_us[start.node]:
            gone[start.node] = start.at_us + 1

    def is_expected(sign: Sign) -> bool:
        # If the other node restarted before the removal, as with `--force-new-cluster`,
        # this line shows a stop of that node, not an effect of the removal.
        restarts = (it for it in starts if it.node == sign.peer and sign.at_us < it.at_us <= removed_us[sign.node])
        if sign.name == "connection-broke" and sign.node in gone and any(restarts):
            return sign.at_us >= gone.get(sign.peer, EVER)
        if sign.name == "wrong-id":  # A node that applies old entries can try the old ID of a replaced node.
            return sign.node.startswith(f"{sign.peer}+") and sign.at_us >= gone.get(sign.peer, EVER)
        if sign.name in ("connection-broke", "unreachable"):
            return sign.at_us >= min(gone.get(sign.peer, EVER), gone.get(sign.node, EVER))
        return sign.name in ("ended", "fatal", "error") and sign.at_us >= gone.get(sign.node, EVER)

    return [it for it in signs if not is_expected(it)]


def _renamed(timeline: Timeline, signs: list[Sign]) -> list[Sign]:
    """Give a node its old name if its log file continues with a new ID. Name an unnamed node after its file."""
    last = {it.node: it.position for it in signs if it.name not in _NO_PROOF_OF_LIFE}
    names: dict[str, str] = {}  # This maps each name in the trace to its name in the diagnosis.
    writers: dict[str, str] = {}  # This maps each file to the node that has last written to it.
    removed = {it.node for it in signs if it.name == "removed-still-running"}
    ends, old_removals = [], set()
    for sign in signs:
        is_new = sign.node not in names and sign.name not in _NO_PROOF_OF_LIFE
        if not (is_new or sign.name == "removed") or not (origin := timeline.origin(sign.position)):
            continue
        before, name = writers.get(origin.file), sign.node
        if not is_new:
            # A node with a new ID applies all old entries. The removal of its old ID doesn't stop this node.
            if before and before != name and names[before] == names.get(name):
                old_removals.add(sign.position)
            continue
        if name.startswith("unnamed") or (not name and "text" in sign.values):
            name = UNNAMED + PurePath(origin.file).name
        elif (
            before
            and last.get(before, 0) < sign.position
            and sign.name == "started"
            and re.fullmatch(r"[0-9a-f]{8,}(@.+)?|.+\+", name)
        ):
            # The file's old node logs nothing more, and a node with a new ID, such as "n1+", starts in this file.
            name = names[before]
            ends += [] if before in removed else [replace(sign, name="ended", node=name)]
        names[sign.node], writers[origin.file] = name, sign.node
        node = timeline.state(sign.position).nodes.get(sign.node)
        if node and isinstance(node.id, str) and ":" in node.id:  # The lines of other nodes use this address.
            names.setdefault(node.id, name)
    # Some systems name a node by its ID in one line, and by its address in another.
    for sign in signs if "etcd" not in timeline.header.source else ():
        for node_id, address in _ID_AND_ADDRESS.findall(sign.values.get("text", "")):
            names.setdefault(node_id, names.get(address, address))
    for sign in signs:
        sign.node = names.get(sign.node, sign.node)
        if sign.peer:
            sign.values["peer"] = names.get(sign.peer, sign.peer)
        for key in sign.values.keys() & {"voters", "learners", "asked"}:
            sign.values[key] = [names.get(name, name) for name in sign.values[key]]
    signs = [it for it in signs if it.position not in old_removals]
    return sorted(ends + signs, key=attrgetter("position"))


def _shutdown(signs: list[Sign]) -> Sign | None:
    """Return the first signal of a shutdown that stops all running nodes at the end, or None if there is none."""
    # A start can fail before Raft runs. Then only the logged flags or the error show that the node started again.
    last = {it.node: it for it in signs if it.name in ("signal", "flags", *_STARTS) or it.values.get("fatal")}
    signals = sorted((it for it in last.values() if it.name == "signal"), key=attrgetter("position"), reverse=True)
    last_us = {it.node: it.at_us for it in signs if it.node and it.name not in ("poll", "setting", "place")}
    together = signals[:1]
    for later, earlier in pairwise(signals):  # A node that has been silent for 2 s stopped before this shutdown.
        if later.at_us > last_us[earlier.node] + 2 * SECOND:
            break
        together.append(earlier)
    others = last_us.keys() - {it.node for it in together}
    return together[-1] if together and all(last_us[node] < together[-1].at_us for node in others) else None
