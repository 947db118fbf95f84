"""Check a chart and its values, and build the requests to render it."""

import os
import re
from collections.abc import Sequence
from pathlib import Path

from msgspec import UNSET, Struct, UnsetType
from msgspec.structs import replace

from auditor.analysis.kubernetes.names import nodes
from auditor.collectors.helm import (
    EXAMPLE_DIGEST,
    PLACEHOLDER_DIGEST,
    ChartSpec,
    dependencies,
    local_dependencies,
    templates,
)
from auditor.collectors.helm import chart as charts
from auditor.collectors.helm.chart import ChartFiles
from auditor.collectors.helm.deployments.deliveries import renders_deliveries
from auditor.collectors.helm.render import Request
from auditor.collectors.helm.value_entries import (
    INVALID,
    MAX_VALUES_SIZE,
    ONE_OF,
    PATCHED,
    POST_RENDERED,
    UNREAD_VALUES,
    is_unread,
)
from auditor.evidence.context import CollectContext
from auditor.model.ids import join_id
from auditor.model.installation import UNKNOWN, InlineValues, Layer
from auditor.model.question import Answer, AnswerType, Topic
from auditor.readers.text.files import Unreadable
from auditor.readers.text.yaml import TextError, decode, decode_utf8, parse
from auditor.words import inflect, join_quoted, list_cited

_DIGEST = re.compile(r"[0-9a-f]{64}$|\$\{DIGEST\}$")
_TAG_WITH_DIGEST = f"1.0.0@sha256:{PLACEHOLDER_DIGEST}"
"""The digest for a chart that has a single value for tag and digest."""
_HINT_PATCH = (
    "Use a strategic merge patch, or set `values` and `values_assumed: false` for this chart in `sources.helm.charts`."
)
_HINT_INVALID = "Write them as one YAML document that contains a mapping."
_HINT_EXTERNAL = (
    "Set `values_assumed: false` for this chart in `sources.helm.charts`. "
    "If these values change an image or a rollout, also list a copy in `values`."
)
DEFAULT_DIGEST_VALUE = "image.digest"
"""The value for the digest of the image, if the configuration names none and the chart has this value."""


class PreparedChart(Struct, frozen=True):
    """A chart that is ready to be rendered."""

    chart: ChartFiles
    requests: list[tuple[Request, str]]
    """The requests to try in this order, each with the digest that it sets."""
    digest_values: list[str]
    """The values that contain the digest."""
    doubts: list[templates.Doubt] = []
    """Reasons why the result may differ in the cluster."""
    digest_assumed: bool = False
    """Whether neither the configuration nor the chart names a value for the digest. Then the last request sets none."""
    missing_dependencies: list[str] = []
    """Dependencies that are replaced by placeholders (`dependencies.add_placeholders`)."""
    dependency_errors: dict[str, str] = {}
    """Why local dependencies cannot be used, by name."""

    def missing_error(self, names: Sequence[str]) -> ChartError:
        """Return the error for missing dependencies."""
        problem = f"Chart.yaml declares the {inflect(len(names), 'dependency', 'dependencies')} {join_quoted(names)}"
        reason = next((self.dependency_errors[name] for name in names if name in self.dependency_errors), "")
        return ChartError(
            f"{problem}, but charts/ does not contain {inflect(len(names), 'it', 'them')}"
            + (f", and {inflect(len(names), 'it', 'one of them')} cannot be read from {reason}" if reason else ""),
            "Correct its `repository` or `version` in Chart.yaml, or the chart in that folder."
            if reason
            else "Run `helm dependency build` in the folder of the chart before the audit, or commit the contents of charts/.",
            code="helm.missing-dependency",
            values=tuple(names),
            file="Chart.yaml",
        )


class ChartError(Exception):
    """Why the containers of a chart are unknown."""

    def __init__(
        self,
        reason: str,
        hint: str = "",
        *,
        code: str = "helm.rendering-failed",
        values: tuple[str, ...] = (),
        hint_type: AnswerType | UnsetType = UNSET,
        file: str = "",
        line: int = 0,
        lacks_values: bool = False,
        topic: Topic | None = None,
    ) -> None:
        """`lacks_values`: the error shows that the chart is deployed with other values than the known ones.
        `topic`: its question, if a line of auditor.yaml is the best answer."""
        super().__init__(reason)
        self.code, self.values, self.hint_type = code, values, hint_type
        self.lacks_values, self.topic = lacks_values, topic
        self.reason, self.hint, self.file, self.line = reason, hint, file, line


def resolve_path(root: Path, folder: Path, path: str) -> Path:
    """Return a path relative to the folder of the configuration. If it does not exist there, but in the chart, return
    that path."""
    first = root / path
    return first if first.exists() or not (folder / path).exists() else folder / path


