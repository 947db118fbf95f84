"""The first screen in a terminal."""

import io
import random
import re
import subprocess
from pathlib import Path
from typing import Any

import pytest
from rich.cells import cell_len
from rich.console import Console

from auditor.analysis.questions.commands import AUDIT
from auditor.model.evidence import PRODUCTION_JOB, Assumed, Unsupported
from auditor.model.facts.services import PathPeople
from auditor.model.gap import Gap
from auditor.model.question import Question
from auditor.model.report import ImportedFinding, ImportedRun, KnownLine, MissingProduction, Reason, Report, Result
from auditor.model.run import SavedAs
from auditor.policy import verdict
from auditor.reports import text
from auditor.reports.common.baseline import mark_existing
from auditor.reports.common.priorities import Commands, rank
from auditor.reports.common.unread import describe, list_unread
from tests import auditing
from tests.reports import compared, hostile, minimal, people, sample
from tests.reports.text.screens import flat, part, screen, warnings

GATED = "duties.production_gated"
TOKEN = "Run `GITHUB_TOKEN=$(gh auth token -h github.com) auditor audit`."
HEADINGS = ["Services", "Problems", "Not read", "Next"]


def assert_fits(page: str) -> None:
    """The screen has the four parts, in at most 33 rows of 80 columns. Only a command is never cut."""
    rows = page.partition("\nNext: ")[0].splitlines()
    assert len(rows) < 33, page
    assert [row for row in rows if cell_len(row) > 80] == []
    assert re.findall(r"(?m)^([A-Z][a-z ]+):", page) == HEADINGS, page
    numbers = re.findall(r"(?m)^(\d+)\. ", page)
    assert numbers == ["1", "2", "3"][: page.count("\n   --> ")] == ["1", "2", "3"][: page.count("\n   Fix:")]


def failing(message: str = "It fails.", line: int = 12, **fields: Any) -> Report:
    finding = minimal.finding(message, "prod", line, **fields)
    return minimal.make([minimal.result("duties.gate_quorum", "fail", "my-org/app#prod/deploy", findings=[finding])])


def random_report(seed: int, source_lines: dict[int, str]) -> Report:
    """Return a report in which each feature is present or not, with texts from one word to several screens. Adds
    the lines of its findings to `source_lines`."""
    choose = random.Random(seed)
    longest = choose.choice([3, 12, 40, 400])

    def name() -> str:
        return choose.choice("ab支") * choose.randint(1, longest)

    def prose() -> str:
        words = [
            choose.choice(["word", "word", "`a b`", "Next. Word", name()]) for _ in range(choose.randint(1, longest))
        ]
        return " ".join(words) + "."

    def some(make: Any, most: int = 12) -> list[Any]:
        return [make() for _ in range(choose.choice([0, 1, choose.randint(0, most)]))]

    def service() -> Any:
        least, most = choose.choice([(1, 1), (1, 0), (1, 2), (2, 2), (3, 0)])
        outsider = {"actor": "outsider", "outsider": "Anyone on GitHub"} if choose.random() < 0.2 and most == 1 else {}
        entry = people.service(least, most, name=f"{name()}/{name()}", summary=prose(), **outsider)
        return minimal.changed(entry, not_evaluated=some(prose, 3))

    base = people.report({f"{name()}/{name()}": entry for entry in some(service)})
    controls = base.controls | {
        control: minimal.control(control, choose.choice(["critical", "high", "low"]), risk=prose())
        for control in (GATED, *(f"digests.c{number}" for number in range(9)))
    }
    sources = base.sources | {"file": minimal.source(f"{name()}/{name()}.yml", collector="github_actions")}
    gaps = [
        *base.gaps,
        Gap("job", name(), prose(), "test.unread", hint=prose(), source="file", line=3),
    ]
    gaps.append(Gap("job.gates", name(), prose(), "test.unread", hint=prose(), unconfigured=True))

    def result() -> Result:
        control, subject = choose.choice([each for each in controls if each not in base.controls]), f"a/b#{name()}"
        status: Any = choose.choice(["fail", "fail", "fail", "unknown", "unknown", "error", "waived", "pass"])
        if status in ("unknown", "error"):
            control = choose.choice([control, GATED])
            return minimal.result(control, status, subject, reasons=[Reason(gap=len(gaps) - choose.randint(1, 2))])
        line = choose.choice([2, 99, 123_456])
        source_lines[line] = " " * choose.randint(0, 90) + prose()
        fix = {"fix": prose(), "example": "\n".join(some(prose, 4)), "column": choose.randint(0, 200)}
        finding = minimal.finding(prose(), choose.choice(["file", "rules"]), line, **fix)
        waiver = 0 if status == "waived" else None
        return minimal.result(control, status, subject, findings=[finding], waiver=waiver, enforced=seed % 9 > 0)

    results = [*base.results, *some(result, 40), *some(result, 40)]
    failed = [entry for entry in results if entry.status == "fail"][: choose.choice([0, 3])]
    report = minimal.make(
        results,
        organization=name(),
        controls=controls | {"branches.x": minimal.control("branches.x", assessed=[])},
        sources=sources,
        gaps=gaps,
        services=base.services,
        known=[
            KnownLine(control=r.control, subject=r.subject, since="2026-01-01", findings=[], state="known")
            for r in failed
        ],
        unsupported=some(lambda: Unsupported(product=name(), files=[name()])),
        other_namespaces=some(name),
        assumed=some(
            lambda: Assumed(
                code=choose.choice([PRODUCTION_JOB, "test.assumed"]),
                subject=(job := f"a#{name()}"),
                what=job,
                value=prose(),
                line="x",
                older=choose.choice([0, 0, 7]),
            )
        ),
        no_production=choose.choice([None, None, MissingProduction(namespaces=some(name, 20))]),
        imported=some(
            lambda: ImportedRun(
                tool=name(), findings=some(lambda: ImportedFinding(rule=name(), level="note", message=prose()))
            ),
            3,
        ),
    )
    if choose.random() < 0.4:
        previous = compared.report(whole=True, decides=False)
        report = minimal.changed(
            report,
            comparison=previous.comparison,
            controls=previous.controls | report.controls,
            sources=previous.sources | report.sources,
        )
    return report


