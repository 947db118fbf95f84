"""Determine whether a job restores caches, and whether it can write those of the default branch."""

import re
from collections.abc import Iterator
from contextlib import suppress

from auditor.analysis.steps.inputs.sources import list_layer_caches
from auditor.analysis.tools.loading import find_action_row
from auditor.collectors.github_actions.calls.expand import JobNode
from auditor.collectors.github_actions.events.events import Event
from auditor.collectors.github_actions.known_actions.step import ActionStep
from auditor.collectors.github_actions.values.lookup import Lookup
from auditor.model.facts.inputs import Input
from auditor.readers.filter_patterns import is_selected
from auditor.readers.github_expressions import Prefix
from auditor.readers.text.files import Unreadable

_WRITING_EVENTS = frozenset(
    {"delete", "page_build", "push", "registry_package", "repository_dispatch", "schedule", "workflow_dispatch"}
)
"""On github.com, other events only read the caches of the default branch, unless `cache-mode` allows more."""
_SWITCHES = ("cache", "bundler-cache", "enable-cache", "use-cache")
_MANAGER = re.compile("packageManager")
_NPM = re.compile(r'"packageManager"\s*:\s*(?:[\[{][^\]]{0,400}?)?"\^?npm\b')
"""Since version 6, `actions/setup-node` uses a cache by default only for npm."""


def list_caches(step: ActionStep, lookup: Lookup) -> Iterator[Input]:
    """Yield the caches that an action restores."""
    sources = step.value("cache-from").splitlines()
    caches = list(list_layer_caches(sources, step.input_location("cache-from")))
    if _restores_cache(step):
        caches.append(Input(type="cache", name=step.name, origin="cache", at=step.at))
    can_read = not caches or {"none", "write-only"}.isdisjoint(_list_modes(lookup.node))
    return (cache for cache in caches if can_read or cache.origin != "cache")


def _restores_cache(step: ActionStep) -> bool:
    if switches := [step.value(name).lower() for name in _SWITCHES if step.value(name)]:
        return switches[0] not in {"false", "none"}
    if step.name == "actions/setup-node" and (step.version or 5) >= 5:
        with suppress(Unreadable):
            field = _MANAGER if (step.version or 5) == 5 else _NPM
            if not field.search(step.context.workspace.text("package.json", {}) or ""):
                return False
        return step.may_be_enabled("package-manager-cache", default=True)
    rule = find_action_row(step.name)
    if first_version := rule.lists.get("caches_since"):
        return step.version is None or step.version >= int(first_version)
    if "caches_unless_disabled" in rule.traits:
        return not step.is_enabled("cache-disabled")
    is_named = "cache" in step.name.partition("/")[2] and not step.name.endswith("/save")
    return (is_named and not step.is_enabled("lookup-only")) or "type=gha" in step.value("set")


def _list_modes(node: JobNode) -> set[str]:
    """Return `cache-mode` of a job and of the jobs that call it, each of which limits it."""
    return {mode.text.strip() for each in node.chain if (mode := each.job.cache_mode or each.workflow.cache_mode)}


def writes_cache(lookup: Lookup, *, for_outsiders: bool = False) -> bool:
    """Return whether a run of a job can write the caches of the default branch. Its code needs no cache step for this.
    `for_outsiders`: only for the events that a person without write access can cause."""
    modes, run = _list_modes(lookup.node), lookup.run
    is_allowed = bool(modes) or run.host not in {"", "github.com"}
    return modes.isdisjoint({"none", "read"}) and any(
        (is_allowed or event.name in _WRITING_EVENTS) and _runs_for_default_branch(event, run.default_branch)
        for event in run.events
        if not (for_outsiders and event.name in _WRITING_EVENTS)
    )


def _runs_for_default_branch(event: Event, branch: str) -> bool:
    if event.name == "push":
        names, trigger = [branch] if branch else ["main", "master"], event.trigger
        return event.cause == "push" and any(
            not trigger.branches or is_selected(trigger.branches, name) for name in names
        )
    refs = [ref.text if isinstance(ref, Prefix) else str(ref) for ref in event.refs.options]
    return not all(ref.startswith(("refs/pull/", "refs/tags/", "refs/heads/gh-readonly-queue/")) for ref in refs)
