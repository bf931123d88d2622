"""Write the advice of a diagnosis. The advice must not wipe a node that works again."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable
from itertools import chain
from typing import Any, Final

from msgspec.structs import replace

from raftlab.core.etcd_flags import DEFAULT_PEER_URL
from raftlab.core.model import is_etcd_id
from raftlab.diagnose.case import Case
from raftlab.diagnose.changes import Change
from raftlab.diagnose.ending import Ending
from raftlab.diagnose.filling import fill, node_words
from raftlab.diagnose.finding import Finding
from raftlab.diagnose.history import MOMENT, UNNAMED, ClusterHistory, is_majority
from raftlab.diagnose.names import SignName
from raftlab.diagnose.outcome import CaseOutcome, State, comeback
from raftlab.diagnose.playbook import Action, Advice, System, kinds, kinds_with
from raftlab.diagnose.signs import MINUTE, Sign
from raftlab.language import listed, sentences, tr

_DATA_IS_GONE: Final = ("wiped", "already-bootstrapped", "entries-missing", "files-gone")
_DATA_IS_DAMAGED: Final = ("damaged-files", "inconsistent-data", "memory-fault", "unknown-peer-removal")
_NO_FAILED_STARTS: Final = ("down", "started", "leads")
"""Trouble that begins with one of these events is about a stop or a restore. New flags are normal in both cases."""
_TLS_FLAG: Final = re.compile("cert-|ca-file|key-file")
"""It is safe to undo a change of such a flag. Another flag, such as `--force-new-cluster`, can destroy data."""
_SAVES: Final = "snapshot save"  # not translated
_NEW_CLUSTER: Final = re.compile("--force-new-cluster|snapshot restore")
_RIGHT_AFTER: Final = MINUTE
_NO_ENDPOINTS: Final = re.compile(r"\betcdctl(?: (?!--endpoints)[^\s;&|>]+)+(?= [&|>]|;|$)", re.MULTILINE)
"""Matches a whole `etcdctl` command without `--endpoints`."""
_START: Final = tr(
    "If {also_down} <also_down:is|are> still down, start <also_down:it|them> with <also_down:its|their> old data."
)
RUNNING_NODE: Final = tr("RUNNING_NODE is the client URL of a running node, such as `http://HOST:2379`.")
EACH_NODE: Final = tr("EACH_NODE lists the client URLs of all nodes, with commas between them.")
_STOPS_WRITES: Final = (
    tr("Risk: if you do this before {away} <away:works|work> again, nobody can write during this step."),
    tr("Risk: the majority needs every voter. While a voter is down, nobody can write."),
)
_PLACEHOLDERS: Final = {
    "ALL": tr("ALL lists the name and peer URL of each node, as in `n1=http://10.0.0.1:2380,n2=…`."),
    "BACKUP_DIR": tr("BACKUP_DIR is a new directory for the copy."),
    "CERT": tr("CERT is the certificate file."),
    "CLIENT_URL": tr("CLIENT_URL is an address in the node's `--listen-client-urls`."),
    "CONTROLLER": tr("CONTROLLER is the host and port of a controller."),
    "DATA_DIR": tr("DATA_DIR is the node's data directory."),
    "DIRECTORY": tr("DIRECTORY is the node's data directory."),
    "DISCOVERY_URL": tr("DISCOVERY_URL is the value of `--discovery`."),
    "EACH_NODE": EACH_NODE,
    "FILE": tr("FILE is the snapshot file."),
    "FLAGS": tr("FLAGS are the node's usual flags."),
    "GROUP": tr("GROUP is the number of the region."),
    "HOST": tr("HOST is the host name in the error."),
    "ID": tr("ID is the node's ID in `etcdctl member list`."),
    "KEY": tr("KEY is the key file."),
    "NAME": tr("NAME is the node's `--name`."),
    "NEW": tr("NEW is a new cluster token: any word that you choose. Use the same word on all nodes."),
    "NEW_DIR": tr("NEW_DIR is a new directory. After the restore, start the node with `--data-dir NEW_DIR`."),
    "NEW_ID": tr("NEW_ID is the ID of the added node in `etcdctl member list`."),
    "NEXT_NAME": tr("NEXT_NAME is the `--name` of the node that you add."),
    "NEXT_URL": tr("NEXT_URL is the URL at which other nodes reach the node that you add."),
    "OTHER_NODE": tr("OTHER_NODE is the address of another node."),
    "PEER": tr("PEER.crt is the file that `--peer-cert-file` names."),
    "PEER_URL": tr("PEER_URL is the URL at which other nodes reach this node."),
    "PID": tr("PID is the ID of the node's process."),
    "QUEUE": tr("QUEUE is the name of the queue."),
    "RAFT_HOST": tr(
        "Replace RAFT_HOST and RAFT_PORT with the host and the port of {tested}'s Raft address. "
        "Look in the settings of {tested}. etcd calls this address the peer URL."
    ),
    "URL": tr("URL is the peer URL of the node that you add or change."),
    "USER": tr("USER is the client's user name."),
}
"""The reason of an action must explain each other placeholder in its command."""


class Adviser:
    """Writes the advice for one trace. `ending` is the state at the end, and `outcomes` says how each case ended."""

    def __init__(
        self,
        history: ClusterHistory,
        system: System,
        voters: set[str],
        ending: Ending,
        outcomes: dict[Case, CaseOutcome],
        *,
        plain_clients: bool,
        group: str,
        old_etcd: str,
    ) -> None:
        self.plain_clients, self.old_etcd = plain_clients, old_etcd
        self.working = voters.difference(ending.down, ending.searching, ending.unreached)
        self.group = group
        self.history, self.system, self.voters, self.ending, self.outcomes = history, system, voters, ending, outcomes

    def actions(self, case: Case, values: dict[str, Any]) -> tuple[Action, ...]:
        """Return the playbook's actions for a case, with these values."""
        values = values | self._other_repairs(values["to_start"]) | self._other_faults(case)
        advice = _advice_for(case, self.outcomes[case], self.system, lambda it: fill(it.text, values))
        values["voters"] = sorted(self.voters)
        actions = [
            replace(filled(it, values), starts=_nodes_in(values, it.starts), stops=_nodes_in(values, it.stops))
            for it in advice
        ]
        return self._with_endpoints_note(sorted(actions, key=lambda it: not it.repair_first))

    def _with_endpoints_note(self, actions: list[Action]) -> tuple[Action, ...]:
        """Give `--endpoints` to each `etcdctl` command, and explain this flag at the first such command."""
        actions = [
            replace(it, command=_NO_ENDPOINTS.sub(r"\g<0> --endpoints=RUNNING_NODE", it.command)) for it in actions
        ]
        actions = [replace(it, reason=it.reason.removeprefix(RUNNING_NODE).lstrip()) for it in actions]
        if use := next((it for it in actions if "RUNNING_NODE" in it.command), None):
            actions[actions.index(use)] = replace(use, reason=sentences(RUNNING_NODE, use.reason))
        note = "" if self.plain_clients else tr("If your client URLs begin with `https://`, add your TLS flags.")
        first_command = next((it for it in actions if "etcdctl" in it.command), None)
        first_mention = next((it for it in actions if "etcdctl" in it.text + it.command + it.reason), None)
        return tuple(
            replace(
                it, note=sentences(self.old_etcd if it is first_mention else "", note if it is first_command else "")
            )
            for it in actions
        )

    def _other_repairs(self, to_start: list[str]) -> dict[str, Any]:
        """Return the values that separate the nodes which need a repair from the nodes which only need a start."""
        failed = set()
        for case, outcome in self.outcomes.items():
            # If both repairs delete data, each finding could tell the reader to follow the other one first.
            wipes = any(action.wipes for action in self.system.advice.get(case.kind, ()))
            if case.node in to_start and stays_down(case) and not wipes and not outcome.works_again:
                failed.add(case.node)
        return {"to_start": [it for it in to_start if it not in failed], "to_repair": sorted(failed)}

    def _other_faults(self, case: Case) -> dict[str, Any]:
        """Return the other voters that only need a start (`also_down`), and one that seems to hang (`hanging`).

        `same_trouble` has all nodes with this kind of trouble, also the case's own node.
        """
        down = (node for node in self._down_without_trouble(self.outcomes) if node in self.ending.down)
        quiet = (other.marks["quiet"].node for other in self.outcomes if other.has("quiet"))
        return {
            "also_down": [it for it in down if it not in case.nodes],
            "same_trouble": sorted({it.node for it in self.outcomes if it.kind == case.kind}),
            "hanging": next((it for it in quiet if it not in case.nodes), ""),
        }

    def with_change_check(
        self, finding: Finding, changes: list[Change], main_us: int, time_text: Callable[[int], str]
    ) -> Finding:
        """If one of the changes could be the cause, add the advice to check it. `main_us` is the main step's time."""
        if not (suspects := self._suspects(finding, changes, main_us)):
            return finding
        first, *rest = suspects
        text = tr(
            "Ask your team whether this change at {time} was a mistake: “{change}”",
            time=time_text(first.sign.at_us),
            change=fill(first.text, first.values),
        )
        if first.kind.startswith("odd-"):  # This node hasn't changed. Perhaps the others have.
            text = sentences(tr("Check which of these values is right."), fill(first.text, first.values))
        place = 0
        stops = (first.node,) if _TLS_FLAG.search(first.values.get("flag", "")) else ()
        if stops:
            place = self._first_place_for_a_restart(finding)
            text = sentences(text, _how_to_undo(first.node, changes))
        if finding.kind == "certificate-early":  # A wrong clock can make a good new certificate fail.
            place = 1
        more = (tr("Also ask about this change: {change}", change=fill(it.text, it.values)) for it in rest)
        reason = sentences(*more, tr("The files don't prove that a change caused the trouble."))
        # Without a majority, nobody can undo a membership change. So the start of the missing nodes comes first.
        if finding.kind == "no-majority" and first.sign.name == "voters":
            place = len(finding.do_first)
        return _with_action(finding, place, Action(text, "", reason, stops=stops))

    def _suspects(self, finding: Finding, changes: list[Change], main_us: int) -> list[Change]:
        """Return the changes that could have caused the trouble, usually flags that a node got just before.

        If the finding names only a symptom, any kind of change can be the cause.
        """
        kind = kinds()[finding.kind]
        nodes = finding.nodes or (() if kind.symptom else self.history.files)
        own = [it for it in changes if it.is_new_flag and it.sign.node in nodes]
        recent = [it for it in own if self._has_just_started(it.sign, main_us)]
        if recent and kind.sign not in _NO_FAILED_STARTS and finding.kind not in kinds_with("explained"):
            return recent[:3]
        # A membership change worked if the last added node has answered, or has replaced the node with the trouble.
        answered = {*self.history.files, *(it.peer for it in self.history.all("connected"))}
        commands = [it for it in changes if it.sign.name == "voters"]
        if last := max(commands, key=lambda it: it.sign.at_us, default=None):
            members = {*last.sign.values["voters"], *last.sign.values.get("learners", ())}
            is_replaced = any(it.values["node"] in set(finding.nodes) - members for it in commands)
            if last.values["node"] in (members if is_replaced else members & answered):
                changes = [it for it in changes if it not in commands]
        return changes[:1] if kind.symptom else []

    def _has_just_started(self, start: Sign, at_us: int) -> bool:
        """Return whether the node started in the minute before `at_us`, with no signal or fatal error after that."""
        if start.at_us < at_us - _RIGHT_AFTER:
            return False
        lines = self.history.all("line", start.node, start.at_us, at_us - MOMENT)
        return not any(it.name == "signal" or it.values.get("fatal") for it in lines)

    def _first_place_for_a_restart(self, finding: Finding) -> int:
        """Return how many actions of the finding must come before any restart."""
        warnings = {fill(it.text, {}) for it in self.system.advice.get(finding.kind, ()) if it.forbids_restart}
        return max((count for count, it in enumerate(finding.do_first, 1) if it.text in warnings), default=0)

    def completed(
        self, findings: tuple[Finding, ...], missing: list[str], unused: dict[str, str], unreached: list[str]
    ) -> tuple[Finding, ...]:
        """Add the advice that depends on the whole cluster at the end.

        `missing` has the voters without log lines. `unused` has each added voter that has never answered, with its URL.
        `unreached` has the other voters without log lines to which connections fail.

        The actions begin in the order of the playbook. Then these passes run, and each one sees the earlier results:

        1. `_with_starts` adds the starts that restore the majority.
        2. `_with_late_stop` puts the start of nodes that are still down first, if the main crash is over.
        3. `_with_removals` adds the removal of unused voters.
        4. `_without_second_repair` keeps the replacement of a node only in the main finding.
        5. `_with_earlier_error` puts an earlier error of the same node before all other actions.
        6. `_with_leader_check` adds the check that the cluster has a leader.
        7. `_with_order` says what must happen to the other voters before an action adds a node.
        8. If the majority needs every working voter, `_with_stop_risk` warns before each action that stops one.
           Then `_with_starts_before_stops` says which nodes to start before such an action.
        """
        if self.ending.cannot_commit and not self.history.shutdown:
            findings = self._with_starts(findings, missing)
        main = self._with_removals(self._with_late_stop(findings), unused)
        others = [_without_second_repair(other, main) for other in findings[1:]]
        main = self._with_leader_check(self._with_earlier_error(main, findings[1:]))
        findings = (main, *others)
        ordered = (self._with_order(finding, findings, unreached) for finding in findings)
        if self.has_reserve(self.working) or not is_majority(self.working, self.voters):
            return tuple(ordered)
        return tuple(self._with_starts_before_stops(self._with_stop_risk(it), findings) for it in ordered)

    def _with_earlier_error(self, main: Finding, others: tuple[Finding, ...]) -> Finding:
        """If another error has stopped the same node earlier, advise to repair it first."""
        found = (
            it
            for it in others
            if it.kind in kinds_with("stops-again") and it.nodes == main.nodes and it.from_us < main.from_us
        )
        if not (earlier := next(found, None)) or not {*main.nodes} <= {*self.ending.down}:
            return main
        text = tr("Follow the advice for this other finding: “{headline}”", headline=earlier.headline)
        reason = tr("If the node still can't start after that, go on here.")
        return _with_action(main, 0, Action(text, "", reason, repair_first=main.nodes))

    def _with_late_stop(self, findings: tuple[Finding, ...]) -> Finding:
        """Return the main finding. If it is a crash that is over, first advise to start the nodes that are down."""
        main, down = findings[0], self._down_without_trouble(findings)
        if main.kind != "killed" or self.ending.cannot_commit or not down or {*main.nodes} & {*down}:
            return main
        return _with_action(main, 0, _start_of(down))

    def has_reserve(self, nodes: set[str]) -> bool:
        """Return whether these voters are still a majority if one of them fails."""
        return is_majority(sorted(nodes)[1:], self.voters)

    def _with_stop_risk(self, finding: Finding) -> Finding:
        """Name the risk of each action that stops a working voter. The majority needs all of them."""
        risk = fill(_STOPS_WRITES, {"away": sorted(self.voters - self.working)})
        actions = (replace(it, risk=it.risk or risk) if self.working & {*it.stops} else it for it in finding.do_first)
        return replace(finding, do_first=tuple(actions))

    def _with_starts_before_stops(self, finding: Finding, findings: tuple[Finding, ...]) -> Finding:
        """Before the first action that stops a working voter, advise to start the nodes that are down."""
        actions = list(finding.do_first)
        if (place := next((at for at, it in enumerate(actions) if self.working & {*it.stops}), None)) is None:
            return finding
        while place and actions[place].is_fallback:  # Don't separate an action from its alternative.
            place -= 1
        down = set(self._down_without_trouble(findings)).intersection(self.ending.down)
        if nodes := sorted(down.difference(*(it.starts for it in actions[:place]))):
            start = _start_of(nodes)
            actions[place:] = start, *_without_copies(actions[place:], start)
        return replace(finding, do_first=tuple(actions))

    def still_troubled(self, finding: Finding) -> set[str]:
        """Return the voters of a finding whose trouble needs a repair, if the files show no such repair."""
        lasts = {tuple(it.nodes): it for it in self.outcomes if it.kind == finding.kind}.values()
        nodes = set()
        for case in (it for it in lasts if it.first.name != "search"):  # Such a node only noticed the trouble.
            is_down = stays_down(case) and case.node in self.ending.down
            if is_down or self.outcomes[case].state is State.NO_SIGN_OF_AN_END:
                nodes.update([case.node] if case.node else case.nodes)
        return nodes.intersection(finding.nodes, self.voters)

    def _with_order(self, finding: Finding, findings: tuple[Finding, ...], unreached: list[str]) -> Finding:
        """If the advice adds a node while other voters still have trouble, say what must happen to them first.

        A repair that adds no node comes first. So two findings never send the user to each other.
        """
        if (place := _place_of_a_new_node(finding)) is None:
            return finding
        repair: set[str] = set()  # These voters can be repaired where they are.
        remove: set[str] = set()  # The advice for these voters replaces them.
        for other in findings:
            adds = any(map(_adds_a_node, other.do_first))
            (remove if adds else repair).update(self.still_troubled(other).difference(finding.nodes))
        repair = repair.difference(remove, *(it.repair_first for it in finding.do_first))
        working = self.working.difference(remove, finding.nodes)
        remove = remove.intersection(self.ending.down) if is_majority(working, self.voters) else set()
        why = tr("By default, etcd refuses to add a voter while it can't reach another voter.")
        unseen = sorted(set(unreached).difference(finding.nodes, repair, remove))
        if unseen and self.ending.support.has_majority:
            text = tr("Before you add a node, {nodes} must be running and reachable. Check this.")
            finding = _with_action(finding, place, Action(fill(text, {"nodes": unseen}), "", why))
        if remove:
            text = tr(
                "If you must replace {nodes}, too, remove {nodes} before you add any node. "
                "Later, follow the advice for {nodes} without `etcdctl member remove`."
            )
            action = Action(fill(text, {"nodes": sorted(remove)}), "", why)
            finding = _with_action(finding, place, action)
        if repair:
            text = tr("Repair {nodes} before you add a node to the cluster. This report has separate advice for that.")
            reason = sentences(tr("A membership change works only if the cluster has a majority."), why)
            nodes = sorted(repair)
            action = Action(fill(text, {"nodes": nodes}), "", reason, repair_first=tuple(nodes))
            finding = _with_action(finding, place, action)
        return finding

    def _with_starts(self, findings: tuple[Finding, ...], missing: list[str]) -> tuple[Finding, ...]:
        """Advise to start the voters that are down but have no trouble of their own. The cluster has no majority."""
        main, *rest = findings
        text = tr("Start {nodes} with <nodes:its|their> old data.")
        if quick := self._quick_repair(findings, missing):
            reason = tr(
                "A signal stopped {nodes}. After this start, a majority will be running, even without {troubled}."
            )
            start = replace(filled(Action(text, "", reason), quick), starts=tuple(quick["nodes"]))
            main = _with_action(main, 0, start)
            rest = [_with_action(it, 0, start) if it.kind == "majority-lost" else it for it in rest]
        if main.kind in ("wrong-id", "swapped"):
            start = Action(fill(text, {"nodes": self._down_without_trouble(findings)}))
            is_new = start.text and all(it.text != start.text for it in main.do_first)
            if is_new and main.kind == "swapped":  # This repair needs no majority, so it can come first.
                main = _with_action(main, len(main.do_first), start)
            elif is_new:
                reason = tr("A membership change works only if the cluster has a majority.")
                main = _with_action(main, 0, replace(start, reason=reason))
        elif not quick and (nodes := self._enough_to_start(findings, missing)):
            main = self._with_early_start(main, nodes)
        return (main, *rest)

    def _enough_to_start(self, findings: tuple[Finding, ...], missing: list[str]) -> list[str]:
        """Return the nodes that only need a start, if they give a majority without the nodes that have trouble."""
        history = self.history
        harmless = {*kinds_with("needs-only-a-start"), "no-majority"}  # Without a majority, a node only waits.
        troubled = {node for finding in findings if finding.kind not in harmless for node in finding.nodes}
        troubled |= _still_without_data(history, _DATA_IS_GONE + _DATA_IS_DAMAGED)
        good = self.voters.difference(troubled, missing)
        stops = (it for node in sorted(good.intersection(self.ending.down)) if (it := history.last("down", node)))
        nodes = [
            it.node for it in stops if it.values["how"] != "fatal" and not history.first("flags", it.node, it.at_us)
        ]
        running = good.difference(self.ending.down, self.ending.unreached)
        return nodes if is_majority(running.union(nodes), self.voters) else []

    def _with_early_start(self, main: Finding, nodes: list[str]) -> Finding:
        """Advise to start `nodes` first, unless one of the first two actions already starts them."""
        start = _start_of(nodes, tr("After this start, a majority will be running."))
        # The advice for these kinds already tells the user to start the finding's own nodes.
        own = main.nodes if main.kind in ("majority-lost", "stopped", "killed") else ()
        if not set(nodes).difference(own, *(it.starts for it in main.do_first[:2])):
            return main
        main = replace(main, do_first=_without_copies(main.do_first, start))
        return _with_action(main, self._first_place_for_a_restart(main), start)

    def _quick_repair(self, findings: tuple[Finding, ...], missing: list[str]) -> dict[str, list[str]]:
        """Return the stopped `nodes` whose start gives a majority without the `troubled` nodes, or {}."""
        down = set(self.ending.down)
        troubled = {node for it in findings if it.kind not in ("majority-lost", "stopped") for node in it.nodes}
        refused = {node for it in findings if it.kind in kinds_with("refused-node") for node in it.nodes}
        nodes = _stopped_by_signal(self.history, (down & self.voters) - troubled)
        running_then = self.voters.difference(down, troubled, missing).union(nodes)
        helps = nodes and troubled and troubled <= down | refused and is_majority(running_then, self.voters)
        return {"nodes": nodes, "troubled": sorted(troubled)} if helps else {}

    def _down_without_trouble(self, findings: Iterable[Finding | Case]) -> list[str]:
        """Return the voters that are down, and that can start with their old data."""
        troubled = {node for it in findings if it.kind not in kinds_with("needs-only-a-start") for node in it.nodes}
        return [it for it in sorted(self.voters - troubled) if self.history.final_stop(it)]

    def _with_removals(self, finding: Finding, unused: dict[str, str]) -> Finding:
        """If an added voter has never answered, add the advice to remove it. Without this, the repair is incomplete."""
        advice = self.system.advice.get("unused-voter", ())
        removals = (filled(it, {"new": node, "url": url}) for node, url in unused.items() for it in advice)
        new = [it for it in removals if it.text and not any(it.command in old.command for old in finding.do_first)]
        # While there is no leader, this kind has its own advice about the voter.
        if not new or (finding.kind == "new-voter-missing" and self.ending.no_leader):
            return finding
        return replace(finding, do_first=self._with_endpoints_note([*finding.do_first, *new]))

    def with_third_voter(self, finding: Finding) -> Finding:
        """Add the advice to add a voter, unless the finding already has such advice. Both voters must be running."""
        if any(map(_adds_a_node, finding.do_first)):
            return finding
        new = [filled(it, {}) for it in self.system.advice.get("two-voters", ())]
        # The majority is back, so the advice for its loss only looks for the cause. Other advice can be a repair.
        actions = [*new, *finding.do_first] if finding.kind == "majority-lost" else [*finding.do_first, *new]
        return replace(finding, do_first=self._with_endpoints_note(actions))

    def _with_leader_check(self, finding: Finding) -> Finding:
        """If the files don't show whether the cluster has a leader at the end, add the advice to check this."""
        is_unknown = self.ending.no_leader and not (self.ending.down or self.ending.searching)
        is_unknown = is_unknown or (finding.kind == "swapped" and bool(self.ending.doubtful_leader))
        if not is_unknown or self.history.simulated or finding.kind == "many-groups":
            return finding
        (advice,) = _with_own_commands(self.system.advice["leader-unknown"], self.history, self.system)
        check = filled(advice, {"group": self.group})
        actions = list(finding.do_first)
        if not check.text or (check.command and any(check.command in it.command for it in actions)):
            return finding
        # A repair is more urgent than this check. But the advice for a returning node only prevents the next outage,
        # and the repair of a swap stops a cluster that perhaps works.
        actions.insert(0 if finding.kind in ("returning-node", "swapped") else len(actions), check)
        return replace(finding, do_first=self._with_endpoints_note(actions))


