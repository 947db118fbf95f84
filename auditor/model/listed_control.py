"""The output of `auditor controls --format json`."""

from auditor.model.control import Control

CONTROLS_VERSION = "2"


class ListedControl(Control, frozen=True, kw_only=True):
    """A control in the output of `auditor controls --format json`."""

    schema_version: str = CONTROLS_VERSION
    """Version of this format. It is in each control, because all keys of the document are control IDs."""


ListedControls = dict[str, ListedControl]
"""Control ID -> control."""
