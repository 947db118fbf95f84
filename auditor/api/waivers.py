"""Add waivers to `auditor.yaml`, for the command `auditor waive`.

A *waiver* is an approved exception for the findings of one control and resource, with an expiry date. You name what to
waive in one of two ways:

- A *problem* is a group of findings with one cause. It has a number in the report, and a stable ID.
- An *event* is a past change in the register of changes, such as a pull request that was merged without a review.

For example, waiving the problem that a job requires too few approvals adds one entry to `waivers`. It has the control,
the job, the reason, two people and the date. Its *bounds* (`items`, `amount` or `count`) limit it to today's findings.

`waive_problems` runs these steps:

1. Check the reason, the people and the date, which together are the *approval*.
2. Evaluate the audit, and select the failed results of the named problems and events.
3. Build the waivers, and find the earlier waivers that they replace.
4. Evaluate the audit again with the new waivers, and check that they cover these results and no others.
5. Write the file, and describe the outcome.

The audit is either a new one, or a *saved* one: a stored run or a JSON report. `waiver_updates` edits existing waivers.
"""

from collections.abc import Iterable, Mapping, Sequence
from collections.abc import Set as AbstractSet
from datetime import date, timedelta
from functools import reduce
from pathlib import Path
from typing import Any, NamedTuple

from msgspec import UNSET
from msgspec.structs import replace

from auditor import __version__, config
from auditor.analysis.change_waivers import FOR_THE_REGISTER, list_companions
from auditor.analysis.extents import Extent, is_listed, measure
from auditor.analysis.joined_findings import list_both_sides
from auditor.api.acceptance import Selection, find_maximum_days
from auditor.api.edits import read_configuration
from auditor.api.problems import (
    RENUMBERED,
    describe_accepted,
    describe_caused,
    describe_remaining,
    find_problem,
    may_name_event,
)
from auditor.api.register.events import Event, find_events
from auditor.api.runtime import Runtime
from auditor.config.baseline import is_date
from auditor.config.shared_edits import render_waiver_entry, replace_acceptances
from auditor.errors import UsageError
from auditor.model.configuration import WaiverSpec
from auditor.model.control import Key
from auditor.model.record import group_by
from auditor.model.report import Report, Result, WaiverLine
from auditor.policy.library import aliases
from auditor.policy.waivers import SOUND, find_fault, is_past_event, names_accounts
from auditor.readers.text.encoding import decode_text
from auditor.reports.common.baseline import mark_existing
from auditor.reports.common.problems import Problem, list_problems
from auditor.reports.common.words import one_line
from auditor.version import parse_version
from auditor.words import plural

WAIVER_DAYS = 90
"""Number of days until a new waiver expires."""
NEW_FILE_ADVICE = " The file is new: give it a code owner who does not own the pipelines."
NEW_FILE = b"""\
# With `services` and without `sources`, auditor detects the sources, and reads GitHub if a token is set.
services: {}
"""


class _Targets(NamedTuple):
    """The failed results that one command waives."""

    problems: list[tuple[Problem, list[Result]]]
    """Each named problem that still fails, with its results and those of its companions."""
    events: list[tuple[Event, list[Result]]]
    """Each named event, with its results in this audit. It can have none."""
    companions: list[tuple[str, str]]
    """The other controls that can fail for the same past changes, each with its change. For example, only some tokens
    can read that a change without a review also bypassed a rule."""
    accepted_problem_ids: list[str]
    """The named problems that need no waiver, because none of their results fails."""

    def list_results(self) -> list[Result]:
        """Return the results of all problems and events, each once."""
        return list({each.key: each for _, results in (*self.problems, *self.events) for each in results}.values())

    def map_results_to_problems(self) -> dict[Key, str]:
        """Return the key of each result of the problems -> the ID of its problem."""
        return {result.key: problem.id for problem, results in self.problems for result in results}

    def find_event_keys(self) -> set[Key]:
        """Return the keys of the results of the events."""
        return {result.key for _, results in self.events for result in results}


