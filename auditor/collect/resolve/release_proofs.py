"""Find the signatures and attestations of unprotected images, so that the advised admission policy accepts them."""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping
from fnmatch import fnmatchcase
from typing import Any, Literal

from msgspec import UNSET
from msgspec.structs import astuple, replace

from auditor.evidence.compressed import with_entries
from auditor.model.facts.actions import Attest, Sign
from auditor.model.facts.kubernetes import ReleasedImage, ReleaseProof
from auditor.model.facts.pipelines import Job
from auditor.model.ids import repository_of
from auditor.model.record import Fact

_PURPOSES: dict[str, Literal["sbom", "provenance"]] = {
    "https://cyclonedx.org/": "sbom",
    "https://spdx.dev/": "sbom",
    "https://slsa.dev/provenance/": "provenance",
}
"""Start of a predicate type -> its purpose."""


def resolve_release_proofs(clusters: Mapping[str, Any], facts: Mapping[str, Any]) -> Iterator[tuple[str, Fact]]:
    """Yield the ID and new fact of each incomplete coverage whose images a pipeline pushes, signs or attests."""
    incomplete = [
        (identity, coverage)
        for identity, coverage in clusters["admission_coverage"].items()
        if coverage.tag_escapes or coverage.digest_escapes
    ] + [
        (identity, coverage)
        for identity, coverage in clusters["attestation_coverage"].items()
        if any(escape.tag or escape.digest for escape in coverage.escapes)
    ]
    jobs = [job for _, job in with_entries(facts["job"], "builds", "signs", "attests")] if incomplete else []
    created = {
        (made.image, proof)
        for job in jobs
        for made in (*(job.signs or ()), *(job.attests or ()))
        for proof in _describe(made, job, facts["hosted_repository"].get(repository_of(job.pipeline)))
    }
    released = _list_released_images(jobs, created)
    for identity, coverage in incomplete:
        proofs = sorted({proof for image, proof in created if fnmatchcase(image, coverage.pattern)}, key=astuple)
        signers = sorted({proof.subject for proof in proofs if proof.keyless and proof.purpose == "signature"})
        images = [image for image in released if fnmatchcase(image.name, coverage.pattern)]
        found = {"release_proofs": proofs, "keyless_signers": signers, "released_images": images}
        if proofs or images:
            yield identity, replace(coverage, **{field: value or UNSET for field, value in found.items()})


def _list_released_images(jobs: Iterable[Job], created: Iterable[tuple[str, ReleaseProof]]) -> list[ReleasedImage]:
    """Return each pushed image once for each repository. `created`: the names of images with their proofs."""
    purposes: dict[str, set[Literal["signature", "sbom", "provenance"]]] = defaultdict(set)
    for image, proof in created:
        purposes[image].add(proof.purpose)
    pushed = {(build.image, repository_of(job.pipeline)) for job in jobs for build in job.builds or () if build.pushes}
    return [
        ReleasedImage(name=name, repository=repository, proofs=sorted(purposes[name]))
        for name, repository in sorted(pushed)
    ]


def _describe(made: Sign | Attest, job: Job, settings: Any) -> Iterator[ReleaseProof]:
    """Yield a proof for each subject and Sigstore instance that a step can have. `settings`: those on GitHub."""
    keyless = made.key == "keyless"
    if (keyless and job.product != "GitHub Actions") or made.format in {"notation", "binauthz"}:
        return
    proof = ReleaseProof(purpose="signature", keyless=keyless, subject="", sigstore="public")
    is_own_builder = False
    if isinstance(made, Attest):
        purpose = next((name for start, name in _PURPOSES.items() if made.predicate_type.startswith(start)), None)
        if purpose is None:
            return
        proof = replace(proof, purpose=purpose, predicate_type=made.predicate_type, builder=made.builder or "")
        is_own_builder = made.builder_is_subject is True or (made.tool, made.predicate) == ("actions/attest", "")
    if not keyless:
        yield replace(proof, sigstore="none" if made.log_entry == "no" else "public")
        return
    for subject in list(_list_subjects(made, job, settings)) if made.subjects else [""]:
        for sigstore in _list_instances(made, settings):
            builder = subject if is_own_builder else proof.builder
            yield replace(proof, subject=subject, sigstore=sigstore, builder=builder)


def _list_subjects(made: Sign | Attest, job: Job, settings: Any) -> Iterator[str]:
    """Yield the subjects that a policy should trust. Of a workflow for any branch, this is only the default branch."""
    name = repository_of(job.pipeline)
    repository = name if "/" in name else "FILL_IN_REPOSITORY"  # without a remote, it is the name of the folder
    for subject in made.subjects or ():
        file, _, ref = subject.partition("@")
        if ref in {"*", "refs/*", "refs/heads/*"}:
            ref = f"refs/heads/{settings.default_branch if settings else 'FILL_IN_BRANCH'}"
        if not ref.startswith("refs/pull/"):
            yield f"https://github.com/{repository + '/' if file.startswith('.github/') else ''}{file}@{ref}"


def _list_instances(made: Sign | Attest, settings: Any) -> list[Literal["public", "github", "other"]]:
    """Return the instances that may sign. For `actions/attest`, they depend on the visibility of the repository."""
    if made.sigstore == "other":
        return ["other"]
    visibility = settings.visibility if settings else ""
    if made.sigstore != "github" or visibility == "public":
        return ["public"]
    return ["github"] if visibility else ["public", "github"]
