"""Build the evidence document from the collected facts, gaps and sources."""

from collections.abc import Iterable, Sequence
from fnmatch import fnmatchcase
from itertools import chain
from pathlib import Path
from typing import Any

import msgspec

from auditor.collect import platform_files, unread_files
from auditor.collect.runner import EvidenceBuilder, Task, group_collectors_by_aspect, readable_kinds
from auditor.collect.settings import existing_findings
from auditor.config import Configuration, answers
from auditor.errors import ConfigurationError
from auditor.evidence.compressed import PackedRecords
from auditor.evidence.context import CollectContext
from auditor.evidence.redaction import without_secrets
from auditor.model.evidence import Assumed, Evidence, Facts, list_assumed_keys
from auditor.model.facts.reviews import REVIEW_KINDS
from auditor.model.facts.services import DERIVED_KINDS
from auditor.model.gap import Gap
from auditor.model.ids import container_finder, container_of, is_within
from auditor.model.place import source_id
from auditor.model.record import ORGANIZATION
from auditor.readers.git.checkout import find_checkout
from auditor.words import sentence


def build(
    configuration: Configuration,
    tasks: list[Task],
    context: CollectContext,
    gathered: EvidenceBuilder,
    assumed: Sequence[Assumed],
) -> Evidence:
    """Return the evidence. `assumed`: what was assumed before the collectors ran. Raises ConfigurationError."""
    configuration = msgspec.structs.replace(configuration, scope=context.scope)
    gathered.add_sources(context.ledger)
    gaps = [
        *_gaps_of_named_repositories(gathered.facts, gathered.gaps, tasks, context),
        *_scope_gaps(configuration, assumed),
    ]
    facts, sources = gathered.facts, gathered.sources
    # Outside of a container, the gaps of a cluster that could not be read would affect all other clusters.
    unread = [gap.path for gap in gaps if gap.kind == "cluster" and gap.origin == "live"]
    containers = (
        {place.name: "repository" for place in context.places}
        | dict.fromkeys(gathered.hosted_repositories, "repository")
        | dict.fromkeys([*facts["cluster"], *gathered.live["cluster"], *unread], "cluster")
    )
    paths = chain(*facts.values(), (gap.path for gap in gaps))
    if context.own is not None and _has_path_outside_containers(paths, containers, context.own.name):
        containers.setdefault(context.own.name, "repository")
    _check_repositories(configuration, context, gathered.hosted_repositories)
    twice = {name for name, sort in containers.items() if sort == "cluster"} & {place.name for place in context.places}
    if twice:
        raise ConfigurationError(
            f"`{min(twice)}` is the name of both a repository and a cluster.",
            "Set another name for the cluster in `sources.kubernetes.cluster`.",
        )
    if configuration.document is not None and configuration.document.get("scope") is not None:
        gaps = [answers.adapt_gap(gap, configuration.scope.places) for gap in gaps]
    if any(gap.kind.startswith("job.") for gap in gaps):
        from auditor.collect.topics import add_job_topics

        gaps = add_job_topics(gaps, facts["job"], has_tools=bool(configuration.tools))
    tools = ((source_id(file.name), file.source) for file in configuration.tools if file.source is not None)
    for identity, source in filter(None, (configuration.source, *tools)):
        sources.discard(identity)
        sources.add(identity, msgspec.structs.replace(source, read_at=context.as_of))
    unread_files.add_checkouts(gathered.unread, context, repository_folders(context))
    has_reviews = any(facts[kind] for kind in REVIEW_KINDS)
    has_services = facts["service"] or (configuration.scope.services and any(gap.kind == "service" for gap in gaps))
    derived = [kind for kind in DERIVED_KINDS if has_services or facts[kind]]
    derived += ["unaccounted"] if facts["unaccounted"] else []
    derived += REVIEW_KINDS if has_reviews else ()
    derived += ["applied"] if gathered.live["applied"] else []  # deliveries are compared with the files of any cluster
    return Evidence(
        as_of=context.as_of,
        period=context.period,
        checkout=find_checkout(context.root),
        scope=configuration.scope,
        configuration=without_secrets(configuration.resolved),
        written_settings=configuration.written_settings,
        known=existing_findings(configuration),
        baseline_version=configuration.baseline_version,
        unsupported=list(platform_files.list_unsupported(context, gathered)),
        unread_environments=sorted(gathered.unread.environments),
        assumed=[*assumed, *gathered.assumed],
        assessable=group_collectors_by_aspect(tasks),
        readable=sorted({*readable_kinds(tasks), *derived} - _list_unrecorded(gathered, gaps)),
        containers=dict(sorted(containers.items())),
        sources=sources,
        gaps=sorted(set(gaps), key=_rank_gap),
        observed=gathered.observed_types(containers),
        live=Facts(**{kind: facts_of_type for kind, facts_of_type in gathered.live.items() if facts_of_type}),
        **facts,  # type: ignore[arg-type]
    )


