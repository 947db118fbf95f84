"""Which controls an edit of `auditor.yaml` can make pass.

An added bypass actor cannot repair a CODEOWNERS file, so it must not cast doubt on that repair. The tables name the
facts that depend on a setting, and METADATA names the facts that a control reads. In doubt, an edit reaches a control.
"""

from collections.abc import Mapping, Sequence

from auditor.model.cause import Cause
from auditor.model.gap import contains_kind
from auditor.model.report import AskedControl
from auditor.package_data import is_built_in_policy
from auditor.sources import readers

_PEOPLE = ("service.least", "bot_updates")
"""Who can change production. `service.job_reviews` is not among them: it asks only whether a review is required."""
_LEAVERS = ("leaver", "access_review", "access_removal")
_PROOFS = (
    "signer",
    "attestor",
    "verify_rule",
    "admission_policy",
    "admission_coverage",
    "attestation_coverage",
    "required_attestation",
    "image",
    "probe",
    "job.signs",
    "job.attests",
    *_PEOPLE,
)
_FACTS: Mapping[str, Sequence[str]] = {
    "changes.standard": ("change", *_PEOPLE),
    "scope.builder_rules": _PROOFS,
    "scope.builders": _PROOFS,
    "scope.bypass_actors": ("bypass", "bypass_use", *_PEOPLE),
    "scope.has_leavers": _LEAVERS,
    "scope.hotfix_labels": ("quorum_override", *_PEOPLE),
    "scope.leavers": _LEAVERS,
    "scope.leavers_file": _LEAVERS,
    "scope.releasers": ("tag_bypass", *_PEOPLE),
    "scope.signers": _PROOFS,
    "scope.standard_authors": ("change", *_PEOPLE),
    "scope.trusted_owners": _PEOPLE,
}
"""Setting -> the facts that depend on it, or that policies compare with it."""
_FACTS_OF_ADDITIONS: Mapping[str, Sequence[str]] = {"scope.credentials": _PEOPLE}
"""The same for an edit that only adds entries. Without its entry, a secret can also cease to count as production's."""
_REPOSITORY_RULES = frozenset({"branch_rule", "code_owners", "hosted_code_owners"})
"""Facts that no setting describes. Settings select only their repositories and branches."""
_SELECTED = frozenset({"repository", "hosted_repository", "branch"})


def can_change(cause: Cause, control: AskedControl) -> bool:
    """Return whether a cause can make a resource of a control pass. It is false only for a change of the scope."""
    if cause.kind != "scope":
        return True
    setting = cause.declaration or cause.setting or "scope"
    return can_setting_change(setting, control, only_adds=cause.edit == "addition")


def can_setting_change(setting: str, control: AskedControl, *, only_adds: bool = False) -> bool:
    """Return whether an edit of a setting, such as `scope.releasers`, can make a resource of a control pass."""
    # A custom policy can read any setting, and the table of services summarizes other controls.
    if not is_built_in_policy(control.file) or control.reads_table:
        return True
    reads = [name for names in control.reads.values() for name in names]
    facts = {**_FACTS, **_FACTS_OF_ADDITIONS} if only_adds else _FACTS
    if setting in facts:
        return any(contains_kind(reads, name) for name in facts[setting])
    kinds = {name.partition(".")[0] for name in reads}
    if kinds.isdisjoint(_REPOSITORY_RULES) or kinds - _REPOSITORY_RULES - _SELECTED:
        return True
    # The control reads only the rules of a repository, so only another source for them can change its result.
    return any(setting == f"sources.{source}" for kind in kinds for source in readers().get(kind, ()))
