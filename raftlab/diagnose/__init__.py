"""Find out what went wrong in a cluster, which log lines prove it, and what to do first.

1. `signs` picks the events that matter, called signs. The files in `playbook` say what a system's warnings mean.
2. `history` works out which nodes were leaders, were down or had no leader, and when.
3. `chains` looks for each kind of trouble in `playbook/kinds.yaml`. An effect of other trouble gets no
   report of its own.
4. `outcome` says how each case of trouble ended, and `advice` chooses what to do.
5. `answer` fills in the sentences, and `rendering` writes them as text or Markdown.

The diagnosis reads only events, so a saved trace gives the same answer as its log files.
"""

from __future__ import annotations

from raftlab.diagnose.answer import Diagnosis, diagnose, diagnose_clusters
from raftlab.diagnose.finding import Finding
from raftlab.diagnose.rendering import as_markdown, as_text

__all__ = ["Diagnosis", "Finding", "as_markdown", "as_text", "diagnose", "diagnose_clusters"]
