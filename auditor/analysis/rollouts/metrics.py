"""Determine whether a metric of Argo Rollouts can fail (version 1.9: `analysis/analysis.go`, `metricproviders`,
`utils/evaluate`)."""

import re
from collections.abc import Mapping

from msgspec import UNSET, UnsetType
from msgspec.structs import replace

from auditor.analysis.reconciliation.exemptions import hash_content
from auditor.analysis.reconciliation.texts import walk
from auditor.analysis.rollouts import find_node
from auditor.analysis.rollouts.constant_conditions import constant_value
from auditor.analysis.rollouts.measurements import find_error_limit, find_namespaces, find_other_environments
from auditor.analysis.rollouts.queries import result_range
from auditor.analysis.rollouts.query_shapes import find_unlisted_query
from auditor.analysis.rollouts.values import Defects, parse_duration
from auditor.evidence.placeholders import find_in_value
from auditor.model.facts.rollouts import Metric
from auditor.readers.text.validation_rules import describe_value
from auditor.readers.text.yaml import Node
from auditor.words import plural

PROVIDERS = (
    "prometheus",
    "web",
    "job",
    "datadog",
    "newRelic",
    "wavefront",
    "kayenta",
    "cloudWatch",
    "graphite",
    "influxdb",
    "skywalking",
    "plugin",
)
WITHOUT_CONDITION = frozenset({"job", "kayenta"})
"""Providers that determine the result without a condition."""
# upstream: argoproj/argo-rollouts metricproviders/webmetric/webmetric.go, up to 1.9
WEB = "web"
"""The provider for which every response other than 2xx is an error. Consecutive errors end the analysis, independently
of conditions and `failureLimit`."""
# upstream: argoproj/argo-rollouts utils/defaults/defaults.go, up to 1.9
DEFAULT_ERROR_LIMIT = 4
"""The default of `consecutiveErrorLimit`."""
# upstream: argoproj/argo-rollouts analysis/analysis.go, up to 1.9
RETRY_SECONDS = 10.0
"""Seconds between an error and the next measurement."""
UNKNOWN_ARGUMENT = "whether it can fail depends on an argument whose value is not in the files."
_ARGUMENT = re.compile(r"\{\{\s{0,20}args\.([A-Za-z0-9_.-]{1,100})\s{0,20}\}\}")

Arguments = Mapping[str, str | None]
"""Name -> value; None if the value is not in the files, such as that of a secret."""


def fill_arguments(template: str, arguments: Arguments) -> str:
    """Replace the arguments whose values are known."""
    return _ARGUMENT.sub(
        lambda match: match[0] if arguments.get(match[1]) is None else str(arguments[match[1]]), template
    )


def build_metric(
    node: Node, arguments: Arguments, defects: Defects, *, is_dry_run: bool
) -> tuple[Metric, float | None]:
    """Return the metric, and the seconds during which it is measured. None: until the analysis ends."""
    name = node.text_at("name") or "(unnamed)"
    provider = next((key for key in PROVIDERS if find_node(node, "provider", key) is not None), "")
    if not provider:
        defects.add(f"Metric `{name}` has no supported provider.", node)
    count = _read_number(node, "count", arguments, None, defects)
    limit = _read_number(node, "failureLimit", arguments, 0, defects)
    interval = read_seconds(node, "interval", arguments, defects)
    delay = read_seconds(node, "initialDelay", arguments, defects)
    is_unknown = "?" in {count, limit} and provider != WEB
    measurements = count if isinstance(count, int) and count > 0 else None
    if count is None and find_node(node, "interval") is None:
        measurements = 1
    reasons = _why_conditions_never_fail(node, provider, arguments)
    if not is_unknown and not reasons and isinstance(limit, int) and provider != WEB:
        reasons = _why_limits_never_fail(node, limit, measurements, arguments, defects)
    duration = None if measurements is None else delay + interval * (measurements - 1)
    query = fill_arguments(node.text_at("provider", "prometheus", "query"), arguments)
    settings = find_node(node, "provider", provider) or node
    queries = [
        settings.text_at("query"),
        *(each.text for _, each in settings.pairs("queries")),
        settings.text_at("formula"),
    ]
    result = Metric(
        name=name,
        provider=provider,
        harmless=None if is_unknown and not reasons else reasons,
        dry_run=is_dry_run,
        endless=measurements is None and find_node(node, "interval") is not None and count != "?",
        placeholder=find_placeholder(find_node(node, "provider", provider), arguments),
        namespaces=find_namespaces(query),
        other_environments=find_other_environments(query),
        error_limit=find_error_limit(query, lambda value: _is_successful(node, arguments, value)),
        unlisted=find_unlisted_query(provider, [fill_arguments(each, arguments) for each in queries]),
        at=defects.item.at(node),
    )
    return add_query_hash(result, settings, arguments), duration


def add_query_hash(metric: Metric, settings: Node | None, arguments: Arguments) -> Metric:
    """Return a metric with a hash if its shape is unlisted, so that a change of its query ends a confirmation."""
    if not metric.unlisted or settings is None:
        return metric
    lines = (f"{key}={fill_arguments(node.text, arguments)}" for key, node in walk(settings, ()))
    return replace(metric, query_hash=hash_content("\n".join(sorted(lines))))


