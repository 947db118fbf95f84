"""Create the organization of the scale benchmark: `python -m tests.benchmarks.bench_organization FOLDER COUNT`.

Each service is a Git repository with the four pipelines and the CODEOWNERS of `fixtures/base/flow`, under its own name.
One cluster contains the rollouts of all services.
"""

import os
import shutil
import subprocess
import sys
from pathlib import Path

from tests.benchmarks import bench_cluster

BASE = Path(__file__).parents[2] / "fixtures/base/flow"
CONFIGURATION = """\
organization: my-org
scope:
  production:
    namespaces: [prod]
    environments: [prod, production]
    images: ["ghcr.io/my-org/*"]
    secrets: ["PROD_*", "COSIGN_*"]
  stage: {namespaces: [stage], environments: [stage]}
sources:
  repository: {path: services/*}
  gocdnext: {path: services/*/.gocdnext, version: "0.93"}
  kubernetes: {cluster: production, manifests: [cluster/]}
"""
_GIT = {"GIT_CONFIG_GLOBAL": os.devnull, "GIT_CONFIG_SYSTEM": os.devnull}


def create(folder: Path, count: int) -> Path:
    """Write `count` services and their auditor.yaml to a new folder, and return the folder."""
    files = {
        path.relative_to(BASE): path.read_text()
        for pattern in (".gocdnext/*", ".github/*", "docs/*")
        for path in BASE.glob(pattern)
    }
    (folder / "cluster").mkdir(parents=True)
    (folder / "auditor.yaml").write_text(CONFIGURATION)
    for name in (f"s{number:05}" for number in range(count)):
        service = folder / "services" / name
        for path, text in files.items():
            (service / path).parent.mkdir(parents=True, exist_ok=True)
            (service / path).write_text(text.replace("my-app", name))
        create_repository(service)
        (folder / f"cluster/{name}.yaml").write_text(bench_cluster.ROLLOUT.replace("NAME", name))
    return folder


def create_repository(folder: Path) -> None:
    """Commit the files of a folder to a new repository of `my-org` with the name of the folder."""
    _git(folder, "init", "--template=", "--initial-branch=main")
    with (folder / ".git/config").open("a") as configuration:
        configuration.write(f'[remote "origin"]\n\turl = https://github.com/my-org/{folder.name}\n')
    _commit(folder)


def change(folder: Path, count: int) -> None:
    """Commit a change that alters a result to `count` services."""
    services = sorted((folder / "services").iterdir())
    for service in services[:: max(1, len(services) // count)][:count]:
        pipeline = service / ".gocdnext/prod.yaml"
        text = pipeline.read_text()
        old, new = ("required: 1", "required: 2") if "required: 1" in text else ("required: 2", "required: 1")
        assert old in text
        pipeline.write_text(text.replace(old, new))
        _commit(service)


def _commit(service: Path) -> None:
    _git(service, "add", "--all")
    _git(service, "-c", "user.name=Test", "-c", "user.email=test@example.com", "commit", "--message=Change")


def _git(folder: Path, command: str, *arguments: str) -> None:
    program = shutil.which("git") or "git"
    subprocess.run([program, command, *arguments], cwd=folder, env=os.environ | _GIT, check=True, capture_output=True)


if __name__ == "__main__":
    create(Path(sys.argv[1]), int(sys.argv[2]))
