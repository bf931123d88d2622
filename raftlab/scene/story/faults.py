"""Find the beats about faults and repairs, such as crashes, restarts, partitions, and slow links or disks."""

from __future__ import annotations

from itertools import permutations
from typing import TYPE_CHECKING, Any, Final

from raftlab.core import events as e
from raftlab.core.log import UNKNOWN
from raftlab.core.model import LEADER, Config
from raftlab.core.times import format_span
from raftlab.core.widths import cells
from raftlab.language import sentences, tr, tr_as, tr_count
from raftlab.scene.reach import (
    config_of,
    has_majority,
    loses_all,
    members,
    reached,
    runs,
    share_in_words,
    sides,
    weakest,
)
from raftlab.scene.words import list_or_count
from raftlab.view.quorum import configuration, count_words, is_quorum, majority, voters_of

if TYPE_CHECKING:
    from raftlab.core.model import Cluster, Role
    from raftlab.core.settings import LinkModel
    from raftlab.scene.story.walk import Walk

_DONE_TO_NODES: Final = (e.NodeCrashed, e.NodePaused, e.NodeRemoved, e.NodeRestarted, e.NodeResumed)
NO_PART: Final = tr("No part of the network has enough running nodes for a majority.")
_TO_LEADER: Final = {
    e.NodeCrashed: tr("Leader {node} crashes."),
    e.NodePaused: tr("Leader {node} pauses."),
    e.NodeRemoved: tr("Leader {node} is switched off."),
}
_ON_LINKS: Final = {
    "cut": (
        tr("All messages from {sources} to {targets} are lost now."),
        tr("All messages between {sources} are lost now."),
        tr("All messages on {count} links are lost now."),
    ),
    "loss": (
        tr("Now {value:g}% of the messages from {sources} to {targets} get lost."),
        tr("Now {value:g}% of the messages between {sources} get lost."),
        tr("Now {value:g}% of the messages on {count} links get lost."),
    ),
    "no-loss": (
        tr("Messages from {sources} to {targets} no longer get lost."),
        tr("Messages between {sources} no longer get lost."),
        tr("Messages on {count} links no longer get lost."),
    ),
    "latency": (
        tr("Messages from {sources} to {targets} take {value:g} ms now."),
        tr("Messages between {sources} take {value:g} ms now."),
        tr("Messages on {count} links take {value:g} ms now."),
    ),
}
"""Each change has three sentences: for one direction, for both directions between two nodes, and for other cases."""
_BACK: Final = (e.NodeRestarted, e.NodeResumed)
_SETTINGS: Final = {"pre_vote": "PreVote", "check_quorum": "CheckQuorum"}


