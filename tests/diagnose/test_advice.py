"""The advice must be complete, and must fit the state at the end of the files."""

from __future__ import annotations

import gzip
import re
from itertools import pairwise
from pathlib import Path

import pytest
from msgspec.structs import replace

from raftlab.diagnose import as_markdown, as_text
from raftlab.diagnose.advice.commands import filled
from raftlab.diagnose.answer import history_of
from raftlab.diagnose.filling import fill
from raftlab.diagnose.outcome import empty_vote
from raftlab.diagnose.playbook import Advice, kinds, system_of
from raftlab.session import open_traces
from tests.diagnose.test_outages import OUTAGES, diagnosed
from tests.diagnose.test_short_outages import write_logs

NO_PLACEHOLDERS = {"SRV", "DEV"}  # `dig SRV` and `sar -n DEV` need these words.


@pytest.mark.parametrize("source", ["etcd", "hashicorp", "raft-rs", "kafka", "rabbitmq", "dragonboat", "simulator"])
@pytest.mark.parametrize("directory", ["", "a b"])
def test_each_placeholder_in_a_command_is_explained(source: str, directory: str) -> None:
    for advice in (it for actions in system_of(source).advice.values() for it in actions):
        # A command gets a placeholder instead of a value with a space.
        values = dict.fromkeys(re.findall(r"\{\??([a-z_.]+)\}", advice.command + advice.reason), "a b")
        action = filled(advice, values | {"data_dir": directory, "tested": "n1"})

        for name in set(re.findall(r"\b[A-Z][A-Z_]+\b", action.command)) - NO_PLACEHOLDERS:
            assert re.search(rf"\b{name}\b", " ".join([*action.placeholder_notes, action.reason])), action.command


@pytest.mark.parametrize(("directory", "words"), [("", "directory to"), ("/data", "directory `/data` to")])
def test_a_text_names_the_data_directory_only_if_the_files_show_it(directory: str, words: str) -> None:
    actions = system_of("etcd").advice["new-instead-of-join"]

    texts = [filled(it, {"node": "n1", "data_dir": directory}).text for it in actions]

    assert [words in it for it in texts if "move its data" in it] == [True]


@pytest.mark.parametrize(
    ("name", "words"),
    [
        ("torn-35", "First stop all nodes and clients, and copy each node's data directory"),
        ("torn-35", "3b. The data of n1 and n2 seems to be damaged or missing."),
        ("torn-35", "its Raft log on disk (the WAL), a record has an impossible length"),
        ("emptymajority-35", "7. If you haven't got a working cluster with your old keys, stop the nodes"),
        ("torn-35", "2. Data is missing on n1, too. Look for the old"),
        ("forcenew-35", "Start the other nodes with their old data. They can start, because only"),
    ],
)
def test_the_main_finding_has_each_step_of_the_repair(name: str, words: str) -> None:
    assert words in as_text(diagnosed(OUTAGES / name), 500).partition("Also found")[0]


def test_each_alternative_begins_with_its_condition() -> None:
    for advice in system_of("etcd").advice.values():
        for text in (it.text for it in advice if it.is_fallback):
            assert re.match(r"(\{\?!?\w+\})*(If|Or, if|From a [\w' ]+: if) ", text), text


def test_an_alternative_follows_only_an_action_that_has_a_condition() -> None:
    for advice in system_of("etcd").advice.values():
        for first, second in pairwise(advice):
            assert not second.is_fallback or re.match(r"(\{\?!?\w+\})*(If|When|Or, if) ", first.text)


def test_a_repair_that_is_left_out_takes_its_alternative_with_it() -> None:
    for advice in system_of("etcd").advice.values():
        for first, second in pairwise(advice):
            assert second.wipes or not (first.wipes and second.is_fallback), second.text


def test_the_advice_starts_only_nodes_whose_data_can_be_good(tmp_path: Path) -> None:
    write_logs("0 abc voters 10 11 12; 1 a leads 2; 1 bc follows a 2; 5 b stops; 9 a stops", tmp_path / "x")
    with (tmp_path / "x" / "a.log").open("a", encoding="utf-8") as file:
        file.write("2026-03-09 02:00:20.000000 C | etcdserver: read wal error (walpb: crc mismatch)\n")

    text = as_text(diagnosed(tmp_path / "x"), 500)

    assert "first: Start b with its old data." in text
    assert not re.search("[Ss]tart a with its old data|If b is down", text)
    assert "copy each node's data directory" in text
    assert "The cluster needs a majority" not in as_text(diagnosed(OUTAGES / "torn-35"), 500)


