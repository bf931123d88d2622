"""All of raftlab exists in Chinese. docs/translating.md says what to do when one of these tests fails."""

from __future__ import annotations

import ast
import json
import os
import re
import subprocess
import sys

import pytest
from click.testing import CliRunner
from fontTools.ttLib import TTFont

from raftlab.cli import main
from raftlab.cli.options import language_first
from raftlab.core import widths
from raftlab.language import choose, compiled, fast, typed
from raftlab.scene import measure
from raftlab.scene.cells import Canvas
from raftlab.scene.cells.palette import palette
from raftlab.scene.colours import DARK
from raftlab.tui.cells import changes
from raftlab.tui.prose import flow, prose
from raftlab.tutor.library import lesson_folders, new_lesson, open_lesson
from raftlab.view.markdown import spans
from tests import texts
from tests.texts import ROOT


@pytest.fixture(scope="module")
def catalog():
    return texts.read()


def test_each_text_is_marked_and_translated_and_no_translation_is_left_over(catalog):
    wanted = texts.all_texts()

    assert [f"{path}:{it.lineno}" for path in ROOT.glob("raftlab/**/*.py") for it in texts.unmarked(path)] == []
    assert {key: files for key, files in wanted.items() if not catalog.get(key)} == {}
    assert catalog.keys() - wanted.keys() == set()


def test_a_translation_has_the_values_of_its_source(catalog):
    def values(text):
        return set(re.findall(r"\{(\w+)[}:!.\[]", text))

    for (_, source), translation in catalog.items():
        one, many = map(values, (source, source) if isinstance(source, str) else source)
        assert one & many <= values(translation) <= one | many, source


def test_a_translation_has_no_code_that_its_source_lacks(catalog):
    for (_, source), translation in catalog.items():
        code = [it for it in translation.split("`")[1::2] if it.isascii()]
        assert [it for it in code if it not in "".join(source)] == [], source


def test_no_text_is_a_piece_of_a_sentence(catalog):
    continues = r"^(so|but|because|which|[,;]) \S|^ [^ ]+$|\w[,;] $"
    takes_a_clause = r"\b([Ss]o|[Bb]ut|[Bb]ecause) \{\w+\}\.?$|\b(has|is|and) \{(reason|why|problem)\}|^\{reason\}"
    takes_a_predicate = r"\b(is|are|runs?|ran) \{\w*(status|rate)\}"
    sources = [it for _, key in catalog for it in ([key] if isinstance(key, str) else key)]

    assert [it for it in sources if re.search(f"{continues}|{takes_a_clause}|{takes_a_predicate}", it)] == []


def test_no_code_adds_one_translated_text_to_another():
    def parts(node):
        """Return the operands of a sum or an f-string, or the items that `" ".join` gets."""
        match node:
            case ast.BinOp(op=ast.Add()):
                return [it for side in (node.left, node.right) for it in parts(side) or [side]]
            case ast.JoinedStr():
                return [getattr(it, "value", it) for it in node.values]
            case ast.Call(ast.Attribute(ast.Constant("" | " "), "join"), [ast.Tuple(items) | ast.List(items)]):
                return items
        return []

    def is_translated(node):
        if isinstance(node, ast.IfExp):
            return is_translated(node.body) or is_translated(node.orelse)
        return isinstance(node, ast.Call) and getattr(node.func, "id", "") in texts.CALLS

    sums = [
        f"{path.name}:{node.lineno}"
        for path in ROOT.glob("raftlab/**/*.py")
        for node in texts.nodes_of(path)
        if sum(map(is_translated, parts(node))) > 1
    ]

    assert sums == []


def test_a_diagnosis_keeps_its_words_for_a_problem_that_is_over(catalog):
    assert [text for (_, source), text in catalog.items() if "[can't|could not]" in source and "|" not in text] == []


def test_no_count_of_nodes_or_votes_looks_like_a_fraction(catalog):
    assert [text for text in catalog.values() if re.search(r"[\d}]/(\d+|\{\w+\}) [个张票]", text)] == []


def test_each_lesson_has_a_translation_with_all_sections():
    assert [
        name for name in lesson_folders() if not re.search(widths.CHINESE, open_lesson(name, "zh")[1].summary)
    ] == []


