"""A caption doesn't name a result while the picture still shows too few answers."""

from __future__ import annotations

from msgspec.structs import replace

from raftlab.documents.scenario import read_scenario
from raftlab.scene.show import TRANSITION_MS, Show
from raftlab.scene.story import tell
from raftlab.session import Lane, open_scenario
from raftlab.trace import Timeline


def run(name: str) -> Timeline:
    lane = Lane.begin(open_scenario(name))
    lane.move_to(4_000_000)
    return lane.timeline


def test_the_votes_are_there_as_soon_as_the_caption_names_the_winner() -> None:
    show = Show(tell(run("healthy-cluster")))
    win = [beat.kind for beat in show.beats].index("elect.win")

    assert [len(bar.counted) for bar in show.shown_before(win).bars] == [1]
    assert [len(bar.counted) for bar in show.scene(win, TRANSITION_MS).before.bars] == [3]


def test_the_caption_names_a_commit_only_after_its_confirmations_have_arrived() -> None:
    timeline = run("healthy-cluster")
    commit = next(beat for beat in tell(timeline).beats if beat.kind == "entry.commit")
    commit.has_shown_confirmations = False
    show = Show(tell(timeline).with_beats([commit]))

    scenes = [show.scene(0, at_ms) for at_ms in range(0, show.duration_ms(0), 50)]

    assert {it.sentence for it in scenes if it.flying} == {"n1 waits until a majority has confirmed entry 1."}
    assert scenes[-1].sentence == "n1 commits `x=1`."


def test_an_entry_is_not_sent_again_after_a_node_has_caught_up() -> None:
    timeline = run("healthy-cluster")
    commit = next(beat for beat in tell(timeline).beats if beat.kind == "entry.commit")
    commit.has_shown_confirmations = False
    show = Show(tell(timeline).with_beats([commit, commit]))
    show.act(1)
    show.beats[0] = replace(commit, kind="log.catchup")

    assert show.lead_in(1) == "n1 waits until a majority has confirmed entry 1."


def test_a_later_detail_does_not_dim_the_nodes_again() -> None:
    show = Show(tell(run("figure-8")))
    number = next(it for it in range(len(show.beats)) if any(row.is_dim for row in show.act(it).end.rows))

    show.show_all_nodes(number)
    show.add_detail(lambda act, *_: act)

    assert not any(row.is_dim for row in show.act(number).end.rows)


def test_a_caption_names_the_winner_only_after_the_votes_have_arrived() -> None:
    show = Show(tell(run("healthy-cluster")))
    win = next(number for number, beat in enumerate(show.beats) if beat.kind == "elect.win")

    early, late = show.scene(win, 0), show.scene(win, show.result_ms(win))

    assert (early.sentence, early.reason) == ("n1 asks the others for their votes.", "")
    assert late.sentence == "n1 becomes the leader of term 1."


def test_a_candidate_has_no_empty_entry_before_it_has_the_crown() -> None:
    lane = Lane.begin(read_scenario("{nodes: 3, seed: 1, parameters: {noop-on-election: true}}", "a", "a.yaml"))
    lane.move_to(4_000_000)
    show = Show(tell(lane.timeline))
    win = [beat.kind for beat in show.beats].index("elect.win")

    rows = [it.row(show.beats[win].node) for it in (show.act(win).start, show.act(win).end)]

    assert [(row.role, len(row.log)) for row in rows] == [("candidate", 0), ("leader", 1)]
