"""Replay the API responses of a run: read them again with the collectors, and compare the facts with the evidence.

A stored run contains its *evidence*, and the responses of GitHub and other servers that the evidence was made from. The
evidence consists of *facts*, such as a branch rule, and a *gap* for everything that could not be read. If someone later
changes the required reviews in the evidence from 1 to 2, the responses still give 1, and `auditor verify` reports this.

Responses and configuration can be forged. This module therefore runs in a separate process, with limits and without the
environment variables of the user (`compare_replay`). It reads only this folder:

    files/auditor.yaml     configuration, with the keys that it refers to
    answers/               recorded responses; no server is accessed
    evidence.json          evidence of the run
    proving-runs.json      number of each run that proves approvals -> its changes, or null if the bundle lacks them
    earlier-rules          empty; exists if the version of the run evaluated no agents, second accounts and skipped builds

`replay` runs these steps:

1. Load the configuration, and select its sources that are servers. The audited files are not in a bundle.
2. Run their collectors on the responses. What an audit derives from files, such as its images, comes from the evidence.
3. Restore the approvals by deleted accounts, which an earlier run has read.
4. Compare the facts and gaps (`replay_differences`). `replay_versions` lists what earlier versions did not read.
"""

import sys
from collections.abc import Collection, Mapping
from pathlib import Path
from typing import Any
from urllib.parse import quote

import msgspec
from msgspec.structs import replace

from auditor import collectors, config
from auditor import evidence as documents
from auditor.collect import job_settings, named_branches, steps, subject_templates
from auditor.collect.access.stored_approvals import restore_approvals, select_approved
from auditor.collect.resolve.images_in_production import production_images
from auditor.collect.runner import EvidenceBuilder, create_tasks
from auditor.config.renames import follow_renames
from auditor.errors import AuditorError
from auditor.evidence.chunks import hash_content
from auditor.evidence.collected import WantedSettings
from auditor.evidence.context import CollectContext
from auditor.model.configuration import Scope
from auditor.model.evidence import ASSUMED_SETTING, Evidence
from auditor.model.facts.account_lists import LIST_KINDS
from auditor.model.facts.hosting import Change
from auditor.model.gap import Gap
from auditor.model.ids import join_id, repository_of
from auditor.readers.http.response_store import ResponseStore
from auditor.readers.text.encoding import CODE_PAGES, decode_text
from auditor.readers.text.files import Unreadable
from auditor.readers.text.redact import MARK
from auditor.readers.text.yaml import parse
from auditor.runs.bundle.replay_differences import (
    SERVER_KINDS,
    ReplayComparison,
    ReplayResult,
    select_missing_responses,
)
from auditor.runs.bundle.replay_versions import remove_later_deployment_records, remove_later_fields
from auditor.runs.store.configuration import referenced_files

FILES, ANSWERS, EVIDENCE = "files", "answers", "evidence.json"
EARLIER_RULES, PROVING_RUNS = "earlier-rules", "proving-runs.json"
INTERNAL_ERROR = "an internal error occurred"
WITHOUT_GIT = (
    "pipelines, approvers, secrets and deployments of gocdnext depend on the Git history, which is not in a bundle"
)
_PROJECT_KINDS = ("server_group", "server_project", "server_secret", "server_pipeline", "server_gate")
"""Fact types of a gocdnext server that depend on the Git history."""


def main(folder: str) -> None:
    """Write the result for a folder to stdout as JSON. This is the entry point of the separate process."""
    sys.stdout.buffer.write(msgspec.json.encode(replay(Path(folder))))


