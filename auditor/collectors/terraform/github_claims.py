"""Determine the repositories, branches and environments to which a condition restricts tokens of GitHub Actions.

Each alternative of the condition must fix them, but it can use any claim that contains them: `repository`,
`repository_id`, `workflow_ref`, or a subject with any template.
"""

import re
from collections.abc import Iterable
from dataclasses import replace
from typing import NamedTuple

from auditor.analysis.oidc_subjects import parse_subject, parse_workflow_ref, remove_ids
from auditor.collectors.terraform.accepted import Alternatives
from auditor.collectors.terraform.formulas import EXACT, Term, exact_term
from auditor.collectors.terraform.values import Unknown, has_placeholder
from auditor.words import clip

REPOSITORY = re.compile(r"[^:/*]+/[^:/*]+|\$\{[^}]*\}")
COMPOSED = ("sub", "workflow_ref")
"""Claims whose values contain other claims."""
_REPOSITORY, _REF = ("repository", "repository_id"), ("ref", "environment")
_OWNER = ("repository_owner", "repository_owner_id")
type _Claims = dict[str, str]
_WITH_IDS = re.compile(r"^repo:[^:]+(?=:(?:environment:|ref:|pull_request$|\*$))")
_WILDCARD = re.compile(r"[*?[]|\$\{[^}]*:")


class Restriction(NamedTuple):
    """The values that all alternatives of a condition fix."""

    terms: list[Term]
    is_exact: bool
    """Whether they include the repository, and the branch or environment."""
    doubt: Unknown | None
    """Why it is unknown whether the condition is exact."""


def find_restriction(alternatives: Alternatives, common: Iterable[Term]) -> Restriction:
    """Return what the alternatives fix. `common`: the requirements that all of them have."""
    shared = list(common)
    by_alternative = [
        [*shared, *(item.term for item in alternative if item.term is not None and not item.is_negated)]
        for alternative in alternatives
    ]
    doubts: list[Unknown] = []
    fixed = [_list_fixed(list(map(_remove_any_ids, terms)), doubts) for terms in by_alternative]
    groups = {group: _merge(fixed, group) for group in (_REPOSITORY, _REF, _OWNER)}
    is_exact = bool(groups[_REPOSITORY] and groups[_REF])
    doubt = doubts[0] if doubts and is_exact else None
    return Restriction([term for terms in groups.values() for term in terms], is_exact, doubt)


def is_determined(claim: str, value: str) -> bool:
    """Return whether the effect of a value in COMPOSED is the same for all contents of its unknown parts."""
    claims = _split(claim, value)
    if _has(claims, _REPOSITORY) and _has(claims, _REF):
        return True
    pairs, is_complete = parse_subject(value)
    if claim != "sub" or not is_complete or not pairs or has_placeholder(pairs[-1][1]):
        return False
    return all(name in claims for name, part in pairs if has_placeholder(part))


def is_contradictory(terms: dict[str, Term]) -> bool:
    """Return whether the subject requires another repository than the claim `repository`."""
    sides = [
        [_keep_valid(claims).get("repository", "${...}") for claims in _split_term(terms[claim])]
        for claim in ("sub", "repository")
        if claim in terms
    ]
    if len(sides) < 2 or not all(sides) or any(has_placeholder(name) for names in sides for name in names):
        return False
    return {remove_ids(name).lower() for name in sides[0]}.isdisjoint(map(str.lower, sides[1]))


def _remove_any_ids(term: Term) -> Term:
    """Convert `repo:my-org@*/web@*:CONTEXT` to the subject without IDs, which accepts the same jobs. The name of a
    repository contains no `@`, and the value of a context no colon."""
    if term.claim != "sub" or not any("@*" in glob for glob in term.globs):
        return term
    globs = tuple(_WITH_IDS.sub(lambda match: remove_ids(match[0]), glob) for glob in term.globs)
    return replace(term, globs=globs, starts=tuple(_WILDCARD.split(glob)[0] for glob in globs))


