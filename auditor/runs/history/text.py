"""Print a history: the changes in the latest run, problems with the runs, and the days of each control that did not
always pass."""

from collections.abc import Iterator

from rich.text import Text

from auditor.model.comparison import FAILING
from auditor.model.control import PEOPLE_CONTROL, SCHEDULE_CONTROL, SEVERITIES
from auditor.model.history import IN_FORCE, ControlHistory, History, News, Seen
from auditor.model.run import SAVE_HINT
from auditor.reports.common import changes
from auditor.reports.common.causes import POSSIBLY_UPGRADE, changes_rules
from auditor.reports.common.register import months
from auditor.reports.common.register.wording import ORIGIN_MEANINGS
from auditor.reports.common.words import ORIGIN_SIGNS, one_line
from auditor.reports.text.lines import EMPTY, Line
from auditor.runs.history import sparkline
from auditor.runs.history.days import SEVERITY_ORDER
from auditor.runs.history.wording import (
    describe_cause,
    describe_problem,
    describe_rules,
    describe_untimely,
    format_run,
    problem_date,
)
from auditor.words import and_more, inflect, more_lines, plural

MAX_ENTRIES = 12
"""Maximum number of entries in a list."""
MAX_ROWS_PER_GROUP = 3
"""Maximum number of controls with the same days that have separate lines."""
IMPROVEMENTS = frozenset({"accepted", "fixed", "now known", "waived"})
CHANGE_NAMES = {str(change): name for change, name in changes.NAMES.items()} | {"no result": "no result"}
"""Type of change -> its name."""


def lines(history: History, width: int, *, verbose: bool = False) -> Iterator[Line]:
    """Yield the history of all controls. With `verbose`, include all entries."""
    limit = 10_000 if verbose else MAX_ENTRIES
    period = f"{history.first} to {history.last}, {plural(history.runs, 'run')}"
    yield Line(Text.assemble((one_line(history.organization), "bold"), f"   {period}"), 0, 2)
    yield EMPTY
    if history.latest is None:
        yield Line(Text(f"There are no runs yet. {SAVE_HINT}"), 0, 2)
        yield from _register_lines(history)
        return
    rules = list(describe_rules(history, limit if verbose else MAX_ROWS_PER_GROUP))
    yield from _latest_changes(history, history.latest, [text for run, text in rules if run == history.latest], limit)
    problems = [(problem_date(problem), describe_problem(problem)) for problem in history.irregular]
    problems += [(run.as_of[:10], text) for run, text in describe_untimely(history)]
    yield from dated_lines("Runs", problems, limit)
    earlier = [(run.as_of[:10], text) for run, text in rules if run != history.latest]
    yield from dated_lines("Changes of scope and controls", earlier, limit)
    yield from _control_lines(history, width, verbose=verbose)
    yield from dated_lines("Accepted bypasses", list(_describe_bypasses(history)), limit)
    yield from _register_lines(history)


def _describe_bypasses(history: History) -> Iterator[tuple[str, str]]:
    """Yield the first day and the text of each period with an accepted bypass."""
    control = history.controls.get(PEOPLE_CONTROL)
    for service in control.subjects if control else ():
        for period in service.stretches:
            if number := period.accepted_bypass:
                verb = f"needed, until {format_run(period.last)}," if period.later else "needs"
                yield period.first.as_of[:10], one_line(f"A change to {service.subject} {verb} {number}.")


def _register_lines(history: History) -> Iterator[Line]:
    """Yield the months of the register of changes, if the store has one."""
    if not history.register:
        return
    yield EMPTY
    yield Line(Text("Register of changes", "bold"))
    for number, (month, *counts, origins) in enumerate([months.COLUMNS, *map(months.cells, history.register)]):
        numbers = "  ".join(count.rjust(len(title)) for count, title in zip(counts, months.COLUMNS[1:], strict=False))
        yield Line(Text(f"{month:<7}  {numbers}  {origins}", "" if number else "dim"), 2, 2)
    for how, meaning in ORIGIN_MEANINGS.items():
        yield Line(Text(f"{ORIGIN_SIGNS[how]} {how}: {meaning}", "dim"), 2, 2)
    yield Line(Text("To list the deviations, run `auditor changes`.", "dim"), 2, 2)


