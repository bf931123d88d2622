"""Let the teacher change the cluster. Two layers prepare a command: a chosen node, and a planned cut."""

from __future__ import annotations

from itertools import permutations
from typing import TYPE_CHECKING

from msgspec.structs import replace

from raftlab.core.commands import Crash, Heal, Partition, Pause, Restart, Resume, SetTimer
from raftlab.core.errors import CommandError
from raftlab.core.model import CRASHED, LEADER, PAUSED, UP
from raftlab.language import listed, sentences, tr, tr_as
from raftlab.scene.lecture.screens import Key, LectureScreen
from raftlab.scene.lecture.slides import SlideScene
from raftlab.scene.reach import can_elect, sides
from raftlab.scene.story.beat_families import Commit
from raftlab.session.presenter.layer import Layer
from raftlab.session.presenter.more import MoreActions

if TYPE_CHECKING:
    from raftlab.core.commands import AnyCommand
    from raftlab.session.presenter import Presenter


class TeacherAction:
    """One action of the teacher, from its first key to its command. If it isn't possible, the reply says why."""

    def __init__(self, presenter: Presenter) -> None:
        self._presenter, self._player, self._offers = presenter, presenter.player, presenter.offers
        self.skipped = ""  # `finish_step` has jumped to a beat with this sentence.

    def finish_step(self) -> None:
        """Go to the end of the node's step, because a command can't interrupt it."""
        player, shown = self._player, self._player.beat
        if not player.finish_step():
            return
        beat, self.skipped = player.current_beat, player.scene().sentence.replace("`", "")
        if any(it.is_about("conf.safe") for it in player.show.beats_up_to(player.beat)[shown + 1 : -1]):
            self.skipped = sentences(tr('{node} commits "old+new".', node=beat.node), self.skipped)
        elif isinstance(beat, Commit) and beat.commits_older:
            self.skipped = sentences(self.skipped, tr("All entries before it are committed, too."))
        elif player.show.is_lecture and beat.kind == "entry.commit":
            self.skipped = sentences(self.skipped, tr("A majority had already confirmed it."))

    def write(self, leader: str | None = None) -> None:
        """Send a new command to `leader`. With None, send it to the leader of the highest term."""
        self.finish_step()
        if self._player.state().leader() is None:
            self._presenter.reply.message = tr("There is no leader now, so no node can store your entry.")
        else:
            self.give(self._offers.next_request(leader))

    def repair(self) -> None:
        if self._offers.is_network_cut():
            self.finish_step()
            self.give(Heal())
        else:
            self._presenter.reply.message = tr("The network isn't cut.")

    def give(self, command: AnyCommand) -> None:
        player, reply = self._player, self._presenter.reply
        groups = command.groups if isinstance(command, Partition) else ()
        if len(groups) > 1 and {*map(frozenset, groups)} == {*map(frozenset, sides(player.state()))}:
            reply.message = tr("The network is already cut there.")
            return
        if any(player.state().is_cut(*link) for group in groups for link in permutations(group, 2)):
            reply.message = tr("Your partition replaces the old cuts. The links inside each side work again.")
        follows_verdict = player.show.follows_verdict or bool(self._offers.verdict())
        try:
            self._presenter.act(player, command)
        except CommandError as error:
            reply.message = str(error)
            return
        player.show.follows_verdict = follows_verdict
        if self._offers.open_task():  # The next action must hit the very state that the students see.
            player.show.join_majorities()
        if (outcome := self._offers.outcome()) and outcome.position is not None:
            player.show.end_at(outcome.position)  # The verdict follows the beat that decides the try.
        if self.skipped:  # After two quick keys, the students haven't read that beat.
            reply.message = tr("Just before that: {quotation}", quotation=self.skipped)


