"""Find the Helm charts that jobs deploy, and how they deploy them to production."""

import posixpath
import re
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from fnmatch import fnmatchcase
from functools import partial

import msgspec
from msgspec import UNSET

from auditor.analysis.scope.declared import on_production
from auditor.evidence.compressed import with_entries
from auditor.evidence.context import ChartDeployment
from auditor.model.configuration import Scope
from auditor.model.evidence import Assumed
from auditor.model.facts.charts import Chart
from auditor.model.facts.pipelines import Job
from auditor.model.facts.rollouts import Analysis
from auditor.model.gap import Gap, gap_at
from auditor.model.ids import is_within, prefixes, remove_label, repository_of
from auditor.model.installation import JobInstallation
from auditor.model.place import At
from auditor.model.record import ORGANIZATION, parent_folders

UNREAD = "a pipeline that may deploy the chart to production could not be read"
_REFERENCE = re.compile(r"\$\{\{.*?\}\}|\$\{[^{}]*\}|\$\([^()]*\)|\$\w+")
"""Matches variables and expressions in the path of a chart."""
_PROPOSED_ENTRY = re.compile(r'sources: \{helm: \{charts: \[\{"path": "([^"]*)"')
HINT = "Add the chart to `sources.helm.charts`, with the values for production."
ELSEWHERE = "Deploy a chart from this repository, or a chart that your organization publishes from these files."


def deployments_of(
    jobs: Mapping[str, Job], scope: Scope, where: str = ORGANIZATION, unread: Collection[str] = ()
) -> Callable[[str], list[ChartDeployment]]:
    """Return a function that returns how jobs deploy a chart to production, by the ID of the chart.

    `where`: only use the jobs of this repository. `unread`: repositories with unreadable jobs, which may deploy the
    chart with other values.
    """
    by_repository: dict[str, list[tuple[str, JobInstallation, bool | None]]] = {}
    own = jobs if where == ORGANIZATION else {name: jobs[name] for name in jobs if is_within(name, where)}
    for identity, job in with_entries(own, "installations"):
        for installation in job.installations or ():
            certain = _is_to_production(installation.at, job, scope, installation.namespace)
            if certain is not False:
                by_repository.setdefault(repository_of(identity), []).append((identity, installation, certain))

    def find_deployments(chart: str) -> list[ChartDeployment]:
        names = {chart: (posixpath.basename(chart), "")}
        deployments = []
        for repository in parent_folders(chart):
            for job, installation, certain in by_repository.get(repository, ()):
                if _find_chart(installation.written, repository, names, scope) == chart:
                    doubt = "" if certain else f"it is unknown where {job} deploys the chart"
                    deployments.append(ChartDeployment(job, installation, doubt))
                elif _may_be_chart(installation.written, repository, chart, scope):
                    doubt = f"{job} deploys `{installation.written}`, which may be this chart"
                    deployments.append(ChartDeployment(job, installation, doubt))
        if any(prefix in unread for prefix in prefixes(chart)):
            deployments.append(ChartDeployment("", None, UNREAD))
        return deployments

    return find_deployments


def remove_replaced_guesses(assumed: Iterable[Assumed], charts: Mapping[str, Chart]) -> list[Assumed]:
    """Return the assumptions without those about the charts that a job installs. Their `line` has the chart's entry."""
    installed = {
        remove_label(identity) for identity, chart in charts.items() if chart.installed_by and chart.production
    }
    return [each for each in assumed if not any(_is_about_chart(each, chart) for chart in installed)]


def _is_about_chart(assumption: Assumed, chart: str) -> bool:
    entry = _PROPOSED_ENTRY.match(assumption.line)
    return entry is not None and (entry[1] == "." or f"/{chart}".endswith(f"/{entry[1]}"))


def is_needless(gap: Gap, charts: Mapping[str, Chart], analyses: Iterable[Analysis]) -> bool:
    """Return whether a gap only says that a chart may have analysis templates, although no rollout lacks one."""
    return gap.kind == "analysis_template" and gap.path in charts and not any(analysis.missing for analysis in analyses)


