"""Find the production secrets that a leaver could read, and that were not changed since."""

from collections.abc import Iterable, Iterator, Mapping
from datetime import UTC
from functools import cache
from typing import Any, Literal, NamedTuple, get_args

from msgspec.structs import replace

from auditor.analysis.scope.declared import matches_any
from auditor.collect.access.snapshots import Held, Snapshot, list_unlisted_systems
from auditor.model.configuration import Scope
from auditor.model.facts.reviews import Leaver, SecretAccess
from auditor.model.facts.settings import StoredNames, StoreLevel, names_id
from auditor.model.gap import Gap
from auditor.model.ids import join_id, prefixes, repository_of
from auditor.model.place import At
from auditor.model.record import Remark, group_by
from auditor.readers.text.times import format_time, parse_time
from auditor.words import plural

MOST_SECRETS = 20
"""Maximum number of secrets that are named for one person."""
_Level = Literal["repository", "environment"]
_STORES: tuple[StoreLevel, ...] = ("environment", "repository", "organization")
_PUSHING = frozenset({"write", "bypass rules", "change the rules"})
_GITHUB_HINT = "Give the token the permissions `Secrets: read` and `Environments: read`."
GOCDNEXT_HINT = "Set `sources.gocdnext.url`. If another store has the value, rotate it there and remove the leaver."


class _Secret(NamedTuple):
    name: str
    owner: str
    """Where it is stored, such as "the organization"."""
    level: _Level
    written: str
    """Time of the last change. Empty if it is unknown."""
    at: At | None = None
    hint: str = _GITHUB_HINT


def follow_secret_access(
    earlier: list[SecretAccess], held: Held, run: Snapshot, renamed: Mapping[str, str]
) -> list[SecretAccess]:
    """Return which secrets a person could read, after the next run. Each writer can read those of a repository with a
    workflow on a new branch. Those of an environment need an administrator, or a person who can deploy alone."""
    access = {(renamed.get(one.service, one.service), one.level): one for one in earlier}
    for (service, level), one in access.items():
        gone_at = one.gone_at or ("" if run.explain_unread(service, ("github", "key")) else run.as_of)
        access[service, level] = replace(one, service=service, gone_at=gone_at)
    for account, pairs in held.items():
        for service, grant in pairs if not account.startswith("cluster:") else ():
            is_privileged = grant.permission == "change the rules" or run.is_member(
                account, run.record.services[service].alone
            )
            levels: list[_Level] = ["environment"] if is_privileged else []
            levels += ["repository"] if grant.permission in _PUSHING and not account.startswith("gocdnext:") else []
            for level in levels if grant.state == "granted" else ():
                access[service, level] = SecretAccess(service=service, level=level, last_seen=run.as_of)
    return [access[key] for key in sorted(access)]


