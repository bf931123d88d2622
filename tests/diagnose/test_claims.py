"""The diagnosis claims only what the trace shows. If it knows no reason, it doesn't blame the log files."""

from __future__ import annotations

import json
import re
from pathlib import Path

import pytest

from raftlab.core.model import Role, original_name
from raftlab.diagnose import as_text, diagnose
from raftlab.diagnose.answer import history_of
from raftlab.diagnose.filling import fill
from raftlab.diagnose.periods import periods
from raftlab.diagnose.playbook import system_of
from raftlab.diagnose.windows import SECOND
from raftlab.importers.etcd.names import Names
from raftlab.session import open_traces
from raftlab.trace import Timeline
from tests.diagnose.test_outages import ANSWERS, OUTAGES, diagnosed, recorded
from tests.diagnose.test_short_outages import write_logs
from tests.texts import CATALOG

GIVES_UP = "healthy; 5 a gives-up 2"
FOLDERS = [*(OUTAGES / name for name in ANSWERS), *sorted((OUTAGES.parent / "etcd").iterdir())]
ELECTION = 3 * SECOND


def leaders(timeline: Timeline, from_us: int, to_us: int) -> set[str]:
    """Return the nodes that have the role "leader" at some time in this period."""
    first, last = max(0, timeline.index_at(from_us)), timeline.index_at(to_us)
    positions = first, *(it for it in timeline.postings("BecameLeader") if first <= it <= last)
    nodes = (node for it in positions for node in timeline.state(it).nodes.items())
    return {original_name(name) for name, node in nodes if node.role is Role.LEADER}


@pytest.mark.sample
@pytest.mark.parametrize("folder", FOLDERS, ids=lambda it: it.name)
def test_the_leader_in_a_finding_leads_at_the_first_step_or_at_the_time_that_the_finding_names(folder: Path) -> None:
    timeline = recorded(folder).timeline

    for it in diagnose(timeline).findings:
        named = re.findall(r"\d\d:\d\d:\d\d", it.effect)[:1]
        steps = [it.steps[0], *(step for step in it.steps if step.when[-8:] in named)]
        then = {node for step in steps for node in leaders(timeline, step.at_us - ELECTION, step.at_us + ELECTION)}
        assert {*re.findall(r"[Ll]eader (n\d)", f"{it.headline} {it.effect}")} <= then, (it.headline, it.effect)


@pytest.mark.sample
@pytest.mark.parametrize("name", ANSWERS)
def test_a_node_is_called_the_leader_only_while_it_leads(name: str) -> None:
    timeline = recorded(OUTAGES / name).timeline

    for it in diagnose(timeline).findings:
        texts = [(f"{it.headline} {it.effect}", it.from_us, it.to_us), *((s.text, s.at_us, s.at_us) for s in it.steps)]
        for text, from_us, to_us in texts:
            assert {*re.findall(r"[Ll]eader (n\d)", text)} <= leaders(timeline, from_us - SECOND, to_us), text
        if new := re.search(r"(n\d)\+? replaced it", it.headline):
            assert original_name(it.nodes[0]) in leaders(timeline, it.from_us - SECOND, it.from_us), it.headline
            assert new[1] in leaders(timeline, it.from_us - SECOND, it.to_us + 3 * SECOND), it.headline


@pytest.mark.parametrize(
    "outage",
    [
        f"{GIVES_UP}; 20 bc reads-eof a; 21 b asks 3; 21 b leads 3; 30 a starts 2",
        f"{GIVES_UP}; 20 b asks 3; 20 b leads 3; 30 c follows b 3",
        f"{GIVES_UP}; 20 b asks 3; 20 b leads 3; 25 a sees-term b 3",
        f"{GIVES_UP}; 20 b asks 3; 20 b leads 3; 21 a is-slow 3s",
    ],
)
def test_nobody_replaces_a_node_that_has_stepped_down(outage: str, tmp_path: Path) -> None:
    write_logs(outage, tmp_path / "logs")

    assert "replaced" not in as_text(diagnosed(tmp_path / "logs"))


