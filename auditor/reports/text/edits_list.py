"""The list of `auditor explain --edits`: the changes of files of all plans and findings, in a safe order."""

from collections.abc import Iterator

from rich.text import Text

from auditor.model.control import PREREQUISITES
from auditor.model.record import group_by
from auditor.model.report import Report
from auditor.reports.common.problem_parts import split_sentences
from auditor.reports.common.problems import list_problems
from auditor.reports.common.service_plan import has_settings, list_all_steps
from auditor.reports.common.words import one_line
from auditor.reports.text import emergency_bypass, plan_parts
from auditor.reports.text.edits import Edit, Plan, plan_edits, select_urgent
from auditor.reports.text.lines import EMPTY, Line, unbroken
from auditor.reports.text.service_plan import INDENT, code, sentence
from auditor.words import join_words, plural, shorten_list

_STARTER = "The starter, with a separate release for each step"
_BEFORE_ROUND = "Merge the edits above, and release once. Before that, the following edits can stop releases or Pods."
_BEFORE_PINS = "Merge the edits above first. Each of the following pins must name a commit that contains them."
_LONG_NOTES = 80
"""Number of characters from which a file's edits do not repeat the sentences that follow their instruction."""


def describe_edits(report: Report, explain: str, prerequisite: int = 0, *, is_short: bool = False) -> Iterator[Line]:
    """Yield the list. `explain`: the command, without arguments. `prerequisite`: the number of the only one to plan.
    `is_short`: list only the urgent edits."""
    whole = plan_edits(report, list_problems(report), prerequisite)
    plan = select_urgent(report, whole) if is_short else whole
    edits, left_out = plan.edits, len(whole.edits) - len(plan.edits)
    nothing = "no urgent edit was found" if left_out else "no edit was found"
    count = plural(len(edits), "edit") if edits else nothing
    yield sentence(f"Edits of files for your team: {count}. `auditor` changes nothing itself.", 0, "bold")
    if prerequisite:
        text = f'This list contains only the edits that the prerequisite "{PREREQUISITES[prerequisite]}" needs.'
        yield from (EMPTY, sentence(text, 0))
    if report.only:
        yield from (EMPTY, sentence("This list contains only the controls of `--control`.", 0, "yellow"))
    if any(each.waits_for for each in edits) or (has_settings(report) and not prerequisite):
        yield from _list_parts(report, edits, f"{explain} --settings" if is_short else f"{explain} --settings -v")
    else:
        yield from _list_rounds(edits, prefix="")
    yield from _describe_omitted(plan)
    yield from offer_rest(left_out, "edit")
    if edits:
        yield from (EMPTY, sentence("Then run the audit again. It shows what remains to fix or to accept.", 0))
    if any(each.problems for each in edits):
        yield sentence("To accept a problem instead of making its edits, pass its ID to `auditor waive`.", 0)


def offer_rest(count: int, noun: str) -> Iterator[Line]:
    """Yield how many entries a short list leaves out."""
    if count:
        text = f"This list leaves out {plural(count, f'less urgent {noun}')}. For the whole list, add `-v`."
        yield from (EMPTY, sentence(text, 0))


def _list_parts(report: Report, edits: list[Edit], settings_command: str) -> Iterator[Line]:
    """Yield the team's parts of the plan, and between them the headings of the owner's parts."""
    early, late = [each for each in edits if not each.waits_for], [each for each in edits if each.waits_for]
    if early:
        yield from plan_parts.introduce(plan_parts.FIRST_EDITS)
        yield from _list_rounds(early, f"{plan_parts.FIRST_EDITS}.")
    yield from plan_parts.introduce(plan_parts.SETTINGS, settings_command)
    offer, example = emergency_bypass.offer_in_advance(report)
    if offer:
        yield from (sentence(offer, 2), *code(example))
    if late:
        yield from plan_parts.introduce(plan_parts.LATE_EDITS, environments=(each.waits_for for each in late))
        yield from _list_rounds(late, f"{plan_parts.LATE_EDITS}.")
        if any(step.moves for _, step in list_all_steps(report)):
            yield from plan_parts.introduce(plan_parts.CLEANUP, settings_command)


def _list_rounds(edits: list[Edit], prefix: str) -> Iterator[Line]:
    """Yield the edits, and between them when to merge and release. The starter's steps describe this themselves.
    `prefix`: the start of each number."""
    start = 1
    for same in group_by(edits, lambda each: bool(each.starter) or (each.round, each.pin_depth)).values():
        if start > 1 and not same[0].starter:
            yield from (EMPTY, sentence(_BEFORE_PINS if same[0].pin_depth else _BEFORE_ROUND, 0, "yellow"))
        yield from _list_files(same, prefix, start)
        start += len(same)


def _describe_omitted(plan: Plan) -> Iterator[Line]:
    """Yield which edits are left out, and why."""
    if plan.replaced:
        text = (
            f"This list leaves out {plural(len(plan.replaced), 'edit')} that can conflict with the starter. "
            "After its steps, the list shows the edits that are still needed."
        )
        yield from (EMPTY, sentence(text, 0))
    limits = ((each.plan_limit.text, each) for each in plan.unavailable if each.plan_limit)
    for limit, same in group_by(limits, lambda pair: pair[0]).items():
        yield from (
            EMPTY,
            sentence(f"Your GitHub plan does not allow {plural(len(same), 'edit')}. {limit}", 0, "yellow"),
        )


def _list_files(edits: list[Edit], prefix: str, start: int) -> Iterator[Line]:
    """Yield the edits below the names of their files. `start`: the number of the first edit."""
    labels = ((f"{prefix}{number}", edit) for number, edit in enumerate(edits, start))
    numbered = group_by(labels, lambda pair: pair[1].file)
    for place, same in numbered.items():
        title = _STARTER if same[0][1].starter else one_line(": ".join(filter(None, place)))
        yield from (EMPTY, unbroken(title, 0, "bold cyan"))
        noted: dict[str, str] = {}
        for number, edit in same:
            lines = f"Line{'s' * bool(edit.lines[1:])} {join_words(list(map(str, edit.lines)))}: " * bool(edit.lines)
            text = Text(f"{number}. {lines}{_refer_to_notes(edit.text, number, noted)}")
            text.append(
                f" ({shorten_list(edit.problems, len(edit.problems) if edit.starter else 3)})" if edit.problems else "",
                "dim",
            )
            yield Line(text, 0, INDENT, keeps_code=True)
            yield from (sentence(warning, INDENT, "yellow") for warning in edit.warnings)
            yield from [sentence(edit.plan_limit.text, INDENT, "yellow")] if edit.plan_limit else []
            yield from code(edit.example)


def _refer_to_notes(text: str, number: str, noted: dict[str, str]) -> str:
    """Return the text of an edit without the notes of an earlier one. `noted`: the first edit with each note."""
    first, *others = split_sentences(text) or [""]
    notes = " ".join(others)
    earlier = noted.setdefault(notes, number)
    return (
        f"{first} The notes of edit {earlier} also apply." if earlier != number and len(notes) >= _LONG_NOTES else text
    )
