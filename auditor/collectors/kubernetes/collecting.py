"""Collects the facts of a cluster's manifests."""

from collections.abc import Callable, Iterator
from functools import partial
from typing import TYPE_CHECKING, NamedTuple

from msgspec.structs import replace

from auditor.analysis import rollouts
from auditor.analysis.kubernetes import releases
from auditor.analysis.kubernetes.installation import CHART, CHARTS
from auditor.analysis.kubernetes.objects import Manifests, Object
from auditor.analysis.scope.declared import matches_any
from auditor.analysis.vocabulary.controllers import ROLLOUT_CONTROLLERS
from auditor.collectors import Yielded
from auditor.collectors.kubernetes import KINDS, WORKLOAD_KINDS, Config, excluded_kinds, job_namespaces
from auditor.collectors.kubernetes.cluster_scope import covers_whole_cluster, in_repository_of, manages_cluster
from auditor.collectors.kubernetes.engines import find_controller
from auditor.collectors.kubernetes.gaps import cluster_gaps, unread_file_gaps
from auditor.collectors.kubernetes.installed_engines import Engines
from auditor.collectors.kubernetes.kyverno.kinds import GROUPS as KYVERNO_GROUPS
from auditor.collectors.kubernetes.listed_items import ListedItems
from auditor.collectors.kubernetes.manifests.clusters import ProductionClusters
from auditor.collectors.kubernetes.manifests.reading import read_manifests
from auditor.collectors.kubernetes.migrations import manifest_migrations
from auditor.collectors.kubernetes.namespaces import is_production_assumed, namespaces
from auditor.collectors.kubernetes.object_ids import object_ids
from auditor.collectors.kubernetes.ownership import Ownership
from auditor.collectors.kubernetes.people.argo_roles import ask_about_roles
from auditor.collectors.kubernetes.resources import RBAC
from auditor.collectors.kubernetes.unpinned_sources import fetched_facts
from auditor.collectors.kubernetes.updaters import list_updates
from auditor.collectors.kubernetes.updaters.unknown_groups import is_unknown_group
from auditor.collectors.kubernetes.workloads import first_party_images, workloads
from auditor.evidence.context import CollectContext
from auditor.model.configuration import Scope
from auditor.model.evidence import Assumed
from auditor.model.facts.kubernetes import ImageUpdate, InstalledController, Workload
from auditor.model.gap import Gap
from auditor.model.question import READ_CLUSTER, Topic
from auditor.model.record import ORGANIZATION
from auditor.readers.text.flow_style import flow_style
from auditor.words import shorten_list

if TYPE_CHECKING:
    from auditor.analysis.rollouts.promotions import Promotion
    from auditor.collectors.kubernetes.gitops.deliveries import Deliveries

_GITOPS = ("argoproj.io", ".toolkit.fluxcd.io")


class Written(NamedTuple):
    """What only manifests show, and a running cluster does not."""

    without_charts: Manifests
    """The manifests without the objects that charts create, except releases."""
    deliveries: Deliveries | None
    """None if no object may belong to Argo CD, Flux or an updater."""


def collect(config: Config, context: CollectContext) -> Iterator[Yielded | Assumed]:
    """Return the facts and gaps of a cluster's manifests."""
    if not config.manifests:
        for kind in (kind for kind in KINDS if kind not in excluded_kinds(config)):
            reason = "No manifests are configured."
            hint = "Add them to `sources.kubernetes.manifests`."
            yield Gap(kind, config.cluster, reason, "kubernetes.no-manifests", hint=hint, hint_type="source")
        return
    manifests, (without_charts, deliveries), context = read_files(config, context)
    if deliveries is not None:
        manifests.unread += deliveries.list_doubts()
        without_charts = deliveries.select_production(without_charts)
        yield from deliveries.list_facts()
        yield from deliveries.list_assumptions()
    ProductionClusters(manifests, context).mark_missing()
    yield from policy_facts(config, context, manifests, Written(without_charts, deliveries))
    if is_production(config.cluster, context.scope):
        yield from _people_facts(config.cluster, context, manifests)


