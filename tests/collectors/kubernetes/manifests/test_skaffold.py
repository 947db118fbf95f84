"""skaffold replaces the images that it builds in the manifests that it deploys; generators of Secrets change nothing."""

import pytest

from tests.collectors.kubernetes.manifests.reading import read

POD = "apiVersion: v1\nkind: Pod\nmetadata: {name: shop}\nspec: {containers: [{name: a, image: 'IMAGE'}]}\n"
SKAFFOLD = "apiVersion: skaffold/v4beta11\nkind: Config\nbuild: {artifacts: [{image: acme/shop}]}\n"
BUILT = "acme/shop@${SKAFFOLD_DIGEST}"


@pytest.mark.parametrize(
    ("image", "manifests", "expected"),
    [
        ("acme/shop", "{rawYaml: [k8s/*.yaml]}", BUILT),
        ("acme/shop:v1", "{rawYaml: [./k8s/*]}", BUILT),
        ("acme/shop", "{}", BUILT),
        ("acme/shop", "{rawYaml: [other/*.yaml]}", "acme/shop"),
        ("acme/other", "{rawYaml: [k8s/*.yaml]}", "acme/other"),
        ("acme/shop@sha256:1", "{rawYaml: [k8s/*.yaml]}", "acme/shop@sha256:1"),
    ],
)
def test_skaffold_sets_the_digest_of_images_that_it_builds(tmp_path, image, manifests, expected):
    files = {"skaffold.yaml": f"{SKAFFOLD}manifests: {manifests}\n", "k8s/pod.yaml": POD.replace("IMAGE", image)}
    objects = [obj for obj in read(tmp_path, files).objects if obj.name == "shop"]
    assert [obj.node.get("spec", "containers", 0, "image").text for obj in objects] == [expected]


@pytest.mark.parametrize("name", ["acme.io/shop", "${REGISTRY}/shop", "{{.REGISTRY}}/shop", "acme/shop("])
def test_the_name_of_an_artifact_is_no_pattern(tmp_path, name):
    pod = POD.replace("'IMAGE'", f"'{name}'}}, {{name: b, image: acme-io/shop")
    files = {"skaffold.yaml": SKAFFOLD.replace("acme/shop", f"'{name}'"), "k8s/pod.yaml": pod}
    [containers] = [obj.node.get("spec", "containers") for obj in read(tmp_path, files).objects if obj.name == "shop"]
    assert [each.text_at("image") for each in containers.children()] == [name + "@${SKAFFOLD_DIGEST}", "acme-io/shop"]


KSOPS = "apiVersion: viaduct.ai/v1\nkind: ksops\nmetadata: {name: a}\nfiles: [s.yaml]\n"


@pytest.mark.parametrize(
    ("fields", "file", "known"),
    [
        ("generators: [a.yaml]", KSOPS, True),
        ("generators: [a.yaml]", KSOPS.replace("ksops", "SopsSecretGenerator"), True),
        ("generators: [a.yaml]", KSOPS.replace("ksops", "Renderer"), False),
        ("generators: [inner]", KSOPS, True),
        ("transformers: [a.yaml]", KSOPS.replace("ksops", "LabelTransformer"), True),
        ("transformers: [a.yaml]", KSOPS.replace("ksops", "Renderer"), False),
    ],
)
def test_generators_of_secrets_hide_nothing(tmp_path, fields, file, known):
    files = {
        "web/kustomization.yaml": f"resources: [pod.yaml]\n{fields}\n",
        "web/a.yaml": file,
        "web/inner/kustomization.yaml": "resources: [../a.yaml]\n",
    }
    assert (not read(tmp_path, files).unread) is known
