"""Decide which rows of the table a result belongs to."""

from collections import defaultdict
from collections.abc import Iterator, Mapping
from itertools import filterfalse, product

from auditor.analysis.readiness.attribution import unite
from auditor.analysis.readiness.footprint import Footprint, name_image
from auditor.analysis.readiness.rendered_objects import find_rendered
from auditor.analysis.readiness.services import Services
from auditor.model.control import PARTS, Control
from auditor.model.evidence import Evidence, Facts
from auditor.model.facts.kubernetes import updated_image_id
from auditor.model.ids import container_of, local_name, parent_of, prefixes, repository_of, resource_id
from auditor.model.question import UNLISTED_NAMESPACES_SUFFIX
from auditor.model.record import ORGANIZATION, group_by
from auditor.model.report import AskedControl, Finding, Result

_DIGESTS, _MIGRATIONS, _ROLLOUTS = PARTS["deployed_by_digest"], PARTS["forward_only"], PARTS["rollout_steps"]


class ServiceOwners:
    """The rows of each resource. A result belongs to the rows of the innermost known resource that contains it, so an
    unread part of a cluster affects all services there, but a known workload affects only its own. A result of a
    repository belongs to the services whose image, workload or deployment it concerns, or else to all its services."""

    def __init__(self, services: Services, evidence: Evidence, controls: Mapping[str, AskedControl | Control]) -> None:
        self._services, self._evidence, self._controls = services, evidence, controls
        self._inventory, self._footprints = services.inventory, services.footprints
        self._rows: dict[str, set[str]] = defaultdict(set)
        self._through: dict[str, set[str]] = defaultdict(set)
        """Policy, rule or exemption -> the coverages or the cluster whose rows it belongs to."""
        self._third_party_rollouts: dict[str, str] = {}
        """Rollout or Canary in a manifest, whose workload has no first-party image -> its repository."""
        for workload in services.inventory.workloads:
            if workload.repository and not (workload.images or workload.chart):
                self._third_party_rollouts |= dict.fromkeys(workload.rollouts, workload.repository)
        self._known = {resource_id(name): set[str]() for name in evidence.chart}
        """Resource in a repository -> its rows. A chart without any may contain a further service."""
        folders = services.inventory.migration_folders.values()
        self._migration_folders = {folder.rstrip("/") for own in folders for folder in own}
        self._add_cluster_resources()
        self._add_repository_resources()
        self._add_deliveries()
        self._add_fetched()
        self._add_unaccounted()
        self._unlisted = dict(self._list_unlisted_namespaces())
        self._unseen = self._find_unseen_services()
        deployments = (each for found in services.inventory.footprints.values() for each in found.deployments)
        self._deployments = group_by(deployments, lambda each: (each.job, each.at))

    def _add_cluster_resources(self) -> None:
        evidence = self._evidence
        clusters = [name for name, kind in evidence.containers.items() if kind == "cluster"]
        for footprint in self._footprints.values():
            self._add_footprint(footprint)
            for cluster, image in product(clusters, {*footprint.images, *footprint.builders}):
                self._rows[updated_image_id(cluster, image)].add(footprint.name)
        updated = tuple(updated_image_id(cluster, "") for cluster in clusters)
        for gap in (each for each in evidence.gaps if each.kind == "workload_migration"):
            if gap.path.startswith(updated):  # a doubt about one image concerns no other service
                self._rows.setdefault(parent_of(gap.path), set())
        self._add_rendered(evidence)
        for coverage, rules in self._inventory.namespaces.rules.items():
            self._rows.setdefault(coverage, set())
            for rule in rules:
                for identity in (rule, parent_of(rule)):
                    self._through[resource_id(identity)].add(coverage)
        for facts in (evidence, evidence.live):
            self._add_facts(facts)

    def _add_repository_resources(self) -> None:
        services, evidence = self._services, self._evidence
        for name, footprint in services.footprints.items():
            for workload in (each for each in (*footprint.workloads, *footprint.other_workloads) if each.chart):
                for resource in (workload.chart, workload.id, *workload.rollouts):
                    self._known.setdefault(resource, set()).add(name)
            for chart in footprint.charts:
                self._known.setdefault(chart, set()).add(name)
        for resource, names in services.of_resource.items():
            self._known.setdefault(resource_id(resource), set()).update(
                names or self._list_rows(container_of(resource, services.inventory.footprints))
            )
        for identity, migration in evidence.migration.items():
            if owners := services.of_resource.get(migration.folder.rstrip("/")):
                self._known[identity] = owners

    def _add_deliveries(self) -> None:
        services, evidence = self._services, self._evidence
        for identity, delivery in evidence.delivery.items():  # its unread objects may be those of a further service
            self._rows[identity] = {services.inventory.locate(delivery.at)} - {""}
        synced = ((identity, fact.workloads) for identity, fact in evidence.live.delivery_sync.items())
        compared = ((identity, fact.workloads) for identity, fact in evidence.live.applied.items())
        for identity, workloads in (*synced, *compared):
            if workloads:
                self._through[identity].update(workloads)

    def _add_footprint(self, footprint: Footprint) -> None:
        inventory = self._inventory
        resources = [*footprint.charts, *footprint.clusters]
        for workload in (*footprint.workloads, *footprint.other_workloads):
            resources += [workload.chart or workload.id, *workload.rollouts]
        for target in footprint.targets:
            resources += [f"{target.cluster}/{target.namespace}", f"{target.cluster}/Namespace/{target.namespace}"]
            resources += inventory.namespaces.list_coverages(target)
        for image in {*footprint.images, *footprint.builders}:
            resources += [ORGANIZATION, *inventory.in_registry.get(image, ())]
        for resource in resources:
            self._rows[resource].add(footprint.name)

    def _add_rendered(self, evidence: Evidence) -> None:
        """Give a running object to the rows of the chart that renders it, also if it runs another image."""
        users: dict[tuple[str, str], set[str]] = defaultdict(set)
        for name, footprint in self._footprints.items():
            for workload in (each for each in footprint.workloads if each.chart):
                for resource in (workload.id, *workload.rollouts):
                    users[workload.variant, local_name(resource)].add(name)
        for identity, objects in find_rendered(evidence).items():
            if names := unite(users, [(each.variant, each.name) for each in objects]):
                self._rows[identity].update(names)

    def _add_facts(self, facts: Facts) -> None:
        """Add the resources that can belong to no service."""
        known = (facts.workload, facts.namespace, facts.image, facts.admission_policy, facts.verify_rule)
        namespaces = (parent_of(identity) for identity in (*facts.workload_refusal, *facts.probe))
        for identity in (*(identity for kind in known for identity in kind), *namespaces):
            self._rows.setdefault(resource_id(identity), set())
        for kind in (facts.fetched, facts.rollout):
            for identity in (each for each in kind if resource_id(each) not in self._rows):
                self._rows[resource_id(identity)] = self._list_rows(self._inventory.locate(kind[identity].at))
        for identity, exemption in facts.exemption.items():
            cluster = container_of(identity, self._inventory.footprints)
            if exemption.lets_past is not None:
                self._through[resource_id(identity)].update(exemption.lets_past)
            elif exemption.origin != "live" or resource_id(identity) not in self._through:
                # A doubt in the cluster does not extend the finding of a manifest to other services.
                self._through[resource_id(identity)].add(cluster)

    def _add_fetched(self) -> None:
        """Give a remote chart or image to the services with this chart, namespace or manifest, or else to its repository.
        Remote manifests can change any service of their repository."""
        users: dict[tuple[str, str], set[str]] = defaultdict(set)
        names = {resource_id(identity): chart.name for identity, chart in self._evidence.chart.items()}
        for name, footprint in self._footprints.items():
            for each in (*footprint.workloads, *footprint.other_workloads):
                for key in (
                    ("chart", names.get(each.chart, "")),
                    ("namespace", each.namespace),
                    ("source", each.source),
                ):
                    users[key].add(name)
        for identity, fact in self._evidence.fetched.items():
            keys = [("chart", fact.name.rpartition("/")[2]), *(("namespace", name) for name in fact.namespaces)]
            if fact.what != "manifests":
                own = unite(users, keys if fact.what == "chart" else [("source", fact.at.source)])
                self._rows[resource_id(identity)] = own or {self._inventory.locate(fact.at)} - {""}

    def _add_unaccounted(self) -> None:
        """Give an item in a manifest to the services with its images or workloads. If these are not known, it
        belongs to all services of its cluster."""
        attribution = self._services.attribution
        for identity, item in self._evidence.unaccounted.items():
            if item.rule == "image":  # an image that no workload runs may be a further service
                names = attribution.of_image.get(name_image(item.text)) or {self._inventory.locate(item.at)} - {""}
            else:
                names = unite(self._rows, map(resource_id, item.workloads))
                names |= unite(attribution.of_image, map(name_image, item.images))
            if (delivery := self._evidence.delivery.get(item.delivery)) is not None and item.rule != "image":
                names = set() if item.has_policies else names | self._known.get(delivery.chart, set())
            if names and not (item.job or item.chart):
                self._rows[resource_id(identity)] = names

    def _find_unseen_services(self) -> dict[str, set[str]]:
        """Return cluster -> the services without a known workload whose jobs commit to its manifests. Whatever was not
        read there may be their workload."""
        clusters = {name.lower(): each.clusters for name, each in self._inventory.footprints.items()}
        found: dict[str, set[str]] = defaultdict(set)
        for name, footprint in self._footprints.items():
            for job in () if footprint.workloads else footprint.deploying_jobs:
                commits = (each for touch in self._evidence.job[job].touches or () for each in touch.commits)
                for cluster in unite(clusters, ((each.repository or repository_of(job)).lower() for each in commits)):
                    found[cluster].add(name)
        return found

    def _list_unlisted_namespaces(self) -> Iterator[tuple[str, set[str]]]:
        """Yield each namespace that a question is about, with the services whose images run there. Without any, it
        holds a further service, and the other services keep their marks."""
        evidence = self._evidence
        paths = {gap.path for gap in evidence.gaps if gap.topic and gap.topic.id.endswith(UNLISTED_NAMESPACES_SUFFIX)}
        images: dict[str, set[str]] = defaultdict(set)
        for identity, workload in evidence.workload.items() if paths else ():
            path = f"{container_of(identity, evidence.containers)}/{workload.namespace}"
            if path in paths:
                images[path].update(name_image(each.image) for each in workload.containers or () if each.own)
        for path, names in images.items():
            services = {name for name, each in self._footprints.items() if not names.isdisjoint(each.own_images)}
            # A row that has the name of a repository stands for all its images.
            builders = {each.name for image in names for each in self._inventory.producers.get(image, ())}
            services.update(name for name in builders if name in self._footprints)
            yield path, services or {container_of(path, evidence.containers)}

    def _list_rows(self, repository: str) -> set[str]:
        """Return the rows to which the files of a repository belong."""
        is_service = repository in self._footprints and self._footprints[repository].kind == "service"
        own = {repository} if is_service else set()
        rows = self._services.of_repository.get(repository, set()) | own
        return rows or ({repository} - {""})

    def find(self, result: Result) -> set[str]:
        """Return the names of the rows of a result. There is none if the manifests settle it for all of them."""
        names = self._unlisted.get(result.subject) or self._find_by_resource(result)
        if result.status == "unknown":
            names = names | self._unseen.get(result.subject, set())
        if self._controls[result.control].prerequisite == _MIGRATIONS:
            names = self._with_sharing(result, names)
        elif result.findings:  # it is unknown whether the finding concerns a row without proof
            names = {name for name in names if self._footprints[name].is_proven} or names
        if self._controls[result.control].prerequisite == _ROLLOUTS:
            names = self._without_neighbors(result, names)
            if result.container not in self._evidence.repository:  # a rule for Deployments concerns no Job
                names = {name for name in names if not self._footprints[name].runs_only_jobs} or names
        is_open = result.status == "unknown" and self._controls[result.control].prerequisite == _DIGESTS
        return set(filterfalse(self._is_synced, names)) if is_open and self._only_commits(result.subject) else names

    def _find_by_resource(self, result: Result) -> set[str]:
        """Return the rows of the resource of a result. There is at least one."""
        paths, home = list(prefixes(result.subject)), self._inventory.footprints[result.container]
        if home.is_repository:
            names = self._find_in_repository(result, paths, home)
        elif home.kind == "cluster" or self._controls[result.control].per == ORGANIZATION:
            known = next((path for path in paths if path in self._rows or path in self._through), home.name)
            names = unite(self._rows, self._through.get(known, [known]))
        else:
            names = set()
        return {name for name in names if name in self._footprints} or {home.name}

    def _with_sharing(self, result: Result, names: set[str]) -> set[str]:
        """Return the rows of a result about how migrations run, with the services that need the same migrations."""
        evidence = self._evidence
        is_about_files = any(
            path in evidence.migration or path in self._migration_folders for path in prefixes(result.subject)
        )
        return names if is_about_files else names | self._services.list_sharing(names)

    def _without_neighbors(self, result: Result, names: set[str]) -> set[str]:
        """Return the rows of a result without the services that only share a namespace with a third-party rollout.
        A service that a job deploys keeps it, because this job may replace the image in the manifest."""
        rollout = next((path for path in prefixes(result.subject) if path in self._third_party_rollouts), None)
        if rollout is None:
            return names
        rows = [self._footprints[name] for name in names]
        kept = {row.name for row in rows if row.deploying_jobs or row.has_unread_deployment or not row.own_images}
        return kept or {self._third_party_rollouts[rollout]}

    def is_beside_manifests(self, result: Result) -> bool:
        """Return whether an unknown result is about how an unread job may deploy services that Argo CD or Flux deploys."""
        if result.status != "unknown" or self._controls[result.control].prerequisite not in (_DIGESTS, _ROLLOUTS):
            return False
        job = self._evidence.job.get(result.subject)
        return job is not None and job.touches is None and all(map(self._is_synced, self.find(result)))

    def _only_commits(self, identity: str) -> bool:
        """Return whether a job can change production only with commits to audited manifests."""
        job = self._evidence.job.get(identity)
        changes = [each for each in job.touches or () if each.commits or each.verb != "observe"] if job else []
        repositories = {name.lower() for name in self._inventory.footprints} | {""}
        return bool(changes) and all(
            each.commits
            and not each.unread
            and all(commit.repository.lower() in repositories for commit in each.commits)
            for each in changes
        )

    def _is_synced(self, name: str) -> bool:
        """Return whether the manifests that were read show which images a service runs."""
        return self._footprints[name].is_only_synced

    def _find_in_repository(self, result: Result, paths: list[str], home: Footprint) -> set[str]:
        known = next((path for path in paths if path in self._known), None)
        if known is None:
            return self._list_rows(home.name)
        names = self._known[known]
        if len(names) > 1 and result.findings and not self._controls[result.control].essential:
            narrowed = [self._find_for_finding(known, finding) & names for finding in result.findings]
            return set().union(*narrowed) if all(narrowed) else names
        return names

    def _find_for_finding(self, job: str, finding: Finding) -> set[str]:
        """Return the services that a finding names, or else those of the deployment at its location."""
        attribution = self._services.attribution
        named = [attribution.of_name.get(item, set()) for item in finding.items or ()]
        if named and all(named):
            return set().union(*named)
        found = [attribution.find_for_deployment(each) for each in self._deployments.get((job, finding.at), ())]
        return set().union(*found) if all(found) else set()
