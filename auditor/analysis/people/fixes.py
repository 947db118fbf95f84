"""Find a short list of fixes that make a service need more people, and prove it by counting again."""

from collections.abc import Iterator
from itertools import filterfalse
from typing import NamedTuple

from msgspec import UNSET, Struct
from msgspec.structs import replace

from auditor.analysis.people import controls
from auditor.analysis.people.accounts import Directory, count_accounts
from auditor.analysis.people.apps import is_safe_with_apps
from auditor.analysis.people.counter import Counter, Solution
from auditor.analysis.people.edits import Edit, edit_members
from auditor.analysis.people.permissions import Branch, Fix, Gate, Group, Job, Permissions
from auditor.analysis.people.remedies import Remedy, list_remedies, list_token_edits
from auditor.analysis.people.routes import Path, find_outsiders, list_paths, list_routes, outsiders_of, paths_through
from auditor.analysis.people.words import quote
from auditor.model.facts.services import ProvenFix

MOST_REMEDIES = 40
MOST_QUESTIONS = 20


class Stage(NamedTuple):
    """A fix, and the permissions after it and all previous ones."""

    fix: Fix
    permissions: Permissions


class _Step(Struct, frozen=True):
    """An edit, and the permissions after it and all previous ones."""

    edit: Edit
    permissions: Permissions


def find_plan(permissions: Permissions, counter: Counter) -> list[Stage]:
    """Return fixes that lead to the required number of people. Reviews replace changes of approval gates if that takes
    fewer steps, and removes no further direct access."""
    stages = find_fixes(permissions, permissions.required - 1, counter)
    if permissions.process == "gated" and _count_steps(stages) > 1:
        other = find_fixes(replace(permissions, process="reviewed"), permissions.required - 1, counter)
        if other and other[-1].permissions.direct == stages[-1].permissions.direct:
            stages = min(stages, other, key=_count_steps)
    return stages


def _count_steps(stages: list[Stage]) -> int:
    return len({fix.target or fix.text for fix, _ in stages})


def prove_fixes(stages: list[Stage], counter: Counter) -> list[ProvenFix]:
    """Return the fixes with their numbers. The last one has the questions that remain."""
    fixes = [_prove(stage, counter) for stage in stages]
    if fixes and fixes[-1].least < (after := stages[-1].permissions).required:
        parts = (part for route in list_routes(after) for part in counter.decisive_unread(route, after.required))
        remaining = {gap.topic.id if gap.topic else gap.reason: gap.reason for part in parts for gap in part}
        fixes[-1] = replace(fixes[-1], questions=dict(sorted(remaining.items())[:MOST_QUESTIONS]) or UNSET)
    return fixes


def _prove(stage: Stage, counter: Counter) -> ProvenFix:
    fix, (least, most) = stage.fix, counter.interval(list_routes(stage.permissions))
    return ProvenFix(
        control=fix.control,
        text=fix.text,
        least=least,
        most=most,
        at=fix.at,
        needs=fix.needs,
        target=fix.target or UNSET,
        order=fix.order,
        settings=list(fix.settings) or UNSET,
        edits=list(fix.edits) or UNSET,
    )


def find_fixes(permissions: Permissions, most: int, counter: Counter) -> list[Stage]:
    """Return fixes after which `most` people are no longer proven to be enough, or none if there are no such fixes.

    Evidence that could not be read gets no fixes, so `least` can stay the same.
    """
    chosen: list[tuple[Remedy, list[_Step]]] = []
    current, entries = permissions, set[int]()
    while cheap := _find_cheap_path(current, most, counter):
        attempts = ((remedy, _apply(remedy, current, counter)) for remedy in list_remedies(*cheap, current))
        attempt = next((attempt for attempt in attempts if attempt[1]), None)
        if not attempt or len(chosen) == MOST_REMEDIES:
            return []
        entries.update([len(chosen)] if find_outsiders(cheap[0]) else [])
        chosen.append(attempt)
        current = attempt[1][-1].permissions
    if not any(map(counter.exists, list_routes(current))):
        return []
    urgent = {edit.fix: replace(edit.fix, order="outsiders") for index in entries for edit in chosen[index][0]}
    # A later remedy can make an earlier one unnecessary. The entries of outsiders are always closed.
    for index in sorted(set(range(len(chosen) - 1)) - entries, reverse=True):
        shorter = chosen[:index]
        current = shorter[-1][1][-1].permissions if shorter else permissions
        for remedy, _ in chosen[index + 1 :]:
            if steps := _apply(remedy, current, counter):
                shorter.append((remedy, steps))
                current = steps[-1].permissions
        if not _find_cheap_path(current, most, counter):
            chosen = shorter
    steps = _without_overwritten([step for _, steps in chosen for step in steps], permissions)
    if steps and (tokens := _find_token_edits(steps[-1].permissions, most, counter)):
        steps = _apply_edits((*(step.edit for step in steps), *tokens), permissions)
    return [Stage(urgent.get(step.edit.fix, step.edit.fix), step.permissions) for step in steps]


