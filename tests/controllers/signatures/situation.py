"""The repository of a team: `auditor` audits its files, and the group `release` runs them."""

import shutil
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import yaml

from tests import answering, auditing
from tests.controllers.github_actions import MAIN
from tests.controllers.offline import GITHUB_ROOT
from tests.controllers.signatures.policies import PUBLIC_KEY
from tests.controllers.sigstore.server import ISSUER
from tests.helpers.pasting import fill_in
from tests.helpers.repositories import git

REPOSITORY, POLICY = "my-org/pay", "cluster/images.yaml"
FIXTURE = auditing.FIXTURES / "signatures"
_IMAGE, _CALLED = f"ghcr.io/{REPOSITORY}", ".github/workflows/image.yml"
_PERMISSIONS = {"contents": "read", "packages": "write", "id-token": "write", "attestations": "write"}
_DIGEST, _RELEASED_DIGEST = "${{ steps.push.outputs.digest }}", "${{ needs.build.outputs.digest }}"
_PROVENANCE = """\
jq -n --arg builder "$GITHUB_SERVER_URL/$GITHUB_WORKFLOW_REF" '{
  "buildDefinition": {"buildType": "https://actions.github.io/buildtypes/workflow/v1", "externalParameters": {}},
  "runDetails": {"builder": {"id": $builder}}
}' > provenance.json
"""


