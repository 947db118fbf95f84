"""List the repositories of an owner with every credential, because each of them may be able to read other ones."""

import contextlib
from typing import Any

import msgspec

from auditor.collectors.github import Without
from auditor.collectors.github.api import Api
from auditor.collectors.github.credentials.auth import NUMBERS, Credentials
from auditor.collectors.github.credentials.pool import Pool
from auditor.collectors.github.repositories import ConfiguredRepository, list_repositories, read_available
from auditor.evidence.context import CollectContext
from auditor.model.evidence import Assumed
from auditor.readers.http.errors import RequestError

type _Repositories = dict[str, dict[str, Any]]


def list_with_all(
    pool: Pool, patterns: list[str], without: Without
) -> list[ConfiguredRepository | Assumed | tuple[str, RequestError]]:
    """Return what `list_repositories` yields for all credentials together. Raises UsageError if GitHub rejects them."""
    assumed: list[Assumed] = []

    def read() -> _Repositories:
        return _read_live(pool, assumed) if pool.uses_network else _read_recorded(pool)

    return [*list_repositories(pool.apis[0], patterns, without, read), *assumed]


def _open(pool: Pool, credentials: Credentials, context: CollectContext) -> Api:
    """Return an API whose responses are stored separately for each number. Only the first list is a source."""
    if credentials.number == 1:
        return pool.open_api(pool.apis[0].url, credentials, context)
    return pool.open_api(pool.apis[0].url, credentials, context.separate(), key_prefix=list_prefix(credentials))


def list_prefix(credentials: Credentials) -> str:
    """Return the prefix under which the list of credentials with a number is stored."""
    return f"credential-{credentials.number}:"


def _read_recorded(pool: Pool) -> _Repositories:
    """Return the repositories in all recorded lists. Raises RequestError if there is no list."""
    lists, errors = [], []
    for number in NUMBERS:
        try:
            lists.append(read_available(_open(pool, Credentials(number=number), pool.context), pool.owner))
        except RequestError as error:
            errors.append(error)
    if not lists:
        raise errors[0]
    pool.apis[0].listed = combine_lists(lists)
    return pool.apis[0].listed


def _read_live(pool: Pool, assumed: list[Assumed]) -> _Repositories:
    """Return the repositories that any credential can read. Raises RequestError if none returns a list."""
    for _ in range(pool.max_attempts):
        lists: list[_Repositories] = []
        errors, resets, failed = [], [], []
        for member in pool.apis:
            api, count = _open(pool, member.credentials, pool.context), len(lists)
            try:
                with pool.tolerating_rejection(member):
                    member.listed = read_available(api, pool.owner)
                    lists.append(member.listed)
            except RequestError as error:
                errors.append(error)
                resets += [api.client.limited_until] if api.client.limited_until else []
                if error.source:  # GitHub has responded that this credential has no access
                    continue
            if len(lists) == count and member not in pool.unusable:
                failed.append(member.credentials)
        if lists:
            return combine_lists([*lists, *(_read_earlier(pool, credentials, assumed) for credentials in failed)])
        if not resets or not pool.run.wait_until(min(resets)):
            break
    pool.run.has_unlisted |= bool(resets)
    raise next((error for error in errors if error.is_stopped), errors[0])


def _read_earlier(pool: Pool, credentials: Credentials, assumed: list[Assumed]) -> _Repositories:
    """Return the last list of a credential that fails now. The repositories that only this credential can read then
    have unknown results instead of disappearing."""
    answers = msgspec.structs.replace(pool.context.answers, replay=True)
    context = msgspec.structs.replace(pool.context.separate(), answers=answers)
    repositories: _Repositories = {}
    with contextlib.suppress(RequestError):
        repositories = read_available(_open(pool, Credentials(number=credentials.number), context), pool.owner)
    assumed.append(
        Assumed(
            code="github.unlisted-repositories",
            subject=f"{pool.owner}/{credentials.number}",
            values=(str(bool(repositories)),),
            what=f"repositories of {pool.owner} that only {credentials.label} can read",
            value="those of an earlier run" if repositories else "none",
            line="these credentials could not list repositories; to check them, run `auditor doctor`",
            line_type="edit",
        )
    )
    return repositories


def combine_lists(lists: list[_Repositories]) -> _Repositories:
    """Return the repositories of all lists, each with its settings from the first list that contains it."""
    return {name: settings for repositories in reversed(lists) for name, settings in repositories.items()}
