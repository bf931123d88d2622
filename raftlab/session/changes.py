"""List the ways in which a user can change a link or a parameter. Make the command for each change."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING, Any, Final

from msgspec.structs import replace

from raftlab.core.commands import SetLink, SetParameters
from raftlab.core.errors import CommandError, ScenarioError
from raftlab.core.times import parse_duration
from raftlab.documents import Document
from raftlab.documents.settings import PARAMETERS, conflicts, read_words
from raftlab.language import sentences, tr
from raftlab.view.clock_words import span

if TYPE_CHECKING:
    from raftlab.core.model import Cluster, Parameters

_RANGE: Final = tr("Write the election timeout like 300ms-600ms, with the shorter time first.")
OFFERED: Final = {
    "election-timeout": tr("each timeout is a random time in this range"),
    "heartbeat-interval": tr("the time between two heartbeats, such as 100ms"),
    "pre-vote": tr("a node first asks whether it could win an election"),
    "check-quorum": tr("a leader without a majority steps down"),
    "noop-on-election": tr("a new leader adds an empty entry"),
    "read-mode": tr("log, read-index or lease"),
    "snapshot-count": tr("a node takes a snapshot after this many entries (0: never)"),
}
"""The menu offers these parameters, unless a lesson has its own list. Each parameter has a hint."""

# After an action, raftlab simulates several election timeouts. With too many heartbeats, that could take minutes.
LEAST_HEARTBEAT_US: Final = 10_000
MOST_HEARTBEATS: Final = 500
_LONGEST_DELAY_US: Final = 10_000_000


def typed_duration_us(text: str) -> int:
    """Parse a time from a dialog, or raise a CommandError. A whole number without a unit is in ms."""
    try:
        return parse_duration(text) * (1000 if text.strip().isdecimal() else 1)
    except ValueError as error:
        raise CommandError(str(error)) from None


def link_changes(cluster: Cluster, one: str, other: str) -> dict[str, SetLink]:
    """Return a map from labels to the possible changes of a link. A repair of both directions comes first."""
    cuts = {(a, b): cluster.is_cut(a, b) for a, b in ((one, other), (other, one))}
    changes = {}
    if any(cuts.values()):
        changes[tr("repair both directions")] = SetLink(one, other, both=True, cut=False)
    if not all(cuts.values()):
        changes[tr("cut both directions")] = SetLink(one, other, both=True, cut=True)
    for (a, b), is_cut in cuts.items():
        label = tr("repair only {a} → {b}") if is_cut else tr("cut only {a} → {b}")
        changes[label.format(a=a, b=b)] = SetLink(a, b, cut=not is_cut)
    return changes


def link_delay(source: str, target: str, text: str) -> SetLink:
    """Return the command that delays messages from `source` to `target`. `text` is a time such as "500ms"."""
    delay_us = typed_duration_us(text)
    if delay_us > _LONGEST_DELAY_US:
        raise CommandError(tr("Choose a delay of at most 10s, or cut the link."))
    return SetLink(source, target, latency_us=delay_us)


def link_state(cluster: Cluster, one: str, other: str) -> str:
    """Describe the link between two nodes: "the link works", "the link is cut" or "n1 → n2 is cut"."""
    cut = [tr("{a} → {b} is cut", a=a, b=b) for a, b in ((one, other), (other, one)) if cluster.is_cut(a, b)]
    return tr("the link is cut") if len(cut) == 2 else cut[0] if cut else tr("the link works")


def set_label(words: tuple[str, ...]) -> str:
    """Return a key's label, such as "set pre-vote". Return "" unless `words` has exactly one parameter."""
    if words == ("election-timeout",):
        return tr("set the election timeout")
    return tr("set {parameter}", parameter=words[0]) if len(words) == 1 else ""


def parameter_text(parameters: Parameters, word: str) -> str:
    """Return the value of a parameter in the format of a scenario file, such as "150ms-300ms"."""
    return PARAMETERS[word].write([getattr(parameters, field) for field in PARAMETERS[word].fields])


def parameter_change(parameters: Parameters, word: str, text: str) -> SetParameters:
    """Return the command that sets the parameter `word` to the value in `text`. A time without a unit is in ms.

    Raises:
        CommandError: the parameter can't have this value, or the value conflicts with another parameter.
    """
    values = _read_value(word, text)
    _check_change(word, replace(parameters, **values), text)
    return SetParameters(values)


def _read_value(word: str, text: str) -> dict[str, Any]:
    """Return the new values of the parameter `word`, by the names of their fields in `Parameters`."""
    text = text.strip()
    is_time = PARAMETERS[word].fields[0].endswith("_us")
    if is_time and text[:1].isdecimal() and text[-1].isdecimal():
        text = re.sub(r"(\d)(?=\s*-|$)", r"\1ms", text)  # "300-600" becomes "300ms-600ms".
    if word == "election-timeout" and len(re.findall(r"[\d.]+", text)) < 2:  # The parser reads "1s" as "1s-2s".
        raise CommandError(_RANGE)
    try:
        document = Document(f"{word}: {text}", word, ScenarioError)
        values = read_words(document.reader().fields((word,), ()), PARAMETERS)
        document.finish()
    except ScenarioError as error:
        if word == "election-timeout":  # The field's label doesn't show the parameter's name.
            raise CommandError(_RANGE) from None
        raise CommandError(error.message) from None
    return values


def _check_change(word: str, changed: Parameters, typed: str) -> None:
    """Raise CommandError if the new value of the parameter `word` doesn't fit the other parameters."""
    if word == "election-timeout" and changed.election_timeout_min_us <= changed.heartbeat_interval_us:
        problem = tr(
            "Your shortest timeout is {shortest}. It must be longer than {interval}, the time between heartbeats. "
            "Otherwise followers can start elections although the leader works.",
            shortest=span(changed.election_timeout_min_us),
            interval=span(changed.heartbeat_interval_us),
        )
        if re.fullmatch(r"\d(\.\d+)?-[\d.]+", typed.replace(" ", "")):
            problem = sentences(problem, tr("Without a unit such as s, a number means milliseconds."))
        raise CommandError(problem)
    if wrong := conflicts(changed):
        raise CommandError(wrong[0][1])
    if word == "heartbeat-interval" and changed.heartbeat_interval_us < LEAST_HEARTBEAT_US:
        text = tr("raftlab can't show so many heartbeats. Choose an interval of at least {least}ms")
        raise CommandError(text.format(least=LEAST_HEARTBEAT_US // 1000))
    longest_us = MOST_HEARTBEATS * changed.heartbeat_interval_us
    if word in ("election-timeout", "heartbeat-interval") and changed.election_timeout_max_us > longest_us:
        raise CommandError(
            tr(
                "The election timeout can be at most {most} heartbeat intervals ({seconds:g} s). "
                "Choose a shorter timeout, or a longer interval.",
                most=MOST_HEARTBEATS,
                seconds=longest_us / 1e6,
            )
        )
