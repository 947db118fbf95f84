"""The run in SARIF: the tool, the invocation with its gaps, the category, the commit and the sources."""

import hashlib
import re
from collections.abc import Iterator, Sequence
from importlib import metadata
from typing import Any

import sarif_om

from auditor.model.place import At
from auditor.model.question import Question
from auditor.model.report import Report, Result
from auditor.reports.common.readiness import describe_custom_controls
from auditor.reports.common.sarif_model import locations, taxonomies, upload_check
from auditor.reports.common.sarif_model.messages import plain_text
from auditor.reports.common.sarif_model.rules import rule_indices, rules
from auditor.reports.common.shared import evidence_location, explain_gap, reasons, sentence, summary_line
from auditor.reports.common.words import escape_controls, one_line
from auditor.words import plural

SCHEMA = "https://docs.oasis-open.org/sarif/sarif/v2.1.0/errata01/os/schemas/sarif-schema-2.1.0.json"
NOTIFICATIONS = {
    "gap": (
        "Evidence that could not be read",
        "Results that depend on this evidence are unknown. The message contains the reason and what to do.",
    ),
    "error": (
        "A control that could not be evaluated",
        "The policy of the control or the policy engine failed. The message contains the reason.",
    ),
    "limit": (
        "Results left out of this file",
        "Code scanning shows at most 5,000 results. This file has the worst ones; the format `sarif` has all.",
    ),
}
"""ID -> title and explanation. GitHub's validator requires both."""


def log(run: sarif_om.Run) -> sarif_om.SarifLog:
    """Return the log with its only run."""
    return sarif_om.SarifLog(schema_uri=SCHEMA, version="2.1.0", runs=[run])


def run(report: Report, results: list[sarif_om.Result], *, complete: bool, left_out: int = 0) -> sarif_om.Run:
    """Return the run. `complete`: the full profile, with taxonomies, notifications and questions. `left_out`: number of
    results that exceed the limit."""
    described = rules(report, unlimited=complete)
    driver = _driver(report, described)
    refused = [] if complete else upload_check.refused_lists(report)
    sarif_run = sarif_om.Run(
        tool=sarif_om.Tool(driver=driver),
        results=results,
        automation_details=sarif_om.RunAutomationDetails(id=category(report, refused)),
        column_kind="unicodeCodePoints",
        original_uri_base_ids=locations.base_uris(),
        invocations=[_invocation(report, complete=complete, left_out=left_out)],
        version_control_provenance=_provenance(report),
        properties=_properties(report),
    )
    if complete:
        sarif_run.properties["questions"] = [_describe_question(report, each) for each in report.questions]
        taxonomies.relate(report, described)
        driver.supported_taxonomies = taxonomies.taxonomy_references(report) or None
        sarif_run.taxonomies = taxonomies.taxonomies(report) or None
    return sarif_run


def category(report: Report, refused: Sequence[str] = ()) -> str:
    """Return `auditor/ORGANIZATION/TIME`. Everything before the last slash is the category. Code scanning compares
    alerts within a category.

    Each selection with `--control` has its own category, and so has each set of lists that were `refused` to the token.
    Otherwise, the upload would close the alerts that this run cannot find.
    """
    name = _name(report.organization) or "organization"
    if report.only:
        chosen = sorted(set(report.only))
        name += f"/only-{_name('-'.join(chosen)).replace('/', '-')[:40].strip('.-')}-{_digest(chosen)}"
    if refused:
        name += f"/limited-access-{_digest(refused)}"
    return f"{report.tool.get('name') or 'auditor'}/{name}/{one_line(report.as_of).replace('/', '-')}"


def _digest(lines: Sequence[str]) -> str:
    return hashlib.sha256("\n".join(lines).encode("utf-8", "replace")).hexdigest()[:8]


def _name(text: str) -> str:
    return re.sub(r"[^A-Za-z0-9._/-]+", "-", text).strip("-/")


def _driver(report: Report, described: list[sarif_om.ReportingDescriptor]) -> sarif_om.ToolComponent:
    """Return the tool with its rules and types of notifications."""
    version = report.tool.get("version", "")
    return sarif_om.ToolComponent(
        name=report.tool.get("name") or "auditor",
        information_uri=_homepage(),
        version=version or None,
        semantic_version=version if re.fullmatch(r"\d+\.\d+\.\d+(?:[-+][0-9A-Za-z.+-]+)?", version) else None,
        rules=described,
        notifications=[_notification_rule(name, title, text) for name, (title, text) in NOTIFICATIONS.items()],
    )


