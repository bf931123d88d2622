"""Write a scenario as YAML, in the form in which people write it. `read_scenario` reads it back.

Reading and writing use the same tables of keys. This module decides the order of the keys, and which keys it leaves
out. If a scenario contains something that YAML has no key for, an assertion fails, because that is a bug in raftlab.
"""

# not translated: the strings are YAML

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from operator import ne

from msgspec import NODEFAULT, Struct
from msgspec.structs import astuple, fields

from raftlab.core.commands import AnyCommand, SetParameters
from raftlab.core.errors import ScenarioError
from raftlab.core.events import InitialState
from raftlab.core.model import Entry, LinkModel, Parameters, Scheduled, Workload
from raftlab.core.scenario import Scenario, numbered_nodes
from raftlab.core.settings import PRESETS
from raftlab.documents.commands import COMMANDS, word_of
from raftlab.documents.kinds import CLOCK_RATE, write_duration, write_list, write_mapping, write_text
from raftlab.documents.links import Links
from raftlab.documents.scenario import WORKLOAD, read_scenario
from raftlab.documents.settings import DISK, LINK, PARAMETERS, PRESET, Setting
from raftlab.documents.story import write_line


def write_scenario(scenario: Scenario) -> str:
    """Return the YAML of a scenario. `read_scenario` turns this YAML back into an equal scenario.

    Raises:
        AssertionError: A file can't express a part of the scenario, such as an entry that names its client.
    """
    text = "".join(f"{line}\n" for line in _lines(scenario))
    try:
        back = read_scenario(text, scenario.name, scenario.name)
    except ScenarioError as problem:
        raise AssertionError(f"raftlab can't read the scenario that it wrote: {problem}\n{text}") from problem
    assert back == scenario, f"a scenario file can't contain all of {scenario}; they read back as {back}"
    return text


def _lines(scenario: Scenario) -> Iterator[str]:
    if scenario.title != scenario.name:
        yield f"title: {write_text(scenario.title)}"
    if scenario.topic:
        yield f"topic: {write_text(scenario.topic)}"
    if scenario.teaches:
        yield f"teaches: {write_text(scenario.teaches)}"
    if scenario.notes:
        yield f"notes: {write_text(scenario.notes)}"
    numbered = numbered_nodes(len(scenario.nodes))
    yield f"nodes: {len(numbered) if scenario.nodes == numbered else write_list(scenario.nodes)}"
    if scenario.learners:
        yield f"learners: {write_list(scenario.learners)}"
    yield f"seed: {scenario.seed}"
    yield from _surroundings(scenario)
    if scenario.off:
        yield f"off: {write_list(scenario.off)}"
    if scenario.end_us is not None:
        yield f"until: {write_duration(scenario.end_us)}"
    loads = [_workload(load, number) for number, load in enumerate(scenario.workloads, 1)]
    if len(loads) == 1:
        yield f"workload: {loads[0]}"
    elif loads:
        yield "workloads:"
        yield from (f"  - {load}" for load in loads)
    if scenario.script:
        yield "script:"
        yield from (f"  - {item}" for item in _script(scenario.script))
    if scenario.histories:
        yield "histories:"
        yield from (f"  {write_text(name)}: {_history(it)}" for name, it in scenario.histories.items())
    if scenario.without:
        yield f"without: {scenario.without}"
    for key, lines in (("beats", scenario.beats), ("beats_without", scenario.beats_without)):
        if lines:
            yield f"{key}:"
            yield from (f"  - {write_line(line)}" for line in lines)


# -- Settings -------------------------------------------------------------------------------------------------------


def _surroundings(scenario: Scenario) -> Iterator[str]:
    """Yield the lines about parameters, links, clocks and disks."""
    changed = _parameters(scenario.parameters)
    if changed:
        yield f"parameters: {write_mapping(changed)}"
    disk = scenario.parameters.disk_model
    link = _changed(LINK, scenario.link, LinkModel())
    if link:
        yield f"link: {write_mapping(link)}"
    if scenario.links:
        yield "links:"
        yield from (f"  - {item}" for item in _links(scenario.links, scenario.link))
    if scenario.clocks:
        rates = {write_text(name): CLOCK_RATE.write(ppm) for name, ppm in scenario.clocks.items()}
        yield f"clocks: {write_mapping(rates)}"
    if scenario.disks:
        models = {
            write_text(name): write_mapping(_changed(DISK, model, disk)) for name, model in scenario.disks.items()
        }
        yield f"disks: {write_mapping(models)}"


