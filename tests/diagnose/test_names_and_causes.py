"""The answer uses one clear name for each node, and says the cause if the files show it."""

import gzip
from pathlib import Path

import pytest
from msgspec.structs import replace

from raftlab.diagnose import as_text
from tests.diagnose.test_other_systems import of_lines
from tests.diagnose.test_outages import OUTAGES, diagnosed

KNOWN, OTHER = "d3f5ff1e-0000-9b12-e95b-dc7645d6210f", "b3b5b05c-0000-9fa8-6b3a-8c0ea511080f"


def test_a_node_has_its_address_or_else_a_short_id(tmp_path: Path) -> None:
    lines = [
        f"Failed to contact {OTHER} in 548ms",
        f"Failed to contact {KNOWN} in 500ms",
        "Failed to contact quorum of nodes, stepping down",
        'Node at 10.0.0.1:4647 [Follower] entering Follower state (Leader: "")',
        "Node at 10.0.0.1:4647 [Candidate] entering Candidate state in term 436",
        f"peer {{Voter {KNOWN} 10.0.0.2:4647}} has newer term, stopping replication",
    ]

    found = of_lines(tmp_path, [f"2026/03/09 02:14:05.0000SS [WARN] raft: {it}" for it in lines])

    assert "gets no answer from 10.0.0.2:4647 and the node with ID b3b5b05c." in as_text(found, 500)


def test_a_node_that_has_always_listened_at_another_port_is_named_with_both_addresses() -> None:
    main = diagnosed(OUTAGES / "nodial-35").findings[0]

    assert (
        main.headline == "n3 listened at http://10.99.0.3:2390, but other nodes looked for it at http://10.99.0.3:2380."
    )
    assert main.do_first[1].text.startswith("The other nodes look for n3 at http://10.99.0.3:2380. If")
    assert main.do_first[2].is_fallback


def test_the_advice_of_another_finding_comes_later_and_does_not_repeat_the_main_advice() -> None:
    found = diagnosed(OUTAGES / "nodial-35")
    main, other = found.findings
    same = replace(found, findings=(main, replace(other, do_first=main.do_first)))

    assert "First follow the advice for the main finding. Then do this:" in as_text(found)
    assert as_text(same).endswith("\n  Follow the advice for the main finding.")


@pytest.mark.parametrize(("sender", "time"), [(b"10.99.0.3", "07:27:44"), (b"10.99.0.9", "07:27:46")])
def test_a_rejected_connection_counts_for_a_certificate_only_if_it_comes_from_the_nodes_host(
    tmp_path: Path, sender: bytes, time: str
) -> None:
    for path in (OUTAGES / "exp-35").glob("*.gz"):
        lines = gzip.decompress(path.read_bytes())
        (tmp_path / path.stem).write_bytes(lines.replace(b'addr":"10.99.0.3', b'addr":"' + sender))

    main = diagnosed(tmp_path).findings[0]

    assert main.effect.startswith(f"A node logs the error at {time}.")
    assert main.do_first[0].text.startswith("Check the dates of n3's certificate")
