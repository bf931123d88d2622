"""Read a lecture from YAML.

A lecture has scenes, and each scene has beats. Each press of the lecturer's remote control shows the next beat.

title: Who gets the seat?
scenes:
  - title: Which node leads?
    scenario: who-leads            # a name, or a file beside this one; or `trace: FILE` for a real cluster's logs
    minutes: 4.5
    beats: [elect.start, elect.votes, {see: elect.win, why: "Each election starts a new term."}]
    rule: A leader needs votes from more than half of the voters.
    notes: Count aloud with the audience.
    only: long                     # the short version leaves this scene out. With `extra`, the lecture ends before it
    cuts: [{below: n1, from: 2, to: 3}]   # draws a partition in beats 2 to 3, because log files don't record one
"""

from __future__ import annotations

from math import inf
from typing import Final

from msgspec import Struct

from raftlab.core.errors import ScenarioError
from raftlab.core.rulebook import VARIANT_IDS
from raftlab.core.scenario import StoryLine
from raftlab.documents.story import read_line, read_story
from raftlab.documents.yaml_reader import Document, Reader
from raftlab.language import tr

_OPTIONAL: Final = (
    "scenario", "trace", "minutes", "rule", "notes", "long_notes", "only", "live", "without", "beats_without", "hide",
    "commit_news", "cuts", "before_buyer", "explains_old_entries", "rule_beat",
)  # fmt: skip
_CAN_HIDE: Final = ("crowns", "terms", "members")


class LecturePart(Struct, frozen=True):
    """One item of a lecture's `scenes`. It shows a `scenario` or a `trace`.

    `rule_beat` has the picture and the smaller line for the `rule`.
    `without` names a rule that the lecturer can turn off, to show why Raft needs it.
    `beats_without` has the beats of the run without this rule. If it is empty, raftlab chooses the beats.
    `only` is "long" or "extra". It is empty if all versions of the lecture show the part.
    The teacher gets `long_notes` before `notes`, but not in the short version.
    With `commit_news`, a node has a label until it knows of a commit.
    `before_buyer` is a question for the students. It appears after the teacher's action, if a new buyer comes next.
    With `explains_old_entries`, other parts refer to this one when a leader can't commit an older term's entry.
    """

    title: str
    beats: tuple[StoryLine, ...]
    scenario: str = ""
    trace: str = ""
    minutes: float = 0
    rule: str = ""
    rule_beat: StoryLine = StoryLine()
    notes: str = ""
    long_notes: str = ""
    without: str = ""
    beats_without: tuple[StoryLine, ...] = ()
    only: str = ""
    is_live: bool = False
    hide: tuple[str, ...] = ()
    commit_news: bool = False
    cuts: tuple[tuple[str, range], ...] = ()
    before_buyer: str = ""
    explains_old_entries: bool = False
    line: int = 1  # The part begins at this line of the file.


class Lecture(Struct, frozen=True):
    title: str
    parts: tuple[LecturePart, ...]
    about: str = ""


def read_lecture(text: str, file: str) -> Lecture:
    """Return the lecture that a file's text describes.

    Raises:
        ScenarioError: The file has mistakes. The message gives the line and column of each.
    """
    document = Document(text, file, ScenarioError)
    fields = document.reader().fields(("title", "scenes"), ("about",))
    parts = tuple(_part(item) for item in fields["scenes"].items()) if "scenes" in fields else ()
    if "scenes" in fields and all(it.only for it in parts):
        fields["scenes"].wrong(
            tr("a lecture needs at least one scene that all its versions show. Add a scene without the key `only`")
        )
    title = fields["title"].text() if "title" in fields else ""
    about = fields["about"].text() if "about" in fields else ""
    document.finish()
    return Lecture(tr(title), parts, tr(about))


def _part(item: Reader) -> LecturePart:
    fields = item.fields(("title", "beats"), _OPTIONAL)
    words: dict[str, str] = {key: fields[key].text() for key in ("scenario", "trace") if key in fields}
    if sum(map(bool, words.values())) != 1:
        item.wrong(tr("a scene needs the key `scenario` or the key `trace`, but not both"))
    if "beats_without" in fields and "without" not in fields:
        item.wrong(tr("`beats_without` needs the key `without`. Add this key, and name the rule to turn off"))
    if "rule_beat" in fields and "rule" not in fields:
        item.wrong(tr("`rule_beat` needs the key `rule`. Add this key, and write the rule of the scene"))
    minutes = fields["minutes"].number() if "minutes" in fields else 0
    if not 0 <= minutes < inf:
        fields["minutes"].wrong(tr("`minutes` must be a number (0 or more), such as 4.5"))
    translated = ("title", "rule", "notes", "long_notes", "before_buyer")
    words |= {key: tr(fields[key].text()) for key in translated if key in fields}
    return LecturePart(
        **{"title": "", **words},
        beats=read_story(fields["beats"], is_lecture=True) if "beats" in fields else (),
        beats_without=read_story(fields["beats_without"], is_lecture=True) if "beats_without" in fields else (),
        rule_beat=read_line(fields["rule_beat"], is_lecture=True) if "rule_beat" in fields else StoryLine(),
        minutes=minutes,
        line=item.line,
        without=fields["without"].choice(VARIANT_IDS) if "without" in fields else "",
        only=fields["only"].choice(("long", "extra")) if "only" in fields else "",
        is_live="live" in fields and fields["live"].boolean(),
        hide=tuple(it.choice(_CAN_HIDE) for it in fields["hide"].items()) if "hide" in fields else (),
        commit_news="commit_news" in fields and fields["commit_news"].boolean(),
        explains_old_entries="explains_old_entries" in fields and fields["explains_old_entries"].boolean(),
        cuts=tuple(map(_cut, fields["cuts"].items())) if "cuts" in fields else (),
    )


def _cut(item: Reader) -> tuple[str, range]:
    """Read one item of `cuts`. Return the node above the partition's line, and the beats (from 0) with this line."""
    fields = item.fields(("below", "from", "to"))
    item.stop_if_wrong()
    first = fields["from"].integer(1)
    return fields["below"].text(), range(first - 1, fields["to"].integer(first))