def test_after_a_swap_the_answer_names_the_third_node_that_is_down(tmp_path: Path) -> None:
    swap = "20 b is-taken-for c; 20 c is-taken-for b"
    write_logs(f"healthy; {swap}; 25 a stops; 27 bc asks 3; 29 bc asks 4; 31 bc asks 5; 33 bc asks 6", tmp_path / "x")

    found = diagnosed(tmp_path / "x")

    assert found.ending.endswith("no leader has a majority. a is down.")
    assert [it.text[:12] for it in found.findings[0].do_first[3:6:2]] == ["Do this step", "Start a with"]


def test_a_cluster_that_has_a_leader_again_needs_no_forced_start() -> None:
    found = diagnosed(OUTAGES / "addrepair-35")

    assert found.findings[0].kind == "new-voter-missing"
    assert "rebuild the cluster" not in as_text(found)


def test_a_removed_node_need_not_run(tmp_path: Path) -> None:
    write_logs("healthy; 20 a is-refused d; 25 a is-refused d; 40 a removes d", tmp_path / "logs")

    text = as_text(diagnosed(tmp_path / "logs"), 500)

    assert "d needs no repair" in text
    assert "Check that d runs" not in text


def test_a_failed_connection_begins_with_its_loss(tmp_path: Path) -> None:
    write_logs("healthy; 23 a is-refused d", tmp_path / "logs")
    path = tmp_path / "logs" / "a.log"
    *earlier, refused = path.read_text("utf-8").splitlines()
    lost = "2026-03-09 02:00:20.000000 I | rafthttp: peer d became inactive (message send to peer failed)"
    path.write_text("\n".join([*earlier, lost, refused, ""]), "utf-8")

    (finding,) = diagnosed(tmp_path / "logs").findings

    assert finding.effect.startswith("The files show a connection problem at 02:00:20.")
    assert not any("This begins" in str(it.effect) for it in kinds().values())


def test_a_quoted_line_gets_no_capital_letter() -> None:
    error = "failed. the other node's disk is full"

    assert error in fill("It logs `{error}`.", {"error": error})


def test_a_quoted_line_ends_with_one_full_stop() -> None:
    assert fill("a logs `{text}`.", {"text": "too old (version: 3.5)."}) == "a logs `too old` (version: `3.5`)."


def test_each_wiping_action_of_a_repair_has_its_own_mark() -> None:
    for actions in system_of("etcd").advice.values():
        wiping = [
            it for it in actions if re.search("empty director|snapshot restore", it.text + it.command + it.reason)
        ]

        assert all(it.wipes for it in wiping) or not any(it.wipes for it in actions), wiping


@pytest.mark.parametrize(
    ("name", "words"),
    [
        ("addstop-35", "there is still no leader after 5 minutes"),
        ("newips-35", "there is no leader after 5 minutes, rebuild the cluster."),
        ("emptymajority-35", "Do this first: If n3 still runs, stop it at once."),
        ("emptyrepair-35", "2. Keep n2 stopped."),
        ("forcenew-35", "Restore each node from this snapshot. Don't leave n3 out."),
        ("forcenew-35", " snapshot restore FILE "),
        ("swaponefile-35", "are swapped. Then stop both nodes, start each with its own data, and skip all later"),
        ("forcenew-35", "still look healthy.\n  5b. Or, if you choose the old cluster"),
        ("forcenew-35", "When the old cluster has a leader, remove n3"),
        ("addwrongport-34", "Do this first: If http://127.0.0.1"),
        ("forcenew-35", "Risk: you give up one cluster. You lose the changes"),
        ("forcenew-35", "stop n3, and keep a copy"),
        ("emptymajority-35", "even if no client uses this node"),
        ("wipe-34", "The log files name"),
        ("tls-35", "`--peer-trusted-ca-file` and `--peer-client-cert-auth`"),
    ],
)
def test_the_advice_does_no_harm_if_you_follow_its_words(name: str, words: str) -> None:
    assert words in as_text(diagnosed(OUTAGES / name), 500)


def test_if_nobody_can_write_the_start_comes_before_the_search_for_the_reason(tmp_path: Path) -> None:
    write_logs(
        "0 bc voters 10 11 12; 1 bc follows a 2; 5 c stops; 10 b asks 3; 12 b asks 4; 14 b asks 5", tmp_path / "x"
    )

    steps = [it.text[:18] for finding in diagnosed(tmp_path / "x").findings for it in finding.do_first]

    assert steps.index("If c is still down") < steps.index("If you didn't plan")


@pytest.mark.parametrize(("name", "is_undone"), [("newca-35", True), ("halftls-35", False)])
def test_the_advice_undoes_only_a_change_of_a_certificate_flag(name: str, is_undone: bool) -> None:
    assert ("If it was a mistake, undo" in as_text(diagnosed(OUTAGES / name), 500)) == is_undone


