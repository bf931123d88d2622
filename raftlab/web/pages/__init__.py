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
"""Maps the first part of an address to the module of its page. A module is imported when its page opens."""

MENU: Final = {
    "learn": tr_as("page", "Learn"),
    "watch": tr_as("page", "Watch"),
    "break": tr_as("page", "Break"),
    "debug": tr_as("page", "Debug"),
    "check": tr("Your own Raft"),
}
