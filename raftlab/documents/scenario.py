"""Read scenarios from YAML. docs/scenarios.md lists all keys.

    title: A leader crashes
    topic: first steps
    teaches: The leader crashes, and the others elect a new one. No committed entry is lost.
    nodes: 5                       # or a list of names
    seed: 3
    parameters: {preset: etcd, election-timeout: 500ms, heartbeat-interval: 50ms}
    link: {latency: 10ms, jitter: 5ms}
    workload: {every: 200ms, text: "x={n}"}
    until: 6s
    script:
      - {at: 2s, crash: leader}
      - {at: 4s, restart: n1}
    histories:                     # terms and logs at the start; a number is the term of an entry
      n1: {term: 6, log: [1, 1, 1, 4, 4, 5, 5, 6, 6, 6]}

A command can name a node as `leader`, `follower-1`, `follower-2`, `crashed-1` and so on. Such a name means the node
that has this role when the command runs. The numbers follow the order of `nodes`.
"""

from __future__ import annotations

import re
from typing import Any, Final

from msgspec.structs import replace

from raftlab.core.commands import ChangeMembers, SetParameters
from raftlab.core.errors import ScenarioError
from raftlab.core.events import InitialState
from raftlab.core.model import DiskModel, Entry, LinkModel, Parameters, Scheduled, Workload
from raftlab.core.operations import wrong_key
from raftlab.core.rulebook import VARIANT_IDS
from raftlab.core.scenario import MOST_NODES, TOPICS, Scenario, is_alias, numbered_nodes
from raftlab.documents import settings
from raftlab.documents.commands import COMMANDS, CONSISTENCY, read_commands
from raftlab.documents.kinds import CLOCK_RATE, SOME_TIME, TEXT, TIME
from raftlab.documents.links import known_node, read_links
from raftlab.documents.story import read_story
from raftlab.documents.yaml_reader import Document, Reader
from raftlab.language import shown, tr

_NAME = re.compile(r"[A-Za-z][A-Za-z0-9_-]*")

KEYS: Final = (
    "title", "topic", "teaches", "nodes", "learners", "needs-odd", "seed", "parameters", "disk", "disks", "link",
    "regions", "wan", "links", "clocks", "workload", "workloads", "until", "off", "script", "histories",
    "beats", "without", "beats_without", "notes",
)  # fmt: skip

WORKLOAD: Final[dict[str, settings.Setting]] = {
    "every": settings.Setting(SOME_TIME, "every_us"),
    "text": settings.Setting(TEXT, "text"),
    "start": settings.Setting(TIME, "start_us"),
    "client": settings.Setting(TEXT, "client"),
    "reads": settings.Setting(CONSISTENCY, "reads"),
    "retry": settings.Setting(SOME_TIME, "retry_us"),
    "node": settings.Setting(TEXT, "node"),
}
"""This table maps the keys of a `workload` to the fields of core.clients.Workload."""


def read_scenario(text: str, name: str, file: str) -> Scenario:
    """Return the scenario that a file's text describes.

    Raises:
        ScenarioError: The file has mistakes. The message gives the line and column of each, and says what to do.
    """
    document = Document(text, file, ScenarioError)
    reader = document.reader()
    scenario = read_fields(reader, name)
    document.finish()
    return scenario


