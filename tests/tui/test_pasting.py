"""A pasted text arrives in any pieces, or without its end. It never runs as keys, and it never blocks the keyboard."""

from __future__ import annotations

import pytest

from raftlab.tui import terminal

START, END = "\x1b[200~", "\x1b[201~"
PAUSE = ""


def decoded(monkeypatch: pytest.MonkeyPatch, *reads: str) -> list[str]:
    """Return what Textual gets after each read. A `PAUSE` takes 5 seconds."""
    now_s = 100.0
    monkeypatch.setattr(terminal, "monotonic", lambda: now_s, raising=False)
    keyboard, found = terminal._Keyboard(), []
    for text in reads:
        if text == PAUSE:
            now_s += 5
        else:
            found.append(keyboard.decode(text.encode()))
    return found


@pytest.mark.parametrize("cut", range(1, 18))
def test_a_paste_loses_its_escapes_wherever_a_read_ends(monkeypatch: pytest.MonkeyPatch, cut: int) -> None:
    pasted = f"{START}a\x1b[Aqz{END}"

    assert "".join(decoded(monkeypatch, pasted[:cut], pasted[cut:])) == f"{START}aqz{END}"


def test_half_a_start_marker_waits_for_its_rest(monkeypatch: pytest.MonkeyPatch) -> None:
    assert decoded(monkeypatch, "x\x1b[20", PAUSE, f"0~q{END}") == ["x", f"{START}q{END}"]


def test_keys_that_begin_like_a_start_marker_do_not_wait(monkeypatch: pytest.MonkeyPatch) -> None:
    keys = ["\x1b", "[", "2", "\x1b[20~"]  # The last key is F9.

    assert decoded(monkeypatch, *keys) == keys


@pytest.mark.parametrize("keys", [(PAUSE, "q"), ("\x03",)], ids=["q after a pause", "ctrl+c at once"])
def test_a_key_ends_a_paste_without_an_end_marker(monkeypatch: pytest.MonkeyPatch, keys: tuple[str, ...]) -> None:
    assert "".join(decoded(monkeypatch, f"{START}a", *keys)) == f"{START}a{END}{keys[-1]}"


def test_a_slow_connection_does_not_end_a_paste(monkeypatch: pytest.MonkeyPatch) -> None:
    reads = (f"{START}a", "q", PAUSE, " quite a long piece\x1b[20", PAUSE, "1~")

    assert "".join(decoded(monkeypatch, *reads)) == f"{START}aq quite a long piece{END}"
