"""Connect jobs that change production through pull requests with the approvals that the target branch requires.

Auto-merge waits for the approvals. Approvals and merges in later jobs of the same pipeline count, but those in other
pipelines are not detected. The review does not protect images or releases that the same job publishes.
"""

from collections.abc import Iterator, Mapping
from functools import partial
from typing import Any

from msgspec import Struct
from msgspec.structs import replace

from auditor.analysis.questions.commands import AUDIT
from auditor.analysis.scope.declared import on_production
from auditor.analysis.scope.services import get_process
from auditor.analysis.steps.effects.unknown_effects import may_deploy
from auditor.collect.resolve.audited import AuditedRepositories
from auditor.collect.resolve.gaps import GapIndex, build_gap
from auditor.collect.resolve.hosting import PULL_REQUEST
from auditor.evidence.compressed import with_entries
from auditor.model.facts.actions import Commit, Merge, Touch
from auditor.model.facts.hosting import Reviews
from auditor.model.facts.pipelines import Gate, Job
from auditor.model.facts.repository import Ownership
from auditor.model.gap import Gap, inherit_cause
from auditor.model.ids import branch_id


class _Review(Struct, frozen=True):
    """What is known about the review of one pull request."""

    touch: Touch
    repository: str
    branch: str
    rules: list[Reviews]
    required: int
    """The number of people who must approve, at least."""
    unread: Gap | None
    """Why more approvals may be required."""


def resolve_review_gates(
    jobs: list[str], facts: Mapping[str, Any], gaps: list[Gap], repositories: AuditedRepositories
) -> Iterator[tuple[str, Job | Gate] | Gap]:
    """Yield the gates of jobs that change production only through pull requests, and these jobs."""
    index, merges, rules = GapIndex(gaps), _merges_by_job(facts), _reviews_by_branch(facts)
    for identity in jobs:
        job = facts["job"][identity]
        if identity + PULL_REQUEST in (job.gates or ()):  # the job is from earlier evidence
            continue
        changes = [
            touch for touch in job.touches if touch.verb != "observe" and on_production(touch, repositories.scope)
        ]
        requests = [touch for touch in changes if touch.commits and touch.commits[0].way == "pull request"]
        if not requests:
            continue
        own_merges = merges.get(identity, [])
        reviews = [_find_review(identity, touch, own_merges, rules, facts, index, repositories) for touch in requests]
        if requests != changes:  # the review is no gate for the other changes
            marked = [_mark_review(touch, review) for touch, review in zip(requests, reviews, strict=True)]
            yield identity, _replace_touches(job, requests, marked)
            continue
        job = _replace_touches(job, requests, [_mark_review(review.touch, review) for review in reviews])
        weakest = min(reviews, key=lambda review: (review.required, review.unread is not None))
        if weakest.required and (other := _find_other_change(identity, facts["job"][identity], changes)) is not None:
            weakest = replace(weakest, required=0, unread=other)
        yield from _add_gate(identity, job, weakest, facts, index)
    index.remove_taken()


def _replace_touches(job: Job, old: list[Touch], new: list[Touch]) -> Job:
    return replace(job, touches=[new[old.index(touch)] if touch in old else touch for touch in job.touches or ()])


def _mark_review(touch: Touch, review: _Review) -> Touch:
    """Return a change with `needs_review`, if the rules of its branch show it."""
    if not review.required and review.unread is not None:
        return touch
    return replace(touch, commits=[replace(touch.commits[0], needs_review=review.required > 0), *touch.commits[1:]])


def _merges_by_job(facts: Mapping[str, Any]) -> dict[str, list[Merge]]:
    """Return the approvals and merges of pull requests that each job and the jobs after it perform."""
    merges: dict[str, list[Merge]] = {}
    for identity, job in with_entries(facts["job"], "merges"):
        for name in {identity, *job.after, *job.needs} if job.merges else ():
            merges.setdefault(name, []).extend(job.merges)
    return merges


def _reviews_by_branch(facts: Mapping[str, Any]) -> dict[str, list[Reviews]]:
    reviews: dict[str, list[Reviews]] = {}
    for rule in facts["branch_rule"].values():
        reviews.setdefault(rule.branch, []).extend(rule.reviews)
    return reviews


