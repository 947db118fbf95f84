"""`--context` and `--registry`: the table of services for a running cluster, without a configuration or checkout."""

import json
import shutil
import subprocess

import pytest
import yaml

from auditor import api
from tests import auditing
from tests.cli.clusters.running_clusters import (
    DIGEST,
    clusters,  # noqa: F401 (fixture)
    deployment,
    flat,
    marks,
    named,
    protected,
    report_of,
    running,
    subjects,
)
from tests.helpers import screen

# ruff: noqa: F811

CONTEXT = ("--context", "prod-us")


def company():
    """Return a cluster whose policies verify the images of my-org in `prod`, but not in `payments`."""
    objects = protected()
    for policy in ("require-signed-images", "require-attestations"):
        named(objects, policy)["spec"]["rules"][0]["verifyImages"][0]["imageReferences"] = ["ghcr.io/my-org/*"]
    return objects + running(
        payments__ledger=f"ghcr.io/my-org/ledger{DIGEST}",
        payments__cache="redis:7.4",
        stage__app="ghcr.io/my-org/my-app:next",
        stage__trial="ghcr.io/my-org/trial:next",
        tools__wiki="quay.io/vendor/wiki:2.1",
    )


def test_each_first_party_image_in_production_has_a_row(auditor, clusters):
    clusters("prod-us", company())
    report = report_of(auditor, *CONTEXT)
    assert marks(report) == {"my-app": "??✓?✓?", "ledger": "?✕✓?✕✕"}
    assert report["scope"]["production"]["namespaces"] == ["payments", "prod"]
    assert not [subject for _, subject in subjects(report, "fail") if "production" in subject]
    assert [row["name"] for row in report["readiness"]["rows"]] == ["prod-us"]


def test_the_screen_says_what_was_left_out_and_how_to_continue(auditor, clusters):
    clusters("prod-us", company())
    outcome = auditor("audit", *CONTEXT)
    assert outcome.code == 1
    assert outcome.out.startswith("Services: 0 of 2 ready in cluster prod-us\n")
    assert "`payments`" in screen.read_problems(outcome.out)[0]
    assert "signatures (--registry)" in screen.read_part(outcome.out, "Not read")
    assert screen.read_part(outcome.out, "Next") == "auditor explain --context prod-us 1"
    whole = flat(auditor("audit", *CONTEXT, "-v").out)
    for text in (
        "Production namespaces payments, prod",
        "Left out: stage, because of its name; the images quay.io/vendor/*, because",
        "Add `--registry` for ghcr.io.",
    ):
        assert text in whole


def test_one_service_is_a_table_too(auditor, clusters):
    clusters("prod-us", running(shop__web="123456789012.dkr.ecr.eu-west-1.amazonaws.com/web:1"))
    assert "web ? ✕ ✕ ? ✕ ✕" in flat(auditor("audit", *CONTEXT).out)


def test_the_cluster_is_read_once(auditor, clusters):
    server = clusters("prod-us", company())
    auditor("audit", *CONTEXT)
    paths = [path for path, _ in server.asked]
    assert len(paths) == len(set(paths))


def test_namespaces_of_teams_without_a_policy_fail_for_their_own_images(auditor, clusters):
    images = {f"team_{name}__{name}": f"harbor.example.com/shop/{name}:1.0" for name in ("web", "cart", "search")}
    clusters("prod-us", running(**images, team_web_dev__web="harbor.example.com/shop/web:2"))
    report = report_of(auditor, *CONTEXT)
    assert marks(report) == dict.fromkeys(("web", "cart", "search"), "?✕✕?✕✕")
    assert ("signatures.admission_policy", "prod-us/team-web|harbor.example.com/shop/*") in subjects(report, "fail")
    assert report["scope"]["running"]["other_stages"] == ["team-web-dev"]


def test_the_components_of_a_cloud_provider_are_no_services(auditor, clusters):
    ecr = "{}.dkr.ecr.eu-west-1.amazonaws.com/{}:1".format
    objects = running(shop__web=ecr(123456789012, "web"), kube_system__cni=ecr(602401143452, "amazon-k8s-cni"))
    clusters("prod-us", objects + running(billing_system__billing=ecr(123456789012, "billing")))
    assert marks(report_of(auditor, *CONTEXT)).keys() == {"web", "billing"}


