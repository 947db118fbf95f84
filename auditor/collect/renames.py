"""Give checkouts the current names of their repositories, and tell the user what to update."""

from collections.abc import Iterator, Mapping

from msgspec.structs import replace

from auditor.evidence.context import RepositoryRoot
from auditor.model.evidence import Assumed
from auditor.model.renames import find_new_name
from auditor.readers.git.remotes import repository_key
from auditor.readers.github_servers import may_be_github


def rename_checkouts(places: list[RepositoryRoot], redirected: Mapping[str, str]) -> list[RepositoryRoot]:
    """Return each checkout with the name to which GitHub redirects its remote, unless another checkout has it."""
    taken = {place.name.lower() for place in places}

    def rename(place: RepositoryRoot) -> RepositoryRoot:
        host, _, former = place.remote.partition("/")
        if not may_be_github(host) or not (current := find_new_name(former, redirected)):
            return place
        name = current + place.name[len(former) :]
        return place if name.lower() in taken else replace(place, name=name, remote=f"{host}/{current}")

    return list(map(rename, places)) if redirected else places


def list_assumptions(redirected: Mapping[str, str]) -> Iterator[Assumed]:
    """Yield the new name of each repository for the report."""
    for former, current in sorted(redirected.items()):
        what = f"new name of {former}, which was renamed or transferred"
        line = f"sources: {{github: {{repositories: [{current}]}}}}"
        yield Assumed(what=what, value=current, line=line, code="repository.renamed", subject=former, values=(current,))


def describe(places: list[RepositoryRoot], redirected: Mapping[str, str]) -> Iterator[str]:
    """Yield a note for each renamed repository. `places`: the checkouts with their former names."""
    remotes = {repository_key(place.remote): place.remote for place in places}
    for former, current in sorted(redirected.items()):
        note = f"{former} is now {current} on GitHub. The audit uses the new name."
        if remote := remotes.get(former.lower()):
            note += f" Update the remote: `git remote set-url origin https://{remote.partition('/')[0]}/{current}`."
        yield (
            f"{note} If auditor.yaml has the old name, replace it. To keep the history, add "
            f"`renamed: {{{former}: {current}}}` to `store`."
        )
