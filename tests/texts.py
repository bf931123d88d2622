"""Finds all texts for people. `python -m tests.texts` adds new ones to the catalog, and removes those that are gone."""

from __future__ import annotations

import ast
import json
import re
import sys
from collections.abc import Iterator
from functools import cache
from pathlib import Path
from zlib import crc32

import yaml
from babel.messages import Catalog, pofile

from raftlab.cli.help import paragraphs
from raftlab.language import STORED

ROOT = Path(__file__).resolve().parent.parent
CATALOG = ROOT / "assets" / "languages" / "zh.po"
START_PAGE = ROOT / "raftlab" / "web" / "static" / "index.html"
TRANSLATED = ROOT / "tests" / "data" / "translated.json"
"""The checksum that each English section of a lesson had when it was translated."""
CALLS = {"tr": 1, "stored": 1, "tr_count": 2, "tr_as": 2}
"""The functions that take texts, and how many."""
DATA = {
    # The course
    "lessons/course.yaml": ":",
    "lessons/*/lesson.yaml": r"steps\.(beats\.(say|why|frames\.label)|tables\.round-trips)"
    r"|boards\.[\w-]+\.(table\.(say|why|rows(\.\w+)?)|plot\.(source|bars:|bars\.[^.:]+)|recording\.beats\..+)",
    #
    # Scenarios and lessons
    "lessons/break-raft.yaml": r"tour|words|(symptoms|harms|examples|definitions)\..+|"
    r".+\.(purposes|remarks|asides|surprises)\..+|"
    r".+\.(title|sentence|why|with_rule|mistake|failure|goes_on|on_note|about|question|hint|own_hint|answer|symptom"
    r"|doubt|harm|danger|predict|verdict|damage_notes)",
    "lessons/scenarios/*.yaml": r"title|topic|teaches|notes"
    r"|beats(_without)?\.(say|why|ask|options|because|frames\.label)",
    "lessons/lecture/scenarios/*.yaml": r"title|teaches",
    "lessons/lecture/lecture.yaml": r"title|about|scenes\.(title|rule|before_buyer|(long_)?notes"
    r"|(beats(_without)?|rule_beat)\.(say|why|ask|options|because|handout|frames\.label))",
    #
    # The diagnosis
    "raftlab/diagnose/playbook/*.yaml": r"[\w-]+\.(headline|together|before|effect|steps\.\w+)"
    r"|(advice|groups)\.[\w-]+\.(text|ends_with|if_certain|reason|hint|risk)",
    #
    # Real systems
    "raftlab/lab/etcd_settings.yaml": r"explained\.[\w-]+\.(meaning|versions)",
    "raftlab/lab/compare/cases.yaml": r"[\w-]+\.(title|known\.reason)",
}
"""YAML files, and a pattern for the keys that have texts. The code gives each such text to `tr`."""
CLICK = (
    "Usage:", "Options", "Commands", "required", "default: {default}", "%(prog)s, version %(version)s",
    "Show the version and exit.", "Show this message and exit.", "Try '{command} {option}' for help.",
    "Error: {message}", "Error: invalid input", "Missing command.", "Missing argument", "Missing option",
    "Got unexpected extra argument ({args})", "Got unexpected extra arguments ({args})", "No such option {name!r}.",
    "No such command {name!r}.", "Did you mean {possibility}?", "(Did you mean one of: {possibilities}?)",
    "Option {name!r} does not take a value.", "Option {name!r} requires an argument.", "Choose from:\n\t{choices}",
    "Invalid value for {param_hint}: {message}", "{value!r} is not {choice}.", "{value!r} is not one of {choices}.",
    "file", "path", "{name} {filename!r} is a directory.", "{name} {filename!r} is not readable.",
    "{name} {filename!r} does not exist.",
)  # fmt: skip
"""The messages of click that a user of raftlab can get."""
Key = tuple[str | None, str | tuple[str, str]]
"""The context and the English text."""


@cache
def tree_of(path: Path) -> ast.Module:
    return ast.parse(path.read_text("utf-8"))


@cache
def nodes_of(path: Path) -> list[ast.AST]:
    return list(ast.walk(tree_of(path)))


def _called(node: ast.AST) -> str:
    return getattr(node.func, "id", getattr(node.func, "attr", "")) if isinstance(node, ast.Call) else ""


def in_code(path: Path) -> Iterator[Key]:
    for node in nodes_of(path):
        name = _called(node)
        if name in CALLS and node.args and all(isinstance(it, ast.Constant) for it in node.args[: CALLS[name]]):
            first, last = node.args[0].value, node.args[CALLS[name] - 1].value
            yield {"stored": STORED, "tr_as": first}.get(name), (first, last) if name == "tr_count" else last
        elif isinstance(node, ast.FunctionDef) and {"command", "group"} & set(map(_called, node.decorator_list)):
            yield from ((None, it) for it in paragraphs(ast.get_docstring(node)))


def in_data(value: object, keys: str, place: str = "") -> Iterator[Key]:
    if isinstance(value, dict):
        for key, inner in value.items():
            if ":" in keys and re.fullmatch(keys, f"{place[1:]}:"):  # "bars:" means the keys under `bars`
                yield None, key
            yield from in_data(inner, keys, f"{place}.{key}")
    elif isinstance(value, list):
        for inner in value:
            yield from in_data(inner, keys, place)
    elif isinstance(value, str) and re.fullmatch(keys, place[1:]) and re.sub(r"n?\d|\W|ms|MB", "", value):
        yield None, value


