"""Build the graph of all states that a small search has visited, and draw it with the run that the search found."""

from __future__ import annotations

from html import escape
from itertools import pairwise
from typing import TYPE_CHECKING, Final

import networkx as nx

from raftlab.language import tr

if TYPE_CHECKING:
    from raftlab.explore import AllRuns, Search

MOST_STATES: Final = 500
_GREY, _RED, _INK = "#8593a3", "#c8321e", "#1c2530"


def state_graph(search: Search) -> nx.DiGraph[int]:
    """Return the known states, each with its `depth`, and all steps between them."""
    graph: nx.DiGraph[int] = nx.DiGraph()
    for state in search.parents:
        graph.add_node(state, depth=len(search.path(state)) - 1)
    for state in search.parents:
        if state != search.found:
            graph.add_edges_from((state, it) for it in search.model.successors(state) if it != state and it in graph)
    return graph


def picture(runs: AllRuns) -> str:
    """Return the graph as SVG. Row n has the states that the search reached after n steps."""
    graph, path = state_graph(runs.search), runs.search.path()
    height = 50 + 18 * len(runs.model.scenario.nodes)
    places, shapes = {}, []
    for depth in range(runs.search.depth + 1):
        row = [state for state in graph if graph.nodes[state]["depth"] == depth]
        y = 120 + depth * height
        places.update({state: (90 + round(720 * (place + 0.5) / len(row)), y) for place, state in enumerate(row)})
        shapes.append(_text(20, y + 5, tr("Step {depth}", depth=depth) if depth else tr("Start")))
        lines = _nodes(runs, path[depth]) if path else []
        shapes += [_text(835, y + 14 - 9 * len(lines) + 18 * place, it, _RED) for place, it in enumerate(lines)]
    downwards = [(one, other) for one, other in graph.edges if places[one][1] < places[other][1]]
    whole, found = (downwards, list(graph), _GREY, 0.6, 3), (list(pairwise(path)), path, _RED, 2.4, 6)
    for steps, states, colour, width, radius in (whole, found):
        line = " ".join("M{} {} L{} {}".format(*places[one], *places[other]) for one, other in steps)
        shapes.append(f'<path d="{line}" stroke="{colour}" stroke-width="{width}" fill="none"/>')
        for state in states:
            (x, y), title = places[state], escape("\n".join(_nodes(runs, state)))
            shapes.append(f'<circle cx="{x}" cy="{y}" r="{radius}" fill="{colour}"><title>{title}</title></circle>')
    shapes.append(_text(20, 30, runs.result().sentences[0]))
    shapes.append(_text(20, 52, tr("A dot is a state of the cluster. A line is a step to a state in the next row.")))
    if path:
        shapes.append(_text(20, 74, tr("The thick red line is the run that the search found."), _RED))
    box = f"0 0 1280 {120 + (runs.search.depth + 1) * height - height // 2}"
    style = 'class="raftlab-graph" font-family="sans-serif" font-size="14"'  # not translated
    begin = f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="{box}" {style}>'
    return "\n".join([begin, '<rect width="100%" height="100%" fill="white"/>', *shapes, "</svg>\n"])


def _nodes(runs: AllRuns, state: int) -> list[str]:
    return [
        tr(
            "{name}: {role}, term {current_term}, vote {vote}, last index {last_index}, commit {commit_index}",
            name=it.name,
            role=tr(it.role.value),
            current_term=it.current_term,
            vote=it.voted_for or "–",
            last_index=it.log.last_index,
            commit_index=it.commit_index,
        )
        for it in runs.model.cluster(state).nodes.values()
    ]


def _text(x: int, y: int, words: str, colour: str = _INK) -> str:
    return f'<text x="{x}" y="{y}" fill="{colour}">{escape(words)}</text>'
