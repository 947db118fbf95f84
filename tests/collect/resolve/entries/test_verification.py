"""A job or repository in `services` that does not exist is a problem with its line and the closest name."""

import json

import pytest

from auditor.analysis.scope.services import list_invalid_entries
from auditor.collect.resolve.entries.verification import UNUSED_ENTRIES, Audited, verify_entries
from auditor.model.configuration import Production, Scope, ServiceEntry
from auditor.model.gap import Gap
from auditor.reports.common import no_production, unverified
from tests import auditing
from tests.helpers.service_entries import REPOSITORY, checkout, collect
from tests.helpers.workflows import job, step, write, write_file

SHIP = job(step("flyctl deploy", "FLY_API_TOKEN"))
WORKLOAD = {
    "apiVersion": "v1",
    "kind": "Pod",
    "metadata": {"name": "web", "namespace": "shop"},
    "spec": {"containers": [{"name": "web", "image": "ghcr.io/my-org/shop:1"}]},
}
NOTHING = ServiceEntry(jobs=[])


def problems(evidence):
    return list_invalid_entries(evidence.gaps, evidence.scope)


@pytest.mark.parametrize("jobs", [["main.yml/shpi"], ["main.yml/ship", "main.yml/shpi"], ["ship"]])
def test_a_missing_job_has_its_line_and_the_closest_name(tmp_path, jobs):
    write(tmp_path, {"ship": SHIP})
    evidence = collect(tmp_path, jobs)
    (gap,) = problems(evidence)
    assert (gap.path, gap.hint) == (REPOSITORY, "Did you mean `main.yml/ship`?")
    assert jobs[-1] in gap.reason
    assert f'"{jobs[-1]}"' in (tmp_path / "auditor.yaml").read_text().splitlines()[gap.line - 1]


def test_the_number_is_unknown_although_no_other_job_is_production(tmp_path):
    write(tmp_path, {"ship": SHIP})
    report = auditing.judge(collect(tmp_path, ["main.yml/shpi"]))
    (result,) = [each for each in report.results if each.control == "duties.two_people_at_least"]
    assert (result.subject, result.status) == (REPOSITORY, "unknown")
    assert report.exit_code != 0


def test_a_job_in_an_unreadable_workflow_is_not_missing(tmp_path, monkeypatch):
    monkeypatch.setattr("auditor.collectors.github_actions.collecting.MAX_TEST_PAIRS", -1)
    write(tmp_path, {"ship": SHIP})
    evidence = collect(tmp_path, ["main.yml/ship"])
    assert problems(evidence) == []
    assert ["was not evaluated" in gap.reason for gap in evidence.gaps if gap.kind == "service"] == [True]


def test_a_job_in_an_invalid_workflow_names_the_file(tmp_path):
    write_file(tmp_path, ".github/workflows/main.yml", "jobs: [")
    (gap,) = problems(collect(tmp_path, ["main.yml/ship"]))
    assert gap.reason.endswith("my-org/shop/.github/workflows/main.yml is invalid.")


def test_a_deleted_workflow_is_a_problem(tmp_path):
    write_file(tmp_path, "CODEOWNERS", "* @my-org/team\n")
    (gap,) = problems(collect(tmp_path, ["main.yml/ship"]))
    assert gap.hint == "Remove it, or add its pipeline to `sources`."


def test_the_number_is_unknown_if_no_source_reads_the_pipelines(tmp_path):
    write(tmp_path, {"ship": SHIP})
    report = auditing.judge(collect(tmp_path, ["main.yml/ship"], sources={"repository": {"path": "."}}))
    assert [each.status for each in report.results if each.control == "duties.two_people_at_least"] == ["unknown"]


def test_the_case_of_a_repository_does_not_matter(tmp_path):
    write(tmp_path, {"ship": SHIP})
    evidence = collect(tmp_path, services={"My-Org/SHOP": {"jobs": ["main.yml/ship"]}})
    assert (problems(evidence), evidence.service[REPOSITORY].bases) == ([], {"main.yml/ship": "declared"})


def test_a_folder_without_a_remote_is_suggested_by_its_name(tmp_path):
    write(tmp_path / "shop", {"ship": SHIP})
    write_file(tmp_path / "shop", "auditor.yaml", json.dumps({"services": {REPOSITORY: {"jobs": []}}}))
    (gap,) = problems(auditing.consistent_evidence(tmp_path / "shop"))
    assert gap.hint.startswith("Did you mean `shop`?")
    assert "remote" in gap.hint


