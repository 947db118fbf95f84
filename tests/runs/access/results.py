"""Read the results of the controls about reviews and leavers."""


def outcome(report, subject):
    """Return the status of a resource in the organization, and its messages or the reasons why it is unknown."""
    [result] = [result for result in report.results if result.subject == f"organization/{subject}"]
    gaps = [gap for gap in report.gaps if gap.path.startswith(result.subject)]
    texts = [f"{gap.reason} {gap.hint}" for gap in gaps] if result.status == "unknown" else []
    return result.status, " ".join(texts or [finding.message for finding in result.findings if result.status == "fail"])
