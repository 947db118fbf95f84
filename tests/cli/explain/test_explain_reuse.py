"""`auditor explain` uses the report of the last audit, but only while nothing has changed."""

import os
import re
import subprocess
import time
from pathlib import Path

import pytest

from auditor.api import recent
from auditor.api.recent import file_states
from tests.plugins import speedups
from tests.servers.github import compliant
from tests.servers.github.server import GitHub

REUSED = "Using the audit from less than a minute ago. To audit again, add --no-reuse."
CONFIG = """\
organization: my-org
scope: {production: {namespaces: [prod], images: ["ghcr.io/my-org/*"]}}
sources: {kubernetes: {manifests: [deploy/]}}
"""
POD = """\
apiVersion: v1
kind: Pod
metadata: {name: shop, namespace: prod}
spec: {containers: [{name: app, image: "ghcr.io/my-org/shop:v1"}]}
"""
OPTIONS = ("--offline", "--control", "digests.*")
ON_GITHUB = ("--as-of", "2026-11-24T14:30:00Z", "--control", "branches.*")


def git(*arguments):
    subprocess.run(
        ["git", "-c", "user.name=a", "-c", "user.email=a@example.com", *arguments], check=True, capture_output=True
    )


@pytest.fixture(autouse=True)
def reports(auditor, tmp_path, monkeypatch):
    """Change to a repository with one finding, turn the reuse on, and return the folder of the kept reports."""
    for name, function in speedups.REUSE_OF_REPORTS.items():
        monkeypatch.setattr(recent, name, function)
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
    (tmp_path / "shop/deploy").mkdir(parents=True)
    monkeypatch.chdir(tmp_path / "shop")
    Path("auditor.yaml").write_text(CONFIG)
    Path("deploy/pod.yaml").write_text(POD)
    git("init")
    git("commit", "--allow-empty", "-m", "first")
    return tmp_path / "cache/auditor" / recent.FOLDER


def is_reused(auditor, *options):
    return REUSED in auditor("explain", "1", *(options or OPTIONS)).err


@pytest.mark.parametrize("argument", ["1", "--edits", "digests", "deploy/pod.yaml:4"])
def test_the_answer_is_that_of_a_new_audit(auditor, argument):
    auditor("audit", *OPTIONS, "--format", "html=report.html")
    reused = auditor("explain", argument, *OPTIONS)
    new = auditor("explain", argument, *OPTIONS, "--no-reuse")
    assert (REUSED in reused.err, REUSED in new.err) == (True, False)
    assert (reused.code, reused.out) == (0, new.out)


def test_the_reasons_of_jobs_and_deliveries_are_kept(auditor):
    auditor("audit", "--demo", "--control", "duties.gate_quorum")
    reused = auditor("explain", "production", "--demo", "--control", "duties.gate_quorum")
    assert REUSED in reused.err
    assert reused.out == auditor("explain", "production", "--demo", "--no-reuse").out


def edit_with_the_same_size_and_time(_):
    before = Path("deploy/pod.yaml").stat()
    Path("deploy/pod.yaml").write_text(POD.replace("v1", "v2"))
    os.utime("deploy/pod.yaml", ns=(before.st_atime_ns, before.st_mtime_ns))


def wait_too_long(monkeypatch):
    later = time.time() + recent.MAX_AGE
    monkeypatch.setattr(time, "time", lambda: later)


CHANGES = {
    "edit": edit_with_the_same_size_and_time,
    "new file": lambda _: Path("deploy/other.yaml").write_text(POD),
    "deleted file": lambda _: Path("deploy/pod.yaml").unlink(),
    "configuration": lambda _: Path("auditor.yaml").write_text(CONFIG + "fail_on: low\n"),
    "commit": lambda _: git("commit", "--allow-empty", "-m", "second"),
    "token": lambda monkeypatch: monkeypatch.setenv("GITHUB_TOKEN", "other"),
    "version": lambda monkeypatch: monkeypatch.setattr(recent.conditions, "full_version", lambda: "9.0.0"),
    "age": wait_too_long,
}


@pytest.mark.parametrize("change", CHANGES)
def test_a_change_ends_the_reuse(auditor, monkeypatch, change):
    auditor("audit", *OPTIONS)
    assert is_reused(auditor)
    CHANGES[change](monkeypatch)
    assert not is_reused(auditor)


def test_other_options_audit_again(auditor):
    auditor("audit", *OPTIONS)
    assert not is_reused(auditor, *OPTIONS, "--as-of", "2026-11-24T14:30:00Z")
    assert not is_reused(auditor, "--offline", "--control", "rollouts.*")


