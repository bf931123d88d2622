"""Draw scenes as shapes, for the window and the site.

`layout` computes the positions. `nodes`, `entries`, `logs`, `deleted`, `checks`, `arrows` and `bars` each draw one part
of a picture, and `painting` puts these parts together. `frames` adds the `caption`, the `options` and the `messages`.

A number without a name is a length or a font size that we have chosen by eye. A full picture is 1920 units wide and
1080 units high. Each shape begins with its key and its opacity, so `Text("clock", 1, x, y, ...)` is fully visible.
"""
