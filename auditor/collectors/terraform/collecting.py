"""Collect the trust policies of all Terraform folders."""

from __future__ import annotations

import os
from collections.abc import Iterable, Iterator
from dataclasses import replace
from pathlib import Path

import msgspec

from auditor.collectors.terraform import KINDS, Config, aws, azure, claims, gcp, issuers, modules
from auditor.collectors.terraform.accepted import list_accepted
from auditor.collectors.terraform.formulas import Formula, find_requirements, is_always_true
from auditor.collectors.terraform.grants import find_environment, find_identity
from auditor.collectors.terraform.instances import list_module_calls
from auditor.collectors.terraform.modules import Folder
from auditor.collectors.terraform.published_modules import add_resources, is_supported
from auditor.collectors.terraform.roles import find_role
from auditor.collectors.terraform.trust import Trust
from auditor.collectors.terraform.values import Unknown
from auditor.evidence.context import CollectContext
from auditor.model import At, Fact, Gap
from auditor.model.facts.federation import FederationTrust
from auditor.model.record import Remark
from auditor.readers.text.hcl.trusts import suggests_federation
from auditor.readers.text.sentence import sentence

_NO_CONDITION = "There is no condition, so any token from the issuer can assume the role."


def collect(config: Config, context: CollectContext) -> Iterator[tuple[str, Fact] | Gap]:
    """Yield trust policies for external issuers, and gaps for everything that could not be read."""
    files_by_folder, missing = modules.find_files(config.paths, context)
    for path, reason in missing:
        source = context.mention(path, status=reason).source
        hint = (
            "Correct `sources.terraform.paths`."
            if reason == modules.MISSING
            else "Make it readable for the user who runs the audit."
        )
        yield Gap(
            kind=KINDS[0], path=context.fact_id(path), reason=f"{context.uri(path)} {reason}.", source=source, hint=hint
        )
    folders: dict[Path, Folder] = {}
    incomplete: dict[Path, str] = {}
    budget = [modules.MAX_TOTAL]
    for path, paths in sorted(files_by_folder.items()):
        folders[path], unreadable = modules.read_folder(path, paths, context, budget)
        for file, reason, line in unreadable:
            incomplete[path] = f"{context.uri(file)} could not be read: {reason}"
            source = context.mention(file, status=reason).source
            yield Gap(
                kind=KINDS[0],
                path=context.fact_id(file),
                reason=f"{context.uri(file)} could not be read: {reason}.",
                source=source,
                line=line,
            )
    modules.connect_modules(folders)
    for folder in folders.values():
        folder.unread = next((reason for path, reason in (*incomplete.items(), *missing) if path != folder.path), "")
    for folder in folders.values():
        yield from _find_unread_modules(folder, folders, context)
        yield from _collect_trusts(folder, config, incomplete.get(folder.path, ""), context)


def _find_unread_modules(folder: Folder, folders: dict[Path, Folder], context: CollectContext) -> Iterator[Gap]:
    """Yield gaps for modules that probably configure identity federation, judging by their name, and whose files are
    not read."""
    for call in folder.calls:
        source = call.body.attributes.get("source")
        name = str(source.value) if source is not None and source.kind == "literal" else ""
        is_read = name.startswith(".") and (folder.path / name).resolve() in {path.resolve() for path in folders}
        if not is_read and not is_supported(name) and suggests_federation(name, call.name):
            at = call.at(call.body.line, call.body.column)
            hint = (
                "Add the folder of the module to `sources.terraform.paths`."
                if name.startswith(".")
                else "Copy the module into the repository, or audit the repository that contains it."
            )
            yield Gap(
                kind=KINDS[0],
                path=f"{context.fact_id(call.path)}#module.{call.name}",
                reason=f"The files of module {name[:120]} are not read.",
                source=at.source,
                line=at.line,
                hint=hint,
            )


def _collect_trusts(
    folder: Folder, config: Config, incomplete: str, context: CollectContext
) -> Iterator[tuple[str, Fact] | Gap]:
    """Yield the trust policies of a folder. If they differ between the calls of a module, yield those of each call."""
    calls = [call._replace(folder=add_resources(call.folder)) for call in list_module_calls(folder)]
    roots = [Path(os.path.relpath(call.root, context.place_of(call.root).root)).as_posix() for call in calls]
    trusts_by_call = [
        [*gcp.find_trusts(call.folder), *aws.find_trusts(call.folder), *azure.find_trusts(call.folder)]
        for call in calls
    ]
    for call, root, trusts in zip(calls, roots, trusts_by_call, strict=True):
        for trust in trusts:
            trust.serves, trust.acts_as = (
                find_environment(trust.resource, call.folder, call.name, root),
                find_identity(trust.resource, call.folder),
            )
            trust.role = find_role(trust, call.folder)
    facts = [
        [item for trust in trusts for item in _build_fact(trust, "", config, incomplete, context)]
        for trusts in trusts_by_call
    ]
    comparable = [[_without_role(item) for item in items] for items in facts]
    if all(items == comparable[0] for items in comparable):
        yield from map(_merge_roles, zip(*facts, strict=True))
        return
    has_several_roots = len(set(roots)) > 1
    for call, root, trusts in zip(calls, roots, trusts_by_call, strict=True):
        for trust in trusts:
            yield from _build_fact(
                trust, f"{root}/{call.name}" if has_several_roots else call.name, config, incomplete, context
            )


