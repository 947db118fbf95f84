"""Assessments of small stores: populations, findings and unknown results."""

import csv
import io
import shutil
from html.parser import HTMLParser

import msgspec
import openpyxl
import pytest

from auditor.evidence.upgrade import upgrade
from auditor.model.configuration import Production, Scope
from auditor.model.evidence import Assumed
from auditor.runs.assessment import assessing, files, page, tables, wording
from auditor.runs.assessment.assessing import Options
from tests.reports import hostile, minimal
from tests.runs.assessment.quorum import SOC2, assess, assess_quorum
from tests.runs.history.keeping import QUORUM, HistoryStore, gate


@pytest.fixture
def kept(tmp_path):
    return HistoryStore(tmp_path / "store")


def outcomes_by_name(test):
    return {item.subject.rpartition("/")[2]: item.outcome for item in test.items}


def test_finding_in_several_runs_is_listed_once(kept):
    """It contains the runs before and after it, and the number of runs without a waiver."""
    for day, status in (("02", "pass"), ("03", "fail"), ("04", "fail"), ("05", "waived"), ("06", "pass")):
        kept.run(day, gate(status, **({"waiver": 0} if status == "waived" else {})), gate("pass", "my-org/app#prod/b"))
    test = assess_quorum(kept)
    [deviation] = test.deviations
    assert (deviation.earlier.run, deviation.first.run, deviation.last.run, deviation.later.run, deviation.end) == (
        1,
        2,
        4,
        5,
        "in order",
    )
    assert (deviation.unwaived, [waiver.approved_by for waiver in deviation.waivers]) == (2, ["robin"])
    assert outcomes_by_name(test) == {"a": "deviated", "b": "conformed"}


def test_always_waived_finding_is_waived(kept):
    kept.run("02", gate("waived", waiver=0, findings=[minimal.finding()]))
    assert outcomes_by_name(assess_quorum(kept)) == {"a": "waived"}
    assert wording.result(assess(kept).controls[QUORUM]) == "waived"


def test_finding_does_not_end_with_unknown_result(kept):
    """Neither an unknown nor a missing result is a fix."""
    for day, some in (("02", [gate("fail")]), ("03", [gate("unknown")]), ("04", [gate("fail")]), ("05", [])):
        kept.run(day, *some, gate("pass", "my-org/app#prod/b"))
    [deviation] = assess_quorum(kept).deviations
    assert (deviation.first.run, deviation.last.run, deviation.end) == (1, 3, "not there")
    [deviation] = assess_quorum(kept, "2026-11-02..2026-11-03").deviations
    assert deviation.end == "not determined"


def test_unknown_results_never_pass(kept):
    kept.run("02", gate("pass"), gate("unknown", "my-org/app#prod/b"))
    kept.run("03", gate("unknown"), gate("unknown", "my-org/app#prod/b"))
    test = assess_quorum(kept)
    assert outcomes_by_name(test) == {"a": "partly determined", "b": "not determined"}
    assert wording.result(assess(kept).controls[QUORUM]) == "not determined"


def test_unlisted_resources_are_no_items(kept):
    """The population of this run counts as incomplete, and resources that it lacks as partly unknown."""
    controls = minimal.CONTROLS | {QUORUM: minimal.control(QUORUM, "critical", reads={"population": ["gate"]})}
    gap = minimal.Gap(
        kind="gate", path="my-org/app/prod.yaml", reason="the file is not valid YAML", source="prod", code="test.unread"
    )
    lost = gate("unknown", "my-org/app/prod.yaml", reasons=[minimal.Reason(gap=0)])
    failing = gate("fail")
    kept.run("02", failing, controls=controls)
    kept.run("03", lost, controls=controls, gaps=[gap])
    test = assess_quorum(kept)
    assert outcomes_by_name(test) == {"a": "deviated"}
    [part] = test.undetermined
    assert (part.listed, part.why) == (False, ["my-org/app/prod.yaml could not be read: the file is not valid YAML"])
    assert "with the complete population in 1 of them" in wording.describe_completeness(
        assess(kept), assess(kept).controls[QUORUM]
    )


@pytest.mark.parametrize(
    "reason", ["requires sources.github", "sources.github would answer", "no source answers it: sources.github"]
)
def test_reason_for_missing_evaluation(kept, reason):
    """The reason is understandable without knowledge of `auditor`, also for reports of format 1."""
    stored = minimal.control(QUORUM, assessed=[], reason={"design": reason})
    report = minimal.make([], controls={QUORUM: stored})
    upgraded = upgrade(msgspec.json.decode(msgspec.json.encode(report)) | {"schema_version": "1"})
    asked = msgspec.convert(upgraded["controls"][QUORUM], type(stored))
    kept.run("02", controls=minimal.CONTROLS | {QUORUM: asked})
    result = assess(kept)
    assert wording.result(result.controls[QUORUM]) == "not tested"
    assert (
        wording.explain_not_evaluated(result.controls[QUORUM].tests[0]) == "it requires GitHub, which is not configured"
    )


def test_removed_control_keeps_its_evidence(kept):
    kept.run("02", gate("fail"))
    kept.run("03", controls={name: control for name, control in minimal.CONTROLS.items() if name != QUORUM})
    result = assess(kept).controls[QUORUM]
    assert wording.result(result) == "deviated"
    assert result.tests[0].why_not == "no run after 2026-11-02 evaluated it"


