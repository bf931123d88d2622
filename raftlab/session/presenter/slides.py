"""These layers hide the cluster: the black screen, the title slides, and the list of rules."""

from __future__ import annotations

from raftlab.language import tr, tr_as
from raftlab.scene.lecture.screens import Key, LectureScreen
from raftlab.session.part import Part
from raftlab.session.presenter.keys import BACK, COMMAND_KEYS, GENERAL_HINTS, GO_ON, HELP, NEXT
from raftlab.session.presenter.layer import Layer


class BlackScreen(Layer):
    """Any key brings the picture back."""

    stops_animation = takes_every_key = True

    def press(self, key: str) -> None:
        self.close()

    def view(self) -> LectureScreen:
        return LectureScreen(black=True)


class TitleSlide(Layer):
    """The keys that both kinds of title slides have."""

    stops_animation = True

    def press(self, key: str) -> None:
        presenter = self.presenter
        if key in NEXT:
            self.close()
            self._go_on()
        elif key in BACK and presenter.at:
            self.close()
            presenter.previous_part()
        elif key in BACK:
            presenter.show_title()
        elif key in ("s", "end", *HELP):
            presenter.story.press(key)
        elif key in ("o", "u", *COMMAND_KEYS) or key.isdecimal():
            presenter.reply.message = tr("begin the scene first")

    def _go_on(self) -> None:
        raise NotImplementedError

    def _hints(self) -> tuple[Key, ...]:
        reply = self.presenter.reply
        if reply.shows_help:
            return self.presenter.watching_hints
        return (("PageDown", reply.message),) if reply.message else ()


class LectureTitle(TitleSlide):
    def _go_on(self) -> None:
        self.presenter.layers.append(PartTitle(self.presenter))

    def view(self) -> LectureScreen:
        return LectureScreen(
            slide=self.presenter.part.lecture, keys=self._hints() or (GO_ON, ("?", tr_as("keyboard", "Keys")))
        )


class PartTitle(TitleSlide):
    def _go_on(self) -> None:
        self.presenter.player.start()

    def view(self) -> LectureScreen:
        return LectureScreen(slide=self.presenter.part.title_slide(self.presenter.planned), keys=self._hints())


class RuleList(Layer):
    """The last picture of a lecture. It lists the taught rules, or all rules if there are none yet."""

    # A remote control has no `s`, so PageDown also leads to an extra part. But one click too many must not do this.
    _offers_extra = False

    @property
    def _next_extra(self) -> Part | None:
        return next((it for it in self.presenter.parts[self.presenter.at + 1 :] if it.is_extra), None)

    def press(self, key: str) -> None:
        if key in BACK:
            self.close()
        elif key in NEXT and self._offers_extra and (extra := self._next_extra):
            self.presenter.open_part(extra)
        elif key in NEXT:
            self._offers_extra = True
        elif key == "home":
            self.close()
            self.presenter.player.go(0)
        elif key in ("s", *HELP):
            self.presenter.story.press(key)

    def view(self) -> LectureScreen:
        presenter = self.presenter
        taught = presenter.taught_rules
        hints: tuple[Key, ...] = GENERAL_HINTS if presenter.reply.shows_help else ()
        if (extra := self._next_extra) and not hints:
            words = tr("extra scenes, from scene {number} on", number=presenter.planned.index(extra) + 1)
            hints = (("PageDown" if self._offers_extra else "s", words),)
        return LectureScreen(rules=taught or presenter.rules, scene=presenter.player.scene(), keys=hints)
