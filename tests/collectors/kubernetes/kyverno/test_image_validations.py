import pytest

from auditor.collectors.kubernetes.kyverno.image_policies.validations import (
    Payload,
    UnsupportedExpression,
    Verification,
    expression_requirements,
)

CALL = "verifyImageSignatures(i, [attestors.a])"


@pytest.mark.parametrize(
    ("expression", "expected"),
    [
        (f"images.containers.map(i, {CALL}).all(e, e > 0)", [Verification(frozenset({"containers"}), "", ("a",), 1)]),
        (f"images['containers'].all(i, {CALL} >= 2)", [Verification(frozenset({"containers"}), "", ("a",), 2)]),
        (
            f"(images.containers + images.initContainers).all(i, {CALL} > 0)",
            [Verification(frozenset({"containers", "initContainers"}), "", ("a",), 1)],
        ),
        (
            f"images.containers.all(i, {CALL} > 0) && (images.initContainers.all(i, {CALL} >= 0))",
            [
                Verification(frozenset({"containers"}), "", ("a",), 1),
                Verification(frozenset({"initContainers"}), "", ("a",), 0),
            ],
        ),
        (
            "images.containers.all(i, verifyAttestationSignatures(i, attestations.sbom, [attestors['a-b']]) > 0)",
            [Verification(frozenset({"containers"}), "sbom", ("a-b",), 1)],
        ),
        ("object.metadata.name != ''", []),
        (
            f"images.containers.filter(i, i.startsWith('x') || i.startsWith('y')).all(i, {CALL} > 0)",
            [Verification(frozenset({"containers"}), "", ("a",), 1, ("x", "y"))],
        ),
        (
            f"(images.containers.filter(i, i != 'x') + images.initContainers).all(i, {CALL} > 0)",
            [
                Verification(frozenset({"containers"}), "", ("a",), 1, None),
                Verification(frozenset({"initContainers"}), "", ("a",), 1),
            ],
        ),
        (
            f"(images.containers + images.?initContainers.orValue([])).all(i, {CALL} > 0)",
            [Verification(frozenset({"containers", "initContainers"}), "", ("a",), 1)],
        ),
        (
            f"!has(images.initContainers) || images.initContainers.all(i, {CALL} > 0)",
            [Verification(frozenset({"initContainers"}), "", ("a",), 1)],
        ),
        (
            f"has(images.initContainers) ? images.initContainers.all(i, {CALL} > 0) : true",
            [Verification(frozenset({"initContainers"}), "", ("a",), 1)],
        ),
        (
            "images.containers.all(i, has(extractPayload(i, attestations.b).predicate.id))",
            [Payload(frozenset({"containers"}), "b", ("predicate", "id"), ())],
        ),
        (
            "images.containers.all(i, extractPayload(i, attestations.b).id.startsWith('x'))",
            [Payload(frozenset({"containers"}), "b", ("id",), (), patterns=("x*",))],
        ),
        (
            "images.containers.all(i, extractPayload(i, attestations.b).id == 'x' || extractPayload(i, attestations.b).id == 'y')",
            [Payload(frozenset({"containers"}), "b", ("id",), ("x", "y"))],
        ),
        (
            "images.containers.map(i, extractPayload(i, attestations.b).id in ['x', \"y\"]).all(r, r)",
            [Payload(frozenset({"containers"}), "b", ("id",), ("x", "y"))],
        ),
    ],
)
def test_what_a_validation_demands(expression, expected):
    """The usual shapes are taken apart; what verifies nothing demands nothing."""
    assert expression_requirements(expression) == expected


@pytest.mark.parametrize(
    "expression",
    [
        f"true || images.containers.all(i, {CALL} > 0)",
        f"images.containers.exists(i, {CALL} > 0)",
        f"images.containers.filter(i, {CALL} > 0).all(i, true)",
        f"images.containers.all(i, {CALL} != 5)",
        f"images.containers.all(i, i.startsWith('x') || {CALL} > 0)",
        "verify(" * 3000,
        "(" * 3000 + "verify",
        "verify `x`",
        f"images.containers.all(i, {CALL} > 0) ? true : true",
    ],
)
def test_another_shape_is_not_understood(expression):
    """Nothing is guessed about an expression that may be satisfied in another way."""
    with pytest.raises(UnsupportedExpression):
        expression_requirements(expression)


LISTS = {
    "main": "images.?containers.orValue([])",
    "all": "variables.main + (has(images.initContainers) ? images.initContainers : [])",
}


@pytest.mark.parametrize(
    ("expression", "variables"),
    [
        (f"variables.all.all(i, {CALL} > 0)", {}),
        ("variables.signed", {"signed": f"variables.all.all(i, {CALL} > 0)"}),
        ("variables.counts.all(n, n > 0)", {"counts": f"variables['all'].map(i, {CALL})"}),
        ("variables.all.all(i, verifyImageSignatures(i, variables.keys) > 0)", {"keys": "[attestors.a]"}),
    ],
)
def test_variables_stand_for_their_expressions(expression, variables):
    expected = Verification(frozenset({"containers", "initContainers"}), "", ("a",), 1)
    assert expression_requirements(expression, LISTS | variables) == [expected]


def test_an_unused_variable_verifies_nothing():
    assert (
        expression_requirements("size(variables.all) > 0", LISTS | {"signed": f"variables.all.all(i, {CALL} > 0)"})
        == []
    )


@pytest.mark.parametrize(
    "variables",
    [
        {},
        {"all": "variables.all"},
        {"all": "variables.later", "later": "images.containers"},
        {"all": "has(images.initContainers) ? images.containers : []"},
        {"v0": "images.containers"}
        | {f"v{n + 1}": f"variables.v{n} + variables.v{n}" for n in range(40)}
        | {"all": "variables.v40"},
    ],
    ids=["undefined", "recursive", "later", "other-condition", "too-large"],
)
def test_unsupported_variables(variables):
    with pytest.raises(UnsupportedExpression):
        expression_requirements(f"variables.all.all(i, {CALL} > 0)", variables)