def _changed(words: Mapping[str, Setting], value: Struct, base: Struct) -> dict[str, str]:
    """Return the YAML keys and values for the settings in which `value` differs from `base`."""
    found: dict[str, str] = {}
    for word, setting in words.items():
        values = [getattr(value, field) for field in setting.fields]
        if values != [getattr(base, field) for field in setting.fields]:
            found[word] = setting.write(values)
    return found


def _parameters(value: Parameters) -> dict[str, str]:
    """Return the settings that differ from the defaults.

    If a preset needs fewer changes, use that preset as the base.
    """
    bases = {"": Parameters(), **PRESETS}
    nearest = min(bases, key=lambda name: sum(map(ne, astuple(value), astuple(bases[name]))))
    changed = _changed(PARAMETERS, value, bases[nearest])
    return {PRESET: nearest, **changed} if nearest else changed


def _links(links: Links, base: LinkModel) -> Iterator[str]:
    """Yield one line for each link that has its own settings. Two directions with equal settings share a line."""
    done: set[tuple[str, str]] = set()
    for source, ways in links.items():
        for target, model in ways.items():
            if (source, target) not in done:
                both = links.get(target, {}).get(source) == model
                done |= {(source, target), (target, source)} if both else {(source, target)}
                ends = {"from": write_text(source), "to": write_text(target)} | ({"both": "true"} if both else {})
                yield write_mapping({**ends, **_changed(LINK, model, base)})


# -- Clients and histories ------------------------------------------------------------------------------------------


def _workload(load: Workload, number: int) -> str:
    # Write `text` even if it has the default value, because it says what the client does.
    usual = {it.name: it.default for it in fields(load)} | {"text": NODEFAULT, "client": f"c{number}"}
    return write_mapping(
        {
            word: setting.write([getattr(load, setting.fields[0])])
            for word, setting in WORKLOAD.items()
            if getattr(load, setting.fields[0]) != usual[setting.fields[0]]
        }
    )


def _history(history: InitialState) -> str:
    found = {"term": str(history.term)}
    if history.vote is not None:
        found["vote"] = write_text(history.vote)
    found["log"] = f"[{', '.join(_entry(entry) for entry in history.log)}]"
    return write_mapping(found)


def _entry(entry: Entry) -> str:
    if entry.kind != "normal":
        return f"[{entry.term}, {write_text(entry.kind)}, {write_text(entry.text)}]"
    return f"[{entry.term}, {write_text(entry.text)}]" if entry.text else str(entry.term)


# -- Commands -------------------------------------------------------------------------------------------------------


def _script(script: Sequence[Scheduled]) -> Iterator[str]:
    for it in script:
        yield write_mapping({"at": write_duration(it.at_us), word_of(it.command): _command(it.command)})


def _command(command: AnyCommand) -> str:
    """Return the YAML that follows a command's name, such as `n1` in `crash: n1`."""
    syntax = COMMANDS[word_of(command)]
    if isinstance(command, SetParameters):
        return _set(command)
    assert syntax is not None
    usual = {it.name: it.default for it in fields(command)}
    given: dict[str, str] = {}
    for word, setting in syntax.words.items():
        value = getattr(command, setting.fields[0])
        if usual[setting.fields[0]] is NODEFAULT or value != usual[setting.fields[0]]:
            given[word] = setting.write([value])
    first = next(iter(syntax.words), "")
    if list(given) == [first] and (syntax.has_short_form or len(syntax.words) == 1):
        return given[first]
    return write_mapping(given) if given else ""


def _set(command: SetParameters) -> str:
    """Return the YAML that follows `set:`. For a range, the command must have both the minimum and the maximum."""
    values = command.values
    words = {word: it for word, it in PARAMETERS.items() if all(field in values for field in it.fields)}
    return write_mapping({word: it.write([values[field] for field in it.fields]) for word, it in words.items()})
