import re

import pytest
from hypothesis import given
from hypothesis import strategies as st

from auditor.collectors.kubernetes.patterns.automata import Patterns
from auditor.collectors.kubernetes.sigstore.policies import glob, read_image_policy
from tests.collectors.kubernetes.build import objects_of

HEAD = "apiVersion: policy.sigstore.dev/v1beta1\nkind: ClusterImagePolicy\nmetadata: {name: p}\nspec:\n"
IMAGES = "  images: [{glob: '**'}]\n"


def read(spec: str, **settings):
    return read_image_policy(
        objects_of(HEAD + spec)[0],
        "c/ClusterImagePolicy/p",
        "cosign-system",
        needs_authorities=settings.get("needs", True),
    )


@given(st.text("ab/*.", min_size=1, max_size=8), st.text("ab/.", max_size=8))
def test_a_glob_is_the_controllers_regular_expression(text, name):
    """`*` takes everything but slashes, `**` everything, a dot only itself, and the whole name must match."""
    patterns = Patterns()
    final = patterns.add(glob(text))
    full = {"*": "index.docker.io/library/*", "*/*": "index.docker.io/*/*"}.get(text, text)
    expression = full.replace(".", r"\.").replace("**", "#").replace("*", "[^/]*").replace("#", ".*")
    assert bool(patterns.read(patterns.start(), name) & final) is bool(re.fullmatch(expression, name))


@pytest.mark.parametrize(
    ("authorities", "said"),
    [
        ("[{static: {action: pass}}]", ""),
        ("[{static: {action: allow}}]", "neither pass nor fail"),
        ("[{static: {action: pass}, source: [{oci: x}]}]", "has `static` and also something to verify"),
        ("[{}]", "has neither `key`, `keyless` nor `static`"),
        ("[{key: {kms: 'awskms:///alias/x'}, static: {action: pass}}]", "has both `key` and `static`"),
        ("[{key: {kms: 'awskms:///alias/x'}}]", ""),
        ("[{key: {kms: 'alias/x'}}]", "has `alias/x`, which is not a valid KMS key"),
        ("[{key: {}}]", "has an empty `key`"),
        ("[{key: {data: x}}]", "has a key that cannot be parsed"),
        ("[{key: {secretRef: {name: k}}}]", ""),
        (
            "[{key: {secretRef: {name: k, namespace: other}}}]",
            "has a key in namespace `other`, not in that of the controller",
        ),
        ("[{keyless: {}}]", "has `keyless` without identities"),
        ("[{keyless: {identities: [{issuer: a}]}}]", "has an identity without `subject`"),
        (
            "[{keyless: {identities: [{issuer: a, issuerRegExp: b, subject: c}]}}]",
            "has an identity with both `issuer` and `issuerRegExp`",
        ),
        (
            "[{keyless: {url: x, ca-cert: {data: y}, identities: [{issuer: a, subject: c}]}}]",
            "has `keyless` with both `url` and `ca-cert`",
        ),
        ("[{key: {kms: 'awskms:///alias/x'}, source: [{oci: x}, {oci: y}]}]", "has more than one `source`"),
        (
            "[{key: {kms: 'awskms:///alias/x'}, attestations: [{name: a}]}]",
            "has an attestation without a `predicateType`",
        ),
        (
            "[{key: {kms: 'awskms:///alias/x'}, attestations: [{name: a, predicateType: b, policy: {type: lua, data: x}}]}]",
            "neither cue nor rego",
        ),
        (
            "[{key: {kms: 'awskms:///alias/x'}, attestations: [{name: a, predicateType: b, policy: {type: cue}}]}]",
            "no text",
        ),
        ("[]", "it has no `authorities`"),
    ],
)
def test_what_the_controller_refuses_is_a_defect(authorities, said):
    """As its own webhook says; what it takes has none."""
    defects = [remark.message for remark in read(f"{IMAGES}  authorities: {authorities}\n").defects]
    assert [message for message in defects if said in message] if said else not defects


def test_the_settings_may_allow_a_policy_without_authorities():
    """Then it is in force, and verifies nothing."""
    assert not read(IMAGES, needs=False).defects


@pytest.mark.parametrize(
    "spec",
    ["", "  images: 3\n  authorities: x\n", "  images: [3, {glob: {}}]\n  mode: []\n  match: {}\n", "  policy: 4\n"],
)
def test_odd_specs_are_no_crash(spec):
    """Whatever has not the shape of its kind is a defect."""
    assert read(spec).defects
