"""The contents of a trace: sections with statements."""

from typing import Literal

from msgspec import Struct

from auditor.words import plural


class Statement(Struct, frozen=True, kw_only=True):
    """A sentence without a full stop."""

    text: str
    state: Literal["", "pass", "fail", "unknown"] = ""
    """Assessment of the statement. `unknown` is a gap."""
    fix: str = ""
    """Instruction that closes the gap."""
    place: str = ""
    """File and line, or the request to a server."""
    page: str = ""
    """URL for people."""


def unknown(text: str, fix: str) -> Statement:
    """Return the statement for a gap."""
    return Statement(text=text, state="unknown", fix=fix)


class Section(Struct, frozen=True):
    """A section with its title."""

    title: str
    statements: list[Statement]


class Page(Struct, frozen=True, kw_only=True):
    """The trace of an image or a workload."""

    name: str
    """REPOSITORY:TAG or REPOSITORY of an image, or the ID of a workload."""
    as_of: str
    sections: list[Section]

    @property
    def ending(self) -> str:
        """Return the number of gaps, as a sentence without a full stop."""
        gaps = sum(statement.state == "unknown" for section in self.sections for statement in section.statements)
        return f"The trace has {plural(gaps, 'gap')}" if gaps else "The trace is complete"
