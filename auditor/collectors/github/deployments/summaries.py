"""Read the workflows and approvals of many runs with one query (GitHub Docs, GraphQL, "WorkflowRun")."""

import hashlib
import json
from collections.abc import Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass

from auditor.collectors.github import moment
from auditor.collectors.github.repository import GithubRepository
from auditor.collectors.github.shortcuts import list_nodes
from auditor.model.place import At
from auditor.readers.http.errors import RequestError
from auditor.readers.text.json_locations import ResponseDocument

_PER_QUERY = 25
_FRAGMENT = (
    "fragment run on WorkflowRun { updatedAt workflow { databaseId } deploymentReviews(first: 4) { totalCount "
    "nodes { state user { login } environments(first: 10) { totalCount nodes { name } } } } }"
)


@dataclass(frozen=True)
class Summary:
    """What GraphQL returns about a workflow run."""

    workflow: int
    updated: str
    approvals: list[tuple[str, str, At]] | None
    """The account, environment and location of each approval. None if the run may have other reviews."""


def read(repository: GithubRepository, times: Mapping[int, str]) -> Iterator[tuple[int, Summary]]:
    """Yield the runs that GitHub returns. `times`: for each ID, the time of its deployment. A stored response is reused
    while they are the same, so compare `updated` with the run."""
    numbers = sorted(times)
    for start in range(0, len(numbers), _PER_QUERY):
        urls = {number: repository.page(f"/actions/runs/{number}") for number in numbers[start : start + _PER_QUERY]}
        fields = " ".join(f"r{number}: resource(url: {json.dumps(url)}) {{ ...run }}" for number, url in urls.items())
        digest = hashlib.sha256(f"{repository.name} {[(one, times[one]) for one in urls]}".encode()).hexdigest()
        name, text = f"runs:{digest[:16]}", f"{{ {fields} }} {_FRAGMENT}"
        try:
            response = repository.api.query(name, text, page=repository.page("/actions"), follows=digest)
        except RequestError:
            return
        for number in urls:
            with suppress(LookupError, TypeError, ValueError):
                run = response.value["data"][f"r{number}"]
                approvals = _list_approvals(response, f"r{number}")
                yield number, Summary(int(run["workflow"]["databaseId"]), moment(run["updatedAt"]), approvals)


def _list_approvals(response: ResponseDocument, alias: str) -> list[tuple[str, str, At]] | None:
    reviews, approvals = list_nodes(response.value["data"][alias]["deploymentReviews"]), []
    for index, review in enumerate(reviews or ()):
        environments = list_nodes(review["environments"])
        if review["state"] != "APPROVED" or not environments:
            return None
        at = response.at("data", alias, "deploymentReviews", "nodes", index, "user", "login")
        approvals += [(str(review["user"]["login"]), str(environment["name"]), at) for environment in environments]
    return None if reviews is None else approvals
