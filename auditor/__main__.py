"""Entry point of the command `auditor` and of `python -m auditor`."""

from __future__ import annotations

import gc
import sys

from auditor import importing
from auditor.version import full_version


def main() -> None:
    """Run the command. `--version` imports no other module, so that it is fast."""
    if sys.argv[1:] == ["--version"]:
        sys.stdout.write(f"auditor {full_version()}\n")
        return
    # Nearly all objects are kept until the end, so frequent searches only cost time. A small audit needs none.
    gc.set_threshold(1_000_000, 10)
    importing.install()
    try:
        from auditor.cli import run
        from auditor.cli.startup_cache import keep_prepared_values

        with keep_prepared_values(sys.argv[1:]):
            code = run(sys.argv[1:])
    except KeyboardInterrupt:  # while the command line is being imported
        sys.stderr.write("auditor: Interrupted.\n")
        code = 130
    # Freeing the modules at exit only costs time. A cycle keeps their content, and `freeze` hides it from the collector.
    kept: list[object] = [getattr(module, "__dict__", {}).copy() for module in list(sys.modules.values())]
    kept.append(kept)
    gc.freeze()
    sys.exit(code)


if __name__ == "__main__":
    main()
