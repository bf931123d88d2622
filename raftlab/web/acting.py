"""Lets the reader change a cluster, with buttons or with a click on a node or a link."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator
from functools import partial
from typing import TYPE_CHECKING, Final

from raftlab.core.commands import AnyCommand, Crash, Propose, Restart, Resume, SetLink, SetTimer
from raftlab.core.errors import CommandError
from raftlab.core.model import PAUSED, Cluster
from raftlab.language import tr, typed
from raftlab.scene.picture import Row
from raftlab.scene.scene import Scene
from raftlab.session.actions import ACTIONS, present, why_not
from raftlab.session.changes import set_label
from raftlab.session.cluster_keys import CLUSTER_KEYS, is_first_start
from raftlab.session.drafts import Cut, Membership
from raftlab.session.menus import Menus, Question
from raftlab.session.questions import Choice, Field, Writing
from raftlab.view.clauses import capital
from raftlab.view.looks import to_the_leader
from raftlab.web.elements import Child, Element, button, marked, tag
from raftlab.web.stage import Stage, calm

if TYPE_CHECKING:
    from raftlab.session.player import Player
    from raftlab.tutor.steps import LessonStep

_FIRST_BUTTONS: Final = ("crash", "restart", "cut", "heal")  # A repair comes directly after its fault.
_MORE_KEY: Final = CLUSTER_KEYS["more"].key
_LONGEST_TEXT: Final = 200
_WAYS: Final = {
    None: tr("Method: as usual"),
    "joint": tr("Method: joint consensus"),
    "single": tr("Method: one node at a time"),
}


def _show_error(words: str) -> None:
    raise CommandError(words)


class Acting:
    """The controls that change a cluster. A page shows `picture` and `view`, and calls `close` after each change.

    `cluster` returns the state that is shown. `give` runs a command, or raises a RaftlabError. `hold` pauses the
    animation while the reader chooses, and `refuse` shows why an action is not possible.
    In a lesson, `step` returns the current step, which limits the commands.
    If the picture is animated, `player` returns its player.
    `check` raises a RaftlabError if a client can't send a command. The dialog then stays open.
    """

    def __init__(
        self,
        cluster: Callable[[], Cluster],
        give: Callable[[AnyCommand], object],
        hold: Callable[[], object] = lambda: None,
        step: Callable[[], LessonStep] | None = None,
        refuse: Callable[[str], None] = _show_error,
        player: Callable[[], Player] | None = None,
        check: Callable[[Propose], None] = lambda _: None,
    ) -> None:
        self.cluster, self._give, self._hold, self._step, self._refuse = cluster, give, hold, step, refuse
        self._player, self._check = player, check
        self.question: Question | None = None
        self._typed = ""  # the text in the dialog's field
        self._asked = 0  # Each dialog gets a new number, so that the browser builds it again.
        self._refusals = 0  # Each refusal gets a new number, so that the browser moves the focus again.
        self._was_refused = False
        self._last_click: AnyCommand | None = None

    def close(self) -> None:
        """Close the open dialog."""
        self.question, self._was_refused = None, False

    # -- what `Menus` needs -------------------------------------------------------------------------------------------

    def ask(self, question: Question) -> None:
        self.question, self._asked = question, self._asked + 1
        self._typed = question.value if isinstance(question, Field | Writing) else ""

    def give(self, command: AnyCommand) -> None:
        self._give(command)
        self.close()

    def refused(self, words: str) -> None:
        self.close()
        self._refusals, self._was_refused = self._refusals + 1, True
        self._refuse(words)

    def offers(self, word: str) -> bool:
        return word != "histories" and (self._step is None or word in self._step().allow)

    def parameters(self) -> tuple[str, ...]:
        return self._step().parameters if self._step else ()

    def suggestions(self) -> tuple[str, ...]:
        return self._step().menu if self._step else ()

    # -- the picture --------------------------------------------------------------------------------------------------

    def picture(self, stage: Stage, scene: Callable[[], Scene], *, is_narrow: bool = False) -> Element:
        """Return the picture of the cluster, with nodes and links to click."""
        link = self._link if self.offers("link") and self.question is None else None
        sides = self.question.places if isinstance(self.question, Cut) else {}
        chosen = [name for name, side in sides.items() if side == 0]
        return stage.view(scene, is_narrow=is_narrow, node=self._node, link=link, chosen=chosen)

    def _node(self, row: Row) -> tuple[str, Callable[[], object]] | None:
        """Return the label and the effect of a click on a node, or None if a click does nothing."""
        name, question = row.name, self.question
        if isinstance(question, Choice) and any(it.value == name and it.possible for it in question.options):
            return tr("Choose {name}", name=name), partial(question.then, name)
        if isinstance(question, Cut) and name in question.places:
            return tr("Choose {name}", name=name), partial(question.move, name)
        if isinstance(question, Membership) and name in question.places:
            return tr("Move {name}", name=name), partial(question.move, name)
        if question is not None:
            return None
        if row.status == "crashed" and self.offers("restart"):
            label = tr("Start {name}", name=name) if row.never_ran else tr("Restart {name}", name=name)
            return label, partial(self._click, Restart(name))
        if row.status == "paused" and self.offers("resume"):
            return tr("Let {name} run again", name=name), partial(self._click, Resume(name))
        if row.status != "crashed" and self.offers("crash"):
            return tr("Crash {name}", name=name), partial(self._click, Crash(name))
        if (row.status, row.role) == ("up", "follower") and self.offers("timer"):
            return tr("Start an election on {name}", name=name), partial(self._click, SetTimer(name, 0))
        return None

    def _link(self, one: str, other: str, is_cut: bool) -> None:
        self._click(SetLink(one, other, both=True, cut=not is_cut))

    def _click(self, command: AnyCommand) -> None:
        """Give the command after the current step. If this step has a result that the picture lacks, show it first.

        Otherwise a leader's crash would seem to commit the entry that was waiting.
        """
        if self._player is None:
            self.give(command)
            return
        if self._player().keeps_picture and command == self._last_click:
            return  # The reader can't see the effect of the first click yet.
        seen = _results(self._player().scene())
        self._hold()
        step_end = self._player().scene()
        self.give(command)
        self._last_click = command
        if _results(step_end) - seen:
            self._player().keep_picture(step_end)

    # -- buttons and questions ----------------------------------------------------------------------------------------

    def view(self, *more: Child, hint: Child = None) -> Element:
        """Return the buttons for the commands, the page's own buttons in `more`, and the open dialog.

        The dialog can cover the page's `hint`, so the dialog repeats it.
        """
        buttons = [button(label, partial(self._begin, it), data_keys=key) for key, label, it in self.action_buttons()]
        row = tag("div.row", buttons, more, role="group", aria_label=tr("Change the cluster"))
        # After a refusal, the focus must leave the button. Otherwise, Enter and Space would press this button again.
        focus = self._was_refused and self._refusals
        return tag("div.acting", bool(row.children) and row, self._dialog(hint), tabindex=-1, data_focus=focus)

    def has_own_keys(self) -> bool:
        """Return whether the `ACTIONS` with a shortcut get their own buttons. Otherwise they are in the menu "More"."""
        return self._step is not None

    def action_buttons(self) -> Iterator[tuple[str | None, str, Callable[[Menus], None]]]:
        """Yield the key, the label and the dialog of each action that the page offers."""
        for name in dict.fromkeys((*_FIRST_BUTTONS, *CLUSTER_KEYS)):
            row = CLUSTER_KEYS[name]
            if row.menu and any(map(self.offers, row.commands)):
                resumes = name == "pause" and any(it.status is PAUSED for it in self.cluster().nodes.values())
                label = tr("Start a node") if name == "restart" and is_first_start(self.cluster()) else row.button
                yield row.key, tr("Let a node run again") if resumes else label, row.menu
        # Lesson texts name the keys of the terminal app. As in that app, `m` lists the actions that have no key.
        offered = [name for name, action in ACTIONS.items() if self.offers(action.word)]
        in_menu = [it for it in offered if it not in CLUSTER_KEYS or not self.has_own_keys()]
        if len(in_menu) == 1:  # A single action needs no menu.
            in_menu = []
        for name in offered:
            if name not in in_menu:
                key = CLUSTER_KEYS[name].key if name in CLUSTER_KEYS else _MORE_KEY
                label = (name == "set" and set_label(self.parameters())) or ACTIONS[name].label
                yield key, capital(label), partial(Menus.ask_for, name=name)
        if in_menu:
            only_reads = all(ACTIONS[it].word == "read" for it in in_menu)
            label, names = (tr("Read a value"), in_menu) if only_reads else (tr("More …"), offered)
            yield _MORE_KEY, label, partial(self._more, names)

    def _more(self, names: list[str], menus: Menus) -> None:
        """List the actions that are possible now. If there is none, list all of them with the reasons."""
        cluster = self.cluster()
        menus.more([it for it in names if not why_not(cluster, it)] or names)

    def _begin(self, ask: Callable[[Menus], None]) -> None:
        self._hold()
        self.close()
        ask(Menus(self, read_key=self._step().only_key if self._step else ""))

    def _dialog(self, hint: Child) -> Element | None:
        body: Child
        match question := self.question:
            case Choice():
                title, body = question.title, self._commands(question) if question.takes_text else _options(question)
            case Field():
                title, body = capital(question.label), self._field(question)
            case Writing():
                title, body = tr("Write a value"), self._writing(question)
            case Cut():
                title, body = tr("Which nodes do you want to cut off?"), self._cut(question)
            case Membership():
                title, body = tr("Change the membership"), self._members(question)
            case _:
                return None
        return dialog(title, self.close, hint, body, id=f"question-{self._asked}")

    def _commands(self, choice: Choice) -> Child:
        """Return a button for each suggested command, and a field for any other command."""
        *suggested, other = choice.options
        step = self._step() if self._step else None
        hides_solution = step is not None and not set(step.offer) <= set(step.menu)
        buttons = []
        for place, it in enumerate(suggested):
            is_example = hides_solution and place == 0
            buttons.append(tag(
                "button.button" if is_example else "button.button.main", tr("Send {command}", command=it.label), " ",
                is_example and tag("small", tr("only an example")), on_click=partial(choice.then, it.value),
                data_focus=place == choice.place, data_keys=str(place + 1),
            ))  # fmt: skip
        return tag("div.menu", buttons), self._input(other.label, tr("Send"), choice.then, is_extra=True)

    def _field(self, field: Field) -> Child:
        def send(text: str) -> None:
            field.check(text)
            field.then(text)

        return tag("p.muted", capital(field.hint)), self._input(field.label, tr("OK"), send)

    def _writing(self, writing: Writing) -> Child:
        cluster = self.cluster()
        named = {it.name for it in cluster.leaders()[:1]} - {writing.node}  # The first button names this node.
        others = {name: tr("to {name}", name=name) for name in present(cluster) if name not in named}
        top = max((it.current_term for it in cluster.leaders()), default=0)
        others |= {
            it.name: tr("to the old leader {name}", name=it.name) for it in cluster.leaders() if it.current_term < top
        }
        targets = {None: to_the_leader(cluster)} | others
        nodes = (
            switch(label, it == writing.node, partial(setattr, writing, "node", it)) for it, label in targets.items()
        )
        field = self._input(tr("Your command"), tr("Send"), lambda text: writing.then(Propose(text, writing.node)))
        warning = not cluster.leaders() and tag("p", tr("There is no leader now, so no node can store your entry."))
        return warning, field, tag("div.row", nodes)

    def _input(self, label: str, verb: str, then: Callable[[str], None], *, is_extra: bool = False) -> Element:
        def remember(text: str) -> None:
            self._typed = text

        def send(text: str) -> None:
            if not text.strip():
                raise CommandError(tr("The field is empty. Type something first."))
            if not isinstance(self.question, Field):
                self._check(Propose(typed(text).strip()))
            then(typed(text).strip())

        field = tag(
            "input", value=self._typed, aria_label=label, on_input=remember, on_enter=send,
            data_focus=not is_extra, placeholder=is_extra and label, autocapitalize="off", spellcheck="false",
            maxlength=_LONGEST_TEXT,
        )  # fmt: skip
        return tag(
            "div.row", field, button(verb, lambda: send(self._typed), main=True, disabled=not self._typed.strip())
        )

    def _cut(self, draft: Cut) -> Child:
        nodes = []
        for number, (name, side) in enumerate(draft.places.items(), 1):
            key = name if len(name) == 1 else str(number)  # The nodes of Figure 7 have names such as "f".
            nodes.append(switch(name, side == 0, partial(draft.move, name), data_keys=key, data_focus=number == 1))
        return tag("div.row", nodes), self._send(tr("Cut"), draft)

    def _members(self, draft: Membership) -> Child:
        def row(name: str, place: int) -> Element:
            columns = (
                switch(word, at == place, partial(draft.put, name, at), aria_label=f"{name}: {word}")
                for at, word in enumerate(draft.COLUMNS)
            )
            return tag("div.row", tag("b", name), columns)

        def add() -> None:
            if not draft.add():
                raise CommandError(tr("You can't add more nodes."))

        way = button(_WAYS[draft.way], draft.change_way)
        stay = switch(tr("Stay in joint consensus"), draft.stays, draft.change_stay)
        method = self.offers("joint") and (way, stay)  # In a lesson, the cluster decides the method.
        return (
            tag("div.members", (row(*it) for it in draft.places.items())),
            tag("div.row", button(tr("Add a node"), add, data_keys="a", data_focus=True), method),
            tag("p.muted", marked(capital(draft.words())), role="status"),
            self._send(tr("Send the change"), draft),
        )

    def _send(self, label: str, draft: Cut | Membership) -> Element:
        return button(
            label, lambda: self.give(*draft.commands()), main=True, disabled=not draft.commands(), data_keys="enter"
        )


def _results(scene: Scene) -> set[str | int]:
    """Return the names of the leaders, and the indices of the committed entries, that a scene shows."""
    rows = calm(scene).after.rows
    leaders = {row.name for row in rows if row.has_crown}
    return {*leaders, *(it.index for row in rows for it in row.log if it.state == "committed")}


def dialog(title: str, close: Callable[[], object], *body: Child, id: str) -> Element:
    """Return a dialog that covers a part of the page. While it is open, only its own keys work."""
    top = tag(
        "div.top", tag("b", title), tag("button", "×", on_click=close, data_keys="escape", aria_label=tr("Close"))
    )
    return tag("div.dialog", top, body, role="dialog", aria_label=title, id=id, tabindex=-1)


def switch(label: str, is_on: bool, action: Callable[[], object], **attributes: object) -> Element:
    """Return a button that is on or off."""
    return tag("button.button", label, on_click=action, aria_pressed="true" if is_on else "false", **attributes)


def _options(choice: Choice) -> Child:
    first = next((it for it in (choice.options[choice.place], *choice.options) if it.possible), None)
    are_nodes = all(re.fullmatch(r"n\d|[a-z]", it.value) for it in choice.options)
    options, group = [], ""
    for number, it in enumerate(choice.options, 1):
        if it.group != group:
            group = it.group
            options.append(tag("h3", group))
        options.append(tag(
            "button.button", it.label, " ", tag("small", it.note), on_click=partial(choice.then, it.value),
            disabled=not it.possible, data_focus=it is first, data_keys=it.value[-1] if are_nodes else str(number),
        ))  # fmt: skip
    return bool(choice.hint) and tag("p.muted", choice.hint), tag("div.menu", options, data_nodes=are_nodes)
