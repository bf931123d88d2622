"""List the weight, the sentence and the reason for each kind of beat. The beat's facts fill the `{...}` fields.

A sentence describes the action that the animation shows. The picture shows the result, and the next beat can name this
result. A sentence has at most 57 characters, and a reason has at most 85.
"""

from __future__ import annotations

import re
from typing import TYPE_CHECKING, Any, Final

from raftlab.language import LANGUAGE, listed, tr

if TYPE_CHECKING:
    from collections.abc import Sequence

    from raftlab.core.log import Entry

TEXTS: Final[dict[str, tuple[int, str, str]]] = {
    # Elections
    "elect.start": (7, "{text}", "{because}"),
    "elect.held": (
        8,
        tr("{node} is a candidate, but it waits for its disk."),
        tr("It must save its new term and its own vote before it asks for votes."),
    ),
    "elect.votes": (5, tr("{who} votes for {node}."), tr("With its own vote, {node} gets {share} votes.")),
    "elect.no": (6, tr("{who} does not vote for {node}."), "{because}"),
    "elect.win": (9, tr("{node} becomes the leader of term {term}."), tr("{share} votes are a majority.")),
    "elect.two": (8, tr("{who} ask for votes in the same term."), "{because}"),
    "elect.pair": (7, "{text}", tr("Each node votes only once in a term.")),
    "elect.split": (9, "{text}", "{wait}"),
    "elect.lost": (6, "{text}", "{because}"),
    "elect.again": (7, "{text}", tr("Each election needs a higher term. {node} is in term {term} now.")),
    "elect.many": (
        9,
        tr("In {time} s, the nodes elect a leader {count} more times."),
        tr("Each election raises the term, even a failed one. The term is {term} now."),
    ),
    "elect.seen": (9, tr("{yes} of {n} nodes vote for {node} in term {term}."), ""),
    "pre.ask": (
        4,
        tr("{node} first asks whether it could win an election."),
        tr("This is PreVote: a node starts a new term only if a majority says yes."),
    ),
    "pre.again": (
        6,
        tr("{node} keeps asking whether it could win. It stays in term {term}."),
        "{because}",
    ),
    "down.term": (
        7,
        "{text}",
        tr("A leader that sees a higher term must step down."),
    ),
    "down.quorum": (8, tr("{node} steps down."), tr("No majority has answered {node} in time.")),
    "down.left": (7, tr("{node} steps down. It isn't a voter any more."), ""),
    "down.follow": (8, tr("{node} hears that {leader} leads term {term}. {node} now follows {leader}."), ""),
    "down.seen": (6, tr("{node} isn't the leader any more."), ""),
    "transfer": (
        8,
        tr("{node} wants {target} to become the leader."),
        tr("{node} accepts no new commands. If {target} lacks entries, {node} sends them."),
    ),
    "transfer.end": (8, tr("{node} accepts new commands again."), "{because}"),
    # Entries
    "entry.send": (
        6,
        tr("{node} stores {what} and sends it to the others."),
        tr("The entry isn't committed. {node} waits for confirmations."),
    ),
    "entry.yes": (6, tr("{who} sends its confirmation of {what}."), "{because}"),
    "entry.commit": (7, tr("{node} commits {what}."), "{because}"),
    "entry.can": (6, "{text}", "{because}"),
    "entry.seen": (6, tr("Entries {first} to {index} are committed."), ""),
    "entry.more": (2, "{text}", ""),
    "entry.twice": (
        8,
        tr("The log repeats {what}. The command runs only once."),
        tr("The client sent this request several times, always with the same request number."),
    ),
    "entry.wait": (9, "{text}", "{because}"),
    "entry.copy": (10, tr("{node} sends {what} to {to}."), ""),
    "entry.old": (10, "{text}", "{because}"),
    # Logs
    "log.refuse": (
        4,
        tr("{who} refuses a message from {node}."),
        tr("Their logs are different. {node} looks for the last entry that both logs have."),
    ),
    "log.drop": (8, tr("{who} deletes {what}."), "{because}"),
    "log.again": (
        10,
        tr("{node} stores {what} again, now as entry {index}."),
        tr("That is a mistake: the node's snapshot already has this entry, at index {first}."),
    ),
    "log.catchup": (
        7,
        tr("{who} gets its {count} missing entries."),
        tr("Leader {node} sends these entries from its own log."),
    ),
    "snap.take": (
        6,
        tr("{node} replaces entries 1 to {index} with a snapshot."),
        tr("The snapshot includes the result of these entries, so the log no longer needs them."),
    ),
    "snap.send": (
        8,
        tr("{node} sends {target} a snapshot."),
        tr("{target} hasn't confirmed some entries, and {node}'s log no longer has these entries."),
    ),
    "snap.have": (
        7,
        tr("{node} installs the snapshot."),
        tr("The snapshot has the result of entries 1 to {index}."),
    ),
    # Members
    "conf.learn": (
        7,
        tr("{node} first sends the log to {who}."),
        tr("A new node must copy the leader's log before it becomes a voter."),
    ),
    "conf.learner": (
        7,
        tr("{who} joins as a learner."),
        tr("A learner gets all entries, but it doesn't count for the majority."),
    ),
    "conf.joint": (
        9,
        tr("{node} sends both lists. New voters: {list}."),
        tr("{need} of {n} old voters and {need2} of {n2} new voters must confirm it."),
    ),
    "conf.both": (
        9,
        tr("{node} now also uses the new voters: {list}."),
        tr("From now on, a commit needs {need} of {n} old voters and {need2} of {n2} new voters."),
    ),
    "conf.yes": (8, "{text}", "{because}"),
    "conf.new": (9, "{text}", "{because}"),
    "conf.done": (7, tr("{node} commits the new list of voters."), tr("{share} have confirmed it.")),
    "conf.end": (8, tr("{node} cancels the membership change."), "{because}"),
    "conf.lost": (
        8,
        tr("{node} doesn't continue the membership change."),
        tr("{new} had not finished copying the log. You can ask for the change again."),
    ),
    "conf.no": (8, tr("{node} refuses the membership change."), "{because}"),
    # Reads, clients, disks
    "read.ask": (6, tr("A client asks {node} for `{key}`."), ""),
    "read.proof": (
        5,
        tr("{node} first asks the others whether it still leads."),
        tr("If a majority answers in the same term, {node} was still the leader when it asked."),
    ),
    "read.index": (
        6,
        tr("{node} asks leader {leader} for the commit index."),
        tr("A follower can't know which entries are committed now, so it must ask."),
    ),
    "read.log": (
        7,
        tr("{node} stores the read as an entry in its log."),
        tr("The client gets its answer after this entry is committed and applied."),
    ),
    "read.noop": (
        8,
        tr("Before a read, {node} sends an empty entry of term {term}."),
        tr("When a majority has this entry, {node} knows which older entries are committed."),
    ),
    "read.answer": (7, "{text}", "{because}"),
    "read.no": (9, "{text}", "{because}"),
    "client.ask": (8, "{text}", "{because}"),
    "client.again": (7, "{text}", "{because}"),
    "client.told": (4, "{text}", ""),
    "client.hint": (5, tr("{node} isn't the leader. It says that {leader} leads."), ""),
    "client.wrong": (
        7,
        tr("{node} says that {leader} leads, but {leader} isn't running."),
        tr("The client must ask again until it reaches a working leader."),
    ),
    "client.lost": (5, tr("{node} knows no leader, so the client must wait."), ""),
    "client.down": (5, tr("{node} isn't running, so the client gets no answer."), ""),
    "disk.wait": (
        5,
        tr("{node} writes {what} to its disk before it answers."),
        tr("If {node} crashes after the answer, the entry must still be on its disk."),
    ),
    "disk.torn": (
        9,
        tr("{node} does not start. Its disk has lost data."),
        tr("Perhaps {node} has lost entries that it had already confirmed to a leader."),
    ),
    "watch": (6, tr("{client} hears that `{key}` has changed."), ""),
    # Faults, broken invariants and the end of the story
    "fault": (11, "{text}", "{because}"),
    "link": (7, "{text}", ""),
    "broken": (10, "{text}", "{because}"),
    "stays": (99, "{text}", "{because}"),
}
SEVERAL: Final = {
    "elect.votes": tr("{who} vote for {node}."),
    "elect.no": tr("{who} do not vote for {node}."),
    "entry.yes": tr("{who} send their confirmations of {what}."),
    "log.drop": tr("{who} delete {what}."),
    "log.catchup": tr("{who} get their missing entries."),
    "conf.learner": tr("{who} join as learners."),
}
"""A beat uses these sentences if its fact `nodes` has more than one name."""
ONE_ENTRY: Final = {
    "entry.seen": tr("Entry {index} is committed."),
    "snap.take": tr("{node} replaces entry 1 with a snapshot."),
    "snap.have": tr("{node} installs the snapshot."),
}
"""A beat uses these sentences if it is about only one entry, to avoid "entries 1 to 1"."""
RECORDED: Final = {
    "elect.start": (tr("{node} starts an election in term {term}."), ""),
    "elect.again": (tr("{node} starts an election in term {term}."), ""),
    "elect.two": (tr("{who} are candidates in term {term}."), ""),
    "elect.votes": ("", ""),
    "elect.many": (tr("The nodes elect a leader {count} more times."), TEXTS["elect.many"][2]),
    "down.term": (tr("{node} moves to term {term} and steps down."), TEXTS["down.term"][2]),
    "entry.commit": ("", tr("The recording shows entry {index} on {copies} nodes.")),
    "entry.can": (TEXTS["entry.commit"][1], tr("The recording shows entry {index} on {copies} nodes.")),
    "log.drop": ("", ""),
    "log.catchup": ("", ""),
    "snap.have": (tr("{node} now has a snapshot up to entry {index}."), ""),
    "fault": ("", ""),
}
"""A recording shows no timers, messages or disks. So its beats use this sentence (if there is one) and this reason."""
NOT_RECORDED: Final = ("elect.lost", "elect.split", "elect.pair", "entry.send", "entry.yes", "entry.wait")
"""These kinds of beats are only about messages, such as the votes that reach a loser. A recording doesn't get them."""
CHANGE_REFUSED: Final = {
    "pending": tr("An earlier membership change isn't finished yet."),
    "own term": tr("It must first commit an entry of its own term."),  # not translated
    "several": tr("The leader can add or remove only one voter at a time."),
    "leader": tr("It isn't the leader."),
    "transferring": tr("It is transferring its leadership."),
    "joint": tr("An earlier membership change isn't finished yet."),
}

