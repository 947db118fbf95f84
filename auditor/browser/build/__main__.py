"""Write `verify.html`, and `verify.html.sha256` in the format of `sha256sum`."""

import hashlib
import sys
from pathlib import Path

from auditor.browser.build import document, engine, licenses, product, runtime
from auditor.errors import AuditorError


def build() -> bytes:
    """Return the page. Raises UsageError."""
    crates = engine.compiled_engine()
    parts = {engine.MODULE: crates.pop(engine.MODULE), "worker.js": document.worker_script(), **runtime.parts()}
    return document.render(parts, product.version(), licenses.text(crates)).encode()


def main(arguments: list[str]) -> None:
    """Build the page at the path in the only argument."""
    if len(arguments) != 1:
        sys.exit("Usage: python -m auditor.browser.build TARGET")
    target = Path(arguments[0])
    try:
        page = build()
    except AuditorError as error:
        sys.exit(f"{error} {error.hint}")
    checksum = f"{hashlib.sha256(page).hexdigest()}  {target.name}\n"
    target.parent.mkdir(parents=True, exist_ok=True)
    target.write_bytes(page)
    target.with_name(f"{target.name}.sha256").write_bytes(checksum.encode())
    sys.stdout.write(checksum)


if __name__ == "__main__":
    main(sys.argv[1:])
