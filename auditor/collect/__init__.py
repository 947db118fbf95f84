"""Collect the evidence: the first half of an audit, from the configuration to the evidence document.

The evidence contains *facts*, such as a job or a branch rule, and a *gap* for everything that could not be read. It also
lists *assumptions*: guesses on which the results depend, such as which namespaces are production. `collect()` lists the
steps that build it. `reader` runs the collectors, and `steps` connects the facts of different sources.

Responses of servers are sources like files, and a fact refers to a line of their formatted JSON. A repository without a
checkout is downloaded as an archive and read like a folder. An audit of an organization therefore has the same results
as audits of its clones.

The collector `repository` runs in a second round, because the pipelines show whether each merge is a release.
"""

from collections.abc import Callable, Mapping, Sequence
from pathlib import Path
from typing import TYPE_CHECKING

from msgspec import UNSET, Struct
from msgspec.structs import replace

from auditor.collect import document, renames, settings, steps
from auditor.collect.moved_sources import explain_missing_paths
from auditor.collect.outages import FindPermitted
from auditor.collect.plan import Plan
from auditor.collect.reader import Reader
from auditor.collect.repositories import find_repositories, repository_at
from auditor.collect.runner import EvidenceBuilder, Task
from auditor.collect.settings import check_logins
from auditor.collectors import chart_renderer, post_renderer
from auditor.config import Configuration
from auditor.config.renames import follow_renames
from auditor.evidence.context import CollectContext, StoredWords
from auditor.model.evidence import Assumed, Evidence, Period
from auditor.policy.current_people import CurrentPeople
from auditor.policy.library import Library
from auditor.readers.http.response_store import ResponseStore, default_folder
from auditor.workers.limits import usable_jobs

if TYPE_CHECKING:
    from auditor.collect.access.snapshots import StoredRuns
    from auditor.collect.access.stored_approvals import FindChanges

__all__ = ["Reader", "collect"]

Progress = Callable[[str], None]


def collect(
    configuration: Configuration,
    library: Library,
    *,
    as_of: str,
    only: Sequence[str] = (),
    probe: bool = False,
    assumed: Sequence[Assumed] = (),
    answers: ResponseStore | None = None,
    progress: Progress = lambda _: None,
    reader: Reader | None = None,
    stored_runs: Callable[[], StoredRuns | None] = lambda: None,
    find_permitted: FindPermitted = lambda _: {},
    find_changes: FindChanges = lambda _: {},
    stored_words: StoredWords = "known",
    keeps_titles: bool = False,
) -> Evidence:
    """Return everything that the configured sources contain. Unreadable sources become gaps.

    `only`: names of the sources to read, all if empty. `probe`: send test Pods to clusters, if the configuration defines
    them. `assumed`: assumptions that the configuration contains. `stored_runs`: opens the runs with which access reviews
    and leavers are checked. `find_permitted` and `find_changes` look up the permissions and approvals in earlier runs.
    `stored_words`: as in `CollectContext`. `keeps_titles`: keep the titles of changes, for evidence that is not stored.
    Raises ConfigurationError and UsageError.
    """
    request = _Request(library, as_of, only, probe, answers, progress, reader or Reader(), stored_words, keeps_titles)

    def run_steps(request: _Request) -> Evidence:
        collection = _read_sources(request, configuration, assumed)
        _follow_renamed_repositories(request, collection)
        _state_production_namespaces(collection)
        _restore_approvals_of_deleted_accounts(collection, find_changes)
        _add_cluster_deliveries(request, collection)
        _connect_sources(collection, find_permitted)
        _add_access_facts(collection, stored_runs)
        _finish_gaps(request, collection)
        _remove_replaced_assumptions(collection)
        return _build_evidence(collection)

    evidence = run_steps(request)
    # The count of people relies on some waivers, but only the finished evidence shows whether their people are valid.
    if merge_waivers := settings.list_merge_waivers(configuration.resolved, library, as_of):
        people = CurrentPeople.of(evidence)
        if any(map(people.find_fault, merge_waivers)):
            return run_steps(replace(request, people=people))
    return evidence


