"""Find unprotected branches that a cloud trust policy allows to change production.

The default branch and those in `scope.production.branches` have controls of their own. For other branches, the name
decides: `release/1.4` is probably protected, a branch for one change (`feature/x`) is not, and for others (`develop`)
the result is unknown.
"""

import re
from collections.abc import Collection, Iterator, Mapping
from fnmatch import fnmatchcase
from typing import Any

import msgspec

from auditor.analysis.oidc_subjects import remove_ids
from auditor.analysis.scope.declared import matches_any, on_production
from auditor.analysis.scope.services import get_entry
from auditor.analysis.vocabulary.stages import names_other_environment, names_production
from auditor.collect.resolve.gaps import build_gap
from auditor.collect.resolve.uncertain_scope import may_hide_targets
from auditor.model.configuration import Scope
from auditor.model.facts.federation import FederationTrust
from auditor.model.gap import Gap
from auditor.model.ids import container_of, id_prefix, is_within, join_id
from auditor.model.record import Remark, group_by

_KEPT = re.compile(r"main|master|trunk|mainline|default|stable|(?:releases?|rel)(?:[-/_].*)?|v?\d.*", re.IGNORECASE)
_FOR_ONE_CHANGE = re.compile(
    (
        r"(?:feat|features?|fix|fixes|bugfix|bug|chore|docs|refactor|topic|task|wip|spike|poc|experiment"
        r"|dependabot|renovate|users?)[-/_].+|pull/.+"
    ),
    re.IGNORECASE,
)
HINT = "Trust only the default branch. If the other branch is protected too, add it to `scope.production.branches`."


def resolve_unprotected_branches(
    facts: Mapping[str, Any], gaps: Collection[Gap], scope: Scope, repositories: Collection[str]
) -> Iterator[tuple[str, FederationTrust] | Gap]:
    """Yield the trust policies that accept an unprotected branch, and gaps if this is unknown.

    Policies that grant the same permissions to the same identity are evaluated together.
    """
    trusts = dict(facts["federation_trust"])
    by_permissions = group_by(trusts.values(), lambda trust: (trust.acts_as, *trust.grants))
    for identity, trust in trusts.items():
        home = container_of(identity, repositories)
        together = by_permissions[trust.acts_as, *trust.grants] if trust.acts_as else [trust]
        others = [branch for branch in _branch_names(trust) if not _is_protected(branch, trust, home, facts, scope)]
        is_used = any(user.named and user.production for user in trust.used_by)
        if not others or (not is_used and all(other.serves == "another" for other in together)):
            continue
        kept = [
            branch
            for other in together
            for branch in _branch_names(other)
            if _is_protected(branch, other, home, facts, scope)
        ]
        production_states = [
            other.serves == "production" or _accepts_production(other, home, facts, gaps, scope) for other in together
        ]
        for_production = True if is_used or True in production_states else None if None in production_states else False
        at = next((pin.at for pin in trust.pins or [] if pin.claim == "ref"), trust.at)
        open_ = [branch for branch in others if _FOR_ONE_CHANGE.fullmatch(branch)]
        if open_ and (for_production or kept):
            capability = "change production" if for_production else f"use the permissions of `{kept[0]}`"
            message = f"Everyone who can push to `{open_[0]}`, a branch for a single change, can {capability} without a review."
            yield identity, msgspec.structs.replace(trust, unprotected=[Remark(message=message, at=at)])
        elif for_production is not False:
            yield identity, msgspec.structs.replace(trust, unprotected=None)
            reason = f"It is unknown whether branch `{others[0]}`, which may change production, is protected."
            values = (others[0],)
            yield build_gap(
                "federation_trust.unprotected", identity, at, reason, HINT, "trust.unknown-protection", values=values
            )


def _branch_names(trust: FederationTrust) -> list[str]:
    """Return the names of the branches that a trust policy accepts, without tags."""
    pins = trust.pins or []
    refs = [
        value
        for pin in pins
        if pin.claim == "ref" and pin.real and pin.how in {"equals", "one of"}
        for value in pin.values
    ]
    if trust.product != "gocdnext":
        return [
            value.removeprefix("refs/").removeprefix("heads/")
            for value in refs
            if value.startswith(("refs/heads/", "refs/pull/"))
        ]
    tags = any(
        (pin.claim == "ref_type" and pin.values == ["tag"])
        or (pin.claim == "sub" and all(":ref_type:tag:" in subject for subject in pin.values))
        for pin in pins
        if pin.values
    )
    return [] if tags else refs


def _is_protected(branch: str, trust: FederationTrust, home: str, facts: Mapping[str, Any], scope: Scope) -> bool:
    """Return whether a branch is a production branch, or has the name of a protected one."""
    repositories = {remove_ids(value) for pin in trust.pins or [] if pin.claim == "repository" for value in pin.values}
    for kind in ("hosted_repository", "repository"):
        if any(
            (fact := facts[kind].get(name)) is not None and fact.default_branch == branch
            for name in {home, *repositories}
        ):
            return True
    own = (get_entry(scope, name).branch for name in repositories or [home])
    declared = matches_any([*scope.production.branches, *filter(None, own)], branch)
    return (
        declared
        or _KEPT.fullmatch(branch) is not None
        or (names_production(branch) and _FOR_ONE_CHANGE.fullmatch(branch) is None)
    )


def _accepts_production(
    trust: FederationTrust, home: str, facts: Mapping[str, Any], gaps: Collection[Gap], scope: Scope
) -> bool | None:
    """Return whether a trust policy also accepts a production environment or a production job.

    None if the job is unreadable, or if Terraform sets the name of the environment only when it runs.
    """
    values = {pin.claim: pin.values for pin in trust.pins or [] if pin.how in {"equals", "one of"}}
    if any(
        fnmatchcase(name.lower(), pattern.lower())
        for name in values.get("environment", ())
        for pattern in scope.production.environments
    ):
        return True
    if any("${" in name for name in values.get("environment", ())):
        return None
    pipelines = {
        join_id(home, name)
        for name in values.get("pipeline", ())
        if trust.product == "gocdnext" and not names_other_environment(name)
    }
    if not pipelines:
        return False
    starts = tuple(pipelines)  # the ID of a job starts with that of its pipeline
    jobs = (facts["job"][name] for name in facts["job"] if name.startswith(starts))
    touches = (touch for job in jobs if job.pipeline in pipelines for touch in job.touches or ())
    if any(touch.verb != "observe" and on_production(touch, scope) for touch in touches):
        return True
    hiding = (gap for gap in gaps if may_hide_targets(gap) and not gap.unapplied)
    return None if any(_concerns(gap.path, home, pipelines) for gap in hiding) else False


def _concerns(path: str, home: str, pipelines: Collection[str]) -> bool:
    """Return whether `path` is one of the pipelines, or a file or repository that may contain one."""
    if path.startswith(id_prefix(home)):
        return any(is_within(path, pipeline) for pipeline in pipelines)
    return is_within(path, home) or is_within(home, path)