def _without_second_repair(finding: Finding, main: Finding) -> Finding:
    """If both findings replace the same node, keep only the actions after this repair, or else the main advice."""
    texts = {it.text for it in main.do_first}
    if finding.nodes != main.nodes or not any(_adds_a_node(it) and it.text in texts for it in finding.do_first):
        return finding
    last = max(place for place, it in enumerate(finding.do_first) if it.text in texts)
    return replace(finding, do_first=finding.do_first[last + 1 :] or main.do_first)


def for_all_nodes(first: Finding, nodes: list[str], node: str) -> tuple[Action, ...]:
    """Return the actions of the finding about `node`. If they name only this node, advise to repeat them."""
    names = [rf"(?a)(?<!\w){re.escape(node_words(it).removeprefix(UNNAMED))}(?!\w)" for it in first.nodes]
    everybody = fill("{nodes}", {"nodes": nodes})
    own = [it for it in first.do_first if everybody not in it.text and any(re.search(name, it.text) for name in names)]
    once = [it for it in first.do_first if _NEW_CLUSTER.search(it.command)]
    values = {"node": node, "rest": [it for it in nodes if it not in first.nodes]}
    if once:  # These steps affect all nodes. So the steps before them must be done for each node first.
        too = fill(tr("Do this step for {rest}, too."), values)
        return tuple(
            replace(it, text=sentences(it.text, too)) if it in own and it not in once else it for it in first.do_first
        )
    note = tr("Use each node's own ID, addresses and paths.") if any(it.command for it in own) else ""
    repeat = Action(fill(tr("The steps above are for {node}. Repeat them for {rest}."), values), "", note)
    return (*first.do_first, repeat) if own else first.do_first


