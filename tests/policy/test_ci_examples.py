"""Reports show remediation examples only for the CI systems that the audited repositories use."""

from auditor.model.place import Source
from auditor.policy.texts.ci_examples import fix_for_source, select_examples, used_ci_systems
from tests.reports.minimal import control

EXAMPLES = {
    "gocdnext image": "image: a",
    "gocdnext plugin": "uses: b",
    "GitHub Actions": "- uses: c",
    "SQL": "SELECT 1",
}


def source(collector: str) -> Source:
    return Source(uri="pipeline.yml", kind="file", collector=collector)


def test_only_read_pipeline_files_count():
    assert used_ci_systems([source("github_actions"), source("kubernetes")]) == {"GitHub Actions"}


def test_examples_of_other_ci_systems_are_left_out():
    assert list(select_examples(EXAMPLES, {"GitHub Actions"})) == ["GitHub Actions", "SQL"]
    assert select_examples(EXAMPLES, set()) == EXAMPLES


def test_the_location_of_a_finding_decides_if_both_are_used():
    """An example that is the only one needs no name."""
    examples = {name: text for name, text in EXAMPLES.items() if name != "SQL"}
    both = control("digests.plugins_pinned", remediation="Pin it.", remediation_examples=examples)
    assert fix_for_source(both, source("github_actions")) == ("Pin it.", "- uses: c")
    fix, example = fix_for_source(both, source("gocdnext"))
    assert "gocdnext plugin" in fix
    assert "- uses: c" not in fix
    assert example == ""


def test_the_remediation_of_the_control_applies_otherwise():
    pinned = control(
        "digests.plugins_pinned", remediation="Pin it.", remediation_examples={"GitHub Actions": "- uses: c"}
    )
    assert fix_for_source(pinned, source("github_actions")) == ("", "")
    assert fix_for_source(pinned, source("github")) == ("", "")
    assert fix_for_source(pinned, None) == ("", "")
