"""Detect that `scope.production` matches no deployment, and discard the results that would pass for this reason.

Without `auditor.yaml`, production is assumed from names. If the assumption is wrong, nothing is evaluated, and the audit
must not look as if production were protected.
"""

import re
from collections import Counter
from collections.abc import Iterable, Iterator

import msgspec
from msgspec import Struct

from auditor.analysis.scope.declared import matches_any, on_production
from auditor.analysis.vocabulary import purposes
from auditor.analysis.vocabulary.stages import is_platform_namespace, names_other_environment, names_production
from auditor.evidence.compressed import with_entries
from auditor.model.configuration import Production, Scope
from auditor.model.control import Control
from auditor.model.evidence import Evidence, Facts
from auditor.model.gap import contains_kind
from auditor.model.ids import local_name
from auditor.model.report import MissingProduction
from auditor.policy.dependencies import Rules
from auditor.policy.fold import SubjectResult
from auditor.policy.run_controls import ControlResults, Evaluation
from auditor.policy.selection import Skip

REASON = "no production environment was found: set `scope.production` in auditor.yaml"
"""Why a control was not evaluated."""

_PLACES = frozenset({"namespaces", "environments", "clusters"})
"""Settings of `scope.production` that select deployments."""
_PER_NAMESPACE = ["admission_coverage", "attestation_coverage", "workload_refusal"]
"""Fact types with one fact for each production namespace, whether or not it exists."""
_FOR_NAMESPACES = [
    "admission_policy.reaches_production",
    "verify_rule.reaches_production",
    "required_attestation.reaches_production",
    "exemption.lets_past",
]
"""Fields whose values depend on the production namespaces."""
_OF_DEPLOYMENTS = ["chart.production", "image"]
"""Facts that are read only if they belong to production."""
_DEPLOYING = frozenset({"job", "namespace", "rollout", "workload"})
"""Fact types that show where something is deployed."""
_UNREAD_TOOLS = frozenset({"helmfile", "OpenShift templates", "Rancher Fleet", "Tanka", "KubeVela", "cdk8s", "werf"})
"""Products that deploy to namespaces of a cluster, and whose files are not read."""


class _Deployments(Struct):
    """The names that deployments use, and what was found of production."""

    namespaces: set[str] = set()
    environments: set[str] = set()
    existing: set[str] = set()
    """Namespaces that exist as objects."""
    own: set[str] = set()
    """Namespaces in which first-party images may run."""
    of_charts: set[str] = set()
    """Namespaces that receive charts, or manifests of other repositories."""
    uses: Counter[str] = msgspec.field(default_factory=Counter)
    """Namespace -> number of objects, charts and deployments that name it."""
    in_namespace: bool = False
    """Whether a production namespace exists or is used."""
    by_job: bool = False
    """Whether a job or another system changes production, or GitHub has a production environment."""
    by_chart: bool = False
    """Whether there is a chart that counts as production. Without pipelines, this is also an assumption."""


def find(evidence: Evidence) -> MissingProduction | None:
    """Return what exists instead of the production environment, None if production was found or nothing is deployed."""
    scope, deployments = evidence.scope, _deployments(evidence)
    if (
        deployments.in_namespace
        or (deployments.by_job and not _applications(deployments.own, scope))
        or _is_unread(evidence)
        or (scope.running and scope.running.needs_images)  # a question asks for them
    ):
        return None
    configured = [at for name, at in scope.places.items() if name.removeprefix("production.") in _PLACES]
    names = {*deployments.namespaces, *deployments.environments}
    if configured and (deployments.by_job or deployments.by_chart or all(map(is_platform_namespace, names))):
        return None  # the workloads are in other repositories
    if (deployments.by_chart or _files_name_production(scope)) and not _applications(names, scope):
        return None
    policies = any(getattr(facts, kind) for kind in _PER_NAMESPACE for facts in (evidence, evidence.live))
    if not names and not policies and (configured or not _deploys_unread_content(evidence)):
        jobs = [] if configured else _list_other_deployments(evidence)
        return MissingProduction(jobs=jobs) if jobs else None
    used = deployments.namespaces | deployments.of_charts
    return MissingProduction(
        at=min(configured, key=lambda at: at.line, default=None),
        namespaces=sorted(
            _candidates(
                used if _applications(used, scope) or deployments.namespaces else used | deployments.existing, scope
            ),
            key=lambda name: (not names_production(name), -deployments.uses[name]),
        ),
        environments=_candidates({*deployments.environments, *evidence.unread_environments}, scope),
        only_namespaces=deployments.by_job,
    )


