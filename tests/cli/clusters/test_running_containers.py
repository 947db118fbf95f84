"""Each running container has one state, and reports list them all."""

import csv
import io
import zipfile
from datetime import UTC, datetime, timedelta

import pytest
from msgspec.structs import replace

from tests import auditing
from tests.cli.clusters.delivered_company import ACCOUNTED, CONTEXT, OTHER_DIGEST, REMOTE, Company, save
from tests.cli.clusters.running_clusters import (
    DIGEST,
    IMAGE_ID,
    SIGNS,
    clusters,  # noqa: F401 (fixture)
    deployment,
    flat,
    marks,
    named,
    owned,
    protected,
    report_of,
    revision,
    start,
    subjects,
)
from tests.helpers.repositories import git

# ruff: noqa: F811

PAY, FOREIGN, PROXY = "ghcr.io/my-org/pay", "docker.io/someone/pay:1", "docker.io/istio/proxyv2:1.24"
WORKLOAD = "default/prod/Deployment/pay"


@pytest.fixture
def company(tmp_path):
    return Company(tmp_path)


@pytest.fixture
def audit(auditor, clusters, company):
    """Return a function that audits the company with further objects. Without options, it evaluates only `audit.*`."""

    def run(*objects, refused=(), options=("--control", "audit.c*", "--control", "audit.d*")):
        clusters("prod-us", [*company.list_objects(), *objects], refused)
        return report_of(auditor, *CONTEXT, *options)

    return run


def states(report):
    return {(row["workload"].partition("/")[2], row["image"]): row["state"] for row in report["containers_running"]}


def findings(report):
    return [(each["control"], it["message"]) for each in report["results"] for it in each["findings"]]


def container(image, name="pay"):
    return {"name": name, "image": image}


def workload(kind, name, image, **status):
    return deployment(f"prod/{name}", image) | {"kind": kind, "status": status}


def injector(**selectors):
    hook = {"rules": [{"resources": ["pods"]}], "clientConfig": {"service": {"namespace": "istio"}}, **selectors}
    kind = {"apiVersion": "admissionregistration.k8s.io/v1", "kind": "MutatingWebhookConfiguration"}
    controller = [deployment("istio/istiod", "docker.io/istio/pilot:1.24"), deployment("istio/shell", "busybox:1")]
    return [{**kind, "metadata": {"name": "istio"}, "webhooks": [hook]}, *controller]


def release(company, image):
    """Merge another image of `pay`, and return the commit."""
    save(company.folder / "pay/app.yaml", deployment("prod/pay", image))
    return company.commit()


# Pods


def test_a_digest_in_the_pod_outranks_the_runtime_and_has_the_commit_that_pinned_it(audit, company):
    company.commit()
    pay = company.workloads["pay"]
    report = audit(
        *revision(pay), *revision(pay, "b"), *revision(pay, "c", state="waiting", containers=[container("x")])
    )
    [row] = report["containers_running"]
    assert (row["state"], row["pods"], row["digest"], row["commit"]) == ("reviewed", 2, DIGEST[1:], company.first)
    assert (row["services"], row["location"].partition(":")[0]) == (["my-org/platform:pay"], "pay/app.yaml")
    assert not findings(report)


def test_an_edited_pod_is_one_finding_and_removes_the_marks_of_its_service_only(audit, company):
    report = audit(*revision(company.workloads["pay"], containers=[container(FOREIGN)]), options=())
    message = f"Container `pay` of Pod `pay-a-x7k2p` runs `{FOREIGN}`. Its template has `{PAY}@sha256:5a5a"
    assert [(control, text[: len(message)]) for control, text in findings(report) if FOREIGN in text][:1] == [
        (ACCOUNTED, message)
    ]
    assert {each[0] for each in subjects(report, "fail") if each[0].startswith("audit.c")} == {ACCOUNTED}
    [problem] = [each for each in report["problems"] if ACCOUNTED in each["controls"]]
    assert set(problem["controls"]) == {ACCOUNTED, "duties.two_people_at_least"}
    pay, ledger = marks(report)["platform:pay"], marks(report)["platform:ledger"]
    assert (pay[0], pay[2], ledger[0], ledger[2]) == ("✕", "?", "?", "✓")


