"""Ask about the first-party workloads that a production delivery applies outside of the production namespaces.

Controls evaluate only the workloads in `scope.production.namespaces`. Without this question, a new service in a new
namespace would have no result at all.
"""

from collections.abc import Iterable, Iterator

from auditor.analysis.scope.declared import matches_any
from auditor.analysis.scope.unlisted_namespaces import is_other_stage, list_answers
from auditor.model.configuration import Scope
from auditor.model.facts.kubernetes import Workload
from auditor.model.gap import Gap, gap_at
from auditor.model.question import UNLISTED_NAMESPACES_SUFFIX, Topic
from auditor.model.record import group_by
from auditor.words import inflect, shorten_list


def ask_for_unlisted_workloads(cluster: str, workloads: Iterable[Workload], scope: Scope) -> Iterator[Gap]:
    """Yield a gap for each such namespace. All gaps belong to one question."""
    unlisted = group_by((each for each in workloads if _is_unlisted(each, scope)), lambda each: each.namespace)
    names = sorted(unlisted)
    shown = f"{inflect(len(names), 'namespace')} {shorten_list([f'`{name}`' for name in names], 5)}"
    topic = Topic(
        id=f"{cluster}{UNLISTED_NAMESPACES_SUFFIX}",
        known="\n".join(names),
        can_confirm=False,
        answers=list_answers(names, scope),
        text=f"Production deliveries run first-party images in {shown}, outside of `scope.production.namespaces`.",
    )
    for namespace in names:
        workload = unlisted[namespace][0]
        reason = (
            f"A production delivery applies {workload.kind} `{workload.name}` to namespace `{namespace}`, "
            "which is not in `scope.production.namespaces`."
        )
        # The path is the namespace, so that the services in other namespaces keep their marks.
        path = f"{cluster}/{namespace}"
        yield gap_at(
            workload.at, "workload", path, reason, "scope.unlisted-namespace", hint=topic.answers[0].text, topic=topic
        )


def _is_unlisted(workload: Workload, scope: Scope) -> bool:
    namespace = workload.namespace
    if not workload.synced or not any(container.own for container in workload.containers):
        return False
    if scope.running and namespace in scope.running.unlisted:
        return False  # the running cluster raises the same question
    return not matches_any(scope.production.namespaces, namespace) and not is_other_stage(namespace, scope)
