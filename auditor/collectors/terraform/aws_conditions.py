"""Convert the conditions of AWS statements into formulas over the claims of a token."""

import re
from typing import Any

from auditor.collectors.terraform.aws_policies import as_list
from auditor.collectors.terraform.claims import unknown_value
from auditor.collectors.terraform.formulas import OPEN, Formula, all_of, any_of, negate, term, wildcard_term
from auditor.collectors.terraform.values import Unknown, has_placeholder, remove_placeholders, to_outline, to_text
from auditor.model.place import At

_REQUEST_PREFIXES = ("aws:", "sts:", "iam:")
"""Prefixes of condition keys that do not depend on the token."""
_COMPARISON = re.compile(
    r"(?P<all>forallvalues:)?string(?P<not>not)?(?P<test>like|equals|equalsignorecase)(?P<if>ifexists)?"
)
_WILDCARD = re.compile(r"[*?]|\$\{[^}]*:")
"""The end of the constant prefix of a pattern: a wildcard, or a variable of the request (`${aws:username}`)."""


def convert_conditions(statement: dict[str, Any], issuer: str | Unknown, at: At) -> Formula | Unknown:
    """Return the conditions of a statement, all of which must be true."""
    operators = statement.get("Condition") or {}
    if not isinstance(operators, dict):
        return operators if isinstance(operators, Unknown) else Unknown("it has an unsupported format")
    parts: list[Formula] = []
    for operator, keys in operators.items():
        if not isinstance(keys, dict):
            return keys if isinstance(keys, Unknown) else Unknown("it has an unsupported format")
        for key, values in keys.items():
            condition = _convert_condition(to_text(operator).lower(), to_text(key), as_list(values), issuer, at)
            if isinstance(condition, Unknown):
                return condition
            parts.append(condition)
    return all_of(*parts)


def find_issuer_host(statements: list[dict[str, Any]]) -> str:
    """Return the issuer in the condition keys, or "" if there are several or none."""
    conditions = (each for statement in statements if isinstance(each := statement.get("Condition"), dict))
    tests = (test for condition in conditions for test in condition.values() if isinstance(test, dict))
    keys = [to_text(key).lower() for test in tests for key in test]
    hosts = {key.rpartition(":")[0] for key in keys if not key.startswith(_REQUEST_PREFIXES)}
    single_host = hosts.pop() if len(hosts) == 1 else ""
    return "" if "$" in single_host else single_host


def _convert_condition(
    operator: str, key: str, expected: list[Any], issuer: str | Unknown, at: At
) -> Formula | Unknown:
    if key.lower().startswith(_REQUEST_PREFIXES) or not expected:
        return OPEN
    claim, name = _read_claim(key, issuer), operator.removeprefix("foranyvalue:")
    outlines = tuple(map(to_outline, expected))
    if name == "null":
        return term(claim, "present", (), at) if outlines == ("false",) else negate(term(claim, "present", (), at))
    positive_operator = name.replace("not", "", 1)
    is_exact = positive_operator == "stringequals" or (
        positive_operator == "stringlike" and not any("*" in value or "?" in value for value in outlines)
    )
    if not is_exact:
        return _convert_inexact(name, claim, outlines, at)
    unknown = next((value for value in expected if _is_undetermined(to_outline(value), claim, positive_operator)), None)
    if unknown is not None and claim != "aud":
        return unknown if isinstance(unknown, Unknown) else unknown_value(claim, to_text(unknown))
    condition = term(claim, "equals" if len(set(outlines)) == 1 else "one of", outlines, at)
    if positive_operator == name:
        return condition
    needs_claim = name != operator and claim == "environment"  # ForAnyValue is false for a job without one
    return all_of(term(claim, "present", (), at), negate(condition)) if needs_claim else negate(condition)


def _convert_inexact(operator: str, claim: str, values: tuple[str, ...], at: At) -> Formula:
    """Convert a comparison that has wildcards, ignores letter case, or is also true without the claim."""
    match = _COMPARISON.fullmatch(operator)
    if match is None or (match["test"] != "like" and any("*" in value or "?" in value for value in values)):
        return term(claim, "pattern", values, at)
    starts = tuple(_WILDCARD.split(value)[0] for value in values) if match["test"] == "like" else ()
    condition = wildcard_term(claim, values, at, starts)
    if match["not"]:
        return negate(condition)
    return any_of(condition, negate(term(claim, "present", (), at))) if match["all"] or match["if"] else condition


def _is_undetermined(value: str, claim: str, operator: str) -> bool:
    """Return whether a value cannot be evaluated: nothing of a subject is known, it depends on the request, or it can
    contain a wildcard."""
    known_part = remove_placeholders(value)
    is_pattern = operator == "stringlike" and has_placeholder(value)
    return "${" in known_part or (claim == "sub" and not known_part) or is_pattern


def _read_claim(key: str, issuer: str | Unknown) -> str:
    """Return the claim of a condition key: `sub` for `HOST:sub`. For another host, return the whole key, which no token
    of the issuer has."""
    host, colon, claim = key.rpartition(":")
    if not colon:
        return key
    issuer_host = issuer.removeprefix("https://").rstrip("/").lower() if isinstance(issuer, str) else ""
    return claim.lower() if host.startswith("${") or not issuer_host or host.lower() == issuer_host else key
