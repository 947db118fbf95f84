"""Collect the edits of files that `auditor explain --edits` lists: each once, in an order that is safe to merge.

`plan_edits` takes a report, and returns `Edit` records, such as "Set `required: 2`" for line 14 of `prod.yaml`. Changes
of settings on GitHub are not included, because an owner makes them. The edits have four origins:

1. The *plans* of services. A plan has the steps after which a change to production needs enough people.
2. The *starter* (`auditor init --starter N`), which generates files in three steps. Each step counts as one edit, and
   makes the edits of some findings obsolete.
3. Enforced findings, unless a plan already has their edit.
4. Open questions about an input of a job, such as an action that is not pinned.

Equal edits are then joined, and sorted into *rounds*, because some must be released before others. For example, a
cluster can require signatures only after the pipeline signs its images. A pin follows the edits of the repository
that it pins, because an earlier commit would lack them.

A *prerequisite* is one of five numbered requirements for production, such as signed images. `plan_limit` and "GitHub
plan" refer to the subscription, which does not offer every fix.
"""

import posixpath
import re
from collections.abc import Callable, Hashable, Iterable, Iterator
from itertools import islice
from typing import NamedTuple

from msgspec import UNSET, Struct
from msgspec.structs import replace

from auditor.analysis.plan_limits import Limit, is_missing, remove_limit, select_limit
from auditor.analysis.settings.commands import find_site
from auditor.model.control import PARTS, PEOPLE_CONTROL
from auditor.model.facts.services import ProvenFix
from auditor.model.place import At, Source
from auditor.model.question import Answer
from auditor.model.record import group_by
from auditor.model.report import Finding, Report, Result
from auditor.model.setting_change import GithubSetting
from auditor.reports.common import shared
from auditor.reports.common.problems import Problem
from auditor.reports.common.service_plan import Step, find_example, find_pinned, list_all_steps
from auditor.reports.common.tiers import Tiers
from auditor.reports.common.words import one_line, split_code
from auditor.reports.text.edits_starter import STEP_TEXTS, Starter, find_step, plan_starter

_CODE_OWNERS = ("duties.code_owners_valid", "duties.code_owners_cover_risk", "audit.rules_owned")
"""Controls whose findings can point to GitHub, although an edit of CODEOWNERS fixes them."""
_PINNED = "digests.plugins_pinned"
"""The control that requires pinned actions and plugins."""
_DIGESTS = PARTS["deployed_by_digest"]
"""Number of the prerequisite that images are deployed by digest."""
_URGENT = 1
"""The `step` of controls whose findings are dangerous and quick to fix."""
_APPEND_OWNERS = "Add these lines at the end, each with a team that can review its files."
_EVERY_USE = "To answer an open question, change every use."
"""A question has one location, although several jobs can use its input."""
_THROUGH_ENVIRONMENT = "usable-through: environment"
"""The item of a finding about a cloud role that the branches of an environment resolve."""
_MOST_NESTED_CALLS = 10
"""GitHub's limit for called workflows. It also ends the search if two repositories pin each other."""
_ARCHIVE = re.compile(r"([^/@]+/[^/@]+)@[0-9a-f]{7,40}(?:/(.*))?")
"""The URI of a file in a commit of a repository: `OWNER/NAME@COMMIT/PATH`."""
_NEW_GATE = re.compile(r"Add environment `([^`]+)` with required reviewers")
"""The start of a fix that gives a job its first environment."""
_NEW_FILE = re.compile(r"# (\.github/workflows/[\w.-]+)\n")
"""The first line of a text to paste that is a whole file."""


