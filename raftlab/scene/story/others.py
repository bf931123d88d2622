"""Find the beats about membership changes, reads, clients, disks and broken invariants."""

from __future__ import annotations

from itertools import islice
from typing import TYPE_CHECKING, Any, Final

from raftlab.core import events as e
from raftlab.core import messages as m
from raftlab.core.log import UNKNOWN
from raftlab.core.model import LEADER, Config
from raftlab.core.rulebook import RULES
from raftlab.language import sentences, shown, tr, tr_count
from raftlab.scene.reach import config_of, groups, has_stopped_leading, own_copy, runs, share_in_words
from raftlab.scene.words import entry_name, first_sentence_and_rest, is_person, list_or_count, subject
from raftlab.trace.looking_back import Past
from raftlab.view.quorum import is_quorum, majority, voters_of

if TYPE_CHECKING:
    from collections.abc import Sequence

    from raftlab.core.log import Entry
    from raftlab.scene.story.beat import Beat
    from raftlab.scene.story.walk import Walk

_CHANGE_REFUSED: Final = {
    "pending": tr("An earlier membership change isn't finished yet."),
    "own term": tr("It must first commit an entry of its own term."),  # not translated
    "several": tr("The leader can add or remove only one voter at a time."),
    "leader": tr("It isn't the leader."),
    "transferring": tr("It is transferring its leadership."),
    "joint": tr("An earlier membership change isn't finished yet."),
}


