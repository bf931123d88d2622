"""Add explanations to the finished captions of a story.

A story shows only some events. After a user's action, people watch closely, and wonder about the events between two
pictures. These modules answer their questions. In all of them, `action` is the position of the last event before the
user's action, and `seen` has the beats that the user saw before this action.
"""
