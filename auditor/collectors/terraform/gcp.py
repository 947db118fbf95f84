"""Find Google Cloud workload identity pools, their providers, and the role bindings of their identities."""

import re
from collections.abc import Iterator
from typing import Any, NamedTuple, cast

from auditor.collectors.terraform.formulas import FALSE, TRUE, Formula, all_of, find_requirements
from auditor.collectors.terraform.google_cel import Mapping, convert_condition, parse_mapping
from auditor.collectors.terraform.instances import expand_dynamic_blocks, list_instances
from auditor.collectors.terraform.modules import Folder, Resource
from auditor.collectors.terraform.shared_providers import Binding, mark_shared_providers
from auditor.collectors.terraform.trust import Trust
from auditor.collectors.terraform.values import (
    Ref,
    Unknown,
    Values,
    as_unknown,
    has_placeholder,
    is_dynamic,
    nested_bodies,
    parse_json,
    remove_placeholders,
    to_outline,
    to_text,
)
from auditor.model.place import At
from auditor.readers.text.cel import CelError, Term, parse
from auditor.readers.text.hcl.tree import Body, Expr

PROVIDER = "google_iam_workload_identity_pool_provider"
POLICY = "data.google_iam_policy"
_WHOLE_POOL = (
    "The member is the whole pool, whose providers accept different runs. Specify the subject or the repository."
)
_BINDING = re.compile(r"google_[a-z0-9_]+_iam_(?:member|binding|policy)")
_MEMBER = re.compile(
    r"principal(?:Set)?://iam\.googleapis\.com/(.*?)/(subject/.*|attribute\.[^/]*/.*|group/.*|\*)", re.DOTALL
)

_OTHER_POOL = re.compile(r"/workforcePools/|google_iam_workforce_pool|\.svc\.id\.goog/")
"""Members of other kinds of pools: people, and the workloads of a cluster."""
_PRINCIPAL = re.compile(r"principal(?:Set)?://")
_WORKLOAD = re.compile(r"serviceAccount:|k8s|gke|kube|\bksa|_ksa", re.IGNORECASE)
"""Signs of a service account of Kubernetes, which also gets the role `workloadIdentityUser`."""


def find_trusts(folder: Folder) -> Iterator[Trust]:
    """Yield one trust for each role binding of a pool's identities, and one for each provider without such a
    binding."""
    values = Values(folder)
    resources = list(list_instances(folder))
    providers = [(resource, *_read_provider(resource, values)) for resource in resources if resource.type == PROVIDER]
    bound: set[str] = set()
    bindings: list[Binding] = []
    for resource in resources:
        if not resource.data and resource.is_audited and _BINDING.fullmatch(resource.type):
            for member in _list_members(resource, values):
                match = _MEMBER.fullmatch(to_outline(member.value))
                pool, selector = match.groups() if match else ("", "")
                for trust in _find_binding_trusts(resource, member, providers, values, bound):
                    bindings.append(Binding(trust, pool, selector, member.at, member.expression))
    mark_shared_providers(bindings, values)
    yield from (each.trust for each in bindings if not each.trust.resource.is_foreign)
    for provider, _, issuer, _, condition in providers:
        if provider.address not in bound and not provider.is_foreign:
            yield Trust("gcp", provider, issuer, condition, _locate_condition(provider))


def _locate_condition(resource: Resource) -> Any:
    """Return the location of the condition of a provider, or None."""
    argument = resource.body.attributes.get("attribute_condition")
    return resource.at(argument.line, argument.column) if argument is not None else None


def _read_provider(
    resource: Resource, values: Values
) -> tuple[str, str | Unknown, Mapping | Unknown, Formula | Unknown]:
    """Return (pool, issuer, attribute mapping, condition) of a provider."""
    pool = _identify_pool(values.attribute(resource.body, "workload_identity_pool_id"), values)
    oidc = nested_bodies(resource.body, "oidc")
    if oidc:
        issuer = values.attribute(oidc[0], "issuer_uri")
        issuer = issuer if isinstance(issuer, str) else as_unknown(issuer)
    elif is_dynamic(resource.body, "oidc"):
        issuer = Unknown("it is in a dynamic block")
    else:
        kinds = [kind for kind in ("aws", "saml", "x509") if nested_bodies(resource.body, kind)]
        issuer = f"https://{kinds[0]}.invalid" if kinds else Unknown("the provider specifies none")
    attributes = values.attribute(resource.body, "attribute_mapping")
    mapping = attributes if isinstance(attributes, Unknown) else Mapping()
    if isinstance(attributes, dict):
        mapping = parse_mapping(attributes)
    condition = FALSE if _is_disabled(resource, values) else _read_condition(resource, mapping, values)
    return pool, issuer, mapping, condition


