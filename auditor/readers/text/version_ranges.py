"""Compare a version with a version range, as Helm, Argo CD and Flux do."""

import re
from collections.abc import Iterable

_VERSION = r"v?(\d+|[xX*])(?:\.(\d+|[xX*]))?(?:\.(\d+|[xX*]))?(?:-([0-9A-Za-z.-]+))?(?:\+[0-9A-Za-z.-]+)?"
MAX_LENGTH = 256
_FULL_VERSION = re.compile(_VERSION)
_COMPARISON = re.compile(rf"(!=|>=|=>|<=|=<|~>|[=<>~^]|)\s*{_VERSION}(?=$|[\s,])")
_HYPHEN_RANGE = re.compile(r"(\S+)\s+-\s+(\S+)")
_OPERATOR_SYNONYMS = {"=>": ">=", "=<": "<=", "~>": "~", "": "="}
_WILDCARDS = frozenset({"x", "X", "*", None})
type Numbers = tuple[int, ...]


def satisfies(version: str, version_range: str) -> bool:
    """Return whether a version is in a range, as Helm compares them. Return False if one of them is invalid."""
    # upstream: Masterminds/semver constraints.go, since 3.2
    match = _FULL_VERSION.fullmatch(version)
    if (
        match is None
        or max(len(version), len(version_range)) > MAX_LENGTH
        or not {"x", "X", "*"}.isdisjoint(match.groups()[:3])
    ):
        return False
    numbers, _ = _parse_numbers(match.groups()[:3])
    return any(
        _satisfies_all(numbers, match[4] or "", alternative)
        for alternative in _HYPHEN_RANGE.sub(r">=\1 <=\2", version_range).split("||")
    )


def find_newest(versions: Iterable[str], version_range: str) -> str:
    """Return the highest version in a range, "" if there is none."""
    matches = (_FULL_VERSION.fullmatch(version) for version in versions if satisfies(version, version_range))
    ranked = ((_parse_numbers(it.groups()[:3])[0], _prerelease_rank(it[4] or ""), it[0]) for it in matches if it)
    newest = max(ranked, default=None)
    return newest[2] if newest else ""


def _satisfies_all(numbers: Numbers, prerelease: str, comparisons: str) -> bool:
    """Return whether the version satisfies all comparisons."""
    remaining = comparisons.strip()
    satisfied = bool(remaining)
    while remaining:
        match = _COMPARISON.match(remaining)
        if match is None:
            return False
        bound, precision = _parse_numbers(match.groups()[1:4])
        satisfied = satisfied and _satisfies_comparison(
            numbers, prerelease, _OPERATOR_SYNONYMS.get(match[1], match[1]), bound, precision, match[5] or ""
        )
        remaining = remaining[match.end() :].lstrip(" \t,")
    return satisfied


def _parse_numbers(parts: tuple[str | None, ...]) -> tuple[Numbers, int]:
    """Return the three numbers of a version, and how many of them are written."""
    precision = next((index for index, part in enumerate(parts) if part in _WILDCARDS), 3)
    return tuple(int(part or 0) if index < precision else 0 for index, part in enumerate(parts)), precision


def _satisfies_comparison(
    numbers: Numbers, prerelease: str, operator: str, bound: Numbers, precision: int, bound_prerelease: str
) -> bool:
    if prerelease and not bound_prerelease:  # prereleases match only if the range contains one
        return False
    version, bound_version = (numbers, _prerelease_rank(prerelease)), (bound, _prerelease_rank(bound_prerelease))
    is_partial, has_same_prefix = 0 < precision < 3, numbers[: precision or 2] == bound[: precision or 2]
    if operator == "^":  # up to the first number that is not zero
        fixed_parts = next((index for index, number in enumerate(bound[:precision], 1) if number), precision or 3)
        return version >= bound_version and numbers[:fixed_parts] == bound[:fixed_parts]
    if operator == "~" or (operator == "=" and precision < 3):
        return version >= bound_version and (
            (not any(bound) and precision in {0, 3}) or numbers[: min(precision, 2)] == bound[: min(precision, 2)]
        )
    return {
        "=": version == bound_version,
        "!=": not has_same_prefix if is_partial else version != bound_version,
        ">": version > bound_version and not (is_partial and has_same_prefix),
        "<": version < bound_version,
        ">=": version >= bound_version,
        "<=": version <= bound_version or (precision < 3 and has_same_prefix),
    }[operator]


def _prerelease_rank(prerelease: str) -> tuple[int, list[tuple[int, int, str]]]:
    """Return a sort key: prereleases come before the release, and numbers before words."""
    parts = [(0, int(part), "") if part.isdigit() else (1, 0, part) for part in prerelease.split(".")]
    return (0, parts) if prerelease else (1, [])
