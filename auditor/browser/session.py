"""The functions that the Web Worker of the page calls. They exchange JSON with it."""

from __future__ import annotations

from collections.abc import Callable
from pathlib import Path

import msgspec

from auditor.runs.bundle import verifying


def verify(bundle: str, progress: Callable[[str], None]) -> str:
    """Return the verification of the bundle at this path."""
    return msgspec.json.encode(verifying.verify(Path(bundle), verifying.TrustAnchors(), 0, progress)).decode()
