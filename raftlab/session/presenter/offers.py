"""Work out what the teacher can do next in a part, and which keys the bottom line offers for it."""

from __future__ import annotations

from string import ascii_letters
from typing import TYPE_CHECKING, Final

from raftlab.core.commands import Crash, Partition, Propose, Restart
from raftlab.core.model import CRASHED, LEADER, PAUSED, UP
from raftlab.language import tr, tr_as
from raftlab.scene.lecture.screens import Key
from raftlab.scene.reach import has_majority, longer_logs, members, sides
from raftlab.scene.story.after_action import waits_for_new_entry
from raftlab.scene.story.status import why_request_waits
from raftlab.session.actions import ACTIONS
from raftlab.session.cluster_keys import is_first_start
from raftlab.session.presenter.keys import (
    COMMAND_HINTS,
    CRASH,
    ELECT,
    GO_ON,
    MORE,
    PAUSE,
    REPAIR,
    RESTART,
    RUN_AGAIN,
    SHOW_SOLUTION,
    UNDO,
    WRITE,
)

if TYPE_CHECKING:
    from collections.abc import Iterable, Sequence

    from raftlab.scene.scene import Scene
    from raftlab.session.lesson.outlook import Outcome
    from raftlab.session.part import Part, Task
    from raftlab.session.player import Player

_BUYERS: Final = ("Kim", "Mia", "Max", "Zoe", "Sam", "Amy", "Joe", "Liz", "Ben", "Sue", "Ted", "Pam")
"""A lecture's cluster sells tickets. The key `w` sends these buyers in turn. They want the seats a, b, c and so on."""


def has_dashed_entry(scene: Scene) -> bool:
    """Return whether the picture's leader has an entry that waits for its commit."""
    return any(it.state == "waiting" for row in scene.after.rows if row.role == "leader" for it in row.log)


def has_keys_for(task: Task) -> bool:
    """Return whether a teacher can give each command of the task's solution."""
    return task.needed is not None and task.needed <= COMMAND_HINTS.keys()


def by_number(names: Sequence[str]) -> dict[str, str]:
    """Return the nodes by their numbers. "3" is n3, or the third node if the names have no numbers."""
    numbered = {name.lstrip(ascii_letters): name for name in names}
    if len(numbered) < len(names) or not set(numbered) <= set("123456789"):
        return {str(number): name for number, name in enumerate(names, 1)}
    return dict(sorted(numbered.items()))


