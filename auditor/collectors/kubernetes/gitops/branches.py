"""Find the branches that Argo CD and Flux deploy to production, each with its inputs.

An application has the branches of its sources, and those that contain its object: in an app of apps, the branches of all
applications above it. Each of these branches gets all inputs of the application.
"""

from collections.abc import Collection, Iterator, Sequence
from functools import partial

from msgspec import UNSET
from msgspec.structs import replace

from auditor.analysis.kubernetes.applied.repositories import is_published_by
from auditor.analysis.kubernetes.applied.sources import remove_credentials
from auditor.analysis.kubernetes.objects import Manifests, Object
from auditor.analysis.kubernetes.values import is_open
from auditor.analysis.questions.identities import build_id, join_as_name
from auditor.analysis.scope.declared import matches_any
from auditor.collectors.kubernetes.gitops.applications import Application, Applications
from auditor.collectors.kubernetes.gitops.contents import Contents
from auditor.collectors.kubernetes.gitops.deliveries import Decided, Deliveries
from auditor.collectors.kubernetes.gitops.images import Images
from auditor.collectors.kubernetes.gitops.neighbors import Cluster, Neighbors, find_cluster
from auditor.collectors.kubernetes.gitops.origins import Origin, Origins
from auditor.collectors.kubernetes.gitops.updates import Updates, build_image_id
from auditor.collectors.kubernetes.manifests.delivery.delivered_folders import has_known_folder
from auditor.collectors.kubernetes.ownership import Ownership
from auditor.collectors.kubernetes.policy_kinds import POLICY_GROUPS
from auditor.collectors.kubernetes.workloads import is_own_image
from auditor.evidence.context import CollectContext
from auditor.model.evidence import Assumed
from auditor.model.facts.kubernetes import DeployedBranch, DeployedInput, ImageUpdate, Workload
from auditor.model.gap import Gap, gap_at
from auditor.model.question import Topic

_HINT = "Copy the chart into an audited repository, and install it from there."


def deployed_branch_facts(
    cluster: str,
    manifests: Manifests,
    deliveries: Deliveries,
    workloads: Sequence[Workload],
    ownership: Ownership,
    context: CollectContext,
) -> Iterator[tuple[str, DeployedBranch | ImageUpdate] | Gap | Assumed]:
    """Yield one fact for each deployed branch, and a gap if only unread workloads can show that it is production."""
    production = context.scope.production.namespaces
    in_use = sorted({workload.namespace for workload in workloads if matches_any(production, workload.namespace)})
    owner = ownership.owner or context.scope.organization
    origins = Origins(context, partial(is_own_image, owner=owner, patterns=ownership.patterns))
    reader = Applications(manifests, origins, deliveries)
    images = Images(manifests, Updates(cluster, manifests, origins), origins)
    contents = Contents(manifests, origins, images)

    def is_deployed(delivery: Decided) -> bool:
        """Return whether a delivery belongs to production, or installs previews in one of its namespaces."""
        is_preview = delivery.decision.rule.is_preview
        return not delivery.decision.is_other or (is_preview and matches_any(production, delivery.source.namespace))

    others = (obj for obj in manifests.other_environments if any(map(is_deployed, deliveries.find(obj))))
    applications = [found for obj in (*manifests.objects, *others) for found in reader.read(obj)]
    applications = [found for found in applications if not found.deliveries or any(map(is_deployed, found.deliveries))]
    applications = _move_policies_last(applications, manifests, contents)
    branches, is_undecided = _Branches(cluster, applications, contents, origins), False
    for found in applications:
        namespaces = {name for uri in contents.list_files(found) for name in images.namespaces.get(uri, ())}
        if not found.namespace or is_open(found.namespace):
            namespaces.update(in_use)
        elif matches_any(production, found.namespace):
            namespaces.add(found.namespace)
        if namespaces or any(each.decision.is_named_by_object for each in found.deliveries):
            branches.add(found, namespaces)
        elif not found.namespace:
            is_undecided = True
    hiding = [gap for gap in manifests.unread if is_undecided and "workload" in (gap.hides or ())]
    yield from (manifest_gap.gap("deployed_branch", cluster) for manifest_gap in hiding[:1])
    for found in applications:
        if found.tool == "Argo CD" and found.namespace == (found.by.namespace or "argocd"):
            branches.add_root(found)
    branches.add_neighbors(manifests, reader)
    yield from branches.list_facts()
    yield from images.updates.list_facts()
    for found, names in contents.in_unread_charts.items():
        yield from _list_chart_gaps(cluster, found, sorted(names), context)


