"""Run the steps that connect the facts of different sources, in the order in which they depend on each other.

A collector reads one source, such as the workflows or the Helm charts. No collector can therefore tell that the job
`deploy` installs the chart `shop`. The modules in `collect/resolve` make such connections. This module calls them, and
writes their output into `gathered`, the evidence that is being built:

- `gathered.facts[TYPE]` has the *facts* of one type by their ID, such as all jobs. `gathered.live[TYPE]` has those of
  the running clusters.
- `gathered.gaps` has a *gap* for everything that could not be read. Its `kind` is a type or field, such as
  `branch.reports`, and its `path` is an ID or the start of IDs.
- `gathered.assumed` has the *assumptions*: guesses on which the results depend.
- `gathered.replace_facts()` takes both `(ID, fact)` pairs and new gaps.

`connect_sources()` is the entry point, and runs after the files and servers were read. The last section has the steps
that `collect/reader.py` calls while it reads them.

A step is imported and run only if the evidence has a fact or a gap that the step reads. This keeps start-up fast, and is
the reason for the imports inside functions.
"""

from collections.abc import Iterator, Sequence
from functools import partial
from typing import TYPE_CHECKING

from msgspec import UNSET
from msgspec.structs import replace

from auditor import collectors
from auditor.analysis.questions.refused_lists import join_consequences
from auditor.analysis.scope.services import OTHER_SYSTEM, has_other_system
from auditor.collect import outages
from auditor.collect.document import repository_folders
from auditor.collect.plan import Plan
from auditor.collect.resolve.audited import AuditedRepositories
from auditor.collect.resolve.gaps import UNREAD_PIPELINES
from auditor.collect.resolve.hosting import Hosting
from auditor.collect.runner import EvidenceBuilder, Task
from auditor.discovery import unsupported_ci
from auditor.evidence.compressed import candidates, with_entries
from auditor.evidence.context import CollectContext, DeployedMerges
from auditor.model.evidence import KINDS, Assumed, is_from_github, list_assumed_keys
from auditor.model.facts.actions import PULLED_IMAGE
from auditor.model.facts.pipelines import Job
from auditor.model.facts.services import DERIVED_KINDS, SERVICE_SOURCES
from auditor.model.gap import Gap
from auditor.model.ids import prefixes, repository_of

if TYPE_CHECKING:
    from auditor.collect.resolve.services.audit import Audit


def connect_sources(
    plan: Plan,
    context: CollectContext,
    gathered: EvidenceBuilder,
    find_permitted: outages.FindPermitted,
) -> CollectContext:
    """Connect the facts of all sources, and return the context with the images in production."""
    # Find out which images run in production.
    _resolve_called_workflows(context, gathered)
    _remove_installation_values(gathered)
    _resolve_charts(plan.selected, context, gathered)
    _resolve_images(context, gathered)
    _resolve_releases(context, gathered)
    _resolve_release_tools(gathered)

    # Run the last collectors, which look up these images.
    context = _run_image_collectors(plan, context, gathered)
    _decide_container_states(gathered)

    # Connect everything else. Each step reads the facts and gaps of the earlier ones.
    hosting = _describe_hosting(plan, context, gathered)
    _mark_unconfigured_gaps(plan, gathered)
    _remove_rejected_comparisons(gathered)
    _add_delivery_gaps(gathered)
    _resolve_analyses(context, gathered)
    _resolve_bans(context, gathered)
    _resolve_admitted_digests(context, gathered)
    _resolve_trusts(context, gathered, hosting)
    _resolve_handovers(context, gathered, hosting)
    _resolve_workflows(context, gathered)
    _resolve_settings(plan, context, gathered)
    _resolve_credentials(context, gathered)
    _mark_transient_gaps(context, gathered, find_permitted)

    # Count the people who can change production, and compare the result with `services` in auditor.yaml.
    entry_problems = _verify_entries(plan, context, gathered)
    _resolve_services(context, gathered, hosting, entry_problems)
    _explain_entries(context, gathered)
    _check_non_production_entries(context, gathered)

    _reconcile(context, gathered)
    return context