def in_format(path: Path) -> Iterator[Key]:
    """Yield the reasons that a log format stores in a trace. A reason of one word is an id."""
    texts = in_data(yaml.load(path.read_bytes(), yaml.CSafeLoader), r"events\.(then\.)?(skip|steps_down|with\.reason)")
    return ((STORED, text) for _, text in texts if " " in text)


def all_texts() -> dict[Key, list[str]]:
    """Return each text, and the files that have it."""
    files = {path: in_code(path) for path in sorted(ROOT.glob("raftlab/**/*.py"))}
    files |= {path: in_format(path) for path in sorted(ROOT.glob("raftlab/importers/formats/*.yaml"))}
    for pattern, keys in DATA.items():
        files |= {it: in_data(yaml.load(it.read_bytes(), yaml.CSafeLoader), keys) for it in sorted(ROOT.glob(pattern))}
    files[START_PAGE] = ((None, it) for it in re.findall('<span lang="en">(.*?)</span>', START_PAGE.read_text("utf-8")))
    files[Path(__file__).resolve()] = ((None, it) for it in CLICK)
    found: dict[Key, list[str]] = {}
    for path, texts in files.items():
        for key in dict.fromkeys(texts):
            found.setdefault(key, []).append(path.relative_to(ROOT).as_posix())
    return found


def unmarked(path: Path) -> Iterator[ast.expr]:
    """Yield the strings that look like English, but are never translated.

    The comment `# not translated` excuses what begins on its line. On a line of its own, it excuses the whole file.
    """
    lines = path.read_text("utf-8").split("\n")
    waiting = [] if any(line.startswith("# not translated") for line in lines) else [tree_of(path)]
    while waiting:
        node = waiting.pop()
        is_docstring = isinstance(node, ast.Expr) and isinstance(node.value, ast.Constant)
        is_excused = hasattr(node, "lineno") and "# not translated" in lines[node.lineno - 1]
        if is_docstring or is_excused or isinstance(node, ast.Assert) or _called(node) in _FOR_PROGRAMS:
            continue
        children = list(ast.iter_child_nodes(node))
        if _called(node) in CALLS:
            texts = [it for it in node.args[: CALLS[_called(node)]] if isinstance(it, ast.Constant)]
            children = [it for it in children if it not in texts]
        elif _called(node) in _NAMED_FIRST or (_called(node) in ("Text", "draw_label") and len(node.args) > 5):
            children = [it for it in children if it not in node.args[:1]]
        elif isinstance(node, ast.keyword) and node.arg in ("style", "classes", "data_keys", "id"):
            continue
        elif isinstance(node, ast.JoinedStr):
            if _ENGLISH.search("".join(it.value if isinstance(it, ast.Constant) else "{}" for it in children)):
                yield node
            children = [it for it in children if not isinstance(it, ast.Constant)]
        elif isinstance(node, ast.Constant) and isinstance(node.value, str) and _ENGLISH.search(node.value):
            yield node
        waiting += children


_ENGLISH = re.compile(r"(?<![\w<-])[A-Za-z][a-z]+[,:]? ([a-z]{2}|`?\{\})|\{\}('s|:)? (?!ms\b|\w+=)[a-z]{2}")
_FOR_PROGRAMS = ("compile", "AssertionError", "cast", "examples")
_NAMED_FIRST = ("Box", "Circle", "Path", "tag", "sub", "search", "match", "fullmatch", "findall")


def read(path: Path = CATALOG) -> dict[Key, str]:
    with path.open("rb") as file:
        messages = [it for it in pofile.read_po(file) if it.id and not it.fuzzy]
    return {(it.context, it.id): it.string[0] if it.pluralizable else it.string for it in messages}


def write(translations: dict[Key, str], path: Path = CATALOG) -> None:
    catalog = Catalog("zh")
    for (context, text), translation in translations.items():
        catalog.add(text, translation if isinstance(text, str) else (translation,), context=context).flags.clear()
    with path.open("wb") as file:
        file.write(b'msgid ""\nmsgstr ""\n"Language: zh\\n"\n"Content-Type: text/plain; charset=utf-8\\n"\n')
        file.write(b'"Plural-Forms: nplurals=1; plural=0;\\n"\n\n')
        pofile.write_po(file, catalog, width=0, omit_header=True)


def section_checksums() -> dict[str, str]:
    """Return a checksum for each English section of each lesson. Line breaks don't count."""
    return {
        f"{path.parent.name} {section.splitlines()[0]}": f"{crc32(' '.join(section.split()).encode()):08x}"
        for path in sorted(ROOT.glob("lessons/*/text.en.md"))
        for section in re.split(r"\n(?=## )", path.read_text("utf-8"))
    }


if __name__ == "__main__":
    if sys.argv[1:] == ["--lessons-agree"]:
        TRANSLATED.write_text(json.dumps(section_checksums(), indent=0) + "\n", "utf-8")
        sys.exit()
    known = read()
    write(new := {key: known.get(key, "") for key in all_texts()})
    print(f"{sum(not it for it in new.values())} of {len(new)} texts in {CATALOG.name} need a translation.")
