"""The audit evaluates what is built and applied to production, and a gap reaches only what the unread part can change."""

from pathlib import Path

import pytest

from auditor.analysis.kinds import ADMISSION_KINDS
from auditor.analysis.kubernetes.objects import Manifests
from auditor.collectors.kubernetes.manifests.reading import read_manifests
from auditor.evidence.context import CollectContext
from auditor.model.configuration import Production, Scope
from tests import auditing
from tests.collect.resolve.scope.repositories import GIT
from tests.discovery.trees import tree

TOOL = "quay.io/tools/proxy"
ADMISSION = frozenset(ADMISSION_KINDS)


def deployment(image: str = f"{TOOL}:latest", name: str = "proxy") -> str:
    pod = f"{{spec: {{containers: [{{name: a, image: '{image}'}}]}}}}"
    return f"apiVersion: apps/v1\nkind: Deployment\nmetadata: {{name: {name}}}\nspec: {{template: {pod}}}\n"


def application(path: str, source: str = "", repository: str = "") -> str:
    head = "apiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata: {name: a, namespace: argocd}\n"
    return f"{head}spec: {{destination: {{namespace: apps}}, source: {{repoURL: '{repository}', path: {path}, {source}}}}}\n"


def flux(path: str, spec: str = "") -> str:
    head = "apiVersion: kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization\nmetadata: {name: a, namespace: apps}\n"
    return f"{head}spec: {{path: ./{path}, {spec}}}\n"


def tag(value: str) -> str:
    return f"images: [{{name: {TOOL}, newTag: {value}}}]"


def findings(root: Path, files: dict[str, str]) -> set[str]:
    """Return the files with findings of `digests.versions_fixed`, and `?` for an unknown result."""
    report = auditing.audit(tree(root, **files, **GIT))
    rows = [row for row in report.results if row.control == "digests.versions_fixed"]
    found = {report.sources[finding.at.source].uri for row in rows for finding in row.findings}
    return found | {"?" for row in rows if row.status == "unknown"}


