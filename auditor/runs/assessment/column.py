"""The description of a column in a table for assessors."""

from typing import Literal, NamedTuple

Kind = Literal["text", "number", "time", "date"]


class Column(NamedTuple):
    """A column of a table. Its cells can be empty."""

    name: str
    width: int
    description: str
    kind: Kind | tuple[str, ...] = "text"
    """Type of the cells, or all their values."""
    heading: str = ""
    """Heading in the workbook, if it differs from the name."""

    @property
    def title(self) -> str:
        """Return the heading in the workbook."""
        return self.heading or self.name
