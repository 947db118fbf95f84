"""A repository on GitHub with its requests, and gaps for failed requests."""

import functools
import re
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from typing import Any
from urllib.parse import urlsplit

from msgspec import UNSET

from auditor.analysis.scope.declared import matches_any
from auditor.analysis.scope.services import find_service
from auditor.collectors.github.accounts import collaborators
from auditor.collectors.github.accounts.collaborators import Collaborators
from auditor.collectors.github.api import Api, encode_path
from auditor.collectors.github.credentials import roles
from auditor.collectors.github.shortcuts import FIELDS, KEYS, overview_key
from auditor.model import Fact, Gap
from auditor.model.accounts import AccountIndex
from auditor.model.configuration import ServiceEntry
from auditor.model.ids import repository_of_branch
from auditor.model.place import At
from auditor.readers.http.errors import RequestError
from auditor.readers.text import redact
from auditor.readers.text.json_locations import ResponseDocument

_COMMIT = re.compile(r"[0-9a-f]{40}(?:[0-9a-f]{24})?")
_OVERVIEW = """query($owner: String!, $repository: String!) { repository(owner: $owner, name: $repository) { isEmpty
  mergeCommitAllowed squashMergeAllowed rebaseMergeAllowed squashMergeCommitTitle planFeatures { codeowners } codeowners { errors { line } }
  refs(refPrefix: "refs/tags/", first: 100, orderBy: {field: TAG_COMMIT_DATE, direction: DESC}) { nodes { name } }
  newest: refs(refPrefix: "refs/tags/", first: 40, orderBy: {field: TAG_COMMIT_DATE, direction: DESC}) {
    nodes { name target { oid ...before ... on Tag { target { oid ...before } } } } } } }
fragment before on Commit { parents(first: 1) { nodes { oid } } }"""
Item = tuple[str, Fact] | Gap
"""A fact with its ID, or a gap."""


