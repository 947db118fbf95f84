"""The number of people, from files and recorded responses."""

import pytest

from tests.services.cases import CASES, PRODUCTION, application, guarded, pull_request_pipeline
from tests.services.organization import PAY, WITH_ROLE, collect, github, interval, pipeline, workflow


@pytest.mark.parametrize("name", CASES)
def test_number_of_people(tmp_path, name):
    case = CASES[name]

    evidence = collect(tmp_path, case.files, case.answers, **case.scope)

    assert interval(evidence) == case.answer, [path.summary for path in evidence.service[PAY].paths]
    assert (evidence.service[PAY].exact is None) == (case.answer[0] != case.answer[1])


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
        application(revision="v1.4.0"),
    ],
    ids=["a staging job", "a staging application", "a pinned application"],
)
def test_a_repository_that_does_not_change_production_is_no_service(tmp_path, files):
    evidence = collect(tmp_path, files)

    assert "service" in evidence.readable
    assert not evidence.service
    assert not [gap for gap in evidence.gaps if gap.kind == "service"]


def test_a_job_with_an_unknown_target_may_be_a_service(tmp_path):
    evidence = collect(tmp_path, workflow([{"run": "helm upgrade pay ./chart --namespace ${{ vars.TARGET }}"}]))

    assert not evidence.service
    assert [gap.path for gap in evidence.gaps if gap.kind == "service"] == [PAY]


def test_a_repository_outside_of_the_scope_is_no_service(tmp_path):
    files = PRODUCTION | {"mail/README.md": ""}

    assert not collect(tmp_path, files, guarded(), production={"repositories": ["my-org/mail"]}).service
