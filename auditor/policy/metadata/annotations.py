"""Read METADATA, the comment block directly above `package`, into a Control.

Unknown keys, wrong types and a block that is not directly above `package` are errors with file and line.
"""

import re
from collections.abc import Iterable
from typing import Any, Literal

import msgspec

from auditor.errors import AnnotationError
from auditor.evidence.upgrade.removed_fields import REMOVED_FIELDS
from auditor.model.control import ABSENT, PARTS, Control, Link, Metadata, reads_table
from auditor.model.evidence import KINDS, fields
from auditor.model.record import Record
from auditor.readers.text.decode import Mismatch, decode_node, did_you_mean
from auditor.readers.text.yaml import TextError, parse

_PACKAGE = re.compile(r"^package\s+([a-z_][a-z0-9_.]*)\s*(?:#.*)?$")
_SCOPE_KINDS = ("scope",)


class _Block(Record, frozen=True, kw_only=True):
    title: str
    description: str
    related_resources: list[Link | str] = []
    custom: Metadata
    # Other annotations of OPA, which have no effect.
    scope: Literal["package", "subpackages"] = "package"
    authors: list[Any] = []
    organizations: list[str] = []
    entrypoint: bool = False


def package_of(path: str, source: str) -> tuple[str, int]:
    """Return the package of a module and its line. Raises AnnotationError."""
    for number, line in enumerate(source.splitlines(), 1):
        match = _PACKAGE.match(line)
        if match:
            return match[1], number
        if line.strip() and not line.lstrip().startswith("#"):
            break
    raise AnnotationError(path, 1, 0, "package", "The file must start with a METADATA block and `package NAME`.")


def control_of(path: str, source: str) -> Control:
    """Return the control that a module defines. Raises AnnotationError with the location."""
    package, line = package_of(path, source)
    first, text = _block(path, source, line)
    try:
        documents = parse(text)
        if len(documents) != 1:
            raise AnnotationError(path, first, 0, "metadata", "METADATA must be a YAML mapping.")
        data: _Block = decode_node(_Block, documents[0], "METADATA")
    except TextError as error:
        raise AnnotationError(path, first + max(error.line - 1, 0), 0, "metadata", error.message) from None
    except Mismatch as error:
        hint = f" ({error.hint})" if error.hint else ""
        raise AnnotationError(path, first + error.line - 1, 0, "metadata", error.message + hint) from None
    if not data.custom.processes and (custom := documents[0].get("custom")) and (empty := custom.get("processes")):
        message = "`processes` must contain `gated`, `reviewed` or both. Omit the key for both."
        raise AnnotationError(path, first + empty.line - 1, 0, "metadata", message)
    _check(path, first, package, data)
    return _control(path, line, package, data)


def _block(path: str, source: str, package_line: int) -> tuple[int, str]:
    """Return the YAML text of the METADATA block, and the number of its first line."""
    lines = source.splitlines()
    start = package_line - 2
    while start >= 0 and lines[start].startswith("#"):
        start -= 1
    block = lines[start + 1 : package_line - 1]
    if not block or block[0].strip() != "# METADATA":
        raise AnnotationError(path, package_line, 0, "metadata", "Add a `# METADATA` block directly above `package`.")
    return start + 3, "\n".join(line[2:] if line.startswith("# ") else line[1:] for line in block[1:])


def suggestion(word: str, known: Iterable[str]) -> str:
    """Return a suggestion to append to a message, "" if there is none."""
    hint = did_you_mean(word, known)
    return f" ({hint})" if hint else ""


def _check(path: str, line: int, package: str, data: _Block) -> None:
    def metadata_error(message: str) -> AnnotationError:
        return AnnotationError(path, line, 0, "metadata", message)

    if not re.fullmatch(r"controls\.[a-z][a-z0-9_]*\.[a-z][a-z0-9_]*", package):
        raise metadata_error(f"The package of a control must be `controls.FAMILY.NAME`, not `{package}`.")
    if not data.custom.aspects:
        raise metadata_error("`aspects` must contain at least one of `design`, `implementation` and `operation`.")
    if data.custom.apart and len(data.custom.aspects) > 1:
        raise metadata_error("`apart` is only allowed for a control with one aspect.")
    if data.custom.prerequisite not in {None, 1, 2, 3, 4, 5}:
        raise metadata_error("`prerequisite` must be a number from 1 to 5.")
    for part in data.custom.essential or ():
        if data.custom.prerequisite != PARTS[part]:
            raise metadata_error(f"The essential part `{part}` needs `prerequisite: {PARTS[part]}`.")
    if data.custom.safeguard and (data.custom.essential or data.custom.prerequisite is None):
        raise metadata_error("`safeguard: true` is only allowed with `prerequisite`, and without `essential`.")
    if data.custom.step not in {1, 2, 3}:
        raise metadata_error("`step` must be 1, 2 or 3.")
    custom = data.custom
    marked = [name.removeprefix(ABSENT) for name in (*custom.reads, *custom.looks_up)]
    for name in [*custom.subjects, *marked, *(custom.follows or ())]:
        kind, field = [*name.split("."), ""][:2]
        if kind not in KINDS and kind not in _SCOPE_KINDS:
            form = " (Use the form `TYPE`, `TYPE.FIELD`, or in `reads` and `looks_up` also `absent TYPE`.)"
            raise metadata_error(f"Unknown fact type `{kind}`{form if ' ' in kind else suggestion(kind, KINDS)}")
        # The policies of stored runs can name a removed field. `check` refuses other policies that read one.
        if kind in KINDS and field and field not in fields(kind) and name not in REMOVED_FIELDS:
            raise metadata_error(f"The fact type `{kind}` has no field `{field}`{suggestion(field, fields(kind))}")
    if reads_table(names := [*custom.subjects, *marked]):
        if custom.prerequisite:
            raise metadata_error("A control that reads `readiness` runs after the marks. Remove `prerequisite`.")
        if custom.per != "organization":
            raise metadata_error("A control that reads `readiness` needs `per: organization`, to get all services.")
        if any(name.partition(".")[0] == "waiver" for name in names):
            raise metadata_error("A control cannot read both `readiness` and `waiver`. Write one control for each.")
    if not custom.subjects:
        raise metadata_error("`subjects` must list the fact types that determine the resources.")


def _control(path: str, line: int, package: str, data: _Block) -> Control:
    custom = msgspec.structs.asdict(data.custom)
    custom["remediation"] = data.custom.remediation.strip()
    return Control(
        **custom,
        id=package.removeprefix("controls."),
        title=data.title,
        description=data.description.strip(),
        links=[Link(ref=link) if isinstance(link, str) else link for link in data.related_resources],
        path=path,
        line=line,
    )
