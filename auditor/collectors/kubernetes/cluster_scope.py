"""Determines whether manifests configure a whole cluster or a single application.

Only in the first case does a missing policy mean that the cluster has none.
"""

import re
from collections import Counter
from collections.abc import Iterable
from pathlib import PurePosixPath

from msgspec.structs import replace

from auditor.analysis.kubernetes import releases
from auditor.analysis.kubernetes.installation import CHARTS, controller_of_chart
from auditor.analysis.kubernetes.objects import VALUES, Manifests, Object
from auditor.analysis.kubernetes.releases import deployed_sources
from auditor.analysis.vocabulary.stages import is_platform_namespace
from auditor.collectors.kubernetes.engines import configures_controller, is_any_controller
from auditor.collectors.kubernetes.policy_kinds import CONTROLLER_GROUPS, find_kind
from auditor.evidence.context import CollectContext
from auditor.readers.git.remotes import remote_name
from auditor.readers.text.yaml import Node

_OTHER_POLICY_GROUPS = re.compile(r"\.gatekeeper\.sh$|^policies\.kubewarden\.io$")
"""API groups of admission controllers whose policies are not evaluated."""
_TELLING = re.compile(r"(?i)polic|sigstore|cosign|connaisseur|admission|gatekeeper|security|ratify|kubewarden")
"""Matches names and addresses of remote sources that may contain policies for images."""
_GITOPS_CHART = re.compile(r"(?:^|/)(?:argo-cd|flux2|flux-instance)$")
"""Matches the charts that install Argo CD or Flux."""
_WITHOUT_POLICIES = re.compile(r"(?:^|/)gatekeeper$")
"""Matches the charts that install only a controller. Its policies are separate objects."""
_SHARED_CONTENT = re.compile(
    r"(?i)infra|platform|cluster|gitops|fleet|config|addon|system|base|core|common|shared|bootstrap|kube|k8s|kyverno"
    r"|argo|flux|ops\b|chart|helm|deploy|manifest|tenant"
)
"""Matches names of repositories and Applications that may configure a cluster instead of one application."""
_MIN_PLATFORM_NAMESPACES = 3
"""Manifests that install charts in this many namespaces of cluster components configure the cluster."""
_FLUX, _ARGO = "kustomize.toolkit.fluxcd.io", "argoproj.io"
_SOURCES = frozenset({"GitRepository", "OCIRepository", "Bucket"})


def in_repository_of(manifests: Manifests, context: CollectContext) -> CollectContext:
    """Return the context in which the audited folder has the name and remote of the repository with most manifests, if
    the folder is only the parent of checkouts."""
    own = context.place_of(context.root)
    if own.remote or own in context.places:
        return context
    files = Counter(obj.document.uri for obj in manifests.objects)
    places = [place for uri in files if (place := context.place_of(context.root / uri)).remote]
    if not places:
        return context
    counts = Counter(place.name for place in places)
    most = max(places, key=lambda place: counts[place.name])
    return replace(context, own=replace(own, name=most.name, remote=most.remote, nameless=most.nameless))


def configures_cluster(manifests: Manifests) -> bool:
    """Return whether the manifests contain a policy, an admission controller, or the object from which Flux or Argo CD
    fills the cluster."""
    return manages_cluster(manifests) or any(
        obj.group in CONTROLLER_GROUPS
        or find_kind(obj.group, obj.kind) is not None
        or _OTHER_POLICY_GROUPS.search(obj.group) is not None
        for obj in manifests.objects
    )


def manages_cluster(manifests: Manifests) -> bool:
    """Return whether the manifests contain an admission controller, several other components of a cluster, Flux or
    Argo CD, or the object from which these fill the cluster.

    A Namespace or a single Application is not enough, because it can belong to one application.
    """
    applications = [obj for obj in manifests.objects if obj.is_a(_ARGO, "Application", "ApplicationSet")]
    installed = [release for obj in manifests.objects for release in _list_releases(obj, manifests)]
    return (
        sum(map(is_platform_namespace, {release.namespace for release in installed})) >= _MIN_PLATFORM_NAMESPACES
        or any(_GITOPS_CHART.search(release.chart) for release in installed)
        or any(_belongs_to_controller(obj) or obj.is_a(_ARGO, "AppProject") for obj in manifests.objects)
        or any(obj.is_a(_FLUX, "Kustomization") and obj.namespace == "flux-system" for obj in manifests.objects)
        or _deploys_other(applications)
    )


