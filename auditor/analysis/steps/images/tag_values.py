"""Determine whether a tag that is a variable, an output or an expression can be `latest`, or is not resolved."""

from __future__ import annotations

from auditor.analysis.steps.context import JobContext
from auditor.analysis.steps.images.tags import tag_kind
from auditor.readers.text.references import is_reference
from auditor.readers.text.regex import compile_lazily

_MAX_DEPTH = 4
_DEFAULT = compile_lazily(r"\$\{(\w+):?[-=]([\w.-]+)\}")
_OF_RUN = compile_lazily(
    r"(?i)branch|commit|uuid|random|timestamp|(?<![a-z])(?:date(?:time)?|hash|id|now|num|number|ref|sha|slug|time)(?![a-z])"
)
"""Words for values that describe a run. They are neither `latest` nor a version."""


def list_tag_values(tag: str, context: JobContext, depth: int = 0) -> tuple[str, ...]:
    """Return the texts that a tag can have. A reference remains if the files do not show its values."""
    if depth > _MAX_DEPTH or not is_reference(tag):
        return (tag,)
    values = [value for value in _list_direct_values(tag, context) if value]
    if not values or values == [tag]:
        return (tag,)
    found = (list_tag_values(value, context, depth + 1) if value != tag else (tag,) for value in values[:8])
    return tuple(dict.fromkeys(value for each in found for value in each))


def _list_direct_values(tag: str, context: JobContext) -> tuple[str, ...]:
    if default := _DEFAULT.fullmatch(tag):
        return context.variables.get(default[1]) or (default[2],)
    references = context.references(tag)
    if len(references) != 1 or references[0].text != tag:
        return ()
    reference = references[0]
    if reference.form == "output":
        job = context.earlier_jobs.get(reference.job)
        return job.tag_values.get(reference.name, ()) if job is not None else ()
    return context.variables.get(reference.name, ()) if reference.form == "variable" else context.list_results(tag)


def is_unresolved(value: str, context: JobContext) -> bool:
    """Return whether a value of a tag can be `latest` or a version. A tag with a literal part is neither."""
    kind = tag_kind(value, context)
    return kind == "release" or (kind == "other" and is_reference(value) and not _OF_RUN.search(value))
