"""A running image is followed to its commit, with real Git, cosign and a real registry."""

import json
import os
import re
import shutil
import subprocess
import zipfile
from importlib import resources

import pytest

from tests.cli.clusters.running_clusters import clusters, deployment, flat, namespace, report_of  # noqa: F401 (fixture)
from tests.helpers.repositories import git
from tests.readers.oci import real_registry
from tests.readers.oci.real_cosign import Cosign
from tests.readers.oci.writing import BUILDER, Shelf, provenance
from tests.servers.github import compliant, history
from tests.servers.github.server import GitHub

# ruff: noqa: F811

CONTROL = "duties.running_code_merged"
REMOTE = "https://github.com/my-org/orders"


@pytest.fixture(scope="module")
def registry(tmp_path_factory):
    """Return the address of a registry, and cosign with a key."""
    folder = tmp_path_factory.mktemp("registry")
    cosign = Cosign(folder)
    cosign("generate-key-pair")
    with real_registry.running(folder) as address:
        yield address, cosign


class Company:
    """A repository on a server, its clone that is audited, and a cluster."""

    def __init__(self, folder, registry, start_cluster):
        (self.address, self._cosign), self._start_cluster = registry, start_cluster
        self.folder, self.origin, self.clone = folder / "audit", folder / "origin", folder / "audit/orders"
        self.origin.mkdir()
        self.folder.mkdir()
        git(self.origin, "init", "-q", "-b", "main")
        self.first = self.commit({"app.py": "print(1)\n", "package.json": '{\n"version": "1.0.0"\n}\n'})
        shutil.copy(self._cosign.folder / "cosign.pub", self.folder)
        self.configure()

    def configure(self, *, has_checkout=True, github=None, **settings):
        sources = {
            "kubernetes": {"context": "prod-us"},
            "registry": {"hosts": {self.address: {"url": f"http://{self.address}"}}},
        } | ({"repository": {"path": "orders"}} if has_checkout else {})
        if github:
            sources["github"] = github
        scope = {
            "production": {"namespaces": ["prod"], "images": [f"{self.address}/my-org/*"]},
            "signers": [{"name": "release", "public_key": "cosign.pub"}],
            "builders": [BUILDER],
        }
        content = {"organization": "my-org", "scope": scope, "sources": sources, **settings}
        (self.folder / "auditor.yaml").write_text(json.dumps(content))

    def change_scope(self, change):
        content = json.loads((self.folder / "auditor.yaml").read_text())
        change(content["scope"])
        (self.folder / "auditor.yaml").write_text(json.dumps(content))

    def commit(self, files, *, branch="main", tag=""):
        if branch != "main":
            git(self.origin, "checkout", "-qB", branch)
        for name, text in files.items():
            (self.origin / name).write_text(text)
        git(self.origin, "add", "-A")
        git(self.origin, "commit", "-qm", f"Change {branch}")
        commit = git(self.origin, "rev-parse", "HEAD").strip()
        if tag:
            git(self.origin, "tag", "-am", tag, tag)
        git(self.origin, "checkout", "-q", "main")
        return commit

    def fetch(self, *options):
        git(self.folder, "clone", "-q", *options, self.origin.as_uri(), "orders")
        git(self.clone, "remote", "set-url", "origin", REMOTE)

    def build(self, *predicates, name="orders"):
        """Push an image with this provenance, and return its reference. A text stands for the provenance of a commit."""
        shelf = Shelf(f"{self.address}/my-org/{name}")
        image = f"{self.address}/my-org/{name}@{shelf.image('candidate', text=f'{self.folder} {predicates}')}"
        real_registry.push(shelf)
        for each in predicates:
            content = provenance(source=REMOTE, commit=each) if isinstance(each, str) else each
            (self._cosign.folder / "predicate.json").write_text(json.dumps(content))
            options = ("--key", "cosign.key", *self._cosign.signing, "--type", "slsaprovenance1")
            self._cosign("attest", *options, "--predicate", "predicate.json", image)
        return image

    def run(self, *images, space="prod"):
        """Start a cluster with one Deployment for each name, and one Pod for each image."""
        objects = {name: namespace(name) for name in ("prod", space)}
        for number, image in enumerate(images):
            name = image.partition("@")[0].rpartition("/")[2]
            objects[name] = deployment(f"{space}/{name}", image)
            objects[f"{name}-set"] = _owned("apps/v1", "ReplicaSet", f"{name}-a", space, "Deployment", name)
            objects[image] = _owned("v1", "Pod", f"{name}-a-{number}", space, "ReplicaSet", f"{name}-a") | {
                "spec": {"containers": [{"name": name, "image": image}]},
                "status": {"containerStatuses": [{"name": name, "state": {"running": {}}, "imageID": image}]},
            }
        return self._start_cluster("prod-us", list(objects.values()))


