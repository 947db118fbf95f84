import pytest
from msgspec.structs import replace

from auditor.collectors.kubernetes.admission.extent import NEVER, SOMETIMES, YES
from auditor.collectors.kubernetes.admission.requests import DEPLOYMENT
from auditor.collectors.kubernetes.admission.rules import AdmissionRule
from auditor.collectors.kubernetes.admission.selectors import NamespaceView
from auditor.collectors.kubernetes.kyverno.exceptions import policy_exception
from auditor.collectors.kubernetes.kyverno.filters import configured_exemptions, default_exemptions, webhook_exemptions
from auditor.collectors.kubernetes.kyverno.installation import Kyverno
from auditor.model.place import At
from tests.collectors.kubernetes.build import PROD, objects_of

AT = At(source="s")
KYVERNO = Kyverno((1, 19), "1.19", seen=False, certain=True, at=AT)


def rule(kind: str = "ClusterPolicy") -> AdmissionRule:
    return AdmissionRule(
        "c/p", kind, "p", "r", AT, [], 0, applies_to=lambda _view, _operation: YES, rejects=lambda _view, _modern: YES
    )


def settings(**data: str) -> Kyverno:
    lines = "".join(f"  {key}: '{value}'\n" for key, value in data.items())
    return replace(
        KYVERNO, settings=objects_of(f"apiVersion: v1\nkind: ConfigMap\nmetadata: {{name: kyverno}}\ndata:\n{lines}")[0]
    )


def test_namespaces_that_kyverno_skips_as_it_is_installed():
    """Where no file holds its settings; of no other namespace anything is said."""
    views = [PROD, NamespaceView("kube-public")]
    found = list(default_exemptions("c", KYVERNO, AT, views))
    assert [exemption.id for exemption in found] == ["c#resourceFilters [*/*,kube-public,*]"]
    assert [found[0].applies_to(rule(), view, "CREATE").low for view in views] == [NEVER, YES.low]
    assert list(default_exemptions("c", settings(resourceFilters="[Event,*,*]"), AT, views)) == []


@pytest.mark.parametrize(
    ("text", "operation", "expected"),
    [("[Pod,prod]", "CREATE", SOMETIMES), ("[Pod,prod]", "UPDATE", NEVER), ("[Pod,prod,web]", "UPDATE", SOMETIMES)],
)
def test_a_filter_without_a_name_takes_pods_without_one(text, operation, expected):
    """Those whose name the API server makes, while they are created."""
    (exemption,) = configured_exemptions("c/kyverno", settings(resourceFilters=text))
    assert exemption.applies_to(rule(), PROD, operation).high == expected


def test_a_filter_without_a_namespace_takes_none():
    """Every Pod has one; and every Deployment has a name."""
    assert list(configured_exemptions("c/kyverno", settings(resourceFilters="[Pod]"))) == []
    assert list(configured_exemptions("c/kyverno", settings(resourceFilters="[Deployment,prod]"), DEPLOYMENT)) == []


@pytest.mark.parametrize(("kind", "expected"), [("ClusterPolicy", SOMETIMES), ("ImageValidatingPolicy", NEVER)])
def test_match_conditions_of_the_settings_are_for_the_older_policies(kind, expected):
    """Webhooks of policies in CEL do not have them."""
    (exemption,) = configured_exemptions(
        "c/kyverno", settings(matchConditions='[{"name": "a", "expression": "object.metadata.name != \\"web\\""}]')
    )
    assert exemption.applies_to(rule(kind), PROD, "CREATE").high == expected


@pytest.mark.parametrize(
    ("allows", "kind", "lifts"),
    [
        ("", "ValidatingPolicy", True),
        ("images: [a]", "ValidatingPolicy", False),
        ("allowedValues: [a]", "ValidatingPolicy", False),
        ("images: [a]", "ImageValidatingPolicy", True),
    ],
)
def test_an_exception_that_allows_something_lifts_no_validating_policy(allows, kind, lifts):
    """Its expressions are asked, and may look at what is allowed; a policy that verifies images is lifted."""
    written = (
        f"apiVersion: policies.kyverno.io/v1\nkind: PolicyException\nmetadata: {{name: e}}\nspec:\n"
        f"  policyRefs: [{{name: p, kind: {kind}}}]\n  {allows}\n"
    )
    found = policy_exception(objects_of(written)[0], "c/e", KYVERNO).applies_to(rule(kind), PROD, "CREATE")
    assert (found.high > NEVER) is lifts


