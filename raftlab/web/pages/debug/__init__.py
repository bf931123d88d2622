"""The page that debugs log files, a trace or a scenario. `files` opens them, and `run` shows what happened."""

from __future__ import annotations

from raftlab.web.page import Address, Browser, Page
from raftlab.web.pages.debug.files import EXAMPLE, Debug


def open_page(browser: Browser, address: Address) -> Page:
    """Return the page that waits for files, or the page of the example or of a scenario."""
    page = Debug(browser, address.name)
    if address.name == EXAMPLE:
        page.open_example()
    elif address.name and "step" in address.options:
        page.open_moment(address.options)
    elif address.name:
        page.open_scenario(address.name)
    return page
