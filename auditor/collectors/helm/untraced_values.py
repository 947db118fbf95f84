"""Render a chart although a job sets values that cannot be traced, such as `--set host=${{ vars.HOST }}`.

Most of these values change nothing that a control evaluates. To test this, the chart is rendered without them and with
other values. If a workload, a digest or the steps of a rollout differ, the result is unknown. A value
that the templates put after `:` or `@` in an image counts as a tag or a digest.
"""

import re

from msgspec.structs import replace

from auditor.analysis.rollouts import is_supported
from auditor.analysis.scope.first_party import official_images
from auditor.collectors.helm import EXAMPLE_DIGEST, EXAMPLE_TAG, PLACEHOLDER_DIGEST, ChartSpec
from auditor.collectors.helm.chart import flatten_texts
from auditor.collectors.helm.prepare import ChartError, PreparedChart
from auditor.collectors.helm.render import RenderError, RenderResult, Request, render
from auditor.collectors.helm.rendering import obtain_rendering
from auditor.collectors.helm.workloads import find_containers, find_objects, parse_output
from auditor.evidence.context import CollectContext
from auditor.model.ids import join_id
from auditor.model.installation import IMAGE, UNKNOWN
from auditor.model.question import Answer, Topic
from auditor.readers.text.yaml import TextError
from auditor.words import inflect, join_quoted

_OTHER_TEXT = "untraced"
_EMPTY = frozenset({"", "null", "~"})
_IMAGE_NAME_KEY = re.compile(r"(?i)image[._]?(?:repository|repo|name)$")
_IGNORED_FIELDS = frozenset({"template", "replicas", "selector"})
"""Fields of a rollout that do not describe its steps. Unknown replicas have their own gap."""
_CONDITIONS = frozenset({"successCondition", "failureCondition"})
"""The texts that decide whether an analysis can fail."""
type Rendering = tuple[RenderResult, Request, str]


def render_with_untraced(spec: ChartSpec, prepared: PreparedChart, context: CollectContext) -> Rendering:
    """Return the result of `obtain_rendering`. Raises ChartError if an untraced value changes it."""
    keys = [key for key, value in spec.set.items() if value == UNKNOWN]
    if not keys:
        return obtain_rendering(spec, prepared, context)
    known = flatten_texts(prepared.requests[0][0].all_values)
    unnamed = [key for key in keys if _IMAGE_NAME_KEY.search(key) and not _is_image_name(known.get(key, ""))]
    prepared = _add_settings(prepared, dict.fromkeys(unnamed, IMAGE))
    others = {key: _choose_other_value(known.get(key, "")) for key in keys if key not in unnamed}
    try:
        result = obtain_rendering(spec, prepared, context)
    except ChartError as error:
        required = {key: value for key, value in others.items() if known.get(key, "") in _EMPTY}
        if not error.lacks_values or not required:
            raise
        result = obtain_rendering(spec, _add_settings(prepared, required), context)
    if result[0].replayed:
        return result
    if examples := _find_image_parts(result[1], others):
        return render_with_untraced(replace(spec, set=spec.set | examples), _add_settings(prepared, examples), context)
    rendering, request, _ = result
    if deciding := _find_deciding(rendering, request, others):
        raise _explain(deciding, spec, context)
    return result


def _is_image_name(name: str) -> bool:
    """Return False for the placeholders in default values, such as `nginx` from `helm create`."""
    return name not in _EMPTY and name not in official_images() and "example." not in name


def _choose_other_value(default: str) -> str:
    if default.isdecimal() and len(default) < 10:
        return str(int(default) + 1)
    return {"true": "false", "false": "true"}.get(default.lower(), _OTHER_TEXT)


def _add_settings(prepared: PreparedChart, settings: dict[str, str]) -> PreparedChart:
    requests = [(_with_settings(request, settings), digest) for request, digest in prepared.requests]
    return replace(prepared, requests=requests)


def _with_settings(request: Request, settings: dict[str, str]) -> Request:
    return replace(request, settings=tuple((dict(request.settings) | settings).items()))


