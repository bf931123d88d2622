"""Write small recordings by hand."""

import json

ELECTED = "a term=1 role=candidate vote=a; b term=1 vote=a; a role=leader"
STORED = f"{ELECTED}; a log=1; b log=1"
SECOND = f"{STORED}; b term=2 role=candidate vote=b; c term=2 vote=b; b role=leader"
NEEDS_SNAPSHOT = f"{SECOND}; a log=111; b log=12; c log=12; b commit=2; a term=2 role=follower vote=none"
KEPT_AFTER_SNAPSHOT = f"{NEEDS_SNAPSHOT}; a first=3 before=2 commit=2"
DOUBLE_VOTE = "a term=1 role=candidate vote=a; b term=1 role=candidate vote=b; a role=follower vote=b"
EMPTY = "boot=5 term=0 role=follower vote=none log="
AGAIN = f"a {EMPTY}; b {EMPTY}; c {EMPTY}"
UNREST = ";".join(
    f"{new} term={term} role=candidate vote={new} ms=300; {old} term={term} role=follower vote={new} ms=1;"
    f"{new} role=leader"
    for term, (new, old) in enumerate(["ab", "ba"] * 3, 1)
)


def recording(changes, names="abc"):
    """Return a line for each node in `names`, and then one for each change. `log=112` lists terms.

    The lines are 10 ms apart, or as many as `ms` says.
    """
    nodes = {it: {"node": it, "term": 0, "role": "follower", "commit": 0, "log": ""} for it in names}
    lines, ms = [], 0
    for change in (*names, *changes.split(";")):
        name, *fields = change.split()
        state = nodes[name]
        for key, value in (it.split("=") for it in fields):
            state[key] = value if key in ("role", "vote", "log", "command") else json.loads(value)
        ms += state.pop("ms", 10)
        log = [[index, int(term), state.get("command", "x")] for index, term in enumerate(state["log"], 1)]
        lines.append(json.dumps({"t": ms / 1000, "n": len(lines) + 1, "last": len(log), **state, "log": log}) + "\n")
    return "".join(lines)
