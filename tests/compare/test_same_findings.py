"""Without source text, the findings of a renamed resource match by their key, or by the hash of their file."""

import pytest

from auditor.compare.matching import match_results
from auditor.compare.sides import Sides
from tests.reports import minimal


def report(repository, job, key, content):
    finding = minimal.finding("It uses a tag.", "prod", pointer=f"/jobs/{job}/steps/0/{key}")
    result = minimal.result(
        "duties.gate_quorum", "fail", f"{repository}#{job}", container=repository, findings=[finding]
    )
    sources = minimal.SOURCES | {"prod": minimal.source("prod.yaml", sha256=minimal.sha(content))}
    return minimal.make([result], sources=sources)


@pytest.mark.parametrize(
    ("repository", "key", "content", "is_same"),
    [
        ("my-org/app", "run", "edited", True),
        ("my-org/app", "uses", "edited", False),
        ("my-org/other", "run", "original", True),
        ("my-org/other", "run", "edited", False),
    ],
)
def test_the_same_message_is_not_enough(repository, key, content, is_same):
    old, new = report("my-org/app", "deploy", "run", "original"), report(repository, "ship", key, content)
    before, after = match_results(Sides(old, new, "main"))
    assert (before.keys() == after.keys()) is is_same