def test_containers_that_nothing_defines_are_unexplained(audit, company):
    pay, shell = company.workloads["pay"], owned("Pod", "shell", deployment("prod/shell", "docker.io/someone/shell:1"))
    del shell["metadata"]["ownerReferences"]
    added = {
        "initContainers": [container("docker.io/someone/tap:2", "tap")],
        "ephemeralContainers": [container("busybox:1", "debug")],
    }
    report = audit(*revision(pay, **added), start(shell))
    assert [image for (_, image), state in states(report).items() if state == "unexplained"] == [
        "docker.io/someone/tap:2",
        "busybox:1",
        "docker.io/someone/shell:1",
    ]
    assert len(findings(report)) == 3


@pytest.mark.parametrize(
    ("selectors", "state"),
    [
        ({}, "third_party"),
        ({"namespaceSelector": {"matchLabels": {"istio-injection": "enabled"}}}, "unexplained"),
        ({"objectSelector": {"matchLabels": {"app": "ledger"}}}, "unexplained"),
    ],
)
def test_a_webhook_explains_only_its_publisher_in_the_pods_that_it_selects(audit, company, selectors, state):
    sidecars = [container(PROXY, "proxy"), container("busybox:1", "shell")]
    found = states(audit(*revision(company.workloads["pay"], initContainers=sidecars), *injector(**selectors)))
    assert (found["pay", PROXY], found["pay", "busybox:1"]) == (state, "unexplained")


def test_a_webhook_can_mirror_only_the_tag_of_a_third_party(audit):
    cache, shop = deployment("prod/cache", "redis:7"), deployment("prod/shop", "ghcr.io/my-org/shop:1")
    mirrored, foreign = "mirror.example/hub/library/redis:7", "registry.example/my-org/shop:1"
    pods = [
        *revision(cache, containers=[container(mirrored, "cache")]),
        *revision(shop, containers=[container(foreign, "shop")]),
    ]
    assert states(audit(cache, shop, *pods, *injector())) == {
        ("cache", mirrored): "third_party",
        ("shop", foreign): "differs",
    }


def test_without_the_webhooks_a_sidecar_is_unknown(audit, company):
    pods = revision(company.workloads["pay"], initContainers=[container(PROXY, "proxy")])
    report = audit(*pods, refused=["mutatingwebhookconfigurations"])
    assert (ACCOUNTED, WORKLOAD) in subjects(report, "unknown")


def find_marks(evidence):
    """Return the marks of the demo's ready service for people, signatures, digests, migrations, rollouts and SBOM."""
    [row] = [each for each in auditing.judge(evidence).readiness.services if each.name == "my-org/orders"]
    return "".join(SIGNS[mark] for mark in row.marks)


def test_without_pods_no_mark_for_images_passes():
    refused = {"GET kubernetes://production/api/v1/pods?limit=500": {"status": 403, "body": {"message": "forbidden"}}}
    found = find_marks(auditing.demo(refused))
    assert found[1] + found[2] + found[5] == "???"


@pytest.mark.parametrize(("state", "expected"), [("unexplained", "✓??✓✓?"), ("not_traced", "✓✓✓✓✓✓")])
def test_only_a_finding_removes_the_marks_for_images(state, expected):
    evidence = auditing.demo()
    facts = {
        identity: replace(fact, containers=[replace(each, state=state) for each in fact.containers])
        for identity, fact in evidence.live.running_containers.items()
    }
    assert find_marks(replace(evidence, live=replace(evidence.live, running_containers=facts))) == expected


