"""A board on which the learner edits each computer's etcd.conf, and then starts etcd with empty data folders."""

from __future__ import annotations

from itertools import zip_longest
from pathlib import Path
from typing import Self

from msgspec.structs import replace

from raftlab.boards.board import Board, Key
from raftlab.core.errors import CommandError
from raftlab.documents import Reader
from raftlab.lab.config_check import check
from raftlab.lab.config_file import Address, ConfigFile, Line, read_config
from raftlab.language import sentences, tr, tr_as
from raftlab.scene.sheet import Box, Sheet
from raftlab.scene.words import first_sentence_and_rest, list_or_count


class EtcdConf(Board, frozen=True):
    """One etcd.conf for each IP address. In lesson.yaml, write `etcd-conf: {10.0.0.1: TEXT}`.

    The `file` of each configuration is its computer's IP address. `shown` is the index of the visible file.
    `tried` is true if the learner has started etcd and has changed no line since then.
    """

    configs: tuple[ConfigFile, ...]
    shown: int = 0
    cursor: int = 0
    tried: bool = False

    moves = ("set", "comment", "start")
    looks = ("up", "down", "left", "right", "line")

    @classmethod
    def read(cls, reader: Reader, folder: Path) -> Self:
        configs = tuple(read_config(text.text(), host) for host, text in reader.pairs().items())
        if not configs or not all(it.lines for it in configs):
            reader.wrong(tr("each computer needs a file with settings, such as `10.0.0.1: ETCD_NAME=n1`"))
        return cls(configs)

    def sheet(self) -> Sheet:
        config, cursor = self.configs[self.shown], 0
        rows: list[tuple[Box, ...]] = []
        moves: list[str] = []
        for number, line in enumerate(config.lines):
            if number == self.cursor:
                cursor = len(rows)
            start = f"{'#' if line.is_comment else ''}{line.name}="
            parts = (start + line.value.replace(",", ",\n" + " " * len(start))).split("\n")
            rows += [(Box(part, "muted" if line.is_comment else "plain"),) for part in parts]
            moves += ["line " + line.name] * len(parts)
        sentence = self._result() if self.tried else tr("This is `/etc/etcd/etcd.conf` on {file}.", file=config.file)
        if len(self.configs) > 1:
            sentence = sentences(
                tr("File {number} of {count}.", number=self.shown + 1, count=len(self.configs)), sentence
            )
        line = config.lines[self.cursor]
        off = tr("The # at the start turns this line off.") if line.is_comment else ""
        reason = tr("Selected line: {explanation}", explanation=sentences(config.explain(line), off))
        return Sheet(sentence, f"▸ {reason}", tuple(rows), cursor, moves=tuple(moves))

    def slide(self, before: Self) -> Sheet:
        config, old = self.configs[self.shown], before.configs[self.shown].lines[self.cursor]
        sentence, reason, lit = self._result() if self.tried else "", "", ""
        if (line := config.lines[self.cursor]) != old:
            (sentence, reason), lit = _change(config.value("name"), old, line), line.name
        elif self.tried and _error(config):
            sentence, reason = first_sentence_and_rest(sentence)
            first_finding = [it.line for it in check([config])[:1] if it.level == "error"]
            lit = next((it.name for it in config.lines if it.number in first_finding), "")
        sheet = self.sheet() if len(self.configs) == 1 else _side_by_side(self.configs)
        cursor = sheet.moves.index("line " + lit) if lit else None
        return Sheet(sentence, reason, sheet.rows, cursor)

    def facts(self) -> dict[str, object]:
        runs = self.tried and not any(map(_error, self.configs))
        clusters = self._clusters() if runs else []
        return {
            "runs": runs,
            "clusters": len(clusters),
            "working": [name for names in clusters for name in names],
            "reachable": all(map(_hears_clients, self.configs)),
        }

    def controls(self) -> list[Key]:
        line = self.configs[self.shown].lines[self.cursor]
        files = [
            Key("left", "left", button=tr("previous file")),
            Key("right", "right", tr("file"), button=tr("next file")),
        ]
        return [
            Key("up", "up", button=tr_as("direction", "up")),
            Key("down", "down", tr_as("cursor", "line"), button=tr_as("direction", "down")),
            *(files if len(self.configs) > 1 else ()),
            Key("e", "set " + line.name, tr("edit"), line.name, text=line.value),
            Key("#", "comment " + line.name, tr("line on/off")),
            Key("r", "start", tr_as("a program", "start")),
        ]

    def move(self, word: str, rest: str) -> list[Self]:
        if word == "start":
            return [replace(self, tried=True)]
        if word in ("up", "down", "left", "right"):
            shown = (self.shown + {"left": -1, "right": 1}.get(word, 0)) % len(self.configs)
            cursor = (self.cursor + {"up": -1, "down": 1}.get(word, 0)) % len(self.configs[shown].lines)
            return [replace(self, shown=shown, cursor=cursor)]
        name, _, value = rest.partition(" ")
        configs, lines = list(self.configs), list(self.configs[self.shown].lines)
        places = [number for number, line in enumerate(lines) if line.name == name]
        if not places:
            raise CommandError(tr("this file has no line with {name!r}", name=name))
        cursor = self.cursor if self.cursor in places else places[-1]
        if word == "line":
            return [replace(self, cursor=cursor)]
        if word == "set":
            lines[cursor] = replace(lines[cursor], value=value.strip(" \"'"), is_comment=False)
        else:
            lines[cursor] = replace(lines[cursor], is_comment=not lines[cursor].is_comment)
        configs[self.shown] = replace(configs[self.shown], lines=tuple(lines))
        return [replace(self, configs=tuple(configs), cursor=cursor, tried=False)]

    def _result(self) -> str:
        """Return sentences that say what happens when etcd starts with these files."""
        for config in self.configs:
            if error := _error(config):
                return sentences(tr("{name} doesn't start.", name=config.value("name")), error)
        clusters = self._clusters()
        results = [
            tr("{names} elect a leader.", names=list_or_count(it))
            if len(it) > 1
            else tr("{name} leads its own cluster.", name=it[0])
            for it in clusters
        ]
        names = [it.value("name") for it in self.configs]
        results += [
            tr("{name} finds no leader.", name=name) for name in names if not any(name in it for it in clusters)
        ]
        return sentences(*results)

    def _clusters(self) -> list[list[str]]:
        """Return the names of the nodes in each cluster that has a majority."""
        clusters = []
        connected = [it for it in self.configs if len(it.nodes()) == 1 or _hears_nodes(it)]
        for config in connected:
            same = [it for it in connected if it.listed() == config.listed()] if len(config.nodes()) > 1 else [config]
            joining = [it for it in same if it.value("initial-cluster-state") == "existing"]
            token = config.value("initial-cluster-token")
            founders = [it for it in same if it not in joining and it.value("initial-cluster-token") == token]
            are_majority = 2 * len(founders) > len(config.nodes())
            if are_majority and founders[0] == config:  # Only the first founder adds the cluster to the list.
                clusters.append([it.value("name") for it in same if it in founders or it in joining])
        return clusters


