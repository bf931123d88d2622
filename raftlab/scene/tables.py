"""Make the tables below a lesson's cluster, such as the values on each node or the answers that clients got.

A table's rows depend only on the names that the lesson lists. So its height never changes, and the picture doesn't
jump. Each row must be clear without the heading, because a small screen has no room for headings.
"""

from __future__ import annotations

from bisect import bisect_left
from itertools import permutations
from typing import TYPE_CHECKING, Final

from msgspec import Struct

from raftlab.core import events as e
from raftlab.core.machine import Machine
from raftlab.core.model import CRASHED, PAUSED, REMOVED
from raftlab.core.quorum import lease_age_us, lease_length_us
from raftlab.core.widths import cells
from raftlab.language import listed, tr, tr_as
from raftlab.scene.reach import config_of, groups, reached, runs, share_of
from raftlab.scene.sheet import Box, Rows

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator

    from raftlab.core.model import Cluster, Node
    from raftlab.scene.picture import Picture
    from raftlab.trace import Timeline

_DOWN: Final = tr_as("node", "down")
_NONE: Final = tr_as("value", "none")
_NO_LEASE: Final = Box(tr("no lease"), "muted")
_STOPPED: Final = {CRASHED: _DOWN, PAUSED: tr("paused")}
_COLUMNS: Final = {"remembers": (tr("term on disk"), tr("vote on disk"), tr("log on disk"))}
"""In these tables, each column has a heading. The heading in `KINDS` belongs to the first column."""


class Table(Struct, frozen=True):
    """A table of one of the `KINDS`, about the keys, nodes or clients in `names`.

    If a client gets no answer within `timeout_us`, its row shows a timeout.
    A full timer bar shows the time `full_us`. If `full_us` is 0, a full bar shows the longest election timeout.
    A table with `comes_later` would give away an answer, so it appears only when the step has a verdict.
    """

    kind: str
    names: tuple[str, ...]
    timeout_us: int | None = None
    full_us: int = 0
    comes_later: bool = False

    def repeats(self, picture: Picture) -> bool:
        """Return whether the picture already shows all that the table says."""
        return self.kind == "hears" and bool(picture.on_map)

    def rows(self, timeline: Timeline, position: int, *, heading: bool = False) -> Rows:
        """Return the rows of the table after the event at `position`."""
        title, make = KINDS[self.kind]
        names = [tr("you") if it == "you" else it for it in self.names]
        if self.kind == "round-trips":  # A name such as "n1 in Paris" has a translation.
            names = [tr(it) for it in self.names]
        elif self.kind == "clients":  # The same name in two rows would look like two clients.
            names = ["" if it in names[:row] else it for row, it in enumerate(names)]
        elif self.kind == "values":  # The row continues with "n1: 2".
            names = [tr("{key} on", key=it) for it in self.names]
        elif self.kind == "sessions":  # The table of the clients has a row with the client's name.
            names = [tr("last applied request of {client}", client=it) for it in names]
        elif self.kind == "remembers" and not heading:
            names = [tr("disk of {node}:", node=it) for it in names]
        elif self.kind == "clocks" and heading:
            names = [*(tr("{node}'s clock", node=it) for it in names), tr("lease ends")]
        elif self.kind == "clocks":
            names.append(tr_as("lease", "limit"))
        rows = [(Box(name), *row) for name, row in zip(names, make(self, timeline, position), strict=True)]
        if self.kind in _IN_ONE_ROW and (not heading or self.kind == "commits"):  # Commit indexes have no bars.
            parts = (it.text if it is _NO_LEASE else f"{name.text.partition(' ')[0]}: {it.text}" for name, it in rows)
            numbers = Box("  ".join(dict.fromkeys(parts)), "strong")
            rows = [(numbers,) if heading else (Box(_IN_ONE_ROW[self.kind]), numbers)]
        elif self.kind == "clocks" and rows[0][1] is _NO_LEASE:
            rows = [(Box(tr("{node} has no lease.", node=self.names[0])),)]
        titles = (title.format(nodes=listed(self.names)), *_COLUMNS.get(self.kind, ()))
        return ((), tuple(Box(it, "muted") for it in titles), *rows) if heading else tuple(rows)


def _values(table: Table, timeline: Timeline, position: int) -> Iterator[tuple[Box, ...]]:
    for key in table.names:
        yield _on_each_node(timeline.state(position), key, Machine.value)


