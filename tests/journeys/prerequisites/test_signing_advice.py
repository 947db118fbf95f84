"""Each kind of team that signs adds the advised attestations and policies, and its cluster then accepts its releases."""

import re
import shutil
from pathlib import Path
from typing import Any, NamedTuple

import pytest
import yaml

from auditor.model.report import Finding
from tests import answering, auditing
from tests.helpers.pasting import fill_in
from tests.helpers.repositories import git
from tests.helpers.workflows import MAIN, job, write, write_file

IMAGE, WORKFLOWS = "ghcr.io/my-org/pay", "https://github.com/my-org/pay/.github/workflows"
DIGEST = "${{ steps.push.outputs.digest }}"
LIVE = {"push": {"branches": ["live"]}}
TAGS = {"push": {"tags": ["v*"]}, "workflow_dispatch": None}
KEY = (auditing.FIXTURES / "recipe/nearest-0.93/keys/cosign.pub").read_text()
VALUES = {
    "PUBLIC_KEY": KEY,
    "BUILDER": "https://ci.example.com/pay",
    "BRANCH": "main",
    "IMAGE_NAME": IMAGE,
    "JOB": "build",
    "URL": "https://rekor.example.com",
    "TRUSTED_ROOT": '{"certificateAuthorities":[{"uri":"fulcio.githubapp.com"}]}',
}
PUSH = {
    "id": "push",
    "uses": "docker/build-push-action@v6",
    "with": {"push": True, "tags": IMAGE + ":${{ github.sha }}"},
}
COSIGN = {"uses": "sigstore/cosign-installer@v4"}
SIGN = {"run": f"cosign sign --yes {IMAGE}@{DIGEST}"}
WITH_KEY = {"run": f"cosign sign --yes --key env://KEY {IMAGE}@{DIGEST}"}
WITHOUT_LOG = {"run": f"cosign sign --key env://KEY --tlog-upload=false --use-signing-config=false {IMAGE}@{DIGEST}"}
OWN_SIGSTORE = {
    "run": f"cosign sign --yes --use-signing-config=false --fulcio-url https://fulcio.example.com {IMAGE}@{DIGEST}"
}
ATTEST = {
    "uses": "actions/attest@v4",
    "with": {"subject-name": IMAGE, "subject-digest": DIGEST, "push-to-registry": True},
}
SPDX = {"run": f"syft {IMAGE}@{DIGEST} -o spdx-json=s\ncosign attest --type spdxjson --predicate s {IMAGE}@{DIGEST}"}
REQUESTS = """\
apiVersion: kyverno.io/v1
kind: ClusterPolicy
metadata: {name: requests}
spec:
  rules:
    - name: requests
      match: {any: [{resources: {kinds: [Pod], namespaces: [prod]}}]}
      validate: {pattern: {spec: {containers: [{resources: {requests: {memory: "?*"}}}]}}}
"""
STEPS = ("signatures.release_signs_digest", "attestations.sbom_attested", "attestations.provenance_attested")
POLICIES = ("signatures.admission_policy", "attestations.admission_requires")
OF_POLICIES = ("signatures.trust_anchor", "attestations.builder_pinned")


class Team(NamedTuple):
    """A team before it follows the advice, and the texts that its files contain afterward, or do not."""

    present: tuple[str, ...]
    absent: tuple[str, ...] = ("actions/attest@",)
    on: Any = MAIN
    steps: tuple[dict[str, Any], ...] = (COSIGN, SIGN)
    workflows: tuple[str, ...] = ("release",)
    is_called: bool = False
    visibility: str = ""
    host: str = "github.com"
    root: str = VALUES["TRUSTED_ROOT"]


