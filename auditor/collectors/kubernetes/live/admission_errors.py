"""Interprets the response of a cluster that did not create a Pod: whether it rejected an unsigned image."""

import re
from collections.abc import Container

from msgspec import UNSET, Struct, UnsetType

from auditor.analysis.vocabulary.controllers import CONNAISSEUR, ENGINES, KYVERNO, POLICY_CONTROLLER
from auditor.collectors.kubernetes.engines import KYVERNO_IMAGE_POLICIES
from auditor.model.question import AnswerType
from auditor.readers.text import redact
from auditor.words import sentence

LONGEST = 400
"""Maximum length of a quote."""
ROLE = (
    "Run `auditor init --kubernetes --probe` to print the required account and role. Then set"
    " `sources.kubernetes.probe.context` to a context that uses this account."
)
_SEE = "Correct what the message describes, or use a namespace where it does not apply."

# upstream: kubernetes/kubernetes staging/src/k8s.io/apiserver/pkg/admission/plugin/webhook/errors/statuserror.go, since 1.18
_DENIED = re.compile(r'admission webhook "([^"]+)" denied the request(?:: | )(.*)', re.DOTALL)
_WEBHOOKS = {
    KYVERNO: re.compile(r"(?:^|\.)kyverno\.svc(?:-|$)"),
    POLICY_CONTROLLER: re.compile(r"^policy\.sigstore\.dev$"),
    CONNAISSEUR: re.compile(r"^connaisseur\b"),
}
# upstream: kyverno/kyverno pkg/webhooks/resource/ivpol/handler.go, since 1.14
_FAILED = re.compile(r"(?:^|; )Policy (\S+) failed: ")
"""Matches messages of Kyverno's ImageValidatingPolicies. `error` instead of `failed` means that the image could not be
read."""

# upstream: sigstore/cosign pkg/cosign/verify.go, since 2.0
_UNSIGNED = re.compile(
    r"no signatures (?:found|associated)|no signature is associated with|no valid bundles exist in registry"
)
_NONE_VALID = re.compile(r"no matching signatures")
_UNREAD = re.compile(
    r"dial tcp|connection re(?:fused|set)|no such host|timeout|timed out|deadline exceeded|context canceled|x509: "
    r"|\bEOF\b|UNAUTHORIZED|DENIED|TOOMANYREQUESTS|MANIFEST_UNKNOWN|NAME_UNKNOWN|unexpected status code|"
    r"server gave HTTP"
)
"""Matches errors of registries and transparency logs in messages of admission controllers."""


class Refusal(Struct, frozen=True):
    """The reason why a Pod was not created."""

    said: str = ""
    """Message of the admission controller that rejected the image, "" if it is not certain that one did."""
    reason: str = ""
    """What happened, if `said` is empty."""
    hint: str = ""
    """What to do, if `said` is empty."""
    hint_type: AnswerType | UnsetType = UNSET


def refusal(status: int, message: str, image: str, namespace: str, other_policies: Container[str] = ()) -> Refusal:
    """Interpret a response that contains no Pod. `image` ends with its digest.

    `other_policies`: names of the ImageValidatingPolicies that verify no signatures.
    """
    quoted = redact.remove_secrets(" ".join(message.split()))[:LONGEST]
    denied = _DENIED.search(message)
    if denied is not None:
        return _parse_webhook_rejection(denied[1], denied[2], image, quoted, other_policies)
    if status == 401:
        return Refusal(
            reason="The cluster rejects the credentials.", hint="Log in again, or configure another context."
        )
    if status == 403 and " cannot create resource " in message:
        reason = f"The permission to create Pods in namespace `{namespace}` is missing."
        return Refusal(reason=reason, hint=ROLE, hint_type="source")
    if status == 404 and "namespaces " in message:
        reason = f"The cluster has no namespace `{namespace}`."
        return Refusal(reason=reason, hint="Correct `sources.kubernetes.probe`.", hint_type="source")
    if status >= 500 or "does not support dry run" in message:
        reason = sentence(f"The cluster could not perform the dry run: {quoted or status}")
        return Refusal(reason=reason, hint="Run the command again later.")
    reason = sentence(f"The Pod was rejected for a reason other than its image: {quoted or status}")
    return Refusal(reason=reason, hint=_SEE)


def _parse_webhook_rejection(
    webhook: str, message: str, image: str, quoted: str, other_policies: Container[str]
) -> Refusal:
    engine = next((name for name, pattern in _WEBHOOKS.items() if pattern.search(webhook)), "")
    if not engine:
        reason = sentence(f"The Pod was rejected by a webhook that is not known to verify images: {quoted}")
        return Refusal(reason=reason, hint=_SEE)
    if webhook.startswith(KYVERNO_IMAGE_POLICIES):
        policies = _FAILED.findall(message)
        unsigned = any(name not in other_policies for name in policies)
        if policies and not unsigned:
            return Refusal(
                reason=f"The Pod was rejected by ImageValidatingPolicy `{min(policies)}`, which verifies no image signature.",
                hint="Verify the signature in this policy too, or use a test image that meets it but is not signed.",
            )
    else:
        of_image = image.partition("@")[2] in message
        unsigned = of_image and (
            _UNSIGNED.search(message) is not None
            or (_NONE_VALID.search(message) is not None and _UNREAD.search(message) is None)
        )
    if unsigned:
        return Refusal(said=quoted)
    if _UNREAD.search(message):
        reason = sentence(f"{ENGINES[engine]} rejected the Pod because it could not read the image: {quoted}")
        return Refusal(reason=reason, hint="Give it access to the registry, and use an image that exists.")
    reason = sentence(f"{ENGINES[engine]} rejected the Pod without reporting a missing signature: {quoted}")
    return Refusal(reason=reason, hint=_SEE)
