"""Propose the entries of `services` in auditor.yaml, which declare what deploys each repository. `auditor init` uses this.

The input is the evidence of a first audit. The output is one `Proposal` for each repository. Its *candidates* are the jobs
and other systems that may deploy it. For example, the candidate `deploy.yml/deploy` gives this *entry*:

    services:
      my-org/shop:
        jobs: [deploy.yml/deploy]

1. `list_proposals()` finds the candidates. An entry is written without a decision of the user only if all are certain.
2. `compare_entries()` checks in a second audit that such an entry does not change which jobs count.
3. `Answers` contains the proposals with the user's decisions, from which auditor.yaml is written.

A job *counts* if the audit treats it as a production job. It has an *open question* if the files do not show whether it
changes production. A job with a matrix has several *variants*.
"""

import re
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from typing import Literal, NamedTuple, get_args

from msgspec import Struct
from msgspec.structs import replace

from auditor.analysis.production.rules import RULES, describe_reason
from auditor.analysis.readiness.proposals import propose_services
from auditor.analysis.scope.declared import remove_variants
from auditor.analysis.scope.entry_lines import escape_name, escape_repository
from auditor.analysis.scope.recorded_systems import APP_SUFFIX
from auditor.analysis.scope.services import find_service
from auditor.collect.change_proposals import ChangeProposal
from auditor.collect.clusters.proposals import ClusterProposal
from auditor.collect.resolve.entries.non_production import find_used_repositories
from auditor.collect.resolve.services.other_systems import find_platform
from auditor.collect.resolve.services.production_jobs import list_changes
from auditor.config.services import MAX_NAME
from auditor.discovery.platforms import PLATFORMS
from auditor.evidence.compressed import with_entries
from auditor.model.configuration import ServiceEntry
from auditor.model.control import Process
from auditor.model.evidence import Evidence
from auditor.model.facts.actions import ProductionReason
from auditor.model.facts.pipelines import Job
from auditor.model.facts.services import OtherSystem
from auditor.model.gap import JOB_QUESTIONS, Gap
from auditor.model.ids import container_of, is_within, local_name, repository_of
from auditor.model.place import At
from auditor.model.record import group_by
from auditor.reports.common.words import one_line
from auditor.words import and_more, clip

CandidateBasis = Literal["declared", "observed", "named", "assumed", "open question", "file"]
"""Why something is a candidate, the strongest evidence first. `declared`: the user lists it; `observed`: a deployment
record shows it; `named`: a name indicates production; `assumed`: `auditor` guesses it; `file`: a platform has a file."""
_BASIS_ORDER: tuple[CandidateBasis, ...] = get_args(CandidateBasis)
_CERTAIN_BASES = frozenset({"declared", "observed", "named"})
_COUNTED_BASES = _CERTAIN_BASES | {"assumed"}
_GAPS_THAT_HIDE_JOBS = frozenset({"pipeline", "job"})
_GAPS_THAT_HIDE_DEPLOYMENTS = frozenset({"service", "deployment_record", "repository.other_pipelines"})
_NO_DEPLOYMENT = "no job, platform file or deployment record shows a deployment"
_HAS_RULES = "its branch rules protect auditor.yaml"
_OMITTED = "it may change production with the targets in `scope`"
_CHANGES_JOBS = "this entry changes which jobs count, for example the variants of a matrix"

type _PlatformFiles = Sequence[tuple[str, list[str]]]
"""The name of each hosting platform that has files in a repository, with the paths of these files."""


class Candidate(Struct, frozen=True, kw_only=True):
    """A job or another system that may deploy a repository."""

    name: str
    """Name of the job (`deploy.yml/deploy`) or of the system."""
    basis: CandidateBasis
    reason: str = ""
    """The evidence for `basis`, in a few words."""
    location: str = ""
    """File and line, or the deployment record."""
    system: ServiceEntry | None = None
    """The keys that describe the system. None for a job."""
    is_certain: bool = False
    """Whether it can be declared without a decision of the user."""
    is_pattern: bool = False
    """Whether the user has written `name`, so that it can be a glob."""
    deploys_merges: bool = False
    """Whether a merge starts the deployment."""
    has_gate: bool | None = False
    """Whether it waits for an approval gate. None if the settings were not read."""

    @property
    def pattern(self) -> str:
        """Return the job as it is written in `jobs`."""
        return self.name if self.is_pattern else escape_name(self.name)

    @property
    def evidence(self) -> str:
        """Return the basis, the reason and the location on one line."""
        text = ": ".join(filter(None, (self.basis, self.reason)))
        return one_line(f"{text} ({self.location})" if self.location else text)


