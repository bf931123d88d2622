"""Put the client URLs from the log files into the commands of a diagnosis, so that the user can run them at once."""

from __future__ import annotations

import re
from collections.abc import Collection, Sequence
from typing import Final

from msgspec.structs import replace

from raftlab.diagnose.advice.commands import EACH_NODE, RUNNING_NODE
from raftlab.diagnose.filling import fill
from raftlab.diagnose.finding import Finding
from raftlab.diagnose.playbook import kinds_with
from raftlab.language import tr

_HARMLESS: Final = re.compile(r"https?://(?!0\.0\.0\.0)[\w.-]+:\d+", re.ASCII)
"""Users copy commands into a shell. So a URL from a log file must contain no special characters."""
_LOOPBACK: Final = re.compile(r"//(localhost:|127\.)")


def usable_urls(logged: dict[str, str], nodes: Collection[str]) -> dict[str, str]:
    """Return the first client URL of each of these nodes, if a command can use it. `logged` has all client URLs."""
    firsts = {node: logged.get(node, "").partition(",")[0] for node in sorted(nodes)}
    # If all nodes log `localhost:2379`, this URL names no particular node.
    urls = {node: it for node, it in firsts.items() if _HARMLESS.fullmatch(it) and [*firsts.values()].count(it) < 2}
    if all(map(_LOOPBACK.search, firsts.values())):
        return urls
    return {node: it for node, it in urls.items() if not _LOOPBACK.search(it)}  # It works only on one machine.


class ClientUrls:
    """Replaces the placeholders RUNNING_NODE and EACH_NODE, and the sentences that explain them.

    `logged` has each node's client URLs. `running` has the nodes that can get our commands, the best one first.
    If raftlab isn't sure about a URL, the placeholder stays.
    """

    def __init__(
        self, logged: dict[str, str], nodes: Collection[str], running: Sequence[str], findings: Sequence[Finding]
    ) -> None:
        urls, self._replacements = usable_urls(logged, nodes), dict[str, str]()
        self._has_tls = bool(logged) and all(it.startswith("https:") for it in logged.values())
        if len(urls) == len(nodes) > 1:
            self._replacements[EACH_NODE] = fill(
                tr("The URLs after `--endpoints` belong to {nodes}. They come from the log files."), {"nodes": [*urls]}
            )
            self._replacements["EACH_NODE"] = ",".join(urls.values())
        if any(it.kind in kinds_with("data-can-differ") for it in findings):
            return
        troubled = {node for it in findings if it.kind not in kinds_with("spares-the-node") for node in it.nodes}
        if node := next((it for it in running if it in urls and it not in troubled), None):
            note = tr("The log files name `{url}` as {node}'s client URL.")
            self._replacements[RUNNING_NODE] = fill(note, {"url": urls[node], "node": node})
            self._replacements["RUNNING_NODE"] = urls[node]

    def in_text(self, text: str) -> str:
        """Return a command or a sentence with the known URLs."""
        for old, new in self._replacements.items():
            text = text.replace(old, new)
        return text.replace("http://HOST:", "https://HOST:") if self._has_tls else text

    def in_finding(self, finding: Finding) -> Finding:
        """Return the finding with the known URLs in its advice."""
        new = (replace(it, command=self.in_text(it.command), reason=self.in_text(it.reason)) for it in finding.do_first)
        return replace(finding, do_first=tuple(new))
