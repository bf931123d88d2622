"""The rulebook: all rules of the algorithm, by name.

Each rule has a name, a section in the paper, a short description, and the property that it protects. Events refer to a
rule by its name. If the dissertation or etcd differs from the paper, the description says so. The engine has the code
of each rule. To break a rule on purpose, a *broken variant* replaces a function of the engine with a wrong function.
"""

from __future__ import annotations

from raftlab.core.rulebook.elections import ELECTIONS
from raftlab.core.rulebook.logs import LOGS
from raftlab.core.rulebook.membership import MEMBERS
from raftlab.core.rulebook.reads import READING
from raftlab.core.rulebook.rule import Rule, Variant
from raftlab.core.rulebook.snapshots import SNAPSHOTS
from raftlab.language import tr

__all__ = ["BY_ID", "RULES", "RULES_BY_SUBJECT", "VARIANTS_BY_ID", "VARIANT_IDS", "Rule", "Variant"]

RULES_BY_SUBJECT: dict[str, tuple[Rule, ...]] = {
    tr("Rules for elections"): ELECTIONS,
    tr("Rules for the log"): LOGS,
    tr("Rules for membership changes"): MEMBERS,
    tr("Rules for snapshots"): SNAPSHOTS,
    tr("Rules for reads"): READING,
}

RULES: tuple[Rule, ...] = tuple(rule for rules in RULES_BY_SUBJECT.values() for rule in rules)

BY_ID: dict[str, Rule] = {rule.id: rule for rule in RULES}

VARIANTS_BY_ID: dict[str, Variant] = {variant.id: variant for rule in RULES for variant in rule.variants}

VARIANT_IDS: tuple[str, ...] = tuple(variant.id for rule in RULES for variant in rule.variants)
