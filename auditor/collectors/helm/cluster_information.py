"""Determine whether information about the cluster changes what a chart renders: its API versions, existing objects, and
whether the release is an upgrade."""

import re
from collections.abc import Iterator

from msgspec.structs import replace

from auditor.collectors.helm.dependencies import relevant_output
from auditor.collectors.helm.render import RenderError, RenderResult, Request, render
from auditor.collectors.helm.templates import has_no_workload, is_template
from auditor.readers.text.yaml import TextError

MAX_TRIES = 6
_ARGUMENT = rb'(?:"[^"\n]{1,200}"|`[^`\n]{1,200}`)'
_API_VERSION = re.compile(rb"\$?\.Capabilities\.APIVersions\.Has[ \t]+" + _ARGUMENT)
_SHARES_RESULTS = re.compile(rb"[{(|=]-?\s*(?:define|block|set|unset|merge\w*|mustMerge\w*)\s")
_REPLACEMENTS = (
    (re.compile(rb"\$?\.Release\.IsUpgrade\b"), b"true"),
    (re.compile(rb"\$?\.Release\.IsInstall\b"), b"false"),
    (re.compile(rb"(?<![\w.$\"])lookup(?=[ \t]+[\"$.(])"), b"dict"),
)
"""Expressions for information about the cluster, and their replacements. `lookup` has four arguments, so
that `dict` returns a mapping that is not empty."""


def changes_output(request: Request, rendering: RenderResult, template: str) -> bool:
    """Return whether other information about the cluster changes an image or a rollout of the chart.

    The chart is rendered again with each API version that its templates look up, and with all of them. Return True if
    this is not possible, for example because the template is in a packed subchart.
    """
    templates = [data for path, data in request.chart.files.items() if is_template(path)]
    if "!" in template or any(data.count(b"APIVersions") != len(_API_VERSION.findall(data)) for data in templates):
        return True
    try:
        expected = relevant_output(rendering)
        changed_requests = list(_change_information(request))
        return (
            not changed_requests
            or len(changed_requests) > MAX_TRIES
            or any(relevant_output(render(changed)) != expected for changed in changed_requests)
        )
    except RenderError, TextError:
        return True


def _change_information(request: Request) -> Iterator[Request]:
    """Yield the request with other information about the cluster, as far as templates use it."""
    files = {path: data for path, data in request.chart.files.items() if is_template(path) and _may_affect_pods(data)}
    lookups = sorted({lookup for data in files.values() for lookup in _API_VERSION.findall(data)})
    for changed in [[lookup] for lookup in lookups] + ([lookups] if len(lookups) > 1 else []):
        yield _with_templates(request, {path: _set_true(data, changed) for path, data in files.items()})
    for pattern, other_result in _REPLACEMENTS:
        if any(pattern.search(data) for data in files.values()):
            yield _with_templates(request, {path: pattern.sub(other_result, data) for path, data in files.items()})


def _may_affect_pods(template: bytes) -> bool:
    """Return whether a template can render a workload, or pass something to other templates."""
    return bool(_SHARES_RESULTS.search(template)) or not has_no_workload(template.decode(errors="replace"))


def _set_true(data: bytes, lookups: list[bytes]) -> bytes:
    for lookup in lookups:
        data = data.replace(lookup, b"true")
    return data


def _with_templates(request: Request, templates: dict[str, bytes]) -> Request:
    return replace(request, chart=replace(request.chart, files=request.chart.files | templates))
