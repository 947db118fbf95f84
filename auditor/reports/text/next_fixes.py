"""What to do, on the first screen. The first three certain problems always have their location and fix. They are listed
under what they belong to: unreviewed content that already runs, the plan of a service, a cluster, or the others."""

from collections.abc import Iterator, Sequence

from rich.text import Text

from auditor.analysis.plan_limits import Limit, add_limit, is_missing, remove_limit
from auditor.model.report import Report
from auditor.readers.text.images import shorten_digests
from auditor.reports.common import services
from auditor.reports.common.baseline import list_notices
from auditor.reports.common.priorities import FIRST, select_first
from auditor.reports.common.problem_parts import split_sentences
from auditor.reports.common.problems import Problem
from auditor.reports.common.service_plan import list_fixes, list_steps
from auditor.reports.common.words import one_line
from auditor.reports.text import emergency_bypass, fixes, hints, paths, quoting, snippet, unread_settings
from auditor.reports.text.fitting import Need, Part, first_that_fits, height
from auditor.reports.text.lines import EMPTY, Line, unbroken
from auditor.words import plural

_MOST_PLANS, _MOST_STEPS, _MOST_ROWS = 3, 6, 6
"""Maximum number of plans, of problems in a plan, and of rows of a short fix."""
_PROCESS = "`process: reviewed`"
_ALONE = "If you work alone, you cannot complete them. The plan has an alternative."


def parts(report: Report, problems: list[Problem], width: int, explain: str) -> Iterator[Part]:
    """Yield the first problems under their headings, and as much of the plans as fits."""
    first = select_first(problems)
    running = [each for each in problems if each.tier == "unreviewed"]
    plans = _select_plans(report, [each for each in problems if each.tier != "unreviewed"], first)
    listed = {each.number for group in (running, *plans.values()) for each in group}
    in_clusters = [each for each in problems if each.is_whole_plan and each.number not in listed]
    listed.update(each.number for each in in_clusters)
    others = [each for each in first if each.number not in listed]

    running_title, cluster_title = Text("Already in production", "bold red"), Text("Fix in the cluster", "bold")
    sections = [(running, _in_cluster(report, running, first, running_title, width, explain))]
    sections += [(steps, _service(report, name, steps, first, width, explain)) for name, steps in plans.items()]
    sections.append((in_clusters, _in_cluster(report, in_clusters, first, cluster_title, width, explain)))
    if others:
        head = _introduce_others(report, is_first=others[0] is first[0])
        sections.append((others, _with_fixes(report, others, head, width, explain)))
    # The section with the worst problem comes first.
    sections.sort(key=lambda section: min((_find_place(each, first) for each in section[0]), default=0))
    yield from (part for _, part in sections)
    listed.update(each.number for each in others)
    yield _also_critical([each for each in problems if each.number not in listed], first, width)


def _find_place(problem: Problem, first: list[Problem]) -> int:
    """Return the index of a problem among the first ones. All later problems share the next index."""
    return next((index for index, each in enumerate(first) if each is problem), len(first))


def _lead_with(first: list[Problem], problems: list[Problem]) -> tuple[list[Problem], int]:
    """Return the problems with those of `first` at the beginning, and the number of those."""
    leading = sum(_find_place(each, first) < len(first) for each in problems)
    return sorted(problems, key=lambda each: _find_place(each, first)), leading


def _select_plans(report: Report, problems: list[Problem], first: list[Problem]) -> dict[str, list[Problem]]:
    """Return the problems of each plan to show: the plans with one of the first problems, and the worst certain ones."""
    rows = services.rows(report)
    worst = [row.name for row in rows if not row.result.assumed_jobs][:_MOST_PLANS]
    wanted = {*worst, *(each.service for each in first if each.steps)}
    names = [row.name for row in rows if row.name in wanted]
    plans = {name: [each for each in problems if each.steps and each.service == name] for name in names}
    return {name: steps for name, steps in plans.items() if steps}


def _introduce_others(report: Report, *, is_first: bool) -> list[Line]:
    """Return the heading of the problems that belong to no plan."""
    if not is_first:
        return [Line(Text("Fix next", "bold"))]
    if unread_settings.are_decisive(report):
        return [Line(Text("From the files:", "bold")), *unread_settings.without_outsiders(report)]
    is_unknown = any(row.result.status == "unknown" for row in services.rows(report)[:1])
    return [Line(Text("Found so far:" if is_unknown else "Fix first", "bold"))]


