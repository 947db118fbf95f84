"""A chart is evaluated as the cluster gets it: after post-renderers and the kustomizations around it."""

import json

import pytest
import yaml

from tests import auditing, real
from tests.collectors.helm.example import write

NAME, DIGEST = "ghcr.io/my-org/shop", "sha256:" + "ab12" * 16
PINNED, LATEST = f"{NAME}@{DIGEST}", f"{NAME}:latest"
TEMPLATE = """apiVersion: apps/v1
kind: Deployment
metadata:
  name: shop
  annotations: {{ toJson .Values.annotations }}
spec:
  template:
    spec:
      containers:
        - name: shop
          image: {{ .Values.reference }}
"""
CHART = {
    "charts/shop/Chart.yaml": {"apiVersion": "v2", "name": "shop", "version": "1.0.0"},
    "charts/shop/values.yaml": {"reference": PINNED, "annotations": {}},
    "charts/shop/templates/deployment.yaml": TEMPLATE,
}
TAG, PIN = ({"images": [{"name": NAME, **change}]} for change in ({"newTag": "latest"}, {"digest": DIGEST}))
IMAGE = "/spec/template/spec/containers/0/image"
INFLATE = {"helmGlobals": {"chartHome": "../charts"}, "helmCharts": [{"name": "shop"}]}


def manifest(api, kind, spec, name="shop"):
    return yaml.dump({"apiVersion": api, "kind": kind, "metadata": {"name": name}, "spec": spec})


def release(*renderers, name="shop", **values):
    spec = {"chart": {"spec": {"chart": "./charts/shop"}}, "values": values}
    spec |= {"postRenderers": [{"kustomize": renderer} for renderer in renderers]} if renderers else {}
    return manifest("helm.toolkit.fluxcd.io/v2", "HelmRelease", spec, name)


def flux(changes):
    return manifest("kustomize.toolkit.fluxcd.io/v1", "Kustomization", {"path": "./app", **changes})


def argo(**source):
    return manifest("argoproj.io/v1alpha1", "Application", {"source": source})


def patch(kind, **operation):
    return {"patches": [{"target": {"kind": kind}, "patch": json.dumps([operation])}]}


def overlays(production, staging):
    changes = {"prod": production, "staging": staging}
    return {f"{name}/kustomization.yaml": {"resources": ["../app"], **changes[name]} for name in changes}


