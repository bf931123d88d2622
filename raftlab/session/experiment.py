"""Store an experiment in a web link: a scenario, the user's seed and actions, and perhaps a rule that is off.

Anybody can write a link. So raftlab accepts only the commands that the menus offer, and limits the number of events.
"""

from __future__ import annotations

import re
from base64 import urlsafe_b64decode, urlsafe_b64encode
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from typing import Final

import msgspec
from msgspec.structs import astuple, replace

from raftlab.core import commands as c
from raftlab.core.errors import CommandError, RaftlabError, ScenarioError
from raftlab.core.rulebook import VARIANTS_BY_ID
from raftlab.documents.settings import PARAMETERS
from raftlab.language import tr
from raftlab.scene.lecture.tickets import buyer_of
from raftlab.scene.show import Show
from raftlab.scene.story import recite, tell
from raftlab.scene.story.ending import damage_in
from raftlab.session.changes import LEAST_HEARTBEAT_US, OFFERED
from raftlab.session.lane import Lane
from raftlab.session.opening import built_in_scenario
from raftlab.session.parts import WITHOUT_END_US
from raftlab.session.player import Player, UserAction

MOST_EVENTS: Final = 80_000
MOST_ACTIONS: Final = 100
_LONGEST_TEXT: Final = 200
_LARGEST_NUMBER: Final = 3_600_000_000
"""A command in a link can have texts and lists of this length, and numbers up to one hour in microseconds."""
_DAMAGED: Final = tr("A part of this link is wrong or missing. Ask for the whole link.")


class Experiment:
    """Runs a scenario that comes with raftlab. `options` come from a link: `seed` and `off`.

    Raises:
        RaftlabError: the name or an option is wrong.
    """

    def __init__(self, name: str, options: Mapping[str, str]) -> None:
        self.scenario = it = built_in_scenario(name)
        self.seed, self.off = number_in(options, "seed", it.seed), options.get("off", "")
        if self.off and self.off not in VARIANTS_BY_ID:
            raise RaftlabError(_DAMAGED)
        with _event_limit():
            lane = Lane.begin(replace(it, seed=self.seed, off=(self.off,) if self.off else it.off))
            lane.run_limited(it.end_us or WITHOUT_END_US, MOST_EVENTS)
        if it.beats_without and self.setup() == {"off": it.without}:
            show = Show(recite(lane.timeline, it.beats_without))
        elif self.setup():  # The scenario's own captions can be wrong for a changed run.
            # Later, the logs can look healthy again. So the story ends at the moment of the damage.
            damage = damage_in(lane.timeline, len(lane.timeline))
            stop = None if damage is None else lane.timeline.index_at(lane.timeline.time_of(damage)) + 1
            show = Show(tell(lane.timeline, it.topic, stop=stop))
        else:
            show = Show(tell(lane.timeline, it.topic, it.teaches, it.beats))
        self.player = Player(Lane(lane.timeline, title=it.title), show)

    def setup(self) -> dict[str, str]:
        """Return the link's options `seed` and `off`, but only those that the user has changed."""
        found = {"seed": str(self.seed) if self.seed != self.scenario.seed else "", "off": self.off}
        return {name: text for name, text in found.items() if text}

    def options(self) -> dict[str, str]:
        """Return the options for a link that opens this run at the current beat."""
        return self.setup() | moment_options(self.player)


class Replay:
    """Repeats a web link's actions one at a time, so the page doesn't freeze.

    Then it shows the beat in `step`. With the option `answer`, it also shows the answer to this beat's question.
    """

    def __init__(self, player: Player, options: Mapping[str, str]) -> None:
        self._player, self._beat = player, number_in(options, "step", 1) - 1
        self.waiting, self._reveals = _actions_in(options), "answer" in options
        if self._beat or self._reveals:
            self._arrive()

    def _arrive(self) -> None:
        self._player.go(self._beat)
        if self._reveals:
            self._player.reveal()

    def advance(self) -> None:
        """Repeat the next action. After a CommandError, drop the remaining actions."""
        beat, command = self.waiting.pop(0)
        self._player.go(beat)
        try:
            act_within_limits(self._player, command)
        except CommandError:
            self.waiting = []
            raise CommandError(
                tr("raftlab can't repeat one action from this link. You see the cluster just before that action.")
            ) from None
        if not self.waiting:
            self._arrive()


