"""`raftlab etcd demo`, and the lessons' steps on a real etcd. `make soak` plays all demonstrations."""

from __future__ import annotations

import asyncio
import re
from collections.abc import Callable
from pathlib import Path

import pytest

from raftlab.content import data_path
from raftlab.lab import cluster
from raftlab.lab.demos import DEMOS
from raftlab.lab.demos.client import Client, watch
from raftlab.session.lesson.play import LessonPlay
from raftlab.tui.app import RaftlabApp
from raftlab.tui.demo import DemoScreen, LiveScreen
from raftlab.tui.learn import LearnScreen
from raftlab.tui.real_etcd import RealEtcdScreen
from raftlab.tutor.library import open_lesson
from raftlab.tutor.progress import Progress
from tests.lab.conftest import etcd_of


def test_the_lessons_offer_exactly_the_demonstrations_that_exist() -> None:
    text = "".join(path.read_text() for path in data_path("lessons").glob("*/lesson.yaml"))

    assert set(", ".join(re.findall(r"real-etcd: \[(.*)\]", text)).split(", ")) == {*DEMOS, "live"}


def test_a_node_starts_from_its_file_and_has_transactions_and_watches(etcd: Path) -> None:
    with DEMOS["one-node"].cluster(etcd) as running:
        steps = list(DEMOS["one-node"].steps(running))
        client = Client(running)
        token = client.take("lock", "alice", "0")

        assert 'ETCD_NAME="n1"' in steps[0]
        assert not client.take("lock", "bob", "0")
        assert client.put_if("lock", token, "lock", "carol").value == "carol"
        assert client.put_if("lock", token, "lock", "dave").value == "carol"
        assert next(watch(running.nodes["n1"].endpoint, "lock", token)) == ("alice", token)


async def until(condition: Callable[[], object]) -> None:
    await asyncio.to_thread(cluster.wait_for, condition)


@pytest.mark.parametrize("installed", [True, False])
async def test_a_lesson_opens_its_demonstration_and_ends_it(installed: bool, monkeypatch: pytest.MonkeyPatch) -> None:
    found = [etcd_of("3.5")] if installed else []
    monkeypatch.setattr(cluster, "installed_etcds", lambda: found)
    lesson = LearnScreen(LessonPlay(*open_lesson("etcd-from-zero"), Progress()))
    async with RaftlabApp(lambda: lesson).run_test() as pilot:
        await pilot.press("d")
        assert pilot.app.screen is lesson

        await pilot.press("n", "d")
        assert isinstance(pilot.app.screen, DemoScreen)
        run = pilot.app.screen.run
        await until(lambda: run.steps or run.problem)
        await pilot.press("q")
        await until(lambda: run.is_over)

        assert pilot.app.screen is lesson
        assert (len(run.steps), "apt install" in run.problem) == (int(installed), not installed)


async def test_the_live_cluster_of_a_lesson_ends_with_its_picture() -> None:
    etcd_of("3.5")
    lesson, screen = LearnScreen(LessonPlay(*open_lesson("why-logs"), Progress())), LiveScreen()
    async with RaftlabApp(lambda: lesson).run_test() as pilot:
        await pilot.app.push_screen(screen)
        await until(lambda: isinstance(pilot.app.screen, RealEtcdScreen))
        folder = pilot.app.screen.player.live.cluster.folder
        await pilot.press("q")
        await until(lambda: not folder.exists())

        assert pilot.app.screen is lesson
