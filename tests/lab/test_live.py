"""`raftlab etcd up` and `raftlab etcd attach`, on a real etcd."""

from __future__ import annotations

import asyncio
import os
import shutil
import subprocess
import sys
import termios
from contextlib import suppress
from io import BytesIO
from itertools import groupby, islice
from pathlib import Path

import pytest
from click.testing import CliRunner
from msgspec.structs import replace

from raftlab.cli import main
from raftlab.core import commands as c
from raftlab.core.errors import CommandError
from raftlab.core.events import BecameFollower, ClientAsked, LinkChanged, SourceNoted, TermAdvanced
from raftlab.diagnose.answer import diagnose
from raftlab.lab.attach import tls_context
from raftlab.lab.cluster import EtcdCluster, wait_for
from raftlab.lab.endpoint import Endpoint
from raftlab.lab.live import LiveEtcd
from raftlab.lab.wire import append_frames, decode
from raftlab.scene.show import Show
from raftlab.scene.story import tell
from raftlab.session import Opened
from raftlab.session.opening import open_traces
from raftlab.session.part import Part
from raftlab.session.presenter import Presenter
from raftlab.session.real_guide import RealGuide
from raftlab.session.real_player import RealPlayer
from raftlab.trace import Timeline
from raftlab.tui.real_etcd import RealEtcdScreen
from raftlab.tui.starting import debug_screen
from tests.lab import faults, killed
from tests.lab.conftest import etcd_of
from tests.runs import timeline_of
from tests.tui.screens import SMALL, showing, words_in, words_on


def test_a_short_frame_becomes_a_whole_message() -> None:
    whole = bytes([8, 3, 16, 2, 24, 1, 32, 5, 40, 4, 48, 127, 58, 5, 16, 5, 24, 128, 1])
    entry = bytes([16, 5, 24, 129, 1])
    short = b"\1" + (1).to_bytes(8) + len(entry).to_bytes(8) + entry + (128).to_bytes(8)

    *_, (frame, data) = islice(append_frames(BytesIO(b"\2" + len(whole).to_bytes(8) + whole + b"\0" + short)), 3)

    wire, (stored,) = decode(data)
    assert (frame[0], wire.type, wire.sender, wire.to) == (2, "MsgApp", "1", "2")
    assert (wire.term, wire.log_term, wire.index, wire.commit, stored.index) == (5, 5, 128, 128, 129)


@pytest.mark.sample
def test_the_timeline_agrees_with_etcd_through_faults(etcd: Path) -> None:
    with faults.keeping_polls(LiveEtcd(etcd=etcd, flags=faults.FAST)) as live:
        for fault in faults.QUICK:
            fault(live)

        faults.check(live)
        findings = diagnose(live.timeline).findings
        assert {step.file for it in findings for step in it.steps} == {"trace"}
        assert all("etcd up" in it.do_first[0].reason for it in findings if it.kind == "cut")
        impossible = (
            c.SetClock("n2", 5), c.SetLink("n2", "n3", loss_ppm=5), c.Propose("add x 1"), c.Restart("n2"),
            c.ChangeMembers(("n2",), ("n3",)), c.ChangeMembers(("n2", "../n5")),
            c.ChangeMembers(("n2",), mode="joint"),
        )  # fmt: skip
        for command in impossible:
            with pytest.raises(CommandError):
                live.do(command)
    assert not live.cluster.folder.exists()


async def test_keys_act_on_a_real_node_and_the_story_tells_it() -> None:
    with LiveEtcd(1, etcd=etcd_of("3.5"), flags=faults.FAST) as live:
        faults.write(live, "x")  # No message has this entry, so it comes from the WAL.
        screen = RealEtcdScreen(live)
        async with showing(lambda: screen, SMALL) as (_, pilot), asyncio.timeout(120):
            await pilot.press("o", "u", "c", "enter")
            while not any("n1 crashes" in beat.sentence for beat in screen.player.show.beats):
                await pilot.pause(0.05)
            await pilot.press("end")

            assert screen.player.scene().sentence == "There is no leader."
            assert not live.cluster.nodes["n1"].running
            assert "n1 crashed." in repr(diagnose(live.timeline))
        debugger = debug_screen(Opened(live.timeline, [], []), ["-"])
        async with showing(lambda: debugger, SMALL):
            assert debugger.session.position == live.timeline.postings("CommandGiven")[0]


