"""A command names a real client URL only if that is safe."""

import gzip
import re
from pathlib import Path

import pytest

from raftlab.diagnose import as_text
from raftlab.diagnose.client_urls import ClientUrls, usable_urls
from tests.diagnose.test_outages import OUTAGES, diagnosed


def test_the_test_of_writes_goes_to_a_node_that_runs() -> None:
    found = diagnosed(OUTAGES / "dead-35")

    assert re.fullmatch(r"etcdctl lease grant 10 --endpoints=http://10.99.0.2:\d+", found.write_command)
    assert "as n2's client URL" in found.write_test


def test_the_advice_has_the_url_and_explains_it_once() -> None:
    text = as_text(diagnosed(OUTAGES / "full-35"), 500)

    assert "RUNNING_NODE" not in text
    assert text.count("'s client URL") == 1


@pytest.mark.parametrize("outage", ["force-34", "emptymajority-35", "corrupt-35"])
def test_raftlab_chooses_no_node_if_the_nodes_can_have_different_data(outage: str) -> None:
    assert "The log files name" not in as_text(diagnosed(OUTAGES / outage), 500)


@pytest.mark.parametrize("url", ["http://localhost:2379", r"http://0.0.0.0:\1", r"http://a:\1;reboot"])
def test_a_url_that_is_shared_or_harmful_stays_out_of_the_commands(url: str, tmp_path: Path) -> None:
    for file in (OUTAGES / "full-35").iterdir():
        text = gzip.decompress(file.read_bytes()).decode()
        (tmp_path / file.stem).write_text(re.sub(r'(?<=advertise-client-urls":\[")http://[\d.]+:(\d+)', url, text))

    assert "alarm disarm --endpoints=RUNNING_NODE" in as_text(diagnosed(tmp_path), 500)


@pytest.mark.parametrize("outage", ["login-34", "rbac-35", "toolarge-35"])
def test_refused_clients_get_no_test_that_could_succeed(outage: str) -> None:
    assert not diagnosed(OUTAGES / outage).write_test


def test_if_the_user_must_choose_the_data_no_command_has_chosen_a_node() -> None:
    texts = {it.name: as_text(diagnosed(it), 900) for it in OUTAGES.iterdir() if it.is_dir()}

    # A step that begins with "If you choose n2's cluster" can name n2.
    later = {name: re.sub(r"(?s)If you choose \w+'s cluster.*?Or, if", "", it) for name, it in texts.items()}
    assert [name for name, text in later.items() if "--endpoints=http" in text.partition("Choose ")[2]] == []
    assert "--endpoints=HOST:PORT snapshot save" in texts["force-34"]


def test_a_loopback_url_is_no_help_if_other_nodes_have_other_machines() -> None:
    logged = {"a": "http://localhost:2379", "b": "http://10.0.0.2:2379"}

    assert ClientUrls(logged, logged, ["a", "b"], ()).in_text("RUNNING_NODE") == logged["b"]


def test_without_a_leader_the_removal_of_a_missing_voter_goes_to_a_node_that_waits() -> None:
    assert re.search(r"member remove \w+ --endpoints=http", as_text(diagnosed(OUTAGES / "stopthenadd-34"), 500))


def test_nodes_that_swap_their_ids_keep_their_urls() -> None:
    assert "_NODE" not in as_text(diagnosed(OUTAGES / "swap-34"), 500)


def test_a_url_that_two_nodes_share_names_no_node() -> None:
    assert usable_urls({"a": "http://x:1", "b": "http://x:1", "c": "http://y:1"}, "abc") == {"c": "http://y:1"}


@pytest.mark.parametrize(("nodes", "text"), [("a", "EACH_NODE"), ("ab", "http://a:1,http://b:1"), ("abc", "EACH_NODE")])
def test_a_command_for_each_node_needs_several_nodes_and_all_their_urls(nodes: str, text: str) -> None:
    assert ClientUrls({"a": "http://a:1", "b": "http://b:1"}, nodes, [], ()).in_text("EACH_NODE") == text
