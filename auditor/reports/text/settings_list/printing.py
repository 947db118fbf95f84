"""Print the list of `auditor explain --settings`: what an owner of the organization must change on GitHub.

`describe_settings` takes a report, and yields lines for the terminal. It changes nothing on GitHub. The list has:

1. The number of steps, why the list can be incomplete, and what to do first.
2. The owner's parts of the plan (`plan_parts`): the changes of settings and the Apps for the nightly audit, and later
   the deletion of moved secrets.
3. Rules that would answer open questions, and the bypasses (permissions to ignore branch rules) that the list keeps.

A step has a title, its changes, warnings, the link to the page on GitHub, and a command:

    2.1. Change the rules of `main` in my-org/pay.
       - Require a pull request ...
       https://github.com/my-org/pay/settings/rules
         gh api ...

The module `changes` decides which changes there are, and how they are grouped and ordered.
"""

import shlex
from collections.abc import Iterator, Sequence
from typing import NamedTuple

from rich.text import Text

from auditor.analysis.questions.commands import format_refresh, format_token
from auditor.analysis.questions.identities import shorten_id
from auditor.analysis.settings.commands import build_instructions, find_site, join_commands, name_repository
from auditor.model.record import group_by
from auditor.model.report import Report
from auditor.model.setting_change import GithubSetting
from auditor.readers.github_servers import find_github_site
from auditor.reports.common import shared
from auditor.reports.common.questions import list_due
from auditor.reports.common.words import one_line
from auditor.reports.text import emergency_bypass, plan_parts
from auditor.reports.text.edits import plan_edits, select_urgent
from auditor.reports.text.edits_list import offer_rest
from auditor.reports.text.lines import EMPTY, Line, unbroken
from auditor.reports.text.service_plan import INDENT, code, list_commands, sentence
from auditor.reports.text.settings_list.changes import (
    CHECK_CONTROL,
    Change,
    find_kept_bypasses,
    group_into_steps,
    list_finding_changes,
    list_plan_changes,
    merge_settings,
    select_short_list,
)
from auditor.words import join_quoted, plural


class NightlyApp(NamedTuple):
    """A read-only GitHub App that the nightly audit still needs."""

    link: str
    """URL of the page that creates the App."""
    repository: str
    """Where the audit runs."""
    environment: str
    """The environment that stores the secrets. Empty if the repository stores them."""
    secrets: Sequence[str]
    """Names of the secrets for its ID and its key."""


class _Step(NamedTuple):
    """A step of the list, without its number."""

    title: str
    lines: list[Line]


def describe_settings(
    report: Report, apps: Sequence[NightlyApp], explain: str, *, is_short: bool = False
) -> Iterator[Line]:
    """Yield the list. `explain`: the command `auditor explain` to print. `is_short`: list only the urgent changes."""
    plan_changes = list_plan_changes(report)
    all_changes = [*plan_changes, *list_finding_changes(report, plan_changes)]
    changes = select_short_list(all_changes) if is_short else all_changes
    omitted_count = len(all_changes) - len(changes)
    plan = plan_edits(report)
    edits = select_urgent(report, plan).edits if is_short else plan.edits
    environments = [edit.waits_for for edit in edits if edit.waits_for]
    # The check's token cannot read the secrets of an environment, so it could block the edits that use them.
    delayed = [change for change in changes if change.requires_check and environments]
    first_steps = [
        *_build_change_steps(report, [change for change in changes if change not in delayed]),
        *(_build_app_step(report, app) for app in apps),
    ]
    cleanup = [_build_cleanup_step(report, moves) for moves in _group_secret_moves(plan_changes)]
    last_steps = [*_build_change_steps(report, delayed), *cleanup]

    yield _describe_count(len(first_steps) + len(last_steps), omitted_count)
    for limit in _list_limits(report):
        yield from _paragraph(limit, "yellow")
    yield from plan_parts.advise_reading(setting for change in changes for setting in change.settings)
    edits_command = f"{explain} --edits" if is_short else f"{explain} --edits -v"
    if len(edits) > len(environments):
        yield from plan_parts.introduce(plan_parts.FIRST_EDITS, edits_command)
    yield from _list_steps(plan_parts.SETTINGS, first_steps)
    if environments:
        yield from plan_parts.introduce(plan_parts.LATE_EDITS, edits_command, environments)
    yield from _list_steps(plan_parts.CLEANUP, last_steps)
    yield from _describe_answers(report, explain)
    yield from _describe_kept_bypasses(report)
    yield from offer_rest(omitted_count, "setting")
    if first_steps or last_steps:
        yield from _paragraph("Then print this list again: a new rule can reveal a further setting.")


