"""Collector `github`: read the settings of repositories on GitHub, the rules of their production branches and
environments with all bypasses, merged changes and deployments."""

import json
import re
from collections.abc import Collection, Iterator, Mapping
from contextlib import AbstractContextManager, suppress
from datetime import UTC, datetime, timedelta
from functools import partial
from typing import TYPE_CHECKING, Any, Literal

import msgspec

from auditor.collectors import Access, CredentialUse, Notice, Template, Yielded
from auditor.errors import UsageError
from auditor.evidence.collected import HostedRepository, Output, SettingsReader
from auditor.evidence.context import AttestationReader, CollectContext, FileServer, LabelReader, PatchReader
from auditor.model.evidence import Assumed, Period
from auditor.model.facts.account_lists import LIST_KINDS
from auditor.model.record import Record
from auditor.readers.http import address
from auditor.readers.http.response_store import ResponseStore
from auditor.readers.text.decode import Mismatch
from auditor.readers.text.times import format_time
from auditor.readers.text.yaml import Node

if TYPE_CHECKING:
    from auditor.collectors.github.diagnostics.summary import RequestSummary
    from auditor.collectors.github.writing import GithubWriter
    from auditor.model.readings import Interruption, Reading, Wanted
    from auditor.readers.git.checkout import RecentHeads

REPOSITORY_KINDS = (
    "hosted_repository",
    "repository_access",
    "team",
    "hosted_code_owners",
    "branch",
    "branch_rule",
    "tag_rule",
    "bypass",
    "tag_bypass",
    "environment",
    "environment_refs",
    "ref_rules",
    "change",
    "bypass_use",
    "deployment",
    "deployment_record",
)
"""Fact types that are read for each repository."""
KINDS = (
    *REPOSITORY_KINDS,
    *("stored_names", "installed_apps", "deploy_keys", "available_runners", "actions_setting"),
    *LIST_KINDS,
)
ASPECTS = ("implementation", "operation")
MAX_DAYS = 365
"""How many days GitHub keeps the activity of a repository. Bypassed rules are kept for one month only."""


class Without(Record, frozen=True, kw_only=True):
    """Options that exclude repositories from globs."""

    topics: list[str] = []
    """Topics of repositories, as GitHub shows them."""
    visibility: list[Literal["public", "private", "internal"]] = []
    """Visibilities of repositories."""


class Config(Record, frozen=True, kw_only=True):
    """Settings, permissions, merged changes and past deployments on GitHub."""

    repositories: list[str] = msgspec.field(default_factory=list)
    """OWNER/NAME or OWNER/GLOB. `!OWNER/NAME` and `!OWNER/GLOB` exclude repositories from globs."""
    without: Without = msgspec.field(default_factory=Without)
    """Criteria that exclude further repositories from the globs in `repositories`."""
    files: bool = False
    """Whether to read the files of the repositories as well, as if each were checked out. If a repository is checked
    out, the checkout is read instead. These files are not saved with a run. With `--replay`, the results that depend on
    them are therefore unknown."""
    api_url: str = ""
    """`https://HOST/api/v3` for GitHub Enterprise Server, or `https://api.NAME.ghe.com` (default:
    `https://api.github.com`). This server gets your credentials only if `GITHUB_API_URL` or `GH_HOST` also names it."""
    since: str = "28d"
    """How many days of changes and deployments to read. The maximum is one year."""
    insecure: bool = False
    """Whether to allow plain HTTP to another machine. The server gets a token only if `GITHUB_API_URL` also
    begins with `http://`."""
    max_wait: str = "0m"
    """How long a run may wait in total for the rate limit to reset, such as `90m` or `3h`. A run always waits for
    limits of up to two minutes. `auditor changes` and requests for attestations and shared workflows ignore this
    key."""
    resume: bool = True
    """Whether to continue where an earlier run stopped at the rate limit. The earlier run must be from the same day
    (UTC), and its responses are reused. Changes between the two runs can go unnoticed, so the report lists this as an
    assumption."""

    @property
    def max_wait_seconds(self) -> int:
        return int(self.max_wait[:-1]) * (3600 if self.max_wait.endswith("h") else 60)

    def period(self, as_of: str) -> Period:
        """Return the audit period that ends at `as_of`, limited to what GitHub keeps."""
        return Period(start=moment(as_of, days_before=min(self.days, MAX_DAYS)), end=as_of)

    @property
    def days(self) -> int:
        return int(self.since.removesuffix("d"))


def moment(time: str, *, days_before: int = 0) -> str:
    """Return a time in UTC as GitHub writes it, so that times can be compared as texts. Raises ValueError."""
    return format_time(datetime.fromisoformat(time).astimezone(UTC) - timedelta(days=days_before))


