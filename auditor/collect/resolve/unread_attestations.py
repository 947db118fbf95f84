"""Find images whose workflow stores attestations only at GitHub, if these were not read."""

from collections.abc import Collection, Iterator, Mapping
from typing import Any

from auditor.evidence.compressed import with_entries
from auditor.model.configuration import Scope
from auditor.model.gap import Gap

HINT = (
    "Add the repository to `sources.github.repositories` in auditor.yaml, and set GITHUB_TOKEN. With `--replay`, record "
    "the responses again."
)


def find_unread_attestations(facts: Mapping[str, Any], gaps: Collection[Gap], scope: Scope) -> Iterator[Gap]:
    """Yield a gap for each image that lacks an attestation which GitHub probably has."""
    unknown = {gap.path for gap in gaps if gap.kind == "image_attestation"}
    unread = {
        identity: image for identity, image in facts["image"].items() if not (image.github_read or identity in unknown)
    }
    if not unread:
        return
    from auditor.readers.oci.trust import may_be_github

    if scope.signers and not any(may_be_github(signer.issuer) for signer in scope.signers):
        return
    attested = {
        (attestation.image, attestation.predicate_type)
        for _, attestation in facts["image_attestation"].items()
        if attestation.verified
    }
    stored: dict[str, dict[str, str]] = {}
    for name, job in with_entries(facts["job"], "attests"):
        for attest in job.attests or ():
            if attest.where == "github":
                stored.setdefault(attest.image.lower(), {})[attest.predicate_type] = name
    for identity, image in unread.items():
        jobs = [job for kind, job in stored.get(image.repository, {}).items() if (identity, kind) not in attested]
        if jobs:
            reason = f"Job `{jobs[0]}` stores attestations only at GitHub, and they were not read."
            yield Gap(
                "image_attestation",
                identity,
                reason,
                "attestation.only-on-github",
                hint=HINT,
                origin="live",
                unconfigured=True,
                values=(jobs[0],),
                hint_type="source",
            )
