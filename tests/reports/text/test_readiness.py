"""The table of services in a terminal, and its rows and columns in `auditor explain`."""

import io
import re

import pytest
from rich.cells import cell_len
from rich.console import Console

from auditor.cli import run
from auditor.cli.explain.release_guide import read_guide
from auditor.model.readiness import Readiness, ReadinessCell, ReadinessRow, worst_mark
from auditor.reports import json, text
from auditor.reports.common.problems import list_problems
from auditor.reports.common.readiness import COLUMNS, describe_cell
from auditor.reports.text.prerequisite_guides import GUIDES
from tests.reports import people, sample
from tests.reports.minimal import changed
from tests.reports.text.screens import flat, screen

PASSED = ReadinessCell(mark="pass", reason="It passed.", proven_by=["files"])
FAILED = ReadinessCell(mark="fail", reason="A tag can move.")
UNREAD = ReadinessCell(mark="unknown", reason="No policy was read.", next_step="Add the cluster.")


def row(name, kind="service", **cells):
    mark = "pass" if kind == "service" else "not_applicable"
    prerequisites = dict.fromkeys(COLUMNS, PASSED) | cells
    return ReadinessRow(name=name, kind=kind, ready=not cells, people=mark, prerequisites=prerequisites)


def report_of(*rows, base=None):
    base = base or people.report({each.name: people.service(2, 2) for each in rows if each.kind == "service"})
    overall = {family: worst_mark(each.prerequisites[family].mark for each in rows) for family in COLUMNS}
    return changed(base, readiness=Readiness(rows=list(rows), services=list(rows), overall=overall))


def two():
    return report_of(row("my-org/pay", signatures=UNREAD, digests=FAILED), row("my-org/orders"))


@pytest.fixture
def explain(tmp_path, monkeypatch, capfd):
    monkeypatch.chdir(tmp_path)

    def command(report, *arguments):
        (tmp_path / "r.json").write_text(json.render(report))
        assert run(["explain", *arguments, "--report", "r.json"]) == 0
        return flat(capfd.readouterr().out).replace(" --report r.json", "")

    return command


@pytest.mark.parametrize("render", [screen, text.render])
def test_the_table_shows_who_is_ready_and_what_the_others_lack(render):
    assert (
        "Services: 1 of 2 ready in my-org\n"
        "          2 people  signatures  digests  migrations  rollouts  SBOM\n"
        "  pay        ✓          ?          ✕         ✓          ✓       ✓\n"
        "  orders     ✓          ✓          ✓         ✓          ✓       ✓\n"
        "  ✓ met (2 assumptions)  ✕ not met  ! partly met  ? unknown  – does not apply\n"
    ) in render(two())


