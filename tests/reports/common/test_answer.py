"""The answer, the stages of a path, and one verdict and total in all formats."""

import io
import json
import re
import zipfile
from typing import Any

import pytest
from msgspec.structs import replace
from rich.console import Console

from auditor.api.rendering import render
from auditor.model.facts.services import PathStep
from auditor.model.report import Report
from auditor.reports import formats, text
from auditor.reports.common.answer import answer, state_number
from auditor.reports.common.stages import stages
from tests.reports import minimal, people

OUTSIDER = {"actor": "outsider", "outsider": "Anyone on GitHub", "entry": ""}


@pytest.mark.parametrize(
    ("services", "status", "headline"),
    [
        ([(1, 1, {})], "fail", "One person can change production"),
        ([(1, 1, {}), (1, 0, {}), (2, 2, {})], "fail", "One person can change production in 1 of 3 services"),
        ([(1, 1, {}), (1, 1, OUTSIDER)], "fail", "Anyone on GitHub can change production in 1 of 2 services"),
        (
            [(1, 2, {}), (1, 0, {})],
            "unknown",
            "It is unknown whether one person can change production in both services",
        ),
        ([(3, 3, {}), (2, 0, {})], "pass", "A change to production needs 2 people"),
    ],
)
def test_answer(services: list[tuple[int, int, dict[str, Any]]], status: str, headline: str) -> None:
    named = {f"my-org/{n}": people.service(least, most, **fields) for n, (least, most, fields) in enumerate(services)}
    found = answer(people.report(named))
    assert (found.status, found.headline) == (status, headline)
    assert found.emphasis in found.headline


@pytest.mark.parametrize(("basis", "is_named"), [("proven", True), ("declared", True), ("possible", False)])
def test_automatic_updates_are_an_exception(basis: Any, is_named: bool) -> None:
    updated = replace(people.service(2, 2), update_bots={"renovate[bot]": basis})
    report = people.report({"my-org/pay": updated, "my-org/site": people.service(2, 2)})
    exception = ", with 1 exception: renovate[bot] merges updates in 1 of 2 services" * is_named
    found = answer(report)
    assert (found.status == "pass", found.headline) == (
        not is_named,
        f"A change to production needs 2 people{exception}",
    )
    assert state_number(report).startswith(found.headline)
    assert ("2 people, except for the updates of renovate[bot]" in text.render(report)) == is_named


def step(kind: Any, *names: str) -> PathStep:
    return PathStep(type=kind, text="A step.", people=list(names), at=people.JOB)


@pytest.mark.parametrize(
    ("most", "fields", "labels"),
    [
        (1, {}, "admin BYPASSED deploy NONE"),
        (0, {"entry": "push"}, "writer unknown deploy unknown"),
        (0, {"entry": "push", "closed_by": ["duties.production_gated"]}, "writer unknown deploy NONE"),
        (1, OUTSIDER, "anyone NONE deploy NONE"),
        (1, {"entry": "review", "steps": [step("edit", "a"), step("review", "a")]}, "writer SELF deploy NONE"),
        (2, {"entry": "review", "steps": [step("edit", "a"), step("review", "b")]}, "writer 1 person deploy NONE"),
        (1, {"entry": "push", "approvals": 1, "steps": [step("edit", "a"), step("gate", "a")]}, "writer NONE deploy SELF"),
        (2, {"entry": "push", "approvals": 1, "steps": [step("edit", "a"), step("gate", "b")]}, "writer NONE deploy 1 person"),
        (1, {"type": "cluster", "entry": "", "steps": [step("apply", "a")]}, "user NONE no job NONE"),
    ],
)  # fmt: skip
def test_stages(most: int, fields: dict[str, Any], labels: str) -> None:
    service = people.service(1, most, **fields)
    assert " ".join(stage.label for stage in stages(service.paths[0], service)) == f"{labels} prod"


def pages(report: Report) -> dict[str, str]:
    """Return the report in each format, and as the terminal shows it."""
    found = {name: render(report, name) for name in formats() if name != "sarif-github"}
    with zipfile.ZipFile(io.BytesIO(found["xlsx"])) as book:
        found["xlsx"] = b"".join(book.read(name) for name in book.namelist() if "worksheets/sheet" in name)
    screen = io.StringIO()
    text.show(report, Console(file=screen, width=80))
    return {name: page.decode() for name, page in found.items()} | {"terminal": screen.getvalue()}


@pytest.mark.parametrize(("fail_on", "exit_code", "verdict"), [("high", 1, "failed"), ("critical", 0, "passed")])
def test_one_verdict_and_one_total(fail_on: str, exit_code: int, verdict: str) -> None:
    """One policy causes all findings. Formats for people show it once, and count each finding."""
    name = "signatures.admission_policy"
    results = [
        minimal.result(name, "fail", f"default/{namespace}", container=minimal.CLUSTER, findings=[minimal.finding()])
        for namespace in "abcdefg"
    ]
    controls = {name: minimal.control(name, reads={"population": ["admission_coverage"]})}
    found = pages(minimal.make(results, controls=controls, waivers=[], fail_on=fail_on, exit_code=exit_code))
    document = json.loads(found["json"])
    assert (document["summary"]["fail"], document["exit_code"]) == (7, exit_code)
    assert f"Problems: 1 · exit code {exit_code}" in found["terminal"]
    for form in ("text", "html", "markdown", "sarif", "junit", "github", "xlsx"):
        page = " ".join(re.sub(r"<[^>]*>" if form in ("html", "xlsx") else "`", " ", found[form]).split())
        assert re.search(
            rf"(?i)(?:^|auditor\W+(?:my-org: )?|[\"✕✓] ?|Verdict |::|[a-z] (?=[A-Z]+: )){verdict}\b", page
        ), form
        assert re.search(r"\b7 (?:failed|findings)|Failed 7\b", page), form
        assert ("The findings do not fail the run" in page) == (exit_code == 0), form


def test_readers_see_no_fact_types() -> None:
    """The type of a gap is only in formats for programs, which have the IDs of questions."""
    found = pages(minimal.full())
    assert minimal.GAPS[0].kind in found.pop("json")
    assert [form for form in ("terminal", "text", "html", "markdown") if minimal.GAPS[0].kind in found[form]] == []
