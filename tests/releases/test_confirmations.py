"""The confirmations that a release has printed stay valid when this version collects the same projects."""

import json
import re
from pathlib import Path

import pytest

from auditor.analysis.questions import find_earlier_fingerprints
from auditor.analysis.vocabulary import unknown_inputs
from auditor.model import earlier_messages
from auditor.runs.anonymize import anonymize
from tests import auditing, real
from tests.helpers import sources
from tests.releases import confirmations
from tests.releases.decisions import list_decisions
from tests.releases.documents import STORED

STATES = {path.parent.name: confirmations.read_states(path.parent) for path in STORED.glob(f"*/{confirmations.STATES}")}
CORRECTED: dict[tuple[str, str], confirmations.States] = {}
"""Release and case -> the states that differ on purpose, such as for a question that `auditor` now answers itself."""
ADVICE = "An upgrade would cancel confirmations. Keep accepting the earlier ID and fingerprint of these questions."
REWORDING = "Add the new words to `REWORDED` in model/earlier_messages.py. See fixtures/formats/README.md."


@pytest.fixture(scope="module")
def cases(tmp_path_factory: pytest.TempPathFactory) -> Path:
    folder = tmp_path_factory.mktemp("confirmations")
    for release in STATES:
        confirmations.unpack_cases(STORED / release, folder / release)
    return folder


@pytest.mark.parametrize(("release", "name"), [(each, name) for each in sorted(STATES) for name in STATES[each]])
def test_a_stored_confirmation_does_not_lapse(cases: Path, release: str, name: str) -> None:
    case, stored = cases / release / name, STATES[release][name]
    if any(case.rglob("Chart.yaml")):
        real.needs_helm()
    report = confirmations.audit_case(case)
    assert set(stored.values()) <= {"in force", "expires soon", "not judged"}
    assert confirmations.list_states(report) == stored | CORRECTED.get((release, name), {}), ADVICE


@pytest.mark.parametrize(
    ("name", "question", "old", "new"),
    [
        ("job-digest-checks", "shop#other.yml/go/production", "acme/delivery", "acme/other"),
        ("digests-preflight-match", "shop#cd.yml/deploy/assumed-production", "zork", "blip"),
        ("digests-preflight-match", "shop#cd.yml/deploy/rollouts.watched", "zork", "blip"),
        ("unlisted-jobs", "my-org/shop#unlisted-jobs", "FLY_API_TOKEN", "FLY_TOKEN"),
        ("what-counts-as-a-release", "shop#other-system", "Vercel", "Netlify"),
    ],
)
def test_another_value_changes_both_fingerprints(tmp_path: Path, name: str, question: str, old: str, new: str) -> None:
    def list_fingerprints() -> set[str]:
        report = confirmations.audit_case(tmp_path / name)
        [current] = [each.fingerprint for each in report.questions if each.id == question]
        return {current, find_earlier_fingerprints(report)[question]}

    confirmations.unpack_cases(STORED / "1.0.0", tmp_path)
    before = list_fingerprints()
    for path in (tmp_path / name).rglob("*.y*ml"):
        path.write_text(path.read_text("utf-8").replace(old, new), "utf-8")
    assert len(before | list_fingerprints()) == 4


def test_each_sentence_in_the_fingerprints_of_1_0_0_can_be_restored() -> None:
    def list_texts(file: str) -> list[str]:
        if file.endswith(".rego"):
            return re.findall(r'"((?:[^"\\\n]|\\.)*)"', (sources.ROOT / file).read_text("utf-8"))
        return [text for _, text in sources.parse(sources.ROOT / file).strings]

    stored = json.loads(Path(__file__).with_name("earlier_sentences.json").read_bytes())
    restored = {file: set(map(earlier_messages.restore_wording, list_texts(file))) for file in stored}
    assert [(file, text) for file in stored for text in stored[file] if text not in restored[file]] == [], REWORDING


def test_a_reworded_message_keeps_both_fingerprints(cases: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    case, question = cases / "1.0.0/cache-turbo", "my-org/pay#input/my-org/*-config"
    before = list_decisions(confirmations.audit_case(case))
    monkeypatch.setitem(unknown_inputs._REASONS, "commit", "The commit is unknown.")
    report = confirmations.audit_case(case)
    assert list_decisions(report).fingerprints[question] == before.fingerprints[question]
    assert confirmations.list_states(report)[question] == "lapsed"
    earlier = "The files do not show which commit is checked out."
    monkeypatch.setitem(earlier_messages.REWORDED, "The commit is unknown.", earlier)
    assert confirmations.list_states(confirmations.audit_case(case)) == STATES["1.0.0"][case.name]


def test_a_stored_confirmation_stays_valid_in_public_evidence(cases: Path) -> None:
    evidence = confirmations.collect_case(cases / "1.0.0/unlisted-jobs")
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
