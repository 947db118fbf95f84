"""What Argo CD and Flux make of a folder that they apply: which image runs, in which namespace, in which environment."""

from pathlib import Path

import pytest

from auditor.analysis.kubernetes.objects import Manifests
from auditor.collectors.kubernetes.manifests.reading import read_manifests
from auditor.evidence.context import CollectContext, RepositoryRoot
from auditor.model.configuration import Scope

POD = "apiVersion: v1\nkind: Pod\nmetadata: {name: web}\nspec: {containers: [{name: web, image: web:v1}]}\n"
FILES = {"apps/web/kustomization.yaml": "resources: [pod.yaml]\n", "apps/web/pod.yaml": POD}


def read(root: Path, files: dict[str, str], remote: str = "") -> Manifests:
    for name, text in (FILES | files).items():
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_text(text)
    place = RepositoryRoot("my-org/fleet", root, root, remote=remote)
    return read_manifests(
        ["."], CollectContext(root, "2026-11-24T14:30:00Z", Scope(organization="my-org"), places=[place])
    )


def running(found: Manifests) -> set[str]:
    """NAMESPACE IMAGE of each Pod; `?` for one of which the image is not known."""
    images = [
        (obj.namespace, obj.node.get("spec", "containers", 0, "image")) for obj in found.objects if obj.kind == "Pod"
    ]
    unread = {"?" for manifest_gap in found.unread if manifest_gap.hides == {"workload.containers"}}
    return {f"{namespace} {image.text}".strip() for namespace, image in images if image is not None} | unread


def application(source: str, destination: str = "{namespace: prod}", name: str = "web", more: str = "") -> str:
    spec = f"{{source: {{repoURL: 'https://github.com/my-org/fleet.git', {source}}}, destination: {destination}}}"
    return f"apiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata: {{name: {name}}}\nspec: {spec}\n{more}"


def applications(generators: str, source: str, name: str = "web", namespace: str = "prod") -> str:
    spec = f"{{source: {{{source}}}, destination: {{namespace: '{namespace}'}}}}"
    template = f"{{metadata: {{name: '{name}'}}, spec: {spec}}}"
    return f"""apiVersion: argoproj.io/v1alpha1
kind: ApplicationSet
metadata: {{name: all}}
spec: {{generators: {generators}, template: {template}}}
"""


def flux(spec: str, name: str = "web") -> str:
    return (
        f"apiVersion: kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization\nmetadata: {{name: {name}}}\nspec: {spec}\n"
    )