ADD = patch("HelmRelease", op="add", path="/spec/postRenderers", value=[{"kustomize": TAG}])
BASE = {"app/a.yaml": release(), "app/kustomization.yaml": {"resources": ["a.yaml"]}}
INFLATED = {"app/kustomization.yaml": INFLATE}
VALUE = patch("HelmRelease", op="add", path="/spec/values/reference", value=LATEST)
TAGGED = BASE | {"app/a.yaml": release(reference=LATEST)}
ARGO = BASE | {"app/a.yaml": argo(path="charts/shop")}
ARGO_VALUE = patch("Application", op="add", path="/spec/source/helm", value={"valuesObject": {"reference": LATEST}})
PATCH_FILE = overlays({"patches": [{"path": "b.yaml"}]}, {})
HELMFILE = {"name": "shop", "chart": "./charts/shop"}
CASES = {
    "tag": ({"a.yaml": release(TAG)}, LATEST),
    "digest": ({"a.yaml": release(PIN, reference=LATEST)}, PINNED),
    "last one wins": ({"a.yaml": release(TAG, PIN)}, PINNED),
    "hook": ({"a.yaml": release(PIN, reference=LATEST, annotations={"helm.sh/hook": "pre-upgrade"})}, LATEST),
    "patch": ({"a.yaml": release(patch("Deployment", op="replace", path=IMAGE, value=LATEST))}, LATEST),
    "harmless patch": ({"a.yaml": release(patch("Deployment", op="add", path="/spec/replicas", value=2))}, PINNED),
    "unknown patch": ({"a.yaml": release(patch("Deployment", op="copy", path=IMAGE))}, None),
    "variable": ({"a.yaml": release({"images": [{"name": NAME, "newTag": "${TAG}"}]})}, None),
    "another release": ({"a.yaml": f"{release()}---\n{release(TAG, name='shop-staging')}"}, PINNED),
    "added for production": (BASE | overlays(ADD, {}), LATEST),
    "added for staging": (BASE | overlays({}, ADD), PINNED),
    "added by a file": (
        BASE
        | overlays({"patches": [{"path": "b.yaml"}]}, {})
        | {
            "prod/b.yaml": manifest("helm.toolkit.fluxcd.io/v2", "HelmRelease", {"postRenderers": [{"kustomize": TAG}]})
        },
        LATEST,
    ),
    "added by a file that repeats the chart": (
        BASE | overlays({"patches": [{"path": "b.yaml"}]}, {}) | {"prod/b.yaml": release(TAG)},
        LATEST,
    ),
    "added by Flux": (BASE | {"flux/a.yaml": flux(ADD)}, LATEST),
    "value for production": (BASE | overlays(VALUE, {}), LATEST),
    "value for staging": (BASE | overlays({}, VALUE), PINNED),
    "value of Flux": (BASE | {"flux/a.yaml": flux(VALUE)}, LATEST),
    "value of an Application": (ARGO | overlays(ARGO_VALUE, {}), LATEST),
    "value in a file": (
        TAGGED
        | PATCH_FILE
        | {"prod/b.yaml": manifest("helm.toolkit.fluxcd.io/v2", "HelmRelease", {"values": {"reference": PINNED}})},
        PINNED,
    ),
    "value beside a file that repeats the chart": (TAGGED | PATCH_FILE | {"prod/b.yaml": release(other=1)}, LATEST),
    "unknown value": (BASE | overlays(patch("HelmRelease", op="copy", path="/spec/values/reference"), {}), None),
    "harmless change": (BASE | overlays(patch("HelmRelease", op="add", path="/spec/interval", value="1m"), {}), PINNED),
    "value in an invalid overlay": (BASE | {"prod/kustomization.yaml": "resources: [../app]\npatches: ["}, None),
    "images do not reach a HelmRelease": (BASE | {"flux/a.yaml": flux(TAG)}, PINNED),
    "kustomization": ({"app/kustomization.yaml": INFLATE | TAG}, LATEST),
    "production overlay": (INFLATED | overlays(TAG, {}), LATEST),
    "staging overlay": (INFLATED | overlays({}, TAG), PINNED),
    "invalid overlay": (INFLATED | {"prod/kustomization.yaml": "resources: [../app]\nimages: ["}, None),
    "unknown transformer": (INFLATED | overlays({"transformers": ["missing.yaml"]}, {}), None),
    "images of Argo CD": (INFLATED | {"argo/a.yaml": argo(path="app", kustomize={"images": [LATEST]})}, LATEST),
    "images of Flux": (INFLATED | {"flux/a.yaml": flux(TAG)}, LATEST),
    "plugin of Argo CD": ({"a.yaml": argo(path="charts/shop", plugin={})}, None),
    "helmfile": ({"helmfile.yaml": {"releases": [HELMFILE | {"postRenderer": "./x"}]}}, None),
    "defaults of helmfile": ({"helmfile.yaml": {"helmDefaults": {"postRenderer": "x"}, "releases": [HELMFILE]}}, None),
    "arguments of helmfile": (
        {"helmfile.yaml": {"helmDefaults": {"args": ["--post-renderer=x"]}, "releases": [HELMFILE]}},
        None,
    ),
    "Terraform": (
        {
            "a.tf": 'resource "helm_release" "a" {\nchart = "./charts/shop"\npostrender {\nbinary_path = "x"\n}\n}\n',
            "charts/shop/templates/deployment.yaml": TEMPLATE.replace("{{ .Values.reference }}", LATEST),
        },
        None,
    ),
    "option": ({"deploy.sh": "helm upgrade shop charts/shop --post-renderer ./x"}, None),
    "pipe": ({"deploy.sh": "helm template charts/shop | sed s/@.*// | kubectl apply -f -"}, None),
    "file": ({"deploy.sh": "helm template shop charts/shop > app/all.yaml\nkubectl apply -k app"}, None),
    "unchanged pipe": ({"deploy.sh": "helm template shop charts/shop | kubectl apply -f -"}, PINNED),
    "check": ({"deploy.sh": "helm template shop charts/shop | yq . | kubeconform"}, PINNED),
}