@pytest.mark.parametrize(
    ("outage", "false"),
    [
        (
            "healthy; 10 c pre-asks 2; 10 b ignores c; 12 b ignores c; 14 b ignores c; 30 b leads 3; 32 a ignores c",
            "leader b",
        ),
        (
            "healthy; 5 b leads 3; 5 a follows b 3; 20 a voters 10 11 12 13; 30 d starts 0; 31 d is-foreign-to a",
            "Leader a",
        ),
    ],
)
def test_a_finding_does_not_take_the_leader_from_another_time(outage: str, false: str, tmp_path: Path) -> None:
    write_logs(outage, tmp_path / "logs")

    assert false not in as_text(diagnosed(tmp_path / "logs"), 500)


@pytest.mark.parametrize(
    ("path", "true"),
    [
        (
            "bridge-34",
            "n3, logs no failed connection at that time. From 04:57:47 on, n2 had no leader for at least 32.4 s.",
        ),
        ("bridge-34", "Test the connection between n1 and n2, in both directions."),
        ("bridge-34/n2.log.gz", "asks for votes at least 21 times, and gets no answer from n1 and n3."),
        ("addtypo-35", "n1 stepped down at "),
    ],
)
def test_a_finding_says_exactly_what_the_files_show(path: str, true: str) -> None:
    assert true in as_text(diagnosed(OUTAGES / path), 500)


def test_no_text_of_the_diagnosis_says_that_the_files_lack_an_answer() -> None:
    texts = re.findall(r'msgid "(.*)"', CATALOG.read_text("utf-8"))
    blames = re.compile(
        r"(files?|lines) ((don't|doesn't) (show|say)|can't tell) (if|why|when|whe|which was|the reason)"
    )

    assert [it for it in texts if blames.search(it)] == []


@pytest.mark.parametrize(
    ("name", "true", "false"),
    [
        (
            "tlslisten-35",
            "^n1 expected TLS.*\nThe files show failed connections.*no sign that this trouble has ended",
            "nc -vz|urls=http:",
        ),
        ("token-35", "(?s)^n2 and n3 started without their data.*first: If n1 still runs, stop it", "n1 with an empty"),
        ("addlate-35", "connection to 3d58d8 fails: .*127.0.0.1:28559", "replaced"),
        ("portdown-35", "^An attempt to start n1 failed: .* was already in use", "replaced"),
        ("nofile-34", "^Leader n1 ran out of open files, and n3 replaced it", "^n1 ran"),
        ("addlater-34", "Do this first: Check whether n3 is running", "first: Turn on PreVote"),
        ("killloop-34", "can't tell whether writes succeed", "seems to be over"),
        (
            "dead-35",
            r"(?s)^Leader n3 was stopped.*transfer its leadership to n2.*n2 leads term 3.*"
            r"first: If n3 is still down.*Also found: n1 crashed.* for 15.3 s",
            "n3 is down from",
        ),
        ("dead-35/n3.log.gz", "Before the shutdown, the last known leader is n3", "these files, the last known"),
        ("../etcd/move_leader-capnslog", "at 20:15:26, n3 transferred its leadership to n1", "n1 was down for"),
        ("../etcd/move_leader-capnslog", "n2's connection to n3 fails: `read tcp", "can't connect to n3: `read"),
        (
            "away-35",
            r"(?s)seems to be over.*Next step:\s+1\. Look.*at 07:22:28 or shortly before.*nc -vz 10.99.0.1 2380",
            "ADDRESS",
        ),
        ("snapdefrag-35/n2.log.gz", "nc -vz 10.99.0.1 2380", "RAFT_HOST"),
        ("frozen-35/n1.log.gz", r"nc -vz [\d.]+ \d+", "RAFT_HOST"),
        ("restore-35", "n1 and n2 have now also started from a restored snapshot", "n3 has restarted"),
        ("restore-35", "07:24:33  n. starts from a restored snapshot", "n3 has restarted"),
        ("slowbeat-35", "When all nodes are running, restart the changed", "If another node"),
        ("away-35/n1.log.gz", "n1 could not hear leader n3", "other nodes continued"),
        ("restore-35/n3.log.gz", "last known leader is b8be03", "last known leader is n2"),
        ("wipenew-35/n2.log.gz", "At 07:24:14, it started without these errors", "was removed from"),
        ("frozen-35", "n2 was probably paused for about 5.8 s", "paused for 5"),
    ],
)
def test_the_answer_names_the_cause(name: str, true: str, false: str) -> None:
    text = as_text(diagnosed(OUTAGES / name), 500)

    assert re.search(true, text)
    assert not re.search(false, text)