def _latest_changes(history: History, run: Seen, rules: list[str], limit: int) -> Iterator[Line]:
    """Yield the changes in the latest run. `rules` describes its changes of the rules and the scope."""
    latest = format_run(run)
    news = [change for change in history.news if change.control != SCHEDULE_CONTROL]
    if not news and not rules:
        yield Line(Text(f"The results of {latest} are the same as before."), 0, 2)
        return
    yield Line(Text(f"Changes in {latest}", "bold"), 0, 2)
    yield from _labeled_lines("rules or scope", rules, limit)
    groups: dict[tuple[str, ...], list[News]] = {}
    for change in news:
        is_calm = change.change in IMPROVEMENTS or change.upgrade == "only"
        message = change.found[0] if change.found and not is_calm else ""
        # a file that cannot be read can make the results of many controls unknown
        control = "" if change.change == "newly unknown" else change.control
        groups.setdefault((change.change, control, message, change.upgrade or ""), []).append(change)
    is_explained = False
    for (change_type, _, message, upgrade), group in list(groups.items())[:limit]:
        if upgrade == "only" and not is_explained:
            is_explained = True
            yield Line(Text(f"{_count_by_upgrade(history, run)}:", "bold"), 2, 2)
        controls = list(dict.fromkeys(change.control for change in group))
        name = controls[0] if len(controls) == 1 else f"{len(controls)} controls"
        subject = one_line(group[0].subject) if len(controls) == 1 else plural(len(group), "result")
        others = and_more(len(group) - 1) if len(controls) == 1 else ""
        style, label = "green" if change_type in IMPROVEMENTS else "red", CHANGE_NAMES[change_type]
        if upgrade == "only":
            style, label = "yellow", changes.name_by_upgrade(change_type, group[0].before)
        others += f" ({POSSIBLY_UPGRADE})" if upgrade == "possibly" else ""
        text = Text.assemble((f"{label:<18} ", style), (name, "bold"), f"  {subject}{others}")
        yield Line(text.append(f": {one_line(message)}" if message else ""), 2, 16)
    yield from omitted_line(len(groups) - limit)
    stored = [entry.cause for entry in history.causes if entry.run == run and not changes_rules(entry.cause)]
    yield from _labeled_lines("cause", [describe_cause(cause) for cause in stored] if news else [], limit)


def _count_by_upgrade(history: History, run: Seen) -> str:
    """Return how many results of the latest run differ only because of the version, as `auditor diff` counts them."""
    results = sum(len(one.cause.results) for one in history.causes if one.run == run and one.cause.upgrade == "only")
    findings = sum(one.upgrade == "only" and one.change in FAILING for one in history.news)
    return changes.count_by_upgrade(results, findings)


def _labeled_lines(label: str, texts: list[str], limit: int) -> Iterator[Line]:
    for text in texts[:limit]:
        yield Line(Text.assemble((f"{label:<18} ", "yellow"), text), 2, 16)
    yield from omitted_line(len(texts) - limit)


def omitted_line(count: int) -> Iterator[Line]:
    """Yield a line with the number of omitted entries."""
    return (Line(Text(f"{line}. To list them, add -v.", "dim"), 2, 2) for line in more_lines(count))


def dated_lines(title: str, entries: list[tuple[str, str]], limit: int) -> Iterator[Line]:
    """Yield entries with their dates, the latest first."""
    if not entries:
        return
    yield EMPTY
    yield Line(Text(title, "bold"))
    for date, text in sorted(entries, key=lambda entry: entry[0], reverse=True)[:limit]:
        yield Line(Text.assemble((f"{date}  ", "dim"), text), 2, 12)
    yield from omitted_line(len(entries) - limit)


