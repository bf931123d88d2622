"""Find the periods in which a node is cut off from the majority."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from raftlab.diagnose.finding import Finding
from raftlab.diagnose.history import ClusterHistory, is_majority
from raftlab.diagnose.periods.period import Period


def cut_off_periods(history: ClusterHistory, findings: Sequence[Finding]) -> Iterator[Period]:
    """Yield the periods in which a finding says that a node was cut off. Log files don't show the network itself."""
    for finding in findings:
        for search in history.all("search", finding.nodes[0]) if finding.kind == "cut-off" else ():
            if search.at_us <= finding.to_us and finding.from_us <= search.end_us:
                yield Period("cut", search.node, search.at_us, search.end_us)


def cut_link_periods(history: ClusterHistory) -> Iterator[Period]:
    """Yield the periods in which a simulated node has no links to a majority."""
    links: set[tuple[str, str]] = set()  # the links that are cut
    since: dict[str, int] = {}
    for sign in (it for it in history.signs if it.name in ("cut", "healed")):
        link, voters = (sign.source, sign.peer), history.voters(at_us=sign.at_us)
        links = links | {link} if sign.name == "cut" else links - {link}
        for node in link:
            reachable = [it for it in voters if links.isdisjoint({(node, it), (it, node)})]
            if not is_majority(reachable, voters):
                since.setdefault(node, sign.at_us)
            elif (from_us := since.pop(node, sign.at_us)) < sign.at_us:
                yield Period("cut", node, from_us, sign.at_us)
    yield from (Period("cut", node, from_us, history.end_us) for node, from_us in since.items())
