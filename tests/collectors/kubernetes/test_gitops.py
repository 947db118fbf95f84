"""What kustomizations do that decides nothing, or is known, leaves nothing unknown."""

import pytest

from tests import auditing

TRAPS = auditing.FIXTURES / "traps/kubernetes"
BASE = auditing.FIXTURES / "base/rollouts"
REMOTE = '[remote "origin"]\n\turl = https://github.com/my-org/web.git\n'
DEPLOYMENT = """apiVersion: apps/v1
kind: Deployment
metadata: {name: web, namespace: prod}
spec: {template: {spec: {containers: [{name: web, image: "ghcr.io/my-org/web:v1"}]}}}
"""


def unknown(tmp_path, trap=None):
    return auditing.controls_with(auditing.audit(auditing.lay(BASE, trap, tmp_path)), "unknown")


@pytest.mark.parametrize(
    ("trap", "more"),
    [
        ("digest-kustomize-tag", set()),
        ("digest-kustomize-sets", set()),
        ("digest-overlays", set()),
        ("digest-variable", {"digests.workloads_by_digest"}),
        ("kustomize-name-prefix", set()),
        ("kustomize-replaced-elsewhere", set()),
        ("kustomize-replaced-job", {"digests.workloads_by_digest"}),
    ],
)
def test_only_what_may_be_otherwise_is_unknown(tmp_path, trap, more):
    """Beyond what the base leaves open."""
    assert unknown(tmp_path / "trap", TRAPS / trap) == unknown(tmp_path / "base") | more


def test_production_out_of_reach_of_an_engine_that_denies_nothing_is_no_pass(tmp_path):
    """There is nothing to be exempt from yet."""
    report = auditing.audit(
        auditing.lay(auditing.FIXTURES / "base/kyverno", TRAPS / "exempt-from-nothing", tmp_path / "tree")
    )
    found = {row.status for row in report.results if row.control == "signatures.no_exceptions"}
    assert found == {"not_applicable"}


@pytest.mark.parametrize(("config", "expected"), [(REMOTE, "fail"), ("[remote", "unknown")])
def test_an_unreadable_remote_leaves_open_whose_images_they_are(tmp_path, config, expected):
    """Nothing passes, or is left out, because the owner of the repository is lost."""
    (tmp_path / ".git").mkdir()
    (tmp_path / ".git/HEAD").write_text("ref: refs/heads/main\n")
    (tmp_path / ".git/config").write_text(config)
    (tmp_path / "app.yaml").write_text(DEPLOYMENT)
    (tmp_path / "auditor.yaml").write_text(
        "scope: {production: {namespaces: [prod]}}\nsources: {kubernetes: {manifests: [app.yaml]}}\n"
    )
    report = auditing.audit(tmp_path)
    for control in ("digests.workloads_by_digest", "rollouts.production_uses_rollouts"):
        assert {row.status for row in report.results if row.control == control} == {expected}, control


def test_an_image_of_ones_own_beside_the_declared_ones_is_asked_about(tmp_path):
    """The policy and the scope know the first image of the repository; production runs a second."""
    tree = auditing.lay(BASE, None, tmp_path / "tree")
    (tree / ".git").mkdir()
    (tree / ".git/HEAD").write_text("ref: refs/heads/main\n")
    (tree / ".git/config").write_text(REMOTE)
    (tree / "cluster/web.yaml").write_text(DEPLOYMENT)
    for name in ("auditor.yaml", "cluster/signed.yaml"):
        text = (tree / name).read_text().replace("ghcr.io/my-org/*", "ghcr.io/my-org/my-app*")
        (tree / name).write_text(text.replace('["*"]', '["ghcr.io/my-org/my-app*"]'))
    report = auditing.audit(tree)
    assert {
        row.subject.partition("|")[2]: row.status
        for row in report.results
        if row.control == "signatures.admission_policy"
    } == {"ghcr.io/my-org/my-app*": "pass", "ghcr.io/my-org/web": "fail"}