def _list_fixed(terms: list[Term], doubts: list[Unknown]) -> list[tuple[Term, list[_Claims]]]:
    """Return each term of an alternative with the claims that each of its values fixes. Add to `doubts` why the
    alternative may accept more."""
    fixed = [(term, _split_term(term)) for term in terms]
    has_ref = any(values and all(_has(claims, _REF) for claims in values) for _, values in fixed)
    repositories = {claims["repository"] for _, values in fixed for claims in values if "repository" in claims}
    for term, values in fixed:
        for claims in values if not has_ref else ():
            _add_workflow_ref(term, claims, repositories, doubts)
    if not any(term.how in EXACT and _has(values[0], _REPOSITORY) for term, values in fixed if values):
        doubts += [
            Unknown(f"{clip(start)} can contain a wildcard when Terraform runs", at=term.at)
            for term in terms
            for start in term.starts
            if has_placeholder(start)
        ]
    return fixed


def _add_workflow_ref(term: Term, claims: _Claims, repositories: set[str], doubts: list[Unknown]) -> None:
    """Add the ref in `job_workflow_ref` to the claims, unless it belongs to a workflow of another repository, which any
    branch can call."""
    workflow = parse_workflow_ref(claims.get("job_workflow_ref", ""))
    if _has(claims, _REF) or not workflow.ref.startswith("refs/"):
        return
    names = {remove_ids(name).lower() for name in ([claims["repository"]] if "repository" in claims else repositories)}
    if names != {workflow.repository.lower()}:
        if names and not any(map(has_placeholder, (*names, workflow.repository))):
            return
        reason = f"`job_workflow_ref` fixes the branch only if the accepted repository is {clip(workflow.repository)}"
        doubts.append(Unknown(reason, at=term.at))
    claims["ref"] = workflow.ref


def _split_term(term: Term) -> list[_Claims]:
    """Return the claims that each accepted value, or each accepted beginning, fixes."""
    if term.how in EXACT:
        return [_split(term.claim, value) for value in term.values]
    if term.claim == "sub":
        return [
            _split("sub", start if term.starts == term.globs else start.rpartition(":")[0]) for start in term.starts
        ]
    if term.claim == "workflow_ref":
        return [_keep_valid({"repository": parse_workflow_ref(start).repository}) for start in term.starts]
    return []


def _split(claim: str, value: str) -> _Claims:
    """Return the claims that an exact value fixes."""
    if claim not in COMPOSED:
        return {claim: value}
    claims = {} if "*" in value else dict(parse_subject(value).pairs) if claim == "sub" else {claim: value}
    workflow = parse_workflow_ref(claims.get("workflow_ref", ""))
    return _keep_valid({"repository": workflow.repository, "ref": workflow.ref}) | _keep_valid(claims)


def _keep_valid(claims: _Claims) -> _Claims:
    return {
        claim: value
        for claim, value in claims.items()
        if value
        and (claim != "ref" or value.startswith("refs/"))
        and (claim != "repository" or REPOSITORY.fullmatch(value))
    }


def _has(claims: _Claims, group: tuple[str, ...]) -> bool:
    return any(claim in claims for claim in group)


def _merge(alternatives: list[list[tuple[Term, list[_Claims]]]], group: tuple[str, ...]) -> list[Term]:
    """Return the values of equivalent claims, or nothing if an alternative fixes none of them."""
    merged: dict[str, tuple[Term, dict[str, None]]] = {}
    for fixed in alternatives:
        fixing = [(term, values) for term, values in fixed if values and all(_has(item, group) for item in values)]
        if not fixing:
            return []
        for claim in group:
            candidates = [(term, [item[claim] for item in values if claim in item]) for term, values in fixing]
            # all terms of an alternative apply, so the one with the fewest values decides
            for term, texts in sorted((item for item in candidates if item[1]), key=lambda item: len(item[1]))[:1]:
                merged.setdefault(claim, (term, {}))[1].update(dict.fromkeys(texts))
    return [exact_term(claim, tuple(accepted), term.at) for claim, (term, accepted) in merged.items()]