class ProductionSecrets:
    """The secrets with which jobs change production, and those that `scope` declares."""

    def __init__(self, facts: Mapping[str, Mapping[str, Any]], scope: Scope, gaps: Iterable[Gap]) -> None:
        self._facts, self._scope = facts, scope
        unread = (gap.path for gap in gaps if gap.kind == "stored_names" and "#variables" not in gap.path)
        self._unread = {repository_of(path).lower() for path in unread}
        self._jobs = group_by(facts["job"], repository_of)
        self._lists = group_by(facts["stored_names"], lambda identity: repository_of(identity).lower())
        self._is_read = cache(self._check_sources)
        self._list = cache(lambda service: list(dict.fromkeys(self._find_secrets(service))))

    def check(self, leaver: Leaver) -> tuple[Leaver, tuple[str, str]]:
        """Return a leaver with the secrets to rotate, and the reason and a hint if there can be more. Access to secrets
        that were all changed since is left out, so that the next run need not follow it."""
        remarks, kept, doubt = dict[tuple[str, str], Remark](), list[SecretAccess](), ("", "")
        for access in leaver.secret_access:
            # The access ended between two runs. A change between them counts from the person's last day.
            earliest = min(leaver.left_on, access.gone_at[:10] or leaver.left_on)
            secrets = [one for one in self._list(access.service) if one.level == access.level]
            secrets = [one for one in secrets if one.written <= access.last_seen or one.written < earliest]
            is_read = self._is_read(access.service)
            if not is_read:
                doubt = f"The secrets of `{access.service}` were not read.", _GITHUB_HINT
            kept += [access] if secrets or not (is_read and access.gone_at) else []
            for name, owner, _, written, at, hint in secrets:
                if written and at is not None:
                    message = f"the secret `{name}` of {owner} was last changed on {written[:10]}"
                    remarks.setdefault((owner, name), Remark(message=message, at=at))
                else:
                    doubt = f"It is unknown whether the secret `{name}` of {owner} was rotated.", hint
        found = [remarks[key] for key in sorted(remarks)]
        if len(found) > MOST_SECRETS:
            message = f"{plural(len(found) - MOST_SECRETS + 1, 'more secret')} were not changed since"
            found[MOST_SECRETS - 1 :] = [Remark(message=message, at=leaver.at)]
        return replace(leaver, secret_access=kept, secrets=found), doubt

    def _check_sources(self, service: str) -> bool:
        """Return whether the jobs of a service and its lists of secrets were read."""
        access = self._facts["service_access"].get(service)
        is_listed = access is not None and "github" not in list_unlisted_systems(access)
        return is_listed and self._unread.isdisjoint(prefixes(service.lower()))

    def _find_secrets(self, service: str) -> Iterator[_Secret]:
        repository = next((name for name in prefixes(service.lower()) if name in self._lists), "")
        lists: dict[str, StoredNames] = {
            key.lower(): self._facts["stored_names"][key] for key in self._lists.get(repository, ())
        }
        for identity in self._jobs.get(service, ()):
            job = self._facts["job"][identity]
            used = [
                one.name for one in job.production_credentials or () if one.kind == "secret" and one.used_by == identity
            ]
            for name in used:
                if job.product == "GitHub Actions":
                    yield from _find_on_github(name.upper(), job.environment, service, repository, lists)
                else:
                    secret = self._facts["server_secret"].get(join_id(service, f"secrets/{name}"))
                    written, at = (_normalize(secret.written), secret.at) if secret else ("", None)
                    yield _Secret(name, f"`{service}` in {job.product}", "environment", written, at, GOCDNEXT_HINT)
        declared = [name.upper() for name in (*self._scope.production.secrets, *(self._scope.credentials or ()))]
        for identity, stored in lists.items():
            for entry in stored.names if stored.type == "secrets" else ():
                if matches_any(declared, entry.name):
                    yield from _list_stored(entry.name, stored, service, identity.partition("/environment/")[2])


def _find_on_github(
    name: str, environment: str, service: str, repository: str, lists: Mapping[str, StoredNames]
) -> Iterator[_Secret]:
    """Yield the secret that a job receives: that of its environment, else of the repository, else of the organization."""
    for level in _STORES if environment else _STORES[1:]:
        stored = lists.get(names_id(repository, "secrets", level, environment))
        if stored is None or not name.isidentifier():
            yield from (_Secret(name, f"`{service}`", each, "") for each in get_args(_Level))
            return
        if found := list(_list_stored(name, stored, service, environment.lower())):
            yield from found
            return


def _list_stored(name: str, stored: StoredNames, service: str, environment: str) -> Iterator[_Secret]:
    owners = {"environment": f"environment `{environment}` in `{service}`", "organization": "the organization"}
    owner = owners.get(stored.level, f"`{service}`")
    level: _Level = "environment" if stored.level == "environment" else "repository"
    for entry in stored.names:
        if entry.name == name:
            yield _Secret(name, owner, level, _normalize(entry.updated or ""), entry.at)


def _normalize(time: str | None) -> str:
    """Return a time in UTC, or "" if it is invalid."""
    try:
        return format_time(parse_time(time or "").astimezone(UTC))
    except ValueError:
        return ""
