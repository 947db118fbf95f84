"""Collect the edits of files from all plans, enforced findings and open questions, each edit once."""

from __future__ import annotations

import posixpath
from collections.abc import Iterable, Iterator
from itertools import islice

from msgspec import Struct
from msgspec.structs import replace

from auditor.model.control import PEOPLE_CONTROL
from auditor.model.place import At, SourceLine
from auditor.model.record import group_by
from auditor.model.report import Finding, Report, Result
from auditor.readers.text.regex import compile_lazily
from auditor.reports.common import shared
from auditor.reports.common.problems import Problem
from auditor.reports.common.service_plan import Step, find_example, list_all_steps
from auditor.reports.common.words import one_line, split_code

_CODE_OWNERS = ("duties.code_owners_valid", "duties.code_owners_cover_risk", "audit.rules_owned")
"""Controls whose findings can point to GitHub, although an edit of CODEOWNERS fixes them."""
_PINNED = "digests.plugins_pinned"
_APPEND_OWNERS = "Add these lines at the end, each with a team that can review its files."
_EVERY_USE = "To answer an open question, change every use."
"""A question has one location, although several jobs can use its input."""
_THROUGH_ENVIRONMENT = "usable-through: environment"
"""The item of a finding about a cloud role that the branches of an environment resolve."""
_ARCHIVE = compile_lazily(r"([^/@]+/[^/@]+)@[0-9a-f]{7,40}(?:/(.*))?")
_NEW_FILE = compile_lazily(r"# (\.github/workflows/[\w.-]+)\n")
"""The first line of a text to paste that is a whole file."""


class Edit(Struct, frozen=True, kw_only=True):
    """One change of a file."""

    repository: str
    path: str
    """Empty if the edit belongs to no file."""
    lines: tuple[int, ...] = ()
    text: str
    example: str = ""
    warnings: tuple[str, ...] = ()
    problems: tuple[str, ...] = ()
    """IDs of the problems whose findings this edit fixes."""
    waits_for: str = ""
    """The environment that an owner must prepare before this edit is merged."""

    @property
    def file(self) -> tuple[str, str]:
        """Return the repository and the path."""
        return self.repository, self.path


def is_setting(report: Report, at: At) -> bool:
    """Return whether a location is a setting on GitHub."""
    return shared.is_live(report, at) and report.sources[at.source].collector == "github"


def is_for_owner(report: Report, result: Result, finding: Finding) -> bool:
    """Return whether the fix of a finding changes a setting on GitHub."""
    is_live = result.aspect == "implementation" and result.control not in _CODE_OWNERS
    return bool(finding.settings) or (is_live and is_setting(report, finding.at))


def list_edits(report: Report, problems: Iterable[Problem] = ()) -> list[Edit]:
    """Return the edits by repository and file, in the order of their lines. Files with steps of plans are first, and
    edits that wait for a setting are last. Postponed and waived findings have none. `problems`: those to name."""
    ids = {(r.key, finding.message): (each.id,) for each in problems for r in each.results for finding in r.findings}
    steps = [step for _, step in list_all_steps(report)]
    fixes = group_by((fix for step in steps for fix in step.fixes), lambda fix: fix.at)
    replaced = {(fix.control, each.at) for step in steps for fix in step.fixes for each in fix.edits or ()}
    limits_branches = any(each.type == "environment_branches" for step in steps for each in step.settings)
    found = [
        (result, finding)
        for result, finding in _list_findings(report)
        if (result.control, _locate(finding)) not in replaced
        and not any(fix.text in finding.fix for fix in fixes.get(finding.at, ()))  # it repeats a step of its plan
        and not (limits_branches and _THROUGH_ENVIRONMENT in (finding.items or ()))
    ]
    explained = {(result.control, _locate(finding)) for result, finding in found}
    edits = [edit for step in steps for edit in _from_step(report, step, explained)]
    first = {_place(report, at, "", "").file for at in fixes} | {each.file for each in edits}
    edits += [
        replace(_from_finding(report, result, finding), problems=ids.get((result.key, finding.message), ()))
        for result, finding in found
    ]
    edits += _from_questions(report, {(at.source, at.line) for control, at in explained if control == _PINNED})
    return sorted(
        _join(edits),
        key=lambda each: (
            bool(each.waits_for),
            each.repository,
            each.file not in first,
            each.path,
            each.text == _APPEND_OWNERS,
            each.lines,
        ),
    )


def _locate(finding: Finding) -> At:
    return finding.fix_at or finding.at


