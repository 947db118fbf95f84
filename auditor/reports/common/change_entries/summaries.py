"""Choose the title, location and fix to show for one entry of a comparison, such as in a pull request comment.

An `Entry` contains everything that one cause makes worse, and a `Summary` has room for one headline. For example, an
edit causes two findings and lets one person deploy. The summary has the title and the fix of the more important
finding, one sentence about the new path, and the risk of the other finding in `others`.

Terms:

- A *difference* is a result that changed. A *problem* contains the findings that have one cause.
- A *path* is a way to change production. It is *proven* if `most`, the number of people that is known to be enough,
  is not 0.
- A *people finding* is a finding of `PEOPLE_CONTROL`: too few people can change production.
- A *question* is something that the evidence does not settle, so that results are unknown.
- *Advice* is a finding of a control that is not enforced. It never affects the exit code.
"""

from collections.abc import Mapping
from typing import Literal, NamedTuple

from msgspec import Struct
from msgspec.structs import replace

from auditor.model.comparison import FAILING, Difference, Edit, OpenedPath, SettingChange
from auditor.model.control import PEOPLE_CONTROL, SEVERITIES, Key
from auditor.model.facts.services import ProductionPath, Service
from auditor.model.place import At
from auditor.model.question import append_answers
from auditor.model.report import Report, Result
from auditor.reports.common import causes, change_answer, changes, services, shared
from auditor.reports.common.change_entries.grouping import Entry, is_blocking, list_new_findings, list_parts, rate_path
from auditor.reports.common.priorities import rank
from auditor.reports.common.problems import Problem
from auditor.reports.common.readiness import change_marks
from auditor.reports.common.words import one_line, sentences, split_code
from auditor.words import capitalize, plural, shorten_list

Level = Literal["fails", "warns", "unknown"]
"""`fails`: a finding that affects the exit code; `warns`: another finding or path; `unknown`: less is known than
before, or a path is not proven."""
_MOST_DISABLED_CHECKS = 3
_MOST_PATH_FIXES = 2
_EXTEND_WAIVER = "Or extend the waiver with `auditor waive`, and merge that edit first."
_RESTORE = "Undo the change, or add the new name or path to `auditor.yaml`, so that the resource is evaluated again."


class Summary(Struct, frozen=True, kw_only=True):
    """What to show of an entry. All texts except `example` are on one line."""

    level: Level
    title: str
    control: str = ""
    """The control of the title, if it is not that of the first regression."""
    severity: str = ""
    """Highest severity of the findings, or `advice`. Empty if there are none."""
    at: At | None = None
    edit: Edit | None = None
    cause: str = ""
    """What changed, if there is no edit."""
    message: str = ""
    """The first finding, or the reason for an unknown result."""
    path: str = ""
    """The most dangerous path that the cause opens, as a sentence with a label."""
    fix: str = ""
    example: str = ""
    """Text to paste."""
    others: list[str] = []
    """Risks of the findings that the fix does not resolve."""


class Layout(NamedTuple):
    """How much of a list of entries to show."""

    shown: int
    """Number of entries to show."""
    detailed: int
    """Number of these entries to show with their details."""


class _NewPath(NamedTuple):
    """A path that the change opens."""

    service: Service
    path: ProductionPath
    opened: OpenedPath
    """The line and the edit that opened the path."""


def layouts(count: int) -> list[Layout]:
    """Return the layouts for `count` entries, the longest first. A format uses the first one that fits.

    Details are dropped before entries are. For 2 entries, the layouts are (2, 2), (2, 1), (2, 0) and (1, 0).
    """
    fewer_details = [Layout(count, detailed) for detailed in range(count, -1, -1)]
    fewer_entries = [Layout(shown, 0) for shown in range(count - 1, 0, -1)]
    return fewer_details + fewer_entries


def summarize(report: Report, entry: Entry, results: Mapping[Key, Result]) -> Summary:
    """Return what to show of an entry. `results`: the current results of its differences.

    Call it only for entries that are shown, because it ranks their findings.
    """
    if entry.settings:
        return _summarize_settings(entry.settings)
    if entry.losses:
        title, message, fix, example = change_marks.describe_losses(report, entry.losses)
        return Summary(level="unknown", title=title, message=message, fix=fix, example=example)

    problems = _rank_problems(report, entry, results)
    new_path = _find_worst_path(entry)
    people_finding = _find_people_finding(entry)
    summary = _summarize_main_item(report, entry, results, problems, new_path, people_finding)

    # The path, the severity and the level describe the whole entry, whichever item provides the title.
    if new_path is not None:
        summary = replace(summary, path=_describe_path(new_path.path))
    if people_finding is not None and report.controls[PEOPLE_CONTROL].enforced:
        severities = [report.controls[PEOPLE_CONTROL].severity, *(problem.severity for problem in problems)]
        summary = replace(summary, severity=max(severities, key=SEVERITIES.index))
    if any(is_blocking(report, difference) for difference in entry.differences):
        summary = replace(summary, level="fails")
    return _add_cause(summary, entry)


