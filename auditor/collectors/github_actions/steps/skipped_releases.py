"""Recognize the runs in which semantic-release ends before it publishes anything."""

import re
from collections.abc import Mapping

from auditor.analysis.steps.context import Actions
from auditor.analysis.steps.files.workspace import Workspace
from auditor.collectors.github_actions.parsing.workflow import Step
from auditor.collectors.github_actions.values.lookup import Lookup
from auditor.readers.text.files import Unreadable

_TOOL = "semantic-release"
_COMMAND = re.compile(r"(?:npx(?: -y| --yes)?|pnpm(?: dlx| exec)?|yarn(?: dlx)?|bunx) semantic-release(?:@[\w.^~]+)?")
"""Without options, variables and other commands, which can hide the pull request from the tool."""
_OVERRIDES = frozenset({"ci", "unset_gha_env", "GITHUB_ACTIONS", "GITHUB_EVENT_NAME", "GITHUB_REF"})
_SETTINGS = (
    "package.json",
    *(f".releaserc{suffix}" for suffix in ("", ".cjs", ".js", ".json", ".mjs", ".yaml", ".yml")),
    *(f"release.config.{suffix}" for suffix in ("cjs", "js", "mjs")),
)
_WITHOUT_CI = re.compile(r"""\b(?:ci['"]?\s*:\s*false|noCi)\b""")


def skips_release(step: Step, lookup: Lookup) -> bool:
    """Return whether a step only runs semantic-release, and all events of the run are open pull requests."""
    text = step.run.text if step.run is not None else step.uses.text if step.uses is not None else ""
    if _TOOL not in text or not (_COMMAND.fullmatch(text.strip()) or text.startswith(f"cycjimmy/{_TOOL}-action@")):
        return False
    is_overridden = any(not _OVERRIDES.isdisjoint(names) for names in (step.inputs, step.env, *lookup.env))
    return not is_overridden and all(event.name == "pull_request" and not event.merged for event in lookup.run.events)


def may_ignore_requests(workspace: Workspace) -> bool:
    """Return whether the settings may contain `ci: false`, with which semantic-release also publishes pull requests."""
    try:
        return any(_WITHOUT_CI.search(workspace.text(name, {}) or "") for name in _SETTINGS)
    except Unreadable:
        return True


def remove_release(actions: Actions, counts: Mapping[str, int]) -> None:
    """Remove the release and the package that were recorded after `counts`."""
    tags, uploads = counts["tag_creations"], counts["uploads"]
    actions.tag_creations[tags:] = [each for each in actions.tag_creations[tags:] if _TOOL not in each.tool]
    actions.uploads[uploads:] = [each for each in actions.uploads[uploads:] if _TOOL not in each.tool]
