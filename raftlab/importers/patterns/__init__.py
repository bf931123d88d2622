"""Read any log that a format file describes. The format file is in `importers/formats`, or comes from the user.

`format_file` reads the YAML, and docs/patterns.md explains its keys. Then `reader` runs four steps:

1. `lines` finds the time and the node of each line.
2. `plans` applies the patterns to each line. `fields` turns their groups into the fields of an event.
3. `pairing` finds the two lines about each message. With them, we can correct the clocks and sort the lines.
4. `events` emits the planned events in this order.
"""
