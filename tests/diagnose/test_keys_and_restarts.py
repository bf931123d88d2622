"""An answer names the real cause, shows no secret, and gives only the times that the files prove."""

from pathlib import Path

import pytest

from raftlab.diagnose import as_text
from raftlab.session import open_traces
from raftlab.session.debug.source_lines import line_of
from tests.diagnose.test_outages import OUTAGES, diagnosed
from tests.diagnose.test_short_outages import write_logs

REFUSAL = "{0} bc warns failed to parse a JWT token (error: signature is invalid); {0} bc warns invalid auth token"
WRONG_KEY = "; ".join(map(REFUSAL.format, (20, 25, 30)))
NO_ACCESS = "10 bc fails cannot access data directory: open /d: permission denied; 12 a gives-up 2; 30 a asks 3"


@pytest.mark.parametrize(
    ("outage", "right", "wrong"),
    [
        (WRONG_KEY, "`--auth-token`", "password"),
        (WRONG_KEY, "from 02:00:20 to 02:00:30", "login failed"),
        ("20 c reloads; 21 c follows a 2; 40 c reloads; 41 c follows a 2", "was before 02:00:20", "time was at"),
        (NO_ACCESS, "The steps above are for b. Repeat them for c.", "Then start b and c"),
    ],
)
def test_an_answer_has_the_right_words(outage: str, right: str, wrong: str, tmp_path: Path) -> None:
    write_logs(f"healthy; {outage}", tmp_path / "logs")

    text = as_text(diagnosed(tmp_path / "logs"), 500)

    assert right in text
    assert wrong not in text


def test_authentication_does_not_explain_restarts(tmp_path: Path) -> None:
    restarts = "10 b stops; 11 b starts 2; 12 b follows a 2; 15 c stops; 16 c starts 2; 17 c follows a 2"
    write_logs(f"healthy; {restarts}", logs := tmp_path / "logs")
    with (logs / "a.log").open("a", encoding="utf-8") as file:
        file.write('{"level":"info","ts":"2026-03-09T02:00:09.000Z","msg":"enabled authentication"}\n')

    assert "authentication" not in as_text(diagnosed(logs), 500)


def test_wal_files_without_a_leader_need_the_text_logs() -> None:
    assert "text log files" in diagnosed(OUTAGES / "../etcd/part_leader3-wal").headline


@pytest.mark.parametrize(
    "line",
    [
        '{"level":"warn","ts":"2026-03-09T02:00:09.000Z","msg":"invalid auth token","token":"eyJ.a-b_c.SECRET"}',
        "2026-03-09 02:00:09.000000 W | auth: invalid auth token: SECRET.12",
    ],
)
def test_neither_an_event_nor_its_line_shows_a_token(line: str, tmp_path: Path) -> None:
    write_logs("healthy", tmp_path / "logs")
    path = tmp_path / "logs" / "a.log"
    path.write_text(f"{path.read_text('utf-8')}{line}\n", "utf-8")

    timeline = open_traces([str(path)]).timeline

    for text in (str(timeline.event(len(timeline) - 1)), line_of(str(path), 3)):
        assert "***" in text
        assert "SECRET" not in text
