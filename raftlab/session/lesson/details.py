"""Add the details that a step of a lesson needs to its pictures, such as labels and timers."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from msgspec.structs import replace

from raftlab.core.events import MessageSent
from raftlab.core.messages import AppendEntries
from raftlab.language import tr
from raftlab.scene.details.checks import with_check
from raftlab.scene.details.commands import with_request_numbers, with_short_commands, without_empty_entries
from raftlab.scene.details.commits import with_commit_indices, with_commit_news, with_conflict
from raftlab.scene.details.links import with_broken_links, with_late_votes, with_working_links
from raftlab.scene.details.nodes import (
    with_given_votes,
    with_leases,
    with_removed_nodes,
    with_snapshot_ends,
    with_snapshot_terms,
    with_unsaved_entries,
    with_voter_roles,
    without_pale_nodes,
)
from raftlab.scene.show import Show
from raftlab.scene.story.explanations.lessons import explain_late_votes, explain_results, name_old_candidates

if TYPE_CHECKING:
    from raftlab.scene.acts.director import Act
    from raftlab.scene.picture import Check
    from raftlab.tutor.lesson import Lesson
    from raftlab.tutor.steps import LessonStep


_DETAILS_FOR_TABLES: Final = (
    ("voters", with_removed_nodes),
    ("voters", with_voter_roles),
    ("voters", with_conflict),
    ("voters", without_pale_nodes),
    ("keys", without_pale_nodes),
    ("clocks", with_leases),
    ("disks", with_unsaved_entries),
    ("remembers", with_unsaved_entries),
)


def add_details(
    lesson: Lesson, step: LessonStep, show: Show, *, explains_ring: bool = True, hides_commits: bool = False
) -> None:
    """Give a show the look that a step of a lesson needs."""
    show.hide_repeats()
    if lesson.hides_terms:
        show.hide_terms(explains_ring=explains_ring)
    elif lesson.has_simple_commits:  # Such a lesson is for beginners.
        explain_late_votes(show.timeline, show.beats)
        show.add_detail(with_late_votes)
        show.add_detail(with_given_votes)
        name_old_candidates(show.timeline, show.beats)
    if lesson.hides_empty_entries:
        show.add_detail(without_empty_entries)
    if lesson.shows_commit_news:
        show.add_detail(with_commit_news)
    if show.timeline.postings("SnapshotTaken"):
        show.add_detail(with_snapshot_terms)
        show.add_detail(with_snapshot_ends)
    for kind, detail in _DETAILS_FOR_TABLES:
        if any(it.kind == kind for it in step.tables):
            show.add_detail(detail)
    if any(it.kind == "hears" for it in step.tables):
        show.add_detail(with_working_links)
    elif show.timeline.postings("LinkChanged"):
        show.add_detail(with_broken_links)
    steps_so_far = lesson.steps[: lesson.steps.index(step) + 1]
    if any(it.kind == "sessions" and (it.names or other is step) for other in steps_so_far for it in other.tables):
        show.add_detail(with_request_numbers)
    if any(it.kind == "keys" for other in lesson.steps for it in other.tables):
        show.add_detail(with_short_commands)
        explain_results(show.timeline, show.beats)
    if any(it.kind == "commits" for it in step.tables) and not hides_commits:
        show.add_detail(with_commit_indices)
    elif lesson.shows_checks:  # A check would distract from the commit indices.
        show.add_detail(with_check)
        if not show.has_bar_or_client():
            show.add_detail(lambda act, *_: act.changed(lambda it: replace(it, has_rows_only=True)))


def check_and_entry(sent: MessageSent) -> str:
    """Return a sentence about an AppendEntries with a check and at most one entry. For other messages, return ""."""
    match sent.message:
        case AppendEntries(prev_log_index=index, entries=()) if index:
            return tr("The message has no entries. It asks whether both logs have the same entry {index}.", index=index)
        case AppendEntries(prev_log_index=index, entries=(entry,)) if index:
            text = tr("The message checks entry {index}, and brings entry {new} (term {term}).")
            return text.format(index=index, new=entry.index, term=entry.term)
    return ""


def with_open_check(act: Act, check: Check) -> Act:
    picture = replace(act.end, check=check, lit=check.index)
    return replace(act, start=picture, end=picture)
