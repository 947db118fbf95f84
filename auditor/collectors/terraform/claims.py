"""Determine what the claims of a token require of the CI run, depending on the product that issues the token."""

import re
from collections.abc import Iterable, Iterator
from dataclasses import dataclass

from auditor.collectors.terraform import github_claims
from auditor.collectors.terraform.formulas import EXACT, Term, exact_term
from auditor.collectors.terraform.issuers import GITHUB, GOCDNEXT
from auditor.collectors.terraform.values import Unknown, has_placeholder
from auditor.model.facts.federation import Pin
from auditor.model.place import At
from auditor.readers.text.word_lists import WordLists
from auditor.words import clip

_LISTS = WordLists(__file__, "claims.yaml")

_AWS_CLAIMS = frozenset(["aud", "sub", "azp", "amr", "email", "oaud"])
"""Claims that AWS supports in conditions for every issuer."""


@dataclass(frozen=True)
class Claims:
    """The claims in the tokens of a product."""

    properties: dict[str, str]
    """Claim -> the property of the run that it identifies."""
    other_claims: frozenset[str] | None
    """Further claims. None if the list is incomplete."""
    corrections: dict[str, str]
    """Common wrong name -> correct claim."""
    valid_values: dict[str, re.Pattern[str]]
    """Claim -> the format of valid values."""


# upstream: klinux/gocdnext docs/src/content/docs/concepts/id-tokens.md, up to 0.93
_GOCDNEXT_SUBJECT = re.compile(
    r"project:(?P<project_slug>[^:*]+):pipeline:(?P<pipeline>[^:*]+):(?:ref_type:(?:branch|tag|none):ref:(?P<ref>[^*]+)|pull_request)"
)
"""Each named group is a claim that the subject also determines."""
_GOCDNEXT_SUBJECT_START = re.compile(r"project:(?P<project_slug>[^:*]+):(?:pipeline:(?P<pipeline>[^:*]+):)?")
_NAME = re.compile(r"[^:*]+")
_GOCDNEXT = Claims(
    properties={
        "project_slug": "project",
        "project_id": "project",
        "pipeline": "pipeline",
        "pipeline_id": "pipeline",
        "ref": "ref",
        "sub": "subject",
        "aud": "audience",
    },
    other_claims=_LISTS.words("other_gocdnext_claims"),
    corrections={
        "project": "project_slug",
        "project_path": "project_slug",
        "branch": "ref",
        "subject": "sub",
        "audience": "aud",
        "pipeline_name": "pipeline",
        "ref_path": "ref",
    },
    valid_values={
        "sub": _GOCDNEXT_SUBJECT,
        "ref": re.compile(r"(?!refs/)[^*]+"),
        "project_slug": _NAME,
        "pipeline": _NAME,
    },
)
# upstream: github/docs content/actions/reference/security/oidc.md, up to 2026
_GITHUB = Claims(
    properties={
        "repository": "project",
        "repository_id": "project",
        "workflow_ref": "pipeline",
        "job_workflow_ref": "pipeline",
        "ref": "ref",
        "environment": "ref",
        "sub": "subject",
        "aud": "audience",
    },
    other_claims=None,
    corrections={"repo": "repository", "branch": "ref", "subject": "sub", "audience": "aud"},
    valid_values={
        "sub": re.compile(r"(?!repo:[^:]*[<>])[^*]+:[^*]+"),  # `<ORG>` is a placeholder
        "ref": re.compile(r"refs/[^*]+"),
        "repository": github_claims.REPOSITORY,
    },
)
PRODUCTS = {GOCDNEXT: _GOCDNEXT, GITHUB: _GITHUB}


def build_pins(terms: dict[str, Term], product: str | None, cloud: str, fixed: Iterable[Term] = ()) -> list[Pin]:
    """Return the requirements as pins. A value that contains other claims pins them too: a `sub` pins project, pipeline
    and ref. `fixed`: such claims of GitHub Actions."""
    claims = PRODUCTS.get(product or "", _GOCDNEXT)
    result = [_build_pin(term, claims, product, cloud) for term in terms.values()]
    result += [
        _build_pin(part, claims, product, "") for part in _contained_terms(terms, claims) if part.claim not in terms
    ]
    exact = {claim for claim, term in terms.items() if term.how in EXACT}
    result += [_build_pin(part, claims, product, "") for part in fixed if part.claim not in exact]
    return sorted(result, key=lambda pin: (pin.claim, pin.at.line, pin.how))


