import pytest

from tests import auditing

SIGSTORE, CONNAISSEUR = auditing.FIXTURES / "base/policy-controller", auditing.FIXTURES / "base/connaisseur"


def read(tmp_path, base, **files):
    tree = auditing.lay(base, None, tmp_path / "tree")
    for name, text in files.items():
        (tree / "cluster" / f"{name}.yaml").write_text(text)
    return auditing.collect(tree)


def controller(image: str) -> str:
    return (
        f"apiVersion: apps/v1\nkind: Deployment\nmetadata: {{name: w, namespace: engine}}\n"
        f"spec: {{template: {{spec: {{containers: [{{name: w, image: '{image}'}}]}}}}}}\n"
    )


@pytest.mark.parametrize(
    ("base", "image", "engine", "version"),
    [
        (SIGSTORE, "", "policy-controller", ""),
        (SIGSTORE, "ghcr.io/sigstore/policy-controller/policy-controller:v0.13.0", "policy-controller", "0.13.0"),
        (SIGSTORE, "ghcr.io/kyverno/kyverno:v1.19.1", "kyverno, policy-controller", "1.19.1"),
        (CONNAISSEUR, "docker.io/securesystemsengineering/connaisseur:v3.10.0", "connaisseur", "3.10.0"),
    ],
)
def test_the_cluster_names_the_engines_that_were_seen(tmp_path, base, image, engine, version):
    """With the version of the first whose version decides anything, if its controller is there; Kyverno is assumed only
    where nothing else is."""
    kyverno = {"rollouts": "", "attested": ""} if base is CONNAISSEUR else {"rollouts": ""}
    found = read(tmp_path, base, controller=controller(image) if image else "", **kyverno).cluster["default"]
    assert (found.engine, found.version, found.assumed) == (engine, version, not image)


@pytest.mark.parametrize(
    ("group", "kind", "judged"),
    [
        ("config.ratify.deislabs.io/v1beta1", "Verifier", False),
        ("externaldata.gatekeeper.sh/v1beta1", "Provider", False),
        ("portieris.cloud.ibm.com/v1", "ImagePolicy", False),
        ("constraints.gatekeeper.sh/v1beta1", "K8sRequiredLabels", True),
    ],
)
def test_an_engine_that_verifies_images_and_is_not_judged_is_a_gap(tmp_path, group, kind, judged):
    """A constraint about something else is none."""
    evidence = read(tmp_path, SIGSTORE, other=f"apiVersion: {group}\nkind: {kind}\nmetadata: {{name: x}}\n")
    assert ("admission_policy" not in {gap.kind for gap in evidence.gaps}) is judged


def test_places_within_a_configmap_are_lines_of_the_file(tmp_path):
    """Connaisseur's configuration is a text within YAML, and a reader finds what is meant."""
    evidence = read(tmp_path, CONNAISSEUR)
    attestor = next(a for a in evidence.attestor.values() if "ConfigMap" in a.policy)
    line = (CONNAISSEUR / "cluster/config.yaml").read_text().splitlines()[attestor.at.line - 1]
    assert line.strip().startswith("key:")
