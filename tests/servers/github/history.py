"""Perform actions in a repository: commits, pushes, pull requests, reviews and merges. They are not checked for
permission; gate.py does that."""

import copy
import functools
import hashlib
from dataclasses import replace

from tests.servers.github.world import Commit, Organization, Pull, Repository, Review, User, World

ZERO = "0" * 40
QUEUE = "github-merge-queue[bot]"
"""The actor of merges by a merge queue."""


@functools.cache
def blob(data: bytes) -> str:
    """Return the Git hash of a file."""
    return hashlib.sha1(b"blob %d\0" % len(data) + data).hexdigest()


def digest(*parts: object) -> str:
    return hashlib.sha1(repr(parts).encode()).hexdigest()


def people(world: World, *logins: str, kind: str = "User") -> None:
    for login in logins:
        world.users.setdefault(login, User(login, 1000 + len(world.users), kind))


def repository(
    world: World,
    full_name: str,
    files: dict[str, bytes] | None = None,
    *,
    date: str = "2026-01-05T09:00:00Z",
    **settings: object,
) -> Repository:
    """Create a repository, with a first commit if there are files."""
    owner, name = full_name.split("/")
    world.organizations.setdefault(owner, Organization(owner, 500 + len(world.organizations)))
    made = Repository(owner, name, 9000 + len(world.repositories), **settings)  # type: ignore[arg-type]
    world.repositories[full_name] = made
    if files:
        first = commit(made, files, "feat: first version", date, None)
        push(made, made.default_branch, first.sha, None, date, kind="branch_creation")
    return made


def commit(
    made: Repository,
    files: dict[str, bytes],
    message: str,
    date: str,
    author: str | None,
    *,
    parents: tuple[str, ...] = (),
    committer: str | None = "web-flow",
) -> Commit:
    """Create a commit with exactly these files. It is not on a branch yet."""
    sha = digest(
        made.full_name, parents, message, date, author, sorted((path, blob(data)) for path, data in files.items())
    )
    made.commits[sha] = Commit(sha, parents, files, message, date, author, committer)
    return made.commits[sha]


def push(
    made: Repository, branch: str, sha: str, actor: str | None, date: str, *, kind: str = "push", result: str = "pass"
) -> None:
    """Move the branch to the commit. `result`: how the rules evaluated it: pass, bypass, or none if nothing was
    recorded."""
    before = made.branches.get(branch, ZERO)
    made.branches[branch] = sha
    entry = {"before": before, "after": sha, "ref": f"refs/heads/{branch}", "actor": actor}
    made.activity.append({**entry, "timestamp": date, "activity_type": kind})
    if result != "none":
        classic = copy.copy(made.protection(branch))  # it has no history
        made.suites.append({**entry, "pushed_at": date, "result": result, "classic": classic})


def delete(made: Repository, branch: str, actor: str | None, date: str) -> None:
    sha = made.branches.pop(branch)
    made.activity.append(
        {
            "before": sha,
            "after": ZERO,
            "ref": f"refs/heads/{branch}",
            "actor": actor,
            "timestamp": date,
            "activity_type": "branch_deletion",
        }
    )


def propose(
    made: Repository,
    author: str | None,
    title: str,
    changes: dict[str, bytes | None],
    date: str,
    *,
    branch: str = "",
    base: str = "",
) -> Pull:
    """Open a pull request with one commit on a new branch. None as content deletes a file."""
    number = len(made.pulls) + 1
    base, branch = base or made.default_branch, branch or f"change-{number}"
    pull = Pull(number, title, author, base, branch, [], date, date)
    made.pulls[number] = pull
    made.branches[branch] = made.branches[base]
    amend(made, pull, author, changes, date, message=title)
    return pull


