"""Events become a story that a person can follow."""

from __future__ import annotations

import pytest
from msgspec.structs import replace

from raftlab.core.commands import SetTimer
from raftlab.core.errors import ScenarioError
from raftlab.core.events import ProgressChanged, TimerSet
from raftlab.core.log import UNKNOWN
from raftlab.core.scenario import Scheduled, StoryLine
from raftlab.documents.scenario import read_scenario
from raftlab.scene.show import Show
from raftlab.scene.story import tell
from raftlab.scene.story.observers import find_beats
from raftlab.session import Lane, open_scenario
from raftlab.session.opening import scenario_names
from raftlab.trace import Timeline
from tests.scene.shows import show

SENTENCE, REASON = 57, 85


def kinds(name: str) -> list[str]:
    return [beat.kind for beat in show(name).beats]


@pytest.mark.parametrize("name", scenario_names())
def test_a_scenario_is_told_in_4_to_16_short_sentences(name: str) -> None:
    beats = show(name).beats

    assert 4 <= len(beats) <= (23 if all(it.wording.is_written for it in beats) else 16)
    assert [beat.sentence for beat in beats if not 0 < len(beat.sentence) <= SENTENCE] == []
    assert [beat.reason for beat in beats if len(beat.reason) > REASON] == []
    assert [beat.position for beat in beats] == sorted(beat.position for beat in beats)


def test_a_healthy_cluster_elects_a_leader_and_commits_an_entry() -> None:
    assert kinds("healthy-cluster") == [
        "elect.start", "elect.votes", "elect.win", "entry.send", "entry.yes", "entry.commit", "stays",
    ]  # fmt: skip


def test_a_win_also_shows_the_nodes_that_refuse_because_their_logs_are_newer() -> None:
    logs = {"n1": [1, 1, 1], "n2": [1, 2, 2, 2], "n3": [1], "n4": [1, 2], "n5": [1, 2, 2]}  # Lesson 10 uses these logs.
    histories = {name: {"term": 2, "log": log} for name, log in logs.items()}
    text = f"nodes: 5\nhistories: {histories}\nscript: [{{at: 0s, timer: {{node: n4, after: 1ms}}}}]"
    lane = Lane.begin(read_scenario(text, "logs", "logs.yaml"))
    lane.move_to(100_000)
    story = Show(tell(lane.timeline))

    end = story.act([it.kind for it in story.beats].index("elect.win")).end

    assert {it.voter: it.text for it in end.arrows()} == {"n1": "yes", "n2": "no", "n3": "yes", "n5": "no"}


def test_figure_8_says_that_three_copies_are_not_enough() -> None:
    beats = show("figure-8").beats
    old = next(beat for beat in beats if beat.kind == "entry.old")
    drop = next(beat for beat in beats if beat.kind == "log.drop")

    assert old.sentence == "3 of 5 nodes have `x=2`. It is still not committed."
    assert drop.sentence == "s2 and s3 must copy leader s5's log: they delete `x=2`."
    assert old.position < drop.position
    assert beats[beats.index(drop) - 2].question is not None


def test_a_split_vote_has_no_winner_until_the_next_term() -> None:
    beats = show("split-vote").beats

    assert kinds("split-vote") == [
        "custom", "elect.two", "elect.pair", "message", "message", "ask", "custom", "elect.start", "elect.votes",
        "elect.win", "stays",
    ]  # fmt: skip
    assert beats[7].reason.startswith("Its random timer ran out first, so it starts term 2.")
    rows = show("split-vote").act(6).end.rows
    assert all(row.timer for row in rows)
    assert [row.name for row in rows if row.runs_out_next] == [beats[7].node]


def test_a_second_candidate_has_not_got_the_request_of_the_first_one() -> None:
    lane = Lane.begin(replace(open_scenario("split-vote"), seed=2))
    lane.move_to(500_000)

    second = next(it for it in tell(lane.timeline, "first steps").beats if "also asks" in it.sentence)
    assert second.reason == "Its election timer has run out. n3 started a new election, but n2 doesn't know yet."


def test_an_author_can_replace_words_and_add_moments() -> None:
    timeline = show("healthy-cluster").timeline
    lines = (StoryLine(see="elect.win", say="We have a leader."), StoryLine(at_us=3_000_000, say="All is quiet."))

    told = tell(timeline, "first steps", "", lines).beats

    assert [beat.sentence for beat in told if beat.kind in ("elect.win", "custom")] == [
        "We have a leader.",
        "All is quiet.",
    ]


@pytest.mark.parametrize(
    ("name", "reason"),
    [
        ("longer-log", "n3's last entry is from term 2. n1's last entry is from term 1."),
        ("torn-disk", "n1's log ends with entry 2, but n2's log ends with entry 1."),
        ("outdated-candidate", "n2 has entry 1, and n3's log is empty."),
        ("clock-drift", "The logs of n2 and n1 end with the same term as n3's, but are longer."),
    ],
)
def test_a_refused_vote_says_how_the_logs_differ(name: str, reason: str) -> None:
    assert reason in [beat.reason for beat in show(name).beats if beat.kind == "elect.no"]


