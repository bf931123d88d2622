"""Demonstrate three ways to start etcd from an etcd.conf: as one node, with a list of nodes, and with discovery."""

from __future__ import annotations

from collections.abc import Generator
from contextlib import closing
from http.client import HTTPConnection, HTTPException
from urllib.parse import urlsplit

from raftlab.lab.cluster import EtcdCluster, EtcdNode, wait_for
from raftlab.lab.config_file import open_config
from raftlab.lab.demos.client import Client, expect
from raftlab.lab.endpoint import EtcdError
from raftlab.language import tr


def one_node(cluster: EtcdCluster) -> Generator[str]:
    node = cluster.prepare("n1")
    conf = _write_conf(node, ETCD_INITIAL_CLUSTER=f"n1={node.peer_url}")
    yield tr(
        "This is the `etcd.conf` of n1. raftlab has chosen free ports instead of 2379 and 2380.\n{conf}", conf=conf
    )
    _start(cluster, node)
    Client(cluster).put("x", "1")
    # In etcd 3.5.1, a single node can answer before it has saved an entry. Its next answer comes after this save.
    Client(cluster).put("x", "1")
    yield tr("n1 starts and elects itself. A client writes `x=1`. Next, n1 crashes and restarts. Is `x` still there?")
    cluster.kill(node.name)
    _start(cluster, node)
    expect(Client(cluster).values("x") == ["1"])
    yield tr("Yes, the client reads `x=1`. **n1 found its log in the folder `n1.etcd`.**")


def static(cluster: EtcdCluster) -> Generator[str]:
    n1, n2, n3 = nodes = [cluster.prepare(name) for name in ("n1", "n2", "n3")]
    listed = ",".join(f"{node.name}={node.peer_url}" for node in nodes)
    confs = [_write_conf(node, ETCD_INITIAL_CLUSTER=listed, ETCD_INITIAL_CLUSTER_STATE="new") for node in nodes]
    yield tr(
        "This is the `etcd.conf` of n1. All three nodes have the same list in `ETCD_INITIAL_CLUSTER`.\n{conf}",
        conf=confs[0],
    )
    _start(cluster, n1)
    wait_for(lambda: b"is starting a new election" in n1.log_file.read_bytes())
    yield tr("n1 starts, and tries to get votes. But 1 of 3 nodes is not a majority. Are two nodes enough?")
    _start(cluster, n2)
    Client(cluster).put("x", "1")
    yield tr(
        "Yes. n2 starts, and {leader} becomes the leader. A client writes `x=1`. "
        "If the term is high, this etcd has no PreVote, like etcd 3.4. Then each lost election has raised the term.",
        leader=cluster.wait_for_leader().name,
    )
    _start(cluster, n3)
    wait_for(lambda: n3.endpoint.get("x"))
    yield tr(
        "n3 starts, and gets `x=1` from the leader. **With a list of nodes, the cluster works as soon as a "
        "majority runs.**"
    )


def discovery(cluster: EtcdCluster) -> Generator[str]:
    old = cluster.prepare("old")
    _write_conf(old, ETCD_INITIAL_CLUSTER=f"old={old.peer_url}", ETCD_ENABLE_V2="true")
    _start(cluster, old)
    cluster.wait_until_ready()
    path = "/v2/keys/discovery/demo"
    url = old.endpoint.url + path
    _set_size(f"{url}/_config/size")
    yield tr(
        "The discovery service is another etcd, named `old`. raftlab tells `old` the size of the new "
        "cluster:\n"
        "```\n"
        "curl -X PUT -d value=3 \\\n"
        "  {url}/_config/size\n"
        "```",
        url=url,
    )
    nodes = [cluster.prepare(name) for name in ("n1", "n2", "n3")]
    confs = [_write_conf(node, ETCD_DISCOVERY=url) for node in nodes]
    yield tr(
        "This is the `etcd.conf` of n1. The file has no list of nodes. Can the cluster start with only two "
        "nodes?\n"
        "{conf}",
        conf=confs[0],
    )
    for node in nodes[:2]:
        _start(cluster, node)
    wait_for(lambda: len(old.endpoint.call(path)["node"].get("nodes", ())) == 2)
    yield tr("No. n1 and n2 start, and write their addresses into `old`. Both nodes wait for the third address.")
    _start(cluster, nodes[2])
    cluster.wait_until_ready()
    leader = cluster.wait_for_leader([node.name for node in nodes])
    yield tr(
        "n3 starts. Now the list is complete, and {leader} becomes the leader. Next, `old` crashes.", leader=leader.name
    )
    cluster.kill(old.name)
    Client(cluster).put("x", "1")
    yield tr("A client successfully writes `x=1`. **A cluster needs discovery only for its first start.**")


def _write_conf(node: EtcdNode, **more: str) -> str:
    """Write a node's etcd.conf, and return it as Markdown."""
    settings = {
        "ETCD_NAME": node.name,
        "ETCD_DATA_DIR": node.data_dir.name,
        "ETCD_LISTEN_CLIENT_URLS": node.endpoint.url,
        "ETCD_ADVERTISE_CLIENT_URLS": node.endpoint.url,
        "ETCD_LISTEN_PEER_URLS": node.listen_peer_url,
        "ETCD_INITIAL_ADVERTISE_PEER_URLS": node.peer_url,
        **more,
    }
    # Break long lists into lines that fit on the screen. systemd joins lines that end with a backslash.
    text = "".join(f'{name}="{value}"\n' for name, value in settings.items()).replace(",", ",\\\n")
    node.data_dir.with_suffix(".conf").write_text(text)
    return f"```\n{text}```"


def _start(cluster: EtcdCluster, node: EtcdNode) -> None:
    """Start a node as systemd does: each line of its etcd.conf becomes an environment variable."""
    lines = open_config(str(node.data_dir.with_suffix(".conf"))).lines
    cluster.start(node.name, {line.name: line.value for line in lines})


def _set_size(url: str) -> None:
    parts = urlsplit(url)
    try:
        with closing(HTTPConnection(parts.netloc, timeout=60)) as connection:
            connection.request("PUT", parts.path, "value=3", {"Content-Type": "application/x-www-form-urlencoded"})
            status = connection.getresponse().status
    except (OSError, HTTPException) as error:
        raise EtcdError(tr("{url} doesn't answer: {error}", url=url, error=error)) from None
    if status == 404:
        raise EtcdError(tr("This etcd doesn't have the old v2 interface for discovery. Use etcd 3.4 or 3.5."))
    expect(status == 201)
