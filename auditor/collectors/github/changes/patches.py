"""Read what a pull request changed, for the proposals of `auditor init`. An audit does not need this."""

from auditor.collectors.github import Config
from auditor.collectors.github.api import Api
from auditor.collectors.github.changes.pulls import NEEDS
from auditor.collectors.github.credentials.pool import Pool, Run
from auditor.collectors.github.repositories import owner_of
from auditor.errors import UsageError
from auditor.evidence.context import CollectContext
from auditor.readers.http.errors import RequestError

_MAX_FILES = 3000
"""GitHub lists no more files of a pull request, and does not show that it left others out."""


class GithubPatches:
    """A `PatchReader` for the repositories of the configured owners."""

    def __init__(self, config: Config, context: CollectContext) -> None:
        self._config, self._context = config, context
        self._apis: dict[str, Api] = {}

    def __call__(self, repository: str, number: int) -> dict[str, str] | None:
        owners = {owner.lower(): owner for owner in map(owner_of, self._config.repositories)}
        owner = owners.get(owner_of(repository).lower())
        if owner is None:
            return None
        try:
            pages = self._open_api(owner).pages(f"/repos/{repository}/pulls/{number}/files", needs=NEEDS)
            # GitHub omits the patch of a binary, a large or an only renamed file.
            patches = [(file["filename"], file.get("patch") or "") for page in pages for file in page.value]
        except RequestError, UsageError, KeyError, TypeError:
            return None
        return dict(patches) if len(patches) < _MAX_FILES else None

    def _open_api(self, owner: str) -> Api:
        if owner not in self._apis:
            self._apis[owner] = Pool(self._config.api_url, owner, self._context, Run()).apis[0]
        return self._apis[owner]