def find_undetermined_term(terms: dict[str, Term], product: str | None) -> Unknown | None:
    """Return a requirement whose effect depends on a part that is known only when Terraform runs, or None.

    With equality, the part has no effect if it is a complete name: the value then always identifies one run. In a
    pattern, it could contain a wildcard.
    """
    claims = PRODUCTS.get(product or "", _GOCDNEXT)
    exact_properties = {claims.properties.get(term.claim) for term in terms.values() if term.how in EXACT}
    for term in terms.values():
        for value in filter(has_placeholder, term.values if term.how in EXACT else term.starts):
            if term.how in EXACT:
                has_effect = not _identifies_one(term.claim, value, claims)
            else:
                has_effect = "ref" in exact_properties and "project" not in exact_properties
            if has_effect:
                return unknown_value(term.claim, value, term.at)
    return None


def unknown_value(claim: str, value: str, at: At | None = None) -> Unknown:
    """Return the reason for a claim that is compared with an unknown value."""
    return Unknown(f"`{claim}` is compared with {clip(value)}, which is known only when Terraform runs", at=at)


def _identifies_one(claim: str, value: str, claims: Claims) -> bool:
    """Return whether a value identifies one object, whatever its unknown part contains.

    The name of a pipeline must be known, because it determines whether the pipeline runs for pull requests.
    """
    if claims is _GITHUB and claim in github_claims.COMPOSED:
        return github_claims.is_determined(claim, value)
    pattern = claims.valid_values.get(claim)
    match = pattern.fullmatch(value) if pattern is not None else None
    if claim == "sub":
        return match is not None and not has_placeholder(
            _remove_spans(value, [match.span(name) for name in match.groupdict()])
        )
    return claim != "pipeline" and (pattern is None or match is not None)


def _remove_spans(value: str, spans: list[tuple[int, int]]) -> str:
    return "".join(
        letter for index, letter in enumerate(value) if not any(start <= index < end for start, end in spans)
    )


def is_contradictory(terms: dict[str, Term], product: str | None) -> bool:
    """Return whether the subject requires another project than the claim for the project."""
    claims = PRODUCTS.get(product or "", _GOCDNEXT)
    if claims is _GITHUB:
        return github_claims.is_contradictory(terms)
    for part in _contained_terms(terms, claims):
        other = terms.get(part.claim)
        if claims.properties[part.claim] != "project" or other is None or other.how not in EXACT:
            continue
        if set(part.values).isdisjoint(other.values) and not any(map(has_placeholder, part.values + other.values)):
            return all(_is_possible(part.claim, value, claims) for value in other.values)
    return False


def _contained_terms(terms: dict[str, Term], claims: Claims) -> Iterator[Term]:
    """Yield the claims that each value, or each required beginning, of a subject of gocdnext contains. For GitHub
    Actions, see `github_claims`."""
    subject = terms.get("sub")
    if subject is None or claims is _GITHUB:
        return
    if subject.how in EXACT:
        matches = [_GOCDNEXT_SUBJECT.fullmatch(value) for value in subject.values]
    else:
        matches = [_GOCDNEXT_SUBJECT_START.match(value) for value in subject.starts]
    groups = [match.groupdict() if match else {} for match in matches]
    for claim in groups[0] if groups else ():
        if all(each.get(claim) for each in groups):
            yield exact_term(claim, tuple(dict.fromkeys(each[claim] for each in groups)), subject.at)


def _build_pin(term: Term, claims: Claims, product: str | None, cloud: str) -> Pin:
    last = term.claim.rpartition(".")[2]
    corrected = claims.corrections.get(last.lower(), last.lower())
    identified = claims.properties.get(term.claim) or claims.properties.get(corrected, "other")
    is_supported = cloud != "aws" or product == GITHUB or term.claim in _AWS_CLAIMS
    is_effective = (
        is_supported
        and _can_exist(term.claim, claims)
        and (term.how not in EXACT or all(_is_possible(term.claim, value, claims) for value in term.values))
    )
    return Pin(
        claim=term.claim,
        of=identified,  # type: ignore[arg-type]
        how=term.how,  # type: ignore[arg-type]
        values=list(term.values)[:20],
        real=is_effective,
        at=term.at,
    )


def _can_exist(claim: str, claims: Claims) -> bool:
    """Return whether tokens can contain the claim. Claims never contain a dot (an unmapped attribute) or a colon (a key
    of another host)."""
    if claims.other_claims is not None:
        return claim in claims.properties or claim in claims.other_claims
    return claim in claims.properties or not (re.search(r"[.:]", claim) or claim in claims.corrections)


def _is_possible(claim: str, value: str, claims: Claims) -> bool:
    """Return whether a claim can have this value."""
    pattern = None if has_placeholder(value) else claims.valid_values.get(claim)
    return value != "" if pattern is None else pattern.fullmatch(value) is not None
