"""Results that change with `services`, `process` or `tools` belong to this setting, and are not fixed."""

import json

import msgspec
import pytest

from auditor.api.notify.causes import Changes
from auditor.cli import run
from auditor.model.report import Report
from tests.helpers.repositories import git
from tests.helpers.workflows import job, step, write, write_file

pytestmark = pytest.mark.usefixtures("any_audit_saves")

SHIP = job(step("aws s3 sync ./out s3://shop", "SHOP_KEY"))
GALLERY = job(step("aws s3 sync ./out s3://gallery", "GALLERY_KEY"))
BOTH = {"ship": SHIP, "gallery": GALLERY}
CONTROLS = ("duties.production_gated", "pipelines.production_manual_only", "credentials.workload_identity")


def entry(*jobs):
    return f"services:\n  my-org/shop: {{jobs: [{', '.join(f'main.yml/{name}' for name in jobs)}]}}\n"


@pytest.fixture
def diff(tmp_path, monkeypatch, capfd):
    """Return a function that stores a run for each version of a repository, and returns the comparison of both."""
    root = tmp_path / "shop"
    root.mkdir()
    git(root, "init", "-q", "-b", "main")
    git(root, "remote", "add", "origin", "https://github.com/my-org/shop.git")
    monkeypatch.chdir(root)

    def compare(*versions):
        for day, (settings, jobs) in enumerate(versions, 1):
            controls = f"controls: {{select: [{', '.join(CONTROLS)}]}}\n"
            write_file(root, "auditor.yaml", f"store: {{place: ../store}}\n{controls}{settings}")
            write(root, jobs)
            git(root, "add", "-A")
            git(root, "commit", "-qm", f"Version {day}")
            run(["audit", "--offline", "--as-of", f"2026-11-0{day}T08:00:00Z"])
        capfd.readouterr()
        run(["diff", "1", "2", "--format", "json"])
        return json.loads(capfd.readouterr().out)["comparison"]

    return compare


def rules(comparison):
    causes = (cause for cause in comparison["causes"] if "declaration" in cause)
    return [(one["declaration"], one.get("weakens", False), one["line"], len(one.get("results", ()))) for one in causes]


def is_fixed(comparison):
    return any(one["change"] == "fixed" or one.get("fixed") for one in comparison["differences"])


@pytest.mark.parametrize(
    ("before", "gallery"),
    [("", GALLERY), (entry("ship", "gallery"), job(step("aws s3 sync ./dist s3://gallery", "GALLERY_KEY")))],
)
def test_findings_that_an_entry_ends_belong_to_it(diff, before, gallery):
    comparison = diff((before, BOTH), (entry("ship"), BOTH | {"gallery": gallery}))
    assert rules(comparison) == [("services.my-org/shop", True, 4, len(comparison["differences"]))]
    assert comparison["differences"]
    assert not is_fixed(comparison)


def test_a_further_job_does_not_weaken_the_rules(diff):
    comparison = diff((entry("ship"), BOTH), (entry("ship", "gallery"), BOTH))
    assert rules(comparison) == [("services.my-org/shop", False, 4, len(comparison["differences"]))]


def test_a_job_that_is_deleted_with_its_line_is_fixed(diff):
    comparison = diff((entry("ship", "gallery"), BOTH), (entry("ship"), {"ship": SHIP}))
    assert (rules(comparison), is_fixed(comparison)) == ([("services.my-org/shop", False, 4, 0)], True)


@pytest.mark.parametrize(
    ("after", "setting", "line"),
    [
        (entry("ship") + "process: reviewed\n", "process", 5),
        (entry("ship").replace("]}", "], process: reviewed}"), "services.my-org/shop.process", 4),
    ],
)
def test_a_finding_that_the_process_ends_is_accepted(diff, capfd, after, setting, line):
    comparison = diff((entry("ship"), {"ship": SHIP}), (after, {"ship": SHIP}))
    assert rules(comparison) == [(setting, True, line, len(comparison["differences"]))]
    assert ("accepted" in {one["change"] for one in comparison["differences"]}, is_fixed(comparison)) == (True, False)
    run(["diff", "1", "2", "--format", "json"])
    (notified,) = Changes(msgspec.json.decode(capfd.readouterr().out, type=Report)).lines()
    assert (notified.effect, notified.line, "no longer fail" in notified.impact) == ("rules weakened", line, True)
    run(["history", "--as-of", "2026-11-02T09:00:00Z"])
    history = " ".join(capfd.readouterr().out.split())
    assert ("finding accepted by the rules" in history, "fixed" in history) == (True, False)
    assert f"(auditor.yaml:{line}) (weakens the rules)" in history


@pytest.mark.parametrize(("program", "weakens"), [("./bin/deploy", True), ("./bin/other", False)])
def test_a_description_weakens_the_rules_only_if_it_ends_a_result(diff, program, weakens):
    jobs = {"ship": job(step("./bin/deploy --env production", "PROD_TOKEN"))}
    comparison = diff(("", jobs), (f'tools: [{{programs: [{program}], commands: {{"*": none}}}}]\n', jobs))
    assert ([rule[:2] for rule in rules(comparison)], is_fixed({"differences": []} | comparison)) == (
        [("tools", weakens)],
        False,
    )


@pytest.mark.parametrize("name", ["my-org/shop", "my-org/unread"])
def test_production_false_weakens_the_rules_without_any_finding(diff, name):
    jobs = {"lint": job(step("make lint", ""))}
    kept, ended = (f"services:\n  {name}: {{{keys}}}\n" for keys in ("jobs: []", "production: false"))
    [cause] = [one for one in diff((kept, jobs), (ended, jobs))["causes"] if "declaration" in one]
    assert (cause["declaration"], cause["weakens"]) == (f"services.{name}", True)
    assert f"`services.{name}.production` was set to `false`" in json.dumps(cause)
