"""Expand `for_each`, `count` and `dynamic` blocks, as far as the files determine their values."""

import json
from collections.abc import Iterator
from dataclasses import replace
from itertools import chain, islice
from pathlib import Path
from typing import Any, NamedTuple

import msgspec

from auditor.collectors.terraform.modules import Folder, Resource
from auditor.collectors.terraform.values import LOOPS, Values, to_text
from auditor.collectors.terraform.variable_files import list_variants
from auditor.readers.text.hcl.tree import Block, Body, Expr
from auditor.readers.text.word_lists import WordLists

_LISTS = WordLists(__file__, "instances.yaml")

MAX_INSTANCES = 100
"""Maximum number of instances in a folder. A resource with more instances is not expanded, and its `each` is
unknown."""
_ACCESS_ARGUMENTS = _LISTS.words("access_arguments")
"""Arguments that determine who has access."""


class ModuleCall(NamedTuple):
    """A folder as seen from one call of its module."""

    root: Path
    """The folder in which Terraform is run."""
    name: str
    """The address of the module (`module.x["a"].`), or "" for the root folder itself."""
    folder: Folder
    variable_files: str = ""
    """The files that `-var-file` selects in the root folder."""


def list_instances(folder: Folder) -> Iterator[Resource]:
    """Yield the resources of a folder. A resource that gives access to different identities for each key yields an
    instance for each."""
    remaining = MAX_INSTANCES
    for original in folder.resources.values():
        resource = replace(original, body=expand_dynamic_blocks(original.body, Values(folder)))
        is_expanded = not resource.data and _has_loop_access(resource.body)
        if is_expanded and has_no_instances(resource, folder):
            continue
        by_name = instances_by_key(resource, folder) if is_expanded else {}
        if by_name and len(by_name) <= remaining:
            remaining -= len(by_name)
            yield from (
                replace(instance, body=expand_dynamic_blocks(instance.body, Values(folder)))
                for instance in by_name.values()
            )
        else:
            yield resource


def has_no_instances(resource: Resource, folder: Folder) -> bool:
    """Return whether `for_each` or `count` is empty. An empty default in a root folder may be replaced elsewhere."""
    values = Values(folder)
    is_empty = values.attribute(resource.body, "for_each") in ([], {}) or values.attribute(resource.body, "count") == 0
    return is_empty and not values.root_defaults


def instances_by_key(resource: Resource, folder: Folder) -> dict[str, Resource]:
    """Return the instances of a resource by key, with the values of `each` or `count`. Empty if it has none or they are
    unknown."""
    values = Values(folder)
    count = values.attribute(resource.body, "count")
    if type(count) is int and 0 < count <= MAX_INSTANCES:
        return {str(index): _build_instance(resource, index, {"count": {"index": index}}) for index in range(count)}
    elements = values.attribute(resource.body, "for_each")
    if isinstance(elements, list) and all(isinstance(element, str) for element in elements):
        elements = {element: element for element in elements}
    if not isinstance(elements, dict) or len(elements) > MAX_INSTANCES:
        return {}
    return {
        to_text(key): _build_instance(resource, to_text(key), {"each": {"key": to_text(key), "value": value}})
        for key, value in elements.items()
    }


def expand_dynamic_blocks(body: Body, values: Values) -> Body:
    """Replace `dynamic` blocks by the blocks that they generate. Blocks with unknown values are not replaced."""
    if not any(block.type == "dynamic" for block in _walk_blocks(body)):
        return body
    blocks: list[Block] = []
    for block in body.blocks:
        generated = _generate_blocks(block, values) if block.type == "dynamic" else None
        blocks += [
            Block(expanded.type, expanded.labels, expand_dynamic_blocks(expanded.body, values))
            for expanded in ([block] if generated is None else generated)
        ]
    return Body(body.line, body.column, body.attributes, blocks)


def _walk_blocks(body: Body) -> Iterator[Block]:
    for block in body.blocks:
        yield block
        yield from _walk_blocks(block.body)


def _generate_blocks(block: Block, values: Values) -> list[Block] | None:
    elements, iterator = values.attribute(block.body, "for_each"), block.body.attributes.get("iterator")
    content = next((element.body for element in block.body.blocks if element.type == "content"), None)
    if content is None or not block.labels or not isinstance(elements, (list, dict)) or len(elements) > MAX_INSTANCES:
        return None
    name = block.labels[0] if iterator is None else str(iterator.value)
    pairs = (
        elements.items()
        if isinstance(elements, dict)
        else [(element if isinstance(element, str) else index, element) for index, element in enumerate(elements)]
    )
    return [
        Block(block.labels[0], [], _substitute_body(content, {name: {"key": key, "value": value}}))
        for key, value in pairs
    ]


