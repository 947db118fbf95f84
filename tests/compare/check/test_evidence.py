"""`auditor check --evidence`: evaluate a change with the evidence of an earlier audit, without access to servers."""

import shutil

import msgspec
import pytest

from auditor import collect, config
from auditor.cli import run
from auditor.collect import baseline_evidence
from auditor.model.ids import is_within
from auditor.runs.anonymize import anonymize as published
from tests import auditing
from tests.collect.clusters import tree  # noqa: F401
from tests.compare.check.clones import HARMLESS, commit, edit, weaken
from tests.compare.check.with_evidence import (
    DOCUMENT,
    check,
    demo,
    pay,  # noqa: F401 (fixtures)
)
from tests.helpers.losing import broken, rows
from tests.helpers.repositories import git

# ruff: noqa: F811


def read(folder, *, days=7, document=None, as_of=auditing.AS_OF):
    """Return the evidence of a clone, completed with that of an earlier audit."""
    configuration = config.load(folder / "auditor.yaml")
    library = auditing.library()
    given = baseline_evidence.BaselineEvidence(DOCUMENT, document or demo(), as_of, days)
    return collect.collect(configuration, library, as_of=as_of, reader=collect.Reader(earlier_evidence=given))


@pytest.mark.parametrize("public", [False, True])
def test_statuses_match_the_complete_audit(pay, public):
    """This also applies to anonymized evidence."""
    result, whole = rows(read(pay, document=published(demo()) if public else demo())), rows(demo())
    mine = {
        row: status
        for row, status in whole.items()
        if is_within(row[2], "my-org/pay") or is_within(row[2], "production")
    }
    mine = {row: status for row, status in mine.items() if row[0] != "migrations.expand_contract"}  # asks for releases
    assert {row: result.get(row) for row in mine} == mine
    assert not any(is_within(subject, "my-org/shop") for _, _, subject in result)


def test_outdated_evidence_gives_unknown_results(pay):
    """No other status may depend on it."""
    fresh = rows(read(pay))
    assert broken(fresh, rows(read(pay, as_of="2026-12-24T14:30:00Z"))) == []
    mute = msgspec.structs.replace(
        demo(),
        assessable={**demo().assessable, "implementation": [], "operation": []},
        **{kind: {} for kind in ("branch", "branch_rule", "hosted_repository", "change", "bypass_use", "environment")},
        **{
            kind: {}
            for kind in ("bypass", "tag_bypass", "tag_rule", "hosted_code_owners", "ref_rules", "environment_refs")
        },
    )
    assert broken(fresh, rows(read(pay, document=mute))) == []


def test_change_is_evaluated_with_earlier_evidence(pay, capfd):
    """Data from GitHub comes from the evidence, and files come from the change."""
    code, output = check(capfd)
    assert (code, output.startswith(HARMLESS)) == (0, True)
    assert "is from evidence.json, which is 17 hours old" in check(capfd, "-v")[1]
    weaken(pay)
    code, output = check(capfd)
    assert (code, "duties.gate_quorum new finding" in output) == (1, True)


def test_outdated_evidence_is_reported(pay, capfd):
    """Certain findings still fail. Results that the change may affect are newly unknown."""
    code, output = check(capfd, as_of="2026-12-24T08:00:00Z")
    assert (code, "was not read. evidence.json is from 2026-11-24 and more than 7 days old" in output) == (0, True)
    assert check(capfd, "--max-age", "30", as_of="2026-12-24T08:00:00Z")[1].count("30 days old") == 0
    edit(pay / ".gocdnext/pr.yaml", "name: pr", "name: checks")  # GitHub requires the check `pr`
    assert check(capfd)[0] == 1
    code, output = check(capfd, "-v", as_of="2026-12-24T08:00:00Z")
    assert (code, "branches.required_checks new unknown result" in output) == (3, True)
    weaken(pay)
    assert check(capfd, as_of="2026-12-24T08:00:00Z")[0] == 1


def test_unsuitable_evidence_is_rejected(pay, capfd):
    """It belongs to another organization or scope, or has a newer or invalid format."""
    place = pay.parent / DOCUMENT
    sound = place.read_text()

    def refused(text):
        place.write_text(text)
        assert run(["check", "--evidence", f"../{DOCUMENT}"]) == 2
        return " ".join(capfd.readouterr().err.split())

    assert "a different `organization` than in auditor.yaml" in refused(sound.replace('"my-org"', '"other-org"'))
    assert "a different `scope.production.namespaces`" in refused(sound.replace(',"prod-shop"', ""))
    newer = refused(sound.replace('"schema_version":"3"', '"schema_version":"4"'))
    assert "it has format 4" in newer
    assert "this version of `auditor`" in refused(sound.replace('{"admission', '{"aaa":1,"admission', 1))
    assert "evidence.json: the file is incomplete" in refused("{")
    assert "evidence.json: invalid JSON" in refused("{]}")
    place.unlink()
    assert run(["check", "--evidence", f"../{DOCUMENT}"]) == 2
    assert "no such file" in capfd.readouterr().err


def test_production_of_evidence_applies_without_auditor_yaml(pay, capfd):
    git(pay, "rm", "-q", "auditor.yaml")
    commit(pay, "declare nothing")
    git(pay, "branch", "-f", "main")
    assert check(capfd)[0] == 0
    edit(pay / ".gocdnext/pr.yaml", "name: pr", "name: checks")
    assert check(capfd)[0] == 1


@pytest.fixture
def cluster(tree):
    """Return a repository with cluster manifests, and the evidence of an audit that read the cluster."""
    git(tree, "init", "-q", "-b", "main")
    git(tree, "remote", "add", "origin", "https://github.com/my-org/my-app.git")
    commit(tree, "begin")
    return tree, auditing.collect(tree)


def test_cluster_evidence_is_used_with_changed_manifests(cluster):
    folder, document = cluster
    before = rows(document)
    shutil.rmtree(folder / "live")  # it is not asked
    assert rows(read(folder, document=document)) == before
    policy = folder / "cluster/signed.yaml"
    policy.write_text(policy.read_text().replace("Enforce", "Audit"))
    after = rows(read(folder, document=document))
    changed = {
        (control, aspect)
        for control, aspect, subject in before
        if after[control, aspect, subject] != before[control, aspect, subject]
    }
    assert ("signatures.admission_policy", "design") in changed
    assert ("signatures.admission_policy", "implementation") not in changed


def test_deleted_files_are_not_taken_from_evidence(pay):
    (pay / ".gocdnext/pr.yaml").unlink()
    result = read(pay)
    assert "my-org/pay#pr" in demo().pipeline
    assert "my-org/pay#pr" not in result.pipeline
    assert not any(identity.startswith("my-org/pay#pr/") for identity in result.job)


def test_changed_scope_does_not_disable_controls(pay, capfd):
    """The evidence was collected with the previous scope, so results are unknown with the new one."""
    edit(pay / "auditor.yaml", "namespaces: [prod, ", "namespaces: [live, prod, ")
    code, output = check(capfd, "-v")
    assert (code, "auditor.yaml Changed." in output) == (0, True)
    assert "disables  " not in output
