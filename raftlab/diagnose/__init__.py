"""Find out what went wrong in a cluster, which log lines prove it, and what to do first.

1. `signs` picks the events that matter, called signs. The files in `playbook` say what a system's warnings mean.
2. `inference` works out which nodes were leaders, were down or had no leader. `history` looks up all these signs.
3. `cases` looks for each kind of trouble in `playbook/kinds.yaml`. `conditions` checks each case, and
   stores its details. An effect of other trouble gets no report of its own.
4. `outcome` says how each case ended, and `ending` finds the cluster's state at the end of the files.
   `evidence` keeps these results together.
5. `case_words` fills the `values` into the playbook's sentences, `advice` chooses what to do, and `additions` adds
   related events.
6. `outcome_words`, `ending_words`, `gap_words`, `remarks` and `no_findings` write the other sentences.
7. `answer` puts the parts together, and `rendering` writes them as text or Markdown.

`windows` says how near in time two related events must be. `periods` prepares the picture with a time axis.
The diagnosis reads only events, so a saved trace gives the same answer as its log files.
"""

from __future__ import annotations

from raftlab.diagnose.answer import diagnose, diagnose_clusters
from raftlab.diagnose.finding import Diagnosis, Finding
from raftlab.diagnose.rendering import as_markdown, as_text

__all__ = ["Diagnosis", "Finding", "as_markdown", "as_text", "diagnose", "diagnose_clusters"]