def read_files(config: Config, context: CollectContext) -> tuple[Manifests, Written, CollectContext]:
    """Return the objects of the manifests, their deliveries, and the context of their repository."""
    manifests = read_manifests(config.manifests, context, config.cluster, job_namespaces(config))
    context = in_repository_of(manifests, context)
    without_charts = replace(manifests, objects=list(manifests.objects))
    if any(obj.kind == CHART or obj.kind in CHARTS for obj in manifests.objects):
        from auditor.collectors.kubernetes.manifests.installing import expand_charts

        without_charts.objects += expand_charts(manifests, context)
    deliveries = _read_deliveries(config.cluster, manifests, without_charts, context)
    return manifests, Written(without_charts, deliveries), context


def _read_deliveries(
    cluster: str, manifests: Manifests, without_charts: Manifests, context: CollectContext
) -> Deliveries | None:
    objects = (*manifests.objects, *without_charts.objects, *manifests.other_environments)
    is_synced = any(obj.group.endswith(_GITOPS) or is_unknown_group(obj.group) for obj in objects)
    if not is_synced and not list_updates(manifests, context):
        return None
    from auditor.collectors.kubernetes.gitops.deliveries import Deliveries

    return Deliveries(cluster, manifests, without_charts.objects, context)


def _people_facts(cluster: str, context: CollectContext, manifests: Manifests) -> Iterator[Yielded]:
    """Yield who has access to a cluster, and a gap for each unread file that may contain bindings."""
    for manifest_gap in manifests.unread:
        if manifest_gap.hides is None and manifest_gap.whole_file:
            yield manifest_gap.gap("cluster_user", cluster)
            if context.scope.deployers or not manifests.objects:
                yield manifest_gap.gap("deployer", cluster)
    yield from ask_about_roles(cluster, manifests, context)
    if manifests.uncertain_rights or any(obj.group == RBAC for obj in manifests.objects):
        from auditor.collectors.kubernetes.people.facts import find_administering_deployers, people_in_manifests

        yield from people_in_manifests(cluster, context.scope, manifests)
        yield from find_administering_deployers(cluster, context.scope, manifests)


def policy_facts(
    config: Config, context: CollectContext, manifests: Manifests, written: Written | None
) -> Iterator[Yielded | Assumed]:
    """Return the facts of objects, whether they come from manifests or from a cluster, for which `written` is None."""
    engines = Engines(manifests, context)
    identities = object_ids(config.cluster, manifests)
    ownership = Ownership(config.cluster, context, manifests)
    workload_facts = list(workloads(manifests, identities, ownership.is_own, _check_mutation(manifests), context.uri))
    facts = [item[1] for item in workload_facts if isinstance(item, tuple)]
    admission = config.admission is True or (config.admission == "if_whole" and _expects_policies(manifests, context))
    yield from (
        gap
        for gap in cluster_gaps(config.cluster, manifests, engines, context)
        if admission or gap.kind.partition(".")[0] in WORKLOAD_KINDS
    )
    installations = _list_installations(manifests, context)
    destinations = ProductionClusters(manifests, context).list_names() if written is not None else []
    fact = replace(engines.cluster(manifests), admission=admission, installations=installations)
    yield config.cluster, replace(fact, destinations=destinations) if destinations else fact
    yield from namespaces(config.cluster, manifests)
    yield from workload_facts
    if is_production(config.cluster, context.scope):
        yield from _assume_other_folders(config.cluster, manifests, context)
        yield from _assume_sources(manifests)
        yield from ownership.assumptions()
        yield from ownership.gaps(facts)
        if written is not None:
            yield from unread_file_gaps(config.cluster, manifests, context)
            yield from manifest_migrations(manifests, written.deliveries, identities, ownership, context)
            by_id = dict(item for item in workload_facts if isinstance(item, tuple))
            listed = ListedItems(manifests, written.deliveries, by_id, ownership.is_own, context)
            yield from listed.list_facts(config.cluster)
            yield from _deployed_facts(config.cluster, manifests, written, facts, ownership, context)
        yield from _signer_facts(context)
        if admission:
            from auditor.collectors.kubernetes.production_policies import ProductionPolicies
            from auditor.collectors.kubernetes.workload_refusals import refusal_facts

            cluster = ProductionPolicies(config.cluster, context, manifests, engines, identities)
            cluster.images = first_party_images(facts)
            yield from cluster.facts() if manifests.live is None else cluster.live_facts()
            if not cluster.supposed:  # otherwise these namespaces may not exist
                sent = _without_unsent_policies(manifests)
                own = partial(ownership.may_own_prefix, workloads=facts)
                yield from refusal_facts(config.cluster, context, sent, cluster.views, engines.kyverno, identities, own)
        hidden = next((each for each in manifests.unread if each.workloads and not each.spares_rollouts), None)
        items = list(_rollout_items(manifests, identities))
        if any(item.kind in rollouts.OBJECTS for item in items):
            from auditor.analysis.rollouts.evaluation import rollout_facts

            provider = releases.mesh_provider(manifests.objects)
            yield from rollout_facts(items, hidden, provider, manifests.past, _list_promotions(manifests))


