"""Broken variants: the rulebook tells of the same ones that the engine has, and each takes a rule's place exactly."""

from __future__ import annotations

from inspect import signature

import pytest

from raftlab.core.errors import RaftlabError
from raftlab.core.messages import RequestVoteReply
from raftlab.core.model import LEADER
from raftlab.core.rulebook import BY_ID, RULES, VARIANT_IDS, Rule, Variant
from raftlab.engine import Rules
from raftlab.engine.variants import VARIANTS
from raftlab.engine.variants.durability import DURABILITY
from raftlab.engine.variants.members import MEMBERS
from raftlab.engine.variants.reading import READING
from raftlab.session.opening import scenario_names
from tests.engine.arena import Arena
from tests.engine.variants import breaks_what_it_says, ends_well, is_labelled, played

TOLD = [(rule, variant) for rule in RULES for variant in rule.variants]
REPLACED = [(name, rule) for name, functions in VARIANTS.items() for rule in functions]


def test_the_rulebook_and_the_engine_know_the_same_variants() -> None:
    assert sorted(VARIANT_IDS) == sorted(VARIANTS)
    assert len(set(VARIANT_IDS)) == len(VARIANT_IDS)
    assert not set(VARIANT_IDS) & set(BY_ID)


@pytest.mark.parametrize(("name", "rule"), REPLACED)
def test_a_variant_takes_what_its_rule_takes(name: str, rule: str) -> None:
    true, broken = getattr(Rules, rule), VARIANTS[name][rule]

    assert list(signature(broken).parameters.values()) == list(signature(true).parameters.values())
    assert signature(broken).return_annotation == signature(true).return_annotation
    assert getattr(Rules((name,)), rule) is broken
    assert broken is not true


@pytest.mark.parametrize(("rule", "variant"), TOLD, ids=[variant.id for _, variant in TOLD])
def test_a_variant_says_what_it_breaks_and_where_to_see_it(rule: Rule, variant: Variant) -> None:
    assert variant.scenario in scenario_names()
    assert variant.sentence.endswith(".")
    assert variant.breaks[0] in (rule.property, "Liveness"), "a rule of safety may cost life, done wrongly"
    assert len(set(variant.breaks)) == len(variant.breaks)
    assert variant.known_from


@pytest.mark.parametrize("variant", [*DURABILITY, *MEMBERS, *READING])
def test_a_variant_breaks_what_it_says(variant: str) -> None:
    assert breaks_what_it_says(variant)
    assert ends_well(played(variant, False))
    assert is_labelled(variant)


@pytest.mark.parametrize("variant", sorted({*DURABILITY, *MEMBERS, *READING} - {"acknowledge-before-fsync"}))
def test_a_variant_breaks_it_with_any_seed(variant: str) -> None:
    """Chance decides what remains of an unfinished write. So one variant needs its own seed."""
    assert all(breaks_what_it_says(variant, seed) for seed in (2, 3, 4, 9))


@pytest.mark.parametrize("size", [5, 6])
def test_a_candidate_that_counts_answers_needs_a_majority_of_them(size: int) -> None:
    arena = Arena(Rules(("count-vote-twice",)), size)
    arena.candidate()
    for _ in range(2):
        arena.receive("n1", "n2", RequestVoteReply(1, True))

    assert (arena["n1"].role is LEADER) is (size == 5)


def test_two_variants_cannot_replace_the_same_function() -> None:
    assert Rules(("vote-twice", "vote-by-length", "vote-twice")).vote_once is VARIANTS["vote-twice"]["vote_once"]
    with pytest.raises(RaftlabError, match="`config-from-commit` and `forget-vote-at-restart` replace the same"):
        Rules(("config-from-commit", "vote-twice", "forget-vote-at-restart"))
