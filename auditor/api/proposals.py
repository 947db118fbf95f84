"""Collect the proposals of `auditor init`, and apply the user's answers to them."""

from collections.abc import Iterator, Sequence
from pathlib import Path

from msgspec.structs import replace

from auditor import config
from auditor.analysis.scope.declared import lists_job, remove_variants
from auditor.api.collection import collect_project
from auditor.api.projects import Project, load_policies, omits_files, with_servers
from auditor.api.runtime import Runtime
from auditor.collect.change_proposals import propose_changes
from auditor.collect.clusters.initial import format_servers
from auditor.collect.clusters.proposals import propose_cluster
from auditor.collect.defaults import assume, initial_text, list_checkouts, with_server
from auditor.collect.discover import DiscoveryResult
from auditor.collect.initial import format_configuration
from auditor.collect.proposals import Answers, Candidate, Proposal, compare_entries, list_proposals, name_system
from auditor.collect.repositories import find_repositories, repository_at
from auditor.collect.runner import create_tasks
from auditor.config import Configuration
from auditor.config.services import MAX_NAME, explain_wrong_system
from auditor.discovery.platforms import find_platforms
from auditor.errors import UsageError
from auditor.evidence.context import CollectContext, PatchReader, RepositoryRoot
from auditor.model.configuration import Scope
from auditor.model.evidence import Evidence
from auditor.model.gap import Gap
from auditor.model.ids import join_id, split_job_pattern
from auditor.model.record import ORGANIZATION
from auditor.readers.text.decode import did_you_mean
from auditor.readers.text.files import git_root
from auditor.words import clip

NONE = "none"
"""The answer for a repository that no job deploys."""


def detect_project(folder: Path, runtime: Runtime, api_url: str = "") -> Project:
    """Return the project of an audit without auditor.yaml. Raises AuditorError."""
    if omits_files(folder, runtime):
        return with_servers(Project(config.from_sources(folder, {}, Scope()), load_policies(())), runtime)
    with runtime.steps("Looking for") as progress:
        progress("sources")
        configuration, assumed = assume(folder, None if api_url else runtime.responses)
        if api_url:
            configuration = with_server(configuration, runtime.responses, api_url)
    return with_servers(Project(configuration, load_policies(()), assumed), runtime)


def load_hosted_project(folder: Path, text: str, runtime: Runtime) -> Project:
    """Return the project of a new auditor.yaml for repositories on GitHub, before the file is written."""
    return with_servers(Project(config.load_text(folder / config.NAME, text), load_policies(())), runtime)


def find_own_repository(folder: Path) -> str:
    """Return `OWNER/NAME` of the clone that contains a folder, "" if there is none."""
    top = (git_root(folder) or folder).absolute()
    place = repository_at(top, top, ORGANIZATION, named=True)
    return place.name if place.remote else ""


def propose_answers(project: Project, runtime: Runtime) -> Answers:
    """Return what may deploy each repository of a project, and what its merged changes show. Raises AuditorError."""
    evidence = collect_project(project, runtime, use_store=False, keeps_titles=True)
    if reason := _explain_unread_server(evidence):
        runtime.note(f"GitHub could not be read, so deployment records are missing from the proposals. {reason}")
    for cluster, gap in _list_unread_clusters(project.configuration, evidence):
        raise UsageError(f"Cannot propose settings for cluster `{cluster}`. {gap.reason}", gap.hint)
    is_searched = project.configuration.path or not omits_files(project.configuration.root, runtime)
    checkouts = _list_checkouts(project.configuration) if is_searched else []
    platforms = {place.name: find_platforms(place.root) for place in checkouts}
    return Answers(
        proposals=list_proposals(evidence, platforms, find_own_repository(project.configuration.root)),
        changes=propose_changes(evidence.change.values(), _open_patch_reader(project, runtime)),
        products=frozenset(pipeline.product for pipeline in evidence.pipeline.values()),
        cluster=propose_cluster(project.configuration, evidence),
    )


def _open_patch_reader(project: Project, runtime: Runtime) -> PatchReader | None:
    """Return the reader of the first source that has pull requests."""
    configuration = project.configuration
    context = CollectContext(configuration.root, runtime.time(), configuration.scope, answers=runtime.responses)
    readers = (task.collector.patch_reader(task.options, context) for task in create_tasks(configuration))
    return next(filter(None, readers), None)


def create_configuration(project: Project, runtime: Runtime, store: str, answers: Answers) -> tuple[str, Answers]:
    """Return the text of a new auditor.yaml, and the answers in it. An entry that the user has not selected becomes a
    comment if an audit with it would count other jobs. `store`: the line for the run store."""
    root = project.configuration.root
    if omits_files(root, runtime):
        return format_configuration(
            ORGANIZATION, Scope(), format_servers(answers.cluster, None), store, answers
        ), answers
    text = initial_text(root, store, answers)
    if not any(each.selected is None and each.entry and each.jobs for each in answers.proposals):
        return text, answers
    written = config.load_text(root / config.NAME, text)
    files = [entry for entry in written.sources if entry.collector != "github"]
    servers = [entry for entry in project.configuration.sources if entry.collector == "github"]
    for sources in [files, *([files + servers] if servers else [])]:  # only called workflows can need the server
        trial = replace(project, configuration=replace(written, sources=sources), assumed=())
        try:
            proposals = compare_entries(answers.proposals, collect_project(trial, runtime, use_store=False))
        except UsageError:
            if sources is files:
                raise
            break  # the first collection has reported that the server rejects the credentials
        if proposals == answers.proposals:
            return text, answers
    answers = replace(answers, proposals=proposals)
    return initial_text(root, store, answers), answers


