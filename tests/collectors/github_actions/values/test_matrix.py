"""The jobs that a matrix creates."""

import pytest
import yaml

from tests.collectors.github_actions.workflows import decode_job, messages


def legs(matrix: str) -> list[dict[str, str]] | None:
    """Return the jobs of a matrix, None if it is computed."""
    file = decode_job(f"{{runs-on: x, strategy: {{matrix: {matrix}}}}}")
    assert file.refused == []
    return [{key: text.text for key, text in leg.items()} for leg in file.workflow.jobs["build"].matrix.legs] or None


@pytest.mark.parametrize(
    ("matrix", "expected"),
    [
        ("{os: [a, b], arch: [1, 2]}", "[{os: a, arch: 1}, {os: a, arch: 2}, {os: b, arch: 1}, {os: b, arch: 2}]"),
        ("{os: [a, b], exclude: [{os: A}]}", "[{os: b}]"),
        ("{os: [a], v: [1, 2], exclude: [{v: '1'}]}", "[{os: a, v: 2}]"),
        ("{include: [{env: dev}, {env: prod}]}", "[{env: dev}, {env: prod}]"),
        # An entry adds its new keys to matching jobs, and replaces those of earlier entries.
        ("{os: [a, b], include: [{os: a, x: 1}, {x: 2}]}", "[{os: a, x: 2}, {os: b, x: 2}]"),
        # An entry without a matching job is an additional job, also if an excluded job matches.
        ("{os: [a, b], include: [{os: c, x: 1}]}", "[{os: a}, {os: b}, {os: c, x: 1}]"),
        ("{os: [a, b], exclude: [{os: a}], include: [{os: a, x: 1}]}", "[{os: b}, {os: a, x: 1}]"),
        ("{to: [{env: dev, at: 1}, {env: prod, at: 2}], exclude: [{to: {env: dev}}]}", "[{to.env: prod, to.at: 2}]"),
        ("{tags: [[a, b]]}", "[{tags.0: a, tags.1: b}]"),
        ("{os: [a], include: [{url: '${{ vars.URL }}'}]}", "[{os: a, url: '${{ vars.URL }}'}]"),
    ],
)
def test_combinations(matrix, expected):
    """`exclude` and `include` apply as on GitHub."""
    assert legs(matrix) == yaml.load(expected, yaml.BaseLoader)


@pytest.mark.parametrize(
    "matrix",
    [
        "'${{ fromJSON(needs.plan.outputs.matrix) }}'",
        "{os: '${{ fromJSON(inputs.os) }}'}",
        "{os: [a], include: '${{ fromJSON(inputs.more) }}'}",
        "{env: ['${{ inputs.env }}', dev], exclude: [{env: prod}], include: [{env: qa}]}",
    ],
)
def test_a_computed_matrix_has_no_known_jobs(matrix):
    """The jobs are unknown if an expression determines them."""
    assert legs(matrix) is None


@pytest.mark.parametrize(
    ("matrix", "message"),
    [
        ("{os: []}", "`jobs.build.strategy.matrix.os` is an empty list"),
        ("{os: [a], exclude: [{arch: b}]}", "the matrix has no key `arch`"),
        ("{include: []}", "`jobs.build.strategy.matrix` is empty"),
        ("{a: &n [1, 2, 3, 4, 5, 6, 7], b: *n, c: *n}", "creates 343 jobs, and GitHub allows 256"),
    ],
)
def test_an_invalid_matrix_is_refused(matrix, message):
    """GitHub rejects the file."""
    file = decode_job(f"{{runs-on: x, strategy: {{matrix: {matrix}}}}}")
    assert any(message in reason for reason in messages(file.refused)), messages(file.refused)


def test_256_jobs_are_allowed():
    """The largest matrix is complete."""
    assert len(legs("{a: &n [1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16], b: *n}")) == 256
