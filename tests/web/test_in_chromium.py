"""The built site in a real browser."""

from __future__ import annotations

import gzip

import zstandard

from raftlab.content import data_path


def test_three_etcd_logs_that_are_dropped_on_the_home_page_get_their_diagnosis(visit, tmp_path):
    logs = sorted(data_path("lessons", "22-a-real-outage", "outage").glob("*.gz"))
    plain, packed = tmp_path / "n1.log", tmp_path / "n2.log.zst"
    plain.write_bytes(gzip.decompress(logs[0].read_bytes()))
    packed.write_bytes(zstandard.compress(gzip.decompress(logs[1].read_bytes())))
    page = visit("", reduced_motion="reduce")
    mouse = page.context.new_cdp_session(page)
    data = {"items": [], "files": [str(plain), str(packed), str(logs[2])], "dragOperationsMask": 1}

    for step in ("dragEnter", "dragOver", "drop"):
        mouse.send("Input.dispatchDragEvent", {"type": step, "x": 300, "y": 300, "data": data})

    assert page.inner_text(".finding h1:focus") == "n1 came back and made the leader step down."
    assert page.url.endswith("#/debug")
    page.keyboard.press("4")
    assert "became leader at term 8" in page.inner_text(".raw:has-text('n2.log.zst:187')")