class Faults:
    """Collects the faults and repairs that happen at the same time, and makes one beat of them."""

    def __init__(self, walk: Walk) -> None:
        self.walk = walk
        # `_now` has the collected events, each with the role that its node had before.
        self._now: list[tuple[e.Event, Role | None]] = []
        self._first = self._last = 0  # the positions of the first and the last of these events
        self._config = configuration(walk.cluster)
        self._unstarted = {name for name, node in walk.cluster.nodes.items() if node.never_ran}
        kinds = (*_DONE_TO_NODES, e.ClockChanged, e.DiskChanged)
        self.handlers: dict[type[e.Event], Any] = {
            **dict.fromkeys(kinds, self.collect),
            e.ParameterSet: self.parameter,
            e.LinkChanged: self.link,
            e.NodeJoined: lambda event: self.finish(),
        }

    def collect(self, event: e.Event) -> None:
        """Remember a fault or a repair. We make its beat when an event with a later time arrives."""
        if not self._now:
            self._first, self._config = self.walk.position, configuration(self.walk.cluster)
        self._last = self.walk.position
        if isinstance(event, e.NodeCrashed) and event.never_ran:
            self._unstarted.add(str(event.node))
        if isinstance(event, _BACK):
            # `finish` would do this too late: after a pause, a node handles its waiting messages at once.
            self.walk.note_return(str(event.node))
        self._now.append((event, self.walk.before.role))

    def parameter(self, event: e.ParameterSet) -> None:
        """Remember a changed parameter, unless it was switched off."""
        if event.value is not False:
            self.collect(event)

    def link(self, event: e.LinkChanged) -> None:
        """Remember a link that was cut or repaired. A change of its delay or loss rate gets a separate beat."""
        before = self.walk.before.link
        if before is None or event.cut != before.cut:
            self.collect(event)
        elif event.at_us and before.model is not None and not event.cut:
            self._note_slow(event, before.model)

    def tick(self, at_us: int) -> None:
        """If `at_us` is a new time, make the beat for the faults and repairs that were collected before."""
        if self._now and at_us != self.walk.now_us:
            self.finish()

    def finish(self) -> None:
        """Make one beat of all collected faults and repairs."""
        if not self._now:
            return
        now, self._now = self._now, []
        texts, because = self._nodes(now)
        links = [event for event, _ in now if isinstance(event, e.LinkChanged)]
        links = [it for it in links if it.cut == self.walk.cluster.is_cut(it.source, it.target)]
        if links:
            text, reason = self._network(links)
            texts.append(text)
            because = reason or because
        texts += self._machines(now)
        if not texts:
            return
        text = sentences(*texts)
        if cells(text) > 57 and len(texts) > 1:  # The line is too long, so its last sentence becomes the reason.
            text, because = sentences(*texts[:-1]), texts[-1]
        who = [str(event.node) for event, _ in now if event.node and not isinstance(event, e.LinkChanged)]
        back = not links and all(isinstance(event, _BACK) for event, _ in now)
        self.walk.actions.append(self._first)
        self.walk.note(
            "fault",
            self._first,
            draft_sentence=text,
            draft_reason=because,
            affected_nodes=who,
            changes_links=bool(links),
            is_return=back,
            action_end=self._last,
        )
        self.walk.situation += 1

    def _nodes(self, now: list[tuple[e.Event, Role | None]]) -> tuple[list[str], str]:
        """Return sentences that say what happened to nodes, and a reason that says what this means for the majority."""
        cluster, texts, because = self.walk.cluster, [], ""
        about_them = ""  # This text begins with "It" or "They", so it must follow the sentence that names the nodes.
        kinds: list[type[e.Event]] = list(_DONE_TO_NODES)
        if any(isinstance(event, _BACK) and not runs(cluster, str(event.node)) for event, _ in now):
            # A node has restarted and then stopped again, so the sentence about the restart comes first.
            kinds.sort(key=lambda kind: kind not in _BACK)
        for kind in kinds:
            hit = {event.node for event, _ in now if isinstance(event, kind)}
            who = [name for name in cluster.nodes if name in hit]
            if kind in (e.NodeCrashed, e.NodeRestarted) and (new := [name for name in who if name in self._unstarted]):
                texts.append(_first_start(kind, new))
                who = [name for name in who if name not in new]
                self._unstarted -= hit if kind is e.NodeRestarted else set()
            if kind is e.NodeCrashed:  # If the time of a crash is unknown, the story shows only the restart.
                untimed = {it.node for it, _ in now if isinstance(it, e.NodeCrashed) and it.earlier}
                who = [name for name in who if name not in untimed]
            if not who:
                continue
            has_rival = any(it.name not in who for it in cluster.leaders())  # Then this node can be an old leader.
            led = not has_rival and any(role is LEADER for event, role in now if isinstance(event, kind))
            is_titled = led and kind in _TO_LEADER and len(who) == 1 and "leader" not in who[0]
            texts.append(_TO_LEADER[kind].format(node=who[0]) if is_titled else _done_to(kind, who))
            if kind in _BACK:
                disk = tr_count(
                    "It reads its term, vote and log from its disk.",
                    "Each of them reads its term, vote and log from its disk.",
                    len(who),
                )
                if "forget-vote-at-restart" in cluster.off:
                    disk = tr_count(
                        "It reads its term and log from its disk, but not its vote.",
                        "Each of them reads its term and log from its disk, but not its vote.",
                        len(who),
                    )
                about_them = disk if kind is e.NodeRestarted else ""
            elif kind is e.NodeRemoved and (needed := [name for name in who if self._still_votes(name)]):
                because = tr_count(
                    "{nodes} is still a voter.", "{nodes} are still voters.", len(needed), nodes=list_or_count(needed)
                )
                if any(name not in voters_of(config_of(cluster, name)) for name in needed):
                    because = tr("Other nodes still have {nodes} in their list of voters.", nodes=list_or_count(needed))
            elif not set(who) & set(voters_of(self._config)) and set(who) & _voters_in_change(cluster):
                because = tr("The membership change isn't finished yet.")
            elif kind is e.NodeRemoved or not set(who) & set(voters_of(self._config)):
                about_them = tr_count(
                    "It isn't a voter, so the size of a majority stays the same.",
                    "They aren't voters, so the size of a majority stays the same.",
                    len(who),
                )
            else:
                because = _who_is_left(cluster, self._config, any(isinstance(event, _BACK) for event, _ in now))
        because = because or about_them
        return texts, _lost_entries([event for event, _ in now if isinstance(event, e.NodeCrashed)]) or because

    def _still_votes(self, name: str) -> bool:
        """Return whether a removed node still counts as a voter.

        A real node stops itself when its removal is committed, perhaps before the other nodes know this.
        So we also check the node's own list of voters.
        """
        timeline, own = self.walk.timeline, config_of(self.walk.cluster, name)
        return name in self.walk.voters and (timeline.origin(self._last) is None or name in voters_of(own))

    def _network(self, links: list[e.LinkChanged]) -> tuple[str, str]:
        """Return a sentence and a reason that describe the network after these links have changed."""
        cluster = self.walk.cluster
        self.walk.note_return(*(event.target for event in links if not event.cut))
        parts = sides(cluster)
        if not any(loses_all(link) for ways in cluster.links.values() for link in ways.values()):
            all_run = all(runs(cluster, name) for name in cluster.nodes)
            return tr("All nodes can reach each other again.") if all_run else tr("The network works again."), ""
        if not any(event.cut for event in links):
            return _repaired(cluster, links), ""
        others = parts[-1]
        away = [name for name in members(cluster) if any(_cuts(event, name, others) for event in links)]
        if away and (len(parts) == 2 or all(len(part) == 1 for part in parts[:-1])):
            return self._cut_off(parts[0] if len(parts) == 2 else away, others)
        if len(parts) > 2:
            return tr("The network is in {count} parts.", count=len(parts)), "" if has_majority(cluster) else NO_PART
        return self._some_links(links)

    def _cut_off(self, away: list[str], rest: list[str]) -> tuple[str, str]:
        """Return a sentence and a reason for a partition that separates the nodes `away` from the `rest`."""
        cluster = self.walk.cluster
        # We use the list of voters that the `rest` had when the partition began.
        voters = voters_of(configuration(self.walk.timeline.state(self._first), rest))
        whole_side = away
        away = [name for name in away if runs(cluster, name)] or away
        text = tr_count(
            "{nodes} is cut off from the others.",
            "{nodes} are cut off from the others.",
            len(away),
            nodes=list_or_count(away),
        )
        if len(away) > 1 and len(sides(cluster)) > 2:
            text = tr("{nodes} are cut off from the others, and from each other.", nodes=list_or_count(away))
        elif len(whole_side) == len(rest) and len(sides(cluster)) == 2:
            text = tr(
                "The network has two halves: {nodes} can't reach {others}.",
                nodes=list_or_count(whole_side),
                others=list_or_count(rest),
            )
        leaders = [it.name for it in cluster.leaders()[:1] if it.name in away]  # An old leader's side doesn't matter.
        if leaders:
            config, near = config_of(cluster, leaders[0]), reached(cluster, leaders[0])
            end = _is_enough(is_quorum(config, near))
            leader, count = leaders[0], count_words(config, near)
            if set(near) == {leader} and not is_quorum(config, near):
                return text, tr("Leader {leader} is alone on its side, so it has no majority.", leader=leader)
            side = tr("Leader {leader} has {count} nodes on its side.", leader=leader, count=count)
            if config.learners or leader not in voters_of(config):
                side = tr("Leader {leader} has {count} voters on its side.", leader=leader, count=count)
            return text, sentences(side, end)
        if not has_majority(cluster):
            return text, NO_PART
        good = [name for name in voters if name in rest and runs(cluster, name)]
        end = _is_enough(len(good) >= majority(len(voters)))
        if len(good) >= majority(len(voters)) and not _can_elect(cluster, Config(voters=voters), good):
            end = ""
        joint = any(node.config is not UNKNOWN and node.config.outgoing for node in cluster.nodes.values())
        share = share_in_words(len(good), len(voters), "nodes" if {*voters} == {*cluster.nodes} else "voters")
        names = good or rest
        nodes = list_or_count(
            names if len(names) <= 3 else [it.name for it in cluster.leaders() if it.name in names][:1] or names[:1]
        )
        side = tr_count(
            "{share} runs on the side with {nodes}.",
            "{share} run on the side with {nodes}.",
            len(good),
            share=share,
            nodes=nodes,
        )
        if all(runs(cluster, name) for name in voters if name in rest):
            side = tr("The side with {nodes} has {share}.", nodes=nodes, share=share)
        return text, "" if joint else sentences(side, end)

    def _some_links(self, links: list[e.LinkChanged]) -> tuple[str, str]:
        """Return a sentence and a reason for cut links that don't create a new partition."""
        cluster = self.walk.cluster
        new = [(event.source, event.target) for event in links if event.cut]
        sources, targets = (list(dict.fromkeys(ends)) for ends in zip(*new, strict=True))
        if len(sources) == 1 or len(targets) == 1:
            one_way = not any(loses_all(cluster.link(target, source)) for source, target in new)
            reason = tr("The other direction still works.") if one_way else ""
            return tr(
                "{nodes} can't reach {others} any more.", nodes=list_or_count(sources), others=list_or_count(targets)
            ), reason
        live = [name for name in cluster.nodes if runs(cluster, name)]
        near = {name: [it for it in live if it != name and not loses_all(cluster.link(name, it))] for name in live}
        most, total = max(map(len, near.values()), default=0), len(members(cluster))
        # The nodes in `best` still reach the highest number of other nodes.
        best = [name for name in live if len(near[name]) == most]
        if len(best) == len(live) and 1 < most < len(live) - 1:
            return tr("Now each node can reach only {most} other nodes.", most=most), tr(
                "If you include the node itself, that is {most} of {total} nodes.", most=most + 1, total=total
            )
        if len(best) < len(live) / 2 and most > 1:
            result = _only(best, near[best[0]], total)
            return (_on_links(new, "cut"), result) if len(new) == 2 else (result, "")
        return _on_links(new, "cut"), ""

    def _machines(self, now: list[tuple[e.Event, Role | None]]) -> list[str]:
        """Return sentences that say what happened to clocks, disks and settings."""
        disks: dict[int, list[str]] = {}
        for event, _ in now:
            if isinstance(event, e.DiskChanged) and event.model and event.model.fsync_us:
                disks.setdefault(event.model.fsync_us, []).append(str(event.node))
        texts = [
            tr("On {nodes}, an fsync now takes at least {time}.", time=format_span(us), nodes=list_or_count(who))
            for us, who in disks.items()
        ]
        parameters = self.walk.cluster.parameters
        on = [it.name for it, _ in now if isinstance(it, e.ParameterSet) and it.value is True]
        on = [_SETTINGS.get(name) or f"`{_key_of(name)}`" for name in on if getattr(parameters, name, True)]
        for event, _ in now:
            if isinstance(event, e.ClockChanged) and event.rate_ppm == 1_000_000:
                texts.append(tr("{node}'s clock runs at normal speed.", node=event.node))
            elif isinstance(event, e.ClockChanged):
                texts.append(
                    tr(
                        "{node}'s clock runs at {rate:.9g} times the normal speed.",
                        node=event.node,
                        rate=event.rate_ppm / 1000000.0,
                    )
                )
            elif isinstance(event, e.DiskChanged) and event.stalled_us > event.at_us:
                texts.append(
                    tr(
                        "{node}'s disk hangs for {seconds:g} s.",
                        node=event.node,
                        seconds=(event.stalled_us - event.at_us) / 1000000.0,
                    )
                )
            elif isinstance(event, e.ParameterSet) and event.name.startswith("election_timeout"):
                shortest = format_span(parameters.election_timeout_min_us)
                longest = format_span(parameters.election_timeout_max_us)
                text = tr("The election timeout is now {shortest}.", shortest=shortest)
                if shortest != longest:
                    text = tr(
                        "The election timeout is now {shortest} to {longest}.", shortest=shortest, longest=longest
                    )
                texts += [] if text in texts else [text, tr("A timer that is already running keeps its old length.")]
            elif isinstance(event, e.ParameterSet) and event.value is not True:
                name = _key_of(event.name)
                value = f"{int(event.value) / 1000:g} ms" if event.name.endswith("_us") else event.value
                texts.append(tr("`{name}` is {value} now.", name=name, value=str(value).replace("_", "-")))
        return [*texts, tr("The cluster now uses {settings}.", settings=list_or_count(on))] if on else texts

    def _note_slow(self, event: e.LinkChanged, before: LinkModel) -> None:
        """Add a beat for a new delay or loss rate. Links with the same change at the same time share one beat."""
        model = event.model or before
        if model.loss_ppm != before.loss_ppm:
            what = ("loss" if model.loss_ppm else "no-loss", model.loss_ppm / 10_000)
        elif model.latency_us != before.latency_us:
            what = ("latency", model.latency_us / 1000)
        else:
            return
        last = self.walk.beats[-1] if self.walk.beats else None
        if last is None or last.at_us != event.at_us or last.link_change != what:
            last = self.walk.note("link", link_change=what)
        last.links.append((event.source, event.target))
        last.draft_sentence = _on_links(last.links, *what)