def test_a_read_through_the_log_is_an_entry_before_it_is_answered() -> None:
    assert kinds("log-read")[4:7] == ["read.ask", "read.log", "read.answer"]


def test_a_new_leader_commits_an_entry_of_its_term_before_it_answers_a_read() -> None:
    told = kinds("read-before-own-commit")

    assert told[told.index("read.ask") :][:3] == ["read.ask", "read.noop", "read.answer"]


def test_a_follower_can_name_a_leader_that_has_crashed() -> None:
    sentences = [beat.sentence for beat in show("redirects").beats]

    assert "n3 says that n1 leads, but n1 isn't running." in sentences


@pytest.mark.parametrize("name", scenario_names())
def test_a_story_of_two_candidates_has_a_result(name: str) -> None:
    beats = show(name).beats

    started = {beat.term for beat in beats if beat.kind == "elect.two"}

    written = {term for term in started if any(it.sentence.startswith(f"Nobody wins term {term}.") for it in beats)}
    assert started - written <= {beat.term for beat in beats if beat.is_about("elect.split", "elect.lost")}


def test_nodes_that_crash_together_are_named_in_their_order() -> None:
    assert "n1 and n3 crash." in [beat.sentence for beat in show("torn-disk").beats]


def test_a_part_of_a_run_knows_who_had_a_vote_before() -> None:
    timeline = show("single-server-change").timeline

    changes = [beat.sentence for beat in tell(timeline, "members", start=600).beats if beat.kind == "conf.new"]

    assert changes == ["n1 now counts n4 as a voter.", "n1 removes n3 from its list of voters."]


def test_a_cluster_of_one_node_asks_nobody() -> None:
    lane = Lane.begin(open_scenario("healthy-cluster").with_nodes(1))
    lane.move_to(5_000_000)

    told = [(beat.sentence, beat.reason) for beat in tell(lane.timeline, "first steps").beats[:-1]]

    assert told == [("n1 becomes the leader of term 1.", "It is the only voter."), ("n1 commits `x=1`.", "")]


def test_a_piece_of_a_snapshot_flies_as_one() -> None:
    story = show("snapshot-in-chunks")
    number = next(number for number, beat in enumerate(story.beats) if beat.kind == "message")

    assert [(flight.kind, flight.text) for flight in story.act(number).flights] == [("snapshot", "piece")]


def test_the_same_answer_is_told_once() -> None:
    assert kinds("log-read").count("read.answer") == kinds("log-read").count("read.ask") == 1


def test_an_old_leader_steps_down_before_it_leaves_a_client_without_an_answer() -> None:
    told = kinds("stale-read")

    assert told.index("down.term") < told.index("read.no")


def test_a_failed_check_of_a_read_is_followed_by_a_successful_one() -> None:
    reads = [it for it in kinds("stale-read") if it.startswith("read.")]

    assert reads == ["read.ask", "read.proof", "read.no", "read.ask", "read.proof", "read.answer"]


def test_figure_7_shows_which_node_refuses_which_entry() -> None:
    story = show("figure-7")
    acts = (story.act(number) for number, it in enumerate(story.beats) if it.kind == "message")

    assert [(it.end.lit, it.end.refused) for it in acts if it.flights[0].source == "e"] == [
        (index, ("e",)) for index in (9, 8, 7, 6)
    ]


def test_a_node_that_has_stepped_down_does_not_try_to_prove_that_it_leads() -> None:
    (refusal,) = (beat for beat in show("stale-read").beats if beat.kind == "read.no")

    assert refusal.reason == "It isn't the leader, and no leader has confirmed this read."


def test_a_client_keeps_its_name_when_it_gets_an_answer() -> None:
    story = show("stale-read")
    clients = (story.act(number).end.client for number in range(len(story.beats)))

    assert {it.name for it in clients if it} == {"client"}


@pytest.mark.parametrize(
    ("name", "sentence", "reason"),
    [
        (
            "several-at-once",
            "n2 and n3 are cut off from the others.",
            "The side with n1 has 1 of 3 voters. That is not a majority.",
        ),
        (
            "one-change-at-a-time",
            "n2 and n3 are cut off from the others.",
            "The side with n1 has 1 of 3 voters. That is not a majority.",
        ),
        ("vote-arrives-twice", "The network works again.", ""),
        ("symmetric-partition", "All nodes can reach each other again.", ""),
    ],
)
def test_a_partition_is_told_as_it_is_when_it_begins_and_ends(name: str, sentence: str, reason: str) -> None:
    assert (sentence, reason) in [(beat.sentence, beat.reason) for beat in show(name).beats]


def test_a_moment_of_an_author_shows_the_votes_of_a_candidate() -> None:
    story = Show(tell(show("vote-arrives-twice").timeline, lines=(StoryLine(at_us=48_000, say="n1 has 2 votes."),)))
    number = next(number for number, beat in enumerate(story.beats) if beat.kind == "custom")

    assert [(bar.node, bar.counted) for bar in story.act(number).end.bars] == [("n1", ("n1", "n2"))]


