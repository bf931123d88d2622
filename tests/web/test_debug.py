"""The debug page, from the dropped files to single events."""

from __future__ import annotations

import gzip
import json
import re
import shutil
from itertools import pairwise
from pathlib import Path
from unittest.mock import Mock

import pytest

from raftlab.content import data_path
from raftlab.core.commands import Crash
from raftlab.core.events import CommandGiven
from raftlab.diagnose.answer import diagnose, history_of
from raftlab.diagnose.finding import Diagnosis, ProofStep
from raftlab.diagnose.periods import Period, lifetimes, periods, shown_at
from raftlab.diagnose.playbook import Action
from raftlab.scene.colours import DARK
from raftlab.scene.drawing.painting import Painting
from raftlab.scene.moment import Moments
from raftlab.scene.picture import Picture, Row
from raftlab.scene.places import WIDE
from raftlab.scene.short_names import short_name
from raftlab.session import Opened
from raftlab.session.debug.diagnosed_run import DiagnosedRun
from raftlab.session.debug.source_lines import line_of
from raftlab.session.opening import open_traces
from raftlab.trace import Timeline
from raftlab.web.elements import abbreviated, tag
from raftlab.web.finding import Findings, _advice, command
from raftlab.web.page import Browser
from raftlab.web.pages.debug import files, log_lines, picture_notes, run
from raftlab.web.pages.debug.run import RunView
from raftlab.web.pages.debug.stepper import Stepper
from raftlab.web.pages.debug.time_scale import TimeScale
from tests.diagnose.test_other_systems import RABBIT, STEP_DOWN, of_lines
from tests.diagnose.test_short_outages import HUNG, write_logs
from tests.web.reader import Reader

LOGS = sorted(data_path("lessons", "22-a-real-outage", "outage").glob("*.gz"))
OUTAGES = Path(__file__).parents[1] / "data" / "outages"
DROP = "Drop your log files here"
HEADLINE = "Leader n1 lost contact with the majority. Later, n1 returned and made the new leader step down."


def dropped(*paths):
    reader = Reader("#/debug")
    reader.use("Choose files", "files", [str(it) for it in paths])
    return reader


def texts(reader, name):
    return [it.text for it in reader.view.walk() if name in (it.tag, *it.attributes.get("class", "").split())]


def test_a_node_that_has_just_stopped_has_no_role_in_the_table(tmp_path):
    write_logs("healthy; 20 a fails something; 30 b asks 3", tmp_path / "logs")
    reader = dropped(*sorted((tmp_path / "logs").iterdir()))

    reader.use("Nodes")

    assert "down" in texts(reader, "ins")
    assert "leader" not in texts(reader, "del")


def test_a_step_of_the_diagnosis_leads_to_its_line():
    reader = dropped(*LOGS)
    assert texts(reader, "h1") == [HEADLINE]
    assert texts(reader, "pre") == ["--pre-vote=true"]
    assert "this election raised the term to 6" in "".join(texts(reader, "cause"))

    reader.use("n2 leads term 8.")

    assert texts(reader, "raw")[0].startswith("n2.log.gz:187")
    assert "became leader at term 8" in texts(reader, "raw")[0]


def test_the_list_of_all_events_marks_the_line_of_the_step_on_the_card(tmp_path):
    write_logs("healthy; 10 c stops; 10.1 a connects b; 20 c starts 2; 30 a connects b", tmp_path / "logs")
    reader = dropped(*sorted((tmp_path / "logs").iterdir()))

    reader.use("All events")

    rows = [it.text for it in reader.view.walk() if it.attributes.get("data-centre")]
    assert "gets a signal to stop" in texts(reader, "sentence")[0]
    assert "signal" in rows[-1]
    assert "signal" in texts(reader, "raw")[0]


def test_the_causes_stay_while_you_visit_them():
    reader = Reader("#/debug/example")
    reader.use("n2 leads term 8.")
    causes, sentence = texts(reader, "cause"), texts(reader, "sentence")

    reader.use(causes[0])

    assert texts(reader, "cause") == causes
    assert texts(reader, "sentence") != sentence


def test_the_time_scale_agrees_with_the_diagnosis():
    timeline = open_traces([str(it) for it in LOGS]).timeline

    found = periods(history_of(timeline), (), timeline.end_us)

    assert [(it.node, it.term) for it in found if it.kind == "leads"] == [("n1", 2), ("n3", 3), ("n2", 8)]
    assert [round(it.to_us - it.from_us, -5) for it in found if it.kind == "gap"] == [2_100_000]
    assert [it.term for it in found if (it.kind, it.node) == ("lost", "n1")] == [3, 4, 5, 6, 7]
    assert {it.kind for it in found} == {"leads", "old", "gap", "lost", "stopped"}


def _sides(mark):
    """Return where a circle or a diamond of the time scale begins and ends."""
    if mark.tag == "circle":
        middle, radius = int(mark.attributes["cx"]), int(mark.attributes["r"])
        return middle - radius, middle + radius
    places = [int(it.split(",")[0]) for it in mark.attributes["points"].split()]
    return min(places), max(places)


