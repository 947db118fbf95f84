"""Argo CD applies a repeated object from the last source of an Application."""

import pytest

from tests.collectors.kubernetes.manifests.reading import POD, read


def application(name: str, *sources: str) -> str:
    listed = ", ".join(f"{{repoURL: 'https://github.com/my-org/fleet', {source}}}" for source in sources)
    spec = f"{{destination: {{namespace: prod}}, sources: [{listed}]}}"
    return f"---\napiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata: {{name: {name}}}\nspec: {spec}\n"


A, B = "path: a", "path: b"


@pytest.mark.parametrize(
    ("applications", "second_name", "folders"),
    [
        (application("shop", A, B), "shop", ["b"]),
        (application("shop", B, A), "shop", ["a"]),
        (application("shop", A, B), "cart", ["a", "b"]),
        (application("shop", A) + application("cart", B), "shop", ["a", "b"]),
        (application("shop", A, B) + application("cart", A), "shop", ["a", "b"]),
        (application("shop", A, f"{B}, targetRevision: next"), "shop", ["a", "b"]),
    ],
)
def test_only_a_later_source_of_the_same_application_replaces_an_object(tmp_path, applications, second_name, folders):
    pods = {"a/pod.yaml": POD.replace("NAME", "shop"), "b/pod.yaml": POD.replace("NAME", second_name)}
    manifests = read(tmp_path, {"apps.yaml": applications} | pods)
    assert [obj.document.uri[0] for obj in manifests.objects if obj.namespace == "prod"] == folders