def test_an_author_can_write_the_last_sentence() -> None:
    timeline = show("healthy-cluster").timeline

    last = tell(timeline, "", "A leader leads. It commits.", (StoryLine(see="stays", say="All is safe."),)).beats[-1]

    assert (last.kind, last.sentence, last.reason) == ("stays", "All is safe.", "")


def test_a_recording_that_does_not_say_who_confirmed_an_entry_has_a_majority_for_it() -> None:
    source = show("symmetric-partition").timeline
    timeline = Timeline(source.header)
    for event in source.events():
        timeline.append(replace(event, match_index=UNKNOWN) if isinstance(event, ProgressChanged) else event)

    beat = next(beat for beat in tell(timeline).beats if beat.kind == "entry.can")

    assert beat.sentence == "n4 sends `x=3`. A majority confirms it."
    assert beat.reason == "3 of 5 nodes are enough to commit `x=3`."


def test_an_author_is_told_when_a_line_is_not_true() -> None:
    timeline = show("healthy-cluster").timeline

    with pytest.raises(ScenarioError, match=r"no beat 'log\.drop'"):
        Show(tell(timeline, lines=(StoryLine(see="log.drop"),)))
    with pytest.raises(ScenarioError, match=r"`commit == 99` isn't true at 1\.0"):
        Show(tell(timeline, lines=(StoryLine(at_us=1_000_000, say="x", check="commit == 99"),)))


@pytest.mark.parametrize(
    ("name", "sentence", "reason"),
    [
        ("follower-read", "n3 asks leader n1 for the commit index.", "A follower can't know which entries"),
        ("acknowledge-before-fsync", "n1, n2 and n3 crash.", "n1, n2 and n3 lose their newest entries. These entries"),
        ("learner-promotion", "n4 crashes.", "It isn't a voter, so it doesn't count for the majority."),
        ("config-before-commit", "n3 crashes.", "2 of 3 voters still run."),
        ("refusal-with-a-hint", "Leader n2 crashes. n3 restarts.", "2 of 3 nodes run now."),
        ("change-before-own-commit", "s4 reaches s1 and s5 again.", ""),
    ],
)
def test_a_reason_fits_the_nodes_that_it_is_about(name: str, sentence: str, reason: str) -> None:
    beat = next(beat for beat in tell(show(name).timeline).beats if beat.sentence == sentence)

    assert beat.reason.startswith(reason)


def test_the_first_commit_is_told_in_three_beats_or_in_one() -> None:
    for name in scenario_names():
        told = [kind for kind in kinds(name) if kind in ("entry.send", "entry.yes", "entry.commit")]

        assert told in ([], ["entry.commit"], ["entry.send", "entry.yes", "entry.commit"]), name


def test_a_rule_of_raft_is_given_as_a_reason_only_once() -> None:
    reasons = [beat.reason for beat in tell(show("one-way-partition").timeline, "elections").beats]
    rule = "Each node has a random timer. When one runs out, a new election starts."

    assert reasons.count(rule) == 1


def test_a_joint_change_shows_that_one_majority_is_not_enough() -> None:
    first, last = [beat for beat in tell(show("joint-consensus").timeline, "members").beats if beat.kind == "conf.yes"]

    assert first.reason == "3 of 3 old voters (n1, n2, n3) have confirmed it. But 1 of 3 new voters is too few."
    assert (last.sentence, last.reason) == (
        'n5 confirms "old+new", too.',
        "Now majorities of the old voters and of the new voters have confirmed it.",
    )


def test_a_leader_that_never_commits_its_joint_change_has_one_majority() -> None:
    reasons = [beat.reason for beat in show("both-halves").beats if beat.kind == "conf.yes"]

    assert reasons == ["3 of 3 new voters (n1, n4, n5) have confirmed it. But 1 of 3 old voters is too few."]


def test_figure_8_shows_how_the_old_entry_gets_its_third_copy() -> None:
    beats = show("figure-8").beats
    copy = next(number for number, beat in enumerate(beats) if beat.kind == "entry.copy")
    act = show("figure-8").act(copy)

    assert beats[copy].sentence == "s1 sends `x=2` to s3."
    assert [[len(row.log) for row in picture.rows if row.name == "s3"] for picture in (act.start, act.end)] == [
        [1],
        [2],
    ]
    assert beats[copy + 1].kind == "entry.old"


def test_an_action_does_not_show_what_follows_at_the_same_time() -> None:
    beats = show("figure-8").beats
    cut = next(number for number, beat in enumerate(beats) if beat.kind == "fault")
    leader = show("figure-8").act(cut).end.row("s1")

    assert leader is not None
    assert [entry.index for entry in leader.log] == [1]


def test_nodes_that_a_commit_does_not_count_are_dim() -> None:
    number = kinds("healthy-cluster").index("entry.commit")
    rows = show("healthy-cluster").act(number).end.rows

    assert [row.name for row in rows if not row.is_dim] == ["n1", "n2", "n4"]


