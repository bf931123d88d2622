"""Find the cluster's state at the end of the files. `ending_words` puts this state into words."""

from raftlab.diagnose.ending.state import Ending, state_at_the_end

__all__ = ["Ending", "state_at_the_end"]