def _rank_problems(report: Report, entry: Entry, results: Mapping[Key, Result]) -> list[Problem]:
    """Return the problems of the new findings of an entry, including advice, but without people findings."""

    def rank_differences(selected: Mapping[Key, Difference]) -> list[Problem]:
        return rank(report, list_new_findings(report, selected, results, include_advice=True))

    differences = {difference.key: difference for difference in entry.differences}
    problems = rank_differences(differences)
    blocking = {key: difference for key, difference in differences.items() if is_blocking(report, difference)}
    if blocking and problems and problems[0].result.key not in blocking:
        # The title must state why the change is blocked.
        others = {key: difference for key, difference in differences.items() if key not in blocking}
        return rank_differences(blocking) + rank_differences(others)
    return problems


def _find_worst_path(entry: Entry) -> _NewPath | None:
    """Return the most dangerous path that an entry opens."""
    new_paths = [_NewPath(service, service.paths[opened.path], opened) for service, opened in entry.paths]
    return min(new_paths, key=lambda new_path: rate_path(new_path.path), default=None)


def _find_people_finding(entry: Entry) -> Difference | None:
    """Return the first new or worse people finding of an entry."""
    for difference in entry.differences:
        if difference.control == PEOPLE_CONTROL and difference.change in FAILING:
            return difference
    return None


def _summarize_main_item(
    report: Report,
    entry: Entry,
    results: Mapping[Key, Result],
    problems: list[Problem],
    new_path: _NewPath | None,
    people_finding: Difference | None,
) -> Summary:
    """Summarize the first item that applies: a question, the findings, a path, a people finding or unknown results."""
    has_people_finding = people_finding is not None
    has_proven_path = new_path is not None and bool(new_path.path.most)

    question = next((difference for difference in entry.differences if difference.is_question), None)
    if question is not None and not has_people_finding:
        if problems and _is_only_advice(report, problems):  # advice does not block the change
            return _summarize_question(report, question)
        if question.answers and not problems and not has_proven_path:  # only its answers unblock the change
            return _summarize_question(report, question)

    if problems:
        is_path_worse = has_people_finding and new_path is not None and _outranks(new_path.path, problems)
        if not is_path_worse:
            differences = {difference.key: difference for difference in entry.differences}
            return _summarize_findings(report, problems, differences[problems[0].result.key])

    is_only_about_people = all(difference.control == PEOPLE_CONTROL for difference in entry.differences)
    if new_path is not None and (has_people_finding or is_only_about_people or has_proven_path):
        return _summarize_path(report, new_path, problems)

    if people_finding is not None and people_finding.key in results:
        result = replace(results[people_finding.key], status="fail", enforced=True)  # `rank` keeps only such results
        return _summarize_findings(report, rank(report, [result]), people_finding)

    if entry.differences:
        return _summarize_unknown_results(report, entry.differences, results)
    return Summary(level="warns", title="")  # `_add_cause` sets the title


def _is_only_advice(report: Report, problems: list[Problem]) -> bool:
    """Return whether no problem is enforced. The controls decide this, because `_rank_problems` marks all results."""
    return not any(report.controls[problem.result.control].enforced for problem in problems)


def _outranks(path: ProductionPath, problems: list[Problem]) -> bool:
    """Return whether a proven path with a machine account stays open after the fixes of less urgent problems."""
    if path.actor != "machine" or not path.most:
        return False
    admits_outsiders = any(problem.tier == "outsider" for problem in problems)
    closes_path = any(control in path.closed_by for problem in problems for control in problem.controls)
    return not admits_outsiders and not closes_path


