"""The answer for one service without a token: what deploys it, and which settings on GitHub decide who can."""

import re
from collections.abc import Iterator, Sequence

from rich.text import Text

from auditor.analysis.questions.commands import AUDIT
from auditor.model.facts.services import UNREAD_FILES, ProductionPath, Service
from auditor.model.ids import local_name
from auditor.model.report import Report, Result
from auditor.reports.common import services, shared, unverified
from auditor.reports.common.assumptions import name_jobs
from auditor.reports.common.words import one_line
from auditor.reports.text.fitting import SPACE, Need, Part, always
from auditor.reports.text.lines import Line, elide
from auditor.reports.text.triggers import describe_triggers
from auditor.words import inflect, join_words, plural, shorten_list

UNCERTAIN_JOBS = Line(Text.assemble(("? ", "bold yellow"), ("It is not certain which jobs deploy production.", "bold")))
"""The headline in place of one that would rest on a guessed job."""
_LONGEST_NAME = 50
_BRANCH = re.compile(r"^[^`]*(?<!tag )`([^`]+)`")
"""Only for the wording of a question, which has a form without the name. The pattern of a tag is no branch."""


def are_decisive(report: Report) -> bool:
    """Return whether the only service has known deployments, and its answer depends on unread settings."""
    rows = services.rows(report)
    is_open = len(rows) == 1 and rows[0].result.status == "unknown" and not rows[0].service.most
    return is_open and unverified.needs_settings(report) and bool(_list_jobs(report))


def parts(report: Report) -> Iterator[Part]:
    """Yield the deployments, the questions about the settings, and the command that answers them."""
    service, jobs = services.rows(report)[0].service, _list_jobs(report)
    if certain := [job for job in jobs if not job.assumed_jobs]:  # the others have their line among the questions
        sentence = _describe_deployments(report, service, certain)
        yield always(Line(Text.assemble(("? ", "bold yellow"), (sentence, "bold")), 0, 2))
    else:
        yield always(UNCERTAIN_JOBS, Line(Text(_describe_deployments(report, service, jobs)), 2))
    asked, required = list(_ask(report, service, jobs)), services.minimum(report)
    who = "one person can do this alone" if required <= 2 else f"this needs {required} people"
    yield always(Line(Text(f"Whether {who} depends on {plural(len(asked), 'setting')} on GitHub:"), 2))
    yield SPACE
    yield [(Need.ANSWER, [Line(Text.assemble(("? ", "yellow"), text), 2, 2) for text in asked])]
    yield SPACE
    step = one_line(unverified.next_step(report)).replace(f"Run `{AUDIT}`.", AUDIT)
    text = Text.assemble(f"To read {inflect(len(asked), 'it', 'them')}:  ", (step, "bold"))
    yield [(Need.SETUP, [Line(text, 2, 2, keeps_code=True)])]


def without_outsiders(report: Report) -> list[Line]:
    """Return that the workflows contain no path for outsiders, unless one exists or is possible."""
    statuses = {result.status for result in report.results if result.control == "pipelines.pr_never_publishes"}
    paths = (path for service in report.services.values() for path in service.paths)
    is_possible = any(path.actor in ("outsider", "third_party") or path.name == UNREAD_FILES for path in paths)
    if is_possible or not statuses or statuses - {"pass", "not_applicable"}:
        return []
    return [Line(Text.assemble(("✓ ", "green"), "No path was found for the code or text of an outsider."), 2, 2)]


def _list_jobs(report: Report) -> list[Result]:
    """Return the production jobs. Those that only maintain production are last."""
    releases = {result.subject for result in report.results if result.control == "rollouts.smoke_and_rollback"}
    jobs = (job for job in unverified.deployments(report) if not unverified.has_unknown_target(report, job))
    return sorted(jobs, key=lambda job: (job.status != "fail", job.subject not in releases))


def _quote(names: Sequence[str]) -> str:
    return shorten_list([f"`{_shorten(one_line(name))}`" for name in names], 2)


def _shorten(name: str) -> str:
    """Return a short name. `PIPELINE/JOB` keeps the job, because several can share a pipeline."""
    if len(name) <= _LONGEST_NAME:
        return name
    pipeline, separator, job = name.rpartition("/")
    return elide(pipeline, _LONGEST_NAME // 2) + separator + elide(job, _LONGEST_NAME)


def _name_branch(path: ProductionPath) -> list[str]:
    """Return the branch that a path changes, if its step quotes one."""
    return [
        name for step in path.steps if step.type == "edit" and not path.input for name in _BRANCH.findall(step.text)
    ][:1]


def _describe_deployments(report: Report, service: Service, jobs: list[Result]) -> str:
    """Return what deploys to production. The jobs are all certain, or all assumed. A job with several triggers counts once."""
    names = name_jobs(job.subject for job in jobs)
    assumed = bool(jobs[0].assumed_jobs)
    triggers = sorted({one_line(describe_triggers(report, job)) for job in jobs})
    when = f" {elide(join_words(triggers, 'or'), _LONGEST_NAME)}" if all(triggers) else ""
    if names[1:]:
        verb = "are assumed to deploy" if assumed else "deploy"
        return f"{len(names):,} jobs {verb} to production{when * (len(triggers) == 1)}: {_quote(names)}."
    verb = "is assumed to deploy" if assumed else "deploys"
    own = {local_name(job.subject) for job in jobs}
    paths = [path for path in service.paths if path.type == "job" and path.name in own]
    where = shared.evidence_location(report, paths[0].at if paths else service.at).rpartition("/")[2]
    where = elide(where, _LONGEST_NAME)
    if pushed := sorted({name for path in paths if path.trigger == "on a push" for name in _name_branch(path)}):
        return f"A push to {_quote(pushed[:1])} {verb} to production ({where})."
    return f"{_quote(names)} {verb} to production{when} ({where})."


def _ask(report: Report, service: Service, jobs: list[Result]) -> Iterator[str]:
    """Yield a question for each type of setting."""
    branches = sorted({name for path in service.paths if path.type == "job" for name in _name_branch(path)})
    subject = f"{inflect(len(branches), 'Does', 'Do')} {_quote(branches)}" if branches else "Does the deployed code"
    yield f"{subject} need a review that no one can skip?"
    gaps = [gap for gap in report.gaps if gap.kind == "job.gates"]
    names = sorted({gap.values[0] for gap in gaps if gap.code == "environment.unread"})
    if not gaps:
        return
    where = f"the {inflect(len(names), 'environment')} {_quote(names)}" if names else "the production environment"
    has_gate = unverified.name_approval(report, jobs) == "an approval"
    yield f"Which branches can use {where}{', and who approves' * has_gate}?"
    yield f"Can only {'these environments' if names[1:] else 'that environment'} get the credentials for production?"