def _find_other_change(identity: str, job: Job, changes: list[Touch]) -> Gap | None:
    """Return a gap if a job may also change production without a pull request."""
    places = [
        touch.at
        for touch in job.touches or ()
        if touch.namespace is None and touch.verb != "observe" and touch not in changes
    ]
    if (
        job.id_tokens
        or job.cluster
        or {secret.name for secret in job.secrets} - {touch.credential for touch in changes}
    ):
        places += [remark.at for remark in job.unread if may_deploy(remark)]
    reason = "The job opens a pull request, but this step may change production without it."
    hint = "Move the step to another job."
    return build_gap("", identity, places[0], reason, hint, "review.other-change") if places else None


def _find_review(
    job: str,
    touch: Touch,
    merges: list[Merge],
    rules_by_branch: Mapping[str, list[Reviews]],
    facts: Mapping[str, Any],
    gaps: GapIndex,
    repositories: AuditedRepositories,
) -> _Review:
    commit = touch.commits[0]
    target = repositories.find(commit.repository, job)
    hosted = facts["hosted_repository"].get(target)
    name = commit.branch or (hosted.default_branch if hosted is not None else "")
    branch = branch_id(target, name) if name else target
    if commit.on_gitlab:
        reason = f"It is unknown whether the merge request into `{branch}` requires an approval on GitLab."
        gate = ", or run the job in an environment with required reviewers"
        hint = f"Check the approval rules on GitLab{gate * (get_process(repositories.scope, job) == 'gated')}."
        gap = build_gap("", job, touch.at, reason, hint, "review.on-gitlab", values=(branch,))
        return _Review(touch, target, branch, [], 0, gap)
    rules = rules_by_branch.get(branch, [])
    own = [
        merge.how
        for merge in merges
        if merge.repository.lower() in {"", commit.repository.lower()} or "$" in merge.repository
    ]
    if "bypass" in own:
        return _Review(replace(touch, commits=[replace(commit, skips_review="bypass")]), target, branch, rules, 0, None)
    if own:
        touch = replace(touch, commits=[replace(commit, skips_review="approval")])
    approvals = max((review.approvals for review in rules), default=0)
    unread = _find_unread(job, touch, target, branch, facts, gaps, repositories)
    if unread is None and not approvals and any(review.code_owners for review in rules):
        owners = _find_owners(target, commit, facts)
        approvals = 1 if owners else 0
        if owners is None:
            unread = _unknown_owners_gap(job, touch, target, facts)
    return _Review(touch, target, branch, rules, max(approvals - len(own), 0), unread)


def _find_unread(
    job: str,
    touch: Touch,
    target: str,
    branch: str,
    facts: Mapping[str, Any],
    gaps: GapIndex,
    repositories: AuditedRepositories,
) -> Gap | None:
    """Return a gap if not all rules of a branch are known. Its kind is not set."""
    start = f"It is unknown whether the pull request into `{branch}` requires an approval"
    kinds = {"hosted_repository", "branch_rule", "branch.team_approvals", "branch.last_push_approvals"}
    kinds |= set() if branch in facts["branch"] else {"branch"}
    explain = partial(build_gap, "", job, touch.at, values=(branch,))
    for gap in (*gaps.at(target), *gaps.inside(branch)):
        if gap.kind in kinds:
            reason = f"{start}: {gap.reason}"
            return explain(reason, gap.hint, unconfigured=gap.unconfigured, derived=True, **inherit_cause(gap, branch))
    if branch in facts["branch"]:
        return None
    if "$" in branch:
        hint = "Write the names of the repository and the branch into the pipeline."
        return explain(f"{start}, because a variable names the target.", hint, "review.variable-target")
    reason = f"{start}, because the rules of this branch on GitHub were not read."
    if target in facts["hosted_repository"] and touch.commits[0].branch:
        line = f"`scope: {{production: {{branches: [{touch.commits[0].branch}]}}}}`"
        return explain(reason, f"Add {line} to auditor.yaml.", "review.unread-branch", hint_type="declaration")
    declared, name = repositories.hosting.declared, touch.commits[0].repository or target
    file = "auditor.yaml" if declared else "a new auditor.yaml (`auditor init`)"
    hint = (
        f"Add `github: {{repositories: [{name}]}}` to `sources` in {file}, and set GITHUB_TOKEN."
        if declared or touch.commits[0].repository
        else f"Run `{AUDIT}`."
    )
    return explain(reason, hint, "review.unread-repository", hint_type="source", unconfigured=True)