def _done_to(kind: type[e.Event], who: list[str]) -> str:
    nodes, count = list_or_count(who), len(who)
    return {
        e.NodeCrashed: tr_count("{nodes} crashes.", "{nodes} crash.", count, nodes=nodes),
        e.NodePaused: tr_count("{nodes} pauses.", "{nodes} pause.", count, nodes=nodes),
        e.NodeRemoved: tr_count("{nodes} is switched off.", "{nodes} are switched off.", count, nodes=nodes),
        e.NodeRestarted: tr_count("{nodes} restarts.", "{nodes} restart.", count, nodes=nodes),
        e.NodeResumed: tr_count("{nodes} runs again.", "{nodes} run again.", count, nodes=nodes),
    }[kind]


def _first_start(kind: type[e.Event], who: list[str]) -> str:
    if kind is e.NodeCrashed:
        return tr_count(
            "{nodes} has not started yet.", "{nodes} have not started yet.", len(who), nodes=list_or_count(who)
        )
    return tr_count("{nodes} starts.", "{nodes} start.", len(who), nodes=list_or_count(who))


def _only(best: list[str], near: list[str], total: int) -> str:
    """Return a sentence such as "Now only n1 reaches all nodes". `near` has the nodes that `best[0]` reaches."""
    nodes, most = list_or_count(best), len(near)
    if most == total - 1:
        return tr_count(
            "Now only {nodes} reaches all nodes.", "Now only {nodes} reach all nodes.", len(best), nodes=nodes
        )
    if len(best) == 1 and most < 4:
        return tr("Now only {nodes} can reach {others}.", nodes=nodes, others=list_or_count(near))
    return tr_count(
        "Now only {nodes} reaches {most} other nodes.",
        "Now only {nodes} reach {most} other nodes.",
        len(best),
        nodes=nodes,
        most=most,
    )


