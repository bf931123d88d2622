"""Read and write beats: the moments of a run that a scenario or a lecture explains.

beats:
  - fault                                    # show the next fault, with raftlab's own caption
  - {see: elect.win, why: "Each election starts a new term."}
  - {at: 1400ms, say: "n4 and n5 get the entry later.", check: 'n4.log_has("x=1")'}
  - {at: 2s, message: [n1, n3], say: "A late message reaches n3."}    # show when n1's next message reaches n3
  - {skip: elect.votes}                      # leave out these beats; with `at`, only the next one
  - {skip: all}                              # leave out all beats that no line names
  - ask: "Entry 2 is on 3 of 5 nodes. Is it committed?"
    see: entry.old
    options: ["Yes. 3 of 5 is a majority.", "No. s5 can still replace it."]
    right: 2
    because: "s1 leads term 4 and counts only entries of term 4."
"""

from __future__ import annotations

from typing import Final, cast, get_args

from raftlab.core.scenario import Diagram, StoryLine
from raftlab.documents.kinds import write_duration, write_list, write_mapping, write_text
from raftlab.documents.yaml_reader import Reader
from raftlab.language import tr

_KEYS: Final = (
    "see", "at", "message", "say", "why", "ask", "options", "right", "because", "check", "skip", "mark", "timers",
    "frames",
)  # fmt: skip
_LECTURE_KEYS: Final = ("bars", "on_its_way", "diagram", "handout")


def read_story(reader: Reader, *, is_lecture: bool = False, clusters: tuple[str, ...] = ()) -> tuple[StoryLine, ...]:
    """Return one StoryLine for each item of a `beats` list. Some keys, such as `diagram`, are only for lectures."""
    return tuple(read_line(item, is_lecture=is_lecture, clusters=clusters) for item in reader.items())


def read_line(item: Reader, *, is_lecture: bool, clusters: tuple[str, ...] = ()) -> StoryLine:
    """Return one item of a `beats` list. In a lesson, the key `in` can name one of the step's `clusters`."""
    keys = (*_KEYS, *(_LECTURE_KEYS if is_lecture else ()))
    if not item.is_mapping:
        return StoryLine(see=item.text())
    fields = item.fields((), (*keys, "in") if clusters else keys)
    cluster = fields["in"].choice(clusters) if "in" in fields else ""
    texts = ("see", "say", "why", "ask", "because", "check", "skip", "handout")
    words = {key: fields[key].text() for key in texts if key in fields}
    options = fields["options"].texts() if "options" in fields else ()
    right = fields["right"].integer(1, max(1, len(options))) if "right" in fields else 0
    if words.get("ask") and (not 2 <= len(options) <= 4 or not right):
        item.wrong(
            tr("a question needs 2 to 4 options. It also needs the key `right`, with the number of the right option")
        )
    at_us = fields["at"].duration() if "at" in fields else None
    message = fields["message"].texts() if "message" in fields else ()
    if message and len(message) != 2:
        fields["message"].wrong(tr("name the sender and the receiver of the message, such as [n1, n2]"))
    mark = fields["mark"].texts() if "mark" in fields else ()
    flags = ("timers", "bars", "on_its_way")
    timers, bars, on_its_way = (key in fields and fields[key].boolean() for key in flags)
    diagram = cast(Diagram, fields["diagram"].choice(get_args(Diagram))) if "diagram" in fields else None
    frames = tuple(map(_frame, fields["frames"].items())) if "frames" in fields else ()
    return StoryLine(
        **words, at_us=at_us, message=message, options=options, right=right, mark=mark, timers=timers, bars=bars,
        frames=frames, on_its_way=on_its_way, diagram=diagram, cluster=cluster,
    )  # fmt: skip


def _frame(item: Reader) -> tuple[str, tuple[str, ...]]:
    fields = item.fields(("label", "nodes"))
    item.stop_if_wrong()
    return fields["label"].text(), fields["nodes"].texts()


def write_line(line: StoryLine) -> str:
    """Return a story line as YAML: one word if the line has only `see`, otherwise a mapping."""
    if line == StoryLine(see=line.see):
        return write_text(line.see)
    at = {} if line.at_us is None else {"at": write_duration(line.at_us)}
    words = {key: write_text(text) for key in _KEYS if (text := getattr(line, key, "")) and isinstance(text, str)}
    message = {"message": write_list(line.message)} if line.message else {}
    answers = {"options": write_list(line.options), "right": str(line.right)} if line.options else {}
    mark = {"mark": write_list(line.mark)} if line.mark else {}
    timers = {"timers": "true"} if line.timers else {}
    each_frame = (write_mapping({"label": write_text(label), "nodes": write_list(it)}) for label, it in line.frames)
    frames = {"frames": f"[{', '.join(each_frame)}]"} if line.frames else {}
    return write_mapping({**at, **message, **words, **answers, **mark, **timers, **frames})
