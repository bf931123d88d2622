"""Add the details that only some lessons need to the pictures of a beat.

Most functions here take an act, its beat and the timeline, and return a new act. Pass one to `Show.add_detail`.
"""
