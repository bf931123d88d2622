"""The house rules: floors, banned imports, a quick start, docstrings, names that differ.

These look at the source, not at behaviour. A rule that stands here is a rule that nobody needs to remember.
"""

from __future__ import annotations

import ast
import doctest
import gzip
import pkgutil
import re
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.texts import nodes_of, tree_of

ROOT = Path(__file__).resolve().parent.parent
PACKAGE = ROOT / "raftlab"
SOURCES = sorted(PACKAGE.rglob("*.py"))

PURE = ("core", "engine", "sim", "explore", "scene")
IMPURE_MODULES = {
    "time", "random", "secrets", "datetime", "uuid", "os", "io", "pathlib", "tempfile", "threading", "asyncio",
    "multiprocessing", "subprocess", "socket", "logging",
}  # fmt: skip
IMPURE_CALLS = {"open", "id", "hash", "print", "input", "__import__"}

OWNERS = {
    "textual": ("raftlab.tui",),
    "pygame": ("raftlab.window", "raftlab.cli.bench"),
}

HEAVY = ("networkx", "pygame", "textual", "msgspec", "numpy", "yaml", "PIL", "rich")


def name_of(path: Path) -> str:
    """raftlab/core/log.py -> "raftlab.core.log", and raftlab/core/__init__.py -> "raftlab.core"."""
    return ".".join(path.relative_to(ROOT).with_suffix("").parts).removesuffix(".__init__")


def below(module: str, package: str) -> bool:
    return module == package or module.startswith(package + ".")


def imports(path: Path) -> Iterator[tuple[int, str]]:
    """Every absolute import in a file, those inside functions too: line and module."""
    for node in nodes_of(path):
        if isinstance(node, ast.Import):
            yield from ((node.lineno, alias.name) for alias in node.names)
        elif isinstance(node, ast.ImportFrom) and node.module and not node.level:
            yield node.lineno, node.module


def pure_sources() -> list[Path]:
    return [path for path in SOURCES if path.relative_to(PACKAGE).parts[0] in PURE]


def relative(path: Path) -> str:
    return path.relative_to(ROOT).as_posix()


# --- floors and imports ----------------------------------------------------------------------------------------------


def test_core_engine_and_sim_know_no_clock_no_chance_no_files_and_no_threads() -> None:
    assert pure_sources()

    banned = [
        f"{relative(path)}:{line} imports {module}"
        for path in pure_sources()
        for line, module in imports(path)
        if module.partition(".")[0] in IMPURE_MODULES
    ]

    assert not banned, "\n".join(banned)


def test_core_engine_and_sim_call_nothing_that_differs_from_run_to_run() -> None:
    banned = [
        f"{relative(path)}:{node.lineno} calls {node.func.id}()"
        for path in pure_sources()
        for node in nodes_of(path)
        if isinstance(node, ast.Call) and isinstance(node.func, ast.Name) and node.func.id in IMPURE_CALLS
    ]

    assert not banned, "\n".join(banned)


@pytest.mark.parametrize("library", OWNERS)
def test_a_face_keeps_its_library_to_itself(library: str) -> None:
    strangers = [
        f"{relative(path)}:{line} imports {module}"
        for path in SOURCES
        if not any(below(name_of(path), owner) for owner in OWNERS[library])
        for line, module in imports(path)
        if below(module, library)
    ]

    assert not strangers, "\n".join(strangers)


def test_help_loads_nothing_heavy_and_no_command() -> None:
    script = (
        "import sys, raftlab.cli\n"
        "try: raftlab.cli.main(['--help'])\n"
        "except SystemExit as end: assert end.code == 0, end.code\n"
        "allowed = {'raftlab', 'raftlab.cli', 'raftlab.cli.errors', 'raftlab.core', 'raftlab.core.errors'}\n"
        "allowed |= {'raftlab.cli.help', 'raftlab.cli.options', 'raftlab.language', 'raftlab.content'}\n"
        "allowed |= {'raftlab.signals'}\n"
        f"heavy = [name for name in {HEAVY!r} if name in sys.modules]\n"
        "ours = [name for name in sys.modules if name.partition('.')[0] == 'raftlab' and name not in allowed]\n"
        "print('loaded:', *heavy, *ours)\n"
    )

    ran = subprocess.run([sys.executable, "-c", script], cwd=ROOT, capture_output=True, text=True, check=True)

    assert "debug" in ran.stdout
    assert ran.stdout.splitlines()[-1] == "loaded:"


def test_a_list_in_the_terminal_and_the_table_of_keys_load_no_yaml() -> None:
    script = (
        "import sys, raftlab.tui.chooser, raftlab.session.cluster_keys\n"
        "print(*(name for name in ('yaml', 'raftlab.documents') if name in sys.modules))\n"
    )

    ran = subprocess.run([sys.executable, "-c", script], cwd=ROOT, capture_output=True, text=True, check=True)

    assert ran.stdout.split() == []


