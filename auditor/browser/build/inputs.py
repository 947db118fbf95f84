"""Download and compile the inputs of the page: `python -m auditor.browser.build.inputs`.

`.ci/tools verify-page` runs this module. It needs only the standard library.
"""

import sys

from auditor.browser.build import downloads, engine, licenses
from auditor.browser.build.cache import cache_path
from auditor.errors import AuditorError


def are_cached() -> bool:
    """Return whether the page can be built without a download and without the Rust compiler."""
    names = [engine.cache_name(), licenses.RUST_CACHE, downloads.PYODIDE_PACKAGE.name]
    names += [wheel.name for wheel in downloads.wheels()]
    return all(cache_path(name).is_file() for name in names)


def main() -> None:
    """Fill the cache. With `--check`, only return in the exit code whether it is complete."""
    if sys.argv[1:] == ["--check"]:
        sys.exit(not are_cached())
    try:
        for download in (downloads.PYODIDE_PACKAGE, *downloads.wheels()):
            download.read()
        engine.compiled_engine()
        licenses.rust_licenses()
    except AuditorError as error:
        sys.exit(f"{error} {error.hint}")


if __name__ == "__main__":
    main()
