"""Find the names of the nodes in all files. A node's key in the trace is its name, or else its id."""

import re
from itertools import count, permutations
from typing import Final

from raftlab.core.etcd_flags import DEFAULT_PEER_URL
from raftlab.core.model import Config
from raftlab.importers.fact import Stream

DEFAULT_ID: Final = "8e9e05c52164694d"
"""An etcd node has this id if it was started or restored with the default peer URL and token."""
ANOTHER: Final = "another"
"""A file counts as part of this cluster if it shows that nodes of two clusters talk to each other."""

_UNMATCHED: Final = re.compile(r"no match found for existing member \((\w+),")
_LISTED: Final = re.compile(r"ID:(\w+) RaftAttributes:\{[^{}]*\} Attributes:\{Name:(\S*) ")
_BUSY: Final = re.compile(r"listen tcp (\S+): bind: address already in use")
_CONNECTS: Final = "peer became active"  # not translated
_PROBE_FAILS: Final = ("health check for peer", "prober detected unhealthy status")  # not translated
_CONNECTION_NEWS: Final = (_CONNECTS, *_PROBE_FAILS, "failed to reach the peer")  # not translated


class Names:
    """Collects the ids, names and URLs of the nodes. Call `key` only after all files are read."""

    def __init__(self) -> None:
        self._names: dict[str, str] = {}
        self._urls: dict[str, tuple[str, ...]] = {}
        self._name_at_url: dict[str, str] = {}
        self._keys: dict[str, str] = {}
        self._taken: set[str] = set()
        self.renewed: set[str] = set()  # In one file, a process with another id had the same `--name` before these ids.
        self.group = ""  # the chosen channel of Hyperledger Fabric
        self.settings: dict[tuple[str, str], set[str]] = {}  # by (flag, node), where the node "" means all nodes
        self.client_urls: dict[str, set[str]] = {}  # by the `--name` of the process
        self.advertised: dict[int, set[str]] = {}  # the own peer URLs in the file with each number
        self.clusters: dict[str, list[str]] = {}  # the files of each cluster id
        self.mentions: dict[str, list[str]] = {}  # the cluster ids that each file mentions after a start

    def set_cluster(self, file: str, cluster: str) -> None:
        """Record that a file belongs to the cluster with this id."""
        if cluster and cluster != "0" and file not in self.clusters.setdefault(cluster, []):
            self.clusters[cluster].append(file)

    def files_apart(self, files: list[str]) -> set[tuple[int, int]]:
        """Return the numbers of each two files that name cluster ids, but have no id in common.

        A node that starts without data can get its old id, and win the same term again in a new cluster.
        So the lines of such files can seem to be cause and effect.
        """
        ids = [{it for it, inside in self.clusters.items() if file in inside} - {ANOTHER} for file in files]
        known = [(number, it) for number, it in enumerate(ids) if it]
        return {(one, other) for (one, own), (other, others) in permutations(known, 2) if own.isdisjoint(others)}

    def mention_cluster(self, file: str, cluster: str) -> None:
        """Record a cluster id that counts only if the file shows no start."""
        if cluster:
            self.mentions.setdefault(file, []).append(cluster)

    def set_name(self, identifier: str, name: str) -> None:
        """Record the name of an id. Replace an old name only if another id also has it, as after a disk swap."""
        if identifier and name and not self.only_id_named(self._names.get(identifier, "")):
            self._names[identifier] = name

    def move(self, name: str, wrong: str, right: str) -> None:
        """Record that a name belongs to the id `right`, although a process with this name logged the id `wrong`."""
        if self._names.get(wrong) == name:
            del self._names[wrong]
        self.set_name(right, name)

    def put_last(self, identifier: str) -> None:
        """Record that this id is newer than the other ids with its name.

        For example, if two ids have the name n4, `key` returns "n4" for the older id and "n4+" for the newer one.
        """
        if identifier in self._names:
            self._names[identifier] = self._names.pop(identifier)

    def only_id_named(self, name: str) -> str:
        """Return the id of the node with this name. Return "" if no node or several nodes have the name."""
        found = [identifier for identifier, its_name in self._names.items() if its_name == name]
        return found[0] if len(found) == 1 else ""

    def set_urls(self, identifier: str, urls: tuple[str, ...]) -> None:
        """Record the peer URLs of an id, unless it already has some."""
        if identifier and urls:
            self._urls.setdefault(identifier, urls)

    def urls(self, identifier: str) -> str:
        """Return the peer URLs of an id, with commas between them. Leave out URLs that contain a user name."""
        return ",".join(it for it in self._urls.get(identifier, ()) if "@" not in it)

    def initial_cluster(self, text: str) -> None:
        """Record which name belongs to each URL in `--initial-cluster`, such as `n1=http://a:1,n2=http://b:1`."""
        for part in text.split(","):
            name, equals, url = part.strip().partition("=")
            if equals and name:
                self._name_at_url.setdefault(url, name)

    def separate(self, stream: Stream) -> None:
        """If two nodes with different names both have etcd's default id, change the second node's id to `ID@NAME`."""
        if stream.node != DEFAULT_ID:
            return
        own = [name for name in stream.started_names() if name]
        if own and self._names.get(DEFAULT_ID) not in own:
            new = f"{DEFAULT_ID}@{own[0]}"
            stream.give_to(new)
            self.set_name(new, own[0])
            for fact in stream.facts:
                fact.args = tuple(new if it == DEFAULT_ID else it for it in fact.args)

    def find_added_id(self, stream: Stream) -> None:
        """If a new node can't join because of a wrong peer URL, give its stream the id that `member add` made.

        Such a node never logs its id. But its error lists all nodes, and only the added node has no name yet.
        """
        name = next(iter(stream.started_names()), "")
        error = next((it.text for it in stream.facts if it.form == "fatal"), "")
        listed = dict(_LISTED.findall(error))
        added = [it for it, its_name in listed.items() if not its_name and it not in self._names]
        is_new = name and not stream.node and name not in (*listed.values(), *self._names.values())
        if is_new and len(added) == 1 and added == _UNMATCHED.findall(error):
            stream.give_to(added[0])
            self.set_name(stream.node, name)

    def find_blocked_id(self, stream: Stream, streams: list[Stream]) -> None:
        """If a node can't open its peer port before it logs an id, give its stream the id that has this address.

        The process at this port could be the node itself. So the others must fail to reach it, and never succeed.
        """
        last = next((it for it in reversed(stream.facts) if it.form != "process_ended"), None)
        if stream.node or not last or last.form != "fatal":
            return
        busy = _BUSY.search(last.text)
        found = [it for it, urls in self._urls.items() if busy and any(url.endswith(f"//{busy[1]}") for url in urls)]
        if len(found) != 1 or any(it.node == found[0] for it in streams):
            return
        notes = [it for other in streams for it in other.facts if it.form == "note" and found[0] in it.text]
        fails = any(
            it.at_us > last.at_us and it.text.removeprefix("warning: ").startswith(_PROBE_FAILS) for it in notes
        )
        if fails and not any(it.text.startswith(_CONNECTS) for it in notes):
            stream.give_to(found[0])
            name = next((it.args[0] for it in stream.facts if it.form == "process_ended" and it.args), "")
            if name not in self._names.values():
                self.set_name(stream.node, name)

    def find_id_by_url(self, stream: Stream, streams: list[Stream]) -> None:
        """If a node's start fails before it logs an id, give its stream the only id that has its peer URL.

        Another process could have this id. So the last news of the other nodes must be that they can't reach it.
        """
        own = set() if stream.node else set(stream.started_names())
        if len(own) != 1 or not any(it.form == "fatal" for it in stream.facts):
            return
        name, urls = own.pop(), self.advertised.get(stream.facts[0].source, set()) - {DEFAULT_PEER_URL}
        found = [it for it in self._urls if {self.urls(it)} == urls]
        if len(found) != 1 or any(it.node == found[0] for it in streams):
            return
        if any((it == found[0]) != (its_name == name) for it, its_name in self._names.items()):
            return  # The id has another name, or the name has another id.
        notes = (it for other in streams for it in other.facts if it.form == "note" and found[0] in it.text)
        news = (it for it in notes if it.text.removeprefix("warning: ").startswith(_CONNECTION_NEWS))
        last = max(news, key=lambda it: it.at_us, default=None)
        if last and not last.text.startswith(_CONNECTS):
            stream.give_to(found[0])
            self.set_name(stream.node, name)

    def key(self, identifier: str) -> str:
        """Return the unique name of the node in the trace, or else its id.

        If "n3" is replaced by a new node that has the same name, and the same address or file, the new node is "n3+".
        """
        key = self._keys.get(identifier)
        if key is None:
            key = self._keys[identifier] = self._new_key(identifier)
            self._taken.add(key)
        return key

    def _new_key(self, identifier: str) -> str:
        logged, of_url = self._names.get(identifier), self._name_by_url(identifier)
        is_url_name_free = of_url is not None and of_url not in self._names.values()
        name = logged
        # Two ids can have the same logged name, if a node was started with a copy of another node's data.
        if is_url_name_free and not (logged and self.only_id_named(logged)):
            name = of_url
        if name and name not in self._taken:
            return name
        if logged and (name == of_url or identifier in self.renewed):
            return next(it for number in count(1) if (it := logged + "+" * number) not in self._taken)
        return identifier

    def named(self, config: Config) -> Config:
        """Return the configuration with sorted node names in place of the ids."""
        groups = (config.voters, config.outgoing, config.learners, config.learners_next)
        voters, outgoing, learners, learners_next = (tuple(sorted(map(self.key, group))) for group in groups)
        return Config(voters, outgoing, learners, learners_next, config.auto_leave)

    def label(self, identifier: str) -> str:
        """Return the node's name for a note. Two ids with the same address can share this name, but never a `key`."""
        key = self.key(identifier)
        return key if key != identifier else self._name_by_url(identifier) or key

    def identifiers(self) -> list[str]:
        """Return all ids with a name or a URL."""
        return [*self._names, *(each for each in self._urls if each not in self._names)]

    def unique_ids(self) -> tuple[str, ...]:
        """Return the ids that the files mention. Leave out the default id, because many clusters share it."""
        return tuple(sorted(it for it in {*self._keys, *self.identifiers()} if DEFAULT_ID not in it))

    def identifier(self, word: str) -> str:
        """Return the id for a word that is an id or a name. If no node has this name, return `word`."""
        if word in self._names:
            return word
        return next((identifier for identifier, name in self._names.items() if name == word), word)

    def _name_by_url(self, identifier: str) -> str | None:
        found = (self._name_at_url.get(url) for url in self._urls.get(identifier, ()))
        return next((name for name in found if name), None)
