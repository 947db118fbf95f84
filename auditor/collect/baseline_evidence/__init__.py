"""Complete the evidence of local files with the document of an earlier audit.

`auditor check --evidence` uses it for servers, clusters and other repositories, which it does not read.
"""

from collections.abc import Iterable, Mapping
from datetime import timedelta
from typing import Any

import msgspec
from msgspec import Struct
from msgspec.structs import replace

from auditor import collectors
from auditor import evidence as documents
from auditor.collect.baseline_evidence.document import (
    HINT,
    LocalScope,
    hosted_ids,
    is_other_repository,
    local_scope,
    select_facts,
    with_gaps,
)
from auditor.collect.runner import EvidenceBuilder, Task
from auditor.config import Configuration
from auditor.config.scope_merging import complete_scope, declares_stages, merge_production
from auditor.errors import ConfigurationError
from auditor.evidence.compressed import PackedRecords
from auditor.model.configuration import Scope
from auditor.model.evidence import KINDS, ORGANIZATION_KINDS, Evidence, World, is_from_github, list_assumed_keys
from auditor.model.gap import UNUSABLE_EVIDENCE
from auditor.model.ids import container_of, prefixes
from auditor.model.record import ORGANIZATION
from auditor.policy.library import Library
from auditor.readers.text.times import parse_time


class BaselineSelection(Struct, frozen=True):
    """The part of an earlier document that completes the local files."""

    reference: World
    document: Evidence
    local: LocalScope
    selected: Evidence
    wide: bool

    def add_to(self, gathered: EvidenceBuilder, server_tasks: Iterable[Task], configuration: Configuration) -> set[str]:
        """Add the earlier facts. Return the names of their repositories.

        `server_tasks`: the configured sources that are not files. If the document contains nothing from one of them, there
        is a gap.
        """
        setting = differing_setting(configuration, self.document)
        selected = self.selected
        if setting:
            reason = f"{self.reference.name} was collected with a different `{setting}`."
            selected = with_gaps(selected, reason, "earlier-evidence.other-setting", self.reference.name, setting)
        for current, earlier in ((gathered.facts, selected), (gathered.live, selected.live)):
            for kind, facts in current.items():
                _add_new(facts, getattr(earlier, kind))
        _add_new(gathered.sources, selected.sources)
        gathered.gaps += selected.gaps
        for container, kinds in selected.observed.items():
            gathered.observed.setdefault(container, set()).update(kinds)
        repositories_read = {name for path in hosted_ids(selected) for name in prefixes(path)}
        same = configuration.resolved.sha256 == self.document.configuration.sha256
        for task in server_tasks:
            values = (self.reference.name, task.name)
            missing = f"{self.reference.name} contains no data from `sources.{task.name}`"
            if not any(task.name in selected.assessable.get(aspect, ()) for aspect in task.aspects):
                reason = f"{missing}."
                gathered.add_gaps(
                    task, ORGANIZATION, reason, HINT, code="earlier-evidence.missing-source", values=values
                )
            elif not same and all(map(is_from_github, task.collector.KINDS)):
                for name in sorted(self.local.repositories - repositories_read):
                    reason = f"{missing} for this repository."
                    gathered.add_gaps(
                        task, name, reason, HINT, code="earlier-evidence.missing-repository", values=values
                    )
        return {name for name, sort in selected.containers.items() if sort == "repository"}

    def complete(self, evidence: Evidence) -> Evidence:
        """Return the evidence with the aspects and containers of the earlier document."""
        selected = self.selected
        assessable = {
            aspect: sorted({*names, *selected.assessable.get(aspect, ())})
            for aspect, names in evidence.assessable.items()
        }
        collectors_read = {*collectors.names()} & {name for names in selected.assessable.values() for name in names}
        kinds = {kind for name in collectors_read for kind in collectors.load(name).KINDS}
        containers = {**selected.containers, **evidence.containers}
        if not self.wide:
            containers = {
                name: sort for name, sort in containers.items() if not is_other_repository(selected, self.local, name)
            }
            evidence = _only_containers(evidence, containers)
        return replace(
            evidence,
            world=self.reference,
            period=selected.period or evidence.period,
            assessable=assessable,
            readable=sorted({*evidence.readable, *kinds.intersection(selected.readable)}),
            containers=dict(sorted(containers.items())),
        )


def _only_containers(evidence: Evidence, containers: Mapping[str, str]) -> Evidence:
    """Return only the evidence of these containers and of the organization."""

    def is_removed(path: str) -> bool:
        return not container_of(path, containers) and container_of(path, evidence.containers) != ""

    for kind in KINDS:
        for facts in (getattr(evidence, kind), getattr(evidence.live, kind)):
            for identity in [identity for identity in facts if is_removed(identity)]:
                facts.discard(identity)
    return replace(evidence, gaps=[gap for gap in evidence.gaps if not is_removed(gap.path)])


def _add_new(records: PackedRecords[Any], earlier: Mapping[str, Any]) -> None:
    """Add the records whose IDs are new."""
    if isinstance(earlier, PackedRecords) and records.keys().isdisjoint(earlier) and records.join(earlier):
        return
    for identity in earlier:
        if identity not in records:
            records.add(identity, earlier[identity])


