"""Deliveries in running clusters: differences from Git, their editors, and roles that cannot list them."""

import copy
import json
from datetime import UTC, datetime, timedelta

import pytest
import yaml

from tests.cli.clusters.delivered_company import (
    ACCOUNTED,
    CONTEXT,
    IN_SYNC,
    MATCHES,
    MERGED,
    OTHER_DIGEST,
    PAY,
    REMOTE,
    Company,
    application,
    grant,
    save,
)
from tests.cli.clusters.running_clusters import (
    DIGEST,
    clusters,  # noqa: F401 (fixture)
    deployment,
    marks,
    namespace,
    report_of,
    subjects,
)
from tests.helpers.repositories import git

# ruff: noqa: F811


@pytest.fixture
def company(tmp_path):
    return Company(tmp_path)


@pytest.fixture
def audit(auditor, clusters, company):
    def run():
        clusters("prod-us", company.list_objects())
        return report_of(auditor, *CONTEXT)

    return run


def results(report, status="fail"):
    return {each for each in subjects(report, status) if each[0] in (MATCHES, MERGED, IN_SYNC, ACCOUNTED)}


def notes(report):
    return " ".join(each["text"] for each in report["questions"])


def test_a_cluster_that_matches_git_passes(audit):
    report = audit()
    assert not results(report) | results(report, "unknown")
    assert {(MATCHES, PAY), (MERGED, PAY), (IN_SYNC, PAY)} <= results(report, "pass")


@pytest.mark.parametrize(
    ("path", "value", "skips_review"),
    [
        ("source.targetRevision", "hotfix", True),
        ("source.repoURL", "https://github.com/someone/platform", True),
        ("source.helm", {"parameters": [{"name": "tag", "value": "v9"}]}, True),
        ("source.path", "other", False),
        ("syncPolicy", {"automated": {}}, False),
        ("ignoreDifferences", [{"kind": "Deployment", "jsonPointers": ["/spec"]}], False),
    ],
)
def test_a_changed_delivery_is_a_finding_for_itself_only(audit, company, path, value, skips_review):
    *outer, key = path.split(".")
    (company.pay["spec"][outer[0]] if outer else company.pay["spec"])[key] = value
    company.pay["status"]["history"][0]["source"] = {"repoURL": REMOTE}
    report = audit()
    assert results(report) == {(MATCHES, PAY)}
    assert ("the person who changed application `pay`" in json.dumps(report["services"]).lower()) == skips_review
    assert (marks(report)["platform:pay"][0], marks(report)["platform:ledger"][0]) == (
        "✕" if skips_review else "?",
        "?",
    )


@pytest.mark.parametrize(
    "change", [{"repoURL": "git@github.com:my-org/platform.git"}, {"path": "./pay/"}, {"directory": {"recurse": False}}]
)
def test_another_spelling_is_no_difference(audit, company, change):
    company.pay["spec"]["source"] |= change
    assert not results(audit())


def test_only_the_name_of_another_field_is_recorded_and_a_replay_finds_it(auditor, clusters, company):
    company.pay["spec"]["syncPolicy"] = {"managedNamespaceMetadata": {"labels": {"verify": "CANARY"}}}
    clusters("prod-us", company.list_objects())
    report = report_of(auditor, *CONTEXT, "--record", "recorded")
    recorded = b"".join(each.read_bytes() for each in (company.folder / "recorded").rglob("*") if each.is_file())
    assert "`spec.syncPolicy.managedNamespaceMetadata` in the cluster is not as in pay.yaml" in json.dumps(report)
    assert b"CANARY" not in recorded + json.dumps(report).encode()
    assert results(report_of(auditor, *CONTEXT, "--replay", "recorded")) == results(report) == {(MATCHES, PAY)}