def _paragraph(text: str, style: str = "") -> list[Line]:
    """Return an empty line and a text without indentation."""
    return [EMPTY, sentence(text, 0, style)]


# The steps


def _list_steps(part: int, steps: list[_Step]) -> Iterator[Line]:
    """Yield a part of the plan, unless it has no steps."""
    if steps:
        yield from plan_parts.introduce(part)
    for number, step in enumerate(steps, 1):
        yield EMPTY
        yield Line(Text(f"{part}.{number}. {one_line(step.title)}", "bold"), 0, INDENT, keeps_code=True)
        yield from step.lines


def _build_change_steps(report: Report, changes: list[Change]) -> list[_Step]:
    return [_build_change_step(report, target.title, group) for target, group in group_into_steps(changes).items()]


def _build_change_step(report: Report, title: str, changes: list[Change]) -> _Step:
    """Return the step for changes with the same target: their texts and warnings, the pages, and one command."""
    settings = merge_settings(changes)
    all_instructions = build_instructions(settings, report.sources, report.scope.bypass_actors)
    # Deleting the old secrets is a later step.
    instructions = [instruction for instruction in all_instructions if not instruction.is_cleanup]

    lines = []
    if settings:  # otherwise, the title already consists of the texts
        texts = dict.fromkeys(text for change in changes for text in change.texts)
        lines += [Line(Text(one_line(f"- {text}")), INDENT, 2, keeps_code=True) for text in texts]
    warnings = [warning for change in changes for warning in change.warnings]
    warnings += [instruction.note for instruction in instructions]
    lines += [sentence(warning, INDENT, "yellow") for warning in dict.fromkeys(warnings) if warning]
    lines += _describe_environment(settings)
    lines += _offer_to_keep_bypasses(report, settings)
    pages = [instruction.page for instruction in instructions] or [shared.evidence_location(report, changes[0].at)]
    lines += [unbroken(one_line(page), INDENT, "cyan") for page in dict.fromkeys(pages)]
    lines += code(join_commands(instructions) or changes[0].example)
    return _Step(title, lines)


def _describe_environment(settings: list[GithubSetting]) -> Iterator[Line]:
    """Yield which branches an environment allows after a step, and how to fill its secrets."""
    allowed_refs: set[str] = set()
    for setting in settings:
        if setting.type == "environment_branches":
            allowed_refs.update(setting.values)
    if allowed_refs:
        yield sentence(f"The environment then allows only {join_quoted(sorted(allowed_refs))}.", INDENT)
    if any(setting.type == "secret" for setting in settings):
        yield sentence("Enter a new value for each secret. A later step deletes the old one.", INDENT)


def _offer_to_keep_bypasses(report: Report, settings: list[GithubSetting]) -> Iterator[Line]:
    """Yield how to declare the actors whose bypass a step removes, so that they keep it for emergencies."""
    actors = {setting.values[0] for setting in settings if setting.type == "bypass" and not setting.is_implied}
    offer, example = emergency_bypass.offer_to_declare(report, actors, "print this list again")
    if offer:
        yield sentence(offer, INDENT, "yellow")
        yield from code(example)
        yield EMPTY


def _build_app_step(report: Report, app: NightlyApp) -> _Step:
    """Return the step that creates an App, and stores its ID and its key as secrets."""
    options = f"--repo {name_repository(app.repository, find_site(app.repository, report.sources))}"
    if app.environment:
        options += f" --env {shlex.quote(app.environment)}"
    id_secret, key_secret = app.secrets
    save_key = "Generate a private key, and save it as `app.pem`. Then enter the App's ID, and delete the file."
    lines = [
        sentence("Open this link, create the App, and install it for all audited repositories.", INDENT),
        unbroken(one_line(app.link), INDENT, "cyan"),
        sentence(save_key, INDENT),
        *code(f"gh secret set {id_secret} {options} &&\ngh secret set {key_secret} {options} < app.pem"),
    ]
    return _Step("Create the read-only App for the nightly audit.", lines)


