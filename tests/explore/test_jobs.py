"""A search gives the same answer with workers, and after a stop."""

from __future__ import annotations

import json
import os
import signal
from collections.abc import Callable, Iterator
from concurrent.futures import BrokenExecutor, Executor, ThreadPoolExecutor
from contextlib import closing
from functools import cache
from itertools import count, pairwise
from pathlib import Path
from types import SimpleNamespace
from typing import Any
from xml.etree import ElementTree

import networkx as nx
import numpy as np
import pytest
from click.testing import CliRunner, Result

from raftlab.cli import main
from raftlab.cli.explore_work import progress_line
from raftlab.core.errors import RaftlabError
from raftlab.explore import Limits, Progress, Search, default_limits, defaults, explore, reference
from raftlab.explore.cluster import ClusterModel
from raftlab.explore.reference import LIMITS
from raftlab.exports.state_graph import state_graph
from raftlab.jobs import batches, checkpoint, local_worker, shared
from raftlab.jobs.packets import Translator
from raftlab.jobs.question import Question
from raftlab.jobs.states import Layout
from raftlab.jobs.workers import workers

QUESTIONS = [
    Question(("read-before-own-commit",)),
    Question(("vote-before-fsync",)),
    Question(limits=Limits(commands=1)),
    Question(limits=Limits(nodes=1, commands=2, restarts=1)),
    Question(limits=Limits(step="message", messages=2, depth=4)),
    Question(limits=LIMITS.changed(["depth=9"]), model="tla-symmetry"),
    Question(limits=LIMITS.changed(["depth=12"]), model="tla"),
    Question(limits=Limits(terms=2, changes=1)),
    Question(reach="n2.commit >= 1 and n3.term == 3 and n3.leads"),
    pytest.param(Question(reach="n2.commit >= 2 and n3.term == 2"), marks=pytest.mark.soak),
]