def test_the_path_belongs_to_the_repository_that_builds_the_image(auditor, clusters, tmp_path):
    (tmp_path / "platform").mkdir()
    company = Company(tmp_path / "platform")
    (company.folder / "auditor.yaml").rename(tmp_path / "auditor.yaml")
    for name in company.applications:
        (tmp_path / name / ".github/workflows").mkdir(parents=True)
        git(tmp_path / name, "init", "-q", "-b", "main")
        git(tmp_path / name, "remote", "add", "origin", f"https://github.com/my-org/{name}")
        steps = [{"run": f"docker build -t ghcr.io/my-org/{name}:1 . && docker push ghcr.io/my-org/{name}:1"}]
        workflow = {
            "on": {"push": {"branches": ["main"]}},
            "jobs": {"build": {"runs-on": "ubuntu-latest", "steps": steps}},
        }
        save(tmp_path / name / ".github/workflows/build.yml", workflow)
    company.pay["spec"]["source"]["targetRevision"] = "hotfix"
    clusters("prod-us", company.list_objects())
    found = marks(report_of(auditor, *CONTEXT))
    assert (found["pay"][0], found["ledger"][0]) == ("✕", "?")


@pytest.mark.parametrize("written", [DIGEST, ":1.0"])
def test_another_image_than_git_names_is_one_finding(audit, company, written):
    save(company.folder / "pay/app.yaml", deployment("prod/pay", f"ghcr.io/my-org/pay{written}"))
    company.first = company.commit()
    company.sync(company.pay, company.workloads["pay"])
    company.run(f"ghcr.io/my-org/pay:2.0{OTHER_DIGEST}")
    company.pay["status"]["sync"]["status"] = company.pay["status"]["resources"][0]["status"] = "OutOfSync"
    assert results(audit()) == {(ACCOUNTED, "default/prod/Deployment/pay")}


def test_a_merged_digest_that_waits_for_a_sync_is_a_note(audit, company):
    save(company.folder / "pay/app.yaml", deployment("prod/pay", f"ghcr.io/my-org/pay{OTHER_DIGEST}"))
    company.pay["status"]["sync"] = {"status": "OutOfSync", "revision": company.commit()}
    report = audit()
    assert not results(report)
    assert "a release or rollback is pending" in notes(report)


def test_an_unrelated_commit_hides_no_edit(audit, company):
    company.run(f"ghcr.io/my-org/pay{OTHER_DIGEST}")
    company.pay["status"]["sync"] = {"status": "OutOfSync", "revision": company.commit()}
    assert results(audit()) == {(ACCOUNTED, "default/prod/Deployment/pay")}


def test_new_inline_values_that_wait_for_a_sync_are_no_edit(audit, company):
    company.pay["status"]["history"][0]["source"] = copy.deepcopy(company.pay["spec"]["source"])
    company.pay["spec"]["source"]["helm"] = {"valuesObject": {"tag": "v2"}}
    save(company.folder / "argocd/pay.yaml", {key: value for key, value in company.pay.items() if key != "status"})
    company.pay["status"]["sync"]["status"] = "OutOfSync"
    assert not results(audit())


def test_a_workload_of_a_chart_that_was_deleted_is_missing(audit, company):
    (company.folder / "pay/app.yaml").rename(company.folder / "pay/Chart.yaml")
    (company.folder / "pay/Chart.yaml").write_text("{apiVersion: v2, name: pay, version: 1.0.0}")
    company.first = company.commit()
    company.sync(company.pay, company.workloads.pop("pay"))
    assert results(audit()) == {(MATCHES, "default/prod/Deployment/pay")}


def test_a_delivery_that_the_cluster_lacks_is_missing(audit, company):
    del company.applications["pay"]
    assert (MATCHES, PAY) in results(audit())


