"""Assumptions in a folder without auditor.yaml, each with the line that configures it, and the auditor.yaml that
`auditor init` creates from them."""

import json
import os
from collections.abc import Mapping, Sequence
from copy import deepcopy
from pathlib import Path
from typing import TYPE_CHECKING, Any

from msgspec import UNSET, Struct
from msgspec.structs import replace

from auditor import collectors, config
from auditor.analysis.production.mentions import UNDECLARED, Mentions, remove_guesses
from auditor.analysis.scope.declared import find_job_declaration
from auditor.analysis.scope.services import get_entry
from auditor.collect.discover import DiscoveryResult, notes, sources
from auditor.collect.plan import without_inherited
from auditor.collect.repositories import find_repositories, repository_at
from auditor.collect.runner import Task, create_tasks, find_file_server
from auditor.collect.settings import declared_tools
from auditor.config import Configuration, baseline
from auditor.config.scope_merging import complete_scope
from auditor.config.tools import ToolFile
from auditor.evidence.collected import Output
from auditor.evidence.context import CollectContext, RepositoryRoot
from auditor.model.configuration import Scope, Stage
from auditor.model.evidence import ASSUMED_SETTING, Assumed, assume_setting
from auditor.model.facts.pipelines import Job
from auditor.model.gap import Gap
from auditor.model.ids import id_prefix
from auditor.model.record import ORGANIZATION, Fact
from auditor.readers.http.response_store import ResponseStore
from auditor.readers.text.files import git_root
from auditor.readers.text.flow_style import flow_style

if TYPE_CHECKING:
    from auditor.collect.cache import CollectorCache
    from auditor.collect.proposals import Answers


class _Found(Struct, frozen=True):
    """What the search of a folder adds to its configuration. All paths are relative."""

    sources: dict[str, object]
    mentions: Mentions
    incomplete: bool
    tentative: tuple[str, ...] = ()
    """See `Configuration.tentative_sources`."""


def assume(
    root: Path, answers: ResponseStore | None = None, cache: CollectorCache | None = None
) -> tuple[Configuration, list[Assumed]]:
    """Return a configuration that evaluates the contents of `root`, and its assumptions.

    `answers`: also read the settings of the repositories from their server, if this is possible with the credentials
    in the environment or with these recorded responses. `cache`: what was read in a similar folder.
    """

    def search() -> tuple[_Found, list[Assumed]]:
        return _search(root, UNDECLARED, answers)

    found, assumed = search() if cache is None else deepcopy(cache.search(b"sources", search))
    known = Path(os.path.relpath(root / baseline.NAME))
    existing = baseline.read(known)
    configuration = replace(
        _configuration(root, found, answers, cache),
        baseline=known,
        known=existing.known,
        baseline_version=existing.version,
        baseline_sha256=existing.sha256,
        tentative_sources=found.tentative,
    )
    return configuration, [*_scope_assumptions(configuration.scope), *assumed]


def assume_hosted(root: Path, answers: ResponseStore) -> Configuration:
    """Return a configuration that also reads the repositories in `root` from their server if they have no workflows."""
    return _configuration(root, _search(root, UNDECLARED, answers, always=True)[0], answers)


def with_detected_sources(
    configuration: Configuration, answers: ResponseStore | None = None, *, always: bool = False
) -> tuple[Configuration, list[Assumed]]:
    """Return a configuration and its assumptions. If `auditor.yaml` lacks the key `sources`, the files in its folder
    are the sources. If it also declares no target of production or staging, these files determine both.

    If the file declares services or a process, `answers` has the same effect as in `assume`, and with `always`
    the same as in `assume_hosted`.
    """
    if not configuration.omits_sources:
        return _complete_charts(configuration), []
    root, scope = configuration.root, configuration.scope
    answers = answers if configuration.detects_servers else None
    found, assumed = _search(root, scope, answers, always=always)
    configuration = replace(configuration, tentative_sources=found.tentative)
    if not configuration.infers_scope:
        return replace(configuration, sources=config.from_sources(root, found.sources, scope).sources), assumed
    detected = _configuration(root, found, answers, declared=scope, tools=configuration.tools)
    scope = complete_scope(scope, detected.scope)
    return replace(configuration, sources=detected.sources, scope=scope), [*_scope_assumptions(scope), *assumed]


