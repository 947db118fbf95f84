"""`auditor audit --import`: findings of other tools."""

import json

import pytest

from tests.reports import schema

WORKFLOW = "on: push\njobs: {test: {runs-on: ubuntu-latest, steps: [{run: make test}]}}\n"
MESSAGE = "expands ${{ github.head_ref }} in a script"


def write_log(path, tool, *lines):
    """Write a SARIF file with a finding for each line of a workflow."""
    results = [
        {
            "ruleId": "injection",
            "message": {"text": MESSAGE},
            "locations": [
                {
                    "physicalLocation": {
                        "artifactLocation": {"uri": ".github/workflows/ci.yml"},
                        "region": {"startLine": line},
                    }
                }
            ],
        }
        for line in lines
    ]
    path.write_text(
        json.dumps({"version": "2.1.0", "runs": [{"tool": {"driver": {"name": tool}}, "results": results}]})
    )
    return path


@pytest.fixture
def audit(auditor, tmp_path):
    """Return a function that audits a repository with a workflow."""
    (tmp_path / ".github/workflows").mkdir(parents=True)
    (tmp_path / ".github/workflows/ci.yml").write_text(WORKFLOW)
    return lambda *options: auditor("audit", "--offline", "--as-of", "2026-11-24T14:30:00Z", *options)


def test_findings_are_counted_separately(audit, tmp_path):
    """Results, counts and the exit code are the same as without the option."""
    logs = [write_log(tmp_path / "a.sarif", "zizmor", 1, 2), write_log(tmp_path / "b.sarif", "poutine", 2)]
    plain = audit("--format", "json")
    got = audit("--format", "json", "--import", logs[0], "--import", logs[1])
    report, expected = json.loads(got.out), json.loads(plain.out)
    imported = report.pop("imported")
    assert (report, got.code) == (expected, plain.code)
    assert [(run["tool"], len(run["findings"])) for run in imported] == [("zizmor", 2), ("poutine", 1)]


def test_every_report_for_people_contains_them(audit, tmp_path):
    """They have the tool, the rule, the file and the line. SARIF contains them as a separate run."""
    formats = {name: tmp_path / name for name in ("text", "markdown", "html", "sarif")}
    options = [option for name, file in formats.items() for option in ("--format", f"{name}={file}")]
    printed = audit("--import", write_log(tmp_path / "a.sarif", "zizmor", 2), "-v").out
    audit("--import", tmp_path / "a.sarif", *options)
    for page in (printed, *(formats[name].read_text() for name in ("text", "markdown", "html"))):
        assert all(part in page for part in ("zizmor", "injection", ".github/workflows/ci.yml:2"))
    own, other = schema.validate(formats["sarif"].read_text())["runs"]
    assert (own["tool"]["driver"]["name"], other["tool"]["driver"]["name"]) == ("auditor", "zizmor")
    assert other["results"][0]["message"]["text"] == MESSAGE


def test_run_store_contains_only_own_results(audit, auditor, tmp_path):
    """Stored runs can be evaluated again, which is not possible for the findings of other tools."""
    got = audit("--store", tmp_path / "runs", "--import", write_log(tmp_path / "a.sarif", "zizmor", 2))
    assert "· 1 imported ·" in got.out
    stored = auditor("report", "latest", "--store", tmp_path / "runs", "--format", "json")
    assert "imported" not in json.loads(stored.out)


def test_invalid_file_stops_the_audit(audit, tmp_path):
    """The message names the file."""
    (tmp_path / "a.sarif").write_text("{")
    got = audit("--import", tmp_path / "a.sarif")
    assert (got.code, got.out) == (2, "")
    assert f"--import {tmp_path / 'a.sarif'}: " in got.err