def _add_cause(summary: Summary, entry: Entry) -> Summary:
    """Add the known cause of an entry. It replaces the title if it has its own fix, or if no result got worse."""
    if entry.cause is None:
        return summary
    cause = entry.cause.cause
    summary = replace(summary, cause=causes.describe(cause), fix=one_line(cause.fix) or summary.fix)
    if entry.differences and not cause.fix:
        return summary
    title = "A source was moved" if cause.fix else causes.label(cause)
    return replace(summary, title=title, at=None, edit=None, message="", example="")


def _summarize_findings(report: Report, problems: list[Problem], difference: Difference) -> Summary:
    """Return the summary of the first problem, with the risks of the others. `difference`: that of its main finding."""
    parts = list_parts(problems)
    first = parts[0]
    if _is_only_advice(report, parts):
        severity = "advice"
    else:
        severity = max((part.severity for part in parts), key=SEVERITIES.index)
    fix = first.fix
    if difference.before == "waived" and not first.example:
        fix = sentences([fix, _EXTEND_WAIVER])
    return Summary(
        level="warns",
        title=first.title,
        severity=severity,
        at=difference.at or first.finding.at,
        edit=_get_edit(difference),
        message=one_line(first.finding.message),
        fix=fix,
        example=first.example,
        others=_list_risks(report, parts[1:]),
    )


def _list_risks(report: Report, parts: list[Problem]) -> list[str]:
    """Return the headlines of the parts, each once."""
    return list(dict.fromkeys(shared.headline(report, part.result) for part in parts))


def _get_edit(item: Difference | OpenedPath) -> Edit | None:
    return item.edit if isinstance(item.edit, Edit) else None


def _summarize_path(report: Report, new_path: _NewPath, problems: list[Problem]) -> Summary:
    """Return the summary of a path that has no finding of its own, with the risks of the less urgent problems."""
    service, path, opened = new_path
    if path.outsider:
        who = path.outsider
    elif path.actor == "third_party":
        who = "A third party"
    else:
        who = services.describe_who(path.most or path.least)
    verb = "can" if path.most else "may be able to"
    how = "with a machine account" if path.actor == "machine" else f"through {_name_entry_point(path)}"
    title = one_line(f"{who} {verb} change production {how}")

    at = opened.at or path.at
    fixes = _list_proven_fixes(service, path, at) or _list_general_fixes(report, path)
    return Summary(
        level="warns" if path.most else "unknown",
        title=change_answer.qualify(title, service, [path]),
        control=PEOPLE_CONTROL if problems else "",
        at=at,
        edit=_get_edit(opened),
        fix=one_line(" ".join(dict.fromkeys(fixes))) or "Undo the change, or require an approval on this path.",
        others=_list_risks(report, list_parts(problems)),
    )


def _name_entry_point(path: ProductionPath) -> str:
    """Return the input that a path changes, such as "the action `a/b@main`", or else the name of the path."""
    return one_line(path.input or f"`{path.name}`")


def _list_proven_fixes(service: Service, path: ProductionPath, changed_line: At) -> list[str]:
    """Return the fixes of the service that apply to a path. Those for the changed line are preferred."""
    line_fixes = [
        fix.text for fix in service.fixes if fix.at.source == changed_line.source and fix.at.line == changed_line.line
    ]
    if path.actor == "third_party":  # the settings of the job do not stop a third party
        return line_fixes
    locations = {path.at, *(step.at for step in path.steps)}
    if path.actor == "machine":  # a read-only token can need one more approval too
        return line_fixes + [fix.text for fix in service.fixes if fix.at in locations or fix.control in path.closed_by]
    return line_fixes or [fix.text for fix in service.fixes if fix.at in locations][:_MOST_PATH_FIXES]


def _list_general_fixes(report: Report, path: ProductionPath) -> list[str]:
    """Return at most one fix for a path without a proven one: that for its input, or of a control that closes it."""
    if path.type == "input":
        return [_describe_input_fix(_name_entry_point(path), path.name)]
    remediations = (report.controls[name].remediation for name in path.closed_by if name in report.controls)
    first_block = split_code(next(remediations, ""))[:1]
    return [text for kind, text in first_block if kind == "prose"]


