"""Load the rules, the famous mistakes and the experiments of the room from lessons/break-raft.yaml."""

from __future__ import annotations

from functools import cache

import msgspec
from msgspec import Struct

from raftlab.content import data_path
from raftlab.language import tr


class Switch(Struct, frozen=True):
    """A switch turns one rule off. Then the search finds a run that breaks the guarantee in `protects`.

    `on_limits` changes the limits if too little can happen with the rule on. `on_note` tells the reader why.
    """

    title: str
    sentence: str
    protects: str
    why: str
    on_limits: tuple[str, ...] = ()
    on_note: str = ""


class Famous(Struct, frozen=True):
    """Describes a well-known mistake, and names the variant that makes this mistake."""

    title: str
    variant: str
    about: str


class Experiment(Struct, frozen=True):
    """With the variant in `finds`, the `moves` break a guarantee. `answer` explains a run in which nothing breaks."""

    title: str
    question: str
    moves: tuple[str, ...] = ()
    finds: str = ""
    hint: str = ""
    answer: str = ""


class Content(Struct, frozen=True):
    """`symptoms` says what you see when a guarantee breaks. `groups` and `rules` use the names of variants."""

    symptoms: dict[str, str]
    groups: dict[str, list[str]]
    rules: dict[str, Switch]
    famous: dict[str, Famous]
    experiments: list[Experiment]


@cache
def content() -> Content:
    """Return all that the room offers."""
    found = msgspec.yaml.decode(data_path("lessons", "break-raft.yaml").read_bytes())
    texts = ("title", "sentence", "why", "on_note", "about", "question", "hint", "answer")
    for item in (*found["rules"].values(), *found["famous"].values(), *found["experiments"]):
        item |= {key: tr(item[key]) for key in texts if key in item}
    found["symptoms"] = {name: tr(text) for name, text in found["symptoms"].items()}
    found["groups"] = {tr(it["title"]): it["rules"] for it in found["groups"]}
    return msgspec.convert(found, Content)