def _sessions(table: Table, timeline: Timeline, position: int) -> Iterator[tuple[Box, ...]]:
    def last_request(machine: Machine, client: str) -> str:
        last = machine.last_result(client)
        return _NONE if last is None else f"#{last.sequence}"

    def with_result(machine: Machine, client: str) -> str:
        last, request = machine.last_result(client), last_request(machine, client)
        if last is None or last.answer is None or last.outcome != "ok":
            return request
        return tr("{request} (result {result})", request=request, result=last.answer)

    cluster = timeline.state(position)
    for client in table.names:
        (whole,) = _on_each_node(cluster, client, with_result)
        (short,) = _on_each_node(cluster, client, last_request)
        yield (Box(whole.text, whole.look, short_text=short.text),)


def of_each_node(
    cluster: Cluster, name: str, read: Callable[[Machine, str], str | None] = Machine.value
) -> dict[str, str]:
    """Return what `read` finds for `name` on each node. By default, this is the value of the key `name`."""
    nodes = (node for node in cluster.nodes.values() if node.status is not REMOVED)
    return {it.name: _DOWN if it.status is CRASHED else read(it.machine, name) or _NONE for it in nodes}


def _on_each_node(cluster: Cluster, name: str, read: Callable[[Machine, str], str | None]) -> tuple[Box, ...]:
    found = [f"{node}: {text}" for node, text in of_each_node(cluster, name, read).items()]
    width = 14 if len(found) < 5 else 8
    return (Box("  ".join(text + " " * (width - cells(text)) for text in found).rstrip(), "strong"),)


def _commits(table: Table, timeline: Timeline, position: int) -> Iterator[tuple[Box, ...]]:
    for node in map(timeline.state(position).nodes.get, table.names):
        text = _NONE if node is None else _DOWN if node.status is CRASHED else str(node.commit_index)
        yield (Box(text, "strong"),)


def _remembers(table: Table, timeline: Timeline, position: int) -> Iterator[tuple[Box, ...]]:
    for node in map(timeline.state(position).nodes.get, table.names):
        if node is None:
            yield (Box(_NONE, "muted"),)
            continue
        term, vote = (node.disk.term, node.disk.vote) if node.disk else (node.current_term, node.voted_for)
        saved = tr("saved entries: {saved} of {count}", saved=node.durable_index, count=node.log.last_index)
        yield (
            Box(tr("term {term}", term=term), "strong"),
            Box(tr("voted for {node}", node=vote) if vote else tr("no vote"), "strong"),
            Box(saved if node.log.last_index else tr("empty log"), "strong"),
        )


def _voters(table: Table, timeline: Timeline, position: int) -> Iterator[tuple[Box, ...]]:
    cluster = timeline.state(position)
    for name in table.names:
        node = cluster.nodes.get(name)
        if node is None or not node.config.voters:
            yield (Box(tr("has no list of voters"), "muted"),)
        elif node.status in (CRASHED, REMOVED):
            yield (Box(_DOWN, "muted"),)
        else:
            lists, near = groups(config_of(cluster, name)), set(reached(cluster, name))
            names = [" ".join(voters) for _, voters in lists]
            shares = [share_of(len(near & set(voters)), len(voters)) for _, voters in lists]
            counts = tr("uses the list ({voters})", voters=names[0])
            reaches = tr("reaches {share} voters", share=shares[0])
            if len(lists) == 2:
                counts = tr("uses old ({old}) + new ({new})", old=names[0], new=names[1])
                reaches = tr("reaches {old} old, {new} new", old=shares[0], new=shares[1])
            yield Box(counts, "strong"), Box(reaches)


def _hears(table: Table, timeline: Timeline, position: int) -> Iterator[tuple[Box, ...]]:
    cluster = timeline.state(position)
    running = [name for name in cluster.nodes if runs(cluster, name)]
    for name in table.names:
        heard = [other for other in running if other != name and not cluster.is_cut(other, name)]
        text = tr("can hear {heard}", heard=listed(heard)) if heard else tr("can hear no node")
        yield (Box(text, "strong") if name in running else Box(tr("doesn't run"), "muted"),)


def _times(
    table: Table, cluster: Cluster, time_us: Callable[[Node], int | None], full_us: int = 1, no_time: str = _NONE
) -> Iterator[tuple[Box, ...]]:
    """Yield a row with a time bar for each node. In a name such as "n1 in Paris", the first word is the node.

    A running node without a time gets the text `no_time`.
    """
    nodes = [cluster.nodes.get(name.partition(" ")[0]) for name in table.names]
    times = [time_us(node) if node and runs(cluster, node.name) else None for node in nodes]
    full_us = max([full_us, *filter(None, times)])
    for node, time in zip(nodes, times, strict=True):
        if node is None or time is None:
            yield (Box(_STOPPED.get(node.status, no_time) if node else _NONE, "muted"),)
        else:
            yield (_time_bar(node, time, full_us),)


