"""Decide which options of a choice select production, by comparing them with the targets of other jobs.

An option is production if its name indicates this, or if a production job or a release deploys to it. The other options
of its list are then other environments, also in the lists of other jobs.
"""

import re
from collections.abc import Sequence

from auditor.analysis.production.changes import Change, list_credentials
from auditor.analysis.scope.declared import list_targets, matches_any
from auditor.analysis.vocabulary.stages import names_other_environment, names_production
from auditor.model.configuration import Scope
from auditor.model.evidence import Assumed
from auditor.model.facts.actions import Touch
from auditor.words import clip

MAY_BE_PRODUCTION = re.compile(
    r"(?i)(?<![a-z])(?:all|both|every\w*|default|main|master|stable|release|public|blue|green|canary|primary|secondary|dr"
    r"|eu|us|uk|ap|emea|apac|europe|asia|(?:north|south|east|west|central)+(?:eu|europe|us|asia)?)(?![a-z])|^$"
)
"""Options that can include production, or be one of its regions or copies."""


def mark_other_options(changes: Sequence[Change], scope: Scope) -> list[Assumed]:
    """Set `Selection.others` for each job, and return the assumptions about jobs that also offer production."""
    jobs = {change.job.identity: (change.job, change.job.selection) for change in changes if change.job.selection}
    if not jobs:
        return []
    fixed = list(filter(_is_fixed_production, changes))
    targets = {name.lower() for change in fixed for name in list_targets(change.touch)}
    named = [change for change in fixed if change.sign != "unnamed"]
    keys = {name for change in named for name in list_credentials(change.touch, change.job)}
    declared = [*scope.production.environments, *scope.production.namespaces, *scope.production.clusters]
    parts = targets | {part for name in targets for part in re.split(r"[-_.]", name)}

    def is_production(option: str) -> bool:
        return names_production(option) or option.lower() in parts or matches_any(declared, option)

    lists = [selection.offered for _, selection in jobs.values() if selection.is_environment]
    siblings = {option for offered in lists if any(map(is_production, offered)) for option in offered}
    assumptions = []
    for job, selection in jobs.values():
        is_apart = bool(keys) and selection.is_environment and keys.isdisjoint(job.context.secrets)
        unnamed = [option for option in selection.offered if not names_other_environment(option)]
        is_apart = is_apart and len(unnamed) > 1 and not job.has_identity and not job.has_gate
        is_copy = selection.is_environment and 2 * len(siblings.intersection(selection.offered)) > len(
            selection.offered
        )
        omits_production = is_copy and not any(map(is_production, selection.offered))
        own = {name.lower() for touch in job.actions.touches for name in _list_changed(touch)}
        is_production_job = job.named_stages == {"production"} or not own.isdisjoint(targets)
        is_settled = job.declaration(scope) or (is_production_job and not any(map(is_production, selection.offered)))
        selection.others = frozenset(
            option
            for option in selection.secrets
            if not (is_production(option) or is_settled)
            if names_other_environment(option)
            or ((is_apart or omits_production or option in siblings) and not MAY_BE_PRODUCTION.search(option))
        )
        assumed = sorted(option for option in selection.others if not names_other_environment(option))
        if assumed and not selection.is_elsewhere:
            value = f"these options are assumed not to be production: {clip(', '.join(assumed))}"
            what = f"other options in {job.identity}"
            line = job.setting("jobs")
            values = tuple(map(str, assumed))
            assumptions.append(
                Assumed(
                    what=what, value=value, line=line, code="job.other-options", subject=job.identity, values=values
                )
            )
    return assumptions


def _list_changed(touch: Touch) -> list[str]:
    """Return the environment and namespace that an action changes. Several environments can share a cluster."""
    return [name for name in (touch.environment, touch.namespace) if name and touch.verb != "observe"]


def _is_fixed_production(change: Change) -> bool:
    """Return whether a change has a fixed target, and is named production or made only for releases."""
    job, touch = change.job, change.touch
    if job.selection or change.is_side_site or touch.verb == "observe" or touch.commits or not list_targets(touch):
        return False
    is_release = not {"tag", "release"}.isdisjoint(job.causes) and {"tag", "release", "manual"}.issuperset(job.causes)
    is_likely = change.sign == "unnamed" and (is_release or change.is_in_scope)
    return is_likely or change.sign in {"declared", "production"}


def is_other_option(change: Change) -> bool:
    """Return whether the target of a change is an option for another environment."""
    selection, targets = change.job.selection, list_targets(change.touch)
    if selection is None or selection.is_elsewhere or change.sign not in {"production", "unnamed"}:
        return False
    return not selection.others.isdisjoint(targets) and not any(map(names_production, targets))


def has_only_other_options(change: Change) -> bool:
    """Return whether only options for other environments start an unnamed deployment."""
    selection = change.job.selection
    return selection is not None and change.sign == "unnamed" and selection.is_elsewhere
