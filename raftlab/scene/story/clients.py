"""Find the beats about the commands that clients send, the answers that they get, and the keys that they watch."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from raftlab.core import events as e
from raftlab.core.model import LEADER
from raftlab.language import listed, tr, tr_as, tr_count
from raftlab.scene.picture import NO
from raftlab.scene.reach import runs
from raftlab.scene.story.beat import Draft
from raftlab.scene.story.beat_families import ClientBeat
from raftlab.scene.words import is_person

if TYPE_CHECKING:
    from raftlab.scene.story.walk import Handlers, Walk


_LONGEST_COMMAND: Final = 30
_LONGEST_ANSWER: Final = 28
"""A sentence has room to quote a command or an answer with this many letters."""
_SHORTEST_NAME: Final = 3
"""A client with a shorter name, such as "c1", is called "the client"."""


class Clients:
    """Observes all requests except reads, and creates beats about them."""

    def __init__(self, walk: Walk) -> None:
        self.walk = walk
        # A request is identified by its client and its number.
        self._asked: dict[tuple[str, int], e.ClientAsked] = {}  # the last try of each request
        # These requests were refused. Or they are older than the story, so we don't know what has happened to them.
        clients = walk.cluster.clients.items()
        self._failed = {(name, it.sequence) for name, client in clients for it in client.outstanding if it.retry_us}
        self._asked_at_once: list[str] = []  # the nodes that got the newest request in the same moment
        self.handlers: Handlers = {e.ClientAsked: self.ask, e.ClientAnswered: self.answer, e.WatchNotified: self.notify}

    def ask(self, event: e.ClientAsked) -> None:
        """Add a beat for a person's first request, for a person who finds the leader, and for the first retry."""
        if event.reads:
            return
        before = self._asked.get((event.client, event.sequence))
        self._asked[event.client, event.sequence] = event
        if before and before.at_us == event.at_us and event.node:
            self._note_next_node(event, event.node)
            self._asked_at_once.append(event.node)
            return
        self._asked_at_once = [event.node] if event.node else []
        if before is None and (event.client, event.sequence) not in self._failed:
            self._note_first_request(event)
        elif before is None or (event.retry_us and event.at_us - before.at_us >= event.retry_us):
            self._note_retry(event)

    def _note_first_request(self, event: e.ClientAsked) -> None:
        walk, client, name = self.walk, event.client, event.node
        if not (name and is_person(client)) or any(it.client == client for it in walk.noted("client.ask", ClientBeat)):
            return
        what = _request_label(event)
        leader = self._sent_on_to(event)
        draft = Draft(
            tr("{client} sends {what} to {node}.", client=client, what=what, node=name),
            tr("{node} says that {leader} leads.", node=name, leader=leader) if leader else "",
        )
        words = tr_as("client", "asks")
        walk.note(ClientBeat("client.ask", *walk.now, node=name, client=client, words=words, label=what, draft=draft))

    def _note_next_node(self, event: e.ClientAsked, name: str) -> None:
        """Add a beat if a person reaches a leader, just after other nodes have refused the request."""
        refusing = self._asked_at_once
        if not (refusing and is_person(event.client) and self.walk.cluster.nodes[name].role is LEADER):
            return
        what = _request_label(event)
        draft = Draft(
            tr("{client} sends {what} to {node}.", client=event.client, what=what, node=name),
            tr_count(
                "{nodes} has just refused this request, because it isn't a leader.",
                "{nodes} have just refused this request, because they aren't leaders.",
                len(refusing),
                nodes=listed(refusing),
            ),
        )
        beat = self._beat("client.next", event, draft, tr("asks again"), what)
        self.walk.note_once_per_situation(beat, event.client)

    def _note_retry(self, event: e.ClientAsked) -> None:
        client, what = client_title(event.client), f"`{event.text}`"
        text = tr("{client} sends {what} again.", client=client, what=what)
        if leader := self._sent_on_to(event):
            text = tr("{client} sends {what} again. {node} says that {leader} leads.")
            text = text.format(client=client, what=what, node=event.node, leader=leader)
        because = tr("{client} got no answer and can't know whether {what} has worked.", client=client, what=what)
        if (event.client, event.sequence) in self._failed:
            because = tr("{client} still has no result.", client=client)
        self.walk.note_once(self._beat("client.again", event, Draft(text, because), tr("asks again"), what))

    def _sent_on_to(self, asked: e.ClientAsked) -> str | None:
        """If a node forwards the request within the next two events, return the new receiver. Otherwise return None."""
        timeline, position = self.walk.timeline, self.walk.position
        for event in timeline.events(position + 1, min(position + 3, len(timeline))):
            if isinstance(event, e.ClientAsked) and event.cause == position and event.sent_by == asked.node:
                return event.node
        return None

    def answer(self, event: e.ClientAnswered) -> None:
        """Add a beat if a client gets an interesting result, a refusal or no answer."""
        asked = self._asked.get((event.client, event.sequence))
        # A story can begin while a person waits for an answer.
        if (asked is None and not (is_person(event.client) and event.outcome == "ok")) or event.meaning == "forgotten":
            return
        if event.outcome != "ok":
            self._failed.add((event.client, event.sequence))
            self._note_refusal(event)
        # The answer to `x=1` is no news. The answer to a command with several words, such as `add x 1`, is.
        elif is_person(event.client) or (event.answer and asked and " " in asked.text):
            label = _answer_label(event)
            draft = Draft(_answer_sentence(event, label))
            self.walk.note(self._beat("client.told", event, draft, tr("has the answer"), label))

    def _note_refusal(self, event: e.ClientAnswered) -> None:
        """Add a beat for the first refusal of each kind. Each client with a name gets its own redirect."""
        walk, name, leader = self.walk, event.node, event.leader
        if event.outcome == "refused" and leader:
            words, label = tr("must ask {leader}", leader=leader), tr("ask {leader}", leader=leader)
            if not runs(walk.cluster, leader):
                draft = Draft(
                    tr("{node} says that {leader} leads, but {leader} isn't running.", node=name, leader=leader),
                    tr("The client must ask again until it reaches a working leader."),
                )
                walk.note_once(self._beat("client.wrong", event, draft, words, label))
                return
            draft = Draft(tr("{node} isn't the leader. It says that {leader} leads.", node=name, leader=leader))
            if all(it.client != client_title(event.client) for it in walk.noted("client.hint", ClientBeat)):
                walk.note(self._beat("client.hint", event, draft, words, label))
        elif event.outcome == "refused" and name:
            text = tr("{node} knows no leader, so it refuses the request.", node=name)
            if walk.client_asking("client.again", name):
                again = walk.noted("client.again", ClientBeat)[-1]
                again.draft = Draft(again.draft.sentence, text)
            else:
                walk.note_once(self._beat("client.lost", event, Draft(text), tr("is refused"), NO))
        elif event.outcome == "nobody" and name:
            draft = Draft(tr("{node} isn't running, so the client gets no answer.", node=name))
            walk.note_once(self._beat("client.down", event, draft, tr("gets no answer")))

    def notify(self, event: e.WatchNotified) -> None:
        """Add a beat when a client hears that a watched key has changed."""
        draft = Draft(tr("{client} hears that `{key}` has changed.", client=client_title(event.client), key=event.key))
        self.walk.note(self._beat("watch", event, draft, tr("watches {key}", key=event.key), event.key))

    def _beat(
        self,
        kind: str,
        event: e.ClientAsked | e.ClientAnswered | e.WatchNotified,
        draft: Draft,
        words: str,
        label: str = "",
    ) -> ClientBeat:
        """Return a beat about the client and the node of the current event."""
        node, client = event.node or "", client_title(event.client)
        return ClientBeat(kind, *self.walk.now, node=node, client=client, words=words, label=label, draft=draft)


