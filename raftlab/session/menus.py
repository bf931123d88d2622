"""Ask the questions that lead to a command, such as "Which node should crash?". A `Display` shows them."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from functools import partial
from typing import Protocol

from raftlab.core.commands import AnyCommand, Crash, Heal, Pause, Propose, Restart, Resume
from raftlab.core.errors import CommandError
from raftlab.core.model import CRASHED, PAUSED, UP, Cluster, Node
from raftlab.core.operations import Opaque, parse
from raftlab.language import tr
from raftlab.session.actions import ACTIONS, next_value, node_refusal, present, refusal, why_not
from raftlab.session.changes import OFFERED, link_changes, link_delay, link_state, parameter_change, parameter_text
from raftlab.session.cluster_keys import is_first_start
from raftlab.session.drafts import Cut, Membership
from raftlab.session.questions import AnswerCheck, Choice, Field, Option, Writing
from raftlab.view.looks import GLYPHS, Look, look_of, state_word, word_for

Question = Choice | Field | Writing | Cut | Membership | AnswerCheck
NOT_STORED = tr("There was no leader, so no node could store the value.")


class Display(Protocol):
    """Shows a cluster, and asks questions about it."""

    def cluster(self) -> Cluster:
        """Return the cluster that the display shows."""

    def ask(self, question: Question) -> None:
        """Show a question."""

    def give(self, command: AnyCommand) -> None:
        """Run a command, or show why it isn't possible."""

    def refused(self, words: str) -> None:
        """Show a message that says why an action isn't possible."""

    def offers(self, word: str) -> bool:
        """Return whether the display offers a kind of command. `word` is the command's word in a scenario file."""

    def parameters(self) -> tuple[str, ...]:
        """Return the parameters that the user can change. If the result is empty, the menu uses `OFFERED`."""

    def suggestions(self) -> tuple[str, ...]:
        """Return the client's commands that the user can choose without typing."""


def node_options(cluster: Cluster, possible: Callable[[str], bool]) -> list[Option]:
    """Return an option for each node that is not removed. The option is disabled if `possible(name)` is false."""
    return [
        Option(name, f"{GLYPHS[look_of(cluster, node)]} {name}", _state(cluster, node), possible(name))
        for name, node in present(cluster).items()
    ]


def _state(cluster: Cluster, node: Node) -> str:
    """Return a node's state without its vote, which doesn't help you to choose."""
    return state_word(look) if (look := look_of(cluster, node)) is Look.FOLLOWER else word_for(cluster, node)


def node_label(cluster: Cluster, name: str) -> str:
    """Return a node's symbol, name and state, such as "♛ n4 leader"."""
    node = cluster.nodes[name]
    return f"{GLYPHS[look_of(cluster, node)]} {name} {_state(cluster, node)}"


