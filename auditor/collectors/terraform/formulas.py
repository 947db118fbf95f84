"""Determine what a condition requires of the claims of a token.

A condition is a formula over terms. It *pins* a claim if all of its alternatives require it: a term below `&&` is
always required, a term below `||` only if the other side also requires it. Negations, prefixes and results of functions
do not pin a single value.
"""

from dataclasses import dataclass, field

from auditor.collectors.terraform.values import has_placeholder
from auditor.model.place import At

EXACT = ("equals", "one of")
MULTIPLE_VALUES = frozenset(["aud", "amr", "groups"])
"""Claims that can have several values at the same time."""
_STRENGTH = {"equals": 3, "one of": 2, "pattern": 1, "present": 0}


@dataclass(frozen=True, slots=True)
class Term:
    """A requirement for one claim."""

    claim: str
    how: str
    """`equals`, `one of`, `pattern` or `present`."""
    values: tuple[str, ...]
    at: At
    starts: tuple[str, ...] = ()
    """The possible beginnings of the value. Empty if they are unknown."""
    globs: tuple[str, ...] = ()
    """For a pattern: the accepted values as glob patterns. Empty if they cannot be written so."""


@dataclass(frozen=True, slots=True)
class Formula:
    """A condition. `kind` is `and`, `or` or `not` with `parts`; `term`; `true`; `false`; or `open` if the result is
    unknown."""

    kind: str
    parts: tuple[Formula, ...] = ()
    term: Term | None = None
    at: At | None = None


TRUE, FALSE, OPEN = Formula("true"), Formula("false"), Formula("open")


@dataclass(slots=True)
class Requirements:
    """The requirements that are common to all tokens that satisfy a condition."""

    terms: dict[str, Term] = field(default_factory=dict)
    """Claim -> its strictest requirement."""
    never: bool = False
    """Whether no token can satisfy the condition."""
    wider: dict[tuple[str, At], None] = field(default_factory=dict)
    """(claim, location) of requirements that some alternatives have and others do not."""


def all_of(*parts: Formula) -> Formula:
    return Formula("and", tuple(parts))


def any_of(*parts: Formula, at: At | None = None) -> Formula:
    return Formula("or", tuple(parts), at=at)


def negate(part: Formula) -> Formula:
    return Formula("not", (part,))


def term(claim: str, how: str, values: tuple[str, ...], at: At, starts: tuple[str, ...] = ()) -> Formula:
    return Formula("term", term=Term(claim, how, values, at, starts))


def exact_term(claim: str, values: tuple[str, ...], at: At) -> Term:
    """Return the requirement that a claim has one of these values."""
    return Term(claim, "equals" if len(values) == 1 else "one of", values, at)


def wildcard_term(claim: str, values: tuple[str, ...], at: At, starts: tuple[str, ...], form: str = "{}") -> Formula:
    """Return a requirement for patterns with the wildcards `*` and `?`. Each of them is inserted into `form`."""
    globs = tuple(form.format(value.replace("[", "[[]")) for value in values)
    return Formula("term", term=Term(claim, "pattern", values, at, starts, globs))


def is_always_true(formula: Formula) -> bool:
    """Return whether a formula is true for every token."""
    if formula.kind == "or":
        return any(map(is_always_true, formula.parts))
    return formula.kind == "true" or (formula.kind == "and" and all(map(is_always_true, formula.parts)))


def find_requirements(formula: Formula) -> Requirements:
    """Return the requirements that are common to all tokens that satisfy a formula."""
    return _find_requirements(formula, False, {})


def _find_requirements(formula: Formula, inverse: bool, cache: dict[tuple[int, bool], Requirements]) -> Requirements:
    """Return the requirements of a formula, or of its negation if `inverse`.

    The results are cached, because nested conditional operators contain the same condition many times.
    """
    if (id(formula), inverse) not in cache:
        cache[id(formula), inverse] = _compute_requirements(formula, inverse, cache)
    return cache[id(formula), inverse]


def _compute_requirements(formula: Formula, inverse: bool, cache: dict[tuple[int, bool], Requirements]) -> Requirements:
    kind = formula.kind
    if kind == "not":
        return _find_requirements(formula.parts[0], not inverse, cache)
    if kind == "open":
        return Requirements()
    if kind in {"true", "false"}:
        return Requirements(never=(kind == "false") != inverse)
    if kind == "term":
        assert formula.term is not None
        requirement = formula.term
        if inverse:  # it excludes values, and so pins none
            requirement = Term(requirement.claim, "pattern", requirement.values, requirement.at)
        return Requirements({requirement.claim: requirement})
    parts = [_find_requirements(part, inverse, cache) for part in formula.parts]
    return _combine_all(parts) if (kind == "and") != inverse else _combine_any(parts, formula.at)


def _combine_all(parts: list[Requirements]) -> Requirements:
    result = Requirements(never=any(part.never for part in parts))
    for part in parts:
        result.wider |= part.wider
        for claim, term in part.terms.items():
            earlier = result.terms.get(claim)
            if earlier is not None and _can_intersect(term, earlier):
                values = tuple(value for value in earlier.values if value in term.values)
                result.terms[claim] = exact_term(claim, values, earlier.at)
                result.never = result.never or not values
            elif earlier is None or _strength(term) > _strength(earlier):
                result.terms[claim] = term
    return result


def _can_intersect(term: Term, other: Term) -> bool:
    """Return whether only the values that two requirements for a claim have in common satisfy both."""
    are_exact = term.how in EXACT and other.how in EXACT
    return are_exact and term.claim not in MULTIPLE_VALUES and not any(map(has_placeholder, term.values + other.values))


def _strength(term: Term) -> tuple[int, bool]:
    return _STRENGTH[term.how], bool(term.starts)


def _combine_any(parts: list[Requirements], at: At | None) -> Requirements:
    alternatives = [part for part in parts if not part.never]
    if not alternatives:
        return Requirements(never=True)
    result = Requirements(wider=dict.fromkeys(entry for part in alternatives for entry in part.wider))
    for claim in dict.fromkeys(claim for part in alternatives for claim in part.terms):
        terms = [part.terms[claim] for part in alternatives if claim in part.terms]
        if len(terms) < len(alternatives):
            result.wider[claim, at or terms[0].at] = None
            continue
        values = tuple(dict.fromkeys(value for requirement in terms for value in requirement.values))
        if all(requirement.how in EXACT for requirement in terms):
            result.terms[claim] = exact_term(claim, values, terms[0].at)
        else:
            weakest = min(terms, key=lambda requirement: _STRENGTH[requirement.how])
            starts = [requirement.values if requirement.how in EXACT else requirement.starts for requirement in terms]
            every_start = (
                tuple(dict.fromkeys(start for prefixes in starts for start in prefixes)) if all(starts) else ()
            )
            result.terms[claim] = Term(claim, weakest.how, values, weakest.at, every_start)
    return result