def test_close_marks_keep_their_size_on_a_phone_and_a_crash_stays():
    timeline = open_traces([str(LOGS[0])]).timeline
    times = range(timeline.time_of(0), timeline.end_us, (timeline.end_us - timeline.time_of(0)) // 50)
    found = [Period("crashed" if it == times[9] else "lost", "n1", it, it) for it in times]

    view = TimeScale(Browser(width=390), timeline, {"n1": True}, found).view((), 0, print)

    marks = sorted(_sides(it) for it in view.walk() if it.tag in ("circle", "polygon"))
    crash = next(it for it in view.walk() if it.attributes.get("class") == "is-crashed")
    assert min(right[0] - left[0] for left, right in pairwise(marks)) >= 6
    assert min(right - left for left, right in marks) >= 14
    assert "circle" in [it.tag for it in crash.walk()]


def test_a_lost_election_does_not_cover_the_next_bar():
    timeline = open_traces([str(LOGS[0])]).timeline
    start_us, part_us = timeline.time_of(0), (timeline.end_us - timeline.time_of(0)) // 40
    found = [Period("lost", "n1", start_us, start_us, 3), Period("leads", "n1", start_us + part_us, timeline.end_us, 4)]

    view = TimeScale(Browser(width=390), timeline, {"n1": True}, found).view((), 0, print)

    diamond, bar = (next(it for it in view.walk() if it.tag == name) for name in ("polygon", "rect"))
    assert _sides(diamond)[1] <= int(bar.attributes["x"])


def test_the_time_scale_leaves_out_the_quiet_end_of_a_simulation():
    reader = Reader("#/debug/figure-8")
    assert texts(reader, "tick")[-1] == "3 s"

    reader.use("Show all")

    assert texts(reader, "tick")[-1] == "6 s"


def test_after_a_zoom_a_click_stays_near_the_chosen_event():
    reader = Reader("#/debug/example")
    for _ in range(20):
        reader.use("Zoom in")

    reader.use("Time scale", "point", 0.9, 0.5)

    assert "19:50:40.2" in texts(reader, "caption")[0]


def test_a_late_click_cannot_confuse_events_whose_rows_begin_with_the_same_words():
    reader = Reader("#/debug/example")
    reader.use("All events")

    rows = [it for it in reader.view.walk() if "on-click" in it.attributes]

    assert len({it.label[:80] for it in rows}) < len(rows)
    assert not any(it.attributes["on-click"].endswith("+") for it in rows)  # Such a name depends on the other rows.


def test_a_search_and_a_breakpoint_find_their_events():
    reader = Reader("#/debug/example")
    reader.use("All events")
    reader.use("Find", "enter", "becomes the leader")
    reader.wait()
    assert "became leader at term 8" in texts(reader, "raw")[0]

    reader.use("Breakpoints")
    reader.use("Where", "enter", "kind BecameLeader")
    reader.use("Run back")
    reader.wait()
    reader.use("Nodes")

    assert "became leader at term 3" in texts(reader, "raw")[0]
    assert "leader" in texts(reader, "ins")


def test_without_the_crash_nothing_goes_wrong():
    reader = Reader("#/debug/leader-crash")
    real = texts(reader, "h1")
    reader.use("What if?")

    reader.use(next(it.label for it in reader.view.walk() if it.text == "Leave out" and "crash" in it.label.lower()))

    assert texts(reader, "h1") == ["Nothing went wrong."]
    assert texts(reader, "aside") == []
    reader.use("What happened")
    assert texts(reader, "h1") == real


@pytest.mark.sample
@pytest.mark.parametrize("options", ["step=11", "seed=7&step=3", "do=W1syLG51bGxdXQ&step=1"])
def test_what_if_opens_the_moment_that_the_reader_watches(options):
    watcher = Reader(f"#/watch/figure-8?{options}")
    watcher.wait()
    time = next(it.text for it in watcher.view.walk() if re.fullmatch(r"[\d.]+ s", it.text))

    reader = Reader(
        next(it.attributes["href"] for it in watcher.view.walk() if "#/debug/" in it.attributes.get("href", ""))
    )
    reader.wait()

    shown = re.search(r"(\d\.\d+) s · event", reader.view.text)[1]
    assert float(shown) == pytest.approx(float(time.removesuffix(" s")), abs=0.0011)  # Only one page rounds up.
    assert "Add an action at this event" in reader.view.text


def test_a_wrong_clock_is_named_under_the_headline(tmp_path):
    (tmp_path / "n3.log").write_bytes(gzip.decompress(LOGS[2].read_bytes()).replace(b"T19:50:", b"T19:51:"))

    assert "n3's clock" in texts(dropped(*LOGS[:2], tmp_path / "n3.log"), "remarks")[0]


def test_you_can_choose_one_of_two_clusters():
    reader = dropped(*LOGS, *(Path(__file__).parents[1] / "data" / "outages" / "wipe-34").iterdir())

    reader.use("Open cluster")

    assert texts(reader, "stepper")


def test_a_whole_new_set_of_files_replaces_the_open_ones():
    outages = Path(__file__).parents[1] / "data" / "outages"
    reader = dropped(*sorted((outages / "wipenew-35").iterdir())[:2])

    reader.use(DROP, "files", [str(it) for it in (outages / "wipe-34").iterdir()])

    assert texts(reader, "h1") == ["n3 found no data and could not start."]


def test_you_can_add_a_missing_file():
    reader = dropped(*LOGS[:2])
    assert len(texts(reader, "no-file")) == 1

    reader.use("Add a log file", "files", [str(LOGS[2])])

    assert (texts(reader, "h1"), texts(reader, "no-file")) == ([HEADLINE], [])


@pytest.mark.parametrize("content", [b"status installed vim\n", b"", b"\0\1", b"\x1f\x8bxx"])
def test_you_can_continue_without_a_wrong_file(tmp_path, content):
    (tmp_path / "dpkg.log").write_bytes(content)
    reader = dropped(tmp_path / "dpkg.log", *LOGS)
    assert "dpkg.log" in texts(reader, "h1")[0]

    reader.use("Continue without dpkg.log")

    assert texts(reader, "h1") == [HEADLINE]


def test_one_click_leaves_out_all_stray_files(tmp_path):
    for name in "abc":
        (tmp_path / name).write_text(name)
    reader = dropped(*tmp_path.iterdir(), *LOGS)

    reader.use("Continue with only the files that raftlab knows")

    assert texts(reader, "h1") == [HEADLINE]


def test_a_leader_is_down_when_its_log_file_ends_suddenly():
    reader = dropped(*(OUTAGES / "killl-34").iterdir())

    assert f"{texts(reader, 'h1')[0].split()[1]} is down. Its term" in reader.view.text


def test_a_replaced_node_keeps_its_name_and_is_no_cause_of_a_lost_majority():
    reader = dropped(*(OUTAGES / "unpromoted-35").iterdir())
    assert "n1 has no leader now, and finds no majority." in reader.view.text

    reader.use("n1 has no leader now, and finds no majority. n1.log.gz:126")

    assert "n3 (new ID) is not a voter" in reader.view.text
    assert [it for it in texts(reader, "small") if "sent no" in it] == ["as a result, n2 sent no messages"]


def test_the_end_of_a_large_file_keeps_its_line_numbers(tmp_path, monkeypatch):
    monkeypatch.setattr(files, "LARGE_BYTES", 1000)
    lines = gzip.decompress(LOGS[1].read_bytes()).splitlines(keepends=True)
    (tmp_path / "n2.log").write_bytes(b"".join([*lines[:186], *[b"x" * 999 + b"\n"] * 3000, *lines[186:]]))
    reader = dropped(tmp_path / "n2.log")

    reader.use("Read only the last 10%")
    reader.use("All events")

    assert texts(reader, "cite")[len(texts(reader, "proof")) :][:2] == ["inferred", "n2.log:3187"]
    assert "only the end" in texts(reader, "header")[0]


def test_a_large_file_with_an_unknown_format_is_refused_at_once(tmp_path, monkeypatch):
    monkeypatch.setattr(files, "LARGE_BYTES", 1000)
    (tmp_path / "a.gz").write_bytes(gzip.compress(b"a" * 1_000_000))

    assert texts(dropped(tmp_path / "a.gz"), "h1") == ["raftlab finds no Raft events in a.gz."]


def test_another_page_hands_files_over_and_they_show_their_progress(monkeypatch):
    monkeypatch.setattr(files, "QUIET_S", 0)
    reader, answers = Reader("#/nowhere"), []
    reader.host._send = answers.append

    reader.host.browser.go("#/debug", [str(it) for it in LOGS])

    assert json.loads(answers[0]) == {"went": "#/debug"}
    assert "Reading n2.log.gz" in answers[1]
    assert "data-restart" in answers[1]
    assert HEADLINE in reader.host.page.view().text


def test_a_link_cannot_name_a_file():
    reader = Reader(f"#/debug/{data_path('lessons', 'scenarios', 'leader-crash.yaml')}")

    assert texts(reader, "h1") == ["raftlab can't open this page."]


def test_the_search_goes_on_at_the_start_and_a_stopped_node_has_not_crashed():
    reader = dropped(*sorted((Path(__file__).parents[1] / "data" / "outages" / "patch-35").iterdir()))
    reader.use("Nodes")
    assert "crashed" not in reader.view.text
    reader.use("All events")
    assert "n2 stopped at this time or earlier, after a stop signal." in reader.view.text

    for text, answer in (
        ("received signal", "The search started again at the first event."),
        ("zebra", "No event matches."),
    ):
        reader.use("Find a text or a time", "enter", text)
        reader.wait()
        assert answer in reader.view.text
        assert texts(reader, "raw")[0].startswith("n2.log.gz:76")


@pytest.mark.parametrize(
    ("outage", "step", "rows"),
    [
        ("killl-34", "n2 leads term 3.", {"statusdownupup", "role–candidate → leaderfollower"}),
        ("killall-34", "n1 restarts.", {"statusdown → updowndown"}),
        ("removed-35", "n1 stops itself.", {"statusup → downupup"}),
        ("twice-34", "n2 logs", {"statusupupup"}),
        ("frozen-35", "n2 stops sending heartbeats.", {"statusupup → pausedup"}),
        ("pause-34", "n3 sees a higher term", {"statusupupup", "roleleaderfollowerleader → follower"}),
        ("oneway-35", "n3 still ignores the", {"log ends atunknown8, term 28, term 2"}),
    ],
)
def test_the_table_of_nodes_shows_no_old_state(outage, step, rows):
    reader = dropped(*sorted((OUTAGES / outage).iterdir()))
    if outage == "removed-35":  # This step isn't in the main finding.
        reader.use("n1 was removed, so the cluster refused it at its restart.")

    reader.use(step)
    reader.use("Nodes")

    assert rows <= set(texts(reader, "tr"))


def test_a_restart_does_not_look_like_a_membership_change():
    reader = dropped(*sorted((OUTAGES / "killall-34").iterdir()))

    reader.use("All events")

    assert "n1 is starting and doesn't know the voters yet" in reader.view.text
    assert "n1 is starting, and fills its list of nodes step by step. The list so far: voter" in reader.view.text
    assert "no voters" not in reader.view.text


@pytest.mark.parametrize("text", ["Became leader", "28bea1ff78e2453f"])
def test_the_search_finds_words_that_only_the_log_line_has(text):
    reader = dropped(*sorted((Path(__file__).parents[1] / "data" / "outages" / "cid-35").glob("n*")))
    reader.use("All events")
    before = texts(reader, "raw")

    reader.use("Find a text or a time", "enter", text)
    reader.wait()

    assert texts(reader, "raw") != before
    assert text.lower() in texts(reader, "raw")[0]


def test_log_files_show_only_the_last_known_leader():
    reader = Reader("#/debug/example")

    reader.use("n2 leads term 8.")

    assert "n2 is the last known leader." in reader.view.text


def test_no_node_lacks_its_vote_while_a_new_cluster_lists_its_voters():
    moments = Moments(open_traces(sorted(map(str, (OUTAGES / "cid-35").iterdir()))).timeline)

    assert not any(row.is_learner for position in range(21) for row in moments.scene(position, "").after.rows)


@pytest.mark.sample
@pytest.mark.parametrize(
    ("outage", "time", "words"),
    [
        ("emptyrepair-35", "07:30:54.5", "n2 is down."),
        ("emptyrepair-35", "07:31:05", "n1 is down."),
        ("emptyrepair-35", "07:31:05", "n1 (restored) is a follower."),
        ("cid-35", "07:23:44", "n3 is a follower."),
    ],
)
def test_the_picture_is_true_after_nodes_form_another_cluster(outage, time, words):
    reader = dropped(*(OUTAGES / outage).iterdir())
    reader.use("All events")

    reader.use("Find a text or a time", "enter", time)

    assert any(it.startswith(words) for it in texts(reader, "li"))


def test_the_search_finds_an_election_only_once():
    reader = dropped(*(OUTAGES / "disk-35").iterdir())
    reader.use("All events")

    reader.use("Find a text or a time", "enter", "became leader")
    reader.wait()

    assert texts(reader, "sentence") == ["n1 becomes the leader of term 4."]


@pytest.mark.parametrize(
    ("outage", "labels"),
    [("restore-35", {"n3": "n3 before the restore", "n3+": "n3 (restored)"}), ("removed-35", {"n1": "removed"})],
)
def test_the_picture_labels_restored_and_removed_nodes(outage, labels):
    opened = open_traces(sorted((OUTAGES / outage).glob("n*")))

    rows = RunView(Mock(width=1400, theme=DARK), opened, lambda *_: "", "").cursor.selection.scene.after.rows

    assert {it.name: it.label for it in rows if it.label} == labels


def test_the_time_scale_shows_removals_and_the_end_of_a_log_file():
    assert texts(dropped(*(OUTAGES / "removed-35").glob("n*")), "is-removed") == ["removedremoved"] * 2
    assert "pale line" in texts(dropped(*(OUTAGES / "away-35").glob("n*")), "legend")[0]


def test_the_cause_comes_before_the_state_at_the_end():
    assert texts(dropped(*LOGS), "run-views")[0].startswith(HEADLINE)


def test_a_step_skips_events_that_only_forget_values():
    reader = Reader("#/debug/example")
    reader.use("n2 leads term 8.")
    for label in ["Next event"] * 5 + ["Previous event"] * 5:
        reader.use(label)
        assert "record every change" not in texts(reader, "sentence")[0]


def test_the_list_leaves_out_what_the_files_do_not_show_and_no_node_is_pale():
    opened = open_traces([str(it) for it in LOGS])
    stepper = Stepper(Browser(), DiagnosedRun.without_findings(opened), lambda file, line: "")
    stepper.front = "events"
    unseen = opened.timeline.postings("MessageDropped")[0]

    stepper.cursor.seek(unseen)
    assert "No log line shows" in stepper.view().text
    stepper.cursor.seek(opened.timeline.postings("BecameCandidate")[0])
    assert not any(row.is_dim for row in stepper.cursor.selection.scene.after.rows)
    stepper.cursor.seek(next(it for it in range(unseen, len(opened.timeline)) if opened.timeline.origin(it)))
    assert not re.search("No log line shows|record every change", stepper.view().text)


def test_all_crashes_have_the_same_sign():
    view = dropped(*(OUTAGES / "tls-35").glob("*.gz")).view
    crashes = [list(it.walk()) for it in view.walk() if it.tag == "g" and it.attributes.get("class") == "is-crashed"]

    assert len({it.attributes["r"] for crash in crashes for it in crash if it.tag == "circle"}) == 1
    assert all(any(it.attributes.get("class") == "sign" for it in crash) for crash in crashes)


def test_your_own_command_needs_no_cause():
    timeline = Timeline()
    timeline.append(CommandGiven(at_us=0, node=None, cause=None, rule="", command=Crash("n1")))
    stepper = Stepper(Mock(theme=DARK, width=1440), DiagnosedRun.without_findings(Opened(timeline, [], [])), Mock())

    stepper.cursor.seek(0)

    assert "names no earlier event" not in tag("div", stepper.panels["why"].view()).text


def test_a_whole_new_set_of_files_replaces_a_single_open_file():
    reader = dropped(OUTAGES / "disc-35" / "n1.log.gz")

    reader.use(DROP, "files", [str(it) for it in LOGS])

    assert "(2)" not in reader.view.text


def test_why_shows_a_step_of_the_diagnosis_only_in_the_words_of_the_diagnosis():
    text = dropped(*sorted((OUTAGES / "removed-35").glob("*.log*"))).view.text

    assert "This event is a step of this diagnosis: " in text
    assert "is now in this state" not in text


def test_why_explains_the_lines_of_a_node_that_cannot_start():
    reader = dropped(OUTAGES / "disc-35" / "n1.log.gz")
    assert "The picture shows a node as down while its process starts or ends." in reader.view.text

    reader.use("Next event")
    reader.use("Next event")

    assert "This event is a step of this diagnosis: " in reader.view.text


def test_a_step_shows_the_line_that_proves_it():
    reader = dropped(*sorted((OUTAGES / "disk-35").glob("*.gz")))

    reader.use("begins a slow write to disk")

    assert "slow fdatasync" in texts(reader, "raw")[-1]
    assert [it[:8] for it in texts(reader, "event") if "n1 begins a slow write" in it] == ["07:24:42"]


def test_a_message_with_unknown_entries_is_not_called_a_heartbeat():
    reader = dropped(*sorted((OUTAGES / "frozen-35").glob("*.gz")))

    reader.use("sees a higher term")

    assert "receives AppendEntries" in texts(reader, "cause")[-2]


def test_the_silence_before_an_election_begins_at_the_restart():
    reader = dropped(*sorted((OUTAGES / "emptymajority-35").glob("*.gz")))

    reader.use("n1 leads the new cluster")

    assert "n1 restarts as a follower" in next(it for it in texts(reader, "cause") if "heard from no leader" in it)


def test_why_connects_late_heartbeats_with_the_diagnosis():
    reader = dropped(*(OUTAGES / "longfreeze-35").glob("n*"))
    reader.use("Next event")

    for _ in range(2):
        reader.use("Next event")
        assert "The diagnosis for the time of this event: n1 was probably paused" in reader.view.text


def test_files_that_repeat_several_open_names_replace_the_open_files(tmp_path):
    for name in ("n1.log", "n2.log"):
        (tmp_path / name).write_bytes(gzip.decompress((OUTAGES / "wipenew-35" / f"{name}.gz").read_bytes()))
    reader = dropped(*tmp_path.glob("*.log"))

    reader.use(DROP, "files", [str(it) for it in LOGS])

    for part in ("header", "main"):
        assert texts(reader, part) == texts(dropped(*LOGS), part)


def test_the_search_takes_an_impossible_time_as_a_text():
    reader = Reader("#/debug/example")
    reader.use("All events")

    reader.use("Find a text or a time", "enter", "99:99")
    reader.wait()

    assert "No event matches." in reader.view.text


def test_why_names_no_diagnosis_that_a_newer_one_has_replaced():
    reader = dropped(*sorted((OUTAGES / "tls-35").glob("*.gz")))
    reader.use("All events")

    reader.use("Find a text or a time", "enter", "10.99.0.3:36324")
    reader.wait()
    reader.use("Why?")

    assert "10.99.0.3:36324" in texts(reader, "raw")[-1]
    assert "for this time: n1 and n2 refused" not in reader.view.text


def test_the_picture_counts_no_majority_while_the_voters_are_unknown(tmp_path):
    lines = gzip.decompress(LOGS[0].read_bytes()).decode().splitlines()
    (tmp_path / "n1.log").write_text("\n".join(it for it in lines if "became candidate" in it))
    timeline = open_traces([str(tmp_path / "n1.log")]).timeline

    pictures = [Moments(timeline).scene(it, "").after for it in timeline.postings("BecameCandidate")]

    assert {(it.rows[0].role, it.bars) for it in pictures} == {("candidate", ())}


@pytest.mark.parametrize(
    ("text", "line"), [("N2.log.gz:187", "n2.log.gz:187 "), ("n2.log.gz:2", "n2.log.gz:2 "), ("go-arch", "go-arch")]
)
def test_the_search_finds_a_line_by_its_place_and_a_line_without_an_event(text, line):
    reader = dropped(*LOGS)
    reader.use("All events")

    reader.use("Find a text or a time", "enter", text)
    reader.wait()

    assert line in texts(reader, "raw")[0]


def test_a_removed_node_is_in_the_picture_of_its_own_event():
    reader = dropped(*sorted((OUTAGES / "removed-35").iterdir()))
    reader.use("All events")

    reader.use("n1 is removed from the cluster")

    assert "n1 is down." in reader.view.text


def test_a_step_without_an_event_of_its_own_gives_the_picture_its_sentence():
    reader = dropped(*sorted((OUTAGES / "frozen-35").iterdir()))

    reader.use(texts(reader, "proof")[0])

    assert texts(reader, "sentence")[0].startswith("n2 stops sending heartbeats.")
    assert "n2 stops sending heartbeats." in texts(reader, "event")[0]


def test_only_a_click_on_a_step_scrolls_to_the_picture():
    reader = dropped(*LOGS)
    assert not any("data-reveal" in it.attributes for it in reader.view.walk())

    reader.use("n2 leads term 8.")

    assert any("data-reveal" in it.attributes for it in reader.view.walk())


@pytest.mark.parametrize(("name", "label"), [("5b6620c8d9ee1f04", "5b6"), ("5b6620c8d9ee1f04+", "5b+")])
def test_the_label_of_a_long_id_is_its_start(name, label):
    assert short_name(name) == label


@pytest.mark.parametrize(
    ("name", "label"),
    [("10.9.2.16:8300", ".16"), ("10.0.30.9", ".9"), ("10.0.0.116", "116"), ("127.0.0.1:7002", ":02")],
)
def test_the_label_of_an_address_is_its_end(name, label):
    assert short_name(name) == label


@pytest.mark.parametrize(
    ("names", "labels"),
    [
        ("127.0.0.1:12380 127.0.0.1:22380 127.0.0.1:32380", ":12 :22 :32"),
        ("127.0.0.1:11000 127.0.0.1:12000", ":11 :12"),
        ("127.0.0.1:50051 127.0.0.1:50052", ":51 :52"),
        ("10.0.1.10 10.0.2.10 10.0.2.11:8300", "110 210 211"),
        ("10.0.1.5 10.0.2.5", "1.5 2.5"),
        ("10.7.0.3:8300 10.7.1.3:8300", "0.3 1.3"),
    ],
)
def test_the_usual_addresses_of_a_cluster_get_different_labels(names, labels):
    assert [short_name(name) for name in names.split()] == labels.split()


def test_the_list_of_events_shows_the_hour():
    assert {it.count(":") for it in texts(dropped(*LOGS), "time")} == {2}


def test_a_crash_that_another_node_logs_gives_the_picture_its_sentence():
    reader = dropped(*sorted((OUTAGES / "killeach-34").iterdir()))

    reader.use("n4 loses contact with leader n5 (case 2 of 4).")

    assert texts(reader, "sentence")[0].startswith("n4 loses contact with leader n5 (case 2 of 4).")
    assert "unexpected EOF" in texts(reader, "raw")[0]


@pytest.mark.parametrize(("count", "notes"), [(15, []), (17, ["2 more nodes aren't shown"])])
def test_the_time_scale_counts_the_nodes_that_it_does_not_show(count, notes):
    timeline = open_traces([str(LOGS[0])]).timeline

    view = TimeScale(Browser(), timeline, {f"n{it}": True for it in range(count)}, []).view((), 0, print)

    assert [it.text for it in view.walk() if it.tag == "span" and "more node" in it.text] == notes


def etcd_file(folder, *messages):
    path = folder / "n1.log"
    lines = (
        {"level": "info", "ts": f"2026-03-09T02:14:{at:02}.000Z", "caller": "raft/raft.go:1", "msg": it}
        for at, it in messages
    )
    path.write_text("".join(json.dumps(it, separators=(",", ":")) + "\n" for it in lines))
    return path


@pytest.mark.parametrize(
    ("lost", "words", "bars"),
    [("a" * 16, "a is the last known leader. Its term is 411.", 1), ("c" * 16, "a is not known. Its term is 411.", 0)],
)
def test_a_node_is_no_follower_just_because_its_file_begins_after_the_election(tmp_path, lost, words, bars):
    node, other = "a" * 16, "b" * 16
    path = etcd_file(
        tmp_path,
        (1, f"{node} [term: 411] received a MsgAppResp message with higher term from {other} [term: 413]"),
        (2, f"{node} became follower at term 413"),
        (2, f"raft.node: {node} lost leader {lost} at term 413"),
    )
    reader = dropped(path)
    reader.use("All events")

    reader.use(next(it for it in texts(reader, "event") if "receives" in it))

    assert words in " ".join(texts(reader, "unseen"))
    assert len(texts(reader, "is-leads")) == 2 * bars  # The legend has the second one.


def test_a_write_that_begins_before_the_first_line_has_its_pin(tmp_path):
    line = '{"level":"warn","ts":"2024-05-01T10:00:0%dZ","msg":"slow fdatasync","took":"3s","local-member-id":"a"}\n'
    (tmp_path / "a.log").write_text(line % 5 + line % 9)

    assert sorted(texts(dropped(tmp_path / "a.log"), "pin")) == ["1", "2"]


@pytest.mark.parametrize(("length_us", "is_listed"), [(1_000, False), (5_000_000, True)])
def test_the_legend_lists_an_old_leader_only_if_its_bar_is_wide_enough_to_see(length_us, is_listed):
    timeline = open_traces([str(LOGS[0])]).timeline
    old = Period("old", "n1", timeline.end_us - length_us, timeline.end_us, 2)

    view = TimeScale(Browser(), timeline, {"n1": True}, [old]).view((), 0, print)

    assert ("old leader" in view.text) == is_listed


def test_the_time_scale_marks_the_time_without_a_leader_during_the_shutdown():
    reader = dropped(*LOGS)

    assert texts(reader, "is-shutdown") == ["no known leader during the shutdown"] * 2  # the area and its legend
    assert texts(reader, "is-gap") == ["no leader"] * 2


def test_the_legend_has_the_colour_of_a_lost_election():
    timeline = open_traces([str(LOGS[0])]).timeline
    lost = Period("lost", "n1", timeline.end_us, timeline.end_us, 412)

    view = TimeScale(Browser(), timeline, {"n1": True}, [lost]).view((), 0, print)

    circle, legend = (it.attributes["style"] for it in view.walk() if it.attributes.get("class") == "is-lost")
    assert circle.startswith(legend)


def test_on_the_time_scale_only_a_step_is_a_circle_with_a_number():
    timeline = open_traces([str(LOGS[0])]).timeline
    lost = Period("lost", "n1", timeline.end_us, timeline.end_us, 7)
    step = ProofStep("n1 asks for votes.", 1, timeline.end_us, "", "n1.log", 1)

    view = TimeScale(Browser(), timeline, {"n1": True}, [lost]).view([step], 0, print)

    assert [it.text for it in view.walk() if it.tag == "text" and it.text.isdigit()] == ["1"]
    assert len([it for it in view.walk() if it.tag == "circle"]) == 1
    assert "step of the diagnosis" in view.text


def test_why_says_that_a_fatal_error_ends_a_running_node():
    reader = dropped(*sorted((OUTAGES / "waltwo-35").glob("*.gz")))

    assert "This error stops" in reader.view.text


@pytest.mark.parametrize("new", [LOGS[2:], LOGS])
def test_a_drop_adds_files_of_the_open_cluster_and_offers_to_open_them_alone(new):
    reader = dropped(*LOGS[:2])

    reader.use(DROP, "files", [str(it) for it in new])

    assert texts(reader, "file-names") == texts(dropped(*LOGS), "file-names")
    assert "all files together" in texts(reader, "dropped")[0]
    reader.use("Open only the new files")
    assert reader.view.text == dropped(*new).view.text


@pytest.mark.parametrize("old", ["wipe-34", "wipenew-35"])
def test_a_drop_replaces_files_of_another_cluster_and_offers_to_open_all(old):
    reader = dropped(OUTAGES / old / "n1.log.gz")

    reader.use(DROP, "files", [str(LOGS[2])])

    assert texts(reader, "main") == texts(dropped(LOGS[2]), "main")
    assert "closed the earlier files" in texts(reader, "dropped")[0]
    reader.use("Yes, add them again")
    assert reader.view.text == dropped(OUTAGES / old / "n1.log.gz", LOGS[2]).view.text


def test_a_voter_that_never_started_is_in_the_picture_the_table_and_the_reasons():
    reader = dropped(*sorted((OUTAGES / "addstop-35").iterdir()))
    new = re.search(r"A new voter gets the ID #?(\w+)", " ".join(texts(reader, "proof")))[1]

    reader.use("steps down: it reaches at most")

    assert new in texts(reader, "picture")[0]
    assert f"no sign that #{new}" in texts(reader, "panel")[0]
    assert f"If there is still no leader and #{new} isn't running" in texts(reader, "aside")[0]
    reader.use("Nodes")
    assert new in texts(reader, "tr")[0]


def test_an_action_that_replaces_another_starts_with_otherwise():
    reader = dropped(*sorted((OUTAGES / "torn-35").glob("n*")))

    assert "3b. The data of n1 and n2 seems to be damaged or missing" in texts(reader, "aside")[0]


def test_the_list_has_no_lost_message_without_a_log_line():
    reader = dropped(*sorted((OUTAGES / "addstop-35").iterdir()))
    reader.use("steps down: it reaches at most")

    reader.use("All events")

    assert not any("is lost" in it for it in texts(reader, "event"))


def test_why_shows_each_step_with_its_own_line():
    reader = dropped(*sorted((OUTAGES / "forcenew-35").glob("n*")))
    steps = [it for it in texts(reader, "event") if "n3 gets a signal, and starts to shut down." in it]

    assert [it.split()[-1] for it in steps] == ["n3.log.gz:83"]


def test_the_picture_shows_each_removed_node_that_a_line_names():
    reader = dropped(*sorted((OUTAGES / "forcenew-35").glob("n*")))
    reader.use("All events")

    reader.use("Find a text or a time", "enter", "from removed member")
    reader.wait()

    assert "1d8ea38984f3624d" in texts(reader, "blockquote")[0]
    assert "1d8ea38984f3624d is n2's ID." in texts(reader, "card")[-1]
    assert "not in n3's cluster" in "".join(texts(reader, "unseen"))


def test_the_search_text_is_highlighted_in_the_sentence_the_list_and_the_log_line():
    reader = dropped(*(OUTAGES / "disk-35").iterdir())
    reader.use("All events")

    reader.use("Find a text or a time", "enter", "LEADER ")
    reader.wait()

    for name in ("sentence", "panel", "raw"):
        part = next(it for it in reader.view.walk() if it.attributes.get("class") == name)
        assert {it.text for it in part.walk() if it.tag == "mark"} == {"leader"}


def test_a_name_with_a_plus_is_not_explained_before_it_appears():
    assert "n3 (new ID)" not in dropped(*(OUTAGES / "cid-35").glob("*.gz")).view.text


def test_the_table_of_nodes_gives_each_long_id_its_own_row():
    reader = dropped(*LOGS)

    reader.use("Nodes")

    assert sorted(len(re.findall("[0-9a-f]{15,16}", it)) for it in texts(reader, "tr"))[-3:] == [1, 1, 1]
    assert not texts(reader, "wbr")


def test_added_files_of_another_cluster_give_no_common_outage(tmp_path):
    write_logs("1 a leads 2; 2 b follows a 2; 30 c leads 7; 31 d follows c 7", tmp_path / "logs")
    first, *others = sorted((tmp_path / "logs").iterdir(), reverse=True)
    reader = dropped(first)

    reader.use("Add a log file", "files", [str(it) for it in others])

    assert "These files seem to be from different clusters." in reader.view.text
    assert sorted(texts(reader, "file-names")) == ["b.loga.log", "d.logc.log"]


def test_each_command_of_the_advice_is_visible():
    reader = dropped(*sorted((OUTAGES / "db-34").iterdir()))

    assert len(texts(reader, "pre")) > 1
    assert not texts(reader, "details")


def test_a_snapshot_is_not_drawn_or_listed_as_the_whole_log_if_the_files_show_no_entries(tmp_path):
    lines = [
        {"msg": "a became leader at term 2", "logger": "raft"},
        {"msg": "saved snapshot", "snapshot-index": 33},
        {"msg": "boom", "level": "fatal"},
    ]
    rows = (
        {"level": "info", "ts": f"2024-05-01T10:00:0{at}Z", "local-member-id": "a", **it} for at, it in enumerate(lines)
    )
    (tmp_path / "a.log").write_text("".join(json.dumps(it, separators=(",", ":")) + "\n" for it in rows))

    reader = dropped(tmp_path / "a.log")
    reader.use("Nodes")

    assert "snapshot up to33" in reader.view.text
    assert not re.search("1–33|stripes|snapshot replaces|newest first|last entry is 33", reader.view.text)
    timeline = open_traces([str(tmp_path / "a.log")]).timeline
    assert not Moments(timeline).scene(timeline.postings("SnapshotTaken")[0], "").after.has_logs


def test_if_the_text_does_not_know_the_last_leader_the_legend_does_not_know_it_either(tmp_path):
    write_logs("healthy; 10 a sees-term b 3; 12 b connects c", tmp_path / "logs")

    reader = dropped(*sorted((tmp_path / "logs").iterdir()))

    assert "can't tell whether the cluster has a leader" in reader.view.text
    assert set(texts(reader, "is-gap")) == {"no known leader"}


@pytest.mark.parametrize(("terms", "places"), [((7, 8, 9), (0, 3, 90)), ((98, 99, 100), (0, 40, 90))])
def test_all_lost_elections_have_the_same_size(terms, places):
    timeline = open_traces([str(LOGS[0])]).timeline
    times = [timeline.end_us - (timeline.end_us - timeline.time_of(0)) * it // 200 for it in places]
    lost = [Period("lost", "n1", at_us, at_us, term) for at_us, term in zip(times, terms, strict=True)]

    view = TimeScale(Browser(), timeline, {"n1": True}, lost).view((), 0, print)

    assert len({_sides(it)[1] - _sides(it)[0] for it in view.walk() if it.tag == "polygon"}) == 1
    assert not {it.text for it in view.walk() if it.tag == "text"} & set(map(str, terms))
    assert "tried to become the leader (the colour changes with each term)" in view.text


def test_the_legend_explains_white_circles_beside_coloured_ones():
    assert "but logged no new term" in texts(dropped(*sorted((OUTAGES / "latency-35").iterdir())), "legend")[0]


def test_a_step_that_explains_a_warning_is_the_title_of_the_picture():
    reader = dropped(*sorted((OUTAGES / "exp-35").iterdir()))

    assert texts(reader, "sentence")[0].startswith("n2 refuses n3's certificate")


def test_the_line_of_a_node_with_a_new_id_begins_when_it_is_added(tmp_path):
    n1, n2, n3 = sorted((OUTAGES / "forcegrown-35").glob("*.gz"))
    lines = gzip.decompress(n2.read_bytes()).splitlines(keepends=True)
    last_start = max(at for at, it in enumerate(lines) if b'"Running: "' in it)
    (tmp_path / "old.log").write_bytes(b"".join(lines[:last_start]))  # In one file, both IDs would share a row.
    (tmp_path / "new.log").write_bytes(b"".join(lines[last_start:]))

    reader = dropped(n1, n3, *sorted(tmp_path.iterdir()))

    scale = next(it for it in reader.view.walk() if "time-scale" in it.attributes.get("class", ""))
    lines = (re.fullmatch(r"M(\d+) \d+H\d+", it.attributes.get("d", "")) for it in scale.walk())
    *old, new = sorted(int(it[1]) for it in lines if it)
    assert old[-1] - old[0] < 20
    assert new > old[0] + 200


def test_no_leader_stops_where_a_silent_leader_loses_its_majority(tmp_path):
    write_logs(f"healthy; {HUNG}", tmp_path / "logs")
    opened = open_traces([str(tmp_path / "logs")])
    cursor = RunView(Mock(width=1400, theme=DARK), opened, lambda file, line: "", "").cursor

    added = cursor.scans.workbench.breakpoints.add("no leader")
    while cursor.is_busy:
        cursor.work()

    times = [opened.timeline.time_of(it) for it in range(len(opened.timeline)) if added.track.has(it)]
    assert times[-1] % 60_000_000 == 14_000_000


def test_the_picture_shows_the_last_entry_that_the_selected_line_names(tmp_path):
    write_logs("healthy; 20 abc starts 2; 21 b leads 3", tmp_path / "logs")

    reader = dropped(*(tmp_path / "logs").iterdir())

    assert "lastindex: 2" in texts(reader, "raw")[0]
    assert "Its term is 2. Its last entry is 2" in texts(reader, "stepper")[0]
    assert "leader (the colour changes with each term)" in texts(reader, "legend")[0]


def test_a_node_without_a_name_has_one_name_in_both_pictures(tmp_path):
    (tmp_path / "a.log").write_text(
        "2026-03-09T02:14:00Z [WARN] raft: failed to contact quorum of nodes, stepping down\n"
    )

    reader = dropped(tmp_path / "a.log")

    assert "unnamed-1" in texts(reader, "time-scale")[0]
    assert "The circle U1 is unnamed-1, the node that wrote a.log." in texts(reader, "stepper")[0]
    assert "in a.log, so it calls this node unnamed-1." in texts(reader, "effect")[0]
    assert "unnamed-1 steps down" in texts(reader, "finding")[0]
    assert "node in a.log" not in reader.view.text


def test_a_removed_voter_that_caused_the_outage_is_drawn():
    reader = dropped(*sorted((OUTAGES / "addlate-35").glob("*.gz")))

    assert "#3d5" in texts(reader, "text")
    assert "3d5" in texts(reader, "picture")[0]


def test_a_node_without_a_name_has_one_short_name_but_a_command_has_its_whole_id():
    reader = outage("addlate-35")

    assert "#3d5" in texts(reader, "abbr")
    assert "3d58" not in "".join(texts(reader, "h1") + texts(reader, "proof") + texts(reader, "event"))
    assert abbreviated(command("remove abc1"), {"abc1": "a"}).text == "remove abc1Copy"


def test_nodes_keep_their_whole_names_if_the_short_names_are_equal():
    nodes = {"5b6620c8d9ee1f04", "5b6720c8d9ee1f04", "127.0.0.1:1", "127.0.0.1:2", "10.9.0.9:8300", "n1"}

    assert run._short_names(nodes) == {"10.9.0.9:8300": "10.9.0.9"}


def test_only_advice_with_several_actions_has_numbers():
    actions = Action("A."), Action("B."), Action("C.", is_fallback=True)

    assert _advice(*actions).text == "1. Do this firstA.2a. B. 2b. C. "
    assert _advice(actions[0]).text == "Do this firstA."


def test_the_page_says_which_node_has_another_name_in_the_picture():
    reader = dropped(*sorted((OUTAGES / "token-35").glob("*.gz")))

    assert re.search(r"n[23] \(new ID\)", reader.view.text)


def test_files_with_the_same_name_keep_their_folders(tmp_path):
    for folder, log in zip("abc", LOGS, strict=True):
        (tmp_path / folder).mkdir()
        (tmp_path / folder / "etcd.log.gz").write_bytes(log.read_bytes())

    assert re.search(r"\b[abc]/etcd.log.gz:\d", dropped(*sorted(tmp_path.glob("*/*"))).view.text)


def test_a_risk_comes_before_the_button_that_copies_the_command():
    reader = dropped(*sorted((OUTAGES / "addstop-35").iterdir()))

    assert re.search(r"Risk:.*not in DB.*-urls PEER_URL\s*Copy", texts(reader, "aside")[0], re.S)


def test_the_steps_name_the_files_in_an_archive(tmp_path):
    for log in LOGS:
        (folder := tmp_path / "logs" / log.name[:2]).mkdir(parents=True)
        shutil.copy(log, folder / "etcd.log.gz")
    archive = shutil.make_archive(str(tmp_path / "logs"), "gztar", tmp_path, "logs")

    places = texts(dropped(Path(archive)), "cite")

    assert places == [it.replace(".log", "/etcd.log") for it in texts(dropped(*LOGS), "cite")]


ADDED = "healthy; 10 abc voters 10 11 12 13"


@pytest.mark.parametrize(
    ("outage", "node", "begins", "unknown"),
    [
        (f"{ADDED}; 40 d starts 0; 41 d follows a 2", "d", 10, [(10, 40)]),
        (f"{ADDED}; 11 d starts 0; 41 d follows a 2", "d", 11, []),
        (f"{ADDED}; 40 a is-refused d", "d", 10, []),
        ("0 ab voters 10 11 12; 1 a leads 2; 1 b follows a 2; 30 c follows a 2", "c", 0, [(0, 30)]),
        ("healthy; 20 a loses a 2; 21 b leads 3; 21 a follows b 3; 40 a connects b", "c", 0, [(1, 40)]),
        ("healthy; 40 a connects b", "c", 0, []),
    ],
)
def test_a_node_is_drawn_as_running_only_while_its_file_shows_it(tmp_path, outage, node, begins, unknown):
    write_logs(outage, tmp_path / "logs")
    timeline = open_traces([str(tmp_path / "logs")]).timeline
    zero_us = timeline.time_of(0)

    begins_us, times = lifetimes(history_of(timeline), timeline)

    assert (begins_us.get(node, zero_us) - zero_us) / 1e6 == begins
    assert [((it.from_us - zero_us) / 1e6, (it.to_us - zero_us) / 1e6) for it in times if it.node == node] == unknown


def test_a_voter_that_starts_later_is_already_in_the_table(tmp_path):
    write_logs(f"{ADDED}; 12 b stops; 13 a gives-up 2; 40 d starts 0; 41 d connects a", tmp_path / "logs")
    reader = dropped(*sorted((tmp_path / "logs").iterdir()))

    reader.use("Nodes")

    assert "d" in texts(reader, "th")
    assert "not known: the node logs nothing about Raft" in texts(reader, "is-unknown")


def test_a_risk_without_a_command_is_bold_too():
    reader = dropped(*sorted((OUTAGES / "forcenew-35").iterdir()))

    assert any(it.startswith("Risk: you give up one cluster") for it in texts(reader, "b"))


def test_the_page_opens_at_a_step_whose_picture_has_nodes(tmp_path):
    write_logs("0 a boots; 0 a beats 3000ms; 1 a starts 0; 2 a leads 2; 3 c asks 3", tmp_path / "logs")

    reader = dropped(*(tmp_path / "logs").iterdir())

    assert "heartbeat =" not in texts(reader, "sentence")[0]


def test_no_text_on_the_page_has_a_name_with_a_plus():
    reader = dropped(*(OUTAGES / "restore-35").glob("*.gz"))

    for panel in ("Why?", "All events", "Nodes"):
        reader.use(panel)
        assert "n3+" not in reader.view.text


def test_a_node_with_a_new_id_is_not_drawn_before_its_start():
    picture = texts(dropped(*(OUTAGES / "restore-35").glob("*.gz")), "picture")[0]

    assert "n3 (restored)" in picture
    assert "n1 (restored)" not in picture


def test_a_refused_pre_vote_is_not_called_an_election(tmp_path):
    write_logs("healthy; 20 a ignores c; 21 a ignores c; 22 a ignores c", tmp_path / "logs")

    assert "if an election began (PreVote)" in texts(dropped(*(tmp_path / "logs").iterdir()), "sentence")[0]


def test_a_step_before_the_first_state_shows_its_node(tmp_path):
    write_logs("0 a boots; 0 a beats 3000ms; 1 a starts 0; 2 a leads 2; 3 c asks 3", tmp_path / "logs")
    reader = dropped(*(tmp_path / "logs").iterdir())

    reader.use("starts with a heartbeat interval")
    reader.use("Nodes")

    assert "There is no node yet." not in reader.view.text


def test_the_picture_of_two_clusters_shows_each_node_once():
    reader = dropped(*sorted((OUTAGES / "cid-35").glob("*.gz")))

    reader.use("Nodes")

    assert texts(reader, "th")[:4] == ["", "n1", "n2", "n3"]
    assert "the same node twice" not in reader.view.text


def test_a_leader_without_a_log_file_has_a_row_even_if_the_voters_are_unknown(tmp_path):
    write_logs("1 a leads 2; 20 a is-slow 3s; 20.5 a is-asked b 3; 20.6 a follows b 3", tmp_path / "logs")

    assert len(texts(dropped(tmp_path / "logs" / "a.log"), "no-file")) == 1


def outage(name):
    return dropped(*sorted((OUTAGES / name).iterdir()))


def node_row(reader, field):
    reader.use("Nodes")
    rows = (
        [cell.text for cell in row.walk() if cell.tag in ("th", "td")] for row in reader.view.walk() if row.tag == "tr"
    )
    return next(it[1:] for it in rows if it[0] == field)


def test_a_process_with_a_copy_of_the_data_does_not_change_the_state_of_the_owner():
    timeline = open_traces([str(OUTAGES / "copy-34")]).timeline

    stops = [it for it in periods(history_of(timeline), (), timeline.end_us) if it.kind in ("stopped", "crashed")]

    assert [(it.node, it.kind) for it in stops] == [("e2", "stopped"), ("e2", "crashed")]
    assert {timeline.event(it).node for it in timeline.postings("NodeCrashed")} == {"e2"}


def test_the_commit_index_of_a_real_node_does_not_fall_to_0_when_it_stops():
    reader = outage("removedown-35")
    reader.use("e1 was removed, so the cluster refused it at its restart.")

    assert node_row(reader, "status")[0].endswith("down")
    assert not any(it.startswith("commit index10 0") for it in texts(reader, "tr"))


def test_a_removed_node_is_not_described_as_a_learner():
    reader = outage("removedown-35")
    reader.use("e1 was removed, so the cluster refused it at its restart.")
    reader.use("e1 restarts with its old data.")

    assert "e1 is not a voter." in reader.view.text
    assert node_row(reader, "voted for")[0].endswith("unknown")


def test_a_lost_majority_comes_before_the_trouble_of_a_node_that_it_does_not_need():
    reader = outage("removedown-35")

    assert texts(reader, "h2") == ["Start e3, unless you know that its data is damaged or missing."]
    assert texts(reader, "urgent") == ["At the end of these files, nobody can write: e3 is down."]


def test_the_steps_for_the_whole_cluster_are_not_repeated_for_each_node():
    advice = texts(outage("twodamaged-34"), "aside")[0]

    assert "on the machines of e2 and e3. If it shows disk errors" in advice
    assert "Do this step for" not in advice


def test_the_picture_shows_the_last_entry_of_a_voter_if_the_quoted_line_has_it():
    reader = outage("oneway-35")

    reader.use("sees no need for a new leader")

    assert "94b23c89c587884c [logterm: 2, index: 8, vote" in texts(reader, "blockquote")[0]
    assert "n1 is the last known leader. Its term is 2. Its last entry is 8 (term 2)." in texts(reader, "card")[-1]


def test_a_search_for_a_time_goes_to_the_first_event_of_that_second():
    reader = outage("removedown-35")
    reader.use("All events")

    reader.use("Find a text or a time", "enter", "23:37:59")

    assert texts(reader, "caption")[0].count("23:37:59.") == 1


@pytest.mark.parametrize(("name", "error"), [("b.zip", "can't unpack this file"), ("empty", "This folder is empty.")])
def test_an_unreadable_drop_keeps_the_open_diagnosis(tmp_path, name, error):
    (tmp_path / "b.zip").write_bytes(b"PK\x03\x04\0")
    (tmp_path / "empty").mkdir()
    reader = dropped(*LOGS)
    reader.use("n2 leads term 8.")
    before = texts(reader, "main"), texts(reader, "header")

    reader.use(DROP, "files", [str(tmp_path / name)])

    assert (texts(reader, "main"), texts(reader, "header")) == before
    assert error in texts(reader, "dropped")[0]
    assert "still shows the earlier files" in texts(reader, "dropped")[0]
    assert "closed the earlier files" not in reader.view.text


def test_you_can_add_the_readable_files_of_a_drop(tmp_path):
    (tmp_path / "notes").write_text("hello")
    reader = dropped(*LOGS[:2])

    reader.use(DROP, "files", [str(LOGS[2]), str(tmp_path / "notes")])

    assert texts(reader, "file-names") == texts(dropped(*LOGS), "file-names")
    assert "left out each file that it can't read: notes." in texts(reader, "dropped")[0]


def test_a_stray_file_in_a_drop_does_not_keep_the_old_diagnosis(tmp_path):
    (tmp_path / "truth.txt").write_text("hello")
    reader = dropped(OUTAGES / "disc-35" / "n1.log.gz")

    reader.use(DROP, "files", [*map(str, LOGS), str(tmp_path / "truth.txt")])

    assert texts(reader, "h1") == [HEADLINE]
    assert "truth.txt" in texts(reader, "dropped")[0]


def test_the_description_of_a_bar_says_what_it_counts():
    reader = Reader("#/debug/example")
    reader.use("n2 leads term 8.")

    reader.use("Previous event")

    assert any(re.fullmatch(r"n\d: \d of 3 votes", it) for it in texts(reader, "li"))


@pytest.mark.parametrize(("verb", "role"), [("pre-asks 2", "pre-candidate"), ("asks 2", "candidate")])
def test_the_picture_shows_a_node_that_asks_for_votes_while_others_have_a_leader(tmp_path, verb, role):
    write_logs(f"healthy; 5 a leads 3; 5 b follows a 3; 10 c {verb}; 20 a warns hello", tmp_path / "logs")
    reader = dropped(*sorted((tmp_path / "logs").iterdir()))
    reader.use("All events")

    reader.use(next(it for it in texts(reader, "event") if "hello" in it))

    assert f"c is a {role}." in texts(reader, "unseen")[-1]
    assert ("marks a pre-candidate" in reader.view.text) == (role == "pre-candidate")


def test_a_quotation_in_the_advice_is_no_block_so_its_full_stop_stays_on_the_line():
    css = (Path(files.__file__).parents[2] / "static" / "debug.css").read_text("utf-8")
    advice = _advice(Action("n2 logs `no files`.", "", "Set `--pre-vote`."))

    assert "aside code {" not in css
    assert [it.text for it in advice.walk() if it.attributes.get("class") == "flag"] == ["--pre-vote."]


def test_the_table_of_nodes_says_that_an_id_comes_from_the_member_list():
    reader = dropped(*sorted((OUTAGES / "copykill-34").iterdir()))

    reader.use("Nodes")

    assert "ID in the member list" in reader.view.text


@pytest.mark.parametrize(("outage", "warns"), [("copyvote-34", True), ("addkill-34", False)])
def test_the_debugger_warns_of_wrong_names_if_a_process_has_the_id_of_another_node(outage, warns):
    reader = dropped(*sorted((OUTAGES / outage).iterdir()))

    assert ("under the name of the wrong node" in reader.view.text) is warns


def test_the_advice_for_another_finding_points_to_the_main_finding():
    reader = dropped(*sorted((OUTAGES / "addkill-34").iterdir()))

    reader.use("n1 probably crashed or was killed.")

    assert "Do this first" not in reader.view.text
    assert texts(reader, "also")[0].startswith("Main finding")
    reader.use("First follow the advice for the main finding.")
    assert "Do this first" in reader.view.text


def test_a_repair_that_must_come_first_does_not_point_back_to_the_main_finding():
    reader = dropped(*sorted((OUTAGES.parent / "port-and-database").iterdir()))

    reader.use("An attempt to start n3 failed: 127.0.0.1:27343 was already in use.")

    assert "First follow the advice" not in reader.view.text


def test_another_finding_has_no_number_without_its_text():
    reader = dropped(*sorted((OUTAGES / "bridge-34").iterdir()))

    reader.use("n2 started elections although the cluster had a leader.")

    assert texts(reader, "h2")[0].startswith("1. Turn on PreVote on all nodes.")


def test_the_first_picture_has_its_log_line_and_explains_the_red_cross():
    reader = dropped(*sorted((OUTAGES / "emptymajority-35").iterdir()))

    assert texts(reader, "blockquote")[0].startswith("n1.log")
    assert "A red cross marks" in texts(reader, "card")[-1]


@pytest.mark.parametrize("name", ["copykill-34", "emptymajority-35", "torn-35"])
def test_a_quotation_has_only_the_words_of_its_line(name):
    place, words = texts(outage(name), "blockquote")[0].split(" ", 1)
    file, number = place.split(":")

    assert words.removeprefix("… ") in line_of(str(OUTAGES / name / file), int(number), is_trusted=True)


def test_a_line_of_a_log_file_is_a_quotation_under_a_plain_title():
    reader = dropped(*sorted((OUTAGES / "copykill-34").glob("*.gz")))

    assert texts(reader, "sentence")[0].startswith("The process at n3's address has the ID of")
    assert "ID mismatch" in texts(reader, "blockquote")[0]
    reader.use("All events")
    assert any("logs a warning. ignored streaming request" in it for it in texts(reader, "event"))


@pytest.mark.parametrize(
    ("first", "last", "words"),
    [
        (
            "2024-05-01T01:59:00+02:00",
            "2024-05-01T02:01:00+02:00",
            "2024-04-30 to 2024-05-01 · times in UTC",
        ),
        (
            "2024-05-01T10:00:00",
            "2024-05-01T10:00:09",
            "2024-05-01 · time zone unknown",
        ),
    ],
)
def test_the_header_has_the_date_and_the_time_zone(tmp_path, first, last, words):
    line = '{"level":"info","ts":"%s","msg":"a1 became leader at term %d"}\n'
    (tmp_path / "a.log").write_text(line % (first, 2) + line % (last, 3))

    assert f"a.log{words}Add a log file" in texts(dropped(tmp_path / "a.log"), "header")[0]


def test_a_search_skips_a_hidden_note_that_has_the_same_line():
    reader = dropped(*sorted((OUTAGES / "copyrun-34").iterdir()))
    reader.use("All events")

    reader.use("Find a text or a time", "enter", "panic")
    reader.wait()

    assert texts(reader, "sentence") == ["A process of n2 stops with an error."]


def test_the_page_explains_a_short_id_and_the_number_of_votes():
    reader = dropped(OUTAGES / "addghost-34" / "n1.log.gz")

    assert "98f means 98fe54c5cd3f474" in texts(reader, "remarks")[0]
    assert "A candidate needs 3 of the 4 possible votes." in reader.view.text


def test_a_note_explains_the_stripes_that_replace_the_bar_of_a_snapshot():
    def note(columns):
        return picture_notes.snapshot_note(Mock(rows=[Mock(snapshot=42, log=())], columns=columns)).text

    assert "bar at the start of a log is a snapshot" in note((41, 42, 43))
    assert "bar" not in note((43, 44, 45))
    assert "stripes at the left" not in note((41, 42, 43))
    assert "stripes at the left of a log mark everything before index 43" in note((43, 44, 45))


def test_a_short_id_does_not_look_like_a_number():
    short = run._short_names({"4587a0c8d9ee1f04", "5b6620c8d9ee1f04", "6587001234ee1f04"})

    assert sorted(short.values()) == ["#458", "#5b6", "#658"]


def test_a_note_explains_the_message_in_a_log_line():
    reader = dropped(*LOGS)
    reader.use("n2 leads term 8.")
    assert "asks for a vote with" not in reader.view.text

    reader.use("All events")
    reader.use("Find a text or a time", "enter", "sent MsgVote request")
    while reader.host.page.is_moving():
        reader.host.page.tick(1)
    reader.use("Why?")

    assert "A candidate asks for a vote with MsgVote." in reader.view.text


def test_the_banner_says_that_the_trouble_is_over_before_a_shutdown():
    assert "The trouble seems to have ended before the shutdown." in texts(dropped(*LOGS), "ending")[0]


def test_the_page_says_that_a_reload_closes_the_files():
    def asks(reader):
        return any("data-has-files" in it.attributes for it in reader.view.walk())

    assert "After a reload" in Reader("#/debug").view.text
    assert asks(dropped(*LOGS))
    assert not asks(Reader("#/debug/example"))


@pytest.mark.parametrize(
    ("old", "new"),
    [
        ("1 a follows {0} 411; 9 a follows {0} 413", "5 b follows {0} 13"),
        ("1 a follows {0} 2; 9 a stops", "5 a follows {0} 2; 20 a follows {0} 3"),
    ],
    ids=["other terms at the same time", "another file of an open node"],
)
def test_a_drop_does_not_add_a_file_that_does_not_fit(old, new, tmp_path):
    for name, script in ("old", old), ("new", new):
        write_logs(script.format("3c1f0a9be2d47715"), tmp_path / name)
    reader = dropped(tmp_path / "old" / "a.log")

    reader.use(DROP, "files", [str(tmp_path / "new" / f"{new.split()[1]}.log")])

    assert "closed the earlier files" in texts(reader, "dropped")[0]


@pytest.mark.parametrize("count", [1, 3])
def test_a_longer_copy_of_a_file_replaces_the_open_copy(tmp_path, count):
    for log in LOGS:
        (tmp_path / log.stem).write_bytes(b"".join(gzip.decompress(log.read_bytes()).splitlines(True)[:-5]))
    reader = dropped(*sorted(tmp_path.iterdir()))

    reader.use(DROP, "files", [str(it) for it in LOGS[:count]])

    assert texts(reader, "file-names")[0].count("n1.log") == 1
    assert ("So raftlab shows only the new files" in texts(reader, "dropped")[0]) == (count == 3)


def test_a_click_on_a_step_shows_its_line_beside_the_picture():
    reader = dropped(*LOGS)

    reader.use("n2 leads term 8.")

    assert re.match("n2.log.gz:187 .*became leader at term 8", texts(reader, "blockquote")[0])


def test_the_time_scale_says_how_much_time_it_hides(tmp_path):
    write_logs("healthy; 10 c stops; 12 c starts 2; 200 a connects b", tmp_path / "logs")
    reader = dropped(*sorted((tmp_path / "logs").iterdir()))

    assert re.search(r"3 min \d+ s not shown →", texts(reader, "time-scale")[0])
    reader.use("Show all")
    assert "not shown" not in texts(reader, "time-scale")[0]


@pytest.mark.parametrize(("name", "is_stopped"), [("patch-35", True), ("waltwo-35", False)])
def test_only_a_crash_gets_a_red_cross_in_the_picture(name, is_stopped):
    reader = dropped(*sorted((OUTAGES / name).glob("n*")))

    assert ("A grey square" in reader.view.text) == is_stopped


CONSUL = [
    "2026/03/09 02:14:SS [WARN] raft: Failed to contact 10.7.1.3:8300 in 900ms",
    "2026/03/09 02:14:SS [ERR] raft: peer 10.7.1.3:8300 has newer term, stopping replication",
    "2026/03/09 02:14:SS [INFO] raft: Node at 10.7.2.3:8300 [Follower] entering Follower state",
]


def dropped_lines(folder, lines):
    of_lines(folder, lines)
    return dropped(folder / "n1.log")


def test_a_line_that_only_a_leader_writes_gives_the_node_a_bar_and_a_role(tmp_path):
    reader = dropped_lines(tmp_path, CONSUL)

    assert "leader" in texts(reader, "is-leads")
    reader.use("can't reach")
    assert "role not known" not in reader.view.text


def test_a_note_explains_the_short_name_in_the_picture(tmp_path):
    assert "In the picture, 2.3 means 10.7.2.3." in dropped_lines(tmp_path, CONSUL).view.text
    assert "In the picture," not in dropped(*LOGS).view.text


def test_the_page_opens_in_the_group_that_the_picture_shows_and_names_this_group(tmp_path):
    vote = RABBIT + "granting vote for {q,'rabbit@b'} with last indexterm {7,2} for term 4 previous term was 3"
    reader = dropped_lines(tmp_path, [vote] * 3)
    assert texts(reader, "sentence") == ["unnamed-1 votes for rabbit@b in term 4."]

    reader.use("In queue 'q00'")

    assert texts(reader, "sentence")[0].startswith("In queue 'q00'")
    assert "The picture shows only one Raft group: queue 'q02' in vhost '/'." in reader.view.text


@pytest.mark.sample
@pytest.mark.parametrize(
    ("name", "words"),
    [
        ("emptymajority-35", "lack its old data"),
        ("cid-35", "separate clusters"),
        ("emptyrestored-35", ""),
        ("emptyrepair-35", ""),
        ("dead-35", ""),
    ],
)
def test_the_banner_is_red_while_the_cluster_lacks_its_data_or_is_split(name, words):
    banner = "".join(texts(dropped(*sorted((OUTAGES / name).iterdir())), "urgent"))

    assert words in banner if words else not banner


def test_the_card_shows_the_text_of_a_step_instead_of_a_list_of_recorded_values():
    reader = dropped(*sorted((OUTAGES / "emptymajority-35").iterdir()))

    assert texts(reader, "sentence") == [
        "n1 and n2 start without data. The log line shows term 0 or 1, which is typical of an empty etcd node."
    ]


def test_the_labels_of_a_time_scale_without_times_have_room(tmp_path):
    reader = dropped_lines(tmp_path, ["[ERR] raft: Failed to send snapshot to b:1: broken pipe"] * 9)

    places = [it.attributes["x"] for it in reader.view.walk() if it.attributes.get("class") == "tick"]
    assert min(right - left for left, right in pairwise(places)) >= 119


@pytest.mark.parametrize(
    ("name", "words"),
    [
        ("wipe-34", "Set --initial-cluster to the value that etcdctl member add printed."),
        ("addtypo-35", "--initial-cluster must list"),
        ("addtypo-35", "The cluster expects"),
    ],
)
def test_the_advice_for_an_added_node_names_its_settings(name, words):
    assert words in dropped(*sorted((OUTAGES / name).iterdir())).view.text


def test_the_command_that_looks_for_a_leader_also_works_without_one(tmp_path):
    assert "consul operator raft list-peers -stale=true" in texts(dropped_lines(tmp_path, CONSUL), "pre")


def test_a_leader_with_an_unknown_term_is_no_old_leader_and_has_a_colour_in_the_legend(tmp_path):
    reader = dropped_lines(tmp_path, CONSUL)
    timeline = open_traces([str(tmp_path / "n1.log")]).timeline
    position = timeline.postings("SourceNoted")[0]

    (row,) = Moments(timeline, []).scene(position, "", "", timeline.state(position)).after.rows

    assert row.role == "leader"
    assert all(it.attributes.get("style") for it in reader.view.walk() if it.attributes.get("class") == "is-leads")


def test_a_leader_has_no_crown_at_the_step_in_which_it_steps_down(tmp_path):
    reader = dropped_lines(tmp_path, CONSUL)

    assert "steps down" in texts(reader, "sentence")[0]
    assert not any("10.7.2.3" in it and "leader." in it for it in texts(reader, "li") if "Its term" in it)


def test_a_node_of_the_last_shutdown_stops_at_its_last_line():
    reader = dropped(*sorted((OUTAGES.parent / "etcd" / "move_leader-capnslog").glob("n*.log*")))

    marks = [it.attributes["x"] + 5 for it in reader.view.walk() if it.attributes.get("class") == "stop"]
    tries = [it.attributes["cx"] for it in reader.view.walk() if it.tag == "circle" and "cx" in it.attributes]

    assert max(marks) >= max(tries)


def test_a_log_line_with_whole_seconds_gets_no_milliseconds():
    reader = dropped(*sorted((OUTAGES / "delayed-34").iterdir()))
    reader.use("All events")

    times = {it.text.split()[0] for it in reader.view.walk() if "starts an election" in it.text and it.tag == "button"}
    assert times
    assert not any("." in it for it in times)


def test_the_picture_names_the_nodes_that_it_leaves_out(tmp_path):
    lines = gzip.decompress((OUTAGES / "pause-34" / "n2.log.gz").read_bytes()).splitlines(keepends=True)
    (tmp_path / "n2.log").write_bytes(b"".join(lines[70:]))

    assert "The picture leaves out" in dropped(tmp_path / "n2.log").view.text


def test_the_note_explains_the_crown_of_an_old_leader():
    assert "A grey crown" not in picture_notes.picture_notes(Picture((Row("n1", "leader"),)), "").text
    assert "A grey crown" in picture_notes.picture_notes(Picture((Row("n1", "old"),)), "").text


def test_a_failed_start_comes_after_the_stop_of_the_old_process():
    events = open_traces([str(OUTAGES / "porttaken-34")]).timeline.events(0)
    names = [getattr(it, "text", type(it).__name__) for it in events if it.node == "n2"]

    assert names.index("NodeCrashed") < next(at for at, it in enumerate(names) if it.startswith("fatal"))


@pytest.mark.parametrize("width", [800, 1400])
def test_a_click_on_the_name_of_a_panel_scrolls_to_the_panel(width):
    reader = dropped(*LOGS)
    reader.host.browser.width = width

    reader.use("All events")

    assert any("data-reveal" in it.attributes and "Breakpoints" in it.text for it in reader.view.walk())


@pytest.mark.parametrize("name", ["addghost-34", "tls-35"])
def test_the_note_explains_the_places_of_the_nodes_but_not_the_dotted_lines(name):
    text = dropped(*sorted((OUTAGES / name).iterdir())).view.text

    assert "A dotted line" not in text
    assert "A node moves to the left when it leads or asks for votes." in text


def test_a_picture_without_known_entries_names_only_the_unknown_roles():
    timeline = open_traces([str(OUTAGES / "addghost-34")]).timeline
    shown = Moments(timeline).scene(diagnose(timeline).findings[0].main, "").after
    unknown = Picture((Row("n1", is_role_unknown=True),))

    assert not any(row.last for row in shown.rows)
    assert "n1 role" in [it.key for it in Painting(DARK, unknown, unknown, WIDE).shapes()]


def test_the_table_of_nodes_has_the_id_of_a_node_without_a_name():
    reader = dropped(*sorted((OUTAGES / "addghost-34").iterdir()))

    reader.use("Nodes")

    (ids,) = (it for it in reader.view.walk() if it.tag == "table" and "ID in the member list" in it.text)
    assert [len(it.text) >= 15 for it in ids.walk() if it.tag == "td"] == [True] * 4


def test_a_node_with_one_late_line_gets_a_mark_and_its_finding_gets_a_time(tmp_path):
    (tmp_path / "all.txt").write_text(
        "a 2026/03/09 02:14:05 [WARN] raft: Failed to contact quorum of nodes, stepping down\n"
        "a 2026/03/09 02:14:06 [INFO] raft: Node at 10.0.0.1:4647 [Candidate] entering Candidate state in term 4\n"
        "b 2026/03/09 02:14:23 [ERR] raft: Failed to make RequestVote RPC to {Voter a 10.0.0.1:4647}: i/o timeout\n"
        .replace("a 20", "nomad-01 20").replace("b 20", "nomad-02 20")
    )  # fmt: skip

    reader = dropped(tmp_path / "all.txt")

    assert "the node's first Raft line" in texts(reader, "is-first-line")
    assert "02:14:23" in texts(reader, "also")[0]
    assert "Add a log file" in reader.view.text


def test_the_page_names_a_test_for_writes_unless_data_is_in_danger(tmp_path):
    write_logs("healthy; 20 a warns forcing restart of member a; 22 bc is-out; 40 a connects d", tmp_path / "logs")

    (banner,) = texts(dropped(*sorted((tmp_path / "logs").iterdir())), "urgent")

    assert "b and c are down" in banner
    assert not texts(dropped(*sorted((tmp_path / "logs").iterdir())), "write-test")
    ending = texts(dropped(*sorted((OUTAGES / "tls-35").iterdir())), "write-test")[0]
    assert "etcdctl lease grant 10 --endpoints=" in ending
    assert ending.endswith("Copy the command")


def test_the_card_shows_a_step_that_names_a_flag():
    reader = dropped(*sorted((OUTAGES / "forcenew-35").iterdir()))

    assert "starts with --force-new-cluster" in texts(reader, "sentence")[0]


def test_a_warning_about_files_keeps_its_level():
    reader = dropped(*sorted((OUTAGES / "nofile-34").iterdir()))
    timeline = open_traces([str(OUTAGES / "nofile-34" / "n1.log.gz")]).timeline

    notes = [timeline.event(it).text for it in timeline.postings("SourceNoted")]

    assert any(it.startswith("warning: failed to read files") for it in notes)
    assert "logs a message" not in reader.view.text


def test_the_card_of_a_step_that_starts_an_election_has_the_text_and_the_line_of_this_step():
    reader = dropped(*sorted((OUTAGES / "slowbeat-35").glob("*.gz")))

    reader.use("n1 asks for votes.")
    reader.use("All events")

    assert texts(reader, "sentence")[0] == "n1 asks for votes."
    (row,) = (it.text for it in reader.view.walk() if it.attributes.get("data-centre"))
    assert row.endswith("n1.log.gz:121")


def test_the_title_of_a_line_without_a_level_has_its_first_words(tmp_path):
    write_logs("healthy; 20 a warns server is likely overloaded", tmp_path / "logs")
    reader = dropped(*sorted((tmp_path / "logs").iterdir()))

    reader.use("All events")
    reader.use("server is likely overloaded")

    assert texts(reader, "sentence")[0] == "a logs a message: server is likely overloaded."


def test_the_other_findings_are_in_time_order_and_an_unknown_time_is_marked(tmp_path):
    outage = "healthy; 10 c stops; 12 c starts 2; 13 c follows a 2; 200 b starts 2; 201 b follows a 2"
    write_logs(outage, tmp_path / "logs")
    with (tmp_path / "logs" / "a.log").open("a", encoding="utf-8") as file:
        for minute, text in enumerate(("failed to defragment", "too many open files", "out of memory"), 10):
            file.write(f"2026-03-09 02:{minute}:00.000000 W | etcdserver: {text}\n")
    reader = dropped(*sorted((tmp_path / "logs").iterdir()))

    reader.use("and 2 more")

    times = re.findall(r"\d\d:\d\d:\d\d", texts(reader, "also")[0])
    assert len(times) == 4
    assert times == sorted(times)
    assert "02:03:20 or earlier b crashed or was killed" in texts(reader, "also")[0]


def test_a_step_down_shows_the_message_of_its_line_and_no_bar_has_a_bare_number():
    reader = dropped(OUTAGES / "slowvotes-35" / "n1.log.gz")

    reader.use("n1 steps down, because no majority answers.")

    assert texts(reader, "blockquote")[0].endswith('stepped down to follower since quorum is not active"}')
    assert not [it for it in texts(reader, "is-leads") if it.strip().isdigit()]


def test_alternatives_in_the_advice_share_one_number():
    advice = dropped(*(OUTAGES / "forcenew-35").glob("*.gz")).view.text

    assert "5a. " in advice
    assert "5b. Or, if" in advice


def test_a_link_to_a_finding_about_several_nodes_has_the_time_of_the_first_node():
    links = texts(dropped(*(OUTAGES / "restore-35").glob("*.gz")), "li")

    assert "first at 07:24:28 n1, n2 and n3 started from a restored snapshot." in links


def test_no_dotted_line_points_to_an_unknown_log():
    timeline = open_traces([str(OUTAGES / "restore-35")]).timeline
    scene = Moments(timeline).scene(diagnose(timeline).findings[0].main, "")

    keys = {it.key for it in Painting(DARK, scene.after, scene.after, WIDE).shapes()}

    assert "n1 last" in keys
    assert not keys & {"n2 way", "n2 last"}


def test_a_leader_of_nomad_has_no_crown_when_it_steps_down(tmp_path):
    of_lines(tmp_path, STEP_DOWN)
    timeline = open_traces([str(tmp_path / "n1.log")]).timeline
    step = next(it for it in diagnose(timeline).findings[0].steps if "steps down" in it.text)

    shown = Moments(timeline).scene(shown_at(step, history_of(timeline), timeline), "").after

    assert [it.role for it in shown.rows] == ["follower"]


def test_the_table_of_nodes_marks_no_change_of_a_node_without_a_log_file():
    reader = dropped(*sorted((OUTAGES / "addstop-35").glob("*.gz")))

    reader.use("Nodes")
    reader.use(texts(reader, "proof")[-1])

    assert texts(reader, "ins") == ["follower", "nobody"]


def test_the_election_after_a_forced_start_names_the_flag_and_shows_the_removed_nodes():
    reader = outage("force-34")

    reader.use(texts(reader, "proof")[-1])

    assert "n1 starts with --force-new-cluster" in texts(reader, "event")[0]
    assert "n1 was the only voter" in texts(reader, "event")[0]
    assert not any("follows" in it for it in texts(reader, "event"))
    assert "what one node noticed" not in reader.view.text
    assert "not in n1's cluster" in "".join(texts(reader, "unseen"))


def test_the_box_for_the_first_advice_has_only_one_step():
    (box,) = texts(outage("force-34"), "first-advice")

    assert box.startswith("1. Do this first")
    assert "2." not in box


def test_the_card_has_room_for_the_error_of_a_long_line():
    reader = outage("tls-35")

    reader.use("gets an answer without TLS")

    assert '"failed to reach the peer URL", … "error":' in texts(reader, "blockquote")[0]


def test_two_lines_of_the_card_have_room_for_the_end_of_an_error():
    assert "(unexpected EOF)" in texts(outage("majority-35"), "blockquote")[0][:125]


def test_the_chain_of_causes_in_why_has_a_heading():
    reader = outage("away-35")

    assert "Step 1 of the diagnosis is part of this chain of events:" in reader.view.text
    assert "ends here" not in reader.view.text

    reader.use("Previous event")

    assert "The events below lead to this result: n1 " in reader.view.text


@pytest.mark.parametrize(
    ("lines", "is_red"),
    [
        ("20 c asks 3; 22 c asks 4; 24 c asks 5; 26 c asks 6", True),
        ("20 a gives-up 2; 21 bc asks 3", True),
        ("20 c asks 3; 22 c asks 4; 24 c asks 5; 25 ab is-refused c; 26 c asks 6", False),
    ],
)
def test_the_banner_is_red_if_nodes_find_no_leader_and_no_majority_seems_to_work(tmp_path, lines, is_red):
    write_logs(f"healthy; {lines}", tmp_path / "logs")

    assert bool(texts(dropped(*sorted((tmp_path / "logs").iterdir())), "urgent")) is is_red


def test_the_words_in_a_leaders_bar_end_before_its_pause():
    text = outage("frozen-35").view.text

    assert "n2 leads term 2" not in text
    assert "n3 leads term 3" in text


def test_the_card_has_a_sentence_for_the_signal_in_a_json_line():
    reader = outage("dead-35")

    reader.use("All events")
    reader.use("Find a text or a time", "enter", "received signal")
    reader.wait()

    assert texts(reader, "sentence") == ["n3 gets a signal to stop."]


def test_if_nobody_can_write_the_second_failure_comes_before_a_restart_that_is_over():
    also = texts(outage("torn-35"), "also")[0]

    assert also.index("n1 could not start") < also.index("crashed or was killed")


def test_a_node_without_a_log_file_says_so_in_its_own_row():
    reader = outage("flags-35")

    assert texts(reader, "no-file") == ["no log file"]
    assert "no log file" not in texts(reader, "legend")[0]


@pytest.mark.parametrize(
    ("name", "step", "field"),
    [("slowbeat-35", "heartbeat interval", "heartbeat-interval"), ("tls-35", "--listen-peer-urls", "listen-peer-urls")],
)
def test_the_card_has_room_for_the_setting_that_a_step_names(name, step, field):
    reader = outage(name)

    reader.use(step)

    assert field in texts(reader, "blockquote")[0][:160]


def test_files_from_a_field_that_has_disappeared_still_open():
    reader = Reader("#/")

    reader.send({"action": "on-files Choose files", "with": [[str(it) for it in (OUTAGES / "dead-35").iterdir()]]})

    assert texts(reader, "h1") == ["Leader n3 was stopped with a signal."]


def test_the_card_and_the_table_of_nodes_cite_the_same_line_for_a_step():
    reader = dropped(*(OUTAGES / "addkill-34").glob("*.gz"))
    reader.use(next(it for it in texts(reader, "proof") if "steps down" in it))

    reader.use("Nodes")

    assert texts(reader, "raw")[0].split()[0] == texts(reader, "line")[0].split()[0]


def test_the_table_of_nodes_has_no_empty_cell_and_does_not_break_the_name_of_a_voter():
    reader = dropped(*(OUTAGES / "addkill-34").glob("*.gz"))
    reader.use(next(it for it in texts(reader, "proof") if "steps down" in it))

    reader.use("Nodes")

    assert all(texts(reader, "td"))
    voters = [it for it in reader.view.walk() if it.tag == "td" and it.text.startswith("voters")]
    assert voters
    assert not any(it.tag == "wbr" for cell in voters for it in cell.walk())


def test_only_the_panel_that_explains_the_chain_of_causes_marks_it():
    reader = dropped(*LOGS)
    assert texts(reader, "cause")

    reader.use("All events")

    assert not texts(reader, "cause")


def test_the_card_quotes_both_cluster_ids_of_its_step():
    (quote,) = texts(dropped(*sorted((OUTAGES / "cid-35").glob("n*"))), "blockquote")

    assert "3a420fc70fcf010a" in quote[:130]
    assert "61bd3c2bc6926891" in quote[:130]
    assert "cluster ID mismatch" in quote


@pytest.mark.parametrize("ending", [("n1 leads.", " n2 is down."), ("n1 是领导者。", "n2 已停机。")])
def test_only_the_first_sentence_of_the_banner_is_bold(ending):
    banner = Findings(Diagnosis(False, "", ending="".join(ending)), str, None).ending()

    assert [it.text for it in banner.walk() if it.tag == "b"] == [ending[0]]
    assert ending[1] in banner.text


def test_a_changed_cell_has_an_arrow_between_its_values():
    reader = dropped(*sorted((OUTAGES / "addstop-35").glob("*.gz")))

    reader.use("Nodes")
    reader.use(texts(reader, "proof")[-1])

    assert "leader → follower" in texts(reader, "td")


def test_without_times_only_the_diagnosis_has_numbered_steps(tmp_path):
    line = "[ERR] raft: Failed to send snapshot to localhost:5003: write: broken pipe\n"
    (tmp_path / "leader.txt").write_text(line * 4, "utf-8")

    reader = dropped(tmp_path / "leader.txt")

    assert not re.search(r"step \d", reader.view.text)
    assert not any(texts(reader, "time"))
    assert texts(reader, "tick")[0].startswith("event ")


def test_the_name_of_a_stream_gets_no_note_about_messages():
    assert not log_lines.message_note('lost TCP streaming connection {"stream-reader-type":"stream MsgApp v2"}')
    assert log_lines.message_note("n1 received a MsgApp message with higher term")


def test_the_cursor_is_at_the_time_of_the_step_of_a_pause(tmp_path):
    write_logs("healthy; 12 b asks 3; 12.1 b leads 3; 12.1 c follows b 3; 16 a is-late 6s", tmp_path / "logs")
    reader = dropped(*sorted((tmp_path / "logs").iterdir()))

    reader.use("a stops sending heartbeats.")

    pin = next(it for it in reader.view.walk() if it.tag == "g" and it.attributes.get("aria-current"))
    cursor = next(it for it in reader.view.walk() if it.attributes.get("class") == "now")
    x = re.match(r"M(\d+)", cursor.attributes["d"])[1]
    assert f"L{x} " in next(it for it in pin.walk() if it.tag == "path").attributes["d"]


def test_the_card_quotes_how_late_a_heartbeat_is():
    line = (
        '"msg":"leader failed to send out heartbeat on time; took too long, leader is overloaded likely from slow disk"'
        ',"to":"a43babaa1a1d5eef","heartbeat-interval":"100ms","expected-duration":"200ms","exceeded-duration":"4.81s"}'
    )

    assert '"4.81s"' in log_lines._from_deciding_field(line, "A heartbeat is 4.8 s late.")[:120]


def test_the_table_of_nodes_says_how_old_the_values_from_log_files_are(tmp_path):
    write_logs("healthy; 30 b asks 3; 40 b asks 4", tmp_path / "logs")
    reader = dropped(*sorted((tmp_path / "logs").iterdir()))
    reader.use("All events")
    reader.use("Find a text or a time", "enter", "election in term 4")
    reader.wait()

    reader.use("Nodes")

    assert "last known values" in texts(reader, "panel")[0]
    (row,) = (it for it in texts(reader, "tr") if it.startswith("last event"))
    assert [int(it) >= 30 for it in re.findall(r":(\d\d)\.", row)] == [False, True, False]


def test_the_card_and_the_list_of_all_events_cite_the_same_line():
    reader = dropped(*sorted((OUTAGES / "bridge-34").iterdir()))
    reader.use("n2 started elections although the cluster had a leader.")

    reader.use("All events")

    row = next(it for it in reader.view.walk() if it.attributes.get("data-centre"))
    assert texts(reader, "blockquote")[0].split()[0] == row.text.split()[-1]


def test_the_time_scale_does_not_call_a_failed_start_a_crash(tmp_path):
    write_logs("healthy; 10 c stops; 20 c fails something; 30 a connects b", tmp_path / "logs")

    legend = texts(dropped(*sorted((tmp_path / "logs").iterdir())), "legend")[0]

    assert "stopped with an error" in legend
    assert "crashed" not in legend


def test_no_leader_does_not_stop_at_the_empty_start(tmp_path):
    write_logs("healthy; 30 a connects b", tmp_path / "logs")
    reader = dropped(*sorted((tmp_path / "logs").iterdir()))
    reader.use("Breakpoints")
    reader.use("Where", "enter", "no leader")

    reader.use("Run back")
    reader.wait()

    assert "No earlier event matches." in reader.view.text


def test_the_card_keeps_a_whole_message_if_it_has_room():
    reader = dropped(*(OUTAGES / "dead-35").glob("n2.*"))

    assert '(message send to peer failed)", … "error":' in texts(reader, "blockquote")[0]


def test_a_short_bar_of_the_last_leader_has_its_label_beside_it():
    reader = outage("dead-35")
    assert not texts(reader, "beside"), "the scale opens with the last seconds, in which this bar is long"

    reader.use("Show all")

    assert texts(reader, "beside") == ["← leader"]


def test_a_quiet_follower_does_not_look_like_a_node_that_can_be_down():
    reader = outage("frozen-35")

    assert "(normal for a follower)" in texts(reader, "legend")[0]
    assert not texts(reader, "dots")


def test_neither_a_status_nor_the_advice_to_do_nothing_looks_like_a_task():
    assert "Next step:1. Look for" in texts(outage("away-35"), "first-advice")[0]
    assert texts(outage("learner-35"), "first-advice")[0].startswith("Don't change anything.")


def test_followers_that_are_silent_without_a_leader_do_not_look_healthy():
    legend = texts(outage("frozenfollowers-35"), "legend")[0]

    assert "doesn't show a problem" not in legend
    assert "not known: the node" in legend


def test_the_picture_marks_a_node_whose_new_process_waits_for_a_locked_database():
    reader = dropped(*sorted((OUTAGES / "dbwait-35").iterdir()))

    assert any("a new process can't start" in it for it in texts(reader, "li"))


def test_a_button_beside_the_panels_leads_back_to_the_diagnosis():
    reader = dropped(*LOGS)

    reader.use("↑ Diagnosis")

    assert any(it.attributes.get("data-reveal") and it.text == HEADLINE for it in reader.view.walk())


@pytest.mark.parametrize("panel", ["Why?", "All events", "Nodes", "Breakpoints"])
def test_each_panel_quotes_the_line_that_the_step_names(panel):
    reader = dropped(*sorted((OUTAGES / "addstop-35").iterdir()))
    step = texts(reader, "proof")[-1]
    reader.use(step)

    reader.use(panel)

    assert {it.split()[0] for it in (*texts(reader, "line"), *texts(reader, "raw"))} == {step.split()[-1]}


def test_a_button_shows_the_lines_around_a_log_line():
    reader = dropped(*LOGS)
    reader.use("n2 leads term 8.")

    reader.use("Show the lines around it")

    assert [it.split()[0] for it in texts(reader, "raw")] == [f"n2.log.gz:{it}" for it in range(182, 193)]


def test_the_search_for_a_second_goes_to_its_first_event_and_repeated_messages_share_a_row():
    reader = dropped(*sorted((OUTAGES / "longtimeout-34").iterdir()))
    reader.use("All events")

    reader.use("Find a text or a time", "enter", "04:44:28")

    assert "timer runs out" in texts(reader, "sentence")[0]
    assert sum("A tick missed" in it for it in texts(reader, "event")) == 1


def test_a_line_without_a_time_says_that_its_time_is_a_guess(tmp_path):
    lines = gzip.decompress((OUTAGES / "noelection-35" / "n2.log.gz").read_bytes())
    (tmp_path / "n2.log").write_bytes(lines + b"panic: boom\n")
    reader = dropped(tmp_path / "n2.log")
    reader.use("boom")

    assert "this line has no time" in reader.view.text


@pytest.mark.parametrize(("outage", "words"), [("swapleads-35", "runs with n"), ("force-34", "its own cluster")])
def test_the_picture_labels_a_wrong_id_and_a_forced_start(outage, words):
    reader = dropped(*sorted((OUTAGES / outage).iterdir()))

    assert any(words in it for it in texts(reader, "li"))


def test_a_refused_connection_names_the_node_that_refuses():
    opened = open_traces([str(it) for it in (OUTAGES / "twoports-34").iterdir()])
    view = RunView(Mock(width=1400, theme=DARK), opened, lambda *_: "", "").cursor.selection.view
    quoted = (log_lines.quoted(view, at) for at in view.timeline.postings("SourceNoted"))

    assert {it[0][:10] for it in quoted if it and "peer n3 failed to find" in it[1]} == {"n3 refuses"}


def test_the_causes_of_a_late_answer_include_the_next_term():
    assert any("was already in a higher term" in it for it in texts(outage("latency-34"), "event"))


def test_the_picture_names_a_leader_without_a_log_file():
    reader = dropped(OUTAGES / "oomagain-34" / "n2.log.gz")

    assert "the leader, as far as n2 knows" in repr(reader.view)


def test_the_time_scale_marks_a_restart():
    reader = dropped(*sorted((OUTAGES / "killeach-34").iterdir()))

    assert "restarted" in texts(reader, "legend")[0]


def test_a_crash_at_an_unknown_time_gets_no_mark():
    legend = texts(dropped(*sorted((OUTAGES / "urlthenkill-34").iterdir())), "legend")[0]

    assert "the node went down during this time" in legend
    assert "crashed" not in legend


def test_a_breakpoint_at_a_new_term_shows_the_role_from_the_same_log_line():
    reader = dropped(OUTAGES / "farapart-34" / "n2.log.gz")

    reader.use("Breakpoints")
    reader.use("Where", "enter", "no leader and n2.term > 2")
    reader.use("Run back")
    reader.wait()

    assert "n2 is a candidate. Its term is 3." in reader.view.text


def test_the_search_reads_the_lines_of_a_recording(tmp_path):
    recording = tmp_path / "test.jsonl"
    state = '{"t": %d, "node": "a", "term": %d, "role": "follower", "commit": 0, "last": 0, "log": []}\n'
    recording.write_text("".join(state % (it, it) for it in range(3)))
    reader = dropped(recording)
    reader.use("All events")

    reader.use("Find a text or a time", "enter", '"term": 1')
    reader.wait()

    assert "No event matches." not in reader.view.text


@pytest.mark.parametrize(
    ("action", "has_note"),
    [
        (Action("A.", command="raftlab etcd writes DIR"), True),
        (Action("A.", reason="`raftlab etcd keys` lists these keys."), True),
        (Action("A.", reason="A command in `raftlab etcd up` stopped n1."), False),
        (Action("A.", command="etcdctl alarm list"), False),
    ],
)
def test_advice_that_needs_raftlab_in_a_terminal_says_how_to_install_it(action, has_note):
    before, after = _advice(Action("First."), action, Action("Last.", command=action.command)).text.split("Last.")

    assert (before.count("pipx install ."), after.count("pipx install .")) == (has_note, 0)


def test_only_the_example_says_that_it_is_an_example():
    (note,) = texts(Reader("#/debug/example"), "dropped")

    assert "This example is from a real etcd cluster." in note
    assert not texts(Reader("#/debug/figure-8"), "dropped")


def test_the_example_says_why_prevote_seems_to_be_off():
    assert "raftlab found no pre-vote request from n1" in Reader("#/debug/example").view.text


def test_the_causes_of_a_win_explain_a_jump_of_the_term():
    reader = Reader("#/debug/example")

    reader.use("n2 leads term 8.")

    assert re.search(r"election in term 4.*n2 becomes a follower in term 7.*in term 8", "".join(texts(reader, "cause")))
    assert "A small line below an event says what followed from it, or why it matters." in reader.view.text
