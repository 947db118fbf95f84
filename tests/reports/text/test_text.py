"""The text report."""

import io
import os
import re
import shlex
from pathlib import Path

import msgspec
import pytest
from rich.cells import cell_len
from rich.console import Console
from rich.text import Text

import auditor.reports.json as json_format
from auditor.cli import run
from auditor.model.gap import Gap
from auditor.model.report import Reason, Report
from auditor.reports import text
from auditor.reports.common import shared
from auditor.reports.common.priorities import Commands
from auditor.reports.common.question_list import list_entries
from auditor.reports.common.words import one_line, split_code
from auditor.reports.text import lines
from auditor.reports.text.finding import command_for
from tests import auditing
from tests.helpers.source_lines import quote_folder, quote_invented
from tests.reports import minimal, sample

GOLDEN = Path(__file__).with_name("sample.txt")
DEMO = Path(__file__).parents[3] / "reports/demo/report.json"


def shown(report: object, width: int, **options: object) -> str:
    """Return what is printed on a terminal with this width."""
    out = io.StringIO()
    text.show(report, Console(file=out, width=width), **options)  # type: ignore[arg-type]
    return out.getvalue()


def test_golden_file() -> None:
    """The sample report gives the committed text, byte for byte. AUDITOR_WRITE_GOLDEN=1 updates the file."""
    page = text.render(sample.report())
    if os.environ.get("AUDITOR_WRITE_GOLDEN") == "1":
        GOLDEN.write_text(page, encoding="utf-8")
    assert page == GOLDEN.read_text(encoding="utf-8")


def test_environment_does_not_affect_files(monkeypatch: pytest.MonkeyPatch) -> None:
    """`render` ignores the variables for terminals."""
    expected = text.render(sample.report())
    for name, value in (("COLUMNS", "44"), ("FORCE_COLOR", "1"), ("TERM", "dumb"), ("NO_COLOR", "1")):
        monkeypatch.setenv(name, value)
    assert text.render(sample.report()) == expected


def pasted(report: Report) -> tuple[str, ...]:
    """Return how lines can end that are never wrapped, because people copy them: fixes, locations, resources and
    commands."""
    texts = [control.remediation for control in report.controls.values()] + [
        f.fix for result in report.results for f in result.findings
    ]
    code = [
        line.expandtabs(4).strip()
        for text in texts
        for kind, part in split_code(text)
        if kind == "code"
        for line in part.split("\n")
    ]
    code += [line.strip() for each in list_entries(report) for line in each.example.splitlines()]
    places = [
        part
        for r in report.results
        for f in r.findings
        for part in (shared.evidence_location(report, f.at), shared.page_url(report, f.at))
    ]
    subjects = [one_line(result.subject) for result in report.results]
    return tuple(
        filter(
            None, [*code, *places, *subjects, *(command_for(result, Commands().explain) for result in report.results)]
        )
    )


@pytest.mark.parametrize("width", [40, 60, 80, 100, 140])
@pytest.mark.parametrize("verbose", [False, True])
@pytest.mark.parametrize("make", [sample.report, sample.hostile, lambda: sample.many(10)])
def test_lines_fit_the_terminal(width: int, verbose: bool, make: object) -> None:
    """Only lines that people copy can be longer. No line ends with a space."""
    report = make()  # type: ignore[operator]
    wide = [
        line
        for line in shown(report, width, verbose=verbose).split("\n")
        if cell_len(line) > width or line != line.rstrip()
    ]
    is_code = re.compile(r" *`[^`]+`[.,]?").fullmatch
    assert [line for line in wide if not (line.endswith(pasted(report)) or is_code(line))] == []


def test_names_are_escaped() -> None:
    """Escape sequences, carriage returns and direction overrides are visible as text."""
    page = shown(sample.hostile(), 100)
    assert not set(page) & set("\x1b\r\x07\x00\u202e\u2066")
    assert "\\x1b[31m\\u202e" in page


def test_command_for_a_result_is_quoted() -> None:
    """It contains a control and a resource of the report, whatever characters they have."""
    report = minimal.make(
        [
            minimal.result(
                "signatures.admission_policy",
                "fail",
                "default/prod|ghcr.io/my org/*#it's",
                findings=[minimal.finding()],
            )
        ]
    )
    assert shlex.split(command_for(report.results[0], "auditor explain --demo")) == [
        "auditor",
        "explain",
        "--demo",
        "signatures.admission_policy",
        "default/prod|ghcr.io/my org/*#it's",
    ]


def test_finding_has_location_and_fix() -> None:
    """It also has its message. Only the terminal has the quoted line."""
    report = sample.report()
    with quote_invented(report, ["      required: 1"]):
        page = shown(report, 100, verbose=True)
    for part in ("One person can approve", "shop/.gocdnext/prod.yaml:12", "Fix: Raise the gate's quorum."):
        assert part in page
        assert part in text.render(report)
    assert "▸ 12 │       required: 1" in page
    assert "│" not in text.render(report)


