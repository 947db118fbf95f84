"""Complete what a job or delivery passes to a chart with the values of its entry in auditor.yaml."""

from os.path import normpath
from pathlib import Path

from msgspec.structs import replace

from auditor.collectors.helm import DEFAULT_NAMESPACE, DEFAULT_RELEASE, EXAMPLE_TAG, PLACEHOLDER_DIGEST, ChartSpec
from auditor.collectors.helm.chart import flatten_texts
from auditor.collectors.helm.prepare import resolve_path
from auditor.collectors.helm.value_entries import POST_RENDERED, is_external, is_unread
from auditor.evidence.context import CollectContext
from auditor.model.installation import Layer


class ConfiguredValues:
    """An entry of `sources.helm.charts`, or the guess that takes its place."""

    def __init__(self, spec: ChartSpec, folder: Path, context: CollectContext) -> None:
        self.spec, self._folder, self._root = spec, folder, context.root
        self._layers = [layer for layer in spec.values if not (isinstance(layer, str) and is_unread(layer))]
        self._is_complete = spec.values_assumed is False

    @property
    def declares_values(self) -> bool:
        """Whether a user has stated values, which are therefore no guess."""
        return self._is_complete or (not self.spec.values_assumed and bool(self._layers or self.spec.set))

    def rank_similarity(self, found: ChartSpec) -> tuple[int, ...]:
        """Return a rank that is higher the better the entry describes an installation."""
        entry = self.spec
        names = [entry.release == found.release] if entry.release != DEFAULT_RELEASE else []
        names += [entry.namespace == found.namespace] if entry.namespace != DEFAULT_NAMESPACE else []
        return (
            names.count(True) - names.count(False),
            -len({*map(self._locate, entry.files)} ^ {*map(self._locate, found.files)}),
            -len(entry.set.items() ^ _list_settings(found).items()),
            entry.production is not False,
        )

    def complete(self, found: ChartSpec) -> ChartSpec:
        """Return an installation in which the entry supplies what could not be traced or read."""
        entry = self.spec
        if entry.rendered and self._is_recorded(found):
            return entry
        passed = _list_settings(found)
        supplied = {key: value for key, value in entry.set.items() if _has_variable(passed.get(key, ""))}
        answered = [name for name in found.files if self._replaces(name, found)]
        completed = replace(
            entry,
            release=entry.release if found.release == DEFAULT_RELEASE else found.release,
            namespace=entry.namespace if found.namespace == DEFAULT_NAMESPACE else found.namespace,
            values=self._replace_unread(found, answered),
            set=found.set | supplied,
            default_values=entry.default_values and found.default_values,
            digest_value=self._choose_digest_value(found),
            changed_by=list(dict.fromkeys([*(found.changed_by or ()), *(entry.changed_by or ())])),
            delivery=found.delivery,
        )
        return self.add_remaining(completed) if answered or self._is_complete else completed

    def add_remaining(self, installation: ChartSpec) -> ChartSpec:
        """Return an installation with all other values of the entry. Its own values keep their priority."""
        passed = _list_settings(installation)
        settings = {key: value for key, value in self.spec.set.items() if key not in passed}
        return replace(
            installation,
            values=[*self._list_further(installation), *installation.values],
            set=settings | installation.set,
        )

    def _choose_digest_value(self, found: ChartSpec) -> str | None:
        """Return "" if a delivery omits a digest, because an example digest would hide this."""
        if found.digest_value is not None:
            return found.digest_value
        if self.spec.digest_value or self._is_complete:
            return self.spec.digest_value
        omitted = self.spec.set.keys() - _list_settings(found).keys()
        if found.delivery and any(key.endswith("digest") for key in omitted):
            return ""
        return self.spec.digest_value

    def _replace_unread(self, found: ChartSpec, answered: list[str]) -> list[Layer]:
        """Return the layers with the entry's further ones in the place of the first that it answers."""
        layers: list[Layer] = []
        further = self._list_further(found)
        for layer in found.values:
            if layer in answered:
                layers += further
                further = []
            else:
                layers.append(layer)
        return layers

    def _replaces(self, name: str, found: ChartSpec) -> bool:
        """Return whether the entry takes the place of values that could not be read."""
        if name.endswith(POST_RENDERED):
            return self.spec.changed_by == []
        if not is_unread(name) or self._is_complete:
            return is_unread(name)
        further = self._list_further(found)
        if is_external(name):  # only a copy of the file `$NAME/PATH` stands for it
            return any(str(layer).endswith("/" + name.partition("/")[2]) for layer in further)
        return bool(further) and not self.spec.values_assumed

    def _list_further(self, found: ChartSpec) -> list[Layer]:
        """Return the layers of the entry that an installation lacks."""
        present = {*map(self._locate, found.values), self._locate(str(self._folder / "values.yaml"))}
        return [layer for layer in self._layers if self._locate(layer) not in present]

    def _is_recorded(self, found: ChartSpec) -> bool:
        """Return whether an installation passes nothing but images and what the entry lists. The recording of the
        entry then stands for it, because a machine without Helm cannot render other values."""
        further = [(key, value) for key, value in found.set.items() if self.spec.set.get(key) != value]
        has_listed_files = {*map(self._locate, found.values)} <= {*map(self._locate, self.spec.values)}
        return has_listed_files and all(_selects_image(key, value) for key, value in further)

    def _locate(self, layer: Layer) -> Layer:
        if not isinstance(layer, str) or is_unread(layer):
            return layer
        return normpath(resolve_path(self._root, self._folder, layer))


def _list_settings(spec: ChartSpec) -> dict[str, str]:
    """Return the inline values and the settings of an installation, by their names for `--set`."""
    return flatten_texts(spec.documents) | spec.set


def _selects_image(key: str, value: str) -> bool:
    return key.rpartition(".")[2] in {"tag", "digest"} or EXAMPLE_TAG in value or PLACEHOLDER_DIGEST in value


def _has_variable(value: str) -> bool:
    return "${" in value or "{{" in value