# The images in production


def _resolve_called_workflows(context: CollectContext, gathered: EvidenceBuilder) -> None:
    """Remove the pipelines of reusable workflows that were evaluated as part of their callers in other repositories, and
    of those beside them that nothing calls."""
    if not _has_workflows(gathered):
        return
    from auditor.collect.resolve.called_workflows import find_called_pipelines

    facts = gathered.facts
    reusable = find_called_pipelines(facts["pipeline"], facts["job"], context.scope)
    removed = reusable.called | reusable.uncalled
    if not removed:
        return

    def is_in_removed_pipeline(identity: str) -> bool:
        return not removed.isdisjoint(prefixes(identity))

    for pipeline_id in removed:
        file_id = facts["pipeline"][pipeline_id].file
        gathered.replace_facts([(file_id, replace(facts["pipeline_file"][file_id], pipeline=""))])
        facts["pipeline"].discard(pipeline_id)
    for job_id in list(filter(is_in_removed_pipeline, facts["job"])):
        facts["job"].discard(job_id)
    gathered.remove_gaps(lambda gap: is_in_removed_pipeline(gap.path))
    gathered.assumed = [
        each for each in gathered.assumed if not (each.code.startswith("job.") and is_in_removed_pipeline(each.subject))
    ]
    gathered.assumed += reusable.list_assumptions()


def _remove_installation_values(gathered: EvidenceBuilder) -> None:
    """Remove the values with which jobs install charts. The evidence must not contain them, because they can be secrets."""
    jobs = with_entries(gathered.facts["job"], "installations")
    gathered.replace_facts([(job_id, replace(job, installations=UNSET)) for job_id, job in jobs if job.installations])


def _resolve_charts(tasks: Sequence[Task], context: CollectContext, gathered: EvidenceBuilder) -> None:
    """Connect deployment jobs with the charts that they deploy, and find the first-party workloads of charts."""
    if not any("chart" in task.collector.KINDS for task in tasks):
        return
    from auditor.collect.resolve.chart_ownership import connect_rollouts, resolve_chart_ownership
    from auditor.collect.resolve.charts import connect_charts, is_needless

    facts = gathered.facts
    gathered.replace_facts(connect_charts(facts["job"], facts["chart"], context.scope))
    gathered.replace_facts(connect_rollouts(facts["chart"], facts["rollout"].values()))
    charts, workloads = facts["chart"], facts["workload"].values()
    gathered.remove_gaps(lambda gap: is_needless(gap, charts, facts["analysis"].values()))
    has_configuration = bool(context.rule_paths.get("configuration"))
    gathered.replace_facts(
        resolve_chart_ownership(charts, workloads, context.scope, has_configuration=has_configuration)
    )


def _resolve_images(context: CollectContext, gathered: EvidenceBuilder) -> None:
    """Insert the images that pipelines set when they apply manifests."""
    facts = gathered.facts
    if not facts["workload"]:
        return
    from auditor.collect.resolve.images import connect_images

    gaps = list(gathered.gaps)
    read_pipelines = partial(_read_unsupported_pipelines, context, gathered)  # called only if a manifest needs them
    workloads_and_gaps = list(connect_images(facts["workload"], facts["job"], gaps, context.scope, read_pipelines))
    changed_workloads = dict(item for item in workloads_and_gaps if isinstance(item, tuple))
    if changed_workloads:
        from auditor.collect.resolve.reconciliation.accounting import list_replaced

        # The controls evaluate the images of the job, so the replaced images in the manifests need no gap.
        for identity in list_replaced(facts, changed_workloads):
            facts["unaccounted"].discard(identity)
    gathered.replace_facts(workloads_and_gaps)


