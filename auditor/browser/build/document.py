"""Assemble the HTML file from `page/page.html`, which has these placeholders:

/* include NAME */    a script or style sheet in the same folder
SCRIPT_HASHES         in the content security policy: the hashes of all `<script>` elements without attributes
STYLE_HASHES          the same for `<style>` elements
<!-- VERSION -->      the version with its commit
<!-- LICENSES -->     the licenses, as text for a `<pre>` element
<!-- PARTS -->        the files for the Web Worker, compressed with gzip and encoded as Base64
"""

import base64
import gzip
import hashlib
import html
import re
from collections.abc import Mapping

from auditor.browser.build.cache import ROOT
from auditor.errors import UsageError

PAGE = ROOT / "auditor/browser/page"


def worker_script() -> bytes:
    """Return the script of the Web Worker."""
    return (_read("regorus.js") + _read("worker.js")).encode()


def render(parts: Mapping[str, bytes], version: str, licenses: str) -> str:
    """Return the page. Raises UsageError if a placeholder is missing."""
    page = re.sub(r"/\* include ([\w.-]+) \*/", lambda match: _include(match[1]), _read("page.html"))
    values = {
        "SCRIPT_HASHES": _hashes(page, "script"),
        "STYLE_HASHES": _hashes(page, "style"),
        "<!-- VERSION -->": html.escape(version),
        "<!-- LICENSES -->": html.escape(licenses, quote=False),
        "<!-- PARTS -->": "\n".join(_element(name, data) for name, data in sorted(parts.items())),
    }
    if missing := [placeholder for placeholder in values if placeholder not in page]:
        raise UsageError(f"{PAGE / 'page.html'} does not contain {', '.join(missing)}.", hint="Add the placeholder.")
    return re.sub("|".join(values), lambda match: values[match[0]], page)


def _read(name: str) -> str:
    return (PAGE / name).read_text(encoding="utf-8")


def _include(name: str) -> str:
    text = _read(name)
    if match := re.search(r"<!--|</script|</style", text, re.IGNORECASE):
        raise UsageError(f"{PAGE / name} contains `{match[0]}`, which can end its element.", hint="Escape the `<`.")
    return text


def _hashes(page: str, tag: str) -> str:
    """Return the CSP source expressions that allow exactly the inline elements with this tag."""
    digests = [hashlib.sha256(text.encode()).digest() for text in re.findall(f"<{tag}>(.*?)</{tag}>", page, re.DOTALL)]
    return " ".join(f"'sha256-{base64.b64encode(digest).decode()}'" for digest in digests) or "'none'"


def _element(name: str, data: bytes) -> str:
    compressed = bytearray(gzip.compress(data, 6, mtime=0))
    compressed[9] = 255  # the operating system in the header depends on the version of Python
    return f'<script type="text/plain" data-part="{name}">{base64.b64encode(compressed).decode()}</script>'
