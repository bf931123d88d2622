"""A note must not seem to say something that its log line doesn't say."""

from raftlab.core.events import SourceNoted
from raftlab.view.describe.observed import _noted


def test_an_error_that_stops_a_node_shows_no_level() -> None:
    event = SourceNoted(1, "n1", None, None, "fatal: failed to verify flags")

    assert _noted(event) == "A process of n1 stops with an error: failed to verify flags"


def test_a_node_that_logs_a_new_address_does_not_seem_to_have_changed_it() -> None:
    text = "updated member (updated-remote-peer-id: n2, updated-remote-peer-urls: [http://x:1])"

    assert _noted(SourceNoted(1, "n3", None, None, text)) == "n3 learns that the address of n2 is now http://x:1"


def test_an_id_mismatch_says_which_id_was_expected() -> None:
    fields = "remote-peer-id-stream-handler: n3, remote-peer-id-header: n2, remote-peer-id-from: n1, cluster-id: 9a"
    texts = (
        f"warning: ignored streaming request; ID mismatch ({fields})",
        "error: streaming request ignored (ID mismatch got n2 want n3)",
    )

    said = {_noted(SourceNoted(1, "n2", None, None, it)) for it in texts}

    assert said == {"The process at n2's address refuses a connection: it has n3's ID"}


def test_a_message_for_another_id_names_the_address() -> None:
    text = "warning: rejected Raft message to mismatch member (mismatch-member-id: n3)"

    assert _noted(SourceNoted(1, "n3", None, None, text)).endswith("refuses a message for n3: it has another ID")