class _Request(Struct, frozen=True):
    """The arguments of `collect()` that no step changes."""

    library: Library
    """The available controls. Some of their parameters determine what is read."""
    as_of: str
    """Time of the audit."""
    only: Sequence[str]
    """Names of the sources to read, all if empty."""
    probe: bool
    """Whether test Pods may be sent to clusters."""
    answers: ResponseStore | None
    """Store for the responses of servers. None for the default one."""
    progress: Progress
    """Receives the name of the source or step that starts."""
    reader: Reader
    """Runs the collectors."""
    stored_words: StoredWords
    keeps_titles: bool
    people: CurrentPeople = CurrentPeople()
    """Who can request and approve a waiver. By default, everyone."""

    @property
    def is_change_check(self) -> bool:
        """Whether `auditor check` evaluates a change that is not deployed yet."""
        return self.reader.collector_cache is not None


class _Collection(Struct):
    """The state that the steps of `collect()` update."""

    configuration: Configuration
    """The user's configuration, with the current names of renamed repositories."""
    plan: Plan
    """The collectors to run, with their options."""
    context: CollectContext
    """The input of the collectors, such as the scope and the repositories."""
    gathered: EvidenceBuilder
    """The facts and gaps so far."""
    assumed: Sequence[Assumed]
    """The assumptions about the configuration. Those of the collectors are in `gathered`."""


def _read_sources(request: _Request, configuration: Configuration, assumed: Sequence[Assumed]) -> _Collection:
    """Plan which collectors to run, and run them on the files and servers."""
    reader = request.reader
    if reader.earlier_evidence is not None:
        earlier_renames = reader.earlier_evidence.document.configuration.redirected or {}
        configuration = follow_renames(configuration, earlier_renames)
    plan = reader.plan(configuration, request.library, request.only, probe=request.probe)
    settings.check_controls(plan.configuration, request.library)
    context = _create_context(request, plan, redirected={})
    check_logins(plan.tasks, plan.configuration, context.answers)
    context, gathered = reader.read(plan, context)
    return _Collection(configuration, plan, context, gathered, assumed)


def _follow_renamed_repositories(request: _Request, collection: _Collection) -> None:
    """Use the current names of the repositories that GitHub has redirected. Read the sources again if necessary."""
    redirected = collection.gathered.redirected
    if not redirected:
        return
    reader, checkouts = request.reader, collection.context.places
    for note in renames.describe(checkouts, redirected):
        reader.note(note)
    collection.assumed = [*collection.assumed, *renames.list_assumptions(redirected)]

    former_scope = collection.configuration.scope
    collection.configuration = follow_renames(collection.configuration, redirected)
    has_same_scope = collection.configuration.scope == former_scope
    if has_same_scope and renames.rename_checkouts(checkouts, redirected) == checkouts:
        plan = collection.plan
        collection.plan = replace(plan, configuration=follow_renames(plan.configuration, redirected))
        return

    # The name is part of each ID, and `services` decides what is read.
    collection.plan = reader.plan(collection.configuration, request.library, request.only, probe=request.probe)
    collection.context = _create_context(request, collection.plan, redirected)
    collection.context, collection.gathered = reader.read(collection.plan, collection.context)


def _state_production_namespaces(collection: _Collection) -> None:
    """Assume the production namespaces that the running clusters show, in place of those that the files suggest."""
    scope = collection.context.scope
    if scope.running:
        from auditor.collect.clusters.production import state_namespaces

        collection.assumed = state_namespaces(collection.assumed, scope)


def _restore_approvals_of_deleted_accounts(collection: _Collection, find_changes: FindChanges) -> None:
    """Take the approvals of a change from a stored run if the account of a reviewer was deleted."""
    if any(gap.cause == "deleted_account" for gap in collection.gathered.gaps):
        from auditor.collect.access.stored_approvals import restore_approvals

        restore_approvals(collection.gathered, collection.context.scope, find_changes)


def _add_cluster_deliveries(request: _Request, collection: _Collection) -> None:
    """Connect what Argo CD or Flux delivers in the running clusters with the files and the history in Git."""
    has_read_clusters = bool(collection.context.ledger.readings)
    if has_read_clusters and not request.is_change_check:  # the cluster does not have a checked change yet
        from auditor.collect.clusters.deliveries import add_deliveries

        add_deliveries(collection.plan, collection.context, collection.gathered)


def _connect_sources(collection: _Collection, find_permitted: FindPermitted) -> None:
    """Connect the facts of different sources, read the registries, and count the people who can change production."""
    collection.context = steps.connect_sources(collection.plan, collection.context, collection.gathered, find_permitted)


def _add_access_facts(collection: _Collection, stored_runs: Callable[[], StoredRuns | None]) -> None:
    """Add the facts about access reviews and about people who have left, if the configuration has any."""
    configuration = collection.configuration
    if configuration.leavers is not None or configuration.has_reviews():
        from auditor.collect import access

        access.add_facts(configuration, collection.context, collection.gathered, stored_runs())