def read_fields(reader: Reader, name: str) -> Scenario:
    """Return the scenario that `reader` describes. The scenario can be part of a larger document, such as a lesson."""
    fields = reader.fields((), KEYS)
    nodes = _nodes(fields["nodes"]) if "nodes" in fields else Scenario().nodes
    learners = _learners(fields["learners"], nodes) if "learners" in fields else ()
    voters = len(nodes) - len(learners)
    if "needs-odd" in fields and fields["needs-odd"].boolean() and voters % 2 == 0:
        fields.get("nodes", fields["needs-odd"]).wrong(
            tr("this scenario needs an odd number of voters, not {voters}", voters=voters)
        )
    parameters = settings.read_parameters(fields.get("parameters"), Parameters(), fields.get("disk"))
    link = settings.read_model(fields["link"], settings.LINK, LinkModel()) if "link" in fields else LinkModel()
    if "beats_without" in fields and "without" not in fields:
        reader.wrong(tr("`beats_without` needs the key `without`. Add this key, and name the rule to turn off"))
    loads = [fields["workload"]] if "workload" in fields else []
    if "workloads" in fields:
        loads += fields["workloads"].items()
    return Scenario(
        name=name,
        title=tr(fields["title"].text()) if "title" in fields else name,
        teaches=tr(fields["teaches"].text()) if "teaches" in fields else "",
        notes=tr(fields["notes"].text()) if "notes" in fields else "",
        nodes=nodes,
        seed=fields["seed"].integer(0) if "seed" in fields else 1,
        parameters=parameters,
        link=link,
        histories=_histories(fields["histories"], nodes) if "histories" in fields else {},
        script=_script(fields["script"], nodes, parameters) if "script" in fields else (),
        workloads=tuple(_workload(load, number, nodes) for number, load in enumerate(loads, 1)),
        end_us=fields["until"].duration() if "until" in fields else None,
        off=_off(fields["off"]) if "off" in fields else (),
        learners=learners,
        links=read_links(fields, nodes, link),
        clocks=_clocks(fields["clocks"], nodes) if "clocks" in fields else {},
        disks=_disks(fields["disks"], nodes, parameters.disk_model) if "disks" in fields else {},
        topic=fields["topic"].choice(TOPICS) if "topic" in fields else "",
        beats=read_story(fields["beats"]) if "beats" in fields else (),
        without=fields["without"].choice(VARIANT_IDS) if "without" in fields else "",
        beats_without=read_story(fields["beats_without"]) if "beats_without" in fields else (),
    )


# -- Nodes and their settings -------------------------------------------------------------------------------------


def _nodes(reader: Reader) -> tuple[str, ...]:
    if not reader.is_list:
        count = reader.integer(1, MOST_NODES)
        reader.stop_if_wrong()  # Without the nodes, every node name in the file would look like a mistake.
        return numbered_nodes(count)
    names = reader.texts()
    for item in reader.items():
        if not _NAME.fullmatch(item.text()) or is_alias(item.text()):
            item.wrong(tr("{text!r} can't be the name of a node: write a name such as n1", text=item.text()))
    if len(set(names)) != len(names):
        reader.wrong(tr("two nodes have the same name: rename one of them"))
    if not 1 <= len(names) <= MOST_NODES:
        reader.wrong(
            tr("a cluster can have 1 to {most_nodes} nodes, not {count}", most_nodes=MOST_NODES, count=len(names))
        )
    return names


def _learners(reader: Reader, nodes: tuple[str, ...]) -> tuple[str, ...]:
    names = reader.texts()
    for item in reader.items():
        known_node(item, nodes)
    if len(set(names)) != len(names):
        reader.wrong(tr("this list names a learner twice. Name each learner only once"))
    if set(nodes) <= set(names):
        reader.wrong(tr("all nodes are learners, so nobody can vote: remove at least one node from this list"))
    return names


def _by_node(reader: Reader, nodes: tuple[str, ...]) -> dict[str, Reader]:
    """Return the values of a mapping whose keys are node names. Record a mistake for each unknown node."""
    pairs = reader.pairs()
    return {name: value for name, value in pairs.items() if known_node(value.key or value, nodes)}


def _clocks(reader: Reader, nodes: tuple[str, ...]) -> dict[str, int]:
    return {name: CLOCK_RATE.read(value) for name, value in _by_node(reader, nodes).items()}


def _disks(reader: Reader, nodes: tuple[str, ...], base: DiskModel) -> dict[str, DiskModel]:
    return {name: settings.read_model(value, settings.DISK, base) for name, value in _by_node(reader, nodes).items()}


def _off(reader: Reader) -> tuple[str, ...]:
    names = reader.texts()
    for item in reader.items():
        wrong = settings.wrong_variant(item.text())
        if wrong:
            item.wrong(wrong)
    if len(set(names)) != len(names):
        reader.wrong(tr("this list names a variant twice. Name each variant only once"))
    return names


# -- Clients and commands -----------------------------------------------------------------------------------------


