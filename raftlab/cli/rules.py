"""`raftlab rules`: list the rules of Raft."""

from __future__ import annotations

import sys
from shutil import get_terminal_size

import click
from msgspec import to_builtins
from msgspec.structs import replace

from raftlab.cli.help import examples
from raftlab.cli.options import format_option
from raftlab.cli.output import print_json, say
from raftlab.core.rulebook import RULES
from raftlab.core.rulebook.rule import GUARANTEES, OTHER_PROPERTIES
from raftlab.core.widths import wrap
from raftlab.language import sentences, shown, tr
lazy from raftlab.view.describe import mark_section


@click.command(epilog=examples("raftlab rules"))
@format_option
def command(form: str) -> None:
    """List the rules of Raft, and ways to break them.

    You see the source of each rule, such as section 5.2 of the Raft paper. The words in [brackets] name the guarantee
    that the rule protects. For some rules, you also see ways to break them. Each way has a command that you can try.
    """
    if form == "json":
        rules = to_builtins([replace(rule, sentence=sentences(*rule.sentence.splitlines())) for rule in RULES])
        for variant in (it for rule in rules for it in rule["variants"]):
            del variant["title"]  # Other programs rely on the keys.
        print_json(rules)
        return
    for rule in RULES:
        say(f"{rule.id}  {mark_section(rule.section)}  [{shown(rule.property)}]")
        for paragraph in rule.sentence.splitlines():
            say(*_indented(paragraph), "")
        for it in rule.variants:
            known = f" ({it.known_from})" if it.known_from else ""
            say(*_indented(tr("broken by {id}: {sentence}", id=it.id, sentence=it.sentence) + known))
            names = ", ".join(map(shown, it.breaks))
            run = tr("raftlab run {scenario} --off {id}  breaks {names}", scenario=it.scenario, id=it.id, names=names)
            say(f"    {run}", "")
    say(tr("These texts are summaries. If you build your own Raft, also follow Figures 2 and 13 of the paper."), "")
    say(tr("The names in [brackets] mean:"))
    for name, meaning in (GUARANTEES | OTHER_PROPERTIES).items():
        say(f"  [{shown(name)}]  {meaning}")


def _indented(paragraph: str) -> list[str]:
    """Return the lines of an indented paragraph. Without a terminal, return one line, so that grep can find it."""
    width = min(100, max(40, get_terminal_size().columns - 1)) if sys.stdout.isatty() else sys.maxsize
    return wrap(paragraph, width, initial_indent="  ", subsequent_indent="  ", break_on_hyphens=False)
