"""Each misconfiguration (trap) changes exactly the controls that it names, in a base that is otherwise compliant. To add
one, see docs/contributing/misconfigurations.md."""

import functools
import os
import shutil
import tempfile
from pathlib import Path

import msgspec
import pytest
from msgspec.structs import replace

from auditor.model import Evidence, Report
from auditor.model.control import PEOPLE_CONTROL
from auditor.model.report import needs_unconfigured_source
from tests import answering, auditing, real
from tests.helpers.edits import find_contradictions
from tests.helpers.losing import Rows, broken, record_reads, rows, rows_without
from tests.helpers.names import find_raw_names
from tests.helpers.parity import Comparison
from tests.policies.bases import BASES, base_folder, base_report, name
from tests.readers.oci import recipes

TRAPS = sorted(path.parent for path in (auditing.FIXTURES / "traps").glob("*/*/trap.yaml"))
OTHER_CAUSES = {
    "github_actions/01-gitops-admin-merge": "`credentials.scoped` accepts a repository secret in a production job",
    "github_actions/06-environment-as-free-text": "`credentials.scoped` accepts an environment that is an input",
    "github_actions/85-key-of-an-app": "no control evaluates who can read the key of a machine account",
    "github_actions/76-action-of-another-branch": "no control evaluates which ref a job checks out",
    "gocdnext/server-alone-two-accounts": "no control evaluates whether one person has two accounts in a group",
}
"""Traps in which one person is enough although the controls that close the path pass -> reason."""
SETUP = {"auditor.yaml", answering.NAME, answering.CHANGES, recipes.NAME}
"""Files that configure the audit or replace servers, and are not audited."""
BASES_WITH_CHART = {"flow", "helm"}
SELF_CONTAINED_EXAMPLES = ("branches.", "credentials.", "duties.", "pipelines.")
"""Families in which the example is the change. In others, a fix can move a line, or add what the line refers to."""
KEYS = {"title", "base", "fails", "unknown", "no_results", "reason", "first", "changes"}


def unexplained_services(report: Report) -> list[str]:
    """Return the services that need too few people although no control that closes their cheapest path objects."""
    objecting = auditing.controls_with(report, "fail") | auditing.controls_with(report, "unknown")
    objecting |= auditing.controls_with(report, "waived")
    unexplained = []
    for result in report.results:
        if result.control == PEOPLE_CONTROL and result.status == "fail":
            service = report.services[result.subject]
            if objecting.isdisjoint([*service.paths[0].closed_by, *(fix.control for fix in service.fixes)]):
                unexplained.append(f"{result.subject}: {service.paths[0].summary} {service.paths[0].closed_by}")
    return unexplained


def unnamed_findings(report: Report) -> list[tuple[str, str]]:
    """Return the findings of high and critical controls that have no items."""
    results = (each for each in report.results if report.controls[each.control].severity in {"high", "critical"})
    failed = (each for each in results if each.status == "fail")
    return [(result.control, each.message) for result in failed for each in result.findings if not each.items]


def repeated_examples(report: Report, folder: Path) -> list[tuple[str, str]]:
    """Return the findings whose text to paste is already in their file, so that pasting it changes nothing."""
    found = []
    for result in (each for each in report.results if each.control.startswith(SELF_CONTAINED_EXAMPLES)):
        for finding in (each for each in result.findings if each.example and each.at.source in report.sources):
            path = folder / report.sources[finding.at.source].uri
            text = path.read_text(errors="replace") if path.is_file() else ""
            if "".join(finding.example.split()) in "".join(text.split()):
                found.append((result.control, finding.example))
    return found


@functools.cache
def read_about(path: Path) -> dict:
    """Return the content of `trap.yaml` or `base.yaml`. A base does not need the file. Do not modify the result."""
    return msgspec.yaml.decode(path.read_bytes()) if path.exists() else {}


def unknown_results(report: Report) -> set[tuple[str, str, str]]:
    return {result.key for result in report.results if result.status == "unknown"}


def evaluated_controls(report: Report) -> set[str]:
    return {result.control for result in report.results if result.status != "not_applicable"}


def changed_controls(before: Report, report: Report, wanted: set[str]) -> dict[str, set[str]]:
    """Return the keys of `trap.yaml` that describe a report. `before`: report of the base; `wanted`: controls that must
    fail. The control that counts people summarizes others, so `fails` does not have to name it."""
    fails = auditing.controls_with(report, "fail") - auditing.controls_with(before, "fail")
    return {
        "fails": fails - ({PEOPLE_CONTROL} - wanted),
        "unknown": {control for control, *_ in unknown_results(report) - unknown_results(before)},
        "no_results": set() if wanted else evaluated_controls(before) - evaluated_controls(report),
    }


