"""Keyless signatures, with the real client and a local Sigstore."""

import pytest

pytest.importorskip("sigstore")

from auditor.errors import BundleError
from auditor.runs.bundle import MANIFEST, SIGNATURE, keyless, signing, verifying
from auditor.runs.bundle.archive import InvalidBundle
from tests.runs.bundle import making
from tests.runs.bundle.sigstore import IDENTITY, ISSUER, Sigstore

MANIFEST_DATA = b'{"format": "1"}\n'
IDENTITIES = ("GITHUB_ACTIONS", "SIGSTORE_ID_TOKEN")


@pytest.fixture(scope="module")
def sigstore():
    with Sigstore() as running:
        yield running


@pytest.fixture
def job(sigstore, monkeypatch):
    """Set the environment of a GitHub Actions job."""
    monkeypatch.delenv("SIGSTORE_ID_TOKEN", raising=False)
    for name, value in sigstore.environment.items():
        monkeypatch.setenv(name, value)


def test_signature_contains_the_workflow(sigstore, job):
    """The verification fails for another identity, manifest or Sigstore."""
    trust = sigstore.configuration()
    signature = keyless.envelope(MANIFEST_DATA, trust)
    assert keyless.is_keyless(signature)
    assert keyless.verify_signature(signature, MANIFEST_DATA, keyless.Identity(), trust) == IDENTITY
    assert (
        keyless.verify_signature(signature, MANIFEST_DATA, keyless.Identity(name=IDENTITY, issuer=ISSUER), trust)
        == IDENTITY
    )
    assert keyless.verify_signature(signature, MANIFEST_DATA, keyless.Identity(name=IDENTITY), trust) == IDENTITY
    for wanted in (
        keyless.Identity(name=f"{IDENTITY}x"),
        keyless.Identity(name=IDENTITY, issuer="https://other.example"),
    ):
        with pytest.raises(InvalidBundle, match="not valid for Sigstore"):
            keyless.verify_signature(signature, MANIFEST_DATA, wanted, trust)
    with pytest.raises(InvalidBundle, match="does not match manifest"):
        keyless.verify_signature(signature, b"{}", keyless.Identity(), trust)
    with Sigstore() as other, pytest.raises(InvalidBundle, match="not valid for Sigstore"):
        keyless.verify_signature(signature, MANIFEST_DATA, keyless.Identity(), other.configuration())


def test_bundle_with_keyless_signature(sigstore, job, tmp_path):
    """The signature is proven only if the expected identity is specified."""
    files = making.read_zip(making.make_bundle())
    path, trust = tmp_path / "evidence.zip", sigstore.configuration()
    files[SIGNATURE] = keyless.envelope(files[MANIFEST], trust)
    path.write_bytes(making.write_zip(files, anew=False))

    def signature(**trusted):
        return verifying.verify(path, verifying.TrustAnchors(sigstore=trust, **trusted)).checks[2]

    assert (signature().state, IDENTITY in signature().said) == ("not proven", True)
    assert signature(identity=keyless.Identity(name=IDENTITY, issuer=ISSUER)).state == "proven"
    assert signature(identity=keyless.Identity(name="other")).state == "wrong"
    assert (
        signature(key=signing.public_key(making.PUBLIC, "key")).said
        == "The bundle has a keyless signature, but --key requires a signature with a key."
    )
    path.write_bytes(making.make_bundle())
    assert signature(identity=keyless.Identity(name=IDENTITY)).state == "wrong"


def test_gitlab_token_is_used(sigstore, monkeypatch):
    monkeypatch.delenv("GITHUB_ACTIONS", raising=False)
    monkeypatch.setenv("SIGSTORE_ID_TOKEN", sigstore.token()["value"])
    trust = sigstore.configuration()
    assert (
        keyless.verify_signature(keyless.envelope(MANIFEST_DATA, trust), MANIFEST_DATA, keyless.Identity(), trust)
        == IDENTITY
    )


def test_missing_identity_causes_an_error(sigstore, monkeypatch):
    for name in IDENTITIES:
        monkeypatch.delenv(name, raising=False)
    with pytest.raises(BundleError, match="no CI identity to sign with"):
        keyless.envelope(MANIFEST_DATA, sigstore.configuration())
