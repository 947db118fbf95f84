"""Find the admission coverage of an image in a namespace."""

from collections import defaultdict
from collections.abc import Collection

from auditor.analysis.readiness.footprint import Target, name_image
from auditor.analysis.scope.declared import matches_images
from auditor.model.evidence import Evidence
from auditor.model.facts.attestations import AttestationCoverage
from auditor.model.facts.kubernetes import AdmissionCoverage


class Namespaces:
    """The production namespaces of all clusters. The coverages of signatures and attestations can share an ID."""

    def __init__(self, evidence: Evidence) -> None:
        self.rules: dict[str, set[str]] = defaultdict(set)
        """ID of a coverage -> the rules that are part of it."""
        self.has_policies = bool(evidence.verify_rule or evidence.live.verify_rule)
        self.attesting: set[str] = set()
        """IDs of the policies that require attestations, and of the exemptions from them."""
        self._clusters: dict[str, set[str]] = defaultdict(set)
        self._patterns: dict[tuple[str, str], dict[str, dict[str, str]]] = defaultdict(dict)
        """Cluster and namespace -> image, or "" for globs -> ID of a coverage -> its pattern."""
        self._kinds: dict[str, set[type]] = defaultdict(set)
        """ID of a coverage -> the kinds that have it: signatures, attestations or both."""
        for facts in (evidence, evidence.live):
            for coverages in (facts.admission_coverage, facts.attestation_coverage):
                for identity, coverage in coverages.items():
                    self._add(identity, coverage)
            self.attesting.update(each.policy for each in facts.required_attestation.values())
            self.attesting.update(name for name, each in facts.exemption.items() if each.lifts_attestations)
            for refusal in facts.workload_refusal.values():
                self._clusters[refusal.namespace].add(refusal.cluster)

    def _add(self, identity: str, coverage: AdmissionCoverage | AttestationCoverage) -> None:
        self.rules[identity].update(coverage.covered_by or (), (each.rule for each in coverage.near_misses or ()))
        self._clusters[coverage.namespace].add(coverage.cluster)
        self._kinds[identity].add(type(coverage))
        by_image = self._patterns[coverage.cluster, coverage.namespace]
        by_image.setdefault(name_image(coverage.pattern), {})[identity] = coverage.pattern

    def resolve(self, targets: set[Target], images: Collection[str], *, is_declared: bool) -> set[Target]:
        """Return the targets of a service with as many known fields as possible.

        A target without an image stands for all `images`, and one without a cluster for all clusters with its
        namespace, unless a workload shows more. `is_declared`: `auditor.yaml` lists the namespaces of the service.
        """
        running = [each for each in targets if each.cluster and each.namespace and each.image]
        placed, in_cluster = {each.image for each in running}, {(each.namespace, each.image) for each in running}
        with_image = {each.namespace for each in targets if each.image}
        resolved = set[Target]()
        for cluster, namespace, known in targets:
            for image in [known] if known else () if namespace in with_image and not is_declared else images:
                if not namespace and (is_declared or image in placed):
                    continue
                if cluster or (namespace, image) not in in_cluster:
                    clusters = [cluster] if cluster else self._clusters.get(namespace) or [""]
                    resolved.update(Target(each, namespace, image) for each in clusters)
        return resolved

    def is_evaluated(self, target: Target) -> bool:
        """Return whether the namespace has a coverage for any image."""
        return (target.cluster, target.namespace) in self._patterns

    def list_coverages(self, target: Target) -> list[str]:
        """Return the IDs of the coverages whose patterns match the image. Only `*` matches an unknown image. A
        coverage for exactly this image replaces the others of its kind."""
        by_image = self._patterns.get((target.cluster, target.namespace), {})
        candidates = by_image.get("", {}) | by_image.get(target.image, {})
        own = [identity for identity, pattern in candidates.items() if pattern == target.image]
        replaced = {kind for identity in own for kind in self._kinds[identity]}
        others = (identity for identity in candidates if not self._kinds[identity] <= replaced)
        return [*own, *(identity for identity in others if matches_images([candidates[identity]], target.image))]
