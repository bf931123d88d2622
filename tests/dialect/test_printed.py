"""The states in etcd's printed output."""

import pytest

from raftlab.dialect.printed import printed_facts
from raftlab.dialect.script import Block


@pytest.mark.parametrize(
    ("output", "expected"),
    [
        ("INFO b became pre-candidate at term 2", "node 11 became pre-candidate at term 2"),
        (
            "Ready MustSync=true:\nHardState Term:3 Commit:8",
            "node 4 is in term 3, voted for nobody, and has commit index 8",
        ),
        ('> 2 handling Ready\nReady MustSync=true:\nEntries:\n1/3 EntryNormal ""', "node 2 stores entry 3:1 noop"),
        (r'2/7 EntryNormal "\u00e9\xc3\xa9\"\xff"', 'the log has entry 7:2 "éé"\\xff"'),
        ('1->2 MsgApp Term:3 Log:2/4 Entries:[\n2/5 EntryConfChange v9\n3/6 EntryNormal "a"\n]', ""),
        (
            "3: StateProbe match=2 commit=1 next=9 inflight=3[full]",
            "node 3: probe, match 2, next 9, 3 in flight (full)",
        ),
    ],
)
def test_output_becomes_facts(output: str, expected: str) -> None:
    block = Block("script.txt", 1, "process-ready", expected=tuple(output.splitlines()))

    assert "".join(fact.text for fact in printed_facts(block, ["4"])) == expected
