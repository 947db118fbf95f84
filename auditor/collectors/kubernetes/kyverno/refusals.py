"""Defects for which Kyverno rejects a ClusterPolicy or Policy, as one table for each part of a policy
(`auditor.readers.text.validation_rules`).

A rejected policy has no effect, even if it looks correct.
"""

from collections.abc import Iterator

from auditor.analysis.kubernetes.values import filters, is_set, items, texts
from auditor.collectors.kubernetes.admission import refusals as api_server
from auditor.collectors.kubernetes.kyverno import variables
from auditor.collectors.kubernetes.kyverno.effective_action import ACTIONS_OF_RULES, ENFORCING, contradicting_override
from auditor.collectors.kubernetes.kyverno.kinds import POLICY
from auditor.collectors.kubernetes.kyverno.match import selected_kind
from auditor.collectors.kubernetes.kyverno.policies import Entry, Policy, Rule
from auditor.model.record import Remark
from auditor.readers.text.validation_rules import ValidationRule, Version, Violations, find_violations
from auditor.readers.text.yaml import Node

DEEDS = ("validate", "mutate", "generate", "verifyImages")
_ATTESTORS = ("keys", "keyless", "certificates", "attestor")
_OF_USERS = ("subjects", "roles", "clusterRoles")
_OPERATIONS = {"CREATE", "UPDATE", "DELETE", "CONNECT"}
_COMPARED = ("Equal", "Equals", "NotEqual", "NotEquals", "In", "AnyIn", "AllIn", "NotIn", "AnyNotIn", "AllNotIn")
_MEASURED = tuple(
    f"{of}{than}"
    for of in ("", "Duration")
    for than in ("GreaterThanOrEquals", "GreaterThan", "LessThanOrEquals", "LessThan")
)
OPERATORS = frozenset((*_COMPARED, *_MEASURED))
_DIGESTS = {"", "sha224", "sha256", "sha384", "sha512"}
_NESTED = 8


def _first_node(nodes: Iterator[Node]) -> Node | None:
    return next(nodes, None)


def _spec(policy: Policy) -> Node:
    return policy.object.node.get("spec") or policy.object.node


# upstream: kyverno/kyverno api/kyverno/v1/spec_types.go, up to 1.19
# upstream: kyverno/kyverno pkg/validation/policy/validate.go, up to 1.19
OF_POLICY: tuple[ValidationRule[Policy], ...] = (
    ValidationRule("admission", "`spec.admission` is not a boolean", lambda a, _: a.tag != "bool", since=(1, 8)),
    ValidationRule(
        "admission",
        "`spec.admission` is false, although not all rules validate",
        lambda a, p: a.boolean_at() is False and any(deed != "validate" for r in p.rules for deed in _deeds(r)),
        since=(1, 8),
    ),
    ValidationRule(
        "admission",
        "both `admission` and `background` are false",
        lambda a, p: a.boolean_at() is False and _spec(p).boolean_at("background") is False,
        since=(1, 8),
    ),
    ValidationRule(
        "",
        "the webhook timeout is not between 1 and 30 seconds",
        lambda _, p: p.timeout_seconds not in api_server.TIMEOUTS,
    ),
    ValidationRule(
        "webhookTimeoutSeconds",
        "the webhook timeout is set in both `spec` and `webhookConfiguration`",
        lambda _, p: is_set(_spec(p).get("webhookConfiguration", "timeoutSeconds")),
        since=(1, 13),
    ),
    ValidationRule(
        "",
        "a namespaced policy cannot override actions",
        lambda _, p: p.overrides[0].node if p.object.kind == POLICY.kind and p.overrides else None,
        since=(1, 7),
    ),
    ValidationRule(
        "",
        "two overrides set different actions for the same namespace",
        lambda _, p: contradicting_override(p.overrides),
        since=(1, 8),
    ),
)


def _blocks(rule: Rule) -> Iterator[Node]:
    return (block for key in ("match", "exclude") if (block := rule.node.get(key)) is not None and block.kind == "map")


def _deeds(rule: Rule) -> list[str]:
    return [key for key in DEEDS if (value := rule.node.get(key)) is not None and (value.entries or value.items)]


def _kinds(rule: Rule) -> Iterator[tuple[Node, list[str]]]:
    return (
        (resource_filter, texts(resource_filter.get("resources"), "kinds"))
        for block in _blocks(rule)
        for resource_filter in filters(block)
    )


