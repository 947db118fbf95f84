"""A signature or an attestation counts only for the released digest, and in a format that the admission policy reads."""

import json
from pathlib import Path

import pytest

from tests import auditing
from tests.helpers.workflows import job, write, write_file
from tests.policies.proofs import (
    AMD,
    ARM,
    ATTEST,
    BUILD,
    CONTROLS,
    IMAGE,
    KEYS,
    ONLY_DIGESTS,
    OTHER_IMAGES,
    PINNED,
    PROVENANCE,
    PROVENANCE_BY_KEY,
    RELEASE,
    SBOM,
    SIGN,
    SIGN_WITH_KEY,
    TAG,
    audit_release,
    install,
    kyverno,
    sigstore,
)


@pytest.mark.parametrize("covers_index", [False, True])
@pytest.mark.parametrize(
    "command",
    [
        f"docker buildx imagetools create -t {TAG} {AMD} {ARM}",
        f"docker manifest create {TAG} --amend {AMD} --amend {ARM}\ndocker manifest push {TAG}",
        f"buildah manifest create all\nbuildah manifest add all docker://{AMD}\nbuildah manifest push all docker://{TAG}",
        f"crane index append -m {AMD} -m {ARM} -t {TAG}",
        f"regctl index create {TAG} --ref {AMD} --ref {ARM}",
        f"oras manifest index create {TAG} $GITHUB_SHA-amd64 $GITHUB_SHA-arm64",
        f"manifest-tool push from-args --platforms linux/amd64 --template {IMAGE}:$GITHUB_SHA-ARCH --target {TAG}",
    ],
    ids=lambda command: " ".join(command.split()[:2]),
)
def test_an_index_needs_proofs_of_its_own(tmp_path, command, covers_index):
    create = {"id": "it", "run": f'{command}\necho "digest=$(crane digest {TAG})" >> "$GITHUB_OUTPUT"'}
    index = job(create, *([SIGN, ATTEST, SBOM] if covers_index else []), needs="platform")
    write(tmp_path, {"platform": job(BUILD, SIGN, ATTEST, SBOM), "index": index}, RELEASE)
    results = [each for each in auditing.audit(tmp_path).results if each.control in CONTROLS]
    failed = {each.control for each in results if each.status == "fail" and "that combines them" in repr(each)}
    assert failed == (set() if covers_index else set(CONTROLS))
    assert not covers_index or {each.status for each in results if each.control in CONTROLS[1:]} == {"pass"}


def test_an_attestation_of_unknown_images_may_cover_the_index(tmp_path):
    index = job({"run": f"docker buildx imagetools create -t {TAG} {AMD} {ARM}"}, needs="platform")
    later = job(
        {"uses": "actions/attest@v4", "with": {"subject-checksums": "list", "push-to-registry": True}}, needs="index"
    )
    write(tmp_path, {"platform": job(BUILD, ATTEST), "index": index, "attest": later}, RELEASE)
    results = auditing.audit(tmp_path).results
    assert [each.status for each in results if each.control == CONTROLS[1] and "/index" in each.subject] == ["unknown"]


