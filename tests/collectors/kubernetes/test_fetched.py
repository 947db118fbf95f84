"""What a cluster gets from elsewhere, and where another version of it comes by itself."""

import pytest

from tests import auditing
from tests.collectors.kubernetes.flux_sources import DIGEST, flux, source, workload

AUDITOR = "scope: {production: {namespaces: [prod]}}\nsources: {kubernetes: {manifests: [cluster/]}}\n"
REMOTE = '[remote "origin"]\n\turl = https://github.com/my-org/fleet.git\n'


def argo(spec: str, kind: str = "Application") -> str:
    return (
        f"apiVersion: argoproj.io/v1alpha1\nkind: {kind}\nmetadata: {{name: a, namespace: argocd}}\n"
        f"spec: {{source: {{{spec}}}, destination: {{namespace: apps}}}}\n"
    )


def updater(method: str) -> str:
    """An object of Argo CD Image Updater 1.0."""
    return (
        "apiVersion: argocd-image-updater.argoproj.io/v1alpha1\nkind: ImageUpdater\nmetadata: {name: a, namespace: argocd}\n"
        "spec:\n  applicationRefs: [{namePattern: shop, images: [{alias: shop, imageName: 'ghcr.io/my-org/shop:~1.4'}]}]\n"
        f"  writeBackConfig: {{method: {method}}}\n"
    )


def kustomization(entry: str) -> str:
    return f"resources: ['{entry}']\n"


OTHERS, OWN = "https://github.com/metallb/metallb", "https://github.com/my-org/shop"


def statuses(tmp_path, files, git=REMOTE):
    (tmp_path / ".git").mkdir()
    (tmp_path / ".git/HEAD").write_text("ref: refs/heads/main\n")
    (tmp_path / ".git/config").write_text(git)
    (tmp_path / "auditor.yaml").write_text(AUDITOR)
    for name, text in files.items():
        path = tmp_path / "cluster" / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
    report = auditing.audit(tmp_path)
    return {
        row.subject.partition("/")[2]: row.status for row in report.results if row.control == "digests.versions_fixed"
    }


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        (flux(", version: 3.5.1"), "pass"),
        (flux(", version: '3.5'"), "fail"),
        (flux(", version: ^3.5.1"), "fail"),
        (flux(""), "fail"),
        (flux(", version: '${VERSION}'"), "unknown"),
        (source("OCIRepository", "url: 'oci://r.io/a/b', ref: {tag: 1.2.3}"), "pass"),
        (source("OCIRepository", f"url: 'oci://r.io/a/b', ref: {{tag: latest, digest: '{DIGEST}'}}"), "pass"),
        (source("OCIRepository", "url: 'oci://r.io/a/b', ref: {semver: '>=1.0.0'}"), "fail"),
        (source("OCIRepository", "url: 'oci://r.io/a/b'"), "fail"),
        (source("GitRepository", f"url: '{OTHERS}', ref: {{tag: v0.14.8}}"), "pass"),
        (source("GitRepository", f"url: '{OTHERS}', ref: {{branch: main}}"), "fail"),
        (argo("repoURL: 'https://charts.example.com', chart: app, targetRevision: 4.11.3"), "pass"),
        (argo("repoURL: 'https://charts.example.com', chart: app, targetRevision: 4.x"), "fail"),
        (argo(f"repoURL: '{OTHERS}', path: config, targetRevision: HEAD"), "fail"),
        (argo(f"repoURL: '{OTHERS}', path: config, targetRevision: v0.14.8"), "pass"),
        (updater("argocd"), "fail"),
        (updater("git"), "not_applicable"),
        (workload("quay.io/a/b:1.2"), "pass"),
        (workload("quay.io/a/b:latest"), "fail"),
        (workload("quay.io/a/b"), "fail"),
        (workload(f"quay.io/a/b@{DIGEST}"), "pass"),
        (workload("quay.io/a/b:${VERSION}"), "unknown"),
    ],
)
def test_an_object_names_one_version_or_lets_the_next_one_come(tmp_path, text, expected):
    """Whatever product installs it."""
    assert set(statuses(tmp_path, {"a.yaml": text}).values()) == {expected}


@pytest.mark.parametrize(
    ("address", "expected"),
    [
        (f"{OTHERS}/config/native?ref=v0.14.8", "pass"),
        (f"{OTHERS}/config/native?ref=main", "fail"),
        (f"{OTHERS}/config/native", "fail"),
        (f"{OWN}/config?ref=main", "fail"),
        (f"{OWN}/config?ref=ad51acd4301639c1e35399f6a1b4a2a6a0a8a1b2", "pass"),
        ("https://raw.githubusercontent.com/metallb/metallb/main/a.yaml", "fail"),
        ("https://raw.githubusercontent.com/metallb/metallb/refs/heads/main/a.yaml", "fail"),
        ("https://raw.githubusercontent.com/metallb/metallb/v0.14.8/a.yaml", "pass"),
        (f"{OTHERS}/releases/download/v0.14.8/a.yaml", "pass"),
        (f"{OTHERS}/releases/latest/download/a.yaml", "fail"),
    ],
)
def test_a_kustomization_fetches_one_version_or_a_branch(tmp_path, address, expected):
    """Also of the same owner: production gets a commit, and the next one by a change here."""
    assert set(statuses(tmp_path, {"kustomization.yaml": kustomization(address)}).values()) == {expected}


