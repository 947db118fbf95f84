"""What an audit has not read: sources that failed, then sources that can be added, then the rest."""

from collections.abc import Iterator

from auditor.analysis.outages import find_unread_server
from auditor.analysis.questions.commands import REFRESH, find_audit_commands, list_login_commands
from auditor.analysis.questions.identities import SHORTER_PERIOD, is_about_role
from auditor.discovery.unsupported_deployments import PARTLY_READ
from auditor.model.gap import Gap
from auditor.model.ids import join_id
from auditor.model.question import UNREAD_CODE
from auditor.model.record import ORGANIZATION
from auditor.model.report import NotRead, Report, needs_unconfigured_source
from auditor.reports.common import assumptions, no_production, services, unverified, view
from auditor.reports.common.readiness import COLUMNS, readiness_of
from auditor.reports.common.readiness.counts import list_services
from auditor.reports.common.readiness.left_out import describe_left_out
from auditor.reports.common.words import one_line, sentences
from auditor.words import inflect, plural, shorten_list

FAILED = "failed"
"""`NotRead.how` of a configured source that did not answer."""
_SERVERS = {"github": "GitHub", "gocdnext": "gocdnext", "kubernetes": "a cluster", "registry": "a registry"}
"""Collector -> what it reads."""
_MAIN_KINDS = {"hosted_repository": "github", "ci_server": "gocdnext"}
"""The fact type that a server always provides -> its collector. A request without a response leaves no source."""
_WORKFLOWS = "GitHub Actions"
"""The only product in `Report.unsupported` that has a source. It is listed if auditor.yaml omits this source."""
_MOST_NAMES = 3


def list_unread(report: Report) -> list[NotRead]:
    """Return everything that limits the results. It is empty only if no result is unknown, and nothing is left out."""
    sources = list(_list_sources(report))
    found = [
        *list_failed(report),
        *sources,
        *_list_left_out(report),
        *_list_evidence(report, has_source=bool(sources)),
    ]
    rows = list_services(readiness_of(report))
    if not found and (count := sum(mark in ("unknown", "not_evaluated") for row in rows for mark in row.marks)):
        what = f"the evidence for {plural(count, 'mark')}"
        found.append(NotRead(what=what, instruction="Run `auditor explain SERVICE`."))
    # This is last, because only a cluster shows which digests run.
    if not report.scope.running and _lacks_registry(report) and any(row.images for row in rows):
        instruction = "To read the signatures and attestations of your images, add `--registry HOST`."
        found.append(
            NotRead(what="a registry", how="--registry", instruction=instruction, marks=["signatures", "SBOM"])
        )
    return found


def describe(entry: NotRead) -> str:
    """Return an entry for a short list, such as `a cluster (--context)`."""
    return f"{entry.what} ({entry.how})" if entry.how else entry.what


def list_failed(report: Report) -> Iterator[NotRead]:
    """Yield the configured sources that could not be read, or only in part."""
    clusters = {gap.path: gap for gap in reversed(report.gaps) if gap.kind == "cluster" and gap.origin == "live"}
    failed = {f"cluster {one_line(name)}": gap for name, gap in sorted(clusters.items())}
    if not clusters and (gap := find_unread_server(report)):
        failed[_name_server(report, gap)] = gap
    if clusters:  # the gaps that follow from a cluster have no source either, so only the type identifies a server
        read = {each.collector for each in report.sources.values() if each.kind == "live" and each.status == "read"}
        for gap in report.gaps:
            collector = _MAIN_KINDS.get(gap.kind)
            if collector and collector not in read and gap.origin == "live" and not (gap.unconfigured or gap.transient):
                failed.setdefault(_SERVERS[collector], gap)
    for gap in report.gaps:
        if gap.transient and gap.path not in clusters and _name_server(report, gap) not in failed:
            failed.setdefault(f"a part of {_name_server(report, gap)}", gap)
    for what, gap in failed.items():
        yield NotRead(what=what, how=FAILED, instruction=one_line(sentences([gap.reason, gap.hint])))
    broken = (report.sources.get(gap.source) for gap in report.gaps if gap.code == "file.unreadable")
    if files := sorted({one_line(source.uri) for source in broken if source and source.kind == "file"}):
        what = plural(len(files), "file") if files[1:] else files[0].rpartition("/")[2]
        yield NotRead(what=what, how="unreadable", instruction=f"Correct {shorten_list(files)}.")
    if any(gap.topic and is_about_role(gap.topic.part_of or "") for gap in report.gaps if gap.kind == "workload"):
        instruction = "Services can be missing, because the account cannot list all resource types."
        yield NotRead(what="some workloads", how="not permitted", instruction=instruction)


def _name_server(report: Report, gap: Gap) -> str:
    source = report.sources.get(gap.source)
    return _SERVERS.get(source.collector if source else "", "a server")


