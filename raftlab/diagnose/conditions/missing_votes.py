"""These conditions recognize elections that fail because too few voters answer."""

from __future__ import annotations

from typing import Final

from raftlab.diagnose.case import Case
from raftlab.diagnose.counts import OFTEN
from raftlab.diagnose.history import ANY_NODE, ClusterHistory
from raftlab.diagnose.signs import Sign
from raftlab.diagnose.windows import (
    CLUSTER_START,
    ELECTION_TIME,
    ELECTION_TIMEOUT,
    EVER,
    JUST_BEFORE,
    REPORT_DELAY,
    SLACK,
    START_TIME,
)


def is_after_the_first_start(case: Case) -> bool:
    """Check that the case isn't about the first elections of a new cluster. Those often fail without any fault."""
    history = case.history
    # The win that ends the case can be a little earlier than its last sign. A refusal to vote can come even later.
    late_us = 0 if case.first.name == "search" else ELECTION_TIMEOUT
    win = history.first("new-leader", start_us=max(case.start_us, case.end_us - SLACK) - late_us)
    first_win = history.first("new-leader")
    if not (win and first_win):
        return True
    is_near_first_win = all(abs(at_us - first_win.at_us) <= START_TIME for at_us in (case.start_us, win.at_us))
    starts = history.all("started", ANY_NODE, win.at_us - CLUSTER_START, win.at_us)
    is_new_cluster = starts and all(it.has_no_data for it in starts)
    return not (is_near_first_win and is_new_cluster)


def is_more_than_a_restart(case: Case) -> bool:
    """Return whether the case has more than the first elections after a restart of all nodes."""
    history, nodes = case.history, {*case.history.files, *case.voters}
    for sign in case.signs:
        late_us = SLACK if sign.name == "search" else ELECTION_TIME  # A refusal to vote can come after the win.
        win = history.first("new-leader", start_us=sign.end_us - late_us)
        since_us = max(win.at_us, sign.end_us) - JUST_BEFORE if win else EVER
        starts = (history.last("started", it, since_us, sign.at_us) for it in nodes)
        if not all(it and not it.has_no_data for it in starts):
            return True
    return False


def keeps_asking(case: Case) -> bool:
    """Check that the node no longer reaches a majority, or loses several elections.

    A new cluster can need a while for its first leader, because its nodes start one after the other.
    """
    history = case.history
    had_leader = history.last("new-leader", end_us=case.start_us) or history.first("lost-leader")
    if not had_leader and case.is_back and (history.simulated or history.first("started", case.node)):
        return case.end_us - case.start_us > CLUSTER_START
    has_won = case.is_back and case.marks["back"].name == "leads"
    lost = case.first.tries - 1 if has_won else case.first.tries
    # After a leader has failed, one lost election is normal. The first election of a cluster can need one more try.
    return case.has("lost_majority") or lost >= (OFTEN - 1 if had_leader else OFTEN)


def find_too_few_answers(case: Case) -> bool:
    """Find out which voters answer the node's vote requests. The case fits if they are too few for a majority."""
    history, end_us = case.history, _end_of_silence(case)
    answered = {it.peer for it in _answers(case, end_us)}
    errors = history.all("unreachable", case.node, case.start_us - REPORT_DELAY, end_us)
    # Only etcd logs each answer. If the voters are unknown, any answer can have completed a majority.
    shows_silence = (history.is_etcd or errors) and (case.voters or not answered)
    if len(answered) + 1 >= case.majority or not (shows_silence or case.has("lost_majority")):
        return False
    case.election.tries = _failed_tries(case, end_us)
    case.mark("failed", _clearest_error([it for it in errors if it.peer not in answered]))
    if history.is_etcd:
        case.election.silent = _silent_voters(case, answered, end_us)
    elif not case.has("failed"):
        _add_late_followers(case, errors)
    return True


def _failed_tries(case: Case, end_us: int) -> int:
    """Return the number of the node's elections. Leave out those that get answers after the silence ends."""
    if all(it.at_us <= end_us for it in _answers(case, case.end_us)):
        return case.first.tries
    elections = case.history.all("election", case.node, case.start_us, end_us)
    return min(max(case.first.tries - 1, 0), len(elections))


def _silent_voters(case: Case, answered: set[str], end_us: int) -> list[str]:
    """Return the other voters that haven't answered, or nothing if the files can't show them."""
    # With more than 3 voters, a leader can step down although some nodes answer. Only an election shows which do.
    if len(case.voters) > 3 and not case.history.first("election", case.node, case.start_us, end_us):
        return []
    return [it for it in case.voters if it != case.node and it not in answered]


