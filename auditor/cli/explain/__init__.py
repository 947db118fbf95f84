"""`auditor explain`: explain a service, a numbered problem, a control, or the findings of a resource or a location."""

import os
import posixpath
import re
import shlex
from datetime import date, timedelta
from pathlib import Path
from typing import NamedTuple

import click
from msgspec.structs import replace

from auditor.analysis.change_waivers import list_companions
from auditor.analysis.joined_findings import join_sides, list_both_sides
from auditor.api.problems import describe_label, find_problem, find_question, may_name_question
from auditor.api.runtime import Runtime, current_folder
from auditor.cli import common, options, terminal
from auditor.cli.explain.audits import (
    Audit,
    find_audit,
    find_production,
    find_settings,
    load_controls,
    resolve_id,
)
from auditor.cli.explain.problem import describe_production, print_problem
from auditor.cli.explain.question import print_question, print_references
from auditor.cli.explain.service import parse_prerequisite, print_readiness
from auditor.errors import UsageError
from auditor.model.configuration import WaiverSpec
from auditor.model.control import PEOPLE_CONTROL
from auditor.model.report import Report, Result
from auditor.readers.text.files import git_root
from auditor.reports import text
from auditor.reports.common import services, shared
from auditor.reports.common.baseline import mark_existing
from auditor.reports.common.words import KNOWN, STATUS_NAMES, one_line
from auditor.reports.text.finding import command_for
from auditor.words import more_lines, plural
lazy from auditor.api.waivers import WAIVER_DAYS, render_waivers
lazy from auditor.cli.explain.lists import print_edits, print_settings
lazy from auditor.cli.explain.production_reasons import explain_production
lazy from auditor.cli.explain.release_guide import read_guide
lazy from auditor.cli.explain.script import print_explanation
lazy from auditor.policy import catalogue
lazy from auditor.policy.library import aliases
lazy from auditor.policy.texts.ci_examples import select_examples

MOST_SUGGESTIONS = 10
"""Maximum number of suggestions."""
_CI_FOLDERS = {".gocdnext": "gocdnext", ".github/workflows": "GitHub Actions"}
"""Folder with pipelines -> CI system."""
_NUMBER = re.compile(r"[0-9]{1,9}|P-[0-9a-f]{8,}(?:-[0-9]+)?")
"""Matches the number or the ID of a problem."""
_LOCATION = re.compile(r"(.*?\S):(\d+)(?::\d+)?")


