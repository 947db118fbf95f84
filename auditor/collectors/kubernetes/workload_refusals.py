"""Determines whether policies reject plain Deployments in production, so that workloads must use progressive
delivery."""

from collections.abc import Callable, Iterator
from functools import partial

from msgspec import UNSET, Struct
from msgspec.structs import replace

from auditor.analysis.kubernetes.objects import Manifests, Object, doubt_gap
from auditor.analysis.kubernetes.values import items
from auditor.collectors.kubernetes.admission import applied
from auditor.collectors.kubernetes.admission.exemptions import PossibleExemption, exemptions_with_doubt
from auditor.collectors.kubernetes.admission.extent import ALWAYS, NEVER, SOMETIMES, YES, Applicability
from auditor.collectors.kubernetes.admission.facts import doubt_sentence
from auditor.collectors.kubernetes.admission.match_constraints import validating_rule
from auditor.collectors.kubernetes.admission.requests import DEPLOYMENT, OPERATIONS, Deployments, GroupVersionKind
from auditor.collectors.kubernetes.admission.rules import AdmissionRule
from auditor.collectors.kubernetes.admission.selectors import NamespaceView
from auditor.collectors.kubernetes.builtin.kinds import VALIDATING_ADMISSION_POLICY
from auditor.collectors.kubernetes.builtin.readers import workload_policy_readers as builtin_readers
from auditor.collectors.kubernetes.cluster_scope import policies_elsewhere
from auditor.collectors.kubernetes.default_places import declared_location, default_location
from auditor.collectors.kubernetes.engines import KYVERNO_WEBHOOKS
from auditor.collectors.kubernetes.kyverno.exceptions import is_exception, policy_exception
from auditor.collectors.kubernetes.kyverno.filters import configured_exemptions, default_exemptions, webhook_exemptions
from auditor.collectors.kubernetes.kyverno.installation import Kyverno
from auditor.collectors.kubernetes.kyverno.kinds import GROUPS as KYVERNO_GROUPS
from auditor.collectors.kubernetes.live.active_policies import reasons_from_status
from auditor.collectors.kubernetes.policy_kinds import find_kind
from auditor.evidence.context import CollectContext
from auditor.model.facts.rollouts import Ban, WorkloadRefusal
from auditor.model.gap import Gap
from auditor.model.ids import join_id
from auditor.model.record import Fact, Remark
from auditor.words import sentence

MAX_NEAR_MISSES = 5
"""Maximum number of reasons in a fact why policies do not reject Deployments."""
SORT = DEPLOYMENT
"""The kind of object that must be rejected."""
_ONLY_REFUSALS = frozenset({"workload_refusal"})
"""What a policy hides that can only reject objects, if a change to it is unknown."""
_GATEKEEPER = "constraints.gatekeeper.sh"


class _Result(Struct, frozen=True):
    """Whether one operation is rejected in a namespace."""

    sure: bool
    """Whether it is certainly rejected."""
    possible: bool
    """Whether it may be rejected."""
    by: list[AdmissionRule]
    """The rules that reject it."""
    misses: list[Remark]
    """Why other rules do not reject it."""
    doubts: list[str]
    """Why the result is uncertain."""


