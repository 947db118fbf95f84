"""The first screen of `auditor audit --context`: its rows, what it states first, and where it names the option."""

import json

import pytest
import yaml

from auditor.analysis.scope.first_party import is_mirrored
from auditor.model.question import READ_CLUSTER
from auditor.readers.oci.attachments import find_image
from auditor.readers.oci.trust import TrustedSigners
from tests.cli.clusters import running_clusters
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
)
from tests.collectors.kubernetes.api_server import serving_objects
from tests.helpers import screen
from tests.helpers.repositories import git
from tests.readers.oci.stores import facts
from tests.readers.oci.writing import Shelf

# ruff: noqa: F811

CONTEXT = ("--context", "prod-us")
ECR = "123456789012.dkr.ecr.eu-west-1.amazonaws.com"
REMOTE = "https://github.com/my-org/platform"
OWN = {"shop__admin": f"{ECR}/admin:1", "shop__web": f"{ECR}/shop/web:1"}
REDIS = f"{ECR}/docker-hub/library/redis:7.4"
HIDDEN_FROM_VIEW = ("argoproj.io/v1alpha1/", "policies?", "webhookconfigurations?", "rbac.authorization.k8s.io/v1/")


def company():
    objects = protected()
    for policy in ("require-signed-images", "require-attestations"):
        named(objects, policy)["spec"]["rules"][0]["verifyImages"][0]["imageReferences"] = ["ghcr.io/my-org/*"]
    return objects + [deployment(f"prod/{name}", f"ghcr.io/my-org/{name}:1") for name in ("cart", "mail", "pay")]


def answer_with(monkeypatch, status, *parts):
    """Let the next cluster return a status for each path that contains one of the parts."""

    def serve(objects):
        answer = serving_objects(objects)
        return lambda path: (status, {"message": "no"}) if any(each in path for each in parts) else answer(path)

    monkeypatch.setattr(running_clusters, "serving_objects", serve)


def check_out(folder, *objects):
    (folder / "apps").mkdir()
    (folder / "apps/all.yaml").write_text(yaml.safe_dump_all(objects))
    git(folder, "init", "-q", "-b", "main")
    git(folder, "remote", "add", "origin", REMOTE)


def application(**source):
    destination = {"server": "https://kubernetes.default.svc", "namespace": "prod"}
    metadata, spec = {"name": "shop", "namespace": "argocd"}, {"destination": destination, "source": source}
    return {"apiVersion": "argoproj.io/v1alpha1", "kind": "Application", "metadata": metadata, "spec": spec}


@pytest.mark.parametrize(
    ("path", "expected"),
    [
        ("docker-hub/library/redis", True),
        ("project/dockerhub-remote/redis", True),
        ("quay/prometheus/node-exporter", True),
        ("hub/library/postgres", True),
        ("project/docker/api", False),
        ("docker-hub/my-org/api", False),
        ("library/api", False),
        ("proxy/api", False),
        ("shop/redis", False),
    ],
)
def test_only_a_well_known_image_behind_a_mirror_path_is_mirrored(path, expected):
    assert is_mirrored(f"{ECR}/{path}") is expected


def test_a_mirrored_image_has_no_row_before_and_after_init(auditor, clusters):
    clusters("prod-us", running(**OWN, shop__redis=REDIS))
    assert marks(report_of(auditor, *CONTEXT)).keys() == {"admin", "web"}
    assert auditor("init", *CONTEXT).code == 0
    assert marks(report_of(auditor)).keys() == {"admin", "web"}


def test_init_proposes_no_pattern_that_another_covers(auditor, clusters, tmp_path):
    clusters("prod-us", running(**OWN))
    auditor("init", *CONTEXT)
    assert yaml.safe_load((tmp_path / "auditor.yaml").read_text())["scope"]["production"]["images"] == [f"{ECR}/*"]


def test_the_listed_images_outrank_the_type_of_registry(auditor, clusters, tmp_path):
    clusters("prod-us", running(**OWN, shop__redis=REDIS, shop__agent=f"{ECR}/vendor/agent:1"))
    images = [f"{ECR}/admin", f"{ECR}/shop/*", f"{ECR}/docker-hub/*"]
    (tmp_path / "auditor.yaml").write_text(json.dumps({"scope": {"production": {"images": images}}}))
    assert marks(report_of(auditor, *CONTEXT)).keys() == {"admin", "web", "redis"}
    whole = flat(auditor("audit", *CONTEXT, "-v").out)
    assert f"Left out: the images in {ECR}/vendor/* that `scope.production.images` does not list." in whole


