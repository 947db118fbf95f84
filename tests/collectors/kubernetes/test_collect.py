import pytest

from auditor import evidence as documents
from auditor.collectors import kubernetes
from tests import auditing

BASE = auditing.FIXTURES / "base" / "kyverno"


@pytest.fixture
def folder(tmp_path):
    return auditing.lay(BASE, None, tmp_path / "tree")


def change(folder, name, *pairs):
    path = folder / name
    text = path.read_text() if path.exists() else ""
    for old, new in pairs:
        assert old in text
        text = text.replace(old, new)
    path.write_text(text)


def gaps(evidence):
    return {(gap.kind, gap.path) for gap in evidence.gaps}


def test_the_base_is_read_whole(folder):
    """Policies, rules, attestors and coverage, with no gap."""
    evidence = auditing.collect(folder)
    assert not evidence.gaps
    coverage = evidence.admission_coverage["default/prod|ghcr.io/my-org/*"]
    assert (coverage.tag_escapes, coverage.digest_escapes) == ("", "")
    assert coverage.covered_by == ["default/ClusterPolicy/require-signed-images#signed"]
    assert (
        evidence.attestor["default/ClusterPolicy/require-signed-images#signed/attestor 1"].fingerprint
        == evidence.signer["organization/signer/release"].fingerprint
    )
    assert evidence.cluster["default"].assumed


def test_without_manifests_nothing_is_said(folder):
    """An empty list is no question."""
    change(folder, "auditor.yaml", ("[cluster/]", "[]"))
    evidence = auditing.collect(folder)
    assert not evidence.cluster
    assert not evidence.admission_coverage


def test_a_place_of_manifests_that_is_not_there_is_a_gap_of_everything(folder):
    """Nothing is concluded from finding nothing."""
    change(folder, "auditor.yaml", ("[cluster/]", "[clusters/]"))
    evidence = auditing.collect(folder)
    assert {("admission_coverage", "default"), ("exemption", "default"), ("cluster.whole", "default")} <= gaps(evidence)


def test_without_declared_images_coverage_is_a_gap(folder):
    """If the policy verifies only some images."""
    change(folder, "auditor.yaml", ('    images: ["ghcr.io/my-org/*"]\n', ""))
    change(folder, "cluster/signed.yaml", ('imageReferences: ["*"]', 'imageReferences: ["ghcr.io/my-org/*"]'))
    assert ("admission_coverage", "default/prod") in gaps(auditing.collect(folder))


AUDITED = """apiVersion: kyverno.io/v1
kind: ClusterPolicy
metadata: {{name: signed}}
spec:
  rules:
    - name: signed
      match: {{any: [{{resources: {{kinds: [Pod]{where}}}}}]}}
      verifyImages: [{{imageReferences: ["*"], failureAction: {action}, mutateDigest: false, attestors: [{{entries: [{{keyless: {{subject: s, issuer: i, rekor: {{url: "https://rekor.sigstore.dev"}}}}}}]}}]}}]
"""
NAMESPACE = "---\napiVersion: v1\nkind: Namespace\nmetadata: {name: prod}\n"


@pytest.mark.parametrize(
    ("text", "signatures", "deployments"),
    [
        (AUDITED.format(action="Audit", where=""), {}, {}),
        (AUDITED.format(action="Enforce", where=""), {}, {}),
        (AUDITED.format(action="Enforce", where=", namespaces: [shop]"), {}, {}),
        (
            AUDITED.format(action="Enforce", where=", namespaces: [shop]") + NAMESPACE,
            {"prod|*": "fail"},
            {"prod#Deployment": "fail"},
        ),
        (
            AUDITED.format(action="Audit", where=", namespaces: [prod, production]") + NAMESPACE,
            {"prod|*": "fail", "production|*": "fail"},
            {"prod#Deployment": "fail", "production#Deployment": "fail"},
        ),
        (
            "apiVersion: kyverno.io/v1\nkind: ClusterPolicy\nmetadata: {name: a}\nspec: {rules: []}\n",
            {"prod": "unknown"},
            {"*": "not_applicable"},
        ),
        (
            "apiVersion: kyverno.io/v1\nkind: ClusterPolicy\nmetadata: {name: a}\nspec: {rules: []}\n" + NAMESPACE,
            {"prod": "unknown"},
            {"prod#Deployment": "fail"},
        ),
    ],
)
def test_what_is_sure_without_auditor_yaml(tmp_path, text, signatures, deployments):
    """Where nothing that verifies denies, no image pattern is needed to fail; a namespace of production that no file
    names is not judged by what it lacks. The two usual names are one guess, and are asked about once. If nothing has a
    namespace, there is no production, and neither control is evaluated."""
    (tmp_path / "all.yaml").write_text(text)
    found = auditing.statuses(auditing.audit(tmp_path))

    def of(control):
        return {
            subject.removeprefix("default/"): status for (name, _, subject), status in found.items() if name == control
        }

    assert (of("signatures.admission_policy"), of("rollouts.deployments_forbidden")) == (signatures, deployments)


