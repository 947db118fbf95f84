"""The first lines of a report if no audited resource matches `scope.production`: what is missing, and text to paste."""

from auditor.model.report import MissingProduction, Report
from auditor.readers.text.flow_style import flow_style
from auditor.reports.common import shared
from auditor.words import and_more

MOST_NAMES = 12
"""Names that the example contains. The JSON report contains all of them."""


def sentence(report: Report) -> str:
    """Return what is missing, "" if production was found."""
    missing = report.no_production
    if missing is None:
        return ""
    headline = f"No production {'namespace' if missing.only_namespaces else 'environment'} found."
    if missing.at is None:
        return f"{headline} Add `scope.production` to `auditor.yaml`."
    return f"{headline} `{shared.evidence_location(report, missing.at)}`: `scope.production` matches no deployment."


def label(report: Report) -> str:
    """Return the heading of the example."""
    missing = report.no_production
    if missing is not None and missing.jobs:
        return "These jobs deploy. Keep only those that change production:"
    names = missing is not None and (missing.namespaces or missing.environments)
    otherwise = " (`[]` if your services deploy to none of them)" if report.scope.services else ""
    return f"These names exist. Keep those of production{otherwise}:" if names else "For example:"


def example(report: Report) -> str:
    """Return the lines for `auditor.yaml`, with the names that exist; "" if production was found."""
    missing = report.no_production
    if missing is None:
        return ""
    settings = [
        f"    {name}: {_flow(values)}"
        for name, values in (
            ("namespaces", _namespaces(missing)),
            ("environments", missing.environments),
            ("jobs", missing.jobs or []),
        )
        if values
    ]
    return "\n".join(["scope:", "  production:", *settings])


def lines(report: Report) -> list[str]:
    """Return everything as lines of text, without lines if production was found."""
    if report.no_production is None:
        return []
    return [sentence(report), label(report), *example(report).split("\n")]


def _namespaces(missing: MissingProduction) -> list[str]:
    return missing.namespaces or ([] if missing.environments or missing.jobs else ["NAMESPACE"])


def _flow(names: list[str]) -> str:
    """Return a YAML list on one line, with at most `MOST_NAMES` names."""
    return flow_style(names[:MOST_NAMES]) + and_more(len(names) - MOST_NAMES, "  # ", commas=False)
