"""Find the jobs that use an action or workflow whose files or release are unread because of an outage.

An action that the token may never read is evaluated by its name. One that the next run can read is different, because its
steps can be a path to production, and its release can be immutable.
"""

from collections.abc import Iterator, Mapping

from auditor.model.facts.pipelines import Job
from auditor.model.gap import Gap
from auditor.readers.http.response_store import ResponseStore
from auditor.words import list_cited


def list_unanswered_actions(jobs: Mapping[str, Job], responses: ResponseStore) -> Iterator[Gap]:
    """Yield a gap for each such job. It has the reason of the failed request, so it becomes transient."""
    failures = dict(_list_failures(responses))
    for identity, job in jobs.items() if failures else ():
        names = [image.name for image in job.images if image.role in {"action", "workflow"}]
        names += [each.repository for each in job.inputs or () if each.repository]
        for reason, hint in sorted({failures[name] for name in map(_name_repository, names) if name in failures}):
            yield Gap("job.images", identity, reason, "request.failed", hint=hint, values=list_cited(reason))


def _list_failures(responses: ResponseStore) -> Iterator[tuple[str, tuple[str, str]]]:
    """Yield each repository whose file or release had a transient error, with the reason and the hint."""
    outages = responses.outages
    for path, response in responses.requested_files.items() if outages.reasons else ():
        failures = [response] if isinstance(response, tuple) else []
        failures += [(each.reason, each.hint) for url, each in outages.unanswered.items() if url.endswith(path)]
        name = _name_repository(path.removeprefix("/repos/"))
        yield from ((name, failure) for failure in failures if failure[0] in outages.reasons)


def _name_repository(path: str) -> str:
    return "/".join(path.lower().split("/")[:2])
