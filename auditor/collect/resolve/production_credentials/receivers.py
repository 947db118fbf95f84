"""List the production credentials that one job receives.

A *use* is a secret or cloud role together with a job that changes production with it, or may do so. For each credential
with a use, `CredentialFinder` checks whether the job receives one of this name, and whether it has the same value. For
example, if `test` receives the secret with which `deploy` logs in, the result is
`ProductionCredential(name="KUBECONFIG", used_by=ID_OF_DEPLOY, same=True)`. `same` is None if the value may differ.

`job.touches` lists the actions of a job on external systems, such as deployments. A job has an *open question* if the
files do not show whether it changes production.
"""

from functools import cache
from typing import NamedTuple

from msgspec import UNSET
from msgspec.structs import replace

from auditor.analysis.production.changes import has_declared_targets
from auditor.analysis.production.mentions import stages_of_job
from auditor.analysis.scope.declared import on_production
from auditor.analysis.vocabulary.stages import names_other_environment, names_production
from auditor.collect.resolve.production_credentials.uses import Use, UseIndex, normalize_name
from auditor.collect.resolve.production_credentials.values import (
    Repository,
    find_received,
    has_value_per_stage,
    is_same_value,
)
from auditor.model.configuration import Scope
from auditor.model.facts.actions import ProductionCredential
from auditor.model.facts.pipelines import Job, Pipeline
from auditor.model.ids import local_name

_BASES = ("declared", "named", "assumed")
"""Why an action counts as a change of production, the most reliable reason first."""


class CredentialFinder:
    """Finds the production credentials of the jobs in one repository."""

    def __init__(self, repository: Repository, uses: UseIndex) -> None:
        self._repository = repository
        self._uses = uses
        self._rank = cache(lambda job_id: _rank_job(repository.jobs[job_id], repository.scope))

    def list_credentials(self, job_id: str, job: Job, pipeline: Pipeline | None) -> list[ProductionCredential]:
        """Return the production credentials that a job receives or may receive. `pipeline` contains the job."""
        credentials = []
        for uses in self._uses.by_credential.values():
            if self._can_affect(uses[0], job_id, job, pipeline):
                credential = self._find_credential(job_id, job, uses)
                if credential is not None:
                    credentials.append(self._prefer_certain_image_push(credential, job_id, job))
        if not credentials:
            return []
        if any(credential.same is None for credential in credentials) and _has_no_caller(pipeline):
            # A caller in another repository has its own secrets and environments.
            jobs = self._repository.jobs
            credentials = [
                credential
                for credential in credentials
                if credential.same or jobs[credential.used_by].pipeline == job.pipeline
            ]
        return _remove_secrets_that_contain_roles(credentials, job)

    def _can_affect(self, use: Use, job_id: str, job: Job, pipeline: Pipeline | None) -> bool:
        """Return whether a use can affect the results of a job. A use that may not concern production affects only
        other jobs, and only if they run unreviewed code or have an unrelated purpose."""
        if use.has_known_target:
            return True
        if use.job_id == job_id:
            return False
        if _runs_pull_request_code(job, pipeline):
            return True
        return bool(use.question) and job_id not in self._uses.open_jobs and _has_unrelated_purpose(job, use)

    def _find_credential(self, job_id: str, job: Job, uses: list[Use]) -> ProductionCredential | None:
        """Return a credential if the job may receive its production value. `uses`: the uses of this credential."""
        received = find_received(job, uses[0])
        if received is None:
            return None
        received = _add_purpose(received, uses)
        if any(use.job_id == job_id for use in uses):
            return replace(received, used_by=job_id)
        if any(_repeats_for_other_stage(job, use.job) for use in uses):
            received = replace(received, for_other_stage=True)
        return self._match_production_job(job, received, uses)

    def _match_production_job(
        self, job: Job, received: ProductionCredential, uses: list[Use]
    ) -> ProductionCredential | None:
        """Return the credential with the first production job that certainly has the same value, or else with the first
        that may have it. Return None if all have another value."""

        def order(use: Use) -> tuple[bool, _JobRank]:
            has_other_purpose = use.indirect != received.indirect
            return has_other_purpose, self._rank(use.job_id)

        is_per_stage = has_value_per_stage(uses, self._repository.jobs)
        uncertain_match = None
        for use in sorted(uses, key=order):
            is_same = is_same_value(job, use, received, self._repository, is_per_stage=is_per_stage)
            indirect = received.indirect if use.indirect else UNSET
            if is_same and use.is_certain:
                return replace(received, used_by=use.job_id, same=True, indirect=indirect)
            if is_same is not False and uncertain_match is None:
                uncertain_match = replace(received, used_by=use.job_id, same=None, indirect=indirect)
        return uncertain_match

    def _prefer_certain_image_push(
        self, credential: ProductionCredential, job_id: str, job: Job
    ) -> ProductionCredential:
        """Replace an uncertain credential if another job certainly publishes the production image with the same value.
        The deployment may have its own value in an environment, while the push uses the value outside of it."""
        if credential.same is not None:
            return credential
        pushes = self._uses.image_pushes.get((credential.kind, normalize_name(credential.name, job)))
        for_image = self._find_credential(job_id, job, pushes) if pushes else None
        if for_image is not None and for_image.same and for_image.used_by != job_id:
            return for_image
        return credential


