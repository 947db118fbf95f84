"""A running cluster settles doubts about files, but removes none of their findings."""

import json
import shutil

import pytest
import yaml

from tests.cli.clusters.delivered_company import CONTEXT, REMOTE, application, save
from tests.cli.clusters.running_clusters import (
    BASE,
    DIGEST,
    clusters,  # noqa: F401 (fixture)
    deployment,
    marks,
    named,
    protected,
    report_of,
    running,
    subjects,
)
from tests.helpers.repositories import git

# ruff: noqa: F811

TRUST = """
scope:
  production: {namespaces: [prod], images: ["ghcr.io/my-org/*"]}
  signers: [{name: release, public_key: keys/cosign.pub}]
  builders: [https://builder.example/agent]
sources: {repository: {path: .}, kubernetes: {manifests: ["*/*.yaml"]}}
"""


@pytest.fixture
def platform(auditor, tmp_path, monkeypatch):
    """Return a repository in which Argo CD applies the service, but nothing applies the policies."""
    folder = tmp_path / "platform"
    shutil.copytree(BASE / "cluster", folder / "cluster")
    shutil.copytree(BASE / "keys", folder / "keys")
    (folder / "apps").mkdir()
    for name in ("app.yaml", "error-rate.yaml"):
        (folder / "cluster" / name).rename(folder / "apps" / name)
    save(folder / "argocd/apps.yaml", application("apps", {"repoURL": REMOTE, "path": "apps"}))
    (folder / "auditor.yaml").write_text(TRUST)
    git(folder, "init", "-q", "-b", "main")
    git(folder, "remote", "add", "origin", REMOTE)
    monkeypatch.chdir(folder)
    return folder


def doubts(report):
    return [each["text"] for each in report["questions"] if "may never be applied" in each["text"]]


def test_a_policy_that_the_cluster_enforces_is_applied(auditor, clusters, platform):
    clusters("prod-us", protected())
    files, both = report_of(auditor), report_of(auditor, *CONTEXT)
    assert doubts(files)
    assert not doubts(both)
    assert not subjects(both, "unknown", "design") & subjects(both, "pass", "implementation")
    assert subjects(both, "fail") == subjects(files, "fail")
    assert [name for name, kind in both["containers"].items() if kind == "cluster"] == ["default"]


def test_a_policy_that_the_cluster_lacks_is_a_finding(auditor, clusters, platform):
    objects = protected()
    objects.remove(named(objects, "require-signed-images"))
    clusters("prod-us", objects)
    assert marks(report_of(auditor, *CONTEXT))["platform:my-app"][1] == "✕"


def test_access_lists_the_users_of_the_cluster(auditor, clusters, platform, tmp_path, monkeypatch):
    binding = {
        "apiVersion": "rbac.authorization.k8s.io/v1",
        "kind": "RoleBinding",
        "metadata": {"name": "deployers", "namespace": "prod"},
        "roleRef": {"kind": "ClusterRole", "name": "edit"},
        "subjects": [{"kind": "User", "name": "dana@example.com"}],
    }
    rule = {"apiGroups": ["*"], "resources": ["*"], "verbs": ["*"]}
    role = {"apiVersion": binding["apiVersion"], "kind": "ClusterRole", "metadata": {"name": "edit"}, "rules": [rule]}
    clusters("prod-us", [*protected(), role, binding])
    assert "dana@example.com" in auditor("access", *CONTEXT).out
    (tmp_path / "empty").mkdir()
    monkeypatch.chdir(tmp_path / "empty")
    alone = auditor("access", *CONTEXT)
    assert (alone.code, "credentials.no_direct_access" in alone.out) == (3, True)


@pytest.mark.parametrize("option", ["--report=report.json", "--since=90d", "--start-review"])
def test_access_does_not_ignore_a_context_beside_a_stored_report(auditor, option):
    outcome = auditor("access", option, *CONTEXT)
    assert (outcome.code, "--context and --registry cannot be combined" in outcome.err) == (2, True)


def test_a_finding_of_the_files_stays(auditor, clusters, platform):
    clusters("prod-us", protected())
    path = platform / "apps/app.yaml"
    path.write_text(path.read_text().replace("@sha256:", ":"))
    files, both = report_of(auditor), report_of(auditor, *CONTEXT)
    assert ("digests.workloads_by_digest", "default/prod/Rollout/app") in subjects(files, "fail")
    assert subjects(files, "fail") <= subjects(both, "fail")
    assert marks(both)["platform:my-app"][2] == "✕"


