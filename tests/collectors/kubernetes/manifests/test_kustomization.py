"""What kustomizations make of two policies, `one` and `two`. Each case is also compared with the output of
`kustomize build`."""

import re
import shutil
from pathlib import Path

import pytest

from auditor.analysis.kubernetes.names import is_kustomization
from auditor.analysis.kubernetes.objects import Manifests
from auditor.collectors.kubernetes.manifests.kustomize.building import MAX_NESTED
from auditor.collectors.kubernetes.manifests.reading import read_manifests
from auditor.collectors.kubernetes.namespaces import labels_of
from auditor.evidence.context import CollectContext
from auditor.model.configuration import Production, Scope
from tests import real
from tests.collectors.kubernetes.manifests import real_kustomize

POLICY = "apiVersion: kyverno.io/v1\nkind: ClusterPolicy\nmetadata: {name: %s}\nspec:\n  action: Audit\n  rules: [{name: a}, {name: b}]\n"
BASE = {
    "base/kustomization.yaml": "resources: [one.yaml, two.yaml]\n",
    "base/one.yaml": POLICY % "one",
    "base/two.yaml": POLICY % "two",
}
ENFORCE = '"- {op: replace, path: /spec/action, value: Enforce}"'
AUDIT, BOTH = {"one": "Audit", "two": "Audit"}, {"one": "Enforce", "two": "Enforce"}
FIRST, UNKNOWN = {"one": "Enforce", "two": "Audit"}, {"one": "?", "two": "Audit"}
DENY = {"one": "Deny", "two": "Audit"}


def read(root: Path, files: dict[str, str]) -> Manifests:
    for name, text in (BASE | files).items():
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_text(text)
    compare_with_kustomize(root, files)
    return read_manifests(["."], CollectContext(root, "2026-11-24T14:30:00Z", Scope(organization="my-org")))


def compare_with_kustomize(root: Path, files: dict[str, str]) -> None:
    """Compare the kustomizations of a case that kustomize builds without a download. Without kustomize,
    test_real_kustomize.py fails or is skipped; it also has the cases that kustomize rejects."""
    folders = {(root / name).parent for name in files if is_kustomization(Path(name))}
    if len(folders) > MAX_NESTED or shutil.which("kustomize", path=real.search_path()) is None:
        return
    for folder in filter(real_kustomize.is_local, sorted(folders)):
        assert real_kustomize.compare(root, folder)[0] in ([], [real_kustomize.REJECTED])


def actions(found: Manifests) -> dict[str, str]:
    """Policy -> its action, `?` where it is not known; `*` for what may be there besides."""
    known = {obj.name: action.text for obj in found.objects if (action := obj.node.get("spec", "action")) is not None}
    named = [re.search(r"ClusterPolicy `(\w+)` in", manifest_gap.reason) for manifest_gap in found.unread]
    return known | {entry[1] if entry else "*": "?" for entry in named}


def strategic(spec: str, name: str = "one", kind: str = "ClusterPolicy") -> str:
    return f"apiVersion: kyverno.io/v1\nkind: {kind}\nmetadata: {{name: {name}}}\n{spec}\n"


@pytest.mark.parametrize(
    ("target", "expected"),
    [
        ("{kind: ClusterPolicy, name: one}", FIRST),
        ("{kind: ClusterPolicy, name: tw}", AUDIT),
        ("{kind: ClusterPolicy, name: ^one$}", FIRST),
        ("{name: one|two}", BOTH),
        ("{name: .*}", BOTH),
        ("{name: o.*}", FIRST),
        ("{name: o.e}", FIRST),
        ("{name: 'o\\w+'}", UNKNOWN),
        ("{kind: (Deployment|StatefulSet)}", AUDIT),
        ("{group: kyverno.io, version: v1, kind: ClusterPolicy, name: one}", FIRST),
        ("{group: apps, name: one}", AUDIT),
        ("{version: v2, name: one}", AUDIT),
        ("{namespace: prod, name: one}", AUDIT),
        ("{namespace: default, name: one}", FIRST),
        ("{name: one, labelSelector: a=b}", AUDIT),
    ],
)
def test_a_patch_changes_what_its_target_selects(tmp_path, target, expected):
    """And nothing else: each field is a regular expression for the whole of the text."""
    assert (
        actions(
            read(
                tmp_path,
                {
                    "prod/kustomization.yaml": f"resources: [../base]\npatches: [{{target: {target}, patch: {ENFORCE}}}]\n"
                },
            )
        )
        == expected
    )


