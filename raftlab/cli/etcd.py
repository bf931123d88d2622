"""`raftlab etcd`: define this group of commands, and its subcommand `config`."""

from __future__ import annotations

from typing import Any

import click

from raftlab.cli import etcd_bench, etcd_compare, etcd_databases, etcd_demo, etcd_writes
from raftlab.cli.errors import with_verdict
from raftlab.cli.etcd_live import attach, up
from raftlab.cli.help import examples
from raftlab.cli.options import format_option
from raftlab.cli.output import print_json, say
from raftlab.core.widths import wrap
from raftlab.lab.config_check import check
from raftlab.lab.config_file import ConfigFile, Line, open_config
from raftlab.lab.etcd_settings import settings
from raftlab.language import sentences, tr

_LEVELS = {"error": tr("error: {text}"), "warning": tr("warning: {text}"), "note": tr("note: {text}")}


@click.group("etcd", epilog=examples("raftlab etcd config /etc/etcd/etcd.conf"))
def command() -> None:
    """Work with a real etcd."""


command.add_command(up)
command.add_command(attach)
command.add_command(etcd_bench.command)
command.add_command(etcd_compare.command)
command.add_command(etcd_databases.compare_databases)
command.add_command(etcd_databases.print_missing_keys)
command.add_command(etcd_demo.command)
command.add_command(etcd_writes.command)


@command.command("config", epilog=examples("raftlab etcd config n1.conf n2.conf n3.conf"))
@click.argument("files", nargs=-1, required=True, type=click.Path(), metavar="FILE...")
@click.option(
    "--all", "with_comments", is_flag=True, help=tr("Also explain the settings in comments (lines that begin with #).")
)
@format_option
@with_verdict()
def explain_config(files: tuple[str, ...], with_comments: bool, form: str) -> None:
    """Explain each line of etcd.conf, and find mistakes.

    FILE is a file with lines such as ETCD_NAME=n1, or a YAML file for etcd. To check a cluster, give one file for each
    node.

    raftlab doesn't check every setting.
    An error means that etcd 3.4 can't start a new node with these settings. If raftlab reports an error or a
    warning, the exit code is 1.
    """
    configs = [open_config(file) for file in dict.fromkeys(files)]
    findings = check(configs)
    ok = all(it.level == "note" for it in findings)
    if form == "json":
        explained = [{"file": it.file, "lines": [_as_json(it, line) for line in it.lines]} for it in configs]
        print_json({"ok": ok, "files": explained, "findings": findings})
    else:
        for config in configs:
            say(config.file)
            for line in config.lines:
                if with_comments or not line.is_comment:
                    _print_line(config, line)
            say("")
        for it in findings:
            place = f"{it.file}:{it.line}" if it.line else it.file
            say(f"{place}: {_LEVELS[it.level].format(text=it.text)}")
        if ok:
            say(tr("raftlab found no mistake."))
    click.get_current_context().exit(0 if ok else 1)


def _versions(line: Line) -> str:
    return tr(settings()[line.flag].versions) if line.flag else ""


def _print_line(config: ConfigFile, line: Line) -> None:
    value = line.written or line.value
    say(f"{line.number:>4}  {'#' if line.is_comment else ''}{line.name}{': ' if config.is_yaml else '='}{value}")
    say(*(" " * 8 + it for it in wrap(sentences(config.explain(line), _versions(line)), 72, break_on_hyphens=False)))


def _as_json(config: ConfigFile, line: Line) -> dict[str, Any]:
    return {
        "line": line.number,
        "name": line.name,
        "value": line.value,
        "setting": line.flag or None,
        "comment": line.is_comment,
        "meaning": config.explain(line),
        "versions": _versions(line) or None,
    }
