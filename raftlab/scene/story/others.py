"""Membership changes, reads, clients, disks, and broken invariants."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from raftlab.core import events as e
from raftlab.core import messages as m
from raftlab.core.log import UNKNOWN
from raftlab.core.model import LEADER, Config
from raftlab.scene.reach import config_of, runs
from raftlab.scene.story.words import CHANGE_REFUSED, entry_name, listed, subject
from raftlab.view.quorum import is_quorum, majority, voters_of

if TYPE_CHECKING:
    from collections.abc import Sequence

    from raftlab.scene.story.beat import Beat
    from raftlab.scene.story.walk import Walk


class Members:
    """Follows the configuration that the leader uses."""

    def __init__(self, walk: Walk) -> None:
        self.walk = walk
        self._voters = walk.voters  # a part of a run begins with the voters of that moment
        self._joint: tuple[int, Config] | None = None
        self._counted: list[str] = []  # the leader, and who has confirmed its joint configuration
        self._half: Beat | None = None  # only one of the two groups has a majority
        self.handlers: dict[type[e.Event], Any] = {
            e.ClusterCreated: self.begin,
            e.ConfigChanged: self.change,
            e.ConfigRefused: self.refuse,
            e.CatchUpStarted: self.catch_up,
            e.CatchUpEnded: self.give_up,
            e.ProgressChanged: self.progress,
            e.CommitAdvanced: self.commit,
        }

    def begin(self, event: e.ClusterCreated) -> None:
        """The run starts with these voters."""
        self._voters = tuple(name for name in event.nodes if name not in event.learners)

    def change(self, event: e.ConfigChanged) -> None:
        """A leader uses a new configuration."""
        config, walk = event.config, self.walk
        if walk.before.role is not LEADER or not event.index:
            return
        n, need = len(config.voters), majority(len(config.voters))
        if config.outgoing:
            old = config.outgoing
            # In etcd, the old voters have already committed this entry alone.
            kind = "conf.both" if walk.cluster.parameters.config_on == "apply" else "conf.joint"
            walk.note(
                kind, node=event.node, n=len(old), need=majority(len(old)), n2=n, need2=need, old=old,
                new=config.voters, index=event.index, list=listed(config.voters, 5),
            )  # fmt: skip
            self._joint, self._counted = (event.index, config) if kind == "conf.joint" else None, []
        else:
            before = voters_of(walk.before.config) or self._voters
            more = [name for name in config.voters if name not in before]
            less = [name for name in before if name not in config.voters]
            self._voters, self._joint = config.voters, None
            if not more and not less and not walk.before.config.outgoing:
                if new := [name for name in config.learners if name not in walk.before.config.learners]:
                    walk.note(
                        "conf.learner", node=event.node, role="learners" if new[1:] else "a learner", **subject(new)
                    )
                    walk.returned |= set(new)
                return
            text = f"{event.node} counts only {listed(config.voters)} now."
            if not less:
                text = f"{listed(more)} {'are voters' if more[1:] else 'is a voter'} now, too." if more else ""
            elif not more:
                who = "itself" if less == [event.node] else listed(less)
                text = f"{event.node} removes {who} from its list of voters."
            result = ""
            if walk.before.config is not UNKNOWN and walk.before.config.outgoing:
                text, result = "A second entry lists only the new voters.", f"{text} ".lstrip()
            result += f"{need} of {n} voters are a majority now." if n > 1 else "Only 1 voter is left."
            walk.note(
                "conf.new", node=event.node, text=text, because=result, voters=config.voters, n=n, need=need,
                index=event.index, entry_term=walk.cluster.nodes[event.node].log.term_at(event.index),
            )  # fmt: skip
        walk.situation += 1

    def finish(self) -> None:
        """Look ahead: a beat must not show a result that comes much later, or never."""
        walk, timeline = self.walk, self.walk.timeline
        if timeline.header.source != "raftlab":
            return  # log files don't show every commit
        for beat in walk.noted("conf.learn"):
            facts, nodes = beat.facts, timeline.state(self._end_of(beat)).nodes
            facts["reached"] = [name for name in facts["nodes"] if nodes[name].log.last_index >= facts["up_to"]]
        for beat in walk.noted("conf.new"):
            facts = beat.facts
            soon = timeline.index_at(beat.at_us + walk.cluster.parameters.election_timeout_max_us)
            if not walk.commits.has(facts["index"], facts["entry_term"], min(soon, self._end_of(beat))):
                facts["text"] = f"{facts['node']} tries to change the voters to {listed(facts['voters'], 5)}."
                facts["because"] = "This change isn't committed yet. Nodes without this entry use an older list."

    def _end_of(self, beat: Beat) -> int:
        """Return the position of the next fault, leader or membership change."""
        news = (it.position for kind in ("fault", "elect.win", "conf.new", "conf.end") for it in self.walk.noted(kind))
        return min((it for it in news if it > beat.position), default=self.walk.stop - 1)

    def progress(self, event: e.ProgressChanged) -> None:
        """A node confirms the joint configuration. It is news when only one of the two groups has a majority."""
        name, joint = str(event.node), self._joint
        if joint is None or event.match_index < joint[0] or not self._leads_with(name, joint[1]):
            return
        if self._counted[:1] != [name]:
            self._counted, self._half = [name], None
        if event.peer in self._counted or event.peer not in voters_of(joint[1]):
            return
        self._counted.append(event.peer)
        ready, short = "", ""
        for group, title in ((joint[1].outgoing, "old"), (joint[1].voters, "new")):
            have = len(set(self._counted) & set(group))
            if have >= majority(len(group)):
                ready = f"{'all' if have == len(group) else f'{have} of {len(group)}'} {title} voters"
            else:
                count = f"only {have}" if have else "none"
                short = f"{count} of {len(group)} {title} voters"
        if ready and short:
            because = f"{ready.capitalize()} have confirmed it, but {short}. That isn't enough."
            if self._half is None:
                self._half = self._confirm(self._counted[1:], because)
            else:
                self._half.facts.update(subject(self._counted[1:]), because=because)
                self._half.position, self._half.at_us = self.walk.position, self.walk.now_us

    def _leads_with(self, name: str, config: Config) -> bool:
        return self.walk.before.role is LEADER and self.walk.cluster.nodes[name].config == config

    def _confirm(self, who: list[str], because: str, counted: Sequence[str] = ()) -> Beat:
        assert self._joint is not None
        index, config = self._joint
        return self.walk.note(
            "conf.yes", node=self._counted[0], index=index, old=config.outgoing, new=config.voters, because=because,
            counted=counted, too=", too" if counted else "", **subject(who),
        )  # fmt: skip

    def commit(self, event: e.CommitAdvanced) -> None:
        """Both groups have agreed to a joint configuration."""
        joint = self._joint
        if joint is None or joint[0] > event.index or not self._leads_with(str(event.node), joint[1]):
            return
        before = () if self._half is None else self._half.facts["nodes"]
        who = [name for name in self._counted[1:] if name not in before]
        if who:
            because = "Now a majority of the old voters and of the new voters have confirmed it."
            self._confirm(who, because, before).position -= 1
        self._joint = None

    def refuse(self, event: e.ConfigRefused) -> None:
        """A node refuses a membership change."""
        if event.reason in CHANGE_REFUSED:
            self.walk.note("conf.no", node=event.node, because=CHANGE_REFUSED[event.reason])

    def catch_up(self, event: e.CatchUpStarted) -> None:
        """New nodes get the log before they can vote. It is no news if they have it, or can't get it now."""
        cluster, leader = self.walk.cluster, str(event.node)
        new = [
            name
            for name in event.new_nodes
            if runs(cluster, name)
            and not cluster.is_cut(leader, name)
            and (cluster.nodes[name].log.last_index is UNKNOWN or cluster.nodes[name].log.last_index < event.up_to)
        ]
        if not new:
            return
        self.walk.returned -= set(new)
        for beat in self.walk.noted("conf.learner")[-1:]:
            if beat.at_us == event.at_us:  # the leader has made them learners by itself
                self.walk.forget("conf.learner", beat)
        self.walk.note("conf.learn", node=event.node, up_to=event.up_to, reached=new, **subject(new))

    def give_up(self, event: e.CatchUpEnded) -> None:
        """A new node doesn't catch up, so it gets no vote."""
        if event.outcome != "done":
            problem = "hasn't answered for a long time" if event.outcome == "silent" else "is too slow to catch up"
            self.walk.note("conf.end", node=event.node, who=event.new_node or "A new node", problem=problem)