def test_lines_without_times_get_no_second_kind_of_step_numbers(tmp_path: Path) -> None:
    line = "[ERR] raft: Failed to send snapshot to {Voter b b:1}: write: broken pipe\n"
    (tmp_path / "a.log").write_text(line * 3)

    found = diagnosed(tmp_path)

    assert found.findings
    assert "step" not in as_text(found).replace("step-down", "")


def test_a_node_that_wins_does_not_ask_without_success(tmp_path: Path) -> None:
    write_logs("healthy; 20 a ignores c; 21 a ignores c; 22 a ignores c; 22.1 a follows c 3", tmp_path / "logs")

    assert "without success" not in as_text(diagnosed(tmp_path / "logs"))


@pytest.mark.parametrize("others", ["", "; 3 c asks 3; 4 c asks 4; 4.7 c asks 5; 4.8 c leads 5"])
def test_rare_heartbeats_explain_the_requests_that_the_leader_ignores(others: str, tmp_path: Path) -> None:
    start = "0 a boots; 0 a beats 3000ms; 0 a starts 0; 0 a voters 10 11 12; 2 a leads 2"
    write_logs(f"{start}; 3.1 a ignores c; 4.1 a ignores c; 4.75 a ignores c{others}", tmp_path / "logs")

    assert [it.kind for it in diagnosed(tmp_path / "logs").findings] == ["rare-heartbeats"]


def test_a_node_keeps_its_data_if_no_file_shows_its_removal(tmp_path: Path) -> None:
    write_logs("0 a voters 10 11 12; 1 a leads 2; 20 a is-out", tmp_path / "logs")

    assert diagnosed(tmp_path / "logs").findings[0].do_first[0].text.startswith("Keep the data of a")


def test_a_step_says_that_a_repeated_problem_stops_the_node(tmp_path: Path) -> None:
    write_logs("healthy; 20 a warns too many open files; 30 a fails too many open files", tmp_path / "logs")

    found = diagnosed(tmp_path / "logs").findings[0]

    assert found.headline == "Leader a ran out of open files."
    assert found.steps[1].text.startswith("a stops with this message: `")


def test_a_note_about_the_data_directory_does_not_look_like_a_log_line() -> None:
    timeline = open_traces([str(OUTAGES / "nofile-34")]).timeline
    notes = [getattr(it, "text", "") for it in timeline.events(0, len(timeline))]
    starts = {it.partition(" `")[0] for it in notes if "first known peer URL" in it}

    assert starts == {"raftlab found that this node's data directory is"}


def test_the_limit_for_open_files_is_raised_before_the_node_starts(tmp_path: Path) -> None:
    write_logs("healthy; 30 a fails too many open files", tmp_path / "logs")

    limit, start, *_ = diagnosed(tmp_path / "logs").findings[0].do_first

    assert "raise it" in limit.text
    assert "/proc/PID/limits" in limit.command
    assert "start it" in start.text


def test_a_leadership_transfer_is_mentioned_even_without_trouble(tmp_path: Path) -> None:
    write_logs("healthy; 20 a hands-over b; 20.1 b asks 3; 20.2 b leads 3; 20.3 ac follows b 3", tmp_path / "logs")

    found = diagnosed(tmp_path / "logs")

    assert found.healthy
    assert "At 02:00:20, a transferred its leadership to b." in found.headline


