"""Determines which images are verified if the validations of an ImageValidatingPolicy filter them."""

import re

from msgspec.structs import replace

from auditor.collectors.kubernetes.admission.rules import Claim
from auditor.collectors.kubernetes.kyverno.image_policies.validations import Prefixes, Verification
from auditor.collectors.kubernetes.patterns.automata import STAR, wildcard


def includes_all_images(begins: Prefixes, references: list[str]) -> bool:
    """Return whether a filter certainly includes every image that matches the policy's globs."""
    return begins == () or (begins is not None and all(head.startswith(begins) for head in list_heads(references)))


def list_heads(references: list[str]) -> list[str]:
    """Return the text of each glob before its first wildcard. A policy without globs matches every image."""
    return [re.split(r"[*?\[{\\]", text)[0] for text in references] or [""]


def includes_filter(begins: Prefixes, other_begins: Prefixes) -> bool:
    """Return whether a filter certainly includes every image of another filter."""
    return begins == () or (
        begins is not None and bool(other_begins) and all(text.startswith(begins) for text in other_begins or ())
    )


def limit_claim(claim: Claim, verified: list[Verification]) -> Claim:
    """Limit a claim to images that one of these validations verifies in each kind of container. Without validations,
    the claim is unchanged."""
    if not verified:
        return claim
    globs = len(claim.references)
    texts = list(dict.fromkeys(text for verification in verified for text in verification.begins or ()))
    kinds = {kind for verification in verified for kind in verification.categories}

    def decides(matching: int) -> bool:
        prefixes = {text for number, text in enumerate(texts, globs) if matching >> number & 1}
        verified_kinds = {
            kind
            for verification in verified
            if verification.begins == () or prefixes & {*(verification.begins or ())}
            for kind in verification.categories
        }
        return bool(matching & ((1 << globs) - 1)) and verified_kinds == kinds

    beginning = [[*wildcard(text), STAR] for text in texts]
    return replace(claim, references=[*claim.references, *beginning], decides=decides)