def _read_unsupported_pipelines(
    context: CollectContext, gathered: EvidenceBuilder
) -> Iterator[tuple[str, str, str | None]]:
    """Yield (source, name, text) of each pipeline that is not supported; the text is None if it is unreadable."""
    for name, text in gathered.unsupported_texts:
        yield "", name, text
    unread, folders = gathered.unread, repository_folders(context)
    are_all_searched = unread.checkouts.issuperset(folders.values())
    if are_all_searched and unread.by_product.keys().isdisjoint(unsupported_ci.PRODUCTS):
        return
    for root in folders:
        for name, text in unsupported_ci.texts(root, context.products):
            yield context.mention(root / name).source, name, text


def _resolve_releases(context: CollectContext, gathered: EvidenceBuilder) -> None:
    """Connect the jobs that push images with the workloads that run them."""
    if jobs := _connect_releases(context, gathered):
        from auditor.collect.resolve.releases.jobs import is_settled

        gathered.replace_facts(jobs.items())
        gathered.remove_gaps(lambda gap: is_settled(gap, jobs))
        gathered.assumed = [assumption for assumption in gathered.assumed if not is_settled(assumption, jobs)]


def _connect_releases(context: CollectContext, gathered: EvidenceBuilder) -> dict[str, Job]:
    """Return the jobs that change when pushed images are connected with production. `gathered` stays unchanged."""
    facts = gathered.facts
    if not facts["job"]:
        return {}
    has_images = facts["workload"] or facts["chart"] or any(with_entries(facts["job"], "production_images"))
    if not has_images:
        return {}
    from auditor.collect.resolve.releases.jobs import connect_releases

    return connect_releases(facts, context.scope)


def _resolve_release_tools(gathered: EvidenceBuilder) -> None:
    """Record whether Argo CD, Flux or Flagger releases each chart and Deployment."""
    for facts in (gathered.facts, gathered.live):
        if facts["workload"] or facts["chart"]:
            from auditor.collect.resolve.releases.tools import add_release_tools

            gathered.replace_facts(list(add_release_tools(facts)))


# The collectors that need these images


def _run_image_collectors(plan: Plan, context: CollectContext, gathered: EvidenceBuilder) -> CollectContext:
    """Run the collectors that look up the images in production, such as that of registries. Return their context."""
    tasks = [task for task in plan.tasks if task.needs_images]
    if not tasks:
        return context
    context = _with_production_images(context, gathered)
    context = with_attestation_sources(context, plan.selected)
    run_collectors(tasks, context, gathered)
    if any(task.reads_cluster for task in plan.selected):
        from auditor.collect.clusters.running_commits import list_running_commits

        gathered.replace_facts(list(list_running_commits(context, gathered)))
    return context


def _decide_container_states(gathered: EvidenceBuilder) -> None:
    """Give each running container its state, now that the provenance of its image is known."""
    if running := dict(gathered.live["running_containers"]):
        from auditor.collect.clusters.container_states import decide_states

        gathered.replace_facts(list(decide_states(running, gathered.facts["running_commit"], gathered.gaps)))


def _with_production_images(context: CollectContext, gathered: EvidenceBuilder) -> CollectContext:
    """Return the context with the images in production, which the collectors of registries read."""
    from auditor.collect.resolve.images_in_production import production_images

    facts = gathered.facts
    workloads = [*facts["workload"].items(), *gathered.live["workload"].items()]
    images = production_images(workloads, facts["chart"], facts["job"], gathered.gaps, context.scope)
    return replace(context, images=list(images))


def with_attestation_sources(context: CollectContext, tasks: Sequence[Task]) -> CollectContext:
    """Return the context with the servers that store attestations, which the collectors of registries read too."""
    sources = [
        partial(task.collector.open_attestations, task.options) for task in tasks if task.collector.open_attestations
    ]
    return replace(context, attestation_sources=sources)


# The connections after the last collector


def _describe_hosting(plan: Plan, context: CollectContext, gathered: EvidenceBuilder) -> Hosting:
    """Return which repositories were read from GitHub, and the remote of each checkout."""
    remotes = {place.name: place.remote for place in context.places}
    return Hosting(gathered.hosted_repositories, remotes, not plan.configuration.detects_servers)


