"""Define each kind of beat: its animation and its weight. The package `scene.story` writes the captions."""

from __future__ import annotations

from functools import cache
from typing import TYPE_CHECKING, Any, Final

from msgspec import Struct

from raftlab.scene.acts import choosing, clients, elections, entries, general, members, recordings, searched

if TYPE_CHECKING:
    from collections.abc import Callable

    from raftlab.scene.acts.director import Act, Director

ALWAYS: Final = 99
"""This weight is higher than that of any normal beat or author's beat. So a story keeps a beat with this weight."""


class Kind(Struct, frozen=True):
    """What all beats of one kind share.

    Attributes:
        act: This function animates a beat. Its signature names the subclass of `Beat` that it needs.
        weight: This is the basic weight: 6 for a confirmation, 9 for a won election, 11 for a fault.
        setup_weight: A beat has this weight before the first fault or other special event.
        needs: A story keeps the beat only if it also keeps a beat of this other kind.
        sends: If true, a node sends messages at the beat's event. The beat goes on until they have arrived.
    """

    act: Callable[[Director, Any], Act]
    weight: int = 0
    setup_weight: int = 0
    needs: str = ""
    sends: bool = False


KINDS: Final = {
    # Elections
    "elect.start": Kind(elections.show_ask_votes, 7, sends=True),  # A candidate asks for votes.
    "elect.held": Kind(general.show_still, 8),  # Its requests wait for its disk.
    "elect.votes": Kind(elections.show_votes, 5, needs="elect.start"),  # Nodes vote for it.
    "elect.no": Kind(elections.show_refuse_vote, 6, needs="elect.start"),  # Nodes refuse to vote for it.
    "elect.win": Kind(elections.show_result, 9, setup_weight=8),
    "elect.lost": Kind(elections.show_result, 6),
    "elect.again": Kind(elections.show_ask_again, 7, sends=True),  # A loser starts more elections.
    "elect.two": Kind(elections.show_rivals, 8, sends=True),  # Two or more candidates ask in the same term.
    "elect.pair": Kind(elections.show_rival_votes, 7, needs="elect.two"),  # They get their votes.
    "elect.split": Kind(elections.show_split, 9, needs="elect.two"),  # None of them has a majority.
    "elect.many": Kind(elections.show_result, 9),  # The leader changes many times.
    "elect.seen": Kind(elections.show_result, 9),  # A file without roles shows a majority of votes.
    "pre.ask": Kind(elections.show_ask_votes, 4, sends=True),  # A node starts a PreVote round.
    "pre.again": Kind(elections.show_failed_pre_vote, 6, sends=True),  # Several of its rounds fail.
    # Leaders that step down
    "down.term": Kind(elections.show_step_down, 7),  # The leader sees a higher term.
    "down.quorum": Kind(elections.show_step_down, 8),  # No majority answers.
    "down.left": Kind(elections.show_step_down, 7),  # The leader isn't a voter any more.
    "down.seen": Kind(elections.show_step_down, 6),  # The cause is unknown.
    "down.follow": Kind(general.show_still, 8),  # Another node hears of the leader long after the election.
    "transfer": Kind(elections.show_transfer, 8, sends=True),
    "transfer.end": Kind(general.show_still, 8),  # The leader cancels its transfer.
    # Entries
    "entry.send": Kind(entries.show_send_entry, 6, setup_weight=6, needs="entry.yes", sends=True),
    "entry.yes": Kind(entries.show_confirm, 6, setup_weight=6, needs="entry.send"),  # Followers confirm the entry.
    "entry.commit": Kind(entries.show_first_commit, 7, setup_weight=7),  # the first commit of a story
    "entry.can": Kind(entries.show_commit, 6),  # the first commit after a fault or a new leader
    "entry.more": Kind(entries.show_commit, 2),  # further commits
    "entry.seen": Kind(general.show_still, 6),  # A file without roles shows commits.
    "entry.twice": Kind(general.show_still, 8),  # The log repeats a request, but its command runs only once.
    "entry.wait": Kind(entries.show_waiting_entries, 9, sends=True),  # The leader reaches no majority.
    "entry.copy": Kind(entries.show_copy_entry, 10, needs="entry.old"),  # The leader sends an older term's entry.
    "entry.old": Kind(entries.show_old_entry, 10),  # A majority has this entry, but it isn't committed.
    # Logs
    "log.refuse": Kind(entries.show_refuse_entries, 4),
    "log.drop": Kind(entries.show_delete, 8),
    "log.again": Kind(general.show_still, 10),  # A follower stores an entry that is already in its snapshot.
    "log.catchup": Kind(entries.show_catch_up, 7),
    "snap.take": Kind(entries.show_new_snapshot, 6),
    "snap.send": Kind(entries.show_send_snapshot, 8, sends=True),
    "snap.have": Kind(entries.show_new_snapshot, 7),  # A follower installs a snapshot.
    # Membership changes
    "conf.learn": Kind(members.show_learn, 7, sends=True),  # Future voters get the log.
    "conf.learner": Kind(general.show_still, 7),  # Learners join.
    "conf.joint": Kind(members.show_send_joint, 9, sends=True),  # An entry has the old and the new voters.
    "conf.both": Kind(general.show_still, 9),  # The leader applies such an entry, as in etcd.
    "conf.yes": Kind(members.show_confirm_joint, 8),
    "conf.safe": Kind(members.show_commit_joint),  # The leader commits this entry. Short stories leave this out.
    "conf.new": Kind(members.show_new_members, 9),  # The leader uses only the new voters.
    "conf.done": Kind(entries.show_committed, 7),  # It commits their list.
    "conf.left": Kind(entries.show_committed),  # It commits its own removal. Short stories leave this out.
    "conf.end": Kind(general.show_still, 8),  # It cancels the change.
    "conf.lost": Kind(general.show_still, 8),  # A new leader doesn't know about the change.
    "conf.no": Kind(general.show_still, 8),  # A node refuses the change.
    # Reads
    "read.ask": Kind(clients.show_request, 6),
    "read.proof": Kind(clients.show_prove, 5, sends=True),  # The leader checks that it still leads.
    "read.index": Kind(clients.show_ask_leader, 6, sends=True),  # A follower asks for the commit index.
    "read.log": Kind(entries.show_send_entry, 7, sends=True),  # The leader stores the read as an entry.
    "read.noop": Kind(entries.show_send_entry, 8, sends=True),  # The leader must first commit an empty entry.
    "read.answer": Kind(clients.show_answer, 7),
    "read.no": Kind(clients.show_answer, 9),  # The client gets no value.
    # Clients
    "client.ask": Kind(clients.show_request, 8),
    "client.again": Kind(clients.show_request, 7),
    "client.next": Kind(clients.show_request, 8),  # After a refusal, a person asks a leader at once.
    "client.told": Kind(clients.show_answer, 4),
    "client.hint": Kind(clients.show_refusal, 5),  # A follower names the leader.
    "client.wrong": Kind(clients.show_refusal, 7),  # This leader isn't running.
    "client.lost": Kind(clients.show_refusal, 5),  # The node knows no leader.
    "client.down": Kind(clients.show_refusal, 5),  # The node isn't running.
    "watch": Kind(clients.show_answer, 6),  # A watched key has changed.
    # Disks
    "disk.wait": Kind(general.show_still, 5),  # A follower saves an entry before it answers.
    "disk.torn": Kind(general.show_still, 9),  # A node doesn't start, because its disk has lost data.
    # Faults, broken invariants and the end of the story
    "fault": Kind(general.show_fault, 11),
    "link": Kind(general.show_still, 7),  # The delay or the loss rate of links changes.
    "broken": Kind(general.show_broken, 10),
    "stays": Kind(general.show_stays, ALWAYS),  # the final state
    # Beats that bring their own caption, for example from an author
    "custom": Kind(choosing.show_author),
    "ask": Kind(choosing.show_author),  # a question
    "message": Kind(general.show_message),
    # Runs that a search has found
    "found": Kind(searched.show_step),
    "found.mistake": Kind(searched.show_mistake),
    "found.still": Kind(searched.show_step_result),
    # A broken rule in a user's own Raft
    "proof": Kind(recordings.show_proof),  # one event that belongs to the proof
    "proven": Kind(recordings.show_proof),  # the verdict
    # A lesson's page without a simulation
    "sheet": Kind(general.show_still),
}
NAMES: Final = {*KINDS, *(kind[: kind.index(".") + 1] for kind in KINDS if "." in kind)}
"""A name stands for one kind, or for a group: "elect." stands for all kinds that begin with "elect."."""


@cache
def kinds_named(names: tuple[str, ...]) -> frozenset[str]:
    """Return the kinds that these `NAMES` stand for. Raise KeyError for a misspelt name."""
    if unknown := set(names) - NAMES:
        raise KeyError(*unknown)
    groups = tuple(it for it in names if it.endswith("."))
    return frozenset(kind for kind in KINDS if kind in names or kind.startswith(groups))
