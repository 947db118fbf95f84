"""What a step of a plan means for bypass lists: how to keep a bypass for emergencies, and which confirmations lapse."""

from collections.abc import Iterable, Iterator

from msgspec.structs import replace

from auditor.analysis.questions.accepted_bypasses import find_waived, is_declared
from auditor.analysis.saved_commands import format_waive
from auditor.model.control import PEOPLE_CONTROL
from auditor.model.facts.services import ProvenFix
from auditor.model.ids import split_id
from auditor.model.report import Report
from auditor.model.setting_change import GithubSetting
from auditor.readers.text.flow_style import flow_style
from auditor.reports.common.problems import list_problems
from auditor.reports.common.service_plan import Step
from auditor.words import inflect, join_quoted

_KEEP = "To keep this bypass for emergencies instead"


def list_kept(report: Report, step: Step) -> set[str]:
    """Return the actors whose bypass a step removes, although auditor.yaml keeps it."""
    return {each.values[0] for fix in step.fixes for each in fix.settings or () if _is_kept(report, fix, each)}


def list_remaining_fixes(report: Report, step: Step) -> list[ProvenFix]:
    """Return the fixes of a step without the removals of kept bypasses. A fix with only such settings is left out."""
    fixes = []
    for fix in step.fixes:
        settings = [setting for setting in fix.settings or () if not _is_kept(report, fix, setting)]
        if settings or not fix.settings:
            fixes.append(replace(fix, settings=settings))
    return fixes


def _is_kept(report: Report, fix: ProvenFix, setting: GithubSetting) -> bool:
    """Return whether a setting of a fix removes the bypass of a declared actor that outsiders cannot use."""
    is_removal = setting.type == "bypass" and fix.order != "outsiders"
    return is_removal and is_declared(report.scope.bypass_actors, setting.values[0])


def offer_to_keep(report: Report, name: str, step: Step) -> tuple[str, str]:
    """Return the next instruction to keep the bypasses that a step removes, and its text to paste. Both can be empty."""
    actors = {actor for each in step.settings if each.type == "bypass" and not each.is_implied for actor in each.values}
    if not actors or report.services[name].open_paths or name in find_waived(report):
        return "", ""
    if (offer := offer_to_declare(report, actors, "run the audit again"))[0]:
        return offer
    if command := find_waiver_command(report, name):
        return f"{_KEEP}, let two people accept it, and run the audit again:", command
    return f"{_KEEP}, make the other changes, and run the audit again.", ""


def offer_in_advance(report: Report) -> tuple[str, str]:
    """Return how to keep a bypass before an owner prints the settings, and an example. Both are empty if the team has
    declared a bypass, or if nothing suggests one."""
    settings = (each for result in report.results for finding in result.findings for each in finding.settings or ())
    actors = sorted({each.values[0] for each in settings if each.type == "bypass"})
    is_hidden = any(gap.code == "bypass.hidden-list" for gap in report.gaps)
    if report.scope.bypass_actors or not (actors or is_hidden):
        return "", ""
    text = (
        "These settings remove each bypass of the branch rules. To keep one for emergencies, first merge a line like "
        "this under `scope` in auditor.yaml:"
    )
    return text, f"bypass_actors: {flow_style(actors or ['organization owners'])}"


def offer_to_declare(report: Report, actors: Iterable[str], then: str) -> tuple[str, str]:
    """Return the instruction to declare these actors, and its text to paste. Both are empty if all are declared."""
    declared = report.scope.bypass_actors
    if not (missing := sorted(actor for actor in actors if not is_declared(declared, actor))):
        return "", ""
    line = f"bypass_actors: {flow_style([*declared, *missing])}"
    if any(key.partition(".")[0] not in {"process", "services"} for key in report.scope.places):
        return f"{_KEEP}, set this under `scope` in auditor.yaml, and {then}:", line
    return f"{_KEEP}, add this to auditor.yaml, and {then}:", f"scope:\n  {line}"


def find_waiver_command(report: Report, name: str) -> str:
    """Return the command that accepts the declared bypasses of a service. Empty while it has other paths."""
    for problem in list_problems(report) if report.services[name].declared_bypass else ():
        if any((each.control, each.subject) == (PEOPLE_CONTROL, name) for each in problem.own_results):
            if report.saved_as:
                return format_waive(report.saved_as, problem.id)
            return f"auditor waive {problem.id} --reason TODO --requested-by TODO --approved-by TODO"
    return ""


def warn_of_lapses(report: Report, settings: list[GithubSetting]) -> Iterator[str]:
    """Yield a warning if a step edits a ruleset whose bypass list has a confirmation."""
    lapsing = [
        line.question
        for line in report.confirmations
        if (line.is_valid or line.state in {"not judged", "contradicted"})
        and any(_ends(each, line.question, has_actors=bool(line.bypass_actors)) for each in settings)
    ]
    if lapsing:
        yield (
            f"The {inflect(len(lapsing), 'confirmation')} of {join_quoted(lapsing)} "
            f"{inflect(len(lapsing), 'lapses', 'lapse')} with this change of a ruleset. Afterward, let an "
            "administrator run the audit, and paste the new entry."
        )


def _ends(change: GithubSetting, question: str, *, has_actors: bool) -> bool:
    """Return whether a change ends a confirmation. That of a list with actors also covers the rules of the other
    rulesets of the branch."""
    repository, name = split_id(question)
    if name == f"ruleset/{change.ruleset}/bypass":  # that of an organization has the same ID in all repositories
        return True
    changes_rules = change.rule not in {"", "classic"} and change.type not in {"bypass", "ref_rules"}
    return has_actors and changes_rules and repository == change.repository