FORCED = "healthy; 10 c stops; 11 c forces; 11 c starts 2; 11 c voters 12; 11.1 ab is-out; 12 c leads 3"
OLD_SIDE = f"{FORCED}; 41 ab starts 2; 41 ab voters 10 11 12; 44 a leads 4; 44 b follows a 4"
REJOINS = "50 c stops; 55 a removes c; 60 c starts 0; 61 c voters 10 11 12; 61 c follows a 4"
RESTARTS = "50 c stops; 60 c starts 2; 61 c follows a 2"
NEW_SIDE = f"{FORCED}; 50 c removes a; 50 c removes b; 60 a starts 0; 61 a follows c 3"
NO_DNS = "c warns could not resolve host x:1"
REFUSED = "a gets-error c x509: certificate has expired"


def text_of(outage: str, folder: Path) -> str:
    write_logs(outage, folder / "logs")
    return as_text(diagnosed(folder / "logs"), 500)


@pytest.mark.parametrize(
    ("outage", "past"),
    [
        (f"{OLD_SIDE}; {REJOINS}", "c was in its own, separate cluster"),
        (f"{NEW_SIDE}; 70 b starts 0; 71 b follows c 3", "first: Remove `--force-new-cluster`"),
        (f"healthy; 20 ab is-foreign-to c; {RESTARTS}", "c talked to nodes that had a different cluster ID"),
        (f"healthy; 20 b is-taken-for c; {RESTARTS}", "c's address had the ID of b"),
        (f"healthy; 20 {NO_DNS}; {RESTARTS}", "c could not look up"),
        (f"healthy; 20 {REFUSED}; {RESTARTS}; 63 {REFUSED}; 90 a connects b", "a refused c's certificate"),
    ],
)
def test_trouble_has_ended_if_the_node_is_back_in_the_cluster(outage: str, past: str, tmp_path: Path) -> None:
    text = text_of(outage, tmp_path).partition("Also found")[0]

    assert past in text
    assert "At 02:01:01" in text
    assert "empty director" not in text


@pytest.mark.parametrize(
    "outage",
    [
        OLD_SIDE,
        NEW_SIDE,
        f"{OLD_SIDE}; 50 c stops; 60 c starts 3; 61 c leads 4",
        f"{OLD_SIDE}; {REJOINS}; 200 c forces; 200 c starts 4; 200 c voters 12; 201 c leads 5",
        f"healthy; 20 {NO_DNS}; 22 {NO_DNS}; {RESTARTS}; 900 {NO_DNS}",
        f"healthy; 20 {NO_DNS}; {RESTARTS}; 62 c fails boom",
        f"{NEW_SIDE}; 61 c voters 10 12",
    ],
)
def test_trouble_has_not_ended_if_a_node_is_still_apart(outage: str, tmp_path: Path) -> None:
    assert "with other nodes again" not in text_of(outage, tmp_path)


@pytest.mark.parametrize(
    ("lines", "is_found"),
    [("22 c votes a 3", True), ("22 c votes b 3", False), ("22 c votes a 3; 23 c stops; 24 c starts 3", False)],
)
def test_an_empty_vote_counts_only_if_the_same_process_follows_its_winner(lines, is_found, tmp_path: Path) -> None:
    write_logs(f"healthy; 10 c stops; 20 c starts 0; {lines}; 25 c follows a 3; 60 a connects b", tmp_path / "logs")
    history = history_of(open_traces([str(tmp_path / "logs")]).timeline, ())

    assert bool(empty_vote(history, history.first("wiped"))) == is_found


def test_the_times_without_a_leader_of_two_clusters_are_not_added_up() -> None:
    assert "without a leader" not in diagnosed(OUTAGES / "forcereadd-35").remarks


@pytest.mark.parametrize(
    ("outage", "warns"),
    [(FORCED, True), (f"{FORCED}; 20 c stops", False), (OLD_SIDE, False), (NEW_SIDE + "; 61 c voters 10 12", False)],
)
def test_the_ending_warns_while_the_forced_node_leads_alone(outage: str, warns: bool, tmp_path: Path) -> None:
    write_logs(outage, tmp_path / "x")

    assert ("c is the only voter in its cluster. It can accept writes" in diagnosed(tmp_path / "x").ending) == warns


def test_the_answer_does_not_explain_a_name_that_it_does_not_use(tmp_path: Path) -> None:
    (tmp_path / "a.log").write_text(
        "2026-03-09T02:14:00Z [WARN] raft: failed to contact quorum of nodes, stepping down\n"
    )

    text = as_text(diagnosed(tmp_path / "a.log"), 500)

    assert "node in a.log" in text
    assert "unnamed-1" not in text


