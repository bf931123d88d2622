"""Play a demonstration in the background, one step at a time, so that a screen never waits for etcd."""

from __future__ import annotations

import threading
from contextlib import closing
from typing import Any

from raftlab.lab.cluster import EtcdCluster
from raftlab.lab.demos import Demo
from raftlab.lab.endpoint import EtcdError


class DemoRun:
    """A demonstration that runs in its own thread.

    `steps` has the texts of the finished steps. `nodes` has the status of each started node, or None if it has crashed.
    """

    def __init__(self, demo: Demo) -> None:
        self.steps: list[str] = []
        self.nodes: dict[str, dict[str, Any] | None] = {}
        self.problem = ""
        self._go_on, self._stopped = threading.Event(), threading.Event()
        self._go_on.set()
        self._thread = threading.Thread(target=self._play, args=(demo,), daemon=True)
        self._thread.start()

    @property
    def is_over(self) -> bool:
        """Return whether the demonstration has ended, and its cluster has stopped."""
        return not self._thread.is_alive()

    @property
    def is_busy(self) -> bool:
        """Return whether a step is running."""
        return self._go_on.is_set() and not self.is_over

    def next(self) -> None:
        """Start the next step, if none is running."""
        self._go_on.set()

    def stop(self) -> None:
        """Stop the demonstration and its cluster when the current step is finished."""
        self._stopped.set()

    def _play(self, demo: Demo) -> None:
        try:
            with demo.cluster() as cluster, closing(demo.steps(cluster)) as steps:
                threading.Thread(target=self._poll, args=(cluster,), daemon=True).start()
                for step in steps:
                    self._go_on.clear()
                    self.steps.append(step)
                    while not self._go_on.wait(0.1):
                        if self._stopped.is_set():
                            return
        except (EtcdError, OSError) as error:
            self.problem = str(error)
        finally:
            self.stop()

    def _poll(self, cluster: EtcdCluster) -> None:
        while not self._stopped.wait(0.15):
            started = [node for node in cluster.nodes.values() if node.process]
            self.nodes = {it.name: (it.endpoint.status(0.5) or {}) if it.running else None for it in started}
