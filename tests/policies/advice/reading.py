"""Read the advice of a report."""

from auditor.reports.common import shared
from tests import auditing
from tests.helpers.workflows import step


def advice(root, control):
    report = auditing.audit(root)
    return " ".join(
        fix for result in report.results if result.control == control for fix in shared.specific_fixes(result)
    )


FLY = step("flyctl deploy", "FLY_API_TOKEN")
