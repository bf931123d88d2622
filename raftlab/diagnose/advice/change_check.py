"""Advise to check a recent change, if this change can have caused the trouble."""

from __future__ import annotations

import re
from typing import Final

from raftlab.diagnose.changes import Change, is_undone
from raftlab.diagnose.evidence import Evidence
from raftlab.diagnose.filling import fill, shown_values
from raftlab.diagnose.finding import Finding
from raftlab.diagnose.history import ClusterHistory
from raftlab.diagnose.playbook import Action, kinds, kinds_with
from raftlab.diagnose.signs import Sign
from raftlab.diagnose.windows import MOMENT, SAME_TROUBLE, SLACK
from raftlab.language import listed, sentences, tr

_NO_FAILED_STARTS: Final = ("down", "started", "leads")
"""Trouble that begins with one of these events is about a stop or a restore. New flags are normal in both cases."""
_TLS_FLAG: Final = re.compile("cert-|ca-file|key-file")
"""It is safe to undo a change of such a flag. Another flag, such as `--force-new-cluster`, can destroy data."""
_MOST_SUSPECTS: Final = 3
"""The advice asks about at most this many changes, so that it stays short."""


def with_change_check(known: Evidence, finding: Finding, changes: list[Change], main_us: int, error: str) -> Finding:
    """If one of the changes could be the cause, add the advice to check it. `main_us` is the main step's time."""
    new_files = (it.new for it in changes if it.is_new_flag and _TLS_FLAG.search(it.flag))
    if finding.kind == "wrong-flags" and any(f" {it}:" in error for it in new_files):
        return finding  # The logged error names the new file, so there is nothing to ask.
    suspects = [it for it in _suspects(known.history, finding, changes, main_us) if not is_undone(known.history, it)]
    removed = known.ids_removed_since(main_us)  # A removal undoes the change that added the node.
    suspects = [it for it in suspects if not (it.is_membership and it.node in removed.intersection(it.sign.members))]
    if known.ending.all_restored:  # A restore replaces all earlier lists of voters.
        restore_us = max(it.at_us for it in known.history.all("started") if it.restored)
        suspects = [it for it in suspects if not (it.is_membership and it.sign.at_us < restore_us)]
    if not suspects:
        return finding
    first, *rest = suspects
    time, change = known.time(first.sign.at_us), fill(first.text, first.values)
    if first.others:  # This node hasn't changed. Perhaps the others have.
        check = sentences(tr("Check which of these values is right."), change)
    else:
        question = tr('Ask your team whether the change at {time} was a mistake. This is the change: "{change}"')
        check = question.format(time=time, change=change)
    has_less_space = finding.kind == "no-space" and first.flag == "quota-backend-bytes" and not first.can_raise_a_limit
    if has_less_space and any(it.purpose == "equal-limits" and first.node in it.stops for it in finding.do_first):
        return finding  # The advice already raises this node's limit.
    same = sorted(it.node for it in rest if it.repeats(first))
    stops = (first.node,) if has_less_space or _TLS_FLAG.search(first.flag) else ()
    text, command = sentences(check, _how_to_undo(first.node, changes) if stops else ""), ""
    if has_less_space:  # One node with the low limit is enough for an alarm.
        undo = tr("If this lower limit was a mistake, undo it on {nodes}, and restart <nodes:it|them one at a time>.")
        lowered = {it.node for it in suspects if it.flag == first.flag and not it.can_raise_a_limit}
        text = sentences(check, fill(undo, {"nodes": sorted(lowered)}))
    if has_less_space and known.has_alarm():  # The next steps delete history, and nobody can undo that.
        text = sentences(
            text, tr("Then remove the alarm, and write a key. If the alarm stays off for 10 s, skip the next steps.")
        )
        command = "etcdctl alarm disarm"  # not translated
    # The advice to undo a TLS flag already names the node's other TLS flags.
    named = [it for it in suspects if it.node == first.node and _TLS_FLAG.search(it.flag)]
    named = named if first in named else [first]
    old = [f"`--{it.flag}={it.old}`" for it in named[1:] if it.old]
    different = [it for it in rest if it not in named and not any(map(it.repeats, named))]
    more = (
        tr("Also ask about this change: {change}", change=fill(it.text, it.values))
        for it in different[: _MOST_SUSPECTS - 1]
    )
    reason = sentences(
        fill(tr("{nodes} got the same change."), {"nodes": same}),
        tr("To undo the change, you also need {flags}.", flags=listed(old)) if old else "",
        *more,
        tr("The files don't prove that a change caused the trouble."),
    )
    if finding.kind == "no-majority" and first.is_membership:  # Without a majority, nobody can undo this change.
        place = len(finding.do_first)
    elif finding.kind == "certificate-early" or (finding.kind, first.kind) == ("unreachable", "new-version"):
        # A wrong clock can make a good new certificate fail. And a silent node's own error says more than an upgrade.
        place = 1
    else:
        place = finding.first_place_for_a_restart() if stops else 0
    mentions = shown_values(first.text, first.values)
    return finding.with_action(place, Action(text, command, reason, stops=stops, mentions=mentions))


