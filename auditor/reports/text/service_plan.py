"""The plan of one service: its steps with the commands and the text to paste, and the number of people after them."""

import shlex
from collections.abc import Iterable, Iterator

from rich.text import Text

from auditor.analysis.people.controls import NEED_SECOND_PERSON
from auditor.analysis.plan_limits import is_missing, select_limit
from auditor.analysis.settings.commands import Instruction, build_instructions
from auditor.model.control import PEOPLE_CONTROL
from auditor.model.facts.services import FileEdit
from auditor.model.place import At
from auditor.model.record import group_by
from auditor.model.report import Report
from auditor.reports.common import questions, services, shared, who
from auditor.reports.common.service_plan import Step, find_example, list_fixes, list_steps
from auditor.reports.common.words import escape_controls, escape_line, one_line
from auditor.reports.text import emergency_bypass, plan_parts
from auditor.reports.text.edits import list_edits
from auditor.reports.text.lines import EMPTY, Line, unbroken
from auditor.reports.text.quoting import read_line
from auditor.words import join_quoted, plural

INDENT = 3
_ALONE = (
    "If you work alone, no setting can require a second person. The audit can still fail if outsiders can change "
    "production, or if something gets worse. For that, add these values to `controls` in auditor.yaml, and run "
    "`auditor baseline`:"
)
_SETTINGS_ALONE = f"parameters: {{{PEOPLE_CONTROL}: {{minimum: 1}}}}\nadvise:" + "".join(
    f"\n  - {control}" for control in NEED_SECOND_PERSON
)


def describe_plan(report: Report, row: services.Row, explain: str) -> Iterator[Line]:
    """Yield the cheapest path of a service, its steps, and its questions. `explain`: the command, without arguments."""
    steps, required = list_steps(report, row.name), services.minimum(report)
    yield Line(Text.assemble((services.TITLE, "bold"), (f" (required: {required})", "dim")), 0, 2)
    if not row.is_met and row.service.paths:
        if people := who.describe(row.service.paths[0]):
            yield sentence(f"Who: {people}.", 2)
        yield sentence(row.service.paths[0].summary, 2)
    if waiver := shared.describe_waiver(report, row.result):
        yield sentence(f"Waiver: {waiver}", 2)
    yield from (line for text in _list_obstacles(steps, required) for line in (EMPTY, sentence(text, 0, "yellow")))
    if required == 2 and any(step.adds_writers for step in steps):
        yield from (EMPTY, sentence(_ALONE, 0), *code(_SETTINGS_ALONE, 0))
    yield from plan_parts.advise_reading(setting for step in steps for setting in step.settings)
    if steps:
        order = ", in this order" if steps[1:] else ""
        yield from (EMPTY, sentence(f"{plural(len(steps), 'step')}{order}. `auditor` changes nothing itself.", 0))
    for number, step in enumerate(steps, 1):
        yield EMPTY
        yield from _describe_step(report, row.name, step, number)
    yield from (EMPTY, sentence(_describe_outcome(report, row), 0, "bold"))
    if kept := sorted({actor for step in steps for actor in _list_spared_actors(report, step)}):
        yield sentence(f"The exception is the bypass of {join_quoted(kept)}, which `scope.bypass_actors` keeps.", 0)
    yield from _list_questions(report, row.name, explain)
    yield EMPTY
    if any(step.edits or not step.settings for step in steps) and list_edits(report):
        yield unbroken(f"Edits of files for all services: {explain} --edits", 0, "dim")
    if any(step.settings for step in steps):
        yield unbroken(f"Settings for an owner: {explain} --settings", 0, "dim")
    yield unbroken(f"All paths: {explain} {PEOPLE_CONTROL} {shlex.quote(one_line(row.name))}", 0, "dim")


