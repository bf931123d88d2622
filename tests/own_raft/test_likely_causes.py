"""The advice names the likely cause first, and says only what the recording shows."""

import pytest
from click.testing import CliRunner

from raftlab.cli import main
from tests.own_raft.lines import recording


@pytest.fixture
def path(tmp_path):
    return tmp_path / "run.jsonl"


def output(command, path, changes):
    path.write_text(recording(changes))
    return CliRunner().invoke(main, [command, str(path)]).stdout


def said(path, changes, command="check"):
    return " ".join(output(command, path, changes).split())


def in_terms(count, changes):
    """Repeat the changes in the terms 1 to `count`. `{0}` is the term."""
    return ";".join(changes.format(term) for term in range(1, count + 1))


def starts(node, ms):
    return f"{node} term={{0}} role=candidate vote={node} ms={ms}"


def test_the_first_term_counts_for_equal_timeouts(path):
    assert "In 9 terms in a row" in said(path, in_terms(9, f"{starts('a', 200)}; {starts('b', 1)}"))