@pytest.mark.parametrize(
    ("target", "has_status", "is_finding"), [("prod", True, True), ("prod", False, False), ("dev", True, False)]
)
def test_a_delivery_in_no_file(audit, company, target, has_status, is_finding):
    tool = application("tool", {"repoURL": "https://github.com/someone/tool", "path": "."})
    tool["spec"]["destination"]["namespace"] = target
    company.applications["tool"] = tool | ({"status": {"sync": {"status": "Unknown"}}} if has_status else {})
    report = audit()
    assert results(report) == ({(MATCHES, "default/deliveries/Application/tool")} if is_finding else set())
    assert not results(report, "unknown")
    assert ("deploys https://github.com/someone/tool to production" in json.dumps(report)) == is_finding


def test_the_root_that_applies_the_files_is_a_note(audit, company):
    root = application("root", {"repoURL": REMOTE, "path": "argocd"})
    root["spec"]["destination"]["namespace"] = "argocd"
    company.sync(root, *company.applications.values())
    company.applications["root"] = root
    report = audit()
    assert not results(report)
    assert "Application `root`: is in no file" in notes(report)


def test_without_files_nothing_is_compared(audit, company):
    for name in company.applications:
        (company.folder / f"argocd/{name}.yaml").unlink()
    assert not results(audit())


def test_an_updater_that_only_the_cluster_has_sets_tags(audit, company):
    company.pay["metadata"]["annotations"] = {"argocd-image-updater.argoproj.io/image-list": "pay=ghcr.io/my-org/pay"}
    found = marks(audit())
    assert (found["platform:pay"][2], found["platform:ledger"][2]) == ("✕", "✓")


def test_an_updater_in_the_files_may_set_images(audit, company):
    company.pay["metadata"]["annotations"] = {"argocd-image-updater.argoproj.io/image-list": "pay=ghcr.io/my-org/pay"}
    save(company.folder / "argocd/pay.yaml", {key: value for key, value in company.pay.items() if key != "status"})
    company.pay["spec"]["source"]["kustomize"] = {"images": ["ghcr.io/my-org/pay:2.0"]}
    assert (MATCHES, PAY) in results(audit(), "pass")


@pytest.mark.parametrize(
    "change",
    [
        pytest.param({"reconciledAt": f"{datetime.now(UTC) - timedelta(hours=2):%Y-%m-%dT%H:%M:%SZ}"}, id="stale"),
        {"reconciledAt": "yesterday"},
        {"sync": "Synced"},
        {"history": "none"},
        {"history": [{"revision": "main"}]},
        {"history": [7]},
    ],
    ids=str,
)
def test_a_stale_or_malformed_status_is_unknown_for_that_delivery(audit, company, change):
    company.pay["status"] |= change
    report = audit()
    assert (results(report), results(report, "unknown")) == (set(), {(MERGED, PAY), (IN_SYNC, PAY)})


def test_the_label_of_a_chart_joins_no_workload(auditor, clusters, company):
    other = deployment("prod/other", "ghcr.io/my-org/other:1")
    for each in (other, company.workloads["pay"]):
        each["metadata"] |= {"labels": {"app.kubernetes.io/instance": "pay"}, "annotations": {}}
    clusters("prod-us", [*company.list_objects(), other])
    evidence = json.loads(auditor("collect", *CONTEXT, "-o", "-").out)
    assert evidence["live"]["delivery"][PAY]["workloads"] == ["default/prod/Deployment/pay"]


@pytest.mark.parametrize(
    ("roles", "has_access"),
    [
        (grant("applications"), True),
        (grant("applications", resourceNames=["pay"]), True),
        (grant("applications", resourceNames=["preview"]), False),
        (grant("applications", namespace="team-a"), False),
        (grant("appprojects"), False),
    ],
)
def test_editing_a_production_delivery_is_direct_access(audit, company, roles, has_access):
    company.others += roles
    failed = subjects(audit(), "fail")
    assert (("credentials.no_direct_access", "default/people/Group/developers") in failed) == has_access


