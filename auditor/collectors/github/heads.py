"""Read which commits have been the head of a default branch since a job started."""

import logging
from datetime import timedelta
from urllib.parse import urlencode, urlsplit

from msgspec import Struct, convert

from auditor.collectors.github import Config, moment
from auditor.collectors.github.api import Api, encode_path
from auditor.collectors.github.comparisons import build_comparison
from auditor.collectors.github.credentials.auth import read_credentials
from auditor.collectors.github.repositories import EXCLUDE, find_error, owner_of
from auditor.errors import UsageError
from auditor.evidence.context import CollectContext
from auditor.readers.ci_environment import find_workflow_run
from auditor.readers.git.checkout import RecentHeads
from auditor.readers.github_servers import may_be_github
from auditor.readers.http.errors import RequestError
from auditor.readers.text import times

log = logging.getLogger("auditor")
MAX_SETUP = timedelta(hours=1)
"""How long a job can have run before its audit, if its start is unknown."""
MAX_WORKFLOW_AGE = timedelta(days=1)
"""How long the commit of a workflow counts. GitHub keeps it while the job is queued, and when a person repeats the job."""
_MAX_TRIGGER_DELAY = timedelta(minutes=1)
"""The time between GitHub's choice of the commit and the creation of the workflow's run."""


class _Repository(Struct):
    default_branch: str


class _Commit(Struct):
    sha: str


class _Branch(Struct):
    commit: _Commit


class _Update(Struct):
    before: str
    after: str
    timestamp: str


class _WorkflowRun(Struct):
    created_at: str


def read(config: Config, context: CollectContext, remote: str, commit: str) -> RecentHeads | None:
    """Return the recent heads of the repository `HOST/OWNER/NAME`, whose checkout is at `commit`. Return None if the
    server does not show them, as in an outage or to a token for other repositories."""
    host, _, name = remote.partition("/")
    if not may_be_github(host) or find_error(name):
        return None
    # An App has a token only for the owners in the configuration.
    owners = [owner_of(entry) for entry in config.repositories if not entry.startswith(EXCLUDE)]
    owner = next((each for each in owners if each.lower() == owner_of(name).lower()), owners[0])
    try:
        return _read_heads(Api(config.api_url, read_credentials(owner), context), host, f"/repos/{name}", commit)
    except (RequestError, UsageError, ValueError) as error:  # the audit itself reports outages and invalid credentials
        log.info("GitHub did not show the head of the default branch of %s: %s", name, error)
        return None


def _read_heads(api: Api, host: str, path: str, commit: str) -> RecentHeads:
    """Raises RequestError, UsageError and ValueError."""
    branch = _get(api, path, _Repository).default_branch
    head = _get(api, f"{path}/branches/{encode_path(branch)}", _Branch).commit.sha
    if head == commit:
        return RecentHeads(branch, [head])
    if host != urlsplit(f"//{api.host}").hostname:
        # With another address, the repository can be a mirror or only have the same name. The request fails unless it
        # has the commit.
        _get(api, f"{path}/{build_comparison(head, commit)}", dict)
    query = urlencode({"ref": f"refs/heads/{branch}", "per_page": 100})
    try:
        updates, start = _get(api, f"{path}/activity?{query}", list[_Update]), _find_start(api, path)
    except RequestError as error:  # the branch has another head, so the commit needs this proof
        log.info("GitHub did not show the earlier heads of %s: %s", branch, error)
        return RecentHeads(branch, [head])
    latest = [update.after for update in updates[:1]]  # the log can lack a push of the last seconds
    replaced = [update.before for update in updates if moment(update.timestamp) >= start]
    return RecentHeads(branch, [head, *latest, *replaced])


def _find_start(api: Api, path: str) -> str:
    """Return the earliest time at which this job can have selected its commit. Raises RequestError and ValueError."""
    now = times.parse_time(times.now())
    start = now - MAX_SETUP
    if identity := find_workflow_run():
        try:
            created = times.parse_time(_get(api, f"{path}/actions/runs/{identity}", _WorkflowRun).created_at)
            start = max(created - _MAX_TRIGGER_DELAY, now - MAX_WORKFLOW_AGE)
        except RequestError as error:
            if error.status not in {403, 404}:  # the token lacks `Actions: read`, or another repository has the job
                raise
    return times.format_time(start)


def _get[T](api: Api, path: str, kind: type[T]) -> T:
    """Return a response that no cache has provided, and that is no evidence. Raises RequestError and ValueError."""
    answer = api.client.send("GET", path)
    if answer.status != 200:
        raise RequestError(f"GitHub returned status {answer.status} for {path}.", status=answer.status)
    return convert(api.client.decode(answer), kind)
