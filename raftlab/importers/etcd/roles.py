"""Turn the lines about processes, terms, roles and leaders into events.

If a leader's message makes a node a follower, the node knows its leader at once. Other followers have no leader until
they log "elected leader".

`trace.HANDLERS` names the function for each kind of line. Such a function returns a text for the import report: why the
line gave no event. The report uses this text only if the function has emitted nothing. So `return REPEATS` after an
`emit` is no contradiction. A function can return None if it has certainly emitted an event.
"""

from __future__ import annotations

import re
from itertools import islice
from typing import TYPE_CHECKING, Any, Final

from raftlab.core import events as e
from raftlab.core import notes
from raftlab.core.etcd_flags import DEFAULT_PEER_URL, ON_COMMAND_LINE
from raftlab.core.model import CANDIDATE, FOLLOWER, PRE_CANDIDATE, UNKNOWN, UP
from raftlab.importers.etcd.messages import FROM_LEADER
from raftlab.language import stored

if TYPE_CHECKING:
    from collections.abc import Sequence

    from raftlab.importers.etcd.cluster import Builder, Member
    from raftlab.importers.fact import Fact

REPEATS: Final = stored("a Raft line that repeats earlier lines")
NO_STATE: Final = stored("a Raft line that says nothing about the state")
_CHANGES: Final = ("became_", "leader_", "new_raft", "process_")
_FIRST_ERRORS: Final = (
    "error verifying flags", "failed to verify flags", "flag provided",  # not translated
    "error listing data dir", "failed to list data dir",  # not translated
)  # fmt: skip
"""Only a process that has not yet logged its start can stop with these errors."""
_EARLY_ERRORS: Final = ("listen tcp", "discovery failed")  # not translated
"""etcd can stop with these errors before or after it logs its start."""
_FIRST_SETTINGS: Final = ("--etcd-version=", f"--{ON_COMMAND_LINE[0]}=")
"""A new process first logs its version or its command line. The facts of these lines begin like this."""
_LONG_TIMEOUT: Final = re.compile(r"--election-timeout=([5-9]\d{3}|\d{5,})")
_NO_FLAG: Final = re.compile("^--(?=etcd-version=|listen-peer-urls=[^/]+$)")
"""These settings must not look like flags. etcd has no flag for its version, and refuses a URL without `http://`."""


def process_started(builder: Builder, member: Member, fact: Fact) -> str | None:
    """Handle the start of a process. If the node still counts as running, emit the end of its old process."""
    builder.crash(member, earlier=True)
    member.booting = True
    if member.introduced and len(fact.args) > 1:
        member.emit(e.SourceNoted, text=fact.args[1])
    return settings(builder, member, fact, 2)


def settings(builder: Builder, member: Member, fact: Fact, first: int = 0) -> str | None:
    """Emit a note for each risky setting, and for each setting that has several values in the files."""
    _end_old_process(builder, member, fact)
    for text in fact.args[first:]:
        values = (builder.names.settings.get((text[2:].partition("=")[0], it), ()) for it in ("", member.id))
        if not text.startswith("--"):
            note = notes.RISKY_SETTING.write(setting=text)
            builder.trace.emit(e.SourceNoted, member.name, text=note)
        elif max(map(len, values)) > 1 or _LONG_TIMEOUT.fullmatch(text) or _has_other_port(builder, member, text):
            builder.trace.emit(e.SourceNoted, member.name, text=_NO_FLAG.sub("", text))
        if text.startswith("--data-dir="):  # A repair can need the node's data directory and URL.
            place = _place_note(text.partition("=")[2], builder.names.urls(member.id))
            if not member.introduced:  # A note would show the node before its start.
                builder.places[member.id] = place
            elif fact.form == "settings" or f"--initial-advertise-peer-urls={DEFAULT_PEER_URL}" in fact.args:
                builder.trace.emit(e.SourceNoted, member.name, text=place)
    return stored("about the start or the settings of a process")