# --- packages and words -----------------------------------------------------------------------------------------------


def test_every_folder_of_code_is_a_package() -> None:
    assert [relative(path.parent) for path in SOURCES if not (path.parent / "__init__.py").is_file()] == []


def test_every_package_and_public_module_says_what_it_is() -> None:
    public = [path for path in SOURCES if path.stem.startswith("__") or not path.stem.startswith("_")]

    silent = [relative(path) for path in public if not ast.get_docstring(tree_of(path))]

    assert silent == []


# --- the repository --------------------------------------------------------------------------------------------------


def tracked_files() -> list[Path]:
    """What git tracks; without git (a source archive), all that isn't made by a tool."""
    if (ROOT / ".git").exists():
        listed = subprocess.run(["git", "ls-files", "-z"], cwd=ROOT, capture_output=True, text=True, check=True).stdout
        return [ROOT / name for name in listed.split("\0") if name and (ROOT / name).is_file()]
    made = {"__pycache__", ".venv", "build", "dist", ".pytest_cache", ".mypy_cache", ".ruff_cache"}
    return [path for path in ROOT.rglob("*") if path.is_file() and made.isdisjoint(path.relative_to(ROOT).parts)]


def unpacked(path: Path) -> bytes:
    return gzip.decompress(path.read_bytes()) if path.suffix == ".gz" else path.read_bytes()


def test_no_file_names_a_place_on_somebodys_machine() -> None:
    # Spelt apart, so that this file may stand among those it reads.
    place = re.compile(rb"/(?<![\w.~-]/)(?:wor" rb"k|roo" rb"t|Use" rb"rs|home/\w+)/")

    found = [
        f"{relative(path)}:{number}: {line.decode(errors='replace')[:120]}"
        for path in tracked_files()
        if b"\0" not in (content := unpacked(path)) and place.search(content)
        for number, line in enumerate(content.splitlines(), 1)
        if place.search(line)
    ]

    assert not found, "\n".join(found)


def test_scenarios_and_lessons_have_names_that_are_easy_to_type() -> None:
    # A lesson and a scenario can share a name: `raftlab show` looks for the scenario first.
    scenarios = [path.stem for path in (ROOT / "lessons" / "scenarios").glob("*.yaml")]
    lessons = [re.sub(r"^\d+-", "", path.parent.name) for path in (ROOT / "lessons").glob("*/lesson.yaml")]
    names = scenarios + lessons

    assert scenarios
    assert len(set(lessons)) == len(lessons)
    assert [name for name in names if not re.fullmatch(r"[a-z0-9]+(-[a-z0-9]+)*", name)] == []


# --- pages -----------------------------------------------------------------------------------------------------------

PACKAGES = sorted(path.parent.name for path in PACKAGE.glob("*/__init__.py"))
PAGES = [ROOT / "CONTRIBUTING.md", *sorted(ROOT.glob("README*.md")), *sorted((ROOT / "docs").rglob("*.md"))]


@pytest.mark.parametrize("page", PAGES, ids=relative)
def test_every_file_and_module_that_a_page_names_exists(page: Path) -> None:
    text = page.read_text(encoding="utf-8")
    links = [page.parent / link.partition("#")[0] for link in re.findall(r"\]\(([^)#][^)]*)\)", text)]
    names = [ROOT / name for name in re.findall(r"(?:docs|lessons|raftlab|tests)/[\w./-]*[\w/]", text)]
    modules = [PACKAGE / name for name in re.findall(r"`(\w+/\w+\.py)`", text)]
    dotted = re.findall(rf"`(?:raftlab\.)?((?:{'|'.join(PACKAGES)})\.[\w.]+)`", text)

    assert [relative(path) for path in [*links, *names, *modules] if not path.exists()] == []
    assert [name for name in dotted if pkgutil.resolve_name(f"raftlab.{name}") is None] == []


def test_the_example_in_the_page_about_the_packages_prints_what_the_page_shows() -> None:
    result = doctest.testfile(str(ROOT / "docs" / "architecture.md"), module_relative=False, encoding="utf-8")

    assert result.attempted
    assert not result.failed


def test_the_page_about_the_packages_has_all_of_them() -> None:
    text = (ROOT / "docs" / "architecture.md").read_text(encoding="utf-8")
    table = text.partition("| Package |")[2].partition("\n\n")[0]
    first_column = re.findall(r"(?m)^\| (`.*?) \|", table)

    assert {name for cell in first_column for name in re.findall(r"\w+", cell)} == {
        *PACKAGES,
        "content",
        "files",
        "language",
        "signals",
    }
