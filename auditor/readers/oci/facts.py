"""Convert the signatures and attestations of an image into facts."""

import hashlib
import logging
from collections.abc import Callable, Collection, Iterator
from typing import Any

from msgspec import UNSET
from msgspec.structs import replace

from auditor.model.facts.images import ImageAttestation, ImageSignature
from auditor.model.gap import Gap
from auditor.model.ids import join_id
from auditor.model.place import At
from auditor.model.question import Answer, Topic
from auditor.model.record import ORGANIZATION, Fact
from auditor.readers.http.errors import RequestError
from auditor.readers.oci import verification
from auditor.readers.oci.models import Attachment, AttachmentResult, ImageWithAttachments, Predicate, PredicateContent
from auditor.readers.oci.provenance import is_provenance, read_provenance
from auditor.readers.oci.sbom import is_sbom, read_sbom
from auditor.readers.oci.strict_json import InvalidContent, decode_base64, get_value, parse_object
from auditor.readers.oci.transparency_log import (
    parse_annotated_entry,
    parse_annotated_timestamp,
    parse_bundle_entries,
    parse_bundle_timestamps,
)
from auditor.readers.oci.trust import TrustedSigners
from auditor.readers.oci.verification import (
    BUNDLES,
    ENVELOPE,
    NO_TRUSTED_SIGNERS,
    SIGNATURE_TYPE,
    SIMPLE_SIGNING,
    SignatureResult,
    Statement,
    VerificationMaterial,
)
from auditor.readers.oci.verification_cache import NO_CACHE, VerificationCache
from auditor.words import list_cited

log = logging.getLogger("auditor")
HINT = (
    "Add the trusted signers with readable keys to `scope.signers`. For keyless signatures, also set "
    "`sources.registry.trusted_root` to a file from `gh attestation trusted-root`."
)
_WITHOUT_SIGNERS = Topic(id="", part_of=join_id(ORGANIZATION, "signer"), answers=(Answer(type="source", text=HINT),))
"""Joins the question about the signers that the policies of a cluster are compared with."""
type Locate = Callable[[Attachment], At]
"""Returns the location of an attachment for reports."""


def attachment_facts(
    image: str,
    attachments: ImageWithAttachments,
    trust: TrustedSigners,
    locate: Locate,
    cache: VerificationCache = NO_CACHE,
) -> Iterator[tuple[str, Fact] | Gap]:
    """Yield the signatures and attestations of an image with their IDs, and gaps for everything that could not be read
    or verified.

    `image` is the ID of the image. The verification results are also stored in `cache`.
    """
    for error in attachments.errors:
        yield RequestError(error.reason, error.hint, hint_type=error.hint_type).gap(error.kind, image)
    seen = set()
    for attachment in attachments.attachments:
        result = attachment.result or verify_attachment(attachment, attachments.digests, trust, cache)
        identity = f"{image}/{result.name}"
        if identity in seen:
            continue  # the same content is attached to the index and to a platform
        seen.add(identity)
        template: Any = result.signature or result.attestation
        fact = replace(template, at=locate(attachment), image=image)
        yield identity, fact
        kind = result.name.partition("/")[0]
        gaps = {"verified": f"The {kind} could not be verified: {fact.fault}."} if fact.verified is None else {}
        if isinstance(fact, ImageAttestation) and fact.also_by is None:
            gaps["also_by"] = f"It is unknown whether another signer also created it: {trust.key_errors[0]}."
        for field, reason in gaps.items():
            yield Gap(
                f"image_{kind}.{field}",
                identity,
                reason,
                "registry.unverified" if field == "verified" else "registry.unknown-signers",
                values=list_cited(reason),
                hint=HINT,
                hint_type="source",
                topic=_WITHOUT_SIGNERS if fact.fault == NO_TRUSTED_SIGNERS else UNSET,
                source=fact.at.source,
                line=fact.at.line,
                origin="live",
            )


def verify_attachment(
    attachment: Attachment, digests: list[str], trust: TrustedSigners, cache: VerificationCache
) -> AttachmentResult:
    """Verify an attachment of the image with these digests, and store the result in `cache`."""
    try:
        result = _build_result(attachment, digests, *_verify(attachment, digests, trust))
    except (LookupError, TypeError, ValueError, AttributeError, RecursionError) as error:
        log.debug("attached to %s", attachment.subject_digest, exc_info=True)
        verdict = SignatureResult(None, f"internal error ({type(error).__name__})")
        return _build_result(attachment, digests, verdict, Statement("", None, []))
    cache.save(attachment, digests, result)
    return result


def _hash_content(attachment: Attachment) -> str:
    """Return a hash of the attachment. It includes the signature, because all signatures of cosign 2 for an image have
    the same payload."""
    if attachment.digest and not attachment.signature:
        return attachment.digest.removeprefix("sha256:")
    return hashlib.sha256(attachment.data + attachment.signature.encode()).hexdigest()