@click.command("explain")
@click.argument("control", metavar="SERVICE|NUMBER|QUESTION|CONTROL|FILE:LINE", default="")
@click.argument("subject", default="")
@common.with_globals("config", "color", "no_progress", "offline", "replay", "record", "as_of", "engine")
@common.option("--waiver", is_flag=True, help="Print a waiver for the finding, to add to auditor.yaml.")
@options.report
@options.store
@click.option("--command", "script", metavar="COMMAND", help="Command of a step, to show its effects. It does not run.")
@common.option("--edits", is_flag=True, help="Print the edits of files in a safe order, for all or one prerequisite.")
@common.option("--settings", is_flag=True, help="Print one list of the settings on GitHub that an owner must change.")
@common.option("--demo", is_flag=True, help="Explain findings of the example organization.")
@common.option("--no-reuse", is_flag=True, help="Audit again instead of using the report of the last audit.")
@click.option("--control", "controls", multiple=True, metavar="GLOB", help="Controls of the audit; can be repeated.")
@options.servers
@options.probe
def command(
    control: str,
    subject: str,
    waiver: bool,
    document: Path | None,
    store: str | None,
    script: str | None,
    edits: bool,
    settings: bool,
    demo: bool,
    controls: tuple[str, ...],
    **_: bool,
) -> int:
    """Print the plan of a service, or explain a problem or control.

    With SERVICE, such as pay or my-org/pay, the output is its six marks with their reasons. The steps that lead to the
    required number of people follow, in a safe order, with the commands and the text to paste. auditor changes nothing
    itself. Use the same options as for the audit. You can also name a repository or cluster of the table of services.

    With --edits, the output is one list of the edits of files for all services and repositories, in a safe order. To
    list only the edits that one prerequisite needs, add its name: signatures, digests, migrations, rollouts or SBOM.
    Postponed controls are left out.

    With --settings, the output is one list of the settings on GitHub for all services and repositories, with one
    command for each branch. It is complete only with the token of an owner.

    Both lists are one plan with four parts. The team merges parts 1 and 3, and an owner follows parts 2 and 4.

    Without an argument, both lists contain the fixes that add a second person, critical fixes, and prerequisites. With
    -v, they also contain the rest, such as scanners, notifications and merge methods.

    With signatures, digests, migrations, rollouts or SBOM, the output is what this prerequisite prevents, the mark of
    each service, and the order of the steps.

    With NUMBER, such as 1, or the ID of a problem, the output is this problem, with its risk and its fixes. With
    -v, it also has the requirements, each finding, and the commands for settings.

    With QUESTION, such as Q-3fa9c1d2, the output is this question, with the results that it affects and its answers. An
    ID names the same question with every token. A number such as Q1 is only the position in one run.

    With CONTROL, such as duties.gate_quorum, the output is its requirement, examples and fix.

    With CONTROL and SUBJECT, the output is the finding for this resource. The end or a part of the name is enough if it
    is unique.

    With duties.two_people_at_least and a service, such as pay, the output is every path to production.

    With FILE:LINE, as printed in a report, the output is every finding at this location. For a folder with the name
    of a service, add a slash.

    With production and a part of the name of a job, Application, Kustomization or HelmRelease, the output is why it
    counts as production, or why it does not.

    With release-workflow and a section, such as sign, the output is this part of a complete release workflow.

    For 15 minutes after an audit, the command explains problems, questions and edits from its report, unless a file,
    an option or a token has changed. Output that can contain a ✓ needs a new audit, unless the last one read only
    files. --settings always audits again. To explain an earlier audit, use --report.
    """
    if script is not None and (control or document or demo or waiver or settings or edits):
        raise UsageError("--command cannot be combined with other arguments.", "Write the whole command in quotes.")
    if script is not None:
        return print_explanation(script, common.open_runtime())
    _check_list_options(edits=edits, settings=settings, has_target=bool(control), has_more=bool(subject or waiver))
    prerequisite = parse_prerequisite(control) if edits and control else 0
    if not (control or settings or edits):
        raise click.UsageError("Missing argument 'SERVICE|NUMBER|QUESTION|CONTROL|FILE:LINE'.")
    if control == "release-workflow":
        common.print_document([terminal.encode_for_stdout(read_guide(subject)).encode()])
        return 0
    if document is not None and demo:
        raise UsageError("--report and --demo cannot be combined.", "Remove one of the options.")
    click.get_current_context().with_resource(terminal.quote_audited_files())
    runtime, location = common.open_runtime(demo=demo, controls=controls), _parse_location(control)
    if edits:
        print_edits(find_audit("", document, store, runtime, shows_passes=False).report, prerequisite)
        return 0
    if settings:
        print_settings(*find_settings(document, store, runtime))
        return 0
    if control == "production":
        explain_production(find_production(document, store, runtime), subject)
        return 0
    audit: Audit | None = None
    if _NUMBER.fullmatch(control):
        if subject:
            raise UsageError(
                f"{control}: a number cannot be combined with SUBJECT.", f"Run `auditor explain {control}`."
            )
        return _explain_entry(find_audit("", document, store, runtime, shows_passes=False), control, waiver)
    if may_name_question(control):
        if subject:
            raise UsageError(f"{control}: a question cannot be combined with SUBJECT.", "Remove the second argument.")
        asked = find_audit("", document, store, runtime, shows_passes=False)
        if location is None or not _match_sources(asked.report, location.path, asked.root):
            return _explain_question(asked.report, control, waiver)
    if not (subject or waiver) and _may_name_service(control, runtime, is_local=not (demo or document)):
        audit = find_audit("", document, store, runtime)
        report = mark_existing(audit.report)
        files = _match_sources(report, location.path, audit.root) if location else set()
        has_findings = any(each.at.source in files for result in report.results for each in result.findings)
        if print_readiness(report, control, may_be_path=bool(location), has_findings=has_findings):
            return 0
        audit = audit._replace(control="" if location else control)
    if location is not None and subject:
        raise UsageError(f"{control}: a location cannot be combined with SUBJECT.", f"Run `auditor explain {control}`.")
    if control == PEOPLE_CONTROL and not (subject or waiver):
        return _list_services(document, store, runtime)
    if location is None and not (subject or waiver or demo or document):
        common.print_document([terminal.encode_for_stdout(_explain_control(control, runtime)).encode()])
        return 0
    identity = "" if location is not None else control
    audit = audit or find_audit(identity, document, store, runtime)
    return _explain_results(audit, location, subject, waiver)


