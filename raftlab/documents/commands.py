"""The commands in scenarios and lessons: `crash: n1`, `partition: [[n1, n2], [n3, n4, n5]]`, `heal:`.

The table COMMANDS defines how each command is written. Reading and writing both use it. Many commands have a short form
that leaves out the first key: `crash: n1` means `crash: {node: n1}`. If a client's command names no `node`, it goes to
the leader.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import Any, Final

from msgspec import NODEFAULT, Struct
from msgspec.structs import fields as fields_of

from raftlab.core import commands as c
from raftlab.core.operations import wrong_key
from raftlab.core.scenario import is_alias
from raftlab.documents import kinds
from raftlab.documents.settings import DISK, LINK, PARAMETERS, Setting, read_words
from raftlab.documents.yaml_reader import Reader
from raftlab.language import shown, tr

CONSISTENCY: Final = kinds.choice("linearizable", "serializable")
"""A linearizable read sees all writes that ended before it began. A serializable read can return an old value."""

_TIMERS: Final = kinds.choice("election", "heartbeat", "quorum", "transfer", "batch", "lease")


class Syntax(Struct, frozen=True):
    """Describes the YAML syntax of one command.

    `words` has the keys of the command's mapping. With `has_short_form`, `crash: n1` means `crash: {node: n1}`.
    A command with one key has only the short form. `check` looks for more mistakes after the command is read.
    """

    command: type[Any]
    words: dict[str, Setting]
    has_short_form: bool = True
    check: Callable[[Mapping[str, Reader], Any], None] | None = None

    def required(self) -> list[str]:
        """Return the keys that can't be left out."""
        needed = {it.name for it in fields_of(self.command) if it.default is NODEFAULT}
        return [word for word, setting in self.words.items() if setting.fields[0] in needed]

    def read(self, reader: Reader) -> list[c.AnyCommand]:
        """Return the command in a list, or an empty list if a needed key is missing."""
        if not self.words:
            if not reader.is_null:
                reader.wrong(tr("{path!r} can't have a value: write nothing after the colon", path=reader.path))
            return [self.command()]
        if len(self.words) == 1 or (self.has_short_form and not reader.is_mapping):
            given: Mapping[str, Reader] = {next(iter(self.words)): reader}
        else:
            required = self.required()
            given = reader.fields(required, [word for word in self.words if word not in required])
            if any(word not in given for word in required):
                return []
        command = self.command(**read_words(given, self.words))
        if self.check is not None:
            self.check(given, command)
        return [command]


def _check_link(given: Mapping[str, Reader], command: c.SetLink) -> None:
    if command.source == command.target:
        given["to"].wrong(
            tr("a link can't lead from {source} to itself: name two different nodes", source=command.source)
        )


def _check_read(given: Mapping[str, Reader], command: c.Read) -> None:
    if wrong := wrong_key(command.key):
        given["key"].wrong(shown(wrong))


def _check_members(given: Mapping[str, Reader], command: c.ChangeMembers) -> None:
    names = [*command.voters, *command.learners]
    at = given["voters"]
    if not command.voters and at.is_list:
        at.wrong(tr("a cluster needs voters: name at least one"))
    for name in sorted({name for name in names if names.count(name) > 1}):
        at.wrong(tr("{name!r} is here twice. Name each node once", name=name))
    for name in names:
        if is_alias(name):
            at.wrong(tr("{name!r} can't be used here: write the name of a node, such as n1", name=name))


_NODE: Final = {"node": Setting(kinds.TEXT, "node")}
_CLIENT: Final = {"client": Setting(kinds.TEXT, "client")}