def check_statements(path: Path, actual: dict, stated: dict, report: Report) -> None:
    """Fail if keys of a file do not describe the report. The message contains the results and the lines to write."""
    lines, controls = [], set()
    for key, value in actual.items():
        if value != stated[key]:
            items = value.items() if isinstance(value, dict) else ()
            text = "".join(f"\n  {control}: [{', '.join(results)}]" for control, results in items)
            lines.append(f"{key}:{text or ' [' + ', '.join(sorted(value)) + ']'}")
            controls |= {*value, *stated[key]} if items else set(value) ^ set(stated[key])
    if lines:
        results = auditing.describe(report, controls)
        advice = f"If these results are correct, write in {path.relative_to(auditing.ROOT)}:"
        pytest.fail("\n".join([results, advice, *lines]), pytrace=False)


def changed_paths(trap: Path) -> set[str]:
    """Return the paths that a trap adds, changes or deletes."""
    copied = {str(path.relative_to(trap)) for path in trap.rglob("*") if path.is_symlink() or not path.is_dir()}
    return (copied | set(auditing.changes(trap))) - {"trap.yaml"}


@functools.cache
def base_rows_without(base: Path, path: str) -> Rows:
    """Return the results of a base in which a file exists, but cannot be read."""
    with tempfile.TemporaryDirectory() as temporary:
        folder = base_folder(base, Path(temporary))
        (folder / path).parent.mkdir(parents=True, exist_ok=True)
        (folder / path).touch()
        return rows_without(folder, folder / path)


def passes_if_unreadable(base: Path, trap: Path, folder: Path, read: set[Path], evidence: Evidence) -> list[tuple]:
    """Return the results that pass or do not apply only if a file of the trap cannot be read. `read`: the files that
    were read for the evidence. Traps that change only the same file share one audit, unless its content also
    reaches the evidence through Git or the run store."""
    paths = changed_paths(trap)
    victims = [folder / path for path in sorted(paths) if folder / path in read and Path(path).name not in SETUP]
    before, found = rows(evidence) if victims else {}, []
    for victim in victims:
        has_other_reader = (folder / "store").exists() or any(folder.rglob(".git"))
        is_shared = len(paths) == 1 and not victim.is_symlink() and not has_other_reader
        after = base_rows_without(base, *paths) if is_shared else rows_without(folder, victim)
        found += [(victim.name, *change) for change in broken(before, after) if change[2] in {"pass", "not_applicable"}]
    return found


@functools.cache
def compared_traps() -> set[Path]:
    """Return the traps that the other engines also evaluate: one for each combination of a base and failed controls."""
    if os.environ.get("AUDITOR_COMPARE_ALL_TRAPS") == "1":
        return set(TRAPS)
    abouts = {trap: read_about(trap / "trap.yaml") for trap in TRAPS}
    return set({(about.get("base"), *sorted(about.get("fails", ()))): trap for trap, about in abouts.items()}.values())


def mark_trap(trap: Path):
    """Return a trap as a parameter, with the marks by which the quick and the short tests are selected."""
    about = read_about(trap / "trap.yaml")
    mark = pytest.mark.misconfiguration(fails=about.get("fails", ()), is_compared=trap in compared_traps())
    return pytest.param(trap, marks=[mark, pytest.mark.helm] if about.get("base") in BASES_WITH_CHART else [mark])


@pytest.mark.parametrize("base", BASES, ids=name)
def test_a_base_fails_nothing(base):
    """A base is compliant: it passes, and `base.yaml` states each failed control and each unknown result."""
    report, about, unknown = base_report(base), read_about(base / "base.yaml"), {}
    for control, aspect, resource in sorted(unknown_results(report)):
        unknown.setdefault(control, []).append(f"{aspect} {resource}")
    actual = {"fails": auditing.controls_with(report, "fail"), "unknown": unknown}
    stated = {"fails": set(about.get("fails", ())), "unknown": about.get("unknown", {})}
    check_statements(base / "base.yaml", actual, stated, report)
    assert auditing.controls_with(report, "pass")
    assert not auditing.controls_with(report, "error")


@pytest.mark.parametrize("base", ["flow", "gocdnext-documented"])
def test_an_unknown_number_of_people_does_not_affect_the_exit_code_without_github(base):
    report = base_report(auditing.FIXTURES / "base" / base)
    (result,) = (result for result in report.results if result.control == PEOPLE_CONTROL)
    assert needs_unconfigured_source(result, report.gaps)


