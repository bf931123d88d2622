"""Logs with vector clocks: happens-before comes from the clocks alone, and every line is accounted for."""

from __future__ import annotations

from typing import TYPE_CHECKING

import pytest

from raftlab.core.errors import TraceError
from raftlab.core.events import SourceNoted
from raftlab.importers import read
from tests.importers.corpus import text_of
from tests.importers.looking import accounted

if TYPE_CHECKING:
    from pathlib import Path

    from raftlab.importers import Imported

GOVECTOR = text_of("govector.log")


def notes(imported: Imported) -> list[tuple[str | None, str]]:
    return [(event.node, event.text) for event in imported.events if isinstance(event, SourceNoted)]


def causes(imported: Imported) -> dict[str, str]:
    """What each note was led to by."""
    found = {}
    for event in imported.events:
        if isinstance(event, SourceNoted) and event.cause is not None:
            led = imported.events[event.cause]
            assert isinstance(led, SourceNoted)
            found[event.text] = led.text
    return found


def test_a_file_a_host(tmp_path: Path) -> None:
    whole = GOVECTOR.splitlines(keepends=True)
    for host in ("server", "client"):
        lines = [line for at in range(0, 12, 2) if whole[at].startswith(host) for line in whole[at : at + 2]]
        (tmp_path / f"{host}.log").write_text("".join(lines))

    imported = read([tmp_path / "server.log", tmp_path / "client.log"])

    assert len(notes(imported)) == 6
    assert causes(imported)["Received the answer"] == "Sending the answer"


def test_a_file_made_for_shiviz_says_how_to_read_it(tmp_path: Path) -> None:
    path = tmp_path / "for-shiviz.log"
    path.write_text(
        '(?<host>\\w+) "(?<event>.*)" (?<clock>\\{.*\\})\n'
        "^=== (?<trace>.*) ===$\n"
        'n1 "asks" {"n1":1}\n'
        "\n"
        'n2 "hears" {"n2":1, "n1":1}\n'
        "=== second ===\n"
        'n1 "asks again" {"n1":1}\n'
    )

    imported = read([path])

    assert notes(imported) == [("n1", "asks"), ("n2", "hears")]
    assert causes(imported) == {"hears": "asks"}
    assert imported.files[0].skipped == {
        "describes the format of the log": 2,
        "text that the regular expression doesn't match": 1,
        "not from the first run in this file": 2,
    }
    assert accounted(imported)


def test_the_one_line_form_and_the_event_first_form(tmp_path: Path) -> None:
    for text in ('n1 said a {"n1":1}\nn2 heard {"n1":1, "n2":1}\n', 'said a\nn1 {"n1":1}\nheard\nn2 {"n1":1,"n2":1}\n'):
        path = tmp_path / "log"
        path.write_text(text)

        assert notes(read([path], kind="shiviz")) == [("n1", "said a"), ("n2", "heard")]


def test_broken_clocks_are_counted(tmp_path: Path) -> None:
    path = tmp_path / "log"
    path.write_text(GOVECTOR + 'server {"client":9}\nwho?\nserver {"server":x}\nwhat?\n')

    imported = read([path])

    assert imported.files[0].skipped == {
        "a vector clock without a count for its own host": 2,
        "a vector clock that isn't JSON with a number for each host": 2,
    }
    assert accounted(imported)


def test_a_bad_regular_expression_is_told_with_its_place(tmp_path: Path) -> None:
    path = tmp_path / "log"
    path.write_text("(?<host>\\w+ (?<event>.*) (?<clock>.*)\n\nn1 a {}\n")

    with pytest.raises(TraceError, match=r"log:1: .* isn't a regular expression"):
        read([path])


def test_a_file_from_windows_gives_the_same_events(tmp_path: Path) -> None:
    (tmp_path / "unix.log").write_text(GOVECTOR, "utf-8", newline="\n")
    (tmp_path / "windows.log").write_text(GOVECTOR, "utf-8", newline="\r\n")

    assert read([tmp_path / "windows.log"]).events == read([tmp_path / "unix.log"]).events
