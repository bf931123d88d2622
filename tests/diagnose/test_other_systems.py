"""A few lines of Consul, Vault, TiKV, Kafka, RabbitMQ or dragonboat, as people paste them."""

from __future__ import annotations

from pathlib import Path

import pytest

from raftlab.diagnose import Diagnosis, as_text
from tests.diagnose.test_outages import diagnosed

VAULT = "2026-03-09T02:14:SSZ [ERROR] storage.raft: "
TIKV = "[2026/03/09 02:14:SS.000 +08:00] [FATAL] [lib.rs:1] "
KAFKA = "[2026-03-09 02:14:SS,000] WARN [RaftManager id=1] "
BOAT = "2026-03-09 02:14:SS.000000 W | raft: [f:1,l:9,t:2,c:9,a:9] [00001:00001] t2 "
RABBIT = "2026-03-09 02:14:00.0000SS+00:00 [info] <0.1.0> queue 'qSS' in vhost '/': "
NO_VOTE = KAFKA + "Vote request VoteRequestData(candidateId=2, lastOffset=7) with epoch 4 is rejected"


def of_lines(folder: Path, lines: list[str]) -> Diagnosis:
    path = folder / "n1.log"
    path.write_text("".join(line.replace("SS", f"{at:02}") + "\n" for at, line in enumerate(lines)), "utf-8")
    return diagnosed(path)


def fails(node: str, error: str) -> str:
    return f'{VAULT}failed to heartbeat to: peer={node}:1 error="{error}"'


def voters(*hosts: str) -> str:
    nodes = " ".join(f"{{Suffrage:Voter ID:{number:036} Address:{host}:1}}" for number, host in enumerate(hosts))
    return f'2026-03-09T02:14:SSZ [INFO] raft: initial configuration: servers="[{nodes}]"'


@pytest.mark.parametrize(
    ("lines", "kinds"),
    [
        ([fails(it, f"lookup {it}: no such host") for it in "ab"], "lookup-fails"),
        ([fails("a", "lookup a: no such host"), fails("b", "i/o timeout")], "lookup-fails unreachable"),
        ([voters("127.0.0.1", "b")], "local-address"),
        ([voters("127.0.0.1", "localhost")], ""),
        ([voters("a", "b")], ""),
        (["panic: log not found", "github.com/hashicorp/raft.NewRaft(0x1)"], "damaged-files"),
        (["==> Starting Consul agent...", "panic: something new"], "fatal"),
        ([TIKV + '["[region 7] 8 unexpected raft log index: last_index 5 < applied_index 9"]'], "old-data"),
        ([TIKV + '["something new"]'], "fatal"),
        ([TIKV + '["No space left on device"]'], "disk-error"),
        ([NO_VOTE], ""),
        ([NO_VOTE] * 2, "refuses-votes"),
        ([NO_VOTE, NO_VOTE, KAFKA + "Completed transition to Leader(localId=1, epoch=5)"], ""),
        ([KAFKA + "Error connecting to node b:1", "java.net.UnknownHostException: b"], "dns"),
        ([NO_VOTE, "[2026-03-09 02:14:SS,000] ERROR Encountered fatal fault: something new"], "fatal"),
        ([KAFKA + "Did not receive fetch request from the majority of the voters"], "no-majority"),
        ([KAFKA + "Connection to node 2 (b:1) could not be established."], "unreachable"),
        ([KAFKA + "Unexpected error INCONSISTENT_CLUSTER_ID in VOTE response"], "stranger"),
        (["No `meta.properties` found in /d"], "never-joined"),
        ([KAFKA + "The latest computed high watermark 5 is smaller than the current value 9"], "voter-lost-data"),
        (["panic: invalid commitTo index 9, lastIndex() 0"], "empty-disk"),
        ([BOAT + "has lost quorum"], "no-majority"),
        ([BOAT + "received HeartbeatResp with higher term (5) from n00002"], "returning-node"),
        ([BOAT + "snapshot failed, n00002 is now in wait state"], "snapshot-fails"),
        ([BOAT + "dropped proposal, no leader"], "leader-missing"),
    ],
)
def test_a_few_lines_show_the_kind_of_trouble(lines: list[str], kinds: str, tmp_path: Path) -> None:
    assert [it.kind for it in of_lines(tmp_path, lines).findings] == kinds.split()


