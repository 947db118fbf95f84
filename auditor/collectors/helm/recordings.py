"""Recorded renderings, for machines without Helm.

The first lines contain a hash of the inputs: the files of the chart, values, settings, release name and namespace. The
recording is used only for exactly these inputs. If Helm is installed, it is used instead.
"""

import hashlib
import json

from auditor.collectors.helm.render import RenderResult, Request, split_manifests
from auditor.readers.text.files import Unreadable

_INPUTS_HEADER = "# auditor: rendered from sha256:"
_MANIFESTS_HEADER = "# auditor: manifests sha256:"
_COMPLETE = " complete"
_SWITCHES_HEADER, _NEEDS_HEADER = "# auditor: rollout switches: ", "# auditor: rollout needs: "


def hash_inputs(request: Request) -> str:
    """Return the hash of all inputs that determine the rendering, in hexadecimal."""
    parts = {
        "chart": {path: hashlib.sha256(data).hexdigest() for path, data in request.chart.files.items()},
        "values": [hashlib.sha256(text.encode()).hexdigest() for text in request.values],
        "set": request.settings,
        "release": request.release,
        "namespace": request.namespace,
        "api_versions": request.api_versions,
    }
    return hashlib.sha256(json.dumps(parts, sort_keys=True, ensure_ascii=True).encode()).hexdigest()


def write(request: Request, rendering: RenderResult) -> str:
    """Return the text of a recording."""
    headers = "".join(
        f"{header}{json.dumps(names)}\n"
        for header, names in ((_SWITCHES_HEADER, rendering.switches), (_NEEDS_HEADER, rendering.needs))
        if names is not None
    )
    body = headers + "".join(f"---\n# Source: {path}\n{text.rstrip()}\n" for path, text in rendering.manifests)
    return f"{_INPUTS_HEADER}{hash_inputs(request)}\n{_MANIFESTS_HEADER}{_hash(body)}{_COMPLETE if rendering.complete else ''}\n{body}"


def read(text: str, request: Request) -> RenderResult:
    """Parse a recording of this request. Raises Unreadable if it has other inputs or was edited."""
    first, _, rest = text.replace("\r\n", "\n").partition("\n")
    second, _, body = rest.partition("\n")
    if not first.startswith(_INPUTS_HEADER) or not second.startswith(_MANIFESTS_HEADER):
        raise Unreadable("the recorded rendering does not show what it was made from")
    if first.removeprefix(_INPUTS_HEADER).strip() != hash_inputs(request):
        raise Unreadable("the recorded rendering was made from other files or values")
    if second.removeprefix(_MANIFESTS_HEADER).removesuffix(_COMPLETE).strip() != _hash(body):
        raise Unreadable("the recorded rendering was changed afterwards")
    switches, needs = (_read_header(body, mark) for mark in (_SWITCHES_HEADER, _NEEDS_HEADER))
    return RenderResult(
        split_manifests(body), complete=second.endswith(_COMPLETE), replayed=True, switches=switches, needs=needs
    )


def _read_header(body: str, header: str) -> tuple[str, ...] | None:
    """Return the list in a header line, or None without this line."""
    line = next((line for line in body.partition("---\n")[0].splitlines() if line.startswith(header)), "")
    try:
        names = json.loads(line.removeprefix(header)) if line else None
    except ValueError:
        return None
    return tuple(str(name) for name in names) if isinstance(names, list) else None


def _hash(body: str) -> str:
    return hashlib.sha256(body.encode()).hexdigest()
