"""The lines about running clusters: which were not read, what they run and show as production, and how to complete the audit."""

import shlex
from collections.abc import Iterator, Sequence

from rich.text import Text

from auditor.analysis.questions.identities import is_about_role
from auditor.model.configuration import RunningScope
from auditor.model.readiness import Readiness
from auditor.model.record import ORGANIZATION
from auditor.model.report import Report
from auditor.reports.common import view
from auditor.reports.common.readiness.containers import count_states
from auditor.reports.common.readiness.left_out import describe_left_out
from auditor.reports.common.words import one_line
from auditor.reports.text.fitting import Need, Part, always
from auditor.reports.text.lines import Line
from auditor.words import inflect, shorten_list

_MOST_NAMESPACES, _MOST_REGISTRIES, _MOST_CLUSTERS = 6, 3, 3


def parts(report: Report) -> Iterator[Part]:
    """Yield one part for each line. There are none without a running cluster."""
    running = report.scope.running
    texts = [_count_containers(report)]
    if running:
        texts += (_describe_refusal(report), _describe_scope(report, running), *_list_next_steps(report, running))
    for text in filter(None, texts):
        yield [(Need.ANSWER, [Line(Text(one_line(text)), 2, 2, keeps_code=True)])]


def list_unread_clusters(report: Report) -> list[str]:
    """Return the running clusters of which nothing could be read."""
    return list(dict.fromkeys(gap.path for gap in report.gaps if gap.kind == "cluster" and gap.origin == "live"))


def is_all_unread(report: Report) -> bool:
    """Return whether the audit has only running clusters, none of which could be read."""
    unread = set(list_unread_clusters(report))
    is_empty = all(kind == ORGANIZATION or name in unread for name, kind in report.containers.items())
    return bool(unread) and is_empty and not any(each.status in ("pass", "fail") for each in report.results)


def unread_clusters(report: Report) -> Part:
    """Return the line that precedes the answer if a cluster could not be read. Its question states the cause."""
    names = [f"`{one_line(name)}`" for name in list_unread_clusters(report)]
    text = f"{inflect(len(names), 'Cluster')} {shorten_list(names, _MOST_CLUSTERS)} could not be read."
    return always(Line(Text(text, "bold yellow"), 0, 2)) if names else []


def propose_context(report: Report, table: Readiness) -> Part:
    """Return the option that reads a cluster, if the files describe one but leave a mark unknown, or give no ✓ or ✕."""
    has_unknown = any(cell.mark == "unknown" for row in table.shown for cell in row.prerequisites.values())
    is_open = has_unknown or {"pass", "fail"}.isdisjoint(table.overall.values())
    if report.scope.running or report.only or not is_open or "cluster" not in report.containers.values():
        return []
    line = Line(Text("To evaluate what runs in the cluster, add `--context NAME`."), 0, 2, keeps_code=True)
    return [] if list_unread_clusters(report) else [(Need.SETUP, [line])]


def _count_containers(report: Report) -> str:
    if not report.containers_running:
        return ""
    is_untraced = any(each.state == "not_traced" for each in report.containers_running)
    hint = " (add --registry)" if is_untraced and _lacks_registry(report) else ""
    return f"Containers: {count_states(report.containers_running)}{hint}"


def _lacks_registry(report: Report) -> bool:
    missing = (names for control in report.controls.values() for names in (control.missing or {}).values())
    return any("sources.registry" in names for names in missing)


def _describe_refusal(report: Report) -> str:
    topics = (gap.topic for gap in report.gaps if gap.kind == "workload" and gap.topic)
    is_refused = any(is_about_role(topic.part_of or "") for topic in topics)
    return "Services can be missing, because the account cannot list all resource types." * is_refused


def _describe_scope(report: Report, running: RunningScope) -> str:
    sentences = []
    if running.namespaces and "production.namespaces" not in report.scope.places:
        sentences.append(f"Production: {shorten_list(running.namespaces, _MOST_NAMESPACES)}.")
    if left_out := describe_left_out(report.scope):
        sentences.append(f"Left out: {left_out}.")
    return " ".join(sentences)


def _list_next_steps(report: Report, running: RunningScope) -> Iterator[str]:
    if running.registries and _lacks_registry(report):
        options = _join_options("--registry", running.registries[:_MOST_REGISTRIES])
        yield f"Signatures were not verified. To read the registry, add `{options}`."
    if running.contexts and not view.configuration_path(report):
        command = f"auditor init {_join_options('--context', running.contexts)}"
        yield f"To keep these settings and name your signers, run `{command}`."


def _join_options(option: str, values: Sequence[str]) -> str:
    return shlex.join(word for value in values for word in (option, value))
