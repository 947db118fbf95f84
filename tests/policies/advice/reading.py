"""Read the advice of a report and of its first screen."""

from auditor.reports.common import shared
from auditor.reports.text import summary
from tests import auditing
from tests.helpers.source_lines import quote_folder
from tests.helpers.workflows import step


def advice(root, control):
    report = auditing.audit(root)
    return " ".join(
        fix for result in report.results if result.control == control for fix in shared.specific_fixes(result)
    )


FLY = step("flyctl deploy", "FLY_API_TOKEN")


def first_screen(root):
    report = auditing.audit(root)
    with quote_folder(root):
        return " ".join(line.text.plain.strip() for line in summary.lines(report, 80, "auditor explain"))
