"""Define each kind of beat: its animation, its weight, its sentence and its reason.

The beat's fields fill the `{...}` placeholders. A sentence describes the action that the animation shows. The picture
shows the result, and the next beat can name this result. A sentence has at most 57 characters, and a reason at most 85.
"""

from __future__ import annotations

from functools import cache, partial
from typing import TYPE_CHECKING, Final

from msgspec import Struct

from raftlab.language import tr, tr_as
from raftlab.scene.acts import choosing, clients, elections, entries, general, members

if TYPE_CHECKING:
    from collections.abc import Callable

    from raftlab.scene.acts.director import Act, Director
    from raftlab.scene.story.beat import Beat


class Kind(Struct, frozen=True):
    """What all beats of one kind share. If `sentence` is empty, the code that creates a beat writes its caption.

    Attributes:
        weight: This is the basic weight: 6 for a confirmation, 9 for a won election, 11 for a fault.
        several: This sentence is for a beat with more than one name in `nodes`.
        one_entry: This sentence is for a beat about only one entry, to avoid "entries 1 to 1".
        without_term: This sentence is for people who don't know terms yet.
        recorded: This sentence is for a recording of your own Raft, which shows no timers, messages or disks.
        recorded_reason: This reason is for such a recording. With None, the usual reason fits.
        setup_weight: A beat has this weight before the first fault or other special event.
        needs: A story keeps the beat only if it also keeps a beat of this other kind.
    """

    act: Callable[[Director, Beat], Act]
    weight: int = 0
    sentence: str = ""
    reason: str = "{draft_reason}"
    several: str = ""
    one_entry: str = ""
    without_term: str = ""
    recorded: str = ""
    recorded_reason: str | None = None
    setup_weight: int = 0
    needs: str = ""


