"""A Chinese character takes two cells."""

from __future__ import annotations

import pytest
from textual.screen import Screen
from textual.widgets import Static

from raftlab.session.questions import Option
from raftlab.tui.chooser import EditableList, RowAction
from raftlab.tui.modal import Modal
from raftlab.tui.pane import Pane, Piece
from tests.tui.screens import SMALL, showing, words_in


async def test_a_list_keeps_its_columns_and_each_key_stays_with_its_words() -> None:
    options = [Option("a", "成员变更", "添加节点"), Option("b", "n1", "领导者")]
    actions = [RowAction(key, "跳到下一个断点", print) for key in "abc"]
    async with showing(lambda: EditableList("操作", lambda: options, actions, ""), SMALL) as (app, pilot):
        await pilot.pause()
        assert "成员变更   添加节点" in words_in(app, "#box-lines")
        assert "n1         领导者" in words_in(app, "#box-lines")
        assert all(f"{it.key}: {it.words}" in words_in(app, "#box-foot") for it in actions)


async def test_the_arrow_beside_a_full_line_covers_nothing_and_looks_like_no_label() -> None:
    async with showing(lambda: Modal("操作"), SMALL) as (app, pilot):
        await pilot.pause()
        pane = app.screen.query_one(Pane)
        text = "节" * (pane.size.width // 2 - 1)
        pane.show_lines([(Piece(text),)] * 3)

        assert words_in(app, "#box-lines").replace(" ", "") == f"{text}↓"
        assert pane.canvas.rows[0][-1][2] == pane.canvas.rows[0][0][2]


@pytest.mark.parametrize("indent", [129, 130])
async def test_a_dialog_that_shrinks_leaves_the_characters_beside_it_whole(
    indent: int, monkeypatch: pytest.MonkeyPatch
) -> None:
    async with showing(Screen, with_frames=True) as (app, pilot):
        await app.screen.mount(Static((" " * indent + "连接中断\n") * 44))
        sent = []
        monkeypatch.setattr(app, "_display", lambda _, it: it and sent.append(it.render_segments(app.console)))
        await app.push_screen(Modal("操作"))
        for _ in range(4):
            await pilot.pause()

        last = [it for it in sent if "连接" in it][-1]
        assert last.count("连接") == last.count("连接中断")
