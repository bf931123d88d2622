"""Find the beats about reads: how a client asks, how the node makes sure that its value is new, and its answer."""

from __future__ import annotations

from collections import defaultdict
from typing import TYPE_CHECKING, NamedTuple

from raftlab.core import events as e
from raftlab.core.log import UNKNOWN
from raftlab.core.model import LEADER
from raftlab.core.quorum import is_quorum
from raftlab.language import tr, tr_as
from raftlab.scene.reach import config_of, has_stopped_leading, runs
from raftlab.scene.story.beat import Draft
from raftlab.scene.story.beat_families import ClientBeat, EntryBeat, Exchange, Read, WaitingEntries
from raftlab.scene.words import is_person

if TYPE_CHECKING:
    from raftlab.core.machine import Machine
    from raftlab.core.model import Cluster
    from raftlab.scene.story.beat import Beat
    from raftlab.scene.story.walk import Handlers, Walk
    from raftlab.trace import Timeline


class _Newest(NamedTuple):
    """The newest data in the cluster: its revision, and the value of one key."""

    revision: int = 0
    value: str | None = None


class Reads:
    """Observes the reads of clients, and creates beats about them."""

    def __init__(self, walk: Walk) -> None:
        self.walk = walk
        # The keys of these two dictionaries are a client and the number of its request.
        self._asked: dict[tuple[str, int], e.ClientAsked] = {}  # the last try of each read
        self._newest: dict[tuple[str, int], _Newest] = {}  # the data at the first try of each read
        self._stuck: dict[str, list[Read]] = defaultdict(list)  # the beats from `wait_in_vain`, by the read's context
        self._before_crash: dict[int, Machine] = {}  # the data that a node loses, by the position of its crash
        self.handlers: Handlers = {
            e.ClientAsked: self.ask,
            e.ReadStarted: self.start,
            e.RequestAccepted: self.store,
            e.EntryAppended: self.begin_term,
            e.ReadConfirmed: self.wait_in_vain,
            e.ReadAnswered: self.answer_read,
            e.ClientAnswered: self.answer_request,
        }

    def ask(self, event: e.ClientAsked) -> None:
        """Add a beat when a client asks for a key."""
        if not event.reads:
            return
        walk, key, name = self.walk, event.text, event.node or tr("the cluster")
        text = tr("A client asks {node} for the value of `{key}`.", node=name, key=key)
        if event.reads == "serializable":
            text = tr("A client asks {node} for a local read of `{key}`.", node=name, key=key)
        elif is_person(event.client):
            text = tr("{person} asks {node} for the value of `{key}`.", person=event.client, node=name, key=key)
        beat = Read(
            "read.ask", *walk.now, node=name, key=key, client=event.client, words=tr("reads {key}", key=key),
            label=f"{key}?", draft=Draft(text),
        )  # fmt: skip
        walk.note(beat)
        newest = self._newest_machine()
        self._newest.setdefault((event.client, event.sequence), _Newest(newest.revision, newest.value(key)))
        self._asked[event.client, event.sequence] = event

    def _newest_machine(self) -> Machine:
        """Return the newest data that any node has had. Perhaps the only node with this data has crashed."""
        walk = self.walk
        for at in walk.timeline.postings("NodeCrashed") if walk.timeline.header.is_simulation else ():
            if at < walk.position and at not in self._before_crash:
                self._before_crash[at] = walk.timeline.state(at - 1).nodes[str(walk.timeline.event(at).node)].machine
        machines = (*(node.machine for node in walk.cluster.nodes.values()), *self._before_crash.values())
        return max(machines, key=lambda it: it.revision)

    def start(self, event: e.ReadStarted) -> None:
        """Add a beat if a read begins: a leader checks that it still leads, or a follower asks for the commit index."""
        walk, cluster, name = self.walk, self.walk.cluster, str(event.node)
        node = cluster.nodes[name]
        if node.role is LEADER and self._asks_others(name):
            draft = Draft(
                tr("{node} first asks the others whether it still leads.", node=name),
                tr("If a majority answers in the same term, {node} was still the leader when it asked.", node=name),
            )
            client, words = walk.client_asking("read.ask", name), tr_as("client", "waits")
            beat = ClientBeat("read.proof", *walk.now, node=name, client=client, words=words, draft=draft)
            walk.note_once_per_situation(beat, name)
        elif node.role is not LEADER and node.leader and not has_stopped_leading(cluster, node.leader):
            draft = Draft(
                tr("{node} asks leader {leader} for the commit index.", node=name, leader=node.leader),
                tr("A follower can't know which entries are committed now, so it must ask."),
            )
            walk.note_once(Exchange("read.index", *walk.now, node=name, other=node.leader, draft=draft))

    def _asks_others(self, leader: str) -> bool:
        """Return whether a leader sends heartbeats before it answers a read."""
        cluster = self.walk.cluster
        has_rule = cluster.parameters.read_mode == "read_index" and "read-at-once" not in cluster.off
        return has_rule and not self._is_majority_alone(leader)

    def _is_majority_alone(self, name: str) -> bool:
        return is_quorum(config_of(self.walk.cluster, name), [name])

    def store(self, event: e.RequestAccepted) -> None:
        """Add a beat if a leader stores a read as an entry in its log, unless a beat says that this entry waits."""
        walk, name = self.walk, str(event.node)
        if (event.client, event.sequence) not in self._asked:
            return
        if not any((it.node, it.index) == (name, event.index) for it in walk.noted("entry.wait", WaitingEntries)):
            draft = Draft(
                tr("{node} stores the read as an entry in its log.", node=name),
                tr("The client gets its answer after this entry is committed and applied."),
            )
            walk.note_once(EntryBeat("read.log", *walk.now, node=name, index=event.index, draft=draft))

    def begin_term(self, event: e.EntryAppended) -> None:
        """Add a beat if a read makes a new leader store an empty entry. The read waits for its commit (§8)."""
        walk, name, entry = self.walk, str(event.node), event.entry
        if entry.kind != "noop" or event.cause is None or self._is_majority_alone(name):
            return
        if isinstance(walk.timeline.event(event.cause), e.ReadStarted):
            draft = Draft(
                tr("For the first read in term {term}, {node} adds an empty entry.", node=name, term=entry.term),
                tr("When a majority has this entry, {node} knows which older entries are committed.", node=name),
            )
            walk.note_once(EntryBeat("read.noop", *walk.now, node=name, index=entry.index, draft=draft))

    def wait_in_vain(self, event: e.ReadConfirmed) -> None:
        """Add a beat if a removed node can't answer a read, because the leader sends it no more entries."""
        cluster, name = self.walk.cluster, str(event.node)
        read, leader = cluster.nodes[name].reads.get(event.context), cluster.leader()
        if read is None or leader is None:
            return
        if name in (leader.name, *leader.progress, *config_of(cluster, leader.name).members()):
            return
        because = tr(
            "{node} must first apply entry {index}. But {node} isn't a voter or a learner, so it gets no entries.",
            node=name,
            index=event.read_index,
        )
        draft = Draft(tr("{name} can't answer the read.", name=name), because)
        self._stuck[event.context].append(self._note_no_value(self.walk.position, name, read.key, draft))

    def answer_read(self, event: e.ReadAnswered) -> None:
        """Add a beat when a node answers a read without a log entry."""
        for beat in self._stuck.pop(event.context, ()):
            self.walk.forget(beat)  # The removed node does answer, so the beat from `wait_in_vain` was wrong.
        self._note_answer(str(event.node), event.client, event.key, event.value, self._how_new(event))

    def _how_new(self, event: e.ReadAnswered) -> str:
        """Return a text that says whether the value of an answer is old, or can be old. Return "" if we don't know."""
        newest = self._newest.get((event.client, event.sequence), _Newest())
        # raftlab doesn't know the keys of a real cluster.
        is_behind = self.walk.timeline.header.is_simulation and event.revision < newest.revision
        if is_behind and newest.value not in (event.value, ""):
            if newest.value is None:
                return tr("This value is old. The key no longer exists.")
            return tr("This value is old. A newer value is `{newest}`.", newest=newest.value)
        if event.consistency != "linearizable":
            return tr("{node} doesn't ask other nodes. So the value could be old.", node=event.node)
        if is_behind or self._may_miss_commits(str(event.node)):
            return ""
        cause = None if event.cause is None else self.walk.timeline.event(event.cause)
        if isinstance(cause, e.ReadStarted) and cause.has_lease:
            return tr("{node}'s lease isn't over, so it doesn't need to ask the others.", node=event.node)
        return tr("{node} has applied all entries that were committed when the client asked.", node=event.node)

    def _may_miss_commits(self, name: str) -> bool:
        """Return whether a node that reads with a lease may have missed commits, for example with a slow clock."""
        cluster = self.walk.cluster
        applied = cluster.nodes[name].last_applied
        return cluster.parameters.read_mode == "lease" and (applied is UNKNOWN or applied < self.walk.commits.highest)

    def answer_request(self, event: e.ClientAnswered) -> None:
        """Add a beat when a read fails, or when a read from the log gets its value."""
        asked = self._asked.get((event.client, event.sequence))
        if asked is None or event.meaning == "forgotten":
            return
        if event.outcome == "ok":
            because = tr("A majority has stored the entry `get {text}`, so the value can't be old.", text=asked.text)
            self._note_answer(str(event.node), event.client, asked.text, event.answer, because)
        else:
            self._note_failure(event.node or asked.node or "", asked.text, event.outcome)

    def _note_answer(self, name: str, client: str, key: str, value: str | None, because: str) -> None:
        """Add the beat for an answer. If this situation already has the same answer, remove the read's question."""
        walk, label = self.walk, f"{key}={value}"
        text = tr("{node} answers the client: `{key}={value}`.", node=name, key=key, value=value)
        if is_person(client):
            text = tr("{node} answers {person}: `{key}={value}`.", node=name, person=client, key=key, value=value)
        words = tr("gets {key}={value}", key=key, value=value)
        if value is None:
            text = tr("{node} answers the client: `{key}` doesn't exist.", node=name, key=key)
            if is_person(client):
                text = tr("{node} answers {person}: `{key}` doesn't exist.", node=name, person=client, key=key)
            label, words = tr("no {key}", key=key), tr("has the answer")
        beat = Read(
            "read.answer", *walk.now, node=name, key=key, is_key_missing=value is None, client=client,
            words=words, label=label, draft=Draft(text, because),
        )  # fmt: skip
        is_new = walk.note_once_per_situation(beat, name, key, value)
        if not is_new and (questions := [it for it in walk.noted("read.ask", Read) if it.key == key]):
            walk.forget(questions[-1])

    def _note_failure(self, name: str, key: str, outcome: str) -> None:
        """Add the beat for a read that ends without a value."""
        walk, text = self.walk, tr("{name} refuses the read.", name=name)
        if outcome == "nobody":
            text = tr("The client gets no answer.")
        elif outcome == "unknown":
            text = tr("{name} can't answer the read.", name=name)
        # The leader can step down later in this step. The answer is an effect of that, so its beat must come later.
        position = min(walk.timeline.step_end(walk.position), walk.stop - 1)
        because = _why_it_fails(walk.timeline.state(position), name, outcome)
        self._note_no_value(position, name, key, Draft(text, because))

    def _note_no_value(self, position: int, name: str, key: str, draft: Draft) -> Read:
        beat = Read("read.no", *self.walk.at(position), node=name, key=key, words=tr("gets no value"), draft=draft)
        return self.walk.note(beat)


