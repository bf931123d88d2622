"""A tar or zip file opens like a folder."""

from __future__ import annotations

import io
import os
import shutil
import tarfile
import zipfile
from pathlib import Path

import pytest

from raftlab.core.errors import TraceError
from raftlab.importers import read
from raftlab.session import open_traces
from raftlab.session.debug_view import line_of
from raftlab.session.following import Following

DATA = Path(__file__).parents[1] / "data"
OUTAGE = DATA / "outages" / "force-34"
LINE = b"2026-03-09 02:14:00.000000 I | raft: a became leader at term 2\n"
FORMS = ["tar", "gztar", "zip"]


def packed(folder: Path, form: str, tmp_path: Path) -> str:
    return shutil.make_archive(str(tmp_path / "bundle"), form, folder)


def tar_with(path: Path, files: dict[str, bytes]) -> Path:
    with tarfile.open(path, "w:gz") as tar:
        for name, data in files.items():
            info = tarfile.TarInfo(name)
            info.size = len(data)
            tar.addfile(info, io.BytesIO(data))
    return path


@pytest.mark.parametrize("form", FORMS)
def test_an_archive_has_the_events_and_the_lines_of_its_folder(form: str, tmp_path: Path) -> None:
    archive = packed(OUTAGE, form, tmp_path)

    found, wanted = read([archive]), read([OUTAGE])

    assert found.events == wanted.events
    assert [it.file for it in found.files] == [it.file.replace(str(OUTAGE), archive) for it in wanted.files]
    own, other = found.origins[-1], wanted.origins[-1]
    assert own
    assert other
    assert line_of(own.file, own.line) == line_of(other.file, other.line)


def test_an_archive_can_contain_a_write_ahead_log(tmp_path: Path) -> None:
    folder = min(DATA.rglob("*.wal.gz")).parent

    assert read([packed(folder, "gztar", tmp_path)]).events == read([folder]).events


@pytest.mark.parametrize("form", FORMS)
def test_a_line_without_a_year_gets_the_year_of_its_file(form: str, tmp_path: Path) -> None:
    (log := tmp_path / "logs" / "a.log").parent.mkdir()
    log.write_text("Mar  9 02:14:00 host etcd[7]: a became leader at term 2\n")
    os.utime(log, (1_500_000_000, 1_500_000_000))

    assert read([packed(log.parent, form, tmp_path)], "etcd-log").events == read([log], "etcd-log").events


def test_an_archive_cannot_write_or_read_other_files(tmp_path: Path) -> None:
    (tmp_path / "secret.log").write_bytes(LINE)
    names = [f"{tmp_path}/absolute.log", "../" * 20 + f"{tmp_path}/above.log"]
    with tarfile.open(tmp_path / "a.tar", "w") as tar:
        link = tarfile.TarInfo("link.log")
        link.type, link.linkname = tarfile.SYMTYPE, str(tmp_path / "secret.log")
        tar.addfile(link)
        for name in names:
            info = tarfile.TarInfo(name)
            info.size = len(LINE)
            tar.addfile(info, io.BytesIO(LINE))

    files = [Path(it.file) for it in read([tmp_path / "a.tar"]).files]

    assert sorted(it.name for it in files) == ["above.log", "absolute.log"]
    assert all(tmp_path / "a.tar" in it.parents and ".." not in it.parts for it in files)
    assert sorted(it.name for it in tmp_path.iterdir()) == ["a.tar", "secret.log"]


@pytest.mark.parametrize(("form", "size"), [("tar", 512), ("tar", 3000), ("gztar", 3000), ("gztar", -4), ("zip", -40)])
def test_an_incomplete_archive_is_an_error(form: str, size: int, tmp_path: Path) -> None:
    archive = Path(packed(OUTAGE, form, tmp_path))
    archive.write_bytes(archive.read_bytes()[:size])

    with pytest.raises(TraceError, match="Copy it again"):
        read([archive])


def test_an_archive_that_could_fill_the_disk_is_refused(tmp_path: Path) -> None:
    with zipfile.ZipFile(tmp_path / "a.zip", "w", zipfile.ZIP_DEFLATED) as archive:
        for number in range(10):
            archive.writestr(f"{number}.log", bytes(8 << 20))

    with pytest.raises(TraceError, match="times larger"):
        read([tmp_path / "a.zip"])


def test_an_archive_in_an_archive_stays_packed(tmp_path: Path) -> None:
    inner = tar_with(tmp_path / "inner.tgz", {"b.log": LINE})

    found = read([tar_with(tmp_path / "a.tgz", {"a.log": LINE, "inner.tgz": inner.read_bytes()})])

    assert found.files[1].skipped == {"a tar or zip file: unpack it first": 1}


def test_following_an_archive_is_no_error(tmp_path: Path) -> None:
    paths = [str(tar_with(tmp_path / "a.tgz", {"a.log": LINE, "a.log.1": LINE.replace(b":14:", b":13:")}))]
    following = Following(paths, None, open_traces(paths))

    assert following.look() is None
    assert len(following.read().files) == 2
