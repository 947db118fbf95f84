"""Policies and exceptions beside a kustomization that does not list them: only what they would change is unknown."""

import pytest

from tests import auditing

TRAPS = auditing.FIXTURES / "traps" / "kubernetes"
ENFORCING = (auditing.FIXTURES / "base/kyverno/cluster/signed.yaml").read_text()
AUDITING = ENFORCING.replace("Enforce", "Audit\n          mutateDigest: false")
IN_CEL = auditing.changed_file(TRAPS / "C05-filter", "cluster/signed.yaml")
OF_SIGSTORE = (auditing.FIXTURES / "base/policy-controller/cluster/signed.yaml").read_text()
EXCEPTION = (TRAPS / "B11/cluster/exception.yaml").read_text()
CONTROLLER = (TRAPS / "B11/cluster/controller.yaml").read_text()
FORBIDDEN = "rollouts.deployments_forbidden"
REFUSING = """apiVersion: kyverno.io/v1
kind: ClusterPolicy
metadata: {name: no-deployments}
spec:
  rules:
    - name: none
      match: {any: [{resources: {kinds: [Deployment], namespaces: [prod]}}]}
      validate: {failureAction: Enforce, message: use a Rollout, deny: {}}
"""
IN_KUBERNETES = """apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: none}
spec:
  matchConstraints: {resourceRules: [{apiGroups: [apps], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [deployments]}]}
  validations: [{expression: "false"}]
"""
BINDING = """apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: none}
spec: {policyName: none, validationActions: [Deny]}
"""
WEBHOOKS = """apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: {name: NAME}
webhooks:
  - name: validate.NAME.svc
    clientConfig: {service: {name: NAME-svc, namespace: NAME}}
    namespaceSelector: {matchExpressions: [{key: stage, operator: NotIn, values: [production]}]}
"""
KYVERNO_S = WEBHOOKS.replace("{name: NAME}", "{name: kyverno-resource-validating-webhook-cfg}").replace(
    "NAME", "kyverno"
)
OF_AWS = "apiVersion: iam.aws.crossplane.io/v1beta1\nkind: Policy\nmetadata: {name: p}\nspec: {}\n"
ROOT = "apiVersion: policy.sigstore.dev/v1alpha1\nkind: TrustRoot\nmetadata: {name: a}\nspec: {}\n"


def named(text: str, name: str = "other") -> str:
    return text.replace("require-signed-images", name)


def statuses(tmp_path, listed, unlisted, base="kyverno"):
    """Control -> the statuses of its subjects. Files of the base are listed but those that `listed` replaces."""
    folder = auditing.lay(auditing.FIXTURES / "base" / base, None, tmp_path / "tree") / "cluster"
    for name, text in listed.items():
        if text:
            (folder / name).write_text(text)
        else:
            (folder / name).unlink()
    names = sorted(path.name for path in folder.iterdir())
    (folder / "kustomization.yaml").write_text(f"resources: [{', '.join(names)}]\n")
    (folder / "beside.yaml").write_text(unlisted)
    found: dict[str, set[str]] = {}
    for (control, _, _), status in auditing.statuses(auditing.audit(folder.parent)).items():
        found.setdefault(control, set()).add(status)
    return found


@pytest.mark.parametrize(
    ("unlisted", "status"),
    [
        (named(ENFORCING), "unknown"),
        (named(IN_CEL), "unknown"),
        (named(AUDITING), "fail"),
        (named(ENFORCING).replace('"prod*"', "staging"), "fail"),
        (named(ENFORCING).replace('["*"]', '["ghcr.io/my-org/app*"]'), "fail"),
        (named(IN_CEL).replace("e > 0", "e >= 0"), "fail"),
        (OF_SIGSTORE.replace("mode: enforce", "").replace("spec:", "spec:\n  mode: warn"), "fail"),
        (REFUSING, "fail"),
        (EXCEPTION, "fail"),
    ],
)
def test_a_failure_stands_unless_an_unlisted_policy_would_mend_it(tmp_path, unlisted, status):
    """Without the policy that enforces, it may be the unlisted one that does; one that would not changes nothing."""
    assert statuses(tmp_path, {"signed.yaml": AUDITING}, unlisted)["signatures.admission_policy"] == {status}


def test_what_an_unlisted_policy_lacks_besides_is_said(tmp_path):
    """Listing it would not be enough."""
    statuses(tmp_path, {"signed.yaml": AUDITING}, named(ENFORCING).replace('["*"]', '["ghcr.io/my-org/app*"]'))
    misses = auditing.collect(tmp_path / "tree").admission_coverage["default/prod|ghcr.io/my-org/*"].near_misses
    reasons = next(miss.reasons for miss in misses if "other" in miss.rule)
    assert ["patterns do not match" in reasons[0], "does not list" in reasons[1]] == [True, True]


