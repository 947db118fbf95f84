"""Load the built-in policies and those of the user, with the METADATA of their controls."""

import hashlib
from collections.abc import Iterable, Iterator, Mapping
from functools import cached_property
from pathlib import Path
from typing import TYPE_CHECKING

import msgspec
from msgspec import Struct

from auditor import package_data, sources
from auditor.errors import AnnotationError, PolicyError
from auditor.model.control import Control, Trap, is_built_in
from auditor.policy.dependencies import Rules
from auditor.policy.metadata.annotations import package_of
from auditor.policy.metadata.metadata_cache import MetadataCache, control_of
from auditor.policy.metadata.shared_examples import SharedExamples
from auditor.policy.replacements import apply_replacements
from auditor.readers.folders import walk_names
from auditor.readers.text import files
from auditor.readers.text.yaml import TextError, decode

if TYPE_CHECKING:
    from auditor.releases import Release

MAX_MODULES = 2_000
MAX_MODULE_BYTES = 256 * 1024
TRAPS = "traps.json"
"""File with the misconfigurations that each control detects, generated from fixtures/traps."""


class Library(Struct, frozen=True, dict=True):
    """Loaded policies. Paths are those in messages, such as `policies/controls/branches/no_bypass.rego`."""

    modules: dict[str, str]
    """Path -> source text, without tests."""
    controls: dict[str, Control]
    """ID -> control."""
    ours: frozenset[str]
    """Paths of the built-in modules."""
    test_files: dict[str, tuple[str, Path | None]]
    """Path -> test file, and the folder that must contain it. None for built-in tests."""
    release: Release | None = None
    """The release whose built-in policies a stored run has. None if there is none, or if they are not from a run."""

    @cached_property
    def tests(self) -> dict[str, str]:
        """Return the test modules. They are read on first use. Raises PolicyError."""
        return {path: _text(path, *location) for path, location in self.test_files.items()}

    @cached_property
    def rules(self) -> Rules:
        """Return the source text of all rules, to find what a control reads."""
        return Rules(self.modules)

    @cached_property
    def sha256(self) -> str:
        """Return the hash of all modules and their paths, without tests."""
        digest = hashlib.sha256()
        for path in sorted(self.modules):
            digest.update(f"{path}\0{self.modules[path]}\0".encode())
        return digest.hexdigest()


def load(folders: Iterable[Path] = ()) -> Library:
    """Load the built-in policies and those in the user's folders. Raises PolicyError with file and line, for example
    for invalid METADATA or a duplicate ID."""
    modules: dict[str, str] = {}
    tests: dict[str, tuple[str, Path | None]] = {}
    controls: dict[str, Control] = {}
    ours: set[str] = set()
    remembered = MetadataCache()
    for folder in [package_data.data_folder("policies"), *folders]:
        built_in = folder == package_data.data_folder("policies")
        label = "policies" if built_in else folder.name
        for path, file in _files(folder, label):
            if built_in and path == package_data.OPA_ENTRY_POINT:
                continue
            if path in modules or path in tests:
                raise PolicyError(path, 0, 0, "policies", "there are two files with this name. Rename their folder")
            if built_in:
                ours.add(path)
            location = file, None if built_in else folder
            if path.endswith("_test.rego"):
                tests[path] = location
                continue
            modules[path] = _text(path, *location)
            if path.startswith("policies/controls/") if built_in else path.count("/") >= 2:
                _add_control(remembered.control_of(path, modules[path]), built_in, controls)
    remembered.save()
    return Library(modules, _complete(controls, modules), frozenset(ours), tests)


def load_stored(modules: Mapping[str, str], version: str = "") -> Library:
    """Load the policies that were stored with a run. `modules` maps their paths to source text, and `version`
    is that of the run. Raises PolicyError."""
    from auditor import releases
    from auditor.evidence.upgrade.policies import upgrade_metadata

    controls: dict[str, Control] = {}
    for path, source in modules.items():
        if path.count("/") >= 2 and package_of(path, source)[0].startswith("controls."):
            _add_control(control_of(path, upgrade_metadata(source)), built_in=True, controls=controls)
    return Library(dict(modules), _complete(controls, modules), frozenset(), {}, releases.recognize(modules, version))


def _complete(controls: Mapping[str, Control], modules: Mapping[str, str]) -> dict[str, Control]:
    """Return the controls with their misconfigurations, sources, shared examples and replacements."""
    traps, readers, examples = _traps(), sources.readers(), SharedExamples(modules)
    return {
        identity: msgspec.structs.replace(
            examples.resolve(control), traps=traps.get(identity, []), sources=_sources(control, readers)
        )
        for identity, control in sorted(apply_replacements(controls).items())
    }


def _sources(control: Control, readers: Mapping[str, list[str]]) -> list[str]:
    """Return the sources that enable a control: those in METADATA, otherwise those that read a type in `subjects`. A
    fact type in METADATA, such as `chart`, stands for all sources that read it."""
    if not control.sources:
        kinds = dict.fromkeys(kind.partition(".")[0] for kind in control.subjects)
        return sorted({source for kind in kinds for source in readers.get(kind, ())})
    source_names = {source for names in readers.values() for source in names}
    return [
        source
        for name in control.sources
        for source in ([name] if name in source_names or name not in readers else readers[name])
    ]


def _traps() -> dict[str, list[Trap]]:
    return msgspec.json.decode((package_data.data_folder("policies") / TRAPS).read_bytes(), type=dict[str, list[Trap]])


def _files(folder: Path, label: str) -> Iterator[tuple[str, str]]:
    """Yield the modules of a folder, as path in messages and file."""
    count = 0
    for entry in walk_names(folder):
        if isinstance(entry, tuple):
            raise PolicyError(f"{label}/{entry[0].name}", 0, 0, "policies", entry[1])
        if not entry.entry.name[1:].endswith(".rego"):
            continue
        count += 1
        path = f"{label}/{entry.name}"
        if count > MAX_MODULES:
            raise PolicyError(path, 0, 0, "policies", f"the folder contains more than {MAX_MODULES} policy files")
        yield path, entry.entry.path


def _text(path: str, file: str, root: Path | None) -> str:
    """Return the source text of a module, which must be in `root`. Raises PolicyError."""
    try:
        return decode(files.read(file, root=root, limit=MAX_MODULE_BYTES))
    except files.Unreadable as error:
        raise PolicyError(path, 0, 0, "policies", error.reason) from None
    except TextError as error:
        raise PolicyError(path, error.line, 0, "policies", error.message) from None


def _add_control(control: Control, built_in: bool, controls: dict[str, Control]) -> None:
    """Add a control to `controls`. Raises AnnotationError if its file has the wrong name, if its ID already
    exists, or if a user's control is in a built-in family."""
    expected, existing = f"{control.id.replace('.', '/')}.rego", controls.get(control.id)
    if not control.path.endswith("/" + expected):
        problem = f"the package controls.{control.id} must be in a file {expected}"
    elif existing is not None:
        problem = f"the control {control.id} already exists in {existing.path}"
    elif not built_in and is_built_in(control.id):
        problem = f"the control family `{control.family}` is built in. Use another name"
    else:
        controls[control.id] = control
        return
    raise AnnotationError(control.path, control.line, 0, "package", problem)


def aliases(controls: Mapping[str, Control]) -> dict[str, str]:
    """Return the former IDs of controls, each with the current one."""
    return {old: control.id for control in controls.values() for old in control.aliases}
