"""Find the changes that only move secrets into environments. Such a secret was available to every branch before, so the
question where it is stored now is no new risk."""

from auditor.analysis.questions.identities import MISSING_PERMISSION
from auditor.model.evidence import Evidence
from auditor.model.facts.pipelines import Job
from auditor.model.ids import repository_of

_QUESTIONS = (f"{MISSING_PERMISSION}secrets-read", f"{MISSING_PERMISSION}environments-read")


def list_harmless_questions(old: Evidence, new: Evidence) -> set[tuple[str, str]]:
    """Return the ID and the repository of each question about the unread lists of secrets, if the change adds
    environments to jobs with secrets, and gives no job of the repository another secret."""
    moved, others = set[str](), set[str]()
    for identity, job in new.job.items():
        before, repository = old.job.get(identity), repository_of(identity)
        if job is before or not (job.secrets or job.all_secrets):
            continue
        if before is None or not _list_secrets(job) <= _list_secrets(before):
            others.add(repository)
        elif (job.environment, job.unknown_environment) != (before.environment, before.unknown_environment):
            is_added = job.environment and not (before.environment or before.unknown_environment)
            (moved if is_added else others).add(repository)
    return {(question, repository) for question in _QUESTIONS for repository in moved - others}


def _list_secrets(job: Job) -> set[str]:
    return {each.name for each in (*job.secrets, *([job.all_secrets] if job.all_secrets else ()))}
