"""Collectors and policies agree about what acts on production."""

import itertools
import json

import msgspec
import pytest

from auditor.analysis.scope.declared import on_production
from auditor.model.configuration import Production, Scope
from auditor.model.facts.actions import Touch
from auditor.model.place import At
from tests import auditing

FIELDS = ("namespace", "environment", "cluster", "credential")
LISTS = ("namespaces", "environments", "clusters", "secrets")
PATTERNS = ("prod", "prod*", "*/prod", "pro?", "p[a-r]od", "", "*")
NAMES = ("prod", "prod-eu", "eu/prod", "stage", "")


@pytest.fixture(scope="module")
def asked():
    """What the policies say of a touch in a scope."""
    from auditor.policy.engine import open_engine

    with open_engine("embedded").load(auditing.library().modules, b"{}") as loaded:

        def ask(cases):
            query = "[number | some number, one in input.cases; data.lib.jobs.on_production(one.touch) with input.scope as one.scope]"
            found = loaded.evaluate(query, json.dumps({"cases": cases}).encode(), timeout=60)
            return set(found.value)

        yield ask


def test_both_say_the_same(asked):
    """Of every field that a touch may name a place by, against every list of the scope."""
    cases = []
    for (field, declared), pattern, name in itertools.product(
        itertools.product(FIELDS, LISTS), PATTERNS, (*NAMES, None)
    ):
        if name is None and field != "namespace":
            continue
        empty = {key: [] for key in LISTS}
        scope = Scope(production=Production(**{**empty, declared: [pattern]}))
        named = dict.fromkeys(FIELDS, "") | {field: name}
        cases.append((Touch(verb="deploy", tool="kubectl", at=At(source="s"), **named), scope))
    said = asked([{"touch": msgspec.to_builtins(touch), "scope": msgspec.to_builtins(scope)} for touch, scope in cases])
    assert said
    for number, (touch, scope) in enumerate(cases):
        assert (number in said) is on_production(touch, scope), (touch, scope.production)
