"""What each kind of beat says: (weight, sentence, reason). `{...}` are facts of the beat.

A sentence says what moves. The result is seen in the picture, and the next sentence can name it. A sentence has at most
57 characters, a reason at most 85.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Any, Final

if TYPE_CHECKING:
    from collections.abc import Sequence

    from raftlab.core.log import Entry

TEXTS: Final[dict[str, tuple[int, str, str]]] = {
    # Elections
    "elect.start": (
        7, "{node} asks the others for their votes{too}.", "{cause} {node} needs {needs} votes."
    ),
    "elect.votes": (5, "{who} vote{s} for {node}.", "With its own vote, {node} has {count} votes."),
    "elect.no": (6, "{who} do{es} not vote for {node}.", "{because}"),
    "elect.win": (9, "{node} becomes the leader of term {term}.", "{count} votes are a majority."),
    "elect.two": (
        8, "{who} ask for votes in the same term.",
        "They are candidates in term {term}. Each needs {needs} votes.",
    ),
    "elect.pair": (7, "{text}", "Each node votes only once in a term."),
    "elect.split": (
        9, "Each candidate has {yes} of {n} {group}votes. That is too few.", "{wait}"
    ),
    "elect.lost": (
        6, "{node} has only {yes} of {n} {group}votes.",
        "It needs {need} {group}votes. After a timeout, it can ask again in a new term."
    ),
    "elect.again": (
        7, "{node} asks for votes {times}.", "Each election needs a higher term. {node} is in term {term} now."
    ),
    "elect.many": (
        9, "In {time} s, the nodes elect {count} more leaders.", "The cluster is in term {term} now."
    ),
    "elect.seen": (9, "{yes} of {n} nodes vote for {node} in term {term}.", ""),
    "pre.ask": (
        4, "{node} first asks the others if it could win.",
        "This is PreVote: the term rises only if a majority says yes."
    ),
    "pre.again": (
        6, "{node} keeps asking if it could win. Its term stays {term}.",
        "This is PreVote: the term rises only if a majority says yes.",
    ),
    "down.term": (
        7, "{node} hears of term {term}{from_by} and steps down.",
        "A leader leads only in the term that it has won. {node} hasn't won term {term}.",
    ),
    "down.quorum": (8, "{node} steps down.", "For a whole election timeout, no majority has answered {node}."),
    "down.left": (7, "{node} steps down. It isn't a voter any more.", ""),
    "down.seen": (6, "{node} isn't the leader any more.", ""),
    "transfer": (
        8, "{node} wants {target} to lead.", "{node} sends {target} all missing entries and accepts no new commands."
    ),
    "transfer.end": (8, "{node} accepts new commands again.", "{because}"),
    # Entries
    "entry.send": (
        6, "{node} stores {what} and sends it to the others.",
        "The entry isn't safe yet: no other node has confirmed it.",
    ),
    "entry.yes": (6, "{who} confirm{s} {what}.", "{itself}{needs} nodes are a majority."),
    "entry.commit": (7, "{node} commits {what}.", "{because}"),
    "entry.can": (6, "{node} sends {what}. {to} confirm{s} it.", "{because}"),
    "entry.seen": (6, "Entries {first} to {index} are committed.", ""),
    "entry.more": (2, "{follow} in the same way.", ""),
    "entry.wait": (
        9, "{node} sends {what}, but {only} can answer.",
        "{reach} of {n} {group} {are} not a majority, so {node} can't commit {it}.",
    ),
    "entry.copy": (10, "{node} sends {what} to {to}.", ""),
    "entry.old": (
        10, "Entry {index} is on {copies} nodes. It is still not committed.", "{because}"
    ),
    # Logs
    "log.refuse": (
        4, "{who} refuse{s} the message of {node}.",
        "Their logs are different. {node} looks for the last entry that both logs have.",
    ),
    "log.drop": (8, "{who} delete{s} {what}.", "{was} {node} leads, and its log is different there."),
    "log.catchup": (
        7, "{who} get{s} {what}.", "Leader {node} sends them from its log."
    ),
    "snap.take": (
        5, "{node} replaces entries 1 to {index} with a snapshot.",
        "The snapshot has the result of these entries, so the log can be short.",
    ),
    "snap.send": (
        8, "{node} sends {target} a snapshot.", "{node} has deleted entries that {target} hasn't confirmed."
    ),
    "snap.have": (
        7, "{node} continues from the snapshot.", "The snapshot has the result of entries 1 to {index}."
    ),
    # Members
    "conf.learn": (7, "{node} first sends the log to {who}.", "A new node can vote only after it has caught up."),
    "conf.learner": (7, "{who} join{s} as {role}.", "A learner gets all entries, but it has no vote."),
    "conf.joint": (
        9, "{node} sends the new list of voters: {list}.",
        "{need} of {n} old voters and {need2} of {n2} new voters must confirm it.",
    ),
    "conf.both": (
        9, "{node} now also counts the new voters: {list}.",
        "From now on, a commit needs {need} of {n} old voters and {need2} of {n2} new voters.",
    ),
    "conf.yes": (8, "{who} confirm{s} the new list{too}.", "{because}"),
    "conf.new": (9, "{text}", "{because}"),
    "conf.end": (8, "{node} gives up the membership change.", "{who} {problem}."),
    "conf.no": (8, "{node} refuses the membership change.", "{because}"),
    # Reads, clients, disks
    "read.ask": (6, "A client asks {node} for `{key}`.", ""),
    "read.proof": (
        5, "{node} first asks the others if it still leads.",
        "If a majority answers, {node} was still the leader when it asked.",
    ),
    "read.index": (
        6, "{node} asks leader {leader} for its commit index.",
        "A follower can't know by itself which entries are committed now.",
    ),
    "read.log": (
        7, "{node} stores the read as an entry and sends it.",
        "The client gets its answer after this entry is committed and applied.",
    ),
    "read.noop": (
        8, "{node} first sends an empty entry of term {term}.",
        "When a majority has it, {node} knows which older entries are committed.",
    ),
    "read.answer": (7, "{node} answers the client: {value}.", "{because}"),
    "read.no": (9, "{text}", "{because}"),
    "client.ask": (8, "{client} sends {what} to {node}.", ""),
    "client.again": (7, "{client} sends {what} again.", "{because}"),
    "client.told": (4, "{node} answers {client}: `{answer}`.", ""),
    "client.hint": (5, "{node} isn't the leader. It says that {leader} leads.", ""),
    "client.wrong": (
        7, "{node} says that {leader} leads, but {leader} doesn't run.",
        "The client must ask again until there is a new leader.",
    ),
    "client.lost": (5, "{node} knows no leader, so the client must wait.", ""),
    "client.down": (5, "{node} doesn't run, so the client gets no answer.", ""),
    "disk.wait": (
        5, "{node} writes {what} to its disk before it answers.",
        "If {node} crashes after the answer, the entry must still be on its disk."
    ),
    "disk.torn": (
        9, "{node} does not start. Its disk has lost data.",
        "Perhaps {node} has confirmed entries that it doesn't have any more.",
    ),
    "watch": (6, "{client} hears that `{key}` has changed.", ""),
    # What is done to the cluster
    "fault": (11, "{text}", "{because}"),
    "link": (7, "{text}", ""),
    "broken": (10, "{text}", "{because}"),
    "stays": (99, "{text}", "{because}"),
}  # fmt: skip

VOTE_REFUSED: Final = {
    "voted": "{they} {have} already voted in term {term}.",
    "log": "{they} {have} a newer log than {node}.",
    "term": "{they} {are} in a higher term.",
    "lease": "{they} heard from the leader a short time ago.",
    "leads": "{who} lead{s} and ignore{s} vote requests.",
    "restarted": "Perhaps the old leader still runs.",
    "learner": "In {its} own log, {who} {have} no vote yet.",
}
CHANGE_REFUSED: Final = {
    "pending": "Another change isn't finished yet.",
    "own term": "It must first commit an entry of its own term.",
    "several": "The leader can change only one voter at a time.",
    "leader": "It isn't the leader.",
    "joint": "Another change isn't finished yet.",
}

ABOUT: Final = {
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
"""The kinds of beats that a scenario of each topic is about."""


def listed(names: Sequence[str], most: int = 3) -> str:
    """Return "n1, n2 and n3", or "4 nodes" if there are more than `most`."""
    if len(names) > most:
        return f"{len(names)} nodes"
    return names[0] if len(names) == 1 else ", ".join(names[:-1]) + " and " + names[-1]


def one_or_more(names: Sequence[object], one: str, more: str) -> str:
    """Return the form for one name or for several."""
    return one if len(names) == 1 else more


def subject(names: list[str]) -> dict[str, Any]:
    """Return the facts for a sentence that begins like "{who} confirm{s}"."""
    return {"who": listed(names), "nodes": names, "s": one_or_more(names, "s", "")}


def entry_name(entry: Entry) -> str:
    """Return a short command such as "`x=5`", else "entry 5"."""
    short = entry.kind == "normal" and 0 < len(entry.text) <= 10 and "bytes" not in entry.text
    return f"`{entry.text}`" if short else f"entry {entry.index}"
