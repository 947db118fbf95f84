"""Only the images of the organization get a row for a running cluster, and a preview is not production."""

import json
import subprocess

import pytest

from auditor.analysis.vocabulary.stages import names_preview
from tests.cli.clusters.running_clusters import (
    clusters,  # noqa: F401 (fixture)
    flat,
    marks,
    named,
    protected,
    report_of,
    running,
    subjects,
)
from tests.helpers.workflows import write_file

# ruff: noqa: F811

CONTEXT = ("--context", "prod-us")
ECR = "111122223333.dkr.ecr.us-west-2.amazonaws.com"
ADD_ON = "602401143452.dkr.ecr.us-west-2.amazonaws.com/aws-guardduty-agent:v1.9.0"
RELEASE = f"""
on: {{push: {{branches: [main]}}}}
jobs:
  image:
    runs-on: ubuntu-24.04
    steps: [{{run: "docker build -t {ECR}/ledger:1 . && docker push {ECR}/ledger:1"}}]
"""


def verifying(pattern, **images):
    """Return a cluster that runs ghcr.io/my-org/my-app and these images, and whose policies verify one pattern."""
    objects = protected()
    for policy in ("require-signed-images", "require-attestations"):
        named(objects, policy)["spec"]["rules"][0]["verifyImages"][0]["imageReferences"] = [pattern]
    return objects + running(**images)


def check_out(folder):
    for words in ("init -q", "remote add origin https://github.com/my-org/platform"):
        subprocess.run(["git", *words.split()], cwd=folder, check=True)


def test_add_ons_mirrors_and_previews_change_no_row(auditor, clusters):
    clusters("prod-us", verifying("ghcr.io/my-org/*"))
    before = report_of(auditor, *CONTEXT)
    others = {
        "amazon_guardduty__agent": ADD_ON,
        "login__keycloak": f"{ECR}/upstream/keycloak/keycloak:26.0.7",
        "shop_pr_482__app": "ghcr.io/my-org/my-app:pr-482",
    }
    clusters("prod-us", verifying("ghcr.io/my-org/*", **others))
    after = report_of(auditor, *CONTEXT)
    assert (marks(after), after["scope"]["production"]["namespaces"]) == (marks(before), ["prod"])
    assert subjects(after, "fail") == subjects(before, "fail")
    whole = flat(auditor("audit", *CONTEXT, "-v").out)
    assert "Left out: shop-pr-482, because of its name;" in whole
    assert f"{ECR}/upstream/*" in whole


def test_an_image_from_a_cloud_registry_beside_a_service_gets_no_row(auditor, clusters):
    clusters("prod-us", verifying("ghcr.io/my-org/*", prod__agent=ADD_ON))
    assert marks(report_of(auditor, *CONTEXT)).keys() == {"my-app"}


@pytest.mark.parametrize("pattern", ["ghcr.io/fluxcd/*", "quay.io/vendor/*", "ghcr.io/misspelled/*"])
def test_a_policy_that_verifies_no_application_hides_no_service(auditor, clusters, pattern):
    tools = {"tools__flux": "ghcr.io/fluxcd/flux-cli:v2", "mesh_system__proxy": "quay.io/vendor/proxy:1"}
    clusters("prod-us", verifying(pattern, shop__web=f"{ECR}/web:1", **tools))
    assert marks(report_of(auditor, *CONTEXT))["web"][1] == "✕"


def test_an_image_that_a_job_builds_is_first_party_although_no_policy_verifies_it(auditor, clusters, tmp_path):
    check_out(tmp_path)
    write_file(tmp_path, ".github/workflows/release.yml", RELEASE)
    clusters("prod-us", verifying("ghcr.io/my-org/*", payments__ledger=f"{ECR}/ledger:1", payments__agent=ADD_ON))
    failed = subjects(report_of(auditor, *CONTEXT), "fail")
    [subject] = [subject for control, subject in failed if control == "digests.running_by_digest"]
    assert "ledger" in subject


def test_the_listed_images_outrank_the_name_of_the_organization(auditor, clusters, tmp_path):
    check_out(tmp_path)
    (tmp_path / "auditor.yaml").write_text(json.dumps({"scope": {"production": {"images": ["ghcr.io/my-org/*"]}}}))
    clusters("prod-us", verifying("*", prod__keycloak="registry.my-org.example/upstream/keycloak:26.0.7"))
    assert "keycloak" not in marks(report_of(auditor, *CONTEXT))
    assert "the images in registry.my-org.example/upstream/* that" in flat(auditor("audit", *CONTEXT, "-v").out)


def test_a_preview_is_no_question_and_is_production_only_if_it_is_listed(auditor, clusters, tmp_path):
    clusters("prod-us", verifying("ghcr.io/my-org/*", shop_pr_482__cart="ghcr.io/my-org/cart:pr-482"))
    for names, rows in ((["prod"], {"my-app"}), (["prod", "shop-pr-482"], {"my-app", "cart"})):
        (tmp_path / "auditor.yaml").write_text(json.dumps({"scope": {"production": {"namespaces": names}}}))
        report = report_of(auditor, *CONTEXT)
        assert (marks(report).keys(), report["scope"]["running"]["unlisted"]) == (rows, [])


@pytest.mark.parametrize("name", ["shop-pr-482", "pr-7", "mr12-shop", "shop-mr-3-web", "prod-pr-9"])
def test_a_namespace_with_the_number_of_a_pull_request_is_a_preview(name):
    assert names_preview(name)


@pytest.mark.parametrize("name", ["pr-portal", "shop-pr", "gdpr-2", "emr-6", "pr-2fa", "pr2-prod"])
def test_a_similar_name_is_no_preview(name):
    assert not names_preview(name)