def _nodes_in(values: dict[str, Any], keys: Iterable[str]) -> tuple[str, ...]:
    """Return the nodes in the values with these names. Each value is one node or a list of nodes."""
    found = (values.get(key) or () for key in keys)
    return tuple(node for it in found for node in ([it] if isinstance(it, str) else it))


def stays_down(case: Case) -> bool:
    """Return whether the trouble ends the node's process, and the node doesn't start again."""
    return case.has("ends") and not case.history.first("started", case.node, case.last.at_us + 1)


def _adds_a_node(action: Action) -> bool:
    return "member add" in action.command  # not translated


def _start_of(nodes: list[str], reason: str = "") -> Action:
    """Return the advice to start these nodes with their old data."""
    return Action(fill(_START, {"also_down": nodes}), reason=reason, starts=tuple(nodes))


def _without_copies(actions: Iterable[Action], new: Action) -> tuple[Action, ...]:
    """Leave out the actions that say the same as `new`. The playbook has the same sentence as `_START`."""
    return tuple(action for action in actions if action.text != new.text)


def _place_of_a_new_node(finding: Finding) -> int | None:
    """Return the place of the first action that adds a node to the cluster, or that saves a snapshot for this.

    Return None if the advice adds no node, or adds nodes only to a new cluster.
    """
    commands = [it.command for it in finding.do_first]
    place = next((at for at, action in enumerate(finding.do_first) if _adds_a_node(action)), None)
    if place is None or any(_NEW_CLUSTER.search(it) for it in commands[:place]):
        return None
    while place and (finding.do_first[place].is_fallback or _SAVES in commands[place - 1]):
        place -= 1
    return place


