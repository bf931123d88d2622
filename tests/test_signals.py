"""Signals don't interrupt raftlab's saving, and don't spoil its measurements."""

import signal
from concurrent.futures import ThreadPoolExecutor

import pytest

from raftlab.signals import noted_signals, repeat_if_suspended, without_signals


@pytest.mark.parametrize("fails", [False, True])
def test_a_measurement_with_a_pause_is_repeated(fails: bool) -> None:
    results = [2, 9000]

    def measure() -> int:
        if (result := results.pop()) == 9000:
            signal.raise_signal(signal.SIGCONT)
            if fails:
                raise TimeoutError
        return result

    assert repeat_if_suspended(measure) == 2
    with pytest.raises(IndexError):
        repeat_if_suspended(measure)


def test_a_demo_can_measure_in_its_own_thread() -> None:
    with ThreadPoolExecutor() as pool:
        assert pool.submit(repeat_if_suspended, lambda: 2).result() == 2


def test_under_nohup_a_closed_terminal_is_still_ignored() -> None:
    before = signal.signal(signal.SIGHUP, signal.SIG_IGN)

    with noted_signals() as received:
        signal.raise_signal(signal.SIGHUP)
        signal.raise_signal(signal.SIGTERM)

    assert (signal.signal(signal.SIGHUP, before), received) == (signal.SIG_IGN, [signal.SIGTERM])


def test_ctrl_c_comes_after_the_saving() -> None:
    saved = []

    @without_signals()
    def save() -> None:
        signal.raise_signal(signal.SIGINT)
        saved.append(True)

    with pytest.raises(KeyboardInterrupt):
        save()
    assert saved