async def test_keys_delay_one_direction_and_the_story_has_the_true_reasons() -> None:
    with LiveEtcd(2, etcd=etcd_of("3.5"), flags=faults.FAST) as live:
        async with showing(lambda: RealEtcdScreen(live), SMALL) as (_, pilot):
            await pilot.press("l", "1", "2", "4", "ctrl+u", *"5ms", "enter")
        assert [(it.source, it.model.latency_us) for it in live.timeline if isinstance(it, LinkChanged)] == [
            ("n1", 5000)
        ]

        old, start = faults.settle(live), len(live.timeline)
        new = "n2" if old == "n1" else "n1"
        faults.insist(live, c.TransferLeadership(new), lambda state: state.nodes[old].leader == new)
        assert any("The leader has told" in beat.reason for beat in tell(live.timeline, start=start).beats)


def test_the_keys_of_the_window_act_on_a_real_node() -> None:
    with LiveEtcd(1, etcd=etcd_of("3.5"), flags=faults.FAST) as live:
        presenter = Presenter([Part("etcd", "Real etcd", lambda: RealPlayer(live))])
        for key in ("1", "c", "end"):
            presenter.press(key)

        assert not live.cluster.nodes["n1"].running
        assert presenter.player.scene().sentence == "There is no leader."


async def test_writing_skips_no_beat_and_a_question_shows_the_present() -> None:
    with LiveEtcd(1, etcd=etcd_of("3.5"), flags=faults.FAST) as live:
        faults.write(live, "x")
        screen = RealEtcdScreen(live)
        first = screen.player.show.beats[0].position
        screen.player.act(c.Propose("y=1"))
        screen.player.tick(500)
        assert screen.player.show.beats[0].position == first

        faults.write(live, "z")
        async with showing(lambda: screen, SMALL) as (app, pilot):
            screen.action_open_menu("crash")
            assert screen.player.on_last_beat
            await pilot.pause()
            await pilot.press("escape", "d")
            assert "q close" in words_on(app)