def _with_action(finding: Finding, place: int, action: Action) -> Finding:
    return replace(finding, do_first=(*finding.do_first[:place], action, *finding.do_first[place:]))


def filled(advice: Action, values: dict[str, Any]) -> Action:
    """Return the action with its values. Its reason explains each placeholder that is left in the command."""
    # Users copy commands into a shell. So we put a word from a log file into a command only if it is harmless.
    words = {key: it if re.fullmatch(r"[\w./:@-]+", str(it)) else key.upper() for key, it in values.items()}
    text = fill(advice.text, values)
    code = f"{advice.command} DATA_DIR" if "DATA_DIR" in text else advice.command
    reason = sentences(*(fill(it, values) for it in _placeholder_notes(code, words)), fill(advice.reason, values))
    action = Action(text, fill(advice.command, words), reason, advice.is_fallback, risk=fill(advice.risk, values))
    action = replace(action, needs_nothing=advice.needs_nothing)
    return replace(action, repair_first=tuple(values.get("to_repair", ()))) if "{to_repair}" in advice.text else action


def _how_to_undo(node: str, changes: list[Change]) -> str:
    """Return the advice to undo all new TLS flags of a node. A certificate works only with its own key."""
    flags = sorted(it.values["flag"] for it in changes if it.is_new_flag and it.node == node)
    names = [f"`--{it}`" for it in flags if _TLS_FLAG.search(it)]
    if len(names) < 2:
        return tr("If it was a mistake, undo the change and restart the node.")
    return tr("If it was a mistake, undo the changes of {flags} together. Then restart the node.", flags=listed(names))


