"""Propose changes that close a path or make it need more people. `fixes.py` keeps those that work."""

from collections.abc import Iterator

from msgspec.structs import replace

from auditor.analysis.people import controls
from auditor.analysis.people.accounts import count_accounts
from auditor.analysis.people.counter import Solution, size_of
from auditor.analysis.people.edits import (
    Edit,
    change_branches,
    edit_branches,
    edit_jobs,
    edit_members,
    is_same,
    name_rules,
    remove_key_bypasses,
    set_gate,
    set_rules,
)
from auditor.analysis.people.permissions import Account, Branch, Bypass, DirectAccess, Fix, Gate, Job, Permissions
from auditor.analysis.people.plans import EDIT, OWNER, REVIEW
from auditor.analysis.people.routes import Path
from auditor.analysis.people.steps import list_actors
from auditor.analysis.people.words import quote
from auditor.model.facts.services import FileEdit
from auditor.model.setting_change import GithubSetting
from auditor.words import plural

type Remedy = tuple[Edit, ...]
"""Edits that belong together."""
MOST_SECOND_ACCOUNTS = 3
"""With more second accounts in a group, requiring more approvals is a shorter fix than removing each of them."""
_ADD_POLICY = (
    "Keep this gate in the file. As an administrator of gocdnext, add the policy below for all projects, without a "
    "position. Every pipeline then waits for these approvals first, including those of pull requests."
)
_POLICY = """\
stages: [_compliance_approval]
jobs:
  _compliance_approve:
    stage: _compliance_approval
    approval: FILL_IN  # the value of `approval` in the file, after your changes"""


def list_remedies(path: Path, solution: Solution, permissions: Permissions) -> Iterator[Remedy]:
    """Yield remedies for a proven path: first those that close a hole, then those that require more approvals. For the
    process `reviewed`, changes to existing approval gates follow the reviews. The removal of an agent is last."""
    target, change, plan = path.target, path.route.change, solution.plan
    if isinstance(target, DirectAccess):
        if permissions.process == "reviewed":
            yield (_remove_access(target.fix),)
        for gate in _list_removable_gates(*permissions.jobs):
            if _shares_permission(gate, target):
                yield (_keep_on_server(gate, target.fix.control),)
        yield from _remove_second_accounts(None, solution)
        if any(_shares_permission(gate, target) for gate in target.gates):
            yield from _require_gate_approvals(solution)
        yield (_remove_access(target.fix),)
        return
    assert change
    branch = change.branch
    if target.input and not target.outsiders:
        yield (_remove_input(target.input.fix),)
    agents = [each for each in solution.run.machines if each.program == "agent" and not target.outsiders]
    yield from ((_remove_input(each.fix),) for each in solution.run.machines if each not in agents)
    for bypass in change.bypasses:
        yield (_remove_bypass(branch, bypass),)
    if branch.restriction and any(not _uses_ref(job, branch.restriction) for job in permissions.jobs):
        yield (_restrict_ref(branch.restriction),)
    if branch.fix and target.protected:
        yield (_limit_to_protected(branch.fix),)
    if plan.review.workflow:
        yield (_stop_workflow_approvals(branch),)
    if controls.is_single_branch(branch) and (edits := tuple(_complete_review_rules(branch))):
        yield edits
    yield from _remove_second_accounts(branch, solution)
    approvals = [(_require_approvals(branch, max(branch.approvals, 1) + 1),)] * controls.is_single_branch(branch)
    of_gates = list(_strengthen_gates(path, target, solution))
    yield from [*of_gates, *approvals] if permissions.process == "gated" else [*approvals, *of_gates]
    yield from ((_remove_input(each.fix),) for each in agents)


def list_token_edits(permissions: Permissions) -> tuple[Edit, ...]:
    """Return the edits that make the tokens of all coding agents read-only."""
    fixes = (each.fix for job in permissions.jobs for each in job.machines if each.program == "token")
    return tuple(map(_remove_input, dict.fromkeys(fixes)))


