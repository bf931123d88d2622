"""A picture with the nodes' memories agrees with its logs, and says what happens to the client."""

from itertools import product
from pathlib import Path

import pytest

from raftlab.content import data_path
from raftlab.scene.picture import Row
from tests.session.test_what_ifs import captions_after, presenter_after, shapes_after


def is_ahead_of_log(row: Row) -> bool:
    """Return whether the memory shows a result that the committed entries of the row can't explain."""
    if not (row.memory and row.log and row.log[0].index == 1) or row.has_newer:
        return False
    committed = [it.command for it in row.log if it.state == "committed"]
    possible = {it.replace("=", " = ") for it in committed}
    if "add x 5" in committed:
        possible |= {"x = 5", "Alice #1 is done"}
    return not set(filter(None, row.memory_line.split(" · "))) <= possible


@pytest.mark.sample
@pytest.mark.parametrize(("fault", "repair"), [("1 /", "x"), ("2 /", "x"), ("1 z", "1 z"), ("2 c", "2 r")])
def test_a_memory_is_never_ahead_of_the_drawn_commit(fault: str, repair: str) -> None:
    for step, write, wait in product((0, 1, 2, 4, 6, 12), ("", "w"), (3, 5, 7)):
        keys = f"{'> ' * step} {fault} {write} {'> ' * wait} {repair}"
        show = presenter_after("exactly-once", "", keys).player.show

        for act in map(show.act, range(len(show.beats))):
            assert not any(map(is_ahead_of_log, (*act.start.rows, *act.end.rows))), keys


@pytest.mark.parametrize(("keys", "text"), [("w > >", "z = 4"), ("w > > > w > >", "z = 5")])
def test_a_memory_shows_the_newest_other_key(keys: str, text: str) -> None:
    shapes = shapes_after("exactly-once", "n1 gets entry 3", keys)

    assert [shapes[f"n2 memory {it}"].text for it in range(3)] == ["x = 5", text, "Alice #1"]


def test_a_memory_marks_that_it_has_more_keys(tmp_path: Path) -> None:
    script = data_path("lessons", "scenarios", "exactly-once.yaml").read_text(encoding="utf-8").split("beats:")[0]
    file = tmp_path / "keys.yaml"
    file.write_text(script + '  - {at: 1100ms, propose: "b=1"}\n  - {at: 1200ms, propose: "a=2"}\n', encoding="utf-8")

    assert shapes_after(str(file), "answers Alice", "")["n2 memory 1"].text == "a = 2, …"


@pytest.mark.parametrize(("caption", "keys"), [("Alice sends", "1 /"), ("Now entries 2 and 3", "1 r")])
def test_a_what_if_shows_that_a_person_gets_her_answer(caption: str, keys: str) -> None:
    assert sum(it.startswith("n2 answers Alice: `5`.") for it in captions_after("exactly-once", caption, keys)) == 1


def test_a_run_without_sessions_ends_with_what_went_wrong() -> None:
    assert captions_after("exactly-once", "", "o 3 c")[-1] == (
        "Earlier, a request took effect more than once. This run breaks the guarantee “At Most Once”."
    )


def test_a_commit_with_a_crashed_nodes_confirmation_is_explained_even_if_a_rule_is_off() -> None:
    assert captions_after("exactly-once", "", "o 3 c")[1].endswith("But n3 had already sent a confirmation.")
