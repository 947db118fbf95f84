"""Checks for approval gates: errors for which gocdnext rejects the file."""

import re

from auditor.collectors.gocdnext import Version, scalars
from auditor.collectors.gocdnext.pipeline import Job, text_of
from auditor.model.place import At
from auditor.readers.text.located import Diagnostic
from auditor.words import clip, inflect, join_quoted

_LABEL = re.compile(r"[a-z0-9][a-z0-9._/-]*")
_DOCUMENTED_LABEL = re.compile(r"[a-z0-9][a-z0-9._/:-]*")
_SUBJECT = re.compile(r"sub:[^\s:]{1,64}:\S{1,255}")
_MAX_LABELS = 16
_MIN_TIMEOUT, _MAX_TIMEOUT = 60.0, 2160 * 3600.0


def check_gate(job: Job, version: Version) -> list[Diagnostic]:
    """Return the errors of an approval gate. gocdnext compares the required approvals with the number of entries in
    both lists; the documentation counts the members of the groups."""
    gate = job.approval
    assert gate is not None
    diagnostics: list[Diagnostic] = []

    def refuse(code: str, message: str, at: At | None = None) -> None:
        diagnostics.append(Diagnostic(code, f'job "{job.name}": {message}', at or gate.at))

    executable_keys = _list_executable_keys(job)
    if executable_keys:
        refuse("gate-runs", f"an approval gate cannot have {join_quoted(executable_keys)}")
    entries = len(gate.approvers) + len(gate.groups)
    but_entries = f"but `approvers` and `approver_groups` have only {entries} {inflect(entries, 'entry', 'entries')}"
    if gate.required is not None and gate.required < 0:
        refuse("invalid-value", "`approval.required` must be 1 or more", gate.required_at)
    if version != "documented" and gate.required is not None and 0 < entries < gate.required:
        problem = f"`approval.required` is {gate.required}, {but_entries}"
        refuse("quorum-over-entries", problem, gate.required_at)
    for approver in gate.approvers:
        if approver.text.strip() in gate.subjects and not _SUBJECT.fullmatch(approver.text.strip()):
            refuse("invalid-value", "an approver that starts with `sub:` must be `sub:PROVIDER:SUBJECT`", approver.at)
    if len(gate.overrides) > _MAX_LABELS:
        refuse("too-many", f"more than {_MAX_LABELS} labels in `approval.quorum_by_label`")
    seen: set[str] = set()
    for override in gate.overrides:
        if not (_DOCUMENTED_LABEL if version == "documented" else _LABEL).fullmatch(override.label):
            refuse("invalid-name", f'"{clip(override.label)}" is not a valid label in `quorum_by_label`', override.at)
        if override.label in seen:
            refuse("duplicate-label", f'duplicate label "{clip(override.label)}" in `quorum_by_label`', override.at)
        seen.add(override.label)
        if override.required is None or override.required < 1:
            problem = f'label "{clip(override.label)}" in `quorum_by_label` must require 1 or more approvals'
            refuse("invalid-value", problem, override.at)
        elif version != "documented" and 0 < entries < override.required:
            problem = f'label "{clip(override.label)}" in `quorum_by_label` requires {override.required} approvals, {but_entries}'
            refuse("quorum-over-entries", problem, override.at)
    if job.timeout is not None and not _is_valid_timeout(job.timeout.text.strip()):
        problem = "`timeout` of an approval gate must be `never`, or between 1m and 2160h without the unit d"
        refuse("invalid-value", problem, job.timeout.at)
    return diagnostics


def _list_executable_keys(job: Job) -> list[str]:
    """Return the keys of the job that would run or deploy something, which an approval gate cannot have."""
    is_set = {
        "script": bool(job.script),
        "uses": bool(text_of(job.uses)),
        "image": bool(text_of(job.image)),
        "settings": job.settings is not None,
        "artifacts": job.artifacts is not None,
        "needs_artifacts": bool(job.needs_artifacts),
        "cache": bool(job.cache),
        "docker": job.docker,
        "id_tokens": any(token.name for token in job.id_tokens),
        "deploy": job.deploy is not None,
        "cluster": bool(text_of(job.cluster)),
        "environment": "environment" in job.own_nodes,
        "parallel": job.parallel is not None,
    }
    return [name for name, is_present in is_set.items() if is_present]


def _is_valid_timeout(text: str) -> bool:
    """Return whether gocdnext accepts the timeout of an approval gate."""
    if not text or text.lower() in {"never", "off"}:
        return True
    seconds = scalars.duration(text)
    return seconds is not None and _MIN_TIMEOUT <= seconds <= _MAX_TIMEOUT
