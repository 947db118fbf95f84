"""Save REST requests for owners with many repositories, with the list of repositories and further fields of the query
`overview`.

A shortcut is taken only for a complete and ordinary response. In every other case, such as a missing permission or an
earlier recording, the REST request is sent. Other owners keep these requests, because they are more direct evidence.
"""

from typing import Any

import msgspec

from auditor.collectors.github import attempts
from auditor.collectors.github.api import Api, query_key
from auditor.readers.http.response_store import StoredResponse
from auditor.readers.text.json_locations import ResponseDocument

MIN_REPOSITORIES = 20
FIELDS = (
    "head: defaultBranchRef { name target { oid } } deployments(first: 1) { totalCount } "
    "allRulesets: rulesets(first: 100, includeParents: true) { totalCount nodes { databaseId target enforcement } }"
)
KEYS = "deployKeys(first: 100) { totalCount nodes { readOnly } }"
_SETTINGS = frozenset(
    {"default_branch", "visibility", "created_at", "pushed_at", "allow_forking", "has_issues", "has_discussions"}
)
"""Fields that results depend on, and that are optional in the list of repositories."""


def read_settings(api: Api, name: str) -> ResponseDocument:
    """Return the settings of a repository. Its entry in the list is stored like a response of its own, so that it does
    not change with other repositories. Raises RequestError."""
    answers, client, entry = api.context.answers, api.client, api.listed.get(name, {})
    path = f"/repos/{name}"
    is_listed = api.takes_shortcuts and entry.keys() >= _SETTINGS
    stored = answers.find(f"GET {path}#listed", client.audience)
    if answers.replay:
        return api.get(f"{path}#listed" if stored and (is_listed or not answers.find(f"GET {path}")) else path)
    if not is_listed or client.limited_until or client.is_rejected:
        return api.get(path)
    answer = StoredResponse(f"GET {path}#listed", 200, msgspec.json.encode(entry))
    client.store(f"{path}#listed", answer)
    if attempt := attempts.current():
        attempt.record_response(answer, stored)
    return api.context.answered(answer, entry, uri=client.address(answer))


def find_stored_settings(api: Api, name: str) -> Any:
    """Return the settings that `read_settings` has stored in this run; empty after an error."""
    found = (api.context.answers.find_with_audience(f"GET /repos/{name}{suffix}") for suffix in ("", "#listed"))
    latest = max((stored[0] for stored in found if stored), key=lambda answer: answer.given, default=None)
    return api.client.decode(latest) if latest is not None and latest.status == 200 else {}


def overview_key(name: str) -> str:
    """Return the key under which the overview of a repository is stored."""
    owner, _, repository = name.partition("/")
    return f"POST {query_key('overview', owner=owner, repository=repository)}"


def list_nodes(connection: Any) -> list[dict[str, Any]] | None:
    """Return all entries of a GraphQL connection, or None if some may be missing."""
    match connection:
        case {"totalCount": count, "nodes": list(nodes)} if count == len(nodes):
            return nodes if all(isinstance(node, dict) and None not in node.values() for node in nodes) else None
    return None


def find_read_only_keys(api: Api, name: str, page: str) -> ResponseDocument | None:
    """Return the overview that this run has stored, if it shows no deploy key with write access."""
    stored = api.context.answers.find(overview_key(name), api.client.audience)
    if stored is None or stored.status != 200 or b'"deployKeys"' not in stored.body:
        return None
    match value := api.client.decode(stored):
        case {"data": {"repository": {"deployKeys": connection}}} if not value.get("errors"):
            keys = list_nodes(connection)
            if keys is not None and all(key.get("readOnly") is True for key in keys):
                return api.context.answered(stored, value, uri=api.client.address(stored), page=page)
    return None
