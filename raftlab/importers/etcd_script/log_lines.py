"""Lines of raft's own log, told: roles, terms, votes, configurations, conflicts, beliefs about peers.

The forms of these lines are those of a server's log (raft_forms.py). Here each stands where it was printed, so whatever
led to it is known: the message that the node handles, or the command that it was given.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from msgspec.structs import replace

from raftlab.core import events as e
from raftlab.core.model import CANDIDATE, FOLLOWER, PRE_CANDIDATE, UNKNOWN
from raftlab.importers.etcd.messages import FROM_LEADER
from raftlab.importers.etcd.raft_lines import form_of
from raftlab.importers.etcd_script import printed
from raftlab.importers.etcd_script.beliefs import believe
from raftlab.importers.etcd_script.printed import LogLine, node_name
from raftlab.importers.etcd_script.telling import NO_STATE, REPEATS, UNKNOWN_FORM

if TYPE_CHECKING:
    from raftlab.importers.etcd_script.telling import Telling

    Args = tuple[str, ...]
    """The pieces that a line's form picks out."""

ANSWERS: Final = {"MsgApp": "MsgAppResp", "MsgSnap": "MsgAppResp", "MsgHeartbeat": "MsgHeartbeatResp"}
"""What a follower answers its leader."""


def tell_log_line(telling: Telling, current: str | None, line: LogLine) -> None:
    """One line; `current` is the node that the lines around it are about, for those that name none."""
    telling.turn_to(line.line)
    form, identifier, args = form_of(line.text) or ("unknown", "", ())
    name = node_name(identifier) if identifier else current
    reason = UNKNOWN_FORM if name is None else _tell_roles(telling, name, form, args, line.text)
    if reason is not None:
        telling.account.say(line.line, reason)


def _tell_roles(telling: Telling, name: str, form: str, args: Args, text: str) -> str | None:
    """Roles, terms and leaders; all else is passed on. What says nothing new gets back the reason."""
    member = telling.member(name)
    match form:
        case "new_raft":
            _start(telling, name, text)
        case "election_due":
            telling.observe(name, term=int(args[0]))
            if not telling.ticking:
                return REPEATS  # somebody asked for it: a command, or a leader that hands over
            member.trigger = telling.emit(name, e.TimerFired, timer="election")
        case "became_follower":
            _follow(telling, name, int(args[0]))
        case "became_candidate":
            telling.advance(name, int(args[0]))
            member.trigger = telling.emit(name, e.BecameCandidate, member.trigger, term=int(args[0]))
            telling.emit(name, e.VoteGranted, member.trigger, candidate=name, term=int(args[0]))
        case "became_pre_candidate":
            telling.advance(name, int(args[0]))
            member.trigger = telling.emit(name, e.BecamePreCandidate, member.trigger, term=int(args[0]))
        case "became_leader":
            telling.advance(name, int(args[0]))
            member.trigger = telling.emit(name, e.BecameLeader, member.trigger, term=int(args[0]))
            member.leads, member.followed = True, {}
        case "higher_term":
            telling.observe(name, term=int(args[0]))
            return "the next line says what comes of it"
        case "lower_term":
            _ignore(telling, name, args)
        case "quorum_not_active":
            note = "it has not heard of a majority within an election timeout, and steps down"
            member.trigger = telling.emit(name, e.SourceNoted, text=note)
        case "leader_forgotten":
            telling.emit(name, e.LeaderLearned, member.trigger, leader=None, term=int(args[1]))
        case "transfer_started":
            member.trigger = telling.emit(name, e.TransferStarted, member.trigger, target=node_name(args[1]))
        case "transfer_aborted":
            telling.emit(name, e.TransferStarted, member.trigger, target=None)
        case "timeout_now_not_promotable":
            note = "it is asked to start an election, but can't be elected"
            telling.emit(name, e.SourceNoted, member.trigger, text=note)
        case _:
            return _tell_logs(telling, name, form, args, text)
    return None


