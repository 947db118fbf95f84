"""The question whether a job changes production, with the lines for auditor.yaml that answer it."""

import json
from collections.abc import Sequence

from rich.text import Text

from auditor.analysis.scope.entry_lines import list_scope_keys, propose_entry
from auditor.analysis.scope.services import find_service
from auditor.config.answers import nest_line, place_exclusion
from auditor.model.evidence import declare_job
from auditor.model.ids import local_name, repository_of
from auditor.model.report import Report
from auditor.reports.common.assumptions import remove_events
from auditor.reports.common.question_list import Entry
from auditor.reports.common.words import one_line
from auditor.reports.text.fitting import Need, Part, height
from auditor.reports.text.lines import Line, unbroken

_MOST_ROWS = 7
_ANSWER_KEYS = frozenset({"production", "production.jobs", "production.excluded_jobs"})
_SWAP = "If not, replace `jobs` with `excluded_jobs`."


def find_entry(report: Report, job: str, entries: Sequence[Entry]) -> Entry:
    """Return the open question that leaves unknown whether a job changes production."""
    found = (each for each in entries if each.state == "open" and not each.is_essential)
    own = (each for each in found if any(report.results[index].subject == job for index in each.results))
    return next(own, Entry(label="Open question", text=""))


def part(report: Report, jobs: list[str], entry: Entry, width: int) -> Part:
    """Return the first job that may change production, with the setting that answers the question. The setting
    lists each of its triggers that is in doubt, and leaves the results for the others unchanged."""
    count = len(set(map(remove_events, jobs)))
    variants = [job for job in jobs if remove_events(job) == remove_events(jobs[0])]
    name = remove_events(jobs[0]) if variants[1:] else jobs[0]
    details = ", ".join(filter(None, [entry.location, entry.effect, f"1 of {count:,} such jobs" * (count > 1)]))
    label, question = f"{entry.title} ", f"Does `{local_name(name)}` change production?"
    question += f" ({details})" if details else ""
    most_rows = _MOST_ROWS + 2 * len(variants[1:3])

    def show(instruction: str, *settings: str) -> list[Line]:
        text = Text.assemble((label, "yellow"), one_line(f"{question} {instruction}"))
        return [Line(text, 2, 2), *(unbroken(one_line(setting), 4, "bold") for setting in settings)]

    line, production = declare_job(jobs[0], "jobs", *variants[1:]), report.scope.production
    keys = {key: report.scope.places[key] for key in list_scope_keys(report.scope)}
    has_scope = bool(keys) or any("under `scope`" in gap.hint for gap in report.gaps)  # `scope: {}` has no places
    if (proposal := _propose(report, variants, has_scope=has_scope)) is not None:
        excluded = declare_job(jobs[0], "excluded_jobs", *variants[1:])
        action, excluded = place_exclusion(excluded, keys) if has_scope else ("add this line to auditor.yaml", excluded)
        action = "add this line" if action == proposal[0] else action
        lines = show(f"If so, {proposal[0]}:", proposal[1])
        lines += [Line(Text(f"If not, {action}:"), 2, 2), unbroken(one_line(excluded), 4, "bold")]
    elif not has_scope:
        lines = show(f"If so, add this line to auditor.yaml. {_SWAP}", line)
    elif "production.jobs" not in keys and "production.excluded_jobs" not in keys:
        setting, parent = nest_line(line, keys)
        lines = show(f"If so, add this line under `{parent}` in auditor.yaml. {_SWAP}", setting)
    else:
        item = nest_line(line, keys)[0].removeprefix("jobs: [").removesuffix("]")
        lists = {"jobs": production.jobs or [], "excluded_jobs": production.excluded_jobs or []}
        quoted = {key: list(map(json.dumps, names)) for key, names in lists.items()}
        answers = [{key: [*names, item]} for key, names in quoted.items()]
        if keys.keys() <= _ANSWER_KEYS and len({at.line for at in keys.values()}) == 1:  # no line can be added below it
            action = "replace `scope` in auditor.yaml with the first setting"
            settings = [f"scope: {{production: {{{_format_lists(quoted | answer)}}}}}" for answer in answers]
        else:
            action = "set the first line under `scope.production` in auditor.yaml"
            settings = list(map(_format_lists, answers))
        lines = show(f"If so, {action}, otherwise the second.", *settings)
        if height(lines, width) > most_rows:
            lines = show(f"If so, add this entry to `scope.production.jobs` in auditor.yaml. {_SWAP}", item)
    short = [(Need.PATHS, show(""))] if height(show(""), width) <= 2 else []
    return [*short, (Need.PATHS if height(lines, width) <= most_rows else Need.DETAIL, lines)]


def _propose(report: Report, jobs: list[str], *, has_scope: bool) -> tuple[str, str] | None:
    """Return what to do with the entry that lists these jobs, and its line. Without an entry, return None if the file
    has `scope`, or if the screen proposes an entry for assumed jobs. A line for `scope` is valid beside that entry."""
    repository = repository_of(jobs[0])
    service = report.services.get(repository)
    has_guess = service is not None and bool(service.assumed_jobs)
    if (has_scope or has_guess) and find_service(report.scope, repository) is None:
        return None
    return propose_entry(report.scope, repository, service, added=[local_name(job) for job in jobs])


def _format_lists(lists: dict[str, list[str]]) -> str:
    return ", ".join(f"{key}: [{', '.join(names)}]" for key, names in lists.items() if names)