def test_a_value_that_changes_during_a_read_is_not_old() -> None:
    text = """
nodes: 3
script:
  - {at: 0s, timer: {node: n1, after: 20ms}}
  - {at: 1s, propose: "x=1"}
  - {at: 2s, propose: "x=2"}
  - {at: 2s, read: {key: x, node: n3}}
"""
    lane = Lane.begin(read_scenario(text, "overlap", "overlap.yaml"))
    lane.move_to(3_000_000)

    answer = next(beat for beat in tell(lane.timeline).beats if beat.kind == "read.answer")

    assert answer.sentence == "n3 answers the client: `x=1`."
    assert answer.reason == "n3 has applied all entries that were committed when the client asked."


def test_an_author_can_show_one_message() -> None:
    timeline = show("append-after-snapshot").timeline
    told = Show(tell(timeline, lines=(StoryLine(at_us=1_499_000, message=("n1", "n3"), say="It is late."),)))
    number = next(number for number, beat in enumerate(told.beats) if beat.sentence == "It is late.")

    assert told.beats[number].at_us - timeline.time_of(0) == 1_500_000
    assert [(it.kind, it.source, it.target, it.text) for it in told.act(number).flights] == [
        ("entry", "n1", "n3", "x=1")
    ]
    with pytest.raises(ScenarioError, match="no message from n3 reaches n2"):
        Show(tell(timeline, lines=(StoryLine(message=("n3", "n2"), say="Never."),)))


def test_an_author_can_leave_out_beats() -> None:
    timeline = show("healthy-cluster").timeline

    assert "entry.commit" not in [beat.kind for beat in tell(timeline, lines=(StoryLine(skip="entry."),)).beats]
    with pytest.raises(ScenarioError, match=r"no beat 'log\.drop', so raftlab can't skip it"):
        Show(tell(timeline, lines=(StoryLine(skip="log.drop"),)))


def test_the_picture_names_the_client_of_the_sentence() -> None:
    beats = show("exactly-once").beats
    number = next(number for number, beat in enumerate(beats) if beat.kind == "client.again")
    client = show("exactly-once").act(number).start.client

    assert beats[number].sentence.startswith("Alice sends `add x 5` again")
    assert client is not None
    assert client.name == "Alice"


def test_only_a_client_without_an_answer_cannot_know_what_has_happened() -> None:
    stories = (tell(show("redirects").timeline, "clients and keys"), show("exactly-once"))
    refused, unheard = (next(beat for beat in it.beats if beat.kind == "client.again") for it in stories)

    assert refused.reason == "Bob still has no result."
    assert unheard.reason == "Alice got no answer and can't know whether `add x 5` has worked."


def test_a_leader_whose_disk_hangs_does_not_count_itself() -> None:
    number = next(number for number, beat in enumerate(show("disk-stall").beats) if beat.kind == "entry.can")
    act = show("disk-stall").act(number)

    assert [bar.counted for bar in (*act.start.bars, *act.end.bars)] == [(), ("n2", "n3")]


@pytest.mark.parametrize(
    ("name", "sentence", "reason"),
    [
        ("crash-after-cut", "n3 crashes.", "4 of 5 nodes still run. But no part of the network has a majority."),
        (
            "joint-crash",
            "n4 and n5 crash.",
            "1 of 3 new voters still runs. Without a majority, no leader can commit new entries.",
        ),
        (
            "joint-crash",
            "n1 sends `x=2`, but only n2 and n3 can answer.",
            "1 of 3 new voters is not a majority, so n1 can't commit it.",
        ),
        (
            "candidate-disk-hangs",
            "n2 is a candidate, but it waits for its disk.",
            "It must save its new term and its own vote before it asks for votes.",
        ),
        ("future-voter-crashes", "n4 crashes.", "The membership change isn't finished yet."),
        (
            "crash-after-removal",
            "n2 crashes.",
            "1 of 2 voters still runs. Without a majority, no leader can commit new entries.",
        ),
        ("joint-growth", "Entry 4 lists only the new voters.", "A majority now needs 3 of 5 voters."),
        (
            "joint-votes",
            "n2 asks the others for their votes.",
            "We let its timer run out early. n2 needs votes from 2 of 3 old and 2 of 3 new voters.",
        ),
        (
            "joint-votes",
            "n2 has votes from only 1 of 3 old voters.",
            "It needs votes from 2 old voters. Later, it can ask again in a new term.",
        ),
        (
            "late-candidate-term-1",
            "n5 asks the others for their votes.",
            "Its election timer has run out. n5 needs 3 of 5 votes.",
        ),
        (
            "leader-crashes-during-read",
            "n3 refuses the read.",
            "It isn't the leader, and no leader has confirmed this read.",
        ),
        ("leader-becomes-learner", "n1 steps down. It isn't a voter any more.", "The new list of voters is committed."),
        (
            "read-with-lease",
            "n1 answers the client: `x=1`.",
            "n1's lease isn't over, so it doesn't need to ask the others.",
        ),
        (
            "pre-vote-after-pre-vote",
            "n2 asks the others for their votes.",
            "Its timer ran out, and its PreVote succeeded. n2 needs 2 of 3 votes.",
        ),
        ("lease-refusal", "n2 gets n3's request, but ignores it.", "n2 heard from the leader a short time ago."),
        (
            "old-entry-on-every-node",
            "3 of 3 nodes have `x=1`. It is still not committed.",
            "Entry 1 is from term 1. First, a majority must store an entry of n2's own term.",
        ),
        (
            "learner-answers",
            "n1 sends `x=2`, but only n4 can answer.",
            "1 of 3 voters is not a majority, so n1 can't commit it.",
        ),
        ("links", "n1 can't reach n2, n3 and n4 any more.", "The other direction still works."),
        ("links", "Some links work again.", ""),
        ("links", "The latency between n1 and n3 is now 0.5 ms.", ""),
        ("links", "All messages between n1 and n2 are lost now.", ""),
        ("learner-answers", "n1, n2 and n3 crash.", "No voter is running now."),
        (
            "pre-vote-after-pre-vote",
            "n3 keeps asking whether it could win. It stays in term 2.",
            "This is PreVote: a node starts a new term only if a majority says yes.",
        ),
        (
            "read-without-leader",
            "n3 refuses the read.",
            "It isn't the leader, and no leader has confirmed this read.",
        ),
    ],
)
def test_a_rare_run_is_told_truly(name: str, sentence: str, reason: str) -> None:
    beats = show(f"tests/data/stories/{name}.yaml").beats

    assert (sentence, reason) in [(beat.sentence, beat.reason) for beat in beats]


