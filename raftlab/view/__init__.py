"""All screens use these words and colours, so that the same thing has the same name everywhere.

`describe` makes sentences, `palette` has the colours, `looks` has the words and signs for roles, and `overview`
the terms. Nothing here draws. The package imports only `core`, and the type `Timeline` from `trace`.
"""