def act_within_limits(player: Player, command: c.AnyCommand | None) -> None:
    """Give a command at the current beat. Raise CommandError if a web link can't store or repeat this command."""
    if not player.can_act:
        raise CommandError(tr("You can't change the cluster in this picture. You can only watch it."))
    if len(player.actions) >= MOST_ACTIONS:
        raise CommandError(tr("One run can have at most {most} actions. Start again.", most=MOST_ACTIONS))
    if command is not None and not (_is_offered(command) and _is_small(astuple(command))):
        raise CommandError(tr("This page can't simulate this command. Try a smaller value."))
    with _event_limit():
        player.act(command, MOST_EVENTS)


def moment_options(player: Player) -> dict[str, str]:
    """Return the user's actions and the current beat as the options `do` and `step` of a link."""
    found = {}
    if player.actions:
        found["do"] = urlsafe_b64encode(msgspec.json.encode(player.actions)).decode().rstrip("=")
    if player.actions or player.beat:
        found["step"] = str(player.beat + 1)
    return found


@contextmanager
def _event_limit() -> Iterator[None]:
    """Raise CommandError if the run gets too many events."""
    try:
        yield
    except ScenarioError:
        text = tr("This page can simulate at most {most:,} events. Try another action, or start again.")
        raise CommandError(text.format(most=MOST_EVENTS)) from None


def number_in(options: Mapping[str, str], name: str, default: int) -> int:
    """Return a number from the options of a link, or raise a RaftlabError."""
    if not re.fullmatch("[0-9]{1,9}", text := options.get(name, str(default))):
        raise RaftlabError(tr("The value of '{name}' must be a whole number with at most 9 digits.", name=name))
    return int(text)


def _actions_in(options: Mapping[str, str]) -> list[UserAction]:
    """Return the actions from the options of a link, or raise a RaftlabError."""
    if not (text := options.get("do")):
        return []
    try:
        return msgspec.json.decode(urlsafe_b64decode(text + "=="), type=list[UserAction])
    except ValueError, msgspec.DecodeError, RecursionError:
        raise RaftlabError(_DAMAGED) from None


def _is_offered(command: c.AnyCommand) -> bool:
    """Return whether a user can give this command with a menu, or with a key in a lecture.

    A comparison such as `command == c.Crash(node)` checks that all other fields have their defaults.
    """
    match command:
        case c.Crash(node):
            return command == c.Crash(node)
        case c.Propose(text, node):
            return command in (c.Propose(text, node), c.Propose(text, node, client=buyer_of(text) or "you"))
        case c.Read():
            return command.consistency in ("linearizable", "serializable")
        case c.SetLink(source, target, both, cut):
            return source != target and command == c.SetLink(source, target, both, cut is True)
        case c.SetTimer(node):
            return command == c.SetTimer(node, 0)
        case c.Partition(groups):
            return len(groups) >= 2 and all(groups)
        case c.ChangeMembers(voters, learners, mode, leave):
            has_names = all(re.fullmatch("[a-z0-9]{1,12}", it) for it in (*voters, *learners))
            return has_names and mode in (None, "joint", "single") and leave in ("auto", "explicit")
        case c.SetParameters(values):
            fields = {field for word in OFFERED for field in PARAMETERS[word].fields}
            is_fast = values.get("heartbeat_interval_us", LEAST_HEARTBEAT_US) in range(LEAST_HEARTBEAT_US)
            return bool(values) and fields.issuperset(values) and not is_fast and _is_small(tuple(values.values()))
    return not isinstance(command, c.DropMessage | c.DuplicateMessage)


def _is_small(value: object) -> bool:
    if isinstance(value, tuple):
        return len(value) <= _LONGEST_TEXT and all(map(_is_small, value))
    if isinstance(value, str):
        return 0 < len(value) <= _LONGEST_TEXT
    return not isinstance(value, int) or 0 <= value <= _LARGEST_NUMBER