def _rank_gap(gap: Gap) -> tuple[object, ...]:
    """Return a sort key. Topics have no order, so their encoding decides between gaps that differ only in them."""
    fields = msgspec.structs.astuple(msgspec.structs.replace(gap, topic=msgspec.UNSET))
    return gap.kind, gap.path, gap.reason, gap.line, *fields, repr(gap.topic)


def _list_unrecorded(gathered: EvidenceBuilder, gaps: list[Gap]) -> set[str]:
    """Return the fact types for which the replayed responses contain nothing."""
    kind = "two_factor_coverage"
    is_needed = gathered.facts["service"] or any(gap.kind == "service" for gap in gaps)
    return {kind} if is_needed and not gathered.facts[kind] and all(gap.kind != kind for gap in gaps) else set()


def _gaps_of_named_repositories(
    facts: dict[str, PackedRecords[Any]], gaps: list[Gap], tasks: list[Task], context: CollectContext
) -> list[Gap]:
    """Return the gaps after removing all facts of repositories whose name is unknown. With a wrong name, the facts
    could be attributed to another organization."""
    places = context.by_name
    nameless = {name: place for name, place in places.items() if place.nameless}
    if not nameless:
        return gaps

    def is_in_unnamed_repository(path: str) -> bool:
        return container_of(path, places) in nameless

    for records in facts.values():
        for identity in [identity for identity in records if is_in_unnamed_repository(identity)]:
            records.discard(identity)
    kinds = readable_kinds(task for task in tasks if "cluster" not in task.collector.KINDS)
    hint = "Make it readable for the user who runs the audit, or audit a clone."
    gaps = [gap for gap in gaps if not is_in_unnamed_repository(gap.path)]
    for name, place in nameless.items():
        reason = sentence(f"The name of the repository is unknown: {place.nameless}")
        gaps += [Gap(kind, name, reason, "repository.unknown-name", hint=hint) for kind in kinds]
    return gaps


def _scope_gaps(configuration: Configuration, assumed: Sequence[Assumed]) -> list[Gap]:
    gaps = []
    for name in ("signers", "builders"):
        if not getattr(configuration.scope, name):
            hint = f"List them in `scope.{name}` in auditor.yaml."
            gaps.append(_undeclared_gap(name, f"No trusted {name} are declared.", hint))
    if not configuration.scope.production.images and "scope.production.images" not in list_assumed_keys(assumed):
        hint = "List the production images in `scope.production.images` in auditor.yaml."
        reason = "No production images are declared, and no pipeline publishes one."
        gaps.append(_undeclared_gap("images", reason, hint))
    return gaps


def _check_repositories(configuration: Configuration, context: CollectContext, hosted: set[str]) -> None:
    """Check that the scope contains an audited repository. Otherwise, nothing would be evaluated, and nothing would fail.

    Raises ConfigurationError.
    """
    patterns = configuration.scope.production.repositories
    names = sorted({*hosted, *(place.name for place in context.places)})
    unsettled = any(place.nameless for place in context.places) or any("*" in name for name in names)
    is_matched = any(fnmatchcase(name, pattern) for name in names for pattern in patterns)
    if patterns and names and not (unsettled or is_matched):
        line = configuration.scope.places["production.repositories"].line
        reason = (
            f"{configuration.path}:{line}: `scope.production.repositories` matches none of the audited "
            f"repositories: {', '.join(names[:5])}"
        )
        raise ConfigurationError(reason, "Correct `scope.production.repositories`, or remove it.")


def _has_path_outside_containers(paths: Iterable[str], containers: dict[str, str], own: str) -> bool:
    """Return whether a path is in the configuration's folder, but in no repository or cluster below it."""
    find_container = container_finder(containers)
    return any(not find_container(path) and is_within(path, own) for path in paths)


def repository_folders(context: CollectContext) -> dict[Path, str]:
    """Return the folders of the checked out repositories, with the prefix of their files in reports."""
    roots = {root for place in context.places for root in (place.root, place.codeowners_root)}
    top = context.root.resolve()

    def is_top(root: Path) -> bool:
        return (root.name in {top.name, "", ".."} or root.is_symlink()) and root.resolve() == top

    return {root: "" if is_top(root) else f"{context.uri(root)}/" for root in sorted(roots)}


def _undeclared_gap(key: str, reason: str, hint: str) -> Gap:
    code = f"scope.no-{key}"
    return Gap(f"scope.{key}", ORGANIZATION, reason, code, hint=hint, hint_type="declaration", origin="any")
