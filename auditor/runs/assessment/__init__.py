"""Create the files for an assessor, which `auditor export` adds to the evidence bundle.

    index.html        one screen with period, scope, answer, readiness, deviations and what was not observed; folded details
    evidence.xlsx     the same as tables, with the population of each control
    csv/CONTROL.csv   population of one control
    tables/*.csv      deviations, observations, upkeep, services, readiness, unobserved times, runs, and who could change production
    oscal.json        the last run as OSCAL assessment results

`assessing` creates the record (auditor/model/assessment.py) that all files are generated from.
"""

from collections.abc import Callable, Iterable, Mapping, Sequence
from typing import TYPE_CHECKING

from auditor.model.configuration import ManagementResponse
from auditor.model.run import Run
from auditor.runs.store import Store

if TYPE_CHECKING:
    from auditor.runs.assessment.assessing import Options


def files(
    store: Store,
    runs: Sequence[Run],
    options: Options,
    on_unmatched: Callable[[ManagementResponse], None] = lambda _: None,
    on_summary: Callable[[Iterable[str]], None] = lambda _: None,
) -> Mapping[str, bytes]:
    """Return the files: path in the bundle -> content. The same runs always give the same files. Raises StoreError.

    `runs`: the runs in the period, which can be empty. Pruned runs consist of their records only. `on_unmatched` receives
    each of management's responses that matches no deviation, and `on_summary` the lines for the terminal.
    """
    from auditor.runs.assessment import deviation_text, opening, page, tables
    from auditor.runs.assessment.assessing import assess
    from auditor.runs.assessment.responses import unmatched

    assessment = assess(store, runs, options)
    for response in unmatched(assessment, options.responses):
        on_unmatched(response)
    on_summary(opening.summarize(assessment))
    contents = {
        "index.html": page.render(assessment).encode("utf-8", "replace"),
        "evidence.xlsx": tables.workbook(assessment),
        **tables.csv_files(assessment),
    }
    if last := next((run for run in reversed(runs) if run.number not in assessment.bare), None):
        from auditor.reports import oscal
        from auditor.reports.common import baseline
        from auditor.runs.assessment.details import load_report

        remark = (
            "This document contains only the last run. tables/deviations.csv lists the deviations of the whole period, "
            f"also those of the register of changes. {deviation_text.summarize(assessment)}."
        )
        if others := [path for path in ("tables/observations.csv", "tables/upkeep.csv") if path in contents]:
            remark += f" The findings that are no deviations are in {' and '.join(others)}."
        report = load_report(store, last, options.layout).report
        if "register_deviations" in options.layout.lacks:
            remark = ""
        contents["oscal.json"] = oscal.render(baseline.mark_existing(report), remark, options.layout).encode()
    return contents
