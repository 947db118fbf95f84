"""Contents, reproducibility and verification of evidence bundles."""

import itertools
import json
import subprocess
import zipfile
from types import SimpleNamespace as Named

import pytest

from auditor.errors import BundleError
from auditor.policy import evaluation, library
from auditor.policy.engine.embedded import EmbeddedEngine
from auditor.runs.bundle import reevaluate, signing, verifying
from tests import auditing, real
from tests.runs.bundle import making


def verify(data, tmp_path, **trusted):
    path = tmp_path / "evidence.zip"
    path.write_bytes(data)
    return verifying.verify(path, verifying.TrustAnchors(**trusted))


def judgement(verification):
    return next(check for check in verification.checks if check.what == "judgement")


def test_signed_bundle_is_verified(tmp_path):
    """Without a timestamp, the times are not proven. The pages of this bundle are placeholders."""
    result = verify(making.make_bundle(), tmp_path, key=signing.public_key(making.PUBLIC, "key"))
    states = {check.what: check.state for check in result.checks}
    assert [name for name, state in states.items() if state != "proven"] == ["time", "origin", "pages"]
    assert result.exit_code == 3
    assert result.manifest["asked"] == making.ASKED
    assert "All reports are identical" in judgement(result).said


def test_bundles_are_reproducible():
    """Only the signature differs."""
    first = making.make_bundle(signed=False)
    making.make_bundle.cache_clear()
    assert making.make_bundle(signed=False) == first
    rebuilt, other = making.read_zip(making.make_bundle()), making.read_zip(first)
    assert rebuilt.keys() - other.keys() == {"signature.json"}
    assert all(rebuilt[path] == data for path, data in other.items())


def test_earlier_runs_consist_of_their_records(tmp_path):
    """All records are included, so that no run can be missing."""
    whole, part = (
        making.read_zip(making.make_bundle(signed=False)),
        making.read_zip(making.make_bundle(2, signed=False)),
    )
    assert making.record_path(1) in part
    assert set(making.content_paths(part)) < set(making.content_paths(whole))
    runs = next(check for check in verify(making.make_bundle(2, signed=False), tmp_path).checks if check.what == "runs")
    assert runs.state == "proven"
    assert "runs 1 to 3" in runs.said
    assert "For run 1, the bundle contains only the record." in runs.details


def test_sha256sum_accepts_the_hashes(tmp_path):
    with zipfile.ZipFile(making.save_bundle(tmp_path)) as file:
        file.extractall(tmp_path / "unpacked")
    command = [real.tool("sha256sum"), "--check", "--strict", "SHA256SUMS"]
    result = subprocess.run(command, cwd=tmp_path / "unpacked", capture_output=True, text=True, check=True)
    assert len(result.stdout.splitlines()) == len(making.read_zip(making.make_bundle())) - 2


def test_other_build_compares_statuses(tmp_path, monkeypatch):
    """Messages and built-in policies of a build that is no release can differ."""
    data = making.make_bundle()
    monkeypatch.setattr(reevaluate.package_data, "build_hash", lambda: "another")
    monkeypatch.setattr("auditor.releases.recognize", lambda *_: None)
    numbers = itertools.count()
    monkeypatch.setattr(reevaluate.json, "sha256", lambda _: str(next(numbers)))
    monkeypatch.setattr(reevaluate, "_changed_policies", lambda _: ["policies/controls/duties/gate_quorum.rego"])
    result = verify(data, tmp_path)
    assert result.exit_code == 3
    assert "but other content can differ in 3 reports" in judgement(result).said
    assert judgement(result).details[0].startswith("1 built-in policy differs from this build")


def test_earlier_version_cannot_evaluate(tmp_path, monkeypatch):
    monkeypatch.setattr(reevaluate, "__version__", "0.0.9")
    result = verify(making.make_bundle(), tmp_path)
    assert result.exit_code == 3
    assert judgement(result).state == "not checked"


@pytest.mark.parametrize(
    ("versions", "later"), [(("0.10.0", "0.9.1"), True), (("1.0", "1.0.0"), False), (("1.0.0+x", "1.0.0"), False)]
)
def test_versions_are_compared_as_numbers(versions, later):
    first, other = map(reevaluate.parse_version, versions)
    assert (first > other) is later


def test_bundle_without_runs_proves_nothing(tmp_path):
    result = verify(making.make_bundle(4, signed=False), tmp_path)
    output = {check.what: (check.state, check.said) for check in result.checks}
    assert result.exit_code == 3
    assert output["runs"] == ("not proven", "The bundle contains no runs.")
    assert output["judgement"][0] == "not proven"


def test_first_and_last_unchanged_run_are_evaluated():
    output = {"as_of": "", "tool": {}, "build": "", "exit_code": 0, "summary": {}, "policies": "", "processes": {}}
    output |= {"regressions": None, "format": "2"}

    def run(number, tree):
        document = Named(tree=tree, head={"as_of": ""})
        return Named(number=number, evidence=document, report=document, **output)

    assert list(reevaluate._runs_to_evaluate([run(number, tree) for number, tree in enumerate("abbbba")])) == [
        0,
        1,
        4,
        5,
    ]


def test_random_selection_is_not_proven(tmp_path):
    """The output lists the selected runs."""
    result = judgement(verifying.verify(making.save_bundle(tmp_path), verifying.TrustAnchors(), most=1))
    assert (result.state, result.said[:11]) == ("not proven", "1 of 3 runs")
    assert result.details[0] in {f"selected at random: {number}" for number in (1, 2, 3)}


def test_invalid_public_keys_are_rejected():
    for data in (b"", b"-----BEGIN PUBLIC KEY-----", making.KEY):
        with pytest.raises(BundleError) as raised:
            signing.public_key(data, "key.pub")
        assert raised.value.hint


def test_verification_as_json(tmp_path):
    import msgspec

    result = json.loads(msgspec.json.encode(verify(making.make_bundle(), tmp_path)))
    assert {
        "schema_version",
        "conclusion",
        "file",
        "sha256",
        "manifest",
        "checks",
        "exit_code",
        "next_step",
    } == result.keys()
    assert {"what", "state", "said", "details", "hint"} == result["checks"][0].keys()


def test_run_without_guarded_rule_heads_is_refused(tmp_path, monkeypatch):
    (tmp_path / "custom/team").mkdir(parents=True)
    name = "policies/controls/duties/gate_quorum.rego"
    metadata = auditing.library().modules[name].partition("\npackage ")[0]
    (tmp_path / "custom/team/lost.rego").write_text(
        f"{metadata}\npackage controls.team.lost\nsubjects contains id if some id, _ in input.job\n"
        'failures contains {"subject": id, "message": note.text, "at": job.at} if {\n'
        '\tid := min(subjects)\n\tjob := input.job[id]\n\tsome note in [{"text": "Failed."}, {}]\n}\n'
    )
    policies = library.load([tmp_path / "custom"])
    with monkeypatch.context() as patch:
        patch.setattr(EmbeddedEngine, "guards_heads", False)
        report = evaluation.evaluate(making.daily_runs()[1][0], policies)
    data = making.make_forged_bundle(report, policies.modules)
    assert "pass in the report, fail in the new evaluation" in judgement(verify(data, tmp_path)).details[0]
    monkeypatch.setattr(reevaluate.package_data, "build_hash", lambda: "another")
    assert verify(data, tmp_path).exit_code == 1