@dataclass(frozen=True)
class Situation:
    policy: dict[str, Any] | None
    """None for the policy that `auditor` prints."""
    signers: tuple[str, ...]
    """The trusted identities in auditor.yaml. Without any, the team signs with a key."""
    workflows: tuple[str, ...] = ("deploy.yml",)
    """The files that release."""
    tags: tuple[str, ...] = ()
    """The released tags. Without any, `main` releases."""
    is_called: bool = False
    """Whether the job that builds and signs is in the called workflow image.yml."""
    builders: tuple[str, ...] = ()
    """The trusted builders in auditor.yaml, if they differ from the signers."""
    visibility: str = "public"
    cosign: str = "v3.0.4"
    options: str = ""
    """Further options for cosign."""
    sbom: str = "cyclonedx"
    provenance: str = "actions/attest"
    """Otherwise `cosign`, or "" for no attestations at all."""
    copy: str = ""
    """The command that copies the image to the repository from which it runs."""

    @property
    def image(self) -> str:
        """The name of the image that runs."""
        return "ghcr.io/my-org/released/pay" if self.copy else _IMAGE

    def list_releases(self) -> list[tuple[str, str]]:
        """Return the workflow and the ref of each release."""
        refs = [f"refs/tags/{tag}" for tag in self.tags] or [MAIN]
        return [(f".github/workflows/{name}", ref) for name in self.workflows for ref in refs]

    def write(self, folder: Path) -> Path:
        """Create the repository, with GitHub's responses about it."""
        shutil.copytree(FIXTURE / "chart", folder / "chart")
        files = {f".github/workflows/{name}": self._create_workflow() for name in self.workflows}
        files |= {_CALLED: self._create_called_workflow()} if self.is_called else {}
        files["chart/values.yaml"] = {"image": {"repository": self.image, "digest": ""}}
        files["auditor.yaml"], files[answering.NAME] = self._create_configuration(), self._create_responses()
        files["cluster/namespace.yaml"] = {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": "prod"}}
        for name, content in files.items():
            (folder / name).parent.mkdir(parents=True, exist_ok=True)
            (folder / name).write_text(yaml.dump(content, Dumper=_Dumper, sort_keys=False, width=200))
        (folder / "cosign.pub").write_text(PUBLIC_KEY)
        git(folder, "init", "-q", "-b", "main")
        git(folder, "remote", "add", "origin", f"https://github.com/{REPOSITORY}.git")
        git(folder, "add", "--all")
        git(folder, "commit", "-q", "-m", "Release")
        policy = yaml.dump(self.policy, Dumper=_Dumper) if self.policy else _read_printed_policy(folder)
        (folder / POLICY).write_text(policy)
        return folder

    def _create_configuration(self) -> dict[str, Any]:
        signers = [{"name": f"signer{n}", "issuer": ISSUER, "identity": each} for n, each in enumerate(self.signers)]
        scope = {
            "production": {"namespaces": ["prod"], "environments": ["production"], "images": ["ghcr.io/my-org/*"]},
            "signers": signers or [{"name": "release", "public_key": "cosign.pub"}],
            "builders": list(self.builders or self.signers),
        }
        sources = {
            "repository": {"path": "."},
            "github_actions": {"path": ".github/workflows"},
            "helm": {"charts": [{"path": "chart"}]},
            "kubernetes": {"manifests": ["cluster"]},
            "github": {"repositories": [REPOSITORY], "since": "28d"},
        }
        return {"organization": "my-org", "process": "reviewed", "scope": scope, "sources": sources}

    def _create_responses(self) -> dict[str, Any]:
        responses = yaml.load((auditing.FIXTURES / "base/github" / answering.NAME).read_text(), yaml.CSafeLoader)
        responses[f"GET /repos/{REPOSITORY}"]["visibility"] = self.visibility
        responses.setdefault("GET /orgs/my-org", {"login": "my-org"})["plan"] = {"name": "enterprise"}
        return responses

    def _create_workflow(self) -> dict[str, Any]:
        call = {"uses": f"./{_CALLED}", "permissions": _PERMISSIONS}
        jobs = {"build": call if self.is_called else self._create_build_job()}
        if self.copy:
            copy = f"{self.copy} {_IMAGE}@{_RELEASED_DIGEST} {self.image}:${{{{ github.sha }}}}"
            jobs["promote"] = {"needs": "build", "runs-on": "ubuntu-latest", "steps": [{"run": copy}]}
        steps = [
            {"uses": "actions/checkout@v4"},
            {"uses": "azure/k8s-set-context@v4", "with": {"kubeconfig": "${{ secrets.KUBECONFIG }}"}},
            {"run": f"helm upgrade --install pay chart -n prod --set image.digest={_RELEASED_DIGEST}"},
        ]
        jobs["deploy"] = {"needs": list(jobs), "runs-on": "ubuntu-latest", "environment": "production", "steps": steps}
        return {"on": {"push": {"tags": ["v*"]} if self.tags else {"branches": ["main"]}}, "jobs": jobs}

    def _create_called_workflow(self) -> dict[str, Any]:
        outputs = {"digest": {"value": "${{ jobs.build.outputs.digest }}"}}
        return {"on": {"workflow_call": {"outputs": outputs}}, "jobs": {"build": self._create_build_job()}}

    def _create_build_job(self) -> dict[str, Any]:
        build = {"context": ".", "push": True, "tags": f"{_IMAGE}:${{{{ github.sha }}}}"}
        steps = [
            {"uses": "actions/checkout@v4"},
            {"id": "push", "uses": "docker/build-push-action@v6", "with": build},
            {"uses": "sigstore/cosign-installer@v4.1.2", "with": {"cosign-release": self.cosign}},
            self._create_cosign_step("sign"),
            *(self._create_attestation_steps() if self.provenance else ()),
        ]
        job = {"runs-on": "ubuntu-latest", "permissions": _PERMISSIONS, "outputs": {"digest": _DIGEST}, "steps": steps}
        return job if self.signers else job | {"env": {"COSIGN_KEY": "${{ secrets.COSIGN_PRIVATE_KEY }}"}}

    def _create_attestation_steps(self) -> list[dict[str, Any]]:
        sbom = {"image": f"{_IMAGE}@{_DIGEST}", "format": f"{self.sbom}-json", "output-file": "sbom.json"}
        subject = {"subject-name": _IMAGE, "subject-digest": _DIGEST, "push-to-registry": True}
        by_cosign = self._create_cosign_step("attest --type slsaprovenance1 --predicate provenance.json", _PROVENANCE)
        return [
            {"uses": "anchore/sbom-action@v0", "with": sbom},
            self._create_cosign_step(f"attest --type {self.sbom.replace('spdx', 'spdxjson')} --predicate sbom.json"),
            by_cosign if self.provenance == "cosign" else {"uses": "actions/attest@v4", "with": subject},
        ]

    def _create_cosign_step(self, command: str, preparation: str = "") -> dict[str, str]:
        key = "" if self.signers else "--key env://COSIGN_KEY"
        words = "cosign", command, "--yes", key, self.options, f"{_IMAGE}@{_DIGEST}"
        return {"run": preparation + " ".join(filter(None, words))}


def read_verdicts() -> dict[str, list[Any]]:
    """Return situation -> for each release, `admitted`, or the missing `proof` and the `cause`."""
    return yaml.safe_load((FIXTURE / "verdicts.yaml").read_text())


def _read_printed_policy(folder: Path) -> str:
    """Return the policy for signatures and attestations that a team without a policy gets."""
    results = auditing.audit_control(folder, "attestations.admission_requires")
    [example] = {finding.example for result in results for finding in result.findings if finding.example}
    return fill_in(example, {"TRUSTED_ROOT": GITHUB_ROOT}) + "\n"


class _Dumper(yaml.SafeDumper):
    """Writes as people do: without aliases, and with blocks for texts of several lines."""

    def ignore_aliases(self, data: Any) -> bool:
        return True

    def represent_scalar(self, tag: str, value: str, style: str | None = None) -> yaml.ScalarNode:
        return super().represent_scalar(tag, value, "|" if "\n" in value else style)
