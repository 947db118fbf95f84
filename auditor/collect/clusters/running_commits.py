"""Follow each running image through its trusted provenance to a production branch."""

from collections.abc import Iterator

from msgspec.structs import replace

from auditor.analysis.production_branches import CommitLocation, ProductionBranches
from auditor.analysis.readiness.provenance import is_trusted_provenance
from auditor.analysis.scope.declared import matches_any
from auditor.collect.clusters.histories import open_histories
from auditor.collect.runner import EvidenceBuilder
from auditor.evidence.context import CollectContext
from auditor.model.facts.images import RUNNING_COMMIT, Image, ImageAttestation, RunningCommit
from auditor.model.gap import Gap, gap_at
from auditor.model.ids import is_within, join_id
from auditor.model.question import Answer, Topic
from auditor.model.record import ORGANIZATION, group_by

type _Build = tuple[ImageAttestation, str, CommitLocation]
"""Provenance, its commit, and where this commit is."""
_HIDING_PROVENANCE = frozenset({"image_attestation", "image_attestation.verified"})


def list_running_commits(
    context: CollectContext, gathered: EvidenceBuilder
) -> Iterator[tuple[str, RunningCommit] | Gap]:
    """Yield the commit of each running image that has trusted provenance, and gaps for what may hide further ones."""
    histories = open_histories(context, gathered)
    attestations = gathered.facts["image_attestation"].values()
    trusted = group_by((it for it in attestations if is_trusted_provenance(it, context.scope)), lambda it: it.image)
    unread = [gap for gap in gathered.gaps if gap.kind in _HIDING_PROVENANCE]
    hiding = [(f"{ORGANIZATION}/image", gap) for gap in gathered.gaps if _hides_images(gap, context, gathered)]
    for identity, image in gathered.facts["image"].items():
        if image.observed and identity in trusted:
            yield from _describe(identity, image, _select_build(image, trusted[identity], histories))
        elif image.observed:
            hiding += [(identity, gap) for gap in unread if is_within(gap.path, identity)]
    # Without a repository, reading these would only lead to a question that does not affect the exit code.
    has_repository = bool(context.places or gathered.hosted_repositories)
    for path, gap in hiding:
        yield replace(gap, kind=RUNNING_COMMIT, path=path, unconfigured=gap.unconfigured or not has_repository)


def _hides_images(gap: Gap, context: CollectContext, gathered: EvidenceBuilder) -> bool:
    """Return whether a gap leaves it unknown which images run in production."""
    if gap.kind == "workload.containers.running" and (workload := gathered.live["workload"].get(gap.path)):
        return not workload.ended and matches_any(context.scope.production.namespaces, workload.namespace)
    return gap.kind == "workload" and gap.origin == "live" and not gap.unapplied


def _select_build(image: Image, provenance: list[ImageAttestation], histories: ProductionBranches) -> _Build:
    """Return the build that decides. Several builds can give the same digest, so a merged one is enough for the image or
    for each platform."""
    best = {
        digest: max((_locate(each, histories) for each in same), key=_rank)
        for digest, same in group_by(provenance, lambda each: each.on).items()
    }
    whole = best.get(image.digest or "")
    return whole if whole and whole[2].branch else min(best.values(), key=_rank)


def _locate(provenance: ImageAttestation, histories: ProductionBranches) -> _Build:
    """Return the worst commit of the source repository, because all of them were inputs of the build."""
    commits = sorted(set(provenance.commits).difference(provenance.other_commits or ()))
    return min(((provenance, commit, histories.locate(provenance.source, commit)) for commit in commits), key=_rank)


def _rank(build: _Build) -> int:
    """Sort a commit that is not merged first, and a merged one last."""
    branch = build[2].branch
    return 1 if branch is None else 2 if branch else 0


def _describe(identity: str, image: Image, build: _Build) -> Iterator[tuple[str, RunningCommit] | Gap]:
    provenance, commit, place = build
    fact = RunningCommit(
        at=provenance.at,
        origin="live",
        reference=f"{image.repository}@{image.digest}",
        repository=place.repository,
        commit=commit,
        branch=place.branch,
        default_branch=place.default_branch,
    )
    yield identity, fact
    if place.branch is None:
        text = f"It is unknown whether the running code of {place.repository} was merged, because {place.reason}."
        answers = (Answer(type="source", text=place.hint),)
        topic = Topic(id=join_id(place.repository, "running-commits"), known=commit, answers=answers)
        gap = gap_at(provenance.at, f"{RUNNING_COMMIT}.branch", identity, text, "running-commit.unknown-branch")
        yield replace(gap, hint=place.hint, origin="live", unconfigured=not place.is_read, topic=topic)
