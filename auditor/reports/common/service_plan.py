"""Join the proven fixes of a service into steps, in a safe order. All formats share them."""

import re
from collections.abc import Iterator

from msgspec import Struct
from msgspec.structs import replace

from auditor.analysis.plan_limits import Limit, remove_limit, select_limit
from auditor.model.control import PEOPLE_CONTROL
from auditor.model.facts.services import FileEdit, ProvenFix
from auditor.model.record import group_by
from auditor.model.report import Report
from auditor.model.setting_change import GithubSetting
from auditor.reports.common.services import minimum, rows
from auditor.reports.common.words import one_line
from auditor.words import join_quoted

_ORDER = ("outsiders", "people", "", "rules")
"""Rules are last: by then, the people who approve have access, and the edits of files are merged."""
_EVENTS = re.compile(r"(?<=ml \()[a-z_, ]+(?=\)/)")
"""The events in the name of a job, such as `ci.yml (push)/deploy`."""
_PIN = re.compile(r"Pin `([\w.-]+/[\w.-]+)[^`]*` to a")


class Step(Struct, frozen=True):
    """One edit of a file, or the changes of one branch, approval gate or credential."""

    fixes: list[ProvenFix]

    @property
    def instructions(self) -> list[str]:
        """Return what to change, without the effects and the limits of GitHub's plans."""
        fixes = self.fixes[-1:] if self.adds_people else self.fixes  # the last one has the highest number
        texts = (
            one_line(remove_limit(fix.text, fix.plan_limit).removesuffix(f" {describe_effects(fix)}")) for fix in fixes
        )
        return [_join_events(same) for same in group_by(texts, _without_events).values()]

    @property
    def title(self) -> str:
        """Return the step as one instruction."""
        if moves := self.moves:
            names = join_quoted(sorted({name for move in moves for name in move.values}))
            return one_line(f"Move {names} to environment `{moves[0].name}` of {moves[0].repository}.")
        return one_line(f"Change {self.fixes[0].target}.") if self.details else self.instructions[0]

    @property
    def details(self) -> list[str]:
        """Return the instructions that the title does not contain."""
        return self.instructions if self.instructions[1:] and not self.moves else []

    @property
    def effects(self) -> list[str]:
        """Return what the step stops or deletes."""
        return list(dict.fromkeys(each.text for fix in self.fixes for each in fix.effects or ()))

    @property
    def adds_people(self) -> bool:
        """Return whether the later steps would block every change without this one."""
        return self.fixes[0].order == "people"

    @property
    def adds_writers(self) -> bool:
        """Return whether the people that this step adds are reviewers of pull requests, not approvers of a gate."""
        return self.adds_people and not self.fixes[0].control

    @property
    def adds_reviewers(self) -> bool:
        """Return whether the environment that this step moves secrets to must also have required reviewers."""
        return any("an environment with required reviewers" in fix.text for fix in self.fixes)

    @property
    def settings(self) -> list[GithubSetting]:
        """Return the settings on GitHub to change."""
        return list(dict.fromkeys(each for fix in self.fixes for each in fix.settings or ()))

    @property
    def moves(self) -> list[GithubSetting]:
        """Return the moves of secrets to an environment."""
        return [each for each in self.settings if each.type == "secret"]

    @property
    def edits(self) -> list[FileEdit]:
        """Return the changes of files."""
        edits = (each for fix in self.fixes for each in fix.edits or ())
        groups = group_by(edits, lambda each: (each.at, each.example or _without_events(each.text))).values()
        return [replace(same[0], text=_join_events([each.text for each in same])) for same in groups]

    @property
    def plan_limit(self) -> Limit:
        """Return the feature that the GitHub plan may lack."""
        return select_limit(fix.plan_limit for fix in self.fixes)


def describe_effects(fix: ProvenFix) -> str:
    """Return what a fix stops or deletes, as at the end of its text."""
    return " ".join(each.text for each in fix.effects or ())


