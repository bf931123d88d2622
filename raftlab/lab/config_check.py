"""Find mistakes in etcd's configuration files: in one file, and between the files of a cluster.

The checks assume that etcd 3.4 starts for the first time, with an empty data folder. They don't look up host names or
open certificates. So etcd can still refuse a file that passes all checks.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from itertools import permutations
from typing import Final, Literal

from msgspec import Struct

from raftlab.lab.config_file import DISCOVERY, Address, ConfigFile, Line
from raftlab.lab.etcd_settings import settings
from raftlab.language import sentences, tr

Level = Literal["error", "warning", "note"]
_Found = tuple[Level, str, str]
"""A check yields a level, a setting's name and a text. `_finding` replaces names such as <data-dir> in the text."""

_SIDES: Final = (
    ("listen-client-urls", "advertise-client-urls", ""),
    ("listen-peer-urls", "initial-advertise-peer-urls", "peer-"),
)
"""The first row is for clients, the second for other nodes: where etcd listens, what it announces, its TLS prefix."""
_YAML_TEXT: Final = ("str", tr("Write one text value, in quotes."))
_YAML_TYPES: Final = {
    **dict.fromkeys(("count", "number"), ("int", tr("Write a whole number, without quotes or a unit."))),
    "time": ("int", tr("Write the time as a number of nanoseconds.")),
    "switch": ("bool", tr("Write `true` or `false`, without quotes.")),
    "list": ("seq", tr("Write a list, such as `[stderr]`.")),
}
"""Each kind of setting needs this YAML type. The text is the advice for a value with another type."""
_BYTE: Final = r"(25[0-5]|(2[0-4]|1\d|[1-9])?\d)"
_TWO_CLUSTERS: Final = tr("So at their first start, these nodes don't form one cluster.")
_SHARED: Final = {
    "initial-cluster-token": _TWO_CLUSTERS,
    "initial-cluster": _TWO_CLUSTERS,
    "discovery": tr("So perhaps these nodes won't find each other."),
    "heartbeat-interval": tr("Different timer settings can cause unnecessary elections."),
    "election-timeout": tr("Different timer settings can cause unnecessary elections."),
    "quota-backend-bytes": tr("When one node's database is full, the whole cluster refuses new values."),
}
"""All nodes should have the same value for these settings. The text says what happens otherwise."""


class Finding(Struct, frozen=True):
    """A remark about a file. An "error" stops etcd. A "warning" is probably a mistake. A "note" is information."""

    level: Level
    file: str
    line: int | None
    text: str


def check(configs: Sequence[ConfigFile]) -> list[Finding]:
    """Return what is wrong in the files of one cluster, errors first."""
    found, readable = [], []
    for config in configs:
        own = list(_check_lines(config))
        found += own
        if not any(it.level == "error" for it in own):
            readable.append(config)
    for config in readable:
        checks = (_timers, _addresses, _ports, _bootstrap, _risks)
        found += [_finding(config, *it) for find in checks for it in find(config)]
        found += [_finding(config, *it) for it in _between(config, readable)]
    return sorted(found, key=lambda it: ("error", "warning", "note").index(it.level))


def _finding(config: ConfigFile, level: Level, flag: str, text: str) -> Finding:
    line = config.line(flag)
    text = re.sub(f"(?<!`)<({'|'.join(settings())})>", lambda it: f"`{config.spelled(it[1])}`", text)
    return Finding(level, config.file, line.number if line else None, text)


def _check_lines(config: ConfigFile) -> Iterator[Finding]:
    """Check each line alone: its name must be known and not repeated, and etcd must be able to read its value."""
    active = [line for line in config.lines if not line.is_comment]
    last = {line.flag: line.number for line in active}
    for line in active:
        place = config.file, line.number
        if not line.flag:
            # Variables for other programs, such as PATH or ETCDCTL_API, are no mistake.
            is_foreign = re.fullmatch(r"(?!ETC)[A-Z_]+|ETCDCTL_\w+|ETCD_UNSUPPORTED_ARCH", line.name)
            yield Finding("note" if is_foreign else "warning", *place, f"`{line.name}`: {config.explain(line)}")
        elif last[line.flag] != line.number:
            text = tr("Line {last} sets `{name}` again. Remove one of the two lines.")
            yield Finding("warning", *place, text.format(last=last[line.flag], name=line.name))
        elif line.has_open_quote:
            text = tr("This line has no closing quote. Write the whole value and both quotes in one line.")
            yield Finding("error" if _advice_for_value(line, config.is_yaml) else "warning", *place, text)
        elif advice := _advice_for_value(line, config.is_yaml):
            yield Finding("error", *place, sentences(tr("etcd can't read `{name}`.", name=line.name), advice))
        elif " #" in line.value and not config.is_yaml:
            text = tr("systemd reads this comment as part of the value. Move the comment to its own line.")
            yield Finding("warning", *place, text)


