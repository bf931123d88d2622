"""A small lecture with its own words, and what the hall sees after each key."""

from __future__ import annotations

from raftlab.core.scenario import Scenario, StoryLine
from raftlab.scene.scene import Scene
from raftlab.scene.show import Show
from raftlab.scene.story import recite
from raftlab.session.lane import Lane
from raftlab.session.part import Part
from raftlab.session.player import Player
from raftlab.session.presenter import Presenter

LINES = (
    StoryLine(at_us=0, say="It begins."),
    StoryLine(at_us=1_000_000, ask="Who leads?", options=("n1.", "n2."), right=2, because="n2 has the votes."),
    StoryLine(say="It ends."),
)


def player() -> Player:
    """A run of three nodes in three beats. The second one is a question."""
    live = Lane.begin(Scenario(nodes=("n1", "n2", "n3")))
    live.move_to(2_000_000)
    return Player(Lane(live.timeline), Show(recite(live.timeline, LINES)))


def lecture() -> Presenter:
    """Two scenes, of which the second one can be shown without its rule, and two more to be found by their titles."""
    broken = Part("broken", "Broken", player)
    scenes = [Part("one", "One", player, "Rule one."), Part("two", "Two", player, "Rule two.", without=broken)]
    return Presenter(scenes, lambda: [Part("three", "Three", player), Part("thirty", "Thirty", player)])


def scene_of(it: Presenter) -> Scene:
    scene = it.view().scene
    assert scene is not None
    return scene


def seen(it: Presenter) -> str:
    """What the hall sees, in a few words."""
    view = it.view()
    if view.black:
        return "black"
    if view.rules:
        return " ".join(rule for _, rule in view.rules)
    if view.scene is None:
        titles = [f"[{title}]" if number == view.chosen else title for number, title in enumerate(view.titles)]
        return " ".join([f"{view.typed!r}:", *titles])
    words = [it.part.name, str(view.scene.beat)]
    words += [] if view.scene.lit is None else [f"lit {view.scene.lit}"]
    words += ["revealed"] if view.scene.is_revealed else []
    words += [] if view.cut is None else [f"cut {view.cut}"]
    words += [view.node] if view.node else []
    words += [" ".join(key for key, _ in view.keys)] if view.keys else []
    return " ".join([*words, view.message]).strip()


def played(keys: str) -> str:
    """Press keys, and wait after each one until the picture stands still. Return a line for each key."""
    it = lecture()
    lines = []
    for key in keys.split():
        it.press(key)
        while it.moving:
            it.tick(1_000)
        lines.append(f"{key}: {seen(it)}")
    return "\n".join(lines)
