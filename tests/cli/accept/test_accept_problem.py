"""`auditor baseline --problem` and `auditor waive`."""

import re
import shlex
from pathlib import Path

import pytest
from msgspec.structs import replace

from auditor import config
from auditor.api import waivers
from auditor.api.collection import collect_project
from auditor.api.evaluation import run_policies
from auditor.api.problems import find_problem
from auditor.api.projects import load_project
from auditor.api.runtime import Runtime
from auditor.cli import run
from auditor.errors import UsageError
from auditor.model.control import PEOPLE_CONTROL
from auditor.reports.common.problems import list_lines, list_problems
from tests.helpers import screen
from tests.helpers.repositories import git
from tests.reports import compared, minimal

WORKFLOW = """\
on: push
jobs:
  deploy:
    runs-on: ubuntu-latest
    environment: production
    steps:
      - uses: other/login@v1
      - run: kubectl set image -n production deployment/web web=ghcr.io/my-org/web:latest
"""
REASON = 'Until "Q3": #12\né\xa0👩\u200d🔧'
APPROVAL = ("--offline", "--reason", REASON, "--requested-by", "ana", "--approved-by", "ben")
FILE, BASELINE, DEPLOY = Path("auditor.yaml"), Path("auditor-baseline.yaml"), Path(".github/workflows/deploy.yml")


@pytest.fixture(autouse=True)
def repository(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    git(tmp_path, "init", "-q", "-b", "main")
    DEPLOY.parent.mkdir(parents=True)
    DEPLOY.write_text(WORKFLOW, encoding="utf-8")


def audit():
    with Runtime(offline=True) as runtime:
        project = load_project(None, runtime)
        return run_policies(collect_project(project, runtime), project.library, runtime)


def list_statuses(report):
    """Return the status of each result, except those about the files of the audit itself."""
    known = {line.key for line in report.known if line.state == "known"}
    results = (each for each in report.results if not each.control.startswith("audit."))
    return {each.key: "known" if each.key in known else each.status for each in results}


@pytest.mark.parametrize(
    ("status", "command"), [("waived", ["waive", *APPROVAL]), ("known", ["baseline", "--offline", "--problem"])]
)
def test_only_the_findings_of_the_problem_are_accepted(status, command, capfd):
    """The first command creates the file, and the second one extends it."""
    file, report, content = FILE if status == "waived" else BASELINE, audit(), b""
    for use_id in (False, True):
        problem = find_problem(report, "2")
        expected = list_statuses(report) | {each.key: status for each in problem.results}
        assert run([*command, problem.id if use_id else "2"]) == 0
        assert f"Problem {problem.id}: {problem.title}" in capfd.readouterr().out
        report = audit()
        assert list_statuses(report) == expected
        assert file.read_bytes().startswith(content)
        content = b"# Ours\r\n" + b"".join(line + b"\r\n" for line in file.read_bytes().splitlines())
        file.write_bytes(content)
    assert run([*command, problem.id]) == (2 if status == "waived" else 0)
    assert file.read_bytes() == content


def test_one_command_waives_several_problems(capfd):
    report = audit()
    problems = [find_problem(report, name) for name in "23"]
    expected = list_statuses(report) | {each.key: "waived" for problem in problems for each in problem.results}
    assert run(["waive", "2", "99", *APPROVAL]) == 2
    assert not FILE.exists()
    assert run(["waive", "2", problems[1].id, problems[0].id, ".", *APPROVAL]) == 0
    assert re.findall(r"(?m)^Problem (\S+):", capfd.readouterr().out) == [each.id for each in problems]
    assert list_statuses(audit()) == expected


def test_new_file_keeps_the_detection_of_github_and_production():
    assert run(["waive", "1", *APPROVAL]) == 0
    created = config.load(FILE)
    assert (created.detects_servers, created.infers_scope, created.resolved.waivers[0].reason) == (True, True, REASON)


def test_renewal_replaces_the_expired_waivers():
    assert run(["waive", "2", *APPROVAL, "--as-of", "2020-01-01T00:00:00Z"]) == 0
    before = config.load(FILE).resolved.waivers
    problem = next(each for each in list_problems(audit()) if before[0].control in each.controls)
    assert run(["waive", problem.id, *APPROVAL]) == 0
    assert [each.state for each in audit().waivers] == ["in force"] * len(before)


@pytest.mark.parametrize("command", [["waive", *APPROVAL], ["baseline", "--offline", "--problem"]])
def test_number_of_people_needs_its_own_command_while_other_paths_remain(command, capfd):
    workflow = WORKFLOW.replace("environment: production", "env: {KUBECONFIG: '${{ secrets.KUBECONFIG }}'}")
    DEPLOY.write_text(workflow, encoding="utf-8")
    for remains in (True, False):
        report = audit()
        lines = list_lines(report)
        assert [find_problem(report, str(line.number)).id for line in lines] == [line.id for line in lines]
        assert sum(len(line.results) for line in lines) == report.summary["fail"]
        (line,) = (line for line in lines if PEOPLE_CONTROL in line.controls)
        assert run([*command, str(line.number)]) == 0
        assert (f"Not accepted: {PEOPLE_CONTROL}" in capfd.readouterr().out) == remains
        statuses = {status for key, status in list_statuses(audit()).items() if key[0] == PEOPLE_CONTROL}
        assert ("fail" in statuses) == remains


def test_worse_finding_replaces_its_entry():
    assert run(["baseline", "--offline"]) == 0
    step = "      - run: kubectl set image -n production deployment/api api=ghcr.io/my-org/api:latest\n"
    DEPLOY.write_text(WORKFLOW + step, encoding="utf-8")
    before = audit()
    keys = {each.key for each in find_problem(before, "1").results}
    assert "worse" in {line.state for line in before.known if line.key in keys}
    assert run(["baseline", "--offline", "--problem", "1"]) == 0
    assert list_statuses(audit()) == list_statuses(before) | dict.fromkeys(keys, "known")


def test_commands_of_explain_work(capfd):
    assert run(["explain", "1", "--offline", "-v"]) == 0
    output = capfd.readouterr().out
    baseline, waive = (shlex.split(screen.read_part(output, label))[1:] for label in ("Or", "Accept"))
    assert ("--offline" in baseline, "--offline" in waive) == (True, True)
    assert (run(waive), run(baseline), run([*waive, *APPROVAL])) == (2, 0, 0)


@pytest.mark.parametrize(
    ("arguments", "message"),
    [
        (["1", "--approved-by", "@Ana"], "the same person"),
        (["1", "--reason", "tbd"], "placeholder"),
        (["1", "--expires", "2001-01-01"], "Use a date from"),
        (["1", "--expires", "2999-01-01"], "Use a date from"),
        (["1", "--expires", "soon"], "Use a date from"),
        (["999"], "There is no problem 999"),
    ],
)
def test_invalid_waiver_is_not_written(arguments, message, capfd):
    assert run(["waive", *APPROVAL, *arguments]) == 2
    assert message in capfd.readouterr().err
    assert not FILE.exists()


def test_waiver_must_cover_exactly_the_problem():
    """A waiver applies to all aspects of its control."""
    results = [compared.gate("a"), replace(compared.gate("a"), aspect="implementation")]
    before, after = minimal.make(results), minimal.make([replace(each, status="waived") for each in results])
    for outcome, message in ((after, "also cover another problem"), (before, "does not apply")):
        with pytest.raises(UsageError, match=message):
            waivers._check_coverage({results[0].key: "P-1"}, before, outcome)
