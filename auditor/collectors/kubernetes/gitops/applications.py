"""List what each Application of Argo CD, and each Kustomization and HelmRelease of Flux, takes from where."""

import re
from collections.abc import Callable, Iterator
from functools import partial
from pathlib import Path
from typing import Literal

from msgspec import Struct
from msgspec.structs import replace

from auditor.analysis.kubernetes.applied.expansion import list_parameters
from auditor.analysis.kubernetes.applied.flux_sources import read_reference
from auditor.analysis.kubernetes.applied.repositories import find_folder, repository_root
from auditor.analysis.kubernetes.applied.sources import FLUX, list_declared, read_cluster
from auditor.analysis.kubernetes.generators import fill
from auditor.analysis.kubernetes.names import nodes
from auditor.analysis.kubernetes.objects import Manifests, Object
from auditor.analysis.kubernetes.releases import Layer, releases
from auditor.analysis.kubernetes.values import is_open, items
from auditor.analysis.vocabulary.unknown_inputs import explain_input
from auditor.collectors.kubernetes.gitops.deliveries import Decided, Deliveries
from auditor.collectors.kubernetes.gitops.origins import Origin, Origins, unknown
from auditor.readers.git.revisions import ANY_TAG, parse_revision
from auditor.readers.text.yaml import Node

_SIGNER = re.compile(r"\^?https://github\.com/([\w.-]+/[\w.-]+)/\.github/[^@|]+@(refs/(?:heads|tags)/[\w./-]+)\$")
_SOURCE_KEYS = re.compile(r"\b(?:repoURL|targetRevision)\b")
_GENERATORS_WITH_INPUTS = ("git", "pullRequest", "scmProvider", "plugin")


class Chart(Struct, frozen=True):
    """The values of a source that may be a chart, and its folder if it is in a known repository."""

    layers: list[Layer]
    folder: Path | None


class Application(Struct, kw_only=True, eq=False):
    """An object that deploys something, or one of the Applications that an ApplicationSet generates."""

    by: Object
    tool: Literal["Argo CD", "Flux"]
    namespace: str
    name: str
    deliveries: list[Decided]
    """Its records, one for each source with a folder or a chart."""
    cluster: str = ""
    """Name or address of its cluster, or the Secret with the kubeconfig, as written."""
    identity: str = ""
    """Its AppProject or service account, which limits what it can deploy."""
    labels: dict[str, str] | None = None
    """The labels of an Application, None if they are unknown."""
    automatic: bool = True
    sources: list[Origin] = []
    others: list[Origin] = []
    """Inputs that are not deployed themselves, such as those of a generator."""
    definitions: list[Object] = []
    """Other objects that determine its sources."""
    folders: list[Path] = []
    """Deployed folders in known repositories."""
    charts: list[Chart] = []
    images: list[tuple[str, Node]] = []
    """Images that it sets in a folder that is not known."""


