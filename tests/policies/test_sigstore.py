"""A policy accepts a proof only from its Sigstore instance, with a required log entry, and beside the running image."""

import json

import pytest

from tests import auditing
from tests.helpers.workflows import job, write, write_file
from tests.policies.proofs import ATTEST, BUILD, CONTROLS, IMAGE, PINNED, SBOM, SIGN, install

SIGNATURE, PROVENANCE, SBOM_ATTESTED = CONTROLS
WRITES = {"id-token": "write", "attestations": "write", "packages": "write"}
COPY = "ghcr.io/acme/released"
KEYLESS = {"identities": [{"issuer": "https://token.actions.githubusercontent.com", "subjectRegExp": ".+"}]}
NO_LOGS = {"insecureIgnoreTlog": True, "insecureIgnoreSCT": True}
GITHUB = {"trustedRoot": {"value": '{"uri": "fulcio.githubapp.com"}'}, "ctlog": NO_LOGS}


def audit(root, steps, cosign=None, permissions=WRITES, running=IMAGE, **jobs):
    attestors = "[attestors.release]"
    calls = [
        f"verifyImageSignatures(i, {attestors})",
        f"verifyAttestationSignatures(i, attestations.sbom, {attestors})",
    ]
    pods = {"apiGroups": [""], "apiVersions": ["v1"], "resources": ["pods"], "operations": ["CREATE", "UPDATE"]}
    spec = {
        "validationActions": ["Deny"],
        "matchConstraints": {"resourceRules": [pods]},
        "attestations": [{"name": "sbom", "intoto": {"type": "https://cyclonedx.org/bom"}}],
        "attestors": [{"name": "release", "cosign": {"keyless": KEYLESS, **(cosign or {})}}],
        "validations": [{"expression": f"images.containers.all(i, {call} > 0)"} for call in calls],
    }
    template = {"spec": {"containers": [{"name": "shop", "image": f"{running}@sha256:{'0' * 64}"}]}}
    for version, kind, metadata, content in [
        ("policies.kyverno.io/v1", "ImageValidatingPolicy", {"name": "signed"}, spec),
        ("apps/v1", "Deployment", {"name": "shop", "namespace": "prod"}, {"template": template}),
    ]:
        manifest = {"apiVersion": version, "kind": kind, "metadata": metadata, "spec": content}
        write_file(root, f"cluster/{kind}.yaml", json.dumps(manifest))
    write(root, {"image": job(BUILD, *steps, permissions=permissions), **jobs})
    sources = {"github_actions": {"path": ".github/workflows"}, "kubernetes": {"manifests": ["cluster/"]}}
    scope = {"production": {"namespaces": ["prod"], "images": ["ghcr.io/acme/*"]}}
    write_file(root, "auditor.yaml", json.dumps({"organization": "acme", "scope": scope, "sources": sources}))
    return auditing.audit(root)


def statuses(report, control: str = SIGNATURE) -> set[str]:
    return {each.status for each in report.results if each.control == control}


@pytest.mark.parametrize(
    ("option", "cosign", "status"),
    [
        ("--use-signing-config=false --tlog-upload=false", {}, "fail"),
        ("--use-signing-config=false --tlog-upload=false", {"ctlog": NO_LOGS}, "pass"),
        ("--signing-config c.json", {}, "unknown"),
        ("--use-signing-config=false --fulcio-url https://fulcio.example.com", {}, "fail"),
        (
            "--use-signing-config=false --fulcio-url https://fulcio.example.com",
            {"tuf": {"mirror": "https://tuf.example.com"}},
            "pass",
        ),
        ("", GITHUB, "fail"),
    ],
)
def test_the_options_of_cosign_must_fit_the_attestor(tmp_path, option, cosign, status):
    assert statuses(audit(tmp_path, [install("v4"), {"run": f"cosign sign {option} {PINNED}"}], cosign)) == {status}


@pytest.mark.parametrize(
    ("version", "command", "status"),
    [
        ("v4", "crane copy", "fail"),
        ("v4", "oras copy -r", "pass"),
        ("v3", "oras copy -r", "fail"),
        ("v4", "cosign copy", "fail"),
        ("v3", "cosign copy", "pass"),
    ],
)
def test_a_copy_must_include_the_signature(tmp_path, version, command, status):
    steps = [install(version), SIGN, {"run": f"{command} {PINNED} {COPY}:$GITHUB_SHA"}]
    assert statuses(audit(tmp_path, steps, running=COPY)) == {status}


def test_a_bundle_hides_a_legacy_sbom_and_counts_as_the_signature(tmp_path):
    report = audit(tmp_path, [install("v3"), SIGN, SBOM, ATTEST])
    assert (statuses(report), statuses(report, SBOM_ATTESTED)) == ({"pass"}, {"fail"})


def test_a_step_without_its_permission_creates_no_proof(tmp_path):
    report = audit(tmp_path, [install("v4"), SIGN, ATTEST], permissions={"id-token": "write"})
    assert (statuses(report), statuses(report, PROVENANCE)) == ({"pass"}, {"fail"})


@pytest.mark.parametrize(("cosign", "visibility"), [({}, "public"), (GITHUB, "private")])
def test_an_unread_visibility_is_an_assumption(tmp_path, cosign, visibility):
    audit(tmp_path, [ATTEST], cosign)
    [assumed] = [each for each in auditing.collect(tmp_path).assumed if each.what.startswith("Visibility")]
    assert assumed.value.startswith(visibility)


@pytest.mark.parametrize(("permissions", "status"), [(WRITES, "unknown"), ({"contents": "read"}, "fail")])
def test_an_unread_workflow_with_an_identity_and_the_image_may_sign(tmp_path, permissions, status):
    call = {"needs": "image", "uses": "acme/ci/.github/workflows/finish.yml@main", "with": {"image": IMAGE}}
    assert statuses(audit(tmp_path, [], finish={**call, "permissions": permissions})) == {status}