def _has_other_port(builder: Builder, member: Member, setting: str) -> bool:
    """Return whether a setting makes the node listen on the host of its peer URL, but not on the port of this URL.

    This is news only if another node does listen on its peer URL. Otherwise all nodes can be behind a proxy.
    """

    def differs(identifier: str, addresses: str) -> bool:
        urls = builder.names.urls(identifier)
        ports = [port for host, port in re.findall(r"([\d.]+:)(\d+)", addresses) if f"//{host}" in urls]
        return bool(ports) and not any(f":{it}" in urls for it in ports)

    if not (setting.startswith("--listen-peer-urls=") and differs(member.id, setting)):
        return False
    others = [
        differs(identifier, min(values))
        for (flag, identifier), values in builder.names.settings.items()
        if flag == "listen-peer-urls" and identifier not in ("", member.id)
    ]
    return not all(others)


def failed_starts(streams: Sequence[Sequence[Fact]]) -> set[Fact]:
    """Return the first fact of each process that ends before it logs its start."""
    found = set()
    for facts in streams:
        first = None
        for fact in facts:
            if fact.form == "settings" and fact.args and fact.args[0].startswith(_FIRST_SETTINGS):
                first = first or fact
            elif fact.form not in ("settings", "note"):
                if first and fact.form in ("fatal", "process_ended"):
                    found.add(first)
                elif fact.form == "fatal" and fact.args[0].startswith(_FIRST_ERRORS):
                    found.add(fact)
                first = None
    return found


def _end_old_process(builder: Builder, member: Member, fact: Fact) -> None:
    """If a failed start begins with this line, and the node still counts as running, emit the old process's end."""
    if member.up and fact in builder.failed_starts:
        is_sudden = member.signal is None
        builder.crash(member, earlier=True)
        if is_sudden:
            member.emit(e.SourceNoted, text=stored("a new process starts"))


def _place_note(directory: str, url: str) -> str:
    """Return the text of a note with a node's data directory, and with its peer URL if that is known."""
    return notes.PLACE.write(directory=directory, url=url) if url else notes.PLACE.write(directory=directory)


def is_about_a_directory(text: str) -> bool:
    """Return whether a note comes from `_place_note`."""
    return text.startswith(_place_note("", "").removesuffix("`"))


def process_ended(builder: Builder, member: Member, fact: Fact) -> str | None:
    """Emit the end of a process that has shut down."""
    builder.crash(member)
    return REPEATS


def new_raft(builder: Builder, member: Member, fact: Fact) -> None:
    """Emit the state that a starting node has read from its disk. The line doesn't show the vote."""
    _, term, commit, applied, last_index, last_term = fact.args
    builder.crash(member, earlier=True)
    if member.introduced:
        member.emit(e.NodeRestarted)
    fresh = term == "0"
    observed: dict[str, Any] = {"vote": None} if fresh else {"unknown": ("vote",)}
    if not fresh and member.saved is not None and member.saved[0] == int(term):
        observed = {"vote": member.saved[1]}
    if applied != commit:  # The node now applies its committed entries again, and logs nothing about that.
        observed["unknown"] = (*observed.get("unknown", ()), "applied")
    member.introduced = member.up = True
    member.emit(
        e.NodeObserved, id=member.id, status=UP, role=FOLLOWER, term=int(term), leader=None, commit=int(commit),
        applied=int(applied), last_index=int(last_index), last_term=int(last_term), **observed,
    )  # fmt: skip
    member.known = {"term": int(term), "role": FOLLOWER, "commit": int(commit), "vote": observed.get("vote", UNKNOWN)}
    member.end, member.led_at, member.tail_known = (int(last_term), int(last_index)), None, True
    member.booting = True


