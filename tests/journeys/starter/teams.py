"""Two teams with several images follow the starter. Each repository gets the tags s0 to s4, one for each step.

`billing` has gocdnext and two charts from `helm create`. `fernhill` has a matrix in GitHub Actions, and Argo CD with
Kustomize in a second repository. Step 4 makes the edits that step 3 lists for five ✓.
"""

import re
import shutil
import subprocess
from collections.abc import Sequence
from pathlib import Path

from tests import auditing, real
from tests.helpers.repositories import git
from tests.journeys.starter.following import follow_step
from tests.journeys.terminal import Output

METRICS = ("--prometheus", "http://prometheus.monitoring:9090", "--counter", "http_requests_total")
TOOLS = "ghcr.io/quaymark/release-tools@sha256:" + "4c" * 32
KEY = auditing.FIXTURES / "recipe/nearest-0.93/keys/cosign.pub"
SIGNING = ("--tools-image", TOOLS, "--builder", "https://ci.quaymark.example/agent", "--public-key", str(KEY))
SERVICES = ("invoices", "ledger")
_CONTRACT = """\
# Database migrations
- Migrations are forward-only. Correct a mistake with a new migration.
- Every migration works with the code of the previous release.
- Drops and renames follow the expand/contract pattern: expand in one release, contract later.
- Destructive migrations require more approvals.
"""


class Team:
    """`folder`: where the team runs `auditor`. `outputs`: what each step printed."""

    def __init__(self, folder: Path, repositories: Sequence[str]) -> None:
        self.folder, self.outputs = folder, dict[int, Output]()
        self.clones = [folder / name.partition("/")[2] for name in repositories] if repositories[1:] else [folder]
        for clone, name in zip(self.clones, repositories, strict=True):
            git(clone, "init", "-q", "-b", "main")
            git(clone, "remote", "add", "origin", f"https://github.com/{name}.git")
        self.commit("s0")

    def follow(self, number: int, *options: str) -> None:
        self.outputs[number], instructions = follow_step(self.folder, number, *options)
        assert instructions == []

    def commit(self, tag: str) -> None:
        for clone in self.clones:
            git(clone, "add", "-A")
            git(clone, "commit", "-q", "--allow-empty", "-m", f"ci: {tag}")
            git(clone, "tag", tag)

    def replace(self, path: str, pattern: str, new: str) -> None:
        """Replace each match of a pattern, which must occur."""
        text, count = re.subn(pattern, new, (self.folder / path).read_text())
        assert count, f"{path} does not contain {pattern}"
        (self.folder / path).write_text(text)

    def write(self, path: str, text: str) -> None:
        (self.folder / path).parent.mkdir(parents=True, exist_ok=True)
        (self.folder / path).write_text(text)


def find_dry_run(output: Output) -> str:
    """Return the test of the running Pods in the output of step 3."""
    [script] = re.findall(r"(?s)for pod in .*?done", output.text)
    return script


def start_billing(parent: Path) -> Team:
    folder = parent / "billing"
    (folder / "charts").mkdir(parents=True)
    for name in SERVICES:
        subprocess.run([real.tool("helm"), "create", folder / "charts" / name], check=True, capture_output=True)
        values = folder / "charts" / name / "values.yaml"
        values.write_text(values.read_text().replace("repository: nginx", f"repository: ghcr.io/quaymark/{name}"))
    shutil.copytree(auditing.FIXTURES / "journeys/starter/billing", folder, dirs_exist_ok=True)
    team = Team(folder, ["quaymark/billing"])
    git(folder, "tag", "v1.8.0")
    return team


def start_fernhill(parent: Path) -> Team:
    folder = shutil.copytree(auditing.FIXTURES / "journeys/starter/fernhill", parent / "fernhill")
    team = Team(folder, ["fernhill/shop", "fernhill/deploy"])
    git(folder / "shop", "tag", "v3.4.1")
    return team


def start_quillon(parent: Path) -> Team:
    """Return a team with one image, GitHub Actions and a small chart, which tests vary."""
    return Team(shutil.copytree(auditing.FIXTURES / "journeys/starter/quillon", parent / "web"), ["quillon/web"])


def follow_billing(parent: Path) -> Team:
    team, production = start_billing(parent), ".gocdnext/prod.yaml"
    team.follow(1, *SIGNING)
    team.commit("s1")
    team.replace(production, "sha256:0{64}", "sha256:" + "5e" * 32)  # the first release
    team.commit("r1")
    team.follow(2, *METRICS, *(f"--health-url={name}=https://{name}.quaymark.example/healthz" for name in SERVICES))
    team.commit("s2")
    team.follow(3)
    team.commit("s3")
    team.write("docs/db-migrations.md", _CONTRACT)
    team.replace(production, "deploy, migrate,", "migrate, deploy,")
    team.replace(production, r"sre\]\n      required: 2", "sre, dba]\n      required: 3")
    team.replace(production, r"(stage: migrate\n    needs: )\[deploy-\w+\]", r"\1[approve-prod]\n    environment: prod")
    team.replace(
        production, r"needs: \[approve-prod, check", "needs: [approve-prod, migrate-invoices, migrate-ledger, check"
    )
    tests = "".join(f"      - curl -fsS https://{name}.stage.quaymark.example/healthz\n" for name in SERVICES)
    smoke = f"  smoke-stage:\n    stage: stage\n    needs: [deploy-invoices, deploy-ledger]\n    image: {TOOLS}\n"
    team.replace(".gocdnext/release.yaml", r"\Z", f"{smoke}    script:\n{tests}")
    team.commit("s4")
    return team


def follow_fernhill(parent: Path) -> Team:
    team, overlays = start_fernhill(parent), "deploy/apps/shop/overlays"
    team.follow(1)
    team.commit("s1")
    for overlay in ("staging", "production"):  # the first release, as the team's bot commits it
        for app, letter in zip(("api", "worker", "web"), "abc", strict=True):
            digest = f"\\1digest: sha256:{letter * 64}"
            team.replace(f"{overlays}/{overlay}/kustomization.yaml", rf"(shop-{app}\n +)newTag: .*", digest)
    team.commit("r1")
    team.follow(2, *METRICS)
    team.commit("s2")
    team.follow(3)
    team.commit("s3")
    team.write("shop/docs/db-migrations.md", _CONTRACT)
    test = "      - run: curl -fsS --retry 30 --retry-all-errors https://staging.fernhill.example/healthz\n"
    team.replace("shop/.github/workflows/release.yml", r"(git push\n)", rf"\1{test}")
    team.replace(f"{overlays}/production/rollouts/worker.yaml", "replicas: 2", "replicas: 3")
    team.replace("deploy/apps/shop/base/api.yaml", "db, push, --accept-data-loss", "migrate, deploy")
    team.commit("s4")
    return team
