"""`raftlab state`: print the cluster's state after an event or at a time."""

from __future__ import annotations

from typing import Any, TextIO

import click

from raftlab.cli.help import examples
from raftlab.cli.options import Number, format_option, kind_option, traces_argument
from raftlab.cli.output import json_time, open_to_read, print_json, role_word, say, shown_time, table
from raftlab.cli.summary import broken_line
from raftlab.core.errors import RaftlabError
from raftlab.core.log import UNKNOWN
from raftlab.core.model import CRASHED, LEADER, REMOVED, Cluster, Config, Node
from raftlab.exports.json_ import broken_documents
from raftlab.language import tr, tr_as
from raftlab.session import Opened
from raftlab.session.time_of_day import parse_time
from raftlab.view.node_words import without_guesses
lazy from raftlab.view.message_words import config_text

_MOST_OF_A_LINE = 200
"""Read at most this many characters of a line in `--times`. Otherwise /dev/zero would be one endless line."""
_MOST_ENTRIES = 12
"""The table shows at most this many entries of each log."""
_STATUS = {
    "up": tr_as("status", "up"),
    "crashed": tr_as("field", "down"),
    "paused": tr("paused"),
    "removed": tr("removed"),
}
_HEADINGS = (
    tr("node"),
    tr("status"),
    tr("role"),
    tr("term"),
    tr_as("table", "vote"),
    tr("leader"),
    tr("commit"),
    tr_as("entry", "last"),
    tr("log"),
)


@click.command(epilog=examples("raftlab state n1.log n2.log n3.log --time 2026-11-23T19:50:36.070Z --format json"))
@traces_argument
@click.option(
    "--event",
    "events",
    multiple=True,
    type=Number(),
    metavar="N",
    help=tr("Print the state after this event. You can repeat this option."),
)
@click.option(
    "--time", "times", multiple=True, metavar="T", help=tr("Print the state at this time. You can repeat this option.")
)
@click.option(
    "--times",
    "times_file",
    # Replace invalid bytes, so that their line gets the usual error for an invalid time.
    type=click.File("r", errors="replace"),
    metavar="FILE",
    help=tr("Print the state at the times in FILE. Put each time on its own line."),
)
@click.option("--log", "log", type=Number(0), metavar="N", help=tr("Show only the last N entries of each log."))
@kind_option
@format_option
def command(
    traces: tuple[str, ...],
    events: tuple[int, ...],
    times: tuple[str, ...],
    times_file: TextIO | None,
    log: int | None,
    kind: str | None,
    form: str,
) -> None:
    """Show the state of the cluster after an event or at a time. By default, you see the state at the end."""
    if times_file is not None and (events or times):
        flag = "--event" if events else "--time"
        raise click.UsageError(tr("--times doesn't work with {flag}. Remove one of the two options", flag=flag))
    opened = open_to_read(traces, kind, form)
    timeline = opened.timeline
    if times_file is not None:
        # A file can have very many times, so leave out the logs unless --log asks for them.
        while line := times_file.readline(_MOST_OF_A_LINE):
            if asked := line.strip():
                position = timeline.index_at(parse_time(asked, timeline))
                _print_state(opened, position, log or 0, form, {"asked": asked})
        return
    positions = [_checked(position, len(timeline)) for position in events]
    positions += [timeline.index_at(parse_time(text, timeline)) for text in times]
    if not positions:
        positions = [len(timeline) - 1]
    if form == "json" and len(positions) > 1:
        print_json([document(opened, position, log) for position in positions])
        return
    for position in positions:
        _print_state(opened, position, log, form, {})


def _checked(position: int, length: int) -> int:
    if not length and position != -1:
        raise RaftlabError(tr("the trace has no events"))
    if not -1 <= position < length:
        raise RaftlabError(
            tr(
                "there is no event {position}. The events are 0 to {last}. Use -1 for the state before event 0",
                position=position,
                last=length - 1,
            )
        )
    return position


def _print_state(opened: Opened, position: int, log: int | None, form: str, more: dict[str, Any]) -> None:
    """Print the state after the event with the number `position`. `more` has extra fields for the JSON."""
    found = {**document(opened, position, log), **more}
    if form == "json":
        print_json(found)
    else:
        _print_text(found, opened)


def document(opened: Opened, position: int, log: int | None) -> dict[str, Any]:
    """Return the state after an event as a dict for JSON. With `log`, list only that many entries of each log."""
    timeline = opened.timeline
    cluster = without_guesses(timeline.state(position), timeline.header)
    knows = timeline.header.knows
    found: dict[str, Any] = {"event": position}
    time = json_time(timeline.time_of(position), timeline.header.unit) if position >= 0 else None
    if time is not None:
        found["time"] = time
    found["knows"] = list(knows)
    found["nodes"] = {name: node_document(node, log, knows) for name, node in cluster.nodes.items()}
    if cluster.links or timeline.header.is_simulation:  # Most log files say nothing about links.
        found["links_cut"] = [
            [source, target] for source, ways in cluster.links.items() for target, link in ways.items() if link.cut
        ]
    if "messages" in knows:
        found["in_flight"] = len(cluster.flights)
    if config := _config(cluster):
        found["config"] = config
    found["broken_invariants"] = broken_documents(opened.broken_until(position))
    return found


