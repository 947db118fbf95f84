"""Ask for the folders that production gets from the organization's own repositories, but that were not read."""

import re
from collections.abc import Iterable, Iterator, Mapping

from auditor.analysis.kubernetes.applied.repositories import find_folder, repository_root
from auditor.analysis.kubernetes.applied.sources import AppliedSource
from auditor.analysis.kubernetes.objects import ManifestGap, Object
from auditor.analysis.kubernetes.values import is_open
from auditor.analysis.scope.unlisted_namespaces import is_other_stage
from auditor.collectors.kubernetes.gitops.values import summarize_values
from auditor.evidence.context import CollectContext
from auditor.model.facts.deliveries import OtherSource
from auditor.model.ids import join_id
from auditor.model.question import Topic
from auditor.readers.git.remotes import remote_name

_HIDDEN = frozenset({"workload", "workload_migration"})


def list_unread_sources(sources: Mapping[str, AppliedSource], context: CollectContext) -> Iterator[ManifestGap]:
    """Yield one problem for each missing repository or folder of production. `sources`: the deliveries by ID."""
    seen: set[str] = set()
    for name, source in sources.items():
        if not source.is_from_git or not _is_needed(source, context):
            continue
        if (found := _describe(source, context)) is not None and found[0] not in seen:
            identity, problem, hint = found
            seen.add(identity)
            reason, at = f"{source.by.kind} `{source.name}` deploys {problem}", source.by.at()
            topic = Topic(id=identity, is_hidden=True)
            yield ManifestGap(
                reason,
                at.source,
                at.line,
                hint,
                _HIDDEN,
                code="delivery.unread-source",
                values=(identity,),
                spares_rollouts=True,
                topic=topic,
                delivery=name,
            )


def find_other_source(source: AppliedSource, objects: Iterable[Object], context: CollectContext) -> OtherSource | None:
    """Return the unread folder or the organization's registry of a production delivery, None if it has neither."""
    if not _is_needed(source, context):
        return None
    if source.is_from_git:
        question = found[0] if (found := _describe(source, context)) else ""
    else:
        own, chart = context.place_of(source.file), source.release.chart.rpartition("/")[2]
        owner = own.remote.lower().partition("/")[2].partition("/")[0]
        is_own = owner and chart and owner in re.split(r"[/.]", source.url.lower())
        question = join_id(own.name, f"chart/{chart}") if is_own and not source.path and not is_open(chart) else ""
    if not question:
        return None
    fingerprint, files = summarize_values(source, objects, context)
    return OtherSource(question=question, is_registry=not source.is_from_git, fingerprint=fingerprint, files=files)


def _is_needed(source: AppliedSource, context: CollectContext) -> bool:
    """Return whether a known source can go to production, even if `scope` omits its namespace."""
    return (
        not context.pages  # of downloaded repositories, only the manifests are kept
        and not is_open(f"{source.path} {source.url}")
        and not is_other_stage(source.namespace, context.scope)
    )


def _describe(source: AppliedSource, context: CollectContext) -> tuple[str, str, str] | None:
    """Return the ID of the question, the problem and the next step. None if the folder was read or has another owner."""
    remote, own = remote_name(source.url).lower(), context.place_of(source.file)
    if repository_root(source.url, source.by, context) is None:
        name = remote.partition("/")[2]
        if remote.rpartition("/")[0] != own.remote.lower().rpartition("/")[0]:
            return None
        hint = f"Audit {name} together with {own.name}: clone both into one folder, and run the audit there."
        hint += f" For `auditor check`, add {name} as a submodule."
        return join_id(own.name, f"repository/{name}"), f"from {name}, whose files were not read", hint
    place = next((each for each in (own, *context.places) if remote and each.remote.lower() == remote), None)
    if place is None or find_folder(source.path, source.repository) is not None:
        return None
    hint = "Correct the path. If the folder is on another revision, check it out, and run the audit again."
    return join_id(place.name, f"folder/{source.path}"), f"`{source.path}`, which is no folder of {place.name}", hint
