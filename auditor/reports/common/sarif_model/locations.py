"""Locations in SARIF. Files of the repository have a relative URI below %SRCROOT%. Other sources have their own
address."""

import re
from urllib.parse import quote

import sarif_om

from auditor.model.place import At
from auditor.model.report import Report, Result
from auditor.reports.common.shared import repository_path
from auditor.reports.common.words import encode_text

ROOT = "%SRCROOT%"

_SAFE = "/!$&'()*+,;=@~-._"


def base_uris() -> dict[str, sarif_om.ArtifactLocation]:
    """Return the description of `ROOT` for a run."""
    return {ROOT: sarif_om.ArtifactLocation(description=sarif_om.Message(text="The root of the audited repository."))}


def relative_uri(path: str) -> str:
    """Return a path as a relative URI reference."""
    return quote(encode_text(path), safe=_SAFE)


def artifact_location(report: Report, identity: str) -> sarif_om.ArtifactLocation | None:
    """Return the location of a source: a path below the root, or the absolute URI of a response or of a file in another
    repository. Returns None if it has no address."""
    source = report.sources.get(identity)
    if source is not None and source.kind == "file" and source.page:
        return sarif_om.ArtifactLocation(uri=quote(encode_text(source.page), safe=_SAFE + ":%"))
    path = repository_path(report, source)
    if path:
        return sarif_om.ArtifactLocation(uri=relative_uri(path), uri_base_id=ROOT)
    if source is not None and re.match(r"https?://", source.uri):
        return sarif_om.ArtifactLocation(uri=quote(encode_text(source.uri), safe=_SAFE + ":?#[]%"))
    return None


def below_root(path: str, at: At) -> sarif_om.PhysicalLocation:
    """Return one line in a file of the repository. Without a line number, it is the first line."""
    return sarif_om.PhysicalLocation(
        artifact_location=sarif_om.ArtifactLocation(uri=relative_uri(path), uri_base_id=ROOT), region=region(at)
    )


def region(at: At) -> sarif_om.Region:
    """Return the first character of a location. GitHub requires an end, and a report lacks the length of the line."""
    start = max(at.line, 1)
    column = max(at.column, 1) if at.line > 0 else 1
    return sarif_om.Region(start_line=start, start_column=column, end_line=start, end_column=column + 1)


def physical_location(report: Report, at: At) -> sarif_om.PhysicalLocation | None:
    """Return a location. Returns None if the source has no address."""
    location = artifact_location(report, at.source)
    if location is None:
        return None
    return sarif_om.PhysicalLocation(artifact_location=location, region=region(at) if at.line > 0 else None)


def logical_location(report: Report, result: Result) -> sarif_om.LogicalLocation:
    """Return the resource. Its kind is the type of its container."""
    name = re.split(r"[/#@|]", result.subject)[-1] or result.subject
    return sarif_om.LogicalLocation(
        name=name, fully_qualified_name=result.subject, kind=report.containers.get(result.container, "organization")
    )
