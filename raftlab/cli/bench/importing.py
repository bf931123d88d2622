"""Measure how fast raftlab imports the log files of real systems."""

# not translated: the strings in this file are test data or names of measurements.
from __future__ import annotations

import tempfile
from collections.abc import Callable
from functools import partial
from pathlib import Path
from typing import Any

from raftlab.cli.bench.figure import Figure, best_rate

_LINES = 1_000_000
_TERM_EVERY = 400
"""The generated log file has one election every 400 lines. 20 of these lines (5%) are about Raft."""

_OTHERS = (
    '{"level":"debug","ts":"%s","caller":"v3rpc/interceptor.go:181","msg":"request stats","start time":"%s",'
    '"time spent":"1.203ms","remote":"127.0.0.1:40522","response type":"/etcdserverpb.KV/Put","request count":1,'
    '"request size":263,"response count":0,"response size":28,"request content":"key:\\"k17\\" value_size:256 "}',
    '{"level":"debug","ts":"%s","caller":"rafthttp/stream.go:597","msg":"dial stream reader","from":"cfef663973881f92",'
    '"to":"e1a65d5b2738bb67","address":"http://127.0.0.1:2380/raft/stream/message/cfef663973881f92","at":"%s"}',
    '{"level":"info","ts":"%s","caller":"traceutil/trace.go:145","msg":"trace[1041245103] put","detail":'
    '"{key:k17; req_size:263; response_revision:20; }","duration":"101.7ms","start":"%s","steps":["trace[1] done"]}',
)
"""These lines of etcd 3.4 are not about Raft. Both `%s` in a line stand for the timestamp."""

_ELECTION = (
    "{me} is starting a new election at term {before}",
    "{me} became candidate at term {term}",
    "{me} received MsgVoteResp from {me} at term {term}",
    "{me} [logterm: {before}, index: {index}] sent MsgVote request to {second} at term {term}",
    "{me} [logterm: {before}, index: {index}] sent MsgVote request to {third} at term {term}",
    "raft.node: {me} lost leader {third} at term {term}",
    "{me} received MsgVoteResp from {second} at term {term}",
    "{me} has received 2 MsgVoteResp votes and 0 vote rejections",
    "{me} became leader at term {term}",
    "raft.node: {me} elected leader {me} at term {term}",
    "{me} failed to send message to {third} because it is unreachable [StateProbe match=0 next={index}]",
    "{me} received MsgAppResp(MsgApp was rejected, lastindex: 3) from {third} for index {index}",
    "{me} decreased progress of {third} to [StateProbe match=0 next=4]",
    "{me} switched to configuration voters=(529173513307031091 14983306882222399378 16259786150749191015)",
    "{me} [term: {term}] ignored a MsgVote message with lower term from {third} [term: {before}]",
    "{me} failed to send message to {third} because it is unreachable [StateProbe match=0 next=4 paused inactive]",
    "{me} stepped down to follower since quorum is not active",
    "{me} became follower at term {term}",
    "raft.node: {me} lost leader {me} at term {term}",
    "raft.node: {me} elected leader {third} at term {term}",
)

_CONSUL_ELECTION = (
    "[WARN]  agent.server.raft: heartbeat timeout reached, starting election: last-leader=b:8300",
    '[INFO]  agent.server.raft: entering candidate state: node="Node at a:8300 [Candidate]" term={term}',
    "[DEBUG] agent.server.raft: vote granted: from=b:8300 term={term} tally=2",
    '[INFO]  agent.server.raft: entering leader state: leader="Node at a:8300 [Leader]"',
    "[WARN]  agent.server.raft: failed to contact: server-id=b time={term}ms",
    '[INFO]  agent.server.raft: entering follower state: follower="Node at a:8300 [Follower]" leader=',
)
_CONSUL_OTHER = "[DEBUG] agent.http: Request finished: method=GET url=/v1/kv/x from=10.0.0.1:5555 latency=1ms"


def measure() -> list[Figure]:
    """Return how many lines per second raftlab imports from an etcd log and from a Consul log."""
    return [
        _measure("import.zap_lines_per_s", _write_etcd_log, _LINES),
        _measure("import.yaml_lines_per_s", _write_consul_log, _LINES // 2),
        _measure("import.yaml_raft_only_lines_per_s", partial(_write_consul_log, every=1), _LINES // 20, 100),
    ]


def _measure(name: str, write: Callable[[Path, int], None], lines: int, percent: int = 5) -> Figure:
    from raftlab.importers import read

    with tempfile.TemporaryDirectory() as folder:
        path = Path(folder) / "n1.log"
        write(path, lines)
        params: dict[str, Any] = {
            "lines": lines,
            "megabytes": round(path.stat().st_size / 1e6),
            "raft_percent": percent,
        }

        def work() -> int:
            imported = read([path])
            params.update(events=len(imported.events), kind=imported.files[0].kind)
            return imported.files[0].lines

        return name, best_rate(work), "lines/s", params


def _stamp(number: int) -> str:
    seconds, millis = divmod(number, 1000)
    return f"2026-11-23T00:{seconds // 60:02}:{seconds % 60:02}.{millis:03}Z"


def _write_consul_log(path: Path, lines: int, every: int = 20) -> None:
    with path.open("w", encoding="utf-8") as file:
        for number in range(lines):
            before, place = divmod(number // every, len(_CONSUL_ELECTION))
            text = _CONSUL_OTHER if number % every else _CONSUL_ELECTION[place].format(term=before + 1)
            file.write(f"{_stamp(number)} {text}\n")


def _write_etcd_log(path: Path, lines: int) -> None:
    """Write an etcd log file with many elections and one line per ms. `lines` must be at most 3.6 million."""
    with path.open("w", encoding="utf-8") as file:
        for number in range(lines):
            stamp = _stamp(number)
            place, rest = divmod(number % _TERM_EVERY, _TERM_EVERY // len(_ELECTION))
            if rest:
                line = _OTHERS[number % len(_OTHERS)] % (stamp, stamp)
            else:
                line = _raft_line(stamp, number // _TERM_EVERY + 1, place)
            file.write(line + "\n")


def _raft_line(stamp: str, before: int, place: int) -> str:
    text = _ELECTION[place].format(
        me="cfef663973881f92", second="e1a65d5b2738bb67", third="7580081b5360633", before=before, term=before + 1,
        index=before * 10,
    )  # fmt: skip
    return f'{{"level":"info","ts":"{stamp}","caller":"raft/raft.go:706","msg":"{text}"}}'