@pytest.mark.parametrize("way", ["configuration", "link", "credentials"])
def test_files_outside_of_the_repository_count(auditor, tmp_path, monkeypatch, way):
    outside = tmp_path / "outside"
    outside.mkdir()
    (outside / "file").write_text("")
    if way == "configuration":
        Path("auditor.yaml").write_text(CONFIG + "policies: [../outside]\n")
        (outside / "names.rego").write_text("package names\n")
    elif way == "link":
        Path("linked").symlink_to(outside)
    else:
        monkeypatch.setenv("KUBECONFIG", str(outside / "file"))
    auditor("audit", *OPTIONS)
    assert is_reused(auditor)
    (outside / "file").write_text("changed")
    assert not is_reused(auditor)


def test_an_edit_during_the_audit_counts(auditor, monkeypatch):
    keep = recent.Keeper.keep

    def edit_and_keep(*arguments):
        Path("deploy/pod.yaml").write_text(POD + "# edited\n")
        keep(*arguments)

    monkeypatch.setattr(recent.Keeper, "keep", edit_and_keep)
    auditor("audit", *OPTIONS)
    assert not is_reused(auditor)


def test_a_run_store_in_the_folder_is_no_change(auditor):
    for _ in range(2):  # the first audit creates the folder
        auditor("audit", "--offline", "--store", "runs")
    assert is_reused(auditor, "--offline")


@pytest.fixture
def github(monkeypatch):
    monkeypatch.setenv("GITHUB_TOKEN", compliant.AUDITOR)
    with GitHub(compliant.world()) as server:
        source = f"{{api_url: '{server.url}', repositories: [my-org/shop]}}"
        Path("auditor.yaml").write_text(f"organization: my-org\nsources: {{github: {source}}}\n")
        yield server


def test_a_problem_needs_no_request_and_the_report_no_token(auditor, github, reports):
    auditor("audit", *ON_GITHUB)
    requests, (file,) = len(github.log), reports.iterdir()
    assert compliant.AUDITOR.encode() not in file.read_bytes()
    assert file.stat().st_mode & 0o077 == 0
    assert is_reused(auditor, *ON_GITHUB)
    assert len(github.log) == requests


@pytest.mark.parametrize("arguments", ["--settings", "shop", "digests", "branches.no_bypass shop"])
def test_settings_and_passes_are_read_again_from_a_server(auditor, github, arguments):
    auditor("audit", *ON_GITHUB)
    requests = len(github.log)
    assert REUSED not in auditor("explain", *arguments.split(), *ON_GITHUB).err
    assert len(github.log) > requests
    assert is_reused(auditor, *ON_GITHUB)  # the new audit is now the latest one


def test_marks_that_follow_from_files_alone_need_no_new_audit(auditor):
    auditor("audit", "--control", "digests.*")
    assert REUSED in auditor("explain", "digests", "--control", "digests.*").err


def test_an_audit_with_other_options_replaces_the_kept_report(auditor, reports):
    auditor("audit", *OPTIONS)
    auditor("audit", *OPTIONS, "--fail-on", "low")
    assert len(list(reports.iterdir())) == 1
    assert not is_reused(auditor)


@pytest.mark.parametrize(
    ("module", "limit"), [(recent, "MAX_BYTES"), (file_states, "MAX_PATHS")], ids=["size", "files"]
)
def test_a_large_audit_is_not_kept(auditor, monkeypatch, module, limit):
    monkeypatch.setattr(module, limit, 10)
    assert auditor("audit", *OPTIONS).code == 1
    assert not is_reused(auditor)


def test_an_unusable_cache_does_not_fail_the_audit(auditor, tmp_path):
    (tmp_path / "cache").write_text("a file instead of a folder")
    assert auditor("audit", *OPTIONS).code == 1
    assert not is_reused(auditor)


def test_a_problem_fits_one_screen_and_verbose_has_the_rest(auditor):
    for number in range(30):
        Path(f"deploy/{number}.yaml").write_text(POD.replace("name: shop", f"name: shop{number}"))
    auditor("audit", *OPTIONS)
    short, whole = (auditor("explain", "1", *OPTIONS, *more).out for more in ((), ("-v",)))
    assert len(short.splitlines()) <= 33 < len(whole.splitlines())
    files = [set(re.findall(r"deploy/\w+\.yaml", each)) for each in (short, whole)]
    assert len(files[1]) == 31
    assert f" and {len(files[1] - files[0])} more\n" in short
    assert "auditor waive" in short
