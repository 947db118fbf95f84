import pytest

from auditor.collectors.kubernetes.admission.refusals import object_defects
from auditor.collectors.kubernetes.kyverno.policies import read_policy
from auditor.collectors.kubernetes.kyverno.refusals import refusals
from tests.collectors.kubernetes.build import objects_of, policy
from tests.collectors.kubernetes.kyverno.rules import KEYS, MATCH, RULE, RULES


def reasons(entry: str, spec: str = "") -> list[str]:
    return [
        remark.message
        for remark in refusals(policy(f"{spec}  rules: [{{name: r, {MATCH}, verifyImages: [{{{entry}}}]}}]\n"))
    ]


def test_a_sound_entry_is_not_refused():
    """References, an action that enforces, attestors of one kind each."""
    assert reasons(f"imageReferences: ['*'], failureAction: Enforce, {KEYS}") == []


@pytest.mark.parametrize(
    ("entry", "part"),
    [
        (f"imageReferences: ['*'], {KEYS}", "requires the action Enforce"),
        (f"failureAction: Enforce, {KEYS}", "has no image reference"),
        (f"imageReferences: ['*'], failureAction: enforce, mutateDigest: false, {KEYS}", "`enforce` is not one of"),
        ("imageReferences: ['*'], failureAction: Enforce, attestors: [{entries: []}]", "has no `entries`"),
        ("imageReferences: ['*'], failureAction: Enforce, attestors: [{entries: [{}]}]", "an attestor is empty"),
        (
            "imageReferences: ['*'], failureAction: Enforce, attestors: [{count: 3, entries: [{keys: {kms: x}}, {keys: {kms: y}}]}]",
            "`count` is 3",
        ),
        ("imageReferences: ['*'], failureAction: Enforce, attestors: [{entries: [{keys: {}}]}]", "neither publicKeys"),
        (
            "imageReferences: ['*'], failureAction: Enforce, attestors: [{entries: [{keyless: {issuer: a, subject: b}}]}]",
            "neither rekor.url nor roots",
        ),
        (f"imageReferences: ['*'], failureAction: Enforce, type: Notary, {KEYS}", "Notary does not support `keys`"),
        (
            "imageReferences: ['*'], failureAction: Enforce, attestors: [{count: 2, entries: [{keys: {publicKeys: 'x y'}}]}]",
            "`count` is 2",
        ),
        (
            (
                "imageReferences: ['*'], failureAction: Enforce, attestors: [{entries: [{keyless: {issuer: a, "
                "subject: b, roots: c, rekor: {ignoreTlog: true}}}]}]"
            ),
            "`rekor` has no `url`",
        ),
        (
            f"imageReferences: ['{{{{ request.namespace }}}}/*'], failureAction: Enforce, {KEYS}",
            "cannot contain variables",
        ),
        (
            "imageReferences: ['*'], failureAction: Enforce, attestors: [{entries: [{keys: {publicKeys: '{{ nowhere.data.key }}'}}]}]",
            "is not defined",
        ),
        (f"imageReferences: ['*'], failureAction: Enforce, required: 'true', {KEYS}", "is not a boolean"),
    ],
)
def test_what_kyverno_or_the_api_server_refuses(entry, part):
    """Each with its own reason."""
    assert any(part in reason for reason in reasons(entry)), reasons(entry)


@pytest.mark.parametrize(("rule", "part"), RULES)
def test_what_kyverno_refuses_of_a_rule(rule, part):
    """Each with its own reason; what differs by a word and is taken has none."""
    found = [remark.message for remark in refusals(policy(f"  rules: [{{name: r, {rule}}}]\n"))]
    assert any(part in reason for reason in found) if part else found == [], found


def test_who_asks_for_the_user_may_not_scan_in_the_background():
    """With `background: false` the same rule is taken."""
    rule = f"  rules: [{{name: r, match: {{any: [{{resources: {{kinds: [Pod]}}, subjects: [{{kind: User, name: x}}]}}]}}, {RULE}}}]\n"
    assert len(refusals(policy(rule))) == 1
    assert refusals(policy("  background: false\n" + rule)) == []


def test_overrides_that_contradict_each_other_are_refused():
    """By name or by wildcard, whichever comes first; not if each namespace has one action."""
    for last, number in (("'*'", 1), ("prod", 1), ("dev", 0)):
        overrides = (
            f"  validationFailureActionOverrides: [{{action: Enforce, namespaces: [prod]}}, {{action: Audit, "
            f"namespaces: [{last}]}}]\n"
        )
        assert len(refusals(policy(f"{overrides}  rules: [{{name: r, {MATCH}, {RULE}}}]\n"))) == number


def test_what_an_older_version_takes_is_not_refused_there():
    """Digests beside the action Audit are refused since 1.10."""
    written = policy(f"  rules: [{{name: r, {MATCH}, verifyImages: [{{imageReferences: ['*'], {KEYS}}}]}}]\n")
    assert (len(refusals(written, (1, 9))), len(refusals(written, (1, 10)))) == (0, 1)


@pytest.mark.parametrize(
    ("kind", "version", "release", "refused"),
    [
        ("ImageValidatingPolicy", "v1", (1, 16), True),
        ("ImageValidatingPolicy", "v1", (1, 17), False),
        ("ImageValidatingPolicy", "v1", None, False),
        ("ImageValidatingPolicy", "v1alpha1", (1, 13), True),
        ("ClusterPolicy", "v2", None, True),
        ("PolicyException", "v2alpha1", (1, 10), False),
        ("PolicyException", "v2alpha1", (1, 12), True),
        ("PolicyException", "v1", None, True),
    ],
)
def test_a_version_that_the_release_does_not_serve(kind, version, release, refused):
    """Such an object never reaches the engine; without a known release any that there ever was is taken."""
    group = "policies.kyverno.io" if kind == "ImageValidatingPolicy" else "kyverno.io"
    (obj,) = objects_of(f"apiVersion: {group}/{version}\nkind: {kind}\nmetadata: {{name: p}}\nspec: {{}}\n")
    assert bool(list(object_defects(obj, release))) is refused


@pytest.mark.parametrize(
    ("text", "part"),
    [
        ("apiVersion: kyverno.io/v1\nkind: CLUSTERPOLICY", "`kind` must be ClusterPolicy, not CLUSTERPOLICY"),
        ("apiVersion: Kyverno.io/v1\nkind: ClusterPolicy", "`apiVersion` must be kyverno.io/v1, not Kyverno.io/v1"),
        ("kind: ClusterPolicy", "it has no `apiVersion`"),
    ],
)
def test_a_policy_that_is_none_says_what_is_wrong_with_it(text, part):
    """In other letters, or without an apiVersion: it is read as what is meant, and refused."""
    (obj,) = objects_of(f"{text}\nmetadata: {{name: p}}\nspec: {{rules: []}}\n")
    assert obj.is_a("kyverno.io", "ClusterPolicy")
    assert any(part in message for message, _ in object_defects(obj))


def test_what_v2beta1_does_not_know_is_dropped():
    """`resources` right below match, `image` and `key`: then no image is named and nobody is trusted."""
    rule = "match: {resources: {kinds: [Pod]}}, verifyImages: [{image: '*', key: x, failureAction: Enforce}]"
    for version, number in (("v1", 0), ("v2beta1", 2)):
        (obj,) = objects_of(
            f"apiVersion: kyverno.io/{version}\nkind: ClusterPolicy\nmetadata: {{name: p}}\nspec: {{rules: [{{name: r, {rule}}}]}}\n"
        )
        assert len(refusals(read_policy(obj, "c/p"))) == number
