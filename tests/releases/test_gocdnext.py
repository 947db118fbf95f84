"""The file of an administrator and the recorded responses of a gocdnext server stay usable."""

import json
import shutil
from pathlib import Path

import pytest

from tests.cli.conftest import auditor  # noqa: F401 (a fixture)
from tests.releases import gocdnext
from tests.releases.documents import STORED, list_values

# ruff: noqa: F811


@pytest.mark.parametrize("release", sorted(path.parent.name for path in STORED.glob(f"*/{gocdnext.ARCHIVE}")))
def test_a_stored_admin_file_and_recorded_responses_give_the_same_deployments(auditor, release):
    shutil.unpack_archive(STORED / release / gocdnext.ARCHIVE)
    stored = json.loads(Path("evidence.json").read_bytes())
    outcome = auditor("collect", "--source", "gocdnext", "--replay", "answers", "--as-of", gocdnext.AS_OF)
    again = json.loads(outcome.out)
    [deployment] = again["deployment"].values()
    assert [approval["by"] for approval in deployment["approvals"]] == ["carol@my-org.example", "erin@my-org.example"]
    assert list_values(stored["deployment"]) - list_values(again["deployment"]) == set()
    assert len(again["gaps"]) <= len(stored["gaps"])