@pytest.mark.parametrize("kind", ["CronJob", "StatefulSet"])
def test_files_and_clusters_give_the_same_mark_for_workloads_without_rollouts(auditor, clusters, tmp_path, kind):
    workload = deployment("prod/etl", f"{ECR}/etl{DIGEST}") | {"kind": kind}
    if kind == "CronJob":
        workload |= {"apiVersion": "batch/v1", "spec": {"jobTemplate": {"spec": workload["spec"]}}}
    role = {"apiVersion": "rbac.authorization.k8s.io/v1", "kind": "ClusterRole", "metadata": {"name": "reader"}}
    policy = named(protected(), "require-signed-images")
    objects = [running_clusters.namespace("prod"), role, policy, workload]
    clusters("prod-us", objects)
    [live] = marks(report_of(auditor, *CONTEXT)).values()
    check_out(tmp_path, *objects)
    settings = {"scope": {"production": {"namespaces": ["prod"]}}, "sources": {"kubernetes": {"manifests": ["apps"]}}}
    (tmp_path / "auditor.yaml").write_text(json.dumps(settings))
    [written] = marks(report_of(auditor)).values()
    assert live[4] == written[4] == "!"


def test_the_role_view_gives_the_question_about_permissions_first(auditor, clusters, monkeypatch):
    answer_with(monkeypatch, 403, *HIDDEN_FROM_VIEW)
    clusters("prod-us", company())
    outcome = auditor("audit", *CONTEXT)
    assert "The account lacks the permission to list" in outcome.err
    assert "Run `auditor init --kubernetes`" in outcome.err
    assert screen.read_part(outcome.out, "Not read").startswith("some workloads (not permitted)")
    whole = flat(auditor("audit", *CONTEXT, "-v").out)
    assert "Q1: The account lacks the permission to list" in whole
    assert "Services can be missing" in whole
    assert "`rollouts.argoproj.io`" in whole
    assert "No production images are configured" not in whole
    assert marks(report_of(auditor, *CONTEXT)) == dict.fromkeys(("cart", "mail", "pay"), "??✕???")


def test_an_unread_cluster_comes_first_and_does_not_look_clean(auditor, clusters):
    clusters("prod-us", company())
    for options, code in ((), 3), (CONTEXT, 1):
        outcome = auditor("audit", *options, "--context", "wrong")
        assert outcome.code == code
        assert outcome.err.startswith("auditor: Could not read cluster wrong. The kubeconfig contains no context")
        assert screen.read_part(outcome.out, "Not read").startswith("cluster wrong (failed)")
        assert "wrong" not in screen.read_marks(outcome.out)


def test_explain_without_services_names_the_option(auditor):
    assert "add `--context NAME`" in flat(auditor("explain", "ledger").err)


@pytest.mark.parametrize(
    "source",
    [
        {"repoURL": "ghcr.io/my-org/charts", "chart": "shop", "targetRevision": "1.0.0"},
        {"repoURL": "https://charts.example.com", "chart": "shop", "targetRevision": "1.0.0"},
        {"repoURL": "https://github.com/my-org/other", "path": "apps"},
        {"repoURL": "https://github.com/vendor/other", "path": "apps"},
    ],
)
def test_an_application_with_an_unread_source_names_the_option(auditor, tmp_path, source):
    check_out(tmp_path, application(**source))
    assert "a cluster (--context)" in screen.read_part(auditor("audit").out, "Not read")


def test_the_first_answer_for_a_plugin_is_the_cluster(auditor, tmp_path):
    check_out(tmp_path, application(repoURL=REMOTE, path="apps", plugin={"name": "cdk8s"}))
    [assumed] = [each for each in report_of(auditor)["questions"] if "cdk8s" in each["id"]]
    assert assumed["answers"][0]["text"] == READ_CLUSTER.text
    assert "add its output" in assumed["answers"][1]["text"]


def test_a_command_is_set_off_from_the_sentence_before_it(auditor, clusters, monkeypatch):
    answer_with(monkeypatch, 401, "/")
    clusters("prod-us", [])
    assert "rejects the credentials. Evidence: `kubectl get --raw /apis`" in flat(auditor("audit", *CONTEXT, "-v").out)


def test_the_texts_of_a_cluster_that_was_read(auditor, clusters):
    clusters("prod-us", company())
    output = auditor("audit", *CONTEXT, "-v").out
    whole = flat(output)
    assert "so they may have migrations" in whole
    assert "Clone the repositories that build them" in whole
    assert "requires sources.kubernetes " not in whole
    assert "Services can be missing" not in whole
    assert "--context" not in screen.read_part(output, "Not read")


def test_a_signature_without_trusted_signers_joins_the_question_about_them(auditor, clusters):
    clusters("prod-us", company())
    asked = {each["id"] for each in report_of(auditor, *CONTEXT)["questions"]}
    shelf = Shelf()
    digest = shelf.image("v1.0")
    shelf.sign(digest)
    _, [gap] = facts(find_image(shelf, digest), TrustedSigners())
    assert gap.topic.part_of in asked


def test_a_server_that_does_not_respond_is_named_with_its_port(auditor, clusters, monkeypatch):
    monkeypatch.setattr("auditor.readers.http.client._pause", lambda _: 0)
    monkeypatch.setattr(running_clusters, "serving_objects", lambda _: None)
    address = clusters("prod-us", []).url.partition("://")[2]
    assert f"{address} did not respond" in auditor("audit", *CONTEXT).err
