"""List the runs of `auditor` in a workflow, and find out whether triggers and conditions can skip them."""

import re
from collections.abc import Iterable, Iterator

from msgspec import UNSET
from msgspec.structs import asdict, replace

from auditor.collectors.github_actions.events.events import Event
from auditor.collectors.github_actions.events.pipelines import Pipeline
from auditor.collectors.github_actions.jobs.analyzed import AnalyzedJob
from auditor.collectors.github_actions.jobs.certain_checks import (
    explain_filters,
    explain_skip,
    name_check,
    select_runs,
    starts_for_requests,
)
from auditor.collectors.github_actions.jobs.outcomes import JobGraph
from auditor.collectors.github_actions.parsing.workflow import Step, Workflow
from auditor.collectors.github_actions.steps.own_action import is_own_action
from auditor.collectors.github_actions.values.lookup import Lookup
from auditor.model.facts.actions import AuditRun
from auditor.readers.text.cron import count_longest_pause

_CHECK_COMMAND = re.compile(r"(?m)^(?![ \t]*(?:#|echo |printf ))[^\n]{0,300}\bauditor(?:@[\w.]{1,40})? check\b")
_REQUEST_REF = re.compile(
    r"\bgithub\.(?:sha|ref|head_ref|event\.(?:number|pull_request\.(?:head|merge_commit_sha|number)))\b"
)


def list_audit_runs(workflow: Workflow, pipelines: list[tuple[str, Pipeline, list[AnalyzedJob]]]) -> list[AuditRun]:
    """Return a run for each event and each step that runs `auditor`."""
    runs = [
        run
        for _, pipeline, jobs in pipelines
        for job in jobs
        for event in (pipeline.events if job.actions.audits else ())
        if event.name != "workflow_call"
        for run in _list_runs(job, pipeline.graph, event)
    ]
    is_called = any(trigger.event == "workflow_call" for trigger in workflow.triggers)
    if not is_called and not any(run.command == "check" for run in runs):
        runs += _list_disabled_checks(workflow)
    return list({repr(run): run for run in runs}.values())


def _list_runs(job: AnalyzedJob, whole: JobGraph, event: Event) -> Iterator[AuditRun]:
    graph, node = select_runs(whole, event), job.node
    for_requests = starts_for_requests(event)
    why = explain_filters(event, graph.run.default_branch) if for_requests else ""
    why = why or _explain_conditions(job, graph)
    pause = count_longest_pause(event.trigger.crons) if event.trigger.crons else UNSET
    check, needs = name_check(job.node), [f"`needs: {name}`" for name in sorted(graph.stopping_jobs(node.id))]
    checkouts = list(_list_other_commits(node.job.steps, event)) if for_requests else []
    for step in job.actions.audits:
        reason = step.why or why
        fields = asdict(replace(step, blocks=not reason, why=reason, limits=[*step.limits, *needs, *checkouts]))
        cause = "pull_request" if for_requests else event.name
        yield AuditRun(**fields, job=job.id, name=check, event=cause, every_days=pause)


def _list_other_commits(steps: Iterable[Step], event: Event) -> Iterator[str]:
    """Yield the settings with which a job checks out another commit than that of the pull request."""
    for step in steps:
        is_checkout = step.uses is not None and step.uses.text.lower().startswith("actions/checkout@")
        if is_checkout and "repository" not in step.inputs:
            ref = step.inputs["ref"].text if "ref" in step.inputs else ""
            if ref and not _REQUEST_REF.search(ref):
                yield f"`ref: {ref}`"
            elif event.name == "pull_request_target" and "github.event." not in ref and "head_ref" not in ref:
                yield "`pull_request_target`, which checks out the default branch"


def _explain_conditions(job: AnalyzedJob, graph: JobGraph) -> str:
    """Return why a job can be skipped although nothing fails, or can pass after a failure. Otherwise, return ""."""
    node, setting = job.node, job.node.job.continue_on_error
    if setting is not None and Lookup(run=graph.run, node=node).value_of(setting).can_be(True):
        return "the job has `continue-on-error`"
    return explain_skip(job, graph)


def _list_disabled_checks(workflow: Workflow) -> Iterator[AuditRun]:
    """Yield the checks that no event starts, as with `if: false`. The analysis of the jobs leaves them out."""
    for job in workflow.jobs.values():
        for step in filter(_is_check, job.steps):
            why, name = "a condition always skips it", job.name.text if job.name is not None else job.id
            if job.condition is not None or step.condition is not None or job.needs:
                yield AuditRun(command="check", blocks=False, why=why, at=step.at, job="", name=name, event="")


def _is_check(step: Step) -> bool:
    if step.run is not None:
        return "auditor" in step.run.text and _CHECK_COMMAND.search(step.run.text) is not None
    return is_own_action(step) and ("command" not in step.inputs or step.inputs["command"].text == "check")