class Edit(Struct, frozen=True, kw_only=True):
    """One change of a file, or one step of the starter."""

    repository: str
    path: str
    """Empty if the edit belongs to no file."""
    lines: tuple[int, ...] = ()
    text: str
    """What to change, as an instruction."""
    example: str = ""
    """Text to paste."""
    warnings: tuple[str, ...] = ()
    problems: tuple[str, ...] = ()
    """IDs of the problems whose findings this edit fixes."""
    waits_for: str = ""
    """The environment that an owner must prepare before this edit is merged."""
    controls: tuple[str, ...] = ()
    """IDs of the controls that require this edit."""
    starter: int = 0
    """Number of the starter's step. 0 for other edits."""
    prerequisites: tuple[int, ...] = ()
    """Numbers of the prerequisites that this edit contributes to."""
    plan_limit: Limit = UNSET
    """The feature that the GitHub plan lacks or may lack. `text` does not mention it."""
    round: int = 0
    """Position in the order of merges. An edit needs only edits of earlier rounds."""
    pinned: tuple[str, ...] = ()
    """The repositories whose commits this edit pins, in lowercase."""
    pin_depth: int = 0
    """For a pin, the number of merges in its round that must precede it. 0 if the pinned files stay as they are."""
    is_urgent: bool = True
    """Whether the short list contains this edit. It does for all edits of plans, of questions and of the starter."""

    @property
    def file(self) -> tuple[str, str]:
        """Return the repository and the path."""
        return self.repository, self.path


class Plan(Struct, frozen=True):
    """The edits to make, and those that are left out."""

    edits: list[Edit]
    replaced: list[Edit]
    """Edits that the listed steps of the starter make obsolete, or would contradict."""
    unavailable: list[Edit]
    """Edits that need a feature that the GitHub plan lacks."""


class _OpenInput(NamedTuple):
    """An open question about an input of a job, whose best answer is an edit."""

    at: At
    answer: Answer


def list_edits(report: Report, problems: Iterable[Problem] = ()) -> list[Edit]:
    """Return the edits to make, as in `plan_edits`, without those that are left out."""
    return plan_edits(report, problems).edits


def plan_edits(report: Report, problems: Iterable[Problem] = (), prerequisite: int = 0) -> Plan:
    """Return the edits in a safe order. Postponed and waived findings have none.

    `problems`: the problems whose IDs the edits get. `prerequisite`: the number of the only prerequisite to plan,
    together with the edits that it needs.
    """
    steps = [step for _, step in list_all_steps(report)]
    findings = _list_unplanned_findings(report, steps)
    open_inputs = list(_list_open_inputs(report))
    starter = plan_starter(report, findings)

    step_edits = _collect_step_edits(report, steps, findings)
    starter_edits = [_build_starter_edit(number, prerequisites) for number, prerequisites in starter.steps.items()]
    finding_edits, obsolete_edits = _collect_finding_edits(report, findings, problems, starter, steps, open_inputs)
    answer_edits = _collect_answer_edits(report, open_inputs, findings)
    edits = [*step_edits, *starter_edits, *finding_edits, *answer_edits]

    available = _join_equal_edits(edit for edit in edits if not is_missing(edit.plan_limit))
    plan = Plan(
        edits=_sort_edits(report, available, _find_planned_files(report, steps, step_edits)),
        replaced=_join_equal_edits(obsolete_edits),
        unavailable=_join_equal_edits(edit for edit in edits if is_missing(edit.plan_limit)),
    )
    if prerequisite:
        return _select_edits(report, plan, lambda edit: prerequisite in edit.prerequisites)
    return plan


def select_urgent(report: Report, plan: Plan) -> Plan:
    """Return the short list: the urgent edits, and those that must precede them."""
    return _select_edits(report, plan, lambda edit: edit.is_urgent)


def is_for_owner(report: Report, result: Result, finding: Finding) -> bool:
    """Return whether the fix of a finding changes a setting on GitHub, instead of a file."""
    if finding.settings:
        return True
    is_about_live_system = result.aspect == "implementation"
    return is_about_live_system and result.control not in _CODE_OWNERS and is_setting(report, finding.at)


def is_setting(report: Report, at: At) -> bool:
    """Return whether a location is a setting on GitHub."""
    return shared.is_live(report, at) and report.sources[at.source].collector == "github"


