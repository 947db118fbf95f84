"""The fixes of a report agree with each other, keep staging working, and are complete."""

import pytest
import yaml

from auditor.reports.common.priorities import rank
from auditor.reports.text import snippet
from tests import auditing
from tests.helpers.pasting import fill_in
from tests.helpers.source_lines import line_at, quote_folder
from tests.helpers.workflows import job, step, write

GATED, SIGNED = "duties.production_gated", "signatures.release_signs_digest"
IMAGE = "ghcr.io/acme/lint"
TAGS = {"push": {"tags": ["v*"]}}


def findings(report, control):
    return [each for result in report.results if result.control == control for each in result.findings]


def push(*tags):
    inputs = {"push": True, "tags": "\n".join(f"{IMAGE}:{tag}" for tag in tags)}
    return {"uses": "docker/build-push-action@v6", "id": "push", "with": inputs}


@pytest.mark.parametrize("password", ["GITHUB_TOKEN", "REGISTRY_TOKEN"])
def test_a_staging_job_does_not_get_the_production_environment(tmp_path, password):
    (tmp_path / "config").mkdir()
    (tmp_path / "config/deploy.yml").write_text("service: shop\nimage: <%= org %>/shop\n")
    env = {"KAMAL_REGISTRY_PASSWORD": f"${{{{ secrets.{password} }}}}", "SSH_KEY": "${{ secrets.SSH_KEY }}"}
    first, second = (
        job(step(f"VERSION=live kamal deploy -d {name}", env=env), permissions={"packages": "write"})
        for name in ("staging", "production")
    )
    write(tmp_path, {"first": first, "second": second})
    text = " ".join(fix.text for service in auditing.audit(tmp_path).services.values() for fix in service.fixes)
    assert "Job `first` does not deploy to production" in text
    assert "jobs `first`" not in text
    assert "its own environment" in text
    assert ("not with `GITHUB_TOKEN`" in text) == (password == "GITHUB_TOKEN")


def test_a_job_for_two_environments_is_split_and_shows_production_first(tmp_path):
    steps = [
        step(f"kubectl -n {name} set image deploy/a a={IMAGE}:v1", secret, **{"if": f"github.ref_name == '{branch}'"})
        for name, secret, branch in [("staging", "KUBE_STG", "develop"), ("prod", "KUBE_LIVE", "main")]
    ]
    write(tmp_path, {"deploy": job(*steps)}, {"push": {"branches": ["main", "develop"]}})
    report = auditing.audit(tmp_path)
    assert findings(report, GATED)[0].fix.startswith("Move the non-production deployment to a new job")
    assert "-n prod" in line_at(tmp_path, report, findings(report, "digests.deploy_by_digest")[0].at)


def test_the_general_example_for_a_signature_is_complete(tmp_path):
    write(tmp_path, {"image": job(push("${{ github.ref_name }}", "latest"))}, TAGS)
    (finding,) = findings(auditing.audit(tmp_path), SIGNED)
    assert "push a temporary tag" in finding.fix
    keys = yaml.safe_load(fill_in(finding.example, {"JOB": "image", "IMAGE_NAME": IMAGE}))["jobs"]["image"]
    release = {"run": f"crane tag {IMAGE}@${{{{ steps.push.outputs.digest }}}} ${{{{ github.ref_name }}}}"}
    write(tmp_path, {"image": job(push("${{ github.sha }}"), *keys.pop("steps"), release, **keys)}, TAGS)
    assert {result.status for result in auditing.audit(tmp_path).results if result.control == SIGNED} == {"pass"}


def test_a_push_to_a_deployment_repository_has_one_fix(tmp_path):
    checkout = {"uses": "actions/checkout@v4", "with": {"repository": "acme/gitops", "token": "${{ secrets.GITOPS }}"}}
    edit = {"run": "yq -i '.image.tag = \"v1\"' apps/prod/values.yaml\ngit commit -am release\ngit push"}
    write(tmp_path, {"bump": job(checkout, edit)})
    (entry,) = (each for each in rank(auditing.audit(tmp_path)) if each.result.control == GATED)
    assert "duties.two_people_at_least" in {result.control for result in entry.results}


def test_the_location_names_the_quoted_line(tmp_path):
    folder = tmp_path / ".github/workflows"
    folder.mkdir(parents=True)
    (folder / "main.yml").write_text(
        "on: {push: {tags: ['v*']}}\njobs:\n  image:\n    runs-on: ubuntu-24.04\n    steps:\n"
        "      - uses: docker/build-push-action@v6\n        with:\n          push: true\n"
        f"          tags: |\n            {IMAGE}:v1.0.0\n"
    )
    report = auditing.audit(tmp_path)
    (finding,) = findings(report, SIGNED)
    with quote_folder(tmp_path):
        location, quoted = snippet.locate(report, finding, 100)
    assert location.text.plain.endswith("main.yml:10")
    assert quoted.text.plain.startswith("10 ")