ABOUT: Final = {  # not translated
    "elections": ("elect.", "pre.", "down.", "transfer", "transfer.end"),
    "the log": ("log.", "entry."),
    "members": ("conf.", "down.left"),
    "snapshots": ("snap.",),
    "reads": ("read.",),
    "clients and keys": ("client.", "watch", "read.answer"),
    "disks": ("disk.",),
    "networks": ("fault", "elect.again", "down."),
    "broken rules": ("elect.", "entry."),
    "first steps": ("elect.", "entry.", "log."),
}
"""This lists the kinds of beats that are important for each topic of a scenario."""

WITHOUT_TERM: Final = {
    "elect.win": tr("{node} becomes the leader."),
    "elect.start": tr("{node} starts a new election, and asks for votes."),
    "elect.two": tr("Several nodes ask for votes."),
    "down.term": tr("{by} tells {node} about a new election, so {node} no longer leads."),
    "down.follow": tr("{node} now follows {leader}."),
}
"""These sentences are for people who don't know terms yet."""
RING: Final = tr("A ring without a crown marks a candidate: a node that wants to become the leader.")


def list_or_count(names: Sequence[str], most: int = 3) -> str:
    """Return "n1, n2 and n3", or "4 nodes" if there are more than `most`."""
    if len(names) > most:
        return tr("{count} nodes", count=len(names))
    return listed(names)