def refusal_facts(
    cluster: str,
    context: CollectContext,
    manifests: Manifests,
    views: list[NamespaceView],
    kyverno: Kyverno,
    identities: dict[int, str],
    may_be_own: Callable[[str], bool],
) -> Iterator[tuple[str, Fact] | Gap]:
    """Return one fact for each production namespace. `may_be_own`: whether first-party images can have a prefix.

    The facts disregard the names that policies exempt. `collect/resolve/deployment_bans.py` completes them."""
    rules = list(_rules(manifests, kyverno, identities))
    exemptions = [
        *_exemptions(manifests, kyverno, identities),
        *default_exemptions(cluster, kyverno, default_location(context), views, SORT),
    ]
    at = declared_location(context, "production.namespaces", "production")
    hidden = policies_elsewhere(manifests, context)
    changed = next((sentence(t.reason) for t in manifests.unread if t.hides == _ONLY_REFUSALS), "")
    for view in views:
        evaluate = partial(_evaluate, rules, exemptions, view, kyverno)
        results, bans = {}, []
        for operation in OPERATIONS:
            anything = Deployments()
            by_image = {"": evaluate(operation, anything)}
            for image in sorted(filter(may_be_own, anything.listed_images)):
                by_image[image] = evaluate(operation, Deployments(image))
            results[operation] = max(by_image.values(), key=lambda r: (r.sure, r.possible, len(r.misses)))
            bans += [_describe_ban(evaluate, operation, image) for image, result in by_image.items() if result.sure]
        identity = join_id(f"{cluster}/{view.name}", SORT.kind)
        unsure = [operation for operation, result in results.items() if result.possible and not result.sure]
        if unsure:
            doubts = [doubt for operation in unsure for doubt in results[operation].doubts]
            yield doubt_gap("workload_refusal.escapes", identity, doubt_sentence(doubts))
        misses = list(dict.fromkeys((m.message, m.at) for result in results.values() for m in result.misses))
        if (changed or (hidden and not misses)) and not any(result.possible for result in results.values()):
            yield doubt_gap("workload_refusal.escapes", identity, changed or hidden)
            unsure = list(OPERATIONS)
        fact = WorkloadRefusal(
            at=at,
            cluster=cluster,
            namespace=view.name,
            kind=SORT.kind,
            refused_by=sorted({rule.id for result in results.values() for rule in result.by}),
            escapes=None if unsure else [operation for operation, result in results.items() if not result.possible],
            near_misses=[Remark(message=message, at=location) for message, location in misses[:MAX_NEAR_MISSES]],
            driven=[],
            bans=bans,
        )
        yield identity, fact


def _describe_ban(evaluate: Callable[[str, Deployments], _Result], operation: str, image: str) -> Ban:
    """Return the ban on the Deployments with an image, with the names that it exempts."""
    unlisted = Deployments(image)
    rule = evaluate(operation, unlisted).by[0]
    named = {name: evaluate(operation, Deployments(image, name)) for name in sorted(unlisted.listed_names)}
    return Ban(
        operation=operation,
        image=image,
        exempt=[name for name, result in named.items() if not result.possible],
        possibly_exempt=[name for name, result in named.items() if result.possible and not result.sure],
        only_with_pods=not evaluate(operation, Deployments(image, has_pods=False)).sure or UNSET,
        policy=rule.title,
        at=rule.at,
    )


def _rules(manifests: Manifests, kyverno: Kyverno, identities: dict[int, str]) -> Iterator[AdmissionRule]:
    """Return the rules of all policies that can reject workloads."""
    objects = [*manifests.objects, *manifests.unlisted]
    readers = dict(builtin_readers(objects, SORT))
    if any(obj.group in KYVERNO_GROUPS for obj in objects):
        from auditor.collectors.kubernetes.kyverno.readers import workload_policy_readers as kyverno_readers

        readers |= kyverno_readers(objects, identities, kyverno, SORT)
    for obj in objects:
        identity = identities[id(obj)]
        policy_kind = find_kind(obj.group, obj.kind)
        rules: list[AdmissionRule] = []
        if policy_kind in readers:
            rules = list(readers[policy_kind](obj, identity))
        elif obj.group == _GATEKEEPER:
            constraint = _constraint_rule(obj, identity, SORT)
            rules = [constraint] if constraint is not None else []
        for rule in rules:
            rule.doubts.extend(applied.reasons_for_absence(obj, identity))
            rule.shortfalls.extend(
                reasons_from_status(manifests, obj, rule.engine, verifies=False, release=kyverno.version)
            )
        yield from rules if manifests.live is None else (rule.for_live_cluster() for rule in rules)


def _exemptions(manifests: Manifests, kyverno: Kyverno, identities: dict[int, str]) -> Iterator[PossibleExemption]:
    """Return what can exempt workloads from Kyverno's policies."""
    for obj in (*manifests.objects, *manifests.unlisted):
        if is_exception(obj):
            yield from exemptions_with_doubt([policy_exception(obj, identities[id(obj)], kyverno, SORT)], obj.unlisted)
        elif obj.group == "admissionregistration.k8s.io" and obj.name in KYVERNO_WEBHOOKS:
            yield from exemptions_with_doubt(webhook_exemptions(obj, identities[id(obj)], kyverno, SORT), obj.unlisted)
    if kyverno.settings is not None:
        yield from configured_exemptions(identities[id(kyverno.settings)], kyverno, SORT)


