"""Export a range of a trace as a diagram, a picture, a log for another tool, or an interactive page.

Each format is a function from a timeline and a range of positions to text. Nothing here opens a file. `html` computes
all states for its page, so the page needs no Raft code.
"""