def _also_critical(remaining: list[Problem], first: list[Problem], width: int) -> Part:
    """Return the title of a critical problem that follows a less severe one, because plans and certain problems lead."""
    shown = {each.risk for each in first}
    critical = select_first([each for each in remaining if each.severity == "critical" and each.risk not in shown])
    if not critical or all(each.severity == "critical" for each in first):
        return []
    label = Text("Also critical:", "bold")
    title = first_that_fits([_title(critical[0], width)], width - len(label) - 1) or one_line(critical[0].risk)
    return [(Need.CONTEXT, [Line(Text.assemble(label, " ", title), 0, 2)])]


def _service(
    report: Report, service: str, steps: list[Problem], first: list[Problem], width: int, explain: str
) -> Part:
    """Return what a service needs: its plan, or a waiver."""
    rows = services.rows(report)
    name = paths.name_services(rows)[[row.name for row in rows].index(service)]
    steps, leading = _lead_with(first, steps)
    if waiver := emergency_bypass.find_last_step(report, service):
        lines = _accept(report, name, steps[: max(leading, 1)], waiver, width, explain)
        return [(Need.PROBLEMS if leading else Need.FIXES, lines)]
    return _plan(report, service, name, steps, leading, width, explain)


def _accept(report: Report, name: str, problems: list[Problem], waiver: str, width: int, explain: str) -> list[Line]:
    """Return the command that accepts a declared bypass. It replaces the plan, which would remove this bypass."""
    lines = [EMPTY, *hints.beside(Line(Text(f"{name} needs a waiver", "bold")), hints.command(explain, name), width)]
    for each in problems:
        lines += [
            fixes.title(each, _title(each, width - 3, f" in {name}")),
            *snippet.location(report, each.finding, width),
        ]
    advice = Line(Text("Let two people accept the bypass that `scope.bypass_actors` declares:"), 2)
    return [*lines, advice, unbroken(waiver, 2, "bold")]


def _plan(
    report: Report, service: str, name: str, steps: list[Problem], leading: int, width: int, explain: str
) -> Part:
    """Return the proven fixes of a service, each below its problem. The `leading` problems always have their first fix.
    All fixes come before any source line."""
    proven = list_steps(report, service)
    owners = {position: each.number for each in reversed(steps) for position in each.steps}  # problems can share a step
    steps = steps[:leading] + [each for each in steps[leading:] if each.number in owners.values()]
    last, required = list_fixes(report, service)[-1], services.minimum(report)
    bound = "more than " * (0 < last.most < required)

    def show(
        count: int, quoted: int = 0, *, most_fixes: int | None = None, is_whole: bool = False, has_choice: bool = False
    ) -> list[Line]:
        body: list[Line] = []
        shown: set[int] = set()
        for index, each in enumerate(steps[:count]):
            part = next((part for part in each.parts if part.steps and is_missing(part.plan_limit)), each)
            body += [
                fixes.title(each, _title(part, width - 3, f" in {name}")),
                *snippet.location(report, each.finding, width),
            ]
            body += snippet.quote(report, each.finding, width) if index < quoted and _has_finding_nearby(each) else []
            own = [position for position in each.steps if owners[position] == each.number] or each.steps
            shown.update(own[:most_fixes])
            for step in (proven[position - 1] for position in own[:most_fixes]):
                text = " ".join(step.details) if step.details and is_whole else step.summary
                text += " Allow only production branches there." * bool(step.moves)
                body += _fix(each, add_limit(text, step.plan_limit), step.plan_limit, width, is_whole=is_whole)
            body += _alternative(each, body) if quoted or has_choice else []
        title = Text(f"{name} needs {bound}{plural(len(proven), 'fix', 'fixes')}", "bold")
        title.append(f" ({len(shown)} shown)" * (len(shown) < len(proven)), "dim")
        title.append("; questions remain" * (last.least < required and not bound), "dim")
        lines = [EMPTY, *hints.beside(Line(title), hints.command(explain, name), width)]
        lines += [Line(Text(_ALONE, "yellow"))] * (required == 2 and any(step.adds_writers for step in proven))
        return lines + body

    most = min(len(steps), _MOST_STEPS)
    return [
        *((Need.PROBLEMS, show(count, most_fixes=1)) for count in range(1, leading + 1)),
        *((Need.FIXES if count == leading else Need.PATHS, show(count)) for count in range(max(leading, 1), most + 1)),
        (Need.SOURCE, show(most, has_choice=True)),
        (Need.SOURCE, show(most, 1)),
        (Need.WHOLE_FIX, show(most, 1, is_whole=True)),
        (Need.DETAIL, show(most, most, is_whole=True)),
    ]