def split_into_hub_and_spoke(clusters, company):
    for name, each in company.applications.items():
        each["spec"]["destination"] = {"name": "prod-eu", "namespace": "prod"}
        save(company.folder / f"argocd/{name}.yaml", {key: value for key, value in each.items() if key != "status"})
    clusters("hub", [namespace("argocd"), *grant("applications"), *company.applications.values()])
    clusters("spoke", [namespace("prod"), *company.workloads.values()])


def test_a_hub_is_not_production_but_its_editors_have_access(auditor, clusters, company):
    split_into_hub_and_spoke(clusters, company)
    report = report_of(auditor, "--context", "hub", "--context", "spoke")
    in_hub = {each for each in subjects(report, "fail") if each[1].startswith("hub")}
    assert in_hub == {("credentials.no_direct_access", "hub/people/Group/developers")}
    assert (MERGED, "hub/deliveries/Application/pay") in results(report, "pass")


def test_one_question_asks_for_a_missing_hub(auditor, clusters, company):
    split_into_hub_and_spoke(clusters, company)
    assert notes(report_of(auditor, "--context", "spoke")).count("no cluster that was read has the Application") == 1


def test_an_earlier_role_gets_one_question_and_keeps_its_exit_code(auditor, clusters, company):
    def audit_with(refused):
        clusters("prod-us", company.list_objects(), refused)
        outcome = auditor("audit", *CONTEXT, "--control", "audit.*", "--control", MERGED, "--format", "json")
        return outcome.code, json.loads(outcome.out)

    code, whole = audit_with([])
    limited_code, limited = audit_with(["applications", "applicationsets", "gitrepositories", "helmcharts"])
    new = [each["text"] for each in limited["questions"] if each["id"] not in {it["id"] for it in whole["questions"]}]
    assert (limited_code, len(new)) == (code, 1)
    assert "applications.argoproj.io" in new[0]
    assert not [each for each in results(limited, "pass") if each[0] != MATCHES]
    assert MATCHES in {control for control, _ in results(limited, "unknown")}


def test_a_check_does_not_compare_a_changed_delivery_with_the_cluster(auditor, clusters, company):
    clusters("prod-us", company.list_objects())
    sources = {"repository": {"path": "."}, "kubernetes": {"manifests": ["*/*.yaml"], "context": "prod-us"}}
    (company.folder / "auditor.yaml").write_text(yaml.safe_dump({"sources": sources}))
    company.commit()
    git(company.folder, "checkout", "-qb", "change")
    changed = application("pay", {"repoURL": REMOTE, "path": "pay", "kustomize": {"namePrefix": "a-"}})
    save(company.folder / "argocd/pay.yaml", changed)
    company.commit()
    assert "Application `pay` differs" not in auditor("check", "--base", "main").out


@pytest.mark.parametrize("change", ["comment", "source", "failed"])
def test_a_synced_status_hides_no_other_digest(audit, company, change):
    status = company.pay["status"]
    company.run(f"ghcr.io/my-org/pay{OTHER_DIGEST}")
    if change == "comment":
        path = company.folder / "pay/app.yaml"
        path.write_text(f"{path.read_text()}# A comment starts no sync.\n")
        status["sync"]["revision"] = company.commit()
    status["history"][0] |= {"source": {"repoURL": REMOTE, "path": "pay"}} if change == "source" else {}
    status |= {"operationState": {"phase": "Failed"}} if change == "failed" else {}
    report = audit()
    assert results(report) == {(ACCOUNTED, "default/prod/Deployment/pay")}
    assert (marks(report)["platform:pay"][0], marks(report)["platform:ledger"][0]) == ("✕", "?")


