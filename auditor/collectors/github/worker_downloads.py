"""Download archives on a worker, with the credentials in its own environment."""

from auditor.collectors.github.api import Api
from auditor.collectors.github.credentials.auth import APP, KEY, TOKENS, Credentials, read_credentials
from auditor.errors import UsageError, WorkerError
from auditor.evidence.context import CollectContext
from auditor.readers.http.errors import RequestError
from auditor.readers.http.response_store import StoredResponse

_apis: dict[tuple[str, str], Api] = {}
"""The client of the latest run for each server and owner. It keeps its connection and the token of an App."""


def download(url: str, repository: str, commit: str, context: CollectContext, *, anonymous: bool) -> StoredResponse:
    """Return the response with the archive. `anonymous`: whether the main process has no credentials either.

    Raises RequestError, and WorkerError if the credentials are missing or invalid.
    """
    try:
        api = _api(url, repository.partition("/")[0], context, anonymous=anonymous)
        response = api.client.download(f"/repos/{repository}/tarball", commit)
    except UsageError as error:
        raise WorkerError(str(error), error.hint) from None
    if response.status != 200:
        raise RequestError(f"GitHub returned status {response.status}.", status=response.status)
    return response


def _api(url: str, owner: str, context: CollectContext, *, anonymous: bool) -> Api:
    api = _apis.get((url, owner))
    if api is None or api.context.answers is not context.answers:
        credentials = Credentials() if context.answers.replay else read_credentials(owner)
        if not (context.answers.replay or anonymous or credentials.audience):
            raise UsageError(
                "no token for GitHub is set.",
                f"Set {TOKENS[0]}, or {APP} and {KEY}, in the environment of each worker.",
            )
        api = _apis[url, owner] = Api(url, credentials, context)
    return api
