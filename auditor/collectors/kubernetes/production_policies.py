"""Evaluates the policies of a production cluster, and combines them into facts about verified images and exemptions."""

from collections.abc import Iterator

from msgspec.structs import replace

from auditor.analysis.kubernetes.objects import Manifests, Object
from auditor.analysis.reconciliation.texts import list_images
from auditor.analysis.vocabulary.controllers import CONNAISSEUR, KYVERNO, POLICY_CONTROLLER
from auditor.collectors import Yielded
from auditor.collectors.kubernetes.admission import applied
from auditor.collectors.kubernetes.admission.attestors import KeyLookup
from auditor.collectors.kubernetes.admission.exemptions import PossibleExemption, skip_lists, with_unique_ids
from auditor.collectors.kubernetes.admission.exemptions import exemptions_with_doubt as doubted
from auditor.collectors.kubernetes.admission.extent import Applicability, Reason, with_doubt
from auditor.collectors.kubernetes.admission.namespaces import production_views
from auditor.collectors.kubernetes.admission.policy_readers import ImagePolicyReaders, PolicyContext
from auditor.collectors.kubernetes.admission.rules import DEMANDS, AdmissionRule
from auditor.collectors.kubernetes.admission.selectors import NamespaceView
from auditor.collectors.kubernetes.admission.webhooks import Webhook
from auditor.collectors.kubernetes.coverage import Coverage
from auditor.collectors.kubernetes.coverage_facts import CoverageFacts
from auditor.collectors.kubernetes.default_places import default_location
from auditor.collectors.kubernetes.engines import KYVERNO_WEBHOOKS, unsupported_controller
from auditor.collectors.kubernetes.installed_engines import Engines
from auditor.collectors.kubernetes.kyverno.filters import configured_exemptions, default_exemptions, webhook_exemptions
from auditor.collectors.kubernetes.kyverno.kinds import GROUPS as KYVERNO_GROUPS
from auditor.collectors.kubernetes.kyverno.kinds import IMAGE_POLICIES
from auditor.collectors.kubernetes.live import webhooks
from auditor.collectors.kubernetes.live.active_policies import ActivePolicies, reasons_from_status
from auditor.collectors.kubernetes.namespaces import is_production_assumed, list_evaluated
from auditor.collectors.kubernetes.policy_kinds import find_kind
from auditor.collectors.kubernetes.sigstore.kinds import GROUP as SIGSTORE_GROUP
from auditor.evidence.context import CollectContext
from auditor.readers.text.images import split


