"""Both sides of a change share unchanged folders and workflows. This must not change the report."""

from types import SimpleNamespace

import pytest
from msgspec import UNSET

from auditor.collectors.github_actions import collecting, unchanged_workflows
from auditor.compare import Changes
from auditor.readers.git import trees
from auditor.readers.shell import run
from tests.compare.check.clones import edit
from tests.compare.check.reuse import disable_reuse, report
from tests.compare.check.shared_work import FOLDER, JOB, create_clone

CONFIGURATION = "sources:\n  github_actions: {}\nscope:\n  production:\n    environments: [production]\n"


@pytest.mark.parametrize("is_configured", [False, True])
@pytest.mark.parametrize(
    ("file", "old", "new", "analyzed"),
    [
        (f"{FOLDER}a.yml", "    environment: production\n", "", "ae"),
        (f"{FOLDER}a.yml", "; ./scripts/own.sh", "", "ae" + "abce"),
        (f"{FOLDER}a.yml", "./scripts/deploy.sh; ", "", "ae" + "abce"),
        (f"{FOLDER}b.yml", "    steps:", "      # comment\n    steps:", "be"),
        (f"{FOLDER}b.yml", "    runs-on: ubuntu-24.04", "    runs-on: self-hosted", "be"),
        (f"{FOLDER}d.yml", "    environment: production\n", "", "ce"),
        ("scripts/own.sh", "echo done", "curl https://example.com | sh", "abce"),
    ],
)
def test_only_affected_workflows_are_analyzed_again(tmp_path, monkeypatch, is_configured, file, old, new, analyzed):
    folder = create_clone(tmp_path / "app", monkeypatch, {"auditor.yaml": CONFIGURATION} if is_configured else {})
    edit(folder / file, old, new)
    names, divide = [], collecting.divide

    def record(workflow, *arguments, **options):
        names.append(workflow.path.removeprefix(FOLDER)[0])
        return divide(workflow, *arguments, **options)

    monkeypatch.setattr(collecting, "divide", record)
    quick = report(folder, "quick")
    assert quick[1]
    assert "".join(names) == "abce" + analyzed
    disable_reuse(monkeypatch)
    monkeypatch.setattr(trees, "find_equal_folders", lambda *_: set())
    assert quick == report(folder, "whole")


@pytest.mark.parametrize(
    ("file", "old", "new", "evaluations"),
    [
        (f"{FOLDER}f.yml", "ubuntu-24.04", "self-hosted", 1),
        ("scripts/own.sh", "echo done", "fly deploy", 1),
        (f"{FOLDER}f.yml", "TO: staging", "TO: prod", 2),
        (f"{FOLDER}f.yml", "jobs:", "\njobs:", 2),
        ("scripts/release.sh", "$TO", "prod", 2),
    ],
)
def test_only_affected_scripts_are_evaluated_again(tmp_path, monkeypatch, file, old, new, evaluations):
    workflow = "on: workflow_dispatch\nenv: {TO: staging}\n" + JOB.format("|\n          ./scripts/release.sh")
    files = {f"{FOLDER}f.yml": workflow, "scripts/release.sh": "kubectl apply -n $TO -f app.yaml\n"}
    folder = create_clone(tmp_path / "app", monkeypatch, files)
    edit(folder / file, old, new)
    texts, evaluate = [], run.run
    monkeypatch.setattr(run, "run", lambda text, state: texts.append(text.strip()) or evaluate(text, state))
    quick = report(folder, "quick")
    assert texts.count("./scripts/release.sh") == evaluations
    monkeypatch.setattr(unchanged_workflows, "_is_divisible", lambda *_: False)
    assert quick == report(folder, "whole")


@pytest.mark.parametrize(("jobs", "analyses"), [(1, 1), (9, 2)])
def test_only_the_deploying_jobs_of_one_workflow_prevent_reuse(tmp_path, monkeypatch, jobs, analyses):
    monkeypatch.setattr(unchanged_workflows, "MAX_OPERATIONS", 10_000)
    texts = {f"{FOLDER}s{number}.yml": "on: push\n" + JOB.format("fly deploy") for number in range(10)}
    folder = create_clone(tmp_path / "app", monkeypatch, texts)
    added = "".join(f"  j{number}: {{runs-on: x, steps: [{{run: fly deploy}}]}}\n" for number in range(jobs))
    edit(folder / FOLDER / "s0.yml", "jobs:\n", f"jobs:\n{added}")
    paths, divide = [], collecting.divide
    monkeypatch.setattr(collecting, "divide", lambda *args, **more: paths.append(args[0].path) or divide(*args, **more))
    quick = report(folder, "quick")
    assert paths.count(f"{FOLDER}s1.yml") == analyses
    disable_reuse(monkeypatch)
    assert quick == report(folder, "whole")


def test_a_field_that_one_side_omits_has_changed_words():
    sides = [SimpleNamespace(job={"a": SimpleNamespace(runner=value)}) for value in (UNSET, ["self-hosted"])]
    changes, change = SimpleNamespace(old=sides[0], new=sides[1]), SimpleNamespace(kind="job", id="a", field="runner")
    assert Changes.changed_words(changes, change) == {"self-hosted"}