def with_checkout(configuration: Configuration) -> tuple[Configuration, list[Assumed]]:
    """Like `with_detected_sources`, but also detect the sources of a folder whose files an audit reads from a server.
    The server has only the default branch."""
    tasks = [] if configuration.omits_sources else without_inherited(create_tasks(configuration), configuration.root)
    is_hosted = any(task.collector.has_files(task.options) for task in tasks)
    if not is_hosted or any("design" in task.aspects for task in tasks):
        return with_detected_sources(configuration)
    detected, assumed = with_detected_sources(replace(configuration, omits_sources=True))
    with_files = {task.name for task in create_tasks(detected) if "design" in task.aspects}
    configured = {entry.collector for entry in configuration.sources} - with_files
    added = [entry for entry in detected.sources if entry.collector not in configured]
    return replace(detected, sources=[*added, *configuration.sources]), assumed


def _complete_charts(configuration: Configuration) -> Configuration:
    """Add the deployments and post-renderers of the configured charts, which may be newer than `auditor.yaml`."""
    root, entries = Path(os.path.normpath(configuration.root.absolute())), configuration.sources
    nodes = [chart for entry in entries if entry.collector == "helm" for chart in entry.options.children("charts")]
    charts = {Path(os.path.normpath(root / chart.text_at("path"))) for chart in nodes}
    outside = sorted(chart for chart in charts if not chart.is_relative_to(root))
    for folder in sorted({root, *(git_root(chart) or root for chart in outside)}) if charts else ():
        others = outside if folder == root else []
        found = DiscoveryResult(
            folder, root, only="helm", scope=configuration.scope, outside_charts=others, chart_entries=nodes
        ).by_collector["helm"]
        entries = [
            replace(entry, options=found.complete(entry.options)) if entry.collector == "helm" else entry
            for entry in entries
        ]
    return replace(configuration, sources=entries)


def _search(
    root: Path, scope: Scope, answers: ResponseStore | None, *, always: bool = False
) -> tuple[_Found, list[Assumed]]:
    """Return the sources of a folder, and the assumptions about them.

    The server of the repositories is a source if they have workflows, if `scope` names another system that deploys one
    of them, or with `always`. Otherwise, it is a tentative source if it has deployment records.
    """
    discovered = DiscoveryResult(root, scope=scope)
    is_declared = _mark_other_systems(discovered, scope)
    servers = _hosting_sources(discovered, answers) if answers is not None else {}
    is_tentative = not (always or is_declared or discovered.by_collector["github_actions"].found)
    if is_tentative and answers is not None and not _has_deployments(root, servers, answers):
        servers = {}
    files = sources(discovered) if is_tentative and servers else None
    if is_declared or files is not None:
        _add_repositories(discovered)
    found = _summarize(discovered, servers)
    tentative = () if files is None else tuple(name for name in found.sources if name not in files)
    return replace(found, tentative=tentative), [*_server_assumptions(servers), *notes(discovered)]


def _add_repositories(discovered: DiscoveryResult) -> None:
    """Read the repositories of a folder even if they have no known files. The count of people needs their code owners."""
    discovered.tree.repositories.update(discovered.tree.checkouts or {discovered.tree.root})


def _mark_other_systems(discovered: DiscoveryResult, scope: Scope) -> bool:
    """Mark the repositories in the folder that another system in `scope` deploys. Return whether there are any."""
    places = list_checkouts(discovered, scope.organization) if scope.services else []
    marked = {place.root.absolute() for place in places if get_entry(scope, place.name).deployed_by}
    discovered.tree.deployed_by_others = marked
    return bool(marked)


def _has_deployments(root: Path, servers: Mapping[str, object], answers: ResponseStore) -> bool:
    """Return whether a server has a deployment record. The responses do not become part of the run."""
    if not servers:
        return False
    context = CollectContext(root, "", UNDECLARED, answers=replace(answers, used={}))
    tasks = create_tasks(config.from_sources(root, servers, UNDECLARED))
    return any(task.collector.has_deployments(task.options, context) for task in tasks)


def keep_admission(old: Configuration, new: Configuration) -> Configuration:
    """Return `new` without the assumption that another repository has the admission policies, if `old` had them.
    Otherwise, a change that deletes the last policy would pass."""
    had_policies = any(entry.collector == "kubernetes" and not entry.options.get("admission") for entry in old.sources)
    if not had_policies or (new.path is not None and not new.omits_sources):
        return new

    def require_policies(entry: config.SourceEntry) -> config.SourceEntry:
        options = {key: value for key, value in entry.options.pairs() if key != "admission"}
        return replace(entry, options=replace(entry.options, entries=options))

    return replace(
        new, sources=[require_policies(each) if each.collector == "kubernetes" else each for each in new.sources]
    )


