"""Changes to permissions, each with the instruction that a person follows to make it."""

from collections.abc import Callable, Iterator
from typing import Any, NamedTuple

from msgspec.structs import replace

from auditor.analysis.people.permissions import Branch, Bypass, Fix, Gate, Group, Job, Permissions
from auditor.analysis.people.words import quote
from auditor.model.setting_change import GithubSetting, SettingType

_REVIEW_SETTINGS: tuple[SettingType, ...] = ("pull_request", "approvals", "dismisses_stale", "last_push")
_GATE_SETTINGS: dict[str, SettingType] = {"bypass": "environment_bypass", "excludes": "self_review"}


class Edit(NamedTuple):
    """A fix, and its effect. It can be applied before or after other edits."""

    fix: Fix
    apply: Callable[[Permissions], Permissions]


def edit_jobs(fix: Fix, change: Callable[[Job], Job]) -> Edit:
    """Return an edit of all jobs."""
    return Edit(fix, lambda permissions: replace(permissions, jobs=tuple(map(change, permissions.jobs))))


def edit_branches(fix: Fix, change: Callable[[Branch], Branch]) -> Edit:
    """Return an edit of all branches."""
    return edit_jobs(fix, lambda job: change_branches(job, change))


def change_branches(job: Job, change: Callable[[Branch], Branch]) -> Job:
    """Return a job with all its branches changed."""
    return replace(
        job,
        source=change(job.source),
        definition=job.definition and change(job.definition),
        protected=job.protected and change(job.protected),
    )


def remove_key_bypasses(job: Job, is_removed: Callable[[Bypass], bool]) -> Job:
    """Return a job without the machine accounts whose holders can read the key only with removed bypasses."""
    if not any(is_removed(each.bypass) for machine in job.machines for each in machine.bypasses):
        return job
    rests = ((it, tuple(each for each in it.bypasses if not is_removed(each.bypass))) for it in job.machines)
    return replace(job, machines=tuple(replace(it, bypasses=rest) for it, rest in rests if rest or not it.bypasses))


def edit_gates(fix: Fix, change: Callable[[Gate], Gate]) -> Edit:
    """Return an edit of all gates, including those before a direct access."""

    def apply(permissions: Permissions) -> Permissions:
        jobs = tuple(replace(job, gates=tuple(map(change, job.gates))) for job in permissions.jobs)
        direct = tuple(replace(access, gates=tuple(map(change, access.gates))) for access in permissions.direct)
        return replace(permissions, jobs=jobs, direct=direct)

    return Edit(fix, apply)


def is_same(first: Branch | Gate, second: Branch | Gate) -> bool:
    """Return whether two records describe the same branch or gate, possibly before and after an edit."""
    return first.name == second.name and first.at == second.at


def name_rules(holder: Branch | Gate) -> str:
    """Return the target of the fixes that change a branch or gate."""
    return f"the rules of {holder.name}" if isinstance(holder, Branch) else f"the approval gate {quote(holder.name)}"


def set_rules(branch: Branch, control: str, text: str, **rules: Any) -> Edit:
    """Return an edit that sets fields of one branch."""
    fix = Fix(control=control, text=text, at=branch.at, needs="rules", target=name_rules(branch), order="rules")
    fix = replace(fix, settings=tuple(_list_changes(branch, rules)))
    return edit_branches(fix, lambda other: _with_rules(other, rules) if is_same(other, branch) else other)


def _with_rules(branch: Branch, rules: dict[str, Any]) -> Branch:
    """Return a branch with new values. Actors that can bypass the approvals of a rule can also bypass that of the last
    push, if it is added to this rule, or to a new ruleset that keeps them. A ruleset that rejects earlier merges ends
    the question about them."""
    if branch.setting and branch.setting.rule != "classic":
        approvals = rules.get("approvals", branch.approvals)
        kept = (each for each in branch.bypasses if each.merged_with is None or each.merged_with >= approvals)
        branch = replace(branch, bypasses=tuple(kept))
    if "last_push" not in rules or not branch.setting:
        return replace(branch, **rules)
    is_new, listed = branch.setting.rule == "new ruleset", {each.actor for each in branch.setting.kept or ()}
    bypasses = (
        replace(each, requirements=each.requirements | {"last push approved"})
        if "approvals" in each.requirements and (not is_new or each.actor in listed)
        else each
        for each in branch.bypasses
    )
    return replace(branch, bypasses=tuple(bypasses), **rules)


def _list_changes(branch: Branch, rules: dict[str, Any]) -> Iterator[GithubSetting]:
    """Yield the settings for new values of a branch's fields. A new ruleset repeats the other requirements, because
    their rules can have bypass lists."""
    rule, changed = branch.setting, replace(branch, **rules)
    for name in _REVIEW_SETTINGS:
        if rule and (name in rules or (rule.rule == "new ruleset" and getattr(changed, name))):
            yield replace(rule, type=name, values=(str(changed.approvals),) if name == "approvals" else ())
    yield from branch.implied if "approvals" in rules else ()


def set_gate(gate: Gate, control: str, text: str, **settings: Any) -> Edit:
    """Return an edit that sets fields of one gate."""
    fix = Fix(control=control, text=text, at=gate.at, target=name_rules(gate), order="rules")
    types = [_GATE_SETTINGS[name] for name in settings if gate.repository and name in _GATE_SETTINGS]
    changes = (GithubSetting(type=each, repository=gate.repository, name=gate.name) for each in types)
    fix = replace(fix, settings=tuple(changes))
    return edit_gates(fix, lambda other: replace(other, **settings) if is_same(other, gate) else other)


def edit_members(fix: Fix, holder: Branch | Gate, change: Callable[[frozenset[str]], frozenset[str]]) -> Edit:
    """Return an edit of the approvers of a gate, or of the writers of the repository that contains a branch."""

    def changed(group: Group) -> Group:
        return replace(group, accounts=change(group.accounts))

    if isinstance(holder, Gate):
        return edit_gates(
            fix, lambda gate: replace(gate, approvers=changed(gate.approvers)) if is_same(gate, holder) else gate
        )
    at = holder.writers.at
    return edit_branches(
        fix, lambda branch: replace(branch, writers=changed(branch.writers)) if branch.writers.at == at else branch
    )
