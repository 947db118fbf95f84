"""Find the repositories that a Git remote or `services` names by a former name. GitHub redirects such a name until
another repository takes it."""

from collections.abc import Collection

from auditor.analysis.scope.services import is_glob
from auditor.collectors.github.api import Api
from auditor.collectors.github.repositories import find_error
from auditor.readers.http.errors import RequestError

MAX_LOOKUPS = 50
"""A file for a whole organization can name many repositories that an audit does not read."""


def list_candidates(api: Api, own: Collection[str], known: Collection[str]) -> list[str]:
    """Return the names that can be former names of the repositories in `own`. `known`: all names that were read.

    Nothing is looked up while each repository has its checkout and its entry, or each of these has its repository.
    """
    context, candidates = api.context, dict[str, str]()
    remotes = [
        place.remote.partition("/")[2]
        for place in context.places
        if place.has_alias or place.remote.partition("/")[0] in {api.host, "github.com"}
    ]
    entries = [name for name in context.scope.services or () if not is_glob(name)]
    entries += context.scope.named_services or ()
    for names in (remotes, entries):
        by_key = {name.lower(): name for name in names if not find_error(name)}
        if not by_key.keys() >= set(map(str.lower, own)):
            candidates = by_key | candidates
    return [candidates[key] for key in sorted(candidates.keys() - set(map(str.lower, known)))][:MAX_LOOKUPS]


def read_current_name(api: Api, name: str) -> str:
    """Return the name under which GitHub returns a repository. Raises RequestError for a transient error."""
    try:
        value = api.get(f"/repos/{name}").value
    except RequestError as error:
        if not error.is_transient or api.context.answers.offline:
            return name
        raise
    return str(value.get("full_name") or name) if isinstance(value, dict) else name