@pytest.mark.parametrize(
    ("images", "expected"),
    [
        ("web:v2", "web:v2"),
        ("web@sha256:1", "web@sha256:1"),
        ("web=ghcr.io/my-org/web", "ghcr.io/my-org/web:v1"),
        ("web=ghcr.io/my-org/web:v2", "ghcr.io/my-org/web:v2"),
        ("web=*:v2", "web:v2"),
        ("other:v2", "web:v1"),
    ],
)
def test_argo_cd_sets_images(tmp_path, images, expected):
    """As `kustomize edit set image` takes them."""
    text = application(f"path: apps/web, kustomize: {{images: ['{images}']}}")
    assert running(read(tmp_path, {"app.yaml": text})) == {f"prod {expected}"}


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        (application("path: apps/web"), {"prod web:v1"}),
        (application("path: /apps/web/"), {"prod web:v1"}),
        (application("path: apps/none"), {"web:v1"}),
        (application("path: ../apps/web"), {"web:v1"}),
        (application("path: 'apps/{{web'"), {"web:v1"}),
        (application("path: apps/web, kustomize: {namespace: shop}"), {"shop web:v1"}),
        (application("path: apps/web, kustomize: {patches: [{target: {kind: Pod}, path: none.yaml}]}"), {"?"}),
        (flux("{path: ./apps/web}"), {"web:v1"}),
        (flux("{path: ./apps/web, targetNamespace: prod, images: [{name: web, newTag: v3}]}"), {"prod web:v3"}),
        (flux("{path: ./apps, targetNamespace: prod}"), {"prod web:v1"}),
        (flux("{path: ./apps/web, components: [../../pin]}"), {"web@sha256:2"}),
        (flux("{path: ./apps/web, targetNamespace: prod, sourceRef: {kind: OCIRepository, name: x}}"), {"web:v1"}),
        (applications("[]", "path: 'apps/{{name}}'", "{{name}}", "{{name}}-prod"), {"web-prod web:v1"}),
        (applications("[]", "path: 'apps/{{ .name }}'", "x", "{{.name}}"), {"web web:v1"}),
        (applications("[]", "path: '{{path}}'"), {"web:v1"}),
        (
            applications("[{git: {directories: [{path: apps/*}]}}]", "path: '{{path}}'", "x", "{{path.basename}}"),
            {"web web:v1"},
        ),
        (applications("[{git: {directories: [{path: apps/*}]}}]", "path: '{{.path.path}}'"), {"prod web:v1"}),
    ],
)
def test_what_is_applied(tmp_path, text, expected):
    """A folder that is named, or meant by an expression, gets what is written beside its path."""
    pin = {"pin/kustomization.yaml": "kind: Component\nimages: [{name: web, digest: 'sha256:2'}]\n"}
    found = read(tmp_path, {"app.yaml": text, **pin})
    assert running(found) == expected if expected != {"?"} else found.unread


def test_a_kustomization_is_applied_itself_and_as_the_base_of_another(tmp_path):
    """Each time with the images and the namespace that are set there."""
    texts = [
        application("path: apps/web, kustomize: {images: ['web:v2']}", "{namespace: one}"),
        application("path: two, kustomize: {images: ['web:v3']}", "{namespace: two}", "two"),
    ]
    found = read(tmp_path, {"app.yaml": "---\n".join(texts), "two/kustomization.yaml": "resources: [../apps/web]\n"})
    assert running(found) == {"one web:v2", "two web:v3"}


@pytest.mark.parametrize(
    ("remote", "expected"),
    [("github.com/my-org/fleet", "prod"), ("github.com/a-fork/fleet", "prod"), ("github.com/my-org/web", "")],
)
def test_another_repository_may_have_a_folder_of_that_name(tmp_path, remote, expected):
    """Only this one's, or that of what it is a fork of, is meant."""
    assert running(read(tmp_path, {"app.yaml": application("path: apps/web")}, remote)) == {
        f"{expected} web:v1".strip()
    }


@pytest.mark.parametrize(
    ("files", "expected"),
    [
        ({"web": "kustomize: {images: ['web:v5']}"}, {"prod web:v5"}),
        ({"other": "kustomize: {images: ['web:v5']}"}, {"prod web:v2"}),
        ({"": "kustomize: {images: ['web:v4']}", "web": "kustomize: {images: ['web:v5']}"}, {"prod web:v5"}),
        ({"": "kustomize: {images: null}"}, {"prod web:v1"}),
        ({"": "kustomize: [\n"}, {"?"}),
    ],
)
def test_files_beside_a_kustomization_say_instead_which_images_run(tmp_path, files, expected):
    """First that of all Applications, then that of this one; one that cannot be read may set any."""
    texts = {f"apps/web/.argocd-source{'-' if name else ''}{name}.yaml": text for name, text in files.items()}
    text = application("path: apps/web, kustomize: {images: ['web:v2']}")
    assert running(read(tmp_path, {"app.yaml": text, **texts})) == expected