class NoDeployment(Struct, frozen=True):
    """The entry for a repository that nothing deploys."""

    entry: ServiceEntry
    """`production: false`, or an empty entry if the repository affects production in another way."""
    evidence: str
    """Why this entry is proposed, on one line."""


class Proposal(Struct, frozen=True, kw_only=True):
    """What may deploy a repository, and what the user has selected."""

    repository: str
    candidates: Sequence[Candidate] = ()
    jobs: Sequence[str] | None = None
    """Names of all jobs of the repository. None if its files were not read, so that `repository` can be a glob."""
    counted: frozenset[str] = frozenset()
    """Names of the jobs that count as production."""
    doubt: str = ""
    """Why the candidates can be wrong or incomplete, as the end of a sentence."""
    selected: Sequence[Candidate] | None = None
    """The answer of the user. None without an answer."""
    is_skipped: bool = False
    """Whether the user wants to decide later."""
    without_deployment: NoDeployment | None = None
    """What the evidence suggests if it has no candidate. None if it suggests no entry."""
    services: Sequence[str] = ()
    """The lines that would declare its single services."""
    has_entry: bool = False
    """Whether it needs no entry of its own, so that only `services` are proposed."""

    @property
    def key(self) -> str:
        """Return the repository as it is written in `services`."""
        return self.repository if self.jobs is None else escape_repository(self.repository)

    @property
    def entry(self) -> Sequence[Candidate] | None:
        """Return the content of the entry. None if it needs a decision, because an entry must be complete."""
        if self.selected is not None:
            return self.selected
        if not self.has_content or self.doubt or self.is_skipped:
            return None
        are_all_certain = all(candidate.is_certain for candidate in self.candidates)
        return self.candidates if are_all_certain and count_systems(self.candidates) <= 1 else None

    @property
    def has_content(self) -> bool:
        """Return whether there is an entry to write or to decide."""
        return bool(self.candidates or self.without_deployment)

    @property
    def likely(self) -> list[Candidate]:
        """Return the candidates that count without an entry. Without any, return a platform if it is the only candidate."""
        if len(self.candidates) == 1 and self.candidates[0].system:
            return list(self.candidates)
        counted = [candidate for candidate in self.candidates if candidate.basis in _COUNTED_BASES]
        return counted if count_systems(counted) <= 1 else []


class Answers(Struct, frozen=True, kw_only=True):
    """What a new auditor.yaml declares."""

    proposals: Sequence[Proposal] = ()
    process: Process | None = None
    """None without an answer."""
    postpones_prerequisites: bool = False
    api_url: str = ""
    """The API of GitHub, or "" for github.com."""
    changes: ChangeProposal = ChangeProposal()
    products: frozenset[str] = frozenset()
    """The CI systems whose pipelines were read, such as `gocdnext`."""
    leavers: Mapping[str, str] = {}
    """Name -> last day."""
    is_nightly: bool = False
    """Whether the file is written together with a scheduled job."""
    cluster: ClusterProposal = ClusterProposal()

    def list_services(self) -> dict[str, ServiceEntry]:
        """Return the entries that are written, by their key."""
        return {
            proposal.key: _create_entry(proposal, proposal.entry)
            for proposal in self.proposals
            if proposal.entry is not None
        }


