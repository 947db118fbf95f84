"""Yields the facts of the deliveries in all running clusters."""

from collections.abc import Iterator, Mapping, Sequence

from msgspec.structs import replace

from auditor.collectors import Yielded
from auditor.collectors.kubernetes import Config, OtherFacts
from auditor.collectors.kubernetes.live.survey import Reading
from auditor.collectors.kubernetes.synced import unread
from auditor.collectors.kubernetes.synced.commits import SyncedCommits
from auditor.collectors.kubernetes.synced.comparison import Matcher
from auditor.collectors.kubernetes.synced.containers import Containers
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
from auditor.model.facts.containers import RunningContainers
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
    commits = SyncedCommits(others.histories)
    releases = Releases(clusters, commits, context)
    has_deliveries = bool(running.all or gaps)
    written = [WrittenDeliveries(each, context) for each in configs if has_deliveries]
    yield from gaps
    if any(each.objects for each in written):
        yield from map(unread.describe_skipped_comparison, gaps)
    matcher = Matcher(written, {name: each.inline_values for name, each in readings.items()}, others.set_by_jobs)
    production = Production(running, {it: match for it in running.all if (match := matcher.find(it))}, context.scope)
    yield from production.list_facts(context.root.absolute())
    yield from list_editors(production, clusters, context.scope)

    containers = list(Containers(running, production, releases, others, context).list_facts(clusters))
    yield from containers
    edited = dict(item for item in containers if isinstance(item, tuple) and _differs_from_git(item[1]))
    manifests = dict(others.applied)
    for identity in sorted(edited.keys() & manifests.keys()):  # the containers have the finding about their images
        fact = manifests.pop(identity)
        others.discard_applied(identity)
        if remaining := [each for each in fact.differences if not each.field.endswith(".image")]:
            manifests[identity] = replace(fact, differences=remaining)
    if not has_deliveries:
        yield from ((identity, fact) for identity, fact in manifests.items() if identity in edited)
        return

    differences, compared = Differences(production, written, releases, commits), dict[str, Applied]()
    for identity in set(releases.list_explained(manifests, production, differences.list_unapplied_files())):
        others.discard_applied(identity)
        del manifests[identity]

    contents = Contents(production, releases, clusters, others, context)
    for each in production.objects:
        if isinstance(found := differences.compare(each, context.sources), Applied):
            compared[each.id] = found
        elif found is not None:
            yield found
        compared |= contents.compare(each, manifests)
    yield from (compared | dict(differences.list_missing())).items()
    yield from contents.list_updates()

    reported = _list_reported(manifests | compared, production)
    for identity, pods in edited.items():
        reported.setdefault(Listed(pods.kind, pods.namespace, pods.name), set()).add(identity.partition("/")[0])
    deliveries = [each for each in production.objects if each.deploys]
    for each in deliveries:
        status = releases.get_status(each)
        is_in_no_file = each.id in compared and compared[each.id].only_in_cluster
        if not (is_in_no_file and status.state is None):  # its finding is the cause
            yield from commits.list_facts(each, status, _list_unreported(each, status, reported))
    yield from releases.list_notes(deliveries)


def _differs_from_git(fact: RunningContainers) -> bool:
    return any(each.in_git in {"other", "removed"} and each.source == "template" for each in fact.containers)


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
