"""`raftlab show` does only the necessary work before its first frame."""

from raftlab.cli.show import _after_first_frame, _presenter


def test_the_other_scenarios_are_read_only_after_the_first_frame() -> None:
    presenter = _presenter("healthy-cluster", None, None, None, short=False)
    assert not presenter.others

    _after_first_frame(presenter, 0)

    assert "split-vote" in [it.name for it in presenter.others]
