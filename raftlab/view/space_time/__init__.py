"""Compute space-time diagrams (Lamport, 1978). Each node has a line, called a lane, and messages are arrows.

    n1 ──●──────────────●───      A dot is a moment: all that a node does at one instant. It takes one row.
          ╲            ╱
    n2 ────●──────────●─────      An arrow is a message, from its sender to its receiver.

This package only computes rows and lanes. The terminal and the vector picture draw them. `window_at` and
`window_between` return the moments and arrows for a part of a trace. `relations` says which events happened before an
event, which happened after it, and which are concurrent.
"""
