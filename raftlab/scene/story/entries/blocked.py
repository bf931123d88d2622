"""Find the beats about a leader that reaches too few voters to commit its new entries."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from raftlab.core import events as e
from raftlab.core.events.replication import appended_by
from raftlab.core.model import LEADER
from raftlab.core.quorum import is_quorum, voters_of
from raftlab.language import listed, sentences, tr, tr_count
from raftlab.scene.reach import config_of, loses_all, reached, runs, share_in_words, weakest
from raftlab.scene.story.beat import Draft
from raftlab.scene.story.beat_families import WaitingEntries
from raftlab.scene.words import distinct_names, list_or_count

if TYPE_CHECKING:
    from collections.abc import Sequence

    from raftlab.core.log import Entry
    from raftlab.core.model import Cluster
    from raftlab.scene.story.walk import Handlers, Walk


NAMED_ENTRIES: Final = 2
"""A caption names at most this many entries. If there are more, it counts them."""


class BlockedLeaders:
    """Creates a beat when a leader stores a client's entry, but no majority can answer."""

    def __init__(self, walk: Walk) -> None:
        self.walk = walk
        self.handlers: Handlers = {e.EntryAppended: self.store, e.EntriesAppended: self.store}

    def store(self, event: e.EntryAppended | e.EntriesAppended) -> None:
        """Add a beat if the leader can't commit its newest entry. Several such entries in a row share one beat."""
        walk, name, entry = self.walk, str(event.node), appended_by(event)[-1]
        if walk.before.role is not LEADER or entry.kind != "normal":
            return
        reachable = [it for it in reached(walk.cluster, name) if it == name or self._has_working_disk(it)]
        if is_quorum(config_of(walk.cluster, name), reachable):
            return
        # Beats about the leader's older entries can come in between. They don't end a row of waiting entries.
        last = next((it for it in reversed(walk.beats) if not it.is_about("entry.old", "entry.copy")), None)
        if isinstance(last, WaitingEntries) and last.node == name:
            if entry.client and (entry.client, entry.sequence) == (last.entries[-1].client, last.entries[-1].sequence):
                return  # A client only repeats its request.
            last.entries.append(entry)
            last.position, last.at_us = walk.now
            last.draft = _draft(walk.cluster, name, last.entries, reachable)
            return
        beat = WaitingEntries(
            "entry.wait", *walk.now, node=name, index=entry.index, entries=[entry],
            nodes=[it for it in reachable if it != name], draft=_draft(walk.cluster, name, [entry], reachable),
            client=walk.client_asking("client.ask", name) or walk.client_asking("client.again", name),
        )  # fmt: skip
        walk.note_once_per_situation(beat, name)

    def _has_working_disk(self, follower: str) -> bool:
        """Return whether the follower's disk works. While the disk hangs, the follower can't confirm an entry."""
        return self.walk.cluster.nodes[follower].stalled_us <= self.walk.now_us


def names_or_count(names: Sequence[str]) -> str:
    """Return the names of a few entries as one text, such as "`x=1` and `x=2`", or else "3 entries"."""
    return tr("{count} entries", count=len(names)) if len(names) > NAMED_ENTRIES else listed(names)


def _draft(cluster: Cluster, leader: str, entries: list[Entry], reachable: list[str]) -> Draft:
    """Return the words for a leader that can't commit `entries`, because only the nodes `reachable` can answer."""
    parameters, config = cluster.parameters, config_of(cluster, leader)
    what, others = names_or_count(distinct_names(entries)), [name for name in reachable if name != leader]
    # With these settings, the leader perhaps never sends some of the entries.
    if parameters.batch_delay_us or parameters.max_inflight or len(entries) > parameters.max_entries_per_message:
        text = tr("{leader} stores {what}, but too few voters can answer.", leader=leader, what=what)
    elif others:
        nodes = list_or_count([name for name in cluster.nodes if name in others])
        text = tr("{leader} sends {what}, but only {nodes} can answer.", leader=leader, what=what, nodes=nodes)
    else:
        text = tr("{leader} sends {what}, but nobody can answer.", leader=leader, what=what)
    hearing = [it for it in voters_of(config) if runs(cluster, it) and not loses_all(cluster.link(leader, it))]
    unheard = [it for it in hearing if cluster.is_cut(it, leader)]
    if unheard and is_quorum(config, [*reachable, *unheard]):  # A count would look like a count of copies.
        because = tr("The messages of {leader} reach {nodes}, but no answer comes back.")
        return Draft(text, because.format(leader=leader, nodes=list_or_count(unheard)))
    count, total, group = weakest(config, reachable)
    share = share_in_words(
        count, total, group or ("voters" if config.learners or total < len(cluster.nodes) else "nodes")
    )
    if len(entries) == 1:
        because = tr_count(
            "{share} is not a majority, so {leader} can't commit it.",
            "{share} are not a majority, so {leader} can't commit it.",
            count,
            share=share,
            leader=leader,
        )
    else:
        because = tr_count(
            "{share} is not a majority, so {leader} can't commit them.",
            "{share} are not a majority, so {leader} can't commit them.",
            count,
            share=share,
            leader=leader,
        )
    if leader not in voters_of(config):
        because = sentences(tr("{leader} doesn't count itself.", leader=leader), because)
    return Draft(text, because)