def _list_other_deployments(evidence: Evidence) -> list[str]:
    """Return the jobs that deploy the application elsewhere, such as with a configuration file for staging. Return none
    if a job may change production, or auditor.yaml lists jobs."""
    production = evidence.scope.production
    is_open = any(gap.kind.startswith("job.touches") for gap in evidence.gaps)
    if evidence.service or is_open or production.jobs or production.excluded_jobs or evidence.scope.services:
        return []
    return sorted(
        identity
        for identity, job in evidence.job.items()
        if any(touch.verb == "deploy" and touch.access and touch.tool != "github-pages" for touch in job.touches or ())
        and job.pipeline in evidence.pipeline
        and any(start.cause != "pull_request" for start in evidence.pipeline[job.pipeline].starts or ())
        and not purposes.names_documentation(local_name(identity))
    )


def _is_unread(evidence: Evidence) -> bool:
    """Return whether a file that could not be read names production, such as `.gocdnext/prod.yaml`."""
    return any(
        gap.kind in _DEPLOYING and any(map(names_production, re.split(r"[/#.]", gap.path)))
        for gap in evidence.gaps
        if not gap.unapplied
    )


def _files_name_production(scope: Scope) -> bool:
    """Return whether production namespaces were assumed from names in files, such as a policy for the namespace `prod`."""
    return "production.namespaces" not in scope.places and scope.production.namespaces != Production().namespaces


def _deploys_unread_content(evidence: Evidence) -> bool:
    """Return whether a cluster gets something from here, although there are no workloads: charts and manifests of other
    repositories, or releases of helmfile. If a file names production, the environment exists."""
    if _files_name_production(evidence.scope):
        return False
    tools = [entry for entry in evidence.unsupported if entry.product in _UNREAD_TOOLS]
    parts = {part for entry in tools for file in entry.files for part in file.split("/")}
    only_delivers = any(not cluster.admission for cluster in evidence.cluster.values())
    return not any(map(names_production, parts)) and (bool(evidence.fetched or tools) or only_delivers)


def _deployments(evidence: Evidence) -> _Deployments:
    """Return the deployments. The search ends at the first one in a production namespace."""
    has_system = any(service.deployed_by for _, service in with_entries(evidence.service, "deployed_by"))
    deployments = _Deployments(by_job=bool(evidence.environment) or has_system)
    for facts in (evidence, evidence.live):
        for name in _namespaces(facts, evidence.scope, deployments):
            if matches_any(evidence.scope.production.namespaces, name):
                deployments.in_namespace = True
                return deployments
            deployments.uses[name] += 1
        charts = [
            chart.namespace for chart in facts.chart.values() if chart.namespace and chart.production is not False
        ]
        deployments.of_charts.update(charts)
        deployments.uses.update(charts)
    return deployments


def _namespaces(facts: Facts, scope: Scope, deployments: _Deployments) -> Iterator[str]:
    """Yield each namespace that exists or is used, and add what uses it to `found`."""
    for fact in facts.namespace.values():
        deployments.existing.add(fact.name)
        yield fact.name
    for content in facts.fetched.values():
        deployments.of_charts.update(content.namespaces)
        yield from content.namespaces
    jobs = with_entries(facts.job, "touches")
    for touch in (touch for _, job in jobs for touch in job.touches or () if touch.verb != "observe"):
        deployments.by_job |= on_production(touch, scope)
        deployments.environments |= {touch.environment, touch.cluster} - {""}
        deployments.namespaces |= {touch.namespace or ""} - {""}
        yield touch.namespace or ""
    for rollout in facts.rollout.values():
        deployments.namespaces |= {rollout.namespace} - {""}
        yield rollout.namespace
    for workload in facts.workload.values():
        deployments.namespaces.add(workload.namespace)
        if any(container.own is not False for container in workload.containers):
            deployments.own.add(workload.namespace)
        yield workload.namespace
    deployments.by_chart |= any(chart.production and chart.containers for chart in facts.chart.values())


