"""The keys of the debugger, in groups. The last line of the screen shows some of them, and `?` lists all.

The action `do('moves.row', 1)` calls `screen.moves.row(1)`.
"""

from __future__ import annotations

from typing import Final

from textual.binding import BindingType

from raftlab.language import tr, tr_as
from raftlab.tui.keys import group, hidden, shown

NEXT_FAULT: Final = "jump('fault', 1)"
NEXT_BROKEN_RULE: Final = "jump('broken', 1)"
_NEXT_COMMIT: Final = "jump('commit', 1)"
_FIND: Final = "do('searches.text')"
_GO_TO: Final = "do('searches.go')"
ONLY_IN_WIDE_WINDOW: Final = (_NEXT_COMMIT, _FIND, _GO_TO)
"""The last line of a narrow window leaves out the keys of these actions."""

STEP_KEYS: Final = (
    shown(
        "right,n",
        "step(1)",
        tr_as("key", "event"),
        tr("one event back or forward (also p and n)"),
        display="← →",
    ),
    hidden("left,p", "step(-1)"),
)
DEBUG_KEYS: list[BindingType] = [
    *group(
        tr_as("key", "step"),
        *STEP_KEYS,
        hidden("up", "do('moves.row', -1)", tr("one row up in the list")),
        hidden("down", "do('moves.row', 1)", tr("one row down in the list")),
        hidden("s,f10", "do('moves.over', 1)", tr("skip the direct effects of this event"), display="s"),
        hidden("S,shift+f10", "do('moves.over', -1)", tr("like `s`, but backward"), display="S"),
        hidden("u,f11", "do('moves.into')", tr("go to the cause of this event"), display="u"),
        hidden("U,shift+f11", "do('moves.out')", tr("undo `u`, or go to the first effect of this event"), display="U"),
        hidden("apostrophe", "do('moves.undo_jump')", tr("undo the last jump"), display="'"),
        hidden("pageup", "do('moves.page', -1)", tr("one page up")),
        hidden("pagedown", "do('moves.page', 1)", tr("one page down")),
        hidden("home", "do('moves.end', -1)", tr("go to the beginning")),
        hidden("end", "do('moves.end', 1)", tr("go to the last event")),
    ),
    *group(
        tr("important events"),
        shown("e", "jump('election', 1)", tr_as("key", "election"), tr("next election")),
        hidden("E", "jump('election', -1)", tr("previous election")),
        shown("c", _NEXT_COMMIT, tr_as("key", "commit"), tr("next commit")),
        hidden("C", "jump('commit', -1)", tr("previous commit")),
        shown("f", NEXT_FAULT, tr_as("key", "fault"), tr("next event that starts or ends a fault")),
        hidden("F", "jump('fault', -1)", tr("previous fault")),
        hidden("N,right_square_bracket", "jump('important', 1)", tr("next important event"), display="N ]"),
        hidden("P,left_square_bracket", "jump('important', -1)", tr("previous important event"), display="P ["),
        hidden("o", "jump('conflict', 1)", tr("next event in which a node deletes or refuses entries")),
        hidden("O", "jump('conflict', -1)", tr("previous event in which a node deletes or refuses entries")),
        shown(
            "i",
            NEXT_BROKEN_RULE,
            tr_as("key", "broken rule"),
            tr("next broken rule (a recording marks each rule only once)"),
        ),
        hidden("I", "jump('broken', -1)", tr("previous broken rule")),
    ),
    *group(
        tr_as("key", "find"),
        shown("slash", _FIND, tr_as("key", "find"), tr("search the events for a text"), display="/"),
        hidden("colon", "do('searches.until')", tr("run until a condition is true, such as term > 3"), display=":"),
        hidden("enter", "do('searches.again', 1)", tr("search again, forward"), display="enter"),
        hidden("backspace", "do('searches.again', -1)", tr("search again, backward")),
        shown("g", _GO_TO, tr("go to"), tr("go to an event number, time or FILE:LINE")),
        hidden("l,ampersand", "only", tr("list only some events: by kind, node, term or text"), display="l &"),
        hidden("h", "filter", tr("hide unimportant events. Press again to hide more")),
    ),
    *group(
        tr_as("key", "see"),
        shown(
            "tab", "do('tabs.turn', 1)", tr_as("key", "view"), tr("next view (narrow window: also the list of events)")
        ),
        hidden("shift+tab", "do('tabs.turn', -1)", tr("previous view, such as `why` or `node`")),
        hidden("t", "do('tabs.diagram')", tr("show the space-time diagram")),
        hidden("1", "do('tabs.number', 1)", tr("choose a diagnosis step or a node (1 is the first)"), display="1-9"),
        *(hidden(f"{number}", f"do('tabs.number', {number})") for number in range(2, 10)),
        hidden("0", "do('tabs.follow_event')", tr("always show the node of the current event")),
        hidden("ctrl+up", "do('tabs.scroll', -3)", tr("scroll the view up")),
        hidden("ctrl+down", "do('tabs.scroll', 3)", tr("scroll the view down")),
    ),
    *group(
        tr_as("key", "run"),
        shown("space", "play", tr_as("key", "play"), tr("play or pause")),
        hidden("plus,equals_sign", "speed(1)", tr("play faster"), display="+"),
        hidden("minus", "speed(-1)", tr("play slower"), display="-"),
        hidden("r,f5", "do('breaks.run', 1)", tr("run to the next breakpoint"), display="r"),
        hidden("R,shift+f5", "do('breaks.run', -1)", tr("run back to the previous breakpoint"), display="R"),
        hidden("b,f9", "do('breaks.ask')", tr("set a breakpoint"), display="b"),
        hidden("B", "do('breaks.all')", tr("list the breakpoints")),
        hidden("escape", "stop", tr("stop playing, searching or filtering"), display="esc"),
    ),
    *group(
        tr("watch and compare"),
        hidden("v", "do('watches.ask')", tr("watch a value, such as len(leaders)")),
        hidden("V", "do('watches.all')", tr("list the watched values")),
        hidden("x", "do('watches.go', 1)", tr("next change of a watched value")),
        hidden("X", "do('watches.go', -1)", tr("previous change of a watched value")),
        hidden("m", "do('moves.mark')", tr("mark this event, to compare it with others")),
        hidden("M", "do('moves.to_mark')", tr("go to the marked event")),
    ),
    *group(
        tr_as("key", "note"),
        hidden("a", "do('notes.ask')", tr("write a note at this event")),
        hidden("k", "do('notes.mark')", tr("set or delete a bookmark at this event")),
        hidden("A", "do('notes.all')", tr("list the notes")),
        hidden("full_stop", "do('notes.go', 1)", tr("next note or bookmark"), display="."),
        hidden("comma", "do('notes.go', -1)", tr("previous note or bookmark"), display=","),
    ),
    *group(
        tr_as("key", "more"),
        hidden("H", "histories", tr("check the answers that clients got")),
        hidden("K", "what_if", tr("repeat the run without this action, such as a crash")),
        hidden("w", "watch", tr("let the cluster continue from here")),
        shown("q", "app.go_back", tr_as("key", "quit"), tr("go back, or leave raftlab")),
    ),
]
