"""The admission controllers of a cluster, with their settings."""

from __future__ import annotations

from msgspec.structs import replace

from auditor.analysis.kubernetes.objects import Manifests
from auditor.collectors.kubernetes.admission.default_places import default_location
from auditor.collectors.kubernetes.connaisseur import Connaisseur
from auditor.collectors.kubernetes.engines import CONNAISSEUR, KYVERNO, POLICY_CONTROLLER
from auditor.collectors.kubernetes.kyverno.controller import find_kyverno
from auditor.collectors.kubernetes.kyverno.kinds import GROUPS as KYVERNO_GROUPS
from auditor.collectors.kubernetes.live import webhooks
from auditor.collectors.kubernetes.sigstore.image_policies import Sigstore
from auditor.evidence.context import CollectContext
from auditor.model.facts.kubernetes import Cluster


class Engines:
    """The admission controllers of a cluster, with their settings."""

    def __init__(self, manifests: Manifests, context: CollectContext) -> None:
        self.kyverno = find_kyverno(manifests, default_location(context))
        if manifests.live is not None:
            self.kyverno = replace(self.kyverno, lenient=webhooks.why_admitted_without_kyverno(manifests))
            if not self.kyverno.seen and not self.kyverno.lenient:  # Kyverno runs with an unknown name
                self.kyverno = replace(self.kyverno, version=None, version_text=None, certain=False)
        self.sigstore = Sigstore(manifests, default_location(context, POLICY_CONTROLLER))
        self.connaisseur = Connaisseur(manifests, default_location(context, CONNAISSEUR))
        other_names = [
            name
            for name, seen in ((POLICY_CONTROLLER, self.sigstore.seen), (CONNAISSEUR, self.connaisseur.seen))
            if seen
        ]
        uses_kyverno = (
            self.kyverno.seen
            or self.kyverno.installer is not None
            or any(o.group in KYVERNO_GROUPS for o in manifests.objects)
        )
        self.names = [KYVERNO, *other_names] if uses_kyverno or not other_names else other_names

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
