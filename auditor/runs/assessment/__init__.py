"""Create the files for an assessor, which `auditor export` adds to the evidence bundle.

    index.html        one screen with period, scope, answer, readiness, deviations and what was not observed; folded details
    evidence.xlsx     the same as tables, with the population of each control
    csv/CONTROL.csv   population of one control
    tables/*.csv      deviations, observations, upkeep, services, readiness, unobserved times, runs, and who could change production
    oscal.json        the last run as OSCAL assessment results

`assessing` creates the record (auditor/model/assessment.py) that all files are generated from.
"""

from collections.abc import Callable, Iterable, Mapping, Sequence

from auditor import __version__
from auditor.model.assessment import Sample, Signature
from auditor.model.configuration import CompanyControl, ManagementResponse
from auditor.model.register import Register
from auditor.model.run import Run
from auditor.runs.history import NO_RENAMES, Names
from auditor.runs.store import Store

__all__ = ["files"]


def files(
    store: Store,
    runs: Sequence[Run],
    framework: str,
    period: str,
    *,
    names: Names = NO_RENAMES,
    sample: Sample | None = None,
    pseudonyms: bool = False,
    register: Register | None = None,
    register_omitted: bool = False,
    version: str = __version__,
    responses: Sequence[ManagementResponse] = (),
    on_unmatched: Callable[[ManagementResponse], None] = lambda _: None,
    company_controls: Sequence[CompanyControl] = (),
    on_summary: Callable[[Iterable[str]], None] = lambda _: None,
    signature: Signature | None = "none",
) -> Mapping[str, bytes]:
    """Return the files: path in the bundle -> content. The same runs always give the same files. Raises StoreError.

    - `runs`: runs in the period, which can be empty; pruned runs consist of their records only
    - `framework`: ID of the edition
    - `period`: requested period, FROM..TO, or "" for all runs
    - `sample`: number of events to select from each population, and the seed
    - `pseudonyms`: whether the store contains pseudonyms instead of names
    - `register`: the register of changes in the bundle, whose sample applies to all populations of changes
    - `register_omitted`: whether the register was left out, because it contains names
    - `version`: version of `auditor` that the page names
    - `responses`: management's responses; `on_unmatched` is called with each one that matches no deviation
    - `company_controls`: the company's own controls, which determine the order
    - `on_summary`: is called with the lines for the terminal
    - `signature`: how the bundle is signed; None for a bundle of a release that does not record it

    In a bundle, each option comes from `ExportInputs`, so that `auditor verify` can derive the files again.
    """
    from auditor.runs.assessment import deviation_text, opening, page, tables
    from auditor.runs.assessment.assessing import Options, assess
    from auditor.runs.assessment.responses import unmatched

    options = Options(
        framework=framework,
        period=period,
        names=names,
        sample=sample,
        pseudonyms=pseudonyms,
        register=register,
        register_omitted=register_omitted,
        version=version,
        responses=responses,
        company_controls=company_controls,
        signature=signature,
    )
    assessment = assess(store, runs, options)
    for response in unmatched(assessment, responses):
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
        contents["oscal.json"] = oscal.render(baseline.mark_existing(load_report(store, last).report), remark).encode()
    return contents