# Find what needs an edit


def _list_unplanned_findings(report: Report, steps: list[Step]) -> list[tuple[Result, Finding]]:
    """Return the findings that an edit of a file fixes, unless a step of a plan already resolves them."""
    fixes = [fix for step in steps for fix in step.fixes]
    fixes_by_location = group_by(fixes, lambda fix: fix.at)
    planned_edits = {(fix.control, file_edit.at) for fix in fixes for file_edit in fix.edits or ()}
    limits_branches = any(setting.type == "environment_branches" for step in steps for setting in step.settings)
    planned_gates = set(_list_planned_gates(report, steps))

    def is_planned(result: Result, finding: Finding) -> bool:
        gate = _NEW_GATE.match(finding.fix)
        if gate and (result.container, gate[1], _locate_fix(finding)) in planned_gates:
            return True
        if (result.control, _locate_fix(finding)) in planned_edits:
            return True
        if any(_repeats_fix(finding, fix) for fix in fixes_by_location.get(finding.at, ())):
            return True
        return limits_branches and _THROUGH_ENVIRONMENT in (finding.items or ())

    return [(result, finding) for result, finding in _list_findings(report) if not is_planned(result, finding)]


def _list_planned_gates(report: Report, steps: list[Step]) -> Iterator[tuple[str, str, At]]:
    """Yield the repository, the environment and the location of each job that a step gives an approval gate.

    Only a step without commands includes the reviewers. Its repository was not read from GitHub.
    """
    for step in steps:
        for move in step.moves:
            if step.adds_reviewers and not find_site(move.repository, report.sources):
                yield from ((move.repository, move.name, edit.at) for edit in step.edits if edit.example)


def _list_findings(report: Report) -> Iterator[tuple[Result, Finding]]:
    """Yield the enforced findings that an edit of a file or a step of the starter fixes."""
    for result in report.results:
        if result.status != "fail" or not result.enforced:
            continue
        if result.control == PEOPLE_CONTROL:  # the plan of the service has the edits
            continue
        if report.controls[result.control].reads_table:  # it summarizes other findings, which have the edits
            continue
        if result.aspect == "operation":  # it is about past events
            continue
        for finding in result.findings:
            if _is_fixed_in_file(report, result, finding) or find_step(finding):
                yield result, finding


def _is_fixed_in_file(report: Report, result: Result, finding: Finding) -> bool:
    """Return whether the fix of a finding is an edit of a file."""
    if result.control in _CODE_OWNERS:
        return True
    source = report.sources.get(_locate_fix(finding).source)
    if source is None or source.kind == "live" or finding.settings:
        return False
    if result.aspect == "design":  # the control evaluates files
        return True
    # A finding about the live system counts only if it belongs to a repository, and its fix is in an ordinary file.
    return report.containers.get(result.container) == "repository" and source.kind == "file"


def _repeats_fix(finding: Finding, fix: ProvenFix) -> bool:
    """Return whether the fix of a finding repeats a step of its plan. Only the step names the jobs that it stops."""
    return Step([fix]).instructions[0] in one_line(finding.fix)


def _list_open_inputs(report: Report) -> Iterator[_OpenInput]:
    """Yield each open question about an input of a job in a file, if its best answer is an edit."""
    for question in report.questions:
        if question.state != "open" or "#input/" not in question.id:
            continue
        if question.at is None or shared.is_live(report, question.at):
            continue
        if question.answers and question.answers[0].type == "edit":
            yield _OpenInput(question.at, question.answers[0])


def _locate_fix(finding: Finding) -> At:
    """Return the location that the fix of a finding changes."""
    return finding.fix_at or finding.at


def _identify_line(at: At) -> Hashable:
    """Return a key that is equal for all locations on one line."""
    return at.source, at.line


def _is_about_digests(report: Report, result: Result) -> bool:
    return report.controls[result.control].prerequisite == _DIGESTS