def test_equal_rows_merge_and_the_complete_report_lists_all():
    lacks = [*({family: FAILED} for family in COLUMNS), {}]
    report = report_of(*(row(f"a/s{n}", **lacks[n // 5]) for n in range(30)))
    assert re.findall(r"s\d+ \+\d alike|and \d+ more", screen(report)) == [
        *(f"s{n} +4 alike" for n in (0, 5, 10, 15)),
        "and 10 more",
    ]
    assert len(re.findall(r"\n  s\d+ +✓", screen(report, verbose=True))) == 30


@pytest.mark.parametrize("width", [40, 76, 77, 80])
@pytest.mark.parametrize("name", ["pay", "支払い", "payment-" * 5])
def test_each_mark_is_below_its_title(width, name):
    out = io.StringIO()
    text.show(report_of(*(row(f"a/{name}{n}", digests=FAILED) for n in range(12))), Console(file=out, width=width))
    lines = out.getvalue().splitlines()
    head, first = (next(line for line in lines if part in line) for part in (" mig", "✕"))
    assert cell_len(first.partition("✕")[0]) == head.index("dig") + (3 if "digests" in head else 1)
    assert (
        max(cell_len(line) for line in lines if not line.startswith(("Next:", "   a/"))) <= width
    )  # commands are not wrapped


def test_only_services_have_rows_and_what_is_not_evaluated_is_unknown():
    other = ReadinessCell(mark="not_evaluated", reason="Deployed by Vercel.")
    report = report_of(row("my-org/site", **dict.fromkeys(COLUMNS, other)), row("prod", "cluster", digests=FAILED))
    assert "SBOM site ✓ ? ? ? ? ? ✓ met" in flat(screen(report))
    assert "prod (cluster)" in screen(report, verbose=True)


def test_the_legend_counts_an_assumed_job_behind_a_mark():
    report = report_of(row("a/pay", digests=changed(PASSED, assumed=True)), row("a/orders"))
    assert "✓ met (3 assumptions)" in screen(report)


def test_if_all_is_ready_and_read_the_next_step_is_the_workflow():
    page = screen(report_of(row("my-org/orders")))
    assert page.endswith("Problems: none · exit code 0\n\nNot read: nothing\nNext: auditor init --github-workflow\n")


@pytest.mark.parametrize(("cell", "status"), [(UNREAD, "? unknown"), (PASSED, "✓ passed")])
def test_a_family_has_the_mark_of_the_table(cell, status):
    report = report_of(row("my-org/pay", migrations=cell), base=sample.report())
    assert report.prerequisites["3"].status == "pass"
    assert status in next(line for line in text.render(report).splitlines() if line.startswith("3  "))


def test_a_service_begins_with_its_six_rows(explain):
    assert explain(two(), "pay").startswith(
        "my-org/pay is not ready for production. ✓ 2 people A change needs 2 people, if 1 assumption holds. "
        "? signatures No policy was read. Next: Add the cluster. ✕ digests A tag can move. "
        + " ".join(f"✓ {title} It passed. Based on files." for title in ("migrations", "rollouts", "SBOM"))
    )


@pytest.mark.parametrize(("name", "family"), [("default", "signatures"), ("my-org/shop", "digests")])
def test_the_next_step_of_a_cluster_or_repository_is_its_problem(explain, name, family):
    number = re.search(rf"✕ {family} .*? Next: auditor explain (\d+)", explain(sample.report(), name))[1]
    assert f" {family}." in explain(sample.report(), number)


def test_the_next_step_names_its_fix_if_the_problem_begins_with_another(explain):
    base = sample.report()
    problem = next(each for each in list_problems(base) if each.parts[1:])
    cell = ReadinessCell(mark="fail", reason="It failed.", results=[base.results.index(problem.parts[1].result)])
    report = report_of(row("my-org/pay", digests=cell), base=base)
    assert f"Next: auditor explain {problem.number} (fix 2)" in explain(report, "digests")


def test_an_unknown_result_refers_to_its_question(explain):
    assert re.search(r"\? .* auditor explain Q-\w", explain(sample.report(), "sbom"))


@pytest.mark.parametrize(
    ("name", "family"), [*((f, f) for f in COLUMNS), *((n, "attestations") for n in ("SBOM", "sbom"))]
)
def test_a_prerequisite_has_its_purpose_the_services_and_the_steps(explain, name, family):
    page, guide = explain(two(), name), GUIDES[family]
    positions = [page.index(part) for part in (guide.purpose, " pay ", "✓ orders", *guide.steps, *guide.manual_checks)]
    assert positions == sorted(positions)
    assert all(map(read_guide, guide.sections))


def test_a_service_with_the_name_of_a_prerequisite_comes_first(explain):
    page = explain(report_of(row("my-org/migrations")), "migrations")
    assert page.startswith("my-org/migrations is ready")
    assert GUIDES["migrations"].purpose in page


def test_a_passed_result_is_not_titled_with_its_risk(explain):
    report = sample.report()
    passed = next(each for each in report.results if each.control.startswith("migrations.") and each.status == "pass")
    control = changed(report.controls[passed.control], risk="Data is lost")
    report = changed(report, controls=report.controls | {passed.control: control})
    pages = text.render(report) + explain(report, passed.control, passed.subject) + explain(report, "migrations")
    assert (control.title in pages, control.risk in pages) == (True, False)


@pytest.mark.parametrize(
    ("evidence", "basis"),
    [
        (["files", "registry"], "Based on files and the registry."),
        (["cluster", "files"], "Proven by files and the running cluster."),
    ],
)
def test_only_a_running_cluster_proves_a_mark(evidence, basis):
    assert describe_cell(ReadinessCell(mark="pass", reason="It passed.", proven_by=evidence)) == f"It passed. {basis}"