def test_a_policy_for_all_images_does_not_show_whose_they_are(auditor, clusters):
    clusters("prod-us", [*protected(), deployment("prod/wiki", "quay.io/vendor/wiki:2.1")])
    report = report_of(auditor, *CONTEXT)
    assert not [row for row in report["readiness"]["services"] if row["kind"] == "service"]
    [asked] = [each for each in report["questions"] if "which production images" in each["text"]]
    assert "ghcr.io/my-org/*" in asked["answers"][0]["text"]
    assert "quay.io/vendor/*" in asked["answers"][0]["text"]


def test_without_a_first_party_image_the_audit_lists_the_publishers_by_use(auditor, clusters):
    images = {"shop__web": "ghcr.io/acme/web:1", "shop__cart": "ghcr.io/acme/cart:1", "wiki__wiki": "quay.io/v/wiki:1"}
    clusters("prod-us", running(**images))
    outcome = auditor("audit", *CONTEXT, "-v")
    assert outcome.code == 3
    assert 'images: ["ghcr.io/acme/*", "quay.io/v/*"]' in flat(outcome.out)


def test_a_job_with_its_own_image_has_its_own_row(auditor, clusters):
    job = {"apiVersion": "batch/v1", "kind": "Job", "metadata": {"name": "report", "namespace": "prod"}}
    job["spec"] = {"template": {"spec": {"containers": [{"name": "job", "image": "ghcr.io/my-org/report:1"}]}}}
    clusters("prod-us", [*company(), job])
    found = marks(report_of(auditor, *CONTEXT))
    assert (found["my-app"][2], found["report"][2]) == ("✓", "✕")


def test_a_namespace_that_the_configuration_omits_is_one_question(auditor, clusters, tmp_path):
    clusters("prod-us", company())
    settings = {"scope": {"production": {"namespaces": ["prod"]}}, "sources": {"kubernetes": {"context": "prod-us"}}}
    (tmp_path / "auditor.yaml").write_text(json.dumps(settings))
    report = report_of(auditor)
    [asked] = [each for each in report["questions"] if each["id"] == "organization#unlisted-namespaces"]
    assert asked["text"] == "Namespace `payments` runs a first-party image, but is not evaluated."
    assert marks(report).keys() == {"my-app"}
    assert "payments" in screen.read_part(auditor("audit", "-v").out, "Not read")
    for answer, rows in zip(asked["answers"], ({"my-app", "ledger"}, {"my-app"}), strict=True):
        scope = settings["scope"] | yaml.safe_load(answer["example"])["scope"]
        (tmp_path / "auditor.yaml").write_text(json.dumps(settings | {"scope": scope}))
        answered = report_of(auditor)
        assert asked["id"] not in [each["id"] for each in answered["questions"]]
        assert marks(answered).keys() == rows


def test_required_readiness_fails_for_a_service_that_only_the_cluster_shows(auditor, clusters, tmp_path):
    clusters("prod-us", company())
    (tmp_path / "auditor.yaml").write_text("controls: {parameters: {readiness.required: {services: [ledger]}}}")
    failed = {subject for control, subject in subjects(report_of(auditor, *CONTEXT), "fail") if "readiness" in control}
    assert failed == {
        f"organization#readiness/ghcr.io/my-org/ledger/{name}" for name in ("signatures", "rollouts", "attestations")
    }


def test_several_clusters_are_named_after_their_contexts(auditor, clusters):
    clusters("prod-us", company())
    clusters("arn:aws:eks:eu:1:cluster/eu#1", running(prod__app=f"ghcr.io/my-org/my-app{DIGEST}"))
    report = report_of(auditor, *CONTEXT, "--context", "arn:aws:eks:eu:1:cluster/eu#1", *CONTEXT)
    assert {name for name, kind in report["containers"].items() if kind == "cluster"} == {
        "prod-us",
        "arn-aws-eks-eu-1-cluster-eu-1",
    }
    [app] = [row for row in report["readiness"]["services"] if row["name"].endswith("/my-app")]
    assert app["prerequisites"]["signatures"]["mark"] == "fail"
    assert "in the running cluster `arn-aws-eks-eu-1-cluster-eu-1`" in app["prerequisites"]["signatures"]["reason"]
    assert not [
        subject for _, subject in subjects(report, "fail") if subject.startswith("arn") and "payments" in subject
    ]


def test_an_unknown_context_is_one_question_and_loses_no_other_result(auditor, clusters):
    clusters("prod-us", company())
    alone, both = report_of(auditor, *CONTEXT), report_of(auditor, *CONTEXT, "--context", "typo")
    assert subjects(both, "fail") == subjects(alone, "fail")
    assert marks(both) == marks(alone) | {"typo": "–??–??"}
    new = [each["text"] for each in both["questions"] if each["id"] not in [it["id"] for it in alone["questions"]]]
    assert new == ["The kubeconfig contains no context `typo`."]


