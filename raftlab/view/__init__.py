"""All screens use these words, so that the same thing has the same name everywhere.

`describe` makes sentences, and `looks` has the words and symbols for roles. `overview` finds the leaders and faults of
a run. `palette` has the colours for the terminal and for SVG diagrams. The picture has its own colours, in `scene`.
Nothing here draws. The package imports only `core`, `language`, and the types `Timeline` and `TraceHeader` of `trace`.
"""
