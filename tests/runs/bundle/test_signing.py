"""Signatures with keys and commands."""

import base64
import json
import shlex
import subprocess

import pytest
from cryptography.hazmat.primitives.asymmetric import ec, ed25519, rsa
from cryptography.hazmat.primitives.serialization import BestAvailableEncryption, Encoding, PrivateFormat

from auditor.errors import BundleError
from auditor.runs.bundle import signing
from auditor.runs.bundle.archive import InvalidBundle
from tests import real
from tests.runs.bundle.making import KEY, PUBLIC, to_pem

MANIFEST = b'{"format": "1"}\n'
KINDS = {
    "ecdsa": lambda: ec.generate_private_key(ec.SECP256R1()),
    "ed25519": ed25519.Ed25519PrivateKey.generate,
    "rsa": lambda: rsa.generate_private_key(65537, 2048),
}


@pytest.mark.parametrize("kind", KINDS)
def test_supported_keys_sign(kind):
    """The verification fails for another manifest."""
    private, public = to_pem(KINDS[kind]())
    envelope = signing.sign_with_key(private, "key").envelope(MANIFEST)
    key = signing.public_key(public, "key.pub")
    assert (
        signing.verify_signature(envelope, MANIFEST, key)
        == signing.verify_signature(envelope, MANIFEST, None)
        == signing.fingerprint(key)
    )
    with pytest.raises(InvalidBundle, match="does not match manifest"):
        signing.verify_signature(envelope, b"{}", key)


def test_signature_follows_dsse_and_in_toto():
    """The statement is small enough for services that sign at most 4 KiB."""
    envelope = json.loads(signing.sign_with_key(KEY, "key").envelope(MANIFEST))
    payload = base64.b64decode(envelope["payload"])
    statement = json.loads(payload)
    assert envelope["payloadType"] == "application/vnd.in-toto+json"
    assert statement["_type"] == "https://in-toto.io/Statement/v1"
    assert [subject["name"] for subject in statement["subject"]] == ["manifest.json"]
    assert len(payload) < 2048


def test_passphrase_is_read_from_environment(monkeypatch):
    """A missing or wrong passphrase causes an error that names the variable."""
    key = ec.generate_private_key(ec.SECP256R1())
    data = key.private_bytes(Encoding.PEM, PrivateFormat.PKCS8, BestAvailableEncryption(b"right"))
    monkeypatch.delenv(signing.PASSPHRASE, raising=False)
    with pytest.raises(BundleError, match="encrypted") as raised:
        signing.sign_with_key(data, "key")
    assert signing.PASSPHRASE in raised.value.hint
    monkeypatch.setenv(signing.PASSPHRASE, "wrong")
    with pytest.raises(BundleError, match="AUDITOR_SIGN_PASSPHRASE is wrong"):
        signing.sign_with_key(data, "key")
    monkeypatch.setenv(signing.PASSPHRASE, "right")
    assert signing.sign_with_key(data, "key").envelope(MANIFEST)
    assert signing.sign_with_key(KEY, "key").envelope(MANIFEST)  # one without needs none


@pytest.mark.parametrize(
    ("data", "reason"),
    [
        (b"", "not a private key"),
        (b"-----BEGIN PRIVATE KEY-----\nAAAA\n-----END PRIVATE KEY-----\n", "not a private key"),
        (PUBLIC, "not a private key"),
        (b"-----BEGIN ENCRYPTED SIGSTORE PRIVATE KEY-----\nAAAA\n", "only cosign"),
        (to_pem(ec.generate_private_key(ec.SECP384R1()))[0], "not supported"),
        (to_pem(rsa.generate_private_key(65537, 1024))[0], "not supported"),
    ],
    ids=["nothing", "broken", "public", "of cosign", "another curve", "short"],
)
def test_unsupported_private_keys_are_rejected(data, reason):
    with pytest.raises(BundleError, match=reason) as raised:
        signing.sign_with_key(data, "key")
    assert raised.value.hint


@pytest.mark.parametrize("encoding", ["utf-16", "utf-8-sig"])
def test_keys_can_be_saved_on_windows(encoding):
    private, public = (pem.decode().replace("\n", "\r\n").encode(encoding) for pem in (KEY, PUBLIC))
    assert signing.sign_with_key(private, "key").envelope(MANIFEST)
    assert signing.public_key(public, "key") == signing.public_key(PUBLIC, "key")


def test_command_signs(tmp_path):
    """The command can print the signature in Base64."""
    openssl = real.tool("openssl")
    (tmp_path / "key file.pem").write_bytes(KEY)
    public = signing.public_key(PUBLIC, "key.pub")
    command = f"{openssl} dgst -sha256 -sign {shlex.quote(str(tmp_path / 'key file.pem'))}"
    assert signing.verify_signature(signing.sign_with_command(command, public).envelope(MANIFEST), MANIFEST, public)
    (tmp_path / "sign").write_text(f"#!/bin/sh\n{command} | {openssl} base64\n")
    (tmp_path / "sign").chmod(0o700)
    assert signing.verify_signature(
        signing.sign_with_command(str(tmp_path / "sign"), public).envelope(MANIFEST), MANIFEST, public
    )


@pytest.mark.parametrize(
    ("command", "reason"),
    [
        ("", "command is empty"),
        ("sign 'it", "No closing quotation"),
        ("/nonexistent/sign", "cannot start"),
        ("false", "exit code 1"),
        ("true", "printed no signature"),
        ("cat", "does not match the public key"),
        ("sleep 9", "did not finish"),
    ],
)
def test_failing_commands_cause_an_error(command, reason, monkeypatch):
    monkeypatch.setattr(signing, "COMMAND_TIMEOUT", 0.2)
    with pytest.raises(BundleError, match=reason):
        signing.sign_with_command(command, signing.public_key(PUBLIC, "key.pub")).envelope(MANIFEST)


def test_recommended_cosign_command_signs(tmp_path, monkeypatch):
    """The installed version of cosign prints a signature with the command that the error message recommends."""
    cosign = real.tool("cosign")
    monkeypatch.setenv("COSIGN_PASSWORD", "")
    subprocess.run([cosign, "generate-key-pair"], cwd=tmp_path, check=True, capture_output=True)
    key = tmp_path / "cosign.key"
    with pytest.raises(BundleError, match="only cosign can read this key") as caught:
        signing.sign_with_key(key.read_bytes(), str(key))
    command = caught.value.hint.split("'")[1]
    public = signing.public_key((tmp_path / "cosign.pub").read_bytes(), "cosign.pub")
    monkeypatch.setenv("PATH", str(cosign.parent))
    envelope = signing.sign_with_command(command, public).envelope(MANIFEST)
    assert signing.verify_signature(envelope, MANIFEST, public) == signing.fingerprint(public)
