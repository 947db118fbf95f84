"""The confirmations that a release has printed are in force after `auditor upgrade`, unless their source has changed."""

import shutil
import tarfile
from pathlib import Path

import pytest
from msgspec.structs import replace

from auditor import api
from auditor.api.upgrade import confirmations as conversion
from auditor.policy.current_people import CurrentPeople
from auditor.runs.anonymize import anonymize
from tests import auditing, real
from tests.releases import confirmations
from tests.releases.documents import STORED

STATES = {path.parent.name: confirmations.read_states(path.parent) for path in STORED.glob(f"*/{confirmations.STATES}")}
CORRECTED: dict[tuple[str, str], list[str]] = {}
"""Release and case -> its states, if they differ on purpose, such as for a question that `auditor` now answers itself."""
FORMER_GUESSES = {"job-disclosures": "my-org/pay#other.yml/deploy", "more-yml-go-other-stage": "shop#more.yml/go"}
"""Case -> a job for which these releases guessed whether it changes production. It now has a question."""
NEED_REPORT = {"branch-main-last-push"}
"""Cases whose fingerprints cannot be reproduced, besides those that 1.0.0 printed."""
ADVICE = "An upgrade would cancel confirmations. Convert them in auditor/api/upgrade/confirmations.py."


@pytest.fixture(scope="module")
def cases(tmp_path_factory: pytest.TempPathFactory) -> Path:
    folder = tmp_path_factory.mktemp("confirmations")
    for release in STATES:
        confirmations.unpack_cases(STORED / release, folder / release)
    with tarfile.open(STORED / "1.3.0/confirmation-reports.tar.xz") as archive:
        archive.extractall(folder / "reports", filter="data")
    return folder


def list_states(case: Path) -> list[str]:
    return list(confirmations.list_states(confirmations.audit_case(case)).values())


def read_settings(case: Path) -> str:
    return next(case.glob("files/*/auditor.yaml")).read_text("utf-8")


def list_distinct_cases() -> list[tuple[str, str]]:
    """Releases 1.1.0 to 1.3.0 have the same projects and fingerprints."""
    releases = sorted(STATES.keys() - {"1.1.0", "1.2.0"})
    return [(each, name) for each in releases for name in STATES[each] if name not in FORMER_GUESSES]


@pytest.mark.parametrize(("name", "job"), FORMER_GUESSES.items())
def test_only_the_confirmations_for_a_former_guess_end(cases: Path, tmp_path: Path, name: str, job: str) -> None:
    case = shutil.copytree(cases / "1.3.0" / name, tmp_path / name)
    confirmations.upgrade_case(case)
    report = confirmations.audit_case(case)
    ended = [question for question, state in confirmations.list_states(report).items() if state != "in force"]

    assert ended and all(job.partition("#")[2] in question for question in ended)
    assert any(each.id.startswith(f"{job}/") and each.state == "open" for each in report.questions)


@pytest.mark.parametrize(("release", "name"), list_distinct_cases())
def test_a_stored_confirmation_is_in_force_after_the_upgrade(
    cases: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch, release: str, name: str
) -> None:
    monkeypatch.setattr(CurrentPeople, "of", lambda _: CurrentPeople())  # two samples lack their people as members
    case, stored = shutil.copytree(cases / release / name, tmp_path / name), list(STATES[release][name].values())
    if any(case.rglob("Chart.yaml")):
        real.needs_helm()
    if (before := list_states(case)) == stored:
        return
    assert set(before) <= {*stored, "lapsed", "not judged"}  # the latter for an ID with the path of a download
    report = cases / f"reports/{name}.json" if release == "1.0.0" or name in NEED_REPORT else None
    settings = read_settings(case).splitlines()
    assert confirmations.upgrade_case(case, report).changed, ADVICE
    assert list_states(case) == CORRECTED.get((release, name), stored), ADVICE
    edited = {old for old, new in zip(settings, read_settings(case).splitlines(), strict=True) if old != new}
    assert all("question:" in line or "fingerprint:" in line for line in edited)


def test_the_upgrade_lists_a_confirmation_of_an_unknown_person(cases: Path, tmp_path: Path) -> None:
    case = shutil.copytree(cases / "1.3.0/bypass", tmp_path / "case")
    heading, first, *_ = confirmations.upgrade_case(case).open
    assert "a leaver or an unknown person" in heading
    assert "names an unknown person, for 1 exception" in first


