"""How changes affect the stored parts of a report."""

import msgspec
import pytest

from auditor import evidence as documents
from auditor.evidence import chunks
from auditor.model.gap import Gap
from tests import auditing


@pytest.fixture(scope="module")
def report():
    return auditing.judge(auditing.demo())


def _save(report):
    """Return the hash of each part, and the report that is assembled from them."""
    contents = {}

    def keep(data):
        name = chunks.hash_content(data)
        contents[name] = data
        return name

    name, head = chunks.divide(report, keep)
    tree = msgspec.json.decode(contents[name], type=chunks.Tree)
    back = chunks.join_report(tree, head, lambda names: [contents[piece] for piece in names])
    return tree.pieces | tree.members, back


def test_new_gap_changes_one_part(report):
    """Results refer to gaps by number, and all numbers change."""
    first = Gap("a", "my-org/shop", "a new one", "test.unread")
    results = [
        msgspec.structs.replace(
            result,
            reasons=[
                msgspec.structs.replace(reason, gap=None if reason.gap is None else reason.gap + 1)
                for reason in result.reasons
            ],
        )
        for result in report.results
    ]
    assert any(reason.gap is not None for result in results for reason in result.reasons)
    changed = msgspec.structs.replace(report, gaps=[first, *report.gaps], results=results)
    (before, _), (after, back) = _save(report), _save(changed)
    assert {name for name in before if before[name] != after[name]} == {"my-org/shop"}
    assert back == changed


def test_resource_count_is_stored_separately(report):
    name, control = next(iter(report.controls.items()))
    population = msgspec.structs.replace(control.population, count=control.population.count + 1)
    controls = report.controls | {name: msgspec.structs.replace(control, population=population)}
    changed = msgspec.structs.replace(report, controls=controls)
    (before, _), (after, back) = _save(report), _save(changed)
    assert {name for name in before if before[name] != after[name]} == {""}
    assert back == changed


def test_the_hash_of_the_evidence_file_matches_its_bytes(demo):
    first, second = demo[0], msgspec.structs.replace(demo[0], as_of="2026-11-25T14:30:00Z")
    hashes = [documents.sha256(evidence) for evidence in (first, second)]
    assert documents.file_sha256(second, hashes[1]) == chunks.hash_content(documents.encode(second))
    assert documents.file_sha256(first, hashes[0]) == chunks.hash_content(documents.encode(first))