def connect_charts(
    jobs: Mapping[str, Job], known: Mapping[str, Chart], scope: Scope
) -> Iterator[tuple[str, Job] | Gap]:
    """Yield the jobs that deploy charts, with the ID of the chart in each release.

    If the chart of a release was not read, yield gaps for it and for what it deploys.
    """
    names: dict[str, dict[str, tuple[str, str]]] = {}  # folder -> the charts in it, which its jobs can deploy
    renderings: dict[tuple[str, At, str], list[str]] = {}  # job, step and release -> the charts with their values
    for identity, chart in known.items():
        for step in chart.installed_by or ():
            renderings.setdefault((step.job, step.at, step.release), []).append(identity)
        for folder in (identity, *parent_folders(identity)):
            names.setdefault(folder, {})[identity] = (chart.name, chart.version)
    for identity, job in with_entries(jobs, "releases"):
        if not job.releases:
            continue
        repository = repository_of(identity)
        releases = [
            msgspec.structs.replace(
                release,
                chart=_find_chart(release.written, repository, names.get(repository, {}), scope),
                rendered_as=renderings.get((identity, release.at, release.name or ""), UNSET),
            )
            for release in job.releases
        ]
        yield identity, msgspec.structs.replace(job, releases=releases)
        unread = [release for release in releases if release.chart is None]
        for number, release in enumerate(unread):
            reason = f"Chart `{release.written}`, which the job deploys, is not among the charts that were read."
            hint, hint_type = (ELSEWHERE, "edit") if _remote_path(release.written) else (HINT, "source")
            explain = partial(gap_at, release.at, hint=hint, hint_type=hint_type)
            if not number:
                yield explain("job.releases.chart", identity, reason, "chart.unread", values=(release.written,))
            if release.written and (certain := _is_to_production(release.at, job, scope)) is not False:
                reason = f"{identity} {'deploys' if certain else 'may deploy'} the chart to production, but the chart was not read."
                path = f"{repository}/{release.written.removeprefix('./')}"
                yield explain("chart", path, reason, "chart.unread-in-production", values=(identity,))


def _is_to_production(at: At, job: Job, scope: Scope, namespace: str = "") -> bool | None:
    """Return whether a step deploys to production, None if this is unknown. `namespace` selects one of its runs, because
    a matrix or a loop can run it for several environments."""
    touches = [touch for touch in job.touches or () if touch.at == at]
    touches = [touch for touch in touches if namespace and touch.namespace == namespace] or touches
    if any(on_production(touch, scope) for touch in touches):
        return True
    return None if job.touches is None or any(touch.namespace is None for touch in touches) else False


def _may_be_chart(written: str, repository: str, chart: str, scope: Scope) -> bool:
    """Return whether a release names a chart with a variable that can stand for this chart."""
    pattern, count = _REFERENCE.subn("*", written.removeprefix("/workspace/"))
    place = _remote_path(pattern)
    if not count or (place and not _is_first_party(place, repository, scope)):
        return False
    if place:
        return fnmatchcase(posixpath.basename(chart), posixpath.basename(place).partition(":")[0])
    return fnmatchcase(chart, f"*/{posixpath.normpath(pattern).lstrip('/')}")


def _find_chart(written: str, repository: str, known: Mapping[str, tuple[str, str]], scope: Scope) -> str | None:
    """Return the ID of the deployed chart, None if it was not read.

    A chart is found by its path, or by its name if it is a package or comes from the organization's registry.
    `known`: ID -> name and version.
    """
    path = posixpath.normpath(written.removeprefix("/workspace/"))
    place = _remote_path(written)
    if not place:
        expected = repository if path == "." else f"{repository}/{path}"
        for chart in (expected, *(remove_label(identity) for identity in known)):
            is_in_subfolder = chart.startswith(f"{repository}/") and chart.endswith(f"/{path}")
            if chart in known and (chart == expected or is_in_subfolder):
                return chart
    if (place and _is_first_party(place, repository, scope)) or (not place and written.endswith(".tgz")):
        name = posixpath.basename(path)
        matching = {
            remove_label(identity)
            for identity, (chart, version) in known.items()
            if identity.startswith(f"{repository}/") and chart and _is_package_of(name, chart, version)
        }
        if len(matching) == 1:
            return matching.pop()
    return None


def _remote_path(written: str) -> str:
    """Return host and path of a remote chart, "" for a path in the repository."""
    return written.partition("://")[2]


def _is_first_party(place: str, repository: str, scope: Scope) -> bool:
    """Return whether the owner of the repository publishes charts at this address.

    The address contains the owner's name, or production images come from the same registry path.
    """
    owners = {repository.partition("/")[0].lower(), scope.organization.lower()}
    if not owners.isdisjoint(re.split(r"[/.]", place.lower())):
        return True
    return any(
        "/" in image and place.startswith(image.rpartition("/")[0].split("*")[0] + "/")
        for image in scope.production.images
    )


def _is_package_of(file: str, name: str, version: str) -> bool:
    """Return whether a file name such as `my-app`, `my-app:1.2.3` or `my-app-1.2.3.tgz` stands for this chart."""
    file, colon, tag = file.partition(":")
    if colon and version and tag.removeprefix("v") != version.removeprefix("v"):
        return False
    return file == name or (
        file.startswith(f"{name}-") and file.endswith(".tgz") and file[len(name) + 1 : len(name) + 2].isdigit()
    )