def _on_links(links: list[tuple[str, str]], change: str, value: float = 0) -> str:
    """Return a sentence that says what happens to the messages on these links."""
    sources, targets = (list(dict.fromkeys(ends)) for ends in zip(*links, strict=True))
    one_way, both_ways, text = _ON_LINKS[change]
    if len(sources) == 1 or len(targets) == 1:
        text = one_way
    elif set(sources) == set(targets) and len(links) == 2:
        text = both_ways
    return text.format(sources=list_or_count(sources), targets=list_or_count(targets), count=len(links), value=value)


def _can_elect(cluster: Cluster, config: Config, names: list[str]) -> bool:
    """Return whether one of these nodes can get answers from a majority."""
    lost = [set(ends) for ends in permutations(names, 2) if loses_all(cluster.link(*ends))]
    return any(is_quorum(config, [it for it in names if {name, it} not in lost]) for name in names)


def _is_enough(enough: bool) -> str:
    return tr("That is a majority.") if enough else tr("That is not a majority.")


def _cuts(event: e.LinkChanged, name: str, others: list[str]) -> bool:
    """Return whether the event cuts a link between the node `name` and one of the `others`."""
    ends = {event.source, event.target} - {name}
    return event.cut and name not in others and len(ends) == 1 and ends <= set(others)


