"""The number of people, from files and recorded responses."""

import re

import msgspec
import pytest

from auditor.model.control import PEOPLE_CONTROL
from auditor.model.facts.services import MOST_PEOPLE
from auditor.runs.anonymize import anonymize
from tests import auditing
from tests.collect.resolve.services.cases import CASES, KEYS, PRODUCTION, application, guarded, pull_request_pipeline
from tests.collect.resolve.services.organization import (
    PAY,
    WITH_ROLE,
    classic,
    collect,
    github,
    interval,
    pipeline,
    workflow,
)


@pytest.mark.parametrize("name", CASES)
def test_number_of_people(tmp_path, name):
    case = CASES[name]

    evidence = collect(tmp_path, case.files, case.answers, **case.scope)

    assert interval(evidence) == case.answer, [path.summary for path in evidence.service[PAY].paths]
    assert (evidence.service[PAY].exact is None) == (case.answer[0] != (case.answer[1] or MOST_PEOPLE + 1))


def test_a_service_that_no_person_can_deploy_is_unknown(tmp_path):
    case = CASES["too few writers for the approvals"]

    evidence = collect(tmp_path, case.files, case.answers)

    results = [result for result in auditing.judge(evidence).results if result.control == PEOPLE_CONTROL]
    assert [result.status for result in results] == ["unknown"]
    assert ["Members: read" in gap.hint for gap in evidence.gaps if gap.kind == "service.exact"] == [True]


def test_sources_that_are_not_configured_are_named(tmp_path):
    service = collect(tmp_path, pipeline() | workflow(WITH_ROLE), github()).service[PAY]

    assert service.not_evaluated == [
        "cloud trust policies",
        "permissions and settings on the gocdnext server",
        "permissions in the cluster",
    ]
    assert [(entry.system, entry.people) for entry in service.administrators] == [
        ("GitHub", ["root"]),
        ("gocdnext", []),
    ]


@pytest.mark.parametrize(
    ("name", "is_named"),
    [("a machine account of nobody", True), ("an App of nobody", True), ("an App of a person", False)],
)
def test_machine_accounts_that_no_person_lists_are_named_as_not_evaluated(tmp_path, name, is_named):
    case = CASES[name]

    service = collect(tmp_path, case.files, case.answers, **case.scope).service[PAY]

    assert any("machine accounts and Apps" in text for text in service.not_evaluated) == is_named


@pytest.mark.parametrize(
    "answers",
    [github(KEYS, keys=[{"title": "Laptop of Zoe"}]), classic(admins=False, custom_role="ana")],
    ids=["the title of a deploy key", "a user with a custom role"],
)
def test_anonymized_evidence_names_nobody(tmp_path, answers):
    evidence = collect(tmp_path, pipeline(), answers)
    names = re.compile(r"\b(?:ana|ben|cho|zoe)\b", re.IGNORECASE)

    def find_names(document):
        return names.findall(msgspec.json.encode([document.gaps, {**document.branch}, {**document.service}]).decode())

    assert find_names(evidence)
    assert find_names(anonymize(evidence)) == []


def test_gaps_without_github_do_not_affect_the_exit_code(tmp_path):
    files = PRODUCTION | pipeline() | pull_request_pipeline("PROD_API_TOKEN")

    gaps = [gap for gap in collect(tmp_path, files).gaps if gap.kind == "service.exact"]

    assert gaps
    assert all(gap.unconfigured and gap.hint for gap in gaps)


@pytest.mark.parametrize(
    "files",
    [
        workflow([{"run": "helm upgrade pay ./chart --namespace staging"}]),
        application(namespace="staging"),
    ],
    ids=["a staging job", "a staging application"],
)
def test_a_repository_that_does_not_change_production_is_no_service(tmp_path, files):
    evidence = collect(tmp_path, files)

    assert "service" in evidence.readable
    assert not evidence.service
    assert not [gap for gap in evidence.gaps if gap.kind == "service"]


def test_a_deployment_with_an_unknown_target_proves_no_path(tmp_path):
    evidence = collect(tmp_path, workflow([{"run": "helm upgrade pay ./chart --namespace ${{ vars.TARGET }}"}]))

    assert (evidence.service[PAY].least, evidence.service[PAY].most) == (1, 0)
    assert [gap.path for gap in evidence.gaps if gap.kind == "service.exact"] == [PAY]


def test_a_repository_outside_of_the_scope_is_no_service(tmp_path):
    files = PRODUCTION | {"mail/README.md": ""}

    assert not collect(tmp_path, files, guarded(), production={"repositories": ["my-org/mail"]}).service