@pytest.mark.parametrize(
    ("lines", "true", "false"),
    [
        ([fails("b", "EOF").replace(":1", ":8201"), VAULT + "failed to contact quorum of nodes"], "vault", "If your"),
        ([VAULT + "failed to send snapshot to b:1: EOF"], "Read the log file of b:1", "the node that should"),
        ([VAULT + "peer b:1 has newer term, stopping replication"], "Since version 1.7", "if your system has"),
        ([RABBIT + "detected a new leader {q,rabbit@b} in term 4"] * 3, "This happens at 02:14:00.", "is an election"),
        (
            [RABBIT + "granting vote for {q,rabbit@b} with last indexterm {7,2} for term 4 previous term was 3"] * 4,
            "At least 4 Raft groups had an election",
            "whether the cluster has a leader",
        ),
        (
            ["nomad-1 2026/03/09 02:14:SS [WARN] raft: Failed to contact quorum of nodes, stepping down"],
            "nomad operator",
            "consul operator",
        ),
        (
            [VAULT + "failed to contact quorum of nodes, stepping down", fails("b", "EOF").replace(":1", ":8201")],
            "vault operator",
            "consul operator",
        ),
        (
            ["2026/03/09 02:14:SS [WARN] raft: Failed to contact quorum of nodes, stepping down"],
            "If your system is Consul, Nomad or Vault, its command `operator raft list-peers`",
            "consul operator",
        ),
        ([RABBIT + "detected a new leader {q,rabbit@b} in term 4"] * 3, "Raft groups", "one Raft group"),
        ([TIKV + '["something new"] [backtrace="x"]'], "in UTC", "backtrace"),
        ([VAULT + "failed to do something new"], "something new", "UTC"),
        ([fails("b", "remote error: tls: bad certificate")], "certificates", "or the network"),
        ([voters("a"), VAULT + 'entering leader state: leader="Node at 10.0.0.1:1 [Leader]"'], "leads", "no log lines"),
    ],
)
def test_the_answer_says_only_what_the_lines_show(lines: list[str], true: str, false: str, tmp_path: Path) -> None:
    said = as_text(of_lines(tmp_path, lines), 1000)

    assert true in said
    assert false not in said


def test_the_advice_for_tikv_names_the_region_and_explains_the_numbers(tmp_path: Path) -> None:
    line = TIKV.replace("FATAL", "WARN") + '["leader missing longer than x"] [peer_id=396] [region_id=393]'

    action = of_lines(tmp_path, [line]).findings[0].do_first[0]

    assert action.command == "pd-ctl region 393"
    assert "A peer, such as 396, is one copy of this region" in action.reason
    assert "`down_peers`" in action.reason


def test_an_ignored_peer_of_tikv_does_not_prove_that_its_region_is_down(tmp_path: Path) -> None:
    line = TIKV.replace("FATAL", "INFO").replace("lib.rs", "raft.rs") + (
        '["[logterm: 7, index: 9, vote: 394] ignored vote from 394 [logterm: 7, index: 9]: lease is not expired"] '
        "[msg type=MsgRequestPreVote] [remaining ticks=10] [term=7] [msg_index=9] [msg_term=7] [from=394] "
        "[vote=394] [log_index=9] [log_term=7] [raft_id=396] [peer_id=396] [region_id=393]"
    )

    (finding,) = of_lines(tmp_path, [line] * 4).findings

    assert finding.headline == "In region 393, peer 394 tried to become the leader, but peer 396 ignored its requests."
    assert "raftlab can't tell whether the region really had a leader" in finding.effect
    assert "cluster" not in finding.steps[0].text
    assert "whether region 393 has a leader" in of_lines(tmp_path, [line] * 4).ending
    assert "one Raft group" not in of_lines(tmp_path, [line] * 4).remarks