@pytest.mark.parametrize("source", ["etcd", "hashicorp", "raft-rs", "kafka", "rabbitmq", "dragonboat"])
def test_no_command_has_a_made_up_address(source: str) -> None:
    commands = [it.command for actions in system_of(source).advice.values() for it in actions]

    assert not [it for it in commands if re.search(r"localhost|\d\.\d+\.\d|:\d{4}", it)]


@pytest.mark.parametrize(
    ("name", "pattern"),
    [
        ("addstop-35", r"etcdctl member remove [0-9a-f]{12,16} --endpoints=http"),
        ("wipe-34", r"(?s)snapshot save FILE.*etcdctl member remove"),
        ("forcenew-35", r"you give up one cluster. You lose the changes"),
    ],
)
def test_the_advice_has_the_commands_and_the_risks_of_its_steps(name: str, pattern: str) -> None:
    assert re.search(pattern, as_text(diagnosed(OUTAGES / name), 500))


WRONG_CHECKSUM = "C | etcdserver: read wal error (walpb: crc mismatch)"


def advice_after(folder: Path, story: str, **last_lines: str) -> str:
    write_logs(story, folder)
    for node, line in last_lines.items():
        path = folder / f"{node}.log"
        lines = [*path.read_text("utf-8").splitlines(), f"2026-03-09 02:00:{line}"]
        path.write_text("\n".join(sorted(lines, key=lambda it: it[:26])) + "\n", "utf-8")
    return as_text(diagnosed(folder), 500)


def test_a_node_with_damaged_data_gets_no_forced_start(tmp_path: Path) -> None:
    text = advice_after(
        tmp_path / "logs",
        "healthy; 4 c stops; 9 a stops; 12 b reloads; 14 b asks 3; 22 b asks 4",
        a=f"20.000000 {WRONG_CHECKSUM}",
        b="06.000000 C | mvcc: store.keyindex: put with unexpected smaller revision [{5 0} / {9 0}]",
        c=f"15.000000 {WRONG_CHECKSUM}",
    )

    assert "raftlab etcd databases" in text
    assert "--force-new-cluster" not in text


def test_the_last_good_node_is_used_even_if_it_is_down(tmp_path: Path) -> None:
    story = "healthy; 5 b stops; 8 a stops; 9 c stops"
    text = advice_after(tmp_path / "logs", story, a=f"20.000000 {WRONG_CHECKSUM}", b=f"15.000000 {WRONG_CHECKSUM}")

    assert "Bring each node's database up to date" in text
    assert "The cluster needs a majority" not in text


def test_a_forced_cluster_has_ended_if_its_node_is_back_with_a_new_id() -> None:
    text = as_text(diagnosed(OUTAGES / "forcereadd-35"), 500)

    assert "At 06:53:18, n1 works with other nodes again." in text
    assert "no sign" not in text
    assert "empty director" not in text


def test_the_advice_does_not_repeat_an_address_update_that_worked() -> None:
    text = as_text(diagnosed(OUTAGES / "addressfixed-35"), 500)

    assert "By 06:50:59, somebody had corrected the stored address" in text
    assert "member update" not in text
    assert "mistake" not in text


@pytest.mark.parametrize(
    ("kind", "words"),
    [
        ("cut-off", "This command tests the connection to {node}."),
        ("new-voter-missing", "If there is still no leader and {new_voter}"),
    ],
)
def test_an_action_names_its_purpose_or_its_condition(kind: str, words: str) -> None:
    assert any(words in it.text + it.reason for it in system_of("etcd").advice[kind])


def test_the_advice_repairs_a_node_that_cannot_start_before_it_forces_a_new_cluster() -> None:
    text = as_text(diagnosed(OUTAGES.parent / "port-and-database"), 500).partition("rebuild the cluster")[0]

    assert "So repair n3 first. This report has separate advice" in text
    assert "If n3 is down and has good data" not in text


def test_a_repair_that_must_come_first_does_not_point_back_to_the_main_finding() -> None:
    diagnosis = diagnosed(OUTAGES.parent / "port-and-database")

    for text in as_text(diagnosis, 500), as_markdown(diagnosis):
        assert "So repair n3 first" in text
        assert "the advice for the main finding" not in text


@pytest.mark.parametrize("term", [3, 4])
def test_the_old_cluster_does_not_replace_the_leader_of_a_forced_cluster(term: int, tmp_path: Path) -> None:
    election = f"243 a asks {term}; 244 a leads {term}; 244 b follows a {term}"

    text = text_of(f"{FORCED}; 12 ab stops; 41 ab starts 2; 41 ab voters 10 11 12; {election}", tmp_path)

    assert not re.search("replaced|lost its role", text)


