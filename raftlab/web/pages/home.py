"""The home page, with a running cluster and links to the other pages."""

from __future__ import annotations

from collections.abc import Callable
from functools import lru_cache, partial
from typing import Final

from msgspec.structs import replace

from raftlab.content import data_path
from raftlab.core.commands import Crash, Propose, Restart
from raftlab.core.model import UP, Cluster, Scheduled
from raftlab.core.scenario import Scenario
from raftlab.language import listed, tr, tr_as
from raftlab.scene.beat_acts import COMMIT_KINDS
from raftlab.scene.picture import COLUMNS, Picture, Row
from raftlab.scene.scene import Scene
from raftlab.scene.show import AFTER_A_KEY_MS, Show
from raftlab.scene.story import tell
from raftlab.scene.words import RING, entry_name
from raftlab.session.lane import Lane
from raftlab.session.player import Player
from raftlab.web.elements import Element, button, header, lecture_links, menu, tag
from raftlab.web.page import Address, Browser, Page
from raftlab.web.prose import inline
from raftlab.web.stage import Stage, calm, caption, time_to_read_ms, with_new_roles

_FIRST_COMMANDS_US: Final = (300_000, 310_000, 320_000, 390_000)
"""The times of the first commands. Only the last command is animated. The others fill the logs."""
_MOST_WITHOUT_CLICK: Final = 20
"""If the visitor doesn't click, the cluster pauses after this many commands. That saves the battery."""
_WORDS: Final = tr(
    "A crown marks the **leader**. An **entry** is one change to the data, such as `x=1`. "
    "A dashed entry isn't final yet. "
    "A filled entry is **committed**: it is final, and no crash can erase it. "
    "A node's row of entries is its **log**. "
    "The other nodes **confirm** each entry: “I have it.” The counter shows how many nodes have confirmed. "
    "The leader counts itself, too."
)
_prepared: list[Player] = []


def prepare() -> None:
    """Simulate the cluster's first commands now, so that the page opens faster later."""
    if not _prepared:
        _prepared.append(player := _new_player())
        player.scene()  # The player remembers what it computes for this scene.


def _new_player() -> Player:
    script = tuple(Scheduled(at_us, _command(number)) for number, at_us in enumerate(_FIRST_COMMANDS_US, 1))
    lane = Lane.begin(Scenario(seed=4, script=script))
    lane.move_to(_FIRST_COMMANDS_US[-1] + 100_000)
    player = Player(lane, Show(tell(lane.timeline, start=lane.timeline.index_at(_FIRST_COMMANDS_US[-1] - 1) + 1)))
    player.show.hide_terms()
    player.at_ms = AFTER_A_KEY_MS
    return player


def open_page(browser: Browser, address: Address) -> Page:
    return Home(browser)


