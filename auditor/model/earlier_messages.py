"""Derive the fields that stored documents of earlier releases lack from their messages, and keep the sentences that
their fingerprints covered.

The texts are frozen copies: do not change them when you reword a message, and add only those of a release.
"""

import re
from collections.abc import Iterable, Mapping
from typing import Any

from msgspec import UNSET
from msgspec.structs import replace

from auditor.model.facts.actions import UnknownCommand
from auditor.model.facts.attestations import AttestationCoverage
from auditor.model.facts.hosting import HostedCodeOwners
from auditor.model.facts.kubernetes import AdmissionCoverage, AdmissionPolicy, NearMiss
from auditor.model.facts.pipelines import Job, PipelineFile
from auditor.model.facts.services import OtherSystem
from auditor.model.gap import Gap
from auditor.model.report import AskedControl, Finding, Report
from auditor.words import join_quoted

_SCANS = {
    "exit_code": ("no exit code is ", "the exit code for findings is 0", "the exit code is ", "exit code 0: "),
    "system_packages": ("it scans only packages",),
}
_CHECKS = {"skippable": ("a label or text of the pull request can skip the job",)}
_TOUCHES = {"cancelled": ("`cancel-in-progress` stops it",)}
_REFUSED = {"syntax": ("not YAML", "not UTF-8")}
_IGNORED = {"fixed_variable": ("variable `",)}
_IGNORE_SET_BY = {"the policy says Ignore": "policy", "the controller runs with --forceFailurePolicyIgnore": "flag"}
_EXCLUDED_BY = {"not selected": "select", "ignored": "ignore"}
_REQUIRES = r"requires (.*)|no source answers it: (.*)|(.*) would answer"
ASSUMED_JOB = "Job `{}` is assumed to change production."
UNSUPPORTED_PIPELINES = "{} pipelines are not supported: {}."
UNSEARCHED_RUNS = "Earlier runs were not searched for leavers. {}"
MISSING_ENVIRONMENT = "`services` names the environment `{}`, but {} has no such environment on GitHub."
REWORDED: dict[str, str] = {"no job attests an SBOM for it": "no job attests a CycloneDX SBOM for it"}
"""Words in a message of this version -> those that release 1.0.0 had there. `tests/releases/earlier_sentences.json` lists
the messages that need an entry when they are reworded."""
_UNRECORDED = {
    "keys": "keys of machine accounts that are stored outside of the environment of their job",
    "branches": "protected branches other than the production branches",
    "secrets": "secrets that are stored in the repository or organization",
    "apps": "the permissions of Apps whose keys workflows use",
    "runners": "who can use the self-hosted runners of production jobs",
    "variables": "who can change the variables that production jobs insert into commands",
    "forks": "whether the runs of forks need an approval",
}
_UNMODELED = {
    "reviews": "a new workflow that pushes or starts a run, a tag with the name of a protected branch",
    "agents": "gocdnext agents",
    "namespace": "another service in the namespace",
    "terraform": "cloud permissions from other Terraform folders or remote modules",
    "variables": "`TF_VAR_` variables",
    "artifacts": "values in artifacts",
}


def upgrade_fact[T](fact: T) -> T:
    """Return a stored fact with the fields that its messages imply. Facts of this version do not change."""
    changes = _missing_fields(fact)
    return replace(fact, **changes) if changes else fact  # type: ignore[type-var]


def upgrade_report(report: Report) -> Report:
    """Return a stored report with the fields that the reasons of its controls imply."""
    return replace(report, controls={name: _upgrade_control(control) for name, control in report.controls.items()})


def count_people(finding: Finding) -> int:
    """Return `people` of a finding in a report or baseline, 0 if it has no such number."""
    match = re.match(r"\d{1,3}(?= (?:person|people) )", finding.message)
    return finding.people or (int(match[0]) if match else 0)


def is_former_gap(gap: Gap) -> bool:
    """Return whether only earlier releases reported this gap."""
    return gap.reason.startswith("GitHub keeps records of bypassed rules for one month")


def is_internal_error(gap: Gap) -> bool:
    """Return whether the cause of a gap is `internal_error`, also if an earlier release stored it."""
    return gap.cause == "internal_error" or gap.reason.startswith("Internal error")


def restore_wording(text: str) -> str:
    """Return a message of this version in the words of release 1.0.0."""
    for current, earlier in REWORDED.items():
        text = text.replace(current, earlier)
    return text