def _advice_for_value(line: Line, is_yaml: bool) -> str:
    """Return advice if etcd can't read the value in this line. Otherwise, return ""."""
    setting = settings()[line.flag]
    if line.yaml_type != "str" and (advice := setting.advice_for_number(line.value)):
        return advice
    yaml_type, advice = _YAML_TYPES.get(setting.kind, _YAML_TEXT)
    if setting.kind != "unchecked" and line.yaml_type not in ("", "null", yaml_type):
        return advice
    if is_yaml and setting.kind in ("time", "switch"):
        return ""  # In YAML, a time can be in nanoseconds, and `yes` can mean true. `takes` would refuse both.
    if not line.value or setting.takes(line.value):
        return ""
    return tr("Move the comment to its own line.") if " #" in line.value else setting.advice


def _timers(config: ConfigFile) -> Iterator[_Found]:
    heartbeat, election = config.number("heartbeat-interval"), config.number("election-timeout")
    if heartbeat == 0:
        yield "error", "heartbeat-interval", tr("<heartbeat-interval> must be more than 0.")
    if election < 5 * heartbeat:
        flag = "election-timeout" if config.line("election-timeout") else "heartbeat-interval"
        text = tr("<election-timeout> is {election} ms. It must be at least 5 times <heartbeat-interval>.")
        yield "error", flag, text.format(election=election)
    if election > 50_000:
        yield "error", "election-timeout", tr("<election-timeout> can be at most 50000 ms.")


def _needs_dns(address: Address) -> bool:
    """Return whether the host is a name such as "db1", and not an IP address or "localhost"."""
    is_direct = re.fullmatch(rf"localhost|({_BYTE}\.){{3}}{_BYTE}|\[.*\]", address.host)
    return address.scheme.startswith("http") and not is_direct


def _addresses(config: ConfigFile) -> Iterator[_Found]:
    for listen, advertise, side in _SIDES:
        listens, advertised = config.addresses(listen), config.addresses(advertise)
        has_tls = config.is_on(f"{side}auto-tls") or all(config.line(side + it) for it in ("cert-file", "key-file"))
        if any(it.scheme == "https" for it in listens) and not has_tls:
            text = tr("`https` needs a certificate. Set <{side}cert-file> and <{side}key-file>.", side=side)
            if config.is_yaml:
                text = tr(
                    "`https` needs a certificate. Set `cert-file` and `key-file` in the section "
                    "`{side}transport-security`.",
                    side=side or "client-",
                )
            yield "error", listen, text
        if any(map(_needs_dns, listens)):
            text = tr("<{listen}> can't use this host name. Write a valid IP address or `localhost`.", listen=listen)
            yield "error", listen, text
        elif config.value("proxy") != "off":
            continue  # A proxy is not a node, so its announced addresses don't matter.
        elif listen == "listen-client-urls" and config.line(listen) and not (config.line(advertise) or config.is_yaml):
            text = tr("If you set <{listen}>, you must also set <{advertise}>.", listen=listen, advertise=advertise)
            yield "error", listen, text
        elif any(it.is_any for it in advertised):
            yield "warning", advertise, tr("Other computers can't use this address. Write the node's network address.")
        elif not all(_needs_dns(it) or any(own.covers(it) for own in listens) for it in advertised):
            text = tr("<{advertise}> has an address that is not in <{listen}>. Compare the two settings.")
            yield "warning", advertise, text.format(advertise=advertise, listen=listen)


def _ports(config: ConfigFile) -> Iterator[_Found]:
    for flag, _, _ in _SIDES:
        listens = [it for it in config.addresses(flag) if it.scheme.startswith("http")]
        if any(float(it.port) > 65535 for it in listens):
            yield "error", flag, tr("A port can be at most 65535.")
        if any(one.blocks(other) for one, other in permutations(listens, 2)):
            yield "error", flag, tr("With <{flag}>, etcd opens the same port twice. Remove one address.", flag=flag)
    # Clients can use `http` and `https` on one port. But they can't share a port with nodes in this way.
    clients, peers = (
        [it._replace(scheme=it.scheme.replace("https", "http")) for it in config.addresses(flag)]
        for flag, _, _ in _SIDES
    )
    if any(one.blocks(other) or other.blocks(one) for one in clients for other in peers):
        text = tr(
            "etcd can't use the same port for clients and for other nodes. Use 2379 for clients and 2380 for nodes."
        )
        yield "error", "listen-client-urls", text