@pytest.mark.parametrize(
    ("files", "expected"),
    [
        ({"app.yaml": application("path: apps/web", "{namespace: shop}", "web-staging")}, []),
        ({"app.yaml": application("path: apps/web", "{namespace: shop, name: dev-tools}", "web")}, ["web"]),
        ({"app.yaml": application("path: apps/web", "{namespace: shop, name: eu-dev}", "web")}, []),
        ({"app.yaml": application("path: apps/web, targetRevision: staging", "{namespace: shop}")}, []),
        # Without Git, `develop` may be the default branch.
        ({"app.yaml": application("path: apps/web, targetRevision: develop", "{namespace: shop}")}, ["web"]),
        ({"clusters/staging/app.yaml": flux("{path: ./apps/web}")}, []),
        (
            {"clusters/staging/app.yaml": flux("{path: ./apps}"), "clusters/live/app.yaml": flux("{path: ./apps}")},
            ["web"],
        ),
        ({"clusters/staging/all.yaml": flux("{path: ./more}"), "more/app.yaml": flux("{path: ./apps/web}")}, []),
        ({"app.yaml": application("path: apps/web", "{namespace: integration}", "demo")}, ["web"]),
        ({"clusters/demo/app.yaml": flux("{path: ./apps/web}")}, []),
        ({"demo/app.yaml": flux("{path: ./apps/web}")}, ["web"]),
        ({"demo/app.yaml": flux("{path: ./apps/web}"), "live/x.txt": ""}, []),
        ({"clusters/eu/all.yaml": flux("{path: ./more}"), "more/app.yaml": flux("{path: ./more}")}, ["web"]),
    ],
)
def test_what_another_environment_gets_is_set_apart(tmp_path, files, expected):
    """By the names of what has it applied, or of the folders from which that comes."""
    files = {"job.yaml": POD.replace("name: web}", "name: job}").replace("Pod", "Job"), **files}
    assert [obj.name for obj in read(tmp_path, files).objects if obj.kind == "Pod"] == expected


def test_where_nothing_else_lies_names_tell_no_environments_apart(tmp_path):
    """A repository of a single cluster may call it anything."""
    found = read_manifests(["dev"], CollectContext(tmp_path, "2026-11-24T14:30:00Z", Scope(organization="my-org")))
    assert not found.objects
    (tmp_path / "dev").mkdir()
    (tmp_path / "dev/pod.yaml").write_text(POD)
    found = read_manifests(["dev"], CollectContext(tmp_path, "2026-11-24T14:30:00Z", Scope(organization="my-org")))
    assert [obj.name for obj in found.objects] == ["web"]


@pytest.mark.parametrize(
    ("images", "expected"),
    [
        (["web@sha256:1", "web:v2"], "web:v2"),
        (["web:v2", "web@sha256:1"], "web:v2"),
        (["web@sha256:1"] * 2, "web@sha256:1"),
    ],
)
def test_of_several_clusters_that_with_a_tag_counts(tmp_path, images, expected):
    """Each gets the same object, with an image of its own."""
    texts = [
        application(f"path: apps/web, kustomize: {{images: ['{image}']}}", name=f"web-{number}")
        for number, image in enumerate(images)
    ]
    assert running(read(tmp_path, {"app.yaml": "---\n".join(texts)})) == {f"prod {expected}"}


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        (application("path: two, kustomize: {images: ['web=zot.io/web@sha256:1']}"), "prod zot.io/web:v9"),
        (application("path: two, kustomize: {images: ['web=a.io/web@sha256:1']}"), "prod a.io/web@sha256:1"),
        (flux("{path: ./two, images: [{name: web, newName: zot.io/web, digest: 'sha256:1'}]}"), "zot.io/web@sha256:1"),
    ],
)
def test_an_entry_changes_what_those_before_it_made(tmp_path, text, expected):
    """`kustomize edit set image` sorts the entries by name, Flux leaves them in their order."""
    images = "images: [{name: zot.io/web, newTag: v9}, {name: web, newTag: v3}]"
    found = read(tmp_path, {"app.yaml": text, "two/kustomization.yaml": f"resources: [../apps/web]\n{images}\n"})
    assert running(found) == {expected}
