# raftlab's own simulator. It has no machines to repair.
advice:
  other: [{text: 'Open the trace with `raftlab debug`, and go to each step. The tab "why" shows the causes of the step.'}]
