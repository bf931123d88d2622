"""Find out what went wrong in a cluster, which log lines prove it, and what to do first.

1. `signs` picks the events that matter, called signs. The files in `playbook` say what a system's warnings mean.
2. `history` works out which nodes were leaders, were down or had no leader, and when.
3. `cases` looks for each kind of trouble in `playbook/kinds.yaml`. An effect of other trouble gets no
   report of its own.
4. `outcome` says how each case of trouble ended, and `advice` chooses what to do.
5. `ending` finds the cluster's state at the end of the files. `evidence` keeps these results together.
6. `case_words` fills in the playbook's sentences with `case_values`, and `additions` adds related events.
   `ending_words`, `remarks` and `no_findings` write the other sentences.
7. `answer` puts the parts together, and `rendering` writes them as text or Markdown.

The diagnosis reads only events, so a saved trace gives the same answer as its log files.
"""

from __future__ import annotations

from raftlab.diagnose.answer import diagnose, diagnose_clusters
from raftlab.diagnose.finding import Diagnosis, Finding
from raftlab.diagnose.rendering import as_markdown, as_text

__all__ = ["Diagnosis", "Finding", "as_markdown", "as_text", "diagnose", "diagnose_clusters"]
