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

    This data is from a cluster that ran before the files begin. So the empty nodes have run before, too.
    """
    win = next((it for it in signs if it.name == "leads"), None)
    if not win or any(it.name == "wrong-id" for it in signs):
        return set()
    first_starts = {it.node: it for it in reversed(signs) if it.name == "started"}
    empty = {node for node, it in first_starts.items() if it.has_no_data and it.position < win.position}
    lists = [it.voters for it in signs if it.name == "voters" and it.node == win.node and it.position < win.position]
    voters = lists[-1] if lists and win.node in empty else ()
    # A new cluster begins with one committed entry for each voter. A node alone can only raise its term.
    with_data = (
        it for it in first_starts.values() if it.node in voters and it.commit > len(voters) and not it.restored
    )
    return empty if any(_joins_for_the_first_time(signs, it, empty) for it in with_data) else set()


def _joins_for_the_first_time(signs: list[Sign], start: Sign, leaders: set[str]) -> bool:
    """Return whether the node follows one of these leaders after this start, and has had no connection before."""
    has_met = any(it.name == "connected" and it.peer == start.node and it.position < start.position for it in signs)
    return not has_met and any(it.name == "follows" and it.node == start.node and it.peer in leaders for it in signs)


def wipes_with_new_id(signs: list[Sign]) -> list[Sign]:
    """Return a "wiped" event for each node that starts without data in another cluster, and so has a new ID.

    Only `with_lasting_names` shows that such a node has run before. So it must have changed these signs.
    """
    known = {it.position for it in signs if it.name == "wiped"}
    refusals = [it for it in signs if it.name == "other-cluster"]
    restored = {it.node for it in signs if it.restored}  # The old nodes also refuse a node that joins these nodes.

    def is_refused(wipe: Sign) -> bool:
        return any(wipe.node in (it.node, it.peer) and 0 <= it.at_us - wipe.at_us < START_TIME for it in refusals)

    def was_added(wipe: Sign) -> bool:
        follows = (it for it in signs if it.name == "follows" and it.node == wipe.node)
        return any(it.peer in restored and 0 <= it.at_us - wipe.at_us < START_TIME for it in follows)

    new = (it for it in wipes(signs) if it.position not in known and it.had_data)
    return [it for it in new if is_refused(it) and not was_added(it)]
