import sys
from collections import OrderedDict
from dataclasses import dataclass, make_dataclass
from enum import Enum
from types import SimpleNamespace
from typing import NamedTuple
from uuid import UUID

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

    def __eq__(self, other):
        return self.missing

    __hash__ = None


# Each pair has the leader's command and the follower's copy.
SAME = [
    (Op(Kind.PUT, "x"), {"key": "x", "kind": 1}),
    (Pair("x", 1), ["x", 1]),
    (Plain(), {"key": "x"}),
    (b"x", bytearray(b"x")),
]
SAME.append((Lazy(), Lazy()))
PAIRS = {"Same": SAME, "OtherValue": [(Op(Kind.PUT, "x"), {"key": "y", "kind": 1})], "LostField": [(b"x", b"")]}
Get, Delete = (make_dataclass(it, ["key"]) for it in ("Get", "Delete"))
SAME.append((Get("x"), SimpleNamespace(key="x")))
PAIRS["OtherClass"] = [([Get("x"), Delete("y")], [Get("x"), Get("y")])]
SAME.append(([UUID(int=1)], [str(UUID(int=1))]))
SAME.append((Op(Kind.PUT, Get("x")), Op(1, {"key": "x"})))
SAME.append(([Get("x"), Get("y")], [SimpleNamespace(key="x"), OrderedDict(key="y")]))
SAME.append(("x=é\n".encode(), "x=é\n"))
SAME.append((Get(b"x"), {"key": "x"}))
PAIRS["OtherBytes"] = [(b"\xfe", b"\xfe".decode(errors="replace"))]
PAIRS["OtherFunction"] = [((dataclass, "x"), (make_dataclass, "x"))]
PAIRS["Empty"] = [("x=1", "")]
for node, role in enumerate(["leader", "follower"]):
    log = [(1, it[node]) for it in PAIRS[sys.argv[1]]]
    state = {"node": ("host", node), "term": 1, "role": role, "vote": ["host", 0], "commit": 0, "log": log}
    record = Record(state.copy)
    state["log"] = [(term, Lazy() if isinstance(it, Lazy) else it) for term, it in log]
    record()
