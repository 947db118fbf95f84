"""Mark facts as unknown if an unreadable file may define what counts as production.

This applies only if `scope.production` is not configured, and only to neutral names such as `shop`. Names such as
`prod` or `staging` are clear without that file.
"""

from collections.abc import Iterable, Iterator, Mapping
from typing import Any

import msgspec

from auditor.analysis.production.mentions import stages_of_job
from auditor.analysis.scope.declared import list_targets, list_telling_namespaces, on_production
from auditor.analysis.vocabulary.stages import names_other_environment, names_production
from auditor.evidence.compressed import with_entries
from auditor.model.configuration import Production, Scope
from auditor.model.facts.actions import Touch
from auditor.model.gap import Gap
from auditor.model.ids import remove_label
from auditor.model.record import Fact

_CHOSEN = ("admission_coverage", "attestation_coverage", "workload_refusal")
"""Fact types of which a cluster has one for each production namespace."""
_REACHING = ("admission_policy", "verify_rule", "required_attestation")
HINT = "Make the file readable, or set `scope.production` in auditor.yaml."


def may_hide_targets(gap: Gap) -> bool:
    """Return whether a gap hides a job or its deployment targets."""
    return gap.kind in {"job", "job.touches"}


def mark_uncertain_scope(
    facts: Mapping[str, Any], gaps: Iterable[Gap], scope: Scope
) -> Iterator[tuple[str, Fact] | Gap]:
    """Yield the facts that may concern production with an unknown target, and their gaps.

    Remove the facts about assumed namespaces that no file names.
    """
    unnamed = list_telling_namespaces(scope) == Production().namespaces
    hidden = next((gap for gap in gaps if gap.kind == "job" or (unnamed and gap.kind == "namespace")), None)
    if hidden is None:
        return

    def scope_gap(kind: str, path: str) -> Gap:
        return msgspec.structs.replace(
            hidden,
            kind=kind,
            path=path,
            reason=f"What belongs to production may be defined in a file that could not be read: {hidden.reason}",
            hint=HINT,
            hint_type="declaration",
        )

    deployed: set[str | None] = set()
    for identity, job in with_entries(facts["job"], "touches"):
        if stages_of_job(job) == {"other"} or job.unlisted:
            continue
        touches = [
            msgspec.structs.replace(touch, namespace=None) if _is_uncertain(touch, scope) else touch
            for touch in job.touches or ()
        ]
        if touches != (job.touches or []):
            yield identity, msgspec.structs.replace(job, touches=touches)
            yield scope_gap("job.touches.namespace", identity)
            places = [touch.at for touch in job.touches or () if _is_uncertain(touch, scope)]
            deployed.update(release.chart for release in job.releases or () if release.at in places)
    for identity, chart in list(facts["chart"].items()):
        if chart.production is False and chart.containers != [] and remove_label(identity) in deployed:
            yield identity, msgspec.structs.replace(chart, production=None)
            yield scope_gap("chart.production", identity)
    for identity, rollout in list(facts["rollout"].items()):
        if not rollout.chart and _is_neutral_name(rollout.namespace, scope):
            facts["rollout"].discard(identity)
            yield msgspec.structs.replace(scope_gap("rollout", identity), controlled_namespaces=())
    for kind in _CHOSEN:
        for identity in list(facts[kind]) if unnamed else ():
            facts[kind].discard(identity)
        yield from (scope_gap(kind, cluster) for cluster in facts["cluster"])
    for kind, field in [*((kind, "reaches_production") for kind in _REACHING), ("exemption", "lets_past")]:
        for identity, fact in list(facts[kind].items()):
            if getattr(fact, field) in (False, []) and getattr(fact, "verifies", True):
                yield identity, msgspec.structs.replace(fact, **{field: None})
                yield scope_gap(f"{kind}.{field}", identity)


def _is_uncertain(touch: Touch, scope: Scope) -> bool:
    """Return whether a job changes a target that only the unreadable file could identify as production."""
    names = list_targets(touch)
    return (
        touch.verb != "observe"
        and not on_production(touch, scope)
        and not any(map(names_other_environment, names))
        and any(_is_neutral_name(name, scope) for name in names)
    )


def _is_neutral_name(name: str, scope: Scope) -> bool:
    stage = {*scope.stage.namespaces, *scope.stage.environments}
    return (
        bool(name)
        and name not in scope.production.namespaces
        and name not in stage
        and not names_other_environment(name)
        and not names_production(name)
    )
