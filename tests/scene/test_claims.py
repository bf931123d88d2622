"""Captions of random runs are checked against the events and the state, without the story's own counting."""

from __future__ import annotations

import re
from random import Random
from typing import TYPE_CHECKING, Any

from raftlab.core.model import LEADER, UP
from raftlab.documents.scenario import read_scenario
from raftlab.scene.story import Beat, tell
from raftlab.session import Lane

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator

    from raftlab.trace import Timeline


def run(seed: int) -> Timeline:
    """Return a short run with bad disks, learners, removed nodes and membership changes."""
    chance = Random(seed)
    pick, nodes = chance.choice, [f"n{i}" for i in range(1, chance.randint(3, 5) + 1)]
    script = ["{at: 0s, timer: {node: n1, after: 10ms}}"]
    for at in sorted(chance.sample(range(100, 1500, 10), 12)):
        one, two, *rest = chance.sample(nodes, len(nodes))
        who = pick([one, "leader"])
        learner, *voters = chance.sample([*nodes, "n6"], chance.randint(2, 4))
        often = [
            f"stall: {{node: {who}, for: {pick([200, 500, 2000])}ms}}", f"propose: x={at}",
            f"members: {{voters: {voters}, learners: {pick([[], [learner]])}{pick(['', ', leave: explicit'])}}}",
        ]  # fmt: skip
        step = pick([
            *often * 3, f"disk: {{node: {who}, fsync: 120ms}}", f"crash: {who}", "restart: crashed-1", f"remove: {one}",
            f"partition: {[[one], [two, *rest]]}", f"link: {{from: {one}, to: {two}, cut: true}}", "heal: ",
            f"read: {{key: x, node: {who}}}", f"transfer: {one}", "leave-joint: ", f"pause: {one}", f"snapshot: {who}",
        ])  # fmt: skip
        script.append(f"{{at: {at}ms, {step}}}")
    options = [
        "pre-vote: true",
        "check-quorum: true",
        "noop-on-election: true",
        "config-on: apply",
        "catch-up-rounds: 0",
        "disk-fsync: 5ms",
    ]
    text = (
        f"nodes: {nodes}\nseed: {seed}\nlearners: {pick([[], nodes[-1:]])}\n"
        f"parameters: {{{', '.join(chance.sample(options, 2))}}}\nscript: [{', '.join(script)}]"
    )
    lane = Lane.begin(read_scenario(text, "random", "random.yaml"))
    lane.move_to(2_000_000)
    return lane.timeline


