"""Work out which nodes start without data, although they have run before."""

from __future__ import annotations

from msgspec.structs import replace

from raftlab.diagnose.signs import Sign
from raftlab.diagnose.windows import START_TIME


def wipes(signs: list[Sign]) -> list[Sign]:
    """Return a "wiped" event for each start without data, but only if the node has run before."""
    had_data, ran, found = set(), _voters_of_older_data(signs), []
    for sign in signs:
        if sign.name in ("follows", "leads"):
            had_data.add(sign.node)
        elif sign.name == "connection-broke":
            ran |= {sign.node, sign.peer}
        elif sign.name == "started" and sign.has_no_data and sign.node in had_data | ran:
            found.append(replace(sign, name="wiped", term=None, had_data=sign.node in had_data))
    return found


def _voters_of_older_data(signs: list[Sign]) -> set[str]:
    """Return the nodes that begin an empty cluster, if one of its first voters joins later with older data.

    No node has connected to this voter before. So its data is from a cluster that ran before the files begin.
    """
    starts = {it.node: it for it in reversed(signs) if it.name == "started"}
    win = next((it for it in signs if it.name == "leads"), None)
    empty = {node for node, it in starts.items() if win and it.has_no_data and it.position < win.position}
    if not win or win.node not in empty or any(it.name == "wrong-id" for it in signs):
        return set()
    voters = [it.voters for it in signs if it.name == "voters" and it.node == win.node and it.position < win.position]
    for start in (it for it in starts.values() if voters and it.node in voters[-1] and it.position > win.position):
        own = (it for it in signs if start.node in (it.node, it.peer) and it.name in ("connected", "follows"))
        news = {it.name: it for it in reversed([*own])}
        is_first_contact = "follows" in news and all(it.position > start.position for it in news.values())
        if is_first_contact and news["follows"].peer in empty and (start.term or 0) > 1 and not start.restored:
            return empty
    return set()


def wipes_with_new_id(signs: list[Sign]) -> list[Sign]:
    """Return a "wiped" event for each node that starts without data in another cluster, and so has a new ID.

    Only `with_lasting_names` shows that such a node has run before. So it must have changed these signs.
    """
    known = {it.position for it in signs if it.name == "wiped"}
    refusals = [it for it in signs if it.name == "other-cluster"]

    def is_refused(wipe: Sign) -> bool:
        return any(wipe.node in (it.node, it.peer) and 0 <= it.at_us - wipe.at_us < START_TIME for it in refusals)

    return [it for it in wipes(signs) if it.position not in known and it.had_data and is_refused(it)]
