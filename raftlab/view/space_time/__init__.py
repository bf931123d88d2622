"""Space-time diagrams: each node has a lane, time runs along it, and messages are arrows between lanes (Lamport, 1978).

    n1 ──●──────────────●───      a moment: what a node does at one instant, one row of the picture
          ╲            ╱
    n2 ────●──────────●─────      an arrow: a message, from the moment that sends it to the one that it reaches

This package only computes rows and lanes, as numbers. The terminal and the vector picture draw them. `window_at` and
`window_between` return the moments and arrows of some events. `relations` says which events happened before an event,
which after it, and which are concurrent.
"""
