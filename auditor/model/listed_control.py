"""The output of `auditor controls --format json`."""

from auditor.model.control import Control

CONTROLS_VERSION = "1"


class ListedControl(Control, frozen=True, kw_only=True):
    """A control in the output of `auditor controls --format json`."""

    population: list[str]
    """Same as `subjects`."""
    requires: list[str]
    """Entries of `reads` without `absent`."""
    finds: list[str]
    """Fact types that `reads` lists with `absent`."""
    consults: list[str]
    """Entries of `looks_up` without `absent`."""
    seeks: list[str]
    """Fact types that `looks_up` lists with `absent`."""
    population_how: str
    """Same as `subjects_description`."""
    schema_version: str = CONTROLS_VERSION
    """Version of this format. It is in each control, because all keys of the document are control IDs."""


ListedControls = dict[str, ListedControl]
"""Control ID -> control."""