def waive_problems(selection: Selection, names: Sequence[str], approval: WaiverSpec, runtime: Runtime) -> list[str]:
    """Waive the problems and events with these `names`, with the reason, people and date of `approval`. Return the
    lines to print.

    The file is written only after an evaluation has shown that the waivers apply. Raises AuditorError.
    """
    project = selection.load_project(runtime)
    configuration = project.configuration
    approval = check_approval(approval, runtime, find_maximum_days(configuration))

    events = _find_events(selection, [name for name in names if may_name_event(name)], runtime)
    audit = selection.open_audit(project, runtime)
    audit.check_people(approval)
    report, _ = audit.evaluate()
    problems = _find_problems([name for name in names if not may_name_event(name)], report, audit.saved)
    targets = _select_targets(problems, events, report)
    skipped = [f"Problem {problem_id} is already accepted." for problem_id in targets.accepted_problem_ids]
    if not targets.problems and not targets.events:
        return [*skipped, *describe_remaining(problems.values(), report)]

    results = targets.list_results()
    waivers = [*_list_waivers(results, targets.companions), *(event.waiver for event in events)]
    replaced = _find_replaced(configuration.resolved.waivers, waivers, aliases(project.library.controls))
    if audit.saved is not None:
        replaced = [index for index in replaced if not _accepts_unseen_items(report.waivers[index], waivers)]

    file = read_configuration(configuration)
    entries = render_waiver_entry(waivers, approval)
    content = replace_acceptances(file.path, file.data or NEW_FILE, "waivers", replaced, entries)
    added = _read_last_waivers(file.path, content, len(waivers))
    with_waivers, _ = audit.evaluate(waivers=added)
    _check_coverage(targets.map_results_to_problems(), report, with_waivers, targets.find_event_keys())
    file.write(content)

    outcome = f"Added {plural(len(added), 'waiver')} to {file.path}, valid until {approval.expires}."
    if targets.companions:
        outcome += " They also cover the change in runs with other tokens, and in the register."
    if replaced:
        outcome += _describe_replaced([report.waivers[index] for index in replaced])
    if configuration.path is None:
        outcome += NEW_FILE_ADVICE
    lines = [line for event, findings in targets.events for line in event.describe(findings)]
    lines += skipped
    lines += describe_accepted(targets.problems, outcome)
    lines += describe_remaining(problems.values(), with_waivers)
    if audit.saved is not None:  # a saved audit keeps the numbers of its problems
        lines += describe_caused(report, with_waivers)
    elif results:
        lines.append(RENUMBERED)
    return lines


def render_waivers(
    results: Iterable[Result], approval: WaiverSpec, companions: Iterable[tuple[str, str]] = ()
) -> list[str]:
    """Return a separate entry of `waivers` as YAML for each control and resource. `companions`: as in `_Targets`."""
    return [render_waiver_entry([waiver], approval) for waiver in _list_waivers(results, companions)]


def check_approval(approval: WaiverSpec, runtime: Runtime, days: int, noun: str = "waiver") -> WaiverSpec:
    """Return the approval with an expiry date. Raises UsageError if an entry with it would be invalid. `days` is the
    longest validity, and `noun` names the entry in messages."""
    today = date.fromisoformat(runtime.time()[:10])
    approval = replace(approval, expires=approval.expires or str(today + timedelta(days=min(WAIVER_DAYS, days))))
    fault = find_fault(approval, today, days) if is_date(approval.expires) else "no date"
    if fault == "incomplete":
        raise UsageError(
            "--reason, --requested-by or --approved-by is empty or a placeholder.", "Enter the reason and both names."
        )
    if fault == "approved by its requester":
        raise UsageError(
            "--requested-by and --approved-by name the same person.", f"Another person must approve the {noun}."
        )
    if fault:
        raise UsageError(
            f"--expires: a {noun} cannot expire on `{one_line(approval.expires)}`.",
            f"Use a date from {today} to {today + timedelta(days=days)}.",
        )
    return approval