def collect(folder, files):
    real.needs_helm()
    write(folder, {name: data if isinstance(data, str) else yaml.dump(data) for name, data in (CHART | files).items()})
    return auditing.consistent_evidence(folder)


@pytest.mark.parametrize("title", CASES)
def test_the_final_image(title, tmp_path):
    files, image = CASES[title]
    charts = collect(tmp_path, files).chart.values()
    assert {chart.containers[0].image if chart.containers else None for chart in charts} == {image}


def configure(**entry):
    charts = [{"path": "charts/shop", **entry}]
    return {"auditor.yaml": {"organization": "my-org", "sources": {"helm": {"charts": charts}}}}


PLUGIN = CASES["plugin of Argo CD"][0]
APPLICATION = {"a.yaml": argo(path="charts/shop", helm={"valuesObject": {"reference": LATEST}})}


@pytest.mark.parametrize(
    ("files", "images"),
    [
        (configure() | {"a.yaml": release(TAG)}, [LATEST]),
        (configure(path="charts/*", changed_by=[]) | {"a.yaml": release(TAG)}, [LATEST]),
        (configure() | {"a.yaml": release(TAG, name="shop-staging")}, [PINNED]),
        (configure() | BASE | overlays(VALUE, {}), [LATEST]),
        (configure(production=False) | {"a.yaml": release(TAG)}, []),
        (configure(release="shop") | {"a.yaml": release(), "b.yaml": release(TAG, name="b")}, [PINNED, LATEST]),
        (configure(changed_by=["app/a.yaml"]) | BASE | overlays(ADD, {}), [LATEST]),
        (configure() | INFLATED | overlays(TAG, {}), [LATEST]),
        (configure() | CASES["option"][0], [None]),
        (configure() | PLUGIN, [None]),
        (configure(changed_by=["renamed.yaml"]) | {"a.yaml": release(TAG)}, [LATEST]),
        (configure(changed_by=[]) | PLUGIN, [PINNED]),
        (PLUGIN | {"b.yaml": release()}, [None, PINNED]),
        (configure(production="if_deployed"), []),
        (configure(production="if_deployed") | APPLICATION, [LATEST]),
    ],
)
def test_a_deployment_that_is_added_later(files, images, tmp_path):
    charts = [chart for chart in collect(tmp_path, files).chart.values() if chart.production]
    assert [chart.containers[0].image if chart.containers else None for chart in charts] == images


REPLACE = patch("Deployment", op="replace", path=IMAGE, value=LATEST)
MERGE = manifest("apps/v1", "Deployment", {"template": {"spec": {"containers": [{"name": "a", "image": LATEST}]}}})


@pytest.mark.parametrize(
    ("renderers", "has_tag"),
    [
        ([REPLACE], True),
        ([{"patches": [{"patch": MERGE}]}], True),
        ([{"patchesStrategicMerge": [yaml.safe_load(MERGE)]}], True),
        ([patch("Deployment", op="add", path="/spec/template/spec/containers/-", value={"image": LATEST})], True),
        ([PIN, REPLACE], True),
        ([REPLACE | PIN], False),
        ([REPLACE, patch("Deployment", op="replace", path=IMAGE, value=PINNED)], False),
        ([patch("Deployment", op="test", path=IMAGE, value=LATEST)], False),
    ],
)
def test_a_patch_of_a_chart_in_another_repository(renderers, has_tag, tmp_path):
    write(tmp_path, {"prod/a.yaml": release(*renderers)})
    assert ("latest" in repr([*auditing.consistent_evidence(tmp_path).fetched.values()])) == has_tag


