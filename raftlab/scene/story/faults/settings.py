"""Say what happens to clocks, disks and parameters."""

from __future__ import annotations

from collections import defaultdict
from typing import TYPE_CHECKING, Final

from raftlab.core import events as e
from raftlab.core.times import format_span
from raftlab.language import listed, tr
from raftlab.scene.words import list_or_count

if TYPE_CHECKING:
    from raftlab.core.settings import Parameters
    from raftlab.scene.story.faults.group import FaultGroup


_SETTINGS: Final = {"pre_vote": "PreVote", "check_quorum": "CheckQuorum"}
_NORMAL_RATE_PPM: Final = 1_000_000


def describe_settings(group: FaultGroup, parameters: Parameters) -> list[str]:
    """Return a sentence for each changed clock, disk and parameter. `parameters` has the values after the changes."""
    texts = _slow_disks(group.all(e.DiskChanged))
    for event in group.events:
        if isinstance(event, e.ClockChanged):
            texts.append(_clock(event))
        elif isinstance(event, e.DiskChanged) and event.stalled_us > event.at_us:
            seconds = (event.stalled_us - event.at_us) / 1e6
            texts.append(tr("{node}'s disk hangs for {seconds:g} s.", node=event.node, seconds=seconds))
        elif isinstance(event, e.ParameterSet) and event.name.startswith("election_timeout"):
            if (text := _election_timeout(parameters)) not in texts:  # Its two limits are two events.
                texts += [text, tr("A timer that is already running keeps its old length.")]
        elif isinstance(event, e.ParameterSet) and event.value is not True:
            value = f"{int(event.value) / 1000:g} ms" if event.name.endswith("_us") else event.value
            texts.append(tr("`{name}` is {value} now.", name=_key_of(event.name), value=str(value).replace("_", "-")))
    # A later command of the same moment can have switched a setting off again.
    still_on = [it.name for it in group.all(e.ParameterSet) if it.value is True and getattr(parameters, it.name, True)]
    if titles := [_SETTINGS.get(name) or f"`{_key_of(name)}`" for name in still_on]:
        texts.append(tr("The cluster now uses {settings}.", settings=listed(titles)))
    return texts


def _slow_disks(changes: list[e.DiskChanged]) -> list[str]:
    """Return one sentence for each new duration of an fsync."""
    nodes_by_us: dict[int, list[str]] = defaultdict(list)
    for event in changes:
        if event.model and event.model.fsync_us:
            nodes_by_us[event.model.fsync_us].append(str(event.node))
    return [
        tr("On {nodes}, an fsync now takes at least {time}.", time=format_span(us), nodes=list_or_count(nodes))
        for us, nodes in nodes_by_us.items()
    ]


def _clock(event: e.ClockChanged) -> str:
    if event.rate_ppm == _NORMAL_RATE_PPM:
        return tr("{node}'s clock runs at normal speed.", node=event.node)
    rate = event.rate_ppm / _NORMAL_RATE_PPM
    return tr("{node}'s clock runs at {rate:.9g} times the normal speed.", node=event.node, rate=rate)


def _election_timeout(parameters: Parameters) -> str:
    shortest, longest = map(format_span, (parameters.election_timeout_min_us, parameters.election_timeout_max_us))
    if shortest == longest:
        return tr("The election timeout is now {shortest}.", shortest=shortest)
    return tr("The election timeout is now {shortest} to {longest}.", shortest=shortest, longest=longest)


def _key_of(field: str) -> str:
    """Return the YAML key that sets this field of the parameters."""
    from raftlab.documents.settings import PARAMETERS  # The site's home page must start without the YAML library.

    return next((key for key, setting in PARAMETERS.items() if field in setting.fields), field)