def test_where_signatures_alone_are_demanded_no_pattern_is_needed(tmp_path):
    """Files that verify images and ask for no SBOM fail; those that verify none may leave it to another repository."""

    def required():
        found = auditing.statuses(auditing.audit(tmp_path))
        return {status for (name, _, _), status in found.items() if name == "attestations.admission_requires"}

    (tmp_path / "all.yaml").write_text(AUDITED.format(action="Enforce", where="") + NAMESPACE)
    assert required() == {"fail"}
    (tmp_path / "all.yaml").write_text(
        "apiVersion: kyverno.io/v1\nkind: ClusterPolicy\nmetadata: {name: a}\nspec: {rules: []}\n" + NAMESPACE
    )
    assert required() == {"unknown"}


def test_without_declared_signers_that_is_a_gap(folder):
    """A key cannot be told from another's."""
    change(folder, "auditor.yaml", ("  signers:\n    - {name: release, public_key: keys/cosign.pub}\n", ""))
    assert ("signer", "organization") in gaps(auditing.collect(folder))


def test_a_signer_whose_key_is_no_key_is_a_gap(folder):
    """A placeholder that the owner declared proves nothing."""
    (folder / "keys/cosign.pub").write_text("-----BEGIN PUBLIC KEY-----\n<key>\n-----END PUBLIC KEY-----\n")
    evidence = auditing.collect(folder)
    assert ("signer.fingerprint", "organization/signer/release") in gaps(evidence)


def test_a_cluster_that_is_not_production_is_not_judged(folder):
    """Its policies are nobody's way to production."""
    change(folder, "auditor.yaml", ("    namespaces: [prod]\n", "    namespaces: [prod]\n    clusters: [production]\n"))
    evidence = auditing.collect(folder)
    assert not evidence.admission_coverage
    assert evidence.cluster


def test_entries_of_one_cluster_are_one_cluster():
    """Their manifests are judged together."""
    merged = kubernetes.merge(
        [
            kubernetes.Config(manifests=["a"]),
            kubernetes.Config(cluster="x", manifests=["b"]),
            kubernetes.Config(manifests=["c", "a"]),
        ]
    )
    assert merged == [kubernetes.Config(manifests=["a", "c"]), kubernetes.Config(cluster="x", manifests=["b"])]


def test_workloads_and_namespaces_are_facts(folder):
    """With their images taken apart; an object without a namespace belongs to `default`."""
    (folder / "cluster/pod.yaml").write_text(
        (
            "apiVersion: v1\nkind: Pod\nmetadata: {name: a}\nspec:\n"
            "  initContainers: [{name: i, image: 'ghcr.io/o/i:1'}]\n"
            "  containers: [{name: c, image: 'ghcr.io/o/c@sha256:"
        )
        + "0" * 64
        + "'}]\n"
    )
    evidence = auditing.collect(folder)
    containers = evidence.workload["default/default/Pod/a"].containers
    assert [(c.role, c.tag, c.digest[:8]) for c in containers] == [("init", "1", ""), ("container", "", "sha256:0")]
    assert evidence.namespace["default/Namespace/prod"].labels == {"stage": "production"}