def omits_servers(configuration: Configuration, answers: ResponseStore) -> bool:
    """Return whether `auditor.yaml` lacks the key `sources`, and a server would be read without this file."""
    if not configuration.omits_sources or configuration.detects_servers:
        return False
    if all(entry.collector != "github_actions" for entry in configuration.sources):
        return False
    root = configuration.root.absolute()
    remote = repository_at(root, root, ORGANIZATION, named=True).remote
    return collectors.load("github").for_checkouts([remote], answers, "") is not None


def with_server(configuration: Configuration, answers: ResponseStore, api_url: str) -> Configuration:
    """Return a detected configuration that also reads its checkouts from the server that the user has named."""
    servers = _hosting_sources(DiscoveryResult(configuration.root), answers, api_url)
    added = config.from_sources(configuration.root, servers, configuration.scope).sources
    return replace(configuration, sources=[*configuration.sources, *added])


def _hosting_sources(
    discovered: DiscoveryResult, answers: ResponseStore, api_url: str = ""
) -> dict[str, Mapping[str, Any]]:
    remotes = _list_remotes(discovered)
    options = {
        name: collector.for_checkouts(remotes, answers, api_url) for name, collector in collectors.load_all().items()
    }
    return {name: values for name, values in options.items() if values is not None}


def list_checkouts(discovered: DiscoveryResult, organization: str = ORGANIZATION) -> list[RepositoryRoot]:
    """Return the repository of the folder. Without Git in the folder, return the checkouts in it."""
    root = discovered.tree.root.absolute()
    folders = sorted(folder.absolute() for folder in discovered.tree.checkouts) or [root]
    return [repository_at(root, folder, organization, named=True) for folder in folders]


def _list_remotes(discovered: DiscoveryResult) -> list[str]:
    return sorted({place.remote for place in list_checkouts(discovered)} - {""})


def _server_assumptions(servers: Mapping[str, Mapping[str, Any]]) -> list[Assumed]:
    """Return the servers that are read, with the line of auditor.yaml that configures each."""
    return [assume_setting(f"sources.{name}", flow_style(options)) for name, options in servers.items()]


def without_servers(
    configuration: Configuration, assumed: Sequence[Assumed]
) -> tuple[Configuration, list[Assumed]] | None:
    """Return a configuration and its assumptions without the servers that were detected. None if there are none."""
    names = {entry.collector for entry in configuration.sources if not entry.is_from_option}
    servers = {name for name in names if collectors.load(name).discover is None}
    if not configuration.detects_servers or not servers:
        return None
    removed = {*servers, *configuration.tentative_sources}
    files = [entry for entry in configuration.sources if entry.collector not in removed]
    return replace(configuration, sources=files, tentative_sources=()), [
        entry
        for entry in assumed
        if entry.code != ASSUMED_SETTING or entry.subject.removeprefix("sources.") not in servers
    ]


def _summarize(discovered: DiscoveryResult, servers: Mapping[str, object]) -> _Found:
    return _Found({**sources(discovered), **servers}, discovered.tree.mentions, discovered.incomplete)


def _configuration(
    root: Path,
    found: _Found,
    answers: ResponseStore | None = None,
    cache: CollectorCache | None = None,
    declared: Scope = UNDECLARED,
    tools: Sequence[ToolFile] = (),
) -> Configuration:
    configuration = config.from_sources(root, found.sources, UNDECLARED)
    read = _pipeline_facts(replace(configuration, tools=list(tools)), answers, cache)
    # Without a remote, the name of the repository depends on the organization.
    names = (
        repository_at(root, root.absolute(), name, named=True).name for name in (ORGANIZATION, declared.organization)
    )
    inferred, configured = (id_prefix(name) for name in names) if declared.services else ("", "")
    jobs = [
        remove_guesses(item[0].replace(inferred, configured, 1), _apply_exclusion(item[0], item[1], declared), declared)
        for item in read
        if isinstance(item, tuple) and isinstance(item[1], Job)
    ]
    found.mentions.add_jobs(jobs)
    images = {
        publish.image
        for job in jobs
        for publish in job.publishes or ()
        if publish.tag_kind == "release" and publish.image and "$" not in publish.image
    }
    whole = not found.incomplete and not any(isinstance(item, Gap) and item.kind == "job" for item in read)
    return replace(
        configuration,
        scope=Scope(
            production=found.mentions.assume_production(sorted(images), whole=whole),
            stage=found.mentions.assume_staging(),
            built_images=sorted(found.mentions.built_images) or UNSET,
        ),
    )


