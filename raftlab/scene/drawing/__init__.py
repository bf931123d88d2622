"""Draw scenes as shapes, for the window and the site.

`layout` computes the positions. `nodes`, `logs`, `arrows` and `bars` each draw one part of a picture, and `painting`
puts these parts together. `frames` adds the caption, the question and the flying messages.
"""
