"""The trace of an image that GitHub Actions built: its workflow run, and the deployments of its commit."""

import functools

import pytest
from msgspec.structs import replace

from auditor.model import Gap
from auditor.model.configuration import ServiceEntry
from auditor.model.facts.services import OtherSystem
from auditor.runs.trace.html import render
from auditor.runs.trace.image_page import trace_image
from auditor.runs.trace.images import find_images
from tests import auditing

DEPLOYMENT = "my-org/mail#deployments/803"
RUNS = "https://github.example.com/my-org/mail/actions/runs"


@functools.cache
def demo():
    return auditing.demo()


def trace(evidence, name="mail"):
    [(identity, image)] = [item for item in evidence.image.items() if item[1].repository.endswith(name)]
    assert identity in find_images(evidence)
    return trace_image(evidence, identity, image)


def section(evidence, title="Deployed"):
    return next(section.statements for section in trace(evidence).sections if section.title == title)


def changed(*gaps, **fields):
    """Return the demo with other fields in the deployment of the image's commit."""
    facts = {**demo().deployment, DEPLOYMENT: replace(demo().deployment[DEPLOYMENT], **fields)}
    return replace(demo(), deployment=facts, gaps=[*demo().gaps, *gaps])


def test_the_trace_reaches_the_run_and_the_approver():
    [line] = section(demo())
    assert (line.state, line.page) == ("pass", f"{RUNS}/5004")
    assert line.text.endswith("to production on 2026-11-11, started by example-bo, approved by example-cleo")
    page = render(trace(demo()))
    assert all(
        text in page for text in (f'href="{RUNS}/5003/attempts/1"', f'href="{RUNS}/5004"', "approved by example-cleo")
    )


def test_images_of_other_ci_systems_have_no_such_section():
    assert "Deployed" not in [section.title for section in trace(demo(), "pay").sections]


@pytest.mark.parametrize(
    ("fields", "state", "ending"),
    [
        ({"started_by": ["example-cleo"]}, "fail", "approved by example-cleo (also started the run)"),
        ({"approvals": [], "bypass": "unapproved"}, "fail", "no approval recorded"),
        ({"approvals": [], "required": 0}, "", "The environment has no required reviewers"),
        ({"approvals": None, "bypass": None}, "unknown", "started by example-bo. The run was deleted"),
    ],
)
def test_the_state_follows_the_controls(fields, state, ending):
    gap = Gap("deployment.approvals", DEPLOYMENT, "The run was deleted.", "test.unread")
    [line] = section(changed(gap, **fields))
    assert (line.state, line.text[-len(ending) :]) == (state, ending)


def test_a_later_commit_brought_the_commit_to_production():
    note, line = section(changed(commit="f" * 40))
    assert "with a later commit" in note.text
    assert line.text.startswith("Deployment of fffffff")


@pytest.mark.parametrize(
    ("fields", "fix"),
    [
        ({}, "`since`"),
        ({"hosted_repository": {}}, "`sources.github.repositories`"),
        ({"readable": []}, "`github` source"),
        (
            {"gaps": [Gap("deployment", "my-org/mail", "Status 403.", "test.unread", hint="Grant it.")]},
            "Grant it.",
        ),
    ],
)
def test_missing_deployments_are_a_gap(fields, fix):
    [line] = section(replace(demo(), deployment={}, **fields))
    assert line.state == "unknown"
    assert fix in line.fix


@pytest.mark.parametrize("is_trusted", [True, False])
def test_without_provenance_the_certificate_names_the_run(is_trusted):
    signatures = {
        name: replace(signature, run=f"{RUNS}/5004/attempts/1", verified=is_trusted)
        for name, signature in demo().image_signature.items()
    }
    page = render(trace(replace(demo(), image_attestation={}, image_signature=signatures)))
    assert ("signed in run" in page, "started by example-bo, approved by example-cleo" in page) == (
        is_trusted,
        is_trusted,
    )


def statements(evidence):
    return [statement for section in trace(evidence).sections for statement in section.statements]


@pytest.mark.parametrize(("process", "state"), [("gated", "fail"), ("reviewed", "")])
def test_a_job_without_a_gate_fails_only_under_gated(process, state):
    evidence = replace(demo(), gate={}, gaps=[], scope=replace(demo().scope, process=process))
    assert {line.state for line in statements(evidence) if line.text.startswith("my-org/mail#deploy")} == {state}


def test_another_system_is_named_instead_of_a_missing_record():
    service = demo().service["my-org/mail"]
    system = OtherSystem(name="CircleCI", basis="declared", branch="main", at=service.at)
    evidence = replace(
        demo(),
        deployment={},
        service={"my-org/mail": replace(service, deployed_by=[system])},
        scope=replace(demo().scope, services={"my-org/mail": ServiceEntry(deployed_by="CircleCI")}),
    )
    assert any("Assumed: CircleCI deploys only `main`" in line.text for line in statements(evidence))
    assert [(line.state, line.fix) for line in section(evidence)] == [("unknown", "Look it up in CircleCI.")]


def test_a_change_outside_the_known_paths_fails():
    record = replace(demo().deployment_record[DEPLOYMENT], outside=True)
    assert [line.state for line in section(replace(demo(), deployment_record={DEPLOYMENT: record}))] == ["fail"]