BASE = {"proxy/base/kustomization.yaml": "resources: [d.yaml]\n", "proxy/base/d.yaml": deployment()}
TAGGED = BASE | {"proxy/base/kustomization.yaml": f"resources: [d.yaml]\n{tag('stable')}\n"}
REMOTE = {
    "proxy/base/kustomization.yaml": f"resources: ['https://github.com/tools/proxy/k8s?ref=v1']\n{tag('stable')}\n"
}
WEB = {"web/d.yaml": deployment("quay.io/tools/web:1.0", "web"), "argo/web.yaml": application("web")}
OVERLAY = "resources: [../base]\n"
IN_BASE, IN_KUSTOMIZATION = {"proxy/base/d.yaml"}, {"proxy/base/kustomization.yaml"}
PREVIEWS = """apiVersion: argoproj.io/v1alpha1
kind: ApplicationSet
metadata: {name: a, namespace: argocd}
spec:
  generators: [{pullRequest: {github: {owner: my-org, repo: shop}}}]
  template: {metadata: {name: "shop-{{number}}"}, spec: {source: {path: proxy/base}}}
"""
TRANSFORMER = f"apiVersion: builtin\nkind: ImageTagTransformer\nimageTag: {{name: {TOOL}, newTag: latest}}\n"
REPLACED = f"""resources: [d.yaml]
replacements:
  - sourceValue: {TOOL}:latest
    targets: [{{select: {{name: proxy}}, fieldPaths: [spec.template.spec.containers.0.image]}}]
"""
APPLIED = {
    "base alone": (BASE, IN_BASE),
    "base that nothing applies": (BASE | WEB, set()),
    "base that Argo CD applies": (BASE | WEB | {"argo/a.yaml": application("proxy/base")}, IN_BASE),
    "base that a script names": (BASE | WEB | {"up.sh": "kustomize build $app/base\n"}, IN_BASE),
    "base of development": (TAGGED | WEB | {"proxy/dev/kustomization.yaml": OVERLAY}, set()),
    "base of a test overlay": (
        BASE | {"web/d.yaml": WEB["web/d.yaml"], "proxy/test/kustomization.yaml": OVERLAY},
        set(),
    ),
    "base of development that a script applies": (
        BASE | WEB | {"proxy/dev/kustomization.yaml": OVERLAY, "up.sh": "kubectl apply -k proxy/base\n"},
        IN_BASE,
    ),
    "base of previews": (BASE | WEB | {"argo/a.yaml": PREVIEWS}, set()),
    "copy for previews": (WEB | {"preview-web/d.yaml": deployment()}, set()),
    "staging as the base of production": (
        {
            "staging/kustomization.yaml": "resources: [d.yaml]\n",
            "staging/d.yaml": deployment(),
            "prod/kustomization.yaml": "resources: [../staging]\n",
        },
        {"staging/d.yaml"},
    ),
    "tag of an overlay": (TAGGED | {"proxy/prod/kustomization.yaml": OVERLAY + tag("v1")}, set()),
    "tag of Flux": (TAGGED | {"flux/a.yaml": flux("proxy/base", tag("v1"))}, set()),
    "mutable tag of Flux": (TAGGED | {"flux/a.yaml": flux("proxy/base", tag("latest-arm64"))}, {"flux/a.yaml"}),
    "tag of Argo CD": (TAGGED | {"a.yaml": application("proxy/base", f"kustomize: {{images: ['{TOOL}:v1']}}")}, set()),
    "transformer after the tag of Flux": (
        BASE
        | {"proxy/base/kustomization.yaml": "resources: [d.yaml]\ntransformers: [tag.yaml]\n"}
        | {"proxy/base/tag.yaml": TRANSFORMER, "flux/a.yaml": flux("proxy/base", tag("v1"))},
        {"proxy/base/tag.yaml"},
    ),
    "replacement after the tag of a kustomization": (
        BASE | {"proxy/base/kustomization.yaml": REPLACED + tag("v1"), "flux/a.yaml": flux("proxy/base")},
        IN_KUSTOMIZATION,
    ),
    "tag for no image": (TAGGED | {"proxy/base/d.yaml": deployment("quay.io/tools/web:1.0")}, set()),
    "tag for a remote base": (REMOTE, IN_KUSTOMIZATION),
    "tag of an overlay for a remote base": (REMOTE | {"proxy/prod/kustomization.yaml": OVERLAY + tag("v1")}, set()),
    "tag of Flux for a remote base": (REMOTE | {"flux/a.yaml": flux("proxy/base", tag("v1"))}, set()),
    "mutable tag in one of two clusters": (
        BASE
        | {"proxy/eu/kustomization.yaml": OVERLAY + tag("v1"), "proxy/us/kustomization.yaml": OVERLAY + tag("edge")},
        {"proxy/us/kustomization.yaml"},
    ),
    "overlay that an applied one replaces": (
        BASE
        | {"proxy/production/kustomization.yaml": OVERLAY, "a.yaml": application("envs/eu/production")}
        | {"envs/eu/production/kustomization.yaml": f"resources: [../../../proxy/base]\n{tag('v1')}\n"},
        set(),
    ),
    "overlay of a cluster that is applied elsewhere": (
        BASE
        | {"proxy/us/kustomization.yaml": OVERLAY, "a.yaml": application("proxy/eu")}
        | {"proxy/eu/kustomization.yaml": OVERLAY + tag("v1")},
        IN_BASE,
    ),
}


@pytest.mark.parametrize(("files", "expected"), APPLIED.values(), ids=APPLIED)
def test_only_what_production_gets_needs_a_fixed_version(tmp_path, files, expected):
    assert findings(tmp_path, files) == expected


def read(root: Path, files: dict[str, str]) -> Manifests:
    scope = Scope(organization="my-org", production=Production(namespaces=["prod"]))
    files = {"app/d.yaml": deployment()} | files
    return read_manifests(["app"], CollectContext(tree(root, **files), auditing.AS_OF, scope))