def _request_label(event: e.ClientAsked) -> str:
    return f"`{event.text}`" if len(event.text) <= _LONGEST_COMMAND else tr("a request")


def _answer_label(event: e.ClientAnswered) -> str:
    """Return a short form of an answer, for the flying message."""
    if event.meaning == "missing":
        return tr("no {key}", key=event.missing)
    answer = event.answer or ("false" if event.meaning == "else" else "OK")  # not translated
    return answer if len(answer) <= _LONGEST_ANSWER else f"{answer[: _LONGEST_ANSWER - 1]}…"


def _answer_sentence(event: e.ClientAnswered, label: str) -> str:
    name = event.node
    if event.meaning == "error":
        return tr("{node} answers that the command has failed.", node=name)
    if event.meaning == "else" and not event.answer:
        return tr("{node} answers that the condition is false.", node=name)
    if event.meaning == "missing":
        return tr("{node} answers the client: `{key}` doesn't exist.", node=name, key=event.missing)
    if event.meaning == "deleted":
        return tr_count(
            "{node} answers that it has deleted {count} key.",
            "{node} answers that it has deleted {count} keys.",
            event.deleted or 0,
            node=name,
        )
    if _has_name(event.client):
        return tr("{node} answers {client}: `{answer}`.", node=name, client=client_title(event.client), answer=label)
    return tr("{node} answers the client: `{answer}`.", node=name, answer=label)


def client_title(client: str) -> str:
    """Return a client's name for the start of a sentence: "Alice", or "The client" if it has no real name."""
    return client[0].upper() + client[1:] if _has_name(client) else tr("The client")


def _has_name(client: str) -> bool:
    return is_person(client) or (len(client) >= _SHORTEST_NAME and not client.startswith(("you", "client")))