@pytest.mark.parametrize("name", ["torn-disk", "tests/data/stories/refused-after-crash.yaml"])
def test_candidates_that_ask_a_second_apart_do_not_ask_at_the_same_time(name: str) -> None:
    assert "elect.two" not in [beat.kind for beat in show(name).beats]


def test_candidates_ask_before_anybody_votes() -> None:
    told = kinds("tests/data/stories/candidates-apart.yaml")

    assert told.index("elect.two") < told.index("elect.pair")


def test_there_is_a_first_leader_only_once() -> None:
    for name in ("rival-candidates", "voter-restarts"):
        causes = [beat.reason.partition(". ")[0] for beat in show(name).beats if beat.kind == "elect.start"]

        assert causes.count("There is no leader yet") == 1


def test_a_candidate_in_a_joint_change_has_a_bar_for_each_group() -> None:
    told = show("tests/data/stories/joint-votes.yaml")
    lost = next(number for number, beat in enumerate(told.beats) if beat.kind == "elect.lost")

    assert [(bar.label, len(bar.counted)) for bar in told.act(lost).end.bars] == [
        ("1 of 3 old voters", 1),
        ("2 of 3 new voters", 2),
    ]


def test_nobody_sends_an_entry_before_leading() -> None:
    """n2 has the entry from n1, and n2 only counts it."""
    assert "entry.copy" not in [beat.kind for beat in show("tests/data/stories/old-entry-on-every-node.yaml").beats]


@pytest.mark.parametrize(
    ("nodes", "at_ms", "action", "sentence"),
    [
        (1, 1000, "", "n1 leads. It is the only voter."),
        (3, 400, "", "n1 leads."),
        (3, 1000, "", "n1 leads, and all 3 nodes have the same log."),
        (3, 505, "", "n1 leads. n2 and n3 do not have the leader's newest entry yet."),
        (3, 505, "{at: 400ms, partition: [[n1, n2], [n3]]}", "n1 leads. It gets no answers from n3."),
        (3, 505, "{at: 400ms, crash: n3}", "n1 leads. n3 is not running."),
        (3, 505, "{at: 400ms, pause: n3}", "n1 leads. n3 is not running."),
        (
            3,
            800,
            "{at: 400ms, pause: n1}\n  - {at: 400ms, timer: {node: n2, after: 0s}}",
            "n2 leads. n1 is paused and still thinks that it leads.",
        ),
        (
            3,
            505,
            "{at: 400ms, partition: [[n1, n2], [n3]]}\n  - {at: 400ms, crash: n2}",
            "n1 leads. It gets no answers from n2 and n3.",
        ),
    ],
)
def test_the_last_sentence_says_who_follows_and_who_has_all_entries(
    nodes: int, at_ms: int, action: str, sentence: str
) -> None:
    text = f"""
nodes: {nodes}
link: {{latency: 10ms, jitter: 0ms}}
script:
  - {{at: 0s, timer: {{node: n1, after: 20ms}}}}
  {"- " + action if action else ""}
  - {{at: 500ms, propose: "x=1"}}
"""
    lane = Lane.begin(read_scenario(text, "status", "status.yaml"))
    lane.move_to(at_ms * 1000)

    assert tell(lane.timeline).beats[-1].sentence == sentence


@pytest.mark.parametrize(
    ("name", "kind", "sentences"),
    [
        ("clock-drift", "elect.again", ["n3 asks for votes again and again."] * 2),
        ("one-way-partition", "elect.again", ["n3 asks for votes again and again."]),
        ("one-way-partition", "elect.many", ["Within 2 s, the nodes elect a leader 3 more times."]),
        ("flapping-link", "link", ["Now 90% of the messages from n1 and n2 to n3 get lost."]),
        ("transfer-aborted", "log.catchup", ["n3 gets its 18 missing entries."]),
        ("figure-7", "elect.start", ["Node g asks the others for their votes."]),
        ("promoted-learner", "conf.learn", []),
        ("one-change-at-a-time", "conf.learn", []),
        ("both-halves", "conf.learn", []),
        ("learner-promotion", "conf.learn", ["n1 first sends the log to n4."]),
    ],
)
def test_a_sentence_tells_what_is_new_since_the_last_one(name: str, kind: str, sentences: list[str]) -> None:
    assert [beat.sentence for beat in show(name).beats if beat.kind == kind] == sentences