COMMANDS: Final[dict[str, Syntax | None]] = {
    "propose": Syntax(
        c.Propose,
        {"text": Setting(kinds.TEXT, "text"), **_NODE, **_CLIENT, "retry": Setting(kinds.SOME_TIME, "retry_us")},
    ),
    "read": Syntax(
        c.Read,
        {"key": Setting(kinds.TEXT, "key"), **_NODE, "consistency": Setting(CONSISTENCY, "consistency"), **_CLIENT},
        check=_check_read,
    ),
    "crash": Syntax(
        c.Crash, {**_NODE, "lose": Setting(kinds.count(), "lose"), "never-ran": Setting(kinds.BOOLEAN, "never_ran")}
    ),
    "restart": Syntax(c.Restart, _NODE),
    "pause": Syntax(c.Pause, _NODE),
    "resume": Syntax(c.Resume, _NODE),
    "remove": Syntax(c.Remove, _NODE),
    "partition": Syntax(c.Partition, {"groups": Setting(kinds.GROUPS, "groups")}),
    "heal": Syntax(c.Heal, {}),
    "link": Syntax(
        c.SetLink,
        {
            "from": Setting(kinds.TEXT, "source"),
            "to": Setting(kinds.TEXT, "target"),
            "both": Setting(kinds.BOOLEAN, "both"),
            "cut": Setting(kinds.BOOLEAN, "cut"),
            **LINK,
        },
        has_short_form=False,
        check=_check_link,
    ),
    "timer": Syntax(
        c.SetTimer,
        {**_NODE, "after": Setting(kinds.TIME, "after_us"), "timer": Setting(_TIMERS, "timer")},
        has_short_form=False,
    ),
    "set": None,
    "transfer": Syntax(c.TransferLeadership, {"to": Setting(kinds.TEXT, "target")}),
    "members": Syntax(
        c.ChangeMembers,
        {
            "voters": Setting(kinds.NODES, "voters"),
            "learners": Setting(kinds.NODES, "learners"),
            "mode": Setting(kinds.choice("joint", "single"), "mode"),
            "leave": Setting(kinds.choice("auto", "explicit"), "leave"),
        },
        check=_check_members,
    ),
    "leave-joint": Syntax(c.LeaveJoint, {}),
    "snapshot": Syntax(c.TakeSnapshot, _NODE),
    "clock": Syntax(c.SetClock, {**_NODE, "rate": Setting(kinds.CLOCK_RATE, "rate_ppm")}, has_short_form=False),
    "disk": Syntax(c.SetDisk, {**_NODE, **DISK}, has_short_form=False),
    "stall": Syntax(c.StallDisk, {**_NODE, "for": Setting(kinds.TIME, "for_us")}, has_short_form=False),
    "watch": Syntax(c.Watch, {"key": Setting(kinds.TEXT, "key"), **_NODE, **_CLIENT}),
    "keep-alive": Syntax(c.KeepAlive, {"lease": Setting(kinds.TEXT, "lease")}),
    "drop": Syntax(c.DropMessage, {"flight": Setting(kinds.count(), "flight")}),
    "duplicate": Syntax(c.DuplicateMessage, {"flight": Setting(kinds.count(), "flight")}),
}
"""This table maps each command's name to its syntax. `set` has its own code, in `_set`.

`drop` and `duplicate` name a message by the position of the event that sent it. That position changes with the seed.
"""

WORDS: Final[dict[type[Any], str]] = {
    syntax.command: word for word, syntax in COMMANDS.items() if syntax is not None
} | {c.SetParameters: "set"}
"""This table maps each command's class to its name in YAML."""


def word_of(command: c.AnyCommand) -> str:
    """Return a command's name in YAML, such as "crash"."""
    return WORDS[type(command)]


def read_commands(fields: dict[str, Reader], at: Reader) -> list[c.AnyCommand]:
    """Return a list with the one command that `fields` describes. After a mistake, the list can be empty."""
    words = [name for name in fields if name in COMMANDS]
    if not words:
        at.wrong(tr("the command is missing: write one of {commands}", commands=", ".join(COMMANDS)))
        return []
    if len(words) > 1:
        at.wrong(
            tr("there are {count} commands here ({words}): keep only one", count=len(words), words=", ".join(words))
        )
        return []
    syntax = COMMANDS[words[0]]
    return _set(fields[words[0]]) if syntax is None else syntax.read(fields[words[0]])


def _set(reader: Reader) -> list[c.AnyCommand]:
    values = read_words(reader.fields((), PARAMETERS), PARAMETERS)
    if "config_on" in values:  # If `config-on` changed during a run, a node could skip a configuration in its log.
        reader.wrong(tr("`config-on` can't change during a run. Set it in `parameters`"))
    return [c.SetParameters(values)] if values else []