def _every_kind(rule: Rule) -> Node | None:
    """Return whether a rule must list kinds, because it verifies images or reads each element."""
    has_entries = rule.entries or (rule.validate is not None and is_set(rule.validate.get("foreach")))
    return _first_node(
        resource_filter for resource_filter, kinds in _kinds(rule) if "*" in kinds and (has_entries or len(kinds) > 1)
    )


def _of_no_kind(rule: Rule) -> Node | None:
    if (match := rule.node.get("match")) is None:
        return rule.node
    return _first_node(each for each in filters(match) if not each.texts_at("resources", "kinds"))


def _find_excluded_match(rule: Rule) -> Node | None:
    if any(rule.node.get(key, "all", 0) is not None for key in ("match", "exclude")):
        return None
    matched = [resource_filter.plain() for resource_filter in items(rule.node, "match", "any")]
    return _first_node(
        resource_filter for resource_filter in items(rule.node, "exclude", "any") if resource_filter.plain() in matched
    )


# upstream: kyverno/kyverno api/kyverno/v1/rule_types.go, up to 1.19
# upstream: kyverno/kyverno pkg/validation/policy/validate.go, up to 1.19
OF_RULE: tuple[ValidationRule[Rule], ...] = (
    ValidationRule("", "a rule has no name", lambda _, r: not r.name),
    ValidationRule(
        "",
        f"the name of a rule is longer than {api_server.LONGEST_RULE_NAME} characters",
        lambda _, r: len(r.name) > api_server.LONGEST_RULE_NAME,
    ),
    ValidationRule("", f"a rule has more than one of {', '.join(DEEDS)}", lambda _, r: len(_deeds(r)) > 1),
    ValidationRule("", f"a rule has none of {', '.join(DEEDS)}", lambda _, r: not _deeds(r)),
    ValidationRule("", "`exclude` repeats a filter of `match`", lambda _, r: _find_excluded_match(r), since=(1, 7)),
    ValidationRule("", "a filter in `match` has no `kinds`", lambda _, r: _of_no_kind(r)),
    ValidationRule("", "the kind `*` is not allowed in this type of rule", lambda _, r: _every_kind(r)),
    ValidationRule("", "the variable in `{it}` is not defined", lambda _, r: variables.undefined_variable(r)),
    ValidationRule(
        "",
        "two overrides set different actions for the same namespace",
        lambda _, r: contradicting_override(r.overrides),
        since=(1, 7),
    ),
)
OF_BLOCK: tuple[ValidationRule[Node], ...] = (
    ValidationRule(
        "",
        "a rule has both `any` and `all` in one block",
        lambda b, _: b.get("any", 0) is not None and b.get("all", 0) is not None,
    ),
    ValidationRule(
        "resources", "`resources` is combined with `any` or `all`", lambda r, b: bool(r.entries) and filters(b) != [b]
    ),
    ValidationRule(
        "",
        "`match` and `exclude` cannot contain variables",
        lambda b, _: _first_node(node for node, _ in variables.variables_below(b)),
    ),
)


def _conditions(rule: Rule) -> Iterator[Node]:
    for conditions in (rule.node.get("preconditions"), rule.node.get("validate", "deny", "conditions")):
        if conditions is not None:
            yield from (*items(conditions), *items(conditions, "any"), *items(conditions, "all"))


def _operation(value: Node, condition: Node) -> Node | None:
    if condition.raw_text_at("key").replace(" ", "") != "{{request.operation}}" or (
        value.text.startswith("{{") and value.text.endswith("}}")
    ):
        return None
    return _first_node(
        part for part in (value.children() if value.items is not None else (value,)) if part.text not in _OPERATIONS
    )


# upstream: kyverno/kyverno pkg/validation/policy/validate.go, up to 1.19
OF_CONDITION: tuple[ValidationRule[Node], ...] = (
    ValidationRule(
        "",
        "a condition has no key, operator or value",
        lambda c, _: not all(is_set(c.get(key)) for key in ("key", "operator", "value")),
    ),
    ValidationRule("operator", "`{it}` is not a valid operator", lambda o, _: o.text not in OPERATORS),
    ValidationRule("value", "`{it}` is not a valid operation", _operation),
)


