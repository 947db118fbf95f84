"""Find the commit and the pull request of a run in the variables of the CI system."""

import os
import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any, Protocol
from urllib.parse import urlsplit

import msgspec

from auditor.errors import UsageError
from auditor.model.record import Record
from auditor.model.report import Report
from auditor.readers import ci_environment
from auditor.readers.git.repository import git_info, git_root
from auditor.readers.github_servers import PUBLIC_API, PUBLIC_HOST, find_other_host, find_server_variable

_REPOSITORY = re.compile(r"[A-Za-z0-9][A-Za-z0-9-]{0,38}/[A-Za-z0-9._-]{1,100}")
_COMMIT = re.compile(r"[0-9a-f]{40}")


class Target(Record, frozen=True, kw_only=True):
    """The commit and the pull request to publish to."""

    repository: str
    """Repository as OWNER/NAME."""
    commit: str
    """Commit that GitHub shows."""
    number: int
    """Number of the pull request. 0 if there is none."""
    ref: str
    """Ref for code scanning."""
    analysed: str
    """Commit for code scanning. In GitHub Actions, this is the merge of the pull request."""

    @property
    def owner(self) -> str:
        return self.repository.partition("/")[0]


class Server(Protocol):
    """The GitHub API, as `auditor.collectors.github.sender` returns it."""

    app: bool
    """Whether the credentials belong to a GitHub App."""

    def send(self, method: str, path: str, body: Any = None) -> Any:
        """Send a request and return the JSON response. Raises RequestError."""

    def pages(self, path: str) -> Iterator[Any]:
        """Yield the entries of a list. Raises RequestError."""


class _Head(msgspec.Struct):
    sha: str = ""


class _Pull(msgspec.Struct):
    number: int = 0
    head: _Head = msgspec.field(default_factory=_Head)


class _Event(msgspec.Struct):
    pull_request: _Pull | None = None


def find_target(report: Report, folder: Path = Path()) -> Target:
    """Return the commit and pull request of the run that audited `folder`. Raises UsageError if they are unknown."""
    target = _from_github_actions() or _from_gocdnext(report, folder) or _from_checkout(report, folder)
    if not _REPOSITORY.fullmatch(target.repository):
        raise UsageError("Cannot determine the GitHub repository.", "Set GITHUB_REPOSITORY to OWNER/NAME.")
    if not _COMMIT.fullmatch(target.commit) or not _COMMIT.fullmatch(target.analysed):
        raise UsageError("Cannot determine the commit.", "Set GITHUB_SHA to the full hash of the evaluated commit.")
    return target


def _variable(name: str) -> str:
    """Return the value of an environment variable, "" if it is not set."""
    return os.environ.get(name, "").strip()


def _find_alias(folder: Path) -> str:
    """Return the SSH alias in the remote of a folder, or "". A report stores each remote as an HTTPS URL."""
    info = git_info(top) if (top := git_root(folder.resolve())) else None
    return info.remote.partition("/")[0] if info and info.remote and info.has_alias else ""


def _find_repository(folder: Path, page: str) -> str:
    """Return OWNER/NAME from the variable, or from the URL of a repository or pull request. Raises UsageError if this
    URL is on another server than github.com, and the environment names none."""
    host, path = _split_url(page)
    is_named = bool(find_server_variable())
    if not is_named and (other := find_other_host({host} - {_find_alias(folder)})):
        raise UsageError(
            f"Nothing was sent to github.com, because the Git remote names {other}.",
            f"If this is your GitHub server, set GH_HOST to {other}. For github.com, set GITHUB_API_URL to {PUBLIC_API}.",
        )
    is_on_server = host == PUBLIC_HOST or is_named
    return _variable("GITHUB_REPOSITORY") or (path.partition("/pull/")[0] if is_on_server else "")


def _from_github_actions() -> Target | None:
    """Return the target in GitHub Actions, which evaluates a merge commit. GitHub shows the head commit of the pull
    request."""
    if _variable("GITHUB_ACTIONS") != "true":
        return None
    pull, ref, sha = (
        ci_environment.read_github_event(_Event).pull_request or _Pull(),
        _variable("GITHUB_REF"),
        _variable("GITHUB_SHA"),
    )
    return Target(
        repository=_variable("GITHUB_REPOSITORY"),
        commit=pull.head.sha or sha,
        number=pull.number,
        ref=ref,
        analysed=sha,
    )


def _from_gocdnext(report: Report, folder: Path) -> Target | None:
    # upstream: klinux/gocdnext server/internal/scheduler/civars.go, up to 0.93
    if _variable("GOCDNEXT") != "true":
        return None
    number = _variable("CI_PULL_REQUEST_KEY")
    pull = int(number) if number.isascii() and number.isdigit() else 0
    page = _variable("CI_PULL_REQUEST_URL") or (report.checkout.uri if report.checkout else "")
    commit = _variable("CI_COMMIT_SHA")
    ref = f"refs/pull/{pull}/head" if pull else f"refs/heads/{_variable('CI_BRANCH')}"
    return Target(
        repository=_find_repository(folder, page),
        commit=commit,
        number=pull,
        ref=ref,
        analysed=commit,
    )


def _from_checkout(report: Report, folder: Path) -> Target:
    """Return the target from environment variables, or from the git repository."""
    checkout = report.checkout
    commit = _variable("GITHUB_SHA") or (checkout.revision if checkout else "")
    branch, page = (checkout.branch, checkout.uri) if checkout else ("", "")
    return Target(
        repository=_find_repository(folder, page),
        commit=commit,
        number=0,
        ref=_variable("GITHUB_REF") or f"refs/heads/{branch}",
        analysed=commit,
    )


def _split_url(page: str) -> tuple[str, str]:
    """Return the host and the path of a repository URL."""
    try:
        parts = urlsplit(page)
        return parts.hostname or "", parts.path.strip("/").removesuffix(".git")
    except ValueError:
        return "", ""