def _owned(version, kind, name, space, owner_kind, owner):
    owners = [{"kind": owner_kind, "name": owner, "controller": True}]
    metadata = {"name": name, "namespace": space, "ownerReferences": owners}
    return {"apiVersion": version, "kind": kind, "metadata": metadata}


@pytest.fixture
def company(auditor, registry, clusters, tmp_path, monkeypatch):
    found = Company(tmp_path, registry, clusters)
    monkeypatch.chdir(found.folder)
    return found


def statuses(report):
    """Return the status of each image."""
    own = (each for each in report["results"] if each["control"] == CONTROL)
    return {each["subject"].removeprefix("organization/image/"): each["status"] for each in own}


def questions(report):
    return [each for each in report["questions"] if each["id"].endswith("#running-commits")]


def audit_commit(auditor, company, commit, *clone_options):
    """Run an image of a commit, and return its status and the report."""
    company.fetch(*clone_options)
    company.run(image := company.build(commit))
    report = report_of(auditor)
    assert list(statuses(report)) == [image]
    return statuses(report)[image], report


def test_a_merged_commit_passes(auditor, company):
    commit = company.commit({"app.py": "print(2)\n"}, branch="feature")
    git(company.origin, "merge", "-q", "--no-ff", "-m", "Merge", "feature")
    assert audit_commit(auditor, company, commit)[0] == "pass"


def test_an_unmerged_commit_is_a_finding_of_its_service(auditor, company):
    commit = company.commit({"app.py": "print(2)\n"}, branch="feature")
    company.fetch()
    orders, mail = company.build(commit), company.build(company.first, name="mail")
    company.run(orders, mail)
    assert f"Runs commit {commit[:7]}, which is not on `main`." in flat(auditor("explain", "my-org/orders:orders").out)
    assert f"Runs commit {company.first[:7]} of `main`, approval unknown. " in flat(auditor("explain", "mail").out)
    assert commit[:7] not in auditor("explain", "mail").out
    company.configure(controls={"select": [CONTROL]})
    assert statuses(report_of(auditor)) == {orders: "fail", mail: "pass"}
    text = flat(auditor("explain", "1", "-v").out)
    assert "orders runs code that is not on `main`" in text
    assert f"was built from commit {commit[:7]}." in text


def test_a_commit_that_a_squash_merge_replaced_fails(auditor, company):
    commit = company.commit({"app.py": "print(2)\n"}, branch="feature")
    git(company.origin, "merge", "-q", "--squash", "feature")
    company.commit({})
    assert audit_commit(auditor, company, commit)[0] == "fail"


@pytest.mark.parametrize(("is_merged", "status"), [(False, "fail"), (True, "pass")])
def test_a_version_tag_passes_only_after_its_commit_is_merged(auditor, company, is_merged, status):
    company.commit({"requirements.txt": "billing-client==2.31.0\n"})
    commit = company.commit({"requirements.txt": "billing-client==3.0.0\n"}, branch="release", tag="v3.0.0")
    if is_merged:
        git(company.origin, "merge", "-q", "--no-ff", "-m", "Merge", "v3.0.0")
    assert audit_commit(auditor, company, commit)[0] == status


@pytest.mark.parametrize(("remote", "is_pushed"), [("origin", False), ("upstream", False), ("upstream", True)])
def test_only_a_pushed_branch_is_a_production_branch(auditor, company, remote, is_pushed):
    commit = company.commit({"app.py": "print(2)\n"}, branch="release/1" if is_pushed else "feature")
    company.change_scope(lambda scope: scope["production"].update(branches=["release/*"]))
    company.fetch()
    git(company.clone, "branch", "release/2", commit)
    if remote != "origin":
        git(company.clone, "remote", "rename", "origin", remote)
    company.run(image := company.build(commit))
    assert statuses(report_of(auditor)) == {image: "pass" if is_pushed else "fail"}


