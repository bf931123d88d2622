import sys
from dataclasses import dataclass, make_dataclass
from enum import Enum
from types import SimpleNamespace
from typing import NamedTuple

from raftlab_recorder import Record

Kind = Enum("Kind", "PUT")


class Pair(NamedTuple):
    key: str
    value: int


@dataclass(slots=True)
class Op:
    kind: Kind
    key: str


class Plain:
    def __init__(self):
        self.key = "x"


class Lazy:
    __slots__ = ()

    def __getattr__(self, name):
        raise KeyError(name)

    def __repr__(self):
        return self.missing


# Each pair has the leader's command and the follower's copy.
SAME = [(Op(Kind.PUT, "x"), {"key": "x", "kind": 1}), (Pair("x", 1), ["x", 1]), (Plain(), {"key": "x"}), (b"x", b"x")]
SAME.append((Lazy(), Lazy()))
PAIRS = {"Same": SAME, "OtherValue": [(Op(Kind.PUT, "x"), {"key": "y", "kind": 1})], "LostField": [(b"x", b"")]}
Get, Delete = (make_dataclass(it, ["key"]) for it in ("Get", "Delete"))
SAME.append((Get("x"), SimpleNamespace(key="x")))
PAIRS["OtherClass"] = [([Get("x"), Delete("y")], [Get("x"), Get("y")])]
for node, role in enumerate(["leader", "follower"]):
    log = [(1, it[node]) for it in PAIRS[sys.argv[1]]]
    Record({"node": node, "term": 1, "role": role, "vote": 0, "commit": 0, "log": log}.copy)
