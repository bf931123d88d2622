"""Short logs in a user's format. Each line of own-format.txt has a `time:`, then the lines, and the events below it."""

from __future__ import annotations

from pathlib import Path

from raftlab.importers import read
from tests.expected import EXPECTED, check_expected
from tests.importers.test_whole_traces import INDENT, rows

FORMAT = r"""
line: '^(?:(?<time>\d\S*) )?(?<node>[a-c]) (?<text>.*)'
events:
  - {match: '(?<clock>\{.*\})', event: SourceNoted}
  - {match: 'logged at (?<time>\S+)', event: SourceNoted}
  - {match: 'note(?: (?<own_term>\d))?', event: SourceNoted}
  - {match: 'starts', event: NodeRestarted}
  - {match: 'follows', event: BecameFollower}
  - {match: 'pre-candidate (?<term>\d)', event: BecamePreCandidate}
  - {match: 'candidate(?: (?<term>\d))?', event: BecameCandidate}
  - {match: 'leads', event: BecameLeader}
  - {match: 'votes (?<candidate>.)(?: (?<term>\d))?', event: VoteGranted}
  - {match: 'counts (?<voter>.) (?<granted>\w+) (?<term>\d)', event: VoteCounted}
  - {match: 'learns (?<leader>.)(?: (?<term>\d))?', event: LeaderLearned}
  - {match: 'sends (?<to>.) (?<term>\d)', event: MessageSent, message: RequestVote}
  - {match: 'gets (?<sender>.) (?<term>\d)', event: MessageReceived, message: RequestVote}
  - {match: 'ends at (?<own_last_index>\d)', event: SourceNoted}
  - {match: 'removes (?<from_index>\d)-(?<last_index>\d)', event: LogTruncated}
"""


def test_each_log_gives_the_events_below_it(tmp_path: Path) -> None:
    found = []
    for line in (EXPECTED / "own-format.txt").read_text("utf-8").splitlines():
        if not line.startswith(INDENT):
            time, *lines = line.split("; ")
            (tmp_path / "own.yaml").write_text(time + FORMAT, "utf-8")
            (tmp_path / "a.log").write_text("\n".join(lines), "utf-8")
            imported = read([tmp_path / "a.log"], str(tmp_path / "own.yaml"))
            events = [row for row in rows(imported)[1:] if "Status.UP" not in row]
            found += [line, *(INDENT + row for row in (f"unit: {imported.unit}", *events))]

    check_expected("own-format", "\n".join(found))
