"""Read the settings in documents and in `--set`: parameters, links and disks.

Each table maps a YAML key to the field that it sets. Reading and writing use the tables, and a test compares them with
docs/scenarios.md. Where possible, the keys come from etcd (`heartbeat-interval`) or its raft library (`check-quorum`).
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from difflib import get_close_matches
from typing import Any, Final

from msgspec.structs import replace

from raftlab.core import rulebook
from raftlab.core.errors import ScenarioError
from raftlab.core.model import DiskModel, LinkModel, Parameters
from raftlab.core.scenario import MOST_NODES, Scenario
from raftlab.core.settings import CHOICES, PRESETS
from raftlab.documents import kinds
from raftlab.documents.yaml_reader import Document, Reader
from raftlab.language import sentences, tr


class Setting:
    """Describes one YAML key: the kind of its value, and the field that it sets. A range sets two fields."""

    def __init__(self, kind: kinds.Kind, *fields: str) -> None:
        self.kind, self.fields = kind, fields

    def write(self, values: Sequence[Any]) -> str:
        """Return the setting as YAML. `values` has one value for each of its fields."""
        return self.kind.write(values[0] if len(self.fields) == 1 else tuple(values))


PARAMETERS: Final[dict[str, Setting]] = {
    "election-timeout": Setting(kinds.TIMES, "election_timeout_min_us", "election_timeout_max_us"),
    "heartbeat-interval": Setting(kinds.SOME_TIME, "heartbeat_interval_us"),
    "noop-on-election": Setting(kinds.BOOLEAN, "noop_on_election"),
    "pre-vote": Setting(kinds.BOOLEAN, "pre_vote"),
    "pre-vote-heeds-leader": Setting(kinds.BOOLEAN, "pre_vote_heeds_leader"),
    "vote-heeds-leader": Setting(kinds.BOOLEAN, "vote_heeds_leader"),
    "check-quorum": Setting(kinds.BOOLEAN, "check_quorum"),
    "back-off": Setting(kinds.choice(*CHOICES["back_off"]), "back_off"),
    "max-entries-per-message": Setting(kinds.count(1, 10_000), "max_entries_per_message"),
    "max-inflight-msgs": Setting(kinds.count(), "max_inflight"),
    "batch-delay": Setting(kinds.TIME, "batch_delay_us"),
    "separate-heartbeats": Setting(kinds.BOOLEAN, "separate_heartbeats"),
    "forward-proposals": Setting(kinds.BOOLEAN, "forward_proposals"),
    "max-request-bytes": Setting(kinds.count(1), "max_request_bytes"),
    "membership": Setting(kinds.choice(*CHOICES["membership"]), "membership"),
    "auto-leave": Setting(kinds.BOOLEAN, "auto_leave"),
    "catch-up-rounds": Setting(kinds.count(), "catch_up_rounds"),
    "config-on": Setting(kinds.choice(*CHOICES["config_on"]), "config_on"),
    "read-mode": Setting(kinds.choice(*CHOICES["read_mode"]), "read_mode"),
    "clock-drift": Setting(kinds.PART, "clock_drift_ppm"),
    "snapshot-count": Setting(kinds.count(), "snapshot_count"),
    "snapshot-catchup-entries": Setting(kinds.count(), "catch_up_entries"),
    "snapshot-chunk": Setting(kinds.count(), "snapshot_chunk"),
    "disk-write": Setting(kinds.TIME, "disk_write_us"),
    "disk-fsync": Setting(kinds.TIME, "disk_fsync_us"),
    "disk-fsync-jitter": Setting(kinds.TIME, "disk_fsync_jitter_us"),
}
"""This table maps YAML keys to the fields of core.settings.Parameters."""

PRESET: Final = "preset"
"""This key chooses a preset (core.settings.PRESETS). The other parameters then change the preset's values."""

LINK: Final[dict[str, Setting]] = {
    "latency": Setting(kinds.TIME, "latency_us"),
    "jitter": Setting(kinds.TIME, "jitter_us"),
    "loss": Setting(kinds.PART, "loss_ppm"),
    "duplicate": Setting(kinds.PART, "duplicate_ppm"),
    "reorder": Setting(kinds.BOOLEAN, "reorder"),
    "distribution": Setting(kinds.choice("uniform", "exponential", "normal", "pareto"), "distribution"),
    "bandwidth": Setting(kinds.BANDWIDTH, "bandwidth"),
}
"""This table maps YAML keys to the fields of core.settings.LinkModel."""

DISK: Final[dict[str, Setting]] = {
    "write": Setting(kinds.TIME, "write_us"),
    "fsync": Setting(kinds.TIME, "fsync_us"),
    "jitter": Setting(kinds.TIME, "jitter_us"),
}
"""This table maps YAML keys to the fields of core.settings.DiskModel."""

_DISK_PARAMETERS: Final = {"write": "disk-write", "fsync": "disk-fsync", "jitter": "disk-fsync-jitter"}
"""`disk:` is a short way to set these three parameters."""


