"""What a pipeline file that the server refuses does to an audit: it can fail a control, and nothing passes because of it."""

import msgspec
import pytest

from auditor.model.ids import is_within
from tests import auditing
from tests.helpers.losing import broken, rows
from tests.policies.laws import losses

BASE = auditing.FIXTURES / "base/gocdnext-0.93"


def changed(tmp_path, name, old, new):
    """The evidence of the compliant base with one text replaced in a pipeline file."""
    folder = auditing.lay(BASE, None, tmp_path / "tree")
    file = folder / ".gocdnext" / name
    assert old in file.read_text()
    file.write_text(file.read_text().replace(old, new, 1))
    return auditing.collect(folder)


@pytest.fixture(scope="module")
def sound(tmp_path_factory):
    return rows(auditing.collect(auditing.lay(BASE, None, tmp_path_factory.mktemp("sound") / "tree")))


def test_only_what_leans_on_a_refused_file_turns(sound, tmp_path):
    """A misspelt key in one file: that file fails, what passed in its pipeline, or because of it, is unknown, and all else is as it was."""
    after = rows(changed(tmp_path, "pr.yaml", "\nstages:", "\nstagess: []\nstages:"))
    turned = {row: status for row, status in after.items() if sound.get(row) != status}
    assert {row: status for row, status in turned.items() if status != "unknown"} == {
        ("pipelines.honoured_keys", "design", "my-org/.gocdnext/pr.yaml"): "fail"
    }
    leaning = {(control, subject) for (control, _, subject), status in turned.items() if status == "unknown"}
    assert ("pipelines.roles", "my-org") in leaning
    assert all(is_within(subject, "my-org#pr") for control, subject in leaning if control != "pipelines.roles")
    assert not any(is_within(subject, "my-org#pr") for (_, _, subject), status in after.items() if status == "pass")


def test_a_failure_of_a_refused_file_stands(sound, tmp_path):
    """One vote in a file that is refused for another reason is still one vote too few."""
    after = rows(changed(tmp_path, "prod.yaml", "required: 2", "required: 1\n      exclude_pr_author: true"))
    assert after["duties.gate_quorum", "design", "my-org#prod/deploy-prod"] == "fail"


def test_a_tab_leaves_nothing_that_looks_good(tmp_path):
    """Of a repository whose only pipeline file cannot be parsed, nothing passes and each prerequisite is unknown."""
    folder = tmp_path / "tree"
    (folder / ".gocdnext").mkdir(parents=True)
    (folder / ".gocdnext/prod.yaml").write_text("stages: [deploy]\njobs:\n\tdeploy: {stage: deploy}\n")
    (folder / "auditor.yaml").write_text(
        "organization: my-org\nscope: {production: {namespaces: [prod]}}\nsources: {gocdnext: {path: .gocdnext}}\n"
    )
    report = auditing.audit(folder)
    assert auditing.controls_with(report, "fail") == {"pipelines.honoured_keys"}
    assert not auditing.controls_with(report, "pass")
    assert {line.status for line in report.prerequisites.values()} == {"unknown"}


def test_a_second_jobs_hides_nothing(sound, tmp_path):
    """`jobs` written twice is no YAML to the server: the first one's gate is not gone, what it held is unread."""
    gate = "\njobs: {approve: {stage: gate, approval: {required: 2}}}\n"
    after = rows(changed(tmp_path, "prod.yaml", "\njobs:", gate + "jobs:"))
    quorum = {status for (control, _, _), status in after.items() if control == "duties.gate_quorum"}
    assert "unknown" in quorum
    assert not quorum & {"fail", "not_applicable"}
    assert all(status != "pass" or sound.get(row) == "pass" for row, status in after.items())


def test_losing_facts_beside_a_refused_file_settles_nothing(tmp_path):
    """The laws hold where something is not in force: no loss of a gate or a pipeline adds a pass, a failure or a `not_applicable`."""
    evidence = changed(tmp_path, "release.yaml", "\nstages:", "\nstagess: []\nstages:")
    unapplied = [gap for gap in evidence.gaps if gap.unapplied]
    assert unapplied
    for kind in ("gate", "pipeline", "pipeline_file"):
        before = rows(evidence, kind)
        for what, lost in losses(evidence, {kind}):
            kept = msgspec.structs.replace(lost, gaps=[*(gap for gap in lost.gaps if not gap.unapplied), *unapplied])
            assert not broken(before, rows(kept, kind)), what
