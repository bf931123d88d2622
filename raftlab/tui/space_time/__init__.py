"""The debugger's space-time diagram: time runs down, and each node has a vertical line, its lane.

    ▸ 0.158 s   ◆ election          │             ▸ is the current event, ▲ is a cause, and ▼ is an effect.
    ▼ 0.169 s   │⠑⠒⠤⢄⡀              │             △ happened before the current event, and ▽ happened after it.
    ∥ 0.171 s   │    ⠈⠑⠒⠤▸● vote? 1 │             ∥ and ○ are concurrent with the current event.

A row shows one `Moment`: a group of events that happen together. The diagram is readable without colours. A leader's
lane is thick, a candidate's is dashed, and a crashed node's is dotted. A lost message ends in ✕. If the trace lacks one
end of a message, that end is a question mark.

`widget` chooses the rows and the columns. `diagram` draws them on a `page`: first the lanes, then the `arrows`, the
`rows` and the `legend`. `lines` computes the dots of an arrow.
"""

from raftlab.tui.space_time.widget import SpaceTime

__all__ = ["SpaceTime"]
