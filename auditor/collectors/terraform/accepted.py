"""List the tokens that a condition accepts, so that they can be compared with the tokens of jobs."""

import glob
from itertools import islice, product
from typing import NamedTuple

from auditor.collectors.terraform.formulas import EXACT, Formula, Term
from auditor.model.facts.federation import ClaimPatterns
from auditor.readers.text.word_lists import WordLists

MAX_ALTERNATIVES = 256
NOT_UNDERSTOOD = ClaimPatterns(claim="", patterns=[], understood=False)
_UNRESTRICTED = frozenset({"aud", "iss"})
"""Claims that restrict no job: a job chooses its audience, and all jobs have the same issuer."""
_AWS_CLAIMS = WordLists(__file__, "claims.yaml").words("github_claims_in_aws")


class Condition(NamedTuple):
    """One condition of an alternative."""

    term: Term | None
    """None if it does not depend on a claim, or stands for conditions beyond MAX_ALTERNATIVES."""
    is_negated: bool = False


type Alternatives = list[list[Condition]]


def list_alternatives(formula: Formula) -> Alternatives:
    """Return the alternatives of a formula. A token satisfies it if it meets all conditions of one of them."""
    return _expand(formula, False, {})


def list_accepted(alternatives: Alternatives, cloud: str) -> list[list[ClaimPatterns]]:
    """Convert alternatives to the field `accepts`."""
    return [
        [_convert(item, cloud) for item in alternative if item.term is None or item.term.claim not in _UNRESTRICTED]
        for alternative in alternatives
    ]


def _expand(formula: Formula, is_negated: bool, cache: dict[tuple[int, bool], Alternatives]) -> Alternatives:
    """Return the alternatives of a formula or its negation. They are cached, because a condition can contain a formula
    many times."""
    key, kind = (id(formula), is_negated), formula.kind
    if key in cache:
        return cache[key]
    parts = [_expand(part, is_negated != (kind == "not"), cache) for part in formula.parts]
    alternatives: Alternatives = [[]]
    if kind in {"term", "open"}:
        alternatives = [[Condition(formula.term, is_negated)]]
    elif (kind in {"or", "false"}) != is_negated:
        alternatives = _limit([alternative for part in parts for alternative in part])
    else:
        for part in parts:
            pairs = islice(product(alternatives, part), MAX_ALTERNATIVES + 1)
            alternatives = _limit([[*left, *(item for item in right if item not in left)] for left, right in pairs])
    cache[key] = alternatives
    return alternatives


def _limit(alternatives: Alternatives) -> Alternatives:
    """Replace the alternatives beyond the limit by one that may accept any token."""
    if len(alternatives) <= MAX_ALTERNATIVES:
        return alternatives
    return [*alternatives[: MAX_ALTERNATIVES - 1], [Condition(None)]]


def _convert(condition: Condition, cloud: str) -> ClaimPatterns:
    term = condition.term
    if term is None:
        return NOT_UNDERSTOOD
    globs = map(glob.escape, term.values) if term.how in EXACT else ("*",) if term.how == "present" else term.globs
    patterns = list(globs)
    # the negation is true for every token if AWS does not pass the claim
    may_be_absent = cloud == "aws" and condition.is_negated and term.claim not in _AWS_CLAIMS
    if not patterns or may_be_absent or any("${aws:" in pattern for pattern in patterns):
        return ClaimPatterns(claim=term.claim, patterns=[], understood=False)
    return ClaimPatterns(claim=term.claim, patterns=patterns, negated=condition.is_negated)