def _runs_pull_request_code(job: Job, pipeline: Pipeline | None) -> bool:
    """Return whether a job runs the code of pull requests."""
    if pipeline is None or not job.runs_request_code:
        return False
    return any(start.cause == "pull_request" for start in pipeline.starts or ())


def _has_unrelated_purpose(job: Job, use: Use) -> bool:
    """Return whether a job does other work than to prepare or follow the job that may change production."""
    reasons = (touch.production_reason for touch in job.touches or ())
    is_for_other_stage = (
        any(reason and reason.rule == "other-stage-word" for reason in reasons)
        or stages_of_job(job) == {"other"}
        or names_other_environment(job.environment)
    )
    is_test = any(check.of != "build" for check in job.checks or ())
    is_in_other_pipeline = job.pipeline != use.job.pipeline
    return is_for_other_stage or is_test or (is_in_other_pipeline and not use.indirect)


def _add_purpose(received: ProductionCredential, uses: list[Use]) -> ProductionCredential:
    """Return a credential with the purpose of its strongest uses. Certain uses outrank possible ones. Among them, a login
    outranks indirect access, which outranks any other use."""
    certain = [use for use in uses if use.is_certain] or uses
    logins = [use for use in certain if use.authenticates]
    strongest = logins or [use for use in certain if use.indirect] or certain
    indirect = strongest[0].indirect if all(use.indirect for use in strongest) else UNSET
    received = replace(received, authenticates=strongest[0].authenticates, indirect=indirect)
    if all(use.is_for_application for use in uses):
        received = replace(received, for_application=True)
    return received


def _repeats_for_other_stage(job: Job, production_job: Job) -> bool:
    """Return whether a job makes a change with the tool of a production job, and its arguments name another stage."""
    tools = {touch.tool for touch in production_job.touches or () if touch.verb != "observe" and not touch.commits}
    reasons = (touch.production_reason for touch in job.touches or () if touch.verb == "change" and touch.tool in tools)
    return any(reason and reason.rule == "other-stage-word" and reason.found_in == "arguments" for reason in reasons)


class _JobRank(NamedTuple):
    """The order in which messages name production jobs. The lowest rank is first."""

    reliability: int
    """Position of the job's most reliable reason in `_BASES`. A job that may not change production follows these."""
    has_environment: bool
    lacks_production_name: bool
    """Whether neither the name of the job nor that of its pipeline indicates production."""


def _rank_job(job: Job, scope: Scope) -> _JobRank:
    reliability = len(_BASES)
    for touch in job.touches or ():
        if touch.verb != "observe" and on_production(touch, scope):
            # Without `touch.production`, the scope lists the target or the credential of the action.
            basis = touch.production or ("declared" if has_declared_targets(scope) else "named")
            reliability = min(reliability, _BASES.index(basis))
    has_production_name = names_production(f"{local_name(job.pipeline)} {job.name}")
    return _JobRank(reliability, has_environment=bool(job.environment), lacks_production_name=not has_production_name)


def _has_no_caller(pipeline: Pipeline | None) -> bool:
    """Return whether a pipeline is a reusable workflow that no workflow of its repository calls."""
    return pipeline is not None and {start.cause for start in pipeline.starts or ()} == {"call"}


def _remove_secrets_that_contain_roles(credentials: list[ProductionCredential], job: Job) -> list[ProductionCredential]:
    """Return the credentials without the secret `ROLE` if they also have the role `${{ secrets.ROLE }}`. The secret stays
    if it is certain and the role is not."""
    roles = [credential for credential in credentials if credential.kind == "role"]

    def is_covered_by_role(secret: ProductionCredential) -> bool:
        reference = "${{SECRETS." + secret.name.upper() + "}}"
        return any(reference in normalize_name(role.name, job) and (role.same or not secret.same) for role in roles)

    return [credential for credential in credentials if credential.kind == "role" or not is_covered_by_role(credential)]
