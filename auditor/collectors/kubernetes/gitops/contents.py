"""Find the inputs that the files of an application add: remote bases, charts and their dependencies, and images."""

from collections.abc import Iterator
from functools import partial
from pathlib import Path, PurePosixPath

from msgspec.structs import replace

from auditor.analysis.addresses import remove_fragment
from auditor.analysis.kubernetes.applied.repositories import repository_root
from auditor.analysis.kubernetes.installation import CHART
from auditor.analysis.kubernetes.names import nodes
from auditor.analysis.kubernetes.objects import Manifests, Object
from auditor.analysis.kubernetes.releases import deployed_sources, releases
from auditor.analysis.kubernetes.values import is_open, items
from auditor.analysis.scope.declared import matches_any
from auditor.collectors.kubernetes.gitops.applications import Application, Chart
from auditor.collectors.kubernetes.gitops.images import Images
from auditor.collectors.kubernetes.gitops.origins import Origin, Origins
from auditor.collectors.kubernetes.manifests.chart_marks import chart_texts
from auditor.collectors.kubernetes.manifests.chart_values import Layers
from auditor.collectors.kubernetes.manifests.kustomize.generated_objects import INFLATED
from auditor.model.facts.kubernetes import DeployedInput
from auditor.readers.text import files
from auditor.readers.text.document import Document
from auditor.readers.text.files import Unreadable
from auditor.readers.text.images import split
from auditor.readers.text.node_builder import build_node, merge_values
from auditor.readers.text.yaml import Node, TextError

_LISTS = ("resources", "bases", "components", "transformers", "generators", "patchesStrategicMerge")