def test_the_finding_shows_the_post_renderer(tmp_path):
    report = auditing.judge(collect(tmp_path, {"a.yaml": release(TAG)}))
    (result,) = [result for result in report.results if result.control == "digests.chart_renders_digest"]
    assert result.status == "fail"
    assert "/newTag" in repr(result)
    assert "replaces the image of the chart" in repr(result)


def test_a_post_renderer_may_pin_the_image_instead_of_a_value(tmp_path):
    files = {
        "charts/shop/values.yaml": {"image": {"digest": ""}},
        "charts/shop/templates/deployment.yaml": TEMPLATE.replace(
            "{{ .Values.reference", NAME + "{{ with .Values.image.digest }}@{{ . }}{{ end"
        ),
        "a.yaml": release(PIN),
    }
    assert "digests.chart_renders_digest" in auditing.controls_with(auditing.judge(collect(tmp_path, files)), "pass")


def test_the_image_in_a_remote_chart(tmp_path):
    write(tmp_path, {"prod/a.yaml": release(TAG).replace("./charts/shop", "shop")})
    assert "/newTag" in repr([*auditing.consistent_evidence(tmp_path).fetched.values()])


@pytest.mark.parametrize(("option", "status"), [("", "pass"), ("--post-renderer ./x", "unknown")])
def test_the_post_renderer_of_a_job(option, status, tmp_path):
    steps = [
        {"id": "build", "uses": "docker/build-push-action@v6", "with": {"push": True, "tags": LATEST}},
        {
            "run": "helm upgrade shop oci://ghcr.io/my-org/chart --set image.digest=${{ steps.build.outputs.digest }} "
            + option
        },
    ]
    job = {"runs-on": "ubuntu-latest", "environment": "production", "steps": steps}
    write(tmp_path, {".github/workflows/a.yaml": yaml.dump({"on": "push", "jobs": {"deploy": job}})})
    assert "digests.deploy_by_digest" in auditing.controls_with(auditing.audit(tmp_path), status)


def test_a_configured_chart_in_another_checkout(tmp_path):
    collect(tmp_path / "shop", {"a.yaml": release(TAG), ".git/HEAD": "ref: refs/heads/main\n"})
    (chart,) = collect(tmp_path / "audit", configure(path="../shop/charts/shop")).chart.values()
    assert chart.containers is None  # manifests outside the audited folder are not evaluated


def copy_image(image, **options):
    target = {"select": {"kind": "Deployment"}, "fieldPaths": ["spec.template.spec.containers.0.image"]}
    return {
        "configMapGenerator": [{"name": "a", "literals": [f"image={image}"]}],
        "replacements": [
            {"source": {"kind": "ConfigMap", "fieldPath": "data.image"}, "targets": [target | {"options": options}]}
        ],
    }


def application(**helm):
    return {"a.yaml": argo(path="charts/shop", helm=helm)}


UNPINNED = {"charts/shop/values.yaml": {"reference": LATEST}, "charts/shop/pin.yaml": {"reference": PINNED}}
COPY = {"release": "shop", "set": {"reference": PINNED}}