def _mark_unconfigured_gaps(plan: Plan, gathered: EvidenceBuilder) -> None:
    """Mark the gaps in the data from GitHub if no configuration lists it as a source. GitHub is then read only if a token
    is set, so the exit code must not depend on the permissions of the token."""

    def mark(gap: Gap) -> Gap:
        kind = gap.kind.partition(".")[0]
        is_hidden_by_github = kind in KINDS and is_from_github(kind) and not gap.transient
        return replace(gap, unconfigured=True) if is_hidden_by_github else gap

    if plan.configuration.detects_servers:
        gathered.gaps = [mark(gap) for gap in gathered.gaps]


def _remove_rejected_comparisons(gathered: EvidenceBuilder) -> None:
    """Remove the comparison of the cluster with each manifest that it rejects, because they cannot match."""
    for gap in gathered.gaps:
        if gap.unapplied and gap.origin == "file":
            gathered.live["applied"].discard(gap.path)


def _add_delivery_gaps(gathered: EvidenceBuilder) -> None:
    """Add gaps for the revisions and charts that Argo CD or Flux applies, but that were not read."""
    if gathered.facts["delivery"]:
        from auditor.collect.resolve.unread_deliveries import ask_for_unread_charts, doubt_unread_revisions

        gathered.gaps += doubt_unread_revisions(gathered.facts)
        gathered.gaps += ask_for_unread_charts(gathered.facts)


def _resolve_analyses(context: CollectContext, gathered: EvidenceBuilder) -> None:
    """Connect the analyses of rollouts with their templates."""
    names = _list_repositories(context, gathered)
    for facts in (gathered.facts, gathered.live):
        if facts["analysis"]:
            from auditor.collect.resolve.analyses import resolve_analyses

            gathered.replace_facts(resolve_analyses(facts["analysis"], facts["analysis_template"], names))


def _resolve_bans(context: CollectContext, gathered: EvidenceBuilder) -> None:
    """Compare the admission policies that reject Deployments with the Deployments of their namespaces."""
    for facts in (gathered.facts, gathered.live):
        if facts["workload_refusal"]:
            from auditor.collect.resolve.deployment_bans import resolve_deployment_bans

            gathered.replace_facts(list(resolve_deployment_bans(facts, gathered.gaps, context.scope)))


def _resolve_admitted_digests(context: CollectContext, gathered: EvidenceBuilder) -> None:
    """Decide from the files whether a running workload pins its image, if admission may have added the digest."""
    if gathered.live["workload"]:
        from auditor.analysis.kubernetes.admitted_digests import resolve_admitted_digests

        gathered.replace_facts(list(resolve_admitted_digests(gathered.facts, gathered.live, context.scope)))


def _resolve_trusts(context: CollectContext, gathered: EvidenceBuilder, hosting: Hosting) -> None:
    """Connect cloud trust policies with pipelines. This requests the templates for OIDC subjects from GitHub."""
    facts, names = gathered.facts, _list_repositories(context, gathered)
    has_trusts = bool(facts["federation_trust"])
    if has_trusts:
        from auditor.collect.resolve.pull_request_trusts import resolve_pull_request_trusts

        gathered.replace_facts(
            resolve_pull_request_trusts(facts["federation_trust"], facts["pipeline"], list(gathered.gaps), names)
        )
    if gathered.hosted_repositories:
        from auditor.collect.subject_templates import add_templates

        add_templates(context, gathered)
    if not has_trusts:
        return
    from auditor.collect.resolve.role_exposures import resolve_role_exposures

    gathered.replace_facts(resolve_role_exposures(facts, list(gathered.gaps), hosting, context.scope))
    if _has_workflows(gathered):
        from auditor.collect.resolve.role_subjects import resolve_role_subjects

        repositories = AuditedRepositories(context, hosting, gathered.sources)
        gathered.replace_facts(resolve_role_subjects(facts, gathered.gaps, repositories, context.scope))