def describe_unrecorded(names: Iterable[str]) -> str:
    """Return `Topic.earlier` for the settings that recorded responses lack."""
    settings = "; ".join(sorted(_UNRECORDED.get(name, name) for name in names))
    return f"The settings that the recorded responses lack open no path: {settings}."


def describe_unmodeled(ways: Iterable[str]) -> str:
    """Return `Topic.earlier` for the paths that are not modeled."""
    return ", ".join(_UNMODELED.get(way, way) for way in ways)


def describe_tag_creator(job: str) -> str:
    """Return `Topic.earlier` for the question who can create tags. `job` is empty if there is none."""
    return f"job `{job}`" if job else "a program"


def describe_other_system(system: OtherSystem) -> str:
    """Return `Topic.earlier` for the assumption about another system."""
    refs = [f"`{system.branch}`"] if system.branch else []
    refs += [f"tags that match {join_quoted(system.tags)}"] if system.tags else []
    deployed = " and ".join(refs) or "the default branch"
    return f"{system.name} deploys only {deployed}, no other branch gets its credentials, and no one deploys there directly."


def _upgrade_control(control: AskedControl) -> AskedControl:
    if control.missing or control.excluded_by or not control.reason:
        return control
    missing = {
        aspect: next(filter(None, match.groups()), "another source").split(" or ")
        for aspect, reason in control.reason.items()
        if (match := re.fullmatch(_REQUIRES, reason))
    }
    keys = (key for reason in control.reason.values() for text, key in _EXCLUDED_BY.items() if reason.startswith(text))
    return replace(control, missing=missing or UNSET, excluded_by=next(keys, UNSET))


def _missing_fields(fact: object) -> dict[str, Any]:
    if isinstance(fact, Job):
        return {
            "scans": _with_causes(fact.scans, "why", _SCANS),
            "checks": _with_causes(fact.checks, "why", _CHECKS),
            "touches": _with_causes(fact.touches, "why", _TOUCHES),
            "unread": [effect if effect.command else _upgrade_command(effect) for effect in fact.unread],
        }
    if isinstance(fact, PipelineFile) and fact.product == "gocdnext":
        return {
            "refused": _with_causes(fact.refused, "message", _REFUSED),
            "ignored": _with_causes(fact.ignored, "message", _IGNORED),
        }
    if isinstance(fact, HostedCodeOwners) and fact.invalid_lines is UNSET:
        lines = (re.match(r"line (\d{1,9}):", error.message) for error in fact.errors or ())
        return {"invalid_lines": [int(line[1]) for line in lines if line] or UNSET}
    if isinstance(fact, AdmissionPolicy):
        return _missing_policy_fields(fact)
    if isinstance(fact, AdmissionCoverage | AttestationCoverage) and fact.near_misses:
        return {"near_misses": [_upgrade_near_miss(miss) for miss in fact.near_misses]}
    return {}


def _upgrade_command(effect: UnknownCommand) -> UnknownCommand:
    is_hidden = effect.message.endswith(("` runs are unknown", "is a variable"))
    return replace(effect, command=effect.message, runs="hidden" if is_hidden else "")


def _with_causes(records: list[Any] | None, field: str, beginnings: Mapping[str, tuple[str, ...]]) -> list[Any] | None:
    """Return the records with a `cause`. `beginnings`: cause -> how the text in `field` begins."""

    def with_cause(record: Any) -> Any:
        text = getattr(record, field)
        causes = [cause for cause, texts in beginnings.items() if text.startswith(texts)] if text else []
        return replace(record, cause=causes[0]) if causes and record.cause is UNSET else record

    return records and [with_cause(record) for record in records]


def _missing_policy_fields(policy: AdmissionPolicy) -> dict[str, Any]:
    reason = policy.failure_reason
    set_by = _IGNORE_SET_BY.get(reason, policy.ignore_set_by)
    problems = policy.not_in_force and [
        replace(remark, cause="blocks_releases") if remark.message.endswith(", so every release is blocked") else remark
        for remark in policy.not_in_force
    ]
    if set_by is UNSET:
        reason = re.sub(r" say(s?) Ignore$", r" set\1 `failurePolicy: Ignore`", reason)
    return {"failure_reason": reason, "ignore_set_by": set_by, "not_in_force": problems}


def _upgrade_near_miss(miss: NearMiss) -> NearMiss:
    is_for_attestations = any(reason.startswith("it verifies attestations only") for reason in miss.reasons)
    return replace(miss, cause="attestations_only") if is_for_attestations else miss
