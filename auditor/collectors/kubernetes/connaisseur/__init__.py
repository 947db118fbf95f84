"""Connaisseur, a mutating webhook that verifies images by the most specific rule of its configuration (read at 3.10).

It receives Pods, their ephemeral containers and the workloads that create Pods. By default it admits a Pod without
verification if its owner has the same image, because the owner was already verified. Its webhook must therefore also
receive the owners.
"""

from collections.abc import Collection, Iterator

from auditor.analysis.kubernetes.objects import Manifests, doubt_gap
from auditor.analysis.kubernetes.values import items
from auditor.analysis.vocabulary.controllers import CONNAISSEUR
from auditor.collectors import Yielded
from auditor.collectors.kubernetes.admission.attestors import KeyLookup
from auditor.collectors.kubernetes.admission.exemptions import PossibleExemption
from auditor.collectors.kubernetes.admission.extent import (
    ALWAYS,
    NEVER,
    YES,
    Applicability,
    Reason,
    all_of,
    any_of,
    never,
    uncertain,
)
from auditor.collectors.kubernetes.admission.facts import admission_policy, attestor_fact, verify_rule
from auditor.collectors.kubernetes.admission.requests import DEBUGGING, matches_resource
from auditor.collectors.kubernetes.admission.rules import AdmissionRule, Claim
from auditor.collectors.kubernetes.admission.selectors import NamespaceView
from auditor.collectors.kubernetes.admission.webhooks import MOST_SECONDS, label_exemption
from auditor.collectors.kubernetes.connaisseur.attestors import trust_roots
from auditor.collectors.kubernetes.connaisseur.configuration import Configuration, Rule, read_configuration
from auditor.collectors.kubernetes.connaisseur.engine import (
    LABEL,
    configurations,
    find_invalid_configurations,
    find_settings,
)
from auditor.collectors.kubernetes.connaisseur.specificity import Rules
from auditor.collectors.kubernetes.namespaces import labels_of
from auditor.collectors.kubernetes.patterns.automata import TooComplex
from auditor.collectors.kubernetes.patterns.references import NAMED
from auditor.model.facts.kubernetes import VerifyEntry
from auditor.model.ids import id_prefix
from auditor.model.place import At
from auditor.readers.text.yaml import Node

_OWNERS = (
    ("apps", "deployments"),
    ("apps", "replicasets"),
    ("apps", "daemonsets"),
    ("apps", "statefulsets"),
    ("", "replicationcontrollers"),
    ("batch", "jobs"),
    ("batch", "cronjobs"),
)


