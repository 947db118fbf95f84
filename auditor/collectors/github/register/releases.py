"""Read the published releases with their commits."""

from collections.abc import Iterator

from auditor.collectors.github import moment
from auditor.collectors.github.changes.connection import PAGE_INFO, read_pages
from auditor.collectors.github.register.requests import explain
from auditor.collectors.github.repository import GithubRepository
from auditor.collectors.github.texts import clean_title, find_digest
from auditor.model.readings import Coverage, Reading, ReleaseRecord
from auditor.readers.http.errors import RequestError

SOURCE = "GitHub's releases"
_RELEASES = (
    f"releases(first: $first, after: $after, orderBy: {{field: CREATED_AT, direction: DESC}}) {{ {PAGE_INFO} nodes {{ "
    "tagName tagCommit { oid } publishedAt isPrerelease description url } }"
)
"""`tagCommit` is the commit also for an annotated tag."""


def read(repository: GithubRepository, start: str) -> Reading:
    """Return the releases that were published since `start`, oldest first, without drafts and pre-releases."""
    unread = None
    try:
        releases = sorted(_list_releases(repository, start), key=lambda release: release.published)
    except RequestError as error:
        releases, start, unread = [], "", explain(repository, "The releases", error)
    return Reading(
        repository=repository.name,
        read_at=repository.api.context.as_of,
        releases=releases,
        coverage=[Coverage(topic="releases", source=SOURCE, start=start, unread=unread)],
    )


def _list_releases(repository: GithubRepository, start: str) -> Iterator[ReleaseRecord]:
    for _, page in read_pages(repository, "releases", _RELEASES, "releases", needs="Contents: read", merged=False):
        published = [(moment(value["publishedAt"]), value) for value in page["nodes"] if value["publishedAt"]]
        for time, value in published:
            if start <= time <= repository.api.context.as_of and value["tagCommit"] and not value["isPrerelease"]:
                yield ReleaseRecord(
                    tag=clean_title(value["tagName"]),
                    commit=value["tagCommit"]["oid"],
                    published=time,
                    digest=find_digest(value["description"] or ""),
                    page=value["url"],
                )
        if published and published[-1][0] < start:
            return
