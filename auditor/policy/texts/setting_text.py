"""Add the commands for settings on GitHub to findings. A policy states only what to change."""

from collections.abc import Callable
from functools import cached_property

from msgspec import UNSET
from msgspec.structs import replace

from auditor.model.evidence import Evidence
from auditor.model.facts.hosting import Bypass
from auditor.model.ids import branch_id, rsplit_id
from auditor.model.place import Source
from auditor.model.record import group_by
from auditor.model.report import Finding
from auditor.model.setting_change import REQUIREMENT_TYPES, GithubSetting


class SettingCommands:
    """The commands for the repositories and rules of an audit."""

    def __init__(self, evidence: Evidence, find_source: Callable[[str], Source | None]) -> None:
        self._evidence, self._find_source = evidence, find_source

    @cached_property
    def _rules(self) -> dict[str, list[str]]:
        """Return ID of a branch -> IDs of its rules."""
        return group_by(self._evidence.branch_rule, lambda identity: rsplit_id(identity).parent)

    @cached_property
    def _bypasses(self) -> dict[str, list[Bypass]]:
        """Return ID of a branch -> the actors that can bypass its rules."""
        return group_by(self._evidence.bypass.values(), lambda bypass: bypass.target)

    def add_to(self, finding: Finding, repository: str) -> Finding:
        """Return a finding with the rules that its settings change, and with their command unless it has an example."""
        hosted = (
            self._evidence.hosted_repository.get(repository)
            if finding.settings or "gh api " in finding.example
            else None
        )
        if hosted is None or (source := self._find_source(hosted.at.source)) is None:
            return finding
        from auditor.analysis.settings.commands import build_instructions, join_commands, join_notes, name_server

        sources = {hosted.at.source: source}
        settings = [
            each for change in finding.settings or () for each in self._locate_bypass(self._choose_rule(change))
        ]
        finding = replace(finding, settings=settings or UNSET)
        if finding.example:
            return replace(finding, example=name_server(finding.example, repository, sources))
        instructions = build_instructions(settings, sources, self._evidence.scope.bypass_actors)
        fix = f"{finding.fix} {join_notes(instructions)}".strip()
        return replace(finding, fix=fix, example=join_commands(instructions))

    def _locate_bypass(self, change: GithubSetting) -> list[GithubSetting]:
        """Return the removal of an actor from each ruleset of the branch. Other changes stay as they are."""
        from auditor.analysis.settings.rules import locate_rule

        if change.type != "bypass" or change.rule:
            return [change]
        identities = self._rules.get(branch_id(change.repository, change.name), ())
        located = [locate_rule(change, each, self._evidence.branch_rule[each]) for each in identities]
        if located[1:] and change.values[0].startswith("user "):  # the user may only be a member of a listed team
            return [change]
        return [each for each in located if each.rule != "classic"] or [change]

    def _choose_rule(self, change: GithubSetting) -> GithubSetting:
        from auditor.analysis.settings.rules import choose_rule, find_kept

        if change.type not in REQUIREMENT_TYPES or change.repository not in self._evidence.hosted_repository:
            return change
        evidence, branch = self._evidence, branch_id(change.repository, change.name)
        rules = {identity: evidence.branch_rule[identity] for identity in self._rules.get(branch, ())}
        if change.type == "dismissals" and evidence.hosted_repository[change.repository].personal:
            rules = {}  # a classic rule has this setting only in organizations
        kept = find_kept(evidence.branch.get(branch), self._bypasses.get(branch, ()), evidence.scope.bypass_actors)
        return choose_rule(change, rules, kept)