@pytest.mark.parametrize(
    ("patch", "expected"),
    [
        (strategic("spec: {action: Enforce}"), FIRST),
        (strategic("spec: {action: Enforce}", "three"), AUDIT | {"*": "?"}),
        (strategic("spec: {action: Enforce}", kind="Policy"), AUDIT | {"*": "?"}),
        (strategic("spec: {action: Enforce, more: {a: {b: 1}}, rules: null}"), FIRST),
        (strategic("spec: {action: Enforce, rules: [{name: a, x: y}]}"), FIRST),
        (strategic("spec: {$patch: replace, action: Enforce}"), FIRST),
        ("$patch: delete\n" + strategic(""), {"two": "Audit"}),
        (strategic("spec: {action: Enforce}") + "---\n" + strategic("spec: {action: Enforce}", "two"), BOTH),
        ("spec: {action: Enforce}\n", {"one": "?", "two": "?"}),
    ],
)
@pytest.mark.parametrize("key", ["patches: [{path: p.yaml}]", "patchesStrategicMerge: [p.yaml]"])
def test_a_strategic_merge_patch_changes_the_object_that_it_names(tmp_path, key, patch, expected):
    """It replaces the lists of a custom resource."""
    assert (
        actions(read(tmp_path, {"prod/kustomization.yaml": f"resources: [../base]\n{key}\n", "prod/p.yaml": patch}))
        == expected
    )


@pytest.mark.parametrize(
    ("operations", "expected"),
    [
        ("{op: add, path: /spec/action, value: Enforce}", "Enforce a b"),
        ("{op: add, path: /spec/rules/-, value: {name: c}}", "Audit a b c"),
        ("{op: add, path: /spec/rules/1, value: {name: c}}", "Audit a c b"),
        ("{op: replace, path: /spec/rules/1/name, value: c}", "Audit a c"),
        ("{op: remove, path: /spec/rules/0}", "Audit b"),
        ("{op: remove, path: /spec/none}", ""),
        ("{op: remove, path: /spec/rules/2}", ""),
        ("{op: add, path: /spec/none/a, value: 1}", ""),
        ("{op: add, path: /spec/rules/3, value: 1}", ""),
        ("{op: add, path: /spec/rules/-1, value: 1}", ""),
        ("{op: add, path: /spec/action/a, value: 1}", ""),
        ("{op: test, path: /spec/action, value: Audit}", ""),
        ("{op: replace, path: /kind, value: Policy}", ""),
        ("{op: replace, path: '', value: {}}", ""),
        ("{op: add, path: /spec/action}", ""),
        ("[]", ""),
    ],
)
def test_operations_of_a_json_patch(tmp_path, operations, expected):
    """Those at a plain path are followed; what is refused, or not followed, leaves the object unknown."""
    found = read(
        tmp_path,
        {
            "prod/kustomization.yaml": "resources: [../base]\npatches: [{path: p.yaml, target: {name: one}}]\n",
            "prod/p.yaml": f"- {operations}\n",
        },
    )
    specs = [obj.node.get("spec") for obj in found.objects if obj.name == "one"]
    assert (
        " ".join(
            f"{spec.get('action').text} {' '.join(rule.get('name').text for rule in spec.get('rules').children())}"
            for spec in specs
        )
        == expected
    )
    assert bool(found.unread) is (not expected)


def test_a_patched_value_stands_in_the_patch(tmp_path):
    """And what the patch leaves alone where it was."""
    found = read(
        tmp_path,
        {
            "prod/kustomization.yaml": "resources: [../base]\npatches:\n  - patch: |\n"
            + "".join(f"      {line}\n" for line in strategic("spec:\n  action: Enforce").splitlines())
        },
    )
    obj = next(obj for obj in found.objects if obj.name == "one")
    at, name = obj.at(obj.node.get("spec", "action")), obj.at(obj.node.get("metadata", "name"))
    assert (at.source, at.line) == ("file:prod/kustomization.yaml", 8) or at.line == 8
    assert (name.source, name.line) == (obj.document.source, 3)
    assert obj.at().source == obj.document.source