def verify_hosted_entries(project: Project, runtime: Runtime, answers: Answers) -> Answers:
    """Return the answers for repositories on GitHub. An entry that the user has not selected becomes a comment if an
    audit with it would count other jobs."""
    if not any(each.selected is None and each.entry and each.jobs for each in answers.proposals):
        return answers
    scope = replace(project.configuration.scope, services=answers.list_services())
    trial = replace(project, configuration=replace(project.configuration, scope=scope))
    evidence = collect_project(trial, runtime, use_store=False)
    return replace(answers, proposals=compare_entries(answers.proposals, evidence))


def _list_unread_clusters(configuration: Configuration, evidence: Evidence) -> Iterator[tuple[str, Gap]]:
    """Yield each cluster of `--context` that could not be read, with the cause."""
    for entry in (each for each in configuration.sources if each.is_from_option and each.collector == "kubernetes"):
        if (name := entry.options.text_at("cluster")) not in evidence.live.cluster:
            gaps = (gap for gap in evidence.gaps if gap.path == name and gap.origin == "live")
            yield from ((entry.options.text_at("context"), gap) for gap in gaps)


def _explain_unread_server(evidence: Evidence) -> str:
    return next((gap.reason for gap in evidence.gaps if gap.kind == "hosted_repository"), "")


def _list_checkouts(configuration: Configuration) -> list[RepositoryRoot]:
    root, organization = configuration.root.absolute(), configuration.scope.organization
    if configuration.path is None or configuration.omits_sources:
        return list_checkouts(DiscoveryResult(root), organization)
    tasks = [(task.collector, task.options) for task in create_tasks(configuration) if "design" in task.aspects]
    return find_repositories(root, organization, tasks) if tasks else []


def select_job(proposal: Proposal, name: str) -> Candidate:
    """Return the candidate for a job or glob that the user has named. Raises UsageError if it matches no job."""
    if known := next((each for each in proposal.candidates if each.name == name and not each.system), None):
        return known
    if proposal.jobs is not None and not _has_job(proposal, name):
        names = dict.fromkeys((*map(remove_variants, proposal.jobs), *proposal.jobs))
        raise UsageError(
            f"`{proposal.repository}` has no job `{clip(name)}`.",
            did_you_mean(name, [*names, NONE])
            or next((f"Did you mean `{each}`?" for each in names if each.endswith(f"/{name}")), "")
            or "To list the jobs, run `auditor explain production`.",
        )
    return Candidate(name=name, basis="declared", is_pattern=True)


def select_system(proposal: Proposal, name: str) -> Candidate:
    """Return the candidate for a system that the user has named. Raises UsageError for an invalid name."""
    name = " ".join(name.split())
    if not name or len(name) > MAX_NAME or not name.isprintable():
        raise UsageError(
            f"The name of a system must have 1 to {MAX_NAME} printable characters.", "Use a name such as `Vercel`."
        )
    if explain_wrong_system(name):
        hint = f"Name a system such as `Vercel`. For GitHub Actions, select the jobs, or `{NONE}` if no job deploys."
        raise UsageError(f"`{name}` is not another system.", hint)
    known = (each for each in proposal.candidates if each.system and each.name.lower() == name.lower())
    return next(known, None) or name_system(name)


def apply_options(
    proposals: Sequence[Proposal], jobs: Sequence[str], systems: Sequence[str], own: str = ""
) -> list[Proposal]:
    """Return the proposals with the answers in `--job` and `--deployed-by`. `own`: the repository of the current
    folder, which an option can leave out. Raises UsageError."""
    own = own if any(each.repository.lower() == own.lower() for each in proposals) else ""
    selected: dict[str, list[Candidate]] = {}
    for value in jobs:
        repository, name = split_job_pattern(value)
        owners = [each for each in proposals if not repository and _has_job(each, name)]
        proposal = owners[0] if len(owners) == 1 else _find_proposal(proposals, repository or own, "--job", "#", name)
        if not name.strip():
            raise UsageError("--job: the name is empty.", "Use a name such as `deploy.yml/deploy`.")
        selected.setdefault(proposal.repository, []).extend([] if name == NONE else [select_job(proposal, name)])
    for value in systems:
        repository, _, name = value.rpartition("=")
        proposal = _find_proposal(proposals, repository or own, "--deployed-by", "=", name)
        chosen = selected.setdefault(proposal.repository, [])
        if any(each.system for each in chosen):
            raise UsageError(f"--deployed-by: `{proposal.repository}` can have only one system.", "Remove the others.")
        chosen += [] if name == NONE else [select_system(proposal, name)]
    return [replace(each, selected=selected.get(each.repository)) for each in proposals]


def _has_job(proposal: Proposal, pattern: str) -> bool:
    return any(lists_job(pattern, join_id(proposal.repository, job)) for job in proposal.jobs or ())


def _find_proposal(proposals: Sequence[Proposal], repository: str, option: str, separator: str, name: str) -> Proposal:
    """Return the proposal for the repository in an option. It can be left out if there is only one."""
    names = {each.repository.lower(): each for each in proposals}
    if repository.lower() in names:
        return names[repository.lower()]
    if not repository and len(proposals) == 1:
        return proposals[0]
    if not proposals:
        raise UsageError(f"{option}: there is no repository without an entry.", "Edit `services` in auditor.yaml.")
    example = f"Use `{option} {proposals[0].repository}{separator}{clip(name)}`, with the name of your repository."
    if not repository:
        raise UsageError(f"{option} {clip(name)}: there are several repositories.", example)
    raise UsageError(
        f"{option}: there is no repository `{clip(repository)}` without an entry.",
        did_you_mean(repository, (each.repository for each in proposals)) or example,
    )