def _find_events(selection: Selection, names: Sequence[str], runtime: Runtime) -> list[Event]:
    """Return the events with these IDs. With a saved audit, only the stored register is read."""
    folder = None if selection.folder is None else Path(selection.folder)
    return find_events(folder, names, runtime, selection.store, only_stored=selection.report is not None)


def _find_problems(names: Sequence[str], report: Report, saved: Report | None) -> dict[str, Problem]:
    """Return the problems with these numbers or IDs, by their IDs. Raises UsageError.

    `saved` is the report of a saved audit, whose numbers the user has seen. `report` is then the same audit with
    today's waivers.
    """
    if saved is None:
        named = [find_problem(report, name) for name in names]
        return {problem.id: problem for problem in named}
    _refuse_numbers_of_other_release(names, saved)
    # After a waiver, a finding with several causes can belong to another problem, or be a problem of its own.
    current = {problem.id.lower(): problem for problem in list_problems(mark_existing(report))}
    problems = {}
    for name in names:
        problem = current.get(name.lower()) or find_problem(saved, name)
        problems[problem.id] = current.get(problem.id.lower(), problem)
    return problems


def _refuse_numbers_of_other_release(names: Sequence[str], saved: Report) -> None:
    """Raise UsageError for the number of a problem in the report of another release. It may have ranked them
    differently, and a stored run does not record its order."""
    version = saved.tool.get("version", "")
    numbers = [name for name in names if name.isdecimal()]
    if numbers and parse_version(version) != parse_version(__version__):
        problem = find_problem(saved, numbers[0])
        raise UsageError(
            f"auditor {one_line(version)} wrote this report, and may have given its problems other numbers.",
            f"Use IDs instead. In this version, problem {problem.number} is {problem.id}: {problem.title}.",
        )


def _select_targets(problems: Mapping[str, Problem], events: Sequence[Event], report: Report) -> _Targets:
    """Return the results of these problems and events that fail in a report."""
    failed = {result.key for result in report.results if result.status == "fail"}
    failing_problems = []
    accepted_problem_ids = []
    named_results: list[Result] = []
    for problem_id, problem in problems.items():
        results = [result for result in list_both_sides(report, problem.own_results) if result.key in failed]
        if results:
            failing_problems.append((problem, _with_companions(results, report)))
            named_results += results
        else:
            accepted_problem_ids.append(problem_id)
    events_with_results = [(event, event.list_findings(report)) for event in events]
    for _, results in events_with_results:
        named_results += results
    return _Targets(failing_problems, events_with_results, list_companions(report, named_results), accepted_problem_ids)


def _with_companions(results: Sequence[Result], report: Report) -> list[Result]:
    """Return the results, and the other failed results about the same past changes."""
    companions = list_companions(report, results)
    failed = (result for result in report.results if result.status == "fail")
    return [*results, *(result for result in failed if (result.control, result.subject) in companions)]


def _list_waivers(results: Iterable[Result], companions: Iterable[tuple[str, str]]) -> list[WaiverSpec]:
    """Return a waiver without an approval for each control and resource. It accepts no more than these findings."""
    results_by_resource = group_by(results, lambda result: (result.control, result.subject))
    for control_and_subject in companions:
        results_by_resource.setdefault(control_and_subject, [])  # it may fail only in a run with another token
    return [
        WaiverSpec(control=control, subject=subject, **({} if _are_past_events(covered) else find_bounds(covered)))
        for (control, subject), covered in results_by_resource.items()
    ]


def _are_past_events(results: Iterable[Result]) -> bool:
    return all(is_past_event(result.control, result.aspect) for result in results)


def find_bounds(results: Sequence[Result]) -> dict[str, Any]:
    """Return the keys `items`, `amount` and `count` that limit a waiver to these results."""
    extent = reduce(Extent.unite, (measure(result.findings) for result in results))
    return {key: value for key, value in extent.as_fields().items() if value is not UNSET}