@pytest.fixture(autouse=True)
def share_small_searches(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(shared, "SMALLEST_BATCH", 20)
    monkeypatch.setattr(batches, "FEWEST_STATES", 2)


@pytest.fixture(scope="module")
def others() -> Iterator[list[Executor]]:
    with workers(2) as started:
        yield started


def finished(search: Search) -> tuple[object, ...]:
    """Return the counts, and the steps to the last state."""
    while not search.done:
        search.advance(10**9)
    path = search.path([*search.parents][-1])
    steps = [search.model.successors(one).index(other) for one, other in pairwise(path)]
    return search.generated, search.distinct, search.levels, search.found is None, steps


def in_batches(question: Question | None = None) -> shared.SharedSearch:
    question = question or Question()
    return shared.SharedSearch(question.search(), question, [])


def run(words: str) -> Result:
    return CliRunner().invoke(main, words.split(), catch_exceptions=False)


@pytest.mark.parametrize("question", QUESTIONS)
@pytest.mark.sample
def test_workers_and_a_checkpoint_change_nothing(question: Question, others: list[Executor], tmp_path: Path) -> None:
    alone, path = in_batches(question), str(tmp_path / "saved")
    alone.advance(8)
    checkpoint.save(alone, question, path)

    with closing(shared.SharedSearch(question.search(), question, others)) as search:
        checkpoint.load(search, question, path)

        assert finished(search) == finished(question.search())


@pytest.mark.parametrize(
    "question",
    [
        *QUESTIONS,
        Question(limits=Limits(terms=3, commands=2, elections="won")),
        Question(limits=Limits(terms=2, commands=1, messages=1, elections="won", depth=5)),
        Question(limits=Limits(terms=1, commands=1, restarts=1, snapshots=1, disk="slow", depth=7)),
        Question(limits=Limits(nodes=4, terms=1, commands=1, learners=1, depth=4)),
        Question(("several-at-once",)),
        Question(limits=LIMITS.changed(["nodes=2", "terms=3"]), model="tla"),
        Question(limits=LIMITS.changed(["messages=2", "depth=7"]), model="tla"),
        Question(limits=LIMITS.changed(["nodes=1"]), model="tla"),
        Question(limits=Limits(terms=2, changes=1, membership="joint", torn=1, elections="won", depth=5)),
        Question(reach="two leaders at once"),
    ],
)
@pytest.mark.sample
def test_batches_find_the_same_states_in_the_same_order(question: Question) -> None:
    def parents(search: Search) -> tuple[object, ...]:
        facts, places = finished(search), {state: place for place, state in enumerate(search.parents)}
        return facts, [places.get(parent) for parent in search.parents.values()]

    assert parents(in_batches(question)) == parents(question.search())


class SlowWorker(ThreadPoolExecutor):
    """A worker whose answer is ready only at the fourth question. So some answers come too late."""

    def submit(self, function: Callable[..., Any], /, *arguments: Any, **named: Any) -> Any:
        result, questions = cache(lambda: function(*arguments, **named)), count(1)
        return SimpleNamespace(result=result, exception=lambda timeout: None, done=lambda: next(questions) >= 4)


@pytest.mark.parametrize("question", QUESTIONS)
@pytest.mark.sample
def test_a_slow_worker_changes_nothing(question: Question) -> None:
    with closing(shared.SharedSearch(question.search(), question, [SlowWorker()])) as search:
        assert finished(search) == finished(question.search())


@pytest.mark.sample
@pytest.mark.parametrize("good_tasks", [0, 1, 30])
def test_a_search_finishes_without_a_hanging_worker(good_tasks: int) -> None:
    question, tasks = Question(limits=Limits(commands=1)), count()

    def wait(timeout: float = 0) -> None:
        pytest.fail("the search waits for the worker")

    class Hanging(SlowWorker):
        def submit(self, function: Callable[..., Any], /, *arguments: Any, **named: Any) -> Any:
            if next(tasks) < good_tasks:
                return super().submit(function, *arguments, **named)
            return SimpleNamespace(result=wait, exception=wait, done=lambda: False)

    assert finished(shared.SharedSearch(question.search(), question, [Hanging()])) == finished(question.search())


def test_a_continued_search_adds_a_batch_at_once(tmp_path: Path) -> None:
    question, path = Question(limits=Limits(commands=2)), str(tmp_path / "saved")
    (alone := in_batches(question)).advance(2000)
    checkpoint.save(alone, question, path)
    checkpoint.load(search := shared.SharedSearch(question.search(), question, [SlowWorker()]), question, path)

    search.workers[0].memory_bytes = 1  # The worker has started.

    search.advance(20)

    assert search.expanded > alone.expanded


def test_a_search_with_workers_can_stop_after_each_batch(others: list[Executor], tmp_path: Path) -> None:
    question, path = Question(limits=Limits(commands=1)), str(tmp_path / "saved")
    whole = finished(question.search())
    with closing(shared.SharedSearch(question.search(), question, others)) as search:
        while search.expanded < 100:
            search.advance(1)
        checkpoint.save(search, question, path)
        checkpoint.load(continued := in_batches(question), question, path)

        assert finished(search) == finished(continued) == whole


def test_batches_stop_where_the_specification_breaks(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(reference, "broken_between", lambda one, other: "No Leader" if other.role == "leader" else None)
    question = Question(limits=LIMITS.changed(["nodes=2"]), model="tla")

    assert finished(search := in_batches(question)) == finished(question.search())
    assert search.found is not None


def test_the_table_of_states_acts_like_a_dict() -> None:
    table, expected, chance = in_batches().table, Question().search().parents, np.random.default_rng(1)
    assert isinstance(expected, dict)
    for size in (0, 5, 300, 4000, 4000):
        rows, origins = chance.integers(6, size=(size, 5), dtype=np.int32), chance.integers(len(table), size=size)
        known = list(expected)
        for state, origin in zip(table.layout.states(rows), origins, strict=True):
            expected.setdefault(state, known[origin])
        table.add(rows, origins)

    assert list(table.items()) == list(expected.items())
    assert 99 not in table


def test_a_worker_runs_no_rules(monkeypatch: pytest.MonkeyPatch) -> None:
    question, searches = Question(limits=Limits(commands=1)), []
    search, new_search = question.search(), Question.search
    monkeypatch.setattr(Question, "search", lambda it: searches.append(new_search(it)) or searches[-1])

    with closing(shared.SharedSearch(search, question, [SlowWorker()])) as together:
        finished(together)

    assert together.workers[0].sent_news
    assert not searches[0].model.nodes.reactions


def test_a_worker_takes_tasks_that_are_larger_than_its_pipes(others: list[Executor]) -> None:
    tasks = [others[0].submit(bytes, bytes([number]) * 3_000_000) for number in range(3)]
    failing = others[0].submit(int, "x")

    assert [task.result()[-1] for task in tasks] == [0, 1, 2]
    assert isinstance(failing.exception(), ValueError)


def test_a_packet_tells_that_a_node_was_stuck() -> None:
    sender, receiver = in_batches(), in_batches()
    assert isinstance(sender.model, ClusterModel)
    assert isinstance(receiver.model, ClusterModel)
    sender.model.nodes.stuck.add("long_log")

    Translator(receiver.model).unpack(Translator(sender.model).pack(sender.table, 0, 0))

    assert receiver.model.nodes.stuck == {"long_log"}


def test_the_memory_of_local_workers_counts(others: list[Executor], monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(shared, "memory_bytes", lambda: 0)
    with closing(shared.SharedSearch(Question().search(), Question(), others)) as search:
        before = search.needed_bytes()
        search.workers[0].memory_bytes, search.workers[1].memory_bytes = 100, 20

        assert search.needed_bytes() == before + 120


def test_a_search_of_another_version_is_refused(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    checkpoint.save(in_batches(), Question(), str(tmp_path / "saved"))
    monkeypatch.setattr(checkpoint, "code_version", lambda: "newer")

    with pytest.raises(RaftlabError, match="another version"):
        checkpoint.load(in_batches(), Question(), str(tmp_path / "saved"))


def test_the_estimate_is_never_below_the_known_states() -> None:
    search = Question().search()
    search.levels = [1, 1000, 200, 30, 2, 1]  # Rounding makes 1,200 of these 1,234 states.
    search.parents = dict.fromkeys(range(1234))

    assert search.estimate() == 1234


def test_a_lost_worker_gives_one_message() -> None:
    with pytest.raises(RaftlabError, match="ended too early"), workers(1) as (worker,):
        worker.submit(os._exit, 1).result()


def test_a_dask_cluster_gives_the_same_answers() -> None:
    distributed = pytest.importorskip("distributed")
    options = {"processes": False, "protocol": "tcp://", "host": "127.0.0.1", "dashboard_address": "127.0.0.1:0"}

    with distributed.LocalCluster(n_workers=2, **options) as cluster:
        for words in ("explore --off vote-before-fsync --format json", "soak --runs 2 --format json"):
            tasks = cluster.scheduler.n_tasks
            here, there = (json.loads(run(words + it).stdout) for it in ("", f" --dask {cluster.scheduler_address}"))

            assert here | {"seconds": 0} == there | {"seconds": 0}
            assert cluster.scheduler.n_tasks > tasks


def test_a_search_continues_after_ctrl_c(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    words = "explore --model tla --limit nodes=2 --format json"
    whole = json.loads(run(words).stdout)

    def advance(search: Search, count: int) -> None:
        Search.advance(search, whole["distinct"] * 2 // 3)
        signal.raise_signal(signal.SIGINT)

    monkeypatch.setattr(shared.SharedSearch, "advance", advance)
    first, second = (json.loads(run(f"{words} --checkpoint {tmp_path}/saved").stdout) for _ in range(2))

    assert not first["complete"]
    assert second == whole


@pytest.mark.parametrize(
    ("change", "more", "text"),
    [
        (lambda data: b"my notes", "", "not a saved search"),
        (lambda data: data[:-3], "", "damaged"),
        (lambda data: data[:-12] + bytes([data[-12] ^ 1]) + data[-11:], "", "damaged"),
        (lambda data: data, "--limit terms=1", "a different search"),
    ],
)
def test_a_wrong_file_stays_as_it_is(change: Callable[[bytes], bytes], more: str, text: str, tmp_path: Path) -> None:
    search, path = in_batches(), tmp_path / "saved"
    search.advance(3)
    checkpoint.save(search, Question(), str(path))
    path.write_bytes(data := change(path.read_bytes()))

    result = run(f"explore --checkpoint {path} {more}")

    assert (result.exit_code, path.read_bytes()) == (2, data)
    assert text in result.output


@pytest.mark.sample
@pytest.mark.parametrize(
    ("words", "code", "text"),
    [
        ("--max-memory 1M", 0, "partial"),
        ("--max-memory 0.001G", 0, "limit of 1 MB"),
        ("--limit nodes=7 --limit messages=3 --max-seconds 1", 0, "partial"),
        ("--max-memory much", 2, "such as 500M"),
        ("--model tla --limit reads=1", 2, "only these limits"),
        ("--model tla --off vote-twice", 2, "raftlab's own rules"),
        ("--checkpoint no/folder", 2, "no folder"),
        ("--checkpoint sub/", 2, "is a folder"),
        ("--checkpoint=", 2, "is empty"),
        ("--limit terms=1 --checkpoint -", 2, "needs a normal file"),
        ("--checkpoint /dev/null", 2, "needs a normal file"),
        ("--checkpoint /proc/saved", 2, "/proc/saved: "),
        ("--limit terms=1 -o /proc/found.trace", 2, "/proc/found.trace: "),
        ("--dask nowhere", 2, "such as tcp"),
        ("--graph states.png", 2, ".svg"),
    ],
)
def test_the_command_says_why_it_stops(words: str, code: int, text: str) -> None:
    result = run(f"explore {words}")

    assert result.exit_code == code
    assert text in result.output


def test_the_time_that_is_left_comes_from_the_new_states() -> None:
    assert progress_line(Progress(distinct=300, estimate=500), known=200, seconds=10).endswith(" 20 s to wait")


def test_the_graph_has_each_state_and_the_shortest_run(tmp_path: Path) -> None:
    search = Question(("vote-twice",)).search()
    search.advance(1000)

    run(f"explore --off vote-twice --graph {tmp_path}/states.svg")

    assert nx.shortest_path_length(state_graph(search), search.model.start, search.found) == 2
    assert len(ElementTree.parse(tmp_path / "states.svg").findall("{*}circle")) == search.distinct + 3


if __name__ == "__main__":  # `make soak` tries the limits of each variant
    batches.FEWEST_STATES = 2
    with workers(2) as started:
        for variant in defaults.LIMITS:
            asked = Question((variant,))
            with closing(shared.SharedSearch(asked.search(), asked, started)) as together:
                assert finished(together) == finished(asked.search()), variant
            print(f"{variant}: the same {together.distinct:,} states with 3 processes", flush=True)


def test_the_first_guess_is_near_the_number_of_all_states() -> None:
    runs = explore((), default_limits(()))
    while (guess := runs.progress().estimate) is None and not runs.done:
        runs.advance(100)
    assert 0.5 < (guess or 0) / 122_295 < 2


def test_the_command_says_when_it_writes_no_trace(tmp_path: Path) -> None:
    assert "did not write" in run(f"explore --limit terms=1 -o {tmp_path}/found.trace").stderr
    assert "add `-o" not in run("explore --off vote-twice -o /dev/full").output


def test_a_search_that_never_stops_leaves_no_checkpoint(tmp_path: Path) -> None:
    run(f"explore --limit terms=1 --checkpoint {tmp_path}/saved")

    assert not list(tmp_path.iterdir())


def break_the_sending() -> None:
    local_worker._LENGTH_BYTES = 0  # No length fits into 0 bytes.


def test_a_worker_that_cannot_send_its_answer_ends() -> None:
    with workers(1) as (worker,):
        assert isinstance(worker.submit(break_the_sending).exception(timeout=30), BrokenExecutor)


@pytest.mark.sample
@pytest.mark.parametrize("question", [QUESTIONS[it] for it in (0, 2, 4, 6, 7)])
def test_the_main_process_adds_the_steps_that_a_worker_skips(question: Question) -> None:
    search = question.search()
    while search.expanded < 150 and not search.done:
        search.advance(10)
    rows = Layout(search.model).rows([*search.parents][1 : search.expanded])
    main = batches.Stepper(search.model)

    def steps(reached: batches.Reached | None) -> object:
        assert reached is not None
        parents: dict[bytes, int] = {}
        for row, origin in zip(reached.rows, reached.origins, strict=True):
            parents.setdefault(row.tobytes(), origin)
        return reached.generated, [*parents.items()]

    expected = steps(main.at_once(rows))
    backwards = steps(main.at_once(rows[::-1]))
    for cache_with_gaps in {index for index, _ in main.caches.news}:
        worker = batches.Stepper(question.search().model, runs_rules=False)
        worker.caches.store([(index, it[:-1] if index == cache_with_gaps else it) for index, it in main.caches.news])
        first, second = worker.at_once(rows), worker.at_once(rows[::-1])
        assert first is not None
        assert second is not None
        assert len(first.skipped)
        whole = main.completed({len(rows): second, 0: first}, np.vstack([rows, rows[::-1]]))
        assert (steps(whole[0]), steps(whole[len(rows)])) == (expected, backwards)
