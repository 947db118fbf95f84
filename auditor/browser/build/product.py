"""Select the files of `auditor` that the page contains."""

import os
from pathlib import PurePosixPath

from auditor import __version__, package_data
from auditor.browser.build.cache import ROOT, run
from auditor.errors import UsageError
from auditor.policy import library
from auditor.policy.metadata import metadata_cache
from auditor.version import COMMIT_FILE, find_commit

_FOLDERS = ("auditor", "policies")
_UNUSED = (
    "auditor/api/",
    "auditor/browser/build/",
    "auditor/browser/page/",
    "auditor/browser/regorus/",
    "auditor/cli/",
)
_UNUSED_ENDINGS = ("_test.rego", ".md", ".schema.json")


def files() -> dict[str, bytes]:
    """Return the files that Git tracks, and the results that the page would otherwise compute. Raises UsageError."""
    for name in _list_files("--others"):
        if PurePosixPath(name).suffix in package_data.HASHED_SUFFIXES:  # the build hash would not match the page
            raise UsageError(f"Cannot build the page: Git does not track {name}.", hint="Add or delete the file.")
    names = [name for name in _list_files() if not name.startswith(_UNUSED) and not name.endswith(_UNUSED_ENDINGS)]
    return {
        **{name: (ROOT / name).read_bytes() for name in names if (ROOT / name).is_file()},
        f"auditor/{package_data.BUILD_HASH_FILE}": package_data.build_hash().encode(),
        f"auditor/policy/metadata/{metadata_cache.PREBUILT}": _prebuilt_metadata(),
        COMMIT_FILE: _commit().encode(),
    }


def version() -> str:
    """Return the version with the commit, in the same form as a wheel."""
    return f"{__version__}+{_commit()}".removesuffix("+")


def _prebuilt_metadata() -> bytes:
    policies = library.load()
    return metadata_cache.prebuild(
        {control.path: policies.modules[control.path] for control in policies.controls.values()}
    )


def _commit() -> str:
    commit = find_commit(str(ROOT))
    changes = run(["git", "--no-optional-locks", "status", "--porcelain", "--", *_FOLDERS, "uv.lock"], ROOT)
    return f"{commit}.dirty" if commit and changes else commit


def _list_files(*options: str) -> list[str]:
    return os.fsdecode(run(["git", "ls-files", "-z", *options, "--", *_FOLDERS], ROOT)).split("\0")[:-1]