def test_the_time_of_an_election_is_not_the_end_of_a_silent_leaders_file(tmp_path: Path) -> None:
    text = text_of("healthy; 7 a connects b; 20 b asks 3; 20.1 b leads 3; 20.1 c follows b 3", tmp_path)

    assert "b won an election at 02:00:20, but a's log file shows no reaction." in text


def test_the_advice_is_numbered_and_says_how_to_find_the_leader_before_a_defrag() -> None:
    text = as_text(diagnosed(OUTAGES / "full-35"), 300)

    assert re.search(r"(?s)  1\. Do this first: .*  2\. .*status --cluster -w table.*IS LEADER.*defrag", text)


def test_if_the_files_show_no_leader_at_the_end_the_advice_is_to_look_for_one(tmp_path: Path) -> None:
    (tmp_path / "a.log").write_text(
        "2015/09/01 02:14:01 [INFO] raft: Node at 10.0.0.1:8300 [Leader] entering Leader state\n"
        "2015/09/01 02:14:11 [ERR] raft: peer 10.0.0.2:8300 has newer term, stopping replication\n"
        "2015/09/01 02:14:11 [INFO] raft: Node at 10.0.0.1:8300 [Follower] entering Follower state\n"
    )

    first = diagnosed(tmp_path).findings[0].do_first[0]

    assert first.text == "Check whether the cluster has a leader now."
    assert first.command == "consul operator raft list-peers -stale=true"


@pytest.mark.parametrize(
    ("error", "test"), [("is-refused a", "nc -vz a 1"), ("has-no-result a", "the port of a's Raft address")]
)
def test_without_a_majority_the_advice_starts_and_tests_a_silent_node(error: str, test: str, tmp_path: Path) -> None:
    added = "healthy; 10 abc voters 10 11 12 13; 20 bc reads-eof a"
    write_logs(f"{added}; 22 b asks 3; 22 b hears-yes c 3; 24 b asks 4; 25 b {error}; 26 b asks 5", tmp_path / "logs")

    text = as_text(diagnosed(tmp_path / "logs"), 300)

    assert re.search(rf"(?s)Do this first: Check that a is running.*from b to a\..*{test}.*Ask your team", text)


def test_the_steps_join_no_election_to_a_win_in_a_lower_term(tmp_path: Path) -> None:
    write_logs("healthy; 20 a is-slow 3s; 20.1 b asks 412; 20.5 a is-asked b 3; 20.6 a follows b 3", tmp_path / "x")

    steps = [it.text for it in diagnosed(tmp_path / "x").findings[0].steps]

    assert "b leads term 3." in steps
    assert not any("starts an election" in it for it in steps)


def while_expired(folder: Path) -> Path:
    """Copy the outage "exp-35" up to the time when n3 gets another certificate."""
    for file in (OUTAGES / "exp-35").glob("*.gz"):
        lines = gzip.decompress(file.read_bytes()).decode().splitlines(keepends=True)
        (folder / file.stem).write_text("".join(it for it in lines if re.search(r"T07:27:(3\d|4[0-3])", it[:60])))
    return folder


def test_a_warning_against_restarts_comes_before_each_restart(tmp_path: Path) -> None:
    text = as_text(diagnosed(while_expired(tmp_path)), 500)

    assert text.index("Don't restart a running node") < text.index("Then restart the node")


@pytest.mark.parametrize("kind", ["other", "leader-unknown"])
def test_the_check_for_a_leader_needs_no_leader(kind: str) -> None:
    assert "--cluster" not in system_of("etcd").advice[kind][0].command


@pytest.mark.parametrize(
    ("name", "pattern"),
    [
        ("addstop-35", r"2\. If the cluster has a leader again.*3\. If there is still no leader.*4\. If the earlier"),
        (
            "forcenew-35",
            r"3\. Choose which cluster.*4\. Save a snapshot of the cluster that you give.*5a\. If you choose",
        ),
        ("nofile-34", r"\d\. On each running node, find the client.*when \w+ has run again for a few minutes"),
    ],
)
def test_an_action_says_when_to_do_it(name: str, pattern: str) -> None:
    assert re.search(pattern, as_text(diagnosed(OUTAGES / name), 500), re.DOTALL)