def _strengthen_gates(path: Path, target: Job, solution: Solution) -> Iterator[Remedy]:
    """Yield the remedies that change the approval gates on a path."""
    for gate, bypassers, _ in solution.plan.passages:
        name, control = quote(gate.name), controls.ENVIRONMENTS if controls.is_environment(gate) else ""
        if bypassers:
            yield (set_gate(gate, control, f"Do not allow anybody to bypass the approval gate {name}.", bypass=None),)
        elif controls.is_environment(gate) and not gate.excludes:
            yield (set_gate(gate, control, f'Turn on "Prevent self-review" for {name}.', excludes="starter"),)
    if path.type == "job file":
        yield from ((_keep_on_server(gate, ""),) for gate in _list_removable_gates(target))
    yield from _require_gate_approvals(solution)


def _list_removable_gates(*jobs: Job) -> list[Gate]:
    """Return the gates that a pipeline file defines, the strictest first."""
    gates = [gate for job in jobs for gate in job.gates if not gate.kept_by_server and not gate.unread]
    return sorted(gates, key=lambda gate: -gate.required)


def _shares_permission(gate: Gate, access: DirectAccess) -> bool:
    """Return whether the approvers of a gate can send pipelines. In gocdnext, they cannot approve without that role."""
    return access.type == "CI server" and not gate.approvers.accounts.isdisjoint(access.group.accounts)


def _keep_on_server(gate: Gate, control: str) -> Edit:
    text = (
        f"Copy the approval gate {quote(gate.name)} to a compliance policy of the CI server, so that no change to "
        "the pipeline can remove it."
    )
    kept = set_gate(gate, control, text, kept_by_server=True)
    fix = replace(kept.fix, edits=(FileEdit(text=_ADD_POLICY, example=_POLICY, at=gate.at),))

    def add_gate(access: DirectAccess) -> DirectAccess:
        if not _shares_permission(gate, access) or any(is_same(gate, other) for other in access.gates):
            return access
        return replace(access, gates=(*access.gates, gate))

    return Edit(fix, lambda before: kept.apply(replace(before, direct=tuple(map(add_gate, before.direct)))))


def _require_gate_approvals(solution: Solution) -> Iterator[Remedy]:
    """Yield one more approval for each gate that all people of the path approve."""
    for gate, _, _ in solution.plan.passages:
        if gate.required == size_of(solution) and not controls.is_environment(gate):
            text = f"Require {gate.required + 1} approvals in {quote(gate.name)}."
            yield (set_gate(gate, controls.GATE_APPROVALS, text, required=gate.required + 1),)


def _remove_access(fix: Fix) -> Edit:
    def apply(permissions: Permissions) -> Permissions:
        # The instruction does not cover members that could not be read.
        kept = [
            replace(access, group=replace(access.group, accounts=frozenset())) if access.fix == fix else access
            for access in permissions.direct
            if access.fix != fix or access.group.unread
        ]
        return replace(permissions, direct=tuple(kept))

    return Edit(fix, apply)


def _remove_input(fix: Fix) -> Edit:
    """Return an edit that removes the inputs and machine accounts that a fix takes away. One fix can do both."""

    def is_kept(other: Fix) -> bool:
        return (other.control, other.text, other.at) != (fix.control, fix.text, fix.at)

    def change(job: Job) -> Job:
        machines = [each for each in job.machines if is_kept(each.fix)]
        return job if len(machines) == len(job.machines) else replace(job, machines=tuple(machines))

    def apply(permissions: Permissions) -> Permissions:
        kept = [job for job in permissions.jobs if not job.input or is_kept(job.input.fix)]
        return replace(permissions, jobs=tuple(change(job) if job.machines else job for job in kept))

    return Edit(fix, apply)


def _uses_ref(job: Job, restriction: Fix) -> bool:
    return any(branch and branch.restriction == restriction for branch in (job.source, job.definition))


def _restrict_ref(fix: Fix) -> Edit:
    return Edit(fix, lambda before: replace(before, jobs=tuple(job for job in before.jobs if not _uses_ref(job, fix))))