def test_no_english_section_has_changed_after_its_translation():
    translated = json.loads(texts.TRANSLATED.read_bytes())

    changed = [name for name, checksum in texts.section_checksums().items() if translated.get(name) != checksum]

    assert changed == [], "Translate these sections again. Then run: python -m tests.texts --lessons-agree"


def test_the_check_of_a_lesson_finds_a_mistake_in_its_translation(tmp_path, monkeypatch):
    monkeypatch.setenv("RAFTLAB_LESSONS", str(tmp_path))
    (new_lesson("mine") / "text.zh.md").write_text("# 标题", "utf-8")

    assert "text.zh.md:1" in CliRunner().invoke(main, ["lessons", "--check"]).output


def test_the_fonts_are_small_and_have_each_character():
    text = "".join(it.read_text("utf-8") for it in (texts.CATALOG, *ROOT.glob("lessons/*/text.zh.md")))
    fonts = [ROOT / "assets" / "fonts" / f"NotoSansSC-{style}.otf" for style in ("Regular", "Bold")]

    assert sum(it.stat().st_size for it in fonts) < 1_500_000
    for path in fonts:
        with TTFont(path) as font:
            assert set(re.findall(widths.CHINESE, text)) - set(map(chr, font.getBestCmap())) == set()


@pytest.mark.parametrize(
    ("arguments", "environment", "language"),
    [
        ("", {"LANG": "zh_CN.UTF-8"}, "zh"),
        ("", {"LANG": "de_DE"}, "en"),
        ("", {"LANG": "zh_CN", "RAFTLAB_LANG": "en"}, "en"),
        ("run --lang=zh", {"RAFTLAB_LANG": "en"}, "zh"),
        ("check -- test --lang zh", {}, "en"),
    ],
)
def test_the_option_comes_before_the_variable_and_the_system(arguments, environment, language):
    assert choose(arguments.split(), environment) == language


def test_each_command_takes_the_option_and_refuses_a_wrong_value():
    assert language_first(["check", "--lang", "zh", "--", "--lang"]) == ["--lang=zh", "check", "--", "--lang"]
    assert "one of en, zh, not 'de'" in CliRunner().invoke(main, ["etcd", "demo", "--lang", "de"]).output


def python(*arguments, encoding="utf-8"):
    environment = os.environ | {"PYTHONIOENCODING": encoding}
    command = [sys.executable, *arguments, "--lang", "zh"]
    return subprocess.check_output(command, cwd=ROOT, env=environment, encoding=encoding, stderr=subprocess.STDOUT)


def test_a_terminal_without_chinese_gets_english():
    output = python("-m", "raftlab", "--help", encoding="latin-1")

    assert "Set the terminal to UTF-8" in output
    assert "Learn Raft" in output


IN_CHINESE = """
import contextlib, json, os, sys
from raftlab.cli import main
for command in json.loads(sys.argv[1]):
    with contextlib.suppress(SystemExit):
        main(command)
assert os.environ["RAFTLAB_LANG"] == "zh"
"""


def test_a_chinese_process_says_nothing_in_english_and_writes_the_same_traces(tmp_path):
    names, commands = ("leader-crash", "follower-read"), [["scenarios"]]
    for name in names:
        CliRunner().invoke(main, ["run", name, "-o", f"{tmp_path}/{name}.en"])
        commands += [["run", name, "-o", trace := f"{tmp_path}/{name}.zh"], ["events", trace]]
    commands += [["diagnose", f"tests/data/outages/{name}"] for name in ("full-35", "killl-34", "tls-35")]

    output = python("-c", IN_CHINESE, json.dumps(commands))

    ours = re.sub(r"`[^`]*`|(raftlab|\w+ctl) [ -~]*|\.log\S*:\d+.*", "", output)  # without commands and log lines
    assert "领导者" in ours
    assert re.findall(r".*(?<![\w./-])[A-Za-z][a-z]+ [a-z]{2,}\b.*", ours) == []
    for name in names:
        assert (tmp_path / f"{name}.zh").read_bytes() == (tmp_path / f"{name}.en").read_bytes()