def _list_sources(report: Report) -> Iterator[NotRead]:
    """Yield the sources that the audit lacks, although they would settle a mark."""
    people = services.describe_people(services.minimum(report))
    has_repository, running, rows = (
        view.has_repository(report),
        report.scope.running,
        list_services(readiness_of(report)),
    )
    if not has_repository:
        instruction = "Clone the repositories that build and deploy the services, and run the audit there."
        yield NotRead(
            what="repositories", how="run in a checkout", instruction=instruction, marks=[people, "migrations"]
        )
    elif unverified.needs_settings(report):
        instruction = one_line(unverified.next_step(report))
        needs_token = bool(list_login_commands(instruction))
        how = "set GITHUB_TOKEN" if needs_token else "see auditor.yaml"
        yield NotRead(what="GitHub settings", how=how, instruction=instruction, marks=[people], needs_token=needs_token)
    elif not report.saved_as and (commands := _find_owner_commands(report)):  # another token does not help a job
        # Only the commands for an owner of the organization refresh the token.
        role = "an owner" if REFRESH in commands else "an administrator"
        instruction = f"Ask {role} to run {commands}."
        yield NotRead(what="some GitHub settings", how=f"ask {role}", instruction=instruction, marks=[people])
    if running and running.registries and _lacks_registry(report):
        yield NotRead(
            what="signatures",
            how="--registry",
            instruction=f"Add `--registry` for {shorten_list(running.registries, _MOST_NAMES)}.",
            marks=["signatures", "SBOM"],
            options=[word for name in running.registries[:_MOST_NAMES] for word in ("--registry", name)],
        )
    # Without manifests, nothing shows that the team has a cluster, so the next step does not ask for one.
    may_have_cluster = bool(view.list_clusters(report)) or not has_repository
    has_unknown = any("unknown" in row.marks[1:] for row in rows)
    is_read = running or any(each.kind == "live" and each.collector == "kubernetes" for each in report.sources.values())
    is_asked = is_read or any(gap.kind == "cluster" and gap.origin == "live" for gap in report.gaps)
    if not is_asked and (may_have_cluster or has_unknown):
        yield NotRead(
            what="a cluster",
            how="--context",
            instruction="If the services run on Kubernetes, add `--context NAME` for each production cluster.",
            marks=[title for title in COLUMNS.values() if title != "migrations"],
            options=["--context", "NAME"] if may_have_cluster else [],
        )
    asked = {each.id: each for each in report.questions if each.state == "open"}
    count = sum(row.is_only_running for row in rows)
    others = {
        join_id(ORGANIZATION, "source/gocdnext"): "the gocdnext server",
        UNREAD_CODE: f"the code of {plural(count, 'service') if count else 'some images'}",
    }
    for identity, what in others.items():
        if (question := asked.get(identity)) and has_repository:
            instruction = one_line(question.answers[0].text if question.answers else question.text)
            yield NotRead(what=what, instruction=instruction, marks=[people])


def _lacks_registry(report: Report) -> bool:
    """Return whether a control needs a registry, which is not configured."""
    missing = (names for control in report.controls.values() for names in (control.missing or {}).values())
    return any("sources.registry" in names for names in missing)


def _find_owner_commands(report: Report) -> str:
    """Return how to audit with a token that answers the open questions for which no edit or source is enough."""
    asked = (each for each in report.questions if each.state == "open")
    needs_token = (each for each in asked if all(it.type in ("permission", "confirmation") for it in each.answers))
    commands = (find_audit_commands(one_line(answer.text)) for each in needs_token for answer in each.answers)
    return max(commands, key=len, default="")


def _list_left_out(report: Report) -> Iterator[NotRead]:
    """Yield what was found, but not evaluated."""
    if report.no_production is not None:
        yield NotRead(what="production", how="set scope.production", instruction=no_production.sentence(report))
    for each in readiness_of(report).unlisted or ():
        yield NotRead(what=f"what `{one_line(each.name)}` deploys", instruction=one_line(each.reason))
    if left_out := describe_left_out(report.scope):
        names = [one_line(name) for name in report.scope.running.other_stages] if report.scope.running else []
        what = f"{inflect(len(names), 'namespace')} {shorten_list(names, _MOST_NAMES)}" if names else "some images"
        yield NotRead(what=what, how="left out", instruction=f"Left out: {left_out}.")
    for entry in report.unsupported:
        how = "limited support" if entry.product in PARTLY_READ else "not supported"
        how = "add `github_actions` to `sources`" if entry.product == _WORKFLOWS else how
        files = shorten_list([one_line(file) for file in entry.files], _MOST_NAMES)
        yield NotRead(what=one_line(entry.product), how=how, instruction=f"See {files}." if files else "")
    systems = {each.name: service for service in report.services.values() for each in service.deployed_by or ()}
    for name in sorted(systems.keys() - {entry.product for entry in report.unsupported}):
        instruction = assumptions.describe_systems([systems[name]]) or "Another system deploys, which has no source."
        yield NotRead(what=one_line(name), how="not supported", instruction=instruction)
    if report.only:
        skipped = sum(not control.assessed for control in report.controls.values())
        yield NotRead(what=plural(skipped, "control"), how="not selected", instruction="Remove `--control`.")
    if periods := [one_line(each.text) for each in report.questions if each.id.startswith(SHORTER_PERIOD)]:
        yield NotRead(what="a part of the audit period", instruction=" ".join(periods))


def _list_evidence(report: Report, *, has_source: bool) -> Iterator[NotRead]:
    """Yield the number of results that lack evidence. `has_source`: a missing source is listed, so the results that
    only need a source are not counted again."""
    unknown = [each for each in report.results if each.status == "unknown" and not each.confirmed_by]
    if has_source:
        unknown = [each for each in unknown if not needs_unconfigured_source(each, report.gaps)]
    if count := sum(not each.repeats for each in unknown):
        what = f"the evidence for {plural(count, 'result')}"
        yield NotRead(what=what, how="-v shows why", instruction="Answer the open questions.")
    if count := sum(bool(each.confirmed_by) for each in report.results):
        instruction = "Two people have confirmed these settings in auditor.yaml."
        yield NotRead(what=f"the evidence for {plural(count, 'confirmed result')}", instruction=instruction)