# Build the edits of each origin


def _collect_step_edits(report: Report, steps: list[Step], findings: list[tuple[Result, Finding]]) -> list[Edit]:
    """Return the edits of the steps of plans. If one of the findings has the same fix, its edit stands in."""
    covered_fixes = set()
    for result, finding in findings:
        covered_fixes.add((result.control, _locate_fix(finding)))
        if _is_about_digests(report, result):
            covered_fixes.add(("", _locate_fix(finding)))  # the step of a plan that pins an image has no control
    return [edit for step in steps for edit in _build_step_edits(report, step, covered_fixes)]


def _build_step_edits(report: Report, step: Step, covered_fixes: set[tuple[str, At]]) -> Iterator[Edit]:
    """Yield the edits of a step. `covered_fixes`: control and location of the findings that have their own edit."""
    environments = (setting.name for setting in step.settings if setting.type in ("secret", "environment_branches"))
    environment = next(environments, "")
    controls = tuple(dict.fromkeys(fix.control for fix in step.fixes if fix.control))
    for file_edit in step.edits:
        edit = _build_edit(report, file_edit.at, file_edit.text, file_edit.example)
        yield replace(edit, waits_for=environment, controls=controls, plan_limit=step.plan_limit)

    # A fix of a file that lists no edits is an edit itself.
    for fix in step.fixes:
        is_outside_of_files = fix.settings or step.adds_people or shared.is_live(report, fix.at)
        if is_outside_of_files or fix.edits or (fix.control, fix.at) in covered_fixes:
            continue
        single_step = Step([fix])  # it separates the instruction from its side effects
        edit = _build_edit(report, fix.at, single_step.instructions[0], find_example(report, fix))
        yield replace(edit, warnings=tuple(single_step.effects), controls=controls, plan_limit=fix.plan_limit)


def _build_starter_edit(number: int, prerequisites: Iterable[int] = ()) -> Edit:
    """Return the edit for a step of the starter."""
    text = STEP_TEXTS[number]
    return Edit(repository="", path="", text=text, starter=number, prerequisites=tuple(sorted(prerequisites)))


def _find_required_lines(steps: list[Step], open_inputs: list[_OpenInput]) -> set[tuple[str, Hashable]]:
    """Return the control and the line of each fix that a plan or a question requires.

    The edit of a finding can stand in for such a fix, and is then as urgent.
    """
    of_plans = {(fix.control, _identify_line(fix.at)) for step in steps for fix in step.fixes}
    of_questions = {(_PINNED, _identify_line(open_input.at)) for open_input in open_inputs}
    return of_plans | of_questions


def _collect_finding_edits(
    report: Report,
    findings: list[tuple[Result, Finding]],
    problems: Iterable[Problem],
    starter: Starter,
    steps: list[Step],
    open_inputs: list[_OpenInput],
) -> tuple[list[Edit], list[Edit]]:
    """Return the edits of findings in two lists: those to make, and those that the starter makes obsolete."""
    problem_ids = {}
    for problem in problems:
        for result in problem.results:
            for finding in result.findings:
                problem_ids[result.key, finding.message] = (problem.id,)

    tiers = Tiers(report)
    required_lines = _find_required_lines(steps, open_inputs)
    moves = group_by((move for step in steps for move in step.moves), lambda move: move.repository)
    edits, obsolete_edits = [], []
    for result, finding in findings:
        control = report.controls[result.control]
        starter_step = find_step(finding)
        if starter_step:  # `_join_equal_edits` adds the problems and controls of this edit to the starter's own
            edit, is_urgent = _build_starter_edit(starter_step), True
        else:
            edit = _build_finding_edit(report, result, finding)
            line = _identify_line(_locate_fix(finding))
            is_urgent = tiers.is_urgent(result) or (result.control, line) in required_lines
        edit = replace(
            edit,
            problems=problem_ids.get((result.key, finding.message), ()),
            controls=(result.control,),
            prerequisites=(control.prerequisite,) if control.prerequisite else (),
            is_urgent=is_urgent,
            # A called workflow can be in another repository than the secrets that it gets.
            waits_for=_find_awaited(edit, [*moves.get(edit.repository, ()), *moves.get(result.container, ())]),
        )
        if not starter_step and result.key in starter.replaced and control.step != _URGENT:
            obsolete_edits.append(edit)
        else:
            edits.append(edit)
    return edits, obsolete_edits


