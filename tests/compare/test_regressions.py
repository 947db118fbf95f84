"""Nights with `fail_for: regressions` for two clones, between which the scope, the writer or the readable files change."""

import itertools
from pathlib import Path

import pytest

from auditor import api
from auditor.api.rendering import render
from auditor.cli import run
from auditor.errors import UsageError
from tests.helpers.repositories import git

CONTROL = "digests.workloads_by_digest"
SETTINGS = f"""\
organization: my-org
fail_for: regressions
scope:
  production: {{namespaces: [pay, orders], images: [ghcr.io/my-org/*]}}
controls: {{select: [{CONTROL}]}}
"""
WORKLOAD = """\
apiVersion: apps/v1
kind: Deployment
metadata: {{name: {name}, namespace: {name}}}
spec:
  template:
    spec:
      containers: [{{name: app, image: "ghcr.io/my-org/{name}{version}"}}]
"""
WAIVER = f"""\
waivers:
  - control: {CONTROL}
    subject: default/orders/Deployment/orders
    reason: The repository was deleted.
    requested_by: bo
    approved_by: cleo
    expires: 2026-12-24
"""
UNSIGNED_RELEASE = """\
on: {push: {branches: [main]}}
jobs:
  build:
    runs-on: ubuntu-24.04
    steps:
      - run: docker buildx build --push -t ghcr.io/my-org/orders:${{ github.sha }} .
"""
TAG, DIGEST = ":1.4.0", "@sha256:" + "a" * 64
FILES = {"pay": "apps/k8s/pay.yaml", "orders": "apps/k8s/orders.yaml", "mail": "mail/k8s/mail.yaml"}


def deploy(name, version):
    file = Path(FILES[name])
    file.parent.mkdir(parents=True, exist_ok=True)
    file.write_text(WORKLOAD.format(name=name, version=version))


def configure(namespaces="pay, orders", more=""):
    Path("auditor.yaml").write_text(SETTINGS.replace("pay, orders", namespaces) + more)


def list_regressions(report):
    return [entry.subject.rpartition("/")[2] for entry in report.regressions.results]


def screen(report):
    return " ".join(render(report, "text").decode().split())


@pytest.fixture
def night(tmp_path, monkeypatch):
    """Audits on consecutive days. Only `pay` has a tag at first, and `mail` is not in the scope."""
    (tmp_path / "clones").mkdir()
    monkeypatch.chdir(tmp_path / "clones")
    configure()
    for name, version in {"pay": TAG, "orders": DIGEST, "mail": DIGEST}.items():
        deploy(name, version)
    for clone in ("apps", "mail"):
        git(Path(clone), "init", "-qb", "main")
        git(Path(clone), "remote", "add", "origin", f"https://github.com/my-org/{clone}.git")
    days = itertools.count(10)

    def audit(job="nightly", *, starts=False):
        monkeypatch.setenv("AUDITOR_JOB_NAME", job)
        runtime = api.Runtime(as_of=f"2026-11-{next(days)}T03:00:00Z", jobs=1, offline=True)
        return api.audit(runtime=runtime, store=tmp_path / "store", starting_point=starts)

    return audit


def test_renamed_job_keeps_the_regressions(night):
    night(starts=True)
    deploy("orders", TAG)
    night()
    first, second = night("renamed"), night("renamed")
    assert (first.exit_code, second.exit_code, second.regressions.start.run) == (1, 1, 1)


def test_starting_point_after_runs_without_the_setting_is_stated(night):
    Path("auditor.yaml").write_text(SETTINGS.replace("fail_for: regressions\n", ""))
    night()
    configure()
    assert "this run is the starting point" in screen(night(starts=True))


def test_starting_point_that_replaces_a_pruned_one_is_stated(night, monkeypatch):
    for month in ("2024-01", "2026-10", "2026-11"):
        monkeypatch.setattr("auditor.runs.store.now", lambda month=month: f"{month}-01T03:00:00Z")
        night(starts=month == "2024-01")
        Path("auditor.yaml").write_text(SETTINGS.replace("fail_for: regressions\n", ""))
    configure()
    assert "The former starting point was pruned with run 1" in screen(night(starts=True))


@pytest.mark.parametrize(("before", "regressions"), [(TAG, []), (DIGEST, ["mail"])], ids=["old tag", "new tag"])
def test_wider_scope_excuses_only_what_the_earlier_evidence_shows(night, before, regressions):
    deploy("mail", before)
    night(starts=True)
    configure("pay, orders, mail")
    deploy("mail", ":1.4.1")
    assert list_regressions(night()) == regressions


def test_added_clone_excuses_nothing(night, tmp_path):
    deploy("mail", TAG)
    Path("mail").rename(tmp_path / "mail")
    night(starts=True)
    (tmp_path / "mail").rename("mail")
    configure("pay, orders, mail")
    assert list_regressions(night()) == ["mail"]


@pytest.mark.parametrize(("before", "regressions"), [(TAG, []), (DIGEST, ["orders"])], ids=["old tag", "new tag"])
def test_enforced_control_excuses_only_what_the_earlier_evidence_shows(night, before, regressions):
    deploy("orders", before)
    Path("auditor.yaml").write_text(SETTINGS.replace(f"[{CONTROL}]", f"[digests.*], ignore: [{CONTROL}]"))
    night(starts=True)
    configure()
    deploy("orders", ":1.4.1")
    assert list_regressions(night()) == regressions


