"""A learner who uses only the page's own buttons. `python -m tests.web.learner` plays all lessons."""

from __future__ import annotations

import re
import sys

from msgspec.structs import replace

from raftlab.core import commands as c
from raftlab.session.changes import link_changes, parameter_text
from raftlab.sim.command_checks import resolve
from raftlab.tutor.goals import WatchedGoal
from raftlab.tutor.lesson import Answer, Give, Move, Until
from raftlab.tutor.library import lesson_names
from tests.web.reader import Reader

NAMED_KEY = re.compile(r"(?:[Pp]ress |with |key |Use |\()`(.|enter|space|tab)`|`([cprmelzo/#])`")
ARROWS = {"↑": "up", "↓": "down", "←": "left", "→": "right"}


class Learner(Reader):
    def __init__(self, name, **browser):
        super().__init__(f"#/learn/{name}", **browser)
        self.play = self.host.page.play

    def usable(self):
        view = self.view
        root = next((it for it in view.walk() if it.attributes.get("role") == "dialog"), view)
        return [it for it in root.walk() if "on-click" in it.attributes and "disabled" not in it.attributes]

    def buttons(self):
        return {key: it for it in reversed(self.usable()) for key in it.attributes.get("data-keys", "").split()}

    def click(self, element):
        self.send({"action": element.attributes["on-click"], "with": []})
        assert not self.now["error"]

    def press(self, *keys):
        for key in keys:
            self.click(self.buttons()[key])

    def choose(self, *labels):
        for label in labels:
            self.click(next(it for it in self.usable() if re.search(rf"\b{re.escape(label)}(?!\w)", it.label)))

    def write(self, text):
        self.use("", "enter", text)

    def see_all(self):
        while self.host.page._show.is_playing:
            self.press("enter")

    def pass_time(self, is_enough):
        show = self.host.page._show
        for _ in range(200):
            show.hold()  # as when a menu opens: the cluster comes to the moment of the picture
            if self.play.verdict or is_enough():
                return
            self.press("enter" if show.is_playing else "space")

    def finish_lesson(self):
        while not self.play.done:
            self.solve()
            if not self.play.done:
                self.press("enter")

    def solve(self):
        play, step = self.play, self.play.step
        texts = " ".join([play.text, play.goal_text, *play.words.steps[step.id].hints])
        named = {ARROWS.get(key, key) for key in map("".join, NAMED_KEY.findall(texts))}
        keys = set(self.buttons()) | (set(self.now["keys"]) & set(ARROWS.values()))  # Arrows need no buttons.
        labels = {key: it.label.casefold() for key, it in self.buttons().items()}
        for label, key in re.findall(r'"([^"]+)" \(`(.)`\)', texts):
            assert labels.get(key, label.casefold()) == label.casefold()  # Some buttons appear only later.
        self.on_view = lambda: keys.update(self.buttons())
        for action in step.solution:
            self.do(action)
        if step.kind == "watch":
            self.press("enter")
        if step.kind == "act":
            self.pass_time(lambda: False)
        self.see_all()
        assert play.passed, f"{play.lesson.name}, {step.id}: {play.verdict}"
        assert named <= keys | {"t"}, f"{play.lesson.name}, {step.id}: no button has the keys {named - keys}"

    def on_view(self):
        """Is called after each answer of the page."""

    def send(self, message):
        answer = super().send(message)
        self.on_view()
        return answer

    def do(self, action):
        step, session = self.play.step, self.play.session
        match action:
            case Answer(text) if step.options:
                self.press(str(step.options.index(text) + 1), "enter")
            case Answer(text) if step.kind == "order":
                self.press(*text, "enter")
            case Answer(text):
                for field, value in zip(
                    [it for it in self.view.walk() if it.tag == "input"], text.split(), strict=True
                ):
                    self.use(field.label, "input", value)
                self.press("enter")
            case Move(text):
                self.move(text)
                self.see_all()
            case Give(command):
                self.give(resolve(session.state(), command), session.state())
            case Until(goal):
                self.pass_time(lambda: WatchedGoal(goal, {step.focus: session.state()}, session.now_us).met)
            case _:
                self.see_all()

    def move(self, text):
        word, name, *_ = [*text.split(), ""]
        moves = self.play.boards[-1].sheet().moves
        if f"line {name}" in moves:
            sheet, row = self.play.boards[-1].sheet(), moves.index(f"line {name}")
            row -= sheet.cursor_rows - 1 if row > sheet.cursor else 0  # On the site, the selected line is one row.
            self.click([it for it in self.usable() if it.tag == "tr"][row])
        keys = [it for it in self.play.board_keys if it.move.split()[0] == word]
        key = next((it for it in keys if it.move == text), keys[0])
        self.press(key.key)
        rest = text.removeprefix(key.move).strip()
        if key.options:
            self.press(rest[1] if rest[0] == "n" and rest[1:].isdigit() else str([*dict(key.options)].index(rest) + 1))
        elif key.question:
            self.write(rest)

    def ask_for(self, label, *answers):
        is_menu = self.buttons()["m"].label.startswith(("More", "Read a value"))
        self.press("m")
        self.choose(*[label] * is_menu, *answers)

    def give(self, command, cluster):
        match command:
            case c.Crash(node) | c.SetTimer(node):
                self.press("c" if isinstance(command, c.Crash) else "e")
                self.choose(node)
            case c.Restart(node):
                self.press("r")
                self.choose(*[node] * ("escape" in self.buttons()))
            case c.Propose(text, node):
                self.press("p")
                is_leader = node in (None, *(it.name for it in cluster.leaders()[:1]))
                if not self.play.step.offer:  # A list of commands has its own field, and sends to the leader.
                    self.choose("to the leader" if is_leader else f"to {node}")
                self.write(text)
            case c.Partition((side, *_)):
                self.press("/")
                self.choose(*side, "Cut")
            case c.Heal():
                self.press("x")
            case c.SetLink(one, other):
                self.press("l")
                self.choose(
                    one, other, *(words for words, it in link_changes(cluster, one, other).items() if it == command)
                )
            case c.SetParameters(values):
                self.press("o")
                self.write(parameter_text(replace(cluster.parameters, **values), *self.play.step.parameters))
            case c.Read(_, node):
                self.ask_for("local read", node)
            case c.TransferLeadership(node):
                self.ask_for("hand over", node)
            case c.TakeSnapshot(node):
                self.ask_for("take a snapshot", node)
            case c.SetDisk(node):
                self.ask_for("slow a disk", node)
                self.write(f"{command.fsync_us // 1000}ms")
            case c.SetClock(node, rate_ppm):
                self.ask_for("change a clock", node)
                self.write(f"{rate_ppm // 10_000}%")
            case c.ChangeMembers(voters, learners):
                self.ask_for("change the membership")
                self.press(*"a" * len({*voters, *learners} - {*cluster.nodes}))
                for node in [it.label[:-7] for it in self.usable() if it.label.endswith(": voter")]:
                    self.choose(f"{node}: {'voter' if node in voters else 'learner' if node in learners else 'not'}")
                self.choose("Send")
            case _:
                raise AssertionError(f"teach this learner the buttons for {command}")


if __name__ == "__main__":
    for lesson in sys.argv[1:] or lesson_names():
        Learner(lesson).finish_lesson()