class Connaisseur:
    """The configuration of Connaisseur in a cluster."""

    def __init__(self, manifests: Manifests, default: At) -> None:
        self.manifests = manifests
        self.controller = find_settings(manifests, default)
        self.held = list(configurations(manifests))
        self.unreadable = list(find_invalid_configurations(manifests))
        self.seen = self.controller.seen or bool(self.held or self.unreadable)
        self._read: list[Configuration] = []

    def configurations(self, identities: dict[int, str]) -> list[Configuration]:
        """Return the configurations in the manifests. A correct cluster has one."""
        if not self._read:
            self._read = [
                read_configuration(h.object, identities[id(h.object)], h.root, complete=h.whole) for h in self.held
            ]
        return self._read

    def rules(self, identities: dict[int, str]) -> Iterator[AdmissionRule]:
        """Return each rule with the images for which it is the most specific, and a rule that rejects all other
        images."""
        for configuration in self.configurations(identities):
            doubts = []
            if len(self._read) > 1:
                doubts.append("several files configure Connaisseur, and it is unknown which one the cluster uses")
            try:
                compared = Rules([rule.pattern for rule in configuration.rules])
            except TooComplex, ValueError:
                compared = Rules([])
                doubts.append("the patterns of the Connaisseur rules are invalid or too complex to compare")
            for number, rule in enumerate(configuration.rules):
                if not rule.denies:
                    yield self._build_verification_rule(configuration, rule, compared, {number}, doubts)
            if any(not rule.denies and not rule.unverified for rule in configuration.rules):
                denying = {None, *(number for number, rule in enumerate(configuration.rules) if rule.denies)}
                yield self._build_verification_rule(configuration, None, compared, denying, doubts)

    def _build_verification_rule(
        self,
        configuration: Configuration,
        rule: Rule | None,
        compared: Rules,
        winners: Collection[int | None],
        doubts: list[str],
    ) -> AdmissionRule:
        """Return a rule for the images whose most specific rule has one of the numbers in `winners`."""
        at = configuration.at(rule.node if rule is not None else None)
        claim = Claim(compared.references, [], at, at, lambda matching: compared.winner(matching) in winners)
        return AdmissionRule(
            id=rule.id if rule is not None else id_prefix(configuration.id),
            policy_kind=configuration.object.kind,
            policy_name=configuration.object.name,
            rule_name=rule.pattern if rule is not None else "",
            at=at,
            claims=[claim] if compared.references else [],
            tape=NAMED,
            applies_to=self.sees,
            rejects=lambda _view, _modern: self._denies(),
            policy_defects=configuration.defects,
            shortfalls=[Reason(rule.unverified, at)] if rule is not None and rule.unverified else [],
            doubts=list(doubts),
            engine=CONNAISSEUR,
            is_written=rule is not None,
        )

    def sees(self, view: NamespaceView, operation: str) -> Applicability:
        """Return whether Connaisseur receives every Pod in the namespace."""
        webhook = self.controller.webhook
        if webhook is not None:
            selected = webhook.takes_in(view, f"is not selected by the webhook of Connaisseur (`{LABEL}`)")
            return all_of([selected, self._match_webhook(webhook.node, operation, webhook.failure_at)])
        if not self.controller.certain and self.controller.values is None:
            return uncertain(
                "the webhook of Connaisseur, which selects the namespaces, may be in a file that could not be read"
            )
        if self.controller.mode != "validate" or view.label(LABEL) == "validate":
            return YES
        if view.knows(LABEL):
            return never(
                f"Connaisseur ignores namespace `{view.name}`, because it has no label `{LABEL}: validate`",
                self.controller.values[0].at() if self.controller.values else self.controller.at,
            )
        return uncertain(
            f"Connaisseur applies only to namespaces with label `{LABEL}`, and no manifest shows the labels of `{view.name}`"
        )

    def _match_webhook(self, webhook: Node, operation: str, at: At) -> Applicability:
        """Return whether the webhook matches Pods and, if Connaisseur verifies only the owners, also these."""
        rules = list(items(webhook, "rules"))
        if not _matches_resource(rules, "", "pods", operation):
            return never(f"the webhook of Connaisseur does not match Pods on {operation}", at)
        if operation == "UPDATE" and not _matches_resource(rules, "", f"pods/{DEBUGGING}", operation):
            effect = "containers that are added to a running Pod are not verified"
            return never(f"the webhook of Connaisseur does not match pods/{DEBUGGING}, so {effect}", at)
        if (
            self.controller.flag("AUTOMATIC_CHILD_APPROVAL", "true") in {"false", "0", "f"}
            or self.controller.flag("RESOURCE_VALIDATION_MODE", "all") == "podsonly"
        ):
            return YES
        missing = [resource for group, resource in _OWNERS if not _matches_resource(rules, group, resource, operation)]
        if missing:
            reason = (
                f"Connaisseur verifies only the owners of Pods, but its webhook does not match {', '.join(missing)}"
            )
            return never(reason, at)
        return YES

    def _denies(self) -> Applicability:
        """Return whether Connaisseur rejects unsigned images, and does not only report them."""
        detects = self.controller.flag("DETECTION_MODE", "false")
        if detects is None:
            return uncertain(
                "the setting for the detection mode of Connaisseur may be in a file that could not be read"
            )
        if detects in {"true", "1", "t"}:
            return never(
                "Connaisseur is in detection mode, which only reports", self.controller.flags["DETECTION_MODE"][1]
            )
        return YES

    def exemptions(self, identities: dict[int, str]) -> Iterator[PossibleExemption]:
        """Return what the selectors of the webhook exclude. Without a manifest of the webhook, return the namespaces
        that opt out with a label."""
        webhook = self.controller.webhook
        if webhook is not None:
            yield from webhook.exemptions(identities[id(webhook.object)], CONNAISSEUR)
            return
        for obj in self.manifests.objects if self.controller.mode != "validate" else ():
            if obj.is_a("", "Namespace") and labels_of(obj).get(LABEL) == "ignore":
                yield label_exemption(identities[id(obj)], obj, LABEL, CONNAISSEUR, "Connaisseur")

    def facts(self, identities: dict[int, str], views: list[NamespaceView], lookup: KeyLookup) -> Iterator[Yielded]:
        """Return the configuration as a policy, with its rules and attestors."""
        extent = any_of([self.sees(view, operation) for view in views for operation in ("CREATE", "UPDATE")])
        detects = self._denies()
        effective, reason, at = self.controller.failure_policy()
        for obj in self.unreadable:
            reason = "The configuration of Connaisseur is not valid YAML."
            yield obj.gap("admission_policy", identities[id(obj)], reason, "admission.invalid-yaml")
        for configuration in self.configurations(identities):
            verifies = False
            for rule in configuration.rules:
                if rule.denies or rule.kind == "static":
                    continue
                verifies = True
                action = "Enforce" if detects.low == ALWAYS else "Audit" if detects.high == NEVER else None
                if action is None:
                    doubt = detects.doubts[0]
                    yield doubt_gap("verify_rule.action", rule.id, doubt, source=configuration.object.document.source)
                yield from verify_rule(
                    configuration, rule.pattern, rule.id, extent, action, [], [_entry(configuration, rule)]
                )
                for attestor in trust_roots(rule, lookup):
                    yield from attestor_fact(configuration, rule.id, attestor)
            yield from admission_policy(
                configuration,
                CONNAISSEUR,
                at or configuration.at(),
                (effective, reason),
                namespace=configuration.object.namespace,
                timeout=MOST_SECONDS,
                verifies=verifies,
                reaches=extent,
                defects=configuration.defects,
            )


def _matches_resource(rules: list[Node], group: str, resource: str, operation: str) -> bool:
    """Return whether the rules of a webhook match an operation on a resource."""
    matching = (rule for rule in rules if matches_resource(rule, group, "v1", resource))
    return any({operation, "*"} & {*rule.texts_at("operations")} for rule in matching)


def _entry(configuration: Configuration, rule: Rule) -> VerifyEntry:
    return VerifyEntry(
        references=[rule.pattern],
        skips=[],
        signatures=True,
        required=True,
        mutate_digest=rule.pins,
        verify_digest=rule.pins,
        attestations=[],
        formats=["legacy" if rule.kind == "cosign" else rule.kind],
        at=configuration.at(rule.option("mode") or rule.node),
    )
