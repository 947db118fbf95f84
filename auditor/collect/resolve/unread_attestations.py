"""Report what remains open about the attestations of workflows if their repository was not read from GitHub."""

from collections.abc import Collection, Iterator, Mapping
from typing import Any

from auditor.evidence.compressed import with_entries
from auditor.model.configuration import Scope
from auditor.model.evidence import Assumed
from auditor.model.facts.hosting import HostedRepository
from auditor.model.facts.kubernetes import Attestor
from auditor.model.facts.pipelines import Job
from auditor.model.gap import Gap
from auditor.model.ids import repository_of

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


def assume_visibility(
    jobs: Mapping[str, Job], hosted: Mapping[str, HostedRepository], attestors: Mapping[str, Attestor]
) -> Iterator[Assumed]:
    """Yield the assumption that `actions/attest` uses the Sigstore instance which the admission policies trust, for each
    repository whose visibility decides this and was not read."""
    names = {
        repository_of(identity)
        for identity, job in with_entries(jobs, "attests")
        if any(attest.sigstore == "github" and attest.where == "registry" for attest in job.attests or ())
    }
    unread = sorted(name for name in names if name not in hosted or not hosted[name].visibility)
    keyless = [each for each in attestors.values() if each.form == "keyless"] if unread else []
    has_own_root = any({"github", "unread"}.intersection(each.trust_roots or ()) for each in keyless)
    visibility = "private, with GitHub Enterprise Cloud" if has_own_root else "public"
    for name in unread if keyless else ():
        yield Assumed(
            what=f"Visibility of {name}",
            value=f"{visibility}. Otherwise, the admission policy can reject the attestations of `actions/attest`",
            line=f"sources: {{github: {{repositories: [{name if '/' in name else 'OWNER/NAME'}]}}}}",
            code="repository.visibility",
            subject=name,
            values=("private" if has_own_root else "public",),
        )
