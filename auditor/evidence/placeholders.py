"""Find the placeholders of fixes, such as `FILL_IN_HOST`. A fact with a placeholder causes no passed result."""

import re
from collections.abc import Iterable, Iterator, Mapping

import msgspec

from auditor.model.facts.rollouts import Analysis, AnalysisTemplate
from auditor.model.gap import Gap, gap_at
from auditor.model.place import At
from auditor.model.record import Fact

NAMES = (
    *("ADDRESS", "BRANCH", "BUILDER", "CLAIM", "COMMAND", "DIGEST", "HOST", "ID", "IMAGE", "INGRESS", "KEY", "NAME"),
    *("NUMBER", "OPTIONS", "PORT", "PUBLIC_KEY", "QUERY", "REPOSITORY", "SECRET", "SUBJECT", "TAG", "TARGET_PORT"),
    *("CONTEXT", "COUNTER", "DEPLOY_JOB", "IMAGE_NAME", "JOB", "NAMESPACE", "SERVICE", "TEAM", "TRUSTED_ROOT", "URL"),
)
"""What follows `FILL_IN_` in the texts for files. Other names can belong to the templates of a repository."""
_PLACEHOLDER = re.compile(
    rf"\bFILL_IN_(?:{'|'.join(NAMES)})\b|(?:(?<=@sha256:)<64|(?<=@)<40) hexadecimal digits>(?=\s*$)"
)
_COMMENT = re.compile(r"# |(?:^|\s)(?:#|// (?![\"']))")
"""The start of a comment. Before a string, `//` is an operator of jq."""
_MARKS = (b"FILL_IN_", b" hexadecimal digits>")


class Placeholder(msgspec.Struct, frozen=True):
    """A placeholder in a file."""

    name: str
    line: int
    parents: tuple[int, ...]
    """The first lines of the indented blocks that contain it."""


def find_in_value(value: str) -> str:
    """Return the placeholder in the value of a setting, or ""."""
    if value.strip() == "...":
        return "..."
    return next((each.name for each in find_placeholders(value.encode(errors="replace"))), "")


def find_placeholders(text: bytes) -> Iterator[Placeholder]:
    """Yield the placeholders in a file, except those in comments."""
    lines = text.decode(errors="replace").split("\n") if any(mark in text for mark in _MARKS) else []
    blocks: dict[int, int] = {}
    for number, line in enumerate(lines, 1):
        code = _COMMENT.split(line)[0]
        if not code.strip():
            continue
        indent = len(code) - len(code.lstrip())
        blocks = {outer: first for outer, first in blocks.items() if outer < indent} | {indent: number}
        if match := _PLACEHOLDER.search(code):
            yield Placeholder(match[0], number, tuple(blocks.values()))


def find_gap(
    kind: str, identity: str, fact: Fact, places: Iterable[At], by_source: Mapping[str, list[Placeholder]]
) -> Gap | None:
    """Return a gap if a fact depends on a placeholder."""
    for at, holder, name in _list_in_fact(fact, places, by_source):
        reason, hint = f"{holder} still contains the placeholder `{name}`.", f"Replace `{name}` with your value."
        return gap_at(
            at,
            kind,
            identity,
            reason,
            "file.placeholder",
            hint=hint,
            unapplied=True,
            origin=fact.origin,
            values=(name,),
        )
    return None


def _list_in_fact(
    fact: Fact, places: Iterable[At], by_source: Mapping[str, list[Placeholder]]
) -> Iterator[tuple[At, str, str]]:
    """Yield the location, the containing part and the name of each placeholder in the lines or values of a fact."""
    for metric in fact.metrics if isinstance(fact, Analysis | AnalysisTemplate) else ():
        if metric.placeholder:
            yield metric.at, f"Metric `{metric.name}`", metric.placeholder
    if not by_source or fact.origin != "file":
        return
    content = msgspec.json.encode(fact).decode()
    lowered = content.lower()
    for at in places:
        for each in by_source.get(at.source, ()):
            if each.line == at.line or (at == fact.at and at.line in each.parents) or each.name.lower() in lowered:
                yield At(source=at.source, line=each.line), f"Line {each.line}", each.name
    if match := _PLACEHOLDER.search(content):  # from another file, such as the values of a chart
        yield fact.at, "A value of this resource", match[0]
