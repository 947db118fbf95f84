"""Recognize the runs in which semantic-release ends before it publishes anything."""

from __future__ import annotations

from collections.abc import Mapping

from auditor.analysis.steps.context import Actions
from auditor.analysis.steps.workspace import Workspace
from auditor.collectors.github_actions.lookup import Lookup
from auditor.collectors.github_actions.workflow import Step
from auditor.readers.text.files import Unreadable
from auditor.readers.text.regex import compile_lazily
from auditor.readers.text.yaml import TextError, parse

_TOOL = "semantic-release"
_COMMAND = compile_lazily(
    r"(?:npx(?: -y| --yes)?|pnpm(?: dlx| exec)?|yarn(?: dlx)?|bunx) semantic-release(?:@[\w.^~]+)?"
)
"""Without options, variables and other commands, which can hide the pull request from the tool."""
_OVERRIDES = frozenset({"ci", "unset_gha_env", "GITHUB_ACTIONS", "GITHUB_EVENT_NAME", "GITHUB_REF"})
_OTHER_SETTINGS = frozenset({"branch", "branches", "working_directory"})
_BRANCH = compile_lazily(r"[\w./-]+")
_SETTINGS = (
    "package.json",
    *(f".releaserc{suffix}" for suffix in ("", ".cjs", ".js", ".json", ".mjs", ".yaml", ".yml")),
    *(f"release.config.{suffix}" for suffix in ("cjs", "js", "mjs")),
)
_WITHOUT_CI = compile_lazily(r"""\b(?:ci['"]?\s*:\s*false|noCi)\b""")


def skips_release(step: Step, lookup: Lookup) -> bool:
    """Return whether a step only runs semantic-release, and all events of the run are open pull requests."""
    events = lookup.run.events
    return _runs_tool(step, lookup) and all(event.name == "pull_request" and not event.merged for event in events)


def publishes_nothing(step: Step, lookup: Lookup, workspace: Workspace) -> bool:
    """Return whether a step only runs semantic-release, which ends early for the events of the run."""
    is_request = skips_release(step, lookup) and not _may_ignore_requests(workspace)
    return is_request or _is_for_other_branches(step, lookup, workspace)


def _is_for_other_branches(step: Step, lookup: Lookup, workspace: Workspace) -> bool:
    """Return whether a step only runs semantic-release, whose setting `branches` selects no branch of the run."""
    if not _runs_tool(step, lookup) or lookup.folder_of(step) or not _OTHER_SETTINGS.isdisjoint(step.inputs):
        return False
    refs = lookup.run.github(("ref",)).texts if all(event.name == "push" for event in lookup.run.events) else None
    branches = _read_branches(workspace) if refs else []
    return bool(branches) and {f"refs/heads/{name}" for name in branches}.isdisjoint(refs or ())


def _read_branches(workspace: Workspace) -> list[str]:
    """Return the branches that semantic-release publishes, [] unless a YAML or JSON file lists all their names."""
    try:
        files = {name: text for name in _SETTINGS if (text := workspace.text(name, {}))}
        if any(name.endswith("js") for name in files):
            return []
        roots = [
            root.get("release") if name == "package.json" else root for name in files for root in parse(files[name])
        ]
    except (TextError, Unreadable):
        return []
    settings = [root.get("branches") for root in roots if root is not None]
    items = (settings[0].items or [settings[0]]) if len(settings) == 1 and settings[0] is not None else []
    names = [item.text_at() or item.text_at("name") for item in items]
    return names if all(map(_BRANCH.fullmatch, names)) else []


def _runs_tool(step: Step, lookup: Lookup) -> bool:
    text = step.run.text if step.run is not None else step.uses.text if step.uses is not None else ""
    if _TOOL not in text or not (_COMMAND.fullmatch(text.strip()) or text.startswith(f"cycjimmy/{_TOOL}-action@")):
        return False
    return all(map(_OVERRIDES.isdisjoint, (step.inputs, step.env, *lookup.env)))


def _may_ignore_requests(workspace: Workspace) -> bool:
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
