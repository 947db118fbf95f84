"""Waivers and baselines with former resource names apply after `auditor upgrade`."""

import json

import pytest

from auditor.cli import run
from auditor.readers import git_example
from tests.helpers.upgrades import upgrade

HEAD = "from django.db import migrations, models\nclass Migration(migrations.Migration):\n    operations = ["
ID = '("id", models.AutoField(primary_key=True))'
FILES = {
    "depot/migrations/0001_initial.py": f'{HEAD}migrations.CreateModel("Parcel", [{ID}, ("label", models.TextField()), '
    '("crate", models.ForeignKey("depot.Crate", models.CASCADE))])]\n',
    "depot/migrations/0002_drop.py": f'{HEAD}migrations.RemoveField("parcel", "label"), migrations.RemoveField("parcel", "crate")]\n',
    "releases.yaml": "v1: [depot/migrations/0001_initial.py]\n",
}
FORMER = "/depot/migrations/0002_drop.py#drop parcel."
CONTROL = "migrations.expand_contract"
DATES = "expires: 2027-01-31, reason: replaced, requested_by: bo, approved_by: dana"


@pytest.fixture
def statuses(tmp_path, monkeypatch):
    """`statuses(files)` returns the status of each removed column, and whether it is an existing finding."""

    folder = tmp_path / "pay"

    def audit(files):
        for path, text in (FILES | files).items():
            (folder / path).parent.mkdir(parents=True, exist_ok=True)
            (folder / path).write_text(text)
        git_example.create_histories(folder)
        monkeypatch.chdir(folder)
        upgrade(offline=True, as_of="2026-11-24T14:30:00Z")
        run(["audit", "--offline", "-q", "--as-of", "2026-11-24T14:30:00Z", "--format", "json=report.json"])
        report = json.loads((folder / "report.json").read_text())
        results = [result for result in report["results"] if "#drop" in result["subject"]]
        known = {entry["subject"] for entry in report.get("known", []) if entry["state"] == "known"}
        return {
            result["subject"].rpartition(".")[2]: "known" if result["subject"] in known else result["status"]
            for result in results
            if result["control"] == CONTROL
        }

    return audit


@pytest.mark.parametrize(
    ("covered", "expected"),
    [
        (f"subject: 'my-org{FORMER}label'", {"label": "waived", "crate_id": "fail"}),
        (f"subject: 'my-org{FORMER}crate'", {"label": "fail", "crate_id": "waived"}),
        ("subjects: ['*#drop parcel.*']", {"label": "waived", "crate_id": "waived"}),
        ("subjects: ['*#drop letter.*']", {"label": "fail", "crate_id": "fail"}),
        ("subjects: ['*#drop depot_parcel.*']", {"label": "waived", "crate_id": "waived"}),
    ],
)
def test_waiver_with_former_name(statuses, covered, expected):
    """`parcel.label` is the former name of the column `depot_parcel.label` of a Django model."""
    text = f"organization: my-org\nsources: {{repository: {{path: .}}}}\nwaivers:\n  - {{control: {CONTROL}, {covered}, {DATES}}}\n"
    assert statuses({"auditor.yaml": text}) == expected


def test_baseline_with_former_name(statuses):
    entry = f"known:\n  - {{control: {CONTROL}, subject: '.{FORMER}label', since: 2026-11-01, findings: [x]}}\n"
    assert statuses({"auditor-baseline.yaml": entry}) == {"label": "known", "crate_id": "fail"}
