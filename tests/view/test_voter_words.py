"""The words for counts of voters."""

from __future__ import annotations

from raftlab.core.model import Config
from raftlab.view.voter_words import count_words, need_words


def test_each_list_of_a_joint_configuration_has_its_own_majority() -> None:
    config = Config(voters=("n1", "n2", "n3", "n4", "n5"), outgoing=("n1", "n2", "n3"))

    assert need_words(config) == "2 of 3 old and 3 of 5 new"
    assert count_words(config, ("n1", "n4")) == "1 of 3 old and 2 of 5 new"
