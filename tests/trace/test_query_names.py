"""Names in queries: seen everywhere in the expression, checked before anything runs; a leader's view of its peers."""

from __future__ import annotations

import pytest

from raftlab.core import events as e
from raftlab.core.commands import Crash, Propose, Restart
from raftlab.core.errors import QueryError
from raftlab.core.log import UNKNOWN, Entry
from raftlab.core.machine import Change, Result
from raftlab.core.model import CRASHED, REMOVED, Cluster, Config, DiskModel, Status
from raftlab.core.scenario import Scenario
from raftlab.sim import Simulation
from raftlab.trace.expression import Expression, value_text
from raftlab.trace.query import Query
from tests.core.full_cluster import REPLY, full
from tests.runs import state_after


def led() -> Simulation:
    """Three nodes, a leader, one committed entry."""
    simulation = Simulation.begin(Scenario(nodes=("n1", "n2", "n3"), seed=4), lambda event: None)
    simulation.run(1_000_000)
    simulation.give(Propose("x=1"), 1_000_000)
    simulation.run(1_500_000)
    return simulation


def holds(text: str, cluster: Cluster) -> bool:
    return Query(text).holds(cluster)


def test_a_generator_sees_the_cluster_the_nodes_and_the_functions() -> None:
    cluster = led().cluster

    assert holds("all(n.leader == leader and n.commit == commit for n in nodes)", cluster)
    assert holds("any(n.name == n1.name and abs(n.term) == term for n in nodes)", cluster)
    assert holds("sum(len([m for m in nodes if m.term == n.term]) for n in up) == 9", cluster)


def test_builtins_are_out_of_reach() -> None:
    query = Query("any(n.up for n in nodes)")

    assert "__builtins__" not in query.unknown_names(["n1"])
    assert query.holds(led().cluster)


def test_names_that_mean_nothing_are_found_before_anything_runs() -> None:
    query = Query('kind == "BecameLeader" and n1.up and n4.up and any(each.up for each in nodes) and foo')

    assert query.unknown_names(["n1", "n2"]) == ["foo", "n4"]
    assert query.unknown_names(["n1", "n4", "foo"]) == []


def test_a_leader_knows_its_peers() -> None:
    cluster = led().cluster
    leader = cluster.leader()
    assert leader is not None
    name = leader.name
    peer = next(other for other in cluster.nodes if other != name)

    assert holds(f"{name}.match_index('{peer}') == 1 and {name}.next_index('{peer}') == 2", cluster)
    assert holds(f"{peer}.match_index('{name}') is None and {peer}.next_index('{name}') is None", cluster)


def folded(*events: e.Event) -> Cluster:
    """Three nodes, and what happens to them."""
    return state_after([e.ClusterCreated(0, None, None, None, ("n1", "n2", "n3")), *events])


def test_a_paused_leader_does_not_lead() -> None:
    elected = e.BecameLeader(1, "n1", None, None, 1)

    assert holds("n1.leads", folded(elected))
    assert holds('n1.role == "leader" and not n1.leads', folded(elected, e.NodePaused(2, "n1", None, None)))


def test_the_configuration_in_use() -> None:
    joint = Config(("n1", "n4"), ("n1", "n2", "n3"), ("n5",))
    cluster = folded(e.ConfigChanged(1, "n1", None, None, joint, 7))

    assert holds('n1.config == ["n1", "n4"] and n1.outgoing == ["n1", "n2", "n3"]', cluster)
    assert holds('n1.config_index == 7 and "n5" in n1.learners', cluster)
    assert holds('"n4" not in n2.config and not n2.outgoing and n2.config_index == 0', cluster)


def test_a_quorum_is_one_of_the_voters() -> None:
    joined = [e.NodeJoined(1, f"n{number}", None, None, None, Config()) for number in (4, 5, 6, 7)]
    five = Config(("n1", "n2", "n3", "n4", "n5"), (), ("n6", "n7"))

    assert holds("quorum == 2", folded(*joined))
    leads = [e.BecameLeader(2, "n1", None, None, 1), e.ConfigChanged(3, "n1", None, None, five, 1)]
    assert holds("quorum == 3", folded(*joined, *leads))
    crash = [e.NodeCrashed(2, "n1", None, None), e.ConfigChanged(3, "n2", None, None, five, 1)]
    assert holds("quorum == 3", folded(*joined, *crash))