class Home(Page):
    """Shows a cluster that gets one command after another, as long as it can commit them."""

    title = tr("raftlab: learn Raft by breaking a cluster")

    def __init__(self, browser: Browser) -> None:
        self._player = _prepared.pop() if _prepared else _new_player()
        self._browser, self._stage, self._cards = browser, Stage(browser), _cards(browser)
        self._commands = len(_FIRST_COMMANDS_US)
        self._seen = self._player.show.shown_before(0)  # The visitor saw this picture at the last command.
        self._since_click = 0  # The page has given this many commands since the visitor's last click.
        self._is_playing, self._is_waiting, self._has_clicked = not browser.is_calm, False, False

    def _with_words(self, scene: Scene) -> Scene:
        """Return the scene with a short caption. The animation waits until a slow reader has read each word."""
        player, beat = self._player, self._player.current_beat
        earlier = player.show.shown_before(player.beat) if player.beat else self._seen
        if scene.reason == RING:  # The names of the candidates explain their rings in fewer words.
            return replace(scene, reason=with_new_roles(replace(scene, sentence="", reason=""), earlier).reason)
        if beat.kind == "entry.send":  # The next two beats say what the leader waits for.
            scene = replace(scene, reason=self._about_old_entry())
        elif beat.kind == "entry.yes":  # These words must fit each number in the bar.
            text = tr("{node} can't see what the others have stored.")
            sentence = tr("{node} counts the confirmations.", node=beat.node)
            scene = replace(scene, sentence=sentence, reason=text.format(node=beat.node))
        elif beat.kind == "entry.commit" and scene.reason:
            text = tr("A majority has confirmed the entry, so {node} doesn't wait for more answers.")
            end = player.show.act(player.beat).end
            counted = {name for bar in end.bars for name in bar.counted}
            if crashed := [it.name for it in end.rows if it.status == "crashed" and it.name in counted]:
                text = tr("A majority has confirmed the entry. {nodes} confirmed it before crashing.")
            scene = replace(scene, reason=text.format(node=beat.node, nodes=listed(crashed)))
        return with_new_roles(scene, earlier)

    def _about_old_entry(self) -> str:
        """If an entry of an older term is still dashed, say when the leader will commit it. Otherwise return ""."""
        player, beat = self._player, self._player.current_beat
        leader = player.lane.timeline.state(beat.position).nodes[beat.node]
        row = player.show.act(player.beat).end.row(beat.node)
        for cell in reversed(row.log if row else ()):
            entry = leader.log.entry(cell.index)
            if cell.state == "waiting" and entry and entry.term < leader.current_term:
                text = tr(
                    "{what} still waits: a new leader must commit its own entry. With that one, it commits {what}, too."
                )
                return text.format(what=entry_name(entry))
        return ""

    def view(self) -> Element:
        scene = self._with_words(self._player.scene())
        words = caption(scene)
        # A screen reader reads the caption only after a click. Otherwise it would interrupt the reader all the time.
        words.attributes["aria-live"] = "polite" if self._has_clicked and not self._since_click else "off"
        if self._has_clicked and self._browser.is_phone:  # On a low screen, the caption is below the edge.
            words.attributes["data-reveal"] = "clicked"
        down = sum(row.status != "up" for row in scene.after.rows)
        hint = tr("Click or tap a crashed node to restart it.") if down else tr("Click or tap a node to crash it.")
        # Confirmations from before the crashes can still commit an entry. The warning would seem to deny this.
        commits = any(it.is_about(*COMMIT_KINDS) for it in self._player.show.beats[self._player.beat :])
        if 2 * down >= len(scene.after.rows) and not commits:
            hint = tr("Too few nodes run. Restart a crashed node.")
        points = not down and self._commands <= COLUMNS  # Later, a note about hidden entries is in the arrow's place.
        pause = button(tr("Pause") if self._is_playing else tr("Play"), self._play_or_pause)
        top = tag("div.row", tag("b.arrow" if points else "b", hint), pause)
        stage = self._stage.view(self._scene, node=partial(self._node_button, self._player.state()))
        hero = tag(
            "div.home-hero",
            tag("h1", tr("Learn Raft by breaking a cluster.")),
            tag(
                "p.muted", tr("Raft lets several computers (nodes) agree on the same data, even if some of them crash.")
            ),
            tag(
                "div.home-start",
                tag("a.button.main", tr("Start the first lesson"), href="#/learn/why-logs"),
                tag("a.button.game", tr("Play a game"), href="#/break/game"),
                tag("p", tag("b", tr("Do you teach Raft?")), lecture_links("a", "a")),
            ),
            tag("section", top, stage, words, tag("p.muted.home-words", inline(_WORDS)), aria_label=hint),
        )
        foot = tag("footer.muted", tag("a", tr("Licences"), href="licences.txt"))
        return tag("div.home", header(menu()), tag("main", hero, self._cards), foot)

    def _scene(self) -> Scene:
        scene = self._player.scene()
        return replace(scene, before=_plain(scene.before), after=_plain(scene.after))

    @property
    def shows_result(self) -> bool:
        """Return whether the movement of the current beat is over."""
        return self._player.at_ms >= self._player.show.result_ms(self._player.beat)

    def is_moving(self) -> bool:
        return self._is_playing and not self._is_waiting

    def tick(self, elapsed_ms: float) -> None:
        """Advance the animation.

        One long tick must have the same result as many short ticks. The browser plays a recording while Python loads,
        and Python then catches up in one tick.
        """
        player = self._player
        while self.is_moving():
            end_ms = player.show.duration_ms(player.beat, by_key=player.beat == 0)
            left_ms = max(end_ms, time_to_read_ms(player, self._with_words)) - player.at_ms
            player.at_ms += min(elapsed_ms, left_ms)
            elapsed_ms -= left_ms
            if elapsed_ms < 0:
                return
            self._next_beat()

    def _next_beat(self) -> None:
        player, cluster = self._player, self._player.state()
        kinds = [beat.kind for beat in player.show.beats[player.beat :]]
        has_majority = 2 * sum(node.status is UP for node in cluster.nodes.values()) > len(cluster.nodes)
        # After a commit, don't say that nothing else happens. Give the next command instead.
        if len(kinds) > 1 and not (has_majority and kinds == ["entry.commit", "stays"]):
            # A visitor can't understand yet why an entry of an older term waits. The next command commits it anyway.
            player.go(player.beat + (2 if kinds[1] == "entry.old" and len(kinds) > 2 else 1))
            player.begin()
            if player.current_beat.is_about(*COMMIT_KINDS) and not player.show.lead_in(player.beat):
                player.at_ms = player.show.reading_ms(player.beat)  # Don't say "commits" beside a dashed entry.
        elif cluster.leader() is None or not has_majority:
            self._is_waiting = True
        elif self._since_click == _MOST_WITHOUT_CLICK:
            self._is_playing = False
        else:
            self._commands, self._since_click = self._commands + 1, self._since_click + 1
            self._give(_command(self._commands))

    def _give(self, command: Crash | Restart | Propose, *, at_start: bool = False) -> None:
        """Give a command, and explain its result to a visitor who has done no lesson yet."""
        self._seen = calm(self._player.scene()).after
        self._player.act(command, at_start=at_start)
        self._player.show.simplify_commits()
        self._player.show.hide_terms()

    def _play_or_pause(self) -> None:
        self._is_playing, self._since_click = not self._is_playing, 0

    def _node_button(self, cluster: Cluster, row: Row) -> tuple[str, Callable[[], None]]:
        if cluster.nodes[row.name].status is UP:
            return tr("Crash {name}", name=row.name), partial(self._act, Crash(row.name))
        return tr("Restart {name}", name=row.name), partial(self._act, Restart(row.name))

    def _act(self, command: Crash | Restart) -> None:
        """Give the command. If the caption hasn't told the result of a count yet, the command comes before it.

        Otherwise a leader's crash would seem to commit the entry that was waiting.
        """
        player, show = self._player, self._player.show
        is_untold = show.lead_in(player.beat) and player.scene().sentence == show.lead_in(player.beat)
        self._give(command, at_start=bool(is_untold) or show.is_inside_step(player.beat))
        self._is_playing, self._is_waiting, self._has_clicked, self._since_click = True, False, True, 0


