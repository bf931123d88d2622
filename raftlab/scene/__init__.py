"""Turn a run into a series of beats. A beat is one important moment, with a sentence and an animated picture.

A scene is one frame of this animation. This package only computes shapes and character cells. Other packages put them
on a screen.
"""
