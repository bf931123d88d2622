"""Add optional details to a beat's pictures.

Most functions here take an act, its beat and the timeline, and return a new act. Pass one to `Show.add_detail`.
"""
