"""Each pattern of the playbook has samples in expected/signs: one for each alternative. `~` is any text."""

from __future__ import annotations

import pytest

from raftlab.core.events import ClusterCreated, MessageReceived, SourceNoted, TermAdvanced
from raftlab.core.messages import Heartbeat, HeartbeatReply
from raftlab.diagnose import diagnose
from raftlab.diagnose.playbook import pattern_of, system_of
from raftlab.diagnose.signs import _OWN_NOTES, read_signs
from raftlab.diagnose.windows import SECOND
from raftlab.trace import Timeline, TraceHeader
from raftlab.trace.codec import VERSION
from tests.expected import check_table, inputs_of

pytestmark = pytest.mark.parametrize(
    "system", ["etcd", "hashicorp", "raft-rs", "kafka", "rabbitmq", "dragonboat", "general"]
)


def notes(system: str, texts: list[str]) -> Timeline:
    timeline = Timeline(TraceHeader(VERSION, source=system, unit="clock"))
    timeline.append(ClusterCreated(0, None, None, None))
    for second, text in enumerate(texts, 100):
        timeline.append(SourceNoted(second * SECOND, "n1", None, None, text))
    return timeline


def test_each_pattern_is_the_first_that_fits_a_sample(system: str) -> None:
    patterns = {text: pattern_of(text) for texts in system_of(system).signs.values() for text in texts}
    samples = inputs_of(f"signs/{system}")
    used = {next((text for text, it in patterns.items() if it.search(sample.lower())), "") for sample in samples}
    shared = {text for texts in system_of("general").signs.values() for text in texts if system != "general"}

    assert patterns.keys() - used - shared == set()


def test_each_sample_gives_its_sign_and_each_sign_its_answer(system: str) -> None:
    samples = inputs_of(f"signs/{system}")
    signs = dict(zip(samples, read_signs(notes(system, samples), system_of(system), ())[1:], strict=True))
    patterns = [pattern_of(text) for texts in system_of(system).signs.values() for text in texts]
    first = {sign.name: sign for sign in reversed(signs.values())}

    def result(sample: str) -> list[str]:
        sign = signs[sample]
        readers = (
            *(it.read(sample) for it in _OWN_NOTES),
            *(it.search(sample.lower()) and it.groupindex for it in patterns),
        )
        names = next((it for it in readers if it is not None), ())  # Show the parts in the order of the line.
        parts = {name: getattr(sign.logged, name) for name in ("fatal", *names)}
        values = {**parts, "took_us": sign.at_us - sign.start_us}
        rows = [", ".join([sign.name, *(f"{key}={value}" for key, value in values.items() if value)])]
        answers = (diagnose(notes(system, [sample] * count)) for count in (1, 2, 3) if sign is first[sign.name])
        for count, answer in enumerate(answers, 1):
            for it in answer.findings:
                rows.append(
                    f"{count}x is {it.kind}: {it.headline} {it.effect} | {' '.join(at.text for at in it.steps)}"
                )
                rows.append(" | ".join(action.text for action in it.do_first))
            if answer.findings:
                break
        return rows

    check_table(f"signs/{system}", result)


def test_a_higher_term_in_a_heartbeat_reply_counts_as_an_answer(system: str) -> None:
    timeline = notes(system, [])
    for cause, message in ((1, Heartbeat(2)), (3, HeartbeatReply(3))):
        timeline.append(MessageReceived(SECOND, "n1", None, None, sender="n2", message=message))
        timeline.append(TermAdvanced(SECOND, "n1", cause, None, term=message.term))

    signs = read_signs(timeline, system_of(system), ())

    assert [it.answer for it in signs if it.name == "higher-term"] == [False, True]