def _belongs_to_controller(obj: Object) -> bool:
    """Return whether an object is an admission controller, or installs or configures one."""
    return (
        bool(obj.generated or obj.installs_controller)
        or obj.kind == VALUES
        or (obj.is_a("", "ConfigMap") and configures_controller(obj.name))
        or is_any_controller(obj)
    )


def covers_whole_cluster(manifests: Manifests, context: CollectContext) -> bool:
    """Return whether the manifests contain everything that the cluster gets."""
    complete = manifests.complete and not manifests.unlisted
    if manifests.live is not None:
        return complete
    return complete and configures_cluster(manifests) and not unread_deployment(manifests, context)


def _deploys_other(applications: list[Object]) -> bool:
    """Return whether an Application deploys the folder that contains another one."""
    counts = Counter(str(folder) for obj in applications for folder in PurePosixPath(obj.document.uri).parents[:-1])
    return any(
        counts[path] > obj.document.uri.startswith(f"{path}/")
        for obj in applications
        for path in (release.path.strip("/") for release in releases.releases(obj, []))
    )


def unread_deployment(manifests: Manifests, context: CollectContext) -> str:
    """Return a clause about an object that deploys from a source which is not read and may contain policies, "" if
    there is none."""
    own_address = context.place_of(context.root).remote.lower()
    owner = own_address.rpartition("/")[0]
    audited = {own_address, *(() if context.pages else (place.remote.lower() for place in context.places))} - {""}
    has_controller = any(obj.group in CONTROLLER_GROUPS or _belongs_to_controller(obj) for obj in manifests.objects)
    for obj in manifests.objects:
        addresses = []
        if obj.is_a("source.toolkit.fluxcd.io", *_SOURCES):
            addresses = [obj.node.text_at("spec", "url") or obj.name]
        elif obj.is_a(_ARGO, "Application", "ApplicationSet"):
            sources = (source for _, _, source in deployed_sources(obj))
            addresses = [source.text_at("repoURL") for source in sources if _deploys_folder(source)]
        charts = [release.chart for release in _list_releases(obj, manifests) if not release.path]
        charts = [chart for chart in charts if not (controller_of_chart(chart) or _WITHOUT_POLICIES.search(chart))]
        for address in (address_of(address) for address in addresses):
            is_related = address.startswith(f"{owner}/") and (has_controller or not _is_one_application(obj, address))
            if address not in audited and (not own_address or is_related or _TELLING.search(address)):
                return (
                    f"{obj.kind} `{obj.name}` deploys from a repository that is not read here and may contain policies."
                )
        if any(_TELLING.search(chart) for chart in charts):
            return f"{obj.kind} `{obj.name}` installs a chart that is not read here and may contain policies."
    return ""


def _is_one_application(obj: Object, address: str) -> bool:
    """Return whether an Application deploys the repository of one application, which installs no admission controller."""
    namespace = obj.node.text_at("spec", "destination", "namespace")
    names = f"{obj.name} {namespace} {address.rpartition('/')[2]}"
    paths = " ".join(release.path for release in releases.releases(obj, []))
    return (
        obj.is_a(_ARGO, "Application")
        and namespace != ""
        and not is_platform_namespace(namespace)
        and not _SHARED_CONTENT.search(names)
        and not _TELLING.search(f"{names} {paths}")
        and "kyverno" not in paths
    )


def _deploys_folder(source: Node) -> bool:
    """Return whether a source of an Application is neither a chart nor only a reference for values files."""
    return source.get("chart") is None and (source.get("ref") is None or source.get("path") is not None)


def policies_elsewhere(manifests: Manifests, context: CollectContext) -> str:
    """Return why the cluster may have policies that its manifests do not contain, "" if it cannot."""
    if manifests.live is not None:
        return ""
    if not configures_cluster(manifests):
        return "The manifests belong to one application. The policies of its cluster may be in another repository."
    return unread_deployment(manifests, context)


def address_of(url: str) -> str:
    """Return a repository address as HOST/OWNER/NAME in lower case."""
    return (remote_name(url) or url).lower()


def _list_releases(obj: Object, manifests: Manifests) -> Iterable[releases.Release]:
    return releases.releases(obj, manifests.objects) if obj.kind in CHARTS else ()