def test_quorum_needs_no_slow_sorting_if_one_node_leads(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.delattr("raftlab.core.quorum._rank")

    assert holds("quorum == 2", led().cluster)


def test_snapshots_disks_and_machines() -> None:
    entries = tuple(Entry(index, 1) for index in range(1, 7))
    change = Result("ok", None, (Change("x", "3"),), 2)
    cluster = folded(
        e.DiskChanged(0, "n1", None, None, DiskModel(0, 10)),
        e.EntriesAppended(1, "n1", None, None, entries),
        e.FsyncDone(2, "n1", None, None, 4),
        e.EntriesApplied(3, "n1", None, None, 1, (change, *(Result("nothing"),) * 3)),
        e.SnapshotTaken(4, "n1", None, None, 4, 1, Config(("n1",)), 2, 1),
    )

    assert holds("n1.last_index == 6 and n1.disk_index == 4 and n1.snapshot_index == 4", cluster)
    assert holds('n1.value("x") == "3" and n1.keys == 1 and n1.revision == 2', cluster)
    assert holds('n2.value("x") is None and n2.snapshot_index == 0 and n2.disk_index == 0', cluster)


def test_what_a_leader_is_about() -> None:
    cluster = folded(
        e.BecameLeader(1, "n1", None, None, 1),
        e.ProgressChanged(1, "n1", None, None, "n2", 0, 5, 0, "snapshot", (), 4),
        e.CatchUpStarted(2, "n1", None, None, Config(("n1", "n4")), ("n4",), 3),
        e.ReadStarted(2, "n1", None, None, "c1/1@n1", "x"),
        e.TransferStarted(3, "n1", None, None, "n2"),
    )

    assert holds('n1.transfer_to == "n2" and n1.catch_up == ["n4"] and n1.reads == 1', cluster)
    assert holds('n1.progress("n2") == "snapshot" and n1.progress("n3") is None', cluster)
    assert holds("n2.transfer_to is None and n2.catch_up == [] and n2.reads == 0", cluster)


def test_what_a_source_cant_tell_holds_for_nothing() -> None:
    cluster = state_after([e.NodeObserved(0, "a", None, None, term=3)])

    assert not holds("a.config == [] or a.config != []", cluster)


def test_logs_are_equal_though_one_has_compacted_more() -> None:
    entries = tuple(Entry(index, 1) for index in range(1, 7))
    appended = [e.EntriesAppended(1, name, None, None, entries) for name in ("n1", "n2", "n3")]
    compacted = e.SnapshotTaken(2, "n1", None, None, 4, 1)

    assert holds("logs_equal", folded(*appended, compacted))
    assert not holds("logs_equal", folded(*appended, compacted, e.LogTruncated(3, "n2", None, None, 6, 6)))
    other = [
        e.LogTruncated(3, "n2", None, None, 5, 6),
        e.EntriesAppended(3, "n2", None, None, (Entry(5, 2), entries[5])),
    ]
    assert not holds("logs_equal", folded(*appended, compacted, *other))
    assert holds("logs_equal", folded(*appended[:2], e.NodeRemoved(3, "n3", None, None)))


def test_crashed_nodes_have_an_alias() -> None:
    simulation = led()
    simulation.give(Crash("follower-1"), 1_600_000)
    simulation.give(Crash("follower-1"), 1_600_000)
    assert sum(node.status is CRASHED for node in simulation.cluster.nodes.values()) == 2

    simulation.give(Restart("crashed-2"), 1_700_000)
    simulation.give(Restart("crashed-1"), 1_700_000)

    assert all(node.status is not CRASHED for node in simulation.cluster.nodes.values())


def test_the_quorum_of_four_nodes_is_three() -> None:
    simulation = Simulation.begin(Scenario(nodes=("n1", "n2", "n3", "n4")), lambda event: None)

    assert holds("quorum == 3", simulation.cluster)


@pytest.mark.parametrize(
    ("text", "value"),
    [
        ("(n1.name, n1.id, n2.name)", ("n1", None, "n2")),
        ("(n1.role, n1.status, n1.up, n1.leads, n2.role, n2.leads)", ("leader", "up", True, True, "follower", False)),
        ("(n1.term, n1.vote, n1.leader)", (3, "n1", "n1")),
        ("(n1.commit, n1.applied, n1.last_index, n1.last_term)", (4, 3, 5, 3)),
        ("(n1.snapshot_index, n1.disk_index, n1.config_index)", (2, 4, 3)),
        ("(n1.config, n1.outgoing, n1.learners)", (("n1", "n2", "n3"), (), ())),
        ("(n1.keys, n1.revision, n1.value('b'), n1.value('c'))", (2, 3, "2", None)),
        ("(n1.reads, n2.reads, n1.transfer_to, n1.catch_up)", (1, 0, "n2", ("n3",))),
        ("(n1.log_term(3), n1.log_term(1), n1.log_term(0), n1.log_term(6))", (2, 1, None, None)),
        ("(n1.entry(3), n1.entry(1))", ("", None)),
        ("(n1.match_index('n2'), n1.next_index('n2'), n1.progress('n2'))", (2, 3, "probe")),
        ("(term, commit, quorum, leader, leaders)", (3, 4, 2, "n1", ("n1",))),
        ("(seconds, at, cut, logs_equal)", (0.004, 0.004, True, False)),
        ("(nodes, up)", (("n1", "n2"), ("n1", "n2"))),
        ("(max([]), min([]), max([1, 3]), min([1, 3]), sum([1, 3]), abs(-2), len([1]))", (0, 0, 3, 1, 4, 2, 1)),
        ("(count([0, 1, 2]), sorted([2, 1]), any([0]), all([1]))", (2, (1, 2), False, True)),
    ],
)
def test_what_each_name_means(text: str, value: object) -> None:
    assert Expression(text).value(full()) == value


@pytest.mark.parametrize(
    ("text", "value"),
    [
        ("(kind, node, rule, message)", ("MessageSent", "n1", "grant_vote", "RequestVoteReply")),
        ("(event_terms, event.to, event.message.term)", ((3,), "n2", 3)),
        ("text", ""),
    ],
)
def test_what_the_names_about_an_event_mean(text: str, value: object) -> None:
    event = e.MessageSent(7, "n1", None, "grant_vote", "n2", REPLY)

    assert Expression(text).value(full(), event) == value
    assert Expression("(kind, event_terms, message)").value(full()) == (None, (), None)


def test_a_node_that_is_down_has_no_role_and_is_no_leader() -> None:
    cluster = full()
    cluster.fold([e.NodePaused(1, "n1", None, None)])
    assert Expression("(n1.role, n1.up, leaders, leader, up)").value(cluster) == (
        "leader",
        False,
        ("n1",),
        "n1",
        ("n2",),
    )

    cluster.fold([e.NodeCrashed(1, "n1", None, None)])

    assert Expression("(n1.role, n1.status, leaders, leader)").value(cluster) == (None, "crashed", (), None)
    assert Expression("quorum").value(cluster) == 2


def test_a_query_about_an_event_alone_knows_its_time() -> None:
    assert Query("at == 0.0025").asker()(e.NodePaused(2_500, "n1", None, None), None)


@pytest.mark.parametrize(
    ("text", "problem"),
    [
        ("n1 )", "unmatched ')' (column 4)"),
        ("n1 +", "something is missing at the end (column 5)"),
        ("seconds > 1s", "write numbers without a unit, and put texts in quotes (column 11)"),
        ("max([1],default=0)", "you can't use `default=0` here"),
        ("len(nodes[0])", "you can't use `nodes[0]` here"),
        ("leader in {n1, n2}", "you can't use `{n1, n2}` here"),
        ("+1", "you can't use `+` here"),
        ("2 * 3", "you can't use `*` here"),
        ("n1._node", "you can't use '_node' here"),
        ("_x", "you can't use '_x' here"),
        (
            "reversed(nodes)",
            "you can call only the functions abs, all, any, count, int, len, max, min, sorted, sum",
        ),
    ],
)
def test_what_is_no_query_is_refused_with_a_reason(text: str, problem: str) -> None:
    with pytest.raises(QueryError) as caught:
        Query(text)

    assert str(caught.value).startswith(f"{text!r} is not a valid search: {problem}")


@pytest.mark.parametrize(
    ("text", "message"),
    [
        ("n9.up", "'n9.up': name 'n9' is not defined"),
        (
            "n1.colour == 1",
            "a node has no 'colour'. Its fields are after, applied, catch_up, clock_rate, commit, commit_at_crash, "
            "config, config_index, disk_index, entry, "
            "hears, id, "
            "keys, last_index, last_term, leader, leads, learners, log_has, log_term, match_index, name, next_index, "
            "outgoing, progress, reaches, reads, revision, role, snapshot_index, status, "
            "term, transfer_to, up, value, vote",
        ),
    ],
)
def test_a_name_that_means_nothing_is_an_error(text: str, message: str) -> None:
    with pytest.raises(QueryError) as caught:
        Query(text).holds(full())

    assert str(caught.value) == message


@pytest.mark.parametrize(
    ("value", "words"),
    [
        (UNKNOWN, "not known"), (None, "nobody"), (True, "yes"), (False, "no"), (3, "3"), (0.25, "0.25"), (2.0, "2"),
        (10.0, "10"), (0.1234567, "0.123457"), ("n1", "n1"), ((), "none"), (("n1", None), "n1, nobody"),
    ],
)  # fmt: skip
def test_a_value_is_shown_in_words(value: object, words: str) -> None:
    assert value_text(value) == words


def test_a_number_that_is_too_large_has_no_answer() -> None:
    text = f"at + {'9' * 400} > 1"

    with pytest.raises(QueryError, match="int too large"):
        Query(text).holds(full())
    with pytest.raises(QueryError, match="int too large"):
        Expression(text).value(full())


def test_all_nodes_vote_if_a_source_tells_no_configuration() -> None:
    cluster = state_after([e.NodeObserved(0, name, None, None, term=3) for name in "abcd"])

    assert holds("quorum == 3", cluster)


@pytest.mark.parametrize(
    ("text", "needs_state", "about_event", "about_state_alone"),
    [
        ("n1.up", True, False, True),
        ("n1.up and seconds > 3", True, False, False),
        ("n1.up and at > 3", True, False, False),
        ('n1.up and kind == "BecameLeader"', True, True, False),
        ('kind == "BecameLeader" and at > 3', False, True, False),
        ("at > 3", False, False, False),
        ("len([1]) == 1", False, False, False),
    ],
)
def test_a_query_knows_what_it_asks_for(
    text: str, needs_state: bool, about_event: bool, about_state_alone: bool
) -> None:
    query = Query(text)

    assert (query.needs_state, query.about_event, query.about_state_alone) == (
        needs_state,
        about_event,
        about_state_alone,
    )


def test_one_query_is_asked_about_many_events() -> None:
    paused, crashed = (kind(1, "n1", None, None) for kind in (e.NodePaused, e.NodeCrashed))
    holds_for, cluster = Query('kind == "NodePaused" and n1.up').asker(), full()

    assert [holds_for(event, cluster) for event in (paused, crashed, paused)] == [True, False, True]
    cluster.fold([crashed])
    assert not holds_for(paused, cluster)


def test_unknown_names_are_sorted() -> None:
    names = ["alpha", "beta", "delta", "eta", "gamma", "iota", "kappa", "zeta"]

    assert Query(" and ".join(reversed(names))).unknown_names(["n1"]) == names


def test_the_text_of_an_event_is_the_one_that_the_screen_shows() -> None:
    event = e.NodePaused(1, "n1", None, None)

    assert Query('text == "n1 sleeps"', lambda it: f"{it.node} sleeps").holds(full(), event)


def test_where_nothing_is_known_terms_are_0_and_roles_are_nobodys() -> None:
    cluster = state_after([e.NodeObserved(0, "a", None, None, vote="b")])

    assert Expression("(term, commit, a.role, leader, leaders)").value(cluster) == (0, 0, None, None, ())


@pytest.mark.parametrize("status", [CRASHED, REMOVED])
def test_a_leader_that_no_longer_runs_is_not_among_the_leaders(status: Status) -> None:
    cluster = led().cluster
    (name,) = Expression("leaders").value(cluster)

    cluster.nodes[name].status = status

    assert Expression("leaders").value(cluster) == ()


@pytest.mark.parametrize(
    "text",
    ["300 in b'a'", "0x{f}", "0x{f} in event_terms", "term is 0x{f}", "[0x{f} for n in nodes]", "'\ud800'", "1\0"],
)
def test_a_value_that_python_refuses_is_a_mistake_in_the_query(text: str) -> None:
    text, cluster = text.format(f="f" * 4000), led().cluster

    with pytest.raises(QueryError):
        value_text(Expression(text).value(cluster))
    with pytest.raises(QueryError):
        Query(text).holds(cluster)
    with pytest.raises(QueryError):
        Query(text).holds_with({})


@pytest.mark.parametrize(
    "text",
    [
        "leader.term == 3 and leader.commit >= 1 and all(n.term == 3 for n in leaders)",
        'leader == n1 and n1 == "n1" and n1 == n1 and n1 != n2 and leader != n2 and not n1 != leader',
        "n1.vote == n1 and n1.vote.leader.term == 3 and n1.transfer_to.name == n2",
        'n1.match_index(n2) == 2 and leader.next_index(n2) == 3 and leader.progress(n2) == "probe"',
        'n1 in leaders and leader in up and n2 in n1.config and "n2" in nodes and leaders == [n1]',
        'sorted([n2, leader]) == ["n1", n2] and max(nodes) == n2',
        "any(n.leads for n in n1.config) and any(any(n.leads for n in leaders) for n in nodes)",
        "node == n1 and node.term == 3 and event.to == n2 and event.to.name == n2 and event.message.term == 3",
    ],
)
def test_a_node_and_its_name_are_interchangeable(text: str) -> None:
    assert Query(text).holds(full(), e.MessageSent(7, "n1", None, "grant_vote", "n2", REPLY))


def test_a_field_of_a_node_in_an_event_needs_the_state() -> None:
    texts = ("node.term > 1", "event.to.leads", "event.message.term > 1")

    assert [Query(text).needs_state for text in texts] == [True, True, False]


@pytest.mark.parametrize(
    ("text", "advice"),
    [
        ('n1.role == "Leader"', '"follower", "pre_candidate", "candidate", "leader"'),
        ('any("leeder" != n.role for n in nodes)', '"leader"'),
        ('n1.status in ("up", "down")', '"crashed"'),
        ('n1.progress(n2) == "fast"', '"replicate"'),
        ('n1.value("x") == 1', 'Write "1"'),
        ('n1.value("x") > 1', 'Write "1"'),
        ('leader.term == "1"', "is a number"),
        ("n1.vote == 2", "is a node"),
        ("leader == 1", "is a node"),
        ("node == 1", "is a node"),
        ('n1.value("x") == -1', 'Write "-1"'),
        ('seconds > "3"', "is a number"),
        ('n1.up == "true"', "True or False"),
        ('cut != "no"', "True or False"),
    ],
)
def test_an_impossible_value_is_refused_with_advice(text: str, advice: str) -> None:
    with pytest.raises(QueryError, match=advice):
        Query(text)


@pytest.mark.parametrize("text", ['any(term == "a" for term in ["a"])', "any(node == 1 for node in [1])"])
def test_a_loop_variable_can_have_any_value(text: str) -> None:
    assert holds(text, full())


@pytest.mark.parametrize("text", ["n9.up", "300 in b'a'"])
def test_a_query_that_fails_has_no_answer(text: str) -> None:
    assert not Query(text, nodes=["n9"]).has_answer(full())