def test_a_file_for_an_organization_can_be_used_with_some_checkouts(tmp_path):
    write(checkout(tmp_path / "shop"), {"ship": SHIP})
    entries = {REPOSITORY: {"jobs": ["main.yml/ship"]}, "my-org/billing": {"jobs": ["main.yml/ship"]}}
    write_file(tmp_path, "auditor.yaml", json.dumps({"services": entries}))
    evidence = auditing.consistent_evidence(tmp_path)
    assert problems(evidence) == []
    assert [each.value for each in evidence.assumed if each.what == UNUSED_ENTRIES] == ["my-org/billing"]


def verify(entries, repositories, jobs=(), *, selected=(), **flags):
    scope = Scope(services=entries, production=Production(repositories=list(selected)))
    settings = {"with_pipelines": repositories, "is_selection": False, "is_fixed": False} | flags
    found = verify_entries(scope, Audited(repositories=repositories, jobs=jobs, **settings), [])
    return [(each.path, each.hint.partition("?")[0]) if isinstance(each, Gap) else each.value for each in found]


def test_a_repository_is_missing_if_another_has_a_similar_name_or_the_sources_are_fixed():
    entries = dict.fromkeys(["o/shop", "o/bilking", "o/mail"], NOTHING)
    audited = ["o/shop", "o/billing"]
    assert verify(entries, audited) == [("o/bilking", "Did you mean `o/billing`"), "o/mail"]
    assert [path for path, _ in verify(entries, audited, is_fixed=True)] == ["o/bilking", "o/mail"]
    assert verify(entries, audited, is_selection=True) == []
    assert verify(entries, audited, selected=["o/shop"], is_fixed=True) == []


def test_a_glob_needs_its_jobs_in_each_repository_with_jobs():
    entries = {"o/api-*": ServiceEntry(jobs=["ci.yml/deploy*"]), "o/web-*": NOTHING}
    jobs = ["o/api-a#ci.yml/deploy-eu", "o/api-b#ci.yml/deplo"]
    assert verify(entries, ["o/api-a", "o/api-b", "o/api-docs"], jobs) == [
        ("o/api-b", "Did you mean `ci.yml/deplo`"),
        "o/web-*",
    ]


def test_jobs_whose_pipelines_were_not_read_are_not_called_missing():
    scope = Scope(services={"o/shop": ServiceEntry(jobs=["ci.yml/ship"], deployed_by="Vercel")})
    (gap,) = verify_entries(scope, Audited(["o/shop"], [], [], is_selection=True, is_fixed=False), [])
    assert (gap.kind, gap.unconfigured, "were not read" in gap.reason) == ("service", True, True)


def test_the_jobs_of_a_glob_are_not_skipped_if_the_pipelines_were_not_read():
    entries = {"o/api-*": ServiceEntry(jobs=["ci.yml/ship"])}
    [(path, hint)] = verify(entries, ["o/api-a"], with_pipelines=[])
    assert (path, "`files: true`" in hint) == ("o/api-a", True)


@pytest.mark.parametrize(
    ("written", "hint"),
    [
        ("main.yml/Release to customers", "Did you mean `main.yml/ship`?"),
        (".github/workflows/main.yml/ship", "Did you mean `main.yml/ship`?"),
        ("main.yml", "List the jobs that change production, from `main.yml/ship`, `main.yml/test`."),
        ("main.yml/production", "List the jobs that change production, from `main.yml/ship`, `main.yml/test`."),
    ],
)
def test_an_unrelated_job_of_the_same_workflow_is_not_suggested(tmp_path, written, hint):
    write(tmp_path, {"ship": SHIP | {"name": "Release to customers"}, "test": job(step("npm test"))})
    assert [gap.hint for gap in problems(collect(tmp_path, [written]))] == [hint]


def test_an_entry_for_a_folder_of_an_audited_repository_is_a_problem():
    entries = {"o/shop": NOTHING, "o/shop/apps/web": ServiceEntry(deployed_by="Vercel")}
    assert verify(entries, ["o/shop"]) == [("o/shop", "Write one entry for `o/shop` with everything that deploys it.")]


def test_a_job_outside_of_the_audited_folder_is_not_called_missing():
    [(path, hint)] = verify({"o/shop": ServiceEntry(jobs=["ci.yml/ship"])}, ["o/shop/apps/web"])
    assert (path, hint.endswith("add its pipelines to `sources`.")) == ("o/shop/apps/web", True)


def test_the_report_has_next_steps_that_fit_a_file_with_only_services(tmp_path):
    write(tmp_path, {"ship": SHIP})
    write_file(tmp_path, "k8s/web.yaml", json.dumps(WORKLOAD))
    report = auditing.judge(collect(tmp_path, ["main.yml/ship"]))
    assert unverified.next_step(report).startswith("Set GITHUB_TOKEN")
    assert "`[]`" in no_production.label(report)
