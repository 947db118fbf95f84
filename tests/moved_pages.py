"""Generate a pointer at each former path of the documentation that a message, a help text or a hook has named."""

from __future__ import annotations

import os
from pathlib import Path

from tests.auditing import ROOT

MOVED = {
    "docs/engine.md": "docs/contributing/engine.md",
    "docs/evaluation.md": "docs/concepts/evaluation.md",
    "docs/facts.md": "docs/reference/facts.md",
    "docs/gocdnext.md": "docs/sources/gocdnext.md",
    "docs/pull-requests.md": "docs/guides/pull-requests.md",
    "docs/python.md": "docs/reference/python.md",
    "docs/release-workflow.md": "docs/guides/release-workflow.md",
    "policies/README.md": "docs/reference/controls.md",
}
"""Former path -> current path."""
HEADINGS = {"docs/evaluation.md": ["Controls"], "policies/README.md": ["Write your own policies"]}
"""Former path -> the headings that links have named. The current page has them too."""


def files() -> dict[Path, str]:
    """Return path -> text of each pointer."""
    return {ROOT / former: _pointer(former, current) for former, current in MOVED.items()}


def _pointer(former: str, current: str) -> str:
    link = os.path.relpath(current, Path(former).parent)
    text = f"# This page has moved\n\nSee [{current}]({link}).\n"
    for heading in HEADINGS.get(former, []):
        text += f"\n## {heading}\n\nSee [{heading}]({link}#{heading.lower().replace(' ', '-')}).\n"
    return text