def test_a_replaced_template_is_unexplained_without_git_and_keeps_its_row(auditor, clusters, tmp_path):
    save(tmp_path / "auditor.yaml", {"scope": {"production": {"images": ["ghcr.io/my-org/*"]}}})
    objects = protected()
    shop = deployment("prod/shop", f"ghcr.io/my-org/shop{DIGEST}")
    earlier = owned("ReplicaSet", "shop-a", shop)
    shop["spec"]["template"]["spec"]["containers"] = [container(FOREIGN, "shop")]
    app = revision(named(objects, "app"), containers=[container(FOREIGN, "app")])
    clusters("prod-us", [*objects, shop, earlier, *revision(shop, "b"), *app])
    report = report_of(auditor, *CONTEXT)
    assert states(report) == {("app", FOREIGN): "differs", ("shop", FOREIGN): "unexplained"}
    assert marks(report)["my-app"][0] == "✕"
    assert "✓" not in marks(report)["shop"][:3]


def test_a_pod_whose_owner_was_not_read_is_judged_by_itself(audit):
    kruise = workload("StatefulSet", "pay", f"{PAY}:3") | {"apiVersion": "apps.kruise.io/v1beta1"}
    deleted = revision(deployment("prod/gone", f"{PAY}:4"))[1]
    report = audit(start(owned("Pod", "pay-0", kruise)), deleted, options=("--control", "digests.running_by_digest"))
    assert states(report) == {("pay-0", f"{PAY}:3"): "not_traced", ("gone-a", f"{PAY}:4"): "not_traced"}
    assert {row["digest"] for row in report["containers_running"]} == {IMAGE_ID[1:]}
    assert len(findings(report)) == 2


def test_only_a_job_made_by_hand_must_have_the_image_of_its_cron_job(audit):
    sweep = {**deployment("prod/sweep", f"{PAY}:2"), "apiVersion": "batch/v1", "kind": "CronJob"}
    sweep["spec"] = {"jobTemplate": {"spec": sweep["spec"]}}
    objects = [sweep]
    for tag, is_manual in (("1", False), ("2", True), ("try", True)):
        job = owned("Job", f"sweep-{tag}", sweep)
        job["spec"]["template"]["spec"]["containers"][0]["image"] = f"{PAY}:{tag}"
        job["metadata"]["annotations"] = {"cronjob.kubernetes.io/instantiate": "manual"} if is_manual else {}
        objects += [job, start(owned("Pod", f"sweep-{tag}-x", job))]
    assert [image for (_, image), state in states(audit(*objects)).items() if state == "differs"] == [f"{PAY}:try"]


def test_only_an_earlier_pod_of_a_stateful_set_or_daemon_set_may_have_another_image(audit):
    stateful, daemon = (
        workload("StatefulSet", "db", "redis:8", updateRevision="2"),
        workload("DaemonSet", "agent", "redis:8"),
    )
    daemon["metadata"]["annotations"] = {"deprecated.daemonset.template.generation": "2"}
    pods = []
    for owner, label in ((stateful, "controller-revision-hash"), (daemon, "pod-template-generation")):
        for number in "12":
            name = owner["metadata"]["name"]
            pods.append(start(owned("Pod", f"{name}-{number}", owner), containers=[container(f"redis:{number}", name)]))
            pods[-1]["metadata"]["labels"] = {"controller-revision-hash": "hash", label: number}
    assert states(audit(stateful, daemon, *pods)) == {
        (name, image): state
        for name in ("db", "agent")
        for image, state in (("redis:1", "third_party"), ("redis:2", "differs"))
    }


