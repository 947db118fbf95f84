"""Entry point of the command `auditor` and of `python -m auditor`."""

import atexit
import gc
import sys

from auditor.version import full_version


def main() -> None:
    """Run the command. `--version` imports no other module, so that it is fast."""
    if sys.argv[1:] == ["--version"]:
        sys.stdout.write(f"auditor {full_version()}\n")
        return
    # Nearly all objects are kept until the end, so searches for cycles only cost time. A small audit needs none.
    gc.set_threshold(1_000_000, 10)
    atexit.register(gc.freeze)
    try:
        from auditor.cli import run

        sys.exit(run(sys.argv[1:]))
    except KeyboardInterrupt:  # while the command line is being imported
        sys.stderr.write("auditor: Interrupted.\n")
        sys.exit(130)


if __name__ == "__main__":
    main()
