"""Captions stay true in unusual runs."""

from __future__ import annotations

import pytest
from msgspec.structs import replace

from raftlab.documents.scenario import read_scenario
from raftlab.scene.story import tell
from raftlab.session import Lane, open_scenario

FOUR = "110 propose: x=1|120 propose: x=2|130 propose: x=3|140 propose: x=4"
LOSS = "100 link: {from: n1, to: n2, loss: 100%}|200 link: {from: n2, to: n1, cut: true}|300 heal:"
ALL_LOST = "90 link: {from: n1, to: n2, both: true, loss: 100%}"
ONE_WAY = "100 link: {from: n1, to: n2, cut: true}"
LEARNER = "50 members: {voters: [n1, n2, n3], learners: [n4]}"
JOINS = "50 propose: x=1|100 members: [n1, n2, n3, n4]"
REMOVED = "100 propose: x=1|200 members: [n1, n2]"
APART = "partition: [[n1, n2], [n3]]"


@pytest.mark.parametrize(
    ("nodes", "parameters", "script", "true", "false"),
    [
        (3, "max-entries-per-message: 1", f"100 crash: n3|{FOUR}|400 restart: n3", "its 4 missing", "its 3 missing"),
        (3, "", f"100 pause: n3|{FOUR}|200 transfer: n2|400 resume: n3", "n3 runs again", "n2 sends them"),
        (3, "", f"100 {APART}|110 heal:" + "|600 propose: x=1" * 4, "n1 commits", "missing"),
        (3, "", "100 crash: n2|200 restart: n2|200 crash: n2", "n2 restarts. n2 crashes.", "crashes. n2 restarts"),
        (5, "", "100 partition: [[n1, n2, n3, n4]]|110 partition: [[n1, n2, n3], [n4, n5]]", "n5 are cut", "n4 is cut"),
        (5, "", f"{ALL_LOST}|110 partition: [[n1, n2, n3]]|120 crash: n4", "n4 crashes", "reach each other"),
        (5, "", f"{ALL_LOST}|110 {APART}|120 propose: x=1", "nobody can answer", "only n2 can"),
        (3, "max-inflight-msgs: 1", f"100 crash: n2|100 crash: n3|{FOUR}", "stores 4 entries", "sends 4"),
        (3, "max-entries-per-message: 3", f"100 crash: n2|100 crash: n3|{FOUR}", "stores 4 entries", "sends 4"),
        (
            3, "", "100 propose: x=1|200 partition: [[n2, n3]]|210 members: {voters: [n1, n2], mode: single}|"
            "250 crash: n3", "isn't finished", "It has no vote",
        ),
        (5, "", "100 partition: [[n1], [n2], [n3, n4, n5]]", "and from each other", "from the others."),
        (3, "", "100 set: {max-inflight-msgs: 2, back-off: by-term}", "`max-inflight-msgs` is 2", "by_term"),
        (3, "", "100 remove: n3", "n3 is not running", "are not running"),
        (
            3, "", "100 members: {voters: [n3, n4, n5], leave: explicit}|400 partition: [[n1, n2, n3], [n4, n5]]",
            "an old and a new majority. No part", "enough running",
        ),
        (3, "", "100 members: {voters: [n1, n2], mode: joint}", 'confirms "old+new".', '"old+new", too'),
        (3, "", "100 members: [n2]", "n3 as well as itself", "removes n1"),
        (
            3, "", "100 set: {pre-vote: true, check-quorum: true, noop-on-election: true, separate-heartbeats: true}",
            "CheckQuorum", "uses 4 nodes",
        ),
        (3, "", "100 set: {separate-heartbeats: true}", "`separate-heartbeats`", "separate_heartbeats"),
        (3, "", "100 propose: x=1|300 propose: x=2|315 crash: n2|315 crash: n3", "already sent", "sends `x=2`. n"),
        (3, "", "300 propose: x=2|315 crash: n2|315 crash: n3", "already sent a confirmation", "confirms `x=2`"),
        (3, "batch-delay: 40ms", "100 propose: x=1", "n1 commits `x=1`", "and sends it"),
        (
            5, "membership: single", "50 propose: x=1|100 members: [n1, n2, n3, n4]|140 members: [n1, n2, n3]|"
            "180 members: [n1, n2]|220 members: [n1]", "removes n2", "refuses",
        ),
        (2, "", ALL_LOST, "It gets no answers from n2", "n1 leads, and"),
        (
            2, "preset: etcd", "100 propose: x=1|300 members: [n2]|315 link: {from: n1, to: n2, cut: true}|"
            "500 remove: n1", "only some nodes count n1", "is still a voter",
        ),
        (2, "membership: single", "50 propose: x=1|99 members: [n2]|100 partition: [[n2]]", "1 voters", "of 1 nodes"),
        (3, "", f"{ALL_LOST}|100 crash: n3|110 propose: x=1", "can't commit it", "n1 commits"),
        (3, "", f"{ALL_LOST}|{ONE_WAY}|120 heal:", "no longer cut", "work again"),
        (3, "", "100 crash: n2|100 pause: n3|150 restart: n2|150 resume: n3", "n3 runs again", "It reads"),
        (3, "", f"{LEARNER}|200 crash: n2|250 crash: n4|250 restart: n2", "n2 restarts", "It has no vote"),
        (3, "", "100 set: {pre-vote: true}|100 set: {pre-vote: false}", "n1 leads", "uses PreVote"),
        (3, "", "100 clock: {node: n2, rate: 1.000002}", "1.000002 times", "runs 1 times"),
        (3, "", "100 crash: n2|110 transfer: n2", "n1 gets no answers from n2. n1 accepts new", "another node"),
        (3, "", "100 timer: {node: n3, after: 0s}|100 transfer: n2", "The transfer to n2 has failed", "no answers"),
        (3, "", "100 transfer: n2", "n2 becomes the leader", "has failed"),
        (3, "", "100 crash: n2|110 transfer: n2|200 restart: n2", "after a timeout", "no answers"),
        (
            3, "", "100 partition: [[n1], [n2, n3]]|101 transfer: n2|110 timer: {node: n2, after: 0s}|"
            "150 timer: {node: n3, after: 0s}|190 heal:", "steps down", "has failed",
        ),
        (3, "", "100 disk: {node: n2, fsync: 1ms, jitter: 90ms}", "at least 1 ms", "takes 1 ms"),
        (
            3, "", "100 crash: n2|110 transfer: n2|111 timer: {node: n1, timer: transfer, after: 1ms}",
            "after a timeout", "within an election timeout",
        ),
        (
            3, "read-mode: lease, check-quorum: true, noop-on-election: true", "100 propose: x=1|"
            "200 clock: {node: n1, rate: 0.1}|200 partition: [[n2, n3]]|640 read: {key: x, node: n1}",
            "n1 answers", "has applied all",
        ),
        (3, "", LOSS, "n2 can't reach n1", "still works"),
        (3, "", LOSS, "n2 reaches n1 again", "All nodes can reach"),
        (3, "", "100 propose: x=1|118 crash: n2|118 crash: n3", "n1 commits", "nothing can"),
        (3, "read-mode: log, max-request-bytes: 4", "100 read: x", "refuses the read", "can't prove"),
        (3, "", "100 crash: n1|110 restart: n1|120 read: {key: x, node: n2}", "A client asks", "asks leader n1"),
        (1, "read-mode: log", "100 read: x", "stores the read", "sends it"),
        (
            3, "", f"100 propose: x=1|200 {APART}|201 propose: x=|250 read: "
            "{key: x, node: n3, consistency: serializable}", "could be old", "no longer exists",
        ),
        (
            5, "", "100 partition: [[n1, n2], [n3, n4, n5]]|110 propose: x=1|150 pause: n2|150 crash: n1|151 heal:|"
            "152 timer: {node: n3, after: 1ms}|200 propose: x=2|300 crash: n3|400 resume: n2", "deletes", "n3 leads",
        ),
        (
            4, "", "100 crash: n1|100 crash: n4|110 timer: {node: n2, after: 1ms}|110 timer: {node: n3, after: 1ms}|"
            "150 restart: n4", "n3 asks", "ran out first",
        ),
        (2, "check-quorum: true", "100 link: {from: n2, to: n1, latency: 400ms}", "n1 steps down", "votes again"),
        (
            3, "max-entries-per-message: 1", f"100 crash: n3|{FOUR}|300 restart: n3|370 transfer: n2",
            "n2 becomes", "4 missing entries. Leader n2",
        ),
        (3, "", f"{LEARNER}|200 propose: x=1|216 crash: n1", "3 of 3 voters have", "3 of 3 nodes"),
        (3, "", f"{LEARNER}|200 crash: n2|200 pause: n4", "2 of 3 voters still run", "stays the same"),
        (2, "batch-delay: 200ms", "100 crash: n2|110 propose: x=1|120 crash: n1", "n1 stores", "n1 sends"),
        (3, "read-mode: log", "100 partition: [[n2, n3]]|110 read: x|500 heal:", "can't answer", "refuses the read"),
        (3, "", f"{ONE_WAY}|110 crash: n3", "2 of 3 nodes still run", "That is a majority"),
        (3, "", f"{ONE_WAY}|110 {APART}|110 {ONE_WAY[4:]}", "n1 and n2 has 2 of 3 nodes", "That is a majority"),
        (
            3, "", f"{ONE_WAY}|110 link: {{from: n1, to: n3, cut: true}}|110 link: {{from: n1, to: n3, cut: false}}",
            "can't reach n2", "can't reach n3",
        ),
        (
            5, "", "90 link: {from: n5, to: n1, loss: 100%}|100 link: {from: n1, to: n2, cut: true, both: true}|"
            "100 link: {from: n3, to: n4, cut: true, both: true}", "only 3 other nodes", "reaches all",
        ),
        (
            4, "", "100 crash: n1|100 crash: n4|110 timer: {node: n2, after: 1ms}|110 timer: {node: n3, after: 1ms}|"
            "150 restart: n4|150 set: {pre-vote: true}|160 link: {from: n2, to: n4, cut: true}|"
            "200 timer: {node: n2, after: 1ms}|250 timer: {node: n3, after: 1ms}", "n3 becomes", "ran out first",
        ),
        (
            3, "", "100 crash: n3|110 propose: x=1|200 restart: n3|200 link: {from: n1, to: n3, cut: true}|"
            "200 link: {from: n3, to: n2, latency: 400ms}|201 timer: {node: n3, after: 1ms}|210 heal:|"
            "580 clock: {node: n2, rate: 1}", "does not vote", "is in a higher term",
        ),
        (
            5, "", "100 crash: n5|110 propose: x=1|200 link: {from: n2, to: n3, cut: true}|200 restart: n5|"
            "200 link: {from: n5, to: n3, latency: 100ms}|201 timer: {node: n2, after: 1ms}|"
            "201 timer: {node: n5, after: 2ms}|245 timer: {node: n3, after: 2s}", "n5's log is empty", "newer log",
        ),
        (3, "preset: etcd", f"{REMOVED}|300 propose: x=2|400 read: {{key: x, node: n3}}", "gets no entries", "answers"),
        (3, "preset: etcd", f"{REMOVED}|300 propose: x=2|400 read: {{key: x, node: n2}}", "n2 answers", "no entries"),
        (3, "", f"{JOINS}|101 crash: n1", "n3 doesn't continue the membership change", "gives up"),
        (3, "", f"{JOINS}|101 transfer: n2", "n2 doesn't continue the membership change", "gives up"),
        (3, "", f"{JOINS}|400 transfer: n2", "n2 becomes", "doesn't continue"),
        (
            3, "config-on: apply", f"{REMOVED}|255 crash: n1|256 restart: n1|257 timer: {{node: n2, after: 1ms}}|"
            "300 propose: x=2", "n1 removes n3", "n2 removes n3",
        ),
    ],
)  # fmt: skip
def test_a_caption_says_only_what_happens(nodes: int, parameters: str, script: str, true: str, false: str) -> None:
    lines = [line.split(" ", 1) for line in ("0 timer: {node: n1, after: 10ms}", *script.split("|"))]
    steps = ", ".join(f"{{at: {at}ms, {command} }}" for at, command in lines)
    lane = Lane.begin(read_scenario(f"nodes: {nodes}\nparameters: {{{parameters}}}\nscript: [{steps}]", "a", "a.yaml"))
    lane.move_to(650_000)

    told = " ".join(f"{beat.sentence} {beat.reason}" for beat in tell(lane.timeline, "elections", most=99).beats)

    assert true in told
    assert false not in told


@pytest.mark.parametrize(("off", "count"), [((), 0), (("append-compacted-again",), 1)])
def test_the_story_shows_that_a_node_stores_an_entry_of_its_snapshot_again(off: tuple[str, ...], count: int) -> None:
    lane = Lane.begin(replace(open_scenario("append-after-snapshot"), off=off))
    lane.move_to(3_000_000)

    told = [beat.sentence for beat in tell(lane.timeline, "broken rules").beats]

    assert told.count("n3 stores `x=1` again, now as entry 2.") == count
