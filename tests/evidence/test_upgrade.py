"""`upgrade` converts format 1 without changing its argument, and names the release that reads a later format."""

import copy
import gzip
import json

import msgspec
import pytest

from auditor.errors import AnnotationError, EvidenceError
from auditor.evidence.upgrade import quotations, upgrade
from auditor.evidence.upgrade.policies import upgrade_metadata
from auditor.evidence.upgrade.runs import combine_variants
from auditor.policy.metadata.annotations import control_of
from tests.releases.documents import STORED

POLICY = """# METADATA
# title: Every job has a gate
# description: Why.
# custom:
#   severity: medium
#   aspects: [design]
{keys}
#   per: repository
#   remediation: Add a gate.
#   added_in: "1"
package controls.own.gated
"""
CURRENT = """#   subjects: [job]
#   subjects_description: production jobs
#   reads: [job.touches, absent gate.required]
#   looks_up: [pipeline.name, absent chart]"""
EARLIER = """#   population: [job]
#   requires:
#     - job.touches
#   finds: [gate.required]
#   consults: [pipeline.name]
#   seeks: [chart]
#   population_how: production jobs"""


def read(name):
    return json.loads(gzip.decompress((STORED / f"1.3.0/{name}.json.gz").read_bytes()))


@pytest.mark.parametrize("name", ["evidence", "report"])
def test_a_document_is_converted_once_and_in_a_copy(name):
    stored = read(name)
    original, upgraded = copy.deepcopy(stored), upgrade(stored)
    assert stored == original
    assert (upgraded["schema_version"], {gap["code"] for gap in upgraded["gaps"]}) == ("3", {"recorded"})
    assert upgrade(upgraded) is upgraded


def test_evidence_loses_its_source_lines_and_keeps_its_settings():
    stored = read("evidence")
    [lines] = (source["lines"] for source in stored["sources"].values() if source["kind"] == "configuration")
    upgraded = upgrade(stored)
    settings = upgraded["written_settings"]
    assert not any("lines" in source for source in upgraded["sources"].values())
    assert lines[str(settings["lines"]["/organization"])] == f"organization: {settings['values']['organization']}"


def test_a_check_loses_its_edited_lines():
    edit = {"start": 1, "added": 1, "removed": 1}
    differences, opened = ([{"edit": edit | {"before": "a: 1", "after": "a: 2"}}] for _ in range(2))
    report = {"comparison": {"differences": differences, "services": [{"opened": opened}]}}
    for step in quotations.REPORT_STEPS:
        step(report)
    assert differences == opened == [{"edit": edit}]


@pytest.mark.parametrize(
    ("document", "hint"),
    [
        ({"schema_version": "4", "release": "3.4.0"}, "Install `auditor` 3.4.0 or later."),
        ({"format": "4", "tool": {"version": "3.1.0+g1a2b3c4"}}, "Install `auditor` 3.1.0 or later."),
        ({"schema_version": "4"}, "Install a later release of `auditor` than"),
        ({"schema_version": ["1"]}, "no one edited it"),
        ({"schema_version": "1", "containers": {}, "gaps": [{}]}, "It may have been edited"),
    ],
)
def test_another_format_is_refused_with_the_next_step(document, hint):
    with pytest.raises(EvidenceError) as caught:
        upgrade(document)
    assert hint in caught.value.hint


def test_only_stored_policies_can_have_the_earlier_keys():
    def read_control(source):
        return msgspec.structs.replace(control_of("own/gated.rego", source), line=0)

    assert read_control(upgrade_metadata(POLICY.format(keys=EARLIER))) == read_control(POLICY.format(keys=CURRENT))
    with pytest.raises(AnnotationError, match="population"):
        read_control(POLICY.format(keys=EARLIER))


def test_a_history_reads_one_result_for_all_variants_of_a_resource():
    stored = [
        {"control": "c", "aspect": "design", "subject": subject, "status": status, "findings": findings}
        for subject, status, findings in (
            ("o/a/chart", "pass", []),
            ("o/a/chart (us.yaml)", "fail", [{"message": "m"}]),
        )
    ]
    assert msgspec.json.decode(combine_variants(msgspec.json.encode(stored))) == [stored[1] | {"subject": "o/a/chart"}]