TWO_PAUSED = (
    "healthy; 14 a gives-up 2; 15 a asks 3; 16 a times-out b; 16.1 a times-out c; 17 a asks 4; 19 a asks 5; "
    "21 a asks 6; 22 bc ignores a; 22.01 bc ignores a; 22.02 bc ignores a; 23 a asks 7; 23 bc ignores a; "
    "24 a asks 8; 24 c ignores a; 24.1 a hears-no b 8; 25 a asks 9; 26 c leads 10; 26 ab follows c 10"
)
A_ASKS = "21 a asks 3; 23 a asks 4; 25 a asks 5; 27 a asks 6; 29 a asks 7; 31 a asks 8"
REPLACED = f"healthy; 19.5 b leads 3; 19.5 c follows b 3; 20 a gives-up 2; {A_ASKS}"
C_RETURNS = "5 c asks 3; 7 c asks 4; 9 c asks 5; 10 a sees-term c 5; 12 a leads 6; 12 bc follows a 6"
THEN_REPLACED = "19.5 b leads 7; 19.5 c follows b 7; 20 a gives-up 6; 21 a asks 7; 23 a asks 8; 25 a asks 9"
C_ASKS = "; ".join(f"{10 + 2 * it} c asks {3 + it}" for it in range(11))
COPY = "healthy; 20 c stops; 21 b is-taken-for c; 22 b lacks-entries 3"


@pytest.mark.parametrize(
    ("outage", "files", "true", "false"),
    [
        (TWO_PAUSED, "abc", "(?s)^b and c were probably paused.*Leader a lost its majority.* 12 s", "Also found"),
        (REPLACED, "abc", "(?s)^a was probably cut off.*elected b.*Ask b whether", "not paused|continued"),
        (f"healthy; {C_RETURNS}; {THEN_REPLACED}", "abc", "(?s)^a was probably cut off.*Also found: c", "not paused"),
        (f"{REPLACED}; 30 a is-refused b", "abc", "^Leader a lost its majority", "continued"),
        (f"healthy; 20 a gives-up 2; {A_ASKS}", "a", "can't tell whether writes succeed", "nobody can write"),
        (f"healthy; {C_ASKS}; 20 a gives-up 2; {A_ASKS}", "abc", "(?s)Check that b is running.*from c to a", "b are"),
        (TWO_PAUSED, "c", "^c was probably paused", "could not hear|heard nothing"),
        (TWO_PAUSED, "a", "(?s)^Leader a lost its majority: b and c didn't.*at least 5 times", "Also found"),
        (
            "healthy; 20 abc voters 10 11 12 13; 25 b stops; 26 a gives-up 2; 27 a asks 3; 27.1 a hears-yes c 3; "
            "30 a asks 4; 30 c warns x",
            "abc",
            "(?s)first: Start b with its old data.*you lose all changes that are not in DB",
            "Repair b",
        ),
        (f"{COPY}; 30 a is-refused c", "abc", "(?s)majority. c is down.*The process at c's address stops", "stop c"),
        (f"{COPY}; 30 a connects c", "abc", "stop c", "c is down"),
    ],
)
def test_a_made_up_outage_gets_its_cause(outage: str, files: str, true: str, false: str, tmp_path: Path) -> None:
    write_logs(outage, tmp_path / "logs")

    text = as_text(diagnose(open_traces([str(tmp_path / "logs" / f"{it}.log") for it in files]).timeline), 500)

    assert re.search(true, text)
    assert not re.search(false, text)


def test_the_full_database_gets_its_name_from_a_later_line() -> None:
    assert re.match(r"The database of n\d reaches its limit", diagnosed(OUTAGES / "full-34").findings[0].steps[0].text)


def test_a_copied_id_keeps_the_name_of_its_owner_without_the_owners_file() -> None:
    names = Names()
    names.initial_cluster("n2=http://b:1,n3=http://c:1")
    for identifier, url in ("2b", "http://b:1"), ("3c", "http://c:1"):
        names.set_urls(identifier, (url,))
        names.set_name(identifier, "n3")

    assert [names.key("2b"), names.key("3c")] == ["n2", "n3"]