class Applications:
    """Reads the objects of Argo CD and Flux in the manifests of a cluster."""

    def __init__(self, manifests: Manifests, origins: Origins, deliveries: Deliveries) -> None:
        self._manifests, self._origins, self._context = manifests, origins, origins.context
        self._deliveries = deliveries

    def read(self, obj: Object) -> Iterator[Application]:
        """Yield the applications of an object."""
        if obj.is_a("argoproj.io", "Application", "ApplicationSet"):
            yield from self._read_argo(obj)
        elif obj.is_a(FLUX, "Kustomization") or obj.is_a("helm.toolkit.fluxcd.io", "HelmRelease"):
            yield self._read_flux(obj)

    def _read_argo(self, obj: Object) -> Iterator[Application]:
        generators = obj.node.get("spec", "generators")
        parts = list(nodes(generators)) if generators is not None else []
        home = self._context.place_of(self._context.root / obj.document.uri).root.absolute()
        parts = [part for part in parts if any(part.get(key) is not None for key in _GENERATORS_WITH_INPUTS)]
        for parameters in list_parameters(obj, home):
            filled = partial(fill, parameters=parameters)
            if (found := self._read_application(obj, filled, parts)) is not None:
                found.others += self._list_generators(obj, parts, filled)
                yield found

    def _read_application(self, obj: Object, filled: Callable[[str], str], parts: list[Node]) -> Application | None:
        template = obj.node.get("spec", "template") if obj.kind == "ApplicationSet" else obj.node
        spec = template.get("spec") if template is not None else None
        if template is None or spec is None:
            return None
        automated = spec.get("syncPolicy", "automated")
        name, namespace = filled(template.text_at("metadata", "name")), filled(spec.text_at("destination", "namespace"))
        found = Application(
            by=obj,
            tool="Argo CD",
            namespace=namespace,
            name=name,
            deliveries=self._deliveries.find_generated(obj, name, namespace),
            cluster=filled(spec.text_at("destination", "server") or spec.text_at("destination", "name")),
            identity=filled(spec.text_at("project")),
            labels=_read_labels(obj, template, filled),
            automatic=automated is not None
            and automated.entries is not None
            and automated.text_at("enabled") != "false",
        )
        for _, source, release in list_declared(obj):
            layers = [(how, replace(node, text=filled(node.text))) for how, node in release.layers]
            self._add_source(found, source, layers, filled)
        if (dry := spec.get("sourceHydrator", "drySource")) is not None:
            branch = filled(spec.text_at("sourceHydrator", "syncSource", "targetBranch"))
            found.sources.append(self._origins.git(filled(dry.text_at("repoURL")), f"branch {branch}", obj.at(dry)))
        if any(part.get("pullRequest") is not None for part in parts):  # the generator is the input
            found.sources = [origin for origin in found.sources if origin.input.origin != "unknown"]
        return found

    def _add_source(self, found: Application, source: Node, layers: list[Layer], filled: Callable[[str], str]) -> None:
        obj = found.by
        url, revision, chart, path = (
            filled(source.text_at(key)) for key in ("repoURL", "targetRevision", "chart", "path")
        )
        at, folder = obj.at(source.get("targetRevision") or source), None
        if chart or url.startswith("oci://"):
            found.sources.append(self._origins.artifact(f"{url.rstrip('/')}/{chart}".rstrip("/"), revision, at))
        else:
            found.sources.append(self._origins.git(url, "" if is_open(revision) else parse_revision(revision), at))
            if is_open(url + revision) and found.namespace and not is_open(found.namespace):
                found.sources.append(unknown(f"{url}@{revision}", explain_input("generated"), at))
            folder = find_folder(path, repository_root(url, obj, self._context)) if path else None
            found.folders += [folder] if folder else self._manifests.applied.get(obj.at(), []) if "{{" in path else []
        found.charts.append(Chart(layers, folder))
        found.others += [
            self._origins.remote(node.text, obj.at(node))
            for node in (*source.children("kustomize", "components"), *(n for how, n in layers if how == "inside"))
            if "://" in node.text and not node.text.startswith("secrets")
        ]
        images = source.children("kustomize", "images") if folder is None else ()
        found.images += [(filled(image.text).rpartition("=")[2], image) for image in images]

    # upstream: argoproj/argo-cd applicationset/generators, since 2.3
    def _list_generators(self, obj: Object, parts: list[Node], filled: Callable[[str], str]) -> Iterator[Origin]:
        """Yield what determines the Applications of an ApplicationSet."""
        for part in parts:
            if (git := part.get("git")) is not None and (url := filled(git.text_at("repoURL"))):
                revision = filled(git.text_at("revision"))
                yield self._origins.git(url, "" if is_open(revision) else parse_revision(revision), obj.at(git))
            if (requests := part.get("pullRequest")) is not None:
                name = "/".join(filled(requests.text_at("github", key)) for key in ("owner", "repo"))
                if is_open(name) or name == "/":
                    yield unknown("pullRequest", explain_input("pull-request-generator"), obj.at(requests))
                else:
                    yield self._origins.git(f"https://github.com/{name}", "*", obj.at(requests))
            for key in ("scmProvider", "plugin"):
                if (generator := part.get(key)) is not None and generator.entries is not None:
                    yield unknown(key, explain_input("unread-generator"), obj.at(generator))
        if (patch := obj.node.get("spec", "templatePatch")) is not None and _SOURCE_KEYS.search(patch.text):
            yield unknown("templatePatch", explain_input("template-patch"), obj.at(patch))

    def _read_flux(self, obj: Object) -> Application:
        is_release, spec = obj.kind == "HelmRelease", obj.node.get("spec") or obj.node
        namespace = spec.text_at("targetNamespace") or (obj.namespace if is_release else "")
        found = Application(
            by=obj,
            tool="Flux",
            namespace=namespace,
            name=obj.name,
            deliveries=self._deliveries.find(obj),
            cluster=read_cluster(obj.node),
            identity=spec.text_at("serviceAccountName"),
        )
        user = spec.get("chart", "spec") or spec
        self._add_flux_source(found, obj, user, user.get("chartRef") or user.get("sourceRef"))
        if is_release:
            urls = [other.node.text_at("spec", "url") for other in found.definitions if other.kind == "GitRepository"]
            layers = next(releases(obj, [])).layers
            root = repository_root(urls[0], obj, self._context) if urls else None  # `valuesFiles` start there
            layers = [
                (h, replace(n, text=str(root.absolute() / n.text)) if root and h == "inside" else n) for h, n in layers
            ]
            found.charts.append(Chart(layers, find_folder(user.text_at("chart"), root)))
        else:
            found.folders += self._manifests.applied.get(obj.at(), [])
            for image in items(spec, "images") if not found.folders else ():
                name, digest = image.text_at("newName") or image.text_at("name"), image.text_at("digest")
                found.images.append((f"{name}@{digest}" if digest else f"{name}:{image.text_at('newTag')}", image))
        return found

    def _add_flux_source(self, found: Application, user: Object, spec: Node, reference: Node | None) -> None:
        """Add the source that an object refers to. `spec` contains the name and version of a chart."""
        sources = self._deliveries.flux.find("GitRepository", reference, user)
        if reference is not None and not sources:
            name, kind, at = reference.text_at("name"), reference.text_at("kind"), user.at(reference)
            missing = unknown(name, explain_input("missing-object", kind), at)
            missing = replace(missing, is_own=kind != "HelmRepository", is_exact=True)
            found.sources.append(self._origins.git("", "", at) if kind in {"", "GitRepository"} else missing)
        for source in (source for source in sources if source not in found.definitions):
            found.definitions.append(source)
            own = source.node.get("spec") or source.node
            url, at = own.text_at("url"), source.at(own.get("ref") or own.get("url"))
            if source.kind == "GitRepository":
                ref = _flux_ref(source)
                is_known = not is_open(ref or "")
                found.sources.append(self._origins.git(url, ref if is_known else "", at))
                found.others += [] if is_known else [unknown(source.name, explain_input("variable-ref"), at)]
                for included in items(own, "include"):
                    self._add_flux_source(found, source, included, included.get("repository"))
            elif source.kind == "HelmChart":
                self._add_flux_source(found, source, own, own.get("sourceRef"))
            elif source.kind == "HelmRepository":
                address, at = f"{url.rstrip('/')}/{spec.text_at('chart')}", user.at(spec.get("version") or spec)
                found.sources.append(
                    self._with_signer(self._origins.artifact(address, spec.text_at("version"), at), spec)
                )
            elif source.kind == "OCIRepository":
                version = next(filter(None, (own.text_at("ref", key) for key in ("digest", "semver", "tag"))), "latest")
                found.sources.append(self._with_signer(self._origins.artifact(url, version, at), own))
            else:
                found.sources.append(unknown(source.name, explain_input("unread-writers", source.kind), at))

    def _with_signer(self, origin: Origin, spec: Node) -> Origin:
        """Return an artifact with the ref whose workflow must have signed it, if Flux verifies this."""
        if spec.get("verify") is None or origin.input.origin == "pinned" or not origin.is_own:
            return origin
        subjects = [item.text_at("subject").replace("\\", "") for item in items(spec, "verify", "matchOIDCIdentity")]
        signer = _SIGNER.fullmatch(subjects[0]) if len(subjects) == 1 else None
        if signer is None:
            return unknown(origin.input.name, explain_input("signer"), origin.input.at)
        signed = replace(origin.input, origin="ref", source="", repository=signer[1], ref=parse_revision(signer[2]))
        return replace(origin, input=signed)


def _flux_ref(source: Object) -> str | None:
    """Return the ref of a GitRepository, None for a commit."""
    field, value = read_reference(source)
    if field in {"commit", "name"}:
        return None if field == "commit" else parse_revision(value)
    if field == "semver":
        return ref if (ref := parse_revision(value) or "").startswith("tag ") else ANY_TAG
    return f"{field} {value}"


def _read_labels(obj: Object, template: Node, filled: Callable[[str], str]) -> dict[str, str] | None:
    """Return the labels of an Application, None if a patch or the template of a generator can change them."""
    generators = obj.node.get("spec", "generators")
    has_other_template = generators is not None and any(part.get("template") for part in nodes(generators))
    if obj.altered or has_other_template or obj.node.get("spec", "templatePatch") is not None:
        return None
    return {filled(key): filled(value.text) for key, value in template.pairs("metadata", "labels")}