def _describe_input_fix(described: str, job: str) -> str:
    """Return the fix for an input of a job. `described` has the words of `ProductionPath.input`, which show its type.

    The usual fix is to pin the input. Values, secrets, caches and runners cannot be pinned.
    """
    value = described.removesuffix(" as a command")
    if described.startswith("the content of "):
        return f"Do not run {value}. Validate it before you write it to `GITHUB_ENV`."
    if described.endswith(" as a command"):
        if value.startswith(("`gh ", "`git ")):
            value = f"the output of {value}"
        return f'Use {value} only as data: as a quoted variable, such as "$VALUE", that no program runs as code.'
    if described.endswith(" as an argument"):
        return "Replace the value with a fixed one. If it cannot select what is deployed, describe the argument in `tools`."
    if described.startswith("the prompt "):
        return "Start the agent only for members: check `author_association` in the `if` of the job."
    if described.startswith(("the cache ", "the runner ", "the artifact ", "the code that ")):
        return f"Do not use {described} in `{job}`."
    is_secret_name = described.strip("`").isidentifier()
    if is_secret_name:
        return f"Store the secret {described} only in an environment that unreviewed changes cannot use."
    return f"Pin {described} to a commit, digest or checksum, or remove it from `{job}`."


def _describe_path(path: ProductionPath) -> str:
    """Return a path with its label, such as "New path: An administrator pushes to `main`"."""
    label = "New path" if path.most else "New path, not proven"
    description = capitalize(one_line(path.summary).removeprefix("Not proven: "))
    return f"{label}: {description}"


def _summarize_question(report: Report, difference: Difference) -> Summary:
    """Return the summary of a new open question. The lines that answer it are its example, so that they stay whole."""
    answers = difference.answers or []
    question = difference.why.removesuffix(append_answers("", answers))  # `why` ends with the answers
    return Summary(
        level="unknown",
        title=changes.title(report, difference, None),
        at=difference.at,
        edit=_get_edit(difference),
        message=one_line(question),
        fix="Use one of these lines in the same pull request:" if answers else "",
        example="\n".join(f"# {one_line(answer.text)}\n{one_line(answer.example)}" for answer in answers),
    )


def _summarize_unknown_results(report: Report, differences: list[Difference], results: Mapping[Key, Result]) -> Summary:
    """Return the summary of results that are unknown or no longer evaluated."""
    # Prefer a result that does not fail, because a finding names no gap (evidence that could not be read).
    first = next((difference for difference in differences if difference.after != "fail"), differences[0])
    if gap := changes.find_entry_error(report, first):  # an entry of `services` does not match its repository
        title = changes.title(report, first, None)
        return Summary(level="unknown", title=title, at=first.at, message=one_line(gap.reason), fix=one_line(gap.hint))
    if first.is_question:
        return _summarize_question(report, first)

    result = results.get(first.key)
    reasons = changes.causes(report, result) if result is not None else []
    if first.change == "no longer judged":
        fix = _RESTORE
    else:
        fix = next((reason.hint for reason in reasons if reason.hint), "")
    first_reason = reasons[0].reason if reasons else ""
    return Summary(
        level="unknown",
        title=_build_unknown_title(first, differences),
        at=first.at,
        edit=_get_edit(first),
        message=sentences([capitalize(one_line(first.why)), first_reason]),
        fix=fix,
    )


def _build_unknown_title(first: Difference, differences: list[Difference]) -> str:
    """Return a title such as "`main/deploy` and 2 more can no longer be evaluated"."""
    resources = dict.fromkeys(difference.subject for difference in differences if difference.change == first.change)
    names = [f"`{one_line(resource)}`" for resource in resources]
    subject = f"The number of people for {names[0]}" if first.control == PEOPLE_CONTROL else shorten_list(names, 1)
    if first.before == first.after == "fail":  # its findings were incomplete before, too
        return f"The effect of the change on {subject} is unknown"
    if first.before in {None, "unknown"}:
        return f"{subject} cannot be evaluated"
    return f"{subject} can no longer be evaluated"


def _summarize_settings(settings: list[SettingChange]) -> Summary:
    """Return the summary of edits to files that define the audit, such as `auditor.yaml`."""
    first = settings[0]
    disabled_checks = [one_line(text) for setting in settings for text in setting.switches_off]
    file = f"`{one_line(first.file)}`"
    if first.breaks:
        title = f"{file} can no longer be loaded"
    else:
        title = f"{file} relaxes the audit in {plural(len(disabled_checks), 'way')}"
    is_weaker = any(map(changes.weakens, settings))  # False if a code owner must review a valid edit
    return Summary(
        level="fails" if is_weaker else "warns",
        title=title,
        cause=changes.describe_setting(first),
        message=f"Disables: {shorten_list(disabled_checks, _MOST_DISABLED_CHECKS, '; ')}" if disabled_checks else "",
        fix=changes.describe_setting_fix(first) if is_weaker else "",
    )