def _find_replaced(
    existing: Sequence[WaiverSpec], new_waivers: Iterable[WaiverSpec], current_ids: Mapping[str, str]
) -> list[int]:
    """Return the indexes of the existing waivers that name only the findings of the new ones. They are invalid or too
    narrow, because these findings fail. `current_ids` maps former IDs of controls to the current ones."""
    covered = {(waiver.control, waiver.subject) for waiver in new_waivers}
    replaced = []
    for index, waiver in enumerate(existing):
        if names_accounts(waiver):  # it depends on who wrote or approved a change
            continue
        control = current_ids.get(waiver.control, waiver.control)
        subjects = waiver.subjects or [waiver.subject]
        if all((control, subject) in covered for subject in subjects):
            replaced.append(index)
    return replaced


def _accepts_unseen_items(earlier: WaiverLine, new_waivers: Sequence[WaiverSpec]) -> bool:
    """Return whether a valid waiver has items that the new ones lack. The token of a saved audit may be unable to read
    them, while a confirmation depends on them, such as that of a hidden bypass list."""
    new_items: set[str] = set()
    for waiver in new_waivers:
        if waiver.control == earlier.control and waiver.subject in earlier.matched:
            new_items.update(waiver.items or ())
    return earlier.is_valid and not all(is_listed(item, new_items) for item in earlier.items or ())


def _read_last_waivers(path: Path, content: bytes, count: int) -> list[WaiverSpec]:
    """Return the last waivers in the new content of `auditor.yaml` as an audit will read them, without locations."""
    waivers = config.load_text(path, decode_text(content).text).resolved.waivers
    return [replace(waiver, at=None) for waiver in waivers[-count:]]


def _check_coverage(
    problem_ids: Mapping[Key, str], before: Report, after: Report, event_keys: AbstractSet[Key] = frozenset()
) -> None:
    """Raise UsageError unless the new waivers cover exactly the results of the named problems.

    `problem_ids` maps the key of each of these results to its problem. The results with `event_keys` may also be
    covered. `before` and `after` are the reports without and with the new waivers.
    """
    only_of_events = event_keys - problem_ids.keys()
    failed = {result.key for result in before.results if result.status == "fail"} - only_of_events
    newly_waived = failed & {result.key for result in after.results if result.status == "waived"}
    if uncovered := problem_ids.keys() - newly_waived:
        control, aspect, subject = min(uncovered)
        raise UsageError(
            f"A waiver does not apply to {control} for {one_line(subject)}, so none was added.",
            f"Fix the finding, or run `auditor baseline --problem {problem_ids[control, aspect, subject]}`.",
        )
    # A waiver applies to all aspects of its control, and another aspect can belong to another problem.
    if unintended := newly_waived - problem_ids.keys():
        control, aspect, subject = min(unintended)
        problem_id = _find_problem_id(control, subject, problem_ids)
        raise UsageError(
            f"No waiver was added, because it would also cover another problem: {control} ({aspect}) for "
            f"{one_line(subject)}.",
            f"To accept only this problem, run `auditor baseline --problem {problem_id}`. To accept both, run "
            f"`auditor explain {problem_id} --waiver`.",
        )


def _find_problem_id(control: str, subject: str, problem_ids: Mapping[Key, str]) -> str:
    """Return the named problem with this control and resource, else the first ID, else a placeholder."""
    for (problem_control, _, problem_subject), problem_id in problem_ids.items():
        if problem_control == control and problem_subject == subject:
            return problem_id
    return min(problem_ids.values(), default="ID")


def _describe_replaced(replaced: Sequence[WaiverLine]) -> str:
    """Return the sentence to append about the waivers that were removed."""
    was_valid = any(waiver.state in {*SOUND, FOR_THE_REGISTER} for waiver in replaced)
    kind = "earlier waiver" if was_valid else "expired or invalid waiver"
    return f" Removed {plural(len(replaced), kind)} for the same findings."