def _apply_exclusion(identity: str, job: Job, scope: Scope) -> Job:
    """Return a job without its changes of production if it is excluded. Otherwise, its inferred target would count."""
    if not job.touches or find_job_declaration(identity, scope) != "excluded":
        return job
    return replace(job, touches=[touch for touch in job.touches if not touch.production])


def _scope_assumptions(scope: Scope) -> list[Assumed]:
    """Return each assumption about the scope, with the line of auditor.yaml that configures it."""
    production = {name: getattr(scope.production, name) for name in ("namespaces", "environments", "images", "secrets")}
    stage = {
        name: getattr(scope.stage, name)
        for name in ("namespaces", "environments")
        if getattr(scope.stage, name) != getattr(Stage(), name)
    }
    return [
        assume_setting(f"scope.{part}.{name}", json.dumps(value))
        for part, values in (("production", production), ("stage", stage))
        for name, value in values.items()
        if value and f"{part}.{name}" not in scope.places
    ]


def list_job_namespaces(configuration: Configuration, answers: ResponseStore) -> set[str]:
    """Return the namespaces that the jobs in a folder name."""
    facts = (item[1] for item in _pipeline_facts(configuration, answers) if isinstance(item, tuple))
    return {touch.namespace or "" for job in facts if isinstance(job, Job) for touch in job.touches or ()}


def _pipeline_facts(
    configuration: Configuration, answers: ResponseStore | None, cache: CollectorCache | None = None
) -> list[tuple[str, Fact] | Gap]:
    """Return the facts and gaps of the pipelines in this folder, including the workflows that they call."""
    tasks = create_tasks(configuration)
    run = [task for task in tasks if "job" in task.kinds]
    places = find_repositories(configuration.root, ORGANIZATION, [(task.collector, task.options) for task in run])
    context = CollectContext(configuration.root, "", configuration.scope, places, tools=declared_tools(configuration))
    if answers is not None:
        context = replace(context, answers=answers, file_server=find_file_server(tasks, answers))
    if cache is not None:
        return [item for number, task in enumerate(run) for item in cache.run(number, task, context, _list_facts)[0]]
    return [item for task in run for item in _list_facts(task, context.separate())]


def _list_facts(task: Task, context: CollectContext) -> list[tuple[str, Fact] | Gap]:
    return [item for item in task.collector.collect(task.options, context) if not isinstance(item, Output)]


def initial_text(root: Path, store: str = "", answers: Answers | None = None) -> str:
    """Return the text of an auditor.yaml for the contents of `root`. `store`: the line for the run store."""
    from auditor.collect.clusters.initial import format_servers
    from auditor.collect.initial import format_configuration, format_sources
    from auditor.collect.proposals import Answers

    answers = answers or Answers()
    discovered = DiscoveryResult(root)
    remotes = _list_remotes(discovered)
    place = repository_at(root, root.absolute(), ORGANIZATION, named=True)
    organization = place.name.split("/", maxsplit=1)[0] if "/" in place.name else place.name
    owners = {remote.split("/")[1] for remote in remotes if remote.count("/") > 1}
    if not place.remote and len(owners) == 1:
        organization = owners.pop()
    elif answers.cluster.clusters and not remotes:  # the run store belongs to the organization of earlier audits
        organization = ORGANIZATION
    declared = replace(UNDECLARED, services=answers.list_services() or UNSET)
    if _mark_other_systems(discovered, declared):
        _add_repositories(discovered)
    lines = format_sources(discovered, remotes, answers.api_url)
    lines |= format_servers(answers.cluster, discovered.by_collector["kubernetes"].initial_sources())
    scope = _configuration(root, _summarize(discovered, {}), declared=declared).scope
    return format_configuration(organization, scope, lines, store, answers)


def detect_source_lines(root: Path) -> dict[str, list[str]]:
    """Return the lines below `sources:` that `auditor init` writes for `root`, by source."""
    from auditor.collect.initial import format_sources

    discovered = DiscoveryResult(root)
    return format_sources(discovered, _list_remotes(discovered))