@pytest.mark.parametrize(
    ("selected", "parameter", "status"),
    [("pay", "image.tag", "pass"), ("pay", "auth.enabled", "fail"), ("ledger", "image.tag", "fail")],
)
def test_an_updater_excuses_only_the_images_of_its_applications(audit, company, selected, parameter, status):
    references = [{"namePattern": selected, "images": [{"imageName": f"ghcr.io/my-org/{selected}"}]}]
    updater = {"kind": "ImageUpdater", "metadata": {"name": "images"}, "spec": {"applicationRefs": references}}
    save(company.folder / "argocd/updater.yaml", {"apiVersion": "argocd-image-updater.argoproj.io/v1alpha1", **updater})
    company.pay["spec"]["source"]["helm"] = {"parameters": [{"name": parameter, "value": "false"}]}
    assert (MATCHES, PAY) in results(audit(), status)


def test_skipping_an_application_hides_no_unmerged_commit(audit, company):
    git(company.folder, "checkout", "-qb", "hotfix")
    company.pay["status"]["history"] = [{"revision": company.commit()}]
    git(company.folder, "checkout", "-q", "main")
    company.pay["metadata"]["annotations"] = {"argocd.argoproj.io/skip-reconcile": "true"}
    assert results(audit()) == {(MERGED, PAY), (IN_SYNC, PAY)}


def test_a_finding_hides_no_edit_of_an_object_in_another_namespace(audit, company):
    company.run(f"ghcr.io/my-org/pay{OTHER_DIGEST}")
    status = company.pay["status"]
    status["sync"]["status"] = "OutOfSync"
    status["resources"].append({"kind": "Deployment", "namespace": "tools", "name": "pay", "status": "OutOfSync"})
    assert (IN_SYNC, PAY) in results(audit())


def write_tag(company):
    save(company.folder / "pay/app.yaml", deployment("prod/pay", "ghcr.io/my-org/pay:1.0"))
    company.first = company.commit()
    company.sync(company.pay, company.workloads["pay"])


@pytest.mark.parametrize("image", ["docker.io/someone/miner:1.0", "docker.io/someone/pay:1.0"])
def test_an_image_with_another_name_is_a_finding(audit, company, image):
    write_tag(company)
    company.run(image)
    assert results(audit()) == {(ACCOUNTED, "default/prod/Deployment/pay")}


def test_the_fix_of_an_edited_workload_syncs_its_delivery(audit, company):
    write_tag(company)
    company.run("ghcr.io/my-org/pay:9")
    assert "Run `argocd app sync pay`" in json.dumps(audit()["results"])


@pytest.mark.parametrize("phase", ["Failed", "Running"])
def test_an_unfinished_sync_of_the_same_commit_hides_no_edit(audit, company, phase):
    company.run(f"ghcr.io/my-org/pay{OTHER_DIGEST}")
    operation = {"phase": phase, "operation": {"sync": {}}, "syncResult": {"revision": company.first}}
    company.pay["status"] |= {"operationState": operation, "sync": {"status": "OutOfSync", "revision": company.first}}
    assert (ACCOUNTED, "default/prod/Deployment/pay") in results(audit())


def test_a_pending_release_hides_no_digest_that_is_in_no_commit(audit, company):
    save(company.folder / "pay/app.yaml", deployment("prod/pay", f"ghcr.io/my-org/pay{OTHER_DIGEST}"))
    company.pay["status"]["sync"] = {"status": "OutOfSync", "revision": company.commit()}
    company.run("ghcr.io/my-org/pay@sha256:" + "77" * 32)
    assert results(audit()) == {(ACCOUNTED, "default/prod/Deployment/pay")}


def test_the_changes_of_a_feature_branch_are_a_note(audit, company):
    git(company.folder, "checkout", "-qb", "feature")
    source = {"repoURL": REMOTE, "path": "pay", "kustomize": {"namePrefix": "a-"}}
    save(company.folder / "argocd/pay.yaml", application("pay", source))
    save(company.folder / "argocd/new.yaml", application("new", {"repoURL": REMOTE, "path": "new"}))
    save(company.folder / "new/app.yaml", deployment("prod/new", f"ghcr.io/my-org/new{DIGEST}"))
    company.commit()
    company.applications["ledger"]["spec"]["source"]["path"] = "other"
    report = audit()
    assert results(report) == {(MATCHES, "default/deliveries/Application/ledger")}
    assert "your checkout has unmerged changes" in notes(report)