def _find_image_parts(request: Request, others: dict[str, str]) -> dict[str, str]:
    """Return an example for each value that the templates use as the tag or as the digest of an image."""
    marks = {key: f"{_OTHER_TEXT}{number}" for number, key in enumerate(others) if others[key] == _OTHER_TEXT}
    try:
        images = _list_images(render(_with_settings(request, marks))) if marks else []
    except RenderError, TextError:
        return {}
    examples = {"@": EXAMPLE_DIGEST, "@sha256:": PLACEHOLDER_DIGEST, ":": EXAMPLE_TAG, ":v": EXAMPLE_TAG}
    found: dict[str, str] = {}
    for key, mark in marks.items():
        for prefix, example in examples.items():
            if any(image.endswith(prefix + mark) for image in images):
                found.setdefault(key, example)
    return found


def _list_images(rendering: RenderResult) -> list[str]:
    return [item.image for _, text in rendering.manifests for item in find_containers(parse_output(text))]


def _find_deciding(rendering: RenderResult, request: Request, others: dict[str, str]) -> list[str]:
    """Return the keys for which another value changes the result."""
    is_changed = _changes_result(rendering, request, others)
    deciding = []
    for key, other in others.items():
        values = _list_compared(key, request)
        if is_changed is not False:  # a schema can reject a text, so other types are tried too
            values += [other, "true", "1"] if other == _OTHER_TEXT else [other]
        if any(_changes_result(rendering, request, {key: value}) for value in values):
            deciding.append(key)
    return deciding or (list(others) if is_changed else [])


def _list_compared(key: str, request: Request) -> list[str]:
    """Return the texts with which the templates compare a value, as in `eq .Values.mode "hotfix"`."""
    name, text = rf"\$?\.Values\.{re.escape(key)}", r'"([\w.-]{1,50})"'
    pattern = re.compile(rf"\b(?:eq|ne) +(?:{name} +{text}|{text} +{name}\b)".encode())
    matches = (match for _, data in request.chart.all_files() for match in pattern.findall(data))
    return sorted({(first or second).decode() for first, second in matches})


def _changes_result(rendering: RenderResult, request: Request, settings: dict[str, str]) -> bool | None:
    """Return whether other values change what controls evaluate, or are the end of an image, where its digest is. Return
    None if the chart rejects them."""
    try:
        other = render(_with_settings(request, settings))
        ends_image = any(image.endswith(_OTHER_TEXT) for image in _list_images(other))
        return ends_image or _summarize(other) != _summarize(rendering)
    except RenderError, TextError:
        return None


def _summarize(rendering: RenderResult) -> list[object]:
    """Return the workloads and rollouts without their texts, which contain names and addresses."""
    summary: list[object] = []
    for _, text in rendering.manifests:
        documents = parse_output(text)
        summary += [(item.object.partition("/")[0], "@" in item.image) for item in find_containers(documents)]
        for item in find_objects(documents):
            if is_supported(item.group, item.kind):
                fields = {
                    key: _without_texts(value.plain())
                    for key, value in item.node.pairs("spec")
                    if key not in _IGNORED_FIELDS
                }
                summary.append((item.kind, fields))
    return summary


def _without_texts(value: object) -> object:
    if isinstance(value, dict):
        return {key: inner if key in _CONDITIONS else _without_texts(inner) for key, inner in value.items()}
    if isinstance(value, list):
        return list(map(_without_texts, value))
    return None if isinstance(value, str) else value


def _explain(keys: list[str], spec: ChartSpec, context: CollectContext) -> ChartError:
    names, it = join_quoted(keys), inflect(len(keys), "it", "them")
    hint = (
        f"Add {it} to `set` of this chart in `sources.helm.charts`, with the value for production. "
        "Write `${TAG}` for a tag and `${DIGEST}` for a digest."
    )
    topic = Topic(
        id=join_id(context.fact_id(context.root / spec.path), f"values/{','.join(keys)}"),
        answers=(Answer(type="declaration", text=hint),),
    )
    reason = f"the deployment sets {names} when it runs, and this can change an image or a rollout"
    return ChartError(reason, hint, code="helm.untraced-values", values=tuple(keys), topic=topic)
