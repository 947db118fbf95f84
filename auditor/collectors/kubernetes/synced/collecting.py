"""Yields the facts of the deliveries in all running clusters."""

from collections.abc import Iterator, Mapping, Sequence

from msgspec.structs import replace

from auditor.collectors import Yielded
from auditor.collectors.kubernetes import Config, OtherFacts
from auditor.collectors.kubernetes.live.survey import Reading
from auditor.collectors.kubernetes.synced import unread
from auditor.collectors.kubernetes.synced.commits import SyncedCommits
from auditor.collectors.kubernetes.synced.comparison import Matcher
from auditor.collectors.kubernetes.synced.contents import Contents
from auditor.collectors.kubernetes.synced.differences import Differences
from auditor.collectors.kubernetes.synced.editors import list_editors
from auditor.collectors.kubernetes.synced.production import Production
from auditor.collectors.kubernetes.synced.releases import Releases
from auditor.collectors.kubernetes.synced.running import Listed, Running, RunningDeliveries
from auditor.collectors.kubernetes.synced.status import Status
from auditor.collectors.kubernetes.synced.written import WrittenDeliveries
from auditor.evidence.context import CollectContext
from auditor.model.evidence import Assumed
from auditor.model.facts.kubernetes import Applied
from auditor.model.gap import Gap

Item = Yielded | Assumed


def collect(configs: Sequence[Config], context: CollectContext, others: OtherFacts) -> Iterator[Item]:
    """Yield the facts, gaps and notes. `configs`: the entries for manifests."""
    readings: dict[str, Reading] = dict(sorted(context.ledger.readings.items()))
    context.ledger.readings.clear()
    for item in _list_items(readings, configs, context, others):
        if isinstance(item, tuple):
            yield item[0], replace(item[1], origin="live")
        else:
            yield replace(item, origin="live") if isinstance(item, Gap) else item
    for reading in readings.values():
        reading.inline_values.store()


def _list_items(
    readings: Mapping[str, Reading], configs: Sequence[Config], context: CollectContext, others: OtherFacts
) -> Iterator[Item]:
    clusters = {name: reading.manifests for name, reading in readings.items()}
    running = RunningDeliveries(clusters, others.workloads, context.scope)
    gaps = unread.list_gaps(clusters, running)
    if not running.all and not gaps:
        return
    written = [WrittenDeliveries(each, context) for each in configs]
    yield from gaps
    if any(each.objects for each in written):
        yield from map(unread.describe_skipped_comparison, gaps)
    matcher = Matcher(written, {name: each.inline_values for name, each in readings.items()}, others.set_by_jobs)
    production = Production(running, {it: match for it in running.all if (match := matcher.find(it))}, context.scope)
    yield from production.list_facts(context.root.absolute())
    yield from list_editors(production, clusters, context.scope)

    commits = SyncedCommits(others.histories)
    releases = Releases(clusters, commits, context)
    differences, compared = Differences(production, written, releases, commits), dict[str, Applied]()
    explained = set(releases.list_explained(others.applied, production, differences.list_unapplied_files()))
    explained.update(_list_overridden(others.applied, production))
    for identity in explained:
        others.discard_applied(identity)
    manifests = {identity: fact for identity, fact in others.applied.items() if identity not in explained}

    contents = Contents(production, releases, clusters, others, context)
    for each in production.objects:
        if isinstance(found := differences.compare(each, context.sources), Applied):
            compared[each.id] = found
        elif found is not None:
            yield found
        compared |= contents.compare(each, manifests)
    compared |= differences.list_removed()
    yield from (compared | dict(differences.list_missing())).items()
    yield from contents.list_updates()

    reported = _list_reported(manifests | compared, production)
    deliveries = [each for each in production.objects if each.deploys]
    for each in deliveries:
        status = releases.get_status(each)
        is_in_no_file = each.id in compared and compared[each.id].only_in_cluster
        if not (is_in_no_file and status.state is None):  # its finding is the cause
            yield from commits.list_facts(each, status, _list_unreported(each, status, reported))
    yield from releases.list_notes(deliveries)


def _list_overridden(compared: Mapping[str, Applied], production: Production) -> Iterator[str]:
    """Yield the IDs of the workloads that differ only in images, if their changed delivery can be the cause."""
    for identity in (name for it in production.objects if production.has_other_content(it) for name in it.workloads):
        fact = compared.get(identity)
        if fact is not None and fact.differences and all(each.field.endswith(".image") for each in fact.differences):
            yield identity


def _list_reported(compared: Mapping[str, Applied], production: Production) -> dict[Listed, set[str]]:
    """Return each object whose difference from its file is a finding -> its clusters."""
    deliveries = {each.id: each.obj.namespace for each in production.objects}
    reported: dict[Listed, set[str]] = {}
    for identity, fact in compared.items():
        if fact.differs:
            cluster, _, namespace = identity.removesuffix(f"/{fact.kind}/{fact.name}").partition("/")
            reported.setdefault(Listed(fact.kind, deliveries.get(identity, namespace), fact.name), set()).add(cluster)
    return reported


def _list_unreported(delivery: Running, status: Status, reported: Mapping[Listed, set[str]]) -> list[Listed] | None:
    """Return the edited objects that have no other finding, None if the status does not name them."""

    def is_reported(listed: Listed) -> bool:
        return listed in reported and (delivery.is_remote or delivery.cluster in reported[listed])

    if status.objects:
        return [each for each in status.objects if not is_reported(each)]
    workloads = (Listed(each.kind, each.namespace, each.name) for each in delivery.workloads.values())
    return [] if status.state == "edited" and any(map(is_reported, workloads)) else None