def _without_events(text: str) -> str:
    return _EVENTS.sub("", text, 1)


def _join_events(texts: list[str]) -> str:
    """Return one instruction for the triggers of a job."""
    events = dict.fromkeys(match[0] for text in texts if (match := _EVENTS.search(text)))
    return _EVENTS.sub(", ".join(events), texts[0], 1)


def list_fixes(report: Report, name: str) -> list[ProvenFix]:
    """Return the fixes that a service needs, in the order of their proof: the last has the number after all of them.
    A service without a proven path that needs too few people has none."""
    service = report.services[name]
    return (service.plan or service.fixes) if service.open_paths or 0 < service.most < minimum(report) else []


def is_complete(report: Report, name: str) -> bool:
    """Return whether the fixes of a service are proven to give the required number of people."""
    fixes = list_fixes(report, name)
    return bool(fixes) and fixes[-1].least >= minimum(report)


def list_steps(report: Report, name: str) -> list[Step]:
    """Return the steps that lead a service to the required number of people."""
    groups = group_by(list_fixes(report, name), lambda fix: fix.target or _without_events(fix.text)).values()
    steps = sorted(map(Step, groups), key=lambda step: min(_ORDER.index(fix.order or "") for fix in step.fixes))
    # Rules that stop outsiders also need their approvers first.
    first = next((index for index, step in enumerate(steps) if step.fixes[0].target), 0)
    return _delay_pins(report, steps[:first] + sorted(steps[first:], key=lambda step: not step.adds_people))


def _delay_pins(report: Report, steps: list[Step]) -> list[Step]:
    """Return the steps with each pin after the edits of the pinned repository, which an earlier commit would lack."""

    def find_position(index: int) -> tuple[int, int]:
        pinned = find_pinned(steps[index].title)
        later = range(index + 1, len(steps)) if pinned else ()
        last = max((other for other in later if _edits_repository(report, steps[other], pinned)), default=index)
        return last, -index  # the step at `last` has the highest index

    return [steps[index] for index in sorted(range(len(steps)), key=find_position)]


def _edits_repository(report: Report, step: Step, repository: str) -> bool:
    """Return whether a step changes a file of a repository, whose name is in lowercase."""
    locations = (*(edit.at for edit in step.edits), *(fix.at for fix in step.fixes if not fix.settings))
    uris = (report.sources[at.source].uri.lower() for at in locations if at.source in report.sources)
    return any(uri.startswith((f"{repository}@", f"{repository}/")) for uri in uris)


def find_pinned(instruction: str) -> str:
    """Return the repository whose commit an instruction pins, in lowercase. Empty for other instructions."""
    match = _PIN.match(instruction)
    return match[1].lower() if match else ""


def list_all_steps(report: Report) -> Iterator[tuple[str, Step]]:
    """Yield the steps of each service whose number of people is not waived, with the name of the service."""
    names = (row.name for row in rows(report) if row.result.status != "waived")
    return ((name, step) for name in names for step in list_steps(report, name))


def find_example(report: Report, fix: ProvenFix) -> str:
    """Return the text to paste of the finding that requires a fix. That of a rule can have another number. If the
    findings of several resources have different texts for the line, none of them can replace it."""
    results = () if fix.target else (each for each in report.results if each.control == fix.control)
    examples = {
        result.subject: each.example
        for result in results
        for each in reversed(result.findings)
        if (each.fix_at or each.at) == fix.at and each.example
    }
    return next(iter(examples.values())) if len(set(examples.values())) == 1 else ""


def has_settings(report: Report) -> bool:
    """Return whether a plan or a finding that can fail the audit changes a setting on GitHub."""
    failed = [each for each in report.results if each.status == "fail" and each.enforced]
    names = (each.subject for each in failed if each.control == PEOPLE_CONTROL and each.subject in report.services)
    return any(each.settings for result in failed for each in result.findings) or any(
        fix.settings for name in names for fix in list_fixes(report, name)
    )
