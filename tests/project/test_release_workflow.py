"""The service of docs/guides/release-workflow.md passes the audit, and the programs that read its files accept them."""

import json
import os
import re
import shutil
import subprocess
from pathlib import Path

import pytest
import yaml

from tests import auditing, real
from tests.project.release_guide import GENERATOR
from tests.readers.oci.serving import Served
from tests.readers.oci.writing import CYCLONEDX, RELEASE, ROGUE, pem, sbom
from tests.servers.github import compliant
from tests.servers.github.server import GitHub

SERVICE = auditing.FIXTURES / "demo/my-org/orders"
SETTINGS = SERVICE / ".github/settings"
DIGEST = f"image.digest=sha256:{'a' * 64}"


def run(program: str, *arguments: object, **options) -> subprocess.CompletedProcess[str]:
    command = [real.tool(program), *map(str, arguments)]
    return subprocess.run(command, capture_output=True, text=True, check=False, timeout=120, **options)


def test_a_copy_meets_all_prerequisites_and_needs_two_people(tmp_path, monkeypatch):
    """Audited alone, with its own auditor.yaml, its files and settings have no finding and no unknown result."""
    real.needs_helm()
    folder = shutil.copytree(SERVICE, tmp_path / "orders")
    for command in ("init", "remote add origin https://github.com/my-org/orders"):
        run("git", *command.split(), cwd=folder)
    monkeypatch.setenv("GITHUB_TOKEN", compliant.ADMINISTRATOR)
    with GitHub(compliant.demo()) as github:
        path = folder / "auditor.yaml"
        path.write_text(path.read_text().replace("github: {", f'github: {{api_url: "{github.url}", '))
        report = auditing.audit(folder)
    problems = {result.control for result in report.results if result.status not in {"pass", "not_applicable"}}
    assert problems == {"access.two_factor"}, auditing.describe(report, problems)  # a member of the organization
    assert [prerequisite.status for prerequisite in report.prerequisites.values()] == ["pass"] * 5
    assert auditing.statuses(report)["duties.two_people_at_least", "design", "my-org/orders"] == "pass"


@pytest.fixture(scope="module")
def report():
    return auditing.judge(auditing.demo())


def test_the_story_of_the_demo(report):
    """`orders` also passes in its cluster and registry. Outsiders can change `mail`, and each prerequisite fails."""
    own = [result for result in report.results if "orders" in result.subject]
    assert {result.status for result in own} == {"pass"}
    assert {"signatures.admission_live", "signatures.running_images_signed", "duties.deployments_approved"} <= {
        result.control for result in own
    }
    people = {result.subject: result for result in report.results if result.control == "duties.two_people_at_least"}
    assert {name for name, result in people.items() if result.status == "pass"} == {
        "my-org/orders",
        "my-org/pay",
        "my-org/site",
    }
    assert people["my-org/mail"].findings[0].message.startswith("Anyone on GitHub can change production.")
    assert [prerequisite.status for prerequisite in report.prerequisites.values()] == ["fail"] * 5


def test_findings_of_other_namespaces_name_their_own_policy(report):
    """In the manifests, `prod-shop` has weak policies. Those of `orders` select another namespace, and are no cause."""
    results = [result for result in report.results if result.aspect == "design" and "/prod-shop" in result.subject]
    messages = [finding.message for result in results for finding in result.findings]
    assert any("ClusterPolicy `rollouts-only`" in message for message in messages)
    assert [message for message in messages if "Policy `orders-" in message] == []


def test_the_recorded_provenance_names_the_current_commit():
    """A change to a file of the service changes its commit. Update tests/readers/oci/demo.yaml, and run `make demo`."""
    commit = compliant.demo().repositories["my-org/orders"].branches["main"]
    assert re.findall(r"sha1: (\w+)", (auditing.ROOT / "tests/readers/oci/demo.yaml").read_text()) == [commit]


def test_the_script_applies_the_audited_settings(tmp_path):
    """A substitute for `gh` records the requests of apply.sh. They create what the fake GitHub has."""
    (tmp_path / "gh").write_text(
        '#!/bin/bash\n[[ $2 == orgs/* ]] && { echo "\\"${2##*/}\\""; exit; }\n'
        '[[ $6 == --input ]] && body=$(cat "$7" | tr -d "\\n") || body="\\"${*:6}\\""\n'
        f'echo "[\\"$4 $5\\", $body]" >> "{tmp_path}/requests"\n'
    )
    (tmp_path / "gh").chmod(0o755)
    done = run("bash", SETTINGS / "apply.sh", env={"PATH": f"{tmp_path}:{os.defpath}"})
    assert done.returncode == 0, done.stderr
    sent = [
        json.loads(line.replace(" repos/my-org/orders", " "))
        for line in (tmp_path / "requests").read_text().splitlines()
    ]
    repository = compliant.demo().repositories["my-org/orders"]
    rulesets = [body for request, body in sent if request == "POST /rulesets"]
    assert rulesets == [{key: getattr(ruleset, key) for key in rulesets[0]} for ruleset in repository.rulesets]
    bodies = dict(sent)
    for environment in repository.environments:
        body = bodies[f"PUT /environments/{environment.name}"]
        assert [team["id"] for team in body.get("reviewers", [])] == environment.reviewers
        assert body.get("prevent_self_review", True) is not environment.self_review
        assert body["can_admins_bypass"] is environment.administrators_bypass
        assert body["deployment_branch_policy"]["custom_branch_policies"]
        branches = bodies[f"POST /environments/{environment.name}/deployment-branch-policies"]
        assert re.findall(r"name=(\S+)", branches) == environment.refs
    for request, settings in (
        ("PATCH ", repository.settings),
        ("PUT /actions/permissions/workflow", repository.workflow),
    ):
        expected = {key: json.dumps(value).strip('"') for key, value in settings.items()}
        assert dict(re.findall(r"(\w+)=(\S+)", bodies[request])) == expected