def _build_finding_edit(report: Report, result: Result, finding: Finding) -> Edit:
    """Return the edit of a finding. Without its own fix, it has the general remediation of its control."""
    control = report.controls[result.control]
    fix = remove_limit(finding.fix, finding.plan_limit) or control.remediation
    blocks = split_code(fix)  # the text of a custom control can contain its example
    text = next((block for kind, block in blocks if kind == "prose"), "")
    example = finding.example or next((block for kind, block in blocks if kind == "code"), "")
    if not finding.fix and len(control.remediation_examples) == 1:
        [example] = control.remediation_examples.values()
    at = _locate_fix(finding)
    edit = replace(_build_edit(report, at, text, example, result.container), plan_limit=finding.plan_limit)

    if result.control == _PINNED:  # its items are the references, such as `my-org/actions/setup`
        return replace(edit, pinned=tuple("/".join(item.lower().split("/")[:2]) for item in finding.items or ()))
    if result.control in _CODE_OWNERS:
        if posixpath.basename(edit.path) != "CODEOWNERS":
            edit = replace(edit, repository=result.container, path=".github/CODEOWNERS", lines=())
        adds_patterns = example.startswith("/")
        return replace(edit, text=_APPEND_OWNERS, lines=()) if adds_patterns else edit
    # Only findings about the audit itself are fixed in its configuration. Others point there if they lack a file.
    if report.sources[at.source].kind in ("configuration", "default") and control.family != "audit":
        return replace(edit, repository=result.container, path="", lines=())
    return edit


def _find_awaited(edit: Edit, moves: list[GithubSetting]) -> str:
    """Return the new environment of a moved secret that the edit of a finding names. Empty if it names none."""
    return next((move.name for move in moves if any(f"`{name}`" in edit.text for name in move.values)), "")


def _collect_answer_edits(
    report: Report, open_inputs: list[_OpenInput], findings: list[tuple[Result, Finding]]
) -> list[Edit]:
    """Return the edits that answer open questions, except on the lines that the edit of a finding already pins."""
    pinned_lines = {
        _identify_line(_locate_fix(finding))
        for result, finding in findings
        if result.control == _PINNED or _is_about_digests(report, result)
    }
    edits = []
    for at, answer in open_inputs:
        if _identify_line(at) not in pinned_lines:
            text = f"{remove_limit(answer.text, answer.plan_limit)} {_EVERY_USE}"
            edits.append(replace(_build_edit(report, at, text, answer.example), plan_limit=answer.plan_limit))
    return edits


def _build_edit(report: Report, at: At, text: str, example: str, container: str = "") -> Edit:
    """Return an edit with its repository and file. `container`: the repository if the location shows none."""
    source = report.sources.get(at.source)
    repository, path = "", ""
    if source is not None and source.kind != "live":
        repository, path = _split_uri(report, source)
    if new_file := _NEW_FILE.match(example):
        content = example[new_file.end() :]
        return Edit(repository=repository or container, path=new_file[1], text=one_line(text), example=content)
    if not path:
        return Edit(repository=repository or container, path="", text=one_line(text), example=example)
    lines = (at.line,) if at.line else ()
    pinned = tuple(filter(None, [find_pinned(text)]))
    return Edit(repository=repository, path=path, lines=lines, text=one_line(text), example=example, pinned=pinned)