def test_the_control_for_digests_judges_old_pods_and_image_volumes(audit):
    shop = deployment("prod/shop", "ghcr.io/my-org/shop:0.9")
    old = revision(shop)
    volumes = [{"name": "shop", "image": {"reference": "ghcr.io/my-org/plugins:latest"}}]
    shop["spec"]["template"]["spec"] = {
        "containers": [container(f"ghcr.io/my-org/shop{DIGEST}", "shop")],
        "volumes": volumes,
    }
    report = audit(shop, *old, options=("--control", "digests.running_by_digest", "--control", ACCOUNTED))
    assert sorted(message.split("`")[3] for _, message in findings(report)) == [
        "ghcr.io/my-org/plugins:latest",
        "ghcr.io/my-org/shop:0.9",
    ]


# Git


@pytest.mark.parametrize("version", [OTHER_DIGEST, ":2.0"])
def test_a_release_and_its_rollback_give_no_finding_at_any_moment(audit, company, version):
    pay, status = company.workloads["pay"], company.pay["status"]
    for name, image in (("b", f"{PAY}{version}"), ("c", f"{PAY}{DIGEST}")):
        old, commit = revision(pay, f"before-{name}"), release(company, image)
        status["sync"] = {"status": "OutOfSync", "revision": commit}
        waiting = audit(*old)
        company.run(image)
        status |= {"sync": {"status": "Synced", "revision": commit}, "history": [{"revision": commit}]}
        rolling = audit(*old, *revision(pay, name))
        assert not findings(waiting) + findings(rolling)
        assert states(waiting).items() <= states(rolling).items()
    assert states(rolling)["pay", f"{PAY}{DIGEST}"] == "reviewed"


def test_deliveries_are_read_before_the_workloads_that_they_can_change(auditor, clusters, company):
    server = clusters("prod-us", company.list_objects())
    report_of(auditor, *CONTEXT, "--control", ACCOUNTED)
    lists = [path.partition("?")[0].rpartition("/")[2] for path, _ in server.asked]
    assert max(map(lists.index, ("applications", "kustomizations"))) < min(map(lists.index, ("pods", "deployments")))


def test_an_edited_template_is_one_finding_although_differences_are_ignored(audit, company):
    company.pay["spec"]["ignoreDifferences"] = [{"kind": "Deployment", "jsonPointers": ["/spec"]}]
    save(company.folder / "argocd/pay.yaml", {key: value for key, value in company.pay.items() if key != "status"})
    company.first, pay = release(company, f"{PAY}:1.0"), company.workloads["pay"]
    company.sync(company.pay, pay)
    old = revision(pay)
    company.run(f"{PAY}:1.0-rc1")
    assert findings(audit(*old, *revision(pay, "b"))) == [
        (ACCOUNTED, f"Container `pay` of Pod `pay-b-x7k2p` runs `{PAY}:1.0-rc1`. Git has `{PAY}:1.0`.")
    ]


@pytest.mark.parametrize(("tag", "state"), [("1", "differs"), ("2", "not_traced"), ("3", "not_traced")])
def test_a_pending_release_explains_no_template_from_before_the_applied_commit(audit, company, tag, state):
    commits = [release(company, f"{PAY}:{each}") for each in "1234"]
    company.first = commits[1]
    company.sync(company.pay, company.workloads["pay"])
    company.run(f"{PAY}:{tag}")
    assert states(audit(*revision(company.workloads["pay"]))) == {("pay", f"{PAY}:{tag}"): state}


def test_an_earlier_revision_differs_if_no_merged_commit_had_its_image(audit, company):
    git(company.folder, "checkout", "-qb", "hotfix")
    release(company, f"{PAY}{OTHER_DIGEST}")
    git(company.folder, "checkout", "-q", "main")
    report = audit(*revision(deployment("prod/pay", f"{PAY}{OTHER_DIGEST}")))
    assert states(report) == {("pay", f"{PAY}{OTHER_DIGEST}"): "differs"}


