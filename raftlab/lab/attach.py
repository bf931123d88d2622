"""Poll an etcd cluster that raftlab didn't start. This module only reads /debug/vars and the list of nodes."""

from __future__ import annotations

import json
import ssl
import time
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from threading import Event, Thread
from typing import Any, Final, Self

import msgspec

from raftlab.lab.endpoint import Endpoint, EtcdError
from raftlab.lab.processes import Processes
from raftlab.language import tr

POLL_S: Final = 0.5


def read_endpoints(text: str, cacert: str | None, cert: str | None, key: str | None) -> list[Endpoint]:
    """Parse the value of `--endpoints`, and return an `Endpoint` for each URL. Raise EtcdError for a mistake."""
    tls, scheme = tls_context(cacert, cert, key), "https" if cacert or cert else "http"
    urls = [url.rstrip("/") if "://" in url else f"{scheme}://{url}" for url in text.replace(",", " ").split()]
    if not urls:
        raise EtcdError(tr("--endpoints has no address. Name at least one node, such as `--endpoints 10.0.0.1:2379`."))
    return [Endpoint(url, tls) for url in dict.fromkeys(urls)]


def tls_context(cacert: str | None, cert: str | None, key: str | None) -> ssl.SSLContext:
    """Return a TLS context for these certificate files, or raise EtcdError."""
    if key and not cert:
        raise EtcdError(tr("--key needs a certificate. Add `--cert FILE`."))
    try:
        context = ssl.create_default_context(cafile=cacert)
        if cert:
            context.load_cert_chain(cert, key)
    except OSError as error:
        raise EtcdError(
            tr(
                "raftlab can't use these certificates ({error}). Check that the files exist and are PEM files. "
                "--key must match --cert.",
                error=error,
            )
        ) from None
    return context


class _Status(msgspec.Struct):
    id: str


class Attached:
    """Polls each node during a `with` block, and appends each change of its status to `file`.

    `unseen` has a warning for each node that doesn't answer at the start, or that is missing in the endpoints.
    """

    def __init__(self, endpoints: Sequence[Endpoint]) -> None:
        self.unseen: list[str] = []
        self._endpoints = endpoints
        self._ids: dict[str, str] = {}  # The key is a node's URL.
        self._names: dict[str, str] = {}  # The key is a node's id.
        self._closed = Event()
        self._threads: list[Thread] = []

    def __enter__(self) -> Self:
        with ThreadPoolExecutor() as pool:
            polls = list(pool.map(self._first_poll, self._endpoints))
        self.unseen = [poll["error"] for poll in polls if "error" in poll]
        if len(self.unseen) == len(polls):
            advice = tr("Check the addresses. If the cluster uses TLS, also check --cacert, --cert and --key.")
            raise EtcdError("\n".join([*self.unseen, advice]))
        asked = {self._ids.get(it.url) for it in self._endpoints}
        self.unseen += [
            tr("raftlab doesn't watch {name}. Add this node's address to --endpoints.", name=name)
            for identifier, name in self._names.items()
            if identifier not in asked
        ]
        self._processes = Processes()  # `Processes` deletes its temporary folder even after `kill -9`.
        self.file = self._processes.folder / "polls.jsonl"
        for endpoint, poll in zip(self._endpoints, polls, strict=True):
            self._write(endpoint, poll)
            self._threads.append(Thread(target=self._keep_polling, args=(endpoint, poll), daemon=True))
            self._threads[-1].start()
        return self

    def __exit__(self, *_: object) -> None:
        self._closed.set()
        for thread in self._threads:
            thread.join()
        self._processes.close()

    def _first_poll(self, endpoint: Endpoint) -> dict[str, Any]:
        with suppress(EtcdError, KeyError, TypeError, ValueError):  # If this fails, we show ids instead of names.
            for member in endpoint.call("/v3/cluster/member/list", {}, timeout_s=3)["members"]:
                identifier = f"{int(member['ID']):x}"
                self._names[identifier] = member.get("name", identifier)
                for url in member.get("clientURLs", ()):
                    self._ids.setdefault(url, identifier)
        return self._poll(endpoint)

    def _poll(self, endpoint: Endpoint) -> dict[str, Any]:
        try:
            status = endpoint.call("/debug/vars", timeout_s=3).get("raft.status")
            self._ids[endpoint.url] = msgspec.convert(status, _Status).id
        except EtcdError as error:
            return {"error": str(error)}
        except msgspec.ValidationError:
            return {
                "error": tr(
                    "{url} doesn't show its Raft state: the page `/debug/vars` has no `raft.status`.", url=endpoint.url
                )
            }
        return {"raft": status}

    def _keep_polling(self, endpoint: Endpoint, before: dict[str, Any]) -> None:
        while not self._closed.wait(POLL_S):
            if (poll := self._poll(endpoint)) != before:
                self._write(endpoint, before := poll)

    def _write(self, endpoint: Endpoint, poll: dict[str, Any]) -> None:
        if identifier := self._ids.get(endpoint.url):
            line = {"t": time.time(), "id": identifier, "n": self._names.get(identifier, ""), **poll}
            if "error" in poll:
                line["error"] = poll["error"].rpartition(": ")[2]  # Drop the URL: the event names the node.
            with self.file.open("ab", buffering=0) as file:
                file.write(json.dumps(line).encode() + b"\n")