def _advice_for(case: Case, outcome: CaseOutcome, system: System, applies: Callable[[Advice], object]) -> list[Advice]:
    """Return the actions for a case, but only those for which `applies` is true."""
    advice = system.advice.get(case.kind, system.advice["other"])
    last_wipe = max((place for place, it in enumerate(advice) if it.wipes), default=len(advice))
    if outcome.works_again:
        advice = (
            *system.advice["works-again"],
            *(it for at, it in enumerate(advice) if at > last_wipe or it.outlasts_restart),
        )
    elif outcome.state is State.REMOVED:
        advice = system.advice.get("removed-later", advice)
    elif outcome.state is State.PERHAPS_REPAIRED and any(it.wipes and applies(it) for it in advice):
        advice = system.advice["perhaps-repaired"] + advice
    return [it for it in _with_own_commands(advice, case.history, system) if applies(it)]


def _with_own_commands(advice: tuple[Advice, ...], history: ClusterHistory, system: System) -> list[Advice]:
    """Return the actions with the commands of the program that wrote the files."""
    program = _program(history, system) if any(it.commands for it in advice) else ""
    if not program:
        return [replace(it, reason=it.hint or it.reason) for it in advice]
    return [replace(it, command=it.commands.get(program, it.command)) for it in advice]


def _program(history: ClusterHistory, system: System) -> str:
    """Return the program that wrote the files, such as "nomad". Return "" if the files don't show one program."""
    text = " ".join([*history.files, *(f"{it.peer} {it.values.get('text', '')}" for it in history.signs[:1000])])
    found = [name for name, pattern in system.programs.items() if re.search(pattern, text)]
    return found[0] if len(found) == 1 else ""