def _build_result(
    attachment: Attachment, digests: list[str], verdict: SignatureResult, statement: Statement
) -> AttachmentResult:
    # a statement can name the index and its platforms, and can be attached to another object than those
    subjects = statement.subject_digests
    subject = attachment.subject_digest if attachment.subject_digest in subjects or not subjects else subjects[0]
    common: dict[str, Any] = {
        "at": At(source=""),
        "origin": "live",
        "image": "",
        "on": subject,
        "storage": attachment.storage,
        "verified": verdict.is_valid,
        "fault": verdict.fault,
        "signer": verdict.signer,
        "identity": verdict.identity,
        "logged_at": verdict.logged_at,
        "run": verdict.run,
    }
    if attachment.media_type == SIMPLE_SIGNING or statement.predicate_type == SIGNATURE_TYPE:
        return AttachmentResult(f"signature/{_hash_content(attachment)}", signature=ImageSignature(**common))
    predicate = read_predicate(statement.predicate_type, statement.predicate, digests)
    attestation = ImageAttestation(
        **common,
        predicate=predicate.predicate,
        predicate_type=statement.predicate_type,
        problems=predicate.problems,
        builder=predicate.builder,
        build_type=predicate.build_type,
        also_by=verdict.also_by,
        source=predicate.source,
        commits=predicate.commits,
        other_commits=predicate.other_commits or UNSET,
        invocation=predicate.invocation,
        components=predicate.components,
        described=predicate.described,
    )
    return AttachmentResult(f"attestation/{_hash_content(attachment)}", attestation=attestation)


def _verify(attachment: Attachment, digests: list[str], trust: TrustedSigners) -> tuple[SignatureResult, Statement]:
    no_statement = Statement("", None, [])
    try:
        if attachment.media_type not in BUNDLES:
            envelope = attachment.data if attachment.media_type == ENVELOPE else b""
            material = VerificationMaterial(
                attachment.certificate.encode(),
                _parse_or_skip(parse_annotated_entry, attachment.log_entry),
                _parse_or_skip(parse_annotated_timestamp, attachment.timestamp),
                envelope,
            )
            if attachment.media_type == SIMPLE_SIGNING:
                data, signature, digest = attachment.data, attachment.signature, attachment.subject_digest
                return verification.verify_simple_signature(data, signature, material, digest, trust), no_statement
            return verification.verify_envelope(parse_object(attachment.data), material, digests, trust)
        document = parse_object(attachment.data)
        _check_alternatives(document)
        stored = get_value(document, "verificationMaterial")
        certificate = get_value(stored, "certificate") or get_value(stored, "x509CertificateChain", "certificates", 0)
        certificate_data = decode_base64(get_value(certificate, "rawBytes")) if certificate is not None else b""
        material = VerificationMaterial(
            certificate_data,
            _parse_or_skip(parse_bundle_entries, stored),
            _parse_or_skip(parse_bundle_timestamps, stored),
            max_signatures=1,
        )
        return verification.verify_envelope(get_value(document, "dsseEnvelope"), material, digests, trust)
    except InvalidContent as error:
        return SignatureResult(False, str(error)), no_statement


def _check_alternatives(bundle: dict[str, Any]) -> None:
    """Check that a bundle does not contain two alternatives, because another client could use the other one.

    Raises InvalidContent.
    """
    for value, names in (
        (bundle, ("messageSignature", "dsseEnvelope")),
        (get_value(bundle, "verificationMaterial"), ("publicKey", "certificate", "x509CertificateChain")),
    ):
        present_names = [name for name in names if get_value(value, name) is not None]
        if len(present_names) > 1:
            raise InvalidContent(f"it contains both `{present_names[0]}` and `{present_names[1]}`")


def _parse_or_skip[T](parse: Callable[[Any], list[T]], value: Any) -> list[T]:
    """Return log entries or timestamps. Invalid ones are treated like missing ones."""
    try:
        return parse(value)
    except InvalidContent:
        return []


def read_predicate(predicate_type: str, predicate: Any, digests: Collection[str]) -> PredicateContent:
    """Read the predicate of a statement. `digests` are those of the image and its platforms.

    A valid signature does not mean that the content is useful. For example, cosign also signs an empty predicate.
    """
    kind: Predicate = "provenance" if is_provenance(predicate_type) else "sbom" if is_sbom(predicate_type) else "other"
    if kind == "other":
        return PredicateContent("other")
    if predicate in (None, {}, [], ""):
        return PredicateContent(kind, ["its predicate is empty"])
    if isinstance(predicate, dict) and {"_type", "predicateType", "predicate"} <= predicate.keys():
        return PredicateContent(kind, ["its predicate contains another statement instead of the content"])
    if kind == "provenance":
        return read_provenance(predicate_type, predicate)
    return read_sbom(predicate_type, predicate, digests)
