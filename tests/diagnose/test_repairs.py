"""Log files can go on after a repair. The diagnosis must not claim that repaired trouble is still there."""

from __future__ import annotations

import re
from pathlib import Path

import pytest

from raftlab.diagnose import Finding, as_text, diagnose
from raftlab.diagnose.filling import fill
from raftlab.diagnose.playbook import Sentences, kinds, system_of
from raftlab.diagnose.rendering import as_markdown
from raftlab.session import open_traces
from tests.diagnose.test_advice import WRONG_CHECKSUM, advice_after
from tests.diagnose.test_outages import OUTAGES, diagnosed
from tests.diagnose.test_short_outages import write_logs

PRESENT = re.compile(
    r"\b(is|are|has|have|can't|doesn't|don't|now|runs?|talks?|asks|waits|needs|sees|lacks|uses|refuses|differs?|reach)\b"
)
TIMELESS = re.compile(
    r"`.*?`|{.*?}|(could not|can't) (tell|reach)|(didn't|would) have|This is probably a bug|seemed to differ"
    r"|It is probably in|These files are|A rule of Raft is|There are two leaders"
)
DESTROYS = re.compile(r"empty (data )?director|snapshot restore|restore all|with `--force-new-cluster`|move [^.]+ away")


def texts(choices: Sentences) -> tuple[str, ...]:
    return (choices,) if isinstance(choices, str) else choices


def test_no_headline_says_that_the_trouble_is_still_there() -> None:
    headlines = [text for it in kinds().values() for text in (*texts(it.headline), *texts(it.together))]

    assert [it for it in headlines if PRESENT.search(TIMELESS.sub("", it))] == []


def test_each_action_that_can_destroy_data_depends_on_the_end_of_the_files() -> None:
    for kind, actions in system_of("etcd").advice.items():
        for it in actions:
            if DESTROYS.search(f"{it.text} {it.command} {it.reason}") and kind != "needed-voter-removed":
                assert it.wipes, it.text
                # These are no kinds of trouble. The state of the voters decides whether they appear.
                groups = ("already-removed", "added-again", "not-promoted", "rebuild", "rebuilt", "empty-voter")
                assert kind in (*groups, "left-out", "data-gone") or kinds()[kind].until, kind


@pytest.mark.parametrize(
    ("name", "true", "false"),
    [
        (
            "replaced-35",
            "(?s)^n2 could not start.*Next step:\n  1. Check that all nodes are healthy",
            r"n2\+|is down|empty dir",
        ),
        ("certfixed-35", "at 07:39:42, n3 starts again. raftlab can't tell", "no sign"),
        ("tls-35", "at 07:25:35, n3 starts again. raftlab can't tell", "refused n3's certificate.*\n.*no sign"),
        ("update-35", "its own address is http://127.0.0.1:28263", "To find the right port"),
        ("corruptfixed-35", "Do this first: Check whether somebody has already repaired", "nodes have different"),
        ("fullfixed-35", "Nobody could write from", "Delete the history"),
        ("forcegrown-35", "with other nodes again", "nobody can write|is down|are down|empty dir|Remove `--force"),
        ("forcegrown-35", "n2 and n3 were down, .* Later, n1 stopped too", "n1, n2 and n3 were down"),
        (
            "emptyrestored-35",
            "Do this first: Somebody has restored all voters .* has the old keys",
            "at once|lacks the old|(has|knows) no leader(?! now)",
        ),
        ("emptymajority-35", "raftlab found no sign that this trouble has ended", "already repaired"),
        (
            "forcegrown-35",
            "A majority is 2 of the 3 voters(?s:.*)n2 becomes a voter",
            r"n2\+|new ID",
        ),
        ("../during-repairs/alone-then-old-data", r"n\d \(new ID\)", r"n\d\+"),
        ("torn-35", "(?s)snapshot restore", "already repaired"),
        ("wipe-34", "client URL", "already repaired"),
        ("wipe-34", "The log files name", "ONE_NODE"),
        (
            "copyvote-34",
            "main finding. Then do this:\n  (1. )?Turn on PreVote.*\n.*all nodes are running",
            "(?s)Also found.*this first",
        ),
        ("copyvote-34", "If n2 answers with n3's ID, it has n3's data or a copy", "Find out why n3 started elections"),
        ("copyvote-34", "2  01:35:51  The process at n2's address starts", "The process has"),
        ("copyhalf-35", "At 01:15:06, n3 restarts with its own ID", "this ID.*no sign|Check the ID|has a copy"),
        ("copyhalf-35", "(?s)first: Copy the old data.*4. Wait 10 s, and check that n2 is", "member remove|remove n3"),
        ("../etcd/part_leader3-zap", "Find out why n1 lost contact", "why n1 started elections"),
        ("copyrun-34", "The process at n3's address starts", "The process has"),
        ("addkill-34", r"3  01:35:55  n\d loses contact with n1", "give raftlab"),
        ("torn-35", "raftlab found no sign that n. works again", "already repaired"),
    ],
)
def test_the_answer_fits_the_end_of_the_files(name: str, true: str, false: str) -> None:
    text = as_text(diagnosed(OUTAGES / name), 500)

    assert re.search(true, text)
    assert not re.search(false, text)