class Members:
    """Observes the leader's configuration, and creates beats about membership changes."""

    def __init__(self, walk: Walk) -> None:
        self.walk = walk
        self._voters = walk.voters  # If the story starts in the middle of a run, the cluster already has voters.
        self._joint: tuple[int, Config] | None = None
        # `_counted` has the leader, and then the nodes that have confirmed its joint configuration.
        self._counted: list[str] = []
        self._own: tuple[str, ...] = ()  # `_own` has the leader's name if the joint configuration is on its disk.
        self._half: Beat | None = None  # This beat says that only the old or only the new voters have a majority.
        self._catching_up: tuple[str, ...] = ()
        self.handlers: dict[type[e.Event], Any] = {
            e.ClusterCreated: self.begin,
            e.BecameLeader: self.lose_catch_up,
            e.ConfigChanged: self.change,
            e.ConfigRefused: self.refuse,
            e.CatchUpStarted: self.catch_up,
            e.CatchUpEnded: self.give_up,
            e.ProgressChanged: self.progress,
            e.CommitAdvanced: self.commit,
        }

    def begin(self, event: e.ClusterCreated) -> None:
        """Remember the voters with which the run starts."""
        self._voters = tuple(name for name in event.nodes if name not in event.learners)

    def change(self, event: e.ConfigChanged) -> None:
        """Add a beat when a leader starts to use a new configuration."""
        config, walk = event.config, self.walk
        if walk.before.role is not LEADER or not event.index:
            return
        n, need = len(config.voters), majority(len(config.voters))
        if _has_two_lists(config):
            old = config.outgoing
            # In etcd, this entry is already committed, and that needed only a majority of the old voters.
            kind = "conf.both" if walk.cluster.parameters.config_on == "apply" else "conf.joint"
            beat = walk.note(
                kind, node=event.node, n=len(old), need=majority(len(old)), n2=n, need2=need, old=old,
                new=config.voters, index=event.index, who=list_or_count(config.voters, 5),
            )  # fmt: skip
            if walk.cluster.off:  # The usual reason names the majorities, and a broken rule can make them false.
                beat.reason = tr('The entry "old+new" also lists the old voters: {old}.', old=list_or_count(old, 5))
            self._joint, self._counted = (event.index, config) if kind == "conf.joint" else None, []
        else:
            before = voters_of(walk.before.config) or self._voters
            more = [name for name in config.voters if name not in before]
            less = [name for name in before if name not in config.voters]
            self._voters, self._joint = config.voters, None
            if not more and not less and not _has_two_lists(walk.before.config):
                if new := [name for name in config.learners if name not in walk.before.config.learners]:
                    walk.note("conf.learner", node=event.node, **subject(new))
                    walk.note_return(*new)
                return
            term = walk.cluster.nodes[event.node].log.term_at(event.index)
            if walk.has("conf.new", index=event.index, entry_term=term, voters=config.voters):
                return  # In etcd, the next leader can apply the same entry later.
            text = tr(
                "{node}'s list of voters has only {nodes} now.", node=event.node, nodes=list_or_count(config.voters)
            )
            if not less:
                text = (
                    tr_count(
                        "{node} now counts {nodes} as a voter.",
                        "{node} now counts {nodes} as voters.",
                        len(more),
                        node=event.node,
                        nodes=list_or_count(more),
                    )
                    if more
                    else ""
                )
            elif not more and less == [event.node]:
                text = tr("{node} removes itself from its list of voters.", node=event.node)
            elif not more:
                text = tr("{node} removes {nodes} from its list of voters.", node=event.node, nodes=list_or_count(less))
            result = ""
            if walk.before.config is not UNKNOWN and walk.before.config.outgoing:
                text, result = tr("A second entry lists only the new voters."), text
            now = (
                tr("{need} of {total} voters are a majority now.", need=need, total=n)
                if n > 1
                else tr("The cluster has only 1 voter now.")
            )
            result = sentences(result, now)
            walk.note(
                "conf.new", node=event.node, text=text, because=result, voters=config.voters, n=n, need=need,
                index=event.index, entry_term=term,
            )  # fmt: skip
        walk.situation += 1

    def finish(self) -> None:
        """After the last event, check the results that beats announce.

        If a result comes late or never, correct its beat.
        """
        walk, timeline = self.walk, self.walk.timeline
        if not timeline.header.is_simulation:
            return  # Log files don't show every commit.
        for beat in walk.noted("conf.learn"):
            nodes = timeline.state(self._end_of(beat)).nodes
            beat.reached = [name for name in beat.nodes if nodes[name].log.last_index >= beat.up_to]
        for beat in walk.noted("conf.new"):
            soon = timeline.index_at(beat.at_us + walk.cluster.parameters.election_timeout_max_us)
            if not walk.commits.has(beat.index, beat.entry_term, min(soon, self._end_of(beat))):
                beat.text = tr(
                    "{node} tries to change the voters to {voters}.",
                    node=beat.node,
                    voters=list_or_count(beat.voters, 5),
                )
                beat.because = tr("This change isn't committed yet. Nodes without this entry use an older list.")

    def _end_of(self, beat: Beat) -> int:
        """Return the position of the next fault, new leader or membership change after a beat, or the last position."""
        news = (it.position for kind in ("fault", "elect.win", "conf.new", "conf.end") for it in self.walk.noted(kind))
        return min((it for it in news if it > beat.position), default=self.walk.stop - 1)

    def progress(self, event: e.ProgressChanged) -> None:
        """Count a confirmation of the joint configuration. Add a beat if only one of its two groups has a majority."""
        name, joint = str(event.node), self._joint
        if joint is None or event.match_index < joint[0] or not self._leads_with(name, joint[1]):
            return
        if self._counted[:1] != [name]:
            self._counted, self._half = [name], None
        if event.peer in self._counted or event.peer not in voters_of(joint[1]):
            return
        self._counted.append(event.peer)
        self._own = own_copy(self.walk.cluster.nodes[name], joint[0])
        if because := _half_confirmed(joint[1], [*self._own, *self._counted[1:]]):
            if self._half is None:
                self._half = self._confirm(self._counted[1:], because)
            else:
                self._half.nodes, self._half.own = self._counted[1:], self._own
                self._half.text, self._half.because = _confirming(self._half.nodes), because
                self._half.position, self._half.at_us = self.walk.position, self.walk.now_us

    def _leads_with(self, name: str, config: Config) -> bool:
        return self.walk.before.role is LEADER and self.walk.cluster.nodes[name].config == config

    def _confirm(self, who: list[str], because: str, counted: Sequence[str] = ()) -> Beat:
        assert self._joint is not None
        index, config = self._joint
        return self.walk.note(
            "conf.yes", node=self._counted[0], index=index, old=config.outgoing, new=config.voters, because=because,
            own=self._own, counted=counted, nodes=who, text=_confirming(who, too=bool(counted)),
        )  # fmt: skip

    def commit(self, event: e.CommitAdvanced) -> None:
        """Add a beat when the leader commits a list of voters. For a joint one, show the last confirmations."""
        self._commit_new_list(event)
        joint = self._joint
        if joint is None or joint[0] > event.index or not self._leads_with(str(event.node), joint[1]):
            return
        before = () if self._half is None else self._half.nodes
        who = [name for name in self._counted[1:] if name not in before]
        because = tr("Now majorities of the old voters and of the new voters have sent a confirmation.")
        if self._counted and not self._own and not is_quorum(joint[1], self._counted[1:]):
            beat = self._confirm(self._counted[:1], because, self._counted[1:])
            beat.text = tr("{node} has saved the new list on its own disk.", node=event.node)
            beat.position -= 1
        elif who:
            self._confirm(who, because, before).position -= 1
        self._joint = None

    def _commit_new_list(self, event: e.CommitAdvanced) -> None:
        walk = self.walk
        if not walk.timeline.header.is_simulation or walk.cluster.parameters.config_on == "apply":
            return  # Log files don't show every commit. In etcd, the commit comes before the change.
        leader = walk.cluster.nodes[event.node]
        index, voters = leader.config_index, leader.config.voters
        change: dict[str, Any] = {"node": leader.name, "index": index, "entry_term": leader.current_term}
        if index > event.index or not walk.has("conf.new", **change) or walk.has("conf.done", **change):
            return
        if leader.name in voters and len(voters) > 1:  # A leader that removes itself gets a beat when it steps down.
            others = (name for name, it in leader.progress.items() if name != leader.name and it.match_index >= index)
            have = [name for name in (*own_copy(leader, index), *others) if name in voters]
            walk.note("conf.done", **change, voters=have, share=share_in_words(len(have), len(voters), "voters"))

    def refuse(self, event: e.ConfigRefused) -> None:
        """Add a beat when a node refuses a membership change."""
        if event.reason in _CHANGE_REFUSED:
            self.walk.note("conf.no", node=event.node, because=_CHANGE_REFUSED[event.reason])

    def catch_up(self, event: e.CatchUpStarted) -> None:
        """Add a beat when new nodes start to get the log. Skip nodes that already have it, or can't get it now."""
        cluster, leader = self.walk.cluster, str(event.node)
        self._catching_up = event.new_nodes
        new = [
            name
            for name in event.new_nodes
            if runs(cluster, name)
            and not cluster.is_cut(leader, name)
            and (cluster.nodes[name].log.last_index is UNKNOWN or cluster.nodes[name].log.last_index < event.up_to)
        ]
        if not new:
            return
        for name in new:
            self.walk.returned.pop(name, None)
        for beat in self.walk.noted("conf.learner")[-1:]:
            if beat.at_us == event.at_us:  # The leader has added these learners as part of the same change.
                self.walk.forget(beat)
        self.walk.note("conf.learn", node=event.node, up_to=event.up_to, reached=new, **subject(new))

    def give_up(self, event: e.CatchUpEnded) -> None:
        """Add a beat if the leader gives up a membership change, because a new node doesn't catch up."""
        self._catching_up = ()
        if event.outcome != "done":
            node = event.new_node or tr("A new node")
            because = tr("{node} copies the leader's log too slowly.", node=node)
            if event.outcome == "silent":
                because = tr("{node} hasn't answered for a long time.", node=node)
            self.walk.note("conf.end", node=event.node, because=because)

    def lose_catch_up(self, event: e.BecameLeader) -> None:
        """Add a beat if the leader changes while new nodes catch up. The new leader doesn't know about these nodes."""
        if self._catching_up:
            self.walk.note("conf.lost", node=event.node, who=list_or_count(self._catching_up))
            self._catching_up = ()


