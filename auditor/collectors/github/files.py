"""Read single files of any repository on GitHub, such as the workflows and actions that a repository uses."""

import base64
import re
from fnmatch import fnmatchcase
from itertools import islice
from typing import Any
from urllib.parse import quote, urlsplit

from auditor.collectors.github import Config
from auditor.collectors.github.api import Api, encode_path
from auditor.collectors.github.comparisons import IS_CONTAINED, UNRELATED, build_comparison
from auditor.collectors.github.credentials.auth import Credentials, read_credentials
from auditor.collectors.github.repositories import EXCLUDE, owner_of
from auditor.errors import UsageError
from auditor.evidence.context import CollectContext, HostedFile
from auditor.model.place import At
from auditor.readers.github_servers import PUBLIC_API
from auditor.readers.http.errors import RequestError
from auditor.readers.http.response_store import StoredResponse
from auditor.readers.text.files import Unreadable
from auditor.readers.text.json_locations import ResponseDocument
from auditor.readers.text.redact import MARK
from auditor.words import clip

MAX_REQUESTS = 100
"""Requests of one run for files and releases of repositories that the audit does not contain."""
_COMMIT = re.compile(r"[0-9a-f]{40}")
_NOT_FOUND = frozenset({404, 422})


class GithubFiles:
    """A `FileServer` for GitHub. Each file is requested once for each commit, also across runs."""

    def __init__(self, config: Config) -> None:
        self._config = config
        owners = (owner_of(entry) for entry in config.repositories if not entry.startswith(EXCLUDE))
        self._owners = list(dict.fromkeys(owners))
        patterns = {entry.lower() for entry in config.repositories} if config.files else set()
        self._names, self._globs = patterns, [pattern for pattern in patterns if set(pattern) & set("*?[")]
        self._counted = self._outside = 0
        self._apis: dict[str, Api] = {}

    def read(self, repository: str, ref: str, path: str, context: CollectContext) -> HostedFile | None:
        """Return a file at the commit that `ref` points to now, None if it does not exist. Raises Unreadable."""
        commit = ref if _COMMIT.fullmatch(ref) else self._find_commit(repository, ref, context)
        response = self._get(repository, f"contents/{quote(path)}?ref={commit}", context, is_immutable=True)
        value = response.value if response else None
        if not isinstance(value, dict) or value.get("type") != "file":
            return None
        if value.get("encoding") != "base64":
            raise Unreadable(f"{path} is larger than 1 MB")
        if MARK in str(value.get("content")):
            raise Unreadable(f"{path} contains a secret, so its recorded response is redacted")
        try:
            data = base64.b64decode(str(value.get("content")))
        except ValueError:
            raise Unreadable(f"GitHub returned invalid content for {path}") from None
        address = urlsplit(self._config.api_url or PUBLIC_API)
        page = f"{address.scheme}://{address.netloc.removeprefix('api.')}/{repository}/blob/{commit}/{quote(path)}"
        return HostedFile(repository, commit, path, data, page)

    def find_immutable_release(self, repository: str, tag: str, context: CollectContext) -> At | None:
        """Return the evidence that a tag belongs to an immutable release, None if it does not or the request fails."""
        try:
            response = self._get(repository, f"releases/tags/{encode_path(tag)}", context, is_immutable=False)
        except Unreadable:
            return None
        if response is None or not isinstance(response.value, dict) or response.value.get("tag_name") != tag:
            return None
        return response.at("immutable") if response.value.get("immutable") is True else None

    def contains(self, repository: str, branch: str, commit: str, context: CollectContext) -> bool:
        """Return whether a branch contains a commit now. Raises Unreadable, also if one of them does not exist."""
        # A comparison by name could select a tag with the name of the branch.
        response = self._get(repository, f"branches/{encode_path(branch)}", context, is_immutable=False)
        match response.value if response else None:
            case {"commit": {"sha": str(head)}} if _COMMIT.fullmatch(head):
                response = self._get(repository, build_comparison(head, commit), context, is_immutable=True)
            case _:
                raise Unreadable(f"GitHub has no branch `{clip(branch)}`")
        match response.value if response else None:
            case {"status": str(status)} if status in IS_CONTAINED:
                return IS_CONTAINED[status]
            case {"message": str(message)} if message.startswith(UNRELATED):
                return False
            case _:
                raise Unreadable(f"GitHub cannot compare commit {commit[:7]} with `{clip(branch)}`")

    def _find_commit(self, repository: str, ref: str, context: CollectContext) -> str:
        response = self._get(repository, f"commits/{encode_path(ref)}?per_page=1", context, is_immutable=False)
        value = response.value if response else None
        commit = str(value.get("sha")) if isinstance(value, dict) else ""
        if not _COMMIT.fullmatch(commit):
            reason = f"GitHub has no `{clip(ref)}` in {repository}, or the token cannot read this repository"
            raise Unreadable(reason, f"Give the token access to {repository}.")
        return commit

    def _get(
        self, repository: str, path: str, context: CollectContext, *, is_immutable: bool
    ) -> ResponseDocument | None:
        """Return a response and record it, None if the resource does not exist. Raises Unreadable."""
        try:
            api = self._api(repository, context)
            answer = self._request(api, f"/repos/{repository}/{path}", context, is_immutable=is_immutable)
            is_found = answer.status == 200 or (answer.status == 404 and UNRELATED.encode() in answer.body)
            if not is_found and answer.status in _NOT_FOUND:
                return None
            if not is_found:
                raise Unreadable(f"GitHub returned status {answer.status}", api.permission_hint("Contents: read"))
            value = api.client.decode(answer)
        except RequestError as error:
            reason = f"the request failed ({error.reason.removesuffix('.')})"
            raise Unreadable(reason, error.hint, error.hint_type) from None
        except UsageError:  # the collector `github` reports the details
            raise Unreadable("the credentials for GitHub are invalid") from None
        return context.answered(answer, value, uri=api.client.address(answer))

    def _request(self, api: Api, path: str, context: CollectContext, *, is_immutable: bool) -> StoredResponse:
        """Return the response that this run already has, or request it. Raises RequestError and Unreadable."""
        requested = context.answers.requested_files
        if path not in requested:
            stored = api.client.get_stored(path) if is_immutable else None
            if stored is not None and stored.status == 200:
                return stored
            if self._is_limited(path) and self._count(requested) >= MAX_REQUESTS:
                reason = f"this run has used its {MAX_REQUESTS} requests for files of other repositories"
                raise Unreadable(reason, "Run the command again: files that were read are cached.")
            try:
                requested[path] = api.client.get(path)
            except RequestError as error:
                requested[path] = (error.reason, error.hint)
        answer = requested[path]
        if isinstance(answer, tuple):
            raise RequestError(*answer)
        return answer

    def _count(self, paths: dict[str, Any]) -> int:
        """Return the number of requests that count toward the limit. Paths are only added, so each is checked once."""
        added = islice(reversed(paths), max(0, len(paths) - self._counted))
        self._outside += sum(map(self._is_limited, added))
        self._counted = len(paths)
        return self._outside

    def _is_limited(self, path: str) -> bool:
        """Return whether a request counts toward the limit. Only commits of audited repositories are compared."""
        owner, name, resource = path.split("/")[2:5]
        return resource not in {"branches", "compare"} and not self._is_audited(f"{owner}/{name}")

    def _is_audited(self, repository: str) -> bool:
        """Return whether the audit reads all files of a repository anyway."""
        name = repository.lower()
        return name in self._names or any(fnmatchcase(name, pattern) for pattern in self._globs)

    def _api(self, repository: str, context: CollectContext) -> Api:
        """Return the client for a repository. An App reads public repositories of other owners with any installation."""
        wanted = owner_of(repository).lower()
        owner = next((name for name in self._owners if name.lower() == wanted), self._owners[0])
        if owner not in self._apis:
            credentials = Credentials() if context.answers.replay else read_credentials(owner)
            self._apis[owner] = Api(self._config.api_url, credentials, context)
        return self._apis[owner]