def test_only_the_named_registry_is_contacted(auditor, clusters, monkeypatch):
    from auditor.collectors.registry import collecting

    clusters("prod-us", company())
    monkeypatch.setattr(collecting._ImageReader, "read_image", lambda *_: pytest.fail("a registry was contacted"))
    report = report_of(auditor, *CONTEXT, "--registry", "registry.invalid")
    assert any("add `--registry ghcr.io`" in gap["hint"] for gap in report["gaps"])


@pytest.mark.parametrize("host", ["https://ghcr.io", "ghcr.io/my-org", "my-org", "", "user:s3cret@ghcr.io"])
def test_a_registry_must_be_a_host(auditor, host):
    outcome = auditor("audit", "--registry", host)
    assert outcome.code == 2
    assert "is not the host of a registry" in outcome.err
    assert "s3cret" not in outcome.err


def test_an_audit_with_nothing_to_evaluate_names_the_option(auditor):
    assert screen.read_part(auditor("audit").out, "Next") == "auditor audit --context NAME"


def test_the_home_folder_is_not_searched(auditor, clusters, tmp_path, monkeypatch):
    clusters("prod-us", company())
    (tmp_path / "download.yaml").write_text(yaml.safe_dump(deployment("prod/other", "ghcr.io/my-org/other:1")))
    monkeypatch.setenv("HOME", str(tmp_path))
    assert marks(report_of(auditor, *CONTEXT)).keys() == {"my-app", "ledger"}
    assert len(marks(report_of(auditor, ".", *CONTEXT))) > 2


def test_the_other_commands_take_the_option(auditor, clusters, tmp_path):
    clusters("prod-us", company())
    assert "No repository of the service was read." in auditor("explain", *CONTEXT, "ledger").out
    assert "resource types in cluster prod-us can be read" in auditor("doctor", *CONTEXT).out
    assert auditor("doctor", "--context", "typo").code == 2
    assert auditor("collect", *CONTEXT, "-o", "evidence.json").code == 0
    evaluated = json.loads(auditor("evaluate", "evidence.json", "--format", "json").out)
    assert marks(evaluated) == marks(report_of(auditor, *CONTEXT))
    assert auditor("export", *CONTEXT).code == 0
    assert "INVALID" not in auditor("verify", "evidence.zip").out
    assert auditor("export", "evidence.json", *CONTEXT).code == 2


def test_a_replay_gives_the_same_table_without_the_cluster(auditor, clusters, tmp_path):
    server = clusters("prod-us", company())
    recorded = report_of(auditor, *CONTEXT, "--record", tmp_path.parent / "recording")
    asked = len(server.asked)
    assert marks(report_of(auditor, *CONTEXT, "--replay", tmp_path.parent / "recording")) == marks(recorded)
    assert len(server.asked) == asked


def test_the_python_api_reads_a_cluster(clusters, tmp_path):
    clusters("prod-us", company())
    report = api.audit(tmp_path, api.Runtime(contexts="prod-us"))
    assert [row.name for row in api.readiness_of(report).shown] == ["ghcr.io/my-org/ledger", "ghcr.io/my-org/my-app"]


@pytest.mark.skipif(shutil.which("jq") is None, reason="jq is not installed: .ci/tools jq")
def test_the_line_in_the_guide_writes_a_policy_report(auditor, clusters, tmp_path):
    clusters("prod-us", company())
    auditor("audit", *CONTEXT, "--format", "json=report.json")
    guide = (auditing.ROOT / "docs/guides/cluster.md").read_text()
    command = guide[guide.index("jq '") :].partition("```")[0]
    subprocess.run(["sh", "-c", command], cwd=tmp_path, check=True)
    written, report = (json.loads((tmp_path / name).read_text()) for name in ("policy-report.json", "report.json"))
    assert (written["apiVersion"], written["kind"]) == ("wgpolicyk8s.io/v1alpha2", "ClusterPolicyReport")
    assert written["summary"]["fail"] == report["summary"]["fail"] > 0
    assert written["summary"]["warn"] == report["summary"]["unknown"] > 0
    assert written["summary"]["pass"] == report["summary"]["pass"]
    assert {each["result"] for each in written["results"]} <= {"pass", "fail", "warn", "error", "skip"}