def _user(rule: Rule) -> Node | None:
    narrowed = (
        value
        for block in _blocks(rule)
        for resource_filter in filters(block)
        for key in _OF_USERS
        if (value := resource_filter.get(key)) is not None and value.items
    )
    return _first_node(narrowed) or variables.user_variable(rule)


# upstream: kyverno/kyverno pkg/validation/policy/background.go, up to 1.19
IN_BACKGROUND: tuple[ValidationRule[Rule], ...] = (
    ValidationRule("", "a rule that depends on the requester requires `background: false`", lambda _, r: _user(r)),
    ValidationRule(
        "",
        "a rule that validates a subresource requires `background: false`",
        lambda _, r: _first_node(
            resource_filter
            for resource_filter, kinds in _kinds(r)
            if r.validate is not None and any(selected_kind(kind)[3] for kind in kinds)
        ),
        since=(1, 9),
    ),
    ValidationRule(
        "",
        "the kind `*` requires `background: false`",
        lambda _, r: _first_node(resource_filter for resource_filter, kinds in _kinds(r) if "*" in kinds),
    ),
)


def _nobody(subject: Node) -> bool:
    kind, name, namespace = map(subject.text_at, ("kind", "name", "namespace"))
    return kind not in {"User", "Group", "ServiceAccount"} or not name or (kind == "ServiceAccount" and not namespace)


# upstream: kyverno/kyverno api/kyverno/v1/resource_description_types.go, up to 1.19
# upstream: kyverno/kyverno api/kyverno/v1/user_info_types.go, up to 1.19
OF_FILTER: tuple[ValidationRule[Node], ...] = (
    ValidationRule(
        "resources.name",
        "a filter has both `name` and `names`",
        lambda n, f: bool(n.text) and f.get("resources", "names", 0) is not None,
    ),
    ValidationRule(
        "resources.selector",
        "a `selector` is empty",
        lambda s, _: s.kind == "map" and not any(is_set(v) and (v.entries or v.items) for _, v in s.pairs()),
    ),
    ValidationRule("resources.operations[]", "`{it}` is not a valid operation", lambda o, _: o.text not in _OPERATIONS),
    ValidationRule("subjects[]", "a subject has no kind, name or namespace", lambda s, _: _nobody(s)),
    ValidationRule(
        "roles[]", "the role `{it}` does not have the form namespace:name", lambda r, _: r.text.count(":") != 1
    ),
)


def _notary(entry: Entry) -> Node | None:
    if entry.kind != "Notary":
        return None
    attestors = (each for attestor_set in entry.attestors for each in items(attestor_set, "entries"))
    return _first_node(value for each in attestors for key in ("keys", "keyless") if (value := each.get(key)))


# upstream: kyverno/kyverno api/kyverno/v1/image_verification_types.go, up to 1.19
OF_ENTRY: tuple[ValidationRule[Entry], ...] = (
    ValidationRule(
        "", "an entry of `verifyImages` has no image reference", lambda _, e: not e.references, since=(1, 7)
    ),
    ValidationRule(
        "",
        "image references cannot contain variables",
        lambda n, e: (n.get("imageReferences") or n) if any("{{" in text for text in e.references) else None,
        since=(1, 7),
    ),
    ValidationRule("", "type Notary does not support `keys` or `keyless`", lambda _, e: _notary(e), since=(1, 10)),
)


def _in_range(count: Node, attestor_set: Node) -> bool:
    """Return whether `count` is valid for the number of entries as written."""
    return (
        count.tag == "int"
        and count.text.isdigit()
        and 1 <= int(count.text[:9]) <= len(list(items(attestor_set, "entries")))
    )


# upstream: kyverno/kyverno api/kyverno/v1/image_verification_types.go, up to 1.19
OF_SET: tuple[ValidationRule[Node], ...] = (
    ValidationRule(
        "", "an attestor set has no `entries`", lambda s, _: _first_node(items(s, "entries")) is None, since=(1, 7)
    ),
    ValidationRule(
        "count",
        "`count` is {it}, which is not between 1 and the number of entries",
        lambda c, s: not _in_range(c, s),
        since=(1, 7),
    ),
)


def _attestor_kinds(entry: Node) -> list[str]:
    return [kind for kind in _ATTESTORS if is_set(entry.get(kind))]


