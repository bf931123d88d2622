"""Work out which nodes start without data, although they have run before."""

from __future__ import annotations

from msgspec.structs import replace

from raftlab.diagnose.signs import Sign
from raftlab.diagnose.windows import START_TIME


def wipes(signs: list[Sign]) -> list[Sign]:
    """Return a "wiped" event for each start without data, but only if the node has run before."""
    had_data, ran, found = set(), set(), []
    for sign in signs:
        if sign.name in ("follows", "leads"):
            had_data.add(sign.node)
        elif sign.name == "connection-broke":
            ran |= {sign.node, sign.peer}
        elif sign.name == "started" and sign.has_no_data and sign.node in had_data | ran:
            found.append(replace(sign, name="wiped", term=None, had_data=sign.node in had_data))
    return found


def wipes_with_new_id(signs: list[Sign]) -> list[Sign]:
    """Return a "wiped" event for each node that starts without data in another cluster, and so has a new ID.

    Only `with_lasting_names` shows that such a node has run before. So it must have changed these signs.
    """
    known = {it.position for it in signs if it.name == "wiped"}
    refusals = [it for it in signs if it.name == "other-cluster"]

    def is_refused(wipe: Sign) -> bool:
        return any(wipe.node in (it.node, it.peer) and 0 <= it.at_us - wipe.at_us < START_TIME for it in refusals)

    return [it for it in wipes(signs) if it.position not in known and it.had_data and is_refused(it)]
