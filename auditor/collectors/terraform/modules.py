"""Read Terraform folders, and combine the files of each folder like Terraform."""

import functools
from collections.abc import Callable
from dataclasses import dataclass, field
from pathlib import Path

from auditor.evidence.context import CollectContext
from auditor.model.place import At
from auditor.readers.folders import walk
from auditor.readers.text import globs
from auditor.readers.text.files import Unreadable
from auditor.readers.text.hcl.cursor import HclError
from auditor.readers.text.hcl.json_form import parse_json
from auditor.readers.text.hcl.parse import parse
from auditor.readers.text.hcl.tree import Block, Body, Expr
from auditor.readers.text.yaml import TextError, decode

MISSING = "does not exist"
MAX_TOTAL = 32 * 1024 * 1024


@dataclass(slots=True)
class Resource:
    """A resource, data source or module call."""

    type: str
    name: str
    body: Body
    path: Path
    at: Callable[[int, int], At]
    """Returns the location of a line and column in the file."""
    data: bool = False
    module: str = ""
    """The address of the published module that creates the resource, with a period. "" for resources in files."""
    is_foreign: bool = False
    """Whether it belongs to another local module, which reports its trust policies itself."""
    is_audited: bool = True
    """Whether its folder is in the configured paths."""

    @property
    def address(self) -> str:
        return self.module + ("data." if self.data else "") + f"{self.type}.{self.name}"

    @property
    def repeated(self) -> bool:
        """Whether there can be several instances."""
        return bool({"for_each", "count"} & self.body.attributes.keys())


@dataclass(slots=True)
class Folder:
    """The content of a Terraform folder."""

    path: Path
    resources: dict[str, Resource] = field(default_factory=dict)
    locals: dict[str, Expr] = field(default_factory=dict)
    variables: dict[str, Block] = field(default_factory=dict)
    variable_values: dict[str, Expr] = field(default_factory=dict)
    """Values of variables in tfvars files that are always loaded."""
    optional_values: dict[str, list[Expr]] = field(default_factory=dict)
    """Values of variables in tfvars files that are loaded only on request."""
    variable_files: dict[Path, dict[str, Expr] | None] = field(default_factory=dict)
    """All tfvars files for this folder, with their values. None for an unreadable file, also for a possible caller."""
    calls: list[Resource] = field(default_factory=list)
    """The module calls in this folder."""
    outputs: dict[str, dict[str, object]] = field(default_factory=dict)
    """Name of a module call -> known outputs of the module."""
    output_values: dict[str, Expr] = field(default_factory=dict)
    """The outputs that this folder declares."""
    address: str = ""
    """The address of this instance (`module.x["a"].`). "" for a root folder, and for all calls at once."""
    suffix: str = ""
    """The end of the names of its resources, as seen from another module."""
    open_call: Callable[[Folder, Resource], dict[str, Folder]] | None = None
    """Returns the instances of a local module by key."""
    callers: list[tuple[Folder, Resource]] = field(default_factory=list)
    """The module calls of this folder, with the folders that contain them."""
    outside_callers: list[tuple[Folder, Resource]] = field(default_factory=list)
    """The module calls in folders outside of the configured paths."""
    is_partial: bool = False
    """Whether the resources of other modules are missing, because there are too many or a file could not be read."""
    unread: str = ""
    """Why another file, which could contain a call of this folder, could not be read."""
    text: Callable[[str], str | None] = lambda _: None
    """Returns the text of a file that an expression refers to, or None if it cannot be read."""


def find_files(paths: list[str], context: CollectContext) -> tuple[dict[Path, list[Path]], list[tuple[Path, str]]]:
    """Return the files of each folder, and (path, reason) for everything that is missing or cannot be listed."""
    folders: dict[Path, list[Path]] = {}
    errors: list[tuple[Path, str]] = []
    for pattern in paths:
        starts = globs.find(pattern, context.root)
        if not starts:
            errors.append((context.root / pattern, MISSING))
        for start in starts:
            for entry in [start] if start.is_file() else walk(start):
                if isinstance(entry, tuple):
                    errors.append(entry)
                elif is_terraform(entry):
                    folder_files = folders.setdefault(entry.parent.absolute(), [])
                    folder_files += [entry.absolute()] if entry.absolute() not in folder_files else []
    return folders, errors