def describe_steps(report: Report, name: str, numbers: list[int]) -> Iterator[Line]:
    """Yield some steps of a plan, if they have commands or text to paste."""
    steps = list_steps(report, name) if numbers and name in report.services else []
    yield from plan_parts.advise_reading(
        setting for number, step in enumerate(steps, 1) if number in numbers for setting in step.settings
    )
    for number, step in enumerate(steps, 1):
        if number in numbers and (step.settings or step.edits or step.effects):
            earlier = " Complete the earlier steps first." if number > 1 else ""
            yield from (EMPTY, sentence(f"This is step {number} of {len(steps)} in the plan of {name}.{earlier}", 0))
            yield from [sentence(step.plan_limit.text, 0)] if step.plan_limit and step.plan_limit.is_missing else []
            yield from _describe_step(report, name, step, number)


def _describe_step(report: Report, name: str, step: Step, number: int) -> Iterator[Line]:
    """Yield a step. Settings are prepared before a file depends on them, and old secrets are deleted last."""
    if _list_spared_actors(report, step):
        step = Step(emergency_bypass.list_remaining_fixes(report, step))
    yield Line(Text(f"{number}. {step.title}", "bold"), 0, INDENT, keeps_code=True)
    yield from (Line(Text(f"- {text}"), INDENT, 2, keeps_code=True) for text in step.details)
    if step.plan_limit and not step.plan_limit.is_missing:
        yield sentence(step.plan_limit.text, INDENT, "yellow")
    yield from (
        sentence(text, INDENT, "yellow")
        for text in (*step.effects, *emergency_bypass.warn_of_lapses(report, step.settings))
    )
    instructions = build_instructions(step.settings, report.sources, report.scope.bypass_actors)
    edited = {edit.at for edit in step.edits}
    others = (fix for fix in step.fixes if not (instructions and fix.settings) and not fix.edits)
    for fix in {fix.at: fix for fix in others if fix.at not in edited}.values():
        yield from _locate(report, fix.at)
        yield from code(find_example(report, fix))
    allowed = sorted({ref for each in step.settings if each.type == "environment_branches" for ref in each.values})
    if step.moves:
        text = (
            f"Create the environment if it is missing, allow only {join_quoted(allowed)}, and store a new value there."
        )
        yield sentence(text if allowed else "Store a new value in the environment.", INDENT)
    elif allowed[1:]:
        yield sentence(f"Allow {join_quoted(allowed)}.", INDENT)
    yield from list_commands(each for each in instructions if not each.is_cleanup)
    for edit in step.edits:
        yield from _describe_edit(report, edit)
    if step.moves:
        when = "After you have merged these edits" if step.edits else "Then"
        yield from (EMPTY, sentence(f"{when}, delete the old secret, and revoke its value.", INDENT))
        if any(move.is_shared for move in step.moves):
            yield sentence("The organization stores it, so first move it in each repository that uses it.", INDENT)
        yield from list_commands(each for each in instructions if each.is_cleanup)
    offer, example = emergency_bypass.offer_to_keep(report, name, step)
    yield from (EMPTY, sentence(offer, INDENT), *code(example)) if offer else ()


def _list_spared_actors(report: Report, step: Step) -> set[str]:
    """Return the declared actors whose bypass a printed step keeps. If the step changes nothing else, it is printed as
    a choice: remove the bypass, or accept it."""
    return emergency_bypass.list_kept(report, step) if emergency_bypass.list_remaining_fixes(report, step) else set()


def _list_obstacles(steps: list[Step], required: int) -> Iterator[str]:
    """Yield why settings and edits alone cannot give the required number."""
    people = services.describe_people(required)
    if (limit := select_limit(step.plan_limit for step in steps)) and limit.is_missing:
        numbers = ", ".join(str(number) for number, step in enumerate(steps, 1) if is_missing(step.plan_limit))
        yield f"You cannot require {people} on your GitHub plan. {limit.text} Steps that need an upgrade: {numbers}."
    for number, step in enumerate(steps, 1):
        if step.adds_people:
            yield (
                f"Too few people are known to have access to require {people}. If you cannot complete step {number}, "
                "stop there: the later steps would block every change."
            )
            return


