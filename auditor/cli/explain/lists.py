"""`auditor explain --edits` and `--settings`: print the team's edits of files, or the owner's settings on GitHub."""

from collections.abc import Iterator

from auditor.analysis.settings.commands import find_site
from auditor.cli import common, terminal
from auditor.collectors.github import link_app
from auditor.config.schedules.github_workflow import APP_SECRETS
from auditor.model.evidence import Evidence
from auditor.model.ids import join_id, repository_of
from auditor.model.report import Report
from auditor.reports.text import lines
from auditor.reports.text.edits_list import describe_edits
from auditor.reports.text.settings_list import NightlyApp, describe_settings


def print_edits(report: Report, prerequisite: int) -> None:
    """Print the list for the team. `prerequisite`: the number of the only one to plan, 0 for all edits."""
    is_short = not (prerequisite or common.setting("verbose"))
    terminal.print_lines(list(describe_edits(report, terminal.explain_command(), prerequisite, is_short=is_short)))


def print_settings(report: Report, evidence: Evidence | None) -> None:
    """Print the list for an owner. Without evidence, it is unknown whether the nightly audit has its App."""
    apps = list(_find_apps(report, evidence)) if evidence else []
    output = list(describe_settings(report, apps, terminal.explain_command(), is_short=not common.setting("verbose")))
    if evidence is None:
        text = "A report does not show whether the nightly audit needs an App. `auditor doctor` links to its form."
        output += [lines.EMPTY, lines.unbroken(text, 0, "dim")]
    terminal.print_lines(output)


def _find_apps(report: Report, evidence: Evidence) -> Iterator[NightlyApp]:
    """Yield an App for each job that runs `auditor` with the secrets of an App, unless they are known to exist."""
    for identity in sorted({run.job for file in evidence.pipeline_file.values() for run in file.audits or ()}):
        repository, job = repository_of(identity), evidence.job.get(identity)
        hosted, site = evidence.hosted_repository.get(repository), find_site(repository, report.sources)
        if job is None or hosted is None or not site or all(each.name != APP_SECRETS[1] for each in job.secrets or ()):
            continue
        lists = (fact for key, fact in evidence.stored_names.items() if key.startswith(join_id(repository, "secrets/")))
        if not {each.name for fact in lists for each in fact.names}.issuperset(APP_SECRETS):
            link = link_app(site, repository.partition("/")[0], is_personal=bool(hosted.personal))
            yield NightlyApp(link, repository, job.environment, APP_SECRETS)
