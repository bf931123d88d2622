"""A small Raft with one bug, and a test that seldom notices it.

Find the bug: raftlab check -n 20 -- python3 tiny_raft.py
"""

import random

from raftlab_recorder import Record

NAMES = ["n1", "n2", "n3"]


class Node:
    def __init__(self, name, network):
        self.name, self.network = name, network
        self.others = [other for other in NAMES if other != name]
        self.role, self.term, self.voted_for = "follower", 0, None
        self.log, self.commit = [], 0  # An entry is (term, command). Entry 1 is log[0].
        self.reset_timer()
        self.record = Record(self.raftlab)  # for raftlab

    def raftlab(self):  # for raftlab
        return {
            "node": self.name,
            "role": self.role,
            "term": self.term,
            "vote": self.voted_for,
            "commit": self.commit,
            "log": self.log,
        }

    def send(self, to, kind, *fields):
        self.record()  # for raftlab
        self.network.append((self.name, to, kind, self.term, fields))

    def receive(self, sender, kind, term, fields):
        if term > self.term:
            self.role, self.term, self.voted_for = "follower", term, None
        if term == self.term:
            getattr(self, kind)(sender, *fields)
        self.record()  # for raftlab

    def reset_timer(self):
        self.timer = random.randint(10, 14)

    def term_at(self, index):
        return self.log[index - 1][0] if index else 0

    def step(self):
        self.timer -= 1
        if self.role == "leader":
            for other in self.others:
                before = self.next_index[other] - 1
                self.send(other, "append_entries", before, self.term_at(before), self.log[before:], self.commit)
        elif self.timer <= 0:
            self.role, self.term, self.voted_for, self.votes = "candidate", self.term + 1, self.name, {self.name}
            self.reset_timer()
            for other in self.others:
                self.send(other, "request_vote", self.term_at(len(self.log)), len(self.log))

    def request_vote(self, candidate, last_term, last_index):
        up_to_date = (last_term, last_index) >= (self.term_at(len(self.log)), len(self.log))
        if up_to_date:
            self.role, self.voted_for = "follower", candidate
            self.reset_timer()
            self.send(candidate, "vote")

    def vote(self, voter):
        if self.role == "candidate":
            self.votes.add(voter)
            if len(self.votes) > len(NAMES) / 2:
                self.role = "leader"
                self.next_index = dict.fromkeys(self.others, len(self.log) + 1)
                self.match_index = dict.fromkeys(self.others, 0)

    def append_entries(self, leader, before, before_term, entries, commit):
        self.role = "follower"
        self.reset_timer()
        if before > len(self.log) or self.term_at(before) != before_term:
            self.send(leader, "refused", before)
            return
        for index, entry in enumerate(entries, before + 1):
            if index > len(self.log) or self.term_at(index) != entry[0]:
                self.log[index - 1 :] = [entry]
        self.commit = max(self.commit, min(commit, before + len(entries)))
        self.send(leader, "confirmed", before + len(entries))

    def refused(self, follower, index):
        if self.role == "leader":
            self.next_index[follower] = index

    def confirmed(self, follower, index):
        if self.role == "leader":
            self.match_index[follower], self.next_index[follower] = index, index + 1
            copies = 1 + sum(match >= index for match in self.match_index.values())
            if copies > len(NAMES) / 2 and self.term_at(index) == self.term:
                self.commit = max(self.commit, index)


def test_all_nodes_commit_the_same_commands():
    network = []
    nodes = {name: Node(name, network) for name in NAMES}
    for now in range(600):
        cut_off = NAMES[now // 50 % 3] if 50 <= now < 300 else None
        messages, network[:] = random.sample(network, len(network)), []
        for sender, to, *message in messages:
            if cut_off not in (sender, to):
                nodes[to].receive(sender, *message)
        for node in nodes.values():
            if node.role == "leader" and now % 50 == 40:
                node.log.append((node.term, f"x={now // 50}"))
            node.step()
    committed = [node.log[: node.commit] for node in nodes.values()]
    assert committed[0] == committed[1] == committed[2] != []


if __name__ == "__main__":
    test_all_nodes_commit_the_same_commands()
    print("The test passed.")