def test_a_slow_request_is_logged_after_the_election_but_began_before_it(tmp_path: Path) -> None:
    write_logs("healthy; 20 b asks 3; 22 a sees-term b 3", tmp_path / "logs")
    with (tmp_path / "logs" / "b.log").open("a", encoding="utf-8") as file:
        file.write('{"level":"warn","ts":"2026-03-09T02:00:21Z","msg":"apply request took too long","took":"2s"}\n')

    steps = diagnosed(tmp_path / "logs").findings[0].steps

    assert steps[0].text.startswith("A request on b takes 2 s, and ends at 02:00:21.")
    assert steps[0].at_us < steps[1].at_us


@pytest.mark.parametrize("files", ["n2.*", "n[12].*"])
def test_missing_entries_prove_no_loss_of_data_if_the_process_has_worked_for_a_while(files: str) -> None:
    found = diagnosed(*(OUTAGES / "copyrun-34").glob(files))

    assert found.headline == "n2 stopped: the leader expected entries that n2 didn't have."
    assert "member remove" not in as_text(found, 500)


def test_the_owner_of_a_copied_id_starts_before_the_copy_is_removed() -> None:
    text = as_text(diagnosed(OUTAGES / "copyrun-34"), 500)

    assert re.search(r"n2 stops: .*stop n3.*If it is down, start it.*remove n3", text, re.S)


def test_the_ending_names_the_nodes_that_a_forced_cluster_has_stopped() -> None:
    assert "n1 and n2 are down" in diagnosed(OUTAGES / "forcenew-35").ending


@pytest.mark.parametrize("source", ["etcd", "hashicorp", "raft-rs", "kafka", "rabbitmq", "dragonboat"])
def test_no_advice_only_says_to_repair_something(source: str) -> None:
    texts = (it.text for actions in system_of(source).advice.values() for it in actions)

    assert not [it for it in texts if re.search(r"(^|\}|so )[Rr]epair ", it)]


def test_a_late_answer_is_an_answer() -> None:
    text = as_text(diagnosed(OUTAGES / "slowlinks-34" / "n1.log.gz"), 500)

    assert text.startswith("The network or the nodes were probably slow: n1 got late answers")
    assert "no answer" not in text


def test_the_ending_names_the_voter_that_never_started() -> None:
    ending = diagnosed(OUTAGES / "addghost-34").ending

    assert ending.endswith("of the 4 voters. n3 is down, and connections to voter 98fe54c5cd3f474 fail.")


def test_without_trouble_the_leader_comes_before_the_advice() -> None:
    headline = diagnosed(OUTAGES / "toolarge-35").headline

    assert headline.startswith("raftlab found no trouble in these files. n2 leads term 2.")
    assert headline.endswith("run `etcdctl endpoint health --cluster`.")


RARE_HEARTBEATS = (
    "0 a boots; 0 a beats 100ms; 0 a starts 0; 0 abc voters 10 11 12; 1 b leads 2; 1 ac follows b 2; "
    "5 a stops; 6 a boots; 6 a beats 3000ms; 6 a starts 2; 6.1 a follows b 2; "
    "10 b hands-over a; 10.1 a leads 3; 10.1 bc follows a 3; "
    "11.5 b asks 4; 11.6 a sees-term b 4; 12.5 b asks 5; 12.6 b leads 5; 12.6 ac follows b 5; "
    "20 b hands-over a; 20.1 a leads 6; 20.1 bc follows a 6; "
    "21.5 b asks 7; 21.6 a sees-term b 7; 22.5 b asks 8; 22.6 b leads 8; 22.6 ac follows b 8"
)


def test_if_there_is_no_trouble_the_answer_begins_with_the_transfers(tmp_path: Path) -> None:
    write_logs("healthy; 20 a hands-over b; 21 b leads 3; 23 b hands-over c; 24 c leads 4", tmp_path / "logs")

    assert diagnosed(tmp_path / "logs").headline.startswith(
        "The files show 2 leadership transfers without any sign of a shutdown."
    )


def test_the_advice_expects_no_majority_if_too_few_nodes_have_good_data() -> None:
    text = as_text(diagnosed(OUTAGES / "twodamaged-34"), 500)

    assert "If the cluster has a majority" not in text
    assert "1. Do this first: Rebuild the cluster: without e2 and e3, too few voters can start." in text


FAILED_START = "healthy; 20 c stops; 20.1 c fails listen tcp c:1: bind: address already in use; 30 a connects b"