def tight(text: str) -> str:
    """Remove spaces between Chinese characters. They appear when a Chinese value fills a placeholder."""
    return re.sub(r"(?<=[\u3000-\u9fff\uff00-\uffef]) (?=[\u4e00-\u9fff])", "", text)


def as_sentence(text: str) -> str:
    """Return the text with a capital letter for "entry", or with "Node" before a name that is only one letter."""
    if text.startswith("entry"):
        return text[0].upper() + text[1:]
    if LANGUAGE == "en" and text[0].islower() and text[1:2] in (" ", ","):
        several = text[1] == "," or text[2:].startswith("and ")
        # In a sentence, a node with the name "a" would look like the English article.
        return f"Node{'s' * several} {text}"
    return text


def subject(names: list[str]) -> dict[str, Any]:
    """Return the facts `who` and `nodes` for a sentence such as "{who} votes for n1"."""
    return {"who": list_or_count(names), "nodes": names}


def first_sentence_and_rest(text: str) -> list[str]:
    """Split a text after its first sentence. If it has only one sentence, return only this sentence."""
    return [it for it in re.split(r"(?<=\.) |(?<=。)", text, maxsplit=1) if it]


def entry_name(entry: Entry) -> str:
    """Return the entry's command if it is short, such as "`x=5`". Otherwise return a name such as "entry 5"."""
    short = entry.kind == "normal" and 0 < len(entry.text) <= 10 and "bytes" not in entry.text
    return f"`{entry.text}`" if short else tr("entry {index}", index=entry.index)


def is_person(client: str) -> bool:
    """Return whether a client is a person in the story, such as "Ann". A name in small letters is a program."""
    return client.rstrip("0123456789").isalpha() and not client[0].islower()
