"""Collect the trust policies of all Terraform folders."""

import os
import re
from collections.abc import Iterable, Iterator
from dataclasses import replace
from pathlib import Path

from msgspec import UNSET, structs

from auditor.collectors.terraform import KINDS, Config, aws, azure, claims, gcp, issuers, modules, published_modules
from auditor.collectors.terraform.accepted import list_accepted, list_alternatives
from auditor.collectors.terraform.entries import Entry, merge_roles, name_instances
from auditor.collectors.terraform.formulas import Formula, find_requirements, is_always_true
from auditor.collectors.terraform.github_claims import find_restriction
from auditor.collectors.terraform.grants import find_environment, find_identity
from auditor.collectors.terraform.inputs import Inputs
from auditor.collectors.terraform.instances import ModuleCall, list_module_calls
from auditor.collectors.terraform.module_tree import ModuleTree
from auditor.collectors.terraform.modules import Folder
from auditor.collectors.terraform.permissions import Permissions
from auditor.collectors.terraform.roles import find_role
from auditor.collectors.terraform.trust import Trust
from auditor.collectors.terraform.values import Unknown, Values
from auditor.evidence.context import CollectContext
from auditor.model import At, Fact, Gap
from auditor.model.facts.federation import FederationTrust
from auditor.model.gap import gap_at
from auditor.model.ids import join_id
from auditor.model.record import Remark
from auditor.readers.text.hcl.trusts import names_federated_identity, suggests_federation
from auditor.words import list_cited, sentence

_NO_CONDITION = "There is no condition, so any token from the issuer can assume the role."
_CLOUDS = {"google_": gcp, "aws_": aws, "azure": azure}
"""Prefix of the types of resources -> the module that finds their trust policies."""
_MAY_TRUST = re.compile(r"aws_iam_role|google_\w*iam_\w+|azure\w+_federated_identity_credential")
"""The types of resources that can be a trust policy."""


def collect(config: Config, context: CollectContext) -> Iterator[tuple[str, Fact] | Gap]:
    """Yield trust policies for external issuers, and gaps for everything that could not be read."""
    files_by_folder, missing = modules.find_files(config.paths, context)
    for path, reason in missing:
        source = context.mention(path, status=reason).source
        gap = Gap(KINDS[0], context.fact_id(path), f"{context.uri(path)} {reason}.", "file.missing", source=source)
        if reason == modules.MISSING:
            yield structs.replace(gap, hint="Correct `sources.terraform.paths`.", hint_type="source")
        else:
            hint = "Make it readable for the user who runs the audit."
            yield structs.replace(gap, code="file.unreadable", hint=hint, hint_type="edit")
    folders: dict[Path, Folder] = {}
    incomplete: dict[Path, str] = {}
    budget = [modules.MAX_TOTAL]
    for path, paths in sorted(files_by_folder.items()):
        folders[path], unreadable = modules.read_folder(path, paths, context, budget)
        for file, reason, line in unreadable:
            incomplete[path] = f"{context.uri(file)} could not be read: {reason}"
            source = context.mention(file, status=reason).source
            message = f"{incomplete[path]}."
            yield Gap(KINDS[0], context.fact_id(file), message, "file.unreadable", source=source, line=line)
    modules.connect_modules(folders)
    for folder in folders.values():
        folder.unread = next((reason for path, reason in (*incomplete.items(), *missing) if path != folder.path), "")
    inputs, audited = Inputs(folders, context, budget), set(folders)

    def connect(calls: list[ModuleCall]) -> list[ModuleCall]:
        return [call._replace(folder=ModuleTree(call.folder, inputs.read_module, audited).view()) for call in calls]

    for folder in folders.values():
        yield from _find_unread_modules(folder, folders, context)
        unread = incomplete.get(folder.path, "")
        if not _may_have_trusts(folder):
            continue
        plain = _list_entries(connect(list_module_calls(folder)), config, unread, context)
        named = [(entry.identity, entry) for entry in plain]
        if not unread and inputs.connect(folder):
            instances = _list_entries(connect(list_module_calls(folder, with_inputs=True)), config, unread, context)
            named = list(name_instances(instances, plain))
        for identity, entry in named:
            yield from entry.outputs(identity)


def _may_have_trusts(folder: Folder) -> bool:
    return any(_MAY_TRUST.fullmatch(resource.type) for resource in folder.resources.values()) or any(
        published_modules.is_supported(modules.source_of(call)) for call in folder.calls
    )


def _find_unread_modules(folder: Folder, folders: dict[Path, Folder], context: CollectContext) -> Iterator[Gap]:
    """Yield gaps for modules that probably configure identity federation, judging by their name or arguments, and
    whose files are not read."""
    for call in folder.calls:
        name = modules.source_of(call)
        is_read = name.startswith(".") and (folder.path / name).resolve() in {path.resolve() for path in folders}
        arguments = (repr(Values(folder).evaluate(value)) for value in call.body.attributes.values())
        if is_read or published_modules.is_supported(name):
            continue
        if suggests_federation(name, call.name) or any(names_federated_identity(text.encode()) for text in arguments):
            at = call.at(call.body.line, call.body.column)
            hint = (
                "Add the folder of the module to `sources.terraform.paths`."
                if name.startswith(".")
                else "Copy the module into the repository, or audit the repository that contains it."
            )
            yield gap_at(
                at,
                KINDS[0],
                join_id(context.fact_id(call.path), f"module.{call.name}"),
                f"The files of module {name[:120]} are not read.",
                "terraform.unread-module",
                values=(name[:120],),
                hint=hint,
                hint_type="source" if name.startswith(".") else "edit",
            )