@pytest.mark.parametrize(("version", "code"), [(TAG, 1), (DIGEST, 3)], ids=["problem", "no problem"])
def test_job_fails_without_a_starting_point_until_a_person_creates_one(night, tmp_path, version, code):
    deploy("pay", version)
    assert [night().exit_code, (report := night()).exit_code] == [code, code]
    assert "run the audit once with `--starting-point`" in screen(report)
    assert [night(starts=True).exit_code, night().exit_code] == [0, 0]
    assert run(["report", "1", "--store", str(tmp_path / "store")]) != 2


def test_job_cannot_keep_the_option(night, monkeypatch):
    night(starts=True)
    with pytest.raises(UsageError, match="run 1 is already the starting point"):
        night(starts=True)
    monkeypatch.setenv("CI_PIPELINE_SOURCE", "schedule")
    with pytest.raises(UsageError, match="a scheduled job cannot"):
        night(starts=True)


def test_option_needs_the_setting_and_a_saved_run(night):
    with pytest.raises(UsageError, match="not saved in a run store"):
        api.audit(starting_point=True)
    Path("auditor.yaml").write_text(SETTINGS.replace("fail_for: regressions\n", ""))
    with pytest.raises(UsageError, match="needs `fail_for: regressions`"):
        night(starts=True)


def test_new_file_is_a_regression_beside_an_unrelated_edit_of_the_images(night):
    Path(FILES["orders"]).unlink()
    night(starts=True)
    deploy("orders", TAG)
    Path("auditor.yaml").write_text(SETTINGS.replace("ghcr.io/my-org/*", "ghcr.io/my-org/*, quay.io/my-org/*"))
    report = night()
    assert (report.exit_code, list_regressions(report)) == (1, ["orders"])


def test_regression_returns_after_several_nights_with_a_narrower_scope(night):
    night(starts=True)
    deploy("orders", TAG)
    night()
    configure("pay")
    assert [night().exit_code, night().exit_code] == [0, 0]
    configure()
    assert night().exit_code == 1


def test_missing_clone_fixes_nothing_and_forgets_nothing(night, tmp_path):
    configure("pay, orders, mail")
    night(starts=True)
    deploy("orders", TAG)
    night()
    Path("apps").rename(tmp_path / "apps")
    assert [night().exit_code, (report := night()).exit_code] == [3, 3]
    assert "`my-org/apps` was not read" in screen(report)
    (tmp_path / "apps").rename("apps")
    assert list_regressions(night()) == ["orders"]
    bundle = str(tmp_path / "bundle.zip")
    assert (run(["export", "--store", str(tmp_path / "store"), "-o", bundle]), run(["verify", bundle])) == (0, 3)


def test_waiver_ends_the_regression_of_a_deleted_repository(night, tmp_path):
    configure("pay, orders, mail")
    night(starts=True)
    deploy("orders", TAG)
    night()
    Path("apps").rename(tmp_path / "apps")
    configure("mail")
    assert ((report := night()).exit_code, "add a waiver for this control" in screen(report)) == (3, True)
    configure("mail", WAIVER)
    assert night().exit_code == 0
    configure("mail")
    assert night().exit_code == 0


def test_renewed_waiver_for_something_else_ends_no_regression(night, tmp_path):
    waiver = f"{WAIVER}    items: [another image]\n"
    configure("pay, orders, mail", waiver)
    night(starts=True)
    deploy("orders", TAG)
    assert night().exit_code == 1
    Path("apps").rename(tmp_path / "apps")
    configure("mail", waiver.replace("2026-12-24", "2026-12-31"))
    assert night().exit_code == 3


def test_finding_stays_tolerated_while_its_file_is_invalid(night):
    night(starts=True)
    Path(FILES["pay"]).write_text(Path(FILES["pay"]).read_text() + "  : [\n")
    assert [night().exit_code, night().exit_code] == [3, 3]
    deploy("pay", TAG)
    assert night().exit_code == 0


def test_deleted_workload_ends_its_regression(night):
    night(starts=True)
    deploy("orders", TAG)
    night()
    Path(FILES["orders"]).unlink()
    configure("pay")
    report = night()
    assert (report.exit_code, list_regressions(report)) == (0, [])


def test_missing_clone_does_not_end_a_regression_in_another_repository(night, tmp_path):
    """Only the workload in `apps` shows that the job in `mail` builds an image for production."""
    settings = SETTINGS.replace(CONTROL, f"{CONTROL}, signatures.release_signs_digest")
    Path("auditor.yaml").write_text(settings.replace("orders]", "orders, mail]"))
    night(starts=True)
    workflow = Path("mail/.github/workflows/release.yml")
    workflow.parent.mkdir(parents=True)
    workflow.write_text(UNSIGNED_RELEASE)
    assert night().exit_code == 1
    Path("apps").rename(tmp_path / "apps")
    assert ((report := night()).exit_code, "`my-org/apps` was not read" in screen(report)) == (3, True)