def _has_any_key(filter_block: Node, *keys: str) -> bool:
    return any(is_set(value := filter_block.get(key)) and bool(value.text or value.entries) for key in keys)


# upstream: kyverno/kyverno api/kyverno/v1/image_verification_types.go, up to 1.19
OF_ATTESTOR: tuple[ValidationRule[Node], ...] = (
    ValidationRule("", "an attestor is empty", lambda a, _: not _attestor_kinds(a), since=(1, 7)),
    ValidationRule(
        "",
        f"an attestor has more than one of {', '.join(_ATTESTORS)}",
        lambda a, _: len(_attestor_kinds(a)) > 1,
        since=(1, 7),
    ),
    ValidationRule(
        "keys",
        "`keys` has neither publicKeys, kms nor secret",
        lambda k, a: _attestor_kinds(a) == ["keys"] and not _has_any_key(k, "publicKeys", "kms", "secret"),
        since=(1, 7),
    ),
    ValidationRule(
        "keys.signatureAlgorithm",
        "`{it}` is not a valid signature algorithm",
        lambda s, _: s.text not in _DIGESTS,
        since=(1, 7),
    ),
    ValidationRule(
        "certificates",
        "`certificates` has neither cert nor certChain",
        lambda c, a: _attestor_kinds(a) == ["certificates"] and not _has_any_key(c, "cert", "certChain"),
        since=(1, 7),
    ),
    ValidationRule(
        "keyless",
        "`keyless` has neither rekor.url nor roots",
        lambda k, a: _attestor_kinds(a) == ["keyless"] and not (is_set(k.get("rekor")) or _has_any_key(k, "roots")),
        since=(1, 7),
    ),
    ValidationRule("keyless.rekor", "`rekor` has no `url`", lambda r, _: not is_set(r.get("url")), since=(1, 7)),
)


def refusals(policy: Policy, version: Version | None = None) -> list[Remark]:
    """Return the defects for which Kyverno or the API server rejects a policy. `version`: None if unknown."""
    defects = [
        *api_server.object_defects(policy.object, version),
        *find_violations(OF_POLICY, _spec(policy), policy, version),
        *api_server.rule_name_defects([(r.name, r.node) for r in policy.rules]),
    ]
    for rule in policy.rules:
        defects += find_violations(OF_RULE, rule.node, rule, version)
        for condition in _conditions(rule):
            defects += find_violations(OF_CONDITION, condition, condition, version)
        if _spec(policy).boolean_at("background") is not False:
            defects += find_violations(IN_BACKGROUND, rule.node, rule, version)
        for block in _blocks(rule):
            defects += find_violations(OF_BLOCK, block, block, version)
            defects += api_server.filter_defects(block, namespaced=policy.object.kind == POLICY.kind)
            for resource_filter in filters(block):
                defects += find_violations(OF_FILTER, resource_filter, resource_filter, version)
        defects += _check_digest_mutation(policy, rule, version) if version is None or version >= (1, 10) else []
        for entry in rule.entries:
            defects += find_violations(OF_ENTRY, entry.node, entry, version)
            for attestor_set in [*entry.attestors, *(s for a in entry.attestations for s in items(a, "attestors"))]:
                defects += _of_set(attestor_set, version)
    return [*policy.defects, *(Remark(message=message, at=policy.at(node)) for message, node in defects)]


def _of_set(attestor_set: Node, version: Version | None, depth: int = 0) -> Violations:
    yield from find_violations(OF_SET, attestor_set, attestor_set, version)
    for set_entry in items(attestor_set, "entries"):
        yield from find_violations(OF_ATTESTOR, set_entry, set_entry, version)
        nested = set_entry.get("attestor")
        if nested is not None and nested.kind == "map" and depth < _NESTED:
            yield from _of_set(nested, version, depth + 1)


# upstream: kyverno/kyverno pkg/validation/policy/validate.go, since 1.10
def _check_digest_mutation(policy: Policy, rule: Rule, version: Version | None) -> Violations:
    """Return a defect if digests are added although violations are only reported.

    The action of an entry without one is that of the previous entry, or that of the policy.
    """
    action = policy.action
    for entry in rule.entries:
        action = (entry.action if version is None or version >= ACTIONS_OF_RULES else "") or action
        if entry.mutate_digest and action not in ENFORCING:
            yield "`mutateDigest`, which is on by default, requires the action Enforce", entry.node