def test_many_wins_mention_a_failed_election_only_if_there_is_one() -> None:
    script = "{at: 0s, timer: {node: n1, after: 20ms}}, {at: 1s, link: {from: n1, to: n3, both: true, cut: true}}"
    lane = Lane.begin(read_scenario(f"{{nodes: 3, seed: 1, script: [{script}]}}", "a", "a.yaml"))
    lane.move_to(4_000_000)

    beats = (*tell(lane.timeline).beats, *show("one-way-partition").beats)

    assert [it.reason for it in beats if it.is_about("elect.many")] == [
        "Each election raises the term. The term is 12 now.",
        "Each election raises the term, even a failed one. The term is 16 now.",
    ]


def test_a_leader_does_not_count_itself_for_an_older_list_before_its_own_entry_is_on_its_disk() -> None:
    script = (
        "{at: 0s, timer: {node: n1, after: 20ms}}, {at: 400ms, propose: x=1}, {at: 500ms, members: [n2, n3, n4]}, "
        "{at: 510ms, crash: n1}, {at: 600ms, timer: {node: n2, after: 1ms}}, "
        "{at: 620ms, disk: {node: n2, fsync: 100ms}}"
    )
    text = f"{{nodes: 4, seed: 1, parameters: {{membership: single}}, script: [{script}]}}"
    lane = Lane.begin(read_scenario(text, "a", "a.yaml"))
    lane.move_to(1_000_000)

    beats = find_beats(lane.timeline, 0, len(lane.timeline)).beats

    assert [(it.node, it.voters) for it in beats if it.is_about("conf.done")] == [("n2", ["n3", "n4"])]


def test_nodes_with_an_older_list_of_voters_can_still_be_a_majority() -> None:
    crash = next(beat for beat in show("one-change-at-a-time").beats if beat.sentence == "Leader n1 crashes.")

    assert crash.reason == "n2 and n3 use a different list of voters: n1, n2 and n3. 2 of 3 nodes are a majority."


@pytest.mark.parametrize(
    ("name", "sentence"),
    [
        ("tests/data/stories/joint-removal.yaml", "Entry 13 lists only the new voters."),
        ("stale-read", "n1 refuses the read."),
    ],
)
def test_a_story_names_the_step_that_ends_a_change_or_a_read(name: str, sentence: str) -> None:
    assert sentence in [beat.sentence for beat in show(name).beats]


def test_a_leader_that_removes_itself_is_not_called_the_only_voter() -> None:
    text = """
nodes: 2
script:
  - {at: 0s, timer: {node: n1, after: 10ms}}
  - {at: 200ms, propose: x=1}
  - {at: 500ms, partition: [[n1], [n2]]}
  - {at: 510ms, members: {voters: [n2], mode: single}}
  - {at: 600ms, crash: n1}
  - {at: 700ms, restart: n1}
  - {at: 800ms, heal: }
"""
    lane = Lane.begin(read_scenario(text, "leaving", "leaving.yaml"))
    lane.move_to(3_000_000)

    assert {beat.node for beat in tell(lane.timeline, "").beats if "only voter" in beat.reason} == {"n2"}


@pytest.mark.parametrize(
    ("steps", "sentence"),
    [
        (["pause: n2", "pause: n3", "resume: n2"], "n2 runs again."),
        (["crash: n2", "crash: n3", "restart: n2"], "n2 restarts."),
        (["pause: n1", "propose: x=1", "resume: n1"], "n1 runs again."),
    ],
)
def test_a_story_says_that_a_node_is_back(steps: list[str], sentence: str) -> None:
    script = [f"{{at: {at}s, {step}}}" for at, step in enumerate(["timer: {node: n1, after: 10ms}", *steps])]
    lane = Lane.begin(read_scenario(f"nodes: 3\nscript: [{', '.join(script)}]", "back", "back.yaml"))
    lane.move_to(4_000_000)

    assert sentence in [beat.sentence for beat in tell(lane.timeline, "").beats]


def told_with(parameters: str, *script: str) -> Show:
    lines = ", ".join(f"{{at: {line}}}" for line in ("0s, timer: {node: n1, after: 10ms}", *script))
    lane = Lane.begin(read_scenario(f"nodes: 3\nparameters: {{{parameters}}}\nscript: [{lines}]", "run", "run.yaml"))
    lane.move_to(2_000_000)
    return Show(tell(lane.timeline, ""))


@pytest.mark.parametrize(
    ("name", "off", "faults"),
    [
        ("answer-to-a-heartbeat", "acknowledge-past-message", ["Leader n2 crashes.", "n3 restarts."]),
        ("refusal-with-a-hint", "match-on-rejection", ["Leader n2 crashes. n3 restarts."]),
        ("one-change-at-a-time", "change-while-pending", ["n1 restarts."]),
    ],
)
def test_a_full_story_keeps_the_crashes_and_restarts_that_later_beats_need(
    name: str, off: str, faults: list[str]
) -> None:
    lane = Lane.begin(replace(open_scenario(name), off=(off,)))
    lane.move_to(open_scenario(name).end_us)

    assert set(faults) <= {it.sentence for it in tell(lane.timeline, "broken rules").beats}