def _homepage() -> str | None:
    """Return the homepage from the metadata of the installed package, or None."""
    try:
        urls = metadata.metadata("auditor").get_all("Project-URL") or []
    except metadata.PackageNotFoundError:
        return None
    labeled = (url.partition(",") for url in urls)  # `Homepage, https://...`
    return next((address.strip() for label, _, address in labeled if label.strip().lower() == "homepage"), None)


def _notification_rule(name: str, title: str, text: str) -> sarif_om.ReportingDescriptor:
    explanation = sarif_om.MultiformatMessageString(text=text)
    return sarif_om.ReportingDescriptor(
        id=name,
        short_description=sarif_om.MultiformatMessageString(text=title),
        full_description=explanation,
        help=explanation,
    )


def _invocation(report: Report, *, complete: bool, left_out: int) -> sarif_om.Invocation:
    """Return the exit code and the notifications."""
    notes = _notifications(report) if complete else []
    if left_out:
        text = (
            f"{plural(left_out, 'more result')} left out because code scanning shows at most 5,000. The formats "
            "sarif, json and html have all results."
        )
        notes.append(_notification("limit", text, "warning"))
    broken = report.exit_code == 2 or any(result.status == "error" for result in report.results)
    return sarif_om.Invocation(
        execution_successful=not broken,
        exit_code=report.exit_code,
        exit_code_description=summary_line(report),
        tool_execution_notifications=notes or None,
    )


def _notifications(report: Report) -> list[sarif_om.Notification]:
    """Return a notification for each gap, and one for each other unknown result or error."""
    notifications = []
    for number, gap in enumerate(report.gaps):
        location = locations.physical_location(report, At(source=gap.source, line=gap.line)) if gap.source else None
        notifications.append(_notification("gap", sentence(explain_gap(report, number)), "warning", location))
    for result in report.results:
        if result.status == "error" or (
            result.status == "unknown" and not any(reason.gap is not None for reason in result.reasons)
        ):
            notifications.append(_result_notification(report, result))
    return notifications


def _result_notification(report: Report, result: Result) -> sarif_om.Notification:
    """Return the notification for an unknown result or an error."""
    broke = result.status == "error"
    text = f"{result.control}, {result.subject}: {' '.join(reasons(report, result))}"
    note = _notification("error" if broke else "gap", text, "error" if broke else "warning")
    note.associated_rule = sarif_om.ReportingDescriptorReference(
        id=result.control, index=rule_indices(report)[result.control]
    )
    return note


def _notification(
    kind: str, text: str, level: str, location: sarif_om.PhysicalLocation | None = None
) -> sarif_om.Notification:
    return sarif_om.Notification(
        message=sarif_om.Message(text=plain_text(text) + "."),
        level=level,
        descriptor=sarif_om.ReportingDescriptorReference(id=kind, index=list(NOTIFICATIONS).index(kind)),
        locations=[sarif_om.Location(physical_location=location)] if location else None,
    )


def _provenance(report: Report) -> list[sarif_om.VersionControlDetails] | None:
    """Return the audited commit, or None if the repository or the revision is unknown."""
    checkout = report.checkout
    if (
        checkout is None
        or not checkout.revision
        or not re.match(r"[a-z][a-z0-9+.-]*://[^\s\"<>\\^`{|}@]+$", checkout.uri)
    ):
        return None
    root = sarif_om.ArtifactLocation(uri_base_id=locations.ROOT)
    return [
        sarif_om.VersionControlDetails(
            repository_uri=checkout.uri, revision_id=checkout.revision, branch=checkout.branch or None, mapped_to=root
        )
    ]


def artifacts(report: Report) -> Iterator[sarif_om.Artifact]:
    """Yield the sources that have an address, with their hashes."""
    for identity, source in sorted(report.sources.items()):
        location = locations.artifact_location(report, identity)
        if location is not None:
            hashes = {"sha-256": source.sha256} if source.sha256 else None
            yield sarif_om.Artifact(
                location=location,
                length=source.size if hashes else -1,
                hashes=hashes,
                properties={"status": source.status},
            )


def _describe_question(report: Report, question: Question) -> dict[str, Any]:
    return {
        "id": one_line(question.id),
        "state": question.state,
        "text": one_line(question.text),
        "location": evidence_location(report, question.at) if question.at else "",
        "answers": [
            {"type": each.type, "text": one_line(each.text), "example": escape_controls(each.example)}
            for each in question.answers
        ],
    }


def _properties(report: Report) -> dict[str, Any]:
    return {
        "asOf": report.as_of,
        "evidenceDigest": f"sha256:{report.evidence_sha256}",
        "policiesDigest": f"sha256:{report.policies_sha256}",
        "configurationDigest": f"sha256:{report.configuration_sha256}",
        "summary": dict(report.summary),
        **({"customControls": text} if (text := describe_custom_controls(report)) else {}),
    }