def check(config: Config, node: Node) -> None:
    """Raise Mismatch for options that cannot be used for requests."""
    from auditor.collectors.github import repositories

    def refuse(key: str, problem: str, hint: str = "") -> Mismatch:
        return Mismatch(f"sources.github.{key}: {problem}", node.get(key) or node, hint)

    if not config.repositories:
        hint = "Set it to `[OWNER/NAME]`, or to `[OWNER/*]` for all repositories."
        raise Mismatch("sources.github.repositories is empty", node, hint)
    for number, entry in enumerate(config.repositories):
        if problem := repositories.find_error(entry):
            raise Mismatch(f"sources.github.repositories: {problem}", node.get("repositories", number) or node)
    if problem := config.api_url and address.find_url_problem(config.api_url, insecure=config.insecure):
        raise refuse("api_url", problem, "For GitHub Enterprise Server, use https://HOST/api/v3.")
    if not re.fullmatch(r"[1-9]\d{0,3}d", config.since):
        raise refuse("since", f"`{config.since}` must be a number of days, such as 90d")
    if not re.fullmatch(r"[0-9]{1,4}[mh]", config.max_wait):
        raise refuse("max_wait", f"`{config.max_wait}` must be a number of minutes or hours, such as 90m or 3h")


def list_credentials(config: Config) -> Iterator[CredentialUse]:
    """Yield the credentials that are sent to `api_url`. Raises UsageError if they are invalid, or if only the
    environment names a server."""
    from auditor.collectors.github.api import require_default_server
    from auditor.collectors.github.credentials.auth import read_credentials

    if config.api_url:
        yield CredentialUse("api_url", config.api_url, read_credentials(""))
    else:
        require_default_server()


def collect(config: Config, context: CollectContext) -> Iterator[Yielded | Output]:
    """Yield facts of the types in KINDS for each configured repository."""
    from auditor.collectors.github.credentials.pool import Pool, Run
    from auditor.collectors.github.listing import list_with_all
    from auditor.collectors.github.repositories import ConfiguredRepository, group_by_owner
    from auditor.collectors.github.scheduling import find_former_names, read_repositories, read_settings
    from auditor.collectors.github.steps import unread_repository

    if config.days > MAX_DAYS:
        values = (f"{MAX_DAYS}d",)
        what = "audit period, because GitHub keeps data for one year"
        line = f"sources: {{github: {{since: {MAX_DAYS}d}}}}"
        yield Assumed(code="github.limited-period", values=values, what=what, value=f"{MAX_DAYS}d", line=line)
    run = Run(config.max_wait_seconds)
    seen: set[str] = set()
    read: list[tuple[Pool, set[str]]] = []
    known: set[str] = set()
    for owner, patterns in group_by_owner(config.repositories):
        pool = Pool(config.api_url, owner, context, run)
        configured = list_with_all(pool, patterns, config.without)
        for item in configured:
            if isinstance(item, Assumed):
                yield item
            elif not isinstance(item, ConfiguredRepository):
                pattern, error = item
                yield HostedRepository(pattern)
                yield from unread_repository(
                    pool.apis[0], ConfiguredRepository(pattern, exactly=False), error, files=config.files
                )
        repositories = [entry for entry in configured if isinstance(entry, ConfiguredRepository)]
        own: set[str] = set()
        for output in read_repositories(pool, repositories, seen, config):
            own.update([output.name] if isinstance(output, HostedRepository) else ())
            yield output
        read.append((pool, own))
        known |= own | {entry.name for entry in repositories}
    for pool, own in read:
        yield from find_former_names(pool, own, known)
    run.report()
    yield SettingsReader(partial(read_settings, config, run, frozenset(seen)))


def read_changes(config: Config, context: CollectContext, wanted: Wanted) -> Iterator[Reading | Interruption]:
    """Yield what the register of changes needs. Raises UsageError if GitHub rejects the credentials."""
    from auditor.collectors.github import register

    yield from register.read(config, context, wanted)


def read_recent_heads(config: Config, context: CollectContext, remote: str, commit: str) -> RecentHeads | None:
    """Return the heads of a default branch since this job started. None if the server does not show them."""
    from auditor.collectors.github import heads

    return heads.read(config, context, remote, commit)


def open_attestations(config: Config, context: CollectContext) -> AttestationReader:
    """Return a reader for the attestations that GitHub stores for images."""
    from auditor.collectors.github.attestations import Attestations

    return Attestations(config, context)


def label_reader(config: Config) -> LabelReader:
    """Return a reader for the history of the labels of pull requests."""
    from auditor.collectors.github.labels import GithubLabels

    return GithubLabels(config)


def patch_reader(config: Config, context: CollectContext) -> PatchReader:
    """Return a reader for the changed lines of pull requests."""
    from auditor.collectors.github.changes.patches import GithubPatches

    return GithubPatches(config, context)


