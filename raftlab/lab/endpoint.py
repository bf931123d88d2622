"""Send HTTP requests to one etcd node. They go only to the given address, without redirects or web proxies."""

from __future__ import annotations

import base64
import http.client
import json
import ssl
from contextlib import closing
from dataclasses import dataclass
from typing import Any
from urllib.parse import urlsplit

from raftlab.core.errors import CommandError
from raftlab.language import tr


class EtcdError(CommandError):
    """etcd didn't start, didn't answer, or refused a request."""


def encode(text: str) -> str:
    """Return a key or a value in Base64, as etcd's JSON API needs it."""
    return base64.b64encode(text.encode()).decode()


@dataclass(frozen=True)
class Endpoint:
    """A node's address for its clients. If a request fails, all methods except `status` raise EtcdError."""

    url: str
    tls: ssl.SSLContext | None = None

    def fetch(self, path: str, body: dict[str, Any] | None = None, timeout_s: float = 10) -> tuple[int, bytes]:
        """Return the HTTP status and the answer. With a body, the request is a POST."""
        try:
            url = urlsplit(self.url)
            connection = (
                http.client.HTTPSConnection(url.netloc, timeout=timeout_s, context=self.tls)
                if url.scheme == "https"
                else http.client.HTTPConnection(url.netloc, timeout=timeout_s)
            )
            with closing(connection):
                connection.request("GET" if body is None else "POST", path, None if body is None else json.dumps(body))
                response = connection.getresponse()
                return response.status, response.read()
        except (OSError, ValueError, http.client.HTTPException) as error:
            raise EtcdError(tr("{url} doesn't answer: {error}", url=self.url, error=error)) from None

    def call(self, path: str, body: dict[str, Any] | None = None, timeout_s: float = 10) -> dict[str, Any]:
        """Return the JSON answer. With a body, the request is a POST."""
        status, data = self.fetch(path, body, timeout_s)
        try:
            answer = dict(json.loads(data))
        except ValueError, TypeError:
            raise EtcdError(
                tr(
                    "{url}{path} doesn't answer like etcd (HTTP status {status}).",
                    url=self.url,
                    path=path,
                    status=status,
                )
            ) from None
        if status != 200:
            raise EtcdError(str(answer.get("message", answer)))
        return answer

    def status(self, timeout_s: float = 2) -> dict[str, Any] | None:
        """Return the node's Raft status (term, vote, commit and more), or None if the request fails."""
        try:
            return self.call("/debug/vars", timeout_s=timeout_s).get("raft.status")
        except EtcdError:
            return None

    def put(self, key: str, value: str, timeout_s: float = 10) -> None:
        """Write a key."""
        self.call("/v3/kv/put", {"key": encode(key), "value": encode(value)}, timeout_s)

    def get(self, key: str, *, serializable: bool = False, timeout_s: float = 10) -> str | None:
        """Return the value of a key, or None if there is no such key."""
        found = self.call("/v3/kv/range", {"key": encode(key), "serializable": serializable}, timeout_s).get("kvs")
        return base64.b64decode(found[0].get("value", "")).decode(errors="replace") if found else None
