"""Run the test scripts of etcd's raft library on our engine, and compare the states.

`run_script` takes a script's text, and returns a verdict and the events. This package adds the parts of etcd's library
that our engine lacks: the Ready cycle (see `ready`), storage threads and ticks. It also replaces our rules where etcd
behaves differently.
"""

from raftlab.dialect.run import AGREES, DIFFERS, UNSUPPORTED, ScriptOutcome, run_script

__all__ = ["AGREES", "DIFFERS", "UNSUPPORTED", "ScriptOutcome", "run_script"]