def _find_trusts(folder: Folder) -> Iterator[Trust]:
    for prefix, cloud in _CLOUDS.items():
        if any(resource.type.startswith(prefix) for resource in folder.resources.values()):
            yield from cloud.find_trusts(folder)


def _list_entries(calls: list[ModuleCall], config: Config, incomplete: str, context: CollectContext) -> list[Entry]:
    """Return the trust policies of a folder. If they differ between its calls, return those of each call."""
    roots = [Path(os.path.relpath(call.root, context.place_of(call.root).root)).as_posix() for call in calls]
    trusts_by_call = [list(_find_trusts(call.folder)) for call in calls]
    for call, root, trusts in zip(calls, roots, trusts_by_call, strict=True):
        if not trusts:
            continue
        permissions, folder = Permissions(call.folder), f"{context.place_of(call.root).name}/{root}".removesuffix("/.")
        for trust in trusts:
            trust.serves = find_environment(trust.resource, call.folder, call.name, root)
            trust.acts_as = find_identity(trust.resource, call.folder)
            trust.role = find_role(trust, call.folder)
            trust.installation = permissions.describe(trust, folder, call.variable_files)
    shared = [
        [entry for trust in trusts if (entry := _build_entry(trust, "", "", config, incomplete, context)) is not None]
        for trusts in trusts_by_call
    ]
    comparable = [[entry.without_roles() for entry in entries] for entries in shared]
    if all(entries == comparable[0] for entries in comparable):
        files = calls[0].variable_files if len(calls) == 1 else ""
        return [replace(merge_roles(list(entries)), variable_files=files) for entries in zip(*shared, strict=True)]
    has_several_roots, result = len(set(roots)) > 1, []
    for call, root, trusts in zip(calls, roots, trusts_by_call, strict=True):
        module, files = f"{root}/{call.name}" if has_several_roots else call.name, call.variable_files
        for trust in trusts:
            trust.serves = find_environment(trust.resource, call.folder, call.name, f"{root}/{files}")
            result.append(_build_entry(trust, module, files, config, incomplete, context))
    return [entry for entry in result if entry is not None]


def _build_entry(
    trust: Trust, module: str, variable_files: str, config: Config, incomplete: str, context: CollectContext
) -> Entry | None:
    """Convert a trust to a fact and its gaps, or return None if it accepts no token. `module` and `variable_files` name
    the call of its folder, if there are several."""
    condition: Formula | Unknown = Unknown(incomplete) if incomplete else trust.condition
    if trust.resource.repeated and isinstance(condition, Unknown) and not incomplete:
        condition = replace(condition, reason=f"{condition.reason}; the resource has several instances")
    requirements = find_requirements(condition) if isinstance(condition, Formula) else None
    open_access = [] if incomplete or not trust.beside else [Remark(message=trust.beside, at=trust.place)]
    issuer = trust.issuer if isinstance(trust.issuer, str) else None
    terms = requirements.terms if requirements is not None else {}
    product = issuers.find_product(issuer, config.issuers, terms.get("sub"))
    if requirements is not None and (requirements.never or claims.is_contradictory(terms, product)):
        return None  # no token satisfies it
    is_github = product == issuers.GITHUB
    alternatives = list_alternatives(condition) if isinstance(condition, Formula) and is_github else []
    fixed = find_restriction(alternatives, terms.values())
    if (undetermined := claims.find_undetermined_term(terms, product) or fixed.doubt) is not None:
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
    gaps = [_build_gap(name, value, trust.place) for name, value in reasons.items() if isinstance(value, Unknown)]
    fact = FederationTrust(
        at=trust.place,
        cloud=trust.cloud,
        resource=module + trust.resource.address,
        issuer=issuer,
        product=product,
        pins=[]
        if open_access
        else None
        if requirements is None
        else claims.build_pins(requirements.terms, product, trust.cloud, fixed.terms),
        any_branch=open_access
        or (None if requirements is None else _describe_alternatives(() if fixed.is_exact else requirements.wider)),
        grants=trust.grants,
        serves=trust.serves,
        acts_as=join_id(context.fact_id(trust.resource.path.parent), f"{module}{trust.acts_as}{variable_files}")
        if "$" in trust.acts_as
        else trust.acts_as,
        roles=[trust.role] if trust.role is not None else [],
        installations=[trust.installation] if trust.installation is not None else [],
        accepts=list_accepted(alternatives, trust.cloud),
        shared_provider=trust.shared_provider or UNSET,
    )
    file = context.fact_id(trust.resource.path)
    return Entry(file, module, trust.resource.address, trust.part, fact, gaps, variable_files)


def _build_gap(name: str, value: Unknown, at: At) -> Gap:
    subject = "issuer" if name in {"issuer", "product"} else "condition"
    location = value.at or at
    hint = "Write the value directly, as a local value, or in a `.tfvars` file of the repository."
    reason = sentence(f"The {subject} is unknown: {value.reason}")
    values = list_cited(value.reason)
    return gap_at(location, f"{KINDS[0]}.{name}", "", reason, f"terraform.unknown-{subject}", values=values, hint=hint)


def _describe_alternatives(requirements: Iterable[tuple[str, At]]) -> list[Remark]:
    return [Remark(message=f"One alternative accepts tokens with any `{claim}`.", at=at) for claim, at in requirements]