@pytest.mark.parametrize("seeds", [range(start, start + 20) for start in range(0, 100, 20)], ids=str)
def test_every_report_fits_and_states_its_limits(seeds: range) -> None:
    for seed in seeds:
        lines: dict[int, str] = {}
        report = random_report(seed, lines)
        source = [lines.get(number, "") for number in range(1, max(lines, default=0) + 1)]
        page = screen(report, source, 1)
        assert_fits(page)
        assert f"exit code {report.exit_code}" in flat(page)
        assert page.count("\n   Fix:") == min(len(rank(mark_existing(report))), 3)
        is_limited = report.unsupported or report.no_production or report.summary.get("unknown")
        assert not is_limited or part(page, "Not read") != "nothing", seed


@pytest.mark.parametrize(
    "make", [sample.report, sample.hostile, hostile.report, lambda: sample.many(300), lambda: minimal.make([])]
)
def test_other_reports_fit(make: Any) -> None:
    assert_fits(screen(make()))


def test_equal_rows_of_a_thousand_services_merge() -> None:
    numbers = [(2, 2), (1, 1), (1, 0), (3, 3)]
    page = screen(people.report({f"my-org/app-{n:04}": people.service(*numbers[n % 4]) for n in range(1000)}))
    assert_fits(page)
    assert part(page, "Services") == "0 of 1,000 ready in my-org"
    assert re.findall(r"(\S+) \+(\d+) alike +(.)", page) == [
        ("app-0001", "249", "✕"),
        ("app-0002", "249", "?"),
        ("app-0000", "499", "✓"),
    ]
    assert part(page, "Problems") == "3 of 250 (-v shows all) · exit code 1"


def test_a_path_states_who_can_deploy_and_outsiders_are_first() -> None:
    opened = people.service(1, 1, actor="outsider", outsider="Anyone on GitHub", method="writing a comment")
    alone = people.service(1, 1, alone=PathPeople(count=2, names=["ada", "sam"]), method="skipping the review")
    page = flat(screen(people.report({"my-org/a": alone, "my-org/b": opened})))
    assert "1. Anyone on GitHub can deploy `b`, by writing a comment. --> " in page
    assert "2. `ada` or `sam` can deploy `a` alone, by skipping the review. --> " in page


def without_token(severity: str = "critical", **fields: Any) -> Report:
    base = people.report({"my-org/app": people.service(1, 0)})
    gap = Gap("job.gates", "my-org/app#main/deploy", "Not read.", "test.unread", hint=TOKEN, unconfigured=True)
    results = [
        minimal.result(GATED, "unknown", gap.path, reasons=[Reason(gap=len(base.gaps))]),
        minimal.result("digests.a", "fail", "my-org/app#main/migrate", findings=[minimal.finding(**fields)]),
    ]
    controls = base.controls | {GATED: minimal.control(GATED), "digests.a": minimal.control("digests.a", severity)}
    return minimal.changed(base, results=base.results + results, gaps=[*base.gaps, gap], controls=controls, exit_code=1)


def test_a_specific_problem_precedes_a_missing_token() -> None:
    page = screen(without_token())
    assert part(page, "Not read").startswith("GitHub settings (set GITHUB_TOKEN)")
    assert part(page, "Next") == "auditor explain 1"


