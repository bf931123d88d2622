"""Find the beats about clients: their requests, their reads, and the answers that they get."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from raftlab.core import events as e
from raftlab.core.log import UNKNOWN
from raftlab.core.model import LEADER
from raftlab.language import tr, tr_count
from raftlab.scene.reach import config_of, has_stopped_leading, runs
from raftlab.scene.words import is_person
from raftlab.view.quorum import is_quorum

if TYPE_CHECKING:
    from raftlab.scene.story.walk import Walk


class Clients:
    """Observes requests, reads and their answers, and creates beats about them."""

    def __init__(self, walk: Walk) -> None:
        self.walk = walk
        self._asked: dict[tuple[str, int], e.ClientAsked] = {}
        self._refused: set[tuple[str, int]] = set()
        # `_newest` has the key's value and the highest revision at the start of each read.
        self._newest: dict[tuple[str, int], tuple[int, str | None]] = {}
        self.handlers: dict[type[e.Event], Any] = {
            e.ClientAsked: self.ask,
            e.ReadStarted: self.start_read,
            e.RequestAccepted: self.store_read,
            e.EntryAppended: self.begin_term,
            e.ReadConfirmed: self.wait_in_vain,
            e.ReadAnswered: self.answer_read,
            e.ClientAnswered: self.answer,
            e.WatchNotified: self.notify,
        }

    def ask(self, event: e.ClientAsked) -> None:
        """Add a beat for a read, for a repeated request, or for the first request of a named client such as Alice."""
        before = self._asked.get((event.client, event.sequence))
        if event.reads:
            self.walk.note("read.ask", node=event.node or tr("the cluster"), key=event.text, client=event.client)
            newest = max((node.machine for node in self.walk.cluster.nodes.values()), key=lambda it: it.revision)
            self._newest.setdefault((event.client, event.sequence), (newest.revision, newest.value(event.text)))
        elif before is None and event.node and is_person(event.client):
            if not self.walk.has("client.ask", client=event.client):
                what = f"`{event.text}`" if len(event.text) <= 30 else tr("a request")
                text = tr("{client} sends {what} to {node}.", client=event.client, what=what, node=event.node)
                leader = self._sent_on_to(event)
                because = tr("{node} says that {leader} leads.", node=event.node, leader=leader) if leader else ""
                self.walk.note(
                    "client.ask",
                    client=event.client,
                    node=event.node,
                    what=what,
                    draft_sentence=text,
                    draft_reason=because,
                )
        elif before is not None and event.retry_us and event.at_us - before.at_us >= event.retry_us:
            what, because = f"`{event.text}`", tr("The client still has no result.")
            if (event.client, event.sequence) not in self._refused:
                because = tr(
                    "{client} got no answer and can't know whether {what} has worked.",
                    client=_title(event.client),
                    what=what,
                )
            client, leader = _title(event.client), self._sent_on_to(event)
            text = tr("{client} sends {what} again.", client=client, what=what)
            if leader:
                text = tr("{client} sends {what} again. {node} says that {leader} leads.")
                text = text.format(client=client, what=what, node=event.node, leader=leader)
            self.walk.once(
                "client.again", client=client, node=event.node, what=what, draft_sentence=text, draft_reason=because
            )
        self._asked[event.client, event.sequence] = event

    def _sent_on_to(self, asked: e.ClientAsked) -> str | None:
        """If a node forwards the request at once, return the new receiver. Otherwise return None."""
        timeline, position = self.walk.timeline, self.walk.position
        for event in timeline.events(position + 1, min(position + 3, len(timeline))):
            if isinstance(event, e.ClientAsked) and event.cause == position and event.sent_by == asked.node:
                return event.node
        return None

    def start_read(self, event: e.ReadStarted) -> None:
        """Add a beat if a read begins: a leader checks that it still leads, or a follower asks for the commit index."""
        cluster = self.walk.cluster
        node = cluster.nodes[str(event.node)]
        if node.role is not LEADER:
            if node.leader and not has_stopped_leading(cluster, node.leader):
                self.walk.once("read.index", node=event.node, leader=node.leader)
        elif "read-at-once" in cluster.off:
            return  # With this broken rule, the leader asks no other node.
        elif cluster.parameters.read_mode == "read_index" and not is_quorum(config_of(cluster, node.name), [node.name]):
            asked = [it for it in self.walk.noted("read.ask")[-1:] if it.at_us == self.walk.now_us]
            client = asked[0].client if asked and asked[0].node == event.node else ""
            if not self.walk.has("read.proof", node=event.node, situation=self.walk.situation):
                self.walk.note("read.proof", node=event.node, situation=self.walk.situation, client=client)

    def store_read(self, event: e.RequestAccepted) -> None:
        """Add a beat if a leader stores a read as an entry in its log."""
        asked = self._asked.get((event.client, event.sequence))
        if asked is not None and asked.reads and not self.walk.has("entry.wait", node=event.node, index=event.index):
            self.walk.once("read.log", node=event.node, index=event.index, key=asked.text)

    def begin_term(self, event: e.EntryAppended) -> None:
        """Add a beat if a read makes a new leader store an empty entry. The read waits for its commit (§8)."""
        cause = event.cause if event.entry.kind == "noop" else None
        if cause is None or not event.node or is_quorum(config_of(self.walk.cluster, event.node), [event.node]):
            return
        if isinstance(self.walk.timeline.event(cause), e.ReadStarted):
            self.walk.once("read.noop", node=event.node, index=event.entry.index, term=event.entry.term)

    def wait_in_vain(self, event: e.ReadConfirmed) -> None:
        """Add a beat if a removed node can't answer a read, because the leader sends it no more entries."""
        cluster, name = self.walk.cluster, str(event.node)
        read, leader = cluster.nodes[name].reads.get(event.context), cluster.leader()
        if read is None or leader is None or name in (leader.name, *leader.progress):
            return
        if name in config_of(cluster, leader.name).members():
            return
        because = tr(
            "{node} must first apply entry {index}. But {node} isn't a voter or a learner, so it gets no entries.",
            node=name,
            index=event.read_index,
        )
        text = tr("{name} can't answer the read.", name=name)
        self.walk.note(
            "read.no", node=name, draft_sentence=text, key=read.key, draft_reason=because, read_context=event.context
        )

    def answer_read(self, event: e.ReadAnswered) -> None:
        """Add a beat when a node answers a read. Its reason says whether the value can be old."""
        for waits in [it for it in self.walk.noted("read.no") if it.read_context == event.context]:
            # The removed node does answer, so the beat from `wait_in_vain` was wrong.
            self.walk.forget(waits)
        revision, newest = self._newest.get((event.client, event.sequence), (0, None))
        if not self.walk.timeline.header.is_simulation:
            revision = 0  # raftlab doesn't know the keys of a real cluster.
        because = tr("{node} has applied all entries that were committed when the client asked.", node=event.node)
        if event.consistency != "linearizable":
            because = tr("{node} doesn't ask other nodes. So the value could be old.", node=event.node)
        elif event.revision < revision or self._may_miss_commits(str(event.node)):
            because = ""
        if event.revision < revision and newest not in (event.value, ""):
            because = (
                tr("This value is old. A newer value is `{newest}`.", newest=newest)
                if newest
                else tr("This value is old. The key no longer exists.")
            )
        self._note_answer(event, event.key, event.value, because)

    def _may_miss_commits(self, name: str) -> bool:
        """Return whether a node that reads with a lease may have missed commits, for example with a slow clock."""
        cluster = self.walk.cluster
        applied = cluster.nodes[name].last_applied
        return cluster.parameters.read_mode == "lease" and (applied is UNKNOWN or applied < self.walk.commits.highest)

    def _note_answer(self, event: e.Event, key: str, value: str | None, because: str) -> None:
        text, answer = (
            tr("{node} answers the client: `{key}={value}`.", node=event.node, key=key, value=value),
            f"{key}={value}",
        )
        if value is None:
            text, answer = (
                tr("{node} answers the client: `{key}` doesn't exist.", node=event.node, key=key),
                tr("no {key}", key=key),
            )
        walk = self.walk
        facts: dict[str, Any] = {"node": event.node, "draft_sentence": text, "answer": answer, "key": key}
        facts["is_key_missing"] = value is None
        if not walk.has("read.answer", **facts, situation=walk.situation):
            client = _title(getattr(event, "client", ""))
            walk.note("read.answer", **facts, draft_reason=because, situation=walk.situation, client=client)
            return
        for asked in [it for it in walk.noted("read.ask") if it.key == key][-1:]:
            walk.forget(asked)  # The story has already shown this read with the same answer.

    def answer(self, event: e.ClientAnswered) -> None:
        """Add a beat if a client gets a value, a refusal or no answer."""
        asked = self._asked.get((event.client, event.sequence))
        if asked is None or event.meaning == "forgotten":
            return
        if event.outcome != "ok":
            self._refused.add((event.client, event.sequence))
        if asked.reads:
            if event.outcome == "ok":
                because = tr(
                    "A majority has stored the entry `get {text}`, so the value can't be old.", text=asked.text
                )
                self._note_answer(event, asked.text, event.answer, because)
            else:
                self._refuse_read(event.node or asked.node, asked.text, event.outcome)
        elif event.outcome == "ok" and ((event.answer and " " in asked.text) or is_person(event.client)):
            answer = event.answer or ("false" if event.meaning == "else" else "OK")  # not translated
            answer = answer if len(answer) <= 28 else f"{answer[:27]}…"
            text = tr("{node} answers the client: `{answer}`.", node=event.node, answer=answer)
            if event.meaning == "error":
                text = tr("{node} answers that the command has failed.", node=event.node)
            elif event.meaning == "else" and not event.answer:
                text = tr("{node} answers that the condition is false.", node=event.node)
            elif event.meaning == "missing":
                text = tr("{node} answers the client: `{key}` doesn't exist.", node=event.node, key=event.missing)
                answer = tr("no {key}", key=event.missing)
            elif event.meaning == "deleted":
                text = tr_count(
                    "{node} answers that it has deleted {count} key.",
                    "{node} answers that it has deleted {count} keys.",
                    event.deleted or 0,
                    node=event.node,
                )
            elif _has_name(event.client):
                text = tr(
                    "{node} answers {client}: `{answer}`.", node=event.node, client=_title(event.client), answer=answer
                )
            self.walk.note(
                "client.told", node=event.node, client=_title(event.client), answer=answer, draft_sentence=text
            )
        elif event.outcome == "refused" and event.leader:
            if not runs(self.walk.cluster, event.leader):
                self.walk.once("client.wrong", node=event.node, leader=event.leader, client=_title(event.client))
            self.walk.once("client.hint", node=event.node, leader=event.leader, client=_title(event.client))
        elif event.outcome in ("refused", "nobody") and event.node:
            kind = "client.lost" if event.outcome == "refused" else "client.down"
            self.walk.once(kind, node=event.node, client=_title(event.client))

    def _refuse_read(self, name: str | None, key: str, outcome: str) -> None:
        node = self.walk.cluster.nodes.get(name or "")
        because = tr("No leader has confirmed the value, so it could be old.") if node else ""
        if node is not None and not runs(self.walk.cluster, node.name):
            because = tr("{name} isn't running now.", name=name)
        elif outcome == "too large":  # not translated
            because = tr("The request is longer than `max-request-bytes`.")
        elif outcome == "transferring":
            because = tr(
                "This read needs a log entry, but {name} stores no entries during a leadership transfer.", name=name
            )
        elif node is not None and node.role is LEADER:
            because = tr("{name} can't prove that it is still the leader, so its value could be old.", name=name)
        elif node is not None and outcome == "refused" and self.walk.cluster.parameters.read_mode == "log":
            because = tr("It isn't the leader.")
        # The leader can step down later in this step. The answer is an effect of that, so its beat must come later.
        last = min(self.walk.position + 1, self.walk.stop - 1)
        if self.walk.timeline.event(last).starts_step:
            last = self.walk.position
        text = tr("The client gets no answer.") if outcome == "nobody" else tr("{name} refuses the read.", name=name)
        if outcome == "unknown":
            text = tr("{name} can't answer the read.", name=name)
        self.walk.note("read.no", last, node=name, draft_sentence=text, key=key, draft_reason=because)

    def notify(self, event: e.WatchNotified) -> None:
        """Add a beat when a client hears that a watched key has changed."""
        self.walk.note("watch", client=_title(event.client), key=event.key, node=event.node)


def _title(client: str) -> str:
    """Return a client's name for the start of a sentence: "Alice", or "The client" if it has no real name."""
    return client[0].upper() + client[1:] if _has_name(client) else tr("The client")


def _has_name(client: str) -> bool:
    return is_person(client) or (len(client) >= 3 and not client.startswith(("you", "client")))
