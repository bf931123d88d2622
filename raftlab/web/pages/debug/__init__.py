"""The page that debugs log files, a trace or a scenario.

`files` opens them, with the help of `chosen_files` and `file_notices`. Then `run` shows the diagnosis, the `time_scale`
and the `stepper`. The stepper has a `card` with the picture, and a module for each panel. They all share one `cursor`.
"""

from __future__ import annotations

from raftlab.web.page import Address, Browser, Page
from raftlab.web.pages.debug.file_notices import EXAMPLE
from raftlab.web.pages.debug.files import Debug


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