def _has_finding_nearby(problem: Problem) -> bool:
    """Return whether a problem is shown near one of its findings. A step of a plan can be elsewhere, at a line that shows
    too little to be worth two rows."""
    at = problem.finding.at
    others = (finding.at for result in problem.results for finding in result.findings)
    return any(other.source == at.source and abs(other.line - at.line) <= quoting.CONTEXT for other in others)


def _alternative(problem: Problem, shown: list[Line]) -> list[Line]:
    """Return the advice to change the process, unless it is shown. An approval gate can need GitHub Enterprise."""
    last = split_sentences(remove_limit(problem.fix, problem.plan_limit))[-1]
    is_needed = _PROCESS in last and not any(_PROCESS in line.text for line in shown)
    return [Line(Text(one_line(last)), snippet.gutter(problem.finding) + 3, keeps_code=True)] * is_needed


def _with_fixes(report: Report, problems: Sequence[Problem], head: list[Line], width: int, explain: str) -> Part:
    """Return problems with their locations and fixes. Source lines and whole fixes follow if there is room."""
    head = [EMPTY, *hints.beside(head[0], hints.command(explain, problems[0].number), width), *head[1:]]

    def show(count: int, quoted: int = 0, whole: int = 0) -> list[Line]:
        lines = list(head)
        for index, each in enumerate(problems[:count]):
            lines += [fixes.title(each, _title(each, width - 3)), *snippet.location(report, each.finding, width)]
            if index < quoted:
                lines += snippet.quote(report, each.finding, width, _message(report, each) if index < whole else "")
            lines += _fix(each, each.fix, each.plan_limit, width, is_whole=index < whole)
            lines += _alternative(each, lines)
        return lines

    most = len(problems)
    return [
        *((Need.PROBLEMS, show(count)) for count in range(1, most + 1)),
        (Need.SOURCE, show(most, 1)),
        (Need.WHOLE_FIX, show(most, 1, 1)),
        *((Need.OTHER_FINDINGS, show(most, count, count)) for count in range(2, most + 1)),
    ]


def _in_cluster(
    report: Report, problems: list[Problem], first: list[Problem], heading: Text, width: int, explain: str
) -> Part:
    """Return problems of a running cluster. Their messages state what a source line cannot show."""
    if not problems:
        return []
    problems, leading = _lead_with(first, problems)

    def show(count: int, detailed: int) -> list[Line]:
        title = Text.assemble(heading, (f" ({count} of {len(problems):,} shown)" * (count < len(problems)), "dim"))
        lines = [EMPTY, *hints.beside(Line(title), hints.command(explain, problems[0].number), width)]
        for index, each in enumerate(problems[:count]):
            lines += [fixes.title(each, _title(each, width - 3)), *snippet.location(report, each.finding, width)]
            if index < detailed and (message := _message(report, each)):
                lines.append(Line(Text(message), snippet.gutter(each.finding) + 1))
            lines += _fix(each, each.fix, each.plan_limit, width, is_whole=False)
        return lines

    most = min(len(problems), FIRST)
    return [
        *((Need.PROBLEMS, show(count, 0)) for count in range(1, leading + 1)),
        (Need.FIXES, show(max(leading, 1), 1)),
        (Need.PATHS, show(most, 1)),
        (Need.DETAIL, show(most, most)),
    ]


def _title(problem: Problem, room: int, suffix: str = "") -> str:
    """Return the title, or the risk without the resource if only this fits in a row."""
    title = shorten_digests(one_line(problem.title)).removesuffix(suffix)
    return first_that_fits([title, problem.risk], room) or title


def _message(report: Report, problem: Problem) -> str:
    """Return the message without what exceeds a waiver or the baseline, if a notice at the end of the screen states it."""
    excess = one_line(problem.finding.unaccepted or "")
    is_repeated = excess and any(notice.endswith(excess) for notice in list_notices(report))
    return fixes.message(problem).removesuffix(f" {excess}") if is_repeated else fixes.message(problem)


def _fix(problem: Problem, text: str, limit: Limit, width: int, *, is_whole: bool) -> list[Line]:
    """Return a fix, or its first sentence with the limit of the GitHub plan."""
    first = split_sentences(remove_limit(one_line(text), limit))[0]
    lines = [fixes.instruction(problem, text if is_whole else add_limit(first, limit))]
    return lines if is_whole or height(lines, width) <= _MOST_ROWS else []