KSOPS = {"app/ksops.yaml": "apiVersion: viaduct.ai/v1\nkind: ksops\nmetadata: {name: a}\nfiles: [secret.yaml]\n"}
ENCRYPTED = "apiVersion: ENC[a]\nkind: ENC[b]\n"
POLICY = "apiVersion: kyverno.io/v1\nkind: ClusterPolicy\nmetadata: {name: p}\nspec: {rules: [{name: r, mutate: {}}]}\n"
CHART = {"app/charts/web/Chart.yaml": "name: web\n"}
DEFINITION = f"apiVersion: apiextensions.k8s.io/v1\nkind: CustomResourceDefinition\nspec: {'[' * 80}{']' * 80}\n---\n"
UNKNOWN_IMAGE = "replacements: [{source: {name: x}, targets: [{select: {name: proxy}, fieldPaths: [%s]}]}]"
IMAGE = "spec.template.spec.containers.0.image"
HIDDEN = {
    "encrypted Secret": ("generators: [ksops.yaml]", KSOPS | {"app/secret.yaml": ENCRYPTED + "data: {}\n"}, []),
    "encrypted object": ("generators: [ksops.yaml]", KSOPS | {"app/secret.yaml": ENCRYPTED + "spec: {}\n"}, [None]),
    "encrypted policy": ("generators: [ksops.yaml]", KSOPS | {"app/secret.yaml": POLICY}, [None]),
    "template as input": ("secretGenerator: [{name: a, files: [a=t.yaml]}]", {"app/t.yaml": "{{ if }}\nkind: {\n"}, []),
    "settings of Kyverno": ("configMapGenerator: [{name: kyverno}]", {}, [ADMISSION]),
    "local chart": ("helmCharts: [{name: web}]", CHART, []),
    "local chart with a policy": (
        "helmCharts: [{name: web}]",
        CHART | {"app/charts/web/templates/p.yaml": POLICY},
        [ADMISSION],
    ),
    "local chart with a dependency": (
        "helmCharts: [{name: web}]",
        {"app/charts/web/Chart.yaml": "name: web\ndependencies:\n  - name: proxy\n"},
        [ADMISSION],
    ),
    "local chart that deploys more": (
        "helmCharts: [{name: web}]",
        CHART | {"app/charts/web/templates/a.yaml": "kind: Application\n"},
        [None],
    ),
    "policy in values": (
        "helmCharts: [{name: raw, repo: 'https://a.io', valuesFile: v.yaml}]",
        {"app/v.yaml": POLICY},
        [None],
    ),
    "unlisted policy that mutates": ("", {"app/p.yaml": POLICY}, []),
    "unlisted invalid workload": ("", {"app/old.yaml": deployment() + "\tx\n"}, []),
    "definition beyond the limits": ("", {"app/d.yaml": DEFINITION + deployment()}, []),
    "unknown argument": (UNKNOWN_IMAGE % "spec.template.spec.containers.0.args.0", {}, []),
    "unknown image in production": ("namespace: prod\n" + UNKNOWN_IMAGE % IMAGE, {}, [{"workload"}]),
    "unknown image elsewhere": ("namespace: tools\n" + UNKNOWN_IMAGE % IMAGE, {}, []),
    "unknown image in an unknown namespace": (UNKNOWN_IMAGE % IMAGE, {}, [{"workload"}]),
}


@pytest.mark.parametrize(("keys", "files", "expected"), HIDDEN.values(), ids=HIDDEN)
def test_a_gap_reaches_only_what_the_unread_part_can_change(tmp_path, keys, files, expected):
    manifests = read(tmp_path, files | {"app/kustomization.yaml": f"resources: [d.yaml]\n{keys}\n"})
    assert [
        manifest_gap.hides for manifest_gap in manifests.unread if manifest_gap.policies or manifest_gap.workloads
    ] == expected


def test_an_unknown_image_outside_of_production_has_an_unknown_version(tmp_path):
    files = {
        "auditor.yaml": "scope: {production: {namespaces: [prod]}}\nsources: {kubernetes: {manifests: [app/]}}\n",
        "app/kustomization.yaml": "resources: [d.yaml]\nnamespace: tools\n" + UNKNOWN_IMAGE % IMAGE,
        "app/d.yaml": deployment(f"{TOOL}:v1"),
    }
    assert findings(tmp_path, files) == {"?"}


def test_a_replaced_tag_has_its_location_in_the_file_of_the_generator(tmp_path):
    target = f"{{select: {{name: proxy}}, fieldPaths: [{IMAGE}], options: {{delimiter: ':', index: 1}}}}"
    files = {
        "app/kustomization.yaml": "resources: [d.yaml]\nconfigMapGenerator: [{name: tags, envs: [tags.env]}]\n"
        f"replacements: [{{source: {{name: tags, fieldPath: data.PROXY}}, targets: [{target}]}}]\n",
        "app/tags.env": "# tags\nPROXY=latest\n",
        "app/d.yaml": deployment(f"{TOOL}:v1"),
    }
    assert findings(tmp_path, files) == {"app/tags.env"}


def test_clusters_with_different_containers_are_evaluated_together(tmp_path):
    added = '[{"op": "add", "path": "/spec/template/spec/containers/-", "value": {"name": "b", "image": "log"}}]'
    files = {
        "app/kustomization.yaml": "resources: [d.yaml]\n",
        "app/eu/kustomization.yaml": "resources: [..]\n",
        "app/us/kustomization.yaml": f"resources: [..]\npatches: [{{target: {{name: proxy}}, patch: '{added}'}}]\n",
    }
    manifests = read(tmp_path, files)
    (obj,) = manifests.objects
    assert [node.text_at("name") for node in obj.node.children("spec", "template", "spec", "containers")] == ["a", "b"]
    assert not manifests.unread
