"""Read paginated lists of GitHub's GraphQL API (GitHub Docs, GraphQL, "Using pagination")."""

import json
from collections.abc import Iterator
from typing import Any

from auditor.collectors.github.repository import GithubRepository
from auditor.readers.http.errors import RequestError
from auditor.readers.text.json_locations import ResponseDocument

PAGE_INFO = "pageInfo { hasNextPage endCursor }"
MAX_PAGES = 2000
"""Enough for 100,000 pull requests or 200,000 commits."""
PAGE_SIZE = 100
"""The maximum number of entries per page."""


def query_repository(repository: GithubRepository, name: str, text: str, **options: Any) -> dict[str, Any]:
    """Return the values of these fields of the repository. Raises RequestError."""
    query = (
        f"query($owner: String!, $repository: String!) {{ repository(owner: $owner, name: $repository) {{ {text} }} }}"
    )
    fields: dict[str, Any] = repository.query(name, query, **options).value["data"]["repository"]
    return fields


def commit_fields(commits: list[str], fields: str) -> str:
    """Return the query for the same fields of several commits, which have the aliases `c0`, `c1` and so on."""
    return " ".join(
        f"c{number}: object(oid: {json.dumps(commit)}) {{ ... on Commit {{ {fields} }} }}"
        for number, commit in enumerate(commits)
    )


def read_pages(
    repository: GithubRepository,
    name: str,
    text: str,
    *path: str,
    needs: str,
    page: str = "",
    after: str | None = None,
    first: int = PAGE_SIZE,
    merged: bool = True,
) -> Iterator[tuple[ResponseDocument, dict[str, Any]]]:
    """Yield each page of the list at `path` below the repository, with the response that contains it.

    - `name`: identifies the query, independently of values in `text`.
    - `text`: the query for the list, with `first: $first, after: $after`.
    - `page`: the web page with the same data.
    - `after`: the cursor to start from.
    - `merged`: whether the list only changes with a push, so that a stored response can be reused until then.

    Raises RequestError.
    """
    query = (
        f"query($owner: String!, $repository: String!, $after: String, $first: Int = {first}) {{ "
        f"repository(owner: $owner, name: $repository) {{ {text} }} }}"
    )
    for _ in range(MAX_PAGES):
        response = repository.query(name, query, needs=needs, page=page, merged=merged, first=first, after=after)
        connection = response.value["data"]["repository"]
        for key in path:
            connection = connection[key]
        yield response, connection
        if not connection["pageInfo"]["hasNextPage"]:
            return
        after = connection["pageInfo"]["endCursor"]
    raise RequestError(f"The response to the query `{name}` has more than {MAX_PAGES} pages.")


def read_remaining_pages(
    repository: GithubRepository, first_page: dict[str, Any], name: str, text: str, *path: str, needs: str
) -> Iterator[dict[str, Any]]:
    """Yield the first page, which was already read, and all others. Raises RequestError."""
    yield first_page
    if first_page["pageInfo"]["hasNextPage"]:
        for _, page in read_pages(
            repository, name, text, *path, needs=needs, after=first_page["pageInfo"]["endCursor"]
        ):
            yield page
