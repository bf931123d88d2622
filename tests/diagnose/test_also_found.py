"""The other findings add to the main advice. They don't repeat it, and they don't undo it."""

from __future__ import annotations

import gzip
import json
from pathlib import Path

import pytest

from raftlab.diagnose import as_text
from tests.diagnose.test_advice import text_of
from tests.diagnose.test_outages import OUTAGES, diagnosed
from tests.diagnose.test_short_outages import LOCKED, write_logs

DENIED = "warns auth: permission denied"
PORT_IN_USE = "listen tcp b:1: bind: address already in use"
SMALL_DELAYS = "healthy; 5 a is-late 1ms; 6 a is-late 2ms; 7 a is-late 3ms; 8 a is-late 1ms"


@pytest.mark.parametrize(
    ("name", "stays", "goes"),
    [
        ("wrongrm-35", "what ended the process", "old data"),
        ("copykill-34", "what ended the process", "old data"),
        ("leaderurl-35", "address back", "old data"),
        ("portdown-35", "Find out why n3 stopped", "Start n"),
        ("swap-34", "find out who did", "Read the error"),
        ("forcereadd-35", "Now n1 starts without the error", "are healthy"),
        ("torn-35", "1. If n1 works again now, skip", "rebuild"),
        ("twocas-35", "find out what ended the process", "If n1 is still down"),
    ],
)
def test_another_finding_advises_only_what_is_left_to_do(name: str, stays: str, goes: str) -> None:
    rest = as_text(diagnosed(OUTAGES / name), 500).partition("Also found:")[2]

    assert stays in rest
    assert goes not in rest


@pytest.mark.parametrize(
    ("outage", "words", "count"),
    [
        ("healthy; 10 b stops; 20 ac stops; 27 b lacks-entries 0", "Start b, if", 0),
        (LOCKED, "Start c", 1),
        (SMALL_DELAYS, "no cause of an outage", 1),
        (f"{SMALL_DELAYS}; 9 a is-late 200ms", "no cause of an outage", 0),
        (f"{SMALL_DELAYS}; 20 c fails boom", "no cause of an outage", 0),
        (f"healthy; 10 b fails {PORT_IN_USE}; 30 b fails w: read-only file system", "30, b fails with another", 1),
        (
            "healthy; 10 c stops; 20 b fails boom; 22 a gives-up 2",
            "Start b, unless you know that its data is damaged",
            1,
        ),
        (f"healthy; 10 abc {DENIED}", "another request", 0),
        ("healthy; 5 a is-late 1ms; 6 a is-late 200ms; 20 c fails boom", "02:00:06: a sends a heartbeat 200 ms", 1),
        ("healthy; 10 b fails write w: read-only file system", "file system was read-only", 1),
        ("healthy; 10 b fails write w: read-only file system", "findmnt", 1),
        ("healthy; 10 b fails flag provided but not defined: -x", "etcd --version", 1),
        ("healthy; 10 b fails failed to find database snapshot file", "cleanup job", 1),
    ],
)
def test_the_answer_says_a_fact_once_and_only_if_it_fits(outage: str, words: str, count: int, tmp_path: Path) -> None:
    assert text_of(outage, tmp_path).count(words) == count


@pytest.mark.parametrize("is_before", [True, False])
def test_only_a_change_before_the_error_is_a_suspect(is_before: bool, tmp_path: Path) -> None:
    error = {"level": "warn", "msg": "failed to apply request", "error": "auth: role already exists"}
    for file in (OUTAGES / "authon-35").glob("*.gz"):
        lines = gzip.decompress(file.read_bytes()).decode().splitlines()
        place = next(at for at, it in enumerate(lines) if '"enabled authentication"' in it)
        lines.insert(place + is_before, json.dumps(json.loads(lines[place]) | error, separators=(",", ":")))
        (tmp_path / file.stem).write_text("\n".join(lines[: place + 2]) + "\n")

    failed = next(it for it in diagnosed(tmp_path).findings if it.kind == "request-failed")

    assert ("turns on authentication" in failed.do_first[0].text) == is_before


def test_the_advice_asks_a_silent_leader_first_and_only_once(tmp_path: Path) -> None:
    start = "0 abcde voters 10 11 12 13 14; 1 a leads 2; 1 bcde follows a 2; 19 b leads 3; 19 cd follows b 3"
    write_logs("; ".join([start, *(f"{it} ae pre-asks 2" for it in range(20, 36, 2))]), tmp_path / "logs")

    text = as_text(diagnosed(tmp_path / "logs"), 500)

    assert "Do this first: Ask b whether it is still the leader" in text
    assert (text.count("a and e were probably cut off"), text.count("Ask b whether")) == (1, 1)


WRONG_KEY = "a gets-error b tls: private key does not match public key"
CUT_OFF = "0 abcde voters 10 11 12 13 14; 1 a leads 2; 1 bcde follows a 2; " + "; ".join(
    f"{it} e pre-asks 2; {it} a times-out e" for it in range(20, 36, 2)
)


@pytest.mark.parametrize(
    ("outage", "words", "is_said"),
    [
        (f"healthy; 20 {WRONG_KEY}; 20.1 a connects b", "could not load", False),
        (f"healthy; 10 {WRONG_KEY}; 20 {WRONG_KEY}; 20.1 a connects b", "could not load", True),
        (CUT_OFF.replace("; 20 e", "; 15 e times-out d; 16 e times-out d; 20 e"), "could not reach d", False),
        (
            CUT_OFF.replace("; 20 e", "; 15 e times-out d; 16 b times-out d; 17 e times-out d; 20 e"),
            "could not reach d",
            True,
        ),
    ],
)
def test_a_side_effect_is_a_finding_only_if_more_has_happened(
    outage: str, words: str, is_said: bool, tmp_path: Path
) -> None:
    write_logs(outage, tmp_path / "logs")

    assert (words in as_text(diagnosed(tmp_path / "logs"), 500)) == is_said
