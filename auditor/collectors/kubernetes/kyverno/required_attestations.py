"""Creates the facts for attestations that Kyverno's policies require."""

from collections.abc import Iterable, Iterator

from msgspec import UNSET
from msgspec.structs import replace

from auditor.analysis.kubernetes.objects import doubt_gap
from auditor.analysis.kubernetes.values import items
from auditor.collectors import Yielded
from auditor.collectors.kubernetes.admission.builders import PATHS, common_builders, is_one_workflow
from auditor.collectors.kubernetes.admission.extent import Applicability
from auditor.collectors.kubernetes.admission.facts import doubt_sentence, reaches_production_pods
from auditor.collectors.kubernetes.kyverno.attestations import EntryAttestation, PolicyAttestation, rule_attestations
from auditor.collectors.kubernetes.kyverno.builders import ANY_BUILDER, AcceptedBuilders, accepted_builders
from auditor.collectors.kubernetes.kyverno.image_policies.filters import includes_all_images, includes_filter
from auditor.collectors.kubernetes.kyverno.image_policies.policies import ImagePolicy
from auditor.collectors.kubernetes.kyverno.image_policies.validations import CATEGORIES
from auditor.collectors.kubernetes.kyverno.policies import Policy, Rule
from auditor.model.facts.attestations import RequiredAttestation
from auditor.model.place import At
from auditor.model.record import Remark
from auditor.readers.text.yaml import Node


def requirements(policy: Policy, rule: Rule, part: str, reaches: Applicability) -> Iterator[Yielded]:
    """Return the facts for a `verifyImages` rule. `part`: ID of the rule."""
    variables = {name.text for context in items(rule.node, "context") if (name := context.get("name")) is not None}
    for attestation in rule_attestations(rule):
        accepted = accepted_builders(attestation.node, attestation.type, variables)
        if attestation.predicate != "provenance" or attestation.error:
            accepted = AcceptedBuilders(never=accepted.never)
        elif not accepted.ids and not accepted.unsure and _may_have_conditions(attestation):
            unsure = "`validate` in the same entry may also restrict the builder, and `auditor` does not evaluate it"
            accepted = replace(accepted, unsure=unsure)
        written = attestation.entry.references
        references = None if any("{{" in text for text in written) else written
        yield from _list_facts(policy, part, reaches, attestation, references, accepted, policy.at(attestation.at))


def _may_have_conditions(attestation: EntryAttestation) -> bool:
    """Return whether `validate` of the entry contains conditions that can read the attestation by its name."""
    conditions, name = attestation.entry.node.get("validate", "deny", "conditions"), attestation.node.get("name")
    return conditions is not None and name is not None and bool(name.text)


def image_requirements(policy: ImagePolicy, part: str, reaches: Applicability) -> Iterator[Yielded]:
    """Return the facts for an ImageValidatingPolicy."""
    references = None if policy.by_expression is not None else policy.references or ["*"]
    for attestation in policy.attestations:
        is_provenance = attestation.predicate == "provenance" and not attestation.error
        accepted = _required_builders(policy, attestation) if is_provenance else ANY_BUILDER
        yield from _list_facts(policy, part, reaches, attestation, references, accepted, policy.at(attestation.node))


def _required_builders(policy: ImagePolicy, attestation: PolicyAttestation) -> AcceptedBuilders:
    """Return the builders that validations require of an attestation for every kind of container."""
    where = policy.spec("validations") or policy.object.node
    path = tuple(PATHS.get(attestation.type, "").split("."))
    right = path if attestation.form == "referrer" else ("predicate", *path)
    payloads = [p for p in policy.payloads if p.attestation == attestation.name]
    defects = []
    for payload in payloads:
        if payload.path != right and payload.path[-2:] == ("builder", "id"):
            shown = ".".join(payload.path)
            advice = f"for this predicate type, the builder is in `{'.'.join(right)}`"
            defects.append((f"`extractPayload(...).{shown}` does not exist; {advice}", where))
    verifying = [v for v in policy.verified if v.attestation == attestation.name and v.needed > 0]
    verified = {c for v in verifying for c in v.categories}
    conditions = [p for p in payloads if p.path == right and (p.values or p.patterns)]
    wide = {p: text for p in conditions for text in p.patterns if "*" in text and not is_one_workflow(text)}
    comparing = [p for p in conditions if p not in wide]
    defects += [
        (f"CEL compares the `*` in `{p.values[0]}` literally; use `startsWith` with the text before it", where)
        for p in comparing
        if not p.patterns and all("*" in value for value in p.values)
    ]
    pinning = [
        p
        for p in comparing
        if includes_all_images(p.begins, policy.references)
        or all(includes_filter(p.begins, v.begins) for v in verifying)
    ]
    ids: list[set[str]] = []
    missing = []
    for category in CATEGORIES:
        allowed = [{*p.values, *p.patterns} for p in pinning if category in p.categories]
        if allowed:
            ids.append(common_builders(allowed))
        elif category in verified or policy.not_understood:
            missing.append(category)
    if not ids or missing:
        if policy.payloads_unclear:
            reason = "a validation reads the attestation with an expression that `auditor` does not support"
            return AcceptedBuilders(unsure=reason, never=tuple(defects))
        if any(p.begins is None for p in comparing):
            reason = "the filter that selects the images to check is not supported by `auditor`"
            return AcceptedBuilders(unsure=reason, never=tuple(defects))
        remarks = [(f"no validation checks the builder ID for {', '.join(missing)}", where)] if ids else []
        remarks += [(f"a validation accepts each builder that matches `{text}`", where) for text in wide.values()]
        return AcceptedBuilders(remarks=tuple(remarks), never=tuple(defects))
    return AcceptedBuilders(frozenset().union(*ids), never=tuple(defects))


def _list_facts(
    policy: Policy | ImagePolicy,
    part: str,
    reaches: Applicability,
    attestation: EntryAttestation | PolicyAttestation,
    references: list[str] | None,
    accepted: AcceptedBuilders,
    at: At,
) -> Iterator[Yielded]:
    """Return the fact and gaps of one attestation. `references`: the verified images, None if they are unknown."""

    def locate(messages: Iterable[tuple[str, Node]]) -> list[Remark]:
        return list(dict.fromkeys(Remark(message=message, at=policy.at(node)) for message, node in messages))

    identity, obj = f"{part}/attestation {attestation.number}", policy.object
    fact = RequiredAttestation(
        at=at,
        policy=policy.id,
        rule=part,
        predicate="other" if attestation.error else attestation.predicate,
        predicate_type=attestation.type,
        references=references,
        builders=None if accepted.unsure else sorted(accepted.ids or ()),
        pins=locate(accepted.remarks),
        defects=locate(accepted.never),
        reaches_production=reaches_production_pods(reaches),
    )
    for name, value, reason, hint in (
        ("reaches_production", fact.reaches_production, doubt_sentence(reaches.doubts), obj.hint),
        ("builders", fact.builders, accepted.unsure, ""),
        ("references", references, "a variable or an expression selects which images are verified", ""),
    ):
        if value is None:
            kind, source = f"required_attestation.{name}", obj.document.source
            hint_type = obj.hint_type if hint else UNSET
            yield doubt_gap(kind, identity, reason, source=source, line=at.line, hint=hint, hint_type=hint_type)
    yield identity, fact
