"""Comparisons in every format. Regressions come first, other results are counted, and untrusted names are escaped."""

import csv as table
import importlib
import io
import re
from xml.etree import ElementTree as ET

import pytest
from rich.console import Console

from auditor.compare import Sides, compare
from auditor.errors import NothingToUpload
from auditor.model.comparison import Edit, FactChange
from auditor.model.report import Reason
from auditor.reports import csv, formats, github, html, junit, markdown, sarif, sarif_github, text
from auditor.reports import json as report_json
from tests.reports import compared, minimal, schema

ALL = minimal.changed(compared.report(), comparison=minimal.changed(compared.report().comparison, whole=True))


def test_annotation_on_the_edited_line() -> None:
    """Results with the same cause share one annotation. Unchanged findings have none."""
    lines = github.render(compared.report()).splitlines()
    assert [line.partition("::")[2].split("::")[0] for line in lines] == [
        "error file=.gocdnext/prod.yaml,line=14,title=duties.gate_quorum",
        "warning file=auditor.yaml,line=11,col=5,title=digests.deploy_by_digest",
    ]
    assert "::What duties.gate_quorum prevents can happen.%0Aone person is enough%0A" in lines[0]
    assert "%0AResources: my-org/app#prod/a, my-org/app#prod/b%0A" in lines[0]
    assert "%0ACause: gate my-org/app#prod/approve changed (required: from 3 to 1)%0A" in lines[0]
    assert "::New unknown result: What digests.deploy_by_digest says holds." in lines[1]


@pytest.mark.parametrize(("count", "commands"), [(10, 10), (11, 10), (60, 10)])
def test_tenth_annotation_lists_the_others(count: int, commands: int) -> None:
    """GitHub shows ten annotations of each type."""
    lines = github.render(compared.many(count)).splitlines()
    assert len(lines) == commands
    assert ("more lines with regressions" in lines[-1]) == (count > 10)
    if count > 10:
        assert f"{count - 9} more lines" in lines[-1]


def test_no_annotation_without_regressions() -> None:
    report = minimal.full()
    comparison = minimal.changed(compared.report().comparison, differences=[], exit_code=0)
    assert github.render(minimal.changed(report, comparison=comparison)) == ""
    assert markdown.render(minimal.changed(report, comparison=comparison)).startswith("## auditor: ✅ No differences")


def test_all_results_can_be_included() -> None:
    """With `--all`, unchanged findings are included, and regressions are not repeated."""
    assert github.render(ALL).count("title=duties.gate_quorum") == 1
    assert "digests.plugins_pinned" in github.render(ALL)
    for module in (markdown, text):
        assert "#old" in module.render(ALL)
        assert "#old" not in module.render(compared.report())


def test_markdown_has_location_cause_and_fix() -> None:
    page = markdown.render(compared.report())
    assert page.startswith("## auditor: ❌ 2 new findings, 1 new unknown result")
    assert "- `.gocdnext/prod.yaml:14`: one person is enough\n" in page
    assert "**Critical: What duties.gate\\_quorum prevents can happen** `duties.gate_quorum` (new finding)" in page
    assert "Cause: gate `my-org/app#prod/approve` changed (required: from `3` to `1`)" in page
    assert "How to fix it: Do what duties.gate\\_quorum says." in page
    assert "- Fixed finding: `digests.deploy_by_digest` `my-org/app#prod/c`" in page


def _with_differences(**changes):
    report = compared.report()
    differences = [minimal.changed(one, **changes) for one in report.comparison.differences]
    return minimal.changed(report, comparison=minimal.changed(report.comparison, differences=differences))


def test_markdown_has_no_internal_names_of_evidence() -> None:
    facts = [
        FactChange(kind="job", id="my-org/app#prod/a", field="gates", before='["approve"]', after="[]"),
        FactChange(kind="job", id="my-org/app#prod/a", field="approved", before="null", after="false"),
    ]
    lines = markdown.render(_with_differences(facts=facts)).splitlines()
    assert {line.partition("- Cause: ")[2] for line in lines if "- Cause:" in line} == {
        'job `my-org/app#prod/a` changed (gates: from `["approve"]` to `[]`)',
        "job `my-org/app#prod/a` changed (approved)",
    }


@pytest.mark.parametrize("module", [markdown, html])
def test_the_edited_line_replaces_the_changed_evidence(module) -> None:
    edit = Edit(start=14, added=1, removed=1)
    assert "from 3 to 1" in module.render(compared.report()).replace("`", "")
    assert "from 3 to 1" not in module.render(_with_differences(edit=edit)).replace("`", "")


@pytest.mark.parametrize(("of_change", "code"), [(True, 3), (False, 0)])
def test_html_shows_the_exit_code_of_the_command(of_change: bool, code: int) -> None:
    """For a new unknown result, `auditor check` exits with 3, and `auditor diff` with 0."""
    report = compared.report()
    comparison = minimal.changed(report.comparison, exit_code=3, of_change=of_change)
    assert f"<dt>Exit code</dt><dd>{code}: " in html.render(minimal.changed(report, comparison=comparison))