def test_a_glob_nothing_matches_is_judged_as_a_whole(folder):
    """Then a policy must take in everything that it can name."""
    change(folder, "auditor.yaml", ("namespaces: [prod]", 'namespaces: ["live-*"]'))
    change(folder, "cluster/signed.yaml", ('"prod*"', "live-a"))
    coverage = auditing.collect(folder).admission_coverage["default/live-*|ghcr.io/my-org/*"]
    assert coverage.tag_escapes
    change(folder, "cluster/signed.yaml", ("live-a", '"live*"'))
    assert auditing.collect(folder).admission_coverage["default/live-*|ghcr.io/my-org/*"].tag_escapes == ""


def test_two_webhooks_of_one_name_do_not_collide(folder):
    """Ids stay unique whatever the files say."""
    hook = "  - {name: a, objectSelector: {matchLabels: {x: y}}}\n"
    text = (
        "apiVersion: admissionregistration.k8s.io/v1\nkind: MutatingWebhookConfiguration\n"
        "metadata: {name: kyverno-resource-mutating-webhook-cfg}\nwebhooks:\n"
    )
    (folder / "cluster/hooks.yaml").write_text(text + hook + hook)
    assert len(auditing.collect(folder).exemption) == 2


@pytest.mark.parametrize(
    "text",
    [
        "apiVersion: kyverno.io/v1\nkind: ClusterPolicy\n",
        "kind: [x]\napiVersion: {}\n",
        "- 1\n",
        "",
        "apiVersion: v1\nkind: List\nitems: 3\n",
    ],
)
def test_odd_documents_are_no_crash(folder, text):
    """Whatever has not the shape of its kind has its defaults, and the evidence stays consistent."""
    (folder / "cluster/odd.yaml").write_text(text)
    evidence = auditing.collect(folder)
    assert documents.decode(documents.encode(evidence)) == evidence


def test_a_kustomization_that_lists_itself_ends(folder):
    """Loops among kustomizations are followed once."""
    (folder / "cluster/kustomization.yaml").write_text(
        "resources: [../cluster, signed.yaml]\ntransformers: [absent.yaml]\n"
    )
    (folder / "cluster/more").mkdir()
    (folder / "cluster/more/kustomization.yaml").write_text("resources: [..]\n")
    assert ("admission_policy", "default") in gaps(auditing.collect(folder))


@pytest.mark.parametrize(
    ("text", "lost"),
    [
        ("apiVersion: v1\nkind: ConfigMap\nmetadata: {name: app}\n", set()),
        ("apiVersion: argoproj.io/v1alpha1\nkind: AnalysisTemplate\nmetadata: {name: a}\n", set()),
        ("apiVersion: v1\nkind: ConfigMap\nmetadata: {name: kyverno}\n", set()),
    ],
)
def test_what_two_overlays_move_hides_no_policy(folder, text, lost):
    """It is there twice, once in each namespace."""
    (folder / "cluster/app.yaml").write_text(text)
    for name in ("dev", "prod"):
        (folder / "cluster" / name).mkdir()
        (folder / "cluster" / name / "kustomization.yaml").write_text(f"namespace: {name}\nresources: [../app.yaml]\n")
    assert {kind for kind, _ in gaps(auditing.collect(folder))} & {"rollout", "admission_policy"} == lost


def test_settings_of_tests_make_no_folder_a_test(folder):
    """Policies beside Chainsaw's configuration are in force."""
    (folder / "cluster/.chainsaw.yaml").write_text(
        "apiVersion: chainsaw.kyverno.io/v1alpha1\nkind: Configuration\nmetadata: {name: c}\n"
    )
    assert auditing.collect(folder).admission_policy


CANARY = """apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: shop, namespace: prod}
spec:
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: shop}
  service: {port: 80}
  analysis: {interval: 1m, threshold: 5, stepWeight: 10, maxWeight: 50}
"""