def prepare(spec: ChartSpec, chart: ChartFiles, context: CollectContext) -> PreparedChart:
    """Read the values, and check all requirements for rendering. Raises ChartError."""
    if spec.rendered:  # the recording is not part of its own inputs
        recording = resolve_path(context.root, chart.folder, spec.rendered)
        chart.files.pop(Path(os.path.relpath(recording, chart.folder)).as_posix(), None)
    texts = [read_values(layer, chart, context) for layer in spec.values]
    if not spec.default_values:
        chart.files.pop("values.yaml", None)
    for key, value in spec.set.items():
        if not key or _has_separating_comma(value) or "\n" in key + value:
            reason = f"the value of `{key}` in `set` contains a line break, or a comma outside of {{}}"
            raise ChartError(reason, "Write the comma as `\\,`.", code="helm.invalid-set", values=(key,))
    missing, errors = add_dependencies(chart, context.place_of(chart.folder).codeowners_root)
    return replace(_build_requests(spec, chart, tuple(texts)), missing_dependencies=missing, dependency_errors=errors)


def add_dependencies(chart: ChartFiles, root: Path) -> tuple[list[str], dict[str, str]]:
    """Add the dependencies in the repository `root` to a chart, and placeholders for the others. Return the names of
    these, and why local ones cannot be used. Raises ChartError."""
    try:
        errors = local_dependencies.add_local_dependencies(chart, root)
        charts.remove_external_schemas(chart)
        missing, schema_error = dependencies.find_missing(chart), charts.find_external_schema(chart)
        if missing:
            dependencies.add_placeholders(chart, missing)
    except (Unreadable, TextError) as error:
        raise ChartError(str(error), code="helm.unreadable-dependency", values=list_cited(str(error))) from None
    if schema_error:
        hint = "Use only definitions from the same file."
        raise ChartError(schema_error, hint, code="helm.external-schema", values=list_cited(schema_error))
    return missing, errors


def read_values(layer: Layer, chart: ChartFiles, context: CollectContext) -> str:
    """Return the text of an entry in `values`. Raises ChartError."""
    return layer.inline if isinstance(layer, InlineValues) else _read_file(layer, chart, context)


def _read_file(path: str, chart: ChartFiles, context: CollectContext) -> str:
    if path.startswith(ONE_OF):
        raise _ask_for_values_file(path.removeprefix(ONE_OF).split(", "), chart, context)
    if path.endswith(POST_RENDERED):
        name = path.removeprefix(UNREAD_VALUES).removesuffix(POST_RENDERED)
        reason = f"{name} changes the chart after it is rendered"
        hint = "If this changes no image and no rollout, set `values` and `changed_by: []` in `sources.helm.charts`."
        raise ChartError(reason, hint, code="helm.post-rendered", values=(name,), hint_type="source")
    resolved = resolve_path(context.root, chart.folder, path)
    try:
        within = allowed_root(context, resolved, chart)
        return decode(context.document(resolved, within=within, limit=MAX_VALUES_SIZE).data)
    except (Unreadable, TextError) as error:
        unread = path.removeprefix(UNREAD_VALUES)
        name = unread.partition(", ")[0]
        reason = f"the values of {unread}, are unknown" if unread != path else f"{path} could not be read: {error}"
        if path.endswith(INVALID):
            reason = f"the inline values of {unread.removesuffix(INVALID)} are invalid"
            raise ChartError(reason, _HINT_INVALID, code="helm.invalid-values", values=(name,)) from None
        hint = _HINT_PATCH if path.endswith(PATCHED) else _HINT_EXTERNAL
        raise ChartError(
            reason, hint if is_unread(path) else "", code="helm.unread-values", values=(name,), hint_type="source"
        ) from None


def _ask_for_values_file(names: list[str], chart: ChartFiles, context: CollectContext) -> ChartError:
    """Return the error for several files that may be production's. The charts that an app of apps installs share its
    question."""
    line = f"scope: {{production: {{values: [{names[0]}]}}}}"
    answer = Answer(
        type="declaration", text="Add the files of production to auditor.yaml, in a line like this.", example=line
    )
    is_shared = any(map(renders_deliveries, chart.files.values())) or not (context.root / names[0]).is_relative_to(
        chart.folder
    )
    topic = Topic(
        id=join_id(context.fact_id(context.root / names[0]), "production"), known=", ".join(names), answers=(answer,)
    )
    return ChartError(
        f"it is unknown which values production uses: {' or '.join(dict.fromkeys(names))}",
        f"Name the files of production in auditor.yaml, as in `{line}`.",
        code="helm.ambiguous-values",
        values=tuple(names),
        hint_type="declaration",
        topic=topic if is_shared else None,
    )


