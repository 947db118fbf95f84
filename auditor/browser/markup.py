"""Assemble the HTML of the page from the files in `page/`, without the embedded parts."""

from __future__ import annotations

import html
import re
from pathlib import Path

from auditor import __version__

FOLDER = Path(__file__).parent / "page"
_INCLUDE = re.compile(r"/\* include ([\w.]+) \*/")


def render() -> str:
    """Return `page.html` with its version, its style sheet and its scripts."""
    page = _read("page.html").replace("<!-- VERSION -->", html.escape(__version__))
    return _INCLUDE.sub(lambda match: _read(match[1]), page)


def _read(name: str) -> str:
    return (FOLDER / name).read_text(encoding="utf-8")
