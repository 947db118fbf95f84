"""The table that decides whether a delivery belongs to production. The first row that applies counts.

All readers of Argo CD and Flux use `ProductionTable`. docs/concepts/production.md contains this table.
"""

from collections.abc import Callable, Iterator, Sequence
from functools import cached_property
from pathlib import Path
from typing import NamedTuple

from auditor.analysis.kubernetes.applied.decision import Decision, Rule, Word
from auditor.analysis.kubernetes.applied.environments import Environments
from auditor.analysis.kubernetes.applied.signs import Signs, read_signs, remove_environment
from auditor.analysis.kubernetes.applied.sources import AppliedSource
from auditor.analysis.scope.declared import matches_any
from auditor.analysis.vocabulary.stages import ends_with_production
from auditor.model.facts.deliveries import DeliveryResult
from auditor.model.record import group_by


class Case(NamedTuple):
    """A delivery as the rows read it."""

    source: AppliedSource
    folder: Path
    signs: Signs
    table: ProductionTable


Condition = Callable[[Case], Word | bool | None]
"""Returns the deciding word if there is one, and nothing or False if the row does not apply."""


def _row(name: str, result: DeliveryResult, reason: str, applies: Condition, **flags: bool) -> tuple[Rule, Condition]:
    return Rule(name, result, reason, **flags), applies


def _find_listed(case: Case, patterns: Sequence[str], *parts: str) -> Word | None:
    names = {"name": case.source.name, "cluster": case.source.destination, "namespace": case.source.namespace}
    return next((Word(names[part], part) for part in parts if names[part] and matches_any(patterns, names[part])), None)


def _find_in_production(case: Case) -> Word | None:
    """Return the namespace if `auditor.yaml` lists it. Inferred namespaces do not count: deliveries determine them."""
    scope = case.table.environments.scope
    is_declared = "production.namespaces" in scope.places
    return _find_listed(case, scope.production.namespaces, "namespace") if is_declared else None


def _find_in_stage(case: Case) -> Word | None:
    scope = case.table.environments.scope
    if "stage.environments" in scope.places and (
        word := _find_listed(case, scope.stage.environments, "name", "cluster")
    ):
        return word
    is_only_stage = "stage.namespaces" in scope.places and not _find_in_production(case)
    return _find_listed(case, scope.stage.namespaces, "namespace") if is_only_stage else None


def _is_applied_elsewhere(case: Case) -> bool:
    is_production = case.signs.find_production("path", "values") and not case.signs.find_other("name")
    return not is_production and case.table.is_elsewhere(case.source)


def _has_production_twin(case: Case) -> bool:
    """Return whether a twin cannot share the namespace with the delivery: it names production where the delivery
    differs from it, or it has another cluster."""
    return any(
        part in signs.production or twin.destination != case.source.destination
        for twin, signs, part in case.table.list_twins(case.source)
    )


def _may_be_other_cluster(case: Case) -> bool:
    """Return whether a delivery looks like the copy for another cluster, which has a controller of its own."""
    return case.signs.is_environment_folder or (
        case.signs.find_other("name", "revision") is not None and any(case.table.list_twins(case.source))
    )


def _is_beside_original(case: Case) -> bool:
    """Return whether a folder such as `dev-portal` beside `portal` goes to the same cluster and namespace."""
    source, environments = case.source, case.table.environments
    copies = environments.copies_in(case.folder) if source.path and source.namespace else []
    originals = [original.absolute() for copy in copies if (original := environments.original_of(copy))]
    return any(
        any(map(other.folder.is_relative_to, originals))
        and other.destination == source.destination
        and not case.table.read_signs(other).other
        for other in (case.table.by_namespace[source.namespace] if originals else ())
    )