def test_what_kyverno_copies_into_its_webhooks_is_said_of_its_settings_alone():
    """As Kyverno writes them, each webhook repeats the ConfigMap; what somebody adds there is its own."""
    selector = '{"matchExpressions": [{"key": "stage", "operator": "NotIn", "values": ["prod"]}]}'
    written = "apiVersion: admissionregistration.k8s.io/v1\nkind: MutatingWebhookConfiguration\n"
    written += "metadata: {name: kyverno-resource-mutating-webhook-cfg}\n"
    written += f"webhooks: [{{name: a, namespaceSelector: {selector}, objectSelector: {{matchLabels: {{a: b}}}}}}]\n"
    (obj,) = objects_of(written)
    own = ["c/w#a.objectSelector"]
    for kyverno, expected in (
        (settings(webhooks=f'{{"namespaceSelector": {selector}}}'), own),
        (settings(webhooks=f'[{{"namespaceSelector": {selector}}}]'), own),
        (settings(webhooks='{"namespaceSelector": {"matchLabels": {"a": "b"}}}'), ["c/w#a.namespaceSelector", *own]),
        (KYVERNO, ["c/w#a.namespaceSelector", *own]),
    ):
        assert [exemption.id for exemption in webhook_exemptions(obj, "c/w", kyverno)] == expected


@pytest.mark.parametrize(
    ("kind", "prod", "other", "is_exempt"),
    [
        ("ImageValidatingPolicy", "/ivpol/validate/a/p", "/ivpol/validate/b/q", False),
        ("ImageValidatingPolicy", "/ivpol/validate/b/q", "/ivpol/validate/a/p", True),
        ("ImageValidatingPolicy", "/ivpol/validate/p", "/vpol/p", False),
        ("ImageValidatingPolicy", "/ivpol/validate/p", "/validate/fail", False),
        ("ImageValidatingPolicy", "/ivpol/validate/p", "/unknown", True),
        ("ImageValidatingPolicy", "/vpol/p", "/ivpol/validate/q", True),
        ("NamespacedImageValidatingPolicy", "/nivpol/validate/p", "/nivpol/validate/p", False),
        ("ValidatingPolicy", "/vpol/p", "/vpol/q", False),
        ("ClusterPolicy", "/validate/fail", "/vpol/p", False),
        ("ClusterPolicy", "/validate/ignore", "/validate/fail", True),
        ("ClusterPolicy", "/validate/fail", "/validate/fail/finegrained/q", False),
        ("ClusterPolicy", "/validate/fail", "/validate/fail/finegrained/p", True),
    ],
)
@pytest.mark.parametrize("client", ["service: {path: %s}", "url: 'https://kyverno.example%s'"])
def test_a_webhook_limits_only_the_policies_in_its_path(client, kind, prod, other, is_exempt):
    """Kyverno writes one webhook for each selector. That of another namespace does not exempt `prod` from policy `p`."""
    written = "apiVersion: admissionregistration.k8s.io/v1\nkind: ValidatingWebhookConfiguration\n"
    written += "metadata: {name: kyverno-resource-validating-webhook-cfg}\nwebhooks:\n"
    for name, path in {"prod": prod, "other": other}.items():
        written += f"- name: {name}\n  clientConfig: {{{client % path}}}\n"
        written += f"  namespaceSelector: {{matchLabels: {{kubernetes.io/metadata.name: {name}}}}}\n"
    exemptions = webhook_exemptions(objects_of(written)[0], "c/w", KYVERNO)
    assert any(each.applies_to(rule(kind), PROD, "CREATE").high for each in exemptions) is is_exempt