def _evaluate(
    rules: list[AdmissionRule],
    exemptions: list[PossibleExemption],
    view: NamespaceView,
    kyverno: Kyverno,
    operation: str,
    deployments: Deployments,
) -> _Result:
    """Evaluate all rules and exemptions for one operation in a namespace."""
    view = replace(view, deployments=deployments)
    certain_everywhere, possible = True, True
    by: dict[str, AdmissionRule] = {}
    misses: list[Remark] = []
    elsewhere: list[Remark] = []  # rules for other namespaces
    doubts: list[str] = []
    for modern in kyverno.modes():
        certain, perhaps = False, False
        for rule in rules:
            extent = rule.covers(view, operation, modern=modern)
            if extent.high < ALWAYS:
                (elsewhere if extent.is_for_other_namespaces else misses).extend(
                    _near_miss(rule, extent, view, operation)
                )
                continue
            lifted, maybe, exemption = _active_exemption(rule, exemptions, view, operation)
            if lifted and exemption is not None:
                misses.append(
                    Remark(message=f"{rule.title} can be bypassed. {exemption.description}.", at=exemption.at)
                )
                continue
            perhaps = True
            if extent.low == ALWAYS and not maybe:
                certain = True
                by[rule.id] = rule
            else:
                doubts += list(extent.doubts) or ["it is unknown whether an exemption applies"]
        certain_everywhere, possible = certain_everywhere and certain, possible and perhaps
    if possible and not certain_everywhere and len(kyverno.modes()) > 1:
        doubts.append("the effective action depends on the Kyverno version, which is unknown")
    return _Result(certain_everywhere, possible, list(by.values()), misses or elsewhere, doubts)


def _near_miss(rule: AdmissionRule, extent: Applicability, view: NamespaceView, operation: str) -> list[Remark]:
    """Return why a rule does not reject every object. Rules that are not meant to do so are ignored."""
    if not extent.why or any(reason.partial for reason in extent.why):
        return []
    if rule.applies_to(view, operation).high == NEVER and any(reason.other_kind for reason in extent.why):
        return []
    whys = "; ".join(dict.fromkeys(reason.text for reason in extent.why))
    return [Remark(message=f"{rule.title} does not reject every {SORT.kind}: {whys}.", at=extent.why[0].at)]


def _active_exemption(
    rule: AdmissionRule, exemptions: list[PossibleExemption], view: NamespaceView, operation: str
) -> tuple[bool, bool, PossibleExemption | None]:
    """Return (whether an exemption applies, whether one may apply, the exemption). Policies of the API server have
    none."""
    if rule.policy_kind == VALIDATING_ADMISSION_POLICY.kind:
        return False, False, None
    maybe: PossibleExemption | None = None
    for exemption in exemptions:
        if exemption.in_force is False:
            continue
        extent = exemption.applies_to(rule, view, operation)
        if extent.low >= SOMETIMES and exemption.in_force:
            return True, True, exemption
        if extent.high >= SOMETIMES:
            maybe = exemption
    return False, maybe is not None, maybe


def _constraint_rule(obj: Object, identity: str, gvk: GroupVersionKind) -> AdmissionRule | None:
    """Return a constraint of Gatekeeper as a rule. Its template is not evaluated, so it may reject anything that it
    matches. None if it rejects nothing, or no objects of the kind."""
    if obj.node.text_at("spec", "enforcementAction") not in {"", "deny", "scoped"}:
        return None
    kinds = {kind for entry in items(obj.node, "spec", "match", "kinds") for kind in entry.texts_at("kinds")}
    if kinds and not kinds & {gvk.kind, "*"}:
        return None
    doubt = f"{obj.kind} `{obj.name}` may reject {gvk.kind}s, but constraints of Gatekeeper are not evaluated"
    rule = validating_rule(obj, identity, gvk, applies=[], denies=[])
    return replace(rule, applies_to=lambda _view, _operation: YES, doubts=[doubt])