# fmt: off
_ROWS = (
    _row("listed-delivery", "production", "`scope.production.environments` lists its name",
         lambda c: not c.source.is_preview and _find_listed(c, c.table.environments.scope.production.environments, "name")),
    _row("listed-stage", "other", "`scope.stage` lists its name, cluster or namespace",
         _find_in_stage),
    _row("cluster-conflict", "undecided", "its name shows production, but its cluster names another stage",
         lambda c: ends_with_production(c.source.name) and c.signs.find_other("cluster")),
    _row("other-cluster", "other", "its cluster names another stage",
         lambda c: c.signs.find_other("cluster")),
    _row("preview", "other", "it deploys the preview of a pull request",
         lambda c: c.source.is_preview, is_preview=True),
    _row("production-word", "production", "its cluster, namespace, name or revision names production",
         lambda c: c.signs.find_production("cluster", "namespace", "name", "revision")),
    _row("other-namespace", "other", "its namespace names another stage",
         lambda c: c.signs.find_other("namespace")),
    _row("applied-elsewhere", "other", "only the folders and deliveries of another stage apply it",
         _is_applied_elsewhere, is_inherited=True),
    _row("production-twin", "other", "it names another stage, and production has its own delivery for this namespace",
         lambda c: c.signs.find_any_other() is not None and _has_production_twin(c) and c.signs.find_any_other()),
    _row("namespace-conflict", "undecided",
         "`scope.production` lists its namespace, but it looks like the delivery for the cluster of another stage",
         lambda c: bool(_find_in_production(c)) and not c.signs.production and _may_be_other_cluster(c)
         and c.signs.find_any_other()),
    _row("listed-namespace", "production", "`scope.production` lists its namespace",
         _find_in_production),
    _row("other-name", "other", "its name ends with another stage",
         lambda c: c.signs.find_other("name")),
    _row("production-folder", "production", "its path, a values file or its own file belongs to production",
         lambda c: c.signs.find_production("path", "values", "location", "file")),
    _row("beside-original", "production", "its folder looks like a copy, but has the cluster and namespace of the original",
         _is_beside_original, is_assumed=True),
    _row("other-folder", "other", "its path, a values file, its revision or its own file names another stage",
         lambda c: c.signs.find_other("path", "values", "revision", "file")),
    _row("no-stage-word", "production", "nothing shows another stage",
         lambda _: True, is_assumed=True),
)
# fmt: on
RULES = {rule.name: rule for rule, _ in _ROWS}


class ProductionTable:
    """The decisions for the deliveries that one reader has found.

    `is_elsewhere` returns whether only other environments get the object of a delivery. It can use `decide` for the
    deliveries that apply the object.
    """

    def __init__(
        self,
        sources: Sequence[AppliedSource],
        environments: Environments,
        is_elsewhere: Callable[[AppliedSource], bool],
    ) -> None:
        self.environments: Environments = environments
        self._sources, self._is_elsewhere = sources, is_elsewhere
        self._signs: dict[tuple[AppliedSource, Path], Signs] = {}
        self._elsewhere: dict[AppliedSource, bool] = {}
        self._decisions: dict[tuple[AppliedSource, Path], Decision] = {}

    def decide(self, source: AppliedSource, subfolder: Path | None = None) -> Decision:
        """Return the first row that applies to a delivery, or to a subfolder that it applies."""
        folder = subfolder or source.folder
        if (decision := self._decisions.get((source, folder))) is None:
            case = Case(source, folder, self.read_signs(source, folder), self)
            rule, word = next((rule, word) for rule, applies in _ROWS if (word := applies(case)))
            decision = self._decisions[source, folder] = Decision(rule, word if isinstance(word, Word) else Word())
        return decision

    def read_signs(self, source: AppliedSource, subfolder: Path | None = None) -> Signs:
        key = source, subfolder or source.folder
        if key not in self._signs:
            self._signs[key] = read_signs(*key, self.environments)
        return self._signs[key]

    def is_elsewhere(self, source: AppliedSource) -> bool:
        """Return whether only other environments get the object of a delivery. One that applies itself, as the first
        Kustomization of Flux does, belongs to the environment of its folder."""
        if source not in self._elsewhere:
            self._elsewhere[source] = bool(self.environments.is_other(source.applied_from))
            self._elsewhere[source] = self._is_elsewhere(source)
        return self._elsewhere[source]

    def list_twins(self, source: AppliedSource) -> Iterator[tuple[AppliedSource, Signs, str]]:
        """Yield the deliveries without another stage that have the same namespace, and the same name, path or values
        files apart from the words for stages. Each has its signs and the part that is alike."""
        for key, text in _list_keys(source):
            for twin, twin_text in self._alike.get(key, ()):
                is_different = twin_text != text or (key[0] == "name" and twin.by is not source.by)
                if is_different and not (signs := self.read_signs(twin)).other and not twin.is_preview:
                    yield twin, signs, key[0]

    @cached_property
    def _alike(self) -> dict[tuple[str, ...], list[tuple[AppliedSource, str]]]:
        alike: dict[tuple[str, ...], list[tuple[AppliedSource, str]]] = {}
        for source in self._sources:
            for key, text in _list_keys(source):
                alike.setdefault(key, []).append((source, text))
        return alike

    @cached_property
    def by_namespace(self) -> dict[str, list[AppliedSource]]:
        return group_by(self._sources, lambda source: source.namespace)


def _list_keys(source: AppliedSource) -> Iterator[tuple[tuple[str, ...], str]]:
    """Yield what a twin has in common with a delivery, each with the text that it is derived from."""
    values = " ".join([source.path, *source.values_files]) if source.values_files else ""
    for part, text in (("name", source.name), ("path", source.path), ("values", values)):
        if text:
            yield (part, source.namespace, *remove_environment(text)), text