def list_module_calls(
    folder: Folder, cache: dict[Path, list[ModuleCall]] | None = None, *, with_inputs: bool = False
) -> list[ModuleCall]:
    """Return the folder once for each call of its module, with the arguments of that call. Return it unchanged if there
    are no calls, or too many.

    `with_inputs`: include the calls outside of the configured paths, and each combination of variable files.
    """
    cache = {} if cache is None else cache
    if folder.path not in cache:
        fallback = replace(folder, unread="it has too many inputs") if with_inputs else folder
        cache[folder.path] = [ModuleCall(folder.path, "", fallback)]  # ends the recursion if the module calls itself
        callers = folder.callers + (folder.outside_callers if with_inputs else [])
        calls: Iterator[ModuleCall] = (
            instance
            for caller, call in callers
            for outer in list_module_calls(caller, cache, with_inputs=with_inputs)
            for instance in _expand_call(folder, call, outer)
        )
        # beside calls, only an unreadable file is a further input
        if not folder.callers or (with_inputs and None in folder.variable_files.values()):
            variants = list_variants(folder) if with_inputs else [("", folder)]
            roots = (ModuleCall(folder.path, "", variant, name) for name, variant in variants)
            calls = chain(calls, (root for root in roots if not callers or root.folder.unread))
        listed = list(islice(calls, MAX_INSTANCES + 1))
        if len({(call.root, call.name, call.variable_files) for call in listed}) == len(listed) <= MAX_INSTANCES:
            cache[folder.path] = listed
    return cache[folder.path]


def _expand_call(folder: Folder, call: Resource, outer: ModuleCall) -> Iterator[ModuleCall]:
    """Yield the folder for each instance of a module call in `outer`."""
    if any(map(_uses_loop_variable, call.body.attributes.values())) and has_no_instances(call, outer.folder):
        return
    for instance in instances_by_key(call, outer.folder).values() or [call]:
        called = enter_module(folder, instance, outer.folder)
        yield outer._replace(name=called.address, folder=called)


def enter_module(module: Folder, call: Resource, caller: Folder) -> Folder:
    """Return a module with the arguments of one instance of a call."""
    return replace(module, callers=[(caller, call)], address=f"{caller.address}module.{call.name}.")


def _build_instance(resource: Resource, key: str | int, names: dict[str, Any]) -> Resource:
    body = _substitute_body(resource.body, names)
    body.attributes.pop("for_each", None)
    body.attributes.pop("count", None)
    return replace(resource, name=f"{resource.name}[{json.dumps(key, ensure_ascii=False)}]", body=body)


def _has_loop_access(body: Body) -> bool:
    return any(
        _uses_loop_variable(value) for name, value in body.attributes.items() if name in _ACCESS_ARGUMENTS
    ) or any(_has_loop_access(block.body) for block in body.blocks)


def _uses_loop_variable(expr: Expr) -> bool:
    if expr.kind == "name":
        return expr.value in {"each", "count"}
    return any(map(_uses_loop_variable, [*expr.items, *(part for pair in expr.pairs for part in pair)]))


def _substitute_body(body: Body, names: dict[str, Any]) -> Body:
    attributes = {name: _substitute(value, names) for name, value in body.attributes.items()}
    blocks = [Block(block.type, block.labels, _substitute_body(block.body, names)) for block in body.blocks]
    return Body(body.line, body.column, attributes, blocks)


def _substitute(expr: Expr, names: dict[str, Any]) -> Expr:
    """Replace `each` or `count` by their values in an expression."""
    if expr.kind == "name" and expr.value in names:
        return msgspec.structs.replace(expr, kind="literal", value=names[expr.value])
    items = [_substitute(item, names) for item in expr.items[:1]]
    if expr.kind in LOOPS:
        names = {name: value for name, value in names.items() if name not in expr.value}
    pairs = [(_substitute(key, names), _substitute(value, names)) for key, value in expr.pairs]
    return msgspec.structs.replace(
        expr, items=[*items, *(_substitute(item, names) for item in expr.items[1:])], pairs=pairs
    )