@pytest.mark.parametrize(
    ("files", "expected"),
    [
        (
            {
                "a/kustomization.yaml": f"resources: [../base]\npatches: [{{target: {{name: one}}, patch: {ENFORCE}}}]\n",
                "b/kustomization.yaml": "resources: [../base]\n",
            },
            UNKNOWN,
        ),
        (
            {
                "b/kustomization.yaml": f"resources: [../base]\npatches: [{{target: {{name: one}}, patch: {ENFORCE}}}]\n",
                "a/kustomization.yaml": "resources: [../base]\n",
            },
            UNKNOWN,
        ),
        (
            {
                "a/kustomization.yaml": "resources: [../base]\nnamespace: x\n",
                "b/kustomization.yaml": "resources: [../base]\n",
            },
            AUDIT,
        ),
        (
            {
                "a/kustomization.yaml": f"resources: [../b]\npatches: [{{target: {{name: one}}, patch: {ENFORCE}}}]\n",
                "b/kustomization.yaml": (
                    "resources: [../base]\npatches: [{target: {name: one}, patch: '- {op: replace, path: /spec/action, "
                    "value: Deny}'}]\n"
                ),
            },
            FIRST,
        ),
        (
            {
                "a/kustomization.yaml": "resources: [../base]\npatchesJson6902: [{target: {name: one}, patch: '- {op: replace, path: "
                "/spec/action, value: Enforce}'}]\n"
                "patches: [{target: {name: one}, patch: '- {op: replace, path: /spec/action, value: Deny}'}]\n"
                'patchesStrategicMerge: ["' + strategic("spec: {action: Warn}").replace("\n", "\\n") + '"]\n'
            },
            FIRST,
        ),
    ],
)
def test_what_several_kustomizations_do(tmp_path, files, expected):
    """The outer one has the last word; where two list an object and one of them changes it, it is not known which is in force."""
    assert actions(read(tmp_path, files)) == expected


COMPONENT = "apiVersion: kustomize.config.k8s.io/v1alpha1\nkind: Component\n"


@pytest.mark.parametrize(
    ("component", "own", "expected"),
    [
        (f"{COMPONENT}patches: [{{target: {{kind: HelmRelease}}, patch: {ENFORCE}}}]\n", "", AUDIT),
        (f"{COMPONENT}patches: [{{target: {{name: one}}, patch: {ENFORCE}}}]\n", "", FIRST),
        (
            f"{COMPONENT}patches: [{{target: {{name: one}}, patch: '- {{op: replace, path: /spec/action, value: Deny}}'}}]\n",
            f"patches: [{{target: {{name: one}}, patch: {ENFORCE}}}]\n",
            FIRST,
        ),
        (
            f"{COMPONENT}resources: [three.yaml]\n",
            f"patches: [{{target: {{name: three}}, patch: {ENFORCE}}}]\n",
            AUDIT | {"three": "Enforce"},
        ),
        (f"{COMPONENT}components: [../c]\n", "", AUDIT | {"*": "?"}),
        (f"{COMPONENT}resources: ['https://example.com/x.yaml']\n", "", AUDIT | {"*": "?"}),
        ("resources: [three.yaml]\n", "", AUDIT | {"three": "Audit", "*": "?"}),
    ],
)
def test_a_component_changes_what_the_kustomization_lists_that_includes_it(tmp_path, component, own, expected):
    """Before that one does; what it lists is added. A folder that is no component is refused."""
    files = {
        "c/kustomization.yaml": component,
        "c/three.yaml": POLICY % "three",
        "prod/kustomization.yaml": f"resources: [../base]\ncomponents: [../c]\n{own}",
    }
    if "three" not in component:
        del files["c/three.yaml"]
    assert actions(read(tmp_path, files)) == expected


@pytest.mark.parametrize("name", ["https://github.com/acme/c?ref=v1", "../missing"])
def test_a_component_that_is_not_there_may_hold_anything(tmp_path, name):
    """As a remote resource."""
    assert actions(
        read(tmp_path, {"prod/kustomization.yaml": f"resources: [../base]\ncomponents: ['{name}']\n"})
    ) == AUDIT | {"*": "?"}


def test_kustomizations_without_end(tmp_path):
    """Each of a thousand lists the next one: what is too much is unknown."""
    files = {f"k{n}/kustomization.yaml": f"resources: [../k{n + 1}]\n" for n in range(1000)} | {
        "k1000/kustomization.yaml": "resources: [../base]\n"
    }
    assert "*" in actions(read(tmp_path, files))


