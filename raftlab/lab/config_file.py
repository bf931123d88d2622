"""Read a configuration file of etcd. It is either YAML, or has lines such as `ETCD_NAME="n1"` for systemd."""

from __future__ import annotations

import re
from collections.abc import Iterator
from contextlib import suppress
from difflib import get_close_matches
from pathlib import Path
from typing import Final, NamedTuple

from msgspec import Struct

from raftlab.core.errors import Located
from raftlab.documents import Document
from raftlab.lab.etcd_settings import TRUE, URL, settings, whole_number
from raftlab.language import sentences, tr

LARGEST_BYTES: Final = 100_000
DISCOVERY: Final = ("discovery", "discovery-srv", "discovery-endpoints")
_TLS: Final = re.compile("(peer-)?(cert-file|key-file|client-cert-auth|trusted-ca-file|auto-tls)")
_GROUPS: Final = {"client-transport-security": "", "peer-transport-security": "peer-"}


class Address(NamedTuple):
    """The parts of a URL."""

    scheme: str
    host: str
    port: str

    @property
    def is_local(self) -> bool:
        """Return whether only programs on the same computer can use this address."""
        return self.host in ("localhost", "[::1]") or self.host.startswith("127.")

    @property
    def is_any(self) -> bool:
        """Return whether the host is a wildcard such as 0.0.0.0, which means all addresses of a computer."""
        return self.host in ("0.0.0.0", "[::]")

    def blocks(self, other: Address) -> bool:
        """Return whether a node that listens here can't also listen at `other`. Port 0 means any free port."""
        return self.covers(other) and not (self.port == "0" and self.scheme.startswith("http"))

    def covers(self, other: Address) -> bool:
        """Return whether a node that listens at this address also gets connections to `other`."""
        hosts = {it.host.replace("localhost", "127.0.0.1") for it in (self, other)}
        return (self.scheme, self.port) == (other.scheme, other.port) and (self.is_any or len(hosts) == 1)


class Line(Struct, frozen=True):
    """A line with a setting. For the `name` ETCD_DATA_DIR, `flag` is "data-dir". For an unknown name, `flag` is ""."""

    number: int
    name: str
    value: str
    flag: str
    is_comment: bool = False
    yaml_type: str = ""
    written: str = ""  # A YAML file can write the `value` 100 as "1e2".
    has_open_quote: bool = False


class ConfigFile(Struct, frozen=True):
    """The settings of one node."""

    file: str
    lines: tuple[Line, ...]
    is_yaml: bool = False

    def line(self, flag: str) -> Line | None:
        """Return the last line that sets `flag`. Return None if there is no such line, or if its value is empty."""
        last = next((it for it in reversed(self.lines) if it.flag == flag and not it.is_comment), None)
        return last if last and last.value else None

    def value(self, flag: str) -> str:
        """Return a setting's value, or its default."""
        line = self.line(flag)
        return line.value if line else settings()[flag].default

    def number(self, flag: str) -> int:
        """Return a setting's value as a number. The value must be valid."""
        return whole_number(self.value(flag))

    def is_on(self, flag: str) -> bool:
        """Return whether a setting is true."""
        return self.value(flag).lower() in (*TRUE, "y", "yes", "on")

    def addresses(self, flag: str) -> set[Address]:
        """Return the URLs in a setting's value."""
        return {Address(scheme.lower(), *rest) for scheme, *rest in re.findall(URL, self.value(flag))}

    def nodes(self) -> dict[str, set[Address]]:
        """Return the addresses of each node in `initial-cluster`, by name. With discovery, the result is empty."""
        name, listed = self.value("name"), self.value("initial-cluster")
        if any(map(self.line, DISCOVERY)):
            return {}
        if name != "default" and listed == settings()["initial-cluster"].default:
            return {name: self.addresses("initial-advertise-peer-urls")}  # By default, a cluster has one node.
        nodes: dict[str, set[Address]] = {}
        for node, scheme, *rest in re.findall(f"(?:^|,)([^=,]*)={URL}", listed):
            nodes.setdefault(node, set()).add(Address(scheme.lower(), *rest))
        return nodes

    def listed(self) -> set[Address]:
        """Return the addresses of all nodes in `initial-cluster`."""
        return {address for addresses in self.nodes().values() for address in addresses}

    def spelled(self, flag: str) -> str:
        """Return a setting's name as this file writes it: "data-dir" in YAML, and otherwise "ETCD_DATA_DIR"."""
        return flag if self.is_yaml else _variable(flag)

    def explain(self, line: Line) -> str:
        """Return a text that explains a line to the user."""
        if line.flag:
            return tr(settings()[line.flag].meaning)
        if self.is_yaml and (tls := _TLS.fullmatch(line.name)):
            return tr(
                "etcd ignores this line. Write `{name}` in the section `{side}transport-security`.",
                name=tls[2],
                side=tls[1] or "client-",
            )
        names = [self.spelled(flag) for flag in settings()]
        close = get_close_matches(line.name if self.is_yaml else line.name.upper(), names, 1, 0.8)
        guess = tr("Did you mean `{name}`?", name=close[0]) if close else ""
        return sentences(tr("raftlab doesn't know this setting."), guess)


