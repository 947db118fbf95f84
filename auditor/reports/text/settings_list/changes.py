"""Collect the changes of settings on GitHub that a report calls for, and group them into steps in a safe order.

The changes have two origins: enforced findings, and the *plans* of services. A plan contains the fixes after which a
change to production needs the required number of people. Both can require the same setting, whose text then appears
only once.

Changes with the same `Target` are one step. For example, "require a pull request" and "block force pushes" for `main`
become the step "Change the rules of `main` in my-org/pay."

A *bypass* is the permission of an actor, such as a team, to ignore the rules of a branch. Plans remove bypasses. This
list *keeps* those that `scope.bypass_actors` in auditor.yaml declares, unless *outsiders* (people without write
access) can use them. `plan_limit` refers to GitHub's subscription, which does not offer every fix.
The *short list* is the list without `-v`.
"""

from collections.abc import Collection, Iterator
from typing import NamedTuple

from msgspec import UNSET, Struct
from msgspec.structs import replace

from auditor.analysis.plan_limits import is_missing
from auditor.analysis.settings.commands import build_instructions, join_commands, join_notes
from auditor.model.control import PEOPLE_CONTROL
from auditor.model.facts.services import ProvenFix
from auditor.model.place import At
from auditor.model.record import group_by
from auditor.model.report import Finding, Report, Result
from auditor.model.setting_change import GithubSetting
from auditor.reports.common.service_plan import Step, list_all_steps
from auditor.reports.common.tiers import Tiers
from auditor.reports.text import emergency_bypass, plan_parts
from auditor.reports.text.edits import is_for_owner, is_setting
from auditor.words import join_quoted

CHECK_CONTROL = "audit.check_required"
"""The control that requires `auditor check` as a status check of pull requests."""
_STEP_ORDER = ("people", "environment", "gate", "repository", "branch", "manual")
"""The rules of branches are late, so that the people and settings that they need exist."""
_NOT_REPORTED = (
    "This list does not require the check yet, because it has not reported for a merged pull request. A required check "
    "that never reports blocks every merge. Merge its workflow with a pull request, and print this list again."
)


class Target(NamedTuple):
    """What the changes of one step have in common."""

    kind: str
    """A word of `_STEP_ORDER`."""
    title: str


class Change(Struct, frozen=True, kw_only=True):
    """A step of a plan, or the fix of a finding."""

    texts: list[str]
    """What to change. Empty if an earlier change already states it."""
    at: At
    settings: list[GithubSetting] = []
    """The settings that a command changes. Empty if there is no command."""
    moves: list[GithubSetting] = []
    """The secrets that a plan moves to an environment, with or without a command. A later step deletes the old ones."""
    warnings: list[str] = []
    example: str = ""
    """Text to paste, if there is no command."""
    adds_people: bool = False
    """Whether it adds the reviewers or approvers that later steps need."""
    is_urgent: bool = True
    """Whether the short list needs a step for this change. It does for all changes of plans."""
    is_severe: bool = False
    """Whether it fixes a finding with severity high."""
    requires_check: bool = False
    """Whether it makes `auditor check` a required status check."""

    @property
    def target(self) -> Target:
        """Return the step that this change belongs to."""
        if not self.settings:
            return Target("people" if self.adds_people else "manual", " ".join(self.texts))
        first = self.settings[0]
        if first.type in ("self_review", "environment_bypass"):  # apart, because the GitHub plan can reject them
            return Target("gate", f"Change the approval gate `{first.name}` of {first.repository}.")
        if first.type in ("secret", "environment_branches"):
            return Target("environment", f"Change environment `{first.name}` of {first.repository}.")
        if first.name:
            branch = first.name.removeprefix("refs/heads/")
            return Target("branch", f"Change the rules of `{branch}` in {first.repository}.")
        return Target("repository", f"Change the settings of {first.repository}.")


def list_plan_changes(report: Report) -> list[Change]:
    """Return what the plans of all services change on GitHub."""
    changes = []
    described_settings: set[GithubSetting] = set()  # services can share a repository
    for service, step in list_all_steps(report):
        change = _build_step_change(report, service, step, described_settings)
        if change is not None:
            changes.append(change)
            described_settings.update(change.settings)
    return changes


def list_finding_changes(report: Report, plan_changes: list[Change]) -> list[Change]:
    """Return the fixes of findings, without the texts that a plan already has."""
    planned_settings = {_identify(setting) for change in plan_changes for setting in change.settings}
    tiers = Tiers(report)
    changes = (
        _build_finding_change(report, result, finding, planned_settings, tiers)
        for result, finding in _list_findings(report)
    )
    return [change for change in changes if change is not None]


def select_short_list(changes: list[Change]) -> list[Change]:
    """Return the urgent changes, and the severe ones that the same commands can make.

    To make these later, an owner would edit the ruleset again, which ends the confirmation of its bypass list.
    """
    urgent_targets = {change.target for change in changes if change.is_urgent}
    return [change for change in changes if change.is_urgent or (change.is_severe and change.target in urgent_targets)]


def group_into_steps(changes: list[Change]) -> dict[Target, list[Change]]:
    """Return the changes of each step, in the order in which an owner can make them."""
    groups = group_by(changes, lambda change: change.target)
    targets = sorted(groups, key=lambda target: _STEP_ORDER.index(target.kind))
    return {target: groups[target] for target in targets}


