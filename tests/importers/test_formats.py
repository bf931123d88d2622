"""The format files and their one reader. The samples in a file are its tests."""

from __future__ import annotations

from pathlib import Path

import pytest

from raftlab.core import events as e
from raftlab.core.errors import TraceError
from raftlab.core.log import UNKNOWN
from raftlab.importers import Imported, detect, read, registry
from raftlab.importers.patterns.reader import check_samples
from tests.importers.corpus import FOLDER, PATTERNS
from tests.importers.looking import of, state_of

FILES = Path(registry.__file__).with_name("formats")
TIME = "2024/05/01 10:00:00"


def opened(folder: Path, *lines: str, kind: str | None = None) -> Imported:
    (folder / "a.log").write_text("\n".join(lines))
    return read([folder / "a.log"], kind)


@pytest.mark.parametrize("file", registry.FORMAT_FILES.values(), ids=list(registry.FORMAT_FILES))
def test_each_sample_gives_its_event_and_is_detected(file: registry.FormatFile) -> None:
    check_samples(file.format())

    assert {detect(sample.text.encode()) for sample in file.format().samples} == {file.format().name}


def test_a_users_file_works_like_one_of_ours() -> None:
    logs = sorted(FOLDER.glob("kafka-*"))

    assert read(logs, str(FILES / "kafka-kraft.yaml")).events == read(logs).events


def test_a_wrong_sample_in_a_users_file_is_reported(tmp_path: Path) -> None:
    own = tmp_path / "own.yaml"
    own.write_text(
        "events: [{match: 'won (?<term>.)', event: BecameLeader}]\nsamples: [{line: won 12, gives: {term: 12}}]"
    )

    with pytest.raises(TraceError, match=r"own.yaml:2: this sample gives .*term: 1\b"):
        opened(tmp_path, "won 1", kind=str(own))


@pytest.mark.parametrize(
    ("kind", "example"),
    [("dragonboat", "became leader"), ("kafka-kraft", "Completed transition"), ("rabbitmq-ra", "candidate -> leader")],
)
def test_without_a_line_about_raft_the_error_shows_an_example(kind: str, example: str, tmp_path: Path) -> None:
    with pytest.raises(TraceError, match=example):
        opened(tmp_path, "nothing\n", kind=kind)


def test_a_line_without_a_node_belongs_to_the_node_of_its_host(tmp_path: Path) -> None:
    imported = opened(
        tmp_path,
        f"one {TIME} [WARN] raft: Failed to contact c:1 in 1s",
        f"two {TIME} [INFO] raft: Node at b:1 [Follower] entering Follower state",
        f"one {TIME} [INFO] raft: Node at a:1 [Follower] entering Follower state",
        f"two {TIME} [ERR] agent: No cluster leader",
        f"web {TIME} [ERR] no database",
    )

    assert [note.node for note in of(imported, e.SourceNoted)] == ["a:1", "b:1", None]


def test_lines_with_the_same_time_keep_their_order(tmp_path: Path) -> None:
    lines = [f"{TIME} {{Node {node}}} receives majority votes in term {term}" for term, node in enumerate("121", 1)]

    assert [event.term for event in of(opened(tmp_path, *lines), e.BecameLeader)] == [1, 2, 3]


def test_of_several_tests_in_a_file_the_longest_is_shown(tmp_path: Path) -> None:
    won = "000100 LEAD S{} Achieved Majority for T{}".format

    imported = opened(tmp_path, "Test (2A): a", won(0, 1), "Test (2A): b", won(1, 1), won(2, 2))

    assert (imported.nodes, imported.unit) == (("S1", "S2"), "us")


def test_a_message_from_an_old_term_does_not_lower_the_term(tmp_path: Path) -> None:
    imported = opened(tmp_path, "000100 TIMR S0 received AppEnt T5", "000101 TIMR S0 received AppEnt T4")

    assert state_of(imported).nodes["S0"].current_term == 5


def test_an_election_without_a_printed_term_makes_the_term_unknown(tmp_path: Path) -> None:
    imported = opened(tmp_path, "000100 TIMR S0 received AppEnt T5", "000101 TIMR S0 Converting to Candidate")

    assert state_of(imported).nodes["S0"].current_term is UNKNOWN


def test_a_message_arrives_only_once(tmp_path: Path) -> None:
    ask, hear = "[a] ask b for a vote #7 term=2 last=3/1", "[b] a asks for a vote #7"
    lines = [f"2024-05-01T10:00:0{n}Z {text}" for n, text in enumerate((ask, ask, hear, hear, ask))]

    imported = opened(tmp_path, *lines, kind=str(PATTERNS))

    assert [imported.origins[event.cause].line for event in of(imported, e.MessageReceived)] == [1, 2]


def test_only_the_second_start_of_a_node_is_a_restart(tmp_path: Path) -> None:
    start = (FOLDER / "raft_rs-1.log").read_text().splitlines()[:3]

    assert [len(of(opened(tmp_path, *start * times), e.NodeRestarted)) for times in (1, 2)] == [0, 1]