KINDS: Final = {
    # Elections
    "elect.start": Kind(
        elections.show_ask_votes, 7, "{draft_sentence}",
        without_term=tr("{node} starts a new election, and asks for votes."),
        recorded=tr("{node} starts an election in term {term}."),
        recorded_reason="",
    ),
    "elect.held": Kind(
        general.show_still, 8, tr("{node} is a candidate, but it waits for its disk."),
        tr("It must save its new term and its own vote before it asks for votes."),
    ),
    "elect.votes": Kind(
        elections.show_votes, 5, tr("{who} votes for {node}."),
        tr("With its own vote, {node} gets {share} votes."),
        several=tr("{who} vote for {node}."),
        recorded_reason="", needs="elect.start",
    ),
    "elect.no": Kind(
        elections.show_refuse_vote, 6, tr("{who} does not vote for {node}."),
        several=tr("{who} do not vote for {node}."),
        needs="elect.start",
    ),
    "elect.win": Kind(
        elections.show_win, 9, tr("{node} becomes the leader of term {term}."),
        tr("{share} votes are a majority."),
        without_term=tr("{node} becomes the leader."),
        setup_weight=8,
    ),
    "elect.two": Kind(
        elections.show_rivals, 8, tr("{who} ask for votes in the same term."),
        without_term=tr("Several nodes ask for votes."),
        recorded=tr("{who} are candidates in term {term}."),
        recorded_reason="",
    ),
    "elect.pair": Kind(
        elections.show_rivals, 7, "{draft_sentence}",
        tr("Each node votes only once in a term."),
        needs="elect.two",
    ),
    "elect.split": Kind(elections.show_rivals, 9, "{draft_sentence}", needs="elect.two"),
    "elect.lost": Kind(elections.show_win, 6, "{draft_sentence}"),
    "elect.again": Kind(
        elections.show_ask_votes, 7, "{draft_sentence}",
        tr("Each election needs a higher term. {node} is in term {term} now."),
        recorded=tr("{node} starts an election in term {term}."),
        recorded_reason="",
    ),
    "elect.many": Kind(
        elections.show_win, 9, tr("In {seconds} s, the nodes elect a leader {count} more times."),
        tr("Each election raises the term, even a failed one. The term is {term} now."),
        recorded=tr("The nodes elect a leader {count} more times."),
    ),
    "elect.seen": Kind(elections.show_win, 9, "{draft_sentence}"),
    "pre.ask": Kind(
        elections.show_ask_votes, 4, tr("{node} first asks whether it could win an election."),
        tr("This is PreVote: a node starts a new term only if a majority says yes."),
    ),
    "pre.again": Kind(
        elections.show_ask_votes, 6, tr("{node} keeps asking whether it could win. It stays in term {term}."),
    ),
    "down.term": Kind(
        elections.show_step_down, 7, "{draft_sentence}",
        tr("A leader that sees a higher term must step down."),
        without_term=tr("{sender} tells {node} about a new election, so {node} no longer leads."),
        recorded=tr("{node} moves to term {term} and steps down."),
    ),
    "down.quorum": Kind(
        elections.show_step_down, 8, tr("{node} steps down."),
        tr("No majority has answered {node} in time."),
    ),
    "down.left": Kind(elections.show_step_down, 7, tr("{node} steps down. It isn't a voter any more.")),
    "down.follow": Kind(
        general.show_still, 8, tr("{node} hears that {leader} leads term {term}. {node} now follows {leader}."),
        without_term=tr("{node} now follows {leader}."),
    ),
    "down.seen": Kind(elections.show_step_down, 6, tr("{node} isn't the leader any more.")),
    "transfer": Kind(
        elections.show_transfer, 8, tr("{node} wants {target} to become the leader."),
        tr("{node} accepts no new commands. If {target} lacks entries, {node} sends them."),
    ),
    "transfer.end": Kind(general.show_still, 8, tr("{node} accepts new commands again.")),
    # Entries
    "entry.send": Kind(
        entries.show_send_entry, 6, tr("{node} stores {what} and sends it to the others."),
        tr("The entry isn't committed. {node} waits for confirmations."),
        setup_weight=6, needs="entry.yes",
    ),
    "entry.yes": Kind(
        entries.show_confirm, 6, tr("{who} sends its confirmation of {what}."),
        several=tr("{who} send their confirmations of {what}."),
        setup_weight=6, needs="entry.send",
    ),
    "entry.commit": Kind(
        entries.show_first_commit, 7, tr("{node} commits {what}."),
        recorded_reason=tr("The recording shows entry {index} on {share} nodes."),
        setup_weight=7,
    ),
    "entry.can": Kind(
        entries.show_commit, 6, "{draft_sentence}",
        recorded=tr("{node} commits {what}."),
        recorded_reason=tr("The recording shows entry {index} on {share} nodes."),
    ),
    "entry.seen": Kind(
        general.show_still, 6, tr("Entries {first_index} to {index} are committed."),
        one_entry=tr("Entry {index} is committed."),
    ),
    "entry.more": Kind(entries.show_commit, 2, "{draft_sentence}"),
    "entry.twice": Kind(
        general.show_still, 8, tr("The log repeats {what}. The command runs only once."),
        tr("The client sent this request several times, always with the same request number."),
    ),
    "entry.wait": Kind(entries.show_send_entry, 9, "{draft_sentence}"),
    "entry.copy": Kind(entries.show_copy_entry, 10, tr("{node} sends {what} to {who}."), needs="entry.old"),
    "entry.old": Kind(entries.show_old_entry, 10, "{draft_sentence}"),
    # Logs
    "log.refuse": Kind(
        entries.show_refuse_entries, 4, tr("{who} refuses a message from {node}."),
        tr("Their logs are different. {node} looks for the last entry that both logs have."),
    ),
    "log.drop": Kind(
        entries.show_delete, 8, tr("{who} deletes {what}."),
        several=tr("{who} delete {what}."),
        recorded_reason="",
    ),
    "log.again": Kind(
        general.show_still, 10, tr("{node} stores {what} again, now as entry {index}."),
        tr("That is a mistake: the node's snapshot already has this entry, at index {first_index}."),
    ),
    "log.catchup": Kind(
        entries.show_catch_up, 7, tr("{who} gets its {count} missing entries."),
        tr("Leader {node} sends these entries from its own log."),
        several=tr("{who} get their missing entries."),
        recorded_reason="",
    ),
    "snap.take": Kind(
        general.show_change, 6, tr("{node} replaces entries 1 to {index} with a snapshot."),
        tr("The snapshot includes the result of these entries, so the log no longer needs them."),
        one_entry=tr("{node} replaces entry 1 with a snapshot."),
    ),
    "snap.send": Kind(
        entries.show_snapshot, 8, tr("{node} sends {target} a snapshot."),
        tr("{target} hasn't confirmed some entries, and {node}'s log no longer has these entries."),
    ),
    "snap.have": Kind(
        general.show_change, 7, tr("{node} installs the snapshot."),
        tr("The snapshot has the result of entries 1 to {index}."),
        one_entry=tr("{node} installs the snapshot."),
        recorded=tr("{node} now has a snapshot up to entry {index}."),
        recorded_reason="",
    ),
    # Members
    "conf.learn": Kind(
        members.show_learn, 7, tr("{node} first sends the log to {who}."),
        tr("A new node must copy the leader's log before it becomes a voter."),
    ),
    "conf.learner": Kind(
        general.show_still, 7, tr("{who} joins as a learner."),
        tr("A learner gets all entries, but it doesn't count for the majority."),
        several=tr("{who} join as learners."),
    ),
    "conf.joint": Kind(members.show_joint, 9, tr("{node} sends both lists. New voters: {who}.")),
    "conf.both": Kind(general.show_still, 9, tr("{node} now also uses the new voters: {who}.")),
    "conf.yes": Kind(members.show_joint, 8, "{draft_sentence}"),
    "conf.new": Kind(members.show_new_members, 9, "{draft_sentence}"),
    "conf.done": Kind(
        entries.show_committed, 7, tr("{node} commits the new list of voters."),
        tr("{share} have confirmed it."),
    ),
    "conf.end": Kind(general.show_still, 8, tr("{node} cancels the membership change.")),
    "conf.lost": Kind(
        general.show_still, 8, tr("{node} doesn't continue the membership change."),
        tr("{who} had not finished copying the log. You can ask for the change again."),
    ),
    "conf.no": Kind(general.show_still, 8, tr("{node} refuses the membership change.")),
    # Reads, clients, disks
    "read.ask": Kind(
        partial(clients.show_client, tr("reads {key}"), "{key}?"), 6, tr("A client asks {node} for `{key}`."),
    ),
    "read.proof": Kind(
        clients.show_prove, 5, tr("{node} first asks the others whether it still leads."),
        tr("If a majority answers in the same term, {node} was still the leader when it asked."),
    ),
    "read.index": Kind(
        clients.show_ask_leader, 6, tr("{node} asks leader {leader} for the commit index."),
        tr("A follower can't know which entries are committed now, so it must ask."),
    ),
    "read.log": Kind(
        entries.show_send_entry, 7, tr("{node} stores the read as an entry in its log."),
        tr("The client gets its answer after this entry is committed and applied."),
    ),
    "read.noop": Kind(
        entries.show_send_entry, 8, tr("Before a read, {node} sends an empty entry of term {term}."),
        tr("When a majority has this entry, {node} knows which older entries are committed."),
    ),
    "read.answer": Kind(
        partial(clients.show_client, tr("has the answer"), "{answer}", to_client=True), 7, "{draft_sentence}",
    ),
    "read.no": Kind(partial(clients.show_client, tr("gets no value"), ""), 9, "{draft_sentence}"),
    "client.ask": Kind(partial(clients.show_client, tr_as("client", "asks"), "{what}"), 8, "{draft_sentence}"),
    "client.again": Kind(partial(clients.show_client, tr("asks again"), "{what}"), 7, "{draft_sentence}"),
    "client.told": Kind(
        partial(clients.show_client, tr("has the answer"), "{answer}", to_client=True), 4, "{draft_sentence}",
    ),
    "client.hint": Kind(
        partial(clients.show_client, tr("must ask {leader}"), "{leader}", to_client=True), 5,
        tr("{node} isn't the leader. It says that {leader} leads."),
    ),
    "client.wrong": Kind(
        partial(clients.show_client, tr("must ask {leader}"), "{leader}", to_client=True), 7,
        tr("{node} says that {leader} leads, but {leader} isn't running."),
        tr("The client must ask again until it reaches a working leader."),
    ),
    "client.lost": Kind(
        partial(clients.show_client, tr("is refused"), ""), 5, tr("{node} knows no leader, so the client must wait."),
    ),
    "client.down": Kind(
        partial(clients.show_client, tr("gets no answer"), ""), 5,
        tr("{node} isn't running, so the client gets no answer."),
    ),
    "disk.wait": Kind(
        general.show_still, 5, tr("{node} writes {what} to its disk before it answers."),
        tr("If {node} crashes after the answer, the entry must still be on its disk."),
    ),
    "disk.torn": Kind(
        general.show_still, 9, tr("{node} does not start. Its disk has lost data."),
        tr("Perhaps {node} has lost entries that it had already confirmed to a leader."),
    ),
    "watch": Kind(
        partial(clients.show_client, tr("watches {key}"), "{key}", to_client=True), 6,
        tr("{client} hears that `{key}` has changed."),
    ),
    # Faults, broken invariants and the end of the story
    "fault": Kind(general.show_fault, 11, "{draft_sentence}", recorded_reason=""),
    "link": Kind(general.show_still, 7, "{draft_sentence}"),
    "broken": Kind(general.show_broken, 10, "{draft_sentence}"),
    "stays": Kind(general.show_stays, 99, "{draft_sentence}"),
    # The beats that an author writes
    "own": Kind(choosing.show_author),
    "ask": Kind(choosing.show_author),
    "message": Kind(general.show_message),
    # Runs that a search has found
    "found": Kind(general.show_found),
    "found.mistake": Kind(general.show_mistake),
    "found.still": Kind(general.show_found_still),
    # The proof of a broken rule in a recording
    "proof": Kind(general.show_proof),
    "proven": Kind(general.show_proof),
    # A lesson's page without a simulation
    "sheet": Kind(general.show_still),
}  # fmt: skip
NAMES: Final = {*KINDS, *(kind[: kind.index(".") + 1] for kind in KINDS if "." in kind)}
"""A name stands for one kind, or for a group: "elect." stands for all kinds that begin with "elect."."""


@cache
def kinds_named(names: tuple[str, ...]) -> frozenset[str]:
    """Return the kinds that these `NAMES` stand for. Raise KeyError for a misspelt name."""
    if unknown := set(names) - NAMES:
        raise KeyError(*unknown)
    groups = tuple(it for it in names if it.endswith("."))
    return frozenset(kind for kind in KINDS if kind in names or kind.startswith(groups))
