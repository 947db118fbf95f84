"""What Flux replaces in the objects that it applies, and which results are unknown if a variable is."""

import pytest

from auditor.collectors.kubernetes.manifests.delivery.substitution import Variables
from auditor.collectors.kubernetes.manifests.undecided_values import undecided_value
from tests.collectors.kubernetes.build import objects_of
from tests.collectors.kubernetes.manifests.reading import read

OBJECT = "apiVersion: v1\nkind: ConfigMap\nmetadata: {{name: a{more}}}\ndata: {{a: '{text}'}}\n"
VALUES = {"tag": "V2", "empty": "", "secret": None}


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("web:${tag}", "web:V2"),
        ("${tag:=v1}", "V2"),
        ("${other:=v1}", "v1"),
        ("${empty:-v1}", "v1"),
        ("${other=v1}", "v1"),
        ("${other:=${tag}}", "V2"),
        ("${tag,,}", "v2"),
        ("a${other}b", "ab"),
        ("${secret}", "${secret}"),
        ("${secret:=v1}", "${secret:=v1}"),
        ("$${tag}", "${tag}"),
        ("$tag", "$tag"),
        ("${tag:0:1}", "${tag:0:1}"),  # not supported here
    ],
)
def test_flux_replaces_variables(text, expected):
    replaced = Variables(VALUES).replace_in(objects_of(OBJECT.format(text=text, more=""))[0])
    assert replaced.node.get("data", "a").text == expected


def test_an_object_can_be_excluded():
    for part in ("labels", "annotations"):
        more = f", {part}: {{kustomize.toolkit.fluxcd.io/substitute: disabled}}"
        assert not Variables(VALUES).affect(objects_of(OBJECT.format(text="${tag}", more=more))[0])


def test_an_undefined_variable_is_unknown_if_a_source_is():
    replaced = Variables({}, complete=False).replace_in(objects_of(OBJECT.format(text="${tag:=v1}", more=""))[0])
    assert replaced.node.get("data", "a").text == "${tag:=v1}"


POD = "apiVersion: v1\nkind: Pod\nmetadata: {name: web}\nspec: {containers: [{name: a, image: 'a:${tag:=v0}'}]}\n"
SETTINGS = "apiVersion: v1\nkind: KIND\nmetadata: {name: settings}\nDATA: {tag: TEXT}\n"


def settings(text: str, kind: str = "ConfigMap") -> str:
    data = "data" if kind == "ConfigMap" else "stringData"
    return SETTINGS.replace("KIND", kind).replace("DATA", data).replace("TEXT", text)


@pytest.mark.parametrize(
    ("post_build", "files", "expected"),
    [
        ("{substitute: {tag: v1}}", {}, "a:v1"),
        ("{substituteFrom: [{kind: ConfigMap, name: settings}]}", {"clusters/prod/s.yaml": settings("v1")}, "a:v1"),
        (
            "{substituteFrom: [{kind: ConfigMap, name: settings}]}",
            {"clusters/prod/s.yaml": settings("v1"), "clusters/staging/s.yaml": settings("v2")},
            "a:v1",
        ),
        (
            "{substitute: {tag: v3}, substituteFrom: [{kind: ConfigMap, name: settings}]}",
            {"clusters/prod/s.yaml": settings("v1")},
            "a:v3",
        ),
        (
            "{substituteFrom: [{kind: Secret, name: settings}]}",
            {"clusters/prod/s.yaml": settings("v1", "Secret")},
            "a:${tag:=v0}",
        ),
        ("{substituteFrom: [{kind: ConfigMap, name: settings}]}", {}, "a:${tag:=v0}"),
        ("{}", {}, "a:${tag:=v0}"),
    ],
)
def test_variables_come_from_the_kustomization_and_its_sources(tmp_path, post_build, files, expected):
    flux = f"""apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata: {{name: web}}
spec: {{path: ./web, postBuild: {post_build}}}
"""
    manifests = read(tmp_path, {"web/pod.yaml": POD, "clusters/prod/web.yaml": flux, **files})
    images = [obj.node.get("spec", "containers", 0, "image") for obj in manifests.objects if obj.name == "web"]
    assert [image.text for image in images if image is not None] == [expected]


GENERATOR = "configMapGenerator: [{{name: settings, {}}}]\ngeneratorOptions: {{disableNameSuffixHash: true}}\n"


