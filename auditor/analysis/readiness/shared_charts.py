"""Give each service the results for its own values of a chart that several services share.

A report has one result for all variants of a chart (`model/ids.py`). The results of the single variants are its shares.
"""

from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping

from msgspec import UNSET
from msgspec.structs import replace

from auditor.analysis.readiness.footprint import Footprint
from auditor.analysis.readiness.shares import Share
from auditor.model.ids import prefixes, resource_id
from auditor.model.report import Report, Result


def divide_by_values(
    report: Report, variants: Iterable[Result], charts: Collection[str], footprints: Mapping[str, Footprint]
) -> Iterator[Share]:
    """Yield the shares of the charts whose services use different variants. `variants`: the results before they were
    combined. `charts`: the IDs of all variants. A variant whose row is unknown counts for all rows of its chart."""
    of_variant: dict[str, set[str]] = defaultdict(set)
    of_chart: dict[str, set[str]] = defaultdict(set)
    for name, footprint in footprints.items():
        for workload in (each for each in (*footprint.workloads, *footprint.other_workloads) if each.chart):
            of_variant[workload.variant].add(name)
            of_chart[workload.chart].add(name)
    shared = {resource_id(each) for each, names in of_variant.items() if names != of_chart[resource_id(each)]}
    if not shared:
        return
    indexes = {result.key: index for index, result in enumerate(report.results)}
    for result in variants:
        variant = next((path for path in prefixes(result.subject) if path in charts), "")
        index = indexes.get((result.control, result.aspect, resource_id(result.subject)))
        if index is not None and resource_id(variant) in shared:
            users = of_chart[resource_id(variant)]
            yield Share(index, _as_part_of(result, report.results[index]), of_variant.get(variant) or users, users)


def _as_part_of(result: Result, combined: Result) -> Result:
    """Return the result of a variant with the ID, the assumptions and the confirmations of the combined result."""
    if (result.status, combined.status) == ("fail", "waived"):  # by a waiver for the same defect in a cluster
        result = replace(result, status="waived", waiver=combined.waiver)
    confirmed_by = combined.confirmed_by if result.status == combined.status else UNSET
    return replace(result, subject=combined.subject, assumed_jobs=combined.assumed_jobs, confirmed_by=confirmed_by)
