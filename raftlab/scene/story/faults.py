"""What is done to the cluster: crashes, restarts, cuts, slow links and disks. All that happens at one time is one
beat."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any, Final

from raftlab.core import events as e
from raftlab.core.log import UNKNOWN
from raftlab.core.model import LEADER
from raftlab.core.times import format_span
from raftlab.scene.reach import config_of, members, reached, runs, sides, weakest
from raftlab.scene.story.words import listed, one_or_more
from raftlab.view.quorum import configuration, count_words, is_quorum, majority, voters_of

if TYPE_CHECKING:
    from raftlab.core.model import Cluster, Config, Role
    from raftlab.core.settings import LinkModel
    from raftlab.scene.story.walk import Walk

_DONE_TO_NODES: Final = (
    (e.NodeCrashed, "crashes", "crash"),
    (e.NodePaused, "pauses", "pause"),
    (e.NodeRemoved, "is switched off", "are switched off"),
    (e.NodeRestarted, "restarts", "restart"),
    (e.NodeResumed, "runs again", "run again"),
)
_FIRST_START: Final[dict[type[e.Event], tuple[str, str]]] = {
    e.NodeCrashed: ("has not started yet", "have not started yet"),
    e.NodeRestarted: ("starts", "start"),
}
_BACK: Final = (e.NodeRestarted, e.NodeResumed)
_SETTINGS: Final = {"pre_vote": "PreVote", "check_quorum": "CheckQuorum"}


class Faults:
    """Collects the deeds of one moment, and notes them when the next moment comes."""

    def __init__(self, walk: Walk) -> None:
        self.walk = walk
        self._now: list[tuple[e.Event, Role | None]] = []
        self._first = self._last = 0
        self._config = configuration(walk.cluster)
        self._unstarted = {name for name, node in walk.cluster.nodes.items() if node.never_ran}
        kinds = (*(kind for kind, _, _ in _DONE_TO_NODES), e.ClockChanged, e.DiskChanged)
        self.handlers: dict[type[e.Event], Any] = {
            **dict.fromkeys(kinds, self.collect),
            e.ParameterSet: self.parameter,
            e.LinkChanged: self.link,
            e.NodeJoined: lambda event: self.finish(),
        }

    def collect(self, event: e.Event) -> None:
        """Keep a deed until its moment is over."""
        if not self._now:
            self._first, self._config = self.walk.position, configuration(self.walk.cluster)
        self._last = self.walk.position
        if isinstance(event, e.NodeCrashed) and event.never_ran:
            self._unstarted.add(str(event.node))
        if isinstance(event, _BACK):
            self.walk.returned.add(str(event.node))  # at once: a node that was paused now reads old messages
        self._now.append((event, self.walk.before.role))

    def parameter(self, event: e.ParameterSet) -> None:
        """A rule that is turned off again is no news."""
        if event.value is not False:
            self.collect(event)

    def link(self, event: e.LinkChanged) -> None:
        """A cut or repaired link is a deed. A slower one has words of its own."""
        before = self.walk.before.link
        if before is None or event.cut != before.cut:
            self.collect(event)
        elif event.at_us and before.model is not None:
            self._note_slow(event, before.model)

    def tick(self, at_us: int) -> None:
        """The time moves on: note what was done at the last moment."""
        if self._now and at_us != self.walk.now_us:
            self.finish()

    def finish(self) -> None:
        """Note the deeds of this moment as one beat."""
        if not self._now:
            return
        now, self._now = self._now, []
        said, because = self._nodes(now)
        links = [event for event, _ in now if isinstance(event, e.LinkChanged)]
        if links:
            text, reason = self._network(links)
            said.append(text)
            because = reason or because
        said += self._machines(now)
        if not said:
            return
        text = ". ".join(said) + "."
        if len(text) > 57 and len(said) > 1:
            text, because = ". ".join(said[:-1]) + ".", said[-1] + "."
        who = [str(event.node) for event, _ in now if event.node and not isinstance(event, e.LinkChanged)]
        back = not links and all(isinstance(event, _BACK) for event, _ in now)
        self.walk.deeds.append(self._first)
        self.walk.note(
            "fault", self._first, text=text, because=because, who=who, network=bool(links), back=back, last=self._last
        )
        self.walk.situation += 1

    def _nodes(self, now: list[tuple[e.Event, Role | None]]) -> tuple[list[str], str]:
        """Say what happened to nodes, and what it means for the majority."""
        cluster, said, because = self.walk.cluster, [], ""
        for kind, one, more in _DONE_TO_NODES:
            hit = {event.node for event, _ in now if isinstance(event, kind)}
            who = [name for name in cluster.nodes if name in hit]
            if kind in _FIRST_START and (new := [name for name in who if name in self._unstarted]):
                said.append(f"{listed(new)} {one_or_more(new, *_FIRST_START[kind])}")
                who = [name for name in who if name not in new]
                self._unstarted -= hit if kind is e.NodeRestarted else set()
            if not who:
                continue
            led = any(role is LEADER for event, role in now if isinstance(event, kind))
            title = "Leader " if led and len(who) == 1 and "leader" not in who[0] else ""
            said.append(f"{title}{listed(who)} {one_or_more(who, one, more)}")
            if kind in _BACK:
                disk = f"{one_or_more(who, 'It reads its', 'Each reads its')} term, vote and log from its disk."
                if "forget-vote-at-restart" in cluster.off:
                    disk = f"{one_or_more(who, 'It', 'Each')} reads its term and log from its disk, but not its vote."
                because = because or (disk if kind is e.NodeRestarted else "")
            elif kind is e.NodeRemoved and (needed := [name for name in who if name in self.walk.voters]):
                because = f"{listed(needed)} {one_or_more(needed, 'is still a voter', 'are still voters')}."
            elif kind is e.NodeRemoved or not set(who) & set(voters_of(self._config)):
                because = f"{one_or_more(who, 'It has', 'They have')} no vote, so the majority stays the same."
            else:
                because = _who_is_left(cluster, self._config, any(isinstance(event, _BACK) for event, _ in now))
        return said, _lost_entries([event for event, _ in now if isinstance(event, e.NodeCrashed)]) or because

    def _network(self, links: list[e.LinkChanged]) -> tuple[str, str]:
        """Say who still reaches whom."""
        cluster = self.walk.cluster
        self.walk.returned |= {event.target for event in links if not event.cut}
        parts = sides(cluster)
        if not any(link.cut for ways in cluster.links.values() for link in ways.values()):
            all_run = all(runs(cluster, name) for name in cluster.nodes)
            return "All nodes reach each other again" if all_run else "The network works again", ""
        if not any(event.cut for event in links):
            return _repaired(cluster, links), ""
        others = parts[-1]
        away = [name for name in cluster.nodes if any(_cuts(event, name, others) for event in links)]
        if away and (len(parts) == 2 or all(len(part) == 1 for part in parts[:-1])):
            return self._cut_off(away, others)
        if len(parts) > 2:
            return f"The network is in {len(parts)} parts", ""
        return self._some_links(links)

    def _cut_off(self, away: list[str], rest: list[str]) -> tuple[str, str]:
        """A few nodes are cut off from the others."""
        cluster = self.walk.cluster
        voters = voters_of(configuration(self.walk.timeline.state(self._first), rest))  # this side's list at the cut
        away = [name for name in away if runs(cluster, name)] or away
        text = f"{listed(away)} {one_or_more(away, 'is', 'are')} cut off from the others"
        leaders = [name for name in away if cluster.nodes[name].role is LEADER]
        if leaders:
            config, near = config_of(cluster, leaders[0]), reached(cluster, leaders[0])
            end = _is_enough(is_quorum(config, near))
            noun = "voters" if config.learners else "nodes"
            return text, f"Leader {leaders[0]} has {count_words(config, near)} {noun} on its side. {end}"
        good = [name for name in voters if name in rest and runs(cluster, name)]
        end = _is_enough(len(good) >= majority(len(voters)))
        joint = any(node.config is not UNKNOWN and node.config.outgoing for node in cluster.nodes.values())
        verb = one_or_more(good, "runs", "run")
        return text, "" if joint else f"On the other side, {len(good)} of {len(voters)} voters {verb}. {end}"

    def _some_links(self, links: list[e.LinkChanged]) -> tuple[str, str]:
        """Some links are cut, but all nodes still reach each other through others."""
        cluster = self.walk.cluster
        new = [(event.source, event.target) for event in links if event.cut]
        sources, targets = (list(dict.fromkeys(ends)) for ends in zip(*new, strict=True))
        if len(sources) == 1 or len(targets) == 1:
            one_way = not any(cluster.is_cut(target, source) for source, target in new)
            reason = "The other direction still works." if one_way else ""
            return f"{listed(sources)} can't reach {listed(targets)} any more", reason
        live = [name for name in cluster.nodes if runs(cluster, name)]
        near = {name: [it for it in live if it != name and not cluster.is_cut(name, it)] for name in live}
        most, n = max(map(len, near.values()), default=0), len(members(cluster))
        best = [name for name in live if len(near[name]) == most]
        if len(best) == len(live):
            return f"Now each node reaches only {most} others", f"With itself, that is {most + 1} of {n} nodes."
        if len(best) < len(live) / 2:
            whom = listed(near[best[0]]) if len(best) == 1 and most < 4 else f"{most} other nodes"
            whom = "all nodes" if most == n - 1 else whom
            return f"Now only {listed(best)} {one_or_more(best, 'reaches', 'reach')} {whom}", ""
        return f"All messages {_way(new)} are lost now", ""

    def _machines(self, now: list[tuple[e.Event, Role | None]]) -> list[str]:
        """Say what happened to clocks, disks and settings."""
        disks: dict[int, list[str]] = {}
        for event, _ in now:
            if isinstance(event, e.DiskChanged) and event.model and event.model.fsync_us:
                disks.setdefault(event.model.fsync_us, []).append(str(event.node))
        said = [f"An fsync takes {format_span(us)} on {listed(who)} now" for us, who in disks.items()]
        on = [_SETTINGS.get(it.name, it.name) for it, _ in now if isinstance(it, e.ParameterSet) and it.value is True]
        for event, _ in now:
            if isinstance(event, e.ClockChanged):
                said.append(f"{event.node}'s clock runs {event.rate_ppm / 1e6:g} times as fast")
            elif isinstance(event, e.DiskChanged) and event.stalled_us > event.at_us:
                said.append(f"{event.node}'s disk hangs for {(event.stalled_us - event.at_us) / 1e6:g} s")
            elif isinstance(event, e.ParameterSet) and event.name.startswith("election_timeout"):
                parameters = self.walk.cluster.parameters
                ends = sorted({parameters.election_timeout_min_us, parameters.election_timeout_max_us})
                text = f"The election timeout is {' to '.join(map(format_span, ends))} now"
                said += [] if text in said else [text]
            elif isinstance(event, e.ParameterSet) and event.value is not True:
                name = event.name.removesuffix("_us").replace("_", "-")
                value = f"{int(event.value) / 1000:g} ms" if event.name.endswith("_us") else event.value
                said.append(f"`{name}` is {value} now")
        return [*said, f"The cluster now uses {listed(on)}"] if on else said

    def _note_slow(self, event: e.LinkChanged, before: LinkModel) -> None:
        """Links that change in the same way at one time are one beat."""
        model = event.model or before
        if model.loss_ppm != before.loss_ppm:
            what = f"Now {model.loss_ppm / 10_000:g}% of the messages {{}} get lost."
            what = what if model.loss_ppm else "Messages {} no longer get lost."
        elif model.latency_us != before.latency_us:
            what = f"Messages {{}} take {model.latency_us / 1000:g} ms now."
        else:
            return
        last = self.walk.beats[-1] if self.walk.beats else None
        if last is None or last.at_us != event.at_us or last.facts.get("what") != what:
            last = self.walk.note("link", what=what, links=[])
        last.facts["links"].append((event.source, event.target))
        last.facts["text"] = what.format(_way(last.facts["links"]))


def _way(links: list[tuple[str, str]]) -> str:
    """Return "from n1 to n2", "between n1 and n2", or for other links how many they are."""
    sources, targets = (list(dict.fromkeys(ends)) for ends in zip(*links, strict=True))
    if len(sources) == 1 or len(targets) == 1:
        return f"from {listed(sources)} to {listed(targets)}"
    return (
        f"between {listed(sources)}" if set(sources) == set(targets) and len(links) == 2 else f"on {len(links)} links"
    )


def _is_enough(enough: bool) -> str:
    return "That is a majority." if enough else "That is not a majority."


def _cuts(event: e.LinkChanged, name: str, others: list[str]) -> bool:
    """Return whether a link between a node and the others is cut now."""
    ends = {event.source, event.target} - {name}
    return event.cut and name not in others and len(ends) == 1 and ends <= set(others)


def _repaired(cluster: Cluster, links: list[e.LinkChanged]) -> str:
    """Say which node reaches others again, if it is one."""
    common = set.intersection(*({event.source, event.target} for event in links))
    name = next((event.source for event in links if event.source in common), None)
    targets = sorted({event.target for event in links if event.source == name and runs(cluster, event.target)})
    if name is None or not runs(cluster, name) or not targets:
        return "Some links work again"
    return f"{name} reaches {listed(targets)} again"


def _lost_entries(crashes: list[e.NodeCrashed]) -> str:
    """Say which entries are lost because they were not on disk."""
    lost = [event for event in crashes if event.last_index is not UNKNOWN]
    if not lost:
        return ""
    torn = [event for event in lost if event.torn]
    names = [str(event.node) for event in torn or lost]
    why = "even entries that were already on disk" if torn else "because they were not on disk yet"
    return f"{listed(names)} {one_or_more(names, 'loses its', 'lose their')} newest entries, {why}."


def _who_is_left(cluster: Cluster, config: Config, more: bool) -> str:
    """Say how many voters run after a crash, and whether they are a majority. `more`: others have just restarted."""
    live = [name for name in voters_of(config) if runs(cluster, name)]
    if not live:
        return "No voter runs any more."
    parts = sides(cluster, only_running=True)
    works = any(is_quorum(config, part) for part in parts)
    for part in parts:
        own = configuration(cluster, part)  # a part can have missed a membership change
        if not works and is_quorum(own, part):
            who = [name for name in part if name in voters_of(own)]
            known = f"{listed(who)} {one_or_more(who, 'uses', 'use')} another list of voters: {listed(voters_of(own))}."
            return f"{known} {count_words(own, who)} nodes are a majority."
    left, n, group = weakest(config, live)
    noun = f"{group}voters" if group or config.learners else "nodes"
    verb = "runs" if left == 1 else "run"
    verb = f"{verb} now" if more else f"still {verb}"
    if not is_quorum(config, live):
        return f"{left} of {n} {noun} {verb}. Without a majority, nothing can be committed."
    if not works:
        whole = "" if group else f"{left} of {n} {noun} {verb}, but "
        text = f"{whole}no part of the network has a majority{' of the old and of the new voters' if group else ''}."
        return text[0].upper() + text[1:]
    if group:
        return "A majority of the old voters and a majority of the new voters still run."
    side = next(part for part in parts if is_quorum(config, part))
    if len(parts) > 1:
        return f"{listed([name for name in side if name in live], 5)} reach each other. They are a majority."
    return f"{left} of {n} {noun} {verb}. That is a majority."