async def test_the_replay_goes_on_after_a_question_and_writing_needs_no_leader(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(RealPlayer, "tick", lambda *_: None)
    with LiveEtcd(2, etcd=etcd_of("3.5"), flags=faults.FAST) as live:
        live.do(c.Crash("n1"))
        live.wait_until(lambda state: not state.leader())
        screen = RealEtcdScreen(live)
        async with showing(lambda: screen, SMALL) as (_, pilot):
            screen.player.playing = True
            await pilot.press("p", "tab")
            assert "to n1 ·" in str(screen.app.screen.query_one("#prompt-hint").render())
            await pilot.press("escape")
            await pilot.pause()
            plays = screen.player.playing
            await pilot.press("p", "enter")
            await pilot.pause()

        assert (plays, [it.node for it in live.timeline if isinstance(it, ClientAsked)]) == (True, ["n2"])


def test_a_closed_terminal_leaves_the_trace(tmp_path: Path) -> None:
    ours, theirs = os.openpty()
    termios.tcsetwinsize(theirs, (24, 80))
    trace = tmp_path / "up.trace"
    options = ["--nodes=1", f"--etcd={etcd_of('3.5')}", f"--output={trace}", "--", *faults.FAST]
    command, env = [sys.executable, "-m", "raftlab", "etcd", "up", *options], os.environ | {"TERM": "xterm"}

    with (
        subprocess.Popen(command, stdin=theirs, stdout=theirs, stderr=theirs, env=env),
        open(ours, "rb", 0) as terminal,
    ):
        os.close(theirs)
        seen = b""
        while b"real etcd" not in seen:
            seen += terminal.read(4096)

    assert open_traces([str(trace)]).timeline.postings("BecameLeader")


def test_up_prints_events_and_leaves_a_trace(tmp_path: Path) -> None:
    trace = str(tmp_path / "up.trace")
    options = ["--nodes=1", "--seconds=0", f"--etcd={etcd_of('3.5')}", "--format=json", "-o", trace]

    result = CliRunner().invoke(main, ["etcd", "up", *options, "--", *faults.FAST])

    assert '"kind":"BecameLeader"' in result.stdout
    assert "raftlab diagnose" in result.stderr
    assert any("A term is" in beat.reason for beat in tell(open_traces([trace]).timeline).beats)
    assert "raftlab diagnose" in CliRunner().invoke(main, ["check", trace]).output
    assert open_traces([trace]).timeline.postings("BecameLeader")


def test_up_says_why_etcd_does_not_start() -> None:
    result = CliRunner().invoke(main, ["etcd", "up", f"--etcd={etcd_of('3.5')}", "--", "--no-such-flag"])

    assert result.exit_code == 2
    assert "-no-such-flag" in result.output


@pytest.mark.skipif(sys.platform != "linux", reason="the test reads /proc")
def test_a_cluster_uses_only_loopback_and_leaves_nothing_after_kill_9() -> None:
    addresses = set()

    def look(folder: Path) -> None:
        wait_for(lambda: any(b"arrived" in it.read_bytes() for it in folder.glob("*/journal")))
        files = set()
        for link in (link for process in killed.processes_of(folder) for link in (process / "fd").iterdir()):
            with suppress(OSError):
                files.add(str(link.readlink()))
        tables = (it for it in Path("/proc/net").iterdir() if it.name in ("tcp", "tcp6", "udp", "udp6"))
        rows = (line.split() for table in tables for line in table.read_text().splitlines())
        addresses.update(row[1].partition(":")[0] for row in rows if f"socket:[{row[9]}]" in files)

    killed.start_and_kill(etcd_of("3.5"), look)

    assert addresses == {"0100007F"}


@pytest.mark.skipif(not shutil.which("openssl"), reason="openssl is not installed")
def test_attach_uses_a_client_certificate_and_changes_nothing(etcd: Path, tmp_path: Path) -> None:
    cert, key, trace = (str(tmp_path / name) for name in ("cert.pem", "key.pem", "attach.trace"))
    request = "openssl req -x509 -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256 -subj /CN=test -addext"
    subprocess.run([*request.split(), "subjectAltName=IP:127.0.0.1", "-keyout", key, "-out", cert], check=True)
    flags = [
        *faults.FAST,
        "--client-cert-auth",
        f"--cert-file={cert}",
        f"--key-file={key}",
        f"--trusted-ca-file={cert}",
    ]
    with EtcdCluster(0, etcd=etcd, flags=flags) as cluster:
        node = cluster.prepare("n1")
        node.endpoint = Endpoint(node.endpoint.url.replace("http", "https"), tls_context(cert, cert, key))
        cluster.start("n1")
        wait_for(lambda: node.endpoint.call("/version")["etcdcluster"] != "not_decided")
        node.endpoint.put("x", "1")
        before = wait_for(node.endpoint.status)["commit"]
        command = ["etcd", "attach", "--endpoints", node.endpoint.url, "--cacert", cert, "--seconds=0", "-o", trace]

        refused = CliRunner().invoke(main, command)
        result = CliRunner().invoke(main, [*command, "--cert", cert, "--key", key, str(node.data_dir)])

        assert wait_for(node.endpoint.status)["commit"] == before
    assert (refused.exit_code, result.exit_code) == (2, 0)
    assert "Without log files" in result.output
    assert "Without data folders" not in result.output
    timeline = open_traces([trace]).timeline
    leader = timeline.state(len(timeline) - 1).leader()
    assert (leader.name, leader.commit_index, leader.log.entry(before).text) == ("n1", before, "put x = 1")


def test_a_second_run_keeps_the_first_trace(tmp_path: Path) -> None:
    command = ["etcd", "up", "--nodes=1", "--seconds=0", f"--etcd={etcd_of('3.5')}", "--", *faults.FAST]
    for _ in range(2):
        CliRunner().invoke(main, command, env={"RAFTLAB_STATE_DIR": str(tmp_path)})

    assert len(list(tmp_path.glob("*.trace.gz"))) == 2


async def test_the_resting_screen_explains_the_leader_and_the_entries() -> None:
    with LiveEtcd(2, etcd=etcd_of("3.5"), flags=faults.FAST) as live:
        faults.write(live, "x")
        faults.settle(live)
        screen = RealEtcdScreen(live)
        async with showing(lambda: screen, (250, 24)) as (app, pilot):  # The path of etcdctl can be long.
            await pilot.press("end")

            assert "more than half" in screen.player.scene().reason
            assert "becomes the leader of term" in words_in(app, "Guide")
            assert "etcdctl --endpoints=http" in words_in(app, "Guide")
            assert "http" not in screen.query_one("#title").render_line(0).text


def _partition() -> Timeline:
    """Return a run of `etcd up`: leader n3 is cut off, the network is repaired, and a client writes."""
    return open_traces((str(Path(__file__).parents[1] / "data" / "etcd-up-partition.trace.gz"),)).timeline


def test_the_first_entries_name_the_nodes_that_they_add() -> None:
    row = Show(tell(_partition())).act(1).end.row("n3")

    assert row
    assert [it.text for it in row.log[:3]] == ["+n3", "+n2", "+n1"]


def test_three_confirmations_are_not_counted_as_two() -> None:
    run = _partition()
    write = run.postings("CommandGiven")[-1]
    commit = next(it for it in run.postings("CommitAdvanced") if it > write)
    progress = run.event(max(it for it in run.postings("ProgressChanged") if it < commit))
    timeline = timeline_of(
        (*islice(run, commit), replace(progress, peer="n3", match_index=10), run.event(commit)), run.header
    )

    confirmed = next(it for it in tell(timeline, start=write).beats if it.kind == "entry.yes")

    assert confirmed.reason.endswith("copies than it needs. 2 of 3 nodes are enough to commit `x=10`.")


def test_the_story_explains_two_leaders_and_the_return_of_the_old_one() -> None:
    timeline = _partition()
    cut, repair, _ = timeline.postings("CommandGiven")

    during = " ".join(it.reason for it in tell(timeline, start=cut, stop=repair).beats)
    after = [it.sentence for it in tell(timeline, start=repair).beats]

    assert "Each node waits a random time" in during
    assert "n3 is still the leader of the older term 2. This is safe" in during
    assert after[1] == "n3 hears that n2 leads term 3. n3 now follows n2."


def test_the_guide_lists_what_happened_and_suggests_one_step_after_the_other() -> None:
    run = _partition()
    timeline = Timeline(run.header)
    guide, tries = RealGuide(timeline), []
    for _, events in groupby(run, lambda event: event.at_us):
        for event in events:
            timeline.append(event)
        guide.catch_up()
        tries.append(guide.next_try())

    assert [text for _, text in guide.history] == [
        "n3 becomes the leader of term 2: 2 of 3 votes are a majority.",
        "You cut n3 off from n1 and n2.",
        "n2 becomes the leader of term 3: 2 of 3 votes are a majority.",
        "n3 steps down, because it doesn't hear from a majority.",
        "You repair the network.",
        "You send `x=10` to n2.",
        "n2 answers that `x=10` is done: a majority has stored it.",
    ]
    assert [it for it in dict.fromkeys(tries) if it] == [
        "Try this: cut the leader off. Press `/`, then `3`, then `enter`.",
        "Try this: write a value. Press `p`, then `enter`.",
        "Try this: crash the leader. Press `c`, then `2`.",
    ]


def test_the_guide_does_not_read_the_words_of_an_event() -> None:
    timeline = Timeline(_partition().header)
    for event in _partition():
        timeline.append(replace(event, reason="") if isinstance(event, BecameFollower) else event)
    timeline.append(SourceNoted(timeline.end_us, "n1", None, None, "Your request is only a log line"))
    timeline.append(TermAdvanced(timeline.end_us, "n2", None, None, 9))
    timeline.append(BecameFollower(timeline.end_us, "n2", None, None, 9))

    (guide := RealGuide(timeline)).catch_up()

    assert [text for _, text in guide.history if "steps down" in text or "request" in text] == [
        "n3 steps down, because it doesn't hear from a majority.",
        "n2 steps down, because it sees the higher term 9.",
    ]


def test_the_guide_says_how_each_request_ends() -> None:
    with LiveEtcd(2, etcd=etcd_of("3.5"), flags=faults.FAST) as live:
        guide = RealGuide(live.timeline)
        live.do(c.Crash("n2"))
        live.wait_until(lambda state: state.nodes["n2"].status.value == "crashed")
        live.do(c.Read("x", "n1", consistency="serializable"))
        live.do(c.Propose("x=1", "n1"))
        live.wait_until(lambda _: guide.catch_up() or any("Your request" in text for _, text in guide.history))

    assert {text for _, text in guide.history} >= {
        "You crash n2.",
        "You send `x=1` to n1. But n1 can't reach a majority of the nodes.",
        "You ask n1 for its local value of `x`. This value can be old.",
        "n1 answers that `x` does not exist.",
        "Your request got no answer before the timeout. You can't know whether it has succeeded.",
    }


def test_the_next_key_does_not_stop_a_replay() -> None:
    with LiveEtcd(1, etcd=etcd_of("3.5"), flags=faults.FAST) as live:
        faults.write(live, "x")
        player = RealPlayer(live)
        player.begin()
        player.playing = True

        player.next()

    assert player.playing


def test_the_live_picture_fits_its_sentence_at_once_and_its_clock_runs() -> None:
    with LiveEtcd(1, etcd=etcd_of("3.5"), flags=faults.FAST) as live:
        faults.write(live, "x")
        faults.settle(live)
        player = RealPlayer(live)
        player.skip_to_now()
        player.at_ms = 0
        first = player.scene()
        player.tick(60_000)

        assert (first.after, first.change) == (player.show.act(first.beat).end, 1)
        assert player.scene().at_us >= 60_000_000


async def test_a_refusal_and_a_long_error_are_whole_and_do_not_cover_the_list() -> None:
    with LiveEtcd(1, etcd=etcd_of("3.5"), flags=faults.FAST) as live:
        error = "Your request ended with an error: etcdserver: re-configuration failed due to not enough members"
        live.timeline.append(SourceNoted(live.timeline.end_us, "n1", None, None, error, ends_request=True))
        async with showing(lambda: RealEtcdScreen(live), SMALL) as (app, pilot):
            await pilot.press("r")
            words = " ".join(words_in(app, "Guide").split())

            assert "becomes the leader of term" in words
            assert error in words
            assert "There is no crashed node now." in words
            assert not app._notifications