class ProductionPolicies:
    """The policies of a production cluster."""

    def __init__(
        self, cluster: str, context: CollectContext, manifests: Manifests, engines: Engines, identities: dict[int, str]
    ) -> None:
        self.cluster, self.context, self.manifests = cluster, context, manifests
        self.engines, self.identities = engines, identities
        self.kyverno = engines.kyverno
        self.supposed = is_production_assumed(context, manifests)
        views = production_views(list_evaluated(context.scope, manifests), manifests)
        self.views: list[NamespaceView] = views[:1] if self.supposed else views  # assumed names count as one namespace
        self.lookup = KeyLookup(manifests.objects)
        self.rules: list[AdmissionRule] = []
        self._exemptions: list[PossibleExemption] = []
        self.images: dict[str, list[str]] = {}

    def rule_facts(self) -> Iterator[Yielded]:
        """Return the facts of all policies, and register their rules and exemptions."""
        exemptions = self._exemptions
        objects = [*self.manifests.objects, *self.manifests.unlisted]
        context = PolicyContext(objects, self.identities, self.lookup, self._add_rules, exemptions)
        readers: ImagePolicyReaders = {}
        if has_sigstore := any(obj.group == SIGSTORE_GROUP for obj in objects):
            from auditor.collectors.kubernetes.sigstore.readers import image_policy_readers as sigstore_readers

            readers = sigstore_readers(context, self.engines.sigstore)
        if any(obj.group in KYVERNO_GROUPS for obj in objects):
            from auditor.collectors.kubernetes.kyverno.readers import image_policy_readers as kyverno_readers

            readers = {**readers, **kyverno_readers(context, self.kyverno)}
        for obj in objects:
            identity = self.identities[id(obj)]
            policy_kind = find_kind(obj.group, obj.kind)
            if policy_kind is not None and policy_kind in readers:
                yield from readers[policy_kind](obj, identity)
            elif obj.group == "admissionregistration.k8s.io" and obj.name in KYVERNO_WEBHOOKS:
                exemptions.extend(doubted(webhook_exemptions(obj, identity, self.kyverno), obj.unlisted))
            elif engine := unsupported_controller(obj):
                reason = f"{engine} is not supported, so its policies are not evaluated."
                yield obj.gap("admission_policy", identity, reason, code="admission.unsupported", values=(engine,))
        if self.kyverno.settings is not None:
            exemptions.extend(configured_exemptions(self.identities[id(self.kyverno.settings)], self.kyverno))
        exemptions.extend(default_exemptions(self.cluster, self.kyverno, default_location(self.context), self.views))
        if has_sigstore:
            self.rules.extend(self.engines.sigstore.no_match_rules(self.cluster))
            exemptions.extend(self.engines.sigstore.exemptions(self.cluster, self.identities))
        yield from self._connaisseur(exemptions)

    def facts(self) -> Iterator[Yielded]:
        """Return the facts of all policies, then of the images that they verify together."""
        yield from self.rule_facts()
        self.rules = [replace(rule, shortfalls=[*rule.shortfalls, *self._missing_webhook(rule)]) for rule in self.rules]
        exemptions = with_unique_ids([*self._exemptions, *skip_lists(self.rules)])
        coverages = {
            demand: Coverage([r for r in self.rules if r.demand == demand], exemptions, self.kyverno)
            for demand in DEMANDS
        }
        missing = [obj for obj in self.manifests.objects if obj.missing_in]
        reasons = {obj.unlisted for obj in missing}
        rules = [replace(r, shortfalls=[each for each in r.shortfalls if each.text not in reasons]) for r in self.rules]
        judge = CoverageFacts(
            self.cluster,
            self.context,
            self.manifests,
            self.views,
            coverages,
            supposed=self.supposed,
            images=self.images,
        )
        if missing:
            apart = {it: Coverage([r for r in rules if r.demand == it], exemptions, self.kyverno) for it in DEMANDS}
            judge.set_apart(_list_images_beside(missing, self.manifests, self.images), apart)
        yield from judge.signature_facts()
        yield from judge.attestation_facts()
        yield from judge.exemption_facts()

    def live_facts(self) -> Iterator[Yielded]:
        """Return the same facts for a running cluster, with the reasons why a policy is not active."""
        return ActivePolicies(self.manifests, self.identities, self._webhooks, self.kyverno.version).with_state(
            self.facts()
        )

    def _webhooks(self, engine: str, policy_kind: str) -> list[Webhook]:
        """Return the webhooks through which a running cluster sends Pods to an admission controller for this kind of
        policy."""
        if engine == KYVERNO:
            return webhooks.kyverno_webhooks(self.manifests, image_policies=policy_kind in IMAGE_POLICIES)
        controller = (self.engines.sigstore if engine == POLICY_CONTROLLER else self.engines.connaisseur).controller
        return [controller.webhook] if controller.webhook is not None else []

    def _missing_webhook(self, rule: AdmissionRule) -> Iterator[Reason]:
        """Return a reason if a running cluster does not send Pods to the admission controller of a rule."""
        if self.manifests.live is None or webhooks.find_unread_webhooks(self.manifests) is not None:
            return
        if not self._webhooks(rule.engine, rule.policy_kind):
            yield Reason(webhooks.missing_webhook(rule.engine), self.manifests.live)

    def _connaisseur(self, exemptions: list[PossibleExemption]) -> Iterator[Yielded]:
        if CONNAISSEUR in self.engines.names:
            engine = self.engines.connaisseur
            self.rules.extend(engine.rules(self.identities))
            exemptions.extend(engine.exemptions(self.identities))
            yield from engine.facts(self.identities, self.views, self.lookup)

    def _add_rules(self, rules: list[AdmissionRule], obj: Object, identity: str) -> Applicability:
        """Register the rules of one policy, and return whether they apply to any production namespace."""
        for rule in rules:
            rule.doubts.extend(applied.reasons_for_absence(obj, identity))
            rule.shortfalls.extend(reasons_from_status(self.manifests, obj, rule.engine, release=self.kyverno.version))
            if obj.missing_in:
                rule.shortfalls.append(Reason(obj.unlisted, obj.at()))
            self.rules.append(rule if self.manifests.live is None else rule.for_live_cluster())
        return with_doubt(rules[0].reaches(self.views), obj.unlisted)


def _list_images_beside(
    policies: list[Object], manifests: Manifests, images: dict[str, list[str]]
) -> dict[str, list[str]]:
    """Return namespace -> the images whose manifests go only to clusters that get all these policies."""
    others = (
        obj for obj in manifests.running if not (obj.clusters and all(obj.clusters <= it.clusters for it in policies))
    )
    exposed = {split(image)[0] for obj in others for image, _ in list_images(obj.node)}
    return {namespace: [name for name in names if name not in exposed] for namespace, names in images.items()}