@pytest.mark.parametrize(
    "name", ["tests/data/stories/two-nodes-cut-off.yaml", "tests/data/stories/retry-at-follower.yaml"]
)
def test_a_follower_names_the_leader_in_only_one_beat(name: str) -> None:
    assert [it.kind for it in show(name).beats if "says that" in it.sentence] == ["client.hint"]


def test_a_follower_names_a_crashed_leader_in_only_one_beat() -> None:
    timeline = told_with("", "500ms, crash: n1", "510ms, propose: {text: x=1, node: n2}").timeline

    assert [it.kind for it in tell(timeline, "clients and keys").beats if "says that" in it.sentence] == [
        "client.wrong"
    ]


@pytest.mark.parametrize(
    ("fault", "caption"),
    [
        ("crash: n3", "n2 has votes from only 1 of 3 old and 1 of 2 new voters. It needs a majority of each list."),
        ("heal: ", "n2 has votes from 2 of 3 old voters and 2 of 2 new voters. Both are majorities."),
        ("heal: ", "n1 starts to change the voters to n2 and n3."),
    ],
)
def test_a_joint_election_counts_the_votes_of_both_lists(fault: str, caption: str) -> None:
    change = "300ms, members: {voters: [n2, n3], mode: joint, leave: explicit}"
    told = told_with("", change, "500ms, crash: n1", f"500ms, {fault}", "510ms, timer: {node: n2, after: 0s}")

    assert any(caption in f"{it.sentence} {it.reason}" for it in told.beats)


def test_a_joint_commit_counts_voters() -> None:
    told = told_with("", "300ms, members: {voters: [n2, n3], mode: joint, leave: explicit}", "600ms, propose: x=9")

    assert any("new voters have confirmed entry" in it.reason for it in told.beats)


def test_a_leader_counts_for_a_joint_list_only_after_its_disk_has_saved_it() -> None:
    script = ("500ms, crash: n3", "900ms, stall: {node: n1, for: 800ms}", "1s, members: [n3, n4, n5]")
    half, whole = (beat for beat in told_with("catch-up-rounds: 0", *script).beats if beat.kind == "conf.yes")

    assert half.reason.startswith("2 of 3 new voters (n4, n5) have confirmed it. But 1 of 3 old voters")
    assert whole.sentence == "n1 has saved the new list on its own disk."


def test_a_candidate_asks_for_votes_only_after_its_disk_works_again() -> None:
    story = told_with("election-timeout: 1s", "500ms, stall: {node: n2, for: 900ms}", "600ms, transfer: n2")
    times = {beat.kind: beat.at_us for beat in story.beats}

    assert times["elect.held"] < 1_400_000 <= times["elect.start"]


def test_a_finished_membership_change_still_counts_after_the_last_voter_crashes() -> None:
    story = told_with("", "1s, members: [n1]", "1100ms, crash: n1")

    assert [beat.reason for beat in story.beats if beat.kind == "fault"] == ["No voter is running now."]


def test_a_crash_does_not_rule_out_a_commit_whose_answers_are_on_the_way() -> None:
    slow = "500ms, link: {from: n1, to: n2, both: true, latency: 20ms, jitter: 0ms}"
    story = told_with("", slow, "600ms, crash: n3", "1s, propose: x=1", "1030ms, crash: n2")

    crash, commit = (it for it in story.beats if it.at_us >= 1_030_000 and it.kind != "stays")
    assert crash.reason.endswith("only what a majority already has.")
    assert commit.sentence == "n1 commits `x=1`."


def test_a_story_says_why_a_removed_node_starts_an_election() -> None:
    story = told_with("", "1s, members: [n1, n2]")

    assert any(beat.reason.startswith("n3 never got the entry that removes it.") for beat in story.beats)


def test_a_removed_voter_wins_without_its_own_vote() -> None:
    text = """
nodes: 3
script:
  - {at: 0s, timer: {node: n1, after: 10ms}}
  - {at: 500ms, propose: "x=1"}
  - {at: 700ms, members: {voters: [n2], learners: [n1, n3]}}
"""
    lane = Lane.begin(read_scenario(text, "removed", "removed.yaml"))
    lane.move_to(1_100_000)

    assert "1 of 1 votes are a majority." not in [beat.reason for beat in tell(lane.timeline).beats]


def test_a_recording_without_timers_says_that_a_voter_still_hears_its_leader() -> None:
    source = show("tests/data/stories/lease-refusal.yaml").timeline
    timeline = Timeline(source.header)
    for event in source.events():
        timeline.append(replace(event, drawn=False) if isinstance(event, TimerSet) else event)

    assert "n2 heard from the leader a short time ago." in [beat.reason for beat in tell(timeline).beats]


