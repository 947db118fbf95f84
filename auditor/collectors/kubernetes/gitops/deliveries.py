"""List the deliveries of a cluster, and whether each one belongs to production."""

from collections.abc import Iterable, Iterator
from functools import cached_property
from typing import NamedTuple

from msgspec import UNSET
from msgspec.structs import replace

from auditor.analysis.kinds import ADMISSION_KINDS, ROLLOUT_KINDS
from auditor.analysis.kubernetes.applied.decision import Decision
from auditor.analysis.kubernetes.applied.flux_sources import FluxSources
from auditor.analysis.kubernetes.applied.rules import ProductionTable
from auditor.analysis.kubernetes.applied.sources import AppliedSource, remove_credentials
from auditor.analysis.kubernetes.applied.walk import find_reachable
from auditor.analysis.kubernetes.installation import CHART
from auditor.analysis.kubernetes.objects import ManifestGap, Manifests, Object
from auditor.analysis.kubernetes.values import is_open
from auditor.collectors.kubernetes.gitops.revisions import Revisions
from auditor.collectors.kubernetes.gitops.unread_sources import find_other_source, list_unread_sources
from auditor.collectors.kubernetes.manifests.clusters import is_policy
from auditor.collectors.kubernetes.manifests.delivery.delivered_folders import has_known_folder, list_sources
from auditor.collectors.kubernetes.manifests.kustomize.building import read_environments
from auditor.evidence.context import CollectContext
from auditor.model.evidence import Assumed
from auditor.model.facts.deliveries import Delivery, DeliveryResult, UnreadRevision
from auditor.model.place import At
from auditor.model.question import Answer, Topic
from auditor.model.record import group_by
from auditor.readers.git.remotes import remote_name
from auditor.readers.text.flow_style import flow_style
from auditor.words import list_cited

_HIDDEN_BY_UNDECIDED = frozenset({"workload", "workload_migration", "deployed_branch", *ROLLOUT_KINDS})


class Decided(NamedTuple):
    """A delivery with the ID of its fact, and the row of the table that applies to it."""

    id: str
    source: AppliedSource
    decision: Decision