def _resolve_handovers(context: CollectContext, gathered: EvidenceBuilder, hosting: Hosting) -> None:
    """Follow commits and dispatches into other repositories, and remove the gaps and assumptions that these settle."""
    if not _has_fact_or_gap(gathered, "job"):
        return
    from auditor.collect.resolve.handovers import is_refuted, resolve_handovers

    facts, repositories = gathered.facts, AuditedRepositories(context, hosting, gathered.sources)
    gathered.replace_facts(
        resolve_handovers(facts, gathered.gaps, repositories, has_workflows=_has_workflows(gathered))
    )
    gathered.assumed = [
        assumption for assumption in gathered.assumed if not is_refuted(assumption, facts, context.scope)
    ]


def _resolve_workflows(context: CollectContext, gathered: EvidenceBuilder) -> None:
    """Find the calls that GitHub rejects, and connect pipelines with attestations, signers and admission policies."""
    facts = gathered.facts
    if _has_workflows(gathered):
        from auditor.collect.resolve.called_workflows import reject_calls
        from auditor.collect.resolve.unread_attestations import find_unread_attestations

        gathered.replace_facts(reject_calls(facts["pipeline_file"], facts["branch"]))
        gathered.replace_facts(find_unread_attestations(facts, list(gathered.gaps), context.scope))
    if context.scope.signers and facts["job"]:
        from auditor.collect.resolve.releases.trusted_signers import add_trusted_signers

        gathered.replace_facts(add_trusted_signers(facts["job"], context.scope))
    for admission_facts in (facts, gathered.live):
        if admission_facts["admission_coverage"] and facts["job"]:
            from auditor.collect.resolve.release_proofs import resolve_release_proofs

            gathered.replace_facts(resolve_release_proofs(admission_facts, facts))


def _resolve_settings(plan: Plan, context: CollectContext, gathered: EvidenceBuilder) -> None:
    """Connect jobs with the gates and branch rules on servers. This requests the settings that jobs use from GitHub."""
    facts = gathered.facts
    if _has_fact_or_gap(gathered, "server_gate"):
        from auditor.collect.resolve.server_gates import resolve_server_gates

        gathered.gaps, gates = resolve_server_gates(facts["gate"], facts["server_gate"], gathered.gaps)
        gathered.replace_facts(gates)

    if facts["federation_trust"]:
        from auditor.collect.resolve.trusted_branches import resolve_unprotected_branches

        names = _list_repositories(context, gathered)
        gathered.replace_facts(resolve_unprotected_branches(facts, list(gathered.gaps), context.scope, names))

    is_scope_assumed = plan.configuration.detects_servers or "scope.production.namespaces" in list_assumed_keys(
        gathered.assumed
    )
    if is_scope_assumed and _has_gap(gathered, "job", "namespace"):
        from auditor.collect.resolve.uncertain_scope import mark_uncertain_scope

        gathered.replace_facts(mark_uncertain_scope(facts, list(gathered.gaps), context.scope))

    if gathered.hosted_repositories:
        from auditor.collect import job_settings
        from auditor.collect.expired_checks import resolve_expired_checks
        from auditor.collect.resolve.branch_users import resolve_branch_users

        if branches := resolve_expired_checks(facts):
            gathered.replace_facts(branches.items())
            gathered.remove_gaps(lambda gap: gap.kind == "branch.reports" and gap.path in branches)
        gathered.replace_facts(resolve_branch_users(facts))
        job_settings.add_settings(plan, context, gathered)


def _resolve_credentials(context: CollectContext, gathered: EvidenceBuilder) -> None:
    """Find the jobs that receive credentials for production."""
    if not _has_fact_or_gap(gathered, "job"):
        return
    from auditor.collect.resolve.production_credentials import join_job_questions, resolve_production_credentials
    from auditor.collect.resolve.production_roles import assume_separate_roles
    from auditor.collect.resolve.unread_attestations import assume_visibility

    facts = gathered.facts
    gathered.replace_facts(
        resolve_production_credentials(facts["job"], facts["pipeline"], context.scope, facts["stored_names"])
    )
    join_job_questions(gathered.gaps)
    assumptions = [
        *assume_separate_roles(facts["job"], facts["stored_names"]),
        *assume_visibility(facts["job"], facts["hosted_repository"], facts["attestor"]),
    ]
    stated = set(gathered.assumed)
    gathered.assumed += [assumption for assumption in assumptions if assumption not in stated]