def read_words(fields: Mapping[str, Reader], words: Mapping[str, Setting]) -> dict[str, Any]:
    """Read each key that is in the table `words`, and ignore the others. Return the values by their field names."""
    changed: dict[str, Any] = {}
    for name, value in fields.items():
        if name in words:
            setting = words[name]
            read = setting.kind.read(value)
            changed.update(zip(setting.fields, (read,) if len(setting.fields) == 1 else read, strict=True))
    return changed


def read_parameters(reader: Reader | None, base: Parameters, disk: Reader | None = None) -> Parameters:
    """Return `base` with the changes from the keys `parameters` and `disk`."""
    fields = {} if reader is None else reader.fields((), (PRESET, *PARAMETERS))
    for name, value in ({} if disk is None else disk.fields((), DISK)).items():
        word = _DISK_PARAMETERS[name]
        if word in fields:
            (value.key or value).wrong(
                tr("the parameter {word!r} and this key control the same setting: keep only one of them", word=word)
            )
        fields[word] = value
    if PRESET in fields:
        base = PRESETS[fields[PRESET].choice(PRESETS)]
    result = replace(base, **read_words(fields, PARAMETERS))
    for words, message in conflicts(result):
        at = next((fields[word] for word in (*words, PRESET) if word in fields), reader)
        if at is not None:
            at.wrong(message)
    return result


def conflicts(parameters: Parameters) -> list[tuple[tuple[str, ...], str]]:
    """Return the conflicts between parameters. Each conflict has the parameters' YAML keys and an error message."""
    found: list[tuple[tuple[str, ...], str]] = []
    write = kinds.TIME.write
    shortest_us, heartbeat_us = parameters.election_timeout_min_us, parameters.heartbeat_interval_us
    if heartbeat_us >= shortest_us:
        message = tr(
            "the heartbeat-interval ({interval}) must be shorter than the election-timeout ({timeout})",
            interval=write(heartbeat_us),
            timeout=write(shortest_us),
        )
        found.append((("heartbeat-interval", "election-timeout"), message))
    if parameters.read_mode == "lease" and parameters.read_lease_us <= heartbeat_us < shortest_us:
        message = tr(
            "with a clock-drift of {drift}, a read lease lasts {lease} and ends before the next heartbeat "
            "({interval}). Lower the clock-drift, raise the election-timeout, or set read-mode to read-index",
            drift=kinds.PART.write(parameters.clock_drift_ppm),
            lease=write(parameters.read_lease_us),
            interval=write(heartbeat_us),
        )
        found.append((("clock-drift", "read-mode", "election-timeout", "heartbeat-interval"), message))
    return found


def read_model[Model: (LinkModel, DiskModel)](reader: Reader, words: Mapping[str, Setting], base: Model) -> Model:
    """Return the link or disk model `base`, changed by the settings in `reader`."""
    return replace(base, **read_words(reader.fields((), words), words))


def wrong_variant(name: str) -> str:
    """Return an error message if no variant has this name, or "" if one has."""
    known = rulebook.VARIANT_IDS
    if name in known:
        return ""
    guesses = (tr("Did you mean {close!r}?", close=it) for it in get_close_matches(name, known, 1, 0.5))
    return sentences(
        tr("{name!r} isn't a known way to break a rule.", name=name),
        *guesses,
        tr("`raftlab rules` lists the names that you can use."),
    )


def apply_settings(scenario: Scenario, settings: Sequence[str]) -> Scenario:
    """Return the scenario, changed by several `--set KEY=VALUE`.

    A preset is applied first, so that the other settings can change its values. Conflicts are checked after the last
    setting.

    Raises:
        ScenarioError: A key is unknown, a value is invalid, or two values conflict.
    """
    presets = [setting for setting in settings if setting.partition("=")[0].strip() == PRESET]
    for setting in (*presets, *(setting for setting in settings if setting not in presets)):
        scenario = _apply(scenario, setting)
    wrong = conflicts(scenario.parameters)
    if settings and wrong:
        raise ScenarioError("\n".join(message for _, message in wrong), file="--set")
    return scenario


def _apply(scenario: Scenario, setting: str) -> Scenario:
    key, given, value = setting.partition("=")
    if not given:
        raise ScenarioError(tr("--set needs KEY=VALUE, not {setting!r}", setting=setting))
    try:
        return _changed(scenario, Document(f"{key}: {value}", "--set", ScenarioError))
    except ScenarioError as error:
        raise ScenarioError(error.message, file=f"--set {setting}") from None  # A `--set` has no line numbers.


def _changed(scenario: Scenario, document: Document) -> Scenario:
    fields = document.reader().fields((), ("nodes", "seed", PRESET, *PARAMETERS, *LINK))
    for name, reader in fields.items():
        if name == "nodes":
            nodes = reader.integer(1, MOST_NODES)
            document.finish()
            scenario = scenario.with_nodes(nodes)
        elif name == "seed":
            scenario = replace(scenario, seed=reader.integer(0))
        elif name == PRESET:
            scenario = replace(scenario, parameters=PRESETS[reader.choice(PRESETS)])
    link = replace(scenario.link, **read_words(fields, LINK))
    parameters = replace(scenario.parameters, **read_words(fields, PARAMETERS))
    document.finish()
    return replace(scenario, link=link, parameters=parameters)