def amend(
    made: Repository,
    pull: Pull,
    actor: str | None,
    changes: dict[str, bytes | None],
    date: str,
    *,
    message: str = "more",
    coauthors: tuple[str, ...] = (),
) -> Commit:
    """Push another commit to the branch of the pull request."""
    if coauthors:
        message += "\n" + "".join(f"\nCo-authored-by: {login} <{login}@example.com>" for login in coauthors)
    before = made.branches[pull.branch]
    held = {path: data for path, data in {**made.commits[before].files, **changes}.items() if data is not None}
    own = commit(made, held, message, date, actor, parents=(before,), committer=actor)
    own.coauthors = list(coauthors)
    push(made, pull.branch, own.sha, actor, date)
    pull.commits.append(own.sha)
    pull.pushers[own.sha] = actor
    pull.updated_at = date
    return own


def combine(made: Repository, pull: Pull, actor: str | None, date: str, *, event: bool = True) -> Commit:
    """Combine all commits of the pull request into one with a force push. `event`: whether the pull request was already
    open, so that its timeline shows the push."""
    before = made.branches[pull.branch]
    parent = made.commits[pull.commits[0]].parents[0]
    own = commit(made, made.commits[before].files, pull.title, date, actor, parents=(parent,), committer=actor)
    push(made, pull.branch, own.sha, actor, date, kind="force_push")
    if event:
        commits = {"beforeCommit": before, "afterCommit": own.sha}
        pull.events.append({"__typename": "HeadRefForcePushedEvent", "createdAt": date, "actor": actor, **commits})
    pull.commits, pull.updated_at = [own.sha], date
    pull.pushers[own.sha] = actor
    return own


def update_branch(made: Repository, pull: Pull, actor: str | None, date: str) -> Commit:
    """Merge the base branch into the pull request with the button "Update branch"."""
    message = f"Merge branch '{pull.base}' into {pull.branch}"
    own = commit(
        made, made.commits[pull.head].files, message, date, actor, parents=(pull.head, made.branches[pull.base])
    )
    own.signed = True
    push(made, pull.branch, own.sha, actor, date)
    pull.commits.append(own.sha)
    pull.pushers[own.sha], pull.updated_at = actor, date
    return own


def review(made: Repository, pull: Pull, author: str | None, date: str, state: str = "APPROVED") -> Review:
    pull.reviews.append(
        Review(author, state, date, pull.head, made.id * 10_000 + pull.number * 100 + len(pull.reviews))
    )
    pull.updated_at = date
    return pull.reviews[-1]


def retitle(pull: Pull, title: str, actor: str | None, date: str) -> None:
    """Change the title. The timeline shows this, but `lastEditedAt` does not."""
    titles = {"previousTitle": pull.title, "currentTitle": title}
    pull.events.append({"__typename": "RenamedTitleEvent", "createdAt": date, "actor": actor, **titles})
    pull.title, pull.updated_at = title, date


def label(pull: Pull, name: str, actor: str | None, date: str, *, remove: bool = False) -> None:
    """Add or remove a label."""
    kind = "UnlabeledEvent" if remove else "LabeledEvent"
    pull.events.append({"__typename": kind, "createdAt": date, "actor": actor, "label": {"id": name, "name": name}})
    pull.labels = [other for other in pull.labels if other != name] + [name] * (not remove)
    pull.updated_at = date


def describe(pull: Pull, body: str, date: str) -> None:
    """Edit the description."""
    pull.body, pull.edited_at, pull.updated_at = body, date, date


def dismiss(pull: Pull, given: Review, actor: str | None, date: str) -> None:
    pull.events.append(
        {
            "__typename": "ReviewDismissedEvent",
            "createdAt": date,
            "actor": actor,
            "previousReviewState": given.state,
            "review": given,
        }
    )
    given.state = "DISMISSED"
    pull.updated_at = date


