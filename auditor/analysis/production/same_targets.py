"""Find the changes that have the same key and the same target as a production deployment."""

from __future__ import annotations

from collections.abc import Iterable, Mapping

from auditor.analysis.production.changes import Change, list_credentials
from auditor.readers.text.regex import compile_lazily

_TARGET = compile_lazily(
    r"(?<![^\s=])\$\{\{ *(?:secrets|vars)\."
    r"((?:\w+_)?(?:APP|APPLICATION|FUNCTION|SERVICE|SITE|STACK|WEBAPP)(?:_ID|_NAME)?) *\}\}(?!\S)"
)
"""An argument that is only the stored name of an application. A server or cloud project can contain several stages."""
_VARIABLE = compile_lazily(r"\$\{(\w+)\}")

Target = tuple[str, str, frozenset[str]]
"""The environment of a job, a credential, and the secrets or variables that name the target."""


def list_stored_targets(change: Change) -> set[Target]:
    """Return the target that a change selects with stored values, for each of its credentials."""
    job, clues = change.job, change.job.clues(change.touch.at)
    values = {name: " ".join(texts) for name, texts in job.context.variables.items()}
    values |= {name: value for name, _, value in (word.partition("=") for word in clues.assignments)}
    text = _VARIABLE.sub(lambda found: values.get(found[1], ""), " ".join(clues.arguments))
    names = frozenset(_TARGET.findall(text))
    credentials = list_credentials(change.touch, job) - names if names else ()
    return {(job.context.environment.lower(), credential, names) for credential in credentials}


def list_same_targets(doubtful: Mapping[int, Change], production: Iterable[Change]) -> list[int]:
    """Return the keys of the doubtful changes that have the key and target of a production deployment."""
    deployments = (change for change in production if change.touch.verb == "deploy")
    targets = {target for change in deployments for target in list_stored_targets(change)} if doubtful else set()
    return [
        index
        for index, change in (doubtful.items() if targets else ())
        if not (change.job.is_for_requests or change.job.clues(change.touch.at).is_possible)
        and not targets.isdisjoint(list_stored_targets(change))
    ]
