"""Decide whether a control evaluates an item in a manifest or chart."""

import re
from collections.abc import Mapping, Sequence
from fnmatch import fnmatchcase
from typing import Any

from auditor.analysis.kubernetes.values import is_open
from auditor.analysis.readiness.footprint import name_image
from auditor.analysis.scope.declared import matches_any
from auditor.analysis.vocabulary.stages import names_other_environment
from auditor.evidence.compressed import with_entries
from auditor.model.configuration import Scope
from auditor.model.facts.kubernetes import Workload
from auditor.model.facts.reconciliation import Unaccounted
from auditor.model.gap import Gap
from auditor.model.ids import repository_of, resource_id
from auditor.model.question import UNLISTED_NAMESPACES_SUFFIX
from auditor.model.record import group_by
from auditor.readers.text.images import split

_UNREAD = frozenset({"workload", "workload.containers", "chart.containers"})
"""Kinds of gap that already ask what a delivery or chart runs."""
_ACTIVE = re.compile(r"(?i)profile(?:s.?(?:active|default))?$")
"""The settings that name the active profiles, unlike those that add some."""


class Accounts:
    """The containers and migrations that the controls evaluate."""

    def __init__(self, facts: Mapping[str, Mapping[str, Any]], gaps: Sequence[Gap], scope: Scope) -> None:
        self._facts = facts
        self._charts = {name: chart for name, chart in facts["chart"].items() if chart.production}
        # A namespace that `scope` omits has a question of its own, which covers its workloads.
        unlisted = (gap.path for gap in gaps if gap.topic and gap.topic.id.endswith(UNLISTED_NAMESPACES_SUFFIX))
        namespaces = [*scope.production.namespaces, *{path.rpartition("/")[2] for path in unlisted}]
        workloads = [each for each in facts["workload"].values() if matches_any(namespaces, each.namespace)]
        containers = [each for fact in (*workloads, *self._charts.values()) for each in fact.containers or ()]
        self._versions: dict[str, set[tuple[str, str]]] = {}
        """Name of an image -> the tag and digest of each container."""
        for container in containers:
            name, tag, digest = split(container.image)
            self._versions.setdefault(name_image(name) or name, set()).add((tag, digest))
        self._objects = {(fact.kind, fact.name, each.at) for fact in workloads for each in fact.containers or ()}
        self._has_services = bool(self._charts) or any(each.own for it in workloads for each in it.containers or ())
        self._migrations = group_by(
            ((fact, command) for fact in facts["workload_migration"].values() for command in fact.commands),
            lambda pair: (pair[0].chart or pair[0].namespace, pair[0].kind, pair[0].name, pair[1].container),
        )
        unread = [gap for gap in gaps if gap.kind in _UNREAD and gap.origin == "file"]
        self._asked = {gap.path for gap in unread}
        self._asked_at = {(gap.source, gap.line): gap for gap in reversed(unread)}
        items = (each for each in facts["unaccounted"].values() if not each.chart or each.chart in self._charts)
        self._selecting = sorted((each for each in items if each.selects), key=lambda each: bool(each.selectors))
        self._dockerfiles: dict[str, list[str]] = {}
        self._builders: dict[str, set[str]] = {}
        """Image -> the repositories that build it."""
        for identity, job in with_entries(facts["job"], "builds", "touches"):
            for build in job.builds or ():
                self._builders.setdefault(build.image, set()).add(repository_of(identity))
            if not names_other_environment(job.environment):
                self._dockerfiles.setdefault(repository_of(identity), []).extend(job.dockerfiles or ())

    def find_cause(self, item: Unaccounted) -> Gap | None:
        """Return the gap in which a reader reports the same field. It does not show which services are affected."""
        return self._asked_at.get((item.at.source, item.at.line)) if item.rule == "field" else None

    def covers(self, item: Unaccounted) -> bool:
        """Return whether an item has a result or a question already, or concerns no service."""
        if item.selects or (item.selectors and not self._is_selected(item)):
            return True
        if item.chart and (item.chart not in self._charts or item.chart in self._asked):
            return True
        if (delivery := self._facts["delivery"].get(item.delivery)) is not None:
            if item.delivery in self._asked or (delivery.at.source, delivery.at.line) in self._asked_at:
                return True
            has_chart = bool(list_charts(item, self._facts))
            if item.rule == "field":
                return not (has_chart or item.workloads or item.has_policies)
            if has_chart:  # its output has items of its own, without the values that it does not use
                return True
        if item.rule == "chart_version":
            deliveries = (each for each in self._facts["delivery"].values() if each.result == "production")
            return not any(each.needs_new_version and each.chart == resource_id(item.chart) for each in deliveries)
        if item.rule == "image":
            return self._covers_image(item)
        if item.rule == "migration" and (item.kind == "file" or item.is_setting):
            return False
        if item.rule == "migration" and item.text:
            return self._covers_container(item)
        if item.rule == "migration":
            return not (item.chart or item.workloads or self._charts)
        return not (self._has_services or item.images)

    def _covers_container(self, item: Unaccounted) -> bool:
        if item.images and not self._has_migrations(item.images[0]):
            return True
        key = (item.chart or item.namespace or "default", item.kind, item.name, item.text)
        commands = [] if item.is_hook else [command for _, command in self._migrations.get(key, ())]
        return any(each.unread or not item.command for each in commands)  # an unread one has a question already

    def _has_migrations(self, image: str) -> bool:
        """Return whether a repository that builds an image has migrations."""
        prefixes = self._list_builders(image)
        return any(identity.startswith(prefixes) for identity in self._facts["migration"])

    def _list_builders(self, image: str) -> tuple[str, ...]:
        """Return the ID prefixes of the repositories that build an image. If none is known, any repository counts."""
        return tuple(f"{name}/" for name in self._builders.get(image, ())) or ("",)

    def _is_selected(self, item: Unaccounted) -> bool:
        """Return whether a build or a setting of production selects an item that appears to be for another stage."""
        given = [each for each in self._selecting if each.kind != "file"]
        if item.kind != "file":  # a file in a ConfigMap
            return any(each.name == item.name and not set(each.selects).isdisjoint(item.selectors) for each in given)
        names = (name for name in self._facts["repository"] if item.name.startswith(f"{name}/"))
        repository = max(names, key=len, default="")
        given = [each for each in given if item.name.startswith(self._list_builders(each.images[0]))]
        # The active profiles of a container replace those in the files.
        is_replaced = any(_ACTIVE.search(each.text) for each in given)
        written = (each for each in self._selecting if each.name.startswith(f"{repository}/"))
        selected = set(self._dockerfiles.get(repository, ()))
        for each in (*given, *(each for each in written if not (is_replaced and _ACTIVE.search(each.text)))):
            if not each.selectors or _is_among(each.selectors, selected):
                selected.update(each.selects)
        return _is_among(item.selectors, selected)

    def _covers_image(self, item: Unaccounted) -> bool:
        if (item.kind, item.name, item.at) in self._objects:  # the image of an evaluated container
            return True
        name, tag, digest = split(item.text)
        versions = self._versions.get(name_image(name) or name, set())
        if not item.is_setting:
            return (tag, digest) in versions
        if is_open(item.text) or "$" in item.text:
            return bool(versions)
        return any(tag in ("", each[0]) and digest in ("", each[1]) for each in versions)


