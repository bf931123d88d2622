"""Read any log that a format file describes. The format file is in `importers/formats`, or comes from the user.

`format_file` reads the YAML. `lines` finds the time and the node of each line. `events` applies the patterns, and
`fields` turns their groups into the fields of an event. docs/patterns.md explains the keys.
"""
