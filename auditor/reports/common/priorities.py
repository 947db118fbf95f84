"""The problems that short formats show, and the one command that they propose."""

import shlex
from collections.abc import Iterable, Sequence
from itertools import chain
from typing import NamedTuple

from auditor.analysis import saved_commands
from auditor.analysis.decisive_results import select_decisive
from auditor.analysis.questions.commands import AUDIT
from auditor.analysis.questions.identities import shorten_id
from auditor.analysis.regressions import select_severe
from auditor.model import exit_codes
from auditor.model.control import SEVERITIES
from auditor.model.report import NotRead, Report, Result
from auditor.model.run import SavedAs
from auditor.reports.common import regressions
from auditor.reports.common.problem_parts import Group
from auditor.reports.common.problems import Problem, list_problems
from auditor.reports.common.questions import list_open
from auditor.reports.common.readiness import readiness_of
from auditor.reports.common.readiness.counts import list_services
from auditor.reports.common.words import escape_line, one_line

FIRST = 3
"""Number of entries that a first screen shows with their fixes."""
_LONGEST_ID = 60
"""A question with a longer ID is named by its short ID, so that the command fits one line."""


class Commands(NamedTuple):
    """What selects an audit. The printed commands are built from these words."""

    options: Sequence[tuple[str, ...]] = ()
    """Each option that repeats the audit, with its value."""
    folder: str = ""
    """Where the commands must run. Empty for the current folder."""
    saved: SavedAs | None = None
    """The report that commands read instead of repeating the audit."""
    saving: str = ""
    """The command that writes `saved`. Empty if this report exists."""
    is_recorded: bool = False
    """Whether the sources cannot change, as for a saved report or recorded responses."""

    @classmethod
    def of(cls, report: Report) -> Commands:
        """Return the commands for a report in a file, with the options that the report itself shows."""
        contexts = report.scope.running.contexts if report.scope.running else []
        return cls([*(("--context", name) for name in contexts), *(("--control", glob) for glob in report.only)])

    @property
    def explain(self) -> str:
        """Return `auditor explain` without its argument."""
        if self.saved is None:
            return self.format("auditor explain")
        return "; ".join(filter(None, [self.saving, saved_commands.format_explain(self.saved)]))

    @property
    def details(self) -> str:
        """Return the command that prints all details of the same audit."""
        if self.saved is None:
            return self.format("auditor audit", "-v")
        return "; ".join(filter(None, [self.saving, f"{saved_commands.format_report(self.saved)} -v"]))

    def add_source(self, source: NotRead) -> str:
        """Return the audit that also reads a source."""
        online = self._replace(options=[option for option in self.options if option != ("--offline",)])
        return online.format(AUDIT if source.needs_token else "auditor audit", *source.options)

    def format(self, start: str, *further: str) -> str:
        """Return a command with the options of the audit, and with further words."""
        words = [*chain.from_iterable(self.options), *further]
        command = " ".join([start, *map(shlex.quote, words)])
        return f"cd {shlex.quote(self.folder)} && {command}" if self.folder else command


def rank(report: Report, results: Iterable[Result] | None = None) -> list[Problem]:
    """Return the enforced problems, the most important first. `results` replaces those of the report."""
    return list_problems(report, (each for each in (report.results if results is None else results) if each.enforced))


def select_shown(report: Report, problems: Sequence[Problem]) -> list[Problem]:
    """Return the problems of a first screen. Regressions come first, but keep their numbers: a new audit knows no
    regressions, and `auditor waive NUMBER` must mean the same problem there."""
    new = select_severe(report)
    enforced = (each for each in problems if each.enforced)
    return sorted(enforced, key=lambda problem: not any(result.key in new for result in problem.results))[:FIRST]


def find_next(report: Report, problems: Sequence[Problem], unread: Sequence[NotRead], commands: Commands) -> str:
    """Return the command to run next. For the audit of a job, it begins with the download of the run."""
    if not report.saved_as:
        return escape_line(_choose_command(report, problems, unread, commands))
    commands = Commands(saved=report.saved_as, is_recorded=True)
    command = _choose_command(report, problems, unread, commands)
    return escape_line(" && ".join(filter(None, [saved_commands.format_download(report.saved_as), command])))


def _choose_command(report: Report, problems: Sequence[Problem], unread: Sequence[NotRead], commands: Commands) -> str:
    failing = [each for each in problems if _fails_run(report, each)]
    first = next(iter(select_shown(report, failing or problems)), None)
    # A run with a baseline or a starting point fails only for what is new.
    is_new = bool(report.known) or report.regressions is not None
    if first and failing and (is_new or first.group <= Group.SPECIFIC):
        return f"{commands.explain} {first.number}"
    if report.exit_code == exit_codes.UNKNOWN and (question := _find_failing_question(report)):
        # The whole ID states what the question is about.
        return f"{commands.explain} {shlex.quote(question if len(question) <= _LONGEST_ID else shorten_id(question))}"
    if report.no_production is not None:  # the details have the lines that name production
        return commands.details
    source = next((each for each in unread if each.options or each.needs_token), None)
    if source is not None and not commands.is_recorded:
        return commands.add_source(source)
    if first:
        return f"{commands.explain} {first.number}"
    rows = list_services(readiness_of(report))
    lacking = next((row.name for row in rows if not row.ready), "")
    if lacking and report.exit_code in (exit_codes.OK, exit_codes.UNKNOWN):
        return f"{commands.explain} {shlex.quote(lacking)}"
    if report.exit_code or not rows:  # the details state the cause
        return commands.details
    if report.saved_as and report.saved_as.store:
        return saved_commands.format_export(report.saved_as)
    return "auditor export" if report.history is not None else "auditor init --github-workflow"


def _fails_run(report: Report, problem: Problem) -> bool:
    is_severe = SEVERITIES.index(problem.severity) >= SEVERITIES.index(report.fail_on)
    return report.exit_code == exit_codes.FAILED and problem.enforced and is_severe


def _find_failing_question(report: Report) -> str:
    """Return the ID of the question that best explains the exit code 3, "" if there is none."""
    new = {name for entry in select_severe(report).values() for name in entry.questions}
    keys = {result.key for result in regressions.list_failing(report)}
    if report.regressions is None:
        decisive = select_decisive(report.results, report.controls, report.fail_on, report.allow_unknown, report.gaps)
        keys = {result.key for result in decisive if result.status == "unknown"}
    asked = [each.id for each in list_open(report) if any(report.results[index].key in keys for index in each.results)]
    return one_line(min(asked, key=lambda name: name not in new, default=""))
