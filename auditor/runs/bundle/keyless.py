"""Keyless signatures: Sigstore certifies the identity of a CI job, and adds the signature to a public log.

`signature.json` is then a Sigstore bundle with the same envelope as a signature with a key (`signing`). This requires
the extra `keyless`. The public log contains only the hash and the identity.
"""

import logging
import os
from types import ModuleType
from typing import TYPE_CHECKING, Any

import msgspec
from msgspec import Struct

from auditor.errors import BundleError
from auditor.installation import extra_hint
from auditor.runs.bundle import signing
from auditor.runs.bundle.archive import InvalidBundle

if TYPE_CHECKING:
    from sigstore.models import ClientTrustConfig

MEDIA_TYPE = "application/vnd.dev.sigstore.bundle"


class Identity(Struct, frozen=True, kw_only=True):
    """The expected signer."""

    name: str = ""
    """Identity in the certificate, such as the URL of a workflow. Empty for any signer."""
    issuer: str = ""
    """Issuer of the identity."""


def _library() -> ModuleType:
    try:
        import sigstore.models
    except ImportError:
        raise BundleError("Keyless signatures require the extra `keyless`.", extra_hint("keyless")) from None
    logging.getLogger("sigstore").setLevel(logging.ERROR)  # it warns if there is no expected signer
    return sigstore.models


def _load_trust(custom: bytes, *, offline: bool) -> ClientTrustConfig:
    """Return the configuration of the public Sigstore, or the specified one."""
    models = _library()
    try:
        trust: ClientTrustConfig = (
            models.ClientTrustConfig.from_json(custom)
            if custom
            else models.ClientTrustConfig.production(offline=offline)
        )
        return trust
    except Exception as error:  # sigstore does not document its exceptions
        raise BundleError(f"The trust configuration of Sigstore cannot be read: {error}") from None


def envelope(manifest: bytes, custom: bytes = b"") -> bytes:
    """Sign a manifest with the identity of this CI job. Raises BundleError."""
    _library()
    from sigstore import dsse, oidc
    from sigstore.sign import SigningContext

    token = _token()
    trust = _load_trust(custom, offline=False)
    try:
        with SigningContext.from_trust_config(trust).signer(oidc.IdentityToken(token)) as signer:
            return signer.sign_dsse(dsse.Statement(signing.statement(manifest))).to_json().encode()
    except Exception as error:  # sigstore does not document its exceptions
        raise BundleError(f"--sign-keyless: {type(error).__name__}: {error}") from None


def _token() -> str:
    """Return the identity token of GitHub Actions or GitLab CI. No other source is used, such as the machine's own
    identity."""
    from sigstore import oidc

    if token := os.environ.get("SIGSTORE_ID_TOKEN"):
        return token
    if os.environ.get("GITHUB_ACTIONS"):
        try:
            return oidc.detect_credential() or ""
        except oidc.IdentityError as error:
            raise BundleError(f"--sign-keyless: {error}", "Add `permissions: {id-token: write}` to the job.") from None
    raise BundleError(
        "--sign-keyless: there is no CI identity to sign with",
        "Run the command in GitHub Actions, or in a GitLab CI job with `id_tokens: {SIGSTORE_ID_TOKEN: {aud: sigstore}}`.",
    )


class _MediaType(Struct):
    mediaType: str = ""  # noqa: N815 - as Sigstore has it


def is_keyless(signature: bytes) -> bool:
    """Return whether this is a keyless signature."""
    try:
        return msgspec.json.decode(signature, type=_MediaType).mediaType.startswith(MEDIA_TYPE)
    except msgspec.MsgspecError, UnicodeDecodeError, RecursionError:
        return False


def verify_signature(signature: bytes, manifest: bytes, expected_identity: Identity, custom: bytes = b"") -> str:
    """Return the signer of the manifest according to Sigstore, without network access. Raises InvalidBundle, also if it
    is not the expected signer."""
    trust = _load_trust(custom, offline=True)
    from sigstore.models import Bundle
    from sigstore.verify import Verifier, policy

    signer_policy: Any = (
        policy.Identity(identity=expected_identity.name, issuer=expected_identity.issuer or None)
        if expected_identity.name
        else policy.UnsafeNoOp()
    )
    try:
        bundle = Bundle.from_json(signature)
        kind, payload = Verifier(trusted_root=trust.trusted_root).verify_dsse(bundle, signer_policy)
    except Exception as error:  # a forged signature can cause any error
        raise InvalidBundle(f"The signature is not valid for Sigstore: {error}") from None
    signing.check_statement(kind, payload, manifest)
    return _signer_name(bundle.signing_certificate)


def _signer_name(certificate: Any) -> str:
    from cryptography.x509 import SubjectAlternativeName

    names = certificate.extensions.get_extension_for_class(SubjectAlternativeName).value
    return ", ".join(str(name.value) for name in names)