def template(repositories: str, api_url: str = "") -> Template:
    """Return an auditor.yaml for OWNER/NAME or OWNER/GLOB."""
    from auditor.collectors.github.repositories import find_error

    if problem := find_error(repositories):
        raise ValueError(problem)
    owner = repositories.partition("/")[0]
    server = f", api_url: {json.dumps(api_url)}" if api_url else ""
    lines = [
        "  # `files: true` reads the default branches. `since` is 28 days, because GitHub keeps bypasses for one month.",
        f"  github: {{repositories: [{json.dumps(repositories)}], files: true, since: 28d{server}}}",
    ]
    return Template(owner, lines)


def source_lines(remotes: Collection[str], api_url: str = "") -> Iterator[str]:
    """Yield the lines below `sources:` for the remotes of checkouts."""
    from auditor.collectors.github import setup

    return setup.format_sources(remotes, api_url)


def credential_steps(config: Config, answers: ResponseStore) -> Iterator[str]:
    """Yield the links that create a token or an App for each owner."""
    from auditor.collectors.github import setup

    return setup.describe_credentials(config, answers)


def link_token(site: str, owner: str) -> str:
    """Return the link to the form that creates a read-only token for the repositories of an organization."""
    from auditor.collectors.github import setup

    return setup.link_token(site, owner, is_personal=False)


def link_app(site: str, owner: str, *, is_personal: bool) -> str:
    """Return the link to the form that creates a read-only App."""
    from auditor.collectors.github import setup

    return setup.link_app(site, owner, is_personal=is_personal)


def for_checkouts(remotes: Collection[str], answers: ResponseStore, api_url: str = "") -> Mapping[str, Any] | None:
    """Return the options that read the settings of repositories on github.com, or at `api_url`. None if no token is
    set, or if the recorded responses contain none of the repositories."""
    if not answers.replay and (answers.offline or not _has_token()):
        return None
    from auditor.collectors.github import setup

    options = setup.select_options(remotes, api_url) or {}
    names = options.get("repositories", [])
    if answers.replay:
        names = [name for name in names if any(answers.find(f"GET /repos/{name}{end}") for end in ("", "#listed"))]
    return options | {"repositories": names} if names else None


def has_deployments(config: Config, context: CollectContext) -> bool:
    """Return whether one of the repositories has a deployment record. This takes one request for each of them."""
    from auditor.collectors.github.credentials.pool import Pool, Run
    from auditor.collectors.github.repositories import group_by_owner
    from auditor.readers.http.errors import RequestError

    for owner, names in group_by_owner(config.repositories):
        try:
            api = Pool(config.api_url, owner, context, Run()).apis[0]
            for name in names:
                with suppress(RequestError):
                    if api.get(f"/repos/{name}/deployments", per_page=1).value:
                        return True
        except UsageError:
            return False
    return False


def _has_token() -> bool:
    from auditor.collectors.github.credentials.auth import TOKENS, is_set

    return is_set(*TOKENS)


def has_files(config: Config) -> bool:
    """Return whether the files of the repositories are read as well."""
    return config.files


def file_server(config: Config, answers: ResponseStore) -> FileServer | None:
    """Return the reader for files of any repository. None without credentials, unless responses are replayed."""
    from auditor.collectors.github.files import GithubFiles

    is_readable = answers.replay or not (answers.offline or without_credentials())
    return GithubFiles(config) if is_readable else None


def without_credentials() -> str:
    """Return a note if no GitHub credentials are set, else ""."""
    from auditor.collectors.github.credentials.auth import APP, KEY, TOKENS, is_set

    if is_set(*TOKENS, APP, KEY):
        return ""
    return f"GitHub: no token is set, so only public data can be read. Set {TOKENS[0]}, or {APP} and {KEY}."


def read_stored_secrets() -> bytes:
    """Return the credentials that do not change with each run, as material for a key. Empty if there are none."""
    from auditor.collectors.github.credentials import auth

    return auth.read_stored_secrets()


def sender(owner: str) -> GithubWriter:
    """Return a client that publishes reports in repositories of `owner`, with the credentials and the server in the environment.
    Raises UsageError without credentials, and TransportError."""
    from auditor.collectors.github.credentials.auth import APP, KEY, TOKENS, read_credentials
    from auditor.collectors.github.writing import GithubWriter

    credentials = read_credentials(owner)
    if not (credentials.token or credentials.app):
        raise UsageError("GitHub requires credentials to publish results.", f"Set {TOKENS[0]}, or {APP} and {KEY}.")
    url, variable = credentials.recipient
    if problem := address.find_url_problem(url):
        raise UsageError(f"{variable}: {problem}", "For GitHub Enterprise Server, set it to https://HOST/api/v3.")
    return GithubWriter(url, credentials)


def summarize_requests() -> AbstractContextManager[RequestSummary]:
    """Return a context that summarizes the requests for a bug report."""
    from auditor.collectors.github import transport

    return transport.summarize_requests()


def access(config: Config, context: CollectContext) -> Iterator[Access | Notice]:
    """Yield what the credentials can read for each owner. Raises UsageError if GitHub rejects the credentials."""
    from auditor.collectors.github.credentials.preflight import check_access

    yield from check_access(config, context)