def _repaired(cluster: Cluster, links: list[e.LinkChanged]) -> str:
    """Return a sentence about repaired links. If all links end at one node, say which nodes this node reaches again."""
    common = set.intersection(*({event.source, event.target} for event in links))
    name = next((event.source for event in links if event.source in common), None)
    links = [event for event in links if not loses_all(cluster.link(event.source, event.target))]
    if not links:
        return tr("Some links are no longer cut.")
    targets = sorted({event.target for event in links if event.source == name and runs(cluster, event.target)})
    if name is None or not runs(cluster, name) or not targets:
        return tr("Some links work again.")
    return tr("{name} reaches {others} again.", name=name, others=list_or_count(targets))


def _lost_entries(crashes: list[e.NodeCrashed]) -> str:
    """Return a sentence that says which crashed nodes lose entries, or "" if none do."""
    lost = [event for event in crashes if event.last_index is not UNKNOWN]
    if not lost:
        return ""
    torn = [event for event in lost if event.torn]
    names = [str(event.node) for event in torn or lost]
    if torn:
        return tr_count(
            "{nodes} loses its newest entries, even entries that were already on disk.",
            "{nodes} lose their newest entries, even entries that were already on disk.",
            len(names),
            nodes=list_or_count(names),
        )
    return tr_count(
        "{nodes} loses its newest entries. These entries were not on disk yet.",
        "{nodes} lose their newest entries. These entries were not on disk yet.",
        len(names),
        nodes=list_or_count(names),
    )


