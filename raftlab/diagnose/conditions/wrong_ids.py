"""These conditions recognize a process that has the ID of another node.

We call this process the copy, because it usually runs with a copy of the other node's data. That node is the owner.
"""

from __future__ import annotations

from pathlib import PurePath

from raftlab.diagnose.case import Case
from raftlab.diagnose.ending import state_at_the_end
from raftlab.diagnose.history import ANY_NODE, ClusterHistory, is_majority
from raftlab.diagnose.outcome import comeback
from raftlab.diagnose.signs import Sign
from raftlab.diagnose.windows import REPORT_DELAY, SLACK


def add_both_files(case: Case) -> None:
    """Add the log files of two processes with the same ID, and the fatal error of the second process."""
    history, file = case.history, case.history.file_of(case.first)
    errors = history.all("second-process-stops", case.node, case.start_us)
    case.mark("error", next((it for it in errors if history.file_of(it) == file), None))
    files_of_copies = {history.file_of(it) for it in history.all("second-process", case.node)}
    files = map(history.file_of, reversed(history.all("line", case.node, end_us=case.first.at_us)))
    other = next((it for it in files if it and it not in files_of_copies), "")
    if PurePath(file).name != PurePath(other).name:
        file, other = PurePath(file).name, PurePath(other).name
    case.wrong_id.file, case.wrong_id.other_file = file, other


def find_swapped_ids(case: Case) -> bool:
    """Find nodes that have swapped their IDs: each of them answers at the address of another."""
    owners = {it.peer: it.logged.owner for it in case.signs if it.peer != it.logged.owner}
    case.nodes = sorted(owners)
    case.mark("other", next((it for it in case.signs if it.peer != case.first.peer), None))
    return bool(owners) and set(owners) == set(owners.values())


def add_damage_of_the_swap(case: Case) -> None:
    """Add whether the majority needs the swapped nodes, and the first panic of one of their processes."""
    voters = case.history.voters()
    case.general.are_needed = bool(voters) and not is_majority({*voters} - {*case.nodes}, voters)
    panics = case.history.all("entries-missing", ANY_NODE, case.start_us - SLACK, case.end_us + REPORT_DELAY)
    addresses = {it.node: it.peer for it in case.signs}
    if case.mark("panic", next((it for it in panics if it.node in addresses), None)):
        case.wrong_id.stops_at = addresses[case.marks["panic"].node]


def has_another_id(case: Case) -> bool:
    """Check that the node still belongs to the cluster, and that the process at its address has another ID."""
    is_removed = case.history.first("removed", case.node, end_us=case.first.at_us)
    return case.logged.owner != case.node and not is_removed


def add_damage_of_the_copy(case: Case) -> None:
    """Add what a wrong ID has caused: a panic of the copy, a panic of the owner, or a lost majority.

    The copy's log lines can seem to come from the owner, so they prove nothing about the owner.
    """
    history, writer, owner = case.history, case.first.node, case.logged.owner
    case.nodes = sorted({case.node, writer if writer != case.node else owner})
    if panic := history.first("entries-missing", writer, case.start_us - SLACK, case.end_us + REPORT_DELAY):
        again = history.first("started", case.node, case.end_us)
        case.mark("panic", panic)
        case.end_us = again.at_us if again else history.end_us
        case.wrong_id.copy_fails = history.is_one_process(case.first, panic)
        case.wrong_id.owner_can_be_down = not _owner_still_logs(history, panic)
    elif writer != owner:
        if panic := history.first("entries-missing", owner, case.start_us, case.end_us + REPORT_DELAY):
            case.mark("owner_panic", panic)
            case.wrong_id.owner_worked = _worked_before(history, panic)
        leads = history.first("leads", writer, case.first.at_us, case.end_us)
        case.mark("copy_leads", leads if leads and history.id_owner(writer, leads.at_us) == owner else None)
    if writer != owner:
        case.wrong_id.owner_can_be_down = owner not in history.files or bool(history.final_stop(owner))
    if not case.has("owner_panic"):  # A finding has room for only a few steps.
        case.mark("lost_majority", history.first("lost-majority", ANY_NODE, case.first.at_us, case.end_us))


def _owner_still_logs(history: ClusterHistory, panic: Sign) -> bool:
    """Return whether the owner of an ID goes on after a panic of the copy.

    For example, copy.log ends with n2's panic, but n2.log has later lines of n2, and none of them ends the process.
    """
    later = history.all("line", panic.node, panic.at_us + SLACK)
    has_ended = any(it.name == "signal" or it.logged.fatal for it in later)
    return bool(later) and not has_ended and not history.is_one_process(panic, later[-1])


def _worked_before(history: ClusterHistory, panic: Sign) -> bool:
    """Return whether the process that lacks entries had a leader before. Then it didn't start with too few entries."""
    start = history.last("started", panic.node, end_us=panic.at_us)
    return bool(start and history.first("follows", panic.node, start.at_us, panic.at_us - SLACK))


def add_start_of_the_copy(case: Case) -> None:
    """Add the start of the copy, and whether it has read the wrong ID from its data."""
    history, writer = case.history, case.first.node
    if (stop := case.marks.get("stop")) and (start := history.last("started", writer, stop.at_us, case.first.at_us)):
        case.mark("start", start if history.is_one_process(start, case.first) else None)
    # A process without data starts in term 0. A process with data takes its term and its ID from this data.
    has_data = case.has("start") and bool(case.marks["start"].term)
    case.wrong_id.loaded_id = writer == case.node and has_data
    case.wrong_id.can_be_swapped = case.logged.owner not in history.files or writer != case.node


def add_running_copy(case: Case) -> None:
    """If the copy can still be running, add whether the majority needs it.

    If the copy is gone but the owner is still down, add the node's start with its own ID.
    """
    ending, node = state_at_the_end(case.history), case.history.newest_name(case.node)
    if case.has("owner_panic") and case.logged.owner in ending.down and comeback(case.history, node, case.last.at_us):
        case.mark("own_id", case.history.last("started", node))
    elif case.node not in ending.down:
        # The copy has just started, so its own list of voters can be incomplete.
        voters = set(case.history.voters(ending.leader))
        is_owner_down = case.logged.owner in voters.intersection(ending.down)
        rest = voters.difference(ending.down, [case.node])
        case.wrong_id.copy_can_run = True
        case.wrong_id.owner_can_be_down = True  # The owner can crash when somebody stops the copy.
        case.wrong_id.copy_is_needed = is_owner_down and not is_majority(rest, voters)


def add_id_from_a_single_file(case: Case) -> None:
    """If there is only one log file, show the copied ID instead of the owner's name.

    With one file, raftlab gives the copied ID the name of the wrong process.
    """
    start = case.history.last("started", end_us=case.start_us)
    if start and case.history.files == [case.logged.owner]:
        case.wrong_id.has_one_file, case.wrong_id.owner = True, start.id or start.node
