"""Ask about the jobs that no count includes. Only the counts of all services show which jobs these are."""

from collections.abc import Iterator

from msgspec.structs import replace

from auditor.collect.resolve.services.audit import Audit, ask, doubt
from auditor.collect.resolve.services.packages import list_package_names
from auditor.evidence.compressed import with_entries
from auditor.model.facts.actions import ANY_PACKAGE
from auditor.model.facts.pipelines import Job
from auditor.model.facts.services import Service
from auditor.model.gap import Gap
from auditor.model.ids import local_name, repository_of

_PACKAGE_HINT = (
    "Install the package from a lock file, or with its hash. Or let only reviewed code upload it, and list the job that "
    "uploads it under `services`."
)


def add_question(audit: Audit, repository: str, question: Gap) -> list[tuple[str, Service] | Gap]:
    """Return the gap for a doubt, and the service for which one person may now be enough. The kinds of gaps are those
    of `counting`."""
    if not audit.is_in_scope(repository):
        return []
    service: Service | None = audit.facts["service"].get(repository)
    lacks_github = any(each.unconfigured for each in audit.explain_unhosted(repository))
    gap = replace(question, path=repository, unconfigured=lacks_github)
    if service is None:
        return [gap]
    if bypass := service.declared_bypass:
        service = replace(service, declared_bypass=replace(bypass, least=1))
    if service.most == 1 or lacks_github:  # the result stays, but a check must see a new question
        return [(repository, service), replace(gap, kind="service.assumptions", unconfigured=True)]
    return [(repository, replace(service, least=1, exact=None)), replace(gap, kind="service.exact")]


def ask_about_packages(audit: Audit) -> Iterator[tuple[str, Gap]]:
    """Yield each repository that installs a package which one person may be able to upload, with its question."""
    jobs = audit.facts["job"]
    uploaders = [
        (name, identity, job) for identity, job in with_entries(jobs, "uploads") for name in list_package_names(job)
    ]
    if not uploaders:
        return
    releasing = {identity: job for identity, job in jobs.items() if _reaches_production(job)}
    earlier = {name: jobs[name] for job in releasing.values() for name in job.after if name in jobs}
    for identity, job in (releasing | earlier).items():
        repository = repository_of(identity)
        for name, source, uploader in uploaders:
            installed = job.packages or []
            may_install = name in installed or (installed and ANY_PACKAGE in (name, *installed))
            if may_install and not _needs_enough_people(source, uploader, repository, audit):
                action, unread = f"installs the package `{name}`", ""
                if name == ANY_PACKAGE or name not in installed:
                    action = "may install a first-party package"
                    unread = " A file with the names of the packages could not be read."
                reason = (
                    f"Job `{local_name(identity)}` {action} for production. One person may be able to upload it with the "
                    f"credentials of `{source}`.{unread}"
                )
                topic = ask("package", name, of=repository, known=repository_of(source), hidden=True)
                yield repository, doubt(reason, _PACKAGE_HINT, job.at, topic=topic)[0]


def _reaches_production(job: Job) -> bool:
    return bool(job.basis) or any(each.is_release for each in job.production_images or ())


def _needs_enough_people(identity: str, uploader: Job, user: str, audit: Audit) -> bool:
    """Return whether the count of the repository `user` includes an upload, or another count proves enough people."""
    service = audit.facts["service"].get(owner := repository_of(identity))
    if service is None or not uploader.basis:
        return False
    return owner == user or bool(service.least >= audit.required_people)