def _is_disabled(provider: Resource, values: Values) -> bool:
    """Return whether the provider or its pool is disabled."""
    pool = values.attribute(provider.body, "workload_identity_pool_id")
    pool_resource = values.folder.resources.get(pool.address) if isinstance(pool, Ref) else None
    return any(
        values.attribute(each.body, "disabled") is True for each in (provider, pool_resource) if each is not None
    )


def _read_condition(resource: Resource, mapping: Mapping | Unknown, values: Values) -> Formula | Unknown:
    """Return the condition of a provider."""
    argument = resource.body.attributes.get("attribute_condition")
    value = None if argument is None else values.evaluate(argument)
    if value is None or value == "":
        return TRUE
    expression = to_outline(value)
    if not remove_placeholders(expression):
        return value if isinstance(value, Unknown) else Unknown("its value is known only when Terraform runs")
    assert argument is not None
    line, column = argument.line, argument.column
    try:
        return convert_condition(
            parse(expression), mapping, lambda offset: resource.at(line + offset, column if offset == 0 else 1)
        )
    except CelError as error:
        return value if isinstance(value, Unknown) else Unknown(f"it is not valid CEL: {error.message}")


def _identify_pool(value: Any, values: Values) -> str:
    """Return the ID of a pool, or the address of its resource. Return "" if it is unknown."""
    if isinstance(value, Ref):
        resource = values.folder.resources.get(value.address)
        pool = values.attribute(resource.body, "workload_identity_pool_id") if resource is not None else None
        return _identify_pool(pool, values) or value.address
    pool_id = to_outline(value)
    return "" if "${...}" in pool_id else pool_id


class Member(NamedTuple):
    """A member of a role binding."""

    part: str
    """The suffix of its ID, if there are several members."""
    value: Any
    at: At
    role: Any
    """The role that the member receives."""
    expression: Expr
    """The expression of the member."""


def _list_members(resource: Resource, values: Values) -> Iterator[Member]:
    """Yield the members of a role binding or policy."""
    if resource.type.endswith("_iam_policy"):
        yield from _read_policy_members(resource, values)
        return
    role = values.attribute(resource.body, "role")
    member = resource.body.attributes.get("member")
    if member is not None:
        yield Member("", values.evaluate(member), resource.at(member.line, member.column), role, member)
    yield from _read_members(resource, resource.body, values, "", role)


def _read_members(resource: Resource, body: Body, values: Values, part: str, role: Any) -> Iterator[Member]:
    """Yield the members in the argument `members` of a binding."""
    argument = body.attributes.get("members")
    if argument is None:
        return
    members = values.evaluate(argument)
    expressions = argument.items if argument.kind == "list" else []
    for index, member in enumerate(members if isinstance(members, list) else [members]):
        member_expression = expressions[index] if index < len(expressions) else argument
        name = f"[{index}]" if isinstance(members, list) and len(members) > 1 else ""
        yield Member(
            part + name, member, resource.at(member_expression.line, member_expression.column), role, member_expression
        )


def _read_policy_members(resource: Resource, values: Values) -> Iterator[Member]:
    """Yield the members of all bindings in a policy, which is a data source or JSON."""
    argument = resource.body.attributes.get("policy_data")
    if argument is None:
        return
    policy_data, at = values.evaluate(argument), resource.at(argument.line, argument.column)
    is_document = isinstance(policy_data, Ref) and policy_data.address.startswith(POLICY + ".")
    document = values.folder.resources.get(policy_data.address) if is_document else None
    if document is not None:
        policy = expand_dynamic_blocks(document.body, values)
        if is_dynamic(policy, "binding"):
            yield Member("", Unknown(f"it is in a dynamic block of {document.address}"), at, None, argument)
        for number, body in enumerate(nested_bodies(policy, "binding")):
            yield from _read_members(document, body, values, f"#{number}", values.attribute(body, "role"))
        return
    decoded_policy = parse_json(policy_data) if isinstance(policy_data, str) else policy_data
    for number, binding in enumerate(decoded_policy.get("bindings") or [] if isinstance(decoded_policy, dict) else []):
        for index, member in enumerate(binding.get("members") or [] if isinstance(binding, dict) else []):
            yield Member(f"#{number}[{index}]", member, at, binding.get("role"), argument)


