"""A small Paxos for one decision: its `rules`, its `pictures`, and the `board` on which a learner plays it."""
