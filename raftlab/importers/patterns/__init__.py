"""The one reader for all logs that a format file describes: ours in `importers/formats`, or a user's own.

`format_file` reads the YAML. `lines` finds the time and the node of each line. `events` applies the patterns, and
`fields` turns their groups into the fields of an event. docs/patterns.md explains the keys.
"""
