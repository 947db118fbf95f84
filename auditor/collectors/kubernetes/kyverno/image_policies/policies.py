"""Kyverno's ImageValidatingPolicy and NamespacedImageValidatingPolicy with their defaults (read at v1.19)."""

from functools import partial

from auditor.analysis.kubernetes.objects import Object
from auditor.analysis.kubernetes.values import Reader, items
from auditor.collectors.kubernetes.admission import refusals as api_server
from auditor.collectors.kubernetes.admission.policies import AnyPolicy
from auditor.collectors.kubernetes.kyverno.attestations import PolicyAttestation, policy_attestations
from auditor.collectors.kubernetes.kyverno.image_policies.validations import (
    Demanded,
    Payload,
    UnsupportedExpression,
    Verification,
    expression_requirements,
    mentions,
    unknown_names,
)
from auditor.collectors.kubernetes.kyverno.installation import PER_RULE_ACTIONS, Kyverno
from auditor.collectors.kubernetes.kyverno.kinds import NAMESPACED_IMAGE_VALIDATING_POLICY
from auditor.model.record import Remark
from auditor.readers.text.yaml import Node


class ImagePolicy(AnyPolicy, frozen=True):
    """An ImageValidatingPolicy or NamespacedImageValidatingPolicy."""

    namespace: str
    references: list[str]
    by_expression: Node | None
    """CEL expression that selects images, None if only globs do."""
    denies: bool
    """Whether violations are rejected: `validationActions` is empty or contains Deny."""
    at_admission: bool
    failure_policy: str
    timeout_seconds: int
    required: bool
    """As written, like the next two settings. `effective_settings` returns whether Kyverno uses them."""
    mutate_digest: bool
    verify_digest: bool
    verified: list[Verification]
    not_understood: list[Node]
    """Validations that verify images in an unsupported way."""
    payloads: list[Payload]
    payloads_unclear: list[Node]
    """Validations that read the content of attestations in an unsupported way."""
    attestations: list[PolicyAttestation]
    defects: list[Remark]


def read_image_policy(obj: Object, identity: str, release: tuple[int, int] | None = None) -> ImagePolicy:
    """Return a policy with its defaults and defects. `release`: version of Kyverno, None if unknown."""
    reader = Reader(obj.document)
    spec = obj.node.get("spec")
    references, by_expression = [], None
    for reference in items(spec, "matchImageReferences"):
        glob = reference.get("glob")
        if glob is not None:
            references.append(reader.text(glob))
        else:
            by_expression = reference.get("expression") or reference
    attestations = list(policy_attestations(items(spec, "attestations")))
    requirements, unclear, contents = _validations(spec, reader, {a.name for a in attestations})
    verified = [requirement for requirement in requirements if isinstance(requirement, Verification)]

    get = partial(obj.node.get, "spec")
    actions = reader.texts(get("validationActions"))
    mode = reader.text(get("evaluation", "mode"))
    result = ImagePolicy(
        object=obj,
        id=identity,
        namespace=obj.namespace if obj.kind == NAMESPACED_IMAGE_VALIDATING_POLICY.kind else "",
        references=references,
        by_expression=by_expression,
        denies=not actions or "Deny" in actions,
        at_admission=mode in {"", "Kubernetes"} and reader.boolean(get("evaluation", "admission", "enabled"), True),
        failure_policy=reader.choice(get("failurePolicy"), ("Ignore", "Fail")),
        timeout_seconds=reader.integer(get("webhookConfiguration", "timeoutSeconds"), 10),
        required=reader.boolean(get("validationConfigurations", "required"), True),
        mutate_digest=reader.boolean(get("validationConfigurations", "mutateDigest"), True),
        verify_digest=reader.boolean(get("validationConfigurations", "verifyDigest"), True),
        verified=verified,
        not_understood=unclear,
        payloads=[requirement for requirement in requirements if isinstance(requirement, Payload)],
        payloads_unclear=contents,
        attestations=attestations,
        defects=reader.defects,
    )
    names = {reader.text(a.get("name")) for a in items(spec, "attestors")}
    for name in sorted({n for v in verified for n in v.attestors} - names):
        reader.defect(f"a validation refers to attestor `{name}`, which the policy does not define", spec or obj.node)
    for message, node in api_server.object_defects(obj, release):
        reader.defect(message, node)
    reader.check_keys(obj.node)
    return result


def _validations(spec: Node | None, reader: Reader, names: set[str]) -> tuple[list[Demanded], list[Node], list[Node]]:
    """Return (requirements, unsupported expressions that verify images, unsupported expressions that read
    attestations)."""
    requirements: list[Demanded] = []
    unclear: list[Node] = []
    contents: list[Node] = []
    verified: set[str] = set()
    variables = {variable.text_at("name"): variable.text_at("expression") for variable in items(spec, "variables")}
    for variable in items(spec, "variables"):
        for message in unknown_names(variable.text_at("expression"), names):
            reader.defect(message, variable)
    for validation in items(spec, "validations"):
        expression = validation.get("expression")
        if expression is None:
            reader.defect("a validation has no `expression`", validation)
            continue
        for message in unknown_names(expression.text, names):
            reader.defect(message, expression)
        try:
            demands = expression_requirements(expression.text, variables)
        except UnsupportedExpression:
            if mentions(expression.text, variables, "verify"):
                unclear.append(expression)
            if mentions(expression.text, variables, "extractPayload"):
                contents.append(expression)
            continue
        for demand in demands:
            if isinstance(demand, Verification):
                verified.add(demand.attestation)
            elif demand.attestation not in verified and not unclear:
                reader.defect(
                    f"a validation reads attestation `{demand.attestation}` before it verifies the signature, so every Pod is rejected",
                    expression,
                )
        requirements += demands
    return requirements, unclear, contents


def effective_settings(policy: ImagePolicy, kyverno: Kyverno) -> tuple[bool | None, bool | None, bool | None]:
    """Return (required, mutateDigest, verifyDigest) as Kyverno uses them. Before 1.19 they have no effect. None if this
    depends on an unknown version."""
    settings = (policy.required, policy.mutate_digest, policy.verify_digest)
    if kyverno.version is None:
        required, mutate, verify = (None if value else False for value in settings)
        return required, mutate, verify
    return settings if kyverno.version >= PER_RULE_ACTIONS else (False, False, False)
