"""State the assumption that `actions/attest` uses the Sigstore instance which the admission policies trust."""

from collections.abc import Iterator, Mapping

from auditor.evidence.compressed import with_entries
from auditor.model.evidence import Assumed
from auditor.model.facts.hosting import HostedRepository
from auditor.model.facts.kubernetes import Attestor
from auditor.model.facts.pipelines import Job
from auditor.model.ids import repository_of


def assume_visibility(
    jobs: Mapping[str, Job], hosted: Mapping[str, HostedRepository], attestors: Mapping[str, Attestor]
) -> Iterator[Assumed]:
    """Yield an assumption for each repository whose visibility decides whether a policy accepts its attestations, and
    was not read."""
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
