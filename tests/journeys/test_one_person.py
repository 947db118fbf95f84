"""One person publishes a Python package from a private repository on GitHub Free. No setting can add a second person."""

from textwrap import indent

import pytest

from tests.journeys import adoption, journey, nights, plans, printed, pull_requests
from tests.journeys.team import Change, Team
from tests.servers.github import history

RELEASE, TEST = ".github/workflows/release.yml", ".github/workflows/test.yml"
PREVIEW = """\
on: pull_request_target
jobs:
  preview:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v4
        with:
          ref: ${{ github.event.pull_request.head.sha }}
      - run: pip install build twine && python -m build && twine upload dist/*
        env:
          TWINE_PASSWORD: ${{ secrets.PYPI_TOKEN }}
"""
ECHO = """\
on: issues
jobs:
  greet:
    runs-on: ubuntu-latest
    steps:
      - run: echo "${{ github.event.issue.title }}"
        env:
          TOKEN: ${{ secrets.PYPI_TOKEN }}
"""
PYTEST = "      - run: pytest\n"
CHANGES = (
    Change("chore: release 0.5.0", {"pyproject.toml": ("0.4.0", "0.5.0")}),
    Change("ci: run a linter", {TEST: (PYTEST, f"{PYTEST}      - run: pipx run ruff check .\n")}),
    Change("ci: build with Python 3.13", {RELEASE: ("3.12", "3.13")}),
    Change("ci: publish previews", {".github/workflows/preview.yml": PREVIEW}, "job `preview` publishes a package"),
    Change("ci: greet reporters", {".github/workflows/greet.yml": ECHO}, "github.event.issue.title"),
    Change("ci: ignore failed tests", {TEST: (PYTEST, "      - run: pytest || true\n")}, "`|| true` hides the failure"),
)


def prepare(_, repository):
    repository.stored["secrets", "repository"] = {"PYPI_TOKEN": ""}


TEAM = Team(
    "one-person", "mira/tidytable", "free", ("mira",), is_personal=True, prepare=prepare, jobs=("release.yml/publish",)
)


@pytest.mark.slow
def test_one_person_with_a_package_on_the_free_plan(tmp_path):
    with journey.start(TEAM, tmp_path) as team:
        adoption.work_for_months(team)
        assert "Correct and uncomment it" in team.run("auditor init", 0)
        adoption.uncomment_services(team, team.clone.read("auditor.yaml"))
        audit = team.run("auditor audit", 1)
        assert audit.people == {"tidytable": "✕"}

        plan = plans.print_plan(team, audit)
        assert "You cannot require 2 people on your GitHub plan." in plan
        assert "If you cannot complete step 1, stop there: the later steps would block every change." in plan
        assert "If you work alone, no setting can require a second person." in plan
        values = printed.find_block_after(plan, "add these values to `controls` in auditor.yaml")
        team.clone.append("auditor.yaml", f"controls:\n{indent(values, '  ')}\n")
        team.run(printed.find_command(plan, "auditor baseline"), 0)
        team.merge("chore: configure the audit")
        audit = team.run("auditor audit", 0)
        assert ("1 person signatures" in audit, audit.people) == (True, {"tidytable": "✓"})

        assert "If you work alone, require no review." in adoption.add_workflows(team)
        team.merge("ci: add the audits")
        pull_requests.check_changes(team, CHANGES)
        nights.run_night(team)
        history.people(team.world, "noor")
        team.remote.collaborators["noor"] = "write"
        nights.run_night(team)
        assert "1 person signatures" in nights.see_off_leaver(team, "noor")
        nights.export_and_verify(team)