def _time_bar(node: Node, time_us: int, full_us: int) -> Box:
    time_ms = round(time_us / 1000)
    return Box(f"{time_ms} ms", "bar", node.current_term, time_us / full_us if time_ms else 0)


def _timers(table: Table, timeline: Timeline, position: int) -> Iterator[tuple[Box, ...]]:
    def left_us(node: Node) -> int | None:
        if isinstance(event, e.TimerFired) and (event.node, event.timer) == (node.name, "election"):
            return 0
        timer = node.timers.get("election") or after_step.nodes[node.name].timers.get("election")
        return None if timer is None else max(0, timer.due_us - cluster.now_us)

    # A beat can stop inside a node's step: the old timer has run out, and the new one starts a few events later.
    cluster, after_step = timeline.state(position), timeline.state(timeline.step_end(position))
    event = timeline.event(position) if position >= 0 else None
    return _times(table, cluster, left_us, table.full_us or cluster.parameters.election_timeout_max_us, tr("no timer"))


def _clocks(table: Table, timeline: Timeline, position: int) -> Iterator[tuple[Box, ...]]:
    """Yield the age of the first node's read lease, as each node's clock measures it. Then yield the limit."""

    def clock_us(at: int, name: str = table.names[0]) -> int:
        node = timeline.state(at).nodes.get(name)
        return node.clock(timeline.time_of(at)) if node else 0

    cluster = timeline.state(position)
    if cluster.nodes[table.names[0]].lease_broken:
        yield from [(_NO_LEASE,)] * (len(table.names) + 1)
        return
    sent_us = clock_us(position) - lease_age_us(cluster.nodes[table.names[0]], cluster)
    # A clock can change its speed, so look up what each clock showed when the heartbeat was sent.
    sent = bisect_left(range(position), sent_us, key=clock_us)
    limit_us = lease_length_us(cluster)
    full_us = limit_us * 3 // 2  # The scale is fixed, so that the limit's bar never shrinks.
    for name in table.names:
        node, age_us = cluster.nodes[name], clock_us(position, name) - clock_us(sent, name)
        # A pause doesn't stop a node's clock.
        yield (Box(_DOWN, "muted") if node.status in (CRASHED, REMOVED) else _time_bar(node, age_us, full_us),)
    yield (Box(f"{round(limit_us / 1000)} ms", "bar", part=limit_us / full_us),)


def _disks(table: Table, timeline: Timeline, position: int) -> Iterator[tuple[Box, ...]]:
    cluster = timeline.state(position)
    return _times(table, cluster, lambda node: disk.fsync_us if (disk := cluster.disk_model(node)) else 0)


def _round_trips(table: Table, timeline: Timeline, position: int) -> Iterator[tuple[Box, ...]]:
    def trip_us(node: Node) -> int | None:
        if leader is None or leader is node:
            return None
        return sum(cluster.link(*way).model.latency_us for way in permutations((leader.name, node.name)))

    cluster = timeline.state(position)
    leader = cluster.leader()
    for name, row in zip(table.names, _times(table, cluster, trip_us), strict=True):
        if leader is None:
            yield (Box(tr("no leader"), "muted"),)
        else:
            yield (Box(tr("leader"), "strong"),) if leader.name == name.partition(" ")[0] else row


def _keys(table: Table, timeline: Timeline, position: int) -> Iterator[tuple[Box, ...]]:
    cluster = timeline.state(position)
    newest = max(cluster.nodes.values(), key=lambda node: node.machine.revision).machine
    for key in table.names:
        found = newest.get(key)
        if found is None:
            yield (Box(tr("no such key"), "muted"),)
            continue
        note = ""
        if found.lease:
            note = tr("lease {lease}: {left}", lease=found.lease, left=_time_left(cluster, found.lease))
        yield Box(f"= {found.value}", "strong"), Box(note)


def _time_left(cluster: Cluster, lease: str) -> str:
    leader = cluster.leader()
    waiting = leader.log.between(leader.last_applied + 1, leader.log.last_index) if leader else ()
    if any(entry.text == f"lease revoke {lease}" for entry in waiting):  # not translated
        return tr("it ends now")
    if leader is None or lease not in leader.leases:
        return tr("no leader counts the time")
    return tr("{seconds:.1f} s left", seconds=max(0, leader.leases[lease] - leader.clock(cluster.now_us)) / 1e6)


class _Request(Struct):
    """A client's request: its first try, its last try, and the answer to the last try."""

    first: e.ClientAsked
    last: e.ClientAsked
    answer: Box | None = None
    answered_us: int = 0


