"""Names, paths and JSON documents that contain references to unknown values."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from auditor.analysis.steps.files.path_patterns import find_references, matches, matches_path
from auditor.analysis.steps.files.storage import full_path
from auditor.analysis.steps.scripts.json_values import read_values


@pytest.mark.parametrize(
    ("pattern", "name", "expected"),
    [
        ("digests-*", "digests-amd64", True),
        ("digests-*", "digest-amd64", False),
        ("digests-{api,web}", "digests-web", True),
        ("digest-api", "digest-${{ matrix.app }}", True),
        ("digests-*-debian", "digests-${{ env.ARCH }}-${{ matrix.base }}", True),
        ("digests-*", "${name}.json", False),
    ],
)
def test_references_in_names_can_have_any_value(pattern, name, expected):
    """A name matches if some value of its references makes it match."""
    assert matches(pattern, name) is expected


@pytest.mark.parametrize(
    ("pattern", "path", "expected"),
    [("out/*", "out/a", True), ("out/*", "out/a/b", False), ("out/**/b", "out/b", True), ("/out/*", "out/a", False)],
)
def test_only_a_double_star_matches_folders(pattern, path, expected):
    """A single star stays inside of one part of the path."""
    assert matches_path(pattern, path) is expected


def test_spellings_of_a_path_are_equal():
    """Variables and expressions for the folders of the runner mean the same."""
    assert full_path("${{ runner.temp }}/a", "./b") == full_path("x", "${RUNNER_TEMP}/a/b")
    assert full_path("a", "../b") == full_path("/tmp", "${{ github.workspace }}/b") == "b"


@given(st.lists(st.sampled_from([*'${}()[]":,*/ a', "${{", "}}", "$(jq ", "--arg "]), max_size=14).map("".join))
def test_references_in_any_text_do_not_overlap(text):
    """Unbalanced brackets cause no error."""
    bounds = [position for span in find_references(text) for position in span]
    assert bounds == sorted(bounds)
    assert matches(text, text)
    assert isinstance(read_values(text), dict | None)
