"""Obtain the rendering of a prepared chart: from Helm, or from a recording if Helm is not installed."""

import contextlib
import re

from auditor.collectors.helm import (
    HINT_INSTALL,
    PLACEHOLDER_DIGEST,
    ChartSpec,
    cluster_information,
    dependencies,
    recordings,
    subcharts,
)
from auditor.collectors.helm import chart as charts
from auditor.collectors.helm.prepare import ChartError, PreparedChart, allowed_root, resolve_path
from auditor.collectors.helm.render import HINT_EXECUTABLE, RenderError, RenderResult, Request, render
from auditor.collectors.helm.third_party import runs_only_third_party_images
from auditor.evidence.context import CollectContext
from auditor.readers.text.files import Unreadable
from auditor.readers.text.yaml import TextError, decode, parse
from auditor.words import list_cited

_CANNOT_LOAD = re.compile(r"cannot load ([\w./-]{1,300})")
_MISSING_TEMPLATE = "no template "
"""Error of Helm for an included template that no chart contains."""
_MISPLACED_DIGEST = re.compile(rf"[\w.-]:sha256:{PLACEHOLDER_DIGEST}|(?<!sha256):{PLACEHOLDER_DIGEST}")
HINT_VALUES = (
    "Correct the template, or the values of the Application, HelmRelease or job that deploys the chart. If the values "
    "come from elsewhere, add them in `sources.helm.charts` (`values: [FILE]` or `set: {NAME: VALUE}`), or set "
    "`production: false`. If auditor.yaml has no `sources`, copy them from `auditor init --stdout` first."
)


def obtain_rendering(
    spec: ChartSpec, prepared: PreparedChart, context: CollectContext
) -> tuple[RenderResult, Request, str]:
    """Return the rendering, its request and the digest that was set. The digest has the form that
    the chart requires: without `sha256:` if the chart adds this prefix itself, or after a tag. Raises ChartError."""
    text = _read_recording(spec, prepared, context)
    *first_requests, last_request = prepared.requests
    first_error: ChartError | None = None
    without_digest: RenderResult | None = None
    for request, digest in first_requests:
        try:
            result = _render_or_replay(text, request, context)
        except ChartError as unavailable:
            first_error = first_error or unavailable
            continue
        except RenderError as error:
            if prepared.digest_assumed:  # a values schema may reject an unknown value
                break
            raise _explain_error(error, prepared) from None
        if not _has_misplaced_digest(result) and (not prepared.digest_assumed or _uses_digest(result)):
            return result, request, digest
        if not _has_misplaced_digest(result):
            without_digest = result
            break
    try:
        return _render_or_replay(text, last_request[0], context), *last_request
    except ChartError as unavailable:
        if without_digest is not None:  # a recording in which the digest had no effect
            return without_digest, first_requests[0][0], ""
        raise (first_error or unavailable) from None
    except RenderError as error:
        raise _explain_error(error, prepared) from None


def _render_or_replay(text: str, request: Request, context: CollectContext) -> RenderResult:
    """Render with Helm, or use the recording. Raises RenderError if Helm fails, and ChartError if Helm is not installed
    and there is no matching recording."""
    try:
        return _replay_if_requested(text, request, context) or render(request)
    except RenderError as error:
        if not error.not_installed:
            raise
        return _replay(text, request, error)


def _uses_digest(rendering: RenderResult) -> bool:
    """Return whether an image contains the digest that was set."""
    return any(f"@sha256:{PLACEHOLDER_DIGEST}" in body for _, body in rendering.manifests)


def _has_misplaced_digest(rendering: RenderResult) -> bool:
    """Return whether the digest needs another form: the chart itself adds `sha256:`, or uses the value as a tag."""
    return any(PLACEHOLDER_DIGEST in body and _MISPLACED_DIGEST.search(body) for _, body in rendering.manifests)