def _add_late_followers(case: Case, errors: list[Sign]) -> None:
    """If the node steps down as the leader, add the followers that it has failed to reach just before."""
    if step_down := case.marks.get("lost_majority"):
        late = [it for it in errors if 0 <= step_down.at_us - it.at_us <= SLACK]
        case.election.late_nodes = sorted({it.peer for it in late})
        case.mark("late", next(iter(late), None))


def _answers(case: Case, end_us: int) -> list[Sign]:
    """Return the answers to the node's vote requests, from the start of the case until `end_us`."""
    names: Final = "yes", "no", "late-answer"
    return [it for name in names for it in case.history.all(name, case.node, case.start_us, end_us)]


def _end_of_silence(case: Case) -> int:
    """Return until when the answers count. The answers that end the trouble don't count.

    If the node finds a leader again, leave out its last election. After a lost majority, the cluster can need several
    elections when the nodes answer again. So if many elections got no answer at all, leave out all later ones.
    Also leave out all answers after the restart of a voter that was down, or the start of a new voter.
    """
    if not case.is_back:
        return case.end_us + SLACK
    end_us = case.marks.get("last_try", case.first).at_us - 1
    if not case.has("lost_majority"):
        return end_us
    downs = case.history.down_at(case.voters, case.start_us)
    joins = (it for name in case.voters for it in case.history.all("started", name) if it.has_no_data)
    starts_us = *(it.end_us for it in downs), *(it.at_us for it in joins)
    end_us = min([end_us, *(it for it in starts_us if it > case.start_us + ELECTION_TIME)])
    first_answer_us = min((it.at_us for it in _answers(case, end_us)), default=-EVER)
    elections = case.history.all("election", case.node, case.start_us, first_answer_us)
    return elections[-1].at_us - 1 if len(elections[:-1]) >= OFTEN else end_us


def _clearest_error(failed: list[Sign]) -> Sign | None:
    """Return the first line with the last error that these failed connections name, or None if they name none."""
    last = next((it for it in reversed(failed) if it.logged.error), None)
    return next((it for it in failed if last and (it.peer, it.logged.error) == (last.peer, last.logged.error)), None)


def some_hear_nothing(case: Case) -> bool:
    """Check that some voter logs no vote request in the first half of the case.

    If all voters get requests, the nodes can reach each other, although perhaps too slowly.
    """
    start_us, end_us = case.start_us + ELECTION_TIMEOUT, (case.start_us + case.end_us) // 2
    names: Final = "voted", "higher-term", "refused-voted", "refused-term", "refused-log"
    hearing = {it.node for name in names for it in case.history.all(name, ANY_NODE, start_us, end_us)}
    return not (case.voters and hearing.issuperset(case.voters))


def find_parts_without_majority(case: Case) -> bool:
    """Find the groups of voters that hear each other. The case fits if each group is too small, and keeps voting."""
    history, period = case.history, (case.start_us + SLACK, case.end_us - ELECTION_TIMEOUT)
    if not history.is_etcd or len(case.voters) < 2:  # Only etcd logs each answer to a vote request.
        return False
    if any(history.first(name, ANY_NODE, *period) for name in ("down", "started")):
        return False
    # If a later stop starts the elections, this stop is the news, and the partition can be older.
    down = sorted(it.node for it in history.down_at(case.voters, period[0]) if it.at_us < case.start_us - ELECTION_TIME)
    running = [it for it in case.voters if it not in down]
    part_of = {it: {it} for it in running}
    for sign in (it for name in ("yes", "no", "higher-term") for it in history.all(name, ANY_NODE, *period)):
        if sign.node not in part_of or sign.peer not in part_of:
            return False
        joined = part_of[sign.node] | part_of[sign.peer]
        part_of |= dict.fromkeys(joined, joined)
    if any(len(it) > 1 for it in part_of.values()):
        case.connection.parts = sorted({"+".join(sorted(it)) for it in part_of.values()})
    case.election.silent_down = down
    if down and len(case.connection.parts) < 2:
        return False  # Single nodes without answers can have other trouble than a partition.
    terms = (history.all("election", it, *period) + history.all("higher-term", it, *period) for it in running)
    return all(len(it) < case.majority for it in part_of.values()) and all(len(it) >= OFTEN for it in terms)