def _without_role(item: tuple[str, FederationTrust] | Gap) -> tuple[str, FederationTrust] | Gap:
    """Return a trust policy without the fields that only connect it with jobs."""
    return item if isinstance(item, Gap) else (item[0], msgspec.structs.replace(item[1], roles=[], accepts=[]))


def _merge_roles(items: tuple[tuple[str, FederationTrust] | Gap, ...]) -> tuple[str, FederationTrust] | Gap:
    """Combine the equal trust policies of several calls of a module into one with the roles of all calls."""
    if isinstance(items[0], Gap):
        return items[0]
    identity, first = items[0]
    trusts = [item[1] for item in items if not isinstance(item, Gap)]
    roles = list(dict.fromkeys(role for trust in trusts for role in trust.roles))
    accepts = [alternative for alternative in first.accepts if all(alternative in trust.accepts for trust in trusts)]
    return identity, msgspec.structs.replace(first, roles=roles, accepts=accepts)


def _build_fact(
    trust: Trust, module: str, config: Config, incomplete: str, context: CollectContext
) -> Iterator[tuple[str, FederationTrust] | Gap]:
    """Convert a trust to a fact and its gaps. `module` is the address of the module call, if there are several."""
    address = module + trust.resource.address
    identity = f"{context.fact_id(trust.resource.path)}#{address}{trust.part}"
    condition: Formula | Unknown = Unknown(incomplete) if incomplete else trust.condition
    if trust.resource.repeated and isinstance(condition, Unknown) and not incomplete:
        condition = replace(condition, reason=f"{condition.reason}; the resource has several instances")
    requirements = find_requirements(condition) if isinstance(condition, Formula) else None
    open_access = [] if incomplete or not trust.beside else [Remark(message=trust.beside, at=trust.place)]
    issuer = trust.issuer if isinstance(trust.issuer, str) else None
    product = issuers.find_product(
        issuer, config.issuers, requirements.terms.get("sub") if requirements is not None else None
    )
    if requirements is not None and (
        requirements.never or claims.is_contradictory(requirements.terms, product)
    ):  # no token satisfies it
        return
    undetermined = claims.find_undetermined_term(requirements.terms, product) if requirements is not None else None
    if undetermined is not None:
        condition, requirements = undetermined, None
    is_role = trust.cloud == "aws" and not trust.beside and product not in claims.PRODUCTS
    if is_role and isinstance(condition, Formula) and is_always_true(condition):
        product, open_access = issuers.ANY, [Remark(message=_NO_CONDITION, at=trust.place)]
    unknown_condition = "" if open_access else condition
    reasons = {
        "issuer": trust.issuer,
        "product": trust.issuer if product is None else "",
        "pins": unknown_condition,
        "any_branch": unknown_condition,
    }
    yield from (
        _build_gap(name, value, identity, trust.place) for name, value in reasons.items() if isinstance(value, Unknown)
    )
    yield (
        identity,
        FederationTrust(
            at=trust.place,
            cloud=trust.cloud,
            resource=address,
            issuer=issuer,
            product=product,
            pins=[]
            if open_access
            else None
            if requirements is None
            else claims.build_pins(requirements.terms, product, trust.cloud),
            any_branch=open_access or (None if requirements is None else _describe_alternatives(requirements.wider)),
            grants=trust.grants,
            serves=trust.serves,
            acts_as=f"{context.fact_id(trust.resource.path.parent)}#{module}{trust.acts_as}"
            if "$" in trust.acts_as
            else trust.acts_as,
            roles=[trust.role] if trust.role is not None and product == issuers.GITHUB else [],
            accepts=list_accepted(condition) if isinstance(condition, Formula) and product == issuers.GITHUB else [],
        ),
    )


def _build_gap(name: str, value: Unknown, identity: str, at: At) -> Gap:
    subject = "issuer" if name in {"issuer", "product"} else "condition"
    location = value.at or at
    hint = "Write the value directly, or as a local value or the default of a variable."
    return Gap(
        kind=f"{KINDS[0]}.{name}",
        path=identity,
        reason=sentence(f"The {subject} is unknown: {value.reason}"),
        source=location.source,
        line=location.line,
        hint=hint,
    )


def _describe_alternatives(requirements: Iterable[tuple[str, At]]) -> list[Remark]:
    return [Remark(message=f"One alternative accepts tokens with any `{claim}`.", at=at) for claim, at in requirements]
