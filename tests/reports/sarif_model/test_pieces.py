import pytest

from auditor.reports import sarif
from auditor.reports.common.sarif_model import results, run, serialize
from tests.reports import minimal, sample

EMPTY = {"controls": {}, "sources": {}, "gaps": [], "waivers": []}


@pytest.mark.parametrize("report", [sample.many(30), minimal.full(), minimal.make([]), minimal.make([], **EMPTY)])
def test_pieces_equal_the_complete_log(report) -> None:
    """This also applies to a log with few or no results and sources."""
    log = run.log(run.run(report, list(results.all_results(report)), complete=True))
    log.runs[0].artifacts = list(run.artifacts(report)) or None
    assert sarif.render(report) == serialize.text(log)
