"""The trusted signers in the configuration."""

from collections.abc import Iterator

from auditor.collectors.kubernetes.admission.identities import listed_matches
from auditor.collectors.kubernetes.admission.keys import read_keys
from auditor.collectors.kubernetes.default_places import declared_location
from auditor.evidence.context import CollectContext
from auditor.model.configuration import SignerSpec
from auditor.model.facts.organization import Signer
from auditor.model.gap import Gap
from auditor.model.record import ORGANIZATION, Fact
from auditor.readers.text.encoding import decode_text
from auditor.readers.text.files import Unreadable
from auditor.words import sentence


def signers(context: CollectContext) -> Iterator[tuple[str, Fact] | Gap]:
    """Return one fact for each trusted signer. Returns a gap if a key cannot be read."""
    for index, spec in enumerate(context.scope.signers):
        at = declared_location(context, f"signers.{index}", "signers")
        identity = f"{ORGANIZATION}/signer/{spec.name}"
        if any(earlier.name == spec.name for earlier in context.scope.signers[:index]):
            identity += f" (entry {index + 1})"
        fingerprint, reason = _fingerprint(spec, context) if spec.public_key else ("", "")
        if fingerprint is None:
            values = (spec.public_key,)
            yield Gap("signer.fingerprint", identity, reason, "signer.unreadable-key", values=values, source=at.source)
        issuer, identities = [*listed_matches(spec.issuer), spec.issuer][0], listed_matches(spec.identity)
        signer = Signer(
            at=at, name=spec.name, fingerprint=fingerprint, issuer=issuer, identity=spec.identity, identities=identities
        )
        yield identity, signer


def _fingerprint(spec: SignerSpec, context: CollectContext) -> tuple[str | None, str]:
    try:
        document = context.document(context.root / spec.public_key, limit=64 * 1024)
    except Unreadable as error:
        return None, sentence(f"{spec.public_key}: {error.reason}")
    keys = read_keys(decode_text(document.data).text)
    if len(keys) != 1 or keys[0].state != "parsed":
        content = "several keys" if len(keys) > 1 else f"a {keys[0].state} key"
        return None, f"{spec.public_key} contains {content}, not one public key."
    return keys[0].fingerprint, ""