@pytest.mark.parametrize("report", [without_token(missing=True), without_token("medium")], ids=["missing", "medium"])
def test_a_missing_token_precedes_other_problems(report: Report) -> None:
    commands = Commands([("--offline",)], folder="a")
    assert part(screen(report, commands=commands), "Next") == f"cd a && {AUDIT}"
    assert part(screen(report, commands=Commands(is_recorded=True)), "Next") == "auditor explain 1"
    assert "cd 'a  b' && " in screen(report, commands=Commands(folder="a  b"))


@pytest.mark.parametrize("name", ["a --offline", "auditor audit", "auditor explain --report b"])
def test_a_folder_or_value_can_contain_the_words_of_a_command(name: str) -> None:
    commands = Commands([("--config", name), ("--offline",)], folder=name)
    page = screen(without_token(missing=True), commands=commands)
    assert part(page, "Next") == f"cd '{name}' && {AUDIT} --config '{name}'"
    assert commands.details == f"cd '{name}' && auditor audit --config '{name}' --offline -v"


def test_a_scheduled_run_is_downloaded_before_it_is_explained() -> None:
    saved = SavedAs(report="7", store="runs", workflow_run="123")
    page = screen(minimal.changed(without_token(missing=True), saved_as=saved))
    assert_fits(page)
    assert part(page, "Next") == (
        "gh run download 123 --name audit-runs --dir ../runs-123 && auditor explain --report 7 --store ../runs-123 1"
    )


def test_without_problems_the_next_step_is_a_service_that_is_not_ready() -> None:
    page = screen(people.report({"my-org/shop": people.service(2, 2)}))
    assert (part(page, "Problems"), part(page, "Next")) == ("none · exit code 0", "auditor explain my-org/shop")


def test_a_failed_cluster_is_first_and_has_its_cause_on_stderr() -> None:
    gap = Gap("cluster", "prod-us", "The connection was refused.", "test.unread", hint="Start it.", origin="live")
    report = without_token()
    report = minimal.changed(report, gaps=[*report.gaps, gap])
    assert part(screen(report), "Not read").startswith("cluster prod-us (failed), GitHub settings")
    assert warnings(report) == "Could not read cluster prod-us. The connection was refused. Start it."


@pytest.mark.parametrize(("kind", "server"), [("hosted_repository", "GitHub"), ("ci_server", "gocdnext")])
def test_a_failed_cluster_does_not_hide_another_failed_server(kind: str, server: str) -> None:
    gaps = [
        Gap("cluster", "prod", "It is down.", "request.failed", origin="live"),
        Gap("admission_coverage", "prod", "It is down.", "request.failed", origin="live"),
        Gap(kind, "my-org/app", "There is no such host.", "request.failed", origin="live"),
    ]
    report = minimal.make([], gaps=gaps, sources={})
    assert part(screen(report), "Not read").startswith(f"cluster prod (failed), {server} (failed)")
    assert f"Could not read {server}. There is no such host." in warnings(report)
    assert screen(minimal.changed(report, gaps=gaps[:2])).count("(failed)") == 1


def test_a_registry_is_named_without_a_cluster(tmp_path: Path) -> None:
    workflow = tmp_path / ".github/workflows/main.yml"
    workflow.parent.mkdir(parents=True)
    workflow.write_text(
        "on: {push: {branches: [main]}}\njobs:\n  ship:\n    runs-on: ubuntu-latest\n    environment: production\n"
        "    steps:\n      - run: docker build --push -t ghcr.io/my-org/shop:1 .\n"
        "      - run: kubectl set image deploy/shop shop=ghcr.io/my-org/shop:1 -n prod\n"
    )
    assert "a registry (--registry)" in map(describe, list_unread(auditing.audit(tmp_path)))


def test_the_next_question_is_one_that_decides_the_exit_code() -> None:
    """`allow_unknown` has the same globs for the exit code and for the next step."""
    results = [minimal.result(name, "unknown", reasons=[Reason(text="Not read.")]) for name in ("team.a", "team.b")]
    report = minimal.make(
        results,
        controls={each.control: minimal.control(each.control, "high") for each in results},
        questions=[Question(id=f"a#{n}", state="open", text="Not read.", results=[n]) for n in range(2)],
    )
    report = minimal.changed(report, results=results, allow_unknown=["team.[a]"], exit_code=3)
    assert verdict.decide_run(report) == 3
    assert part(screen(report), "Next") == "auditor explain 'a#1'"


def test_a_problem_has_its_message_location_line_and_first_sentence() -> None:
    page = screen(failing("It needs 1 approval.", risk="Nobody approves", fix="Set it. Then wait.", example="x: 2"))
    assert (
        "1. It needs 1 approval.\n   --> .gocdnext/prod.yaml:12\n   12 │ line 12 of prod\n   Fix: Set it.\n\n" in page
    )
    assert not re.search("Nobody approves|wait|x: 2", page)