def _placeholder_notes(command: str, words: dict[str, Any]) -> list[str]:
    """Return a sentence for each placeholder that is left in a command after `words` are filled in."""
    found = re.findall(r"\{(\w+)\}|([A-Z][A-Z_]+)", command)
    names = dict.fromkeys(name or str(words.get(key)) for key, name in found)
    return [_PLACEHOLDERS[it] for it in names if it in _PLACEHOLDERS]


def place_of(case: Case) -> dict[str, Any]:
    """Return the node's data directory, the URL in its flags (`url`), and the URL for a new start (`peer_url`)."""
    flags = case.history.last("flags", case.node) if case.node else None
    place = case.history.last("place", case.node, end_us=case.end_us) if case.node else None
    is_old = case.history.about("address-updated", case.node)
    known = place.values.get("url", "") if place and not is_old else ""
    values = {"directory": place.values["directory"] if place else "DATA_DIR", **(flags.values if flags else {})}
    if flags and flags.values["url"] != DEFAULT_PEER_URL:
        return values | {"peer_url": flags.values["url"]}
    return values | {"url": "PEER_URL", "peer_url": known}


def next_to_add(case: Case) -> dict[str, str]:
    """Return the name and peer URL of another node that was a voter before the case. Both are empty if unknown."""
    history = case.history
    skipped = {case.node, *(it.peer for it in history.all("address-updated"))}
    for node in history.voters(case.node, case.start_us - 1):
        flags = history.last("flags", node)
        url = flags.values["url"] if flags else case.history.peer_urls.get(node, "")
        if url not in ("", DEFAULT_PEER_URL) and not (node in skipped or is_etcd_id(node) or node.startswith(UNNAMED)):
            return {"next_name": node, "next_url": url}
    return {"next_name": "", "next_url": ""}


