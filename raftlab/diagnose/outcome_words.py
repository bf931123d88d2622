"""Say whether the trouble of a finding has ended, and when."""

from __future__ import annotations

from collections.abc import Collection

from raftlab.diagnose.case import Case
from raftlab.diagnose.evidence import Evidence
from raftlab.diagnose.filling import fill
from raftlab.diagnose.outcome import State, is_rebuilt, later_start, undoing
from raftlab.diagnose.signs import Sign
from raftlab.language import sentences, tr


def how_it_ended(known: Evidence, case: Case) -> str:
    """Return sentences that say if the trouble of one case has ended."""
    if case.is_back:
        return ""  # A step or the effect already says it.
    if start := case.marks.get("own_id"):
        time = known.time(known.history.began_us(start))
        return tr("At {time}, {node} restarts with its own ID.", time=time, node=case.node)
    if other := case.marks.get("other_error"):
        text = tr("At {time}, {node} fails with another error.")
        return fill(text, {"time": known.time(other.at_us), "node": other.node})
    if (other := case.marks.get("other_refusal")) and not known.outcomes[case].works_again:
        text = tr("At {time}, {node}'s certificate is refused for another reason.")
        return fill(text, {"time": known.time(other.at_us), "node": case.node})
    return _proven_end(known, [case]) if known.outcomes[case].works_again else how_all_ended(known, [case])


def how_all_ended(known: Evidence, cases: list[Case]) -> str:
    """Return sentences about the later starts and the end of the trouble. All cases have ended alike."""
    outcomes = [known.outcomes[it] for it in cases]
    if outcomes[-1].state is State.RECONNECTED:
        text = tr(
            "At {time}, connections to {nodes} work again. "
            "Perhaps this trouble has ended, but the files end too soon to prove it."
        )
        time = known.time(max(it.sign.at_us for it in outcomes if it.sign))
        return fill(text, {"time": time, "nodes": sorted({node for it in outcomes for node in it.nodes})})
    starts = [start for it in cases if (start := later_start(it, known.outcomes[it]))]
    if not starts and not outcomes[-1].works_again:
        return _no_end(known, cases) if outcomes[-1].state is State.NO_SIGN_OF_AN_END else ""
    nodes = {it.node for it in starts}.union(*(it.nodes for it in outcomes if not it.works_again))
    if starts and all(it.kind == "already-running" and it.is_back and not it.has("exits") for it in cases):
        time = known.time(max(it.marks["back"].at_us for it in cases))
        return fill(tr("By {time}, {nodes} are no longer blocked."), {"time": time, "nodes": sorted(nodes)})
    # `undone_flags` already reports these starts. A process logs its flags a little before its start.
    undone = (it for case in cases for it in undoing(case))
    reported = {known.history.first("started", it.node, it.sign.at_us) for it in undone}
    unreported = [it for it in starts if it not in reported]
    nodes -= {it.node for it in reported if it}.difference(it.node for it in unreported)
    last = max(unreported or starts, key=lambda it: it.at_us, default=None)
    later = _later_starts(known, last, nodes) if last and nodes else ""
    if outcomes[-1].works_again:
        works_at = known.time(max(it.sign.at_us for it in outcomes if it.sign))
        is_same_time = last and len(nodes) > 1 and known.time(known.history.began_us(last)) == works_at
        return sentences("" if is_same_time else later, _proven_end(known, cases))
    has_ended = known.each_case_has_ended() or all(it.has("exits") and it.is_back and is_rebuilt(it) for it in cases)
    doubt = "" if has_ended else tr("raftlab can't tell whether that ended the trouble.")
    return sentences(later, _removal(known, cases[-1], starts[-1]), doubt)


def undone_flags(known: Evidence, cases: list[Case]) -> str:
    """Return a sentence for each start that undoes a change of flags from just before these cases."""
    starts: dict[tuple[str, str], set[str]] = {}
    for change in sorted((it for case in cases for it in undoing(case)), key=lambda it: it.sign.at_us):
        starts.setdefault((known.time(change.sign.at_us), change.node), set()).add(change.quoted_flag)
    text = tr("At {time}, {node} restarts with its earlier <flags:value|values> of {flags}.")
    values = ({"time": time, "node": node, "flags": sorted(flags)} for (time, node), flags in starts.items())
    return sentences(*(fill(text, it) for it in values))


def _no_end(known: Evidence, cases: list[Case]) -> str:
    """Say that the trouble goes on. If its nodes are down, name them, because the other nodes can still work."""
    nodes = sorted({node for it in cases for node in it.nodes})
    if nodes and set(nodes) <= set(known.ending.down):
        return fill(tr("raftlab found no sign that {nodes} <nodes:works|work> again."), {"nodes": nodes})
    return tr("raftlab found no sign that this trouble has ended.")


def _proven_end(known: Evidence, cases: list[Case]) -> str:
    """Return a sentence that says when the nodes of these cases work again."""
    outcomes = [known.outcomes[it] for it in cases]
    time = known.time(max(it.sign.at_us for it in outcomes if it.sign))
    text = tr("At {time}, {nodes} <nodes:works|work> with other nodes again.")
    is_alone = cases[-1].clusters.was_alone or known.voters == {cases[-1].node}
    if cases[-1].first.name == "search" or is_alone:  # No node has returned to the others.
        text = tr("At {time}, the cluster has a leader again.")
    elif cases[-1].kind == "swapped":
        text = tr("At {time}, {nodes} work again, each with its own ID.")
    return fill(text, {"time": time, "nodes": sorted({node for it in outcomes for node in it.nodes})})


def _later_starts(known: Evidence, last: Sign, nodes: Collection[str]) -> str:
    one = tr("Later, at {time}, {node} starts again.")
    if last.restored:
        one = tr("Later, at {time}, {node} starts from a restored snapshot.")
    several = tr("By {time}, {nodes} have started again.")
    values = {"node": last.node, "nodes": sorted(nodes), "time": known.time(known.history.began_us(last))}
    return fill(several if len(nodes) > 1 else one, values)


def _removal(known: Evidence, case: Case, start: Sign) -> str:
    """Return a sentence if the node that forced a new cluster is removed after this start of another node."""
    removal = known.history.first("removed", case.node, start.at_us) if case.kind == "forced-new-cluster" else None
    voters = known.history.voters(start.node)
    if not (removal and start.node in voters and case.node not in voters):
        return ""
    text = tr("At {time}, somebody removes {removed} from {node}'s cluster.")
    return fill(text, {"node": start.node, "removed": case.node, "time": known.time(removal.at_us)})
