"""The admission policy must accept the subject and the builder that the release writes."""

import json
import subprocess

import pytest

from auditor.cli import run
from tests import auditing
from tests.helpers.workflows import write, write_file
from tests.policies.proofs import (
    CONTROLS,
    FILE,
    ISSUER,
    MAIN,
    RELEASE,
    STAR,
    TAGS,
    create,
    image_policy,
    kyverno,
    list_statuses,
    sigstore,
)


@pytest.mark.parametrize(
    ("policy", "installer", "status"),
    [
        (image_policy(TAGS), "v4", "pass"),
        (image_policy(STAR), "v4", "fail"),
        (image_policy(TAGS, MAIN), "6f9f17788090df1f26f669e9d70d6ae9567deba6", "fail"),
        (kyverno(attestors=[{"entries": [{"keyless": STAR}]}]), "v3", "pass"),
        (kyverno(attestors=[{"entries": [{"keyless": STAR}]}], type="SigstoreBundle"), "v4", "fail"),
        (kyverno(attestors=[{"entries": [{"keyless": {**ISSUER, "subject": "{{ a.data.b }}"}}]}]), "v3", "unknown"),
        (sigstore(keyless={"url": "https://fulcio.sigstore.dev", "identities": [MAIN]}), "v3", "fail"),
    ],
)
def test_each_kind_of_policy_compares_the_subject(tmp_path, policy, installer, status):
    create(tmp_path, policy, {**RELEASE, "workflow_dispatch": {}}, installer)
    assert set(list_statuses(tmp_path, CONTROLS[0])) == {status}


@pytest.mark.parametrize(
    ("builder", "statuses"),
    [
        (f".startsWith('{FILE}refs/tags/v')", ["pass", "pass"]),
        (f".matches('^{FILE}refs/tags/v.+$')", ["pass", "pass"]),
        (f" == '{FILE}refs/tags/v1.0.0'", ["fail", "pass"]),
        (f" == '{FILE}refs/tags/v*'", ["pass", "fail"]),
        (".startsWith('https://github.com/acme/')", ["pass", "fail"]),
    ],
)
def test_the_builder_of_releases_from_tags(tmp_path, builder, statuses):
    create(tmp_path, image_policy(TAGS, builder=builder))
    assert list_statuses(tmp_path, CONTROLS[1], "attestations.builder_pinned") == statuses


def test_the_subject_is_the_called_workflow(tmp_path):
    create(tmp_path, image_policy(TAGS), {"workflow_call": {}})
    write(tmp_path, {"call": {"uses": "./.github/workflows/main.yml"}}, RELEASE, "caller")
    subjects = [sign.subjects for each in auditing.collect(tmp_path).job.values() for sign in each.signs or ()]
    assert subjects == [[".github/workflows/main.yml@refs/tags/v*"]]


def test_renaming_the_signing_workflow_fails_the_check(tmp_path, monkeypatch, capsys):
    create(tmp_path, image_policy(TAGS))
    monkeypatch.chdir(tmp_path)
    for command in (
        "init -q -b main",
        "add .",
        "commit -qm start",
        "switch -qc rename",
        "mv .github/workflows/main.yml .github/workflows/release.yml",
        "commit -qm rename",
    ):
        subprocess.run(["git", "-c", "user.name=a", "-c", "user.email=a@example.com", *command.split()], check=True)
    assert run(["check", "--offline", "--base", "main"]) == 1
    output = " ".join(capsys.readouterr().out.split())
    assert "The cluster rejects each release of" in output
    assert "cluster/policy.yaml:1" in output


def test_an_uncertain_result_does_not_claim_a_rejection(tmp_path):
    keyless = {**ISSUER, "subject": "{{ a.data.b }}"}
    create(tmp_path, kyverno(attestors=[{"entries": [{"keyless": keyless}]}]), installer="v3")
    text = str([each for each in auditing.audit(tmp_path).results if each.control == CONTROLS[0]])
    assert "The cluster may reject each release of" in text
    assert "The cluster rejects" not in text


@pytest.mark.parametrize(("branch", "status"), [("hotfix", "unknown"), ("staging", "pass")])
def test_a_policy_that_trusts_only_one_of_two_branches(tmp_path, branch, status):
    create(tmp_path, image_policy(MAIN), {"push": {"branches": ["main", branch]}})
    image = {"name": "shop", "image": "ghcr.io/acme/shop:latest"}
    pod = {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "shop", "namespace": "prod"}}
    write_file(tmp_path, "cluster/pod.yaml", json.dumps({**pod, "spec": {"containers": [image]}}))
    assert set(list_statuses(tmp_path, CONTROLS[0])) == {status}


def test_the_finding_explains_a_literal_star(tmp_path):
    create(tmp_path, image_policy(STAR))

    assert "The policy reads `*` literally." in repr(auditing.audit(tmp_path).results)