def _describe_outcome(report: Report, row: services.Row) -> str:
    """Return the number of people after all steps, or why there are none."""
    required, fixes = services.minimum(report), list_fixes(report, row.name)
    people = services.describe_people(required)
    if row.result.accepted_bypass and not fixes:
        return f"A change needs {row.number}."
    if row.is_met and not fixes:
        return f"No step is needed to require {people}."
    if not fixes and (row.service.open_paths or 0 < row.service.most < required):
        return f"No steps were found that require {people} and still allow a deployment. Close each path separately."
    if not fixes:
        return f"No step is known to be needed to require {people}. The number of people depends on open questions."
    last = fixes[-1]
    if 0 < last.most < required:
        return (
            f"Then {services.describe_people(last.most)} are still enough, but {required} are required. This report "
            "has no further steps. Run the audit again afterward."
        )
    if last.least >= required:
        number = ("" if last.least == last.most else "at least ") + services.describe_people(last.least)
        return f"Then a change needs {number}. This was counted again with these changes."
    return f"Then every proven path needs at least {people}. Whether there are others depends on open questions."


def _list_questions(report: Report, name: str, explain: str) -> Iterator[Line]:
    """Yield the questions and assumptions of a service. A path for too few people hides the questions about others."""
    fixes = list_fixes(report, name)
    remaining = (fixes[-1].questions if fixes and fixes[-1].least < services.minimum(report) else None) or {}
    later = {name + key if key.startswith("#") else key: text for key, text in remaining.items()}
    rows: dict[str, list[tuple[str, str]]] = {"open": [], "assumed": [], "confirmed": []}
    numbered = questions.number(report)
    for label, question in numbered:
        if (reason := later.pop(question.id, "")) and question.state == "assumed":  # the steps make it decisive
            rows["open"].append((label, reason))
        elif reason or name in question.services:
            rows[question.state].append((label, question.text))
    short_ids = {each.label: each.short_id for each in numbered}
    names = [short_ids[label] for label, _ in (*rows["open"], *rows["assumed"])]
    rows["open"] += [("-", f"{text} For its answers, audit again after the steps.") for text in later.values()]
    for state, title in (("open", "Open questions:"), ("assumed", "The number assumes:")):
        yield from (EMPTY, Line(Text(title))) if rows[state] else ()
        for text, same in group_by(dict.fromkeys(rows[state]), lambda row: row[1]).items():
            label = ", ".join(name for name, _ in same)
            yield Line(Text.assemble((f"{label} ", "yellow"), one_line(text)), 2, len(same[0][0]) + 1)
    if names:
        yield unbroken(f"To answer one: {explain} {names[0]}", 2, "dim")


def list_commands(instructions: Iterable[Instruction]) -> Iterator[Line]:
    """Yield each command below its note and its page."""
    page = ""
    for each in instructions:
        yield from [sentence(each.note, INDENT)] if each.note else []
        yield from [unbroken(one_line(each.page), INDENT, "cyan")] if each.page not in ("", page) else []
        yield from code(each.command)
        page = each.page


def _describe_edit(report: Report, edit: FileEdit) -> Iterator[Line]:
    yield EMPTY
    yield from _locate(report, edit.at)
    yield sentence(edit.text, INDENT)
    yield from code(edit.example)


def _locate(report: Report, at: At) -> Iterator[Line]:
    """Yield a location, with its source line if it can be read."""
    yield unbroken(shared.evidence_location(report, at), INDENT, "cyan")
    if line := read_line(report, at).strip():
        yield unbroken(f"{at.line} │ {escape_line(line)}", INDENT, "dim")


def code(text: str, indent: int = INDENT) -> Iterator[Line]:
    """Return text to paste, which is not wrapped."""
    return (unbroken(line, indent + 2, "green") for line in escape_controls(text).strip("\n").split("\n") if text)


def sentence(text: str, indent: int, style: str = "") -> Line:
    """Return a paragraph."""
    return Line(Text(one_line(text), style), indent, keeps_code=True)
