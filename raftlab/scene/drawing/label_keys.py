"""Make the keys of the labels that a picture can leave out. A page uses them to find the missing labels."""

# not translated

from typing import Final

MAP: Final = "network "
"""The keys of all shapes on the map of links begin with this text."""


def request(node: str) -> str:
    return f"{node} request"


def vote(node: str) -> str:
    return f"{node} vote"


def refusal(node: str) -> str:
    return f"{node} refusal"


def tag_line(tag: str, line: int) -> str:
    """Return the key of a line in a tag that has two lines, such as a refusal with its reason. Lines count from 0."""
    return f"{tag} text {line}"


def late_vote(node: str) -> str:
    return f"{node} late vote"


def group(node: str) -> str:
    """Return the key of a group's label at the left of a node."""
    return f"{node} group"


def group_line(node: str, line: int) -> str:
    """Return the key of a line in a group's label behind the logs. Lines count from 0."""
    return f"{group(node)} {line}"


def deleted(node: str) -> str:
    return f"{node} deleted"


def client_name(client: str) -> str:
    return f"client {client} name"
