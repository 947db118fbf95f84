"""Names with commands and markup in every format, read by the programs that people use for it."""

import csv as plain_csv
import importlib
import io
import json
import re
from html.parser import HTMLParser
from posixpath import normpath
from urllib.parse import unquote

import junitparser
import openpyxl
import pytest
from openpyxl.utils.escape import unescape

from auditor.reports import csv, formats, github, junit, markdown, ocsf, sarif, sarif_github, text, xlsx
from auditor.reports.common.words import encode_text, escape_controls, escape_line, escape_workflow_commands, one_line
from tests.reports import compared, hostile, schema

REPORT = hostile.report()
SUBJECTS = [result.subject for result in REPORT.results]
PATHS = [text for name, text in hostile.NAMES.items() if name != "link"]
"""An address is no file of the repository."""
FORMULA = ("=", "+", "-", "@", "＝", "＋", "－", "＠")
COMMAND = re.compile(r"##(vso|teamcity)?\[")
LINKED = re.compile(
    r"""@\w | \#\d | (?<!\w)G[HL]-\d | (?<!\w)[0-9a-f]{7,40}(?!\w) | [!$&%~]\d | [%~]\w | ://\w | (?<!\w)www\.""",
    re.VERBOSE | re.IGNORECASE,
)
"""What GitHub and GitLab make links of in the text of a page."""


def test_excel_names_are_text() -> None:
    """openpyxl finds no formula, link or number, and each subject is in its column."""
    book = openpyxl.load_workbook(io.BytesIO(xlsx.binary(REPORT)))
    head, *rows = book["Findings"].iter_rows()
    column = [cell.value for cell in head].index("Resource")
    assert {cell.data_type for row in rows for cell in row} == {"s"}
    assert not [cell for row in rows for cell in row if cell.hyperlink]
    assert {unescape(row[column].value) for row in rows} == set(map(escape_controls, SUBJECTS))


def test_csv_names_are_in_their_column() -> None:
    """Every cell is quoted and on one line. An apostrophe precedes formulas."""
    output = csv.render(REPORT)
    rows = list(plain_csv.DictReader(io.StringIO(output, newline=""), strict=True))
    assert sorted(row["subject"] for row in rows[:-1]) == sorted(map(csv.escape_formula, SUBJECTS))
    assert len(output.split("\r\n")) == output.count("\n") + 1 == len(rows) + 2
    assert all(line.startswith('"') and line.endswith('"') for line in output.split("\r\n")[:-1])


@pytest.mark.parametrize("separator", [",", ";", "\t"])
def test_csv_with_semicolons_has_no_formula(separator: str) -> None:
    """In many locales, spreadsheets split cells at semicolons."""
    for row in plain_csv.reader(io.StringIO(csv.render(REPORT), newline=""), delimiter=separator):
        assert not [cell for cell in row if cell.lstrip(" \"'\t\u00a0").startswith(FORMULA) and "'" not in cell[:4]]


def test_junit_has_every_name() -> None:
    """junitparser finds a test case for each result. The lines of a fix keep their indentation."""
    cases = [case for suite in junitparser.JUnitXml.fromstring(junit.render(REPORT).encode()) for case in suite]
    names = {escape_workflow_commands(escape_line(f"{result.subject} ({result.aspect})")) for result in REPORT.results}
    assert names <= {case.name for case in cases}
    failed = next(case for case in cases if case.name == "my-org/app#prod/deploy (design)" and case.is_failure)
    assert "\nHow to fix it: Do it: my-org/app#prod/deploy\n\n    my-org/app#prod/deploy\n" in failed.result[0].text


class Page(HTMLParser):
    """The tags of a page, its code spans, and all other text."""

    def __init__(self, page: str) -> None:
        super().__init__()
        self.tags: set[str] = set()
        self.code: list[str] = []
        self.text: list[str] = []
        self._inside = 0
        cmark = pytest.importorskip("cmarkgfm.cmark")
        self.feed(cmark.github_flavored_markdown_to_html(page, cmark.Options.CMARK_OPT_UNSAFE))

    def handle_starttag(self, tag: str, attrs: object) -> None:
        self.tags.add(tag)
        self._inside += tag == "code"
        self.code += [""] * (tag == "code")

    def handle_endtag(self, tag: str) -> None:
        self._inside -= tag == "code"

    def handle_data(self, data: str) -> None:
        if self._inside:
            self.code[-1] += data
        else:
            self.text.append(data)


