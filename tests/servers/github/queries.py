"""The GraphQL API: GitHub's original schema validates queries, resolvers.py provides the data, and the costs follow
GitHub's formula."""

import functools
import gzip
from collections.abc import Iterator
from typing import Any

from graphql import (
    DocumentNode,
    FieldNode,
    GraphQLError,
    GraphQLResolveInfo,
    GraphQLSchema,
    OperationDefinitionNode,
    VariableNode,
    build_schema,
    execute,
    get_named_type,
    parse,
    validate,
)  # fmt: skip

from tests.servers.github import resolvers
from tests.servers.github.access import Call, Refused
from tests.servers.github.shapes import SCHEMAS


@functools.cache
def schema() -> GraphQLSchema:
    text = gzip.decompress((SCHEMAS / "schema.graphql.gz").read_bytes()).decode()
    return build_schema(text, assume_valid=True, assume_valid_sdl=True, no_location=True)


@functools.lru_cache(maxsize=256)
def _parse_and_validate(query: str) -> tuple[DocumentNode, list[GraphQLError]]:
    document = parse(query)
    return document, validate(schema(), document)


class NotServed(Exception):
    """The fake server does not support a field that GitHub has."""


TOO_MUCH = {"type": "RESOURCE_LIMITS_EXCEEDED", "message": "Resource limits for this query exceeded."}


def answer(call: Call, quota: dict[str, int], most: int) -> tuple[dict[str, Any], int]:
    """Return the body and the number of points used. Raises NotServed without a resolver.

    - `quota`: the values of `rateLimit`, except for the cost.
    - `most`: the maximum number of entries in a query.
    """
    asked = call.body or {}
    try:
        document, wrong = _parse_and_validate(asked.get("query") or "")
    except GraphQLError as error:
        return _failed(error), 1
    if wrong:
        return _failed(*wrong), 1
    variables = asked.get("variables") or {}
    try:
        sizes = [*_connections(document, variables)]
    except GraphQLError as error:
        return _failed(error), 1
    cost = max(1, round(sum(count for count, _ in sizes) / 100))
    if sum(count * size for count, size in sizes) > most:
        return {"errors": [TOO_MUCH]}, cost
    limits = {
        **quota,
        "remaining": quota["limit"] - quota["used"] - cost,
        "used": quota["used"] + cost,
        "cost": cost,
        "nodeCount": sum(count * size for count, size in sizes),
    }
    root = resolvers.query(call, limits)
    got = execute(schema(), document, root, variable_values=variables, field_resolver=_resolve)
    for error in got.errors or []:
        if error.original_error and not isinstance(error.original_error, Refused | GraphQLError):
            raise error.original_error
    return {"data": got.data, **(_failed(*got.errors) if got.errors else {})}, cost


def _resolve(source: Any, info: GraphQLResolveInfo, **arguments: Any) -> Any:
    if info.field_name not in source:
        raise NotServed(f"tests/servers/github/resolvers.py has no {info.parent_type.name}.{info.field_name}")
    value = source[info.field_name]
    return value(**arguments) if callable(value) else value


def _failed(*errors: GraphQLError) -> dict[str, Any]:
    return {
        "errors": [
            {
                "type": getattr(one.original_error, "kind", None)
                or (one.extensions or {}).get("type", "undefinedField"),
                "path": one.path or [],
                "locations": [{"line": at.line, "column": at.column} for at in one.locations or []],
                "message": one.message,
            }
            for one in errors
        ]
    }


def _connections(document: Any, variables: dict[str, Any]) -> Iterator[tuple[int, int]]:
    """Return for each connection in the query how often it is requested, and the number of entries each time."""
    fragments = {one.name.value: one for one in document.definitions if not isinstance(one, OperationDefinitionNode)}
    defaults = {
        one.variable.name.value: one.default_value
        for top in document.definitions
        if top not in fragments.values()
        for one in top.variable_definitions or ()
    }

    def size(field: FieldNode) -> int:
        for one in field.arguments or ():
            if one.name.value in ("first", "last"):
                value = one.value
                if isinstance(value, VariableNode):
                    name = value.name.value
                    return int(variables[name] if name in variables else getattr(defaults.get(name), "value", 0))
                return int(getattr(value, "value", 0))
        return 0

    def walk(node: Any, parent: Any, times: int) -> Iterator[tuple[int, int]]:
        for one in node.selection_set.selections if node.selection_set else ():
            if not isinstance(one, FieldNode):
                inner = one if one.kind == "inline_fragment" else fragments[one.name.value]
                yield from walk(
                    inner, schema().get_type(inner.type_condition.name.value) if inner.type_condition else parent, times
                )
                continue
            field = getattr(parent, "fields", {}).get(one.name.value)
            kind = get_named_type(field.type) if field else None
            if kind is None or not kind.name.endswith("Connection"):
                yield from walk(one, kind, times)
                continue
            entries = size(one)
            if not 1 <= entries <= 100:
                known = "EXCESSIVE_PAGINATION" if entries else "MISSING_PAGINATION_BOUNDARIES"
                raise GraphQLError(
                    f"`{one.name.value}` needs `first` or `last` from 1 to 100.", one, extensions={"type": known}
                )
            yield times, entries
            yield from walk(one, kind, times * entries)

    for top in document.definitions:
        if isinstance(top, OperationDefinitionNode):
            found = [*walk(top, schema().query_type, 1)]
            if sum(times * entries for times, entries in found) > 500_000:
                raise GraphQLError(
                    "This query requests more than the 500,000 nodes that are allowed.",
                    top,
                    extensions={"type": "MAX_NODE_LIMIT_EXCEEDED"},
                )
            yield from found
