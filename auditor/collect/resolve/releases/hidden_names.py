"""Find the images in production that a job may push under a name that the files do not show."""

from msgspec import UNSET

from auditor.analysis.scope.services import get_entry, is_non_production
from auditor.collect.resolve.releases.running import RunningImages, list_pushed, normalize_name, select_possible
from auditor.evidence.compressed import with_entries
from auditor.model.evidence import Evidence
from auditor.model.ids import repository_of


def list_possible_images(evidence: Evidence) -> dict[str, list[str]]:
    """Return the first-party images that no job is known to push, for each repository that may push them and has no
    `images` in its entry."""
    scope = evidence.scope
    running = RunningImages({"workload": evidence.workload, "chart": evidence.chart}, scope)
    jobs = dict(with_entries(evidence.job, "builds", "publishes")) if running.versions else {}
    unbuilt, found = running.list_unbuilt(jobs.values()), dict[str, set[str]]()
    for identity, job in jobs.items():
        repository = repository_of(identity)
        if get_entry(scope, repository).images is UNSET and not is_non_production(scope, repository):
            connected = {each.image for each in job.production_images or ()}
            hidden = (image for image in list_pushed(job) if not normalize_name(image) and image not in connected)
            found.setdefault(repository, set()).update(name for it in hidden for name in select_possible(it, unbuilt))
    return {repository: sorted(names) for repository, names in sorted(found.items()) if names}