def test_actionlint_accepts_the_workflows(tmp_path):
    """In a repository, actionlint also reads the local action."""
    folder = shutil.copytree(SERVICE, tmp_path / "orders")
    (folder / ".git").mkdir()
    done = run("actionlint", cwd=folder)
    assert done.returncode == 0, done.stdout + done.stderr


def test_helm_accepts_the_chart_only_with_a_digest():
    """Staging renders it without the canary steps."""
    chart = SERVICE / "charts/orders"
    assert run("helm", "lint", "--strict", chart, "--set", DIGEST).returncode == 0
    assert "Set image.digest." in run("helm", "template", chart).stderr
    rendered = yaml.safe_load_all(run("helm", "template", chart, "--set", DIGEST, "--set", "canary=false").stdout)
    [rollout] = [manifest for manifest in rendered if manifest["kind"] == "Rollout"]
    assert rollout["spec"]["strategy"] == {"canary": {"maxUnavailable": 0}}


def policies_with_keys(registry: str) -> str:
    """Return the policies for a local registry. Keys replace the identities, which only Sigstore's servers issue."""
    text = (SERVICE / "cluster/admission-policy.yaml").read_text().replace("ghcr.io", registry)
    policies = list(yaml.safe_load_all(text))
    for attestor, key in zip(policies[0]["spec"]["attestors"], (RELEASE, ROGUE), strict=True):
        ignored = {"insecureIgnoreTlog": True, "insecureIgnoreSCT": True}
        attestor["cosign"] = {"key": {"data": pem(key).decode()}, "ctlog": ignored}
    policies[0]["spec"]["credentials"] = {"allowInsecureRegistry": True}
    return yaml.safe_dump_all(policies)


def push_images(registry: Served) -> dict[str, str]:
    """Add a released image, and one for each missing part. Return their references by name.

    The signatures are bundles, because Kyverno accepts no attestation of cosign 2 without a transparency log.
    """
    shelf = registry.shelf("my-org/orders")
    references = {}
    for name in ("released", "unsigned", "no-sbom", "no-provenance", "other-branch"):
        digest = shelf.image(name)
        references[name] = f"{registry.name}/my-org/orders@{digest}"
        if name != "unsigned":
            shelf.bundle(digest)
        if name not in {"unsigned", "no-sbom"}:
            shelf.bundle(digest, CYCLONEDX, sbom(digest))
        if name != "no-provenance":
            source = f"git+https://github.com/my-org/orders@refs/heads/{'x' if name == 'other-branch' else 'main'}"
            predicate = {"builder": {"id": GENERATOR}, "invocation": {"configSource": {"uri": source}}}
            shelf.bundle(digest, "https://slsa.dev/provenance/v0.2", predicate, key=ROGUE)
    return references


@pytest.mark.kyverno
def test_kyverno_admits_only_released_images_and_no_deployment(tmp_path: Path):
    """Kyverno's command line verifies the images in a registry on this machine. It ignores a third-party sidecar."""
    registry = Served()
    try:
        objects = [
            {
                "apiVersion": "v1",
                "kind": "Pod",
                "metadata": {"name": name, "namespace": "prod-orders"},
                "spec": {"containers": [{"name": "orders", "image": image}]},
            }
            for name, image in push_images(registry).items()
        ]
        objects[0]["spec"]["containers"].append({"name": "sidecar", "image": f"{registry.name}/other/proxy:1"})
        metadata = {"name": "deployment", "namespace": "prod-orders"}
        objects.append({"apiVersion": "apps/v1", "kind": "Deployment", "metadata": metadata, "spec": {}})
        namespace = {"name": "prod-orders", "labels": {"kubernetes.io/metadata.name": "prod-orders"}}
        values = {"apiVersion": "cli.kyverno.io/v1alpha1", "kind": "Values", "namespaceSelector": [namespace]}
        (tmp_path / "policies.yaml").write_text(policies_with_keys(registry.name))
        (tmp_path / "objects.yaml").write_text(yaml.safe_dump_all(objects))
        (tmp_path / "values.yaml").write_text(yaml.safe_dump(values))
        options = "--resource objects.yaml --values-file values.yaml --policy-report --output-format json"
        done = run("kyverno", "apply", "policies.yaml", *options.split(), cwd=tmp_path, env={"HOME": str(tmp_path)})
    finally:
        registry.close()
    results = json.loads(done.stdout[done.stdout.index("{") :].splitlines()[0])["results"]
    assert {result["resources"][0]["name"]: result["result"] == "pass" or result["message"] for result in results} == {
        "released": True,
        "unsigned": "The release workflow did not sign the image.",
        "no-sbom": "The image has no SBOM from the release workflow.",
        "no-provenance": "The image has no provenance for `main` of my-org/orders.",
        "other-branch": "The image has no provenance for `main` of my-org/orders.",
        "deployment": "Use a Rollout instead of a Deployment.",
    }
