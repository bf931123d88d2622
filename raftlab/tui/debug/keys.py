"""All keys of the debugger, by what they are for. The foot shows the first that fit, `?` shows all."""

from __future__ import annotations

from typing import TYPE_CHECKING

from raftlab.tui.keys import group, hidden, shown

if TYPE_CHECKING:
    from textual.binding import BindingType

DEBUG_KEYS: list[BindingType] = [
    *group(
        "step",
        shown("right,n", "step(1)", "event", "one event back, one event forward (also p and n)", display="← →"),
        hidden("left,p", "step(-1)"),
        hidden("up", "row(-1)", "one row up in the list"),
        hidden("down", "row(1)", "one row down in the list"),
        hidden("s,f10", "over(1)", "skip the direct effects of this event", display="s"),
        hidden("S,shift+f10", "over(-1)", "go back to the start of a step", display="S"),
        hidden("u,f11", "into", "go to the event that caused this one", display="u"),
        hidden("U,shift+f11", "out", "undo `u`, or go to this event's first effect", display="U"),
        hidden("apostrophe", "return", "undo the last jump", display="'"),
        hidden("pageup", "page(-1)", "one page up"),
        hidden("pagedown", "page(1)", "one page down"),
        hidden("home", "end(-1)", "go to the beginning"),
        hidden("end", "end(1)", "go to the last event"),
    ),
    *group(
        "important events",
        shown("e", "jump('election', 1)", "election", "next election"),
        hidden("E", "jump('election', -1)", "previous election"),
        shown("c", "jump('commit', 1)", "commit", "next commit"),
        hidden("C", "jump('commit', -1)", "previous commit"),
        shown("f", "jump('fault', 1)", "fault", "next start or end of a fault, such as a crash"),
        hidden("F", "jump('fault', -1)", "previous fault"),
        hidden("N,right_square_bracket", "jump('important', 1)", "next important event", display="N ]"),
        hidden("P,left_square_bracket", "jump('important', -1)", "previous important event", display="P ["),
        hidden("o", "jump('conflict', 1)", "next conflict between a log and the leader's log"),
        hidden("O", "jump('conflict', -1)", "previous conflict"),
        hidden("i", "jump('broken', 1)", "next broken rule"),
        hidden("I", "jump('broken', -1)", "previous broken rule"),
    ),
    *group(
        "find",
        shown("slash", "do('searches.text')", "find", "search the events for a text", display="/"),
        hidden("colon", "do('searches.until')", "run until a condition is true, such as n2.term > 3", display=":"),
        hidden("enter", "do('searches.again', 1)", "search again, forward", display="enter"),
        hidden("backspace", "do('searches.again', -1)", "search again, backward"),
        shown("g", "do('searches.go')", "go to", "go to an event by its number or time"),
        hidden("l,ampersand", "only", "list only some events: by kind, node, term or text", display="l &"),
        hidden("h", "filter", "hide unimportant events. Press again to hide more"),
    ),
    *group(
        "see",
        shown("tab", "tab(1)", "view", "next view (in a narrow window: list or picture)"),
        hidden("shift+tab", "tab(-1)", "previous view, such as `why` or `node`"),
        hidden("t", "diagram", "the space-time diagram"),
        hidden("1", "number(1)", "choose a diagnosis step or a node by its number", display="1-9"),
        *(hidden(f"{number}", f"number({number})") for number in range(2, 10)),
        hidden("0", "follow", "always show the node of the current event"),
        hidden("ctrl+up", "scroll(-3)", "scroll the view up"),
        hidden("ctrl+down", "scroll(3)", "scroll the view down"),
    ),
    *group(
        "run",
        shown("space", "play", "play", "play, or stop"),
        hidden("plus,equals_sign", "speed(1)", "play faster", display="+"),
        hidden("minus", "speed(-1)", "play slower", display="-"),
        hidden("r,f5", "do('breaks.run', 1)", "run to the next breakpoint", display="r"),
        hidden("R,shift+f5", "do('breaks.run', -1)", "run back to the previous breakpoint", display="R"),
        hidden("b,f9", "do('breaks.ask')", "set a breakpoint for events or a condition", display="b"),
        hidden("B", "do('breaks.all')", "list the breakpoints"),
        hidden("escape", "stop", "stop playing or searching, or clear the filter", display="esc"),
    ),
    *group(
        "watch and compare",
        hidden("v", "do('watches.ask')", "watch a value, such as n1.commit"),
        hidden("V", "do('watches.all')", "list the watched values"),
        hidden("x", "do('watches.go', 1)", "next change of a watched value"),
        hidden("X", "do('watches.go', -1)", "previous change of a watched value"),
        hidden("m", "mark", "mark this event, to compare it with others"),
        hidden("M", "to_mark", "go to the mark"),
    ),
    *group(
        "note",
        hidden("a", "do('notes.ask')", "write a note at this event"),
        hidden("k", "do('notes.mark')", "set or delete a bookmark at this event"),
        hidden("A", "do('notes.all')", "list the notes"),
        hidden("full_stop", "do('notes.go', 1)", "next note or bookmark", display="."),
        hidden("comma", "do('notes.go', -1)", "previous note or bookmark", display=","),
    ),
    *group(
        "more",
        hidden("H", "histories", "check the answers that clients got"),
        hidden("K", "what_if", "show the same run without this command"),
        hidden("w", "watch", "let the cluster continue from here"),
        shown("q", "app.go_back", "quit", "go back, or leave raftlab"),
    ),
]  # fmt: skip
