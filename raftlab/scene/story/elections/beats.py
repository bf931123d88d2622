"""Turn the recorded elections of a run into beats."""

from __future__ import annotations

from collections import defaultdict
from typing import TYPE_CHECKING, Final

from raftlab.language import tr
from raftlab.scene.story.beat import Draft
from raftlab.scene.story.beat_families import Answers, RepeatedElection
from raftlab.scene.story.elections.losses import add_split_vote, has_random_timers
from raftlab.scene.story.elections.records import close_us, held_beat
from raftlab.scene.story.elections.refusals import heard_refusals, why_pre_vote_fails
from raftlab.scene.story.elections.single import add_single_election

if TYPE_CHECKING:
    from raftlab.scene.story.beat import Beat
    from raftlab.scene.story.elections.records import Election
    from raftlab.scene.story.walk import Walk


_SHOWN_FAILURES: Final = 2
"""A story has room for about this many split votes in a row. If there are more, the next election counts them."""


class ElectionBeats:
    """Creates the beats for all elections of a run. Each election belongs to the first case that fits:

    1. A PreVote round gets its own kind of beat.
    2. The requests are held: they never leave the node. Several such elections share one beat.
    3. A node loses again, and nothing has changed. These elections share the beat "asks again".
    4. Several rivals start together, and none wins. They share the beats of a split vote.
    5. Any other election gets its own beats.
    """

    def __init__(self, walk: Walk, elections: list[Election]) -> None:
        self.walk, self._elections = walk, elections
        # `_by_term` and `_starts` have only the elections whose requests leave the candidate.
        self._by_term: dict[int, list[Election]] = defaultdict(list)
        self._starts: dict[str, list[int]] = defaultdict(list)  # the positions of each node's elections
        for election in elections:
            if not election.is_pre_vote and not election.is_held:
                self._by_term[election.term].append(election)
                self._starts[election.node].append(election.position)
        self._last_tries: dict[str, Beat] = {}  # the beat of each node's last try since the last win
        self._failed_rounds: dict[str, Election] = {}  # each node's last failed PreVote round that has a beat
        self._behind: set[str] = set()  # Since the last win, voters have refused these nodes because of their logs.
        self._split_term = 0  # the term of the last split vote, or 0

    def add_all(self) -> None:
        """Add the beats of all elections to the walk."""
        for election in self._elections:
            if election.is_pre_vote:
                self._add_pre_vote(election)
                self._split_term = 0  # With PreVote, the first timeout doesn't always start the next election.
            elif not election.is_held:
                self._add_election(election)
            elif not self._was_held(election.node):
                self._last_tries[election.node] = election.note(self.walk, held_beat(self.walk, election))

    def _was_held(self, node: str) -> bool:
        """Return whether the requests of the node's last try have never left the node."""
        return node in self._last_tries and self._last_tries[node].is_about("elect.held")

    def _add_election(self, election: Election) -> None:
        """Add the beats of an election whose requests leave the candidate."""
        same_term = self._by_term[election.term]
        group = [it for it in same_term if self._are_rivals(it, election)]  # This includes the election itself.
        rivals = [it for it in group if it is not election]
        if not rivals and self._is_repetition(election):
            self._add_repetition(election)
        elif rivals and not any(it.win_position for it in group):
            if election is group[0]:
                add_split_vote(self.walk, group)
                # If one more candidate follows in this term, the split vote isn't the cause of the next term.
                self._split_term = election.term if same_term[-1] is group[-1] else 0
        else:
            cause = self._cause_after_split(election) or election.start_reason
            self._last_tries[election.node] = add_single_election(self.walk, election, rivals, cause)
        if election.win_position:
            self._last_tries, self._behind = {}, set()
        elif _is_behind(election):
            self._behind.add(election.node)

    def _are_rivals(self, one: Election, other: Election) -> bool:
        """Return whether two elections of the same term start close together and overlap."""
        first, last = sorted((one, other), key=lambda it: it.position)
        return not first.has_ended_before(last.at_us) and last.at_us - first.at_us < close_us(self.walk.cluster)

    def _is_repetition(self, election: Election) -> bool:
        """Return whether a node loses like in its last try, so that "asks again" says enough."""
        last = self._last_tries.get(election.node)
        if last is None or election.win_position or self._was_held(election.node) or self._must_show_refusal(election):
            return False
        return not any(last.position < fault < election.position for fault in self.walk.fault_positions)

    def _must_show_refusal(self, election: Election) -> bool:
        """Return whether a candidate loses because of its log, and "asks again" would hide this reason.

        After a user's action, the story shows this reason once for each node. For `etcd up`, it always shows it.
        """
        is_new_after_action = self.walk.start > 0 and election.node not in self._behind
        return _is_behind(election) and (is_new_after_action or self.walk.timeline.header.is_live_etcd)

    def _add_repetition(self, election: Election) -> None:
        """Add the beat "asks again". If the node's last beat is such a beat, move it to this election instead."""
        name, beat = election.node, self._last_tries[election.node]
        if not isinstance(beat, RepeatedElection):
            beat = RepeatedElection(
                "elect.again", election.position, election.at_us, election_positions=self._starts[name]
            )
            self._last_tries[name] = election.note(self.walk, beat)
        beat.position, beat.at_us, beat.term = election.position, election.at_us, election.term
        beat.voters = election.yes
        beat.draft = Draft(
            tr("{node} asks for votes again.", node=name),
            tr("Each election needs a higher term. {node} is in term {term} now.", node=name, term=election.term),
        )

    def _cause_after_split(self, election: Election) -> str:
        """If this is the first election after a split vote, say why its candidate was first. Otherwise return ""."""
        term, split_term = election.term, self._split_term
        is_first = split_term and term == split_term + 1 and election is self._by_term[term][0]
        if not is_first or election.is_forced:
            return ""
        if (failed := self._failed_terms(split_term)) > _SHOWN_FAILURES:
            return tr("{count} terms in a row had no winner. Term {term} begins.", count=failed, term=term)
        if all(has_random_timers(self.walk.timeline, it) for it in (self._by_term[split_term][0], election)):
            return tr("Its random timer ran out first, so it starts term {term}.", term=term)
        return tr("Its timer ran out first, so it starts term {term}.", term=term)

    def _failed_terms(self, last: int) -> int:
        """Return how many terms in a row had an election but no winner. Count backwards from the term `last`."""
        term = last
        while self._by_term.get(term) and not any(it.win_position for it in self._by_term[term]):
            term -= 1
        return last - term

    def _add_pre_vote(self, election: Election) -> None:
        """Add a beat for a PreVote round. Repeated rounds that fail in the same term share one beat."""
        name, last = election.node, self._last_tries.get(election.node)
        later = next((it for it in self._elections if it.node == name and it.position > election.position), None)
        has_failed = later is None or later.is_pre_vote
        if has_failed and last is not None and last.is_about("pre.") and last.term == election.term:
            if last.is_about("pre.again"):
                return
            last.kind = "pre.again"  # The beat of the first round now stands for all rounds.
            last.draft = Draft(
                tr("{node} keeps asking whether it could win. It stays in term {term}.", node=name, term=last.term),
                why_pre_vote_fails(self._failed_rounds[name], self.walk.timeline),
            )
            return
        draft = Draft(
            tr("{node} first asks whether it could win an election.", node=name),
            tr("This is PreVote: a node starts a new term only if a majority says yes."),
        )
        no = [it.node for it in heard_refusals(election, self.walk.timeline)]
        beat = Answers("pre.ask", *self.walk.at(election.position), nodes=no, voters=election.yes, draft=draft)
        election.note(self.walk, beat)
        if has_failed:
            self._last_tries[name], self._failed_rounds[name] = beat, election


def _is_behind(election: Election) -> bool:
    """Return whether a voter has refused the candidate because of its log."""
    return any(it.reason in ("log", "length") for it in election.no)