def is_terraform(path: Path) -> bool:
    # upstream: opentofu/opentofu internal/configs/parser_config_dir.go, since 1.8
    return path.name.endswith((".tf", ".tf.json", ".tofu", ".tofu.json", ".tfvars", ".tfvars.json"))


def read_folder(
    folder: Path, paths: list[Path], context: CollectContext, budget: list[int]
) -> tuple[Folder, list[tuple[Path, str, int]]]:
    """Read the files of a folder, with override files last. Also return (file, reason, line) for files that cannot be
    read."""

    @functools.cache
    def read_text(name: str) -> str | None:
        try:
            return decode(context.document(folder / name).data)
        except Unreadable, TextError:
            return None

    result, errors = Folder(folder, text=read_text), list[tuple[Path, str, int]]()
    for path in sorted(paths, key=order_of_loading):
        try:
            document = context.document(path)
            budget[0] -= len(document.data)
            if budget[0] < 0:
                raise Unreadable(f"there are more than {MAX_TOTAL // 1024 // 1024} MiB of Terraform files")
            body = parse_json(document.data) if path.name.endswith(".json") else parse(document.data)
        except Unreadable as error:
            errors.append((path, error.reason, 0))
            continue
        except (HclError, TextError) as error:
            errors.append((path, f"it is not valid Terraform ({error.message})", error.line))
            continue

        def at(line: int, column: int, source: str = document.source) -> At:
            return At(source=source, line=line, column=column)

        if ".tfvars" in path.name:
            _add_variable_values(result, path, body)
        else:
            _add_blocks(result, path, body, at)
    return result, errors


def order_of_loading(path: Path) -> tuple[bool, bool, Path]:
    """Return the sort key of a file. Later files have priority."""
    if ".tfvars" in path.name:
        return False, not path.name.startswith("terraform.tfvars"), path
    return _is_override(path), True, path


def is_automatic(path: Path) -> bool:
    """Return whether Terraform loads a variable file in its folder without `-var-file`."""
    return path.name.startswith("terraform.tfvars") or path.name.endswith((".auto.tfvars", ".auto.tfvars.json"))


def source_of(call: Resource) -> str:
    """Return the source of a module call, "" if it is not a constant."""
    source = call.body.attributes.get("source")
    return str(source.value) if source is not None and source.kind == "literal" else ""


def _is_override(path: Path) -> bool:
    stem = path.name.split(".")[0]
    return stem == "override" or stem.endswith("_override")


def _add_variable_values(out: Folder, path: Path, body: Body) -> None:
    values = body.attributes
    if "sops" in values:
        values = {name: Expr("other", value.line, value.column, "sops") for name, value in values.items()}
    out.variable_files[path] = values
    for name, value in values.items():
        if is_automatic(path):
            out.variable_values[name] = value
        else:
            out.optional_values.setdefault(name, []).append(value)


def _add_blocks(out: Folder, path: Path, body: Body, at: Callable[[int, int], At]) -> None:
    for block in body.blocks:
        if block.type in {"resource", "data"} and len(block.labels) == 2:
            new = Resource(block.labels[0], block.labels[1], block.body, path, at, block.type == "data")
            old = out.resources.get(new.address)
            if old is not None and _is_override(path):
                _apply_override(old.body, block.body)
            else:
                out.resources[new.address] = new
        elif block.type == "locals":
            out.locals |= block.body.attributes
        elif block.type == "variable" and block.labels:
            old_block = out.variables.get(block.labels[0])
            if old_block is not None:
                _apply_override(old_block.body, block.body)
            else:
                out.variables[block.labels[0]] = block
        elif block.type == "output" and block.labels and "value" in block.body.attributes:
            out.output_values[block.labels[0]] = block.body.attributes["value"]
        elif block.type == "module" and block.labels:
            out.calls.append(Resource("module", block.labels[0], block.body, path, at))


def _apply_override(old: Body, new: Body) -> None:
    """Apply an override file: its arguments have priority, and its nested blocks replace all blocks of the same
    type."""
    old.attributes |= new.attributes
    types = {block.type for block in new.blocks}
    old.blocks = [block for block in old.blocks if block.type not in types] + new.blocks


def connect_modules(folders: dict[Path, Folder]) -> None:
    """Record in each folder which module calls refer to it."""
    for folder in folders.values():
        for call in folder.calls:
            if (source := source_of(call)).startswith("."):
                target = folders.get((folder.path / source).resolve()) or folders.get((folder.path / source).absolute())
                if target is not None and target is not folder:
                    target.callers.append((folder, call))