@pytest.mark.parametrize(
    ("message", "shown"),
    [
        ("One " * 12 + "end. " + "Two " * 60 + "end.", " One end.\n"),
        ("One " * 12 + "end: `" + "two " * 60 + "`.", " One end.\n"),
        ("One. " + "Two " * 60 + "end.", " Two ...\n"),
        ("word " * 60, " word word ...\n"),
        (f"It pushes `{'a' * 140}/shop`, but no job signs it.", "/shop`, but no job signs it.\n"),
        ("w" * 300, "www ...\n"),
    ],
)
def test_a_long_message_loses_sentences_and_then_words(message: str, shown: str) -> None:
    page = screen(failing(message))
    assert_fits(page)
    assert shown + "   --> " in page


@pytest.mark.parametrize(
    ("source", "message", "shown"),
    [
        (["      required: 1  # one"], "It fails.", "12 │ required: 1  # one"),
        (["  run: " + "x " * 90 + "--set image.tag=1"], "It sets `image.tag`.", "--set image.tag=1"),
        (["  helm upgrade", "  --set image.tag=1"], "It sets `image.tag`.", "13 │ --set image.tag=1"),
        (["  tags: |", "    ghcr.io/my-org/shop:latest"], "It fails.", "13 │ ghcr.io/my-org/shop:latest"),
        ([f"- run: kubectl set image deploy/shop web=a.example/{'team/' * 20}shop:latest"], "No.", "/shop:latest"),
    ],
)
def test_the_source_line_keeps_what_the_message_is_about(source: list[str], message: str, shown: str) -> None:
    page = screen(failing(message), source)
    assert_fits(page)
    assert f"{shown}\n" in page


def test_the_name_of_a_workflow_is_not_quoted_for_the_whole_file() -> None:
    assert "│" not in screen(failing("No job runs a linter.", 1, pointer=""), ["name: CI"], 1)


def test_a_long_command_can_be_pasted() -> None:
    saved = SavedAs(report="a b/" * 15, store="c" * 60)
    page = screen(failing(), commands=Commands(saved=saved))
    assert max(map(len, page.splitlines())) <= 80
    script = 'auditor() { echo "$@"; }; ' + page.partition("Next: ")[2]
    pasted = subprocess.run(["sh", "-c", script], capture_output=True, text=True, check=True)
    assert pasted.stdout == f"explain --report {saved.report} --store {saved.store} 1\n"


def test_signs_have_replacements_in_ascii() -> None:
    raw = io.BytesIO()
    out = io.TextIOWrapper(raw, encoding="ascii")
    text.show(people.report({"my-org/shop": people.service(1, 1)}), Console(file=out, width=80))
    assert b"+ met  x not met" in raw.getvalue()
    assert b"\\" not in raw.getvalue()


def test_a_file_begins_with_the_same_parts() -> None:
    report = people.report({"my-org/shop": people.service(1, 1)})
    beginning, page = text.render(report).partition("Scope: ")[0], screen(report)
    assert re.findall(r"(?m)^([A-Z][a-z ]+):", beginning) == HEADINGS
    assert beginning.partition("   Fix: ")[0] == page.partition("   12 │")[0].partition("   Fix: ")[0]


def test_a_finding_in_the_baseline_is_counted_as_accepted() -> None:
    report = people.report({"my-org/shop": people.service(1, 1)})
    known = [
        KnownLine(control=r.control, subject=r.subject, since="2026-01-01", findings=[], state="known")
        for r in report.results
    ]
    assert (
        part(screen(minimal.changed(report, known=known, exit_code=0)), "Problems") == "none · 1 accepted · exit code 0"
    )


def test_errors_are_counted_and_have_their_cause_on_stderr() -> None:
    results = [minimal.result("digests.b", "error", name, reasons=[Reason(text="It is too slow.")]) for name in "ab"]
    controls = {"digests.b": minimal.control("digests.b", "low")}
    report = minimal.changed(people.report({}), results=results, controls=controls, exit_code=0)
    assert part(screen(report), "Problems") == "none · 2 errors · exit code 0"
    assert warnings(report) == "2 errors: It is too slow."
    assert "1 control had an error" in flat(screen(report, verbose=True))


def test_a_finding_does_not_point_to_a_configuration_that_does_not_exist() -> None:
    report = failing()
    absent = minimal.changed(minimal.source("configuration", "configuration"), status="assumed")
    assert "\n   --> the whole audit\n" in screen(minimal.changed(report, sources=report.sources | {"prod": absent}))