def _suspects(history: ClusterHistory, finding: Finding, changes: list[Change], main_us: int) -> list[Change]:
    """Return the changes that could have caused the trouble, usually flags that a node got just before.

    If the finding names only a symptom, any kind of change can be the cause.
    """
    kind = kinds()[finding.kind]
    nodes = finding.nodes or (() if kind.symptom else history.files)
    own = [it for it in changes if it.is_new_flag and it.node in nodes]
    own = [it for it in own if not (it.flag == "data-dir" and _is_restore(history, it.sign))]
    recent = [it for it in own if _has_just_started(history, it.sign, main_us)]
    if "bad-certificate" in kind.traits and len(nodes) == 1 and all("ca-file" in it.flag for it in recent):
        return []  # A node's own CA file doesn't decide whether other nodes accept its certificate.
    if recent and kind.sign not in _NO_FAILED_STARTS and finding.kind not in kinds_with("explained"):
        return recent
    if _membership_change_has_worked(history, finding, [it for it in changes if it.is_membership]):
        changes = [it for it in changes if not it.is_membership]
    return changes[:1] if kind.symptom else []


def _membership_change_has_worked(history: ClusterHistory, finding: Finding, changes: list[Change]) -> bool:
    """Return whether the last change adds a node that has answered, or that replaces the node with the trouble."""
    last = max(changes, key=lambda it: it.sign.at_us, default=None)
    if not last or last.node not in last.sign.members:
        return False
    is_replaced = any(it.node in finding.nodes and it.node not in last.sign.members for it in changes)
    return is_replaced or last.node in history.have_run()


def _is_restore(history: ClusterHistory, start: Sign) -> bool:
    """Return whether the node starts from a restored snapshot. Such a start normally has a new data directory."""
    return any(it.restored for it in history.all("started", start.node, start.at_us - SLACK, start.at_us + SLACK))


def _has_just_started(history: ClusterHistory, start: Sign, at_us: int) -> bool:
    """Return whether the node started shortly before `at_us`, with no signal or fatal error after that."""
    if start.at_us < at_us - SAME_TROUBLE:
        return False
    lines = history.all("line", start.node, start.at_us, at_us - MOMENT)
    return not any(it.name == "signal" or it.logged.fatal for it in lines)


def _how_to_undo(node: str, changes: list[Change]) -> str:
    """Return the advice to undo a node's change. Name all new TLS flags, because a certificate needs its own key."""
    flags = sorted(it.flag for it in changes if it.is_new_flag and it.node == node)
    names = [f"`--{it}`" for it in flags if _TLS_FLAG.search(it)]
    if len(names) < 2:
        return tr("If it was a mistake, undo the change and restart the node.")
    return tr("If it was a mistake, undo the changes of {flags} together. Then restart the node.", flags=listed(names))
