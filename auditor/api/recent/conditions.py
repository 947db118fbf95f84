"""What the report of an audit depends on, apart from servers: settings, and the paths of files."""

import hashlib
import itertools
import os
import re
import shutil
from collections.abc import Iterator
from pathlib import Path

from msgspec.structs import asdict

import auditor
from auditor import package_data
from auditor.api.runtime import Runtime
from auditor.config import NAMES, Configuration
from auditor.model.report import Report
from auditor.readers.text import times
from auditor.readers.text.files import git_root
from auditor.readers.text.yaml import Node
from auditor.version import full_version

_WITHOUT_EFFECT = frozenset({"jobs", "dask", "on_note", "on_warning", "on_progress"})
"""The fields of the runtime that change no result. Any other field counts, also a future one."""
_DISPLAY_VARIABLES = frozenset(
    {
        *("_", "OLDPWD", "PWD", "SHLVL", "COLUMNS", "LINES", "FORCE_COLOR", "NO_COLOR", "_AUDITOR_VERBOSE"),
        *("AUDITOR_COLOR", "AUDITOR_NO_PROGRESS", "AUDITOR_NO_REUSE", "AUDITOR_QUIET", "AUDITOR_VERBOSE"),
    }
)
"""The variables that a shell changes by itself, or that only affect the output. Any other variable counts, because a
kubeconfig or a credential helper can use any name for a token."""
_CREDENTIAL_VARIABLE = re.compile(r"KUBECONFIG|KEY|TOKEN|AUTH_FILE|CREDENTIALS|CERT_FILE|CA_BUNDLE")
"""Matches the names of variables whose value can be the path of a file with credentials."""
_USER_FILES = (
    "~/.kube/config",
    "~/.ssh/config",
    "~/.docker/config.json",
    "$DOCKER_CONFIG/config.json",
    "~/.config/containers/auth.json",
    "$XDG_CONFIG_HOME/containers/auth.json",
    "$XDG_RUNTIME_DIR/containers/auth.json",
)
_PROGRAMS = ("helm", "opa")
_GLOB_PART = re.compile(r"[^/]*[*?\[{].*")
"""Matches a path from its first part with a wildcard."""


def hash_settings(folder: Path, runtime: Runtime, *, probe: bool) -> str:
    """Return a hash of the version, the folder, the options and the environment, which contains the tokens. It also
    covers the date, because waivers expire at midnight."""
    options = {name: value for name, value in asdict(runtime).items() if name not in _WITHOUT_EFFECT}
    options["config"] = runtime.config and runtime.config.absolute()
    variables = sorted(item for item in os.environ.items() if item[0] not in _DISPLAY_VARIABLES)
    folders = (os.path.realpath(folder), git_root(folder))
    settings = (full_version(), folders, options, probe, variables, times.now()[:10])
    return hashlib.sha256(ascii(settings).encode()).hexdigest()


def list_paths(folder: Path, runtime: Runtime, *, reads_files: bool) -> Iterator[Path | str]:
    """Yield the files and folders that an audit can read before it knows its configuration. `reads_files`: False if
    the audit looks only for auditor.yaml in the folder."""
    # In a checkout of `auditor`, code and policies change without a new version.
    yield from (Path(auditor.__file__).parent, package_data.data_folder("policies"))
    yield from filter(None, map(shutil.which, _PROGRAMS))
    if runtime.demo:
        yield package_data.data_folder("demo")
        return
    if runtime.config:
        yield from (runtime.config, _find_checkout(runtime.config.parent))
    elif reads_files:
        yield _find_checkout(folder)
    else:
        yield from (folder / name for name in NAMES)
    yield from _list_credential_files()


def list_configured_paths(configuration: Configuration) -> Iterator[Path]:
    """Yield the folder of auditor.yaml, and each path outside of it that a value in this file can refer to."""
    if configuration.document is None:
        yield configuration.baseline
        return
    root = configuration.root.absolute()
    yield _find_checkout(root)
    settings = (node for key, node in configuration.document.pairs() if key != "store")  # the audit writes to the store
    for text in itertools.chain.from_iterable(map(_list_texts, settings)):
        if text.startswith(("/", "~")) or ".." in text.split("/"):
            path = Path(os.path.realpath(root / os.path.expanduser(_GLOB_PART.sub("", text))))  # noqa: PTH111 - no error
            if path != path.parent:  # a pattern such as `/**` is not about the root of the file system
                yield _find_checkout(path)


def list_outside_sources(report: Report, root: Path) -> Iterator[str]:
    """Yield the files outside of the audited folder that the audit has read."""
    for source in report.sources.values():
        if source.kind == "file" and source.uri.startswith(("../", "/")):
            yield os.path.realpath(root / source.uri)


def _find_checkout(path: Path) -> Path:
    """Return the whole Git repository around a path, because an audit also reads its CODEOWNERS and its commits."""
    return git_root(path) or path


def _list_texts(node: Node) -> Iterator[str]:
    if node.text and "\0" not in node.text:
        yield node.text
    for child in (*(node.entries or {}).values(), *(node.items or ())):
        yield from _list_texts(child)


def _list_credential_files() -> Iterator[str]:
    for name in _USER_FILES:
        yield os.path.expanduser(os.path.expandvars(name))  # noqa: PTH111 - no error without a home folder
    for name, value in os.environ.items():
        if _CREDENTIAL_VARIABLE.search(name):
            # Paths are written to the cache, so a value that is not a file must not be returned: it can be a token.
            yield from filter(os.path.isfile, value.split(os.pathsep))