def _voters_in_change(cluster: Cluster) -> set[str]:
    """Return the old and new voters of a membership change that the leader has stored, but hasn't applied yet."""
    leader = cluster.leader()
    if leader is None or leader.last_applied is UNKNOWN or leader.log.last_index is UNKNOWN:
        return set()
    waiting = leader.log.between(leader.last_applied + 1, leader.log.last_index)
    configs = [Config.parse(entry.text) for entry in waiting if entry.kind == "config"]
    if configs:
        configs += [config_of(cluster, name) for name in cluster.nodes]
    return {name for config in configs for name in voters_of(config)}


def _commit_is_near(cluster: Cluster, config: Config) -> bool:
    """Return whether a majority has stored a waiting entry of the leader's term. Answers can still be on the way."""
    leader = cluster.leader()
    if leader is None or leader.commit_index is UNKNOWN or leader.log.last_index is UNKNOWN:
        return False
    waiting = leader.log.between(leader.commit_index + 1, leader.log.last_index)
    entry = next((it for it in waiting if it.term == leader.current_term), None)
    return entry is not None and is_quorum(
        config, [it.name for it in cluster.nodes.values() if it.log.entry(entry.index) == entry]
    )


def _who_is_left(cluster: Cluster, config: Config, more: bool) -> str:
    """Return a text that says how many voters run after a crash, and whether they are a majority.

    `more` is true if other nodes have restarted at the same time.
    """
    live = [name for name in voters_of(config) if runs(cluster, name)]
    if not live:
        are_all_voters = len(voters_of(config)) == len(cluster.nodes)
        return tr("No node is running now.") if are_all_voters else tr("No voter is running now.")
    parts = sides(cluster, only_running=True)
    works = any(is_quorum(config, part) for part in parts)
    for part in parts:
        own = configuration(cluster, part)  # The nodes in this part of the network may have missed a membership change.
        if not works and is_quorum(own, part):
            who = [name for name in part if name in voters_of(own)]
            known = tr_count(
                "{nodes} uses a different list of voters: {voters}.",
                "{nodes} use a different list of voters: {voters}.",
                len(who),
                nodes=list_or_count(who),
                voters=list_or_count(voters_of(own)),
            )
            return sentences(known, tr("{count} nodes are a majority.", count=count_words(own, who)))
    left, total, group = weakest(config, live)
    share = share_in_words(
        left, total, group or ("voters" if total < len(cluster.nodes) or config.learners else "nodes")
    )
    running = tr_count("{share} still runs.", "{share} still run.", left, share=share)
    if more:
        running = tr_count("{share} runs now.", "{share} run now.", left, share=share)
    if not is_quorum(config, live) and _commit_is_near(cluster, config):
        return sentences(running, tr("A leader can commit only what a majority already has."))
    if not is_quorum(config, live):
        return sentences(running, tr("Without a majority, no leader can commit new entries."))
    if not works and group:
        return tr("No part of the network has a majority of both the old voters and the new voters.")
    if not works:
        return sentences(running, tr("But no part of the network has a majority."))
    if group:
        return tr("A majority of the old voters and a majority of the new voters still run.")
    side = next(part for part in parts if is_quorum(config, part))
    if len(parts) > 1 and total > 1 and not any(loses_all(cluster.link(*ends)) for ends in permutations(side, 2)):
        return tr(
            "{nodes} can reach each other. They are a majority.",
            nodes=list_or_count([name for name in side if name in live], 5),
        )
    enough = _is_enough(True) if more else tr_as("after a crash", "That is a majority.")
    return sentences(running, enough) if _can_elect(cluster, config, live) else running


def _key_of(field: str) -> str:
    """Return the YAML key that sets this field of the parameters."""
    from raftlab.documents.settings import PARAMETERS  # The site's home page must start without the YAML library.

    return next((key for key, setting in PARAMETERS.items() if field in setting.fields), field)