def test_the_provenance_of_the_starter_names_the_commit_that_was_checked_out(auditor, company):
    """If a manual run on `main` checks out another commit, GITHUB_SHA is still the commit of `main`."""
    git(company.origin, "checkout", "-q", company.commit({"app.py": "print(2)\n"}, branch="feature"))
    workflow = "my-org/orders/.github/workflows/release.yml@refs/heads/main"
    variables = {
        "PATH": os.environ["PATH"],
        "GITHUB_SERVER_URL": "https://github.com",
        "GITHUB_REPOSITORY": "my-org/orders",
        "GITHUB_SHA": company.first,
        "GITHUB_WORKFLOW_REF": workflow,
    }
    template = resources.files("auditor.collect.starter").joinpath("templates/sign-and-attest.yml.in").read_text()
    command = re.search(r"commit=\$.*?> provenance\.json", template, re.DOTALL)[0]
    subprocess.run(["bash", "-ec", command], cwd=company.origin, env=variables, check=True)
    git(company.origin, "checkout", "-q", "main")
    company.change_scope(lambda scope: scope.update(builders=[f"https://github.com/{workflow}"]))
    predicate = json.loads((company.origin / "provenance.json").read_text())
    assert audit_commit(auditor, company, predicate)[0] == "fail"


def test_the_commit_of_a_deleted_branch_is_unknown_until_it_is_fetched(auditor, company):
    commit = company.commit({"app.py": "print(2)\n"}, branch="feature")
    git(company.origin, "update-ref", "refs/pull/1/head", commit)  # as GitHub keeps it
    git(company.origin, "branch", "-qD", "feature")
    status, report = audit_commit(auditor, company, commit)
    assert status == "unknown"
    assert f"`git fetch origin {commit}`" in questions(report)[0]["answers"][0]["text"]
    git(company.clone, "fetch", "-q", company.origin.as_uri(), commit)
    assert list(statuses(report_of(auditor)).values()) == ["fail"]


def test_a_shallow_clone_gives_one_question_until_it_is_complete(auditor, company):
    commits = [company.first, *(company.commit({"app.py": f"print({number})\n"}) for number in (2, 3))]
    company.fetch("--depth=1")
    images = [company.build(commit) for commit in commits]
    company.run(*images)
    report = report_of(auditor)
    assert statuses(report) == dict(zip(images, ("unknown", "unknown", "pass"), strict=True))
    [question] = questions(report)
    assert "git fetch --unshallow" in question["answers"][0]["text"]
    git(company.clone, "fetch", "-q", "--unshallow", company.origin.as_uri())
    assert set(statuses(report_of(auditor)).values()) == {"pass"}


def test_a_canary_has_a_result_for_each_commit(auditor, company):
    commit = company.commit({"app.py": "print(2)\n"}, branch="feature")
    company.fetch()
    stable, canary = company.build(company.first), company.build(commit)
    company.run(stable, canary)
    assert statuses(report_of(auditor)) == {stable: "pass", canary: "fail"}


def test_only_the_commit_of_the_source_counts(auditor, company):
    unmerged = company.commit({"app.py": "print(2)\n"}, branch="feature")
    company.fetch()
    images = {}
    for own, other, status in ((company.first, "d" * 40, "pass"), (unmerged, company.first, "fail")):
        predicate = provenance(source=REMOTE, commit=own)
        predicate["buildDefinition"]["resolvedDependencies"].append({"name": "builder", "digest": {"gitCommit": other}})
        images[company.build(predicate)] = status
    company.run(*images)
    assert statuses(report_of(auditor)) == images


def test_one_merged_build_of_a_digest_is_enough_if_it_is_trusted(auditor, company):
    unmerged = company.commit({"app.py": "print(2)\n"}, branch="feature")
    company.fetch()
    untrusted = provenance(source=REMOTE, commit=company.first, builder="https://laptop.example")
    rebuilt, claimed = company.build(unmerged, company.first), company.build(unmerged, untrusted)
    company.run(rebuilt, claimed, company.build(untrusted), company.build())
    assert statuses(report_of(auditor)) == {rebuilt: "pass", claimed: "fail"}


def test_another_namespace_is_not_evaluated(auditor, company):
    commit = company.commit({"app.py": "print(2)\n"}, branch="feature")
    company.fetch()
    company.run(company.build(commit), space="stage")
    assert statuses(report_of(auditor)) == {"*": "not_applicable"}


def test_a_configuration_without_a_checkout_gets_a_question_but_no_exit_code(auditor, company):
    company.configure(has_checkout=False, controls={"select": [CONTROL, "attestations.provenance_true"]})
    company.run(image := company.build(company.first))
    report = report_of(auditor)
    assert statuses(report) == {image: "unknown"}
    assert "Clone github.com/my-org/orders" in questions(report)[0]["answers"][0]["text"]
    assert auditor("audit").code == 0


