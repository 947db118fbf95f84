"""A release that is published before it is signed is a finding only for the job that builds it."""

from tests import auditing
from tests.helpers.workflows import job, step, write


def build(name: str, tag: str) -> dict:
    image = f"ghcr.io/my-org/{name}"
    push = {"id": "push", "uses": "docker/build-push-action@v6", "with": {"push": True, "tags": f"{image}:{tag}"}}
    return job(push, step(f"cosign sign --yes {image}@${{{{ steps.push.outputs.digest }}}}", ""))


def test_the_early_release_of_one_image_is_no_finding_for_another(tmp_path):
    jobs = {"api": build("api", "${{ github.ref_name }}"), "web": build("web", "${{ github.sha }}")}
    write(tmp_path, jobs, on={"push": {"tags": ["v*"]}})
    results = [each for each in auditing.audit(tmp_path).results if each.control == "signatures.release_signs_digest"]
    assert {each.subject.rpartition("/")[2]: each.status for each in results} == {"api": "fail", "web": "pass"}
