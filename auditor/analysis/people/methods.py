"""Describe a path in a few words that follow "by". They name no person."""

from auditor.analysis.people.counter import Solution
from auditor.analysis.people.permissions import ADMINISTRATOR, DirectAccess, Job, JobInput
from auditor.analysis.people.routes import Change, Path
from auditor.analysis.people.steps import list_machines, name_target, uses_second_account
from auditor.analysis.people.words import as_gerund, quote
from auditor.words import join_words

_EVENT_TEXTS = {
    "github.event.comment.body": "writing a comment",
    "github.event.review.body": "writing a review",
    "github.event.issue.title": "opening an issue",
    "github.event.issue.body": "opening an issue",
    "github.event.discussion.title": "starting a discussion",
    "github.event.discussion.body": "starting a discussion",
    "github.event.pull_request.title": "opening a pull request",
    "github.event.pull_request.body": "opening a pull request",
    "github.event.pull_request.head.ref": "opening a pull request",
    "github.head_ref": "opening a pull request",
}


def describe_method(path: Path, solution: Solution) -> str:
    """Return what the people of a proven path do, such as "skipping the review as an administrator"."""
    target, change, machines = path.target, path.route.change, list_machines(solution)
    if entry := next((each.entry for each in machines if path.route.outsiders), None):
        return _add_cache(_describe_input(entry), entry)
    if isinstance(target, DirectAccess):
        parts = ["changing the cluster directly" if target.type == "cluster" else "sending a pipeline to the CI server"]
    elif target.input and target.input.action:
        parts = [_describe_input(target.input)]
    else:
        assert change
        parts = [_describe_change(target, change, solution)]
        parts += ["editing the pipeline"] * (path.type == "job file")
    parts += ["skipping the approval" if each.bypass else "approving the deployment" for each in solution.plan.passages]
    account = "machine" if machines else "second" if uses_second_account(solution) else ""
    method = _add_cache(join_words(list(dict.fromkeys(parts))), target.input if isinstance(target, Job) else None)
    return method + (account and f", with a {account} account")


def _add_cache(method: str, used: JobInput | None) -> str:
    """Return a method that names its cache. Without it, the action would seem to have no effect on production."""
    return f"{method}, through {used.cache}" if used and used.cache and used.cache not in method else method


def _describe_input(used: JobInput) -> str:
    if used.actor == "third_party":
        return f"changing {used.name}"
    return _EVENT_TEXTS.get(used.expression) or as_gerund(used.action)


def _describe_change(job: Job, change: Change, solution: Solution) -> str:
    review, branch = solution.plan.review, change.branch
    where = f" of {job.input.name}" if job.input else ""
    if change.bypasses:
        is_administrator = any(each.group.name == ADMINISTRATOR for each in change.bypasses)
        skipped = "a branch rule" if change.rules.requires_review or not branch.approvals else "the review"
        return f"skipping {skipped}{where} {'as an administrator' if is_administrator else 'with a bypass'}"
    if review.fresh and len(solution.cast.seats) > 1:
        return f"merging a reviewed change{where}"
    if review.fresh:
        return f"approving their own {'change' if change.rules.last_push else 'push to a pull request'}{where}"
    if review.earlier:
        return f"pushing to a pull request{where} after its approval"
    if review.workflow:
        return f"having a workflow approve their change{where}"
    if change.rules.pull_request:
        return f"merging into {branch.name} without a review"
    if branch.type == "branches" and solution.plan.starters and not job.input:
        return f"running {quote(job.name)} from {name_target(branch)}"
    return f"pushing {'to ' * (branch.type != 'tags')}{name_target(branch)}"
