"""Deeply nested YAML is a user's mistake, not a crash."""

from __future__ import annotations

import pytest
import yaml

from raftlab.core.errors import ScenarioError
from raftlab.documents import read_scenario


def test_deeply_nested_yaml_is_refused_on_the_site_too(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("raftlab.documents.yaml_reader._LOADER", yaml.SafeLoader)  # The site has only this loader.

    with pytest.raises(ScenarioError, match="400 levels"):
        read_scenario("- " * 2000, "deep", "deep.yaml")
