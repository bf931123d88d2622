"""Broken variants: named replacements for rules. The rulebook says which property each one breaks.

A variant is a function (or several) with the name and signature of a rule. It makes a mistake that somebody really
made. `Rules(off=("vote-twice",))` uses it instead of the true rule. Nothing else changes, so only this mistake breaks
the run.
"""

from __future__ import annotations

from raftlab.engine.rules import Variants
from raftlab.engine.variants.durability import DURABILITY
from raftlab.engine.variants.elections import ELECTIONS
from raftlab.engine.variants.liveness import LIVENESS
from raftlab.engine.variants.logs import LOGS
from raftlab.engine.variants.members import MEMBERS
from raftlab.engine.variants.reading import READING

VARIANTS: Variants = {**ELECTIONS, **LOGS, **MEMBERS, **READING, **DURABILITY, **LIVENESS}
"""For each broken variant, this table maps the name of a rule to the function that replaces it."""