TEAMS = {
    "branch": Team((f"subject: {WORKFLOWS}/release.yml@refs/heads/main", "upload-release-assets: false")),
    "tags": Team((r"release\.yml@refs/tags/v.+$'", ".startsWith("), on=TAGS),
    "release event": Team((r"release\.yml@refs/tags/.+$'",), on={"release": {"types": ["published"]}}),
    "manual": Team(("release.yml@refs/heads/main",), on="workflow_dispatch"),
    "two workflows": Team(("[attestors.release, attestors.release2]",), workflows=("release", "hotfix")),
    "called": Team((f"subject: {WORKFLOWS}/release.yml@refs/heads/live",), ("caller",), LIVE, is_called=True),
    "called for tags": Team((r"release\.yml@refs/tags/v.+$'",), ("caller",), on=TAGS, is_called=True),
    "public": Team((".startsWith(",), ("trustedRoot",), TAGS, (COSIGN, SIGN, ATTEST), visibility="public"),
    "private": Team(("slsaprovenance1",), ("actions/attest@", "trustedRoot"), visibility="private"),
    "private action": Team(("[attestors.github]",), (), TAGS, (COSIGN, SIGN, ATTEST), visibility="private"),
    "action": Team(("[attestors.release, attestors.github]",), (), steps=(COSIGN, SIGN, ATTEST)),
    "server": Team(("--key env://",), ("keyless", "id-token"), steps=(COSIGN, WITH_KEY), host="git.example.com"),
    "no log": Team(("insecureIgnoreTlog: true",), steps=(COSIGN, WITHOUT_LOG)),
    "own Sigstore": Team(("trustedRoot",), steps=(COSIGN, OWN_SIGSTORE), root='{"uri":"fulcio.example.com"}'),
    "spdx": Team(("type: https://spdx.dev/Document",), steps=(COSIGN, SIGN, SPDX)),
}


@pytest.mark.slow
@pytest.mark.parametrize("team", TEAMS.values(), ids=TEAMS)
def test_the_cluster_accepts_the_releases_of_a_team_that_follows_the_advice(team, tmp_path):
    follow_advice(tmp_path, team)
    results = auditing.audit_control(tmp_path, *STEPS, *POLICIES, *OF_POLICIES)
    is_spdx = SPDX in team.steps  # the default parameter of the control requires CycloneDX
    others = [each for each in results if each.status != "pass" and not (is_spdx and "CycloneDX" in repr(each))]
    assert not others, [(each.control, each.status, [one.message for one in each.findings]) for each in others]
    assert {each.control for each in results} == {*STEPS, *POLICIES, *OF_POLICIES}
    files = [*tmp_path.glob("cluster/*"), *(tmp_path / f".github/workflows/{name}.yml" for name in team.workflows)]
    text = "".join(file.read_text() for file in files)
    assert [word for word in team.present if word not in text] == []
    assert [word for word in (*team.absent, "FILL_IN_") if word in text] == []


def test_the_builder_of_the_printed_step_is_compared(tmp_path):
    """The step reads its builder from the run, so the policy must follow a new name of the workflow."""
    follow_advice(tmp_path, TEAMS["branch"])
    policy = tmp_path / "cluster/attested-images-prod-my-org.yaml"
    policy.write_text(policy.read_text().replace("release.yml@refs/heads/main')", "old.yml@refs/heads/main')"))
    [result] = auditing.audit_control(tmp_path, "attestations.provenance_attested")
    assert (result.status, "accepts only the builder" in result.findings[0].message) == ("fail", True)


def test_each_repository_signs_only_its_own_images(tmp_path):
    """One pattern for two signers gets no policy. Each listed image gets a policy with its own name and signer."""
    names = ("pay", "shop")
    for name in names:
        (tmp_path / name).mkdir()
        git(tmp_path / name, "init", "-q", "-b", "main")
        git(tmp_path / name, "remote", "add", "origin", f"https://github.com/my-org/{name}.git")
        steps = yaml.safe_load(yaml.safe_dump([PUSH, COSIGN, SIGN]).replace(IMAGE, f"ghcr.io/my-org/{name}"))
        write(tmp_path / name, {"build": job(*steps, permissions={"id-token": "write"})}, MAIN, "release")
    write_file(tmp_path, "pay/cluster/policy.yaml", REQUESTS)

    def list_findings(*images: str) -> list[Finding]:
        settings = {"scope": {"production": {"namespaces": ["prod"], "images": list(images)}}}
        write_file(tmp_path, "auditor.yaml", yaml.safe_dump(settings))
        return [each.findings[0] for each in auditing.audit(tmp_path).results if each.control == POLICIES[0]]

    [shared] = list_findings("ghcr.io/my-org/*")
    assert (shared.example, "`scope.production.images`" in shared.fix) == ("", True)
    for name, finding in zip(names, list_findings(*(f"ghcr.io/my-org/{name}" for name in names)), strict=True):
        assert set(re.findall(r"my-org/(\w+)", finding.example)) == {name}
        assert f"name: signed-images-prod-{name}}}" in finding.example