class Contents:
    """The inputs of the applications of a cluster."""

    def __init__(self, manifests: Manifests, origins: Origins, images: Images) -> None:
        self._manifests, self._origins, self._images = manifests, origins, images
        self._context, self._layers = origins.context, Layers(manifests, origins.context)
        self._kustomizations = {document.uri: (document, node) for document, node in manifests.kustomizations}
        self._repositories = {name.rpartition("/")[2].lower(): name for name in self._context.by_name}
        self.in_unread_charts: dict[Application, set[str]] = {}
        """The first-party images in the values of charts without a known folder. `list_inputs` records them."""
        self._by_folder: dict[PurePosixPath, set[str]] = {}
        for uri, found in images.by_file.items():
            for folder in PurePosixPath(uri).parents if found else ():
                self._by_folder.setdefault(folder, set()).update(name for item in found for name in item.affects)

    def list_files(self, application: Application) -> list[str]:
        """Return the files that an application deploys to production."""
        return sorted({uri for folder in application.folders for uri in self._manifests.delivered.get(folder, ())})

    def list_inputs(self, application: Application) -> tuple[list[DeployedInput], list[str]]:
        """Return the inputs of an application, and what the application affects."""
        uris, obj, namespace = self.list_files(application), application.by, application.namespace
        images = [item for uri in uris for item in self._images.by_file.get(uri, ())]
        images += self._images.select([(image, obj.at(node)) for image, node in application.images])
        origins, in_values = [*application.sources, *application.others], list[DeployedInput]()
        for chart in application.charts:
            metadata = self._read(chart.folder / CHART) if chart.folder is not None else None
            found = self._read_images(application, chart, metadata)
            in_values += found
            if chart.folder is None:
                self.in_unread_charts.setdefault(application, set()).update(split(item.name)[0] for item in found)
            origins += self._list_dependencies(application, chart.folder, metadata) if chart.folder else ()
        if images and not in_values and not application.images:  # its charts are dependencies of its workloads
            origins = [origin for origin in origins if not _is_dependency(origin)]
        remote = {
            uri: list(self._list_remote(*self._kustomizations[uri])) for uri in uris if uri in self._kustomizations
        }
        for uri in remote:
            for origin, found in self._list_charts(*self._kustomizations[uri]):
                remote[uri] += [origin] if origin is not None and (found or not _is_dependency(origin)) else []
                images += found
        images += in_values
        is_whole = not any(remote.values()) and all(item.origin != "unknown" for item in images)
        may_run = partial(self._may_run, application) if is_whole else lambda _: True
        images += self._images.updates.list_for_application(application, images, may_run)
        affects = {name for item in images for name in item.affects}
        affects.update(filter(None, [self._repositories.get(application.name.lower())]))
        inputs = [*images, *self._select(origins, namespace, affects)]
        for uri, used in remote.items():
            own = self._kustomizations[uri][1].text_at("namespace")
            near = self._by_folder.get(PurePosixPath(uri).parent) or (affects if namespace else set())
            inputs += self._select(used, own if application.tool == "Argo CD" and own else namespace or own, near)
        return inputs, sorted(affects)

    def _may_run(self, application: Application, image: str) -> bool:
        """Return False only if all content of an application was read, and nothing in it names an image."""
        sources = [each.source for each in application.deliveries]
        is_local = len(application.folders) == len(application.sources) and not application.others
        if (
            not is_local
            or any(each.plugin for each in sources)
            or any(each.workloads for each in self._manifests.unread)
        ):
            return True
        try:
            texts = [
                files.read(self._context.root / uri, root=self._context.root) for uri in self.list_files(application)
            ]
        except Unreadable:
            return True
        if any(name.encode() in text for text in texts for name in ("/".join(image.split("/")[-2:]), "helmCharts")):
            return True
        charts = [chart for chart in application.charts if chart.folder is None or (chart.folder / CHART).exists()]
        return not (texts or charts) or any(self._may_render(application, chart, image) for chart in charts)

    def _may_render(self, application: Application, chart: Chart, image: str) -> bool:
        """Return whether a chart may run an image. Its templates can join the parts of the name."""
        metadata = self._read(chart.folder / CHART) if chart.folder else None
        values, is_whole = self._merge_values(application, chart, metadata)
        if (
            not (chart.folder and metadata and is_whole)
            or any(items(metadata, "dependencies"))
            or (chart.folder / "charts").exists()
        ):
            return True
        name, names = image.rpartition("/")[2], (each.source.release_name for each in application.deliveries)
        words = (*names, *(node.text for node in nodes(values)))
        return any(name in word for word in words) or any(name.encode() in text for text in chart_texts(chart.folder))

    def _select(self, origins: list[Origin], namespace: str, affects: set[str]) -> Iterator[DeployedInput]:
        """Yield the inputs that can change production. Software of a third party at an exact version is a dependency,
        like its images, unless it runs first-party images."""
        production = self._context.scope.production.namespaces
        may_be_production = not namespace or is_open(namespace) or matches_any(production, namespace)
        names = sorted(affects) if origins else []
        for origin in origins:
            if affects or origin.is_own or (may_be_production and not origin.is_exact):
                yield replace(origin.input, affects=names)

    def _list_remote(self, document: Document, node: Node) -> Iterator[Origin]:
        patches = filter(None, (patch.get("path") for patch in items(node, "patches")))
        for entry in (*(entry for key in _LISTS for entry in node.children(key)), *patches):
            if "\n" not in entry.text and ("://" in entry.text or entry.text.startswith(("git@", "github.com/"))):
                yield self._origins.remote(remove_fragment(entry.text), document.at(entry))

    def _list_charts(self, document: Document, node: Node) -> Iterator[tuple[Origin | None, list[DeployedInput]]]:
        """Yield each chart of a kustomization, None if it is local, with the images in its values."""
        for chart in items(node, "helmCharts"):
            obj = Object("", "", INFLATED, "", chart.text_at("name"), chart, document)
            values = self._layers.merge_values(next(releases(obj, [])).layers, obj)
            address = f"{chart.text_at('repo').rstrip('/')}/{obj.name}"
            origin = self._origins.artifact(address, chart.text_at("version"), obj.at()) if "://" in address else None
            found = self._images.in_values(values.node, obj, "", is_whole=values.whole)
            replaced = {split(item.name)[0]: item for item in self._images.by_file.get(document.uri, ())}
            yield origin, [replaced.get(split(item.name)[0], item) for item in found]

    def _read_images(self, application: Application, chart: Chart, metadata: Node | None) -> list[DeployedInput]:
        """Return the images in the values of a chart, as far as they can be read."""
        values, is_whole = self._merge_values(application, chart, metadata)
        version = metadata.text_at("appVersion") if metadata is not None else ""
        folder = chart.folder if metadata else None
        return self._images.in_values(values, application.by, version, is_whole=is_whole, folder=folder)

    def _merge_values(self, application: Application, chart: Chart, metadata: Node | None) -> tuple[Node, bool]:
        """Return the values of a chart, and whether all of them were read."""
        obj, is_whole = application.by, True
        values = self._read(chart.folder / "values.yaml") if chart.folder and metadata else None
        for how, node in chart.layers:
            if how == "inside" and node.text.startswith("$"):
                layer = self._read_referenced(application, node.text)
            else:
                merged = self._layers.merge_values([(how, node)], obj, chart.folder)
                layer = merged.node if merged.whole else None
            values, is_whole = merge_values(values, layer), is_whole and layer is not None
        return values or build_node({}, obj.node), is_whole

    def _read_referenced(self, application: Application, file: str) -> Node | None:
        """Return the content of `$NAME/PATH`, a file in another source of an Application."""
        name, _, path = file[1:].partition("/")
        urls = (
            item.text_at("repoURL") for _, _, item in deployed_sources(application.by) if item.text_at("ref") == name
        )
        root = repository_root(next(urls, ""), application.by, self._context)
        return self._read(root / path) if root is not None else None

    def _list_dependencies(self, application: Application, folder: Path, metadata: Node | None) -> Iterator[Origin]:
        """Yield the charts that a chart downloads. Its lock file fixes their versions, but not their content."""
        for item in items(metadata, "dependencies"):
            name, address, version = (item.text_at(key) for key in ("name", "repository", "version"))
            lock = items(self._read(folder / "Chart.lock"), "dependencies")
            version = next((entry.text_at("version") for entry in lock if entry.text_at("name") == name), version)
            is_copied = any((folder / "charts" / file).exists() for file in (name, f"{name}-{version}.tgz"))
            if address and not address.startswith("file:") and not is_copied:
                origin = self._origins.artifact(f"{address.rstrip('/')}/{name}", version, application.by.at(item))
                values = self._read(folder / "values.yaml")
                values = values.get(item.text_at("alias") or name) if values is not None else None
                runs_own = values is not None and self._images.in_values(values, application.by, "", is_whole=True)
                yield from [origin] if origin.is_own or runs_own or not origin.is_exact else []

    def _read(self, path: Path) -> Node | None:
        try:
            return self._layers.file(path) if path.exists() else None
        except Unreadable, TextError:
            return None


def _is_dependency(origin: Origin) -> bool:
    """Return whether an input is a chart of a third party at an exact version."""
    return origin.input.origin == "registry" and origin.is_exact and not origin.is_own