@pytest.mark.parametrize(
    ("files", "images"),
    [
        (configure(**COPY) | APPLICATION, [LATEST]),
        (configure(**COPY) | {"a.yaml": release(reference=LATEST)}, [LATEST]),
        (configure(**COPY) | {"a.yaml": release(reference=PINNED)}, [PINNED]),
        (configure(**COPY) | {"a.yaml": release(reference="${IMAGE}")}, [PINNED]),
        (configure(**COPY) | {"a.yaml": release(reference=PINNED), "b.yaml": release(name="b")}, [PINNED, LATEST]),
        (configure(**COPY) | application(), [LATEST]),
        (configure(**COPY, values_assumed=False) | application(), [PINNED]),
        (configure(**COPY, production=False) | APPLICATION, []),
        (configure(release="shop", set={"host": "a"}) | application(valueFiles=["pin.yaml"]), [PINNED]),
        (configure(path="charts/*", values=["pin.yaml"]) | application(valueFiles=["pin.yaml"]), [PINNED]),
        (configure(values=["pin.yaml"]) | application(), [LATEST]),
        (configure(values=["pin.yaml"], values_assumed=False) | application(), [PINNED]),
    ],
)
def test_values_that_change_later(files, images, tmp_path):
    charts = [chart for chart in collect(tmp_path, UNPINNED | files).chart.values() if chart.production]
    assert [chart.containers[0].image for chart in charts] == images


def test_two_configured_releases_that_now_have_the_same_values(tmp_path):
    """Both entries are updated, so the tag that `init` copied causes no finding."""
    files = UNPINNED | {"a.yaml": release(reference=PINNED), "b.yaml": release(name="b", reference=PINNED)}
    entries = [
        {"path": "charts/shop", "release": name, "namespace": "prod", "set": {"reference": image}}
        for name, image in (("shop", PINNED), ("b", LATEST))
    ]
    configuration = configure()
    configuration["auditor.yaml"]["sources"]["helm"]["charts"] = entries
    assert {chart.containers[0].image for chart in collect(tmp_path, files | configuration).chart.values()} == {PINNED}


@pytest.mark.parametrize(
    ("changes", "files", "has_tag"),
    [
        (REPLACE, {}, True),
        (copy_image(LATEST), {}, True),
        (copy_image("latest", delimiter=":", index=1), {}, True),
        (REPLACE | copy_image(PINNED), {}, False),
        (copy_image(LATEST), overlays(PIN, {}), False),
        ({"patches": [{"path": "b.yaml"}]}, {"app/b.yaml": MERGE}, True),
        (REPLACE | PIN, {}, False),
        (PIN, overlays(REPLACE, {}), True),
        ({}, overlays({}, REPLACE), False),
        (REPLACE, overlays(patch("Deployment", op="replace", path=IMAGE, value=PINNED), {}), False),
        ({}, {"flux/a.yaml": flux(REPLACE)}, True),
    ],
)
def test_a_patch_of_a_remote_chart_of_kustomize(changes, files, has_tag, tmp_path):
    chart = {"name": "web", "repo": "https://charts.example.com", "version": "1.0.0"}
    files = {"app/kustomization.yaml": {"helmCharts": [chart], **changes}, **files}
    write(tmp_path, {name: data if isinstance(data, str) else yaml.dump(data) for name, data in files.items()})
    assert ("latest" in repr([*auditing.consistent_evidence(tmp_path).fetched.values()])) == has_tag


@pytest.mark.parametrize(("action", "is_known"), [("", True), ('{{ $_ := set .Values "reference" "a" }}', False)])
def test_a_secret_that_keeps_its_password(action, is_known, tmp_path):
    lookup = '{{ $old := lookup "v1" "Secret" "a" "b" }}\n'
    secret = 'kind: Secret\ndata:\n  a: {{ if $old }}{{ index $old.data "a" }}' + action + "{{ end }}\n"
    files = {
        "charts/shop/templates/deployment.yaml": lookup + TEMPLATE,
        "charts/shop/templates/s.yaml": lookup + secret,
    }
    (chart,) = collect(tmp_path, files).chart.values()
    assert (chart.containers is not None) == is_known


