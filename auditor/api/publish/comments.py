"""Publish a comment on the pull request, which each run updates. The comment is identified by a hidden marker and its
author, because anyone can copy the marker."""

import hashlib
from typing import Any

from auditor.api.publish.destination import Server, Target
from auditor.model.report import Report
from auditor.readers.http.errors import RequestError
from auditor.reports import markdown


def send(server: Server, target: Target, report: Report) -> str:
    """Create or update the comment and return the outcome as a sentence. Raises RequestError."""
    if not target.number:
        return "No comment was posted, because this run does not belong to a pull request."
    mark = _comment_mark(report)
    text = f"{mark}\n{markdown.render(report)}"
    issue = f"/repos/{target.repository}/issues/{target.number}"
    existing = _find_comment(server, issue, mark)
    if existing is not None:
        if existing.get("body") == text:
            return "The pull request comment is up to date."
        server.send("PATCH", f"/repos/{target.repository}/issues/comments/{existing['id']}", {"body": text})
        return "Updated the pull request comment."
    comparison = report.comparison
    if comparison is not None and not (
        comparison.exit_code
        or comparison.differences
        or comparison.settings
        or comparison.fewer_people
        or comparison.services
        or comparison.marks
        or comparison.lost_evidence
    ):
        return "No comment was posted, because the results did not change."
    server.send("POST", f"{issue}/comments", {"body": text})
    return "Posted a comment on the pull request."


def _comment_mark(report: Report) -> str:
    """Return the hidden marker. Each evaluated folder of a repository has its own comment."""
    folder = report.checkout.path if report.checkout else ""
    return f"<!-- auditor check {hashlib.sha256(folder.encode('utf-8', 'replace')).hexdigest()[:12]} -->"


def _find_comment(server: Server, issue: str, mark: str) -> dict[str, Any] | None:
    """Return the comment of an earlier run."""
    marked = [
        comment for comment in server.pages(f"{issue}/comments") if str(comment.get("body") or "").startswith(mark)
    ]
    if not marked:
        return None
    try:
        login = server.send("GET", "/user").get("login")
    except RequestError:  # only tokens of people have a user
        login = None
    for comment in marked:
        author = comment.get("user") or {}
        if author.get("login") == login if login else author.get("type") == "Bot":
            return dict(comment)
    return None
