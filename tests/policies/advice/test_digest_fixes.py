"""The fix for a deployment by tag names the job that builds its image."""

from __future__ import annotations

import pytest

from tests import auditing
from tests.workflows import job, step, write


def build(name: str) -> dict:
    image = f"ghcr.io/my-org/{name}:${{{{ github.sha }}}}"
    return job(step(f"docker build -t {image} . && docker push {image}"))


@pytest.mark.parametrize(
    ("setting", "needs", "builder"),
    [
        ("image.tag=${{ github.sha }}", ["web"], "web"),
        ("image.tag=${{ github.sha }}", [], "api"),
        ("image=ghcr.io/my-org/web:${{ github.sha }}", ["api", "web"], "web"),
        ("image=ghcr.io/my-org/web:${{ github.sha }}", ["api"], "web"),
    ],
)
def test_the_fix_prefers_the_named_image_and_then_a_needed_job(tmp_path, setting, needs, builder):
    command = step(f"helm upgrade web ./chart -n production --set {setting}")
    deploy = job(command, environment="production", **({"needs": needs} if needs else {}))
    write(tmp_path, {"api": build("api"), "web": build("web"), "deploy": deploy})
    (result,) = (each for each in auditing.audit(tmp_path).results if each.control == "digests.deploy_by_digest")
    assert f"outputs of job `{builder}`" in result.findings[0].fix
