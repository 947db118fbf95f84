"""Kyverno's ClusterPolicy and Policy with the defaults of the API server (`kyverno.io/v1`, read at v1.19)."""

from collections.abc import Iterator
from functools import partial

from msgspec import Struct

from auditor.analysis.kubernetes.objects import Object
from auditor.analysis.kubernetes.values import Reader, items
from auditor.collectors.kubernetes.admission.policies import AnyPolicy
from auditor.collectors.kubernetes.kyverno.kinds import POLICY
from auditor.model.record import Remark
from auditor.readers.text.node_builder import build_node
from auditor.readers.text.yaml import Node

SPELLINGS = ("audit", "enforce", "Audit", "Enforce")
ACTIONS = ("Audit", "Enforce")


class Override(Struct, frozen=True):
    """An action for certain namespaces. Without names and selector, it applies to all of them."""

    action: str
    namespaces: list[str]
    selector: Node | None
    node: Node


class Entry(Struct, frozen=True):
    """An entry of `verifyImages`."""

    references: list[str]
    skips: list[str]
    action: str
    """"" if it is not set."""
    kind: str
    required: bool
    mutate_digest: bool
    verify_digest: bool
    attestors: list[Node]
    attestations: list[Node]
    node: Node

    @property
    def signatures(self) -> bool:
        """Return whether the entry verifies image signatures. This includes entries without any attestors."""
        return bool(self.attestors) or not self.attestations

    @property
    def only_digests(self) -> bool:
        """Return whether the entry requires no verification, so that it can only add or require digests."""
        return not (self.attestors or self.attestations or self.required)


class Rule(Struct, frozen=True):
    """A rule of a policy."""

    name: str
    node: Node
    entries: list[Entry]
    validate: Node | None = None
    """Node of `validate`, None if it is missing."""
    action: str = ""
    """`failureAction` of `validate`, "" if it is not set."""
    overrides: list[Override] = []


class Policy(AnyPolicy, frozen=True):
    """A ClusterPolicy or Policy."""

    namespace: str
    """"" for a ClusterPolicy."""
    action: str
    """`spec.validationFailureAction`. The default is Audit."""
    overrides: list[Override]
    rules: list[Rule]
    apply_one: bool
    """Whether only the first matching rule applies."""
    failure_policy: str
    timeout_seconds: int
    conditions: list[Node]
    defects: list[Remark]


def read_policy(obj: Object, identity: str) -> Policy:
    """Return a ClusterPolicy or Policy with its defaults and defects. `identity`: ID of its fact."""
    reader = Reader(obj.document)
    spec = obj.node.get("spec")
    get = partial(obj.node.get, "spec")
    webhook = get("webhookConfiguration")
    failure = reader.choice(get("failurePolicy"), ("Ignore", "Fail"))
    of_webhook = reader.choice(get("webhookConfiguration", "failurePolicy"), ("Ignore", "Fail"))
    if failure and of_webhook and webhook is not None:
        reader.defect("`failurePolicy` is set in both `spec` and `webhookConfiguration`", webhook)
    timeout = get("webhookConfiguration", "timeoutSeconds") or get("webhookTimeoutSeconds")
    policy = Policy(
        object=obj,
        id=identity,
        namespace=obj.namespace if obj.kind == POLICY.kind else "",
        action=reader.choice(get("validationFailureAction"), SPELLINGS, "Audit"),
        overrides=[_override(node, reader) for node in items(spec, "validationFailureActionOverrides")],
        rules=[_rule(node, reader, direct=obj.version != "v2beta1") for node in items(spec, "rules")],
        apply_one=reader.choice(get("applyRules"), ("All", "One"), "All") == "One",
        failure_policy=of_webhook or failure,
        timeout_seconds=reader.integer(timeout, 10),
        conditions=list(items(webhook, "matchConditions")),
        defects=reader.defects,
    )
    reader.check_keys(obj.node)
    return policy


def _override(node: Node, reader: Reader) -> Override:
    selector = node.get("namespaceSelector")
    return Override(
        action=reader.choice(node.get("action"), SPELLINGS, "Audit"),
        namespaces=reader.texts(node.get("namespaces")),
        selector=selector if selector is not None and not selector.is_null else None,
        node=node,
    )


# upstream: kyverno/kyverno api/kyverno/v2beta1, up to 1.19
def _rule(node: Node, reader: Reader, *, direct: bool) -> Rule:
    """Read a rule. `direct`: whether this API version allows `resources` directly below `match`, and `image` and `key`
    in an entry."""
    for key in () if direct else ("match", "exclude"):
        if (resources := node.get(key, "resources")) is not None:
            reader.defect(f"kyverno.io/v2beta1 requires `resources` inside `any` or `all` of `{key}`", resources)
    validate = node.get("validate")
    if validate is not None and validate.kind != "map":
        validate = None
    return Rule(
        name=reader.text(node.get("name")),
        node=node,
        entries=[_entry(entry, reader, direct=direct) for entry in items(node, "verifyImages")],
        validate=validate,
        action=reader.choice(validate.get("failureAction"), ACTIONS) if validate else "",
        overrides=[_override(o, reader) for o in items(validate, "failureActionOverrides")] if validate else [],
    )


def _entry(node: Node, reader: Reader, *, direct: bool) -> Entry:
    references = reader.texts(node.get("imageReferences"))
    legacy = reader.text(node.get("image")) if direct else ""
    return Entry(
        references=[*references, legacy] if legacy else references,
        skips=reader.texts(node.get("skipImageReferences")),
        action=reader.choice(node.get("failureAction"), ACTIONS),
        kind=reader.choice(node.get("type"), ("Cosign", "SigstoreBundle", "Notary"), "Cosign"),
        required=reader.boolean(node.get("required"), True),
        mutate_digest=reader.boolean(node.get("mutateDigest"), True),
        verify_digest=reader.boolean(node.get("verifyDigest"), True),
        attestors=[*items(node, "attestors"), *(_legacy_attestor(node) if direct else ())],
        attestations=list(items(node, "attestations")),
        node=node,
    )


# upstream: kyverno/kyverno api/kyverno/v1/image_verification_types.go, up to 1.19
def _legacy_attestor(node: Node) -> Iterator[Node]:
    """Return the older attestor fields of v1 (`key`, or `issuer` with `subject` and `roots`) as an attestor set.
    Kyverno ignores them if the entry has attestations."""
    key, issuer = node.get("key"), node.get("issuer")
    if next(items(node, "attestations"), None) is not None:
        return
    if key is not None and key.text:
        yield build_node({"entries": [{"keys": {"publicKeys": key}}]}, node)
    elif issuer is not None and issuer.text:
        keyless = {name: node.get(name) for name in ("issuer", "subject", "roots")}
        yield build_node({"entries": [{"keyless": keyless}]}, node)
