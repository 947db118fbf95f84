"""Workflows that build and deploy an image, and their audit."""

from tests import auditing
from tests.helpers.workflows import job, step, write

SIGNED, DIGEST, WATCHED = "signatures.release_signs_digest", "digests.deploy_by_digest", "rollouts.watched"
IMAGE = "registry.example/shop/web"
TAGGED = f"{IMAGE}:${{{{ github.sha }}}}"
PUSH = f"docker buildx build --push -t {TAGGED} ."


def audit(root, *controls: str) -> list[dict[str, str]]:
    """Return the status of each job for each control."""
    found = [result for result in auditing.audit(root).results if result.subject != "*"]
    return [
        {result.subject.rpartition("/")[2]: result.status for result in found if result.control == control}
        for control in controls
    ]


def build_and_deploy(root, build: str | dict, *steps: dict, **keys) -> None:
    builder = job(step(build, "")) if isinstance(build, str) else build
    write(root, {"build": builder, "deploy": job(*steps, needs="build", environment="production"), **keys})


def add_file(root, name: str, text: str) -> None:
    (root / name).parent.mkdir(parents=True, exist_ok=True)
    (root / name).write_text(text)