def test_the_effect_names_each_later_start_and_the_removal_of_the_forced_node(tmp_path: Path) -> None:
    repair = "90 b starts 2; 91 c starts 2; 92 b leads 3; 92 c follows b 3; 99 bc removes a; 99 bc voters 11 12"
    write_logs(f"healthy; 10 a stops; 20 a forces; 20 a starts 2; 21 bc is-out; {repair}", tmp_path / "x")

    effect = diagnosed(tmp_path / "x").findings[0].effect

    assert "By 02:01:31, b and c have started again." in effect
    assert "At 02:01:39, somebody removes a from c's cluster." in effect


def test_a_node_at_another_address_gets_the_repair_first() -> None:
    assert "member update" in diagnosed(OUTAGES / "newip-34").findings[0].do_first[0].command


def test_the_address_for_a_connection_test_can_come_from_a_later_error(tmp_path: Path) -> None:
    a, b, c = ("a" * 16, "b" * 16, "c" * 16)
    lines = [f"raft2026/03/09 02:00:00 INFO: newRaft {a} [peers: [{a},{b},{c}], term: 2, commit: 9, applied: 9, "
             "lastindex: 9, lastterm: 2]"]  # fmt: skip
    for term in range(3, 9):
        start = f"raft2026/03/09 02:00:1{term} INFO: {a}"
        lines += [f"{start} is starting a new election at term {term - 1}", f"{start} became candidate at term {term}"]
        lines += [f"{start} [logterm: 2, index: 9] sent MsgVote request to {it} at term {term}" for it in (b, c)]
    error = "could not connect: dial tcp 10.0.0.2:2380: connect: connection refused"
    lines.append(f"2026-03-09 02:00:19.500000 W | rafthttp: health check for peer {b} {error}")
    (tmp_path / "a.log").write_text("\n".join(lines) + "\n", encoding="utf-8")

    assert "nc -vz 10.0.0.2 2380" in as_text(diagnosed(tmp_path))


def test_the_trouble_has_ended_after_all_nodes_have_joined_the_forced_cluster() -> None:
    """n1 applies old entries, so it tries to reach n3's old ID. n3's warning about this doesn't mean a wrong ID."""
    found = diagnosed(OUTAGES / "forcerejoined-35")

    assert "with other nodes again" in found.findings[0].effect
    assert not found.missing


def test_the_advice_warns_that_the_first_added_node_is_needed_for_the_majority() -> None:
    advice = diagnosed(OUTAGES / "cid-34").findings[0].do_first
    (add,) = (it for it in advice if it.purpose == "add-node")

    assert "nobody can write until the added node runs" in add.risk


GHOST = "healthy; 10 abc voters 10 11 12 1311768467294899695"
NO_ANSWER = "12 a is-refused 1234567890abcdef"
PORT_TAKEN = "15 b stops; 16 b fails listen tcp 127.0.0.1:2380: bind: address already in use"


@pytest.mark.parametrize(
    ("outage", "is_advised"),
    [
        (f"{GHOST}; {NO_ANSWER}; {PORT_TAKEN}", True),
        (f"{GHOST}; {NO_ANSWER}; 13 abc voters 10 11 12; {PORT_TAKEN}", False),
        (f"{GHOST}; 11 a connects 1234567890abcdef; {NO_ANSWER}; {PORT_TAKEN}", False),
        (f"{GHOST}; {PORT_TAKEN}", False),
    ],
    ids=["never-answers", "already-removed", "has-answered", "only-its-file-is-missing"],
)
def test_the_main_advice_removes_a_voter_that_never_answers(outage: str, is_advised: bool, tmp_path: Path) -> None:
    write_logs(outage, tmp_path / "x")

    main = diagnosed(tmp_path / "x").findings[0]

    assert "already in use" in main.headline
    command = "etcdctl member remove 1234567890abcdef --endpoints=RUNNING_NODE"
    assert any(it.command == command for it in main.do_first) is is_advised


@pytest.mark.parametrize(
    ("name", "numbers"),
    [
        ("forcenew-35", "1 2 3 4 5a 5b 6 7 8"),
        ("torn-35", "1 2 3a 3b 4 5 6 7 8 9 10 11"),
        ("addstop-35", "1 2 3 4 5 6 7 8 9 10 11"),
    ],
)
def test_alternatives_share_one_number(name: str, numbers: str) -> None:
    found = diagnosed(OUTAGES / name)

    in_terminal = re.findall(r"(?m)^  (\d\w?)\. ", as_text(found).partition("Also found")[0])
    in_markdown = re.findall(r"(?m)^\*\*(\d\w?)\.", as_markdown(found).partition("Also found")[0])

    assert in_terminal == in_markdown == numbers.split()