@lru_cache(maxsize=4)  # The drawing reuses its shapes only if it gets the same object again.
def _plain(picture: Picture) -> Picture:
    """Return the picture without pale nodes. No legend explains them here, and a pale node looks crashed."""
    return picture.without_pale_nodes()


def _command(number: int) -> Propose:
    return Propose(f"x={number}", client="c1")


def _cards(browser: Browser) -> Element:
    lessons = len(list(data_path("lessons").glob("*/lesson.yaml")))
    scenarios = len(list(data_path("lessons", "scenarios").glob("*.yaml")))
    learn = tag(
        "a.card",
        _icon("votes", "", "", ""),
        tag("h2", tr_as("page", "Learn")),
        tag("p.muted", tr("Answer a question. Then the cluster shows you what really happens.")),
        tag("b", tr("{lessons} lessons", lessons=lessons)),
        href="#/learn",
    )
    watch = tag(
        "a.card",
        _icon("film", ""),
        tag("h2", tr_as("page", "Watch")),
        tag("p.muted", tr("See what a crash or a partition does. The picture is large enough for a lecture hall.")),
        tag("b", tr("{scenarios} scenarios", scenarios=scenarios)),
        href="#/watch",
    )
    debug = tag(
        "label.card",
        _icon("files", "n1", "n2", "n3"),
        tag("h2", tr("Debug a real cluster")),
        tag("p.muted", tr("Drop the log files of etcd, Consul, TiKV or others here. They stay on this computer.")),
        tag("b", tr("Choose files")),
        tag("input.unseen", type="file", multiple=True, on_files=partial(browser.go, "#/debug")),
    )
    check = tag(
        "a.card",
        _icon("twice", "", "", ""),
        tag("h2", tr("Your own Raft")),
        tag("p.muted", tr("Record a test of your code. See which rule of Raft your code breaks first.")),
        tag("b", tr("Go, Python, Rust or Java")),
        href="#/check",
    )
    return tag("div.home-cards", learn, watch, check, debug)


def _icon(name: str, *labels: str) -> Element:
    return tag(f"span.home-{name}", (tag("i", label) for label in labels), aria_hidden="true")
