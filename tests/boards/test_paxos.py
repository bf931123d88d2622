"""The small Paxos: it never chooses two values, and its board says what happens."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from functools import reduce
from itertools import combinations
from pathlib import Path
from random import Random

import pytest
from msgspec.structs import replace

from raftlab.boards.paxos.board import PaxosBoard
from raftlab.boards.paxos.rules import Accepted, Node, Paxos
from raftlab.core.errors import CommandError, LessonError
from raftlab.documents import Document
from raftlab.scene.cells import CellDrawing
from raftlab.scene.colours import DARK
from raftlab.scene.drawing.frames import Drawing
from raftlab.scene.shapes import Text
from raftlab.scene.sheet import SheetShow

THREE = "nodes: 3, wants: {n1: tea, n2: milk, n3: cola}"


def played(moves: str = "", text: str = THREE) -> PaxosBoard:
    document = Document(f"{{{text}}}", "lesson.yaml", LessonError)
    board = PaxosBoard.read(document.reader(), Path())
    document.finish()
    for move in filter(None, moves.split(", ")):
        board = board.move(*move.split(" ", 1))[-1]
    return board


def all_moves(paxos: Paxos, last_ballot: int) -> Iterator[Paxos]:
    """Yield the result of each move that the keys offer."""
    for key in PaxosBoard(paxos).controls():
        for target, _ in key.options or [("", "")]:
            word, *names = f"{key.move} {target}".split()
            if word != "prepare" or paxos.ballot < last_ballot:
                yield getattr(paxos, word)(*names)


def all_rounds(paxos: Paxos, last_ballot: int) -> Iterator[Paxos]:
    """Yield the result of each round with each set of lost messages.

    Crashes and cuts only lose messages and end rounds. Without them in the state, the search can go one ballot further.
    """
    for node in paxos.nodes:
        links = [(node.name, it.name) for it in paxos.nodes if it is not node]
        for lost in (it for count in range(3) for it in combinations(links, count)):
            cut = reduce(lambda state, link: state.cut(*link), lost, paxos)
            if paxos.ballot < last_ballot:
                yield replace(cut.prepare(node.name), cuts=frozenset())
            if node.round and node.round.value:
                yield replace(cut.accept(node.name), cuts=frozenset())


def essence(paxos: Paxos) -> object:
    """Return a state without the names in the bars: only the picture needs them."""
    nodes = ((it.promised, it.history, it.is_up, it.round and (it.round.ballot, it.round.value)) for it in paxos.nodes)
    return (paxos.cuts, *nodes)


@pytest.mark.parametrize(
    ("following", "last_ballot"),
    [
        (all_rounds, 2),
        pytest.param(all_rounds, 3, marks=pytest.mark.soak),
        pytest.param(all_moves, 2, marks=pytest.mark.soak),
    ],
)
@pytest.mark.parametrize(("more", "expected"), [("", 1), (", broken: own-value", 2)])
def test_two_values_are_chosen_only_if_the_rule_is_broken(
    following: Callable[[Paxos, int], Iterator[Paxos]], last_ballot: int, more: str, expected: int
) -> None:
    waiting, seen, most = [played(text=THREE + more).paxos], set(), 0

    while waiting and most < 2:
        for paxos in following(waiting.pop(), last_ballot):
            if (key := essence(paxos)) not in seen:
                seen.add(key)
                waiting.append(paxos)
                most = max(most, len(paxos.chosen))

    assert most == expected


def test_random_keys_choose_at_most_one_value() -> None:
    chance, counts = Random(1), set()

    for _ in range(40):
        paxos = played().paxos
        for _ in range(30):
            paxos = chance.choice(list(all_moves(paxos, 9)))
            counts.add(len(paxos.chosen))

    assert counts == {0, 1}


@pytest.mark.parametrize(
    ("moves", "sentence"),
    [
        ("crash n2, cut n3 n1, prepare n1", "n1 gets 1 of 3 promises. That is not a majority."),
        ("prepare n1, accept n1, prepare n3", "n3 gets 3 of 3 promises, and must send tea."),
        ("prepare n1, prepare n3, accept n1", "Ballot 1 is refused."),
        ("prepare n1, crash n2, crash n3, accept n1, accept n1", "1 of 3 nodes accepted tea in ballot 1."),
        ("prepare n1, crash n2, cut n1 n3, accept n1, repair n1 n3, accept n1", "The value tea is chosen."),
        ("prepare n1, accept n1, prepare n2, accept n2", "The value tea stays chosen."),
    ],
)
def test_the_board_says_what_a_move_did(moves: str, sentence: str) -> None:
    assert played(moves).sheet().sentence == sentence


def test_a_value_on_a_majority_in_different_ballots_is_not_chosen() -> None:
    assert played(text=THREE + ", accepted: {n1: [1, tea], n2: [3, tea]}").facts()["chosen"] == ()


def test_the_picture_shows_the_proposer_the_promises_and_the_value() -> None:
    act = played("cut n1 n3, prepare n1, accept n1").sheet().act

    assert act is not None
    rows = [(it.role, it.term, it.is_cut, [cell.text for cell in it.log]) for it in act.end.rows]
    assert rows == [("candidate", 1, False, ["tea"]), ("follower", 1, False, ["tea"]), ("follower", 0, True, [])]
    assert [(it.bars[0].counted, it.rows[0].log[0].state) for it in (act.start, act.end)] == [
        (("n1",), "waiting"),
        (("n1", "n2"), "committed"),
    ]


@pytest.mark.parametrize("moves", ["accept n1", "prepare n9", "cut n1", "prepare n1, crash n1, restart n1, accept n1"])
def test_an_impossible_move_is_refused(moves: str) -> None:
    with pytest.raises(CommandError, match="isn't possible now"):
        played(moves)


@pytest.mark.parametrize(
    "text",
    ["", "nodes: x, wants: 3", "nodes: 3, wants: {n4: tea}", THREE + ", accepted: {n1: tea}", THREE + ", broken: x"],
)
def test_a_mistake_in_the_file_is_named(text: str) -> None:
    with pytest.raises(LessonError):
        played(text=text)


def test_all_numbers_beside_the_nodes_are_ballots() -> None:
    scene = SheetShow([played(text=THREE + ", accepted: {n1: [2, tea]}").sheet()]).scene(0, 0)

    lines = CellDrawing(80, 13, DARK).draw(scene).lines()[2:]

    words = " ".join(lines).replace("┆", " ").split()
    assert " ".join(it for it in words if it.isalnum()) == "promised accepted n1 2 2 tea n2 2 n3 2"


def test_a_proposer_takes_the_value_with_the_highest_ballot_among_the_promises() -> None:
    accepted = [(1, "tea"), (3, "milk"), (1, "tea"), (2, "cola"), (4, "unseen")]
    nodes = tuple(Node(f"n{number}", "own", it[0], (Accepted(*it),)) for number, it in enumerate(accepted, 1))

    assert Paxos(nodes).cut("n1", "n5").prepare("n1").round_of("n1").value == "milk"


def test_the_large_picture_has_the_headings_of_paxos() -> None:
    scene = SheetShow([played("prepare n1, accept n1").sheet()]).scene(0, 60_000)

    words = {it.text for it in Drawing(DARK).painting(scene.after).shapes() if isinstance(it, Text)}

    assert words & {"entry", "promised", "accepted"} == {"promised", "accepted"}


def test_each_refusal_says_how_many_ballots_have_failed() -> None:
    board = played("prepare n1, prepare n3, accept n1, prepare n1, accept n3")

    assert board.sheet().reason.endswith("Refused ballots so far: 2.")