def _check_mutation(manifests: Manifests) -> Callable[[Object], bool]:
    """Return a function that tells whether admission may have added digests to a workload."""
    if manifests.live is None:
        return lambda _: False
    from auditor.collectors.kubernetes.live.webhooks import check_added_digests

    return check_added_digests(manifests)


def _deployed_facts(
    cluster: str,
    manifests: Manifests,
    written: Written,
    facts: list[Workload],
    ownership: Ownership,
    context: CollectContext,
) -> Iterator[Yielded | Assumed]:
    """Yield the remote content that the cluster fetches, and what Argo CD, Flux and updaters deploy."""
    deployed: list[Yielded | Assumed] = []
    if written.deliveries is not None:
        from auditor.collectors.kubernetes.gitops.branches import deployed_branch_facts
        from auditor.collectors.kubernetes.gitops.unlisted_workloads import ask_for_unlisted_workloads

        deployed += ask_for_unlisted_workloads(cluster, facts, context.scope)
        deployed += deployed_branch_facts(cluster, manifests, written.deliveries, facts, ownership, context)
    updated = {item[1].image for item in deployed if isinstance(item, tuple) and isinstance(item[1], ImageUpdate)}
    running = ownership.without_derived(facts)
    yield from fetched_facts(cluster, written.without_charts, written.deliveries, running, context, updated)
    yield from deployed


def _list_installations(manifests: Manifests, context: CollectContext) -> list[InstalledController]:
    """Return the installed controllers. In a running cluster, the status of a rollout also shows its controller."""
    if manifests.live is None:
        found = dict(ProductionClusters(manifests, context).list_installations())
    else:
        managed = (obj for obj in manifests.objects if rollouts.is_rollout(obj.group, obj.kind))
        found = {ROLLOUT_CONTROLLERS[obj.group]: obj for obj in managed if obj.node.get("status") is not None}
        found |= {name: obj for obj in manifests.objects if (name := find_controller(obj))}
    return [InstalledController(controller=name, at=found[name].at()) for name in sorted(found)]


def _signer_facts(context: CollectContext) -> Iterator[Yielded]:
    """Yield the trusted signers, or a gap if none is configured."""
    if context.scope.signers:
        from auditor.collectors.kubernetes.admission.signers import signers

        yield from signers(context)
    else:
        reason = "No trusted signers are configured."
        hint = (
            "Add them to auditor.yaml: `scope: {signers: [{name: release, public_key: keys/cosign.pub}]}`. "
            "For keyless signing, replace `public_key` with `issuer` and `identity`. For GitHub Actions, use "
            '`issuer: "https://token.actions.githubusercontent.com"` and the workflow that signs: '
            '`identity: "https://github.com/OWNER/REPO/.github/workflows/FILE@refs/heads/BRANCH"`.'
        )
        yield Gap("signer", ORGANIZATION, reason, "signer.missing", hint=hint, hint_type="declaration", origin="any")


def is_production(cluster: str, scope: Scope) -> bool:
    """Return whether a cluster is a production cluster. Without a declaration, every cluster is, except a hub."""
    if scope.running and cluster in scope.running.hubs:
        return False
    return not scope.production.clusters or matches_any(scope.production.clusters, cluster)