def test_a_broken_node_that_was_removed_is_not_removed_again(tmp_path: Path) -> None:
    text = advice_after(tmp_path / "logs", "healthy; 5 c stops; 40 a removes c", c=f"15.000000 {WRONG_CHECKSUM}")

    assert "whether somebody removed c on purpose" in text
    assert not re.search("member remove|one more node fails", text)


def test_each_command_for_a_full_database_is_one_action_and_the_placeholder_is_explained_once() -> None:
    found = diagnosed(OUTAGES / "full-35")
    text = as_text(found, 500)

    assert [len(it.command.splitlines()) for it in found.findings[0].do_first[:5]] == [1] * 5
    assert text.count("The log files name") == 1
    assert text.index("The log files name") < text.index("\n  2. ")


def findings_of(outage: str, folder: Path) -> tuple[Finding, ...]:
    write_logs(outage, folder / "logs")
    return diagnose(open_traces([str(folder / "logs")]).timeline).findings


EXPIRED = "x509: certificate has expired or is not yet valid: current time 2026-03-09 is after 2026-03-08"
RESTARTS = (
    f"healthy; 10 b stops; 11 b starts 2; 12 ac gets-error b {EXPIRED}; 12 b pre-asks 2; 20 c stops; "
    f"21 c starts 2; 21 a gives-up 2; 22 ab gets-error c {EXPIRED}; 22 abc pre-asks 2; 30 abc pre-asks 2"
)


def test_expired_certificates_show_the_restarts_that_lost_the_majority(tmp_path: Path) -> None:
    main = findings_of(RESTARTS, tmp_path)[0]

    assert "At 02:00:21, leader a had no majority, so nobody could write." in main.effect
    assert [it.text for it in main.steps if "certificate" not in it.text] == [
        "b restarts.",
        "a steps down, because no majority answers.",
        "c restarts.",
    ]
    assert main.do_first[0].text.startswith(
        "Find each expired certificate with the command below, and replace it. "
        "Don't restart a running node until you have done this."
    )


def test_repaired_nodes_have_no_steps_to_repeat(tmp_path: Path) -> None:
    main = findings_of(f"{RESTARTS}; 50 abc starts 2; 51 a leads 3; 51 bc follows a 3", tmp_path)[0]

    assert [it.text for it in main.do_first] == ["Check that all nodes are healthy."]


def test_a_stopped_voter_must_still_start_after_the_new_voter_has_joined(tmp_path: Path) -> None:
    main, *others = findings_of(
        "healthy; 10 abc voters 10 11 12 13; 12 b stops; 13 a gives-up 2; 14 a asks 3; 14 a hears-no c 3; "
        "16 a asks 4; 40 acd starts 2; 41 c leads 5; 41 ad follows c 5",
        tmp_path,
    )

    assert main.do_first[0].text == "If b is still down, start it with its old data."
    assert others
    assert not any("Somebody adds" in step.text for it in others for step in it.steps)


def test_the_risk_comes_before_its_command() -> None:
    found = diagnosed(OUTAGES / "full-35")

    for text in (as_text(found, 500), as_markdown(found)):
        assert text.index("Risk: after this command, you can't read older values") < text.index("compact --physical")


def test_a_lost_majority_comes_before_the_repair_of_a_copied_id() -> None:
    main, *others = diagnosed(OUTAGES / "copykill-34").findings

    assert (main.kind, main.do_first[0].text) == ("wrong-id", "Start n1 with its old data.")
    assert "first-request-fails" not in [it.kind for it in others]


def test_a_shortened_error_keeps_its_whole_cause() -> None:
    cause = "request timed out, possibly due to previous leader failure"

    assert fill("{text}", {"text": f"{'failed to publish ' * 8}error: {cause}"}).endswith(f" … {cause}")


def test_a_repaired_split_warns_about_lost_writes_and_explains_two_leaders_of_one_term() -> None:
    text = as_text(diagnosed(OUTAGES / "forcerepaired-34"), 500)

    assert "Check whether clients have lost writes" in text
    assert "n2 and n1 both led term 3, but in different clusters." in text


@pytest.mark.parametrize(("scheme", "needs_flags"), [("http", False), ("https", True), ("", True)])
def test_tls_flags_are_advised_unless_clients_use_plain_http(scheme: str, needs_flags: bool, tmp_path: Path) -> None:
    lines = [f"I | etcdserver: advertise client URLs = {scheme}://a:2379"] * bool(scheme)
    lines += ["I | raft: a became leader at term 2", "W | etcdserver: alarm NOSPACE raised by peer a"]
    (tmp_path / "a.log").write_text("".join(f"2026-03-09 02:14:00.000000 {it}\n" for it in lines), "utf-8")

    text = as_text(diagnosed(tmp_path / "a.log"), 500)

    assert f"{scheme or 'http'}://HOST:2379" in text
    assert ("TLS flags" in text) == needs_flags


def test_the_missing_nodes_are_restored_with_the_token_of_the_first_restore(tmp_path: Path) -> None:
    write_logs("0 a restores; 0 a voters 10 11 12; 2 a asks 2; 4 a asks 3; 6 a asks 4", tmp_path / "x")

    restore = diagnosed(tmp_path / "x").findings[0].do_first[0]

    assert "Use the same values for ALL and TOKEN as in the restore of a." in restore.reason
    assert "new cluster token" not in restore.reason
