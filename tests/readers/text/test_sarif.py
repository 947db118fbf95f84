"""Findings of other tools in SARIF files."""

import json
from pathlib import Path
from typing import Any

import pytest

from auditor.errors import EvidenceError
from auditor.model.report import ImportedFinding
from auditor.readers import sarif

ROOT = Path("/work/shop")
RULES = [
    {
        "id": "template-injection",
        "shortDescription": {"text": "Code injection"},
        "defaultConfiguration": {"level": "error"},
        "messageStrings": {"default": {"text": "`{0}` can contain code, see {{docs}}"}},
    }
]


def log(*results: Any, **run: Any) -> bytes:
    driver = {"name": "zizmor", "version": "1.30.0", "rules": RULES}
    return json.dumps({"version": "2.1.0", "runs": [{"tool": {"driver": driver}, "results": results} | run]}).encode()


def result(**fields: Any) -> dict[str, Any]:
    return {"ruleId": "template-injection", "message": {"text": "found"}} | fields


def at(uri: str, line: int = 0, **artifact: Any) -> dict[str, Any]:
    """Return the locations of a result."""
    region = {"region": {"startLine": line}} if line else {}
    return {"locations": [{"physicalLocation": {"artifactLocation": {"uri": uri} | artifact} | region}]}


def findings(*results: Any, **run: Any) -> list[ImportedFinding]:
    return sarif.parse(log(*results, **run), ROOT)[0].findings


def test_finding() -> None:
    """The level comes from the rule if the result has none. Paths are decoded."""
    expected = ImportedFinding(rule="template-injection", level="error", message="found", file="a b/ci.yml", line=14)
    assert findings(result(**at("a%20b/ci.yml", 14))) == [expected]


@pytest.mark.parametrize(
    ("message", "text"),
    [
        ({"id": "default", "arguments": ["github.head_ref"]}, "`github.head_ref` can contain code, see {docs}"),
        ({"text": "see [the step](1) and [docs](https://example.com/a)"}, "see the step and docs"),
        ({"text": "keep ${{ inputs.name }} and {0}"}, "keep ${{ inputs.name }} and {0}"),
        ({"text": ""}, "Code injection"),
        ({"text": "password: hunter2hunter2"}, "password: [redacted]"),
    ],
    ids=["arguments", "links", "expression", "rule", "secret"],
)
def test_messages(message: dict[str, Any], text: str) -> None:
    assert [finding.message for finding in findings(result(message=message))] == [text]


@pytest.mark.parametrize(
    ("location", "run", "file"),
    [
        (at("file:///work/shop/.github/workflows/ci.yml"), {}, ".github/workflows/ci.yml"),
        (at("./ci.yml"), {}, "ci.yml"),
        (
            at("ci.yml", uriBaseId="SRC"),
            {"originalUriBaseIds": {"SRC": {"uri": "services/pay/"}}},
            "services/pay/ci.yml",
        ),
        (at("ci.yml", uriBaseId="SRC"), {"originalUriBaseIds": {"SRC": {"uri": "file:///home/ci/"}}}, "ci.yml"),
        (at("", index=0), {"artifacts": [{"location": {"uri": "ci.yml"}}]}, "ci.yml"),
        (at("https://example.com/a?b#c"), {}, "https://example.com/a?b#c"),
        ({"locations": [{"logicalLocations": [{"name": "job"}]}]}, {}, ""),
    ],
    ids=["absolute", "current folder", "relative base", "absolute base", "artifact", "page", "logical"],
)
def test_locations(location: dict[str, Any], run: dict[str, Any], file: str) -> None:
    assert [finding.file for finding in findings(result(**location), **run)] == [file]


def test_only_current_findings_are_read() -> None:
    """Passed, fixed and suppressed results are no findings. A suppression that is not accepted has no effect."""
    assert not findings(
        result(kind="pass"), result(baselineState="absent"), result(suppressions=[{"kind": "inSource"}])
    )
    assert findings(result(suppressions=[{"kind": "external", "status": "underReview"}]))
    assert sarif.parse(log(results=None), ROOT)[0].findings == []


@pytest.mark.parametrize(
    ("data", "problem"),
    [
        (b"", "invalid JSON"),
        (b"on: push", "invalid JSON"),
        (b"\xff{}", "invalid JSON"),
        (b'{"x": ' + b"[" * 100_000, "invalid JSON"),
        (b"[]", "not a valid SARIF"),
        (b"{}", "`version` is missing"),
        (b'{"version": "1.0.0", "runs": {}}', "`version` is `1.0.0`"),
        (b'{"version": "2.1.0"}', "missing required field `runs`"),
        (log(result(level="critical")), "$.runs[0].results[0].level"),
        (log(result(locations=3)), "$.runs[0].results[0].locations"),
        (log(*[result()] * (sarif.MAX_FINDINGS + 1)), "25,001 findings, more than the limit of 25,000"),
    ],
    ids=range(11),
)
def test_invalid_files(data: bytes, problem: str) -> None:
    """The error contains the position and the next step."""
    with pytest.raises(EvidenceError) as error:
        sarif.parse(data, ROOT)
    assert problem in str(error.value)
    assert error.value.hint


def test_long_texts() -> None:
    """Long messages are cut off."""
    data = log(result(message={"text": "x" * 5_000}))
    assert len(sarif.parse(data, ROOT)[0].findings[0].message) == sarif.MAX_TEXT
