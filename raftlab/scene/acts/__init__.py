"""Decide what each beat shows: a first picture, a last picture, and the messages that fly in between.

The table in `scene.kinds` names the function for each kind of beat. These functions get their pictures from `director`,
and their flying messages from `messages`.
"""
