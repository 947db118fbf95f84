# Everything here runs in .venv, which `make setup` makes from uv.lock. Real programs: `.ci/tools`.
TOOLS ?= $(or $(XDG_CACHE_HOME),$(HOME)/.cache)/auditor-tools
export TOOLS
export PATH := $(TOOLS):$(PATH)
BIN := .venv/bin

.PHONY: help setup check test test-short test-groups durations coverage policies docs site sentences schemas demo cluster deliveries reports bench release dist verify-page

help:      ## list the targets
	@sed -n 's/^\([a-z-]*\):.*## /\1\t/p' Makefile

setup:     ## install the versions from uv.lock
	uv sync --quiet --locked --all-extras

check:     ## check style, types, imports and policies
	$(BIN)/ruff check
	$(BIN)/ruff format --check --quiet
	$(BIN)/mypy
	$(BIN)/lint-imports --no-logo
	$(BIN)/auditor policy check
	@if command -v opa >/dev/null; then set -x; opa fmt --list --fail policies && opa check --strict policies; \
	elif [ -n "$$AUDITOR_REQUIRE_TOOLS" ]; then echo 'opa is needed: .ci/tools opa'; exit 1; \
	else echo 'skipped, opa is not there (.ci/tools opa): opa fmt, opa check'; fi

test:      ## run all tests
	$(BIN)/pytest -n auto

test-short: ## run the tests for use before a commit, and print what is left out
	$(BIN)/pytest -n auto --groups=short

test-groups: ## run groups of CI, such as GROUPS='core browser' (default: lint wheel readme core)
	.ci/run $(GROUPS)

durations: ## record the durations by which tests are selected; TESTS=PATH limits this to some files
	record=$$(mktemp -d) && $(BIN)/pytest -n auto --record=$$record --groups=core,long $(TESTS) \
	  && $(BIN)/python -m tests.plugins.durations tests/durations.txt $$record && rm -r $$record

coverage:  ## show which lines the short tests reach
	$(BIN)/coverage erase
	$(BIN)/coverage run -m pytest -n auto --groups=short
	@$(BIN)/coverage combine -q
	@$(BIN)/coverage report

policies:  ## run the tests of the policies
	$(BIN)/auditor policy test

docs:      ## regenerate the references and the README's example
	$(BIN)/python -m tests.regenerate docs

site:      ## build the documentation in dist/site; a broken link is an error
	rm -rf dist/site dist/doctrees
	uv run --quiet --locked --isolated --only-group site \
	  sphinx-build --quiet --fail-on-warning --conf-dir docs --doctree-dir dist/doctrees . dist/site

sentences: ## record the sentences of the pages of bundles, after you moved, renamed or removed some
	$(BIN)/python -m tests.releases.layouts

schemas:   ## regenerate the JSON Schemas
	$(BIN)/python -m tests.regenerate schemas

demo:      ## record the responses and charts of the example organization
	$(BIN)/python -m tests.regenerate demo answers

cluster:   ## record the example cluster from a real API server
	$(BIN)/python -m tests.cluster.recording

deliveries: ## record Argo CD and Flux in each situation; NAMES='dry-run rollback' limits this to some
	$(BIN)/python -m tests.controllers.deliveries.situations $(NAMES)

reports:   ## regenerate the sample reports
	$(BIN)/python -m tests.regenerate reports
	$(BIN)/python -m tests.regenerate picture || echo "no picture: .ci/tools chromium"

bench:     ## write reports/bench.md; with SERVICES=10000, only print the figures for this many services; QUOTA=1 only counts requests
	$(BIN)/python -m tests.benchmarks.run $(if $(SERVICES),--services $(SERVICES)) $(if $(QUOTA),--quota)

release:   ## prepare the release VERSION=1.3.0: version, hashes of the policies, layout of the pages, samples of the stored formats
	$(BIN)/python -m tests.releases.prepare $(VERSION)
	$(BIN)/python -m tests.regenerate docs reports

dist:      ## build the wheel and the source archive
	uv build --quiet --out-dir dist

verify-page: ## build dist/verify.html and its SHA-256 hash
	.ci/tools verify-page
	$(BIN)/python -m auditor.browser.build dist/verify.html