@pytest.mark.parametrize(
    ("configuration", "image", "status"),
    [
        ({}, {"tag": "v2"}, "fail"),
        ({}, {"tag": "v2", "digest": DIGEST}, "pass"),
        (configure(), {"tag": "v2"}, "fail"),
        ({"deploy.sh": "argocd app set shop \\\n -p image.digest=$D"}, {"tag": "v2"}, "pass"),
        ({"deploy.sh": "argocd app set shop-staging -p image.digest=$D"}, {"tag": "v2"}, "fail"),
        ({"deploy.sh": "# argocd app set shop -p image.digest=$D"}, {"tag": "v2"}, "fail"),
        (configure(digest_value="image.digest"), {"tag": "v2"}, "fail"),
        ({}, {}, "fail"),
        (configure(release="shop", set={"image.digest": DIGEST}), {"tag": "v2"}, "fail"),
        (configure(release="shop", set={"image.digest": DIGEST}), {}, "fail"),
        (configure(release="shop", set={"image.digest": DIGEST}), {"digest": DIGEST.replace("ab", "cd")}, "pass"),
    ],
)
def test_an_example_digest_does_not_hide_a_tag(configuration, image, status, tmp_path):
    reference = NAME + ":{{ .Values.image.tag }}{{ with .Values.image.digest }}@{{ . }}{{ end"
    files = {
        "charts/shop/values.yaml": {"image": {"tag": "v1", "digest": ""}},
        "charts/shop/templates/deployment.yaml": TEMPLATE.replace("{{ .Values.reference", reference),
    }
    report = auditing.judge(collect(tmp_path, files | configuration | application(valuesObject={"image": image})))
    assert [result.status for result in report.results if result.control == "digests.chart_renders_digest"] == [status]


def values_from(values=None, **reference):
    spec = {"chart": {"spec": {"chart": "./charts/shop"}}, "values": values or {}}
    spec["valuesFrom"] = [{"kind": "ConfigMap", "name": "more", **reference}]
    return {"a.yaml": manifest("helm.toolkit.fluxcd.io/v2", "HelmRelease", spec)}


def config_map(image, path="b.yaml"):
    data = {"values.yaml": f"reference: {image}", "image": image}
    return {path: {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "more"}, "data": data}}


EXTERNAL = application(valueFiles=["$other/a.yaml"])
GENERATOR = {"resources": ["a.yaml"], "configMapGenerator": [{"name": "more", "files": ["values.yaml=v.yaml"]}]}


@pytest.mark.parametrize(
    ("files", "image"),
    [
        (values_from() | config_map(LATEST), LATEST),
        (values_from() | config_map(LATEST) | configure(**COPY), LATEST),
        (values_from({"reference": PINNED}) | config_map(LATEST), PINNED),
        (values_from({"reference": PINNED}, valuesKey="image", targetPath="reference") | config_map(LATEST), LATEST),
        (values_from() | {"kustomization.yaml": GENERATOR, "v.yaml": {"reference": LATEST}}, LATEST),
        (values_from() | config_map(PINNED) | config_map(LATEST, "staging/b.yaml"), PINNED),
        (values_from() | config_map(PINNED) | config_map(LATEST, "prod/b.yaml"), None),
        (values_from(), None),
        (values_from(kind="Secret") | configure(**COPY), None),
        (values_from(kind="Secret") | configure(values_assumed=False), PINNED),
        (values_from(kind="Secret", targetPath="db.password"), PINNED),
        (EXTERNAL, None),
        (EXTERNAL | configure(**COPY), None),
        (EXTERNAL | configure(values=["$other/a.yaml"], values_assumed=False), PINNED),
        (EXTERNAL | configure(values=["other/a.yaml"]) | {"other/a.yaml": {"reference": LATEST}}, LATEST),
        (application() | configure(values=["$other/a.yaml"]), PINNED),
    ],
)
def test_values_outside_the_release(files, image, tmp_path):
    (chart,) = collect(tmp_path, files).chart.values()
    assert (chart.containers and chart.containers[0].image) == image
