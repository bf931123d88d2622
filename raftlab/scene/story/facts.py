"""List the facts that a beat can have. Each kind of beat uses only a few of them."""

from __future__ import annotations

from typing import TYPE_CHECKING, TypedDict

if TYPE_CHECKING:
    from collections.abc import Sequence

    from raftlab.core.events import InvariantBroken, MessageReceived
    from raftlab.core.log import Entry
    from raftlab.scene.acts.director import Flight
    from raftlab.scene.picture import Bar, Check
    from raftlab.scene.story.beat import Beat


class Facts(TypedDict, total=False):
    """The values for a beat's sentence and picture. A position is the number of an event in the timeline.

    This class lists each key that code reads by its name. `Walk.note` also takes keys that only fill a placeholder in
    `KINDS`, or that only help `Walk.has` to find a beat.
    """

    # Most beats
    node: str  # This node acts.
    nodes: list[str]  # The action concerns these nodes.
    target: str  # This node receives a snapshot or the leadership.
    leader: str
    term: int
    index: int
    count: int  # the number of entries or of elections
    start: int  # The action begins at this position.

    # Finished words, for the placeholders in `KINDS`
    text: str  # the sentence
    because: str  # the reason
    what: str  # the name of an entry
    who: str  # the names of `nodes`
    needs: str  # the votes or copies that a majority needs, such as "2 of 3"
    share: str  # the votes or copies that the node has

    # Elections
    voters: Sequence[str]  # These nodes have voted, or have confirmed an entry.
    yes: int | None  # the number of votes, or None if the trace doesn't show it
    n: int  # the number of all voters
    need: int  # the size of a majority
    time: int  # Many elections have taken this many seconds.
    is_alone: bool  # The node is the only voter.
    candidates: dict[str, list[str]]  # the votes of each candidate
    tries: list[tuple[int, int]]  # the position and the term of each repeated election
    refused: tuple[str, ...]  # These nodes have refused to vote.
    refusal: str  # the reason of their `VoteRefused`
    compares_logs: bool  # The logs decide this election, so the picture shows them.
    by: str | None  # This node's message makes the leader step down.
    request: MessageReceived | None  # This message of the old leader has caused the answer with the higher term.

    # Entries
    entries: list[Entry]
    entry_term: int  # the term of the entry at `index`
    first: int  # the index of the first entry
    counts: dict[str, int]  # how many entries each follower gets
    own: Sequence[str]  # the leader, if its own copy counts
    counted: Sequence[str]  # These nodes had confirmed the entry before the beat.
    is_enough: bool  # The copies are a majority.
    with_older: bool  # The commit includes entries of older terms.
    is_told: bool  # An earlier beat has shown this entry.
    resumed: int  # After a pause or a fault, the copying goes on at this position.
    lost: list[tuple[int, int, str]]  # the index, term and command of each deleted entry
    was_committed: bool  # A deleted entry was committed.
    only_store: list[str]  # These nodes store the new entry, but delete nothing.

    # Clients
    client: str
    client_words: str  # the label beside the client
    whose: str  # This sentence says who has sent the command.
    key: str
    value: str
    is_missing: bool  # The key doesn't exist.
    context: str  # the engine's name for a read

    # Membership changes
    old: Sequence[str]
    new: Sequence[str]
    up_to: int  # A learner must catch up to this index.
    reached: list[str]  # These learners have caught up.

    # Faults and broken rules
    last: int  # The last of several faults or heartbeats has this position.
    affected: list[str]  # The fault concerns these nodes.
    back: bool  # A node runs again.
    network: bool  # Links have changed.
    change: tuple[str, float]  # the setting that has changed on all `links`, and its new value
    links: list[tuple[str, str]]
    broken: InvariantBroken

    # Runs that a search has found
    arrivals: list[int]  # Messages arrive at these positions.
    sends: range  # The node sends its messages at these positions.
    notes: list[str]  # the sentences of the reason
    missing: list[str]  # sentences about messages that don't arrive
    left_out: list[str]  # Only a printed story has room for these sentences.
    misses_leader: bool  # A message to a leader is lost.
    is_commit: bool
    stores_later: bool  # The next beat shows the new leader's empty entry.

    # Changes to the caption
    is_written: bool  # The author of a lesson or lecture has written the caption.
    is_recorded: bool  # The beat comes from a recording of your own Raft, so it gets other words.
    is_summary: bool
    is_simple: bool  # The lesson hasn't explained majorities yet.
    simple_reason: str  # the reason for such a lesson
    without_term: str  # the sentence for a lesson that hides terms
    lead_in: str  # This sentence appears while the picture moves.
    reason_waits: bool  # The reason appears only at the end of the motion.
    is_immediate: bool  # The motion begins without time for reading.

    # Changes to the picture
    of: Beat | None  # The beat shows this other beat's picture.
    only_nodes: bool
    lit: int  # This index is highlighted.
    compared: int  # A follower compares the entry with this index.
    check: Check
    bars: tuple[Bar, ...]
    shows_reach: bool  # A bar shows how many nodes the leader reaches.
    is_compared: bool  # The picture appears beside another cluster's picture.
    arrival: int  # The picture shows the message that will arrive at this position.
    on_its_way: Flight