def _find_token_edits(after: Permissions, most: int, counter: Counter) -> tuple[Edit, ...]:
    """Return the edits for read-only tokens, if `most` people may otherwise be enough with all Apps together."""
    edits = list_token_edits(after)
    if not edits or all(is_safe_with_apps(job, most, counter) for job in after.jobs):
        return ()
    jobs = _apply_edits(edits, after)[-1].permissions.jobs
    return edits if all(is_safe_with_apps(job, most, counter) for job in jobs) else ()


def _without_overwritten(steps: list[_Step], before: Permissions) -> list[_Step]:
    """Remove each number of required approvals that a later edit replaces."""
    for index in reversed(range(len(steps) - 1)):
        fix, later = steps[index].edit.fix, tuple(step.edit for step in steps[index + 1 :])
        is_number = fix.control in {controls.APPROVALS, controls.GATE_APPROVALS}
        if is_number and any(edit.fix.control == fix.control for edit in later):
            rest = _apply_edits(later, steps[index - 1].permissions if index else before)
            if rest[-1].permissions == steps[-1].permissions:
                steps = steps[:index] + rest
    return steps


def _find_cheap_path(permissions: Permissions, most: int, counter: Counter) -> tuple[Path, Solution] | None:
    """Return a path for which `most` people are proven to be enough, preferably one of outsiders."""
    jobs = (*filter(outsiders_of, permissions.jobs), *filterfalse(outsiders_of, permissions.jobs))
    for path in list_paths(replace(permissions, jobs=jobs)):
        if solution := counter.proven(path.route, most):
            return path, solution
    return None


def _apply(remedy: Remedy, before: Permissions, counter: Counter) -> list[_Step]:
    """Apply a remedy, after adding the people that it needs. Return no steps if it changes nothing, or if a job that
    could deploy has no regular deployment afterward."""
    steps = _apply_edits(remedy, before)
    after = steps[-1].permissions
    if after == before:
        return []
    if len(after.jobs) < len(before.jobs):  # it removes an input, which no regular deployment needs
        return steps
    regular_jobs = [(index, job) for index, job in enumerate(before.jobs) if not (job.input or job.outsiders)]
    changed = [index for index, job in regular_jobs if job != after.jobs[index]]
    staffing: list[Edit] = []
    for index in changed:
        for edit in list_staffing(after.jobs[index], counter.directory):
            if _can_deploy(before.jobs[index], counter):
                staffing.append(edit)
                after = edit.apply(after)
    if staffing:
        steps = _apply_edits((*staffing, *remedy), before)
    for index in changed:
        regular = paths_through(steps[-1].permissions.jobs[index])[0]
        if not counter.exists(regular.route) and _can_deploy(before.jobs[index], counter):
            return []
    return steps


def _can_deploy(job: Job, counter: Counter) -> bool:
    return any(counter.exists(path.route) for path in paths_through(job))


def _apply_edits(edits: tuple[Edit, ...], permissions: Permissions) -> list[_Step]:
    steps = []
    for edit in edits:
        permissions = edit.apply(permissions)
        steps.append(_Step(edit, permissions))
    return steps


def list_staffing(job: Job, directory: Directory) -> Iterator[Edit]:
    """Yield an edit for each group that is too small for the reviews and gates of a job."""
    branch = job.source
    if branch.pull_request and not branch.unread:
        needed = max(branch.approvals, branch.last_push, branch.code_owner_review) + 1
        text = f"Make sure that at least {needed} people have write access."
        yield from _fill(branch, branch.writers, needed, directory, "", text)
    for gate in job.gates:
        # If one of the approvers can be excluded, the gate needs one more.
        if not gate.unread and (needed := gate.required + bool(gate.excludes)) > 1:
            text = f"Make sure that at least {needed} people can approve {quote(gate.name)}."
            yield from _fill(gate, gate.approvers, needed, directory, controls.APPROVERS, text)


def _fill(
    holder: Branch | Gate, group: Group, needed: int, directory: Directory, control: str, text: str
) -> Iterator[Edit]:
    missing = needed - count_accounts(directory.known(group.accounts))
    if missing > 0 and not group.unread:  # its unread members can be enough
        names = (f"{group.system}:?new {holder.name} {number}" for number in range(2 * needed))
        added = frozenset([name for name in names if name not in group.accounts][:missing])
        target = f"the approvers of {quote(holder.name)}" if control else f"the writers of `{group.repository}`"
        fix = Fix(control=control, text=text, at=group.at, target=target, order="people")
        yield edit_members(fix, holder, lambda accounts: accounts | added)