@pytest.mark.parametrize(
    "wrap",
    [
        lambda text: widths.wrap(text, 8),
        lambda text: measure.wrapped(text, 10, 42),
        lambda text: ["".join(it.text for it in row) for row in flow(prose(text)[0], 8)],
    ],
)
def test_lines_break_between_characters_and_punctuation_stays_with_its_word(wrap):
    assert wrap("节点崩溃，但（多数）还在。") == ["节点崩", "溃，但", "（多数）", "还在。"]
    assert wrap("等待 50 ms。") == ["等待", "50 ms。"]
    assert wrap("等待 50 秒。") == ["等待", "50 秒。"]


def test_chinese_is_cut_and_read_by_characters():
    assert widths.cut("领导者崩溃", 6) == "领导…"
    assert widths.words_to_read("n1 成为领导者。") == 5
    assert measure.two_lines("节点崩溃") == ["节点", "崩溃"]


def test_marks_need_no_spaces_beside_chinese():
    assert [style for style, _ in spans("是**“多数”。**但*不*是")] == ["", "strong", "", "em", ""]


def test_a_terminal_never_gets_half_a_character():
    old = Canvas(4, 1, palette(DARK, "true"))
    old.text(0, 0, "任期", "ink")
    new = old.copy()

    new.text(2, 0, "务", "ink")
    assert changes(old, new)[-1].right == 4
    new.text(1, 0, "ab", "ink")
    assert [cell[0] for cell in new.rows[0]] == [" ", "a", "b", " "]


def test_help_and_clicks_own_errors_are_chinese_and_fit_the_terminal():
    commands = [["diagnose", "-h"], ["etcd", "-h"], ["etcd", "config", "-h"], ["run"], ["run", "--sed"]]

    output = python("-c", IN_CHINESE, json.dumps(commands))

    assert re.findall(r"\b(?!Raft)[A-Z][a-z]+", output) == []
    assert max(map(widths.cells, output.splitlines())) <= 100
    assert re.findall("(?:用法|选项|示例):", output) == []


@pytest.mark.parametrize("size", [0, 4096])
def test_a_cut_file_in_the_cache_is_compiled_again(size, tmp_path, monkeypatch):
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path))
    catalog = compiled("zh")
    next(tmp_path.rglob("zh-*")).write_bytes(catalog[:size])

    assert len(compiled("zh")) == len(catalog)


def test_values_fit_into_a_chinese_sentence():
    program = """
from raftlab.core.invariants.machines import _entry_words
from raftlab.core.log import Entry
from raftlab.language import shown, tr
for nodes in ("4 个节点", "n2"):
    print(tr("{leader} leads. It gets no answers from {nodes}.", leader="n1", nodes=nodes))
for rest in ("learners n3", "outgoing n2 auto", "outgoing n2 learners n3 learners_next n2"):
    print(shown(_entry_words(Entry(1, 1, "config", "voters n1 " + rest))))
"""
    environment = {**os.environ, "RAFTLAB_LANG": "zh", "PYTHONUTF8": "1"}

    output = subprocess.check_output([sys.executable, "-c", program], env=environment, encoding="utf-8")

    assert "收不到 4 个节点的回复" in output
    assert "收不到 n2 的回复" in output
    assert not re.search("[a-z]{2}", output)


@pytest.mark.parametrize(
    ("text", "meant"), [("ｘ＝７", "x=7"), ("１。５ｓ", "1.5s"), ("x=10²", "x=10²"), ("ｘ＝你好，世界", "x=你好，世界")]
)
def test_only_full_width_characters_change_in_a_typed_command(text: str, meant: str) -> None:
    assert typed(text) == meant


@pytest.mark.parametrize(
    "text", ["{b} sends {a} to {b}", 'it\'s "{a}" \\ {{b}}\n{b}', "{a!r} 和 {b}", "{a.real} {b:>3}"]
)
def test_a_fast_text_is_filled_in_like_any_other(text: str) -> None:
    assert fast(text)(a=1, b="x") == text.format(a=1, b="x")


def test_a_fast_text_cannot_run_code() -> None:
    with pytest.raises(KeyError):
        fast("{a} {print(1)}")(a=1)


def test_a_text_about_votes_does_not_bring_in_the_word_for_voters(catalog):
    """The first lessons show these texts, long before a lesson explains voters."""
    about_votes = {key: words for key, words in catalog.items() if "{yes} of {total} votes" in str(key)}

    assert about_votes
    assert [key for key, words in about_votes.items() if "投票成员" in str(words)] == []