def test_an_unread_chart_offers_the_option_and_gets_the_marks_of_the_cluster(auditor, clusters, platform):
    objects = protected()
    for each in (each for each in objects if each["kind"] == "Rollout"):
        each["metadata"]["annotations"] = {"argocd.argoproj.io/tracking-id": "app:argoproj.io/Rollout:prod/app"}
    clusters("prod-us", objects)
    (platform / "apps/app.yaml").unlink()
    source = {"repoURL": "ghcr.io/my-org/charts", "chart": "app", "targetRevision": "1.0.0"}
    save(platform / "argocd/app.yaml", application("app", source))
    [asked] = [each for each in report_of(auditor)["questions"] if "chart `app`" in each["text"]]
    assert "add `--context NAME`" in asked["answers"][0]["text"]
    both = report_of(auditor, *CONTEXT)
    assert marks(both)["my-app"][2:5] == "✓?✓"
    [still] = [each for each in both["questions"] if each["id"] == asked["id"]]
    assert "--context" not in still["answers"][0]["text"]
    assert {both["results"][index]["control"].partition(".")[0] for index in still["results"]} <= {
        "migrations",
        "duties",
    }


def test_one_context_does_not_settle_the_doubts_about_two_clusters(auditor, clusters, platform):
    clusters("prod-us", protected())
    clusters("prod-eu", protected())
    save(platform / "argocd/eu.yaml", application("eu", {"repoURL": REMOTE, "path": "apps"}, "https://eu.example.com"))
    one, both = report_of(auditor, *CONTEXT), report_of(auditor, *CONTEXT, "--context", "prod-eu")
    assert {name for name, kind in one["containers"].items() if kind == "cluster"} == {"default", "prod-us"}
    assert doubts(one)
    assert not doubts(both)


def test_a_check_judges_the_files(auditor, clusters, platform):
    """The change stops applying the policies. The cluster still has them, which does not answer for the next release."""
    clusters("prod-us", protected())
    (platform / "auditor.yaml").write_text(TRUST.replace('.yaml"]', '.yaml"], context: prod-us'))
    save(platform / "argocd/cluster.yaml", application("cluster", {"repoURL": REMOTE, "path": "cluster"}))
    git(platform, "add", "-A")
    git(platform, "commit", "-qm", "first")
    git(platform, "checkout", "-qb", "change")
    git(platform, "rm", "-q", "argocd/cluster.yaml")
    git(platform, "commit", "-qm", "second")
    outcome = auditor("check", "--base", "main", "--format", "json")
    assert outcome.code != 0
    assert doubts(json.loads(outcome.out))
    assert not doubts(report_of(auditor))


def test_files_do_not_answer_for_a_namespace_that_only_the_cluster_has(auditor, clusters, platform):
    clusters("prod-us", protected() + running(payments__ledger="ghcr.io/my-org/ledger:1"))
    (platform / "auditor.yaml").write_text(TRUST.replace("namespaces: [prod], ", ""))
    save(platform / "argocd/cluster.yaml", application("cluster", {"repoURL": REMOTE, "path": "cluster"}))
    report = report_of(auditor, *CONTEXT)
    assert ("signatures.admission_policy", "default/payments|ghcr.io/my-org/*") in subjects(report, "fail")
    assert not [subject for _, subject in subjects(report, "fail", "design") if "payments" in subject]
    assert not [subject for _, subject in subjects(report, "fail") if "/production" in subject]


def test_files_for_a_usual_namespace_that_the_cluster_lacks_keep_their_findings(auditor, clusters, platform):
    clusters("prod-us", protected())
    (platform / "auditor.yaml").write_text(TRUST.replace("namespaces: [prod], ", ""))
    save(platform / "apps/web.yaml", deployment("production/web", "ghcr.io/my-org/web:1"))
    assert subjects(report_of(auditor), "fail") <= subjects(report_of(auditor, *CONTEXT), "fail")


@pytest.mark.parametrize(("is_mutated", "mark"), [(False, "✓"), (True, "?")])
def test_a_digest_from_admission_does_not_settle_a_variable(auditor, clusters, platform, is_mutated, mark):
    web = deployment("prod/web", f"ghcr.io/my-org/web:1{DIGEST}")
    web["metadata"]["annotations"] = {"kyverno.io/verify-images": "{}"} if is_mutated else {}
    clusters("prod-us", [*protected(), web])
    save(platform / "apps/web.yaml", deployment("prod/web", "ghcr.io/my-org/web:${VERSION}"))
    assert marks(report_of(auditor, *CONTEXT))["platform:web"][2] == mark


