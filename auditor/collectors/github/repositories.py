"""Determine which repositories are read: those that are configured by name, and those that match a glob. Globs do not
include archived repositories, forks and excluded ones; these are listed with the reason."""

import json
import re
from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass
from fnmatch import fnmatchcase
from itertools import groupby
from typing import Any

from auditor.collectors.github import Without
from auditor.collectors.github.api import Api
from auditor.model.evidence import Assumed
from auditor.readers.http.errors import RequestError

_ENTRY = re.compile(r"!?[A-Za-z0-9][A-Za-z0-9_-]*/(?!\.{1,2}$)[A-Za-z0-9._*?\[\]!-]+")
_GLOB = frozenset("*?[")
_EXCLUDED_SETTINGS = {"archived": "archived repositories", "fork": "forks"}
"""Settings of repositories that globs do not include."""
EXCLUDE = "!"
"""The prefix of an entry that excludes repositories from globs."""


@dataclass(frozen=True, order=True)
class ConfiguredRepository:
    """A repository that the configuration includes."""

    name: str
    """OWNER/NAME."""
    exactly: bool = True
    """Whether the configuration names it without a glob."""


def find_error(entry: str) -> str:
    """Return why an entry of `repositories` is invalid, or ""."""
    if _ENTRY.fullmatch(entry):
        return ""
    return f"`{entry}` must be OWNER/NAME or a pattern such as my-org/*, or `!` and one of these"


def owner_of(name: str) -> str:
    return name.removeprefix(EXCLUDE).partition("/")[0]


def group_by_owner(patterns: Iterable[str]) -> list[tuple[str, list[str]]]:
    """Return the entries grouped by owner, without duplicates."""
    return [(owner, list(entries)) for owner, entries in groupby(sorted(set(patterns), key=_order), owner_of)]


def _order(entry: str) -> tuple[str, str]:
    return owner_of(entry), entry


def list_repositories(
    api: Api,
    patterns: list[str],
    without: Without | None = None,
    read: Callable[[], dict[str, dict[str, Any]]] | None = None,
) -> Iterator[ConfiguredRepository | Assumed | tuple[str, RequestError]]:
    """Yield the configured repositories of one owner by name, notes about excluded ones, and each pattern without
    repositories with the reason. `read` replaces `read_available`."""
    exclusions = [pattern for pattern in patterns if pattern.startswith(EXCLUDE)]
    exact = {pattern for pattern in patterns if not _GLOB & set(pattern) and not pattern.startswith(EXCLUDE)}
    globs = [pattern for pattern in patterns if pattern not in exact and not pattern.startswith(EXCLUDE)]
    by_name = {name: ConfiguredRepository(name) for name in exact}
    try:
        available = {} if not globs else read() if read else read_available(api, owner_of(globs[0]))
    except RequestError as error:
        yield from ((glob, error) for glob in globs)
        globs, available = [], {}
    excluded: dict[tuple[str, str], list[str]] = {}
    for glob in globs:
        matching = {name: settings for name, settings in available.items() if fnmatchcase(name.lower(), glob.lower())}
        if not matching:
            hint = "Check the name and the repository access of the token."
            yield glob, RequestError("GitHub returned no repository that matches.", hint)
        for name, settings in matching.items():
            reason = _find_exclusion_reason(name, settings, exclusions, without or Without())
            if reason and name not in exact:
                excluded.setdefault(reason, []).append(name)
            else:
                by_name.setdefault(name, ConfiguredRepository(name, exactly=False))
    for (description, key), names in sorted(excluded.items()):
        yield excluded_note(description, key, names)
    if globs and available:
        owner = owner_of(globs[0])
        yield Assumed(
            code="github.visible-repositories",
            subject=owner,
            values=(str(len(available)),),
            what=f"repositories of {owner}",
            value=f"only the {len(available):,} that the token can read",
            line=f"use a token that belongs to an owner of {owner} and has access to all repositories",
            line_type="edit",
        )
    yield from sorted(by_name.values())


def excluded_note(description: str, key: str, names: Iterable[str]) -> Assumed:
    """Return the note about repositories that are not audited. `key` identifies the reason."""
    all_names = sorted(set(names))
    return Assumed(
        code="github.excluded-repositories",
        subject=f"{owner_of(all_names[0])}/{key}",
        values=tuple(all_names),
        what=f"excluded {description}",
        value=json.dumps(all_names),
        line=f"sources: {{github: {{repositories: [{all_names[0]}]}}}}",
    )


def _find_exclusion_reason(
    name: str, settings: dict[str, Any], exclusions: list[str], without: Without
) -> tuple[str, str] | None:
    """Return why a glob does not include the repository, in words and as a key. None if it includes it."""
    for setting, description in _EXCLUDED_SETTINGS.items():
        if settings.get(setting) is True:
            return description, setting
    if exclusion := next(
        (entry for entry in exclusions if fnmatchcase(name.lower(), entry.removeprefix(EXCLUDE).lower())), ""
    ):
        return f"repositories that match {exclusion}", f"pattern/{exclusion.removeprefix(EXCLUDE)}"
    topics = {str(topic) for topic in settings.get("topics") or ()}
    if topic := next((entry for entry in without.topics if entry in topics), ""):
        return f"repositories with the topic {topic}", f"topic/{topic}"
    visibility = str(settings.get("visibility") or ("private" if settings.get("private") else "public"))
    return (f"{visibility} repositories", visibility) if visibility in without.visibility else None


def read_available(api: Api, owner: str) -> dict[str, dict[str, Any]]:
    """Return all readable repositories of an owner by name: those of an organization, of the current user, or the
    public ones of another user."""
    try:
        pages = list(api.pages(f"/orgs/{owner}/repos"))
    except RequestError as error:
        if error.status != 404:
            raise
        is_own = _is_current_user(api, owner)
        pages = list(api.pages("/user/repos", affiliation="owner") if is_own else api.pages(f"/users/{owner}/repos"))
    return {str(repository["full_name"]): repository for page in pages for repository in page.value}


def _is_current_user(api: Api, owner: str) -> bool:
    """Return whether the token belongs to this user. Tokens of Apps belong to no user."""
    try:
        return str(api.get("/user").value.get("login", "")).lower() == owner.lower()
    except RequestError as error:
        if error.status in {401, 403, 404}:
            return False
        raise
