"""Says what went wrong in a cluster, which lines prove it, and what to do first.

1. `signs` picks the events that matter. The files in `playbook` say what a system's warnings mean.
2. `history` works out who led, who was down, and who had no leader.
3. `chains` tries each kind of trouble in `playbook/kinds.yaml`, with its `conditions`. A cause hides its effects.
4. `answer` fills in the sentences, and `rendering` writes them as text or Markdown.

Only events are read, so a saved trace gives the same answer as its log files.
"""

from __future__ import annotations

from raftlab.diagnose.answer import Diagnosis, Finding, diagnose, diagnose_clusters
from raftlab.diagnose.rendering import as_markdown, as_text

__all__ = ["Diagnosis", "Finding", "as_markdown", "as_text", "diagnose", "diagnose_clusters"]
