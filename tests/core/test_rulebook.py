"""The rulebook's sentences are plain, and say only what is true."""

from __future__ import annotations

import re

import pytest

from raftlab.core.rulebook import BY_ID, RULES, Rule, Variant
from raftlab.language import sentence_count

ENTRIES: dict[str, Rule | Variant] = {it.id: it for rule in RULES for it in (rule, *rule.variants)}
AVOIDED = re.compile(r"\b(servers?|members? of|peers?|who|whoever|stands?|unseats?|vouch\w*|acknowledg\w*)\b|;", re.I)


@pytest.mark.parametrize("text", [it.sentence for it in ENTRIES.values()], ids=list(ENTRIES))
def test_a_sentence_is_short_and_names_who_does_it(text: str) -> None:
    for sentence in re.split(r"(?<=\.)\s", text):
        assert len(sentence.split()) <= 20, sentence
        assert sentence.endswith(".")
    assert not text.startswith(("It ", "Its ", "What "))
    assert not AVOIDED.search(text)
    assert max(map(sentence_count, text.splitlines())) <= 6


def test_a_majority_commits_only_an_entry_of_the_leaders_own_term() -> None:
    assert "an entry of its own term" in BY_ID["advance_commit"].sentence  # else it is the mistake of Figure 8


def test_only_a_single_change_waits_for_an_entry_of_the_leaders_own_term() -> None:
    sentence = BY_ID["commit_before_change"].sentence

    assert "a single voter only after" in sentence
    assert "A change with a joint configuration doesn't need this rule." in sentence


def test_pre_vote_was_missing_in_the_cloudflare_outage() -> None:
    """etcd's server always has CheckQuorum, but version 3.4 had PreVote off."""
    blamed = [variant.id for rule in RULES for variant in rule.variants if "Cloudflare" in variant.known_from]

    assert blamed == ["no-pre-vote"]


def test_serializable_reads_promise_no_order() -> None:
    rule = BY_ID["serializable_read"]

    assert "order" not in rule.property.lower()
    assert "a new value first, and then an older one" in rule.sentence
