"""Export a part of a trace as a diagram, a picture, a log file for another tool, or an interactive page.

Each format has a function that returns or yields text. The caller writes this text to a file. `html` computes all
pictures in advance, so its page needs no Raft code.
"""