def with_failed_read(timeline: Timeline, beats: list[Beat], action: int) -> list[Beat]:
    """Return the beats after a user's action, and one more if a read that waits at `action` gets no value."""
    answers = map(timeline.event, timeline.postings("ReadAnswered"))
    answered = {(it.client, it.sequence) for it in answers if isinstance(it, e.ReadAnswered)}
    nodes = timeline.state(action).nodes
    waiting = ((name, it) for name in nodes for it in nodes[name].reads.values() if it.origin is None)
    failing = [(name, it) for name, it in waiting if (it.client, it.sequence) not in answered]
    if not failing or len(beats) < 2:
        return beats
    name, read = failing[0]
    position, text = beats[0].position, tr("{name} can't answer the read.", name=name)
    for at in timeline.postings("ClientAnswered"):
        end = timeline.event(at)
        assert isinstance(end, e.ClientAnswered)
        if at > action and (end.node, end.client, end.sequence) == (name, read.client, read.sequence):
            if end.outcome == "refused":  # A leader steps down only later in this step.
                position, text = timeline.step_end(at), tr("{name} refuses the read.", name=name)
            break
    because = _why_it_fails(timeline.state(position), name, "refused")
    beat = Read(
        "read.no", position, timeline.time_of(position), text, because, node=name, key=read.key, client=read.client,
        words=tr("gets no value"),
    )  # fmt: skip
    place = sum(it.position <= position for it in beats[:-1])
    return [*beats[:place], beat, *beats[place:]]


def _why_it_fails(cluster: Cluster, name: str, outcome: str) -> str:
    """Return the reason for a read that gets no value from the node `name`. Return "" if we don't know it."""
    node = cluster.nodes.get(name)
    if node is not None and not runs(cluster, name):
        return tr("{name} isn't running now.", name=name)
    if outcome == "too large":  # not translated
        return tr("The request is longer than `max-request-bytes`.")
    if outcome == "transferring":
        return tr("This read needs a log entry, but {name} stores no entries during a leadership transfer.", name=name)
    if node is None:
        return ""
    if node.role is LEADER:
        return tr("{name} can't prove that it is still the leader, so its value could be old.", name=name)
    if outcome == "refused" and cluster.parameters.read_mode == "log":
        return tr("It isn't the leader.")
    return tr("It isn't the leader, and no leader has confirmed this read.")
