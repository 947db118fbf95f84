"""Determine whether the inputs of a call select an environment other than production."""

import re
from collections.abc import Iterable
from itertools import pairwise

from msgspec.structs import replace

from auditor.analysis.vocabulary.stages import (
    ENVIRONMENT_PARENTS,
    ends_with_other_environment,
    may_be_product_name,
    resembles_production,
)
from auditor.collectors.github_actions.calls.expand import JobNode
from auditor.collectors.github_actions.values.lookup import Lookup

_SOURCE = re.compile(
    r"(?i)(?<![a-z])(?:artifacts?|base|build|cache|docker\w*|e2e|ecr|from|images?|origin|registry|source|src|tags?|tests?)"
    r"(?![a-z])"
)
"""Words in the name of an input that describes what is deployed, and not where. Production can promote from staging."""
_PLACE = re.compile(r"(?i)(?:^|[_-])(?:account|cluster|namespace|overlay|stack|workspace)(?:[_-]?name)?$")
_PATH = re.compile(r"[\w.-]+(?:/[\w.-]*)+")
_REF = re.compile(r"(?i)branch|(?<![a-z])ref(?![a-z])")


def is_called_for_other_stage(nodes: Iterable[JobNode], lookup: Lookup) -> bool:
    """Return whether an input of a call names another stage, and none names production. `nodes`: a job and its callers."""
    inputs = [
        (name, replace(lookup, node=node, call=None)(("inputs", name.lower())).texts or ())
        for node in nodes
        if node.caller is not None
        for name in node.caller.job.inputs
        if not _SOURCE.search(name)
    ]
    is_other = any(values and all(_names_other_stage(name, value) for value in values) for name, values in inputs)
    return is_other and not any(resembles_production(value) for _, values in inputs for value in values)


def _names_other_stage(name: str, value: str) -> bool:
    """Return whether an input selects another stage, as `account: dev` and `path: env/dev/shop` do."""
    if not _PATH.fullmatch(value):
        return bool(_PLACE.search(name)) and ends_with_other_environment(value) and not may_be_product_name(value)
    parts = pairwise(["", *value.removesuffix(".tfvars").split("/")])
    return any(
        parent in ENVIRONMENT_PARENTS or not (_REF.search(name) or "test" in part or may_be_product_name(part))
        for parent, part in parts
        if part.isalnum() and ends_with_other_environment(part)
    )