def _move_policies_last(applications: list[Application], manifests: Manifests, contents: Contents) -> list[Application]:
    """Return the applications, those that apply only admission policies last. A branch is named after its first
    application, and reports state that this application uses the images."""
    with_policies = {obj.document.uri for obj in manifests.objects if obj.group in POLICY_GROUPS}
    with_others = {obj.document.uri for obj in manifests.objects if obj.group not in POLICY_GROUPS}

    def has_only_policies(application: Application) -> bool:
        files = contents.list_files(application)
        return not with_policies.isdisjoint(files) and with_others.isdisjoint(files)

    return sorted(applications, key=has_only_policies) if with_policies else applications


def _names_default_branch(origin: Origin, context: CollectContext) -> bool:
    place = context.by_name.get(origin.input.repository)
    return place is not None and origin.branch == (place.name, f"branch {place.default_branch or 'main'}")


class _Branches:
    """The deployed branches of a cluster, while they are collected."""

    def __init__(self, cluster: str, applications: list[Application], contents: Contents, origins: Origins) -> None:
        self._cluster, self._contents, self._origins = cluster, contents, origins
        self._facts: dict[str, DeployedBranch] = {}
        self._inputs: dict[str, dict[object, tuple[DeployedInput, set[str]]]] = {}
        self._of_repository: dict[str, list[DeployedInput]] = {}
        """Repository -> the inputs of its objects that deploy only other repositories."""
        self._production: list[Application] = []
        self._clusters: dict[str, set[Cluster]] = {}
        """ID of a deployed branch -> the clusters that it is deployed to."""
        self._default_branches = {
            origin.input.repository: origin
            for found in applications
            for origin in found.sources
            if _names_default_branch(origin, origins.context)
        }
        """Repository -> a source that names its default branch. `HEAD` would count as a second deployed branch."""
        self._by_file: dict[str, list[Application]] = {}
        """File, or folder of a chart -> the applications that deploy it."""
        for found in applications:
            charts = [origins.context.uri(chart.folder) for chart in found.charts if chart.folder is not None]
            for uri in (*contents.list_files(found), *(f"{folder}/templates" for folder in charts)):
                self._by_file.setdefault(uri, []).append(found)

    def add(self, application: Application, namespaces: set[str]) -> None:
        """Add the branches and inputs of an application that deploys to production."""
        inputs, affects = self._contents.list_inputs(application)
        parents = self._list_parents(application)
        deployed = [(found, origin) for found in (application, *parents) for origin in found.sources if origin.branch]
        inputs += [
            replace(item.input, affects=affects) for found in parents for item in (*found.sources, *found.others)
        ]
        own = self._origins.git("", "", application.by.at())
        if not any(origin.input.repository == own.input.repository for _, origin in deployed):
            if any(origin.input.repository in self._origins.context.by_name for _, origin in deployed):
                self._of_repository.setdefault(own.input.repository, []).extend(inputs)
                inputs += [] if parents else [replace(own.input, affects=affects, through="unknown")]
            else:  # only a change of this file deploys something else
                deployed.append((application, self._default_branches.get(own.input.repository, own)))
        self._production += [application, *parents]
        for found, origin in deployed:
            identity = self._add_branch(found, origin, namespaces)
            self._add_inputs(identity, inputs)
            self._clusters.setdefault(identity, set()).add(find_cluster(application))

    def add_neighbors(self, manifests: Manifests, reader: Applications) -> None:
        """Add the sources of the applications for other namespaces that can deploy to production."""
        if not self._facts:
            return
        deployed = {(fact.repository, fact.ref) for fact in self._facts.values()}
        neighbors = Neighbors(manifests, self._origins, reader, self._production, deployed)
        for identity, clusters in self._clusters.items():
            self._add_inputs(
                identity, [item for cluster in sorted(clusters) for item in neighbors.list_inputs(cluster)]
            )

    def add_root(self, application: Application) -> None:
        """Add the sources of an Application that creates objects in the namespace of Argo CD, and so can deploy anything."""
        repository = self._origins.repository_of(application.by.at())
        inputs = [origin.input for origin in application.sources if origin.is_own and origin.input.repository]
        self._of_repository.setdefault(repository, []).extend(inputs)

    def list_facts(self) -> Iterator[tuple[str, DeployedBranch]]:
        for identity, fact in self._facts.items():
            self._add_inputs(identity, self._of_repository.get(fact.repository, []))
            inputs = [replace(item, affects=sorted(affects)) for item, affects in self._inputs[identity].values()]
            yield identity, replace(fact, inputs=inputs or UNSET)

    def _list_parents(self, application: Application) -> list[Application]:
        """Return the applications that deploy the objects of an application, directly or through others."""
        found = {application: None}
        pending: list[Object] = [application.by, *application.definitions]
        while pending:
            uri = pending.pop().document.uri
            chart = f"{uri.partition('/templates/')[0]}/templates"
            for parent in (*self._by_file.get(uri, ()), *self._by_file.get(chart, ())):
                if parent not in found:
                    found[parent] = None
                    pending += [parent.by, *parent.definitions]
        return list(found)[1:]

    def _add_branch(self, application: Application, origin: Origin, namespaces: set[str]) -> str:
        repository, ref, obj = origin.input.repository, origin.input.ref, application.by
        identity = f"{self._cluster}/deployed/{repository}@{ref.partition(' ')[2] or 'HEAD'}"
        fact = self._facts.get(identity)
        namespaces = namespaces.union(fact.namespaces if fact is not None else ())
        if fact is None or (application.automatic and not fact.automatic):
            tool, automatic = application.tool, application.automatic
            fact = DeployedBranch(
                at=obj.at(),
                repository=repository,
                ref=ref,
                tool=tool,
                name=obj.name,
                namespaces=[],
                automatic=automatic,
            )
        self._facts[identity] = replace(fact, namespaces=sorted(namespaces))
        return identity

    def _add_inputs(self, identity: str, inputs: list[DeployedInput]) -> None:
        fact, known = self._facts[identity], self._inputs.setdefault(identity, {})
        for item in inputs:
            if (item.origin, item.repository, item.ref) != ("ref", fact.repository, fact.ref):
                known.setdefault((item.name, item.origin, item.through, item.neighbor, item.question), (item, set()))[
                    1
                ].update(item.affects)


def _list_chart_gaps(
    cluster: str, application: Application, images: Collection[str], context: CollectContext
) -> Iterator[Gap]:
    """Yield a gap for the migrations of each image in the values of an unread chart. Each chart is one question."""
    for source in (each.source for each in application.deliveries if images):
        if has_known_folder(source, context) or any(is_published_by(source.url, it.remote) for it in context.places):
            continue
        name = (source.release.chart or remove_credentials(source.url)).rpartition("/")[2] or source.name
        reason = (
            f"The chart `{name}` of {source.by.kind} `{source.name}` was not read, so its hooks may run migrations."
        )
        known = f"{remove_credentials(source.url)} {source.revision}"
        topic = Topic(id=build_id(cluster, f"chart/{join_as_name(name)}"), known=known, is_hidden=True)
        for image in images:
            path = build_image_id(cluster, image, join_as_name(name))
            yield gap_at(
                source.by.at(), "workload_migration", path, reason, "delivery.unread-chart", hint=_HINT, topic=topic
            )