def became_follower(builder: Builder, member: Member, fact: Fact) -> None:
    """Emit that a node becomes a follower. Other lines show its leader and the reason."""
    term = int(fact.args[0])
    leader, reason, member.cause = _why_follower(builder, member, fact, term)
    starts = member.booting and member.previous is not None and member.previous.form in ("new_raft", "config")
    if member.term is not None and term > member.term and starts:
        builder.lose_tail(member)  # At the first start, etcd adds an entry for each node without logging it.
    heard = member.trigger_fact
    if heard is not None and heard.form == "higher_term" and heard.args[3] == fact.args[0]:
        member.advance(term, member.cause)  # The term is new, even if it is the first term in the file.
    member.follow(term, leader, reason)
    builder.follows(member, leader)


def _why_follower(builder: Builder, member: Member, fact: Fact, term: int) -> tuple[str | None, str, int | None]:
    """Return the node's leader, the reason why it follows, and the position of the cause. Each can be unknown."""
    previous = member.previous
    heard = member.trigger_fact
    cause = member.because(fact)
    if heard is not None and cause is not None and heard.form == "higher_term" and heard.args[3] == fact.args[0]:
        _, kind, sender, _ = heard.args
        name = builder.name(sender)
        return (
            (name if kind in FROM_LEADER else None),
            stored("{kind} of a higher term from {name}", kind=kind, name=name),
            cause,
        )
    if previous is not None and previous.form == "quorum_not_active":
        return None, stored("no majority (quorum) answered it in time"), cause
    if member["role"] in (CANDIDATE, PRE_CANDIDATE) and term == member.term:
        if previous is not None and previous.form == "tally" and _is_lost(member, previous):
            return None, stored("it lost the election"), cause
        elected = builder.leaders.get(fact.args[0])
        if elected is not None:
            node, cause = (elected, None) if isinstance(elected, str) else (elected.node, elected.position)
            return builder.name(node), stored("another node leads this term"), cause
        return None, "", cause
    return None, (stored("it starts") if member.booting else ""), None


def _is_lost(member: Member, tally: Fact) -> bool:
    voters = len(member["config"].voters) if "config" in member.known else 0
    return int(tally.args[1]) * 2 >= max(1, voters)  # With so many refusals, a majority is impossible.


def became_candidate(builder: Builder, member: Member, fact: Fact) -> str:
    """Emit that a node becomes a candidate or a pre-candidate, unless an earlier line has already shown this."""
    member.cause = member.because(fact)
    start = member.start_pre_vote if fact.form == "became_pre_candidate" else member.start_election
    start(int(fact.args[0]))
    member.booting = False
    member.triggered(member.cause, fact)
    return REPEATS


def became_leader(builder: Builder, member: Member, fact: Fact) -> None:
    """Emit that a node becomes the leader. Store the event's position, because it causes events on other nodes."""
    member.cause = member.because(fact)
    member.lead(int(fact.args[0]))
    fact.position = len(builder.trace.events) - 1
    builder.follows(member, member.name)
    member.progress.clear()


def leader_learned(builder: Builder, member: Member, fact: Fact) -> str | None:
    """Emit the leader's name from the line `elected leader` or `changed leader`."""
    leader, term = builder.name(fact.args[0]), int(fact.args[1])
    if member.leader == leader and member.term == term:
        return REPEATS
    elected = builder.leaders.get(fact.args[1])
    cause = None if elected is None or isinstance(elected, str) else elected.position
    if member.term is None:
        member.hear_term(term)
    member.advance(term, cause)
    member.emit(e.LeaderLearned, cause, leader=leader, term=term)
    builder.follows(member, leader)
    return None


def leader_lost(builder: Builder, member: Member, fact: Fact) -> str | None:
    """Emit that a node has lost its leader, unless an earlier line has already shown this."""
    if member.leader is None and member.introduced:
        if _was_elected_before_the_files(builder, member, fact):  # Then only this line names the leader.
            member.emit(e.SourceNoted, text=stored("lost leader {leader}", leader=builder.name(fact.args[0])))
        return REPEATS
    member.emit(e.LeaderLearned, member.because(fact), leader=None, term=int(fact.args[1]))
    member.known["leader"] = None
    return None