class ChosenNode(Layer):
    """The teacher has chosen a node. The next key acts on it, or chooses another node."""

    def __init__(self, presenter: Presenter, name: str, action: TeacherAction) -> None:
        super().__init__(presenter)
        self._name, self._action = name, action

    def press(self, key: str) -> None:
        presenter, name, action = self.presenter, self._name, self._action
        if other := presenter.offers.node_for(key):
            self._name = other
            return
        self.close()
        node, reply = presenter.player.state().nodes[name], presenter.reply
        if refusal := presenter.offers.refusal(key):
            reply.message = refusal
        elif key == "r" and node.status is UP:
            reply.message = tr("{node} is already running.", node=name)
        elif key == "r" and node.status is not CRASHED:
            reply.message = tr("{node} hasn't crashed, so you can't restart it.", node=name)
        elif key == "r":
            action.give(Restart(name))
        elif key in ("c", "z") and node.status is CRASHED:
            reply.message = tr("{node} has already crashed.", node=name)
        elif key == "c":
            action.give(Crash(name))
        elif key == "z":
            action.give(Resume(name) if node.status is PAUSED else Pause(name))
        elif key == "e":
            action.give(SetTimer(name, 0))
        elif key == "/":
            action.give(presenter.offers.partition((name,)))
        elif key == "x":
            action.repair()
        elif key == "w" and node.role is LEADER and node.status is UP:
            action.write(name)
        elif key == "w" and presenter.offers.leader():
            reply.message = tr(
                "{node} isn't a running leader. To write to the leader, press w without a number.", node=name
            )
        elif key == "m":
            MoreActions(presenter, action, name).open()
        elif key in ("u", "w", "?") or key.isdecimal():
            presenter.story.press(key)

    def view(self) -> LectureScreen:
        presenter = self.presenter
        hints = presenter.offers.allowed(presenter.offers.node_hints(self._name))
        return LectureScreen(
            presenter.story.scene_without_diagram(), node=self._name, keys=hints, message=presenter.reply.message
        )


class PlannedCut(Layer):
    """The teacher plans a partition: with a line between two rows, or with the numbers of the nodes to cut off."""

    def __init__(self, presenter: Presenter, action: TeacherAction) -> None:
        super().__init__(presenter)
        self._action, self._names = action, presenter.offers.names()
        self._above_line = max(1, len(self._names) // 2)  # So many nodes are above the line.
        self._chosen: list[str] = []  # If the teacher has chosen nodes, the line doesn't count.

    def press(self, key: str) -> None:
        names, offers = self._names, self.presenter.offers
        if key in ("down", "up"):
            moved = self._above_line + (1 if key == "down" else -1)
            self._above_line, self._chosen = max(1, min(len(names) - 1, moved)), []
            return
        if key.isdecimal():  # A second press takes the node out again. One node must stay on the other side.
            chosen = {*self._chosen} ^ {offers.node_for(key)}
            if not chosen >= {*names}:
                self._chosen = [it for it in names if it in chosen]
            return
        self.close()
        if key in ("l", "L") and (leader := offers.leader()):
            self._action.give(offers.partition((leader,)))
        elif key == "enter":
            self._action.give(offers.partition(self._chosen or names[: self._above_line]))

    def view(self) -> LectureScreen:
        scene, offers = self.presenter.story.scene_without_diagram(), self.presenter.offers
        hints: tuple[Key, ...]
        if self._chosen:
            nodes, (digits, _) = listed(self._chosen), offers.digits_hint()
            sentence = tr("We will cut off {nodes}.", nodes=nodes)
            reason = tr("The picture will sort the nodes, so that each side stays together.")
            if isinstance(scene, SlideScene) and scene.slide.text:  # The slide's text is in the place of the reason.
                reason = ""
            hints = (("enter", tr("cut off {nodes}", nodes=nodes)), (digits, tr("add or remove a node")))
            return LectureScreen(replace(scene, sentence=sentence, reason=reason), keys=hints)
        hints = (("↑ ↓", tr("move the line")), offers.digits_hint(), ("enter", tr_as("action", "cut")))
        if leader := offers.leader():
            hints += (("L", tr("cut off only {leader}", leader=leader)),)
        cluster, names, cut = self.presenter.player.state(), self._names, self._above_line
        majorities = can_elect(cluster, names[:cut]), can_elect(cluster, names[cut:])
        return LectureScreen(scene, cut=cut, majorities=majorities, keys=hints)