class Deliveries:
    """The deliveries among the final objects of a cluster, in all environments. `replaced`: further objects, such as
    the releases that were replaced with the output of their charts."""

    def __init__(self, cluster: str, manifests: Manifests, replaced: Iterable[Object], context: CollectContext) -> None:
        self._manifests, self._context = manifests, context
        elsewhere = {_identify(obj) for obj in manifests.other_environments}
        objects = {_identify(obj): obj for obj in (*manifests.other_environments, *manifests.objects, *replaced)}
        self.flux = FluxSources(objects.values())
        sources = list({each.key: each for each in list_sources(list(objects.values()), context, self.flux)}.values())
        table = ProductionTable(
            sources, read_environments(context, cluster), lambda each: _identify(each.by) in elsewhere
        )
        self._all: list[Decided] = []
        for name, same in group_by(sources, lambda each: f"{cluster}/deliveries/{each.by.kind}/{each.name}").items():
            for number, source in enumerate(same, 1):
                decision = manifests.decisions.get(source.key)
                if decision is None or (decision.rule.is_inherited and not elsewhere):
                    decision = table.decide(source)  # without objects for production, no folder is left out
                self._all.append(Decided(name if number == 1 else f"{name} ({number})", source, decision))
        manifests.decisions |= {each.source.key: each.decision for each in self._all}
        self._by_object = group_by(self._all, lambda each: _identify(each.source.by))
        self._by_application = group_by(
            self._all, lambda it: (_identify(it.source.by), it.source.name, it.source.namespace)
        )
        self._production = [each for each in self._all if not each.decision.is_other]

    def find(self, obj: Object) -> list[Decided]:
        """Return the deliveries of an object."""
        return self._by_object.get(_identify(obj), [])

    def find_generated(self, obj: Object, name: str, namespace: str) -> list[Decided]:
        """Return the deliveries of one of the Applications that an object generates, or all if it is not among them."""
        return self._by_application.get((_identify(obj), name, namespace)) or self.find(obj)

    def list_production(self) -> list[Decided]:
        """Return the deliveries that belong to production."""
        return self._production

    def select_production(self, manifests: Manifests) -> Manifests:
        """Return the manifests without the objects whose deliveries all belong to other environments. The files of the
        other deliveries count as production, whatever their names are."""
        objects = [
            obj
            for obj in manifests.objects
            if not (found := self.find(obj)) or not all(each.decision.is_other for each in found)
        ]
        files = {
            uri
            for each in self._production
            for uri in (each.source.by.document.uri, *self.list_files(each), *self._list_values(each))
        }
        return replace(manifests, objects=objects, production_files=manifests.production_files | files)

    def list_doubts(self) -> Iterator[ManifestGap]:
        """Yield one problem for each undecided delivery, each unread source, and each unread revision with policies."""
        yield from list_unread_sources({each.id: each.source for each in self._production}, self._context)
        undecided = (each for each in self._all if each.decision.rule.result == "undecided")
        for same in group_by(undecided, lambda each: (_identify(each.source.by), each.source.name)).values():
            yield from (self._ask_for_environment(each._replace(id=same[0].id)) for each in same)
        policies = {obj.document.uri for obj in self._manifests.objects if is_policy(obj)} if self._unread else set()
        doubtful = {
            revision.name: revision
            for each in self._production
            if (revision := self._unread.get(each.id)) and not policies.isdisjoint(self.list_files(each, policies))
        }
        for revision in doubtful.values():
            hides, at = frozenset(ADMISSION_KINDS), revision.at
            values = list_cited(revision.reason)
            yield ManifestGap(
                revision.reason, at.source, at.line, revision.hint, hides, values=values, topic=revision.topic
            )

    def list_assumptions(self) -> Iterator[Assumed]:
        """Yield what is assumed about the revisions of production deliveries."""
        return self._revisions.list_assumptions()

    def list_facts(self) -> Iterator[tuple[str, Delivery]]:
        """Yield a fact for each delivery."""
        for each in self._all:
            source, (rule, word) = each.source, each.decision
            revision = self._unread.get(each.id)
            is_needed = rule.result == "production"
            other = find_other_source(source, self._manifests.objects, self._context) if is_needed else None
            yield (
                each.id,
                replace(
                    describe_delivery(source, rule.result, rule.name),
                    applied_by=[parent.id for parent in self._list_parents(each)],
                    word=word.text,
                    found_in=word.found_in,
                    unread_revision=UNSET if revision is None else replace(revision, content=self._list_content(each)),
                    other_source=other or UNSET,
                    chart=self._context.fact_id(source.folder) if self._is_chart(each) else "",
                ),
            )

    def _ask_for_environment(self, delivery: Decided) -> ManifestGap:
        source, (rule, word), scope = delivery.source, delivery.decision, self._context.scope
        answers = tuple(
            Answer(
                type="declaration",
                text=f"If it belongs to {stage}, add its name to auditor.yaml:",
                example=f"scope: {{{key}: {{environments: {flow_style([*names, source.name])}}}}}",
            )
            for stage, key, names in (
                ("production", "production", scope.production.environments),
                ("another stage", "stage", scope.stage.environments),
            )
        )
        reason = f"it is unknown whether {source.by.kind} `{source.name}` deploys to production: {rule.reason} (`{word.text}`)"
        hint = f"Add `{source.name}` to `scope.production.environments` or to `scope.stage.environments`."
        folder = f"{self._context.uri(source.folder)}/" if has_known_folder(source, self._context) else None
        others = (obj for obj in self._manifests.other_environments if is_policy(obj))
        has_policies = folder is not None and any(obj.document.uri.startswith(folder) for obj in others)
        hides = _HIDDEN_BY_UNDECIDED.union(ADMISSION_KINDS if has_policies else ())
        topic = Topic(id=delivery.id, known=f"{rule.name}\n{word.text}", can_confirm=False, answers=answers)
        return ManifestGap(
            reason,
            source.by.document.source,
            source.by.node.line,
            hint,
            hides,
            code="delivery.unknown-environment",
            spares_rollouts=True,
            topic=topic,
        )

    @cached_property
    def _local(self) -> list[Decided]:
        """The production deliveries of folders in audited repositories."""
        return [each for each in self._production if has_known_folder(each.source, self._context)]

    @cached_property
    def _revisions(self) -> Revisions:
        return Revisions((each.source for each in self._local), self._context)

    @cached_property
    def _unread(self) -> dict[str, UnreadRevision]:
        """ID of a production delivery -> the unread revision that it follows, or that a delivery above it follows."""
        found = ((each.id, self._revisions.find_unread(each.source, self.list_files(each))) for each in self._local)
        own = {name: revision for name, revision in found if revision is not None}
        by_id = {each.id: each for each in self._production}
        inherited = {}
        for name in by_id if own else ():
            if above := own.keys() & find_reachable([name], lambda it: [up.id for up in self._list_parents(by_id[it])]):
                inherited[name] = own[min(above)]
        return inherited | own

    @cached_property
    def _by_content(self) -> dict[str, list[Decided]]:
        """File, or folder with the templates of a chart -> the production deliveries that apply it."""
        found: dict[str, list[Decided]] = {}
        for each in self._production:
            chart = [f"{self._context.uri(each.source.folder)}/templates"] if self._is_chart(each) else []
            for uri in (*self.list_files(each), *chart):
                found.setdefault(uri, []).append(each)
        return found

    def _list_parents(self, delivery: Decided) -> list[Decided]:
        """Return the other production deliveries that apply the object of a delivery."""
        uri = delivery.source.by.document.uri
        templates = f"{uri.partition('/templates/')[0]}/templates"
        parents = (*self._by_content.get(uri, ()), *self._by_content.get(templates, ()))
        return [each for each in parents if each is not delivery]

    def _is_chart(self, delivery: Decided) -> bool:
        return has_known_folder(delivery.source, self._context) and (delivery.source.folder / CHART).exists()

    def list_files(self, delivery: Decided, templates: Iterable[str] = ()) -> set[str]:
        """Return the manifests that a delivery applies to production, and those of the `templates` that are in its chart.
        Subfolders that the table assigns to another environment are left out."""
        source = delivery.source
        is_applied = source.folder in self._manifests.applied.get(source.by.at(), ())
        files = self._manifests.delivered.get(source.folder, set()) if is_applied else set()
        start = f"{self._context.uri(source.folder)}/" if templates and self._is_chart(delivery) else None
        return files if start is None else files | {uri for uri in templates if uri.startswith(start)}

    def _list_values(self, delivery: Decided) -> list[str]:
        """Return the values files of a chart in a known folder."""
        source = delivery.source
        paths = (source.folder / "values.yaml", *(source.repository / name for name in source.values_files))
        return list(map(self._context.uri, paths)) if self._is_chart(delivery) else []

    def _list_content(self, delivery: Decided) -> list[str]:
        chart = [self._context.fact_id(delivery.source.folder)] if self._is_chart(delivery) else []
        return sorted(
            [*(self._source_ids[uri] for uri in self.list_files(delivery) if uri in self._source_ids), *chart]
        )

    @cached_property
    def _source_ids(self) -> dict[str, str]:
        return {source.uri: identity for identity, source in self._context.sources.items()}