def nodes_with_data(case: Case, voters: list[str], running: list[str]) -> dict[str, Any]:
    """Return the values that name the nodes with good data, and the nodes whose data is perhaps in another place."""
    history = case.history
    lost = _still_without_data(history, _DATA_IS_GONE)
    damaged = _still_without_data(history, _DATA_IS_DAMAGED)
    bad = {case.node, *lost, *damaged, *history.gone()}
    to_start = [it for it in voters if it not in bad and (it not in running or it not in history.files)]
    good = [it for it in running if it not in lost | damaged and (it != case.node or case.is_back)]
    if good or any(it in history.files for it in to_start):
        good = sorted({*good, *to_start})  # A node that is down can have the newest data.
    misplaced = sorted(lost.intersection(voters) - {case.node})
    # If somebody only moved a node's data or its database file, this node can run again without a majority.
    moved = lost.union(it.node for it in history.all("damaged-files") if it.values.get("behind"))
    return {
        "can_recover": len(voters) != 1 and (not voters or is_majority((*good, *to_start, *moved), voters)),
        "to_start": to_start if is_majority((*good, *to_start, *misplaced), voters) else [],
        "voters_unknown": not voters,
        "survivor": good if len(good) == 1 else [],
        "survivors": good if len(good) > 1 else [],
        "has_survivor": bool(good),
        "no_survivor": bool(voters) and not good,
        "misplaced": misplaced,
    }


