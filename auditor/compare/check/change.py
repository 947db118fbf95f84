"""Find the commits before and after a change."""

from msgspec import Struct

from auditor.errors import UsageError
from auditor.readers import ci_environment
from auditor.readers.git.commits import Commits
from auditor.readers.git.repository import git_info
from auditor.readers.text.files import Unreadable

_DEFAULT_BRANCHES = ("main", "master")


class Change(Struct, frozen=True):
    """The commits to compare."""

    base: str
    """Commit before the change."""
    head: str
    """Commit after the change. Empty for the work tree."""
    since: str
    """Name of `base` for messages."""
    target: str
    """Latest commit of the target branch, which can have newer rules than `base`."""
    branch: str = ""
    """Name of the target branch."""


def find(commits: Commits, base: str, head: str) -> Change:
    """Return the change between the merge base with `base` and `head`, or the work tree if `head` is empty. Raises
    UsageError."""
    tip = _find_commit(commits, head or "HEAD", "--head" if head else "the current commit")
    name = base or _default_branch(commits)
    target = _find_commit(commits, name, "--base")
    merge_bases = commits.merge_bases(target, tip)
    if not merge_bases:
        hint = (
            "The checkout has no full history. Run `git fetch --unshallow`, or add `fetch-depth: 0` to actions/checkout."
            if commits.shallow
            else "Set the target branch with --base BRANCH."
        )
        raise UsageError(f"{name} and {head or 'the current commit'} have no common history.", hint)
    after = tip if head else ""
    if len(merge_bases) > 1:  # one merge base can contain a finding that is fixed in another
        return Change(target, after, f"{name} at {target[:12]} (there are several merge bases)", target, name)
    return Change(merge_bases[0], after, f"{name} at {merge_bases[0][:12]}", target, name)


def _find_commit(commits: Commits, name: str, option: str) -> str:
    try:
        commit = commits.resolve(name)
    except Unreadable as error:
        raise UsageError(f"{option} {name}: {error.reason}", error.hint) from None
    if not commit:
        fetch = f"Check the name, or run `git fetch origin {name.removeprefix('origin/')}`."
        raise UsageError(
            f"{option} {name}: there is no such commit in this clone",
            "Create a first commit." if name == "HEAD" else fetch,
        )
    return commit


def _default_branch(commits: Commits) -> str:
    """Return the target branch of the pull request in CI, else the default branch. Raises UsageError."""
    requested = ci_environment.find_base_branch()
    default = "" if commits.single_branch else git_info(commits.root).branch or ""
    for name in [requested] if requested else [default, *_DEFAULT_BRANCHES]:
        for ref in (f"refs/remotes/origin/{name}", f"refs/heads/{name}"):
            if name and commits.resolve(ref):
                return ref.removeprefix("refs/remotes/").removeprefix("refs/heads/")
    if requested:  # the comparison with another branch would be wrong
        hint = "Add `fetch-depth: 0` to actions/checkout. In other CI systems, run `git fetch origin`."
        raise UsageError(f"The target branch `{requested}` is not in this clone.", hint)
    raise UsageError(
        "Cannot determine the target branch: there is no branch `main` or `master`.", "Set it with --base BRANCH."
    )