def find_leader_of_the_others(case: Case) -> bool:
    """Find another node that is the leader while the node asks for votes, and that stays the leader afterwards."""
    history, last, back = case.history, case.marks.get("last_try", case.first), case.marks.get("back")
    win = history.last("new-leader", end_us=last.at_us - (SLACK if case.has("last_try") else 0))
    leader = win.node if win else _leader_before_the_search(case, last)
    if leader is None or leader == case.node or not _keeps_leading(case, leader, win, last):
        return False
    if win and (history.clusters.differ(win, last) or history.has_led_alone(leader, last.at_us)):
        return False  # This node leads another cluster.
    # If a node's log file is missing, that node can have received the requests.
    needed = {leader} if case.has("lost_majority") else {leader, *case.voters}
    case.election.leader, case.general.log_is_missing = leader, not needed.issubset(history.files)
    if win and win.peer == case.node and win.at_us > case.start_us - ELECTION_TIME:
        case.marks["new_leader"] = win
    if back and back.peer == leader and back.term == (win or last).term:
        return True  # The node returns to this leader in the same term, so the leader has led all the time.
    # If no other node logs anything until the trouble ends, nothing shows that these nodes worked.
    lines = (history.first("line", it, case.start_us - REPORT_DELAY) for it in history.files if it != case.node)
    if back and all(not it or it.at_us > back.at_us - SLACK for it in lines):
        case.general.log_is_missing = True
    # A working leader can log only its failed connections, and these lines are several seconds apart.
    alive_us = min(last.at_us - SLACK, max(last.at_us - REPORT_DELAY, case.start_us + ELECTION_TIME))
    is_alive = history.last_us.get(leader, -EVER) >= alive_us
    if not is_alive and _wins_without_the_node(case, win):
        case.mark("quiet_winner", win)
    return (is_alive or case.has("quiet_winner")) and not _was_paused_or_down(case, leader, last)


def _wins_without_the_node(case: Case, win: Sign | None) -> bool:
    """Return whether the other nodes elect a leader as the case begins, and this leader doesn't seem to stop."""
    if not win or win.node not in case.history.files or win.at_us <= case.start_us - ELECTION_TIME or case.is_back:
        return False
    has_followed = any(it.peer == win.node for it in case.history.all("follows", case.node, win.at_us - SLACK))
    errors = case.history.all("unreachable", ANY_NODE, win.at_us)
    return not (has_followed or any("refused" in it.logged.error for it in errors))


def _leader_before_the_search(case: Case, last_try: Sign) -> str | None:
    """Return the leader that the node has lost, or None. Use this if the files begin after this leader's win."""
    back = case.marks.get("back")
    if back and not last_try.real and back.term == last_try.term:
        return back.peer  # PreVote doesn't change the term, so the node is back with its earlier leader.
    lost = case.history.first("lost-leader", case.node, case.start_us, case.end_us)
    return lost.peer if lost else None


def _keeps_leading(case: Case, leader: str, win: Sign | None, last_try: Sign) -> bool:
    """Return whether nothing shows that the leader fails, wins late or steps down during the node's elections."""
    history, middle_us = case.history, (case.start_us + case.end_us) // 2
    # If the other nodes elect a leader before the node steps down, they are a majority without it.
    is_replaced = win and case.has("lost_majority") and win.at_us < case.start_us
    recent_us = 0 if is_replaced else ELECTION_TIMEOUT
    if any(history.period(it, leader, last_try.at_us, recent_us) for it in ("down", "search")):
        return False
    late = history.first("heartbeat-late", leader, middle_us)
    if history.period("down", leader, middle_us) or (late and late.start_us < middle_us - SLACK):
        return False
    if win and win.at_us > case.start_us + ELECTION_TIME:  # The other nodes had no leader either.
        return False
    return not (win and history.has_stepped_down(leader, max(last_try.at_us - SLACK, win.at_us + 1)))


def _was_paused_or_down(case: Case, leader: str, last_try: Sign) -> bool:
    """Return whether the leader restarts, or is silent until the node's last election and then shows a pause."""
    line = case.history.first("line", leader, case.start_us)
    names: Final = ("heartbeat-late", "flags", "restarted", "higher-term")
    if case.history.first("started", leader, case.start_us, max(last_try.at_us, line.at_us if line else 0) + SLACK):
        return True  # In Kubernetes, the leader's file can begin with this start.
    return line is not None and line.at_us > last_try.at_us and line.name in names


def add_other_searches(case: Case) -> None:
    """Add whether another node looks for a leader at the same time."""
    middle_us = (case.start_us + case.end_us) // 2
    others = (it for it in case.history.files if it != case.node)
    case.election.others_search = any(case.history.period("search", it, middle_us) for it in others)


