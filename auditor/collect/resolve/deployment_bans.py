"""Compare the bans on Deployments with the Deployments that manifests and charts put into each namespace."""

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from msgspec import UNSET
from msgspec.structs import replace

from auditor.analysis.kubernetes.namespace_deployments import Contents, Deployment, read_namespaces
from auditor.model.configuration import Scope
from auditor.model.facts.rollouts import Ban, BlockedDeployment, WorkloadRefusal
from auditor.model.gap import Gap, gap_at
from auditor.model.record import Remark
from auditor.words import list_cited

_OPERATIONS = ("CREATE", "UPDATE")
_HINT = "Add the chart to `sources.helm.charts` with its namespace, or reject only Deployments of first-party images."


def resolve_deployment_bans(
    facts: Mapping[str, Mapping[str, Any]], gaps: Sequence[Gap], scope: Scope
) -> Iterator[tuple[str, WorkloadRefusal] | Gap]:
    """Yield each `workload_refusal` with what its bans wrongly admit and reject, and with the ban that would fit."""
    unlisted = {gap.path: gap for gap in gaps if gap.kind == "workload_refusal" and gap.origin == "live"}
    for identity, refusal, contents in read_namespaces(facts, gaps, scope):
        bans = refusal.bans or []
        escapes, misses, doubt = refusal.escapes, refusal.near_misses, ""
        if escapes == [] and refusal.origin == "live" and refusal.cluster in unlisted:
            escapes = None  # an unread Rollout or Canary may need a Deployment
            yield replace(unlisted[refusal.cluster], kind="workload_refusal.escapes", path=identity)
        elif escapes == []:
            admitted = list(_find_admitted(bans, contents))
            certain = [(operation, remark) for operation, remark, unsure in admitted if not unsure]
            doubt = "" if certain else next((f"{remark.message} {unsure}" for _, remark, unsure in admitted), "")
            escapes = None if doubt else sorted({operation for operation, _ in certain})
            misses = list({remark.message: remark for _, remark in certain}.values()) or misses
        if doubt:
            hint, values = _HINT if contents.unread else "", list_cited(doubt)
            gap = gap_at(
                bans[0].at, "workload_refusal.escapes", identity, doubt, "workload.uncertain-ban", values=values
            )
            yield replace(gap, hint=hint, hint_type="source", origin=refusal.origin)
        yield (
            identity,
            replace(
                refusal,
                escapes=escapes,
                near_misses=misses,
                driven=sorted({each.name for each in contents.deployments if each.role == "managed"}),
                blocked=list(_find_blocked(bans, contents)),
                own_images=contents.own_images,
                spared=UNSET if contents.unread else _list_spared(contents),
            ),
        )


def _find_admitted(bans: list[Ban], contents: Contents) -> Iterator[tuple[str, Remark, str]]:
    """Yield (operation, reason, doubt) for the first-party Deployments that are admitted although nothing manages them."""
    plain = {each.name for each in contents.deployments if each.role == "plain"}
    allowed = {each.name for each in contents.deployments} - plain
    for operation in _OPERATIONS:
        own = [ban for ban in bans if ban.operation == operation]
        for image in contents.own_images or [min((ban.image for ban in own), key=len)]:
            ban = max((ban for ban in own if image.startswith(ban.image)), key=lambda b: len(b.image), default=None)
            if ban is None:
                message = f"{own[0].policy} does not reject Deployments of the first-party images `{image}*`."
                yield operation, Remark(message=message, at=own[0].at), ""
                continue
            for name in sorted({*ban.exempt, *ban.possibly_exempt} - allowed):
                message = f"{ban.policy} does not reject Deployment `{name}`, which no Rollout or Canary manages."
                doubt = "" if name in plain else contents.unread
                if doubt or name not in ban.exempt:
                    message = f"{ban.policy} may admit a first-party Deployment `{name}` that nothing manages."
                    doubt = doubt or "It is unknown whether its exemption applies."
                yield operation, Remark(message=message, at=ban.at), doubt


def _find_blocked(bans: list[Ban], contents: Contents) -> Iterator[BlockedDeployment]:
    for deployment in {each.name: each for each in contents.deployments if each.role != "plain"}.values():
        exempt = {(b.operation, b.image) for b in bans if deployment.name in (*b.exempt, *b.possibly_exempt)}
        if not deployment.has_pods:
            exempt |= {(b.operation, b.image) for b in bans if b.only_with_pods}
        ban = next((b for b in bans if _has_image(deployment, b.image) and (b.operation, b.image) not in exempt), None)
        if ban is not None:
            yield BlockedDeployment(name=deployment.name, manager=deployment.manager, policy=ban.policy, at=ban.at)


def _list_spared(contents: Contents) -> list[str]:
    """Return the names that a ban of `own_images` must exclude, also after a Rollout or Canary takes over a plain
    Deployment."""
    prefixes = contents.own_images or [""]
    hit = [each for each in contents.deployments if not each.images or any(_has_image(each, p) for p in prefixes)]
    copies = (f"{each.name}-primary" for each in hit if each.role == "plain" and contents.prefers_flagger)
    return sorted({*(each.name for each in hit), *copies})


def _has_image(deployment: Deployment, prefix: str) -> bool:
    return not prefix or any(image.startswith(prefix) for image in deployment.images)
