"""All screens use these words and colours, so that the same thing has the same name everywhere.

`describe` makes sentences, `palette` has the colours, and `looks` has the words and symbols for roles. `overview` finds
the leaders and faults of a run. Nothing here draws. The package imports only `core`, and the type `Timeline` from
`trace`.
"""
