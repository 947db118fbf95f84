"""A policy that requires several signers at once is not satisfied by one of them."""

import json
import re

import pytest
import yaml

from tests import auditing
from tests.helpers.repositories import git
from tests.helpers.workflows import write_file
from tests.policies.proofs import (
    CONTROLS,
    IMAGES,
    ISSUER,
    MAIN,
    SIGN,
    SIGN_WITH_KEY,
    TAGS,
    audit_release,
    create,
    image_policy,
    install,
    kyverno,
    list_statuses,
    sigstore,
)

OWN, OLD = {"keyless": TAGS}, {"keyless": MAIN}
OTHER = {"keyless": {**ISSUER, "subject": MAIN["subject"].replace("shop", "review")}}
KEYS = [{"keys": {"kms": f"awskms:///{name}"}} for name in "kl"]


def add_remote(root, url: str = "https://github.com/acme/shop.git") -> None:
    git(root, "init", "-q", "-b", "main")
    git(root, "remote", "add", "origin", url)
    settings = json.loads((root / "auditor.yaml").read_text())
    settings["sources"]["repository"] = {"path": "."}
    write_file(root, "auditor.yaml", json.dumps(settings))


def list_advice(root) -> list:
    results = auditing.audit_control(root, "signatures.admission_policy")
    assert any(each.findings for each in results), repr(results)
    return [finding for each in results for finding in each.findings if finding.example]


def validated(*conditions: str) -> dict:
    policy = image_policy(TAGS)
    policy["spec"]["attestors"].append({"name": "b", "cosign": {"keyless": {"identities": [MAIN]}}})
    calls = " && ".join(f"verifyImageSignatures(image, {each}" for each in conditions)
    policy["spec"]["validations"] = [{"expression": f"{IMAGES}.all(image, {calls})"}]
    return policy


@pytest.mark.parametrize(
    ("policy", "status"),
    [
        (kyverno(attestors=[{"entries": [OWN, OLD]}]), "fail"),
        (kyverno(attestors=[{"entries": [OWN, OLD], "count": 1}]), "pass"),
        (kyverno(attestors=[{"entries": [OWN]}, {"entries": [OLD]}]), "fail"),
        (kyverno(attestors=[{"entries": [OWN, OLD, OTHER], "count": 2}]), "unknown"),
        (kyverno(attestors=[{"entries": [{"attestor": {"entries": [OWN, OLD], "count": 1}}]}]), "pass"),
        (validated("[attestors.a, attestors.b]) > 1"), "fail"),
        (validated("[attestors.a]) > 0", "[attestors.b]) > 0"), "fail"),
        (validated("[attestors.a]) > 0", "[attestors.a, attestors.b]) > 0"), "pass"),
    ],
)
def test_each_required_identity_must_sign(tmp_path, policy, status):
    create(tmp_path, policy, installer="v3" if policy["kind"] == "ClusterPolicy" else "v4")
    add_remote(tmp_path)
    assert set(list_statuses(tmp_path, CONTROLS[0])) == {status}


@pytest.mark.parametrize(
    ("expression", "status"),
    [
        (r"^https://github\.com/acme/.+@refs/heads/main$", "fail"),
        (r"^https://github\.com/acme/.+@refs/tags/v.+$", "pass"),
        (r"release\.yml@refs/tags/", "fail"),
        (r"main\.yml@refs/tags/", "pass"),
    ],
)
def test_an_expression_without_the_folder_of_workflows(tmp_path, expression, status):
    create(tmp_path, image_policy({**ISSUER, "subjectRegExp": expression}))
    add_remote(tmp_path)
    assert set(list_statuses(tmp_path, CONTROLS[0])) == {status}


@pytest.mark.parametrize(("keys", "status"), [("k", "unknown"), ("kl", "pass")])
def test_each_required_key_needs_a_signature(tmp_path, keys, status):
    create(tmp_path, kyverno(attestors=[{"entries": KEYS}]))
    steps = [{"run": SIGN_WITH_KEY["run"].replace("///k", f"///{name}")} for name in keys]
    assert audit_release(tmp_path, [install("v3"), *steps]) == {status}


@pytest.mark.parametrize(("identity", "status"), [(TAGS, "pass"), (MAIN, "fail")])
def test_connaisseur_compares_the_subject(tmp_path, identity, status):
    keyless = {key.replace("RegExp", "Regex"): value for key, value in identity.items()}
    for path in (auditing.FIXTURES / "base/connaisseur/cluster").iterdir():
        text = path.read_text().replace("my-org", "acme")
        text = re.sub(
            r"key: \|.*?END PUBLIC KEY-----", lambda _: f"keyless: {json.dumps(keyless)}", text, flags=re.DOTALL
        )
        write_file(tmp_path, f"cluster/{path.name}", text)
    assert audit_release(tmp_path, [install("v3"), SIGN]) == {status}


def test_the_advice_for_policy_controller_works_with_cosign_3(tmp_path):
    policy = sigstore()
    policy["spec"]["mode"] = "warn"
    create(tmp_path, policy)
    add_remote(tmp_path)
    finding = list_advice(tmp_path)[0]
    [options] = re.findall(r"`(--new-bundle-format[^`]+)`", finding.fix)
    create(tmp_path, yaml.safe_load(finding.example))
    legacy = {"run": SIGN["run"].replace("--yes", f"--yes {options}")}
    assert audit_release(tmp_path, [install("v4"), SIGN, legacy]) == {"pass"}


def test_the_policy_for_gocdnext_follows_a_signature_without_a_log_entry(tmp_path):
    create(tmp_path, kyverno(imageReferences=["ghcr.io/other/*"]))
    (tmp_path / ".github/workflows/main.yml").unlink()
    script = ["cosign sign --key env://KEY --tlog-upload=false ghcr.io/acme/shop@$DIGEST"]
    pipeline = {"name": "release", "stages": ["a"], "jobs": {"sign": {"stage": "a", "image": "a", "script": script}}}
    write_file(tmp_path, ".gocdnext/release.yaml", json.dumps(pipeline))
    settings = json.loads((tmp_path / "auditor.yaml").read_text())
    settings["sources"] = {"gocdnext": {"path": ".gocdnext"}, "kubernetes": {"manifests": ["cluster/"]}}
    write_file(tmp_path, "auditor.yaml", json.dumps(settings))
    assert {"insecureIgnoreTlog: true" in each.example for each in list_advice(tmp_path)} == {True}


def test_a_root_without_timestamps_does_not_replace_the_log(tmp_path):
    policy = image_policy(TAGS)
    cosign = policy["spec"]["attestors"][0]["cosign"]
    cosign |= {"ctlog": {"insecureIgnoreTlog": True}, "keyless": {**cosign["keyless"], "roots": "a root"}}
    create(tmp_path, policy)

    assert "ignores a transparency log" in repr(auditing.audit(tmp_path).results)