def test_the_workloads_of_a_missing_delivery_are_no_further_finding(audit, company):
    del company.applications["pay"], company.workloads["pay"]
    assert results(audit()) == {(MATCHES, PAY)}


@pytest.mark.parametrize("keeps_edits", [True, False])
def test_a_generated_application_is_compared_if_its_set_keeps_edits(audit, company, keeps_edits):
    template = {"metadata": {"name": "{{name}}"}, "spec": copy.deepcopy(company.pay["spec"])}
    spec = {"generators": [{"list": {"elements": [{"name": "pay"}]}}], "template": template}
    spec |= {"ignoreApplicationDifferences": [{"jsonPointers": ["/spec/source"]}]} if keeps_edits else {}
    generator = {**application("apps", {}), "kind": "ApplicationSet", "spec": spec}
    save(company.folder / "argocd/pay.yaml", generator)
    spec["generators"][0]["list"]["template"] = {"metadata": {}, "spec": {"destination": {}, "project": ""}}
    company.others.append(generator)
    company.pay["metadata"]["ownerReferences"] = [{"kind": "ApplicationSet", "name": "apps"}]
    company.pay["spec"]["source"]["helm"] = {"parameters": [{"name": "command", "value": "sh"}]}
    assert results(audit()) == ({(MATCHES, PAY)} if keeps_edits else set())


def test_an_application_in_another_namespace_joins_no_workload_of_its_namesake(auditor, clusters, company):
    other = copy.deepcopy(company.pay)
    other["metadata"]["namespace"], other["status"]["controllerNamespace"] = "team-a", "argocd"
    clusters("prod-us", [*company.list_objects(), other])
    deliveries = json.loads(auditor("collect", *CONTEXT, "-o", "-").out)["live"]["delivery"]
    assert [deliveries[name]["workloads"] for name in (PAY, f"{PAY} (2)")] == [["default/prod/Deployment/pay"], []]


def create_flux(kind, name, spec):
    group = "helm" if kind == "HelmRelease" else "source"
    metadata = {"name": name, "namespace": "prod"}
    return {
        "apiVersion": f"{group}.toolkit.fluxcd.io/v{1 + (group == 'helm')}",
        "kind": kind,
        "metadata": metadata,
        "spec": spec,
    }


@pytest.mark.parametrize(("path", "differs"), [("CANARY/charts", False), ("CANARY/other", True)])
def test_what_flux_renders_is_no_difference_and_no_token_is_kept(auditor, clusters, company, path, differs):
    def create(values, secret, address):
        chart = {"spec": {"chart": "web", "sourceRef": {"kind": "HelmRepository", "name": "charts"}}}
        spec = {"chart": chart, "values": values, "valuesFrom": [{"kind": "Secret", "name": secret}]}
        return [create_flux("HelmRelease", "web", spec), create_flux("HelmRepository", "charts", {"url": address})]

    written = create(
        {"labels": {"${DOMAIN}/team": "a"}, "run": "$$HOME"}, "web", "https://charts.example/CANARY/charts"
    )
    save(company.folder / "flux/web.yaml", *written)
    live = create({"labels": {"a.io/team": "a"}, "run": "$HOME"}, "web-5t7hk9f2bm", f"https://charts.example/{path}")
    clusters("prod-us", [*company.list_objects(), *live])
    report = report_of(auditor, *CONTEXT, "--record", "recorded")
    assert results(report) == ({(MATCHES, "default/deliveries/HelmRepository/charts")} if differs else set())
    recorded = [each.read_bytes() for each in (company.folder / "recorded").rglob("*") if each.is_file()]
    assert b"charts.example" in b"".join(recorded)
    assert b"CANARY" not in b"".join(recorded)