def test_verbose_report_is_complete() -> None:
    """Files and `-v` contain every result and every location, if there are too few repositories to group them."""
    report = sample.many(9)
    assert shown(report, 100, verbose=True) == text.render(report)
    page = text.render(report)
    with quote_invented(report):
        quoted = shown(report, 100, verbose=True)
    assert quoted.count("▸") == sum(len(r.findings) for r in report.results if r.status == "fail")
    assert page.count("✓ passed  ") >= sum(r.status == "pass" for r in report.results)


def test_no_repetition() -> None:
    """Resources with the same finding are grouped. Each excerpt and each fix is shown once."""
    first, other = minimal.finding("one vote", "prod", 12), minimal.finding("no gate", "prod", 12)
    results = [
        minimal.result("duties.gate_quorum", "fail", f"my-org/app#{job}", findings=[first]) for job in ("a", "b")
    ]
    report = minimal.make(
        [*results, minimal.result("digests.plugins_pinned", "fail", "my-org/app#c", findings=[other])]
    )
    with quote_invented(report):
        page = shown(report, 100, verbose=True)
    assert page.count("one vote") == 1
    assert page.count("line 11 of prod") == 1
    assert page.count("▸ 12 │ line 12 of prod") == 2
    assert page.count("Do what duties.gate_quorum says.") == 1


def test_calls_of_one_workflow_are_one_problem() -> None:
    """The excerpt of a called workflow is shown once, with the message of each call."""
    results = [
        minimal.result(
            "duties.gate_quorum",
            "fail",
            f"my-org/app#ci.yml/{image}/build",
            findings=[minimal.finding(f"pushes {image}", "prod", 12, fix=f"Sign {image}.")],
        )
        for image in ("api", "web")
    ]
    report = minimal.make(results)
    with quote_invented(report):
        page = shown(report, 100, verbose=True)
    assert [page.count(part) for part in ("\n1. ", "line 11 of prod", "pushes api", "pushes web")] == [1] * 4


def test_fixes_are_shown_with_their_findings() -> None:
    """Text to copy is not wrapped."""
    long = "    " + "x" * 150
    results = [
        minimal.result(
            "duties.gate_quorum",
            "fail",
            f"my-org/app#{job}",
            findings=[minimal.finding(job, fix=f"Mend {job}:\n\n{long}")],
        )
        for job in ("a", "b")
    ]
    page = text.render(minimal.make(results))
    assert page.index("Mend a") < page.index("my-org/app#a") < page.index("my-org/app#b") < page.rindex("x" * 150)
    assert page.count("x" * 150) == 2


def test_colors() -> None:
    """A terminal has colors. Files have none, and NO_COLOR disables them."""
    out = io.StringIO()
    text.show(sample.report(), Console(file=out, width=100, force_terminal=True, color_system="standard", _environ={}))
    assert "\x1b[1;31m" in out.getvalue()
    out = io.StringIO()
    text.show(
        sample.report(),
        Console(
            file=out, width=100, force_terminal=True, color_system="standard", _environ={"NO_COLOR": "1"}, no_color=True
        ),
    )
    assert "31m" not in out.getvalue()


def test_unknown_results_are_sorted_by_severity() -> None:
    """This also applies if the control has findings."""
    results = [
        minimal.result("duties.gate_quorum", "unknown", reasons=[Reason(text="unread")]),
        minimal.result("digests.plugins_pinned", "fail", findings=[minimal.finding()]),
        minimal.result("digests.plugins_pinned", "unknown", "my-org/other", reasons=[Reason(text="unread")]),
    ]
    report = minimal.make(
        results,
        controls={
            "duties.gate_quorum": minimal.control("duties.gate_quorum", "critical"),
            "digests.plugins_pinned": minimal.control("digests.plugins_pinned", "low"),
        },
    )
    heads = [
        line.split()[1:3]
        for line in text.render(report).splitlines()
        if line.startswith("? ") and "." in line.split()[2]
    ]
    assert heads == [["CRITICAL", "duties.gate_quorum"], ["LOW", "digests.plugins_pinned"]]


def test_message_with_several_locations() -> None:
    """The message is shown once, followed by all locations."""
    result = minimal.result(
        "duties.gate_quorum",
        "fail",
        findings=[minimal.finding("one vote", "prod", 12), minimal.finding("one vote", "prod", 19)],
    )
    page = text.render(minimal.make([result]))
    assert page.count("one vote") == 1
    assert ".gocdnext/prod.yaml:12" in page
    assert ".gocdnext/prod.yaml:19" in page


def test_prerequisite_without_controls() -> None:
    """The table does not show `0 of 0`."""
    report = minimal.full()
    bare = msgspec.structs.replace(report.prerequisites["1"], status=None, assessed=0, controls=0, counts={})
    page = text.render(minimal.changed(report, prerequisites=report.prerequisites | {"3": bare}))
    assert " 0 of " not in page.partition("✕")[0]
    assert "  no control\n" in page