def test_the_advice_for_a_refused_candidate_names_the_node_that_nobody_reaches(tmp_path: Path) -> None:
    refusal = VAULT + "rejecting vote request since our last term is greater: candidate=b:1 last-term=8"

    found = of_lines(tmp_path, [voters("a", "b", "c"), fails("c", "dial tcp: it actively refused it."), *[refusal] * 2])

    assert found.headline == (
        "The files show no winner of the last election. b:1 asked for votes, but its log was behind. "
        "The node in n1.log could not reach c:1."
    )
    assert found.findings[0].do_first[0].text.startswith("Check that c:1 is running")
    assert "raftlab can't tell whether the cluster has a leader at the end." in found.ending
    assert "this address refuses connections" in found.findings[0].steps[0].text
    assert len(found.findings) == 1


def test_a_failed_contact_before_a_step_down_is_a_step_and_gets_advice(tmp_path: Path) -> None:
    lines = [f"{VAULT}Failed to contact b:1 in 984ms", f"{VAULT}peer b:1 has newer term, stopping replication"]

    finding = of_lines(tmp_path, lines).findings[0]

    assert [it.line for it in finding.steps] == [1, 2]
    assert finding.do_first[1].text == "Test the connection from the node in n1.log to b:1."


def test_a_leader_that_steps_down_in_the_same_second_is_not_the_last_known_leader(tmp_path: Path) -> None:
    lines = [f"{VAULT}Failed to contact quorum of nodes, stepping down", f"{VAULT}entering follower state"]

    found = of_lines(tmp_path, [it.replace("SS", "00") for it in lines])

    assert found.ending == "raftlab can't tell whether the cluster has a leader at the end."


@pytest.mark.parametrize(
    ("line", "group"),
    [
        (BOAT + "has lost quorum", "00001"),
        (RABBIT + "election called for in term 3", "queue 'q00' in vhost '/'"),
        (KAFKA + "Did not receive fetch request from the majority of the voters", ""),
    ],
)
def test_the_answer_says_which_group_it_calls_the_cluster(line: str, group: str, tmp_path: Path) -> None:
    text = as_text(of_lines(tmp_path, [line]), 500)

    assert (f'"the cluster" means only one Raft group: {group}' in text) is bool(group)


STEP_DOWN = [
    "2026/03/09 02:14:05 [WARN] raft: Failed to contact b:1 in 548.6ms",
    "2026/03/09 02:14:05 [WARN] raft: Failed to contact c:1 in 500.8ms",
    "2026/03/09 02:14:05 [WARN] raft: Failed to contact quorum of nodes, stepping down",
    '2026/03/09 02:14:05 [INFO] raft: Node at a:1 [Follower] entering Follower state (Leader: "")',
    "2026/03/09 02:14:06 [INFO] raft: Node at a:1 [Candidate] entering Candidate state in term 436",
]


def test_a_step_names_the_nodes_that_did_not_answer_the_leader(tmp_path: Path) -> None:
    step = of_lines(tmp_path, STEP_DOWN).findings[0].steps[0]

    assert step.text.endswith("gets no answer from b:1 and c:1.")


@pytest.mark.parametrize(("last", "words"), [("b", "a.log voted for rabbit@b"), ("c", "voted in each")])
def test_the_votes_in_many_groups_name_their_candidate(last: str, words: str, tmp_path: Path) -> None:
    line = (
        "2026-03-09 02:14:0{0}.120 [info] <0.2.2> queue 'q{0}' in vhost '/': granting vote for "
        "{{'%2F_q{0}','rabbit@{1}'}} with last indexterm {{27,2}} for term 13 previous term was 12\n"
    )
    (tmp_path / "a.log").write_text("".join(line.format(*it) for it in enumerate(f"bb{last}")), "utf-8")

    main = diagnosed(tmp_path).findings[0]

    assert words in main.headline
    assert main.steps[-1].text.endswith(f"votes for rabbit@{last}.")
