"""The two halves of an audit, for callers that load the configuration and the policies themselves.

New code uses `auditor.api`, which also finds the configuration and releases its resources.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence

from auditor import collect as collecting
from auditor.collect.baseline_evidence import BaselineEvidence
from auditor.collect.cache import CollectorCache
from auditor.collect.settings import check_selection, reconfigure
from auditor.config import Configuration
from auditor.model.evidence import Assumed, Evidence
from auditor.policy.evaluation import LoadedPolicies as Loaded
from auditor.policy.evaluation import evaluate
from auditor.policy.library import Library
from auditor.readers.http.response_store import ResponseStore

__all__ = ["Loaded", "check_selection", "collect", "evaluate", "reconfigure"]


def collect(
    configuration: Configuration,
    library: Library,
    *,
    as_of: str,
    only: Sequence[str] = (),
    progress: Callable[[str], None] = lambda _: None,
    assumed: Sequence[Assumed] = (),
    answers: ResponseStore | None = None,
    given: BaselineEvidence | None = None,
    again: CollectorCache | None = None,
    probe: bool = False,
) -> Evidence:
    """Return the evidence. `given` replaces all sources except files, and `again` reuses what was read in a similar
    folder. The other arguments are those of `auditor.collect.collect`."""
    reader = collecting.Reader(earlier_evidence=given, collector_cache=again)
    return collecting.collect(
        configuration,
        library,
        as_of=as_of,
        only=only,
        probe=probe,
        assumed=assumed,
        answers=answers,
        progress=progress,
        reader=reader,
    )