@pytest.mark.parametrize(
    "outage", [FAILED_START, "healthy; 20 c stops; 25 c boots", "healthy; 20 c stops; 25 c starts 2"]
)
def test_a_stop_cites_the_signal_and_no_line_of_the_next_process(outage: str, tmp_path: Path) -> None:
    write_logs(outage, tmp_path / "logs")
    timeline = open_traces([str(tmp_path / "logs")]).timeline

    origin = timeline.origin(timeline.postings("NodeCrashed")[0])

    assert origin
    assert "received terminated signal" in Path(origin.file).read_text("utf-8").splitlines()[origin.line - 1]


def test_a_failed_start_right_after_a_stop_has_its_own_period(tmp_path: Path) -> None:
    write_logs(FAILED_START, tmp_path / "logs")
    timeline = open_traces([str(tmp_path / "logs")]).timeline

    times = periods(history_of(timeline), (), timeline.end_us)

    assert [it.kind for it in times if it.node == "c"] == ["stopped", "crashed"]


def test_of_several_transfers_the_diagnosis_names_the_first_and_the_last(tmp_path: Path) -> None:
    write_logs(RARE_HEARTBEATS, tmp_path / "logs")

    remarks = diagnosed(tmp_path / "logs").remarks

    assert "2 leadership transfers without any sign of a shutdown. The first was at 02:00:10" in remarks
    assert re.search(r"The last was at 02:00:20 \(b.log:\d+\)\.", remarks)


def test_rare_heartbeats_explain_why_this_leader_steps_down(tmp_path: Path) -> None:
    write_logs(RARE_HEARTBEATS, tmp_path / "logs")

    assert [it.kind for it in diagnosed(tmp_path / "logs").findings] == ["rare-heartbeats"]


def test_the_first_advice_for_rare_heartbeats_is_the_repair() -> None:
    finding = diagnosed(OUTAGES / "slowbeat-35").findings[0]

    assert finding.do_first[0].text.startswith(
        "Give all nodes the same `--heartbeat-interval` and `--election-timeout`. If in doubt, use the default values."
    )
    assert "was set to send a heartbeat only every 5 s" in finding.headline


@pytest.mark.parametrize(
    ("step", "took", "kinds"),
    [
        ("process raft request", "1.81s", ["slow-writes"]),
        ("process raft request", "1m2.5s", ["slow-writes"]),
        ("process raft request", "839.3ms", []),
        ("range keys from bolt db", "1.81s", []),
    ],
)
def test_requests_that_wait_for_seconds_in_raft_are_a_finding(
    step: str, took: str, kinds: list[str], tmp_path: Path
) -> None:
    write_logs("healthy", tmp_path / "logs")
    line = (
        '{"level":"info","ts":"2026-03-09T02:02:%dZ","caller":"traceutil/trace.go:152","msg":"trace[7] put",'
        f'"duration":"{took}","steps":["trace[7] \'{step}\'  (duration: {took})"]}}\n'
    )
    with (tmp_path / "logs" / "a.log").open("a", encoding="utf-8") as file:
        file.writelines(line % second for second in (10, 20, 30))

    found = diagnosed(tmp_path / "logs")

    assert [it.kind for it in found.findings] == kinds
    assert ("ping -c 20 OTHER_NODE" if kinds else "`etcdctl endpoint health --cluster`") in as_text(found)


def test_the_headline_names_a_known_stop_and_no_other_finding_repeats_it() -> None:
    (finding,) = diagnosed(OUTAGES / "addstop-35").findings

    assert "was stopped with a signal, so leader" in finding.headline


def test_a_quotation_has_no_brackets_that_raftlab_has_added() -> None:
    text = "failed to save (path: /a, error: open /a: no such file, code: 2)"

    assert fill("It logs `{text}`.", {"text": text}) == (
        "It logs `failed to save` (path: `/a`, error: `open /a: no such file`, code: `2`)."
    )


