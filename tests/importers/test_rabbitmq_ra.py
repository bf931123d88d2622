"""Logs of RabbitMQ's ra: the forms of its lines over the years, whose they are, and what stays unknown."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING

import pytest

from raftlab.core.events import SourceNoted, VoteRefused
from raftlab.core.model import CANDIDATE, FOLLOWER, LEADER, UNKNOWN
from raftlab.importers import detect, read
from tests.importers.corpus import text_of
from tests.importers.looking import accounted, broken, import_of, state_of

if TYPE_CHECKING:
    from pathlib import Path


QUEUE = "queue 'orders' in vhost '/'"
A, B, C = ("rabbit@red", "rabbit@green", "rabbit@blue")


def member(node: str) -> str:
    return f"{{'%2F_orders','{node}'}}"


def says(second: float, text: str, level: str = "debug") -> str:
    return f"2023-06-07 08:00:{second:09.6f}+00:00 [{level}] <0.512.0> {QUEUE}: {text}\n"


def banner(node: str) -> str:
    return f"2023-06-07 08:00:00.000000+00:00 [info] <0.222.0>  node           : {node}\n"


ONE = text_of("ra-1.log")
# This node's clock is behind: it votes, by its stamps, before anybody stands.
TWO = text_of("ra-2.log", 0, 5)
THREE = text_of("ra-2.log", 5)


def of_2020(text: str) -> str:
    """The lines as RabbitMQ 3.8 wrote them."""
    text = re.sub(r" machine version: 3, last applied 40", "", text)
    text = text.replace("with last {index, term}", "with last indexterm").replace("3:3:3", "3:3")
    return re.sub(r"\.(\d{3})\d{3}\+00:00 \[", r".\1 [", text)


def compose(text: str) -> str:
    return "".join(f"red-1  | {line}" for line in text.splitlines(keepends=True))


def elixir(text: str) -> str:
    """The lines of a user that isn't RabbitMQ, in Elixir's logger: each names its member."""
    node = next(re.finditer(r"node +: (\S+)\n", text))[1]
    text = text.replace(QUEUE, f"{{orders,'{node}'}}").replace("{'%2F_orders',", "{orders,")
    return re.sub(
        r"\S+ (\d\d:\d\d:\d\d\.\d{3})\d{3}\+00:00 \[(\w+)\] <\S+>", r"\1 [\2] ", re.sub(r".*node +: .*\n", "", text)
    )


@pytest.mark.parametrize("form", [str, of_2020, compose, elixir])
def test_an_election_in_every_form(form: type[str], tmp_path: Path) -> None:
    imported = import_of(tmp_path, *(form(text) for text in (ONE, TWO, THREE)))

    assert detect(tmp_path / "0.log") == "rabbitmq-ra"
    nodes = state_of(imported).nodes
    assert {name: (it.role, it.current_term, it.voted_for, it.leader) for name, it in nodes.items()} == {
        A: (LEADER, 7, A, A),
        B: (FOLLOWER, 7, A, A),
        C: (FOLLOWER, 7, UNKNOWN, UNKNOWN),
    }
    assert broken(imported) == []
    assert imported.knows == ("roles",)
    assert accounted(imported)
    kinds = [(type(event).__name__, event.node) for event in imported.events]
    for kind in ("BecamePreCandidate", "BecameCandidate", "BecameLeader"):
        assert kinds.count((kind, A)) == 1
    times = [event.at_us for event in imported.events]
    assert times == sorted(times)


@pytest.mark.parametrize(
    "text",
    [
        f"granting pre-vote for {member(C)} machine version (their:ours) 3:3 with last indexterm {{9,7}} "
        "for term 7 previous term 7",
        "pre_vote election called for in term 7",
    ],
)
def test_after_a_pre_vote_a_vote_that_was_told_is_unknown(text: str, tmp_path: Path) -> None:
    assert state_of(import_of(tmp_path, ONE, TWO)).nodes[B].voted_for == A
    assert state_of(import_of(tmp_path, ONE, TWO + says(9, text))).nodes[B].voted_for is UNKNOWN


def test_who_grants_a_vote_is_a_follower(tmp_path: Path) -> None:
    vote = f"granting vote for {member(A)} with last indexterm {{40,6}}for term 7 previous term was 6"

    node = state_of(import_of(tmp_path, banner(B) + says(1, vote))).nodes[B]

    assert (node.role, node.current_term, node.voted_for, node.leader) == (FOLLOWER, 7, A, UNKNOWN)


def test_who_detects_a_leader_is_a_follower(tmp_path: Path) -> None:
    node = state_of(import_of(tmp_path, ONE + says(5, f"detected a new leader {member(B)} in term 8"))).nodes[A]

    assert (node.role, node.current_term, node.voted_for, node.leader) == (FOLLOWER, 8, UNKNOWN, B)


def test_a_vote_for_the_same_one_in_the_next_term_is_a_vote_again(tmp_path: Path) -> None:
    again = f"granting vote for {member(A)} with last indexterm {{40,6}} for term 8 previous term was 7"

    node = state_of(import_of(tmp_path, ONE, TWO + says(9, again))).nodes[B]

    assert (node.current_term, node.voted_for) == (8, A)


def test_a_request_for_a_pre_vote_raises_the_term_of_who_refuses_it(tmp_path: Path) -> None:
    asked = says(9, f"declining pre-vote for {member(B)} for term 9, candidate last log index term was: {{4,6}}")

    assert state_of(import_of(tmp_path, TWO + asked)).nodes[B].current_term == 9


def test_a_pre_vote_refused_for_its_old_term_by_the_line_without_a_colon(tmp_path: Path) -> None:
    line = says(1, f"declining pre-vote to {member(A)} for term 5, current term 7").replace("'/': ", "'/' ")

    events = import_of(tmp_path, banner(B) + line).events

    assert [(it.reason, it.term, it.pre) for it in events if isinstance(it, VoteRefused)] == [("term", 5, True)]


def test_a_log_without_debug_lines_tells_the_leaders(tmp_path: Path) -> None:
    quiet = "".join(line for text in (ONE, TWO) for line in text.splitlines(keepends=True) if "[debug]" not in line)
    one, two = quiet.split(banner(B))

    imported = import_of(tmp_path, one, banner(B) + two)

    nodes = state_of(imported).nodes
    assert {name: (it.role, it.current_term, it.voted_for, it.leader) for name, it in nodes.items()} == {
        A: (LEADER, 7, A, A),
        B: (FOLLOWER, 7, A, A),
    }
    assert imported.knows == ()
    assert broken(imported) == []


def test_a_node_gets_its_name_from_a_line_and_never_from_its_file(tmp_path: Path) -> None:
    system = "2023-06-07 08:00:00.000000+00:00 [info] <0.9.0> starting Ra system: quorum_queues in directory: "
    body = ONE.removeprefix(banner(A))

    assert import_of(tmp_path, f"{system}/var/lib/mnesia/{C}/quorum/{C}\n{body}").nodes == (C,)
    assert import_of(tmp_path, body).nodes == ("unnamed-1",)
    named = tmp_path / f"{B}.log"
    named.write_text(body)
    assert read([named]).nodes == ("unnamed-1",)
    named.write_text(compose(body))
    assert read([named]).nodes == ("red-1",)
    assert import_of(tmp_path, compose(body)).nodes == ("red-1",)


def test_of_several_clusters_the_one_told_most_of(tmp_path: Path) -> None:
    other = says(0.5, "candidate -> leader in term: 99").replace("'orders'", "'bills'")
    store = (
        "2023-06-07 08:00:03.000000+00:00 [notice] <0.7.0> RabbitMQ metadata store: candidate -> leader in term: 98\n"
    )

    imported = import_of(tmp_path, ONE + other + store)

    assert state_of(imported).nodes[A].current_term == 7
    report = imported.files[0]
    assert [it.node for it in imported.events if isinstance(it, SourceNoted) and "another group" in it.text] == [A, A]
    assert report.lines == report.used + sum(report.skipped.values())


def test_a_candidate_and_what_else_it_says(tmp_path: Path) -> None:
    text = text_of("ra-1.log", 0, 9) + says(3, "Leader monitor down with shutdown, setting election timeout")

    imported = import_of(tmp_path, text)

    node = state_of(imported).nodes[A]
    assert (node.role, node.current_term, node.voted_for) == (CANDIDATE, 7, A)
    notes = [event.text for event in imported.events if isinstance(event, SourceNoted)]
    assert notes[-1] == "Leader monitor down with shutdown, setting election timeout"


def test_two_leaders_of_one_term_are_noticed(tmp_path: Path) -> None:
    twin = banner(C) + says(3, "candidate -> leader in term: 7", "notice")

    assert "Election Safety" in broken(import_of(tmp_path, ONE, twin))