def _check_list_options(*, edits: bool, settings: bool, has_target: bool, has_more: bool) -> None:
    """Raise UsageError if a list is combined with the other list, or with arguments that it does not take.
    `has_more`: there is a second argument or `--waiver`."""
    if edits and settings:
        raise UsageError("--edits and --settings cannot be combined.", "Start with --edits.")
    if edits and has_more:
        raise UsageError("--edits cannot be combined with a second argument or --waiver.", "Name only a prerequisite.")
    if settings and (has_target or has_more):
        raise UsageError("--settings cannot be combined with an argument or --waiver.", "Its list covers all services.")


def _explain_results(audit: Audit, location: _Location | None, subject: str, waiver: bool) -> int:
    """Print the results at a location, or those of the requested control for a resource. Returns the exit code."""
    report, identity, root, production = audit
    report = mark_existing(report)
    if location is not None:
        results = _results_at(report, location, root)
        if not results:
            return 2
    else:
        results = _match_subject([result for result in report.results if result.control == identity], subject)
        if len({result.subject for result in results}) != 1:
            return _list_subjects(report, identity, subject, results)
    if waiver:
        return _print_waivers(report, results)
    report, results = _join_results(report, results)

    rows = services.rows(report) if location is None else []
    row = next((row for row in rows if [row.result.key] == [each.key for each in results]), None)
    with terminal.console() as console:
        if row is not None:
            text.show_paths(report, row, console)
        else:
            text.show_results(report, results, console)
    print_references(report, results)
    terminal.print_lines(describe_production(production, results))
    return 0


def _join_results(report: Report, results: list[Result]) -> tuple[Report, list[Result]]:
    """Return the report and the results with one finding for a defect of both the files and a cluster. If only the side
    of the cluster is requested, it stays complete."""
    keys = {result.key for result in results}
    others = [side for result in results for finding in result.findings for side in finding.same_as or ()]
    if not others or any(side.aspect == "design" and side.key not in keys for side in others):
        return report, results
    report = join_sides(report)
    shown = {result.key: result for result in report.results}
    return report, [shown[result.key] for result in results if result.key in shown]


def _may_name_service(name: str, runtime: Runtime, *, is_local: bool) -> bool:
    """Return whether an argument has no line, and is not in a control family: a misspelled control needs no audit."""
    if location := _parse_location(name):
        return not location.line
    family, dot, _ = name.partition(".")
    if not dot:
        return True
    controls = load_controls(runtime if is_local else None)
    return not any(identity.startswith(f"{family}.") for identity in (*controls, *aliases(controls)))


def _explain_question(report: Report, name: str, waiver: bool) -> int:
    """Print a question. Raises UsageError if there is no such question."""
    if waiver:
        raise UsageError("A waiver applies only to findings.", "To see the answers to a question, remove --waiver.")
    is_saved = click.get_current_context().params["document"] is not None
    print_question(report, find_question(report, name), "" if is_saved else describe_label(report, name))
    return 0


