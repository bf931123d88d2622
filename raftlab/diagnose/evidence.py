"""Collect what the files show about a cluster: its voters, its troubles, and how these troubles end."""

from __future__ import annotations

import re
from collections.abc import Iterable, Sequence
from datetime import UTC, datetime, timedelta
from itertools import pairwise
from pathlib import PurePath
from typing import Final

from raftlab.core.model import is_etcd_id
from raftlab.core.times import format_us
from raftlab.diagnose.case import Case
from raftlab.diagnose.changes import never_answered
from raftlab.diagnose.clusters import SeenCluster
from raftlab.diagnose.counts import OFTEN
from raftlab.diagnose.ending import state_at_the_end
from raftlab.diagnose.ending.sides import last_win
from raftlab.diagnose.finding import Finding, ProofStep
from raftlab.diagnose.history import ONLY_AN_ID, UNNAMED, ClusterHistory, is_majority
from raftlab.diagnose.outcome import CaseOutcome, State, empty_vote, undoing
from raftlab.diagnose.playbook import System, kinds, kinds_with
from raftlab.diagnose.signs import Sign
from raftlab.diagnose.windows import EVER, MINUTE, SECOND, SLACK, START_TIME
from raftlab.language import sentences, tr
from raftlab.trace import Timeline
from raftlab.view.clock_words import span

_OLD_ETCD: Final = tr("This etcd is older than 3.4, so run `export ETCDCTL_API=3` before you use `etcdctl`.")
UNTIMED: Final = re.compile("for flag -|flag provided")
"""etcd reads its flags before it writes time stamps. Such an error gets the time of the line before it."""
_GO_CRASH: Final = re.compile("fatal error: |panic: |SIG[A-Z]+: ")
_OLD_RAFT_STAMP: Final = re.compile(r"\d{4}-\d\d-\d\d \d\d:\d\d:\d\d\.\d{6}")
"""Since etcd 3.4, the lines of the Raft library have other time stamps."""


def has_whole_seconds(timeline: Timeline, position: int) -> bool:
    """Return whether an event's log line has a time without parts of a second."""
    origin = timeline.origin(position)
    return bool(origin and re.search(r"\d:\d\d:\d\d(?![.,]\d)", origin.stamp))


