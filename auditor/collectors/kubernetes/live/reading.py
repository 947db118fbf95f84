"""Reads the objects of a running cluster in the same form as those in manifests."""

from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from functools import partial
from typing import Any

from msgspec.structs import replace

from auditor.analysis.kubernetes.objects import ManifestGap, Manifests, Object, objects
from auditor.analysis.kubernetes.values import items
from auditor.analysis.questions.identities import build_role_id
from auditor.analysis.rollouts import is_rollout
from auditor.analysis.rollouts.past_runs import PastRuns
from auditor.collectors.kubernetes.engines import is_any_controller
from auditor.collectors.kubernetes.live import analysis_runs, pods, roles
from auditor.collectors.kubernetes.live.api import ROLE, Api
from auditor.collectors.kubernetes.live.delivery_fields import COMPARED
from auditor.collectors.kubernetes.read_objects import read_objects
from auditor.collectors.kubernetes.resources import SETTINGS, Resource
from auditor.model.place import At
from auditor.model.question import Answer, Topic
from auditor.readers.http.errors import RequestError
from auditor.readers.text.document import Document
from auditor.readers.text.json_locations import ResponseDocument
from auditor.readers.text.yaml import text_of
from auditor.words import inflect, join_quoted, plural

_HOOKS = "validatingwebhookconfigurations"
_NOTHING_READ = (
    f"{ROLE} If the account is limited to some namespaces, set the namespace of its context, or list them in "
    "`scope.production.namespaces`."
)
Refused = Mapping[Resource, Sequence[str]]
"""Resource that the account cannot list in the whole cluster -> the namespaces in which it was read instead."""


class AlreadyRead(Exception):
    """Raised if the cluster was already read. `known`: its name in the configuration."""

    def __init__(self, known: str) -> None:
        super().__init__(known)
        self.known = known


def read_cluster(api: Api) -> Manifests:
    """Return all relevant objects. Raises RequestError if nothing can be read, and AlreadyRead if the cluster was already
    read."""
    manifests = Manifests(kube_context=api.kube_context)
    webhooks_at: At | None = None
    settings: tuple[Resource, str] | None = None
    made: dict[str, dict[str, Any]] = {}
    running: list[ResponseDocument] = []
    refused: dict[Resource, list[str]] = {}
    for resource, path in api.lists():
        if isinstance(path, RequestError):
            if resource.kind == analysis_runs.KIND:
                manifests.past = _unread_analyses(path)
            else:
                manifests.unread.append(_build_gap(resource, path))
        elif resource.names == SETTINGS:
            settings = resource, path
        elif resource.kind == analysis_runs.KIND:
            manifests.past = _past_analyses(api, resource, path, refused)
        else:
            names = resource.names or ("",)
            pages = [page for name in names for page in _read_list(api, resource, path, manifests, refused, name)]
            webhooks_at = At(source=pages[0].source) if pages and resource.plural == _HOOKS else webhooks_at
            for page in pages:
                check_not_read_before(api, page.value["cluster"])
                made |= page.value["made"]
                running += [page] if page.value["running"] else []
    if roles.depends_on_release(manifests.rights):
        manifests.kubernetes_release = api.release()
    pods.assign_pods(api.name, running, made, manifests)
    if settings is not None:  # the controllers can use other names
        for name in sorted({*SETTINGS, *_settings_names(manifests.objects)}):
            list(_read_list(api, *settings, manifests, refused, name))
    if not manifests.objects and manifests.unread:
        first = manifests.unread[0]
        is_refused = any((each.group, each.kind) == first.unlisted_resource for each in refused)
        raise RequestError(first.reason, _NOTHING_READ if is_refused else first.hint, source=first.source)
    _explain_refusals(api.name, refused, manifests)
    manifests.live = webhooks_at or At(source=next(iter(api.given)))  # without the webhooks, the list of API groups
    manifests.response_times = api.given
    return manifests


def check_not_read_before(api: Api, identity: str) -> None:
    """Raise AlreadyRead if the cluster was already read with another name."""
    known_name = api.context.ledger.clusters.setdefault(identity, api.name) if identity else api.name
    if known_name != api.name:
        raise AlreadyRead(known_name)


def _past_analyses(api: Api, resource: Resource, path: str, refused: dict[Resource, list[str]]) -> PastRuns:
    """Return the results of earlier analyses that the cluster still contains."""
    try:
        return analysis_runs.past_analyses(list(api.read_pages(path)))
    except RequestError as error:
        if error.permission:
            refused[resource] = []
        return _unread_analyses(error)


def _unread_analyses(error: RequestError) -> PastRuns:
    return PastRuns(unread=f"cannot read past AnalysisRuns: {error.reason}", hint=error.hint)