def _read_recording(spec: ChartSpec, prepared: PreparedChart, context: CollectContext) -> str:
    """Return the text of the recorded rendering, or "". Raises ChartError."""
    if not spec.rendered:
        return ""
    path = resolve_path(context.root, prepared.chart.folder, spec.rendered)
    try:
        return decode(context.document(path, within=allowed_root(context, path, prepared.chart)).data)
    except (Unreadable, TextError) as error:
        reason = f"the recorded rendering {spec.rendered} could not be read: {error}"
        raise ChartError(reason, code="file.unreadable", values=(spec.rendered,)) from None


def _replay_if_requested(text: str, request: Request, context: CollectContext) -> RenderResult | None:
    """Return the recorded rendering of this request if the audit replays recorded responses, so that Helm does not run
    again."""
    if text and context.answers.replay:
        with contextlib.suppress(Unreadable):
            return recordings.read(text, request)
    return None


def _replay(text: str, request: Request, error: RenderError) -> RenderResult:
    hint = HINT_EXECUTABLE if request.api_versions else HINT_INSTALL
    if not text:
        raise ChartError(error.reason, hint, code="helm.unavailable")
    try:
        return recordings.read(text, request)
    except Unreadable as recording_error:
        reason = f"{error.reason}, and {recording_error.reason}"
        raise ChartError(reason, hint, code="helm.unusable-recording") from None


def _explain_error(error: RenderError, prepared: PreparedChart) -> ChartError:
    """Return the error for a chart that Helm cannot render. Invalid YAML in a values file is described with its line.
    If dependencies are missing, the templates or values that Helm does not find may be in them."""
    chart = prepared.chart
    for name in _CANNOT_LOAD.findall(error.reason):
        try:
            parse(chart.files.get(name, b""))
        except TextError as yaml_error:
            reason = f"{name} is not valid YAML: {yaml_error.message}"
            return ChartError(reason, code="helm.invalid-yaml", values=(name,), file=name, line=yaml_error.line)
    if prepared.missing_dependencies and (
        _MISSING_TEMPLATE in error.reason
        or dependencies.may_affect_chart(prepared.requests[0][0], None, prepared.missing_dependencies)
    ):
        return prepared.missing_error(prepared.missing_dependencies)
    file = ""
    if error.template:
        with contextlib.suppress(Unreadable):
            file = charts.template_file(chart, error.template)
    line = error.line if file and not file.endswith(".tgz") else 0
    values = list_cited(error.reason)
    return ChartError(
        error.reason, HINT_VALUES, values=values, hint_type="source", file=file, line=line, lacks_values=True
    )


def find_missing_output(prepared: PreparedChart, request: Request, rendering: RenderResult) -> list[str]:
    """Return the missing dependencies that are enabled, so that more is deployed than was rendered. Raises ChartError if
    they may change the rendered objects."""
    names = dependencies.find_enabled(rendering, prepared.missing_dependencies)
    if names and dependencies.may_affect_chart(request, rendering, names):
        raise prepared.missing_error(names)
    return names


def check_doubts(prepared: PreparedChart, request: Request, rendering: RenderResult, owner: str) -> None:
    """Raise ChartError if a template that may contain a workload depends on information that is missing here, and this
    information changes an image or a rollout. Charts of other publishers are ignored."""
    names = [path for path, _ in rendering.manifests]
    for doubt in prepared.doubts:
        subchart = charts.find_subchart(prepared.chart, doubt.template)
        is_empty = bool(subchart) and not any(path.startswith(subchart) for path in names)
        if is_empty and (rendering.complete or subcharts.are_disabled(request, subchart)):
            continue
        if not rendering.replayed and not cluster_information.changes_output(request, rendering, doubt.template):
            continue
        if subchart and runs_only_third_party_images(rendering, subchart, owner):
            continue
        hint = ""
        if doubt.needs_api_versions:
            hint = (
                "Set `api_versions` of this chart to those of the cluster, and put the `helm` executable on the PATH."
            )
        file = doubt.template.partition("!")[0]
        reason = f"{doubt.template}: {doubt.reason}"
        values = (doubt.template, *list_cited(doubt.reason))
        line = 0 if "!" in doubt.template else doubt.line
        raise ChartError(reason, hint, code="helm.uncertain-template", values=values, file=file, line=line)
