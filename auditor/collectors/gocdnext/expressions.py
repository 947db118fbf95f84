"""Find references in texts: `${{ NAME }}` (also with `vars.` or `secrets.`), `${{ needs.JOB.outputs.ALIAS }}` (also of
a matrix cell), `${VAR}` and `$VAR`.

The time is linear in the length of the text: no pattern can backtrack.
"""

import re
from collections.abc import Iterator
from typing import Literal

from msgspec import Struct

from auditor.collectors.gocdnext import NEWEST, Version
from auditor.collectors.gocdnext.pipeline import Job
from auditor.readers.text.located import Text
from auditor.readers.text.text_cache import cache_by_text

_NAME = re.compile(r"[A-Za-z_][A-Za-z0-9_]*")
_WITH_NAMESPACE = re.compile(r"(vars|secrets)\.([A-Za-z_][A-Za-z0-9_]*)")
_OUTPUT = re.compile(r"needs\.([A-Za-z0-9_-]+)\.outputs\.([a-z][a-zA-Z0-9_-]*)")
_CELL = re.compile(r"needs\.([A-Za-z0-9_-]+)\.matrix\[([^\[\]]{1,512})\]\.outputs\.([a-z][a-zA-Z0-9_-]*)")
_SHELL = re.compile(r"\$(?:\{([A-Za-z_][A-Za-z0-9_]*)\}?|([A-Za-z_][A-Za-z0-9_]*))")
_SPACE = " \t\n\f\r"


class Reference(Struct, frozen=True):
    """A reference in a text."""

    form: Literal["name", "output", "variable", "other"]
    """`name` and `output` are `${{ }}` expressions, `variable` is `${VAR}` or `$VAR`, `other` is an expression that
    gocdnext cannot resolve."""
    raw: str
    """The reference as written."""
    start: int
    """Its offset in the text."""
    name: str = ""
    """The name of the variable or secret."""
    job: str = ""
    """The job of the output."""
    alias: str = ""
    """The name of the output."""
    cell: str = ""
    """The matrix cell as written, or ""."""
    namespace: str = ""
    """`vars` or `secrets` if the name is looked up only there, or ""."""


def find_references(text: str, version: Version = NEWEST) -> tuple[Reference, ...]:
    """Return all references of a text, in order."""
    references = _parse_references(text)
    if version == NEWEST and ("vars." in text or "secrets." in text):
        return tuple(map(_read_namespace, references))
    return references


def _read_namespace(reference: Reference) -> Reference:
    # upstream: klinux/gocdnext CHANGELOG.md, since 0.110
    match = _WITH_NAMESPACE.fullmatch(reference.name)
    return Reference("name", reference.raw, reference.start, match[2], namespace=match[1]) if match else reference


@cache_by_text
def _parse_references(text: str) -> tuple[Reference, ...]:
    if "$" not in text:
        return ()
    return tuple(sorted([*_find_expressions(text), *_find_variables(text)], key=lambda reference: reference.start))


def _find_expressions(source: str) -> Iterator[Reference]:
    position = 0
    while (start := source.find("${{", position)) >= 0:
        close = source.find("}", start + 3)
        if close < 0:
            return
        if source[close : close + 2] != "}}":
            position = close  # no expression that starts earlier can be complete
            continue
        end = close + 2
        yield _parse_expression(source[start + 3 : close].strip(_SPACE), source[start:end], start)
        position = end


def _parse_expression(body: str, raw: str, start: int) -> Reference:
    if _NAME.fullmatch(body):
        return Reference("name", raw, start, name=body)
    output = _OUTPUT.fullmatch(body)
    if output is not None:
        return Reference("output", raw, start, job=output[1], alias=output[2])
    cell = _CELL.fullmatch(body)
    if cell is not None:
        return Reference("output", raw, start, job=cell[1], alias=cell[3], cell=cell[2])
    return Reference("other", raw, start, name=body)


def _find_variables(source: str) -> Iterator[Reference]:
    for match in _SHELL.finditer(source):
        yield Reference("variable", match[0], match.start(), name=match[1] or match[2])


class JobText(Struct, frozen=True):
    """A text of a job with its key, such as `with.image`, `settings.X`, `variables.X`, `deploy.version` or `script`."""

    key: str
    text: Text

    @property
    def supports_expressions(self) -> bool:
        """Return whether gocdnext resolves `${{ }}` in this text. In `script`, `image` and `uses` it does not."""
        return self.key not in {"script", "image", "uses"}


def job_texts(job: Job, containing: str = "") -> list[JobText]:
    """Return all texts of a job that can contain references, or only those `containing` a text."""
    texts = [
        JobText(key, text)
        for key, text in (("image", job.image), ("uses", job.uses))
        if text and containing in text.text
    ]
    texts += [JobText("script", line) for line in job.script if containing in line.text]
    for prefix, mapping in (("with", job.inputs), ("settings", job.settings), ("variables", job.variables)):
        if mapping:
            texts += [JobText(f"{prefix}.{name}", text) for name, text in mapping.items() if containing in text.text]
    if job.deploy is not None:
        deployed = (("deploy.version", job.deploy.version), ("deploy.revision", job.deploy.revision))
        texts += [JobText(key, text) for key, text in deployed if text and containing in text.text]
    return texts