@pytest.mark.parametrize("name", ["::error::x", "x " * 60 + " ::error::x", "##vso[task.complete result=Succeeded]"])
def test_no_commands_in_ci_logs(name: str) -> None:
    """Neither the first line of a name nor a wrapped one begins a command."""
    page = text.render(
        minimal.make(
            [minimal.result("duties.gate_quorum", "fail", name, findings=[minimal.finding(name)])], organization=name
        )
    )
    assert not [line for line in page.splitlines() if line.lstrip().startswith("::") or "##vso[" in line]
    assert name.split()[-1] in page


def test_passed_in_manifest_and_cluster() -> None:
    """There is one line, which lists both."""
    passed = [
        minimal.result("signatures.admission_policy", "pass", "default/p", aspect=aspect)
        for aspect in ("design", "implementation")
    ]
    page = shown(minimal.make(passed), 100, verbose=True)
    assert page.count("  default/p") == 1
    assert "signatures.admission_policy  default/p   configuration · live system\n" in page


def test_summary_of_the_example_organization() -> None:
    """It fits on one screen, with a row for each service, and three problems."""
    report = json_format.decode(DEMO.read_bytes())
    with quote_folder(auditing.FIXTURES / "demo"):
        page = shown(report, 80)
    assert len(page.splitlines()) <= 33
    assert all(f" {name.partition('/')[2]}  " in page for name in report.services)
    assert "\n  Containers: 3 reviewed · " in page.partition("\nProblems: ")[0]
    assert "\n1. Anyone on GitHub can deploy `mail`, by " in page
    assert page.endswith("\nNext: auditor explain 1\n")


def test_controls_and_findings_are_counted_separately() -> None:
    """One control that fails for two resources is one control with two findings."""
    failed = [
        minimal.result("duties.gate_quorum", "fail", f"my-org/app#{job}", findings=[minimal.finding()])
        for job in ("a", "b")
    ]
    page = text.render(minimal.make(failed))
    assert "FAILED: 1 of 5 evaluated controls fails." in page
    assert "2 findings (2 critical)" in page


def test_unknown_results_with_the_same_cause_are_grouped() -> None:
    """A missing permission affects every deployment. The complete report lists them all, but explains it once."""
    subjects = [f"my-org/app#deployments/production/prod-{number}" for number in range(4)]
    gaps = [
        Gap("deployment.approvals", subject, reason, "test.unread", hint="Use another token.")
        for subject, reason in zip(subjects, [*["The role is too low."] * 3, "The log has a hole."], strict=True)
    ]
    results = [
        minimal.result("duties.gate_quorum", "unknown", subject, about=f"Run {index}", reasons=[Reason(gap=index)])
        for index, subject in enumerate(subjects)
    ]
    page = shown(minimal.make(results, gaps=gaps), 200, verbose=True)
    assert "".join(f"  {subject}\n" for subject in subjects[:3]) + "    See Q1.\n" in page
    assert page.count("The role is too low.") == 1
    assert page.partition("Run 3\n")[2].startswith("    See Q2.")
    assert "Q2: The log has a hole." in page


def test_summary_of_a_few_controls_has_whole_messages() -> None:
    """The end of a message about a deployment names the person."""
    message = (
        "Deployment `prod-2` of `sha256:01537f435b1b` to `production` on 2026-11-25 was approved by its author dana."
    )
    results = [
        minimal.result(control, "fail", findings=[minimal.finding(message)])
        for control in ("duties.gate_quorum", "signatures.admission_policy")
    ]
    assert " ".join(shown(minimal.make(results), 100).split()).count(message) == 2


def test_plain_lines_equal_those_of_rich() -> None:
    """Lines without colors are written directly. Tabs, wide characters, markup and long lines are printed the same."""
    texts = ["", "a\tb", "[bold]:smile: 漢字  ", "first\nsecond", "word " * 30]
    content = [line for entry in texts for line in (lines.Line(Text(entry), 2), lines.unbroken(entry, 2))]
    plain, styled = io.StringIO(), io.StringIO()
    lines.show(content, Console(file=plain, width=40, color_system=None), 40)
    lines.show(content, Console(file=styled, width=40, color_system="standard"), 40)
    assert "漢字" in plain.getvalue()
    assert plain.getvalue() == styled.getvalue()


def test_only_a_control_about_the_audit_is_selected(tmp_path, monkeypatch, capfd) -> None:
    """Its finding is below `fail_on`, so the run passes. The other controls are counted once."""
    (tmp_path / "auditor.yaml").write_text(
        "sources: {repository: {path: .}}\n"
        "waivers: [{control: duties.gate_quorum, subject: '*', reason: late, expires: 2020-01-01}]\n"
    )
    monkeypatch.chdir(tmp_path)
    assert run(["audit", "--offline", "--control", "audit.waivers_sound", "-v"]) == 0
    page = capfd.readouterr().out
    assert "PASSED: 1 of 1 evaluated control has findings." in page
    assert re.search(r"Not evaluated: (\d+) controls\. .*\n +\1  not selected", page)