def _assume_sources(manifests: Manifests) -> Iterator[Assumed]:
    """Yield one assumption for each Argo CD plugin, and for each address that may be a former name or a mirror."""
    for name in sorted(manifests.plugins):
        line = "If the plugin changes images or policies, add its output to `sources.kubernetes.manifests`"
        what = f"Argo CD plugin `{name}`"
        value = "changes no images or policies"
        topic = Topic(id="", answers=(READ_CLUSTER,))
        yield Assumed(
            code="argocd.plugin", subject=name, what=what, value=value, line=line, line_type="edit", topic=topic
        )
    for remote, paths in sorted(manifests.external_folders.items()):
        value = f"is another repository, so its Applications do not apply the local {shorten_list(sorted(paths))}"
        line = "If it is the same repository, use the same address for `repoURL` and the Git remote"
        yield Assumed(
            code="argocd.other-repository",
            subject=remote,
            values=tuple(sorted(paths)),
            what=f"Argo CD source `{remote}`",
            value=value,
            line=line,
            line_type="edit",
        )


def _assume_other_folders(cluster: str, manifests: Manifests, context: CollectContext) -> Iterator[Assumed]:
    """Yield the folders and files whose workloads are not evaluated, although no name shows another environment."""
    uris = {obj.document.uri for obj in manifests.other_environments}
    folders = sorted(folder for folder, files in manifests.ignored_folders.items() if files & uris)
    if folders:
        line = _propose_folders(folders, context)
        what = f"folders outside of production in cluster {cluster}"
        value = ", ".join(folders)
        yield Assumed(
            code="kubernetes.other-folders", subject=cluster, values=tuple(folders), what=what, value=value, line=line
        )
    if excluded := sorted(uris & manifests.excluded_files.keys()):
        line = _propose_folders(sorted({manifests.excluded_files[uri] for uri in excluded}), context)
        what = f"workloads that Argo CD omits and nothing else applies to cluster {cluster}"
        value = ", ".join(excluded)
        yield Assumed(
            code="argocd.omitted-workloads", subject=cluster, values=tuple(excluded), what=what, value=value, line=line
        )


def _propose_folders(folders: list[str], context: CollectContext) -> str:
    """Return the line of `auditor.yaml` that adds folders to production."""
    names = [*context.scope.production.environments, *(f"{folder}/" for folder in folders)]
    return f"scope: {{production: {{environments: {flow_style(names)}}}}}"


def _expects_policies(manifests: Manifests, context: CollectContext) -> bool:
    """Return whether admission is evaluated: the manifests configure the cluster, or a policy may be in a file that
    could not be read."""
    unreadable = any(manifest_gap.whole_file and manifest_gap.policies for manifest_gap in manifests.unread)
    return (
        unreadable
        or manages_cluster(manifests)
        or (not is_production_assumed(context, manifests) and covers_whole_cluster(manifests, context))
    )


def _without_unsent_policies(manifests: Manifests) -> Manifests:
    """Return the manifests without Kyverno's policies if the running cluster does not send Deployments to Kyverno."""
    if manifests.live is None:
        return manifests
    from auditor.collectors.kubernetes.admission.requests import DEPLOYMENT
    from auditor.collectors.kubernetes.live import webhooks

    if webhooks.kyverno_webhooks(manifests, DEPLOYMENT):
        return manifests
    return replace(manifests, objects=[obj for obj in manifests.objects if obj.group not in KYVERNO_GROUPS])


def _list_promotions(manifests: Manifests) -> list[Promotion]:
    """Return the commands in containers that skip the steps of a Rollout."""
    from auditor.analysis.rollouts.promotions import find_promotions

    return [
        promotion
        for obj in (*manifests.objects, *manifests.with_unknown_images)
        for promotion in find_promotions(obj.node, obj.namespace or "default", obj.at)
    ]


def _rollout_items(manifests: Manifests, identities: dict[int, str]) -> Iterator[rollouts.Item]:
    """Return the objects that the analysis of rollouts reads."""
    for obj in (*manifests.objects, *manifests.with_unknown_images):
        if rollouts.is_supported(obj.group, obj.kind) and not obj.undecided:
            namespace = "" if obj.kind == "ClusterAnalysisTemplate" else obj.namespace or "default"
            yield rollouts.Item(obj.group, obj.kind, namespace, obj.name, obj.node, obj.at, identities[id(obj)])
