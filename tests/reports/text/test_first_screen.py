"""The first screen in a terminal."""

import io
import random
import re
import subprocess
from typing import Any

import pytest
from rich.cells import cell_len
from rich.console import Console

from auditor.analysis.questions import build_questions
from auditor.model.evidence import PRODUCTION_JOB, Assumed, Unsupported
from auditor.model.gap import Gap
from auditor.model.report import ImportedFinding, ImportedRun, KnownLine, MissingProduction, Reason, Report, Result
from auditor.reports import text
from auditor.reports.common.baseline import mark_existing
from auditor.reports.common.priorities import rank
from auditor.reports.text.edits import list_edits
from tests.helpers.source_lines import quote_invented
from tests.reports import compared, hostile, minimal, people, sample
from tests.reports.text.screens import flat, screen

GATED = "duties.production_gated"
TOKEN = "Run `GITHUB_TOKEN=$(gh auth token -h github.com) auditor audit`."
PASTED = re.compile(r"(Why: |All paths: )?auditor explain | +\w+: \[")
"""A command or a YAML list on a line of its own. It is never wrapped, so long names can exceed the screen."""


def assert_fits(page: str, rows: int = 40, *, has_long_names: bool = False) -> None:
    assert len(page.splitlines()) <= rows, page
    lines = [line for line in page.splitlines() if not (has_long_names and PASTED.match(line))]
    assert [line for line in lines if cell_len(line) > 80] == []
    assert "…" not in page


def marked_text(page: str) -> str:
    rows = page.splitlines()
    number = next(number for number, row in enumerate(rows) if "^" in row)
    return rows[number - 1][rows[number].index("^") : rows[number].rindex("^") + 1]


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
    """The screen has at most 40 rows and 80 columns, and 45 rows with the notes."""
    for seed in seeds:
        lines: dict[int, str] = {}
        report, used_rows = random_report(seed, lines), seed % 3 * 6
        source = [lines.get(number, "") for number in range(1, max(lines, default=0) + 1)]
        page = screen(report, source, 1, used_rows=used_rows)
        assert_fits(page, min(40, 45 - used_rows), has_long_names=True)
        expected = {
            "Not evaluated:": not report.services,
            "support": report.unsupported,
            "No production": report.no_production,
            "Imported:": report.imported,
            f"exit code {report.exit_code}": True,
            "To do: " if list_edits(report) else "All of them: auditor audit -v": rank(mark_existing(report)),
        }
        assert [part for part, applies in expected.items() if applies and part not in flat(page)] == [], seed


@pytest.mark.parametrize(
    "make", [sample.report, sample.hostile, hostile.report, lambda: sample.many(300), lambda: minimal.make([])]
)
def test_other_reports_fit(make: Any) -> None:
    assert_fits(screen(make()))


def test_the_worst_five_of_a_thousand_services_have_a_row() -> None:
    numbers = [(2, 2), (1, 1), (1, 0), (3, 3)]
    page = screen(people.report({f"my-org/app-{n:04}": people.service(*numbers[n % 4]) for n in range(1000)}))
    assert_fits(page)
    assert "✕ 250 of 1,000 services can be changed without a second person." in page
    assert len(re.findall(r"app-\d+ +✕", page)) == 5
    assert "app-0001: one person alone" in page
    assert re.search(r"and 995 more .* total ✕ 250 .* total \? 250 .* total ✓ 500 ", flat(page))


def test_an_outsider_is_not_shown_as_a_number() -> None:
    opened = people.service(1, 1, actor="outsider", outsider="Anyone on GitHub")
    page = screen(people.report({"my-org/a": opened, "my-org/b": people.service(1, 1)}))
    assert "2 of 2 services can be changed without a second person." in page
    assert "a: anyone on GitHub" in page


def test_without_a_token_the_deployments_and_the_command_are_shown() -> None:
    base = people.report({"my-org/app": people.service(1, 0)})
    gap = Gap("job.gates", "my-org/app#main/deploy", "Not read.", "test.unread", hint=TOKEN, unconfigured=True)
    jobs = [
        minimal.result(GATED, "unknown", gap.path, reasons=[Reason(gap=len(base.gaps))]),
        minimal.result(GATED, "fail", "my-org/app#main/migrate", findings=[minimal.finding()]),
    ]
    controls = base.controls | {GATED: minimal.control(GATED)}
    page = flat(screen(minimal.changed(base, results=base.results + jobs, gaps=[*base.gaps, gap], controls=controls)))
    assert "? 2 jobs deploy to production: `main/migrate`, `main/deploy`." in page
    assert "depends on 3 settings on GitHub:" in page
    assert page.count("GITHUB_TOKEN=$(gh auth token -h github.com) auditor audit") == 1


