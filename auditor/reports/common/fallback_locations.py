"""Finds a file of the repository for each result. Pull requests and code scanning can only show results in such files.

Findings in a server response or in another repository are shown in a file that was read. This is auditor.yaml, at the
line that declares the scope. Without it, it is CODEOWNERS, a pipeline file or the first file.
"""

from auditor.model.place import At
from auditor.model.record import Record
from auditor.model.report import Finding, Report, Result
from auditor.reports.common.shared import evidence_location, location, page_url, repository_path

PIPELINE_FOLDERS = {"github_actions": ".github/workflows", "gocdnext": ".gocdnext"}
"""The sources that read pipelines, each with its folder."""
_CODEOWNERS = (".github/CODEOWNERS", "CODEOWNERS", "docs/CODEOWNERS")
_SCOPE_KEYS = {
    "cluster": ("production.clusters", "production.namespaces"),
    "repository": ("production.repositories", "production.branches"),
    "organization": ("organization",),
}
"""Container type -> keys of `scope` that can declare it, in order of preference."""


class FileLocation(Record, frozen=True, kw_only=True):
    """A location in a file of the repository."""

    path: str
    """Path from the root of the repository."""
    at: At
    real_location: str = ""
    """Location of the evidence, if it is a different one. Empty otherwise."""


class FileLocator:
    """Finds the file and line for each result of a report."""

    def __init__(self, report: Report) -> None:
        self._report = report
        self._file = _first_file(report)

    def in_repository(self, at: At) -> FileLocation | None:
        """Return a location in a file of the repository, or None for any other location."""
        path = repository_path(self._report, self._report.sources.get(at.source))
        return FileLocation(path=path, at=at) if path else None

    def locate(self, result: Result) -> FileLocation | None:
        """Return the location of the first finding or gap, or the fallback. Returns None if no file of the repository
        was read."""
        at = self._first_location(result)
        location_in_file = self.in_repository(at) if at else None
        if location_in_file or self._file is None:
            return location_in_file
        path, source, declared = self._file
        anchor = self._declaration(result, source) if declared else At(source=source, line=1, column=1)
        return FileLocation(path=path, at=anchor, real_location=self._real_location(result.findings, at) if at else "")

    def fallback(self) -> FileLocation | None:
        """Return the first line of the fallback file. Returns None if no file of the repository was read."""
        if self._file is None:
            return None
        path, source, _ = self._file
        return FileLocation(path=path, at=At(source=source, line=1, column=1))

    def _real_location(self, findings: list[Finding], at: At) -> str:
        """Return the page or the description of a location that is in no file of the repository. Returns an empty
        string for the audited folder itself."""
        if at.source not in self._report.sources:
            return ""
        name = location(self._report, findings[0]) if findings else evidence_location(self._report, at)
        return page_url(self._report, at) or (name if name != "." else "")

    def _first_location(self, result: Result) -> At | None:
        """Return the location of the first finding. Without findings, return the location of a gap, preferably one in
        the repository."""
        if result.findings:
            return result.findings[0].at
        gaps = [self._report.gaps[reason.gap] for reason in result.reasons if reason.gap is not None]
        locations = [At(source=gap.source, line=gap.line) for gap in gaps if gap.source]
        locations += [reason.at for reason in result.reasons if reason.at]
        return next((at for at in locations if self.in_repository(at)), locations[0] if locations else None)

    def _declaration(self, result: Result, source: str) -> At:
        """Return the line of auditor.yaml that declares the container of the result as production."""
        for name in _SCOPE_KEYS[self._report.containers.get(result.container, "organization")]:
            at = self._report.scope.places.get(name)
            if at is not None and at.source == source and at.line > 0:
                return at
        return At(source=source, line=1, column=1)


def _first_file(report: Report) -> tuple[str, str, bool] | None:
    """Return the fallback file: its path, the ID of its source, and whether it is auditor.yaml."""
    paths = {identity: repository_path(report, source) for identity, source in report.sources.items()}
    files = sorted(
        ((path.count("/"), path, identity) for identity, path in paths.items() if path), key=lambda file: file[:2]
    )
    for _, path, identity in files:
        if report.sources[identity].kind == "configuration":
            return path, identity, True
    for owners_file in _CODEOWNERS:
        for _, path, identity in files:
            if path == owners_file or path.endswith("/" + owners_file):
                return path, identity, False
    pipelines = (
        file
        for file in files
        if report.sources[file[2]].collector in PIPELINE_FOLDERS
        or any(f"/{folder}/" in f"/{file[1]}" for folder in PIPELINE_FOLDERS.values())
    )
    fallback = next(pipelines, files[0] if files else None)
    return (fallback[1], fallback[2], False) if fallback else None