def test_an_unlisted_policy_of_policy_controller_may_mend_a_failure(tmp_path):
    """Its namespaces opt in, and nothing that is listed verifies the images themselves."""
    found = statuses(tmp_path, {"signed.yaml": "", "attested.yaml": ""}, OF_SIGSTORE, "policy-controller")
    assert found["signatures.admission_policy"] == {"unknown"}


@pytest.mark.parametrize(
    ("listed", "unlisted", "status"),
    [
        ("", REFUSING, "unknown"),
        ("", REFUSING.replace("Enforce", "Audit"), "fail"),
        ("", ENFORCING.replace("require-signed-images", "b"), "fail"),
        (IN_KUBERNETES, BINDING, "unknown"),
        (IN_KUBERNETES, BINDING.replace("Deny", "Audit"), "fail"),
        (IN_KUBERNETES + "---\n" + BINDING, BINDING.replace("name: none}", "name: b}").replace("Deny", "Warn"), "pass"),
        (BINDING, IN_KUBERNETES, "unknown"),
        (REFUSING, EXCEPTION.replace("require-signed-images", "no-deployments"), "pass"),
        (
            REFUSING + "---\n" + CONTROLLER,
            EXCEPTION.replace("require-signed-images", "no-deployments")
            .replace("[signed]", "[none]")
            .replace("[Pod]", "[Deployment]"),
            "unknown",
        ),
    ],
)
def test_what_refuses_deployments(tmp_path, listed, unlisted, status):
    """The same holds for policies that refuse Deployments, for what binds them, and for exceptions from them."""
    assert statuses(tmp_path, {"rollouts.yaml": listed}, unlisted)[FORBIDDEN] == {status}


@pytest.mark.parametrize(
    ("controller", "exception", "status"),
    [
        (CONTROLLER, EXCEPTION, "unknown"),
        (CONTROLLER.replace("Exception=true", "Exception=false"), EXCEPTION, "pass"),
        (CONTROLLER.replace("Namespace=kyverno", "Namespace=other"), EXCEPTION, "pass"),
        (CONTROLLER, EXCEPTION.replace("[prod]", "[staging]"), "pass"),
        ("", EXCEPTION, "unknown"),
        ("", EXCEPTION.replace("[prod]", "[staging]"), "pass"),
    ],
)
def test_an_unlisted_exception_is_doubtful_only_where_it_would_lift_something(tmp_path, controller, exception, status):
    """Exceptions that are off, allowed elsewhere only, or about other namespaces lift nothing, listed or not;
    verification itself is known."""
    found = statuses(tmp_path, {"controller.yaml": controller} if controller else {}, exception)
    assert found["signatures.no_exceptions"] == {status}
    assert found["signatures.admission_policy"] == {"pass"}


@pytest.mark.parametrize(
    ("unlisted", "doubtful"),
    [
        (WEBHOOKS.replace("NAME", "cert-manager"), set()),
        (OF_AWS, set()),
        (ROOT, set()),
        (KYVERNO_S, {"signatures.no_exceptions", FORBIDDEN}),
        (KYVERNO_S.replace("[production]", "[staging]"), set()),
    ],
)
def test_what_else_lies_there_concerns_what_it_decides(tmp_path, unlisted, doubtful):
    """Webhooks and policies of other products decide nothing here; Kyverno's webhooks leave namespaces out, and verify nothing."""
    found = statuses(tmp_path, {}, unlisted)
    assert {control for control, all_of in found.items() if "unknown" in all_of} == doubtful
    assert found["signatures.admission_policy"] == {"pass"}


def test_an_exception_that_is_off_is_known_beside_a_file_that_is_not(tmp_path):
    """Whatever policies the file holds, it lifts none of them."""
    folder = auditing.lay(auditing.FIXTURES / "base/kyverno", TRAPS / "B11", tmp_path / "tree")
    controller = folder / "cluster/controller.yaml"
    controller.write_text(CONTROLLER.replace("Exception=true", "Exception=false"))
    (folder / "cluster/broken.yaml").write_text("a: [")
    found = auditing.statuses(auditing.audit(folder))
    assert {
        status
        for (control, _, subject), status in found.items()
        if control == "signatures.no_exceptions" and "PolicyException" in subject
    } == {"pass"}


@pytest.mark.parametrize(
    ("listed", "unlisted", "status"),
    [(AUDITING, ENFORCING, "unknown"), (ENFORCING, AUDITING, "unknown"), (AUDITING, AUDITING, "fail")],
)
def test_an_unlisted_policy_of_the_same_name_may_replace_the_listed_one(tmp_path, listed, unlisted, status):
    """Which of the two the cluster has matters only where they differ."""
    assert statuses(tmp_path, {"signed.yaml": listed}, unlisted)["signatures.admission_policy"] == {status}