def _tell_logs(telling: Telling, name: str, form: str, args: Args, text: str) -> str | None:
    """Votes, logs, snapshots, peers, configurations."""
    member = telling.member(name)
    match form:
        case "vote_sent":
            telling.observe_end(name, int(args[1]), int(args[0]))
            return "the message is told when it leaves"
        case "vote_cast" | "vote_rejected" | "vote_ignored_lease" | "vote_ignored_learner":
            _answer(telling, name, form, args)
        case "vote_received":
            _count(telling, name, args)
        case "append_rejected":
            # The first pair is what the node has at the leader's index, not the end of its log.
            leader, index = node_name(args[4]), int(args[3])
            refusal = telling.emit(name, e.AppendRefused, member.trigger, leader=leader, prev_log_index=index)
            member.refused[leader, index] = refusal
        case "conflict":
            first, last = int(args[0]), telling.node(name).log.last_index
            if last is not UNKNOWN and last < first:
                return REPEATS
            telling.emit(name, e.LogTruncated, member.trigger, from_index=first, last_index=last)
        case "snapshot_restored":
            return restore(telling, name, int(args[0]), int(args[1]))
        case "progress":
            told = printed.progress(args[1], node_name(args[0]))
            if told is not None and " recovered from needing snapshot" in text:
                # A peer that has caught up by a snapshot is printed as it was before.
                told = replace(told, state="replicate", next_index=told.match_index + 1)
            return NO_STATE if told is None else believe(telling, name, told)
        case "config":
            config = printed.configuration(args[0])
            if config is None:
                return UNKNOWN_FORM
            return None if telling.configure(name, config) else REPEATS
        case "append_rejection" | "timeout_now_sent" | "timeout_now_received" | "snapshot_sent":
            return "the messages around it tell it"
        case "note":
            telling.emit(name, e.SourceNoted, member.trigger, text=args[0])
        case "no_state" | "tally":
            return NO_STATE
        case _:
            return UNKNOWN_FORM
    return None


def _start(telling: Telling, name: str, text: str) -> None:
    told = printed.new_raft(text)
    if told is not None:
        telling.observe(
            name, role=FOLLOWER, term=told.term, leader=None, commit=told.commit, applied=told.applied,
            **({"vote": None} if not told.term else {}),
        )  # fmt: skip
        telling.observe_end(name, told.last_index, told.last_term)


def _follow(telling: Telling, name: str, term: int) -> None:
    member = telling.member(name)
    heard = member.heard
    telling.advance(name, term)
    from_leader = heard is not None and heard.type in FROM_LEADER and heard.term == term
    leader = heard.sender if heard is not None and from_leader else None
    reason = "" if heard is None else f"{heard.type} from {heard.sender}"
    member.trigger = telling.emit(name, e.BecameFollower, member.trigger, term=term, leader=leader, reason=reason)
    member.leads, member.followed = False, {}


def _ignore(telling: Telling, name: str, args: Args) -> None:
    member, (own_term, kind, sender, term) = telling.member(name), args
    telling.observe(name, term=int(own_term))
    owed = member.owed.get((ANSWERS.get(kind, ""), node_name(sender)))
    if owed:
        owed.pop()
    telling.emit(name, e.SourceNoted, member.trigger, text=f"it ignores a {kind} of the older term {term}")


def _answer(telling: Telling, name: str, form: str, args: Args) -> None:
    """A vote, or a refusal for a reason. The answer leaves later, if there is one."""
    log_term, index, vote, kind, candidate, its_log_term, its_index, term = args
    member, asker = telling.member(name), node_name(candidate)
    telling.observe_end(name, int(index), int(log_term))
    if telling.node(name).voted_for is UNKNOWN:
        telling.observe(name, vote=None if vote == "0" else node_name(vote))
    fields = {"candidate": asker, "term": int(term), "pre": kind == "MsgPreVote"}
    if form == "vote_cast":
        position = telling.emit(name, e.VoteGranted, member.trigger, **fields)
    else:
        if form != "vote_rejected":
            reason = form.removeprefix("vote_ignored_")
        elif (int(its_log_term), int(its_index)) < (int(log_term), int(index)):
            reason = "log"
        else:
            reason = "voted" if kind == "MsgVote" and vote not in ("0", candidate) else "unknown"
        position = telling.emit(name, e.VoteRefused, member.trigger, reason=reason, **fields)
    if form in ("vote_cast", "vote_rejected"):
        member.owed.setdefault((f"{kind}Resp", asker), []).append(position)


def _count(telling: Telling, name: str, args: Args) -> None:
    kind, rejection, voter, term = args
    member = telling.member(name)
    if telling.node(name).role is UNKNOWN:
        telling.observe(name, role=PRE_CANDIDATE if kind == "MsgPreVoteResp" else CANDIDATE, term=int(term))
    counted = {"voter": node_name(voter), "granted": not rejection, "term": int(term), "pre": kind == "MsgPreVoteResp"}
    member.trigger = telling.emit(name, e.VoteCounted, member.trigger, **counted)


def restore(telling: Telling, name: str, index: int, term: int) -> str | None:
    """A node takes a snapshot over."""
    node, member = telling.node(name), telling.member(name)
    if node.log.snapshot_index == index and node.log.last_index == index and node.commit_index == index:
        return REPEATS
    member.trigger = telling.emit(name, e.SnapshotInstalled, member.trigger, index=index, term=term)
    return None
