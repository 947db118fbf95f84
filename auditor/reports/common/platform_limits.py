"""What to do instead of a fix that the platform of a job cannot follow."""

from auditor.model.ids import local_name
from auditor.model.report import Report, Result
from auditor.reports.common.words import one_line

_NEED_DIGEST = frozenset({"digests.deploy_by_digest", "digests.preflight_match"})


def find_substitute(report: Report, result: Result) -> str:
    """Return the advice that replaces the fix of a finding, "" if no limit of its platform is known."""
    service = report.services.get(result.container) if result.control in _NEED_DIGEST else None
    tool = (service.last_image_tools or {}).get(local_name(result.subject)) if service else None
    if not tool:
        return ""
    return (
        f"`{one_line(tool)}` cannot deploy a digest, because it releases the image that was pushed last. "
        "Let only the production pipeline push this image, and accept the remaining risk with `auditor waive`."
    )