_DONE: Final = {
    "done": tr_as("request", "done"), "else": tr("condition false"), "error": tr("error"),
    "missing": tr("no such key"), "forgotten": tr("result unknown"), "deleted": tr_as("request", "done"),
}  # fmt: skip


def _requests(timeline: Timeline, position: int) -> list[_Request]:
    """Return all requests up to an event, the oldest first."""
    found: dict[tuple[str, int], _Request] = {}
    for event in timeline.events(0, position + 1):
        match event:
            case e.ClientAsked():
                before = found.get((event.client, event.sequence))
                found[event.client, event.sequence] = _Request(before.first if before else event, event)
            case e.ClientAnswered() | e.ReadAnswered() if request := found.get((event.client, event.sequence)):
                # An old leader can report a failure after the new leader has answered a later try. We keep the success.
                if request.answer is None or request.answer.look == "bad":
                    request.answer, request.answered_us = _answer(event), event.at_us
    return list(found.values())


def _answer(event: e.ClientAnswered | e.ReadAnswered) -> Box:
    if isinstance(event, e.ReadAnswered):
        return Box(tr("no such key") if event.value is None else tr("got {value}", value=event.value), "strong")
    if event.outcome == "nobody":
        return Box(tr("{node} isn't running", node=event.node) if event.node else tr("found no leader"), "bad")
    if event.outcome != "ok":
        return Box(tr("result unknown") if event.outcome == "unknown" else tr_as("request", "refused"), "bad")
    return Box(_DONE.get(event.meaning) or tr("got {value}", value=event.answer), "strong")


def _clients(table: Table, timeline: Timeline, position: int) -> Iterator[tuple[Box, ...]]:
    """Yield each client's last request. A client that the table lists twice gets its last two requests."""
    requests = _requests(timeline, position)
    for row, name in enumerate(table.names):
        row_count, rows_above = table.names.count(name), table.names[:row].count(name)
        shown = [it for it in requests if it.first.client == name][-row_count:]
        if rows_above >= len(shown):
            # After "you", people expect a verb.
            text = tr("haven't sent a request yet") if name == "you" else tr("no request yet")
            yield (Box(tr("no second request yet") if rows_above == 1 else text, "muted"),)
            continue
        request = shown[rows_above]
        command = tr("read {key}", key=request.last.text) if request.last.reads else request.last.text
        if request.last.at_us > request.first.at_us:
            command = tr("{command} again", command=command)
        result = _result(request, timeline.time_of(position), table.timeout_us)
        yield Box(f"{command} → {request.last.node}" if request.last.node else command), result


def _result(request: _Request, now_us: int, timeout_us: int | None) -> Box:
    """Return what the client knows about a request, and how long it has waited for this."""
    answer = request.answer
    took_us = (request.answered_us if answer else now_us) - request.first.at_us
    if timeout_us is not None and took_us >= timeout_us:
        answer, took_us = Box(tr("timeout"), "bad"), timeout_us
    took_ms = took_us // 1000
    if answer is None:
        return Box(tr("no answer for {time} ms", time=took_ms) if took_ms > 0 else tr("no answer yet"))
    if took_ms > 0:
        return Box(tr("{result} ({time} ms)", result=answer.text, time=took_ms), answer.look)
    return Box(tr("{result} (at once)", result=answer.text), answer.look)


_IN_ONE_ROW: Final = {
    "timers": tr("time left"), "disks": tr("disks"), "round-trips": tr("round trips"), "commits": tr("commit index"),
    "clocks": tr("time since the heartbeat"),
}  # fmt: skip
"""On a small screen, each of these tables becomes one row of numbers without bars."""
KINDS: Final = {
    "timers": (tr("The time until each election timer runs out"), _timers),
    "clocks": (tr("The age of the lease"), _clocks),
    "disks": (tr("The time that each disk needs for an fsync"), _disks),
    "round-trips": (tr("The time from the leader to each node and back"), _round_trips),
    "values": (tr("The value on each node"), _values),
    "commits": (tr("The commit index of {nodes}"), _commits),
    "remembers": (tr("node"), _remembers),
    "keys": (tr("The newest value in the cluster"), _keys),
    "sessions": (tr("What each node remembers"), _sessions),
    "voters": (tr("The list of voters on {nodes}"), _voters),
    "lists": (tr("The list of voters on {nodes}"), _voters),
    "hears": (tr("The working links of {nodes}"), _hears),
    "clients": (tr("What the clients know"), _clients),
}
"""This maps a table's name in lesson.yaml to its heading and to the function that makes its rows."""
