"""List the jobs of a matrix that an expression computes, such as `fromJSON(needs.plan.outputs.matrix)`."""

import itertools

from auditor.collectors.github_actions.values.lookup import Lookup
from auditor.readers.github_expressions.values import Member

MAX_LEGS = 32


def list_computed_legs(lookup: Lookup) -> list[dict[str, Member]]:
    """Return the computed values of each job of a matrix, [] if they are unknown or too many. `exclude` is ignored."""
    matrix = lookup.node.job.matrix
    computed = {key: text for key, text in matrix.computed.items() if ":" not in key} if matrix is not None else {}
    if computed:
        options = itertools.product(*(lookup.value_of(text).options for text in computed.values()))
        documents: list[object] = [
            dict(zip(computed, values, strict=True)) for values in itertools.islice(options, MAX_LEGS + 1)
        ]
    else:
        whole = matrix.computed.get(":0") if matrix is not None else None
        documents = list(lookup.value_of(whole).options) if whole is not None else []
    expanded = list(map(_expand, documents))
    legs = [leg for each in expanded for leg in each]
    return legs if all(expanded) and len(legs) <= MAX_LEGS else []


def _expand(matrix: object) -> list[dict[str, Member]]:
    """Return the jobs of a matrix that has either lists of values or `include`, [] for any other one."""
    if not isinstance(matrix, dict) or not all(isinstance(values, list) for values in matrix.values()):
        return []
    vectors = {key.lower(): values for key, values in matrix.items() if key != "exclude"}
    if "include" in vectors:
        legs = vectors["include"]
        is_plain = len(vectors) == 1 and all(isinstance(leg, dict) for leg in legs)
        return [{key.lower(): value for key, value in leg.items()} for leg in legs] if is_plain else []
    combinations = itertools.islice(itertools.product(*vectors.values()), MAX_LEGS + 1)
    return [dict(zip(vectors, values, strict=True)) for values in combinations]