def test_text_contains_the_edited_line() -> None:
    assert "Changed line: .gocdnext/prod.yaml:14\n" in text.render(compared.report())


def test_failed_results_show_the_risk() -> None:
    page = text.render(compared.report())
    assert "✕ CRITICAL  duties.gate_quorum   new finding\n  What duties.gate_quorum prevents can happen\n" in page


def test_unknown_results_with_the_same_reason_are_grouped() -> None:
    """One unreadable file affects many controls, and one fix resolves them."""
    controls = ["digests.deploy_by_digest", "digests.plugins_pinned", "duties.gate_quorum"]
    unknown = [minimal.result(name, "unknown", "my-org/app", reasons=[Reason(text="Not YAML.")]) for name in controls]
    before = minimal.make([minimal.result(name, "pass", "my-org/app") for name in controls])
    new = minimal.make(unknown)
    report = minimal.changed(new, comparison=compare(Sides(before, new, "main")))
    console = Console(file=io.StringIO(), width=100)
    text.show(report, console)
    assert ">3 new unknown results of 3 controls</a>" in html.render(report)
    for page in (console.file.getvalue(), markdown.render(report).partition("<details>")[2]):
        assert "3 new unknown results of 3 controls" in page
        assert (page.count("Not YAML."), [name in page for name in controls]) == (1, [True] * 3)
    assert text.render(report).count("Not YAML.") == 3


def test_junit_fails_only_for_regressions() -> None:
    """Each run has the same test cases. Unchanged findings are skipped."""
    root = ET.fromstring(junit.render(compared.report()))
    assert (root.get("failures"), root.get("errors")) == ("2", "1")
    assert "unchanged: What digests.plugins_pinned prevents can happen. by tag." in junit.render(compared.report())
    assert ET.fromstring(junit.render(ALL)).get("failures") == "3"


def test_csv_has_a_row_for_each_difference() -> None:
    """The row contains the type of change. Unchanged results follow if they were requested."""
    rows = list(table.DictReader(io.StringIO(csv.render(compared.report()))))
    assert {(row["subject"].partition("#")[2], row["change"]) for row in rows} == {
        ("prod/a", "newly failing"), ("prod/b", "newly failing"), ("prod/d", "newly unknown"), ("prod/c", "fixed"), ("gone", "gone"),
    }  # fmt: skip
    assert rows[0]["why"] == "gate my-org/app#prod/approve changed (required: from 3 to 1)"
    assert len(list(table.DictReader(io.StringIO(csv.render(ALL))))) == len(rows) + 2


def test_sarif_has_the_baseline_state() -> None:
    """See SARIF 2.1.0, 3.27.24. Removed results have the state `absent`."""
    results = schema.validate(sarif.render(compared.report()))["runs"][0]["results"]
    assert {result["properties"]["subject"].partition("#")[2]: result["baselineState"] for result in results} == {
        "prod/a": "new", "prod/b": "new", "prod/c": "updated", "prod/d": "new", "prod/added": "new", "old": "unchanged", "gone": "absent",
    }  # fmt: skip


def test_removed_results_are_no_failures() -> None:
    """Some programs, such as DefectDojo, read only the kind and the level."""
    results = schema.validate(sarif.render(compared.report()))["runs"][0]["results"]
    assert [(result["kind"], result["level"]) for result in results if result["baselineState"] == "absent"] == [
        ("informational", "none")
    ]


def test_code_scanning_gets_all_results() -> None:
    """It compares alerts itself, and would close those that an upload does not contain."""
    report = compared.report()
    assert sarif_github.render(report) == sarif_github.render(minimal.changed(report, comparison=None))


def test_html_shows_regressions_at_the_top_and_in_rows() -> None:
    page = html.render(compared.report())
    assert "Changes in <b><bdi>my-org</bdi></b>" in page
    assert page.index("Cause:</span> <code>gate my-org/app#prod/approve changed (required") < page.index(
        '<h2 class="answer"'
    )
    assert page.count('<span class="chg bad">new</span>') == 2


def test_comparison_can_be_rendered_from_json() -> None:
    """`auditor report` gives the same output."""
    report = compared.report()
    assert report_json.decode(report_json.render(report).encode()).comparison == report.comparison


@pytest.mark.parametrize("name", [name for name in formats() if name != "xlsx"])  # every cell of that is text
def test_untrusted_names_are_escaped(name: str) -> None:
    """No name ends its line, begins a command, mentions anyone or becomes markup."""
    module = importlib.import_module(f"auditor.reports.{name.replace('-', '_')}")
    try:
        output = module.render(compared.hostile())
    except NothingToUpload:
        return
    commands = [line for line in output.splitlines() if line.lstrip().startswith("::")]
    if name == "github":
        assert len(commands) == len(output.splitlines()) == 2
        assert not any("pwned" in line.split("::")[1] and "%3A%3A" not in line.split("::")[1] for line in commands)
        return
    assert commands == []
    if name == "html":
        assert "<img" not in output
    if name == "markdown":
        bare = compared.outside_code(output)
        assert not re.search(r"@everyone|<img|(?<!\\)\]\(|https://evil", bare)
