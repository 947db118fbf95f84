"""Decide which checkouts a step may use, and mark its builds and checks if these contain another commit."""

from collections.abc import Mapping

from auditor.analysis.steps.images.build_context import GIT_CONTEXT
from auditor.analysis.steps.inputs.checked_out_code import CheckedOutCode
from auditor.analysis.steps.inputs.other_commits import mark_builds, mark_checks
from auditor.collectors.github_actions.parsing.workflow import Step
from auditor.collectors.github_actions.steps.passed_tests import may_use_folders
from auditor.collectors.github_actions.values.lookup import Lookup


def mark_other_commits(step: Step, lookup: Lookup, code: CheckedOutCode, counts: Mapping[str, int]) -> None:
    """Mark the builds and checks that were added after `counts`."""
    if not any(each.inputs for each in code.revisions) or _builds_from_git(step):
        return
    folders = sorted({each.folder for each in code.revisions})
    used = [name for name in folders if name == "." or len(folders) == 1 or may_use_folders(step, lookup, [name])]
    events = lookup.run.events
    pushed = [event.refs.texts for event in events if event.name == "push"]
    branches = [ref.removeprefix("refs/heads/") for refs in pushed for ref in refs or ()] if all(pushed) else []
    mark_builds(code, counts["builds"], used, branches)
    if any(event.runs_request_code for event in events):
        mark_checks(code, counts["checks"], used)


def _builds_from_git(step: Step) -> bool:
    """Return whether a step ignores the checkouts, because Docker fetches the commit of the run itself."""
    if step.uses is None or not step.uses.text.startswith("docker/build-push-action@"):
        return False
    return "context" not in step.inputs or GIT_CONTEXT in step.inputs["context"].text
