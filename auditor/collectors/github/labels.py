"""Read when the labels of a pull request were added and removed, for the collectors of CI servers."""

from collections.abc import Iterator
from datetime import UTC, datetime
from fnmatch import fnmatchcase

from auditor.collectors.github import Config
from auditor.collectors.github.api import Api
from auditor.collectors.github.credentials.auth import Credentials, read_credentials
from auditor.collectors.github.repositories import EXCLUDE, owner_of
from auditor.errors import UsageError
from auditor.evidence.context import CollectContext, LabelEvent
from auditor.readers.http.errors import RequestError

MAX_PAGES = 10
NEEDS = "Pull requests: read"
# `totalCount` ignores `itemTypes`, so only `pageInfo` shows whether the list is complete
QUERY = (
    "query($owner: String!, $repository: String!, $number: Int!, $after: String) { "
    "repository(owner: $owner, name: $repository) { pullRequest(number: $number) { "
    "timelineItems(first: 100, after: $after, itemTypes: [LABELED_EVENT, UNLABELED_EVENT]) { "
    "pageInfo { hasNextPage endCursor } nodes { __typename "
    "... on LabeledEvent { createdAt label { name } } ... on UnlabeledEvent { createdAt label { name } } } } } } }"
)


class GithubLabels:
    """A `LabelReader` for the configured repositories."""

    def __init__(self, config: Config) -> None:
        self._config = config
        self._apis: dict[str, Api] = {}

    def __call__(self, repository: str, number: int, context: CollectContext) -> list[LabelEvent] | None:
        """Return all label events of a pull request, oldest first. None if its repository is not configured. Raises
        RequestError."""
        entries = (entry for entry in self._config.repositories if not entry.startswith(EXCLUDE))
        owner = next((owner_of(entry) for entry in entries if fnmatchcase(repository.lower(), entry.lower())), None)
        if owner is None:
            return None
        try:
            return list(_read_events(self._api(owner, context), repository, number))
        except UsageError:  # the collector `github` reports the details
            raise RequestError("The credentials for GitHub are invalid.") from None
        except KeyError, TypeError, ValueError:
            raise RequestError("GitHub returned incomplete events.") from None

    def _api(self, owner: str, context: CollectContext) -> Api:
        if owner not in self._apis:
            is_online = not (context.answers.replay or context.answers.offline)
            credentials = read_credentials(owner) if is_online else Credentials()
            self._apis[owner] = Api(self._config.api_url, credentials, context)
        self._apis[owner].context = context  # it records the responses as sources
        return self._apis[owner]


def _read_events(api: Api, repository: str, number: int) -> Iterator[LabelEvent]:
    """Yield the events on all pages. Raises RequestError, and KeyError, TypeError or ValueError for missing values."""
    owner, _, name = repository.partition("/")
    page, after = f"https://{api.host}/{repository}/pull/{number}", None
    for _ in range(MAX_PAGES):
        response = api.query(
            "labels", QUERY, needs=NEEDS, page=page, owner=owner, repository=name, number=number, after=after
        )
        events = response.value["data"]["repository"]["pullRequest"]["timelineItems"]
        for event in events["nodes"]:
            label, when = str(event["label"]["name"]).strip().lower(), datetime.fromisoformat(event["createdAt"])
            yield LabelEvent(label, event["__typename"] == "LabeledEvent", when.astimezone(UTC))
        if events["pageInfo"]["hasNextPage"] is False:
            return
        after = events["pageInfo"]["endCursor"]
    raise RequestError(f"The pull request has more than {MAX_PAGES * 100:,} label events, which exceeds the limit.")
