"""Find cloud trust policies that also accept pull requests, because they only compare the name of the branch."""

from collections.abc import Collection, Iterator, Mapping

import msgspec

from auditor.collect.resolve.gaps import build_gap
from auditor.model.facts.federation import FederationTrust, Pin
from auditor.model.facts.pipelines import Pipeline
from auditor.model.gap import Gap
from auditor.model.ids import container_finder, container_of, is_within
from auditor.model.record import Remark

EXACT = ("equals", "one of")


def resolve_pull_request_trusts(
    trusts: Mapping[str, FederationTrust],
    pipelines: Mapping[str, Pipeline],
    gaps: Collection[Gap],
    containers: Collection[str],
) -> Iterator[tuple[str, FederationTrust] | Gap]:
    """Yield the trust policies that identify a branch only by its name, with the pipelines that they accept and that
    run for pull requests."""
    find_container = container_finder(containers)
    for identity, trust in list(trusts.items()):
        names, home = _pipelines_by_branch_name(trust), container_of(identity, containers)
        if not names:
            continue
        own = {path: pipelines[path] for path in pipelines if path.startswith(home) and find_container(path) == home}
        known = {path: pipeline for path, pipeline in own.items() if pipeline.name in names}
        starting = [
            pipeline.name
            for pipeline in known.values()
            if any(start.cause == "pull_request" for start in pipeline.starts or ())
        ]
        lost = next((gap for gap in gaps if not gap.unapplied and _may_hide_pipeline(gap, home, known)), None)
        if starting:
            message = f"Pipeline `{starting[0]}` also runs for pull requests, whose branch can have the same `ref`. Compare `sub` instead."
            yield identity, msgspec.structs.replace(trust, pull_requests=[Remark(message=message, at=trust.at)])
        elif lost is not None:
            reason = f"It is unknown whether pipeline `{names[0]}` runs for pull requests: {lost.reason}"
            hint = "Compare `sub` instead of `ref`."
            values = (*lost.values, names[0])
            yield build_gap(
                "federation_trust.pull_requests", identity, trust.at, reason, hint, lost.code, values=values
            )
            yield identity, msgspec.structs.replace(trust, pull_requests=None)


def _may_hide_pipeline(gap: Gap, home: str, known: Collection[str]) -> bool:
    return (
        gap.path in known
        if gap.kind == "pipeline.starts"
        else gap.kind == "pipeline" and (is_within(gap.path, home) or is_within(home, gap.path))
    )


def _pipelines_by_branch_name(trust: FederationTrust) -> list[str]:
    """Return the pipelines that a trust policy accepts for a branch because of `ref` alone."""
    pins = {pin.claim: pin for pin in trust.pins or ()}
    if (
        trust.product != "gocdnext"
        or "ref" not in pins
        or "pipeline" not in pins
        or any(_excludes_pull_requests(pins[claim]) for claim in ("sub", "cause", "pr_number") if claim in pins)
    ):
        return []
    return pins["pipeline"].values if pins["pipeline"].how in EXACT else []


def _excludes_pull_requests(pin: Pin) -> bool:
    """Return whether a condition excludes runs for pull requests. Only these have a `pr_number`, and their `sub`
    never contains `ref_type`."""
    # upstream: klinux/gocdnext server/internal/scheduler/oidctokens.go, up to 0.93
    if pin.claim == "pr_number":
        return pin.how == "pattern"
    values = any("pull_request" in value for value in pin.values)
    return not values if pin.how in EXACT else values or any("ref_type:" in value for value in pin.values)