@pytest.mark.parametrize(
    ("change", "known"), [("images: [{name: shop, newTag: v2}]", True), ("transformers: [absent.yaml]", False)]
)
def test_other_images_leave_a_rollout_known(folder, change, known):
    """An overlay that replaces images alone hides nothing that decides about a Canary."""
    (folder / "cluster/canary.yaml").write_text(CANARY)
    (folder / "cluster/app").mkdir()
    (folder / "cluster/app/app.yaml").write_text(
        "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: other, namespace: prod}\n"
        "spec: {template: {spec: {containers: [{name: a, image: shop}]}}}\n"
    )
    (folder / "cluster/app/kustomization.yaml").write_text(f"resources: [app.yaml]\n{change}\n")
    found = [fact for fact in auditing.collect(folder).rollout.values() if fact.engine == "flagger"]
    assert [fact.exposure is not None for fact in found] == [known]


UNKNOWN_ACCOUNT = (
    '{imageReferences: ["*"], attestors: [{entries: [{keyless: {subject: s, issuer: i, rekor: {url: '
    '"https://r"}}}]}], failureAction: Enforce}'
)


@pytest.mark.parametrize(
    ("rule", "lost"),
    [
        ("generate: {apiVersion: v1, kind: ConfigMap, name: a, namespace: b, data: {}}", set()),
        ("validate: {failureAction: Enforce, deny: {}}", {"workload_refusal.escapes"}),
        (
            f"verifyImages: [{UNKNOWN_ACCOUNT}]",
            {"verify_rule.reaches_production", "admission_policy.reaches_production"},
        ),
        ("mutate: {}", set()),
    ],
)
def test_a_policy_that_a_kustomization_leaves_out_hides_what_it_could_decide(folder, rule, lost):
    """A policy that only generates or mutates changes no result, whether the cluster has it or not."""
    (folder / "cluster/canary.yaml").write_text(CANARY)
    (folder / "cluster/app").mkdir()
    (folder / "cluster/app/kustomization.yaml").write_text("resources: []\n")
    (folder / "cluster/app/p.yaml").write_text(
        f"apiVersion: kyverno.io/v1\nkind: ClusterPolicy\nmetadata: {{name: p}}\n"
        f"spec: {{rules: [{{name: r, match: {{any: [{{resources: {{kinds: [Pod, Deployment]}}}}]}}, "
        f"{rule}}}]}}\n"
    )
    (folder / "cluster/rollouts.yaml").unlink()
    evidence = auditing.collect(folder)
    sorts = ("workload_refusal", "verify_rule", "admission_policy", "rollout")
    found = {kind for kind, _ in gaps(evidence) if kind.startswith(sorts)}
    assert found == lost
    assert [fact.exposure is None for fact in evidence.rollout.values() if fact.engine == "flagger"] == [False]


def test_a_policy_that_surely_falls_short_says_why_before_what_is_not_understood(folder):
    """What is left out when a Pod is changed can be mended, whatever its validations mean."""
    (folder / "cluster/signed.yaml").write_text("""apiVersion: policies.kyverno.io/v1
kind: ImageValidatingPolicy
metadata: {name: v}
spec:
  validationActions: [Deny]
  matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [pods]}]}
  attestors: [{name: a, cosign: {keyless: {identities: [{issuer: "https://i", subject: "https://s"}]}}}]
  validations: [{expression: "images.containers.exists(i, unheard(verifyImageSignatures(i, [attestors.a])))"}]
""")
    misses = auditing.collect(folder).admission_coverage["default/prod|ghcr.io/my-org/*"].near_misses
    reasons = next(miss.reasons for miss in misses if "ImageValidatingPolicy" in miss.rule)
    assert ["ephemeralcontainers" in reasons[0], "does not support" in reasons[-1]] == [True, True]


EXCEPTION = """---
apiVersion: kyverno.io/v2
kind: PolicyException
metadata: {name: all, namespace: kyverno}
spec:
  exceptions: [{policyName: signed, ruleNames: ["*"]}]
  match: {any: [{resources: {kinds: [Pod]}}]}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: kyverno-admission-controller, namespace: kyverno}
spec: {template: {spec: {containers: [{name: kyverno, image: "reg.kyverno.io/kyverno/kyverno:v1.15.2", args: [--enablePolicyException=true, --exceptionNamespace=kyverno]}]}}}
"""