@pytest.fixture
def github(company, monkeypatch):
    """Return a server with the repository, and the commits of its branches. There is no clone."""
    world = compliant.world()
    repository = history.repository(world, "my-org/orders", {"app.py": b"1"})
    commits = {"first": repository.branches["main"]}
    for branch in ("main", "release/1", "feature"):
        date = "2026-01-06T09:00:00Z"
        commit = history.commit(repository, {"app.py": b"2"}, branch, date, None, parents=(commits["first"],))
        history.push(repository, branch, commit.sha, None, date)
        commits[branch] = commit.sha
    with GitHub(world, checked=False) as server:
        monkeypatch.setenv("GITHUB_TOKEN", compliant.ADMINISTRATOR)
        monkeypatch.setenv("GITHUB_API_URL", server.url)
        source = {"repositories": ["my-org/orders"], "api_url": server.url}
        company.configure(has_checkout=False, github=source, controls={"select": [CONTROL]})
        company.change_scope(lambda scope: scope["production"].update(branches=["release/*"]))
        yield server, commits


def test_github_compares_commits_in_place_of_a_clone(auditor, company, github):
    commits = github[1] | {"missing": "d" * 40}
    expected = {"first": "pass", "release/1": "pass", "feature": "fail", "missing": "unknown"}
    images = {company.build(commits[name]): status for name, status in expected.items()}
    company.run(*images)
    assert statuses(report_of(auditor)) == images


def test_a_commit_without_a_common_ancestor_is_unmerged(auditor, company, github):
    server, commits = github
    message = f"No common ancestor between {commits['main']} and {commits['feature']}."
    server.order("/repos/my-org/orders/compare/*", status=404, message=message, times=99)
    company.run(image := company.build(commits["feature"]))
    assert statuses(report_of(auditor)) == {image: "fail"}


def test_an_outage_of_the_comparison_is_no_improvement(auditor, company, github):
    server, commits = github
    server.order(f"/repos/my-org/orders/compare/{commits['main']}...{commits['feature']}", status=500, times=99)
    company.run(company.build(commits["feature"]))
    assert auditor("audit").code == 3


def test_an_image_that_cannot_be_read_is_unknown(auditor, company):
    company.fetch()
    company.run(image := f"{company.address}/my-org/orders@sha256:{'5a' * 32}")
    assert statuses(report_of(auditor)) == {image: "unknown"}


def test_a_stored_run_is_evaluated_offline_and_its_bundle_is_proven(auditor, company):
    commit = company.commit({"app.py": "print(2)\n"}, branch="feature")
    company.fetch()
    company.run(*(images := [company.build(each) for each in (company.first, commit, "d" * 40)]))
    expected = dict(zip(images, ("pass", "fail", "unknown"), strict=True))
    assert statuses(report_of(auditor, "--store", "runs")) == expected
    assert auditor("collect", "-o", "evidence.json").code == 0
    shutil.rmtree(company.clone)
    assert statuses(json.loads(auditor("evaluate", "evidence.json", "--format", "json").out)) == expected
    assert auditor("export", "--store", "runs").code == 0
    outcome = auditor("verify", "evidence.zip", "--format", "json")
    checks = {each["what"]: each for each in json.loads(outcome.out)["checks"]}
    assert (outcome.code, checks["judgement"]["state"], checks["pages"]["state"]) == (3, "proven", "proven")
    assert "match the evidence" in checks["answers"]["said"]
    with zipfile.ZipFile("evidence.zip") as bundle:
        page = bundle.read(next(name for name in bundle.namelist() if name.endswith("index.html"))).decode()
    assert f"Runs commit {commit[:7]}, which is not on <code>main</code>." in page


@pytest.mark.parametrize("clone_options", [(), ("--depth=1",)], ids=["finding", "unknown"])
def test_what_runs_does_not_block_a_pull_request(auditor, company, monkeypatch, clone_options):
    commit = company.commit({"app.py": "print(2)\n"}, branch="feature")
    settings = (company.folder / "auditor.yaml").read_text().replace('"path": "orders"', '"path": "."')
    company.commit({"auditor.yaml": settings, "cosign.pub": (company.folder / "cosign.pub").read_text()})
    company.fetch(*clone_options)
    company.run(image := company.build(commit))
    monkeypatch.chdir(company.clone)
    assert statuses(report_of(auditor)) == {image: "unknown" if clone_options else "fail"}
    assert auditor("collect", "-o", company.folder / "evidence.json").code == 0
    (company.clone / "app.py").write_text("print(3)\n")
    for options in ((), ("--evidence", company.folder / "evidence.json")):
        outcome = auditor("check", "--base", "main", *options)
        assert outcome.code == 0, outcome.out + outcome.err