def _split_uri(report: Report, source: Source) -> tuple[str, str]:
    """Return the repository of a file, or "" if it is not known, and the path within the repository."""
    if archived := _ARCHIVE.fullmatch(source.uri):
        return archived[1], archived[2] or ""
    parts = source.uri.split("/")
    owner_and_name = "/".join(parts[:2])
    if report.containers.get(owner_and_name) == "repository":
        return owner_and_name, "/".join(parts[2:])
    # The path does not name a repository. If the audit has only one, the file belongs to it.
    repositories = (name for name, kind in report.containers.items() if kind == "repository")
    first_two = list(islice(repositories, 2))
    repository = first_two[0] if len(first_two) == 1 else ""
    path = "" if source.uri == "." else source.uri
    return repository, path


# Join, sort and select the edits


def _join_equal_edits(edits: Iterable[Edit]) -> list[Edit]:
    """Return each edit once, with all its lines. All new lines of a CODEOWNERS file are one edit."""

    def identify(edit: Edit) -> Hashable:
        example = "" if edit.text == _APPEND_OWNERS else edit.example
        return edit.file, edit.text, example

    return [
        replace(
            group[0],
            lines=tuple(sorted({line for edit in group for line in edit.lines})),
            example="\n".join(dict.fromkeys(edit.example.strip("\n") for edit in group)),
            problems=tuple(dict.fromkeys(problem for edit in group for problem in edit.problems)),
            waits_for=max(edit.waits_for for edit in group),  # empty only if no edit waits
            controls=tuple(dict.fromkeys(control for edit in group for control in edit.controls)),
            prerequisites=tuple(sorted({number for edit in group for number in edit.prerequisites})),
            pinned=tuple(sorted({name for edit in group for name in edit.pinned})),
            plan_limit=select_limit(edit.plan_limit for edit in group),
            is_urgent=any(edit.is_urgent for edit in group),
        )
        for group in group_by(edits, identify).values()
    ]


def _find_planned_files(report: Report, steps: list[Step], step_edits: list[Edit]) -> set[tuple[str, str]]:
    """Return the repository and the path of each file that a plan changes, also through the edit of a finding."""
    files = {_build_edit(report, fix.at, text="", example="").file for step in steps for fix in step.fixes}
    return files | {edit.file for edit in step_edits}


class _Position(Struct, frozen=True, order=True, kw_only=True):
    """The sort key of an edit. Lower values are first, so False precedes True."""

    waits_for_owner: bool
    round: int
    pin_depth: int
    repository: str
    is_file_unplanned: bool
    """False if a plan changes the file."""
    file_urgency: int
    """The lowest `step` of the controls that require an edit of the file. This keeps its edits together."""
    path: str
    is_appended: bool
    """Whether the edit adds lines at the end of the file."""
    lines: tuple[int, ...]


def _sort_edits(report: Report, edits: list[Edit], planned_files: set[tuple[str, str]]) -> list[Edit]:
    """Return the edits with their rounds, in the order of `_Position`."""
    edits = _delay_pins(_assign_rounds(report, edits))
    file_urgencies = {}
    for file, file_edits in group_by(edits, lambda edit: edit.file).items():
        controls = {name for edit in file_edits for name in edit.controls} & report.controls.keys()
        file_urgencies[file] = min((report.controls[name].step for name in controls), default=_URGENT)

    def find_position(edit: Edit) -> _Position:
        return _Position(
            waits_for_owner=bool(edit.waits_for),
            round=edit.round,
            pin_depth=edit.pin_depth,
            repository=edit.repository,
            is_file_unplanned=edit.file not in planned_files,
            file_urgency=file_urgencies[edit.file],
            path=edit.path,
            is_appended=edit.text == _APPEND_OWNERS,
            lines=edit.lines,
        )

    return sorted(edits, key=find_position)


