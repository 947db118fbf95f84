"""Find the names that the default branch had in earlier runs, so that renaming it removes no run from a bundle."""

from collections.abc import Iterable
from contextlib import suppress

from auditor.errors import StoreError
from auditor.model.evidence import Evidence
from auditor.model.run import Run
from auditor.runs.store import Store
from auditor.runs.store.origin import read_checkout


def list_default_branches(store: Store, runs: Iterable[Run]) -> set[str]:
    """Return the audited branches of these runs that were the default branch at that time."""
    is_default: dict[str, bool] = {}
    for run in runs:
        checkout = read_checkout(run)
        if checkout.branch and checkout.branch not in is_default:  # evidence is large, so one run decides for a branch
            with suppress(StoreError):  # the run was pruned
                is_default[checkout.branch] = checkout.branch in _read_default_names(store.evidence(run), checkout.uri)
    return {branch for branch in is_default if is_default[branch]}


def _read_default_names(evidence: Evidence, uri: str) -> set[str | None]:
    """Return the default branch of a repository according to its clone, and according to GitHub."""
    remote = uri.removeprefix("https://").lower()
    names = {each.default_branch for each in evidence.repository.values() if (each.remote or "").lower() == remote}
    hosted = evidence.hosted_repository.items()
    return names | {each.default_branch for name, each in hosted if name.lower() == remote.partition("/")[2]}