@pytest.mark.parametrize(
    ("generator", "expected"),
    [
        ("literals: [tag=v1]", "a:v1"),
        ("literals: ['tag=\"v1\"']", "a:v1"),
        ("envs: [vars.env]", "a:v2"),
        ("env: vars.env", "a:v2"),
        ("files: [tag]", "a:v3"),
        ("files: [tag=version]", "a:v4"),
        ("literals: [other=v1]", "a:v0"),
        ("envs: [missing.env]", "a:${tag:=v0}"),
        ("behavior: merge, literals: [tag=v1]", "a:${tag:=v0}"),
    ],
)
def test_variables_of_a_generator(tmp_path, generator, expected):
    """A kustomization can generate the ConfigMap. Without all of its values, the variable is unknown."""
    values = {"vars.env": "# versions\ntag=v2\n", "tag": "v3", "version": "v4"}
    files = {f"clusters/prod/{name}": text for name, text in values.items()}
    flux = FLUX % ("web", "./web", "postBuild: {substituteFrom: [{kind: ConfigMap, name: settings}]}")
    files |= {"web/pod.yaml": POD, "clusters/prod/flux.yaml": flux}
    kustomization = "resources: [flux.yaml]\n" + GENERATOR.format(generator)
    manifests = read(tmp_path, {**files, "clusters/prod/kustomization.yaml": kustomization})
    assert images_of(manifests) == [expected]


FLUX = """apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata: {name: %s, namespace: flux-system}
spec: {path: %s, sourceRef: {kind: GitRepository, name: a}, %s}
"""
PATCH = (
    "patches: [{target: {kind: Kustomization%s}, patch: "
    '"apiVersion: kustomize.toolkit.fluxcd.io/v1\\nkind: Kustomization\\nmetadata: {name: all}\\nspec: {postBuild: {%s}}"}]'
)


def images_of(manifests):
    """Return the images of the Pod `web`."""
    images = [obj.node.get("spec", "containers", 0, "image") for obj in manifests.objects if obj.name == "web"]
    return [image.text for image in images if image is not None]


@pytest.mark.parametrize(
    ("patches", "own", "expected"),
    [
        (PATCH % ("", "substitute: {tag: v1}"), "prune: true", "a:v1"),
        (PATCH % (", group: kustomize.toolkit.fluxcd.io", "substitute: {tag: v1}"), "prune: true", "a:v1"),
        (PATCH % ("", "substituteFrom: [{kind: ConfigMap, name: settings}]"), "prune: true", "a:v2"),
        (PATCH % ("", "substitute: {other: v1}"), "postBuild: {substitute: {tag: v4}}", "a:v4"),
        (PATCH % (", name: other", "substitute: {tag: v1}"), "prune: true", "a:${tag:=v0}"),
        ("patches: [{target: {kind: Kustomization}, patch: '{'}]", "postBuild: {substitute: {a: b}}", "a:${tag:=v0}"),
        ("postBuild: {substitute: {version: v5}}", "postBuild: {substitute: {tag: '${version}'}}", "a:v5"),
    ],
)
def test_a_parent_patches_variables_into_kustomizations(tmp_path, patches, own, expected):
    """Many clusters add the same variables to all Kustomizations by a patch."""
    files = {
        "clusters/prod/cluster.yaml": FLUX % ("cluster", "./apps", patches),
        "clusters/prod/settings.yaml": settings("v2"),
        "apps/web.yaml": FLUX % ("app", "./web", own),
        "web/pod.yaml": POD,
    }
    assert images_of(read(tmp_path, files)) == [expected]


ROLLOUT = "apiVersion: argoproj.io/v1alpha1\nkind: Rollout\nmetadata: {name: a}\nspec: {SPEC}\n"
POLICY = "apiVersion: kyverno.io/v1\nkind: ClusterPolicy\nmetadata: {name: a}\nspec: {SPEC}\n"


@pytest.mark.parametrize(
    ("text", "spec", "undecided"),
    [
        (ROLLOUT, "replicas: '${n}'", True),
        (ROLLOUT, "template: {spec: {containers: [{image: 'a:${tag}'}]}}", False),
        (POLICY, "rules: [{verifyImages: [{failureAction: '${action}'}]}]", True),
        (POLICY, "rules: [{validate: {message: 'see ${url}'}}]", False),
        (POLICY, "rules: [{validate: {pattern: '{{ element }}'}}]", False),
        (ROLLOUT.replace("Rollout", "Workflow"), "replicas: '${n}'", False),
    ],
)
def test_only_values_that_decide_a_result_matter(text, spec, undecided):
    assert (undecided_value(objects_of(text.replace("SPEC", spec))[0]) is not None) is undecided