def _find_owners(target: str, commit: Commit, facts: Mapping[str, Any]) -> list[str] | None:
    """Return the code owners of the files in a commit, None if they are unknown or differ."""
    owner_groups: set[tuple[str, ...]] = set()
    for file in commit.files:
        path = f"{target}/{file}"
        folders = [path[: index + 1] for index, character in enumerate(path) if character == "/"]
        innermost = next((name for name in (path, *reversed(folders)) if name in facts["risk_path"]), None)
        ownerships = facts["risk_path"][innermost].ownerships if innermost is not None else None
        if not ownerships:
            return None
        exact = [ownership for ownership in ownerships if ownership.example == file]
        owner_groups |= {tuple(ownership.owners) for ownership in exact or ownerships}
    return list(owner_groups.pop()) if len(owner_groups) == 1 else None


def _list_content_owners(target: str, facts: Mapping[str, Any]) -> list[Ownership] | None:
    """Return the different owners of the deployable files in a repository, None if they were not read."""
    files = (file for path, file in facts["code_owners"].items() if path.startswith(f"{target}/"))
    return next((file.content for file in files if file.standing == "in force"), None)


def _find_approvers(review: _Review, facts: Mapping[str, Any]) -> list[str] | None:
    """Return the code owners of the changed files, or else those that all deployable files share. None if unknown."""
    if (owners := _find_owners(review.repository, review.touch.commits[0], facts)) is not None:
        return owners
    content = _list_content_owners(review.repository, facts) or []
    return content[0].owners if len(content) == 1 else None


def _unknown_owners_gap(job: str, touch: Touch, target: str, facts: Mapping[str, Any]) -> Gap:
    reason = f"The code owners of the files that the job changes in {target} are unknown."
    parameter = "the folder of these files to the parameter `paths` of `duties.code_owners_cover_risk`."
    hint_type = "edit"
    if _list_content_owners(target, facts) is None:
        hint, hint_type = f"Add a checkout of {target} to `sources.repository`, and {parameter}", "source"
    elif touch.commits[0].files:
        hint = f"Add {parameter}"
    else:
        hint = "Write the paths of these files into the job."
    gap = build_gap("", job, touch.at, reason, hint, "review.unknown-owners", values=(target,), hint_type=hint_type)
    return replace(gap, unconfigured=True)


def _add_gate(
    identity: str, job: Job, review: _Review, facts: Mapping[str, Any], gaps: GapIndex
) -> Iterator[tuple[str, Job | Gate] | Gap]:
    """Yield a job with the gate of its pull request, if there is one or may be one."""
    name = identity + PULL_REQUEST
    others = [facts["gate"].get(gate) for gate in job.gates or ()]
    has_quorum = any(gate is not None and (gate.required or 0) > 1 for gate in others)  # unread rules do not hide it
    if not review.required and (review.unread is None or job.gates is None or has_quorum):
        yield identity, job
        return
    if review.unread is not None and not review.required and not job.gates:
        yield replace(review.unread, kind="job.gates")
        yield identity, replace(job, gates=None)
        return
    if job.gates is None and (environment := gaps.take("job.gates", identity)) is not None:
        yield replace(environment, kind="job.approved")
        job = replace(job, approved=None)
    yield identity, replace(job, gates=[*(job.gates or ()), name])
    by_owners = any(rule.code_owners for rule in review.rules)
    owners = _find_approvers(review, facts) if by_owners else []
    if review.unread is not None:
        yield replace(review.unread, kind="gate.required", path=name)
    if owners is None:
        yield replace(_unknown_owners_gap(name, review.touch, review.repository, facts), kind="gate.code_owners")
    yield (
        name,
        Gate(
            at=max(review.rules, key=lambda rule: rule.approvals).at if review.rules else review.touch.at,
            product="GitHub Actions",
            pipeline=job.pipeline,
            name=review.branch,
            pull_request=True,
            code_owners=None if owners is None else bool(owners),
            required=review.required if review.unread is None else None,
            approvers=[owner for owner in owners or () if "/" not in owner],
            groups=[owner for owner in owners or () if "/" in owner],
            author_excluded=False,  # the author of the pull request is the account of the job
            author_exclusion="",
            timeout="",
        ),
    )
