"""Run raftlab's command line in the test's own process."""

from click.testing import CliRunner, Result

from raftlab.cli import main


def raftlab(*arguments: str, code: int = 0, stdin: str | None = None) -> Result:
    """Run a command, and check that it ends with the exit code `code`."""
    result = CliRunner().invoke(main, arguments, input=stdin)
    assert result.exit_code == code, result.output
    return result
