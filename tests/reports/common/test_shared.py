"""Locations and reasons, as all formats show them."""

import msgspec

from auditor.model.place import At
from auditor.model.report import Reason
from auditor.reports.common import shared
from tests.reports import sample


def test_locations() -> None:
    """A location is `file:line` or the source alone. A source that the report does not list is shown by its ID."""
    report = sample.report()
    assert shared.evidence_location(report, sample.at(sample.PROD, 12)) == f"{sample.PROD}:12"
    assert shared.evidence_location(report, sample.at(sample.PROD)) == sample.PROD
    assert shared.evidence_location(report, At(source="s0", line=3)) == "s0:3"


def test_reasons() -> None:
    """Each unknown result has a reason and a hint. If the reason is empty, the text says that it is missing."""
    report = sample.report()
    unknown = [r for r in report.results if r.status in ("unknown", "error")]
    assert all(shared.unknown_reasons(report, r) for r in unknown)
    assert shared.unknown_reasons(report, next(r for r in unknown if r.control == "digests.chart_renders_digest"))[
        0
    ].hint.startswith("pip install")
    lost = msgspec.structs.replace(unknown[0], reasons=[Reason()])
    assert shared.unknown_reasons(report, lost)[0].text == "The report contains no reason."


def test_hint_follows_the_reason() -> None:
    """Formats with one line for a reason contain the hint as the next sentence."""
    report = sample.report()
    unknown = next(r for r in report.results if r.control == "digests.chart_renders_digest" and r.status == "unknown")
    assert shared.reasons(report, unknown)[0].startswith("my-org/pay/charts/pay: Helm is not installed. pip install")
    assert shared.short_reasons(report, unknown)[0].startswith("Helm is not installed. pip install")
    bare = msgspec.structs.replace(unknown, reasons=[Reason()])
    assert shared.short_reasons(report, bare) == ["The report contains no reason."]