@pytest.mark.parametrize(
    ("source", "column", "message", "marked"),
    [
        (["  required: 1  # one"], 13, "It fails.", "1"),
        (["  required: 1"], 0, "It fails.", "required: 1"),
        (["\tenv: {A: B, KEY: x}"], 2, "Job `a` reads `KEY`.", "KEY"),
        (["  run: fly deploy --now"], 8, "Job `deploy` has no test.", "fly deploy --now"),
        (["  deploy:"], 3, "Job `deploy` has no approval.", "deploy"),
        (["  run: " + "x " * 90 + "--set image.tag=1"], 3, "It sets `image.tag`.", "image.tag"),
        (["  helm upgrade", "  --set image.tag=1"], 1, "It sets `image.tag`.", "image.tag"),
    ],
)
def test_marks_are_below_the_span(source: list[str], column: int, message: str, marked: str) -> None:
    assert marked_text(screen(failing(message, column=column), source)) == marked


def test_an_assignment_is_marked_before_other_uses_of_the_name() -> None:
    page = screen(failing("It sets `web`."), ["set image deployment/web web=app:1"])
    assert "│ " + " " * len("set image deployment/web ") + "^^^ " in page


def test_a_long_line_keeps_what_follows_the_span() -> None:
    source = "  - run: kubectl -n production set image deployment/storefront web=ghcr.io/my-org/storefront:latest"
    assert "web=ghcr.io/my-org/storefront:latest\n" in screen(failing("It sets `web`."), [source])


def test_an_entry_has_risk_location_message_and_fix() -> None:
    """The title of the control is never shown beside a finding."""
    page = screen(
        failing("It needs 1 approval.", risk="Nobody approves", fix="Set it. Then wait.", example="required: 2")
    )
    for part in (
        "1 Nobody approves",
        "┌─ .gocdnext/prod.yaml:12",
        "12 │ line 12",
        "It needs 1",
        "= Set it. Then wait.",
    ):
        assert part in page
    assert minimal.CONTROLS["duties.gate_quorum"].title not in page


def test_a_long_fix_loses_whole_sentences_and_names_the_rest() -> None:
    page = flat(screen(failing(fix="Set it. Then " + "wait " * 900 + "more.")))
    assert "= Set it." in page
    assert "Fix first auditor explain 1" in page
    assert "wait" not in page


def test_problems_without_a_row_are_counted() -> None:
    controls = {f"duties.c{n}": minimal.control(f"duties.c{n}", "critical" if n < 20 else "low") for n in range(25)}
    results = [
        minimal.result(name, "fail", f"my-org/app#{n}", findings=[minimal.finding(name, "prod", 10 * n + 2)])
        for n, name in enumerate(controls)
    ]
    page = screen(minimal.make(results, controls=controls))
    assert_fits(page, 33)
    assert "25 problems (25 findings)" in page


def test_the_most_frequent_cause_of_unknown_results_has_its_fix() -> None:
    unread = [minimal.result("duties.gate_quorum", "unknown", f"a#{n}", reasons=[Reason(gap=0)]) for n in range(9)]
    assert re.search(r"Q1: the file is not valid YAML\. mend it .*\(9 results\)", flat(screen(minimal.make(unread))))


def test_a_long_command_can_be_pasted() -> None:
    explain = "echo --report '" + "a b/" * 15 + "' --store " + "c" * 60
    page = screen(failing(), explain=explain)
    assert_fits(page)
    pasted = subprocess.run(["sh", "-c", page.partition("Next: ")[2]], capture_output=True, text=True, check=True)
    assert pasted.stdout == explain.removeprefix("echo ").replace("'", "") + " 1\n"


def test_signs_have_replacements_in_ascii() -> None:
    raw = io.BytesIO()
    out = io.TextIOWrapper(raw, encoding="ascii")
    text.show(people.report({"my-org/shop": people.service(1, 1)}), Console(file=out, width=80))
    assert b"One person can change" in raw.getvalue()
    assert b"\\" not in raw.getvalue()


def test_a_file_begins_with_the_same_answer_and_fixes() -> None:
    report = people.report({"my-org/shop": people.service(1, 1)})
    beginning = text.render(report).partition("Scope: ")[0]
    for part in ("✕ One person can change production", "Who: one person alone", "Safe releases", rank(report)[0].title):
        assert part in beginning
        assert part in screen(report)


@pytest.mark.parametrize("encoding", ["utf-8", "ascii"])
@pytest.mark.parametrize("before", ["é", "本番 👨\u200d👩\u200d👧 ❤\ufe0f", "本" * 90])
def test_marks_do_not_depend_on_the_width_of_characters(encoding: str, before: str) -> None:
    raw = io.BytesIO()
    out = io.TextIOWrapper(raw, encoding=encoding)
    report = failing("It reads `KEY`.")
    with quote_invented(report, [f"env: {{A: {before}, KEY: x}}"]):
        text.show(report, Console(file=out, width=80))
    assert marked_text(raw.getvalue().decode()) == "KEY"