def replay(folder: Path, unavailable: Collection[str] = ()) -> ReplayResult:
    """Replay the responses in a folder, and compare the facts with the evidence in it. `unavailable` contains the
    collectors that cannot run here, such as in a browser."""
    evidence = documents.decode((folder / EVIDENCE).read_bytes())
    files = folder / FILES
    answers = ResponseStore(folder / ANSWERS, replay=True)
    try:
        configuration = _load_configuration(files / config.NAME, evidence)
        of_servers, omitted = _select_servers(configuration, unavailable)
        if omitted:
            evidence = _without_collectors(evidence, omitted)
        replayed = _collect(evidence, of_servers, files, answers)
    except AuditorError as error:
        message = str(error).replace(f"{folder}/{FILES}/", "")
        return ReplayResult(error=f"its configuration is invalid: {message}")
    if replayed.stopped:
        return ReplayResult(error=INTERNAL_ERROR)
    absent_runs = _restore_approvals(replayed, evidence, configuration.scope, folder / PROVING_RUNS)

    missing_files = [name for name in referenced_files(configuration) if not (files / name).is_file()]
    if configuration.detects_servers:
        skipped = select_missing_responses(replayed.gaps, missing_files, answers)
        evidence = _with_configured_gaps(evidence, replayed.gaps, skipped)
    needs_git = any(task.compares_with_git for task in create_tasks(of_servers))
    comparable = _without_git(evidence, replayed) if needs_git else evidence
    comparison = ReplayComparison(comparable, replayed, missing_files, answers)

    if needs_git:
        comparison.skip(WITHOUT_GIT)
    for number in absent_runs:
        comparison.skip(
            f"the approvals by deleted accounts are from run {number}, whose contents are not in the bundle"
        )
    if _has_other_hash(files / config.NAME, evidence):
        comparison.add_difference(f"the hash of {config.NAME} does not match the evidence", firm=True)
    if omitted:
        names = "`, `".join(omitted)
        return replace(comparison.result(), not_checked=f"The responses of the source `{names}` must also match.")
    return comparison.result()


def servers(aspect: str = "") -> set[str]:
    """Return the collectors that read fact types from servers. For the aspect `design`, which evaluates files, omit
    those that then read pipeline files."""
    names = set()
    for name, collector in collectors.load_all().items():
        if collector.access is None or (aspect == "design" and collector.PIPELINES):
            continue
        if any(kind in SERVER_KINDS for kind in collector.KINDS):
            names.add(name)
    return names


def _load_configuration(path: Path, evidence: Evidence) -> config.Configuration:
    """Return the configuration as the run used it, with detected servers and renamed repositories. Raises
    AuditorError."""
    configuration = _with_detected_servers(config.load(path, alone=True), evidence)
    return follow_renames(configuration, evidence.configuration.redirected or {})


def _with_detected_servers(configuration: config.Configuration, evidence: Evidence) -> config.Configuration:
    """Return the configuration with the servers that the audit read although `auditor.yaml` does not list them. The
    evidence has their options as YAML, in assumptions such as `sources.github`."""
    assumed = {each.subject: each.value for each in evidence.assumed if each.code == ASSUMED_SETTING}
    detected = []
    try:
        for name in sorted(servers()):
            if yaml_documents := parse(assumed.get(f"sources.{name}", "")):
                detected.append(config.SourceEntry(name, yaml_documents[0]))
    except Unreadable:
        return configuration
    if configuration.detects_servers:  # `auditor.yaml` lists no sources
        return replace(configuration, sources=detected)
    detected_names = {source.collector for source in detected}
    listed = [source for source in configuration.sources if source.collector not in detected_names]
    return replace(configuration, sources=[*listed, *detected])


def _select_servers(
    configuration: config.Configuration, unavailable: Collection[str]
) -> tuple[config.Configuration, list[str]]:
    """Return the configuration with only the servers that can be replayed, and the names of its unavailable collectors.
    Raises AuditorError."""
    sources = [source for source in configuration.sources if source.collector in servers()]
    omitted = sorted({source.collector for source in sources}.intersection(unavailable))
    if omitted:
        create_tasks(replace(configuration, sources=sources))  # an invalid source is still an error
        sources = [source for source in sources if source.collector not in omitted]
    return replace(configuration, sources=sources), omitted


def _without_collectors(evidence: Evidence, names: Collection[str]) -> Evidence:
    """Return the evidence without the facts and gaps of these collectors."""
    facts: dict[str, Any] = {}
    for name in names:
        facts |= {kind: {} for kind in collectors.load(name).KINDS}
    return replace(evidence, **facts, gaps=[gap for gap in evidence.gaps if gap.kind.partition(".")[0] not in facts])


