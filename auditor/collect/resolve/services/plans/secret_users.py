"""Find the jobs that must change when a fix moves secrets into an environment."""

import json
from collections.abc import Collection, Iterator

from auditor.collect.resolve.services.credentials.key_holders import name_job
from auditor.collect.resolve.services.plans.stages import select_for_production
from auditor.collect.resolve.services.repository import Repository
from auditor.model.facts.pipelines import Job
from auditor.model.facts.services import FileEdit
from auditor.words import join_quoted


class SecretUsers:
    """The jobs outside of an environment that use the secrets that move there. `deploying`: IDs of the production jobs."""

    def __init__(
        self, repository: Repository, environment: str, secrets: list[str], deploying: Collection[str]
    ) -> None:
        self._repository, self._environment, self._deploying = repository, environment, deploying
        self.joining: dict[str, Job] = {}
        """The jobs that get the environment, by ID."""
        self.losing: dict[str, list[str]] = {}
        """ID of another job -> the secrets that it can no longer read."""
        self._moved = {name.upper() for name in secrets}
        if secrets:
            self._divide_jobs()

    def _divide_jobs(self) -> None:
        repository, jobs, target = self._repository, self._repository.workflow_jobs, self._environment.lower()
        is_production = repository.environments.is_production(target) or target == "production"
        is_production |= any(jobs[key].environment.lower() == target for key in self._deploying)
        admitted = select_for_production(jobs, self._deploying, repository.audit.scope) if is_production else set(jobs)
        stored = [each for each in repository.settings.list_secrets()[0] if each.environment]
        for key, job in jobs.items():
            lost = self._moved - {each.name for each in stored if each.environment.lower() == job.environment.lower()}
            used = sorted({secret.name for secret in job.secrets if secret.name.upper() in lost})
            if job.environment.lower() == target:
                continue
            if used and key in admitted and not (job.environment or job.unknown_environment):
                self.joining[key] = job
            elif used or (job.all_secrets and lost):
                self.losing[key] = used or sorted(lost)

    def list_edits(self) -> Iterator[FileEdit]:
        """Yield an edit for each job."""
        yield from map(self._add_environment, self.joining.values())
        for key, secrets in self.losing.items():
            job = self._repository.workflow_jobs[key]
            yield FileEdit(text=self._describe_replacement(key, job, join_quoted(secrets)), at=job.at)
        yield from self._update_calls()

    def _update_calls(self) -> Iterator[FileEdit]:
        """Yield an edit for each call that would not get the edits of its jobs, because it names a commit or a tag."""
        hosted, edited = self._repository.audit.facts["hosted_repository"], [*self.joining, *self.losing]
        for key, call in self._repository.workflow_jobs.items():
            workflow = next((each for each in call.images if each.role == "workflow"), None)
            if workflow is None or not any(job.startswith(f"{key}/") for job in edited):
                continue
            path, _, ref = workflow.reference.rpartition("@")
            owner = hosted.get("/".join(path.split("/")[:2]))
            if owner is None or ref.removeprefix("refs/heads/") != owner.default_branch:
                text = f"Pin `{workflow.reference}` to a commit that contains the edits of this workflow."
                yield FileEdit(text=text, at=workflow.at)

    def _add_environment(self, job: Job) -> FileEdit:
        name, text = self._environment, f"Add this line to job `{name_job(job)}`."
        if self._is_mixed(job):
            text = (
                f"Job `{name_job(job)}` does not only work on production. Move its steps for production to a separate "
                "job, and add this line only there."
            )
        if renamed := [each.name for each in job.secrets if each.renamed is True and each.name.upper() in self._moved]:
            text += (
                f" The calling job passes {join_quoted(renamed)} under another name, which an environment cannot fill."
                " Use the secret's own name in both workflows."
            )
        if job.cloud_logins and job.id_tokens:
            from auditor.analysis.oidc_subjects import describe_subject

            subject = describe_subject(self._repository.branches.repository, job, name)
            text += f" First, let its cloud role accept {subject}"
        value = name if name.replace("-", "_").isidentifier() else json.dumps(name)
        return FileEdit(text=text, example=f"environment: {value}", at=job.at)

    def _is_mixed(self, job: Job) -> bool:
        """Return whether other events, options or callers run the lines of a production job for something else."""
        same = [key for key, other in self._repository.workflow_jobs.items() if other.at == job.at]
        has_others = bool(job.other_options) or any(key not in self.joining for key in same)
        return has_others and any(key in self._deploying for key in same)

    def _describe_replacement(self, key: str, job: Job, secrets: str) -> str:
        name, other = f"`{name_job(job)}`", f"a secret that cannot change production instead of {secrets}"
        if job.unknown_environment:
            return f"Where job {name} runs outside environment `{self._environment}`, give it {other}."
        if job.environment and key in self._deploying:
            return f"For job {name}, also store {secrets} in environment `{job.environment}`."
        return f"Give job {name} {other}."


def replace_tags(job: Job, environment: str, repository: Repository) -> FileEdit:
    """Return the edit that gives a job for tags a trigger that an environment accepts."""
    text = (
        f"Environment `{environment}` will reject tags. To start job `{name_job(job)}` manually on a production branch "
        "instead, replace the value of `on` with `workflow_dispatch`."
    )
    return FileEdit(text=text, at=repository.list_starts(job)[0].at)
