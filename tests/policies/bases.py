"""The compliant bases of the misconfigurations, and their reports."""

import functools
import tempfile
from pathlib import Path

from tests import auditing

BASES = sorted(path.parent for path in (auditing.FIXTURES / "base").glob("*/auditor.yaml"))


def name(path: Path) -> str:
    return "/".join(path.parts[-2:])


def base_folder(base: Path, target: Path) -> Path:
    return auditing.lay(base, None, target / "tree")


@functools.cache
def base_report(base: Path):
    with tempfile.TemporaryDirectory() as folder:
        return auditing.audit(base_folder(base, Path(folder)))
