"""The two halves of an audit, for callers that load the configuration and the policies themselves.

`auditor.api` also finds the configuration and releases its resources.
"""

from auditor.collect import collect
from auditor.policy.evaluation import evaluate

__all__ = ["collect", "evaluate"]