def _read_list(
    api: Api, resource: Resource, path: str, manifests: Manifests, refused: dict[Resource, list[str]], name: str = ""
) -> Iterator[ResponseDocument]:
    """Read a list completely. If this fails, none of its objects are added, except those of the namespaces to which
    the account is limited. `refused` receives these namespaces."""
    try:
        pages = list(api.read_pages(path, name))
    except RequestError as error:
        manifests.unread.append(_build_gap(resource, error, name))
        if not error.permission:
            return
        by_namespace = _read_namespaces(api, path) if resource.is_read_by_namespace else {}
        refused[resource] = list(by_namespace)
        pages = [page for each in by_namespace.values() for page in each]
    if resource.kind in roles.LISTS:
        manifests.rights += pages
    document = partial(Document, uri=f"kubernetes://{api.name}", data=b"")
    if (resource.group, resource.kind) in COMPARED:
        manifests.deliveries += (obj for page in pages for obj in objects(page.tree(), document(page.source)))
    elif resource.kind not in roles.LISTS:
        for page in pages:
            manifests.objects += read_objects(page.tree(), document(page.source))
            yield page


def _read_namespaces(api: Api, path: str) -> dict[str, list[ResponseDocument]]:
    """Return the pages of a list for each named namespace in which it can be read."""
    start, _, plural = path.rpartition("/")
    pages: dict[str, list[ResponseDocument]] = {}
    for namespace in api.named_namespaces:
        with suppress(RequestError):  # the gap for the whole cluster includes this namespace
            pages[namespace] = list(api.read_pages(f"{start}/namespaces/{namespace}/{plural}"))
    return pages


def _build_gap(resource: Resource, error: RequestError, name: str = "") -> ManifestGap:
    resource_name = f"{resource.qualified_name} {name}".rstrip()
    return ManifestGap(
        f"cannot list {resource_name}: {error.reason}",
        error.source,
        code="request.failed",
        values=(resource_name, *error.values),
        hint=error.hint,
        hides=resource.hides,
        unlisted_resource=(resource.group, resource.kind),
    )


def _settings_names(found: list[Object]) -> Iterator[str]:
    """Return the names of the ConfigMaps that admission controllers use."""
    for obj in found:
        if not is_any_controller(obj):
            continue
        spec = obj.node.get("spec", "template", "spec")
        names = [volume.get("configMap", "name") for volume in items(spec, "volumes")]
        for container in items(spec, "containers"):
            names += [source.get("configMapRef", "name") for source in items(container, "envFrom")]
            names += [
                variable.get("value")
                for variable in items(container, "env")
                if variable.text_at("name") == "INIT_CONFIG"
            ]
        yield from filter(None, map(text_of, names))


def _explain_refusals(cluster: str, refused: Refused, manifests: Manifests) -> None:
    """Assign the refused lists in `manifests` to the question about the account's role."""
    topic = _build_topic(cluster, refused)
    resources = {(resource.group, resource.kind): resource for resource in refused}
    is_limited = any(refused.values())
    released = (obj for obj in manifests.objects if obj.kind == "Deployment" or is_rollout(obj.group, obj.kind))
    namespaces = frozenset(obj.namespace for obj in released)

    def explain(manifest_gap: ManifestGap) -> ManifestGap:
        resource = resources.get(manifest_gap.unlisted_resource)
        if resource is None or not is_limited:
            return replace(manifest_gap, topic=topic) if resource else manifest_gap
        # The objects of other namespaces neither control nor scale a workload that was read.
        listed_in = frozenset(refused[resource])
        unread = namespaces - listed_in if resource.is_read_by_namespace else frozenset()
        controlled = unread if is_rollout(resource.group, resource.kind) else frozenset()
        return replace(
            manifest_gap, topic=topic, listed_in=listed_in, controlled_namespaces=controlled, spares_rollouts=not unread
        )

    manifests.unread = list(map(explain, manifests.unread))
    if any(resource.kind == analysis_runs.KIND for resource in refused):
        manifests.past = replace(manifests.past, topic=topic)


def _build_topic(cluster: str, refused: Refused) -> Topic:
    """Return a topic without an ID, so that each list keeps the ID that its confirmations name."""
    names = sorted(resource.qualified_name for resource in refused)
    namespaces = sorted({name for read in refused.values() for name in read})
    count = plural(len(names), "resource type")
    text = f"The account lacks the permission to list {count} in cluster `{cluster}`: {join_quoted(names)}."
    if namespaces:
        place = f"{inflect(len(namespaces), 'namespace')} {join_quoted(namespaces)}"
        text = f"Workloads were read only in the {place}. {text}"
    return Topic(id="", text=text, answers=(Answer(type="permission", text=ROLE),), part_of=build_role_id(cluster))