@pytest.mark.parametrize(
    ("chart", "expected"),
    [
        ("repo: 'https://charts.example.com', version: 4.11.3", {"pass"}),
        ("repo: 'https://charts.example.com'", {"fail"}),
        ("repo: ../base", {"not_applicable"}),
    ],
)
def test_a_kustomization_renders_one_version_of_a_chart(tmp_path, chart, expected):
    """One that lies in the repository has the version that is there."""
    text = f"helmCharts: [{{name: app, {chart}}}]\n"
    assert set(statuses(tmp_path, {"kustomization.yaml": text}).values()) == expected


@pytest.mark.parametrize(
    "files",
    [
        {"a.yaml": source("GitRepository", f"url: '{OWN}', ref: {{branch: main}}")},
        {"a.yaml": argo(f"repoURL: '{OWN}', path: config, targetRevision: HEAD")},
        {"a.yaml": workload("quay.io/a/b:latest", "staging")},
        {"overlays/dev/a.yaml": workload("quay.io/a/b:latest")},
        {"overlays/dev/kustomization.yaml": kustomization(f"{OTHERS}/config?ref=main")},
        {"a.yaml": workload("web:latest")},
    ],
)
def test_what_moves_on_purpose_is_not_asked(tmp_path, files):
    """Repositories of the same owner are followed, stage and development may be ahead, and a bare name stands for an
    image that something else names."""
    assert set(statuses(tmp_path, files)) == {""}


@pytest.mark.parametrize(
    "files",
    [
        {"a.yaml": argo("repoURL: 'https://git.example.com/my-org/fleet', path: apps, targetRevision: HEAD")},
        {"a.yaml": flux(""), "kustomization.yaml": "resources: []\n"},
    ],
)
def test_a_mirror_and_an_unlisted_release_need_no_fixed_version(tmp_path, files):
    assert set(statuses(tmp_path, files).values()) == {"not_applicable"}


def test_a_branch_of_an_unknown_owner_is_unknown(tmp_path):
    """Where the remote of the repository is lost, its own repositories cannot be told from others'."""
    files = {"a.yaml": source("GitRepository", f"url: '{OTHERS}', ref: {{branch: main}}")}
    assert set(statuses(tmp_path, files, "[remote").values()) == {"unknown"}


def test_a_file_that_cannot_be_read_leaves_open_what_it_fetches(tmp_path):
    """It may name another version of what the others name."""
    found = statuses(tmp_path, {"a.yaml": workload("quay.io/a/b:1.2"), "b.yaml": "kind: [\n"})
    assert found == {"image/quay.io/a/b": "unknown", "": "unknown"}


@pytest.mark.parametrize(
    ("image", "expected"),
    [
        ("quay.io/a/b:1.2", "fail"),
        ("quay.io/a/c:1.2", "fail"),
        ("quay.io/a/c:1.3", "pass"),
        ("quay.io/d/b:1.2", "pass"),
    ],
)
def test_an_image_without_its_digest_is_seen_beside_its_kin(tmp_path, image, expected):
    """Another place has the digest of the same image, or of one of the same release."""
    files = {"a.yaml": workload(image), "b.yaml": workload(f"quay.io/a/b:1.2@{DIGEST}", "jobs")}
    assert statuses(tmp_path, files)[f"image/{image.partition(':')[0]}"] == expected


def test_a_login_in_an_address_is_not_copied(tmp_path):
    """Names of what is fetched stand in reports."""
    address = f"{OTHERS}/config?ref=main".replace("//", "//robot:s3cr3t-w0rd@")
    assert set(statuses(tmp_path, {"kustomization.yaml": kustomization(address)})) == {f"manifests/{OTHERS}/config"}


@pytest.mark.parametrize(
    "url", [OTHERS, "git@github.com:metallb/metallb.git", "ssh://git@github.com:22/metallb/metallb"]
)
@pytest.mark.parametrize(
    ("ref", "expected"),
    [
        ("branch: release-2", "fail"),
        ("branch: v1.2.3", "fail"),
        ("name: refs/heads/release-2, tag: v1.2.3", "fail"),
        ("name: refs/tags/release-2", "pass"),
        ("tag: release-2, branch: main", "pass"),
        ("commit: ad51acd, branch: main", "pass"),
    ],
)
def test_the_field_of_flux_decides_what_a_ref_is_for_each_address(tmp_path, url, ref, expected):
    files = {"a.yaml": source("GitRepository", f"url: '{url}', ref: {{{ref}}}")}
    assert statuses(tmp_path, files) == {"manifests/github.com/metallb/metallb": expected}


@pytest.mark.parametrize("form", ["application", "base", "file"])
@pytest.mark.parametrize(
    ("revision", "expected"), [("release-2", "unknown"), ("refs/tags/release-2", "pass"), ("refs/heads/v1.2.3", "fail")]
)
def test_a_digit_does_not_make_a_tag(tmp_path, form, revision, expected):
    files = {
        "application": {"a.yaml": argo(f"repoURL: '{OTHERS}', path: config, targetRevision: {revision}")},
        "base": {"kustomization.yaml": kustomization(f"{OTHERS}/config?ref={revision}")},
        "file": {"kustomization.yaml": kustomization(f"{OTHERS}/raw/{revision}/a.yaml")},
    }
    assert set(statuses(tmp_path, files[form]).values()) == {expected}