@pytest.mark.parametrize(
    "fields",
    [
        {"error": 'no name "n4" in  C:\\etcd'},
        {"error": "member b is `gone`\nfor ever"},
        {"urls": ["http://x:1"], "error": "a long story " * 20 + "ends: badly"},
    ],
)
def test_each_quotation_is_in_the_log_file(fields: dict[str, object], tmp_path: Path) -> None:
    member = "a1b2c3d4e5f60718"
    lines = [
        {"msg": "published local member to cluster through raft", "local-member-attributes": "{Name:n1 ClientURLs:[]}"},
        {"msg": f"{member} became leader at term 2"},
        {"level": "fatal", "msg": f"the member {member} gives up", **fields},
    ]
    common = {"level": "info", "ts": "2026-03-09T02:00:00.000Z", "caller": "a.go:1", "local-member-id": member}
    logged = "".join(json.dumps(common | it, separators=(",", ":")) + "\n" for it in lines)
    (tmp_path / "n1.log").write_text(logged, "utf-8")

    (step,) = diagnosed(tmp_path).findings[0].steps

    assert "`the member` n1 `gives up`" in step.text
    assert [it for it in re.findall("`(.*?)`", step.text) if it not in logged] == []


def test_a_lost_majority_shows_the_last_stop_and_does_not_ask_about_a_logged_error(tmp_path: Path) -> None:
    outage = "healthy; 5 a fails no space left on device; 20 c reads-eof b; 21 c is-refused b; 60 c starts 2"
    write_logs(outage + "; 61 ab starts 2; 62 c leads 3; 62 ab follows c 3", tmp_path / "logs")

    (lost,) = (it for it in diagnosed(tmp_path / "logs").findings if it.kind == "majority-lost")

    assert lost.headline == "a and b were down, so the cluster of 3 nodes lost its majority. Later, c stopped too."
    assert "c tries to start. So it was probably not running before." in [it.text for it in lost.steps]
    assert [it.text for it in lost.do_first] == ["Find out why b and c stopped."]


@pytest.mark.parametrize(
    ("name", "words"),
    [
        ("majority-35", "n1 seems to be the leader, with a majority. n3 is down."),
        ("tls-35", "n3 knows no leader. If one more node fails, nobody can write."),
        ("removed-35", "Only 2 voters remain: n3 and n4."),
        ("nodial-35", "no proof that a majority still follows n3."),
    ],
)
def test_the_ending_says_whether_the_majority_is_back_and_how_safe_it_is(name: str, words: str) -> None:
    assert words in diagnosed(OUTAGES / name).ending


def test_the_answer_says_in_which_order_the_nodes_were_restored() -> None:
    main = diagnosed(OUTAGES / "restore-35").findings[0]

    assert main.headline.startswith("At first, only n3 was restored")
    assert "By 07:24:33, n1 and n2 were restored, too." in main.effect


def test_a_node_that_asks_for_votes_in_the_last_line_knows_no_leader(tmp_path: Path) -> None:
    (tmp_path / "a.log").write_text(
        "2026/03/09 02:14:11 [ERR] raft: peer 10.1.1.5:8300 has newer term, stopping replication\n"
        "2026/03/09 02:14:11 [INFO] raft: Node at 10.1.0.5:8300 [Follower] entering Follower state\n"
        "2026/03/09 02:14:29 [INFO] raft: Node at 10.1.0.5:8300 [Candidate] entering Candidate state\n"
        "2026/03/09 02:14:31 [WARN] raft: Election timeout reached, restarting election\n"
        "2026/03/09 02:14:31 [INFO] raft: Node at 10.1.0.5:8300 [Candidate] entering Candidate state\n",
        encoding="utf-8",
    )

    assert diagnosed(tmp_path).ending == "At the end of these files, 10.1.0.5:8300 knows no leader."


@pytest.mark.parametrize(
    ("name", "words"),
    [("corrupt-35", "An alarm"), ("emptymajority-35", "The cluster still seems to lack its old data.")],
)
def test_the_ending_begins_with_the_worst_fact(name: str, words: str) -> None:
    assert diagnosed(OUTAGES / name).ending.startswith(words)