def _group_secret_moves(plan_changes: list[Change]) -> list[list[GithubSetting]]:
    """Return the moves of secrets to an environment, in one list for each repository."""
    moves = (move for change in plan_changes for move in change.moves if move.values)
    return list(group_by(moves, lambda move: move.repository).values())


def _build_cleanup_step(report: Report, moves: list[GithubSetting]) -> _Step:
    """Return the step that deletes the secrets of a repository that earlier steps moved to environments."""
    names = join_quoted(sorted({name for move in moves for name in move.values}))
    lines = []
    if any(move.is_shared for move in moves):
        note = "The organization stores a secret, so first move it in each repository that uses it."
        lines.append(sentence(note, INDENT))
    instructions = build_instructions(moves, report.sources)
    lines += list_commands(instruction for instruction in instructions if instruction.is_cleanup)
    return _Step(f"Delete the old {names} of {moves[0].repository}, and revoke the old values.", lines)


# The text before the steps


def _describe_count(step_count: int, omitted_count: int) -> Line:
    """Return the first line of the list. `omitted_count`: the number of changes that the short list leaves out."""
    if step_count > 1:
        count = f"{plural(step_count, 'step')}, in this order"
    elif step_count == 1:
        count = "1 step"
    elif omitted_count:
        count = "no urgent step was found"
    else:
        count = "no step was found"
    return sentence(f"Settings on GitHub for an owner: {count}. `auditor` changes nothing itself.", 0, "bold")


def _list_limits(report: Report) -> Iterator[str]:
    """Yield why the list can be incomplete."""
    if not any(source.kind == "live" and source.collector == "github" for source in report.sources.values()):
        yield "No settings were read from GitHub. Run `auditor doctor` to see what is missing."
        return
    if _lacks_permissions(report):
        site = find_github_site(report.sources.values())
        yield (
            "This token cannot read all settings, so steps can be missing. For the complete list, an owner runs "
            f"`{format_refresh(site)}`, and then this command with `GITHUB_TOKEN=$({format_token(site)})`."
        )
    if report.only:
        yield "This list contains only the controls of `--control`."
    elif _lacks_check_workflow(report):
        yield (
            "No workflow runs `auditor check`, so this list does not require it. To save a second visit, first run "
            "`auditor init --github-check`, and merge the workflow."
        )


def _lacks_permissions(report: Report) -> bool:
    """Return whether a token with more permissions would answer an open or confirmed question."""
    questions = (question for question in report.questions if question.state != "assumed")
    return any(answer.type == "permission" for question in questions for answer in question.answers)


def _lacks_check_workflow(report: Report) -> bool:
    """Return whether the control for the required check found no workflow to evaluate."""
    if CHECK_CONTROL not in report.controls:
        return False
    return all(result.status == "not_applicable" for result in report.results if result.control == CHECK_CONTROL)


# The text after the steps


def _describe_answers(report: Report, explain: str) -> Iterator[Line]:
    """Yield the branch rules that open questions offer as an answer. They are no steps, because other answers exist."""
    question_ids_by_rule: dict[str, list[str]] = {}
    for _, question in list_due(report):
        rule = next((answer for answer in question.answers if answer.needs == "rules"), None)
        if question.state == "open" and rule is not None:
            question_ids_by_rule.setdefault(rule.text, []).append(shorten_id(one_line(question.id)))
    if question_ids_by_rule:
        yield from _paragraph(
            f"These rules also answer open questions. For the other answers, run `{explain} QUESTION`."
        )
    for text, question_ids in question_ids_by_rule.items():
        yield sentence(f"{', '.join(question_ids)}: {text}", 2)


def _describe_kept_bypasses(report: Report) -> Iterator[Line]:
    """Yield the declared bypasses that this list keeps, and how to accept the finding that remains."""
    for service, actors in find_kept_bypasses(report).items():
        if not actors:
            continue
        names = join_quoted(sorted(actors))
        waiver_command = emergency_bypass.find_waiver_command(report, service)
        if waiver_command:
            next_step = "Let two people accept it with the report of the nightly audit, or for this token:"
        else:
            next_step = "After these steps, this list shows how to accept it."
        yield from _paragraph(
            f"{service} keeps the bypass of {names}, because `scope.bypass_actors` declares it. {next_step}"
        )
        yield from code(waiver_command, 0)
