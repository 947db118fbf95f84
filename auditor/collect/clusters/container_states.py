"""Decide the state of each running container. Controls, marks and reports only read the result."""

from collections.abc import Iterable, Iterator, Mapping

from msgspec import UNSET
from msgspec.structs import replace

from auditor.analysis.readiness.footprint import name_image
from auditor.model.facts.containers import (
    RUNNING_CONTAINERS,
    ContainerState,
    RunningContainer,
    RunningContainers,
    SourceCommit,
)
from auditor.model.facts.images import RUNNING_COMMIT, RunningCommit
from auditor.model.gap import Gap
from auditor.model.ids import prefixes
from auditor.model.record import ORGANIZATION
from auditor.readers.text.images import shorten_digests

_HIDING = frozenset({RUNNING_COMMIT, f"{RUNNING_COMMIT}.branch", "applied"})
"""The gaps of provenance and of manifests."""


def decide_states(
    facts: Mapping[str, RunningContainers], built: Mapping[str, RunningCommit], gaps: Iterable[Gap]
) -> Iterator[tuple[str, RunningContainers] | Gap]:
    """Yield the facts with their states, and a gap if a source that could make a container differ was not read. `built`:
    the commits in the trusted provenance of the running images."""
    unread = {gap.path: gap for gap in gaps if gap.kind in _HIDING and not gap.unconfigured}
    for identity, fact in facts.items():
        containers, hiding = [], list[str]()
        for each in fact.containers:
            image = f"{ORGANIZATION}/image/{name_image(each.image)}@{each.digest}"
            build = built.get(image)
            state, reason = _decide(each, build)
            commit = _describe_commit(build) if build else each.commit
            containers.append(replace(each, state=state, reason=shorten_digests(reason), commit=commit))
            hiding += [image] if each.own else []
            hiding += prefixes(identity) if state == "not_traced" and not each.in_git else ()
        yield identity, replace(fact, containers=containers)
        if gap := next(filter(None, map(unread.get, hiding)), None):
            yield replace(gap, kind=f"{RUNNING_CONTAINERS}.containers.state", path=identity, origin="live")


def _decide(container: RunningContainer, build: RunningCommit | None) -> tuple[ContainerState, str]:
    """Return the state and the reason of the first rule that applies."""
    source, in_git, expected, own = container.source, container.in_git, container.expected, container.own
    is_merged = in_git in {"digest", "name"}
    rules: tuple[tuple[bool, ContainerState, str], ...] = (
        (container.role == "ephemeral", "unexplained", "It is an ephemeral container."),
        (source == "no_owner" and not own, "unexplained", "Its Pod has no owner, and no manifest defines it."),
        (source == "injected" and not own, "third_party", "A webhook of the same publisher injects it."),
        (source == "unknown", "not_traced", "It is in no template, and it is unknown whether a webhook injects it."),
        (source == "added", "unexplained", "It is in no template, and no webhook explains it."),
        (source == "edited", "differs", f"Its template has `{expected}`."),
        (source == "manual" and not is_merged and not expected, "unexplained", "Its CronJob has no such container."),
        (
            source == "manual" and not is_merged,
            "differs",
            f"Its Job was made by hand, and its CronJob has `{expected}`.",
        ),
        (in_git == "other" and not expected, "differs", "Its manifest in Git has no such container."),
        (in_git == "other", "differs", f"Git has `{expected}`."),
        (in_git == "removed", "differs", "Git no longer has its workload."),
        (in_git == "unmerged", "differs", "Its delivery has applied manifests that are not merged."),
        (build is not None and build.branch == "", "differs", "It was built from a commit that is not merged."),
        (own and bool(build and build.branch), "reviewed", "It was built from a merged commit."),
        (own and in_git == "digest", "reviewed", "A merged commit pins its digest."),
        (not own and is_merged, "third_party", "Git names this image."),
        (bool(container.replaces), "unexplained", f"It is a third party's image in place of `{container.replaces}`."),
        (not own, "third_party", "Its template names this image."),
        (build is not None, "not_traced", "It is unknown whether the commit of its build is merged."),
    )
    otherwise: tuple[ContainerState, str] = ("not_traced", "No trusted provenance or merged manifest names its digest.")
    return next(((state, reason) for applies, state, reason in rules if applies), otherwise)


def _describe_commit(build: RunningCommit) -> SourceCommit:
    branch = UNSET if build.branch is None else build.branch
    return SourceCommit(repository=build.repository, commit=build.commit, branch=branch)
