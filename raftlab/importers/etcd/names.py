"""The names of the nodes, from all files. A node's key is its name, or its id if no file has the name."""

from itertools import count
from typing import Final

from raftlab.core.model import Config
from raftlab.importers.fact import Stream

DEFAULT_ID: Final = "8e9e05c52164694d"
"""Each etcd has this id if it was started or restored with the default peer URL and token."""


class Names:
    """The names so far. Call `key` only after all files are read. `group` is the chosen Raft group, or ""."""

    def __init__(self) -> None:
        self._said: dict[str, str] = {}
        self._urls: dict[str, tuple[str, ...]] = {}
        self._name_at_url: dict[str, str] = {}
        self._keys: dict[str, str] = {}
        self._taken: set[str] = set()
        self.group = ""
        self.settings: dict[tuple[str, str], set[str]] = {}  # the values of a flag, on one node or on all ("")
        self.clusters: dict[str, list[str]] = {}

    def belongs(self, file: str, cluster: str) -> None:
        """Note the cluster id that a file names."""
        if cluster and cluster != "0" and file not in self.clusters.setdefault(cluster, []):
            self.clusters[cluster].append(file)

    def say(self, identifier: str, name: str) -> None:
        """Note the name of an id. The first name stays, unless two ids have it, as after a swap of their disks."""
        if identifier and name and not self.bearer(self._said.get(identifier, "")):
            self._said[identifier] = name

    def bearer(self, name: str) -> str:
        """Return the id with this name, or "" unless there is exactly one."""
        found = [identifier for identifier, said in self._said.items() if said == name]
        return found[0] if len(found) == 1 else ""

    def lives_at(self, identifier: str, urls: tuple[str, ...]) -> None:
        """Note the URLs of an id."""
        if identifier and urls:
            self._urls.setdefault(identifier, urls)

    def urls(self, identifier: str) -> str:
        """Return the first known peer URLs of an id, with commas between them. A URL with a user is left out."""
        return ",".join(it for it in self._urls.get(identifier, ()) if "@" not in it)

    def initial_cluster(self, text: str) -> None:
        """etcd's --initial-cluster: `n1=http://a:1,n2=http://b:1`, a name perhaps with several URLs."""
        for part in text.split(","):
            name, equals, url = part.strip().partition("=")
            if equals and name:
                self._name_at_url.setdefault(url, name)

    def separate(self, stream: Stream) -> None:
        """If a node with another name also has the default id, give this node the id `ID@NAME`."""
        if stream.node != DEFAULT_ID:
            return
        own = [it.args[0] for it in stream.facts if it.form == "process_started" and it.args[0]]
        if own and self._said.get(DEFAULT_ID) not in own:
            stream.node = stream.clock = new = f"{DEFAULT_ID}@{own[0]}"
            self.say(new, own[0])
            for fact in stream.facts:
                fact.node, fact.args = new, tuple(new if it == DEFAULT_ID else it for it in fact.args)

    def key(self, identifier: str) -> str:
        """Return the node's key. If two ids have the same name, the first one that uses it itself gets it.

        Its replacement at the same address is "n3+".
        """
        key = self._keys.get(identifier)
        if key is None:
            name = self._said.get(identifier) or self._name_by_url(identifier)
            is_anothers = identifier not in self._said and name in self._said.values()
            key = identifier if name is None or is_anothers or name in self._taken else name
            if key != name and identifier in self._said and self._name_by_url(identifier) == name:
                key = next(
                    it for number in count(1) if (it := self._said[identifier] + "+" * number) not in self._taken
                )
            self._taken.add(key)
            self._keys[identifier] = key
        return key

    def named(self, config: Config) -> Config:
        """Return a configuration with sorted keys instead of ids."""
        groups = (config.voters, config.outgoing, config.learners, config.learners_next)
        voters, outgoing, learners, learners_next = (tuple(sorted(map(self.key, group))) for group in groups)
        return Config(voters, outgoing, learners, learners_next, config.auto_leave)

    def label(self, identifier: str) -> str:
        """Return the name for a note. Unlike a key, it can be the same for two ids at one address."""
        key = self.key(identifier)
        return key if key != identifier else self._name_by_url(identifier) or key

    def identifiers(self) -> list[str]:
        """Return all ids with a name or a URL."""
        return [*self._said, *(each for each in self._urls if each not in self._said)]

    def identifier(self, word: str) -> str:
        """Return the id for a name. Any other word comes back unchanged."""
        if word in self._said:
            return word
        return next((identifier for identifier, name in self._said.items() if name == word), word)

    def _name_by_url(self, identifier: str) -> str | None:
        found = (self._name_at_url.get(url) for url in self._urls.get(identifier, ()))
        return next((name for name in found if name), None)