def _find_binding_trusts(
    resource: Resource, binding_member: Member, providers: list[Any], values: Values, bound: set[str]
) -> Iterator[Trust]:
    """Yield the trusts of a member: one for each provider of its pool. Add these providers to `bound`."""
    part, member, at, role, _ = binding_member
    grants = [role] if isinstance(role, str) else []
    principal = to_outline(member)
    match = _MEMBER.fullmatch(principal)
    if _OTHER_POOL.search(principal):
        return
    pool_providers = [entry for entry in providers if match is not None and _is_same_pool(match[1], entry[1], values)]
    has_unknown_pool = match is None or has_placeholder(match[1].rpartition("/")[2])
    if isinstance(member, Unknown) and has_unknown_pool and not pool_providers:
        if _may_be_federated(binding_member, has_providers=bool(providers)):
            bound.update(provider.address for provider, *_ in providers)  # the member can belong to any pool
            yield Trust("gcp", resource, Unknown(f"the member is unknown: {member.reason}"), member, at, part, grants)
        return
    if not principal.startswith(("principal://", "principalSet://")):
        return
    if match is None:
        unknown = Unknown("the member has an unsupported format")
        yield Trust("gcp", resource, unknown, unknown, at, part, grants)
        return
    bound.update(entry[0].address for entry in pool_providers)
    if not pool_providers:
        unknown = Unknown("the provider of the pool is not defined in these files")
        yield Trust("gcp", resource, unknown, unknown, at, part, grants)
    differing = _find_differing_issuers(pool_providers) if match[2] == "*" else set()
    for provider, _, issuer, mapping, condition in pool_providers:
        own = _convert_member(match[2], mapping, at)
        unknown_parts = [each for each in (condition, own) if isinstance(each, Unknown)]
        combined = unknown_parts[0] if unknown_parts else all_of(condition, cast("Formula", own))
        name = part + (f"@{provider.name}" if len(pool_providers) > 1 else "")
        if issuer in differing:
            yield Trust("gcp", resource, issuer, combined, at, name, grants, beside=_WHOLE_POOL, provider=provider)
        else:
            yield Trust(
                "gcp", resource, issuer, combined, _locate_condition(provider) or at, name, grants, provider=provider
            )


def _find_differing_issuers(providers: list[Any]) -> set[str]:
    """Return the issuers for which several providers of a pool have different conditions."""
    conditions_by_issuer: dict[str, set[Any]] = {}
    for _, _, issuer, _, condition in providers:
        requirements = find_requirements(condition) if isinstance(condition, Formula) else None
        if isinstance(issuer, str) and requirements is not None and not requirements.never:
            conditions_by_issuer.setdefault(issuer, set()).add(
                frozenset((term.claim, term.how, term.values) for term in requirements.terms.values())
            )
    return {issuer for issuer, conditions in conditions_by_issuer.items() if len(conditions) > 1}


def _may_be_federated(member: Member, *, has_providers: bool) -> bool:
    """Return whether an unknown member may be an identity of a pool."""
    texts = " ".join([*map(to_outline, (member.value, *member.value.each)), *_list_words(member.expression)])
    if _OTHER_POOL.search(texts):
        return False
    is_for_pools = "workloadIdentity" in to_text(member.role)
    return (
        _PRINCIPAL.search(texts) is not None
        or (has_providers and "principal" in texts)
        or (is_for_pools and _WORKLOAD.search(texts) is None)
    )


def _list_words(expr: Expr) -> Iterator[str]:
    """Yield the constants and names in an expression."""
    yield to_text(expr.value)
    for item in (*expr.items, *(value for _, value in expr.pairs)):
        yield from _list_words(item)


def _is_same_pool(path: str, pool: str, values: Values) -> bool:
    """Return whether a path such as `projects/N/locations/global/workloadIdentityPools/POOL`, or a reference, refers to
    the pool."""
    last = path.rsplit("/", 1)[-1]
    if last.startswith("${"):
        address, _, _ = last[2:-1].rpartition(".")
        return pool in {"", last, address, _identify_pool(Ref(address), values)}
    return pool in {"", last} or has_placeholder(pool)


def _convert_member(selector: str, mapping: Mapping | Unknown, at: At) -> Formula | Unknown:
    """Return the condition that corresponds to a member."""
    if selector == "*":
        return TRUE
    name, _, value = selector.partition("/")
    root, _, key = {"subject": "google.subject", "group": "google.groups"}.get(name, name).partition(".")
    attribute, literal = Term("member", (Term("name", (), root),), key), Term("literal", (), value)
    return convert_condition(
        Term("in", (literal, attribute)) if name == "group" else Term("==", (attribute, literal)), mapping, lambda _: at
    )
