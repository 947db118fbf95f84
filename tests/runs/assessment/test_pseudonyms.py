"""Copies of runs with pseudonyms."""

import re
import zlib

import pytest

from auditor.runs.assessment.pseudonyms import list_original_records, replace_names
from auditor.runs.store import Store
from tests.runs.assessment import quarter

pytestmark = pytest.mark.slow
PEOPLE = re.compile(rb"(?<![\w-])(example-(?:ada|dina|sam)|dana|ben|lee)(?![\w-])")


@pytest.fixture(scope="module")
def kept(tmp_path_factory):
    return quarter.create_store(tmp_path_factory.mktemp("quarter"), 2)


@pytest.fixture(scope="module")
def other(kept, tmp_path_factory):
    folder = tmp_path_factory.mktemp("other")
    replace_names(kept, kept.runs(), str(folder))
    return folder


def test_names_are_removed(other):
    result = [zlib.decompress(path.read_bytes()) for path in other.glob("contents/*/*/*")]
    assert len(result) > 10
    named = [data for data in result if PEOPLE.search(data) and b"METADATA" not in data and b'"examples"' not in data]
    assert named == []


def test_statuses_do_not_change(kept, other):
    store = Store(str(other))
    for before, after in zip(kept.runs(), store.runs(), strict=True):
        statuses = [
            sorted(result.status for result in each.results) for each in (kept.report(before), store.report(after))
        ]
        assert statuses[0] == statuses[1]
        assert (before.as_of, before.summary, before.every) == (after.as_of, after.summary, after.every)


def test_store_with_pseudonyms_is_reproducible(kept, other, tmp_path):
    replace_names(kept, kept.runs(), str(tmp_path))
    files = [
        {path.relative_to(root): path.read_bytes() for path in root.rglob("*") if path.is_file()}
        for root in (other, tmp_path)
    ]
    assert files[0] == files[1]


def test_hashes_of_original_records(kept):
    """`sha256sum -c` accepts the file in the folder of the original store."""
    lines = list_original_records(kept, kept.runs()).decode().splitlines()
    assert [line.partition("  ")[2] for line in lines] == ["runs/00000001.json", "runs/00000002.json"]
    assert kept.runs()[1].previous == lines[0].partition(" ")[0]
