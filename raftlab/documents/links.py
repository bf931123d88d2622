"""Read the settings of single network links: first those between regions, then the exceptions in `links`.

    regions: {eu: [n1, n2], us: [n3, n4], asia: [n5]}
    wan:                              # between regions; inside a region, `link` applies
      eu-us: {latency: 40ms, jitter: 5ms}
      eu-asia: {latency: 110ms}
      us-asia: {latency: 80ms}
    links:                            # exceptions; without `both`, only one direction
      - {from: n1, to: n5, both: true, loss: 2%}

If an item of `links` leaves out a setting, the value comes from `wan` or from the scenario's `link`.
"""

from __future__ import annotations

from itertools import combinations

from msgspec.structs import replace

from raftlab.core.model import LinkModel
from raftlab.documents.settings import LINK, read_model, read_words
from raftlab.documents.yaml_reader import Reader
from raftlab.language import tr

Links = dict[str, dict[str, LinkModel]]


def read_links(fields: dict[str, Reader], nodes: tuple[str, ...], base: LinkModel) -> Links:
    """Return the links that `regions`, `wan` and `links` describe, as `{source: {target: model}}`."""
    links: Links = {}
    if "regions" in fields:
        _read_wan(fields, nodes, base, links)
    elif "wan" in fields:
        (fields["wan"].key or fields["wan"]).wrong(
            tr("`wan` needs regions: list the nodes of each region under `regions`")
        )
    for item in fields["links"].items() if "links" in fields else ():
        _read_exception(item, nodes, base, links)
    return links


def _read_exception(item: Reader, nodes: tuple[str, ...], base: LinkModel, links: Links) -> None:
    given = item.fields(("from", "to"), ("both", *LINK))
    if "from" not in given or "to" not in given:
        return
    source, target = (known_node(given[word], nodes) for word in ("from", "to"))
    if source is None or target is None:
        return
    if source == target:
        given["to"].wrong(tr("a link can't lead from {source} to itself: name two different nodes", source=source))
        return
    changed = read_words(given, LINK)
    ways = [(source, target)]
    if "both" in given and given["both"].boolean():
        ways.append((target, source))
    for one, other in ways:
        model = links.get(one, {}).get(other, base)
        links.setdefault(one, {})[other] = replace(model, **changed)


def known_node(reader: Reader, nodes: tuple[str, ...]) -> str | None:
    """Return the node name that `reader` contains. If there is no such node, record a mistake and return None."""
    name = reader.text()
    if name in nodes:
        return name
    reader.wrong(tr("there is no node {name!r}. The nodes are {nodes}", name=name, nodes=", ".join(nodes)))
    return None


def _read_wan(fields: dict[str, Reader], nodes: tuple[str, ...], base: LinkModel, links: Links) -> None:
    regions = _read_regions(fields["regions"], nodes)
    pairs = list(combinations(regions, 2))
    names = {"-".join(ends): pair for pair in pairs for ends in (pair, pair[::-1])}
    wan = fields["wan"].pairs() if "wan" in fields else {}
    found: dict[tuple[str, str], LinkModel] = {}
    for name, value in wan.items():
        at = value.key or value
        pair = names.get(name)
        if pair is None:
            known = ", ".join("-".join(pair) for pair in pairs)
            at.wrong(
                tr("{name!r} is not a pair of regions: write one of {known}", name=name, known=known)
                if known
                else tr("{name!r} is not a pair of regions: there is only one region", name=name)
            )
        elif pair in found:
            at.wrong(
                tr(
                    "the links between {one} and {other} are defined twice. Keep only one definition",
                    one=pair[0],
                    other=pair[1],
                )
            )
        else:
            found[pair] = read_model(value, LINK, base)
    missing = ["-".join(pair) for pair in pairs if pair not in found]
    if missing and len(wan) == len(found):  # After a wrong name, don't also report that its pair is missing.
        at = fields.get("wan", fields["regions"])
        at.wrong(
            tr(
                "`wan` has no links for {pairs}: add them. For example, write {pair}: {{latency: 40ms}}",
                pairs=", ".join(missing),
                pair=missing[0],
            )
        )
    for (one, other), model in found.items():
        for a in regions[one]:
            for b in regions[other]:
                links.setdefault(a, {})[b] = model
                links.setdefault(b, {})[a] = model


def _read_regions(reader: Reader, nodes: tuple[str, ...]) -> dict[str, list[str]]:
    regions: dict[str, list[str]] = {}
    place: dict[str, str] = {}
    for region, value in reader.pairs().items():
        regions[region] = []
        for item in value.items():
            name = known_node(item, nodes)
            if name is None:
                continue
            if name in place:
                item.wrong(
                    tr(
                        "{name} is already in the region {place}: keep it in only one region",
                        name=name,
                        place=place[name],
                    )
                )
                continue
            place[name] = region
            regions[region].append(name)
    missing = [name for name in nodes if name not in place]
    if missing:
        reader.wrong(tr("every node needs a region: add {missing} to a region", missing=", ".join(missing)))
    return regions