def test_each_overlay_makes_its_own(tmp_path):
    """A base that overlays put into several namespaces is there once in each, as its patches leave it."""
    rollout = "apiVersion: argoproj.io/v1alpha1\nkind: Rollout\nmetadata: {name: shop}\nspec: {action: none}\n"
    patch = """patches: [{target: {kind: Rollout}, patch: "- {op: replace, path: /spec/action, value: all}"}]\n"""
    files = {"app/kustomization.yaml": "resources: [r.yaml]\n", "app/r.yaml": rollout}
    files |= {
        f"{name}/kustomization.yaml": f"namespace: {name}\nresources: [../app]\n{more}"
        for name, more in (("dev", ""), ("prod", patch))
    }
    found = read(tmp_path, files)
    made = {
        name: [(obj.namespace, obj.node.get("spec", "action").text) for obj in listed if obj.kind == "Rollout"]
        for name, listed in (("production", found.objects), ("others", found.other_environments))
    }
    assert made == {"production": [("prod", "all")], "others": [("dev", "none")]}
    assert not found.unread


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("resources:\n- ../other\n{% if a %}\n", AUDIT),
        ("resources:\n- ../base\n{% if a %}\n", {"*": "?"}),
        ("resources: [https://example.com/a\n", AUDIT | {"*": "?"}),
    ],
)
def test_a_kustomization_that_cannot_be_parsed_concerns_what_it_names(tmp_path, text, expected):
    """Everything else stays known, unless it fetches what nobody sees here."""
    assert actions(read(tmp_path, {"new/kustomization.yaml": text})) == expected


INFLATED = "apiVersion: builtin\nkind: HelmChartInflationGenerator\nmetadata: {name: a}\nname: %s\nrepo: https://charts.example.com\n"


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        (
            "resources: [../base, 'https://github.com/cert-manager/cert-manager/releases/download/v1/cert-manager.yaml']",
            AUDIT,
        ),
        ("resources: [../base, 'https://github.com/kyverno/policies//best-practices']", AUDIT | {"*": "?"}),
        ("resources: [../base]\nhelmCharts: [{name: cert-manager, repo: 'https://charts.jetstack.io'}]", AUDIT),
        ("resources: [../base]\nhelmCharts: [{name: platform}]", AUDIT | {"*": "?"}),
        ("resources: [../base]\ngenerators: [certs.yaml]", AUDIT),
        ("resources: [../base]\ngenerators: [policies.yaml]", AUDIT | {"*": "?"}),
        ("resources: [../base]\ngenerators: [absent.yaml]", AUDIT | {"*": "?"}),
        ("resources: [../base]\ntransformers: [marks.yaml]", AUDIT),
        ("resources: [../base]\ntransformers: [absent.yaml]", {"one": "?", "two": "?"}),
    ],
)
def test_what_comes_from_another_product_hides_no_policy(tmp_path, text, expected):
    """Unless its name or address speaks of policies. Annotations decide nothing."""
    files = {
        "prod/certs.yaml": INFLATED % "cert-manager",
        "prod/policies.yaml": INFLATED % "kyverno-policies",
        "prod/marks.yaml": "kind: AnnotationsTransformer\n",
    }
    assert actions(read(tmp_path, files | {"prod/kustomization.yaml": text + "\n"})) == expected


DIGEST, OTHER = "sha256:" + "a" * 64, "sha256:" + "b" * 64
IMAGES = [
    ("ghcr.io/my-org/web", "name: ghcr.io/my-org/web, newTag: v1", "ghcr.io/my-org/web:v1"),
    (f"ghcr.io/my-org/web:v1@{DIGEST}", "name: ghcr.io/my-org/web, newTag: v2", "ghcr.io/my-org/web:v2"),
    ("ghcr.io/my-org/web:v1", f"name: ghcr.io/my-org/web, digest: '{DIGEST}'", f"ghcr.io/my-org/web@{DIGEST}"),
    (f"web@{OTHER}", f"name: web, newTag: v2, digest: '{DIGEST}'", f"web:v2@{DIGEST}"),
    (f"web:v1@{DIGEST}", "name: web, newName: localhost:5000/web", f"localhost:5000/web:v1@{DIGEST}"),
    ("localhost:5000/web", "name: localhost:5000/web, newTag: v2", "localhost:5000/web:v2"),
    ("ghcr.io/my-org/web:v1", "name: web, newTag: v2", "ghcr.io/my-org/web:v1"),
    ("web-api:v1", "name: web, newTag: v2", "web-api:v1"),
    ("ghcrxio/my-org/web:v1", "name: ghcr.io/my-org/web, newTag: v2", "ghcrxio/my-org/web:v2"),
    ("web:v1", "name: web", "web:v1"),
]
WORKLOAD = """apiVersion: argoproj.io/v1alpha1
kind: Rollout
metadata: {name: web}
spec: {template: {spec: {containers: [{name: a, image: '%s'}], ephemeralContainers: [{name: b, image: '%s'}]}}}
"""