@pytest.mark.parametrize(
    ("b_says", "words"), [("lost", "none of the nodes a, b and c knows"), ("elected", ", c knows")]
)
def test_the_ending_says_if_all_nodes_have_lost_their_leader(tmp_path: Path, b_says: str, words: str) -> None:
    lines = {
        "a": [
            "a became leader at term 2",
            "raft.node: a elected leader a at term 2",
            "a [term: 2] received a MsgAppResp message with higher term from c [term: 3]",
            "a became follower at term 3",
            "raft.node: a lost leader a at term 3",
        ],
        "b": [f"raft.node: b {it} leader a at term 2" for it in ("elected", b_says)],
        "c": [
            "raft.node: c elected leader a at term 2",
            "c became candidate at term 3",
            "raft.node: c lost leader a at term 3",
            "c became candidate at term 4",
        ],
    }
    for node, texts in lines.items():
        text = "".join(f"2026-03-09 02:14:0{second}.000000 I | raft: {it}\n" for second, it in enumerate(texts))
        (tmp_path / f"{node}.log").write_text(text, encoding="utf-8")

    assert f"{words} {'a' if b_says == 'lost' else 'no'} leader." in diagnosed(tmp_path).ending


def test_files_that_end_before_the_trouble_prove_no_majority(tmp_path: Path) -> None:
    write_logs("healthy; 10 c asks 3; 12 c asks 4; 14 c asks 5; 16 c asks 6", tmp_path / "x")

    ending = diagnosed(tmp_path / "x").ending

    assert "to lead a majority" not in ending
    assert "raftlab can't tell whether a and b still run after 02:00:01." in ending


def test_two_clusters_get_no_write_test_on_any_node() -> None:
    found = diagnosed(OUTAGES / "emptyrepair-35")

    assert "only voter" in found.ending
    assert not found.write_test


@pytest.mark.parametrize("file", ["{}.log", "{}/etcd.log"])
def test_the_first_and_the_last_transfer_cite_their_log_lines(file: str, tmp_path: Path) -> None:
    write_logs("healthy; 20 a hands-over b; 21 b leads 3; 23 b hands-over c; 24 c leads 4", tmp_path / "logs")
    paths = [tmp_path / file.format(node) for node in "abc"]
    for node, path in zip("abc", paths, strict=True):
        path.parent.mkdir(exist_ok=True)
        (tmp_path / "logs" / f"{node}.log").rename(path)

    headline = diagnose(open_traces([*map(str, paths)]).timeline).headline

    places = re.findall(r"at (\S+) \((\S+):(\d+)\)", headline)
    assert [tmp_path / name for _, name, _ in places] == paths[:2]
    for time, name, line in places:
        assert re.search(f"{time}.*transfer", (tmp_path / name).read_text("utf-8").splitlines()[int(line) - 1])


@pytest.mark.parametrize(
    ("outage", "headline"),
    [
        ("20 a fails out of memory; 21 b leads 3", "Leader a could not get enough memory, and b replaced it."),
        ("20 a fails out of memory", "Leader a could not get enough memory."),
        ("20 c fails out of memory; 21 b leads 3", "c could not get enough memory."),
        ("19 a gives-up 2; 20 a fails out of memory; 21 b leads 3", "a could not get enough memory."),
        ("18 a stops; 19 a starts 2; 20 a fails out of memory; 21 b leads 3", "a could not get enough memory."),
    ],
)
def test_a_node_without_memory_is_called_the_leader_if_it_led(outage: str, headline: str, tmp_path: Path) -> None:
    write_logs(f"healthy; {outage}", tmp_path / "logs")

    found = next(it for it in diagnosed(tmp_path / "logs").findings if it.kind == "no-memory")

    assert found.headline == headline
    assert "replaced" not in headline or found.steps[-1].text == "b leads term 3."


def test_a_restarted_leader_with_a_disk_error_is_not_called_the_leader(tmp_path: Path) -> None:
    write_logs("healthy; 18 a stops; 19 a starts 2; 20 a fails input/output error; 21 b leads 3", tmp_path / "logs")

    found = next(it for it in diagnosed(tmp_path / "logs").findings if it.kind == "disk-error")

    assert found.headline == "a could not write or read a file."