def _workload(reader: Reader, number: int, nodes: tuple[str, ...]) -> Workload:
    fields = reader.fields(("every",), [word for word in WORKLOAD if word != "every"])
    if "node" in fields:
        # `node: leader` is not allowed. A client without a `node` already asks the current leader each time.
        known_node(fields["node"], nodes)
    every = fields["every"].text() if "every" in fields else ""
    if every.isdecimal() and len(every) < 4 and int(every):  # With `every: 5`, the author hardly means 5 microseconds.
        fields["every"].wrong(
            tr("a number without a unit means microseconds. Write {every}s, {every}ms or {every}us", every=every)
        )
    given: dict[str, Any] = {"every_us": 1_000_000, "client": f"c{number}", **settings.read_words(fields, WORKLOAD)}
    if "reads" in fields and "text" not in fields:
        fields["reads"].wrong(tr("this client needs a key to read. Name the key with `text`, such as `text: x`"))
    elif "reads" in fields and wrong_key(given["text"].replace("{n}", "1")):
        fields["text"].wrong(shown(wrong_key(given["text"])))
    return Workload(**given)


def _script(reader: Reader, nodes: tuple[str, ...], parameters: Parameters) -> tuple[Scheduled, ...]:
    script: list[tuple[Reader, Scheduled]] = []
    for item in reader.items():
        fields = item.fields(("at",), COMMANDS)
        at_us = fields.pop("at").duration() if "at" in fields else 0
        script += [(item, Scheduled(at_us, command)) for command in read_commands(fields, item)]
    # A command can depend on nodes or parameters from earlier commands.
    # So check the commands in the order of their times.
    known = nodes
    for item, scheduled in sorted(script, key=lambda pair: pair[1].at_us):
        check_names(item, scheduled, known)
        command = scheduled.command
        if isinstance(command, ChangeMembers):
            known = tuple(dict.fromkeys((*known, *command.voters, *command.learners)))
        elif isinstance(command, SetParameters):
            parameters = replace(parameters, **command.values)
            for _, message in settings.conflicts(parameters):
                item.wrong(message)
        if len(known) > MOST_NODES:
            item.wrong(
                tr(
                    "a cluster can have at most {most_nodes} nodes, including removed nodes. This cluster has {count}",
                    most_nodes=MOST_NODES,
                    count=len(known),
                )
            )
    return tuple(scheduled for _, scheduled in script)


def check_names(at: Reader, scheduled: Scheduled, nodes: tuple[str, ...]) -> None:
    """Record a mistake for each unknown node in a command. Only a membership change can name new nodes."""
    for name in sorted(set(scheduled.command.needed_nodes())):
        if name not in nodes and not is_alias(name):
            at.wrong(
                tr(
                    "there is no node {name!r}. You can write {nodes}, leader, follower-1 ...",
                    name=name,
                    nodes=", ".join(nodes),
                )
            )


# -- Terms and logs at the start ----------------------------------------------------------------------------------


def _histories(reader: Reader, nodes: tuple[str, ...]) -> dict[str, InitialState]:
    histories: dict[str, InitialState] = {}
    for name, value in _by_node(reader, nodes).items():
        fields = value.fields(("log",), ("term", "vote"))
        items = fields["log"].items() if "log" in fields else []
        log = tuple(_entry(index, item) for index, item in enumerate(items, 1))
        terms = [entry.term for entry in log]
        if terms != sorted(terms):
            fields["log"].wrong(tr("the terms in a log can't decrease: sort the entries by term"))
        last = terms[-1] if terms else 0
        term = fields["term"].integer(0) if "term" in fields else last
        if term < last:
            fields["term"].wrong(
                tr(
                    "{name} has an entry from term {last}, so its own term can't be {term}: write {last} or more",
                    name=name,
                    last=last,
                    term=term,
                )
            )
        histories[name] = InitialState(term, fields["vote"].text() if "vote" in fields else None, log)
    return histories


def _entry(index: int, reader: Reader) -> Entry:
    """Read an entry: a term, [term, text] or [term, kind, text]. The kind is normal, noop or config."""
    if not reader.is_list:
        return Entry(index, reader.integer(1))
    parts = reader.items()
    if len(parts) not in (2, 3):
        reader.wrong(tr("write an entry in one of three forms: only its term, [term, text] or [term, kind, text]"))
        return Entry(index, 1)
    kind = parts[1].choice(("normal", "noop", "config")) if len(parts) == 3 else "normal"
    text = parts[-1].text()
    if kind == "config" and not re.match(r"voters [\w,-]+( |$)", text):
        parts[-1].wrong(tr('write a configuration as "voters n1,n2 learners n3", not {text!r}', text=text))
    return Entry(index, parts[0].integer(1), kind, text)