@pytest.mark.parametrize("compares", [False, True])
@pytest.mark.parametrize("name", hostile.NAMES)
def test_markdown_escapes_names(name: str, compares: bool) -> None:
    """In GitHub's renderer, each subject is code. Names create no tags, links, mentions or commands."""
    report = compared.hostile(hostile.NAMES[name]) if compares else hostile.report(name)
    source = markdown.render(report)
    page = Page(source)
    ours = {
        "br",
        "h2",
        "h3",
        "p",
        "ul",
        "ol",
        "li",
        "code",
        "pre",
        "table",
        "thead",
        "tbody",
        "tr",
        "th",
        "td",
        "strong",
        "details",
        "summary",
    }
    assert page.tags <= ours
    assert one_line(hostile.NAMES[name]) in page.code
    assert [match[0] for part in page.text for match in LINKED.finditer(part)] == []
    assert not [line for line in source.splitlines() if line.lstrip().startswith(("::", "/"))]


def test_sarif_has_complete_names() -> None:
    """The file is valid, and no subject or message is shortened."""
    results = schema.validate(sarif.render(REPORT))["runs"][0]["results"]
    assert sorted(result["properties"]["subject"] for result in results) == sorted(map(escape_controls, SUBJECTS))
    failed = {result["properties"]["subject"]: result for result in results if result["ruleId"] == hostile.CONTROL}
    long = hostile.NAMES["long"]
    assert failed[long]["message"]["text"].startswith(f"{hostile.RISK} ({long}). {long}. Also: also {long} (")
    assert failed[long]["locations"][0]["physicalLocation"]["artifactLocation"]["uri"] == long
    for uri in PATHS:
        path = failed[escape_controls(uri)]["locations"][0]["physicalLocation"]["artifactLocation"]["uri"]
        assert unquote(path) == encode_text(normpath(uri.replace("\\", "/"))).decode("utf-8", "replace")


def test_code_scanning_accepts_every_name() -> None:
    """The file is valid and passes the preflight check."""
    assert len(schema.validate(sarif_github.render(REPORT))["runs"][0]["results"]) == 2 * len(hostile.NAMES)


def test_ocsf_has_every_name() -> None:
    """Each event is on one line, with the subject in `resources`."""
    events = [json.loads(line) for line in ocsf.render(REPORT).split("\n")[:-1]]
    assert sorted(event["resources"][0]["uid"] for event in events) == sorted(map(escape_line, SUBJECTS))


def test_annotation_has_file_and_message() -> None:
    """The runner decodes the original path and subject."""
    for name, hostile_text in hostile.NAMES.items():
        line = github.render(hostile.report(name)).split("\n")[0]
        kind, properties, message = re.fullmatch(r"::(\w+) (.*?)::(.*)", line).groups()
        properties_by_name = dict(pair.split("=", 1) for pair in properties.split(","))
        assert kind == "error"
        assert hostile_text not in PATHS or unquote(properties_by_name["file"]) == escape_line(
            normpath(hostile_text.replace("\\", "/"))
        )
        title, finding, *_ = unquote(message).split("\n")
        assert title.startswith(f"Problem 1: {hostile.RISK}")
        assert finding.startswith(f"Resource {one_line(hostile_text)}"[:900])


def test_text_has_every_name() -> None:
    """Names are complete, even if they are wrapped."""
    page = "".join(text.render(REPORT).split())
    assert [name for name, text in hostile.NAMES.items() if "".join(one_line(text).split()) not in page] == []


@pytest.mark.parametrize("name", [name for name in formats() if name not in {"html", "xlsx"}])
def test_no_commands_in_ci_logs(name: str) -> None:
    """No line is a command for GitHub, Azure Pipelines or TeamCity, except for our annotations."""
    render = importlib.import_module(f"auditor.reports.{name.replace('-', '_')}").render
    for report in (REPORT, compared.hostile(hostile.NAMES["commands"])):
        output = render(report)
        assert not COMMAND.search(output)
        assert name == "github" or not re.search(r"(?m)^\s*::", output)
