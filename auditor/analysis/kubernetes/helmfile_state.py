"""Renders a helmfile and its bases with the values of an environment."""

import re
from collections.abc import Callable, Iterator
from typing import Any

from msgspec import Struct

from auditor.analysis.kubernetes.partial_templates import Rendered, render
from auditor.analysis.kubernetes.template_functions import UNKNOWN, PartialMapping
from auditor.analysis.kubernetes.values import is_open
from auditor.analysis.vocabulary.stages import names_other_environment, names_production
from auditor.readers.text.document import Document
from auditor.readers.text.files import Unreadable
from auditor.readers.text.node_builder import with_source
from auditor.readers.text.yaml import Node, TextError, decode, parse

MAX_ENVIRONMENTS = 20
MAX_BASES = 30
SKIPPING = frozenset({"Warn", "Info", "Debug"})
"""Values of `missingFileHandler` with which helmfile skips missing files."""
type ReadFile = Callable[[str], Document]
"""Returns a file by its path from the folder of the helmfile. Raises Unreadable."""


class Environment(Struct, frozen=True):
    """An environment of a helmfile."""

    name: str
    """Empty if it is unknown."""
    values: dict[str, Any]
    is_read: bool = True
    """Whether all its files could be read, except those with secrets."""

    def template_data(self, release: Node | None = None) -> dict[str, Any]:
        """Return the data for the templates of the helmfile, or of one of its releases."""
        data: dict[str, Any] = {
            "Environment": {"Name": self.name or UNKNOWN, "Values": self.values},
            "Values": self.values,
            "StateValues": self.values,
        }
        if release is not None:
            fields = {key: release.text_at(key.lower()) for key in ("Name", "Namespace", "Chart")}
            labels = PartialMapping({key: value.text for key, value in release.pairs("labels")})
            known = {key: text for key, text in fields.items() if text and not is_open(text)}
            data["Release"] = known | {"Labels": labels}
        return data


def production_states(document: Document, read: ReadFile) -> list[State]:
    """Return a helmfile for each environment that may be production. If it declares none, the environment is unknown.
    Raises TextError."""
    unknown = State(document, read, "")
    names = [name for name in unknown.declared if not names_other_environment(name) and not is_open(name)]
    if any(map(names_production, names)):
        names = sorted((name for name in names if name != "default"), key=lambda name: not names_production(name))
    states = [State(document, read, name) for name in names[:MAX_ENVIRONMENTS]]
    states += [unknown] if not names or len(names) > MAX_ENVIRONMENTS else []
    for state in states:
        if state.error is not None:
            raise state.error
    return states


class State:
    """A helmfile in one environment."""

    # upstream: helmfile/helmfile pkg/app/desired_state_file_loader.go, since 0.150
    def __init__(self, document: Document, read: ReadFile, name: str) -> None:
        self.parts: list[Rendered] = []
        self.declared: dict[str, None] = {}
        """Names of all environments."""
        self.templates: dict[str, Node] = {}
        self.repositories: dict[str, str] = {}
        """Name -> address of a Helm repository."""
        self.error: TextError | None = None
        """Why a part is missing."""
        self._name, self._read = name, read
        self._defaults: dict[str, Any] = {}
        self._values: dict[str, Any] = {}
        self._is_read, self._has_other_keys, self._bases = True, not name, 0
        self.parts += self._load(document)

    @property
    def environment(self) -> Environment:
        """Return the environment with the values that were read so far."""
        values = _merge(self._defaults, self._values) if self._name or not self.declared else {}
        is_read = self._is_read and bool(self._name or not self.declared)
        return Environment(self._name, _as_partial(values) if self._has_other_keys else values, is_read)

    def _load(self, document: Document) -> Iterator[Rendered]:
        """Yield the parts between `---`. Each has the values of those before it, and its own."""
        line = 1
        for text in re.split(r"(?m)^(?=---[ \t]*\r?$)", decode(document.data)):
            try:
                if re.search(r"(?m)^(?:bases|environments|values):", text):
                    for node in render(text, self._earlier(), line).documents:
                        self._add_values(node)
                part = render(text, self.environment.template_data(), line)
            except TextError as error:
                self.error = self.error or error
            else:
                for node in part.documents:
                    self.templates |= {key: with_source(item, document.source) for key, item in node.pairs("templates")}
                    self.repositories |= {
                        item.text_at("name"): item.text_at("url") for item in node.children("repositories")
                    }
                yield part
            line += text.count("\n")

    def _earlier(self) -> dict[str, Any]:
        """Return the data for a template that can add values."""
        return Environment(self._name, _as_partial(self.environment.values)).template_data()

    def _add_values(self, node: Node) -> None:
        for base in node.children("bases"):
            self._bases += 1
            error = self.error
            try:
                if self._bases > MAX_BASES:
                    raise Unreadable("there are too many bases")
                list(self._load(self._read(base.text)))
                if self.error is not error:
                    raise Unreadable("it is invalid")
            except Unreadable, TextError:
                self._values, self._is_read, self._has_other_keys, self.error = {}, False, True, error
        self.declared |= dict.fromkeys(name for name, _ in node.pairs("environments"))
        self._defaults = self._merge_entries(self._defaults, node)
        if (environment := node.get("environments", self._name)) is not None:
            self._values = self._merge_entries(self._values, environment)
            self._has_other_keys |= environment.get("secrets") is not None

    def _merge_entries(self, values: dict[str, Any], holder: Node) -> dict[str, Any]:
        """Add the entries of `values`. An entry that cannot be read can override all values before it."""
        for entry in holder.children("values"):
            try:
                for mapping in [entry] if entry.kind == "map" else self._read_values(entry.text):
                    values = _merge(values, mapping.plain()) if mapping.kind == "map" else values
            except Unreadable, TextError:
                self._has_other_keys = True
                if holder.text_at("missingFileHandler") not in SKIPPING or "*" in entry.text:
                    values, self._defaults, self._is_read = {}, {}, False
        return values

    def _read_values(self, path: str) -> list[Node]:
        text = decode(self._read(path).data)
        if not path.endswith(".gotmpl"):
            return parse(text)
        rendered = render(text, self._earlier())
        if rendered.insertions:
            raise Unreadable("expressions can add values")
        self._has_other_keys |= not rendered.is_certain
        self._is_read &= rendered.is_certain
        return rendered.documents


def _merge(lower: Any, upper: Any) -> Any:
    if not isinstance(lower, dict) or not isinstance(upper, dict):
        return upper
    return lower | {key: _merge(lower.get(key), value) for key, value in upper.items()}


def _as_partial(value: Any) -> Any:
    return PartialMapping({key: _as_partial(item) for key, item in value.items()}) if isinstance(value, dict) else value
