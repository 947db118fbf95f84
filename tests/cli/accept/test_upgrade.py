"""A team of 1.3.0 upgrades with one command."""

import json
import shutil
from pathlib import Path

import pytest

from tests.helpers.repositories import git
from tests.releases import confirmations
from tests.releases.documents import STORED

NIGHT = ("--replay", "answers", "--as-of", "2026-11-25T14:30:00Z")
OFFLINE = ("--offline", "--as-of", "2026-11-24T14:30:00Z")


def read_files(folder):
    return {path: path.read_bytes() for path in Path(folder).rglob("*") if path.is_file()}


@pytest.mark.slow
def test_the_next_night_has_the_same_exit_code_and_the_bundle_covers_both_releases(auditor, monkeypatch):
    shutil.unpack_archive(STORED / "1.3.0/adoption-project.zip")
    stored = read_files("store")
    assert "Review the changes" in auditor("upgrade", *NIGHT).out
    assert auditor("upgrade", *NIGHT).out.startswith("Nothing was changed.")
    assert read_files("store") == stored

    monkeypatch.setenv("AUDITOR_JOB_NAME", "nightly")
    assert auditor("audit", *NIGHT).code == json.loads(Path("report.json").read_bytes())["exit_code"]
    assert {path: data for path, data in stored.items() if "cache" not in path.parts}.items() <= read_files(
        "store"
    ).items()
    assert [json.loads(path.read_bytes())["format"] for path in sorted(Path("store/runs").iterdir())] == ["1", "3"]
    assert auditor("export").code == 0
    checks = json.loads(auditor("verify", "evidence.zip", "--format", "json").out)["checks"]
    assert [each["state"] for each in checks if each["what"] in {"judgement", "register", "pages"}] == ["proven"] * 3


@pytest.mark.slow
def test_a_converted_confirmation_keeps_its_layout_and_weakens_nothing(auditor, tmp_path):
    confirmations.unpack_cases(STORED / "1.3.0", tmp_path / "cases")
    shutil.copytree(next(tmp_path.glob("cases/job-disclosures/files/*")), tmp_path / "shop")
    file = tmp_path / "shop/auditor.yaml"
    file.write_bytes(file.read_bytes().replace(b"\n", b"  # kept\r\n"))
    before = file.read_bytes()
    git(file.parent, "init", "-b", "main")
    git(file.parent, "add", ".")
    git(file.parent, "commit", "-m", "Confirm")

    assert "`auditor upgrade`" in " ".join(auditor("audit", file.parent, *OFFLINE, "-v").out.split())
    assert auditor("upgrade", file.parent, *OFFLINE).out.startswith("Converted ")
    assert file.read_bytes() != before
    assert file.read_bytes().count(b"  # kept\r\n") == before.count(b"\n")
    assert "lapsed" not in auditor("audit", file.parent, *OFFLINE, "-v").out
    assert auditor("check", file.parent, "--base", "main", *OFFLINE).code == 0