def _bootstrap(config: ConfigFile) -> Iterator[_Found]:
    """Check how the node finds the other nodes at its first start: from a list, or with discovery."""
    flag, name, nodes = "initial-cluster", config.value("name"), config.nodes()
    ways = [it for it in (flag, *DISCOVERY) if config.line(it)]
    if len(ways) > 1:
        level: Level = "warning" if ways[1] == "discovery-endpoints" else "error"  # etcd 3.4 ignores this flag.
        text = tr(
            "<{one}> and <{other}> don't work together. Remove one of the two settings.", one=ways[0], other=ways[1]
        )
        yield level, ways[1], text
    if not nodes or config.value("proxy") != "off":
        return
    own = config.addresses("initial-advertise-peer-urls")
    if name not in nodes:
        text = tr("This node is called `{name}`, but <{flag}> has no node with this name.", name=name, flag=flag)
        yield "error", flag, text
    elif nodes[name] != own:
        # A host name and an IP address can mean the same computer, so such a difference is only a warning.
        pairs = [(a, b) for a in own for b in nodes[name] if a.port == b.port]
        unsure = any(_needs_dns(a) or a.covers(b) or _needs_dns(b) for a, b in pairs)
        text = tr(
            "<{flag}> and <initial-advertise-peer-urls> must have the same address for `{name}`.", flag=flag, name=name
        )
        yield "warning" if unsure else "error", flag, text
    if sum(map(len, nodes.values())) > len(config.listed()):
        yield "error", flag, tr("Two nodes in the list have the same address. Give each node its own address.")
    if len({it.is_local for it in config.listed()}) > 1:
        yield "warning", flag, tr("Other computers can't reach a node at localhost. Write the node's network address.")
    if len(nodes) == 1 and not _is_new(config):
        text = tr(
            "With `existing`, the list of nodes must also name the other nodes. Add these nodes, or change "
            "`existing` to `new`."
        )
        yield "error", "initial-cluster-state", text
    if len(nodes) % 2 == 0 and _is_new(config):
        text = tr(
            "This cluster has {count} nodes. A cluster with one node fewer would survive the same number of crashes.",
            count=len(nodes),
        )
        yield "note", flag, text


def _risks(config: ConfigFile) -> Iterator[_Found]:
    if not 0 <= config.number("quota-backend-bytes") <= 8 * 2**30:
        text = tr("etcd recommends at most 8 GiB (8589934592 bytes). This setting allows a larger database.")
        yield "warning", "quota-backend-bytes", text
    if config.is_on("force-new-cluster"):
        text = tr(
            "At each start, this node removes all other nodes from the cluster. Use this setting for only one start."
        )
        yield "warning", "force-new-cluster", text
    if config.value("logger") != "zap" and config.value("log-outputs") not in ("default", "stderr", "stdout"):
        yield "error", "log-outputs", tr("In etcd 3.4, this value works only if <logger> is `zap`.")
    if config.line("config-file"):
        text = tr("etcd ignores all other lines in this file. Check the file that <config-file> names.")
        yield "warning", "config-file", text
    flag = "listen-client-urls"
    if not any(it.is_local or it.is_any for it in config.addresses(flag)):
        yield "note", flag, tr("The node doesn't listen at 127.0.0.1. So `etcdctl` needs `--endpoints`.")
    if any(it.scheme == "http" and not it.is_local for it in config.addresses(flag)):
        yield "note", flag, tr("With `http`, requests cross the network without encryption.")


def _is_new(config: ConfigFile) -> bool:
    return config.value("initial-cluster-state") == "new"


def _between(config: ConfigFile, configs: Sequence[ConfigFile]) -> Iterator[_Found]:
    """Compare one file with all files of the cluster. Some settings must differ, and others must be equal."""
    for flag in ("name", "initial-advertise-peer-urls"):
        first = next(it for it in configs if it.value(flag) == config.value(flag))
        if first.file != config.file:
            text = tr("{file} has the same <{flag}>. Give each node a different value.", file=first.file, flag=flag)
            yield "warning", flag, text
    for flag, effect in _SHARED.items():
        # A node that joins later needs its own `initial-...` and `discovery` settings. So don't compare those.
        group = [it for it in configs if _is_new(it) or not flag.startswith(("initial", "discovery"))]
        values = [it.listed() if flag == "initial-cluster" else it.value(flag) for it in group]
        if config not in group or (flag == "initial-cluster-token" and config.line("discovery")):
            continue  # With discovery, the URL of the discovery service takes the place of the token.
        usual = max(values, key=values.count)
        if values[group.index(config)] != usual:
            text = tr("<{flag}> is different in {other}.", flag=flag, other=group[values.index(usual)].file)
            yield "warning", flag, sentences(text, effect, tr("Use the same value."))