def test_the_leader_refuses_a_forwarded_read_and_sends_its_entry_once() -> None:
    cuts = [f"1s, link: {{from: n1, to: {name}, cut: true}}" for name in ("n2", "n3")]
    parameters = "read-mode: log, forward-proposals: true, check-quorum: true"
    beats = told_with(parameters, *cuts, "1010ms, read: {key: x, node: n2}").beats

    assert [beat.sentence for beat in beats if beat.is_about("read.", "entry.wait")] == [
        "A client asks n2 for the value of `x`.", "n1 sends `get x`, but nobody can answer.",
        "n1 can't answer the read.",
    ]  # fmt: skip


def test_a_joint_change_that_only_adds_a_learner_tells_of_no_new_voters() -> None:
    beats = told_with("", "1s, members: {voters: [n1, n2, n3], learners: [n4]}").beats

    assert [beat.sentence for beat in beats if beat.is_about("conf.")] == ["n4 joins as a learner."]


def test_a_read_is_refused_at_the_time_of_the_answer() -> None:
    beats = show("tests/data/stories/read-from-removed-leader.yaml").beats

    assert [beat.at_us for beat in beats if beat.kind == "read.no"] == [2_700_000]


def test_only_the_last_picture_of_a_scenario_is_marked_as_a_summary() -> None:
    told = show("leader-crash")
    *steps, last = (told.scene(number, 0).sentence for number in range(len(told.beats)))

    assert last == "Summary: The leader crashes, and the other nodes elect a new one."
    assert not any("Summary" in it for it in (*steps, tell(told.timeline).beats[-1].caption))


@pytest.mark.parametrize("pre_vote", [False, True])
@pytest.mark.parametrize(("after_us", "is_forced"), [(0, True), (5_000, False)])
def test_an_election_that_a_command_starts_is_not_blamed_on_the_timer(
    pre_vote: bool, after_us: int, is_forced: bool
) -> None:
    scenario = open_scenario("healthy-cluster")
    script = (Scheduled(1_000, SetTimer("n2", after_us)),)
    lane = Lane.begin(replace(scenario, script=script, parameters=replace(scenario.parameters, pre_vote=pre_vote)))
    lane.move_to(1_000_000)

    start = next(beat for beat in tell(lane.timeline).beats if beat.kind == "elect.start")

    assert start.node == "n2"
    assert start.reason.startswith("We let its timer run out early.") == is_forced


def test_an_election_is_not_told_as_lost_while_its_votes_are_on_their_way() -> None:
    slow = "1980ms, link: {from: n2, to: n3, latency: 50ms}"
    story = told_with("", "1980ms, crash: n1", slow, "1990ms, timer: {node: n2, after: 0s}")

    assert [it.reason for it in story.beats if it.kind == "elect.lost"][-1].endswith("still on their way.")


def test_an_old_leader_that_crashes_is_not_called_the_leader() -> None:
    story = told_with("", "500ms, partition: [[n1], [n2, n3]]", "1500ms, crash: n1")

    assert "n1 crashes." in [it.sentence for it in story.beats]


def test_a_story_does_not_explain_an_election_with_chance_if_a_clock_is_fast() -> None:
    lane = Lane.begin(replace(open_scenario("split-vote"), clocks={"n1": 1_000_100}))
    lane.move_to(2_000_000)
    beats = tell(lane.timeline).beats

    assert "elect.split" in [beat.kind for beat in beats]
    assert [beat.reason for beat in beats if "random" in beat.reason] == []


def test_a_caption_names_a_second_candidate_before_the_lesson_about_elections() -> None:
    text = "nodes: 5\nuntil: 2s\nscript: [{at: 0s, partition: [[n1, n2], [n3], [n4, n5]]}]"
    lane = Lane.begin(read_scenario(text, "cut", "cut.yaml"))
    lane.move_to(2_000_000)
    show = Show(tell(lane.timeline))
    show.hide_terms()

    assert any("for votes, too." in it.reason for it in show.beats)


def test_figure_8_says_why_its_first_election_starts_and_why_an_entry_of_the_own_term_is_safe() -> None:
    first, election, *_ = show("figure-8").beats

    assert "Watch the next entry" in first.reason
    assert election.sentence.startswith("We start an election on s1")
    assert any("No node without it can win" in it.reason for it in show("figure-8-safe").beats)


def test_a_transfer_says_who_has_told_the_candidate_to_start() -> None:
    beat = next(it for it in show("leadership-transfer").beats if it.kind == "elect.start")

    assert beat.reason.startswith("The leader has told n3 to start an election now.")


def test_figure_8_explains_terms_and_needs_no_copy_of_the_paper() -> None:
    beats = show("figure-8").beats

    assert beats[1].reason.startswith("A term is the number of an election.")
    assert [it.sentence for it in beats if "(a)" in it.sentence or "also refuses" in it.reason] == []


def test_a_removed_node_stays_dashed_during_a_later_change() -> None:
    shown = show("tests/data/stories/two-joint-changes.yaml")

    ends = [shown.act(at).end for at, beat in enumerate(shown.beats) if beat.at_us >= 3_000_000]

    assert {row.is_learner for it in ends for row in it.rows if row.name in ("n2", "n3")} == {True}