def follow_advice(folder: Path, team: Team) -> None:
    """Paste the steps, and then the policies and declarations."""
    settings = _create_repository(folder, team)
    for control in STEPS:
        findings = [each for result in auditing.audit_control(folder, control) for each in result.findings]
        for finding in [each for each in findings if each.example][:1]:
            for name in team.workflows:
                _add_steps(folder / f".github/workflows/{name}.yml", finding)
    for finding in (each.findings[0] for each in auditing.audit_control(folder, *POLICIES)):
        policy = fill_in(finding.example, VALUES | {"TRUSTED_ROOT": team.root})
        write_file(folder, f"cluster/{yaml.safe_load(policy)['metadata']['name']}.yaml", policy)
        for line in re.findall(r"`((?:signers|builders): [^`]+)`", finding.fix):
            settings["scope"] |= yaml.safe_load(fill_in(line, VALUES))
    write_file(folder, "cosign.pub", KEY)
    settings["scope"].setdefault("signers", [{"name": "release", "public_key": "cosign.pub"}])
    settings["scope"].setdefault("builders", [VALUES["BUILDER"]])
    write_file(folder, "auditor.yaml", yaml.safe_dump(settings))


def _create_repository(folder: Path, team: Team) -> dict[str, Any]:
    """Write the files of a team, and return the content of its auditor.yaml."""
    git(folder, "init", "-q", "-b", "main")
    git(folder, "remote", "add", "origin", f"https://{team.host}/my-org/pay.git")
    permissions = {"packages": "write", "id-token": "write", "attestations": "write"}
    deploy = {"run": f"kubectl set image deploy/pay pay={IMAGE}@{DIGEST} -n prod"}
    for name in team.workflows:
        build = job(PUSH, *team.steps, deploy, permissions=permissions)
        write(folder, {"build": build}, "workflow_call" if team.is_called else team.on, name)
    if team.is_called:
        granted = permissions | {"contents": "read", "id-token": "write"}
        call = {"uses": "./.github/workflows/release.yml", "permissions": granted}
        write(folder, {"image": call}, team.on, "caller")
    write_file(folder, "cluster/namespace.yaml", "{apiVersion: v1, kind: Namespace, metadata: {name: prod}}")
    sources: dict[str, Any] = {
        "repository": {"path": "."},
        "github_actions": {"path": ".github/workflows"},
        "kubernetes": {"manifests": ["cluster"]},
    }
    if team.visibility:
        sources["github"] = {"repositories": ["my-org/pay"], "since": "28d"}
        shutil.copy(auditing.FIXTURES / "base/github/answers.yaml", folder)
        repository = {"visibility": team.visibility, "private": team.visibility == "private"}
        owner = {"login": "my-org", "plan": {"name": "enterprise"}}
        write_file(
            folder, ".git/patch", yaml.safe_dump({"GET /repos/my-org/pay": repository, "GET /orgs/my-org": owner})
        )
        answering.merge(folder / "answers.yaml", folder / ".git/patch")
    production = {"namespaces": ["prod"], "images": ["ghcr.io/my-org/*"]}
    settings = {"organization": "my-org", "scope": {"production": production}, "sources": sources}
    write_file(folder, "auditor.yaml", yaml.safe_dump(settings))
    return settings


def _add_steps(path: Path, finding: Finding) -> None:
    """Put the printed steps before the deployment, and set the printed permissions."""
    workflow = yaml.safe_load(path.read_text())
    build, printed = workflow["jobs"]["build"], yaml.safe_load(fill_in(finding.example, VALUES))["jobs"]["build"]
    build["steps"][-1:-1] = printed["steps"]
    build["permissions"] = printed["permissions"] | ({"attestations": "write"} if ATTEST in build["steps"] else {})
    path.write_text(yaml.safe_dump(workflow, width=200))