def _mark_transient_gaps(
    context: CollectContext, gathered: EvidenceBuilder, find_permitted: outages.FindPermitted
) -> None:
    """Mark the gaps that a later run can close: outages and lost permissions. Call this after the last request."""
    gaps = outages.mark_outages(gathered.gaps, context.answers.outages)
    gaps = join_consequences(gaps)
    # A token that can list Apps is not that of a workflow, so it can get permissions.
    if gathered.facts["writing_apps"]:
        gaps = outages.separate_grantable(gaps)
    gathered.gaps = outages.mark_lost_permissions(gaps, context.sources, find_permitted)


# The services, and their entries in auditor.yaml. An *entry* below the key `services` declares what deploys a repository.


def _verify_entries(plan: Plan, context: CollectContext, gathered: EvidenceBuilder) -> list[Gap | Assumed]:
    """Return the problems of the entries: the jobs and repositories that do not exist."""
    if not (context.scope.services or context.scope.named_services):
        return []
    from auditor.collect.resolve.entries.verification import Audited, verify_entries

    configuration, hosted = plan.configuration, gathered.hosted_repositories
    planned_sources = {task.name for task in plan.configured}
    skips_sources = any(source.collector not in planned_sources for source in configuration.sources)

    with_pipelines = {archive.name for archive in gathered.archives}
    reads_jobs = any("job" in task.kinds for task in plan.selected)
    detects_all_sources = configuration.omits_sources and not skips_sources
    if reads_jobs or detects_all_sources:
        with_pipelines.update(context.by_name)

    # Only `auditor check` combines detected sources with archives. Its token may read just one of the repositories.
    is_check_with_archives = configuration.omits_sources and bool(gathered.archives)
    has_unknown_names = any("*" in name for name in hosted) or any(place.nameless for place in context.places)
    audited = Audited(
        repositories={*context.by_name, *(name for name in hosted if "*" not in name)},
        with_pipelines=with_pipelines,
        jobs=gathered.facts["job"],
        is_selection=skips_sources or is_check_with_archives or has_unknown_names,
        is_fixed=bool(hosted) and not configuration.omits_sources,
        rejected={name for name, file in with_entries(gathered.facts["pipeline_file"], "refused") if file.refused},
        get_title=lambda job_id: gathered.facts["job"][job_id].check,
        checkouts={name: place.root for name, place in context.by_name.items()},
    )
    return list(verify_entries(context.scope, audited, gathered.gaps))


def _resolve_services(
    context: CollectContext,
    gathered: EvidenceBuilder,
    hosting: Hosting,
    entry_problems: Sequence[Gap | Assumed],
) -> None:
    """Add a fact `service` for each repository that reaches production, with the people that a change needs."""
    context.progress("the paths to production")
    _remove_earlier_services(gathered)
    entry_gaps = [problem for problem in entry_problems if isinstance(problem, Gap)]
    gathered.gaps += entry_gaps
    gathered.assumed += [problem for problem in entry_problems if isinstance(problem, Assumed)]

    declares_other_system = has_other_system(context.scope)  # an entry names a system that deploys instead of a job
    has_records = bool(gathered.facts["deployment_record"]) or (
        bool(context.scope.services) and _has_gap(gathered, "deployment_record")
    )
    has_paths = declares_other_system or has_records or _has_fact_or_gap(gathered, *SERVICE_SOURCES)
    if not has_paths and not _has_gap(gathered, *UNREAD_PIPELINES):
        return

    from auditor.collect.resolve.services.counting import resolve_services

    audit = _describe_audit(context, gathered, hosting)
    gathered.replace_facts(resolve_services(audit))
    if has_records:
        from auditor.collect.resolve.services.records import mark_outside_changes

        gathered.replace_facts(list(mark_outside_changes(audit)))
    _move_gaps_to_services(gathered, entry_gaps)
    _ask_about_uncounted_jobs(audit, gathered)
    if declares_other_system:
        from auditor.collect.resolve.services.other_systems import list_assumptions

        gathered.assumed += list_assumptions(gathered.facts["service"], context.scope)


