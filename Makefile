# make run: play. make test: check everything. CI runs the same command.
#
# raftlab needs Python 3.15 or newer. make looks for it, or you choose with `make run PYTHON=/path/to/python`.

VENV := .venv
BIN := $(VENV)/bin
PYTHON ?=
INSTALL := $(BIN)/python -m pip install --quiet --disable-pip-version-check

# The tests start Python many times. Without bytecode files, each start compiles raftlab again.
unexport PYTHONDONTWRITEBYTECODE

# Each of these folders gets its own process, and the longest ones start first. This is faster than `pytest -n`,
# because only one process imports a folder's tests and fills their caches. Tests often wait, so 4 jobs fit on 2 cores.
JOBS ?= 4
FOLDERS := $(addprefix tests/,tui session web diagnose cli importers lab explore scene)
pytest = report=$$($(BIN)/pytest --timeout 300 $(1) 2>&1); status=$$?; printf '%s\n' "$@:" "$$report"; exit $$status

.PHONY: run test types $(FOLDERS) other-tests site soak bench format clean
.DEFAULT_GOAL := run

run: $(VENV)/.installed
	@$(BIN)/raftlab

test: $(VENV)/.installed-dev $(BIN)/etcd
	$(BIN)/ruff check .
	$(BIN)/ruff format --check .
	$(BIN)/lint-imports
	@$(MAKE) --no-print-directory --keep-going --jobs $(JOBS) types other-tests $(FOLDERS)
	@echo 'All checks have passed.'

types: $(VENV)/.installed-dev
	$(BIN)/mypy --strict raftlab

$(FOLDERS): $(VENV)/.installed-dev
	@$(call pytest,$@)

other-tests: $(VENV)/.installed-dev
	@$(call pytest,$(addprefix --ignore=,$(FOLDERS)))

site: $(VENV)/.installed
	$(BIN)/python -m raftlab.web.build site

soak: $(VENV)/.installed-dev $(BIN)/etcd
	$(BIN)/pytest -n 2 -m soak
	$(BIN)/python -m tests.importers.mutating --inputs 10000 --seed 1
	$(BIN)/python -m tests.tui.random_keys --runs 20 --seed 1
	$(BIN)/python -m tests.explore.test_reference
	$(BIN)/python -m tests.explore.test_jobs
	$(BIN)/python -m tests.web.learner
	$(BIN)/python -m tests.own_raft.recordings 0 2000
	$(BIN)/python -m tests.lab.reality compare demos
	$(BIN)/python -m tests.lab.faults
	$(BIN)/python -m tests.lab.killed
	$(BIN)/python -m tests.explore.companions
	$(BIN)/python -m tests.explore.walks 700
	$(BIN)/raftlab soak --runs 100000 --jobs 2

bench: $(VENV)/.installed
	@$(BIN)/python -c 'import pysyncobj, imageio_ffmpeg, playwright' 2>/dev/null || $(INSTALL) --editable '.[bench,site]'
	$(BIN)/raftlab bench

format: $(VENV)/.installed-dev
	$(BIN)/ruff check --fix .
	$(BIN)/ruff format .

clean:
	rm -rf $(VENV) build dist site .pytest_cache .mypy_cache .ruff_cache .hypothesis .import_linter_cache .benchmarks
	find raftlab tests -name __pycache__ -type d -prune -exec rm -rf {} +

# The stamps: what is installed is installed again only after pyproject.toml changed.

IS_NEW_ENOUGH := -c 'import sys; sys.exit(sys.version_info < (3, 15))' 2>/dev/null
CHECK_VENV := $(BIN)/python $(IS_NEW_ENOUGH) || \
  { echo 'The folder $(VENV) has no working Python 3.15. Delete this folder, and try again.' >&2; exit 1; }

$(VENV)/.installed: pyproject.toml | $(BIN)/python
	@$(CHECK_VENV)
	@echo 'Installing raftlab and its libraries. This can take a minute.'
	@$(INSTALL) --editable .
	@touch $@

# uv installs the tools much faster than pip. But uv ignores pip's settings, so pip stays if you have a mirror.
WITH_UV := $(INSTALL) uv && $(BIN)/uv pip install --quiet --python $(BIN)/python --editable '.[dev]'
WITH_PIP := $(INSTALL) --no-compile --editable '.[dev]'
$(VENV)/.installed-dev: pyproject.toml | $(BIN)/python
	@$(CHECK_VENV)
	if $(BIN)/python -m pip config list | grep -qE '\.(index-url|no-index)'; then $(WITH_PIP); else $(WITH_UV) || $(WITH_PIP); fi
	@touch $@ $(VENV)/.installed

$(BIN)/etcd: | $(VENV)/.installed-dev
	@tests/lab/get_etcd.sh $(BIN) || echo "make couldn't get etcd 3.5 from Debian. The tests that need it are skipped, unless it is on your PATH."

# A shim of a version manager may be on PATH and still not run, so each candidate is asked rather than looked up.
# Debian's python3 may come without ensurepip: then virtualenv is tried, and else the person is told what to install.
$(BIN)/python:
	@for python in $(or $(PYTHON),python3.15 python3 python); do \
	  "$$python" $(IS_NEW_ENOUGH) || continue; \
	  echo "making $(VENV) with $$("$$python" --version)"; \
	  "$$python" -m venv $(VENV) >/dev/null 2>&1 && "$(BIN)/python" -m pip --version >/dev/null 2>&1 && exit 0; \
	  rm -rf $(VENV); \
	  "$$python" -m virtualenv --quiet $(VENV) 2>/dev/null && exit 0; \
	  rm -rf $(VENV); \
	  echo "$$python can't make a virtual environment: install its venv module (Debian, Ubuntu: apt install python3-venv)" >&2; \
	done; \
	echo "raftlab needs Python 3.15 or newer, with venv; none was found (or name one: make run PYTHON=/path/to/python)" >&2; \
	exit 1