def merge_settings(changes: list[Change]) -> list[GithubSetting]:
    """Return the settings of a step. One that a fix only implies is left out if another fix names it."""
    settings = [setting for change in changes for setting in change.settings]
    named = {_identify(setting) for setting in settings if not setting.is_implied}
    return [setting for setting in settings if not (setting.is_implied and _identify(setting) in named)]


def find_kept_bypasses(report: Report) -> dict[str, set[str]]:
    """Return for each service with a plan the actors whose bypass the plan removes, and this list keeps."""
    actors_by_service: dict[str, set[str]] = {}
    for service, step in list_all_steps(report):
        actors_by_service.setdefault(service, set()).update(emergency_bypass.list_kept(report, step))
    return actors_by_service


def _build_step_change(
    report: Report, service: str, step: Step, described_settings: Collection[GithubSetting]
) -> Change | None:
    """Return what a step of a plan changes on GitHub, or None. `described_settings` already have a text."""
    fixes = emergency_bypass.list_remaining_fixes(report, step)
    if not fixes:
        return None
    remaining_step = Step(fixes)
    settings = remaining_step.settings
    is_on_github = bool(settings) or remaining_step.adds_people or is_setting(report, fixes[0].at)
    if not is_on_github:
        return None

    warnings = [*step.effects, *emergency_bypass.warn_of_lapses(report, settings)]
    if step.plan_limit:
        warnings.append(step.plan_limit.text)
    if step.adds_people:
        warnings.append(
            f"If you cannot complete this step, stop here: the later steps would block every change to {service}."
        )

    def is_described(fix: ProvenFix) -> bool:
        return bool(fix.settings) and all(setting in described_settings for setting in fix.settings or ())

    has_command = any(instruction.command for instruction in build_instructions(settings, report.sources))
    # Without a command, the texts are the title of the step, so it needs all of them.
    new_fixes = [fix for fix in fixes if not is_described(fix)] if has_command else fixes
    texts = []
    if remaining_step.moves and not has_command:
        texts = _describe_manual_move(remaining_step)
    elif new_fixes:
        new_step = Step(new_fixes)
        texts = new_step.details or [new_step.title]
    return Change(
        texts=texts,
        at=fixes[0].at,
        settings=settings if has_command else [],
        moves=remaining_step.moves,
        warnings=warnings,
        adds_people=step.adds_people,
    )


def _describe_manual_move(step: Step) -> list[str]:
    """Return how to prepare an environment without a command. Jobs need the old secrets until their edits are merged."""
    first = step.moves[0]
    names = join_quoted(sorted({name for move in step.moves for name in move.values}))
    texts = [f"Add {names} to environment `{first.name}` of {first.repository}."]
    if refs := sorted({ref for each in step.settings if each.type == "environment_branches" for ref in each.values}):
        texts.append(f"Create the environment if it is missing, and allow only {join_quoted(refs)}.")
    if step.adds_reviewers:
        texts.append(
            'Add required reviewers, turn on "Prevent self-review", and turn off the bypass for administrators.'
        )
    return [*texts, f"Enter a new value for each secret, and keep the old secret until part {plan_parts.CLEANUP}."]


def _list_findings(report: Report) -> Iterator[tuple[Result, Finding]]:
    """Yield the findings about settings on GitHub, except postponed and waived ones."""
    for result in report.results:
        # The plans contain the fixes for `PEOPLE_CONTROL`.
        if result.status == "fail" and result.enforced and result.control != PEOPLE_CONTROL:
            for finding in result.findings:
                if is_for_owner(report, result, finding):
                    yield result, finding


def _build_finding_change(
    report: Report, result: Result, finding: Finding, planned_settings: set[GithubSetting], tiers: Tiers
) -> Change | None:
    """Return the change that fixes a finding. None if a plan has it, and the finding has no command to add."""
    control = report.controls[result.control]
    settings = finding.settings or []
    fix = finding.fix or control.remediation
    is_planned = _is_planned(settings, planned_settings)
    change = Change(
        texts=[],
        at=finding.at,
        is_urgent=is_planned or tiers.is_urgent(result),
        is_severe=control.severity == "high",
        requires_check=result.control == CHECK_CONTROL,
    )

    instructions = build_instructions(settings, report.sources, report.scope.bypass_actors)
    if join_commands(instructions) and not is_missing(finding.plan_limit):
        if notes := join_notes(instructions):
            fix = fix.replace(f" {notes}", "")  # the step shows the notes once, as warnings
        warnings = list(emergency_bypass.warn_of_lapses(report, settings))
        return replace(change, texts=[] if is_planned else [fix], settings=settings, warnings=warnings)

    if is_planned:
        return None
    # A status check has no name in `values` until it has reported.
    if any(setting.type == "checks" and not setting.values for setting in settings):
        return replace(change, texts=[finding.message], warnings=[_NOT_REPORTED])
    return replace(change, texts=[finding.message, fix], example="" if settings else finding.example)


def _is_planned(settings: list[GithubSetting], planned_settings: set[GithubSetting]) -> bool:
    """Return whether plans make all these changes. The number of approvals counts only if there is no other change."""
    main_settings = [setting for setting in settings if setting.type != "approvals"] or settings
    return bool(main_settings) and all(_identify(setting) in planned_settings for setting in main_settings)


def _identify(setting: GithubSetting) -> GithubSetting:
    """Return a value that is equal if a plan and a finding make the same change."""
    values = () if setting.type == "environment_branches" else setting.values
    return replace(setting, rule="", ruleset=0, kept=UNSET, values=values, is_implied=False)