def list_proposals(evidence: Evidence, platforms: Mapping[str, _PlatformFiles], own: str = "") -> list[Proposal]:
    """Return a proposal for each repository that lacks its entry, or that of a service. `platforms`: name of each
    checkout -> the platforms that have files in it. `own`: the repository of auditor.yaml."""
    jobs = _index_jobs(evidence)
    services: dict[str, list[str]] = {}
    for repository, line in propose_services(evidence):
        services.setdefault(repository, []).append(line)
    gaps_in_files = [gap for gap in evidence.gaps if gap.kind in _GAPS_THAT_HIDE_JOBS]

    new_entries = []
    for name in _list_repositories_without_entry(evidence, jobs, platforms):
        job_ids = jobs.by_repository.get(name, [])
        proposal = Proposal(
            repository=name,
            candidates=_list_candidates(name, evidence, jobs, platforms),
            jobs=[local_name(identity) for identity in job_ids],
            counted=_list_counted(job_ids, evidence),
            services=services.pop(name, ()),
            doubt=_explain_unread_files(name, gaps_in_files, evidence),
        )
        new_entries.append(proposal)

    # An audit without any production evaluates nothing, so not all repositories may be declared as not deployed.
    has_production = bool(evidence.service) or any(proposal.candidates for proposal in new_entries)
    if has_production:
        new_entries = _complete_undeployed(new_entries, evidence, own)

    others = [Proposal(repository=name, jobs=(), services=lines, has_entry=True) for name, lines in services.items()]
    return new_entries + others


def compare_entries(proposals: Sequence[Proposal], evidence: Evidence) -> list[Proposal]:
    """Return the proposals, in which each entry needs a decision if it changes a result and the user has not selected it.
    `evidence` was collected with the new auditor.yaml, whose `scope` can raise further questions."""
    jobs = _index_jobs(evidence)
    return [
        _compare_entry(proposal, evidence, jobs) if proposal.selected is None and proposal.entry else proposal
        for proposal in proposals
    ]


def fits_reviewed(proposals: Sequence[Proposal]) -> bool | None:
    """Return whether `process: reviewed` fits: merges are deployed, and no deployment has an approval gate. None if this
    is not certain."""
    selected: list[Candidate] = []
    guessed: list[Candidate] = []
    for proposal in proposals:
        if proposal.selected is None:
            guessed += proposal.likely
        else:
            selected += proposal.selected
    deployments = selected + guessed

    has_gate = _has_any_gate(deployments)
    if has_gate or not any(candidate.deploys_merges for candidate in deployments):
        return False
    if has_gate is None or not all(candidate.is_certain for candidate in guessed):
        return None
    return True


def name_system(name: str, basis: CandidateBasis = "declared") -> Candidate:
    """Return the candidate for a system that deploys the default branch."""
    name = clip(one_line(name), MAX_NAME)
    return Candidate(name=name, basis=basis, system=ServiceEntry(deployed_by=name), deploys_merges=True)


def count_systems(candidates: Iterable[Candidate]) -> int:
    """Return the number of candidates that are not jobs. An entry can name only one."""
    return sum(candidate.system is not None for candidate in candidates)


def _create_entry(proposal: Proposal, candidates: Sequence[Candidate]) -> ServiceEntry:
    """Return the entry with the jobs and the first system among the candidates."""
    if proposal.without_deployment and not candidates:
        return proposal.without_deployment.entry
    system = next((candidate.system for candidate in candidates if candidate.system), ServiceEntry())
    return replace(system, jobs=[candidate.pattern for candidate in candidates if not candidate.system])


# The candidates of a repository


class _JobIndex(NamedTuple):
    """The jobs in the evidence."""

    by_repository: dict[str, list[str]]
    """Name of a repository -> the IDs of its jobs."""
    questions: dict[str, list[Gap]]
    """ID of a job -> the gaps with its open questions."""


def _index_jobs(evidence: Evidence) -> _JobIndex:
    return _JobIndex(
        by_repository=group_by(evidence.job, repository_of),
        questions=group_by((gap for gap in evidence.gaps if gap.kind in JOB_QUESTIONS), lambda gap: gap.path),
    )


def _list_repositories_without_entry(evidence: Evidence, jobs: _JobIndex, checkouts: Collection[str]) -> list[str]:
    """Return the sorted names of the known repositories that `services` does not cover."""
    lowercase_checkouts = {name.lower() for name in checkouts}
    only_on_github = [name for name in evidence.hosted_repository if name.lower() not in lowercase_checkouts]
    names = {*jobs.by_repository, *evidence.service, *checkouts, *only_on_github}
    return [name for name in sorted(names) if find_service(evidence.scope, name) is None]