def _assign_rounds(report: Report, edits: list[Edit]) -> list[Edit]:
    """Return the edits with their rounds: 0 if they need no other edit, 1 to 3 for the starter, and higher otherwise."""
    control_sets = {edit.controls for edit in edits}
    earlier_controls = {controls: _find_earlier_controls(report, edits, controls) for controls in control_sets}
    # A control needs everything that its earlier controls need, so the number of these serves as its depth.
    all_earlier = {name for names in earlier_controls.values() for name in names}
    depths = {name: len(_find_earlier_controls(report, edits, [name])) for name in all_earlier}
    first_round_after_starter = max(STEP_TEXTS) + 1

    def find_round(edit: Edit) -> int:
        if edit.starter:
            return edit.starter
        earlier = earlier_controls[edit.controls]
        if not earlier:
            # The starter reads the files, so it includes these edits. After it, their lines and texts would be outdated.
            return 0
        return first_round_after_starter + max(depths[name] for name in earlier)

    return [replace(edit, round=find_round(edit)) for edit in edits]


def _delay_pins(edits: list[Edit]) -> list[Edit]:
    """Return the edits with each pin after those of the pinned repositories, which can be pins themselves."""

    def rank(edit: Edit) -> tuple[bool, int, int]:
        return bool(edit.waits_for), edit.round, edit.pin_depth

    for _ in range(_MOST_NESTED_CALLS):
        # No job runs CODEOWNERS, and a pin cannot be in the commit that it names.
        used = (it for it in edits if not it.path.endswith("CODEOWNERS") and it.repository.lower() not in it.pinned)
        latest = {edit.repository.lower(): edit for edit in sorted(used, key=rank)}
        delayed = []
        for edit in edits:
            last = max((latest[name] for name in edit.pinned if name in latest), key=rank, default=None)
            if last is not None and rank(last) >= rank(edit):
                delayed.append(replace(edit, waits_for=last.waits_for, round=last.round, pin_depth=last.pin_depth + 1))
            else:
                delayed.append(edit)
        if delayed == edits:
            break
        edits = delayed
    return edits


def _select_edits(report: Report, plan: Plan, is_wanted: Callable[[Edit], bool]) -> Plan:
    """Return the wanted edits, and those that must precede them."""
    wanted = list(filter(is_wanted, plan.edits))
    wanted_controls = {name for edit in wanted for name in edit.controls}
    earlier_controls = _find_earlier_controls(report, plan.edits, wanted_controls)
    chosen = set(wanted) | {edit for edit in plan.edits if not earlier_controls.isdisjoint(edit.controls)}
    # A step of the starter also needs all its earlier steps.
    last_starter_step = max((edit.starter for edit in chosen), default=0)
    return Plan(
        edits=[edit for edit in plan.edits if edit in chosen or 0 < edit.starter < last_starter_step],
        replaced=list(filter(is_wanted, plan.replaced)),
        unavailable=list(filter(is_wanted, plan.unavailable)),
    )


def _find_earlier_controls(report: Report, edits: list[Edit], controls: Iterable[str]) -> set[str]:
    """Return the controls of the edits that must precede the fixes for `controls`, also indirectly."""
    candidates = {name for edit in edits for name in edit.controls}
    earlier: set[str] = set()
    pending = list(controls)
    while pending:
        control = pending.pop()
        new_controls = {other for other in candidates - earlier if _must_wait_for(report, control, other)}
        earlier |= new_controls
        pending += new_controls
    return earlier


def _must_wait_for(report: Report, control: str, other: str) -> bool:
    """Return whether the fix for a control can stop a release or a Pod until the other control is fixed."""
    later, earlier = report.controls.get(control), report.controls.get(other)
    if later is None or earlier is None:
        return False
    # An order that the controls declare takes precedence.
    if other in (later.fix_after or ()):
        return True
    if control in (earlier.fix_after or ()):
        return False
    # A cluster can require only what the pipeline already provides.
    has_same_prerequisite = later.prerequisite is not None and later.prerequisite == earlier.prerequisite
    is_provided_by_pipeline = earlier.per == "repository" and bool(earlier.essential)
    return has_same_prerequisite and later.per == "cluster" and is_provided_by_pipeline