def age(evidence: Evidence, as_of: str) -> timedelta:
    """Return the age of the document, zero if it is from the future."""
    return max(parse_time(as_of) - parse_time(evidence.as_of), timedelta())


class BaselineEvidence:
    """An earlier evidence document that completes several configurations, such as the base and the head of a change.

    `days`: its maximum age. An older document gives gaps instead of facts.
    """

    def __init__(self, name: str, document: Evidence, as_of: str, days: int) -> None:
        self.name, self.document = name, document
        self.error = ""
        if age(document, as_of) > timedelta(days=days):
            self.error = f"{name} is from {document.as_of[:10]} and more than {days} days old."
        self._around: BaselineSelection | None = None
        self._declares_services = False

    def select(self, configuration: Configuration, library: Library) -> BaselineSelection:
        """Return the part of the document that the first configuration does not read itself.

        Raises ConfigurationError if the document was collected with another scope.
        """
        if self._around is None:
            if setting := differing_setting(configuration, self.document):
                raise ConfigurationError(
                    f"{self.name} was collected with a different `{setting}` than in auditor.yaml.",
                    "Collect it again with this auditor.yaml, or use the same value here.",
                )
            self._declares_services = bool(configuration.scope.services or configuration.scope.process)
            local = local_scope(configuration)
            wide = any(
                control.per == ORGANIZATION
                and not control.reads_table
                and not ORGANIZATION_KINDS.issuperset(kind.partition(".")[0] for kind in control.subjects)
                for control in library.controls.values()
            )
            selected = select_facts(self.document, local, wide=wide)
            reference = World(
                name=self.name,
                as_of=self.document.as_of,
                evidence_sha256=documents.sha256(self.document),
                unread=self.error,
            )
            if self.error:
                selected = with_gaps(selected, self.error, UNUSABLE_EVIDENCE)
            self._around = BaselineSelection(reference, self.document, local, selected, wide)
        return self._around

    def with_scope(self, configuration: Configuration) -> Configuration:
        """Return the configuration with the production names of the document where `auditor.yaml` has none.

        If the scope is inferred, the names that the local files use also count.
        """
        own, earlier = configuration.scope, self.document.scope
        if not configuration.infers_scope:
            scope = with_assumptions(own, self.document)
        else:
            scope = merge_production(own, earlier) if configuration.path is not None else merge_production(earlier, own)
        scope = replace(scope, running=earlier.running)  # the document replaces the clusters
        scope = replace(scope, services=own.services, process=own.process, places={**scope.places, **own.places})
        scope = replace(scope, named_services=own.named_services or earlier.named_services)
        configuration = replace(configuration, scope=scope)
        return configuration if self._declares_services else self._with_services(configuration)

    def _with_services(self, configuration: Configuration) -> Configuration:
        """Return the configuration with `services` and `process` of the document, which can be from a central
        `auditor.yaml`. They apply only if the first configuration has none, so that their removal has its effect."""
        own, earlier = configuration.scope, self.document.scope
        places = {key: at for key, at in earlier.places.items() if key.partition(".")[0] in {"services", "process"}}
        if not places:
            return configuration
        scope = replace(
            own,
            services={**(earlier.services or {}), **(own.services or {})} or msgspec.UNSET,
            process=own.process or earlier.process,
            places={**places, **own.places},
        )
        identity = next(iter(places.values())).source
        return replace(
            configuration, scope=scope, source=configuration.source or (identity, self.document.sources[identity])
        )


def collection_settings(scope: Scope) -> dict[str, Any]:
    """Return the settings of a scope that affect what is collected, by name."""
    read = {"organization": scope.organization.lower(), "scope.stage": scope.stage, "scope.signers": scope.signers}
    read["tools"] = scope.tools
    return read | {
        f"scope.production.{name}": value
        for name, value in msgspec.structs.asdict(scope.production).items()
        if value is not msgspec.UNSET
    }


def with_assumptions(scope: Scope, evidence: Evidence) -> Scope:
    """Return the scope with the assumptions of the earlier audit, if it had an `auditor.yaml` that left the same
    settings open."""
    assumed = list_assumed_keys(evidence.assumed if evidence.configuration.sha256 else ())
    names = [
        name
        for name in ("namespaces", "environments")
        if f"scope.production.{name}" in assumed and f"production.{name}" not in scope.places
    ]
    values = {name: getattr(evidence.scope.production, name) for name in names}
    return replace(scope, production=replace(scope.production, **values))


def differing_setting(configuration: Configuration, evidence: Evidence) -> str:
    """Return the first setting in `auditor.yaml` with which the evidence would differ, or ""."""
    before, scope = collection_settings(evidence.scope), configuration.scope
    if configuration.path is None:
        return ""
    if configuration.infers_scope and not declares_stages(evidence.scope):
        scope = complete_scope(scope, evidence.scope)
    settings = collection_settings(with_assumptions(scope, evidence))
    return next((name for name, value in settings.items() if before[name] != value), "")