def test_an_unknown_number_of_people_affects_the_exit_code_if_github_does_not_respond(tmp_path):
    folder = base_folder(auditing.FIXTURES / "base" / "github-actions", tmp_path)
    (folder / "answers.yaml").write_text("GET /repos/my-org/pay: {status: 500, body: {}}\n")
    report = auditing.audit(folder)
    (result,) = (result for result in report.results if result.control == PEOPLE_CONTROL)
    assert result.status == "unknown"
    assert not needs_unconfigured_source(result, report.gaps)


@pytest.fixture(scope="module")
def comparison():
    """Compare the recorded answers with the other engines after the last test, because starting OPA is slow. Without
    OPA, tests/policies/test_parity.py fails or is skipped."""
    recorded = Comparison(with_opa=shutil.which("opa", path=real.search_path()) is not None)
    yield recorded
    assert recorded.differences() == [], "The engines differ for these misconfigurations and controls."


@pytest.mark.parametrize("trap", [mark_trap(trap) for trap in TRAPS], ids=name)
def test_a_trap_turns_exactly_what_it_names(trap, tmp_path, comparison):
    """A trap states exactly the controls that fail and those that get new unknown results. If none fails, it also
    states those that lose all results. No result passes because a file of the trap cannot be read."""
    about = read_about(trap / "trap.yaml")
    if about["base"] in BASES_WITH_CHART:
        real.needs_helm()
    base = auditing.FIXTURES / "base" / about["base"]
    before = base_report(base)
    folder = auditing.lay(base, trap, tmp_path / "tree")
    with record_reads() as read:
        evidence = auditing.consistent_evidence(folder)
    recorder = comparison.recorder(name(trap), evidence) if trap in compared_traps() else None
    report = auditing.judge(evidence, policies=recorder)
    actual = changed_controls(before, report, set(about["fails"]))
    check_statements(trap / "trap.yaml", actual, {key: set(about.get(key, ())) for key in actual}, report)
    assert name(trap) in OTHER_CAUSES or not unexplained_services(report)
    assert not auditing.controls_with(report, "error")
    assert not unnamed_findings(report)
    assert not find_raw_names(report)
    assert not repeated_examples(report, folder)
    assert not find_contradictions(report)
    assert not passes_if_unreadable(base, trap, folder, read, evidence)


def test_a_trap_cannot_pass_because_its_file_is_unreadable(tmp_path):
    """The check finds results that pass only without the file, here because the evidence has lost its jobs."""
    base, traps = auditing.FIXTURES / "base/gocdnext-0.93", auditing.changing(".gocdnext/prod.yaml", "gocdnext/*")
    trap = next(trap for trap in traps if changed_paths(trap) == {".gocdnext/prod.yaml"})
    folder = auditing.lay(base, trap, tmp_path / "tree")
    with record_reads() as read:
        evidence = auditing.collect(folder)
    assert not passes_if_unreadable(base, trap, folder, read, evidence)
    assert passes_if_unreadable(base, trap, folder, read, replace(evidence, job={}, pipeline={}))


def test_a_trap_says_what_it_is():
    """Each trap has a title, an existing base and names only controls that exist."""
    for trap in TRAPS:
        about = read_about(trap / "trap.yaml")
        assert set(about) <= KEYS, name(trap)
        assert about.get("title"), name(trap)
        assert auditing.FIXTURES / "base" / about["base"] in BASES, name(trap)
        named = {*about["fails"], *about.get("unknown", ()), *about.get("no_results", ())}
        assert named <= auditing.library().controls.keys(), name(trap)


def test_a_new_unknown_result_counts_in_a_control_that_is_already_unknown():
    before = base_report(auditing.FIXTURES / "base" / "flow")
    unknown = next(result for result in before.results if result.status == "unknown")
    for other in (replace(unknown, subject="other"), replace(unknown, aspect="operation")):
        report = replace(before, results=[*before.results, other])
        assert changed_controls(before, report, set())["unknown"] == {unknown.control}


def test_a_compliant_configuration_cannot_lose_its_results():
    before = base_report(auditing.FIXTURES / "base" / "kyverno")
    for results in ([], [replace(result, status="not_applicable") for result in before.results]):
        lost = changed_controls(before, replace(before, results=results), set())["no_results"]
        assert lost == auditing.controls_with(before, "pass")