def tikv(node: int, text: str, *, level: str = "INFO", region: int = 1) -> str:
    return f'[2024/05/01 10:00:00.000 +00:00] [{level}] [raft.rs:1] ["{text}"] [raft_id={node}] [region_id={region}]'


VOTE = "[logterm: 1, index: 1, vote: 0] cast vote for 1 [logterm: 1, index: 1] at term 2"


def test_a_term_that_falls_has_not_advanced(tmp_path: Path) -> None:
    imported = opened(tmp_path, tikv(1, "became follower at term 5"), tikv(1, "became follower at term 1"))

    assert (of(imported, e.TermAdvanced), state_of(imported).nodes["1"].current_term) == ([], 1)


def test_a_pre_candidate_that_votes_in_its_term_stays_one(tmp_path: Path) -> None:
    assert not of(opened(tmp_path, tikv(2, "became pre-candidate at term 2"), tikv(2, VOTE)), e.BecameFollower)


def test_a_vote_is_given_before_it_is_counted_whatever_the_clocks_say(tmp_path: Path) -> None:
    head = "2024-05-01 10:00:0{0} I | raft: [f:1,l:7,t:2,c:6,a:6] [00040:0000{0}] t3 ".format

    imported = opened(
        tmp_path, head(1) + "received RequestVoteResp from n00002", head(2) + "cast vote from n00001 index 7 term 3"
    )

    assert isinstance(imported.events[-1], e.VoteCounted)


def test_a_panic_in_a_file_of_several_nodes_belongs_to_none_of_them(tmp_path: Path) -> None:
    imported = opened(tmp_path, "{Node 1} starts election", "{Node 2} starts election", "panic: boom")

    assert [note.node for note in of(imported, e.SourceNoted)] == [None]


def test_a_warning_of_another_group_is_kept(tmp_path: Path) -> None:
    imported = opened(tmp_path, tikv(2, VOTE), tikv(2, VOTE), tikv(9, "leader missing", level="WARN", region=8))

    (note,) = of(imported, e.SourceNoted)
    assert (note.node, note.text[:34]) == ("2", "in another group (8; raftlab shows")


def test_other_lines_of_tikv_do_not_decide_which_region_is_shown(tmp_path: Path) -> None:
    other = tikv(9, "compact log", region=8).replace("raft_id", "peer_id")

    assert opened(tmp_path, tikv(2, VOTE), other, other).nodes == ("2",)


def test_the_hosts_in_a_syslog_are_different_nodes(tmp_path: Path) -> None:
    lines = [f"Apr 24 23:22:24 {host} consul[17]: raft: Failed to contact c:1 in 1s" for host in "ab"]

    assert opened(tmp_path, *lines).nodes == ("a", "b")


def test_the_id_and_the_address_of_a_node_get_the_same_name(tmp_path: Path) -> None:
    lines = (FOLDER / "hashicorp-new.log").read_text().splitlines()

    imported = opened(tmp_path, "serf: EventMemberJoin: alice 10.0.0.1", *lines)

    assert state_of(imported).nodes["alice"].config.voters == ("alice", "s2", "s3")


def test_an_arrival_is_not_paired_with_a_later_sending(tmp_path: Path) -> None:
    ask, hear = "[a] ask b for a vote #7 term=2 last=3/1", "[b] a asks for a vote #7"
    lines = [f"2024-05-01T10:00:0{n}Z {text}" for n, text in enumerate((ask, hear, ask))]

    imported = opened(tmp_path, *lines, kind=str(PATTERNS))

    assert [imported.origins[event.cause].line for event in of(imported, e.MessageReceived)] == [1]


def test_a_pre_vote_does_not_wait_for_the_real_election(tmp_path: Path) -> None:
    head = "2024-05-01 10:00:0{0} I | raft: [f:1,l:7,t:2,c:6,a:6] [00040:0000{0}] ".format

    imported = opened(tmp_path, head(1) + "t2 cast preVote from n00002 index 7 term 3", head(2) + "t3 became candidate")

    assert of(imported, e.BecameCandidate)[0].at_us - of(imported, e.VoteGranted)[0].at_us == 1_000_000


@pytest.mark.parametrize(
    ("time", "stamp"),
    [
        ("iso", "2024-05-01T15:30:00.25+05:30"),
        ("iso", "2024/05/01 06:30:00,250000999 -0330"),
        ("iso", "1714557600.25"),
        ("milliseconds", "1714557600250"),
        ("%d.%m.%Y %H:%M:%S.%f", "01.05.2024 10:00:00.25"),
        ("%d.%m.%Y %H:%M:%S.%f%z", "01.05.2024 12:00:00.25+0200"),
    ],
)
def test_all_forms_of_a_time_give_the_same_moment(time: str, stamp: str, tmp_path: Path) -> None:
    own = tmp_path / "own.yaml"
    own.write_text(f"time: '{time}'\nline: '(?<time>.*);(?<text>.*)'\nevents: [{{match: won, event: BecameLeader}}]")

    imported = opened(tmp_path, f"{stamp};won", "2024-13-01T10:00:00Z;won", kind=str(own))

    assert [event.at_us for event in of(imported, e.BecameLeader)] == [1_714_557_600_250_000]
    assert sum(imported.files[0].skipped.values()) == 1, "there is no month 13"