def test_the_name_of_a_workflow_is_not_marked_for_the_whole_file() -> None:
    page = screen(failing("No job runs a linter.", 1, pointer=""), ["name: CI"], 1)
    assert "No job runs a linter." in page
    assert "^" not in page


def test_a_command_in_a_fix_stays_in_one_row() -> None:
    command = "`heroku authorizations:create --expires-in 2592000`"
    assert command in screen(failing(fix=f"Use a token that expires: {command}."))


def test_causes_with_the_same_root_are_one_paragraph() -> None:
    root = "`--offline` prevents requests to servers."
    reasons = [f"Environment `a` was not read: {root}", root, f"Environment `b` was not read: {root}"]
    gaps = [Gap("job", "a", reason, "test.unread", hint="Omit it.", derived=reason != root) for reason in reasons]
    unread = [minimal.result("duties.gate_quorum", "unknown", f"a#{n}", reasons=[Reason(gap=n % 3)]) for n in range(9)]
    page = flat(screen(minimal.make(unread, gaps=gaps)))
    assert f"Q1: {root} Omit it. a (9 results)" in page
    assert page.count("Omit it.") == 1


def test_a_finding_in_the_baseline_is_not_denied() -> None:
    report = people.report({"my-org/shop": people.service(1, 1)})
    known = [
        KnownLine(control=r.control, subject=r.subject, since="2026-01-01", findings=[], state="known")
        for r in report.results
    ]
    page = flat(screen(minimal.changed(report, known=known, exit_code=0)))
    assert "production. This finding is in the baseline." in page
    assert "No new problems · 1 existing finding" in page


def test_a_report_without_deployments_states_this() -> None:
    limit = "who can change production, because no job was found that deploys there"
    report = people.report({"my-org/shop": people.service(1, 1)})
    assert limit not in flat(screen(report))
    report = minimal.changed(report, results=[], services={})
    assert limit in flat(screen(minimal.changed(report, questions=build_questions(report))))


def test_the_most_severe_problems_follow_the_plan() -> None:
    base = people.report({"my-org/shop": people.service(1, 1)})
    controls = {
        "credentials.a": minimal.control("credentials.a", "high", risk="A key leaks"),
        "digests.b": minimal.control("digests.b", "critical", risk="A tag moves"),
    }
    results = [
        minimal.result(name, "fail", f"my-org/shop#{name}", findings=[minimal.finding(name, "prod", line)])
        for line, name in enumerate(controls, 70)
    ]
    page = screen(minimal.changed(base, results=base.results + results, controls=base.controls | controls))
    assert_fits(page, 33)
    assert re.search(r"shop needs .*Fix next .* 2 A tag moves.*prod.yaml:71 .* 3 A key leaks", flat(page))


@pytest.mark.parametrize("message", ["It sets `web`.", "It fails."])
def test_a_shortened_line_keeps_the_tag_of_a_long_image(message: str) -> None:
    source = f"  - run: kubectl set image deployment/shop web=registry.example/{'team/' * 20}shop:latest"
    page = screen(failing(message), [source])
    assert_fits(page, 33)
    assert "/shop:latest\n" in page


def test_a_narrow_terminal_names_who_can_act() -> None:
    out = io.StringIO()
    text.show(people.report({"my-org/shop": people.service(1, 1)}), Console(file=out, width=40))
    assert "Who: one person alone" in flat(out.getvalue())


@pytest.mark.parametrize("has_service", [True, False])
@pytest.mark.parametrize("has_finding", [True, False])
def test_a_passed_run_names_its_errors_beside_the_answer(has_service: bool, has_finding: bool) -> None:
    base = people.report({"my-org/shop": people.service(2, 2)} if has_service else {})
    results = [minimal.result("digests.b", "error", name, reasons=[Reason(text="It is too slow.")]) for name in "ab"]
    results += [minimal.result("digests.b", "fail", "c", findings=[minimal.finding("No.", "prod", 3)])] * has_finding
    controls = base.controls | {"digests.b": minimal.control("digests.b", "low")}
    page = screen(minimal.changed(base, results=base.results + results, controls=controls, exit_code=0))
    answer = flat(page.split("\n\n")[1])
    assert answer.startswith("✓ " if has_service or has_finding else "! ")
    assert answer.count("1 control had an error, which does not fail the run.") == 1
    assert "could not be evaluated" not in answer


@pytest.mark.parametrize(
    ("others", "text"), [(0, "No control could be evaluated"), (1, "No new finding in 1 control without an error.")]
)
def test_a_control_with_an_error_does_not_count_as_free_of_findings(others: int, text: str) -> None:
    results = [minimal.result("digests.b", "error", "a", reasons=[Reason(text="It is too slow.")])]
    results += [minimal.result("digests.a", "pass", "a")] * others
    controls = {result.control: minimal.control(result.control, "low") for result in results}
    page = flat(screen(minimal.changed(people.report({}), results=results, controls=controls, exit_code=0)))
    assert text in page
    assert "1 control had an error" in page
    assert page.count("No new finding") == others
