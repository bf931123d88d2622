"""The pages of the site. To add one, write a module with `open_page(browser, address)`, and add it to `PAGES`."""

from typing import Final

from raftlab.language import tr, tr_as

PAGES: Final = {
    "": "home",
    "learn": "learn",
    "watch": "watch",
    "present": "present",
    "break": "room",
    "debug": "debug",
    "check": "check",
}
"""The first part of an address, and its module. A module is loaded when somebody opens its page."""

MENU: Final = {
    "learn": tr_as("page", "Learn"),
    "watch": tr_as("page", "Watch"),
    "break": tr_as("page", "Break"),
    "debug": tr_as("page", "Debug"),
    "check": tr("Your own Raft"),
}