def _has_two_lists(config: Config) -> bool:
    """Return whether a configuration has old and new voters that differ. They are equal if only learners change."""
    return bool(config.outgoing) and set(config.outgoing) != set(config.voters)


def _confirming(who: list[str], *, too: bool = False) -> str:
    """Return the sentence of a beat in which nodes confirm a joint configuration."""
    text = tr_count('{nodes} confirms "old+new".', '{nodes} confirm "old+new".', len(who), nodes=list_or_count(who))
    if too:
        text = tr_count(
            '{nodes} confirms "old+new", too.', '{nodes} confirm "old+new", too.', len(who), nodes=list_or_count(who)
        )
    return text


def _half_confirmed(config: Config, counted: list[str]) -> str:
    """Return a text if exactly one group of a joint configuration has a majority. Otherwise return ""."""
    ready = short = ""
    for title, group in groups(config):
        have = len(set(counted) & set(group))
        if have >= majority(len(group)):
            ready = share_in_words(have, len(group), title or "voters")
        else:
            short = share_in_words(have, len(group), title or "voters")
    return ready and short and tr("{ready} and {short} have confirmed it. That isn't enough.", ready=ready, short=short)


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
                    "client.ask", client=event.client, node=event.node, what=what, text=text, because=because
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
            self.walk.once("client.again", client=client, node=event.node, what=what, text=text, because=because)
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
        self.walk.note("read.no", node=name, text=text, key=read.key, because=because, context=event.context)

    def answer_read(self, event: e.ReadAnswered) -> None:
        """Add a beat when a node answers a read. Its reason says whether the value can be old."""
        for waits in [it for it in self.walk.noted("read.no") if it.context == event.context]:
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
        facts: dict[str, Any] = {"node": event.node, "text": text, "value": answer, "key": key}
        facts["is_missing"] = value is None
        if not walk.has("read.answer", **facts, situation=walk.situation):
            client = _title(getattr(event, "client", ""))
            walk.note("read.answer", **facts, because=because, situation=walk.situation, client=client)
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
            self.walk.note("client.told", node=event.node, client=_title(event.client), value=answer, text=text)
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
        self.walk.note("read.no", last, node=name, text=text, key=key, because=because)

    def notify(self, event: e.WatchNotified) -> None:
        """Add a beat when a client hears that a watched key has changed."""
        self.walk.note("watch", client=_title(event.client), key=event.key, node=event.node)


