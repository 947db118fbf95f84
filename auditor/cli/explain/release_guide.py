"""The guide to the release workflow, which fixes refer to as `auditor explain release-workflow SECTION`."""

import re

from auditor.errors import UsageError
from auditor.package_data import data_folder

_LINK = re.compile(r"\[([^]]+)\](?:\(([^)]+)\)|\[([^]]+)\])")
_DEFINITION = re.compile(r"^\[([^]]+)\]: (.+)\n?", re.MULTILINE)
_EXAMPLE = "## A complete example"
"""The heading from which on the guide describes the example service."""
_DEMO = "../../fixtures/demo/"


def read_guide(section: str) -> str:
    """Return a section, or all of the guide for "", with the paths of its files on this machine. Raises UsageError."""
    whole = (data_folder("docs") / "guides/release-workflow.md").read_text("utf-8")
    targets, text = dict(_DEFINITION.findall(whole)), _DEFINITION.sub("", whole)
    if section:
        parts = {
            part.partition("\n")[0].lower().replace(":", "").replace(" ", "-"): part for part in text.split("\n## ")[1:]
        }
        if section not in parts:
            raise UsageError(f"The guide has no section `{section}`.", f"Use one of these: {', '.join(parts)}.")
        text = f"## {parts[section]}"
    if section and whole.find(text[: text.index("\n")]) < whole.index(_EXAMPLE):  # a part of the starter
        return _LINK.sub(r"\1", text).rstrip() + "\n"
    links = [targets["release"], *(inline or targets.get(name, "") for _, inline, name in _LINK.findall(text))]
    files = [data_folder("demo") / link.removeprefix(_DEMO) for link in dict.fromkeys(links) if link.startswith(_DEMO)]
    return "\n".join([_LINK.sub(r"\1", text).rstrip(), "", "Files to copy:", *(f"  {file}" for file in files), ""])