@pytest.mark.parametrize(("verified", "status"), [("*", "fail"), ("ghcr.io/a/*", "unknown")])
def test_an_exception_for_everything_needs_no_pattern(tmp_path, verified, status):
    """Where every image is verified, it lets past whatever production runs; else production may run what nobody verifies."""
    policy = AUDITED.format(action="Enforce", where="").replace('["*"]', f'["{verified}"]')
    (tmp_path / "all.yaml").write_text(policy + NAMESPACE + EXCEPTION)
    found = auditing.statuses(auditing.audit(tmp_path))
    assert {status for (name, _, _), status in found.items() if name == "signatures.no_exceptions"} == {status}


INSTALLED = {
    "HelmRelease": (
        "apiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease\nmetadata: {name: flagger}\n"
        "spec: {chart: {spec: {chart: flagger}}, values: {meshProvider: kubernetes}}\n"
    ),
    "Application": (
        "apiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata: {name: flagger}\n"
        "spec: {source: {chart: flagger, helm: {parameters: [{name: meshProvider, value: kubernetes}]}}}\n"
    ),
}


@pytest.mark.parametrize("kind", INSTALLED)
def test_flagger_s_chart_says_what_routes_the_traffic(folder, kind):
    """However its chart is installed: without a mesh there are no weights, and all traffic moves at once."""
    (folder / "cluster/canary.yaml").write_text(CANARY)

    def exposures():
        return [fact.exposure for fact in auditing.collect(folder).rollout.values() if fact.engine == "flagger"]

    assert exposures() == [10]
    (folder / "cluster/flagger.yaml").write_text(INSTALLED[kind])
    assert exposures() == [100]


@pytest.mark.parametrize(
    ("kind", "lost"),
    [("ExternalSecret", False), ("ClusterPolicy", True), ("{{ kind }}", True), ("A\n---\n{kind: ClusterPolicy}", True)],
)
def test_a_template_hides_what_its_text_names(folder, kind, lost):
    """One of another kind than is judged hides nothing."""
    (folder / "cluster/t.yaml").write_text(f"apiVersion: v1\nkind: {kind}\nmetadata:\n{{% if a %}}\n  name: x\n")
    assert (("admission_policy", "default") in gaps(auditing.collect(folder))) is lost


def test_an_action_that_the_version_decides_is_unread(folder):
    """Before 1.19 the first rule speaks for all, and the policy's overrides count for nothing."""
    trap = auditing.FIXTURES / "traps" / "kubernetes" / "A09-unknown" / "cluster"
    change(folder, "cluster/controller.yaml", ("", (trap / "controller.yaml").read_text()))
    first = (
        "    - {name: first, match: {any: [{resources: {kinds: [Pod]}}]}, validate: {failureAction: Audit, "
        "message: m, pattern: {spec: {}}}}\n"
    )
    overrides = (
        "  validationFailureAction: Enforce\n  validationFailureActionOverrides: [{action: Audit, namespaces: [dev]}]\n"
    )
    rule = (
        AUDITED.format(where="", action="Enforce")
        .replace(", failureAction: Enforce", "")
        .replace("name: signed", "name: late")
    )
    text = rule.replace("spec:\n  rules:\n", f"spec:\n{overrides}  rules:\n{first}")
    change(folder, "cluster/late.yaml", ("", text))
    evidence = auditing.collect(folder)
    late = evidence.verify_rule["default/ClusterPolicy/late#late"]
    assert (late.action, late.overrides) == (None, None)
    assert {
        ("verify_rule.action", "default/ClusterPolicy/late#late"),
        ("verify_rule.overrides", "default/ClusterPolicy/late#late"),
    } <= gaps(evidence)


@pytest.mark.parametrize(("trap", "action"), [(None, "Enforce"), ("A13", "Audit"), ("A13-json", "Audit")])
def test_an_image_policy_that_is_not_evaluated_at_admission_enforces_nothing(trap, action, tmp_path):
    """Whatever its validationActions say."""
    overlay = auditing.FIXTURES / "traps" / "kubernetes" / trap if trap else None
    folder = auditing.lay(auditing.FIXTURES / "base" / "kyverno-images", overlay, tmp_path / "tree")
    rules = auditing.collect(folder).verify_rule
    assert {rule.action for name, rule in rules.items() if "/ImageValidatingPolicy/" in name} == {action}