@pytest.mark.parametrize(
    ("text", "image", "state"),
    [
        (f"# never deploy {PAY}{OTHER_DIGEST}", f"{PAY}{OTHER_DIGEST}", "differs"),
        (f"image: {PAY}{OTHER_DIGEST}", f"{PAY}-next{OTHER_DIGEST}", "differs"),
        (f"{{repository: my-org/old, digest: '{OTHER_DIGEST[1:]}'}}", f"ghcr.io/my-org/old{OTHER_DIGEST}", "reviewed"),
        ("{replicas: 1, image: 'redis:1'}", f"{PAY}:1", "differs"),
        ("newTag: '1'", f"{PAY}:1", "not_traced"),
    ],
    ids=["comment", "another repository", "renamed repository", "number", "tag"],
)
def test_only_an_image_in_a_merged_commit_explains_an_earlier_revision(audit, company, text, image, state):
    (company.folder / "pay/values.yaml").write_text(text)
    company.commit()
    (company.folder / "pay/values.yaml").unlink()
    company.commit()
    assert states(audit(*revision(deployment("prod/pay", image)))) == {("pay", image): state}


def test_releases_that_the_checkout_lacks_give_no_finding(audit, company):
    company.pay["status"] |= {"sync": {"status": "Synced", "revision": "d" * 40}, "history": [{"revision": "d" * 40}]}
    company.run(f"{PAY}:3")
    report = audit(*revision(deployment("prod/pay", f"{PAY}:2")), *revision(company.workloads["pay"], "b"))
    assert set(states(report).values()) == {"not_traced"}


def test_a_digest_of_an_unmerged_checkout_is_not_reviewed(audit, company):
    git(company.folder, "checkout", "-qb", "feature")
    release(company, f"{PAY}{OTHER_DIGEST}")
    company.run(f"{PAY}{OTHER_DIGEST}")
    assert "reviewed" not in states(audit(*revision(company.workloads["pay"]))).values()


def test_an_unmerged_checkout_explains_no_foreign_image(audit, company):
    git(company.folder, "checkout", "-qb", "feature")
    release(company, FOREIGN)
    earlier = owned("ReplicaSet", "pay-a", company.workloads["pay"])
    company.run(FOREIGN)
    assert states(audit(earlier, *revision(company.workloads["pay"], "b"))) == {("pay", FOREIGN): "unexplained"}


def test_a_container_that_only_the_template_in_the_cluster_has_differs(audit, company):
    pay = company.workloads["pay"]
    pay["spec"]["template"]["spec"]["containers"].append(container(FOREIGN, "tap"))
    assert states(audit(*revision(pay))) == {("pay", FOREIGN): "differs", ("pay", f"{PAY}{DIGEST}"): "reviewed"}


def test_the_containers_of_an_unmerged_sync_differ(audit, company):
    git(company.folder, "checkout", "-qb", "hotfix")
    company.pay["status"]["history"] = [{"revision": company.commit()}]
    git(company.folder, "checkout", "-q", "main")
    assert set(states(audit(*revision(company.workloads["pay"]))).values()) == {"differs"}


def test_a_workload_that_was_not_pruned_differs_unless_an_operator_created_it(audit, company):
    metadata = {"name": "apps", "namespace": "prod", "generation": 1}
    ready = {"observedGeneration": 1, "conditions": [{"type": "Ready", "status": "True"}]}
    source = {"apiVersion": "source.toolkit.fluxcd.io/v1", "kind": "GitRepository", "metadata": metadata}
    flux = {"apiVersion": "kustomize.toolkit.fluxcd.io/v1", "kind": "Kustomization", "metadata": metadata}
    source |= {"spec": {"url": REMOTE}, "status": ready}
    applied = {"lastAppliedRevision": f"main@sha1:{company.first}", "inventory": {"entries": []}}
    flux |= {"spec": {"sourceRef": {"kind": "GitRepository", "name": "apps"}}, "status": ready | applied}
    left, created = deployment("prod/left", "redis:7"), deployment("prod/created", "redis:7")
    created["metadata"]["ownerReferences"] = [{"kind": "Redis", "name": "cache", "controller": True}]
    for each in (left, created):
        each["metadata"]["labels"] = {
            f"kustomize.toolkit.fluxcd.io/{key}": metadata[key] for key in ("name", "namespace")
        }
    company.pay["status"]["resources"][0]["requiresPruning"] = True
    pods = [*revision(left), *revision(created), *revision(company.workloads["pay"])]
    assert states(audit(source, flux, left, created, *pods)) == {
        ("left", "redis:7"): "differs",
        ("pay", f"{PAY}{DIGEST}"): "differs",
        ("created", "redis:7"): "third_party",
    }