class Clients:
    """Follows requests, reads and their answers."""

    def __init__(self, walk: Walk) -> None:
        self.walk = walk
        self._asked: dict[tuple[str, int], e.ClientAsked] = {}
        self._refused: set[tuple[str, int]] = set()
        self._newest: dict[tuple[str, int], tuple[int, str | None]] = {}  # the revision and value when a read began
        self.handlers: dict[type[e.Event], Any] = {
            e.ClientAsked: self.ask,
            e.ReadStarted: self.start_read,
            e.RequestAccepted: self.store_read,
            e.EntryAppended: self.begin_term,
            e.ReadAnswered: self.answer_read,
            e.ClientAnswered: self.answer,
            e.WatchNotified: self.notify,
        }

    def ask(self, event: e.ClientAsked) -> None:
        """A client reads a key, or repeats a request. A person such as Alice is also seen at her first request."""
        before = self._asked.get((event.client, event.sequence))
        if event.reads:
            self.walk.note("read.ask", node=event.node or "the cluster", key=event.text, client=event.client)
            newest = max((node.machine for node in self.walk.cluster.nodes.values()), key=lambda it: it.revision)
            self._newest.setdefault((event.client, event.sequence), (newest.revision, newest.value(event.text)))
        elif before is None and event.node and event.client.istitle():
            if not self.walk.has("client.ask", client=event.client):
                what = f"`{event.text}`" if len(event.text) <= 30 else "a request"
                self.walk.note("client.ask", client=event.client, node=event.node, what=what)
        elif before is not None and event.retry_us and event.at_us - before.at_us >= event.retry_us:
            what, because = f"`{event.text}`", "The client still has no result."
            if (event.client, event.sequence) not in self._refused:
                because = f"{_title(event.client)} got no answer and can't know if {what} is done."
            self.walk.once("client.again", client=_title(event.client), node=event.node, what=what, because=because)
        self._asked[event.client, event.sequence] = event

    def start_read(self, event: e.ReadStarted) -> None:
        """A leader proves that it still leads. A follower first asks the leader for its commit index."""
        cluster = self.walk.cluster
        node = cluster.nodes[str(event.node)]
        if node.role is not LEADER:
            if node.leader:
                self.walk.once("read.index", node=event.node, leader=node.leader)
        elif cluster.parameters.read_mode == "read_index" and not is_quorum(config_of(cluster, node.name), [node.name]):
            self.walk.once("read.proof", "situation", node=event.node, situation=self.walk.situation)

    def store_read(self, event: e.RequestAccepted) -> None:
        """A leader puts a read in its log."""
        asked = self._asked.get((event.client, event.sequence))
        if asked is not None and asked.reads:
            self.walk.once("read.log", node=event.node, index=event.index, key=asked.text)

    def begin_term(self, event: e.EntryAppended) -> None:
        """A new leader needs a committed entry of its own term before it can answer a read (section 8)."""
        cause = event.cause if event.entry.kind == "noop" else None
        if cause is not None and isinstance(self.walk.timeline.event(cause), e.ReadStarted):
            self.walk.once("read.noop", node=event.node, index=event.entry.index, term=event.entry.term)

    def answer_read(self, event: e.ReadAnswered) -> None:
        """A node answers a read."""
        revision, newest = self._newest.get((event.client, event.sequence), (0, None))
        if self.walk.timeline.header.source != "raftlab":
            revision = 0  # raftlab doesn't know the keys of a real cluster
        because = f"{event.node} has applied all entries that were committed when the client asked."
        if event.consistency != "linearizable":
            because = f"{event.node} asks no other node, so the value can be old."
        elif event.revision < revision:
            because = ""
        if event.revision < revision and event.value != newest:
            because = f"This value is old. The new one is `{newest}`." if newest else "The key is already deleted."
        self._tell_answer(event, event.key, event.value, because)

    def _tell_answer(self, event: e.Event, key: str, value: str | None, because: str) -> None:
        shown = f"`{key}={value}`" if value is not None else f"there is no `{key}`"
        walk = self.walk
        facts: dict[str, Any] = {"node": event.node, "value": shown, "key": key}
        if not walk.has("read.answer", **facts, situation=walk.situation):
            client = _title(getattr(event, "client", ""))
            walk.note("read.answer", **facts, because=because, situation=walk.situation, client=client)
            return
        for asked in [it for it in walk.noted("read.ask") if it.facts["key"] == key][-1:]:
            walk.forget("read.ask", asked)  # the same question has the same answer as before

    def answer(self, event: e.ClientAnswered) -> None:
        """A client gets an answer, or none."""
        asked = self._asked.get((event.client, event.sequence))
        if asked is None:
            return
        if event.outcome != "ok":
            self._refused.add((event.client, event.sequence))
        if asked.reads:
            if event.outcome == "ok":
                because = f"A majority has stored the entry `get {asked.text}`, so the value can't be old."
                self._tell_answer(event, asked.text, event.answer, because)
            else:
                self._refuse_read(asked.node or event.node, asked.text, event.outcome)
        elif event.outcome == "ok" and event.answer and " " in asked.text:
            answer = event.answer if len(event.answer) <= 28 else f"{event.answer[:27]}…"
            self.walk.note(
                "client.told", node=event.node, client=_title(event.client).replace("The", "the"), answer=answer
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
        because = "No leader has confirmed the value, so it could be old."
        if node is not None and not runs(self.walk.cluster, node.name):
            because = f"{name} doesn't run now."
        elif outcome == "transferring":
            because = f"This read needs an entry, but {name} adds none during a leadership transfer."
        elif node is not None and node.role is LEADER:
            because = f"{name} can't prove that it leads, so its value could be old."
        # The reason comes first: in the same step, the leader steps down.
        last = min(self.walk.position + 1, self.walk.stop - 1)
        text = "The client gets no answer." if outcome == "nobody" else f"{name} refuses the read."
        self.walk.note("read.no", last, node=name, text=text, key=key, because=because)

    def notify(self, event: e.WatchNotified) -> None:
        """A client that watches a key hears of a change."""
        self.walk.note("watch", client=_title(event.client), key=event.key, node=event.node)


class Others:
    """Disks, and broken invariants."""

    def __init__(self, walk: Walk) -> None:
        self.walk = walk
        self.handlers: dict[type[e.Event], Any] = {
            e.MessageHeld: self.hold,
            e.DiskFoundTorn: lambda event: walk.note("disk.torn", node=event.node),
            e.InvariantBroken: self.broken,
        }

    def broken(self, event: e.InvariantBroken) -> None:
        """Note a broken invariant, and what makes this run unsafe."""
        cluster, because = self.walk.cluster, ""
        if cluster.off:
            because = "A rule of Raft is off in this run."
        elif event.invariant == "Linearizable Read" and cluster.parameters.read_mode == "lease":
            because = "A lease is safe only if all clocks run at about the same speed."
        self.walk.note("broken", node=event.node, text=event.text, because=because)

    def hold(self, event: e.MessageHeld) -> None:
        """A node saves an entry before it confirms it."""
        last = self.walk.cluster.nodes[event.node].log.tail(1)
        is_answer = isinstance(event.message, m.AppendEntriesReply)
        if is_answer and last and last[0].kind == "normal":
            self.walk.once("disk.wait", node=event.node, what=entry_name(last[0]))


def _title(client: str) -> str:
    """Return a client's name as a subject: "Alice", or "The client" for one without a name."""
    return "The client" if client.startswith(("you", "client")) or len(client) < 3 else client.capitalize()
