"""The admission controllers of a cluster, with their settings."""

from functools import cached_property
from typing import TYPE_CHECKING

from msgspec.structs import replace

from auditor.analysis.kubernetes.objects import Manifests, Object
from auditor.analysis.vocabulary.controllers import CONNAISSEUR, KYVERNO, POLICY_CONTROLLER
from auditor.collectors.kubernetes.default_places import default_location
from auditor.collectors.kubernetes.engines import may_belong_to_connaisseur, runs_controller
from auditor.collectors.kubernetes.kyverno import controller as kyverno_controller
from auditor.collectors.kubernetes.kyverno.installation import assume_kyverno, configures_kyverno
from auditor.collectors.kubernetes.kyverno.kinds import GROUPS as KYVERNO_GROUPS
from auditor.collectors.kubernetes.sigstore.kinds import CLUSTER_IMAGE_POLICY
from auditor.evidence.context import CollectContext
from auditor.model.facts.kubernetes import Cluster

if TYPE_CHECKING:
    from auditor.collectors.kubernetes.connaisseur import Connaisseur
    from auditor.collectors.kubernetes.sigstore.image_policies import Sigstore


class Engines:
    """The admission controllers of a cluster, with their settings."""

    def __init__(self, manifests: Manifests, context: CollectContext) -> None:
        if any(map(configures_kyverno, manifests.objects)):
            self.kyverno = kyverno_controller.find_kyverno(manifests, default_location(context))
        else:
            self.kyverno = assume_kyverno(manifests, default_location(context))
        if manifests.live is not None:
            from auditor.collectors.kubernetes.live import webhooks

            self.kyverno = replace(self.kyverno, lenient=webhooks.why_admitted_without_kyverno(manifests))
            if not self.kyverno.seen and not self.kyverno.lenient:  # Kyverno runs with an unknown name
                self.kyverno = replace(self.kyverno, version=None, version_text=None, certain=False)
        self._manifests = manifests
        self._defaults = {name: default_location(context, name) for name in (POLICY_CONTROLLER, CONNAISSEUR)}
        other_names = [POLICY_CONTROLLER] if any(map(_belongs_to_policy_controller, manifests.objects)) else []
        if any(map(may_belong_to_connaisseur, manifests.objects)) and self.connaisseur.seen:
            other_names.append(CONNAISSEUR)
        uses_kyverno = (
            self.kyverno.seen
            or self.kyverno.installer is not None
            or any(o.group in KYVERNO_GROUPS for o in manifests.objects)
        )
        self.names = [KYVERNO, *other_names] if uses_kyverno or not other_names else other_names

    @cached_property
    def sigstore(self) -> Sigstore:
        from auditor.collectors.kubernetes.sigstore.image_policies import Sigstore

        return Sigstore(self._manifests, self._defaults[POLICY_CONTROLLER])

    @cached_property
    def connaisseur(self) -> Connaisseur:
        from auditor.collectors.kubernetes.connaisseur import Connaisseur

        return Connaisseur(self._manifests, self._defaults[CONNAISSEUR])

    def cluster(self, manifests: Manifests) -> Cluster:
        """Return the cluster as a fact. It shows the version of Kyverno if that is installed, because only that version
        affects results."""
        complete = manifests.complete or None
        engine = ", ".join(self.names)
        if KYVERNO in self.names or self.kyverno.version is None:
            return Cluster(
                at=self.kyverno.at,
                engine=engine,
                version=self.kyverno.version_text,
                assumed=self.kyverno.assumed,
                whole=complete,
            )
        controller = self.sigstore.controller if POLICY_CONTROLLER in self.names else self.connaisseur.controller
        return Cluster(
            at=controller.at, engine=engine, version=controller.version, assumed=not controller.seen, whole=complete
        )


def _belongs_to_policy_controller(obj: Object) -> bool:
    is_policy = obj.is_a(CLUSTER_IMAGE_POLICY.group, CLUSTER_IMAGE_POLICY.kind)
    return is_policy or runs_controller(obj, POLICY_CONTROLLER)
