"""Add the trusted signers to signatures, so that a control can compare them without an admission policy."""

from collections.abc import Mapping

from msgspec.structs import replace

from auditor.analysis.scope.declared import matches_images
from auditor.collectors.kubernetes import list_subject_patterns
from auditor.evidence.compressed import with_entries
from auditor.model.configuration import Scope
from auditor.model.facts.actions import Sign, TrustedSigners
from auditor.model.facts.pipelines import Job


def add_trusted_signers(jobs: Mapping[str, Job], scope: Scope) -> list[tuple[str, Job]]:
    """Return the ID and new fact of each job that signs."""
    identities = [signer.identity for signer in scope.signers if signer.identity]
    subjects = {pattern for identity in identities for pattern in list_subject_patterns(identity)}
    trusted = TrustedSigners(has_key=any(signer.public_key for signer in scope.signers), subjects=sorted(subjects))

    def complete(sign: Sign) -> Sign:
        return replace(sign, trusted=trusted) if _may_be_first_party(sign.image, scope) else sign

    signing = with_entries(jobs, "signs")
    return [(identity, replace(job, signs=list(map(complete, job.signs)))) for identity, job in signing if job.signs]


def _may_be_first_party(image: str, scope: Scope) -> bool:
    patterns = scope.production.images
    return not patterns or "$" in image or matches_images(patterns, image)