def describe_delivery(source: AppliedSource, result: DeliveryResult, rule: str) -> Delivery:
    """Return the fields of a delivery that its object shows, in a file or in a cluster."""
    switch = source.by.node.get("spec", "upgrade", "disableHooks")
    # An address with a placeholder names no repository, but a check must notice when it is new.
    is_repository = source.is_from_git and not is_open(source.url)
    return Delivery(
        at=source.by.at(),
        kind=source.by.kind,
        name=source.name,
        source=remote_name(source.url) if is_repository else remove_credentials(source.url),
        revision=source.revision,
        path=source.path or source.release.chart.rpartition("/")[2],
        values=source.values_files,
        cluster=remove_credentials(source.destination),
        namespace=source.namespace,
        result=result,
        rule=rule,
        has_chart=source.by.kind == "HelmRelease" or bool(source.release.chart and not source.path),
        disabled_hooks=source.by.at(switch) if switch is not None and switch.text.lower() == "true" else UNSET,
        needs_new_version=_needs_new_version(source) or UNSET,
    )


def _identify(obj: Object) -> tuple[At, str, str]:
    return obj.at(), obj.namespace, obj.name


def _needs_new_version(source: AppliedSource) -> bool:
    # upstream: fluxcd/source-controller docs/spec/v1/helmcharts.md, since 1.3
    strategy = source.node.text_at("chart", "spec", "reconcileStrategy")
    return source.by.kind == "HelmRelease" and bool(source.path) and strategy != "Revision"
