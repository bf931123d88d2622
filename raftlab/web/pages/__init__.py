"""The pages of the site. To add one, write a module with `open_page(browser, address)`, and add it to `PAGES`."""

from typing import Final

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

MENU: Final = {"learn": "Learn", "watch": "Watch", "break": "Break", "debug": "Debug", "check": "Your own Raft"}