def _change(node: str, old: Line, new: Line) -> tuple[str, str]:
    """Return the sentence and the reason for a line that has changed."""
    sentence = tr("We change `{name}` on {node}.", name=new.name, node=node)
    if old.value != new.value:
        return sentence, tr("The value was `{old}`. Now it is `{new}`.", old=old.value, new=new.value)
    if new.is_comment:
        return sentence, tr("The # at the start turns this line off.")
    return sentence, tr("Without the # at the start, etcd reads this line.")


def _side_by_side(configs: tuple[ConfigFile, ...]) -> Sheet:
    """Return a table with a column for each file. Each setting has a row with its name, and then its values."""
    files = [{it.name: it.value for it in config.lines if not it.is_comment} for config in configs]
    rows, moves = list[tuple[Box, ...]](), list[str]()
    for name in dict.fromkeys(line.name for config in configs for line in config.lines):
        parts = zip_longest(*(it.get(name, "").split(",") for it in files), fillvalue="")
        values = [tuple(map(Box, it)) for it in parts]
        rows += [(Box(name, "muted"),), *values]
        moves += ["", *["line " + name] * len(values)]
    return Sheet(rows=tuple(rows), moves=tuple(moves))


def _hears(config: ConfigFile, flag: str, address: Address) -> bool:
    return address.host == config.file and any(it.covers(address) for it in config.addresses(flag))


def _hears_clients(config: ConfigFile) -> bool:
    own = Address("http", config.file, "2379")
    return _hears(config, "listen-client-urls", own) and own in config.addresses("advertise-client-urls")


def _hears_nodes(config: ConfigFile) -> bool:
    return any(_hears(config, "listen-peer-urls", it) for it in config.addresses("initial-advertise-peer-urls"))


def _error(config: ConfigFile) -> str:
    """Return why etcd doesn't start on this computer, or "" if it starts."""
    if errors := [it.text for it in check([config]) if it.level == "error"]:
        return errors[0]
    for it in sorted(config.addresses("listen-peer-urls") | config.addresses("listen-client-urls")):
        if not (it.is_local or it.is_any or it.host == config.file):
            text = tr("It can't listen at {host}, because its computer has the address {file}.")
            return text.format(host=it.host, file=config.file)
    return ""