@pytest.mark.parametrize(("written", "entry", "expected"), IMAGES)
def test_images_that_a_kustomization_replaces(tmp_path, written, entry, expected):
    """Matched by the whole name; a tag or a digest that is given takes the place of both. Ephemeral containers keep theirs."""
    files = {"app/r.yaml": WORKLOAD % (written, written)}
    files["app/kustomization.yaml"] = f"resources: [r.yaml]\nimages: [{{{entry}}}]\n"
    found = read(tmp_path, files)
    spec = next(obj.node.get("spec", "template", "spec") for obj in found.objects if obj.kind == "Rollout")
    assert spec.get("containers", 0, "image").text == expected
    assert spec.get("ephemeralContainers", 0, "image").text == written
    assert not found.unread


def test_an_image_that_is_replaced_stands_where_the_kustomization_says_so(tmp_path):
    """That is the line to change."""
    files = {
        "app/r.yaml": WORKLOAD % ("web", "web"),
        "app/kustomization.yaml": "resources: [r.yaml]\nimages:\n- name: web\n  newTag: v1\n",
    }
    found = read(tmp_path, files)
    obj = next(obj for obj in found.objects if obj.kind == "Rollout")
    at = obj.at(obj.node.get("spec", "template", "spec", "containers", 0, "image"))
    assert (at.line, at.source == obj.document.source) == (4, False)


def test_an_expression_for_an_image_s_name_leaves_images_unknown(tmp_path):
    """And nothing else of what a Rollout says."""
    files = {
        "app/r.yaml": WORKLOAD % ("web", "web"),
        "app/kustomization.yaml": "resources: [r.yaml]\nimages: [{name: w(e|a)b, newTag: v1}]\n",
    }
    found = read(tmp_path, files)
    assert [obj.name for obj in found.with_unknown_images] == ["web"]
    assert [manifest_gap.hides for manifest_gap in found.unread] == [{"workload.containers"}]


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("namePrefix: a-", {"a-one": "Audit", "a-two": "Audit"}),
        ("nameSuffix: -b\nnamePrefix: a-", {"a-one-b": "Audit", "a-two-b": "Audit"}),
        (
            f"namePrefix: a-\npatchesJson6902: [{{target: {{name: one}}, patch: {ENFORCE}}}]",
            {"a-one": "Enforce", "a-two": "Audit"},
        ),
        ("namePrefix: a-\ncrds: [crd.json]", {"one": "?", "two": "?"}),
        ("replacements: [{sourceValue: Deny, targets: [{select: {kind: Job}, fieldPaths: [spec.a]}]}]", AUDIT),
        ("replacements: [{sourceValue: Deny, targets: [{select: {name: one}, fieldPaths: [spec.action]}]}]", DENY),
        ("replacements: [{path: r.yaml}]", DENY),
        ("replacements: [{path: absent.yaml}]", {"one": "?", "two": "?"}),
        ("vars: [{name: A, objref: {kind: ConfigMap, name: a, apiVersion: v1}}]", AUDIT),
        (
            "vars: [{name: B, objref: {kind: ConfigMap, name: a, apiVersion: v1}}]\nresources: [three.yaml]",
            AUDIT | {"three": "?"},
        ),
        ("configurations: [names.yaml]", AUDIT),
        ("configurations: [policies.yaml]", AUDIT),
        ("configurations: [policies.yaml]\ncommonLabels: {a: b}", {"one": "?", "two": "?"}),
        ("configurations: [all.yaml]\nnamePrefix: a-", {"*": "?"}),
        ("configurations: [absent.yaml]", {"one": "?", "two": "?"}),
    ],
)
def test_what_changes_objects_without_a_patch(tmp_path, text, expected):
    """A name decides nothing about what a policy does; other fields are unknown of the objects that are named, and of no others."""
    files = {
        "prod/r.yaml": "- sourceValue: Deny\n  targets: [{select: {kind: ClusterPolicy, name: one}, fieldPaths: [spec.action]}]\n",
        "prod/three.yaml": POLICY % "three" + "  more: a-$(B)\n",
        "prod/names.yaml": "nameReference:\n- kind: ConfigMap\n  fieldSpecs: [{kind: HelmRelease, path: spec/valuesFrom/name}]\n",
        "prod/policies.yaml": "commonLabels: [{kind: ClusterPolicy, path: spec/labels}]\n",
        "prod/all.yaml": "namePrefix: [{path: metadata/name}]\n",
    }
    start = "" if "resources" in text else "resources: [../base]\n"
    text = text.replace("resources: [", "resources: [../base, ")
    assert actions(read(tmp_path, files | {"prod/kustomization.yaml": f"{start}{text}\n"})) == expected