class Others:
    """Creates beats about disks and broken invariants."""

    def __init__(self, walk: Walk) -> None:
        self.walk = walk
        self.handlers: dict[type[e.Event], Any] = {
            e.MessageHeld: self.hold,
            e.EntryAppended: lambda event: self.store_again(event, event.entry),
            e.EntriesAppended: lambda event: self.store_again(event, event.entries[0]),
            e.DiskFoundTorn: lambda event: walk.note("disk.torn", node=event.node),
            e.InvariantBroken: self.broken,
        }

    def broken(self, event: e.InvariantBroken) -> None:
        """Add a beat for a broken invariant. If a disabled rule or a lease can explain it, say so in the reason."""
        cluster, because = self.walk.cluster, ""
        text = tr("{sentence}.", sentence=shown(event.text))
        if event.invariant == "Linearizable Read":  # The checker's text names revisions, but the picture shows none.
            text = tr("{node} answers a read with old data.", node=event.node)
        elif event.invariant == "At Most Once":  # The picture shows no request numbers.
            text = tr("{node} applies the same request twice.", node=event.node)
        wrong = [it for rule in RULES for it in rule.variants if it.id in cluster.off]
        if set(cluster.off) == {"no-pre-vote"}:
            because = tr("PreVote, an extension of Raft, is off in this run.")
        elif set(cluster.off) == {"no-sessions"}:
            because = tr("In this cluster, no node checks whether a request has already run.")
        elif set(cluster.off) == {"lease-without-drift"} and event.invariant == "Linearizable Read":
            text, because = self._lease_read(event.node, text)
        elif len(wrong) == 1 and event.invariant == "Liveness":
            because = tr("A rule is off, so this happens: {sentence}", sentence=wrong[0].sentence)
        elif cluster.off:
            text, *details = first_sentence_and_rest(text)  # A hall can't read two sentences in one line.
            because = sentences(*details, tr("A rule of Raft is off in this run."))
        elif event.invariant == "Linearizable Read" and cluster.parameters.read_mode == "lease":
            because = tr("A lease is safe only if all clocks run at about the same speed.")
        self.walk.note("broken", node=event.node, text=text, because=because)

    def _lease_read(self, name: str | None, text: str) -> tuple[str, str]:
        """Return the sentence and the reason for a read that gets old data because of a lease.

        If we find no old and new value to show, the sentence is `text`, unchanged.
        """
        walk, because = self.walk, tr("{node}'s lease lasts too long, but {node} trusts it.", node=name)
        newest = max(walk.cluster.nodes.values(), key=lambda it: it.last_applied)
        for _, read in islice(Past(walk.timeline, walk.position).back(e.ReadAnswered, node=name), 1):
            value = newest.machine.value(read.key)
            if read.value and value and value != read.value:
                text = tr(
                    "{node} answers a read with old data: `{key}={value}`.",
                    node=name,
                    key=read.key,
                    value=read.value,
                )
                newer = tr(
                    "{node} has already applied a newer write, `{key}={value}`.",
                    node=newest.name,
                    key=read.key,
                    value=value,
                )
                because = sentences(newer, because)
        return text, because

    def store_again(self, event: e.Event, entry: Entry) -> None:
        """Add a beat if a disabled rule makes a follower store an entry that is already in its snapshot."""
        if "append-compacted-again" not in self.walk.cluster.off or event.cause is None:
            return
        arrival = self.walk.timeline.event(event.cause)
        message = arrival.message if isinstance(arrival, e.MessageReceived) else None
        snapshot_index = self.walk.cluster.nodes[str(event.node)].log.snapshot_index
        if isinstance(message, m.AppendEntries) and message.entries and message.entries[0].index <= snapshot_index:
            first = message.entries[0]
            self.walk.once("log.again", node=event.node, what=entry_name(first), index=entry.index, first=first.index)

    def hold(self, event: e.MessageHeld) -> None:
        """Add a beat the first time that a node must save an entry before it can confirm it."""
        node = self.walk.cluster.nodes[event.node]
        last = node.log.tail(1)
        is_answer = isinstance(event.message, m.AppendEntriesReply)
        if is_answer and last and last[0].kind == "normal" and last[0].index > node.durable_index:
            self.walk.once("disk.wait", node=event.node, what=entry_name(last[0]))


def _title(client: str) -> str:
    """Return a client's name for the start of a sentence: "Alice", or "The client" if it has no real name."""
    return client[0].upper() + client[1:] if _has_name(client) else tr("The client")


def _has_name(client: str) -> bool:
    return is_person(client) or (len(client) >= 3 and not client.startswith(("you", "client")))