def _remove_bypass(branch: Branch, bypass: Bypass) -> Edit:
    def change(other: Branch) -> Branch:
        kept = tuple(entry for entry in other.bypasses if (entry.group, entry.at) != (bypass.group, bypass.at))
        return replace(other, bypasses=kept) if is_same(other, branch) else other

    text = f"Do not allow {bypass.group.name} to bypass the rules of {branch.name}."
    fix = Fix(control=controls.NO_BYPASS, text=text, at=bypass.at, target=name_rules(branch), order="rules")
    return edit_jobs(
        replace(fix, settings=bypass.settings),
        lambda job: remove_key_bypasses(change_branches(job, change), lambda other: other == bypass),
    )


def _limit_to_protected(fix: Fix) -> Edit:
    def change(job: Job) -> Job:
        if not job.protected:
            return job
        source = job.protected if job.source.fix == fix else job.source
        definition = job.protected if job.definition and job.definition.fix == fix else job.definition
        is_unchanged = source is job.source and definition is job.definition
        return job if is_unchanged else replace(job, source=source, definition=definition)

    return edit_jobs(fix, change)


def _stop_workflow_approvals(branch: Branch) -> Edit:
    at = branch.workflows_approve
    text = 'Turn off "Allow GitHub Actions to create and approve pull requests".'
    change = GithubSetting(type="workflow_approvals", repository=branch.writers.repository)
    return edit_branches(
        Fix(control=controls.NO_BYPASS, text=text, at=at or branch.at, settings=(change,)),
        lambda other: replace(other, workflows_approve=None) if other.workflows_approve == at else other,
    )


def _complete_review_rules(branch: Branch) -> Iterator[Edit]:
    """Yield the settings that a review needs to cover the final state. Each closes one trick of a single person."""
    name = branch.name
    if not branch.pull_request:
        yield set_rules(branch, controls.PULL_REQUEST, f"Require a pull request for {name}.", pull_request=True)
    if not branch.approvals:
        yield _require_approvals(branch, 1)
    if not branch.dismisses_stale:
        text = f"Dismiss stale approvals of pull requests into {name} when new commits are pushed."
        yield set_rules(branch, controls.STALE_APPROVALS, text, dismisses_stale=True)
    if not branch.last_push:
        text = f"Require approval of the most recent push to pull requests into {name}."
        yield set_rules(branch, controls.LAST_PUSH, text, last_push=True)


def _require_approvals(branch: Branch, number: int) -> Edit:
    text = f"Require {plural(number, 'approval', commas=False)} for pull requests into {branch.name}."
    return set_rules(branch, controls.APPROVALS, text, approvals=number)


def _remove_second_accounts(branch: Branch | None, solution: Solution) -> Iterator[Remedy]:
    """Yield the removal of an account with which one person acts twice in a review or gate."""
    actors = list_actors(solution)
    holders: list[tuple[Branch | Gate, tuple[str, ...]]] = [(branch, (EDIT, OWNER, REVIEW))] if branch else []
    holders += [(gate, (role,)) for gate, _, role in solution.plan.passages]
    for holder, roles in holders:
        group = holder.writers if isinstance(holder, Branch) else holder.approvers
        seconds = tuple(entry for entry in solution.run.members(group) if entry[0].shared or entry[0].position)
        if count_accounts(seconds) > MOST_SECOND_ACCOUNTS:
            continue
        used: dict[str, set[Account]] = {}
        for actor in (actor for role in roles for actor in actors.get(role, ())):
            if actor.account in group.accounts:
                used.setdefault(actor.person, set()).add(actor.account)
        shared = {layer.shared for layer, _ in seconds}
        for person, accounts in used.items():
            if len(accounts) > 1:
                # A shared account goes first, and the account with the name of the person goes last.
                ranks = [(name in shared, name.partition(":")[2] != person.lower(), name) for name in accounts]
                yield (_remove_account(holder, max(ranks)[-1], person),)


def _remove_account(holder: Branch | Gate, account: Account, person: str) -> Edit:
    if isinstance(holder, Branch):
        what, at = "write access", holder.writers.at
    else:
        what, at = f"the permission to approve {quote(holder.name)}", holder.approvers.at
    text = f"Remove {what} from `{account.partition(':')[2]}`, which `{person}` can use as a second account."
    return edit_members(Fix(control="", text=text, at=at), holder, lambda accounts: accounts - {account})
