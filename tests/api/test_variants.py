"""The ID of a result does not depend on other deployments of the resource, or on the folder that is audited."""

import json
from pathlib import Path

import pytest
from msgspec.structs import replace

from auditor.collect.defaults import initial_text
from auditor.compare import Sides, compare
from auditor.model.ids import resource_id
from auditor.model.report import Report
from tests import auditing, real
from tests.api.shop import JOB, SHOP
from tests.collect.resolve.scope.gitops import DIGESTS, deployment
from tests.collect.resolve.scope.repositories import GIT
from tests.discovery.trees import tree

RENDERS = "digests.chart_renders_digest"
SECOND = {".github/workflows/another.yml": JOB % "us.yaml"}
WAIVER = {
    "items": ["container"],
    "reason": "planned",
    "requested_by": "ana",
    "approved_by": "ben",
    "expires": "2027-01-31",
}


def audit(root: Path, files: dict[str, str]) -> Report:
    real.needs_helm()
    return auditing.audit(tree(root, **files, **GIT))


def findings(report: Report, control: str) -> dict[str, tuple[str, int]]:
    return {row.subject: (row.status, len(row.findings)) for row in report.results if row.control == control}


@pytest.mark.parametrize(
    ("identity", "expected"),
    [
        ("o/r/chart (a.yaml, b.yaml) (2)#Deployment/a", "o/r/chart#Deployment/a"),
        ("o/r/chart (default values)#Rollout/a again", "o/r/chart#Rollout/a"),
        (
            "c/ClusterPolicy/a (eu/a.yaml) again#rule/skipImageReferences 2",
            "c/ClusterPolicy/a#rule/skipImageReferences",
        ),
        ("o/r#ci.yml (push)/build (a.txt)", "o/r#ci.yml (push)/build (a.txt)"),
        ("o/r/db/V1 (copy).sql", "o/r/db/V1 (copy).sql"),
        ("organization/waiver/a.b:o/r/chart (a.yaml)", "organization/waiver/a.b:o/r/chart (a.yaml)"),
        ("o/r/a.tf#google_project_iam_binding.ci[0]@github", "o/r/a.tf#google_project_iam_binding.ci"),
        ("o/r/a.tf#google_project_iam_binding.ci[1]@github", "o/r/a.tf#google_project_iam_binding.ci[1]"),
        ("o/r/a.tf#google_project_iam_policy.ci#1[0]", "o/r/a.tf#google_project_iam_policy.ci#1"),
        ('o/r/a.tf#google_project_iam_member.ci["a@b"]', 'o/r/a.tf#google_project_iam_member.ci["a@b"]'),
    ],
)
def test_ids_without_their_variant(identity: str, expected: str) -> None:
    assert resource_id(identity) == expected


def test_an_object_that_two_files_define_has_one_result(tmp_path: Path) -> None:
    report = audit(tmp_path, {"eu/web.yaml": deployment("web"), "us/web.yaml": deployment("web")})
    assert findings(report, DIGESTS) == {"default/production/Deployment/web": ("fail", 2)}


@pytest.mark.parametrize(
    ("suffix", "more", "expected"),
    [
        ("", SECOND, ("waived", 2)),
        (" (eu.yaml)", {}, ("waived", 1)),
        (" (eu.yaml)", SECOND, ("fail", 1)),
        (" (us.yaml)", SECOND, ("fail", 1)),
        (" (us.yaml)", {}, ("fail", 1)),
    ],
)
def test_waivers_cover_a_chart_or_one_of_its_variants(
    tmp_path: Path, suffix: str, more: dict[str, str], expected: tuple[str, int]
) -> None:
    (chart,) = findings(audit(tmp_path, SHOP), RENDERS)
    configuration = json.dumps({"waivers": [{"control": RENDERS, "subject": chart + suffix, **WAIVER}]})
    assert findings(audit(tmp_path, more | {"auditor.yaml": configuration}), RENDERS) == {chart: expected}


def test_a_baseline_with_an_entry_for_each_variant(tmp_path: Path) -> None:
    report = audit(tmp_path, SHOP | SECOND)
    (result,) = [row for row in report.results if row.control == RENDERS]
    variants = [
        replace(result, subject=result.subject + suffix, findings=[finding])
        for suffix, finding in zip(("", " (us.yaml)"), result.findings, strict=True)
    ]
    known = [
        {"control": RENDERS, "subject": row.subject, "since": "2026-01-01", "findings": [row.findings[0].message]}
        | {"items": row.findings[0].items}
        for row in variants
    ]
    recorded = audit(tmp_path, {"auditor-baseline.yaml": json.dumps({"known": known})})
    (line,) = recorded.known
    assert (line.subject, line.state) == (result.subject, "known")
    lines = [replace(line, subject=row.subject, findings=[row.findings[0].message]) for row in variants]
    assert not compare(Sides(replace(recorded, known=lines), recorded, "before")).causes


def test_a_finding_that_variants_repeat_does_not_hide_a_new_one(tmp_path: Path) -> None:
    report = audit(tmp_path, SHOP)
    (result,) = [row for row in report.results if row.control == RENDERS]
    repeated = replace(result, subject=f"{result.subject} (eu.yaml)")
    known = [
        {"control": RENDERS, "subject": row.subject, "since": "2026-01-01", "findings": [row.findings[0].message]}
        for row in (result, repeated)
    ]
    later = audit(tmp_path, SECOND | {"auditor-baseline.yaml": json.dumps({"known": known})})
    assert [line.state for line in later.known] == ["worse"]


def test_values_that_the_configuration_does_not_list_are_evaluated(tmp_path: Path) -> None:
    audit(tmp_path, SHOP)
    configuration = {"auditor.yaml": initial_text(tmp_path)}
    assert list(findings(audit(tmp_path, configuration), RENDERS).values()) == [("fail", 1)]
    assert list(findings(audit(tmp_path, SECOND), RENDERS).values()) == [("fail", 2)]


def test_the_placeholder_of_a_tag_is_not_shown(tmp_path: Path) -> None:
    report = audit(tmp_path, SHOP | {".github/workflows/deploy.yml": JOB % "eu.yaml --set tag=${{ github.sha }}"})
    (message,) = [finding.message for row in report.results if row.control == RENDERS for finding in row.findings]
    assert "/shop` without a digest" in message


def test_a_removed_deployment_job_is_no_regression(tmp_path: Path) -> None:
    before = audit(tmp_path, SHOP | {".github/workflows/another.yml": JOB % "eu.yaml"})
    (tmp_path / ".github/workflows/another.yml").unlink()
    assert {row.change for row in compare(Sides(before, audit(tmp_path, {}), "before")).differences} == {"gone"}


def test_a_parent_folder_has_the_results_of_its_checkouts(tmp_path: Path) -> None:
    real.needs_helm()
    repositories = {
        "shop": SHOP,
        "pay": SHOP | {".github/workflows/deploy.yml": JOB % "us.yaml"},
        "gitops": {"web.yaml": deployment("web")},
    }
    for name, files in repositories.items():
        remote = {".git/config": f'[remote "origin"]\nurl = https://github.com/my-org/{name}.git\n'}
        tree(tmp_path / name, **files, **(GIT | remote))

    def messages(folder: Path) -> set[tuple[str, str]]:
        rows = [row for row in auditing.audit(folder).results if row.control in {RENDERS, DIGESTS}]
        return {(row.subject, finding.message) for row in rows for finding in row.findings}

    own = {message for name in repositories for message in messages(tmp_path / name)}
    assert len(own) == 3
    assert messages(tmp_path) == own
