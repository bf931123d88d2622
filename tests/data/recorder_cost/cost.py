import sys
from types import SimpleNamespace

from raftlab_recorder import Record


def state():
    entries = [(entry.term, entry.command) for entry in log]
    return {"node": 1, "term": log[-1].term, "role": "follower", "vote": 2, "commit": 0, "log": entries}


log = [SimpleNamespace(term=0, command=1234567890123456789) for _ in range(int(sys.argv[2]))]
record, changes = Record(state), sys.argv[3] == "change"
for _ in range(int(sys.argv[1])):
    if changes:
        log[-1].term += 1
        record.saved()
    record()
