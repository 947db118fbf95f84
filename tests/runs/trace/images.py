"""The evidence of the example organization, extended by registry data for the image of a compliant service."""

import functools
from typing import Any

import msgspec

from auditor.model import Evidence, Gap
from auditor.model.evidence import Facts
from auditor.model.facts.images import Image, ImageAttestation, ImagePlatform, ImageSignature
from auditor.model.place import At, source_id
from tests import auditing

DIGEST = f"sha256:{'a0d17042' * 8}"
ARM = f"sha256:{'0a' * 32}"
ID = f"organization/image/ghcr.io/my-org/pay@{DIGEST}"
MERGED = "b6201498112989968fcb8dd850e36a9007c6c9c5"
"""The commit of pull request 12."""
_AT = At(source=source_id("my-org/pay/charts/pay/Chart.yaml"), line=1)
_MADE: dict[str, Any] = {
    "at": _AT,
    "image": ID,
    "on": DIGEST,
    "storage": "tag",
    "verified": True,
    "fault": "",
    "signer": "release",
    "identity": "5e" * 32,
    "logged_at": "",
}
_SAYS: dict[str, Any] = {
    "predicate_type": "",
    "problems": [],
    "builder": "",
    "source": "",
    "commits": [],
    "invocation": "",
    "components": 0,
    "described": "",
}


def signature(**fields: Any) -> ImageSignature:
    return ImageSignature(**_MADE | fields)


def sbom(**fields: Any) -> ImageAttestation:
    return ImageAttestation(**_MADE | _SAYS | {"predicate": "sbom", "components": 412} | fields)


def provenance(**fields: Any) -> ImageAttestation:
    values = {
        "predicate": "provenance",
        "builder": "https://ci.example/agent",
        "source": "github.com/my-org/pay",
        "commits": [MERGED],
        "invocation": "https://ci.example/runs/7",
    }
    return ImageAttestation(**_MADE | _SAYS | values | fields)


_KINDS = ("image", "image_signature", "image_attestation")


@functools.cache
def demo() -> Evidence:
    """Return the evidence without responses of the registry and the cluster."""
    document = auditing.demo()
    return msgspec.structs.replace(
        document,
        **{kind: {} for kind in _KINDS},
        live=Facts(),
        observed={},
        readable=[kind for kind in document.readable if kind not in _KINDS],
        gaps=[gap for gap in document.gaps if not gap.kind.startswith("image")],
    )


def evidence(*attached: ImageSignature | ImageAttestation, gaps: tuple[Gap, ...] = (), **image: Any) -> Evidence:
    """Return the evidence with the image, its signatures and attestations, and gaps."""
    fact = {
        "at": _AT,
        "repository": "ghcr.io/my-org/pay",
        "digest": DIGEST,
        "tag": "v1.4.0",
        "tagged": DIGEST,
        "observed": False,
        "own": True,
        "used_by": ["my-org/pay/charts/pay"],
        "platforms": [ImagePlatform(platform="linux/arm64", digest=ARM)],
    }
    by_kind: dict[type, dict[str, Any]] = {ImageSignature: {}, ImageAttestation: {}}
    for number, attachment in enumerate(attached):
        by_kind[type(attachment)][f"{ID}/{type(attachment).__name__}/{number}"] = attachment
    return msgspec.structs.replace(
        demo(),
        image={ID: Image(**fact | image)},
        image_signature=by_kind[ImageSignature],
        image_attestation=by_kind[ImageAttestation],
        gaps=[*demo().gaps, *gaps],
        readable=sorted({*demo().readable, *_KINDS}),
    )
