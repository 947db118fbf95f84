"""Find the paths on which one person gets content into a job from a reference that requires no review.

The weaknesses of a required review, such as a bypass, are not among them. They affect only the number of people.
"""

from collections.abc import Iterator
from typing import NamedTuple

from msgspec import UnsetType

from auditor.analysis.people import controls
from auditor.analysis.people.counter import Counter
from auditor.analysis.people.paths import summarize_input
from auditor.analysis.people.permissions import Branch, Job, Unread
from auditor.analysis.people.routes import paths_through
from auditor.analysis.people.words import quote
from auditor.model.place import At
from auditor.model.plans import Feature


class Unreviewed(NamedTuple):
    """A path without a review."""

    proven: bool
    summary: str
    fix: str
    controls: list[str]
    """IDs of the controls that require the same fix."""
    unread: Unread
    """Why the path is not proven."""
    at: At
    needs: Feature | UnsetType


def list_unreviewed(job: Job, counter: Counter) -> Iterator[Unreviewed]:
    """Yield the paths through one kind of run. Code of third parties is not content of the service. An approval gate
    stops a path if it needs a second person."""
    if job.input and job.input.actor == "third_party":
        return
    for path in paths_through(job):
        route = path.route
        if route.change is None or route.change.entry != "push" or counter.least(route, 1) > 1:
            continue
        branch, proven = route.change.branch, counter.proven(route, 1) is not None
        solution = counter.possible(route, 1)
        summary = summarize_input(path, solution.plan) if job.input and solution else _summarize(job, branch, proven)
        unread = () if proven else tuple(gap for part in counter.decisive_unread(route, 2) for gap in part)
        fix, required_by, at, needs = _find_fix(job, branch)
        yield Unreviewed(proven, summary, fix, required_by, unread, at, needs)


def _summarize(job: Job, branch: Branch, proven: bool) -> str:
    name = quote(job.name)
    if not proven and controls.is_single_branch(branch) and not job.unread:
        return f"It is unknown whether changes to {branch.name} need a review."
    can = "can" if proven else "may be able to"
    if job.credential:
        return f"Job {name} {can} run unreviewed code from {branch.name} with {job.credential}."
    if job.definition is None:
        return f"Unreviewed changes {can} reach production through {branch.name}."
    return f"Unreviewed code from {branch.name} {can} run with the access of job {name}."


def _find_fix(job: Job, branch: Branch) -> tuple[str, list[str], At, Feature | UnsetType]:
    """Return the change that closes a path without an approval gate, the controls that require it, its location, and
    the feature of the plan that it needs."""
    is_single = controls.is_single_branch(branch) and not branch.restriction
    of_input = job.input.fix if job.input and (job.input.action or not is_single) else None
    if fix := of_input or branch.fix or branch.restriction:
        return fix.text, [fix.control] if fix.control else [], fix.at, fix.needs
    if is_single:
        text = f"Require a pull request with 1 approval for {branch.name}, under Settings > Rules > Rulesets."
        return text, [controls.PULL_REQUEST, controls.APPROVALS], branch.at, "rules"
    return f"Deploy only from a production branch that requires reviews, not from {branch.name}.", [], job.at, "rules"