class Offers:
    """Answers questions about the current picture of a part. It changes nothing."""

    def __init__(self, part: Part, player: Player) -> None:
        self.part, self.player = part, player

    def names(self) -> list[str]:
        """Return the nodes of the picture, without a node that a task's solution will add."""
        nodes = self.player.state().nodes
        return [row.name for row in self.player.scene().after.rows if row.name in nodes]

    def leader(self) -> str | None:
        return next((row.name for row in self.player.scene().after.rows if row.role == "leader"), None)

    def node_for(self, key: str) -> str | None:
        """Return the node that a digit chooses, or None."""
        return by_number(self.names()).get(key)

    def how_to_count(self) -> str:
        """If a node's number isn't in its name, return a sentence that says which node has the number 1."""
        name = self.node_for("1")
        return tr("1 is the top row.") if name and name.lstrip(ascii_letters) != "1" else ""

    def is_network_cut(self) -> bool:
        return self.player.state().has_cut_link()

    def partition(self, nodes: Sequence[str]) -> Partition:
        """Return the command that cuts off the `nodes`. Nodes that are already separated stay separated.

        But in a scene with a lesson's task, the new cut replaces the old one, as the lesson's text says.
        """
        groups, cluster = [], self.player.state()
        for side in [members(cluster)] if self.part.task else sides(cluster):
            groups += [tuple(it for it in side if it in nodes), tuple(it for it in side if it not in nodes)]
        return Partition(tuple(group for group in groups if group))

    def _sent(self) -> tuple[str, ...]:
        """Return the commands that the teacher has sent in this part."""
        return tuple(it.command.text for it in self.player.actions if isinstance(it.command, Propose))

    def _next_offered(self, task: Task) -> str:
        """Return the highlighted command first. Later, go on with the solution, or else repeat the last command."""
        if not (sent := self._sent()):
            return task.offered[self.player.scene().lit or 0]
        rest = task.entries[len(sent) :] if task.entries[: len(sent)] == sent else ()
        return rest[0] if rest else sent[-1]

    def next_request(self, leader: str | None) -> Propose:
        """Return what the key `w` sends: the task's next entry, a lecture's next buyer, or a command such as `z=7`."""
        task, count = self.open_task(), len(self._sent())
        if task and task.offered:
            return Propose(self._next_offered(task), leader)
        if task and count < len(task.entries):
            return Propose(task.entries[count], leader)
        if self.player.show.is_lecture:
            return self.next_buyer(leader)
        used = self.player.used_commands()
        number = max(node.log.last_index for node in self.player.state().nodes.values()) + 1
        while f"z={number}" in used:  # Two entries with the same command would look like copies of one entry.
            number += 1
        return Propose(f"z={number}", leader)

    def next_buyer(self, leader: str | None = None) -> Propose:
        """Return a new buyer's request for a free seat. In a live part, an entry has only the buyer's name."""
        rounds, place = divmod(len(self._sent()), len(_BUYERS))
        suffix = str(rounds + 1) if rounds else ""
        name, seat = _BUYERS[place] + suffix, ascii_letters[place] + suffix
        return Propose(name if self.part.is_live else f"{seat}={name}", leader, client=name)

    def open_task(self) -> Task | None:
        """Return the part's task, unless the lesson's solution or a what-if has begun."""
        task, actions = self.part.task, self.player.actions
        last_prepared_beat = actions[0].beat if actions else self.player.beat
        return task if task and last_prepared_beat <= task.last_slide and not self.player.show.follows_verdict else None

    def can_act(self) -> bool:
        """Return whether the teacher can give commands. A task offers no try if the keys can't solve it."""
        task = self.open_task()
        return self.player.can_act and (not task or bool(task.offered) or has_keys_for(task))

    def outcome(self) -> Outcome | None:
        """Return how the teacher's try at a task ends, or None if there is no such try or raftlab can't judge it."""
        task, lane = self.open_task(), self.player.lane
        return task.outcome(lane.timeline, lane.position) if task and task.outcome and self.player.has_acted else None

    def verdict(self) -> Outcome | None:
        """If the picture is the end of a decided try, return the try's outcome."""
        outcome = self.outcome() if self.player.at_end else None
        return outcome if outcome and outcome.is_decided else None

    def _commands(self) -> list[str]:
        """Return the commands that have a key. Before its verdict, an open task allows only some of them."""
        task = None if self.verdict() else self.open_task()
        return [word for word in COMMAND_HINTS if not task or word in task.allowed]

    def more_commands(self) -> list[str]:
        """Return the commands that the key `m` offers. The captions of a lecture can't explain them."""
        has_menu = self.player.lane.can_fork and not self.player.show.is_lecture
        return [word for word in self._commands() if has_menu and COMMAND_HINTS[word] == MORE]

    def _refusals(self) -> dict[str, str]:
        """Return the keys whose commands aren't allowed now. Each key has a sentence that says so."""
        commands, refusals = self._commands(), {}
        for word, (key, action) in COMMAND_HINTS.items():
            if key != "m" and word not in commands:
                refusals[key] = tr("This task doesn't allow the action “{action}”.", action=action)
        if not self.more_commands():
            refusals["m"] = tr("There are no more actions here.")
        return refusals

    def allowed(self, hints: Iterable[Key]) -> tuple[Key, ...]:
        """Return each hint once, without the commands that aren't allowed now."""
        refusals = self._refusals()
        return tuple(self._named((key, words)) for key, words in dict.fromkeys(hints) if key not in refusals)

    def _named(self, hint: Key) -> Key:
        """Return the hint. If its key is `m`, and offers only one action, name this action.

        A node that has never run can only start, not restart.
        """
        if hint == RESTART and is_first_start(self.player.state()):
            return (hint[0], tr_as("a program", "start"))
        words = self.more_commands() if hint == MORE else []
        labels = [it.label for it in ACTIONS.values() if it.word in words]
        return (hint[0], labels[0]) if len(labels) == 1 else hint

    def refusal(self, key: str) -> str:
        """If the key's command isn't allowed now, return a sentence that says so. Otherwise return ""."""
        return self._refusals().get(key, "")

    def is_stuck(self) -> bool:
        """Return whether the teacher's actions have left no majority, and no question is still to come."""
        player = self.player
        if not (player.has_acted and player.lane.can_fork):
            return False
        return not has_majority(player.state()) and not any(it.question for it in player.show.beats[player.beat :])

    def planned_action(self) -> Crash | Restart | Propose | None:
        """Return the command that PageDown gives after the teacher's action, or None.

        In any part of a lecture, a new buyer can show the effect of a fault. A live part then crashes followers
        until its question appears. After the question, it restarts nodes until a majority runs.
        """
        player = self.player
        follows_fault = player.has_acted and not isinstance(player.actions[-1].command, Propose | None)
        if follows_fault and self._needs_buyer():
            return self.next_buyer()
        if not self.part.is_live:
            return None
        nodes = player.state().nodes.values()
        if player.question_waits_for:
            return next((Crash(it.name) for it in nodes if it.status is UP and it.role is not LEADER), None)
        if self.is_stuck() and not self.is_network_cut():
            return next((Restart(it.name) for it in nodes if it.status is CRASHED), None)
        return None

    def has_shown_effects(self) -> bool:
        """Return whether the students have seen all that follows from the teacher's last action."""
        player = self.player
        return player.has_acted and player.at_end and (not (scene := player.scene()).question or scene.is_revealed)

    def next_question(self) -> tuple[str, str] | None:
        """Return the question that comes before the planned action, and the line below it. Most parts have none."""
        if self.is_stuck():
            return None
        if self.part.before_buyer and isinstance(self.planned_action(), Propose):
            return self.part.before_buyer, ""
        if down := self.player.question_waits_for:
            reason = tr("We want to see what happens when {count} nodes are down.", count=down)
            return tr("Which node should crash next?"), reason
        return None

    def _needs_buyer(self) -> bool:
        """Return whether only a new entry can show the result of the teacher's last action."""
        show = self.player.show
        if not (show.is_lecture and (cluster := self.player.state()).leader()):
            return False
        has_sold = has_majority(cluster) and any(it.is_about("entry.commit", "entry.can") for it in show.beats)
        return bool((self.part.is_live and not has_sold) or longer_logs(cluster) or waits_for_new_entry(cluster))

    def needs_new_entry(self, scene: Scene) -> bool:
        """Return whether the teacher's action in a lecture ends with an old entry that its leader hasn't committed."""
        player = self.player
        is_last = player.show.is_lecture and player.has_acted and player.on_last_beat
        is_visible = has_dashed_entry(scene) or any(row.remark for row in scene.after.rows)
        return is_last and is_visible and waits_for_new_entry(player.state())

    def digits_hint(self) -> Key:
        """Return the hint for the digits that choose a node, such as "1-5 node"."""
        numbers = [it for it in "123456789" if self.node_for(it)] or ["1"]
        return (f"{numbers[0]}-{numbers[-1]}" if len(numbers) > 1 else numbers[0], tr("node"))

    def node_hints(self, name: str) -> tuple[Key, ...]:
        """Return the hints for the keys that act on a chosen node."""
        cluster = self.player.state()
        node = cluster.nodes[name]
        if node.status is CRASHED:
            return (RESTART,)
        if node.status is PAUSED:
            return (RUN_AGAIN, CRASH)
        is_cut_off = all(cluster.is_cut(name, other) for other in cluster.nodes if other != name)
        hints = (CRASH, PAUSE, REPAIR if is_cut_off else ("/", tr_as("action", "cut off")))
        if node.role is LEADER:
            return (*hints, WRITE)
        return (*hints, ELECT) if self.player.lane.can_fork else hints  # We can't set the timer of a real node.

    def task_hints(self, task: Task) -> tuple[Key, ...]:
        player = self.player
        if not player.has_acted and player.current_beat.question and player.beat == task.last_slide:
            # During the vote, the call for hands needs the bottom line.
            return () if player.scene().calls_for_hands else (("PageDown", tr("start the vote")),)
        solution_follows = player.at_end if player.has_acted else player.beat == task.last_slide
        go_on = SHOW_SOLUTION if solution_follows else GO_ON
        if player.has_acted and task.offered:
            is_same = self._next_offered(task) in self._sent()
            return (("w", tr("send the command again") if is_same else tr("send the next command")), UNDO, go_on)
        own = dict.fromkeys(hint for word, hint in COMMAND_HINTS.items() if word in task.allowed and player.can_act)
        if not (own and has_keys_for(task)):
            return (go_on,)
        hints = (*map(self._named, own), go_on)
        return hints if own.keys() == {MORE} else (self.digits_hint(), *hints)

    def hints_without_majority(self) -> tuple[Key, ...]:
        """Return the keys that can bring a majority back, and what the next PageDown will do."""
        statuses = [it.status for it in self.player.state().nodes.values()]
        offers = {
            self.digits_hint(): True,
            CRASH: self.part.is_live and UP in statuses,
            RESTART: CRASHED in statuses,
            RUN_AGAIN: PAUSED in statuses,
            REPAIR: self.is_network_cut(),
            UNDO: True,
            self._page_down_hint() if self.player.at_end else GO_ON: True,
        }
        return tuple(key for key, helps in offers.items() if helps)

    def _page_down_hint(self) -> Key:
        if isinstance(command := self.planned_action(), Propose):
            return ("PageDown", tr("next buyer"))
        if command:
            words = tr("crash {node}") if isinstance(command, Crash) else tr("restart {node}")
            return ("PageDown", words.format(node=command.node))
        return ("PageDown", tr("end the scene") if self.part.is_live else tr("undo the changes"))

    def next_action_hints(self) -> tuple[Key, ...]:
        """Return what the teacher can do after the last beat of an action, and what the next PageDown will do."""
        leave = self._page_down_hint()
        repair = (REPAIR,) if self.is_network_cut() else ()
        if self.player.question_waits_for:
            return (self.digits_hint(), CRASH, *repair, leave)
        cluster = self.player.state()
        keys = (*repair, WRITE, leave) if longer_logs(cluster) or why_request_waits(cluster) else (*repair, leave)
        if self.part.is_live:
            return (self.digits_hint(), CRASH, RESTART, *keys)
        return keys