def _is_successful(node: Node, arguments: Arguments, value: float) -> bool | None:
    """Return whether a measurement with this value succeeds, None if a condition is not understood."""
    success, failure = (
        constant_value(fill_arguments(node.text_at(key), arguments).strip() or default, result=(value, value))
        for key, default in (("successCondition", "true"), ("failureCondition", "false"))
    )
    return None if success is None or failure is None else success and not failure


def find_placeholder(settings: Node | None, arguments: Arguments) -> str | UnsetType:
    """Return the placeholder in the query or address of a provider, or of a metric or MetricTemplate of Flagger."""
    paths = (["query"], ["address"], ["url"], ["provider", "address"])
    values = [fill_arguments(settings.text_at(*path), arguments) for path in paths] if settings is not None else []
    return next(filter(None, map(find_in_value, values)), UNSET)


def earliest_failure(node: Node, arguments: Arguments) -> float:
    """Return the seconds after which the metric can fail at the earliest."""
    limit = _read_number(node, "failureLimit", arguments, 0)
    seconds_to_fail = limit * read_seconds(node, "interval", arguments) if isinstance(limit, int) and limit > 0 else 0
    if find_node(node, "provider", WEB) is not None:
        errors = _read_number(node, "consecutiveErrorLimit", arguments, DEFAULT_ERROR_LIMIT)
        seconds_to_fail = min(seconds_to_fail, errors * RETRY_SECONDS) if isinstance(errors, int) else 0
    return read_seconds(node, "initialDelay", arguments) + seconds_to_fail


def earliest_success(node: Node, arguments: Arguments) -> float:
    """Return the seconds after which the metric can succeed at the earliest."""
    limits = (_read_number(node, key, arguments, 0) for key in ("count", "consecutiveSuccessLimit"))
    measurements = min((limit if isinstance(limit, int) else 1 for limit in limits if limit), default=1)
    interval = read_seconds(node, "interval", arguments)
    return read_seconds(node, "initialDelay", arguments) + interval * max(measurements - 1, 0)


def _why_conditions_never_fail(node: Node, provider: str, arguments: Arguments) -> list[str]:
    success, failure = (
        fill_arguments(node.text_at(key), arguments).strip() for key in ("successCondition", "failureCondition")
    )
    if provider == "job" and _runs_nothing(
        find_node(node, "provider", "job", "spec", "template", "spec", "containers")
    ):
        return ["its Job runs nothing that can fail"]
    if provider in {*WITHOUT_CONDITION, WEB}:
        return []
    if not success and not failure:
        return ["it has no condition, so every measurement succeeds"]
    result = result_range(fill_arguments(node.text_at("provider", provider, "query"), arguments))
    if failure:
        if constant_value(failure, result=result) is not False:
            return []
        description = "never true" if constant_value(failure) is False else "not true for any result of its query"
        return [f"its `failureCondition` is {description}" + (", so it can only be inconclusive" if success else "")]
    if constant_value(success) is True:
        return ["its `successCondition` is always true"]
    if constant_value(success, result=result) is True:
        return ["its `successCondition` is true for every result of its query"]
    return []


def _runs_nothing(containers: Node | None) -> bool:
    """Return whether each container only runs `true`."""
    commands = [
        " ".join(word.text for key in ("command", "args") for word in (container.get(key) or container).children())
        for container in (containers.children() if containers is not None else ())
    ]
    return bool(commands) and all(NO_OPERATION.fullmatch(words) for words in commands)


NO_OPERATION = re.compile(r"(?:(?:/bin/)?(?:ba)?sh -c )?(?:(?:/bin/)?true|exit 0)")


def _why_limits_never_fail(
    node: Node, limit: int, measurements: int | None, arguments: Arguments, defects: Defects
) -> list[str]:
    required_successes = _read_number(node, "consecutiveSuccessLimit", arguments, 0, defects)
    if limit < 0:
        return [] if required_successes else [f"its `failureLimit` is {limit}, which tolerates any number of failures"]
    if measurements is not None and limit >= measurements:
        failures = plural(limit, "failure", commas=False)
        return [f"it tolerates {failures} in {plural(measurements, 'measurement', commas=False)}"]
    return []


def _read_number(
    node: Node, key: str, arguments: Arguments, default: int | None, defects: Defects | None = None
) -> int | str | None:
    """Return a number, which can be text or an argument. Return "?" if its value is unknown."""
    value = find_node(node, key)
    if value is None:
        return default
    number = fill_arguments(value.text.strip(), arguments) if value.kind == "scalar" else ""
    if "{{" in number:
        return "?"
    if re.fullmatch(r"[+-]?[0-9]{1,9}", number):
        return int(number)
    if defects is not None:
        defects.add(f"`{key}` is `{describe_value(value)}`, which is not an integer.", value)
    return default


def read_seconds(node: Node, key: str, arguments: Arguments, defects: Defects | None = None) -> float:
    value = find_node(node, key)
    if value is None:
        return 0.0
    duration = fill_arguments(value.text.strip(), arguments) if value.kind == "scalar" else ""
    seconds = None if "{{" in duration else parse_duration(duration)
    if seconds is None and "{{" not in duration and defects is not None:
        defects.add(f"`{key}` is `{describe_value(value)}`, which is not a duration.", value)
    return seconds or 0.0