def add_return_after_restart(case: Case) -> None:
    """If the node's process ends during its search, add that the node follows a leader after its next start."""
    history = case.history
    start = None if case.is_back else history.first("restarted", case.node, case.end_us)
    follows = history.first("follows", case.node, start.at_us, start.at_us + JUST_BEFORE) if start else None
    if start and follows:
        case.marks |= {"back": follows, "restart": start}


def add_leader_of_the_others(case: Case) -> None:
    """Add a leader that the other nodes elect without the node, and that never goes down."""
    win, down = _win_without_the_node(case)
    if win and not down and win.at_us >= case.start_us:  # For an earlier win, the kind "cut-off" has the right checks.
        case.marks["their_leader"], case.nodes = win, [case.node]


def add_lost_leader_of_the_others(case: Case) -> None:
    """Add a leader that the other nodes elect without the node's help, and that later goes down for ever."""
    history, node = case.history, case.node
    win, down = _win_without_the_node(case)
    if not (win and down) or down.unseen or down.is_back:
        return
    if node in _followers(history, win) or history.first("voted", node, win.at_us - SLACK, win.at_us + SLACK):
        return
    searches = history.all("search", ANY_NODE, case.start_us, down.at_us - ELECTION_TIME)
    case.marks["lost_leader"], case.others = win, sorted({it.node for it in searches if not it.is_back})


def _win_without_the_node(case: Case) -> tuple[Sign | None, Sign | None]:
    """Return another node's win after which the node still gets no answers, and the winner's next stop."""
    history, node = case.history, case.node
    win = None if case.is_back else history.last("new-leader", ANY_NODE, case.start_us - SLACK, case.end_us)
    if not win or win.node == node or history.clusters.differ(win, case.first):
        return None, None
    down = history.first("down", win.node, win.at_us + SLACK)
    until_us = down.at_us if down else EVER
    side = {win.node, *_followers(history, win)}
    has_lost = any(history.first("search", it, win.at_us + SLACK, until_us) for it in side)
    tries = history.all("election", node, win.at_us + ELECTION_TIME, min(until_us, case.end_us))
    return (None, None) if has_lost or len(tries) < OFTEN else (win, down)


def _followers(history: ClusterHistory, win: Sign) -> set[str]:
    """Return the nodes that follow the winner after this win."""
    return {it.node for it in history.all("follows", ANY_NODE, win.at_us - SLACK) if it.peer == win.node}


def add_other_candidates(case: Case) -> None:
    """Add all nodes that begin to look for a leader during the case."""
    case.nodes = sorted({it.node for it in case.history.all("search", ANY_NODE, case.start_us, case.end_us)})


def add_time_without_any_leader(case: Case) -> None:
    """Add the time without any leader, if the last leader steps down and the next election ends the case."""
    history = case.history
    old, new = history.last("new-leader", end_us=case.start_us), history.first("new-leader", start_us=case.start_us)
    if not (old and new and abs(new.at_us - case.end_us) < SLACK):
        return
    if not (step_down := history.first("lost-majority", old.node, old.at_us, min(new.at_us, case.end_us))):
        return
    # The nodes without log files must be too few to elect a leader that the files don't show.
    seen = [it for it in case.voters if history.first("line", it, end_us=step_down.at_us)]
    if sum(history.last_us[it] >= new.at_us - SLACK for it in seen) >= case.majority:
        case.marks["last_step_down"], case.election.nobody_leads_us = step_down, case.end_us - step_down.at_us


def add_silent_voter(case: Case) -> None:
    """Add a silent voter for the advice, a log file that stops before the case, and whether the others can lead."""
    history = case.history
    case.election.others_can_lead = not history.too_few_follow(case.first)
    # If a silent voter asks for votes itself, it is running. So its connection is the best one to test.
    asking = [it for it in case.election.silent if history.period("search", it, case.end_us, ELECTION_TIME)]
    not_down = [it for it in case.election.silent if not history.period("down", it, case.start_us)]
    case.election.silent_up = not_down
    case.election.silent_down = [it for it in case.election.silent if it not in not_down]
    to_test = case.membership.silent_old_voters or asking or not_down or case.election.silent
    case.election.silent_node = next(iter(to_test), "")
    running = (it for it in case.election.silent if not history.period("down", it, history.end_us))
    quiet = [line for it in running if (line := history.last("line", it)) and line.at_us < case.start_us]
    if len(quiet) == 1 and not case.is_back:  # If several files stop, they were probably copied earlier.
        case.marks["quiet"] = quiet[0]
