"""Shorten a node's name, so that it fits into the node's shape."""

from __future__ import annotations

import re

from raftlab.core.model import original_name


def short_name(name: str) -> str:
    """Return a name in at most 3 characters, such as "L1" for "leader1". A final "+" marks a new ID, and stays."""
    if re.fullmatch(r"[1-9a-f][0-9a-f]{11,}\+*", name):  # People recognize a long ID by its first characters.
        return name[:2] + "+" if name.endswith("+") else name[:3]
    if port := re.fullmatch(r"127\.0\.0\.1:(\d\d)(379|380|\d00)", name):
        # A local etcd cluster often uses the ports 12380, 22380 and 32380.
        return ":" + port[1]
    if subnet := re.fullmatch(r"10\.0\.([1-9])\.(\d+)(:\d+)?", name):  # In a cloud, often only the subnets differ.
        return subnet[1] + f".{subnet[2]}"[-2:]
    if re.fullmatch(r"127\.0\.0\.1:\d\d+", name):  # On one machine, only the ports differ.
        return ":" + name[-2:]
    if address := re.fullmatch(r"\d+\.\d+\.(\d\.\d)(:\d+)?", name):  # There is room for the subnet, too.
        return address[1]
    if address := re.fullmatch(r"\d+\.\d+\.\d+(\.\d+)(:\d+)?", name):
        return address[1][-3:]
    if len(name) > 3 and name.endswith("+"):
        return short_name(original_name(name))[-2:] + "+"
    return name if len(name) <= 3 else name[0].upper() + "".join(it for it in name[-2:] if it.isdecimal())