def _is_among(selectors: list[str], selected: set[str]) -> bool:
    """Return whether a selector matches a selected name. A variable in the path of a Dockerfile selects no target."""
    return any(("#" in each) == ("#" in glob) and fnmatchcase(each, glob) for each in selectors for glob in selected)


def list_replaced(facts: Mapping[str, Mapping[str, Any]], resolved: Mapping[str, Workload]) -> list[str]:
    """Return the IDs of the images in manifests that a job replaces. The controls evaluate the job's images instead.

    `resolved`: the workloads with the images and locations from the jobs, before they replace those in `facts`.
    """
    replaced = {
        (workload.kind, workload.name, written.at)
        for identity, workload in resolved.items()
        for written, running in zip(facts["workload"][identity].containers, workload.containers, strict=True)
        if written.at != running.at
    }
    items = facts["unaccounted"].items()
    return [name for name, item in items if item.rule == "image" and (item.kind, item.name, item.at) in replaced]


def list_charts(item: Unaccounted, facts: Mapping[str, Mapping[str, Any]]) -> list[str]:
    """Return the IDs of the production charts that render an item, or that its delivery installs."""
    if (delivery := facts["delivery"].get(item.delivery)) is None:
        return [item.chart] if item.chart else []
    is_published = delivery.other_source and delivery.other_source.is_registry
    return [
        identity
        for identity, chart in facts["chart"].items()
        if chart.production
        and (resource_id(identity) == delivery.chart or (is_published and chart.name == delivery.path))
    ]
