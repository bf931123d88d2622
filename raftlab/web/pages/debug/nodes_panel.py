"""The debug page's panel "Nodes". Its table has a column for each node."""

from __future__ import annotations

from collections.abc import Sequence

from raftlab.core.model import UNKNOWN
from raftlab.language import tr
from raftlab.session.debug.loaded_run import LoadedRun
from raftlab.session.debug.shown_state import state_before
from raftlab.view.node_words import log_words, node_facts, unknown_fields, without_guesses
from raftlab.web.elements import Child, Element, tag
from raftlab.web.pages.debug.cursor import Cursor


def nodes_panel(cursor: Cursor) -> Child:
    """Return the state of all nodes, and mark what the selected event has changed."""
    run, now = cursor.run, cursor.selection.view
    before, moment = state_before(now, run.diagnosed), cursor.selection.scene.reason
    header = now.timeline.header
    nodes = dict(sorted(without_guesses(now.cluster, header).nodes.items()))
    if not nodes:
        return tag("p.muted", tr("There is no node yet."))
    facts = {name: node_facts(it, now.now_us, now.cluster) for name, it in nodes.items()}
    old = {name: node_facts(it, now.now_us, before) for name, it in without_guesses(before, header).nodes.items()}

    def cell(name: str, field: str) -> Child:
        value, was = facts[name].get(field, ""), old.get(name, {}).get(field, "")
        is_unknown = field in unknown_fields(nodes[name])
        words = tag("span.muted", tr("unknown")) if is_unknown else value or "–"
        # If nothing replaces an old value, such as the role of a node that is down, it would look current.
        if value == was or not (value or is_unknown):
            return words
        return (tag("del", was), " → " if was else "", tag("ins", words))

    fullest_first = sorted(facts.values(), key=len, reverse=True)
    fields = dict.fromkeys(field for it in fullest_first for field in it)
    rows = [[field, *(cell(name, field) for name in nodes)] for field in fields if field != "id"]
    # A process with a copy of another node's data has another ID than the cluster expects.
    label = tr("ID in the member list") if header.is_etcd_log else "id"
    # Side by side, the long IDs would not fit.
    ids = "id" in fields and table([["", label], *([name, tag("code", cell(name, "id"))] for name in nodes)])
    if any(len(it.log) for it in nodes.values()):
        rows.append([tr("log, newest first"), *([tag("p", line) for line in log_words(it)] for it in nodes.values())])
    when: Child = tr("The table shows this moment: {when}", when=moment)
    if run.has_lines or run.timeline.origin(0):  # The run comes from log files, which leave out many values.
        when = tr("The table shows the last known values at this moment: {when}", when=moment)
        if any(it.log.last_index is not UNKNOWN for it in nodes.values()) and not header.is_own_raft:
            note = tr(
                "While a node has a leader, the files don't mention every new entry. "
                "So the node's last entry is often unknown."
            )
            when = when, tag("br"), note
        rows.insert(0, [tr("last event"), *(_last_event(run, it, now.position) for it in nodes)])
    return tag("p.muted", when), tag("div.scrolls", table([["", *nodes], *rows]), ids, tabindex=0)


def _last_event(run: LoadedRun, node: str, position: int) -> str:
    """Return the time of a node's last event up to `position`, or its number if the trace has no times."""
    found = run.last_event_of(node, position)
    if found is None:
        return "–"
    return f"{found:,}" if run.timeline.header.unit == "step" else run.time_of(found)


def table(rows: Sequence[Sequence[Child]]) -> Element:
    """Return a table. Its first row and its first column are headings."""
    body = (tag("tr", tag("th", name, scope="row"), (tag("td", it) for it in cells)) for name, *cells in rows[1:])
    return tag("table", tag("tr", (tag("th", it, scope="col") for it in rows[0])), body)
