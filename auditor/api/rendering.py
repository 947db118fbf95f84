"""Render a report in one of the formats of `auditor.reports`."""

from collections.abc import Iterator

from auditor import reports
from auditor.model.report import Report
from auditor.reports.common.presentations import Presentation, Presenter


def render(report: Report, format: str, *, everything: bool = False) -> bytes:  # noqa: A002 - the name of the option
    """Return the bytes that `--format FORMAT=FILE` writes.

    `everything`: show all findings of a first report, not only the most urgent ones. Raises UsageError for an unknown
    format, and NothingToUpload if an incomplete run must not be written as `sarif-github`.
    """
    reports.check_format(format, reports.formats(), format)
    return b"".join(render_pieces(Presenter(report, everything=everything), format))


def render_pieces(presenter: Presenter, name: str) -> Iterator[bytes]:
    """Return the report in a format, in pieces if it can be long. Raises NothingToUpload before the first piece."""
    module = reports.load_format(name)
    report = presenter.present(getattr(module, "presentation", Presentation()))
    if hasattr(module, "binary"):
        return iter([module.binary(report)])
    return map(str.encode, module.pieces(report) if hasattr(module, "pieces") else [module.render(report)])
