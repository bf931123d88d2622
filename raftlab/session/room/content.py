"""Load the rules, the famous mistakes and the experiments of the room from lessons/break-raft.yaml."""

from __future__ import annotations

from functools import cache
from typing import Final

import msgspec
from msgspec import Struct

from raftlab.content import data_path
from raftlab.core.rulebook import VARIANTS_BY_ID
from raftlab.language import sentences, tr

NODES: Final = ("n1", "n2", "n3")
"""Each experiment of the game has these nodes."""


class Switch(Struct, frozen=True):
    """A switch turns one rule off. Then the search finds a run that breaks the guarantee in `protects`.

    `mistake` can replace the general reason of the picture with the mistake. `failure` does the same for the picture
    in which the guarantee breaks. With `goes_on`, the run continues after the last election, and this text says why.
    `with_rule` says what the rule does in the same run. `remarks` replaces the reasons of some
    beats in the run with the rule on, because a story can't tell what a node doesn't do. Beats count from 0.
    `asides` has a text below some beats of the bad run, for example to compare this run with the Raft paper.
    The user can repeat the search with the rule on. `on_limits` changes the limits of this second search, for example
    to allow one more command. `on_note` explains this change to the user.
    `also_breaks` lists more guarantees that can break without the rule. The variant's own scenario doesn't break them.
    """

    title: str
    sentence: str
    protects: str
    why: str
    with_rule: str
    mistake: str = ""
    failure: str = ""
    goes_on: str = ""
    remarks: dict[int, str] = {}
    asides: dict[int, str] = {}
    also_breaks: tuple[str, ...] = ()
    on_limits: tuple[str, ...] = ()
    on_note: str = ""


class Safe(Struct, frozen=True):
    """The `guarantees` stay true even if one of the `rules` is off. `why` explains this."""

    rules: tuple[str, ...]
    guarantees: tuple[str, ...]
    why: str


class Famous(Struct, frozen=True):
    """A well-known mistake, and the variant that makes this mistake."""

    title: str
    variant: str
    about: str


class Preparation(Struct, frozen=True):
    """A part of an experiment's preparation. One picture shows the result of the `moves`, with the two texts."""

    sentence: str
    why: str = ""
    moves: tuple[str, ...] = ()


class Ending(Struct, frozen=True):
    """An ending leaves out the pictures between picture `after` and the last picture, which gets the two texts."""

    after: int
    sentence: str
    why: str


class Experiment(Struct, frozen=True, eq=False):
    """A prepared experiment helps the player to find the game's secret mistake.

    `finds` names a variant. If that variant is the secret mistake, the `moves` break a guarantee. If nothing breaks,
    the player sees `answer`. `purposes` says what a move is for, and `about` explains the whole experiment.
    `asides` explains the words in some pictures that have no move. The pictures count from 0.
    If the experiment goes wrong, `surprises` comments on the picture in which a node breaks the rule.
    In the first hint, `symptom` can replace the general symptom of the guarantee. `harm` can replace its harm.
    During the player's own experiment, the first hint ends with `own_hint`.
    Before the last move, the player answers the question in `predict`. `is_yes` is the right answer.
    The purpose of the last move then explains this answer. But if the experiment has a `verdict`, the question comes
    after the last move, while its message is on its way to a follower. Then the `verdict` explains the answer.
    After a win, `danger` follows the rule's `why`, and says what can happen to the data.
    If nothing goes wrong, an `ending` can shorten the experiment after it has answered its question.
    If a node restarts in the experiment, `compare_with` can number the same experiment without the restart.
    If the broken guarantee hasn't harmed the data yet, `damage_notes` has a text for each picture of this harm.
    If the harm needs more moves, `damage` has them.
    The game does the moves of the `preparation` before the player begins.
    With `has_pipelining`, a leader sends the next entry without the earlier entries that a follower hasn't confirmed.
    """

    title: str
    question: str
    moves: tuple[str, ...] = ()
    preparation: tuple[Preparation, ...] = ()
    finds: str = ""
    hint: str = ""
    own_hint: str = ""
    answer: str = ""
    about: str = ""
    symptom: str = ""
    harm: str = ""
    danger: str = ""
    ending: Ending | None = None
    compare_with: int = 0
    damage: tuple[str, ...] = ()
    damage_notes: tuple[str, ...] = ()
    predict: str = ""
    verdict: str = ""
    is_yes: bool = False
    has_pipelining: bool = False
    purposes: dict[str, str] = {}
    surprises: dict[int, str] = {}
    asides: dict[int, str] = {}

    @property
    def prepared_moves(self) -> tuple[str, ...]:
        """Return the moves of all stages of the preparation."""
        return tuple(move for stage in self.preparation for move in stage.moves)


class Content(Struct, frozen=True):
    """The content of break-raft.yaml.

    `tour` explains the most important words of Raft, with one text for each picture. `words` explains the others.
    `symptoms` says for each guarantee what the user sees when it breaks.
    `harms` says why this is bad. `examples` says how a second guarantee can break.
    `rules` has a switch for each variant's name. `groups` lists these names under headings.
    The notes of an experiment have placeholders for the `definitions`.
    """

    tour: list[str]
    words: list[str]
    symptoms: dict[str, str]
    harms: dict[str, str]
    examples: dict[str, str]
    definitions: dict[str, str]
    safe: list[Safe]
    groups: dict[str, list[str]]
    rules: dict[str, Switch]
    famous: dict[str, Famous]
    experiments: list[Experiment]


def harm_of(guarantee: str) -> str:
    """Return Markdown that says how a guarantee breaks and why this is bad, or "" if the room has no such text."""
    harm = sentences(content().symptoms.get(guarantee, ""), content().harms.get(guarantee, ""))
    return harm and tr("**The danger without the rule:** {harm}", harm=harm)


@cache
def content() -> Content:
    """Load break-raft.yaml, and translate its texts."""
    found = msgspec.yaml.decode(data_path("lessons", "break-raft.yaml").read_bytes())
    of_rules = ("title", "sentence", "why", "with_rule", "mistake", "failure", "goes_on", "on_note")
    of_results = ("answer", "symptom", "harm", "danger", "verdict")
    texts = (*of_rules, *of_results, "about", "question", "hint", "own_hint", "predict")
    stages = [stage for it in found["experiments"] for stage in it.get("preparation", ())]
    stages += [it["ending"] for it in found["experiments"] if "ending" in it]
    for item in (*found["rules"].values(), *found["famous"].values(), *found["experiments"], *found["safe"], *stages):
        item |= {key: tr(item[key]) for key in texts if key in item}
        for key in item.keys() & {"remarks", "asides", "purposes", "surprises"}:
            item[key] = {place: tr(text) for place, text in item[key].items()}
    for name, item in found["rules"].items():
        item["title"] = VARIANTS_BY_ID[name].title
    for item in found["experiments"]:
        item["damage_notes"] = [tr(text) for text in item.get("damage_notes", ())]
    for key in ("tour", "words"):
        found[key] = [tr(text) for text in found[key]]
    for key in ("symptoms", "harms", "examples", "definitions"):
        found[key] = {name: tr(text) for name, text in found[key].items()}
    found["groups"] = {tr(it["title"]): it["rules"] for it in found["groups"]}
    return msgspec.convert(found, Content)
