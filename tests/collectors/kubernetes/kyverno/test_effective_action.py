import pytest

from auditor.collectors.kubernetes.admission.extent import ALWAYS, NEVER
from auditor.collectors.kubernetes.kyverno.effective_action import (
    Release,
    effective_actions,
    validate_rule_rejects,
    verify_rule_rejects,
)
from tests.collectors.kubernetes.build import PROD, UNSHOWN, policy

VERIFY = "  rules: [{name: r, verifyImages: [{imageReferences: ['*']%s}]}]\n"
AUDIT_PROD = (
    "  validationFailureAction: Enforce\n  validationFailureActionOverrides: [{action: Audit, namespaces: [prod]}]\n"
)
BY_LABEL = AUDIT_PROD.replace("namespaces: [prod]", "namespaceSelector: {matchLabels: {stage: production}}")


def verdict(spec, *, number=(1, 19), view=PROD, rule=-1, ask=verify_rule_rejects):
    read = policy(spec)
    return ask(read, read.rules[rule], view, Release(number, modern=number is None or number >= (1, 19)))


@pytest.mark.parametrize(
    ("spec", "expected"),
    [
        (VERIFY % "", NEVER),
        (VERIFY % ", failureAction: Enforce", ALWAYS),
        (VERIFY % ", failureAction: enforce", NEVER),
        ("  validationFailureAction: enforce\n" + VERIFY % "", ALWAYS),
        ("  validationFailureAction: Enforce\n" + VERIFY % ", failureAction: Audit", NEVER),
        (AUDIT_PROD + VERIFY % "", NEVER),
        (AUDIT_PROD + VERIFY % ", failureAction: Enforce", ALWAYS),
        (AUDIT_PROD.replace("[prod]", "[dev]") + VERIFY % "", ALWAYS),
        (AUDIT_PROD.replace(", namespaces: [prod]", "") + VERIFY % "", NEVER),
    ],
)
def test_the_effective_action_of_a_verifying_rule(spec, expected):
    """The rule's own action, else the first override for the namespace, else the policy's, else Audit."""
    extent = verdict(spec)
    assert (extent.low, extent.high) == (expected, expected)


def test_an_override_over_unknown_labels_leaves_the_action_open():
    """Where no manifest shows the labels both outcomes are possible, and the extent says why."""
    spec = BY_LABEL + VERIFY % ""
    assert verdict(spec, number=(1, 13, 4)).high == NEVER
    extent = verdict(spec, view=UNSHOWN, number=(1, 13, 4))
    assert (extent.low, extent.high) == (NEVER, ALWAYS)
    assert extent.doubts


SELECTS = "match: {any: [{resources: {kinds: [Pod], namespaceSelector: {matchLabels: {stage: production}}}}]}, "
VALIDATE = (
    "  rules: [{name: r, validate: {failureAction: Audit, failureActionOverrides: [{action: Enforce, "
    "namespaceSelector: {matchLabels: {stage: production}}}]}}]\n"
)


@pytest.mark.parametrize(
    ("spec", "number", "expected"),
    [
        (BY_LABEL + VERIFY % "", (1, 13, 5), (ALWAYS, ALWAYS)),
        (BY_LABEL + VERIFY % "", (1, 19), (ALWAYS, ALWAYS)),
        (BY_LABEL + VERIFY.replace("verifyImages", SELECTS + "verifyImages") % "", (1, 19), (NEVER, NEVER)),
        (BY_LABEL + VERIFY % "", None, (NEVER, ALWAYS)),
        (VALIDATE, (1, 13, 4), (ALWAYS, ALWAYS)),
        (VALIDATE, (1, 15, 2), (NEVER, NEVER)),
        (VALIDATE, (1, 16, 3), (ALWAYS, ALWAYS)),
    ],
)
def test_which_versions_show_an_override_the_labels_of_a_namespace(spec, number, expected):
    """From 1.13.5 on only where a rule selects by them, from 1.16.3 on also for the override of a rule; without a version both count."""
    extent = verdict(spec, number=number, ask=validate_rule_rejects if "validate:" in spec else verify_rule_rejects)
    assert (extent.low, extent.high) == expected


def test_before_1_19_the_first_explicit_action_decides_for_all():
    """An early rule that audits disarms a later one that enforces; from 1.19 each has its own action."""
    spec = "  rules: [{name: a, verifyImages: [{failureAction: Audit}]}, {name: b, verifyImages: [{failureAction: Enforce}]}]\n"
    assert verdict(spec, number=(1, 18)).high == NEVER
    assert verdict(spec).low == ALWAYS


def test_another_policy_may_have_the_labels_looked_up():
    """They are, for all policies that validate a request together: what an override does is open then."""
    spec = (
        BY_LABEL.replace("Enforce", "Audit").replace("action: Audit", "action: Enforce")
        + "  rules: [{name: r, validate: {message: x}}]\n"
    )
    read = policy(spec)
    found = [
        validate_rule_rejects(read, read.rules[0], PROD, Release((1, 19)), others_select_labels=beside)
        for beside in (False, True)
    ]
    assert [(extent.low, extent.high) for extent in found] == [(NEVER, NEVER), (NEVER, ALWAYS)]


def test_before_1_13_rules_have_no_action():
    """The API server drops what it does not know, and the policy's own action is left."""
    spec = VERIFY % ", failureAction: Enforce"
    assert verdict(spec, number=(1, 12, 7)).high == NEVER
    assert verdict(spec, number=(1, 13)).low == ALWAYS
    assert (
        verdict("  validationFailureAction: Enforce\n" + VERIFY % ", failureAction: Audit", number=(1, 12, 7)).low
        == ALWAYS
    )


def test_before_1_18_only_the_first_entry_of_a_rule_is_asked():
    """Later any of its entries that enforces is enough."""
    spec = "  rules: [{name: a, verifyImages: [{failureAction: Audit}, {failureAction: Enforce}]}]\n"
    assert verdict(spec, number=(1, 17)).high == NEVER
    assert verdict(spec, number=(1, 18)).low == ALWAYS


FIRST_AUDITS = (
    "  validationFailureActionOverrides: [{action: Enforce, namespaces: [prod]}]\n"
    "  rules: [{name: a, verifyImages: [{failureAction: Audit}]}, {name: b, verifyImages: [{imageReferences: ['*']}]}]\n"
)


@pytest.mark.parametrize(
    ("spec", "number", "action", "overrides"),
    [
        (AUDIT_PROD + VERIFY % "", (1, 19), "Enforce", [("Audit", ["prod"])]),
        (AUDIT_PROD + VERIFY % ", failureAction: Enforce", (1, 19), "Enforce", []),
        (FIRST_AUDITS, (1, 19), "Audit", [("Enforce", ["prod"])]),
        (FIRST_AUDITS, (1, 18), "Audit", []),
        (AUDIT_PROD.replace(", namespaces: [prod]", "") + VERIFY % "", (1, 19), "Audit", []),
        (BY_LABEL + VERIFY % "", (1, 19), "Enforce", []),
        (BY_LABEL + VERIFY % "", (1, 13), "Enforce", [("Audit", [])]),
    ],
)
def test_the_fact_names_only_overrides_that_decide(spec, number, action, overrides):
    """An override is left out where a rule's own action beats it, where the first rule speaks for all, and where it
    sees no labels; one for every namespace is the action."""
    read = policy(spec)
    (found,) = effective_actions(read, read.rules[-1], Release(number, modern=number >= (1, 19)))
    assert found.default == action
    assert [(override.action, override.namespaces) for override in found.overrides] == overrides