def edit_sources(case: Path, old: str, new: str) -> None:
    for path in (each for each in case.rglob("*.y*ml") if each.name != "auditor.yaml" or old == "Vercel"):
        path.write_text(path.read_text("utf-8").replace(old, new), "utf-8")


@pytest.mark.parametrize("is_edited_first", [False, True])
@pytest.mark.parametrize(
    ("name", "question", "old", "new"),
    [
        ("job-digest-checks", "shop#other.yml/go/production", "acme/delivery", "acme/other"),
        ("job-disclosures", "my-org/pay#other.yml/deploy/job.disclosures", "sync.py", "push.py"),
        ("unlisted-jobs", "my-org/shop#unlisted-jobs", "FLY_API_TOKEN", "FLY_TOKEN"),
        ("what-counts-as-a-release", "shop#other-system", "Vercel", "Netlify"),
    ],
)
def test_an_edit_of_the_source_ends_a_confirmation(
    cases: Path, tmp_path: Path, name: str, question: str, old: str, new: str, is_edited_first: bool
) -> None:
    case = shutil.copytree(cases / "1.0.0" / name, tmp_path / name)
    if is_edited_first:
        edit_sources(case, old, new)
    outcome = confirmations.upgrade_case(case, cases / f"reports/{name}.json")
    edit_sources(case, old, new)
    assert confirmations.list_states(confirmations.audit_case(case))[question] == "lapsed"
    assert any(question in line for line in outcome.open) == is_edited_first


@pytest.mark.parametrize("is_edited", [False, True])
def test_a_reworded_gap_is_converted_only_if_its_file_is_unchanged(
    cases: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch, is_edited: bool
) -> None:
    monkeypatch.setattr(conversion.CurrentQuestions, "reproduce", lambda *_: [])  # as if all messages had other words
    case = shutil.copytree(cases / "1.0.0/job-disclosures", tmp_path / "case")
    edit_sources(case, "24.04", "22.04" if is_edited else "24.04")
    assert "--report" in confirmations.upgrade_case(case).open[-1]
    confirmations.upgrade_case(case, cases / "reports/job-disclosures.json")
    assert ("lapsed" in list_states(case)) == is_edited
    assert confirmations.upgrade_case(case, cases / "reports/job-disclosures.json").changed == []


def test_an_assumption_whose_values_have_changed_is_not_converted(cases: Path, tmp_path: Path) -> None:
    case = shutil.copytree(cases / "1.0.0/examples", tmp_path / "case")
    earlier = api.read_report(cases / "reports/examples.json")
    audit = confirmations.audit_case(case)
    changed = replace(audit, assumed=[replace(each, values=("other",), value="other") for each in audit.assumed])
    for report, is_converted in (
        (audit, True),
        (replace(changed, scope=replace(audit.scope, bypass_actors=["other"])), False),
    ):
        assert bool(conversion.Conversions(report, lambda name: [name], earlier, None).converted) == is_converted


def test_a_stored_confirmation_stays_valid_in_public_evidence(cases: Path, tmp_path: Path) -> None:
    case = shutil.copytree(cases / "1.0.0/unlisted-jobs", tmp_path / "case")
    confirmations.upgrade_case(case, cases / "reports/unlisted-jobs.json")
    evidence = confirmations.collect_case(case)
    assert [line.state for line in auditing.judge(anonymize(evidence)).confirmations] == ["in force"]


def test_a_new_case_replaces_the_earlier_case_with_its_name(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    (tmp_path / "new/unsupported-jenkins").mkdir(parents=True)
    (tmp_path / "new/unsupported-jenkins/case.json").touch()
    monkeypatch.setattr(confirmations, "NEW_CASES", tmp_path / "new")
    confirmations.gather_cases(tmp_path / "all")
    assert [path.name for path in (tmp_path / "all/unsupported-jenkins").iterdir()] == ["case.json"]


def test_a_release_cannot_silently_omit_a_question(tmp_path: Path) -> None:
    confirmations.unpack_cases(STORED / "1.0.0", tmp_path)
    next((tmp_path / "unsupported-jenkins").rglob("Jenkinsfile")).unlink()
    with pytest.raises(RuntimeError, match="organization#unsupported/jenkins"):
        confirmations.confirm_case(tmp_path / "unsupported-jenkins")