def _explain_entry(audit: Audit, name: str, waiver: bool) -> int:
    """Print a problem, or the waivers for its findings. Raises UsageError if there is no such problem."""
    problem, report = find_problem(audit.report, name), mark_existing(audit.report)
    if waiver:
        return _print_waivers(report, list_both_sides(report, problem.own_results))
    print_problem(report, problem, audit.production)
    return 0


def _list_services(document: Path | None, store: str | None, runtime: Runtime) -> int:
    """Print the explanation of the control that counts people, and the number of each service."""
    common.print_document([terminal.encode_for_stdout(_explain_control(PEOPLE_CONTROL, runtime) + "\n").encode()])
    report = find_audit(PEOPLE_CONTROL, document, store, runtime).report
    if not report.services:
        common.print_note("No repository was found that changes production.")
        return 0
    with terminal.console() as console:
        text.show_services(mark_existing(report), console)
    common.print_note(f"To list the paths of a service, run `{terminal.explain_command()} {PEOPLE_CONTROL} SERVICE`.")
    return 0


def _explain_control(control: str, runtime: Runtime) -> str:
    """Return the explanation of a control, with examples for the CI systems of the current folder."""
    controls = load_controls(runtime)
    selected = controls[resolve_id(control, controls)]
    ci_systems = [name for folder, name in _CI_FOLDERS.items() if Path(folder).is_dir()]
    return catalogue.explain(
        replace(selected, remediation_examples=select_examples(selected.remediation_examples, ci_systems))
    )


def _match_subject(results: list[Result], subject: str) -> list[Result]:
    """Return the results for a subject. If there are none, return those whose subject ends with the name, or else
    contains it."""
    name = one_line(subject)
    for fits in (str.__eq__, lambda subject, end: subject.endswith(f"/{end}"), str.endswith, str.__contains__):
        if matching := [result for result in results if fits(one_line(result.subject), name)]:
            return matching
    return []


class _Location(NamedTuple):
    """A location from the command line."""

    path: str
    """File, folder or URL, as the user wrote it."""
    line: int
    """Line, 0 if there is none."""

    def __str__(self) -> str:
        return f"{self.path}:{self.line}" if self.line else self.path


def _parse_location(text: str) -> _Location | None:
    """Parse `FILE:LINE`, or a path without a line. Returns None if the text can only be the ID of a control."""
    if match := _LOCATION.fullmatch(text):
        return _Location(match[1], int(match[2]))
    return _Location(text, 0) if "/" in text else None


def _results_at(report: Report, requested: _Location, root: Path) -> list[Result]:
    """Return the results with a finding at a location, worst first. If there are none, print the locations of other
    findings in the file. Raises UsageError if the file has none."""
    files = _match_sources(report, requested.path, root)
    if not files:
        raise UsageError(
            f"{requested}: the report does not include this file",
            "Copy the location from a report, or use a path relative to the current folder.",
        )
    by_location: dict[_Location, list[Result]] = {}
    for result in shared.worst_first(report):
        for finding in result.findings:
            if finding.at.source in files:
                place = _Location(one_line(report.sources[finding.at.source].uri), finding.at.line)
                results = by_location.setdefault(place, [])
                results += [] if result in results else [result]
    at_line = [place for place in by_location if place.line == requested.line]
    if len(at_line) == 1:
        return by_location[at_line[0]]
    if not by_location:
        raise UsageError(
            f"{requested}: there are no findings in this file.", "To list all findings, run `auditor audit -v`."
        )
    places = sorted(at_line or by_location)
    if at_line:
        title = f"{requested}: this path matches several files. Findings:"
    elif requested.line:
        title = f"{requested}: there are no findings at this line. Findings in this file:"
    else:
        title = f"Findings in {requested}:"
    common.print_error(
        title,
        *(f"{place}  {', '.join(dict.fromkeys(result.control for result in by_location[place]))}" for place in places),
        f"For details, run for example `{terminal.explain_command()} {shlex.quote(str(places[0]))}`.",
    )
    return []