def _list_findings(report: Report) -> Iterator[tuple[Result, Finding]]:
    """Yield the enforced findings that an edit of a file fixes."""
    for result in report.results:
        if result.status != "fail" or not result.enforced or result.control == PEOPLE_CONTROL:
            continue
        if report.controls[result.control].reads_table:  # the findings behind the mark have the edits
            continue
        for finding in result.findings if result.aspect != "operation" else ():
            source = report.sources.get(_locate(finding).source)
            is_file = source is not None and source.kind != "live" and not finding.settings
            is_on_github = report.containers.get(result.container) == "repository" and source and source.kind == "file"
            if result.control in _CODE_OWNERS or (is_file and (result.aspect == "design" or is_on_github)):
                yield result, finding


def _from_step(report: Report, step: Step, explained: set[tuple[str, At]]) -> Iterator[Edit]:
    """Yield the edits of a step. `explained`: control and location of the findings that have their own edit."""
    environment = next((each.name for each in step.settings if each.type in ("secret", "environment_branches")), "")
    for each in step.edits:
        yield replace(_place(report, each.at, each.text, each.example), waits_for=environment)
    for fix in step.fixes:
        if fix.settings or fix.edits or step.adds_people or shared.is_live(report, fix.at):
            continue
        if (fix.control, fix.at) not in explained:
            edit = _place(report, fix.at, Step([fix]).instructions[0], find_example(report, fix))
            yield replace(edit, warnings=tuple(Step([fix]).effects))


def _from_finding(report: Report, result: Result, finding: Finding) -> Edit:
    control = report.controls[result.control]
    blocks = split_code(finding.fix or control.remediation)  # earlier releases have the example in the fix
    text = next((text for kind, text in blocks if kind == "prose"), "")
    example = finding.example or next((text for kind, text in blocks if kind == "code"), "")
    if not finding.fix and len(control.remediation_examples) == 1:
        [example] = control.remediation_examples.values()
    edit = _place(report, _locate(finding), text, example, result.container)
    if result.control in _CODE_OWNERS:
        if posixpath.basename(edit.path) != "CODEOWNERS":
            edit = replace(edit, repository=result.container, path=".github/CODEOWNERS", lines=())
        return replace(edit, text=_APPEND_OWNERS, lines=()) if example.startswith("/") else edit
    source = report.sources[_locate(finding).source]
    if source.kind in ("configuration", "default") and control.family != "audit":  # the resource lacks a file
        return replace(edit, repository=result.container, path="", lines=())
    return edit


def _from_questions(report: Report, pinned: set[tuple[str, int]]) -> Iterator[Edit]:
    """Yield the edits that answer open questions about inputs of jobs, such as actions. `pinned`: the sources and lines
    for which a finding has this edit."""
    for question in report.questions:
        at = question.at
        if question.state != "open" or "#input/" not in question.id or not at or shared.is_live(report, at):
            continue
        for answer in question.answers[:1] if (at.source, at.line) not in pinned else ():
            if answer.type == "edit":
                yield _place(report, at, f"{answer.text} {_EVERY_USE}", answer.example)


def _place(report: Report, at: At, text: str, example: str, container: str = "") -> Edit:
    """Return an edit with its repository and file. `container`: the repository if the location shows none."""
    source = report.sources.get(at.source)
    repository, path = _split_uri(report, source) if source is not None and source.kind != "live" else ("", "")
    lines = (at.line,) * bool(at.line and path)
    if new := _NEW_FILE.match(example):
        repository, path, lines, example = repository or container, new[1], (), example[new.end() :]
    repository = repository or container * (not path)
    return Edit(repository=repository, path=path, lines=lines, text=one_line(text), example=example)


def _split_uri(report: Report, source: SourceLine) -> tuple[str, str]:
    """Return the repository of a file, or "" if its path does not show it, and the rest of the path."""
    if archived := _ARCHIVE.fullmatch(source.uri):
        return archived[1], archived[2] or ""
    parts = source.uri.split("/")
    if report.containers.get(name := "/".join(parts[:2])) == "repository":
        return name, "/".join(parts[2:])
    names = (name for name, kind in report.containers.items() if kind == "repository")
    only, *others = list(islice(names, 2)) or [""]
    return "" if others else only, "" if source.uri == "." else source.uri


def _join(edits: list[Edit]) -> Iterator[Edit]:
    """Yield each edit once, with all its lines. New lines of CODEOWNERS are one edit."""
    groups = group_by(edits, lambda each: (each.file, each.text, each.text != _APPEND_OWNERS and each.example))
    for same in groups.values():
        examples = dict.fromkeys(each.example.strip("\n") for each in same)
        yield replace(
            same[0],
            lines=tuple(sorted({line for each in same for line in each.lines})),
            example="\n".join(examples),
            problems=tuple(dict.fromkeys(name for each in same for name in each.problems)),
            waits_for=max(each.waits_for for each in same),
        )
