"""Find the role bindings of Google Cloud that share a provider. A narrower condition of such a provider would lock out
the jobs of its other accounts, so each binding must be narrowed instead."""

from collections import Counter
from typing import Literal, NamedTuple

from auditor.collectors.terraform.formulas import Formula
from auditor.collectors.terraform.modules import Resource
from auditor.collectors.terraform.trust import Trust
from auditor.collectors.terraform.values import Values, to_outline
from auditor.model.facts.federation import SharedProvider
from auditor.model.place import At
from auditor.model.record import group_by
from auditor.readers.text.hcl.tree import Expr


class Binding(NamedTuple):
    """One member of a role binding, with one provider of its pool."""

    trust: Trust
    pool: str
    """The pool, as in the member."""
    selector: str
    """The end of the member, such as `attribute.repository/my-org/pay`."""
    at: At
    expression: Expr


def mark_shared_providers(bindings: list[Binding], values: Values) -> None:
    """Set `shared_provider` in the trusts whose provider serves several accounts or members, and move their location to
    the member."""
    by_provider = group_by(bindings, lambda each: each.trust.provider.address if each.trust.provider else "")
    for same in by_provider.values():
        provider = same[0].trust.provider
        if provider is None or len({(_name_account(each.trust.resource, values), each.selector) for each in same}) < 2:
            continue
        members = Counter(each.at for each in same)
        for each in same:
            argument = _find_argument(each) if members[each.at] == 1 else ""
            each.trust.shared_provider = _describe_member(provider, each.pool, argument, values)
            if isinstance(each.trust.condition, Formula):  # otherwise, the gap refers to the condition
                each.trust.at = each.at


def _name_account(resource: Resource, values: Values) -> str:
    """Return the service account of a binding, or "" for direct access."""
    if "service_account_id" not in resource.body.attributes:
        return ""
    name = to_outline(values.attribute(resource.body, "service_account_id"))
    return resource.address if "${...}" in name else name


def _find_argument(binding: Binding) -> Literal["member", "members", ""]:
    """Return the argument in which the member has an expression of its own."""
    resource = binding.trust.resource
    if resource.module or resource.repeated or "[" in resource.name:
        return ""
    if resource.body.attributes.get("member") is binding.expression:
        return "member"
    members = resource.body.attributes.get("members")
    return "members" if members and members.kind == "list" and members is not binding.expression else ""


def _describe_member(
    provider: Resource, pool: str, argument: Literal["member", "members", ""], values: Values
) -> SharedProvider:
    mapping = values.attribute(provider.body, "attribute_mapping")
    names = [key for key, value in mapping.items() if value == "assertion.sub"] if isinstance(mapping, dict) else None
    start = "iam.googleapis.com/" + pool.replace("${...}", "FILL_IN")
    if names is None or "google.subject" in names:
        return SharedProvider(member=f"principal://{start}/subject/", argument=argument)
    name = min(names, default="attribute.sub")
    return SharedProvider(member=f"principalSet://{start}/{name}/", argument=argument, lacks_attribute=not names)