class Menus:
    """Asks one series of questions. The series can end in a command for the display.

    With `with_delays`, the user can also delay the messages of a link.
    With `read_key`, a read uses this key, and doesn't ask for one.
    """

    def __init__(self, display: Display, *, with_delays: bool = False, read_key: str = "") -> None:
        self._with_delays, self._read_key = with_delays, read_key
        self._display, self._cluster = display, display.cluster()

    def crash(self) -> None:
        """Ask which node crashes."""
        leader = self._cluster.leader()
        self._choose_node(tr("Which node should crash?"), Crash, leader.name if leader else None)

    def restart(self) -> None:
        """Restart the crashed node. If several nodes have crashed, ask which one should restart."""
        crashed = [node.name for node in self._cluster.nodes.values() if node.status is CRASHED]
        if len(crashed) == 1:
            self._display.give(Restart(crashed[0]))
        elif not crashed:
            self._display.refused(tr("There is no crashed node now."))
        else:
            undamaged = (it for it in crashed if not self._cluster.nodes[it].torn)
            question = (
                tr("Which node should start?") if is_first_start(self._cluster) else tr("Which node should restart?")
            )
            self._choose_node(question, Restart, next(undamaged, None))

    def pause(self) -> None:
        """Ask which node pauses, or which paused node runs again."""
        if paused := [node.name for node in self._cluster.nodes.values() if node.status is PAUSED]:
            self._choose_node(tr("Which node should run again?"), Resume, paused[0])
        else:
            hint = tr(
                "A paused node does nothing until you let it run again. "
                "Unlike a crashed node, it forgets nothing: a paused leader still believes that it leads."
            )
            self._choose_node(tr("Which node should pause?"), Pause, None, hint)

    def write(self) -> None:
        """Ask for a client's command. If the display has suggestions, offer these first."""
        if suggestions := self._display.suggestions():
            options = [*(Option(text, text) for text in suggestions), Option("", tr("type something else"))]
            title = tr("What does the client send to the leader?")
            last = {it.text for node in self._cluster.nodes.values() for it in node.log.tail(1)}
            place = next((place for place, text in enumerate(suggestions) if text in last), 0)  # A task can repeat it.
            self._display.ask(Choice(title, options, place, self._send_or_ask, takes_text=True))
        else:
            self._display.ask(Writing(next_value(self._cluster), self._propose))

    def _send_or_ask(self, text: str) -> None:
        """Send `text` to the leader. If `text` is empty, let the user type a command into an empty field."""
        if text:
            self._propose(Propose(text))
        else:
            self._display.ask(Writing("", self._propose))

    def cut(self) -> None:
        """Ask for the two sides of a partition."""
        self._display.ask(Cut(self._cluster))

    def heal(self) -> None:
        """Repair the network."""
        if self._cluster.has_cut_link():
            self._display.give(Heal())
        else:
            self._display.refused(tr("No link is cut, so there is nothing to repair."))

    def more(self, names: Iterable[str] = ACTIONS) -> None:
        """Ask the user to choose one of the actions in `names`. Then ask this action's questions."""
        reasons = {it: why_not(self._cluster, it) for it in names if self._display.offers(ACTIONS[it].word)}
        options = [
            Option(it, ACTIONS[it].label, reason or ACTIONS[it].note, not reason) for it, reason in reasons.items()
        ]
        if len(options) == 1 and options[0].possible:
            self.ask_for(options[0].value)
        elif len(options) == 1:
            self._display.refused(tr("You can't do this now: {reason}.", reason=options[0].note))
        else:
            self._display.ask(Choice(tr("What do you want to do?"), options, then=self.ask_for))

    def ask_for(self, name: str) -> None:
        """Ask the questions that the action `name` needs. Then give its command."""
        if not ACTIONS[name].question and (reason := why_not(self._cluster, name)):
            self._display.refused(tr("You can't do this now: {reason}.", reason=reason))
        elif name == "histories":
            self._display.ask(AnswerCheck())
        elif name == "members":
            self._display.ask(Membership(self._cluster))
        elif name == "link":
            options = node_options(self._cluster, lambda node: True)
            self._display.ask(Choice(tr("Which node is at one end of the link?"), options, then=self._ask_other_end))
        elif name == "set":
            self._ask_parameter()
        elif ACTIONS[name].question:
            self._ask_node(name)
        else:
            self._ask_text(name, "")

    def _choose_node(
        self, title: str, command: Callable[[str], AnyCommand], wanted: str | None, hint: str = ""
    ) -> None:
        options = node_options(self._cluster, lambda name: not refusal(self._cluster, command(name)))
        if any(option.possible for option in options):
            place = next((place for place, option in enumerate(options) if option.value == wanted), 0)
            self._display.ask(Choice(title, options, place, lambda name: self._display.give(command(name)), hint))
        else:
            self._display.refused(tr("No node can do that now."))

    def _propose(self, command: Propose) -> None:
        if command.node is None and self._cluster.leader() is None:
            self._display.refused(NOT_STORED)
        else:
            self._display.give(command)

    def _ask_node(self, name: str) -> None:
        """Ask for a node, and say why the user can't choose some nodes.

        A read or a watch can also go to "the leader".
        """
        cluster, place = self._cluster, 0
        if ACTIONS[name].word in ("read", "watch"):
            options = node_options(cluster, lambda node: True)
            if cluster.leaders():
                options.append(Option("", "  " + tr("the current leader")))
            running = (at for at, node in enumerate(present(cluster)) if cluster.nodes[node].status is UP)
            place = len(options) - 1 if cluster.leader() else next(running, 0)
        else:
            reasons = {node: node_refusal(cluster, name, node) for node in present(cluster)}
            options = [Option(it, node_label(cluster, it), reason, not reason) for it, reason in reasons.items()]
            if name == "disk":  # A slow disk on the leader alone doesn't always delay a commit.
                place = next((at for at, it in enumerate(reasons) if cluster.nodes[it] is not cluster.leader()), 0)
        self._display.ask(Choice(ACTIONS[name].question, options, place, then=lambda node: self._ask_text(name, node)))

    def _ask_text(self, name: str, node: str) -> None:
        """If the command needs a text, ask for it. Then give the command."""
        make, field = ACTIONS[name].command, ACTIONS[name].field
        assert make is not None
        key = self._read_key if ACTIONS[name].word == "read" else ""
        if field is None or key:
            self._display.give(make(node, key))
            return

        def possible(text: str) -> None:
            if reason := refusal(self._cluster, make(node, text)):
                raise CommandError(reason)

        self._display.ask(
            Field(
                field.label,
                value=field.suggest(self._cluster),
                hint=field.hint.format(node or tr("The leader")),
                check=possible,
                then=lambda text: self._display.give(make(node, text)),
            )
        )

    def _ask_other_end(self, one: str) -> None:
        cluster = self._cluster
        options = [
            Option(it, node_label(cluster, it), "" if it == one else link_state(cluster, one, it), it != one)
            for it in present(cluster)
        ]
        title = tr("Choose the other end of {one}'s link.", one=one)
        self._display.ask(Choice(title, options, then=partial(self._ask_link_change, one)))

    def _ask_link_change(self, one: str, other: str) -> None:
        changes = link_changes(self._cluster, one, other)
        steps = {label: partial(self._display.give, command) for label, command in changes.items()}
        if self._with_delays:
            for a, b in ((one, other), (other, one)):
                steps[tr("delay only {a} → {b}", a=a, b=b)] = partial(self._ask_delay, a, b)
        title = tr("The link between {one} and {other}", one=one, other=other)
        self._display.ask(Choice(title, [Option(it, it) for it in steps], then=lambda label: steps[label]()))

    def _ask_delay(self, source: str, target: str) -> None:
        change = partial(link_delay, source, target)
        hint = tr(
            "the delay of each message from {source} to {target}. Type 0ms to end the delay",
            source=source,
            target=target,
        )
        self._display.ask(Field(tr("delay"), "500ms", hint, change, lambda text: self._display.give(change(text))))

    def _ask_parameter(self) -> None:
        words, now = self._display.parameters() or tuple(OFFERED), self._cluster.parameters
        if len(words) == 1:
            self._ask_value(words[0])
        else:
            options = [Option(it, f"{it}: {parameter_text(now, it)}", OFFERED.get(it, "")) for it in words]
            self._display.ask(Choice(tr("Which parameter should change?"), options, then=self._ask_value))

    def _ask_value(self, word: str) -> None:
        """Ask for the new value of a parameter. Switch an on/off parameter without asking."""
        change = partial(parameter_change, self._cluster.parameters, word)
        value = parameter_text(self._cluster.parameters, word)
        if value in ("true", "false"):
            self._display.give(change("false" if value == "true" else "true"))
            return
        label = tr("new value for {parameter}", parameter=word)
        if word == "election-timeout":
            label = tr("new election timeout")
        hint = OFFERED.get(word, tr("the new value"))
        self._display.ask(Field(label, value, hint, change, lambda text: self._display.give(change(text))))


def refuse_unknown(command: AnyCommand) -> None:
    """Raise a CommandError if the command sends a text that means nothing to the state machine."""
    if isinstance(command, Propose) and isinstance(parse(command.text), Opaque):
        raise CommandError(tr("The nodes don't know this command. Write a command such as `x=1` or `del x`."))
