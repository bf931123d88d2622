"""Each name that the playbook uses is defined in the code, and each name that the code defines is in use."""

from __future__ import annotations

import ast
import inspect
import re
from collections.abc import Iterator
from typing import get_args

import pytest

from raftlab.diagnose.case import Case
from raftlab.diagnose.conditions import CONDITIONS
from raftlab.diagnose.details import EMPTY
from raftlab.diagnose.logged import Logged
from raftlab.diagnose.names import Mark, SignName
from raftlab.diagnose.playbook import Advice, effects, kinds, pattern_of, system_of
from raftlab.diagnose.signs import SIGN_PLACEHOLDERS
from raftlab.diagnose.values import placeholders_of
from raftlab.diagnose.values.case_facts import CaseFacts
from raftlab.diagnose.values.data_facts import DataFacts
from raftlab.diagnose.values.repair_facts import RepairFacts
from tests.diagnose.test_playbook import PACKAGE, SOURCES
from tests.diagnose.test_repairs import texts

OF_A_SIGN = {*Logged.__struct_fields__, *SIGN_PLACEHOLDERS}
DETAILS = [name for it in EMPTY.values() for name in it.__struct_fields__]
FACTS = [name for it in (CaseFacts, RepairFacts, DataFacts) for name in placeholders_of(it)]
CODE = "".join(it.read_text("utf-8") for it in PACKAGE.rglob("*.py"))


def all_advice() -> Iterator[Advice]:
    return (it for source in (*SOURCES, "simulator") for actions in system_of(source).advice.values() for it in actions)


def test_no_command_names_a_user() -> None:
    # The advice sets `ETCDCTL_USER`, and etcdctl refuses to run with both the variable and the flag.
    assert [it.command for it in all_advice() if "--user" in it.command] == []


def used_in_the_playbook() -> set[str]:
    own = [kind for name, kind in kinds().items() if name != "several-clusters"]  # `answer` has its values.
    choices = [choice for it in own for choice in (it.headline, it.together, it.effect, *it.steps.values())]
    sentences = [text for it in choices for text in texts(it)]
    sentences += (" ".join((it.text, it.command, it.reason, it.risk, it.hint)) for it in all_advice())
    names = {name for it in all_advice() for name in (*it.starts, *it.stops, *it.repair_first)}
    return names | set(re.findall(r"(?:\{\??!?|<)([a-z_.]+)[}:]", " ".join(sentences)))


def test_each_placeholder_of_the_playbook_is_defined() -> None:
    # A misspelt name in `{?!name}` would let dangerous advice through.
    plain = {name.removesuffix("_us") for name in (*OF_A_SIGN, *DETAILS, *FACTS, *get_args(Mark))}
    of_a_mark = (*OF_A_SIGN, "time", "is_earliest", "is_new_start")
    of_marks = {f"{mark}.{name}" for mark in get_args(Mark) for name in of_a_mark}

    assert used_in_the_playbook() - plain - of_marks == {"side", "other_side", "first_expiry"}  # From `joined_finding`.


def test_each_defined_value_is_used() -> None:
    in_sentences = {
        it.rpartition(".")[2] for it in (*used_in_the_playbook(), *re.findall(r"\{\??!?([a-z_.]+)\}", CODE))
    }
    patterns = "".join(text for it in SOURCES for texts in system_of(it).signs.values() for text in texts)
    # The code reads these values itself. `fill` reads "renamed", and a pattern can refer to its own group.
    read = {"renamed", *re.findall(r"\(\?P=(\w+)", patterns)}
    for node in ast.walk(ast.parse(CODE)):
        if isinstance(node, ast.Attribute) and isinstance(node.ctx, ast.Load):
            owner = ast.unparse(node.value)
            read |= {node.attr} if owner.endswith(("logged", *(f".{it}" for it in EMPTY))) else set()

    defined = {*OF_A_SIGN, *DETAILS, *FACTS}
    assert {it for it in defined if it.removesuffix("_us") not in in_sentences and it not in read} == set()


def test_no_two_classes_define_the_same_fact() -> None:
    assert len(set(FACTS)) == len(FACTS)


def test_a_fact_hides_only_a_detail_that_it_reads() -> None:
    assert set(FACTS) & set(DETAILS) == {"tries", "url", "wait_us"}


def test_no_two_subjects_have_a_detail_with_the_same_name() -> None:
    assert len(set(DETAILS)) == len(DETAILS)


def test_the_details_of_each_subject_become_placeholders() -> None:
    in_a_case = dict(re.findall(r"(\w+) = .*details\.(\w+)\(", inspect.getsource(Case)))

    assert {name: type(it).__name__ for name, it in EMPTY.items()} == in_a_case


def test_the_patterns_fill_exactly_the_fields_of_logged() -> None:
    patterns = (pattern_of(text) for it in SOURCES for texts in system_of(it).signs.values() for text in texts)
    only_in_own_notes = {"asked_in"}

    parts = {name for it in patterns for name in it.groupindex}

    assert parts | only_in_own_notes == {*Logged.__struct_fields__} - {"text", "fatal"}


def test_the_keys_each_and_the_effects_name_things_that_exist() -> None:
    assert {it.each for it in kinds().values()} - OF_A_SIGN == {"", "sign", "win", "restart", "at_us"}
    assert effects().keys() <= {*get_args(SignName)}
    assert max(seconds for it in effects().values() for seconds in (it.before_s, it.after_s)) <= 60


@pytest.mark.parametrize("module", sorted({it.__module__ for it in CONDITIONS.values()}))
def test_only_functions_named_find_or_add_change_a_case(module: str) -> None:
    source = inspect.getsource(inspect.getmodule(next(it for it in CONDITIONS.values() if it.__module__ == module)))
    can_change = re.compile("_?(find|add)_")

    for function in (it for it in ast.parse(source).body if isinstance(it, ast.FunctionDef)):
        nodes = [] if can_change.match(function.name) else list(ast.walk(function))
        targets = [it for it in nodes if isinstance(it, ast.Attribute | ast.Subscript) and type(it.ctx) is not ast.Load]
        calls = [ast.unparse(it.func) for it in nodes if isinstance(it, ast.Call)]

        assert [ast.unparse(it) for it in targets] == [], function.name
        assert [it for it in calls if can_change.match(it) or re.match(r"case\.mark(s\.pop|_|$)", it)] == []


def test_the_list_add_has_exactly_the_functions_named_add() -> None:
    assert {it for kind in kinds().values() for it in kind.add} == {it for it in CONDITIONS if it.startswith("add_")}


@pytest.mark.parametrize(
    ("purpose", "words"),
    [("add-node", "member add"), ("new-cluster", "snapshot restore|--force-new"), ("save-snapshot", "save (?!now.db)")],
)
def test_an_action_has_the_purpose_of_its_command(purpose: str, words: str) -> None:
    assert [it.text for it in all_advice() if (it.purpose == purpose) != bool(re.search(words, it.command))] == []


def test_only_restart_names_exactly_the_steps_that_say_nothing_else() -> None:
    steps = ((name, mark, texts(it)[-1]) for name, kind in kinds().items() for mark, it in kind.steps.items())

    plain = {(name, mark) for name, mark, text in steps if re.fullmatch(r"\S+ restarts\.", text)}

    assert plain == {(name, it.only_restart) for name, it in kinds().items() if it.only_restart}
