"""Describe an upgrade of the baseline: its commits, its changes, and the problems that remain."""

import shlex
from collections.abc import Container, Iterator, Mapping
from pathlib import Path

from auditor.api.baseline_upgrade.entries import Entries, count_narrowed, count_unread
from auditor.api.baseline_upgrade.history import BaselineHistory, Start
from auditor.api.runtime import Runtime
from auditor.config import Configuration
from auditor.model.control import Key
from auditor.model.record import group_by
from auditor.model.report import Report
from auditor.policy.baseline import is_worse
from auditor.readers.text.files import git_root
from auditor.reports.common import shared
from auditor.reports.common.baseline import mark_existing
from auditor.reports.common.problems import Problem, list_problems
from auditor.reports.common.words import one_line
from auditor.words import inflect, more_lines, plural

_MOST_LISTED = 20
_APPROVAL = "--reason TODO --requested-by TODO --approved-by TODO"


def repeat_options(folder: Path | None, runtime: Runtime, *, probe: bool) -> str:
    """Return the arguments with which another command has the same results, each after a space."""
    words = [str(folder)] if folder else []
    for name, value in (("--config", runtime.config), ("--replay", runtime.replay), ("--as-of", runtime.as_of)):
        words += [name, str(value)] if value else []
    words += ["--offline"] * runtime.offline + ["--probe"] * probe
    return "".join(f" {shlex.quote(word)}" for word in words)


def describe_starts(
    configuration: Configuration, history: BaselineHistory, starts: Mapping[Path, Start], options: str
) -> Iterator[str]:
    """Yield which commits were evaluated, and what is assumed about them."""
    command = f"auditor baseline{options} --upgrade --commit"
    if not starts:
        yield "No finding was added, because there is no commit for which the baseline was written."
        yield f"If the folder contains clones, name their commits: {command} FOLDER=REF"
        return
    for start in sorted(starts.values(), key=lambda start: start.folder):
        clone = "" if start.folder == "." else f" of {one_line(start.folder)}"
        yield f"Evaluated commit {start.commit[:12]}{clone}, because {start.reason}."
    if configuration.path is not None and git_root(configuration.root) not in starts:
        yield f"Assumed: {configuration.path} has not changed since then. It has no Git history."
    own = starts.get(history.top) if history.top else None
    if own and (rewrite := history.find_rewrite()) and history.select_later([rewrite], own.commit):
        yield f"If you wrote the baseline again in commit {rewrite[:12]}, run: {command} {rewrite[:12]}"


def describe_changes(file: Path, before: Entries, after: Entries, report: Report) -> Iterator[str]:
    """Yield the findings that the baseline now accepts in addition."""
    added = [entry for key, entry in after.items() if key not in before or is_worse(entry, before[key])]
    yield f"Upgraded {file}. Added {plural(len(added), 'finding')} that already existed then{':' if added else '.'}"
    yield from (f"  {entry.control}  {one_line(entry.subject)}" for entry in added[:_MOST_LISTED])
    yield from more_lines(len(added) - _MOST_LISTED)
    if narrowed := count_narrowed(before, after):
        yield f"Narrowed {plural(narrowed, 'entry', 'entries')} to the findings of today."
    yield from describe_unread(report)
    if added:
        yield "Commit the file. `auditor check` accepts this change only if CODEOWNERS has an owner for the file."
    if fixed := sum(line.state == "mended" for line in report.known):
        subject = plural(fixed, "entry matches", "entries match")
        yield f"{subject} no finding. To remove {inflect(fixed, 'it', 'them')}, use --update."


def describe_unread(report: Report) -> Iterator[str]:
    """Yield how many entries get no bounds because of a gap."""
    if count := count_unread(report):
        yield (
            f"Not narrowed, because results are unknown: {plural(count, 'entry', 'entries')}. Run this command with "
            "a token that can read more."
        )


def list_remaining(report: Report, options: str, regressions: Container[Key] | None = None) -> Iterator[str]:
    """Yield the problems outside of the baseline. `regressions`: the findings that files prove today, but did not prove
    in the commit of the baseline. None if this was not determined."""
    problems = [problem for problem in list_problems(mark_existing(report)) if problem.enforced]
    groups = group_by(problems, lambda problem: any(each.key in (regressions or ()) for each in problem.results))
    if new := groups.get(True):
        yield from ("", f"Fix {plural(len(new), 'problem')} that began or changed after the baseline was written:")
        yield from (_name(report, problem) for problem in new)
        yield f"To accept one instead: auditor waive ID{options} {_APPROVAL}"
    if others := groups.get(False):
        cause = "" if regressions is None else "No commit shows whether live settings or other repositories changed. "
        yield from ("", f"{cause}Decide on {plural(len(others), 'problem')}:")
        for problem in others:
            yield from (_name(report, problem), f"    auditor baseline{options} --problem {problem.id}")
            yield f"    auditor waive {problem.id}{options} {_APPROVAL}"


def _name(report: Report, problem: Problem) -> str:
    where = shared.evidence_location(report, problem.finding.at)
    return f"  {problem.id}  {one_line(problem.title)} ({problem.severity}, {one_line(where)})"
