"""Make recordings of correct code: from random runs of our engine, and by leaving out lines of other recordings.

`python -m tests.own_raft.recordings FIRST STOP` checks the runs of these seeds, and all recordings in ../shared.
"""

import gzip
import json
import random
import sys
import tempfile
from pathlib import Path

from msgspec.structs import replace

from raftlab.core.model import CRASHED, REMOVED, Cluster
from raftlab.own_raft.answer import check
from raftlab.sim.campaign import play
from raftlab.sim.chaos import campaign

SHARED = Path(__file__).parents[3] / "shared" / "own-raft"
CASES = json.loads((SHARED / "cases.json").read_text()) if SHARED.exists() else []


def from_shared(name):
    """Return the lines of a recording, each with its whole log."""
    logs, states = {}, []
    for line in map(json.loads, gzip.decompress((SHARED / f"{name}.jsonl.gz").read_bytes()).splitlines()):
        key, keep = (line["node"], line["boot"]), line["log"][0][0] - 1 if line["log"] else line["last"]
        old = logs.get(key, [])
        start = old[0][0] if old else 1
        logs[key] = old[max(0, line["first"] - start) : max(0, keep + 1 - start)] + line["log"]
        states.append({**line, "log": logs[key]})
    return states


def from_engine(seed):
    """Return the states of a random run with faults. A recording needs disks that save at once."""
    what = campaign(seed)
    script = tuple(it for it in what.scenario.script if "disk" not in repr(it).lower() and "torn=True" not in repr(it))
    parameters = replace(what.scenario.parameters, disk_write_us=0, disk_fsync_us=0, disk_fsync_jitter_us=0)
    events = []
    play(replace(what, scenario=replace(what.scenario, script=script, parameters=parameters)), events.append)
    cluster, last, states = Cluster.empty(), {}, []
    for event in events:
        for node in cluster.nodes.values() if event.starts_step else ():
            log, down = node.log, node.status in (CRASHED, REMOVED)
            state = {
                "node": node.name, "boot": node.crashes - (node.status is CRASHED), "down": down,
                "term": node.current_term, "role": node.role.value, "vote": node.voted_for, "commit": node.commit_index,
                "first": log.snapshot_index + 1, "before": log.snapshot_term, "last": log.last_index,
            }  # fmt: skip
            if last.get(node.name) != (state, log.last_term):
                last[node.name] = state, log.last_term
                states.append({**state, "t": cluster.now_us / 1e6, "log": [[it.index, it.term, it.text] for it in log]})
        cluster.fold((event,))
    if any(type(it).__name__ in ("ConfigChanged", "NodeJoined") for it in events):
        return [{**it, "members": "change"} for it in states]
    return states


def when_saved(states):
    """Keep a line only if the term, the vote or the log has changed."""
    last = {}
    for state in states:
        saved = [state[it] for it in ("term", "vote", "log")]
        if last.get(state["node"]) != saved:
            yield state
        last[state["node"]] = saved


def by_timer(states, seconds):
    """Keep the states that a timer sees. Each node has its own timer."""
    nodes, seen = sorted({it["node"] for it in states}), {}
    for state in states:
        shift = nodes.index(state["node"]) / len(nodes)
        time = (int(state["t"] / seconds + shift) + 1 - shift) * seconds
        seen[time, state["node"]] = {**state, "t": time, "every": "timer"}
    return [seen[it] for it in sorted(seen)]


def write(path, states):
    """Write states as a recorder does: only with the entries that are new."""
    logs, lines = {}, []
    for state in states:
        key, log = (state["node"], state.get("boot")), state["log"]
        old = logs.get(key, [])
        same = len(old) if log[: len(old)] == old else 0
        logs[key] = log
        lines.append(json.dumps({**state, "log": log[same:]}) + "\n")
    path.write_text("".join(lines))
    return path


def false_alarms(states, folder):
    """Return what raftlab finds in each form of a correct recording."""
    nodes = sorted({it["node"] for it in states})
    chance = random.Random(0)
    forms = {
        "whole": [[{**it, "n": number} for number, it in enumerate(states, 1)]],
        "every third": [states[::3]],
        "random": [[it for it in states if it is states[0] or chance.random() < 0.8]],
        "saved": [when_saved(states)],
        "fast timer": [by_timer(states, 0.02)],
        "slow timer": [by_timer(states, 0.7)],
        "wrong clocks": [
            [{**it, "t": it["t"] + 0.4 * place} for it in states if it["node"] == node]
            for place, node in enumerate(nodes)
        ],
    }
    answers = {
        form: check(*(write(folder / f"{number}.jsonl", it) for number, it in enumerate(files)))
        for form, files in forms.items()
    }
    return [(form, it.first.invariant, it.first.line, it.first.text) for form, it in answers.items() if it.first]


def main(first, stop):
    sources = [(from_engine, it) for it in range(first, stop)]
    sources += [(from_shared, it["name"]) for it in CASES if not it["rule"] and not first]
    count = 0
    with tempfile.TemporaryDirectory() as folder:
        for make, name in sources:
            if alarms := false_alarms(make(name), Path(folder)):
                count += 1
                print(name, alarms)
    print(f"{count} of {len(sources)} correct recordings have a false alarm")
    return bool(count)


if __name__ == "__main__":
    sys.exit(main(*map(int, sys.argv[1:])))