class Moment:
    """What is true at a beat. `node` is the node that the beat is about."""

    def __init__(self, timeline: Timeline, beat: Beat) -> None:
        self.timeline, self.beat = timeline, beat
        self.cluster = timeline.state(max(beat.position, beat.action_end))
        self.nodes = self.cluster.nodes
        self.node: Any = self.nodes.get(beat.node) or self.cluster.leader()
        self.term, self.index = beat.term, getattr(beat, "index", 0)
        self.running = {name for name, node in self.nodes.items() if node.status is UP}

    def end_of_log(self, name: str) -> tuple[int, int]:
        return self.nodes[name].log.last_term, self.nodes[name].log.last_index

    def events(self, kind: str, from_ms: int = -2000, to_ms: int = 0, **fields: object) -> list[Any]:
        found = map(self.timeline.event, self.timeline.postings(kind))
        near = (it for it in found if from_ms <= (it.at_us - self.beat.at_us) / 1000 <= to_ms)
        return [it for it in near if all(getattr(it, key) == value for key, value in fields.items())]

    def sends(self, who: str, kind: str, **fields: object) -> bool:
        """Whether each of these nodes sends such a message within half an election timeout."""
        sent = self.events("MessageSent", -75, 75, **fields)
        return names(who) <= {it.node for it in sent if type(it.message).__name__ == kind}

    def votes(self, name: str = "", to_ms: int = 0) -> set[str]:
        name = name or self.node.name
        counted = self.events("VoteCounted", to_ms=to_ms, node=name, term=self.term, pre=False, granted=True)
        return {name, *(it.voter for it in counted)}

    def confirmed(self) -> set[str]:
        got = self.events("MessageReceived", node=self.node.name)
        got = [it for it in got if it.message.term == self.node.current_term]
        own = {self.node.name} if self.node.durable_index >= self.index else set()
        return own | {it.sender for it in got if getattr(it.message, "match_index", 0) >= self.index}

    def can_answer(self) -> set[str]:
        me, cut = self.node.name, self.cluster.is_cut
        return {me} | {it for it in self.running if not (cut(me, it) or cut(it, me))}

    def hanging(self) -> set[str]:
        return {name for name, node in self.nodes.items() if node.stalled_us > self.beat.at_us + 150_000}

    def counts(self, text: str, who: set[str] | None = None) -> bool:
        """Whether each "2 of 3" counts these nodes. None stands for the smallest majority."""
        for count, total, old in re.findall(r"(\d) of (\d)( old)?", text):
            group = set(self.node.config.outgoing if old else self.node.config.voters)
            if (int(count), int(total)) != (len(group) // 2 + 1 if who is None else len(group & who), len(group)):
                return False
        return True

    def about(self, name: str) -> Moment:
        self.node = self.nodes[name]
        return self

    def commits_soon(self) -> bool:
        """Whether an entry that is new now is committed before the next command."""
        end = min((it.at_us for it in self.events("CommandGiven", 1, 2000)), default=2_000_000)
        index = self.index or max(it.log.last_index for it in self.nodes.values()) + 1
        found = self.events("CommitAdvanced", 0, 2000, **({"node": self.node.name} if self.index else {}))
        return any(it.index >= index and it.at_us < min(end, self.beat.at_us + 150_000) for it in found)

    def voters(self) -> set[str]:
        return {*self.node.config.voters, *self.node.config.outgoing}

    def is_majority(self, who: set[str]) -> bool:
        return all(2 * len(who & {*it}) > len(it) for it in (self.node.config.voters, self.node.config.outgoing) if it)


def names(text: str) -> set[str]:
    return set(re.findall(r"n\d", text))


CLAIMS: dict[str, Callable[..., object]] = {
    r"(.*) asks? (?:the others for their|for) votes": lambda m, who: m.sends(who, "RequestVote"),
    r"(.*) (?:first asks the others|keeps asking) if it could": lambda m, who: m.sends(who, "PreVote"),
    r"(.*) asks leader": lambda m, who: m.sends(who, "ReadIndex"),
    r"(.*) if it still leads": lambda m, who: m.sends(who, "Heartbeat") or m.sends(who, "AppendEntries"),
    r"(n\d) (?:first sends|stores|sends (?:`|the new|an empty))": lambda m, who: m.sends(who, "AppendEntries"),
    r"(n\d) sends (n\d) a snapshot": lambda m, who, to: m.sends(who, "InstallSnapshot", to=to),
    r"waits for its disk": lambda m: m.events("MessageHeld", 0, node=m.node.name),
    r"^(?!.* not )(.*) votes? for (n\d)": lambda m, who, to: names(who) <= m.votes(to),
    r"(.*) will send .* before": lambda m, who: (
        names(who) <= {it.node for it in m.events("MessageSent", 0, 2000, to=m.node.name, fate="deliver")}
    ),
    r"(.*) will send (?:its|their) votes?, but": lambda m, who: (
        names(who) <= {it.node for it in m.events("VoteGranted", to_ms=2000, candidate=m.node.name, term=m.term)}
        and not names(who) & m.votes(to_ms=2000)
    ),
    r"(.*) not vote for": lambda m, who: not names(who) & m.votes(to_ms=2000),
    r"has (.* of .*) votes": lambda m, count: m.counts(count, m.votes()),
    r"(.*) votes are a majority": lambda m, count: m.counts(count, m.votes()) and m.is_majority(m.votes()),
    r"needs (?:votes from )?(\d of .*)": lambda m, count: m.counts(count),
    r"(.*) must confirm it": lambda m, count: m.counts(count),
    r"A majority now needs (.*)": lambda m, count: m.counts(count),
    r"(.*) are enough to commit": lambda m, count: m.counts(count),
    r"With its own vote|counts itself": lambda m: m.node.name in m.voters(),
    r"It is the only voter": lambda m: m.voters() == {m.node.name},
    r"isn't a voter(?!, so it doesn't count)": lambda m: m.node.name not in m.voters(),
    r"(.*) (?:is a voter|are voters) now": lambda m, who: names(who) <= m.voters(),
    r"so (?:it doesn't|they don't) count for": lambda m: not m.node or not names(m.beat.sentence) & m.voters(),
    r"(.*) is still a voter": lambda m, who: not m.node or who in m.voters(),
    r"(.*) joins? as": lambda m, who: names(who) <= set(m.node.config.learners),
    r"(n\d) (?:leads\.|leads, and (?:all|both)|becomes the leader)": lambda m, who: m.nodes[who].role is LEADER,
    r"^(n\d.*) confirms? ": lambda m, who: names(who) <= m.confirmed(),
    r"(\d of .*) have confirmed": lambda m, count: m.counts(count, m.confirmed()),
    r"new voters have sent a confirmation": lambda m: m.is_majority(m.confirmed()),
    r"That isn't enough": lambda m: not m.is_majority(m.confirmed()),
    r"on its own disk": lambda m: m.node.name in m.confirmed(),
    r"n\d commits": lambda m: m.node.commit_index >= m.index,
    r"This change isn't committed": lambda m: m.node.commit_index < m.index,
    r"only (.*) can answer": lambda m, who: names(who) <= m.can_answer() - m.hanging(),
    r"can't commit": lambda m: not m.is_majority(m.can_answer() - m.hanging()),
    r"(\d of .*) still runs?": lambda m, count: not m.node or m.counts(count, m.running),
    r"no leader can commit new entries": lambda m: not m.node or not m.is_majority(m.running),
    r"(.*) can reach each other\.": lambda m, who: (
        not any(m.cluster.is_cut(a, b) for a in names(who) for b in names(who) - {a}) and " " in who
    ),
    r"(.*) (?:is not|are not|isn't) running": lambda m, who: not names(who.split(",")[-1]) & m.running,
    r"(?:voters|nodes) have the same log": lambda m: len({m.nodes[it].log.last_index for it in m.voters()}) == 1,
    r"(n\d) writes `(.*)` to its disk": lambda m, who, text: any(
        it.text == text and it.index > m.node.durable_index for it in m.node.log
    ),
    r"timer has run out|timer ran out first": lambda m: m.events("TimerFired", node=m.node.name),
    r"No majority has answered": lambda m: (
        not m.is_majority(
            {
                m.node.name,
                *(
                    it.sender
                    for it in m.events("MessageReceived", -149, node=m.node.name)
                    if hasattr(it.message, "clock_us")
                ),
            }
        )
    ),
    r"(n\d) answers the client": lambda m, who: m.events("ReadAnswered", 0, node=who),
    r"has only (.*) votes": lambda m, count: m.counts(count, m.votes(to_ms=75)),
    r"\d of \d nodes (?:have confirmed|are a majority|are enough)": lambda m: not m.node or not m.node.config.learners,
    r"Leader (n\d) has (.*) on its side": lambda m, who, count: m.about(who).counts(count, m.can_answer()),
    r"Entry . is on (.*)": lambda m, count: m.counts(
        count, {it for it in m.nodes if m.nodes[it].log.term_at(m.index) == m.node.log.term_at(m.index)}
    ),
    r"No (?:voter|node) is running": lambda m: not m.node or not m.voters() & m.running,
    r"of the new voters still run": lambda m: not m.node or m.is_majority(m.running),
    r"[Nn]o part of the network": lambda m: not m.node or not m.is_majority(m.can_answer() & m.running),
    r"no leader can commit new|can't commit it": lambda m: not m.commits_soon(),
    r"isn't committed. .* waits for confirmations": lambda m: m.confirmed() <= {m.node.name},
    r"(n\d) is cut off": lambda m, who: all(m.cluster.is_cut(who, it) for it in m.running - {who}),
    r"(?:is in term|stays in term|sees term|leader of term) (\d+)": lambda m, term: m.node.current_term == int(term),
    r"removes (.*) from": lambda m, who: not names(who) & m.voters(),
    r"There is no leader\.": lambda m: all(m.nodes[it].role is not LEADER for it in m.running),
    r"gets no answers from (.*)": lambda m, who: not names(who) & m.can_answer(),
    r"(.*) (?:has a newer log|have newer logs)(.*)": lambda m, who, than: all(
        m.end_of_log(newer) > m.end_of_log(older)
        for newer in names(who) or m.beat.nodes
        for older in names(than) or [m.node.name]
    ),
    r"(n\d) knows no leader": lambda m, who: m.nodes[who].leader is None,
    r"(n\d) isn't the leader": lambda m, who: m.nodes[who].role is not LEADER,
}


def false_claims(timeline: Timeline) -> Iterator[tuple[str, Beat]]:
    topics = ("elections", "the log", "reads", "disks")
    beats = {(it.position, it.kind): it for topic in topics for it in tell(timeline, topic, most=99).beats}
    for beat in beats.values():
        moment = Moment(timeline, beat)
        for sentence in re.split(r"(?<=\.) ", f"{beat.sentence} {beat.reason}"):
            for pattern, is_true in CLAIMS.items():
                if (found := re.search(pattern, sentence)) and not is_true(moment, *found.groups()):
                    yield sentence, beat


def test_the_captions_of_random_runs_are_true(full: bool) -> None:
    seeds = range(150) if full else [*range(20), 26, 44, 49, 58, 65, 226, 227, 582]

    assert [(seed, beat.at_us, text) for seed in seeds for text, beat in false_claims(run(seed))] == []


def told(text: str) -> list[Beat]:
    lane = Lane.begin(read_scenario(text, "corner", "corner.yaml"))
    lane.move_to(2_000_000)
    return list(tell(lane.timeline, "reads", most=99).beats)


def test_a_leader_that_reads_at_once_asks_nobody() -> None:
    text = "nodes: 3\nscript: [{at: 800ms, propose: x=1}, {at: 1s, read: {key: x}}]\n"
    assert "read.proof" in [it.kind for it in told(text)]
    assert "read.proof" not in [it.kind for it in told(text + "off: [read-at-once]")]


def test_entries_in_a_snapshot_do_not_come_from_the_log() -> None:
    script = ["{at: 0s, timer: {node: n1, after: 10ms}}", "{at: 100ms, crash: n3}"]
    script += [f"{{at: {at}ms, propose: x={at}}}" for at in range(200, 400, 10)]
    script += ["{at: 900ms, restart: n3}", "{at: 1s, snapshot: n1}", "{at: 1500ms, propose: y=1}"]
    beats = told(f"nodes: 3\nparameters: {{max-entries-per-message: 1}}\nscript: [{', '.join(script)}]")
    assert [it.kind for it in beats if it.is_about("snap.have", "log.catchup")] == ["snap.have"]
