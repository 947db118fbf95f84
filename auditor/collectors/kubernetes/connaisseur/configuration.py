"""Connaisseur's validators and rules, from its ConfigMap or the values of its chart (read at 3.10)."""

from collections.abc import Iterator

from msgspec import Struct

from auditor.analysis.kubernetes.objects import Object
from auditor.analysis.kubernetes.values import Reader, items
from auditor.collectors.kubernetes.admission.policies import AnyPolicy
from auditor.collectors.kubernetes.object_ids import claim_id
from auditor.collectors.kubernetes.patterns.automata import TooComplex
from auditor.collectors.kubernetes.patterns.globs import expand
from auditor.model.ids import join_id
from auditor.model.record import Remark
from auditor.readers.text.yaml import Node, text_of
from auditor.words import clip

TYPES = ("static", "cosign", "notaryv1", "notation")
_PARTS = {"validators", "policy", "alerting"}


class Rule(Struct, frozen=True):
    """An entry of `policy`."""

    id: str
    pattern: str
    node: Node
    validator: Node | None
    kind: str
    unverified: str
    """Why the rule admits images without verification, "" if it verifies them."""
    denies: bool
    """Whether the rule rejects every image."""
    pins: bool
    """Whether Connaisseur replaces the tag in the Pod with the digest."""

    def option(self, key: str) -> Node | None:
        value = self.node.get("with", key)
        return value if value is not None and not value.is_null else None


class Configuration(AnyPolicy, frozen=True):
    """A configuration of Connaisseur. Its object is a ConfigMap, or the values of the chart."""

    rules: list[Rule]
    defects: list[Remark]


def read_configuration(obj: Object, identity: str, root: Node, *, complete: bool) -> Configuration:
    """Return the rules in order, with the defects that prevent Connaisseur from starting.

    `complete`: whether `root` is the complete configuration, so that unknown keys are defects.
    """
    reader = Reader(obj.document)
    validators = {name.text: v for v in items(root, "validators") if (name := v.get("name")) is not None}
    used: set[str] = set()
    rules = [_rule(node, identity, validators, used) for node in items(root, "policy")]
    for message, node in (
        *_configuration_defects(root, complete=complete),
        *(defect for v in validators.values() for defect in _validator_defects(v)),
    ):
        reader.defect(message, node)
    reader.check_keys(root)
    return Configuration(obj, identity, rules, reader.defects)


def _rule(node: Node, identity: str, validators: dict[str, Node], used_ids: set[str]) -> Rule:
    pattern, name = node.text_at("pattern"), node.text_at("validator") or "default"
    validator = validators.get(name)
    kind = text_of(validator, "type")
    approves = validator is not None and validator.boolean_at("approve") is True
    unverified = ""
    if kind == "static" and approves:
        unverified = f"its validator `{name}` approves every image"
    elif kind == "notation" and node.text_at("with", "verificationLevel") == "audit":
        unverified = "its `verificationLevel` is audit, so images with an invalid signature are admitted"
    return Rule(
        id=claim_id(join_id(identity, pattern), used_ids),
        pattern=pattern,
        node=node,
        validator=validator,
        kind=kind,
        unverified=unverified,
        denies=validator is None or (kind == "static" and not approves),
        pins=node.text_at("with", "mode") != "insecureValidateOnly",
    )


def _configuration_defects(root: Node, *, complete: bool) -> Iterator[tuple[str, Node]]:
    for key in ("validators", "policy"):
        if not list(items(root, key)):
            yield f"it has no `{key}`", root
    for key in sorted(set(root.entries or {}) - _PARTS) if complete else ():
        yield f"it has the unknown key `{key[:40]}`", root
    for rule in items(root, "policy"):
        pattern = rule.text_at("pattern")
        if not pattern:
            yield "a rule has no `pattern`", rule
        try:
            expand(pattern)
        except ValueError, TooComplex:
            yield f"`{clip(pattern)}` is not a valid pattern", rule
        for key, allowed in (
            ("mode", {"mutate", "insecureValidateOnly"}),
            ("verificationLevel", {"strict", "permissive", "audit"}),
        ):
            value = rule.text_at("with", key)
            if value and value not in allowed:
                yield f"`{value[:40]}` is not a valid `{key}`", rule.get("with", key) or rule


def _validator_defects(validator: Node) -> Iterator[tuple[str, Node]]:
    name, kind = text_of(validator, "name"), text_of(validator, "type")
    if kind not in TYPES:
        yield f"validator `{name}` has the unknown type `{kind[:40]}`", validator
    approve = validator.get("approve")
    if kind == "static" and approve is not None and approve.tag != "bool":
        yield f"`approve` of validator `{name}` is not a boolean", approve
    roots = list(items(validator, "trustRoots"))
    if kind in {"cosign", "notation", "notaryv1"} and not roots:
        yield f"validator `{name}` has no `trustRoots`", validator
    for root in roots:
        forms = [
            key for key in ("key", "cert", "keyless") if (value := root.get(key)) and (value.text or value.entries)
        ]
        if len(forms) != 1:
            defect = f"combines {' and '.join(forms)}" if forms else "has neither key, cert nor keyless"
            yield f"a trust root of validator `{name}` {defect}", root
        for attribute in ("issuer", "subject") if forms == ["keyless"] else ():
            if not any(root.text_at("keyless", key) for key in (attribute, attribute + "Regex")):
                yield f"a keyless trust root of validator `{name}` has no `{attribute}`", root
