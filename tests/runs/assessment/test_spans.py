"""Selection of the run from which details are loaded."""

from auditor.runs.assessment.spans import pick_common_run


def test_many_spans_share_few_runs():
    """In a year with daily changes, about twenty reports are sufficient."""
    chosen = [(start, pick_common_run(start, start + 28)) for start in range(1, 338)]
    assert all(start <= run < start + 28 for start, run in chosen)
    assert len({run for _, run in chosen}) < 25


def test_span_of_one_run():
    assert [pick_common_run(run, run + 1) for run in range(5)] == list(range(5))