@dataclass(frozen=True, eq=False)
class GithubRepository:
    """A repository on GitHub."""

    api: Api
    name: str
    """OWNER/NAME as GitHub returns it."""
    settings: ResponseDocument
    """GitHub's response about the repository."""
    named: bool = True
    """Whether the configuration names it without a glob."""
    files: bool = False
    """Whether its files are read as well."""

    # The steps of the collector fill these fields for later steps.
    deploying_branches: set[str] = field(default_factory=set, init=False)
    """The names and patterns of the branches that environments allow."""
    protected: set[str] = field(default_factory=set, init=False)
    """The production branches with classic protection, from the rules."""
    rule_locations: dict[str, At] = field(default_factory=dict, init=False)
    """Production branch -> the location of GitHub's list of its rules."""
    listed_actors: dict[str, str] = field(default_factory=dict, init=False)
    """The actors in bypass lists and push restrictions, each with its name if the response contains it."""
    branch_commits: dict[str, set[str]] = field(default_factory=dict, init=False)
    """Production branch -> commits that it is known to contain, from its history."""
    merge_times: dict[tuple[str, str], str] = field(default_factory=dict, init=False)
    """(production branch, commit) -> since when the branch contains it. Empty unless a merge commit added it."""
    pushes_by_account: dict[tuple[str, bool], list[tuple[str, str]] | RequestError] = field(
        default_factory=dict, init=False
    )
    """The pushes that were looked up to prove the write access of reviewers."""
    _page_sizes: dict[str, int] = field(default_factory=dict, init=False)
    """Query -> the number of entries per request, if GitHub did not respond to the original number."""
    _results: dict[str, Any] = field(default_factory=dict, init=False)

    @property
    def path(self) -> str:
        return f"/repos/{self.name}"

    @property
    def default_branch(self) -> str:
        return str(self.settings.value.get("default_branch") or "")

    @property
    def is_personal(self) -> bool:
        """Return whether the repository belongs to a user instead of an organization."""
        return (self.settings.value.get("owner") or {}).get("type") == "User"

    @property
    def role(self) -> str:
        """Return the role of the token's account, such as `write`, or "" if GitHub shows none."""
        return roles.find_own(self.settings.value)

    @property
    def is_administrator(self) -> bool | None:
        """Return whether the token's account administers the repository. None if it has no role, like an App."""
        return self.role == "admin" if self.role else None

    def explain_hidden(self, reason: str, needs: str, source: str = "") -> RequestError:
        """Return the error for data that GitHub omits without the permission `needs`, or without the role for it."""
        error = RequestError(reason, self.api.permission_hint(needs), source=source)
        return self.api.require_role("administrator", needs, error) if roles.is_too_low(self.role, needs) else error

    def _explain(self, error: RequestError, needs: str) -> RequestError:
        is_role = roles.can_be_cause(error) and roles.is_too_low(self.role, error.permission or needs)
        return self.api.require_role("administrator", needs, error) if is_role else error

    @functools.cached_property
    def service(self) -> ServiceEntry | None:
        """Return the entry of `services` for this repository."""
        declared = find_service(self.api.context.scope, self.name)
        return declared.entry if declared else None

    @functools.cached_property
    def configured_branches(self) -> list[str]:
        """Return the names and globs in `scope.production.branches`, and the branch that another system deploys."""
        own = [self.service.branch] if self.service and self.service.branch else []
        return [*self.api.context.scope.production.branches, *own]

    @property
    def accounts(self) -> AccountIndex:
        """Return the declared people and machine accounts."""
        context = self.api.context
        people = {} if context.earlier_rules else context.scope.people
        return self.once("account index", lambda: AccountIndex(people, context.scope.machine_accounts))

    def is_production(self, branch: str) -> bool:
        """Return whether the branch is the default branch or configured as a production branch."""
        return branch == self.default_branch or matches_any(self.configured_branches, branch)

    @functools.cached_property
    def production_branches(self) -> list[str]:
        """Return the existing production branches, the default branch first. If the branches could not be listed,
        return only the default branch."""
        existing = [] if isinstance(self._branches, RequestError) else self._branches
        return [
            self.default_branch,
            *sorted({name for name in existing if self.is_production(name)} - {self.default_branch}),
        ]

    def unlisted_branch_gaps(self, kind: str) -> Iterator[Gap]:
        """Yield a gap of this kind if the branches could not be listed, but the configuration names some."""
        if isinstance(self._branches, RequestError):
            yield build_gap(kind, self.name, self._branches)

    @functools.cached_property
    def _branches(self) -> list[str] | RequestError:
        if not set(self.configured_branches) - {self.default_branch}:
            return []
        try:
            return self.list_branches()
        except RequestError as error:
            return error

    def list_branches(self, **parameters: str) -> list[str]:
        """Return the names of the branches. Raises RequestError."""
        pages = self.pages("/branches", needs="Contents: read", page="", max_pages=0, **parameters)
        return self.once(f"branches {parameters}", lambda: [str(one["name"]) for page in pages for one in page.value])

    def read_branch(self, name: str) -> ResponseDocument:
        """Return a branch with its commit and the summary of its protection. Raises RequestError."""
        path = f"/branches/{encode_path(name)}"
        return self.once(path, lambda: self.get(path, needs="Contents: read"))

    def read_rules(self, branch: str) -> list[ResponseDocument]:
        """Return the pages with the rules that rulesets set for a branch. Raises RequestError."""
        path = f"/rules/branches/{encode_path(branch)}"
        pages = self.pages(path, needs="Metadata: read", page=f"/rules?ref=refs/heads/{branch}")
        return self.once(path, lambda: list(pages))

    def once[T](self, key: str, request: Callable[[], T]) -> T:
        """Return the result of a request that several steps need. Raises RequestError."""
        if key not in self._results:
            try:
                self._results[key] = request()
            except RequestError as error:
                self._results[key] = error
        result: T | RequestError = self._results[key]
        if isinstance(result, RequestError):
            raise result
        return result

    @property
    def environment_pages(self) -> list[ResponseDocument]:
        """Return the list of environments. It is requested only once. Raises RequestError."""
        pages = self.pages("/environments", needs="Actions: read", page="/settings/environments")
        return self.once("environments", lambda: list(pages))

    @property
    def collaborators(self) -> Collaborators:
        """Return the collaborators that the token can see. They are requested only once. Raises RequestError."""
        return self.once("collaborators", self._read_collaborators)

    def _read_collaborators(self) -> Collaborators:
        try:
            return collaborators.read(self.api, self.path, self.page("/settings/access"))
        except RequestError as error:
            needs_role = self.role in ("read", "triage") and roles.can_be_cause(error)
            if needs_role or "push access" in error.message:
                raise self.api.require_role("administrator", error.permission or "Metadata: read", error) from None
            raise

    @functools.cached_property
    def teams(self) -> list[dict[str, Any]] | RequestError:
        """Return the teams with access, or why they could not be read."""
        try:
            pages = self.pages("/teams", needs="Administration: read", page="/settings/access")
            return [team for page in pages for team in page.value]
        except RequestError as error:
            return error

    @functools.cached_property
    def key_pages(self) -> list[ResponseDocument]:
        """Return the list of deploy keys. Raises RequestError."""
        return list(self.pages("/keys", needs="Administration: read", page="/settings/keys"))

    def writing_keys(self, *, with_disabled: bool = False) -> list[tuple[At, dict[str, Any]]]:
        """Return the deploy keys with write access. An organization can disable its keys. Raises RequestError."""
        return [
            (at, key)
            for page in self.key_pages
            for at, key in page.each(show="title")
            if key.get("read_only") is not True and (with_disabled or key.get("enabled") is not False)
        ]

    @functools.cached_property
    def head(self) -> str:
        """Return the commit at the head of the default branch, or "" for an empty repository. Raises RequestError."""
        match self.shortcuts.get("head"):
            case {"name": self.default_branch, "target": {"oid": str(commit)}} if _COMMIT.fullmatch(commit):
                return commit
        try:
            branch = self.read_branch(self.default_branch)
        except RequestError as error:
            if error.status != 404:
                raise
            return ""
        commit = str(branch.value["commit"]["sha"])
        if not _COMMIT.fullmatch(commit):
            raise ValueError("a commit that is none")
        return commit

    @functools.cached_property
    def tree(self) -> dict[str, Any]:
        """Return the Git tree at the head: all files if files are read, otherwise only the root. Raises RequestError,
        with status 409 for an empty repository."""
        if not self.files:
            response = self.get(f"/git/trees/{encode_path(self.default_branch)}", needs="Contents: read")
        elif self.head:
            response = self.get(f"/git/trees/{self.head}", needs="Contents: read", recursive=1)
        else:
            raise RequestError("The repository is empty.", status=409)
        value: dict[str, Any] = response.value
        return value

    def get(self, path: str, *, needs: str, page: str = "", **parameters: str | int) -> ResponseDocument:
        """Return the response for `path` below this repository. `page` is the web page with the same data, also below
        the repository. Raises RequestError."""
        try:
            return self.api.get(self.path + path, needs=needs, page=self.page(page) if page else "", **parameters)
        except RequestError as error:
            raise self._explain(error, needs) from None

    def pages(
        self, path: str, *, needs: str, page: str = "", max_pages: int = 0, **parameters: str | int
    ) -> Iterator[ResponseDocument]:
        """Yield every page of a list, with the same arguments as `get`. `max_pages` replaces the default limit.
        Raises RequestError."""
        try:
            yield from self.api.pages(
                self.path + path, needs=needs, page=self.page(page) if page else "", max_pages=max_pages, **parameters
            )
        except RequestError as error:
            raise self._explain(error, needs) from None

    def query(
        self,
        name: str,
        text: str,
        *,
        needs: str,
        page: str = "",
        merged: bool = False,
        first: int = 0,
        **variables: str | None,
    ) -> ResponseDocument:
        """Send a GraphQL query about this repository, with the variables $owner and $repository. Raises RequestError,
        also if GitHub returns no repository.

        - `merged`: the query only concerns merged changes. They are unchanged as long as the settings of the repository
          are, because these contain the time of the last push.
        - `first`: the number of entries that the query requests by default. If the response is too large, fewer are
          requested.
        """
        owner, _, repository_name = self.name.partition("/")
        settings_hash = self.api.context.sources[self.settings.source].sha256 if merged else ""
        arguments: dict[str, Any] = {
            "needs": needs,
            "page": self.page(page) if page else "",
            "follows": settings_hash,
            "owner": owner,
            "repository": repository_name,
            **variables,
        }
        size_error: RequestError | None = None
        while True:
            size = self._page_sizes.get(name, first)
            smaller: dict[str, Any] = {"first": size} if size != first else {}
            try:
                response = self.api.query(name, text, **arguments | smaller)
                break
            except RequestError as error:
                if not error.too_large and size_error is not None and self.api.context.answers.replay:
                    raise size_error from None
                if not error.too_large:
                    raise self._explain(error, needs) from None
                if size < 2:
                    raise
                size_error, self._page_sizes[name] = error, size // 4 or 1
        if not isinstance(response.value["data"].get("repository"), dict):
            raise RequestError(f"GitHub returned no repository for the query `{name}`.", source=response.source)
        return response

    @functools.cached_property
    def overview(self) -> ResponseDocument:
        """Return data that only GraphQL returns: `planFeatures`, `codeowners` (null without the file), and `refs` with
        the newest tags. Raises RequestError."""
        read = functools.partial(self.query, "overview", needs="Contents: read", page="/settings")
        if self.api.takes_shortcuts:
            fields = FIELDS if self.is_administrator is False else f"{FIELDS} {KEYS}"
            try:
                return self.once("shortcuts", lambda: read(_OVERVIEW.replace("isEmpty", f"isEmpty {fields}")))
            except RequestError:  # the next response replaces this one, which is no change on GitHub
                (self.api.context.answers.used or {}).pop(overview_key(self.name), None)
        return read(_OVERVIEW)

    @property
    def shortcuts(self) -> dict[str, Any]:
        """Return the data of the overview, if it was read and has the fields that replace REST requests."""
        data = self.overview.value["data"]["repository"] if "overview" in vars(self) else {}
        return data if "allRulesets" in data else {}

    @property
    def is_empty(self) -> bool:
        """Return whether the repository is known to have no commits."""
        try:
            return self.overview.value["data"]["repository"].get("isEmpty") is True
        except RequestError:
            return False

    @functools.cached_property
    def may_have_code_owners(self) -> bool:
        """Return False if the repository is known to have no CODEOWNERS."""
        try:
            return self.overview.value["data"]["repository"].get("codeowners", {}) is not None
        except RequestError:
            return True

    def page(self, path: str = "") -> str:
        """Return the URL of a web page of this repository."""
        return f"{urlsplit(self.api.url).scheme}://{self.api.host}/{self.name}{path}"


_HISTORY = ("change", "bypass_use", "branch.created", "deployment")
_ACCESS = ("repository_access", "team", "environment_refs", "ref_rules", "deployment_record")
"""Fact types whose responses a recording can lack. It then keeps its exit code."""


def build_gap(kind: str, path: str, error: RequestError) -> Gap:
    """Build the gap for a failed request. All requests that lack the same role or permission are one question."""
    return error.gap(
        kind,
        path,
        reason=redact.remove_secrets(error.reason),
        values=tuple(map(redact.remove_secrets, error.values)),
        source=error.source,
        origin="history" if kind.startswith(_HISTORY) else "live",
        unconfigured=kind.startswith(_ACCESS) and bool(error.unrecorded),
        transient=error.is_transient or UNSET,
        topic=roles.build_topic(error, repository_of_branch(path)) if error.permission else UNSET,
    )


def build_gaps(kinds: tuple[str, ...], path: str, error: RequestError) -> Iterator[Gap]:
    """Yield a gap of each kind."""
    for kind in kinds:
        yield build_gap(kind, path, error)
