"""Reads the log files of a real cluster. Each line gets a picture of the cluster after that line."""

from __future__ import annotations

import gzip
import json
import re
from datetime import UTC, datetime
from functools import lru_cache
from pathlib import Path
from typing import Final

from msgspec import Struct

from raftlab.core import messages as m
from raftlab.core.events import MessageReceived
from raftlab.core.log import UNKNOWN
from raftlab.core.model import CANDIDATE, CRASHED, LEADER, PRE_CANDIDATE, Cluster
from raftlab.language import tr
from raftlab.scene.acts.director import Flight
from raftlab.scene.picture import Role, Row
from raftlab.trace import Timeline

_ENVELOPE: Final = ("level", "ts", "caller", "logger", "msg")
_WRITTEN_TIME: Final = re.compile(r'"ts":"[\d-]+T([\d:]+\.\d{3})\d*Z"')
_NOISE: Final = ("prober detected", "failed to reach the peer URL")  # not translated
"""etcd repeats these warnings many times. They are left out, because they would hide the lines about Raft."""


class Line(Struct, frozen=True):
    """A line of a log file. `rows` shows the nodes after the line, and `flights` has the message that arrives.

    `name` is "n3:183" for line 183 of n3's file. `time` is the time of day in UTC, such as "19:50:40.213".
    """

    name: str
    time: str
    node: str
    text: str
    rows: tuple[Row, ...] = ()
    flights: tuple[Flight, ...] = ()


@lru_cache(maxsize=8)
def read_lines(files: tuple[Path, ...], end: str) -> tuple[Line, ...]:
    """Return the lines about Raft up to `end`, which is a time of day. Node ids are replaced by node names.

    Raises:
        TraceError: the files aren't the logs of one cluster.
    """
    from raftlab.importers.reading import read  # A late import lets the list of lessons open faster.

    imported, timeline = read(files), Timeline()
    for event in imported.events:
        timeline.append(event)
    texts = {str(file): _texts(file) for file in files}
    ids = {it.id: it.name for it in timeline.state(len(timeline) - 1).nodes.values() if isinstance(it.id, str)}
    cluster, lines = timeline.state(0), dict[str, Line]()
    for event, origin in zip(imported.events[1:], imported.origins[1:], strict=True):
        cluster.fold((event,))
        time = f"{datetime.fromtimestamp(event.at_us / 1e6, UTC):%H:%M:%S.%f}"[:-3]
        if origin is not None and event.node is not None and time <= end:
            name = f"{event.node}:{origin.line}"
            flights = lines[name].flights if name in lines else ()
            if isinstance(event, MessageReceived):
                flights = _flights(event, cluster)
            text = texts[origin.file].get(origin.line, "")
            if written := _WRITTEN_TIME.search(text):  # The importer can change a time, to keep the events in order.
                time = written[1]
            lines[name] = Line(name, time, event.node, _readable(text, ids), _rows(cluster), flights)
    return tuple(it for it in lines.values() if not it.text.startswith(_NOISE))


def _texts(file: Path) -> dict[int, str]:
    data = gzip.decompress(file.read_bytes()) if file.suffix == ".gz" else file.read_bytes()
    return dict(enumerate(data.decode(errors="replace").split("\n"), 1))


def _readable(text: str, ids: dict[str, str]) -> str:
    """Return the line with node names instead of ids. A JSON line loses its standard fields, such as "ts"."""
    try:
        fields = json.loads(text)
        words = " ".join([fields["msg"], *(f"{key}={it}" for key, it in fields.items() if key not in _ENVELOPE)])
    except ValueError, KeyError, TypeError:
        words = text
    words = re.sub(r"\b[0-9a-f]{8,}\b", lambda it: ids.get(it[0], it[0]), words)
    return "".join(it if it.isprintable() else " " for it in words)


def _rows(cluster: Cluster) -> tuple[Row, ...]:
    """Return the nodes for the picture. They have no logs, because log files seldom say where a log ends."""
    terms = {it.name: it.current_term for it in cluster.nodes.values() if it.current_term is not UNKNOWN}
    newest = max((terms.get(it.name, 0) for it in cluster.leaders()), default=0)
    rows = []
    for node in sorted(cluster.nodes.values(), key=lambda it: it.name):
        term = terms.get(node.name)
        role: Role = "candidate" if node.role in (CANDIDATE, PRE_CANDIDATE) else "follower"
        if node.role is LEADER:
            role = "leader" if term == newest else "old"
        is_pre = node.role is PRE_CANDIDATE
        rows.append(Row(node.name, role, "crashed" if node.status is CRASHED else "up", term, is_pre_candidate=is_pre))
    return tuple(rows)


def _flights(event: MessageReceived, cluster: Cluster) -> tuple[Flight, ...]:
    message, node = event.message, cluster.nodes[event.node]
    if message is None or message.term is UNKNOWN or event.sender not in cluster.nodes:
        return ()
    kind, text = "term", tr("term {term}", term=message.term)
    if isinstance(message, m.RequestVote | m.PreVote):
        kind, text = "ask", "?"
    elif isinstance(message, m.RequestVoteReply | m.PreVoteReply):
        kind, text = ("vote", event.sender) if message.granted else ("no", tr("no"))
    return (Flight(kind, event.sender, node.name, text, message.term, back=node.role in (LEADER, CANDIDATE)),)