def _collect(
    evidence: Evidence, configuration: config.Configuration, root: Path, answers: ResponseStore
) -> EvidenceBuilder:
    """Collect the facts from the responses as in an audit. `root` is the folder of `auditor.yaml`. Raises
    ConfigurationError."""
    context = CollectContext(
        root,
        evidence.as_of,
        configuration.scope,
        rule_paths={"configuration": [root / config.NAME]},
        period=evidence.period,
        answers=answers,
        earlier_rules=(root.parent / EARLIER_RULES).exists(),
    )
    replayed = EvidenceBuilder()
    context = _run_collectors(replayed, configuration, context, evidence)
    remove_later_deployment_records(replayed, evidence)
    _read_job_settings(replayed, context, evidence, answers)
    _read_account_lists(replayed, context, evidence)
    remove_later_fields(replayed, evidence)
    _restore_unknown_plans(replayed, evidence)
    return replayed


def _run_collectors(
    replayed: EvidenceBuilder, configuration: config.Configuration, context: CollectContext, evidence: Evidence
) -> CollectContext:
    """Add the facts of each source to `replayed`, and return the context for further requests."""
    tasks = create_tasks(configuration)
    context = steps.with_attestation_sources(context, tasks)
    for task in tasks:
        collect_without_git = task.collector.collect_without_git
        if collect_without_git is not None:  # a bundle has no clone, so collect only what the responses show
            if task.reads_server:
                replayed.run(replace(task, collector=replace(task.collector, collect=collect_without_git)), context)
            continue
        if "workload" in task.collector.NEEDS:  # the images to look up come from files and clusters
            workloads = [*evidence.workload.items(), *evidence.live.workload.items()]
            images = production_images(workloads, evidence.chart, evidence.job, evidence.gaps, evidence.scope)
            context = replace(context, scope=evidence.scope, images=list(images))
        replayed.run(task, context)
    return context


def _read_job_settings(
    replayed: EvidenceBuilder, context: CollectContext, evidence: Evidence, answers: ResponseStore
) -> None:
    """Add the settings on GitHub that an audit requests only because its jobs and other files refer to them."""
    wanted = job_settings.list_wanted(evidence.job, evidence.scope, replayed)
    job_settings.read_wanted(subject_templates.want_templates(_select_facts(evidence), replayed), context, replayed)
    job_settings.read_wanted(_add_read_branches(wanted, evidence, replayed, answers), context, replayed)


def _select_facts(evidence: Evidence) -> dict[str, Any]:
    """Return the stored facts that determine which further settings an audit requests, by their types."""
    return {kind: getattr(evidence, kind) for kind in named_branches.KINDS}


def _add_read_branches(
    wanted: Mapping[str, WantedSettings], evidence: Evidence, replayed: EvidenceBuilder, answers: ResponseStore
) -> dict[str, WantedSettings]:
    """Return the settings to request for each repository, with the branches whose rules the run has requested.

    Earlier versions did not read the branches from which workflows deploy. These are therefore added only if the
    evidence or the responses contain the rules of one of them.
    """
    facts = _select_facts(evidence)
    in_evidence = {*evidence.ref_rules, *(gap.path for gap in evidence.gaps)}

    def was_requested(name: str, branch: str) -> bool:
        if join_id(name, f"refs/heads/{branch}") in in_evidence:
            return True
        return bool(answers.find(f"GET /repos/{name}/rules/branches/{quote(branch, safe='')}?per_page=100"))

    selected = named_branches.add_branches(wanted, facts, replayed, ())
    workflow_branches = named_branches.list_workflow_branches(facts, evidence.scope)
    with_workflows = named_branches.add_branches(wanted, facts, replayed, workflow_branches)
    for name, settings in with_workflows.items():
        additional_branches = set(settings.branches).difference(selected.get(name, WantedSettings()).branches)
        if any(was_requested(name, branch) for branch in additional_branches):
            selected[name] = settings
    return selected


def _read_account_lists(replayed: EvidenceBuilder, context: CollectContext, evidence: Evidence) -> None:
    """Add the lists of accounts, such as the Apps that can write, if the version of the run has read them."""
    if LIST_KINDS[0] not in evidence.readable:
        return
    already_read = set(replayed.facts["installed_apps"])
    job_settings.add_account_lists(_select_facts(evidence), context, replayed)
    for identity in set(replayed.facts["installed_apps"]) - already_read - set(evidence.installed_apps):
        replayed.facts["installed_apps"].discard(identity)  # earlier versions kept only `writing_apps`


