"""`raftlab rules`: the rulebook with its broken variants."""

from __future__ import annotations

import json

from click.testing import CliRunner

from raftlab.cli import main
from raftlab.core.rulebook import RULES, VARIANT_IDS


def test_the_list_says_how_to_see_each_variant() -> None:
    text = CliRunner().invoke(main, ["rules"]).stdout

    assert all(f"\n  {paragraph}\n\n" in text for rule in RULES for paragraph in rule.sentence.splitlines())
    assert all(f"--off {variant}  breaks " in text for variant in VARIANT_IDS)
    assert "raftlab run figure-8 --off commit-old-term-by-counting  breaks Own Term, Leader Completeness" in text
    assert "(hashicorp/raft #113" in text
    assert "dissertation §9.6" in text


def test_json_has_the_same() -> None:
    found = json.loads(CliRunner().invoke(main, ["rules", "--format", "json"]).stdout)

    assert [rule["id"] for rule in found] == [rule.id for rule in RULES]
    assert [rule["sentence"] for rule in found] == [rule.sentence.replace("\n", " ") for rule in RULES]
    variants = [variant for rule in found for variant in rule["variants"]]
    assert [variant["id"] for variant in variants] == list(VARIANT_IDS)
    assert set(variants[0]) == {"id", "sentence", "scenario", "breaks", "known_from"}
    assert all(isinstance(variant["breaks"], list) and variant["breaks"] for variant in variants)


def test_a_rule_comes_before_its_settings_and_its_differences_from_etcd() -> None:
    text = CliRunner().invoke(main, ["rules"]).stdout

    rule, setting, etcd = text.partition("\naccept_proposal  §5.3  [Leader Append-Only]\n")[2].split("\n\n")[:3]

    assert rule.startswith("  A leader adds a client's command")
    assert setting.startswith("  With `forward-proposals`")
    assert etcd.startswith("  In a real etcd")


def test_each_name_of_a_property_is_explained() -> None:
    text = CliRunner().invoke(main, ["rules"]).stdout

    for rule in RULES:
        for name in (rule.property, *(name for it in rule.variants for name in it.breaks)):
            assert f"\n  [{name}]  " in text