def _was_elected_before_the_files(builder: Builder, member: Member, lost: Fact) -> bool:
    """Return whether the files show no election that the lost leader can have won.

    "n2 lost leader n1 at term 5" normally means that n2 has just moved to term 5. So n1 led term 4 or a lower term.
    But a pre-candidate keeps its term, and a leader can step down in its own term. Then n1 can have led term 5, too.
    """
    leader, term = lost.args[0], int(lost.args[1])
    can_keep_term = member["role"] is PRE_CANDIDATE or leader == member.id
    last_possible_term = term if can_keep_term else term - 1
    return all(int(elected_in) > last_possible_term for elected_in in builder.leaders)


def first_leaders(streams: Sequence[Sequence[Fact]]) -> dict[Fact, int]:
    """Find the nodes that already lead when their files begin. Return the first line and the term of each.

    Such a node first becomes a follower, and then logs "lost leader" with its own id.
    """
    found = {}
    for facts in streams:
        changes = list(islice((it for it in facts if it.form.startswith(_CHANGES)), 2))
        if [it.form for it in changes] != ["became_follower", "leader_lost"]:
            continue
        follows, lost = changes
        before = [it for it in facts[: facts.index(follows)] if it.node == follows.node]
        reason = next((it for it in reversed(before) if it.form in ("higher_term", "quorum_not_active")), None)
        if reason and follows.node == lost.node == lost.args[0]:
            found[before[0]] = int((reason if reason.form == "higher_term" else follows).args[0])
    return found


def leader_forgotten(builder: Builder, member: Member, fact: Fact) -> None:
    """Emit that a node forgets its leader, because the application asked it to."""
    member.emit(e.LeaderLearned, None, leader=None, term=int(fact.args[1]))
    member.known["leader"] = None


def election_due(builder: Builder, member: Member, fact: Fact) -> str | None:
    """Emit that the election timer runs out. etcd 3.5 also logs this after a MsgTimeoutNow, so skip that line."""
    before = member.previous
    if before is not None and before.form == "timeout_now_received" and member.because(fact) is not None:
        return REPEATS
    member.handed_over = False
    member.triggered(member.emit(e.TimerFired, timer="election"), fact)
    return None


def quorum_not_active(builder: Builder, member: Member, fact: Fact) -> None:
    """Emit a note that no majority has answered the leader. The leader steps down in its next line."""
    text = stored("this leader notices that no majority has answered in time")
    member.triggered(member.emit(e.SourceNoted, text=text, rule="check_quorum"), fact)


def removed(builder: Builder, member: Member, fact: Fact) -> str | None:
    """Emit that a node is removed. If its own log file continues, wait until that file shows the removal."""
    gone = builder.member(fact.args[0] if fact.args else fact.node)
    if gone.removed or (builder.last_us.get(gone.id, -1) >= fact.at_us and gone.id != member.id):
        return REPEATS
    if fact.form == "removed" and gone.id == member.id:
        return stored("a node applies its own removal (it reports this again when it stops)")
    gone.removed, gone.up = True, False
    gone.emit(e.NodeRemoved)
    gone.known.update(role=UNKNOWN, leader=None)
    return None


def note(builder: Builder, member: Member, fact: Fact) -> None:
    """Emit a line as a note. After a fatal error, also emit the end of the process."""
    _end_old_process(builder, member, fact)
    can_need_repair = fact.form == "fatal" or fact.args[0].startswith("updated member")  # not translated
    if can_need_repair and (place := builder.places.pop(member.id, None)):
        builder.trace.emit(e.SourceNoted, member.name, text=place)
    text = builder.readable(fact.args[0])
    if fact.form == "fatal":
        if member.signal is not None and text.startswith(_EARLY_ERRORS):
            builder.crash(member, earlier=True)
        member.emit(e.SourceNoted, text=f"fatal: {text}")  # not translated
        builder.crash(member)
    elif member.booting:  # The node counts as running only when Raft starts.
        builder.trace.emit(e.SourceNoted, member.name, text=text)
    else:
        member.emit(e.SourceNoted, text=text)
    if member.up and text.startswith("received signal"):  # not translated
        member.signal = len(builder.trace.events) - 1