@pytest.mark.parametrize(
    ("folders", "expected"),
    [
        (("development", "production"), AUDIT),
        (("staging", "apps"), AUDIT),
        (("clusters/dev-eu-1", "clusters/eu"), AUDIT),
        (("eu", "us"), UNKNOWN),
        (("development",), {"two": "Audit"}),
        (("production",), UNKNOWN),
        (("test/production",), UNKNOWN),
    ],
)
def test_what_production_gets_counts(tmp_path, folders, expected):
    """The first folder's kustomization replaces a field of a policy, the other one lists it alone. What development gets is not asked."""
    replaced = "replacements: [{source: {name: absent}, targets: [{select: {name: one}, fieldPaths: [spec.action]}]}]\n"
    files = {
        f"{folder}/kustomization.yaml": f"resources: [{'../' * (folder.count('/') + 1)}base]\n{more}"
        for folder, more in zip(folders, (replaced, ""), strict=False)
    }
    assert actions(read(tmp_path, files)) == expected


def test_what_development_fetches_hides_nothing_of_production(tmp_path):
    """Unless production lists the same kustomization."""
    files = {"development/kustomization.yaml": "resources: [../base, 'https://example.com/policies.yaml']\n"}
    assert actions(read(tmp_path / "a", files)) == AUDIT
    files["production/kustomization.yaml"] = "resources: [../development]\n"
    assert actions(read(tmp_path / "b", files)) == AUDIT | {"*": "?"}


def test_a_declared_name_makes_a_folder_production_s(tmp_path):
    """Whatever it is called."""
    files = {"staging/kustomization.yaml": "resources: [../base, 'https://example.com/policies.yaml']\n"}
    scope = Scope(organization="my-org", production=Production(environments=["staging"]))
    read(tmp_path, files)
    assert read_manifests(["."], CollectContext(tmp_path, "2026-11-24T14:30:00Z", scope)).unread


WEB = """apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec: {template: {spec: {containers: [{name: web, image: 'web:1', args: [a], ports: [{containerPort: 80}]}, {name: proxy, image: 'proxy:1'}]}}}
"""


@pytest.mark.parametrize(
    ("containers", "expected"),
    [
        ("[{name: web, image: 'web:2'}]", "web:2 [a] 1, proxy:1  0"),
        ("[{name: web, args: [b, c]}]", "web:1 [b c] 1, proxy:1  0"),
        ("[{name: proxy, $patch: delete}]", "web:1 [a] 1"),
        ("[{name: more, image: 'more:1'}]", "more:1  0, web:1 [a] 1, proxy:1  0"),
        ("[{name: web, ports: [{containerPort: 81}]}]", "web:1 [a] 2, proxy:1  0"),
        ("[{name: web, image: null}]", " [a] 1, proxy:1  0"),
        ("[{image: 'web:2'}]", ""),
        ("[{$patch: replace}, {name: web, image: 'web:2'}]", "web:2  0"),
    ],
)
def test_lists_of_workloads_are_merged_by_their_keys(tmp_path, containers, expected):
    """The schema of Kubernetes' own objects is known: containers are told apart by name, arguments replaced."""
    patch = f"{WEB.partition('spec:')[0]}spec: {{template: {{spec: {{containers: {containers}}}}}}}\n"
    files = {
        "web/web.yaml": WEB,
        "web/patch.yaml": patch,
        "web/kustomization.yaml": "resources: [web.yaml]\npatches: [{path: patch.yaml}]\n",
    }
    found = [
        obj.node.get("spec", "template", "spec", "containers")
        for obj in read(tmp_path, files).objects
        if obj.name == "web"
    ]

    def shown(container):
        image, args, ports = (container.get(key) for key in ("image", "args", "ports"))
        listed = f"[{' '.join(child.text for child in args.children())}]" if args is not None else ""
        return f"{image.text if image is not None else ''} {listed} {len(ports.items) if ports is not None else 0}"

    assert ", ".join(shown(child) for made in found for child in made.children()) == expected


