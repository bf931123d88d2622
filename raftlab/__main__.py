"""Start the command `raftlab`, also as `python -m raftlab`."""

from __future__ import annotations


def start() -> None:
    """Run the command line. Import it only here, so that Ctrl+C during the imports prints no traceback."""
    try:
        from raftlab.cli import main

        main(prog_name="raftlab")
    except KeyboardInterrupt:
        raise SystemExit(130) from None


if __name__ == "__main__":
    start()