def _list_candidates(
    repository: str, evidence: Evidence, jobs: _JobIndex, platforms: Mapping[str, _PlatformFiles]
) -> list[Candidate]:
    """Return the jobs and systems that may deploy a repository, those with the strongest evidence first."""
    service = evidence.service.get(repository)
    observed_systems = service.deployed_by if service else None
    files = platforms[repository] if repository in platforms else _list_hosted_platforms(repository, evidence)
    candidates = [
        *_list_jobs(jobs.by_repository.get(repository, []), evidence, jobs.questions),
        *_list_systems(observed_systems or (), files, evidence),
    ]
    return sorted(candidates, key=lambda candidate: _BASIS_ORDER.index(candidate.basis))


def _list_hosted_platforms(repository: str, evidence: Evidence) -> _PlatformFiles:
    """Return the platforms that have files in a repository without a checkout."""
    platforms = []
    for unsupported in evidence.unsupported:
        if unsupported.product in PLATFORMS:
            paths = [path for path in unsupported.files if path.startswith(f"{repository}/")]
            if paths:
                platforms.append((unsupported.product, paths))
    return platforms


def _list_jobs(job_ids: Sequence[str], evidence: Evidence, questions: Mapping[str, list[Gap]]) -> Iterator[Candidate]:
    """Yield the jobs that count or have an open question. Variants are one candidate if all have the same basis."""
    variants_by_name = group_by(job_ids, lambda identity: remove_variants(local_name(identity)))
    for name, variant_ids in variants_by_name.items():
        described = (_describe_job(job_id, evidence, questions.get(job_id, [])) for job_id in variant_ids)
        variants = [candidate for candidate in described if candidate is not None]
        are_all_alike = len(variants) == len(variant_ids) and len({variant.basis for variant in variants}) == 1
        if are_all_alike:
            yield replace(
                variants[0],
                name=name,
                is_certain=all(variant.is_certain for variant in variants),
                deploys_merges=any(variant.deploys_merges for variant in variants),
                has_gate=_has_any_gate(variants),
            )
        else:
            yield from variants


def _has_any_gate(candidates: Sequence[Candidate]) -> bool | None:
    """Return whether a candidate waits for an approval gate. None if only unread settings could show one."""
    if any(candidate.has_gate for candidate in candidates):
        return True
    return None if any(candidate.has_gate is None for candidate in candidates) else False


def _describe_job(identity: str, evidence: Evidence, questions: Sequence[Gap]) -> Candidate | None:
    """Return a job with its evidence. None if it neither counts nor has an open question."""
    job = evidence.job[identity]
    changes = list_changes(job, evidence.scope)
    basis: CandidateBasis
    if job.basis or changes:
        basis, at = job.basis or "assumed", job.at
        reasons = [change.production_reason for change in changes if change.production_reason]
    elif questions:
        basis, at = "open question", At(source=questions[0].source, line=questions[0].line)
        reasons = _list_reasons_for_questions(job)
    else:
        return None

    reason = reasons[0] if reasons else None
    explanation = _explain_basis(job, basis, reason)
    if questions and job.basis:
        explanation += ", with an open question"
    pipeline = evidence.pipeline.get(job.pipeline)
    starts = pipeline.starts if pipeline else None
    return Candidate(
        name=local_name(identity),
        basis=basis,
        reason=explanation,
        location=_locate(reason.at if reason else at, evidence),
        is_certain=basis in _CERTAIN_BASES and not questions,
        deploys_merges=any(start.cause == "push" or start.follows_push for start in starts or ()),
        has_gate=None if job.gates is None else bool(job.gates),
    )


def _list_reasons_for_questions(job: Job) -> list[ProductionReason]:
    """Return why it is unknown whether the actions of a job (`touches`) change production."""
    reasons = [touch.production_reason for touch in job.touches or () if touch.production_reason]
    return [reason for reason in reasons if reason.rule in RULES and RULES[reason.rule].result == "question"]


