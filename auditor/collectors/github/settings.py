"""Read the settings of a repository (GitHub Docs, REST, "Get a repository"). REST returns merge methods only to
accounts with write access, but GraphQL to all readers."""

import re
from collections.abc import Iterator
from typing import Any

from msgspec import UNSET

from auditor.collectors.github import plans
from auditor.collectors.github.repository import GithubRepository, Item, build_gaps
from auditor.model.facts.hosting import HostedRepository, MergeMethod
from auditor.readers.http.errors import RequestError
from auditor.readers.text.json_locations import ResponseDocument
from auditor.readers.text.ref_patterns import matches

_METHODS = {"merge": "mergeCommitAllowed", "squash": "squashMergeAllowed", "rebase": "rebaseMergeAllowed"}
_TITLE = "squashMergeCommitTitle"
_OF_OVERVIEW = ("code_owners_enforced", "merge_methods", "release_tags")
_VERSION, _DIGITS = re.compile("[0-9][.][0-9]"), re.compile("[0-9]+")
DEFAULT_TAG = "v1.0.0"
"""The assumed release tag of a repository without tags."""
MAX_TAG_FORMS = 20
"""Maximum number of formats of release tags that are evaluated."""


def read(repository: GithubRepository) -> Iterator[Item]:
    """Yield the repository."""
    overview_fields: dict[str, Any] = dict.fromkeys(_OF_OVERVIEW)
    try:
        is_enforced = _repository_data(repository.overview)["planFeatures"]["codeowners"] is True
        overview_fields = {
            "code_owners_enforced": is_enforced,
            "merge_methods": list(_merge_methods(repository.overview)),
            "release_tags": release_tags(repository),
        }
    except RequestError as error:
        yield from build_gaps(tuple(f"hosted_repository.{name}" for name in _OF_OVERVIEW), repository.name, error)
    yield (
        repository.name,
        HostedRepository(
            at=repository.settings.at(),
            origin="live",
            default_branch=repository.default_branch,
            named=repository.named,
            plan=plans.find_plan(repository) or UNSET,
            server=plans.find_server(repository.api.url) or UNSET,
            personal=repository.is_personal or UNSET,
            **_read_access(repository.settings.value),
            **overview_fields,
        ),
    )


def find_visibility(settings: dict[str, Any]) -> str:
    """Return the visibility of a repository, "" if the response lacks it."""
    if settings.get("visibility") in {"public", "private", "internal"}:
        return str(settings["visibility"])
    return "" if not isinstance(settings.get("private"), bool) else "private" if settings["private"] else "public"


def _read_access(settings: dict[str, Any]) -> dict[str, Any]:
    """Return the fields for what people without write access can do."""
    visibility = find_visibility(settings)
    closed = {
        "forks": visibility != "public" and settings.get("allow_forking") is False,
        "pull requests": settings.get("pull_request_creation_policy") == "collaborators_only",
        "issues": settings.get("has_issues") is False,
        "discussions": settings.get("has_discussions") is False,
    }
    return {"visibility": visibility, "closed_to": [name for name, is_closed in closed.items() if is_closed]}


def _merge_methods(overview: ResponseDocument) -> Iterator[MergeMethod]:
    data = _repository_data(overview)
    for method, setting in _METHODS.items():
        if data[setting] is True:
            title = str(data[_TITLE]) if method == "squash" else ""
            yield MergeMethod(
                name=method, title=title, at=overview.at("data", "repository", _TITLE if title else setting)
            )


def _repository_data(overview: ResponseDocument) -> dict[str, Any]:
    data: dict[str, Any] = overview.value["data"]["repository"]
    return data


def release_tags(repository: GithubRepository) -> list[str]:
    """Return the newest tag of each format with a version: `v1.4.0`, `charts/v0.9.1`. Without any, also accept tags
    with a number, such as `release-42`. Each pattern that another system deploys adds its newest tag, or an example."""
    names = [str(node["name"]) for node in (_repository_data(repository.overview).get("refs") or {}).get("nodes") or []]
    declared = [
        next((name for name in (*names, re.sub(r"\*+", "1.0.0", pattern)) if matches(pattern, name)), "")
        for pattern in (repository.service.tag_patterns if repository.service else ())
    ]
    forms: dict[str, str] = {}
    for name in [name for name in names if _VERSION.search(name)] or [name for name in names if _DIGITS.search(name)]:
        forms.setdefault(_DIGITS.sub("0", name), name)
    return list(dict.fromkeys([*filter(None, declared), *forms.values()]))[:MAX_TAG_FORMS] or [DEFAULT_TAG]


def tag_commits(overview: ResponseDocument) -> dict[str, list[str]]:
    """Return for each of the newest tags its commit, the parent of this commit, and the ID of an annotated tag."""
    commits_by_tag: dict[str, list[str]] = {}
    for node in (_repository_data(overview).get("newest") or {}).get("nodes") or []:
        target = node.get("target") or {}
        commit = target.get("target") or target
        parents = (commit.get("parents") or {}).get("nodes") or []
        ids = [commit.get("oid"), *(parent_or_id["oid"] for parent_or_id in parents), target.get("oid")]
        if tag_ids := list(dict.fromkeys(str(parent_or_id) for parent_or_id in ids if parent_or_id)):
            commits_by_tag[str(node["name"])] = tag_ids
    return commits_by_tag