def _control_lines(history: History, width: int, *, verbose: bool) -> Iterator[Line]:
    """Yield the controls that did not always pass."""
    groups: dict[object, list[str]] = {}
    passed_count, counts = 0, {"not asked": 0, "not_applicable": 0}
    for name, control in history.controls.items():
        if name == SCHEDULE_CONTROL:  # its findings are listed under `Runs`
            continue
        states = {period.state for period in control.days} - {"not observed"}
        if states <= {"not asked", "no longer kept"}:
            counts["not asked"] += "not asked" in states
        elif states <= {"not_applicable", "not asked"}:
            counts["not_applicable"] += 1
        elif states <= IN_FORCE:
            passed_count += 1
        else:
            days = tuple(
                (sparkline.show_state(period) if period.state not in IN_FORCE else "", period.count)
                for period in control.days
            )
            groups.setdefault(days, []).append(name)
    yield EMPTY
    if groups:
        limit = len(history.controls) if verbose else MAX_ROWS_PER_GROUP
        rows = [
            row for names in groups.values() for row in ([names] if len(names) > limit else [[name] for name in names])
        ]
        yield from _sparkline_lines(history, rows, width)
        yield EMPTY
    parts = [f"{plural(passed_count, 'control')} passed in every run"]
    if count := counts["not_applicable"]:
        parts.append(f"{count} had no resource to evaluate")
    if count := counts["not asked"]:
        parts.append(f"{count} {inflect(count, 'was', 'were')} not evaluated")
    yield Line(Text(", ".join(parts) + "."), 0, 2)


def _sparkline_lines(history: History, rows: list[list[str]], width: int) -> Iterator[Line]:
    """Yield a line for each row. The state at its end is shortened to fit the width."""
    sorted_rows = sorted(rows, key=lambda names: _sort_key(history.controls[names[0]], names))
    controls = [history.controls[names[0]] for names in sorted_rows]
    labels = [names[0] if len(names) == 1 else f"{len(names)} controls" for names in sorted_rows]
    year = history.last[:5]
    end_forms = [
        [sparkline.format_state(control) + ("" if control.enforced else ", advisory") for control in controls],
        [f"since {control.since}" for control in controls],
        [f"since {control.since.removeprefix(year)}" for control in controls],
    ]
    total = sparkline.count_days(controls[0])
    available = width - 2 - max(map(len, labels)) - 2 - 2
    spans = [sparkline.days_per_sign(total, max(available - max(map(len, form)), 10)) for form in end_forms]
    span = min(spans)
    ends = end_forms[spans.index(span)]
    yield Line(
        Text(
            f"Controls that did not always pass (1 symbol is {sparkline.format_span(span)}; latest on the right)",
            "bold",
        ),
        0,
        2,
    )
    for label, names, control, end in zip(labels, sorted_rows, controls, ends, strict=True):
        text = Text.assemble((f"{label:<{max(map(len, labels))}}  ", "" if len(names) > 1 else "bold"), no_wrap=True)
        yield Line(text.append_text(sparkline.draw(control.days, span)).append(f"  {end}", "dim"), 2)
    yield sparkline.legend(period for control in controls for period in control.days)
    if any(len(names) > 1 for names in sorted_rows):
        yield Line(Text("To list the controls that share a line, add -v.", "dim"), 2, 2)


def _sort_key(control: ControlHistory, names: list[str]) -> tuple[object, ...]:
    """Return the sort key: controls that currently fail, then those that failed, by severity."""
    states = {period.state for period in control.days}
    return (
        SEVERITY_ORDER.index(sparkline.show_state(control)) if control.state not in IN_FORCE else len(SEVERITY_ORDER),
        "fail" not in states,
        len(names) > 1,
        -SEVERITIES.index(control.severity),
        names[0],
    )