def test_a_label_may_be_added_beside_those_that_a_kustomization_gave(tmp_path):
    files = {
        "web/inner/web.yaml": WEB,
        "web/inner/kustomization.yaml": "resources: [web.yaml]\nlabels: [{pairs: {team: pay}}]\n",
        "web/patch.yaml": "- {op: add, path: /metadata/labels/period, value: night}\n",
        "web/kustomization.yaml": "resources: [inner]\npatches: [{path: patch.yaml, target: {name: web}}]\n",
    }
    found = read(tmp_path, files)
    assert not found.unread
    assert [obj.node.get("metadata", "labels", "period").text for obj in found.objects if obj.name == "web"] == [
        "night"
    ]


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("commonLabels: {stage: production}", {"name": "prod", "stage": "production"}),
        ("labels: [{pairs: {stage: production}}, {pairs: {team: pay}}]", {"stage": "production", "team": "pay"}),
        ("labels: [{includeSelectors: true}]", {}),
    ],
)
def test_labels_are_those_of_the_namespaces_that_a_kustomization_lists(tmp_path, text, expected):
    """Others have those of their files."""
    namespace = "apiVersion: v1\nkind: Namespace\nmetadata: {name: %s, labels: {name: %s}}\n"
    files = {
        "prod/namespace.yaml": namespace % ("prod", "prod"),
        "prod/kustomization.yaml": f"resources: [namespace.yaml]\n{text}\n",
        "other.yaml": namespace % ("other", "other"),
    }
    found = {obj.name: labels_of(obj) for obj in read(tmp_path, files).objects if obj.kind == "Namespace"}
    assert found == {"prod": {"name": "prod"} | expected, "other": {"name": "other"}}


@pytest.mark.parametrize("name", ["kustomization.yaml", "kustomization.yml", "Kustomization"])
def test_a_kustomization_has_one_of_three_names(tmp_path, name):
    """As `kubectl` finds it: in a folder that is read, and in one that another lists."""
    patch = f"resources: [one.yaml, two.yaml]\npatches: [{{target: {{name: one}}, patch: {ENFORCE}}}]\n"
    files = {"base/kustomization.yaml": "", f"prod/{name}": patch, "prod/one.yaml": POLICY % "one"}
    files |= {"prod/two.yaml": POLICY % "two"}
    (tmp_path / "base").mkdir()
    found = read(tmp_path, files)
    assert [
        (manifest_gap.reason, manifest_gap.hint) for manifest_gap in found.unread if "several" in manifest_gap.reason
    ] == []
    assert {obj.node.get("spec", "action").text for obj in found.objects if obj.document.uri == "prod/one.yaml"} == {
        "Enforce"
    }


def test_two_kustomizations_in_a_folder_are_none(tmp_path):
    """kustomize refuses the folder, so that nothing is known of what it lists."""
    found = read(tmp_path, {"base/Kustomization": "resources: [one.yaml]\n"})
    assert found.objects == []
    assert {manifest_gap.reason for manifest_gap in found.unread} == {
        "base/ contains several kustomizations, so kustomize builds none: kustomization.yaml, Kustomization"
    }


@pytest.mark.parametrize(
    ("text", "reason"),
    [
        ("resources:\n  - run.yaml\n\t- other.yaml\n", "indented with a tab"),
        ("```yaml\nresources: [run.yaml]\n```\n", "Markdown code fence"),
        ("", "is empty"),
        ("# resources: [run.yaml]\n", "is empty"),
    ],
)
def test_workloads_of_an_invalid_kustomization_are_unknown(tmp_path, text, reason):
    """They are not ignored like files that a valid kustomization does not list."""
    run = "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: pay}\nspec: {template: {spec: {containers: [{image: a}]}}}\n"
    found = read(tmp_path, {"prod/kustomization.yaml": text, "prod/run.yaml": run})
    assert any(reason in manifest_gap.reason for manifest_gap in found.unread)