@pytest.mark.parametrize(
    ("name", "words"),
    [
        ("copyrun-34", "Risk: n2 is down at the end of these files. So this step stops all writes"),
        ("copyrun-34", "Probably the process at n3's address confirmed them with n2's ID."),
        ("twodamaged-34", "on the machines of e2 and e3. If it shows disk errors"),
        ("twodamaged-34", "snapshot restore DB --name NAME"),
        ("torn-35", "etcdctl member add n2 --peer-urls="),
        ("oneway-35", "Run this command on the machine of n1."),
    ],
)
def test_the_answer_names_the_nodes_and_commands_that_it_knows(name: str, words: str) -> None:
    assert words in as_text(diagnosed(OUTAGES / name), 500)


def test_a_moved_database_file_is_put_back_before_any_data_is_deleted(tmp_path: Path) -> None:
    write_logs("healthy; 5 bc stops; 10 bc fails failed to find database snapshot file", tmp_path / "x")

    main = diagnosed(tmp_path / "x").findings[0]

    assert "`member/snap/db` is missing or too old" in main.steps[0].text
    assert "put the file back" in main.do_first[1].text
    assert main.do_first[3].purpose == "prepare-rebuild"


@pytest.mark.parametrize("read_so_far", ["11", "11 12"])
def test_a_stop_while_reading_the_old_voters_needs_no_new_cluster(read_so_far: str, tmp_path: Path) -> None:
    restart = f"10 b stops; 20 b reloads; 20.1 b voters {read_so_far}; 20.2 b lacks-entries 5"
    write_logs(f"healthy; {restart}; 30 a leads 3; 30 c follows a 3", tmp_path / "x")

    text = as_text(diagnosed(tmp_path / "x"), 500)

    assert "a seems to be the leader, with a majority" in text
    assert "Remove b from the cluster, and add it again." in text
    assert not re.search("--force-new-cluster|snapshot restore", text)


def test_the_end_of_a_pause_is_not_given_as_its_start(tmp_path: Path) -> None:
    requests = "30 b ignores a; 30.01 b ignores a; 30.02 b ignores a"
    write_logs(f"healthy; {requests}", tmp_path / "x")

    (finding,) = diagnosed(tmp_path / "x").findings

    assert (finding.kind, finding.can_be_earlier) == ("paused-voter", True)


@pytest.mark.parametrize("is_down", [False, True])
def test_the_advice_starts_nodes_only_if_one_can_be_down(is_down: bool, tmp_path: Path) -> None:
    text = as_text(diagnosed(OUTAGES / "expstop-35" if is_down else while_expired(tmp_path)), 500)

    assert "Find each expired certificate" in text
    assert ("Start each node that is still down." in text) == is_down


def test_a_node_moves_to_a_wrong_address_only_if_nothing_else_gives_a_majority() -> None:
    values = {
        "cannot_commit": True,
        "can_be_down": True,
        "node": "b",
        "tried_address": "x:1",
        "address": "y:1",
    }

    start, store, move, undo = filter(None, (fill(it.text, values) for it in system_of("etcd").advice["other-address"]))

    assert start == "The cluster needs a majority. Start each node that is down."
    assert store == "If b should have the address y:1, store this address in the cluster."
    assert move.endswith(
        "there is no majority, restart b with the address x:1. Repeat the command. Then restart b with the address y:1."
    )
    assert undo == "If y:1 is a mistake, restart b with the address x:1."


def test_a_node_restarts_at_its_new_address_after_the_cluster_has_stored_it() -> None:
    assert "new address. Then restart the node with this address" in as_text(diagnosed(OUTAGES / "newips-35"), 500)


CRC = "fails walpb: crc mismatch"
ALONE = "22 a gives-up 2; 23 a asks 3; 25 a asks 4; 27 a asks 5; 40 a asks 6"


@pytest.mark.parametrize(
    ("outage", "advice"),
    [
        (f"healthy; 20 c {CRC}; {ALONE}", "but b didn't answer. Check that its machine.*rebuild the cluster"),
        (
            f"healthy; 20 a reads-eof c; 21 a is-refused c; {ALONE}",
            "If c is still down, start.*Check that b is running",
        ),
        (f"healthy; 20 a reads-eof b; 21 a is-refused b; 21 c {CRC}; {ALONE}", "Also found.*Find out why b stopped"),
        (
            f"0 abcde voters 10 11 12 13 14; 1 a leads 2; 1 bcde follows a 2; 10 b stops; 20 c {CRC}; 40 a connects d",
            "If b is still down, start it.*Remove c from the cluster",
        ),
        (
            "0 abcde voters 10 11 12 13 14; 1 a leads 2; 1 bcde follows a 2; 19 a connects d; 19 b reads-eof c; "
            "20 b asks 3; 20 b leads 3; 20 de follows b 3; 25 b is-refused c; 40 b is-refused c",
            "c probably crashed.*Check that a's machine",
        ),
    ],
)
def test_the_advice_names_both_nodes_of_two_faults(outage: str, advice: str, tmp_path: Path) -> None:
    write_logs(outage, tmp_path / "logs")

    text = as_text(diagnosed(tmp_path / "logs"), 500)

    assert re.search(advice, text if "Also" in advice or "crashed" in advice else text.partition("Also found")[0], re.S)


