"""Match what the files and a running cluster report about the same object.

An object is the same if its cluster, namespace, kind and name are equal. Its results can still have different keys:

- A chart names its objects `CHART#KIND/NAME`, and a cluster names them `CLUSTER/NAMESPACE/KIND/NAME`.
- Manifests without the name of a cluster describe each running cluster that has no manifests of its own.
- Three controls require digests: one for manifests, one for charts and one for clusters.
"""

import re
from collections.abc import Iterator, Mapping, Sequence
from typing import NamedTuple

from msgspec import UNSET

from auditor.analysis.extents import Extent, exceeds, measure
from auditor.analysis.readiness.rendered_objects import ChartObject, find_rendered, is_cluster_of_other_stage
from auditor.model.evidence import Evidence
from auditor.model.facts.kubernetes import UNNAMED_CLUSTER
from auditor.model.ids import join_id, resource_id, split_id
from auditor.model.report import Finding, Result
from auditor.readers.text.images import split

_RUNNING_BY_DIGEST = "digests.running_by_digest"
_MANIFEST_BY_DIGEST = "digests.workloads_by_digest"
_CHART_BY_DIGEST = "digests.chart_renders_digest"
_RELATED_LOCATION = re.compile(r" See `[^`]*`\.$")
"""The end of a message with a second location, which is a file on one side and a response on the other."""


class Counterparts(NamedTuple):
    """The results of the files and of a running cluster for the same object and requirement."""

    written: Result
    running: Result
    chart_items: frozenset[str] = frozenset()
    """The containers of the object in its chart with their repositories, in the form of the items of `running`."""

    @property
    def is_whole_chart(self) -> bool:
        """Return whether the result of the files also covers the other workloads of a chart."""
        return self.written.control == _CHART_BY_DIGEST

    def match_findings(self) -> Iterator[tuple[int, int]]:
        """Yield the index in `written` and the index in `running` of each defect that both have."""
        for index, written in enumerate(self.written.findings):
            for other, running in enumerate(self.running.findings):
                if self._is_same_defect(written, running):
                    yield index, other

    def includes(self, accepted: Finding, other: Finding) -> bool:
        """Return whether an exception for a finding also accepts the same defect on the other side. It does not if this
        side has further items, such as images that only the cluster shows."""
        if self.written.control != self.running.control:
            return True  # both name one container with one repository
        found = measure([other])
        return not exceeds(found, Extent(frozenset(accepted.items or ()), 1, measure([accepted]).amount))

    def _is_same_defect(self, written: Finding, running: Finding) -> bool:
        if self.written.control == self.running.control:
            # One policy has written both messages. Equal items are not enough, because they omit the cause.
            return _RELATED_LOCATION.sub("", written.message) == _RELATED_LOCATION.sub("", running.message)
        if written.items is UNSET or not running.items:
            return False
        if not self.is_whole_chart:
            return written.items == running.items
        # The items are `container: KIND/NAME CONTAINER` for a chart, and `container: CONTAINER IMAGE` for a cluster.
        kind, name = self.running.subject.split("/")[-2:]
        container = running.items[0].split(" ")[1]
        return written.items == [f"container: {kind}/{name} {container}"] and running.items[0] in self.chart_items


def find_counterparts(results: Sequence[Result], evidence: Evidence) -> list[Counterparts]:
    """Return each result of a running cluster with the result that the files have for its object."""
    if not evidence.observed:
        return []
    written = {(result.control, result.subject): result for result in results if result.aspect == "design"}
    rendered, found = find_rendered(evidence), []
    for running in results:
        if running.aspect == "implementation" and evidence.containers.get(running.container) == "cluster":
            key = next((each for each in _list_keys(running, evidence, rendered) if each in written), None)
            if key is not None:
                objects = rendered.get(running.subject, []) if key[0] == _CHART_BY_DIGEST else []
                found.append(Counterparts(written[key], running, _list_chart_items(objects, evidence)))
    return found


def _list_chart_items(objects: Sequence[ChartObject], evidence: Evidence) -> frozenset[str]:
    """Return the items that a cluster has if it runs these objects. The items of a chart contain no repository."""
    return frozenset(
        f"container: {each.container} {split(each.image)[0]}"
        for rendered in objects
        for each in evidence.chart[rendered.variant].containers or ()
        if each.object == rendered.name
    )


def _list_keys(
    running: Result, evidence: Evidence, rendered: Mapping[str, list[ChartObject]]
) -> Iterator[tuple[str, str]]:
    """Yield each control and resource under which the files can have a result, the most specific first."""
    is_digest = running.control == _RUNNING_BY_DIGEST
    control, cluster = _MANIFEST_BY_DIGEST if is_digest else running.control, running.container
    yield control, running.subject
    if cluster not in evidence.cluster and not is_cluster_of_other_stage(cluster, evidence):
        yield control, UNNAMED_CLUSTER + running.subject.removeprefix(cluster)
    identity, part = split_id(running.subject)
    if identity in rendered:
        first = rendered[identity][0]
        chart, name = resource_id(first.variant), f"{first.name}/{part}" if part else first.name
        yield (_CHART_BY_DIGEST, chart) if is_digest else (control, join_id(chart, name))
