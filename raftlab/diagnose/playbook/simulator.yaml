# raftlab's own simulator. It has no machines to repair.
advice:
  other: [{text: "Open the trace with `raftlab debug`, and go to these steps. The view `why` shows their causes."}]