class Evidence:
    """The facts from one trace that all parts of a diagnosis need.

    Attributes:
        name: A step shows this file name if its event doesn't come from a log file.
        outcomes: This has all cases, the most important one first, and says how each of them has ended.
        voters: The last leader knows these voters. The set is empty for a simulation.
        missing: These voters seem to have no log lines. `surely_missing` leaves out the doubtful ones.
        ending: This is the cluster's state at the end of the files.
        region: In TiKV, the trace shows this Raft group.
        old_etcd: This is a note for the users of an old `etcdctl`, or "".
    """

    def __init__(
        self, timeline: Timeline, name: str, history: ClusterHistory, system: System, outcomes: dict[Case, CaseOutcome]
    ) -> None:
        self.timeline, self.name, self.history, self.outcomes = timeline, name, history, outcomes
        self.system = system
        self.is_live = timeline.header.is_live_etcd
        leader = last_win(history)
        voters = [] if history.simulated else history.voters(leader.node if leader else "")
        self.voters = set(voters)
        # A node that fails to join never logs the ID that the leader added. So don't report this ID as missing.
        unused = {case.membership.unused_id for case in outcomes}
        self.missing = [node for node in voters if node not in history.files and node not in unused]
        self.region = timeline.header.group if "raft-rs" in timeline.header.source else ""
        self.ending = state_at_the_end(history)
        self.old_etcd = _OLD_ETCD if self._is_before_3_4() else ""
        # The steps at these positions only say that a fatal error was logged again.
        self.repeats = {it.last.position for it in outcomes if it.last is not it.first and it.last.logged.fatal}

    def is_etcd_before(self, minor: int) -> bool | None:
        """Return whether etcd's version is lower than 3.`minor`. Return None if this is unknown, or differs by node."""
        answers = {bool(re.match(rf"3\.[0-{minor - 1}]\.", it)) for it in self.timeline.header.etcd_versions}
        return answers.pop() if len(answers) == 1 else None

    def _is_before_3_4(self) -> bool:
        """Return whether the files come from an etcd before 3.4. Without a logged version, the time stamps decide."""
        history = self.history
        if self.timeline.header.etcd_versions:
            return bool(self.is_etcd_before(4))
        sign = history.last("follower") or history.last("election") or history.last("follows")
        origin = self.timeline.origin(sign.position) if sign and history.is_etcd else None
        return bool(origin and _OLD_RAFT_STAMP.fullmatch(origin.stamp))

    # Voters without log lines

    def surely_missing(self) -> tuple[str, ...]:
        """Return the voters in `missing`, unless one of the files can belong to them."""
        # If a file's node has no name, or only an address, it may be a voter that seems to be missing.
        if any(it.startswith(UNNAMED) or (":" in it and it not in self.history.voters()) for it in self.history.files):
            return ()
        # If raftlab knows only the ID of a voter, the file of any unknown node can belong to this voter.
        if not self.voters.issuperset(self.history.files):
            return tuple(it for it in self.missing if not re.fullmatch(ONLY_AN_ID, it))
        return tuple(self.missing)

    def unused_voters(self) -> dict[str, str]:
        """Return each added voter that has never answered, with its first URL or ""."""
        missing = (it for it in self.surely_missing() if it in self.ending.unreached and is_etcd_id(it))
        return {it: self.timeline.header.peer_urls.get(it, "") for it in missing if never_answered(self.history, it)}

    def unused_new_ids(self, node: str) -> set[str]:
        """Return the voters that have the peer URL of this removed node, if the files show no connection to them."""
        history, urls = self.history, self.history.peer_urls
        removal = history.last("removed", node)
        # The lines about a new ID can have the name of the removed node.
        if not removal or node not in urls or history.about("connected", node, removal.at_us):
            return set()
        same_url = (it for it in self.missing if it != node and urls.get(it) == urls[node])
        return {it for it in same_url if not history.about("connected", it)}

    def unreached_old_voters(self) -> list[str]:
        """Return the voters without log lines to which connections fail. Leave out those of `unused_voters`."""
        unused = self.unused_voters()
        return [it for it in self.surely_missing() if it in self.ending.unreached and it not in unused]

    # Voters at the end of the files

    def members(self) -> set[str]:
        """Return the nodes that belong to the cluster at the end. The set is empty if the voters are unknown."""
        nodes = self.voters | ({*self.history.files} - self.history.gone()) if self.voters else set()
        return nodes - self.unused_voters().keys()

    def ids_removed_since(self, start_us: int) -> set[str]:
        """Return the nodes whose IDs etcd has dropped since this time.

        Unlike `history.gone`, this includes nodes that try to join again.
        """
        history = self.history
        if not (history.is_etcd and self.voters) or self.ending.is_split:
            return set()
        nodes = history.gone(start_us)
        for old, new in (pair for it in history.files for pair in pairwise(history.all("voters", it))):
            # A node that starts logs old lists of voters again.
            is_replayed = history.first("started", new.node, new.at_us - START_TIME, new.at_us + START_TIME)
            if new.at_us >= start_us and len(old.members - new.members) == 1 and not is_replayed:
                nodes |= old.members - new.members
        return nodes.difference(self.voters, *(it.learners for it in history.all("voters")[-1:]))

    def has_learners(self) -> bool:
        """Return whether the last list of members has a learner."""
        return any(it.learners for it in self.history.all("voters")[-1:])

    def lacks_promotion(self) -> bool:
        """Return whether an etcd cluster has only 2 voters after a removal, and also has a learner."""
        return self.history.is_etcd and len(self.voters) == 2 and bool(self.learner() and self.history.first("removed"))

    def learner(self) -> str:
        """Return one of the learners at the end of the files, or ""."""
        last = self.history.last("voters", self.ending.leader) or self.history.last("voters")
        return min(last.learners, default="") if last else ""

    def working_voters(self) -> set[str]:
        """Return the voters that show no failure at the end."""
        return self.voters.difference(self.ending.down, self.ending.searching, self.ending.unreached)

    def down_without_trouble(self, findings: Iterable[Finding | Case]) -> list[str]:
        """Return the voters that are down, and that can start with their old data."""
        troubled = {node for it in findings if it.kind not in kinds_with("needs-only-a-start") for node in it.nodes}
        down = filter(self.history.final_stop, sorted(self.voters - troubled))
        return [it for it in down if not self.history.hangs_at_the_end(it)]

    def nodes_to_ask(self, main: Finding) -> list[str]:
        """Return the nodes that probably answer a command at the end, the best one first."""
        ending = self.ending
        if nodes := ending.support.majority or ending.support.half_cut:
            # A test on a healthy node can succeed while the clients of a slow node fail.
            return sorted(nodes, key=lambda it: main.kind in kinds_with("slows-clients") and it not in main.nodes)
        if ending.cannot_commit or ending.shutdown:  # The user can have to choose which nodes run after the repair.
            return ending.searching if main.kind == "new-voter-missing" else []
        return [it for it in self.history.files if it in self.voters.difference(ending.down, ending.searching)]

    # The majority at the end of the files

    def describes_the_end(self, main: Finding) -> bool:
        """Return whether the diagnosis describes the end of the files. Many Raft groups have no single leader."""
        return not self.history.simulated and main.kind != "many-groups"

    def shows_majority(self) -> bool:
        """Return whether the ending says that a node seems to be the leader, with a majority."""
        return bool(self.ending.support.has_majority or self.ending.support.just_cut) and not self.ending.replaced

    def lacks_leader(self) -> bool:
        """Return whether nodes find no leader at the end, while the files show no leader or only a silent one."""
        is_lost = self.ending.searching or self.ending.all_lost
        has_no_leader = self.ending.no_leader or self.ending.support.early
        return bool(is_lost and has_no_leader) and not self.history.shutdown

    def lacks_old_majority(self, findings: Sequence[Finding]) -> bool:
        """Return whether a majority of the old voters was forced out of the cluster, and is still down."""
        stopped = set(self.history.stopped_by_removal())
        starts_us = [it.from_us for it in findings if it.kind in kinds_with("forces-out")]
        old = (self.history.voters(node, at_us - 1) for node in stopped for at_us in starts_us)
        return any(is_majority(stopped, voters) for voters in old)

    def has_reserve(self, nodes: set[str]) -> bool:
        """Return whether these voters are still a majority if one of them fails."""
        return is_majority(sorted(nodes)[1:], self.voters)

    def needed_voters(self) -> set[str] | None:
        """Return the voters that still work, if the cluster needs each of them and has no extra learner or alarm."""
        up = self.voters.difference(self.ending.down, (it.node for it in self.outcomes if self.is_shut_out(it)))
        up -= self.waiting_for_snapshot()
        new_ids = {it for node in self.history.gone() for it in self.unused_new_ids(node)}
        new_ids |= {it.membership.unused_id for it in self.outcomes}.intersection(self.ending.unreached)
        up -= new_ids - self.unused_voters().keys()  # The `unused_voters` have their own warning.
        has_extra_learner = self.has_learners() and not self.lacks_promotion()
        return None if self.has_reserve(up) or has_extra_learner or self.has_alarm() else up

    def waiting_for_snapshot(self) -> set[str]:
        """Return the etcd nodes whose snapshots fail until the files end. Such a node can't confirm new entries."""
        cases = [it for it in self.outcomes if it.kind == "snapshot-fails" and len(it.signs) >= OFTEN]
        if not (cases and self.history.is_etcd):
            return set()
        installed_us = {
            it.node: it.at_us for it in map(self.timeline.event, self.timeline.postings("SnapshotInstalled"))
        }
        recent = (it for it in cases if it.node in self.history.files and it.end_us + SLACK >= self.history.end_us)
        return {it.node for it in recent if installed_us.get(it.node, -EVER) < it.end_us - SLACK}

    def two_remain(self) -> bool:
        """Return whether removals have left only 2 voters, and both work."""
        has_shrunk = bool(self.history.gone()) or self.lacks_promotion()
        return len(self.voters) == 2 and self.needed_voters() == self.voters and has_shrunk

    def voters_for_repair(self, case: Case) -> list[str]:
        """Return the voters that a working leader knows, or else those that the node of the case knows.

        A node that stops while it reads its old entries knows only some voters.
        """
        return sorted(self.voters) if self.ending.support.has_majority else case.voters

    def lacks_majority_for_repair(self, case: Case) -> bool:
        """Return whether the cluster can't commit at the end, or too few of the `voters_for_repair` run."""
        if self.lacks_leader() and self.voters and not is_majority(self.working_voters(), self.voters):
            return True
        # A node that can't start logs no voters. If none does and several are down, count the nodes in the files.
        voters = self.voters_for_repair(case) or ([*self.history.files] if len(self.ending.down) > 1 else [])
        too_few_run = bool(voters) and not is_majority(self.history.not_down_at_the_end(voters), voters)
        return self.ending.cannot_commit or too_few_run

    # Trouble that has ended, or that goes on

    def has_ended(self, case: Case) -> bool:
        """Return whether the files show that the trouble of this case is over."""
        if case.kind == "restored" and self.ending.all_restored and self.ending.all_follow:
            # This restore is the repair of an earlier, incomplete restore.
            return any(it.kind == "restore-mistake" and it.has("restored_too") for it in self.outcomes)
        series_us, quiet_us = case.last.at_us - case.first.at_us, self.history.end_us - case.last.at_us
        if case.kind in kinds_with("series") and quiet_us < series_us:
            return False  # The files end too soon to show that the series has stopped.
        if case.kind in ("unreachable", "other-id") and case.node in self.history.gone():
            return not self.unused_new_ids(case.node)
        continues = case.kind == "paused" or (case.kind == "paused-follower" and case.has("wakes"))
        return continues or case.is_back or self.outcomes[case].state in (State.WORKS_AGAIN, State.UNDONE)

    def empty_votes(self) -> list[Sign]:
        """Return the votes with which wiped nodes helped to elect a leader. This leader can lack confirmed writes."""
        wipes = (sign for case in self.outcomes if case.kind == "wiped" for sign in case.signs)
        return [vote for it in wipes if (vote := empty_vote(self.history, it))]

    def each_case_has_ended(self) -> bool:
        """Return whether the files show the end of each trouble. If a trouble repeats, only its last case counts."""
        lasts = {(it.kind, *it.nodes): it for it in self.outcomes}.values()
        can_last = any(kinds()[it.kind].until == "unknown" or it.kind in kinds_with("can-return") for it in lasts)
        cuts = [it for it in self.outcomes if it.kind == "cut-off"]
        stops = ([it for it in self.outcomes if it.first.name == "down" and it.node == node] for node in self.voters)
        if any(map(self._can_go_on, (cuts, *stops))):
            return False
        # A node that returns disturbs the cluster only until the next election.
        rest = (it for it in lasts if not (it.election.was_cut_off and it.has("new_leader")))
        if any(not it.is_minor and it.first.name != "down" for it in lasts):
            # No line shows the end of a small delay. But next to a mere restart, it can be the user's real trouble.
            rest = (it for it in rest if not it.is_small_delay)
        return not (can_last or self.empty_votes()) and all(map(self.has_ended, rest))

    def _can_go_on(self, cases: list[Case]) -> bool:
        """Return whether a trouble comes again and again, and the files end too soon to show that this has stopped."""
        starts_us = sorted(it.start_us for it in cases)
        return len(cases) >= OFTEN and self.history.end_us - starts_us[-1] < starts_us[-1] - starts_us[-OFTEN]

    def still_troubled(self, finding: Finding) -> set[str]:
        """Return the voters of a finding whose trouble needs a repair, if the files show no such repair."""
        lasts = {tuple(it.nodes): it for it in self.outcomes if it.kind == finding.kind}.values()
        nodes = set()
        for case in (it for it in lasts if it.first.name != "search"):  # Such a node only noticed the trouble.
            is_down = case.stays_down and case.node in self.ending.down
            if is_down or self.outcomes[case].state is State.NO_SIGN_OF_AN_END:
                nodes.update([case.node] if case.node else case.nodes)
        return nodes.intersection(finding.nodes, self.voters)

    def is_shut_out(self, case: Case) -> bool:
        """Return whether the node still has no leader, and no other voter accepts its connections."""
        by_all = case.kind in kinds_with("refused-by-all") or self.voters <= {case.node, *case.others}
        goes_on = self.outcomes[case].state is State.NO_SIGN_OF_AN_END
        return by_all and goes_on and case.node in self.ending.searching

    def cannot_write(self) -> bool:
        """Return whether the files show that no cluster accepts writes at the end."""
        if self.ending.sides:
            return all(it.has_too_few or self.has_alarm(it.cluster) for it in self.ending.sides)
        return bool(self.ending.cannot_commit or self.ending.unreplaced) or self.has_alarm()

    def has_alarm(self, cluster: SeenCluster | None = None) -> bool:
        """Return whether an alarm of etcd stops all writes at the end. The default is the cluster of `ending`."""
        cluster, clusters = cluster or self.ending.cluster, self.history.clusters
        # A node's cluster can be unknown. With only one cluster at the end, we assume that the node is in it.
        fitting = (cluster,) if self.ending.sides else (cluster, None)
        for case in self._alarms():
            own = [it for it in case.signs if not cluster or clusters.of(it.node, it.at_us) in fitting]
            if own and (len(own) == len(case.signs) or not self.history.end_of_alarm(own[-1])):
                return True
        return False

    def can_have_kept_alarm(self, cluster: SeenCluster | None) -> bool:
        """Return whether the cluster shows no alarm, but has begun with old data while an alarm was on."""
        start = cluster.first_start if cluster and not self.has_alarm(cluster) else None
        if not (cluster and start) or start.has_no_data or self.history.end_of_alarm(cluster.first_role):
            return False
        return any(it.start_us < start.at_us for it in self._alarms())

    def _alarms(self) -> list[Case]:
        """Return the last case of each kind of alarm, unless the files show that this alarm has ended."""
        lasts = {it.kind: it for it in self.outcomes if it.kind in kinds_with("alarm")}
        return [it for it in lasts.values() if not it.is_back and not self.outcomes[it].works_again]

    def can_have_two_versions(self) -> bool:
        """Return whether two databases or backups can each have keys that the other one lacks."""
        has_lost_data = self.empty_votes() or any(it.kind in kinds_with("loses-data") for it in self.outcomes)
        return bool(has_lost_data) or len(self.history.lone_leaders()) > 1 or self.history.can_be_two_clusters(EVER)

    def lacks_old_data(self) -> bool:
        """Return whether a leader lacks committed data, and the files show no attempt to repair this."""
        cases = (it for it in self.outcomes if it.kind in kinds_with("loses-data"))
        last = max(cases, key=lambda it: it.start_us, default=None)
        return last is not None and self.outcomes[last].state is State.NO_SIGN_OF_AN_END and not undoing(last)

    # Steps and times as text

    def is_untimed(self, sign: Sign) -> bool:
        """Return whether an error can be later than it seems. Only a broken connection shows when Go has crashed."""
        if sign.name == "down":  # A stop can get its time from such an error.
            errors = (it for it in self.history.all("line", sign.node, sign.at_us, sign.at_us) if it.logged.fatal)
            start = self.history.first("flags", sign.node, sign.at_us, sign.at_us)
            if sign.unseen and start and start.position >= sign.position:
                return False  # The error comes from the next process.
            return not (sign.is_signal or sign.observer) and any(map(self.is_untimed, errors))
        if not (self.history.is_etcd and _GO_CRASH.match(sign.logged.text)):
            return bool(UNTIMED.search(sign.logged.error))
        reason = sign.logged.text.removeprefix("panic: ")
        if any(
            it.logged.text == reason != sign.logged.text
            for it in self.history.all("line", sign.node, sign.at_us, sign.at_us)
        ):
            return False  # etcd itself has just logged the reason for this panic, with a time.
        lines = (
            it
            for node in self.history.files
            for it in self.history.all("line", node, sign.at_us - SECOND, sign.at_us + SECOND)
        )
        return not any(it.name == "connection-broke" and it.peer == sign.node for it in lines)

    def has_untimed_stop(self, at_us: int) -> bool:
        """Return whether a node seems to stop at this time, but can have run for much longer."""
        stops = self.history.all("down", start_us=at_us, end_us=at_us)
        return any(map(self.is_untimed, stops))

    def step(self, text: str, sign: Sign, at_us: int) -> ProofStep:
        """Return a step with this text, and with the file and line that prove the event `sign`."""
        if signal := sign.marks.get("signal"):  # The steps about a slow shutdown say when the node gets its signal.
            sign, at_us = signal, signal.at_us
        proof = sign.position if sign.proof is None else sign.proof
        origin = None if self.is_live else self.timeline.origin(proof)
        # In a trace file, line 1 is the header, so event 0 is in line 2.
        file, line = (origin.file, origin.line) if origin else (self.name, sign.position + 2)
        # The steps of a finding have their own numbers, so a second "step 8" would confuse the reader.
        when = "" if self.timeline.header.unit == "step" else self.time(at_us)
        if self.is_untimed(sign):
            when = tr("{time} or later", time=when)
        began_us = self.history.began_us(sign)
        # A wait for a locked database is a finding of its own, which already tells why the start took long.
        if began_us < sign.at_us and not self.history.waits_for_a_lock(sign.node, sign.at_us):
            text = sentences(text, tr("Its process has been running since {time}.", time=self.time(began_us)))
        return ProofStep(text, proof if origin else sign.position, at_us, when, file, line)

    def span(self, time_us: int) -> str:
        """Return a length of time as text, or "" if it is unknown."""
        if time_us <= 0 or self.timeline.header.unit == "step":
            return ""
        return span(round(time_us, -5) if time_us > SECOND else time_us)  # A long time needs only tenths of a second.

    def time(self, at_us: int) -> str:
        """Return a moment as text."""
        unit, day_us = self.timeline.header.unit, 24 * 60 * MINUTE
        if unit == "step":  # The files have no times, so name the log line.
            origin = self.timeline.origin(max(0, self.timeline.index_at(at_us)))
            return f"{PurePath(origin.file).name}:{origin.line}" if origin else tr("step {number}", number=at_us)
        if unit == "us":
            return format_us(at_us)
        moment = datetime(1970, 1, 1, tzinfo=UTC) + timedelta(microseconds=max(0, at_us))
        is_one_day = self.timeline.time_of(0) // day_us == self.timeline.end_us // day_us
        return f"{moment:%H:%M:%S}" if is_one_day else f"{moment:%Y-%m-%d %H:%M:%S}"
