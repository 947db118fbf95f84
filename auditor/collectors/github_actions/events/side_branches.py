"""Find the side branches whose pushes get the same credentials as the other runs of a job."""

import re
from collections.abc import Iterator

from msgspec import UNSET
from msgspec.structs import replace

from auditor.collectors.github_actions.credentials.secrets import find_secrets
from auditor.collectors.github_actions.events.event_scripts import EventScripts
from auditor.collectors.github_actions.jobs.analyzed import AnalyzedJob, Repository
from auditor.collectors.github_actions.parsing.workflow import Job, Step
from auditor.collectors.github_actions.values.conditions import (
    FAILED,
    can_be_skipped,
    is_possible,
    list_side_pushes,
    reacts_to_failure,
)
from auditor.collectors.github_actions.values.lookup import Lookup
from auditor.readers.text.located import Text

_REFERENCE = re.compile(r"\$\{\{ *(inputs|secrets|vars)\.([\w-]+) *\}\}")


def mark_side_branches(job: AnalyzedJob, repository: Repository) -> None:
    """Record the side branches for which a job certainly gets each secret and input."""
    scripts, branches = EventScripts(repository.create_files(), has_several_events=False), dict[str, str]()
    for pattern, lookup in list_side_pushes(job.lookup):
        for text in _list_texts(scripts, lookup) if _always_starts(scripts, lookup) else ():
            if _is_fixed(text, lookup):
                job.side_branches.setdefault(text.at, pattern)
                branches = dict.fromkeys(find_secrets(text.text, lookup), pattern) | branches
    job.secrets = [replace(secret, side_branch=branches.get(secret.name, UNSET)) for secret in job.secrets]


def _list_texts(scripts: EventScripts, lookup: Lookup) -> Iterator[Text]:
    """Yield the variables and inputs of the steps that always run. A step that rejects the branch uses none."""
    job, is_stopped = lookup.node.job, False
    shared = list({**lookup.node.inherited_env, **job.env}.values())
    for step in job.steps:
        is_stopped = is_stopped or _rejects(scripts, replace(job, steps=(step,)), lookup)
        if is_stopped and not reacts_to_failure(step, lookup):
            continue
        if step.uses is None or not step.uses.text.startswith("actions/"):
            yield from shared
            shared = []
        if not can_be_skipped(step, lookup):
            yield from (*step.env.values(), *step.inputs.values())


def _rejects(scripts: EventScripts, job: Job, lookup: Lookup) -> bool:
    return scripts.rejects_event(replace(lookup.node, job=job), lookup.run)


def _always_starts(scripts: EventScripts, lookup: Lookup) -> bool:
    """Return whether no condition, environment or script stops a job, its callers or the jobs that they need."""
    unseen, pending = dict(lookup.node.workflow.jobs), [lookup.node.job]
    while pending:
        job = pending.pop()
        if job.environment is not None or can_be_skipped(Step(at=job.at, condition=job.condition), lookup):
            return False
        needs = [unseen.pop(need.text) for need in job.needs if need.text in unseen]
        ignores_failure = job.condition is not None and is_possible(job.condition, lookup, FAILED)
        if not ignores_failure and any(_rejects(scripts, need, lookup) for need in needs):
            return False
        pending += needs
    return lookup.node.caller is None or _always_starts(scripts, Lookup(run=lookup.run, node=lookup.node.caller))


def _is_fixed(text: Text, lookup: Lookup) -> bool:
    """Return whether a text contains only literals and stored values, also in what the callers pass."""
    for context, name in set(_REFERENCE.findall(text.text)):
        lookup.run.budget.spend(1)
        source = lookup.find_source(context, name) if context != "vars" else None
        if not (_is_fixed(*source) if source is not None else context != "inputs"):
            return False
    return "$" not in _REFERENCE.sub("", text.text)