def open_config(file: str) -> ConfigFile:
    """Read a file in UTF-8 or UTF-16. Raise `Located` if it can't be read, or has no setting of etcd."""
    try:
        with Path(file).open("rb") as stream:
            data = stream.read(LARGEST_BYTES + 1)
    except OSError as error:
        raise Located(tr("raftlab can't read this file: {strerror}", strerror=error.strerror), file=file) from None
    if len(data) > LARGEST_BYTES:
        raise Located(tr("this file is too large for a configuration. Choose a file such as etcd.conf"), file=file)
    encoding = "utf-16" if data.startswith((b"\xff\xfe", b"\xfe\xff")) else "utf-8-sig"
    config = read_config(data.decode(encoding, "replace"), file)
    if not any(line.flag or "ETCD_" in line.name for line in config.lines):
        raise Located(tr("this file has no etcd settings. Choose a file with lines such as `ETCD_NAME=n1`"), file=file)
    return config


def read_config(text: str, file: str) -> ConfigFile:
    """Return the settings in a text. Raise `Located` for broken YAML."""
    keys = re.findall(r"""(?m)^[ \t{]*["']?([a-z0-9-]+)["']? *:""", text)  # YAML can be indented, and JSON is YAML too.
    has_keys = re.search(r"(?m)^[a-z-]+:\s", text) or any(it in settings() or it in _GROUPS for it in keys)
    if has_keys and not re.search(r"(?m)^ETCD_\w+=", text):
        return ConfigFile(file, tuple(_yaml_lines(text, file)), is_yaml=True)
    return ConfigFile(file, tuple(_variable_lines(text)))


def _variable(flag: str) -> str:
    return "ETCD_" + flag.upper().replace("-", "_")


def _variable_lines(text: str) -> Iterator[Line]:
    flags = {_variable(flag): flag for flag in settings()}
    numbered = enumerate(re.split(r"\r\n?|\n", text), 1)
    for number, raw in numbered:
        line = raw.strip()
        is_comment = line.startswith(("#", ";"))
        while line.endswith("\\") and not is_comment:
            line = line[:-1] + next(numbered, (0, ""))[1]
        name, equals, value = (it.strip() for it in line.lstrip("#; ").removeprefix("export ").partition("="))
        if not name or name.startswith("[") or (is_comment and not (equals and name.startswith("ETC"))):
            continue
        has_open_quote = value.startswith(("'", '"')) and value[0] not in value[1:]
        value = re.sub(r"""^(["'])(.*)\1$""", r"\2", value)
        yield Line(number, name, value, flags.get(name, ""), is_comment, has_open_quote=has_open_quote)


def _as_in_go(text: str, yaml_type: str) -> tuple[str, str]:
    """Return the value and the type that etcd reads from a text without quotes. `yaml_type` is its type in Python."""
    if re.fullmatch(r"[-+]?[.0-9][-+.\w]{0,99}", text, re.ASCII):
        digits = text.replace("_", "")
        with suppress(ValueError):
            return str(whole_number(digits)), "int"
        with suppress(ValueError, OverflowError):
            number = float(digits)
            return (str(int(number)), "int") if number == int(number) and abs(number) < 2**64 else (text, "float")
    if text in ("y", "Y", "n", "N"):
        return text, "bool"
    return text, "str" if yaml_type in ("int", "timestamp") else yaml_type  # Only Python reads 1:40 as a number.


def _yaml_lines(text: str, file: str) -> Iterator[Line]:
    text = re.sub(r"\n---(\s+#.*)*+\s*\Z", "\n", text)  # etcd ignores an empty second document.
    pairs = Document(text, file, Located).reader().all_pairs()
    last = dict(pairs)
    for key, outer in pairs:
        if key in _GROUPS and (outer.is_null or outer is not last[key]):
            continue  # Of two sections with the same name, etcd reads only the last one.
        for name, reader in outer.all_pairs() if key in _GROUPS else [(key, outer)]:
            flag = _GROUPS[key] + name.replace("allowed-", "cert-allowed-") if key in _GROUPS else name
            written = "" if reader.is_null else ",".join(reader.texts()) if reader.is_list else reader.text()
            is_known = flag in settings() and not _TLS.fullmatch(key)  # etcd reads TLS settings only in a group.
            value, yaml_type = _as_in_go(written, reader.yaml_type) if reader.is_plain else (written, reader.yaml_type)
            number = (reader.key or reader).line  # The value of an alias is in the line of its anchor.
            yield Line(number, name, value, flag if is_known else "", yaml_type=yaml_type, written=written)