def _applications(names: Iterable[str], scope: Scope) -> list[str]:
    """Return the names that may be production: not those of other environments or of cluster components."""
    others = [*scope.stage.namespaces, *scope.stage.environments]
    return sorted(
        name
        for name in names
        if not names_other_environment(name) and not matches_any(others, name) and not is_platform_namespace(name)
    )


def _candidates(names: Iterable[str], scope: Scope) -> list[str]:
    """Return the names that may be production, or all if there is none."""
    return _applications(names, scope) or sorted(names)


def without_guesses(
    evaluation: Evaluation, missing: MissingProduction, rules: Rules
) -> tuple[Evaluation, MissingProduction]:
    """Return the evaluation without results that only say that nothing was found in production, and `missing` with the
    controls that they belong to.

    Controls without any other result count as not evaluated.
    """
    dependent = {results.control.id for results in evaluation.results if _is_dependent(results.control, missing, rules)}
    kept: list[ControlResults] = []
    skipped = {identity: dict(skips) for identity, skips in evaluation.skipped.items()}
    affected = {
        identity
        for identity, skips in skipped.items()
        if "design" in skips
        and "sources.kubernetes" in skips["design"].missing
        and rules.production_settings(identity) & _PLACES
    }
    for identity in affected:  # other tools deploy to the cluster
        skipped[identity]["design"] = Skip(REASON)
    for results in evaluation.results:
        control = results.control
        rows = [entry for entry in results.rows if control.id not in dependent or _stands(entry[0], control, missing)]
        if len(rows) < len(results.rows):
            affected.add(control.id)
        if rows:
            kept.append(msgspec.structs.replace(results, rows=rows))
        else:
            skipped.setdefault(control.id, {})[results.aspect] = Skip(REASON)
    return (
        msgspec.structs.replace(evaluation, results=kept, skipped=skipped),
        msgspec.structs.replace(missing, controls=sorted(affected)),
    )


def _is_dependent(control: Control, missing: MissingProduction, rules: Rules) -> bool:
    """Return whether the control would have other results if production was known."""
    if _reads(control.subjects, ["job.publishes"]) and not _reads(control.subjects, ["job.touches"]):
        return False  # its results for releases are correct without production
    settings = rules.production_settings(control.id) & _PLACES
    if settings == {"namespaces"} if missing.only_namespaces else settings:
        return True
    return _reads([*control.subjects, *control.reads], [*_PER_NAMESPACE, *_FOR_NAMESPACES, *_OF_DEPLOYMENTS])


def _stands(row: SubjectResult, control: Control, missing: MissingProduction) -> bool:
    """Return whether a result of a dependent control is correct although production was not found."""
    if row.status in {"error", "not_applicable"}:
        return row.status == "error"
    if missing.at is not None:
        return True
    if _reads(control.subjects, _PER_NAMESPACE):
        return False  # the resource is a namespace that does not exist
    if _reads(control.subjects, _OF_DEPLOYMENTS):
        return row.status != "unknown"  # without a configured scope, every chart counts as production
    if missing.only_namespaces and not _reads([*control.subjects, *control.reads], _FOR_NAMESPACES):
        return True
    if row.failures and all("repository.default_branch" in failure.absent for failure in row.failures):
        return True  # the default branch lacks a pipeline, whatever production is
    return row.status == "unknown" or (row.status == "fail" and not all(failure.absent for failure in row.failures))


def _reads(read: list[str], kinds: list[str]) -> bool:
    return any(contains_kind(read, kind) for kind in kinds)
