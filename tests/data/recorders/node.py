from raftlab_recorder import Record

log = [(term, 'x="é"!') for term in (1, 1, 2)]
s = {"node": 1, "term": 2, "role": "follower", "vote": 2, "commit": 0, "log": log}
record = Record(lambda: s)
record.saved()
record()
with record:
    log[1] = log[2]
s.update(first=2, log=log[1:])
record()
s.update(vote=-1, log=log[1:2])
record()
s.update(log=log[1:])
record()
s.update(first=3, log=[(2, "moved")] * 2)
record()