def _explain_basis(job: Job, basis: CandidateBasis, reason: ProductionReason | None) -> str:
    """Return in a few words why a job has its basis."""
    if basis == "observed":
        return f"GitHub recorded its deployments to `{job.environment}`"
    if basis == "named" and reason and reason.word and reason.found_in:
        return f"`{reason.word}` in the {reason.found_in}"
    if basis == "named" and not reason and job.environment:
        return f"it uses the environment `{job.environment}`"
    if reason:
        return describe_reason(reason)
    if basis == "open question":
        return RULES["unknown-step"].reason
    return "it starts a deployment" if job.dispatches else "it publishes a package or a release image"


def _list_systems(observed: Sequence[OtherSystem], files: _PlatformFiles, evidence: Evidence) -> Iterator[Candidate]:
    """Yield the systems that deployment records show, and then the other platforms that have files."""
    observed_by_name = group_by(observed, lambda system: find_platform(system.name) or system.name)
    for name, observations in observed_by_name.items():
        yield _describe_observed_system(name, observations, evidence)
    for name, paths in files:
        if name not in observed_by_name:
            yield replace(name_system(name, "file"), reason=f"`{paths[0]}`{and_more(len(paths) - 1, ' ')}")


def _describe_observed_system(name: str, observations: Sequence[OtherSystem], evidence: Evidence) -> Candidate:
    """Return the candidate for one system. Its entry names a ref or environment only if all observations agree on it."""
    first, candidate = observations[0], name_system(name, "observed")
    refs = {(system.branch, *system.tags) for system in observations}
    has_known_refs = len(refs) == 1 and bool(first.branch or first.tags)
    environments = sorted({system.environment for system in observations})
    entry = ServiceEntry(
        deployed_by=candidate.name,
        branch=first.branch if has_known_refs else "",
        tags=first.tags if has_known_refs else [],
        environment=escape_name(environments[0]) if len(environments) == 1 else "",
    )
    reason = f"`{first.name}` deployed to `{environments[0]}`{and_more(len(environments) - 1, ' ')}"
    if not has_known_refs:
        reason += ", from an unknown branch"
    source = evidence.sources.get(first.at.source)
    return replace(
        candidate,
        system=entry,
        reason=reason,
        location=(source.page or source.uri) if source else "",
        is_certain=has_known_refs and first.name.endswith(APP_SUFFIX),  # else a person may deploy
        deploys_merges=bool(entry.branch or not entry.tags),
    )


def _list_counted(job_ids: Iterable[str], evidence: Evidence) -> frozenset[str]:
    """Return the names of the jobs that count as production."""
    names = set()
    for identity in job_ids:
        job = evidence.job[identity]
        if job.basis or list_changes(job, evidence.scope):
            names.add(local_name(identity))
    return frozenset(names)


def _explain_unread_files(repository: str, gaps: Sequence[Gap], evidence: Evidence) -> str:
    """Return why jobs of a repository can be missing, "" if none of the gaps is in this repository."""
    for gap in gaps:
        if is_within(gap.path, repository):
            location = _locate(At(source=gap.source, line=gap.line), evidence) or gap.path
            return one_line(f"jobs can be missing, because {location} could not be read")
    return ""


# The repositories without a candidate


def _complete_undeployed(proposals: Sequence[Proposal], evidence: Evidence, own: str) -> list[Proposal]:
    """Return the proposals, with an entry for each repository that nothing deploys."""
    needed_by_production = find_used_repositories(evidence.job, evidence.deployed_branch) | {own.lower(): _HAS_RULES}
    uncertainties = _find_possible_deployments(evidence)
    return [
        proposal
        if proposal.candidates
        else _propose_no_deployment(proposal, evidence, needed_by_production, uncertainties)
        for proposal in proposals
    ]


