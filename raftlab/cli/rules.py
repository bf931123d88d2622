"""`raftlab rules`: list the rules of Raft."""

from __future__ import annotations

import click

from raftlab.cli.help import examples
from raftlab.cli.options import format_option
from raftlab.cli.output import print_json, say
from raftlab.core.rulebook import RULES
from raftlab.core.rulebook.rule import GUARANTEES, OTHER_PROPERTIES
from raftlab.core.widths import cells, padded
from raftlab.language import shown, tr


@click.command(epilog=examples("raftlab rules"))
@format_option
def command(form: str) -> None:
    """List the rules of Raft, and ways to break them.

    You see the source of each rule, such as section 5.2 of the Raft paper. The words in [brackets] name the guarantee
    that the rule protects. Below some rules, you see ways to break the rule. Each way has a command that you can try.
    """
    from raftlab.view.describe import mark_section

    if form == "json":
        print_json(RULES)
        return
    width = max(len(rule.id) for rule in RULES)
    section_width = max(cells(mark_section(rule.section)) for rule in RULES)
    indent = " " * (width + 2)
    for rule in RULES:
        section = padded(mark_section(rule.section), section_width)
        say(f"{rule.id:<{width}}  {section}  {rule.sentence} [{shown(rule.property)}]")
        for it in rule.variants:
            known = f" ({it.known_from})" if it.known_from else ""
            say(indent + tr("broken by {id}: {sentence}", id=it.id, sentence=it.sentence) + known)
            names = ", ".join(map(shown, it.breaks))
            say(
                indent
                + "  "
                + tr("raftlab run {scenario} --off {id}  breaks {names}", scenario=it.scenario, id=it.id, names=names)
            )
    say("", tr("The names in [brackets] mean:"))
    for name, meaning in (GUARANTEES | OTHER_PROPERTIES).items():
        say(f"  [{shown(name)}]  {meaning}")
