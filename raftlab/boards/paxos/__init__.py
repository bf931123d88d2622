"""A small Paxos that chooses one value. `rules` has the algorithm, `pictures` draws it, and `board` has the keys."""