def _find_possible_deployments(evidence: Evidence) -> dict[str, str]:
    """Return why a repository can affect production although no deployment was found, by its name. A later reason
    replaces an earlier one."""
    names = set(evidence.hosted_repository)
    reasons = {}
    paths = [_remove_commit(evidence.sources[source].uri) for source in _list_deployable_sources(evidence)]
    for path in sorted(paths):
        reasons[container_of(path, names)] = f"something else may apply {path}"
    for identity, job in with_entries(evidence.job, "production_images"):
        if job.production_images:
            reasons[repository_of(identity)] = f"production runs its image `{job.production_images[0].name}`"
    for identity in evidence.deployment_record:
        reasons[repository_of(identity)] = "it has deployment records"
    for gap in evidence.gaps:
        if gap.kind in _GAPS_THAT_HIDE_DEPLOYMENTS:
            reasons[container_of(gap.path, names)] = gap.reason
    return {name: one_line(reason) for name, reason in reasons.items()}


def _list_deployable_sources(evidence: Evidence) -> set[str]:
    """Return the IDs of the files that describe production, which a person or an unread system can apply."""
    sources: set[str] = set()
    for facts in (evidence.federation_trust, evidence.chart, evidence.workload, evidence.migration):
        sources.update(fact.at.source for fact in facts.values())
    return {source for source in sources if source in evidence.sources}


def _propose_no_deployment(
    proposal: Proposal, evidence: Evidence, needed_by_production: Mapping[str, str], uncertainties: Mapping[str, str]
) -> Proposal:
    """Return a proposal without candidates, with an entry if the files and the deployment records were read. Both
    mappings have a reason for each repository in them."""
    name = proposal.repository
    if name not in evidence.hosted_repository or name not in evidence.repository:
        return proposal
    if reason := _explain_effect_on_production(proposal, evidence, needed_by_production):
        without_jobs = NoDeployment(ServiceEntry(), one_line(f"no job deploys, but {reason}"))
        return replace(proposal, without_deployment=without_jobs)
    not_production = NoDeployment(ServiceEntry(production=False), _NO_DEPLOYMENT)
    return replace(proposal, without_deployment=not_production, doubt=proposal.doubt or uncertainties.get(name, ""))


def _explain_effect_on_production(
    proposal: Proposal, evidence: Evidence, needed_by_production: Mapping[str, str]
) -> str:
    """Return why a repository without a deployment is still part of production, "" if it is not."""
    if proposal.repository in evidence.service:
        return "its content is deployed to production"
    if reason := needed_by_production.get(proposal.repository.lower()):
        return reason
    return "production may run a service that it builds" if proposal.services else ""


# The comparison with the second audit


def _compare_entry(proposal: Proposal, evidence: Evidence, jobs: _JobIndex) -> Proposal:
    """Return the proposal with the jobs that its entry omits, or with a `doubt` if the entry changes which jobs count."""
    job_ids = jobs.by_repository.get(proposal.repository, [])
    omitted = []
    for identity in job_ids:
        job = evidence.job[identity]
        # A job is `unlisted` if it would count or have a question without the entry.
        if job.unlisted or identity in jobs.questions:
            name, location = local_name(identity), _locate(job.at, evidence)
            omitted.append(Candidate(name=name, basis="open question", reason=_OMITTED, location=location))
    if new_candidates := [candidate for candidate in omitted if candidate.name not in proposal.counted]:
        return replace(proposal, candidates=[*proposal.candidates, *new_candidates])

    has_same_jobs = {local_name(identity) for identity in job_ids} == set(proposal.jobs or ())
    if has_same_jobs and not omitted and _list_counted(job_ids, evidence) == proposal.counted:
        return proposal
    return replace(proposal, doubt=_CHANGES_JOBS)


def _locate(at: At, evidence: Evidence) -> str:
    """Return `FILE:LINE` of a location, only `FILE` without a line, and "" for an unknown file."""
    source = evidence.sources.get(at.source)
    if source is None:
        return ""
    path = _remove_commit(source.uri)
    return f"{path}:{at.line}" if at.line else path


def _remove_commit(uri: str) -> str:
    """Return `OWNER/NAME/PATH` for the file `OWNER/NAME@COMMIT/PATH` of an archive."""
    return re.sub(r"@[0-9a-f]{12}/", "/", uri, count=1)