def _still_without_data(history: ClusterHistory, names: tuple[SignName, ...]) -> set[str]:
    """Return the nodes that log one of these signs, and don't work again after that."""
    signs = sorted((it for name in names for it in history.all(name)), key=lambda it: it.at_us)
    last_us = {it.node: it.at_us for it in signs}
    return {node for node, at_us in last_us.items() if not comeback(history, node, at_us)}


def raft_address(case: Case, url: str) -> dict[str, str]:
    """Return the node for a connection test (`tested`), and its host and port, or placeholders for them.

    This is a node that didn't answer, or else the case's own node, whose peer URL is `url`.
    """
    node = case.values.get("silent_node") or case.node
    earlier = reversed(case.history.all("unreachable", end_us=case.end_us))
    signs = chain(earlier, case.marks.values(), case.history.all("unreachable", start_us=case.end_us))
    failed = (it for it in signs if it.name == "unreachable" and it.peer == node)
    # In these errors, the last address belongs to the other end.
    errors = (re.search(r"(?:dial|read) tcp (?:\S+->)?(\S+):", it.values.get("error", "")) for it in failed)
    if node != case.node or not url:
        url = "" if case.history.about("address-updated", node) else case.history.peer_urls.get(node, "")
    for address in chain([node], (it[1] for it in errors if it), [url.partition("//")[2]]):
        if found := re.fullmatch(r"(\w[\w.-]*):(\d+)", address):
            return {"tested": node, "raft_host": found[1], "raft_port": found[2]}
    return {"tested": node, "raft_host": "RAFT_HOST", "raft_port": "RAFT_PORT"}


def _stopped_by_signal(history: ClusterHistory, nodes: set[str]) -> list[str]:
    """Return the nodes whose last stop came from a signal, and that haven't tried to start since then."""
    stops = (it for node in sorted(nodes) if (it := history.last("down", node)))
    return [it.node for it in stops if it.values["is_signal"] and not history.first("flags", it.node, it.at_us)]
