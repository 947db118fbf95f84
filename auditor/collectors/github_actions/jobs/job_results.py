"""Find failures that do not count: of a job that continues on errors, can be skipped, or follows failed jobs."""

import re
from collections.abc import Iterator

import msgspec

from auditor.analysis.steps.context import Actions
from auditor.analysis.vocabulary.purposes import names_reporting_job
from auditor.collectors.github_actions.jobs.outcomes import JobGraph
from auditor.collectors.github_actions.parsing.workflow import Job
from auditor.collectors.github_actions.steps.weakening import weaken
from auditor.collectors.github_actions.values.lookup import Lookup

# What the author of a pull request chooses. Its event has no `head_commit`.
_CHOSEN = re.compile(r"github\.event\.pull_request\.(?:labels|title|body)\b", re.IGNORECASE)
# The results of earlier jobs, as in `needs.test.result` and `toJSON(needs)`.
_RESULTS = re.compile(r"\bneeds\b(?!\.[\w-]+\.outputs)", re.IGNORECASE)
_NAMED_JOB = re.compile(r"\bneeds\.([\w-]+)", re.IGNORECASE)
_FAILING_SCRIPT = re.compile(r"(?>echo [^\n;&|]*+(?:\n|;|&&)\s*+)*+(?:exit [1-9]|false)")
_FAILED_RESULT = re.compile(r"contains\(\s*needs\.\*\.result\s*,\s*'(?:failure|cancelled)'\s*\)")


def weaken_job(actions: Actions, counts: dict[str, int], lookup: Lookup, graph: JobGraph) -> None:
    """Mark everything that a job added after `counts` as unable to block, if the job passes or can be skipped anyway."""
    job = lookup.node.job
    if job.continue_on_error is not None and True in lookup.value_of(job.continue_on_error).options:
        weaken(actions, counts, "the job has `continue-on-error`")
    elif why := _explain_skipping(lookup, graph):
        actions.checks[counts["checks"] :] = [
            msgspec.structs.replace(check, blocks=False, why=why, cause="skippable")
            for check in actions.checks[counts["checks"] :]
        ]
    if actions.scans and job.condition is not None:
        from auditor.collectors.github_actions.jobs.bypassed_scans import mark_bypassed_job

        mark_bypassed_job(actions, counts, lookup, graph)


def _explain_skipping(lookup: Lookup, graph: JobGraph) -> str:
    """Return how the author of a change can skip a job without stopping the change, "" if this is not possible."""
    node, causes = lookup.node, {event.cause for event in lookup.run.events}
    condition = node.job.condition.text if node.job.condition is not None else ""
    if "pull_request" in causes and _CHOSEN.search(condition) and graph.can_be_skipped(node):
        return "a label or text of the pull request can skip the job, and GitHub counts skipped jobs as passed"
    if "push" in causes and "head_commit.message" in condition.lower() and graph.can_be_skipped(node):
        later = (name for name, other in graph.nodes.items() if node.id in other.needs and not _is_report(name, graph))
        if any(node.id in graph.stopping_jobs(name) and not graph.is_required(node.id, name) for name in later):
            return "a commit message can skip the job, and a later job then runs anyway"
    return ""


def _is_report(identity: str, graph: JobGraph) -> bool:
    """Return whether a job is named like a report or notification, and no other job needs it."""
    return names_reporting_job(identity) and all(identity not in each.needs for each in graph.nodes.values())


def list_ignored_failures(identity: str, graph: JobGraph) -> Iterator[str]:
    """Yield the earlier jobs whose failure neither stops a job nor is evaluated by it."""
    if _always_fails(graph.nodes[identity].job):
        return
    ignored = graph.preceding_jobs(identity).difference(graph.stopping_jobs(identity))
    texts = _list_result_texts(graph.nodes[identity].job) if ignored else []
    if not texts:
        yield from sorted(ignored)
    elif not any(_RESULTS.search(_FAILED_RESULT.sub("", text)) for text in texts):
        yield from sorted(name for name in ignored if _only_skips(name, identity, graph))
    elif not any(_RESULTS.search(_NAMED_JOB.sub("", text)) for text in texts):
        named = {name.lower() for text in texts for name in _NAMED_JOB.findall(text)}
        read = {name for name in graph.nodes if any(node.job.id.lower() in named for node in graph.nodes[name].chain)}
        yield from sorted(ignored.difference(read, *map(graph.preceding_jobs, read)))


def _always_fails(job: Job) -> bool:
    """Return whether the first step of a job only fails, so that the job's condition decides its result."""
    return job.continue_on_error is None and any(
        step.run is not None and _FAILING_SCRIPT.fullmatch(step.run.text.strip())
        for step in job.steps[:1]
        if step.condition is None and step.continue_on_error is None
    )


def _only_skips(failed: str, identity: str, graph: JobGraph) -> bool:
    """Return whether a job has no failed job in its `needs` after an earlier failure, but only skipped ones."""
    needs = graph.nodes[identity].needs
    later = [name for name in needs if failed in graph.preceding_jobs(name)]
    is_needed = any(node.id in needs for node in graph.nodes[failed].chain)
    return bool(later) and not is_needed and all(graph.stops(failed, name) for name in later)


def _list_result_texts(job: Job) -> list[str]:
    settings = [*job.env.values(), *(step.condition for step in job.steps)]
    texts = [each.text for each in settings if each is not None] + [text for step in job.steps for text in step.texts]
    return list(filter(_RESULTS.search, texts))
