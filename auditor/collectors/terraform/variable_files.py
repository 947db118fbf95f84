"""List the combinations of variable files with which Terraform can run in a folder.

Each variable file is a possible input, and so are the defaults if they are complete. A file that lacks required
variables is combined with files that set only other variables.
"""

import os
import re
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path

from auditor.collectors.terraform.modules import Folder, is_automatic, order_of_loading
from auditor.readers.text.hcl.tree import Expr

_TEMPLATE = re.compile(r"(?:^|[-_.])(?:example|sample|template)s?\.")
type _Values = dict[str, Expr]


def list_variants(folder: Folder) -> list[tuple[str, Folder]]:
    """Return a root folder once for each possible input, with the names of the files that `-var-file` selects.

    Each file is a possible input. So is no file, if all variables have a value without one. A file that lacks required
    variables is combined with the files that set only other variables.
    """
    automatic: _Values = {}
    optional: dict[str, _Values] = {}
    unread: list[tuple[str, Folder]] = []
    for path in sorted(folder.variable_files, key=order_of_loading):
        values, name = folder.variable_files[path], Path(os.path.relpath(path, folder.path)).as_posix()
        if _TEMPLATE.search(path.name) and not is_automatic(path):
            continue
        if values is None:
            unread.append((name, replace(folder, unread=f"{name} could not be read")))
        elif path.parent == folder.path and is_automatic(path):
            automatic |= values
        elif declared := {key: value for key, value in values.items() if key in folder.variables}:
            optional[name] = declared
    overridden = {key for values in optional.values() for key in values}
    required = {key for key in overridden - automatic.keys() if not has_default(folder, key)}
    combinations = dict.fromkeys(names for name in optional for names in _complete((name,), optional, required))
    variants = [
        ("+".join(names), automatic | {key: value for name in names for key, value in optional[name].items()})
        for names in [*([] if required else [()]), *combinations]
    ]
    return [
        *((name, replace(folder, variable_values=values, optional_values={})) for name, values in variants),
        *unread,
    ]


def has_default(folder: Folder, name: str) -> bool:
    """Return whether a variable has a default. An empty one only stands for a value that is set elsewhere."""
    default = folder.variables[name].body.attributes.get("default")
    if default is None or default.kind == "literal":
        return default is not None and default.value not in {None, ""}
    return bool(default.items or default.pairs)


def _complete(names: tuple[str, ...], files: dict[str, _Values], required: set[str]) -> Iterator[tuple[str, ...]]:
    """Yield the files with up to two others that add required variables."""
    known = {key for name in names for key in files[name]}
    others = [name for name, values in files.items() if known.isdisjoint(values) and not required.isdisjoint(values)]
    if not others or len(names) > 2:
        yield tuple(sorted(names))
        return
    for name in others[:20]:
        yield from _complete((*names, name), files, required)
