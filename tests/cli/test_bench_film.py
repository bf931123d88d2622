"""`raftlab bench projector` works without the optional program ffmpeg."""

from subprocess import CompletedProcess

from raftlab.cli.bench import projecting


def test_without_ffmpeg_the_film_is_left_out_with_advice(monkeypatch, capsys) -> None:
    monkeypatch.setattr("shutil.which", lambda name: None)
    monkeypatch.setattr(projecting, "find_spec", lambda name: None)
    monkeypatch.setattr("subprocess.run", lambda *arguments, **more: CompletedProcess([], 0, "1.5"))

    names = [figure[0] for figure in projecting.measure()]

    assert names == ["projector.frame_cpu_ms", "projector.first_frame_s"]
    assert "install ffmpeg" in capsys.readouterr().err
