"""The site has only PyYAML's parser in Python. It refuses some texts that the parser in C accepts, such as `[Why?]`."""

import yaml

from raftlab.content import data_path


def test_the_parser_of_the_site_reads_all_lessons_and_scenarios() -> None:
    for path in data_path("lessons").rglob("*.yaml"):
        with path.open("rb") as file:
            assert yaml.compose(file, yaml.SafeLoader)
