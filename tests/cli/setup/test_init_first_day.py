"""`auditor init` sets up a nightly audit that needs no owner, and asks for leavers."""

import json
import shutil
import zipfile
from pathlib import Path

import pytest
import yaml

from auditor import config
from tests import auditing
from tests.helpers.repositories import git

FILE, WORKFLOW = Path("auditor.yaml"), Path(".github/workflows/audit.yml")


@pytest.fixture(autouse=True)
def _shop(auditor, tmp_path):
    shutil.copytree(auditing.FIXTURES / "tutorial", tmp_path, dirs_exist_ok=True)
    git(tmp_path, "init", "-q", "-b", "main")
    git(tmp_path, "remote", "add", "origin", "https://github.com/acme/Shop.git")


@pytest.mark.parametrize(
    ("options", "fail_for"), [([], None), (["--github-check"], None), (["--github-workflow"], "regressions")]
)
def test_only_a_nightly_audit_fails_for_regressions(auditor, options, fail_for):
    """An audit without a run store fails for each problem in both cases."""
    assert auditor("init", "--offline", *options).code == 0
    assert yaml.safe_load(FILE.read_text()).get("fail_for") == fail_for
    assert (config.load(FILE).changes is not None) == bool(fail_for)
    assert auditor("audit", "--offline").code == 1


def test_existing_file_keeps_its_meaning(auditor):
    auditor("init", "--offline")
    before = FILE.read_text()
    assert "add `fail_for: regressions` to" in auditor("init", "--offline", "--github-workflow", "--force").err
    assert FILE.read_text() == before


@pytest.mark.parametrize(("options", "is_alone"), [([], True), (["--github", "acme/*"], False)])
def test_own_token_is_used_only_if_it_reads_everything(auditor, options, is_alone):
    printed = auditor("init", "--offline", "--github-workflow", *options).err
    job = yaml.safe_load(WORKFLOW.read_text())["jobs"]["audit"]
    [token] = [step["with"]["token"] for step in job["steps"] if step.get("id") == "auditor"]
    assert {"github.token" in token, "pull-requests" in job["permissions"]} == {is_alone}
    assert set(job["permissions"].values()) == {"read"}
    assert ("gh secret set AUDITOR_TOKEN" in printed, "Optional: " in printed) == (True, is_alone)
    assert printed.splitlines()[-1].split()[:2] == ["auditor", "verify"]


def test_key_and_evidence_are_written_outside_of_the_repository(auditor, monkeypatch):
    monkeypatch.chdir("k8s")
    assert "-out ../../key.pem" in auditor("init", "--offline", "--github-workflow").err


def test_the_next_steps_do_not_replace_a_signing_key(auditor, monkeypatch, tmp_path):
    clone = shutil.copytree(auditing.FIXTURES / "tutorial", tmp_path / "clone")
    git(clone, "init", "-q", "-b", "main")
    git(clone, "remote", "add", "origin", "https://github.com/acme/Shop.git")
    (tmp_path / "key.pem").touch()
    monkeypatch.chdir(clone)
    printed = auditor("init", "--offline", "--github-workflow").err
    assert ("openssl genpkey" in printed, "--sign-key ../key.pem" in printed) == (False, True)
    assert "-pubout -out ../key.pub" in printed


def test_check_installs_the_wheel_of_the_nightly_audit(auditor):
    wheel = "auditor-1.0-py3-none-any.whl"
    zipfile.ZipFile(wheel, "w").close()
    auditor("init", "--offline", "--github-workflow", "--wheel", wheel)
    assert auditor("init", "--github-check").code == 0
    assert f'pipx install "./.github/{wheel}"' in WORKFLOW.with_name("auditor.yml").read_text()


def test_leavers_are_written(auditor):
    auditor("init", "--offline", "--leaver", "@leo=2026-11-20,no=2026-01-02", "--leaver", "a@example.com=2026-03-04")
    found = {each.name: each.left_on for each in config.load(FILE).leavers.declared}
    assert found == {"leo": "2026-11-20", "no": "2026-01-02", "a@example.com": "2026-03-04"}


@pytest.mark.parametrize(
    "value",
    [
        "leo",
        "=2026-11-20",
        "leo=2026-02-30",
        "a=2026-01-01 b=2026-01-01",
        "a=2026-01-01,a=2026-01-02",
        "a\nb=2026-01-01",
    ],
)
def test_invalid_leaver_writes_nothing(auditor, value):
    assert (auditor("init", "--offline", "--leaver", value).code, FILE.exists()) == (2, False)


@pytest.mark.parametrize("has_leavers", [False, True])
def test_access_list_states_that_leavers_are_missing(auditor, has_leavers):
    report = json.loads(auditor("audit", "--demo", "--format", "json").out)
    report["scope"].pop("has_leavers", None)
    report["scope"] |= {"has_leavers": True} if has_leavers else {}
    Path("report.json").write_text(json.dumps(report))
    for name in ("text", "csv", "html"):
        got = auditor("access", "--report", "report.json", "--format", name)
        assert got.out, got.err
        assert ("There is no list of leavers." in got.out) != has_leavers
