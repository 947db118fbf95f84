"""Results and marks that rest on a custom control instead of a built-in one: what they cover, and their sentences."""

from collections.abc import Iterator, Sequence

from auditor.model.control import is_built_in
from auditor.model.ids import prefixes
from auditor.model.record import ORGANIZATION
from auditor.model.report import AskedControl
from auditor.words import inflect, join_words


def list_covering(resource: str) -> Iterator[str]:
    """Yield the IDs for which a result of a replacement covers a resource: its own, and those of what contains it."""
    for path in prefixes(resource):
        cluster, _, namespace = path.rpartition("/")
        yield from (path, f"{cluster}/Namespace/{namespace}")
    yield ORGANIZATION


def name_controls(names: Sequence[str]) -> str:
    """Return "your control `team.verifier`"."""
    return f"your {inflect(len(names), 'control')} {_quote(names)}"


def describe_proof(name: str, control: AskedControl) -> str:
    """Return what a passed result of a control states. Empty unless it replaces a control or proves an essential part."""
    if is_built_in(name) or not (control.replaces or control.essential):
        return ""
    return f"Based on {name_controls([name])}" + (
        f", which replaces {_quote(control.replaces)}." if control.replaces else "."
    )


def describe_replacement(name: str, control: AskedControl) -> str:
    """Return which built-in controls a control replaces, "" if it replaces none."""
    return f"`{name}` replaces the built-in {_quote(control.replaces)}." if control.replaces else ""


def _quote(names: Sequence[str]) -> str:
    return join_words([f"`{name}`" for name in names])
