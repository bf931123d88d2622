"""A tar or zip file opens like a folder."""

from __future__ import annotations

import errno
import gzip
import io
import os
import re
import shutil
import tarfile
import zipfile
from pathlib import Path

import pytest
from click.testing import CliRunner

from raftlab.cli import main
from raftlab.core.errors import TraceError
from raftlab.importers import read
from raftlab.session import open_traces
from raftlab.session.debug.source_lines import line_of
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
            archive.writestr(f"{number}.log", b"x" * (8 << 20))

    with pytest.raises(TraceError, match="times larger"):
        read([tmp_path / "a.zip"])


def test_empty_files_count_for_the_size_of_an_archive(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("raftlab.files.reading._MANY_UNPACKED", 500_000)  # The tar file alone is smaller.
    archive = tar_with(tmp_path / "a.tgz", {f"{number}.log": b"" for number in range(500)})

    with pytest.raises(TraceError, match="times larger"):
        read([archive])


def test_an_archive_in_an_archive_stays_packed(tmp_path: Path) -> None:
    inner = tar_with(tmp_path / "inner.tgz", {"b.log": LINE})

    found = read([tar_with(tmp_path / "a.tgz", {"a.log": LINE, "inner.tgz": inner.read_bytes()})])

    assert found.files[1].skipped == {"a tar or zip file: unpack it first": 1}


def test_following_an_archive_is_no_error(tmp_path: Path) -> None:
    paths = [str(tar_with(tmp_path / "a.tgz", {"a.log": LINE, "a.log.1": LINE.replace(b":14:", b":13:")}))]
    following = Following(paths, None, open_traces(paths))

    assert following.look() is None
    assert len(following.read().files) == 2


def output_of(*words: object) -> str:
    return CliRunner().invoke(main, [str(it) for it in words]).output


def test_files_with_the_same_name_are_all_read(tmp_path: Path) -> None:
    names = ["etcd.log", "./etcd.log", "/etcd.log"]
    archive = tar_with(tmp_path / "a.tgz", {it: LINE.replace(b"term 2", b"term %d" % len(it)) for it in names})

    files = [Path(it.file).relative_to(archive).as_posix() for it in read([archive]).files]

    assert files == ["etcd.log", "same-name-2/etcd.log", "same-name-3/etcd.log"]


def test_a_damaged_last_header_is_not_the_end_of_the_archive(tmp_path: Path) -> None:
    (tmp_path / "a.tar").write_bytes(tarfile.TarInfo("a").tobuf() + b"x" * 512 + bytes(10240))

    with pytest.raises(TraceError, match="Copy it again"):
        read([tmp_path / "a.tar"])


@pytest.mark.parametrize(("kind", "size"), [(tarfile.REGTYPE, 1 << 60), (b"Z", 1 << 60), (tarfile.REGTYPE, -512)])
def test_a_wrong_size_of_a_skipped_file_is_an_error(kind: bytes, size: int, tmp_path: Path) -> None:
    info = tarfile.TarInfo(".hidden")
    info.type, info.size = kind, size
    (tmp_path / "a.tar").write_bytes(tarfile.TarInfo("a").tobuf() + info.tobuf(tarfile.GNU_FORMAT) + bytes(10240))

    with pytest.raises(TraceError, match="Copy it again"):
        read([tmp_path / "a.tar"])


def test_a_huge_header_is_refused(tmp_path: Path) -> None:
    with pytest.raises(TraceError, match="Copy it again"):
        read([tar_with(tmp_path / "a.tgz", {"a" * (1 << 20): LINE})])


def test_a_hidden_folder_in_an_archive_is_read_but_a_hidden_file_is_not(tmp_path: Path) -> None:
    archive = tar_with(tmp_path / "a.tgz", {"home/.local/a.log": LINE, "home/.local/._a.log": b"from macOS"})

    assert [Path(it.file).name for it in read([archive]).files] == ["a.log"]


def test_you_can_name_a_folder_or_a_file_in_an_archive(tmp_path: Path) -> None:
    archive = tar_with(tmp_path / "a.tgz", {"logs/a.log": LINE, "other/b.log": LINE * 2})

    assert [Path(it.file).name for it in read([archive / "logs"]).files] == ["a.log"]
    assert "needs a terminal" in output_of("debug", archive / "logs" / "a.log")
    assert "there is no such file" in output_of("debug", archive / "logs" / "b.log")


def test_a_full_disk_is_not_the_fault_of_the_archive(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    def fail(*_: object) -> None:
        raise OSError(errno.ENOSPC, "No space left on device")

    monkeypatch.setattr("os.utime", fail)

    with pytest.raises(TraceError, match="set TMPDIR"):
        read([tar_with(tmp_path / "a.tgz", {"a.log": LINE})])


@pytest.mark.parametrize("name", ["logs", "a.tgz", "a.tgz/a.trace"])
def test_a_trace_in_a_folder_or_an_archive_is_called_a_trace(name: str, tmp_path: Path) -> None:
    (trace := tmp_path / "logs" / "a.trace").parent.mkdir()
    output_of("run", "healthy-cluster", "-o", trace)
    tar_with(tmp_path / "a.tgz", {"a.trace": trace.read_bytes()})

    assert "this is a raftlab trace" in output_of("diagnose", tmp_path / name)


def test_a_file_without_a_date_keeps_the_times_of_its_lines(tmp_path: Path) -> None:
    line = b"Mar  9 02:14:05 host etcd[7]: a became leader at term 2\n"

    found = read([tar_with(tmp_path / "a.tgz", {"a.log": line})], "etcd-log")

    assert found.events[-1].at_us // 1_000_000 % 86_400 == 2 * 3600 + 14 * 60 + 5


@pytest.mark.parametrize("form", ["gztar", "zip"])
@pytest.mark.soak
def test_the_zeros_in_the_folder_of_a_running_etcd_are_no_error(form: str, tmp_path: Path) -> None:
    wal = min(DATA.rglob("*.wal.gz"))
    (folder := tmp_path / "wal").mkdir()
    for name, data in {wal.stem: gzip.decompress(wal.read_bytes()), "0.tmp": b""}.items():
        (folder / name).write_bytes(data)
        os.truncate(folder / name, 64_000_000)

    found, wanted = read([packed(folder, form, tmp_path)]), read([folder])

    assert found.events == wanted.events
    assert [it.skipped for it in found.files] == [it.skipped for it in wanted.files]


def test_endless_zeros_are_refused(tmp_path: Path) -> None:
    with tarfile.open(tmp_path / "a.tar", "w") as tar:
        info = tarfile.TarInfo("a.log")
        info.pax_headers = {"GNU.sparse.map": "0,0", "GNU.sparse.size": str(1 << 50)}
        tar.addfile(info)

    with pytest.raises(TraceError, match="times larger"):
        read([tmp_path / "a.tar"])


@pytest.mark.parametrize("form", ["gztar", "xztar", "bztar"])
def test_the_commands_name_an_archive_that_they_skip(form: str, tmp_path: Path) -> None:
    (folder := tmp_path / "logs").mkdir()
    (folder / "a.log").write_bytes(LINE)
    archive = packed(OUTAGE, form, folder)

    assert re.search(f"skips {archive} .*unpack it first", output_of("diagnose", folder))
    assert re.search(f"{archive}: skipped: .*unpack it first", output_of("import", folder, "-o", tmp_path / "a.trace"))


@pytest.mark.parametrize("form", ["xztar", "bztar"])
def test_other_kinds_of_compression_must_be_unpacked_first(form: str, tmp_path: Path) -> None:
    with pytest.raises(TraceError, match="unpack it first"):
        read([packed(OUTAGE, form, tmp_path)])


def test_a_zip_file_with_a_password_is_explained(tmp_path: Path) -> None:
    with zipfile.ZipFile(tmp_path / "a.zip", "w") as archive:
        archive.writestr("a.log", LINE)
        archive.infolist()[0].flag_bits |= 1

    with pytest.raises(TraceError, match="needs a password"):
        read([tmp_path / "a.zip"])


def test_an_empty_name_does_not_mean_the_current_folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    (tmp_path / "a.log").write_bytes(LINE)
    monkeypatch.chdir(tmp_path)

    assert "names is empty" in output_of("diagnose", "")