def _finish_gaps(request: _Request, collection: _Collection) -> None:
    """Explain the gaps of missing paths, and decide which gaps in files a running cluster settles."""
    context, gathered = collection.context, collection.gathered
    gathered.gaps = explain_missing_paths(gathered.gaps, collection.plan.configuration, gathered.facts["repository"])
    if (cache_of_check := request.reader.collector_cache) is not None:
        cache_of_check.add_unread_files(gathered.unread, context)
        # The cluster does not have the change yet, so only the files can answer a check.
        gathered.gaps = [replace(gap, in_cluster=UNSET) if gap.in_cluster else gap for gap in gathered.gaps]
    elif context.scope.running:
        from auditor.collect.clusters.settled_gaps import settle_gaps

        gathered.gaps = settle_gaps(context.scope, gathered)


def _remove_replaced_assumptions(collection: _Collection) -> None:
    """Remove the assumptions about a chart if a job shows how the chart is installed."""
    if charts := collection.gathered.facts["chart"]:
        from auditor.collect.resolve.charts import remove_replaced_guesses

        collection.assumed = remove_replaced_guesses(collection.assumed, charts)


def _build_evidence(collection: _Collection) -> Evidence:
    """Return the evidence document with the collected facts, gaps and assumptions."""
    plan, context = collection.plan, collection.context
    evidence = document.build(plan.configuration, plan.selected, context, collection.gathered, collection.assumed)
    context.ledger.clear()  # cycles refer to the context, so only the garbage collector would free it
    return plan.complete(evidence)


def _create_context(request: _Request, plan: Plan, redirected: Mapping[str, str]) -> CollectContext:
    """Return the input of the collectors. `redirected`: former name of a repository -> its current name."""
    library, as_of, workers = request.library, request.as_of, request.reader.workers
    configuration, tasks = plan.configuration, plan.selected
    root, organization = configuration.root.absolute(), configuration.scope.organization

    # The aspect `design` stands for the evidence in files.
    file_sources = [(task.collector, task.options) for task in tasks if "design" in task.aspects]
    reads_only_servers = bool(tasks) and not file_sources
    checkouts = [] if reads_only_servers else find_repositories(root, organization, file_sources)
    root_repository = repository_at(root, root, organization, named=False)
    *checkouts, root_repository = renames.rename_checkouts([*checkouts, root_repository], redirected)
    merge_waivers = settings.list_merge_waivers(configuration.resolved, library, as_of)

    return CollectContext(
        root,
        as_of,
        configuration.scope,
        places=checkouts,
        own=root_repository,
        risk_paths=settings.parameter(settings.RISK_PARAMETER, configuration.resolved, library) or [],
        rule_paths={
            "policies": configuration.policies,
            "configuration": [] if configuration.path is None else _configuration_files(configuration),
        },
        tools=settings.declared_tools(configuration),
        jobs=usable_jobs() if workers.scheduler else workers.jobs,
        period=_audit_period(tasks, as_of),
        products=frozenset(task.collector.PRODUCT for task in tasks),
        older=bool(settings.parameter(settings.OLDER_PARAMETER, configuration.resolved, library)),
        stored_words=request.stored_words,
        omits_titles=not (request.keeps_titles or settings.evaluates_titles(library)),
        required_people=settings.parameter(settings.PEOPLE_PARAMETER, configuration.resolved, library) or 2,
        merge_waivers=[waiver for waiver in merge_waivers if not request.people.find_fault(waiver)],
        registries=configuration.registries,
        progress=request.progress,
        render_chart=chart_renderer(),
        post_render=post_renderer(),
        answers=request.answers or ResponseStore(default_folder()),
    )


def _audit_period(tasks: list[Task], as_of: str) -> Period | None:
    """Return the longest period that a source covers; None if there is no such source."""
    periods = [
        task.options.period(as_of) for task in tasks if "operation" in task.aspects and not task.collector.DECLARED
    ]
    return min(periods, key=lambda period: period.start, default=None)


def _configuration_files(configuration: Configuration) -> list[Path]:
    """Return the configuration file, the files with tools and the baseline, if they exist."""
    baseline = configuration.baseline.absolute()
    files = [configuration.root / configuration.path.name] if configuration.path else []
    files += [configuration.root / file.name for file in configuration.tools if file.source is not None]
    if baseline.is_file():
        files.append(baseline)
    return files
