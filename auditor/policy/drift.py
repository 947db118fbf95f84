"""Compare the result of manifests with the result of the cluster."""

from collections.abc import Iterator, Mapping, Sequence

import msgspec

from auditor.model.control import STATUSES, Control, Key, Status
from auditor.model.evidence import Evidence
from auditor.model.facts.kubernetes import Applied
from auditor.model.ids import prefixes
from auditor.model.report import DRIFT_PREFIX, Finding, Result
from auditor.policy.counterparts import find_counterparts

_STATUS_TEXTS: dict[Status, str] = {
    "pass": "passed",
    "fail": "failed",
    "waived": "waived",
    "unknown": "unknown",
    "error": "error",
    "not_applicable": "not applicable",
}


def with_drift(results: Sequence[Result], evidence: Evidence, controls: Mapping[str, Control]) -> list[Result]:
    """Return the results. If manifests and cluster differ, the result states both, and the object that is missing or
    different in the cluster."""
    statuses = _compare_statuses(results, evidence)
    compared = []
    for result in results:
        written, live = statuses.get(result.key, (result.status, result.status))
        if written == live or result.about:
            compared.append(result)
            continue
        about, findings = f"{DRIFT_PREFIX}{_STATUS_TEXTS[written]}. Cluster: {_STATUS_TEXTS[live]}", result.findings
        control = controls[result.control]
        cause = _cause(result.subject, evidence, control, findings) if (written, live) == ("pass", "fail") else None
        if cause is not None:
            name, file = f"{cause.kind} {cause.name}", evidence.sources[cause.at.source].uri
            about += f" ({name} {'differs' if cause.there else 'is missing'})"
            findings = [
                msgspec.structs.replace(
                    finding,
                    fix=f"Apply {file} again. The cluster has a different version of {name}."
                    if cause.there
                    else f"Apply {file}. It defines {name}, which is missing in the cluster.",
                    example="",
                )
                for finding in findings
            ]
        compared.append(msgspec.structs.replace(result, about=f"{about}.", findings=findings))
    return compared


def _compare_statuses(results: Sequence[Result], evidence: Evidence) -> dict[Key, tuple[Status, Status]]:
    """Return the key of a result -> the status of its object in the files, and the worst one in the clusters."""
    statuses: dict[Key, tuple[Status, Status]] = {}
    for pair in find_counterparts(results, evidence):
        written, running = pair.written.status, pair.running.status
        if not pair.is_whole_chart:
            _, earlier = statuses.get(pair.written.key, (written, running))
            statuses[pair.written.key] = written, min(earlier, running, key=STATUSES.index)
        if written == "pass" or not pair.is_whole_chart:  # a chart can fail because of another workload
            statuses[pair.running.key] = written, running
    return statuses


def _cause(subject: str, evidence: Evidence, control: Control, findings: Sequence[Finding]) -> Applied | None:
    """Return an object of the manifests on which the subject depends and that is missing in the cluster; if there is
    none, one that differs there and contains a finding."""
    objects = (
        evidence.live.applied.get(place)
        for name in _related_ids(subject, evidence, control)
        for place in prefixes(name)
    )
    dependencies = [applied for applied in objects if applied is not None]
    finding_sources = {finding.at.source for finding in findings}
    changed = (
        applied
        for applied in dependencies
        if finding_sources & {difference.live_at.source for difference in applied.differences}
    )
    return next((applied for applied in dependencies if not applied.there), None) or next(changed, None)


def _related_ids(subject: str, evidence: Evidence, control: Control) -> Iterator[str]:
    """Yield the subject and the IDs in its facts, for example the rules behind an admission coverage."""
    yield subject
    for kind in dict.fromkeys(kind.partition(".")[0] for kind in control.subjects):
        fact = getattr(evidence, kind).get(subject)
        for field in fact.__struct_fields__ if fact is not None else ():
            value = getattr(fact, field)
            for name in [value] if isinstance(value, str) else value if isinstance(value, list) else ():
                if isinstance(name, str):
                    yield name