def test_a_cluster_of_one_node_does_not_wait_for_a_majority(tmp_path: Path) -> None:
    write_logs("0 a voters 10; 1 a leads 2; 20 a fails failed to find database snapshot file", tmp_path / "logs")

    text = as_text(diagnosed(tmp_path / "logs"), 500)

    assert text.index("`member/snap` away") < text.index("Restore it from your newest backup")
    assert "member remove" not in text


def test_the_terminal_and_the_report_name_the_same_test_for_writes_as_the_site() -> None:
    found = diagnosed(OUTAGES / "tls-35")

    assert "etcdctl lease grant" in found.write_test
    assert found.write_test in as_text(found, 500)
    assert found.write_test in as_markdown(found)


def test_the_advice_begins_with_the_start_that_restores_the_majority(tmp_path: Path) -> None:
    port = "9 b stops; 10 b fails listen tcp 10.0.0.2:2380: bind: address already in use"
    write_logs(f"healthy; {port}; 20 c reads-eof a; 21 c is-refused a; 23 c asks 3; 40 c asks 4", tmp_path / "logs")

    found = diagnosed(tmp_path / "logs")

    assert found.findings[0].nodes == ("b",)
    assert found.findings[0].do_first[0].text == "If a is still down, start it with its old data."
    assert "This period begins when leader a stops." in found.remarks


@pytest.mark.parametrize("name", ["wipe-34", "full-35", "corrupt-35", "forcenew-35"])
def test_each_etcdctl_command_names_its_endpoints_once(name: str) -> None:
    actions = (it for finding in diagnosed(OUTAGES / name).findings for it in finding.do_first)
    commands = [it for action in actions for it in re.split(r";|&&|\n", action.command) if "etcdctl" in it]

    assert {it.count(" --endpoints=") for it in commands} == {1}


def test_the_advice_to_save_snapshots_has_its_command() -> None:
    assert "snapshot save" in diagnosed(OUTAGES / "corrupt-35").findings[0].do_first[0].command


def test_code_in_backticks_stays_on_one_line() -> None:
    found = diagnosed(OUTAGES / "torn-35")
    finding = replace(found.findings[0], effect="To continue the process, run `kill -CONT` with its process ID.")

    assert "`kill -CONT`" in as_text(replace(found, findings=(finding,)), 36)


@pytest.mark.parametrize(("before", "is_advised"), [("", True), ("19 b pre-asks 2; ", False)])
def test_only_a_node_without_pre_vote_must_turn_it_on(tmp_path: Path, before: str, is_advised: bool) -> None:
    write_logs(f"healthy; {before}20 b asks 3; 21 a sees-term b 3; 24 c leads 4; 24 ab follows c 4", tmp_path / "logs")

    (finding,) = diagnosed(tmp_path / "logs").findings

    assert finding.kind == "returning-node"
    assert any("PreVote" in it.text for it in finding.do_first) == is_advised
    assert "Find out why b started elections" in finding.do_first[-1].text


def test_each_restore_compares_all_nodes_first_and_keeps_the_hash_check() -> None:
    advice = system_of("etcd").advice
    rule = [it for it in advice["rebuild"] if "etcd databases" in it.command]

    for kind in advice.keys() - {"restored-too-few"}:  # This advice only completes a restore, with the same file.
        for place, action in enumerate(advice[kind]):
            is_alone = "{?was_only_voter}" in action.text or "{?is_damaged_alone}" in action.text
            is_only_file = is_alone and "/member/snap/db " in action.command
            assert ("--skip-hash-check" in action.command) == is_only_file
            is_saved = any("snapshot save FILE" in it for it in action.ends_with)
            is_chosen = is_saved or all(it in advice[kind][:place] for it in rule)
            has_only_backups = is_alone and "{?with_bad_database}" in action.text
            assert "snapshot restore" not in action.command or is_chosen or is_only_file or has_only_backups, kind


@pytest.mark.parametrize(("word", "shown"), [("n-1", "n-1"), ("--force", "NODE"), ("a;b", "NODE"), ("$(a)", "NODE")])
def test_only_a_harmless_word_from_a_log_file_gets_into_a_command(word: str, shown: str) -> None:
    assert filled(Advice("Look at the node.", "ping {node}"), {"node": word}).command == f"ping {shown}"