def merge(
    made: Repository, pull: Pull, actor: str | None, date: str, *, method: str = "squash", result: str = "pass"
) -> Commit:
    """Merge the pull request as a squashed commit, a merge commit or single commits."""
    tip = made.branches[pull.base]
    files = {**made.commits[tip].files, **changes_of(made, pull)}
    files = {path: data for path, data in files.items() if data is not None}
    title = f"{pull.title} (#{pull.number})"
    if method == "rebase":
        for sha in pull.commits:
            own = made.commits[sha]
            tip = commit(made, files, own.message, date, own.author, parents=(tip,)).sha
            pull.landed.append(tip)
    else:
        parents = (tip,) if method == "squash" else (tip, pull.head)
        tip = commit(
            made,
            files,
            title if method == "squash" else f"Merge pull request #{pull.number} from {pull.branch}",
            date,
            pull.author,
            parents=parents,
        ).sha
        pull.landed.append(tip)
    push(made, pull.base, tip, actor, date, kind="pr_merge", result=result)
    pull.events.append(
        {"__typename": "MergedEvent", "createdAt": date, "actor": actor, "commit": tip, "mergeRefName": pull.base}
    )
    pull.merged_at, pull.merged_by, pull.merge_commit, pull.updated_at, pull.closed = date, actor, tip, date, True
    return made.commits[tip]


def queue(made: Repository, pulls: list[Pull], date: str) -> None:
    """Merge several pull requests with a merge queue: one commit for each, and one push for all."""
    before, base = made.branches[pulls[0].base], pulls[0].base
    moved, judged = len(made.activity), len(made.suites)
    for pull in pulls:
        added = {"__typename": "AddedToMergeQueueEvent", "createdAt": date, "actor": pull.author}
        pull.events.append(added)
        merge(made, pull, QUEUE, date)
    del made.activity[moved:], made.suites[judged:]
    tip, made.branches[base] = made.branches[base], before
    push(made, base, tip, QUEUE, date, kind="merge_queue_merge")


def rename(made: Repository, name: str, actor: str | None, date: str) -> None:
    """Rename the default branch. Classic rules for the old name are removed."""
    old, made.default_branch = made.default_branch, name
    push(made, name, made.branches[old], actor, date, kind="branch_creation", result="none")
    delete(made, old, actor, date)
    for rule in made.protections:
        rule.pattern = name if rule.pattern == old else rule.pattern


def move(world: World, made: Repository, name: str) -> None:
    """Rename a repository, or transfer it to a copy of its organization. `name`: OWNER/NAME."""
    former, owner = made.full_name, name.partition("/")[0]
    if owner not in world.organizations:
        world.organizations[owner] = replace(world.organizations[made.owner], login=owner, id=501)
    made.owner, made.name = name.split("/")
    world.repositories[name], world.renamed[former] = world.repositories.pop(former), name


def change_login(world: World, made: Repository, old: str, new: str | None) -> None:
    """Rename an account with its activity in a repository, or delete it if `new` is None."""

    def current(login: str | None) -> str | None:
        return new if login == old else login

    for pull in made.pulls.values():
        pull.author, pull.merged_by = current(pull.author), current(pull.merged_by)
        pull.pushers = {sha: current(login) for sha, login in pull.pushers.items()}
        for given in pull.reviews:
            given.author = current(given.author)
    for one in made.commits.values():
        one.author, one.committer = current(one.author), current(one.committer)
    for entry in (*made.activity, *made.suites, *(event for pull in made.pulls.values() for event in pull.events)):
        entry["actor"] = current(entry["actor"])
    for run in made.runs.values():
        run.reviews = [(current(login), *rest) for login, *rest in run.reviews]
    user, organization = world.users.pop(old), world.organizations[made.owner]
    for group in (organization.members, *(team.members for team in organization.teams.values())):
        if old in group:
            group.remove(old)
            group.update([new] if new else [])
    role = made.collaborators.pop(old, None)
    if new:
        world.users[new] = replace(user, login=new)
        made.collaborators |= {new: role} if role else {}


def changes_of(made: Repository, pull: Pull) -> dict[str, bytes | None]:
    """Return the changes of the pull request: path -> new content, None for a deleted file."""
    before = made.commits[made.commits[pull.commits[0]].parents[0]].files
    after = made.commits[pull.head].files
    return {path: after.get(path) for path in before.keys() | after.keys() if before.get(path) != after.get(path)}