def _restore_unknown_plans(replayed: EvidenceBuilder, evidence: Evidence) -> None:
    """Take the GitHub plan `unknown` from the evidence, because a failed request for the plan is not recorded."""
    for identity, stored in evidence.hosted_repository.items():
        repository = replayed.facts["hosted_repository"].get(identity)
        if repository and not repository.plan and stored.plan and stored.plan.name == "unknown":
            replayed.replace_facts([(identity, replace(repository, plan=stored.plan))])


def _restore_approvals(replayed: EvidenceBuilder, evidence: Evidence, scope: Scope, file: Path) -> list[int]:
    """Take the approvals by deleted accounts from the runs that the evidence names, if these have read them from GitHub.
    Return the numbers of the runs that the bundle lacks. Their approvals stay unproven."""
    if not file.exists():
        return []
    changes_by_run = msgspec.json.decode(file.read_bytes(), type=dict[int, list[Change] | None])

    def find_changes(wanted: Mapping[str, Change]) -> dict[str, Change]:
        """Return the earlier versions of those wanted changes whose approvals the evidence attributes to a run."""
        restored: dict[str, Change] = {}
        for number, stored in changes_by_run.items():
            claimed = {name: change for name, change in evidence.change.items() if change.approvals_from_run == number}
            if stored is None:  # only the evidence itself has these approvals
                proofs = list(claimed.values())
            else:  # approvals that this run also took from another run prove nothing
                proofs = [change for change in stored if not change.approvals_from_run]
            to_prove = {name: wanted[name] for name in wanted.keys() & claimed}
            for name, change in select_approved(to_prove, proofs).items():
                restored[name] = replace(change, approvals_from_run=number)
        return restored

    restore_approvals(replayed, scope, find_changes)
    return [number for number, stored in changes_by_run.items() if stored is None]


def _with_configured_gaps(evidence: Evidence, replayed: Collection[Gap], skipped: Collection[Gap]) -> Evidence:
    """Return the evidence with its gaps as the collectors yield them. An audit marks those of a detected server as
    `unconfigured`, and the comparison would skip them.

    The version of the run can word a reason differently, so `kind` and `path` identify a gap. A gap in `skipped` lacks
    a response. It stays skipped, unless the run lacked the same response, which its reason shows.
    """
    configured = [gap for gap in replayed if not gap.unconfigured]
    with_response = {(gap.kind, gap.path) for gap in configured} - {(gap.kind, gap.path) for gap in skipped}
    with_reason = {(gap.kind, gap.path, gap.reason) for gap in configured}
    gaps = []
    for gap in evidence.gaps:
        is_replayed = (gap.kind, gap.path) in with_response or (gap.kind, gap.path, gap.reason) in with_reason
        gaps.append(replace(gap, unconfigured=False) if is_replayed else gap)
    return replace(evidence, gaps=gaps)


def _without_git(evidence: Evidence, replayed: EvidenceBuilder) -> Evidence:
    """Return the evidence without the facts and gaps of a gocdnext server that cannot be read again without a clone."""
    projects = [*evidence.server_project, *(gap.path for gap in evidence.gaps if gap.kind == "server_project")]
    repositories = {repository_of(name) for name in projects}
    replayed_gaps = {(gap.kind, gap.path) for gap in replayed.gaps}

    def needs_git(gap: Gap) -> bool:
        kind = gap.kind.partition(".")[0]
        if kind == "deployment":  # GitHub can have deployments of the same repository
            return repository_of(gap.path) in repositories and (gap.kind, gap.path) not in replayed_gaps
        return kind in _PROJECT_KINDS

    facts: dict[str, Any] = {kind: {} for kind in _PROJECT_KINDS}
    facts["deployment"] = {name: fact for name, fact in evidence.deployment.items() if fact.product != "gocdnext"}
    return replace(evidence, **facts, gaps=[gap for gap in evidence.gaps if not needs_git(gap)])


def _has_other_hash(path: Path, evidence: Evidence) -> bool:
    """Return whether `auditor.yaml` is not the file that the run used. This is unknown if a secret was removed from
    the stored copy."""
    data = path.read_bytes()
    text = decode_text(data).text  # the copy is UTF-8, also if the original was not
    originals = [data, *(text.encode(encoding, "replace") for encoding in CODE_PAGES)]
    originals += [f"\ufeff{text}".encode(encoding) for encoding in ("utf_16_le", "utf_16_be")]
    return MARK not in text and evidence.configuration.sha256 not in map(hash_content, originals)
