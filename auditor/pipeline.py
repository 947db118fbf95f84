"""The two halves of an audit, for callers that load the configuration and the policies themselves.

`auditor.api` has all other options. It also finds the configuration and releases its resources.
"""

from auditor import collect as collecting
from auditor.config import Configuration
from auditor.model import Evidence, Report
from auditor.policy import evaluation
from auditor.policy.library import Library

__all__ = ["collect", "evaluate"]


def collect(configuration: Configuration, library: Library, *, as_of: str) -> Evidence:
    """Return everything that the configured sources contain. `as_of`: the time of the audit. Raises AuditorError."""
    return collecting.collect(configuration, library, as_of=as_of)


def evaluate(evidence: Evidence, library: Library) -> Report:
    """Return the report of the evidence. Raises AuditorError."""
    return evaluation.evaluate(evidence, library)