def _remove_earlier_services(gathered: EvidenceBuilder) -> None:
    """Remove the services in the evidence of an earlier audit, and everything that was derived with them."""
    if gathered.facts["service"]:
        from auditor.collect.resolve.services.bases import remove_bases

        gathered.replace_facts(remove_bases(gathered.facts["job"]))
    for kind in DERIVED_KINDS:
        _remove_facts(gathered, kind)
    gathered.remove_gaps(lambda gap: gap.kind.partition(".")[0] in DERIVED_KINDS)
    gathered.assumed = [assumption for assumption in gathered.assumed if assumption.code != OTHER_SYSTEM]


def _describe_audit(context: CollectContext, gathered: EvidenceBuilder, hosting: Hosting) -> Audit:
    """Return the input for counting the people of each service."""
    from auditor.collect.resolve.services.audit import Audit

    names = _list_repositories(context, gathered)
    names.update(repository_of(identity) for identity in gathered.facts["job"])
    repositories = AuditedRepositories(context, hosting, gathered.sources)
    return Audit(
        gathered.facts,
        gathered.live,
        gathered.gaps,
        repositories,
        names,
        context.required_people,
        context.merge_waivers,
        outages.list_unanswered(context.answers.outages),
    )


def _move_gaps_to_services(gathered: EvidenceBuilder, entry_gaps: Sequence[Gap]) -> None:
    """Turn the gap of an entry into a gap in the field `exact` of its service, if the service exists."""
    for gap in entry_gaps:
        if gap.path in gathered.facts["service"]:
            gathered.gaps.remove(gap)
            service = replace(gathered.facts["service"][gap.path], exact=None)
            gathered.replace_facts([(gap.path, service), replace(gap, kind="service.exact")])


def _ask_about_uncounted_jobs(audit: Audit, gathered: EvidenceBuilder) -> None:
    """Make the number of people uncertain if a job that was not counted may change production."""
    from auditor.collect.resolve.entries.assumptions import ask_about_unlisted_jobs
    from auditor.collect.resolve.services.uncounted import add_question, ask_about_packages

    unlisted = ask_about_unlisted_jobs(gathered.facts, gathered.gaps, audit.scope) if audit.scope.services else ()
    for repository, gap in [*unlisted, *ask_about_packages(audit)]:
        gathered.replace_facts(add_question(audit, repository, gap))


def _explain_entries(context: CollectContext, gathered: EvidenceBuilder) -> None:
    """State what the entries assume, and recommend an entry where it settles a question or a guess."""
    if not _has_fact_or_gap(gathered, "job"):
        return
    from auditor.collect.resolve.entries.answers import recommend_in_assumptions, recommend_in_gaps

    gathered.gaps = recommend_in_gaps(gathered.gaps, gathered.facts, context.scope)
    gathered.assumed = recommend_in_assumptions(gathered.assumed, gathered.facts, context.scope)
    if context.scope.services:
        from auditor.collect.resolve.entries.assumptions import list_unlisted_jobs

        gathered.assumed += list_unlisted_jobs(gathered.facts, gathered.gaps, context.scope)


def _check_non_production_entries(context: CollectContext, gathered: EvidenceBuilder) -> None:
    """Add a gap for each repository that affects production, although its entry has `production: false`."""
    entries = (context.scope.services or {}).values()
    if any(entry.production is False for entry in entries):
        from auditor.collect.resolve.entries.non_production import list_contradictions

        names = _list_repositories(context, gathered)
        gathered.replace_facts(list(list_contradictions(gathered.facts, gathered.gaps, context.scope, names)))