def test_a_tag_that_the_values_of_a_chart_no_longer_have_differs(audit, company):
    (company.folder / "pay/app.yaml").unlink()
    (company.folder / "pay/Chart.yaml").write_text("{apiVersion: v2, name: pay, version: 1.0.0}")
    for tag in ("2.0.7", "2.0.8"):
        (company.folder / "pay/values.yaml").write_text(f"image: {PAY}:{tag}\n")
        company.first = company.commit()
    company.sync(company.pay, company.workloads["pay"])
    for tag, state in (("2.0.7", "differs"), ("v2.0.8", "not_traced")):
        company.run(f"{PAY}:{tag}")
        assert set(states(audit(*revision(company.workloads["pay"]))).values()) == {state}


def test_a_waiver_accepts_a_container_by_name_and_image(audit, company):
    waiver = {
        "control": ACCOUNTED,
        "subject": WORKLOAD,
        "items": ["container: tap docker.io/someone/tap"],
        "reason": "The vendor's agent",
        "requested_by": "ana",
        "approved_by": "ben",
        "expires": f"{datetime.now(UTC) + timedelta(days=30):%Y-%m-%d}",
    }
    settings = {"scope": {"production": {"namespaces": ["prod"]}}, "waivers": [waiver]}
    save(company.folder / "auditor.yaml", settings)
    for image, status in (("docker.io/someone/tap:3", "waived"), ("docker.io/other/tap:3", "fail")):
        report = audit(*revision(company.workloads["pay"], initContainers=[container(image, "tap")]))
        assert (ACCOUNTED, WORKLOAD) in subjects(report, status)


# The inventory


def test_each_format_has_the_inventory(auditor, clusters, company, tmp_path_factory):
    pay, folder = company.workloads["pay"], tmp_path_factory.mktemp("outputs")
    clusters("prod-us", [*company.list_objects(), *revision(pay), *revision(pay, "b", containers=[container("=<b>")])])
    formats = ("--format", "text", "--format", f"html={folder / 'report.html'}")
    screen = auditor("audit", *CONTEXT, *formats, "--store", folder / "store").out
    assert "Containers: 1 reviewed · 1 differs from Git\n" in screen
    page = (folder / "report.html").read_text()
    assert page.index('<tr data-state="differs"') < page.index('<tr data-state="reviewed"')
    assert "=<b>" not in page
    assert f"reviewed: default/prod/Deployment/pay, pay in 1 Pod {PAY}@sha256:5a" in flat(
        auditor("explain", *CONTEXT, "pay").out
    )
    auditor("export", "--store", folder / "store", "-o", folder / "bundle.zip")
    with zipfile.ZipFile(folder / "bundle.zip") as bundle:
        rows = csv.DictReader(io.StringIO(bundle.read("tables/containers.csv").decode("utf-8-sig")))
    assert [(row["State"], row["Image"][:2], row["Commit"]) for row in rows] == [
        ("differs from Git", "'=", ""),
        ("reviewed", "gh", company.first),
    ]


def test_provenance_leads_to_the_pull_request_and_its_approvers():
    rows = auditing.judge(auditing.demo()).containers_running
    [pay] = [row for row in rows if row.workload == "Rollout/pay"]
    assert (pay.state, pay.commit[:7], pay.pull_request, len(pay.approvers)) == ("reviewed", "b620149", 12, 1)