def node_document(node: Node, log: int | None, knows: tuple[str, ...]) -> dict[str, Any]:
    """Return a node's state as a dict for JSON. Leave out unknown fields, and fields that a crash has erased."""
    running = node.status not in (CRASHED, REMOVED)
    values: dict[str, Any] = {
        "id": UNKNOWN if node.id is None else node.id,
        "status": node.status if node.status is UNKNOWN else node.status.value,
        "role": UNKNOWN if not running or node.role is UNKNOWN else node.role.value,
        "term": node.current_term,
        "vote": node.voted_for,
        "leader": node.leader if running else UNKNOWN,
        "commit": node.commit_index if running else UNKNOWN,
        "applied": node.last_applied if running else UNKNOWN,
        "last_index": node.log.last_index,
        "last_term": node.log.last_term,
    }
    if "entries" in knows and log != 0:
        entries = node.log.tail(len(node.log) if log is None else log)
        values["log"] = [[entry.index, entry.term, entry.kind, entry.text] for entry in entries]
    if node.log.last_index is not UNKNOWN:
        # The log can still have entries that the snapshot covers, because slow followers need them.
        values["snapshot_index"] = node.newest_snapshot_index
    if running and node.role is LEADER and node.progress:
        values["progress"] = {
            peer: {"match": it.match_index, "next": it.next_index, "state": it.state}
            for peer, it in node.progress.items()
        }
    return {name: value for name, value in values.items() if value is not UNKNOWN}


def _config(cluster: Cluster) -> dict[str, Any] | None:
    """Return the leader's membership configuration. Without a leader, use the node with the highest term.

    Avoid the empty configuration of a node that has just joined. Return None if no configuration is known.
    """
    leader = cluster.leader()

    def rank(node: Node) -> tuple[bool, bool, int]:
        return bool(node.config.voters), node is leader, 0 if node.current_term is UNKNOWN else node.current_term

    nodes = sorted((node for node in cluster.nodes.values() if node.config is not UNKNOWN), key=rank)
    if not nodes:
        return None
    config = nodes[-1].config
    return {"voters": list(config.voters), "outgoing": list(config.outgoing), "learners": list(config.learners)}


def _print_text(found: dict[str, Any], opened: Opened) -> None:
    timeline = opened.timeline
    position = found["event"]
    if position < 0:
        say(tr("before any event"))
    else:
        when = shown_time(timeline.time_of(position), timeline.header.unit)
        say(tr("event {position} (last: {last}) · {when}", position=position, last=len(timeline) - 1, when=when))
    rows = [list(_HEADINGS)]
    for name, node in found["nodes"].items():
        last = f"{node['last_index']}:{node.get('last_term', '?')}" if "last_index" in node else ""
        newest = node.get("log", [])[-_MOST_ENTRIES:]
        entries = " ".join(f"{index}:{term}{'' if kind == 'normal' else kind[:1]}" for index, term, kind, _ in newest)
        status, role = _STATUS.get(_word(node, "status"), ""), role_word(_word(node, "role"))
        values = [_word(node, field) for field in ("term", "vote", "leader", "commit")]
        rows.append([name, status, role, *values, last, _log_start(node) + entries])
    say(*table(rows))
    if any(node.get("last_index") or node.get("log") for node in found["nodes"].values()):
        say(tr("`7:2` means entry 7 from term 2. `7:2c` is a membership change, and `7:2n` is an empty entry."))
    if any("last_index" not in node for node in found["nodes"].values()):
        say(tr("The table has only the values and entries that the files show."))
    if "config" in found:
        say(tr("configuration: {config}", config=_members(found["config"])))
    if found.get("links_cut"):
        links = ", ".join(f"{source} -> {target}" for source, target in found["links_cut"])
        say(tr("cut links: {links}", links=links))
    for broken in found["broken_invariants"]:
        say(broken_line(broken))


def _members(config: dict[str, Any]) -> str:
    """Return a text that names the voters and learners. During joint consensus, it names the old voters, too."""
    return config_text(Config(tuple(config["voters"]), tuple(config["outgoing"]), tuple(config["learners"])))


def _log_start(node: dict[str, Any]) -> str:
    """Return the text before a node's entries: "…" if older entries are hidden, or else a note about its snapshot."""
    if len(node.get("log", [])) > _MOST_ENTRIES:
        return "… "
    index = node.get("snapshot_index")
    return tr("[snapshot up to {snapshot_index}] ", snapshot_index=index) if index else ""


def _word(node: dict[str, Any], field: str) -> str:
    if field not in node:
        return ""
    return tr("nobody") if node[field] is None else str(node[field])