def _reconcile(context: CollectContext, gathered: EvidenceBuilder) -> None:
    """Keep only the `unaccounted` items that no control evaluates, and add their gaps. No other step depends on these."""
    if gathered.facts["unaccounted"] or gathered.facts["job"] or gathered.facts["rollout"]:
        from auditor.collect.resolve.reconciliation import reconcile

        items, gaps = reconcile(gathered.facts, gathered.gaps, context.scope)
        _remove_facts(gathered, "unaccounted")
        gathered.replace_facts([*items.items(), *gaps])


# Helpers of several steps


def _list_repositories(context: CollectContext, gathered: EvidenceBuilder) -> set[str]:
    """Return the names of the repositories that were read from a folder or from GitHub."""
    return {*context.by_name, *gathered.hosted_repositories}


def _remove_facts(gathered: EvidenceBuilder, kind: str) -> None:
    """Remove all facts of one type."""
    for identity in list(gathered.facts[kind]):
        gathered.facts[kind].discard(identity)


def _has_fact_or_gap(gathered: EvidenceBuilder, *kinds: str) -> bool:
    """Return whether the evidence has a fact or a gap of one of these types."""
    return any(gathered.facts[kind] for kind in kinds) or _has_gap(gathered, *kinds)


def _has_gap(gathered: EvidenceBuilder, *kinds: str) -> bool:
    """Return whether the evidence has a gap of one of these kinds, or in one of their fields."""
    return any(gap.kind in kinds or gap.kind.partition(".")[0] in kinds for gap in gathered.gaps)


def _has_workflows(gathered: EvidenceBuilder) -> bool:
    """Return whether a workflow of GitHub Actions was read. Other audits skip the steps that decode all jobs for them."""
    pipelines = candidates(gathered.facts["pipeline"], "product", "GitHub Actions")
    return any(pipeline.product == "GitHub Actions" for _, pipeline in pipelines)


# The steps that `collect/reader.py` calls while it reads the sources


def run_collectors(tasks: Sequence[Task], context: CollectContext, gathered: EvidenceBuilder) -> None:
    """Run collectors one after the other."""
    for task in tasks:
        context.progress(task.name)
        gathered.run(task, context)


def list_deployed_merges(context: CollectContext, gathered: EvidenceBuilder) -> dict[str, list[DeployedMerges]]:
    """Return the pushes that deploy to production, for each repository."""
    if not _has_fact_or_gap(gathered, "job", "pipeline"):
        return {}
    from auditor.collect.resolve.deployed_merges import find_deployed_merges

    jobs = gathered.facts["job"]
    may_deploy_by_push = any(candidates(jobs, "tool", PULLED_IMAGE))  # a platform pulls the pushed image
    if may_deploy_by_push:
        # Connect a copy of the jobs, because manifests that are read later can still change the result.
        jobs = jobs.copy()
        for job_id, job in _connect_releases(context, gathered).items():
            jobs.discard(job_id)
            jobs.add(job_id, job)
    return find_deployed_merges(gathered.facts["pipeline"], jobs, context.scope)


def read_immutable_releases(context: CollectContext, gathered: EvidenceBuilder) -> None:
    """Mark the actions whose tag cannot be moved, and add the gaps of those that an outage hides. Call this after all
    files were read, because they share the limit of requests."""
    if context.file_server is not None and _has_workflows(gathered):
        from auditor.collect.immutable_releases import mark_immutable_releases
        from auditor.collect.unanswered_actions import list_unanswered_actions

        gathered.replace_facts(list(mark_immutable_releases(gathered.facts["job"], context)))
        gathered.gaps = [*gathered.gaps, *list_unanswered_actions(gathered.facts["job"], context.answers)]


def close_collectors() -> None:
    """End the programs that collectors have started, also for each other."""
    for collector in collectors.load_all().values():
        collector.close()
