"""Checking policies of users parses only the built-in modules that they use."""

import pytest

from auditor.policy.engine.embedded import EmbeddedEngine
from auditor.policy.lint import lint

KNOWN = {
    "policies/lib/jobs.rego": "package lib.jobs\n\nnames := {1}\n\ndouble(x) := x + x\n",
    "policies/lib/gates.rego": "package lib.gates\n\nnames := {2}\n",
    "policies/controls/duties/quorum.rego": "package controls.duties.quorum\n\nsubjects := {3}\n",
}


@pytest.mark.parametrize(
    ("package", "code", "needed", "codes"),
    [
        ("team.own", "x := 1", [], []),
        ("team.own", "x := data.lib.jobs.names", ["jobs"], []),
        ("team.own", "x := data.lib.jobs.double(1)", ["jobs"], []),
        ("team.own", "x := data.lib.jobs.missing", ["jobs"], ["S13"]),
        ("team.own", "x := data.lib.missing.names", [], ["S13"]),
        ("team.own", "x := data.lib[input.as_of]", ["jobs", "gates"], ["S13"]),
        ("team.own", "import data.lib.gates.names", ["gates"], ["S13"]),
        ("lib.gates", "x := names", ["gates"], ["S17"]),
        ("controls.duties.own", "subjects := {1}", [], ["S17", "control", "control"]),
    ],
)
def test_only_used_modules_are_parsed(monkeypatch, package, code, needed, codes):
    """The findings are the same as with all modules parsed."""
    path = f"mine/{package.replace('.', '/')}.rego"
    modules = {**KNOWN, path: f"package {package}\n\n{code}\n"}
    expected = [str(finding) for finding in lint(modules, ours=KNOWN) if finding.path == path]
    parsed, syntax = [], EmbeddedEngine.syntax
    monkeypatch.setattr(EmbeddedEngine, "syntax", lambda engine, given: parsed.extend(given) or syntax(engine, given))
    findings = lint(modules, ours=KNOWN, known=KNOWN)
    assert parsed == [path, *(f"policies/lib/{name}.rego" for name in needed)]
    assert [str(finding) for finding in findings] == expected
    assert [finding.code for finding in findings] == codes