def allowed_root(context: CollectContext, path: Path, chart: ChartFiles) -> Path:
    """Return the folder that a file must not lead out of: the chart or the repository."""
    return chart.folder if path.is_relative_to(chart.folder) else context.place_of(path).codeowners_root


def _build_requests(spec: ChartSpec, chart: ChartFiles, texts: tuple[str, ...]) -> PreparedChart:
    sources: dict[str, str] = {}
    for path, data in chart.all_files():
        if templates.is_template(path) or path.endswith("values.yaml"):
            try:
                sources[path] = decode_utf8(data)
            except TextError as error:
                reason = f"{path}: {error.message}"
                line = 0 if "!" in path else error.line
                raise ChartError(
                    reason, code="file.unreadable", values=(path,), file=path.partition("!")[0], line=line
                ) from None
    sources |= {f"--values {number}": text for number, text in enumerate(texts)}
    known_versions = frozenset(spec.api_versions)
    doubts = templates.find_doubts(sources, known_versions)
    api_versions = (
        tuple(spec.api_versions) if known_versions and templates.find_doubts(sources, frozenset()) != doubts else ()
    )
    digest_values = list_digest_values(spec, chart, texts)
    values_to_set = digest_values if digest_values or spec.digest_value is not None else [DEFAULT_DIGEST_VALUE]
    settings = {key: value for key, value in spec.set.items() if value != UNKNOWN}
    configured_digest = _find_configured_digest(spec, values_to_set)
    assumed = spec.digest_value is None and configured_digest is None and not digest_values
    if configured_digest is None:
        forms = [EXAMPLE_DIGEST, PLACEHOLDER_DIGEST, "" if assumed else _TAG_WITH_DIGEST]
        attempts = [(digest, values_to_set if digest else []) for digest in (forms if values_to_set else [""])]
    elif configured_digest == EXAMPLE_DIGEST:  # a job may pass the digest without `sha256:`
        examples = [key for key, value in settings.items() if value == EXAMPLE_DIGEST]
        attempts = [(EXAMPLE_DIGEST, examples), (PLACEHOLDER_DIGEST, examples)]
    else:
        attempts = [(configured_digest, [])]
    request = Request(chart, texts, (), spec.release, spec.namespace, api_versions, _list_inline_texts(spec))
    requests = [
        (replace(request, settings=tuple((settings | dict.fromkeys(keys, digest)).items())), digest)
        for digest, keys in attempts
    ]
    return PreparedChart(chart, requests, values_to_set, doubts, assumed)


def _list_inline_texts(spec: ChartSpec) -> frozenset[str]:
    """Return the texts in the inline values and settings. Invalid YAML counts as one text."""
    texts = set(spec.set.values())
    for document in spec.documents:
        try:
            texts.update(node.text for root in parse(document) for node in nodes(root) if node.text)
        except TextError:
            texts.add(document)
    return frozenset(texts)


def _find_configured_digest(spec: ChartSpec, names: list[str]) -> str | None:
    """Return the digest that an installation itself sets in one of these values, None if it sets none."""
    given = charts.flatten_texts(spec.documents) | spec.set
    return next((given[name] for name in names if given.get(name, UNKNOWN) != UNKNOWN), None)


def has_digests(spec: ChartSpec, prepared: PreparedChart) -> bool:
    """Return whether the values of a deployment contain each digest, without the placeholder for the rendering."""
    if prepared.digest_assumed or not prepared.digest_values:
        return False
    values = charts.flatten_texts(prepared.requests[0][0].all_values) | spec.set
    return all(_DIGEST.search(values.get(name, "")) for name in prepared.digest_values)


def list_digest_values(spec: ChartSpec, chart: ChartFiles, texts: Sequence[str]) -> list[str]:
    """Return the values for image digests that the configuration or the values of the chart name."""
    if spec.digest_value is None:
        named = _find_digest_values([chart.files.get("values.yaml", b""), *texts])
        return named or [key for key, value in spec.set.items() if value == EXAMPLE_DIGEST]
    return [spec.digest_value] if spec.digest_value else []


def _find_digest_values(values: list[str | bytes]) -> list[str]:
    """Return the values for image digests: `image.digest`, or in a chart with several parts `web.image.digest` and
    `api.image.digest`. Invalid YAML has none, because Helm rejects it."""
    names = [name for name in charts.flatten_texts(values) if f".{name}".endswith(f".{DEFAULT_DIGEST_VALUE}")]
    return [DEFAULT_DIGEST_VALUE] if DEFAULT_DIGEST_VALUE in names else names


def _has_separating_comma(value: str) -> bool:
    """Return whether the value contains a comma that `--set` would interpret as the end of the value."""
    depth, escaped = 0, False
    for character in value:
        if not escaped:
            depth += {"{": 1, "}": -1}.get(character, 0)
            if character == "," and depth <= 0:
                return True
        escaped = character == "\\" and not escaped
    return False
