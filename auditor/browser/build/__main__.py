"""Write `verify.html`."""

from __future__ import annotations

import base64
import gzip
import importlib.metadata
import io
import json
import sys
import tarfile
import zipfile
from pathlib import Path

ROOT = Path(__file__).parents[3]
PAGE = ROOT / "auditor/browser/page"
INPUTS = Path("/tmp/m/npm")


def site() -> bytes:
    files = {path.relative_to(ROOT).as_posix(): path for name in ("auditor", "policies") for path in (ROOT / name).rglob("*")}
    for name in ("jinja2", "markupsafe", "pyyaml", "xlsxwriter", "typing_extensions"):
        files |= {str(path): Path(str(path.locate())) for path in importlib.metadata.files(name) or () if path.suffix == ".py"}
    data = io.BytesIO()
    with zipfile.ZipFile(data, "w") as target, zipfile.ZipFile(next(INPUTS.glob("msgspec*.whl"))) as wheel:
        for name, path in sorted(files.items()):
            if path.is_file() and "__pycache__" not in name and not name.startswith(".."):
                target.writestr(zipfile.ZipInfo(name), path.read_bytes())
        for name in wheel.namelist():
            target.writestr(zipfile.ZipInfo(name), wheel.read(name))
    return data.getvalue()


with tarfile.open(INPUTS / "pyodide-314.0.8.tgz") as package:
    names = ("pyodide.mjs", "pyodide.asm.mjs", "pyodide.asm.wasm", "python_stdlib.zip", "pyodide-lock.json")
    parts = {name: package.extractfile(f"package/{name}").read() for name in names}
parts["pyodide-lock.json"] = json.dumps({**json.loads(parts["pyodide-lock.json"]), "packages": {}}).encode()
parts["site.zip"] = site()
parts["regorus.wasm"] = Path("/tmp/m/target/wasm32-unknown-unknown/release/auditor_regorus.wasm").read_bytes()
parts["worker.js"] = (PAGE / "regorus.js").read_bytes() + (PAGE / "worker.js").read_bytes()
elements = "\n".join(
    f'<script type="text/plain" data-part="{name}">{base64.b64encode(gzip.compress(data, 6, mtime=0)).decode()}</script>'
    for name, data in parts.items()
)
html = (PAGE / "page.html").read_text().replace("/* SCRIPT */", (PAGE / "page.js").read_text())
Path(sys.argv[1]).write_text(html.replace("<!-- PARTS -->", elements))
