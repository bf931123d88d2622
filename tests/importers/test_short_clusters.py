"""Made-up files of an etcd cluster. Each line in expected/clusters has some steps, and the whole trace below it.

A step comes 1 ms after the step before it. `@500` before a step sets the time to 500 ms.

    a leads 2                   a line of LINES in a.log (`a.1 leads 2` writes it to a.log.1)
    a raw TEXT                  any line in a.log
    a zap LEVEL TEXT k=v        a line of zap in a.log
    a wal entry 5 2             a record in a's WAL
    a poll Leader 2 k=v         an answer to a poll
    a wire b App 2 k=v          a captured message to b in term 2
    a tla NAME Leader 2 0 4 5   a line of etcd-raft's trace, with term, vote, commit index and last index
"""

from __future__ import annotations

import json
import os
from collections import defaultdict
from datetime import UTC, datetime
from pathlib import Path
from tempfile import mkdtemp
from typing import Any

import pytest
import yaml

from raftlab.importers import read
from tests.expected import EXPECTED, check_table
from tests.importers.test_whole_traces import rows
from tests.importers.wals import Writer, number

START_S = 1_714_557_600  # 2024-05-01 10:00:00
OWN = "{n} [logterm: 2, index: 9, vote: 0] "
LINES = {
    "says": "{n} {all}",
    "starts": "newRaft {n} [peers: [], term: {0}, commit: {1}, applied: 0, lastindex: {2}, lastterm: {3}]",
    "follower": "{n} became follower at term {0}",
    "pre-candidate": "{n} became pre-candidate at term {0}",
    "candidate": "{n} became candidate at term {0}",
    "leads": "{n} became leader at term {0}",
    "learns": "raft.node: {n} elected leader {0} at term {1}",
    "loses": "raft.node: {n} lost leader {0} at term {1}",
    "asks": "{n} [logterm: 2, index: 9] sent Msg{1} request to {0} at term {2}",
    "grants": OWN + "cast Msg{1} for {0} [logterm: 2, index: 9] at term {2}",
    "refuses": OWN + "rejected Msg{1} from {0} [logterm: 2, index: 9] at term {2}",
    "ignores": OWN + "ignored Msg{1} from {0} [logterm: 2, index: 9] at term {2}: lease is not expired",
    "hears-yes": "{n} received Msg{1}Resp from {0} at term {2}",
    "hears-no": "{n} received Msg{1}Resp rejection from {0} at term {2}",
    "counts": "{n} has received {0} MsgVoteResp votes and {1} vote rejections",
    "higher": "{n} [term: 1] received a Msg{1} message with higher term from {0} [term: {2}]",
    "lower": "{n} [term: 9] ignored a Msg{1} message with lower term from {0} [term: {2}]",
    "lacks": "{n} [logterm: 0, index: {1}] rejected MsgApp [logterm: 2, index: {1}] from {0}",
    "conflict": "found conflict at index {0} [existing term: 2, conflicting term: 3]",
    "config": "{n} switched to configuration {all}",
    "restores": "{n} [commit: {0}] restored snapshot [index: {0}, term: {1}]",
}


def add_record(wal: Writer, kind: str, *numbers: int) -> None:
    if kind == "change":
        index, term, change, node = numbers
        wal.entry(index, term, number(2, change) + number(3, node), kind=1)
    elif kind == "snapshot":
        wal.snapshot(*numbers[:2], b"".join(number(*it) for it in enumerate(numbers[2:], 1)))
    elif kind == "gap":
        wal.sequence += 1
        wal.cut(*numbers)
    else:
        getattr(wal, kind)(*numbers)


def line_of(time_s: float, node: str, verb: str, words: list[str]) -> str | dict[str, Any]:
    stamp, text = f"{datetime.fromtimestamp(time_s, UTC):%Y-%m-%d %H:%M:%S.%f}", " ".join(words)
    if verb in LINES:
        return f"{stamp} I | raft: " + LINES[verb].format(*words, n=node, all=text)
    if verb in ("raw", "I", "W", "E", "C"):
        return text if verb == "raw" else f"{stamp} {verb} | etcdserver: {text}"
    pairs = (it.split("=", 1) for it in words if "=" in it)
    more = {key: yaml.safe_load(value.replace("::", ": ")) for key, value in pairs}
    words = [it for it in words if "=" not in it]
    if verb == "zap":
        return {"level": words[0], "ts": time_s, "msg": " ".join(words[1:]), **more}
    if verb == "poll":
        answer = {"raft": {"raftState": words[0], "term": int(words[1]), **more}} if words else more
        return {"t": time_s, "id": node, **answer}
    if verb == "wire":
        terms = enumerate(more.pop("terms", ()), more.get("index", 0) + 1)
        more.setdefault("entries", [[0, term, index, 0] for index, term in terms])
        return {"t": time_s, "from": node, "to": words[0], "type": f"Msg{words[1]}", "term": int(words[2]), **more}
    name, role, term, vote, commit, last = words
    state = {"term": int(term), "vote": vote, "commit": int(commit)}
    event = {"name": name, "nid": node, "role": f"State{role}", "state": state, "log": int(last)}
    if "type" in more:
        more = {"prop": more.pop("prop", None), "msg": {"from": node, "to": node, "term": int(term), **more}}
    return {"ts": time_s, "event": event | more}


def write_files(steps: str, folder: Path) -> None:
    files: dict[str, str] = defaultdict(str)
    wals: dict[str, Writer] = {}
    time_ms = -1
    for step in steps.split("; "):
        words = step.split()
        time_ms = int(words.pop(0)[1:]) if step.startswith("@") else time_ms + 1
        (node, *ending), verb, *words = words
        if verb == "wal":
            add_record(wals.setdefault(node, Writer(int(node, 16))), words[0], *map(int, words[1:]))
        else:
            line = line_of(START_S + time_ms / 1000, node, verb, words)
            file = verb if verb in ("wire", "poll", "tla") else f"{node}.log{''.join(ending)}"
            files[file] += (line if isinstance(line, str) else json.dumps(line, separators=(",", ":"))) + "\n"
    for file, text in files.items():
        (folder / file).write_text(text, "utf-8")
        os.utime(folder / file, (START_S, START_S))
    for node, wal in wals.items():
        wal.write(folder / f"{node}.wal", zeros=8)


def whole_trace(steps: str, folder: Path) -> list[str]:
    write_files(steps, folder)
    imported = read([folder])
    start = f"{imported.events[0].at_us / 1000 - START_S * 1000:g} ms" if imported.unit == "clock" else "step 0"
    found = [f"from {start}, knows {' '.join(imported.knows)}", *rows(imported)[1:]]
    found += [f"{Path(it.file).relative_to(folder).parts[0]}: {it.reasons()}" for it in imported.files if it.skipped]
    return found + [f"{clock} is {ahead_us} us ahead" for clock, ahead_us in imported.clocks.items()]


@pytest.mark.parametrize("name", sorted(path.stem for path in (EXPECTED / "clusters").iterdir()))
def test_the_steps_give_the_trace_below_them(name: str, tmp_path: Path) -> None:
    check_table(f"clusters/{name}", lambda steps: whole_trace(steps, Path(mkdtemp(dir=tmp_path))))