def test_a_namespace_that_only_a_job_uses_keeps_its_findings(auditor, clusters, platform):
    clusters("prod-us", protected())
    (platform / "auditor.yaml").unlink()
    policy = named(protected(), "require-signed-images")
    policy["spec"]["rules"][0]["match"] = {"any": [{"resources": {"kinds": ["Pod"], "namespaces": ["prod"]}}]}
    shutil.rmtree(platform / "cluster")
    save(platform / "cluster/policy.yaml", policy)
    (platform / ".github/workflows").mkdir(parents=True)
    steps = [
        {"run": "kubectl apply -f cluster/; kubectl -n production set image deploy/shop shop=ghcr.io/my-org/shop:1"}
    ]
    job = {"runs-on": "ubuntu-latest", "environment": "production", "steps": steps}
    save(platform / ".github/workflows/deploy.yml", {"on": "push", "jobs": {"deploy": job}})
    files = subjects(report_of(auditor), "fail")
    assert [subject for _, subject in files if "/production" in subject]
    assert files <= subjects(report_of(auditor, *CONTEXT), "fail")


def test_a_context_keeps_the_name_that_the_scope_lists(auditor, clusters, platform):
    clusters("prod-us", protected() + running(payments__ledger="ghcr.io/my-org/ledger:1"))
    (platform / "auditor.yaml").write_text(TRUST.replace("namespaces: [prod]", "clusters: [prod-us]"))
    assert "ledger" in marks(report_of(auditor, *CONTEXT))
    outcome = auditor("audit", "--context", "prod-eu")
    assert outcome.code == 2
    assert "`scope.production.clusters` does not list this cluster" in " ".join(outcome.err.split())


def test_a_chart_that_the_cluster_does_not_run_stays_unknown(auditor, clusters, platform):
    clusters("prod-us", protected())
    source = {"repoURL": "ghcr.io/my-org/charts", "chart": "billing", "targetRevision": "1.0.0"}
    save(platform / "argocd/billing.yaml", application("billing", source))
    assert "digests.workloads_by_digest" in dict(subjects(report_of(auditor, *CONTEXT), "unknown"))


def test_a_file_that_cannot_be_parsed_stays_unknown(auditor, clusters, platform):
    clusters("prod-us", protected())
    text = yaml.safe_dump(deployment("prod/web", "ghcr.io/my-org/web:latest"))
    (platform / "apps/web.yaml").write_text(f"{text}  bad: [")
    assert marks(report_of(auditor, *CONTEXT))["platform:my-app"][2] == "?"


def test_a_cluster_for_staging_settles_nothing(auditor, clusters, platform):
    clusters("staging", protected())
    report = report_of(auditor, "--context", "staging")
    assert doubts(report)
    assert "staging" in report["containers"]


def test_a_job_for_staging_can_use_a_namespace_that_production_has(auditor, clusters, tmp_path):
    clusters("prod-us", protected() + running(shop__web=f"ghcr.io/my-org/web{DIGEST}"))
    git(tmp_path, "init", "-q", "-b", "main")
    git(tmp_path, "remote", "add", "origin", "https://github.com/my-org/web")
    (tmp_path / ".github/workflows").mkdir(parents=True)
    for name, event in (("staging", "pull_request"), ("production", "workflow_dispatch")):
        steps = [{"run": f"kubectl --context {name} -n shop set image deployment/web web=ghcr.io/my-org/web:1"}]
        job = {"runs-on": "ubuntu-latest", "environment": name, "steps": steps}
        save(tmp_path / f".github/workflows/{name}.yml", {"on": event, "jobs": {"deploy": job}})
    files, both = (
        {each for each in subjects(report_of(auditor, *options), "fail") if "staging" in each[1]}
        for options in ((), CONTEXT)
    )
    assert both == files


@pytest.mark.parametrize("scope", ["", "namespaces: [payments, prod], "])
def test_the_evidence_of_clusters_with_different_namespaces_can_be_evaluated(auditor, clusters, platform, scope):
    clusters("prod-us", protected() + running(payments__ledger="ghcr.io/my-org/ledger:1"))
    clusters("prod-eu", protected())
    (platform / "auditor.yaml").write_text(TRUST.replace("namespaces: [prod], ", scope))
    auditor("collect", *CONTEXT, "--context", "prod-eu", "-o", "evidence.json")
    assert auditor("evaluate", "evidence.json").code == 1