@pytest.mark.parametrize(
    ("policy", "steps", "status"),
    [
        (kyverno(), [install("v4"), SIGN], "fail"),
        (kyverno(), [install("v3"), SIGN], "pass"),
        (kyverno(), [install("v4", "v2.6.1"), SIGN], "pass"),
        (
            kyverno(),
            [
                install("v4"),
                SIGN,
                {"run": f"cosign sign --new-bundle-format=false --use-signing-config=false {PINNED}"},
            ],
            "pass",
        ),
        (kyverno(), [SIGN], "unknown"),
        (kyverno(), [{"run": f"notation sign {PINNED}"}], "fail"),
        (kyverno(skipImageReferences=[f"{IMAGE}*"]), [install("v4"), SIGN], "pass"),
        (kyverno(type="SigstoreBundle"), [install("v3"), SIGN], "fail"),
        (kyverno(type="SigstoreBundle"), [install("v4"), SIGN], "pass"),
        (kyverno(**PROVENANCE), [ATTEST], "fail"),
        (kyverno(**PROVENANCE, type="SigstoreBundle"), [ATTEST], "pass"),
        (kyverno(attestors=KEYS), [SIGN], "fail"),
        (kyverno(attestors=KEYS), [install("v3"), {**SIGN, "env": {"COSIGN_KEY": "awskms:///k"}}], "pass"),
        (kyverno(attestors=KEYS), [install("v3"), SIGN, SIGN_WITH_KEY], "pass"),
        (kyverno(attestors=KEYS), [install("v3"), SIGN, install("v4"), SIGN_WITH_KEY], "fail"),
        (kyverno(), [install("v3"), SIGN_WITH_KEY], "fail"),
        (kyverno(ONLY_DIGESTS, OTHER_IMAGES), [install("v3"), SIGN_WITH_KEY], "fail"),
        (kyverno(ONLY_DIGESTS, OTHER_IMAGES), [install("v3"), SIGN], "pass"),
        (kyverno(attestations=PROVENANCE_BY_KEY, type="SigstoreBundle"), [ATTEST], "fail"),
        (sigstore(), [install("v3"), SIGN_WITH_KEY], "fail"),
        (sigstore(), [install("v4"), SIGN], "fail"),
        (sigstore(), [install("v3"), SIGN], "pass"),
        (sigstore(signatureFormat="bundle"), [install("v3"), SIGN], "fail"),
    ],
)
def test_the_policy_must_accept_the_signer_and_the_format(tmp_path, policy, steps, status):
    write_file(tmp_path, "cluster/policy.yaml", json.dumps({**policy, "metadata": {"name": "signed"}}))
    metadata = {"name": "prod", "labels": {"policy.sigstore.dev/include": "true"}}
    write_file(
        tmp_path, "cluster/prod.yaml", json.dumps({"apiVersion": "v1", "kind": "Namespace", "metadata": metadata})
    )
    assert audit_release(tmp_path, steps) == {status}


@pytest.mark.parametrize("keys", [{}, {"strategy": {"matrix": {"app": ["shop", "pay"]}}}])
def test_an_unknown_build_action_is_the_reason_for_unknown_tags(tmp_path, keys):
    inputs = {"image-name": "acme/${{ matrix.app }}", "docker-file": "Dockerfile", "metadata-tags": "type=sha"}
    write(tmp_path, {"image": job({"uses": "other/actions/docker-build-push@v1", "with": inputs}, **keys)})
    [gap] = [gap for gap in auditing.collect(tmp_path).gaps if gap.kind == "job.publishes.tag"]
    assert "`other/actions/docker-build-push` is not recognized" in gap.reason


@pytest.mark.parametrize(("version", "status"), [("v3", "pass"), ("v4", "fail")])
def test_connaisseur_reads_the_legacy_format(tmp_path, version, status):
    for path in (Path(__file__).parents[2] / "fixtures/base/connaisseur/cluster").iterdir():
        write_file(tmp_path, f"cluster/{path.name}", path.read_text().replace("my-org", "acme"))
    assert audit_release(tmp_path, [install(version), SIGN_WITH_KEY]) == {status}


@pytest.mark.parametrize(
    ("tag", "status", "fix"),
    [
        ("", "unknown", "Add the release of the cosign plugin as a tag"),
        (":0.126.0", "pass", ""),
        (":0.131.0", "fail", "The cosign plugin has no input for the format."),
    ],
)
def test_the_format_of_the_cosign_plugin_depends_on_its_release(tmp_path, tag, status, fix):
    folder = auditing.lay(auditing.FIXTURES / "base/gocdnext-0.93", None, tmp_path / "tree")
    release = folder / ".gocdnext/release.yaml"
    release.write_text(release.read_text().replace("plugin-cosign@", f"plugin-cosign{tag}@"))
    configuration = folder / "auditor.yaml"
    text = configuration.read_text().replace(
        'version: "0.93"}', 'version: "0.131"}\n  kubernetes: {manifests: [cluster]}'
    )
    configuration.write_text(text)
    policy = kyverno(imageReferences=["*"], attestors=KEYS)
    write_file(folder, "cluster/policy.yaml", json.dumps({**policy, "metadata": {"name": "signed"}}))
    results = [each for each in auditing.audit(folder).results if each.control == CONTROLS[0]]
    assert {each.status for each in results} == {status}
    assert fix in repr(results)
