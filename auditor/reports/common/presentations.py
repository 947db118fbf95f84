"""How a report is prepared for a format. Each format declares this as `presentation`."""

from functools import cached_property
from typing import Literal

from msgspec import Struct

from auditor.analysis.joined_findings import join_sides
from auditor.analysis.postponed import omit_differences
from auditor.model.report import Report
from auditor.reports.common import first_steps
from auditor.reports.common.baseline import mark_existing
from auditor.reports.common.changes import without_previous_run


class Presentation(Struct, frozen=True):
    """The view of a report that a format receives."""

    results: Literal["original", "joined", "marked", "shortened", "by_aspect"] = "marked"
    """The step of `Presenter` whose report it is. In `original` and `joined`, existing findings are failures."""
    previous_run: bool = False
    """Whether the format shows the differences from the previous run. Other formats do not depend on the run store."""


class Presenter:
    """Prepares one report for several formats. Each step up to `shortened` includes the previous one, and runs at most
    once."""

    def __init__(self, report: Report, *, everything: bool = False) -> None:
        self.original, self._everything = report, everything

    @cached_property
    def joined(self) -> Report:
        """Return the report with one finding for a defect that both the files and a cluster have."""
        return join_sides(self.original)

    @cached_property
    def marked(self) -> Report:
        """Return the report with the status `known` for existing findings. A check omits postponed prerequisites."""
        return omit_differences(mark_existing(self.joined))

    @cached_property
    def shortened(self) -> Report:
        """Return the report with a summary of less urgent controls, if it is the first report of a repository."""
        comparison = self.original.comparison
        is_complete = self._everything or (comparison is not None and comparison.decides)
        return self.marked if is_complete else first_steps.shorten(self.marked)

    @cached_property
    def by_aspect(self) -> Report:
        """Return `marked` with a result for each side, for a format that concludes on each aspect of a control."""
        return omit_differences(mark_existing(self.original))

    def present(self, presentation: Presentation) -> Report:
        """Return the report for a format."""
        report: Report = getattr(self, presentation.results)
        return report if presentation.previous_run else without_previous_run(report)