def _match_sources(report: Report, path: str, root: Path) -> set[str]:
    """Return the IDs of the sources that a path can refer to. It can be written as in the report, relative to the
    current folder, or relative to its repository. If no source matches, return those whose path ends with it."""
    names = {
        identity: {one_line(source.uri), shared.repository_path(report, source), source.page} - {""}
        for identity, source in report.sources.items()
    }
    absolute = os.path.abspath(path)  # noqa: PTH100 - a link is not followed
    tops = {root.absolute(), git_root(current_folder()) or root.absolute()}
    spellings = {path, posixpath.normpath(path), *(Path(os.path.relpath(absolute, top)).as_posix() for top in tops)}
    exact = {identity for identity, paths in names.items() if path in paths}
    exact = exact or {identity for identity, paths in names.items() if paths & spellings}
    end = path.lstrip("…") if path.startswith("…") else "/" + posixpath.normpath(path).removeprefix("/")
    return exact or {identity for identity, paths in names.items() if any(name.endswith(end) for name in paths)}


def _print_waivers(report: Report, results: list[Result]) -> int:
    """Print an entry for `waivers` in auditor.yaml for each failed resource. The placeholders count as missing, so that
    the waiver has no effect before it is completed."""
    failed = [result for result in results if result.status in {"fail", KNOWN}]
    if not failed:
        result = results[0]
        hint = "A waiver applies only to findings."
        if result.waiver is not None and (at := report.waivers[result.waiver].at) is not None:
            hint = f"To change its waiver, edit {one_line(report.sources[at.source].uri)}:{at.line}."
        raise UsageError(
            f"{result.control} has the status `{STATUS_NAMES[result.status]}` for {one_line(result.subject)}.", hint
        )
    most = report.controls["audit.waivers_sound"].values if "audit.waivers_sound" in report.controls else {}
    expires = date.fromisoformat(report.as_of[:10]) + timedelta(
        days=min(WAIVER_DAYS, most.get("maximum_days", WAIVER_DAYS))
    )
    entries = render_waivers(
        failed, WaiverSpec(control="", expires=expires.isoformat()), list_companions(report, failed)
    )
    common.print_document(entry.encode() for entry in entries)
    common.print_note(
        "Add this below the line `waivers:` in auditor.yaml (not `waivers: []`), and replace each TODO. Another person "
        "must approve the waiver."
    )
    return 0


def _list_subjects(report: Report, control: str, subject: str, matching: list[Result]) -> int:
    """Print the resources of a control, worst first, as commands to copy. Returns the exit code."""
    results = matching or [result for result in report.results if result.control == control]
    if not results:
        reasons = [reason for name, _, reason in shared.unevaluated_aspects(report) if name == control]
        raise UsageError(
            ": ".join([f"{control} was not evaluated", *reasons[:1]]), "To see what is missing, run `auditor doctor`."
        )
    results = sorted(results, key=lambda result: shared.rank(report, result))
    subjects = {result.subject: result for result in reversed(results)}
    width = max(len(STATUS_NAMES[result.status]) for result in subjects.values())
    commands = [
        f"{STATUS_NAMES[result.status]:<{width}}  {command_for(result, terminal.explain_command())}"
        for result in reversed(subjects.values())
    ]
    if matching:
        condition = f" that match `{subject}`" if subject else ""
        title = f"{control} has results for {plural(len(subjects), 'resource')}{condition}. Choose one:"
    else:
        title = f"{control} has no result for `{subject}`. Choose one of these resources:"
    common.print_error(title, *commands[:MOST_SUGGESTIONS], *more_lines(len(commands) - MOST_SUGGESTIONS))
    return 2
