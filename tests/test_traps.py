"""Every trap turns exactly the controls it names, on an input that is otherwise compliant. Adding one needs no Python:
see fixtures/traps."""

from __future__ import annotations

import functools
import shutil
from pathlib import Path

import msgspec
import pytest

from auditor.model import Report
from auditor.model.control import PEOPLE_CONTROL
from auditor.model.report import needs_unconfigured_source
from tests import auditing, real
from tests.losing import greened, rows
from tests.parity import Comparison

TRAPS = sorted(path.parent for path in (auditing.FIXTURES / "traps").glob("*/*/trap.yaml"))
BASES = sorted(path.parent for path in (auditing.FIXTURES / "base").glob("*/auditor.yaml"))
OTHER_CAUSES = {
    "github_actions/06-environment-as-free-text": "`credentials.scoped` accepts an environment that is an input",
    "gocdnext/server-alone-two-accounts": "no control evaluates whether one person has two accounts in a group",
}
"""Traps in which one person is enough although the controls that close the path pass -> reason."""


def name(path: Path) -> str:
    return "/".join(path.parts[-2:])


def base_folder(base: Path, target: Path) -> Path:
    return auditing.lay(base, None, target / "tree")


@functools.cache
def base_report(base: Path):
    import tempfile

    with tempfile.TemporaryDirectory() as folder:
        return auditing.audit(base_folder(base, Path(folder)))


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


@pytest.mark.parametrize("base", BASES, ids=name)
def test_a_base_fails_nothing(base):
    """A base is compliant: nothing fails and nothing is an error."""
    report = base_report(base)
    bad = auditing.controls_with(report, "fail") | auditing.controls_with(report, "error")
    allowed = (
        set((msgspec.yaml.decode((base / "base.yaml").read_bytes()) or {}).get("fails", []))
        if (base / "base.yaml").exists()
        else set()
    )
    assert bad == allowed, auditing.describe(report, bad)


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
    OPA, tests/test_parity.py fails or is skipped."""
    recorded = Comparison(with_opa=shutil.which("opa", path=real.search_path()) is not None)
    yield recorded
    assert recorded.differences() == [], "The engines differ for these misconfigurations and controls."


@pytest.mark.sampled
@pytest.mark.parametrize("trap", TRAPS, ids=name)
def test_a_trap_turns_exactly_what_it_names(trap, tmp_path, comparison):
    """The one change of a trap makes the controls that it names fail, no other, and those it says so of unknown; where
    a file of it cannot be read, nothing passes for that. The control that counts people summarizes others, so a trap
    does not have to name it."""
    if trap.parent.name == "helm":
        real.needs_helm()
    about = msgspec.yaml.decode((trap / "trap.yaml").read_bytes())
    base = auditing.FIXTURES / "base" / about["base"]
    before = base_report(base)
    folder = auditing.lay(base, trap, tmp_path / "tree")
    evidence = auditing.consistent_evidence(folder)
    report = auditing.judge(evidence, policies=comparison.recorder(name(trap), evidence))
    turned = auditing.controls_with(report, "fail") - auditing.controls_with(before, "fail")
    wanted = set(about["fails"])
    turned -= {PEOPLE_CONTROL} - wanted
    assert name(trap) in OTHER_CAUSES or not unexplained_services(report)
    assert turned == wanted, f"{about['title']}\n{auditing.describe(report, turned ^ wanted)}"
    assert set(about.get("unknown", ())) <= auditing.controls_with(report, "unknown")
    assert not auditing.controls_with(report, "error")
    names = {str(path.relative_to(trap)) for path in trap.rglob("*")} | set(auditing.changes(trap))
    own = [path for name in sorted(names) if (path := folder / name).is_file() and path.name != "auditor.yaml"]
    assert not greened(folder, own, rows(evidence) if own else {})


@pytest.mark.parametrize("trap", TRAPS, ids=name)
def test_a_trap_says_what_it_is(trap):
    """Each trap has a title, an existing base and names only controls that exist."""
    about = msgspec.yaml.decode((trap / "trap.yaml").read_bytes())
    assert set(about) <= {"title", "base", "fails", "reason", "unknown", "first", "changes"}
    assert about["title"]
    assert (auditing.FIXTURES / "base" / about["base"] / "auditor.yaml").is_file()
    assert {*about["fails"], *about.get("unknown", ())} <= set(auditing.library().controls)
