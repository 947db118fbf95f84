"""Find the repositories from which images were built, according to their trusted provenance."""

from collections import defaultdict
from fnmatch import fnmatchcase

from auditor.analysis.readiness.footprint import name_image
from auditor.model.configuration import Scope
from auditor.model.evidence import Evidence
from auditor.model.facts.images import ImageAttestation


def is_trusted_provenance(attestation: ImageAttestation, scope: Scope) -> bool:
    """Return whether provenance is complete, and has a signer, builder and build type that `scope` allows together."""
    if not (attestation.verified and attestation.signer and attestation.source) or attestation.problems:
        return False
    signers = {attestation.signer, *(attestation.also_by or ())}
    return any(fnmatchcase(attestation.builder, name) for name in scope.builders) and all(
        (not rule.signers or not signers.isdisjoint(rule.signers))
        and (not rule.build_types or attestation.build_type in rule.build_types)
        for rule in scope.builder_rules
        if fnmatchcase(attestation.builder, rule.id)
    )


class Provenance:
    """The sources of the images in registries. Labels are no evidence, because everyone who can push can write them."""

    def __init__(self, evidence: Evidence) -> None:
        self.audited: dict[str, set[str]] = defaultdict(set)
        """Image -> the audited repositories from which it was built."""
        self.unread: dict[str, set[str]] = defaultdict(set)
        """Image -> the addresses of the other repositories."""
        by_remote = {fact.remote.lower(): name for name, fact in evidence.repository.items() if fact.remote}
        for each in evidence.image_attestation.values():
            if is_trusted_provenance(each, evidence.scope) and (fact := evidence.image.get(each.image)):
                image, repository = name_image(fact.repository), by_remote.get(each.source.lower())
                (self.audited if repository else self.unread)[image].add(repository or each.source)