@pytest.mark.parametrize(
    ("period", "said"),
    [
        (
            "2026-10-01..2026-10-31",
            "There is no run in this period. The available runs are from 2026-11-02 to 2026-11-05",
        ),
        ("2026-10-30..2026-11-05", "There is no run before 2026-11-02"),
        ("2026-11-02..2026-11-09", "There is no run after 2026-11-05"),
        ("2026-11-02..2026-11-05", "There was no run on 2 days: 2026-11-03 to 2026-11-04"),
    ],
)
def test_missing_runs_are_listed_as_limits(kept, period, said):
    kept.run("02", gate("pass"), every=3600)
    kept.run("05", gate("pass"))
    first_page = page.render(assess(kept, period)).partition('id="summary"')[0]
    assert said in first_page


def test_pruned_runs_provide_no_evidence(kept, tmp_path):
    kept.run("02", gate("pass"))
    shutil.rmtree(tmp_path / "store/contents")
    result = assess(kept)
    assert (result.bare, result.controls) == ([1], {})
    assert "The evidence of 1 run was deleted." in page.render(result)


def test_excluded_repositories_are_listed(kept):
    left = Assumed(
        what="no audit of forks", value='["my-org/fork"]', line="", code="test.assumed", subject="no audit of forks"
    )
    scope = Scope(organization="my-org", production=Production(repositories=["my-org/app"]))
    kept.run("02", gate("pass"), assumed=[left], scope=scope)
    text = page.render(assess(kept))
    assert "No audit of forks: my-org/fork." in text
    assert "evaluated repositories: my-org/app" in text


def test_renamed_repository_is_one_item(kept):
    from auditor.runs.history import Names

    kept.run("02", gate("pass", "my-org/old#prod/a", container="my-org/old"), containers={"my-org/old": "repository"})
    kept.run("03", gate("pass"))
    [item] = assess(kept, names=Names({"my-org/old": "my-org/app"})).controls[QUORUM].tests[0].items
    assert (item.subject, item.formerly, item.first.run) == ("my-org/app#prod/a", ["my-org/old#prod/a"], 1)


def test_names_are_escaped(kept):
    """No name can add markup to the page or a formula to a table."""
    report = hostile.report()
    fields = ("organization", "sources", "gaps", "waivers", "containers", "other_namespaces", "unsupported")
    acting = [minimal.changed(result, page="javascript:alert(1)") for result in report.results]
    kept.run("02", *acting, **{name: getattr(report, name) for name in fields})
    made = files(kept.store, kept.store.runs(), Options(framework=SOC2))
    page_ = _Tags()
    page_.feed(made["index.html"].decode())
    assert not page_.seen & {"script", "img", "iframe", "b onclick"}
    assert all(link.startswith(("#", "csv/", "tables/", "https://")) for link in page_.links)
    cells = [
        cell
        for name, data in made.items()
        if name.endswith(".csv")
        for row in csv.reader(io.StringIO(data.decode()))
        for cell in row
    ]
    assert not [cell for cell in cells if cell.lstrip().startswith(("=", "+", "-", "@"))]


class _Tags(HTMLParser):
    """Collects the elements and links of a page."""

    def __init__(self):
        super().__init__()
        self.seen, self.links = set(), []

    def handle_starttag(self, tag, attrs):
        self.seen.add(tag)
        self.links += [value for name, value in attrs if name == "href"]
        assert not [name for name, _ in attrs if name.startswith("on")]


def test_files_are_reproducible(kept):
    kept.run("02", gate("fail"), gate("unknown", "my-org/app#prod/b"))
    runs = kept.store.runs()
    assert files(kept.store, runs, Options(framework=SOC2)) == files(kept.store, runs, Options(framework=SOC2))


def test_sheet_describes_its_population(kept):
    """Empty columns are omitted."""
    kept.run("02", gate("fail"), gate("pass", "my-org/app#prod/b"))
    book = openpyxl.load_workbook(
        io.BytesIO(files(kept.store, kept.store.runs(), Options(framework=SOC2))["evidence.xlsx"])
    )
    rows = [[cell for cell in row if cell is not None] for row in book[QUORUM].iter_rows(values_only=True)]
    assert rows[1] == ["Population: counted; evaluated in 1 run, with the complete population."]
    assert rows[4][:3] == ["Result", "Aspect", "Resource"]
    assert "Written by" not in rows[4]
    assert [row[:3] for row in rows[5:]] == [
        ["failed", "design", "my-org/app#prod/a"],
        ["passed", "design", "my-org/app#prod/b"],
    ]


def test_sheet_names_are_valid_in_excel():
    """They have at most 31 characters, and are unique regardless of case."""
    long = "team.a_name_that_is_much_longer_than_excel_takes"
    names = tables.sheet_names([long, f"{long}_too", long.upper(), "overview", "a/b:c"])
    assert len({name.lower() for name in names.values()}) == 5
    assert all(len(name) <= 31 and not set(name) & set("[]:*?/\\'") for name in names.values())
    assert "overview" not in {name.lower() for name in names.values()}


def test_framework_without_controls(kept):
    kept.run("02", gate("pass"))
    result = assessing.assess(kept.store, kept.store.runs(), assessing.Options(framework="cra-2024-2847"))
    assert (result.controls, result.others) == ({}, sorted(minimal.CONTROLS))
    assert "No evaluated control has evidence relevant to this framework" in page.render(result)
