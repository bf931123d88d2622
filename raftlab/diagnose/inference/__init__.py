"""Work out five signs that no single log line shows.

- "new-leader" means that a node becomes the leader. `peer` is the previous leader, if the files name it.
- "down" is a period in which a process doesn't run.
- "own-cluster" is a period in which a node has left its cluster, and has formed a new one.
- "search" is a period in which a node knows no leader and asks for votes.
- "wiped" means that a node which ran before starts without data.
"""

from __future__ import annotations

from collections import defaultdict
from operator import attrgetter

from raftlab.diagnose.history import ClusterHistory
from raftlab.diagnose.inference.elections import new_leaders, searches
from raftlab.diagnose.inference.node_names import with_lasting_names
from raftlab.diagnose.inference.own_clusters import is_beside_the_old_cluster, is_in_own_cluster, own_clusters
from raftlab.diagnose.inference.planned_ends import final_shutdown, misses_a_cluster, without_effects_of_removals
from raftlab.diagnose.inference.stops import downs, peer_is_down
from raftlab.diagnose.inference.wipes import wipes, wipes_with_new_id
from raftlab.diagnose.signs import Sign
from raftlab.diagnose.windows import SLACK
from raftlab.trace import Timeline


def infer_history(timeline: Timeline, signs: list[Sign], *, simulated: bool) -> ClusterHistory:
    """Return a history with these signs and the inferred ones. This can change the nodes' names in `signs`."""
    signs = with_lasting_names(timeline, _in_order(without_effects_of_removals(signs) + wipes(signs)))
    signs = _in_order(signs + wipes_with_new_id(signs))
    history = _with_inferred_signs(ClusterHistory(timeline, signs, final_shutdown(signs), simulated=simulated))
    if misses_a_cluster(history):  # Only a history knows the clusters. This one lacks all signs after its shutdown.
        return _with_inferred_signs(ClusterHistory(timeline, signs, None, simulated=simulated))
    return history


def _with_inferred_signs(history: ClusterHistory) -> ClusterHistory:
    own = defaultdict(list)
    for sign in history.before_the_shutdown():
        own[sign.node].append(sign)
    history.add(own_clusters(history))
    history.hide("voters", lambda it: is_in_own_cluster(history, it))
    history.add(new_leaders(history))
    # A simulated node can crash before it has done anything else.
    early = sorted({it.node for it in history.all("ended")}.difference(history.files)) if history.simulated else []
    history.add([it for node in (*history.files, *early) for it in downs(history, node, own[node])])
    history.add([it for node in history.files for it in searches(own[node])])
    for name in ("lost-majority", "no-space", "search", "unreachable"):  # The finding about the own cluster names them.
        history.hide(name, lambda it: is_beside_the_old_cluster(history, it))
    # If the node then returns with its old ID, nobody needs to start the process of the other cluster again.
    history.hide("down", lambda it: is_in_own_cluster(history, it) and history.newest_name(it.node) != it.node)
    joined = {node for it in history.all("own-cluster") for node in it.voters if node != it.node}
    history.hide("down", lambda it: it.node in joined and is_beside_the_old_cluster(history, it))
    for failure in ("unreachable", "connection-broke"):
        history.hide(failure, lambda it: peer_is_down(history, it))
    history.hide("no-space", lambda it: _is_old_alarm(history, it))
    return history


def _is_old_alarm(history: ClusterHistory, alarm: Sign) -> bool:
    """Return whether a starting node only repeats an alarm that somebody removed before this start."""
    start = history.start_that_repeats(alarm)
    if not (start and (removed := history.last("alarm-removed", end_us=start.at_us))):
        return False
    line = history.last("line", alarm.node, end_us=start.at_us - SLACK)
    has_missed_it = line is not None and line.at_us < removed.at_us
    return has_missed_it or not history.first("no-space", start_us=removed.at_us + SLACK, end_us=start.at_us)


def _in_order(signs: list[Sign]) -> list[Sign]:
    return sorted(signs, key=attrgetter("position"))
